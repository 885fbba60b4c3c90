#!/usr/bin/env python3
# check: rest long-lab, 100 s
"""corosync-notifyd's trap about a link reaches a manager that was unknown at first, then down, and whose name
has an IPv6 address too. It is the same trap as upstream's (TAP)."""
import functools
import os

from lib import tree
from lib.hosts import lab as L
from lib.hosts import labtest, unpacked
from lib.tap import expect

LOG = "/var/log/traps"


def set_link(one, two, up):
    """Returns when the notifier has handled that."""
    def events():
        return one.out("journalctl", "-u", "notifier").count("link 1 to node")

    before = events()
    (two.heal if up else two.cut)(1)
    L.wait_until(lambda: events() > before, 60, "the notifier's line about the link")


def failure_traps(host):
    lines = host.read(LOG).splitlines() if os.path.exists(host.path(LOG)) else []
    return [line.split(" ", 1)[1] for line in lines if "disconnected" in line]


class Traps:
    def __init__(self, args):
        self.build, self.received = args.build, {}

    def boot(self, stack):
        lab = L.new_lab("t-snmp", [stack] * 2, self.build)
        L.configure_corosync(lab.hosts())
        for h in lab.hosts():
            h.boot()
            h.run("systemctl", "start", "corosync")
        return lab

    def receive(self, stack):
        lab = self.boot(stack)
        try:
            one, two = lab.hosts()
            if stack != "ours":
                one.add_files(unpacked.files("bookworm", "corosync-notifyd", "libsnmp40", "libsensors5"))
                one.run("ldconfig")
            with open(tree.source("tests/interop/tools/snmp_traps.py"), encoding="utf-8") as manager:
                one.write("/root/manager", manager.read(), 0o755)
            L.wait_until(lambda: "disconnected" not in one.out("corosync-cfgtool", "-s"), 30, "both links")
            one.run("systemd-run", "--unit", "notifier", "--service-type", "notify", "corosync-notifyd", "-f",
                    "-l", "-c", "test", "-m", "udp:manager")
            set_link(one, two, False)
            one.append("/etc/hosts", "::1 manager\n127.0.0.1 manager\n")
            set_link(one, two, True)
            one.run("systemd-run", "-p", "StandardOutput=file:" + LOG, "/root/manager")
            L.wait_until(lambda: ":00A2 " in one.out("cat", "/proc/net/udp"), 30, "the manager's port")
            set_link(one, two, False)
            L.wait_until(lambda: failure_traps(one), 15, "the trap")
            self.received[stack] = failure_traps(one)[0]
        finally:
            lab.down()

    def compare(self):
        expect(self.received["ours"] == self.received["debian"], self.received)

    def steps(self):
        return [(stack + ": the trap arrives", functools.partial(self.receive, stack))
                for stack in ("ours", "debian")] + [("the traps are the same", self.compare)]


if __name__ == "__main__":
    labtest.main(Traps, set_up=0)
