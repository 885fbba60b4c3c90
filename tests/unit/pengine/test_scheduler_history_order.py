#!/usr/bin/env python3
"""Rules of the scheduler about node states, histories, probes and orderings, one small cluster each. TAP."""
import hashlib
import os
import re
import subprocess
import sys
import tempfile

BUILD = os.environ.get("top_builddir", ".")
SIMULATE = os.path.join(BUILD, "tools", "crm_simulate")
NOW = 1700000000
UP = 'in_ccm="true" crmd="online" join="member" expected="member"'
DOWN = 'in_ccm="false" crmd="offline" join="down" expected="down"'
PENDING = 'in_ccm="true" crmd="offline" join="down" expected="down"'
FENCE = '<primitive id="fence" class="stonith" type="fence_dummy"/>'
TESTS = []


def test(function):
    TESTS.append(function)


def pairs(owner, values, tag="meta_attributes"):
    items = "".join('<nvpair id="%s-%d" name="%s" value="%s"/>' % (owner, i, *item.split("="))
                    for i, item in enumerate(values.split()))
    return '<%s id="%s-set">%s</%s>' % (tag, owner, items, tag) if items else ""


def primitive(name, meta="", op=""):
    return ('<primitive id="%s" class="ocf" provider="pacemaker" type="Stateful">%s%s</primitive>'
            % (name, pairs(name, meta), op and '<operations><op id="%s-op" %s/></operations>' % (name, op)))


def parent(tag, name, meta, *members):
    return '<%s id="%s">%s%s</%s>' % (tag, name, pairs(name, meta), "".join(members), tag)


def bundle(name, replicas):
    return ('<bundle id="%s">%s<podman image="i" replicas="%d"/><network control-port="%d"/>%s</bundle>'
            % (name, pairs(name, "interleave=true"), replicas, 3000 + ord(name[0]), primitive(name + "-in")))


def ban(name, where):
    return '<rsc_location id="%s-%s" rsc="%s" node="%s" score="-INFINITY"/>' % (name, where, name, where)


def op(task, call, rc=0, target=0, **more):
    """One history entry, but for the resource's name."""
    entry = {"id": "last_0", "interval": 0, "transition": 1, "age": 1000, "status": 0, "more": "", **more}
    key = "%d:%d:%d:00000000-0000-4000-8000-000000000000" % (abs(call), entry["transition"], target)
    return ('<lrm_rsc_op id="RSC_{id}" operation="{task}" operation_key="RSC_{key}" interval="{interval}" '
            'call-id="{call}" rc-code="{rc}" op-status="{status}" transition-key="{tkey}" on_node="NODE" '
            'transition-magic="{status}:{rc};{tkey}" last-rc-change="{when}" crm_feature_set="3.16.1" '
            'op-digest="{digest}" {more}/>').format(
                **{"key": "%s_%d" % (task, entry["interval"]), **entry}, task=task, call=call, rc=rc,
                tkey=key, when=NOW - entry["age"],
                digest="4811cef7f7f94e3a35a70be7916cb2fd" if entry["interval"]
                else "f2317cad3d54cec5d7d7aa7d0bf35cf8")


STARTED, ABSENT = op("start", 2), op("monitor", 1, 7, 7)


def node(number, state=UP, attributes="", **histories):
    lrm = "".join('<lrm_resource id="%s" class="ocf" provider="pacemaker" type="Stateful">%s</lrm_resource>'
                  % (name, ops.replace("RSC", name)) for name, ops in histories.items())
    return ('<node_state id="{0}" uname="n{0}" {1}><transient_attributes id="{0}">{2}</transient_attributes>'
            '<lrm id="{0}"><lrm_resources>{3}</lrm_resources></lrm></node_state>').format(
                number, state, pairs("n%d" % number, attributes, "instance_attributes"),
                lrm.replace("NODE", "n%d" % number))


