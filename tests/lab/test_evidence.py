#!/usr/bin/env python3
"""Debian's agents and units are broken in ordinary ways on one node. For each, one crm_resource --why on
another node must show the line that names the cause (TAP)."""
import collections
import os
import re
import shlex

from lib import cibs
from lib.hosts import labtest, services
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

Case = collections.namedtuple("Case", "name agent params damage line")
HOLD = "systemd-run -q --unit=%s "
LISTEN = HOLD + "python3 -m http.server %d; until ss -ltn | grep -q ':%d '; do sleep 0.1; done"
CASES = [
    Case("a typo in nginx's configuration", "ocf:heartbeat:nginx", {},
         "echo 'gzipp on;' >/etc/nginx/conf.d/typo.conf", r'unknown directive "gzipp" in \S*typo.conf:1'),
    Case("the same with its unit", "systemd:nginx", {}, "true", r'unknown directive "gzipp"'),
    Case("a typo in apache's configuration", "ocf:heartbeat:apache", {},
         "echo 'Lisen 81' >/etc/apache2/conf-enabled/typo.conf", "Invalid command 'Lisen'"),
    Case("apache's port is in use", "systemd:apache2", {},
         "rm /etc/apache2/conf-enabled/typo.conf; systemctl unmask apache2; " + LISTEN % ("squatter", 80, 80),
         "Address already in use"),
    Case("a typo in redis's configuration", "systemd:redis-server", {},
         "echo 'maxmemroy 1gb' >>/etc/redis/redis.conf", "maxmemroy"),
    Case("an address for a card that is missing", "ocf:heartbeat:IPaddr2",
         {"ip": "10.77.0.99", "nic": "eth9", "cidr_netmask": 24}, "true", "eth9"),
    Case("an unknown option of a mount", "ocf:heartbeat:Filesystem",
         {"device": "none", "directory": "/mnt", "fstype": "tmpfs", "options": "sise=1m"}, "true",
         "bad option|Unknown parameter"),
    Case("wrong rights of PostgreSQL's folder", "ocf:heartbeat:pgsql", services.PGSQL,
         "chown root " + services.PGSQL["pgdata"], "main is not writable by postgres"),
    Case("a folder for a link is missing", "ocf:heartbeat:symlink", {"link": "/srv/gone/a", "target": "/etc"},
         "true", "/srv/gone.*No such file or directory"),
    Case("a unit's program is missing", "systemd:absent", {},
         "printf '[Service]\\nExecStart=/opt/absent\\n' >/etc/systemd/system/absent.service",
         "/opt/absent.*No such file or directory"),
]
SECRET = "Zq81-hidden"
TALKER = """#!/bin/sh
. $OCF_ROOT/lib/heartbeat/ocf-shellfuncs
case $1 in
meta-data) echo '<resource-agent name="Talker"><version>1.1</version><parameters>
<parameter name="pin" private="1"/></parameters><actions/></resource-agent>' ;;
monitor) exit 7 ;;
start)
    seq 5000
    printf 'pin %s refused \\033[2J\\377\\n' "$OCF_RESKEY_pin" >&2
    ocf_log err "no answer from db://me:open-sesame@db
it said: go away"
    exit 1 ;;
esac
"""


