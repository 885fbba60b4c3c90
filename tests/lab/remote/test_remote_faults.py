#!/usr/bin/env python3
# check: rest long-lab, 400 s: --mix 0
# check: ports upstream, 240 s: --mix 1
# check: ports upstream, 120 s: --mix 1 --debian13 --only 'remote-stopped|follows the daemon'
"""Faults of remote nodes and bundles, on Quorate and then on Pacemaker 2.1.5 (TAP).

A step of FAULTS fails when its known fault is gone. The steps of RECOVERIES show a recovery."""
import contextlib
import fcntl
import os
import re
import shutil
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.fenced import OCF_FOLDER, PORT_A, Fenced, configuration, device
from lib.tap import expect

WATCH_S = 10
REMOTE = "node3"
EXECUTOR = "/usr/sbin/pacemaker-remoted"
GATED = "ocf:lab:Gated"


def connection(monitor=True, **parameters):
    ops = cibs.op(REMOTE, "start", timeout="10s")
    if monitor:
        ops += cibs.op(REMOTE, "monitor", "5s", timeout="10s")
    return cibs.primitive(REMOTE, cibs.REMOTE, parameters, ops=ops)


def service(name, gate=None, ops=""):
    return cibs.primitive(name, GATED, {"gate": gate}, ops=ops)


@contextlib.contextmanager
def paused(host, program):
    pid = str(host.pids(program)[0])
    host.run("kill", "-STOP", pid)
    yield
    host.run("kill", "-CONT", pid)


class Site(Fenced):
    """Two cluster nodes, and a remote node whose daemon does not start again after a fencing."""

    def __init__(self, stack, build):
        super().__init__([stack, stack, stack.replace("debian", "debian-remote")], build,
                         "t-remote-f" + stack[0], after_boot=lambda hosts: None, members=2,
                         extra_quorum="    two_node: 1\n")
        self.is_upstream = stack != "ours"
        self.remote, key = self.c.hosts[2], os.urandom(256)
        for h in self.c.hosts:
            h.write("/etc/pacemaker/authkey", key)
            h.write(OCF_FOLDER + "Gated", L.agent("Gated"), 0o755)
            h.write("/usr/local/bin/podman", L.agent("podman"), 0o755)
            if not os.path.exists(h.path(EXECUTOR)):        # for a bundle's container
                shutil.copy(self.remote.path(EXECUTOR), h.path(EXECUTOR))
        self.c.boot()
        self.c.hosts.pop()
        self.remote.run("systemctl", "start", "pacemaker_remote")
        self.c.form()
        self.dc = self.by_name(self.c.dc())
        self.member, = self.others(self.dc)

    def add(self, resources, constraints="", targets="node1 node2 node3"):
        resources += device("switch", ipport=PORT_A, pcmk_host_list=targets)
        constraints += cibs.location("switch", self.dc.name, 100)
        self.dc.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                    configuration(resources, constraints, stonith_enabled="true"))
        self.wait(self.c.at_rest, "the cluster to come to rest")

    def connect(self, resources, constraints="", **more):
        """The member holds the connection, and `app` runs on the remote node."""
        self.add(resources, constraints + cibs.location(REMOTE, self.member.name, 100) +
                 cibs.location("app", REMOTE, 100), **more)
        self.wait(lambda: "app start " + REMOTE in self.text("calls"), "the service to start")
        os.unlink(self.shared + "/calls")

    def wait(self, condition, what):
        L.wait_until(condition, 30, lambda: "%s:\n%s%s" % (what, self.c.mon(self.dc), self.text("calls")),
                     interval=1)

    def has(self, xpath):
        return self.dc.run("cibadmin", "-Q", "--xpath", xpath, check=False).returncode == 0

    def log(self):
        return self.dc.out("cat", "/var/log/pacemaker/pacemaker.log")

    def requests(self, key):
        """How often the DC has requested that operation."""
        return len(re.findall(r"Initiating \w+ operation " + key, self.log()))

    @contextlib.contextmanager
    def held(self, key, cause):
        """Within the block, the DC has requested that operation, and the member has yet to run it."""
        with contextlib.ExitStack() as pause:
            with paused(self.dc, "pacemaker-schedulerd"):
                cause()
                pause.enter_context(paused(self.member, "pacemaker-controld"))
            self.wait(lambda: self.requests(key), key)
            yield

    def change(self):
        self.dc.run("crm_attribute", "--name", "any-change", "--update", str(time.monotonic_ns()))

    def await_fail_counts(self):
        """Without the delay, a decision may or may not see the fail count of the last attempt to connect."""
        self.dc.run("crm_attribute", "--name", "transition-delay", "--update", "1s")
        time.sleep(2)

    def fencings(self):
        return self.a.count("reboot", REMOTE)

    @contextlib.contextmanager
    def closed_gate(self, node):
        self.dc.run("touch", "/shared/place." + node)
        with open(self.shared + "/gate", "w") as gate:
            fcntl.flock(gate, fcntl.LOCK_EX)
            yield


