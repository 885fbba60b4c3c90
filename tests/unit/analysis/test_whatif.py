#!/usr/bin/env python3
"""crm_simulate --what-if: what stays down and why, where the rest goes and how long that takes, on small
clusters that are written here; and an answer for every failure in recorded states. TAP."""
import subprocess, sys
import xml.etree.ElementTree as ET

from lib import tap, tree
from lib.cibs import REMOTE, ban, cib, group, location, node_state, order, pairs, primitive
from lib.sched import archive
from lib.sched.small import THREE, dummy, fence_device, meta, run, started
from lib.tap import equal

BINARY = tree.program("tools/crm_simulate")
EVERY = 8       # of the recorded states


def ask(text, *args):
    """The <rehearsal> element, or the exit status"""
    done = subprocess.run([BINARY, "-p", "--output-as=xml", *args], input=text, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE, text=True)
    return ET.fromstring(done.stdout).find("rehearsal") if done.returncode == 0 else done.returncode


def fates(rehearsal, *lost):
    """{service: (outcome, reason, [nodes], duration)} of the failure of these nodes"""
    for failure in rehearsal.iter("failure"):
        if [e.get("node") for e in failure.findall("lost")] == list(lost):
            return {s.get("id"): (s.get("outcome"), s.get("reason"), [p.get("node") for p in s],
                                  s.get("duration")) for s in failure.findall("service")}
    return None


def parted(rehearsal):
    """[(nodes that were named, nodes that are lost, what becomes of the only service, or why it is down)]"""
    return [(" ".join(e.get("node", "") for e in f.findall("link")),
             " ".join(e.get("node") for e in f.findall("lost")),
             next((s.get("reason") or s.get("outcome") for s in f.findall("service")), None))
            for f in rehearsal.iter("failure")]


