#!/usr/bin/env python3
# check: full lab, 90 s
"""What crm_resource --why takes from the running daemons: failed fencing, an idle DC, repeated failures, and
the reasons for a lack of quorum. Its remedies are typed (TAP)."""
import os
import re

from lib import cibs, tap
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

# An action fails while the file /run/refuse-RESOURCE-ACTION exists
AGENT = """#!/bin/sh
name=${OCF_RESOURCE_INSTANCE%%:*}
state=/run/state-$name
if [ -e "/run/refuse-$name-$1" ] && [ -e "$state" ]; then echo "ocf-exit-reason:no database" >&2; exit 1; fi
case $1 in
meta-data) echo '<resource-agent name="Moody"><version>1.0</version><parameters/></resource-agent>' ;;
start | demote) echo started >"$state" ;;
promote) echo promoted >"$state" ;;
stop) rm -f "$state" ;;
monitor) [ -e "$state" ] || exit 7; ! grep -q promoted "$state" || exit 8 ;;
esac
"""
FENCE_AGENT = """#!/bin/sh
case $(cat) in
*action=metadata*) echo '<resource-agent name="fence_broken"><parameters/><actions/></resource-agent>' ;;
*action=reboot* | *action=off*)
    while [ -e /run/hold-fencing ]; do sleep 0.1; done
    echo "Failed: no such plug" >&2; exit 1 ;;
esac
"""
DEVICE = cibs.primitive("power", "stonith:fence_broken", {"pcmk_host_list": "node1 node2"})
TWO_NODE = "    two_node: 1\n"


def moody(name):
    return cibs.primitive(name, "ocf:lab:Moody", ops=cibs.op(name, "monitor", "1s"))


