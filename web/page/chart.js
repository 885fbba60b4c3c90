// Draws the lanes of an incident. Places are shares of the width, so the chart fits any screen.
import {h, sign, alike} from "/dom.js";
import {lanesOf, markKinds, number} from "/lanes.js";
import {offsetAt, timeFormat, timeText} from "/time.js";

const MOST_LANES = 8;       // of nodes, and of services, until all are asked for
const MOST_MARKS = 14;      // fit into a lane on a phone; no fewer than there are kinds
const MOST_TICKS = 8, MOST_TOLD = 3;
const MARK_PX = 20;
const LEAST_S = 4;          // on the axis
const MARGIN = 0.18;        // of the incident's length, at each end: room for the states before and after it
const DAY_S = 86400;
const STEPS_S = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10800, 21600, 43200];
const bandKinds = {runs: "running", leads: "promoted role", outage: "down, since it was noticed", maybe: "uncertain",
                   repeated: "on and off"};

function scaleOf({from, to}) {
    const length = Math.max(to - from, LEAST_S) * (1 + 2 * MARGIN), begin = (from + to - length) / 2;
    return {begin, length, percent: at => Math.min(Math.max((at - begin) / length, 0), 1) * 100};
}

/** The page's security policy allows no attribute "style". */
function styled(element, style) {
    Object.assign(element.style, style);
    return element;
}

const stretched = (element, {from, to}, scale) =>
    styled(element, {left: scale.percent(from) + "%", width: scale.percent(to) - scale.percent(from) + "%"});

/** At round times of the cluster's clock, and not so near an edge that the label would be cut. */
function ticks(scale) {
    const least = scale.length / MOST_TICKS, edge = scale.length / 14;
    const step = STEPS_S.find(seconds => seconds >= least) || Math.ceil(least / DAY_S) * DAY_S;
    const offset = offsetAt(scale.begin);
    const label = timeFormat(step >= DAY_S ? {day: "numeric", month: "short"}
        : {hour: "2-digit", minute: "2-digit", second: step < 60 ? "2-digit" : undefined});
    const first = Math.ceil((scale.begin + edge + offset) / step) * step - offset, found = [];
    for (let at = first; at <= scale.begin + scale.length - edge; at += step) {
        found.push(styled(h("div.tick", h("span", label(at))), {left: scale.percent(at) + "%"}));
    }
    return h("div.ticks", {"aria-hidden": "true"}, found);
}

/** A band or a mark: it can be pointed at, and then the caption has its words. */
function part(selector, {kind, from, to, text}, scale, ...content) {
    const [begin, end] = [from, to].map(at => Number.isFinite(at) && timeText(at, scale.begin));
    const when = !begin ? "until " + end : !end ? "from " + begin : from === to ? end : begin + " to " + end;
    return h(selector + ".part", {"role": "img", "tabindex": -1, "aria-label": when + ": " + text,
                                  "data-kind": kind}, content);
}

function bandPart(band, scale) {
    const ends = (band.from === -Infinity ? ".before" : "") +
        (scale.percent(band.to) === 100 ? ".after" : "");
    return stretched(part("div.band" + ends, band, scale,
                          band.label && h("span", band.kind === "leads" && sign("promoted"), band.label)),
                     band, scale);
}

/** Marks of one kind become one if they share a slot of time. Slots grow until the marks fit the lane. */
function merged(marks, scale, slot = 2) {
    const groups = alike(marks, mark => mark.kind + Math.floor(scale.percent(mark.to) / slot));
    if (groups.length > MOST_MARKS && slot <= 100) return merged(marks, scale, 2 * slot);
    return groups.map(group => ({
        kind: group[0].kind, several: group.length > 1,
        from: Math.min(...group.map(mark => mark.from)), to: Math.max(...group.map(mark => mark.to)),
        text: group.slice(0, MOST_TOLD).map(mark => mark.text).join("; ") +
            (group.length > MOST_TOLD ? "; and " + (group.length - MOST_TOLD) + " more" : ""),
    })).sort((a, b) => a.to - b.to);
}

/** A mark stands at its time, unless it would cover an earlier one or push a later one out of the lane. */
function markParts(marks, scale) {
    return marks.map((mark, i) => {
        const least = marks.slice(0, i + 1)
            .map((other, k) => `${scale.percent(other.to)}% + ${(i - k) * MARK_PX}px`);
        const most = `100% - ${(marks.length - i - 0.5) * MARK_PX}px`;
        return styled(part("div.mark" + (mark.several ? ".several" : ""), mark, scale,
                           sign(markKinds[mark.kind][0])),
                      {left: `min(max(${least.join(", ")}), ${most})`});
    });
}

