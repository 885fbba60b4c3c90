#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""Faults that doc/known-faults.md lists as shared, on Quorate and then on Pacemaker 2.1.5 (TAP).

A step fails when its fault is gone. Then remove the row, or move it if only upstream has lost it."""
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.fenced import PORT_A, Fenced, configuration, device
from lib.tap import expect

WATCH_S = 45    # longer than pacemakerd needs to replace a daemon that hangs
CONTROLLER = "pacemaker-controld"
SERVICE = cibs.primitive("service", "ocf:lab:Ledger")
# Its reboot lasts, and its list fails once /shared/broken exists.
AGENT = """#!/bin/sh
case $(sed -n 's/^action=//p') in
metadata) echo '<resource-agent name="fence_odd"><parameters/><actions><action name="reboot"/>
    <action name="on" on_target="1"/><action name="list"/></actions></resource-agent>';;
list) [ ! -e /shared/broken ] && echo node1 node2 node3;;
on) uname -n >>/shared/unfenced;;
reboot) echo begun >/shared/reboot; sleep 300;;
esac
"""


class Site(Fenced):
    def __init__(self, stack, build):
        super().__init__([stack] * 3, build, "t-shared-" + stack[0])
        for h in self.c.hosts:
            h.write("/usr/sbin/fence_odd", AGENT, 0o755)
        self.c.boot()
        self.c.form()
        self.dc = self.by_name(self.c.dc())
        self.member, self.witness = self.others(self.dc)
        self.add(device("switch", ipport=PORT_A, pcmk_host_list="node1 node2 node3"))
        self.c.wait_rest()

    def add(self, resources, constraints=""):
        self.witness.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                         configuration(resources, constraints, stonith_enabled="true"))

    def nothing_starts(self):
        self.add(SERVICE)
        time.sleep(WATCH_S)
        expect(not self.text("ledger"), "the service has started")
        expect(not self.a.requests, "the switch was asked for %s" % self.a.requests)


def hang_controller(host):
    host.run("kill", "-STOP", *(str(host.pids(program)[0]) for program in ("pacemakerd", CONTROLLER)))


def device_start_waits(s):
    """[device-is-busy]"""
    s.add(cibs.primitive("odd", "stonith:fence_odd", {"pcmk_host_list": "absent"},
                         ops=cibs.op("odd", "start", timeout="10s")),
          "".join(cibs.ban("odd", h.name) for h in s.others(s.dc)))
    s.c.wait_rest()
    s.dc.run("systemd-run", "stonith_admin", "--reboot", "absent", "--timeout", "300")
    L.wait_until(lambda: s.text("reboot"), 60, "the fencing to begin")
    s.dc.run("crm_resource", "--refresh", "-r", "odd")
    L.wait_until(lambda: '<failure op_key="odd_start_0"' in s.c.mon(s.dc, "--output-as=xml"), 150,
                 "the start to fail", interval=3)


def switch_unfences(s):
    """[unfencing-missed]"""
    s.member.run("systemctl", "stop", "pacemaker", "corosync")
    s.add(device("odd", "fence_odd", "unfencing", pcmk_host_check="dynamic-list") + SERVICE,
          "".join(cibs.ban("service", h.name) for h in s.others(s.member)))
    s.dc.run("touch", "/shared/broken")
    s.c.start_stack([s.member])
    s.wait_writer([s.member.name])
    expect(s.a.count("on", s.member.name), "the switch was asked for %s" % s.a.requests)
    expect(s.member.name not in s.text("unfenced"), "the storage has unfenced the node")


def member_stays_pending(s):
    program = s.member.out("readlink", "/proc/%d/exe" % s.member.pids(CONTROLLER)[0]).strip()
    s.member.run("systemctl", "stop", "pacemaker", "corosync")
    s.member.run("mount", "--bind", "/bin/false", program)
    s.c.start_stack([s.member])
    L.wait_until(lambda: s.member.name + ": pending" in s.c.mon(s.dc), 60, "a pending node")
    s.nothing_starts()


def dc_hangs(s):
    hang_controller(s.dc)
    s.nothing_starts()


def member_hangs(s):
    s.add("", cibs.location("switch", s.witness.name, "INFINITY"))
    s.c.wait_rest()
    hang_controller(s.member)
    s.dc.run("systemctl", "stop", "pacemaker", "corosync")
    s.nothing_starts()
    expect("S_ELECTION" in s.witness.out("crmadmin", "-S", s.witness.name), "the election has ended")


def lost_in_maintenance(s):
    """[lost-in-maintenance]"""
    s.add(SERVICE, cibs.location("service", s.member.name, 100) + cibs.location("switch", s.dc.name, 100))
    s.wait_writer([s.member.name])
    s.dc.run("crm_attribute", "--node", s.member.name, "--name", "maintenance", "--update", "true")
    s.c.wait_rest()
    s.dc.run("crm_attribute", "--name", "stonith-action", "--update", "off")
    s.member.power_off()
    L.wait_until(lambda: s.member.name + ": OFFLINE" in s.c.mon(s.dc), 120, "the fencing")
    time.sleep(WATCH_S)
    others = [h.name for h in s.others(s.member)]
    expect(s.writer() not in others, "the service has started")
    s.dc.run("crm_attribute", "--name", "any-change", "--update", "1")
    s.wait_writer(others)


FAULTS = {"a device's start times out behind its fencing": device_start_waits,
          "a power switch counts for a storage device whose list fails": switch_unfences,
          "starts wait for a member whose controller cannot start": member_stays_pending,
          "nothing starts while the DC's controller hangs with pacemakerd": dc_hangs,
          "such a hang on another node stalls an election": member_hangs,
          "services of a node that is lost in maintenance wait for the next decision": lost_in_maintenance}


class SharedFaults:
    def __init__(self, stack, build):
        self.stack, self.build = stack, build

    def show(self, fault):
        site = Site(self.stack, self.build)
        try:
            fault(site)
        finally:
            site.down()

    def steps(self):
        return [("%s: %s" % (self.stack, name), lambda fault=fault: self.show(fault))
                for name, fault in FAULTS.items()]


if __name__ == "__main__":
    labtest.main(lambda args: [SharedFaults(stack, args.build) for stack in ("ours", "debian")], set_up=0)
