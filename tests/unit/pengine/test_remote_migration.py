#!/usr/bin/env python3
"""What runs on remote and guest nodes is known before it is started elsewhere. Speaks TAP.

A service has moved live, and must be stopped where it has arrived. From a remote node to the node that has
the connection: that one signs the operations of both, but each executor counts its own, so a probe with a
larger number is not a later one. To a guest node: whether that is up may be found in what is read later.
A probe that looked while it was on its way says nothing; a stop there does, whatever the node's clock says.

What came last on a remote node is told by the DC's count, for the nodes that had the connection have clocks
of their own. And what may still arrive from a lost node is stopped when that is fenced.

A virtual machine that is a node was moving: the node is down when the machine has stopped on both hosts. And
a bundle's containers may run on guest nodes, so they are looked for there; so is what else may run on a guest
node that has just moved live. Nothing is asked for through a connection that is not there: it would fail at
once, and be asked for again, for ever. What did not answer there may have failed: it is recovered when the
connection is back, before anything that depends on it starts."""
import re
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import cibs, tap, tree
from lib.cibs import NO_PARAMETERS, UP

REMOTE_NODE = {"in_ccm": "true", "remote_node": "true"}
LOST = dict(UP, in_ccm="false", crmd="offline")


def op(task, key, dc, call, rc, when, **more):
    """An entry of the service, without a digest. The number of its call is that of its transition."""
    return cibs.entry("s", task, call, rc, expected=rc, transition=call, id="s_" + key, on_node="node1",
                      dc="00000000-0000-4000-8000-00000000000%d" % dc, last_rc_change=when,
                      **{"op_digest": None, **more})


def history(rsc, kind, ops):
    return cibs.history(rsc, ops, "ocf:pacemaker:" + kind)


def ends(source, target):
    return {"migrate_source": source, "migrate_target": target}


HEAD = """<cib crm_feature_set="3.16.1" validate-with="none" epoch="1" num_updates="0" admin_epoch="0"
 have-quorum="1">
<configuration><crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/>
</cluster_property_set></crm_config><nodes><node id="1" uname="node1"/></nodes><resources>
<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>
<primitive id="vm" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="vm-m">
<nvpair id="vm-m-n" name="remote-node" value="guest"/></meta_attributes></primitive>
<primitive id="s" class="ocf" provider="pacemaker" type="Dummy"/></resources>
<constraints><rsc_location id="l" rsc="s" node="far" score="INFINITY"/></constraints></configuration><status>
"""


def state(name, attributes, histories):
    return cibs.node_state(name.replace("node", ""), name, histories, state=attributes)


def started(rsc, kind):
    return history(rsc, kind, op("start", "last_0", 1, 2, 0, 1700000001).replace("s_", rsc + "_"))


def moved_to(target):
    probe = history("s", "Dummy", op("monitor", "last_0", 1, 57, 7, 1700000002))
    moved = (op("start", "last_0", 1, 20, 0, 1700000003)
             + op("migrate_to", "migrate_to_0", 2, 36, 0, 1700000009,
                  **ends("far", target)))
    return (HEAD + state("node1", UP,
                         started("far", "remote") + started("vm", "Dummy") + started("guest", "remote")
                         + probe)
            + state("far", REMOTE_NODE, history("s", "Dummy", moved))
            + state("guest", REMOTE_NODE, probe) + "</status></cib>")


def moved_from_cluster_node(connection_first=False):
    """What is known of the machine stands behind the service, and the connection there, too, or before it."""
    moved = history("s", "Dummy", op("start", "last_0", 1, 20, 0, 1700000003)
                    + op("migrate_to", "migrate_to_0", 2, 36, 0, 1700000009,
                         **ends("node1", "guest")))
    probe = history("s", "Dummy", op("monitor", "last_0", 1, 15, 7, 1700000002))
    connection = started("guest", "remote")
    parts = [connection, moved] if connection_first else [moved, connection]
    return (HEAD.replace('node="far"', 'node="node1"')
            + state("node1", UP, "".join(parts) + started("vm", "Dummy"))
            + state("guest", REMOTE_NODE, probe) + "</status></cib>")


