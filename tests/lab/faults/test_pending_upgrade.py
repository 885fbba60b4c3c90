#!/usr/bin/env python3
# check: rest long-lab, 300 s
"""Halfway through an upgrade from 0.10, the DC is lost while one operation of each kind is pending (TAP).

The node that has the operations reports them to the next DC, and 0.11 has changed that report. So one of the
two nodes runs 0.10, and the other this version. Only the lost DC may be fenced, and no service may suffer."""
import functools

from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.hosts.source import installed_release
from lib.tap import expect

from pending_cluster import ACTIONS, PendingCluster

RELEASE = "dc4c6db0"
# Who still runs the release. node2 has the operations, or the connection to node4; node3 is the next DC.
OLD = {"the next DC": ("node1", "node3"), "the reporting node": ("node1", "node2", "node4")}


def lose_dc(build, place, old):
    t = PendingCluster(["ours"] * 4, build, "t-pnd-old", place)
    try:
        t.create(dict.fromkeys(old, installed_release(RELEASE)))
        versions = {h.name for h in t.c.hosts if "0.10.0" in h.out("crm_mon", "--version")}
        expect(versions == set(old), f"these run 0.10: {versions}")
        pending = t.begin_operations()
        expect(set(pending) == set(ACTIONS), f"only these have begun: {pending}")
        cluster.favour(t.refuge, [t.host])
        t.switch.cut_power(t.dc)
        L.wait_until(lambda: t.switch.count("reboot", t.dc.name), 90, "the fencing")
        L.wait_until(lambda: t.c.dc(t.refuge) == t.refuge.name, 30, "node3 to be the DC")
        t.let_operations_last()
        harm = t.harm()
        expect(harm == {"fenced node1"}, f"harm: {sorted(harm)}")
        # A DC that cannot read the report sends these again, although the service has moved by then.
        halves = [" ".join(call[:2]) for call in t.calls()[t.before:] if call[1].startswith("migrate_")]
        expect(len(halves) == len(set(halves)), f"a live migration was repeated: {halves}")
    finally:
        t.lab.down()


class Upgrades:
    def __init__(self, args):
        self.build = args.build

    def steps(self):
        return [(f"{place}: {who} runs 0.10", functools.partial(lose_dc, self.build, place, old))
                for place in ("other", "remote") for who, old in OLD.items()]


if __name__ == "__main__":
    labtest.main(Upgrades, set_up=0)
