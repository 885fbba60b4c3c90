// Orders and colocations as a picture: an arrow leads from a resource to one that depends on it.
import {h} from "/dom.js";
import {findService} from "/cluster.js";

const WIDTH = 168, HEIGHT = 42, GAP_X = 150, GAP_Y = 16, LONGEST_NAME = 19;
const MOST_EDGES = 5000, MOST_BOXES = 150;

const get = (element, name) => element.getAttribute(name) || "";
const isPromoted = role => /^(promoted|master)$/i.test(role);
const membersOf = set => [...set.querySelectorAll("resource_ref")].map(ref => get(ref, "id"));

function orderWords(order, firstAction) {
    const optional = get(order, "kind") === "Optional" || get(order, "score") === "0";
    if (get(order, "kind") === "Serialize") return "one at a time";
    return (optional ? "ideally after" : "after") +
        (firstAction && firstAction !== "start" ? " " + firstAction : "");
}

function colocationWords(colocation, role) {
    const score = get(colocation, "score");
    return (/INFINITY/.test(score) ? "" : "rather ") + (score.startsWith("-") ? "not with" : "with") +
        (isPromoted(role) ? " promoted" : "");
}

/** Calls add(from, to, words). A colocated set depends on the next one, an ordered set on the one before. */
function eachPair(constraint, add) {
    const order = constraint.localName === "rsc_order";
    const words = (element, action, role) => order ? orderWords(constraint, get(element, action))
        : colocationWords(constraint, get(element, role));
    const sets = [...constraint.querySelectorAll("resource_set")];
    if (!sets.length) {
        add(get(constraint, order ? "first" : "with-rsc"), get(constraint, order ? "then" : "rsc"),
            words(constraint, "first-action", "with-rsc-role"));
    }
    if (!order) sets.reverse();
    sets.forEach((set, i) => {
        const inLine = one => get(one, "sequential") !== "false";
        const members = membersOf(set), text = words(set, "action", "role"), next = sets[i + 1];
        if (inLine(set)) members.slice(1).forEach((id, k) => add(members[k], id, text));
        if (!next) return;
        for (const from of inLine(set) ? members.slice(-1) : members) {
            membersOf(next).slice(0, inLine(next) ? 1 : undefined).forEach(to => add(from, to, text));
        }
    });
}

/** [{from, to, words, ids}], one for each pair of resources. */
export function dependencies(configuration) {
    const edges = new Map();
    for (const constraint of configuration.querySelectorAll("rsc_colocation, rsc_order")) {
        eachPair(constraint, (from, to, words) => {
            const key = from + " " + to;
            if (!edges.has(key) && edges.size < MOST_EDGES) edges.set(key, {from, to, words: [], ids: []});
            if (!edges.has(key)) return;
            edges.get(key).words.push(words);
            edges.get(key).ids.push(get(constraint, "id"));
        });
    }
    return [...edges.values()];
}

/** The edges in groups that share no resource. */
function connected(edges) {
    const leaders = new Map(), groups = new Map();
    const leader = id => {
        while (leaders.has(id)) id = leaders.get(id);
        return id;
    };
    for (const {from, to} of edges) {
        if (leader(from) !== leader(to)) leaders.set(leader(to), leader(from));
    }
    for (const edge of edges) {
        if (!groups.has(leader(edge.from))) groups.set(leader(edge.from), []);
        groups.get(leader(edge.from)).push(edge);
    }
    return [...groups.values()];
}