class Answers:
    def __init__(self, lab):
        self.c = Cluster(lab)
        self.one, self.two = self.c.hosts
        self.key = os.urandom(256)

    def start(self):
        L.configure_corosync(self.c.hosts, self.key, extra_quorum=TWO_NODE)
        for h in self.c.hosts:
            h.write("/usr/lib/ocf/resource.d/lab/Moody", AGENT, 0o755)
            h.write("/usr/sbin/fence_broken", FENCE_AGENT, 0o755)
        self.c.boot()
        self.c.form()
        self.one.run("crm_attribute", "-n", "dc-deadtime", "-v", "3s")
        self.add(DEVICE, moody("web"))
        self.prefer(self.one)

    def add(self, *resources):
        for xml in resources:
            self.one.run("cibadmin", "--create", "-o", "resources", "-X", xml)

    def prefer(self, host):
        self.one.run("cibadmin", "--replace", "-o", "constraints", "-X", '<constraints><rsc_location '
                     'id="home" rsc="web" node="%s" score="9"/></constraints>' % host.name)
        self.c.wait_rest()

    def says(self, resource, *patterns):
        """The answer, once it has all of them."""
        answers = []

        def has_all():
            answers.append(self.one.run("crm_resource", "--why", "-r", resource, check=False).stdout)
            return all(re.search(pattern, answers[-1]) for pattern in patterns)

        L.wait_until(has_all, 60, lambda: "%s; the answer is:\n%s" % (patterns, answers[-1]))
        return answers[-1]

    def type_remedy(self, answer):
        command = re.search(r"(?m)^Only if .*: (.*)$", answer)[1]
        self.one.sh(command + (" --yes" if command.startswith("quorate ") else ""))
        L.wait_until(lambda: "web is running on: node1" in self.one.out("crm_resource", "-W", "-r", "web"),
                     60,
                     "web to run on node1")

    def restart_loop(self):
        self.one.run("touch", "/run/refuse-web-monitor")
        self.says("web", r'has failed \d+ times on node1, the last time \d+ s ago: "no database"')
        self.one.run("rm", "/run/refuse-web-monitor")
        self.c.wait_rest()
        self.says("web", "web is running, but keeps failing")
        self.one.run("crm_resource", "--cleanup")
        self.says("web", r"\AResource web is running\n\Z")

    def idle_dc(self):
        self.one.run("touch", "/run/refuse-db-promote")
        self.one.run("crm_attribute", "-N", "node1", "-n", "master-db", "-v", "10")
        self.add(cibs.clone("dbs", moody("db"), promotable="true"))
        self.says("db", "could be promoted on node1, but the DC is idle", "no database",
                  "When that is fixed: quorate cleanup db")
        self.one.run("rm", "/run/refuse-db-promote")
        self.one.run("crm_resource", "--cleanup", "-r", "db")
        L.wait_until(lambda: "Promoted: [ node1 ]" in self.c.mon(), 60, self.c.mon)
        self.one.run("cibadmin", "--delete", "-X", '<clone id="dbs"/>')

    def fencing_fails(self):
        self.prefer(self.two)
        self.two.power_off()
        failed = r'has failed \d+ times through power: "Failed: no such plug"'
        self.says("web", failed)
        self.one.sh("touch /run/hold-fencing; systemd-run stonith_admin --reboot node2")
        answers = self.says("web", "node2, which is being fenced again")
        answers += self.one.out("crm_mon", "-1", "--include=diagnosis")
        answers += self.one.out("crm_simulate", "-L", "--explain", "web")
        expect("confirm-off" not in answers, "it is offered while a fencing is pending:\n" + answers)
        refused = self.one.sh("quorate confirm-off node2 --yes", check=False)
        expect("is under way" in refused.stdout, refused.stdout)
        self.one.run("rm", "/run/hold-fencing")
        self.type_remedy(self.says("web", failed))

    def unexecutable_agents(self):
        """The stop of the first fails too, and must not get its node fenced."""
        faults = {"mode": (AGENT, 0o644, "its mode is 0644"),
                  "dos": (AGENT.replace("\n", "\r\n"), 0o755, "has DOS line ends"),
                  "shell": (AGENT.replace("/bin/sh", "/bin/gone"), 0o755, "needs the interpreter /bin/gone")}
        for name, (text, mode, why) in faults.items():
            for h in self.c.hosts:
                h.write("/usr/lib/ocf/resource.d/lab/" + name, text, mode)
            self.add(cibs.primitive(name, "ocf:lab:" + name, ops=cibs.op(name, "stop", on_fail="block")))
            words = "unable to execute file: /usr/lib/ocf/resource.d/lab/%s [^\"]*%s" % (name, why)
            tap.note(self.says(name, words))
            status = self.one.out("cibadmin", "-Q", "-o", "status")
            expect(re.search('exit-reason="[^"]*' + words, status), status)
        self.c.wait_rest()
        for name in faults:
            for h in self.c.hosts:
                h.write("/usr/lib/ocf/resource.d/lab/" + name, AGENT, 0o755)
            self.one.run("cibadmin", "--delete", "-o", "resources", "-X", '<primitive id="%s"/>' % name)
        self.one.run("crm_resource", "--refresh")
        self.c.wait_rest()

    def restart(self, conf=lambda text: text):
        """node1 alone loses its power, and comes back."""
        self.one.power_off()
        self.one.write("/etc/corosync/corosync.conf",
                       conf(L.corosync_conf(self.c.hosts, extra_quorum=TWO_NODE)))
        self.one.boot()
        self.c.start_stack([self.one])

    def wait_for_all(self):
        self.one.run("crm_attribute", "-n", "stonith-enabled", "-v", "false")
        self.restart()
        self.type_remedy(self.says("web", "wait_for_all, which two_node implies",
                                   r"node2 does not answer on link 0 \(10.77.0.2\) or link 1"))

    def too_few_votes(self):
        self.restart(lambda text: text.replace(TWO_NODE, ""))
        self.type_remedy(self.says("web", "has 1 of 2 votes and needs 2",
                                   "were shut down, on each of them: systemctl start"))

    def other_key(self):
        self.two.write("/etc/corosync/authkey", os.urandom(256), 0o400)
        self.two.boot()
        self.two.run("systemctl", "start", "corosync")
        self.restart()
        answer = self.says("web", "fail authentication")
        expect("Only if" not in answer, "it offers to force quorum beside a node that is alive:\n" + answer)

    def loopback(self):
        self.two.power_off()
        self.one.write("/etc/hosts", "127.0.0.1 localhost\n127.0.1.1 node1\n10.77.0.2 node2\n")
        self.restart(lambda text: text.replace("10.77.0.1", "node1"))
        self.says("web", "name node1 in corosync.conf resolves to a loopback address")

    def steps(self):
        return [("two nodes run a service", self.start),
                ("a service that is restarted again and again is not called well", self.restart_loop),
                ("an idle DC promotes nothing", self.idle_dc),
                ("an agent that cannot be executed is named with the cause", self.unexecutable_agents),
                ("a fencing that fails is named, and no confirmation is offered while one is pending",
                 self.fencing_fails),
                ("one of two nodes waits for all", self.wait_for_all),
                ("too few votes", self.too_few_votes),
                ("a peer with another key", self.other_key),
                ("a name that resolves to loopback", self.loopback)]


if __name__ == "__main__":
    labtest.main(lambda args: Answers(L.new_lab("t-answers", ["ours"] * 2, args.build)))
