#!/usr/bin/env python3
"""Shared faults that a small CIB file shows, with the tools of Quorate, Pacemaker 2.1.5 and 3.0.0 (TAP).

A result fails when its fault is gone. The same state without the trigger shows that the remedy works."""
import os
import pathlib
import re
import resource
import subprocess
import sys
import tempfile

from lib import cibs, tap, tree, upstream

STACKS = ("quorate", "bookworm", "trixie")
NO_FENCING = {"stonith-enabled": "false"}
CONNECTED = {"remote_node": "true", "in_ccm": "true"}
BOX = cibs.bundle("box", cibs.element("docker", image="i") + cibs.element("network", control_port=3121) +
                  cibs.primitive("worker"))


def last_result(stack, cib, *commands):
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, "cib.xml")
        path.write_text(cib, "utf-8")
        for tool, *arguments in map(str.split, commands):
            program = [tree.named(tool)] if stack == "quorate" else upstream.command(tool, stack)
            done = subprocess.run(program + arguments, cwd=folder, capture_output=True, text=True,
                                  env={**os.environ, "CIB_file": path, "CIB_shadow_dir": folder}, check=False)
    return done


def decision(stack, cib, *commands):
    """The actions after those commands, except monitors, and how the transition fails."""
    done = last_result(stack, cib, *commands, "crm_simulate -S -x cib.xml")
    if done.returncode < 0:
        return ["crash"]
    assert "Current cluster status" in done.stdout, done.stderr
    actions = re.findall(r"Resource action: ([\w-]+)\S* +(?!monitor)(\w+) on (\S+)", done.stdout)
    return sorted(map(" ".join, actions)) + (["stall"] if "Transition failed" in done.stderr else [])


def all_decide(what, actions, cib, *commands):
    tap.equal(what, [decision(stack, cib, *commands) for stack in STACKS], [actions] * len(STACKS))


def ordered_before_connection():
    def state(discovery):
        constraints = cibs.order("tunnel", "far") + cibs.ban("tunnel", "far", resource_discovery=discovery)
        return cibs.cib(["a"], cibs.primitive("far", cibs.REMOTE) + cibs.primitive("tunnel"), constraints,
                        NO_FENCING)

    all_decide("[ordered-before-connection] neither resource starts", ["stall"], state("always"))
    all_decide("without the probe, both start", ["far start a", "tunnel start a"], state("never"))


def health_options(base):
    return {**NO_FENCING, "node-health-strategy": "progressive", "node-health-base": base,
            "node-health-yellow": -5}


def clone_in_bundle():
    def state(base):
        return cibs.cib(["a"], BOX + cibs.clone("pings", cibs.primitive("ping")), "", health_options(base))

    starts = ["box-0 start a", "box-docker-0 start a", "ping start a", "worker start box-0"]
    tap.equal("[health-of-replica] only upstream starts a clone in the container",
              [decision(stack, state(10)) for stack in STACKS],
              [starts] + [sorted(starts + ["ping start box-0"])] * 2)
    all_decide("without node-health-base, none does", starts, state(0))


def container_in_itself():
    def state(base, constraints):
        replica = (cibs.ran("box-docker-0", "start", "ocf:heartbeat:docker", op_digest=None) +
                   cibs.ran("box-0", "start", cibs.REMOTE, op_digest=None))
        inside = cibs.node_state("box-0", "box-0", cibs.ran("worker", "start"), state=CONNECTED)
        return cibs.cib(["a"], BOX, constraints, health_options(base), running={"a": replica},
                        transient={"a": {"#health-disk": "yellow"}}, status=inside)

    outcomes = [decision(stack, state(0, cibs.location("box", "a", 10))) for stack in STACKS]
    tap.equal("[health-of-replica] upstream crashes, and Quorate decides as with a location score",
              [decision(stack, state(10, "")) for stack in STACKS], [outcomes[-1], ["crash"], ["crash"]])
    tap.report("with a location score in the place of node-health-base, all transitions complete",
               not any({"stall", "crash"} & set(actions) for actions in outcomes), str(outcomes))


