#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""The executor, the bus or systemd pauses until after the timeout of a unit's operation. The operation fails
only if the unit hangs (TAP)."""
import contextlib
import functools
import os
import signal
import time

from lib import cibs
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

TIMEOUT_S = 8
GATE = "/bin/sh -c 'touch /run/begun-%N; until [ -e /run/go-%N ]; do sleep 0.1; done'"
SLEEPS = "[Service]\nExecStart=/bin/sleep infinity\n"
GATED = SLEEPS + "ExecStartPre=%s\nExecStop=%s\n" % (GATE, GATE)


class Pauses:
    def __init__(self, args):
        self.lab = L.Lab("t-unitpause")
        self.build = args.build

    def start(self):
        self.lab.down()
        self.lab.create(["ours"], self.build)
        self.cluster = Cluster(self.lab)
        self.cluster.hosts = self.lab.hosts()
        self.host = self.cluster.hosts[0]
        L.configure_corosync([self.host])
        self.cluster.boot()
        self.cluster.form()
        self.host.run("crm_attribute", "-n", "stonith-enabled", "-v", "false")
        self.create("monitored", SLEEPS)
        self.cluster.wait_rest()

    def create(self, name, unit):
        ops = "".join(cibs.op(name, *op, timeout="%ds" % TIMEOUT_S)
                      for op in (["start"], ["stop"], ["monitor", "1s"]))
        self.host.write("/etc/systemd/system/%s.service" % name, unit)
        self.host.run("cibadmin", "-C", "-o", "resources", "-X",
                      cibs.primitive(name, "systemd:" + name, ops=ops))

    def send(self, program, signum):
        if program == "systemd":  # init takes no such signal from inside
            os.kill(self.host.leader(), signum)
        else:
            self.host.sh("kill -%d %d" % (signum, self.host.pids(program)[0]))

    @contextlib.contextmanager
    def pause_in_action(self, program, name):
        self.host.sh("until rm /run/begun-%s; do sleep 0.1; done" % name)
        self.send(program, signal.SIGSTOP)
        try:
            yield
            time.sleep(TIMEOUT_S + 2)
        finally:
            self.send(program, signal.SIGCONT)
        self.cluster.wait_rest()

    def ends_in_time(self, program, name, wanted):
        with self.pause_in_action(program, name):
            self.host.run("touch", "/run/go-" + name)
        expect("Failed" not in self.report(), "an operation has failed")
        state = self.host.run("systemctl", "is-active", name, check=False).stdout.strip()
        expect(state == wanted, "the unit is " + state)
        self.host.run("rm", "/run/go-" + name)

    def nothing_fails(self, program):
        name = "under-" + program
        self.create(name, GATED)
        self.ends_in_time(program, name, "active")
        self.host.run("crm_resource", "-r", name, "--meta", "-p", "target-role", "-v", "Stopped")
        self.ends_in_time(program, name, "inactive")

    def hanging_unit_fails(self):
        self.create("hangs", GATED)
        with self.pause_in_action("pacemaker-execd", "hangs"):
            pass
        self.host.run("cibadmin", "-Q", "--xpath",
                      "//lrm_rsc_op[@operation_key='hangs_start_0' and @op-status='2']")

    def steps(self):
        return [("a cluster monitors a unit", self.start),
                *(("a start, a stop and monitors outlast a pause of " + program,
                   functools.partial(self.nothing_fails, program))
                  for program in ("pacemaker-execd", "dbus-daemon", "systemd")),
                ("a unit that hangs times out", self.hanging_unit_fails)]

    def report(self):
        return self.cluster.mon(self.host, "-f")


if __name__ == "__main__":
    labtest.main(Pauses)
