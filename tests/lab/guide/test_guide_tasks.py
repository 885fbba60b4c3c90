#!/usr/bin/env python3
# check: rest long-lab, 400 s
"""The guide's tasks on a running cluster, typed as their pages and the table for pcs have them: links, the
key, a report, the whole cluster and the last node. No service may hop, no node be fenced, and no change be
lost (TAP)."""
import contextlib
import re

from lib.hosts import cluster, guide, labtest, premises
from lib.hosts import lab as L
from lib.tap import expect

NAMES = {r"192\.168\.9\.": premises.BMC_NET, r"\b10\.0\.0\.": L.NET[1] + "."}
PASSWORD = "Tr0ub4dor-3"
# The service prefers beta and has no stickiness, so it hops if it gets the chance.
SERVICE = """primitive power stonith:fence_lab params ipport=%d pcmk_host_list="node1 node2 node3"
primitive job ocf:pacemaker:Dummy params passwd=%s op monitor interval=60s
location first job 100: node2
property dc-deadtime=5s
""" % (premises.SWITCH_PORT, PASSWORD)
CONF, KEY = "/etc/corosync/corosync.conf", "/etc/corosync/authkey"


def start_enabled_units(hosts):
    """A lab host boots into a target of its own."""
    for h in hosts:
        h.sh("for unit in corosync pacemaker; do "
             "if systemctl is-enabled $unit; then systemctl start $unit; fi; done")


