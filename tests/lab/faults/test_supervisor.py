#!/usr/bin/env python3
# check: rest long-lab, 600 s: --mix 0
# check: ports upstream, 500 s: --mix 1
"""pacemakerd crashes or hangs, or gets no answer, on Quorate and then on Pacemaker 2.1.5 (TAP)."""
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.fenced import PORT_A, Fenced, configuration, device
from lib.tap import expect

LIMIT_S = 35    # after so long, systemd replaces a pacemakerd that hangs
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


def expect_only_on_quorate(s, happens, what):
    if s.upstream:
        time.sleep(3 * LIMIT_S)
        expect(not happens(), "upstream has brought about " + what)
    else:
        L.wait_until(happens, 5 * LIMIT_S, what)


def executor_hangs(s):
    """[hung-supervisor]"""
    send(s.member, "STOP", "pacemakerd", "pacemaker-execd")
    s.member.run("rm", "/run/Dummy-job.state")
    expect_only_on_quorate(s, lambda: "Result of start operation for job" in s.witness.read(LOG) +
                           s.dc.read(LOG) or s.member.running() and s.job_runs(), "the recovery")


def attribute_writer_hangs(s):
    """[hung-supervisor]"""
    def have_written():
        return [h for h in s.c.hosts if "1 change for before" in h.read(LOG)]

    s.witness.run("attrd_updater", "--name", "before", "--update", "1")
    L.wait_until(have_written, 30, "the attribute's write")
    writer = have_written()[0]
    other = s.others(writer)[0]
    send(writer, "STOP", "pacemakerd", "pacemaker-attrd")
    other.run("attrd_updater", "--name", "meanwhile", "--update", "1")
    expect_only_on_quorate(s, lambda: "meanwhile" in other.out("cibadmin", "-Q", "-o", "status"), "the write")


def descriptors_run_out(s):
    """[descriptors-run-out] The client is pacemakerd, with its checks."""
    def complaints():
        return s.witness.read(LOG).count("Too many open files")

    pid = s.witness.pids("pacemaker-execd")[0]
    count = len(s.witness.out("ls", "/proc/%d/fd" % pid).split())
    s.witness.run("prlimit", "--nofile=%d:" % (count - 2), "--pid", str(pid))
    if s.upstream:
        L.wait_until(lambda: complaints() > 1000, 20, "the log to grow")
        return
    L.wait_until(lambda: s.witness.read(LOG).count("unresponsive to ipc") >= 2, 30, "two checks")
    s.witness.run("prlimit", "--nofile=1024:", "--pid", str(pid))
    expect(complaints() == 1, "the log has %d complaints" % complaints())
    time.sleep(LIMIT_S)
    expect(s.witness.pids("pacemaker-execd") == [pid], "the daemon has not answered again")


def slowness_is_no_hang(s):
    """A new systemd, a pause, and a long shutdown that systemd has not asked for."""
    launcher = s.member.pids("pacemakerd")
    environment = s.member.out("cat", "/proc/%d/environ" % s.member.pids("pacemaker-execd")[0])
    expect("WATCHDOG_USEC" not in environment and "WATCHDOG_PID" not in environment, environment)
    s.member.run("systemctl", "daemon-reexec")
    send(s.member, "STOP", "pacemakerd")
    time.sleep(LIMIT_S - 15)
    send(s.member, "CONT", "pacemakerd")
    time.sleep(LIMIT_S)
    expect(s.member.pids("pacemakerd") == launcher, "pacemakerd was replaced after a pause")
    s.nothing_has_happened()

    s.witness.sh("echo PCMK_shutdown_delay=%ds >>/etc/default/pacemaker" % (LIMIT_S + 5))
    send(s.witness, "KILL", "pacemakerd")
    L.wait_until(lambda: s.witness.read(LOG).count("Pacemaker daemon successfully started") == 2, 60,
                 "a new pacemakerd")
    s.witness.run("pacemakerd", "--shutdown", timeout=4 * LIMIT_S)
    L.wait_until(lambda: s.witness.out("systemctl", "show", "-P", "ActiveState", "pacemaker").strip() ==
                 "inactive", 30, "Pacemaker to stay down")


STEPS = {"only upstream fences a DC whose adopted scheduler crashes": adopted_scheduler_crashes,
         "only Quorate recovers a service behind an executor that hangs with pacemakerd": executor_hangs,
         "only Quorate replaces a writer of attributes that hangs with pacemakerd": attribute_writer_hangs,
         "only upstream floods its log when a daemon has no free descriptors": descriptors_run_out,
         "a pause and a long shutdown are no hang": slowness_is_no_hang}

if __name__ == "__main__":
    labtest.show_on_both_stacks(Site, STEPS)
