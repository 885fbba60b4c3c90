#!/usr/bin/env python3
# check: rest long-lab, 600 s
"""Known faults of watchdog fencing, with the real sbd, on Quorate and then on Pacemaker 2.1.5 (TAP).

A step fails when its fault is gone. Where the fault is the price of a guarantee, upstream breaks that."""
import functools
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest, sbd
from lib.hosts.sbd_cluster import LOG, WAIT, SbdCluster
from lib.tap import expect

VERBOSE = '"-R -v"'
PATIENT_S = 25      # a timeout of sbd in which corosync and the controller can start again


def form_watched(s):
    s.form(SBD_OPTS=VERBOSE)
    s.serve("")
    for h in s.members:
        sbd.wait_logged(h, "Node state: online")


def wait_reset(host):
    L.wait_until(lambda: not host.running(), 60, "the reset of " + host.name)


def wait_fencing(s, result):
    L.wait_until(lambda: "%s %s" % (s.target.name, result) in s.history(s.first, s.target.name), 90,
                 "a fencing that is listed as " + result)


def connection(name):
    return cibs.primitive(name, "ocf:pacemaker:remote", ops=cibs.op(name, "start", timeout="10s") +
                          cibs.op(name, "monitor", "3s", timeout="10s"))


def one_of_two_is_lost(s):
    """With two_node and no disk, sbd resets the survivor."""
    L.configure_corosync(s.members, extra_quorum="    two_node: 1\n")
    form_watched(s)
    s.target.power_off()
    wait_reset(s.first)


def schema_is_refused(s):
    """[schema-beyond-sbd] Upstream does not know that schema at all."""
    form_watched(s)
    done = s.first.run("cibadmin", "-M", "-X", '<cib validate-with="pacemaker-4.0"/>', check=False)
    expect(done.returncode != 0 and (s.upstream or "sbd on" in done.stdout), done.stdout)


def cib_manager_pauses(s):
    """A pause that outlasts the watchdog's timeout is a failure."""
    form_watched(s)
    s.target.run("kill", "-STOP", str(s.target.pids("pacemaker-based")[0]))
    wait_reset(s.target)
    expect(not s.logged(s.target, "Respawning"), "the reset has followed the daemon's replacement")


def target_runs_only_corosync(s):
    """[watchdog-target-without-fencer] The others cannot tell this node from one that has rebooted."""
    form_watched(s)
    s.first.run("crm_resource", "-r", "ledger", "--meta", "-p", "is-managed", "-v", "false")
    s.c.wait_rest()
    s.target.run("systemctl", "stop", "pacemaker")
    if not s.upstream:      # after a crash it would not have withdrawn its record
        s.first.run("crm_attribute", "-N", s.target.name, "-n", "sbd-watchdog-timeout", "-v", "5s")
    s.first.run("stonith_admin", "--reboot", s.target.name, "--timeout", str(WAIT), check=False)
    wait_fencing(s, "successful" if s.upstream else "failed")
    s.wait_writer([s.target.name])


def remote_node_lacks_sbd(s):
    """[remote-without-sbd] The timeout is set late, because Quorate's node would leave when it hears it."""
    s.form()
    s.start_remote(with_sbd=False)
    s.serve(connection(s.target.name), wait=0)
    s.target.cut()
    s.first.run("crm_attribute", "-n", "stonith-watchdog-timeout", "-v", str(WAIT))
    if s.upstream:
        L.wait_until(lambda: s.text("violations"), 120, "a second writer")
    else:
        wait_fencing(s, "failed")
        s.one_writer()


