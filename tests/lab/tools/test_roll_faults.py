#!/usr/bin/env python3
# check: rest long-lab, 900 s
"""One fault at each step of a roll with a reboot, and of a drill (TAP).

Three nodes have a quorum device with one vote. Quorum needs three of the four, so after the loss of a node or
of the device, a reset of node2 would end it. In each cell the roll of node2 is held at one point while the
fault happens. It must then stop without a further standby, job or reset, and the service must run. When the
fault is repaired, --continue must end the roll, with one run of the job on its own node.

--mix 0 is the roll and --mix 1 the drill; each has its own lab, so they can run side by side.
--only chooses cells by name, such as 'killed' or 'roll, at job'."""
import contextlib
import os
import subprocess
import threading

from lib import cibs
from lib.hosts import labtest, power, premises
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

ARBITER = "10.77.0.50"
QUORUM = """    device {
        model: net
        votes: 1
        net {
            host: %s
            algorithm: ffsplit
            tls: off
        }
    }
""" % ARBITER
TIMEOUT_S = 30
JOB = 'echo "job $(uname -n) $(ls /run/web.state 2>/dev/null)" >>/shared/log; /opt/hold job'
# Waits if the test has chosen that point
HOLD = """#!/bin/sh
mv "/shared/hold-$1" /shared/held 2>/dev/null || exit 0
while [ -e /shared/held ]; do sleep 0.2; done
"""
# These stand before the real programs. They hold the roll, and log its steps that cannot be undone.
PRELUDE = """#!/bin/sh
at_step() { grep -qs "\\"step\\": \\"$1\\"" /var/lib/pacemaker/roll-v1.json; }
in_standby() { /usr/sbin/crm_attribute -N node2 -n standby -l forever -G >/dev/null 2>&1; }
"""
SHIMS = {
    "crm_resource": """
if at_step empty; then
    if in_standby; then /opt/hold standby; else /opt/hold begin; fi
elif at_step reboot; then
    /opt/hold after-job
fi
exec /usr/sbin/crm_resource "$@"
""",
    "quorate": """
case $* in "standby "*--yes*) in_standby || echo standby >>/shared/log ;; esac
if at_step release; then /opt/hold release; fi
exec /usr/sbin/quorate "$@"
""",
    "stonith_admin": """
[ "$1" != --history ] || exec /usr/sbin/stonith_admin "$@"
echo reset >>/shared/log
/usr/sbin/stonith_admin "$@" && /opt/hold reset
""",
    "ssh": """
case $* in
*"systemctl reboot"*) echo reset >>/shared/log; /usr/bin/ssh "$@"; exec /opt/hold reset ;;
*"systemctl start"*) if grep -q reset /shared/log; then /opt/hold booted; fi ;;
esac
exec /usr/bin/ssh "$@"
"""}
AGENT = """#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="Web"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
start)
    if grep -qs "$(uname -n)" /shared/broken; then echo fault >>/shared/log; exit 1; fi
    touch /run/web.state ;;
stop) rm -f /run/web.state ;;
monitor) [ -e /run/web.state ] || exit 7 ;;
esac
"""
CIB = cibs.document(cibs.configuration(
    cibs.primitive("power", "stonith:fence_lab", {"pcmk_host_list": "node1 node2 node3"}) +
    cibs.primitive("web", "ocf:lab:Web"),
    cibs.location("web", "node2", 100), {"dc-deadtime": "5s"}, nodes="",
    more='<fencing-topology><fencing-level id="two" target="node2" index="1" devices="power"/>'
         '</fencing-topology>'))
KINDS = {"roll": (["--command", JOB, "--reboot", "--stable", "0"],
                  ["begin", "standby", "job", "after-job", "reset", "booted", "release"]),
         "drill": (["--fence", "--yes"], ["begin", "standby", "reset", "booted", "release"])}


