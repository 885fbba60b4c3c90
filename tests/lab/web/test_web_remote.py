#!/usr/bin/env python3
# check: rest long-lab, 120 s
"""A remote node, a guest node and a bundle on the page, in a real browser (TAP)."""
import os

from lib import cibs
from lib.hosts import browser as B
from lib.hosts import cluster, labtest, web
from lib.hosts import lab as L
from lib.hosts.web_charts import same
from lib.tap import expect

# The guest's machine is a host that runs all the time, and a Dummy stands for it
RESOURCES = (
    cibs.primitive("far", cibs.REMOTE, {"server": L.NET[0] + ".3"}) +
    cibs.primitive("vm", meta={"remote-node": "guest", "remote-addr": L.NET[0] + ".4"}) +
    cibs.primitive("mail") + cibs.primitive("print") +
    cibs.bundle("shop", '<podman image="lab:latest" replicas="2" promoted-max="1"/>'
                '<network ip-range-start="%s.120" host-interface="eth0" host-netmask="24"/>' % L.NET[0] +
                cibs.primitive("db", cibs.STATEFUL)))
CONSTRAINTS = (cibs.location("mail", "far", 100) + cibs.location("print", "guest", 100) +
               cibs.ban("shop", "far") + cibs.ban("shop", "guest") + cibs.ban("vm", "far"))


class Remote(web.Page):
    def __init__(self, args):
        self.lab, self.pictures = L.new_lab("t-webremote", ["ours"] * 4, args.build), args.pictures
        self.c = cluster.Cluster(self.lab)
        self.one, self.two, self.far, self.guest = self.c.hosts

    def start(self):
        key = os.urandom(256)
        L.configure_corosync([self.one, self.two], extra_quorum="    two_node: 1\n")
        for host in self.c.hosts:
            host.write("/etc/pacemaker/authkey", key, 0o640)
            host.write("/usr/local/bin/podman", L.agent("podman"), 0o755)
        self.c.boot()
        for host in self.c.hosts:
            host.run("chgrp", "haclient", "/etc/pacemaker/authkey")
        for host in self.far, self.guest:
            host.run("systemctl", "start", "pacemaker_remote")
        self.c.hosts = [self.one, self.two]
        self.c.form()
        self.one.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                     cibs.configuration(RESOURCES, CONSTRAINTS, {"stonith-enabled": "false"}))
        self.one.sh("useradd -G haclient ada; echo ada:secret | chpasswd; systemctl start quorate-web")
        self.browser = B.Browser(self.lab)
        self.browser.look(1300, 850)
        self.open_page(self.one)
        self.wait_in(".status", "6 nodes of 6 online", 120)
        self.c.wait_rest()
        self.wait_in(".status", "All 6 services run")

    def columns(self):
        self.picture("remote")
        same([self.cell("mail", "far"), self.cell("print", "guest")], ["Started"] * 2)
        same(self.texts("thead .name"), ["far", "guest", "node1", "node2", "shop-0", "shop-1"])
        same(self.texts("thead span.dc"), ["remote", "guest", "guest", "guest"])
        same(self.texts("footer a"), ["node2"])

    def guest_leads_to_machine(self):
        self.browser.click("thead .name", "guest")
        self.wait_in("#detail .chips", "print")
        self.browser.click("#detail p a", "vm")
        self.wait_in("#detail .reason", "vm is running on")

    def bundle(self):
        b = self.browser
        self.go("#now")
        b.click("tr[data-id=shop] button.fold")
        b.click("tbody .name", "db")
        self.wait_in("#detail .reason", "shop is")
        self.picture("bundle")
        same(sorted(self.cell("db", "shop-%d" % n) for n in (0, 1)), ["Promoted", "Unpromoted"])
        same(self.texts("tr[data-id=db] .name") + self.texts("tbody .badge"), ["db"])
        b.look(360, 800)
        self.go("#now")
        self.picture("bundle-phone")
        same(b.script("document.documentElement.scrollWidth"), 360)
        b.look(1300, 850)

    def what_if(self):
        self.go("#what-if")
        self.wait_in(".rehearsal thead", "far")
        self.picture("remote-what-if")
        told = self.browser.script("[...document.querySelectorAll('td.moves')].map(e => e.title)")
        expect(any(text.startswith("mail moves to ") for text in told), told)

    def standby(self):
        b = self.browser
        self.go("#now/node/far")
        b.click("#detail button", "Standby: move its services away")
        self.wait_in("dialog .preview", "mail far -> ")
        b.click("dialog button.primary")
        self.wait_in("thead", "standby")
        L.wait_until(lambda: self.cell("mail", "far") == "", 60, b.said)
        b.wait("!document.querySelector('dialog')", "the action to end", 90)

    def replica_is_missing(self):
        self.go("#now")
        self.one.run("crm_standby", "-v", "on", "-N", "node2")
        self.wait_in(".status", "shop is degraded", 90)
        self.c.wait_rest()
        self.picture("bundle-degraded")
        self.wait_in("tr[data-id=shop] .badge", "degraded")

    def report(self):
        return self.c.mon()

    def steps(self):
        return [
            ("two nodes, a remote node, a guest node and a bundle", self.start),
            ("each node has a column that says its kind, and only cluster nodes a link", self.columns),
            ("a guest's details lead to its virtual machine", self.guest_leads_to_machine),
            ("the bundle's service has one row, with its roles", self.bundle),
            ("What if has the loss of the remote node", self.what_if),
            ("the remote node is put in standby", self.standby),
            ("a bundle without one of its replicas is degraded", self.replica_is_missing),
        ]


if __name__ == "__main__":
    labtest.main(Remote, web.parser())
