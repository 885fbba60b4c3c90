"""Why Quorate's scheduler may plan other actions than upstream's: rows of doc/differences.md.

A cause is shown by an experiment. Its function edits the state that one side gets, so that the cause is gone
and all else stays. Only if the schedulers then agree in every action is the difference of that kind.
Where one side plans no way on at all, no edit can do that, and a function judges the two sets of actions."""
import copy
import dataclasses
import typing
import xml.etree.ElementTree as ET

STALLED = "invalid transition"


@dataclasses.dataclass
class Cause:
    name: str
    for_quorate: typing.Callable = lambda cib: None
    for_upstream: typing.Callable = lambda cib: None
    explains: typing.Callable = lambda cib, own, other: False
    ignored: typing.Callable = lambda cib: set()        # resources whose own actions the edit stands for

    def remove(self, own_state, other_state):
        self.for_quorate(own_state)
        self.for_upstream(other_state)

    def is_in(self, cib):
        edited = copy.deepcopy(cib)
        self.remove(edited, edited)
        return ET.tostring(edited) != ET.tostring(cib)


def transition(entry):
    return int(entry.get("transition-key").split(":")[1])


def history(cib, node, rsc):
    """An empty one if there is none."""
    found = cib.find("status/node_state[@uname='%s']//lrm_resource[@id='%s']" % (node, rsc))
    return ET.Element("lrm_resource") if found is None else found


def departures(cib):
    """(history on the source, its successful migrate_to, history on the target)"""
    return [(source, entry, history(cib, entry.get("migrate_target"), source.get("id")))
            for source in cib.iter("lrm_resource")
            for entry in source.findall("*[@operation='migrate_to'][@rc-code='0']")]


def let_clocks_follow_transitions(cib):
    """For the resources that have migrated. Within a transition the probes come first."""
    for rsc in {found.get("id") for found in cib.findall(".//lrm_rsc_op[@migrate_source]/..")}:
        entries = cib.findall(".//lrm_resource[@id='%s']/*" % rsc)
        entries.sort(key=lambda e: (transition(e), not e.get("operation_key").endswith("_monitor_0"),
                                    e.get("operation") != "migrate_to", int(e.get("last-rc-change"))))
        for age, entry in enumerate(reversed(entries)):
            entry.set("last-rc-change", str(int(cib.get("execution-date")) - age))


def drop_earlier_arrivals(cib):
    for _, departure, target in departures(cib):
        for arrival in target.findall("*[@operation='migrate_from']"):
            is_same_way = arrival.get("migrate_source") == departure.get("migrate_source")
            if is_same_way and transition(arrival) < transition(departure):
                target.remove(arrival)


def drop_old_departures(cib):
    """Those after which the source has another result, and whose arrival is not recorded."""
    for source, departure, target in departures(cib):
        has_gone_on = any(int(e.get("call-id")) > int(departure.get("call-id")) for e in source)
        arrivals = target.findall("*[@operation='migrate_from'][@migrate_source='%s']" %
                                  departure.get("migrate_source"))
        if has_gone_on and not any(transition(e) >= transition(departure) for e in arrivals):
            source.remove(departure)


def read_remote_targets_first(cib):
    """Upstream takes a remote target for offline if it reads the source's history before the connection's."""
    status = cib.find("status")
    for source, departure, _ in departures(cib):
        target = departure.get("migrate_target")
        if status.find("node_state[@uname='%s'][@remote_node]" % target) is not None:
            source.set("last", "")
    for parent in [status, *cib.iter("lrm_resources")]:
        parent[:] = sorted(parent, key=lambda child: any("last" in e.attrib for e in child.iter()))


def expect_lost_sources(cib):
    """Upstream sends the target a stop only if the source is unclean before its history is read."""
    for state in cib.findall("status/node_state[@in_ccm='false'][@expected='down']"):
        if state.find(".//lrm_rsc_op[@operation='migrate_to'][@op-status='-1']") is not None:
            state.set("expected", "member")


def never_probe(cib, rsc, node):
    ET.SubElement(cib.find("configuration/constraints"), "rsc_location", {
        "id": "unprobed-%s-%s" % (rsc, node), "rsc": rsc, "node": node, "score": "0",
        "resource-discovery": "never"})


