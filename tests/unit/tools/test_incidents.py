#!/usr/bin/env python3
"""crm_incidents, word for word: from a record, from those of earlier releases, and from saved CIBs. TAP."""
import bz2
import os
import re
import subprocess
import sys
import tarfile
import tempfile
import xml.etree.ElementTree as ET

from lib import cibs, tap, tree
from lib.cibs import DOWN, LOST, UP, group, pairs
from lib.incident_record import Record, element
from lib.sched.small import TWO, cluster, dummy
from lib.tap import equal

HISTORY = tree.source("web/history")
T = 1700000000


def ran(rsc, task, at, rc=0, took=1, reason=""):
    return cibs.ran(rsc, task, id=rsc + "_last_0", call=at + 1, rc=rc, interval=10000 * (task == "monitor"),
                    last_rc_change=T + at, exec_time=1000 * took, exit_reason=reason)


def state(at, a="", b="", a_is=UP, resources=dummy("db"), constraints="", epoch=1, lag=0):
    return cluster(TWO, resources, constraints, {"a": {"lag": lag}}, running={"a": a, "b": b},
                   states={"a": a_is}, epoch=epoch, execution_date=T + at, update_user="ada",
                   update_client="cibadmin", update_origin="b")


def run(command, states=(), record=None):
    with tempfile.TemporaryDirectory() as folder:
        for i, text in enumerate(states):
            with bz2.open("%s/pe-input-%d.bz2" % (folder, i), "wt", encoding="utf-8") as f:
                f.write(text)
            os.utime("%s/pe-input-%d.bz2" % (folder, i), (T + i, T + i))
        files = {**record.files(), "complete-v1": ""} if isinstance(record, Record) else record or {}
        for name, text in {"cib.xml": states[-1] if states else "", **files}.items():
            with open(os.path.join(folder, name), "w", encoding="utf-8") as f:
                f.write(text)
        env = tree.environment(CIB_file=folder + "/cib.xml", TZ="UTC", LC_ALL="C.UTF-8",
                               QUORATE_SCHEDULER_DIR=folder, QUORATE_INCIDENTS_DIR=folder)
        return subprocess.run([word.replace("FOLDER", folder) for word in command], env=env, timeout=120,
                              capture_output=True, encoding="utf-8", check=False)


def tool(*options, **given):
    return run(["crm_incidents", "--folder=FOLDER", "--inputs=FOLDER", *options], **given)


def listed(record, *options, states=()):
    answer = tool("--output-as=xml", *options, states=states, record=record)
    return ET.fromstring(answer.stdout).find("incidents")


def told(path, record=None, states=()):
    """The lines of all that has this path."""
    return [e.get("text") for found in listed(record, states=states).iterfind(path) for e in found.iter()
            if e.get("text")]


def services(record):
    """Without the last success."""
    return [re.sub("last recorded success at [^;]*; ", "", text) for text in told("*/service", record)]


def entries(record):
    return [(e.tag, sorted(s.get("id") for s in e.iter("service"))) for e in listed(record) if e.tag != "gap"]


def heading(record):
    return listed(record).find("incident").get("brief")


def recovered(how, took):
    return "db was down, and %s (the recovery took %s)" % (how, took)


def running(*resources, dc="b", members="a b c"):
    """All nodes record, and a runs those resources, or db."""
    r = Record(dc, members)
    for node in members.split():
        r.begin(10, node)
    r.view("members", 11, None)
    for resource in resources or ["db"]:
        r.holds(12, "a", resource)
    return r


def restart(r, resource, at, transition):
    return r.done(at, "a", resource, "stop", transition=transition).done(at + 1, "a", resource, "start",
                                                                         transition=transition)


def failures():
    r = running().failed(1000, "a", "db", result="not running", reason="disk is full")
    equal("a recovery counts from the failure to the end of the start",
          told("incident", r.done(1001, "a", "db", "stop").done(1003, "a", "db", "start", took=4000)),
          ["Incident: the recovery of db took 7 s", "monitor of db on a failed (not running): disk is full",
           recovered("started again on a", "7 s")])
    r = running().done(1000, "a", "db", "stop").failed(1003, "b", "db", "start").done(1005, "b", "db", "stop")
    equal("a move whose start fails is down from its stop on", services(r.done(1012, "c", "db", "start")),
          [recovered("moved from a to c", "12 s")])
    equal("a service that is repaired the next morning was down all night",
          told("incident", running().failed(1000, "a", "db").done(31000, "a", "db", "start"))[0],
          "Incident: the recovery of db took 8 h 20 min")
    equal("a service is not called down after a failure, until it has been stopped",
          [services(r) for r in (running().failed(1000, "a", "db"),
                                 running().failed(1000, "a", "db").done(1001, "a", "db", "stop"))],
          [["db has not been seen running since this time"], ["db was down, and has not run since"]])
    equal("a resource that is deleted does not keep its incident open",
          told("incident", running().failed(1000, "a", "db").add("deleted", 1020, resource="db"))[0],
          "Incident: db was deleted")
    r = running().add("deleted", 900, resource="db").done(950, "a", "db", "probe", role="started")
    equal("its outages count again once it is configured again",
          services(r.done(1000, "a", "db", "stop").done(1004, "b", "db", "start")),
          ["db was down for 4 s and moved from a to b"])
    r = running("www").failed(1000, "a", "db", "probe").done(1010, "a", "db", "stop")
    equal("a failed probe begins an outage", services(r.done(1090, "b", "db", "start")),
          [recovered("started on b", "90 s")])
    r = running().failed(1000, "a", "db", "migrate_to", role="started", took=40000)
    equal("a guest runs on during a migration that fails",
          services(r.done(1042, "a", "db", "stop").done(1045, "b", "db", "start")),
          [recovered("moved from a to b", "3 s")])
    r = running().done(1000, "a", "db", "migrate_to").done(1002, "b", "db", "migrate_from")
    equal("a live migration is no outage", services(r.done(1003, "a", "db", "stop")), [])


