#!/usr/bin/env python3
"""The command quorate on files and shadow copies: forecasts, each refusal, and what it writes. TAP."""
import itertools
import os
import pty
import re
import subprocess
import sys
import time
from unittest import mock

from lib import cibs, tap
from lib.cibs import STATEFUL, ban, clone, colocation, element, group, location, order, pairs, primitive
from lib.tap import equal, report
from quorate_cases import (BUILD, DB, FENCER, NODES, PING, Copy, codes, database, needs, scores, service,
                           where)

REFUSED, NOT_CONFIRMED, USAGE, NO_SUCH = 3, 5, 64, 105
WEB = primitive("web")


def refused(what, result, code, *words, forceable=True):
    obstacle = next((o for o in result["plan"]["obstacles"] if o["code"] == code), None)
    report(what, result["status"] == REFUSED and obstacle is not None and obstacle["forceable"] == forceable
           and all(word in obstacle["text"] for word in words), result["message"])


def forecasts():
    c = database()
    result = c.plan("standby", "alpha")
    db, billing = service(result, "db-clone"), service(result, "billing")
    equal("a standby moves the primary and its follower, for certain",
          (where(db["after"], "Promoted"), where(billing["after"]), billing["interrupted"], db["depends_on"],
           billing["may_stay_down"]), (["beta"], ["beta"], "yes", None, False))
    equal("losing a standby interrupts nothing",
          service(c.plan("standby", "gamma"), "db-clone")["interrupted"], "no")
    equal("a switchover takes the highest score",
          where(service(database((10, 3, 7)).plan("switchover", "db"), "db-clone")["after"], "Promoted"),
          ["gamma"])
    replicas = {node: cibs.ran("db", "start", STATEFUL) for node in NODES[:2]}
    no_primary = Copy(DB, stickiness=0, settle=False, transient=scores(5, 7, 8),
                      running=replicas | {"gamma": cibs.ran("db", "stop", STATEFUL)})
    equal("a new primary also outranks the score that a stopped instance has left",
          codes(no_primary.plan("switchover", "db", "beta")), [])
    db = service(c.plan("restart", "db-clone", "--all-at-once"), "db-clone")
    equal("after the restart of a clone, its agent decides", (db["outcome"], db["depends_on"]),
          ("restarts", "master-db"))
    c.json("stop", "db-clone", "--yes")
    for node in NODES:
        c.settle().attribute(node, "master-db", None, "reboot")
    billing = service(c.plan("start", "db-clone"), "billing")
    equal("the follower of a clone that starts may start", (billing["changes"], billing["depends_on"]),
          ("may", "master-db"))

    c = Copy(WEB).create("constraints", location("web", "gamma", 50))
    equal("a restart shows the node to which it returns",
          where(service(c.plan("restart", "web"), "web")["after"]), ["gamma"])

    c = Copy(clone("pings", primitive("ping", PING)) + WEB,
             needs("web", "pingd") + location("web", "gamma", 500),
             transient=scores(1, 1, None, name="pingd"),
             node_inner={"gamma": pairs("instance_attributes", "g", {"standby": "on"})})
    web = service(c.plan("unstandby", "gamma"), "web")
    equal("what waits for pingd may move", (web["changes"], where(web["after"]), web["depends_on"]),
          ("may", ["gamma"], "pingd"))
    refused("the stop of ping would take web down", c.plan("stop", "pings"), "service-down", "web", "pingd")

    # While web lacks pingd on gamma, it draws the promoted instance there.
    c = Copy(clone("pings", primitive("ping", PING)) + WEB + DB,
             needs("web", "pingd") + location("web", "gamma", 50) +
             colocation("web", "db-clone", "-INFINITY", with_rsc_role="Promoted"),
             transient={"alpha": {"pingd": 1, "master-db": 10}},
             node_inner={node: pairs("instance_attributes", node, {"standby": "on"}) for node in NODES[1:]})
    equal("a promotion score may come before pingd",
          service(c.plan("unstandby", "gamma"), "db-clone")["interrupted"], "may")

    # shop leaves beta for the balance. If pingd comes before its start, web takes its place on gamma.
    c = Copy(clone("pings", primitive("ping", PING)) + "".join(map(primitive, ("a", "b", "web", "shop"))),
             needs("web", "pingd"), transient=scores(1, 1, None, name="pingd"), stickiness=0,
             node_inner={"gamma": pairs("instance_attributes", "g", {"standby": "on"})})
    equal("an attribute may come in the middle of a move",
          service(c.plan("unstandby", "gamma"), "shop")["depends_on"], "the order of events")

    c = Copy(clone("pings", primitive("ping", PING)) + WEB + primitive("shop"),
             needs("web", "pingd") + colocation("shop", "web", 50), transient=scores(1, 1, 1, name="pingd"),
             stickiness=0)
    equal("what likes to be with web may follow it to the node that loses pingd last",
          service(c.plan("restart", "pings", "--all-at-once"), "shop")["interrupted"], "may")

    # billing leaves beta for the balance. If pingd comes when only app has stopped, it stays there.
    c = Copy(clone("pings", primitive("ping", PING)) + "".join(map(primitive, ("a", "b", "web"))) +
             group("billing", primitive("vip"), primitive("app")), needs("web", "pingd"),
             transient=scores(1, 1, None, name="pingd"), stickiness=0,
             node_inner={"gamma": pairs("instance_attributes", "g", {"standby": "on"})})
    actions = service(c.plan("unstandby", "gamma"), "billing")["actions"]
    equal("or between the stops of a group", [one["resource"] for one in actions if one["certain"]], ["app"])

    # The stop of fs waits for that of the unmanaged vip, so the first transition does not reach it.
    c = Copy(primitive("fs") + group("billing", primitive("vip"), primitive("app")),
             order("fs", "billing") + location("fs", "alpha", 50) + location("billing", "beta", 50))
    c.meta("vip", "is-managed", "false").create("resources", primitive("new"))
    equal("a probe that finds nothing brings no further decision",
          service(c.plan("standby", "alpha"), "fs")["changes"], "may")


