#!/usr/bin/env python3
"""crm_simulate --what-if says "All services survive" only when that is so: what is down now, fencing that
would fail, splits, promotion, a standby, what only an agent decides, and a CIB without status. TAP."""
import hashlib
import re
import subprocess
import sys
import xml.etree.ElementTree as ET

from lib import tap, tree
from lib.cibs import ban, changed, cib, clone, element, group, pairs, primitive
from lib.sched.small import DB, THREE, TWO, VIP_WITH_DB, dummy, failed, fence_device, meta, promoted, started

BINARY = tree.program("tools/crm_simulate")
ALL, NOT_ALL = "All services survive", "Not all services survive"
JOB_ON_A = {"a": started("job", 1)}
NO_FENCING = {"stonith-enabled": "false"}
# pb is the device for b
PB_FAILED = failed("pb", "start", 1, agent="stonith:fence_dummy",
                   op_digest=hashlib.md5(b' <parameters pcmk_host_list="b"/>\n').hexdigest())


def simulate(text, *args):
    return subprocess.run([BINARY, "-p", *args], input=text, capture_output=True, text=True,
                          check=True).stdout


def says(what, text, args, *parts, never=()):
    """The parts are in the answer, in this order; the XML has the same verdict."""
    answer = simulate(text, *args.split())
    report = ET.fromstring(simulate(text, "--output-as=xml", *args.split())).find("rehearsal")
    good = (re.search(".*".join(map(re.escape, parts)), answer, re.S) is not None
            and not any(word in answer for word in never)
            and (report.get("survives") == "true") == (ALL in answer))
    tap.report(what, good, answer)


def device(name, target, **parameters):
    return primitive(name, "stonith:fence_dummy", dict(parameters, pcmk_host_list=target))


def with_failed_start(rsc, resources, history=""):
    failure = PB_FAILED if rsc == "pb" else failed(rsc, "start", 1)
    return cib(TWO, resources, running={"a": failure + history, "b": failure},
               transient={node: {"fail-count-%s#start_0" % rsc: "INFINITY"} for node in TWO})


def database(*scores, constraints="", primary=True, options=None):
    running = {node: started("db", 1) for node in THREE}
    if primary:
        running["a"] = promoted("db") + started("vip", 1)
    return cib(THREE, fence_device(*THREE) + DB + dummy("vip"), VIP_WITH_DB + constraints, options, running,
               {node: {"master-db": score} for node, score in zip(THREE, scores)})


def down_now():
    both, idle = fence_device(*TWO), {"a": started("other", 1)}
    says("a sound cluster", cib(TWO, both + dummy("job"), running=JOB_ON_A), "--what-if", ALL,
         "Assumptions", "two_node", "no quorum device and no tie breaker",
         never=["Down now", "Nothing fences"])
    says("nothing is assumed of a quorum that is given", cib(TWO, both + dummy("job"), running=JOB_ON_A),
         "--what-if --quorum=1", ALL, never=["vote", "quorum"])
    bans = ban("job", "a", id="cli-ban-job-on-a") + ban("job", "b", id="cli-ban-job-on-b")
    says("banned everywhere", cib(TWO, both + dummy("job") + dummy("other"), bans, running=idle), "--what-if",
         "Down now", "job is down", "cli-ban-job-on-a", "quorate clear job", NOT_ALL)
    says("failed on both", with_failed_start("job", both + dummy("job")), "--what-if",
         "Down now", "failed to start on a and b", "quorate cleanup job", NOT_ALL)
    says("no fence device", cib(TWO, dummy("job") + dummy("other"), running=idle), "--what-if",
         "Down now", "job is down", "no fence device", NOT_ALL)
    missing = failed("fs", "monitor", 5, "no modprobe")
    says("not installed", cib(TWO, both + dummy("fs"), running={"a": missing, "b": missing}), "--what-if",
         "Down now", "fs is down", "no modprobe", NOT_ALL)
    says("nobody is promoted", database(-1, -1, -1, primary=False), "--what-if",
         "Down now", "db-clone has no promoted instance", "vip is down", NOT_ALL)
    says("what is about to start survives", cib(TWO, both + dummy("job") + dummy("other"), running=idle),
         "--what-if", "job is down", "about to be started", ALL, "once they have started")
    text = cib(TWO, both + dummy("job") + dummy("other"), ban("job", "b"), running=idle)
    says("... unless it needs the node that fails", text, "--what-if", NOT_ALL, "a fails", "job stays down",
         never=["b fails"])
    says("what waits for fencing is down", cib(THREE, fence_device(*THREE) + dummy("job"), running=JOB_ON_A),
         "-f a -q 1 --what-if", "Down now", "has to be fenced", NOT_ALL)


