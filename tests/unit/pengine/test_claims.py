#!/usr/bin/env python3
"""What the scheduler makes of [claims] (doc/design/claims.md), and how the tools show one that blocks.
TAP."""
import re, sys, tempfile
import xml.etree.ElementTree as ET

from lib import tap
from lib.cibs import (REMOTE, changed, clone, entry, group, history, location, node_state, pairs, primitive,
                      ran)
from lib.sched.small import DB, THREE, cluster, dummy, lost, meta, run, started, why
from lib.tap import equal

OWN_DC = "00000000-0000-8000-8000-000000000000"
CLOSED = ran("far", "stop", REMOTE)


def probe(rsc, transition=3):
    """A probe of that transition has not found it."""
    return entry(rsc, "monitor", rc=7, expected=7, transition=transition, dc=OWN_DC)


def absent(rsc, transition=3):
    return history(rsc, probe(rsc, transition))


def claim(text, rsc, node, more="", dc="1"):
    return text.replace("</status>", "<claims dc='%s'><claim id='c' rsc='%s' node='%s' transition='5' %s/>"
                        "</claims></status>" % (dc, rsc, node, more))


def left(text, node):
    """In good order"""
    return changed(text, 'uname="%s" in_ccm="true" crmd="online" join="member" expected="member"' % node,
                   'uname="%s" in_ccm="false" crmd="offline" join="down" expected="down"' % node)


def steps(text, rsc, *more):
    """What is done about the resource, and who is fenced, in order"""
    said = run(text, "crm_simulate", "-S", *more)
    found = re.findall(r"Resource action: %s\S* +(\w+) on (\w+)|(Fencing) (\w+)" % rsc, said)
    return [" ".join(filter(None, words)) for words in found]


def web(on_c=3, **more):
    return cluster(THREE, dummy("web"), location("web", "a", 9),
                   running={"a": absent("web"), "b": absent("web"), "c": absent("web", on_c)}, **more)


def the_rule():
    equal("without a claim the history is believed", steps(web(), "web"), ["start a"])
    equal("a claimed node is probed first", steps(claim(web(), "web", "c"), "web"), ["monitor c", "start a"])
    equal("a probe of the claim's own transition does not count", steps(claim(web(5), "web", "c"), "web"),
          ["monitor c", "start a"])
    equal("a later one does", steps(claim(web(6), "web", "c"), "web"), ["start a"])
    equal("not before a migration has ended", sorted(steps(claim(web(6), "web", "c", "from='b'"), "web")[:2]),
          ["monitor b", "monitor c"])
    equal("a node that cannot be probed is fenced", steps(left(claim(web(), "web", "c"), "c"), "web"),
          ["Fencing c", "start a"])
    unfenced = web(options={"stonith-enabled": "false"})
    equal("not without fencing", steps(left(claim(unfenced, "web", "c"), "c"), "web"), ["start a"])
    for what, more, dc in ("released", "released='true'", "1"), ("of an earlier DC", "", "2"):
        equal("a claim that is %s does not count" % what,
              steps(left(claim(web(), "web", "c", more, dc), "c"), "web"), ["start a"])
    equal("nor do those for what is not configured",
          [steps(claim(web(), rsc, node), "web") for rsc, node in (("gone", "c"), ("web", "d"))],
          [["start a"]] * 2)


def a_later_history():
    """An unmanaged service was stopped by hand on c. Its monitor has failed, so it counts as stopped."""
    def stopped_by_hand(transition, expected=0, managed="false"):
        failure = entry("web", "monitor", 6, 7, expected=expected, transition=transition, dc=OWN_DC,
                        interval=10000, id="web_last_failure_0")
        on_c = history("web", entry("web", "monitor", 5, 7, expected=7, transition=3, dc=OWN_DC) + failure)
        return claim(cluster(THREE, meta("web", "is-managed", managed), location("web", "a", 9),
                             running={"a": absent("web"), "b": absent("web"), "c": on_c}), "web", "c")

    def is_probed(text):
        return "monitor c" in steps(text, "web")

    def leaving(text):
        return changed(text, 'uname="c" in_ccm="true" crmd="online" join="member" expected="member">',
                       'uname="c" in_ccm="true" crmd="online" join="member" expected="member">'
                       '<transient_attributes id="c">%s</transient_attributes>'
                       % pairs("instance_attributes", "status-c", {"shutdown": "1"}))

    equal("the monitor of the claim's own transition, or of a later one, answers it",
          [is_probed(leaving(stopped_by_hand(transition))) for transition in (4, 5, 6)], [True, False, False])
    equal("not one of its own transition that watches the stopped role",
          [is_probed(stopped_by_hand(transition, 7, "true")) for transition in (5, 6)], [True, False])
    equal("no probe ends the monitor of an unmanaged resource", is_probed(stopped_by_hand(4)), False)


