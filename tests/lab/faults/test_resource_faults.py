#!/usr/bin/env python3
# check: rest long-lab, 320 s: --mix 0
# check: ports upstream, 320 s: --mix 1
"""Faults of tests/faults/resources.ini and healthy.ini, on Quorate and then on Pacemaker 2.1.5 (TAP).

A step fails when its fault is gone. Some are differences, in which only upstream has the fault. The steps
share three members and a remote node. A resource runs only where a constraint allows it, and fencing is off
unless a step asks for it."""
import contextlib
import fcntl
import functools
import os
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.fenced import OCF_FOLDER, PORT_A, Fenced, configuration, device
from lib.tap import expect

WATCH_S = 5
CONTROLLER, REMOTED = "pacemaker-controld", "pacemaker-remoted"


def service(name, meta=None, **params):
    ops = cibs.op(name, "monitor", "2s") + "".join(cibs.op(name, task, timeout="120s")
                                                   for task in ("start", "stop", "migrate_to"))
    return cibs.primitive(name, "ocf:lab:Gated", params, meta, ops)


def allow(rsc, *hosts):
    """The first of the hosts is preferred."""
    return "".join(cibs.location(rsc, h.name, 50 - rank) for rank, h in enumerate(hosts))


class Site(Fenced):
    def __init__(self, stack, build):
        stacks = [stack] * 3 + [stack if stack == "ours" else stack + "-remote"]
        super().__init__(stacks, build, "t-resource-" + stack[0], self.after_boot, members=3)
        key = os.urandom(256)
        self.c.boot()
        for h in self.c.hosts:
            h.write(OCF_FOLDER + "Gated", L.agent("Gated"), 0o755)
            h.write("/etc/pacemaker/authkey", key, 0o640)
            h.run("chgrp", "haclient", "/etc/pacemaker/authkey")
        *self.c.hosts, self.remote = self.c.hosts
        self.c.form()
        self.dc = self.member = self.witness = None
        self.changes = 0

    def after_boot(self, hosts):
        for h in hosts:
            units = ["pacemaker_remote"] if h.name == self.remote.name else ["corosync", "pacemaker"]
            h.run("systemctl", "start", "--no-block", *units)

    def reset(self):
        self.c.wait_complete()
        self.wait_idle()
        self.dc = self.by_name(self.c.dc())
        self.member, self.witness = self.others(self.dc)
        self.change(stonith_enabled="false", symmetric_cluster="false", load_threshold="9000%",
                    transition_delay="0s", batch_limit=0)
        for section in ("constraints", "resources"):
            self.dc.run("cibadmin", "--delete-all", "--force", "--xpath", f"//{section}/*", check=False)
            self.wait_idle()
        self.decide()
        self.prepare()
        for boot in self.a.booting:
            boot.join()
        for h in self.lab.hosts():
            h.sh("rm -f /run/gated.* /shared/place.* /shared/waits.*")
        self.remote.run("systemctl", "start", "pacemaker_remote")

    def change(self, resources="", constraints="", **options):
        self.dc.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                    configuration(resources, constraints, **options))

    def prepare(self, resources="", constraints="", **options):
        """A change whose calls do not count."""
        self.change(resources, constraints, **options)
        self.c.wait_rest()
        self.dc.sh("rm -f /shared/calls /shared/notifications")

    def enable_fencing(self, attempts=10):
        self.prepare(device("switch", ipport=PORT_A, pcmk_host_list="node1 node2 node3 node4"),
                     allow("switch", self.dc, self.witness), stonith_enabled="true",
                     stonith_max_attempts=attempts)

    def connect(self, *hosts, **params):
        name = self.remote.name
        self.prepare(cibs.primitive(name, cibs.REMOTE, params, ops=cibs.op(name, "monitor", "5s")),
                     allow(name, *hosts))

    def decide(self):
        self.changes += 1
        self.change(any_change=self.changes)

    def wait_idle(self):
        L.wait_until(self.c.idle, 120, "an idle DC")

    def has(self, xpath):
        return self.witness.run("cibadmin", "-Q", "--xpath", xpath, check=False).returncode == 0

    def wait_for(self, xpath):
        L.wait_until(lambda: self.has(xpath), 90, xpath)

    def called(self, call, host):
        return f"{call} {host.name}" in self.text("calls") + self.text("notifications")

    def wait_call(self, call, host):
        L.wait_until(lambda: self.called(call, host), 90, f"{call} on {host.name}")

    @contextlib.contextmanager
    def gate(self, *hosts):
        self.dc.run("touch", *("/shared/place." + h.name for h in hosts))
        with open(os.path.join(self.shared, "gate"), "wb") as gate:
            fcntl.flock(gate, fcntl.LOCK_EX)
            yield

    def wait_at_gate(self, name):
        L.wait_until(lambda: "waits." + name in self.text_list(""), 60, name + " to reach the gate")

    def needs_a_decision(self, has_happened):
        self.wait_idle()
        time.sleep(WATCH_S)
        self.wait_idle()
        expect(not has_happened(), "the cluster has gone on by itself")
        self.decide()
        L.wait_until(has_happened, 90, "the cluster to go on")

    def only_upstream_needs_a_decision(self, has_happened):
        if self.dc.stack == "ours":
            L.wait_until(has_happened, 90, "the cluster to go on by itself")
        else:
            self.needs_a_decision(has_happened)

    def misses_notification(self, name, task, host):
        self.c.wait_rest()
        expect(self.called(f"{name} pre-{task}", host), "nothing was announced")
        expect(not self.called(f"{name} post-{task}", host), "the notification has come")


