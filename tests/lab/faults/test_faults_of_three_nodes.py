#!/usr/bin/env python3
# check: rest long-lab, 150 s: --mix 0
# check: ports upstream, 150 s: --mix 1
"""Shared faults that need three nodes and a power switch, on Quorate and then on upstream (TAP).

A step fails when its fault is gone, or where Quorate has closed it, when it is back.
Each has a new cluster."""
import pathlib
import time

from lib import cibs
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.fenced import OCF_FOLDER, PORT_A, Fenced, configuration, device
from lib.tap import expect

# The file of a copy has its monitor's status. It is on the shared disk, so that a migration's source can make
# the target's copy, as a hypervisor does. An action waits while /shared/hold.ACTION exists.
AGENT = """#!/bin/sh
copies=/shared/copy.${OCF_RESOURCE_INSTANCE%:*}
copy=$copies.$(uname -n)
while [ -e "/shared/hold.$1" ]; do echo "$1" >/shared/held; sleep 0.5; done
case $1 in
meta-data) echo '<resource-agent name="Held"><version>1.1</version><parameters/></resource-agent>';;
start | demote) echo 0 >"$copy";;
promote) echo 8 >"$copy";;
stop) rm -f "$copy";;
migrate_to) mv "$copy" "$copies.$OCF_RESKEY_CRM_meta_migrate_target";;
monitor) exit "$(cat "$copy" 2>/dev/null || echo 7)";;
esac
"""
WATCH_S = 10
STARTED, PROMOTED = "0\n", "8\n"


def service(name, meta=None):
    ops = "".join(cibs.op(name, action, timeout="600s") for action in ("stop", "migrate_to"))
    return cibs.primitive(name, "ocf:lab:Held", meta=meta, ops=ops)


class Site(Fenced):
    """A fenced node boots, but does not start the cluster's daemons."""

    def __init__(self, stack, build):
        super().__init__([stack] * 3, build, "t-three", after_boot=lambda hosts: None)
        self.is_upstream = stack != "ours"
        L.configure_corosync(self.c.hosts)
        for h in self.c.hosts:
            h.write(OCF_FOLDER + "Held", AGENT, 0o755)
        self.c.boot()
        self.c.form()
        self.dc = self.by_name(self.c.dc())
        self.member, self.witness = self.others(self.dc)
        self.add(device("switch", ipport=PORT_A, pcmk_host_list="node1 node2 node3"),
                 cibs.location("switch", self.witness.name, 100), stonith_enabled="true")

    def add(self, *parts, **options):
        self.dc.run("cibadmin", "-M", "-c", "-o", "configuration", "-X", configuration(*parts, **options))
        self.c.wait_rest()

    def hold(self, action, host, command):
        """Returns the file that holds the action, once the command has brought it about."""
        hold = pathlib.Path(self.shared, "hold." + action)
        hold.touch()
        host.sh(command)
        L.wait_until(lambda: self.text("held"), 30, f"the {action} to begin")
        return hold

    def places(self, name, role=STARTED):
        return [h for h in self.c.hosts if self.text(f"copy.{name}.{h.name}") == role]

    def wait(self, condition, what):
        L.wait_until(condition, 40, lambda: f"{what}:\n{self.c.mon(self.witness)}{self.a.requests}")


def attribute_of_offline_node(s):
    s.member.run("systemctl", "stop", "pacemaker", "corosync")
    s.c.wait_rest()
    for node, name in (s.member, "standby"), (s.dc, "site"):
        said = s.dc.out("crm_attribute", "-N", node.name, "-l", "reboot", "-n", name, "-v", "on")
        expect(("is offline" in said) == (not s.is_upstream and node == s.member), f"for {node.name}: {said}")
    s.c.start_stack([s.member])
    s.add(service("app"), cibs.location("app", s.member.name, 100))
    s.wait(lambda: s.places("app") == [s.member], "a service on that node")


