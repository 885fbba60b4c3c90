#!/usr/bin/env python3
# check: rest long-lab, 330 s
"""Services whose parameters or agent have changed, or whose resource is deleted, while the cluster forgets
its history (TAP). It runs on Quorate, on Pacemaker 2.1.5, and on a node of Quorate under upstream's DC.

The services run on node3 or on the remote node node4, whose connection is on node3."""
import os
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.fenced import OCF_FOLDER, PORT_A, Fenced, configuration, device
from lib.tap import expect

STACKS = {"ours": ["ours"] * 4, "debian": ["debian"] * 3 + ["debian-remote"],
          "mixed": ["debian", "debian", "ours", "ours"]}
LOOK_S = 12  # two of the controller's looks for forgotten resources
RUN_FOLDER = "/run/pacemaker-execd"


def service(value, name="db", agent="Gated", **more):
    return cibs.primitive(name, "ocf:lab:" + agent, {"value": value, **more},
                          ops=cibs.op(name, "monitor", "2s"))


def address(ip, name="db"):
    return cibs.primitive(name, "ocf:heartbeat:IPaddr2", {"ip": ip, "cidr_netmask": "24"},
                          ops=cibs.op(name, "monitor", "2s"))


class FormerValues:
    def __init__(self, name, build):
        self.name, self.build, self.s = name, build, None
        self.remembers = name != "debian"
        self.console = self.member = self.remote = None

    def set_up(self):
        for earlier in L.MADE:
            earlier.down()
        self.s = s = Fenced(STACKS[self.name], self.build, "t-values-" + self.name[0], members=3)
        key = os.urandom(256)
        s.c.boot()
        for h in s.c.hosts:
            h.write(OCF_FOLDER + "Gated", L.agent("Gated"), 0o755)
            h.write(OCF_FOLDER + "Other", L.agent("Gated").replace("d.$name.", "d.$name.other-"), 0o755)
            h.write("/etc/pacemaker/authkey", key, 0o640)
            h.run("chgrp", "haclient", "/etc/pacemaker/authkey")
        *s.c.hosts, self.remote = s.c.hosts
        self.console, _, self.member = s.c.hosts
        s.c.form()
        self.remote.run("systemctl", "start", "pacemaker_remote")
        if s.c.dc() == self.member.name:
            self.restart()
        self.change(device("switch", ipport=PORT_A, pcmk_host_list="node1 node2 node3 node4") +
                    cibs.primitive("node4", cibs.REMOTE, ops=cibs.op("node4", "monitor", "5s")),
                    cibs.location("switch", "node1", 0) + cibs.location("node4", "node3", 0),
                    stonith_enabled="true", symmetric_cluster="false", load_threshold="9000%")

    def change(self, resources="", constraints="", **options):
        self.console.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                         configuration(resources, constraints, **options))
        self.s.c.wait_rest()

    def delete(self, xpath):
        self.console.run("cibadmin", "--delete-all", "--force", "--xpath", xpath, check=False)
        self.s.c.wait_rest()

    def delete_services(self):
        self.delete("//rsc_location[starts-with(@rsc,'db')]|//resources/*[starts-with(@id,'db')]")

    def refresh(self, *options):
        self.console.run("crm_resource", "--refresh", *(options or ("-r", "db")))
        self.s.c.wait_rest()

    def refresh_until_probed(self):
        """The probe may fail, and a cluster with a failed resource does not count as at rest."""
        self.console.run("crm_resource", "--refresh", "-r", "db")
        probe = "//node_state[@uname='node3']//lrm_resource[@type='Other']/lrm_rsc_op[@op-status='0']"
        L.wait_until(lambda: self.console.run("cibadmin", "-Q", "-A", probe, check=False).returncode == 0,
                     60, "the probe")

    def restart(self):
        self.member.run("systemctl", "restart", "pacemaker")
        self.s.c.wait_complete()
        self.s.c.wait_rest()

    def begin(self, resource, host=None, name="db"):
        self.change(maintenance_mode="false")
        self.delete_services()
        for h in self.s.lab.hosts():
            h.sh("rm -f /run/gated.*")
        self.change(resource, cibs.location(name, (host or self.member).name, 0))
        self.console.sh(": >/shared/calls")

    def running(self):
        return sorted(f"{name.removeprefix('gated.')}@{h.name}" for h in self.s.lab.hosts()
                      for name in h.run("ls", "/run").stdout.split() if name.startswith("gated."))

    def expect_running(self, always, upstream_too=()):
        wanted = sorted([*always, *(() if self.remembers else upstream_too)])
        expect(self.running() == wanted, f"{self.running()} run, and not {wanted}")
        expect(not any(self.s.a.count("reboot", h.name) for h in self.s.lab.hosts()), "a node was fenced")

    def expect_no_call(self):
        expect(self.s.text("calls") == "", "the agent was called: " + self.s.text("calls"))

    def change_in_maintenance(self, resource, forget):
        self.change(maintenance_mode="true")
        self.change(resource)
        forget()
        self.change(maintenance_mode="false")

    def address_changes_after_refresh(self):
        self.begin(address("10.77.0.81"))
        self.refresh()
        self.change(address("10.77.0.82"))
        shown = self.member.run("ip", "-o", "-4", "address").stdout
        expect("10.77.0.82/" in shown and ("10.77.0.81/" not in shown) == self.remembers, shown)

    def changed_and_restarted(self):
        self.begin(service("old"))
        self.change_in_maintenance(service("new"), self.restart)
        self.expect_running(["db.new@node3"], ["db.old@node3"])

    def clone_with_remote_instance(self):
        self.begin(cibs.clone("dbs", service("old")), name="dbs")
        self.change("", cibs.location("dbs", "node4", 0))
        self.change_in_maintenance(cibs.clone("dbs", service("new")), self.refresh)
        self.expect_running(["db.new@node3", "db.new@node4"], ["db.old@node3", "db.old@node4"])

    def changed_after_live_migration(self):
        self.begin(service("old"), self.remote)
        self.console.run("crm_resource", "-r", "db", "--meta", "-p", "allow-migrate", "-v", "true")
        self.change("", cibs.location("db", "node3", 100))
        expect("db migrate_from node3" in self.s.text("calls"), "there was no live migration")
        self.change_in_maintenance(service("new"), self.refresh)
        self.expect_running(["db.new@node3"], ["db.old@node3"])

    def agent_changes(self):
        self.begin(service("old"))
        self.change_in_maintenance(service("old", agent="Other"), self.refresh_until_probed)
        self.expect_running(["db.other-old@node3"], ["db.old@node3"])

    def run_is_full(self):
        self.member.sh(f"mkdir -p {RUN_FOLDER} && mount -t tmpfs -o size=4k full {RUN_FOLDER} && "
                       f"head -c 4096 /dev/zero >{RUN_FOLDER}/filler")
        try:
            self.begin(service("old"))
            self.change_in_maintenance(service("new"), self.refresh)
            self.expect_running(["db.new@node3"], ["db.old@node3"])
            expect(self.member.run("ls", RUN_FOLDER).stdout.split() == ["filler"], "a cut file is left")
        finally:
            self.member.run("umount", RUN_FOLDER)

    def deleted_after_refresh(self):
        self.begin(service("old"))
        self.refresh()
        self.delete_services()
        self.expect_running([], ["db.old@node3"])

    def deleted_and_restarted(self):
        self.begin(service("old"))
        self.change(maintenance_mode="true")
        self.delete_services()
        self.restart()
        if self.remembers:
            L.wait_until(lambda: "ORPHANED" in self.s.c.mon(self.console), 60, "the orphan")
        self.change(maintenance_mode="false")
        self.expect_running([], ["db.old@node3"])

    def refresh_accepts_a_change(self):
        self.begin(service("old", gate="first"))
        self.change_in_maintenance(service("old", gate="second"), self.refresh)
        self.expect_no_call()

    def released_by_cleanup(self):
        self.begin(service("old"))
        self.change(maintenance_mode="true")
        self.delete_services()
        self.refresh("-N", self.member.name)
        self.restart()
        time.sleep(LOOK_S)
        self.change(maintenance_mode="false")
        self.expect_running(["db.old@node3"])

    def renamed_in_maintenance(self):
        self.begin(address("10.77.0.83", "db-old"), name="db-old")
        self.change(maintenance_mode="true")
        self.delete_services()
        self.change(address("10.77.0.83", "db-new"), cibs.location("db-new", "node3", 0))
        self.restart()
        time.sleep(LOOK_S)
        self.change(maintenance_mode="false")
        history = self.console.run("cibadmin", "-Q", "-o", "status").stdout
        expect("db-old_stop_0" not in history and "db-new_start_0" not in history, history)

    def report(self):
        return self.s.text("calls") + self.s.report()

    def steps(self):
        return [(f"{self.name}: {name}", step) for name, step in (
            ("the cluster starts", self.set_up),
            ("an address changes after a refresh [former-values]", self.address_changes_after_refresh),
            ("a value changes, and Pacemaker restarts", self.changed_and_restarted),
            ("a clone's value changes, also on a remote node", self.clone_with_remote_instance),
            ("a value changes after a live migration", self.changed_after_live_migration),
            ("the agent changes", self.agent_changes),
            ("the values cannot be saved", self.run_is_full),
            ("a refresh accepts a value that does not identify the service", self.refresh_accepts_a_change),
            ("a resource is deleted after a refresh", self.deleted_after_refresh),
            ("a resource is deleted, and Pacemaker restarts [forgotten-orphan]", self.deleted_and_restarted),
            ("a cleanup releases a deleted resource", self.released_by_cleanup),
            ("a rename in maintenance restarts nothing", self.renamed_in_maintenance))]


if __name__ == "__main__":
    labtest.main(lambda args: [FormerValues(name, args.build) for name in STACKS])
