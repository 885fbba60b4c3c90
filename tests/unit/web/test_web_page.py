#!/usr/bin/env python3
"""What the page gets from its server, on CIBs in files: the feed, the masked configuration, and the plans
of its actions. TAP."""
import json
import os
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import tap, tree
from lib.cibs import DOWN, LOST, ban, clone, colocation, group, location, order, pairs, ran
from lib.sched.small import TWO, cluster, dummy, failed, meta, promoted, started
from lib.tap import equal

FEED = tree.program("web/quorate-web-feed")
folder = tempfile.TemporaryDirectory()
FILE = os.path.join(folder.name, "cib.xml")
ENV = tree.environment(CIB_file=FILE, LC_ALL="C", XDG_STATE_HOME=folder.name)


def given(resources, constraints="", **more):
    with open(FILE, "w", encoding="utf-8") as file:
        file.write(cluster(TWO, resources, constraints, **more))


def run(*command):
    return subprocess.run(command, capture_output=True, encoding="utf-8", env=ENV, check=False)


def first_batch():
    with subprocess.Popen([FEED], stdout=subprocess.PIPE, encoding="utf-8", env=ENV) as process:
        return [line.split("\t", 1)[1] for line in iter(process.stdout.readline, "\n")]


def feed():
    return [ET.fromstring(part) for part in first_batch() if part.startswith("<")]


def states():
    return {part.get("id"): part.get("state") for part in feed() if part.tag == "finding"}


def plan(subcommand, *words):
    return json.loads(run("quorate", subcommand, "--json", "--dry-run", "--", *words).stdout)["plan"]


def confirm(subcommand, *words):
    return run("quorate", subcommand, "--json", "--yes", "--expect=" + plan(subcommand, *words)["id"], "--",
               *words)


def does(what, words, subject, state):
    done = confirm(*words)
    equal(what, (done.returncode, json.loads(done.stdout)["result"], states()[subject]), (0, "done", state))


def refuses(what, words, reason):
    with open(FILE, "rb") as file:
        before = file.read()
    done = confirm(*words)
    with open(FILE, "rb") as file:
        tap.report(what, done.returncode == 3 and reason in json.loads(done.stdout)["message"] and
                   file.read() == before, done.stdout)


def line_of(service, *words):
    return next(each["text"] for each in plan(*words)["services"] if each["id"] == service)


def the_feed():
    www = meta("www", "target-role", "Stopped")
    given(group("site", dummy("ip"), www) + dummy("café"), order("www", "café"),
          running={"a": started("ip", 1)},
          options={"cluster-name": "shop"})
    found = states()
    equal("the feed has the diagnosis, also of members",
          [found[name] for name in ("site", "www", "café", "a")],
          ["running", "disabled", "down", "running"])
    about = next(part for part in feed() if part.tag == "cluster")
    equal("and the cluster's name", about.get("name"), "shop")
    equal("tools take a name with an accent in any locale",
          "café is down" in run("crm_resource", "--why", "-r", "café").stdout, True)


def the_judgement():
    given(group("site", dummy("ip"), dummy("www")) + dummy("café"), running={"a": started("ip", 1)})
    status = json.loads(run("quorate", "status", "--json").stdout)
    for service in status["services"]:
        del service["places"], service["replicas"]
    sent = [json.loads(part) for part in first_batch() if part.startswith("{")]
    equal("the feed has the services and nodes of the status",
          sorted(sent, key=lambda each: each["id"]),
          sorted(status["services"] + status["nodes"], key=lambda each: each["id"]))


def secrets():
    values = {"passwd": "hidden1", "api_key": "hidden2", "pin": "hidden3", "url": "pg://u:hidden4@h/db",
              "options": "--password hidden5", "conninfo": "user=u password=hidden6", "ip": "10.0.0.1"}
    given(dummy("db", "<!-- hidden7 -->" + pairs("instance_attributes", "p", values)),
          running={"a": ran("db", "start", op_secure_params=" pin ")})
    text = run(FEED, "--configuration").stdout
    equal("secrets are masked: by name, by the agent's word, and inside values",
          ("hidden" in text, text.count("********"), "10.0.0.1" in text), (False, 6, True))
    reference = '<instance_attributes id="r"><nvpair id-ref="p-word" name="passwd"/></instance_attributes>'
    given(dummy("db", pairs("instance_attributes", "p", {"word": "hidden"})) + dummy("app", reference),
          transient={"a": {"db_password": "hidden", "rack": "left"}})
    text = run(FEED, "--configuration").stdout + run(FEED, "--configuration", "db").stdout
    equal("and so is a value that a password refers to",
          ("hidden" in text, text.count("********")), (False, 2))
    equal("and a node attribute",
          {each.get("name"): each.get("value") for part in feed() for each in part.iter("attribute")},
          {"db_password": "********", "rack": "left"})


def unfit_replica():
    running = {"a": promoted("db"), "b": started("db", 1)}
    given(clone("pg", dummy("db"), promotable="true"), running=running,
          transient={"a": {"master-db": "1001"}, "b": {"master-db": "-1"}})
    finding = next(part for part in feed() if part.tag == "finding" and part.get("id") == "pg")
    equal("an unfit replica is nothing that the cluster is about to cure",
          (finding.get("state"), finding.get("recovering")), ("degraded", "false"))


