#!/usr/bin/env python3
# check: rest long-lab, 120 s
"""Two nodes of the guide, over IPv6 and with the real IPMI agent: a BMC gets another account, and then the
node with the service survives a split, although the other has the fixed delay (TAP)."""
from lib.hosts import cluster, guide, labtest, premises
from lib.hosts import lab as L
from lib.tap import expect

NET = "fd00:77::"
NAMES = {r"192\.168\.9\.": premises.BMC_NET}
SERVICE = f"""primitive vip ocf:heartbeat:IPaddr2 params ip={NET}100 cidr_netmask=64 op monitor interval=10s
location home vip 100: node2
"""
CONF = "/etc/corosync/corosync.conf"


class Pair:
    def __init__(self, args):
        self.c = cluster.Cluster(L.new_lab("t-two-nodes", ["ours+shells"] * 2, args.build))
        self.alpha, self.beta = self.c.hosts
        self.switch = self.c.lab.cleanup.enter_context(premises.controllers(self.c.lab))

    def follow(self, page, heading):
        output = guide.Recipe("guide/" + page, self.c.hosts, NAMES).follow(heading)
        self.c.wait_rest()
        return output

    def starts(self):
        expect(NET + "100/" in self.beta.out("ip", "-6", "address"), "beta does not have the address")
        return self.beta.read("/var/log/pacemaker/pacemaker.log").count("Result of start operation for vip")

    def set_up(self):
        L.configure_corosync(self.c.hosts, links=1, extra_quorum="    two_node: 1\n")
        self.c.boot()
        for h in self.c.hosts:
            L.ip(h.netns, [f"address add {NET}{h.number}/64 dev eth0 nodad"])
            h.write(CONF, h.read(CONF).replace(L.NET[0] + ".", NET))
        self.c.form()
        self.follow("two-nodes.md", "Power through IPMI")
        self.alpha.run("crm", "configure", "load", "update", "-", input=SERVICE)
        self.c.wait_rest()
        expect(NET in self.alpha.out("corosync-cfgtool", "-s"), "the ring does not use IPv6")
        expect(self.starts() == 1, "the address was not started once")

    def change_account(self):
        self.follow("nodes.md", "Change a BMC's password")
        old = self.alpha.sh(f"ipmitool -I lanplus -C 3 -H {premises.BMC_NET}2 -U admin -P secret mc info",
                            check=False)
        expect(old.returncode != 0, "the old account still works")
        self.alpha.run("stonith_admin", "--query", "power-node2")
        expect("Failed" not in self.c.mon() and self.starts() == 1, "something has failed or was restarted")

    def split(self):
        self.follow("two-nodes.md", "Let the node with the services survive")
        self.alpha.cut(0)
        L.wait_until(lambda: self.switch.requests, 90, "a fencing")
        L.wait_until(lambda: "OFFLINE: [ node1 ]" in self.c.mon(self.beta), 60, "alpha to count as fenced")
        expect({request[2] for request in self.switch.requests} == {"node1"}, str(self.switch.requests))
        expect(self.starts() == 1, "the address was restarted")

    def steps(self):
        return [("two nodes run an address over IPv6", self.set_up),
                ("beta's BMC gets another account", self.change_account),
                ("beta has the address, and survives a split", self.split)]

    def report(self):
        return self.c.report()


if __name__ == "__main__":
    labtest.main(Pair)
