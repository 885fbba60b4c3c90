#!/usr/bin/env python3
# check: rest long-lab, 150 s
"""A node of Quorate and one of Pacemaker 3.0 unfence and fence each other, with each as the DC (TAP).

Only a node itself can get its key to the disk, as with fence_scsi. The service needs that key."""
import time

from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.fenced import LEDGER, PORT_A, Fenced, device
from lib.tap import expect

DEVICES = device("switch", ipport=PORT_A) + device(
    "key", agent="fence_lab_key", provides="unfencing", pcmk_host_list="node1 node2")
LEVEL = ('<fencing-topology><fencing-level id="both" target-pattern="node.*" index="1" devices="key,switch"/>'
         '</fencing-topology>')


class Pair(Fenced):
    def __init__(self, args):
        super().__init__(["ours", "debian13"], args.build, "t-mixfence", extra_quorum="    two_node: 1\n")
        self.ours, self.upstream = self.c.hosts

    def wait_keys(self):
        L.wait_until(lambda: sorted(self.text_list("keys")) == ["node1", "node2"], 60,
                     lambda: "both keys, have %s" % self.text_list("keys"))
        self.settle()
        expect("Failed" not in self.c.mon(), "something has failed")

    def set_up(self):
        self.start(DEVICES + LEDGER, more=LEVEL, stonith_enabled="true", stonith_timeout="20s")
        self.ours.run("crm_resource", "-r", "ledger", "-p", "key", "-v", "true")
        self.wait_keys()

    def recovers(self, survivor, victim):
        """The survivor is the DC when it fences the victim, and when it has it unfenced."""
        survivor.run("crm_resource", "--move", "-r", "ledger", "-N", victim.name, check=False)
        self.wait_writer([victim.name])
        survivor.run("crm_resource", "--clear", "-r", "ledger")
        self.c.wait_rest()
        since = time.monotonic()
        victim.power_off()
        self.wait_writer([survivor.name])
        self.wait_keys()
        counts = [self.a.count("off", h.name, since) for h in (victim, survivor)]
        expect(counts == [1, 0], "the switch was asked for %s" % self.a.requests)
        expect(self.c.dc() == survivor.name, "the DC is %s" % self.c.dc())

    def by_command(self, asker, target):
        self.c.wait_rest()
        asker.run("crm_resource", "--move", "-r", "ledger", "-N", asker.name, check=False)
        self.wait_writer([asker.name])
        asker.run("rm", "/shared/keys/" + target.name)
        asker.run("stonith_admin", "--unfence", target.name)
        self.wait_keys()

    def steps(self):
        return [("both nodes are unfenced, and the service starts", self.set_up),
                ("Quorate fences and unfences upstream", lambda: self.recovers(self.ours, self.upstream)),
                ("upstream fences and unfences Quorate", lambda: self.recovers(self.upstream, self.ours)),
                ("stonith_admin on Quorate unfences", lambda: self.by_command(self.ours, self.upstream)),
                ("and the other way round", lambda: self.by_command(self.upstream, self.ours)),
                ("every number of the ledger once", self.intact)]


if __name__ == "__main__":
    labtest.main(Pair)
