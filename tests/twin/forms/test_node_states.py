#!/usr/bin/env python3
# check: rest long-lab, 600 s
"""In every state of a node, its node_state has the attributes that Pacemaker 2.1.5 writes (TAP). Fence
handlers read them. A stop or a fencing that does not end holds each state for as long as the test needs."""
import os
import sys

from lib import cibs, tap
from lib.hosts import lab as L
from lib.hosts import labtest
import live
import setting

REMOTE = "node3"
# Debian 12's pacemaker-remoted ends without waiting for its resources to stop
UPSTREAM = ["debian", "debian", "debian13-remote"]
HOLD_STOP, STOPPING = "/run/hold-stop", "/run/stopping"
AGENT = """#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="Held"><version>1.1</version><parameters/><actions/></resource-agent>';;
start) : >/run/held ;;
stop) : >{1}; while [ -e {0} ]; do sleep 0.5; done; rm -f /run/held {1} ;;
monitor) [ -e /run/held ] || exit 7 ;;
esac
""".format(HOLD_STOP, STOPPING)
HELD = cibs.clone("helds",
                  cibs.primitive("held", "ocf:lab:Held", ops=cibs.op("held", "stop", timeout="10min")))
OPTIONS = {"dc-deadtime": "5s", "startup-fencing": "false", "stonith-timeout": "10min"}
# From Pacemaker 2.1.7 on, a time stands for the first word, and 0 for the second
WORDS = {"in_ccm": ("true", "false"), "crmd": ("online", "offline")}
# What Quorate adds (controller.md §2.5)
OWN = ("lost", "recovered", "in_use", "executor_life", "executor_host")


def exists(host, path):
    return host.run("test", "-e", path, check=False).returncode == 0


def state_of(node, witness):
    found = dict(live.cib_of(witness).find("status/node_state[@uname='%s']" % node.name).attrib)
    for name, words in WORDS.items():
        if found.get(name, "").isdigit():
            found[name] = words[found[name] == "0"]
    return {name: value.replace(node.name, "NAME") for name, value in found.items()
            if name not in ("id", "crm-debug-origin", *OWN)}