def restarts_in_turns():
    def steps(c, *words):
        return [step.split(" with the constraint")[0] for step in c.plan("restart", *words)["plan"]["steps"]]

    def in_turns(name, *nodes):
        return [step for node in nodes for step in (f"stop {name} on {node}", "start it again")]

    webs = clone("webs", WEB)
    result = Copy(webs).plan("restart", "web")
    equal("a clone is restarted instance by instance, without an interruption",
          (result["plan"]["steps"], service(result, "webs")["interrupted"]), (in_turns("webs", *NODES), "no"))
    equal("or all at once on request", steps(Copy(webs), "webs", "--all-at-once"),
          ["stop webs", "start webs again"])
    equal("which interrupts it",
          service(Copy(webs).plan("restart", "webs", "--all-at-once"), "webs")["interrupted"], "yes")
    equal("the promoted instance comes last, after a switchover", steps(database(), "db-clone"),
          in_turns("db-clone", "beta", "gamma") + ["promote db-clone on beta"] +
          in_turns("db-clone", "alpha"))
    # Each of the two would move twice.
    following = Copy(webs + primitive("shop") + primitive("cart"),
                     "".join(order("webs", name) + colocation(name, "webs") for name in ("shop", "cart")) +
                     colocation("cart", "shop"))
    pinned = database()
    pinned.json("pin", "db-clone", "alpha", "--yes")
    for why, c, name in (
            ("that interrupts less", following, "webs"),
            ("no replica could take over", database((10, 0, 0)), "db-clone"),
            ("would remove its pin", pinned, "db-clone")):
        plan = c.plan("restart", name)["plan"]
        report("all at once: " + why, len(plan["steps"]) == 2 and why in plan["text"], plan["text"])


