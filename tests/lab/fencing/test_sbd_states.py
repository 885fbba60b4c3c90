#!/usr/bin/env python3
# check: rest long-lab, 1300 s
"""The states of the real sbd, as doc/design/fencing.md lists them, and what the cluster counts on in each.
On Quorate, and where the stacks can differ also on Pacemaker 2.1.5 (TAP)."""
import functools
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest, sbd
from lib.hosts.power import Hypervisor
from lib.hosts.sbd_cluster import WAIT, SbdCluster
from lib.tap import expect

SPARED_S = 4 * sbd.WATCHDOG_TIMEOUT     # by then sbd would have reset the node
DEVICE = "    device {\n model: net\n votes: 1\n net {\n host: absent\n }\n }\n"


def form_watched(s, **settings):
    s.form(**settings)
    s.serve("")
    for h in s.members:
        sbd.wait_logged(h, "Servant pcmk is healthy")


def form_with_remote(s, monitor="3s", host=None):
    s.form()
    s.start_remote()
    name = s.target.name
    s.serve(cibs.primitive(name, "ocf:pacemaker:remote", ops=cibs.op(name, "start", timeout="60s") +
                           cibs.op(name, "monitor", monitor, timeout="10s")),
            cibs.location(name, host.name, "INFINITY") if host is not None else "")
    if not s.upstream:
        sbd.wait_logged(s.target, "Servant pcmk is healthy")


def boot_with_disk(s, **settings):
    s.lab.cleanup.enter_context(sbd.shared_disk(s.lab))
    s.c.boot()
    sbd.install(s.members, SBD_DEVICE=sbd.DISK, **settings)
    sbd.enable(s.members)
    s.first.run("sbd", "-d", sbd.DISK, "create")
    for h in s.members:
        s.first.run("sbd", "-d", sbd.DISK, "allocate", h.name)


def set_option(s, name, value):
    s.first.run("crm_attribute", "-n", name, "-v", value)


def begin_maintenance(s):
    set_option(s, "maintenance-mode", "true")
    s.c.wait_rest()


def record(s):
    return s.first.out("crm_attribute", "-N", s.target.name, "-n", "sbd-watchdog-timeout", "-G", "-q").strip()


def wait_reset(host):
    L.wait_until(lambda: not host.running(), 60, "the reset of " + host.name)


def wait_fenced(s):
    L.wait_until(lambda: s.target.name + " successful" in s.history(s.first, s.target.name), 120,
                 "the fencing")
    expect(s.target.running() == s.upstream, "only upstream reports a success without a reset")


def is_spared(host):
    time.sleep(SPARED_S)
    expect(host.running(), host.name + " was reset")


def left_running(s):
    return "left-running-ledger" in s.first.out("cibadmin", "-Q", "-o", "nodes")


def only_upstream_writes_twice(s):
    set_option(s, "maintenance-mode", "false")
    if s.upstream:
        L.wait_until(lambda: s.text("violations"), 120, "a second writer")
        return
    L.wait_until(lambda: " successful" in s.history(s.first, s.target.name), 150, "the fencing")
    time.sleep(WAIT)
    s.one_writer()
    expect(left_running(s) and s.writer() == s.target.name, "the service has not stayed")


# ---- before sbd watches ----

def start_is_delayed(s):
    s.c.boot()
    sbd.install(s.members, SBD_DELAY_START=SPARED_S)
    sbd.enable(s.members)
    s.target.run("systemctl", "start", "--no-block", "corosync", "pacemaker")
    L.wait_until(lambda: s.target.pids("pacemakerd"), 90, "Pacemaker")
    times = [int(s.target.out("systemctl", "show", "--value", "-p", "InactiveExitTimestampMonotonic", unit))
             for unit in ("sbd", "pacemaker")]
    expect(times[1] - times[0] >= SPARED_S * 1000000, "Pacemaker has not waited for sbd")


def start_is_refused(s):
    boot_with_disk(s, SBD_STARTMODE="clean")
    s.target.run("sbd", "-d", sbd.DISK, "message", s.target.name, "reset")
    expect(s.target.run("systemctl", "start", "pacemaker", check=False).returncode != 0, "Pacemaker starts")
    expect("sbd.service has failed" in s.target.run("quorate-check", check=False).stdout, "not named")
    s.target.run("sbd", "-d", sbd.DISK, "message", s.target.name, "clear")
    s.target.run("systemctl", "start", "pacemaker")


