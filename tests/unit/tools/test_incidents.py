#!/usr/bin/env python3
"""crm_incidents, word for word: from a series of CIBs, and from a record. TAP."""
import bz2
import os
import subprocess
import sys
import tempfile
import time
import xml.etree.ElementTree as ET

from lib import cibs, tap, tree
from lib.cibs import DOWN, LOST, UP, ban, group, pairs
from lib.sched.small import TWO, cluster, dummy
from lib.tap import equal

HISTORY = tree.source("web/history")
T = 1700000000
LEAVING = dict(UP, expected="down")
RECOVERED = dict(DOWN, lost=T + 100, recovered=T + 120)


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
        for name, text in {"cib.xml": states[-1] if states else "", **(record or {})}.items():
            with open(os.path.join(folder, name), "w", encoding="utf-8") as f:
                f.write(text)
        env = tree.environment(CIB_file=folder + "/cib.xml", TZ="UTC", LC_ALL="C.UTF-8",
                               QUORATE_SCHEDULER_DIR=folder, QUORATE_INCIDENTS_DIR=folder)
        return subprocess.run([word.replace("FOLDER", folder) for word in command], env=env, timeout=120,
                              capture_output=True, encoding="utf-8", check=False)


def tool(*options, **given):
    return run(["crm_incidents", "--folder=FOLDER", "--inputs=FOLDER", *options], **given)


def told(kind, *states, record=None):
    """The lines of all entries of that kind."""
    entries = ET.fromstring(tool("--output-as=xml", states=states, record=record).stdout).find("incidents")
    return [e.get("text").replace(" (not recorded in full on this node)", "" if states else " (partial)")
            for entry in entries.iterfind(kind) for e in entry.iter() if e.get("text")]


def recovered(how, seconds, well=None):
    """The line of db. well: when it had its last recorded success."""
    before = "" if well is None else time.strftime("last recorded success at %TZ; ", time.gmtime(T + well))
    return "db was down, and %s (%sthe recovery took %s)" % (how, before, seconds)


def recorded(*lines):
    return {"events-v1": "".join(line + "\n" for line in lines), "complete-v1": ""}


CLONED = {"resources": '<clone id="c">%s</clone>' % dummy("db")}
RUNS = state(0, ran("db", "start", -500))


def failures():
    runs = ran("db", "start", -500)
    equal("a member whose controller has ended and restarts is not lost",
          told("incident", RUNS, state(5, runs, a_is=dict(LEAVING, crmd="offline")), state(6, runs)), [])
    stop, start = ran("db", "stop", 6), ran("db", "start", 8)
    old = cibs.entry("db", "monitor", call=2, interval=10000, last_rc_change=T + 1)
    merged = stop.replace("</lrm_resource>", old + "</lrm_resource>")
    equal("a monitor from before a stop, which another partition's copy brings back, hides no later outage",
          told("incident", RUNS, state(10, stop, start), state(500, merged, start),
               state(1000, merged, ran("db", "monitor", 999, 7)))[0], "Incident: db is not back")
    night = [RUNS, state(5, ran("db", "monitor", 4, 7, reason="disk is full")),
             state(9, ran("db", "stop", 6))]
    night += [state(60 * i, ran("db", "start", 8, took=3), lag=i) for i in range(1, 81)]
    equal("80 changes of an attribute push no failure out", told("incident", *night),
          ["Incident: the recovery of db took 7 s",
           "monitor of db on a failed (not running): disk is full",
           recovered("started again on a", "7 s", -499)])
    equal("the web view's route has it, too",
          "disk is full" in run([sys.executable, HISTORY], night).stdout, True)

    names = ["vm%d" % i for i in range(55)]
    resources = "".join(map(dummy, names))
    starts = "".join(ran(name, "start", 1, int(name == "vm54")) for name in names)
    many = [state(0, resources=resources), state(9, starts, resources=resources)]
    equal("the last of 55 starts, which fails, is listed", told("incident", *many),
          ["Incident: vm54 is not back", "start of vm54 on a failed (error)",
           "vm54 has not been seen running since this time"])
    route = ET.fromstring(run([sys.executable, HISTORY], many).stdout)
    equal("the web view's route adds only the names and times of the saved states",
          [(t.get("file"), int(t.get("at")), len(t)) for t in route.iterfind("transition")],
          [("pe-input-1.bz2", T + 1, 0), ("pe-input-0.bz2", T, 0)])

    equal("a move whose start fails is down from its stop on",
          told("*[@outage]", RUNS, state(3, ran("db", "stop", 1)),
               state(9, ran("db", "stop", 1), ran("db", "start", 5, 1)),
               state(20, ran("db", "start", 12), ran("db", "stop", 10))),
          ["Incident: the recovery of db took 12 s", "start of db on b failed (error)",
           recovered("started again on a", "12 s", -499)])
    equal("a service that is repaired the next morning was down all night",
          told("incident", RUNS, state(5, ran("db", "monitor", 4, 7)),
               state(30010, ran("db", "start", 30003)))[0],
          "Incident: the recovery of db took 8 h 20 min")
    broken = ran("db", "start", 4, 1)
    equal("a resource that is deleted does not keep its incident open",
          told("incident", RUNS, state(5, broken), state(20, broken, resources="", epoch=2)),
          ["Incident: db was deleted", "start of db on a failed (error)",
           "db was deleted from the configuration"])
    both = dummy("db") + dummy("www")
    equal("nor does one that is stopped because it was deleted",
          told("incident", state(0, ran("db", "start", -9), ran("www", "start", -9), resources=both),
               state(5, ran("db", "monitor", 4, 7), ran("www", "start", -9), resources=both),
               state(6, ran("db", "monitor", 4, 7), ran("www", "start", -9), epoch=2),
               state(9, ran("db", "start", 7), ran("www", "stop", 7), epoch=2))[0],
          "Incident: the recovery of db took 4 s")
    equal("names need not be ASCII",
          told("incident", state(0), state(5, ran("café", "start", 1, 1, reason="fermé")))[1],
          "start of café on a failed (error): fermé")


def nodes():
    moved = ran("db", "start", 118, took=2)
    equal("the outage of a lost node counts from when the controllers saw it",
          told("incident", RUNS, state(108, ran("db", "start", -500), a_is=LOST), state(125, "", moved, DOWN),
               state(126, "", moved, RECOVERED)),
          ["Incident: the recovery of db took 20 s", "a was lost",
           recovered("moved from a to b", "20 s", -499)])
    equal("a node that never saw the loss lists what the cluster remembers, and no outage",
          told("incident", state(900, "", moved, RECOVERED)),
          ["Incident", "a was lost or fenced"])
    notes = recorded(*('<recovery at="%d" node="a" took="0"/>' % at for at in (1000, 1025)))
    equal("the note of a second loss does not move the first",
          ET.fromstring(tool("--output-as=xml", record=notes).stdout).find(".//incident").get("at"), "1000")
    equal("a shutdown is no incident",
          told("incident", RUNS, state(100, ran("db", "stop", 99), a_is=LEAVING),
               state(125, "", moved, DOWN)), [])
    equal("nor is one that is seen only when it is over",
          told("*/trouble", RUNS, state(125, ran("db", "stop", 99), moved, DOWN)), ["a left the cluster"])
    both = [state(0, ran("db", "promote", -500), ran("db", "start", -600), **CLONED)]
    both.append(state(108, ran("db", "promote", -500), ran("db", "start", -600), LOST, **CLONED))
    both.append(state(125, "", ran("db", "promote", 118), DOWN, **CLONED))
    equal("of a clone that runs elsewhere only the promoted role was away", told("incident", *both)[2:],
          ["db had no promoted instance, and the role moved from a to b (last recorded success at "
           "22:05:01Z; the recovery took 11 s)"])
    repeated = state(5, cibs.ran("db", "start", call=0, last_rc_change=T + 4))
    equal("what a new controller reports as still running is no action",
          ET.fromstring(tool("--output-as=xml", states=[state(0), repeated]).stdout).findall(".//action"), [])
    equal("nor is it a recorded success",
          told("incident", state(0), repeated, state(108, "", "", LOST), state(125, "", moved, DOWN))[-1],
          "db was down, and moved from a to b (the recovery took 12 s)")
    failed = ran("db", "monitor", 4, 7)
    equal("a history that a new DC writes again is no new failure",
          ET.fromstring(tool("--output-as=xml", states=[RUNS, state(5, failed), state(6), state(7, failed)])
                        .stdout).find(".//trouble").get("count"), "1")