def cib(resources, nodes, constraints="", options=""):
    options += "" if FENCE in resources else " stonith-enabled=false"
    return ('<cib crm_feature_set="3.16.1" validate-with="none" epoch="1" num_updates="0" '
            'admin_epoch="0" have-quorum="1" dc-uuid="1" execution-date="%d"><configuration><crm_config>%s'
            '</crm_config><nodes>%s</nodes><resources>%s</resources><constraints>%s</constraints>'
            '</configuration><status>%s</status></cib>'
            % (NOW, pairs("options", options, "cluster_property_set"),
               "".join('<node id="%d" uname="n%d"/>' % (i + 1, i + 1) for i in range(len(nodes))),
               resources, constraints, "".join(nodes)))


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
    for state, shown in (('in_ccm="1699990000" crmd="1699990001"', "Online: [ n1 n2 ]"),
                         ('in_ccm="1" crmd="online"', "Online: [ n1 n2 ]"),
                         ('in_ccm="1699990000" crmd="0"', "'peer process is no longer available'"),
                         ('in_ccm="0" crmd="0"', "'peer is no longer part of the cluster'"),
                         ('in_ccm="-5" crmd="online"', "'peer has not been seen by the cluster'"),
                         ('in_ccm="soon" crmd="online"', "'peer has not been seen by the cluster'")):
        d = Decision(cib(FENCE, [node(1), node(2, state + ' join="member" expected="member"')]))
        assert shown in d.said, state
    d = Decision(cib("", [node(1, 'in_ccm="1699990000" crmd="1699990001" join="member"')]))
    assert "Online: [ n1 ]" in d.status, "without fencing"


@test
def a_node_whose_name_is_not_known_yet_is_pending():
    d = Decision(cib(FENCE, [node(1), '<node_state id="2" in_ccm="true" crmd="offline"/>']))
    assert "Node n2: pending" in d.status and not d.does("stonith")


@test
def terminate_is_a_boolean_or_a_number():
    for value, state, fenced in (("007", UP, True), ("yes", PENDING, True), ("0", UP, False),
                                 ("-1", UP, False), ("soon", UP, False), ("1", DOWN, False)):
        d = Decision(cib(FENCE, [node(1), node(2, state, "terminate=" + value)]))
        assert d.does("stonith") == fenced == ("'fencing was requested'" in d.said), value


# ---- histories ----

@test
def an_old_feature_set_has_fail_counts_of_both_forms():
    text = cib(primitive("a", "migration-threshold=2"),
               [node(1, UP, "fail-count-a=1 fail-count-a#monitor_10000=1", a=STARTED), node(2, a=ABSENT)])
    assert not Decision(text).does("a_stop_0")
    assert Decision(text.replace("3.16.1", "3.0.9", 1)).does("a_start_0 n2")


@test
def an_expired_failure_of_a_stop_blocks_nothing():
    failed = op("stop", 3, 4) + op("stop", 3, 4, id="last_failure_0")
    for timeout, blocked in (("60", False), ("6000", True)):
        d = Decision(cib(primitive("a", "failure-timeout=" + timeout), [node(1, a=failed)]))
        assert ("(blocked)" in d.status) == blocked != d.does("a_start_0"), timeout


