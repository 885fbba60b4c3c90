#!/usr/bin/env python3
# check: machines machines, 1000 s
"""The guide's recipe for NFS on DRBD, with DRBD's own fence handlers. A client on a third machine and a
writer on the primary lose no synced record (TAP)."""
import time

from lib.hosts import machine
from lib.tap import expect

import pair
from pair import succeeds, wait

CIB_FOLDER = "/var/lib/pacemaker/cib"
CONSTRAINT = "cibadmin --query --scope constraints | grep -q drbd-fence-by-handler-data-disks"


class Drbd(pair.Pair):
    def set_up(self):
        self.create()
        for h in self.nodes:        # a disk of its own, which can hang or fill while the logs go on
            owner = ":".join(self.ids_of_daemon(h))
            pair.L.run("mkfs.ext4", "-q", "-E", "root_owner=" + owner, h.file("small"))
            h.write("/etc/fstab", "%s %s ext4 defaults 0 0\n" % (machine.disk("small"), CIB_FOLDER))
        self.boot()
        self.fence_through_ipmi()
        self.type_in("drbd-nfs.md")
        self.add_writer("nfs")
        self.third.later("writer", "/mnt/client-records")
        self.records.wait_flowing(self.third, self.primary())

    @staticmethod
    def ids_of_daemon(host):
        return next(line for line in host.read("/etc/passwd").splitlines()
                    if "hacluster" in line).split(":")[2:4]

    def primary(self):
        return self.host_of("files")

    def serves(self, host, since, fenced=()):
        self.records.wait_flowing(host, self.third)
        self.tell_pause(self.third, since)
        self.records.expect_kept(host)
        self.records.expect_one_writer()
        expect(self.switched(since) == [h.name for h in fenced], "fenced were %s" % self.switched(since))

    def whole_again(self):
        wait(lambda: succeeds(self.one, "grep -q UpToDate/UpToDate /proc/drbd && ! " + CONSTRAINT),
             "DRBD to be in sync, and its constraint to be gone")
        self.wait_back()

    def metrics(self):
        text = self.primary().out("crm_mon", "--output-as=prometheus")
        expect('disk_state="uptodate"' in text and "\nha_cluster_drbd_quorum" not in text, text)

    def standby(self):
        old, began = self.primary(), time.time()
        old.run("crm_standby", "--update", "on")
        self.serves(self.other(old), began)
        old.run("crm_standby", "--delete")
        self.whole_again()

    def reboot(self):
        old, began = self.primary(), time.time()
        old.later("systemctl", "reboot")
        self.serves(self.other(old), began)
        wait(lambda: self.was_reset(old, began), old.name + " to reboot")
        self.whole_again()

    def power_cut(self):
        old, began = self.primary(), time.time()
        old.power_off()
        # fence_ipmilan finds it off, and only switches it on
        self.serves(self.other(old), began)
        self.whole_again()
        expect(succeeds(self.one, "stonith_admin --history %s | grep -q succe" % old.name),
               "it was not fenced")

    def goes_on_alone(self, fault, repair):
        """fault and repair take the secondary."""
        primary, began = self.primary(), time.time()
        fault(self.other(primary))
        wait(lambda: succeeds(primary, "! grep -q cs:Connected /proc/drbd && " + CONSTRAINT),
             "DRBD to drop its peer, and its handler to add the constraint")
        self.serves(primary, began)
        repair(self.other(primary))
        self.whole_again()
        expect(self.primary() is primary, "the services have moved")

    def link_cut(self):
        self.goes_on_alone(lambda h: h.cut(1), lambda h: h.heal(1))

    def stalled(self):
        self.goes_on_alone(lambda h: h.stall("data", "small"),
                           lambda h: h.stall("data", "small", stalled=False))

    def full(self):
        def fill(h):
            h.sh("cat /dev/zero >%s/ballast; sync" % CIB_FOLDER, check=False)
            h.cut(1)

        def free(h):
            h.run("rm", CIB_FOLDER + "/ballast")
            h.heal(1)

        self.goes_on_alone(fill, free)

    def steps(self):
        return [("the recipe is typed, and a client writes over NFS", self.set_up),
                *self.check_steps(),
                *[("a healthy volume has metrics, and none for quorum", self.metrics)] * self.ours,
                ("standby of the primary", self.standby),
                ("reboot of the primary", self.reboot),
                ("power cut of the primary", self.power_cut),
                ("the replication link is cut", self.link_cut),
                ("the secondary's disks hang", self.stalled),
                ("the secondary has no room for its CIB when the link is cut", self.full)]


if __name__ == "__main__":
    pair.main(Drbd, "t-drbd", third=True)
