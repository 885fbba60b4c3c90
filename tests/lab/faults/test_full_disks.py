#!/usr/bin/env python3
# check: full lab, 60 s
"""The disks of three nodes fill up. A change succeeds all the same. If most of them cannot store it, the
command warns, and the cluster shows that until they can (TAP)."""
from lib import tap
from lib.hosts import labtest, pains
from lib.hosts import lab as L
from lib.hosts.changes import FOLDER, Changes
from lib.tap import expect

NAME = "t-disks"
NOT_DURABLE = "The change is in effect, but not known to be durable: it is not on the disks of node2, node3\n"
# a command, and what it prints meanwhile
SIGNS = {"crm_mon -1": "not on a majority of the disks (missing on node2, node3)",
         "crm_mon -1 --include=diagnosis": "node2 is online: it lacks changes of the configuration",
         "crm_mon --output-as=prometheus": 'cib_unreplicated{node="node2"} 1'}


class FullDisks(Changes):
    def __init__(self, build):
        super().__init__(NAME)
        self.build = build

    def one_is_full(self):
        first, second, third = self.hosts
        third.sh(pains.FULL.format(FOLDER))
        self.change(first)
        expect(not self.not_on_disk(first) and not self.not_on_disk(second), "a disk with room lacks it")
        expect(self.not_on_disk(third), "the full disk has it")

    def most_are_full(self):
        first, second, _ = self.hosts
        second.sh(pains.FULL.format(FOLDER))
        said = self.ask(first)
        tap.note("status %d: %s" % (said.returncode, " ".join(said.stdout.split())))
        expect(said.returncode == 0, "a change that is in effect fails")
        expect(said.stdout == "warning: " + NOT_DURABLE, "the warning does not name the nodes")
        L.wait_until(lambda: self.signs(second) == list(SIGNS), 30, lambda: "all of %s" % self.signs(second))

    @staticmethod
    def signs(host):
        return [command for command, text in SIGNS.items() if text in host.out(*command.split())]

    def failure_is_wanted(self):
        said = self.ask(self.hosts[0], "CIB_require_durable=yes")
        expect(said.returncode != 0 and NOT_DURABLE in said.stdout, "the command says: " + said.stdout)

    def has_room(self):
        first, second, third = self.hosts
        second.sh(pains.WRITABLE.format(FOLDER))
        said = self.ask(first, "CIB_require_durable=yes")
        expect(said.returncode == 0, "the command says: " + said.stdout)
        L.wait_until(lambda: not self.signs(third), 30, lambda: "the end of %s" % self.signs(third))
        expect(not self.not_on_disk(second), "the disk that has room again lacks the change")
        third.sh(pains.WRITABLE.format(FOLDER))
        self.all_are_kept()

    def outlasts_the_power(self):
        first, second, third = self.hosts
        third.sh(pains.FULL.format(FOLDER))
        self.change(first)
        self.power_fails([second, third])
        self.all_are_kept()

    def steps(self):
        return [("three nodes form a cluster", lambda: self.form(self.build)),
                ("with one peer's disk full a change succeeds", self.one_is_full),
                ("with both full it succeeds with a warning", self.most_are_full),
                ("it fails for who requires that it is durable", self.failure_is_wanted),
                ("with room again changes succeed, and reach all disks", self.has_room),
                ("a change that a full disk has missed outlasts a power failure", self.outlasts_the_power)]


if __name__ == "__main__":
    labtest.main(lambda args: FullDisks(args.build))
