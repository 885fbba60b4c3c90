#!/usr/bin/env python3
# check: rest long-lab, 300 s
"""Halfway through an upgrade, the DC is lost while one operation of each kind is pending (TAP).

The node that has the operations reports them to the next DC. One of these two nodes runs the previous
release, and the other this version. Only the lost DC may be fenced, and no service may suffer."""
import functools

from lib import releases
from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.hosts.source import previous_build, with_earlier
from lib.tap import expect

from pending_cluster import ACTIONS, PendingCluster

RELEASE = releases.previous().version
# Who still runs the release. node2 has the operations, or the connection to node4; node3 is the next DC.
OLD = {"the next DC": ("node1", "node3"), "the reporting node": ("node1", "node2", "node4")}


def lose_dc(args, place, old):
    t = PendingCluster(["ours"] * 4, args.build, "t-pnd-old", place)
    try:
        t.create(dict.fromkeys(old, previous_build(args)))
        versions = {h.name for h in t.c.hosts if f"Quorate {RELEASE}." in h.out("crm_mon", "--version")}
        expect(versions == set(old), f"these run {RELEASE}: {versions}")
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
        self.args = args

    def steps(self):
        return [(f"{place}: {who} runs {RELEASE}", functools.partial(lose_dc, self.args, place, old))
                for place in ("other", "remote") for who, old in OLD.items()]


if __name__ == "__main__":
    labtest.main(Upgrades, with_earlier(labtest.parser()), set_up=0)
