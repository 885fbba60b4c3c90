#!/usr/bin/env python3
# check: rest long-lab, 90 s: --mix 0
# check: ports upstream, 90 s: --mix 1
"""Shared faults that a cluster of one node shows, on Quorate and then on upstream (TAP).

A step fails when its fault is gone."""
import time

from lib import cibs
from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.hosts.fenced import OCF_FOLDER, configuration, device
from lib.tap import expect

SLOW_UNIT = """[Service]
ExecStartPre=/bin/sh -c 'until [ -e /run/ready ]; do sleep 0.5; done'
ExecStart=/bin/sleep infinity
TimeoutStartSec=infinity
"""
FENCE_SCSI = """#!/bin/sh
case ${2-$(sed -n 's/^action=//p')} in
metadata) echo '<resource-agent name="fence_scsi"><parameters><parameter name="devices">
    <content type="string"/></parameter></parameters><actions><action name="off"/>
    <action name="on" on_target="1" automatic="1"/></actions></resource-agent>';;
esac
"""


def service(name):
    return cibs.primitive(name, "ocf:lab:Gated")


class OneNode:
    def __init__(self, stack, build):
        self.stack, self.build = stack, build

    def set_up(self):
        lab = L.new_lab("t-one-fault", [self.stack], self.build)
        lab.share_disk()
        self.c = cluster.Cluster(lab)
        self.node = self.c.hosts[0]
        L.configure_corosync(self.c.hosts)
        self.node.write(OCF_FOLDER + "Gated", L.agent("Gated"), 0o755)
        self.node.write("/usr/sbin/fence_scsi", FENCE_SCSI, 0o755)
        self.node.write("/etc/systemd/system/slow.service", SLOW_UNIT)
        self.c.boot()
        cluster.store_cib(self.node, cluster.FIRST_CIB)
        self.restart()

    def restart(self):
        self.node.run("systemctl", "restart", "pacemaker")
        self.c.wait_complete()
        self.c.wait_rest()

    def kill(self, daemon):
        """Returns its process id, once it has been replaced."""
        pid = self.node.pids(daemon)[0]
        self.node.run("kill", "-KILL", str(pid))
        L.wait_until(lambda: set(self.node.pids(daemon)) - {pid}, 30, "another " + daemon)
        self.c.wait_complete()
        return pid

    def add(self, resources, **more):
        self.node.run("cibadmin", "-M", "-c", "-o", "configuration", "-X", configuration(resources, **more))

    def calls(self, name):
        lines = self.node.run("cat", "/shared/calls", check=False).stdout.splitlines()
        return [line.split()[1] for line in lines if line.startswith(name + " ")]

    def start(self, name):
        self.add(service(name))
        L.wait_until(lambda: self.calls(name), 30, name + " to start")
        self.c.wait_rest()

    def unit_is_activating(self):
        def probe(timeout):
            self.node.run("systemctl", "start", "--no-block", "slow")
            self.add(cibs.primitive("slow", "systemd:slow", ops=cibs.op("slow", "monitor", timeout=timeout)),
                     cluster_delay="5s")

        def has_failed():
            return '<failure op_key="slow_monitor_0"' in self.c.mon(None, "--output-as=xml")

        probe("20s")
        time.sleep(8)
        self.node.run("touch", "/run/ready")
        self.c.wait_rest()
        expect(has_failed() == (self.stack == "debian"), self.c.mon())
        self.node.run("crm_resource", "-r", "slow", "--meta", "-p", "target-role", "-v", "Stopped")
        self.c.wait_rest()
        self.node.run("cibadmin", "-D", "--xpath", "//primitive[@id='slow']")
        self.c.wait_rest()
        self.node.run("rm", "/run/ready")
        probe("5s")         # a unit that does not settle fails on both stacks
        L.wait_until(has_failed, 30, "the probe to fail")
        self.node.run("touch", "/run/ready")
        self.add("", cluster_delay="60s")
        self.c.wait_rest()

    def wrong_instance_is_stopped(self):
        def set_meta(name, value):
            self.node.run("crm_resource", "-r", "apps", "--meta", "-p", name, "-v", value, "--force")

        def runs(instance):
            return self.node.run("test", "-e", f"/run/Dummy-{instance}.state", check=False).returncode == 0

        self.add('<clone id="apps">%s</clone>' % cibs.primitive("app", "ocf:pacemaker:Dummy"))
        L.wait_until(lambda: runs("app"), 30, "the anonymous instance")
        self.c.wait_rest()
        self.add("", maintenance_mode="true")
        set_meta("globally-unique", "true")
        self.kill("pacemaker-controld")
        self.add("", maintenance_mode="false")
        L.wait_until(lambda: runs("app:0"), 30, "the unique instance")
        self.c.wait_rest()
        set_meta("globally-unique", "false")
        set_meta("target-role", "Stopped")
        L.wait_until(lambda: not runs("app"), 30, "the stop")
        L.wait_until(self.c.idle, 30, "the DC to be idle")
        expect(runs("app:0"), "the unique instance has stopped too")
        self.node.run("cibadmin", "-D", "--xpath", "//clone[@id='apps']")
        self.c.wait_rest()

    def role_is_forgotten(self):
        def is_promoted():
            return 'role="Promoted"' in self.c.mon(None, "--output-as=xml", "--resource=dbs")

        monitors = cibs.op("db", "monitor", "2s", role="Promoted") + cibs.op("db", "monitor", "3s")
        self.add(cibs.clone("dbs", cibs.primitive("db", cibs.STATEFUL, ops=monitors), promotable="true"))
        L.wait_until(is_promoted, 30, "the promotion")
        self.c.wait_rest()
        self.node.run("crm_resource", "-r", "db", "-p", "notify_delay", "-v", "1")
        self.c.wait_rest()
        expect(is_promoted(), "the reload alone has hidden the role")
        self.add("", maintenance_mode="true")
        L.wait_until(lambda: not is_promoted(), 30, "the status to lose the role")
        self.add("", maintenance_mode="false")
        self.c.wait_rest()

    def disk_is_added(self):
        self.node.sh("usermod --expiredate '' hacluster && echo hacluster:secret | chpasswd && "
                     "systemctl start pcsd && pcs host auth node1 -u hacluster -p secret")
        self.add(device("scsi", "fence_scsi", "unfencing", devices="/dev/one", pcmk_host_list="node1"),
                 stonith_enabled="true")
        self.c.wait_rest()
        self.start("user")
        self.node.run("pcs", "stonith", "update-scsi-devices", "scsi", "add", "/dev/two")
        L.wait_until(lambda: "stop" in self.calls("user"), 15, "the service to stop")

    def report(self):
        return self.c.report()

    def steps(self):
        steps = {"one node starts": self.set_up,
                 "[probe-after-cancellation] a maintenance hides a role": self.role_is_forgotten,
                 "[probe-awaits-unit] only Quorate's probe waits for a unit": self.unit_is_activating,
                 "[scsi-update-restarts] pcs adds a disk, and a service stops": self.disk_is_added,
                 "[former-instance-takes-stop] an instance keeps running": self.wrong_instance_is_stopped}
        return [(f"{self.stack}: {name}", step) for name, step in steps.items()]


if __name__ == "__main__":
    labtest.main(lambda args: [OneNode(stack, args.build) for stack in ("ours+shells", "debian")])
