#!/usr/bin/env python3
# check: full lab, 160 s: --until 'cannot start is explained'
# check: rest long-lab, 480 s
"""systemd units as resources: two clusters of one host, ours and Debian's, run the same units of every kind
with the same results; then ours runs them while systemd and the bus start anew (TAP)."""
import time
import xml.etree.ElementTree as ET

from lib import cibs
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

NAME = "t-systemd"
SLEEPS = "ExecStart=/bin/sleep infinity\n"
# Files of units, by resource: what the cluster is asked to run
KINDS = {
    "simple": {"simple.service": "[Service]\n" + SLEEPS},
    "forking": {"forking.service": "[Service]\nType=forking\nExecStart=/bin/sh -c 'sleep 9999 &'\n"},
    "oneshot": {"oneshot.service": "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n"},
    "once": {"once.service": "[Service]\nType=oneshot\nExecStart=/bin/true\n"},
    "notify": {"notify.service": "[Service]\nType=notify\nNotifyAccess=all\n"
                                 "ExecStart=/bin/sh -c 'sleep 1; systemd-notify --ready; sleep 9999'\n"},
    "bytes": {"bytes.service": "[Service]\nExecStartPre=/bin/echo \\xff\n" + SLEEPS},
    "template@one": {"template@.service": "[Service]\n" + SLEEPS},
    "masked": {"masked.service": None},
    "missing": {},
    "failing": {"failing.service": "[Service]\nExecStart=/bin/false\n"},
    "noprogram": {"noprogram.service": "[Service]\nExecStart=/nonexistent/program\n"},
    "slow": {"slow.service": "[Service]\nExecStartPre=/bin/sleep 4\n" + SLEEPS + "ExecStop=/bin/sleep 3\n"},
    "needs": {"needs.service": "[Unit]\nRequires=failed-need.service\nAfter=failed-need.service\n"
                               "[Service]\n" + SLEEPS,
              "failed-need.service": "[Service]\nType=oneshot\nExecStart=/bin/false\n"},
    "clock.timer": {"clock.timer": "[Timer]\nOnActiveSec=1h\n",
                    "clock.service": "[Service]\nExecStart=/bin/true\n"},
    "door.socket": {"door.socket": "[Socket]\nListenStream=/run/door\n",
                    "door.service": "[Service]\n" + SLEEPS},
}
CHILD = "ExecStart=/bin/sh -c 'sleep 9999 & exec sleep infinity'\n"
DEAF = "/bin/sh -c 'trap \"\" TERM; exec sleep 9999'\n"
DEAF_CHILD = "ExecStart=/bin/sh -c '(trap \"\" TERM; exec sleep 9999) & exec sleep infinity'\n"
NO_SIGKILL = "SendSIGKILL=no\nTimeoutStopSec=500ms\n"
# It ends in good order after SIGTERM, but not before the cluster has asked systemd to stop it.
AWAITS_STOP = "KillMode=mixed\nExecStart=/bin/sh -c 'trap \"until systemctl list-jobs %n | grep -q stop; " \
    "do sleep 0.2; done; exit 0\" TERM; while :; do sleep 0.2; done'\n"