def missed_aims():
    c = Copy(WEB + primitive("log"), ban("web", "beta") + colocation("log", "web") + order("web", "log"))
    refused("a move names the ban", c.plan("move", "web", "beta"), "aim-missed", "web-on-beta")
    refused("and the colocation", c.plan("move", "log", "beta"), "aim-missed", "log-with-web")
    equal("what depends on a stopped service may stop", codes(c.plan("stop", "web")), [])
    c.meta("log", "is-managed", "false")
    refused("nothing stops beneath an unmanaged service", c.plan("stop", "web"), "unmanaged-dependent", "log")
    refused("an unmanaged service does not stop", c.plan("stop", "log"), "aim-missed", "is-managed")
    refused("nor does it leave its node", c.plan("standby", "alpha"), "aim-missed", "log would stay")

    c = database().meta("app", "is-managed", "false")
    result = c.plan("stop", "db-clone")
    refused("a blocked stop names the dependent", result, "aim-missed", "app")
    equal("and is not forecast to happen", (service(result, "db-clone")["blocked"],
                                            service(result, "db-clone")["changes"]), (True, "no"))
    c = Copy(WEB, location("web", "alpha", 500))
    refused("a move that would not last", c.plan("move", "web", "beta"), "aim-missed", "leave again")


def harm():
    c = Copy(WEB, ban("web", "beta") + ban("web", "gamma"))
    before = c.read()
    refused("the last node of a service", c.json("standby", "alpha", "--yes"), "service-down", "web",
            "alpha would be in standby")
    equal("a refusal changes nothing", c.read(), before)
    equal("--force overrides it", c.json("standby", "alpha", "--yes", "--force")["result"], "done")
    equal("a service that is down anyway is no obstacle", codes(c.settle().plan("standby", "beta")), [])

    c = Copy(WEB, ban("web", "gamma"))
    c.json("standby", "alpha", "--yes")
    c.simulate("-i", "web_stop_0@alpha=0")
    refused("a service on its way counts as running", c.plan("standby", "beta"), "service-down", "web")
    refused("no fit replica is left", database((10, -5, -5)).plan("standby", "alpha"), "no-promoted",
            "db-clone")

    c = Copy(WEB + FENCER, options={"stonith-enabled": "true"})
    node = service(c.plan("clear", "web"), "web")["before"][0]["node"]
    c.must("tools/crm_attribute", "-n", "maintenance-mode", "-v", "true")
    c.simulate("-i", f"web_stop_0@{node}=1")
    refused("a fencing", c.plan("maintenance", "off"), "fencing", node)


def unfit_replicas():
    for score in (0, -1000, None):
        refused(f"a switchover to the score {score}",
                database((10, 5, score)).json("switchover", "db-clone", "gamma", "--force", "--yes"),
                "unfit-replica", "gamma", "beta is fit", forceable=False)
    c = database((10, 5, 0))
    refused("a move that would promote it", c.plan("move", "billing", "gamma"), "unfit-replica", "score 0",
            forceable=False)
    equal("the replicas in the status",
          [(r["node"], r["score"], r["fit"]) for r in c.json("status")["services"][0]["replicas"]],
          [("alpha", 10, True), ("beta", 5, True), ("gamma", 0, False)])
    refused("a standby that would", database((10, 0, 0)).plan("standby", "alpha"), "unfit-replica",
            forceable=False)


def bundles():
    inner = (element("podman", image="db", replicas=3, promoted_max=1) + element("network", control_port=3121)
             + primitive("db", STATEFUL))
    c = Copy(cibs.bundle("box", inner, container_attribute_target="host"), transient=scores(10, 5, 0))
    c.settle()
    result = c.plan("switchover", "box", "beta")
    box = service(result, "box")
    equal("a bundle is switched over by the names of its hosts",
          (codes(result), where(box["before"], "Promoted"), where(box["after"], "Promoted")),
          ([], ["alpha"], ["beta"]))
    refused("but not to an unfit one", c.plan("switchover", "box", "gamma"), "unfit-replica", forceable=False)
    result = c.plan("standby", "beta")
    equal("a bundle may lose a replica", (codes(result), service(result, "box")["outcome"]), ([], "reduced"))


