#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""Debian's agents and units are broken in ordinary ways on one node. For each, one crm_resource --why on
another node must show the line that names the cause. A unit's line stays in its node's journal (TAP)."""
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
    Case("another one, with its unit", "systemd:nginx", {},
         "echo 'sendfil on;' >/etc/nginx/conf.d/typo.conf", "unknown directive .*sendfil"),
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
    # A busy journald does not learn whose line names the path, since its writer has exited by then.
    Case("a unit's program is missing", "systemd:absent", {},
         "printf '[Service]\\nExecStart=/opt/absent\\n' >/etc/systemd/system/absent.service",
         r"systemd\[1\]: absent.service: .*203/EXEC"),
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
    for i in $(seq ${OCF_RESKEY_chatter:-0}); do ocf_log warn "still waiting ($i)"; done
    ocf_log err "no answer from db://me:open-sesame@db
it said: go away"
    exit 1 ;;
esac
"""
# It says more than is read of the journal. Then it fails: at once, or when /run/NAME.fails is there.
SHOP = """#!/bin/sh
seq 300
[ "$2" = later ] && systemd-notify --ready && until rm /run/$1.fails 2>/dev/null; do sleep 0.1; done
echo "the index of $1 is damaged"
sleep 0.5
exit 1
"""
SHOP_UNIT = "[Service]\nType=notify\nNotifyAccess=all\nExecStart=/usr/local/bin/shop %s %s\n"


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
            h.write("/usr/local/bin/shop", SHOP, 0o755)
            h.write("/etc/pacemaker/authkey", key, 0o644)
        self.far.write("/etc/default/pacemaker", "PCMK_logfile=none\n")
        self.c.boot()
        self.far.boot()
        self.far.run("systemctl", "start", "pacemaker_remote")
        self.one.run("systemctl", "enable", "quorate-incidents")
        self.c.form()
        self.one.run("crm_attribute", "-n", "stonith-enabled", "-v", "false")

    def add(self, agent, params, node="node2", stop_timeout="20s", more_ops=lambda name: ""):
        self.count += 1
        name = "case%d" % self.count
        ops = cibs.op(name, "start", timeout="15s") + cibs.op(name, "stop", timeout=stop_timeout)
        only = cibs.location(name, node, 100, resource_discovery="exclusive")
        self.one.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                     cibs.configuration(cibs.primitive(name, agent, params, ops=ops + more_ops(name)), only))
        return name

    def why(self, name, *more):
        """One answer, when the failure is known."""
        L.wait_until(lambda: re.search(name + r"[_ ](\S+-interval )?\w+ on ", self.c.mon(self.one)), 30,
                     lambda: "a failure of %s:\n%s" % (name, self.c.mon()))
        return self.one.out("crm_resource", "--why", "-r", name, *more)

    def breaks(self, case):
        self.two.sh(case.damage)
        name = self.add(case.agent, case.params)
        if case.agent.startswith("systemd:"):
            self.stays_in_journal(name, case.line, self.two)
        else:
            said = self.why(name)
            expect(re.search(case.line, said), said)

    def stays_in_journal(self, name, line, host):
        """The unit's node quotes the line, and another has the command that shows it."""
        elsewhere = self.why(name)
        self.c.wait_rest()
        host.run("journalctl", "--sync")
        there = host.out("crm_resource", "--why", "-r", name)
        expect(re.search(r"\| .*" + line, there), there)
        for everybody in elsewhere, self.one.out("cibadmin", "-Q"), self.one.out("crm_incidents"):
            expect(not re.search(line, everybody), everybody)
        logged = host.sh(re.search(r"To see the unit's log, on \w+: (.*)", elsewhere)[1]).stdout
        expect(re.search(line, logged), logged)

    def add_shop(self, host, unit, when, kind="systemd", **more):
        host.write("/etc/systemd/system/%s.service" % unit, SHOP_UNIT % (unit, when))
        host.run("systemctl", "daemon-reload")
        return self.add("%s:%s" % (kind, unit), {}, **more)

    def journal_needs_rights(self):
        name = self.add_shop(self.two, "books", "now", "service")
        self.stays_in_journal(name, "index of books", self.two)
        self.two.sh("useradd -G haclient watcher; useradd -G haclient,systemd-journal reader")
        for user in "watcher", "reader":
            said = self.two.out("runuser", "-u", user, "--", "crm_resource", "--why", "-r", name, "-V")
            expect(("index of books" in said) == (user == "reader") and "journalctl --unit" in said, said)

    def recovered_unit(self):
        name = self.add_shop(self.two, "toys", "later", more_ops=lambda rsc: cibs.op(rsc, "monitor", "2s"))
        self.c.wait_rest()
        self.two.run("touch", "/run/toys.fails")
        self.why(name)
        self.c.wait_rest()
        self.stays_in_journal(name, "index of toys", self.two)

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

    def talkative_agent(self):
        self.is_masked(self.add("ocf:lab:Talker", {"pin": SECRET, "chatter": 220}, "far"))

    def remote_unit(self):
        self.stays_in_journal(self.add_shop(self.far, "maps", "now", node="far"), "index of maps", self.far)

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
                ("a unit's last lines are quoted to who may read the journal", self.journal_needs_rights),
                ("and not those of its recovery", self.recovered_unit),
                ("a file system is busy", self.busy),
                ("the words are few, printable, and without secrets", self.secrets),
                ("also those of a remote node without a log file", self.remote),
                ("they are the last that an agent wrote to the journal", self.talkative_agent),
                ("a remote node quotes its own units", self.remote_unit),
                ("the hint at a log shows the lines", self.hint),
                ("they outlast the fencing of their node", self.outlasts_node)]


if __name__ == "__main__":
    labtest.main(lambda args: Evidence(L.new_lab("t-evidence", ["ours+services"] * 3, args.build)))