def probed_after_fencing(s):
    s.connect(connection() + service("app", "stop", cibs.op("app", "stop", timeout="2s")) + service("other"),
              cibs.location("other", s.dc.name, 100))
    probe = "other_monitor_0 on " + REMOTE
    probes = s.requests(probe)
    with s.closed_gate(REMOTE), contextlib.ExitStack() as pause:
        with s.a.lock:
            s.dc.run("crm_resource", "-r", "app", "--meta", "-p", "target-role", "-v", "Stopped")
            s.wait(s.fencings, "the fencing to begin")
            s.change()
            pause.enter_context(paused(s.member, "pacemaker-controld"))
        s.wait(lambda: s.requests(probe) > probes, "a probe of the fenced node")
    s.wait(lambda: "other stop" in s.text("calls") and s.fencings() > 1, "a restart and a second fencing")


def kill_container(s):
    s.member.run("kill", "-9", str(min(s.member.pids("pacemaker-remoted"))))
    s.wait(lambda: s.has("//lrm_rsc_op[@id='box-0_last_failure_0']"), "the connection to fail")


def empty_replica_dies(s):
    s.add(cibs.bundle("box", '<podman image="lab:latest"/><network control-port="3122"/>' +
                      cibs.primitive("app", GATED, meta={"target-role": "Stopped"})),
          cibs.ban("box", s.dc.name))
    with s.held("box-0_stop_0", cause=lambda: kill_container(s)):
        s.change()
    s.wait(lambda: s.requests("box-podman-0_stop_0") or s.requests("box-0_start_0") > 1, "the next action")
    time.sleep(WATCH_S)
    expect(not s.requests("box-podman-0_stop_0"), "the container was recovered")


def expect_fencing_only_upstream(s, fencings, starts):
    """The arguments are the counts before both hosts try to connect."""
    if s.is_upstream:
        s.wait(lambda: s.fencings() > fencings, "the fencing")
        return
    s.wait(lambda: s.requests(REMOTE + "_start_0") >= starts + 2, "the last attempt to connect")
    s.wait(s.c.at_rest, "its end")
    expect(s.fencings() == fencings, "the empty node was fenced")


def daemon_stops(s):
    """These are the steps of pcs cluster node remove-remote, with a pause between them."""
    s.connect(connection() + service("app"))
    s.await_fail_counts()
    starts = s.requests(REMOTE + "_start_0")
    s.remote.run("systemctl", "stop", "pacemaker_remote")
    time.sleep(WATCH_S)
    expect(s.requests(REMOTE + "_start_0") == starts, "the cluster tries to connect")
    s.dc.run("cibadmin", "--delete", "--xpath", "//rsc_location[@node='%s']" % REMOTE)
    expect_fencing_only_upstream(s, 0, starts)


def daemon_restarts(s):
    s.connect(connection() + service("app"))
    s.remote.run("systemctl", "stop", "pacemaker_remote")
    time.sleep(WATCH_S)
    s.remote.run("systemctl", "start", "pacemaker_remote")
    if s.is_upstream:
        time.sleep(2 * WATCH_S)
        expect("app start " + REMOTE not in s.text("calls"), "the node is back")
        s.change()
    s.wait(lambda: "app start " + REMOTE in s.text("calls"), "the service to return")
    if s.is_upstream and not L.Lab.on_debian13:
        expect(s.fencings(), "Debian 12's daemon has waited for its service to stop")
    else:
        expect(not s.fencings() and not s.has("//nvpair[starts-with(@name,'fail-count')]"), s.c.mon())


