// A service or a node: how it is, why, and what can be done about it.
import {h, sign, listed, lasting, plural} from "/dom.js";
import {NEEDS_ALL, answerPlace, follow, showAnswer} from "/answers.js";
import {cluster, findService, readFinding, stateWithRecord} from "/cluster.js";
import {followConfiguration} from "/configuration.js";
import {offer, mayAct, quoted, remedies} from "/do.js";
import {endOf, number} from "/lanes.js";
import {update} from "/redraw.js";
import {get, shown as setting} from "/settings.js";
import {clock, momentText, timeText} from "/time.js";
import {followRehearsal, ifItFails} from "/whatif.js";

const MOST_OUTPUTS = 3;

let shown = "", places = null;    // what was asked for last, and the parts of its panel

function outputItem(failure) {
    return h("div", h("span.soft", "Output of the " + failure.task + " of " + failure.resource + " on " + failure.node), h("pre.output", failure.output));
}

/** The finding's sentences, evidence and remedies. opened: the same with the remedies' effects, which the feed does not compute. */
function findingParts(finding, opened) {
    if (!finding) return [];
    const exact = remedy => (opened?.text === finding.text && opened.remedies.find(other => other.command === remedy.command)) || remedy;
    return [h("p.reason", finding.text), ...finding.failures.filter(failure => failure.output).slice(0, MOST_OUTPUTS).map(outputItem),
        remedies(finding.remedies.map(exact))];
}

function lostText(service) {
    const lost = listed([...new Set(service.places.filter(place => place.state === "unknown").map(place => place.node))]);
    return "It ran on " + lost + ", which is not seen from here, and may still run there.";
}

const idsOf = service => [service.id, ...service.primitives];
const failCountsOf = service => cluster.failCounts.filter(item => idsOf(service).includes(item.resource));
const failuresOf = service => cluster.failures.filter(failure =>
    idsOf(service).includes(failure.op_key?.replace(/(:\d+)?_(migrate_)?[^_]+_\d+$/, "")));

function failureItem(failure) {
    const task = failure.task ?? failure.op_key;
    return h("li", sign("failed"), h("div", h("strong", (task === "asyncmon" ? "Reported as failed" : task) + " on " + failure.node), " ", clock(failure["last-rc-change"]),
        failure.exitreason && failure.exitreason !== "none" && h("blockquote", failure.exitreason),
        h("div.soft", "Result: " + failure.exitstatus + (failure.exec ? ", after " + lasting(Number(failure.exec)) : ""))));
}

function serviceFacts(service, opened) {
    const failures = failuresOf(service), counts = failCountsOf(service);
    const bans = cluster.bans.filter(ban => ban.resource === service.id);
    return [
        h("p.lead", sign({down: "failed", off: "stopped", partial: "started", degraded: "warning"}[service.state] ?? service.state), h("strong", service.words)),
        service.without.length > 0 && h("p", "Not running: " + listed(service.without.map(member => member.id)) + "."),
        service.awaits_fencing && !cluster.quorate && h("p", lostText(service)),
        ...findingParts(service.finding ?? service.around, opened),
        counts.length > 0 && h("section", h("h3", "Fail counts"), h("ul", counts.map(item => h("li", item.resource + " on " + item.node + ": " + item.count,
            item.limit !== "INFINITY" && h("span.soft", " (moves away at " + item.limit + ")"))))),
        failures.length > 0 && h("section", h("h3", "What failed"), h("ul.failures", failures.map(failureItem))),
        bans.length > 0 && h("section", h("h3", "Kept away"), h("ul", bans.map(ban => h("li",
            (ban.promoted ? "Not promoted on " : "from ") + ban.node + ", by the constraint " + ban.id)))),
    ];
}

/** Only what can have an effect: a button for a setting of the service itself needs that setting as the cause. */
function serviceActions(service) {
    const finding = service.finding ?? service.around, because = (...codes) => finding?.causes.some(cause => codes.includes(cause.code));
    const managed = service.managed !== false && service.state !== "paused", off = service.finding ? finding.state === "disabled" : service.disabled;
    const places = service.places.filter(place => place.state !== "unknown"), runs = managed && !off && places.length > 0;
    const others = cluster.nodes.filter(node => node.online && !node.standby && !node.maintenance && !node.unclean &&
        !places.some(place => place.node === node.name)).map(node => node.name);
    const primaries = places.filter(place => place.promoted), isReplica = place => place.state === "started" && place.kind === "service";
    const replicas = places.filter(isReplica).map(place => place.host).sort();
    const moves = runs && !service.cloned && others.length > 0, id = service.id;
    const cleanup = cluster.mayCleanUp && (failuresOf(service).length > 0 || failCountsOf(service).length > 0) && offer("Clean up", id, ["cleanup", id]);
    if (service.implicit || service.removed) return [cleanup];
    return [
        cleanup,
        !off && service.kept_unpromoted && offer("Start", id, ["start", id]),
        off ? (service.disabled || because("target-role")) && !because("stop-all-resources") && offer("Start", id, ["start", id]) : managed && offer("Stop", id, ["stop", id]),
        runs && !service.inClone && offer("Restart", id, ["restart", id]),
        runs && service.promotable && replicas.length > 0 && primaries.length > 0 &&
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
        node.container && h("p", "It is a guest node in ", h("a", {href: "#now/service/" + encodeURIComponent(node.container)}, h("strong", node.container)), "."),
        ...(node.finding?.causes.length && !node.unclean ? findingParts(node.finding) : []),
        !node.unclean && node.unfenceable && h("p.reason", node.unfenceable),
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
        ? [entry.getAttribute("text"), [...entry.children].map(item => item.textContent)] : [entry.textContent, []])
        .filter(([text]) => text !== finding?.text && !/^(Output of|Earlier|\s*\|)/.test(text) && !finding?.remedies.some(remedy => text.endsWith(remedy.command)));
    const scores = entries.filter(([text]) => /^(score of|action) /i.test(text) && !text.endsWith("not considered"));
    const items = (all, most, item) => [...all.slice(0, most).map(item), all.length > most && h("li", "and " + (all.length - most) + " more")];
    const list = some => h("ul.scores", items(some, MOST_TOLD, ([text, parts]) =>
        h("li", text, parts.length > 0 && h("ul", items(parts, MOST_PARTS, part => h("li", part))))));
    return entries.length ? h("div.facts", list(entries.filter(([text]) => !/^(score of|action) /i.test(text))),
        scores.length > 0 && h("details", {open: scores.length <= MOST_OPEN}, h("summary", "Scores and actions"), list(scores))) : null;
}

