// Orders and colocations as a picture: an arrow leads from a resource to one that it depends on. What a
// constraint means is the scheduler's word (pengine/dependencies.h).
import {h, alike} from "/dom.js";
import {findService} from "/cluster.js";
import {get} from "/settings.js";

const WIDTH = 168, LINE = 15, PADDING = 12, GAP_Y = 14, BEND = 48, LETTER = 6.5, NAME_LETTERS = 20;
const MOST_BOXES = 150, MOST_EDGES = 300;

// ---- words ----

function orderWords(order) {
    const [first, then] = ["first-action", "then-action"].map(name => get(order, name));
    const plain = first === "start" && then === "start";
    const kind = get(order, "kind"), own = then === "start" ? "" : then + " ";
    if (kind === "serialize") return plain ? "one at a time" : own + "not during " + first;
    return own + (kind === "optional" ? "ideally " : "") + "after" + (plain ? "" : " " + first) +
        (kind === "asymmetric" ? " (one way)" : "");
}

function colocationWords(colocation) {
    const [own, other] = ["then-role", "first-role"].map(name => get(colocation, name).toLowerCase());
    const attribute = get(colocation, "attribute");
    return [own, isWeak(colocation) && "rather", get(colocation, "apart") === "true" ? "not with" : "with",
            other, attribute && "(by " + attribute + ")"].filter(Boolean).join(" ");
}

const isWeak = link => ["optional", "serialize"].includes(get(link, "kind"));
const wordsOf = link => (link.localName === "order" ? orderWords : colocationWords)(link);

/** [{from, to, words, ids, weak}], one for each direction between two resources. */
function edgesOf(links) {
    return alike(links, link => get(link, "first") + " " + get(link, "then")).map(same => ({
        from: get(same[0], "then"), to: get(same[0], "first"), weak: same.every(isWeak),
        words: [...new Set(same.map(wordsOf))].sort().reverse(), ids: same.map(link => get(link, "id"))}));
}

/** The edges in groups that share no resource. */
function connected(edges) {
    const leaders = new Map();
    const leader = id => {
        while (leaders.has(id)) id = leaders.get(id);
        return id;
    };
    for (const {from, to} of edges) {
        if (leader(from) !== leader(to)) leaders.set(leader(to), leader(from));
    }
    return alike(edges, edge => leader(edge.from));
}

// ---- places ----

/** The whole name, broken after a separator where that is possible. */
function nameLines(id) {
    const most = NAME_LETTERS;
    return id.match(new RegExp(`.{1,${most}}$|.{${most / 2},${most - 1}}[-_.:]|.{${most}}`, "gu"));
}

/** id: its column. A resource stands to the left of all that it depends on, except where a cycle closes. */
function columnsOf(edges) {
    const columns = new Map();
    const column = id => {
        if (!columns.has(id)) {
            columns.set(id, -1);
            const before = edges.filter(edge => edge.to === id).map(edge => column(edge.from));
            columns.set(id, Math.max(-1, ...before) + 1);
        }
        return columns.get(id);
    };
    edges.forEach(edge => [edge.to, edge.from].forEach(column));
    return columns;
}

/** A stop is a box, or the place at which an arrow passes a column: {id, column, ins, outs}.
 * An edge gets its steps, from left to right: {left, right, height}. The last one has room for its words. */
function stopsOf(edges) {
    const stop = (column, id) => ({id, column, ins: [], outs: []});
    const boxes = new Map([...columnsOf(edges)].map(([id, column]) => [id, stop(column, id)]));
    const stops = [...boxes.values()];
    for (const edge of edges) {
        const [left, right] = [boxes.get(edge.from), boxes.get(edge.to)].sort((a, b) => a.column - b.column);
        const passes = Array.from({length: right.column - left.column - 1},
                                  (_, i) => stop(left.column + i + 1));
        const way = [left, ...passes, right];
        edge.steps = way.slice(1).map((end, i) => {
            const step = {left: way[i], right: end, height: end === right ? edge.words.length * LINE + 4 : 0};
            step.left.outs.push(step);
            end.ins.push(step);
            return step;
        });
        stops.push(...passes);
    }
    return stops;
}

const sum = numbers => numbers.reduce((a, b) => a + b, 0);
const middle = stop => stop.y + stop.height / 2;

/** Each stop gets y and height, level with those that lead to it if there is room. Each step gets the
 * heights of its ends, y1 and y2: no two arrows share an end, and none runs behind a box. */
