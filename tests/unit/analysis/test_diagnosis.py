#!/usr/bin/env python3
"""What crm_resource --why and crm_simulate --explain say about the troubles that administrators report, word
for word. TAP."""
import re, sys, tempfile
import xml.etree.ElementTree as ET

from lib import cibs, tap
from lib.cibs import ban, changed, cib, clone, colocation, entry, group, location, order, pairs
from lib.sched.small import (DB, THREE, TWO, VIP_WITH_DB, cluster, dummy, failed, lost, meta, promoted, run,
                             started, why)
from lib.tap import equal
from diagnosed import diagnose

COUNTS = "It counts as running until all of it is known to be stopped."
NOT_BY_HAND = "Only if nobody runs the service or works on its data by hand"
WORK_IS_OVER = "Only if all work by hand is over"


def then(history, later):
    return changed(history, "</lrm_resource>", later + "</lrm_resource>")


def explains(what, text, rsc, *lines):
    said = [line.strip(" *") for line in run(text, "crm_simulate", "--explain", rsc).splitlines()]
    equal(what, [line for line in lines if line not in said], [])


def state(text, rsc):
    f = ET.fromstring(run(text, "crm_resource", "--why", "-r", rsc, "--output-as=xml")).find("reason/finding")
    return " ".join([f.get("state")] + [name for name in ("should-run", "lacks-promoted", "recovering")
                                        if f.get(name) == "true"])


def failures():
    full = failed("reports", "start", 1, "No space left on device")
    count = {"fail-count-reports#start_0": "INFINITY"}
    text = cluster(THREE, dummy("reports") + dummy("mailer"), colocation("mailer", "reports"),
                   {"a": count, "b": count, "c": {"standby": "on"}}, running={"a": full, "b": full})
    why("the cause is followed through a colocation, to the agent's words", text, "mailer",
        "mailer is down: it must run with reports (colocation mailer-with-reports), which failed to "
        'start on a and b: "No space left on device". c is in standby.',
        "When that is fixed: quorate cleanup reports",
        "To change that (this moves reports): quorate unstandby c")
    text = cluster(TWO, dummy("reports"), "", {"a": count, "b": count})
    explains("a fail count without its history is a failed start, not a threshold", text, "reports",
             "reports runs nowhere: it failed to start on a and b")
    missing = failed("fs", "monitor", 5, "could not find command: modprobe")
    why("a missing program", cluster(TWO, dummy("fs"), running={"a": missing, "b": missing}), "fs",
        'fs is down: it lacks its agent, or something that the agent needs, on a and b: '
        '"could not find command: modprobe".', "When that is fixed: crm_resource --refresh -r fs")
    text = cib(TWO, dummy("web"), options={"stonith-enabled": "false"},
               running={"a": failed("web", "stop", 1)})
    equal("a failed stop is not blamed on the configuration", run(text, "crm_resource", "--why", "-r", "web"),
          "Resource web is running\nweb is blocked: it failed to stop on a (error). "
          "Nothing can fence the node (stonith-enabled is false).\n" + COUNTS + "\n"
          "To see the agent's log, on a: journalctl | grep -F -e '(web)[' -e web_stop_0\n"
          "When that is fixed, and it is stopped there for certain: quorate cleanup web\n")