def keys():
    r = running("db", "www").failed(1000, "a", "db").failed(1001, "a", "www")
    equal("unrelated failures are two incidents, however close they are",
          entries(restart(restart(r, "db", 1002, "1:x"), "www", 1004, "2:x")),
          [("incident", ["www"]), ("incident", ["db"])])
    r = running("db", "www").failed(1000, "a", "db").done(1400, "a", "www", "stop", transition="1:x")
    equal("what a recovery's transition stops belongs to it, however late",
          entries(restart(r, "db", 1500, "1:x").done(1900, "a", "www", "start", transition="1:x")),
          [("incident", ["db", "www"])])
    r = running("db", "www").failed(1000, "a", "db").reason(1001, "a", "www", "1:x", "restart", planned=True)
    equal("unless an administrator has asked for it",
          entries(restart(restart(r, "db", 1001, "1:x"), "www", 1003, "1:x"))[0], ("activity", ["www"]))
    r = restart(running().failed(1000, "a", "db"), "db", 1000, "1:x").failed(1010, "a", "db")
    equal("a crash loop is one entry", told("incident", restart(r, "db", 1010, "2:x"))[0],
          "Incident: db was recovered repeatedly")
    r = running().failed(1000, "a", "db", call=4, witness="b", told=True).failed(1000, "a", "db", call=4)
    equal("of two reports of one result, that of its node counts",
          (listed(r).find(".//trouble").get("count"), services(r.done(1002, "a", "db", "start"))),
          ("1", [recovered("started again on a", "2 s")]))
    r = running().done(1001, "b", "db", "start", cib="2 5 11").done(1000, "a", "db", "stop", cib="2 5 9",
                                                                    seen=1002)
    equal("the CIB's version orders what a busy recorder has written late", services(r),
          ["db was down for 1 s and moved from a to b"])


def durations():
    equal("a result that was only told ends an outage without a figure",
          services(running().failed(1000, "a", "db").done(1002, "c", "db", "start", witness="b", told=True)),
          ["db was down, and moved from a to c (not timed: a gap, since c had no recorder)"])
    equal("so does a start by another clock",
          services(running().failed(1000, "a", "db").done(4602, "c", "db", "start", ahead=-3600)),
          ["db was down, and moved from a to c (not timed: a gap, since the clocks differed or were set)"])
    equal("and a service that is only found running",
          services(running().failed(1000, "a", "db").done(1050, "c", "db", "probe", role="started")),
          ["db was down, and moved from a to c (not timed: the record of c has a gap)"])
    r = running().failed(1000, "a", "db").begin(1100, "c", since=1010, late=True)
    equal("a recorder that has missed a time says so, and the service may have run in it",
          (told("gap", r)[0], services(r.done(1200, "c", "db", "start"))),
          ("c recorded nothing for the 90 s before this.",
           [recovered("moved from a to c", "up to 3 min 20 s")]))
    r = running().begin(1100, "a", since=1010, late=True).done(1200, "c", "db", "start")
    r.done(2000, "c", "db", "stop").done(2005, "b", "db", "start")
    equal("a stop that no node has recorded hides no later outage", services(r),
          ["db was down for 5 s and moved from c to b", "db was down, and moved from a to c "
           "(last recorded as running at 00:00:12Z; not timed: the record of a has a gap)"])
    r = running("www").holds(12, "a", "db", "promoted", clone=True).begin(1100, "a", since=1010, late=True)
    r.holds(1100, "a", "db", clone=True).done(1200, "c", "db", "promote", clone=True, others=True)
    equal("nor does such a demotion",
          [(s.get("role"), s.get("from"), s.get("to")) for s in listed(r).iter("service")],
          [("promoted", "a", "c")])
    r = running().lost(1000, "a", offline=True, asked=980).fenced(1000, "a", 980).done(1002, "b", "db",
                                                                                       "start")
    equal("a recovery that a slow fencing has caused counts from the request",
          (heading(r), listed(r).find(".//service").get("up-to")),
          ("Incident: a was fenced; the recovery of db took up to 22 s", "true"))


