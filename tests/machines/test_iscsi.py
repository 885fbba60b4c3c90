#!/usr/bin/env python3
# check: machines machines, 500 s
"""The guide's recipe for fence_scsi, with the kernel's iSCSI target on a third machine (TAP)."""
import time

from lib import tap
from lib.tap import expect

import pair
from pair import succeeds, wait

SERIAL = "0123456789abcdef012345678"
TARGET = """set -e
modprobe -a target_core_iblock iscsi_target_mod
cd /sys/kernel/config/target
disk=$PWD/core/iblock_0/disk group=iscsi/iqn.2026-01.com.example:storage/tpgt_1
mkdir -p $disk iscsi && mkdir -p $group/lun/lun_0 $group/np/%s.3:3260
echo udev_path=%s >$disk/control
echo 1 >$disk/enable
echo %s >$disk/wwn/vpd_unit_serial
ln -s $disk $group/lun/lun_0/disk
for node in node1 node2; do
    mkdir -p $group/acls/iqn.2026-01.com.example:$node/lun_0
    ln -s $PWD/$group/lun/lun_0 $group/acls/iqn.2026-01.com.example:$node/lun_0/disk
done
echo 0 >$group/attrib/authentication
echo 1 >$group/enable
""" % (pair.L.NET[1], pair.machine.disk("data"), SERIAL)
DISK = "/dev/disk/by-id/wwn-0x6001405" + SERIAL
# The first sector, which ext4 does not use
WRITE = "dd if=/dev/zero of=%s bs=512 count=1 oflag=direct" % DISK


class Iscsi(pair.Pair):
    def set_up(self):
        self.start()
        self.third.sh(TARGET)
        self.type_in("iscsi.md", names={"/dev/disk/by-id/iscsi-disk": DISK})
        self.move_to(self.two)
        self.add_writer("storage")
        self.records.wait_flowing(self.two)

    def move_to(self, host):
        self.one.run("crm_standby", "--node", self.other(host).name, "--update", "on")
        self.wait_rest()
        self.one.run("crm_attribute", "--type", "rsc_defaults", "--name", "resource-stickiness", "--update",
                     "100")
        self.one.run("crm_standby", "--node", self.other(host).name, "--delete")
        self.wait_rest()

    def cable(self):
        began = time.time()
        self.two.cut(0)
        self.records.wait_flowing(self.one)
        tap.note("node1 took over after %.0f s" % (self.records.times(self.one, began)[0] - began))
        refused = self.two.sh(WRITE, check=False)
        expect(refused.returncode == 1 and "writing" in refused.stdout, "node2 can write: " + refused.stdout)
        wait(lambda: succeeds(self.two, "crm_mon -1 | grep -q 'reboot of node1 .*failed'"),
             "node2's own attempt to fence node1 to fail")
        self.records.wait_flowing(self.one)
        self.records.expect_kept(self.one)
        self.records.expect_one_writer()

    def rejoin(self):
        self.two.power_off()
        self.two.boot()
        self.wait_back()
        self.two.sh(WRITE)
        self.move_to(self.two)
        self.records.wait_flowing(self.two)
        self.records.expect_kept(self.two)
        self.records.expect_one_writer()

    def steps(self):
        return [("the recipe is typed, and node2 writes", self.set_up),
                *self.check_steps(),
                ("a node that is cut off can no longer write, and cannot fence the other", self.cable),
                ("after its reboot it is unfenced, and writes again", self.rejoin)]


if __name__ == "__main__":
    pair.main(Iscsi, "t-iscsi", third=True)
