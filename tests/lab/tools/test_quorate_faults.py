#!/usr/bin/env python3
# check: rest long-lab, 300 s
"""Two quorate commands at once, and a command that ends in the middle of a move, a restart or an apply: by a
signal, or because its node loses power. No constraint stays in effect, and no service stays down (TAP).

--beside: the stack of the third node. One of upstream's is the DC."""
import functools
import xml.etree.ElementTree as ET

from lib.hosts import labtest, planned
from lib.hosts import lab as L
from lib.hosts.planned import DONE, FAILED, REFUSED, Running
from lib.tap import expect

ROUNDS = 5
# The constraint of a dead command expires after this time and a margin
TIMEOUT = ("--timeout", "15s")


class Faults(planned.Planned):
    def __init__(self, third, build):
        super().__init__(["ours", "ours", third], build, "t-q-faults")

    # ---- two commands ----

    def at_once(self, first, second):
        """Both have read the CIB and shown their plans before either is confirmed."""
        commands = [planned.Asking(self.one, *first), planned.Asking(self.two, *second)]
        for command in commands:
            command.confirm()
        return [command.end() for command in commands]

    def only_one_passes(self):
        self.change("ban", "web", "node3")
        for _ in range(ROUNDS):
            ends = self.at_once(["ban", "web", "node1"], ["standby", "node2"])
            expect(sorted(status for status, _ in ends) == [DONE, REFUSED], ends)
            self.wait_services()
            self.change("undo", host=self.one if ends[0][0] == DONE else self.two)
        self.change("clear", "web")

    def both_pass(self):
        for verb in ("stop", "start"):
            commands = [Running(self.one, verb, "web", "--yes"), Running(self.two, verb, "app", "--yes")]
            ends = [command.end() for command in commands]
            expect([status for status, _ in ends] == [DONE, DONE], ends)
            expect(len(self.hosts_of("site") + self.hosts_of("app")) == 2 * (verb == "start"), self.c.mon())

    def change_during_apply(self):
        """An export has no temporary constraint, and the second write of an apply loses nobody's change."""
        before = self.one.out("quorate", "export")
        with self.during("stop", self.one, *self.words("apply", self.one)) as command:
            expect(self.locations() and self.two.out("quorate", "export") == before, self.configuration())
            self.two.run("crm_resource", "-r", "queue", "--meta", "-p", "priority", "-v", "7")
        status, result = command.end()
        expect(status == DONE and 'id="site"' not in self.configuration(), result)
        self.change("undo")
        expect('value="7"' in self.configuration() and self.hosts_of("site"), self.configuration())

    # ---- a command that does not come to its end ----

    def words(self, verb, host):
        if verb == "apply":
            return ["apply", self.edited(lambda configuration: planned.remove(configuration, "site"), host)]
        return ["move", "web", self.elsewhere("site")] if verb == "move" else ["restart", "web"]

    def interrupted(self, verb):
        with self.during("stop", self.one, *self.words(verb, self.one)) as command:
            command.signal("TERM")
            status, result = command.end()
        expect(status == FAILED and not self.locations(), f"{result} {self.locations()}")
        self.wait_services()

    def expires(self, before):
        """The constraint is left, but status reports it, and it soon keeps the service from no node."""
        left = self.locations()
        expect(left, "the command was not in the middle of its work")
        self.c.wait_rest()
        status = self.quorate("status", host=self.witness())
        expect(self.hosts_of("site") or not status["healthy"], status)
        L.wait_until(lambda: not self.in_effect(), 120, "the constraints to expire", interval=2)
        self.wait_services()
        expect(self.one.out("quorate", "export") == before, "the configuration has changed")
        self.change("move", "web", self.elsewhere("site"))
        for resource in ("web", "site"):
            self.quorate("clear", resource, "--yes")
        expect(not self.locations(), "clear leaves %s" % self.locations())

    def in_effect(self):
        configuration = ET.fromstring(self.configuration())
        rules = [rule.get("id") for rule in configuration.iterfind(".//rsc_location/rule")]
        expect(len(rules) >= len(self.locations()), "a constraint has no end:\n" + self.configuration())
        return [rule for rule in rules
                if "is expired" not in self.one.run("crm_rule", "-c", "-r", rule, check=False).stdout]

    def killed(self, verb):
        before = self.one.out("quorate", "export")
        with self.during("stop", self.one, *self.words(verb, self.one), *TIMEOUT) as command:
            command.signal("KILL")
            command.end()
        self.expires(before)

    def loses_power(self, verb):
        before, fencings = self.one.out("quorate", "export"), len(self.a.requests)
        with self.during("stop", self.two, *self.words(verb, self.two), *TIMEOUT) as command:
            self.two.power_off()
            command.end()
        L.wait_until(lambda: len(self.a.requests) > fencings, 60, "the fencing")
        self.settle()
        self.expires(before)

    def only_the_dead_were_fenced(self):
        expect({request[1:] for request in self.a.requests} <= {("reboot", "node2")}, self.a.requests)
        self.intact()

    def steps(self):
        ends = {"a terminated %s takes its constraint back": self.interrupted,
                "the constraint of a killed %s expires": self.killed,
                "a power failure during %s leaves a constraint that expires": self.loses_power}
        return [("three nodes run the services", self.begin),
                ("of two commands that are each safe alone, one passes", self.only_one_passes),
                ("two commands that do not meet both pass", self.both_pass),
                ("a change between the steps of an apply is kept", self.change_during_apply),
                *((name % verb, functools.partial(step, verb))
                  for name, step in ends.items() for verb in ("move", "restart", "apply")),
                ("no other node was fenced, and the ledger had one writer", self.only_the_dead_were_fenced)]


if __name__ == "__main__":
    options = labtest.parser()
    options.add_argument("--beside", choices=["ours", "debian", "debian13"], default="ours")
    labtest.main(lambda args: Faults(args.beside, args.build), options)
