#!/usr/bin/env python3
"""./check --quick, whole, in a git clone on a bare host of the Debian release that this machine does not run
(TAP). As in the README's order, the build is first configured as ./demo does it, without cmocka.

--release: of another one."""
import re

from lib import tap
from lib.hosts import labtest, roots
from lib.hosts import lab as L
from lib.hosts.source import Source
from lib.tap import expect

NAME = "t-quick"
CHECK_TIME = 3600 * L.PATIENCE      # seconds
PREPARE = """
cd /root/quorate
top=$PWD build_log=/tmp/install.log
. tests/prepare.sh
install_packages $build_packages $lab_packages
configure_build $top/build
install_packages $test_packages $lint_packages
tests/fetch.py
"""


class QuickCheck(Source):
    """A clone with all that ./check installs and downloads, then a host of it without a way out."""

    def __init__(self, release, work):
        super().__init__(release, work)
        self.lab = L.Lab(NAME)

    def prepare(self):
        self.clone()
        self.sh("bash -ec '%s'" % PREPARE)

    def check(self):
        self.chroots.close()
        self.lab.create(["none"], roots=[[self.layer, roots.bare_root(self.release)]])
        host = self.lab.host(1)
        host.boot()
        said = host.sh("cd /root/quorate && ./check --quick", check=False, timeout=CHECK_TIME).stdout
        found = re.search(r"^(\d+) passed, (\d+) failed, \d+ skipped$", said, re.M)
        expect(found and int(found[1]) > 0 and found[2] == "0", said)
        tap.note(found[0])

    def steps(self):
        return [("a git clone on a bare host of %s, and what ./check installs" % self.release, self.prepare),
                ("./check --quick passes there", self.check)]

    def down(self):
        self.lab.down()
        super().down()


if __name__ == "__main__":
    other = "trixie" if roots.machine_release() == "bookworm" else "bookworm"
    parser = labtest.parser()
    parser.add_argument("--release", default=other)
    labtest.main(lambda args: QuickCheck(args.release, labtest.work_folder(NAME)), parser)
