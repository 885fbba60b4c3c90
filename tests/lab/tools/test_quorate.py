#!/usr/bin/env python3
# check: rest long-lab, 240 s
# check: rest long-lab, 240 s: --beside debian
# check: rest debian13, 240 s: --beside debian13
"""Each subcommand of quorate on a cluster with fencing, as root and under ACLs, and the guide's page on git.
When a command ends, the agents' own files must show its result (TAP).

--beside: the stack of the third node. One of upstream's is the DC."""
import os
import xml.etree.ElementTree as ET

from lib import cibs
from lib.hosts import guide, labtest, planned
from lib.hosts import lab as L
from lib.hosts.planned import DIFFERS, FAILED, NO_PERMISSION, NODES, NOT_CONFIRMED, PASSWORD, TIMED_OUT
from lib.tap import expect

PAGE = "guide/configuration-in-git.md"
ROLES = {"look": [("read", "/cib")],
         "run-web": [("write", "//group[@id='web']")],
         "no-secrets": [("deny", "//nvpair[@name='passwd']")]}
USERS = {"watcher": ["look"], "helper": ["look", "run-web"], "blinkered": ["look", "run-web", "no-secrets"]}


def acls():
    roles = [cibs.element("acl_role", "".join(
        cibs.element("acl_permission", id=f"{role}-{kind}", kind=kind, xpath=path) for kind, path in rights),
        id=role) for role, rights in ROLES.items()]
    targets = [cibs.element("acl_target", "".join(cibs.element("role", id=role) for role in own), id=user)
               for user, own in USERS.items()]
    return cibs.element("configuration", cibs.element("acls", "".join(roles + targets)))


