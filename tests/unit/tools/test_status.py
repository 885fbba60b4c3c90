#!/usr/bin/env python3
"""The judgement, as quorate status shows it: what is a problem, and how each service and node is. TAP."""
import sys

from lib import cibs, tap
from lib.cibs import ban, clone, group, location, order, primitive
from lib.tap import equal, report
from quorate_cases import DB, FENCER, Copy, database, scores

WEB = primitive("web")
FENCED = {"stonith-enabled": "true"}


def one(c, kind, name):
    return next(each for each in c.json("status")[kind] if name in (each.get("name"), each["id"]))


def complains(what, c, *words):
    text = c.run("status").stdout
    report(what, "Nothing is wrong" not in text and all(word in text for word in words)
           and c.json("status")["healthy"] is False, text)


def is_content(what, c):
    text = c.run("status").stdout
    report(what, "Nothing is wrong" in text and c.json("status")["healthy"], text)


def fencing():
    c = Copy(WEB + FENCER, options=FENCED)
    is_content("nothing is wrong while each node can be fenced", c)
    c.meta("fencer", "target-role", "Stopped").settle()
    complains("the only device is disabled", c, "alpha, beta and gamma cannot be fenced",
              "fencer is disabled", "quorate start fencer")
    equal("and each node says so", one(c, "nodes", "beta")["words"], "cannot be fenced")
    report("the metrics have the same judgement",
           'node_unfenceable{node="beta"} 1' in c.tool("crm_mon", "--output-as=prometheus").stdout)
    c.simulate("--node-fail", "beta")
    complains("a lost node's finding names that device", c, "fencer is disabled",
              "To let the cluster fence it")
    partial = primitive("fencer", "stonith:fence_dummy", {"pcmk_host_list": "alpha beta"})
    c = Copy(WEB + partial, options=FENCED)
    complains("a node is in no host list", c, "\ngamma cannot be fenced")
    equal("the others can be fenced", one(c, "nodes", "alpha")["unfenceable"], None)
    complains("only the node itself may use its device",
              Copy(WEB + FENCER, ban("fencer", "alpha") + ban("fencer", "beta"), options=FENCED),
              "\ngamma cannot be fenced")
    complains("there is no device", Copy("", options=FENCED), "there is no fence device")
    is_content("without fencing no node needs a device", Copy(WEB))


def blocked_stops():
    site = group("site", primitive("disk"), primitive("app"))
    c = Copy(site, location("site", "beta", 100)).meta("app", "is-managed", "false")
    is_content("an unmanaged member is no problem", c)
    c.attribute("beta", "shutdown", "1700000000", "reboot")
    complains("but a shutdown that hangs behind it is", c, "online, shutting down",
              "beta cannot finish its shutdown: disk cannot be stopped", "is-managed=false")
    equal("for the node and the service",
          (one(c, "nodes", "beta")["words"], one(c, "services", "site")["state"]),
          ("its shutdown hangs", "blocked"))
    c = Copy(site, location("site", "beta", 100)).attribute("beta", "shutdown", "1700000000", "reboot")
    equal("a shutdown that goes on is none",
          [one(c, "nodes", "beta")[key] for key in ("words", "problem")], ["shutting down", False])
    c = Copy(site).meta("app", "is-managed", "false").meta("disk", "target-role", "Stopped")
    complains("a disabled member cannot stop beneath an unmanaged one", c, "disk cannot be stopped")
    c = Copy(WEB + clone("base", primitive("part")), order("base", "web") + location("web", "beta", 100))
    c.meta("web", "is-managed", "false").attribute("beta", "standby", "on")
    complains("nor can an instance leave a node in standby", c, "base is")
    c = Copy(WEB).meta("web", "target-role", "Stopped").simulate("-S", "--op-fail", "web_stop_0@alpha=1")
    complains("a service whose stop has failed is not called stopped", c, "  failed on alpha (blocked)")
    c = Copy(WEB + FENCER, location("web", "beta", 100), FENCED).simulate("--node-fail", "beta")
    complains("nor is one on a lost node", c, "  last seen on beta (down)")


def services():
    site = group("site", primitive("vip"), primitive("app"), primitive("mail"))
    c = Copy(site + primitive("needed"), location("site", "beta", 100) + order("needed", "app"))
    c.meta("needed", "target-role", "Stopped").settle()
    report("a group of which one member is left is down", "down; only vip runs, on beta" in c.run().stdout,
           c.run().stdout)
    equal("and its members are judged too",
          [(part["id"], part["condition"]) for part in one(c, "services", "site")["parts"]],
          [("vip", "started"), ("app", "down"), ("mail", "down")])
    c = Copy(site).meta("mail", "target-role", "Stopped").settle()
    equal("one without a disabled member runs in part", one(c, "services", "site")["words"], "runs in part")
    c = Copy(DB, transient=scores(10, 5, 5)).meta("db-clone", "target-role", "Unpromoted").settle()
    report("a clone that is kept unpromoted is shown so", "(kept unpromoted)" in c.run().stdout,
           c.run().stdout)
    c = database((1000, 1, 1)).attribute("alpha", "fail-count-app#start_0", "INFINITY", "reboot").settle()
    complains("a service that is down beside its primary gets the way out", c, "quorate switchover db-clone")
    hold = cibs.element("rsc_location", cibs.element(
        "rule", cibs.element("date_expression", id="until", operation="lt", end="2999-01-01"), id="rule",
        score="-INFINITY"), id="cli-ban-web-held-by-quorate", rsc="web")
    c = Copy(WEB).create("constraints", hold).settle()
    web = one(c, "services", "web")
    equal("the hold of a restart is no leftover of a move",
          (web["words"], web["intended"], "for a restart" in web["diagnosis"]), ("Restarting", True, True))
    c = Copy(WEB).attribute("gamma", "maintenance", "true").simulate("--node-down", "gamma")
    equal("an offline node shows its maintenance", one(c, "nodes", "gamma")["words"],
          "offline, in maintenance")


def surplus_instances():
    c = Copy(clone("webs", group("site", WEB), clone_max=1) + clone("jobs", primitive("job"), clone_max=1))
    shown = c.tool("crm_mon", "-1Rr").stdout
    report("a probe that has found nothing adds no instance beyond clone-max", "ORPHANED" not in shown, shown)
    shown = c.meta("jobs", "clone-max", "0").tool("crm_mon", "-1R").stdout
    report("one that still runs is shown", "ORPHANED Started" in shown, shown)


for test in fencing, blocked_stops, services, surplus_instances:
    test()
sys.exit(tap.finish())