def state_of(node, state):
    return " ".join(f'{name}="{value}"' for name, value in {"uname": node, **state}.items())


def nodes_that_are_away():
    c = Copy(WEB, options={"no-quorum-policy": "ignore"})
    equal("a maintenance begins", c.json("maintenance", "on", "--yes")["result"], "done")
    c.write(cibs.changed(c.read(), state_of("alpha", cibs.UP), state_of("alpha", cibs.DOWN)))
    refused("it does not end while a node with services is away", c.plan("maintenance", "off"), "node-away",
            "alpha", "web", forceable=False)
    refused("a member is not confirmed as off", c.plan("confirm-off", "beta"), "not-confirmable",
            forceable=False)
    c = Copy(WEB + FENCER, options={"stonith-enabled": "true"})
    c.write(cibs.changed(c.read(), state_of("gamma", cibs.UP), state_of("gamma", cibs.LOST)))
    equal("a lost node is", c.plan("confirm-off", "gamma")["result"], "planned")
    c.write(cibs.changed(c.read(), 'have-quorum="1"', 'have-quorum="0"'))
    refused("but not without quorum", c.plan("confirm-off", "gamma"), "not-confirmable", "quorum",
            forceable=False)


def ids():
    c = Copy(WEB + primitive("other"))
    first = c.plan("standby", "alpha")["plan"]["id"]
    c.meta("other", "failure-timeout", "1h")
    equal("an unrelated change keeps the id", c.plan("standby", "alpha")["plan"]["id"], first)
    c.attribute("beta", "standby", "on").attribute("gamma", "standby", "on")
    refused("a stale plan", c.json("standby", "alpha", "--yes", "--force", "--expect", first), "stale-plan",
            forceable=False)
    c.attribute("beta", "standby", None).attribute("gamma", "standby", None)
    equal("the expected one is written", c.json("standby", "alpha", "--yes", "--expect=" + first)["result"],
          "done")


def is_running(c, name):
    return bool(next(s for s in c.settle().json("status")["services"] if s["id"] == name)["places"])


def inherited_settings():
    stopped = {"target-role": "Stopped"}
    template = element("template", pairs("meta_attributes", "t-m", stopped), id="t",
                       **cibs.agent_attributes(cibs.DUMMY))
    shared = element("meta_attributes", id_ref="other-m")
    for what, c in (("the defaults", Copy(WEB + primitive("other"), defaults=stopped)),
                    ("a template", Copy(template + element("primitive", id="web", template="t")
                                        + element("primitive", id="other", template="t"))),
                    ("a shared set", Copy(primitive("web", inner=shared)
                                          + primitive("other", meta=stopped)))):
        c.json("start", "web", "--yes")
        equal(f"start overrules {what}, for that resource alone",
              (is_running(c, "web"), is_running(c, "other")), (True, False))
    c = Copy(group("both", WEB, primitive("log", meta={"target-role": "Started"})))
    c.json("stop", "both", "--yes")
    equal("stop overrules a member", is_running(c, "both"), False)
    c.json("start", "log", "--yes")
    equal("to start a member starts its group", is_running(c, "both"), True)
    c.attribute("beta", "standby", "on", "reboot")
    equal("unstandby also ends a transient standby", c.plan("unstandby", "beta")["result"], "planned")


