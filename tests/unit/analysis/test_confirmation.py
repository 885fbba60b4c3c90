#!/usr/bin/env python3
"""Commands that can start a second copy: quorate confirm-off is offered only for a node that may be off,
and a cleanup names what it would make the cluster forget. TAP."""
import sys
import tempfile

from lib import tap
from lib.cibs import changed, clone, pairs
from lib.sched.small import THREE, TWO, cluster, dummy, failed, lost, run, started
from lib.tap import equal
from diagnosed import diagnose

FAILING = "<live failed-fencings='2'/>"
RUNNING = cluster(THREE, dummy("web"), running={"a": started("web", 1)})
STOP_FAILED = cluster(THREE, dummy("web"), running={"a": failed("web", "stop", 1)})
CLAIM = "<claims dc='1'><claim id='c' rsc='web' node='a' transition='5'/></claims>"


def findings(text, live="<live/>"):
    with tempfile.NamedTemporaryFile("w") as f:
        f.write(text)
        f.flush()
        return diagnose(f.name, live)


def judged(what, text, live, words, verdict):
    """Of the node a: a finding has the words, and the command is offered only with the verdict "possible"."""
    report = findings(text, live)
    said = " ".join(f.get("text") for f in report)
    is_offered = any("confirm-off" in r.get("command") for r in report.iter("remedy"))
    equal(what, (words if words in said else said, report.find("finding[@id='a']").get("confirmation"),
                 is_offered), (words, verdict, verdict == "possible"))


def without_device(text):
    return changed(text, 'value="a b c"', 'value="b c"')


def without_pacemaker(text):
    return changed(text, 'uname="a" in_ccm="true" crmd="online"', 'uname="a" in_ccm="true" crmd="offline"')


def members():
    alive = "a is still a member, so it is alive: repair the fencing, or cut the power and ask again"
    judged("a member whose fencing fails is alive", STOP_FAILED, FAILING, alive, "member")
    judged("so is one that no device can fence", without_device(STOP_FAILED), "<live/>", alive, "member")
    judged("and one that has only corosync left", without_pacemaker(RUNNING), FAILING, alive, "member")
    left = cluster(THREE, dummy("web"), status=CLAIM, transient={"a": {"shutdown": "1"}},
                   node_inner={"a": pairs("instance_attributes", "m", {"maintenance": "true"})})
    judged("and one with a claim, whose Pacemaker was shut down", without_pacemaker(left), "<live/>",
           "so it is alive: start Pacemaker there", None)
    both = cluster(TWO, clone("webs", dummy("web")), running=dict.fromkeys(TWO, failed("web", "stop", 1)))
    judged("unclean members can still fence each other", both, "<live/>", "to be fenced", "member")


def lost_nodes():
    text = lost(RUNNING, "a")
    judged("a lost node whose fencing has failed may be confirmed", text, FAILING, "has failed 2 times",
           "possible")
    judged("not during the next attempt", text, "<live failed-fencings='2' pending='true'/>",
           "is being fenced again, after failing 2 times through Fencing: repair the device, or make sure "
           "that the node is off and ask again when the attempts have ended", "pending")
    judged("nor during one that the configuration does not explain", without_device(text),
           "<live pending='true'/>", "a, which is being fenced.", "pending")
    judged("nor if the fencer does not answer", without_device(text), "<live silent-fencer='true'/>",
           "cannot be fenced", "unknown")
    claimed = lost(cluster(THREE, dummy("web"), status=CLAIM, have_quorum=0,
                           options={"no-quorum-policy": "ignore"}), "a")
    judged("nor without quorum", claimed, FAILING, "has a claim", "no-quorum")
    said = run(without_device(RUNNING), "crm_simulate", "--node-fail", "a", "--explain", "web")
    equal("nor for a node that only a simulation has lost",
          ("cannot be fenced" in said, "confirm-off" in said), (True, False))


def cleanups():
    text = cluster(TWO, dummy("web"), options={"stonith-enabled": "false"},
                   running={"a": failed("web", "start", 1), "b": failed("web", "stop", 1)})
    equal("a cleanup for another failure does not hide a failed stop",
          {r.get("when") for r in findings(text).iter("remedy") if "cleanup" in r.get("command")},
          {"When that is fixed, and what has failed to stop is stopped for certain"})


for part in members, lost_nodes, cleanups:
    part()
sys.exit(tap.finish())
