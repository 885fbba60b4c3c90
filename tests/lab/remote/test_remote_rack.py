#!/usr/bin/env python3
# check: rest long-lab, 90 s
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
        remote.stop_daemon()
        L.wait_until(lambda: not remote.daemon(), 60, "the end of the daemon")

    def restart(self, remote):
        """The next transition connects the node."""
        self.leave(remote)
        remote.start_daemon()
        L.wait_until(remote.listens, 60, "the daemon to listen")
        self.dc.run("crm_attribute", "-n", "unrelated", "-v", remote.name)
        self.wait_for_all()
        expect(not self.rack.fenced(), "fenced: %s" % self.rack.fenced())

    def returns_before_its_interval(self):
        """reconnect_interval is for a connection that has failed."""
        self.dc.run("crm_resource", "-r", "r1", "-p", "reconnect_interval", "-v", "200h")
        self.wait_for_all()
        self.restart(self.rack.remotes["r1"])
        self.dc.run("crm_resource", "-r", "r1", "-d", "reconnect_interval")
        self.wait_for_all()

    def returns_behind_a_tunnel(self):
        """The tunnel stops with the connection, and has to start before it."""
        self.rack.configure(cibs.primitive("tunnel", "ocf:lab:Light"),
                            cibs.colocation("tunnel", "r3") + cibs.order("tunnel", "r3") +
                            cibs.ban("tunnel", "r3", resource_discovery="never"))
        self.wait_for_all()
        self.restart(self.rack.remotes["r3"])
        self.dc.run("cibadmin", "--delete-all", "--force", "--xpath", "//rsc_colocation|//rsc_order")
        self.dc.run("crm_resource", "-r", "tunnel", "--meta", "-p", "target-role", "-v", "Stopped")
        self.wait_for_all()

    def leaves_no_request(self):
        """The attribute would keep any later connection of that name stopped, also that of a guest node."""
        remote = self.rack.remotes["r4"]
        self.leave(remote)
        request = "//node_state[@id='r4']//nvpair[@name='shutdown']"
        L.wait_until(lambda: self.dc.run("cibadmin", "-Q", "--xpath", request, check=False).returncode == 105,
                     60, "the deletion of the attribute")
        remote.start_daemon()
        self.dc.run("crm_attribute", "-n", "unrelated", "-v", remote.name)
        self.wait_for_all()

    def is_disabled_first(self):
        """The routine of the guide. The node stays off while the cluster has other things to do."""
        remote = self.rack.remotes["r2"]
        self.dc.run("crm_resource", "-r", "r2", "--meta", "-p", "target-role", "-v", "Stopped")
        self.dc.run("crm_resource", "--wait")
        self.leave(remote)
        self.holder.run("systemctl", "stop", "pacemaker")
        self.holder.run("systemctl", "start", "pacemaker")
        self.rack.c.wait_complete()
        self.rack.c.wait_rest()
        remote.start_daemon()
        self.dc.run("crm_resource", "-r", "r2", "--meta", "-d", "target-role")
        self.wait_for_all()
        expect(not self.rack.fenced(), "fenced: %s" % self.rack.fenced())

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
                ("one that was restarted returns with the next transition", self.returns_before_its_interval),
                ("it also returns if its connection needs a tunnel", self.returns_behind_a_tunnel),
                ("its request to be shut down ends with the connection", self.leaves_no_request),
                ("one whose connection is disabled may stay off", self.is_disabled_first),
                ("five that do not answer hold up nothing, and are fenced", self.hang_together)]

    def report(self):
        return self.rack.c.mon()

    def down(self):
        self.rack.down()


if __name__ == "__main__":
    labtest.main(lambda args: Remotes(args.build))