def moved_long_ago():
    """The move was completed, and the guest node's machine has started anew since."""
    moved = (op("migrate_to", "migrate_to_0", 2, 36, 0, 1700000009,
                **ends("node1", "guest"))
             + op("stop", "last_0", 2, 36, 0, 1700000009).replace('call-id="36"', 'call-id="37"'))
    return (HEAD.replace('node="far"', 'node="node1"')
            + state("node1", UP, started("vm", "Dummy") + history("s", "Dummy", moved))
            + state("guest", REMOTE_NODE, "") + "</status></cib>")


def moved_to_a_new_life():
    """The guest node has restarted since, and is where the service is wanted."""
    cib = moved_from_cluster_node().replace('rsc="s" node="node1"', 'rsc="s" node="guest"')
    start = cib.index('<node_state id="guest"')
    live = ('type="Dummy"><meta_attributes id="s-m"><nvpair id="s-m-a" name="allow-migrate" value="true"/>'
            '</meta_attributes></primitive></resources>')
    return (cib[:start].replace('type="Dummy"/></resources>', live)
            + state("guest", REMOTE_NODE, "") + "</status></cib>")


def then_on_target(later, more=""):
    """It moved to node1, and something was done there then."""
    moved = (op("stop", "last_0", 2, 37, 0, 1700000025)
             + op("migrate_to", "migrate_to_0", 2, 36, 0, 1700000009,
                  exec_time=15000, **ends("far", "node1")))
    return (HEAD + state("node1", UP,
                         started("far", "remote") + started("vm", "Dummy") + started("guest", "remote")
                         + history("s", "Dummy", later))
            + state("far", REMOTE_NODE, history("s", "Dummy", moved)) + "</status></cib>")


def stopped_by_way_of_another():
    """The connection was node2's, whose clock is ahead, when the service was monitored."""
    ran = op("monitor", "monitor_0", 1, 44, 0, 1700000148).replace('on_node="node1"', 'on_node="node2"')
    ops = (ran + op("stop", "last_0", 2, 65, 0, 1699999976)).replace("-4000-8000-", "-8000-8000-")
    return (HEAD + state("node1", UP, started("far", "remote") + started("vm", "Dummy")
                         + started("guest", "remote"))
            + state("far", REMOTE_NODE, history("s", "Dummy", ops)) + "</status></cib>")


def pending_migration(source, target):
    move = op("migrate_to", "migrate_to_0", 2, 36, 193, 1700000009, **ends(source, target))
    return (op("start", "last_0", 1, 20, 0, 1700000003)
            + move.replace('op-status="0"', 'op-status="-1"').replace('magic="0:', 'magic="-1:'))


def lost_source():
    """It was moving from node1 to node2."""
    moving = pending_migration("node1", "node2")
    absent = history("s", "Dummy", op("monitor", "last_0", 1, 5, 7, 1700000002))
    lost = state("node1", LOST, history("s", "Dummy", moving))
    return (on_two_nodes("node2") + lost
            + state("node2", UP, absent) + "</status></cib>")


def lost_guest_source():
    """It was moving from the guest node, whose connection has failed since, to node1."""
    moving = pending_migration("guest", "node1")
    absent = history("s", "Dummy", op("monitor", "last_0", 1, 5, 7, 1700000002))
    failed = started("guest", "remote").replace('rc-code="0"', 'rc-code="1"')
    return (HEAD + state("node1", UP, started("vm", "Dummy") + failed + absent)
            + state("guest", REMOTE_NODE, history("s", "Dummy", moving)) + "</status></cib>")


BUNDLE = """<bundle id="box"><docker image="any" replicas="1"/><network control-port="3121"/>
<primitive id="inside" class="ocf" provider="pacemaker" type="Dummy"/></bundle></resources>"""


def with_bundle():
    return (HEAD.replace("</resources>", BUNDLE)
            + state("node1", UP, started("vm", "Dummy") + started("guest", "remote"))
            + state("guest", REMOTE_NODE, "") + "</status></cib>")


def on_two_nodes(place):
    """The head of a cluster that wants the virtual machine there."""
    head = HEAD.replace('value="false"', 'value="true"')
    for part, more in (("nodes", '<node id="2" uname="node2"/>'),
                       ("resources", '<primitive id="switch" class="stonith" type="fence_ipmilan"/>'),
                       ("constraints", '<rsc_location id="v" rsc="vm" node="%s" score="INFINITY"/>' % place)):
        head = head.replace("</%s>" % part, more + "</%s>" % part)
    return head