def writes():
    for ours, theirs in ((["pin", "web", "beta"], ["--move", "-N", "beta"]),
                         (["ban", "web", "alpha"], ["--ban", "-N", "alpha"])):
        c, other = Copy(WEB), Copy(WEB).must("crm_resource", "-r", "web", *theirs)
        c.json(*ours, "--yes")
        equal(f"{ours[0]} writes the constraint of crm_resource", c.find("rsc_location").attrib,
              other.find("rsc_location").attrib)
        equal("again it has nothing to do", c.settle().json(*ours)["result"], "nothing-to-do")
        c.json("clear", "web", "--yes")
        equal("clear removes it", c.find("rsc_location"), None)
    c = Copy(WEB + primitive("far", cibs.REMOTE))
    c.json("standby", "far", "--yes")
    equal("a remote node gets an element", c.find("node[@uname='far']").get("type"), "remote")
    equal("its name is ambiguous for a maintenance", codes(c.plan("maintenance", "on", "far")),
          ["not-applicable"])
    equal("unless it is marked", c.plan("maintenance", "on", "node=far")["plan"]["steps"],
          ["set maintenance=true for far"])
    equal("a file is not restarted", c.json("restart", "web", "--yes")["result"], "failed")
    c.simulate("-i", "web_monitor_10000@%s=7" % where(service(c.plan("clear", "web"), "web")["before"])[0])
    equal("a failure can be cleaned up", c.plan("cleanup", "web")["plan"]["steps"],
          ["erase the failures of web"])

    c = Copy(clone("copies", group("both", WEB, primitive("log"))))
    equal("a member of a cloned group restarts alone",
          {a["resource"] for a in service(c.plan("restart", "log"), "copies")["actions"]}, {"log"})


def restarts():
    c = Copy(primitive("fs") + primitive("app"),
             location("fs", "alpha", 150) + colocation("app", "fs") + order("fs", "app"))
    c.json("pin", "app", "beta", "--yes")
    equal("a restart does not move what the resource depends on",
          service(c.settle().plan("restart", "app"), "fs")["actions"], [])
    c = database(constraints=location("billing", "beta", 50), stickiness=0)
    equal("nor does it switch a primary over",
          service(c.plan("restart", "billing"), "db-clone")["actions"], [])
    apart = element("rsc_colocation", id="apart", rsc="log", with_rsc="web", score="-INFINITY")
    c = Copy(WEB + primitive("log"), location("web", "alpha", 500) + location("log", "alpha", 50) + apart,
             stickiness=0)
    text = service(c.plan("restart", "web"), "log")["text"]
    report("a way there and back names the other node", "may run on alpha in between" in text, text)


def holds_under_acls():
    """A file cannot be restarted, but the deletion of a resource has the same hold."""
    common = [("read", "/cib"), ("write", "//primitive[@id='web']")]
    for what, rights in (("no constraint", common),
                         ("the first location, but no meta-attributes",
                          common + [("write", "//constraints/rsc_location"), ("deny", "//primitive/*")])):
        permissions = "".join(element("acl_permission", id=f"right-{number}", kind=kind, xpath=xpath)
                              for number, (kind, xpath) in enumerate(rights))
        c = Copy(element("primitive", id="web", **cibs.agent_attributes(cibs.DUMMY)),
                 options={"enable-acl": "true"})
        c.create("configuration", element("acls", element("acl_role", permissions, id="operator")
                                          + element("acl_target", element("role", id="operator"), id="ops")))
        wanted = os.path.join(c.folder.name, "wanted.xml")
        with open(wanted, "w", encoding="utf-8") as file:
            file.write(re.sub("<primitive [^>]*/>", "", c.run("export").stdout))
        with mock.patch.dict(os.environ, CIB_user="ops"):
            result = c.json("apply", wanted, "--yes", "--force")
        equal(f"a hold for a user who may write {what}", (len(result["plan"]["steps"]), result["message"]),
              (2, "The change is written."))


def starts():
    c = database().meta("db-clone", "target-role", "Unpromoted").settle()
    equal("start lets a demoted clone be promoted",
          where(service(c.plan("start", "db-clone"), "db-clone")["after"], "Promoted"), ["alpha"])
    box = cibs.bundle("all", element("podman", image="web") + element("network", control_port=3121) + WEB)
    for what, around in (("group", group("all", primitive("fs"), WEB)), ("bundle", box)):
        c = Copy(around, defaults={"target-role": "Stopped"})
        equal(f"start overrules the defaults for the {what} of a member",
              (c.json("start", "web", "--yes")["result"], is_running(c, "all")), ("done", True))