def evidence():
    def said(text, *options):
        return run(text, "crm_resource", "--why", *options).splitlines()[1:]

    words = {"agent_output": r"line 7: unknown keyword\ngiving up", "agent_output_of": "5:1:%d" % cibs.NOW}
    broken = cibs.ran("mail", "start", rc=1, **words)
    count = {"fail-count-mail#start_0": "INFINITY"}
    why("the agent's words follow the reason, once for all nodes",
        cluster(TWO, dummy("mail"), "", {"a": count, "b": count}, running={"a": broken, "b": broken}), "mail",
        "mail is down: it failed to start on a and b (error).",
        "It counts as running even after a failed start, until a stop has succeeded.",
        "Output of the start of mail on a, b:",
        "  | line 7: unknown keyword", "  | giving up", "When that is fixed: quorate cleanup mail")
    stopped = then(cibs.ran("mail", "start", rc=1, id="mail_last_failure_0", **words),
                   entry("mail", "stop", 6))
    text = cluster(TWO, dummy("mail"), location("mail", "a", 100), {"a": count},
                   running={"a": stopped, "b": started("mail", 1)})
    equal("a failure that the cluster has recovered from is still shown",
          [re.sub(r"\d+ days", "N days", line) for line in said(text, "-r", "mail")[:3]],
          ["mail is running on b.", "Earlier, N days ago: mail failed to start on a (error).",
           "  | line 7: unknown keyword"])
    equal("-N gives the reason for that node", said(text, "-r", "mail", "-N", "a")[::4],
          ["mail is not placed on a: it failed to start on a (error).",
           "When that is fixed (this moves mail): quorate cleanup mail"])
    text = cluster(TWO, dummy("mail"), location("mail", "b", 100), running={"b": started("mail", 1)})
    equal("also if that is only a preference", said(text, "-r", "mail", "-N", "a"),
          ["mail is not placed on a: it may run there with the score 0, but is placed on b with the "
           "score 100 (location constraint mail-on-b)."])
    text = cluster(TWO, dummy("mail"), location("mail", "a", 100), running={"b": started("mail", 1)},
                   options={"maintenance-mode": "true"})
    equal("or if it is not managed", said(text, "-r", "mail", "-N", "a")[-1],
          "mail is not placed on a: it is not managed, so it stays where it is.")
    text = cluster(TWO, group("store", dummy("disk"), dummy("db")) + dummy("mail"), colocation("mail", "db"),
                   {"a": count}, running={"a": stopped})
    explains("a score is followed through a group and a colocation to the failure", text, "disk",
             "0 -> -INFINITY: members of a group run on one node; it comes from mail (colocation "
             "mail-with-db): it has failed there too often, or its start has; "
             "mail failed to start on a (error)")
    why("an unhealthy node has a way out",
        cluster(["a"], dummy("mail"), "", {"a": {"#health-disk": "red"}},
                options={"node-health-strategy": "migrate-on-red"}), "mail",
        "'mail' cannot run on unhealthy nodes due to node-health-strategy='migrate-on-red'",
        "mail is down: a is unhealthy (#health-disk is red).",
        "When that is fixed, unless an agent with allow-unhealthy-nodes=true resets it: "
        "crm_attribute -N a -n '#health-disk' -l reboot -v 0")
    why("nothing waits for itself",
        cluster(TWO, meta("fs", "target-role", "Stopped") + DB, order("fs", "db", id="o"),
                {"a": {"master-db": 5}},
                running={n: cibs.ran("db", "monitor", rc=7, expected=7) for n in TWO}),
        "db-clone",
        "db-clone is down: db waits for fs (ordering o), which has target-role=Stopped.",
        NOT_BY_HAND + ": quorate start fs")