def failed_while_promoted(rc, more=""):
    clone = parent("clone", "c", "promotable=true",
                   primitive("a", "failure-timeout=60", 'name="monitor" interval="10"'))
    failed = STARTED + more + op("monitor", 3, rc, id="last_failure_0", interval=10000)
    return Decision(cib(clone, [node(1, UP, "master-a=5", a=failed),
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
    d = Decision(cib(primitive("a"), [node(1, a=op("start", 2, 190))]))
    assert "Started n1" in d.status and not d.actions


@test
def a_pending_operation_that_has_failed_since_is_ignored():
    for age, shown in ((1100, False), (1000, False), (900, True)):
        history = (STARTED + op("monitor", 3, 1, id="last_failure_0", interval=10000)
                   + op("monitor", -1, 193, id="monitor_10000", interval=10000, status=-1, age=age))
        d = Decision(cib(primitive("a", op='name="monitor" interval="10"'), [node(1, a=history)]))
        assert ("Monitoring" in d.status) == shown, age


def arrival_missing(stop_transition, names='migrate_source="n1" migrate_target="n2"'):
    left = op("migrate_to", 5, id="migrate_to_0", more=names, age=500, transition=2)
    left += op("stop", 6, transition=stop_transition, age=500)
    return Decision(cib(primitive("a", "allow-migrate=true"), [node(1, a=left), node(2, a=ABSENT)],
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
    assert arrival_missing(3, 'migrate_source="N1" migrate_target="N2"').does("a_stop_0 n2")


@test
def on_fail_is_found_by_task_and_interval():
    history = STARTED + op("monitor", 3, 1, id="last_failure_0", interval=10000, key="last_0")
    d = Decision(cib(primitive("a", op='name="monitor" interval="10" on-fail="block"'), [node(1, a=history)]))
    assert "(blocked)" in d.status


@test
def an_entry_without_operation_is_ignored_as_an_error():
    d = Decision(cib(primitive("a"), [node(1, a=STARTED.replace('operation="start"', ""))]), "-V")
    assert "of a on n1 without operation" in d.said and d.does("a_monitor_0 n1")


# ---- probes ----

@test
def a_probe_that_cannot_run_holds_back_new_instances_only():
    for inside in primitive("a"), parent("group", "g", "", primitive("a")):
        d = Decision(cib(FENCE + parent("clone", "c", "", inside),
                         [node(1, a=STARTED), node(2, a=ABSENT), node(3, PENDING)]))
        assert not d.does(r"^a(:\d)?_(stop|start)_0"), d.actions


@test
def an_exclusive_clone_is_not_probed_where_it_has_no_entry():
    only = '<rsc_location id="l" rsc="c" node="n1" score="1" resource-discovery="exclusive"/>'
    d = Decision(cib(parent("clone", "c", "", primitive("a")), [node(1), node(2)], only,
                     "symmetric-cluster=false"))
    assert d.does("_monitor_0 n1") and not d.does("_monitor_0 n2")


# ---- orderings ----

@test
def what_follows_a_group_with_notify_waits_for_its_members():
    d = Decision(cib(parent("group", "g", "notify=true", primitive("a")) + primitive("b"), [node(1)],
                     '<rsc_order id="o" first="g" then="b"/>'))
    assert d.orders("a_start_0 n1", "b_start_0 n1")


@test
def a_new_member_does_not_start_under_one_that_cannot_be_stopped():
    group = parent("group", "g", "", primitive("a"), primitive("b"), primitive("c", "is-managed=false"))
    assert not Decision(cib(group, [node(1, a=STARTED, b=ABSENT, c=STARTED)])).does("b_start_0")


@test
def a_stop_after_the_start_of_a_set_needs_that_start():
    sets = ('<rsc_order id="o"><resource_set id="s1" action="start"><resource_ref id="a"/></resource_set>'
            '<resource_set id="s2" action="stop"><resource_ref id="b"/></resource_set></rsc_order>')
    d = Decision(cib(primitive("a") + primitive("b", "target-role=Stopped"), [node(1, a=ABSENT, b=STARTED)],
                     ban("a", "n1") + sets))
    assert not d.does("b_stop_0")


@test
def an_asymmetric_order_holds_back_a_required_stop_of_what_is_stopped():
    """A migration has left that stop to be done on its source."""
    names = 'migrate_source="n1" migrate_target="n2"'
    nodes = [node(1, a=ABSENT, b=op("migrate_to", 5, id="migrate_to_0", more=names)),
             node(2, a=ABSENT, b=op("migrate_from", 5, id="migrate_from_0", more=names) + op("stop", 6))]
    order = '<rsc_order id="o" first="a" then="b" then-action="stop" symmetrical="false"/>'
    for constraints, stopped in (("", True), (order, False)):
        d = Decision(cib(primitive("a") + primitive("b", "target-role=Stopped"), nodes,
                         ban("a", "n1") + ban("a", "n2") + constraints))
        assert d.does("b_stop_0 n1") == stopped, constraints


@test
def interleaved_bundles_wait_for_what_runs_inside():
    d = Decision(cib(bundle("a", 2) + bundle("b", 2), [node(1), node(2)],
                     '<rsc_order id="o" first="a" then="b"/>'))
    assert ("a-in:0_start_0 a-0", "b-podman-0_start_0 n1") in d.links


@test
def an_ordered_clone_keeps_its_order_across_an_idle_instance():
    """The instances on n1 and n3 restart only because what they are ordered after does."""
    for count in 3, 70:
        for inside in primitive("a"), parent("group", "g", "", primitive("a")):
            first = parent("clone", "f", "interleave=true", primitive("x"))
            then = parent("clone", "c", "interleave=true ordered=true", inside)
            nodes = [node(i, a=STARTED, x=op("start", 2, int(i in (1, 3)))) for i in range(1, count + 1)]
            d = Decision(cib(first + then, nodes, '<rsc_order id="o" first="f" then="c"/>',
                             "start-failure-is-fatal=false"))
            assert not d.does("a_stop_0 n2$")
            assert d.orders("a_stop_0 n3", "a_stop_0 n1"), (count, inside)
            assert d.orders("a_start_0 n1", "a_start_0 n3"), (count, inside)


@test
def the_links_of_a_large_ordered_clone_grow_with_its_size():
    meta = "ordered=true globally-unique=true clone-max=300 clone-node-max=300"
    clone = parent("clone", "c", meta, primitive("a"))
    d = Decision(cib(clone, [node(1)], options="enable-startup-probes=false"))
    assert len(d.links) < 4 * 300 and d.orders("a:0_start_0 n1", "a:299_start_0 n1")


@test
def the_reason_names_what_cannot_migrate():
    d = Decision(cib(primitive("a") + primitive("b", "allow-migrate=true"),
                     [node(1, UP, "standby=on", a=STARTED, b=STARTED), node(2, a=ABSENT, b=ABSENT)],
                     '<rsc_order id="o" first="a" then="b"/>'))
    assert "due to unmigrateable a stop" in d.said


# ---- status and tools ----

@test
def a_group_in_maintenance_on_an_offline_node_is_shown():
    d = Decision(cib(FENCE + parent("group", "g", "maintenance=true", primitive("a")),
                     [node(1, a=ABSENT), node(2, DOWN, a=STARTED)]))
    assert "Resource Group: g (maintenance)" in d.status


@test
def maintenance_is_told_from_unmanaged():
    resources = (primitive("a") + primitive("b", "is-managed=false")
                 + parent("clone", "c", "maintenance=true", primitive("d")) + bundle("e", 1))
    nodes = [node(1, UP, "maintenance=true", a=STARTED), node(2, b=STARTED, d=STARTED)]
    status = Decision(cib(resources, nodes)).status
    for line in "Started n1 (maintenance)", "Started n2 (unmanaged)", "Clone Set: c [d] (maintenance)":
        assert line in status, line
    assert "e [i] (maintenance)" in Decision(cib(resources, nodes, options="maintenance-mode=true")).status


@test
def a_bundle_with_one_replica_is_banned_from_its_host():
    running = node(1, **{"e-podman-0": STARTED, "e-0": STARTED})
    inside = re.sub('"n?3"', '"e-0"', node(3, 'remote_node="true"', **{"e-in": STARTED}))
    text = cib(bundle("e", 1), [running, node(2)]).replace("</status>", inside + "</status>")
    with tempfile.NamedTemporaryFile("w+") as f:
        f.write(text)
        f.flush()
        subprocess.run([os.path.join(BUILD, "crm_resource"), "--ban", "-r", "e"], capture_output=True,
                       env=dict(os.environ, CIB_file=f.name))
        with open(f.name) as changed:
            assert 'id="cli-ban-e-on-n1"' in changed.read()


@test
def injected_failures_count_as_the_controller_counts():
    for task, options, count in (("stop_0", "", "INFINITY"), ("start_0", "", "INFINITY"),
                                 ("start_0", "start-failure-is-fatal=false", "value++"),
                                 ("monitor_10000", "", "value++")):
        text = cib(primitive("a"), [node(1, a=ABSENT)], options=options)
        for how in ("-i", "-F") if task == "start_0" else ("-i",):
            said = Decision(text, how, "a_%s@n1=1" % task).said
            assert "fail-count-a#%s=%s " % (task, count) in said, (task, how)


@test
def a_digest_matches_in_either_spelling():
    resource = primitive("a").replace("</", pairs("a", "state=it's", "instance_attributes") + "</")
    for spelled, restarts in (("it&apos;s", False), ("it's", False), ("its", True)):
        digest = hashlib.md5((' <parameters state="%s"/>\n' % spelled).encode()).hexdigest()
        for more in ("", 'op-force-restart=" state " op-restart-digest="%s"' % digest):
            started = re.sub(r'op-digest="\w+"', 'op-digest="%s"' % digest, op("start", 2, more=more))
            assert Decision(cib(resource, [node(1, a=started)])).does("^a_") == restarts, (spelled, more)


def main():
    failures = 0
    for number, function in enumerate(TESTS, 1):
        try:
            function()
            print("ok %d - %s" % (number, function.__name__))
        except AssertionError as error:
            failures += 1
            print("not ok %d - %s\n# %s" % (number, function.__name__, str(error).replace("\n", "\n# ")))
    print("1..%d" % len(TESTS))
    return failures > 0


sys.exit(main())