# Settings of a service, the result of its stop, and whether processes remain
STOPS = {
    "group-killed": ("TimeoutStopSec=1\n" + DEAF_CHILD, "0", False),
    "group-child": (NO_SIGKILL + DEAF_CHILD, "0", True),
    "group-main": (NO_SIGKILL + "ExecStart=" + DEAF, "1", True),
    "group-lingers": (NO_SIGKILL + "ExecStart=/bin/sh -c 'trap \"\" TERM; "
                      "until systemctl -q is-failed %n; do sleep 0.5; done; sleep 1'\n", "0", False),
    "command-killed": ("TimeoutStopSec=1\n" + SLEEPS + "ExecStop=/bin/sleep 9999\n", "0", False),
    "mixed-killed": ("KillMode=mixed\n" + DEAF_CHILD, "0", False),
    "mixed-child": ("KillMode=mixed\n" + NO_SIGKILL + CHILD, "0", True),
    "mixed-main": ("KillMode=mixed\n" + NO_SIGKILL + "ExecStart=" + DEAF, "1", True),
    "process-child": ("KillMode=process\n" + CHILD, "0", True),
    "process-main": ("KillMode=process\n" + NO_SIGKILL + "ExecStart=" + DEAF, "1", True),
    "process-forked": ("KillMode=process\nType=forking\n" + NO_SIGKILL +
                       "ExecStart=/bin/sh -c 'trap \"\" TERM; sleep 9999 &'\n", "1", True),
    "process-command": ("KillMode=process\n" + NO_SIGKILL + SLEEPS + "ExecStop=" + DEAF, "0", True),
    # the first main process names another, and stays to serve its last clients
    "process-former": ("KillMode=process\nType=notify\nNotifyAccess=all\nExecStart=/bin/sh -c 'sleep 9999 & "
                       "systemd-notify --ready --pid=$$!; exec sleep 9999'\n", "0", True),
    "none": ("KillMode=none\n" + CHILD, "0", True),
    "start-timeout": ("Type=notify\nTimeoutStartSec=1\n" + AWAITS_STOP, "0", False),
    "runtime-timeout": ("RuntimeMaxSec=3\n" + AWAITS_STOP, "0", False),
    "helped.mount": ("What=none\nWhere=/helped\nType=helped\nSendSIGKILL=no\nTimeoutSec=5\n", "0", True),
}
MOUNT_HELPER = "#!/bin/sh\nmount -i -t tmpfs none $2\ntrap '' TERM\nsleep 9999 &\n"
# Where processes remain and the stop succeeds all the same, upstream is asked too.
LEFTOVERS = [name for name, (_, result, remain) in STOPS.items() if result == "0" and remain]


def primitive(unit, interval="5s", start=None, stop=None, monitor=None):
    """start, stop and monitor: attributes of these operations"""
    rsc = unit.replace("@", "-").replace(".", "-")
    return cibs.primitive(rsc, "systemd:" + unit, ops=(
        cibs.op(rsc, "start", **(start or {"timeout": "60s"})) +
        cibs.op(rsc, "stop", **(stop or {"timeout": "60s"})) +
        cibs.op(rsc, "monitor", interval, timeout="30s", **(monitor or {}))))


def unit_file(name):
    return name if "." in name else name + ".service"


def write_units(host, units):
    folder = "/etc/systemd/system/"
    for name, text in units.items():
        if text is None:
            host.run("ln", "-sfn", "/dev/null", folder + name)
        else:
            host.write(folder + name, text)