class Subcommands(planned.Planned):
    def __init__(self, third, build):
        super().__init__(["ours+shells", "ours", third, "ours"], build, "t-quorate-" + third[-1])

    def start_members(self):
        """Any node can win the first election, so upstream's runs alone until it is the DC."""
        if self.three.stack != "ours":
            self.c.start_stack([self.three])
            L.wait_until(lambda: self.c.online(self.three), 120, "upstream's node to become the DC")
        super().start_members()

    def form(self):
        key = os.urandom(256)
        self.spare[0].boot()
        self.begin()
        for h in self.c.hosts + self.spare:
            h.write("/etc/pacemaker/authkey", key, 0o640)
            h.run("chgrp", "haclient", "/etc/pacemaker/authkey")
        expect(self.three.stack == "ours" or self.c.dc() == self.three.name, "upstream's node is not the DC")

    def status(self):
        status = self.quorate("status")
        services = {service["id"]: service for service in status["services"]}
        expect(status["healthy"] and [node["state"] for node in status["nodes"]] == ["online"] * 3, status)
        expect([place["node"] for place in services["web"]["places"]] == self.hosts_of("site"), status)
        expect("db-clone" in self.one.out("quorate"), "the bare command shows no status")

    def only_asks(self):
        before = self.configuration()
        self.quorate("stop", "web", "--dry-run")
        self.quorate("stop", "web", status=NOT_CONFIRMED)
        expect(self.configuration() == before and self.hosts_of("site"), "something has changed")

    def stop_and_start(self):
        self.change("stop", "web")
        expect(not self.hosts_of("vip") + self.hosts_of("site"), "web still runs")
        expect(self.quorate("stop", "web", "--yes")["result"] == "nothing-to-do", "a second stop acts")
        self.change("start", "web")
        self.host_of("site")

    def restart(self):
        with self.calls() as calls:
            self.change("restart", "vip")
        expect(calls == ["site stop", "vip stop", "vip start", "site start"], calls)
        expect(not self.locations(), self.locations())

    def move(self):
        node = self.elsewhere("site")
        self.change("move", "web", node)
        self.c.wait_rest()
        expect(self.host_of("site") == node and not self.locations(), self.c.mon())

    def switchover(self):
        node = self.elsewhere("db", "promoted")
        self.change("switchover", "db-clone", node)
        expect(self.host_of("db", "promoted") == self.host_of("app") == node, self.c.mon())
        best, unfit = (other for other in NODES if other != node)
        self.one.run("crm_attribute", "-l", "reboot", "-N", unfit, "-n", "master-db", "-v", "-1000")
        L.wait_until(lambda: 'value="-1000"' in self.one.out("cibadmin", "-Q", "-o", "status"), 10, "a score")
        self.c.wait_rest()
        self.refused("unfit-replica", "switchover", "db-clone", unfit, "--force")
        self.change("switchover", "db-clone")
        expect(self.host_of("db", "promoted") == best and not self.locations(), self.c.mon())
        self.one.run("crm_attribute", "-l", "reboot", "-N", unfit, "-n", "master-db", "-v", "5")

    def pin_ban_clear(self):
        node = self.elsewhere("site")
        self.change("pin", "web", node)
        expect(self.host_of("site") == node and self.locations() == ["cli-prefer-web"], self.locations())
        self.change("clear", "web")
        self.change("ban", "web", node)
        expect(self.host_of("site") != node, self.c.mon())
        expect(self.locations() == ["cli-ban-web-on-" + node], self.locations())
        self.change("ban", "web", self.host_of("site"))
        self.refused("service-down", "standby", self.host_of("site"))
        self.change("clear", "web")
        expect(not self.locations(), self.locations())

    def standby(self):
        node = self.host_of("db", "promoted")
        self.change("standby", node)
        expect(node not in self.hosts_of("db") and self.host_of("app") != node, self.c.mon())
        self.change("unstandby", node)
        expect(self.hosts_of("db") == NODES, self.c.mon())

    def cleanup(self):
        self.change("stop", "fragile")
        with self.flag("broken"):
            result = self.quorate("start", "fragile", "--yes", status=FAILED)
            expect("the disk is full" in result["failures"][0]["text"], result)
            L.wait_until(lambda: self.c.mon().count("the disk is full") == 3, 30, "a failure on each node")
            self.c.wait_rest()
        self.change("cleanup", "fragile")
        expect("is running on" in self.one.out("crm_resource", "--locate", "-r", "fragile"), self.c.mon())

    def times_out(self):
        with self.during("stop", self.one, "stop", "site", "--timeout", "2s") as command:
            status, result = command.end()
        expect(status == TIMED_OUT, result)
        self.c.wait_rest()
        self.change("start", "site")

    def maintenance(self):
        """The administrator stops a service by hand. It has no monitor, so only a probe can find that."""
        for scope in ([], ["web"], [self.host_of("site")]):
            self.change("maintenance", "on", *scope)
            self.by_name(self.host_of("site")).run("rm", "/run/scored.site")
            self.change("maintenance", "off", *scope)
            self.host_of("site")
        self.one.sh("quorate export >/root/managed.xml")
        self.one.run("crm_resource", "-r", "web", "--meta", "-p", "is-managed", "-v", "false")
        self.by_name(self.host_of("site")).run("rm", "/run/scored.site")
        self.change("apply", "/root/managed.xml")
        self.by_name(self.host_of("site")).run("test", "-e", "/run/scored.site")

    def stale_plan(self):
        node = self.host_of("site")
        plan = self.quorate("standby", node, "--dry-run")["plan"]["id"]
        self.change("move", "web", self.elsewhere("site"))
        self.refused("stale-plan", "standby", node, "--expect", plan)
        self.change("stop", "queue", "--expect", self.quorate("stop", "queue", "--dry-run")["plan"]["id"])
        self.change("undo")

    def other_programs(self):
        for words, wanted in ((["why", "--resource", "web"], "web"), (["history"], "site"),
                              (["what-if"], "survive"), (["check", "--help"], "quorate-check"),
                              (["roll", "--help"], "quorate-roll"), (["test-agent", "--help"], "agent")):
            said = self.one.run("quorate", *words, check=False)
            expect(said.returncode in (0, 1) and wanted in said.stdout, f"{words}: {said.stdout}")

    # ---- files ----

    def guide(self):
        def interval():
            return ET.fromstring(self.configuration()).find(".//*[@id='queue']//op").get("interval")

        recipe = guide.Recipe(PAGE, self.c.hosts)
        recipe.follow("Export")
        expect(PASSWORD not in self.one.read("/root/cluster.xml"), "the export has the password")
        said = recipe.follow("Change it")
        expect("15s" in said and interval() == "15s" and PASSWORD in self.configuration(), said)
        self.quorate("plan", "/root/cluster.xml")
        recipe.follow("Undo")
        expect(interval() == "10s", self.configuration())
        self.quorate("plan", "/root/cluster.xml", status=DIFFERS)
        expect(recipe.headings()[1:] == ["Export", "Change it", "Undo", "The syntax of crmsh"],
               recipe.headings())

    def crm_syntax(self):
        def plan(text, status):
            self.one.write("/root/site.crm", text)
            return self.quorate("plan", "/root/site.crm", status=status)

        text = self.one.out("quorate", "export", "--crm")
        expect("group web vip site" in text and PASSWORD not in text, text)
        plan(text, 0)
        changed = plan(text.replace("interval=10s", "interval=12s"), DIFFERS)["plan"]["differences"]
        expect(changed and all(line.startswith("changed interval") for line in changed), changed)
        self.change("apply", "/root/site.crm")
        expect(PASSWORD in self.configuration(), self.configuration())
        self.change("undo")
        plan(text.replace("\n", "\r\n").encode("utf-8-sig"), 0)
        self.crm_values(text, plan)
        # crmsh succeeds with the first, and quotes the secret of the second
        for wrong, word in ((text.replace("web vip site", "web vip seit"), "seit"),
                            (f"{text}\nprimitive p Dummy params passwd={PASSWORD} op\n", "primitive p")):
            expect(word in plan(wrong, 65)["message"], word)
        expect("quorate-crm" not in self.one.out("ls", "/tmp"), "a copy is left")
        self.quorate("export", "--crm", host=self.two, status=FAILED)

    def crm_values(self, text, plan):
        """crmsh itself writes the first value as &#246;, and loses a blank of the second."""
        value = "Gr\u00f6\u00dfe &#228;"
        plan(f'{text}\nprimitive p ocf:lab:Scored params value="{value}"\n'.encode(), DIFFERS)
        self.change("apply", "/root/site.crm")
        expect(self.one.out("crm_resource", "-r", "p", "-g", "value").strip() == value, self.configuration())
        plan(self.one.out("quorate", "export", "--crm").encode(), 0)
        self.change("undo")
        self.one.run("crm_resource", "-r", "queue", "--meta", "-p", "note", "-v", "\u00e4  b")
        expect("note" in self.quorate("export", "--crm", status=FAILED)["message"], "a value is altered")
        self.one.run("crm_resource", "-r", "queue", "--meta", "-d", "note")

    def files_of_other_tools(self):
        self.one.sh("cibadmin -Q >/root/1.xml; crm configure show xml >/root/2.xml; "
                    "pcs cluster cib /root/3.xml; crm_shadow --batch --force --create copy")
        for path in ("/root/1.xml", "/root/2.xml", "/root/3.xml", "/var/lib/pacemaker/cib/shadow.copy"):
            self.quorate("plan", path)

    def private_parameter(self):
        """Only the agent's metadata says that pin is a secret. No history has it yet."""
        def edit(configuration):
            pairs = cibs.pairs("instance_attributes", "fragile-p", {"pin": PASSWORD, "slot": "left"})
            configuration.find(".//primitive[@id='fragile']").append(ET.fromstring(pairs))

        lines = self.change("apply", self.edited(edit))["plan"]["differences"]
        expect(lines == ["added pin of primitive fragile: ****", "added slot of primitive fragile: left"],
               lines)
        expect(PASSWORD not in self.one.out("quorate", "export"), "the export has the secret")

    def rename(self):
        def edit(configuration):
            configuration.find(".//primitive[@id='vip']").set("id", "address")

        with self.calls() as calls:
            self.change("apply", self.edited(edit))
            self.change("undo")
        expect(calls == ["site stop", "vip stop", "address start", "site start",
                         "site stop", "address stop", "vip start", "site start"], calls)
        expect(not self.locations(), self.locations())

    def delete(self):
        """As orphans, without their order, the two would stop together."""
        def edit(configuration):
            planned.remove(configuration, "db-clone", "app", "db-clone-app", "app-with-db-clone")

        with self.calls() as calls:
            self.change("apply", self.edited(edit))
        expect(calls == ["app stop", "db demote"] + ["db stop"] * 3, calls)
        expect(not self.locations() and "db-clone" not in self.configuration(), self.configuration())
        self.change("undo")
        self.wait_services()

    def reorder(self):
        def edit(configuration):
            for parent in (configuration.find("resources"), configuration.find(".//group")):
                parent[:] = reversed(parent)

        before = self.one.out("quorate", "export")
        self.change("apply", self.edited(edit))
        self.quorate("plan", "/etc/edited.xml")
        theirs = self.three.out("cibadmin", "-Q", "-l", "-o", "resources")
        expect(theirs.index('id="site"') < theirs.index('id="vip"'), theirs)
        self.change("undo")
        expect(self.one.out("quorate", "export") == before, "the undo has not restored the order")

    def remote_node(self):
        def edit(configuration):
            connection = cibs.primitive("node4", cibs.REMOTE, {"server": L.NET[0] + ".4"},
                                        ops=cibs.op("node4", "monitor", "30s"))
            configuration.find("resources").append(ET.fromstring(connection))
            configuration.find("constraints").append(ET.fromstring(cibs.ban("db-clone", "node4")))

        self.spare[0].run("systemctl", "start", "pacemaker_remote")
        self.change("apply", self.edited(edit))
        self.change("move", "web", "node4")
        expect(self.host_of("site") == "node4", self.c.mon())
        self.change("standby", "node4")
        expect(self.host_of("site") != "node4", self.c.mon())
        self.change("unstandby", "node4")
        self.change("move", "web", "node4")
        self.change("apply", self.edited(lambda found: planned.remove(found, "node4", "db-clone-on-node4")))
        expect(self.host_of("site") != "node4" and not self.a.requests, self.c.mon())

    # ---- other users ----

    def under_acls(self):
        for h in self.c.hosts:
            for user in USERS:
                h.run("useradd", "--create-home", "--groups", "haclient", user)
        self.one.run("cibadmin", "-M", "-c", "-o", "configuration", "-p", input=acls())
        self.one.run("crm_attribute", "-n", "enable-acl", "-v", "true")
        self.c.wait_rest()
        before = self.configuration()
        self.quorate("status", user="watcher")
        self.quorate("stop", "web", "--dry-run", user="watcher")
        self.quorate("stop", "web", "--yes", user="watcher", status=NO_PERMISSION)
        self.quorate("stop", "queue", "--yes", user="helper", status=NO_PERMISSION)
        self.refused("cannot-forecast", "stop", "web", user="blinkered")
        expect(self.configuration() == before, "a user without the right has changed the configuration")
        self.change("stop", "web", user="helper")
        expect(not self.hosts_of("site"), self.c.mon())
        expect(self.quorate("undo", "--yes", user="watcher")["result"] == "nothing-to-do", "another's record")
        record = self.one.sh("stat -c '%a %U' /home/helper/.local/state/quorate/undo-*").stdout
        expect(record == "600 helper\n", record)
        self.change("undo", user="helper")
        self.host_of("site")

    def files_under_acls(self):
        def edit(configuration):
            configuration.find(".//primitive[@id='site']").set("description", "the shop")

        self.quorate("apply", self.edited(edit), "--yes", user="watcher", status=NO_PERMISSION)
        self.quorate("apply", "/etc/edited.xml", "--yes", "--force", user="blinkered", status=NO_PERMISSION)
        self.change("apply", "/etc/edited.xml", user="helper")
        expect("the shop" in self.configuration() and PASSWORD in self.configuration(), self.configuration())
        partial = self.one.run("runuser", "-u", "blinkered", "--", "quorate", "export", check=False)
        expect(partial.returncode == NO_PERMISSION and "<cib" not in partial.stdout, partial.stdout)
        for line in "quorate what-if", "quorate why web", "crm_mon -1 --include=diagnosis", "crm_verify -LV":
            for user, is_told in ("blinkered", True), ("watcher", False):
                said = self.one.sh(f"runuser -u {user} -- {line} 2>&1", check=False).stdout
                expect(("hides a part of the CIB" in said) == is_told, f"{user}: {line}: {said}")

    # ---- a node that is lost ----

    def confirm_off(self):
        """The export from before this failover must plan nothing after it."""
        if self.host_of("db", "promoted") != "node2":
            self.change("switchover", "db-clone", "node2")
        self.one.run("crm_attribute", "-n", "stonith-max-attempts", "-v", "1")
        self.one.sh("quorate export >/root/before.xml; cibadmin -Q >/root/whole.xml")
        self.refused("not-confirmable", "confirm-off", "node2", "--force")
        self.a.mode = "refuses"
        self.two.power_off()
        L.wait_until(lambda: "the switch refuses" in self.c.mon() and self.c.idle(), 60, "a failed fencing")
        self.change("confirm-off", "node2")
        L.wait_until(lambda: self.hosts_of("app"), 30, "the failover")
        self.c.wait_rest()
        for path in ("/root/before.xml", "/root/whole.xml"):
            self.quorate("plan", path)
        self.one_writer()

    def steps(self):
        return [(f"beside {self.three.stack}: {name}", step) for name, step in [
            ("three nodes run the services", self.form),
            ("status", self.status),
            ("a dry run, and a command that cannot ask, change nothing", self.only_asks),
            ("stop and start", self.stop_and_start),
            ("restart", self.restart),
            ("move leaves no constraint", self.move),
            ("switchover takes a fit replica, and refuses an unfit one", self.switchover),
            ("pin, ban and clear; the last node of a service stays", self.pin_ban_clear),
            ("standby and unstandby", self.standby),
            ("a start fails with the agent's reason; cleanup", self.cleanup),
            ("a slow stop times out", self.times_out),
            ("the end of a maintenance finds what really runs", self.maintenance),
            ("a stale plan is refused", self.stale_plan),
            ("the other programs are run", self.other_programs),
            (PAGE, self.guide),
            ("the files of cibadmin, crmsh, pcs and crm_shadow plan nothing", self.files_of_other_tools),
            ("a file in the syntax of crmsh", self.crm_syntax),
            ("a parameter that the agent declares private is masked", self.private_parameter),
            ("apply and undo stop a resource before they rename it", self.rename),
            ("apply stops resources in their order before it deletes them", self.delete),
            ("apply changes the order on every node", self.reorder),
            ("a remote node is added, put in standby and deleted", self.remote_node),
            ("users change what their ACLs allow", self.under_acls),
            ("a user who sees only a part can neither export nor apply", self.files_under_acls),
            ("confirm-off, after which an earlier export plans nothing", self.confirm_off)]]


if __name__ == "__main__":
    options = labtest.parser()
    options.add_argument("--beside", choices=["ours", "debian", "debian13"], default="ours")
    labtest.main(lambda args: Subcommands(args.beside, args.build), options)
