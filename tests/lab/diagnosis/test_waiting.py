#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""crm_resource --why names what the cluster waits for: a running action, a unit that hangs, or a node on
which Pacemaker was stopped (TAP)."""
from lib import cibs, tap
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.fenced import LEDGER, PORT_A, Fenced, device
from lib.tap import expect

# Dummy, whose action lasts while the file /run/hold-RESOURCE-ACTION exists
AGENT = """#!/bin/sh
while [ -e "/run/hold-$OCF_RESOURCE_INSTANCE-$1" ]; do sleep 0.5; done
exec /usr/lib/ocf/resource.d/pacemaker/Dummy "$@"
"""
UNIT = """[Service]
ExecStart=/bin/sleep infinity
ExecStopPost=/bin/sh -c 'while [ -e /run/hold-shop ]; do sleep 0.5; done'
TimeoutStopSec=1h
"""
MIGRATES = "vm is in a live migration from %s (timeout 10m), and the cluster waits for that"


def slow(name):
    return cibs.primitive(name, "ocf:lab:Slow", meta={"allow-migrate": "true"},
                          ops=cibs.op(name, "start", timeout="5min") +
                          cibs.op(name, "migrate_to", timeout="10min"))


class Waiting(Fenced):
    def __init__(self, args):
        super().__init__(["ours"] * 3, args.build, "t-waiting")

    def set_up(self):
        self.start(device("switch", ipport=PORT_A) + LEDGER, stonith_enabled="true")
        for h in self.c.hosts:
            h.write("/usr/lib/ocf/resource.d/lab/Slow", AGENT, 0o755)
        name = self.c.hosts[0].out("crmadmin", "-D", "-q").split()[-1]
        self.leader, self.source, self.third = sorted(self.c.hosts, key=lambda h: h.name != name)

    def add(self, resources, places, constraints=""):
        constraints += "".join(cibs.location(rsc, host.name, 100) for rsc, host in places.items())
        self.leader.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                        cibs.configuration(resources, constraints))

    def shows(self, command, words):
        answers = []

        def has_words():
            answers.append(self.source.sh(command, check=False).stdout)
            return words in answers[-1]

        L.wait_until(has_words, 90, lambda: "%s; the answer is:\n%s" % (words, answers[-1]), interval=1)
        return answers[-1]

    def says(self, options, words):
        tap.note(self.shows("crm_resource --why " + options, words))

    def runs(self, rsc):
        self.source.run("crm_resource", "--wait")
        self.shows("crm_resource --why --output-as=xml -r " + rsc, 'state="running"')

    def ordering(self):
        self.source.run("touch", "/run/hold-vm-start")
        self.add(slow("vm") + slow("web") + slow("mail"),
                 {"vm": self.source, "web": self.third, "mail": self.leader},
                 cibs.order("vm", "web", kind="Optional"))
        self.says("-r web", "vm is being started on %s (timeout 5m)" % self.source.name)
        self.source.run("rm", "/run/hold-vm-start")
        self.runs("web")

    def unit(self):
        self.third.write("/etc/systemd/system/shop.service", UNIT)
        self.add(cibs.primitive("shop", "systemd:shop", ops=cibs.op("shop", "monitor", "1s", timeout="30s")),
                 {"shop": self.third})
        self.runs("shop")
        self.third.sh("touch /run/hold-shop; systemctl kill --kill-who=main -s KILL shop")
        self.says("-r shop", "shop is down: it was found deactivating on " + self.third.name)
        self.third.run("rm", "/run/hold-shop")
        self.runs("shop")

    def migration(self):
        self.source.run("touch", "/run/hold-vm-migrate_to")
        self.source.run("crm_resource", "--move", "-r", "vm", "-N", self.leader.name)
        self.shows("crm_mon -1", "Migrating")
        self.leader.run("crm_resource", "--fail", "-r", "mail", "-N", self.leader.name)
        self.says("-r mail", MIGRATES % self.source.name)
        self.third.power_off()
        self.says("-r web", MIGRATES % self.source.name + ". web can start on")
        expect(self.a.count("reboot", self.third.name) == 0, "the fencing has not waited")
        self.source.run("rm", "/run/hold-vm-migrate_to")
        self.runs("web")

    def shutdown(self):
        self.leader.run("systemctl", "stop", "pacemaker")
        self.says("-N " + self.leader.name, "it is up, but Pacemaker was shut down there")

    def steps(self):
        return [("three nodes form a cluster", self.set_up),
                ("a start waits for the one that is ordered before it", self.ordering),
                ("a unit hangs in deactivating, and is then recovered", self.unit),
                ("a recovery and a fencing wait for a migration", self.migration),
                ("Pacemaker is stopped on the DC", self.shutdown)]


if __name__ == "__main__":
    labtest.main(Waiting)