def without_quorum():
    """The failure of migrate_from on a remote node has expired, so its history says "not running" again."""
    def migration(task, rc):
        return entry("web", task, 8, rc, transition=5, dc=OWN_DC, id="web_%s_0" % task, op_digest=None,
                     last_rc_change=1700000009, migrate_source="a", migrate_target="far")

    far = node_state("far", "far", history("web", probe("web") + migration("migrate_from", 1)),
                     state={"remote_node": "true", "in_ccm": "false", "never_quorate": "true"})
    text = cluster(THREE, meta("web", "failure-timeout", "60s") + primitive("far", REMOTE),
                   running={"a": history("web", entry("web", "start") + migration("migrate_to", 0)) + CLOSED},
                   options={"no-quorum-policy": "freeze"}, have_quorum=0, status=far)
    text = lost(lost(text, "b"), "c")
    equal("a frozen partition does not recover what may have migrated out of its reach",
          [steps(text, "web"), steps(claim(text, "web", "far"), "web")], [["stop a", "start a"], ["stop a"]])


def a_closed_connection():
    """The connection was stopped while the node's history showed nothing, and cannot be made again."""
    text = cluster(THREE, dummy("web") + primitive("far", REMOTE, meta={"target-role": "Stopped"}),
                   running={"a": CLOSED + absent("web"), "b": absent("web"), "c": absent("web")},
                   status="<node_state id='far' uname='far' remote_node='true' in_ccm='false' "
                   "in_use='false'/>")
    equal("a claim on a remote node that counts as empty has it fenced first",
          [steps(text, "web"), steps(claim(text, "web", "far"), "web")],
          [["start b"], ["Fencing far", "start b"]])


def an_abandoned_remote_node():
    """No host can connect to a node that was in use."""
    def outcome(is_claimed):
        text = cluster(THREE, dummy("web") + primitive("far", REMOTE), "",
                       {n: {"fail-count-far#start_0": "INFINITY"} for n in THREE},
                       running={n: CLOSED + absent("web") for n in THREE},
                       status="<node_state id='far' uname='far' remote_node='true' in_ccm='false' "
                       "in_use='true'/>")
        text = claim(text, "web", "far") if is_claimed else text
        return "Fencing far" in steps(text, "web"), "far: UNCLEAN" in run(text, "crm_mon", "-1")
    equal("crm_mon calls a remote node unclean if starts wait for its fencing",
          [outcome(True), outcome(False)], [(True, True), (False, False)])


def promotion():
    text = cluster(THREE, DB, "", {"a": {"master-db": "10"}}, running={n: started("db", 1) for n in THREE})
    equal("an instance that may be promoted is probed before another is",
          steps(claim(text, "db", "c", "role='Promoted'"), "db"), ["monitor c", "promote a"])
    equal("one that is only claimed as active is not", steps(claim(text, "db", "c"), "db"), ["promote a"])


def misnamed(text):
    """The names that the graph gives the claims; None for one that names nothing"""
    with tempfile.NamedTemporaryFile("r") as graph:
        run(text, "crm_simulate", "-R", "--save-graph", graph.name)
        return [c.get("name") for c in ET.parse(graph.name).iter("misnamed_claim")]


def what_a_claim_names():
    def webs(unique):
        return clone("webs", dummy("web"), globally_unique=unique)

    def claimed(resources, name, on_c=""):
        return claim(cluster(THREE, resources, running={"c": on_c}), name, "c")

    for what, resources, name, on_c, names in (
            ("a primitive", dummy("web"), "web", "", []),
            ("an instance of a unique clone", webs("true"), "web:1", "", []),
            ("an anonymous clone", webs("false"), "web", started("web", 1), []),
            ("an orphan", "", "web", started("web", 1), []),
            ("a forgotten orphan", "", "web", "", [None]),
            ("one whose name begins like another", dummy("web"), "web-old", "", [None]),
            ("what is now a group", group("web", dummy("ip")), "web", "", [None]),
            ("an instance beyond clone-max", webs("true"), "web:7", "", [None]),
            ("an instance that is no longer cloned", dummy("web"), "web:1", "", [None]),
            ("a clone that has become unique", webs("true"), "web", "", [None]),
            ("a clone that has become anonymous", webs("false"), "web:1", started("web:1", 1), []),
            ("the same after a refresh", webs("false"), "web:1", "", ["web"]),
            ("the same after the probe", webs("false"), "web:1", started("web", 1), ["web"]),
            ("an executor that keeps the number", webs("false"), "web", absent("web:1"), ["web:1"])):
        equal("the name of a claim for " + what, misnamed(claimed(resources, name, on_c)), names)
    for transition, fenced in (5, True), (6, False):
        text = left(claimed(webs("false"), "web:1", absent("web", transition)), "c")
        equal("only a later answer under the new name spares a node that has left",
              "Fencing c" in steps(text, "web"), fenced)


