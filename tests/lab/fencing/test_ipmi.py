#!/usr/bin/env python3
# check: full lab, 60 s
"""A node is fenced through Debian's fence_ipmilan and ipmitool as they are, and OpenIPMI's simulator of a
management controller. The device names its machine with plug (TAP)."""
import time

from lib.hosts import bmc, labtest, roots, unpacked
from lib.hosts import lab as L
from lib.hosts.fenced import LEDGER, PORT_A, Fenced, device
from lib.tap import expect

HUB, PORT = "%s.%d" % (L.NET[0], L.HUB_OCTET), 9001
AGENT = ("fence-agents", "python3-pexpect", "python3-ptyprocess", "python3-pycurl", "libcurl3-gnutls",
         "ipmitool", "libfreeipmi17")
FADING = 6      # seconds until the power is gone: ipmitool repeats a request that is unanswered for so long


def start(f):
    for h in f.c.hosts:
        h.add_files(unpacked.files(roots.machine_release(), *AGENT), ("usr",), replace=False)
    f.start(device("ipmi", "fence_ipmilan", plug=HUB, port_as_ip=1, ipport=PORT, username="admin",
                   password="secret", lanplus=1, cipher=3, pcmk_host_list="node3") + LEDGER,
            constraints='<rsc_location id="at-3" rsc="ledger" node="node3" score="100"/>',
            stonith_enabled="true")


def slow_down(switch):
    cut_power = switch.cut_power

    def fade(host):
        time.sleep(FADING)
        cut_power(host)

    switch.cut_power = fade


def cut_off(f):
    third = f.by_name("node3")
    expect(f.writer() == third.name, "the writer runs on %s" % f.writer())
    slow_down(f.a)
    third.cut()
    f.wait_writer(["node1", "node2"])
    requests = [(action, name) for _, action, name in f.a.requests]
    expect(requests == [("off", "node3"), ("on", "node3")], "the switch was asked for %s" % requests)
    expect(not f.text("violations"), "two nodes wrote: " + f.text("violations"))


class Ipmi(Fenced):
    def __init__(self, build):
        super().__init__(["ours"] * 3, build, "t-ipmi")
        self.lab.cleanup.enter_context(bmc.controller(self.lab, "node3", HUB, PORT, PORT_A))

    def steps(self):
        return [("three nodes run a device of fence_ipmilan", lambda: start(self)),
                ("a node that is cut off is reset through its controller", lambda: cut_off(self))]


if __name__ == "__main__":
    labtest.main(lambda args: Ipmi(args.build))
