#!/usr/bin/env python3
# check: rest long, 2400 s
"""From a git clone to a running cluster on bare hosts of both Debian releases: the manual's commands for an
installation without packages, then the packages that ./package makes there, with all that test_packages.py
and test_release.py ask of them (TAP).

--release: one of them alone."""
import os

from lib.hosts import labtest, roots
from lib.hosts import lab as L
from lib.hosts.packages import SERVICE, Packages
from lib.hosts.release import Release
from lib.hosts.source import TOP, Source, start_service
from lib.tap import expect

NAME = "t-source"
RELEASES = ["bookworm", "trixie"]


def manual_commands():
    """The manual's commands for an installation without packages."""
    with open(os.path.join(TOP, "doc/platforms.md")) as f:
        block = f.read().split("Without packages", 1)[1].split("\n\n")[1]
    return "\n".join(line[4:] for line in block.splitlines())


class Installed(Source):
    """A clone, its packages, and two hosts with what `make install` has left in its root."""

    def __init__(self, release, work):
        # test_fresh_clone.py has the optimised build and the unit tests on the other release.
        options = "" if release == roots.machine_release() else "DEB_BUILD_OPTIONS='nocheck noopt' "
        super().__init__(release, work, options + "./package")
        self.lab, self.c = L.Lab(NAME), None

    def lintian(self):
        self.sh("apt-get -q install lintian; lintian --fail-on error --tag-display-limit 0 "
                "/root/quorate/build/packages/*.deb")

    def install(self):
        self.sh("cd /root/quorate\nexport CFLAGS=-O0\n" + manual_commands())
        self.sh("corosync -v; crm_mon --version; id hacluster")

    def start(self):
        self.sh("apt-get -q install resource-agents " + " ".join(SERVICE))
        self.chroots.close()
        self.c = start_service(self.lab, [self.layer, roots.bare_root(self.release)])

    def power_failure(self):
        self.c.hosts[0].power_off()
        self.c.wait_page(["node2"])

    def uninstall(self):
        self.lab.down()
        self.enter()
        self.sh("cd /root/quorate && make uninstall")
        left = [name for name in ("corosync", "crm_mon") if os.path.exists(self.root + "/usr/sbin/" + name)]
        expect(not left, "it left " + " ".join(left))

    def steps(self):
        return super().steps() + [
                ("lintian finds no errors in them", self.lintian),
                ("the manual's commands install it without packages", self.install),
                ("hosts of it run the web service", self.start),
                ("it survives a power failure", self.power_failure),
                ("make uninstall removes it", self.uninstall)]

    def report(self):
        return self.c.report() if self.c else ""

    def down(self):
        self.lab.down()
        super().down()


class Releases:
    """The steps of several parts in order; each part makes room before the next begins."""

    def __init__(self, releases, work):
        self.parts = []
        for release in releases:
            source, label = Installed(release, work), release + ": "
            self.parts += [(label, source), (label, Packages(source.packages, release, work))]
        if releases == RELEASES:
            made = [part.packages for _, part in self.parts[::2]]
            self.parts.append(("", Release(*made, work)))

    def steps(self):
        steps, before = [], None
        for label, part in self.parts:
            for name, step in part.steps():
                steps.append((label + name, lambda last=before, step=step: (last and last.down(), step())))
                before = None
            before = part
        return steps

    def report(self):
        return "".join(part.report() for _, part in self.parts)

    def down(self):
        for _, part in self.parts:
            part.down()


if __name__ == "__main__":
    parser = labtest.parser()
    parser.add_argument("--release", action="append", choices=RELEASES)
    labtest.main(lambda args: Releases(args.release or RELEASES, labtest.work_folder(NAME)), parser)