def constraints():
    site = group("site", dummy("ip"), dummy("www"))
    why("bans that moves have left", cluster(TWO, site, ban("site", "a", id="cli-ban-site-on-a") +
                                             ban("site", "b", id="cli-ban-site-on-b")), "www",
        "www is down: it follows ip (group site), which may not run on a (constraint cli-ban-site-on-a, "
        "left by a move or ban). ip may not run on b "
        "(constraint cli-ban-site-on-b, left by a move or ban).",
        "To change that: quorate clear site")
    text = cluster(TWO, dummy("vip"),
                   "<rsc_location id='online' rsc='vip'><rule id='online-r' score='-INFINITY'>"
                   "<expression id='e' attribute='pingd' operation='not_defined'/></rule></rsc_location>")
    explains("a rule names the attribute that is missing", text, "vip",
             "vip is down: it may not run on a and b, where pingd is not defined "
             "(location constraint online).",
             "0 -> -INFINITY: rule online-r of constraint online, where pingd is not defined")
    why("an opt-in cluster", cluster(TWO, dummy("vip"), options={"symmetric-cluster": "false"}), "vip",
        "vip is down: it has no location constraint that lets it run on a and b "
        "(symmetric-cluster is false).")
    why("a ticket", cluster(TWO, dummy("vip"), "<rsc_ticket id='t' rsc='vip' ticket='site'/>"), "vip",
        "vip is down: it needs the ticket site, which is not granted.",
        "Only if no other site holds it: crm_ticket --ticket site --grant --force")
    text = cluster(TWO, dummy("vip"), "<rsc_ticket id='t' rsc='vip' ticket='site'/>").replace(
        "</status>", "<tickets><ticket_state id='site' granted='false' owner='%s' expires='4000000000' "
        "term='1'/></tickets></status>")
    why("a ticket that booth has given away", text % 800223313, "vip",
        "vip is down: it needs the ticket site, which booth has given to another site.",
        "To see which: booth list")
    why("and one that it has not", text % -1, "vip",
        "vip is down: it needs the ticket site, which booth has not granted to this site.",
        "To change that: booth grant site")
    why("a score that is taken from an attribute",
        cluster(TWO, dummy("vip"), "<rsc_location id='well' rsc='vip'><rule id='r' "
                "score-attribute='#health-cloud'><expression id='e' attribute='#uname' "
                "operation='defined'/></rule></rsc_location>"), "vip",
        "vip is down: it may not run on a and b, where #health-cloud is not defined (location constraint "
        "well).")
    why("an ordering after what is disabled",
        cluster(TWO, meta("fs", "target-role", "Stopped") + dummy("www"), order("fs", "www", id="o")),
        "www", "www is down: it waits for fs (ordering o), which has target-role=Stopped.",
        NOT_BY_HAND + ": quorate start fs")
    machine = dummy("vm", pairs("utilization", "vm-u", {"cpu": 4}))
    balanced = {"placement-strategy": "balanced"}
    why("capacity", cluster(TWO, machine, options=balanced,
                            node_inner={"a": pairs("utilization", "a-u", {"cpu": 3})}), "vm",
        "vm is down: it needs more cpu (4) than is free on a (3 offered, 3 left). vm needs cpu (4), but that "
        "capacity is not set for b.")
    pair = group("pair", *(dummy(name, pairs("utilization", name + "-u", {"cpu": 2})) for name in "xy"))
    why("what is left of it",
        cluster(["a"], pair, options=balanced, node_inner={"a": pairs("utilization", "a-u", {"cpu": 3})}),
        "y", "y is down: it needs more cpu (2) than is free on a (3 offered, 1 left).")
    deadman = cluster(TWO, dummy("db"), "<rsc_ticket id='t' rsc='db' ticket='site' loss-policy='fence'/>",
                      running={"b": started("db", 1)})
    equal("a fencing for a ticket names the ticket",
          "b may still be running db: db needs the ticket site, which is not granted. db has "
          "loss-policy=fence (constraint t). b has to be fenced."
          in run(deadman, "crm_resource", "--why", "-N", "b"), True)
    chain = "".join(colocation("r%d" % (k + 1), "r%d" % k, id="c%d" % k) for k in range(30))
    members = meta("r0", "target-role", "Stopped") + "".join(dummy("r%d" % k) for k in range(1, 31))
    said = run(cluster(TWO, members, chain), "crm_resource", "--why", "-r", "r30")
    equal("a long chain is cut in the middle, not at its root",
          (len(said) < 500, "and so on. r0 has" in said), (True, True))
    xml = ET.fromstring(run(cluster(TWO, members, chain), "crm_resource", "--why", "-r", "r30",
                            "--output-as=xml"))
    causes = [cause.get("resource") for cause in xml.iter("cause")]
    equal("and so are its causes", causes, ["r%d" % k for k in (30, 29, 28, 27, 26, 5, 4, 3, 2, 1, 0)])
    equal("and the remedy is still that of the root",
          [causes[int(remedy.get("cause"))] for remedy in xml.iter("remedy")], ["r0"])
    equal("and is told in short sentences", [s for s in re.split(r"\. |\n", said) if len(s.split()) > 25
                                             and not s.startswith("Only if")], [])
    circle = cluster(TWO, dummy("ip") + dummy("www"), order("ip", "www") + order("www", "ip"))
    equal("a circle names its orderings",
          sorted(re.findall("ip-www|www-ip", run(circle, "crm_resource", "--why", "-r", "www"))),
          ["ip-www", "www-ip"])


