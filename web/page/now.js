// Now: services as rows, nodes as columns.
import {h, sign, failureWords, plural, listed} from "/dom.js";
import {cluster, redraw} from "/cluster.js";
import {inMaintenance, isDown, ownServices} from "/headline.js";
import {update} from "/redraw.js";
import {clock, timeOf} from "/time.js";
import {offer, mayAct, remedies} from "/do.js";

const opened = new Set();     // ids of groups and clones that are unfolded
let wanted = "", onlyTroubled = false;
const MOST_PROBLEMS = 4, MOST_AFFECTED = 6, MOST_NOTES = 8;
const DAY_S = 86400;

const all = services => services.flatMap(service => [service, ...all(service.children)]);

/** Problems first; otherwise in the order of the configuration. */
const rank = service => isDown(service) ? 0 : service.state === "degraded" ? (service.finding.lacksPromoted ? 1 : 2) :
    service.state === "paused" || (service.state === "working" && service.finding?.state === "down") ? 3 : 4;
const worstFirst = services => [...services].sort((a, b) => rank(a) - rank(b));

function linkWords(node) {
    const up = node.links.filter(link => link.up).length;
    return node.id === cluster.self || !node.links.length ? "" : up + " of " + plural(node.links.length, "link") + " up";
}

const linkDown = node => node.id !== cluster.self && node.links.some(link => !link.up);

function nodeHead(node) {
    const broken = node.online && linkDown(node);
    return h("th", {scope: "col"}, h("a.node." + node.state, {href: "#now/node/" + encodeURIComponent(node.name),
        title: [node.name + " is " + node.words, node.dc && "leads the cluster (DC)", linkWords(node)].filter(Boolean).join("\n")},
        h("span.name", node.name),
        h("span.about", sign(broken && node.state === "started" ? "warning" : node.state, node.words),
            h("span.words", broken && node.state === "started" ? linkWords(node) : node.words), node.dc && h("abbr.dc", {title: "leads the cluster"}, "DC"),
            node.kind !== "cluster" && h("span.dc", node.kind))));
}

/** A service that is down is marked where it has failed. */
function emptyCell(service, node) {
    const failure = isDown(service) && service.finding?.failures.find(item => item.node === node.name);
    if (!failure) return h("td");
    const words = failure.task + " of " + failure.resource + " failed";
    return h("td", {title: service.id + " on " + node.name + ": " + words}, sign("failed", words));
}

function cell(service, node) {
    const here = service.places.filter(place => place.node === node.name);
    if (!here.length) return emptyCell(service, node);
    const place = here.find(p => p.state === "failed") ?? here.find(p => p.state === "working") ??
        here.find(p => p.state === "promoted") ?? here[0];
    const missing = service.without.filter(member => !["off", "unknown"].includes(member.state));
    if (missing.length > 0 && place.state === "started") {
        const words = "runs in part, without " + listed(missing.map(member => member.id));
        return h("td.warning", {title: service.id + " on " + node.name + ": " + words}, sign("warning", words));
    }
    const unfit = service.state === "degraded" && place.state === "started" &&
        service.finding.causes.find(cause => cause.node === node.name && /promotion-score$/.test(cause.code));
    if (unfit) return h("td.warning", {title: service.id + " on " + node.name + ": " + unfit.text}, sign("warning", unfit.text));
    return h("td." + place.state, {title: service.id + " on " + node.name + ": " + place.words}, sign(place.state, place.words),
        place.state === "working" && h("span.words", place.words));
}

function whereWords(service) {
    const names = cluster.nodes.map(node => node.name)
        .filter(name => service.places.some(place => place.node === name && place.state !== "unknown"));
    const shown = names.length > 4 ? plural(names.length, "node") : listed(names);
    return service.state === "down" || service.state === "off" ? service.words : shown ? "on " + shown : "";
}

function row(service, depth, nodes) {
    const folds = service.children.length > 0;
    const open = opened.has(service.id) || wanted !== "";
    const fold = () => { opened.has(service.id) ? opened.delete(service.id) : opened.add(service.id); redraw(); };
    const mark = isDown(service) ? "failed" : {off: "stopped", partial: "stopped", degraded: "warning", paused: "paused", working: "working", unknown: "unknown"}[service.state];
    return h("tr." + service.state, {"data-id": service.id},
        h("th", {scope: "row"}, h("div.service", {"data-depth": Math.min(depth, 4)},
            folds ? h("button.fold", {click: fold, "aria-expanded": String(open), "aria-label": "Parts of " + service.id}, "›")
                : h("span.fold"),
            h("a", {href: "#now/service/" + encodeURIComponent(service.id)}, h("span.name", service.id),
                h("span.where", whereWords(service))),
            folds && h("span.kind", service.kind === "group" ? plural(service.children.length, "part") : service.kind),
            service.removed && h("span.kind", "no longer configured"),
            mark && h("span.badge." + service.state, sign(mark), service.words))),
        nodes.map(node => cell(service, node)));
}

