#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""The guide's pages on virtual machines and their rows for pcs, typed on hosts with libvirt and qemu (TAP).

Two hosts are the cluster, and the third is beta's hypervisor. Beta is a container, so a small guest stands in
for it there: beta loses its power when the qemu of that guest ends."""
import os
import threading

from lib.hosts import cluster, guide, labtest, premises
from lib.hosts import lab as L
from lib.tap import expect

# force_stop: these guests do not react to their power button
NAMES = {r"\bkvm2\b": "node3", "migration_transport=": "force_stop=true migration_transport="}
# A guest sends one byte to its serial port at each boot, and hangs: mov dx, 0x3f8; out dx, al; cli; hlt
BOOT_SECTOR = bytes.fromhex("baf803 ee fa f4").ljust(510, b"\xf4") + b"\x55\xaa"
DOMAIN = """<domain type="qemu">
  <name>{0}</name> <memory unit="MiB">32</memory> <os><type arch="x86_64" machine="pc">hvm</type></os>
  <devices>
    <disk type="file"><source file="/shared/disk"/><target dev="vda" bus="virtio"/><readonly/></disk>
    <serial type="file"><source path="/shared/{0}.boots" append="on"/></serial>
    <controller type="usb" model="none"/> <memballoon model="none"/>
  </devices>
</domain>"""
# In containers libvirt cannot confine qemu, and all hosts have the same ID in their firmware.
FOR_CONTAINERS = {
    "/etc/libvirt/qemu.conf": 'security_driver = "none"\ncgroup_controllers = []\nnamespaces = []\n'
                              "remember_owner = 0\nmax_core = 0\n",
    "/etc/libvirt/libvirtd.conf": 'host_uuid_source = "machine-id"\n',
}


def has_guest(host, name):
    return host.run("pgrep", "-f", "guest=%s," % name, check=False).returncode == 0


class Guests:
    def __init__(self, args):
        self.lab = L.new_lab("t-libvirt", ["ours+libvirt"] * 3, args.build)
        self.lab.share_disk()
        self.c = cluster.Cluster(self.lab)
        self.hypervisor = self.c.hosts.pop()
        self.alpha, self.beta = self.c.hosts

    def boot(self):
        premises.allow_ssh(self.lab)
        L.configure_corosync(self.c.hosts, links=1, extra_totem="    token: 8000\n",
                             extra_quorum="    two_node: 1\n")
        with open(self.lab.shared + "/disk", "wb") as f:
            f.write(BOOT_SECTOR.ljust(1 << 20, b"\0"))
        for h in self.lab.hosts():
            for path, text in FOR_CONTAINERS.items():
                h.write(path, text)
            h.boot()
        self.c.form()
        self.hypervisor.run("systemctl", "start", "libvirtd")
        self.define(self.hypervisor, "guest-b")
        self.hypervisor.run("virsh", "start", "guest-b")
        self.wait_boots("guest-b", 1)

    @staticmethod
    def define(host, name):
        host.run("virsh", "define", "/dev/stdin", input=DOMAIN.format(name))

    def follow(self, page, heading, before=None):
        return guide.Recipe("guide/" + page, self.c.hosts, NAMES).follow(heading, before)

    def boots(self, name):
        return os.path.getsize("%s/%s.boots" % (self.lab.shared, name))

    def wait_boots(self, name, count):
        L.wait_until(lambda: self.boots(name) >= count, 30, name + " to boot")
        expect(self.boots(name) == count, "%s has booted %d times, not %d" % (name, self.boots(name), count))

    def expect_guest(self, host, boots):
        self.c.wait_rest()
        hosts = [h.name for h in self.c.up_hosts() if has_guest(h, "vm1")]
        expect(hosts == [host.name], "the guest runs on %s" % hosts)
        expect(host.name in self.alpha.out("crm_resource", "--locate", "-r", "vm1"), "it is shown elsewhere")
        expect("Failed" not in self.c.mon(), "an action has failed")
        self.wait_boots("vm1", boots)

    def add_device(self):
        expect("Status: ON" in self.follow("virtual-fencing.md", "With libvirt"), "beta's guest is not on")
        self.c.wait_rest()

    def prefer_alpha(self):
        """Weaker than the guest's stickiness."""
        self.alpha.run("cibadmin", "-C", "-o", "constraints", "-X",
                       '<rsc_location id="first" rsc-pattern="^vm" node="node1" score="50"/>')

    def hand_over(self):
        self.follow("virtual-machines.md", "Prepare the hosts")
        self.define(self.alpha, "vm1")
        self.prefer_alpha()
        self.follow("virtual-machines.md", "Hand a guest to the cluster")
        self.expect_guest(self.alpha, boots=1)
        needs = self.alpha.out("cibadmin", "-Q", "--xpath", "//primitive[@id='vm1']/utilization")
        expect(all('name="%s"' % name in needs for name in ("cpu", "host_memory", "hv_memory")), needs)

    def migrate(self, heading, target):
        self.follow("virtual-machines.md", heading)
        self.expect_guest(target, boots=1)

    def with_pcs(self):
        self.follow("virtual-machines.md", "Remove a guest")
        expect(not any(has_guest(h, "vm1") for h in self.c.hosts), "the guest still runs")
        self.alpha.run("pcs", "stonith", "delete", "power-node2")
        self.follow("pcs.md", "Virtual machines",
                    {"pcs node standby": lambda: self.expect_guest(self.alpha, boots=2)})
        self.expect_guest(self.beta, boots=2)

    def host_is_lost(self):
        qemu, = self.hypervisor.pids("qemu-system-x86_64")

        def end_with_qemu():
            self.hypervisor.run("pidwait", "-f", "guest=guest-b,", check=False)
            self.beta.power_off()

        threading.Thread(target=end_with_qemu, daemon=True).start()
        self.beta.cut()
        L.wait_until(lambda: has_guest(self.alpha, "vm1"), 60, "the guest on alpha")
        expect(qemu not in self.hypervisor.pids("qemu-system-x86_64"), "beta was not fenced first")
        self.wait_boots("guest-b", 2)
        self.expect_guest(self.alpha, boots=3)

    def steps(self):
        return [("two nodes and a hypervisor", self.boot),
                ("fence_virsh becomes beta's device", self.add_device),
                ("the cluster boots a guest", self.hand_over),
                ("a standby moves it without a boot", lambda: self.migrate("Empty a host", self.beta)),
                ("the cluster follows a move by hand", lambda: self.migrate("Migrate by hand", self.alpha)),
                ("the guest is removed, and added and moved with pcs", self.with_pcs),
                ("a lost host is fenced through libvirt, and its guest boots elsewhere", self.host_is_lost)]

    def report(self):
        return self.c.report()


if __name__ == "__main__":
    labtest.main(Guests)