function layOut(stops) {
    const level = stop => sum(stop.ins.map(step => middle(step.left) / stop.ins.length));
    for (const column of alike(stops, stop => stop.column).sort((a, b) => a[0].column - b[0].column)) {
        let free = 4;
        for (const stop of column.sort((a, b) => level(a) - level(b))) {
            const words = sum(stop.ins.map(step => step.height));
            stop.height = !stop.id ? 0
                : Math.max((nameLines(stop.id).length + 1) * LINE, words, stop.outs.length * 9) + PADDING;
            stop.y = Math.max(free, level(stop) - stop.height / 2);
            free = stop.y + stop.height + GAP_Y;
            let y = stop.ins.length === 1 && words < stop.height / 2 + 4 ? middle(stop) - words : stop.y;
            stop.ins.sort((a, b) => a.left.y - b.left.y).forEach(step => { step.y2 = y += step.height; });
        }
    }
    for (const {outs, y, height} of stops) {
        outs.sort((a, b) => a.y2 - b.y2)
            .forEach((step, i) => { step.y1 = y + height * (i + 1) / (outs.length + 1); });
    }
}

// ---- drawing ----

function svg(name, attributes, ...children) {
    const element = document.createElementNS("http://www.w3.org/2000/svg", name);
    Object.entries(attributes).forEach(([key, value]) => element.setAttribute(key, value));
    element.append(...children);
    return element;
}

function box({id, x, y, height}) {
    const service = findService(id), lines = nameLines(id);
    const top = y + (height - lines.length * LINE) / 2 + 4;
    return svg("a", {href: "#configuration/service/" + encodeURIComponent(id),
                     class: "box " + (service ? service.state : "other")},
        svg("title", {}, id), svg("rect", {x, y, width: WIDTH, height, rx: 8}),
        ...lines.map((line, i) => svg("text", {x: x + 11, y: top + i * LINE, class: "name"}, line)),
        svg("text", {x: x + 11, y: top + lines.length * LINE, class: "small"}, service ? service.words : ""));
}

/** One that closes a cycle points to the left. */
function arrow({from, to, words, ids, weak, steps}) {
    const [first] = steps, last = steps[steps.length - 1], back = first.left.id === to;
    const start = `M${first.left.x + WIDTH + 1} ${first.y1}`, end = `M${last.right.x - 1} ${last.y2}`;
    const bends = steps.map(({left, y1, y2}) => `H${left.x + WIDTH + 10}` +
        `c${BEND / 2} 0 ${BEND / 2} ${y2 - y1} ${BEND} ${y2 - y1}`);
    return svg("g", {class: "arrow" + (weak ? " weak" : "") + (back ? " back" : "")},
        svg("title", {}, `${from}: ${words.join(", ")} ${to} (${[...new Set(ids)].join(", ")})`),
        svg("path", {d: start + bends.join("") + `H${last.right.x - 1}`}),
        svg("path", {d: back ? start + "l8 -4v8z" : end + "l-8 -4v8z", class: "head"}),
        ...words.map((text, i) => svg("text", {x: last.right.x - 12, class: "small", "text-anchor": "end",
                                               y: last.y2 - 4 - (words.length - 1 - i) * LINE}, text)));
}

function drawing(edges) {
    const stops = stopsOf(edges);
    const longest = Math.max(...edges.flatMap(edge => edge.words).map(text => text.length));
    stops.forEach(stop => { stop.x = 1 + stop.column * (WIDTH + BEND + 26 + longest * LETTER); });
    layOut(stops);
    return svg("svg", {width: Math.max(...stops.map(stop => stop.x)) + WIDTH + 2,
                       height: Math.max(...stops.map(stop => stop.y + stop.height)) + 4},
        ...edges.map(arrow), ...stops.filter(stop => stop.id).map(box));
}

/** One drawing for each group of connected resources of which one's name contains wanted.
 * links: the elements <order> and <colocation> of the command "dependencies". */
export function pictures(links, wanted) {
    const groups = connected(edgesOf(links)).filter(group =>
        group.some(edge => (edge.from + " " + edge.to).toLowerCase().includes(wanted)));
    const drawings = [];
    let room = MOST_BOXES, omitted = 0;
    for (const group of groups) {
        const size = new Set(group.flatMap(edge => [edge.from, edge.to])).size;
        if (size > room || group.length > MOST_EDGES) {
            omitted += size;
        } else {
            room -= size;
            drawings.push(drawing(group));
        }
    }
    return omitted ? [...drawings, h("p.soft", omitted + " more resources are not drawn. " +
        "Search for a name, or see the constraints below.")] : drawings;
}
