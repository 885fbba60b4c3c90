#!/usr/bin/env python3
# check: rest long-lab, 600 s: --mix 0
# check: rest long-lab, 700 s: --mix 1
# check: rest long-lab, 700 s: --mix 2
"""What follows when a node with sbd is stopped, shut down or loses its sbd (doc/guide/watchdog.md), with the
real sbd and a watchdog that cuts the power. The clusters are three nodes without a disk, two nodes with a
disk, and two nodes with a quorum device (TAP)."""
import os

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest, sbd
from lib.hosts.sbd_cluster import SbdCluster
from lib.tap import expect

FORMS = ("no disk", "a disk", "a quorum device")
SBD_S = 10
DEVICE = ("    device {\n model: net\n votes: 1\n timeout: 5000\n sync_timeout: 9000\n net {\n host: %s.3\n"
          " algorithm: ffsplit\n tls: off\n }\n }\n" % L.NET[0])
# systemd stops this unit last, and only in an orderly shutdown.
MARK = ("[Unit]\nBefore=corosync.service sbd.service\n[Service]\nRemainAfterExit=yes\n"
        "ExecStop=/bin/touch /shared/in-order-%H\n")
JOB_STATE = "/run/Dummy-job.state"


class Outcomes:
    def __init__(self, build, form):
        self.build, self.form = build, form
        self.has_disk, self.has_arbiter = form == "a disk", form == "a quorum device"
        self.s = None

    def steps(self):
        steps = [("the cluster serves", self.set_up),
                 ("a service that was left running waits for its node, and no other does", self.node_is_left),
                 ("a node that never returns needs a confirmation", self.node_never_returns),
                 ("a machine is shut down in maintenance", self.shut_down_in_maintenance),
                 ("a machine is shut down outside a maintenance", self.shut_down),
                 ("a machine is rebooted in maintenance", self.reboot),
                 ("a node whose sbd is killed is reset", self.sbd_dies),
                 ("a node that panics is reset", self.pacemaker_panics),
                 ("the cluster is stopped node by node", self.stop_node_by_node),
                 ("the cluster is stopped by pcs", self.stop_by_pcs)]
        if self.has_arbiter:
            steps.append(("the last node is shut down", self.survivor_is_shut_down))
        return [("with %s: %s" % (self.form, name), step) for name, step in steps]

    def report(self):
        return self.s.report()

    def set_up(self):
        s = self.s = SbdCluster("ours+shells", self.build, "t-sbd-end%d" % FORMS.index(self.form),
                                members=2 if self.has_disk else 3)
        if self.has_arbiter:
            s.members = s.hosts[:2]
            s.target = s.members[1]
            L.configure_corosync(s.members, extra_quorum=DEVICE)
        self.dogs = [s.lab.cleanup.enter_context(sbd.Watchdog(s.shared, h, SBD_S)) for h in s.members]
        if self.has_disk:
            L.configure_corosync(s.members, extra_quorum="    two_node: 1\n")
            s.lab.cleanup.enter_context(sbd.shared_disk(s.lab))
        s.c.boot()
        s.c.hosts = s.members
        for dog in self.dogs:
            self.prepare(dog.host, dog.device)
        if self.has_disk:
            s.first.run("sbd", "-d", sbd.DISK, "-1", str(SBD_S), "-4", str(2 * SBD_S), "create")
        if self.has_arbiter:
            s.hosts[2].run("systemd-run", "-p", "RuntimeDirectory=corosync-qnetd", "corosync-qnetd",
                           "-f", "-s", "off")
        self.start(s.members)
        job = cibs.primitive("job", params={"state": JOB_STATE}, ops=cibs.op("job", "monitor", "2s"))
        disk = cibs.primitive("disk", "stonith:fence_sbd", {"devices": sbd.DISK}) if self.has_disk else ""
        s.serve(job + disk + cibs.clone("helpers", cibs.primitive("helper")),
                cibs.location("job", s.first.name, 100), wait=0 if self.has_disk else 3 * SBD_S)
        self.settle()

    def prepare(self, h, device):
        sbd.install([h], SBD_WATCHDOG_TIMEOUT=SBD_S, SBD_WATCHDOG_DEV=device, SBD_OPTS='"-R -T"',
                    SBD_DEVICE=sbd.DISK if self.has_disk else None)
        sbd.enable([h])
        h.append("/etc/default/pacemaker", "PCMK_fail_fast=yes\n")
        h.write("/etc/systemd/system/mark.service", MARK)

    # ---- parts of the steps ----

    def start(self, hosts):
        for h in hosts:
            if not h.running():
                h.boot()
            h.run("systemctl", "start", "--no-block", "pacemaker", *["corosync-qdevice"] * self.has_arbiter)
        self.s.c.wait_complete(None, 120)

    def settle(self):
        """The ledger is back on the target, nothing is recorded, and each sbd watches."""
        s = self.s
        self.maintenance("false")
        s.wait_writer([s.target.name], 90)
        s.c.wait_rest()
        L.wait_until(lambda: not self.recorded(), 30, "the end of the record")
        s.one_writer()
        for h in s.members:
            sbd.wait_logged(h, "Servant pcmk is healthy")

    def maintenance(self, value):
        self.s.first.run("crm_attribute", "-n", "maintenance-mode", "-v", value)
        if value == "true":
            self.s.c.wait_rest()

    def recorded(self):
        return "left-running" in self.s.first.out("cibadmin", "-Q", "-o", "nodes")

    def stop(self, h):
        h.run("systemctl", "stop", "pacemaker")
        h.run("systemctl", "stop", "corosync")

    def end_machine(self, h, how):
        mark = os.path.join(self.s.shared, "in-order-" + h.name)
        if os.path.exists(mark):
            os.remove(mark)
        h.run("systemctl", "start", "mark")
        h.run("systemctl", "--no-block", how, check=False)
        L.wait_until(lambda: not h.running(), 90, "the end of " + h.name)
        expect(os.path.exists(mark), h.name + " was reset during its shutdown")

    def counts_as_fenced(self):
        s = self.s
        self.maintenance("false")
        L.wait_until(lambda: "OFFLINE: [ %s ]" % s.target.name in s.c.mon(s.first) and
                     "Stopped" in self.line_of("ledger"), 150, "the fencing of " + s.target.name)
        s.c.wait_rest()

    def line_of(self, resource):
        return "".join(line for line in self.s.first.out("crm_mon", "-1r").splitlines()
                       if line.split()[1:2] == [resource] and "(ocf" in line)

    def other_service_recovers(self):
        first = self.s.first
        first.run("rm", JOB_STATE)
        L.wait_until(lambda: first.run("test", "-e", JOB_STATE, check=False).returncode == 0, 60,
                     "the recovery of the other service")

    def recovers_without_target(self):
        s = self.s
        s.wait_writer([h.name for h in s.others(s.target)], 150)
        self.other_service_recovers()
        self.start([s.target])
        self.settle()

    def nobody_was_reset(self):
        expect(all(h.running() for h in self.s.members), "a node was reset")

    # ---- the steps ----

    def node_is_left(self):
        s = self.s
        self.maintenance("true")
        self.stop(s.target)
        self.counts_as_fenced()
        self.other_service_recovers()
        said = s.first.out("crm_resource", "--why", "-r", "ledger")
        for text in ("left running", "systemctl start pacemaker", "quorate confirm-off " + s.target.name):
            expect(text in said, "crm_resource --why does not say %r:\n%s" % (text, said))
        listed = s.first.out("crm_attribute", "-N", s.target.name, "-n", "left-running-#configured", "-Gq")
        expect({"ledger", "job", "helper"} <= {entry.partition("=")[0] for entry in listed.split()},
               "the record lists only " + listed)
        for action in ("stop", "start"):
            for h in s.others(s.target):
                h.run("systemctl", action, "pacemaker")
        L.wait_until(lambda: s.first.run("test", "-e", JOB_STATE, check=False).returncode == 0, 150,
                     "the other service after the restart")
        s.c.wait_rest()
        s.one_writer()
        expect(s.writer() == s.target.name, "the service has not stayed")
        self.start([s.target])
        self.settle()

    def node_never_returns(self):
        s = self.s
        for word in (["stonith_admin", "--confirm", s.target.name],
                     ["crm_resource", "--refresh", "-r", "ledger", "-N", s.target.name]):
            self.maintenance("true")
            self.stop(s.target)
            s.target.power_off()
            self.counts_as_fenced()
            expect(s.writer() is None, "the service has started without the administrator's word")
            s.first.run(*word)
            self.recovers_without_target()

    def shut_down_in_maintenance(self):
        self.maintenance("true")
        self.end_machine(self.s.target, "poweroff")
        expect(not self.recorded(), "its services are recorded")
        self.maintenance("false")
        self.recovers_without_target()

    def shut_down(self):
        self.end_machine(self.s.target, "poweroff")
        self.recovers_without_target()

    def reboot(self):
        self.maintenance("true")
        self.end_machine(self.s.target, "reboot")
        self.start([self.s.target])
        self.settle()

    def is_reset_by(self, script):
        """The service is slow to stop, so only the reset ends it."""
        s = self.s
        s.target.sh("touch /run/lab-ledger.busy; " + script, check=False)
        L.wait_until(lambda: not s.target.running(), 60, "the reset")
        self.recovers_without_target()

    def sbd_dies(self):
        self.is_reset_by("kill -KILL $(pidof sbd)")

    def pacemaker_panics(self):
        self.is_reset_by("kill -KILL $(pidof pacemaker-attrd)")

    def stop_node_by_node(self):
        self.maintenance("true")
        for h in reversed(self.s.members):
            self.stop(h)
        self.nobody_was_reset()
        self.start(self.s.members)
        self.settle()

    def stop_by_pcs(self):
        s = self.s
        for h in s.members:
            h.sh("echo hacluster:secret | chpasswd && systemctl start pcsd")
        s.first.run("pcs", "host", "auth", "-u", "hacluster", "-p", "secret", *[h.name for h in s.members])
        self.maintenance("true")
        s.first.run("pcs", "cluster", "stop", "--all", timeout=300)
        self.nobody_was_reset()
        self.start(s.members)
        self.settle()

    def survivor_is_shut_down(self):
        """systemd stops the quorum device together with Pacemaker, so the node loses quorum meanwhile."""
        s = self.s
        self.maintenance("true")
        s.first.power_off()
        L.wait_until(lambda: s.first.name in "".join(line for line in s.c.mon(s.target).splitlines()
                                                     if "OFFLINE" in line or "UNCLEAN" in line) and
                     s.c.quorate(s.target), 90, "the loss of " + s.first.name)
        self.end_machine(s.target, "poweroff")


if __name__ == "__main__":
    labtest.main(lambda args: [Outcomes(args.build, form) for form in FORMS])
