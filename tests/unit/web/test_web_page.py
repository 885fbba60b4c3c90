#!/usr/bin/env python3
"""What the page gets from its server, on CIBs in files: the feed, the masked configuration, and the actions
with their previews. TAP."""
import os
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib.small_cibs import cib, dummy, fence_device, pairs, started

BUILD = os.path.abspath(os.environ.get("top_builddir", "."))
FEED, ACTION = (os.path.join(BUILD, "web", "quorate-web-" + name) for name in ("feed", "action"))
folder = tempfile.TemporaryDirectory()
FILE = os.path.join(folder.name, "cib.xml")
ENV = dict(os.environ, CIB_file=FILE, LC_ALL="C",
           PATH=os.pathsep.join([BUILD, os.path.join(BUILD, "tools"), os.environ["PATH"]]))
results = []


def check(what, got, wanted):
    results.append(got == wanted)
    print("%s %d - %s" % ("ok" if got == wanted else "not ok", len(results), what))
    if got != wanted:
        print("#   got %r\n#   not %r" % (got, wanted))


def given(resources, constraints="", transient=None, edit=lambda text: text, **more):
    """Nodes a and b; transient: {node: its attributes in the status}"""
    text = cib(["a", "b"], fence_device("a", "b") + resources, constraints, **more)
    for node, values in (transient or {}).items():
        number = " ab".index(node)
        history = "<lrm id='%d'>" % number
        text = text.replace(history, "<transient_attributes id='%d'>%s</transient_attributes>%s" %
                            (number, pairs("instance_attributes", "t%d" % number, values), history))
    with open(FILE, "w", encoding="utf-8") as file:
        file.write(edit(text))


def meta(rsc, values):
    return pairs("meta_attributes", rsc + "-m", values)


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
    check(what, (done.returncode, done.stderr, states()[subject]), (0, "", state))


def refuses(what, words, beginning):
    with open(FILE, "rb") as file:
        before = file.read()
    done = run(ACTION, *words)
    with open(FILE, "rb") as file:
        check(what, (done.returncode, done.stderr[:len(beginning)], file.read() == before),
              (1, beginning, True))


def the_feed():
    www = dummy("www", meta("www", {"target-role": "Stopped"}))
    group = "<group id='site'>%s</group>" % (dummy("ip") + www)
    given(group + dummy("café"), "<rsc_order id='o' first='www' then='café'/>",
          running={"a": started("ip", 1)},
          options={"cluster-name": "shop"})
    found = states()
    check("the feed has the diagnosis, also of members",
          [found[name] for name in ("site", "www", "café", "a")],
          ["running", "disabled", "down", "running"])
    about = next(part for part in feed() if part.tag == "cluster")
    check("and the cluster's name", about.get("name"), "shop")
    check("tools take a name with an accent in any locale",
          "café is down" in run("crm_resource", "--why", "-r", "café").stdout, True)


def secrets():
    values = {"passwd": "hidden1", "api_key": "hidden2", "pin": "hidden3", "url": "pg://u:hidden4@h/db",
              "options": "--password hidden5", "conninfo": "user=u password=hidden6", "ip": "10.0.0.1"}
    given(dummy("db", "<!-- hidden7 -->" + pairs("instance_attributes", "p", values)),
          running={"a": started("db", 1).replace("call-id", "op-secure-params=' pin ' call-id")})
    text = run(FEED, "--configuration").stdout
    check("secrets are masked: by name, by the agent's word, and inside values",
          ("hidden" in text, text.count("********"), "10.0.0.1" in text), (False, 6, True))


def settings():
    on_a = {"a": started("café", 1)}
    given(dummy("café", meta("café", {"is-managed": "false"})), running=on_a)
    does("Manage again undoes is-managed=false", ["managed", "café"], "café", "running")
    given(dummy("café"), running=on_a, options={"maintenance-mode": "true"})
    refuses("but says so where the whole cluster is in maintenance", ["managed", "café"], "That would not be")
    for action, name in ("node-active", "standby"), ("node-managed", "maintenance"):
        given("", transient={"a": {name: "on"}},
              node_inner={"a": pairs("instance_attributes", "n", {name: "on"})})
        does("%s ends, whatever its lifetime" % name, [action, "a"], "a", "running")
    given("", transient={"a": {"standby": "off"}})
    does("standby begins in spite of a transient standby=off", ["node-standby", "a"], "a", "disabled")
    given("<group id='site'>%s</group>" %
          "".join(dummy(m, meta(m, {"target-role": "Stopped"})) for m in "xy"))
    does("Start of a group starts its disabled members", ["start", "site"], "y", "down")


def moves():
    on_a = {"a": started("web", 1)}
    given(dummy("web", meta("web", {"resource-stickiness": "10"})), running=on_a)
    check("a move ends by removing its constraint", preview("relocate", "web", "b"),
          ["crm_resource --resource=web --move --node=b --lifetime=PT15M",
           "crm_resource --wait --timeout=10min",
           "crm_resource --resource=web --clear --node=b"])
    given(dummy("web"), "<rsc_location id='l' rsc='web' node='a' score='100'/>", running=on_a)
    refuses("one that would not last is refused", ["relocate", "web", "b"],
            "Without a constraint it would leave b")
    given(dummy("web"), "<rsc_location id='l' rsc='web' node='b' score='-INFINITY'/>", running=on_a)
    refuses("so is one to a forbidden node", ["move", "web", "b"], "It would not move to b.")
    clone = "<clone id='pg'>%s</clone>" % (meta("pg", {"promotable": "true"}) + dummy("db"))
    running = {"a": started("db", 1).replace("start", "promote"), "b": started("db", 1)}
    given(clone, running=running, transient={"a": {"master-db": "1001"}, "b": {"master-db": "1000"}})
    check("the primary can be switched", preview("switch", "pg", "b")[0],
          "crm_resource --resource=pg --move --node=b --lifetime=PT15M --promoted")
    given(clone, running=running, transient={"a": {"master-db": "1001"}, "b": {"master-db": "-1"}})
    refuses("but not to a replica that its agent holds unfit", ["switch", "pg", "b"],
            "The agent does not offer b")


def fencing():
    def lose_a(text):
        return text.replace("uname='a' in_ccm='true' crmd='online'",
                            "uname='a' in_ccm='false' crmd='offline'")
    on_a = {"a": started("web", 1)}
    given(dummy("web"), running=on_a, edit=lose_a)
    xml = ET.fromstring(run(ACTION, "--preview", "confirm-fencing", "a").stdout)
    check("confirmed fencing lets services start elsewhere",
          ([e.get("text") for e in xml.findall("command")],
           [(e.get("action"), e.get("node")) for e in xml.iterfind("actions/rsc_action")
            if e.get("resource") == "web"]),
          (["stonith_admin --confirm=a"], [("start", "b")]))
    check("it is refused for a node that is not lost", preview("confirm-fencing", "b"),
          ["The cluster does not wait for the fencing of b."])
    given(dummy("web"), running=on_a,
          edit=lambda text: lose_a(text).replace("have-quorum='1'", "have-quorum='0'"))
    check("and without quorum", preview("confirm-fencing", "a")[0][:28], "This partition has no quorum")


with folder:
    for test in the_feed, secrets, settings, moves, fencing:
        test()
print("1..%d" % len(results))
sys.exit(not all(results))