def quorum_was_never_there(s):
    s.c.boot()
    sbd.install([s.target])
    sbd.enable([s.target])
    s.target.run("systemctl", "start", "corosync")
    is_spared(s.target)
    s.target.run("systemctl", "start", "pacemaker")
    sbd.wait_logged(s.target, "Servant pcmk is healthy")
    is_spared(s.target)


def pacemaker_is_not_watched(s):
    s.form(SBD_OPTS='"-R -PP"', SBD_SYNC_RESOURCE_STARTUP="no")
    s.serve("")
    expect(record(s) == "none", "the record promises a reset")
    s.target.cut()
    is_spared(s.target)
    s.one_writer()


# ---- while it watches ----

def quorum_device_is_added(s):
    form_watched(s)
    L.configure_corosync(s.members, extra_quorum=DEVICE)
    said = s.target.run("quorate-check", check=False).stdout
    expect("shorter than the quorum device's sync_timeout" in said, said)
    s.target.run("corosync-cfgtool", "-R")
    wait_reset(s.target)


def stop_fails_without_fencing(s):
    """[former-name-for-sbd] Pacemaker 2.1.5 does not know the new name either."""
    form_watched(s)
    set_option(s, "stonith-enabled" if s.upstream else "fencing-enabled", "false")
    s.c.wait_rest()
    s.target.run("touch", "/run/lab-ledger.refuse")
    s.first.run("crm_resource", "-r", "ledger", "--meta", "-p", "target-role", "-v", "Stopped")
    L.wait_until(lambda: "blocked" in s.c.mon(), 30, "the failed stop")
    before = s.first.out("cibadmin", "-Q", "--no-children")
    is_spared(s.target)
    expect(s.first.out("cibadmin", "-Q", "--no-children") == before, "the DC keeps changing the CIB")


# ---- after an orderly stop ----

def node_is_left(s):
    """[left-with-resources]"""
    form_watched(s)
    begin_maintenance(s)
    s.target.run("systemctl", "stop", "pacemaker")
    s.target.cut()
    only_upstream_writes_twice(s)
    expect(s.target.running() and s.target.pids("sbd"), "sbd has not been passive")
    s.target.run("kill", "-KILL", str(s.target.pids("corosync")[0]))
    wait_reset(s.target)


def node_returns(s):
    form_watched(s)
    begin_maintenance(s)
    s.target.run("systemctl", "stop", "pacemaker", "corosync")
    expect(not s.target.pids("sbd") and left_running(s), "sbd runs, or the service is not recorded")
    expect("ledger was left running" in s.first.run("crm_verify", "-L").stdout, "crm_verify is silent")
    s.c.start_stack([s.target])
    s.c.wait_complete()
    s.target.run("systemctl", "restart", "pacemaker")
    s.c.wait_complete()
    s.c.wait_rest()
    set_option(s, "maintenance-mode", "false")
    L.wait_until(lambda: not left_running(s), 30, "the end of the record")
    s.c.wait_rest()
    s.target.cut()
    s.wait_writer([h.name for h in s.others(s.target)], 120)
    expect(not s.target.running(), "the node was not reset")
    s.one_writer()


def empty_node_stops(s):
    form_watched(s)
    before = s.first.out("cibadmin", "-Q", "-o", "configuration")
    s.target.run("systemctl", "stop", "pacemaker", "corosync")
    s.wait_writer([h.name for h in s.others(s.target)])
    expect(s.target.running(), "the node was reset")
    expect(s.first.out("cibadmin", "-Q", "-o", "configuration") == before, "the configuration has changed")


def disk_is_no_longer_read(s):
    """[left-with-resources] With Pacemaker alone stopped, sbd still obeys the disk."""
    boot_with_disk(s)
    s.c.form()
    s.serve(cibs.primitive("disk", "stonith:fence_sbd", {"devices": sbd.DISK}), wait=0)
    begin_maintenance(s)
    s.target.run("systemctl", "stop", "pacemaker", "corosync")
    only_upstream_writes_twice(s)
    s.members[1].run("systemctl", "stop", "pacemaker")
    s.first.run("sbd", "-d", sbd.DISK, "message", s.members[1].name, "reset")
    wait_reset(s.members[1])


# ---- a remote node ----

def remote_node_is_refreshed(s):
    """[refresh-keeps-connection]"""
    form_with_remote(s)
    set_option(s, "transition-delay", "%ds" % SPARED_S)
    for which in ([], ["-r", s.target.name]):
        s.first.run("crm_resource", "--refresh", *which)
        is_spared(s.target)
    s.wait_writer([s.target.name])


