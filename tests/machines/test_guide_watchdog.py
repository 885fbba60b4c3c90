#!/usr/bin/env python3
# check: machines machines, 120 s
"""The guide's page on watchdogs, typed on one machine: its test resets the machine, through the hypervisor's
watchdog and through softdog (TAP)."""
from lib import tap
from lib.hosts import guide, labtest
from lib.hosts import lab as L
from lib.tap import expect


class Watchdogs:
    def __init__(self, args):
        self.host, = L.new_lab("m-watchdog", ["ours"], args.build, say=tap.note, machines=True).hosts()
        self.recipe = guide.Recipe("guide/watchdog.md", [self.host])

    def listed(self, heading, identity):
        said = self.recipe.follow(heading)
        tap.note(said)
        expect(identity in said, "sbd does not list " + identity)

    def reset(self, device, by_hypervisor):
        resets, expiries = self.host.events("RESET"), self.host.events("WATCHDOG")
        *preparations, test = self.recipe.section("Test it")
        for command in preparations:
            self.recipe.type(command)
        # script(1) is the terminal on which sbd asks
        self.host.later("sh", "-c", '(echo Proceed; sleep infinity) | script -qc "$0" /dev/null',
                        test.text.replace("/dev/watchdog", device))
        L.wait_until(lambda: self.host.events("RESET") != resets, 30, "a reset")
        expect((self.host.events("WATCHDOG") != expiries) == by_hypervisor, "the reset had another cause")
        self.host.wait_booted()

    def steps(self):
        return [("one machine", self.host.boot),
                ("sbd lists the hypervisor's watchdog", lambda: self.listed("Choose one", "i6300ESB")),
                ("that watchdog resets the machine", lambda: self.reset("/dev/watchdog", by_hypervisor=True)),
                ("sbd lists softdog", lambda: self.listed("softdog", "Software Watchdog")),
                ("softdog resets the machine", lambda: self.reset("/dev/watchdog1", by_hypervisor=False)),
                ("softdog is loaded at boot", lambda: self.listed("Choose one", "Software Watchdog"))]


if __name__ == "__main__":
    labtest.main(Watchdogs)
