// A service or a node: how it is, why, and what can be done about it.
import {h, sign, run, listed, lasting, plural, clock, timeText, update} from "/dom.js";
import {cluster, findService, readFinding} from "/cluster.js";
import {offer, mayAct, quoted, remedies} from "/do.js";
import {ifItFails} from "/whatif.js";

const MOST_OUTPUTS = 3;

let shown = "", facts = null;     // what was asked for last, and the part that live changes redraw

let explainedState = "";          // the state that the explanation is of
let opened = null;                // the remedies of the open service with their effects, which the feed does not compute

function outputItem(failure) {
    return h("div", h("span.soft", "Output of the " + failure.task + " of " + failure.resource + " on " + failure.node), h("pre.output", failure.output));
}

/** The finding's sentences, evidence and remedies. */
function findingParts(finding) {
    if (!finding) return [];
    const exact = remedy => (opened?.text === finding.text && opened.remedies.find(other => other.command === remedy.command)) || remedy;
    return [h("p.reason", finding.text), ...finding.failures.filter(failure => failure.output).slice(0, MOST_OUTPUTS).map(outputItem),
        remedies(finding.remedies.map(exact))];
}

function lostText(service) {
    const lost = listed([...new Set(service.places.filter(place => place.state === "unknown").map(place => place.node))]);
    return "It ran on " + lost + ", which is not seen from here, and may still run there.";
}

const idsOf = service => [service.id, ...service.places.map(place => place.resource)];
const failCountsOf = service => cluster.failCounts.filter(item => idsOf(service).includes(item.resource));
const failuresOf = service => cluster.failures.filter(failure =>
    idsOf(service).includes(failure.op_key?.replace(/(:\d+)?_(migrate_)?[^_]+_\d+$/, "")));

function failureItem(failure) {
    const task = failure.task ?? failure.op_key;
    return h("li", sign("failed"), h("div", h("strong", (task === "asyncmon" ? "Reported as failed" : task) + " on " + failure.node), " ", clock(failure["last-rc-change"]),
        failure.exitreason && failure.exitreason !== "none" && h("blockquote", failure.exitreason),
        h("div.soft", "Result: " + failure.exitstatus + (failure.exec ? ", after " + lasting(Number(failure.exec)) : ""))));
}

function serviceFacts(service) {
    const failures = failuresOf(service), counts = failCountsOf(service);
    const bans = cluster.bans.filter(ban => ban.resource === service.id);
    return [
        h("p.lead", sign({down: "failed", off: "stopped", degraded: "warning"}[service.state] ?? service.state), h("strong", service.words)),
        service.waits && !cluster.quorate && h("p", lostText(service)),
        ...findingParts(service.finding ?? service.around),
        counts.length > 0 && h("section", h("h3", "Fail counts"), h("ul", counts.map(item => h("li", item.resource + " on " + item.node + ": " + item.count,
            item.limit !== "INFINITY" && h("span.soft", " (moves away at " + item.limit + ")"))))),
        failures.length > 0 && h("section", h("h3", "What failed"), h("ul.failures", failures.map(failureItem))),
        bans.length > 0 && h("section", h("h3", "Kept away"), h("ul", bans.map(ban => h("li", "from " + ban.node + ", by the constraint " + ban.id)))),
    ];
}

/** Only what can have an effect: a button for a setting of the service itself needs that setting as the cause. */
function serviceActions(service) {
    const finding = service.finding ?? service.around, because = (...codes) => finding?.causes.some(cause => codes.includes(cause.code));
    const managed = !service.unmanaged && service.state !== "paused", off = service.finding ? finding.state === "disabled" : service.off;
    const places = service.places.filter(place => place.node && place.state !== "unknown"), runs = managed && !off && places.length > 0;
    const others = cluster.nodes.filter(node => node.online && !node.standby && !node.maintenance && !node.unclean &&
        !places.some(place => place.node === node.name)).map(node => node.name);
    const replicas = places.filter(place => place.state === "started").map(place => place.node).sort();
    const moves = runs && !service.cloned && others.length > 0, id = service.id;
    const cleanup = cluster.mayCleanUp && (failuresOf(service).length > 0 || failCountsOf(service).length > 0) && offer("Clean up", id, ["cleanup", id]);
    if (service.implicit || service.orphan) return [cleanup];
    return [
        cleanup,
        off ? (service.off || because("target-role")) && !because("stop-all-resources") && offer("Start", id, ["start", id]) : managed && offer("Stop", id, ["stop", id]),
        runs && service.finding && offer("Restart", id, ["restart", id]),
        runs && service.switches && replicas.length > 0 && places.some(place => place.state === "promoted") &&
            offer("Switch the primary", id, ["switchover", id], {label: "To", values: replicas}),
        moves && offer("Move", id, ["move", id], {label: "To", values: others}),
        moves && offer("Move and pin", id, ["pin", id], {label: "To", values: others}),
        cluster.moves.some(move => move.resource === service.id) && offer("Let it go where it likes", id, ["clear", id]),
        managed ? offer("Leave alone", id, ["maintenance", "on", "resource=" + id])
            : !because("maintenance-mode", "node-maintenance", "no-fence-device") && offer("Manage again", id, ["maintenance", "off", "resource=" + id]),
    ];
}