class Evidence:
    def __init__(self, lab):
        self.c = Cluster(lab)
        self.one, self.two, self.far = self.c.hosts
        self.c.hosts = [self.one, self.two]
        self.count = 0

    def start(self):
        self.c.configure(extra_quorum="    two_node: 1\n")
        key = os.urandom(64)
        for h in (self.one, self.two, self.far):
            services.disable_at_boot(h)
            h.write("/usr/lib/ocf/resource.d/lab/Talker", TALKER, 0o755)
            h.write("/etc/pacemaker/authkey", key, 0o644)
        self.far.write("/etc/default/pacemaker", "PCMK_logfile=none\n")
        self.c.boot()
        self.far.boot()
        self.far.run("systemctl", "start", "pacemaker_remote")
        self.one.run("systemctl", "enable", "quorate-incidents")
        self.c.form()
        self.one.run("crm_attribute", "-n", "stonith-enabled", "-v", "false")

    def add(self, agent, params, node="node2", stop_timeout="20s"):
        self.count += 1
        name = "case%d" % self.count
        ops = cibs.op(name, "start", timeout="15s") + cibs.op(name, "stop", timeout=stop_timeout)
        only = cibs.location(name, node, 100, resource_discovery="exclusive")
        self.one.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                     cibs.configuration(cibs.primitive(name, agent, params, ops=ops), only))
        return name

    def why(self, name, *more):
        """One answer, when the failure is known."""
        L.wait_until(lambda: re.search(name + r"[_ ]\w+ on ", self.c.mon(self.one)), 30,
                     lambda: "a failure of %s:\n%s" % (name, self.c.mon()))
        return self.one.out("crm_resource", "--why", "-r", name, *more)

    def breaks(self, case):
        self.two.sh(case.damage)
        said = self.why(self.add(case.agent, case.params))
        expect(re.search(case.line, said), said)

    def busy(self):
        params = {"device": "none", "directory": "/media", "fstype": "tmpfs", "force_unmount": "false"}
        name = self.add("ocf:heartbeat:Filesystem", params, stop_timeout="4s")
        self.c.wait_rest()
        self.two.sh(HOLD % "sitter" + "-p Type=exec -p WorkingDirectory=/media sleep 600")
        self.one.run("crm_resource", "-r", name, "--meta", "-p", "target-role", "-v", "Stopped")
        said = self.why(name)
        expect("target is busy" in said and "Couldn't unmount" in said, said)

    def is_masked(self, name):
        said = self.why(name)
        expect("pin **** refused" in said and "db://me:****@db" in said and "go away" in said, said)
        expect(said.count("  | ") <= 8 and "\033" not in said, said)
        L.wait_until(lambda: "go away" in self.one.out("crm_incidents"), 20, "the record")
        kept = said + self.one.out("crm_incidents") + self.one.out("cibadmin", "-Q", "-o", "status")
        expect(SECRET not in kept and "sesame" not in kept, kept)

    def secrets(self):
        self.is_masked(self.add("ocf:lab:Talker", {"pin": SECRET}))

    def remote(self):
        self.one.run("cibadmin", "-C", "-o", "resources", "-X",
                     cibs.primitive("far", cibs.REMOTE, {"server": self.far.addresses[0]}))
        self.is_masked(self.add("ocf:lab:Talker", {"pin": SECRET}, "far"))

    def hint(self):
        """A history of upstream has no words."""
        name = self.add("ocf:lab:Talker", {"pin": SECRET})
        self.why(name)
        self.one.write("/root/cib.xml", re.sub(r' agent-output="[^"]*"', "", self.one.out("cibadmin", "-Q")))
        said = self.one.sh("CIB_file=/root/cib.xml crm_resource --why -r " + shlex.quote(name)).stdout
        logged = self.two.sh(re.search("To see the agent's log, on node2: (.*)", said)[1]).stdout
        expect("no answer from db" in logged and "refused" in logged, logged)

    def outlasts_node(self):
        self.two.power_off()
        L.wait_until(lambda: "node2" not in self.c.online(self.one), 60, "the loss")
        self.one.run("stonith_admin", "--confirm", "node2")
        L.wait_until(lambda: "gzipp" not in self.one.out("cibadmin", "-Q"), 60, "its history to be erased")
        said = self.one.out("crm_resource", "--why", "-r", "case1")
        expect(re.search(CASES[0].line, said), said)
        said = self.one.out("crm_resource", "--why", "-N", "node2")
        expect("last fenced" in said and "node2 was lost" in said, said)

    def report(self):
        return self.c.mon(self.one, "-r")

    def steps(self):
        return [("two nodes have Debian's services", self.start),
                *((case.name, lambda case=case: self.breaks(case)) for case in CASES),
                ("a file system is busy", self.busy),
                ("the words are few, printable, and without secrets", self.secrets),
                ("also those of a remote node without a log file", self.remote),
                ("the hint at a log shows the lines", self.hint),
                ("they outlast the fencing of their node", self.outlasts_node)]


if __name__ == "__main__":
    labtest.main(lambda args: Evidence(L.new_lab("t-evidence", ["ours+services"] * 3, args.build)))