/** What went down and why, from the record of incidents. */
function historyPart(xml) {
    const items = [...xml.querySelectorAll("history > *")];
    const brief = element => element.getAttribute("brief") ?? element.getAttribute("text");
    const time = (element, entry) => element.hasAttribute("at") && h("time", timeText(endOf(element), number(entry, "at")) + " ");
    const line = (element, entry) => h("li", time(element, entry), brief(element), element.hasAttribute("output") && h("pre.output", element.getAttribute("output")));
    const item = element => h("li", h("strong", momentText(Number(element.getAttribute("at")))), " " + brief(element),
        h("ul", [...element.querySelectorAll("[text]")].map(part => line(part, element))));
    return items.length > 0 && h("section", h("h3", "What happened"), h("ul.scores", items.map(item)));
}

// ---- the panel ----

function showService(service) {
    if (cluster.partial) {
        update(places.facts, serviceFacts(service));
        showAnswer(places.why, {old: false}, NEEDS_ALL);
        return;
    }
    const why = follow(["why", service.id], stateWithRecord()), finding = why.value?.querySelector("finding");
    const explanation = follow(["explain", service.id], cluster.state, result => result.problem ? null : result);
    const scores = ({xml, text}) => (xml && !xml.querySelector("parsererror") && explained(xml, service.finding)) || h("pre", text.trim());
    update(places.facts, serviceFacts(service, finding && readFinding(finding)[1]));
    showAnswer(places.past, {...why, problem: ""}, "", historyPart);
    showAnswer(places.why, explanation, "Asking the scheduler…", scores);
}

function showNode(node, view) {
    update(places.facts, nodeFacts(node));
    if (view === "what-if" && !cluster.partial) showAnswer(places.ifLost, followRehearsal(), "", rehearsal => ifItFails(rehearsal, node.name));
}

/** A template or a tag has no state, but links lead to it. */
function showOther(kind, id) {
    const none = h("p", "There is no such " + (kind === "node" ? "node" : "service") + " now.");
    const element = configuration => [...configuration.querySelectorAll("template, tag")].find(one => get(one, "id") === id);
    if (kind === "node") update(places.facts, [none]);
    else showAnswer(places.past, followConfiguration(), "", all => element(all) ? h("div.settings", setting(element(all))) : none);
}

export function showDetail(panel, kind, id, view) {
    const service = kind === "service" ? findService(id) : null;
    const node = kind === "node" ? cluster.nodes.find(n => n.name === id) : null;
    const key = [view, service || node ? "" : "other", kind, encodeURIComponent(id)].join("/");
    if (!kind && panel.contains(document.activeElement)) {
        const opener = [...document.querySelectorAll("main a")].filter(link => link.getAttribute("href")?.endsWith(places.address));
        (opener.find(link => link.closest("table")) ?? opener[0] ?? document.querySelector("main")).focus();
    }
    panel.hidden = !kind;
    if (!kind) {
        shown = "";
        return;
    }
    if (shown !== key) {
        places = {ifLost: answerPlace(), facts: h("div.facts"), actions: h("div.actions"), past: answerPlace(), why: answerPlace(),
                  address: "/" + kind + "/" + encodeURIComponent(id)};
        panel.replaceChildren(head(service?.id ?? id, view, service ? service.agent || service.kind : node && node.kind !== "cluster" && node.kind + " node"),
            places.ifLost, places.facts, h("section", h("h3", "Do"), places.actions), places.past,
            service ? h("section.why", h("h3", "How the scheduler decides"), places.why) : "");
        panel.scrollTop = 0;
        if (shown === "" || matchMedia("(max-width: 900px)").matches) panel.querySelector(".close").focus({preventScroll: false});
    }
    shown = key;
    if (service) showService(service);
    else if (node) showNode(node, view);
    else showOther(kind, id);
    update(places.actions, !mayAct() ? [] : service ? serviceActions(service) : node ? nodeActions(node) : []);
    places.actions.parentElement.hidden = places.actions.children.length === 0;
}

function head(id, view, about) {
    return h("header", h("div", h("h2", id), about && h("p.soft", about)), h("a.close", {href: "#" + view, "aria-label": "Close"}, "✕"));
}
