#!/usr/bin/env python3
"""What the page gets from its server, on CIBs in files: the feed, the masked configuration, and the actions
with their previews. TAP."""
import os
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import tap, tree
from lib.cibs import DOWN, LOST, ban, clone, group, location, order, pairs, ran
from lib.sched.small import TWO, cluster, dummy, failed, meta, promoted, started
from lib.tap import equal

FEED, ACTION = (tree.program("web/quorate-web-" + name) for name in ("feed", "action"))
folder = tempfile.TemporaryDirectory()
FILE = os.path.join(folder.name, "cib.xml")
ENV = tree.environment(CIB_file=FILE, LC_ALL="C")


def given(resources, constraints="", **more):
    with open(FILE, "w", encoding="utf-8") as file:
        file.write(cluster(TWO, resources, constraints, **more))


def run(*command):
    return subprocess.run(command, capture_output=True, encoding="utf-8", env=ENV, check=False)


def feed():
    """The elements of the first batch"""
    with subprocess.Popen([FEED], stdout=subprocess.PIPE, encoding="utf-8", env=ENV) as process:
        return [ET.fromstring(line.split("\t", 1)[1]) for line in iter(process.stdout.readline, "\n")]


def states():
    return {part.get("id"): part.get("state") for part in feed() if part.tag == "finding"}


def preview(*words):
    """The refusal, else the commands"""
    done = run(ACTION, "--preview", *words)
    xml = ET.fromstring(done.stdout or "<none/>")
    found = xml.findall("refusal") or xml.findall("no-preview") or xml.findall("command")
    return [e.get("text") for e in found]


def does(what, words, subject, state):
    done = run(ACTION, *words)
    equal(what, (done.returncode, done.stderr, states()[subject]), (0, "", state))


def refuses(what, words, beginning):
    with open(FILE, "rb") as file:
        before = file.read()
    done = run(ACTION, *words)
    with open(FILE, "rb") as file:
        equal(what, (done.returncode, done.stderr[:len(beginning)], file.read() == before),
              (1, beginning, True))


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


def secrets():
    values = {"passwd": "hidden1", "api_key": "hidden2", "pin": "hidden3", "url": "pg://u:hidden4@h/db",
              "options": "--password hidden5", "conninfo": "user=u password=hidden6", "ip": "10.0.0.1"}
    given(dummy("db", "<!-- hidden7 -->" + pairs("instance_attributes", "p", values)),
          running={"a": ran("db", "start", op_secure_params=" pin ")})
    text = run(FEED, "--configuration").stdout
    equal("secrets are masked: by name, by the agent's word, and inside values",
          ("hidden" in text, text.count("********"), "10.0.0.1" in text), (False, 6, True))


def settings():
    on_a = {"a": started("café", 1)}
    given(meta("café", "is-managed", "false"), running=on_a)
    does("Manage again undoes is-managed=false", ["managed", "café"], "café", "running")
    given(dummy("café"), running=on_a, options={"maintenance-mode": "true"})
    refuses("but says so where the whole cluster is in maintenance", ["managed", "café"], "That would not be")
    for action, name in ("node-active", "standby"), ("node-managed", "maintenance"):
        given("", transient={"a": {name: "on"}},
              node_inner={"a": pairs("instance_attributes", "n", {name: "on"})})
        does("%s ends, whatever its lifetime" % name, [action, "a"], "a", "running")
    given("", transient={"a": {"standby": "off"}})
    does("standby begins in spite of a transient standby=off", ["node-standby", "a"], "a", "disabled")
    given(group("site", *(meta(m, "target-role", "Stopped") for m in "xy")))
    does("Start of a group starts its disabled members", ["start", "site"], "y", "down")


def moves():
    on_a = {"a": started("web", 1)}
    given(meta("web", "resource-stickiness", "10"), running=on_a)
    equal("a move ends by removing its constraint", preview("relocate", "web", "b"),
          ["crm_resource --resource=web --move --node=b --lifetime=PT15M",
           "crm_resource --wait --timeout=10min",
           "crm_resource --resource=web --clear --node=b"])
    given(dummy("web"), location("web", "a", 100), running=on_a)
    refuses("one that would not last is refused", ["relocate", "web", "b"],
            "Without a constraint it would leave b")
    given(dummy("web"), ban("web", "b"), running=on_a)
    refuses("so is one to a forbidden node", ["move", "web", "b"], "It would not move to b.")
    database = clone("pg", dummy("db"), promotable="true")
    running = {"a": promoted("db"), "b": started("db", 1)}
    given(database, running=running, transient={"a": {"master-db": "1001"}, "b": {"master-db": "1000"}})
    equal("the primary can be switched", preview("switch", "pg", "b")[0],
          "crm_resource --resource=pg --move --node=b --lifetime=PT15M --promoted")
    given(database, running=running, transient={"a": {"master-db": "1001"}, "b": {"master-db": "-1"}})
    refuses("but not to a replica that its agent holds unfit", ["switch", "pg", "b"],
            "The agent does not offer b")


def after_cleanup(resource):
    """The histories that the preview counts on"""
    with open(FILE, "rb") as file:
        cib = subprocess.check_output([tree.program("web/quorate-web-cib"), "cleanup", resource], stdin=file,
                                      env=ENV)
    return {(node.get("uname"), history.get("id")) for node in ET.fromstring(cib).iter("node_state")
            for history in node.iter("lrm_resource")}


def cleanup():
    given(group("site", dummy("ip"), dummy("www")) + dummy("other"),
          running={"a": failed("ip", "start", 1) + failed("other", "start", 1)})
    left = after_cleanup("www")
    equal("the cleanup of a member erases its group's failures, and no others",
          (("a", "ip") in left, ("a", "other") in left), (False, True))
    given(dummy("www"), running={"b": failed("www", "start", 1)}, states={"b": DOWN})
    equal("it leaves the history of an offline node", after_cleanup("www"), {("b", "www")})
    given(dummy("www"), running={"a": failed("www", "start", 1), "b": ran("www", "stop")})
    equal("and a history without a failure", after_cleanup("www"), {("b", "www")})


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
    xml = ET.fromstring(run(ACTION, "--preview", "confirm-fencing", "a").stdout)
    equal("confirmed fencing lets services start elsewhere",
          ([e.get("text") for e in xml.findall("command")],
           [(e.get("action"), e.get("node")) for e in xml.iterfind("actions/rsc_action")
            if e.get("resource") == "web"]),
          (["stonith_admin --confirm=a"], [("start", "b")]))
    equal("it is refused for a node that is not lost", preview("confirm-fencing", "b"),
          ["The cluster does not wait for the fencing of b."])
    given(dummy("web"), running=on_a, states={"a": dict(LOST, join="member", in_ccm="true")})
    equal("or that has only lost its Pacemaker", preview("confirm-fencing", "a"),
          ["a is still a member of the cluster, so it is not switched off."])
    given(dummy("web"), running=on_a, states=a_is_lost, have_quorum=0)
    equal("and without quorum", preview("confirm-fencing", "a")[0][:28], "This partition has no quorum")


with folder:
    for test in the_feed, secrets, settings, moves, cleanup, claimed, fencing:
        test()
sys.exit(tap.finish())
