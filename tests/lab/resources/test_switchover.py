#!/usr/bin/env python3
# check: rest long-lab, 300 s
"""Switchovers, changed parameters and a stop during a split, on Quorate and then on Pacemaker 2.1.5 (TAP).

These are the routines in which a rule of Quorate's own could take the place of what upstream does."""
import contextlib
import os
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.fenced import OCF_FOLDER, PORT_A, Fenced, configuration, device
from lib.tap import expect

PROBE_S = 3  # the timeout of a probe, and cluster-delay


def service(name, value="old", meta=None, ops=""):
    ops += cibs.op(name, "monitor", "2s", timeout="%ds" % PROBE_S) + cibs.op(name, "demote", timeout="120s")
    return cibs.primitive(name, "ocf:lab:Scored", {"value": value}, meta, ops)


def database(value="old"):
    promoted = cibs.op("db", "monitor", "3s", role="Promoted", timeout="%ds" % PROBE_S)
    return cibs.clone("all", service("db", value, ops=promoted), promotable="true")


class Switchover:
    def __init__(self, stack, build):
        self.stack, self.build, self.s = stack, build, None
        self.dc = self.a = self.b = self.spare = None
        self.since = 0

    def set_up(self):
        for earlier in L.MADE:
            earlier.down()
        self.s = Fenced([self.stack] * 4, self.build, "t-switch-" + self.stack[0])
        self.s.c.boot()
        for host in self.s.c.hosts:
            host.write(OCF_FOLDER + "Scored", L.agent("Scored"), 0o755)
        self.s.c.form()

    def change(self, resources="", constraints="", more="", **options):
        self.a.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                   configuration(resources, constraints, more, **options))

    def rest(self):
        time.sleep(1)
        self.s.c.wait_rest()

    def begin(self, resources, constraints, more="", **options):
        """constraints: a function of the names of two nodes that are not the DC."""
        self.s.c.wait_complete()
        self.dc = self.s.by_name(self.s.c.dc())
        self.a, self.b, self.spare = self.s.others(self.dc)
        self.change(stonith_enabled="false")
        for section in ("op_defaults", "constraints", "resources"):
            self.a.run("cibadmin", "--delete-all", "--force", "--xpath", f"//{section}/*", check=False)
            self.rest()
        self.a.run("crm_resource", "--cleanup")
        switch = device("switch", ipport=PORT_A, pcmk_host_list="node1 node2 node3 node4")
        self.change(switch + resources, constraints(self.a.name, self.b.name) +
                    "".join(cibs.location("switch", host.name, 0) for host in self.s.c.hosts), more,
                    **{"stonith_enabled": "true", "symmetric_cluster": "false", "load_threshold": "9000%",
                       "cluster_delay": "60s", **options})
        self.rest()
        self.a.sh(": >/shared/calls")
        self.since = time.monotonic()

    def begin_database(self, more="", constraints=""):
        self.begin(database() + more, lambda a, b: constraints + "".join(
            cibs.location(rsc, node, score) for rsc in ("all", "ip")[:1 + bool(more)]
            for node, score in ((a, 2), (b, 0))) + cibs.location("all", a, 100, id="first", role="Promoted"))
        expect(self.state(self.a) == ["promoted", "old"], "db is not promoted on " + self.a.name)

    def state(self, host, name="db"):
        return host.sh("cat /run/scored." + name, check=False).stdout.split()

    def calls(self):
        return [" ".join(line.split()[:3]) for line in self.s.text("calls").splitlines()]

    def fenced(self):
        return [host for host in self.s.c.hosts if self.s.a.count("reboot", host.name, self.since)]

    @contextlib.contextmanager
    def holding(self, action):
        self.a.sh(f"rm -f /shared/held.{action}; touch /shared/hold.{action}")
        try:
            yield lambda: L.wait_until(lambda: "held." + action in self.s.text_list(""), 60, "the " + action)
        finally:
            os.remove(os.path.join(self.s.shared, "hold." + action))

    def switch_over(self):
        self.change("", cibs.ban("all", self.a.name, id="away", role="Promoted"))

    def plain_switchover(self):
        self.begin_database()
        self.switch_over()
        self.rest()
        expect(self.calls() == [f"db demote {self.a.name}", f"db promote {self.b.name}"], str(self.calls()))

    def change_after_switchover(self):
        self.change(database("new"))
        self.rest()
        wanted = "new" if self.stack == "ours" else "old"
        expect(self.state(self.a)[1:] == [wanted], f"the demoted instance has {self.state(self.a)}")

    def change_of_promoted(self):
        self.begin_database()
        self.a.run("crm_resource", "--refresh")
        self.rest()
        self.change(database("new"))
        self.rest()
        wanted = "new" if self.stack == "ours" else "old"
        expect(self.state(self.a)[1:] == [wanted], f"the instance that was promoted has {self.state(self.a)}")
        if self.stack == "ours":  # after the refresh, upstream can overlook the change there too
            expect(self.state(self.b)[1:] == ["new"], f"the other instance has {self.state(self.b)}")

    def dc_lost_in_slow_demotion(self):
        order = cibs.order("all", "ip", first_action="demote", then_action="stop", symmetrical="false",
                           kind="Optional")
        self.begin_database(service("ip"), cibs.colocation("ip", "all", with_rsc_role="Promoted") + order)
        self.change(cluster_delay="%ds" % PROBE_S)
        with self.holding("demote") as wait_until_held:
            self.switch_over()
            wait_until_held()
            self.dc.power_off()
            L.wait_until(self.fenced, 60, "the DC's fencing")
            time.sleep(4 * PROBE_S)
            expect(not self.calls(), f"before the demotion has ended: {self.calls()}")
        L.wait_until(lambda: self.state(self.b)[:1] == ["promoted"], 60, "the promotion")
        self.s.c.wait_complete()
        self.rest()
        expect(f"db stop {self.a.name}" not in self.calls() and self.fenced() == [self.dc], str(self.calls()))
        demotions = self.calls().count(f"db demote {self.a.name}")
        expect(demotions == (1 if self.stack == "ours" else 2), f"it was demoted {demotions} times")

    def promoted(self):
        return [host.name for host in self.s.c.hosts if self.state(host)[:1] == ["promoted"]]

    def failed_probe_of_promoted(self):
        """[claims] The probe of the promoted instance fails in maintenance, and Pacemaker is stopped there.

        That stop begins no transition, but the end of the maintenance does."""
        self.begin_database()
        self.a.run("crm_attribute", "-N", self.a.name, "-n", "maintenance", "-v", "true")
        self.rest()
        self.a.write(OCF_FOLDER + "Scored", "#!/bin/sh\nexit 1\n", 0o755)
        try:
            self.a.run("crm_resource", "--refresh", "-r", "db", "-N", self.a.name)
            L.wait_until(lambda: "db probe on " + self.a.name in self.s.c.mon(self.dc), 60, "the failure")
            self.a.run("systemctl", "stop", "pacemaker")
            L.wait_until(lambda: self.a.name + ": pending" in self.s.c.mon(self.dc), 60, "a pending node")
            self.dc.run("crm_attribute", "-N", self.a.name, "-n", "maintenance", "-D")
            self.rest()
            wanted = [self.a.name] if self.stack == "ours" else [self.a.name, self.b.name]
            expect(self.promoted() == wanted, f"db is promoted on {self.promoted()}")
        finally:
            self.a.write(OCF_FOLDER + "Scored", L.agent("Scored"), 0o755)
            self.a.run("systemctl", "start", "pacemaker")
        self.s.c.wait_complete()
        self.rest()
        if self.stack == "ours":
            expect(self.promoted() == [self.a.name], f"in the end db is promoted on {self.promoted()}")
            expect(f"Promoted: [ {self.a.name} ]" in self.s.c.mon() and not self.fenced(), self.s.c.mon())

    def mistyped_parameter(self):
        self.begin(service("web"), lambda a, b: cibs.location("web", a, 0))
        self.change(service("web", "bad"))
        self.rest()
        calls = self.s.text("calls").splitlines()
        stops = [f"web stop {self.a.name} {value}" for value in ("old", "bad")[:1 + (self.stack == "ours")]]
        expect(calls[calls.index(f"web start {self.a.name} bad") + 1:] == stops, self.s.text("calls"))
        expect(not self.fenced(), "a node was fenced")

    def blocked_failure_expires(self):
        self.begin(service("web", meta={"failure-timeout": "5s"}),
                   lambda a, b: cibs.location("web", a, 10) + cibs.location("web", b, 0),
                   cibs.element("op_defaults", cibs.pairs("meta_attributes", "ops", {"on-fail": "block"})))
        self.a.run("rm", "/run/scored.web")
        L.wait_until(lambda: "web_monitor" in self.s.c.mon() or "Failed" in self.s.c.mon(), 60, "the failure")
        time.sleep(8)
        self.change("", cibs.ban("web", self.a.name))
        L.wait_until(lambda: self.state(self.b, "web"), 60, "the start on the other node")

    def lost_without_fencing(self):
        self.begin(service("web", meta={"requires": "fencing"}),
                   lambda a, b: cibs.location("web", a, 10) + cibs.location("web", b, 0),
                   stonith_enabled="false")
        self.a.power_off()
        L.wait_until(lambda: self.state(self.b, "web"), 60, "the start on the other node")
        self.s.a.boot(self.a)

    def stop_during_split(self):
        self.begin("", lambda a, b: "")
        for host in (self.dc, self.a):
            host.part_from([self.b, self.spare])
        L.wait_until(lambda: all("WITHOUT quorum" in self.s.c.mon(host) for host in (self.dc, self.b)),
                     60, "a DC in each partition")
        self.a.run("systemctl", "stop", "pacemaker", "corosync")
        self.dc.part_from([])
        self.s.c.wait_complete([host.name for host in self.s.others(self.a)])
        time.sleep(8)  # a DC that has gained quorum decides after 5 s
        expect(not self.fenced(), "the node that was stopped has been fenced")

    def report(self):
        return self.s.text("calls") + self.s.report()

    def steps(self):
        return [(f"{self.stack}: {name}", step) for name, step in (
            ("the cluster starts", self.set_up),
            ("a switchover stops nothing", self.plain_switchover),
            ("a parameter changes after that [demoted-with-old-parameters]", self.change_after_switchover),
            ("a promoted instance's parameter changes [demoted-with-old-parameters]",
             self.change_of_promoted),
            ("a new DC waits for a slow demotion [earlier-dc]", self.dc_lost_in_slow_demotion),
            ("a failed probe hides no promoted instance [claims]", self.failed_probe_of_promoted),
            ("a mistyped parameter fences nobody [former-values]", self.mistyped_parameter),
            ("a failure expires if on-fail=block is a default", self.blocked_failure_expires),
            ("without fencing, a resource that requires it is recovered", self.lost_without_fencing),
            ("a node that is stopped during a split is not fenced", self.stop_during_split))]


if __name__ == "__main__":
    labtest.main(lambda args: [Switchover(stack, args.build) for stack in ("ours", "debian")])
