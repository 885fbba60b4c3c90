// The cluster as the server tells it: parts of crm_mon's XML document, kept up to date, and a model of them.
import {backToLogin} from "/dom.js";
import {setZone} from "/time.js";

const parts = new Map();      // "SECTION" or "SECTION/NUMBER": element
const watchers = new Set();
let source = null;
let quorate = true;           // without quorum nobody here knows what the others run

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

function take(text, all) {
    const keys = new Set();
    if (all) parts.clear();
    parts.delete("age");
    for (const line of text.split("\n")) {
        const tab = line.indexOf("\t");
        if (tab < 0) parts.delete(line);
        else parts.set(line.slice(0, tab), new DOMParser().parseFromString(line.slice(tab + 1), "text/xml").documentElement);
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
        mayBeActive: yes(element, "may-be-active"),
        summary: get(element, "summary"), brief: get(element, "brief"), causeKey: get(element, "cause-key"),
        mayConfirm: get(element, "confirmation") === "possible",
        causes: [...element.querySelectorAll("cause")].map(attributesOf),
        failures: [...element.querySelectorAll("failure")].map(attributesOf),
        remedies: [...element.querySelectorAll("remedy")].map(attributesOf),
    }];
}

function nodeState(node) {
    if (yes(node, "unclean")) return ["failed", !quorate ? "not seen from here" : (yes(node, "online") ? "" : "lost: ") + "waits for fencing"];
    if (yes(node, "pending")) return ["working", "joining"];
    if (!yes(node, "online")) return quorate ? ["stopped", "offline"] : ["unknown", "not seen from here"];
    if (yes(node, "shutdown")) return ["working", "shutting down"];
    if (yes(node, "maintenance")) return ["paused", "maintenance"];
    if (yes(node, "standby_onfail")) return ["failed", "standby after a failure"];
    if (yes(node, "standby")) return ["paused", "standby"];
    if (get(node, "health") === "red") return ["warning", "unhealthy"];
    return ["started", "online"];
}

function readNodes(links) {
    return section("nodes").map(node => {
        const [state, words] = nodeState(node);
        const id = get(node, "id");
        return {
            id, state, words, name: get(node, "name"), dc: yes(node, "is_dc"), online: yes(node, "online"),
            unclean: yes(node, "unclean"), finding: findings.get("node/" + get(node, "name")),
            type: node.hasAttribute("id_as_resource") ? "guest" : get(node, "type"), host: get(node, "id_as_resource"),
            standby: yes(node, "standby"), maintenance: yes(node, "maintenance"),
            running: Number(get(node, "resources_running")),
            links: links.filter(link => get(link, "node") === id)
                .map(link => ({number: get(link, "number"), up: yes(link, "connected")})),
        };
    });
}

const underWay = ["Starting", "Stopping", "Promoting", "Demoting", "Migrating"];

/** Where an instance is and how it does: {node, state, words}; without a node when it runs nowhere. */
function readPlaces(resource, inherited) {
    const role = get(resource, "role");
    const managed = yes(resource, "managed") && !inherited.unmanaged;
    let state = role === "Promoted" || role === "Master" ? "promoted" : role === "Stopped" ? "stopped" : "started";
    let words = role;
    const promoted = state === "promoted";
    if (!managed) { state = "paused"; words = role + ", not managed"; }
    if (yes(resource, "failed") && !yes(resource, "failure_ignored")) { state = "failed"; words = role + ", failed"; }
    if (yes(resource, "blocked")) { state = "failed"; words = role + ", blocked"; }
    if (underWay.includes(role)) { state = "working"; words = role; }
    const nodes = [...resource.querySelectorAll(":scope > node")];
    // "cached": the node is there to ask. What ran on a lost one may still run until that is fenced
    return nodes.length ? nodes.map(node => ({node: get(node, "name"), ...(yes(node, "cached") ? {state, words, promoted}
        : {state: "unknown", words: "not known, the node is lost"})})) : [{node: null, state, words}];
}

