#!/usr/bin/env python3
"""What every mode of every command costs, on a file and on a live node, beside Pacemaker 2.1.5 and 3.0.0.

The lines come from twin/forms/forms.txt. One is taken if it has a tool or an option that no line before it
has, and succeeds on Quorate and on an upstream version. Added are crm_report with a large log, and quorate
beside upstream's nearest commands. A cost is the processor time of the command, and on the live node also
that of the daemons while they answer it. The ratio is the cost of the faster upstream by Quorate's. Quorate
runs on this machine's system, and for a second set of figures on Debian 13, whose libraries load faster.
Needs root.

Exit status 1: a line is slower than upstream, or with 100 resources fewer than nine in ten are twice as fast.

--growth and --agents run other measurements instead: see command_growth.py and agent_commands.py."""
import argparse
import functools
import itertools
import re
import sys
import tempfile
import time

from lib import tree
from lib.hosts import cluster
from lib.hosts import lab as L

import agent_commands
import command_growth
import command_table
import stacks
from command_stacks import WORK, Stack

OURS, BEFORE, ON_13 = OWN = "Quorate", "before", "Quorate on Debian 13"
JUDGED_SIZE, GOAL, GOAL_SHARE, WORST_SHOWN = 100, 2, 0.9, 10
# Upstream is stopped when it has taken this many times Quorate's time, and a little more for small commands
ENOUGH, ENOUGH_S, OWN_LIMIT_S = 3, 0.05, 60
# A run that is short is repeated, and the least counts
ROUNDS, REPEATED_BELOW_S = 3, 0.03
LOG_LINES = 100000
# Below this time, most of a command is the loading of libraries and the connection to a daemon
SHORT_S = 0.02
GROUPS = {
    "all lines": lambda line, theirs: True,
    "on a file": lambda line, theirs: line.place == "file",
    "on the live node": lambda line, theirs: line.place == "live",
    f"upstream needs {SHORT_S} s or more": lambda line, theirs: theirs.seconds >= SHORT_S,
    "upstream needs less": lambda line, theirs: theirs.seconds < SHORT_S,
    "the command quorate": lambda line, theirs: line.counterpart is not None,
}


def least(run, has_changed=lambda: False):
    costs = [run()]
    is_short = costs[0].status == 0 and costs[0].seconds < REPEATED_BELOW_S
    if is_short and not has_changed():
        costs += [cost for _ in range(ROUNDS - 1) if (cost := run()).status == 0]
    return min(costs, key=lambda cost: cost.seconds)


def cost_of(line, stack, limit):
    line = line.for_upstream() if stack.is_upstream else line
    if line.place == "file":
        return least(lambda: stack.on_file(line, limit))
    cost = least(lambda: stack.on_node(line, limit), stack.has_changed)
    if stack.has_changed():
        stack.restore()
    return cost


def compare(run, hosts):
    """{title: Cost} of the stacks on which run(stack, limit) succeeds; None if Quorate or all others fail."""
    costs = {OURS: run(hosts[0], OWN_LIMIT_S)}
    if costs[OURS].status != 0:
        return None
    for stack in hosts[1:]:
        cost = run(stack, enough(costs) if stack.is_upstream else OWN_LIMIT_S)
        if cost.status in (0, None):
            costs[stack.title] = cost
    return costs if costs.keys() - set(OWN) else None


def enough(costs):
    return ENOUGH_S + max(ENOUGH * costs[OURS].seconds, GOAL * costs.get(BEFORE, costs[OURS]).seconds)


def faster_upstream(costs):
    return min((cost for title, cost in costs.items() if title not in OWN), key=lambda cost: cost.seconds)


def ratio(costs, title=OURS):
    return faster_upstream(costs).seconds / costs[title].seconds


def row(name, costs):
    times = (f"{title} {'>' * (c.status is None)}{1000 * c.seconds:.1f} ({1000 * c.wall:.0f})"
             for title, c in costs.items())
    at_least = ">" if faster_upstream(costs).status is None else " "
    return f"{at_least}{ratio(costs):5.1f}  {str(name)[:100]}  | " + ", ".join(times)


def report(size, results):
    """Returns whether the goals are met."""
    order = sorted(results, key=lambda line: ratio(results[line]))
    print(f"\n{size} resources: ratio, line | processor (wall) milliseconds")
    for line in order[:WORST_SHOWN]:
        print(row(line, results[line]))
    for title, (name, belongs) in itertools.product(OWN, GROUPS.items()):
        ratios = sorted(ratio(costs, title) for line, costs in results.items()
                        if title in costs and belongs(line, faster_upstream(costs)))
        if ratios:
            print(f"{title}, {name}: {sum(r >= GOAL for r in ratios)} of {len(ratios)} at {GOAL} or more, "
                  f"{sum(r < 1 for r in ratios)} below 1, median {ratios[len(ratios) // 2]:.1f}", flush=True)
    ratios = [ratio(costs) for costs in results.values()]
    enough_are_fast = size != JUDGED_SIZE or sum(r >= GOAL for r in ratios) >= GOAL_SHARE * len(ratios)
    return bool(ratios) and min(ratios) >= 1 and enough_are_fast


