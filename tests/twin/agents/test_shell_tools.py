#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""cibsecret with real ssh, crm_report, and settings of the daemons: each script must print the same on
Quorate and on Pacemaker 2.1.5 (TAP). The cluster has two nodes, and a remote node that is not connected."""
from lib import cibs
from lib.hosts import labtest, premises
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster, FIRST_CIB, store_cib
from lib.tap import expect

FUNCTIONS = r"""
secrets=/var/lib/pacemaker/lrm/secrets
status() { "$@" >/run/said 2>&1; echo $?; }
# The parameter in the CIB, and its file on each node that is given
state() {
    crm_resource -r db -g passwd 2>/dev/null | grep . || echo unset
    for node; do ssh -n "$node" "cat $secrets/db/passwd 2>/dev/null || echo none"; echo; done
}
plain() { crm_resource -r db -p passwd -v "$1" >/dev/null; }
quietly() { "$@" >/dev/null 2>&1; }
named() { grep -q "$1" /run/said && echo named; }
report() { status crm_report -f "$(date -d '-10 min' '+%F %T')" "$@"; }
has() { grep -rqs "$1" r && echo has; }
cd "$(mktemp -d)"
"""
ALL = "state node1 node2 node3"
# Name, script, what it prints, and what it prints on upstream if that is something else
WITH_SSH = [
    ("set reaches every node", f"status cibsecret set db passwd one; {ALL}", "0 lrm:// one one one"),
    ("get and check", "quietly cibsecret set db passwd one; cibsecret get db passwd; "
     "status cibsecret check db passwd", "one 0"),
    ("set reads a missing value", f"echo typed | status cibsecret set db passwd; {ALL}",
     "0 lrm:// typed typed typed"),
    ("stash and unstash", f"plain one; status cibsecret stash db passwd; {ALL}; "
     f"status cibsecret stash db passwd; status cibsecret unstash db passwd; {ALL}",
     "0 lrm:// one one one 108 0 one none none none"),
    ("a value that looks like an option", "quietly cibsecret set db passwd '-p w'; "
     "status cibsecret unstash db passwd; state", "0 -p w"),
    ("delete", f"quietly cibsecret set db passwd one; status cibsecret delete db passwd; {ALL}",
     "0 unset none none none"),
    ("delete of plain text", "plain one; status cibsecret delete db passwd; state", "0 unset"),
    ("help, version and mistakes", "for o in --help --version '' frob; do status cibsecret $o; done",
     "0 0 64 64"),
    ("-C skips only the CIB", f"status cibsecret -C set db passwd one; {ALL}; cibsecret -C get db passwd; "
     f"status cibsecret -C stash db passwd; status cibsecret -C delete db passwd; {ALL}",
     "0 unset one one one one 64 0 unset none none none"),
    ("set meets another value", "plain one; status cibsecret set db passwd two; state node1", "78 one none"),
    ("nothing to work on", "for c in stash unstash get check; do status cibsecret $c db passwd; done; "
     "plain lrm://; status cibsecret check db passwd", "105 105 78 78 72"),
    ("no such resource", "status cibsecret set bd passwd one; status cibsecret delete bd passwd; "
     "status test -e $secrets/bd", "105 105 1"),
    ("a damaged secret", "quietly cibsecret set db passwd one; echo two >$secrets/db/passwd; "
     "status cibsecret get db passwd; status cibsecret check db passwd", "104 104"),
    ("the placeholder was overwritten", "quietly cibsecret set db passwd one; plain two; "
     "status cibsecret check db passwd; status cibsecret unstash db passwd; state", "78 0 one"),
    ("a node that missed a change spreads nothing old", "quietly cibsecret set db passwd old; "
     "cp -a $secrets/db .; quietly cibsecret set db passwd new; cp -a db $secrets; "
     f"status cibsecret set db fake x; {ALL}", "0 lrm:// old new new"),
    ("sync repairs a missed change and a missed deletion", "quietly cibsecret set db passwd new; "
     "ssh -n node2 \"echo old >$secrets/db/passwd; touch $secrets/db/gone\"; status cibsecret sync; "
     f"{ALL}; status ssh -n node2 test -e $secrets/db/gone", "0 lrm:// new new new 1"),
    # [secret-host-key]
    ("set follows root's configuration of ssh", "cp ~/.ssh/config config; "
     "sed -i 's/StrictHostKeyChecking no/StrictHostKeyChecking yes/' ~/.ssh/config; "
     "status cibsecret set db passwd one; cp config ~/.ssh/config; state node2",
     "1 unset none", "0 lrm:// one"),
    # [log-link]
    ("a member cannot replace the log", "useradd -G haclient member; "
     "status runuser -u member -- ln -s /etc/passwd /var/log/pacemaker/link; rm -f /var/log/pacemaker/link",
     "1", "0"),
    ("crm_report asks the other node", "report -M -d -n 'node1 node2' r; ls r/*/cib.xml",
     "0 r/node1/cib.xml r/node2/cib.xml"),
    ("crm_report finds the nodes, and takes a log", "date '+%b %d %T node1 x: planted' >/var/log/own.log; "
     "report -d -V -l /var/log/own.log -L planted "
     "-u root -e 'ssh -T' -t \"$(date -d '+1 min' '+%F %T')\" -p 'fak.' -D 3 -C --dest r; "
     "ls r/node[12]/cib.xml; has planted",
     "0 r/node1/cib.xml r/node2/cib.xml has"),
    ("crm_report's other options", "for o in --help --version --features; do status crm_report $o; done",
     "0 0 0"),
    ("crm_report keeps an archive", "echo kept >r.tar.bz2; quietly report -S -M r; grep -ax kept r.tar.bz2",
     "kept"),
    ("crm_report writes to the home folder", "mkdir h; HOME=$PWD/h report -S -M -s; ls h | grep -c tar.bz2",
     "0 1"),
    ("crm_report for sos", "report --sos-mode -M -x r; ls r.tar.bz2", "0 r.tar.bz2"),
    ("crm_master --uname", "status crm_master -r db --uname node2 -l forever -v 5; "
     "crm_master -r db -N node2 -l forever -G -q 2>/dev/null", "0 5", "64"),
    ("fence_watchdog", "status fence_watchdog --action metadata; status fence_watchdog -ometadata; "
     "status fence_watchdog </dev/null; status fence_watchdog -o off -n node2", "0 0 1 1"),
    ("corosync's folders keep their mode", "chmod 750 /etc/corosync /var/log/corosync; "
     "quietly systemd-tmpfiles --create --prefix /etc/corosync --prefix /var/log/corosync; "
     "stat -c %a /etc/corosync /var/log/corosync", "750 750"),
]
KEY_REFUSED = [
    ("stash", "plain one; status cibsecret stash db passwd; state", "1 one"),
    ("set", "status cibsecret set db passwd one; named node2; state", "1 named unset"),
    ("sync", "quietly cibsecret -C set db passwd one; status cibsecret sync", "1"),
    ("delete", "quietly cibsecret -C set db passwd one; plain lrm://; status cibsecret delete db passwd; "
     "state node1", "1 lrm:// one", "1 lrm:// none"),
]
STACK_STOPPED = [
    ("set reaches that node", f"status cibsecret set db passwd one; {ALL}", "0 lrm:// one one one"),
    ("that node changes nothing", "quietly cibsecret set db passwd one; "
     f"status ssh -n node2 cibsecret delete db passwd; status ssh -n node2 cibsecret sync; {ALL}",
     "69 69 lrm:// one one one"),
]
POWERED_OFF = [
    ("set names that node", "status cibsecret set db passwd one; named node2; state node1 node3",
     "0 named lrm:// one one"),
    ("sync names that node", "quietly cibsecret set db passwd one; status cibsecret sync; named node2",
     "0 named"),
]
SETTINGS = r"PCMK_logfile=/var/log/pacemaker/site.log\nPCMK_logfile_mode=0644\nPCMK_shutdown_delay=2000ms\n"
LAST = [
    ("a log of the site's own, and a delay with a unit", "systemctl stop pacemaker; "
     "install -o hacluster -g haclient -m 660 /dev/null /var/log/pacemaker/site.log; "
     f"printf '{SETTINGS}' >>/etc/default/pacemaker; systemctl start pacemaker; "
     "until quietly crm_node -n; do sleep 1; done; systemctl stop pacemaker; "
     "stat -c %a /var/log/pacemaker/site.log", "644"),
    ("crm_report with only corosync", "mkdir -p /etc/booth; echo booth-setting >/etc/booth/site.conf; "
     "install /bin/echo /usr/local/bin/drbdadm; "
     "report -S -d r; has ^runtime.members; has booth-setting; has ^dump$; "
     "find r -name 'site.log*' | wc -l", "0 has has has 1"),
]


class Tools:
    def __init__(self, stack, build):
        self.stack, self.build = stack, build
        self.title = "upstream" if stack == "debian" else "Quorate"

    def set_up(self):
        for earlier in L.MADE:
            earlier.down()
        self.lab = L.new_lab("t-shelltools", [self.stack] * 3, self.build)
        self.hosts = self.lab.hosts()
        self.first, self.second, _ = self.hosts
        premises.allow_ssh(self.lab)
        self.cluster = Cluster(self.lab)
        L.configure_corosync(self.hosts[:2], extra_quorum="    two_node: 1\n")
        self.cluster.boot()
        self.cluster.hosts = self.hosts[:2]
        for host in self.cluster.hosts:
            store_cib(host, FIRST_CIB)
        self.cluster.start_stack(self.cluster.hosts)
        self.cluster.wait_complete(timeout=120)
        self.first.run("crm_attribute", "-t", "rsc_defaults", "-n", "target-role", "-v", "Stopped")
        resources = cibs.primitive("db") + cibs.primitive("node3", "ocf:pacemaker:remote")
        self.first.run("cibadmin", "-M", "-c", "-o", "resources", "-X", cibs.element("resources", resources))

    def check(self, script, on_quorate, on_upstream=None):
        for host in filter(lambda host: host.running(), self.hosts):
            host.run("rm", "-rf", "/var/lib/pacemaker/lrm/secrets")
        self.first.run("crm_resource", "-r", "db", "-d", "passwd", check=False)
        seen = " ".join(self.first.run("setsid", "-w", "bash", "-c", FUNCTIONS + script, check=False,
                                       timeout=600).stdout.split())
        wanted = on_upstream if on_upstream and self.stack == "debian" else on_quorate
        expect(seen == wanted, f"{seen!r}, not {wanted!r}; said: " + self.first.out("tail", "/run/said"))

    def refuse_key(self):
        self.second.run("mv", "/root/.ssh/authorized_keys", "/root/.ssh/refused")

    def stop_stack(self):
        self.second.sh("[ ! -e /root/.ssh/refused ] || mv /root/.ssh/refused /root/.ssh/authorized_keys")
        self.second.run("systemctl", "stop", "pacemaker", "corosync")
        self.cluster.wait_complete(["node1"])

    def power_off(self):
        self.second.power_off()
        self.cluster.wait_complete(["node1"])

    def steps(self):
        def situation(name, change, cases):
            return [(name, change)] + [(f"{name}: {case[0]}", lambda case=case: self.check(*case[1:]))
                                       for case in cases]

        steps = (situation("all hosts run", self.set_up, WITH_SSH) +
                 situation("a node refuses the key", self.refuse_key, KEY_REFUSED) +
                 situation("a node's stack is stopped", self.stop_stack, STACK_STOPPED) +
                 situation("a node is off", self.power_off, POWERED_OFF + LAST))
        return [(f"{self.title}: {name}", step) for name, step in steps]


if __name__ == "__main__":
    labtest.main(lambda args: [Tools(stack, args.build) for stack in ("ours+shells", "debian")])
