#!/usr/bin/env python3
# check: full lab, 45 s: --until 'a move that fails'
# check: rest long-lab, 240 s
# check: rest long-lab, 240 s: --beside debian
"""quorate judges a change by what has happened, and takes it back if it has taken a service down (TAP).

--beside: the stack of the third node. One of upstream's is the DC."""
import contextlib
import time
import xml.etree.ElementTree as ET

from lib import cibs, tap
from lib.hosts import labtest, planned
from lib.hosts import lab as L
from lib.hosts.planned import FAILED, NODES, NOT_CONFIRMED, REFUSED, TIMED_OUT
from lib.tap import expect


def with_value(name, value):
    def edit(configuration):
        pairs = cibs.pairs("instance_attributes", name + "-p", {"value": value})
        configuration.find(f".//primitive[@id='{name}']").append(ET.fromstring(pairs))
    return edit


def named(events):
    return {event.get("resource") or event["node"]: event for event in events}


class Results(planned.Planned):
    def __init__(self, third, build):
        super().__init__(["ours", "ours", third], build, "t-results-" + third[-1])

    def fails(self, *words, back):
        result = self.quorate(*words, "--yes", status=FAILED)
        tap.note(result["message"].splitlines())
        expect(result["result"] == "failed" and result["taken_back"] == back, result)
        return result

    def failing(self, name, action, node):
        return self.flag(f"fail.{name}.{action}.{node}")

    def is_as_before(self, export):
        """Without waiting: the command has ended with that."""
        expect(self.one.out("quorate", "export") == export, self.configuration())
        expect("Failed" not in self.c.mon(), self.c.mon())
        expect("fail-count" not in self.one.out("cibadmin", "-Q"), "a fail count is left")
        expect(all(len(self.hosts_of(name)) == 1 for name in ("app", "vip", "site")), self.c.mon())

    def forget_failures(self):
        self.one.run("crm_resource", "--cleanup")
        self.wait_services()

    def wrong_value(self):
        self.change("stop", "queue")
        before = self.one.out("quorate", "export")
        result = self.fails("apply", self.edited(with_value("site", "wrong")), back="done")
        self.is_as_before(before)
        expect(sorted(failure["node"] for failure in result["failures"]) == NODES, result)
        expect(named(result["interruptions"])["web"]["over"] and not result["down"], result)
        self.change("restart", "vip")
        expect("quorate stop queue" in self.change("undo")["plan"]["text"], "the record for undo is lost")

    def failed_move(self):
        before, node = self.one.out("quorate", "export"), self.elsewhere("site")
        with self.failing("site", "start", node):
            self.fails("move", "web", node, back="done")
        self.is_as_before(before)

    def failed_pin(self):
        before, node = self.one.out("quorate", "export"), self.elsewhere("site")
        with self.failing("site", "start", node):
            self.fails("pin", "web", node, back="done")
        self.is_as_before(before)

    def kept(self):
        result = self.fails("apply", self.edited(with_value("site", "wrong")), "--keep", back="kept")
        expect("web" in named(result["down"]) and "wrong" in self.configuration(), result)
        self.quorate("undo", "--yes", "--force")
        self.forget_failures()

    def timeout(self):
        path = self.edited(with_value("site", "new"))
        with self.during("start", self.one, "apply", path, "--timeout", "3s") as command:
            status, result = command.end()
        expect(status == TIMED_OUT and result["taken_back"] is None, result)
        expect('"new"' in self.configuration(), self.configuration())
        self.wait_services()
        self.change("undo")

    def fence_device(self):
        def edit(configuration):
            configuration.find(".//primitive[@id='power']//nvpair[@name='ipport']").set("value", "7")

        before = self.one.out("quorate", "export")
        self.fails("apply", self.edited(edit), back="done")
        self.is_as_before(before)

    def follower(self):
        home = self.host_of("db", "promoted")
        before, others = self.one.out("quorate", "export"), [node for node in NODES if node != home]
        with self.failing("app", "start", others[0]), self.failing("app", "start", others[1]):
            for words in (["switchover", "db-clone", others[0]], ["standby", home]):
                self.fails(*words, back="done")
                expect(self.host_of("db", "promoted") == self.host_of("app") == home, self.c.mon())
                self.is_as_before(before)

    def recovered(self):
        node = self.host_of("site")
        plan = self.quorate("ban", "web", node, "--dry-run")["plan"]
        target = next(one for one in plan["services"] if one["id"] == "web")["after"][0]["node"]
        with self.failing("site", "start", target):
            result = self.change("ban", "web", node)
        expect(result["notable"] and "Done, but 1 operation" in result["message"], result)
        self.change("clear", "web")
        self.forget_failures()

    def unstable(self):
        def edit(configuration):
            monitor = cibs.element("operations", cibs.op("site", "monitor", "2s"))
            configuration.find(".//primitive[@id='site']").append(ET.fromstring(monitor))

        self.change("apply", self.edited(edit), "--stable", "3s")
        before, home, node = self.one.out("quorate", "export"), self.host_of("site"), self.elsewhere("site")
        command = planned.Running(self.one, "move", "web", node, "--stable", "10min", "--yes")
        L.wait_until(lambda: self.hosts_of("site") == [node] and not self.locations(), 60, "the move")
        with self.failing("site", "monitor", node):
            status, result = command.end()
        tap.note(result["message"].splitlines())
        expect(status == FAILED and result["taken_back"] == "done" and self.host_of("site") == home, result)
        self.is_as_before(before)

    @contextlib.contextmanager
    def site_crashing(self):
        with contextlib.ExitStack() as flags:
            for node in NODES:
                flags.enter_context(self.failing("site", "monitor", node))
            yield

    def old_trouble(self):
        node = self.host_of("site")
        with self.site_crashing():
            L.wait_until(lambda: self.fail_count("site", node) >= 3, 60, "three failures")
            command = planned.Running(self.one, "standby", node, "--yes")
            # The crashes have to end, since under load they can keep the DC from moving the others.
            L.wait_until(lambda: command.process.poll() is not None or
                         any(self.fail_count("site", other) >= 8 for other in NODES if other != node),
                         120, "more failures")
        status, result = command.end()
        expect(status == planned.DONE and result["taken_back"] is None, result)
        self.forget_failures()
        self.change("unstandby", node)

    def description_of_old_trouble(self):
        def edit(configuration):
            configuration.find(".//primitive[@id='site']").set("description", "the shop")
            configuration.append(ET.fromstring(
                "<op_defaults>%s</op_defaults>" % cibs.pairs("meta_attributes", "ops", {"timeout": "100s"})))

        node = self.host_of("site")
        with self.site_crashing():
            L.wait_until(lambda: self.fail_count("site", node) >= 3, 60, "three failures")
            result = self.quorate("apply", self.edited(edit), "--stable", "5s", "--yes")
        expect(result["taken_back"] is None and "the shop" in self.configuration(), result)
        self.forget_failures()
        self.change("undo")

    def timeout_of_old_trouble(self):
        """The forecast has no action for it. It must run when the change comes, because a change is taken
        back only for a service that has worked."""
        def edit(configuration):
            configuration.find(".//primitive[@id='site']//op[@name='monitor']").set("timeout", "17s")

        node = self.host_of("site")
        with self.site_crashing():
            L.wait_until(lambda: self.fail_count("site", node) >= 3, 60, "three failures")
        self.wait_services()
        self.one.run("crm_resource", "--wait")
        command = planned.Running(self.one, "apply", self.edited(edit), "--stable", "5min", "--yes")
        L.wait_until(lambda: '"17s"' in self.configuration(), 60, "the change")
        with self.site_crashing():
            status, result = command.end()
        expect(status == FAILED and '"17s"' not in self.configuration(), result)
        self.forget_failures()

    def timeout_before_dampening(self):
        def edit(configuration):
            configuration.find("resources").append(ET.fromstring(cibs.primitive(
                "ping", "ocf:pacemaker:ping", {"host_list": "127.0.0.1", "attempts": "1", "dampen": "1h"})))

        said = self.one.out("quorate", "apply", self.edited(edit), "--timeout", "30s", "--yes", "--force")
        expect("services may still move" in said, said)
        self.change("undo")

    def fail_count(self, name, node):
        return int(self.one.out("crm_failcount", "--query", "--quiet", "--resource", name, "--node", node))

    def no_futile_move(self):
        home = self.host_of("app")
        self.quorate("move", "web", home, "--yes")
        command = planned.Running(self.one, "standby", home, "--stable", "10min", "--yes")
        L.wait_until(lambda: all(self.hosts_of(name) not in ([], [home]) for name in ("app", "site")), 60,
                     "the standby")
        with self.site_crashing(), self.calls() as calls:
            status, result = command.end()
        expect(status == FAILED and result["taken_back"] == "done", result)
        expect("app stop" not in calls, calls)
        self.forget_failures()

    def stopped_by_colleague(self):
        path = self.edited(with_value("app", "new"))
        command = planned.Running(self.one, "apply", path, "--stable", "10min", "--yes")
        L.wait_until(lambda: self.hosts_of("app", "started new"), 60, "the restart")
        self.change("stop", "db-clone", host=self.two)
        status, result = command.end()
        expect(status == FAILED and result["taken_back"] == "refused", result)
        expect('"new"' in self.configuration(), self.configuration())
        self.change("undo", host=self.two)
        self.change("undo")

    def record_of_colleague(self):
        node = self.elsewhere("app")
        with self.during("start", self.one, "apply", self.edited(with_value("site", "wrong"))) as command:
            self.change("ban", "app", node)
        expect(command.end()[1]["taken_back"] == "done", self.configuration())
        self.change("undo")
        expect(not self.locations(), self.locations())

    def attribute_begins_with_zero(self):
        def set_ready(value):
            for node in NODES:
                self.one.run("attrd_updater", "--node", node, "--name", "ready", "--update", value)

        def edit(configuration):
            with_value("site", "new")(configuration)
            configuration.find("constraints").append(ET.fromstring(
                '<rsc_location id="ready" rsc="web"><rule id="ready-rule" score="-INFINITY"><expression '
                'id="ready-0" attribute="ready" operation="eq" value="0"/></rule></rsc_location>'))

        set_ready("1")
        with self.during("start", self.one, "apply", self.edited(edit)) as command:
            set_ready("0")
        L.wait_until(lambda: not self.hosts_of("vip") or command.process.poll() is not None, 60, "the stop")
        self.c.wait_rest()
        time.sleep(3)  # for the command to find the DC idle
        set_ready("1")
        status, result = command.end()
        expect(status == planned.DONE and self.hosts_of("site", "started new"), result)
        self.change("undo")

    def restart_in_turns(self):
        primary = self.host_of("db", "promoted")
        replicas, begin = [node for node in NODES if node != primary], len(self.text("calls"))
        self.change("restart", "db-clone")
        calls = [line.split()[1:3] for line in self.text("calls")[begin:].splitlines()
                 if line.startswith("db ")]
        expect(calls == [[task, node] for node in replicas for task in ("stop", "start")] + [
            ["demote", primary], ["promote", replicas[0]], ["stop", primary], ["start", primary]], calls)
        expect(not self.locations(), self.locations())

    def restart_stops(self):
        first = self.elsewhere("db", "promoted")
        with self.failing("db", "start", first), self.calls() as calls:
            result = self.fails("restart", "db-clone", back=None)
        expect(calls == ["db stop", "db start", "db stop"] and "db-clone" in named(result["down"]), calls)
        self.forget_failures()

    def probes(self):
        for is_of_node in (False, True):
            scope = [self.host_of("site")] * is_of_node
            self.change("maintenance", "on", *scope)
            self.by_name(self.host_of("site")).run("rm", "/run/scored.site", "/run/scored.vip")
            plan = self.quorate("maintenance", "off", *scope, "--dry-run")["plan"]
            with self.calls() as calls:
                result = self.quorate("maintenance", "off", *scope, "--yes", "--expect", plan["id"],
                                      status=REFUSED)
                self.c.wait_rest()
            tap.note(result["message"].splitlines())
            expect(not calls and "web" in result["plan"]["text"], (calls, result))
            self.change("maintenance", "off", *scope, "--expect", result["plan"]["id"])
            self.host_of("site")
            expect("awaits" not in self.configuration(), self.configuration())

    def asks_again(self):
        self.change("maintenance", "on")
        self.by_name(self.host_of("site")).run("rm", "/run/scored.site")
        command = planned.Asking(self.one, "maintenance", "off")
        command.confirm()
        expect(command.reaches_question() and not self.hosts_of("site"), command.said)
        command.decline()
        status, said = command.end()
        expect(status == NOT_CONFIRMED and not self.hosts_of("site"), said)
        self.change("maintenance", "off")
        self.host_of("site")

    def fencing(self):
        self.quorate("move", "web", "node2", "--yes")
        with self.failing("site", "stop", "node2"):
            result = self.fails("standby", "node2", back=None)
        fencing = named(result["fencings"])["node2"]
        expect(fencing["done"] and not fencing["forecast"] and self.host_of("site") != "node2", result)
        self.one_writer()

    def steps(self):
        return [(f"beside {self.three.stack}: {name}", step) for name, step in [
            ("three nodes run the services", self.begin),
            ("a wrong value is taken back, and the change before it can still be undone", self.wrong_value),
            ("a move that fails leaves no failure", self.failed_move),
            ("a pin that fails is removed", self.failed_pin),
            ("--keep leaves the change", self.kept),
            ("a timeout takes nothing back", self.timeout),
            ("a fence device counts like a service", self.fence_device),
            ("the primary returns to where its follower can run", self.follower),
            ("a failure from which the cluster recovers is named", self.recovered),
            ("a service that fails within --stable is moved back", self.unstable),
            ("a service that kept failing before takes no standby back", self.old_trouble),
            ("nor does it take a new description or default back", self.description_of_old_trouble),
            ("but it does take its new timeout back", self.timeout_of_old_trouble),
            ("a timeout that ends the wait for a dampening is named", self.timeout_before_dampening),
            ("the way back moves nothing for a service that restarts anyway", self.no_futile_move),
            ("a change stays if a colleague has stopped what its service needs", self.stopped_by_colleague),
            ("the way back keeps a colleague's record for undo", self.record_of_colleague),
            ("an attribute may be 0 for a while", self.attribute_begins_with_zero),
            ("a clone is restarted instance by instance", self.restart_in_turns),
            ("the restart stops at an instance that does not come back", self.restart_stops),
            ("with --expect, nothing is done that the probes have added", self.probes),
            ("on a terminal, it asks again", self.asks_again),
            ("a fencing that was not forecast is a failure", self.fencing)]]


if __name__ == "__main__":
    options = labtest.parser()
    options.add_argument("--beside", choices=["ours", "debian", "debian13"], default="ours")
    labtest.main(lambda args: Results(args.beside, args.build), options)