def signal(host, name, program):
    host.run("kill", "-" + name, str(host.pids(program)[0]))


# ---- work that is left to the next decision ----

def rebalance(s):
    s.change(service("db") + service("web", {"resource-stickiness": "INFINITY"}),
             allow("db", s.dc, s.member) + allow("web", s.dc) + cibs.location("web", s.member.name, 500) +
             cibs.colocation("web", "db", 100))
    s.wait_call("db start", s.dc)
    s.needs_a_decision(lambda: s.called("db start", s.member))


def orphan_history(s):
    s.prepare(service("db"), allow("db", s.member))
    s.prepare(service("db", {"is-managed": "false"}))
    s.member.run("rm", "/run/gated.db.")
    s.wait_for("//nvpair[@name='fail-count-db#monitor_2000']")
    s.member.run("attrd_updater", "--name", "fail-count-db#monitor_2000", "--update", "0")
    s.wait_for("//nvpair[@name='fail-count-db#monitor_2000'][@value='0']")
    s.dc.run("cibadmin", "--delete", "--xpath", "//rsc_location")
    s.dc.run("cibadmin", "--delete", "--xpath", "//primitive")
    s.wait_call("db stop", s.member)
    s.only_upstream_needs_a_decision(lambda: not s.has("//lrm_resource[@id='db']"))


def fail_to_fence(s, meta=None):
    s.enable_fencing(attempts=2)
    s.prepare(service("db", meta), allow("db", s.member, s.dc))
    s.a.mode, asked = "refuses", len(s.a.requests)
    s.member.power_off()
    L.wait_until(lambda: len(s.a.requests) > asked, 60, "an attempt to fence")
    s.wait_idle()
    s.a.mode = "works"


def fencing_given_up(s):
    fail_to_fence(s)
    s.only_upstream_needs_a_decision(lambda: s.called("db start", s.dc))


def remote_lost_without_fencing(s):
    """The delay lets the fail count arrive before the decision. A later one would cause a second decision."""
    s.connect(s.member, reconnect_interval="600s")
    s.prepare(service("db"), allow("db", s.remote, s.dc), transition_delay="2s")
    signal(s.remote, "KILL", REMOTED)
    s.wait_for(f"//lrm_rsc_op[@operation_key='{s.remote.name}_stop_0'][@rc-code='0']")
    s.needs_a_decision(lambda: s.called("db start", s.dc))


# ---- parameters and failures that are overlooked ----

