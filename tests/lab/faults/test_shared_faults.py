#!/usr/bin/env python3
# check: rest long-lab, 550 s: --mix 0
# check: ports upstream, 550 s: --mix 1
"""Faults that the register (tests/faults) lists as shared, on Quorate and then on Pacemaker 2.1.5 (TAP).

A step fails when its fault is gone. Then delete its record, or change its kind if only upstream has
lost it."""
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.fenced import PORT_A, Fenced, configuration, device
from lib.tap import expect

WATCH_S = 45    # longer than pacemakerd needs to replace a daemon that hangs
CONTROLLER = "pacemaker-controld"
SERVICE = cibs.primitive("service", "ocf:lab:Ledger")
LOG = "/var/log/pacemaker/pacemaker.log"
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

    def run_job(self, host, meta=None):
        self.add(cibs.primitive("job", "ocf:pacemaker:Dummy", {"state": "/shared/job"}, meta,
                                cibs.op("job", "monitor", "2s")),
                 cibs.location("job", host.name, 100, resource_discovery="exclusive"))
        self.c.wait_rest()

    def fence_for_good(self):
        self.dc.run("crm_attribute", "--name", "stonith-action", "--update", "off")
        self.c.wait_rest()

    def wait_fenced(self, host):
        L.wait_until(lambda: self.a.count("off", host.name), 120, "the fencing of " + host.name)

    def nothing_starts(self):
        self.add(SERVICE)
        time.sleep(WATCH_S)
        expect(not self.text("ledger"), "the service has started")
        expect(not self.a.requests, "the switch was asked for %s" % self.a.requests)


def send(host, signal, *programs):
    host.run("kill", "-" + signal, *(str(host.pids(program)[0]) for program in programs))


def hang(host, daemon):
    host.run("systemctl", "service-watchdogs", "no")
    send(host, "STOP", "pacemakerd", daemon)


def break_program(host, daemon):
    """From its next start on."""
    program = host.out("readlink", "/proc/%d/exe" % host.pids(daemon)[0]).strip()
    host.run("mount", "--bind", "/bin/false", program)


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
    """[pending-node]"""
    break_program(s.member, CONTROLLER)
    s.member.run("systemctl", "stop", "pacemaker", "corosync")
    s.c.start_stack([s.member])
    L.wait_until(lambda: s.member.name + ": pending" in s.c.mon(s.dc), 60, "a pending node")
    s.nothing_starts()


def hung_daemon_is_replaced(s):
    """pacemakerd replaces it after five unanswered checks."""
    hung = s.dc.pids(CONTROLLER)
    send(s.dc, "STOP", CONTROLLER)
    s.add(SERVICE)
    L.wait_until(lambda: s.text("ledger"), 180, "the service to start")
    expect(s.a.requests or s.dc.pids(CONTROLLER) != hung, "the controller was not replaced first")
    expect("unresponsive to ipc after 5 tries" in s.dc.read(LOG), "pacemakerd has not waited for five checks")


def failure_does_not_expire(s):
    """[clearing-unread]"""
    def has_fail_count():
        return "fail-count-job" in s.dc.out("cibadmin", "-Q", "-o", "status")

    s.run_job(s.member)
    s.dc.run("rm", "/shared/job")
    L.wait_until(has_fail_count, 60, "the failure")
    s.c.wait_rest()
    hang(s.member, CONTROLLER)
    s.dc.run("crm_resource", "-r", "job", "--meta", "-p", "failure-timeout", "-v", "1s")
    time.sleep(WATCH_S)
    expect(has_fail_count(), "the fail count is cleared")
    expect("S_IDLE" in s.dc.out("crmadmin", "-S", s.dc.name), "the DC waits for the clearing")
    send(s.member, "CONT", CONTROLLER)
    L.wait_until(lambda: not has_fail_count(), 60, "the clearing")


def shutdown_fences_dc(s):
    """The DC cannot record the request, and makes way for one that can."""
    s.member.run("systemctl", "stop", "--no-block", "pacemaker")
    s.wait_fenced(s.dc)
    L.wait_until(lambda: not s.member.pids("pacemakerd"), 120, "the shutdown")


def attribute_manager_cannot_start(s):
    s.fence_for_good()
    break_program(s.dc, "pacemaker-attrd")
    send(s.dc, "KILL", "pacemaker-attrd")
    shutdown_fences_dc(s)


def attribute_manager_hangs(s):
    s.fence_for_good()
    hang(s.dc, "pacemaker-attrd")
    shutdown_fences_dc(s)


def lost_in_maintenance(s):
    """[decides-after-fencing] Only upstream has this fault."""
    s.add(SERVICE, cibs.location("service", s.member.name, 100) + cibs.location("switch", s.dc.name, 100))
    s.wait_writer([s.member.name])
    s.dc.run("crm_attribute", "--node", s.member.name, "--name", "maintenance", "--update", "true")
    s.c.wait_rest()
    s.fence_for_good()
    s.member.power_off()
    L.wait_until(lambda: s.member.name + ": OFFLINE" in s.c.mon(s.dc), 120, "the fencing")
    others = [h.name for h in s.others(s.member)]
    if s.dc.stack != "ours":
        time.sleep(WATCH_S)
        expect(s.writer() not in others, "the service has started")
        s.dc.run("crm_attribute", "--name", "any-change", "--update", "1")
    s.wait_writer(others)


def start_is_repeated(s, host):
    """It fails only on that host."""
    for h in s.others(host):
        h.run("mkdir", "/run/job")
    s.add(cibs.primitive("job", "ocf:pacemaker:Dummy", {"state": "/run/job/state", "op_sleep": "1"}),
          cibs.location("job", host.name, 100))
    L.wait_until(lambda: host.read(LOG).count("Result of start operation for job") >= 5, 60, "five starts")


def member_lacks_attribute_manager(s):
    """[failures-uncounted]"""
    break_program(s.member, "pacemaker-attrd")
    send(s.member, "KILL", "pacemaker-attrd")
    start_is_repeated(s, s.member)


FAULTS = {"a device's start times out behind its fencing": device_start_waits,
          "a power switch counts for a storage device whose list fails": switch_unfences,
          "starts wait for a member whose controller cannot start": member_stays_pending,
          "a shutdown fences a DC whose attribute manager cannot start": attribute_manager_cannot_start,
          "a shutdown fences a DC whose attribute manager hangs": attribute_manager_hangs,
          "a start is repeated on a node without its attribute manager": member_lacks_attribute_manager,
          "a start waits until a hung controller is replaced": hung_daemon_is_replaced,
          "a hung controller clears no expired failure": failure_does_not_expire,
          "only upstream lets the services of a node that is lost in maintenance wait": lost_in_maintenance}


if __name__ == "__main__":
    labtest.show_on_both_stacks(Site, FAULTS)
