#!/usr/bin/env python3
# check: rest long-lab, 600 s
"""What administrators, packages and systemd do to a unit counts as no failure, on Quorate and then on
Pacemaker 2.1.5. On Quorate a crash is still noticed afterwards (TAP).

The monitors have an interval of an hour, so only an early one can count a failure."""
import glob
import re
import shutil
import tempfile
import time
from functools import partial

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest, unpacked
from lib.hosts.cluster import Cluster
from lib.tap import expect

LOG = "/var/log/pacemaker/pacemaker.log"
SLEEPS = "[Service]\nExecStart=/bin/sleep infinity\n"
# Like a Java server, it exits with 143 at SIGTERM. So it is "failed" after each stop.
SERVER = """#!/bin/sh
trap 'exit 143' TERM
trap : HUP
systemd-notify --ready
while :; do sleep 0.2 & wait $!; done
"""
UNITS = {
    "app.service": "[Unit]\nPartOf=whole.service\nStartLimitIntervalSec=0\n[Service]\nType=notify\n"
                   "NotifyAccess=all\nExecStart=/opt/server\nExecReload=kill -HUP $MAINPID\n",
    "whole.service": "[Unit]\nStartLimitIntervalSec=0\n" + SLEEPS,
    "apache2.service.d/often.conf": "[Unit]\nStartLimitIntervalSec=0\n",
    "real.service": SLEEPS,
    "door.service": SLEEPS,
    "door.socket": "[Socket]\nListenStream=/run/door\n",
    "stubborn.service": SLEEPS,
    "stubborn.service.d/override.conf": "[Service]\nRestart=always\nRestartSec=1\n",
    "rescued.service": "[Unit]\nOnFailure=rescue.service\n" + SLEEPS,
    "rescue.service": "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'sleep 1; systemctl start rescued'\n",
    "looping.service": "[Service]\nExecStart=/bin/sh -c 'sleep 3; exit 1'\n",
}
RESOURCES = ["app", "alias", "door", "stubborn", "rescued", "apache2"]
ROUTINES = {
    "a restart": "systemctl restart app apache2",
    "a stop and a later start": "systemctl stop app apache2; sleep 0.3; systemctl start app apache2",
    "a reload": "systemctl reload app apache2",
    "a restart through PartOf=": "systemctl restart whole",
    "a stop through PartOf=": "systemctl stop whole; sleep 0.3; systemctl start whole app",
    "daemon-reload": "systemctl daemon-reload",
    "daemon-reexec": "systemctl daemon-reexec",
    "logrotate": "echo line >>/var/log/apache2/error.log; "
                 "logrotate -f -s /run/rotated /etc/logrotate.d/apache2",
    "apt install --reinstall": "DEBIAN_FRONTEND=noninteractive apt-get -qy "
                               "-o Dpkg::Options::=--force-confold install --reinstall /opt/apache2.deb",
}
# The unit, and what brings it back after it was killed
REVIVALS = {
    "its socket": ("door", "sleep 0.3; curl -m 0.2 --unix-socket /run/door http://door/"),
    "Restart=": ("stubborn", "true"),
    "OnFailure=": ("rescued", "true"),
}
DISTURBANCES = ["daemon-reload", "daemon-reexec", "restart dbus"]


def resource(name, **meta):
    ops = "".join(cibs.op(name, *op, timeout="60s") for op in (["start"], ["stop"], ["monitor", "1h"]))
    return cibs.primitive(name, "systemd:" + name, meta=cibs.hyphenated(meta), ops=ops)