def losses():
    def failover():
        r = running("db", "www").lost(1000, "a").fenced(1001, "a", 1000, by="b", why="it is gone")
        return r.done(1003, "b", "db", "start", transition="1:x").done(1004, "c", "www", "start",
                                                                       transition="1:x")

    equal("a power cut has one duration, from when it was noticed", heading(failover()),
          "Incident: a was lost and fenced; the recovery of www and db took up to 4 s")
    r = failover().done(1060, "c", "www", "stop").done(1061, "c", "www", "start")
    r.begin(1100, "a", "two", since=990).joined(1105, "a")
    equal("what happens while the node is away, and its return, change nothing in it",
          (told("incident", r), told("gap", r)),
          (told("incident", failover()), ["The record of incidents begins here."]))
    r = running().lost(1000, "a").fenced(1100, "a", 1000, failed=True, reason="no route")
    equal("a service may run on a lost node until that is fenced",
          [services(r), services(r.fenced(1400, "a", 1300))],
          [["db may still run on a, which is lost and not fenced"], ["db has not run since the fencing"]])
    equal("fencing that takes minutes stays in its incident", entries(r), [("incident", ["db"])])
    r = running().lost(1000, "a").fenced(1020, "a", 1000, by="b", why="it is gone")
    equal("a fencing that two have asked for is listed once",
          told("*/trouble[@kind='fenced']",
               r.fenced(1020, "a", 1019, by="b", client="stonith-api.7", origin="b")),
          ["a was fenced (reboot) by b between 00:16:40Z and 00:17:00Z; reason: it is gone; requested by "
           "stonith-api on b (the interface that DLM uses)"])
    r = running().lost(1000, "a").joined(1010, "a", being_fenced=True).holds(1010, "a", "db")
    equal("a service whose node comes back may never have stopped", services(r),
          ["db came back with a, which recorded no start"])
    r.failed(1030, "c", "www").fenced(1060, "a", 1000).lost(1060, "a", offline=True, returned=True,
                                                            asked=1010)
    equal("a node that is back before its fencing ends is lost once",
          told("*/trouble[@node='a']", r)[3],
          "a had returned, but counted as down again when its fencing ended")
    r = running("www").lost(1000, "a", witness="c").view("members", 1010, None)
    r.joined(1010, "a", being_fenced=True).fenced(1060, "a", 1000)
    equal("that fencing stays in its incident, also if another DC sees the return", entries(r),
          [("incident", ["www"])])
    held = element("holds", at=1000, node="a", resource="db", role="started", call=9)
    r = running("www").done(900, "a", "db", "stop", call=5).lost(1000, "a", children=[held])
    equal("the DC knows of a start that the lost node has not passed on",
          services(r.fenced(1001, "a").done(1002, "b", "db", "start"))[1],
          recovered("moved from a to b", "2 s"))
    starting = element("holds", at=1000, node="b", resource="db", starting=True, call=0)
    r = running().done(900, "a", "db", "stop", transition="1:x").reason(900, "a", "db", "1:x", "stop",
                                                                        planned=True)
    r.lost(1000, "b", children=[starting], witness="a").fenced(1001, "b", witness="a").done(1005, "c", "db",
                                                                                            "start")
    equal("an outage that a lost start has prolonged is not planned, and has only a bound",
          (told("*[@planned]", r), [s.get("up-to") for s in listed(r).iter("service")]),
          ([], ["true", "true"]))
    for result, bound in ("Internal communication failure", "true"), ("error", None):
        r = running().done(900, "a", "db", "stop", transition="1:x")
        r.reason(900, "a", "db", "1:x", "stop", planned=True).failed(1000, "b", "db", "start", result=result)
        equal("a failed start may have run the service only if its result was lost: " + result,
              [s.get("up-to") for s in listed(r.done(1005, "c", "db", "start")).iter("service")], [bound] * 2)
    r = running("box").holds(12, "box", "db", guest=True).lost(1000, "a")
    equal("a guest's service goes down with the guest's host", entries(r), [("incident", ["box", "db"])])
    held = element("holds", at=1030, node="box", resource="db", role="started", call=9, guest=True)
    r.fenced(1030, "a").lost(1030, "box", remote=True, children=[held]).done(1040, "b", "db", "start")
    equal("the guest's own loss, which follows the fencing, begins no second outage",
          [(s.get("recovery"), s.get("up-to")) for s in listed(r).iterfind("*/service[@id='db']")],
          [("40", None)])


