// Doing something: first the plan of quorate, then the question, then the deed with that plan's id.
import {h, sign, quorate} from "/dom.js";
import {cluster, onChange, stale} from "/cluster.js";
import {bookmarkFocus} from "/redraw.js";

export const mayAct = () => cluster.mayChange && !stale();

/** A line breaks only between the words. */
const commandCode = command => h("code", command.split(" ").map((word, i) => [i ? " " : "", h("span", word)]));

/** The commands that the diagnosis offers. */
export function remedies(list) {
    return list.length > 0 && h("ul.remedies", list.map(remedy => h("li", h("span.soft", (remedy.when ?? "To change that") + (remedy.effect ? ` (this ${remedy.effect}): ` : ": ")), commandCode(remedy.command))));
}

const inOctal = text => [...new TextEncoder().encode(text)].map(byte => "\\" + byte.toString(8).padStart(3, "0")).join("");

/** One word for a shell, without a control character. */
export function quoted(text) {
    if (/\p{Cc}/u.test(text)) return "$'" + text.replace(/[\p{Cc}'\\]/gu, inOctal) + "'";
    return /^[\w.=-]+$/.test(text) ? text : "'" + text.replaceAll("'", "'\\''") + "'";
}

/** A button for a change. words: a subcommand of quorate and its arguments; choice: {label, values} for one more. */
export function offer(title, subject, words, choice) {
    const key = [...words, ...(choice?.values ?? [])].join("/");
    return h("button", {"data-key": key, click: () => ask(title, subject, words, choice)}, title + (choice ? "…" : ""));
}

const signs = {starts: "started", stops: "stopped", reduced: "stopped"};

function serviceItem(service) {
    const state = service.down || service.blocked ? "warning" : service.changes === "may" ? "unknown" : signs[service.outcome] ?? "working";
    return h("li", sign(state), h("span", h("strong", service.id), " " + service.text));
}

const nodeItem = ({node, text}) => h("li", sign("warning"), h("span", h("strong", node), " " + text));

/** The plan, in the words of quorate. */
function planParts({plan, message, result}) {
    if (!plan || result === "nothing-to-do") return [h("p", message), ...plan?.notes.map(noteItem) ?? []];
    const items = [...[...plan.fencings, ...plan.unfenceable].map(nodeItem), ...plan.services.filter(service => service.text).map(serviceItem)];
    return [...plan.obstacles.map(obstacle => h("p.lost", sign("warning"), obstacle.text)),
        items.length > 0 && h("ul.decided", items), ...plan.notes.map(noteItem), h("p.summary", plan.summary),
        plan.steps.length > 0 && h("p.soft", "Steps: " + plan.steps.join("; ") + ".")];
}

const noteItem = text => h("p.remark", sign("noted"), text);

/** The obstacles of a stale plan belong to the new one, which is shown below. */
function resultWords({plan, message, changed}) {
    if (!plan?.obstacles.some(obstacle => obstacle.code === "stale-plan")) return message;
    return (changed ? "The change was stopped where that is safe" : "Nothing was done") + ", because the plan has changed. This is the new plan.";
}

/** What the user has to affirm before a plan is carried out: undefined if it cannot be, else a text or nothing. */
function condition({plan, result}, [subcommand, subject]) {
    if (!plan || result === "nothing-to-do" || plan.obstacles.some(obstacle => !obstacle.forceable)) return undefined;
    if (subcommand === "confirm-off") return "I have made sure that " + subject + " is switched off. If it still runs, its services will run twice and can destroy their data.";
    return plan.obstacles.length > 0 ? "Do it all the same." : "";
}

function ask(title, subject, words, choice) {
    const preview = h("div.preview", {"aria-live": "polite"});
    const problem = h("p.problem", {role: "alert"}), heading = h("h3", "What the cluster would do");
    const select = choice && h("select", {change: choose}, choice.values.map(value => h("option", value)));
    const all = () => select ? [...words, select.value] : words;
    const go = h("button.primary", {disabled: true, click: act}, title);
    const commands = h("section.commands", {hidden: true}), busy = h("p.soft", {role: "status"});
    const sure = h("input", {type: "checkbox", change: enable}), affirmed = h("span");
    const question = h("label.lost", {hidden: true}, sure, " ", affirmed);
    const cancel = h("button", {click: () => dialog.close(), autofocus: !choice}, "Cancel");
    const old = h("span.soft.outdated-plan", {hidden: true}, "The cluster has changed since. If the plan has too, nothing will be done.");
    const refocus = bookmarkFocus(), unwatch = onChange(() => { old.hidden = !plan || plannedFor === cluster.state; });
    const dialog = h("dialog", {close: () => { dialog.remove(); unwatch(); refocus(); }},
        h("h2", subject), h("p", title), problem, select && h("label", choice.label + " ", select),
        heading, preview, commands, question, busy, h("div.buttons", old, cancel, go));
    let plan = null;      // the one that is shown, while it can be confirmed
    let plannedFor = 0;   // the state of the cluster. A plan is not renewed, lest the user confirm one unread
    let asked = 0;        // only the answer to the last question counts

    function enable() {
        old.hidden ||= !plan;
        go.disabled = !plan || (!question.hidden && !sure.checked);
    }

    function show(answer) {
        const needed = condition(answer, words);
        plan = needed === undefined ? null : answer.plan;
        preview.replaceChildren(...planParts(answer).filter(Boolean));
        const line = ["quorate", ...all(), ...(plan?.obstacles.length ? ["--force"] : [])];
        commands.replaceChildren(h("h3", "On the command line"), h("pre", line.map(quoted).join(" ")));
        commands.hidden = !plan;
        affirmed.textContent = needed ?? "";
        question.hidden = !needed;
        sure.checked = false;
        enable();
    }

    async function look() {
        const number = ++asked, [subcommand, ...rest] = all();
        plannedFor = cluster.state;
        show({message: "Planning…"});
        const answer = await quorate("plan-" + subcommand, ...rest);
        if (number === asked) show(answer);
    }

    function choose() {
        problem.textContent = "";
        look();
    }

    function lock(isUnderWay) {
        for (const field of dialog.querySelectorAll("select, input")) field.disabled = isUnderWay;
        busy.textContent = isUnderWay ? "Under way. Closing this window does not stop it." : "";
    }

    /** After a refusal or a failure the cluster is in another state, which gets a new plan. */
    async function act() {
        problem.textContent = stale() ? "The page has lost its server. Nothing was done." : "";
        if (stale()) return;
        const [subcommand, ...rest] = all(), confirmed = plan;
        plan = null;
        enable();
        lock(true);
        cancel.textContent = "Close";
        cancel.focus();
        const answer = await quorate((confirmed.obstacles.length > 0 ? "force-" : "do-") + subcommand, confirmed.id, ...rest);
        const isDone = ["done", "nothing-to-do"].includes(answer.result);
        if (isDone && !answer.notable) {
            dialog.close();
            return;
        }
        lock(false);
        problem.textContent = resultWords(answer);
        if (!dialog.isConnected) document.body.append(dialog);
        if (!dialog.open) dialog.showModal();
        cancel.focus();
        dialog.scrollTop = 0;
        if (isDone) [select?.parentElement, heading, preview, commands, question, go].forEach(part => part?.remove());
        else await look();
    }

    document.body.append(dialog);
    dialog.showModal();
    choose();
}
