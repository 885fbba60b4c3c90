#!/usr/bin/env python3
# check: rest long-lab, 1200 s
"""Three nodes of each earlier release move to this version, one after the other. Meanwhile the configuration
is changed on old and on new nodes, nodes miss changes, and the power fails. No change may be lost (TAP).

--release: only that one. Each release is built once, into the lab's cache."""
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.changes import Changes
from lib.hosts.source import installed_release

NAME = "t-upgrade"
RELEASES = ("e4b239d", "12271e2", "3bf5c6d8", "0762961d", "847b8b46", "ec704305", "f7eb30aa", "57b73243",
            "f57024da", "dc4c6db0")


class Upgrade(Changes):
    def __init__(self, release, build):
        super().__init__(NAME)
        self.release, self.build = release, build

    def begin(self):
        self.form(installed_release(self.release))
        self.change(*self.hosts)
        self.all_are_kept()

    @staticmethod
    def stop(host):
        host.run("systemctl", "stop", "pacemaker", "corosync", timeout=300)

    def misses_changes(self, host):
        others = [h for h in self.hosts if h is not host]
        self.stop(host)
        self.wait_for(others)
        self.change(*others)

    def goes_on(self):
        self.all_are_kept()
        self.change(*self.hosts)
        self.all_are_kept()

    def moves(self, host):
        self.misses_changes(host)
        host.replace_stack(self.build)
        self.c.start_stack([host])
        self.goes_on()

    def second_moves(self):
        """The stale copy was written by this version, the current one by the release."""
        new, second, old = self.hosts
        self.misses_changes(new)
        self.stop(old)
        self.stop(second)
        second.replace_stack(self.build)
        self.c.start_stack([new, second])
        self.wait_for([new, second])
        self.change(new, second)
        self.c.start_stack([old])
        self.goes_on()

    def returns_stale(self, stale, partner):
        self.misses_changes(stale)
        # An earlier release acknowledges before its peers have written
        L.wait_until(lambda: not self.not_on_disk(partner), 60, partner.name + " to write the changes")
        self.power_fails([stale, partner])
        self.goes_on()

    def end(self):
        try:
            self.returns_stale(self.hosts[0], self.hosts[2])
        finally:
            self.down()

    def steps(self):
        steps = [("three nodes of it are changed", self.begin),
                 ("the first node moves", lambda: self.moves(self.hosts[0])),
                 ("the second moves while the first has a stale copy", self.second_moves),
                 ("a stale new node starts with the old one",
                  lambda: self.returns_stale(self.hosts[0], self.hosts[2])),
                 ("the last node moves", lambda: self.moves(self.hosts[2])),
                 ("all changes outlast a power failure", self.end)]
        return [("%s: %s" % (self.release, name), step) for name, step in steps]


def upgrades(args):
    return [Upgrade(release, args.build) for release in args.release or RELEASES]


if __name__ == "__main__":
    parser = labtest.parser()
    parser.add_argument("--release", choices=RELEASES, action="append")
    labtest.main(upgrades, parser)