def outages():
    def times(*states):
        service = ET.fromstring(tool("--output-as=xml", states=states).stdout).find(".//service")
        return ([int(service.get(name)) - T for name in ("earliest", "began", "at")],
                {service.get(name) for name in ("recovery", "outage", "outage-at-most")})

    start = state(9, ran("db", "start", 6))
    equal("the times are those of the last success, the failure and the start, however long a monitor ran",
          [times(state(0, ran("db", "start", 1)), state(5, ran("db", "monitor", 4, 7, took=took)), start)
           for took in (0, 30)], [([2, 4, 7], {"3"})] * 2)
    equal("a guest runs on during a migration that fails",
          times(RUNS, state(41, ran("db", "migrate_to", 1, 1, took=40)),
                state(50, ran("db", "stop", 42), ran("db", "start", 44))), ([-499, 42, 45], {"3"}))
    old = recorded('<failed at="990" node="b" resource="db"/>', '<up at="993" node="b" resource="db"/>')
    old["events-v1"] = old["events-v1"].replace(
        "\n", '\n<down at="990" node="b" resource="db" unnoticed="10" untimed="20" stopping="5"/>\n', 1)
    equal("the estimates in a record of 0.8 are left out", told("incident/service", record=old),
          [recovered("started again on b", "3 s")])
    restart = [state(0, ran("db", "start", -500), ran("db", "start", -500), **CLONED),
               state(5, ran("db", "stop", 1), ran("db", "stop", 2), **CLONED),
               state(9, ran("db", "start", 5), ran("db", "start", 6), **CLONED)]
    equal("a clone that restarts in place has not moved, and is no incident",
          (told("activity/service", *restart), told("incident", *restart)),
          (["db was down for 4 s and started again, first on a"], []))
    equal("a gap has no negative length",
          told("gap", record=recorded('<gap at="4600" end="1000"/>'))[0].split(". ")[0],
          "This node recorded nothing for some time before this, and its clock was set back")


def settings():
    def hints(on_fail, task, around="%s"):
        db = dummy("db", '<operations><op id="o" name="%s" interval="%d" %s/></operations>'
                   % (task, 10 * (task == "monitor"), on_fail and 'on-fail="%s"' % on_fail))
        db = around % db + cibs.primitive("power", "stonith:fence_dummy")
        cib = ET.fromstring(state(5, ran("db", task, 4, 1), resources=db))
        for option in cib.iterfind(".//nvpair[@name='stonith-enabled']"):
            option.set("value", "true")
        return told("incident/trouble[@fact='on-fail']", RUNS, ET.tostring(cib, "unicode"))

    equal("on-fail is named where it has decided", hints("fence", "monitor") + hints("block", "stop"),
          ["the monitor of db has on-fail=fence, so its failure called for the fencing of a",
           "the stop of db has on-fail=block, so the cluster did not recover it from its failure on a"])
    equal("an instance has the name that the other lines give it",
          hints("fence", "monitor", '<clone id="c">%s</clone>'),
          ["the monitor of db has on-fail=fence, so its failure called for the fencing of a"])
    equal("a default of on-fail is not named", hints("", "monitor") + hints("", "stop"), [])


def copies():
    found = cibs.ran("db", "monitor", interval=0, call=9, last_rc_change=T + 4)
    equal("a second copy is an incident, even if nothing is done about it",
          told("incident/trouble", RUNS, state(5, ran("db", "start", -500), found)),
          ["db was active on several nodes, by its latest results on a and b",
           "a probe found db already running on b: check whether something outside the cluster starts it "
           "there"])
    unit = [cibs.ran("db", task, "systemd:pg", interval=0, last_rc_change=T + at)
            for task, at in (("start", -500), ("monitor", 4))]
    equal("a unit may have started at boot",
          told("incident/trouble[@kind='hint']", state(0, unit[0]), state(5, *unit)),
          ['a probe found db already running on b: run "systemctl is-enabled pg" there, to see whether it '
           'starts at boot'])
    equal("but not a migration, a copy that was moved by hand, or the old history of a node that joins",
          [told("incident", RUNS, after) for after in (
              state(5, ran("db", "migrate_to", 1), ran("db", "migrate_from", 3)), state(5, "", found),
              state(5, ran("db", "start", -500), found, dict(UP, join="down")))], [[]] * 3)
    old, new = ran("db", "start", -500), ran("db", "start", 20)
    merge = [RUNS, state(10, old, a_is=LOST), state(25, old, new, LOST), state(100, old, new)]
    equal("after a node's return, two copies count only if its history stays so",
          [len(told("incident/trouble[@kind='multiple']", *merge, last))
           for last in (state(101, "", new), state(400, old, new))], [0, 1])
    power = [cibs.ran("power", "start", "stonith:fence_dummy", last_rc_change=T + at) for at in (-500, 4)]
    device = {"resources": cibs.primitive("power", "stonith:fence_dummy")}
    equal("a fence device may start elsewhere before its node is fenced",
          told("incident", state(0, power[0], **device), state(5, *power, **device)), [])


def fenced_partition():
    alone = ['<lost at="1000" node="b"/>', '<down at="1000" node="b" resource="db" unnoticed="9"/>',
             '<done at="1001" node="a" resource="www" task="stop"/>',
             '<down at="1001" node="a" resource="www"/>',
             '<down at="1001" node="a" resource="ping" clone="true"/>']
    fenced = '<fencing at="1002" node="%s" action="reboot" failed="false" %s/>'
    own, restarted = fenced % ("a", 'own="true"'), '<up at="90000" node="b" resource="db"/>'

    def services(*events):
        return told("incident/service", record=recorded(*events))

    equal("a fenced node does not claim that the services of the other partition were down",
          [services(*alone, own, *later) for later in ([], [restarted])],
          [["www was down, and has not run since, as far as this node saw"]] * 2)
    equal("unless their node was fenced too, and a third node's fencing changes nothing",
          [len(services(*alone, *more)) for more in ([fenced % ("b", ""), own], [fenced % ("c", "")])],
          [3, 3])
    equal("an earlier outage of such a service stays",
          services('<failed at="990" node="b" resource="db"/>', '<down at="990" node="b" resource="db"/>',
                   '<up at="993" node="b" resource="db"/>', *alone, own)[1:],
          [recovered("started again on b", "3 s")])
    equal("a loss that it sees when it is back counts, however late it learns of its fencing",
          [services('<gap at="%d" end="%d"/>' % gap, *alone[:2], own.replace("1002", "985"))
           for gap in ((970, 995), (900, 950))],
          [["db may still run on b, which is lost and not fenced, as far as this node saw"], []])


