"""Hosts with power switches, and one writer on storage that they all share (agents/Ledger).

The writer notices a second one by itself. At the end its file must hold every number once."""
import os
import time

from lib import cibs
from lib.hosts import cluster
from lib.hosts import lab as L
from lib.hosts.power import PowerSwitch
from lib.tap import expect

PORT_A, PORT_B = 7001, 7002
OCF_FOLDER = "/usr/lib/ocf/resource.d/lab/"

LEDGER = cibs.primitive("ledger", "ocf:lab:Ledger", meta={"resource-stickiness": 1000, "priority": 10},
                        ops=cibs.op("ledger", "start", timeout="20s") +
                        cibs.op("ledger", "monitor", "5s", timeout="20s"))


def device(name, agent="fence_lab", provides=None, **parameters):
    return cibs.primitive(name, "stonith:" + agent, parameters, {"provides": provides})


def configuration(resources, constraints="", more="", **options):
    """options: of the cluster, with _ for -"""
    return cibs.configuration(resources, constraints, cibs.hyphenated(options), more=more)


class Fenced:
    """Hosts with power switches and the ledger."""

    def __init__(self, stacks, build, name, after_boot=cluster.Cluster.start_stack, members=None,
                 switch=PowerSwitch, roots=None, **corosync):
        """after_boot: starts the stack on hosts whose power is back; members: so many first hosts have
        corosync; switch: the class of the first switch; roots: as for Lab.create()."""
        self.lab = L.new_lab(name, stacks, build, roots=roots)
        self.shared = self.lab.share_disk()
        self.c = cluster.Cluster(self.lab)
        L.configure_corosync(self.c.hosts[:members], extra_totem="    token: 1000\n    token_coefficient: "
                             "0\n", **corosync)
        for h in self.c.hosts:
            for agent, folder in (("fence_lab", "/usr/sbin/"), ("Ledger", OCF_FOLDER),
                                  ("VirtualHost", OCF_FOLDER)):
                h.write(folder + agent, L.agent(agent), 0o755)
            h.link("/usr/sbin/fence_lab_key", "fence_lab")
        self.a = switch(self.lab, PORT_A, after_boot)
        self.b = PowerSwitch(self.lab, PORT_B, after_boot)

    def down(self):
        self.lab.down()

    def start_members(self):
        self.c.start_stack(self.c.hosts)

    def start(self, resources, **more):
        self.c.boot()
        self.start_members()
        self.c.wait_complete()
        one = self.c.hosts[0]
        one.write("/root/fencing.xml", configuration(resources, **more))
        one.run("cibadmin", "-M", "-c", "-o", "configuration", "-x", "/root/fencing.xml")
        self.wait_writer([h.name for h in self.c.hosts])
        self.c.wait_rest()
        devices = [line for line in self.c.mon().splitlines() if "(stonith:" in line]
        expect(devices and all(line.split()[3:4] == ["Started"] for line in devices),
               "the devices must run:\n" + self.c.mon())

    # ---- the ledger ----

    def text(self, name):
        try:
            with open(os.path.join(self.shared, name)) as f:
                return f.read()
        except OSError:
            return ""

    def text_list(self, folder):
        try:
            return os.listdir(os.path.join(self.shared, folder))
        except OSError:
            return []

    def newest(self):
        """Owner of the newest record and its age in seconds."""
        records = [line.split() for line in self.text("ledger").splitlines()]
        if not records or len(records[-1]) != 4:
            return None, 0
        return records[-1][1], time.monotonic() - int(records[-1][3]) / 1000

    def writer(self):
        owner, age = self.newest()
        return owner if age < 1 else None

    def wait_writer(self, names, timeout=60):
        return L.wait_until(lambda: self.writer() in names, timeout,
                            lambda: "the ledger to be written by %s; crm_mon says:\n%s" %
                            (" or ".join(names), self.c.mon()))

    def active(self):
        """The host that writes the ledger."""
        found = []

        def somebody():
            found[:] = [h for h in self.c.hosts if h.name == self.writer()]
            return found
        L.wait_until(somebody, 60, lambda: "somebody to write the ledger; crm_mon says:\n%s" % self.c.mon())
        return found[0]

    def by_name(self, name):
        return self.c.by_name(name)

    def others(self, host):
        return [h for h in self.c.hosts if h is not host]

    def settle(self, names=None):
        members = [h for h in self.c.hosts if h.name in (names or h.name)]
        L.wait_until(lambda: all(h.running() for h in members), 40, "all hosts to be on")
        self.c.wait_complete(names, 60)
        self.wait_writer(names or [h.name for h in self.c.hosts])
        self.c.wait_rest()
        self.one_writer()

    def one_writer(self):
        seen = self.text("violations")
        expect(not seen, "two writers at the same time:\n" + seen)

    def intact(self):
        """Every number once and in order, and every change of the writer announced."""
        number, owner = 0, None
        for line in self.text("ledger").splitlines():
            record = line.split()
            expect(len(record) == 4, "damaged record %r" % line)
            if record[0] == "begin":
                owner = record[1:3]
                continue
            expect(record[1:3] == owner, "record %r, but the last to begin was %s" % (line, owner))
            expect(int(record[0]) == number + 1, "record %r comes after number %d" % (line, number))
            number += 1
        expect(number > 20, "only %d records" % number)
        self.one_writer()

    # ---- fencing ----

    def history(self, host, target):
        return host.run("stonith_admin", "--verbose", "--history", target, check=False).stdout

    def report(self):
        hosts = self.c.up_hosts()
        text = "requests to the switches: %s %s\n%s\n" % (self.a.requests, self.b.requests,
                                                          self.text("violations"))
        text += "".join("%s:\n%s\n%s\n" % (h.name, self.c.mon(h), self.history(h, "*")) for h in hosts)
        for h in hosts:
            text += "%s log:\n%s\n" % (h.name, h.sh("tail -n 40 /var/log/pacemaker/pacemaker.log",
                                                    check=False).stdout)
        return text
