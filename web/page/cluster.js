// The cluster as the server tells it: its judgement and crm_mon's records, kept up to date, and a model of them.
import {backToLogin} from "/dom.js";
import {setZone} from "/time.js";

const parts = new Map();      // "SECTION" or "SECTION/NUMBER": element or object
const watchers = new Set();
let source = null;

export let cluster = null;    // null until the first answer

const STALE_MS = 7e3;         // the feed speaks every two seconds
let connected = false;
let current = {wall: Date.now(), steady: performance.now()};     // when the data was last known to be true
let state = 0;                // counts the changes that the feed has told
let opened = 0, wasStale = false;

/** In ms. One clock stands still while the computer sleeps, and the other can be set. */
export const age = () => Math.max(Date.now() - current.wall, performance.now() - current.steady);
export const stale = () => Boolean(cluster && !connected) || age() > STALE_MS;

/** Returns what ends that. */
export function onChange(watcher) {
    watchers.add(watcher);
    return () => watchers.delete(watcher);
}

/** Services and nodes are objects of `quorate status --json`, and the rest is XML. */
const parse = text => text.startsWith("{") ? JSON.parse(text) : new DOMParser().parseFromString(text, "text/xml").documentElement;

function take(text, all) {
    const keys = new Set();
    if (all) parts.clear();
    parts.delete("age");
    for (const line of text.split("\n")) {
        const tab = line.indexOf("\t");
        if (tab < 0) parts.delete(line);
        else parts.set(line.slice(0, tab), parse(line.slice(tab + 1)));
        keys.add(line.split("\t", 1)[0]);
    }
    const behind = Number(get(parts.get("age"), "ms"));
    current = {wall: Date.now() - behind, steady: performance.now() - behind};
    connected = true;
    const recorded = keys.delete("record");
    keys.delete("age");
    if (all || keys.size > 0) {
        state++;
        setZone(get(parts.get("zone"), "name"), Number(get(parts.get("zone"), "offset")));
        cluster = model();
    }
    if (all || keys.size > 0 || recorded || wasStale) redraw();
}

/** As cluster.state, for what also depends on the record of incidents. */
export const stateWithRecord = () => state + " " + get(parts.get("record"), "size");

export function redraw() {
    wasStale = stale();
    for (const watcher of watchers) watcher();
}

/** The children of a section in their order. */
function section(name) {
    return [...parts].filter(([key]) => key.startsWith(name + "/"))
        .map(([key, element]) => [Number(key.slice(name.length + 1)), element])
        .sort((a, b) => a[0] - b[0]).map(([, element]) => element);
}

const yes = (element, name) => element.getAttribute(name) === "true";
const get = (element, name) => element?.getAttribute(name) ?? "";

const attributesOf = element => Object.fromEntries([...element.attributes].map(({name, value}) => [name, value]));
let findings = new Map();     // "KIND/ID": what the diagnosis says

export function readFinding(element) {
    return [get(element, "kind") + "/" + get(element, "id"), {
        state: get(element, "state"), text: get(element, "text"), active: yes(element, "active"),
        lacksPromoted: yes(element, "lacks-promoted"), recovering: yes(element, "recovering"),
        summary: get(element, "summary"), brief: get(element, "brief"), causeKey: get(element, "cause-key"),
        mayConfirm: get(element, "confirmation") === "possible",
        causes: [...element.querySelectorAll("cause")].map(attributesOf),
        failures: [...element.querySelectorAll("failure")].map(attributesOf),
        remedies: [...element.querySelectorAll("remedy")].map(attributesOf),
    }];
}

function readNode(node, links, dc) {
    return {
        ...node, state: node.condition, online: node.state === "online", unclean: node.state === "unclean",
        dc: node.name === dc, finding: findings.get("node/" + node.name),
        links: links.filter(link => get(link, "node") === node.id)
            .map(link => ({number: get(link, "number"), up: yes(link, "connected")})),
    };
}

/** The members that run nowhere, of a group that runs or of a clone of such a group. */
function stoppedMembers(service) {
    const runs = ({places}) => places.length > 0;
    if (!runs(service) || service.kind === "bundle") return [];
    return service.children.flatMap(child => runs(child) ? stoppedMembers(child) : service.kind === "group" ? [child] : []);
}

/** A part of a clone or bundle has no finding of its own, only the one around it. */
function readService(read, parent) {
    const service = {
        ...read, state: read.condition, finding: findings.get("resource/" + read.id), around: parent?.finding ?? parent?.around,
        places: read.instances.map(instance => ({...instance, state: instance.condition})),
        fencing: read.agent?.startsWith("stonith:"), implicit: parent?.implicit || parent?.kind === "bundle",
        inClone: parent?.cloned, cloned: parent?.cloned || ["clone", "bundle"].includes(read.kind),
    };
    service.children = read.parts.map(part => readService(part, service));
    service.without = stoppedMembers(service);
    return service;
}

