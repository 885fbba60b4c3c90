#!/usr/bin/env python3
# check: rest long-lab, 240 s: --mix 0
# check: ports upstream, 240 s: --mix 1
"""The faults of tests/faults/fencing.ini, on Quorate and then on Pacemaker 2.1.5 (TAP).

A step that names a fault fails when that is gone. The fence agents only note their calls, and the test cuts
the power. "left", "right" and "dual" are names that no host has."""
import os
import pathlib
import re
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.fenced import Fenced, configuration, device
from lib.tap import expect

LOG = "/var/log/pacemaker/pacemaker.log"
CONTROLLER, FENCER = "pacemaker-controld", "pacemaker-fenced"
NODES = "node1 node2 node3"
WATCH_S = 10
AGENT = """#!/bin/sh
while read -r line; do
    case $line in action=*) action=${line#*=} ;; nodename=*) target=${line#*=} ;; esac
done
case $action in
metadata)
    while [ -e /shared/slow ]; do sleep 1; done
    echo '<resource-agent name="x"><parameters/><actions><action name="off"/>%s</actions></resource-agent>' ;;
on | off | reboot)
    echo "$action $target" >>/shared/calls
    while [ -e /shared/held ] || [ -e /shared/held-$action ]; do sleep 1; done ;;
esac
"""
ACTIONS = {"fence_power": '<action name="on"/><action name="reboot"/>',
           "fence_disk": '<action name="on" on_target="1" automatic="1"/>'}


class Site(Fenced):
    """The witness runs the agents of power switches. The fourth host can become a remote node."""

    def __init__(self, stack, build):
        super().__init__([stack] * 3 + ["debian-remote"], build, "t-fencing-k", members=3)
        self.stack = stack
        key = os.urandom(256)
        for h in self.c.hosts:
            h.write("/etc/pacemaker/authkey", key, 0o644)
            for agent, actions in ACTIONS.items():
                h.write("/usr/sbin/" + agent, AGENT % actions, 0o755)
        self.remote = self.c.hosts.pop()
        self.c.boot()
        self.c.form()
        self.dc = self.witness = self.target = None

    def reset(self):
        """All nodes are online, and there are no resources."""
        for name in ("held", "held-on", "slow"):
            self.flag(name, False)
        for h in self.c.hosts:
            if not h.running():
                h.boot()
                self.c.start_stack([h])
        self.c.wait_complete()
        self.dc = self.by_name(self.c.dc())
        self.witness, self.target = self.others(self.dc)
        # With fencing but no device, upstream may never delete the history of the last resource.
        self.dc.run("crm_attribute", "--name", "stonith-enabled", "--update", "false")
        self.dc.run("cibadmin", "--delete-all", "--force", "--xpath",
                    "//resources/* | //constraints/* | //fencing-topology")
        self.c.wait_rest()
        self.flag("calls", False)

    def flag(self, name, is_set=True):
        path = pathlib.Path(self.shared, name)
        if is_set:
            path.touch()
        else:
            path.unlink(missing_ok=True)

    def add(self, resources, constraints="", more=""):
        self.dc.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                    configuration(resources, constraints, more, stonith_enabled="true"))

    def add_switch(self, name, targets=NODES, **parameters):
        self.add(device(name, "fence_power", pcmk_host_list=targets, **parameters),
                 cibs.ban(name, self.dc.name) + cibs.ban(name, self.target.name))
        self.c.wait_rest()

    def add_disk(self, targets=NODES):
        self.add(device("disk", "fence_disk", "unfencing", pcmk_host_list=targets))

    def calls(self):
        return self.text("calls").splitlines()

    def wait_call(self, call, times=1):
        L.wait_until(lambda: self.calls().count(call) >= times, 30, "%d calls of %s" % (times, call))

    def lose_target(self):
        """Returns while the agent is at work."""
        self.flag("held")
        self.target.power_off()
        self.wait_call("reboot " + self.target.name)

    def return_without_pacemaker(self):
        self.target.boot()
        self.target.run("systemctl", "start", "corosync")
        L.wait_until(lambda: self.dc_lists_target("member"), 30, "the node's return")

    def answer(self, flag="held"):
        success = "Peer %s was terminated" % self.target.name
        before = self.dc.read(LOG).count(success)
        self.flag(flag, False)
        L.wait_until(lambda: self.dc.read(LOG).count(success) > before, 30, "the fencing to succeed")

    def dc_lists_target(self, state):
        return "%s %s" % (self.target.name, state) in self.dc.out("crm_node", "-l")


def kill_fencer(host):
    host.run("kill", "-KILL", str(host.pids(FENCER)[0]))