function readService(element, inherited = {}) {
    const kind = element.localName === "resource" ? "primitive" : element.localName;
    const unmanaged = inherited.unmanaged || element.getAttribute("managed") === "false";
    const targetRole = get(element, "target_role") || inherited.targetRole;
    const off = targetRole === "Stopped" || yes(element, "disabled") || inherited.off;
    const finding = findings.get("resource/" + get(element, "id"));
    const down = {unmanaged, targetRole, off, implicit: inherited.implicit || kind === "bundle",
                  cloned: inherited.cloned || kind === "clone" || kind === "bundle", around: finding ?? inherited.around};
    const service = {id: get(element, "id"), kind, unmanaged, off, agent: get(element, "resource_agent"),
                     orphan: yes(element, "orphaned"), children: [], places: [],
                     finding, around: inherited.around, implicit: inherited.implicit, cloned: down.cloned};
    if (kind === "primitive") {
        service.places = readPlaces(element, inherited).map(place => ({...place, resource: service.id.replace(/:\d+$/, "")}));
    } else {
        const inner = kind === "bundle" ? [...element.querySelectorAll(":scope > replica > *")] : [...element.children];
        const children = inner.filter(child => ["resource", "group", "clone", "bundle"].includes(child.localName))
            .map(child => readService(child, down));
        service.places = children.flatMap(child => child.places);
        service.children = kind === "group" ? children : merge(children);
    }
    service.fencing = service.agent.startsWith("stonith:");
    service.switches = yes(element, "multi_state");
    service.promotable = yes(element, "multi_state") && !["Unpromoted", "Slave"].includes(targetRole);
    Object.assign(service, judge(service));
    return service;
}

/** Instances of a clone are one service at several places. */
function merge(children) {
    const byId = new Map();
    for (const child of children) {
        const id = child.id.replace(/:\d+$/, "");
        const known = byId.get(id);
        if (!known) { byId.set(id, {...child, id, places: [...child.places], children: [...child.children]}); continue; }
        known.places.push(...child.places);
        known.children.push(...child.children);
    }
    const all = [...byId.values()];
    for (const service of all) {
        if (service.kind === "group") service.children = merge(service.children);
        Object.assign(service, judge(service));
    }
    // a clone of one primitive has no rows of its own below it
    return all.length === 1 && all[0].kind === "primitive" ? [] : all;
}

/** Nobody knows what runs on a node that waits for fencing, or in another partition. */
const unpromotedWords = () => quorate && !section("nodes").some(node => yes(node, "unclean"))
    ? "none is promoted" : "none known as promoted";

/** The members that run nowhere, of a group that runs or of a clone of such a group. */
function stoppedMembers(service) {
    const runs = ({places}) => places.some(place => place.node);
    if (!runs(service) || service.kind === "bundle") return [];
    return service.children.flatMap(child => runs(child) ? stoppedMembers(child) : service.kind === "group" ? [child] : []);
}

/** A node's maintenance concerns only the instances on that node. */
function isManagedElsewhere(service) {
    const causes = (service.finding ?? service.around)?.causes ?? [];
    return service.cloned && causes.length > 0 && causes.every(cause => cause.code === "node-maintenance") &&
        service.places.some(place => place.node && ["started", "promoted"].includes(place.state));
}

function judge(service) {
    const verdict = judgeWhole(service), without = stoppedMembers(service);
    const inPart = without.length > 0 && ["started", "promoted"].includes(verdict.state);
    return {...verdict, without, ...(inPart && {state: "partial", words: "runs in part"})};
}