def lost_nodes():
    lost = ['<lost at="1000" node="a"/>', '<down at="1000" node="a" resource="db"/>']
    fencing = '<fencing at="%d" asked="%d" node="a" action="off" failed="%s"/>'
    equal("a service may run on a lost node until that is fenced",
          [told("incident/service", record=recorded(*lost, then)) for then in (
              fencing % (1009, 1000, "true"), fencing % (1009, 1000, "false"),
              '<joined at="1009" node="a"/>')],
          [["db may still run on a, which is lost and not fenced"], ["db has not run since the fencing"],
           ["db has not been seen running since the loss of its node"]])
    first = [fencing % (999, 990, "false"), lost[0]]
    again = [fencing % (1020, 1012, "false"), '<lost at="1025" node="a"/>']
    gap = '<gap at="1002" end="%d"/>'
    equal("a node that has returned during a gap, and is fenced again, is not said to be lost",
          [told("incident/trouble[@kind='lost']", record=recorded(*first, gap % end, *again))
           for end in (1010, 1022)], [[], ["a was lost or fenced"]])
    later = [gap % 1300, '<failed at="1380" node="b" resource="db"/>', fencing % (1400, 1390, "false"),
             '<lost at="1401" node="a"/>']
    equal("nor if that is another incident",
          told("incident/trouble[@kind='lost']", record=recorded(*first, *later)), [])
    equal("just after a gap, the request for a fencing may be unknown",
          [told("incident/trouble", record=recorded(gap % 1100, '<lost at="%d" node="a"/>' % at))
           for at in (1106, 1200)], [["a was lost or fenced"], ["a was lost"]])
    equal("a device may carry out a fencing that was given up",
          told("incident/trouble", record=recorded('<lost at="1000" node="a" given-up="true"/>')),
          ["a was lost or fenced"])
    twice = [*lost, gap % 1020, *(line.replace("1000", "1025") for line in lost),
             '<joined at="1030" node="a"/>', '<up at="1030" node="a" resource="db"/>']
    equal("a second loss of its node does not prove that a service has stopped",
          told("incident/service", record=recorded(*twice)),
          ["db came back with a, and this node saw no start"])
    merged = [fencing % (999, 990, "false"), (fencing % (999, 980, "false")).replace("/>", ' client="x"/>')]
    up = '<up at="1002" node="b" resource="db"/>'
    equal("of two requests for one fencing, the outage counts from the first",
          [told("incident/service", record=recorded(*both, *lost, up)) for both in (merged, merged[::-1])],
          [[recovered("moved from a to b", "up to 22 s")]] * 2)


def overlapping_faults():
    def db(kind, at, node, more=""):
        return '<%s at="%d" node="%s" resource="db" %s/>' % (kind, at, node, more)

    start = [db("done", 1062, "b", 'task="start"'), db("up", 1062, "b")]
    back = ['<lost at="1000" node="a"/>', db("down", 1000, "a", 'unnoticed="5"'),
            '<joined at="1010" node="a"/>', db("up", 1010, "a")]
    equal("a service whose node comes back may never have stopped",
          told("incident/service", record=recorded(*back)),
          ["db came back with a, and this node saw no start"])
    gone = ['<lost at="1060" node="a" written-off="true"/>', db("down", 1060, "a", 'unnoticed="5"')]
    fencing = ['<fencing at="1060" asked="1000" node="a" action="off"/>']
    for first, events in ("CIB", gone + fencing), ("fencer", fencing + gone):
        record = recorded(*back, *events, *start)
        equal("a node that is back before its fencing has one loss and one outage (the %s is first)" % first,
              told("incident/*[@count='1']", record=record) + told("incident/*[@times='1']", record=record),
              ["a was lost", "a joined the cluster",
               "a was fenced (off) between 00:16:40Z and 00:17:40Z",
               "a had returned, but counted as down again when its fencing ended",
               recovered("moved from a to b", "up to 52 s")])

    at_once = recorded(back[0], '<joined at="1000" node="a"/>', *gone, *fencing)
    equal("a node can be back within the second of the request",
          told("incident/trouble[@kind='offline']", record=at_once),
          ["a had returned, but counted as down again when its fencing ended"])
    equal("a fenced node cannot know that no service went down",
          told("incident", record=recorded('<fencing at="1000" node="a" own="true"/>'))[0],
          "Incident (partial)")

    def switch(plan, *more):
        record = recorded(db("done", 1000, "a", 'task="stop"'), db("down", 1000, "a"),
                          db("reason", 1000, "a", 'plan="%s" planned="true" text="t"' % plan),
                          '<failed at="1001" node="a" resource="fs" task="stop" took="50000"/>', *more)
        return [told(kind + "/service", record=record) for kind in ("activity", "incident")]

    equal("an outage that a fault prolongs belongs to the incident", [switch("move", *start), switch("move")],
          [[[], [recovered("moved from a to b", "62 s")]],
           [[], ["db was down, and has not run since"]]])
    equal("but not a stop that was to last", switch("stop"), [["db was stopped on a"], []])


def unseen_events():
    def db(kind, at, node, more=""):
        return '<%s at="%d" node="%s" resource="db" %s/>' % (kind, at, node, more)

    def runs(at, node):
        return [db("done", at, node, 'task="start"'), db("up", at, node)]

    def stops(at, node):
        return [db("done", at, node, 'task="stop"'), db("down", at, node)]

    def outages(*lines):
        return told("*/service", record=recorded(*lines))

    lost = ['<lost at="1000" node="a"/>', db("down", 1000, "a", 'unnoticed="8"')]
    fenced = [*lost, '<fencing at="1001" asked="1000" node="a" action="off"/>']
    equal("an outage whose end this node has not watched has no figure, or only a bound",
          [outages(*fenced, *end) for end in (['<gap at="1005" end="1020"/>', *runs(1010, "b")],
                                              [db("up", 1010, "b", 'seen-since="1010"')])],
          [["db was down, and moved from a to b (not timed)"],
           ["db was down, and moved from a to b (the recovery took up to 10 s)"]])

    crash = [db("failed", 1010, "b", 'task="monitor"'), db("down", 1010, "b"), *runs(1013, "b")]
    equal("of several outages, the last recovery is given", outages(*fenced, *runs(1002, "b"), *crash),
          ["db was down, and moved from a to b (the last recovery took 3 s)"])

    merged = tool("--output-as=xml", record=recorded(*lost, db("up", 25, "a"))).stdout
    equal("an old result, which a merge brings back, does not date an outage before its beginning",
          ET.fromstring(merged).find(".//service").get("at"), "1000")

    slow = '<done at="1000" node="b" resource="www" task="start" took="60000"/>'
    around = [*stops(990, "b"), *runs(992, "b"), slow, *crash, *stops(1080, "b"), *runs(1082, "b")]
    equal("activity does not go on around an incident", len(outages(*around)), 3)

    disabled = recorded(*stops(900, "b"), db("reason", 900, "b", 'plan="stop" planned="true" text="t"'),
                        lost[0], fenced[-1], *runs(1010, "b"))
    equal("an outage that ends within an incident is not called planned",
          told("activity", record=disabled)[::2],
          ["Activity", "db was down for 110 s and started again on b"])


