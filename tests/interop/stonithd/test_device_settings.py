#!/usr/bin/env python3
# check: rest long, 120 s
"""Unusual settings of devices and levels lead to the same calls of the agent, and to the same result, in
Quorate's fencer as in upstream's. One node is left, and is asked to fence another. Speaks TAP."""
import concurrent.futures
import functools
import json
import os
import pathlib
import subprocess
import sys

from lib import cibs, tree, upstream
from lib.hosts import lab as L
from lib.tap import expect, run_steps
from fencers import PRIVATE, RELEASES, corosync, daemon, prepare

OURS = "quorate"
CALLS, LIST = pathlib.Path("/run/calls"), pathlib.Path("/run/list")
# Its action "list" prints /run/list, and fails without that file. It has no action "status".
AGENT = """#!/bin/sh
while read -r line; do
    case $line in action=*) action=${line#*=} ;; tag=*) tag=${line#*=} ;; port=*) port=${line#*=} ;; esac
done
case $action in
metadata) echo '<resource-agent name="x"><parameters><parameter name="port"/></parameters><actions>
    <action name="on"/><action name="off"/><action name="reboot"/><action name="list"/></actions>
    </resource-agent>' ;;
list) cat /run/list ;;
status) exit 1 ;;
*) echo "$tag $action $port" >>/run/calls ;;
esac
"""
STOPPED = {"target-role": "Stopped"}


def device(name, **parameters):
    return cibs.primitive(name, "stonith:fence_own", {"tag": name, **parameters})


def topology(*levels):
    return cibs.element("fencing-topology", "".join(
        cibs.element("fencing-level", id="level-" + devices, index=1, devices=devices, **target)
        for devices, target in levels))


def defaults(values):
    return cibs.element("rsc_defaults", cibs.pairs("meta_attributes", "defaults", {"priority": 1, **values}))


def admin(*arguments):
    return L.run(tree.named("stonith_admin"), *arguments, check=False)


def devices():
    return admin("-L").stdout.split()


def cibadmin(*arguments):
    L.run(tree.named("cibadmin"), *arguments)


def add_unrelated_device():
    """Returns when the fencer has seen the change."""
    cibadmin("-C", "-o", "resources", "-X", device("unrelated", pcmk_host_list="nobody"))
    L.wait_until(lambda: "unrelated" in devices(), 30, "the new device")


def list_becomes_right(first):
    LIST.unlink(missing_ok=True)
    if first is not None:
        LIST.write_text(first)
    admin("--reboot", "far")
    LIST.write_text("far\n")


def list_recovers_before_a_change():
    list_becomes_right(None)
    add_unrelated_device()


def is_started_and_deleted():
    admin("-R", "a", "-a", "fence_own", "-o", "tag=a", "-o", "pcmk_host_list=far")
    cibadmin("-D", "-o", "resources", "-X", '<primitive id="a"/>')
    add_unrelated_device()


def default_stops_it():
    cibadmin("-M", "-c", "-o", "rsc_defaults", "-X", defaults(STOPPED))
    L.wait_until(lambda: "a" not in devices(), 30, "the device to go")


A, B = device("a", pcmk_host_list="far"), device("b", pcmk_host_list="far")
RACKS = {"far": cibs.pairs("instance_attributes", "one", {"rack": 1}) +
         cibs.pairs("instance_attributes", "two", {"rack": 2})}
# title: (the CIB's resources and further parts, what happens before the request, the calls)
CASES = {
    "a parameter action is ignored, as in 3.0":
        # [action-parameter]
        (device("a", pcmk_host_list="far", action="off"), {}, None, "a reboot far\n"),
    "the last of two equal levels counts":
        (A + B, {"sections": topology(("a", {"target": "far"}), ("b", {"target": "far"}))}, None,
         "b reboot far\n"),
    "a level follows any pair of an attribute":
        (A + B, {"sections": topology(("b", {"target_attribute": "rack", "target_value": 2})),
                 "node_inner": RACKS}, None, "b reboot far\n"),
    "an empty list is asked for again": (device("a"), {}, lambda: list_becomes_right(""), "a reboot far\n"),
    "a failed list is tried after a change":
        (device("a"), {}, list_recovers_before_a_change, "a reboot far\n"),
    "a comma separates no entries of a map": (device("a", pcmk_host_map="far:1,other:2"), {}, None, ""),
    "a deleted device fences until it is stopped": (A, {}, is_started_and_deleted, "a reboot far\n"),
    "a new default target-role takes devices away": (A, {"sections": defaults({})}, default_stops_it, ""),
}


def outcome(fencer, number, case):
    resources, parts, before, _ = case
    last = device("last", pcmk_host_list="nobody")
    L.run(tree.named("cibadmin"), "-R", "-p", input=cibs.cib(
        ["near", "far"], resources + last, states={"far": cibs.DOWN}, admin_epoch=number + 1, **parts))
    with daemon(*fencer):
        L.wait_until(lambda: "last" in devices(), 30, "the devices")
        if before:
            before()
        CALLS.write_text("")
        return admin("--reboot", "far", "--timeout", "60").returncode == 0, CALLS.read_text()


def inside(stack):
    os.environ["PCMK_schema_directory"] = tree.SCHEMAS
    pathlib.Path("/usr/sbin/fence_own").write_text(AGENT)
    os.chmod("/usr/sbin/fence_own", 0o755)
    os.makedirs("/var/lib/pacemaker/cib")
    name = "pacemaker-fenced"
    fencer = [tree.named(name)] if stack == OURS else upstream.command(name, stack)
    with corosync(), daemon(tree.named("pacemaker-based"), "-s"):
        L.wait_until(lambda: L.run(tree.named("cibadmin"), "-Q"), 30, "the CIB manager")
        print(json.dumps({title: outcome(fencer, i, case) for i, (title, case) in enumerate(CASES.items())}))
    return 0


def outcomes(stack):
    command = [*PRIVATE, sys.executable, os.path.abspath(__file__), "--inside", stack]
    return json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout)


def compare(title, results):
    calls = CASES[title][-1]
    for stack, result in results.items():
        if stack != "bookworm" or "3.0" not in title:
            expect(result[title] == [calls != "", calls], "%s: %s" % (stack, result[title]))


def main():
    if sys.argv[1:2] == ["--inside"]:
        return inside(sys.argv[2])
    prepare()
    stacks = (OURS, *RELEASES)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        results = dict(zip(stacks, pool.map(outcomes, stacks)))
    return run_steps([(title, functools.partial(compare, title, results)) for title in CASES])


if __name__ == "__main__":
    sys.exit(main())