def simulated_events():
    text = left(claim(web(), "web", "c"), "c")
    equal("a node that is said to be down is not fenced", steps(text, "web", "--node-down", "c"), ["start a"])
    for before in text, claim(web(), "web", "c"):
        with tempfile.NamedTemporaryFile("r") as after:
            steps(before, "web", "--save-output", after.name)
            equal("nothing is left to do after the transition", steps(after.read(), "web"), [])


def what_nobody_watches():
    def verdict(text):
        return run(text, "crm_resource", "--why", "-r", "web").partition("\nweb ")[2].partition(":")[0]

    maintained = {"c": pairs("instance_attributes", "m", {"maintenance": "true"})}
    text = left(cluster(THREE, dummy("web"), running={"c": started("web", 1)}, node_inner=maintained), "c")
    equal("a resource that a node in maintenance has taken along is not called stopped", verdict(text),
          "may still be active on c, and is not managed")
    disabled = meta("web", "target-role", "Stopped")
    text = left(cluster(THREE, disabled, running={"c": started("web", 1)}, node_inner=maintained), "c")
    equal("also when it has been disabled since", verdict(text),
          "is disabled, but is not managed and may still be active on c")
    text = web(options={"maintenance-mode": "true"})
    equal("nor is an unmanaged one with a claim", verdict(left(claim(text, "web", "c"), "c")),
          "may still be active on c, and is not managed")
    equal("without a claim it is", verdict(text), "is not running, and is not managed")


def a_claim_that_blocks():
    maintained = web(node_inner={"c": pairs("instance_attributes", "m", {"maintenance": "true"})})
    text = left(claim(maintained, "web", "c"), "c")
    equal("a node in maintenance is not fenced, and nothing starts", steps(text, "web"), [])
    why("the diagnosis names it", text, "web",
        "web is down: it has a claim, so it may still be active on c. c is offline.",
        "Only if it is switched off for certain: quorate confirm-off c")
    equal("so does crm_mon", [line for line in run(text, "crm_mon", "-1").splitlines() if "WARNING" in line],
          ["WARNING: web may still be active on c, which has to return or be fenced first (see "
           "crm_resource --why)"])
    equal("which says nothing of one that a probe will settle",
          "WARNING" in run(claim(web(), "web", "c"), "crm_mon", "-1"), False)


def an_agent_that_cannot_be_executed():
    def broken(rc):
        """Its probe on c, later than the claim, with the mark that release 0.5 gave it"""
        failed = entry("web", "monitor", rc=rc, expected=7, transition=6, dc=OWN_DC,
                       transition_magic="0:%d;key" % rc, not_executed="0:%d;key" % rc)
        return cluster(THREE, dummy("web"), location("web", "c", 9) + location("web", "a", 5),
                       running={"a": absent("web"), "b": absent("web"), "c": history("web", failed)})

    equal("a probe that fails with a wrong mode is followed by a stop, with or without a claim",
          [steps(text, "web") for text in (broken(4), claim(broken(4), "web", "c"))],
          [["stop c", "start a"]] * 2)
    for rc in 2, 5:
        held = claim(broken(rc), "web", "c")
        equal("one that ends with %d counts as stopped, although there is a claim" % rc,
              steps(held, "web"), ["start a"])
        equal("and its node may leave", steps(left(held, "c"), "web"), ["start a"])


if __name__ == "__main__":
    for part in (the_rule, a_later_history, without_quorum, a_closed_connection, promotion,
                 what_a_claim_names, simulated_events, what_nobody_watches, a_claim_that_blocks,
                 an_agent_that_cannot_be_executed, an_abandoned_remote_node):
        part()
    sys.exit(tap.finish())
