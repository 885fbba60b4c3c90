#!/usr/bin/env python3
# check: rest long-lab, 160 s: --mix 0
# check: ports upstream, 160 s: --mix 1
"""The known faults of systemd resources, on Quorate and then on Pacemaker 2.1.5 (TAP).

The node is alone, so a step ends at the failed stop for which peers would fence it. A step fails when its
fault is gone. --mix 2 runs 3.0.0, and with --testing the newest release."""
import re
from functools import partial
from pathlib import Path

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.cluster import Cluster, store_cib
from lib.tap import expect

LOG = "/var/log/pacemaker/pacemaker.log"
JOURNAL = "/var/log/journal"
SLEEPS = "[Service]\nExecStart=/bin/sleep infinity\n"
AFTER = "[Unit]\nAfter=%s.service\n" + SLEEPS
UNITS = {"plain.service": SLEEPS, "plain.socket": "[Socket]\nListenStream=/run/plain.socket\n",
         "second.service": AFTER % "plain", "late.service": AFTER % "pacemaker",
         "later.service": AFTER % "late",
         "client.service": "[Unit]\nAfter=plain.socket\n" + SLEEPS +
         "ExecStop=/bin/sh -c 'sleep 4; systemctl is-active plain.socket >/var/log/client'\n"}
CALLER = """#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="Caller"><parameters/><actions/></resource-agent>';;
monitor) [ -e /run/caller ] || exit 7;;
start) touch /run/caller;;
stop) sh -c "$OCF_RESKEY_at_stop" && rm /run/caller || exit 1;;
esac
"""


def caller(at_stop):
    return cibs.primitive("caller", "ocf:lab:Caller", {"at_stop": at_stop},
                          ops=cibs.op("caller", "stop", timeout="10s"))


def unit(kind):
    return cibs.primitive("unit", "systemd:" + kind, ops=cibs.op("unit", "stop", timeout="10s"))


class SystemdFaults:
    def __init__(self, stack, args):
        self.stack, self.build = stack, args.build
        # Up to 3.0.0, the drop-in of a type with a suffix has no effect.
        self.orders_suffix = stack == "ours" or (stack == "debian13" and args.testing)

    def run(self, *members):
        """A new host runs a group of these."""
        cluster = Cluster(L.new_lab("t-units", [self.stack], self.build))
        self.host = cluster.hosts[0]
        L.configure_corosync([self.host])
        self.host.write("/usr/lib/ocf/resource.d/lab/Caller", CALLER, 0o755)
        for name, text in UNITS.items():
            self.host.write("/etc/systemd/system/" + name, text)
        cluster.boot()
        options = {"stonith-enabled": "false", "dc-deadtime": "1s"}
        store_cib(self.host, cibs.document(cibs.configuration(cibs.group("all", *members), "", options, "")))
        cluster.start_stack([self.host])
        L.wait_until(lambda: self.results("start", r"\w+") == ["ok"] * len(members), 60, "the starts")

    def results(self, action, name):
        log = self.host.read(LOG).lower() if Path(self.host.path(LOG)).exists() else ""
        return re.findall(r"result of %s operation for %s on \w+: (ok|error|timed out)" % (action, name), log)

    def stop_ends(self, command, name, result):
        self.host.run("systemctl", "--no-block", *command.split(), check=False)
        L.wait_until(lambda: self.results("stop", name), 90, "the stop of " + name)
        expect(self.results("stop", name)[0] == result, "the stop: %s" % self.results("stop", name))

    def is_ordered(self, suffix):
        return not suffix or self.orders_suffix

    def dependent_stops_first(self, suffix):
        """What the order is for, and so what would break without it. [systemd-suffix-order]"""
        self.run(unit("plain" + suffix), caller("sleep 3; systemctl is-active plain"))
        self.stop_ends("poweroff", "caller", "ok" if self.is_ordered(suffix) else "error")

    def indirect_stop(self, suffix):
        """[indirect-stop-at-poweroff]"""
        self.run(unit("second" + suffix), caller("systemctl stop 'plai*'"))
        self.host.run("systemctl", "start", "plain")
        self.stop_ends("poweroff", "caller", "timed out" if self.is_ordered(suffix) else "ok")

    def indirect_restart(self, suffix):
        """[indirect-restart-at-stop]"""
        self.run(unit("plain" + suffix), caller("systemctl restart 'plai*'"))
        self.stop_ends("stop pacemaker", "caller", "timed out" if self.is_ordered(suffix) else "ok")

    def late_cycle(self, suffix):
        """[late-ordering-cycle] Which job systemd then drops is a matter of chance."""
        self.run(unit("later" + suffix))
        self.host.run("systemctl", "start", "late")
        self.host.sh("mkdir -p %s && journalctl --flush" % JOURNAL)      # so that it outlasts the host
        self.host.run("systemctl", "poweroff", check=False)
        L.wait_until(lambda: not self.host.running() or self.has_cycle(), 90, "the poweroff")
        expect(self.has_cycle() == self.is_ordered(suffix), "a cycle: %s" % self.has_cycle())

    def has_cycle(self):
        return "ordering cycle" in L.run("journalctl", "-D", self.host.path(JOURNAL), check=False).stdout

    def after_the_cluster(self):
        """[unit-stops-before-dependents] With the order, upstream has a cycle instead."""
        self.run(unit("late.service"), caller("systemctl is-active late"))
        self.stop_ends("poweroff", "caller", "error")

    def socket(self):
        """[stop-behind-cluster]"""
        self.run(unit("plain.socket"))
        self.stop_ends("poweroff", "unit", "ok" if self.stack == "ours" else "timed out")

    def socket_has_dependent(self):
        """A unit outside the cluster still needs the socket while it stops."""
        self.run(unit("plain.socket"))
        self.host.run("systemctl", "start", "client")
        self.stop_ends("poweroff", "unit", "ok" if self.stack == "ours" else "timed out")
        expect(self.host.read("/var/log/client").strip() == "active", "the socket has stopped first")

    def run_is_full(self):
        """[stop-behind-cluster] systemd refuses to reload with less than 16 MB free there."""
        self.run(unit("plain"))
        self.host.sh("mount -o remount,size=$(($(df -k --output=used /run | tail -1) + 4096))k /run")
        self.stop_ends("stop pacemaker", "unit", "ok" if self.stack == "ours" else "timed out")

    def steps(self):
        by_type = {"a dependent needs a unit at a poweroff": self.dependent_stops_first,
                   "an agent stops a unit by a pattern": self.indirect_stop,
                   "an agent restarts a resource by a pattern": self.indirect_restart,
                   "a third unit closes a cycle": self.late_cycle}
        steps = [("%s, %s a suffix" % (name, "with" if suffix else "without"), partial(step, suffix))
                 for name, step in by_type.items() for suffix in ("", ".service")]
        steps += [("only Quorate stops a socket at a poweroff", self.socket),
                  ("a socket's dependent stops first", self.socket_has_dependent),
                  ("only Quorate stops a unit while /run is full", self.run_is_full)]
        if self.stack == "ours" or not self.orders_suffix:
            steps.append(("a unit that is after the cluster stops too early", self.after_the_cluster))
        return [("%s: %s" % (self.stack, name), step) for name, step in steps]

    def report(self):
        return "\n".join(self.host.read(LOG).splitlines()[-20:])


if __name__ == "__main__":
    labtest.main(lambda args: [SystemdFaults(stack, args) for stack in ("ours", "debian", "debian13")],
                 set_up=0, usual=2)