def keep_containers_off_guests(cib):
    """Their probes there count as done."""
    guests = [pair.get("value") for pair in cib.findall(".//nvpair[@name='remote-node']")]
    for bundle in cib.iter("bundle"):
        for guest in guests:
            never_probe(cib, bundle.get("id"), guest)


def is_active(parent, rsc):
    last = parent.findall(".//lrm_rsc_op[@id='%s_last_0']" % rsc)
    return any(entry.get("operation") != "stop" and entry.get("rc-code") != "7" for entry in last)


def runs_something(cib, node):
    histories = cib.findall("status/node_state[@uname='%s']//lrm_resource" % node)
    return any(is_active(found, found.get("id")) for found in histories)


def unconnected_guests(cib):
    """{guest: the state of its machine's host}, where no node has started or found its connection."""
    machines = {pair.get("value"): primitive.get("id") for primitive in cib.iter("primitive")
                for pair in primitive.findall("*/nvpair[@name='remote-node']")}
    for bundle in cib.iter("bundle"):
        machines.update({"%s-%d" % (bundle.get("id"), i): "%s-docker-%d" % (bundle.get("id"), i)
                         for i in range(int(bundle.find("docker").get("replicas", 1)))})
    return {guest: state for guest, machine in machines.items() for state in cib.iter("node_state")
            if is_active(state, machine) and not is_active(cib, guest) and runs_something(cib, guest)}


def connect_guests(cib):
    for guest, state in unconnected_guests(cib).items():
        histories = state.find("lrm/lrm_resources")
        histories[:] = [found for found in histories if found.get("id") != guest]
        agent = {"id": guest, "class": "ocf", "provider": "pacemaker", "type": "remote"}
        ET.SubElement(ET.SubElement(histories, "lrm_resource", agent), "lrm_rsc_op", {
            "id": guest + "_last_0", "operation": "monitor", "interval": "0", "call-id": "1", "rc-code": "0",
            "op-status": "0", "transition-key": "1:1:7:" + "0" * 36})


def locate_containers(cib):
    """They are not on the members that cannot be probed yet."""
    machines = [*cib.iter("bundle"), *cib.findall(".//nvpair[@name='remote-node']/../..")]
    for state in cib.findall("status/node_state[@in_ccm='true'][@crmd='offline']"):
        for machine in machines:
            never_probe(cib, machine.get("id"), state.get("uname"))


def has_failed(cib, rsc, task=None):
    failures = cib.findall(".//lrm_rsc_op[@id='%s_last_failure_0']" % rsc)
    return any(entry.get("rc-code") != "0" and task in (None, entry.get("operation")) for entry in failures)


def remote_nodes(cib):
    return [state.get("id") for state in cib.findall("status/node_state[@remote_node]")]


def finishes_stalled_graph(cib, own, other):
    """Quorate does all that upstream gets done, and then stops or starts a connection."""
    steps = tuple("%s %s " % (node, task) for node in remote_nodes(cib) for task in ("stop", "start"))
    moves = any(action.startswith(steps) for action in own - other)
    return other - own == {STALLED} and moves


def passes_unmanaged_instance(cib, own, other):
    """Quorate does all that upstream gets done, in a state in which a clone may be partly unmanaged."""
    settings = {(pair.get("name"), pair.get("value")) for pair in cib.iter("nvpair")}
    has_unmanaged = bool(settings & {("maintenance", "true"), ("is-managed", "false")})
    return other - own == {STALLED} and has_unmanaged and cib.find(".//clone") is not None


def recovers_blocked_connection(cib, own, other):
    failed = [node for node in remote_nodes(cib) if has_failed(cib, node)]
    return other < own and all(action.split()[0] in failed for action in own - other)


def completes_migration_to_remote(cib, own, other):
    """No order of the histories helps upstream if the source itself has the target's connection."""
    arrivals = {"%s migrate_from on %s" % (source.get("id"), entry.get("migrate_target"))
                for source, entry, _ in departures(cib)
                if len(history(cib, entry.get("migrate_source"), entry.get("migrate_target")))}
    restarts = {action.replace(" migrate_from ", " start ") for action in own - other}
    return bool(restarts) and own - other <= arrivals and restarts <= other


