// What happened: incidents, other activity and changes of the configuration, as crm_incidents lists them.
import {h, sign, run, lasting, plural, alike, few} from "/dom.js";
import {answerPlace, follow, showAnswer} from "/answers.js";
import {chart} from "/chart.js";
import {cluster, stateWithRecord} from "/cluster.js";
import {all, number, endOf, textOf, deedOf, kindOf, markKinds} from "/lanes.js";
import {update} from "/redraw.js";
import {dayText, timeText, zoneText} from "/time.js";

// The kinds of crm_incidents --kind. Gaps are always listed.
const views = {"Everything": "incident,activity,change", "Incidents": "incident", "Activity": "activity", "Changes": "change",
               "Routine changes": "routine"};
const SLACK_S = 2;      // between a decision and what it leads to, by two clocks
const MOST_DECISIONS = 5, MOST_LINES = 4, MOST_ACTIONS = 8;
const unfolded = new Set();     // the ids of entries
let view = "Everything", resource = "", skip = 0;

const text = element => element.tagName !== "trouble" && element.getAttribute("brief") || element.getAttribute("text");
const timeOf = entry => number(entry, entry.tagName === "gap" ? "end" : "at");
const idOf = entry => entry.tagName + timeOf(entry);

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

/** What crm_simulate says was decided. */
function decided(xml) {
    const actions = [...xml.querySelectorAll("actions > rsc_action")].filter(action => action.getAttribute("action") !== "noop");
    const fenced = [...xml.querySelectorAll("actions > node_action, actions > fencing_action")];
    const items = [...fenced.map(action => h("li", sign("warning"), h("span", h("strong", action.getAttribute("node") ?? action.getAttribute("target")),
        " is fenced" + (action.getAttribute("reason") ? ": " + action.getAttribute("reason") : "")))), ...actions.map(actionItem)];
    return items.length ? h("ul.decided", items) : h("p", "There was nothing to do.");
}

async function showDecision(event, file) {
    const details = event.target;
    if (!details.open || details.dataset.asked) return;
    const place = details.querySelector("div");
    details.dataset.asked = "yes";
    try {
        place.replaceChildren(decided((await run("transition", file)).xml));
    } catch (error) {
        place.replaceChildren(h("p.problem", error.message));
    }
}

function more(entry, name, what) {
    return number(entry, name) > 0 && h("li.soft", "and " + number(entry, name) + " more " + what);
}

/** The first few items of a list, and the others behind a summary. omitted: those that the record only counts. */
function shortened(selector, items, what, omitted = 0) {
    const note = omitted > 0 && h("li.soft", "and " + omitted + " more " + what);
    if (items.length <= MOST_LINES + 1 || resource !== "") return items.length > 0 && h(selector, items, note);
    return [h(selector, items.slice(0, MOST_LINES)),
            h("details", h("summary", items.length - MOST_LINES + omitted + " more " + what),
              h(selector, items.slice(MOST_LINES), note))];
}

const isKind = (line, kind) => line.getAttribute("kind") === kind;

function signOf(line) {
    if (line.tagName !== "service") return markKinds[kindOf(line)][0];
    if (!line.hasAttribute("to") || line.hasAttribute("deleted")) return "stopped";
    return line.getAttribute("role") === "promoted" ? "promoted" : "started";
}

function lineItem(line, entry) {
    return h("li", {tabindex: -1},
        isKind(line, "hint") ? h("span.soft", "Hint") : h("time", timeText(endOf(line), number(entry, "at"))),
        sign(signOf(line)),
        h("div", textOf(line), line.hasAttribute("output") && h("pre.output", line.getAttribute("output"))));
}

/** In the order of crm_incidents' text. What happened to nodes is never folded, nor is anything while a resource is chosen. */
function lines(entry) {
    const [troubles, reasons, services] = ["trouble", "reason", "service"].map(name => all(entry, name));
    const sorted = [...troubles, ...reasons, ...services].sort((a, b) =>
        isKind(a, "hint") - isKind(b, "hint") || endOf(a) - endOf(b) || isKind(b, "seen") - isKind(a, "seen"));
    const folds = resource === "" && !unfolded.has(idOf(entry));
    const further = new Set([troubles.filter(trouble => isKind(trouble, "failed")), reasons, services]
        .flatMap(some => folds && some.length > 2 * MOST_LINES ? some.slice(MOST_LINES) : []));
    const list = (some, button) => h("ol.lines", some.map(line => lineItem(line, entry)), button,
        more(entry, "more-troubles", "events"), more(entry, "more-reasons", "reasons"),
        more(entry, "more-services", "services"));
    const unfold = ({target}) => {
        const whole = list(sorted);
        unfolded.add(idOf(entry));
        target.closest("ol").replaceWith(whole);
        whole.children[sorted.findIndex(line => further.has(line))].focus();
    };
    return sorted.length > 0 && list(sorted.filter(line => !further.has(line)), further.size > 0 &&
        h("li.soft", h("button.more", {click: unfold}, "Show " + further.size + " more lines")));
}

function actions(entry) {
    const listed = all(entry, "action").sort((a, b) => endOf(a) - endOf(b));
    const line = action => h("li", h("time", timeText(endOf(action), number(entry, "at"))), " ",
        h("strong", action.getAttribute("resource")), " " + deedOf(action),
        h("span.soft", " " + lasting(number(action, "took"))));
    const list = h("ul.done", listed.map(line), more(entry, "more-actions", "that succeeded"));
    const count = listed.length + number(entry, "more-actions");
    if (count === 0 || (entry.tagName === "activity" && count <= MOST_ACTIONS)) return count > 0 && list;
    const kinds = count > MOST_ACTIONS && ": " + few(alike(listed, deedOf).map(([action]) => deedOf(action)));
    return h("details", h("summary", plural(count, "action"), kinds), list);
}

