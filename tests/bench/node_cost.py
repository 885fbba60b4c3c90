#!/usr/bin/env python3
"""Processor time of the scheduler and crm_mon for three resources on few nodes, and on ten times as many.
Exit status 1: one of them grows more than 14 times."""
import argparse
import sys
import tempfile

from lib import cibs, tree

from command_runner import measure

GROWTH_MOST, LIMIT_S = 14, 10
COMMANDS = ["crm_simulate -S -x {0} -O {0}.after", "crm_mon -1 --include=all,diagnosis --xml-file {0}.after",
            "crm_mon --output-as=prometheus --xml-file {0}.after"]


def clusters(count):
    nodes = [f"node{number}" for number in range(count)]
    resources = "".join(map(cibs.primitive, "abc"))
    unfenced, sbd = {"stonith-enabled": "false"}, {"have-watchdog": "true", "stonith-watchdog-timeout": 10}
    standby = {node: cibs.pairs("instance_attributes", node + "-a", {"standby": "on"}) for node in nodes[::2]}
    return {
        "online": cibs.cib(nodes, resources, options=unfenced),
        "with sbd": cibs.cib(nodes, resources, options=sbd,
                             node_inner=cibs.sbd_records(dict.fromkeys(nodes, "5s"))),
        "half in standby": cibs.cib(nodes, resources, options=unfenced, node_inner=standby),
        "a third lost": cibs.cib(nodes, resources, options=sbd, states=dict.fromkeys(nodes[1::3], cibs.LOST)),
    }


def seconds(cib, command, path, rounds):
    with open(path, "w") as f:
        f.write(cib)
    runs = [measure(command.format(path), tree.environment(), LIMIT_S) for _ in range(rounds)]
    if runs[0].status not in (0, 1, None):
        sys.exit(f"{command} ended with {runs[0].status}")
    return min(run.seconds for run in runs)


def main():
    ap = argparse.ArgumentParser(description=__doc__)
    ap.add_argument("--nodes", type=int, default=500, help="of the smaller cluster")
    ap.add_argument("--rounds", type=int, default=3)
    args = ap.parse_args()
    few, many, holds = clusters(args.nodes), clusters(10 * args.nodes), True
    with tempfile.TemporaryDirectory() as folder:
        for kind in few:
            for command in COMMANDS:
                small = seconds(few[kind], command, folder + "/few", args.rounds)
                large = seconds(many[kind], command, folder + "/many", args.rounds)
                print(f"{kind}, {' '.join(command.split()[:2])}: {small:.2f} s, {large:.2f} s, "
                      f"{large / small:.1f} times", flush=True)
                holds = holds and large <= GROWTH_MOST * small
    return 0 if holds else 1


if __name__ == "__main__":
    sys.exit(main())
