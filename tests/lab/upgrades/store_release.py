#!/usr/bin/env python3
"""Makes the archive of a release for test_stored.py. Two nodes of that release are configured, a service
fails, and one node is lost. The archive has the files of the other node (TAP)."""
import os

from lib import cibs, releases
from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.hosts.source import installed_release

import stored_folders as stored

# Versions spell these differently in their digests.
DESCRIPTIONS = {"a": "the shop's", "b": "one&#9;two&#10;three", "c": "&amp; Zo&#235;'s &quot;x&quot;"}
STATE = "/run/job.state"


class Store:
    def __init__(self, args):
        self.version = args.version
        build = args.installed or installed_release(dict(releases.released())[args.version])
        self.c = cluster.Cluster(L.new_lab("t-store", ["ours"] * 2, build))
        self.one, self.two = self.c.hosts

    def form(self):
        L.configure_corosync(self.c.hosts, key=bytes(range(256)),
                             extra_quorum="    expected_votes_tracking: 1\n")
        self.c.boot()
        for h in self.c.hosts:
            cluster.store_cib(h, cluster.FIRST_CIB)
            h.run("systemctl", "start", "quorate-incidents", check=False)      # from 0.3 on
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete()
        self.one.run("corosync-quorumtool", "-e", str(stored.VOTES), check=False)

    def change(self, *command):
        self.one.run(*command)
        self.c.wait_rest()

    def configure(self):
        self.change("crm_attribute", "-n", "no-quorum-policy", "-v", "ignore")
        job = cibs.primitive("job", params={"state": STATE}, ops=cibs.op("job", "monitor", "1s"))
        self.change("cibadmin", "-C", "-o", "resources", "-X", job)
        self.change("cibadmin", "-C", "-o", "constraints", "-X", cibs.location("job", self.two.name, 100))
        for name, text in DESCRIPTIONS.items():
            described = cibs.changed(cibs.primitive(name), "<primitive ", f'<primitive description="{text}" ')
            self.change("cibadmin", "-C", "-o", "resources", "-X", described)

    def runs_on(self, host):
        L.wait_until(lambda: host.run("test", "-e", STATE, check=False).returncode == 0, 90,
                     "job to run on " + host.name)
        self.c.wait_rest()

    def suffer(self):
        self.two.run("rm", STATE)
        self.runs_on(self.two)
        self.two.power_off()
        self.runs_on(self.one)
        self.change("crm_resource", "-r", "a", "--meta", "-p", "target-role", "-v", "Stopped")

    def pack(self):
        stored.stop_stack(self.one)
        for name, command in stored.questions(self.one).items():
            self.one.write(f"{stored.ANSWERS}/{name}", self.one.sh(command).stdout)
        there = [path[1:] for path in stored.CONTENTS if os.path.exists(self.one.path(path))]
        self.one.run("tar", "-C", "/", "--sort=name", "--exclude=fdata*", "-cJf", "/root/stored", *there)
        L.run("install", "-D", "-m", "644", self.one.path("/root/stored"), stored.archive(self.version))

    def report(self):
        return self.c.report()

    def steps(self):
        return [("two nodes form a cluster", self.form), ("it is configured", self.configure),
                ("a service fails, and a node is lost", self.suffer), ("the files are packed", self.pack)]


if __name__ == "__main__":
    parser = labtest.parser()
    parser.add_argument("version", choices=dict(releases.released()))
    parser.add_argument("--installed", metavar="FOLDER", help="that release; else it is built")
    labtest.main(Store, parser)