function laneRow({name, promoted, bands, marks}, scale) {
    const label = name + (promoted ? ", promoted role" : "");
    const durations = marks.filter(mark => mark.from < mark.to)
        .map(mark => stretched(h("div.duration", {"data-kind": mark.kind}), mark, scale));
    return h("div.lane", {"role": "group", "aria-label": label},
        h("div.name", {title: label}, h("span", name), promoted && h("small", "promoted")),
        h("div.track",
            (marks.length > 0 || bands.length === 0) &&
                h("div.marks", durations, markParts(merged(marks, scale), scale)),
            bands.length > 0 && h("div.bands", bands.map(band => bandPart(band, scale)))));
}

function section(what, lanes, scale) {
    const rows = some => some.map(lane => laneRow(lane, scale));
    const shown = lanes.length > MOST_LANES + 1 ? MOST_LANES : lanes.length;
    const unfold = ({target}) => {
        const rest = rows(lanes.slice(shown)), [first] = rest.flatMap(partsOf);
        target.replaceWith(...rest);
        if (first) first.focus();
    };
    return lanes.length > 0 && h("div.lanes", h("h3", what), rows(lanes.slice(0, shown)),
        shown < lanes.length &&
            h("button.more", {click: unfold}, `Show ${lanes.length - shown} more ${what}`));
}

function legend(lanes, incident) {
    const omitted = ["actions", "services"].filter(what => number(incident, "more-" + what) > 0);
    const used = new Set(lanes.flatMap(lane => [...lane.bands, ...lane.marks]).map(({kind}) => kind));
    const among = kinds => Object.entries(kinds).filter(([kind]) => used.has(kind));
    return h("ul.legend", {"aria-hidden": "true"},
        among(bandKinds).map(([kind, words]) => h("li", h("i.band", {"data-kind": kind}), words)),
        among(markKinds).map(([, [name, words]]) => h("li", sign(name), words)),
        omitted.map(what => h("li", `(${number(incident, "more-" + what)} more ${what} are not drawn)`)));
}

// ---- keyboard and pointer ----

const middle = element => element.offsetLeft + element.offsetWidth / 2;
const partsOf = lane => [...lane.querySelectorAll(".part")].sort((a, b) => middle(a) - middle(b));

function moveFocus(event) {
    const here = event.target;
    if (!here.matches(".part") || event.altKey || event.ctrlKey || event.metaKey) return;
    const rows = [...event.currentTarget.querySelectorAll(".lane")].map(partsOf)
        .filter(parts => parts.length > 0);
    const y = rows.findIndex(parts => parts.includes(here)), x = rows[y].indexOf(here);
    const distance = other => Math.abs(middle(other) - middle(here));
    const nearest = (parts = []) => [...parts].sort((a, b) => distance(a) - distance(b))[0];
    const targets = {ArrowLeft: rows[y][x - 1], ArrowRight: rows[y][x + 1],
                     Home: rows[y][0], End: rows[y].at(-1),
                     ArrowUp: nearest(rows[y - 1]), ArrowDown: nearest(rows[y + 1])};
    if (!(event.key in targets)) return;
    event.preventDefault();
    (targets[event.key] || here).focus();
}

/** Tab stops once in a chart, at the part that last had the focus. */
function keepTabStop({target, currentTarget}) {
    if (!target.matches(".part")) return;
    currentTarget.querySelectorAll(".part[tabindex='0']").forEach(other => { other.tabIndex = -1; });
    target.tabIndex = 0;
}

/** null if the incident names no node and no service. */
export function chart(incident) {
    const model = lanesOf(incident), scale = scaleOf(model), lanes = [...model.nodes, ...model.services];
    if (lanes.length === 0) return null;
    const caption = h("figcaption", {"aria-hidden": "true"});
    const tell = pointed => {
        const chosen = pointed || figure.querySelector(".part:focus");
        caption.classList.toggle("telling", chosen !== null);
        caption.textContent = chosen ? chosen.getAttribute("aria-label")
            : "Point at a bar or a sign for details, or use Tab and the arrow keys.";
    };
    const point = ({target}) => tell(target.closest(".part"));
    const figure = h("figure.chart",
        {"aria-label": "The incident over time; the arrow keys move in it",
         "keydown": moveFocus, "focusin": keepTabStop},
        h("div.plot", {pointermove: point, focusin: point,
                       pointerleave: () => tell(null), focusout: () => tell(null)},
            ticks(scale), section("nodes", model.nodes, scale), section("services", model.services, scale)),
        legend(lanes, incident), caption);
    const first = figure.querySelector(".part");
    if (first) first.tabIndex = 0;
    tell(null);
    return figure;
}