def reasons():
    # as release 0.5 writes a move
    move = ['<done at="1000" node="a" resource="db" task="stop" took="20" call="7"/>',
            '<down at="1000" node="a" resource="db"/>',
            '<done at="1002" node="b" resource="db" task="start" took="31" call="5"/>',
            '<up at="1002" node="b" resource="db"/>']
    change = '<change at="%d" version="%s" user="ada" client="pcs" origin="b"><part text="%s"/></change>\n'
    changes_v1 = "".join(change % c for c in [(990, "0.9", "old"), (999, "0.10", "it"), (999, "0.11", "new")])
    reason = '<reason at="1000" node="a" resource="%s" plan="move" text="of that" %s/>'
    asked = 'planned="true" after="0.9" version="0.10"'
    other = move[0].replace("db", "www")

    def activity(*more):
        return told("activity", record={**recorded(*move, *more), "changes-v1": changes_v1})

    equal("a record of 0.5 opens, and has no reasons", activity(),
          ["Activity", "the scheduler's reason for db is not known: this node has not recorded one",
           "db was down for 2 s and moved from a to b"])
    equal("what is planned names its change",
          activity(other, reason % ("db", asked), reason % ("www", asked))[:2],
          ["Planned activity",
           "db and www were to move from a because of that; this followed configuration 0.10 by ada (it)"])
    equal("a change nearby does not make a move planned", activity(reason % ("db", ""))[:2],
          ["Activity", "db was to move from a because of that"])
    equal("an entry is planned only if all of it is",
          [activity(other, reason % ("db", asked), *more)[0] for more in ([], [reason % ("www", "")])],
          ["Activity"] * 2)
    route = run([sys.executable, HISTORY], [RUNS], recorded(*move, reason % ("db", ""))).stdout
    equal("the web view's route has the reasons",
          [line.get("text") for line in ET.fromstring(route).iterfind("incidents/activity/reason")],
          ["db was to move from a because of that"])
    twice = recorded(*move, reason % ("db", 'cause="multiple-active"'))
    equal("what the scheduler finds active twice is an incident", told("incident", record=twice)[:1],
          ["Incident: the recovery of db took 2 s"])
    equal("[incident-without-reason] an upstream DC gives no reason",
          told("activity/reason", RUNS, state(3, ran("db", "stop", 1))),
          ["the scheduler's reason for db is not known: the DC ran upstream Pacemaker, which passes on none"])


def headings():
    def heading(*events, facts=""):
        return tool(record={**recorded(*events), "facts-v8": facts}).stdout.splitlines()[0][22:]

    lost = ['<lost at="1000" node="a"/>', '<down at="1000" node="a" resource="db" unnoticed="18"/>']
    failed = '<failed at="%d" node="a" resource="%s" task="monitor" result="not running"/>'
    down = '<down at="1000" node="a" resource="db" %s/>'
    fencing, up = '<fencing at="%d" node="a" action="off"/>', '<up at="1002" node="b" resource="db"/>'
    equal("a power cut has one duration, from when it was noticed", heading(*lost, fencing % 1001, up),
          "Incident: a was lost and fenced; the recovery of db took 2 s")
    equal("a lost node comes before a failure that was noticed earlier",
          heading((failed % (995, "www")).replace('"a"', '"b"'), lost[0]),
          "Incident: a was lost, and monitor of www on b failed")
    equal("a fenced node comes before the failure that led to that",
          heading(failed % (995, "www"), fencing % 1001),
          "Incident: a was fenced after monitor of www on a failed")
    both = [lost[0], lost[0].replace('"a"', '"b"'), fencing % 1001, (fencing % 1001).replace('"a"', '"b"')]
    equal("each lost node is named", [heading(*both[:count]).split(";")[0] for count in (2, 3, 4)],
          ["Incident: a and b were lost", "Incident: a was lost and fenced, and b was lost",
           "Incident: a and b were lost and fenced"])
    equal("what leads to a fencing is the failed stop, not the monitor before it",
          heading(failed % (995, "www"), failed.replace("monitor", "stop") % (996, "www"), fencing % 1001),
          "Incident: a was fenced after stop of www on a failed")
    slow = '<fencing at="1000" asked="980" node="a" action="off" passed-over="kdump timed out"/>'
    lines = told("incident", record=recorded(slow, *lost, up))
    equal("a recovery that a slow fencing has caused counts from the request, in the heading and in its line",
          [heading(slow, *lost, up), lines[-1]],
          ["Incident: a was fenced; the recovery of db took up to 22 s",
           "db was down, and moved from a to b (the recovery took up to 22 s)"])
    equal("a fencing names the level that was given up", [line for line in lines if "kdump" in line],
          ["a was fenced (off) between 00:16:20Z and 00:16:40Z, after kdump timed out"])
    equal("a service that is moved and then stopped was stopped on its new node",
          told("activity/service", RUNS, state(3, ran("db", "stop", 1), ran("db", "start", 2)),
               state(9, ran("db", "stop", 1), ran("db", "stop", 7))), ["db was stopped on b"])
    equal("a service that was to stop has no recovery",
          heading('<failed at="1000" node="a" resource="db" task="stop"/>', down % "", fencing % 1001, up,
                  '<reason at="1000" node="a" resource="db" plan="stop" planned="true" text="t"/>'),
          "Incident: a was fenced after stop of db on a failed; the stop of db had been planned")
    equal("a node that ran nothing has no outage in its own record",
          heading('<recovery at="1000" node="a" took="0" unnoticed="18"/>', fencing % 1001),
          "Incident: a was fenced (not recorded in full on this node)")
    equal("an outage is not put down to another service's failure",
          heading(failed % (995, "www"), failed % (1000, "db"), down % ""),
          "Incident: monitor of www on a failed, and monitor of db on a failed; db is not back")
    equal("an earlier fencing is no part of a later loss",
          len(told("incident", record=recorded(lost[0], fencing % 900))), 4)
    edits = recorded('<done at="1000" node="a" resource="db" task="stop"/>',
                     '<reason at="1000" node="a" resource="db" plan="restart" cause="definition" text="x" '
                     'after="0.9" version="0.10"/>')
    edits["changes-v1"] = "".join('<change at="%d" version="0.%d"><part text="changed %s"/></change>\n' % edit
                                  for edit in [(500, 9, "port of primitive db from 1 to 2"),
                                               (999, 10, "maintenance-mode of the cluster from 1 to 0")])
    equal("a restart after maintenance names the changed parameter", told("activity/reason", record=edits),
          ["db was to restart on a because x; this followed configuration 0.9 "
           "(changed port of primitive db from 1 to 2)"])