def fencing_waits(s):
    """[fencing-waits-its-turn]"""
    s.add_switch("busy", "left right")
    s.flag("held")
    s.dc.run("systemd-run", "stonith_admin", "--reboot", "left", "--timeout", "300")
    s.wait_call("reboot left")
    done = s.dc.run("stonith_admin", "--reboot", "right", "--timeout", "3", check=False)
    expect(done.returncode == 124, "the status is %d" % done.returncode)
    expect(s.calls() == ["reboot left"], "the agent has had its turn")


def reboot_leaves_off(s):
    """[reboot-by-banned-devices]"""
    s.add("", more=cibs.element("fencing-topology", cibs.fencing_levels("dual", "a,b")))
    s.add_switch("a", "dual")
    s.add_switch("b", "dual")
    s.dc.run("stonith_admin", "--reboot", "dual")
    whole = ["off dual"] * 2 + ["on dual"] * 2
    expect(s.calls() == (whole if s.stack == "ours" else whole[:2]), s.calls())
    s.flag("calls", False)
    s.witness.run("stonith_admin", "--reboot", "dual")
    s.wait_call("on dual", 2)
    s.flag("calls", False)
    s.add_switch("b", "dual", pcmk_reboot_action="off")
    s.dc.run("stonith_admin", "--reboot", "dual")
    expect(s.calls() == (whole[:3] if s.stack == "ours" else whole[:2]), s.calls())


def requesting_fencer_dies(s):
    """A limit above 1 lets a second agent run beside the first."""
    s.add_switch("parallel", pcmk_action_limit=2)
    s.lose_target()
    kill_fencer(s.dc)
    s.wait_call("reboot " + s.target.name, 2)
    s.answer()


def requesting_node_is_lost(s):
    """The result is lost with the requester. The witness goes on alone."""
    s.add_switch("alone")
    s.add(cibs.primitive("service"), cibs.location("service", s.target.name, 100))
    s.dc.run("crm_attribute", "--name", "no-quorum-policy", "--update", "ignore")
    s.c.wait_rest()
    s.lose_target()
    s.dc.power_off()
    s.flag("held", False)
    s.wait_call("reboot " + s.target.name, 2)
    L.wait_until(lambda: s.c.dc(s.witness) == s.witness.name and s.c.at_rest(), 60, "both fencings")
    s.witness.run("crm_attribute", "--name", "no-quorum-policy", "--delete")


def restarted_fencer_asks_again(s):
    """[request-not-merged]"""
    def connections():
        return s.dc.read(LOG).count("Fencer successfully connected")

    s.add(device("both", "fence_power", pcmk_host_list=NODES),
          cibs.ban("both", s.target.name) + cibs.location("both", s.witness.name, 100))
    s.c.wait_rest()
    s.flag("held")
    s.witness.run("systemd-run", "stonith_admin", "--reboot", s.target.name, "--timeout", "300")
    s.wait_call("reboot " + s.target.name)
    before = connections()
    kill_fencer(s.dc)
    L.wait_until(lambda: connections() > before, 30, "the new fencer")
    s.dc.run("crm_resource", "--move", "--resource", "both", "--node", s.dc.name)
    s.c.wait_rest()
    s.target.power_off()
    s.wait_call("reboot " + s.target.name, 2)
    s.answer()


def acting_fencer_dies(s):
    """The result is lost with the fencer, so the node is fenced again."""
    s.add_switch("orphaned", pcmk_reboot_timeout="10s")
    s.lose_target()
    kill_fencer(s.witness)
    s.flag("held", False)
    s.wait_call("reboot " + s.target.name, 2)
    s.c.wait_rest()


def target_fencer_restarts(s):
    call = "reboot " + s.target.name
    s.add_switch("manual", pcmk_reboot_timeout="300s")
    s.flag("held")
    s.dc.run("systemd-run", "stonith_admin", "--reboot", s.target.name, "--timeout", "300")
    s.wait_call(call)
    connections = s.target.read(LOG).count("Fencer successfully connected")
    kill_fencer(s.target)
    L.wait_until(lambda: s.target.read(LOG).count("Fencer successfully connected") > connections, 60,
                 "the target's next fencer")
    # The answer must precede the loss. So the node is silent, but stays in the ring until then.
    for daemon in ("pacemakerd", CONTROLLER, FENCER):
        s.target.run("kill", "-STOP", str(s.target.pids(daemon)[0]))
    s.answer()
    s.target.power_off()
    L.wait_until(lambda: s.dc_lists_target("lost"), 30, "the node's loss")
    time.sleep(WATCH_S)
    expect(s.calls().count(call) == 1, "the calls are %s" % s.calls())