def partitions():
    def split(r):
        return r.holds(12, "b", "www").lost(1000, "b", witness="a", members="a",
                                            quorum=len(r.members) == 2 or None)

    r = split(running()).lost(1001, "a").done(1002, "a", "db", "stop").fenced(1003, "a").done(1004, "c", "db",
                                                                                              "start")
    equal("the nodes that a minority has lost were not down",
          (entries(r), told("*/trouble[@kind='lost']", r)), ([("incident", ["db"])], ["a was lost"]))
    r = split(running(members="a b")).lost(1001, "a").fenced(1003, "a").done(1004, "b", "db", "start")
    equal("nor was the winner of a fence race", entries(r), [("incident", ["db"])])

    r = running("www").holds(12, "far", "db", remote=True).fenced(1000, "far", remote=True, witness="a")
    r.lost(1000, "far", remote=True, witness="a").fenced(1010, "a").done(1020, "b", "db", "start")
    equal("a node that was fenced is down, even if its witness is fenced next",
          [s.get("recovery") for s in listed(r).iterfind("*/service[@id='db']")], ["20"])

    def unfenced():
        return running().lost(1000, "a").done(1002, "b", "db", "start")

    equal("a service that is started beside its lost node may run twice", services(unfenced()),
          ["db was started on b, and may still run on a, which is lost and not fenced"])
    equal("it has, if that node stops it later or returns with it",
          [services(unfenced().done(1009, "a", "db", "stop")),
           services(unfenced().holds(1099, "a", "db").joined(1100, "a"))],
          [["db was started on b while it kept running on a, which was lost and not fenced"]] * 2)
    equal("the doubt ends with its boot or its fencing",
          [services(unfenced().begin(1100, "a", "two", since=990)), services(unfenced().fenced(1100, "a"))],
          [[recovered("moved from a to b", "2 s")]] * 2)
    r = running("db", "www").holds(12, "c", "mail")
    r.begin(2100, "a", "two", since=2000).begin(2101, "b", "two", since=2000).view("members", 2110, "c")
    r.fenced(2115, "c", 2110).done(2120, "a", "db", "start")
    equal("a power cut of all nodes is one incident with every service, and a gap",
          (entries(r), services(r)[-1], told("gap", r)[0]),
          ([("incident", ["db", "mail", "www"])],
           "db was down, and started again on a (last recorded as running at 00:33:20Z; not timed: "
           "the record of a has a gap)",
           "The nodes recorded nothing for the 100 s before this."))
    r.done(2121, "b", "www", "start").done(2121, "b", "mail", "start").lost(9000, "a")
    equal("a later loss is another incident", entries(r),
          [("incident", ["db"]), ("incident", ["db", "mail", "www"])])


def minorities():
    r = running("db", members="a b c d e").lost(100, "a", members="b c", quorum=None)
    r.holds(149, "a", "db").view("members", 150, None, witness="a", members="a d e")
    equal("a node that a minority has lost is back when its own partition has quorum",
          services(r), ["db came back with a, which recorded no start"])
    r = running("www").add("holds", 12, "b", node="far", resource="db", role="started", remote=True)
    r.lost(100, "far", remote=True).fenced(200, "b", witness="c")
    equal("a later fencing of its witness does not overrule the loss of a remote node",
          told("*/trouble[@kind='lost']", r), ["far was lost"])
    r = running("db", dc="a", members="a b").lost(100, "b").view("members", 100, "b")
    r.lost(101, "a", witness="b").view("members", 101, "a", witness="b").fenced(102, "b")
    r.begin(110, "b", "two", since=95).view("members", 115, None).joined(115, "b").holds(115, "a", "db")
    equal("the loser of a split of two nodes has quorum, but takes none of the winner's services down",
          entries(r), [("incident", [])])