def refresh(s):
    s.dc.run("crm_resource", "--refresh", "-r", "db")
    s.wait_for(f"//lrm_rsc_op[@operation_key='db_monitor_0'][@on_node='{s.member.name}'][@op-status='0']")
    s.c.wait_rest()


def reload_after_probe(s):
    s.prepare(service("db", level=1), allow("db", s.member))
    s.change(service("db", level=2))
    s.wait_call("db reload-agent", s.member)
    s.prepare()
    refresh(s)
    s.change(service("db", level=3))
    s.wait_call("db reload-agent" if s.dc.stack == "ours" else "db stop", s.member)
    expect(s.called("db stop", s.member) == (s.dc.stack != "ours"), "it was restarted")


def failure_without_dc(s):
    s.prepare(service("db"), allow("db", s.member))
    signal(s.dc, "STOP", CONTROLLER)
    s.member.run("rm", "/run/gated.db.")
    s.wait_for("//lrm_rsc_op[@id='db_last_failure_0']")
    signal(s.dc, "KILL", CONTROLLER)
    s.wait_call("db start", s.member)
    s.c.wait_rest()
    expect(not s.has("//nvpair[starts-with(@name, 'fail-count-db')][@value > 0]"), "the failure is counted")


def infinite_priority(s):
    """Only upstream has this fault."""
    fail_to_fence(s, {"priority": "INFINITY"})
    has_started = s.called("db start", s.dc)
    s.decide()
    L.wait_until(s.member.running, 60, "the fencing")
    expect(has_started == (s.dc.stack != "ours"), f"it has started without a fencing: {has_started}")


# ---- orders and notifications ----

def second_order_ignored(s):
    s.change(service("db") + service("web"), allow("web", s.member) +
             cibs.order("db", "web", kind="Optional") + cibs.order("db", "web", id="second"))
    s.wait_call("web start", s.member)


def interrupted_group(s):
    s.prepare(cibs.clone("all", cibs.group("both", service("db"), service("web", gate="stop")),
                         notify="true"), allow("all", s.member, s.witness))
    with s.gate(s.member):
        s.change("", cibs.ban("all", s.member.name))
        s.wait_at_gate("web")
        s.change("", allow("all", s.member))
    s.wait_call("web start", s.member)
    s.misses_notification("web", "stop", s.witness)


def interrupted_restart(s):
    def clone(value):
        return cibs.clone("all", service("db", gate="stop", value=value), notify="true", ordered="true")

    s.prepare(clone("old"), allow("all", s.member, s.witness))
    with s.gate(s.member, s.witness):
        s.change(clone("new"))
        s.wait_at_gate("db")
        s.change(clone("old"))
    s.c.wait_rest()
    (spared,) = (h for h in (s.member, s.witness) if not s.called("db stop", h))
    s.misses_notification("db", "stop", spared)


def await_restarts(s, name):
    starts = s.text("calls").count(name + " start")
    L.wait_until(lambda: s.text("calls").count(name + " start") > starts + 10, 120, "ten restarts")


def crash_loop_starves(s):
    """The agent cannot write the state of app, so each first monitor fails."""
    s.prepare(service("app", {"target-role": "Stopped"}, value="no/folder") +
              service("web", {"target-role": "Stopped"}), allow("app", s.member) + allow("web", s.witness),
              batch_limit=1)
    for name in ("app", "web"):
        s.dc.run("crm_resource", "--resource", name, "--meta", "--delete-parameter", "target-role")
        await_restarts(s, "app")
    expect(not s.called("web start", s.witness), "web has started")
    s.dc.run("crm_resource", "--resource", "app", "--meta", "-p", "migration-threshold", "-v", "3")
    s.wait_call("web start", s.witness)


