#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""The attribute manager after edits from outside, the sets of an alert, and pacemakerd with a daemon that
hangs during a shutdown. The same steps run on Quorate, on Pacemaker 2.1.5 and on 3.0 (TAP)."""
import re
import time

from lib.cibs import element, pairs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.cluster import Cluster
from lib.tap import expect

ZONE, HOURS_AHEAD = "XXX-12", 12
NOTE = '#!/bin/sh\necho "$CRM_alert_recipient $CRM_alert_timestamp" >>/tmp/alerted\n'


def transient(host, name):
    path = f"//node_state[@uname='{host.name}']//nvpair[@name='{name}']"
    found = re.search(r'value="([^"]*)"', host.run("cibadmin", "-Q", "-A", path, check=False).stdout)
    return found and found[1]


def wait_transient(host, name, value):
    L.wait_until(lambda: transient(host, name) == value, 60, f"{name}={value} in the CIB")


def alert(name, *sets):
    """sets: (score, rule, timestamp-format), where the format shows which set has counted"""
    inner = "".join(element("meta_attributes", rule + element("nvpair", id=f"{name}-{i}-f",
                                                              name="timestamp-format", value=text),
                            id=f"{name}-{i}", score=score) for i, (score, rule, text) in enumerate(sets))
    bell = element("attribute", id=name + "-a", name="bell")
    inner += element("select", element("select_attributes", bell))
    inner += element("recipient", id=name + "-r", value=name)
    return element("alert", inner, id=name, path="/opt/note")


class Habits:
    def __init__(self, stack, build):
        self.stack, self.build, self.c = stack, build, None

    def create(self):
        for earlier in list(L.MADE):
            earlier.down()
        self.c = Cluster(L.new_lab("t-hab-" + self.stack[-4:], [self.stack] * 2, self.build))
        self.c.boot()
        self.c.configure(extra_quorum="    two_node: 1\n")
        for h in self.c.hosts:
            h.write("/opt/note", NOTE, 0o755)
            h.append("/etc/default/pacemaker", f"TZ={ZONE}\n")
            h.write("/etc/systemd/system/pacemaker.service.d/core.conf", "[Service]\nLimitCORE=1000:2000\n")
            h.run("systemctl", "daemon-reload")
        self.c.form()
        self.c.hosts[0].run("crm_attribute", "-n", "stonith-enabled", "-v", "false")
        self.c.wait_rest()

    def core_limit(self):
        limits = self.c.hosts[0].sh("grep core /proc/$(pidof pacemaker-based)/limits").stdout
        expect(re.findall(r"\d+", limits) == ["2000", "2000"], limits)

    def written_value_stays(self):
        for stays, leaves in (self.c.hosts, self.c.hosts[::-1]):
            number = stays.out("crm_node", "-i").strip()
            values = pairs("instance_attributes", "status-" + number, {"site": "a"})
            stays.run("cibadmin", "-M", "-o", "status", "-X",
                      element("node_state", element("transient_attributes", values, id=number), id=number))
            self.c.wait_rest()
            leaves.run("systemctl", "restart", "pacemaker", timeout=120)
            self.c.wait_complete()
            self.c.wait_rest()
            stays.run("attrd_updater", "-n", "later", "-U", stays.name)
            wait_transient(stays, "later", stays.name)
            expect(transient(stays, "site") == "a", f"{stays.name} has lost the value")

    def deleted_value_returns(self):
        host = self.c.hosts[0]
        host.run("attrd_updater", "-n", "needed", "-U", "1")
        wait_transient(host, "needed", "1")
        host.run("cibadmin", "-D", "-A", "//nvpair[@name='needed']")
        wait_transient(host, "needed", "1")

    def new_delay_writes(self):
        host = self.c.hosts[0]
        self.c.wait_rest()
        host.run("attrd_updater", "-n", "slow", "-B", "1", "-d", "600")
        L.wait_until(lambda: '"1"' in host.run("attrd_updater", "-n", "slow", check=False).stdout, 60,
                     "the value")
        expect(transient(host, "slow") is None, "the value did not wait")
        host.run("attrd_updater", "-n", "slow", "-Y", "-d", "300")
        wait_transient(host, "slow", "1")

    def alert_sets(self):
        hour = time.gmtime().tm_hour + HOURS_AHEAD
        dates = "".join(element("date_expression", element("date_spec", id=f"spec-{h}", hours=h % 24),
                                id=f"date-{h}", operation="date_spec") for h in (hour, hour + 1))
        now = element("rule", dates, id="now", score=0, boolean_op="or")
        alerts = (alert("scores", (10, "", "right"), (1, "", "wrong")) +
                  alert("equal", (1, "", "wrong"), (1, "", "right")) + alert("hours", (1, now, "right")))
        self.c.hosts[0].run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                            element("configuration", element("alerts", alerts)))
        noted = set()

        def all_alerted():
            self.c.hosts[0].run("attrd_updater", "-n", "bell", "-U", str(time.monotonic()))
            for h in self.c.hosts:
                noted.update(h.sh("cat /tmp/alerted 2>/dev/null", check=False).stdout.splitlines())
            return len(noted) >= 3

        L.wait_until(all_alerted, 60, "the three alerts", 1)
        expect(noted == {"scores right", "equal right", "hours right"}, noted)

    def stop_ends(self, daemon):
        self.c.wait_complete()
        self.c.wait_rest()
        host = next(h for h in self.c.hosts if h.name != self.c.dc())
        host.sh(f"kill -STOP $(pidof {daemon})")
        host.run("systemctl", "stop", "pacemaker", timeout=150)
        host.run("systemctl", "start", "corosync", "pacemaker")

    def steps(self):
        steps = [("two nodes form a cluster", self.create),
                 ("the limit for core files is the hard one", self.core_limit),
                 ("a value from cibadmin outlasts the restart of the other node", self.written_value_stays),
                 ("a new delay ends the wait of a value", self.new_delay_writes),
                 ("an alert's sets rank by score, and their hours are local", self.alert_sets)]
        if self.stack != "debian":
            steps += [("a value that cibadmin deletes is written again", self.deleted_value_returns)]
        if self.stack != "debian13":
            steps += [(f"a stop ends although {daemon} hangs", lambda daemon=daemon: self.stop_ends(daemon))
                      for daemon in ("pacemaker-schedulerd", "pacemaker-controld")]
        return [(f"{self.stack}: {name}", step) for name, step in steps]


if __name__ == "__main__":
    labtest.main(lambda args: [Habits(stack, args.build) for stack in ("ours", "debian", "debian13")])