def stop_follows_corosync(s):
    """[stop-after-corosync-crash] The stop comes while the new controller still waits for the executor."""
    def connections():
        return s.logged(h, "No quorum") + s.logged(h, "Quorum acquired")

    s.form(SBD_OPTS=VERBOSE, SBD_WATCHDOG_TIMEOUT=PATIENT_S)
    s.serve("", wait=2 * PATIENT_S)
    h, former = s.target, s.target.pids("pacemaker-controld")
    before = connections()
    h.run("systemctl", "kill", "-s", "KILL", "corosync")
    L.wait_until(lambda: h.pids("pacemaker-controld") != former, 40, "the controller to end")
    h.run("pkill", "-STOP", "-x", "pacemaker-execd")
    h.run("systemctl", "start", "corosync")
    L.wait_until(lambda: connections() > before, 60, "a new controller")
    h.run("systemctl", "stop", "--no-block", "pacemaker", "corosync")
    L.wait_until(lambda: s.logged(h, "Stopping pacemaker-controld"), 40, "its stop")
    h.run("pkill", "-CONT", "-x", "pacemaker-execd")
    if s.upstream:
        L.wait_until(lambda: s.text("violations"), 6 * PATIENT_S, "a second writer")
    else:
        s.wait_writer([other.name for other in s.others(h)], 6 * PATIENT_S)
        s.one_writer()
        expect(h.running() and s.logged(h, "Joining before leaving"), "the node has not joined and left")


def stop_precedes_first_ping(s):
    """[stop-before-first-ping] The pause of sbd's watcher lets the stop come before its first ping."""
    s.form(SBD_OPTS=VERBOSE, SBD_WATCHDOG_TIMEOUT=PATIENT_S, SBD_SYNC_RESOURCE_STARTUP="yes")
    h, watcher = s.target, ("-f", "^sbd: watcher: Pacemaker")
    h.run("systemctl", "stop", "pacemaker", "corosync", timeout=90)
    h.run("rm", LOG)
    h.run("systemctl", "start", "corosync")
    h.run("pkill", "-STOP", *watcher)
    h.run("systemctl", "start", "pacemaker")
    L.wait_until(lambda: s.logged(h, "startup-trigger"), 30, "pacemakerd to wait for sbd")
    h.run("systemctl", "stop", "--no-block", "pacemaker")
    L.wait_until(lambda: s.logged(h, "Shutdown complete"), 30, "its shutdown")
    h.run("pkill", "-CONT", *watcher)
    time.sleep(PATIENT_S)
    expect(h.running() and h.pids("pacemakerd"), "pacemakerd has ended")
    h.run("systemctl", "kill", "-s", "KILL", "pacemaker")
    h.run("systemctl", "stop", "corosync", timeout=90)
    h.run("systemctl", "start", "pacemaker", timeout=90)
    L.wait_until(lambda: h.pids("pacemaker-controld"), 60, "the daemons to start")


REMOTE = {"members": 1, "outsider": True}
FAULTS = [("the loss of one node of two resets the other", one_of_two_is_lost, {"members": 2}),
          ("a pause of the CIB manager resets its node", cib_manager_pauses, {"members": 1}),
          ("a schema that sbd cannot read is refused", schema_is_refused, {"members": 1}),
          ("only upstream counts a member without Pacemaker as fenced", target_runs_only_corosync,
           {"members": 2}),
          ("only upstream counts a remote node without sbd as fenced", remote_node_lacks_sbd, REMOTE),
          ("only upstream leaves a service just after corosync's return", stop_follows_corosync, {}),
          ("a stop before sbd's first ping does not end", stop_precedes_first_ping, {"members": 1})]


class WatchdogFaults:
    def __init__(self, args):
        self.build = args.build

    def show(self, stack, fault, hosts):
        s = SbdCluster(stack, self.build, "t-wd-faults", **hosts)
        try:
            fault(s)
        finally:
            s.down()

    def steps(self):
        return [("%s: %s" % (stack, name), functools.partial(self.show, stack, fault, hosts))
                for stack in ("ours", "debian") for name, fault, hosts in FAULTS]


if __name__ == "__main__":
    labtest.main(WatchdogFaults, set_up=0)
