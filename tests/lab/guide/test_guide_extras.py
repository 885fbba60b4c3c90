#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""The guide's pages on alerts, tickets and bundles, typed on one cluster with real podman. Every command
succeeds, and the cluster then does what the page says (TAP)."""
import re

from lib.hosts import guide, labtest, services
from lib.hosts import lab as L
from lib.hosts.fenced import PORT_A, Fenced, configuration, device
from lib.tap import expect

MAKE_IMAGE = """set -e
mkdir -p /root/image/bin && cp /bin/busybox /root/image/bin
for name in sh true; do ln -s busybox /root/image/bin/$name; done
tar -C /root/image -c . |
    podman import --change 'CMD ["/bin/busybox", "httpd", "-fp8080", "-h/www"]' - localhost/site:1
podman save --output /root/site.tar localhost/site:1
podman rmi localhost/site:1
"""
ADDRESS = L.NET[0] + ".110"


class Pages:
    def __init__(self, build):
        self.f = Fenced(["ours+podman"] * 3, build, name="t-extras")
        self.c, self.one = self.f.c, self.f.c.hosts[0]

    def start(self):
        for h in self.c.hosts:
            services.disable_at_boot(h)
            services.configure_podman(h)
        self.c.boot()
        for h in self.c.hosts:
            h.sh(MAKE_IMAGE)
        self.c.form()
        self.one.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                     configuration(device("switch", ipport=PORT_A, pcmk_host_list="node1 node2 node3")))

    def follow(self, page, heading, before=None):
        output = guide.Recipe(page, self.c.hosts).follow(heading, before)
        self.c.wait_rest()
        return output

    def places(self, pattern):
        return re.findall(pattern + r"\t.*Started (\w+)", self.c.mon())

    def wait_for(self, text, command):
        L.wait_until(lambda: text in self.one.sh(command, check=False).stdout, 60, text)

    def log_to_file(self):
        said = self.follow("guide/alerts.md", "Log events to a file",
                           {"cat ": lambda: self.wait_for("'start'", "cat /var/log/pacemaker/events.log")})
        guide.expect_shown("guide/alerts.md", 1, said)

    def own_agent(self):
        said = self.follow("guide/alerts.md", "Write your own agent",
                           {"journalctl": lambda: self.wait_for("canary", "journalctl -t pager")})
        guide.expect_shown("guide/alerts.md", 2, said)
        paged = self.one.out("journalctl", "-t", "pager")
        expect(paged.count("canary") == 1, paged)
        expect("canary" not in self.one.out("cibadmin", "-Q", "-o", "resources"), "the resource is left")

    def ticket(self):
        def section(heading, running):
            said = self.follow("guide/tickets.md", heading)
            expect(len(self.places("orders")) == running, heading + ":\n" + self.c.mon())
            return said

        section("Tie a service to a ticket", 0)
        expect(re.search(r"shop\s+granted", section("Grant it", 1)), "the ticket is not shown as granted")
        expect(re.search(r"orders\t.*Stopped", section("Move it to the other site", 0)), "it has not stopped")
        section("Grant it", 1)

    def bundle(self):
        self.follow("guide/bundles.md", "Prepare the nodes")
        guide.expect_shown("guide/bundles.md", 0, self.follow("guide/bundles.md", "Create the bundle"))
        expect("hello" in self.follow("guide/bundles.md", "Use it in constraints"), "the page is not served")

    def node_lost(self):
        lost, = self.places("site-ip")
        witness = self.f.others(self.f.by_name(lost))[0]
        self.f.by_name(lost).power_off()
        L.wait_until(lambda: self.f.a.count("reboot", lost), 60, "the fencing")
        L.wait_until(lambda: "hello" in witness.run("curl", "-m", "2", f"http://{ADDRESS}:8080/",
                                                    check=False).stdout, 120, "the page")
        self.c.wait_complete()
        self.c.wait_rest()
        expect(len(set(self.places(r"site-podman-\d"))) == 2 and self.places("orders"), self.c.mon())
        for h in self.f.others(self.f.by_name(lost)):
            events = h.read("/var/log/pacemaker/events.log")
            expect(f"Node '{lost}' is now 'lost'" in events and f"reboot of {lost}" in events, events)

    def steps(self):
        return [("three nodes with fencing and podman", self.start),
                ("alerts: events are logged to a file", self.log_to_file),
                ("alerts: the page's agent reports a failure, and nothing else", self.own_agent),
                ("tickets: the service runs only while its ticket is granted", self.ticket),
                ("bundles: two replicas serve the page", self.bundle),
                ("after a power failure the replicas and the ticket remain, and both other nodes report it",
                 self.node_lost)]

    def report(self):
        return self.c.mon()


if __name__ == "__main__":
    labtest.main(lambda args: Pages(args.build))
