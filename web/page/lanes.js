// What the chart of an <incident> shows, in seconds. No text of the report decides anything here.
//
// A lane is {name, promoted, bands, marks}.
// A band {kind, from, to, label, text} is a state that lasted; an end that the incident lacks is infinite.
// A mark {kind, from, to, text} is an event that was over at `to`.
import {alike} from "/dom.js";

export const number = (element, name) => Number(element.getAttribute(name));
export const all = (element, name) => [...element.children].filter(child => child.tagName === name);
const get = (element, name) => element.getAttribute(name);
const having = (elements, name, value) => elements.filter(element => get(element, name) === value);

/** When a line of the report was over. */
export const endOf = line => Math.max(number(line, "at"), number(line, "end"));

export function textOf(line) {
    const count = number(line, "count"), times = number(line, "times");
    return (get(line, "brief") || get(line, "text")) +
        (count > 1 ? " (" + count + " times)" : times > 1 ? "; it went down at least " + times + " times" : "");
}

const done = {start: "started", stop: "stopped", promote: "promoted", demote: "demoted",
              migrate_to: "migrated away", migrate_from: "migrated here", reload: "reloaded"};

export const deedOf = action =>
    (done[get(action, "task")] || get(action, "task")) + " on " + get(action, "node");

/** The kinds of marks: [sign, its meaning]. */
export const markKinds = {
    "lost": ["severed", "lost"], "offline": ["power", "went offline"], "left": ["paused", "left"],
    "fencing-failed": ["barred", "fencing failed"], "fenced": ["bolt", "fenced"],
    "joined": ["joined", "joined"], "failed": ["failed", "failed"], "no-quorum": ["warning", "quorum lost"],
    "multiple": ["twice", "active on several nodes"], "stop": ["stopped", "stopped"],
    "demote": ["demoted", "demoted"], "start": ["started", "started"], "promote": ["promoted", "promoted"],
    "other": ["noted", "other event"],
};

/** Of a trouble or an action. */
export function kindOf(line) {
    const kind = get(line, "kind") || get(line, "task");
    if (line.hasAttribute("unfencing")) return kind === "fenced" ? "other" : "failed";
    return Object.keys(markKinds).includes(kind) ? kind : "other";
}

function troubleMark(trouble) {
    const from = Math.min(number(trouble, "asked") || Infinity, number(trouble, "at"));
    return {kind: kindOf(trouble), from, to: endOf(trouble), text: textOf(trouble)};
}

function actionMark(action) {
    const from = number(action, "at");
    return {kind: kindOf(action), from, to: from + Math.floor(number(action, "took") / 1000),
            text: get(action, "resource") + " " + deedOf(action)};
}

// ---- nodes ----

const absences = {lost: ["maybe", "lost"], offline: ["away", "offline"], left: ["away", "offline"],
                  fenced: ["away", "fenced"]};

/** The node's return may be in a later entry, or show only in what was done there. */
function signsOfLife(incident, node) {
    const found = selector => [...incident.parentElement.querySelectorAll(selector)];
    return [...having(found("trouble[kind=joined], action"), "node", node),
            ...having(all(incident, "service"), "to", node)].map(endOf);
}

function nodeBands(incident, node, troubles) {
    const steps = troubles.filter(trouble => kindOf(trouble) in absences || kindOf(trouble) === "joined")
        .sort((a, b) => endOf(a) - endOf(b));
    const alive = steps.length > 0 ? signsOfLife(incident, node) : [];
    const bands = [];
    for (const [i, step] of steps.entries()) {
        const from = endOf(step), text = textOf(step), isFencing = kindOf(step) === "fenced";
        const wasAbsent = bands.some(band => band.to === from);
        // A node can be back before its fence agent answers.
        if (kindOf(step) === "joined" || (isFencing && !wasAbsent)) continue;
        // The report has only the first time of what has happened again.
        if (steps.slice(0, i + 1).some(one => number(one, "count") > 1 && kindOf(one) !== "fenced")) {
            return [...bands, {kind: "repeated", from, to: Infinity, label: "came and went", text}];
        }
        const [kind, label] = absences[kindOf(step)];
        const to = Math.min(...steps.slice(i + 1).map(endOf), ...alive.filter(at => at > from));
        bands.push({kind, from, to, label, text});
    }
    return bands;
}

/** Those with trouble come first. */
function nodeLanes(incident, troubles) {
    const actions = all(incident, "action");
    const hosts = all(incident, "service").flatMap(service => [get(service, "from"), get(service, "to")]);
    const names = new Set([...troubles.map(trouble => get(trouble, "node")),
                           ...[...actions.map(action => get(action, "node")), ...hosts].sort()]);
    return [...names].filter(Boolean).map(name => {
        const own = having(troubles, "node", name);
        return {name, bands: nodeBands(incident, name, own),
                marks: [...own.map(troubleMark), ...having(actions, "node", name).map(actionMark)]};
    });
}