def dependencies():
    def links(constraints):
        given(dummy("x") + dummy("y") + clone("many", dummy("z"), clone_min="2"), constraints)
        return [" ".join([link.tag, *link.attrib.values()])
                for link in ET.fromstring(run(FEED, "--dependencies").stdout)]

    equal("a symmetrical order is one link", links(order("x", "y")), ["order x-y x y mandatory start start"])
    equal("an order that looks like another's inverse is a link of its own",
          links(order("x", "y", kind="Optional") + order("y", "x", first_action="stop", symmetrical="false")),
          ["order x-y x y optional start start", "order y-x y x asymmetric stop stop"])
    equal("a score at the limit is mandatory", links(colocation("x", "y", "-1000000")),
          ["colocation x-with-y y x mandatory true"])
    equal("an order after some instances is no pair", links(order("many", "x"))[0], "omitted many-x")


def settings():
    on_a = {"a": started("café", 1)}
    given(meta("café", "is-managed", "false"), running=on_a)
    does("Manage again undoes is-managed=false", ["maintenance", "off", "resource=café"], "café",
         "running")
    given(dummy("café"), running=on_a, options={"maintenance-mode": "true"})
    refuses("but says so where the whole cluster is in maintenance",
            ["maintenance", "off", "resource=café"], "maintenance")
    for words, name in (["unstandby", "a"], "standby"), (["maintenance", "off", "node=a"], "maintenance"):
        given(dummy("web"), ban("web", "b"), transient={"a": {name: "on"}},
              node_inner={"a": pairs("instance_attributes", "n", {name: "on"})})
        equal("%s ends, whatever its lifetime" % name, line_of("web", *words), "starts on a")
    given(dummy("web"), running={"a": started("web", 1)}, transient={"a": {"standby": "off"}})
    equal("standby begins in spite of a transient standby=off", line_of("web", "standby", "a"),
          "a -> b, interrupted")
    given(group("site", *(meta(m, "target-role", "Stopped") for m in "xy")))
    does("Start of a group starts its disabled members", ["start", "site"], "y", "down")


def moves():
    on_a = {"a": started("web", 1)}
    given(meta("web", "resource-stickiness", "10"), running=on_a)
    equal("a move has a line for its service", line_of("web", "move", "web", "b"), "a -> b, interrupted")
    given(dummy("web"), location("web", "a", 100), running=on_a)
    refuses("one that would not last is refused", ["move", "web", "b"], "web-on-a")
    given(dummy("web"), ban("web", "b"), running=on_a)
    refuses("so is one to a forbidden node", ["pin", "web", "b"], "web-on-b")
    database = clone("pg", dummy("db"), promotable="true")
    running = {"a": promoted("db"), "b": started("db", 1)}
    given(database, running=running, transient={"a": {"master-db": "1001"}, "b": {"master-db": "1000"}})
    equal("the primary can be switched", plan("switchover", "pg", "b")["obstacles"], [])
    given(database, running=running, transient={"a": {"master-db": "1001"}, "b": {"master-db": "-1"}})
    refuses("but not to a replica that its agent holds unfit", ["switchover", "pg", "b"], "does not offer b")


def cleanup():
    failures = failed("ip", "start", 1) + failed("other", "start", 1)
    given(group("site", dummy("ip"), dummy("www")) + dummy("other"), ban("site", "b") + ban("other", "b"),
          running={"a": failures}, transient={"a": {"fail-count-ip#start_0": "INFINITY",
                                                    "fail-count-other#start_0": "INFINITY"}})
    equal("the cleanup of a member erases its group's failures, and no others",
          [each["id"] for each in plan("cleanup", "www")["services"] if each["service"] and each["after"]],
          ["site"])


def claimed():
    """The page calls an unmanaged resource stopped unless the feed says that it may be active."""
    given(meta("www", "is-managed", "false"), states={"b": DOWN},
          status='<claims dc="1"><claim id="c" rsc="www" node="b" transition="1"/></claims>')
    parts = {(part.tag, part.get("id")): part for part in feed()}
    equal("the feed says of a claimed resource on an offline node that it may be active",
          (parts["finding", "b"].get("may-be-active"), parts["finding", "www"].get("state"),
           parts["finding", "www"].get("may-be-active")), ("true", "unmanaged", "true"))


def fencing():
    a_is_lost = {"a": dict(LOST, join="member")}
    on_a = {"a": started("web", 1)}
    given(dummy("web"), running=on_a, states=a_is_lost)
    equal("confirmed fencing lets services start elsewhere", "b" in line_of("web", "confirm-off", "a"), True)
    refuses("it is refused for a node that is not lost", ["confirm-off", "b"], "does not wait")
    given(dummy("web"), running=on_a, states={"a": dict(LOST, join="member", in_ccm="true")})
    refuses("or that has only lost its Pacemaker", ["confirm-off", "a"], "still a member")
    given(dummy("web"), running=on_a, states=a_is_lost, have_quorum=0)
    refuses("and without quorum", ["confirm-off", "a"], "no quorum")


with folder:
    for test in (the_feed, the_judgement, secrets, unfit_replica, dependencies, settings, moves, cleanup,
                 claimed, fencing):
        test()
sys.exit(tap.finish())
