"""For command_cost.py --growth: how processor time and memory grow with the input, on files. It has the
commands that upstream lacks, and inputs that are large in an unusual way. It fails if one grows by more than
1.2 times the number of resources, or if the diagnosis costs more than four times crm_mon -1."""
import functools
import glob
import os
import re
import sys
import tempfile

from lib import cibs
from lib.incident_record import Record
from lib.sched import large

import command_runner
from command_table import settled

NODES = ["node%d" % n for n in range(1, 8)]
SIZES = [3 * large.BLOCK, 30 * large.BLOCK]
UNFENCED = {"stonith-enabled": "false"}
DIAGNOSIS_MOST, GROWTH_MOST, LIMIT_S, ROUNDS = 4, 1.2, 100, 3
DIAGNOSES = ["crm_resource --why", "crm_mon -1 --include=diagnosis", "crm_verify -V -x $CIB"]


def usual(count):
    return large.cluster(count, NODES)


def names(count):
    return [f"r{number}" for number in range(count)]


def chain(count):
    """An ordered set whose first resource cannot run."""
    bans = "".join(cibs.ban("r0", node) for node in NODES[:3])
    return cibs.cib(NODES[:3], "".join(map(large.monitored, names(count))),
                    bans + large.in_order("chain", names(count)), UNFENCED)


def permissions(count):
    """The user nobody may read all, and change every fifth resource."""
    rights = [cibs.element("acl_permission", id="all", kind="read", xpath="/cib")]
    for number, name in enumerate(names(count)[::5]):
        target = {"reference": name} if number % 2 else {"xpath": f"//primitive[@id='{name}']"}
        rights.append(cibs.element("acl_permission", id="may-" + name, kind="write", **target))
    acls = (cibs.element("acl_target", cibs.element("role", id="some"), id="nobody")
            + cibs.element("acl_role", "".join(rights), id="some"))
    return cibs.cib(NODES[:3], "".join(map(large.monitored, names(count))),
                    options={**UNFENCED, "enable-acl": "true"}, sections=cibs.element("acls", acls))


def promotion_scores(count):
    clones = (cibs.clone(name + "-clone", cibs.primitive(name, cibs.STATEFUL), promotable="true")
              for name in names(count))
    scores = {f"master-{name}": 5 for name in names(count)}
    return cibs.cib(NODES[:3], "".join(clones), options=UNFENCED, transient=dict.fromkeys(NODES[:3], scores))


def expired_bans(count):
    """Of every tenth resource"""
    def ban(name):
        at = f"cli-ban-{name}-on-node1"
        tests = cibs.element("expression", id=at + "-expr", attribute="#uname", operation="eq", value="node1")
        tests += cibs.element("date_expression", id=at + "-lifetime", operation="lt", end="2011-11-11")
        return cibs.element("rsc_location", cibs.element("rule", tests, id=at + "-rule", score="-INFINITY"),
                            id=at, rsc=name)
    return cibs.cib(NODES[:3], "".join(map(large.monitored, names(count))),
                    "".join(map(ban, names(count)[::10])), UNFENCED)


CHANGES = ["start p0-0", "stop db0-clone", "restart g0-1", "cleanup p0-1", "move p0-7 node5 --force",
           "switchover db0-clone --force", "pin g0-1 node5", "ban g0-1 node2", "clear g0-1", "standby node2",
           "maintenance on"]
COMMANDS = {
    usual: ["crm_mon -1", *DIAGNOSES, "crm_resource --why -r p0-1", "crm_mon --output-as=prometheus",
            "crm_simulate -S -x $CIB -d node7", "crm_simulate -x $CIB --explain g0-0",
            "crm_simulate -x $CIB --what-if", "crm_diff -o $CIB -n $T/changed", "crm_incidents --folder $T",
            "quorate status", "quorate why", "quorate why p0-1", "quorate what-if",
            *(f"quorate {change} --dry-run" for change in CHANGES)],
    chain: ["crm_mon -1 --include=diagnosis", "crm_mon --output-as=xml --include=diagnosis",
            "crm_simulate -x $CIB --what-if", "quorate status"],
    permissions: ["CIB_user=nobody cibadmin -Q", "CIB_user=nobody crm_resource -r r5 -p fake -v other"],
    promotion_scores: ["crm_mon -1A"],
    expired_bans: ["crm_resource --clear --expired"],
}


def environment(build):
    return dict(os.environ, PATH=build + "/usr/sbin:" + os.environ["PATH"],
                LD_LIBRARY_PATH=":".join(glob.glob(build + "/usr/lib/*-linux-*")),
                PCMK_schema_directory=build + "/usr/share/pacemaker")


def record(count):
    """Each resource fails once, and the recorder is restarted after most failures."""
    r = Record("node1", base=cibs.NOW)
    for number in range(count):
        at, name = 100 * number, f"r{number}"
        r.failed(at, "node1", name).done(at + 1, "node1", name, "start", took=900, transition=number)
        if number % 10 < 7:
            r.begin(at + 50, "node1", since=at + 40)
    return r.files()


def write(path, text):
    with open(path, "w") as f:
        f.write(text)


@functools.cache
def runner():
    return command_runner.Runner(sys.executable)


def least_cost(command, cib, folder, env):
    """Of several runs: in a virtual machine, the first use of much memory costs up to a third more."""
    path, costs = folder + "/cib.xml", []
    while len(costs) < ROUNDS and sum(cost.seconds for cost in costs) < 1:
        write(path, cib)
        line = command.replace("$CIB", path).replace("$T", folder)
        costs.append(runner().measure(line=line, env=dict(env, CIB_file=path), limit=LIMIT_S))
    return min(costs, key=lambda cost: cost.seconds)


def measure(make, commands, count, env):
    with tempfile.TemporaryDirectory() as folder:
        cib = settled(make(count), folder + "/cib.xml", env)
        write(folder + "/changed", re.sub(r'value="(p\d+-9)"', r'value="\1-changed"', cib))
        for name, text in record(count).items():
            write(f"{folder}/{name}", text)
        return {command: least_cost(command, cib, folder, env) for command in commands}


def compare(args):
    """Prints a table for the last two sizes. Returns whether the limits hold."""
    sizes, holds = args.sizes[-2:], True
    for make, commands in COMMANDS.items():
        chosen = [command for command in commands if re.search(args.only, f"{make.__name__}: {command}")]
        if not chosen:
            continue
        costs = [measure(make, chosen, count, environment(args.build)) for count in sizes]
        for command in chosen:
            small, big = costs[0][command], costs[-1][command]
            if not {small.status, big.status} <= {0, None, int("crm_diff" in command)}:
                print(f"{make.__name__}: {command} | ends with {small.status} and {big.status}")
                holds = False
                continue
            growth = big.seconds / small.seconds, big.megabytes / small.megabytes
            print(f"{make.__name__}: {command} |",
                  *(f"{n}: {c.seconds:.3f} s ({c.wall:.2f}), {c.megabytes:.0f} MB;"
                    for n, c in zip(sizes, (small, big))),
                  f"{growth[0]:.1f} times the time, {growth[1]:.1f} times the memory", flush=True)
            holds &= max(growth) <= GROWTH_MOST * sizes[-1] / sizes[0]
        for command in DIAGNOSES if make is usual and chosen == commands else ():
            times = costs[-1][command].seconds / costs[-1]["crm_mon -1"].seconds
            print(f"{command}: {times:.1f} times crm_mon -1")
            holds &= times <= DIAGNOSIS_MOST
    return holds
