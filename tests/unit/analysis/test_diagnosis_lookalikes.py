#!/usr/bin/env python3
"""The diagnosis tells apart states that the scheduler treats alike, such as a node that has shut down and one
that is joining. TAP."""
import sys
import tempfile

from lib import cibs, tap
from lib.cibs import DOWN, LOST, clone, element, entry, group, history, location, pairs, primitive, ran
from lib.sched.small import (DB, THREE, TWO, VIP_WITH_DB, cluster, dummy, failed, lost, meta, promoted, run,
                             started)
from lib.tap import equal
from diagnosed import diagnose

NO_FENCING, OPT_IN = {"stonith-enabled": "false"}, {"symmetric-cluster": "false"}


def finding(text, subject, live="", **known):
    with tempfile.NamedTemporaryFile("w") as f:
        f.write(cibs.changed(text, "<cib ", '<cib execution-date="%d" ' % (cibs.NOW + 45)))
        f.flush()
        return diagnose(f.name, element("live", live, **known)).find("finding[@id='%s']" % subject)


def said(text, subject, live="", **known):
    return finding(text, subject, live, **known).get("text")


def absent_nodes():
    def reason(state, histories, options):
        text = cluster(TWO, dummy("web"), running={"b": histories}, states={"b": state}, options=options)
        return said(text, "b").removeprefix("b takes no resources: it ")

    member, stopped = dict(DOWN, in_ccm="true"), ran("web", "stop")
    for what, state, histories, wanted in (
            ("Pacemaker was stopped", member, stopped,
             "is up, but Pacemaker was shut down there and has not started again."),
            ("corosync too", DOWN, stopped, "is offline (Pacemaker was shut down there)."),
            ("a fenced node", DOWN, "", "is offline."),
            ("its corosync is back", member, "", "runs corosync, but no Pacemaker controller."),
            ("a joining node", dict(member, crmd="online"), "", "is up, but its controller has not joined.")):
        equal(what + ", with and without fencing",
              [reason(state, histories, options) for options in ({}, NO_FENCING)], [wanted] * 2)
    equal("a node that died during its shutdown", reason(DOWN, started("web", 1), NO_FENCING),
          "b may still be running web: it is offline.")
    equal("a lost node that ran nothing", reason(LOST, stopped, NO_FENCING), "is offline.")


def failed_stops():
    stop, disabled = {"b": failed("web", "stop", 1)}, meta("web", "target-role", "Stopped")
    fenced = "failed to stop on b (error). b has to be fenced."
    for what, resource, options in (("a disabled resource", disabled, {}), ("a removed one", "", {}),
                                    ("stop-all-resources", dummy("web"), {"stop-all-resources": "true"})):
        equal("a failed stop with " + what,
              said(cluster(TWO, resource, running=stop, options=options), "web"),
              "web is blocked: it " + fenced)
    site = group("all", dummy("ip"), dummy("fs"), dummy("web"), target_role="Stopped")
    for what, resource in ("clone", clone("all", dummy("web"), target_role="Stopped")), ("group", site):
        equal("of a disabled " + what, said(cluster(TWO, resource, running=stop), "all"),
              "all is blocked: web " + fenced)
    equal("of a group's last member, without fencing",
          finding(cluster(TWO, site, running=stop, options=NO_FENCING), "all").get("state"), "blocked")
    equal("of a resource that has nowhere to go",
          said(cluster(TWO, dummy("web"), cibs.ban("web", "a"), running=stop), "web"),
          "web may be down: it %s web may not run on a (location constraint web-on-a)." % fenced)
    again = history("web", entry("web", "stop", 6, rc=1, id="web_last_failure_0") + entry("web", "stop", 7))
    equal("a later stop has succeeded",
          finding(cluster(TWO, disabled, running={"b": again}), "web").get("state"), "disabled")