def pins():
    for words in (["move", "both", "alpha"], ["pin", "both", "alpha"], ["pin", "web", "alpha"],
                  ["clear", "both"]):
        c = Copy(group("both", WEB, primitive("log")))
        c.json("pin", "log", "gamma", "--yes")
        result = c.settle().plan(*words)
        report(f"{' '.join(words)} removes the pin of a member, and says so",
               result["result"] == "planned" and "cli-prefer-log" in result["plan"]["steps"][0], result)
    c.json("ban", "web", "beta", "--yes")
    c.json("clear", "both", "--yes")
    equal("to clear a group clears its members", c.find("rsc_location"), None)
    c = Copy(primitive("web", meta={"target-role": "Stopped"}))
    refused("a disabled resource is not moved", c.plan("move", "web", "beta"), "aim-missed", "target-role")
    equal("but it can be pinned", c.json("pin", "web", "beta", "--yes")["result"], "done")
    refused("a switchover names the pin of a follower",
            database(constraints=location("billing", "alpha", "INFINITY")).plan("switchover", "db", "beta"),
            "aim-missed", "billing prefers alpha", "billing-on-alpha")
    refused("and the maintenance of the primary's node",
            database().attribute("alpha", "maintenance", "true").plan("switchover", "db", "beta"),
            "aim-missed", "alpha", "maintenance")


def progress_lines():
    def told(verb, name, resources, *versions):
        texts = [cibs.cib(NODES[:2], resources, options={"stonith-enabled": "false"},
                          running=dict(zip(NODES, histories))) for histories in versions]
        return subprocess.run([os.path.join(BUILD, "tests/unit/analysis/progress_probe"), verb, name, *texts],
                              capture_output=True, text=True, check=True).stdout.splitlines()

    def db(task, earlier="", **more):
        return cibs.history("db", earlier + cibs.entry("db", task, **more), STATEFUL)

    pending = {"call": -1, "status": -1, "rc": 193}
    as_primary = cibs.entry("db", "monitor", call=3, rc=8, expected=8, interval=10000)
    equal("a replica whose stop is pending is not said to be promoted",
          told("stop", "db-clone", DB, (db("start"), db("promote")),
               (db("stop", as_primary, **pending), db("stop", call=9)), (db("stop"), db("stop"))),
          ["db-clone is stopped"])
    absent = cibs.ran("web", "monitor", rc=7, expected=7)
    equal("a service whose start has failed is not said to run",
          told("start", "web", WEB, (absent, absent), (cibs.ran("web", "start", rc=1), absent)),
          ["web failed to start on alpha (error)"])
    failure = cibs.entry("web", "monitor", call=3, rc=7, interval=10000, id="web_last_failure_0")
    equal("an erased history is not taken for a stop",
          told("cleanup", "web", WEB, (cibs.history("web", failure + cibs.entry("web", "start")), absent),
               ("", absent), (cibs.ran("web", "monitor", expected=7, **pending), absent),
               (cibs.ran("web", "monitor", expected=7), absent)), [])
    for managed, wanted in (("true", ["Interrupted: web"]), ("false", [])):
        with mock.patch.dict(os.environ, PROBES_HAVE_ENDED="1"):
            said = told("stop", "other", primitive("web", meta={"is-managed": managed}) + primitive("other"),
                        (cibs.ran("web", "start"), cibs.ran("other", "start")),
                        (cibs.ran("web", "stop"), cibs.ran("other", "start")))
        equal(f"probes take back the interruption only of an unmanaged service: is-managed={managed}",
              [line for line in said if line.startswith("Interrupted")], wanted)

    def verdicts(history, count="INFINITY", constraints="", **env):
        def version(resource, histories, fails="INFINITY", bans=""):
            return cibs.cib(NODES[:1], resource, bans, options={"stonith-enabled": "false"},
                            running={"alpha": histories},
                            transient={"alpha": {"fail-count-web#start_0": fails}})
        stopped = primitive("web", params={"fake": "right"}, meta={"target-role": "Stopped"})
        said = subprocess.run([os.path.join(BUILD, "tests/unit/analysis/progress_probe"), "start", "web",
                               version(stopped, failed_with("0" * 32)),
                               version(cibs.changed(stopped, "Stopped", "Started"), history, count,
                                       constraints)],
                              env=os.environ | env, capture_output=True, text=True, check=True).stdout
        return said.splitlines().count("Failed")

    def failed_with(digest, call=3):
        start = cibs.entry("web", "start", call=call, rc=1, id="web_last_failure_0", op_digest=digest)
        return cibs.history("web", start + cibs.entry("web", "stop", call=call + 1))
    equal("a fail count that the DC is still erasing is no failure of the change",
          verdicts(cibs.ran("web", "stop", call=4)), 0)
    equal("one that an idle DC has left is", verdicts(cibs.ran("web", "stop", call=4), DC_IS_IDLE="1"), 1)
    equal("so is a ban", verdicts(cibs.ran("web", "stop", call=4), None, ban("web", "alpha")), 1)
    equal("a new failure is", verdicts(failed_with(None, call=9)), 1)