def on_purpose():
    both, stopped = fence_device(*TWO), meta("job", "target-role", "Stopped")
    says("what was disabled is no loss", cib(TWO, both + stopped, running=JOB_ON_A), "--what-if -V",
         ALL, "job", "disabled", never=["DOWN"])
    partly, running = group("g", dummy("ip"), stopped), started("ip", 1) + JOB_ON_A["a"]
    says("nor is a disabled member", cib(TWO, both + partly, running={"a": running}), "--what-if", ALL)
    says("... but the rest of its group is",
         cib(TWO, both + partly, ban("g", "b"), running={"a": running}),
         "--what-if", NOT_ALL, "a fails", "g stays down", never=["b fails"])
    defaults = element("rsc_defaults", pairs("meta_attributes", "d", {"target-role": "Stopped"}))
    says("all is disabled, the fence device too",
         cib(TWO, both + dummy("job"), running=JOB_ON_A, sections=defaults),
         "--what-if", ALL, "None is enabled", "a cannot be fenced", never=["stays down"])
    says("maintenance-mode", cib(TWO, both + dummy("job"), "", {"maintenance-mode": "true"}, JOB_ON_A),
         "--what-if", NOT_ALL, "maintenance-mode is on", "quorate maintenance off",
         never=["cannot be fenced"])


def fencing():
    text = cib(TWO, fence_device("a") + dummy("job"), running=JOB_ON_A)
    says("an idle node without a device", text, "--what-if", NOT_ALL, "b fails", "b cannot be fenced",
         never=["a fails"])
    says("nobody is told to confirm the fencing of a node that lives",
         changed(text, 'value="a"', 'value="b"'), "--what-if", NOT_ALL, "job stays down",
         never=["confirm-off"])
    devices = device("pa", "a") + device("pb", "b") + dummy("job")
    says("the only device has failed", with_failed_start("pb", devices, started("job", 1)), "--what-if",
         "Down now", "pb is down", NOT_ALL, "Fencing b will probably fail", "quorate cleanup pb",
         never=["a fails"])
    text = with_failed_start("pb", devices + device("spare", "b"), started("job", 1))
    says("one of two devices has failed", text, "--what-if", "Down now", "pb is down", ALL)
    level = "<fencing-topology><fencing-level id='l' target='b' index='1' devices='spare,pb'/>"
    says("... and its level needs both", text.replace("</configuration>", level + "</fencing-topology>"
                                                      "</configuration>"),
         "--what-if", NOT_ALL, "the device pb has failed")
    text = cib(TWO, devices, running={"a": PB_FAILED + started("job", 1), "b": started("pb", 1)},
               transient={"a": {"fail-count-pb#start_0": "INFINITY"}})
    says("a device works only on its target", text, "--what-if", NOT_ALL, "Fencing b will probably fail")


def races():
    def two(options=None, job=None, **delay):
        return cib(TWO, device("pa", "a", **delay) + device("pb", "b") + (job or dummy("job")), "", options,
                   JOB_ON_A)

    says("a fence race", two(), "--what-if=link:", NOT_ALL, "a and b may switch each other off",
         "pcmk_delay_base", "priority-fencing-delay")
    says("a node that dies does not race", two(), "--what-if", ALL)
    says("nor does one without quorum", two(), "--what-if=link: --quorum=1", ALL)
    for name in ("pcmk_delay_base", "pcmk_delay_max", "delay"):
        says(name + " decides the race", two(**{name: 5}), "--what-if=link:", ALL)
    says("the same delay for both does not",
         cib(TWO, device("p", "a b", pcmk_delay_base=5) + dummy("job"), running=JOB_ON_A), "--what-if=link:",
         "switch each other off")
    by_priority = {"priority-fencing-delay": "15s"}
    says("a priority decides it", two(by_priority, meta("job", "priority", 1)), "--what-if=link:", ALL)
    says("the option alone does not", two(by_priority), "--what-if=link:", "switch each other off")
    for policy, verdict in (("stop", ALL), ("ignore", "switch each other off")):
        says("three nodes with no-quorum-policy=" + policy,
             cib(THREE, fence_device(*THREE) + dummy("job"), "", {"no-quorum-policy": policy}, JOB_ON_A),
             "--what-if=link:a", verdict)