def units():
    shop = primitive("shop", "systemd:shop", ops=cibs.op("shop", "monitor", "3s"))

    def state(call, reason, resource=shop, on_b=""):
        monitor = entry("shop", "monitor", call, rc=193, status=-1, interval=3000, exit_reason=reason)
        return cluster(TWO, resource, location("Fencing", "b", 1),
                       running={"a": history("shop", entry("shop", "start", 5) + monitor, "systemd:shop"),
                                "b": on_b})

    down = "shop is down: it was found %s on a 45 s ago, and the cluster recovers no unit until systemd " \
        "calls it failed or inactive."
    dead = finding(state(6, "deactivating"), "shop")
    equal("a deactivating unit", [dead.get(name) for name in ("text", "active", "recovering")],
          [down % "deactivating", "false", "false"])
    equal("on an upstream node", said(state(6, ""), "shop"), down % "activating or deactivating")
    cloned = state(6, "activating", clone("all", shop), started("shop", 1, "systemd:shop"))
    equal("one instance of a clone", finding(cloned, "all").get("state"), "degraded")
    equal("a monitor that has only begun", said(state(-1, ""), "shop"), "shop is running on a.")
    equal("an answer from before the start", said(state(4, "deactivating"), "shop"), "shop is running on a.")


def rules():
    def front(rsc, score=100, **more):
        test = element("expression", id="e", attribute="tier", operation="eq", value="front")
        return element("rsc_location", element("rule", test, id="r", score=score), id="at", rsc=rsc, **more)

    def rule_in(text):
        return text.strip().partition("; ")[2]

    unmatched = "rule r of constraint at does not apply where tier is %s."
    for what, resource in (("primitive", dummy("web")), ("group", group("web", dummy("ip"))),
                           ("clone", clone("web", dummy("ip")))):
        equal("an opt-in rule of a " + what,
              rule_in(said(cluster(TWO, resource, front("web"), options=OPT_IN), "web")),
              unmatched % "not defined")
    exclusive = cluster(["a"], dummy("web"), front("web", resource_discovery="exclusive"),
                        {"a": {"tier": "back"}})
    equal("a rule with exclusive discovery", rule_in(said(exclusive, "web")), unmatched % "back")
    preferring = cluster(TWO, dummy("web"), front("web"), {"a": {"tier": "front"}, "b": {"tier": "back"}})
    equal("a rule that prefers", rule_in(run(preferring, "crm_resource", "--why", "-r", "web", "-N", "b")),
          unmatched % "back")
    equal("a ban that does not apply is no reason",
          rule_in(said(cluster(TWO, dummy("web"), front("web", -5), options=OPT_IN), "web")), "")
    for name, value in ("api_token", "hunter2"), ("tier", "pg://me:hunter2@db"):
        banned = cluster(["a"], dummy("web"), front("web", "-INFINITY"), {"a": {name: value}})
        banned = cibs.changed(banned, '"tier" operation="eq"', '"%s" operation="ne"' % name)
        equal("a secret in %s is masked" % name, said(banned, "web"),
              "web is down: it may not run on a, where %s is **** (location constraint at)." % name)


def capacities():
    text = cluster(["a"], dummy("vm", pairs("utilization", "u", {"cpu": 4, "disk": 1, "memory": 64})),
                   options={"placement-strategy": "balanced"},
                   node_inner={"a": pairs("utilization", "a-u", {"cpu": 3, "disk": 1})})
    equal("every missing capacity is named",
          sorted(cause.get("source") for cause in finding(text, "vm").iter("cause")), ["cpu", "memory"])


