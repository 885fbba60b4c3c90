#!/usr/bin/env python3
# check: rest long, 300 s
"""Programs that know the stack by upstream's package names, on Debian 13: Ansible and Puppet ask for them
twice, and crmsh 5 makes a cluster of two hosts (TAP).

--packages: the folder that ./package has filled."""
import contextlib
import os
import shutil

from lib import tree
from lib.hosts import labtest, premises, roots
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

NAME = "t-automation"
NAMES = ["corosync", "pacemaker", "pacemaker-cli-utils"]
TOOLS = ["ansible-core", "python3-apt", "puppet-agent", "crmsh", "openssh-server", "sudo", "cpio",
         "iputils-ping"]


class Automation:
    def __init__(self, packages, work):
        self.packages, self.layer = packages, work + "/layer"
        self.bare, self.lab = roots.bare_root("trixie"), L.Lab(NAME)
        self.chroots, self.root = contextlib.ExitStack(), None

    def down(self):
        self.chroots.close()
        self.lab.down()

    def chroot(self, *command, check=True):
        return L.run("chroot", self.root, "env", "LC_ALL=C.UTF-8", *command, check=check, timeout=900)

    def install(self):
        self.root = self.chroots.enter_context(roots.layer(self.layer, self.bare))
        shutil.copytree(self.packages, self.root + "/srv/quorate")
        self.chroot("sh", "-c", "echo 'deb [trusted=yes] file:/srv/quorate ./' "
                    ">/etc/apt/sources.list.d/quorate.list")
        roots.apt(self.root, "update")
        roots.apt(self.root, "--no-install-recommends", "install", "quorate")
        roots.apt(self.root, "--no-install-recommends", "install", *TOOLS)

    def twice(self, changes):
        """changes() asks for the names, and says whether that has changed something."""
        self.chroot("dpkg", "--remove", *NAMES)
        expect([changes(), changes()] == [True, False], "not only the first request has changed something")
        owner = self.chroot("dpkg-query", "-S", "/usr/sbin/pacemakerd").stdout
        expect(owner.startswith("quorate:"), owner)

    def ansible(self):
        return "CHANGED" in self.chroot("ansible", "localhost", "-m", "apt", "-a",
                                        "name=%s state=latest" % ",".join(NAMES)).stdout

    def puppet(self):
        done = self.chroot("puppet", "apply", "--detailed-exitcodes", "-e",
                           "package { %s: ensure => latest, provider => apt }" % NAMES, check=False)
        expect(done.returncode in (0, 2), done.stdout)
        return done.returncode == 2

    def crmsh(self):
        self.down()
        self.lab.create(["none"] * 2, roots=[[self.layer, self.bare]] * 2)
        premises.allow_ssh(self.lab)
        c = Cluster(self.lab)
        c.boot()
        # a joining node would look for csync2's configuration where Debian does not have it
        c.hosts[0].run("crm", "cluster", "init", "-y", "-i", "eth0", "--skip-csync2-sync", timeout=600)
        c.hosts[1].run("crm", "cluster", "join", "-y", "-i", "eth0", "-c", "node1", timeout=600)
        c.wait_complete()

    def steps(self):
        return [("a bare host has Quorate from the folder, and the tools", self.install),
                ("Ansible asks twice", lambda: self.twice(self.ansible)),
                ("Puppet asks twice", lambda: self.twice(self.puppet)),
                ("crm cluster init and join", self.crmsh)]


if __name__ == "__main__":
    parser = labtest.parser()
    parser.add_argument("--packages", default=os.path.join(tree.BUILD, "packages"))
    labtest.main(lambda args: Automation(args.packages, labtest.work_folder(NAME)), parser)