def remote_executor_hangs(s):
    """Only sbd can notice that."""
    form_with_remote(s)
    s.first.run("crm_resource", "--refresh")
    s.target.run("kill", "-STOP", str(s.target.pids("pacemaker-remoted")[0]))
    if s.upstream:
        is_spared(s.target)
    else:
        wait_reset(s.target)
        s.one_writer()


def remote_node_is_lost_without_fencing(s):
    form_with_remote(s)
    set_option(s, "stonith-enabled", "false")
    is_spared(s.target)
    s.first.run("crm_verify", "-L")
    s.target.cut()
    is_spared(s.target)


def turn_fencing_off(s):
    set_option(s, "stonith-enabled", "false")
    if not s.upstream:
        L.wait_until(lambda: s.logged(s.target, "Ending sbd's watch") > 0, 30, "the end of the watch")
    s.c.wait_rest()


def remote_connection_fails_without_fencing(s):
    """The delay stands for a slow action that holds the recovery up."""
    form_with_remote(s)
    turn_fencing_off(s)
    set_option(s, "transition-delay", "%ds" % (2 * SPARED_S))
    s.first.run("crm_resource", "--fail", "-r", s.target.name, "-N", s.first.name)
    is_spared(s.target)


def healthy_watchers(s):
    return s.target.out("journalctl", "-b", "-t", "sbd").count("Servant pcmk is healthy")


def remote_node_is_watched_again(s):
    """The quick changes meet sbd's watcher at each step of its end. Only sbd can notice the hang."""
    form_with_remote(s)
    for pause in (0.5, 1, 1.5, 2, 2.5, 3):
        for value in ("false", "true"):
            set_option(s, "stonith-enabled", value)
            time.sleep(pause)
    turn_fencing_off(s)
    is_spared(s.target)
    before = healthy_watchers(s)
    set_option(s, "stonith-enabled", "true")
    L.wait_until(lambda: healthy_watchers(s) > before, 30, "a new watcher")
    s.target.run("kill", "-STOP", str(s.target.pids("pacemaker-remoted")[0]))
    wait_reset(s.target)
    s.one_writer()


def fencing_follows_a_failed_stop(s):
    s.target.run("touch", "/run/lab-ledger.refuse")
    s.first.run("crm_resource", "--ban", "-r", "ledger", "-N", s.target.name)
    L.wait_until(lambda: "blocked" in s.c.mon(), 30, "the failed stop")
    set_option(s, "stonith-enabled", "true")


def former_watch_is_not_missed(s):
    form_with_remote(s)
    turn_fencing_off(s)
    is_spared(s.target)
    fencing_follows_a_failed_stop(s)
    wait_reset(s.target)
    s.one_writer()


def new_sbd_misses_the_failed_stop(s):
    """[fenced-remote-is-closed] sbd resets only a node that it has once seen as healthy."""
    form_with_remote(s)
    set_option(s, "stonith-enabled", "false")
    s.first.run("crm_resource", "--restart", "-r", s.target.name)
    s.wait_writer([s.target.name])
    s.c.wait_rest()
    fencing_follows_a_failed_stop(s)
    if s.upstream:
        L.wait_until(lambda: s.text("violations"), 120, "a second writer")
    else:
        wait_fenced(s)
        s.wait_writer([s.first.name])
        s.one_writer()


def ticket_is_revoked(s):
    """[fenced-remote-is-closed] The node is healthy, so its sbd sees nothing."""
    form_with_remote(s, host=s.members[-1])
    s.first.run("crm_ticket", "--ticket", "site", "--grant", "--force")
    s.configure("", cibs.element("rsc_ticket", id="needs-site", rsc="ledger", ticket="site",
                                 loss_policy="fence"))
    s.first.run("crm_ticket", "--ticket", "site", "--revoke", "--force")
    wait_fenced(s)


def fencing_is_turned_on_too_late(s):
    """The node is cut off before it can hear that the cluster counts on its watchdog again."""
    form_with_remote(s, monitor="300s")
    set_option(s, "stonith-enabled", "false")
    L.wait_until(lambda: record(s) == "none", 30, "the record")
    s.target.cut()
    set_option(s, "stonith-enabled", "true")
    L.wait_until(lambda: s.target.name + " failed" in s.history(s.first, s.target.name), 90, "the failure")
    s.one_writer()


def maintenance_follows_a_recovery(s):
    """[refresh-keeps-connection] Upstream's library then takes the old failure for a present one."""
    form_with_remote(s)
    s.target.power_off()
    time.sleep(2)       # so that the last record of the ledger is an old one
    s.target.boot()
    s.target.run("systemctl", "start", "pacemaker_remote")
    s.wait_writer([s.target.name], 30)
    s.c.wait_rest()
    expect("Failed Resource Actions" in s.c.mon(), "the failure is no longer on record")
    sbd.wait_logged(s.target, "Servant pcmk is healthy")
    begin_maintenance(s)
    is_spared(s.target)