def old_migration_revived():
    """The resource migrated from a to b, and back. Then b rebooted, and the resource restarted on a."""
    def state(ops, monitored):
        way = {"id": "vm_migrate_to_0", "migrate_source": "a", "migrate_target": "b"}
        entries = {"a": cibs.entry("vm", "migrate_to", **way) +
                   cibs.entry("vm", "start", call=20, transition=9, last_rc_change=cibs.NOW + 900),
                   "b": found_stopped() + monitored}
        vm = cibs.primitive("vm", meta={"allow-migrate": "true"}, ops=ops)
        return cibs.cib(["a", "b"], vm, "", NO_FENCING,
                        running={node: cibs.history("vm", text) for node, text in entries.items()})

    def found_stopped(**more):
        return cibs.entry("vm", "monitor", rc=7, expected=7, transition=5, last_rc_change=cibs.NOW + 500,
                          **more)

    monitored = state(cibs.op("vm", "monitor", "11s", role="Stopped"), found_stopped(call=6, interval=11000))
    restart = ["vm start a", "vm stop a", "vm stop b"]
    tap.equal("[old-migration-revived] only upstream restarts the resource",
              [decision(stack, monitored) for stack in STACKS], [[], restart, restart])
    all_decide("without a monitor for the role Stopped, it is left alone", [], state("", ""))


def blocked_failure_stays():
    def state(on_fail):
        app = cibs.primitive("app", meta={"failure-timeout": "60s"},
                             ops=cibs.op("app", "monitor", "10s", on_fail=on_fail))
        failure = cibs.entry("app", "monitor", call=6, rc=7, interval=10000, id="app_last_failure_0")
        return cibs.cib(["a"], app, "", NO_FENCING,
                        running={"a": cibs.history("app", cibs.entry("app", "start") + failure)},
                        transient={"a": {"fail-count-app#monitor_10000": 1,
                                         "last-failure-app#monitor_10000": cibs.NOW}})

    def is_cleared(on_fail):
        return ["clear_failcount" in last_result(stack, state(on_fail), "crm_simulate -S -x cib.xml").stdout
                for stack in STACKS]

    tap.equal("with on-fail=block, the failure does not expire", is_cleared("block"), [False] * 3)
    tap.equal("with on-fail=ignore, it does", is_cleared("ignore"), [True] * 3)


def timed_ban_stops():
    cib = cibs.cib(["a"], cibs.clone("dbs", cibs.primitive("db"), promotable="true"), "", NO_FENCING,
                   running={"a": cibs.ran("db", "promote")}, transient={"a": {"master-db": 9}})
    ban = "crm_resource --ban --promoted -r dbs -N a"
    tap.equal("[timed-ban] only upstream's ban stops the instance",
              [decision(stack, cib, ban + " --lifetime P1D") for stack in STACKS],
              [["db demote a"]] + [["db demote a", "db stop a"]] * 2)
    banned = last_result("quorate", cib, ban + " --lifetime P1D", "cibadmin -Q").stdout
    all_decide("every scheduler reads Quorate's ban alike", ["db demote a"], banned)
    all_decide("without a lifetime, it is only demoted", ["db demote a"], cib, ban)


def invalid_permission():
    def is_shown(xpath):
        rules = (cibs.element("acl_permission", id="all", kind="read", xpath="/cib") +
                 cibs.element("acl_permission", id="but", kind="deny", xpath=xpath))
        acls = cibs.element("acls", cibs.element("acl_role", rules, id="reader") +
                            cibs.element("acl_target", cibs.element("role", id="reader"), id="nobody"))
        cib = cibs.cib(["a"], cibs.primitive("db", params={"passwd": "sesame"}), "", {"enable-acl": "true"},
                       sections=acls)
        return ["sesame" in last_result(stack, cib, "cibadmin -U nobody -Q").stdout for stack in STACKS]

    tap.equal("[invalid-permission] a rule without its closing bracket hides the value only on Quorate",
              is_shown("//nvpair[@name='passwd'"), [False, True, True])
    tap.equal("the valid rule hides the value", is_shown("//nvpair[@name='passwd']"), [False] * 3)


if __name__ == "__main__":
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    for show in (ordered_before_connection, clone_in_bundle, container_in_itself, old_migration_revived,
                 blocked_failure_stays, timed_ban_stops, invalid_permission):
        show()
    sys.exit(tap.finish())
