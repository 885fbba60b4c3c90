#!/usr/bin/env python3
# check: rest long-lab, 120 s
"""pcs hides the warning that a change may be lost. The command that doc/safety.md gives for that tells a
script whether all changes are on a majority of the disks (TAP)."""
import re

from lib import tree
from lib.hosts import labtest, pains
from lib.hosts import lab as L
from lib.hosts.changes import FOLDER, Changes
from lib.tap import expect

STATE = "/var/lib/pacemaker"


def command_of_the_manual():
    with open(tree.source("doc/safety.md")) as page:
        return re.search(r"(?m)^    (CIB_require_durable=yes cibadmin .*)", page.read())[1]


class WithPcs(Changes):
    def __init__(self, build):
        super().__init__("t-pcs-disks")
        self.build = build

    @staticmethod
    def all_is_on_disk(host):
        return host.sh(command_of_the_manual(), check=False).returncode == 0

    @staticmethod
    def set_with_pcs(host, name):
        said = host.run("pcs", "node", "attribute", host.name, name + "=1")
        expect("durable" not in said.stdout, "pcs shows the warning now: correct the manual")

    @staticmethod
    def has(host, name):
        return 'name="%s"' % name in host.out("cibadmin", "-Q", "-o", "nodes")

    def with_quorum(self):
        first = self.hosts[0]
        self.set_with_pcs(first, "kept")
        before = first.out("cibadmin", "-Q", "-o", "configuration")
        expect(self.all_is_on_disk(first), "the command fails")
        expect(sum('name="kept"' in h.read(FOLDER + "/cib.xml") for h in self.hosts) >= 2, "too few disks")
        expect(first.out("cibadmin", "-Q", "-o", "configuration") == before, "the command changes something")

    def most_disks_are_read_only(self):
        first, *others = self.hosts
        for host in others:
            host.sh(pains.READ_ONLY.format(FOLDER))
        self.set_with_pcs(first, "late")
        expect(not any(map(self.all_is_on_disk, self.hosts[:2])), "the command succeeds")

    def restart_on_such_a_disk(self):
        self.hosts[2].sh(pains.WRITABLE.format(FOLDER) + "; " + pains.READ_ONLY.format(STATE))
        self.hosts[2].run("systemctl", "restart", "pacemaker")
        self.wait_for(self.hosts)
        expect(self.has(self.hosts[2], "late"), "the node lacks the change")
        self.hosts[1].sh(pains.WRITABLE.format(FOLDER))
        self.hosts[2].run("mount", "-o", "remount,bind,rw", STATE)
        L.wait_until(lambda: 'name="late"' in self.hosts[2].read(FOLDER + "/cib.xml"), 120, "the write")
        L.wait_until(lambda: self.all_is_on_disk(self.hosts[0]), 120, "the disks")

    def without_quorum(self):
        first, second, third = self.hosts
        third.cut()
        self.wait_for([first, second])
        L.wait_until(lambda: "WITHOUT quorum" in self.c.mon(third), 120, "the loss of quorum")
        self.set_with_pcs(third, "lost")
        third.sh("CIB_require_durable=yes pcs resource create new ocf:pacemaker:Dummy --disabled")
        expect(not self.all_is_on_disk(third), "the command succeeds")

    def after_the_return(self):
        first, _, third = self.hosts
        self.set_with_pcs(first, "rival")
        third.heal()
        self.wait_for(self.hosts)
        expect(self.all_is_on_disk(third), "the command fails")
        expect(not self.has(third, "lost"), "the change without quorum has won")
        expect(all(self.has(third, name) for name in ("kept", "late", "rival")), "a change is lost")

    def steps(self):
        return [("three nodes form a cluster", lambda: self.form(self.build, "ours+shells")),
                ("with quorum the command succeeds, and changes nothing", self.with_quorum),
                ("it fails while most disks are read-only", self.most_disks_are_read_only),
                ("a node with such a disk joins, and catches up later", self.restart_on_such_a_disk),
                ("it fails without quorum", self.without_quorum),
                ("it does not tell of a change that is lost already", self.after_the_return)]


if __name__ == "__main__":
    labtest.main(lambda args: WithPcs(args.build))