// ---- services ----

function lengthText(seconds) {
    const [size, unit] = seconds < 120 ? [1, " s"] : seconds < 7200 ? [60, " min"] : [3600, " h"];
    return Math.round(seconds / size) + unit;
}

/** From when the failure was noticed. What no node has witnessed is hatched. */
function outageBands(service) {
    const began = number(service, "began"), at = number(service, "at"), times = number(service, "times");
    const text = textOf(service), from = Math.min(began, at);
    const repeated = {kind: "repeated", from, to: at, label: times + " outages", text};
    if (!service.hasAttribute("outage")) {
        const certain = service.hasAttribute("incomplete") ? 0 : number(service, "certain");
        const unsure = {kind: "maybe", from: at, to: certain || Infinity, text,
                        label: certain ? "" : "not known"};
        return [...(times > 1 ? [repeated] : []), unsure,
                ...(certain ? [{kind: "outage", from: certain, to: Infinity, label: "not back", text}] : [])];
    }
    if (times > 1) return [repeated];
    if (!service.hasAttribute("recovery")) return [{kind: "maybe", from, to: at, label: "not timed", text}];
    const label = (service.hasAttribute("up-to") ? "up to " : "") + lengthText(number(service, "recovery"));
    return [{kind: "outage", from, to: at, label, text}];
}

/** From when the service counts as running, before it went down. An outage may also begin with a start or a
 * probe that fails, and then there is no such time. */
function knownSince(service, down) {
    const own = name => having(all(service.parentElement, name), "resource", get(service, "id"));
    const ranBefore = number(service, "earliest") < number(service, "began");
    if (own("trouble").some(trouble => number(trouble, "at") <= down) && !ranBefore) return down;
    const task = get(service, "role") === "promoted" ? "promote" : "start";
    const latest = number(service, "times") > 1 ? down : number(service, "began") - 1;
    const starts = having(having(own("action"), "node", get(service, "from")), "task", task).map(actionMark);
    return Math.max(...starts.map(start => start.to).filter(at => at <= latest));
}

function serviceLane(service) {
    const name = get(service, "id"), promoted = get(service, "role") === "promoted";
    const runs = (node, from, to) => ({kind: promoted ? "leads" : "runs", from, to, label: node,
                                       text: name + (promoted ? " was promoted on " : " ran on ") + node});
    const outage = outageBands(service).filter(band => band.kind !== "maybe" || band.from < band.to);
    const down = outage[0]?.from ?? endOf(service), since = knownSince(service, down);
    const bands = since < down ? [runs(get(service, "from"), since, down), ...outage] : outage;
    if (service.hasAttribute("deleted")) {
        bands.push({kind: "away", from: endOf(service), to: Infinity, label: "deleted",
                    text: textOf(service)});
    } else if (service.hasAttribute("to")) {
        bands.push(runs(get(service, "to"), endOf(service), Infinity));
    }
    return {name, promoted, bands, marks: []};
}

/** Those that have failed come first, then the longest outages. */
function serviceLanes(incident, troubles) {
    const lanes = all(incident, "service").map(serviceLane);
    const resourceOf = trouble => get(trouble, "resource");
    for (const own of alike(troubles.filter(resourceOf), resourceOf)) {
        const name = resourceOf(own[0]), lane = lanes.find(one => one.name === name);
        if (lane) lane.marks = own.map(troubleMark);
        else lanes.push({name, bands: [], marks: own.map(troubleMark)});
    }
    return [...lanes.filter(lane => lane.marks.length > 0), ...lanes.filter(lane => lane.marks.length === 0)];
}

/** {nodes, services, from, to}. Hints, and what a node saw around the incident, are left to the text. */
export function lanesOf(incident) {
    const troubles = all(incident, "trouble")
        .filter(one => !["hint", "seen", "own"].includes(get(one, "kind")));
    const general = troubles.filter(one => !one.hasAttribute("node") && !one.hasAttribute("resource"));
    const nodes = nodeLanes(incident, troubles), services = serviceLanes(incident, troubles);
    if (general.length > 0) {
        nodes.unshift({name: "partition", bands: [], marks: general.map(troubleMark)});
    }
    const times = [...[...nodes, ...services].flatMap(lane => lane.marks),
                   ...services.flatMap(lane => lane.bands)]
        .flatMap(part => [part.from, part.to]).filter(Number.isFinite);
    return {nodes, services, from: Math.min(number(incident, "at"), ...times),
            to: Math.max(endOf(incident), ...times)};
}
