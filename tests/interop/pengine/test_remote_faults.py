#!/usr/bin/env python3
"""Known faults of remote nodes, guest nodes and bundles, in the schedulers of Quorate, Pacemaker 2.1.5 and
3.0.0 (TAP). tests/unit/pengine/decisions/README.md explains the facts.

A result of FAULTS fails when its fault is gone. Only upstream has those of UPSTREAMS."""
import pathlib
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import cibs, tap, tree, upstream
from lib.sched.transition import Action, stuck

SCHEDULERS = {"Quorate": [tree.program("tools/crm_simulate")], "2.1.5": upstream.command("crm_simulate"),
              "3.0.0": upstream.command("crm_simulate", "trixie")}
BANNED = "fail-count-%s#start_0=INFINITY"


def state(facts):
    program = tree.program("tests/unit/pengine/decisions/test_decisions")
    return subprocess.check_output([program, "--cib", facts], text=True)


def simulate(scheduler, cib, *options):
    """The file that the last option saves."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([*scheduler, "-p", *options, folder + "/saved"], input=cib, text=True, check=True,
                       env=tree.environment(CIB_shadow_dir=folder), capture_output=True)
        return pathlib.Path(folder, "saved").read_text("utf-8")


class Plan:
    def __init__(self, scheduler, cib):
        self.graph = ET.fromstring(simulate(scheduler, cib, "-R", "-G"))
        self.actions = [Action(synapse) for synapse in self.graph.iter("synapse")]
        self.stuck = set(map(str, stuck(self.actions)))
        self.runs = set(map(str, self.actions)) - self.stuck

    def after(self, first):
        return set(map(str, stuck([a for a in self.actions if str(a) != first]))) - self.stuck


def disabled_at_start(scheduler):
    return all("stonith far" in Plan(scheduler, state(facts)).runs for facts in
               ("primitive far target-role=Stopped", "primitive far; option stop-all-resources=true"))


def tried_without_pause(scheduler):
    """The failure on a has expired while b was trying."""
    plan = Plan(scheduler, state(
        "primitive far; param far reconnect_interval=5s; node far node_fenced=9000; primitive r; prefer r a; "
        "far@a start=1 last-rc-change=9900, stop; far@b start=1 last-rc-change=9999; "
        "attr b last-failure-far#start_0=9999 " + BANNED % "far"))
    return "start r a" in plan.after("start far a") | plan.after("start far b")


def never_tried_again(scheduler):
    plan = Plan(scheduler, state(
        "primitive far; param far reconnect_interval=60s; node far node_fenced=9990; far@b migrate_to to=a; "
        "far@a migrate_from=1 from=b last-rc-change=9990; far@a@b stop"))
    return not {"start far a", "start far b"} & plan.runs and plan.graph.get("recheck-by") is None


def from_template(scheduler):
    resources = (cibs.element("template", id="kind", **cibs.agent_attributes(cibs.REMOTE)) +
                 cibs.element("primitive", id="far", template="kind") + cibs.primitive("r"))
    cib = cibs.cib(["a"], resources, cibs.location("r", "far", 100), {"stonith-enabled": "false"})
    listed = cibs.changed(cib, "</nodes>", '<node id="far" uname="far" type="remote"/></nodes>')
    return "start r a" in Plan(scheduler, cib).runs and "start r far" in Plan(scheduler, listed).runs


def through_the_former_host(scheduler):
    plan = Plan(scheduler, state("primitive far; far@b start; far@a probe; prefer far a; prefer r a; "
                                 "primitive r allow-migrate=true; r@far start; rsc_order first=far then=r"))
    routers = {op.get("router_node") for op in plan.graph.iterfind(".//action_set/rsc_op[@on_node='far']")}
    return "migrate_to r far" in plan.after("migrate_from far a") and "b" in routers


def migration_after_bundle(scheduler):
    started = simulate(scheduler, state(
        "bundle box; edit docker replicas=2; primitive r in box; primitive q allow-migrate=true; prefer q b; "
        "rsc_order first=box then=q; attr b standby=off"), "-S", "-O")
    return "migrate_to q b" in Plan(scheduler, cibs.changed(started, 'value="off"', 'value="on"')).stuck


def clone_after_machine(scheduler):
    return "stop vm b" in Plan(scheduler, state(
        "primitive vm remote-node=guest; vm@b start; guest@b start; clone cl; primitive r in cl; "
        "r@a@b@guest start; rsc_order first=vm then=cl; vm@b monitor=7")).stuck


def stop_without_connection(scheduler):
    """The same stop has just failed for lack of a connection."""
    ban = BANNED % "box-0"
    return "stop r box-0" in Plan(scheduler, state(
        f"bundle box; primitive r in box; box-docker-0@b start; attr a {ban}; attr b maintenance=true {ban}; "
        "r@box-0 start, stop=1 op-status=8; box-0@a@b start=1, stop")).runs


def promoted_before_connection(scheduler, more=""):
    plan = Plan(scheduler, state(
        "clone cl promotable=true; primitive r in cl; r@a start; r@b probe; ban cl b; claim r a; "
        "attr a master-r=1; primitive far; prefer far a; far@a@b probe; ban cl far" + more))
    return "promote r a" in plan.runs - plan.after("start far a")


def remaining_replica_erased(scheduler):
    return "delete r box-0" in Plan(scheduler, state(
        "bundle box; primitive r in box; box-docker-0@a start; box-0@a start; box-docker-1@b start; "
        "box-1@b start; history box-1 b container=box-docker-1 class=ocf provider=pacemaker type=remote; "
        "r@box-1 start; r@box-0 start")).runs


def unreachable_is_fenced(scheduler, use="false"):
    return "stonith far" in Plan(scheduler, state(
        f"primitive far; far@a start=1; ban far a; ban far b; node far in_use={use}")).runs


UPSTREAMS = {"[migration-cycle] the migration never begins": migration_after_bundle,
             "[first-connection] a promotion does not wait for it": promoted_before_connection,
             "[empty-remote] an unused node is fenced": unreachable_is_fenced,
             "[reconnection-forgotten] no timer is set": never_tried_again,
             "[removed-replica] the replica that remains counts as an orphan": remaining_replica_erased}
FAULTS = {"[disabled-remote-at-start] an unseen node is fenced": disabled_at_start,
          "[remote-retried] a start waits for each attempt to connect": tried_without_pause,
          "[connection-from-template] only a listed node is used": from_template,
          "[migration-with-connection] actions use a connection that has moved on": through_the_former_host,
          "[guest-not-recovered] the machine is never stopped": clone_after_machine,
          "[bundle-stop-repeats] the stop is planned again": stop_without_connection}

for name, happens in FAULTS.items():
    tap.empty(name,
              ["not with " + version for version, command in SCHEDULERS.items() if not happens(command)])
for name, happens in UPSTREAMS.items():
    tap.equal(name, [version for version, command in SCHEDULERS.items() if happens(command)],
              ["2.1.5", "3.0.0"])
tap.empty("no promotion waits for the connection to a node that was seen before",
          [version for version, command in SCHEDULERS.items()
           if not promoted_before_connection(command, "; node far")])
tap.empty("a node that was in use, or was never reached, is fenced if no host can connect",
          [version for version, command in SCHEDULERS.items() for use in ("true", "unknown")
           if not unreachable_is_fenced(command, use)])
sys.exit(tap.finish())