def unprobed_guest_moves(s):
    """The restart makes the DC the writer of attributes. A new writer would abort the transition."""
    s.member.run("systemctl", "restart", "pacemaker")
    s.wait(lambda: s.has("//node_state[@uname='%s'][@join='member']" % s.member.name), "the member's return")
    history = "//node_state[@uname='%s']//lrm_resource" % REMOTE
    s.add(cibs.primitive("vm", GATED, meta={"remote-node": REMOTE}) + service("app"),
          cibs.location("vm", s.member.name, 100) + cibs.location("app", s.dc.name, 100))
    s.dc.run("crm_attribute", "--name", "transition-delay", "--update", "5s")
    with paused(s.dc, "pacemaker-schedulerd"):
        s.dc.run("crm_resource", "--refresh", "--node", REMOTE)
        s.member.run("attrd_updater", "--name", "terminate", "--update", "true")
        s.wait(lambda: s.has("//nvpair[@name='terminate']") and not s.has(history), "both changes")
    s.wait(lambda: "vm start " + s.dc.name in s.text("calls"), "the machine to move")
    if not s.is_upstream:
        s.wait(lambda: s.has(history), "a probe in the guest")
        return
    time.sleep(2 * WATCH_S)
    expect("GuestOnline" in s.c.mon(s.dc), "the guest is offline")
    expect(not s.has(history), "the guest was probed")


def lost_without_monitor(s):
    s.connect(connection(monitor=False) + service("app", ops=cibs.op("app", "monitor", "1s", timeout="5s")))
    s.remote.power_off()
    time.sleep(2 * WATCH_S)
    expect("RemoteOnline" in s.c.mon() and not s.text("calls"), "the loss was noticed")


def lost_without_device(s):
    s.connect(connection() + service("app"), targets="node1 node2")
    s.remote.power_off()
    s.wait(lambda: "Failed Fencing Actions" in s.c.mon(s.dc), "the fencing to fail")
    time.sleep(WATCH_S)
    expect("UNCLEAN" in s.c.mon() and not s.text("calls"), "the service was recovered")


def stays_away(s):
    s.connect(connection() + service("app"))
    s.await_fail_counts()
    starts = s.requests(REMOTE + "_start_0")
    s.remote.power_off()
    s.wait(s.fencings, "the fencing")
    expect_fencing_only_upstream(s, 1, starts)


def ask_to_leave(s, host):
    host.run("systemctl", "stop", "--no-block", "pacemaker")
    s.wait(lambda: s.has("//node_state[@uname='%s']//nvpair[@name='shutdown'][@value!=0]" % host.name),
           "the request to leave")


def all_stop(s):
    s.connect(connection() + service("app"))
    with s.held(REMOTE + "_migrate_to_0", cause=lambda: ask_to_leave(s, s.member)):
        ask_to_leave(s, s.dc)
    s.wait(lambda: s.fencings() or not s.dc.pids("pacemakerd"), "the end")
    expect(s.fencings(), "the node was not fenced")


def add_replica(s, inner, container="", resources="", constraints=""):
    """The bundle can run only on the remote node, so its connection has only one possible host."""
    settings = '<podman image="lab:latest" %s/><network control-port="3122"/>' % container
    s.add(connection() + cibs.bundle("box", settings + inner) + resources,
          cibs.ban("box", "node1") + cibs.ban("box", "node2") + cibs.location(REMOTE, s.member.name, 100) +
          constraints)


def connection_of_replica_moves(s):
    monitor = cibs.op("db", "monitor", "2s", role="Promoted")
    after_promotion = cibs.order("box", "web", first_action="promote", then_action="start")
    add_replica(s, cibs.primitive("db", "ocf:pacemaker:Stateful", ops=monitor), 'promoted-max="1"',
                service("web"), cibs.ban("web", REMOTE) + after_promotion)
    s.wait(lambda: "web start" in s.text("calls") and s.c.at_rest(), "the dependent to start")
    s.dc.run("crm_resource", "--ban", "-r", REMOTE, "--node", s.member.name)
    s.wait(lambda: "web stop" in s.text("calls"), "the dependent to stop")


def start_replica(s):
    add_replica(s, service("app"))
    s.wait(lambda: "app start" in s.text("calls") and s.c.at_rest(), "the service to start")
    os.unlink(s.shared + "/calls")


def expect_replica_back(s):
    s.wait(lambda: "app start" in s.text("calls"), "the service to start again")
    expect(not s.has("//nvpair[starts-with(@name,'fail-count-box-0#start')]") and not s.fencings(), s.c.mon())