def dc_escalates(s):
    s.add(service("db") + service("web"), cibs.order("db", "web") + cibs.location("db", s.dc.name, 100) +
          cibs.location("web", s.member.name, 100), shutdown_escalation="10s")
    hold = s.hold("stop", s.dc, "systemctl stop --no-block pacemaker")
    s.wait(lambda: not s.dc.pids("pacemaker-controld"), "the DC's controller to end")
    hold.unlink()
    s.wait(lambda: not s.places("web") and s.c.dc(s.witness) != s.dc.name and s.c.idle(), "an idle new DC")
    time.sleep(WATCH_S)
    expect(s.places("db") == [s.dc] and not s.places("web") and not s.a.requests, s.report())
    s.dc.run("systemctl", "stop", "--no-block", "corosync", check=False)
    s.wait(lambda: s.a.count("reboot", s.dc.name) and s.places("web"), "the remedy to work")


def migration_arrives_late(s):
    s.add(service("vm", {"allow-migrate": "true"}), cibs.location("vm", s.dc.name, 100))
    hold = s.hold("migrate_to", s.dc, "crm_resource --move -r vm -N " + s.member.name)
    s.dc.run("stonith_admin", "--reboot", s.member.name)
    s.wait(s.member.booted, "the target to boot")
    hold.unlink()
    if s.is_upstream:
        s.wait(lambda: len(s.places("vm")) == 2, "a second copy")
        return
    s.wait(lambda: s.a.count("reboot", s.member.name) == 2 or len(s.places("vm")) == 2, "a second fencing")
    expect(s.a.count("reboot", s.member.name) == 2, "a second copy was started without another fencing")
    s.wait(lambda: set(s.places("vm")) - {s.member}, "the recovery")


def target_is_lost(s):
    s.add(service("vm", {"allow-migrate": "true"}), cibs.location("vm", s.dc.name, 100))
    hold = s.hold("migrate_to", s.dc, "crm_resource --move -r vm -N " + s.member.name)
    s.a.cut_power(s.member)
    s.wait(lambda: s.member.name not in s.dc.out("crm_node", "--partition"), "the loss of the target")
    hold.unlink()
    s.wait(lambda: s.a.count("reboot", s.member.name) and set(s.places("vm")) - {s.member}, "the recovery")
    time.sleep(WATCH_S)
    expect(s.a.count("reboot", s.member.name) == 1, "the switch was asked for %s" % s.a.requests)


def promoted_on_pending_node(s):
    scores = "".join(cibs.location("dbs", h.name, score, role="Promoted")
                     for h, score in ((s.member, 20), (s.witness, 10)))
    s.add(cibs.clone("dbs", service("db"), promotable="true"), scores, dc_deadtime="5s")
    expect(s.places("db", PROMOTED) == [s.member], s.c.mon())
    s.member.write("/etc/systemd/system/pacemaker.service.d/once.conf", "[Service]\nRestart=no\n")
    s.member.run("systemctl", "daemon-reload")
    for signal in "STOP", "KILL":
        for h in s.c.hosts:
            h.run("systemctl", "kill", "--signal", signal, "pacemaker")
    if s.is_upstream:
        s.wait(lambda: len(s.places("db", PROMOTED)) == 2, "a second promoted instance")
    else:
        s.wait(lambda: "has yet to be probed on " + s.member.name in
               s.witness.sh("crm_resource --why -r dbs", check=False).stdout, "the reason for the wait")
        time.sleep(WATCH_S)
        expect(s.places("db", PROMOTED) == [s.member], s.c.mon(s.witness))
        s.member.run("systemctl", "start", "pacemaker")
        s.wait(lambda: "Promoted: [ %s ]" % s.member.name in s.c.mon(s.witness), "the probe of that node")
        expect(s.places("db", PROMOTED) == [s.member], s.c.mon(s.witness))
    expect(not s.a.requests, "the switch was asked for %s" % s.a.requests)


FAULTS = {"[offline-attribute] only Quorate warns of a lost standby": attribute_of_offline_node,
          "[dc-escalation-blocks] the former DC is not fenced": dc_escalates,
          "[migration-after-reboot] only upstream runs a virtual machine twice": migration_arrives_late,
          "a target that is fenced after the migration is fenced once": target_is_lost,
          "[promoted-on-pending-node] only upstream promotes a second instance": promoted_on_pending_node}


if __name__ == "__main__":
    labtest.show_on_both_stacks(Site, FAULTS)