def lost_connection():
    """What ran on the remote node is wanted elsewhere."""
    failed = (op("start", "last_0", 1, 20, 0, 1700000003)
              + op("monitor", "last_failure_0", 1, 22, 1, 1700000009))
    connection = history("far", "remote", failed.replace("s_", "far_"))
    return (HEAD.replace('score="INFINITY"', 'score="-INFINITY"')
            + state("node1", UP, connection + started("vm", "Dummy") + started("guest", "remote"))
            + state("far", REMOTE_NODE, started("s", "Dummy")) + "</status></cib>")


def connection_on_two_hosts():
    """Only one of them can have it. What runs on the remote node is wanted elsewhere."""
    head = on_two_nodes("node1").replace('node="far" score="INFINITY"', 'node="far" score="-INFINITY"')
    return (head + state("node1", UP, started("far", "remote"))
            + state("node2", UP, started("far", "remote"))
            + state("far", REMOTE_NODE, started("s", "Dummy")) + "</status></cib>")


def machine_to_move(connection=started("guest", "remote")):
    """Nobody knows what runs in it."""
    head = on_two_nodes("node2").replace(' name="remote-node"', """ name="allow-migrate" value="true"/>
<nvpair id="vm-m-r" name="remote-node\"""")
    return (head + state("node1", UP, started("vm", "Dummy") + connection)
            + state("node2", UP, "") + state("guest", REMOTE_NODE, "") + "</status></cib>")


def machine_moving():
    """Its guest ran the service, and the connection is stopped for the move."""
    moving = history("vm", "Dummy", op("start", "last_0", 1, 20, 0, 1700000003).replace("s_", "vm_")
                     + op("migrate_to", "migrate_to_0", 2, 36, 0, 1700000009,
                          **ends("node1", "node2")).replace("s_", "vm_"))
    absent = history("vm", "Dummy", op("monitor", "last_0", 1, 5, 7, 1700000002).replace("s_", "vm_"))
    stopped = history("guest", "remote", op("stop", "last_0", 2, 30, 0, 1700000008).replace("s_", "guest_"))
    return (on_two_nodes("node1") + state("node1", UP, moving + stopped)
            + state("node2", UP, absent)
            + state("guest", REMOTE_NODE, started("s", "Dummy")) + "</status></cib>")


def moving_to_moving_machine(arrived):
    """Nobody is connected to the guest yet, and the machine moves from node1 to node2, too."""
    live = 'type="Dummy"><meta_attributes id="s-m"><nvpair id="s-m-a" name="allow-migrate" value="true"/>'
    head = on_two_nodes("node2").replace('rsc="s" node="far"', 'rsc="s" node="guest"').replace(
        ' name="remote-node"', """ name="allow-migrate" value="true"/>
<nvpair id="vm-m-r" name="remote-node\"""").replace(
            'id="s" class="ocf" provider="pacemaker" type="Dummy"/>',
            'id="s" class="ocf" provider="pacemaker" ' + live + "</meta_attributes></primitive>")
    histories = ""
    for rsc, target in ("s", "guest"), ("vm", "node2"):
        move = op("migrate_to", "migrate_to_0", 2, 36, 0, 1700000009,
                  **ends("node1", target))
        ops = op("start", "last_0", 1, 20, 0, 1700000003) + (move if arrived else "")
        histories += history(rsc, "Dummy", ops.replace("s_", rsc + "_"))
    absent = history("vm", "Dummy", op("monitor", "last_0", 1, 5, 7, 1700000002).replace("s_", "vm_"))
    return (head + state("node1", UP, histories) + state("node2", UP, absent)
            + "</status></cib>")


def found_after_moving():
    """It moved from node1 to node2 in one transition, and the history there was cleaned up."""
    moved = (op("stop", "last_0", 2, 36, 0, 1700000010).replace('call-id="36"', 'call-id="37"')
             + op("migrate_to", "migrate_to_0", 2, 36, 0, 1700000009,
                  **ends("node1", "node2")))
    found = op("monitor", "last_0", 3, 40, 0, 1700000030, op_digest=NO_PARAMETERS)
    return (on_two_nodes("node2").replace('rsc="s" node="far"', 'rsc="s" node="node2"')
            + state("node1", UP, history("s", "Dummy", moved))
            + state("node2", UP, history("s", "Dummy", found)) + "</status></cib>")