/** A member that does not run is never folded away. */
function rows(services, depth, nodes) {
    return services.flatMap(service => {
        const open = opened.has(service.id) || wanted;
        return [row(service, depth, nodes), ...rows(open ? service.children : service.without, depth + 1, nodes)];
    });
}

function matches(service) {
    const found = [service, ...all(service.children)].some(s => s.id.toLowerCase().includes(wanted) ||
        s.places.some(place => place.node.toLowerCase().includes(wanted)));
    return (!wanted || found) && (!onlyTroubled || ![ "started", "promoted"].includes(service.state));
}

function fencingWords(event) {
    if (event.status === "pending") return "is under way";
    return "failed" + (event.completed ? " at " + clock(event.completed) : "") + (event["exit-reason"] ? ": " + event["exit-reason"] : "");
}

/** A list of subjects for each root cause, in the order of the first. */
function byCause(subjects) {
    const problems = new Map();
    for (const subject of subjects) {
        const key = subject.finding.causeKey || subject;
        if (!problems.has(key)) problems.set(key, []);
        problems.get(key).push(subject);
    }
    return [...problems.values()];
}

/** text: it begins with the subject's name. */
const linked = ({kind, id}, text) => [h("a", {href: "#now/" + kind + "/" + encodeURIComponent(id)}, id), text.slice(id.length)];

function alsoAffected(subjects) {
    const named = subjects.slice(0, MOST_AFFECTED).map((subject, i) => [i ? "; " : "", linked(subject, subject.finding.summary)]);
    const more = subjects.length - named.length;
    return h("p", "For the same reason, ", named, more ? "; and " + more + " more." : ".");
}

/** told: the commands that an item above has offered, and its long causes. */
function problemItem([first, ...others], told) {
    const {finding, severe} = first;
    const isBeside = location.hash === "#now/service/" + encodeURIComponent(first.id);     // the panel has all of it
    const fresh = finding.remedies.filter(remedy => !isBeside && !told.has(remedy.command)).slice(0, 2);
    fresh.forEach(remedy => told.add(remedy.command));
    const long = finding.causes.filter(cause => cause.shortened).map(cause => cause.code + " " + cause.node);
    const text = isBeside ? finding.summary + "." : finding.brief && long.every(cause => told.has(cause)) ? finding.brief : finding.text;
    long.forEach(cause => told.add(cause));
    return h("li.finding" + (severe ? ".severe" : ""), sign(severe ? "failed" : "warning"), h("div",
        h("p", linked(first, text)), others.length > 0 && alsoAffected(others), remedies(fresh)));
}

function moveWords({away, promoted, node, end}) {
    const effect = away ? (promoted ? "may not be promoted on " : "may not run on ") + node
        : (promoted ? "is promoted on " : "goes to ") + node + " whenever it can,";
    return effect + " until " + (end ? clock(end) : "that is cleared");
}

