#!/usr/bin/env python3
"""The disks of three nodes fill up. A change succeeds while most of them can store it, and otherwise ends
with an error that says so (TAP)."""
import os
import sys

sys.path.insert(0, os.path.dirname(os.path.realpath(__file__)))
import mixes                              # noqa: E402
import pains                              # noqa: E402
from changes import FOLDER, Changes       # noqa: E402
from tap import expect, run_steps         # noqa: E402

NAME = "t-disks"
NOT_DURABLE = "in effect, but not known to be durable: too few nodes have written it to disk"


class FullDisks(Changes):
    def one_is_full(self):
        first, second, third = self.hosts
        third.sh(pains.FULL.format(FOLDER))
        self.change(first)
        expect(not self.not_on_disk(first) and not self.not_on_disk(second), "a disk with room lacks it")
        expect(self.not_on_disk(third), "the full disk has it")

    def most_are_full(self):
        first, second, _ = self.hosts
        second.sh(pains.FULL.format(FOLDER))
        said = self.ask(first)
        print("# status %d: %s" % (said.returncode, " ".join(said.stdout.split())))
        expect(said.returncode != 0, "a change that is on one disk of three is acknowledged")
        expect(NOT_DURABLE in said.stdout, "the error does not say what is wrong")

    def has_room(self):
        first, second, third = self.hosts
        second.sh(pains.WRITABLE.format(FOLDER))
        self.change(first)
        expect(not self.not_on_disk(second), "the disk that has room again lacks the change")
        third.sh(pains.WRITABLE.format(FOLDER))
        self.all_are_kept()

    def outlasts_the_power(self):
        first, second, third = self.hosts
        third.sh(pains.FULL.format(FOLDER))
        self.change(first)
        self.power_fails([second, third])
        self.all_are_kept()


def main():
    build, test = mixes.build_parser().parse_args().build, FullDisks(NAME)
    try:
        return run_steps([("three nodes form a cluster", lambda: test.form(build)),
                          ("with one peer's disk full a change succeeds", test.one_is_full),
                          ("with both full the command says that it is not durable", test.most_are_full),
                          ("with room again changes succeed, and reach all disks", test.has_room),
                          ("a change that a full disk has missed outlasts a power failure",
                           test.outlasts_the_power)], test.report)
    finally:
        test.down()


if __name__ == "__main__":
    sys.exit(main())
