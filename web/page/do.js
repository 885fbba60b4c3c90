// Doing something: first what would follow, then the question, then the deed.
import {h, sign, run, plural} from "/dom.js";
import {cluster, stale} from "/cluster.js";

export const mayAct = () => cluster.mayChange && !stale();

/** A line breaks only between the words. */
const commandCode = command => h("code", command.split(" ").map((word, i) => [i ? " " : "", h("span", word)]));

/** The commands that the diagnosis offers. */
export function remedies(list) {
    return list.length > 0 && h("ul.remedies", list.map(remedy => h("li", h("span.soft", (remedy.when ?? "To change that") + (remedy.effect ? ` (this ${remedy.effect}): ` : ": ")), commandCode(remedy.command))));
}

const explanations = {
    restart: "This is the first half; then all of it starts again.",
    relocate: "The constraint is removed when the move is complete.",
    switch: "The constraint is removed when the switch is complete. The agent's promotion scores then decide whether it lasts.",
    move: "A constraint keeps it there until you let it go.",
};

/** A button for a command of the server; choice: {label, values} for one more argument. */
export function offer(title, command, args, choice) {
    const key = [command, ...args, ...(choice?.values ?? [])].join("/");
    return h("button", {"data-key": key, click: () => ask(title, command, args, choice)}, title + (choice ? "…" : ""));
}

const verbs = {start: "starts on", stop: "stops on", move: "moves to", migrate: "migrates live to", restart: "restarts on", recover: "is recovered on",
               promote: "is promoted on", demote: "is demoted on", reload: "reloads on"};

/** One line for what happens to a service. */
function actionItem(action) {
    const get = name => action.getAttribute(name);
    const task = get("action"), place = get("dest") ?? get("node") ?? get("source");
    const state = ["stop", "demote"].includes(task) ? "stopped" : ["start", "promote"].includes(task) ? "started" : "working";
    return h("li", sign(state), h("span", h("strong", get("resource")), " " + (verbs[task] ?? task + " on") + " " + (place ?? "no node"),
        get("source") && get("dest") && get("source") !== get("dest") && h("span.soft", " from " + get("source")),
        get("reason") && h("span.soft", " (" + get("reason") + ")")));
}

/** What crm_simulate says would be done. */
export function decided(xml, nothing = "Nothing else changes.") {
    const actions = [...xml.querySelectorAll("actions > rsc_action")].filter(action => action.getAttribute("action") !== "noop");
    const fenced = [...xml.querySelectorAll("actions > node_action, actions > fencing_action")];
    const items = [...fenced.map(action => h("li", sign("warning"), h("span", h("strong", action.getAttribute("node") ?? action.getAttribute("target")),
        " is fenced" + (action.getAttribute("reason") ? ": " + action.getAttribute("reason") : "")))), ...actions.map(actionItem)];
    return items.length ? h("ul.decided", items) : h("p", nothing);
}

/** Services that run now and would not afterwards. */
function lostServices(xml) {
    const active = part => new Set([...xml.querySelectorAll(part + " resource[active=true]")].map(r => r.id || r.getAttribute("id")));
    const after = active("revised_cluster_status");
    return [...active("cluster_status")].filter(id => !after.has(id));
}

function ask(title, command, args, choice) {
    const preview = h("div.preview", {"aria-live": "polite"});
    const problem = h("p.problem", {role: "alert"});
    const select = choice && h("select", choice.values.map(value => h("option", value)));
    const all = () => select ? [...args, select.value] : args;
    const go = h("button.primary", {disabled: true, click: act}, title);
    const commands = h("section.commands", {hidden: true}), busy = h("p.soft", {role: "status"});
    const sure = command === "confirm-fencing" && h("input", {type: "checkbox", change: enable});
    const cancel = h("button", {click: () => dialog.close()}, "Cancel");
    let ready = false;
    const dialog = h("dialog", {close: () => dialog.remove()},
        h("h2", args[0] ?? "All services"), h("p", title), select && h("label", choice.label + " ", select),
        h("h3", "What the cluster would do"), preview, commands,
        sure && h("label.lost", sure, " I have made sure that " + args[0] + " is switched off. If it still runs, its services will run twice and can destroy their data."),
        busy, problem,
        h("div.buttons", cancel, go));

    function enable() {
        go.disabled = !ready || (sure && !sure.checked);
    }

    function show(xml) {
        const text = name => [...xml.querySelectorAll(":scope > " + name)].map(element => element.getAttribute("text")).join("\n");
        const lost = command === "restart" ? [] : lostServices(xml);
        const parts = text("refusal") ? [h("p.lost", sign("warning"), text("refusal"))]
            : text("no-preview") ? [h("p.problem", "No preview: " + text("no-preview"))]
            : [decided(xml), explanations[command] && h("p.soft", explanations[command]),
                lost.length > 0 && h("p.lost", sign("warning"), plural(lost.length, "service") + " would run nowhere: " + lost.join(", "))];
        preview.replaceChildren(...parts.filter(Boolean));
        commands.replaceChildren(h("h3", "On the command line"), h("pre", text("command")));
        commands.hidden = !text("command") || Boolean(text("refusal"));
        ready = !text("refusal");
    }

    async function look() {
        const asked = all().join();
        ready = false;
        enable();
        commands.hidden = true;
        preview.replaceChildren(h("p.soft", "Simulating…"));
        try {
            const {xml} = await run("preview-" + command, ...all());
            if (asked !== all().join()) return;
            show(xml);
        } catch (error) {
            if (asked !== all().join()) return;
            preview.replaceChildren(h("p.problem", "No preview: " + error.message));
            ready = true;
        }
        enable();
        if (document.activeElement !== select) go.focus();
    }

    async function act() {
        problem.textContent = stale() ? "The page has lost its server. Nothing was done." : "";
        if (stale()) return;
        ready = false;
        enable();
        busy.textContent = "Under way. Closing this window does not stop it.";
        cancel.textContent = "Close";
        try {
            await run("do-" + command, ...all());
            dialog.close();
        } catch (error) {
            problem.textContent = error.message;
            busy.textContent = "";
            ready = true;
            enable();
            if (!dialog.isConnected) document.body.append(dialog);
            if (!dialog.open) dialog.showModal();
        }
    }

    select?.addEventListener("change", look);
    document.body.append(dialog);
    dialog.showModal();
    look();
}