/** The scheduler's inputs are on the node that was DC. */
function decisions(entry, saved) {
    const during = saved.filter(transition => number(transition, "at") >= number(entry, "at") - SLACK_S &&
                                              number(transition, "at") <= number(entry, "end") + 1);
    const shown = during.reverse().slice(0, MOST_DECISIONS).map(transition => h("details",
        {toggle: event => showDecision(event, transition.getAttribute("file"))},
        h("summary", "What was decided at " + timeText(number(transition, "at"))), h("div", "…")));
    return shown.length > 2 ? h("details", h("summary", "What was decided"), shown) : shown;
}

function item(entry, saved) {
    const kind = entry.tagName;
    return h("li.event." + kind + (kind === "incident" ? ".troubled" : ""), {"data-id": idOf(entry)},
        h("time", {datetime: new Date(timeOf(entry) * 1000).toISOString()}, timeText(timeOf(entry))),
        h("div", h(kind === "incident" ? "strong" : kind === "change" ? "p" : "p.soft", text(entry)),
            kind === "incident" && chart(entry), lines(entry),
            shortened("ul.effects", all(entry, "part").map(part => h("li", text(part))), "differences",
                      number(entry, "more")),
            actions(entry), ["incident", "activity"].includes(kind) && decisions(entry, saved)));
}

/** #history?view=NAME&resource=ID&skip=N. The address of a service's details leaves the filter as it is. */
function readAddress() {
    if (location.hash.startsWith("#history/")) return;
    const given = new URLSearchParams(location.hash.split("?")[1]);
    view = Object.hasOwn(views, given.get("view")) ? given.get("view") : "Everything";
    resource = given.get("resource") ?? "";
    skip = /^\d{1,9}$/.test(given.get("skip")) ? Number(given.get("skip")) : 0;
}

function addressOf(changed) {
    const filter = Object.entries({view, resource, skip: 0, ...changed});
    const query = new URLSearchParams(filter.filter(([name, value]) => value && (name !== "view" || value !== "Everything")));
    return "#history" + (query.size > 0 ? "?" + query : "");
}

function choose(name) {
    location.hash = addressOf({view: name});
}

/** The list ends where one kind has reached its limit, so the next page begins there. */
function pages(list) {
    const link = (to, words) => h("a", {href: addressOf({skip: to}), click: () => scrollTo(0, 0)}, words);
    return (skip > 0 || list.hasAttribute("next")) && h("p.pages", skip > 0 && [link(0, "Latest entries"), " "],
        list.hasAttribute("next") && link(number(list, "next"), "Older entries (" + number(list, "omitted") + ")"));
}

function timeline(history) {
    const list = history.querySelector("incidents");
    if (list.hasAttribute("error")) return h("p.problem", list.getAttribute("error"));
    const saved = all(history, "transition"), entries = [...list.children], routine = number(list, "folded");
    const days = alike(entries.filter(entry => !entry.hasAttribute("open")), entry => dayText(timeOf(entry)));
    const notes = entries.filter(entry => entry.hasAttribute("open")).map(text);
    if (number(list, "damaged") > 0) {
        notes.push("The record has " + plural(number(list, "damaged"), "damaged line") + ".");
    }
    return [skip > 0 && h("p.soft", "Later entries are left out here."),
            notes.map(note => h("p.note", sign("warning"), note)),
            routine > 0 && h("p.soft.routine", "Folded: ", h("button.more", {click: () => choose("Routine changes")}, plural(routine, "routine change")),
                " with only promotion scores or the records of a roll."),
            days.map(day => [h("h2.day", dayText(timeOf(day[0]))), h("ol.timeline", day.map(entry => item(entry, saved)))]),
            days.length === 0 && h("p.soft", "Nothing of that is recorded."),
            pages(list)];
}

const idsOf = services => services.flatMap(service => [service.id, ...idsOf(service.children)]);

/** Any id can be typed: a resource may have been deleted. */
function resourceField() {
    const change = ({target}) => {
        location.hash = addressOf({resource: target.value.trim()});
    };
    return [h("input", {type: "search", list: "resource-ids", placeholder: "Only this resource  ( / )", "aria-label": "Only this resource",
                        value: resource, change, search: change}),
            h("datalist", {id: "resource-ids"}, [...new Set(idsOf(cluster.services))].map(id => h("option", id)))];
}

export function showHistory(main, fresh) {
    const before = resource;
    readAddress();
    if (!fresh && resource !== before) main.querySelector("[type=search]").value = resource;
    if (fresh) main.replaceChildren(h("div.tools", resourceField(), h("div.choices")), h("div.zone"), answerPlace());
    update(main.querySelector(".choices"), Object.keys(views).map(name =>
        h("button", {click: () => choose(name), "aria-pressed": String(name === view)}, name)));
    update(main.querySelector(".zone"), [h("p.soft", "The latest is first, and times are in " + zoneText() + ". crm_incidents prints the same.")]);
    const words = ["history", views[view] + ",gap", String(skip), ...(resource ? [resource] : [])];
    showAnswer(main.lastChild, follow(words, stateWithRecord()), "Reading the record…", timeline);
}