class Side:
    """Its generators bring a node into one state after the other, and yield the name of each."""

    def __init__(self, name, stacks, build):
        self.c = live.boot(name, stacks, build,
                           cibs.configuration(setting.device(REMOTE) + HELD, "", OPTIONS, ""))
        key = os.urandom(256)
        for host in self.c.hosts:
            host.write("/usr/lib/ocf/resource.d/lab/Held", AGENT, 0o755)
            host.write("/etc/pacemaker/authkey", key, 0o640)
            host.run("chgrp", "-R", "haclient", "/etc/pacemaker")
        live.start(self.c)
        self.node = self.witness = None

    def state(self):
        return state_of(self.node, self.witness)

    def until(self, **wanted):
        L.wait_until(lambda: wanted.items() <= self.state().items(), 120, lambda: f"{wanted}: {self.state()}")

    def choose(self, the_dc):
        dc = self.c.dc()
        self.node, self.witness = sorted(self.c.hosts[:2], key=lambda host: (host.name == dc) != the_dc)

    def serves(self):
        L.wait_until(lambda: exists(self.node, "/run/held"), 120, "the service on " + self.node.name)
        self.c.wait_rest()

    def stops(self, unit):
        self.node.run("touch", HOLD_STOP)
        self.node.run("systemctl", "stop", "--no-block", unit)
        L.wait_until(lambda: exists(self.node, STOPPING), 120, "the stop to begin")
        yield "is shutting down"
        self.node.run("rm", HOLD_STOP)
        self.node.run("systemctl", "stop", unit)

    def hold_fencing(self):
        for host in self.c.hosts[:2]:
            host.run("touch", setting.HOLD)

    def fencing_begins(self):
        L.wait_until(lambda: "pending" in self.witness.out("stonith_admin", "-V", "-H", self.node.name), 120,
                     "the fencing to begin")

    def release_fencing(self):
        for host in self.c.up_hosts():
            host.run("rm", "-f", setting.HOLD)

    def leaves(self):
        yield "is a member"
        yield from self.stops("pacemaker")
        self.until(crmd="offline", join="down")
        yield "has stopped its controller"
        self.node.run("systemctl", "stop", "corosync")
        self.until(in_ccm="false")
        yield "has left"
        self.node.run("systemctl", "start", "corosync")
        self.until(in_ccm="true")
        yield "is joining"

    def is_lost(self):
        self.hold_fencing()
        self.node.power_off()
        self.fencing_begins()
        yield "is lost, and not yet fenced"
        self.release_fencing()
        self.until(expected="down")
        yield "is fenced"
        self.node.boot()

    def loses_controller(self):
        self.hold_fencing()
        self.node.sh("kill -STOP $(pidof pacemakerd); kill -KILL $(pidof pacemaker-controld)")
        self.fencing_begins()
        yield "has lost its controller"
        self.node.power_off()
        self.until(in_ccm="false")
        yield "is lost during its fencing"
        self.release_fencing()
        self.until(expected="down")
        self.node.boot()

    def refreshes(self):
        """As in Pacemaker 3.0, only a refresh of all nodes includes the remote ones."""
        def forgets(*options):
            def results():
                state = live.cib_of(self.witness).find("status/node_state[@id='%s']" % REMOTE)
                return [result.get("transition-key") for result in state.iter("lrm_rsc_op")]
            before = results()
            self.witness.run("crm_resource", "--refresh", *options)
            self.c.wait_rest()
            return results() != before
        holder = self.witness.out("crm_resource", "-QWr", REMOTE).strip()
        tap.report("a refresh of its connection's node spares a remote node", not forgets("-N", holder))
        tap.report("a refresh of all nodes includes it", forgets())

    def remote(self):
        self.node, self.witness = self.c.by_name(REMOTE), self.c.hosts[0]
        self.node.run("systemctl", "start", "pacemaker_remote")
        self.witness.run("cibadmin", "-C", "-o", "resources", "-X", cibs.primitive(
            REMOTE, cibs.REMOTE, {"server": self.node.addresses[0]},
            ops=cibs.op(REMOTE, "monitor", "5s", timeout="15s")))
        self.serves()
        yield "is a member"
        if self.node.stack == "ours":
            self.node.run("attrd_updater", "-n", "side", "-U", "far", "--wait=local")
            tap.equal("a query on a remote node is about that node",
                      self.node.out("attrd_updater", "-Qn", "side"),
                      'name="side" host="%s" value="far"\n' % REMOTE)
            self.refreshes()
        yield from self.stops("pacemaker_remote")
        self.until(in_ccm="false")
        yield "has left"
        self.node.run("systemctl", "start", "pacemaker_remote")
        self.witness.run("crm_attribute", "-n", "back", "-v", "1")      # any change starts the connection
        self.serves()
        yield "has joined again"
        self.hold_fencing()
        self.node.power_off()
        self.fencing_begins()
        yield "is lost, and not yet fenced"
        self.release_fencing()
        L.wait_until(lambda: self.state().get("node_fenced", "0") != "0", 120, "the fencing to be recorded")
        yield "is fenced"

    def states(self, only_remote):
        for scenario in () if only_remote else (self.is_lost, self.loses_controller, self.leaves):
            for who in "another node", "the DC":
                self.choose(who == "the DC")
                yield from ("%s %s" % (who, state) for state in scenario())
                self.c.start_stack([self.node])
                self.serves()
        yield from ("a remote node " + state for state in self.remote())


def shutdown_waits(host):
    """As in Pacemaker 3.0. The pause shows that the command does not end."""
    host.sh(f"""set -e; touch {HOLD_STOP}; (pacemakerd --shutdown; touch /run/returned) &
        until [ -e {STOPPING} ]; do sleep 0.2; done; sleep 2; [ ! -e /run/returned ]
        rm {HOLD_STOP}; wait $!; [ ! -e /run/held ]""")


def compare(name, sides):
    seen = []

    def agree():
        seen[:] = [side.state() for side in sides]
        for state in seen:
            if state.get("node_fenced", "0") != "0":
                state["node_fenced"] = "TIME"
        # Upstream keeps "member" until the fencing if it learns of the new ring last, which is a race.
        if seen[1].get("in_ccm") == "false" and "join" in seen[1]:
            seen[1]["join"] = "down"
        return seen[0] == seen[1]
    tap.run_step(name, lambda: L.wait_until(agree, 3, lambda: "Quorate's %s to be %s" % tuple(seen)))
    tap.note(seen[1:])


def main():
    parser = labtest.parser(steps=False)
    parser.add_argument("--remote", action="store_true", help="only the states of the remote node")
    args = parser.parse_args()
    with labtest.teardown():
        sides = live.side_by_side(lambda: Side("t-states-q", ["ours"] * 3, args.build),
                                  lambda: Side("t-states-u", UPSTREAM, None))
        steps = [lambda states=side.states(args.remote): next(states, None) for side in sides]
        while name := live.side_by_side(*steps)[0]:
            compare(name, sides)
        host = sides[0].c.hosts[1]
        host.run("crm_resource", "-D", "-r", REMOTE, "-t", "primitive")
        tap.run_step("pacemakerd --shutdown returns when the services have stopped",
                     lambda: shutdown_waits(host))
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
