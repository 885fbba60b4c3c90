#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""quorate-roll starts none of the cluster's services, and sees those that have died or run twice (TAP)."""
import os

from lib import cibs
from lib.hosts import labtest, premises
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

UNITS = {
    "app": "[Service]\nExecStart=/bin/sh -c 'uname -n >>/shared/starts; exec sleep infinity'\n"
           "[Install]\nWantedBy=pacemaker.service\n",
    "metrics": "[Unit]\nBindsTo=pacemaker.service\nAfter=pacemaker.service\n"
               "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n"}
RARELY = "1h"       # only the roll can make such a monitor run during the test
RESOURCES = (cibs.primitive("app", "systemd:app", ops=cibs.op("app", "monitor", RARELY)) +
             cibs.primitive("web", "ocf:heartbeat:Dummy", {"state": "/run/web.state"},
                            ops=cibs.op("web", "monitor", RARELY)) +
             cibs.primitive("unwatched", "ocf:heartbeat:Dummy"))
CIB = cibs.document(cibs.configuration(
    RESOURCES, "".join(cibs.location(name, "node1", 100) for name in ("app", "web", "unwatched")),
    {"stonith-enabled": "false", "dc-deadtime": "5s"}, nodes=""))
FOLLOWER = """primitive flag ocf:pacemaker:attribute params name=here op monitor interval=10s
primitive follower ocf:heartbeat:Dummy op monitor interval=10s
location flag-at-2 flag 100: node2
location follows follower rule -inf: here ne 1
"""


class Services:
    def __init__(self, lab):
        self.lab, self.c = lab, Cluster(lab)
        self.one, self.two = self.c.hosts

    def start(self):
        self.lab.share_disk()
        premises.allow_ssh(self.lab)
        L.configure_corosync(self.c.hosts, extra_totem="    token: 8000\n", extra_quorum="    two_node: 1\n",
                             links=1)
        for h in self.c.hosts:
            for name, text in UNITS.items():
                h.write("/etc/systemd/system/%s.service" % name, text)
            h.write("/var/lib/pacemaker/cib/cib.xml", CIB, 0o600)
        self.c.boot()
        for h in self.c.hosts:
            h.sh("chown hacluster:haclient /var/lib/pacemaker/cib/cib.xml")
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete()
        self.c.wait_rest()

    def report(self):
        return self.c.mon(self.one, "-rf")

    def roll(self, status, *options):
        options += ("--stable", "0") if "--command" in options else ()
        done = self.one.run("quorate-roll", *options, check=False, timeout=900)
        expect(done.returncode == status, "status %d:\n%s" % (done.returncode, done.stdout))
        return done.stdout

    def job(self, status, command, *options):
        """On node2, whatever an earlier step has left."""
        self.one.run("quorate-roll", "--abandon", check=False)
        self.c.wait_rest()
        return self.roll(status, "--nodes", "node2", "--command", command, *options)

    def starts(self):
        with open(os.path.join(self.lab.shared, "starts")) as file:
            return file.read().split()

    def failures(self):
        return self.c.mon(self.one, "-f").partition("Migration Summary")[2]

    def is_active(self, unit):
        return self.two.run("systemctl", "-q", "is-active", unit, check=False).returncode == 0

    def names_units(self):
        """Once metrics runs, it comes to want app: to start it again would start app beside node1's."""
        self.two.run("systemctl", "start", "metrics")
        with premises.reboots(self.lab):
            said = self.job(0, "systemctl add-wants metrics.service app.service", "--reboot")
        expect(self.starts() == ["node1"] and not self.is_active("metrics"),
               "app began on %s" % self.starts())
        expect("active before and not now: metrics.service" in said, said)

    def sees_a_death(self):
        self.one.run("rm", "/run/web.state")
        said = self.job(1, "true")
        expect("a monitor has failed: web on node1" in said, said)
        before, starts = self.failures(), self.starts()
        said = self.roll(0, "--continue")
        expect("2 monitors ran just now" in said and "run now: unwatched on node1" in said, said)
        expect("dies after its last monitor" in said, said)
        after = self.failures()
        expect("fail-count=1" in after and after == before, "before:\n%s\nafter:\n%s" % (before, after))
        expect(self.starts() == starts, "the monitors have restarted app")

    def finds_second_copy(self, command):
        said = self.job(1, command)
        expect("app was ACTIVE on node2" in said and not self.is_active("app"), said)
        self.roll(0, "--continue")

    def trusts_agents(self):
        self.one.write("/root/more.crm", FOLLOWER)
        self.one.run("crm", "-F", "configure", "load", "update", "/root/more.crm")
        L.wait_until(lambda: "node2" in self.one.out("crm_resource", "--locate", "-r", "follower"), 60,
                     "follower to start")
        said = self.job(1, "true")
        expect("--trust-agents" in said and "would stay down" not in said, said)
        self.job(0, "crm_resource --locate -r follower | grep node1", "--trust-agents")
        self.one.run("crm_resource", "--ban", "-r", "flag", "-N", "node1")
        self.one.run("crm_resource", "-r", "flag", "--meta", "-p", "target-role", "-v", "Stopped")
        self.c.wait_rest()
        self.one.run("attrd_updater", "-N", "node2", "-n", "here", "-U", "1")
        L.wait_until(lambda: "node2" in self.one.out("crm_resource", "--locate", "-r", "follower"), 60,
                     "follower to start")
        said = self.job(1, "touch /root/ran", "--trust-agents", "--timeout", "15")
        expect("follower is down" in said and "the standby is taken back" in said, said)
        expect(not os.path.exists(self.two.path("/root/ran")), "the job has run")

    def steps(self):
        restart = "systemctl enable app; systemctl restart corosync pacemaker; systemctl disable app"
        return [("two hosts run services with rare monitors", self.start),
                ("after a reboot it names the other units, and starts none", self.names_units),
                ("it stops at a service that has died, and erases no failure", self.sees_a_death),
                ("it stops when the job has started a service",
                 lambda: self.finds_second_copy("systemctl start app")),
                ("also when that came with a restart of the cluster, which has stopped it again",
                 lambda: self.finds_second_copy(restart)),
                ("a standby that depends on an agent needs an option, and is taken back if it fails",
                 self.trusts_agents)]


if __name__ == "__main__":
    labtest.main(lambda args: Services(L.new_lab("t-roll-svc", ["ours+shells"] * 2, args.build)))
