#!/usr/bin/env python3
# check: rest long-lab, 400 s
"""Watchdog fencing with the real sbd: three cluster nodes and a remote node, with and without sbd (TAP)."""
import contextlib
import os
import time

from lib import cibs
from lib.hosts import labtest, sbd
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

NAME = "t-watchdog"
# Without quorum the service goes on running: only a reset stops it on a node that is cut off.
CONFIGURATION = """<configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="enabled" name="stonith-enabled" value="true"/>
<nvpair id="policy" name="no-quorum-policy" value="freeze"/>
<nvpair id="timeout" name="stonith-watchdog-timeout" value="%d"/></cluster_property_set></crm_config>
<resources><primitive id="job" class="ocf" provider="pacemaker" type="Dummy"/>
<primitive id="node4" class="ocf" provider="pacemaker" type="remote"><instance_attributes id="node4-ia">
<nvpair id="node4-server" name="server" value="10.77.0.4"/>
<nvpair id="node4-reconnect" name="reconnect_interval" value="15s"/></instance_attributes>
<operations><op id="node4-monitor" name="monitor" interval="3s" timeout="10s"/>
<op id="node4-start" name="start" interval="0" timeout="6s"/></operations></primitive></resources>
<constraints><rsc_location id="carrier" rsc="node4" node="node1" score="INFINITY"/></constraints>
</configuration>""" % (3 * sbd.WATCHDOG_TIMEOUT)


