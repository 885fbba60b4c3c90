#!/usr/bin/env python3
# check: rest long-lab, 340 s
"""quorate-roll tries a new version on one node, and goes back if the service fails there (TAP)."""
import os

from lib import cibs
from lib.hosts import cluster, labtest, premises
from lib.hosts import lab as L
from lib.tap import expect

# /root/version says how it behaves on its node. Each start is noted in /shared/starts.
AGENT = """#!/bin/sh
state=/run/$OCF_RESOURCE_INSTANCE.state; version=$(cat /root/version)
case $1 in
meta-data) echo '<resource-agent name="App"><version>1</version><parameters/></resource-agent>' ;;
start) [ $version != broken ] || exit 1; echo "$OCF_RESOURCE_INSTANCE@$(uname -n)" >>/shared/starts
    date +%s >$state ;;
stop) rm -f $state ;;
monitor) [ -e $state ] || exit 7
    [ $version != dies ] || [ $(($(date +%s) - $(cat $state))) -lt 6 ] || exit 7 ;;
esac
"""
DB = cibs.clone("db-clone", cibs.primitive("db", cibs.STATEFUL), promotable="true")
WITH_DB = (cibs.colocation("app", "db-clone", with_rsc_role="Promoted") +
           cibs.order("db-clone", "app", first_action="promote", then_action="start"))


def app(name="app"):
    return cibs.primitive(name, "ocf:lab:App", ops=cibs.op(name, "monitor", "1s"))


def install(version):
    return "echo %s >/root/version; echo %s@$(uname -n) >>/shared/jobs" % (version, version)


class Deployments:
    def __init__(self, lab):
        self.lab, self.c = lab, cluster.Cluster(lab)
        self.one = self.c.hosts[0]

    def start(self):
        os.chmod(self.lab.share_disk(), 0o777)
        premises.allow_ssh(self.lab)
        L.configure_corosync(self.c.hosts, extra_totem="    token: 8000\n", links=1)
        for h in self.c.hosts:
            h.write("/usr/lib/ocf/resource.d/lab/App", AGENT, 0o755)
        self.c.boot()
        for h in self.c.hosts:
            cluster.store_cib(h, cluster.FIRST_CIB)
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete()

    def report(self):
        return self.c.mon(self.one, "-Arf")

    def configure(self, resources, first, constraints="", stickiness=100):
        """first: constraints that put everything on node1, and are then deleted."""
        def replace(all_constraints):
            defaults = cibs.element("rsc_defaults", cibs.pairs("meta_attributes", "defaults",
                                                               {"resource-stickiness": stickiness}))
            self.one.run("cibadmin", "-R", "-o", "configuration", "-X", cibs.configuration(
                resources, all_constraints, {"stonith-enabled": "false"},
                cibs.members(h.name for h in self.c.hosts), defaults))
            self.c.wait_rest()

        for h in self.c.hosts:
            h.write("/root/version", "old")
        self.one.sh("quorate-roll --abandon; crm_attribute -n stop-all-resources -v true; "
                    "crm_resource --cleanup")
        self.c.wait_rest()
        replace(first + constraints)
        L.wait_until(lambda: self.place() == "node1", 60, "the service")
        replace(constraints)
        self.one.sh(": >/shared/starts; : >/shared/jobs")

    def place(self):
        return self.one.run("crm_resource", "--locate", "--quiet", "-r", "app", check=False).stdout.strip()

    def lines(self, name):
        return self.one.out("cat", "/shared/" + name).split()

    def roll(self, status, *options):
        done = self.one.run("quorate-roll", *options, check=False, timeout=900)
        expect(done.returncode == status, "status %d:\n%s" % (done.returncode, done.stdout))
        return done.stdout

    def is_as_before(self, said):
        status = self.one.out("quorate", "status")
        expect(self.place() == "node1" and "Nothing is wrong." in status and "standby" not in status,
               said + status)
        expect("quorate-roll" not in self.one.out("cibadmin", "-Q", "-o", "crm_config"), "its lock is left")

    def healthy(self):
        self.configure(app() + app("other"), "".join(cibs.location(each, "node1", "INFINITY")
                                                     for each in ("app", "other")))
        said = self.roll(0, "--command", install("new"), "--stable", "1")
        spare = self.lines("jobs")[0].partition("@")[2]
        expect(sorted(self.lines("starts")) == ["app@" + spare, "other@" + spare], said)
        expect(said.count("watching") == 1 and said.index("watching") < said.index("[2/3]"), said)
        expect(len(set(self.lines("jobs"))) == 3, self.lines("jobs"))

    def stops_and_goes_on(self):
        self.configure(app(), cibs.location("app", "node1", "INFINITY"))
        job = "test -e /shared/repaired || echo broken >/root/version; uname -n >>/shared/jobs"
        said = self.roll(1, "--command", job, "--stable", "1")
        spare, *others = self.lines("jobs")
        expect(not others and self.place() == "node1" and "Running now: app on node1" in said, said)
        said = self.roll(1, "--continue")
        expect("cannot be tried there again" in said and self.lines("jobs") == [spare], said)
        self.c.by_name(spare).sh("touch /shared/repaired; echo new >/root/version; quorate cleanup app -y")
        self.roll(0, "--continue")
        expect(sorted(self.lines("jobs")) == ["node1", "node2", "node3"], self.lines("jobs"))

    def rolls_back(self, version):
        said = self.roll(1, "--command", install(version), "--rollback", install("old"), "--stable", "60")
        jobs = self.lines("jobs")
        spare = jobs[0].partition("@")[2]
        expect(jobs == [version + "@" + spare, "old@" + spare] and "The rollback is done" in said, said)
        self.is_as_before(said)

    def dies_later(self):
        self.configure(app(), cibs.location("app", "node1", "INFINITY"))
        self.rolls_back("dies")

    def prefers_its_node(self):
        self.configure(app(), "", cibs.location("app", "node1", 100), stickiness=0)
        self.rolls_back("dies")
        self.one.sh(": >/shared/starts")
        said = self.roll(0, "--command", install("new"), "--stable", "1")
        expect(len(self.lines("starts")) == 2 and "watching" in said.partition("[3/3]")[0], said)

    def is_pinned(self):
        self.configure(app(), "", cibs.location("app", "node1", "INFINITY", id="cli-prefer-app"))
        said = self.roll(0, "--command", install("new"), "--stable", "1")
        expect("cli-prefer-app" in self.one.out("quorate", "export") and "watching" in said, said)
        self.is_as_before(said)

    def follows_a_primary(self):
        self.configure(DB + app(), cibs.location("db-clone", "node1", "INFINITY", role="Promoted"), WITH_DB)
        self.rolls_back("broken")

    def steps(self):
        return [("three hosts", self.start),
                ("the services move once, to the first node, before a second gets the job", self.healthy),
                ("a version that cannot start reaches one node; the roll goes on after a repair",
                 self.stops_and_goes_on),
                ("a version that dies after its start is rolled back", self.dies_later),
                ("a service that would not stay is tried during its node's standby", self.prefers_its_node),
                ("so is one that is pinned, and the pin stays", self.is_pinned),
                ("a service that follows a primary is brought back with it", self.follows_a_primary)]


if __name__ == "__main__":
    labtest.main(lambda args: Deployments(L.new_lab("t-roll-back", ["ours+shells"] * 3, args.build)))