class Systemd:
    def __init__(self, build):
        self.lab = L.Lab(NAME)
        self.build = build

    def start(self):
        self.lab.down()
        self.lab.create(["ours", "debian"], self.build)
        self.ours, self.debian = self.lab.hosts()
        self.clusters = []
        for h in (self.ours, self.debian):
            L.configure_corosync([h])
            c = Cluster(self.lab)
            c.hosts = [h]
            c.boot()
            self.clusters.append(c)
        for c in self.clusters:
            c.form()
            c.hosts[0].run("crm_attribute", "-n", "stonith-enabled", "-v", "false")

    def resources(self, host, xml):
        host.run("cibadmin", "-R", "-o", "resources", "-X", "<resources>%s</resources>" % xml)

    @staticmethod
    def results(host):
        """(resource, operation) -> result, as the cluster recorded them."""
        doc = ET.fromstring(host.out("cibadmin", "-Q", "-o", "status"))
        return {(rsc.get("id"), op.get("operation"), op.get("interval")):
                (op.get("rc-code"), op.get("op-status"), op.get("exit-reason"))
                for rsc in doc.iter("lrm_resource") for op in rsc.iter("lrm_rsc_op")}

    @staticmethod
    def missed(ours, debian):
        """On a busy machine Debian's may not see that a unit has stopped, and waits until the time is up."""
        return ours == ("0", "0", "") and debian is not None and debian[1] == "2"

    @staticmethod
    def adds_reason(ours, debian):
        """The same failure, and systemd's words for it after Debian's."""
        return None not in (ours, debian) and ours[:2] == debian[:2] and ours[2].startswith(debian[2] + ": ")

    def compare(self):
        ours, debian = (self.results(c.hosts[0]) for c in self.clusters)
        different = ["%s: ours %s, Debian's %s" % (" ".join(key), ours.get(key), debian.get(key))
                     for key in sorted(set(ours) | set(debian)) if ours.get(key) != debian.get(key)
                     and not self.missed(ours.get(key), debian.get(key))
                     and not self.adds_reason(ours.get(key), debian.get(key))]
        expect(not different, "\n".join(different))
        expect(len(ours) > len(KINDS), "too few results: %s" % ours)

    def rest(self):
        for c in self.clusters:
            c.wait_rest()

    def every_kind(self):
        for c in self.clusters:
            for units in KINDS.values():
                write_units(c.hosts[0], units)
            self.resources(c.hosts[0], "".join(map(primitive, KINDS)))
        self.rest()
        self.compare()

    def every_kind_stops(self):
        for c in self.clusters:
            c.hosts[0].run("crm_attribute", "-t", "rsc_defaults", "-n", "target-role", "-v", "Stopped")
        self.rest()
        self.compare()
        for c in self.clusters:
            self.resources(c.hosts[0], "")
            c.hosts[0].run("crm_attribute", "-t", "rsc_defaults", "-n", "target-role", "-D")
        self.rest()

    def reasons(self):
        units = {**KINDS["masked"], **KINDS["noprogram"],
                 "lacking.service": "[Unit]\nRequires=absent.service\n[Service]\n" + SLEEPS,
                 "invalid.service": "[Service]\nType=simple\n"}
        wanted = {"masked": "is masked", "noprogram": "exit-code, status 203",
                  "lacking": "absent.service not found",
                  "invalid": "bad unit file setting"}
        write_units(self.ours, units)
        self.resources(self.ours, "".join(map(primitive, wanted)))
        self.clusters[0].wait_rest()
        for name, words in wanted.items():
            why = self.ours.out("crm_resource", "--why", "-r", name, "-V")
            expect(words in why and "journalctl --unit " + name in why, why)
        self.resources(self.ours, "")
        self.rest()

    def no_failures(self):
        text = self.clusters[0].mon(self.ours, "-f")
        expect("fail-count" not in text and "Failed" not in text, text)

    def anew(self):
        """systemd and the bus start anew under services with frequent monitors, and amid slow jobs."""
        many = {"many%d" % i: "[Service]\n" + SLEEPS for i in range(6)}
        slow = {"slow%d" % i: "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sleep 4\n"
                "ExecStop=/bin/sleep 4\n" for i in range(2)}
        write_units(self.ours, {name + ".service": text for name, text in {**many, **slow}.items()})
        running = "".join(primitive(name, "1s") for name in many)
        self.resources(self.ours, running)
        self.clusters[0].wait_rest()
        self.resources(self.ours, running + "".join(map(primitive, slow)))
        self.disturb()
        self.clusters[0].wait_rest()
        self.no_failures()
        self.resources(self.ours, running)
        self.disturb()
        self.clusters[0].wait_rest()
        self.no_failures()
        states = self.ours.run("systemctl", "is-active", *many, *slow, check=False).stdout.split()
        expect(states == ["active"] * len(many) + ["inactive"] * len(slow), "the units are %s" % states)

    # [systemd-restarts]
    def disturb(self):
        for command in ("daemon-reexec", "daemon-reload", "restart dbus", "daemon-reexec"):
            time.sleep(1)
            self.ours.run("systemctl", *command.split())

    def listed_without_bus(self):
        listed = self.ours.sh("systemctl stop dbus.service; crm_resource --list-standards").stdout
        expect("systemd" in listed.split(), "the standards are " + listed)

    # [systemd-job-waits]
    def waiting(self):
        """A unit whose start has to wait for another one is not failed."""
        write_units(self.ours, {
            "first.service": "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sleep 8\n",
            "second.service": "[Unit]\nAfter=first.service\n[Service]\n" + SLEEPS})
        self.ours.run("systemctl", "daemon-reload")
        self.ours.run("systemctl", "start", "--no-block", "first")
        self.resources(self.ours, primitive("second"))
        self.clusters[0].wait_rest()
        self.no_failures()
        expect(self.results(self.ours)[("second", "start", "0")][0] == "0", "second did not start")

    def cluster_stops(self):
        """A unit is ordered before pacemaker, but must not wait for it when the cluster stops."""
        kinds = ["simple", "slow", "clock.timer", "door.socket"]
        self.resources(self.ours, "".join(map(primitive, kinds)))
        self.clusters[0].wait_rest()
        self.ours.run("systemctl", "stop", "pacemaker", timeout=200)
        states = self.ours.run("systemctl", "is-active", *kinds, check=False).stdout.split()
        expect(states == ["inactive"] * len(kinds), "the units are %s" % states)
        self.ours.run("systemctl", "start", "pacemaker")
        self.clusters[0].wait_complete()
        self.clusters[0].wait_rest()
        self.no_failures()
        stops = self.ours.sh("grep 'Result of stop operation' /var/log/pacemaker/pacemaker.log").stdout
        expect(all(": ok" in line for line in stops.splitlines()), stops)

    def late(self):
        """A service that cannot run here, which shows only after a second, fails to start."""
        write_units(self.ours, {"late.service": "[Service]\nExecStart=/bin/sh -c 'sleep 1; exit 1'\n"})
        self.resources(self.ours, primitive("late", "1s"))
        L.wait_until(lambda: self.results(self.ours).get(("late", "start", "0"), "0")[0] == "1", 60,
                     "the start to fail")
        self.clusters[0].wait_rest()

    def in_memory(self):
        """systemd has read the unit before it becomes a resource, since another is ordered after it."""
        write_units(self.ours, {
            "db.service": "[Service]\nRestart=always\n" + SLEEPS,
            "overridden.service": "[Service]\n" + SLEEPS,
            "overridden.service.d/override.conf": "[Service]\nRestart=always\n",
            "backup.service": "[Unit]\nAfter=db.service\n[Service]\n" + SLEEPS})
        self.ours.sh("systemctl daemon-reload && systemctl start backup")
        self.resources(self.ours, primitive("db") + primitive("overridden"))
        self.clusters[0].wait_rest()
        shown = self.ours.out("systemctl", "show", "db", "-p", "Restart", "-p", "Before")
        expect("Restart=no" in shown and "pacemaker.service" in shown, shown)
        warned = self.ours.sh("grep -o '[a-z.]* keeps Restart=[a-z]*' /var/log/pacemaker/pacemaker.log")
        expect(warned.stdout.strip() == "overridden.service keeps Restart=always", warned.stdout)

    def stop_results(self, host, names):
        results = self.results(host)
        found = {name: results.get((name.replace(".", "-"), "stop", "0")) for name in names}
        return {name: result for name, result in found.items() if result and result[1] != "-1"}

    @staticmethod
    def has_processes(host, name):
        """Asked of the processes, because cgroup v1 and v2 have the groups in different places."""
        return host.sh("grep -qs '/%s$' /proc/[0-9]*/cgroup" % unit_file(name), check=False).returncode == 0

    def start_for_stops(self, c, names):
        """Each unit runs, or systemd has begun to end it because of a timeout."""
        def resource(name):
            if STOPS[name][1] == "1":
                return primitive(name, "1h", stop={"timeout": "25s"})
            start = {"timeout": "5s", "on_fail": "ignore"} if name == "start-timeout" else None
            # a monitor would wait for a unit that is ending
            return primitive(name, "1h", start=start, monitor={"enabled": "false"})

        def states():
            return host.run("systemctl", "is-active", *names, check=False).stdout.split()

        host = c.hosts[0]
        host.write("/usr/sbin/mount.helped", MOUNT_HELPER, 0o755)
        write_units(host, {unit_file(name): ("[Mount]\n" if "." in name else "[Service]\n") + STOPS[name][0]
                           for name in names})
        self.resources(host, "".join(map(resource, names)))
        wanted = ["deactivating" if name.endswith("-timeout") else "active" for name in names]
        L.wait_until(lambda: states() == wanted, 90, lambda: "the units to run: %s" % states())
        c.wait_rest()

    def stops_on(self, c, names):
        host = c.hosts[0]
        try:
            self.start_for_stops(c, names)
            host.run("crm_attribute", "-t", "rsc_defaults", "-n", "target-role", "-v", "Stopped")
            L.wait_until(lambda: len(self.stop_results(host, names)) == len(names), 120,
                         lambda: "all stops: %s" % self.stop_results(host, names))
            got = {name: (result, self.has_processes(host, name))
                   for name, result in self.stop_results(host, names).items()}
        finally:
            host.run("systemctl", "kill", "-s", "KILL", *names, check=False)
            host.run("crm_resource", "--cleanup")
            c.wait_rest()
            self.resources(host, "")
            host.run("crm_attribute", "-t", "rsc_defaults", "-n", "target-role", "-D")
        wrong = ["%s: rc %s (%s), processes remain: %s" % (name, result[0], result[2], remain)
                 for name, (result, remain) in got.items()
                 if not (host is self.debian and self.missed(("0", "0", ""), result))
                 if (result[0], remain) != STOPS[name][1:] or
                 (result[0] == "1" and "still runs" not in result[2])]
        expect(not wrong, "\n".join(wrong))

    def stops(self):
        """[systemd-survivor]"""
        self.stops_on(self.clusters[0], list(STOPS))
        log = self.ours.read("/var/log/pacemaker/pacemaker.log")
        silent = [name for name in LEFTOVERS if "%s has stopped, but" % unit_file(name) not in log]
        expect(not silent, "no warning for " + " ".join(silent))

    def end(self):
        self.resources(self.ours, primitive("second"))
        self.clusters[0].wait_rest()
        left = self.ours.sh("ls -d /run/systemd/system/*.d", check=False).stdout
        self.resources(self.ours, "")
        self.clusters[0].wait_rest()
        expect("second.service.d" in left, "no drop-in while a unit runs: " + left)
        left = self.ours.sh("ls /run/systemd/system/*.d/50-pacemaker.conf", check=False).stdout
        expect("No such file" in left, "drop-ins are left: " + left)

    def steps(self):
        return [("two clusters start", self.start),
                ("units of every kind start as Debian's", self.every_kind),
                ("and stop as Debian's", self.every_kind_stops),
                ("a unit that cannot start is explained in systemd's words", self.reasons),
                ("systemd and the bus start anew", self.anew),
                ("a unit that waits for another", self.waiting),
                ("the cluster stops with units running", self.cluster_stops),
                ("a unit that fails late", self.late),
                ("the drop-in counts for a unit that systemd has in memory", self.in_memory),
                ("a stop fails only if the main process was to end and still runs", self.stops),
                ("upstream accepts the other leftovers too",
                 lambda: self.stops_on(self.clusters[1], LEFTOVERS)),
                ("nothing is left", self.end),
                ("a command that starts the bus lists systemd", self.listed_without_bus)]

    def report(self):
        show = "crm_mon -1rf; tail -n 40 /var/log/pacemaker/pacemaker.log"
        return "".join("%s:\n%s" % (h.name, h.sh(show, check=False).stdout)
                       for h in self.lab.hosts() if h.running())


if __name__ == "__main__":
    labtest.main(lambda args: Systemd(args.build))
