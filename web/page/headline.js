// The state of the whole cluster in one line, and the counts behind it.
import {plural, listed} from "/dom.js";

const within = (services, state) => services.filter(service => service.state === state);
const named = services => services.length > 3 ? plural(services.length, "service")
    : listed(services.map(service => service.id));
const are = list => list.length === 1 ? " is " : " are ";
const names = nodes => nodes.length > 4 ? plural(nodes.length, "node") : listed(nodes.map(node => node.name));

export const option = (c, name) => c.options ? c.options.getAttribute(name) : null;
export const inMaintenance = c => option(c, "maintenance-mode") === "true";
export const isDown = service => service.state === "down" || service.state === "failed";

/** It may well run, since a blocked stop leaves it where it is. */
const isBlocked = service => service.state === "down" && service.words === "blocked";

/** Those that the list has above the fence devices. */
export const ownServices = c => c.services.filter(service => !service.fencing);

/** [[state, number, word]...], the worst first, without zeros. */
export function counts(c) {
    const kinds = [["down", "down", "down", "failed"], ["degraded", "degraded", "degraded"],
                   ["working", "changing", "working"], ["paused", "not managed", "paused"],
                   ["partial", "in part", "partial"], ["started", "running", "started", "promoted"],
                   ["off", "disabled", "off"]];
    const services = ownServices(c).filter(service => !isBlocked(service));
    const [down, ...others] = kinds.map(([state, word, ...states]) =>
        [state, services.filter(service => states.includes(service.state)).length, word]);
    return [down, ["down", ownServices(c).filter(isBlocked).length, "blocked"], ...others].filter(([, n]) => n > 0);
}

/** "Stopping web, starting vip and mail" */
function underWay(services) {
    const tasks = [...new Set(services.map(service => service.words))];
    return tasks.map((task, i) => (i ? task.toLowerCase() : task) + " " +
        named(services.filter(service => service.words === task))).join(", ");
}

function ofTheCluster(c) {
    if (!c.quorate) {
        return ["bad", option(c, "no-quorum-policy") === "freeze"
            ? "No quorum: nothing is started on this side" : "No quorum: services are stopped on this side"];
    }
    if (!c.dc) return ["working", "The nodes agree on who leads"];
    return inMaintenance(c) ? ["warning", "Maintenance: the cluster looks on and changes nothing"] : null;
}

function ofTroubles(c, services) {
    const down = services.filter(service => isDown(service) && !service.awaits_fencing);
    const waiting = services.filter(service => service.awaits_fencing);
    const unpromoted = within(services, "degraded").filter(service => service.finding.lacksPromoted);
    if (waiting.length) {
        const lost = c.nodes.filter(node => node.unclean), unclean = names(lost);
        return c.fencing.some(event => event.status === "pending") && !down.length
            ? ["working", "Fencing " + unclean + "; then " + named(waiting) + " can start elsewhere"]
            : ["bad", named(waiting) + " cannot be recovered until " + unclean + are(lost) + "fenced"];
    }
    const gone = down.filter(service => !isBlocked(service));
    if (gone.length) return ["bad", named(gone) + are(gone) + (gone.length === 1 ? gone[0].words : "down")];
    if (down.length) return ["bad", named(down) + are(down) + "blocked"];
    if (unpromoted.length) return ["bad", "No instance of " + named(unpromoted) + " is known to be promoted"];
    const working = within(services, "working");
    if (working.length) return ["working", underWay(working)];
    for (const [state, words] of [["degraded", "degraded"], ["paused", "not managed"]]) {
        const some = within(services, state);
        if (some.length) return ["warning", named(some) + are(some) + words];
    }
    return null;
}

function ofRunning(c, services) {
    const off = within(services, "off"), partial = within(services, "partial");
    const running = services.length - off.length - partial.length;
    const shares = [[running, "runs", "run"], [partial.length, "runs in part", "run in part"],
                    [off.length, "is disabled", "are disabled"]].filter(([n]) => n > 0)
        .map(([n, one, many], i) => (i === 0 ? plural(n, "service") : n) + " " + (n === 1 ? one : many));
    const all = !services.length ? "No services are configured"
        : off.length === services.length ? "No service runs"
        : (running === services.length && running > 1 ? "All " : "") + shares.join(", ");
    const resting = c.nodes.filter(node => node.online && node.maintenance);
    const away = c.nodes.filter(node => node.finding && node.problem && !node.finding.active);
    const ailing = c.nodes.filter(node => node.finding && node.problem);
    const unfenceable = c.nodes.filter(node => node.unfenceable);
    const devices = c.services.filter(service =>
        service.fencing && (isDown(service) || service.state === "off"));
    const members = partial.flatMap(service => service.without).filter(isDown);
    if (members.length) return ["warning", all + "; " + named(members) + are(members) + "down"];
    if (away.length) return ["warning", all + "; " + names(away) + are(away) + "away"];
    if (ailing.length) return ["warning", all + "; " + names(ailing) + are(ailing) + "in trouble"];
    if (devices.length) return ["warning", all + ", but fencing by " + named(devices) + " is not available"];
    if (unfenceable.length) return ["warning", all + ", but " + names(unfenceable) + " cannot be fenced"];
    if (resting.length) return ["warning", all + "; " + names(resting) + are(resting) + "in maintenance"];
    return [!c.healthy || (off.length && off.length === services.length) ? "warning" : "good", all];
}

/** [class, sentence, more] */
export function headline(c) {
    if (!c) return ["working", "Asking the cluster", ""];
    if (c.error === "Permission denied") {
        return ["bad", "You may not see this cluster", "Its access control lists (ACLs) give you no rights."];
    }
    if (c.slow) {
        return ["bad", "The CIB manager of this node does not answer",
                "The node may be overloaded. Wait, or look at the page of another node."];
    }
    if (!c.up) {
        return ["bad", "The cluster does not run on this node",
                "Start pacemaker here, or look at the page of another node."];
    }
    if (c.partial) {
        return ["warning", "You may see only a part of this cluster, too little to tell its state",
                "Access control hides the rest. This page shows only what is seen to be active."];
    }
    const services = ownServices(c);
    const online = c.nodes.filter(node => node.online && !node.unclean);
    const standby = online.filter(n => n.standby);
    return [...ofTheCluster(c) || ofTroubles(c, services) || ofRunning(c, services),
            plural(online.length, "node") + " of " + c.nodes.length + " online" +
            (standby.length ? ", " + standby.length + " in standby" : "") + (c.dc ? ", led by " + c.dc : "") +
            (c.quorate ? "" : ". The services may run on the other side.")];
}