function nodeFacts(node) {
    const running = cluster.services.filter(service => service.places.some(place => place.node === node.name));
    const fencing = cluster.fencing.filter(event => event.target === node.name).slice(0, 5);
    return [
        h("p.lead", sign(node.state), h("strong", node.words), node.dc && " and leads the cluster (DC)"),
        ...(node.finding?.causes.length && !node.unclean ? findingParts(node.finding) : []),
        node.unclean && node.finding && h("p.reason", node.finding.text),
        node.unclean && !cluster.quorate && h("p", "This side has no quorum. The services may run on the other: look there before you do anything."),
        node.unclean && cluster.quorate && h("section", h("h3", "What to do"),
            h("p", "Its services start elsewhere only when it is certain that it is off. Look at its fence device, then let the cluster try again:"),
            h("pre", "stonith_admin --reboot " + quoted(node.name)),
            node.finding?.mayConfirm && h("p", "Or make sure yourself that it is off, and only then say so:"),
            node.finding?.mayConfirm && h("pre", "quorate confirm-off " + quoted(node.name))),
        node.links.length > 0 && node.id !== cluster.self && h("section", h("h3", "Links"), h("ul.links", node.links.map(link =>
            h("li", sign(link.up ? "started" : "failed"), "link " + link.number + (link.up ? " is up" : " is down"))))),
        h("section", h("h3", plural(running.length, "service")), h("ul.chips", running.map(service =>
            h("li", h("a", {href: "#now/service/" + encodeURIComponent(service.id)}, service.id))))),
        fencing.length > 0 && h("section", h("h3", "Fencing"), h("ul", fencing.map(event =>
            h("li", [event.action, event.status, event.completed && clock(event.completed)].filter(Boolean).join(", "))))),
    ];
}

function nodeActions(node) {
    const name = node.name;
    return [
        node.finding?.mayConfirm && cluster.mayWriteStatus && offer("Confirm that it is off", name, ["confirm-off", name]),
        node.standby ? offer("Take services again", name, ["unstandby", name]) : offer("Standby: move its services away", name, ["standby", name]),
        node.maintenance ? offer("Manage its services again", name, ["maintenance", "off", "node=" + name])
            : offer("Maintenance: leave its services alone", name, ["maintenance", "on", "node=" + name]),
    ];
}

// ---- why ----

const MOST_TOLD = 100;        // entries of an explanation: a clone has one for each instance and node
const MOST_PARTS = 6;
const MOST_OPEN = 16;         // scores that are shown without being asked for

/** The explanation is a list of lists: a heading for each node, below it what its score is made of. What was decided
 * comes first, many scores that led to it are folded. */
function explained(xml, finding) {
    const entries = [...xml.querySelector("list > list")?.parentElement.children ?? []].map(entry => entry.localName === "list"
        ? [entry.getAttribute("name"), [...entry.children].map(item => item.textContent)] : [entry.textContent, []])
        .filter(([text]) => text !== finding?.text && !/^(Output of|Earlier|\s*\|)/.test(text) && !finding?.remedies.some(remedy => text.endsWith(remedy.command)));
    const scores = entries.filter(([text]) => /^(score of|action) /i.test(text) && !text.endsWith("not considered"));
    const items = (all, most, item) => [...all.slice(0, most).map(item), all.length > most && h("li", "and " + (all.length - most) + " more")];
    const list = some => h("ul.scores", items(some, MOST_TOLD, ([text, parts]) =>
        h("li", text, parts.length > 0 && h("ul", items(parts, MOST_PARTS, part => h("li", part))))));
    return entries.length ? h("div.facts", list(entries.filter(([text]) => !/^(score of|action) /i.test(text))),
        scores.length > 0 && h("details", {open: scores.length <= MOST_OPEN}, h("summary", "Scores and actions"), list(scores))) : null;
}