/** The diagnosis has the state. The places add what is under way, and stand in for it inside clones. */
function judgeWhole(service) {
    const seen = judgePlaces(service), finding = service.finding;
    if (!finding || seen.waits) return seen;
    if (finding.state === "blocked") return {state: "down", words: "blocked"};
    if (seen.state === "working") return seen;
    if (finding.recovering) {
        return {state: "working", words: seen.state === "failed" ? "Recovering" : finding.lacksPromoted && finding.active ? "Promoting" : "Starting"};
    }
    switch (finding.state) {
    case "running": case "promoted":
        return seen.state === "failed" ? seen : {state: finding.state === "running" ? "started" : "promoted", words: "running"};
    case "disabled":
        return service.places.some(place => place.node) ? {state: "working", words: "Stopping"} : {state: "off", words: "disabled"};
    case "unmanaged":
        if (isManagedElsewhere(service)) return seen;
        return {state: "paused", words: finding.mayBeActive || service.places.some(place => place.node) ? "not managed" : "stopped, not managed"};
    case "degraded":
        return {state: "degraded", words: finding.lacksPromoted ? unpromotedWords() : "degraded"};
    default:
        return {state: "down", words: quorate ? "down" : "down on this side"};
    }
}

function judgePlaces(service) {
    const any = state => service.places.some(place => place.state === state);
    const here = service.places.filter(place => place.node && place.state !== "unknown");
    const complete = here.length > 0 && (service.cloned || here.length === service.places.length);
    if (any("failed")) return {state: "failed", words: "failed"};
    if (any("working")) return {state: "working", words: service.places.find(place => place.state === "working").words};
    if (!complete && any("unknown")) return {state: "down", words: quorate ? "waits for fencing" : "not known here", waits: true};
    if (!complete && service.off) return {state: "off", words: "disabled"};
    if (!complete) return {state: "down", words: here.length ? "partly down" : "down"};
    if (any("paused") && !isManagedElsewhere(service)) return {state: "paused", words: "not managed"};
    const promoted = service.places.some(place => place.promoted);
    if (service.promotable && !promoted) return {state: "down", words: unpromotedWords()};
    return {state: promoted ? "promoted" : "started", words: "running"};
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
    quorate = get(summary.cluster_options, "no-quorum-policy") === "ignore" ||
        (ring?.hasAttribute("quorate") ? yes(ring, "quorate") : get(summary.current_dc, "with_quorum") === "true");
    findings = new Map([...section("diagnosis"), ...section("members")].map(readFinding));
    const about = parts.get("cluster");
    return {
        state, slow: get(connection, "slow") === "true",
        name: get(about, "name"), version: get(about, "admin_epoch") + "." + get(about, "epoch"),
        whole: get(about, "sees-all-sections") === "true",
        mayChange: get(parts.get("rights"), "configure") === "true", mayCleanUp: get(parts.get("rights"), "cleanup") === "true",
        mayWriteStatus: get(parts.get("rights"), "status") === "true",
        failCounts: section("node_history").flatMap(readFailCounts),
        up: get(connection, "state") === "up", error: get(connection, "error"),
        nodes: readNodes(section("ring")),
        services: section("resources").map(element => readService(element))
            .filter(service => !service.orphan || service.places.some(place => place.node || place.state === "failed")),
        dc: get(summary.current_dc, "name"), quorate,
        votes: ring ? {total: get(ring, "votes"), expected: get(ring, "expected"), needed: get(ring, "quorum")} : null,
        self: get(ring, "self"),
        options: summary.cluster_options, lastChange: summary.last_change,
        failures: section("failures").map(element => Object.fromEntries(
            [...element.attributes].map(({name, value}) => [name, name === "exitreason" ? said(value) : value]))),
        fencing: section("fence_history").map(element => Object.fromEntries(
            [...element.attributes].map(attribute => [attribute.name, attribute.value]))),
        survivesLoss: section("node_attributes").filter(node => get(node, "name") === get(summary.current_dc, "name"))
            .flatMap(node => [...node.children]).find(pair => get(pair, "name") === "survives-node-loss")?.getAttribute("value"),
        moves: section("moves").map(readMove),
        bans: section("bans").map(element => ({id: get(element, "id"), resource: get(element, "resource"),
                                               node: get(element, "node"), promoted: yes(element, "promoted-only")})),
    };
}

/** The service of that id anywhere in the tree. A clone of one primitive stands for that, too. */
export function findService(id, among = cluster?.services ?? []) {
    for (const service of among) {
        const standsFor = service.children.length === 0 && service.places.some(place => place.resource === id);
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