/** id: {x, y}. A resource stands to the right of all that it depends on; a circle is cut where it closes. */
function layOut(edges) {
    const columns = new Map(), taken = new Set(), places = new Map();
    const column = id => {
        if (!columns.has(id)) {
            columns.set(id, -1);
            const before = edges.filter(edge => edge.to === id).map(edge => column(edge.from));
            columns.set(id, Math.max(-1, ...before) + 1);
        }
        return columns.get(id);
    };
    edges.forEach(edge => [edge.to, edge.from].forEach(column));
    for (const [id, x] of [...columns].sort((a, b) => a[1] - b[1])) {
        // an arrow that skips a column keeps its row free up to its end
        const passes = row => edges.some(edge => places.has(edge.from) && places.get(edge.from).row === row &&
            edge.to !== id && columns.get(edge.from) < x && columns.get(edge.to) >= x &&
            columns.get(edge.to) > columns.get(edge.from) + 1);
        const before = edges.filter(edge => edge.to === id && places.has(edge.from));
        let row = before.length ? Math.min(...before.map(edge => places.get(edge.from).row)) : 0;
        while (taken.has(x + " " + row) || passes(row)) row++;
        taken.add(x + " " + row);
        places.set(id, {row, x: 1 + x * (WIDTH + GAP_X), y: 4 + row * (HEIGHT + GAP_Y)});
    }
    return places;
}

function svg(name, attributes, ...children) {
    const element = document.createElementNS("http://www.w3.org/2000/svg", name);
    Object.entries(attributes).forEach(([key, value]) => element.setAttribute(key, value));
    element.append(...children);
    return element;
}

function box(id, {x, y}) {
    const service = findService(id), state = service ? service.state : "other";
    return svg("a", {href: "#configuration/service/" + encodeURIComponent(id), class: "box " + state},
        svg("title", {}, id), svg("rect", {x, y, width: WIDTH, height: HEIGHT, rx: 8}),
        svg("text", {x: x + 11, y: y + 18},
            id.length > LONGEST_NAME ? id.slice(0, LONGEST_NAME - 1) + "…" : id),
        svg("text", {x: x + 11, y: y + 33, class: "small"}, service ? service.words : ""));
}

/** The words stand at the end that has fewer arrows. */
function arrow(edge, edges, places) {
    const from = places.get(edge.from), to = places.get(edge.to);
    const [x1, y1, x2, y2] = [from.x + WIDTH, from.y + HEIGHT / 2, to.x - 1, to.y + HEIGHT / 2];
    const atStart = edges.filter(other => other.to === edge.to).length > 1;
    const bend = atStart ? x2 - 40 : x1;
    const words = [...new Set(edge.words)].sort().reverse();
    const lines = [words[0], words.slice(1).join(", ")].map((text, i) => svg("text", {
        x: atStart ? x1 + 8 : x2 - 12, y: (atStart ? y1 : y2) + (i ? 14 : -5), class: "small",
        "text-anchor": atStart ? "start" : "end"}, text));
    return svg("g", {class: "arrow" + (words.every(text => /^(rather|ideally)/.test(text)) ? " weak" : "")},
        svg("title", {}, `${edge.to}: ${words.join(", ")} ${edge.from} (${edge.ids.join(", ")})`),
        svg("path", {d: `M${x1} ${y1}H${bend}c20 0 12 ${y2 - y1} 32 ${y2 - y1}H${x2}`}),
        svg("path", {d: `M${x2} ${y2}l-8 -4v8z`, class: "head"}), ...lines);
}

function drawing(edges) {
    const places = layOut(edges), all = [...places.values()];
    return svg("svg", {width: Math.max(...all.map(place => place.x)) + WIDTH + 2,
                       height: Math.max(...all.map(place => place.y)) + HEIGHT + 4},
        ...edges.map(edge => arrow(edge, edges, places)),
        ...[...places].map(([id, place]) => box(id, place)));
}

/** One drawing for each group of connected resources of which one's name contains wanted. */
export function pictures(edges, wanted) {
    const groups = connected(edges).filter(group =>
        group.some(edge => (edge.from + " " + edge.to).toLowerCase().includes(wanted)));
    const drawings = [];
    let room = MOST_BOXES, omitted = 0;
    for (const group of groups) {
        const size = new Set(group.flatMap(edge => [edge.from, edge.to])).size;
        if (size > room) {
            omitted += size;
        } else {
            room -= size;
            drawings.push(drawing(group));
        }
    }
    return omitted ? [...drawings, h("p.soft", omitted + " more resources are not drawn. " +
        "Search for a name, or see the constraints below.")] : drawings;
}