/** What went down and why, from this node's record. */
function historyPart(xml) {
    const items = [...xml.querySelectorAll("history > *")];
    const brief = element => element.getAttribute("brief") ?? element.getAttribute("text");
    const line = element => h("li", brief(element), element.hasAttribute("output") && h("pre.output", element.getAttribute("output")));
    const item = element => h("li", h("strong", timeText(Number(element.getAttribute("at")), Date.now() / 1000)), " " + brief(element),
        h("ul", [...element.querySelectorAll("[text]")].map(line)));
    return items.length > 0 ? [h("section", h("h3", "What happened"), h("ul.scores", items.map(item)))] : [];
}

async function askEffects(place, id, redraw) {
    const asked = explainedState;
    await new Promise(resolve => setTimeout(resolve, 150));       // changes come in bursts
    const xml = asked === explainedState && (await run("why", id).catch(() => null))?.xml;
    if (!xml || asked !== explainedState || !xml.querySelector("finding")) return;
    opened = readFinding(xml.querySelector("finding"))[1];
    place.replaceChildren(...historyPart(xml));
    redraw();
}

async function askWhy(place, id, finding) {
    const asked = explainedState;
    place.replaceChildren(h("p.soft", "Asking the scheduler…"));
    await new Promise(resolve => setTimeout(resolve, 150));       // changes come in bursts
    if (asked !== explainedState) return;
    try {
        const {xml, text} = await run("explain", id);
        if (asked !== explainedState) return;
        const part = xml && !xml.querySelector("parsererror") ? explained(xml, finding) : null;
        place.replaceChildren(part ?? h("pre", text.trim()));
    } catch (error) {
        place.replaceChildren(h("p.problem", error.message));
    }
}

// ---- the panel ----

export function showDetail(panel, kind, id, view) {
    const service = kind === "service" ? findService(id) : null;
    const node = kind === "node" ? cluster.nodes.find(n => n.name === id) : null;
    const key = kind + "/" + encodeURIComponent(id), focused = panel.contains(document.activeElement);
    panel.hidden = !kind;
    if (!kind) {
        if (focused) [...document.querySelectorAll("main table a")].find(link => link.getAttribute("href")?.endsWith("/" + shown))?.focus();
        shown = "";
        return;
    }
    if (!service && !node) {
        panel.replaceChildren(head(id, view), h("p", "There is no such " + (kind === "node" ? "node" : "service") + " now."));
        shown = "";
        return;
    }
    if (shown !== key) {
        facts = [h("div.facts"), h("div.actions"), h("div.why"), h("div.past")];
        explainedState = "";
        panel.replaceChildren(head(id, view, service?.agent || service?.kind), facts[0], h("section", h("h3", "Do"), facts[1]), facts[3],
            service ? h("section", h("h3", "How the scheduler decides"), facts[2]) : "");
        panel.scrollTop = 0;
        if (shown === "" || matchMedia("(max-width: 900px)").matches) panel.querySelector(".close").focus({preventScroll: false});
    }
    shown = key;
    update(facts[0], (service ? serviceFacts(service) : [view === "what-if" && ifItFails(node.name), ...nodeFacts(node)]).filter(Boolean));
    const state = service && JSON.stringify([key, cluster.version, (service.finding ?? service.around)?.text, service.places]);
    if (service && state !== explainedState) {
        explainedState = state;
        opened = null;
        askWhy(facts[2], id, service.finding);
        askEffects(facts[3], id, () => update(facts[0], serviceFacts(findService(id) ?? service).filter(Boolean)));
    }
    const actions = !mayAct() ? [] : (service ? serviceActions(service) : nodeActions(node)).filter(Boolean);
    facts[1].parentElement.hidden = actions.length === 0;
    const now = actions.map(action => action.dataset.key).join();
    if (facts[1].dataset.now !== now) {
        facts[1].dataset.now = now;
        facts[1].replaceChildren(...actions);
    }
}

function head(id, view, about) {
    return h("header", h("div", h("h2", id), about && h("p.soft", about)), h("a.close", {href: "#" + view, "aria-label": "Close"}, "✕"));
}