def the_cluster():
    why("no fence device", cib(TWO, dummy("vip")), "vip",
        "vip is down: fencing is enabled and there is no fence device, so the cluster starts and stops "
        "nothing until one is configured or stonith-enabled is false.")
    why("no quorum", cluster(THREE, dummy("vip"), have_quorum=0), "vip",
        "vip is down: the partition has no quorum (no-quorum-policy is stop).")
    why("maintenance", cluster(TWO, dummy("vip"), options={"maintenance-mode": "true"},
                               running={"a": started("vip", 1)}), "vip",
        "vip is running, but is not managed: the cluster option maintenance-mode is on.",
        WORK_IS_OVER + " (this moves vip): quorate maintenance off")
    text = lost(cluster(THREE, dummy("vip"), running={"a": started("vip", 1)}), "a")
    why("a node that is yet to be fenced", text, "vip",
        "vip may be down: it was active on a, which has to be fenced. vip can start on c only when that "
        "has succeeded.", COUNTS)
    equal("that is a recovery", state(text, "vip"), "down should-run recovering")
    text = changed(text, 'value="a b c"', 'value="b c"')
    why("a node that no device can fence", text, "vip",
        "vip is blocked: it was active on a, which is unclean and cannot be fenced (no remaining node has a "
        "device for that).", COUNTS, "Only if it is switched off for certain: quorate confirm-off a")
    equal("that is none", state(text, "vip"), "blocked should-run")
    text = cluster(TWO, dummy("vip") + dummy("www"), ban("www", "a"),
                   running={"b": started("vip", 1) + started("www", 2)})
    text = changed(lost(text, "b"), 'value="a b"', 'value="a"')
    said = run(text, "crm_resource", "--why", "-N", "b")
    equal("the lost node comes before a ban, and a remark is made once",
          (said.count(COUNTS), "www is blocked: b " in said), (1, True))
    for command in ["crm_resource", "--why"], ["crm_mon", "-1", "--include=none,diagnosis"]:
        said = run(text, *command)
        equal(command[0] + " tells a fencing once, and also a ban that one of its services has",
              [said.count(words) for words in ("cannot be fenced", "confirm-off b", "may not run on a")],
              [1, 1, 1])


def promotion():
    replicas = {"a": started("db", 1), "b": started("db", 1)}
    text = cluster(TWO, DB + dummy("vip"), VIP_WITH_DB, running=replicas)
    why("no promotion score", text, "vip",
        "vip is down: it must run with the promoted instance of db-clone (colocation vip-with-db). db has no "
        "promotion score on a and b (its agent has not set the attribute master-db).",
        "To see the agent's log, on a: journalctl --since '2023-11-14 22:12:20 UTC' | "
        "grep -F -e '(db)[' -e db_start_0")
    equal("the clone is not well then", state(text, "db"), "degraded should-run lacks-promoted")
    text = cluster(TWO, DB, "", {"a": {"master-db": -1000}, "b": {"master-db": -1000}}, running=replicas)
    explains("a negative promotion score", text, "db",
             "db-clone has no promoted instance: db has the promotion score -1000 on a and b (attribute "
             "master-db), and a negative one is never promoted.")
    scores = {"a": {"master-db": 1001}, "b": {"master-db": 1000}}
    primary = dict(replicas, a=promoted("db"))
    preferred = location("db-clone", "b", "INFINITY", id="cli-prefer-db-clone", role="Promoted")
    text = cluster(TWO, DB + dummy("vip"), VIP_WITH_DB + preferred, scores, running=primary)
    explains("the parts of a promotion score", text, "db-clone",
             "0 -> 1000: promotion score, from the attribute master-db",
             "1000 -> INFINITY: location constraint cli-prefer-db-clone",
             "not promoted: db-clone has as many promoted instances as it may (1)")
    explains("a score that comes with the promoted instance names its colocation",
             cluster(TWO, DB + dummy("vip"), VIP_WITH_DB, scores, running=primary), "vip",
             "0 -> 1002: colocation constraint vip-with-db")

    def scored(*values):
        return cluster(THREE, DB, "", {node: {"master-db": value} for node, value in zip(THREE, values)},
                       running=dict(primary, c=started("db", 1)))
    why("an unfit replica beside a primary", scored(1001, 1000, -1000), "db-clone",
        "db-clone is degraded: db cannot take over on c, where its promotion score is -1000 (attribute "
        "master-db).")
    equal("a replica needs a positive score, unless its agent scores no replica",
          [state(scored(1001, *values), "db").split()[0]
           for values in ((1000, 1), (1000, 0), (1000, None), (None, None))],
          ["promoted", "degraded", "degraded", "promoted"])


