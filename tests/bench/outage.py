#!/usr/bin/env python3
"""How long a service is away, with the short token of doc/guide/outage.md and a power switch. Needs root.

member: one of three nodes loses power. Also, which pause of corosync gets a healthy node fenced.
remote: a remote node loses power while another resource starts there, with a timeout of 120 s. The
connection's monitor has a timeout of 15 s, and an interval of 1 s so that its phase matters little."""
import argparse
import fcntl
import os
import pathlib
import time

from lib import cibs
from lib.hosts import cluster, fenced
from lib.hosts import lab as L

import stacks

PAUSES = 0.5, 1.0, 1.25, 1.5, 1.75, 2.0, 2.25, 2.5, 3.0       # seconds
POWER = fenced.device("power", ipport=fenced.PORT_A, pcmk_host_list="node1 node2 node3")
CONNECTION = cibs.primitive("node3", cibs.REMOTE, {"reconnect_interval": "10min"},
                            ops=cibs.op("node3", "monitor", "1s", timeout="15s"))
SLOW = cibs.primitive("slow", "ocf:lab:Gated", {"gate": "start"},
                      ops=cibs.op("slow", "start", timeout="120s"))


def power_cut(rig):
    """Seconds between the service's last record on its node and its first on another."""
    victim = rig.active()
    victim.power_off()
    rig.wait_writer([host.name for host in rig.others(victim)])
    records = [line.split() for line in rig.text("ledger").splitlines()]
    last = max(number for number, record in enumerate(records) if record[1:2] == [victim.name])
    return (int(records[last + 1][3]) - int(records[last][3])) / 1000


def is_fenced_after(rig, host, seconds):
    rig.a.requests.clear()
    host.sh("p=$(cat /run/corosync.pid); kill -STOP $p; sleep %s; kill -CONT $p" % seconds, check=False)
    time.sleep(3)
    rig.settle()
    return bool(rig.a.requests)


def lose_member(stack, args):
    rig = fenced.Fenced([stack] * 3, args.build, "b-outage")
    try:
        rig.start(POWER + fenced.LEDGER)
        away = []
        for _ in range(args.rounds):
            away.append("%.1f" % power_cut(rig))
            rig.settle()
        print("%s: away for %s s" % (stacks.TITLES[stack], ", ".join(away)), flush=True)
        for host in rig.c.hosts[:2]:        # the token rests at the first
            fatal = next((seconds for seconds in PAUSES if is_fenced_after(rig, host, seconds)), None)
            print("  the shortest pause that got %s fenced: %s s" % (host.name, fatal), flush=True)
    finally:
        rig.down()


def add_on_remote(rig, name, resources):
    rig.c.hosts[0].run("cibadmin", "-M", "-c", "-o", "configuration", "-X", fenced.configuration(
        resources, cibs.location(name, "node3", "INFINITY"), stonith_enabled="true"))


def start_with_remote(rig):
    *members, remote = rig.c.hosts
    key = os.urandom(256)
    for host in rig.c.hosts:
        host.write("/etc/pacemaker/authkey", key)
        host.write(fenced.OCF_FOLDER + "Gated", L.agent("Gated"), 0o755)
    rig.c.boot()
    for host in members:
        cluster.store_cib(host, cluster.FIRST_CIB)
    rig.c.start_stack(members)
    remote.run("systemctl", "start", "--no-block", "pacemaker_remote")
    rig.c.wait_complete([host.name for host in members])
    add_on_remote(rig, "ledger", POWER + CONNECTION + fenced.LEDGER)
    rig.wait_writer([remote.name])
    rig.c.wait_rest()


def cut_busy_remote(stack, build):
    """Each round has a new cluster, because the fenced node does not return."""
    hosts = [stack, stack, stack if stack == "ours" else stack + "-remote"]
    rig = fenced.Fenced(hosts, build, "b-outage", after_boot=lambda hosts: None, members=2)
    shared = pathlib.Path(rig.shared)
    try:
        start_with_remote(rig)
        with open(shared / "gate", "wb") as gate:
            fcntl.flock(gate, fcntl.LOCK_EX)
            (shared / "place.node3").touch()
            add_on_remote(rig, "slow", SLOW)
            L.wait_until((shared / "waits.slow").exists, 60, "the start to begin")
            time.sleep(2)   # until the executor has acknowledged the request; a lost reply has its own limit
            return power_cut(rig)
    finally:
        rig.down()


def lose_remote(stack, args):
    away = ["%.1f" % cut_busy_remote(stack, args.build) for _ in range(args.rounds)]
    print("%s: away for %s s with a busy remote node" % (stacks.TITLES[stack], ", ".join(away)), flush=True)


PARTS = {"member": lose_member, "remote": lose_remote}


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("--build", required=True)
    ap.add_argument("--rounds", type=int, default=5)
    ap.add_argument("--only", choices=PARTS)
    stacks.add_option(ap)
    args = ap.parse_args()
    for part in [args.only] if args.only else PARTS:
        for stack in args.stacks:
            PARTS[part](stack, args)


if __name__ == "__main__":
    main()
