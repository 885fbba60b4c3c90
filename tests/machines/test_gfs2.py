#!/usr/bin/env python3
# check: machines machines, 1200 s
"""The guide's recipe for GFS2, with sbd on a disk and an emulated watchdog. Both nodes append to one file,
and no synced record is lost (TAP)."""
import time

from lib.tap import expect

import pair
from pair import succeeds, wait

# Debian's sbd brings upstream's libstonithd, which the loader would prefer
OWN_LIBRARY = "/usr/lib/x86_64-linux-gnu/quorate"
DLM_STONITH = """#!/bin/sh
LD_LIBRARY_PATH=%s LD_DEBUG=libs LD_DEBUG_OUTPUT=/var/log/dlm_stonith exec /usr/sbin/dlm_stonith.real "$@"
""" % OWN_LIBRARY


class Gfs2(pair.Pair):
    fencings = 0

    def set_up(self):
        self.start()
        for h in self.nodes if self.ours else ():
            h.run("mv", "/usr/sbin/dlm_stonith", "/usr/sbin/dlm_stonith.real")
            h.write("/usr/sbin/dlm_stonith", DLM_STONITH, 0o755)
        self.fence_through_sbd()
        self.type_in("gfs2.md")
        self.add_writer("storage")
        self.records.wait_flowing(*self.nodes)

    def alone(self):
        return succeeds(self.one, "[ \"$(dlm_tool ls | grep members | sort -u | xargs)\" = 'members 1' ]")

    def survives(self, fault, repair=lambda: None, fenced=True):
        """node1 goes on after a fault of node2, which then comes back. Returns when that began."""
        began = time.time()
        fault()
        wait(self.alone, "DLM to recover on node1")
        self.records.wait_flowing(self.one)
        self.tell_pause(self.one, began)
        repair()
        self.records.wait_flowing(self.two)
        self.wait_back()
        self.records.expect_kept(self.two)
        expect(not self.was_reset(self.one, began), "node1 was reset")
        if self.ours:
            self.recorded(fenced)
        return began

    def recorded(self, fenced):
        """One fencing is listed once, however many have asked for it."""
        self.fencings += fenced
        listed = [t.attrib for i in self.incidents(self.one, 0)
                  for t in i.iterfind("trouble[@kind='fenced']")]
        expect(sum(int(t["count"]) for t in listed) == self.fencings, "crm_incidents lists %s" % listed)

    def power_cut(self):
        self.survives(self.two.power_off, self.two.boot)

    def own_library(self):
        loaded = self.one.sh("cat /var/log/dlm_stonith.*").stdout
        expect("calling init: %s/libstonithd.so" % OWN_LIBRARY in loaded,
               "dlm_stonith loaded:\n" + loaded[-999:])
        self.one.sh("journalctl -t dlm_controld | grep 'fence result 2 .* result 0 exit status'")

    def cable(self):
        began = self.survives(lambda: self.two.cut(0), lambda: self.two.heal(0))
        expect(self.was_reset(self.two, began), "node2 was not reset")

    def signal(self, name, program):
        began = self.survives(lambda: self.two.later("pkill", "-" + name, "-x", program))
        expect(self.was_reset(self.two, began), "node2 was not reset")
        return began

    def sbd_frozen(self):
        began = self.signal("STOP", "sbd")
        expect(any(at >= began for at in self.two.events("WATCHDOG")),
               "it was not the watchdog that reset node2")

    def orderly_stop(self):
        began = self.survives(lambda: self.two.run("systemctl", "stop", "pacemaker", "corosync"),
                              lambda: self.two.run("systemctl", "start", "pacemaker"), fenced=False)
        expect(not self.was_reset(self.two, began), "node2 was reset")

    def steps(self):
        return [("the recipe is typed, and both nodes write", self.set_up),
                *self.check_steps(),
                ("power cut", self.power_cut),
                *[("DLM has fenced through Quorate's libstonithd", self.own_library)] * self.ours,
                ("the cluster's cable is cut", self.cable),
                ("corosync is killed", lambda: self.signal("KILL", "corosync")),
                ("corosync is frozen", lambda: self.signal("STOP", "corosync")),
                ("sbd is frozen, and the watchdog resets the node", self.sbd_frozen),
                ("an orderly stop fences nobody", self.orderly_stop)]


if __name__ == "__main__":
    pair.main(Gfs2, "t-gfs2")
