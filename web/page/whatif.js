// What if: each node's failure, rehearsed by the scheduler.
import {h, sign, listed, lasting, plural, alike, few, folded} from "/dom.js";
import {NEEDS_ALL, answerPlace, follow, showAnswer} from "/answers.js";
import {cluster, redraw} from "/cluster.js";
import {update} from "/redraw.js";

const signs = {moves: "working", restarts: "working", reduced: "paused", stops: "failed", starts: "started", disabled: "paused"};
const verbs = {moves: "moves to", restarts: "restarts on", reduced: "goes on with fewer", stops: "stays down", starts: "starts on",
    disabled: "is disabled anyway"};
const get = (element, name) => element.getAttribute(name) ?? "";
const MOST_ROWS = 30, MOST_NOTES = 4;
const questions = {"what-if": "One node fails", "what-if-pairs": "Two nodes fail"};
let command = "what-if";
let present = new Map();      // id: the service as it is now
const byId = parent => new Map([...parent.querySelectorAll(":scope > service")].map(service => [get(service, "id"), service]));
const placesOf = service => [...new Set([...service.querySelectorAll("place")].map(place => get(place, "node")))];

const textsOf = (parent, name) => [...parent.querySelectorAll(":scope > " + name)].map(element => get(element, "text"));
const downNow = () => [...present.values()].filter(service => get(service, "now") === "down").map(service => get(service, "id"));
const unchecked = element => get(element, "not-checked") === "true";
const upToAgent = service => get(service, "depends-on-agent") === "true";
const quorumNotes = failure => textsOf(failure, "quorum:not([outcome=survives])");
const note = (name, ...words) => h("li", sign(name), h("span", words));

const promotedOn = service => [...new Set([...service.querySelectorAll("place[role=Promoted]")].map(place => get(place, "node")))];

/** The nodes on which a clone would have to be promoted then. */
function newlyPromoted(service) {
    const nodes = promotedOn(service);
    return nodes.length ? nodes.filter(node => !promotedOn(present.get(get(service, "id"))).includes(node)) : nodes;
}

/** What becomes of a service: [in words, the reason or how long it takes]. */
function told(service) {
    const kind = get(service, "outcome"), promoted = newlyPromoted(service);
    if (upToAgent(service)) return ["depends on what an agent does then", get(service, "text")];
    return [verbs[kind] + (["moves", "restarts", "starts"].includes(kind) ? " " + listed(placesOf(service)) : "") +
        (promoted.length && kind !== "moves" ? ", is promoted on " + listed(promoted) : ""),
        get(service, "text") || (service.hasAttribute("duration") ? "after " + lasting(Number(get(service, "duration"))) : "")];
}

export const followRehearsal = () => follow([command], cluster.state, ({xml, problem}) => problem ? null : xml.querySelector("rehearsal"));

/** For the details of a node, beside the page that shows this rehearsal. */
export function ifItFails(rehearsal, node) {
    const failure = [...rehearsal.querySelectorAll(":scope > failure")].find(f => failureName(f) === node);
    const services = [...failure?.querySelectorAll(":scope > service") ?? []];
    const warnings = failure ? [...quorumNotes(failure), ...textsOf(failure, "risk")] : [];
    return failure && h("section", h("h3", "If it fails now"),
        warnings.length > 0 && h("ul.decided", warnings.map(text => note("warning", text))),
        services.length ? h("ul.decided", services.map(service => {
        const [words, more] = told(service);
        return h("li", sign(signs[get(service, "outcome")]), h("span", h("strong", get(service, "id")), " " + words, more && h("span.soft", " " + more)));
    })) : h("p", "Nothing changes for the services."));
}

function outcome(service) {
    if (!service) return h("td");
    const kind = get(service, "outcome"), [words, more] = told(service), promoted = newlyPromoted(service);
    const nodes = promoted.length ? promoted : placesOf(service);
    return h("td." + kind, {title: get(service, "id") + " " + words + (more ? ": " + more : "")}, sign(promoted.length ? "promoted" : signs[kind], words),
        h("span.words", kind === "moves" || promoted.length ? "→ " + listed(nodes) : upToAgent(service) ? "depends on an agent"
            : kind === "stops" ? "down" : kind === "reduced" ? "fewer" : kind),
        more && h("small", more));
}

function failureName(failure) {
    return listed([...failure.querySelectorAll("lost")].map(lost => get(lost, "node"))
        .concat([...failure.querySelectorAll("revoked")].map(revoked => "ticket " + get(revoked, "ticket"))));
}

function where(service) {
    const nodes = placesOf(service), promoted = promotedOn(service), now = get(service, "now");
    if (!nodes.length) return now === "down" ? "down now" : now === "starting" ? "about to start" : "disabled";
    return "on " + (nodes.length > 4 ? plural(nodes.length, "node") : listed(nodes)) +
        (promoted.length ? ", promoted on " + listed(promoted) : now === "down" ? ", but does not serve" : "");
}

/** The sign and the words at the head of a failure's column. */
function summary(failure) {
    const survives = get(failure, "survives") === "true", well = survives && !downNow().length;
    const lost = failure.querySelector("quorum[outcome=lost]");
    if (unchecked(failure)) return [sign("warning"), h("span.words", "not checked")];
    return [sign(well ? "started" : survives ? "warning" : "failed"), h("span.words", lost ? "no quorum"
        : well ? "all survive" : survives ? "no further loss" : "not all survive")];
}

