// The configuration, to be read: advice, dependencies, fail counts, and then all that is configured.
import {h, sign, alike, few, folded, plural} from "/dom.js";
import {NEEDS_ALL, answerPlace, follow, showAnswer} from "/answers.js";
import {cluster, redraw} from "/cluster.js";
import {pictures} from "/graph.js";
import {update} from "/redraw.js";
import {attributes, children, contents, get, showEveryId, shown, untitled} from "/settings.js";
import {clock} from "/time.js";

const MOST_ROWS = 200;
const MOST_UNFOLDED = 30, MOST_ALIKE = 2;
const RESOURCES = "primitive, template, group, clone, master, bundle";
const KEY = "Read each arrow as a sentence: “web after db” means that web starts after db, and “web with db” that it runs on db's node. " +
    "A dashed arrow is not mandatory.";
const OPTIONS = {cib: "CIB", crm_config: "Cluster", rsc_defaults: "Resource defaults",
                 op_defaults: "Operation defaults"};
// Sections with a row for each child: [title, one child, the attribute that names it]
const LISTS = {
    "constraints": ["Constraints", "constraint"], "nodes": ["Nodes", "node", "uname"],
    "fencing-topology": ["Fencing levels", "level"], "tags": ["Tags", "tag"], "alerts": ["Alerts", "alert"],
    "acls": ["Access control", "item"],
};

let wanted = "", everyId = false;
let places = null;            // the parts of the page

/** With secrets masked. */
export const followConfiguration = () => follow(["masked-configuration"], cluster.version);

const isWanted = text => text.toLowerCase().includes(wanted);

/** During a search, one without a match is left out. */
function section(title, content, nothing) {
    return (content || !wanted) && h("section", h("h2", title), content || h("p.soft", nothing));
}

/** A section of many things is folded, except during a search. */
function sectionOf(title, things, what, content) {
    const long = things.length > MOST_UNFOLDED && !wanted;
    return section(title, long ? folded(title, plural(things.length, ...what), content) : content(), "None.");
}

/** rows: lists of cells. Those that contain what is searched for; null if there are none. */
function table(titles, rows) {
    const cell = (content, i) => h(i ? "td" : "th", {"data-title": titles.length > 3 && titles[i]}, content);
    const found = rows.map(cells => h("tr", cells.map(cell)))
        .filter(row => isWanted(row.textContent));
    const more = found.length - MOST_ROWS;
    return found.length ? h("div.panel",
        h("table.listing", h("thead", h("tr", titles.map(text => h("th", text)))),
          h("tbody", found.slice(0, MOST_ROWS))),
        more > 0 && h("p.soft", more + " more: search for a name.")) : null;
}

const link = id => h("a", {href: "#configuration/service/" + encodeURIComponent(id)}, id);

// ---- what is configured ----

/** Its parts have rows of their own. What has no column stands among the parameters, under its name. */
function resourceRow(resource) {
    const agent = ["class", "provider", "type"].map(name => get(resource, name)).filter(Boolean).join(":");
    const parent = resource.parentElement.closest(RESOURCES);
    const columns = ["instance_attributes", "meta_attributes", "operations"];
    const [parameters, meta, operations] = columns.map(name => children(resource, name).map(untitled));
    const others = children(resource, `:not(${columns}, ${RESOURCES})`).map(shown);
    return [h("div", {"data-tag": resource.localName}, link(get(resource, "id")),
              h("div.soft", resource.localName, agent && " " + agent, parent && " in " + get(parent, "id")),
              attributes(resource, "id", "class", "provider", "type")),
            [parameters, others], meta, operations];
}

function resourcesSection(configuration) {
    const resources = [...configuration.querySelectorAll(`resources :is(${RESOURCES})`)];
    return sectionOf("Resources", resources, ["resource"], () =>
        table(["Resource", "Parameters", "Meta-attributes", "Operations"], resources.map(resourceRow)));
}

function listSection(element) {
    const [title, what, naming = "id"] = LISTS[element.localName] || [element.localName, "item"];
    const items = [...element.children];
    const row = item => [[get(item, naming), h("div.soft", item.localName)], contents(item, naming)];
    return items.length > 0 &&
        sectionOf(title, items, [what], () => table(["Name", "Settings"], items.map(row)));
}

function optionsSection(configuration) {
    const rows = children(configuration, Object.keys(OPTIONS).join())
        .filter(element => element.hasAttributes() || element.children.length > 0)
        .map(element => [OPTIONS[element.localName],
                         [attributes(element), [...element.children].map(untitled)]]);
    return section("Options", table(["Of", "Settings"], rows), "None.");
}