def remote_executor_stops_in_maintenance(s):
    """[left-with-resources]"""
    form_with_remote(s)
    begin_maintenance(s)
    s.target.run("systemctl", "stop", "pacemaker_remote")
    only_upstream_writes_twice(s)


def executor_stops_after_a_move(s):
    """[left-with-resources] The new host knows the service only by its monitor."""
    form_with_remote(s, host=s.members[1])
    s.configure(cibs.primitive("ledger", "ocf:lab:Ledger", ops=cibs.op("ledger", "monitor", "2s")),
                cibs.location(s.target.name, s.members[1].name, 0))
    s.first.run("crm_resource", "--move", "-r", s.target.name, "-N", s.first.name)
    s.c.wait_rest()
    begin_maintenance(s)
    s.target.run("systemctl", "stop", "pacemaker_remote")
    L.wait_until(lambda: left_running(s), 30, "the record")


def guest_is_left(s):
    """[left-with-resources] The ledger is written in a guest, whose host is stopped twice."""
    host, guest = s.members[-1], s.target
    s.a.after_boot = lambda hosts: guest.run("systemctl", "start", "--no-block", "pacemaker_remote")
    s.form()
    for h in s.hosts:
        h.write("/etc/pacemaker/authkey", b"k" * 256, 0o644)
    guest.power_off()
    s.serve(cibs.primitive("vm", "ocf:lab:VirtualHost", {"machine": guest.name}, {"remote-node": guest.name},
                           cibs.op("vm", "start", timeout="90s")), cibs.location("vm", host.name, 100))
    begin_maintenance(s)
    host.run("systemctl", "restart", "pacemaker")
    s.c.wait_complete()
    s.c.wait_rest()
    host.run("systemctl", "stop", "pacemaker", "corosync")
    for action in ("stop", "start"):
        for h in s.members[:-1]:
            h.run("systemctl", action, "pacemaker")
    s.c.wait_complete([h.name for h in s.members[:-1]])
    set_option(s, "maintenance-mode", "false")
    L.wait_until(lambda: " successful" in s.history(s.first, host.name), 90, "the fencing")
    s.c.wait_rest()
    s.one_writer()
    expect(s.writer() == guest.name, "the service has not stayed")


def launcher_hangs(s):
    """[hung-supervisor] sbd comes first, unless its timeout is longer than systemd's."""
    form_watched(s)
    s.target.run("kill", "-STOP", str(s.target.pids("pacemakerd")[0]))
    L.wait_until(lambda: not s.target.running(), 30, "the reset")


def launcher_is_replaced(s):
    """[hung-supervisor] The next pacemakerd goes on with sbd, which then also sees an orderly stop."""
    s.form(SBD_WATCHDOG_TIMEOUT=50)
    s.serve("", wait=100)
    sbd.wait_logged(s.target, "Servant pcmk is healthy")
    s.target.run("kill", "-STOP", str(s.target.pids("pacemakerd")[0]))
    L.wait_until(lambda: s.logged(s.target, "sbd follows the state of pacemakerd") == 2, 60,
                 "a new pacemakerd")
    time.sleep(80)      # by then sbd would have reset the node for the hang
    expect(s.target.running() and s.writer() == s.target.name, "the service has not stayed")
    s.target.run("systemctl", "stop", "pacemaker")
    is_spared(s.target)


def remote_executor_stops_alone(s):
    """Its host is gone, so nobody hears of the stop."""
    form_with_remote(s)
    s.first.run("kill", "-STOP", str(s.first.pids("pacemakerd")[0]))
    s.first.run("kill", "-KILL", str(s.first.pids("pacemaker-controld")[0]))
    s.target.run("systemctl", "stop", "--no-block", "pacemaker_remote", check=False)
    is_spared(s.target)


def last_host_stops(s):
    """Without quorum it can record nothing, but the remote node is not reset."""
    form_with_remote(s, host=s.first)
    begin_maintenance(s)
    for h in reversed(s.members):
        h.run("systemctl", "stop", "pacemaker", "corosync")
    is_spared(s.target)