class Faults:
    def __init__(self, kind, build):
        self.kind, self.build = kind, build
        self.options, self.points = KINDS[kind]
        self.ended, self.boots = threading.Event(), 0

    # ---- the cluster ----

    def set_up(self):
        self.lab = L.new_lab("t-rf-" + self.kind, ["ours+shells"] * 3, self.build)
        self.lab.share_disk()
        self.c = Cluster(self.lab)
        self.one, self.two, self.three = self.c.hosts
        premises.allow_ssh(self.lab)
        L.configure_corosync(self.c.hosts, extra_totem="    token: 4000\n", extra_quorum=QUORUM, links=1)
        for h in self.c.hosts:
            h.write("/opt/hold", HOLD, 0o755)
            h.write("/usr/lib/ocf/resource.d/lab/Web", AGENT, 0o755)
            h.write("/usr/sbin/fence_lab", L.agent("fence_lab"), 0o755)
            h.write("/var/lib/pacemaker/cib/cib.xml", CIB, 0o600)
        for name, text in SHIMS.items():
            self.one.write("/opt/shims/" + name, PRELUDE + text, 0o755)
        self.c.boot()
        for h in self.c.hosts:
            h.sh("chown hacluster:haclient /var/lib/pacemaker/cib/cib.xml; "
                 "systemctl -q disable corosync-qdevice")
        self.one.sh("mkdir -p /run/corosync-qnetd; ip address add %s/24 dev eth0" % ARBITER)
        self.switch = power.PowerSwitch(self.lab, premises.SWITCH_PORT, lambda hosts: None)
        watcher = threading.Thread(target=self.boot_after_reboots)
        watcher.start()
        self.lab.cleanup.callback(watcher.join)
        self.lab.cleanup.callback(self.ended.set)
        self.repair()
        self.make_whole()
        self.configured = self.configuration()

    def boot_after_reboots(self):
        """A container ends at a reboot. One that has lost its power has no such file."""
        while not self.ended.wait(0.3):
            with self.switch.lock:
                if os.path.exists(self.two.dir + "/nspawn.pid") and not self.two.nspawn_pid():
                    self.two.power_off()
                    self.boots += 1
                    self.two.boot()

    def start_stack(self, host):
        L.wait_until(host.booted, 90, host.name + " to boot")
        host.run("systemctl", "start", "corosync", "corosync-qdevice", "pacemaker")

    def make_whole(self):
        self.start_stack(self.two)
        self.c.wait_complete()
        for h in self.c.hosts:
            L.wait_until(lambda: self.votes(h) == 4, 60, "all votes on " + h.name)
        self.c.wait_rest()

    def votes(self, host):
        said = host.run("corosync-quorumtool", "-s", check=False).stdout
        return int((said.partition("Total votes:")[2].split() or [0])[0])

    def configuration(self):
        return [self.one.out("cibadmin", "-Q", "-o", "fencing-topology"),
                *(word for word in ("standby", "quorate-roll")
                  if word in self.one.out("cibadmin", "-Q", "-o", "configuration"))]

    def serving(self):
        return [h.name for h in self.c.up_hosts()
                if h.run("test", "-e", "/run/web.state", check=False).returncode == 0]

    def is_proven(self):
        return "fencing-proven" in self.one.out("cibadmin", "-Q", "-o", "nodes")

    # ---- files that the hosts share ----

    def shared(self, name):
        return os.path.join(self.lab.shared, name)

    def put(self, name, text="", mode="w"):
        with open(self.shared(name), mode) as file:
            file.write(text)

    def remove(self, *names):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                os.unlink(self.shared(name))

    def log(self):
        with open(self.shared("log")) as file:
            return [line.strip() for line in file]

    # ---- the faults ----

    def node_lost(self, _):
        """The roll goes on at once, before the cluster has noticed it."""
        self.switch.cut_power(self.three)
        self.put("log", "fault\n", "a")

    def device_lost(self, _):
        self.one.run("systemctl", "stop", "arbiter")
        L.wait_until(lambda: ",NV," in self.one.run("corosync-quorumtool", "-s", check=False).stdout, 60,
                     "the device to lose its vote")
        self.put("log", "fault\n", "a")

    def start_fails(self, point):
        """Wherever the service goes next. The agent logs the fault."""
        self.put("broken", "node1 node3" if point == "begin" else "node2")

    def ssh_drops(self, _):
        self.one.in_network("nft", "table inet no_ssh { chain out { type filter hook output priority 0; "
                            "tcp dport 22 reject with tcp reset; }; }")

    def killed(self, _):
        self.one.sh("kill -KILL $(cat /run/roll.pid)")

    def repair(self):
        """All but node2, which is the roll's business."""
        self.remove("broken")
        self.one.in_network("nft", "delete", "table", "inet", "no_ssh", check=False)
        self.one.sh("systemctl -q is-active arbiter || "
                    "systemd-run -q --collect -u arbiter corosync-qnetd -f -s off -l " + ARBITER)
        for h in (self.one, self.three):
            self.start_stack(h)

    # ---- a cell ----

    def start_roll(self, *options):
        script = 'echo $$ >/run/roll.pid; PATH=/opt/shims:$PATH exec quorate-roll "$@" >>/shared/said 2>&1'
        return subprocess.Popen(self.one.argv("sh", "-c", script, "sh", *options), stdin=subprocess.DEVNULL)

    def begin_cell(self):
        """Whatever the last cell has left."""
        self.remove("held", *("hold-" + point for point in self.points))
        self.repair()
        self.one.run("quorate-roll", "--abandon", check=False)
        self.make_whole()
        self.one.run("crm_attribute", "-N", "node2", "-n", "fencing-proven", "-D")
        self.put("log")
        self.put("said")
        self.boots = 0
        self.switch.requests.clear()

    def run_with(self, point, fault):
        """The roll's exit status."""
        self.put("hold-" + point)
        roll = self.start_roll("--nodes", "node2", "--timeout", str(TIMEOUT_S), *self.options)
        try:
            L.wait_until(lambda: os.path.exists(self.shared("held")) or roll.poll() is not None, 120, point)
            expect(roll.poll() is None, "the roll has ended before that point")
            fault(point)
            self.remove("held")
            return roll.wait(10 * TIMEOUT_S)
        finally:
            if roll.poll() is None:
                self.killed(point)
                roll.wait()

    def cell(self, point, fault):
        self.begin_cell()
        status = self.run_with(point, fault)
        log = self.log()
        later = [line for line in log[log.index("fault"):] if line != "fault"] if "fault" in log else []
        expect(not later, "after the fault it took the steps %s" % later)
        expect(status != 0, "it has not noticed the fault")
        L.wait_until(self.serving, 90, "the service to run")
        self.repair()
        L.wait_until(lambda: self.c.at_rest() and "node3" in self.c.online(self.one) and
                     ",NV," not in self.one.out("corosync-quorumtool", "-s"), 120, "the repair")
        if fault == self.start_fails:
            self.one.run("crm_resource", "--cleanup")
        expect(self.start_roll("--continue").wait(20 * TIMEOUT_S) == 0, "it could not be continued")
        self.is_done()

    def is_done(self):
        jobs = [line for line in self.log() if line.startswith("job")]
        if self.kind == "roll":
            expect(jobs == ["job node2"], "the jobs were %s" % jobs)
            expect(self.boots == 1, "node2 was rebooted %d times" % self.boots)
            expect(not self.switch.count("reboot", "node2"), "node2 was fenced")
        else:
            expect(self.switch.count("reboot", "node2") and self.is_proven(), "no drill is on record")
        expect(self.serving() == ["node2"], "the service runs on %s" % self.serving())
        expect(self.votes(self.two) == 4, "node2 lacks a vote")
        expect(self.configuration() == self.configured, "it has left %s" % self.configuration())

    # ---- without a cell ----

    def home_dies(self):
        self.begin_cell()
        said = self.three.run("quorate-roll", "--nodes", "node2", "--command", "false", check=False).stdout
        expect("node2 is in standby" in said, said)
        self.switch.cut_power(self.three)
        L.wait_until(lambda: self.switch.count("reboot", "node3") and self.c.at_rest(), 90, "its fencing")
        self.one.run("quorate-roll", "--abandon")
        expect(self.configuration() == self.configured, "it has left %s" % self.configuration())

    def action_is_off(self):
        self.begin_cell()
        self.one.run("crm_attribute", "-n", "stonith-action", "-v", "off")
        try:
            status = self.start_roll("--nodes", "node2", "--timeout", "60", *self.options).wait()
        finally:
            self.one.run("crm_attribute", "-n", "stonith-action", "-D")
        actions = [action for _, action, _ in self.switch.requests]
        expect(status == 0 and self.is_proven() and actions == ["off", "on"], "the switch did %s" % actions)

    def report(self):
        with contextlib.suppress(FileNotFoundError), open(self.shared("said")) as file:
            return "%s\nlog: %s\n%s" % (file.read(), self.log(), self.c.mon(self.one))
        return self.c.report()

    def steps(self):
        faults = [("another node is lost", self.node_lost), ("the quorum device is lost", self.device_lost),
                  ("a start fails", self.start_fails), ("ssh drops", self.ssh_drops),
                  ("it is killed", self.killed)]
        last = {"roll": ("a roll whose node has died is abandoned on another", self.home_dies),
                "drill": ("the drill uses the cluster's action", self.action_is_off)}
        return [("three nodes and a quorum device run a service", self.set_up),
                *[("%s, at %s: %s" % (self.kind, point, name), lambda p=point, f=fault: self.cell(p, f))
                  for point in self.points for name, fault in faults],
                last[self.kind]]


if __name__ == "__main__":
    labtest.main(lambda args: [Faults(kind, args.build) for kind in KINDS])