def last_events():
    """What a node has done just before a power cut may be in no record."""
    def stopped_during_boot(leave):
        r = leave(running("db").done(100, "a", "db", "stop")).begin(150, "c", "two", since=110)
        return services(r.joined(151, "c").done(200, "a", "db", "start"))

    equal("an outage is an upper bound if a node's last events in it may be lost",
          [stopped_during_boot(leave) for leave in (
              lambda r: r, lambda r: r.lost(120, "c"), lambda r: r.add("left", 120, node="c"),
              lambda r: r.lost(120, "c").view("members", 121, None, witness="c", members="c").fenced(
                  122, "c"),
              lambda r: r.lost(120, "c").view("members", 121, None, witness="c", members="c"),
              lambda r: r.add("left", 140, node="c"))],
          [["db was down for %s100 s and started again on a" % bound]
           for bound in ("up to ", "", "", "", "up to ", "up to ")])
    r = running("db").done(500, "a", "db", "stop").done(505, "a", "db", "start")
    equal("but only if it lies at the end of that node's record",
          services(r.begin(900, "c", "two", since=110)), ["db was down for 5 s and started again on a"])
    r = running("www").lost(50, "c", members="b").done(60, "c", "db", "start", clone=True)
    r.view("members", 61, None, witness="c", members="c").view("members", 90, None, members="a b")
    equal("a service that an absent node has started goes down with the next ring that lacks the node",
          [service.get("from") for service in listed(r).iterfind("*/service[@id='db']")], ["c"])
    r = running("db").add("deleted", 105, resource="db").begin(150, "a", "two", since=100)
    equal("a deleted service whose stop is not recorded has the time of its deletion",
          [service.get("at") for service in listed(r).iter("service")], ["105"])
    r = running("db").add("left", 100, node="a").done(200, "b", "db", "probe", role="started")
    equal("a service that a node had left running does not move a later outage",
          services(r.done(300, "b", "db", "stop").done(305, "b", "db", "start")),
          ["db was down for 5 s and started again on b"])
    def hints(boot):
        r = running("db").fact(80, "c", "token-lost", interface="eth0", state="up")
        r.fact(81, "c", "daemon-killed", text="pacemaker-attrd").fenced(82, "c", failed=True)
        r.begin(90, "c", boot, since=85).lost(100, "c").view("members", 101, None, witness="c", quorum=None)
        return len(told("*/trouble[@fact='unreached']", r))

    equal("what a node saw before a boot gives no hint for a later loss",
          [hints("one"), hints("two")], [1, 0])
    r = running("db").fact(80, "c", "recorder-started", text="one", number=80).fact(85, "c", "heard")
    r.fact(90, "c", "recorder-started", text="two", number=90).begin(92, "c", "two", since=85)
    r.lost(100, "c").view("members", 101, None, witness="c", quorum=None)
    equal("nor does that boot, however short the time until the loss",
          told("*/trouble[@fact='halted']", r), [])
    equal("a node that has asked for its own fencing may have been fenced before its loss",
          [told("*/trouble[@kind='lost']", running("db").fact(95, "a", kind).lost(100, "a"))
           for kind in ("own-fencing-asked", "token-lost")], [["a was lost or fenced"], ["a was lost"]])
    equal("so may one whose disk may have refused that fact",
          told("*/trouble[@kind='lost']", running("db").lost(100, "a").fact(110, "a", "heard", unwritten=95)),
          ["a was lost or fenced"])
    equal("or one with an earlier request that was merged",
          told("*/trouble[@kind='lost']", running("db").lost(100, "a").fenced(103, "a", 102).fenced(
              103, "a", 60, client="stonith_admin.1")), ["a was lost or fenced"])
    equal("and so may one whose fencing the witness or another node had asked for",
          [told("*/trouble[@kind='lost']",
                running("db").fact(95, origin, "fencing-asked", text=target).lost(100, "a"))
           for origin, target in ("ba", "ca", "bc")],
          [["a was lost or fenced"], ["a was lost or fenced"], ["a was lost"]])
    held = element("holds", at=100, node="a", resource="db", role="started", call=1)
    equal("a service that was deleted and configured again goes down with its node",
          services(running("db").add("deleted", 50, resource="db").lost(100, "a", children=[held])),
          ["db may still run on a, which is lost and not fenced"])


def clones():
    equal("a clone may have been down if its other instance started while a loss was still unnoticed",
          [told("*/trouble[@fact='unnoticed']", running("www").holds(12, "a", "db", clone=True).done(
              at, "b", "db", "start", clone=True, others=True).lost(1000, "a", unnoticed=8))
           for at in (995, 985)],
          [["db may have been down in the gap before the loss of a was noticed, since its other instances "
            "had only just started"], []])
    r = running("www").holds(12, "c", "db", clone=True).done(120, "b", "db", "start", clone=True)
    equal("or after the record of a node has ended, which nobody saw go",
          [len(told("*/trouble[@fact='unnoticed']", r.begin(150, "c", "two", since=110)))], [1])
    r = running("g").add("holds", 12, "a", node="g", resource="db", role="started", remote=True, guest=True)
    equal("a service that starts elsewhere has been down, if its guest has gone with a node that left",
          entries(r.add("left", 100, node="a").done(110, "b", "db", "start")), [("activity", ["db"])])
    equal("a clone may have been down while a failure was unnoticed",
          [told("*/trouble[@fact='unnoticed']", running("www").holds(12, "a", "db", clone=True).done(
              at, "b", "db", "start", clone=True, others=True).failed(
                  1000, "a", "db", clone=True, others=True, unnoticed=10))
           for at in (995, 985)],
          [["db may have been down in the gap before its failure on a was noticed, since its other instances "
            "had only just started"], []])

    def cloned():
        return running("www").holds(12, "a", "db", "promoted", clone=True).holds(12, "b", "db", clone=True)

    r = cloned().lost(1000, "a").fenced(1001, "a").done(1011, "b", "db", "promote", clone=True)
    equal("of a clone that runs elsewhere only the promoted role was away", services(r)[1],
          "db had no promoted instance, and the role moved from a to b (the recovery took 11 s)")
    equal("an instance that stops is no outage", services(cloned().done(1000, "b", "db", "stop", clone=True)),
          [])