/** What a user should look at first, each with the way to its page. */
function notes() {
    const troubled = worstFirst(cluster.services.filter(service => service.finding && rank(service) < 3));
    const lost = cluster.quorate ? cluster.nodes.filter(node => node.finding?.state === "blocked") : [];
    const problems = byCause([...lost.map(node => ({kind: "node", id: node.name, finding: node.finding, severe: true})),
        ...troubled.map(service => ({kind: "service", id: service.id, finding: service.finding, severe: rank(service) < 2}))]);
    const first = problems.slice(0, MOST_PROBLEMS), told = new Set();
    const items = first.map(problem => problemItem(problem, told));
    const causes = first.flatMap(([{finding}]) => finding.causes);
    if (problems.length > first.length) items.push(h("li.soft", problems.length - first.length + " more problems are at the top of the table."));
    for (const failure of cluster.failures) {
        const [, id, task] = /^(.*)_([^_]+)_\d+$/.exec(failure.op_key) ?? [null, failure.op_key ?? failure.id, failure.task];
        if (causes.some(cause => cause.resource === id && cause.node === failure.node && cause.evidence === failure.exitreason)) continue;
        items.push(h("li", sign("failed"), h("a", {href: "#now/service/" + encodeURIComponent(id)}, id), " " + failureWords(task) + " on " +
            failure.node + ": ", h("q", failure.exitreason && failure.exitreason !== "none" ? failure.exitreason : failure.exitstatus)));
    }
    for (const {subject, text} of cluster.unfenceable) {
        items.push(h("li", sign("warning"), linked({kind: "node", id: subject}, text.replace("\n", " "))));
    }
    for (const {subject} of cluster.holds) {
        items.push(h("li", sign("working"), linked({kind: "service", id: subject}, subject + " is being restarted by a command of quorate.")));
    }
    const targets = new Set();
    for (const event of cluster.fencing) {         // the latest is first; what came before it is history
        const old = Date.now() / 1000 - timeOf(event.completed) > DAY_S && !cluster.nodes.some(node => node.name === event.target && node.unclean);
        if (event.status !== "success" && !targets.has(event.target) && !old) {
            items.push(h("li", sign(event.status === "pending" ? "working" : "failed"), "Fencing ",
                h("a", {href: "#now/node/" + encodeURIComponent(event.target)}, event.target), " (" + event.action + ") " + fencingWords(event)));
        }
        targets.add(event.target);
    }
    if (cluster.options?.getAttribute("stonith-enabled") === "false") {
        items.push(h("li", sign("warning"), "Fencing is off: a node that hangs cannot be stopped, and its services may run twice."));
    }
    const cut = cluster.nodes.filter(node => node.online && linkDown(node));
    if (cut.length) {
        items.push(h("li", sign("warning"), "Not all network links to " + listed(cut.map(node => node.name)) + " are up, as seen from here."));
    }
    if (cluster.survivesLoss === "false") {
        items.push(h("li", sign("warning"), "Not all services would survive the loss of any one node: ", h("a", {href: "#what-if"}, "see which"), "."));
    } else if (cluster.survivesLoss === "not-checked") {
        items.push(h("li", sign("warning"), "Not checked whether services survive the loss of a node: ",
            h("a", {href: "#what-if"}, "see why"), "."));
    }
    for (const move of cluster.moves.filter(({end}) => !(timeOf(end) < Date.now() / 1000))) {
        items.push(h("li", sign("paused"), h("a", {href: "#now/service/" + encodeURIComponent(move.resource)}, move.resource),
            " was moved by hand and " + moveWords(move) + "."));
    }
    return items;
}

let main = null;
function draw() {
    const list = main.querySelector(".services");
    const nodes = cluster.nodes;
    const services = worstFirst(ownServices(cluster).filter(matches));
    const devices = worstFirst(cluster.services.filter(service => service.fencing && matches(service)));
    list.classList.toggle("many", nodes.length > 6);
    update(list.tHead.rows[0], [h("th.corner", plural(services.length, "service")), ...nodes.map(nodeHead)]);
    update(list.tBodies[0], [...rows(services, 0, nodes),
        ...(devices.length ? [h("tr.title", h("th", {colspan: nodes.length + 1}, "Fence devices"))] : []), ...rows(devices, 0, nodes)]);
    const mode = !mayAct() ? h("span.soft", cluster.mayChange ? "" : "Read-only")
        : inMaintenance(cluster) ? offer("End the maintenance", "All services", ["maintenance", "off"])
        : offer("Maintenance", "All services", ["maintenance", "on"]);
    update(main.querySelector(".mode"), [mode]);
    const noted = notes();
    update(main.querySelector(".notes"), [...noted.slice(0, MOST_NOTES),
        ...(noted.length > MOST_NOTES ? [h("li", "and " + (noted.length - MOST_NOTES) + " more")] : [])]);
}

function moveFocus(event) {
    if (event.key !== "ArrowDown" && event.key !== "ArrowUp" || !event.target.closest("tbody, input")) return;
    const links = [...main.querySelectorAll("tbody a")];
    const at = links.indexOf(event.target.closest("tr")?.querySelector("a"));
    links[Math.max(0, at + (event.key === "ArrowDown" ? 1 : -1))]?.focus();
    event.preventDefault();
}

export function showNow(place, fresh) {
    main = place;
    if (fresh || !main.querySelector(".services")) {
        main.replaceChildren(h("ul.notes"),
            h("div.tools", {keydown: moveFocus}, h("input", {type: "search", placeholder: "Find a service or node  ( / )", "aria-label": "Find", value: wanted,
                input: event => { wanted = event.target.value.trim().toLowerCase(); redraw(); }}),
                h("label.check", h("input", {type: "checkbox", checked: onlyTroubled, change: event => { onlyTroubled = event.target.checked; redraw(); }}),
                    "Only what does not run normally"), h("span.mode")),
            h("div.scroll", {keydown: moveFocus}, h("table.services", h("thead", h("tr")), h("tbody"))));
    }
    draw();
}
