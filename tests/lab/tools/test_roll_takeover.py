#!/usr/bin/env python3
# check: rest long-lab, 400 s
"""quorate-roll leaves services only to nodes that are ready for them: replicas and their promotion scores,
--healthy, a late attribute, a bundle, and services that are disabled meanwhile (TAP)."""
import os

from lib import cibs
from lib.hosts import cluster, labtest, premises
from lib.hosts import lab as L
from lib.tap import expect

# A replica has the score in /shared/score-NODE, or 1000. Promotions are noted in /shared/promotions.
AGENT = """#!/bin/sh
name=${OCF_RESOURCE_INSTANCE%%:*}; state=/run/$name.state; PATH=$PATH:/usr/sbin
score() {
    if [ "$(cat $state)" = 8 ]; then value=1001; else value=$(cat /shared/score-$(uname -n) || echo 1000); fi
    crm_attribute --promotion=$name --update=$value
}
case $1 in
meta-data) echo '<resource-agent name="Replica"><version>1</version><parameters/></resource-agent>' ;;
start | demote) echo 0 >$state; score ;;
promote) echo "$name@$(uname -n)" >>/shared/promotions; echo 8 >$state; score ;;
stop) rm -f $state; crm_attribute --promotion=$name --delete ;;
monitor) [ -e $state ] || exit 7; score; exit "$(cat $state)" ;;
esac
"""
BUNDLE = cibs.bundle("cache", '<podman image="lab" replicas="3" run-command="/usr/sbin/pacemaker-remoted"/>'
                     '<network control-port="3124"/>' + cibs.primitive("store"))
PING = cibs.clone("pings", cibs.primitive(
    "ping", "ocf:pacemaker:ping", {"host_list": "127.0.0.1", "dampen": "15s", "attempts": "1"},
    ops=cibs.op("ping", "monitor", "1h", timeout="60s")))
NEEDS_PING = ('<rsc_location id="connected" rsc="web"><rule id="no-ping" score="-INFINITY">'
              '<expression id="no-pingd" attribute="pingd" operation="not_defined"/></rule></rsc_location>')


def database(name):
    ops = cibs.op(name, "monitor", "3s") + cibs.op(name, "monitor", "4s", role="Promoted")
    return cibs.clone(name + "-clone", cibs.primitive(name, "ocf:lab:Replica", ops=ops), promotable="true")


