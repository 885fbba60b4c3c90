"""A cluster of either stack with the real sbd, power switches and the ledger. Its last host is the target."""
import os

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import sbd
from lib.hosts.fenced import Fenced, configuration
from lib.hosts.power import PowerSwitch

LOG = "/var/log/pacemaker/pacemaker.log"
WAIT = 3 * sbd.WATCHDOG_TIMEOUT


class SbdCluster(Fenced):
    def __init__(self, stack, build, name, members=3, outsider=False, switch=PowerSwitch):
        """outsider: the target is a further host, without corosync"""
        self.upstream = not stack.startswith("ours")
        outsiders = ["debian-remote" if self.upstream else stack] if outsider else []
        super().__init__([stack] * members + outsiders, build, name, after_boot=lambda hosts: None,
                         members=members, switch=switch)
        self.hosts = self.c.hosts
        self.members, self.first, self.target = self.hosts[:members], self.hosts[0], self.hosts[-1]
        L.configure_corosync(self.members)      # the default token, since sbd resets a node that misses it

    def form(self, **settings):
        """settings: as for sbd.install()"""
        self.c.boot()
        self.c.hosts = self.members
        sbd.install(self.members, **settings)
        sbd.enable(self.members)
        self.c.form()

    def configure(self, resources, constraints="", more="", wait=WAIT):
        self.first.run("cibadmin", "-M", "-c", "-o", "configuration", "-X", configuration(
            resources, constraints, more, stonith_enabled="true", stonith_watchdog_timeout=wait))
        self.c.wait_rest()

    def serve(self, resources, constraints="", wait=WAIT):
        """Configures these resources, and the ledger on the target."""
        self.configure(resources + cibs.primitive("ledger", "ocf:lab:Ledger"),
                       constraints + cibs.location("ledger", self.target.name, 100), wait=wait)
        self.wait_writer([self.target.name])
        self.c.wait_rest()

    def start_remote(self, with_sbd=True, **settings):
        if self.upstream:       # sbd needs the libraries of corosync there too
            L.run("sh", "-c", 'cd "$0" && cp -an --parents usr/lib/*/lib[cqv]*.so.* "$1"', self.first.root,
                  self.target.root)
        key = os.urandom(256)
        for h in self.hosts:
            h.write("/etc/pacemaker/authkey", key, 0o640)
            h.run("chgrp", "haclient", "/etc/pacemaker/authkey")
        sbd.install([self.target], **settings)
        self.target.run("systemctl", "enable" if with_sbd else "disable", "sbd_remote")
        self.target.run("systemctl", "start", "--no-block", "pacemaker_remote")
        daemons = ["pacemaker-remoted", "sbd"] if with_sbd else ["pacemaker-remoted"]
        L.wait_until(lambda: all(map(self.target.pids, daemons)), 30, "the remote node's daemons")

    @staticmethod
    def logged(host, text):
        return host.read(LOG).count(text) if os.path.exists(host.path(LOG)) else 0

    def report(self):
        return "".join("".join([line for line in h.read(LOG).splitlines(True) if "info:" not in line][-25:])
                       for h in self.members)
