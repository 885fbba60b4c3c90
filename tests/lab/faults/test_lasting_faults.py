#!/usr/bin/env python3
# check: rest long-lab, 400 s
"""Beside the pause matrix: the other side of a client library never comes back. It hangs together with its
pacemakerd, cannot be started again, or is on a dead machine. Commands end, and services recover (TAP)."""
import contextlib
import os
import signal
import subprocess
from functools import partial
from pathlib import Path

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest, pauses
from lib.tap import expect

from pause_cluster import DISKS, NODES, PING_STATE, PauseCluster, failures

COMMANDS = {"based": "cibadmin -Q", "attrd": "attrd_updater -N node1 -n note -U 1",
            "fenced": "stonith_admin -L", "controld": "crmadmin -S node1"}


@contextlib.contextmanager
def hanging(host, *daemons):
    """systemd would end the fault after 35 s, by replacing pacemakerd."""
    programs = [*("pacemaker-" + daemon for daemon in daemons), "pacemakerd"]
    host.run("systemctl", "service-watchdogs", "no")
    try:
        for program in reversed(programs):
            os.kill(pauses.process(host, program), signal.SIGSTOP)
        yield
    finally:
        for pid in filter(None, (pauses.process(host, program) for program in programs)):
            os.kill(pid, signal.SIGCONT)
        if host.running():
            host.run("systemctl", "service-watchdogs", "yes", check=False)      # it may be booting


@contextlib.contextmanager
def unstartable(host, daemon):
    pid = pauses.process(host, "pacemaker-" + daemon)
    path = os.readlink("/proc/%d/exe" % pid)
    host.run("mount", "--bind", "/bin/false", path)
    try:
        os.kill(pid, signal.SIGKILL)
        yield
    finally:
        if host.running():
            host.run("umount", "-l", path)


def begin(host, *daemons):
    return {daemon: subprocess.Popen(host.argv(*COMMANDS[daemon].split()), stdin=subprocess.DEVNULL,
                                     stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            for daemon in daemons}


def expect_failures(clients, seconds):
    for daemon, client in clients.items():
        L.wait_until(lambda client=client: client.poll() is not None, seconds, "`%s`" % COMMANDS[daemon])
        expect(client.returncode != 0, "`%s` succeeded" % COMMANDS[daemon])


class LastingFaults(PauseCluster):
    def __init__(self, args):
        super().__init__("ours", args.build, "t-lasting")
        self.calls = Path(self.shared, "calls")

    @contextlib.contextmanager
    def harming(self, stopped=(), fenced=()):
        """Nothing else is stopped or fenced."""
        self.calls.write_text("")
        before = len(self.switch.requests)
        yield
        stops = {line.split()[0] for line in self.calls.read_text().splitlines() if " stop begins" in line}
        victims = {name for _, action, name in self.switch.requests[before:] if action == "reboot"}
        expect(stops <= set(stopped), "stopped: %s" % stops)
        expect(victims == {NODES[node] for node in fenced}, "fenced: %s" % victims)

    def await_start(self, name, seconds=60):
        L.wait_until(lambda: name + " start ends" in self.calls.read_text(), seconds, name + " to start")

    def all_daemons_hang(self):
        with self.harming(), hanging(self.third, *COMMANDS):
            expect_failures(begin(self.third, *COMMANDS), 150)
        self.settle()

    def fencer_cannot_start(self):
        def respawns():
            return self.third.read("/var/log/pacemaker/pacemaker.log").count("Respawning pacemaker-fenced")

        with self.harming():
            with unstartable(self.third, "fenced"):
                expect_failures(begin(self.third, "fenced"), 30)
                L.wait_until(lambda: respawns() >= 9, 30, "restarts")
            L.wait_until(lambda: self.third.sh(COMMANDS["fenced"]), 30, "a new fencer")

    def dc_loses_attributes(self, fault):
        self.want({"ping-dc": "Stopped"})   # its own agent needs that daemon
        self.settle()
        self.made_to_fail = ["ping-other"]
        with self.harming(stopped=self.made_to_fail), fault(self.dc, "attrd"):
            self.hosts["other"].run("rm", PING_STATE)
            self.await_start("ping-other")
        L.wait_until(lambda: not list(self.lost(self.status())), 30, "the queued fail count")
        self.restore()

    def node_loses(self, fault, daemon):
        with self.harming(stopped=["guest"], fenced=["third"]), fault(self.third, daemon):
            self.dc.run("crm_resource", "--ban", "-r", "guest", "-N", NODES["third"])
            self.await_start("guest", 180)
        self.dc.run("crm_resource", "--clear", "-r", "guest")
        self.third_is_member = False
        self.restore()

    def writer_is_stuck(self):
        def has_no_socket(pid):
            with contextlib.suppress(OSError):
                descriptors = Path("/proc/%d/fd" % pid).iterdir()
                return not any(fd.is_socket() for fd in descriptors if int(fd.name) > 2)
            return False

        manager, disk = pauses.process(self.dc, "pacemaker-based"), self.dc.path(DISKS["cib-disk"])
        with self.pause("cib-disk", "dc", 10):
            self.third.run("crm_attribute", "-n", "note", "-v", "1")
            L.wait_until(lambda: any(map(has_no_socket, L.children(manager))), 5, "a writer without sockets")
            L.wait_until(lambda: L.run("flock", "-n", disk + "/cib", "true", check=False).returncode, 5,
                         "the writer to lock out those of later daemons")

    def host_dies(self):
        remote = self.hosts["remote"]
        self.dc.run("cibadmin", "-C", "-o", "constraints", "-X",
                    cibs.location(remote.name, self.dc.name, 1, resource_discovery="exclusive"))
        self.settle()
        with self.harming(fenced=["other"]):
            self.hosts["other"].power_off()
            update, others = begin(remote, "attrd"), begin(remote, "based", "fenced", "controld")
            expect_failures(update, 10)     # had it lasted until the connection moved, it would succeed
            expect_failures(others, 60)
            expect("another host has taken over" in remote.read("/var/log/pacemaker/pacemaker.log"),
                   "the commands ended only at their own limit")
            L.wait_until(lambda: self.idle(self.status()), 60, "the recovery", 2)
            expect(not failures(self.status()), failures(self.status()))
            for command in COMMANDS.values():
                remote.sh(command)
        remote.run("systemctl", "stop", "pacemaker_remote")

    def steps(self):
        attributes = "a service recovers while the DC's attribute manager "
        return [("a cluster with a remote node runs", self.create),
                ("a stuck writer of the CIB holds no socket", self.writer_is_stuck),
                ("a fencer that could not start comes back", self.fencer_cannot_start),
                (attributes + "cannot start", partial(self.dc_loses_attributes, unstartable)),
                (attributes + "hangs", partial(self.dc_loses_attributes, hanging)),
                ("commands end while all daemons hang", self.all_daemons_hang),
                *(("a service leaves a node whose %s cannot start" % daemon,
                   partial(self.node_loses, unstartable, daemon))
                  for daemon in ("based", "execd", "controld")),
                ("a service leaves a node whose execd hangs", partial(self.node_loses, hanging, "execd")),
                ("a remote node carries on when its connection's host is dead", self.host_dies)]


if __name__ == "__main__":
    labtest.main(LastingFaults)