class Takeovers:
    def __init__(self, lab):
        self.lab, self.c = lab, cluster.Cluster(lab)
        self.one = self.c.hosts[0]

    def start(self):
        os.chmod(self.lab.share_disk(), 0o777)
        premises.allow_ssh(self.lab)
        L.configure_corosync(self.c.hosts, extra_totem="    token: 8000\n", links=1)
        key = os.urandom(256)
        for h in self.c.hosts:
            h.write("/usr/lib/ocf/resource.d/lab/Replica", AGENT, 0o755)
            h.write("/usr/local/bin/podman", L.agent("podman"), 0o755)
            h.write("/etc/pacemaker/authkey", key)
        self.c.boot()
        for h in self.c.hosts:
            cluster.store_cib(h, cluster.FIRST_CIB)
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete()

    def report(self):
        return self.c.mon(self.one, "-Arf")

    def configure(self, resources, constraints=""):
        """In the place of whatever an earlier step has left."""
        self.one.sh("quorate-roll --abandon; rm -f /shared/*; crm_attribute -n stop-all-resources -v true")
        self.c.wait_rest()
        options = {"stonith-enabled": "false"}
        defaults = "<op_defaults>%s</op_defaults>" % cibs.pairs("meta_attributes", "ops", {"timeout": "90s"})
        self.one.run("cibadmin", "-R", "-o", "configuration", "-X", cibs.configuration(
            resources, constraints, options, cibs.members(h.name for h in self.c.hosts), defaults))
        self.c.wait_rest()

    def databases(self, **primaries):
        self.configure("".join(map(database, primaries)), "".join(
            cibs.location(name + "-clone", node, "INFINITY", role="Promoted")
            for name, node in primaries.items()))
        L.wait_until(lambda: self.c.mon().count("Promoted: [") == len(primaries), 60, "the promotions")
        self.c.wait_rest()
        self.one.sh("cibadmin --delete-all --force --xpath //rsc_location && : >/shared/promotions")
        self.c.wait_rest()

    def set_score(self, node, score):
        self.one.sh("echo %d >/shared/score-%s" % (score, node))
        L.wait_until(lambda: self.one.out("crm_attribute", "-N", node, "--promotion=db", "-Gq").strip() ==
                     str(score), 30, "the score")

    def lines(self, name):
        return self.one.sh("cat /shared/%s 2>/dev/null" % name, check=False).stdout.split()

    def roll(self, status, *options):
        options += ("--stable", "0") if "--command" in options else ()
        done = self.one.run("quorate-roll", *options, check=False, timeout=900)
        expect(done.returncode == status, "status %d:\n%s" % (done.returncode, done.stdout))
        return done.stdout

    def unfit_replica(self):
        self.databases(db="node1")
        self.set_score("node3", -1000)
        for node in ("node1", "node2"):
            said = self.roll(1, "--nodes", node, "--command", "true")
            expect("score -1000 on node3" in said and "Nothing was changed" in said, said)
        self.roll(0, "--nodes", "node2", "--command", "true", "--ignore-scores", "--dry-run")
        self.roll(0, "--nodes", "node3", "--command", "true")

    def lagging_replica(self):
        """The job makes node2 lag, with a score that would still let it be promoted."""
        self.databases(db="node1")
        job = "uname -n >>/shared/jobs; test $(uname -n) != node2 || echo 10 >/shared/score-node2"
        said = self.roll(1, "--nodes", "node1", "node2", "--command", job, "--timeout", "20")
        expect("score 10 on node2" in said and "at least 1000 before" in said, said)
        expect("waited 15 s in vain" in self.roll(1, "--continue", "--timeout", "15"), "the old limit stays")
        self.roll(2, "--continue", "--nodes", "node2")
        expect(self.lines("jobs") == ["node2"] and not self.lines("promotions"), "it has not waited")
        self.set_score("node2", 1000)
        self.roll(0, "--continue", "--timeout", "200")
        expect(self.lines("jobs") == ["node2", "node1"], self.lines("jobs"))

    def healthy_successor(self):
        self.databases(db="node1")
        self.set_score("node3", 500)
        said = self.roll(1, "--nodes", "node1", "--command", "true", "--timeout", "10", "--healthy",
                         "uname -n >>/shared/asked; test -e /shared/well")
        expect("--healthy failed on node2" in said and "node1 is not in standby" in said, said)
        self.roll(1, "--continue")
        expect(set(self.lines("asked")) == {"node2"} and not self.lines("promotions"), self.lines("asked"))
        self.one.run("touch", "/shared/well")
        self.roll(0, "--continue", "--timeout", "200")
        expect(self.lines("promotions") == ["db@node2"], self.lines("promotions"))

    def finished_node(self):
        """node3 comes first. By the scores, the first primary would go to the other primary's node."""
        self.databases(db="node1", queue="node2")
        self.set_score("node3", 990)
        said = self.roll(0, "--command", "true")
        promotions = self.lines("promotions")
        expect(len(promotions) == 2 and promotions[0].endswith("@node3"), "%s\n%s" % (promotions, said))
        expect("cli-" not in self.one.out("cibadmin", "-Q", "-o", "constraints"), "a constraint is left")

    def late_attribute(self):
        """Each job lasts until the node has lost pingd, which then returns 15 s after the standby."""
        self.configure(PING + cibs.primitive("web"), NEEDS_PING + cibs.ban("web", "node3"))
        L.wait_until(lambda: self.report().count("* pingd") == 3, 60, "pingd")
        self.c.wait_rest()
        said = self.roll(0, "--nodes", "node1", "node2", "--command",
                         "while cibadmin -Q -A \"//node_state[@uname='$(uname -n)']//nvpair[@name='pingd']\" "
                         ">/dev/null 2>&1; do sleep 1; done")
        expect("waiting for the other nodes" in said and "--trust-agents" not in said, said)

    def supposed_standby(self):
        self.configure(cibs.primitive("web"), cibs.ban("web", "node2") + cibs.ban("web", "node3"))
        said = self.roll(1, "--nodes", "node1", "--command", "true")
        expect("web-on-node2" in said and "node1 is in standby" not in said, said)

    def bundle(self):
        self.configure(BUNDLE)
        L.wait_until(lambda: self.c.mon().count("Started node") == 3, 120, "the replicas")
        self.c.wait_rest()
        self.roll(0, "--nodes", "node2", "--command", "true")

    def disabled_meanwhile(self):
        self.configure("".join(map(cibs.primitive, ("batch", "report", "old", "web"))),
                       cibs.order("batch", "report") + cibs.location("batch", "node2", 100))
        self.roll(1, "--nodes", "node2", "--command", "test -e /shared/repaired")
        self.one.sh("touch /shared/repaired; crm_resource -r batch --meta -p target-role -v Stopped; "
                    "crm_resource --delete -r old -t primitive")
        said = self.roll(1, "--continue")
        expect("batch, old, report is down, because" in said, said)
        self.roll(0, "--continue")
        expect("standby" not in self.c.mon(), "the standby has not ended")

    def steps(self):
        return [("three hosts", self.start),
                ("no replica is taken away while another one is unfit", self.unfit_replica),
                ("it waits for a returned replica's score; --continue takes a new limit, and no nodes",
                 self.lagging_replica),
                ("--healthy is asked on the node that will take over", self.healthy_successor),
                ("a primary goes to a finished node, and moves only once", self.finished_node),
                ("it waits for an attribute that comes late on a returned node", self.late_attribute),
                ("a refusal does not call the node's standby a fact", self.supposed_standby),
                ("it passes a bundle with a replica on each node", self.bundle),
                ("a service that was disabled or deleted stops it only once", self.disabled_meanwhile)]


if __name__ == "__main__":
    labtest.main(lambda args: Takeovers(L.new_lab("t-roll-over", ["ours+shells"] * 3, args.build)))
