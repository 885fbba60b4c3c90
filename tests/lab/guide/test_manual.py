#!/usr/bin/env python3
# check: rest long-lab, 400 s
"""The guide's pages on configuration, typed in their order on one cluster. Every command succeeds, and the
cluster then does what the page says (TAP).

The lab has neither power strips nor libvirt: those two sections are loaded into a shadow copy."""
import os
import re
import xml.etree.ElementTree as ET

from lib.hosts import cluster, guide, labtest, premises
from lib.hosts import lab as L
from lib.hosts.power import PowerSwitch
from lib.tap import expect

NAMES = {r"\bpower-delta\b": "power-node4", r"\bedge\b": "node5"}
NEW_ADDRESS = L.NET[0] + ".44"
ON_A_COPY = ("Fencing levels", "A guest node")
NEEDS_A_BMC = "Change a BMC's password"        # test_guide_two_nodes.py types it
THREE = ["node1", "node2", "node3"]


class Switch(PowerSwitch):
    """A machine keeps its plug when it is renamed."""

    def act(self, action, name):
        return super().act(action, "node4" if name == "epsilon" else name)


class Manual:
    def __init__(self, build):
        self.lab = L.new_lab("t-manual", ["ours+shells"] * 5, build)
        self.c = cluster.Cluster(self.lab)
        self.all, self.one = self.c.hosts, self.c.hosts[0]
        self.delta = self.all[3]
        self.switch = Switch(self.lab, guide.POWER_PORT, self.c.start_stack)
        self.said = {}      # command -> its output
        self.queue = []     # where it ran after each failure
        self.before = {"Undo a change": self.wrong_change, "Rebuild the cluster": self.lose_all,
                       "Add a node": lambda: self.members(4), "Replace a node": self.lose_gamma,
                       "Change a node's address": lambda: self.members(3),
                       "Remove a node": lambda: self.members(3)}

    def start(self):
        guide.install_boards(self.all)
        premises.allow_ssh(self.lab)
        self.c.configure()
        self.members(3)
        self.c.configure()
        for h in self.all[3:]:
            self.forget(h)
        cluster.Cluster(self.lab).boot()
        self.c.form()
        first_page = guide.Recipe("guide.md", self.c.hosts)
        for command in first_page.section("Add fencing and a service"):
            first_page.type(command)
        self.c.wait_page(THREE)

    def members(self, count):
        self.c.hosts = self.all[:count]

    @staticmethod
    def forget(host):
        L.run("find", *(host.path(folder)
                        for folder in ("/etc/corosync", "/var/lib/pacemaker/cib", "/var/lib/corosync")),
              "-type", "f", "-delete", check=False)

    # ---- typing ----

    def type(self, recipe, command):
        if command.section == "Rename a node" and command.text.startswith("sed"):
            self.rename_machine()
        if command.text == "$EDITOR /etc/corosync/corosync.conf":
            if command.section == "Change a node's address" and not self.delta_is_listed():
                self.move_machine()
            self.one.write("/etc/corosync/corosync.conf", L.corosync_conf(self.c.hosts))
            return
        if command.text == "crm_mon -1":
            self.c.wait_complete()
        if command.text.startswith("stonith_admin --history"):
            self.hang_gamma()
        on_copy = command.section in ON_A_COPY
        self.said[command.text] = \
            recipe.type(command._replace(text="CIB_shadow=copy " * on_copy + command.text))
        if command.text.startswith(("crm configure load", "crm_resource --fail", "crm resource", "runuser")):
            self.watch(command.text)

    def watch(self, text):
        """What the pages say of a single command."""
        if "--fail" in text:
            count = 'value="%d"' % (len(self.queue) + 1)
            self.wait(lambda: count in self.one.run("attrd_updater", "-Q", "-N", "node2", "-n",
                                                    "fail-count-queue#asyncmon_0", check=False).stdout)
        self.c.wait_rest()
        if "--fail" in text:
            self.queue.append(self.places("queue"))
        else:
            rsc = "queue" if "queue" in text else "node5" if "edge" in text else "web"
            running = bool(self.places(rsc))
            expect(running != ("stop" in text.lower()), self.c.mon())

    def section(self, page, heading):
        self.before.get(heading, lambda: None)()
        recipe = guide.Recipe(page, self.c.hosts, {**NAMES, r"\bdelta\b": self.delta.name}, self.all)
        if heading in ON_A_COPY:
            self.one.run("crm_shadow", "--batch", "--force", "--create", "copy")
        for command in recipe.section(heading):
            self.type(recipe, command)
        self.c.wait_complete()
        self.c.wait_rest()
        getattr(self, "after_" + re.sub(r"\W+", "_", heading.lower()))()

    def wait(self, condition):
        L.wait_until(condition, 90, self.c.mon)

    def places(self, resource, role=None):
        state = ET.fromstring(self.one.out("crm_mon", "--output-as=xml"))
        return sorted(node.get("name") for found in state.iterfind("resources//resource[@id='%s']" % resource)
                      if role in (None, found.get("role")) for node in found)

    def output(self, beginning):
        return next(said for text, said in reversed(self.said.items()) if text.startswith(beginning))

    def on_copy(self, *command):
        return self.one.out("env", "CIB_shadow=copy", *command)

    # ---- resources.md ----

    def after_resources(self):
        expect(len(self.places("vip")) == len(self.places("web")) == 1, self.c.mon())
        self.c.wait_page(self.places("vip"))

    def after_clones(self):
        expect(self.places("ping") == THREE, self.c.mon())
        self.wait(lambda: self.one.run("attrd_updater", "-QA", "-n", "pingd",
                                       check=False).stdout.count('value="1"') == 3)

    def after_promotable_clones(self):
        self.wait(lambda: len(self.places("db", "Promoted")) == len(self.places("db", "Unpromoted")) == 1)

    # ---- constraints.md ----

    def after_location(self):
        self.c.wait_page(["node1"])
        expect("website-home" in self.output("crm_simulate -L --explain"), self.output("crm_simulate"))

    def after_colocation_and_order(self):
        expect(self.places("web") == self.places("db", "Promoted") != [], self.c.mon())

    def after_resource_sets(self):
        plan = self.one.out("crm_simulate", "-LS", "--op-inject",
                            "web_monitor_20000@%s=7" % self.places("web")[0])
        expect(all(re.search(r"Restart +%s .*required website" % job, plan) for job in ("report", "mailer")),
               plan)

    def after_rules(self):
        expect(self.places("report") == ["node3"] and self.places("web"), self.c.mon())
        night = self.one.out("crm_simulate", "-LS", "--set-datetime", "2027-01-04 18:00:00")
        for plan, state in ((self.output("crm_simulate -LS"), "Stopped"), (night, "Started")):
            expect(re.findall(r"mailer\t.*:\t *(\w+)", plan)[-1] == state, plan)

    # ---- failures.md ----

    def after_a_resource_fails(self):
        first, second = self.queue
        expect(first == ["node2"] and second not in ([], first), "it ran on %s" % self.queue)
        expect("value=1" in self.output("crm_failcount"), self.output("crm_failcount"))
        expect(self.places("queue") == second and "Failed" not in self.c.mon(), self.c.mon())

    def after_fencing_levels(self):
        levels = ET.fromstring(self.on_copy("cibadmin", "-Q", "-o", "fencing-topology"))
        found = [(level.get("target"), level.get("index"), level.get("devices")) for level in levels]
        expect(found == [("node1", "1", "power-node1"), ("node1", "2", "strip-a,strip-b")], str(found))
        self.on_copy("crm_verify", "-L")

    def hang_gamma(self):
        """A container has no kernel of its own to crash, so its corosync is frozen."""
        self.all[2].run("kill", "-STOP", *map(str, self.all[2].pids("corosync")))
        self.wait(lambda: "successful" in self.one.out("stonith_admin", "--history", "node3"))

    def after_try_a_hung_node(self):
        expect("reboot of node3 successful" in self.output("stonith_admin --history"), self.c.mon())
        self.wait(lambda: self.places("report") == ["node3"])

    # ---- access-control.md ----

    def refused(self, user, resource):
        done = self.one.run("runuser", "-u", user, "--", "crm_resource", "-r", resource, "--meta", "-p",
                            "target-role", "-v", "Stopped", check=False)
        expect(done.returncode != 0 and "Insufficient privileges" in done.stdout, done.stdout)

    def after_users_and_roles(self):
        expect("website" in self.one.out("runuser", "-u", "watcher", "--", "crm_mon", "-1"),
               "watcher sees nothing")
        self.refused("watcher", "queue")
        self.refused("helper", "website")

    def after_hide_a_password(self):
        """Only a user who cannot see the passwords is told of restarts."""
        expect("Restart" not in self.output("crm_simulate"), self.output("crm_simulate"))
        self.one.run("cibadmin", "--modify", "--xml-text", '<acl_role id="look"><acl_permission id="hide" '
                     'kind="deny" xpath="//nvpair[@name=\'password\']"/></acl_role>')
        plan = self.one.out("runuser", "-u", "watcher", "--", "crm_simulate", "-LS")
        expect(re.search(r"Restart +power-node1", plan), plan)
        self.one.run("cibadmin", "--delete", "--xml-text", '<acl_permission id="hide"/>')

    def after_a_mistyped_xpath(self):
        expect("invalid-permission" not in self.output("crm_verify"), self.output("crm_verify"))

    def after_who_may_fence_a_node_or_set_its_attributes(self):
        statuses = [self.one.run("runuser", "-u", user, "--", "stonith_admin", "--history", "node1",
                                 "--cleanup", check=False).returncode for user in ("helper", "watcher")]
        expect(statuses == [0, 4], str(statuses))

    def after_test_it(self):
        expect("WRITABLE" in self.output("cibadmin --query --user"), self.output("cibadmin"))

    # ---- backup.md ----

    def after_back_up(self):
        for h in self.c.hosts[1:]:
            L.run("cp", self.one.path("/root/cluster-files.tar.gz"), h.path("/root/cluster-files.tar.gz"))

    def wrong_change(self):
        """By a colleague, so the reader has nothing to undo."""
        self.one.sh("rm -rf /root/.local/state/quorate")
        self.one.run("crm_resource", "-r", "queue", "--meta", "-p", "target-role", "-v", "Stopped")
        self.c.wait_rest()

    def after_undo_a_change(self):
        plan = self.output("quorate apply")
        expect("target-role of primitive queue" in plan and self.places("queue"), plan + self.c.mon())

    def lose_all(self):
        for h in self.c.hosts:
            h.power_off()
            h.boot()
            h.run("systemctl", "stop", "pacemaker", "corosync")
            self.forget(h)

    def after_rebuild_the_cluster(self):
        self.c.wait_page(THREE)

    # ---- nodes.md ----

    def after_add_a_node(self):
        self.wait(lambda: self.places("ping") == THREE + ["node4"])

    def lose_gamma(self):
        self.all[2].run("systemctl", "stop", "pacemaker", "corosync")
        self.forget(self.all[2])

    def after_replace_a_node(self):
        self.wait(lambda: self.places("report") == ["node3"])

    def change_dns(self, old, new):
        for h in self.all:
            h.write("/etc/hosts", h.read("/etc/hosts").replace(old, new))

    def rename_machine(self):
        self.change_dns("node4", "epsilon")
        self.delta.sh("echo epsilon >/etc/hostname && hostname epsilon")
        self.delta.name = "epsilon"

    def expect_no_old_name(self):
        """Apart from the ID of its fence device, and from claims that hold nothing any more."""
        self.wait(lambda: self.places("ping") == ["epsilon"] + THREE)
        for h in self.c.hosts:
            known = h.sh("cibadmin -Q && crm_mon -1A && crm_node -l && corosync-quorumtool -l && "
                         "attrd_updater -QA -n pingd").stdout
            ghosts = [line for line in known.splitlines()
                      if "node4" in line.replace("power-node4", "") and 'released="true"' not in line]
            expect(not ghosts, "%s knows the old name:\n%s" % (h.name, "\n".join(ghosts)))

    def after_rename_a_node(self):
        self.expect_no_old_name()
        before = self.delta.leader()
        self.one.run("stonith_admin", "--reboot", "epsilon")
        self.wait(lambda: self.delta.leader() not in (None, before))
        self.c.wait_complete()
        self.c.wait_rest()
        self.expect_no_old_name()

    def delta_is_listed(self):
        return self.delta.name in self.one.read("/etc/corosync/corosync.conf")

    def move_machine(self):
        old, self.delta.addresses[0] = self.delta.addresses[0], NEW_ADDRESS
        L.ip(self.delta.netns, ["addr del %s/24 dev eth0" % old, "addr add %s/24 dev eth0" % NEW_ADDRESS])
        self.change_dns(old + " ", NEW_ADDRESS + " ")
        self.members(4)

    def after_change_a_node_s_address(self):
        self.wait(lambda: self.delta.name in self.places("ping"))
        link = re.escape(NEW_ADDRESS) + r"\) enabled connected"
        self.wait(lambda: all(re.search(link, h.out("corosync-cfgtool", "-n")) for h in self.all[:3]))

    def after_remove_a_node(self):
        left = self.one.sh("cibadmin -Q -o configuration && crm_mon -1 && crm_node -l").stdout
        expect("node4" not in left and "epsilon" not in left, left)
        expect(re.search(r"Expected votes: +3\n", self.one.out("corosync-quorumtool")),
               "its vote is expected")

    # ---- remote-nodes.md ----

    def after_the_key(self):
        expect(self.all[4].pids("pacemaker-remoted"), "pacemaker-remoted does not run")

    def after_a_remote_node(self):
        self.wait(lambda: self.places("batch") == ["node5"] and "node5" in self.places("ping"))
        expect("RemoteOnline: [ node5 ]" in self.all[4].out("crm_mon", "-1"), "crm_mon fails there")

    def after_a_guest_node(self):
        plan = self.on_copy("crm_simulate", "-LS")
        expect("GuestOnline: [ guest1" in plan, plan)

    def healthy(self):
        self.c.wait_page(THREE)
        expect("Failed" not in self.c.mon(), self.c.mon())
        fenced = [request[1:] for request in self.switch.requests]
        expect(fenced == [("reboot", "node3"), ("reboot", "epsilon")], "fenced: %s" % fenced)

    def steps(self):
        pages = [page for page, test in guide.PAGES.items() if test == os.path.basename(__file__)]
        return [("three nodes with fencing and the web server", self.start),
                *(("%s: %s" % (page, heading), lambda p=page, h=heading: self.section(p, h))
                  for page in pages for heading in guide.Recipe(page, []).headings()
                  if heading != NEEDS_A_BMC),
                ("nothing has failed, and only the hung and the renamed node were fenced", self.healthy)]

    def report(self):
        return self.c.mon()


if __name__ == "__main__":
    labtest.main(lambda args: Manual(args.build))