/** A constraint that a user's command left; those that end by themselves have a rule. */
function readMove(location) {
    const rule = location.querySelector("rule") ?? location;
    return {resource: get(location, "rsc"), away: get(rule, "score").startsWith("-"),
            promoted: [location, rule].some(element => ["Promoted", "Master"].includes(get(element, "role"))),
            end: get(location.querySelector("date_expression"), "end"),
            node: get(location, "node") || get(location.querySelector("expression[attribute='#uname']"), "value")};
}

/** crm_mon escapes an agent's words once more than XML needs. */
function said(text) {
    const characters = {lt: "<", gt: ">", quot: '"', apos: "'", amp: "&"};
    return text.replace(/&(lt|gt|quot|apos|amp);/g, (all, name) => characters[name]).replace(/\\n/g, "\n");
}

function readFailCounts(node) {
    const number = text => Number(text) >= 1e6 ? "INFINITY" : text;
    return [...node.querySelectorAll("resource_history[fail-count]")].map(history => ({
        resource: get(history, "id").replace(/:\d+$/, ""), node: get(node, "name"), count: number(get(history, "fail-count")),
        limit: number(get(history, "migration-threshold")), last: get(history, "last-failure")}));
}

function model() {
    const summary = Object.fromEntries(section("summary").map(element => [element.localName, element]));
    const ring = parts.get("ring");
    const connection = parts.get("connection");
    const about = parts.get("cluster"), partial = get(about, "partial") === "true", dc = get(summary.current_dc, "name");
    // without quorum nobody here knows what the others run
    const quorate = get(summary.cluster_options, "no-quorum-policy") === "ignore" ||
        (ring?.hasAttribute("quorate") ? yes(ring, "quorate") : partial || get(summary.current_dc, "with_quorum") === "true");
    const problems = kind => section("problems").filter(element => element.localName === kind).map(attributesOf);
    findings = new Map([...section("diagnosis"), ...section("members")].map(readFinding));
    return {
        state, slow: get(connection, "slow") === "true",
        name: get(about, "name"), version: get(about, "admin_epoch") + "." + get(about, "epoch"),
        partial, healthy: get(about, "healthy") === "true", unfenceable: problems("unfenceable"), holds: problems("hold"),
        mayChange: get(parts.get("rights"), "configure") === "true", mayCleanUp: get(parts.get("rights"), "cleanup") === "true",
        mayWriteStatus: get(parts.get("rights"), "status") === "true",
        failCounts: section("node_history").flatMap(readFailCounts),
        up: get(connection, "state") === "up", error: get(connection, "error"),
        nodes: section("nodes").map(node => readNode(node, section("ring"), dc)),
        services: section("services").map(service => readService(service)),
        dc, quorate,
        votes: ring ? {total: get(ring, "votes"), expected: get(ring, "expected"), needed: get(ring, "quorum")} : null,
        self: get(ring, "self"),
        options: summary.cluster_options, lastChange: summary.last_change,
        failures: section("failures").map(element => Object.fromEntries(
            [...element.attributes].map(({name, value}) => [name, name === "exitreason" ? said(value) : value]))),
        fencing: section("fence_history").map(element => Object.fromEntries(
            [...element.attributes].map(attribute => [attribute.name, attribute.value]))),
        survivesLoss: section("node_attributes").filter(node => get(node, "name") === dc)
            .flatMap(node => [...node.children]).find(pair => get(pair, "name") === "survives-node-loss")?.getAttribute("value"),
        moves: section("moves").map(readMove),
        bans: section("bans").map(element => ({id: get(element, "id"), resource: get(element, "resource"),
                                               node: get(element, "node"), promoted: yes(element, "promoted-only")})),
    };
}

/** The service of that id anywhere in the tree. A clone of one primitive stands for that, too. */
export function findService(id, among = cluster?.services ?? []) {
    for (const service of among) {
        const standsFor = service.children.length === 0 && service.primitives.includes(id);
        const found = service.id === id || standsFor ? service : findService(id, service.children);
        if (found) return found;
    }
    return null;
}

export function open() {
    if (source) return;
    source = new EventSource("/events");
    opened = performance.now();
    source.addEventListener("all", event => take(event.data, true));
    source.addEventListener("message", event => take(event.data, false));
    source.addEventListener("error", async () => {
        connected = false;
        redraw();
        // a session that has ended is not told as such to a stream
        if (source?.readyState === EventSource.CLOSED) {
            close();
            const answer = await fetch("/session").catch(() => null);
            if (answer?.status === 401) backToLogin();
            else setTimeout(open, 3000);
        }
    });
}

export function close() {
    source?.close();
    source = null;
}

// A server that has lost its power closes no connection: only its silence tells.
setInterval(() => {
    if (stale() !== wasStale) redraw();
    if (source && stale() && performance.now() - opened > 2 * STALE_MS) {
        close();
        open();
    }
}, 500);

// Browsers allow few connections to a server: pages nobody looks at give theirs back.
let leaving = 0;
document.addEventListener("visibilitychange", () => {
    clearTimeout(leaving);
    if (document.hidden) leaving = setTimeout(close, 60e3);
    else if (cluster) open();
});
