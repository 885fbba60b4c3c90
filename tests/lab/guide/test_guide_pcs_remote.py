#!/usr/bin/env python3
# check: rest long-lab, 120 s
"""The guide's pcs commands remove a remote node that a constraint names, and it is not fenced (TAP)."""
from lib.hosts import cluster, guide, labtest, premises
from lib.hosts import lab as L
from lib.hosts.power import PowerSwitch
from lib.tap import expect

SET_UP = ("pcs host auth node1 node2 -u hacluster -p secret",
          "pcs cluster setup web node1 --start --wait=200 --force",
          "pcs stonith create power fence_lab pcmk_host_list=node2 --force",
          "pcs cluster node add-remote node2 --wait --force",
          "pcs resource create job ocf:pacemaker:Dummy",
          "pcs constraint location job prefers node2")


class Removal:
    def __init__(self, lab):
        self.c = cluster.Cluster(lab)
        self.c.hosts.pop()
        self.node = self.c.hosts[0]
        self.recipe = guide.Recipe("guide/pcs.md", self.c.hosts, {r"\bedge\b": "node2"})
        self.switch = PowerSwitch(lab, guide.POWER_PORT, lambda hosts: None)

    def wait_job(self, name):
        L.wait_until(lambda: name in self.node.out("crm_resource", "-W", "-r", "job"), 90, self.c.mon)
        self.node.run("crm_resource", "--wait")

    def set_up(self):
        for h in self.c.lab.hosts():
            h.write("/usr/sbin/fence_lab", L.agent("fence_lab"), 0o755)
            premises.at_boot(h, "pcsd")
            h.boot()
            h.sh("echo hacluster:secret | chpasswd")
        for command in SET_UP:
            guide.type_at(self.node, command)
        self.wait_job("node2")
        expect("power" in self.node.out("stonith_admin", "--list", "node2"), "no device could fence the node")

    def remove(self):
        for command in self.recipe.section("Remote nodes"):
            self.recipe.type(command)
        self.wait_job("node1")
        expect(not self.switch.requests, "the switch was asked for %s" % self.switch.requests)
        expect("node2" not in self.c.mon(), "the node is still shown")

    def steps(self):
        return [("a remote node runs a service", self.set_up),
                ("it is removed without a fencing", self.remove)]

    def report(self):
        return self.c.mon()


if __name__ == "__main__":
    labtest.main(lambda args: Removal(L.new_lab("t-pcsfar", ["ours+shells"] * 2, args.build)))
