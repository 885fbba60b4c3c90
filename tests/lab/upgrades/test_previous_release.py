#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""Three nodes of the previous release, with sbd as their only fencing, move to this version one after the
other. Nodes of each release are stopped in maintenance while their service runs on, under a DC of the other
release, and this version finishes a roll that the previous one has begun (TAP)."""
import os
import time

from lib import releases
from lib.hosts import lab as L
from lib.hosts import labtest, premises
from lib.hosts.sbd_cluster import WAIT, SbdCluster
from lib.hosts.source import previous_build, with_earlier
from lib.tap import expect

JOB = "test -e /shared/repaired && uname -n >>/shared/rolled"


def is_old(host):
    return "Quorate %s." % releases.previous().version in host.out("pacemakerd", "--version")


class Upgrade:
    def __init__(self, args):
        self.args, self.s, self.boots = args, None, None

    def begin(self):
        s = self.s = SbdCluster("ours+shells", previous_build(self.args), "t-previous")
        premises.allow_ssh(s.lab)
        s.form()
        s.serve("")
        self.boots = [h.nspawn_pid() for h in s.hosts]
        expect(all(map(is_old, s.hosts)), "the hosts run another release")

    # ---- parts of the steps ----

    def maintenance(self, value):
        self.s.first.run("crm_attribute", "-n", "maintenance-mode", "-v", value)

    def start_upgraded(self, host):
        if is_old(host):
            host.replace_stack(self.args.build)
        self.s.c.start_stack([host])
        self.s.c.wait_complete()
        self.s.c.wait_rest()

    def leave_running(self, host, dc_is_old):
        """Stops the ledger's node in maintenance. Returns how often the ledger has been started."""
        s = self.s
        s.wait_writer([host.name])
        self.maintenance("true")
        s.c.wait_rest()
        host.sh("systemctl stop pacemaker && systemctl stop corosync")
        s.c.wait_complete([h.name for h in s.others(host)])
        expect(is_old(s.by_name(s.c.dc(s.first))) == dc_is_old, "the DC runs the other release")
        return s.text("ledger").count("begin")

    def is_unharmed(self):
        self.s.settle()
        self.s.intact()
        expect([h.nspawn_pid() for h in self.s.hosts] == self.boots, "a node was reset")

    def has_stayed(self, starts):
        self.is_unharmed()
        expect(self.s.text("ledger").count("begin") == starts, "the service was restarted")

    # ---- steps ----

    def returns_to_old_dc(self):
        starts = self.leave_running(self.s.target, dc_is_old=True)
        self.start_upgraded(self.s.target)
        self.maintenance("false")
        self.has_stayed(starts)

    def roll(self, status, *options):
        done = self.s.first.run("quorate-roll", *options, check=False, timeout=900)
        expect(done.returncode == status, "status %d:\n%s" % (done.returncode, done.stdout))

    def finishes_roll(self):
        s = self.s
        self.roll(1, "--command", JOB)
        expect(is_old(s.first) and "standby" in s.c.mon(), "the previous release has begun no roll")
        s.first.sh("systemctl stop pacemaker && systemctl stop corosync")
        s.first.replace_stack(self.args.build)
        s.c.start_stack([s.first])
        L.wait_until(lambda: s.c.quorate(s.first) and "OFFLINE" not in s.c.mon(), 90, "the node to join")
        s.c.wait_rest()
        open(os.path.join(s.shared, "repaired"), "w").close()
        self.roll(0, "--continue")
        expect(sorted(s.text("rolled").split()) == [h.name for h in s.hosts], "jobs: " + s.text("rolled"))
        self.is_unharmed()

    def new_dc_waits(self):
        s, last = self.s, self.s.hosts[1]
        s.first.run("crm_resource", "--move", "-r", "ledger", "-N", last.name)
        starts = self.leave_running(last, dc_is_old=False)
        self.maintenance("false")
        time.sleep(2 * WAIT)        # by then the node would count as fenced by its watchdog
        s.one_writer()
        self.start_upgraded(last)
        self.has_stayed(starts)

    def report(self):
        return self.s.c.report() + self.s.report()

    def steps(self):
        return [("three nodes of the previous release serve", self.begin),
                ("the service's node is upgraded in maintenance", self.returns_to_old_dc),
                ("it is stopped in maintenance again, under the old DC", self.returns_to_old_dc),
                ("this version finishes a roll of the previous release", self.finishes_roll),
                ("a new DC waits for the service that the last old node has left", self.new_dc_waits)]


if __name__ == "__main__":
    labtest.main(Upgrade, with_earlier(labtest.parser()))