def old_troubles():
    now = int(time.time())

    def version(cloned=False, **failures):
        """The group of db and web runs on alpha, or cloned on both. Each keyword is RESOURCE_NODE, with its
        fail count."""
        running = {"alpha": cibs.ran("fs", "start"), "beta": ""}
        counts = {"alpha": {}, "beta": {}}
        for name, node in itertools.product(("db", "web"), running):
            count, entries = failures.get(f"{name}_{node}", 0), ""
            if count:
                entries = cibs.entry(name, "monitor", call=count, rc=7, interval=10000,
                                     id=name + "_last_failure_0", last_rc_change=now)
                counts[node] |= {f"fail-count-{name}#monitor_10000": count,
                                 f"last-failure-{name}#monitor_10000": now}
            entries += cibs.entry(name, "start" if cloned or node == "alpha" else "stop", call=9)
            running[node] += cibs.history(name, entries)
        members = (cibs.clone("g", group("pair", primitive("db"), WEB)) if cloned
                   else group("g", primitive("db"), WEB))
        return cibs.cib(NODES[:2], primitive("fs") + members, order("fs", "g") + location("g", "alpha", 100),
                        options={"stonith-enabled": "false"}, running=running, transient=counts)

    def said(versions, **env):
        return subprocess.run(
            [os.path.join(BUILD, "tests/unit/analysis/progress_probe"), "stop", "fs", *versions],
            env=os.environ | env, capture_output=True, text=True, check=True).stdout

    def is_given_up(versions, **env):
        return "kept failing before the change" in said(versions, **env)
    loop = [version(web_alpha=count) for count in range(5, 9)]
    equal("a service that kept failing before the change is not awaited", is_given_up(loop), True)
    equal("the way back awaits one that fails since the change", is_given_up(loop, FIRST_CIB=version()),
          False)
    equal("failures on a former node are no excuse",
          is_given_up([version(web_beta=5, web_alpha=count) for count in range(4)]), False)
    equal("nor are those of another member",
          is_given_up([version(web_alpha=5, db_alpha=count) for count in range(4)]), False)
    equal("the old failures alone fail nothing", "Failed" in said(loop + [version(web_alpha=9)]), False)
    equal("another member still counts when the group is no longer awaited",
          "Failed" in said(loop + [version(web_alpha=8, db_alpha=count) for count in range(1, 4)]), True)
    equal("an instance that kept failing is not awaited",
          is_given_up([version(True, web_alpha=count) for count in range(5, 9)]), True)
    equal("it is no excuse for the instance on another node",
          is_given_up([version(True, web_alpha=5, web_beta=count) for count in range(4)]), False)


def dampening():
    def version(task, call):
        return cibs.cib(NODES[:1], primitive("ping", PING, {"dampen": "30s"}),
                        options={"stonith-enabled": "false"},
                        running={"alpha": cibs.ran("ping", task, PING, call=call)})

    def lingers(*versions):
        return "Lingers" in subprocess.run(
            [os.path.join(BUILD, "tests/unit/analysis/progress_probe"), "start", "ping", *versions],
            env=os.environ | {"DC_IS_IDLE": "1"}, capture_output=True, text=True, check=True).stdout
    running = version("start", 9)
    equal("the value of a ping that has just started is awaited", lingers(version("stop", 2), running), True)
    equal("that of one that ran before is not", lingers(running, running), False)