def idle_dc():
    def said(options):
        history = then(failed("db", "promote", 1, "no standby is in sync"), entry("db", "start", 9))
        with tempfile.NamedTemporaryFile("w", suffix=".xml") as f:
            f.write(cluster(["a"], DB, "", {"a": {"master-db": 5}}, running={"a": history}, options=options))
            f.flush()
            finding = diagnose(f.name, "<live idle='true'/>").find(".//finding[@id='db-clone']")
        return [finding.get("text")] + ["%(when)s: %(command)s" % r.attrib for r in finding.iter("remedy")]

    begin = 'db-clone has no promoted instance: db failed its promotion on a: "no standby is in sync". ' \
        "db could be promoted on a, but the DC is idle: it tries again at the next change"
    now = "When that is fixed: quorate cleanup db"
    equal("a failed promotion is named, with the time of the next attempt and how to ask for one",
          said({"cluster-recheck-interval": "120"}),
          [begin + ", or within 2m (cluster-recheck-interval).", now])
    equal("without the timer only a change brings another attempt", said({"cluster-recheck-interval": "0"}),
          [begin + " only (cluster-recheck-interval is 0).", now])


def states():
    probed = then(failed("web", "monitor", 1), entry("web", "stop", 7))
    equal("a probe that failed on another node does not make a service down",
          [state(cluster(TWO, dummy("web"), running=dict(zip(nodes, (started("web", 1), probed)))), "web")
           for nodes in (TWO, TWO[::-1])], ["running should-run"] * 2)
    members = "".join(meta(name, "is-managed", "true") for name in ("ip", "www"))
    why("an invalid transition starts nothing",
        cluster(TWO, group("site", members, is_managed="false")),
        "ip", "ip is down: it waits for the start of site, which the cluster never carries out. site has "
        "is-managed=false.", WORK_IS_OVER + ": quorate maintenance off site")
    pings = clone("pings", dummy("ping"))
    running = {"a": started("ping", 1)}
    equal("a clone is degraded by a node in standby, not by one that a constraint excludes",
          [state(cluster(TWO, pings, "", {"b": {"standby": "on"}}, running=running), "pings"),
           state(cluster(TWO, pings, ban("pings", "b", id="not-b"), running=running), "pings")],
          ["degraded should-run", "running should-run"])
    site = group("site", dummy("ip"), meta("www", "target-role", "Stopped"), dummy("x"))
    text = cluster(TWO, site, running={"a": started("ip", 1)})
    equal("what is disabled is no fault", [state(text, "site"), state(text, "www")],
          ["running should-run", "disabled"])
    unique = clone("apps", dummy("app"), globally_unique="true", clone_max=1)
    with tempfile.NamedTemporaryFile("w", suffix=".xml") as f:
        f.write(cluster(["a"], unique, running={"a": cibs.ran("app", "stop") + started("app:0", 1)}))
        f.flush()
        equal("an old history does not make a configured resource a removed one",
              [e.get("state") for e in diagnose(f.name) if e.get("id") in ("app", "apps")], ["running"] * 2)
    why("nothing is added where all is well", text, "ip")


def says(what, text, rsc, words):
    answer = run(text, "crm_resource", "--why", "-r", rsc)
    tap.report(what, words in answer, answer)


def plain_answers():
    banned = {node: {"fail-count-web#start_0": "INFINITY"} for node in TWO}
    limited = meta("web", "migration-threshold", "5")
    says("one failed start is not put down to the threshold", cluster(TWO, limited, "", banned), "web",
         "it failed to start on a and b")
    recovered = then(cibs.ran("web", "monitor", rc=7, interval=10000, id="web_last_failure_0"),
                     entry("web", "start", 9))
    says("a restart in place is explained",
         cluster(["a"], limited, "", {"a": {"fail-count-web#monitor_10000": 2}}, running={"a": recovered}),
         "web", "That was failure 2 of 5 there")
    says("what no monitor watches is only believed to run",
         cluster(["a"], cibs.primitive("web"), running={"a": cibs.ran("web", "start")}), "web",
         "No recurring monitor checks web")
    unit = cibs.primitive("web", "systemd:web")
    broken = {node: then(cibs.ran("web", "start", "systemd:web", rc=1, id="web_last_failure_0",
                                  last_rc_change=cibs.NOW - age), entry("web", "stop", 9))
              for age, node in enumerate(THREE)}
    text = cluster(THREE, group("front", dummy("ip"), unit), "", dict.fromkeys(THREE, banned["a"]),
                   running={**broken, "a": started("ip", 1) + broken["a"]})
    says("upstream's first line is resolved", text, "front", ".\nOnly a part of the group is running: ip.")
    equal("a unit that fails on three nodes gets one command for its log, and three with -V",
          [run(text, "crm_resource", "--why", "-r", "front", *more).count("journalctl")
           for more in ([], ["-V"])], [1, 3])
    disk = cibs.primitive("disk", "stonith:fence_scsi", meta={"provides": "unfencing"})
    with tempfile.NamedTemporaryFile("w", suffix=".xml") as f:
        f.write(cib(["a"], disk + dummy("web")))
        f.flush()
        told = diagnose(f.name, "<live unfencings='2' words='no key'/>").find("*[@id='web']").get("text")
    tap.report("a failed unfencing is named", "unfenced first, but that has failed" in told, told)