def layout():
    def printed(record, *options):
        return [line[4:] for line in tool(*options, record=record).stdout.splitlines()[1:]]

    loss = recorded('<lost at="86395" node="a"/>', '<down at="86395" node="a" resource="db"/>',
                    '<fencing at="86398" node="a" action="off"/>', '<up at="86399" node="b" resource="db"/>',
                    '<failed at="86396" node="b" resource="www" task="start" result="error" took="9000"/>')
    loss["facts-v8"] = "".join('<fact at="%d" kind="%s" node="b" peer="a"/>\n' % fact
                               for fact in [(86390, "link-down"), (86395, "peer-silent")])
    equal("an incident is in the order of time", printed(loss),
          ["23:59:50  link 0 to a went down",
           "23:59:55  a dropped out of the ring without a leave message; from outside, a network fault looks "
           "the same as a node that has halted",
           "23:59:55  a was lost", "23:59:58  a was fenced (off)",
           "23:59:59  " + recovered("moved from a to b", "4 s"),
           "1970-01-02 00:00:05  start of www on b failed (error)",
           "Hint:     for what a saw itself, run crm_incidents there when it is back"])

    def stop(resource, reason, more=""):
        return ('<done {0} task="stop"/>\n<down {0}/>\n<reason {0} text="{1}" {2}/>'
                .format('at="1000" node="a" resource="%s"' % resource, reason, more))

    steps = ["the later members of group g depend on fs", "the old constraint c banned fs from a (x; y)"]
    member = 'follows="fs"'
    equal("a long chain is a list of steps", printed(recorded(stop("db", "; ".join(steps), member)))[:2],
          ["00:16:40  db was to stop on a because " + steps[0], "            - " + steps[1]])
    equal("the members of a group share a reason, unless one has its own",
          told("activity/reason", record=recorded(stop("www", "of that"),
                                                  stop("db", "; ".join(steps), member),
                                                  stop("fs", steps[1]))),
          ["www was to stop on a because of that", "db and fs were to stop on a because " + steps[1]])
    both = recorded(stop("db", "of that"), '<done at="1001" node="a" resource="www" task="start"/>')
    equal("the times of actions appear only on request", [printed(both)[1:], printed(both, "-V")[1:]],
          [["00:16:40  db was stopped on a", "00:16:41  start of www on a succeeded"],
           ["00:16:40  stop of db on a took 0.0 s", "00:16:40  db was stopped on a",
            "00:16:41  start of www on a took 0.0 s"]])


def cycle(resource, at, seconds=1):
    """A stop and a start on a"""
    place = 'node="a" resource="%s"' % resource
    return ['<done at="%d" %s task="stop"/>' % (at, place), '<down at="%d" %s/>' % (at, place),
            '<done at="%d" %s task="start"/>' % (at + seconds, place),
            '<up at="%d" %s/>' % (at + seconds, place)]


def ends():
    def services(*events):
        entries = ET.fromstring(tool("--output-as=xml", record=recorded(*events)).stdout).find("incidents")
        return [(e.tag, [s.get("id") for s in e.iter("service")]) for e in entries if e.tag != "gap"]

    crash = ['<failed at="1000" node="a" resource="db" task="monitor"/>', *cycle("db", 1000)]
    late = recorded(*crash[:3], '<up at="990" node="b" resource="db" seen-since="1020"/>')
    equal("[old-start-ends-outage] an earlier run that is recorded late ends the outage",
          [line.split(" (")[0] for line in told("incident/service", record=late)],
          ["db was down, and moved from a to b"])
    apart = [("activity", ["www"]), ("incident", ["db"])]
    equal("an incident ends with its recovery", services(*crash, *cycle("www", 1015)), apart)
    www = cycle("www", 1003)
    asked = '<reason at="1003" node="a" resource="www" plan="restart" planned="true" text="t"/>'
    equal("what follows at once is a part of it, unless an administrator has asked for that",
          [services(*crash, *www), services(*crash, *www[:2], asked, *www[2:])],
          [[("incident", ["db", "www"])], apart])
    caused = '<reason at="1003" node="a" resource="www" plan="restart" cause="%s" text="t"/>'
    equal("or the scheduler's reason is none that a fault gives",
          [services(*crash, *www[:2], caused % cause, *www[2:]) for cause in ("rule", "ticket", "failure")],
          [apart, apart, [("incident", ["db", "www"])]])
    moved = ['<lost at="1000" node="b"/>', '<down at="1000" node="b" resource="db"/>', *cycle("db", 1000)[2:]]
    equal("the return to a node that is back is no part of the recovery",
          services(*moved, '<joined at="1003" node="b"/>', *cycle("db", 1004)),
          [("activity", ["db"]), ("incident", ["db"])])
    twice = recorded(*crash, *www, crash[0].replace("1000", "1005"), *cycle("db", 1005))
    equal("only what went down again was recovered repeatedly", told("incident", record=twice)[0],
          "Incident: db was recovered repeatedly")


def boots():
    fact = '<fact at="%d" kind="%s" node="a" %s/>\n'
    first = fact % (100, "recorder-started", 'text="one" number="50"')
    boot = fact % (2100, "recorder-started", 'text="two" number="2090" alive="2000"')
    record = recorded(*cycle("db", 200)[2:], '<gap at="2000" end="2105"/>', *cycle("db", 2120)[2:])
    cut = {**record, "facts-v8": first + boot}
    equal("a start after a boot without a shutdown ends an outage", told("incident/service", record=cut),
          ["db was down, and started again on a (last recorded as running at 00:33:20Z; not timed)"])
    two = {**cut, "events-v1": recorded(*cycle("www", 190)[2:])["events-v1"] + cut["events-v1"]}
    equal("[power-cut-lacks-service] a service that has not started again is left out",
          [line.split()[0] for line in told("incident/service", record=two)], ["db"])
    orderly = {**record, "facts-v8": first + fact % (2000, "recorder-ended", "") + boot}
    equal("but not after a shutdown", told("incident", record=orderly), [])
    equal("--from keeps an incident that has a later line",
          "booted" in tool("-f", "1970-01-01 00:34:00Z", record={**cut, "events-v1": ""}).stdout, True)
    own = recorded('<failed at="1998" node="a" resource="db" task="stop"/>')
    own["facts-v8"] = first + fact % (2000, "own-fencing-asked", 'text="db failed there"') + boot
    equal("a node lists its own fencing", [line[:80] for line in tool(record=own).stdout.splitlines()[:3:2]],
          ["1970-01-01 00:33:18Z  Incident: a requested its own fencing after stop of db on ",
           "    00:33:20  a: it requested its own fencing; reason: db failed there"])


def changes():
    def db(**values):
        return dummy("db", pairs("instance_attributes", "p", values))

    equal("a change says who made it, and what it was",
          told("change", state(0), state(9, constraints=ban("db", "a", id="db-not-here"), epoch=2)),
          ["Configuration 0.2, changed by ada with cibadmin on b",
           "added rsc_location db-not-here: rsc=db node=a score=-INFINITY"])
    equal("secrets are masked",
          told("change", state(0, resources=db(port=1, passwd="OLD", api_key="OLD")),
               state(9, resources=db(port=2, passwd="NEW", url="pg://u:NEW@h", args="-e PASSWORD=NEW"),
                     epoch=2))[1:],
          ["changed port of primitive db from 1 to 2", "changed passwd of primitive db: ****",
           "added url of primitive db: ****", "added args of primitive db: ****",
           "removed api_key of primitive db: ****"])
    groups = [group("g", *map(dummy, order)) for order in ("xy", "yx")]
    equal("the order of a group counts",
          told("change", state(0, resources=groups[0]), state(9, resources=groups[1], epoch=2))[1:],
          ["changed the order in group g"])


