#!/usr/bin/env python3
"""Rules of the scheduler about node states, histories, probes and orderings, one small cluster each. TAP."""
import hashlib
import os
import re
import subprocess
import sys
import tempfile

from lib import cibs, tap, tree
from lib.cibs import DOWN, NOW, STATEFUL, UP, ban, clone, group, order

SIMULATE = tree.program("tools/crm_simulate")
PENDING = dict(DOWN, in_ccm="true")
FENCE = cibs.primitive("fence", "stonith:fence_dummy")
MIGRATION = {"migrate_source": "n1", "migrate_target": "n2"}
TESTS = []


def test(function):
    TESTS.append(function)


def values(text):
    return dict(word.split("=") for word in text.split())


def stateful(name, meta="", ops=""):
    return cibs.primitive(name, STATEFUL, meta=values(meta), ops=ops)


def replicated(name, replicas):
    parts = '<podman image="i" replicas="%d"/><network control-port="%d"/>' % (replicas, 3000 + ord(name[0]))
    return cibs.bundle(name, parts + stateful(name + "-in"), interleave="true")


def op(task, call, rc=0, target=0, id="last_0", age=1000, **more):
    """One history entry, but for the names of the resource and the node."""
    return cibs.entry("RSC", task, call, rc, target, id="RSC_" + id, on_node="NODE", last_rc_change=NOW - age,
                      **more)


STARTED, ABSENT = op("start", 2), op("monitor", 1, 7, 7)


def node(number, state=UP, attributes="", **histories):
    lrm = "".join(cibs.history(name, ops.replace("RSC", name), STATEFUL) for name, ops in histories.items())
    return cibs.node_state(number, "n%d" % number, lrm.replace("NODE", "n%d" % number), values(attributes),
                           state)


def cluster(resources, nodes, constraints="", options=""):
    options += "" if FENCE in resources else " stonith-enabled=false"
    members = cibs.members(["n%d" % (i + 1) for i in range(len(nodes))])
    return cibs.document(cibs.configuration(resources, constraints, values(options), members), "".join(nodes),
                         validate_with="none", have_quorum=1, dc_uuid=1, execution_date=NOW)


