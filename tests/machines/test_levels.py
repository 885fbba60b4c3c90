#!/usr/bin/env python3
# check: machines machines, 700 s
"""The guide's recipe for fencing two nodes: fence_ipmilan as the first level, and sbd as the second (TAP)."""
import time

from lib import tap
from lib.tap import expect

import pair

SERVICE = """primitive files ocf:heartbeat:Filesystem params device=%s directory=/srv/data fstype=ext4 \
op start timeout=120s op stop timeout=120s op monitor interval=60s timeout=120s
group storage files meta resource-stickiness=1000
location on-two storage 100: node2
""" % pair.machine.disk("shared")


class Levels(pair.Pair):
    def set_up(self):
        self.start()
        began = time.time()
        self.fence_through_ipmi()
        self.fence_through_sbd()
        self.type_in("two-nodes.md", "sbd as the second level")
        expect(self.switched(began) == ["node2"], "through IPMI were fenced: %s" % self.switched(began))
        self.wait_back()
        expect(not any(self.was_reset(h, began) for h in self.nodes), "sbd has reset a node")

    def first_level_fails(self):
        self.one.run("mkfs.ext4", "-q", pair.machine.disk("shared"))
        self.load(SERVICE)
        self.add_writer("storage")
        self.records.wait_flowing(self.two)
        for controller in self.controllers.values():
            controller.kill()
        began = time.time()
        self.two.cut(0)
        self.records.wait_flowing(self.one)
        tap.note("node1 took over after %.0f s" % (self.records.times(self.one, began)[0] - began))
        expect(self.was_reset(self.two, began), "sbd has not reset node2")
        expect(not self.switched(began), "through IPMI were fenced: %s" % self.switched(began))
        self.records.expect_kept(self.one)
        self.records.expect_one_writer()
        self.two.heal(0)
        self.wait_complete()

    def steps(self):
        return [("the recipe is typed, and the first level fences", self.set_up),
                *self.check_steps(),
                ("without the management controllers, a node that is cut off is reset through sbd",
                 self.first_level_fails)]


if __name__ == "__main__":
    pair.main(Levels, "t-levels")
