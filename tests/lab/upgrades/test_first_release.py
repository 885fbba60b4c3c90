#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""A running cluster of this project's first release moves to the present version node by node (TAP).

The service goes on, and so does all that was stored. Saved scheduler inputs lead to the same decisions. The
tools of the first release work with the new daemons, and programs made with its headers with the new
libraries."""
import os
import re

from lib.additions import as_2_1_5
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.migration import Migration
from lib.hosts.source import TOP, installed_release
from lib.tap import expect

NAME = "t-first-rel"
FIRST = "e4b239d"
FOLDER = "/opt/first"           # where the hosts have its tools and libraries
TOOLS = ("cibadmin -Q -o configuration", "crm_mon -1", "crm_mon -1 --output-as=xml -r", "crm_resource -l",
         "crm_resource -W -r web", "crm_node -l", "crm_node -q", "crm_attribute -n stonith-enabled -Q",
         "attrd_updater -n first -U 7", "attrd_updater -n first -Q", "crmadmin -D", "stonith_admin -L",
         "corosync-cfgtool -s", "corosync-cmapctl -s first u32 7", "corosync-quorumtool -l")
VARY = re.compile("[Ll]ast updated|<last_update|<pacemaker-result")
CLOCK = re.compile(' last_updated="[^"]*"')


class FirstRelease(Migration):
    def __init__(self, build, work):
        super().__init__(build, NAME)
        self.work, self.installed = work, None
        self.decisions, self.stored = {}, {}

    def make(self):
        self.installed = installed_release(FIRST)
        program = "tests/interop/api_calls.c"       # where that release has it
        L.run("sh", "-ec", 'git -C "$0" archive "$1" "$2" | tar -x -C "$3"', TOP, FIRST, program, self.work)
        self.compile(os.path.join(self.work, program))

    def compile(self, program):
        """A program of its time, which calls all of corosync's libraries."""
        usr = os.path.join(self.installed, "usr")
        libraries = os.path.join(usr, "lib", L.run("gcc", "-print-multiarch").stdout.strip())
        L.run("gcc", "-o", usr + "/bin/api_calls", program, "-I" + usr + "/include", "-L" + libraries,
              *("-l" + name for name in ("cfg", "cmap", "cpg", "quorum", "votequorum", "corosync_common")),
              "-Wl,-rpath-link," + libraries)

    def create(self):
        self.lab.create(["ours"] * 3, self.installed)

    # ---- what it stored ----

    @staticmethod
    def saved(host):
        """On the nodes that led the cluster."""
        return host.sh("find /var/lib/pacemaker/pengine -name 'pe-*.bz2'").stdout.split()

    @staticmethod
    def decision(host, name):
        said = host.run("crm_simulate", "-S", "-x", name, check=False)
        expect(said.returncode == 0, "crm_simulate -S -x %s:\n%s" % (name, said.stdout))
        return said.stdout

    @staticmethod
    def checksums(host):
        """Of the configuration's history."""
        return set(host.sh("cd /var/lib && sha256sum pacemaker/cib/cib-*.raw").stdout.splitlines())

    def remember(self):
        self.c.wait_rest()
        for host in self.c.hosts:
            self.decisions[host.name] = {name: self.decision(host, name) for name in self.saved(host)}
            self.stored[host.name] = self.checksums(host)
        expect(any(self.decisions.values()), "no scheduler input was saved")
        expect(all(any("/cib-" in line for line in lines) for lines in self.stored.values()),
               "no history of the configuration: %s" % self.stored)

    def is_there(self):
        for host in self.c.hosts:
            expect(self.stored[host.name] <= self.checksums(host), "%s lost some of its history" % host.name)
            for name, decision in self.decisions[host.name].items():
                now = self.decision(host, name)
                expect(now == decision, "%s on %s was\n%s\nand is\n%s" % (name, host.name, decision, now))

    # ---- what works with it ----

    def both(self, host, command):
        """The output of a program of the first release, and of the present one."""
        old = "%s/usr/bin:%s/usr/sbin:$PATH" % (FOLDER, FOLDER)
        return [[CLOCK.sub("", line) for line in as_2_1_5(host.sh(script, check=False).stdout).splitlines()
                 if not VARY.search(line)]
                for script in ("PATH=%s LD_LIBRARY_PATH=$(echo %s/usr/lib/*-linux-gnu) %s; echo status $?"
                               % (old, FOLDER, command), command + "; echo status $?")]

    def tools(self):
        host = self.c.hosts[0]
        L.run("cp", "-a", self.installed, host.path(FOLDER))
        self.c.wait_rest()      # the page is served before its start has been recorded
        differ = []
        for command in TOOLS:
            old, new = self.both(host, command)
            if old != new or old[-1] != "status 0":
                differ.append("%s\n%s\n%s" % (command, "\n".join(old), "\n".join(new)))
        expect(not differ, "\n".join(differ))

    def programs(self):
        host = self.c.hosts[0]
        with_old, with_new = self.both(host, FOLDER + "/usr/bin/api_calls")
        expect(with_old == with_new and len(with_old) > 100,
               "with its own libraries\n%s\nnew ones\n%s" % ("\n".join(with_old), "\n".join(with_new)))

    def steps(self):
        first, *rest = super().steps()
        return [("the first release is built", self.make),
                ("three hosts of it run the web service", first[1]),
                ("they have stored what they decided", self.remember), *rest,
                ("what was stored is there, and means the same", self.is_there),
                ("its tools work with the new daemons", self.tools),
                ("its programs work with the new libraries", self.programs)]


if __name__ == "__main__":
    labtest.main(lambda args: FirstRelease(args.build, labtest.work_folder(NAME)), set_up=2)