class Decision:
    """What crm_simulate prints, the actions that can run and the orderings, named as in its dot file."""

    def __init__(self, text, *args):
        with tempfile.TemporaryDirectory() as tmp:
            path, dot = os.path.join(tmp, "cib.xml"), os.path.join(tmp, "dot")
            with open(path, "w") as f:
                f.write(text)
            run = subprocess.run([SIMULATE, "-x", path, "-S", "-D", dot, *args], text=True,
                                 stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            self.said = re.sub(r"[ \t]+", " ", run.stdout)
            assert run.returncode == 0, self.said
            with open(dot) as f:
                lines = f.read()
        self.status = self.said.partition("Transition Summary")[0]
        self.actions = set(re.findall(r'^"([^"]*)" \[ style=bold', lines, re.M))
        self.links = set(re.findall(r'^"([^"]*)" -> "([^"]*)"', lines, re.M))

    def does(self, pattern):
        return any(re.search(pattern, action) for action in self.actions)

    def orders(self, first, then):
        """Whether the one action is done before the other, by any way."""
        seen, new = set(), {first}
        while new:
            seen |= new
            new = {b for a, b in self.links if a in new} - seen
        return then in seen


# ---- node states ----

@test
def times_in_a_node_state_count_as_words():
    for in_ccm, crmd, shown in (("1699990000", "1699990001", "Online: [ n1 n2 ]"),
                                ("1", "online", "Online: [ n1 n2 ]"),
                                ("1699990000", "0", "'peer process is no longer available'"),
                                ("0", "0", "'peer is no longer part of the cluster'"),
                                ("-5", "online", "'peer has not been seen by the cluster'"),
                                ("soon", "online", "'peer has not been seen by the cluster'")):
        d = Decision(cluster(FENCE, [node(1), node(2, dict(UP, in_ccm=in_ccm, crmd=crmd))]))
        assert shown in d.said, (in_ccm, crmd)
    d = Decision(cluster("", [node(1, {"in_ccm": "1699990000", "crmd": "1699990001", "join": "member"})]))
    assert "Online: [ n1 ]" in d.status, "without fencing"


@test
def a_node_whose_name_is_not_known_yet_is_pending():
    d = Decision(cluster(FENCE, [node(1), '<node_state id="2" in_ccm="true" crmd="offline"/>']))
    assert "Node n2: pending" in d.status and not d.does("stonith")


@test
def terminate_is_a_boolean_or_a_number():
    for value, state, fenced in (("007", UP, True), ("yes", PENDING, True), ("0", UP, False),
                                 ("-1", UP, False), ("soon", UP, False), ("1", DOWN, False)):
        d = Decision(cluster(FENCE, [node(1), node(2, state, "terminate=" + value)]))
        assert d.does("stonith") == fenced == ("'fencing was requested'" in d.said), value


# ---- histories ----

@test
def an_old_feature_set_has_fail_counts_of_both_forms():
    text = cluster(stateful("a", "migration-threshold=2"),
                   [node(1, UP, "fail-count-a=1 fail-count-a#monitor_10000=1", a=STARTED), node(2, a=ABSENT)])
    assert not Decision(text).does("a_stop_0")
    assert Decision(text.replace("3.16.1", "3.0.9", 1)).does("a_start_0 n2")


@test
def an_expired_failure_of_a_stop_blocks_nothing():
    failed = op("stop", 3, 4) + op("stop", 3, 4, id="last_failure_0")
    for timeout, blocked in (("60", False), ("6000", True)):
        d = Decision(cluster(stateful("a", "failure-timeout=" + timeout), [node(1, a=failed)]))
        assert ("(blocked)" in d.status) == blocked != d.does("a_start_0"), timeout


def failed_while_promoted(rc, more=""):
    monitor = cibs.op("a", "monitor", "10")
    promotable = clone("c", stateful("a", "failure-timeout=60", monitor), promotable="true")
    failed = STARTED + more + op("monitor", 3, rc, id="last_failure_0", interval=10000)
    return Decision(cluster(promotable, [node(1, UP, "master-a=5", a=failed),
                                         node(2, UP, "master-a=10", a=op("promote", 2))]))


@test
def an_expired_failure_sets_no_role_and_its_monitor_runs_again():
    for rc in 8, 9:
        d = failed_while_promoted(rc)
        assert "Unpromoted: [ n1 ]" in d.status and d.does("a_monitor_10000 n1") and not d.does("demote"), rc


@test
def a_failure_behind_a_recorded_success_is_recovered_however_old():
    d = failed_while_promoted(9, op("monitor", 3, id="monitor_10000", interval=10000, age=2000))
    assert d.does("a_demote_0 n1") and d.does("a_stop_0 n1")


@test
def degraded_is_success_for_every_task():
    d = Decision(cluster(stateful("a"), [node(1, a=op("start", 2, 190))]))
    assert "Started n1" in d.status and not d.actions


@test
def a_pending_operation_that_has_failed_since_is_ignored():
    for age, shown in ((1100, False), (1000, False), (900, True)):
        history = (STARTED + op("monitor", 3, 1, id="last_failure_0", interval=10000)
                   + op("monitor", -1, 193, id="monitor_10000", interval=10000, status=-1, age=age))
        d = Decision(cluster(stateful("a", ops=cibs.op("a", "monitor", "10")), [node(1, a=history)]))
        assert ("Monitoring" in d.status) == shown, age


def arrival_missing(stop_transition, names=MIGRATION):
    left = op("migrate_to", 5, id="migrate_to_0", age=500, transition=2, **names)
    left += op("stop", 6, transition=stop_transition, age=500)
    return Decision(cluster(stateful("a", "allow-migrate=true"), [node(1, a=left), node(2, a=ABSENT)],
                            ban("a", "n2")))


@test
def what_never_arrived_does_not_migrate_on():
    d = arrival_missing(3)
    assert d.orders("a_stop_0 n2", "a_start_0 n1") and not d.does("migrate")


@test
def the_stop_in_a_migration_s_own_transition_proves_the_arrival():
    assert arrival_missing(2).does("a_migrate_to_0 n2")


@test
def the_nodes_of_a_migration_are_named_in_any_case():
    assert arrival_missing(3, {"migrate_source": "N1", "migrate_target": "N2"}).does("a_stop_0 n2")


@test
def on_fail_is_found_by_task_and_interval():
    history = STARTED + op("monitor", 3, 1, id="last_failure_0", interval=10000, operation_key="RSC_last_0")
    monitor = cibs.op("a", "monitor", "10", on_fail="block")
    d = Decision(cluster(stateful("a", ops=monitor), [node(1, a=history)]))
    assert "(blocked)" in d.status


@test
def an_entry_without_operation_is_ignored_as_an_error():
    d = Decision(cluster(stateful("a"), [node(1, a=STARTED.replace('operation="start"', ""))]), "-V")
    assert "of a on n1 without operation" in d.said and d.does("a_monitor_0 n1")


# ---- probes ----

@test
def a_probe_that_cannot_run_holds_back_new_instances_only():
    for inside in stateful("a"), group("g", stateful("a")):
        d = Decision(cluster(FENCE + clone("c", inside),
                             [node(1, a=STARTED), node(2, a=ABSENT), node(3, PENDING)]))
        assert not d.does(r"^a(:\d)?_(stop|start)_0"), d.actions


@test
def an_exclusive_clone_is_not_probed_where_it_has_no_entry():
    only = '<rsc_location id="l" rsc="c" node="n1" score="1" resource-discovery="exclusive"/>'
    d = Decision(cluster(clone("c", stateful("a")), [node(1), node(2)], only,
                         "symmetric-cluster=false"))
    assert d.does("_monitor_0 n1") and not d.does("_monitor_0 n2")


# ---- orderings ----

@test
def what_follows_a_group_with_notify_waits_for_its_members():
    d = Decision(cluster(group("g", stateful("a"), notify="true") + stateful("b"), [node(1)],
                         order("g", "b")))
    assert d.orders("a_start_0 n1", "b_start_0 n1")


@test
def a_new_member_does_not_start_under_one_that_cannot_be_stopped():
    members = group("g", stateful("a"), stateful("b"), stateful("c", "is-managed=false"))
    assert not Decision(cluster(members, [node(1, a=STARTED, b=ABSENT, c=STARTED)])).does("b_start_0")


@test
def a_stop_after_the_start_of_a_set_needs_that_start():
    sets = ('<rsc_order id="o"><resource_set id="s1" action="start"><resource_ref id="a"/></resource_set>'
            '<resource_set id="s2" action="stop"><resource_ref id="b"/></resource_set></rsc_order>')
    d = Decision(cluster(stateful("a") + stateful("b", "target-role=Stopped"), [node(1, a=ABSENT, b=STARTED)],
                         ban("a", "n1") + sets))
    assert not d.does("b_stop_0")


@test
def an_asymmetric_order_holds_back_a_required_stop_of_what_is_stopped():
    """A migration has left that stop to be done on its source."""
    nodes = [node(1, a=ABSENT, b=op("migrate_to", 5, id="migrate_to_0", **MIGRATION)),
             node(2, a=ABSENT, b=op("migrate_from", 5, id="migrate_from_0", **MIGRATION) + op("stop", 6))]
    one_way = order("a", "b", then_action="stop", symmetrical="false")
    for constraints, stopped in (("", True), (one_way, False)):
        d = Decision(cluster(stateful("a") + stateful("b", "target-role=Stopped"), nodes,
                             ban("a", "n1") + ban("a", "n2") + constraints))
        assert d.does("b_stop_0 n1") == stopped, constraints


@test
def interleaved_bundles_wait_for_what_runs_inside():
    d = Decision(cluster(replicated("a", 2) + replicated("b", 2), [node(1), node(2)],
                         order("a", "b")))
    assert ("a-in:0_start_0 a-0", "b-podman-0_start_0 n1") in d.links


@test
def an_ordered_clone_keeps_its_order_across_an_idle_instance():
    """The instances on n1 and n3 restart only because what they are ordered after does."""
    for count in 3, 70:
        for inside in stateful("a"), group("g", stateful("a")):
            first = clone("f", stateful("x"), interleave="true")
            then = clone("c", inside, interleave="true", ordered="true")
            nodes = [node(i, a=STARTED, x=op("start", 2, int(i in (1, 3)))) for i in range(1, count + 1)]
            d = Decision(cluster(first + then, nodes, order("f", "c"),
                                 "start-failure-is-fatal=false"))
            assert not d.does("a_stop_0 n2$")
            assert d.orders("a_stop_0 n3", "a_stop_0 n1"), (count, inside)
            assert d.orders("a_start_0 n1", "a_start_0 n3"), (count, inside)


@test
def the_links_of_a_large_ordered_clone_grow_with_its_size():
    large = clone("c", stateful("a"), ordered="true", globally_unique="true", clone_max=300,
                  clone_node_max=300)
    d = Decision(cluster(large, [node(1)], options="enable-startup-probes=false"))
    assert len(d.links) < 4 * 300 and d.orders("a:0_start_0 n1", "a:299_start_0 n1")


@test
def the_reason_names_what_cannot_migrate():
    d = Decision(cluster(stateful("a") + stateful("b", "allow-migrate=true"),
                         [node(1, UP, "standby=on", a=STARTED, b=STARTED), node(2, a=ABSENT, b=ABSENT)],
                         order("a", "b")))
    assert "due to unmigrateable a stop" in d.said


# ---- status and tools ----

@test
def a_group_in_maintenance_on_an_offline_node_is_shown():
    d = Decision(cluster(FENCE + group("g", stateful("a"), maintenance="true"),
                         [node(1, a=ABSENT), node(2, DOWN, a=STARTED)]))
    assert "Resource Group: g (maintenance)" in d.status


@test
def maintenance_is_told_from_unmanaged():
    resources = (stateful("a") + stateful("b", "is-managed=false")
                 + clone("c", stateful("d"), maintenance="true") + replicated("e", 1))
    nodes = [node(1, UP, "maintenance=true", a=STARTED), node(2, b=STARTED, d=STARTED)]
    status = Decision(cluster(resources, nodes)).status
    for line in "Started n1 (maintenance)", "Started n2 (unmanaged)", "Clone Set: c [d] (maintenance)":
        assert line in status, line
    status = Decision(cluster(resources, nodes, options="maintenance-mode=true")).status
    assert "e [i] (maintenance)" in status


@test
def a_bundle_with_one_replica_is_banned_from_its_host():
    running = node(1, **{"e-podman-0": STARTED, "e-0": STARTED})
    inside = re.sub('"n?3"', '"e-0"', node(3, {"remote_node": "true"}, **{"e-in": STARTED}))
    text = cluster(replicated("e", 1), [running, node(2)]).replace("</status>", inside + "</status>")
    with tempfile.NamedTemporaryFile("w+") as f:
        f.write(text)
        f.flush()
        subprocess.run([tree.program("crm_resource"), "--ban", "-r", "e"], capture_output=True,
                       env=dict(os.environ, CIB_file=f.name))
        with open(f.name) as changed:
            assert 'id="cli-ban-e-on-n1"' in changed.read()


@test
def injected_failures_count_as_the_controller_counts():
    for task, options, count in (("stop_0", "", "INFINITY"), ("start_0", "", "INFINITY"),
                                 ("start_0", "start-failure-is-fatal=false", "value++"),
                                 ("monitor_10000", "", "value++")):
        text = cluster(stateful("a"), [node(1, a=ABSENT)], options=options)
        for how in ("-i", "-F") if task == "start_0" else ("-i",):
            said = Decision(text, how, "a_%s@n1=1" % task).said
            assert "fail-count-a#%s=%s " % (task, count) in said, (task, how)


@test
def a_digest_matches_in_either_spelling():
    resource = cibs.primitive("a", STATEFUL, {"state": "it's"})
    for spelled, restarts in (("it&apos;s", False), ("it's", False), ("its", True)):
        digest = hashlib.md5((' <parameters state="%s"/>\n' % spelled).encode()).hexdigest()
        for more in ({}, {"op_force_restart": " state ", "op_restart_digest": digest}):
            started = op("start", 2, op_digest=digest, **more)
            assert Decision(cluster(resource, [node(1, a=started)])).does("^a_") == restarts, (spelled, more)


sys.exit(tap.run_steps([(function.__name__, function) for function in TESTS]))
