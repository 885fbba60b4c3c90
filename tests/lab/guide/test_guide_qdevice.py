#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""The guide's recipe for two nodes with a quorum device: each command in its order, with certificates, and an
arbiter that has upstream's packages alone. The cluster must then survive the loss of the arbiter, a network
split and the loss of a node, as the recipe says. At the end the arbiter is replaced, the new one dies, and a
third node takes its place (TAP)."""
import contextlib
import functools
import re

from lib.hosts import cluster, guide, labtest, premises
from lib.hosts import lab as L
from lib.hosts.power import PowerSwitch
from lib.tap import expect

SERVICE = """primitive power-node1 stonith:fence_ipmilan params ip=192.168.9.1 pcmk_host_list=node1
primitive power-node2 stonith:fence_ipmilan params ip=192.168.9.2 pcmk_host_list=node2
primitive vip ocf:heartbeat:IPaddr2 params ip=%s cidr_netmask=24 op monitor interval=10s
rsc_defaults resource-stickiness=200
""" % cluster.VIP
TWO_NODE = "    two_node: 1\n"
NODE = "    node {\n        name: node4\n        nodeid: 4\n        ring0_addr: %s\n    }\n"
CONF = "/etc/corosync/corosync.conf"
CRASH = "systemctl poweroff"
REMOVE = "Remove the quorum device"
UNNOTICED = ("Add the quorum device", "Test the loss of the arbiter", REMOVE)
# heading -> patterns for the output of the last commands below it
OUTPUT = {
    "Add the quorum device": [r"(?s)Total votes: +3\n.*Flags: +Quorate Qdevice *\n",
                              r"(?s)State:\s+Connected\n.*TLS active:\s+Yes \(client certificate sent\)"],
    "Test the loss of the arbiter": [r"(?s)Quorate: +Yes\n.*Total votes: +2\n", "", r"Total votes: +3\n"],
    "Test a network split": [r"reboot of node2 successful.*\n1 event found", "running on: node1"],
    "Test the loss of a node": [r"reboot of node1 successful.*\n1 event found", "running on: node2"],
    REMOVE: [r"(?s)Total votes: +2\n.*Flags: +2Node Quorate"],
}


def start_enabled_units(hosts):
    """A lab host boots into a target of its own."""
    for h in hosts:
        h.sh("for unit in corosync corosync-qdevice pacemaker; do "
             "if systemctl is-enabled $unit; then systemctl start --no-block $unit; fi; done")


class Pair:
    def __init__(self, lab):
        self.c = cluster.Cluster(lab)
        self.recipe = guide.Recipe("guide/quorum-device.md", lab.hosts()[:3], {r"\barbiter\b": "node3"})
        self.delta, self.arbiter = self.c.hosts.pop(), self.c.hosts.pop()
        self.alpha, self.beta = self.c.hosts
        guide.install_boards([*self.c.hosts, self.delta])
        self.switch = PowerSwitch(lab, guide.POWER_PORT, start_enabled_units)
        # what a user waits for after a command
        self.after = {
            "systemctl enable --now corosync-qdevice": lambda: self.wait_votes(3),
            "systemctl stop corosync-qnetd": lambda: self.wait_votes(2),
            "systemctl start corosync-qnetd": lambda: self.wait_votes(3),
            "crm_resource --move": lambda: self.expect_state([self.beta], []),
            "nft": lambda: self.failover(self.alpha, ["node2"]),
            CRASH: lambda: self.failover(self.beta, ["node2", "node1"]),
        }

    def boot(self):
        premises.allow_ssh(self.c.lab)
        L.configure_corosync(self.c.hosts, cluster_name="web", links=1, extra_quorum=TWO_NODE)
        self.c.boot()
        self.arbiter.boot()
        for h in self.c.hosts:
            h.run("systemctl", "enable", "corosync", "pacemaker")
        self.c.form()
        self.alpha.run("crm", "configure", "load", "update", "-", input=SERVICE)

    def wait_votes(self, votes):
        L.wait_until(lambda: all(re.search(r"Total votes: +%d\n" % votes, h.out("corosync-quorumtool"))
                                 for h in self.c.hosts), 60, "quorum with %d votes on both nodes" % votes, 1)
        self.c.wait_rest()

    def holders(self):
        return [h for h in self.c.up_hosts() if guide.has_address(h)]

    def expect_state(self, holders, fenced):
        self.c.wait_rest()
        expect(self.holders() == holders, "the address is on %s" % [h.name for h in self.holders()])
        expect([request[1:] for request in self.switch.requests] == [("reboot", name) for name in fenced],
               "the power switch was asked for %s" % self.switch.requests)

    def failover(self, survivor, fenced):
        L.wait_until(lambda: guide.has_address(survivor), 90, "the address on " + survivor.name, 0.5)
        expect(self.switch.count("reboot", fenced[-1]), "the address has moved without fencing")
        self.c.wait_complete()
        self.wait_votes(3)
        self.expect_state([survivor], fenced)

    def type(self, command):
        if command.text.startswith(CRASH):
            self.recipe.hosts_of(command)[0].power_off()
            output = ""
        elif command.text.startswith("$EDITOR"):
            output, path = "", command.text.split()[1]
            section = guide.in_the_lab("\n".join(command.lines) + "\n", self.recipe.names)
            for h in self.c.hosts:
                h.write(path, re.sub(r"(?s)(corosync_votequorum\n).*?(}\n\nlogging)",
                                     rf"\g<1>{section}\2", h.read(path)))
        else:
            output = self.recipe.type(command)
        for begin, wait in self.after.items():
            if command.text.startswith(begin):
                wait()
        return output

    def follow(self, heading):
        outputs = [self.type(command) for command in self.recipe.section(heading)]
        for pattern, output in zip(reversed(OUTPUT.get(heading, [])), reversed(outputs)):
            expect(re.search(pattern, output), "%s is not in:\n%s" % (pattern, output))

    def last_operations(self):
        """Without probes, which a new node gets."""
        return sorted(re.findall(r'<lrm_rsc_op id="vip_last_0"[^>]*? operation="st[^>]*? call-id="(\d+)"',
                                 self.alpha.out("cibadmin", "-Q", "-o", "status")))

    def follow_unnoticed(self, heading):
        with self.unnoticed():
            self.follow(heading)

    @contextlib.contextmanager
    def unnoticed(self):
        """The address stays where it is, and no node is fenced."""
        self.c.wait_rest()
        holders, before = self.holders(), self.last_operations()
        fenced = [request[2] for request in self.switch.requests]
        expect(len(holders) == 1 and before, "the address does not run on one node")
        yield
        self.expect_state(holders, fenced)
        expect(self.last_operations() == before, "the address was restarted")

    def replace_arbiter(self):
        """The new one has another certificate authority, as its package would create it."""
        self.arbiter.sh("systemctl stop corosync-qnetd && rm -r /etc/corosync/qnetd/nssdb && "
                        "corosync-qnetd-certutil -i -G && chgrp -R coroqnetd /etc/corosync/qnetd")
        self.follow("Install")
        self.follow_unnoticed("Add the quorum device")

    def remove_dead_arbiter(self):
        self.arbiter.power_off()
        self.wait_votes(2)
        self.follow_unnoticed(REMOVE)

    def add_node(self):
        """The steps of guide/nodes.md, in a cluster that lacks gamma."""
        self.delta.boot()
        with self.unnoticed():
            self.c.hosts.append(self.delta)
            recipe = guide.Recipe("guide/nodes.md", self.c.hosts, {r"\bdelta\b": "node4", r" node3\b": ""})
            for command in recipe.section("Add a node"):
                if command.text.startswith("$EDITOR"):
                    section = NODE % self.delta.addresses[0]
                    conf = self.alpha.read(CONF).replace(TWO_NODE, "")
                    self.alpha.write(CONF, conf.replace("nodelist {\n", "nodelist {\n" + section))
                else:
                    recipe.type(command)
            self.c.wait_complete([h.name for h in self.c.hosts])
            self.wait_votes(3)
        said = self.delta.out("corosync-quorumtool")
        expect(re.search(r"(?s)Quorum: +2 *\n.*Flags: +Quorate", said), said)

    def steps(self):
        headings = self.recipe.headings()
        expect(set(OUTPUT) <= set(headings), "the recipe has the sections %s" % headings)
        return [("two nodes with fencing, and an arbiter", self.boot)] + [
            (name, functools.partial(self.follow_unnoticed if name in UNNOTICED else self.follow, name))
            for name in headings
        ] + [("another arbiter takes over", self.replace_arbiter),
             ("the check finds nothing", lambda: guide.expect_no_findings(self.c.hosts)),
             ("the device of a dead arbiter is removed", self.remove_dead_arbiter),
             ("a third node joins", self.add_node)]

    def report(self):
        return "".join(self.c.mon(h) + h.run("corosync-quorumtool", check=False).stdout
                       for h in self.c.up_hosts())


if __name__ == "__main__":
    stacks = ["ours+shells", "ours+shells", "debian", "ours+shells"]
    labtest.main(lambda args: Pair(L.new_lab("t-qdevice", stacks, args.build)))
