#!/usr/bin/env python3
"""Remote nodes that leave in order, or lose their power together (TAP)."""
import os
import signal

from lib import cibs
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.rack import Rack
from lib.tap import expect

LOG = "/var/log/pacemaker/pacemaker.log"


class Remotes:
    def __init__(self, build):
        self.rack, self.dc, self.holder = Rack("t-rack", "ours", build, 6), None, None

    def wait_for_all(self):
        rack = self.rack
        L.wait_until(lambda: rack.serving() == list(rack.remotes), 120, lambda: "all of %s" % rack.serving())
        rack.c.wait_rest()

    def start(self):
        rack = self.rack
        rack.form()
        self.dc = rack.c.by_name(rack.c.dc())
        self.holder = next(host for host in rack.hosts if host is not self.dc)
        rack.connect("".join(cibs.location(name, self.holder.name, 100) for name in rack.remotes))
        self.wait_for_all()

    def leave(self, remote):
        """A start of the connection would fail, and have the node fenced, before the cluster rests."""
        remote.stop_daemon()
        L.wait_until(lambda: not remote.daemon(), 60, "the end of the daemon")
        self.dc.run("crm_attribute", "-n", "unrelated", "-v", remote.name)
        self.rack.c.wait_rest()
        expect(not self.rack.fenced(), "fenced: %s" % self.rack.fenced())

    def leaves_and_returns(self):
        remote = self.rack.remotes["r1"]
        self.leave(remote)
        remote.start_daemon()
        self.wait_for_all()

    def returns_after_a_cleanup(self):
        """The next attempt would come in a week or so."""
        remote = self.rack.remotes["r3"]
        self.dc.run("crm_resource", "-r", "r3", "-p", "reconnect_interval", "-v", "200h")
        self.wait_for_all()
        for command in ["--cleanup"], ["--cleanup", "-r", "r3"], ["--refresh", "-r", "r3"]:
            self.leave(remote)
            remote.start_daemon()
            L.wait_until(remote.listens, 60, "the daemon to listen")
            self.dc.run("crm_resource", *command)
            self.wait_for_all()
        self.dc.run("crm_resource", "-r", "r3", "-d", "reconnect_interval")
        self.wait_for_all()

    def returns_without_its_host(self):
        remote = self.rack.remotes["r2"]
        self.leave(remote)
        self.holder.run("systemctl", "stop", "pacemaker")
        remote.start_daemon()
        self.wait_for_all()
        self.holder.run("systemctl", "start", "pacemaker")
        self.rack.c.wait_complete()
        self.wait_for_all()

    def hang_together(self):
        """The stop of the last node's service is done while the others still owe their answers."""
        rack = self.rack
        *dead, alive = rack.remotes.values()
        before, mark = rack.daemons(self.holder), len(self.holder.read(LOG))
        rack.power_off(dead[1:])
        os.kill(dead[0].daemon(), signal.SIGSTOP)
        self.dc.run("crm_resource", "-r", "all", "--meta", "-p", "target-role", "-v", "Stopped")
        L.wait_until(lambda: rack.fenced() == [remote.name for remote in dead], 180, "the fencing")
        log = self.holder.read(LOG)[mark:]
        stop = log.find("Result of stop operation for service on " + alive.name)
        expect(0 <= stop < log.find("not answer"), "the controller has waited for a dead node")
        expect(rack.daemons(self.holder) == before, "a daemon was restarted")

    def steps(self):
        return [("six remote nodes run a service", self.start),
                ("one that stops in order is not fenced, and returns", self.leaves_and_returns),
                ("a cleanup or a refresh connects it at once", self.returns_after_a_cleanup),
                ("it also returns when its host is gone", self.returns_without_its_host),
                ("five that do not answer hold up nothing, and are fenced", self.hang_together)]

    def report(self):
        return self.rack.c.mon()

    def down(self):
        self.rack.down()


if __name__ == "__main__":
    labtest.main(lambda args: Remotes(args.build))