def without_fencing():
    says("a service goes on in the part that is cut off",
         cib(TWO, dummy("job"), ban("job", "b"), running=JOB_ON_A,
             options={**NO_FENCING, "no-quorum-policy": "ignore"}), "--what-if=link:a", never=["stays down"])
    site = group("site", dummy("data"), dummy("vip"))
    text = cib(TWO, site, "", NO_FENCING, {"a": started("data", 1) + started("vip", 1)})
    text = text.replace("Dummy", "Filesystem")
    says("a shared disk", text, "--what-if=link:", NOT_ALL,
         "site would run on both a and b, and data be mounted twice", "Assumptions", "Nothing fences")
    says("each answer names the assumption", text, "--what-if", ALL, "Assumptions", "Nothing fences")
    says("a minority stops, but nobody waits for that", cib(THREE, dummy("job"), "", NO_FENCING, JOB_ON_A),
         "--what-if=link:a", NOT_ALL, "job would run on both a and b until a has stopped it")
    says("a minority that ignores quorum starts everything",
         cib(THREE, dummy("job"), "", dict(NO_FENCING, **{"no-quorum-policy": "ignore"}), JOB_ON_A),
         "--what-if=link:c", NOT_ALL, "Each side would start all services")
    text = database(9, 5, 1, options=NO_FENCING)
    says("two primaries", text, "--what-if=link:a", "db-clone would be promoted on both a and b")
    says("a replica that is cut off is no second one", text, "--what-if=link:c", ALL)


def promotion():
    says("who is and who would be promoted", database(9, 1, 5), "--what-if=a -V",
         ALL, "db-clone", "a,b,c (promoted: a)", "reduced (promoted: c)")
    says("replicas that are not in sync", database(9, -1000, -1000), "--what-if", NOT_ALL,
         "db-clone keeps running on b,c, but is not promoted", "-1000 on b and c", "master-db")
    for prefix in ("cli-ban-db-clone-on-", "drbd-fence-by-handler-r0-"):
        bans = "".join(ban("db-clone", node, id=prefix + node, role="Promoted") for node in "bc")
        says("replicas with " + prefix, database(9, 5, 5, constraints=bans), "--what-if", NOT_ALL,
             "is not promoted", prefix + "b", prefix + "c")


def standby():
    job = fence_device("b") + dummy("job")
    says("a standby needs no fence device", cib(TWO, job, running=JOB_ON_A), "--what-if=standby:a -V",
         ALL + " this standby", "standby of a", "job", "b", never=["cannot be fenced"])
    says("... and takes precedence over standby=off, and leaves no trace in the next answer",
         cib(TWO, fence_device(*TWO) + dummy("job"), ban("job", "b"), running=JOB_ON_A,
             transient={"a": {"standby": "off"}}),
         "--what-if=standby:a --what-if=b", NOT_ALL, "standby of a begins", "job stays down",
         never=["b fails", "-n standby"])
    running = {"a": started("shard:0", 1), "b": started("shard:1", 1)}
    for room, verdict in ((1, [NOT_ALL, "Part of shards stays down"]), (2, [ALL])):
        shards = clone("shards", dummy("shard"), globally_unique="true", clone_max=2, clone_node_max=room)
        for event in ("standby:a", "a"):
            says("each instance of a unique clone counts: room for %d, %s" % (room, event),
                 cib(TWO, fence_device(*TWO) + shards, running=running), "--what-if=" + event, *verdict)