def records():
    lost = ['<lost at="1000" node="a"/>', '<down at="1000" node="a" resource="db"/>']
    fencing = '<fencing at="%d" node="a" action="reboot" failed="%s" %s/>'
    back = ['<done at="1401" node="b" resource="db" task="start" took="2000"/>',
            '<up at="1403" node="b" resource="db"/>']
    tries = [fencing % (at, "true", 'reason="no route"') for at in (1100, 1200)]
    equal("fencing that takes minutes stays in its incident",
          told("incident", record=recorded(*lost, *tries, tries[0],
                                           fencing % (1400, "false", 'by="b" why="it is gone"'), *back)),
          ["Incident: the recovery of db took 6 min 43 s", "a was lost",
           "a could not be fenced (reboot): no route", "a was fenced (reboot) by b; reason: it is gone",
           recovered("moved from a to b", "6 min 43 s")])
    later_note = '<recovery at="1395" node="a" took="8000" watched="true"/>'
    equal("the note of a later loss does not shorten the outage",
          told("incident", record=recorded(*lost, fencing % (1400, "false", 'by="b"'), *back, later_note))[0],
          "Incident: the recovery of db took 6 min 43 s")
    of_dlm = fencing % (1021, "false", 'by="b" client="stonith-api.7" origin="b"')
    equal("a fencing that two have asked for is listed once",
          told("incident",
               record=recorded(lost[0], fencing % (1020, "false", 'by="b" why="it is gone"'), of_dlm))[2:],
          ["a was fenced (reboot) by b; reason: it is gone; requested by stonith-api on b "
           "(the interface that DLM uses)"])
    away = recorded(*lost, *back, '<gap at="1010" end="1500"/>')
    equal("an incident that reaches into a gap says so",
          (told("incident", record=away)[0], told("gap", record=away)),
          ("Incident: db was down for an unknown time (partial)",
           ["This node recorded nothing for the 8 min 10 s before this. Only what the cluster remembers is "
            "listed; another node may have more."]))
    equal("a loss that only another partition saw is not listed",
          told("incident", record=recorded('<recovery at="1000" node="b" took="0" watched="true"/>')), [])
    equal("a record that nobody keeps says so",
          told("gap[@open]", record={"events-v1": ""})[0].split(":")[0], "This node is not recording")
    equal("damaged lines are counted, and the rest is read",
          tool(record=recorded("<lost at=", "\0\0", '<later-kind at="1"/>', lost[0])).stdout.splitlines(),
          ["1970-01-01 00:16:40Z  Incident: a was lost", "    00:16:40  a was lost",
           "2 damaged lines of the record are left out"])
    equal("so is a fencing without a node, which release 0.6 has written",
          tool(record=recorded('<fencing at="1000" action="off" failed="false"/>')).stdout,
          "1 damaged lines of the record are left out\n")
    three = recorded(*('<lost at="%d" node="n%d"/>' % (T + 1000 * i, i) for i in range(3)))
    since, until = (time.strftime("%F %TZ", time.gmtime(T + at)) for at in (500, 1500))
    equal("--from, --to and --limit",
          [tool(*options, record=three).stdout.splitlines()[1:]
           for options in (["-f", since, "-t", until], ["-n", "1"])],
          [["    22:30:00  n1 was lost"],
           ["    22:46:40  n2 was lost", "2 older entries are left out: see --limit"]])
    equal("bad options are refused", [tool(option).returncode for option in ("--from=soon", "--limit=0")],
          [64, 64])


def evidence():
    fenced = '<fencing at="%d" node="a" action="reboot" failed="false" by="b" %s/>'
    loss, back = '<lost at="1000" node="a" %s/>', '<joined at="1010" node="a"/>'
    equal("a fencing that ends after the node is back belongs to its loss",
          told("incident", record=recorded(loss % "", back, fenced % (1070, "")))[1:],
          ["a was lost", "a joined the cluster", "a was fenced (reboot) by b"])
    by_hand = recorded(loss % "", back, fenced % (1070, 'client="stonith_admin.7" origin="b"'))
    equal("but not one that an administrator asks for then",
          sum(line.startswith("Incident") for line in told("incident", record=by_hand)), 2)
    dlm = cibs.ran("dlm", "start", "ocf:pacemaker:controld", last_rc_change=T - 9)
    equal("what uses DLM waits for a fencing",
          told("incident", state(0, dlm, dlm), state(9, dlm, dlm, LOST)),
          ["Incident", "a was lost", "a ran DLM, whose users wait until a lost node is fenced"])
    failed = cibs.ran("db", "start", rc=1, last_rc_change=T + 1, agent_output=r"port in use\ngiving up",
                      agent_output_of="5:1:%d" % (T + 1))
    equal("the agent's words outlast the history",
          tool(states=[state(0), state(5, failed), state(9)]).stdout.split("(error)\n")[1].splitlines()[:2],
          ["                | port in use", "                | giving up"])


def found_by_a_probe():
    found = ['<down at="5000" node="a" resource="db" found="true"/>',
             '<done at="5003" node="a" resource="db" task="start" call="9"/>',
             '<up at="5003" node="a" resource="db"/>']
    earlier = '<done at="900" node="a" resource="web" task="start" call="1"/>'
    for what, before in ("as the first event", []), ("after an event that was recorded twice", [earlier] * 2):
        lines = told("*", record=recorded(*before, *found))
        equal("an outage that a probe finds is listed " + what,
              sum(line.startswith("db was down") for line in lines), 1)


def clusters():
    def listed(name, version, resources, *options):
        line = '<cluster at="%d" name="%s" version="%s" resources="%d"/>'
        record = recorded(line % (900, "web", "0.4", 0), '<lost at="1000" node="old"/>',
                          line % (5000, name, version, resources), '<lost at="6000" node="new"/>')
        record["changes-v1"] = '<change at="950" version="0.30"/>\n'
        return [line.split()[1] for line in tool(*options, record=record).stdout.splitlines()
                if line.endswith("was lost") and "Incident" not in line]

    equal("the incidents of a destroyed cluster are not the next one's",
          [listed("web", "0.5", 0), listed("other", "0.99", 3)], [["new"], ["new"]])
    equal("--all lists them", listed("web", "0.5", 0, "--all"), ["new", "old"])
    equal("a restart, an older copy of the CIB or an emptied one is the same cluster",
          [listed("web", "0.30", 3), listed("web", "0.28", 3), listed("web", "0.31", 0)],
          [["new", "old"]] * 3)


def line(kind, at, node, resource=None, **more):
    return cibs.element(kind, at=at, node=node, resource=resource, **more)