def second_lines():
    def second(text, rsc):
        return run(text, "crm_resource", "--why", "-r", rsc).splitlines()[1]

    replicas = {"a": started("db", 1), "b": started("db", 1)}
    stuck = cib(TWO, DB, options={"stonith-enabled": "false"},
                running={**replicas, "a": failed("db", "stop", 1)})
    equal("a blocked clone lacks its primary", second(stuck, "db").partition(":")[0],
          "db-clone is blocked, and has no working promoted instance")
    partly = cib(TWO, DB, options={"stonith-enabled": "false"}, transient={"b": {"master-db": 5}},
                 running={"a": failed("db", "stop", 1), "b": cibs.ran("db", "promote", cibs.STATEFUL)})
    equal("one blocked replica does not block its clone", second(partly, "db").partition(":")[0],
          "db-clone is running, but has a blocked instance")
    equal("a clone that is not managed lacks its primary too",
          second(cluster(TWO, DB, options={"maintenance-mode": "true"}, running=replicas), "db"),
          "db-clone has no promoted instance, and is not managed: the cluster option maintenance-mode is on.")
    why("a start that runs is named with its own node, wherever the plan goes on",
        cluster(TWO, dummy("vip"), location("vip", "b", 100),
                running={"a": cibs.ran("vip", "start", rc=193, status=-1, call=-1)}), "vip",
        "vip is down: it is being started on a.", "It counts as running as soon as its start has begun.")
    restarts = (cibs.entry("vip", "monitor", call=3, interval=10000) +
                cibs.entry("vip", "start", rc=193, status=-1, call=-1, transition=2))
    equal("the monitor from before a restart does not show that the new start has ended",
          second(cluster(TWO, dummy("vip"), running={"a": cibs.history("vip", restarts)}), "vip"),
          "vip is down: it is being started on a.")
    notified = clone("db-clone", dummy("db"), promotable="true", notify="true")
    text = cluster(TWO, notified + dummy("vip"),
                   order("db-clone", "vip", first_action="promote", then_action="start"), running=replicas)
    equal("notifications are no step, and no circle", second(text, "vip"),
          "vip is down: it waits for the promotion of db-clone (ordering db-clone-vip). db has no promotion "
          "score on a and b (its agent has not set the attribute master-db).")
    machine = cibs.primitive("vm", meta={"remote-node": "guest"})
    inside = cibs.node_state("guest", "guest", started("vm", 1), state={"remote_node": "true"})
    text = cluster(["a"], machine, status=inside, running={"a": started("guest", 1, cibs.REMOTE)})
    said = run(text, "crm_resource", "--why", "-r", "vm")
    tap.report("a machine that is recorded inside itself gets an answer", said.startswith("Resource"), said)
    slow = failed("web", "start", 1, "Resource agent did not complete within 20s", status=2)
    text = cluster(["a"], dummy("web"), "", {"a": {"fail-count-web#start_0": "INFINITY"}},
                   running={"a": slow})
    said = run(text, "crm_resource", "--why", "-r", "web")
    tap.report("an agent that times out without a word has a log", "To see the agent's log" in said, said)


if __name__ == "__main__":
    for part in (plain_answers, failures, evidence, constraints, the_cluster, promotion, idle_dc, states,
                 second_lines):
        part()
    sys.exit(tap.finish())