def reasons():
    def moved(*more, **why):
        r = running("db", "www")
        for at, version, text in (990, "0.9", "old"), (999, "0.10", "it"), (999, "0.11", "new"):
            r.change(at, version, (text, None))
        for resource in ("db", *more):
            r.reason(1000, "a", resource, "7:x", **why).done(1000, "a", resource, "stop", transition="7:x")
        return r.done(1002, "b", "db", "start", transition="7:x")

    equal("what is planned names its change",
          told("activity", moved("www", planned=True, after="0.9", version="0.10"))[:2],
          ["Planned activity",
           "db and www were to move from a because of that; this followed configuration 0.10 by ada (it)"])
    def heading_after(fault):
        r = running().fact(20, "c", "recorder-started", text="one")
        r.reason(1000, "a", "db", "7:x", planned=True).done(1000, "a", "db", "stop", transition="7:x")
        r = fault(r).done(1010, "b", "db", "start", transition="8:x")
        return listed(r).find("activity[service]").get("text")

    equal("an outage is not only planned if a node has crashed unseen in it",
          [heading_after(lambda r: r),
           heading_after(lambda r: r.fact(1005, "c", "recorder-started", text="2"))],
          ["Planned activity", "Activity"])
    r = running().reason(900, "a", "db", "1:x", "stop", planned=True)
    r.done(900, "a", "db", "stop", transition="1:x").lost(1000, "c").failed(1100, "b", "www", "start")
    r.fenced(1300, "c").done(1301, "a", "db", "start", transition="9:x")
    equal("a start that follows the late fencing of an earlier incident may have waited for it",
          told("activity[service]", r)[0], "Activity")
    r = running().change(500, "0.9", ("changed port of primitive db from 1 to 2", "db"))
    r.change(999, "0.10", ("changed maintenance-mode of the cluster from 1 to 0", None))
    r.reason(1000, "a", "db", "7:x", "restart", cause="definition", after="0.9", version="0.10")
    equal("a restart after maintenance names the changed parameter",
          told("activity/reason", r.done(1000, "a", "db", "stop", transition="7:x")),
          ["db was to restart on a because of that; this followed configuration 0.9 by ada "
           "(changed port of primitive db from 1 to 2)"])
    equal("a change nearby does not make a move planned", told("activity", moved())[:2],
          ["Activity", "db was to move from a because of that"])
    equal("the reason of another transition is not that of a stop",
          told("activity/reason",
               running().reason(1000, "a", "db", "6:x").done(1000, "a", "db", "stop", transition="7:x")),
          ["the scheduler's reason for db is not known: the DC has not recorded one"])
    equal("an upstream DC gives no reason",
          told("activity/reason", running().done(1000, "a", "db", "stop", dc="upstream")),
          ["the scheduler's reason for db is not known: the DC ran upstream Pacemaker, which passes on none"])
    equal("what the scheduler finds active twice is an incident", entries(moved(cause="multiple-active"))[0],
          ("incident", ["db"]))
    route = run([sys.executable, HISTORY], [RUNS], moved()).stdout
    equal("the web view's route has the reasons, and the names and times of the saved states",
          [[e.get("text") or e.get("file") for e in ET.fromstring(route).iterfind(path)]
           for path in ("incidents/activity/reason", "transition")],
          [["db was to move from a because of that"], ["pe-input-0.bz2"]])


def layout():
    def printed(record, *options):
        return [line[4:] for line in tool(*options, record=record).stdout.splitlines() if line[0] == " "]

    r = running().fact(86390, "b", "link-down", peer="a").fact(86395, "b", "peer-silent", peer="a")
    r.lost(86395, "a").fenced(86398, "a", action="off").done(86405, "b", "db", "start")
    equal("an incident is in the order of time", printed(r),
          ["23:59:50  link 0 to a went down",
           "23:59:55  a dropped out of the ring without a leave message; from outside, a network fault looks "
           "the same as a node that has halted", "23:59:55  a was lost", "23:59:58  a was fenced (off)",
           "1970-01-02 00:00:05  " + recovered("moved from a to b", "10 s")])
    steps = ["the later members of group g depend on fs", "the old constraint c banned fs from a (x; y)"]
    r = running().reason(1000, "a", "db", "1:x", "stop", "; ".join(steps), follows="fs")
    equal("a long chain is a list of steps", printed(r.done(1000, "a", "db", "stop", transition="1:x"))[:2],
          ["00:16:40  db was to stop on a because " + steps[0], "            - " + steps[1]])
    equal("the agent's last lines follow its failure",
          printed(running("www").failed(1000, "a", "power", device=True,
                                        output=r"port in use\ngiving up"))[1:],
          ["            | port in use", "            | giving up"])