def node_stops_while_cut_off(s):
    """[stop-while-cut-off] sbd is so slow that the stop ends before it acts."""
    s.form(SBD_WATCHDOG_TIMEOUT=WAIT)
    s.serve("", wait=2 * WAIT)
    sbd.wait_logged(s.target, "Servant pcmk is healthy")
    begin_maintenance(s)
    s.target.cut()
    s.target.run("systemctl", "stop", "pacemaker", "corosync", check=False)
    set_option(s, "maintenance-mode", "false")
    wait_fenced(s)
    if s.upstream:
        L.wait_until(lambda: s.text("violations"), 120, "a second writer")
    else:
        s.wait_writer([h.name for h in s.others(s.target)])
        s.one_writer()


def whole_cluster_stops(s):
    """[stop-while-cut-off] The service's node stops last, and has no quorum then."""
    s.form(SBD_WATCHDOG_TIMEOUT=2 * WAIT)
    s.serve("", wait=3 * WAIT)
    begin_maintenance(s)
    for h in s.members:
        h.run("systemctl", "stop", "pacemaker", "corosync")
    time.sleep(2 * WAIT + sbd.WATCHDOG_TIMEOUT)
    expect(all(h.running() for h in s.members) and s.writer() == s.target.name, "a node was reset")


OURS, BOTH, WITH_AGENTS = ("ours",), ("ours", "debian"), ("ours+shells", "debian")
ONE, THREE, REMOTE = {"members": 1}, {}, {"members": 1, "outsider": True}
STATES = [("Pacemaker waits for sbd's delay", start_is_delayed, ONE, OURS),
          ("a message on the disk prevents a clean start", start_is_refused, ONE, OURS),
          ("a node that has never had quorum is spared", quorum_was_never_there, THREE, OURS),
          ("with -PP nothing is promised", pacemaker_is_not_watched, THREE, OURS),
          ("a slow quorum device resets a running node", quorum_device_is_added, ONE, OURS),
          ("without fencing a failed stop resets nothing", stop_fails_without_fencing, ONE, BOTH),
          ("a node whose pacemakerd hangs is reset", launcher_hangs, THREE, BOTH),
          ("with a long timeout pacemakerd is replaced instead", launcher_is_replaced, THREE, OURS),
          ("only upstream counts on a node that was left", node_is_left, THREE, BOTH),
          ("a node that returns is watched again", node_returns, THREE, OURS),
          ("a stop without resources changes nothing", empty_node_stops, THREE, BOTH),
          ("only Quorate resets a node that stops while cut off", node_stops_while_cut_off, THREE, BOTH),
          ("a stop of the whole cluster in maintenance resets nobody", whole_cluster_stops, THREE, BOTH),
          ("an sbd that has ended reads no disk", disk_is_no_longer_read, THREE, WITH_AGENTS),
          ("a refresh resets no remote node", remote_node_is_refreshed, REMOTE, BOTH),
          ("only Quorate resets a remote node whose executor hangs", remote_executor_hangs, REMOTE, BOTH),
          ("without fencing a lost remote node is spared", remote_node_is_lost_without_fencing, REMOTE, BOTH),
          ("without fencing a failed connection resets nothing", remote_connection_fails_without_fencing,
           REMOTE, BOTH),
          ("sbd watches again when fencing is turned on", remote_node_is_watched_again, REMOTE, OURS),
          ("an unclean node is reset after its watch has ended", former_watch_is_not_missed, REMOTE, OURS),
          ("only Quorate resets a node that was never healthy", new_sbd_misses_the_failed_stop, REMOTE, BOTH),
          ("only Quorate resets a remote node for a ticket", ticket_is_revoked, {"outsider": True}, BOTH),
          ("a lost remote node is not counted on later", fencing_is_turned_on_too_late, REMOTE, OURS),
          ("maintenance resets no remote node that has recovered", maintenance_follows_a_recovery, REMOTE,
           OURS),
          ("only upstream counts on a remote node that was stopped", remote_executor_stops_in_maintenance,
           REMOTE, BOTH),
          ("a remote node that stops without its host is spared", remote_executor_stops_alone, REMOTE, BOTH),
          ("a service is recorded after its connection has moved", executor_stops_after_a_move,
           {"outsider": True}, OURS),
          ("a guest that was left keeps its service", guest_is_left, {"outsider": True, "switch": Hypervisor},
           OURS),
          ("the stop of the last host resets no remote node", last_host_stops, {"outsider": True}, BOTH)]


class States:
    def __init__(self, args):
        self.build = args.build

    def show(self, stack, state, hosts):
        s = SbdCluster(stack, self.build, "t-sbd-states", **hosts)
        try:
            state(s)
        finally:
            s.down()

    def steps(self):
        return [("%s: %s" % (stack, name), functools.partial(self.show, stack, state, hosts))
                for name, state, hosts, stacks in STATES for stack in stacks]


if __name__ == "__main__":
    labtest.main(States, set_up=0)
