#!/usr/bin/env python3
# check: ports ports, 1800 s
"""./demo and then ./check, as in the README, in a git clone on a bare host of the Debian release that this
machine does not run (TAP). They install what they need, and boot their own hosts inside that one.

CFLAGS is passed on to them."""
import os
import re

from lib import tap
from lib.hosts import cgroups, labtest, roots
from lib.hosts import lab as L
from lib.hosts.source import BUILD_TIME, Source
from lib.tap import expect

NAME = "t-clone"
# A bare host has no GCC 16, so ./demo must install Clang 22.
# ./check does not compile again what ./demo has compiled, so it would not see the warnings of those files.
NO_WARNINGS = r"MAKEFLAGS=CC=clang-22\ -Werror"


def in_the_clone(host, *command):
    """The command line for a command that has this machine's network, for apt, and all else of the host.
    That includes the control group, below which the inner hosts get theirs."""
    flags = ["CFLAGS=" + os.environ["CFLAGS"]] if "CFLAGS" in os.environ else []
    nsenter, *arguments = host.argv("env", "-C", "/root/quorate", *flags, *command)
    return cgroups.command_in(cgroups.of_process(host.leader()),
                              [nsenter, "--net=/proc/self/ns/net", *arguments])


class FreshClone(Source):
    host = None

    def boot(self):
        self.clone()
        self.chroots.close()
        folders = [self.layer, roots.bare_root(self.release)]
        self.host = L.new_lab(NAME, ["none"], None, roots=[folders]).host(1)
        with open("/etc/hosts") as f:
            self.host.write("/etc/hosts", self.host.read("/etc/hosts") + f.read())
        self.host.boot()

    def passes(self, verdict, *command):
        done = L.run(*in_the_clone(self.host, *command), check=False, timeout=BUILD_TIME)
        found = re.search(verdict, done.stdout, re.MULTILINE)
        expect(done.returncode == 0 and found, done.stdout)
        tap.note(found[0])

    def steps(self):
        return [("a git clone on a bare host of " + self.release, self.boot),
                ("./demo shows a failover",
                 lambda: self.passes(r"the page comes from node[23] again", NO_WARNINGS, "./demo")),
                ("./check passes",
                 lambda: self.passes(r"^[1-9]\d* passed, 0 failed, \d+ skipped$", "./check"))]

    def down(self):
        L.Lab(NAME).down()
        super().down()


if __name__ == "__main__":
    other = "trixie" if roots.machine_release() == "bookworm" else "bookworm"
    parser = labtest.parser()
    parser.add_argument("--release", default=other)
    labtest.main(lambda args: FreshClone(args.release, labtest.work_folder(NAME)), parser)
