#!/usr/bin/env python3
# check: rest long-lab, 130 s
"""[idle-node-fenced] One of two nodes leaves the ring just as the other's controller starts, on Quorate and
then on Pacemaker 2.1.5 (TAP).

The controller cannot tell whether that node was idle, or has started a controller behind a split. Quorate
fences it in both cases. Upstream fences it in neither, and runs the service twice after the split."""
import os
import re

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.cluster import store_cib
from lib.hosts.fenced import LEDGER, PORT_A, Fenced, device
from lib.tap import expect

LOG = "/var/log/pacemaker/pacemaker.log"
SIGHTING = r"pacemaker-controld *\[(\d+)\].*Node node2 state is now member"
SWITCH = device("switch", ipport=PORT_A, pcmk_host_list="node1 node2", pcmk_delay_base="node1:30s")
CIB = cibs.document(cibs.configuration(SWITCH + LEDGER, options={"stonith-action": "off"},
                                       nodes=cibs.members(["node1", "node2"])))


class Pair(Fenced):
    """Both nodes run only corosync. A split goes unnoticed for longer than Pacemaker takes to start."""

    def __init__(self, stack, build):
        super().__init__([stack] * 2, build, "t-fencing-i")
        self.one, self.two = self.c.hosts
        L.configure_corosync(self.c.hosts, extra_totem="    token: 9000\n", extra_quorum="    two_node: 1\n")
        self.c.boot()
        for h in self.c.hosts:
            store_cib(h, CIB)
            h.run("systemctl", "start", "corosync")
        L.wait_until(lambda: all(h.run("corosync-quorumtool", "-s") for h in self.c.hosts), 30, "quorum")

    def wait_sighting(self):
        def is_logged():
            return os.path.exists(self.one.path(LOG)) and re.search(SIGHTING, self.one.read(LOG))
        L.wait_until(is_logged, 30, "the controller to see node2 in the ring")


def idle_node_leaves(s):
    """The moment lasts only a second. So first the ring stands still, and then the controller."""
    s.two.run("systemctl", "kill", "--signal=STOP", "corosync")
    s.c.start_stack([s.one])
    s.wait_sighting()
    controller = re.search(SIGHTING, s.one.read(LOG))[1]
    s.one.run("kill", "-STOP", controller)
    s.two.run("systemctl", "kill", "--signal=CONT", "corosync")
    s.two.run("systemctl", "stop", "corosync")
    L.wait_until(lambda: "node2" not in s.one.out("corosync-quorumtool", "-l"), 30, "a ring without node2")
    s.one.run("kill", "-CONT", controller)
    s.wait_writer(["node1"])


def both_start_behind_a_split(s):
    s.one.part_from([s.two])
    s.two.part_from([s.one])
    s.c.start_stack(s.c.hosts)
    s.wait_sighting()
    if s.one.stack == "ours":
        s.wait_writer(["node1"])
        s.one_writer()
    else:
        L.wait_until(lambda: s.text("violations"), 30, "a second writer")


class IdleNode:
    def __init__(self, stack, build):
        self.stack, self.build = stack, build

    def show(self, case):
        s = Pair(self.stack, self.build)
        try:
            case(s)
            expect(s.two.running() == (self.stack != "ours"), "the switch was asked for %s" % s.a.requests)
        finally:
            s.down()

    def steps(self):
        return [(self.stack + ": the other node is idle", lambda: self.show(idle_node_leaves)),
                (self.stack + ": it starts behind a split", lambda: self.show(both_start_behind_a_split))]


if __name__ == "__main__":
    labtest.main(lambda args: [IdleNode(stack, args.build) for stack in ("ours", "debian")], set_up=0)
