#!/usr/bin/env python3
# check: machines machines, 300 s
"""ldirectord and the kernel's IPVS pass requests for a cluster address to a web server on a third machine,
before and after the director loses its power (TAP)."""
import time

from lib import tap
from lib.hosts import cluster

import pair
from pair import succeeds, wait

DIRECTOR = """checkinterval=5
virtual=%s:80
        real=%s.3:80 gate
        scheduler=rr
        protocol=tcp
        checktype=connect
""" % (cluster.VIP, pair.L.NET[0])
# With direct routing the server has the address too, and must not announce it
SERVER = """sysctl -q net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
ip address add %s/32 dev lo
mkdir /srv/www && echo 'served by node3<' >/srv/www/index.html && busybox httpd -h /srv/www
""" % cluster.VIP
SERVICE = """op_defaults timeout=120s
primitive director ocf:heartbeat:ldirectord params configfile=/etc/ldirectord.cf op monitor interval=60s
primitive address ocf:heartbeat:IPaddr2 params ip=%s cidr_netmask=24 op monitor interval=60s
group balancer director address meta resource-stickiness=100
location on-two balancer 50: node2
""" % cluster.VIP


class Ipvs(pair.Pair):
    def directs(self, host):
        wait(lambda: succeeds(host, "ipvsadm -Ln | grep -q Route") and
             cluster.Cluster(self.lab).page() == "node3"
             and succeeds(host, "ipvsadm -Lnc | grep -q " + cluster.VIP), host.name + " to pass requests on")

    def set_up(self):
        self.start()
        self.third.sh(SERVER)
        for h in self.nodes:
            h.write("/etc/ldirectord.cf", DIRECTOR)
        self.fence_through_ipmi()
        self.load(SERVICE)
        self.directs(self.two)

    def power_cut(self):
        began = time.time()
        self.two.power_off()
        self.directs(self.one)
        tap.note("node1 took over after %.0f s" % (time.time() - began))
        self.wait_back()
        self.two.sh("! ipvsadm -Ln | grep Route && ! ip address | grep " + cluster.VIP)

    def steps(self):
        return [("node2 passes requests on", self.set_up),
                ("it loses its power, and node1 takes over", self.power_cut)]


if __name__ == "__main__":
    pair.main(Ipvs, "t-ipvs", third=True)
