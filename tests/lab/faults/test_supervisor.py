#!/usr/bin/env python3
# check: rest long-lab, 600 s: --mix 0
# check: ports upstream, 500 s: --mix 1
"""pacemakerd crashes or hangs, on Quorate and then on Pacemaker 2.1.5 (TAP)."""
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.fenced import PORT_A, Fenced, configuration, device
from lib.tap import expect

LOG = "/var/log/pacemaker/pacemaker.log"


class Site(Fenced):
    def __init__(self, stack, build):
        super().__init__([stack] * 3, build, "t-super-" + stack[0])
        self.upstream = stack != "ours"
        self.c.boot()
        self.c.form()
        self.dc = self.by_name(self.c.dc())
        self.member, self.witness = self.others(self.dc)
        self.witness.run("cibadmin", "-M", "-c", "-o", "configuration", "-X", configuration(
            device("switch", ipport=PORT_A, pcmk_host_list="node1 node2 node3") +
            cibs.primitive("job", "ocf:pacemaker:Dummy", ops=cibs.op("job", "monitor", "2s") +
                           cibs.op("job", "stop", timeout="100s")),
            cibs.location("job", self.member.name, "INFINITY"), stonith_enabled="true", stonith_action="off"))
        L.wait_until(self.job_runs, 60, "the service to start")
        self.c.wait_rest()

    def job_runs(self):
        return self.member.run("test", "-e", "/run/Dummy-job.state", check=False).returncode == 0

    def nothing_has_happened(self):
        self.c.wait_complete()
        self.c.wait_rest()
        expect(not self.a.requests, "the switch was asked for %s" % self.a.requests)
        expect(self.job_runs() and "Result of stop operation" not in self.member.read(LOG), self.c.mon())


def send(host, signal, *programs):
    host.run("kill", "-" + signal, *(str(host.pids(program)[0]) for program in programs))


def adopted_scheduler_crashes(s):
    """[adopted-daemon-ends]"""
    send(s.dc, "KILL", "pacemakerd")
    L.wait_until(lambda: s.dc.read(LOG).count("Pacemaker daemon successfully started") == 2, 60,
                 "a new pacemakerd")
    s.nothing_has_happened()
    send(s.dc, "KILL", "pacemakerd")
    L.wait_until(lambda: s.dc.read(LOG).count("Pacemaker daemon successfully started") == 3, 60,
                 "a new pacemakerd", interval=0.1)
    send(s.dc, "KILL", "pacemaker-schedulerd")      # its first check of the controller is 6 s away
    if s.upstream:
        L.wait_until(lambda: s.a.count("off", s.dc.name), 120, "the fencing of the DC")
    else:
        L.wait_until(lambda: "Respawning pacemaker-controld" in s.dc.read(LOG), 60, "a new controller")
        s.nothing_has_happened()


STEPS = {"only upstream fences a DC whose adopted scheduler crashes": adopted_scheduler_crashes}

if __name__ == "__main__":
    labtest.show_on_both_stacks(Site, STEPS)