def prepare(hosts, size, place, build):
    with tempfile.TemporaryDirectory() as folder:
        files, (configuration, other_node) = command_table.clusters(size, folder,
                                                                    command_growth.environment(build))
    for stack in hosts:
        stack.files = files
        stack.stop()
    if place == "live":
        for stack in hosts:
            stack.start(configuration)
        for stack in hosts:
            stack.fill(other_node)


def measure_new_modes(lines, hosts, shows_all):
    """{line: costs} of the lines that add a mode"""
    help_of, known, results = functools.cache(hosts[0].help), set(), {}
    for line in lines:
        modes = command_table.modes(line, help_of)
        if not modes <= known and (costs := compare(functools.partial(cost_of, line), hosts)):
            known |= modes
            results[line] = costs
            if shows_all:
                print(row(line, costs), flush=True)
    return results


def large_log():
    stamp, words = time.strftime("%b %d %H:%M:%S.000"), (
        "pacemaker-controld  [811] (log_executor_event) \tnotice: Result of monitor operation for r{0} on "
        "node1: ok | CIB update {0}, graph action confirmed; call={0} key=r{0}_monitor_10000 rc=0",
        "pacemaker-based     [806] (log_info) \tinfo: +  /cib/status/node_state[@id='1']/lrm[@id='1']/"
        "lrm_resources/lrm_resource[@id='r{0}']:  @transition-key={0}:7:0, @call-id={0}, @exec-time=12",
        "pacemaker-based     [806] (cib_process_request) \tinfo: Completed cib_modify operation for section "
        "status: OK (rc=0, origin=node1/crmd/{0}, version=0.12.{0})")
    return "".join(f"{stamp} node1 {words[n % len(words)].format(n)}\n" for n in range(LOG_LINES))


def measure_report(hosts):
    log, since = large_log(), time.strftime("%F %T", time.localtime(time.time() - 60))

    def run(stack, limit):
        stack.host.write("/var/log/pacemaker/pacemaker.log", log)
        return stack.ask(f"crm_report -S -f '{since}' {WORK}/report", {}, limit)
    costs = compare(run, hosts)
    name = f"crm_report with a log of {len(log) >> 20} MB"
    print("\n" + (row(name, costs) if costs else name + " fails"))
    return bool(costs) and ratio(costs) >= GOAL


def measure(args, hosts):
    lines = [line for line in command_table.lines() if re.search(args.only, str(line))]
    lines, holds = lines[::args.every], True
    for size in args.sizes if lines else ():
        results = {}
        for place, some in itertools.groupby(lines, lambda line: line.place):
            prepare(hosts, size, place, args.build)
            results |= measure_new_modes(some, hosts, args.all)
        lines = list(results)
        holds &= report(size, results)
    if re.search(args.only, "live: crm_report"):
        prepare(hosts, JUDGED_SIZE, "live", args.build)
        holds &= measure_report(hosts)
    return holds


def compare_lines(args):
    others = [stack for stack, release in stacks.RELEASES.items() if release in args.upstream]
    stack_of = {OURS: "ours", **({BEFORE: "ours"} if args.before else {}),
                **({ON_13: "ours13+shells"} if "debian13" in others else {}),
                **{stacks.TITLES[stack]: stack for stack in others}}
    lab = L.new_lab("b-commands", list(stack_of.values()), args.build)
    try:
        cluster.Cluster(lab).boot()
        if args.before:
            lab.host(2).replace_stack(args.before)
        hosts = [Stack(title, host) for title, host in zip(stack_of, lab.hosts())]
        return measure(args, hosts)
    finally:
        lab.down()


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("--build", default=tree.BUILD + "/installed", help="the DESTDIR of make install")
    ap.add_argument("--before", metavar="DIR", help="an earlier build, which is measured in the same run")
    ap.add_argument("--sizes", type=int, nargs="+", help="numbers of resources; the first chooses the lines")
    ap.add_argument("--upstream", nargs="*", default=["bookworm", "trixie"], metavar="RELEASE")
    ap.add_argument("--only", default="", metavar="REGEX", help='selects lines, as in "^file: crm_mon"')
    ap.add_argument("--every", type=int, default=1, metavar="N", help="a sample: every Nth line of the table")
    ap.add_argument("--all", action="store_true", help="print every line as it is measured")
    ap.add_argument("--growth", action="store_true")
    ap.add_argument("--agents", action="store_true")
    args = ap.parse_args()
    args.sizes = args.sizes or (command_growth.SIZES if args.growth else [100, 10, 1000])
    if args.agents:
        return 0 if agent_commands.compare(args.build, args.upstream) else 1
    return 0 if (command_growth.compare(args) if args.growth else compare_lines(args)) else 1


if __name__ == "__main__":
    sys.exit(main())
