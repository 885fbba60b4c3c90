#!/usr/bin/env python3
"""Three nodes with the short token of doc/guide/outage.md and a power switch: how long a service is away
after a power cut, and which pause of corosync gets a healthy node fenced. Needs root."""
import argparse
import time

from lib.hosts import fenced

import stacks

PAUSES = 0.5, 1.0, 1.25, 1.5, 1.75, 2.0, 2.25, 2.5, 3.0       # seconds


def power_cut(rig):
    """Seconds between the service's last record on that node and its first on another."""
    victim = rig.active()
    victim.power_off()
    rig.wait_writer([host.name for host in rig.others(victim)])
    records = [line.split() for line in rig.text("ledger").splitlines()]
    last = max(number for number, record in enumerate(records) if record[1:2] == [victim.name])
    rig.settle()
    return (int(records[last + 1][3]) - int(records[last][3])) / 1000


def is_fenced_after(rig, host, seconds):
    rig.a.requests.clear()
    host.sh("p=$(cat /run/corosync.pid); kill -STOP $p; sleep %s; kill -CONT $p" % seconds, check=False)
    time.sleep(3)
    rig.settle()
    return bool(rig.a.requests)


def measure(stack, args):
    rig = fenced.Fenced([stack] * 3, args.build, "b-outage")
    try:
        rig.start(fenced.device("power", ipport=fenced.PORT_A, pcmk_host_list="node1 node2 node3") +
                  fenced.LEDGER)
        away = ["%.1f" % power_cut(rig) for _ in range(args.rounds)]
        print("%s: away for %s s" % (stacks.TITLES[stack], ", ".join(away)), flush=True)
        for host in rig.c.hosts[:2]:        # the token rests at the first
            fatal = next((seconds for seconds in PAUSES if is_fenced_after(rig, host, seconds)), None)
            print("  the shortest pause that got %s fenced: %s s" % (host.name, fatal), flush=True)
    finally:
        rig.down()


def main():
    ap = argparse.ArgumentParser(description=__doc__)
    ap.add_argument("--build", required=True)
    ap.add_argument("--rounds", type=int, default=5)
    stacks.add_option(ap)
    args = ap.parse_args()
    for stack in args.stacks:
        measure(stack, args)


if __name__ == "__main__":
    main()
