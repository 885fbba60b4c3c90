// The configuration, to be read: advice, dependencies, constraints, fail counts, parameters and options.
import {h, sign, run, clock, update, alike, few, folded, plural} from "/dom.js";
import {cluster} from "/cluster.js";
import {dependencies, pictures} from "/graph.js";

const MOST_ROWS = 200;
const MOST_UNFOLDED = 30, MOST_ALIKE = 2;
const RESOURCES = "primitive, template, group, clone, master, bundle";
const get = (element, name) => element.getAttribute(name) || "";
const children = (parent, selector) => [...parent.children].filter(child => child.matches(selector));

let configuration = null, edges = [], advice = null;
let version = null;           // of the configuration that was asked for last
let wanted = "";

function section(title, content, nothing) {
    return h("section", h("h2", title), content || h("p.soft", nothing));
}

/** A section of many things is folded, except during a search. */
function sectionOf(title, things, what, content) {
    const long = things.length > MOST_UNFOLDED && !wanted;
    return section(title, long ? folded(title, plural(things.length, ...what), content) : content(), "None.");
}

/** rows: lists of cells. Those that contain what is searched for; null if there are none. */
function table(titles, rows) {
    const found = rows.map(cells => h("tr", cells.map((cell, i) => h(i ? "td" : "th", cell))))
        .filter(row => row.textContent.toLowerCase().includes(wanted));
    return found.length ? h("div.panel",
                            h("table.listing", h("thead", h("tr", titles.map(text => h("th", text)))),
        h("tbody", found.slice(0, MOST_ROWS))),
    found.length > MOST_ROWS && h("p.soft", found.length - MOST_ROWS + " more: search for a name.")) : null;
}

const link = id => h("a", {href: "#configuration/service/" + encodeURIComponent(id)}, id);
const setting = (name, value) => h("code", h("span.soft", name + "="), value);

function attributes(element, ...omitted) {
    return [...element.attributes].filter(({name}) => !omitted.includes(name))
        .map(({name, value}) => setting(name, value));
}

function ruleText(rule) {
    const parts = [...rule.children].map(part => part.localName === "rule" ? "(" + ruleText(part) + ")"
        : part.localName === "expression"
            ? [get(part, "attribute"), get(part, "operation"), get(part, "value")].join(" ").trim()
            : [part, ...part.children].flatMap(element => [...element.attributes])
                .filter(({name}) => name !== "id").map(({name, value}) => name + "=" + value).join(" "));
    return get(rule, "id-ref") || parts.join(" " + (get(rule, "boolean-op") || "and") + " ");
}

/** The pairs of an element's sets of that kind. */
function settings(element, kind) {
    return children(element, kind).flatMap(set => [
        set.hasAttribute("id-ref") && h("code", "as " + get(set, "id-ref")),
        ...children(set, "rule").map(rule => h("code.soft", "if " + ruleText(rule) + ":")),
        ...children(set, "nvpair").map(pair => pair.hasAttribute("id-ref")
            ? h("code", "as " + get(pair, "id-ref")) : setting(get(pair, "name"), get(pair, "value")))]);
}

function resourceRow(resource) {
    const agent = ["class", "provider", "type"].map(name => get(resource, name)).filter(Boolean).join(":");
    const parent = resource.parentElement.closest(RESOURCES);
    const operations = [...resource.querySelectorAll(":scope > operations > op")];
    return [[link(get(resource, "id")),
             h("div.soft", agent || get(resource, "template") || resource.localName,
        parent && " in " + get(parent, "id"))],
    [settings(resource, "instance_attributes"),
        children(resource, "docker, podman, rkt, network").map(part => attributes(part))],
    [settings(resource, "meta_attributes"), settings(resource, "utilization")],
    operations.map(op => h("div", h("code", get(op, "name")), attributes(op, "id", "name")))];
}

function constraintRow(constraint) {
    return [get(constraint, "id"), constraint.localName.replace("rsc_", ""), [attributes(constraint, "id"),
        children(constraint, "rule").map(rule => h("div", attributes(rule, "id", "boolean-op"),
            h("code", "if " + ruleText(rule)))),
        children(constraint, "resource_set").map(set => h("div", h("code", "set: " +
            [...set.children].map(ref => get(ref, "id")).join(" ")), attributes(set, "id")))]];
}