def container_is_stopped(s):
    start_replica(s)
    s.remote.run("podman", "stop", "-t=3", "box-podman-0")
    expect_replica_back(s)
    expect("app stop" not in s.text("calls"), "the first process has passed the signal on")


def container_ends_in_maintenance(s):
    start_replica(s)
    s.dc.run("crm_attribute", "--name", "maintenance-mode", "--update", "true")
    s.wait(lambda: s.has("//node_state[@id='box-0'][@node_in_maintenance='1']"), "the maintenance")
    s.dc.run("crm_resource", "--refresh", "--force", "-r", "box-podman-0")
    s.wait(s.c.at_rest, "the probe")
    s.remote.run("podman", "kill", "box-podman-0")
    s.wait(lambda: s.has("//lrm_rsc_op[@operation_key='box-0_stop_0']"), "the end of the connection")
    s.dc.run("crm_attribute", "--name", "maintenance-mode", "--delete")
    expect_replica_back(s)


def dead_container_is_refreshed(s):
    """The refresh erases the only sign that the container has ended."""
    start_replica(s)
    s.dc.run("crm_attribute", "--name", "maintenance-mode", "--update", "true")
    s.wait(lambda: s.has("//node_state[@id='box-0'][@node_in_maintenance='1']"), "the maintenance")
    s.remote.run("podman", "kill", "box-podman-0")
    s.wait(lambda: s.has("//lrm_rsc_op[@operation_key='box-0_stop_0']"), "the end of the connection")
    s.dc.run("crm_resource", "--refresh", "--force", "-r", "box-0")
    s.wait(lambda: not s.has("//lrm_rsc_op[@operation_key='box-0_stop_0']") and s.c.at_rest(), "the probe")
    s.dc.run("crm_attribute", "--name", "maintenance-mode", "--delete")
    expect_replica_back(s)
    expect(not s.has("//lrm_rsc_op[@id='box-0_last_failure_0']"), "the attempt has left a failure")


def host_is_lost(s):
    """The notification must be due before the fencing ends, so the DC is not throttled."""
    s.dc.run("crm_attribute", "--name", "load-threshold", "--update", "10000%")
    caches = cibs.clone("all", service("cache"), notify="true")
    s.connect(connection() + service("app") + service("web") + caches,
              cibs.location("web", s.member.name, 100) + cibs.ban("web", REMOTE))
    s.wait(s.c.at_rest, "the cluster to come to rest")
    with s.a.lock:
        s.member.power_off()
        s.wait(lambda: s.a.count("reboot", s.member.name), "the fencing to begin")
        s.wait(lambda: re.search("cache_pre_notify_stop_0 (on|for) " + REMOTE, s.log()), "the notification")
    if s.is_upstream:
        time.sleep(2 * WATCH_S)
        expect("web start " + s.dc.name not in s.text("calls"), "the service was recovered")
    else:
        s.wait(lambda: "web start " + s.dc.name in s.text("calls"), "the recovery")
    expect(not s.fencings() and "app stop" not in s.text("calls"), "the remote node was disturbed")


RECOVERIES = {"podman stop ends a replica on a remote node": container_is_stopped,
              "a refreshed container ends in maintenance": container_ends_in_maintenance,
              "the connection of a dead container is refreshed": dead_container_is_refreshed,
              "[empty-remote] only upstream fences a node again whose daemon does not start": stays_away,
              "[decides-after-fencing] only upstream leaves a guest unprobed": unprobed_guest_moves,
              "[empty-remote] only upstream fences if a change follows the daemon's stop": daemon_stops,
              "[remote-stopped] only upstream leaves a restarted daemon unconnected": daemon_restarts,
              "[lost-route] only upstream waits for a notification through a lost host": host_is_lost}
FAULTS = {"[bundle-dependents-restart] a connection moves": connection_of_replica_moves,
          "[fenced-remote-probed] a late report of the connection's failure": probed_after_fencing,
          "[replica-recovered-late] a change interrupts the recovery": empty_replica_dies,
          "without a monitor, a power failure goes unnoticed": lost_without_monitor,
          "without a fence device, nothing is recovered": lost_without_device,
          "[remote-fenced-at-full-stop] both cluster nodes stop": all_stop}


if __name__ == "__main__":
    labtest.show_on_both_stacks(Site, {**FAULTS, **RECOVERIES})