def returned_node_stays_a_member(s):
    s.add_switch("late", pcmk_reboot_timeout="300s")
    s.lose_target()
    s.return_without_pacemaker()
    s.answer()
    try:
        expect(s.dc_lists_target("member"), "the node counts as lost")
    finally:
        s.target.power_off()


def recovery_waits_for_returned_node(s):
    """[recovery-awaits-returned-node] Without the change, the first transition would start the service."""
    def runs_on(hosts):
        return any(re.search(r"service\s.*Started " + h.name, s.c.mon(s.dc)) for h in hosts)

    s.add_switch("slow", pcmk_reboot_timeout="300s")
    s.add(cibs.primitive("service", "ocf:pacemaker:Dummy"), cibs.location("service", s.target.name, "100"))
    L.wait_until(lambda: runs_on([s.target]), 30, "the service on the node")
    s.lose_target()
    s.dc.run("crm_attribute", "--name", "any-change", "--update", str(time.time()))
    s.return_without_pacemaker()
    s.answer()
    try:
        time.sleep(WATCH_S)
        L.wait_until(s.c.idle, 30, "an idle DC")
        expect(not runs_on(s.c.hosts), "the service was recovered")
        s.target.run("systemctl", "stop", "corosync")
        L.wait_until(lambda: runs_on(s.others(s.target)), 30, "the service on another node")
    finally:
        s.target.power_off()


def controller_ends_in_join(s):
    """Its pacemakerd is stopped, so no controller follows the one that hears of its own fencing. Upstream's
    DC does wait if that controller ends just before it confirms the join.

    [fenced-rejoin] If Quorate's DC has sent a new offer before it sees the end, it waits for the next
    controller. Which comes first is a race."""
    def has_offer():
        since = s.dc.read(LOG).rpartition("Node %s has started again" % s.target.name)[2]
        status = s.dc.run("crmadmin", "--status", s.dc.name).stdout
        return "offer to " + s.target.name in since and "S_INTEGRATION" in status

    s.add_switch("later", pcmk_reboot_timeout="300s")
    s.lose_target()
    s.target.boot()
    connections = s.target.read(LOG).count("Fencer successfully connected")
    s.c.start_stack([s.target])
    L.wait_until(lambda: s.target.read(LOG).count("Fencer successfully connected") > connections
                 and s.dc_lists_target("member"), 30, "the node's return")
    launcher = str(s.target.pids("pacemakerd")[0])
    s.target.run("systemctl", "service-watchdogs", "no")
    s.target.run("kill", "-STOP", launcher)
    s.answer()
    L.wait_until(lambda: not s.target.pids(CONTROLLER), 30, "the controller's end")
    try:
        if s.stack == "ours":
            time.sleep(WATCH_S)
            if has_offer():
                s.target.run("kill", "-CONT", launcher)
            L.wait_until(s.c.idle, 15, "an idle DC")
    finally:
        s.target.power_off()


def hears_of_its_fencing(s):
    """[hears-of-own-fencing]"""
    s.add_switch("tardy", pcmk_reboot_timeout="300s")
    s.target.run("systemctl", "stop", "pacemaker", "corosync")
    s.flag("held")
    s.witness.run("systemd-run", "stonith_admin", "--reboot", s.target.name, "--timeout", "300")
    s.wait_call("reboot " + s.target.name)
    s.c.start_stack([s.target])
    s.add(cibs.primitive("early", "ocf:pacemaker:Dummy"), cibs.location("early", s.target.name, "INFINITY"))
    L.wait_until(lambda: "Started " + s.target.name in s.c.mon(s.dc), 30, "a service on the node")
    s.answer()
    try:
        L.wait_until(lambda: not s.target.pids("pacemakerd"), 30, "the end of Pacemaker")
    finally:
        s.target.power_off()


def joins_before_the_last_on(s):
    """[joined-before-the-last-on] Quorate sees this reboot, because the node's ring does not merge.

    Upstream's node stops if it hears of the fencing, and else stays pending."""
    def has_joined():
        """The status can call the node online earlier, by its join before the power failure."""
        return "S_NOT_DC" in s.target.run("crmadmin", "-S", s.target.name, check=False).stdout

    s.add("", more=cibs.element("fencing-topology", cibs.fencing_levels(s.target.name, "one,two")))
    for name in ("one", "two"):
        s.add(device(name, "fence_power", pcmk_host_list=NODES, pcmk_on_timeout="300s"))
    s.c.wait_rest()
    s.flag("held-on")
    s.target.power_off()
    s.wait_call("on " + s.target.name)
    s.target.boot()
    s.target.run("systemctl", "start", "corosync")
    L.wait_until(lambda: s.dc_lists_target("member"), 30, "the node's return")
    s.c.start_stack([s.target])
    L.wait_until(has_joined, 60, "the node to join")
    s.answer("held-on")
    try:
        time.sleep(WATCH_S)
        is_online = "Online: [ %s ]" % NODES in s.c.mon(s.dc)
        expect(is_online == (s.stack == "ours"), "the node is online: %s" % is_online)
    finally:
        s.target.power_off()