function optionRows() {
    const all = selector => [...configuration.querySelectorAll(selector)];
    return [...all("crm_config").map(e => ["Cluster", settings(e, "cluster_property_set")]),
        ...all("rsc_defaults").map(e => ["Resource defaults", settings(e, "meta_attributes")]),
        ...all("op_defaults").map(e => ["Operation defaults", settings(e, "meta_attributes")]),
        ...all("nodes > node").map(e => [get(e, "uname"), settings(e, "instance_attributes, utilization")]),
        ...all("fencing-level").map(e => ["Fencing level", attributes(e, "id")]),
    ].filter(([, cells]) => cells.some(Boolean));
}

const adviceText = item => [get(item, "text"), get(item, "remedy") && h("pre", get(item, "remedy"))];

/** Of one kind of advice, the first stands for all. */
function adviceItems(items) {
    if (items.length <= MOST_ALIKE) return items.map(item => h("li", sign("warning"), h("div", adviceText(item))));
    const [first, ...rest] = items;
    return h("li", sign("warning"), h("div", adviceText(first),
        folded(get(first, "id"), "The same for " + few(rest.map(item => get(item, "subject"))), () => [
            rest.slice(0, MOST_ROWS).map(item => h("div.alike", adviceText(item))),
            rest.length > MOST_ROWS && h("p.soft", "crm_verify -LV has the rest.")])));
}

function adviceSection() {
    if (!advice) return section("Advice", null, "Checking the configuration…");
    const items = alike(advice.items, item => get(item, "id")).map(adviceItems);
    return section("Advice", (items.length || advice.problem) && h("ul.advice.panel",
        advice.problem && h("li", sign("failed"), h("div.problem", advice.problem)), items), "crm_verify has none.");
}

function failCounts() {
    const row = item => [link(item.resource), [item.count + " on " + item.node,
        h("span.soft", item.limit !== "INFINITY" && ", moves away at " + item.limit,
            item.last && ", the last at " + clock(item.last))]];
    return sectionOf("Fail counts", cluster.failCounts, ["fail count"],
                     () => table(["Resource", "Failures"], cluster.failCounts.map(row)));
}

function graph() {
    const drawings = pictures(edges, wanted);
    return drawings.length > 0 && h("div.graph.panel", drawings);
}

function redraw(main) {
    const place = main.querySelector(".configuration");
    if (!place || !configuration) return;
    const all = selector => [...configuration.querySelectorAll(selector)];
    const resources = all("resources :is(" + RESOURCES + ")"), constraints = all("constraints > *");
    update(place, [adviceSection(), sectionOf("Dependencies", edges, ["dependency", "dependencies"], graph),
        failCounts(),
        sectionOf("Resources", resources, ["resource"],
                  () => table(["Resource", "Parameters", "Meta-attributes", "Operations"], resources.map(resourceRow))),
        sectionOf("Constraints", constraints, ["constraint"],
                  () => table(["Constraint", "Kind", "Settings"], constraints.map(constraintRow))),
        section("Options", table(["Of", "Settings"], optionRows()), "None.")]);
}

/** crm_verify fails if the configuration has errors, and gives its advice all the same. */
async function askAdvice() {
    const {xml, message} = await run("advice").catch(error => error);
    return {items: xml ? [...xml.querySelectorAll("advice")] : [], problem: message};
}

async function load(main) {
    const asked = version = cluster.version, problem = main.querySelector(".problem");
    try {
        const {xml} = await run("masked-configuration");
        if (asked !== version) return;
        configuration = xml;
        edges = dependencies(xml);
        problem.textContent = "";
        redraw(main);
        const answer = await askAdvice();
        if (asked === version) advice = answer;
        redraw(main);
    } catch (error) {
        problem.textContent = error.message;
    }
}

export function showConfiguration(main, fresh) {
    const input = event => {
        wanted = event.target.value.trim().toLowerCase();
        redraw(main);
    };
    if (fresh) {
        const search = h("input", {type: "search", placeholder: "Find  ( / )", "aria-label": "Find",
                                   value: wanted, input});
        main.replaceChildren(h("div.tools", search, h("span.soft", "Known secrets are masked.")),
                             h("p.problem"), h("div.configuration"));
    }
    if (fresh || version !== cluster.version) load(main);
    redraw(main);
}