function table(rehearsal, services) {
    const failures = [...rehearsal.querySelectorAll(":scope > failure")];
    const outcomes = failures.map(byId);
    return h("table.services.rehearsal" + (failures.length > 6 ? ".many" : ""),
        h("thead", h("tr", h("th.corner", "If this fails:"), failures.map(failure => h("th", {scope: "col"}, h("a.node",
            {href: failure.querySelectorAll("lost").length === 1 && "#what-if/node/" + encodeURIComponent(failureName(failure))},
            h("span.name", failureName(failure)), h("span.about", summary(failure))))))),
        h("tbody", services.map(service => h("tr", h("th", {scope: "row"}, h("div.service", h("span.fold"),
            h("a", {href: "#what-if/service/" + encodeURIComponent(get(service, "id"))}, h("span.name", get(service, "id")),
                h("span.kind", where(service))))),
        outcomes.map(then => outcome(then.get(get(service, "id"))))))));
}

const idsOf = (parent, selector) => [...parent.querySelectorAll(selector)].map(service => get(service, "id"));

/** What is down or would stay down is first. In a large cluster, the rest is folded. */
function tables(rehearsal) {
    const troubled = new Set([...downNow(), ...idsOf(rehearsal, "failure > service[outcome=stops]")]);
    const [bad, others] = [true, false].map(wanted => [...present.values()].filter(service => troubled.has(get(service, "id")) === wanted));
    const scrolled = rows => h("div.scroll", table(rehearsal, rows));
    const fold = (name, rows, ...words) => rows.length > 0 && folded(name, plural(rows.length, ...words), () => scrolled(rows));
    if (present.size <= MOST_ROWS) return scrolled([...bad, ...others]);
    return [scrolled(bad.slice(0, MOST_ROWS)),
        fold("what-if-down", bad.slice(MOST_ROWS), "more service is down or would stay down", "more services are down or would stay down"),
        fold("what-if", others, bad.length ? "other service" : "service")];
}

/** Failures that cost the same services are named together. */
function losses(rehearsal) {
    const stops = failure => idsOf(failure, ":scope > service[outcome=stops]:not([depends-on-agent])");
    return alike([...rehearsal.querySelectorAll(":scope > failure")].filter(failure => stops(failure).length),
        failure => stops(failure).join(" ")).map(failures => note("failed",
        h("strong", few(stops(failures[0]))), " would stay down ", failures.length > MOST_NOTES
            ? "after " + failures.length + " of these failures" : "without " + failures.map(failureName).join(", or without "), "."));
}

function someOf(name, what, notes) {
    return notes.length <= MOST_NOTES + 1 ? notes : [notes.slice(0, MOST_NOTES),
        h("li", folded(name, notes.length - MOST_NOTES + " more " + what, () => h("ul.notes", notes.slice(MOST_NOTES))))];
}

function verdict(failures) {
    const bad = failures.filter(failure => !unchecked(failure));
    const down = downNow(), now = down.length > 3 ? down.length + " services" : listed(down);
    const first = down.length ? now + (down.length === 1 ? " is" : " are") + " down already. " : "";
    if (!bad.length && failures.length) return first + "Not checked whether services survive these failures";
    if (!bad.length) return first ? first + "These failures would cost nothing more" : "All services survive each of these failures";
    return first + (bad.length > 2 ? bad.length + " of these failures would leave services down"
        : "Services would stay down without " + bad.map(failureName).join(", or without "));
}

/** What would stay down, what would go wrong with quorum and fencing, and what is down now; each once. */
function findings(rehearsal) {
    const risks = new Set([...textsOf(rehearsal, "failure[survives=false] > quorum:not([outcome=survives])"),
        ...textsOf(rehearsal, "failure > risk")]);
    return h("ul.notes", someOf("losses", "cases", losses(rehearsal)),
        someOf("risks", "risks", [...risks].map(text => note("warning", text + "."))),
        someOf("down", "are down already", textsOf(rehearsal, "finding").map(text => note("failed", text))),
        textsOf(rehearsal, "assumption[code]").map(text => note("noted", h("span.soft", "Assumed: " + text + "."))));
}

function analysis(rehearsal) {
    present = byId(rehearsal);
    if (!cluster.quorate) return h("p.verdict", sign("warning"), h("strong", "Not known from this side, which has no quorum"));
    const bad = [...rehearsal.querySelectorAll(":scope > failure[survives=false]")];
    const assumptions = [...rehearsal.querySelectorAll("assumption:not([code])")].map(a => get(a, "text") + ".");
    return [h("p.verdict", sign(get(rehearsal, "survives") === "true" ? "started" : "warning"), h("strong", verdict(bad))),
        findings(rehearsal), tables(rehearsal), assumptions.length > 0 && h("p.soft.assumed", "Assumed: " + assumptions.join(" "))];
}

export function showWhatIf(main, fresh) {
    if (fresh) {
        command = "what-if";
        main.replaceChildren(h("div.tools"), answerPlace());
    }
    update(main.firstChild, Object.entries(questions).map(([name, title]) =>
        h("button", {click: () => { command = name; redraw(); }, "aria-pressed": String(name === command)}, title)));
    if (cluster.partial) showAnswer(main.lastChild, {old: false}, NEEDS_ALL);
    else showAnswer(main.lastChild, followRehearsal(), "Analysing…", analysis);
}