def crash_loop_puts_off_a_stop(s):
    """The change comes while app stops, so the next transition begins with the start of app."""
    s.prepare(service("app", {"target-role": "Stopped"}, value="no/folder", gate="stop") +
              service("web", value="old"), allow("app", s.member) + allow("web", s.witness), batch_limit=1)
    with s.gate(s.member):
        s.dc.run("crm_resource", "--resource", "app", "--meta", "--delete-parameter", "target-role")
        s.wait_at_gate("app")
        s.change(service("web", value="new"))
    await_restarts(s, "app")
    expect(not s.called("web stop", s.witness), "web has stopped")
    s.dc.run("crm_resource", "--resource", "app", "--meta", "-p", "migration-threshold", "-v", "3")
    s.wait_call("web start", s.witness)


def connection_moved(s):
    s.connect(s.member)
    s.change(cibs.clone("all", service("db", gate="stop"), notify="true"), allow("all", s.dc, s.remote))
    s.wait_call("db post-start", s.remote)
    s.prepare()
    with s.gate(s.dc):
        s.change("", cibs.ban("all", s.dc.name) + cibs.location(s.remote.name, s.witness.name, 100))
        s.wait_at_gate("db")
        s.wait_for(f"//lrm_rsc_op[@operation_key='{s.remote.name}_stop_0'][@rc-code='0']")
    s.c.wait_rest()
    expect(not s.called("db post-stop", s.remote), "the notification has come")


def new_dc_amid_actions(s):
    s.prepare(cibs.clone("all", service("db", gate="stop"), notify="true"), allow("all", s.member, s.witness))
    with s.gate(s.member):
        s.change("", cibs.ban("all", s.member.name))
        s.wait_at_gate("db")
        signal(s.dc, "STOP", CONTROLLER)
    s.wait_for("//lrm_rsc_op[@operation_key='db_stop_0'][@rc-code='0']")
    signal(s.dc, "KILL", CONTROLLER)
    s.misses_notification("db", "stop", s.witness)


# ---- a remote node that runs a service without a connection ----

def connection(s, role):
    return cibs.primitive(s.remote.name, cibs.REMOTE, meta={"target-role": role})


def disconnect_beneath_db(s):
    s.connect(s.member)
    s.enable_fencing()
    s.prepare(service("db") + service("web"), allow("db", s.remote) + cibs.order("db", "web"))
    s.prepare(service("db", {"is-managed": "false"}) + connection(s, "Stopped"))


def remote_is_fenced(s, since):
    L.wait_until(lambda: s.a.count("reboot", s.remote.name, since), 60, "the remote node's fencing")
    s.wait_idle()


def start_before_reconnection(s):
    disconnect_beneath_db(s)
    signal(s.remote, "STOP", REMOTED)
    s.change(service("db", {"is-managed": "true"}) + connection(s, "Started"), allow("web", s.dc))
    s.wait_call("web start", s.dc)
    signal(s.remote, "CONT", REMOTED)


def disabled_beneath_unmanaged(s):
    begun = time.monotonic()
    disconnect_beneath_db(s)
    s.change(service("db", {"is-managed": "true"}))
    remote_is_fenced(s, begun)


def connection_left_in_maintenance(s):
    begun = time.monotonic()
    s.connect(s.member)
    s.enable_fencing()
    s.prepare(service("db"), allow("db", s.remote))
    maintenance = ("crm_attribute", "--node", s.member.name, "--name", "maintenance")
    s.dc.run(*maintenance, "--update", "true")
    s.c.wait_rest()
    s.member.run("systemctl", "restart", "pacemaker")
    remote_is_fenced(s, begun)
    s.dc.run(*maintenance, "--delete")


def maintenance_ends_without_host(s):
    """[fenced-remote-unprobed] Upstream fences the node again after the next decision."""
    fencings = functools.partial(s.a.count, "reboot", s.remote.name, time.monotonic())
    s.connect(s.member)
    s.enable_fencing()
    s.prepare(cibs.primitive("db", "ocf:lab:Gated"), allow("db", s.remote), cluster_delay="1s")
    s.prepare(maintenance_mode="true")
    s.member.run("systemctl", "stop", "pacemaker")
    s.change(maintenance_mode="false")
    L.wait_until(fencings, 60, "the remote node's fencing")
    s.wait_idle()
    s.decide()
    if s.dc.stack == "ours":
        time.sleep(WATCH_S)
        expect(s.c.idle() and fencings() == 1, "the DC does not leave the fenced node alone")
    else:
        L.wait_until(lambda: fencings() > 1, 90, "the next fencing")
    s.member.run("systemctl", "start", "pacemaker")
    s.change(cluster_delay="60s")