def saved_inputs():
    failed = ran("db", "monitor", 4, 7, reason="fermé")
    night = [RUNS, state(5, failed), state(6, failed), state(9, ran("db", "stop", 6)),
             state(60, ran("db", "start", 8))]
    equal("without a record, the saved inputs give the events once, and no duration",
          [text.split(" (last")[0] for text in told("incident", states=night)[1:]],
          ["monitor of db on a failed (not running): fermé", "db was down, and started again on a"])
    equal("they show a lost node",
          told("incident/trouble", states=[RUNS, state(108, ran("db", "start", -500), a_is=LOST),
                                           state(125, "", ran("db", "start", 118), DOWN)]),
          ["a was lost or fenced"])
    found = cibs.ran("db", "monitor", interval=0, call=9, last_rc_change=T + 4)
    equal("a second copy is an incident, even if nothing is done about it",
          told("incident/trouble", states=[RUNS, state(5, ran("db", "start", -500), found)]),
          ["db was active on several nodes, by its latest results on a and b",
           "a probe found db already running on b: check whether something outside the cluster "
           "starts it there"])
    equal("but not a migration, a copy that was moved by hand, or the old history of a node that joins",
          [told("*/trouble[@kind='multiple']", states=[RUNS, after]) for after in (
              state(5, ran("db", "migrate_to", 1), ran("db", "migrate_from", 3)), state(5, "", found),
              state(5, ran("db", "start", -500), found, dict(UP, join="down")))], [[]] * 3)
    db = dummy("db", '<operations><op id="o" name="stop" interval="0" on-fail="block"/></operations>')
    cib = ET.fromstring(state(5, ran("db", "stop", 4, 1),
                              resources=db + cibs.primitive("power", "stonith:fence_dummy")))
    for option in cib.iterfind(".//nvpair[@name='stonith-enabled']"):
        option.set("value", "true")
    equal("on-fail is named where it has decided",
          told("incident/trouble[@fact='on-fail']", states=[RUNS, ET.tostring(cib, "unicode")]),
          ["the stop of db has on-fail=block, so the cluster did not recover it from its failure on a"])


def changes():
    def db(inner="", **values):
        return dummy("db", pairs("instance_attributes", "p", values) + inner)

    def parts(before, after, *options):
        states = [state(0, **before), state(9, epoch=2, **after)]
        return [p.get("brief") or p.get("text") for p in listed(None, *options, states=states).iter("part")]

    equal("secrets are masked",
          parts({"resources": db(port=1, passwd="OLD", api_key="OLD")},
                {"resources": db(port=2, passwd="NEW", url="pg://u:NEW@h", args="-e PASSWORD=NEW")}),
          ["changed port of primitive db from 1 to 2", "changed passwd of primitive db: ****",
           "added url of primitive db: ****", "added args of primitive db: ****",
           "removed api_key of primitive db: ****"])
    operation = '<operations><op id="o" name="monitor" interval="10" timeout="%d"/></operations>'
    rule = ('<rsc_location id="l" rsc="g"><rule id="r" score="5"><expression id="e" attribute="x" '
            'operation="eq" '
            'value="%d"/></rule></rsc_location><rsc_colocation id="c" rsc="www" with-rsc="g" score="%d"/>')
    before, after = ({"resources": group("g", db(operation % n)) + dummy("www") + dummy("mail"),
                      "constraints": rule % (n, n)} for n in (1, 2))
    equal("a change names its resources through operations, rules and constraints",
          parts(before, after, "-r", "db"),
          ["changed timeout of op o from 1 to 2 (concerns db)",
           "changed value of expression e from 1 to 2 (concerns db and g)",
           "changed score of rsc_colocation c from 1 to 2 (concerns db, g and www)"])
    equal("and no others", parts(before, after, "-r", "mail"), [])
    equal("the values of a deleted resource are kept, but no secret",
          parts({"resources": group("g", db(operation % 7, port=1, passwd="OLD"))}, {"resources": ""}, "-r",
                "db")[2:],
          ["removed port of primitive db: 1", "removed passwd of primitive db: ****",
           "removed op o: name=monitor interval=10 timeout=7 (concerns db)"])
    before, after = ({"resources": "".join(dummy("r%d" % i,
                                                 pairs("instance_attributes", "p%d" % i, {"v": value * 330}))
                                           for i in range(46))} for value in "xy")
    equal("a large change has every old value, with -V or for its resource",
          [len(parts(before, after)), len(parts(before, after, "-V")), parts(before, after, "-r", "r45")[-1]],
          [40, 46, "changed v of primitive r45 from %s to %s" % ("x" * 330, "y" * 330)])