class Watched:
    """node3 and the remote node suffer; node3 is Quorate's or upstream's."""

    def __init__(self, what, stacks, build):
        self.what, self.stacks, self.build, self.lab = what, stacks, build, None
        self.upstream = stacks[2] != "ours"

    def down(self):
        if self.lab:
            self.lab.down()
            self.lab = None

    def start_stack(self, h):
        units = ["pacemaker_remote"] if h is self.remote else ["corosync", "pacemaker"]
        h.run("systemctl", "start", "--no-block", *units)

    def start(self):
        self.lab = L.new_lab(NAME, self.stacks, self.build)
        self.c = Cluster(self.lab)
        self.hosts = self.c.hosts
        self.one, _, self.three, self.remote = self.hosts
        L.configure_corosync(self.hosts[:3])
        self.c.boot()
        self.c.hosts = self.hosts[:3]
        if self.remote.stack != "ours":     # sbd needs the libraries of corosync there too
            L.run("sh", "-c", 'cd "$0" && cp -an --parents usr/lib/*/lib[cqv]*.so.* "$1"', self.one.root,
                  self.remote.root)
        key = os.urandom(256)
        for h in self.hosts:
            h.write("/etc/pacemaker/authkey", key, 0o640)
            h.run("chgrp", "haclient", "/etc/pacemaker/authkey")
            self.start_with(h, "enable")
        self.c.wait_complete()
        self.one.run("cibadmin", "-M", "-c", "-o", "configuration", "-X", CONFIGURATION)
        for h in self.c.hosts:
            if h.stack == "ours":
                self.wait_record(h, "%ds" % sbd.WATCHDOG_TIMEOUT)
        self.bring(self.remote)
        self.wait_named([])

    def start_with(self, h, verb):
        sbd.install([h])
        h.run("systemctl", verb, "sbd_remote" if h is self.remote else "sbd")
        self.start_stack(h)

    def wait_record(self, h, value):
        L.wait_until(lambda: self.one.out("crm_attribute", "-N", h.name, "-n", "sbd-watchdog-timeout", "-G",
                                          "-q").strip() == value, 90, "the record %s of %s" % (value, h.name))

    def named(self, *command):
        result = self.one.run(*command, check=False)
        return [h for h in self.hosts
                if h.name + " cannot be fenced by watchdog" in result.stdout + (result.stderr or "")]

    def wait_named(self, hosts):
        for command in (["crm_mon", "-1"], ["crm_verify", "-L"]):
            L.wait_until(lambda c=command: self.named(*c) == hosts, 60,
                         "%s to warn of %s" % (command[0], [h.name for h in hosts]))

    def holders(self):
        return [h for h in self.hosts if h.running()
                and h.run("test", "-e", "/run/Dummy-job.state", check=False).returncode == 0]

    def bring(self, h):
        self.one.run("cibadmin", "-M", "-c", "-o", "constraints", "-X",
                     '<rsc_location id="prefer" rsc="job" node="%s" score="100"/>' % h.name)
        L.wait_until(lambda: self.holders() == [h], 120, "the service on " + h.name)

    @staticmethod
    def wait_watched(h):
        L.wait_until(lambda: "pcmk is healthy" in h.out("journalctl", "-b", "-t", "sbd"), 60,
                     "sbd to watch the cluster")

    def wait_recovery(self, h):
        L.wait_until(lambda: [other for other in self.holders() if other is not h], 120,
                     "the service to leave " + h.name)
        expect(h not in self.holders(), "the service runs twice")

    @contextlib.contextmanager
    def connection_stopped(self):
        """As the guide asks for a reboot. Otherwise a node that has left waits for the next transition."""
        role = ["crm_resource", "-r", "node4", "--meta", "-p", "target-role", "-v"]
        self.one.run(*role, "Stopped")
        try:
            yield
        finally:
            self.one.run(*role, "Started")

    # ---- steps ----

    def is_reset(self, h):
        self.bring(h)
        h.cut()
        self.wait_recovery(h)
        expect(not h.running(), h.name + " was not reset")

    def stop_fails(self, h):
        """Its connection stays, so only sbd's own look at the CIB can reset it."""
        self.bring(h)
        self.wait_watched(h)
        self.c.wait_rest()
        h.run("sed", "-i", "2i test $1 = stop -a -e /run/no-stop && exit 1",
              "/usr/lib/ocf/resource.d/pacemaker/Dummy")
        h.run("touch", "/run/no-stop")
        self.one.run("cibadmin", "-M", "-o", "constraints", "-X", '<rsc_location id="prefer" node="node1"/>')
        self.wait_recovery(h)
        expect(not h.running(), h.name + " was not reset")
        h.power_off()
        h.boot()
        self.start_with(h, "enable")
        self.one.run("crm_resource", "--cleanup")

    def returns_without_sbd(self, h, unit):
        # [watchdog-record]
        h.power_off()
        h.boot()
        h.heal()
        self.start_with(h, "disable")
        self.wait_record(h, "none")
        self.wait_named([h])
        L.wait_until(lambda: h.run("systemctl", "is-active", unit, check=False).returncode != 0, 60,
                     "%s to leave" % h.name)
        expect("cannot be fenced by watchdog" in h.read("/var/log/pacemaker/pacemaker.log"),
               "its log does not say why")
        expect(h not in self.holders(), "the service runs there")
        expect("Failed Fencing" not in self.c.mon(self.one), "it has not left in good order")
        with self.connection_stopped() if h is self.remote else contextlib.nullcontext():
            h.power_off()
            h.boot()
            self.start_with(h, "enable")
        self.wait_named([])
        self.bring(h)

    def outlasts_watchdog(self, what):
        self.c.wait_rest()
        time.sleep(3 * sbd.WATCHDOG_TIMEOUT)
        expect(self.remote.running(), "the remote node was reset when its connection " + what)

    def bring_to_remote(self):
        self.bring(self.remote)
        if self.remote.stack == "ours":     # upstream's refuses sbd's connection
            self.wait_watched(self.remote)

    def connection_ends(self):
        """The remote node lacks the agent of another resource."""
        for h in self.c.hosts:
            h.sh("cd /usr/lib/ocf/resource.d/pacemaker && cp Dummy Rare")
        self.one.run("cibadmin", "-C", "-o", "resources", "-X", cibs.primitive("rare", "ocf:pacemaker:Rare"))
        self.bring_to_remote()
        self.one.run("cibadmin", "-M", "-o", "constraints", "-X", '<rsc_location id="carrier" node="node2"/>')
        self.outlasts_watchdog("moved")
        with self.connection_stopped():
            self.outlasts_watchdog("stopped")

    def connection_pauses(self):
        self.bring_to_remote()
        self.c.wait_rest()
        self.remote.cut()
        time.sleep(sbd.WATCHDOG_TIMEOUT - 1)
        self.remote.heal()
        self.outlasts_watchdog("was away")
        expect(self.holders() == [self.remote], "the service has moved")

    def is_left_running(self):
        return "left-running-" in self.one.out("cibadmin", "-Q", "-o", "nodes")

    def left_in_maintenance(self):
        """[watchdog-remote-reset]"""
        two = self.hosts[1]
        self.bring_to_remote()
        self.one.run("crm_attribute", "-n", "maintenance-mode", "-v", "true")
        self.c.wait_rest()
        two.run("systemctl", "stop", "pacemaker")
        time.sleep(3 * sbd.WATCHDOG_TIMEOUT)
        expect(self.holders() == [self.remote], "the remote node was reset")
        if self.remote.stack == "ours":
            L.wait_until(self.is_left_running, 30, "the record of what was left running")
        two.run("systemctl", "start", "pacemaker")
        self.c.wait_complete()
        self.c.wait_rest()
        self.one.run("crm_attribute", "-n", "maintenance-mode", "-D")
        if self.remote.stack == "ours":
            L.wait_until(lambda: not self.is_left_running(), 60, "the end of that record")
        self.c.wait_rest()
        expect(self.holders() == [self.remote], "the service has moved")

    def sbd_stops(self, h):
        self.bring(h)
        h.sh("kill -TERM $(cat /run/sbd.pid)")
        self.wait_recovery(h)

    def steps(self):
        ordinary = [("the remote node's connection moves and stops without a reset", self.connection_ends),
                    ("it outlasts a short break of its network", self.connection_pauses),
                    ("it outlasts the stop of its host in maintenance", self.left_in_maintenance)]
        steps = [("start", self.start),
                 ("a node that is cut off is reset", lambda: self.is_reset(self.three))]
        if "ours" not in self.stacks:
            steps[1:] = ordinary
        elif not self.upstream:
            steps += [("a node without sbd is named and leaves",
                       lambda: self.returns_without_sbd(self.three, "pacemaker")),
                      ("a remote node on which a stop fails is reset", lambda: self.stop_fails(self.remote)),
                      *ordinary,
                      ("a remote node that is cut off is reset", lambda: self.is_reset(self.remote)),
                      ("a remote node without sbd is named and leaves",
                       lambda: self.returns_without_sbd(self.remote, "pacemaker_remote")),
                      ("sbd stops on the remote node", lambda: self.sbd_stops(self.remote)),
                      ("sbd stops on a cluster node", lambda: self.sbd_stops(self.three))]
        return [(self.what + ": " + name, step) for name, step in steps + [("end", self.down)]]

    def report(self):
        return self.c.mon(self.one) if self.lab and self.one.running() else ""


def mixes(args):
    return [Watched("Quorate", ["ours"] * 4, args.build),
            Watched("upstream peers", ["ours", "ours", "debian", "ours"], args.build),
            Watched("upstream", ["debian"] * 3 + ["debian-remote"], None)]


if __name__ == "__main__":
    labtest.main(mixes)
