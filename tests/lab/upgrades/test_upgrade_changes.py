#!/usr/bin/env python3
# check: rest long-lab, 120 s
"""Three nodes of the previous release move to this version, one after the other. Meanwhile the configuration
is changed on old and on new nodes, nodes miss changes, and the power fails. No change may be lost (TAP)."""
from lib.hosts import labtest
from lib.hosts.changes import Changes
from lib.hosts.source import previous_build, with_earlier

NAME = "t-upgrade"


class Upgrade(Changes):
    def __init__(self, args):
        super().__init__(NAME)
        self.args, self.build = args, args.build

    def begin(self):
        self.form(previous_build(self.args))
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
        self.power_fails([stale, partner])
        self.goes_on()

    def end(self):
        try:
            self.returns_stale(self.hosts[0], self.hosts[2])
        finally:
            self.down()

    def steps(self):
        return [("three nodes of the previous release are changed", self.begin),
                ("the first node moves", lambda: self.moves(self.hosts[0])),
                ("the second moves while the first has a stale copy", self.second_moves),
                ("a stale new node starts with the old one",
                 lambda: self.returns_stale(self.hosts[0], self.hosts[2])),
                ("the last node moves", lambda: self.moves(self.hosts[2])),
                ("all changes outlast a power failure", self.end)]


if __name__ == "__main__":
    labtest.main(Upgrade, with_earlier(labtest.parser()))