def metadata_is_slow(s):
    """[fencing-given-up] No earlier step may use this agent, because fencers keep its metadata."""
    failures = s.dc.read(LOG).count("giving up")
    s.flag("slow")
    s.add_disk()
    L.wait_until(lambda: s.dc.read(LOG).count("giving up") > failures, 30, "the DC to give up")
    L.wait_until(s.c.idle, 30, "an idle DC")
    s.flag("slow", False)
    if s.stack == "ours":
        L.wait_until(lambda: len(set(s.calls())) == len(s.c.hosts), 150, "the unfencing")
        return
    time.sleep(WATCH_S)
    expect(not s.calls(), "a node was unfenced")

    def is_unfenced_after_a_change():
        s.dc.run("crm_attribute", "--name", "any-change", "--update", str(time.time()))
        return len(set(s.calls())) == len(s.c.hosts)
    L.wait_until(is_unfenced_after_a_change, 30, "the unfencing", interval=5)


def rejoins_after_a_split(s):
    """[rejoins-without-storage]"""
    s.add_disk()
    s.c.wait_rest()
    controller = s.target.pids(CONTROLLER)
    s.flag("held")
    s.target.part_from(s.others(s.target))
    s.wait_call("off " + s.target.name)
    s.answer()
    s.target.part_from([])
    s.c.wait_complete()
    expect(s.target.pids(CONTROLLER) == controller, "the controller was restarted")


def remote_is_not_unfenced(s):
    """fence_scsi cannot unfence a remote node, as the advice says."""
    name = s.remote.name
    s.remote.boot()
    s.remote.run("systemctl", "start", "pacemaker_remote")
    s.add_disk(NODES + " " + name)
    s.add(cibs.primitive(name, "ocf:pacemaker:remote", {"server": s.remote.addresses[0]}) +
          cibs.primitive("ledger", "ocf:lab:Ledger", meta={"requires": "unfencing"}),
          "".join(cibs.ban("ledger", h.name) for h in s.c.hosts))
    L.wait_until(lambda: "unfencing of " + name in s.c.mon(s.dc) and s.c.idle(), 30, "a failed unfencing")
    expect("on " + name not in s.calls() and not s.writer(), "the remote node was unfenced")
    s.add_switch("power", name)
    s.wait_writer([name], 20)


STEPS = {"a fencing times out behind another": fencing_waits,
         "only upstream leaves a node off whose two devices are banned from the owner": reboot_leaves_off,
         "a second agent runs beside the first when the DC's fencer dies": requesting_fencer_dies,
         "a node is fenced again when the fencer that runs the agent dies": acting_fencer_dies,
         "and when the node that has asked is lost": requesting_node_is_lost,
         "a node's fencer restarts while the administrator fences it": target_fencer_restarts,
         "a new fencer does not merge its request with an earlier one": restarted_fencer_asks_again,
         "a node that is back in the ring before the answer stays a member": returned_node_stays_a_member,
         "after a change, the recovery of its service waits for it": recovery_waits_for_returned_node,
         "the DC does not wait for its controller once that has ended": controller_ends_in_join,
         "a node that runs a service before the answer stops Pacemaker": hears_of_its_fencing,
         "only upstream loses a node that joins before the last on": joins_before_the_last_on,
         "the DC gives up an unfencing after slow metadata": metadata_is_slow,
         "a node that was fenced from its storage during a split joins again": rejoins_after_a_split,
         "only a power switch counts as unfencing a remote node": remote_is_not_unfenced}


class KnownFaults:
    def __init__(self, stack, build):
        self.stack, self.build, self.site = stack, build, None

    def start(self):
        self.site = Site(self.stack, self.build)

    def show(self, step):
        self.site.reset()
        step(self.site)

    def steps(self):
        shown = [(name, lambda step=step: self.show(step)) for name, step in STEPS.items()]
        steps = [("start", self.start), *shown, ("end", lambda: self.site.down())]
        return [(self.stack + ": " + name, step) for name, step in steps]

    def report(self):
        notices = [line for line in self.site.dc.read(LOG).splitlines(True) if "info:" not in line]
        return "calls: %s\n%s%s" % (self.site.calls(), self.site.c.mon(self.site.dc), "".join(notices[-30:]))


if __name__ == "__main__":
    labtest.main(lambda args: [KnownFaults(stack, args.build) for stack in ("ours", "debian")])
