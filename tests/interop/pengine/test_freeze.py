#!/usr/bin/env python3
"""no-quorum-policy=freeze: the schedulers of Quorate and of Pacemaker 2.1.5 on the same input. They differ
only while a node is absent that has not left in order. [freeze] (TAP)"""
import os
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import tap, tree, upstream
from lib.cibs import DOWN, LOST, REMOTE, UP, ban, location, node_state, primitive, ran
from lib.sched.small import cluster, dummy, failed, started

NODES = ["a", "b", "c", "d"]
LATE = {"never_quorate": "true"}            # the DC marks each node that has not had quorum with it
CONNECTED = {"remote_node": "true", "in_ccm": "true", **LATE}
NEVER_SEEN = {"in_ccm": "false", "crmd": "offline", "join": "down"}
ABSENT = ran("web", "monitor", rc=7, expected=7)
RUNS = started("web", 1)


def frozen(last, wanted, on_a=ABSENT, on_b=ABSENT, on_far=ABSENT):
    """a has the connection to far, b has joined without quorum, c has left in order, and d is as given."""
    return cluster(NODES, dummy("web") + primitive("far", REMOTE),
                   location("web", wanted, "INFINITY") + ban("far", "b"),
                   running={"a": on_a + started("far", 1, REMOTE), "b": on_b},
                   states={"b": {**UP, **LATE}, "c": DOWN, "d": last},
                   status=node_state("far", "far", on_far, state=CONNECTED),
                   options={"no-quorum-policy": "freeze"}, have_quorum=0)


def steps(program, text):
    """The stops and starts of web"""
    with tempfile.TemporaryDirectory() as folder:
        graph = os.path.join(folder, "graph.xml")
        subprocess.run([*program, "-p", "-R", "--save-graph", graph], input=text, text=True, check=True,
                       stdout=subprocess.PIPE, env=dict(os.environ, CIB_shadow_dir=folder))
        actions = ET.parse(graph).findall("synapse/action_set/rsc_op")
    return {"%s %s" % (action.get("operation"), action.get("on_node")) for action in actions
            if action.get("operation_key") in ("web_stop_0", "web_start_0")}


# what happens, the state, upstream's steps, and Quorate's while it holds back
CASES = (
    ("a move from a remote node", {"wanted": "a", "on_far": RUNS}, {"stop far", "start a"}, set()),
    ("a move to a remote node", {"wanted": "far", "on_a": RUNS}, {"stop a", "start far"}, set()),
    ("a move to a node that has joined since", {"wanted": "b", "on_a": RUNS}, {"stop a", "start b"}, set()),
    ("a start after a failed probe", {"wanted": "a", "on_a": failed("web", "monitor", 1)},
     {"stop a", "start a"}, {"stop a"}),
)


def main():
    programs = upstream.command("crm_simulate"), [tree.named("crm_simulate")]
    for what, state, usual, cautious in CASES:
        for others, last, ours in (("all absent nodes have left in order", DOWN, usual),
                                   ("a node is lost", LOST, cautious),
                                   ("a node was never seen", NEVER_SEEN, cautious)):
            tap.equal("%s, when %s" % (what, others),
                      [steps(program, frozen(last, **state)) for program in programs], [usual, ours])
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