def statuses():
    c = Copy(WEB + FENCER, options={"stonith-enabled": "true"})
    left = {**cibs.UP, "crmd": "offline", "join": "down", "expected": "down"}
    c.write(cibs.changed(c.read(), state_of("gamma", cibs.UP), state_of("gamma", left)))
    gamma = c.json("status")["nodes"][2]
    equal("a pending node is not said to be in standby", (gamma["state"], gamma["standby"]),
          ("pending", False))
    c = Copy(WEB).simulate("-i", "web_monitor_10000@alpha=7").settle()
    shown = c.run().stdout
    report("the status tells of a failure that is over",
           "quorate cleanup web" in shown and "Nothing is wrong." not in shown
           and c.json("status")["healthy"], shown)


def shadow_copies():
    c = Copy(WEB)
    with open(os.path.join(c.folder.name, "shadow.try"), "w", encoding="utf-8") as file:
        file.write(c.read())
    done = subprocess.run([os.path.join(BUILD, "quorate"), "stop", "web", "--yes"], capture_output=True,
                          env=dict(os.environ, CIB_shadow="try", CIB_shadow_dir=c.folder.name), check=False)
    with open(file.name, encoding="utf-8") as file:
        equal("a shadow copy is changed", (done.returncode, 'value="Stopped"' in file.read()), (0, True))


def answer(c, text):
    typed, terminal = pty.openpty()
    os.write(typed, text)
    done = c.run("stop", "web", given=terminal)
    os.close(typed)
    os.close(terminal)
    return done.returncode, "Go on?" in done.stdout, c.find("nvpair[@name='target-role']") is not None


def usage():
    c = Copy(WEB)
    equal("without a terminal and --yes nothing changes",
          (c.run("stop", "web").returncode, c.find("nvpair[@name='target-role']")), (NOT_CONFIRMED, None))
    equal("the answer no", answer(c, b"\n"), (NOT_CONFIRMED, True, False))
    equal("the answer yes", answer(c, b"y\n"), (0, True, True))
    for words, status, meant in ((["stop", "wbe"], NO_SUCH, "web"), (["standby", "alhpa"], NO_SUCH, "alpha"),
                                 (["stpo", "web"], USAGE, "stop")):
        result = c.json(*words)
        equal(f"{' '.join(words)} gets the nearest name",
              (result["status"], f"Did you mean {meant}?" in result["message"]), (status, True))
    for words in (["stop"], ["stop", "a", "b"], ["stop", "web", "--timeout=soon"], ["maintenance", "maybe"],
                  ["stop", "web", "--nonsense"]):
        equal(f"{' '.join(words)} is wrong usage", c.json(*words)["status"], USAGE)
    equal("a name that is not UTF-8 still gives JSON",
          c.json("stop", os.fsdecode(b"w\xff"))["status"], NO_SUCH)
    for words, wanted in ((["sw"], "switchover"), (["stop", "w"], "web"), (["move", "web", "b"], "beta"),
                          (["stop", "--dr"], "--dry-run"), (["maintenance", "of"], "off")):
        equal(f"the completion of {' '.join(words)}", c.run("--complete", *words).stdout.split(), [wanted])
    report("why runs crm_resource", "target-role" in c.run("why", "web").stdout)
    shown = Copy(WEB, "".join(ban("web", node) for node in NODES)).run().stdout
    report("the status says what is wrong", "web is down" in shown and "web-on-alpha" in shown, shown)


for test in (forecasts, restarts_in_turns, missed_aims, harm, unfit_replicas, bundles, nodes_that_are_away,
             ids, inherited_settings, writes, restarts, holds_under_acls, starts, pins, statuses,
             progress_lines, old_troubles, dampening, shadow_copies, usage):
    test()
sys.exit(tap.finish())