def agents_decide():
    open_end, down = ["Not checked whether", "an agent may set"], ["stays down", "is not promoted:"]
    says("no replica has a score yet", database(9), "--what-if", *open_end, "master-db", never=down)
    says("... also in a standby", database(9), "--what-if=standby:a -V", *open_end, "DEPENDS ON AN AGENT",
         never=down)
    says("... but no score helps without quorum", database(9), "--what-if=a,b", NOT_ALL, never=open_end)
    bans = "".join(ban("db-clone", node, role="Promoted") for node in "bc")
    says("... or against a ban", database(9, constraints=bans), "--what-if=a", NOT_ALL, never=open_end)
    rule = ('<rsc_location id="l" rsc="job"><rule id="r" score="-INFINITY">'
            '<expression id="e" attribute="here" operation="ne" value="1"/></rule></rsc_location>')
    job = fence_device(*TWO) + dummy("job")
    for others in ({}, {"b": {"here": "0"}}):
        says("a rule asks for a transient attribute, %s" % others,
             cib(TWO, job, rule, running=JOB_ON_A, transient={"a": {"here": "1"}, **others}),
             "--what-if=standby:a", *open_end, never=down)
    site = fence_device(*TWO) + group("site", dummy("job"), dummy("www"))
    says("no agent can lift the ban of a later member",
         cib(TWO, site, rule + ban("www", "b"), running={"a": started("job", 1) + started("www", 1)},
             transient={"a": {"here": "1"}}), "--what-if=standby:a", down[0], never=open_end)
    together = '<rsc_colocation id="with" rsc="%s" with-rsc="%s" score="INFINITY"/>'
    for what, colocation, verdict, never in (
            ("... or that of a primary", together % ("job", "www"), ["job stays down"], open_end),
            ("... but a dependent's ban keeps only that down", together % ("www", "job"),
             ["job depends on", "www stays down"], ["job stays down"])):
        says(what, cib(TWO, job + dummy("www"), rule + ban("www", "b") + colocation,
                       running={"a": started("job", 1) + started("www", 1)}, transient={"a": {"here": "1"}}),
             "--what-if=standby:a", *verdict, never=never)
    permanent = {"a": pairs("instance_attributes", "n", {"here": 1})}
    says("no agent sets a permanent one", cib(TWO, job, rule, running=JOB_ON_A, node_inner=permanent),
         "--what-if=standby:a", NOT_ALL, "job stays down", never=open_end)
    allows = rule.replace("-INFINITY", "INFINITY").replace('"ne"', '"eq"')
    opt_in, here = dict(NO_FENCING, **{"symmetric-cluster": "false"}), {"transient": {"a": {"here": "1"}}}
    for what, constraints, more, verdict, never in (
            ("a transient attribute", allows, here, open_end, down),
            ("a permanent attribute", allows, {"node_inner": permanent}, down[:1], open_end),
            ("a transient attribute, and a ban", allows + ban("job", "b"), here, down[:1], open_end)):
        says("opt-in by " + what, cib(TWO, dummy("job"), constraints, opt_in, running=JOB_ON_A, **more),
             "--what-if=standby:a", *verdict, never=never)


def without_status():
    def on_disk(*args):
        return re.sub("<status>.*</status>", "<status/>", cib(*args, have_quorum=None, dc_uuid=None))

    text = on_disk(TWO, fence_device(*TWO) + dummy("job"), ban("job", "a"))
    for args in ("--what-if", "-u a -u b -q 1 --what-if"):
        says("no status, " + args, text, args, NOT_ALL, "b fails", "job stays down", "records no operations",
             never=["Down now", "a fails"])
    says("no status, and a node is down", text, "-d b --what-if", "Down now", "job is down", NOT_ALL)
    disk = fence_device(*TWO).replace("</primitive>", pairs("meta_attributes", "u", {"provides": "unfencing"})
                                      + "</primitive>")
    says("no status, and nodes are unfenced once", on_disk(TWO, disk + dummy("job")), "--what-if -V", ALL,
         never=["restarts"])
    says("no status, and a promotable clone", on_disk(THREE, fence_device(*THREE) + DB + dummy("vip"),
                                                      VIP_WITH_DB), "--what-if -V", ALL, "(promoted: a)")


for test in (down_now, on_purpose, fencing, races, without_fencing, promotion, standby, agents_decide,
             without_status):
    test()
sys.exit(tap.finish())