def waiting():
    def migration(later="", **more):
        return element("awaited", later, task="migrate_to", resource="vm", node="b", timeout=120000, **more)

    waits = "vm is in a live migration from b (timeout 2m), and the cluster waits for that."
    services, holds_all = dummy("web") + dummy("vm"), migration(holds_all="true")
    text = lost(cluster(THREE, services, location("web", "a", 1), running={"c": started("web", 1)}), "c")
    equal("a fencing waits", said(text, "web", holds_all),
          "web may be down: it was active on c, which has to be "
          "fenced. %s web can start on a only after the fencing." % waits)
    text = cluster(TWO, services, location("web", "a", 1))
    start = {"task": "start", "resource": "web", "node": "a"}
    equal("a start waits for an aborted transition, or in its own",
          [said(text, "web", live) for live in (holds_all, migration(element("later", **start)))],
          ["web is down: %s web is then to be started on a." % waits] * 2)
    equal("but not for an unrelated action, and not once it has begun",
          [said(text, "web", live) for live in (migration(), holds_all + element("awaited", **start))],
          ["web is down: it is about to be started on a."] * 2)
    text = cluster(TWO, DB + dummy("vm"), "", {"a": {"master-db": 5}},
                   running={n: started("db", 1) for n in TWO})
    equal("a promotion waits",
          said(text, "db-clone", migration(element("later", task="promote", resource="db:1", node="a"))),
          "db-clone has no promoted instance: %s db is then to be promoted on a." % waits)
    text = cluster(TWO, meta("web", "target-role", "Stopped") + dummy("vm"), running={"a": started("web", 1)})
    equal("a stop waits", said(text, "web", holds_all),
          "web is disabled, and about to be stopped: it has target-role=Stopped. " + waits)


def verdicts_of_units():
    def told(agent, verdict):
        history = cibs.ran("web", "start", agent, rc=1, exit_reason=verdict)
        return said(cluster(["a"], primitive("web", agent), running={"a": history}), "web")

    user = "failed: systemd's result is exit-code, status 217"
    equal("systemd's own exit status is explained, for a unit only",
          ["its User= is unknown" in told(agent, user) for agent in ("systemd:web", cibs.DUMMY)],
          [True, False])


def unfenced_nodes():
    text = lost(cluster(TWO, DB + dummy("web"), "", {"a": {"master-db": 5}},
                        running={"a": started("db", 1), "b": promoted("db") + started("web", 1)}), "b")
    given_up = {"idle": "true", "failed_fencings": 2}
    fails = "has to be fenced, but that has failed 2 times through Fencing."
    node = finding(text, "b", **given_up)
    equal("an unfenced node may run its services", [node.get("text"), node.get("may-be-active")],
          ["b may still be running db and web: it " + fails, "true"])
    equal("the cluster pauses only after stonith-max-attempts, and while its DC is idle",
          ["pauses between attempts" in said(text, "b", idle=idle, failed_fencings=count)
           for idle, count in (("true", 10), ("true", 9), ("false", 10))], [True, False, False])
    equal("a device that the fencer has not used is not blamed",
          said(cibs.changed(text, 'name="pcmk_host_list"', 'name="ip"'), "b", no_device="true", **given_up),
          "b may still be running db and web: it has to be fenced, but that has failed 2 times, because the "
          "fencer found no device for it (if Fencing lists the machine under another name, set its "
          "pcmk_host_map).")
    equal("and others, of which no history is left", said(lost(cluster(TWO, DB), "b"), "b"),
          "b may still be running resources: it has to be fenced.")
    begin = "db-clone may still have its promoted instance on b: b "
    equal("a primary there is not replaced", said(text, "db-clone", **given_up), begin + fails)
    equal("until the fencing succeeds", said(text, "db-clone", pending="true"),
          begin + "is being fenced. db can be promoted on a only when that has succeeded.")
    web = primitive("web", ops=cibs.op("web", "monitor", "3s", on_fail="fence"))
    equal("on-fail=fence is named",
          said(cluster(TWO, web, running={"b": failed("web", "monitor", 1, interval=3000)}), "b")
          .partition(": ")[2],
          "web failed its monitor on b (error). web has on-fail=fence for its monitor. b has to be fenced.")


