#!/usr/bin/env python3
"""The scheduler's attempts to connect to a remote node that has left (doc/design/remote-connections.md).
TAP."""
import sys
import tempfile
import time
import xml.etree.ElementTree as ET

from lib import tap
from lib.cibs import REMOTE, ban, colocation, location, node_state, order, pairs, primitive, ran
from lib.sched.small import THREE, cluster, dummy, meta, run, started, why
from lib.tap import equal

LEFT = 1800000000                       # a multiple of each interval that is used here
WEB_ON_FAR = location("web", "far", "INFINITY") + ban("web", "b") + ban("web", "c")
PENDING = {"call": -1, "rc": 193, "status": -1}


def probed(when, call=5, rc=7, status=0):
    """The history of the connection on one host"""
    return ran("far", "monitor", REMOTE, call=call, rc=rc, expected=7, status=status, last_rc_change=when)


def away(constraints="", inner="", histories=None, in_use="false", shutdown=LEFT, **more):
    """far has left, and web runs on a meanwhile."""
    histories = histories or {"a": probed(LEFT + 2), "b": probed(LEFT), "c": probed(LEFT + 1)}
    running = {node: histories.get(node, "") + (started("web", 1) if node == "a" else "") for node in THREE}
    resources = dummy("web") + meta("vpn", "target-role", "Stopped") + primitive("far", REMOTE, inner=inner)
    far = node_state("far", "far", "", {"shutdown": shutdown},
                     {"remote_node": "true", "in_ccm": "false", "in_use": in_use})
    return cluster(THREE, resources, WEB_ON_FAR + constraints, running=running, status=far, **more)


def graph(text, seconds):
    """That many seconds after the node has left"""
    now = time.strftime("%Y-%m-%d %H:%M:%SZ", time.gmtime(LEFT + seconds))
    with tempfile.NamedTemporaryFile("r") as saved:
        run(text, "crm_simulate", "-R", "-t", now, "--save-graph", saved.name)
        return ET.parse(saved.name).getroot()


def attempts(text, seconds=30):
    """The hosts that try to connect, each after the one before"""
    after = {}
    for synapse in graph(text, seconds):
        if synapse.find("action_set/rsc_op/attributes[@CRM_meta_connect='true']") is not None:
            first = synapse.find("inputs/trigger/rsc_op")
            after[first.get("on_node") if first is not None else None] = synapse[0][0].get("on_node")
    hosts = [None]
    while hosts[-1] in after:
        hosts.append(after.pop(hosts[-1]))
    return hosts[1:] + ["unordered"] * len(after)


def when():
    equal("each host tries in turn, first the one that has waited longest", attempts(away()), ["b", "c", "a"])
    equal("not before 30 s have passed", attempts(away(), 29), [])
    equal("the scheduler asks to run then", graph(away(), 5).get("recheck-by"), str(LEFT + 30))
    equal("and after each round", graph(away(), 30).get("recheck-by"), str(LEFT + 60))
    hourly = away(inner=pairs("instance_attributes", "p", {"reconnect_interval": "1h"}))
    equal("reconnect_interval replaces that time", [attempts(hourly, 3599), attempts(hourly, 3600)],
          [[], ["b", "c", "a"]])
    equal("a forgotten history starts a round at once",
          attempts(away(histories={"a": probed(LEFT), "b": probed(LEFT + 1)}), 5), ["c", "a", "b"])
    pending = {"a": probed(LEFT + 4, **PENDING), "b": probed(LEFT)}
    equal("an attempt that is pending ends before another begins", attempts(away(histories=pending), 5),
          ["a", "c", "b"])
    ahead = {"a": probed(LEFT + 86400), "b": probed(LEFT), "c": probed(LEFT + 1)}
    equal("a clock that is ahead does not put it off", sorted(attempts(away(histories=ahead))), THREE)
    equal("a cluster without fencing tries too", attempts(away(options={"stonith-enabled": "false"})),
          ["b", "c", "a"])


def where():
    equal("not from a banned host", attempts(away(ban("far", "c"))), ["b", "a"])
    standby = {"b": pairs("instance_attributes", "s", {"standby": "on"})}
    equal("nor from one in standby", attempts(away(node_inner=standby)), ["c", "a"])
    equal("a colocation counts", attempts(away(colocation("far", "web"))), ["a"])


def whether():
    for what, text in (
            ("is disabled", away(inner=pairs("meta_attributes", "m", {"target-role": "Stopped"}))),
            ("is unmanaged", away(inner=pairs("meta_attributes", "m", {"is-managed": "false"}))),
            ("follows a stopped resource", away(order("vpn", "far"))),
            ("lacks its ticket", away("<rsc_ticket id='t' rsc='far' ticket='site'/>")),
            ("may not run (stop-all-resources)", away(options={"stop-all-resources": "true"})),
            ("has no quorum", away(have_quorum=0)),
            ("was stopped by upstream", away(in_use=None)),
            ("was not shut down", away(shutdown=0))):
        equal("no attempt if the connection " + what, attempts(text), [])


def nothing_else():
    actions = [action for synapse in graph(away(), 30) for action in synapse[0]]
    equal("nothing is planned on the node, moved or fenced before it is connected",
          [action.get("operation_key") or action.get("operation") for action in actions
           if action.get("on_node") == "far" or "web_st" in action.get("operation_key", "")], [])
    broken = probed(LEFT, rc=1, status=8)
    equal("an attempt that ends with its host's executor does not have the node fenced",
          graph(away(histories={"b": broken}), 30).findall(".//crm_event[@operation='stonith']"), [])
    why("the diagnosis says how it returns", away(), "far",
        "far is down: far was shut down, and the cluster tries to connect to it every 30 s.",
        "To try now: crm_resource --refresh -r far")


if __name__ == "__main__":
    for part in when, where, whether, nothing_else:
        part()
    sys.exit(tap.finish())