def probes_migrating_guest(cib, own, other):
    migrating = {action.split()[0] for action in own if " migrate_to " in action}
    probes = tuple(" monitor on " + pair.get("value") for machine in migrating
                   for pair in cib.findall(".//*[@id='%s']/*/nvpair[@name='remote-node']" % machine))
    return other < own and all(action.endswith(probes) for action in own - other)


def leaves_remote_to_majority(cib, own, other):
    """Without quorum, Quorate omits the fencing of a remote node, and does nothing in its place."""
    spares = any("Fencing %s (reboot)" % node in other - own for node in remote_nodes(cib))
    return cib.get("have-quorum") in ("0", "false") and spares and own - {STALLED} < other


def spares_empty_remote(cib, own, other):
    empty = [state.get("id") for state in cib.findall("status/node_state[@in_use]")
             if state.get("in_use") == "false" or state.get("node_fenced", "0") != "0"]
    fencings = {"Fencing %s (%s)" % (node, how) for node in empty for how in ("reboot", "off")}
    return own < other and other - own <= fencings


def without_mark(name):
    """Quorate's DC writes it into the state of a node, and upstream does not read it."""
    def remove(cib):
        for state in cib.iter("node_state"):
            state.attrib.pop(name, None)
    return remove


def forget_digests_of_demotions(cib):
    """Without this mark, Quorate compares no digest of a demotion either."""
    for entry in cib.iter("lrm_rsc_op"):
        entry.attrib.pop("digests-kept", None)


def forget_recoveries(cib):
    for entry in cib.iter("lrm_rsc_op"):
        entry.attrib.pop("recovered-from", None)


def give_probes_restart_digests(cib):
    for found in cib.iter("lrm_resource"):
        rsc = found.get("id")
        probe = found.find("*[@id='%s_last_failure_0'][@operation='monitor'][@interval='0']" % rsc)
        last = found.find("*[@id='%s_last_0'][@op-restart-digest]" % rsc)
        if probe is not None and last is not None and probe.get("op-digest") == last.get("op-digest"):
            probe.attrib.update({name: last.get(name) for name in ("op-force-restart", "op-restart-digest")})


def forget_found_connections(cib):
    for found in cib.findall(".//lrm_resource[@type='remote']"):
        for probe in found.findall("*[@id='%s_last_failure_0'][@rc-code='0']" % found.get("id")):
            found.remove(probe)


def forget_cancellations(cib):
    for found in cib.iter("lrm_resource"):
        found.attrib.pop("cancelled-call", None)


CAUSES = (
    Cause("migration-order", for_upstream=let_clocks_follow_transitions),
    Cause("migration-order", for_upstream=drop_earlier_arrivals),
    Cause("remote-target", for_upstream=read_remote_targets_first),
    Cause("remote-target", explains=completes_migration_to_remote),
    Cause("lost-source", for_upstream=expect_lost_sources),
    Cause("migrating-guest", explains=probes_migrating_guest),
    Cause("old-migration", for_upstream=drop_old_departures),
    Cause("container-probes", keep_containers_off_guests, keep_containers_off_guests),
    Cause("remote-without-quorum", explains=leaves_remote_to_majority),
    Cause("empty-remote", explains=spares_empty_remote),
    Cause("unprobed-guest", for_upstream=connect_guests, ignored=lambda cib: set(unconnected_guests(cib))),
    Cause("unlocated-guest", locate_containers, locate_containers),
    Cause("connection-stall", explains=finishes_stalled_graph),
    Cause("connection-stall", explains=recovers_blocked_connection),
    Cause("restart-beside-maintenance", explains=passes_unmanaged_instance),
    Cause("demoted-with-old-parameters", for_quorate=forget_digests_of_demotions),
    Cause("demoted-after-failure", for_quorate=forget_recoveries),
    Cause("reload-after-probe", for_upstream=give_probes_restart_digests),
    Cause("found-connection-expires", for_upstream=forget_found_connections),
    Cause("cancel-repeated", for_quorate=forget_cancellations),
    Cause("freeze", for_quorate=without_mark("never-quorate")),
)