class Routines:
    def __init__(self, stack, args):
        self.stack, self.build, self.times = stack, args.build, args.times

    def form(self):
        self.cluster = Cluster(L.new_lab("t-unitdaily", [self.stack], self.build))
        self.host = self.cluster.hosts[0]
        L.configure_corosync([self.host])
        self.host.write("/opt/server", SERVER, 0o755)
        for name, text in UNITS.items():
            self.host.write("/etc/systemd/system/" + name, text)
        self.host.link("/etc/systemd/system/alias.service", "real.service")
        self.cluster.boot()
        self.add_packages()
        self.cluster.form()
        self.host.run("crm_attribute", "-n", "stonith-enabled", "-v", "false")
        self.host.run("systemctl", "start", "whole", "door.socket")
        self.configure(*map(resource, RESOURCES))

    def add_packages(self):
        """The archive may have a newer Apache than the host, which then gets that first."""
        release = self.host.release()
        self.host.add_files(unpacked.files(release, "logrotate", "libpopt0"), ["usr"], replace=False)
        with tempfile.TemporaryDirectory(dir=L.CACHE) as folder:
            unpacked.download(release, ["apache2", "apache2-bin", "apache2-data", "apache2-utils"], folder)
            for package in glob.glob(folder + "/*.deb"):
                shutil.copy(package, self.host.path("/opt/%s.deb" % package.split("/")[-1].split("_")[0]))
        self.host.remove("/usr/sbin/policy-rc.d")
        self.host.sh("systemctl unmask apache2; systemctl stop apache2; dpkg --force-confold -iE /opt/*.deb")
        self.host.run("systemctl", "disable", "--now", "apache2")

    def configure(self, *resources):
        section = cibs.element("resources", "".join(resources))
        self.host.run("cibadmin", "-R", "-o", "resources", "-X", section)
        self.cluster.wait_rest()

    def failures(self):
        status = self.host.out("cibadmin", "-Q", "-o", "status")
        counts = re.findall(r'name="fail-count-(\w+)#[^"]*" value="(\w+)"', status)
        return {name: count for name, count in counts if count != "0"}

    def all_run(self):
        states = self.host.run("systemctl", "is-active", *RESOURCES, check=False).stdout.split()
        return set(states) == {"active"}

    def is_spared(self):
        L.wait_until(self.all_run, 30, "the units to run")
        self.cluster.wait_rest()
        expect(not self.failures(), "fail counts: %s" % self.failures())
        expect("its unit has failed" not in self.host.read(LOG), "a monitor has run early")

    def routine(self, command):
        for _ in range(self.times):
            self.host.run("sh", "-ec", command)
        self.is_spared()

    def reached_apache(self, name, words):
        """Both programs leave a service alone under some conditions."""
        def count():
            return self.host.out("journalctl", "-u", "apache2").count(words)

        before = count()
        self.routine(ROUTINES[name])
        L.wait_until(lambda: count() - before >= self.times, 20, "the journal to have each " + words)

    def revival(self, name, command):
        self.host.sh("systemctl kill -s KILL %s; %s" % (name, command), check=False)
        self.is_spared()

    def crash_is_noticed(self, name):
        self.host.run("systemctl", "kill", "-s", "KILL", name)
        L.wait_until(lambda: self.failures() == {name: "1"} and self.all_run(), 60, name + " to be recovered")
        self.host.run("crm_resource", "--refresh", "-r", name)
        L.wait_until(lambda: not self.failures(), 30, "the cleanup")
        self.cluster.wait_rest()

    def crash_after(self, disturbance):
        """A crash is missed until the executor has heard from systemd again."""
        self.host.run("systemctl", *disturbance.split())
        time.sleep(5)
        self.crash_is_noticed("app")

    def crash_loop(self):
        """It would be banned after three starts. A client still waits at the socket, which would start its
        service again after each stop."""
        self.host.run("systemctl", "stop", "door.socket")
        self.configure(resource("looping", migration_threshold="3"))
        time.sleep(15)
        expect(self.failures() == ({"looping": "1"} if self.stack == "ours" else {}), str(self.failures()))

    def steps(self):
        journal = {"logrotate": "Reloaded ", "apt install --reinstall": "Started "}
        steps = [("a cluster runs units", self.form)]
        steps += [(name + " is no failure",
                   partial(self.reached_apache, name, journal[name]) if name in journal
                   else partial(self.routine, command)) for name, command in ROUTINES.items()]
        steps += [("a crash is left to " + name, partial(self.revival, *how))
                  for name, how in REVIVALS.items()]
        if self.stack == "ours":
            steps += [("a crash of %s is noticed" % name, partial(self.crash_is_noticed, name))
                      for name in ("apache2", "alias")]
            steps += [("a crash is noticed after " + name, partial(self.crash_after, name))
                      for name in DISTURBANCES]
        steps.append(("a crash loop does not reach migration-threshold", self.crash_loop))
        return [("%s: %s" % (self.stack, name), step) for name, step in steps]

    def report(self):
        return "\n".join(self.host.read(LOG).splitlines()[-20:])


if __name__ == "__main__":
    options = labtest.parser()
    options.add_argument("--times", type=int, default=20, help="how often each routine runs")
    labtest.main(lambda args: [Routines(stack, args) for stack in ("ours", "debian")], options)