# ---- a live migration whose source is lost ----

def break_migration(s, meanwhile=lambda: None):
    s.prepare(service("vm", {"allow-migrate": "true"}, gate="migrate_to"), allow("vm", s.member))
    with s.gate(s.member):
        s.change("", cibs.location("vm", s.witness.name, 100))
        s.wait_at_gate("vm")
        s.wait_for("//lrm_rsc_op[@operation='migrate_to']")
        s.witness.sh("echo half-received >/run/gated.vm.")
        meanwhile()
        s.member.power_off()


def is_stopped_before_its_monitor(s):
    s.wait_for(f"//lrm_rsc_op[@id='vm_monitor_2000'][@on_node='{s.witness.name}'][@rc-code='0']")
    return s.called("vm stop", s.witness)


def stop_precedes_fencing(s):
    s.enable_fencing()
    with s.a.lock:
        break_migration(s)
        s.wait_call("vm stop", s.witness)
    s.wait_call("vm start", s.witness)


def stop_lost_with_controller(s):
    s.enable_fencing()
    asked = len(s.a.requests)
    break_migration(s, lambda: signal(s.witness, "STOP", CONTROLLER))
    L.wait_until(lambda: len(s.a.requests) > asked, 60, "the fencing to begin")
    signal(s.witness, "KILL", CONTROLLER)
    expect(not is_stopped_before_its_monitor(s), "the target has got its stop")


def half_received_overlooked(s):
    break_migration(s)
    expect(not is_stopped_before_its_monitor(s), "the target has got its stop")
    s.a.boot(s.member)


FAULTS = {"a resource without stickiness moves at a later decision": rebalance,
          "[orphan-history]": orphan_history,
          "[reload-after-probe]": reload_after_probe,
          "[second-order-ignored]": second_order_ignored,
          "[interrupted-group]": interrupted_group,
          "[interrupted-restart]": interrupted_restart,
          "[crash-loop-starves]": crash_loop_starves,
          "a crash loop that puts off a restart leaves that service running": crash_loop_puts_off_a_stop,
          "[connection-moved]": connection_moved,
          "[new-dc-amid-actions]": new_dc_amid_actions,
          "[failure-without-dc]": failure_without_dc,
          "[infinite-priority]": infinite_priority,
          "[fencing-given-up]": fencing_given_up,
          "the target of a broken migration is stopped before the fencing": stop_precedes_fencing,
          "a half-received guest's stop ends with its controller": stop_lost_with_controller,
          "a half-received guest is left to its monitor": half_received_overlooked,
          "[start-before-reconnection]": start_before_reconnection,
          "[disabled-beneath-unmanaged]": disabled_beneath_unmanaged,
          "[connection-left-in-maintenance]": connection_left_in_maintenance,
          "[maintenance-ends-without-host]": maintenance_ends_without_host,
          "[remote-lost-without-fencing]": remote_lost_without_fencing}


class ResourceFaults:
    def __init__(self, stack, build):
        self.stack, self.build, self.site = stack, build, None

    def set_up(self):
        for earlier in L.MADE:
            earlier.down()
        self.site = Site(self.stack, self.build)

    def show(self, fault):
        self.site.reset()
        fault(self.site)

    def report(self):
        return self.site.text("calls") + self.site.text("notifications") + self.site.report()

    def steps(self):
        return [(self.stack + ": the cluster starts", self.set_up),
                *((f"{self.stack}: {name}", functools.partial(self.show, fault))
                  for name, fault in FAULTS.items())]


if __name__ == "__main__":
    labtest.main(lambda args: [ResourceFaults(stack, args.build) for stack in ("ours", "debian")])