def options():
    r = running().failed(100, "a", "db:1").failed(900, "a", "www", "stop")
    r.change(21, "0.1", ("changed port of primitive db from 1 to 2", "db"), user="root", login="ada")
    r.change(22, "0.2", ("added master-db of node a: 5", "db"), user="root", agent="db")
    r.change(23, "0.3", ("added quorate-roll of the cluster: {}", None)).change(24, "0.4",
                                                                                ("added db", "db2"))

    def headings(*words):
        said = tool(*words, record=r, states=[state(0, **CLONED)]).stdout.splitlines()
        return [text.split("  ")[-1] for text in said if text[0] != " "]

    ada = "Configuration 0.1, changed by ada (as root) with pcs on b"
    equal("scores and a roll's records are folded, and the user behind root is named",
          headings("-k", "change"),
          ["Configuration 0.4, changed by ada with pcs on b", ada,
           "Changes of promotion scores and of a roll's records are folded (2): see --kind=routine"])
    equal("an agent's resource is named", headings("--kind=routine", "-r", "db"),
          ["Configuration 0.2, changed by the agent of db with pcs on b"])
    equal("a clone stands for its primitive", headings("-k", "incident,change", "-r", "c")[:2],
          ["Incident: monitor of db:1 on a failed; db:1 is not back", ada])
    equal("a name that neither the CIB nor the record has is refused",
          [tool("-r", name, record=r, states=[RUNS]).returncode for name in ("dbb", "www", "db2")],
          [105, 0, 0])
    equal("a list that is cut does not say that the record begins", headings("-n", "1")[-2:],
          ["3 older entries are left out: see --limit",
           "Changes of promotion scores and of a roll's records are folded (2): see --kind=routine"])
    pages, skip = [], "0"
    while skip is not None:
        page = listed(r, "-n", "1", "--skip", skip)
        pages, skip = pages + [e.get("text") for e in page], page.get("next")
    equal("the pages reach every entry once", pages, [e.get("text") for e in listed(r)])
    equal("--from and --to", len(listed(r, "-f", "1970-01-01 00:01:00Z", "-t", "1970-01-01 00:02:00Z")), 1)
    equal("bad options are refused",
          [tool(option).returncode
           for option in ("--from=soon", "--limit=0", "--skip=-2", "--kind=chnage", "--kind=")],
          [64] * 5)


def files():
    whole = {**running().lost(1000, "a").files(), "complete-v1": ""}
    name = next(name for name, text in whole.items() if "<lost" in text)
    damaged = listed({**whole,
                      name: '<lost at=\n\0\0\n<later-kind at="1"/>\n<lost at="5"/>\n' + whole[name] + "<cut"})
    equal("damaged lines are counted, and the rest is read",
          (damaged.get("damaged"), len(damaged.findall("incident"))), ("3", 1))
    equal("a record that nobody keeps says so", told("gap[@open]", running().files())[0].split(":")[0],
          "This node is not recording")

    def of_clusters(name, version, resources, *words):
        r = running().add("cluster", 900, name="web", version="0.4",
                          resources=0).change(950, "0.30").lost(1000, "old")
        r.add("cluster", 5000, name=name, version=version, resources=resources).lost(6000, "new")
        return [t.get("node") for t in listed(r, *words).iter("trouble")]

    equal("the incidents of a destroyed cluster are not the next one's",
          [of_clusters("web", "0.5", 0), of_clusters("other", "0.99", 3)], [["new"], ["new"]])
    equal("--all lists them", of_clusters("web", "0.5", 0, "--all"), ["new", "old"])
    equal("a restart, an older copy of the CIB or an emptied one is the same cluster",
          [of_clusters("web", "0.30", 3), of_clusters("web", "0.28", 3), of_clusters("web", "0.31", 0)],
          [["new", "old"]] * 3)


def earlier_releases():
    """Each stored event has a line."""
    kinds = {"failed", "lost", "down", "up", "left", "joined"}
    for version in "0.3", "0.4", "0.5", "0.6", "0.12":
        with tarfile.open(tree.source("tests/lab/upgrades/stored/%s.tar.xz" % version)) as archive:
            record = {os.path.basename(m.name): archive.extractfile(m).read().decode()
                      for m in archive if m.isfile() and "pacemaker/incidents/" in m.name}
        stored = ET.fromstring("<e>%s%s</e>" % (record["events-v1"], record["changes-v1"]))
        now = listed(record, "-V")
        lines = [(t.get("kind"), t.get("node"), t.get("resource")) for t in now.iter("trouble")
                 for _ in range(int(t.get("count"))) if t.get("kind") in kinds]
        equal("the record of %s opens whole, as plain events" % version,
              (now.get("damaged"), sorted(lines, key=str), len(now.findall("*/action")),
               len(now.findall("change/part")),
               now.findall("*/service")),
              ("0",
               sorted(((e.tag, e.get("node"), e.get("resource")) for e in stored if e.tag in kinds), key=str),
               len(stored.findall("done")), len(stored.findall("change/part")), []))
        equal("and so do its reasons",
              {id for reason in now.iterfind("*/reason[@plan]") for id in reason.get("resources").split()},
              {reason.get("resource") for reason in stored.iter("reason")})
    files = running().change(100, "0.7", ("added a", None)).change(200, "0.8", ("added b", None)).files()
    files["changes-v1"] = "".join('<change at="%d" version="%s"><part text="%s"/></change>\n' % change
                                  for change in ((50, "0.8", "added c"), (101, "0.7", "added a")))
    equal("a change that both releases have recorded during an upgrade is listed once",
          told("change/part", files), ["added b", "added a", "added c"])


CLONED = {"resources": '<clone id="c">%s</clone>' % dummy("db")}
RUNS = state(0, ran("db", "start", -500))
for part in (failures, keys, durations, losses, partitions, minorities, last_events, clones, reasons,
             layout, saved_inputs, changes, options, files, earlier_releases):
    part()
sys.exit(tap.finish())
