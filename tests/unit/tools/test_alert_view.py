#!/usr/bin/env python3
"""Which states of a cluster count as an outage for the alerts about services (TAP)."""
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import cibs, tap, tree
from lib.cibs import DOWN, LOST, ban, clone, colocation, group, ran
from lib.sched.small import DB, THREE, cluster, dummy, failed, meta, promoted, started

HEALTHS = ("unknown", "well", "intended", "degraded", "crashing", "down")
WEB, COPIES = dummy("web"), clone("web-clone", dummy("web"))
RUNS, STOPPED = started("web", 1), ran("web", "stop")
STANDBY = cibs.pairs("instance_attributes", "standby", {"standby": "on"})


def sightings(text):
    with tempfile.NamedTemporaryFile("w", suffix=".xml") as f:
        f.write(text)
        f.flush()
        view = subprocess.run([tree.program("tests/unit/tools/alert_probe"), f.name, str(cibs.NOW)],
                              capture_output=True, text=True, check=True).stdout
    return {one.get("subject"): one for one in ET.fromstring(view)}


def check(what, subject, wanted, resources, constraints="", **more):
    """wanted: the health, and 'starting' if it is"""
    seen = sightings(cluster(THREE, resources, constraints, **more))[subject]
    health = HEALTHS[int(seen.get("health"))] + (" starting" if seen.get("starting") == "true" else "")
    tap.report(f"{what}: {wanted}", health == wanted, f"{health}: {seen.get('text')}")


def bans(*nodes, prefix="no"):
    return "".join(ban("web", node, id=f"{prefix}-web-on-{node}") for node in nodes)


def services():
    web, two = "service/web", {"a": RUNS, "b": RUNS}
    no_start = failed("web", "start", 1)
    check("it runs", web, "well", WEB, running={"a": RUNS})
    check("it is about to start", web, "down starting", WEB)
    check("the same beside a ban", web, "down starting", WEB, bans("c"))
    check("it has failed on its only node", web, "down", WEB, bans("b", "c"), running={"a": no_start})
    check("its only node was fenced", web, "down", WEB, bans("a", "b"), states={"c": DOWN})
    check("its only node was shut down", web, "intended", WEB, bans("a", "b"), states={"c": DOWN},
          running={"c": STOPPED})
    check("it keeps failing", web, "crashing", WEB, bans("b", "c"), running={"a": RUNS},
          transient={"a": {"fail-count-web#monitor_5000": 3, "last-failure-web#monitor_5000": cibs.NOW}})
    crashes = {"fail-count-web#monitor_5000": 3, "last-failure-web#monitor_5000": cibs.NOW}
    crashed = cibs.history("web", cibs.entry("web", "monitor", call=6, rc=7, interval=5000,
                                             id="web_last_failure_0") + cibs.entry("web", "stop", call=7))
    check("it has moved away from a crash loop", web, "crashing", WEB, bans("a"),
          running={"a": crashed, "b": RUNS}, transient={"a": crashes})
    check("that was long ago", web, "well", WEB, bans("a"), running={"a": crashed, "b": RUNS},
          transient={"a": crashes | {"last-failure-web#monitor_5000": cibs.NOW - 601}})
    check("it is disabled", web, "intended", meta("web", "target-role", "Stopped"))
    check("it is disabled, and cannot be stopped", web, "degraded", meta("web", "target-role", "Stopped"),
          running={"a": failed("web", "stop", 1)}, options={"stonith-enabled": "false"})
    check("it needs a disabled one", web, "intended", WEB + meta("db", "target-role", "Stopped"),
          colocation("web", "db"))
    check("a member of its group is disabled", "service/site", "well",
          group("site", WEB, meta("db", "target-role", "Stopped")), running={"a": RUNS})
    check("commands have banned it", web, "intended", WEB, bans(*THREE, prefix="cli-ban"))
    check("its only node is in standby", web, "intended", WEB, bans("a", "b"), node_inner={"c": STANDBY})
    check("all nodes shut down", web, "intended", WEB, running={"a": RUNS},
          transient={node: {"shutdown": cibs.NOW} for node in THREE})
    check("stop-all-resources", web, "intended", WEB, options={"stop-all-resources": "true"})
    check("its ticket is revoked", web, "intended", WEB,
          cibs.element("rsc_ticket", id="t", rsc="web", ticket="x"))
    check("maintenance", web, "unknown", WEB, options={"maintenance-mode": "true"})
    check("a clone's node was fenced", "service/web-clone", "degraded", COPIES, running=two,
          states={"c": DOWN})
    check("a clone's node is in standby", "service/web-clone", "intended", COPIES, running=two,
          node_inner={"c": STANDBY})
    check("a clone's node was shut down", "service/web-clone", "intended", COPIES,
          running={**two, "c": STOPPED}, states={"c": DOWN})
    replicas = {node: started("db", 1) for node in THREE}
    check("no instance is promoted", "service/db-clone", "down", DB, running=replicas)
    check("one is", "service/db-clone", "well", DB, running={**replicas, "a": promoted("db")},
          transient={node: {"master-db": 5} for node in THREE})
    tap.report("a fence device is no service", "service/Fencing" not in sightings(cluster(THREE, WEB)))


def nodes():
    check("a lost node that can be fenced", "node/c", "unknown", WEB, states={"c": LOST})
    check("a fenced node", "node/c", "intended", WEB, states={"c": DOWN})
    for state, wanted in ((LOST, "down"), (cibs.UP, "degraded")):
        seen = sightings(cibs.changed(cluster(THREE, WEB, states={"c": state}), '"a b c"', '"a b"'))["node/c"]
        tap.equal("a node without a fence device: " + wanted, HEALTHS[int(seen.get("health"))], wanted)


def quorum():
    alone = {"have_quorum": 0, "states": {"b": LOST, "c": LOST}}
    tap.equal("without quorum no service is judged", list(sightings(cluster(THREE, WEB, **alone))),
              ["quorum"])
    check("two nodes are lost", "quorum", "down", WEB, **alone)
    check("they were shut down", "quorum", "unknown", WEB, have_quorum=0, states={"b": DOWN, "c": DOWN},
          running={"b": STOPPED, "c": STOPPED})
    check("quorum is ignored", "service/web", "well", WEB, running={"a": RUNS}, have_quorum=0,
          states={"b": DOWN, "c": DOWN}, options={"no-quorum-policy": "ignore"})


services()
nodes()
quorum()
sys.exit(tap.finish())