def small_clusters():
    web = group("web", dummy("ip"), dummy("www"))
    not_b = ban("job", "b")
    running = {"a": started("ip", 300) + started("www", 1200) + started("job", 10)}

    r = ask(cib(["a", "b"], fence_device("a", "b") + web + dummy("job"), not_b, running=running), "--what-if")
    equal("a group moves and takes as long as its starts; a resource that may run nowhere else stays down",
          fates(r, "a"), {"web": ("moves", None, ["b"], "1500"), "job": ("stops", "no-node", [], None)})
    equal("nothing happens when the idle node fails", fates(r, "b"), {})
    equal("fence devices are no services", [s.get("id") for s in r.findall("service")], ["web", "job"])
    equal("the verdict is about all failures",
          (r.get("survives"), [f.get("survives") for f in r.iter("failure")]), ("false", ["false", "true"]))

    text = cib(THREE, fence_device(*THREE) + dummy("job"), running={"a": started("job", 10)})
    equal("one of three nodes may fail", ask(text, "--what-if").get("survives"), "true")
    equal("two of three have no quorum", fates(ask(text, "--what-if=pairs"), "a", "b"),
          {"job": ("stops", "no-quorum", [], None)})
    equal("--quorum tells what cannot be counted", fates(ask(text, "--what-if=b,a", "--quorum=1"), "b", "a"),
          {"job": ("moves", None, ["c"], "10")})
    told = [ask(text, *args).find("failure") for args in (["--what-if=a"], ["--what-if=a,b"],
                                                          ["--what-if=a,b", "--quorum=1"])]
    equal("each failure says what its quorum rests on",
          [(f.get("quorum"), q.get("outcome"), q.get("basis")) for f in told for q in f.findall("quorum")],
          [("true", "survives", "assumed"), ("false", "lost", "assumed"), ("true", "survives", "given")])
    doomed = cib(THREE, fence_device(*THREE) + dummy("job"), running={"a": started("job", 10)},
                 transient={"b": {"terminate": "true"}})
    equal("a node that is about to be fenced is alone too when all links fail",
          ask(doomed, "--what-if=link:").find("failure").get("quorum"), "false")
    equal("what other options change comes first", fates(ask(text, "--what-if=a", "--node-down=b"), "a"),
          {"job": ("stops", "no-quorum", [], None)})

    text = cib(THREE, fence_device("b", "c") + dummy("job"), running={"a": started("job", 10)})
    r = ask(text, "--what-if=a")
    equal("a node without a fence device", (fates(r, "a"), r.find("failure/lost").get("fenced")),
          ({"job": ("stops", "no-fencing", [], None)}, "false"))

    small = {n: pairs("utilization", "u" + n, {"cpu": 1 + (n == "a")}) for n in THREE}
    text = cib(THREE, fence_device(*THREE) + dummy("job", pairs("utilization", "uj", {"cpu": 2})),
               options={"placement-strategy": "utilization"}, running={"a": started("job", 10)},
               node_inner=small)
    equal("no other node has the capacity", fates(ask(text, "--what-if=a"), "a"),
          {"job": ("stops", "no-capacity", [], None)})

    text = cib(["a", "b"], fence_device("a", "b") + dummy("job") + dummy("next"),
               not_b + order("job", "next"), running={"a": started("job", 10), "b": started("next", 10)})
    equal("what needs a resource that stays down", fates(ask(text, "--what-if=a"), "a"),
          {"job": ("stops", "no-node", [], None), "next": ("stops", "dependency", [], None)})

    ticket = "<rsc_ticket id='t' rsc='job' ticket='T' loss-policy='stop'/>"
    text = cib(THREE, fence_device(*THREE) + dummy("job"), ticket, running={"a": started("job", 10)},
               status="<tickets><ticket_state id='T' granted='true'/></tickets>")
    r = ask(text, "--what-if=ticket:T")
    equal("a ticket is revoked", [(s.get("outcome"), s.get("reason")) for s in r.findall("failure/service")],
          [("stops", "ticket")])
    five = ["a", "b", "c", "d", "e"]
    text = cib(five, fence_device(*five) + dummy("job"), running={"a": started("job", 10)})
    r = ask(text, "--what-if=link:a,b", "--what-if=link:c,d,e", "--what-if=link:")
    equal("the side with fewer votes is lost when the network parts the nodes", parted(r),
          [("a b", "a b", "moves"), ("c d e", "a b", "moves"), ("", "a b c d", "no-quorum")])
    text = cib(five[:4], fence_device(*five[:4]) + dummy("job"), running={"a": started("job", 10)})
    equal("equal halves have no quorum, unless something else decides",
          parted(ask(text, "--what-if=link:a,b")) + parted(ask(text, "--what-if=link:a,b", "--quorum=1")),
          [("a b", "a b", "no-quorum"), ("a b", "a b", "moves")])
    r = ask(cib(["a", "b"], fence_device("a", "b") + dummy("job")), "--what-if=link:a")
    equal("of two nodes either may be lost",
          [[e.get("node") for e in f.findall("lost")] for f in r.iter("failure")], [["a"], ["b"]])
    guest = node_state("g", "g", started("job", 10), state={"remote_node": "true", "in_ccm": "true"})
    connected = started("g", 10, REMOTE)
    text = cib(["a", "b"], fence_device("a", "b") + meta("vm", "remote-node", "g") + dummy("job"),
               location("job", "g", 100), running={"a": started("vm", 2000) + connected}, status=guest)
    r = ask(text, "--what-if")
    equal("a guest that fails starts again where it was, and what ran in it", fates(r, "g"),
          {"vm": ("restarts", None, ["a"], "2000"), "job": ("restarts", None, ["g"], "2020")})
    equal("when its host fails it moves", fates(r, "a"),
          {"vm": ("moves", None, ["b"], "2000"), "job": ("restarts", None, ["g"], "2020")})
    text = cib(["a", "b"], meta("vm", "remote-node", "g") + dummy("job"), location("job", "g", 100),
               {"stonith-enabled": "false"}, running={"a": started("vm", 2000) + connected}, status=guest)
    equal("without fencing too, what ran in it is interrupted",
          fates(ask(text, "--what-if"), "a").get("job", [None])[0], "restarts")
    far = primitive("g", REMOTE)
    text = cib(THREE, fence_device(*THREE) + far + dummy("job") + dummy("mine"),
               location("mine", "g", 100), {"no-quorum-policy": "freeze"},
               running={"a": connected, "c": started("mine", 10)}, status=guest)
    equal("without quorum nothing is stopped in order to move to a remote node",
          fates(ask(text, "--what-if=a,b"), "a", "b").get("mine"), None)
    only_there = "".join(ban("job", n) for n in THREE)
    text = cib(THREE, fence_device(*THREE, "g") + far + dummy("job"), only_there,
               running={"a": connected}, status=guest)
    equal("what can run only on a remote node is down because that is lost",
          ask(text, "--what-if=g").find(".//cause[@code='node-lost']") is not None, True)
    text = cib(THREE, fence_device(*THREE) + dummy("job") + dummy("mine"),
               order("mine", "job"), {"no-quorum-policy": "fence"},
               running={"a": started("job", 10), "c": started("mine", 10)})
    equal("a node that is fenced for want of quorum loses a service whose stop would wait for ever",
          fates(ask(text, "--what-if=a,b"), "a", "b").get("mine", ["runs"])[0], "stops")
    unknown = ("nobody", "a,", "link:nobody", "ticket:none", "ticket:", "standby:nobody", "standby:")
    equal("unknown nodes and tickets are refused", [ask(text, "--what-if=" + x) for x in unknown], [105] * 7)