def fencings_by_hand():
    def lines(*events):
        return told("incident", record=recorded(*events))

    def slow(node, why, action="reboot", ends=1035):
        return [line("fencing", 1035, node, asked=1000, action="reboot", client="stonith_admin.7",
                     origin="b"),
                line("fencing", ends, node, asked=1018, action=action, why=why)]

    lost, up = [line("lost", 1018, "a"), line("down", 1018, "a", "db")], line("up", 1036, "b", "db")
    by_hand = "was fenced (reboot) between 00:16:40Z and 00:17:15Z; requested by stonith_admin on b"
    equal("a slow fencing by hand has no reason, and the outage counts from the request",
          lines(*lost, *slow("a", "it is gone"), up),
          ["Incident: the recovery of db took up to 36 s", "a " + by_hand,
           "a went offline during its fencing", recovered("moved from a to b", "up to 36 s")])
    equal("nor has it on the node itself, or if the DC's request is carried out separately",
          [any("reason" in text for text in lines(*events))
           for events in (slow("a", "it is gone"), lost + slow("a", "it is gone", "off", 1070))], [False] * 2)
    failing = line("fencing", 1030, "a", asked=1000, failed="true", client="stonith_admin.7")
    equal("the outage counts from the request also if that fails after the reset",
          lines(*lost, failing, line("fencing", 1035, "a", asked=1031), up)[0],
          "Incident: the recovery of db took up to 36 s")
    remote = [line("failed", 1018, "b", "far", task="monitor"), line("down", 1018, "b", "far"),
              *slow("far", "the connection is gone"), line("lost", 1035, "far", remote="true"),
              line("down", 1035, "far", "db"), up]
    equal("a remote node that is fenced by hand may have been alive",
          [text for text in lines(*remote) if text.startswith(("far w", "far is", "db"))],
          ["far " + by_hand, "far was lost or fenced",
           recovered("moved from far to b", "up to 36 s")])
    failure = line("failed", 995, "a", "www", task="monitor")
    prompt = line("fencing", 1001, "a", asked=1000, client="stonith_admin.7")
    equal("a failure before a fencing by hand has not led to it",
          "after" in tool(record=recorded(failure, prompt)).stdout, False)


def guests():
    def outage(node, resource, begin, end):
        return line("down", begin, node, resource), (line("done", end, node, resource, task="start") + "\n"
                                                     + line("up", end, node, resource))

    connection, service = outage("a", "guest", 1000, 1040), outage("guest", "db", 1035, 1041)
    events = [line("lost", 1000, "a"), connection[0], line("fencing", 1035, "a", asked=1000),
              line("lost", 1035, "guest", remote="true"), service[0]]
    lines = told("incident", record=recorded(*events, connection[1], service[1]))
    equal("a guest's service counts from the loss of its host, and a heading's time is a bound",
          [lines[0], recovered("started again on guest", "up to 41 s") in lines],
          ["Incident: the recovery of db and guest took up to 41 s", True])
    equal("a guest has no hint at a journal, and is not waiting for a fencing",
          [text for text in told("incident", record=recorded(*events))
           if "journal" in text or "still" in text],
          [])


def what_is_not_shown():
    hung = ran("db", "stop", 7, 1)
    equal("a deleted service whose stop fails has gone down once",
          told("incident/service[@times='1']", RUNS,
               state(5, ran("db", "start", -500), resources="", epoch=2),
               state(9, hung, resources="", epoch=2)), ["db was deleted from the configuration"])
    equal("a service is not called down after a failure, until it has been stopped",
          [told("incident/service", RUNS, state(5, ran("db", "monitor", 4, 1)), state(9, last))
           for last in (hung, ran("db", "stop", 7))],
          [["db has not been seen running since this time"], ["db was down, and has not run since"]])
    equal("a service that has never run has not moved",
          told("incident/service", state(0), state(5, ran("db", "start", 1, 1)),
               state(9, ran("db", "stop", 3), ran("db", "start", 5))), [recovered("started on b", "5 s")])
    reloaded = [state(0, ran("db", "promote", -500), **CLONED), state(5, ran("db", "start", 4), **CLONED)]
    listed = ET.fromstring(tool("--output-as=xml", states=reloaded).stdout)
    equal("a reload, which the history has as a start, ends no role and starts nothing",
          [e.tag for e in listed.iter() if e.tag in ("service", "action") and int(e.get("at")) > T], [])
    first = [line("failed", 100, "a", "db", task="start"), line("down", 100, "a", "db", found="true"),
             *cycle("db", 102)[2:], line("failed", 110, "a", "db", task="monitor"), *cycle("db", 110)]
    equal("nor has it gone down when its first start failed", told("incident", record=recorded(*first))[0],
          "Incident: the recovery of db took 1 s")
    moves = [*cycle("db", 100), *cycle("db", 110), *cycle("db", 120)[:2], line("lost", 121, "b"),
             *cycle("db", 122)[2:]]
    equal("what was planned before a fault does not count in its incident",
          len(told("incident/service[@times='1']", record=recorded(*moves))), 1)
    planned = line("reason", 100, "a", "db", plan="stop", planned="true", text="t")
    equal("the time since a stop that has failed is a bound",
          told("incident/service", record=recorded(line("failed", 100, "a", "db", task="stop"),
                                                   line("down", 100, "a", "db"), planned,
                                                   *cycle("db", 113)[2:])),
          ["db was down for up to 14 s and started again on a"])
    equal("only an incident without a loss or fencing is said to have no outage",
          told("incident", record=recorded(line("failed", 100, "a", "power", task="monitor")))[0],
          "Incident: no outage was recorded")
    missed = recorded(line("done", 100, "a", "db", task="stop"), line("down", 100, "a", "db"),
                      line("lost", 150, "a"), line("down", 150, "a", "db", well=138),
                      line("joined", 153, "a"), line("up", 153, "a", "db", seen_since=153))
    services = ET.fromstring(tool("--output-as=xml", record=missed).stdout).iter("service")
    equal("a start that this node has missed is not dated at the return of a node",
          [(s.get("at"), s.get("resumed")) for s in services], [("153", "true"), ("138", None)])


def known_faults():
    crashes = [line for name, at in (("db", 1000), ("www", 1020))
               for line in ('<failed at="%d" node="a" resource="%s" task="monitor"/>' % (at, name),
                            *cycle(name, at))]
    equal("[incidents-joined] two unrelated failures within 30 s are one incident",
          told("incident", record=recorded(*crashes))[0], "Incident: the recovery of db and www took 1 s")
    apart = recorded(line("lost", 202, "b"), line("down", 202, "b", "db"), line("joined", 250, "b"),
                     line("recovery", 231, "b", took=0, unnoticed=4, watched="true"),
                     line("done", 203, "c", "db", task="start"), line("up", 203, "c", "db", seen_since=250))
    services = ET.fromstring(tool("--output-as=xml", record=apart).stdout).iter("service")
    equal("[later-loss-dates-outage] a start at 203 is dated at the later loss",
          [s.get("at") for s in services], ["231"])
    prolonged = recorded(line("done", 143, "a", "db", task="stop"), line("down", 143, "a", "db"),
                         line("reason", 143, "a", "db", plan="stop", planned="true", text="t"),
                         line("lost", 177, "b"), line("joined", 181, "b"),
                         line("done", 184, "b", "power", task="start"),
                         line("done", 204, "b", "db", task="start"), line("up", 204, "b", "db"))
    equal("[lost-start-counts-as-planned] the whole outage is planned",
          told("*[@planned]/service", record=prolonged), ["db was down for 61 s and moved from a to b"])
    broken = recorded(line("failed", 119, "far", "db", task="migrate_to"),
                      line("failed", 119, "a", "db", task="monitor"),
                      line("done", 119, "a", "db", task="stop"), line("done", 152, "a", "db", task="start"))
    equal("[migration-hides-outage] the 33 s until the start are missing",
          told("incident", record=broken)[0], "Incident: no outage was recorded")
    back = recorded(line("lost", 96, "b", asked=85), line("joined", 125, "b"),
                    line("lost", 166, "c", asked=141),
                    line("fencing", 166, "b", asked=96, action="reboot", why="w"),
                    line("fencing", 166, "b", asked=85, action="reboot", client="stonith_admin.1"),
                    line("lost", 166, "b"), line("joined", 166, "b"))
    equal("[returned-node-called-lost] the end of its controller is a second loss",
          "b was lost" in told("incident", record=back), True)
    cut = recorded(line("lost", 169, "b", asked=153), line("failed", 221, "a", "db", task="monitor"),
                   line("joined", 231, "b"), line("failed", 240, "a", "db", task="monitor"),
                   line("fencing", 245, "b", asked=228, action="reboot", why="w"), line("lost", 245, "b"))
    equal("[returned-node-called-lost] so is the power cut by its fencing",
          [text.split(" (")[0] for text in told("incident/trouble[@at='245']", record=cut)],
          ["b was lost", "b was fenced"])
    probe = cibs.ran("db", "monitor", id="db_last_0", call=5, rc=1, interval=0, last_rc_change=T + 10)
    stop = ran("db", "stop", 20)
    found = [state(0), state(11, probe), state(22, stop), state(102, stop, ran("db", "start", 100))]
    equal("[failed-probe-hides-outage] the 90 s from the probe to the start are missing",
          (told("*/trouble", *found), told("*/service", *found)), (["probe of db on a failed (error)"], []))