class Tasks:
    def __init__(self, args):
        self.lab = L.new_lab("t-tasks", ["ours+shells"] * 3, args.build)
        self.c = cluster.Cluster(self.lab)
        self.alpha, self.beta, self.gamma = self.hosts = self.c.hosts
        self.switch = self.lab.cleanup.enter_context(premises.controllers(self.lab))
        self.switch.after_boot = start_enabled_units

    def boot(self):
        premises.allow_ssh(self.lab)
        L.configure_corosync(self.hosts, cluster_name="web", links=1)
        self.c.boot()
        for h in self.hosts:
            h.write("/usr/sbin/fence_lab", L.agent("fence_lab"), 0o755)
            h.run("systemctl", "enable", "corosync", "pacemaker")
        self.c.form()
        self.alpha.run("crm", "configure", "load", "update", "-", input=SERVICE)
        self.wait_service(self.beta)

    def follow(self, page, heading, before=None, names=None):
        recipe = guide.Recipe("guide/" + page, self.hosts, {**NAMES, **(names or {})})
        return recipe.follow(heading, before)

    # ---- what happens to the cluster ----

    def wait_service(self, *hosts):
        def runs(host):
            return host.sh("test -e /run/Dummy-job.state", check=False).returncode == 0

        L.wait_until(lambda: list(filter(runs, self.c.up_hosts())) == list(hosts), 30,
                     "the service on %s" % [h.name for h in hosts])

    def starts(self):
        return [h.read("/var/log/pacemaker/pacemaker.log").count("Result of start operation for job")
                for h in self.hosts]

    @contextlib.contextmanager
    def only(self, starts=(), switched=()):
        """The service starts once on each of these hosts, and the power switch gets only these requests."""
        wanted = [count + (h in starts) for h, count in zip(self.hosts, self.starts())]
        self.switch.requests.clear()
        yield
        self.c.wait_rest()
        asked = [request[1:] for request in self.switch.requests]
        expect(asked == list(switched), "the power switch was asked for %s" % asked)
        expect(self.starts() == wanted, "starts on each node: %s, not %s" % (self.starts(), wanted))

    def wait_links(self, *numbers):
        def connected(host):
            shown = host.out("corosync-cfgtool", "-s")
            return (re.findall(r"LINK ID (\d)", shown) == list(map(str, numbers)) and
                    len(re.findall(r"\bconnected", shown)) == 2 * len(numbers))

        L.wait_until(lambda: all(map(connected, self.hosts)), 15,
                     lambda: "the links %s:\n%s" % (numbers, self.alpha.out("corosync-cfgtool", "-s")))

    def wait_votes(self, votes):
        L.wait_until(lambda: re.search(r"Total votes: +%d\n" % votes,
                                       self.alpha.run("corosync-quorumtool", check=False).stdout),
                     30, "%d votes" % votes)

    def wait_running_hosts(self):
        self.c.wait_complete([h.name for h in self.c.up_hosts()], 30)

    def change(self, value):
        self.alpha.run("crm_attribute", "-n", "note", "-v", value)

    def expect_change(self, value):
        for h in self.hosts:
            L.wait_until(lambda h=h: 'value="%s"' % value in h.read("/var/lib/pacemaker/cib/cib.xml"), 10,
                         "the change %s on the disk of %s" % (value, h.name))

    # ---- the tasks ----

    def links(self):
        for h in self.hosts:
            h.run("ip", "address", "add", "10.77.5.%d/24" % h.number, "dev", "eth0")
        with self.only():
            self.follow("links.md", "Add a link")
            self.wait_links(0, 1)
            for network in "10.77.5.", L.NET[0] + ".":
                self.follow("links.md", "Remove a link", names={"ring1": "ring0"})
                self.change("without-" + network)
                self.expect_change("without-" + network)
                self.follow("links.md", "Add a link", names={"ring1": "ring0", r"\b10\.0\.0\.": network})
                self.wait_links(0, 1)
                expect(network + "3" in self.gamma.out("corosync-cfgtool", "-s"), "the old address is in use")
            self.follow("links.md", "Remove a link")
            self.wait_links(0)

    def key(self):
        old = self.gamma.read(KEY)
        with self.only():
            self.follow("links.md", "Change the key")
            expect(self.gamma.read(KEY) != old, "the key is the old one")
            # A node that starts knows only the new key
            self.gamma.run("systemctl", "restart", "corosync", "pacemaker")
            self.wait_running_hosts()

    def short_token(self):
        conf = self.alpha.read(CONF)
        self.alpha.write(CONF, re.sub(r"(?m)^ *(token|token_coefficient|consensus):.*\n", "", conf))
        with self.only():
            self.follow("outage.md", "Back within four seconds")
            for h in self.hosts:
                times = h.out("corosync-cmapctl", "runtime.config.totem.")
                expect("token (u32) = 1000\n" in times and "consensus (u32) = 1200\n" in times, times)
                h.write(CONF, conf)
            self.alpha.run("corosync-cfgtool", "-R")

    def collect(self):
        said = self.follow("report.md", "A report for others", names={"PASSWORD": PASSWORD})
        expect("not found" in said, said)
        self.search_finds_a_password()
        for h in self.hosts:
            self.alpha.run("grep", "-rF", 'name="passwd" value="****"', "/root/outage/" + h.name)
        found = self.alpha.sh("find /root/outage -name '*.bz2' -type f -exec bunzip2 -f {} +; "
                              "grep -rl %s /root/outage" % PASSWORD, check=False).stdout
        expect(not found, "the password is in " + found)

    def search_finds_a_password(self):
        password = "-le$ft [o.ver"
        self.alpha.write("/root/outage/leak", "passwd=%s\n" % password)
        self.alpha.run("bzip2", "--keep", "/root/outage/leak")
        recipe = guide.Recipe("guide/report.md", self.hosts, {"PASSWORD": password})
        said = recipe.type(recipe.commands[-1])
        expect(sorted(said.split()) == ["/root/outage/leak", "/root/outage/leak.bz2"], said)

    def boot_with_a_late_node(self):
        for h in self.alpha, self.gamma:
            h.boot()
            start_enabled_units([h])
            expect(not h.pids("pacemakerd"), "Pacemaker has started at boot, and would fence the late node")
        self.wait_votes(2)
        self.beta.boot()

    def start_pacemaker_on_two(self):
        for h in self.alpha, self.gamma:
            h.run("systemctl", "start", "pacemaker")
        self.c.wait_complete(["node1", "node3"], 30)
        self.c.wait_rest()
        shown = self.c.mon()
        expect("node2: pending" in shown and "MIXED-VERSION" not in shown, shown)

    def whole_cluster(self):
        self.change("before-the-stop")
        with self.only(starts=[self.beta]):
            self.follow("whole-cluster.md", "Stop")
            self.wait_service()
            for h in self.hosts:
                h.power_off()
            self.boot_with_a_late_node()
            self.follow("whole-cluster.md", "Start", {"corosync-quorumtool": lambda: self.wait_votes(3),
                                                      "systemctl enable": self.start_pacemaker_on_two,
                                                      "crm_mon": self.wait_running_hosts})
        self.expect_change("before-the-stop")

    def wait_no_quorum(self):
        L.wait_until(lambda: "partition WITHOUT quorum" in self.c.mon(self.alpha), 30, "the loss of quorum")

    def lose_two(self):
        """They keep running. Both are cut off at once, so that no two nodes have quorum."""
        L.ip(self.lab.hub, ["link set %s down" % h.leg(0) for h in (self.beta, self.gamma)])
        self.wait_no_quorum()
        self.wait_service()

    def go_on_alone(self):
        self.follow("last-node.md", "Go on alone")
        self.wait_service(self.alpha)

    def last_node(self):
        with self.only(starts=[self.alpha], switched=[("off", "node2"), ("off", "node3")]):
            self.lose_two()
            self.follow("last-node.md", "Make sure that the others are off")
            self.go_on_alone()
        self.change("alone")

    def reload_alone(self):
        self.alpha.run("corosync-cfgtool", "-R")
        self.wait_no_quorum()
        self.wait_service()
        self.go_on_alone()

    def restart_alone(self):
        conf = self.alpha.read(CONF)
        self.alpha.write(CONF, conf.replace("quorum {\n", "quorum {\n    wait_for_all: 1\n"))
        with self.only(starts=[self.alpha]):
            self.alpha.run("systemctl", "restart", "corosync", "pacemaker")
            self.alpha.write(CONF, conf)
            self.wait_no_quorum()
            self.go_on_alone()

    def go_back(self, loss=False):
        with self.only(starts=[self.beta], switched=[("on", "node2"), ("on", "node3")]):
            said = self.follow("last-node.md", "Go back", {"crm_mon": self.wait_running_hosts})
        expect(re.search(r"(?s)Expected votes: +3\n.*Quorum: +2\b", said), said)
        self.expect_change("alone")
        expect(("cib.replaced." in said) == loss, "the page's commands are wrong about a loss:\n" + said)

    def outdated_node(self):
        """Both sides make changes with quorum. Alpha makes more, and so has the higher version."""
        self.alpha.run("systemctl", "stop", "pacemaker", "corosync")
        self.c.wait_complete(["node2", "node3"], 30)
        self.beta.run("crm_attribute", "-n", "missed-by-alpha", "-v", "yes")
        self.beta.power_off()
        self.gamma.power_off()
        self.c.start_stack([self.alpha])
        self.wait_no_quorum()
        self.go_on_alone()
        for value in "one", "two", "alone":
            self.change(value)
        self.go_back(loss=True)
        self.beta.sh("grep missed-by-alpha /var/lib/pacemaker/cib/cib.replaced.*.xml")

    def with_pcs(self):
        def switch_two_off():
            self.wait_service(self.beta)
            self.c.wait_rest()
            self.lose_two()
            self.beta.power_off()
            self.gamma.power_off()

        for h in self.hosts:
            h.sh("echo hacluster:secret | chpasswd && systemctl start pcsd")
        self.alpha.sh("pcs host auth node1 node2 node3 -u hacluster -p secret")
        old = self.gamma.read(KEY)
        with self.only(starts=[self.beta, self.alpha]):
            self.follow("pcs.md", "Tasks on a running cluster", {
                "pcs cluster link delete": lambda: self.wait_links(0, 1),
                "pcs cluster authkey": lambda: self.wait_links(0),
                "pcs stonith confirm beta": switch_two_off})
            self.wait_service(self.alpha)
        expect(self.gamma.read(KEY) != old, "the key is the old one")

    def steps(self):
        return [("three nodes run a service", self.boot),
                ("links are added, changed and removed while it runs", self.links),
                ("the key is changed while it runs", self.key),
                ("the token's timeout is shortened while it runs", self.short_token),
                ("a report has all nodes, and no password", self.collect),
                ("the whole cluster stops and starts, with a late node", self.whole_cluster),
                ("the last node runs the service", self.last_node),
                ("the last node loses its quorum at a reload", self.reload_alone),
                ("the last node goes on after a restart, also with wait_for_all", self.restart_alone),
                ("the last node's change is kept when the others return", self.go_back),
                ("a change that an outdated node overrules is saved in a file", self.outdated_node),
                ("the same tasks with pcs", self.with_pcs)]

    def report(self):
        return self.c.report()


if __name__ == "__main__":
    labtest.main(Tasks)