def behind_promotions():
    def address(db, entries, **known):
        after = cibs.order("db-clone", "vip", first_action="promote", then_action="start")
        text = cluster(TWO, db + dummy("vip"), VIP_WITH_DB + after,
                       {"a": {"master-db": 20}, "b": {"master-db": 10}},
                       running={"a": history("db", entries) + ran("vip", "stop"),
                                "b": started("db", 1) + ran("vip", "stop")})
        return said(text, "vip", **known).partition(": it tries again")[0]

    def failure(task):
        return entry("db", task, 6, rc=1, id="db_last_failure_0", exit_reason="bad data")

    later = "is to be started on a after the promotion of db, but the DC is idle"
    equal("an address cannot start before the promotion", address(DB, entry("db", "start"), idle="true"),
          "vip is down: it " + later)
    equal("whose failure is named", address(DB, failure("promote") + entry("db", "start", 9), idle="true"),
          "vip is down: it waits for the promotion of db (ordering db-clone-vip), which failed its "
          'promotion on a: "bad data". vip ' + later)
    blocking = clone("db-clone", primitive("db", ops=cibs.op("db", "stop", on_fail="block")),
                     promotable="true")
    as_primary = entry("db", "monitor", 4, rc=8, expected=8, interval=3000)
    equal("so is the failed stop of a blocked primary", address(blocking, as_primary + failure("stop")),
          "vip is down: it waits for the promotion of db-clone (ordering db-clone-vip). db failed to stop "
          'on a: "bad data". db is left as it is until an administrator acts (its stop has on-fail=block).')
    web = ('<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"><operations>'
           '<op id="m" name="monitor" interval="3s" on-fail="block"/></operations></primitive>')
    crashed = history("web", entry("web", "start", 1) + entry("web", "monitor", 2, rc=1, interval=3000))
    blocked = finding(cluster(TWO, web, running={"a": crashed}, options=NO_FENCING), "web")
    equal("on-fail=block of a monitor is not blamed on the lack of fencing",
          [cause.get("code") for cause in blocked.findall("cause")], ["monitor-failed", "on-fail-block"])


def remote_nodes():
    def rule(score, operation, value, attribute="#uname"):
        test = element("expression", id="e", attribute=attribute, operation=operation, value=value)
        return element("rsc_location", element("rule", test, id="r", score=score), id="at", rsc="app")

    def codes(text, node):
        return [c.get("code") for c in finding(text, "app").iter("cause") if c.get("node") == node]

    off = primitive("far", cibs.REMOTE, meta={"target-role": "Stopped"}) + dummy("app")
    equal("a rule that allows a remote node is not blamed when that is down",
          [codes(cluster(TWO, off, rule("-INFINITY", "ne", "far")), "far"),
           codes(cluster(TWO, off, rule(1, "eq", "far"), options=OPT_IN), "far")], [["connection"]] * 2)
    equal("one that bans it is", codes(cluster(TWO, off, rule("-INFINITY", "ne", "c")), "far"), ["rule"])
    text = cluster(TWO, dummy("app"), rule("-INFINITY", "not_defined", None, "pingd"), states={"b": DOWN})
    equal("an offline node is not blamed for its missing attributes", codes(text, "b"), ["node-offline"])
    for kind, agent, holder, resource in (
            ("remote", cibs.REMOTE, "far", {"params": {"reconnect_interval": 300}}),
            ("guest", cibs.DUMMY, "vm", {"meta": {"remote-node": "far", "migration-threshold": 1}})):
        running = started("far", 1, cibs.REMOTE) + (started("vm", 1) if kind == "guest" else "")
        state = cibs.node_state("far", "far", started("app", 1), {},
                                {"remote_node": "true", "in_ccm": "true"})
        text = cluster(["a"], primitive(holder, agent, **resource) + dummy("app"), cibs.ban("app", "a"),
                       running={"a": running}, status=state, options=NO_FENCING)
        report = run(text, "crm_simulate", "--what-if=far", "--output-as=xml")
        equal("the what-if analysis reports a lost %s node, and no failure of its own" % kind,
              [word in report for word in ("node-lost", "Simulated action", "--cleanup")],
              [True, False, False])


if __name__ == "__main__":
    for part in (absent_nodes, failed_stops, units, rules, capacities, waiting, unfenced_nodes,
                 verdicts_of_units,
                 behind_promotions, remote_nodes):
        part()
    sys.exit(tap.finish())