def without_fencing():
    runs, second = ran("db", "start", -500), ran("db", "start", 12)
    split = [RUNS, state(10, runs, a_is=LOST), state(14, runs, second, a_is=LOST)]
    doubt = "db was started on b, and may still run on a, which is lost and not fenced"
    equal("a service that is started beside its lost node may run twice", told("incident", *split),
          ["Incident: " + doubt, "a was lost", doubt])
    equal("not if the cluster had that node as down",
          told("incident/service", *split[:2], state(14, "", second, a_is=DOWN)),
          [recovered("moved from a to b", "3 s", -499)])

    def after(*events, **role):
        record = recorded(line("lost", 1000, "a"), line("down", 1000, "a", "db", **role),
                          line("done", 1002, "b", "db", task="start"),
                          line("up", 1002, "b", "db", unfenced="a", **role), *events)
        return told("incident/service", record=record)[-1]

    back = line("joined", 1100, "a")
    equal("it is no outage if the node returns with it",
          after(back, line("done", 1101, "a", "db", task="stop")),
          "db was started on b while it kept running on a, which was lost and not fenced")
    equal("nor if it returns with the promoted role",
          after(back, line("done", 1101, "a", "db", task="demote"), role="promoted"),
          "db was promoted on b while it stayed promoted on a, which was lost and not fenced")
    equal("but it is one if the node had stopped it before the second start",
          after(back, line("done", 1001, "a", "db", task="stop")), recovered("moved from a to b", "2 s"))
    equal("the doubt ends when the node returns without it, or is fenced",
          [after(back, line("done", 1101, "a", "db", task="start"),
                 line("done", 1200, "a", "db", task="stop")),
           after(line("fencing", 1100, "a", action="off"))], [recovered("moved from a to b", "2 s")] * 2)
    equal("the reason of a request is not given as that of its failure",
          told("incident/trouble", record=recorded(line("fencing", 9, "a", failed="true", why="it hung"))),
          ["a could not be fenced; requested because it hung"])


def moves_back():
    """As the node that was lost has recorded it."""
    def lines(*remembered, started=900):
        record = recorded(line("done", started, "a", "db", task="start"), line("up", started, "a", "db"),
                          line("gap", 990, None, end=1010), line("recovery", 1000, "a", took=0), *remembered,
                          line("fencing", 1001, "a", asked=1000, action="reboot", own="true"),
                          line("done", 1013, "a", "db", task="start"), line("up", 1013, "a", "db"))
        record["facts-v8"] = "".join(
            cibs.element("fact", kind="recorder-started", at=at, node="a", text=at, number=at - 2,
                         alive=alive)
            + "\n" for at, alive in ((800, 0), (1008, 990)))
        return [told(kind + "/service", record=record) for kind in ("incident", "activity")]

    stop = [line("done", 1012, "b", "db", task="stop"), line("down", 1012, "b", "db")]
    recovery = [line("done", 1004, "b", "db", task="start"), line("up", 1004, "b", "db")]
    equal("the move back to a node that has returned is not its recovery", lines(*recovery, *stop),
          [["db was down, and moved from a to b (last recorded as running at 00:16:30Z; the recovery took "
            "up to 4 s)"], ["db was down for 1 s and moved from b to a"]])
    equal("also if the cluster no longer remembers the recovery", lines(stop[0])[0], [])
    equal("a service that started after the node's last sign of life has its recovery too",
          lines(*recovery, *stop, started=993)[0],
          ["db was down, and moved from a to b (last recorded as running at 00:16:33Z; the recovery took "
           "up to 4 s)"])
    capacity = recorded(line("failed", 100, "a", "www", task="monitor"),
                        line("done", 105, "a", "db", task="stop"),
                        line("down", 105, "a", "db"),
                        line("reason", 105, "a", "db", plan="stop", cause="capacity", version="0.5",
                             text="t"))
    equal("a stop for a lowered capacity is no part of another service's incident",
          told("incident/service", record=capacity), [])


def authors_and_filters():
    def change(at, text, **more):
        return cibs.element("change", cibs.element("part", text=text), at=at, version="0.%d" % at,
                            user="root",
                            client="cibadmin", origin="a", **more) + "\n"

    record = recorded(line("failed", 100, "a", "db:1", task="monitor"),
                      line("failed", 900, "a", "www", task="stop"))
    record["changes-v1"] = (change(1, "changed port of primitive db from 1 to 2", login="ada") +
                            change(2, "added master-db of node a: 5", agent="db") +
                            change(3, "added quorate-roll of the cluster: {}") +
                            change(4, "added rsc_location l: rsc=db2 node=a score=1"))

    def headings(*options):
        said = tool(*options, record=record, states=[state(0, **CLONED)]).stdout.splitlines()
        return [text.split("  ")[-1] for text in said if text[0] != " " and "This node" not in text]

    ada = "Configuration 0.1, changed by ada (as root) with cibadmin on a"
    equal("scores and a roll's records are folded, and the user behind root is named", headings()[2:],
          ["Configuration 0.4, changed by root with cibadmin on a", ada,
           "Changes of promotion scores and of a roll's records are folded (2): see --kind=routine"])
    equal("an agent's resource is named", headings("--kind=routine", "-r", "db"),
          ["Configuration 0.2, changed by the agent of db with cibadmin on a"])
    equal("a clone stands for its primitive", headings("-k", "incident,change", "-r", "c")[:2],
          ["Incident: monitor of db:1 on a failed; no outage was recorded", ada])
    equal("the XML has all changes", len(told("change[@routine]", record=record)), 4)
    equal("an unknown kind is refused", [tool("--kind=" + kind).returncode for kind in ("chnage", "")],
          [64, 64])


for part in (without_fencing, moves_back, authors_and_filters,
             failures, nodes, outages, copies, fenced_partition, reasons, changes, records, evidence,
             clusters, lost_nodes, overlapping_faults, unseen_events, layout, settings, headings,
             found_by_a_probe, ends, boots, fencings_by_hand, guests, what_is_not_shown, known_faults):
    part()
sys.exit(tap.finish())