function listings(configuration) {
    const lists = children(configuration, `:not(resources, ${Object.keys(OPTIONS)})`)
        .sort((a, b) => b.matches("constraints") - a.matches("constraints"));
    return h("div.sections", resourcesSection(configuration), lists.map(listSection),
             optionsSection(configuration));
}

// ---- what the cluster makes of it ----

const adviceText = item => [get(item, "text"), get(item, "remedy") && h("pre", get(item, "remedy"))];

/** Of one kind of advice, the first subject stands for all. */
function adviceItems(items) {
    const subjects = alike(items, item => get(item, "subject")), [first, ...others] = subjects;
    const line = (item, more) => h("li", sign("warning"), h("div", adviceText(item), more));
    if (subjects.length <= MOST_ALIKE) return items.map(item => line(item));
    const rest = others.flat(), names = few(others.map(([item]) => get(item, "subject")));
    const same = folded(get(first[0], "id"), "The same for " + names, () => [
        rest.slice(0, MOST_ROWS).map(item => h("div.alike", adviceText(item))),
        rest.length > MOST_ROWS && h("p.soft", "crm_verify -LV has the rest.")]);
    return first.map((item, i) => line(item, i === first.length - 1 && same));
}

/** problem: the errors of the configuration. */
function adviceList(all, errors) {
    const items = all.filter(item => ["id", "subject", "text"].some(name => isWanted(get(item, name))));
    const problem = errors && isWanted(errors) && errors;
    return items.length === 0 && !problem ? h("p.soft", wanted ? "No advice matches the search." : "crm_verify has none.")
        : h("ul.advice.panel", Boolean(problem) && h("li", sign("failed"), h("div.problem", problem)),
            alike(items, item => get(item, "id")).map(adviceItems));
}

/** A constraint is drawn whole or not at all. The scheduler calls it by its own id, or by that of a set. */
function diagram(dependencies, configuration) {
    const owners = new Map([...configuration.querySelectorAll("resource_set[id]")]
        .map(set => [get(set, "id"), get(set.parentElement, "id")]));
    const constraintOf = element => owners.get(get(element, "id")) || get(element, "id");
    const omitted = new Set(children(dependencies, "omitted").map(constraintOf));
    const links = children(dependencies, "order, colocation").filter(one => !omitted.has(constraintOf(one)));
    const drawn = new Set(links.map(constraintOf));
    const others = [...configuration.querySelectorAll("rsc_order, rsc_colocation")].map(one => get(one, "id"))
        .filter(id => !drawn.has(id) && isWanted(id));
    return sectionOf("Dependencies", links, ["dependency", "dependencies"], () => {
        const drawings = pictures(links, wanted);
        const parts = [drawings.length > 0 && h("p.soft.key", KEY), ...drawings, others.length > 0 &&
            h("p.soft", "Not drawn, but listed below: " + few(others) + ".")].filter(Boolean);
        return parts.length > 0 && h("div.graph.panel", parts);
    });
}

function failCounts() {
    const row = item => [link(item.resource), [item.count + " on " + item.node,
        h("span.soft", item.limit !== "INFINITY" && ", moves away at " + item.limit,
            item.last && ", the last at " + clock(item.last))]];
    return sectionOf("Fail counts", cluster.failCounts, ["fail count"],
                     () => table(["Resource", "Failures"], cluster.failCounts.map(row)));
}

function tools() {
    const input = event => {
        wanted = event.target.value.trim().toLowerCase();
        redraw();
    };
    const change = event => {
        showEveryId(everyId = event.target.checked);
        redraw();
    };
    return h("div.tools",
        h("input", {type: "search", placeholder: "Find  ( / )", "aria-label": "Find", value: wanted, input}),
        h("label.check", h("input", {type: "checkbox", checked: everyId, change}), "Show all ids"),
        h("span.soft", "Known secrets are masked."));
}

export function showConfiguration(main, fresh) {
    if (fresh) {
        places = {advice: answerPlace(), diagram: answerPlace(), counts: h("div"), listings: answerPlace()};
        main.replaceChildren(tools(), h("div.configuration.sections", section("Advice", places.advice),
                                        places.diagram, places.counts, places.listings));
    }
    const configuration = followConfiguration(), {value} = configuration;
    const none = {old: false};
    const advice = cluster.partial ? none : follow(["advice"], cluster.state, ({xml}) => [...xml.querySelectorAll("advice")]);
    const dependencies = cluster.partial ? none : follow(["dependencies"], cluster.version);
    showAnswer(places.advice, advice, cluster.partial ? NEEDS_ALL : "Checking the configuration…",
               items => adviceList(items, advice.problem), wanted);
    showAnswer(places.diagram, value ? dependencies : none, "", xml => diagram(xml, value),
               value, wanted, cluster);
    update(places.counts, [failCounts()]);
    showAnswer(places.listings, configuration, "Reading the configuration…", listings, wanted, everyId);
}