def machine_unknown():
    """The controller of its host has forgotten it."""
    return (on_two_nodes("node1") + state("node1", UP, "") + state("node2", UP, "")
            + state("guest", REMOTE_NODE, started("s", "Dummy")) + "</status></cib>")


def unanswered():
    """Nobody is connected to the remote node, and it did not answer whether the service runs."""
    asked = (op("monitor", "last_0", 1, 20, 7, 1700000003).replace('rc-code="7" op-status="0"',
                                                                   'rc-code="1" op-status="2"'))
    return (on_two_nodes("node1") + state("node1", UP, "") + state("node2", UP, "")
            + state("far", REMOTE_NODE, history("s", "Dummy", asked)) + "</status></cib>")


def moved_to_unconnected():
    """It moved to the remote node, whose connection is gone since, and was stopped on its source."""
    moved = (op("stop", "last_0", 3, 37, 0, 1700000025)
             + op("migrate_to", "migrate_to_0", 2, 36, 0, 1700000009,
                  **ends("node1", "far")))
    absent = history("s", "Dummy", op("monitor", "last_0", 1, 5, 7, 1700000002))
    return (on_two_nodes("node1").replace('rsc="s" node="far"', 'rsc="s" node="node2"')
            + state("node1", UP, history("s", "Dummy", moved))
            + state("node2", UP, absent) + state("far", REMOTE_NODE, absent)
            + '<claims dc="1"><claim id="c" rsc="s" node="far" transition="36"/></claims></status></cib>'
            ).replace("<cib ", '<cib dc-uuid="1" ')


def frozen(own, others):
    """Node1 has lost node2 and its quorum; these are their histories. The service runs on the remote node,
    and is wanted on node1."""
    head = (on_two_nodes("node1").replace('have-quorum="1"', 'have-quorum="0"')
            .replace('rsc="s" node="far"', 'rsc="s" node="node1"')
            .replace("</cluster_p", '<nvpair id="o2" name="no-quorum-policy" value="freeze"/></cluster_p'))
    if others:
        head = head.replace("</constraints>", '<rsc_location id="f" rsc="far" node="node1" '
                                              'score="-INFINITY"/></constraints>')
    absent = history("s", "Dummy", op("monitor", "last_0", 1, 5, 7, 1700000002))
    lost = state("node2", LOST, others + absent)
    return (head + state("node1", UP, own) + lost
            + state("far", dict(REMOTE_NODE, never_quorate="true"), started("s", "Dummy"))
            + "</status></cib>")


def simulate(cib, *args):
    tool = tree.program("tools/crm_simulate")
    return subprocess.run([tool, "-p", "-S", "-t", "2023-11-14 22:15:00Z", *args], input=cib,
                          capture_output=True, text=True).stdout


def waits_for(graph, operation, waiting="pseudo_event[@operation='stonith']"):
    """What an action (the fencing of the guest node) comes after, of these operations: the nodes they are
    on."""
    actions = {a.get("id"): a for a in graph.iter() if a.tag in ("rsc_op", "pseudo_event", "crm_event")}
    for synapse in graph.iter("synapse"):
        if synapse.find("action_set/" + waiting) is not None:
            before = [actions[trigger.get("id")] for trigger in synapse.findall("inputs/trigger/*")]
            return sorted(a.get("on_node") for a in before if a.get("operation_key") == operation)
    return None


