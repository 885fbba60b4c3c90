#!/usr/bin/env python3
# check: rest long-lab, 180 s
# check: rest debian13, 180 s: --debian13
"""The guide's recipe for sbd: each command in its order on three hosts, and each fencing in it resets the
node that it names (TAP)."""
from lib.hosts import cluster, guide, labtest, sbd
from lib.hosts import lab as L
from lib.tap import expect

IN_THE_LAB = {**guide.NAMES, "/dev/watchdog": "/dev/null", "/dev/disk/by-id/small-disk": sbd.DISK,
              "SBD_DELAY_START=yes": "SBD_DELAY_START=2"}
SETTINGS = "/etc/default/sbd"


class Section:
    def __init__(self, lab):
        self.c = cluster.Cluster(lab)
        self.one = self.c.hosts[0]
        lab.cleanup.enter_context(sbd.shared_disk(lab))

    def start(self):
        L.configure_corosync(self.c.hosts)
        self.c.boot()
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete()

    def fence(self, command):
        """The host is booted only when the command has ended, as with a real machine's self-test."""
        victim = self.c.by_name(command.split()[-1])
        self.c.wait_rest()
        sbd.prepare_self_fencing(victim)
        guide.type_at(self.one, command)
        expect(self.c.up_hosts() == [h for h in self.c.hosts if h is not victim],
               "only %s must be down; up are %s" % (victim.name, [h.name for h in self.c.up_hosts()]))
        victim.boot()
        self.c.start_stack([victim])
        self.c.wait_complete()

    def type(self, typed):
        command = guide.in_the_lab(typed.text, IN_THE_LAB)
        if command.startswith("apt install sbd"):
            sbd.install(self.c.hosts)
        elif command.startswith("$EDITOR"):
            expect(command.split()[1] == SETTINGS, "sbd reads " + SETTINGS)
            added = guide.in_the_lab("\n".join(typed.lines), IN_THE_LAB)
            for h in self.c.hosts:
                h.write(SETTINGS, h.read(SETTINGS) + added + "\n")
        elif command.startswith("stonith_admin --reboot"):
            self.fence(command)
        else:
            for h in self.c.hosts if typed.where == "every node" else [self.one]:
                guide.type_at(h, command)
                self.c.wait_complete()

    def steps(self):
        return [("three hosts are a cluster", self.start)] + [
            (typed.text, lambda typed=typed: self.type(typed)) for typed in guide.commands("guide/sbd.md")
        ] + [("the check finds nothing", lambda: guide.expect_no_findings(self.c.hosts))]

    def report(self):
        return self.c.mon()


if __name__ == "__main__":
    labtest.main(lambda args: Section(L.new_lab("t-guide-sbd", ["ours+shells"] * 3, args.build)))
