"""Two hosts with Quorate's packages move from Debian 12 to Debian 13 while they run the web service."""
import glob
import os
import shutil

from lib import tap
from lib.hosts import roots
from lib.hosts import lab as L
from lib.hosts.migration import User
from lib.hosts.packages import INSTALL, SERVICE, Packages
from lib.hosts.source import start_service
from lib.tap import expect

NAME = "t-release"
ARCHIVES = "/var/cache/apt/archives/"
LATER = "/packages/later.deb"
UPGRADE = [*INSTALL[:-1], "dist-upgrade"]


class Release(Packages):
    def __init__(self, packages, later, work):
        super().__init__(packages, "bookworm", work)
        self.lab = L.Lab(NAME)
        self.later, self.user = later, None

    def older(self):
        """A host of Debian 12 that could become one of Debian 13 without a way out."""
        self.install()
        roots.apt(self.root, "--no-install-recommends", "install", *SERVICE)
        shutil.copy(max(glob.glob(os.path.join(self.later, "quorate_*.deb"))), self.root + LATER)
        with open(self.root + "/etc/apt/sources.list", "w") as f:
            f.write(roots.sources("trixie"))
        roots.apt(self.root, "update")
        command = [*UPGRADE[len(roots.APT):], LATER]
        listed = roots.apt(self.root, "-o", "Dir::Cache::archives=/packages", "--print-uris", *command).stdout
        roots.apt(self.root, "-d", *command)
        names = [line.split()[1] for line in listed.splitlines() if line.startswith("'http")]
        for name in names:
            shutil.copy(self.root + ARCHIVES + name, self.root + "/packages/" + name)

    def start(self):
        self.chroots.close()
        self.lab.down()
        self.c = start_service(self.lab, [self.layer, self.bare])
        self.before = self.configuration()
        self.user = User(self.c)
        self.user.start()

    def move(self, host):
        """As the guide says."""
        other = next(h for h in self.c.hosts if h is not host)
        host.run("crm_standby", "-v", "on", "-N", host.name)
        host.run("crm_resource", "--wait")
        self.c.wait_page([other.name])
        host.run("systemctl", "stop", "pacemaker", "corosync")
        host.run(*UPGRADE[:-1], "-o", "Dir::Cache::archives=/packages", UPGRADE[-1], LATER, timeout=1800)
        host.power_off()
        host.boot()
        self.c.start_stack([host])
        host.run("grep", "VERSION_CODENAME=trixie", "/etc/os-release")
        expect("deb13" in host.out("dpkg-query", "-W", "-f", "${Version}", "quorate"), "an old quorate")
        L.wait_until(lambda: "Node %s: standby" % host.name in self.c.mon(host), 90, lambda: self.c.mon(host))
        host.run("crm_standby", "-D", "-N", host.name)
        self.c.wait_complete()
        host.run("apt-get", "check")

    def went_on(self):
        self.user.end.set()
        self.user.join()
        self.went_well()
        expect(self.user.answers > 0, "the page was never served")
        tap.note("the page was away for %.1f s at most, %d answers" %
                 (self.user.longest, self.user.answers))

    def steps(self):
        return [("a host of Debian 12 has what Debian 13 brings at hand", self.older),
                ("two of them run the web service", self.start),
                ("node2 moves to Debian 13", lambda: self.move(self.c.hosts[1])),
                ("node1 moves to Debian 13", lambda: self.move(self.c.hosts[0])),
                ("the page was served all the while, with the same configuration", self.went_on)]