def checks():
    """What it is about, a CIB, and a line of what is done, or, after "no ", one that is not there."""
    for node in "node1", "guest":
        yield ("a service that moved from a remote node is stopped on " + node, moved_to(node),
               "s stop on " + node)
    yield ("a service that moved from a cluster node is stopped on guest", moved_from_cluster_node(),
           "s stop on guest")
    yield ("also when its connection is known, and its machine not yet", moved_from_cluster_node(True),
           "s stop on guest")
    yield ("it does not move live again when nothing is known of it there", moved_to_a_new_life(),
           "s stop on node1")
    yield "a move that was completed is over", moved_long_ago(), "no Stopped guest"
    yield ("a probe during the move does not hide it",
           then_on_target(op("monitor", "last_0", 3, 58, 7, 1700000012)), "s stop on node1")
    yield ("a later stop counts where the clock is behind",
           then_on_target(op("stop", "last_0", 2, 58, 0, 1600000000)), "no s stop on node1")
    yield ("a service on a remote node is down when it was stopped last, whatever the clocks say",
           stopped_by_way_of_another(), "s start on far")
    yield ("a service that has failed behind a lost connection is not taken for running", unanswered(),
           "FAILED far")
    yield "it is left alone when it is found where it went", found_after_moving(), "no s stop on node2"
    yield ("a service that moved to a remote node is looked for there, though nobody is connected",
           moved_to_unconnected(), "s monitor on far")
    yield ("a frozen part takes no service from a remote node", frozen(started("far", "remote"), ""),
           "no s start on node1")
    yield ("nor does it fence one that is connected to the other part", frozen("", started("far", "remote")),
           "no Fencing far")
    yield "a container is looked for on guest", with_bundle(), "box-docker-0 monitor on guest"
    yield "a service is looked for on a guest that moves live", machine_to_move(), "s monitor on guest"


def graph_of(cib):
    """What crm_simulate prints, and the graph."""
    with tempfile.NamedTemporaryFile() as file:
        said = simulate(cib, "-G", file.name)
        return said, ET.parse(file.name).getroot()


def waits(what, cib, operation, wanted, *waiting):
    """One result: waits_for() gives these nodes."""
    said, graph = graph_of(cib)
    hosts = waits_for(graph, operation, *waiting)
    tap.report(what, hosts == wanted, "%s\n%s" % (hosts, said))


def main():
    for what, cib, line in checks():
        said = simulate(cib)
        found = line.removeprefix("no ") in re.sub(" +", " ", said)
        tap.report(what, found != line.startswith("no "), said)
    said, graph = graph_of(machine_to_move())
    hosts = {a.get("router_node") for a in graph.iter("rsc_op") if a.get("operation_key") == "s_monitor_0"}
    tap.report("which is done where the guest still is", "node1" in hosts, "%s\n%s" % (hosts, said))
    lost = (op("start", "last_0", 1, 2, 0, 1700000001)
            + op("monitor", "last_failure_0", -1, 4, 1, 1700000009))
    lost = history("guest", "remote", lost.replace("s_", "guest_"))
    for how, connection in ("not there", ""), ("lost", lost):
        waits("or after the move when the connection is " + how, machine_to_move(connection), "guest_start_0",
              ["node2"], "rsc_op[@operation_key='s_monitor_0'][@on_node='guest']")
    stop = "rsc_op[@operation_key='s_stop_0']"
    waits("a guest node is down when its machine has stopped on both hosts", machine_moving(), "vm_stop_0",
          ["node1", "node2"])
    waits("a service on a remote node is stopped when the lost connection is up again", lost_connection(),
          "far_start_0", ["node1"], stop)
    waits("a guest node is not down while its machine is looked for", machine_unknown(), "vm_monitor_0",
          ["node1", "node2"])
    waits("a service that may still arrive from a cluster node is stopped at once", lost_source(),
          "stonith-node1-reboot", [], stop + "[@on_node='node2']")
    waits("it starts only after the fencing", lost_source(), "stonith-node1-reboot", ["node1"],
          "rsc_op[@operation_key='s_start_0']")
    for arrived, task, node in (False, "migrate_to", "node1"), (True, "monitor", "guest"):
        waits("%s of a service that moves to a guest node waits for its connection" % task,
              moving_to_moving_machine(arrived), "guest_start_0", ["node2"],
              "rsc_op[@operation_key='s_%s_0'][@on_node='%s']" % (task, node))
    said, graph = graph_of(connection_on_two_hosts())
    hosts = waits_for(graph, "far_start_0", stop)
    tap.report("a connection that two hosts may have is made anew before it is used",
               hosts == [graph.find("synapse/action_set/" + stop).get("router_node")],
               "%s\n%s" % (hosts, said))
    waits("what may still arrive from a guest node is stopped when that is down", lost_guest_source(),
          "stonith-guest-reboot", ["guest"], stop + "[@on_node='node1']")
    return tap.finish()


sys.exit(main())
