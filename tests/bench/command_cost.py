#!/usr/bin/env python3
"""Processor time and memory of the commands on a CIB of seven nodes, for 1,000 and 10,000 resources, with
upstream's where it has the command. Exit status 1: the diagnosis costs more than four times crm_mon -1, or a
command of Quorate grows by more than 1.3 times the number of resources.

With --agents, which needs root: the commands that agents call, in a running cluster. Exit status 1: with a
CIB of 1 MB one costs more than 1.5 times as much as with a small one, or more than upstream's."""
import argparse
import collections
import glob
import os
import re
import resource
import subprocess
import sys
import tempfile

from lib import cibs, tree, upstream
from lib.sched import large

import agent_commands

NODES = ["node%d" % n for n in range(1, 8)]
DIAGNOSIS_MOST, GROWTH_MOST = 4, 1.3
# Whether upstream has it, and its words
COMMANDS = {
    "crm_mon -1": (True, "crm_mon -1"),
    "crm_simulate -S": (True, "crm_simulate -S -x {cib} -d node7"),
    "crm_simulate --explain": (False, "crm_simulate -x {cib} --explain g0-0"),
    "crm_simulate --what-if": (False, "crm_simulate -x {cib} --what-if"),
    "metrics": (False, "crm_mon --output-as=prometheus"),
    "crm_resource --why": (True, "crm_resource --why"),
    "crm_resource --why -r": (True, "crm_resource --why -r p0-1"),
    "crm_mon --include=diagnosis": (False, "crm_mon -1 --include=diagnosis"),
    "crm_verify -V": (True, "crm_verify -V -x {cib}"),
    "crm_diff": (True, "crm_diff -o {cib} -n {cib}.changed"),
    "crm_incidents": (False, "crm_incidents --folder {folder}"),
}
DIAGNOSES = ["crm_resource --why", "crm_mon --include=diagnosis", "crm_verify -V"]
Cost = collections.namedtuple("Cost", "seconds megabytes")


def cost(argv, env, limit):
    """None: it was stopped at the limit of processor seconds."""
    def limited():
        resource.setrlimit(resource.RLIMIT_CPU, (limit, limit))
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))

    with subprocess.Popen(argv, env=env, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                          stderr=subprocess.DEVNULL, preexec_fn=limited) as process:
        _, status, used = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode not in (0, 1) and used.ru_utime + used.ru_stime < limit - 1:
        sys.exit("%s ended with %d" % (" ".join(argv), process.returncode))
    return Cost(used.ru_utime + used.ru_stime, used.ru_maxrss / 1024) if process.returncode >= 0 else None


def record(count):
    """Each resource fails once, and the recorder is restarted after most failures."""
    for number in range(count):
        at, where = cibs.NOW + 100 * number, f'node="node1" resource="r{number}"'
        yield f'<failed at="{at}" {where} task="monitor" result="not running"/>\n<down at="{at}" {where}/>\n'
        yield f'<done at="{at + 1}" {where} task="start" took="900"/>\n<up at="{at + 2}" {where}/>\n'
        if number % 10 < 7:
            yield f'<gap at="{at + 40}" end="{at + 50}"/>\n'


def write_state(folder, count, env):
    cib = folder + "/cib.xml"
    with open(cib, "w") as f:
        f.write(large.cluster(count, NODES))
    for _ in range(2):      # the second promotes
        subprocess.run(["crm_simulate", "-SQ", "-x", cib, "-O", cib], env=env, check=True,
                       stdout=subprocess.DEVNULL)
    with open(cib) as old, open(cib + ".changed", "w") as new:
        new.write(re.sub(r'value="(p\d+-9)"', r'value="\1-changed"', old.read()))
    with open(folder + "/events-v1", "w") as f:
        f.writelines(record(count))
    return cib


def measure(count, args, ours):
    """{command: {stack: Cost}}. Quorate's is the least of three runs: in a virtual machine, the first use
    of so much memory costs up to a third more."""
    found = {}
    with tempfile.TemporaryDirectory() as folder:
        cib = write_state(folder, count, ours)
        for name, (is_shared, line) in COMMANDS.items():
            if args.only and not re.search(args.only, name):
                continue
            words = line.format(cib=cib, folder=folder).split()
            runs = [cost(words, dict(ours, CIB_file=cib), 10 * args.limit) for _ in range(3)]
            found[name] = {"Quorate": min(runs)}
            for release in args.upstream if is_shared else ():
                found[name][release] = cost(upstream.command(words[0], release) + words[1:],
                                            dict(os.environ, CIB_file=cib, CIB_shadow_dir=folder), args.limit)
            print(f"{count:6} {name:28}", *(f"{stack} {c.seconds:.2f} s, {c.megabytes:.0f} MB;" if c else
                                           f"{stack} > {args.limit} s;" for stack, c in found[name].items()),
                  flush=True)
    return {name: stacks["Quorate"] for name, stacks in found.items()}


def main():
    ap = argparse.ArgumentParser(description=__doc__)
    ap.add_argument("--build", default=tree.BUILD + "/installed", help="the DESTDIR of make install")
    ap.add_argument("--sizes", type=int, nargs="+", default=[1000, 10000])
    ap.add_argument("--upstream", nargs="*", default=["bookworm", "trixie"], metavar="RELEASE")
    ap.add_argument("--limit", type=int, default=15, help="processor seconds for a command of upstream")
    ap.add_argument("--only", metavar="REGEX", help="the commands with such a name")
    ap.add_argument("--agents", action="store_true")
    args = ap.parse_args()
    if args.agents:
        return 0 if agent_commands.compare(args.build, args.upstream) else 1
    ours = dict(os.environ, PATH=args.build + "/usr/sbin:" + os.environ["PATH"],
                LD_LIBRARY_PATH=":".join(glob.glob(args.build + "/usr/lib/*-linux-*")),
                PCMK_schema_directory=args.build + "/usr/share/pacemaker")
    costs = [measure(count, args, ours) for count in args.sizes]
    first, last, holds = costs[0], costs[-1], True
    for name in DIAGNOSES if args.only is None else ():
        times = first[name].seconds / first["crm_mon -1"].seconds
        print(f"{name}: {times:.1f} times crm_mon -1")
        holds = holds and times <= DIAGNOSIS_MOST
    for name in first if len(costs) > 1 else ():
        growth = [after / before for before, after in zip(first[name], last[name])]
        print(f"{name}: {growth[0]:.1f} times the processor time, {growth[1]:.1f} times the memory")
        holds = holds and max(growth) <= GROWTH_MOST * args.sizes[-1] / args.sizes[0]
    return 0 if holds else 1


if __name__ == "__main__":
    sys.exit(main())