def line_of_crm_mon():
    """The answer of the cluster's own rehearsal is an attribute of the DC"""
    lines = []
    for value in ("true", "false", "not-checked", None):
        said = run(cib(THREE, dummy("job"), transient={"a": {"survives-node-loss": value}}), "crm_mon", "-1")
        lines.append([line.split(" (")[0] for line in said.splitlines() if "Rehearsal" in line])
    equal("crm_mon shows the answer where there is one", lines,
          [["  * Rehearsal: all services survive the loss of any one node"],
           ["  * Rehearsal: NOT all services survive the loss of any one node"],
           ["  * Rehearsal: NOT checked whether services survive the loss of a node"], []])


def with_sbd():
    def text(nodes, devices="", options=None, **more):
        return cib(nodes, devices + dummy("job"), running={"a": started("job", 10)},
                   options={"have-watchdog": "true", "stonith-watchdog-timeout": "10s", **(options or {})},
                   **more)

    def verdict(cluster, *args):
        r = ask(cluster, *args)
        return (r.get("survives"), {risk.get("code") for risk in r.iter("risk")},
                {s.get("outcome") for s in r.findall("failure/service")})

    reset, moves = ("false", {"sbd-reset"}, {"stops"}), ("true", set(), {"moves"})
    two, disk = ["a", "b"], primitive("disk", "stonith:fence_sbd")
    for failure in "a", "b", "link:":
        equal(f"two nodes without a disk do not survive {failure}",
              verdict(text(two), "--what-if=" + failure), reset)
    equal("nor with a power switch beside sbd",
          verdict(text(two, fence_device(*two), {"stonith-watchdog-timeout": "0"}), "--what-if=a"), reset)
    equal("they survive a standby", verdict(text(two), "--what-if=standby:a"), moves)
    equal("and, with a disk, a failure", verdict(text(two, disk), "--what-if=a"), moves)
    equal("so do three nodes without one", verdict(text(THREE), "--what-if=a"), moves)
    disks = {node: pairs("instance_attributes", node + "-sbd", {"sbd-has-disk": "true"}) for node in two}
    switched = text(two, fence_device(*two), {"stonith-watchdog-timeout": "0"}, node_inner=disks)
    equal("a disk that the nodes have recorded counts without a device",
          verdict(switched, "--what-if=a"), moves)
    said = run(switched, "crm_simulate", "--what-if=a")
    equal("the answer says that it knows only the CIB's devices, and counts on their timeouts",
          [words in said for words in ("CIB has all fence devices and levels", "within its timeout")],
          [True] * 2)
    equal("sbd does not obey no-quorum-policy",
          verdict(text(THREE, options={"no-quorum-policy": "ignore"}), "--what-if=a,b"), reset)
    for devices, words in ("", "has no disk"), (disk, "still reach its disk"):
        said = run(text(THREE, devices), "crm_simulate", "--what-if")
        tap.report(f"the answer names what it assumes: {words}",
                   said.startswith("All services survive") and words in said, said)
    said = run(text(THREE, transient={"a": {"survives-node-loss": "true"}}), "crm_mon", "-1")
    tap.report("so does crm_mon", "any one node (if sbd's watchdog resets it)" in said, said)


def recorded_states():
    unanswered = []
    recorded = sorted((name + ".xml", text) for name, text in archive.states("scheduler").items())
    for name, text in recorded[::EVERY]:
        r = ask(text, "--what-if")
        if isinstance(r, int) or any(s.get("outcome") == "stops" and not s.get("text")
                                     for s in r.findall("failure/service")):
            unanswered.append(name)
    equal("every failure in recorded states has an answer", unanswered, [])


small_clusters()
line_of_crm_mon()
with_sbd()
recorded_states()
sys.exit(tap.finish())
