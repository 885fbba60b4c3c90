#!/usr/bin/env python3
# check: ports ports, 3000 s
"""Other processors: 32-bit ARM, big-endian s390x and 64-bit ARM (TAP).

Everything is built with Clang 22; the unit tests, the scheduler's recorded states and some
seeds of the simulators then run under qemu-user. The builds stay in the folder cross of the build tree, so
that a second run compiles only what has changed."""
import os
import re
import shlex
import shutil
import sys

from lib import tap, tree
from lib.hosts import labtest, sysroots
from lib.hosts import lab as L
from lib.tap import expect

TOP = tree.SOURCE
TIME = 3600 * L.PATIENCE
TEST_TIME = 600 * L.PATIENCE
SIMULATIONS = [("tests/sim/totem/totem-sim", "--seed", "1", "--seeds", "10"),
               ("tests/sim/cluster/cluster-sim", "--seed", "1", "--seeds", "2")]
NOT_EMULATED = {"tests/unit/libraries/test_daemon_log",     # qemu opens its own root for "/"
                "tests/unit/libraries/test_watcher"}        # the kernel cannot run a foreign pacemaker-hintd


class CrossBuild:
    def __init__(self, architecture, build):
        self.architecture, self.sysroot = architecture, None
        self.dir = os.path.join(os.path.realpath(build), "cross", architecture)

    def run(self, *argv, **options):
        return L.run("env", "-C", self.dir, "-u", "MAKEFLAGS", "-u", "MAKELEVEL", *argv, timeout=TIME,
                     **options)

    def make(self, *arguments):
        p = self.run(*self.sysroot.build_environment(), "make", "-s", *arguments, check=False)
        errors = re.findall(r".*(?:error:|ld: |undefined reference|\*\*\*).*", p.stdout)
        expect(p.returncode == 0, "make failed in %s:\n%s" % (self.dir, "\n".join(errors[:60])))
        return p.stdout

    def listed(self, variable):
        return self.make("--eval", "listed: ; @echo $(%s)" % variable, "listed").split()

    def build(self):
        self.sysroot = sysroots.Sysroot(self.architecture)
        os.makedirs(self.dir, exist_ok=True)
        if not os.path.exists(self.dir + "/Makefile"):
            self.run(*self.sysroot.build_environment(), TOP + "/configure", "--prefix=/usr",
                     "--sysconfdir=/etc", "--localstatedir=/var", "--libexecdir=/usr/lib", "--enable-web",
                     "--enable-werror", "CFLAGS=-O1", *self.sysroot.configure_options())
        self.make("Makefile")       # what its renewal prints must not get into the lists
        # "all" starts a second make, which would build the same libraries at the same time
        for targets in (["all"], self.listed("check_LTLIBRARIES") + self.listed("check_PROGRAMS")):
            self.make("-k", "-j%d" % os.cpu_count(), *targets)

    def emulated(self, program):
        """The command that runs a program of the build, with the build's shared libraries."""
        path = os.path.join(self.dir, program)
        wrapped = os.path.join(os.path.dirname(path), ".libs", os.path.basename(path))      # by libtool
        return [*self.emulator(), wrapped if os.path.exists(wrapped) else path]

    def emulator(self):
        return [self.sysroot.qemu, "-L", self.sysroot.target,
                "-E", "LD_LIBRARY_PATH=%s/corosync/client/.libs" % self.dir]

    def emulated_build(self):
        """The build tree as tests are to see it: with a script in the place of crm_simulate."""
        build = self.dir + "/emulated"
        shutil.rmtree(build, ignore_errors=True)
        os.makedirs(build + "/tools")
        for name in set(os.listdir(self.dir)) - {"tools", "emulated"}:
            os.symlink("../" + name, os.path.join(build, name))
        with open(build + "/tools/crm_simulate", "w") as f:
            f.write('#!/bin/sh\nexec %s "$@"\n' % shlex.join(self.emulated("tools/crm_simulate")))
        os.chmod(f.name, 0o755)
        return build

    def failures(self, name, *argv):
        """Run a program that speaks TAP, as `make check` does; returns what it has to complain of."""
        p = self.run("CMOCKA_MESSAGE_OUTPUT=TAP", "top_srcdir=" + TOP,
                     "top_builddir=" + self.emulated_build(), "QUORATE_EMULATOR=" + " ".join(self.emulator()),
                     "timeout", str(TEST_TIME), *argv, check=False)
        lines = p.stdout.splitlines()
        passed = [line for line in lines if re.match(r"ok \d", line)]
        tap.note("%s: %s: %d passed" % (self.architecture, name, len(passed)))
        if p.returncode == 0 and passed and not any(line.startswith("not ok") for line in lines):
            return ""
        rest = [line for line in lines if not line.startswith("ok ")]
        return "%s ends with status %d:\n%s\n" % (name, p.returncode, "\n".join(rest[-40:]))

    def unit_tests(self):
        tests = set(self.listed("TESTS")) - NOT_EMULATED
        programs = [p for p in self.listed("check_PROGRAMS") if p in tests and p.startswith("tests/unit/")]
        expect(programs, "the build has no unit tests")
        found = "".join(self.failures(p, *self.emulated(p)) for p in programs)
        expect(not found, found)

    def scheduler(self):
        found = self.failures("recorded states", "env", "PCMK_schema_directory=%s/xml" % self.dir,
                              sys.executable, TOP + "/tests/conformance/scheduler.py")
        expect(not found, found)

    def simulators(self):
        found = "".join(self.failures(p, *self.emulated(p), *options) for p, *options in SIMULATIONS)
        expect(not found, found)

    def steps(self):
        return [(self.architecture + ": " + name, step) for name, step in (
            ("everything compiles without a warning", self.build), ("unit tests", self.unit_tests),
            ("the scheduler's recorded states", self.scheduler), ("simulators", self.simulators))]


if __name__ == "__main__":
    parser = labtest.parser()
    parser.add_argument("--architecture", action="append", choices=list(sysroots.ARCHITECTURES),
                        help="only this one; may be repeated")
    labtest.main(lambda args: [CrossBuild(architecture, args.build)
                               for architecture in args.architecture or sysroots.ARCHITECTURES], parser)
