#!/usr/bin/env python3
"""crm_simulate --what-if: what stays down and why, where the rest goes and how long that takes, on small
clusters that are written here; and an answer for every failure in recorded states. TAP."""
import os, subprocess, sys, tarfile, tempfile
import xml.etree.ElementTree as ET
from lib.small_cibs import cib, dummy, fence_device, pairs, started

HERE = os.path.dirname(os.path.abspath(__file__))
BINARY = os.path.join(os.environ.get("top_builddir", "."), "tools", "crm_simulate")
EVERY = 8       # of the recorded states


def ask(text, *args):
    """The <rehearsal> element, or the exit status"""
    run = subprocess.run([BINARY, "-p", "--output-as=xml", *args], input=text, stdout=subprocess.PIPE,
                         stderr=subprocess.PIPE, text=True)
    return ET.fromstring(run.stdout).find("rehearsal") if run.returncode == 0 else run.returncode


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


THREE = ["a", "b", "c"]
results = []


def check(what, got, wanted):
    results.append(got == wanted)
    print("%s %d - %s" % ("ok" if got == wanted else "not ok", len(results), what))
    if got != wanted:
        print("#   got %r\n#   not %r" % (got, wanted))


def small_clusters():
    group = "<group id='web'>%s%s</group>" % (dummy("ip"), dummy("www"))
    ban = "<rsc_location id='x' rsc='job' node='b' score='-INFINITY'/>"
    running = {"a": started("ip", 300) + started("www", 1200) + started("job", 10)}

    r = ask(cib(["a", "b"], fence_device("a", "b") + group + dummy("job"), ban, running=running), "--what-if")
    check("a group moves and takes as long as its starts; a resource that may run nowhere else stays down",
          fates(r, "a"), {"web": ("moves", None, ["b"], "1500"), "job": ("stops", "no-node", [], None)})
    check("nothing happens when the idle node fails", fates(r, "b"), {})
    check("fence devices are no services", [s.get("id") for s in r.findall("service")], ["web", "job"])
    check("the verdict is about all failures",
          (r.get("survives"), [f.get("survives") for f in r.iter("failure")]), ("false", ["false", "true"]))

    text = cib(THREE, fence_device(*THREE) + dummy("job"), running={"a": started("job", 10)})
    check("one of three nodes may fail", ask(text, "--what-if").get("survives"), "true")
    check("two of three have no quorum", fates(ask(text, "--what-if=pairs"), "a", "b"),
          {"job": ("stops", "no-quorum", [], None)})
    check("--quorum tells what cannot be counted", fates(ask(text, "--what-if=b,a", "--quorum=1"), "b", "a"),
          {"job": ("moves", None, ["c"], "10")})
    check("what other options change comes first", fates(ask(text, "--what-if=a", "--node-down=b"), "a"),
          {"job": ("stops", "no-quorum", [], None)})

    text = cib(THREE, fence_device("b", "c") + dummy("job"), running={"a": started("job", 10)})
    r = ask(text, "--what-if=a")
    check("a node without a fence device", (fates(r, "a"), r.find("failure/lost").get("fenced")),
          ({"job": ("stops", "no-fencing", [], None)}, "false"))

    small = {n: pairs("utilization", "u" + n, {"cpu": 1 + (n == "a")}) for n in THREE}
    text = cib(THREE, fence_device(*THREE) + dummy("job", pairs("utilization", "uj", {"cpu": 2})),
               options={"placement-strategy": "utilization"}, running={"a": started("job", 10)},
               node_inner=small)
    check("no other node has the capacity", fates(ask(text, "--what-if=a"), "a"),
          {"job": ("stops", "no-capacity", [], None)})

    order = "<rsc_order id='o' first='job' then='next'/>"
    text = cib(["a", "b"], fence_device("a", "b") + dummy("job") + dummy("next"), ban + order,
               running={"a": started("job", 10), "b": started("next", 10)})
    check("what needs a resource that stays down", fates(ask(text, "--what-if=a"), "a"),
          {"job": ("stops", "no-node", [], None), "next": ("stops", "dependency", [], None)})

    ticket = "<rsc_ticket id='t' rsc='job' ticket='T' loss-policy='stop'/>"
    text = cib(THREE, fence_device(*THREE) + dummy("job"), ticket, running={"a": started("job", 10)})
    text = text.replace("<status>", "<status><tickets><ticket_state id='T' granted='true'/></tickets>")
    r = ask(text, "--what-if=ticket:T")
    check("a ticket is revoked", [(s.get("outcome"), s.get("reason")) for s in r.findall("failure/service")],
          [("stops", "ticket")])
    five = ["a", "b", "c", "d", "e"]
    text = cib(five, fence_device(*five) + dummy("job"), running={"a": started("job", 10)})
    r = ask(text, "--what-if=link:a,b", "--what-if=link:c,d,e", "--what-if=link:")
    check("the side with fewer votes is lost when the network parts the nodes", parted(r),
          [("a b", "a b", "moves"), ("c d e", "a b", "moves"), ("", "a b c d", "no-quorum")])
    text = cib(five[:4], fence_device(*five[:4]) + dummy("job"), running={"a": started("job", 10)})
    check("equal halves have no quorum, unless something else decides",
          parted(ask(text, "--what-if=link:a,b")) + parted(ask(text, "--what-if=link:a,b", "--quorum=1")),
          [("a b", "a b", "no-quorum"), ("a b", "a b", "moves")])
    r = ask(cib(["a", "b"], fence_device("a", "b") + dummy("job")), "--what-if=link:a")
    check("of two nodes either may be lost",
          [[e.get("node") for e in f.findall("lost")] for f in r.iter("failure")], [["a"], ["b"]])
    vm = dummy("vm", pairs("meta_attributes", "vm-m", {"remote-node": "g"}))
    guest = ("<node_state remote_node='true' id='g' uname='g' in_ccm='true'><lrm id='g'><lrm_resources>%s"
             "</lrm_resources></lrm></node_state></status>" % started("job", 10))
    only = "<rsc_location id='l' rsc='job' node='g' score='100'/>"
    text = cib(["a", "b"], fence_device("a", "b") + vm + dummy("job"), only,
               running={"a": started("vm", 2000) + started("g", 10).replace("Dummy", "remote")})
    text = text.replace("</status>", guest)
    r = ask(text, "--what-if")
    check("a guest that fails starts again where it was, and what ran in it", fates(r, "g"),
          {"vm": ("restarts", None, ["a"], "2000"), "job": ("restarts", None, ["g"], "2020")})
    check("when its host fails it moves", fates(r, "a"),
          {"vm": ("moves", None, ["b"], "2000"), "job": ("restarts", None, ["g"], "2020")})
    far = "<primitive id='g' class='ocf' provider='pacemaker' type='remote'/>"
    text = cib(THREE, fence_device(*THREE) + far + dummy("job") + dummy("mine"),
               "<rsc_location id='l' rsc='mine' node='g' score='100'/>", {"no-quorum-policy": "freeze"},
               running={"a": started("g", 10).replace("Dummy", "remote"), "c": started("mine", 10)})
    check("without quorum nothing is stopped in order to move to a remote node",
          fates(ask(text.replace("</status>", guest), "--what-if=a,b"), "a", "b").get("mine"), None)
    only_there = "".join("<rsc_location id='%s-not' rsc='job' node='%s' score='-INFINITY'/>" % (n, n)
                         for n in THREE)
    text = cib(THREE, fence_device(*THREE, "g") + far + dummy("job"), only_there,
               running={"a": started("g", 10).replace("Dummy", "remote")})
    check("what can run only on a remote node is down because that is lost",
          ask(text.replace("</status>", guest),
              "--what-if=g").find(".//cause[@code='node-lost']") is not None, True)
    text = cib(THREE, fence_device(*THREE) + dummy("job") + dummy("mine"),
               "<rsc_order id='o' first='mine' then='job'/>", {"no-quorum-policy": "fence"},
               running={"a": started("job", 10), "c": started("mine", 10)})
    check("a node that is fenced for want of quorum loses a service whose stop would wait for ever",
          fates(ask(text, "--what-if=a,b"), "a", "b").get("mine", ["runs"])[0], "stops")
    unknown = ("nobody", "a,", "link:nobody", "ticket:none", "ticket:")
    check("unknown nodes and tickets are refused", [ask(text, "--what-if=" + x) for x in unknown], [105] * 5)


def line_of_crm_mon():
    """The answer of the cluster's own rehearsal is an attribute of the DC"""
    lines = []
    with tempfile.NamedTemporaryFile("w", suffix=".xml") as f:
        for value in ("true", "false", None):
            told = "" if value is None else "<transient_attributes id='1'>%s</transient_attributes>" % pairs(
                "instance_attributes", "s1", {"survives-node-loss": value})
            f.seek(0)
            f.truncate()
            f.write(cib(THREE, dummy("job")).replace("<lrm id='1'>", told + "<lrm id='1'>"))
            f.flush()
            run = subprocess.run([os.path.join(os.path.dirname(BINARY), "..", "crm_mon"), "-1"],
                                 env=dict(os.environ, CIB_file=f.name), stdout=subprocess.PIPE, text=True)
            lines.append([line.split(" (")[0] for line in run.stdout.splitlines() if "Rehearsal" in line])
    check("crm_mon shows the answer where there is one", lines,
          [["  * Rehearsal: all services survive the loss of any one node"],
           ["  * Rehearsal: NOT all services survive the loss of any one node"], []])


def recorded_states():
    unanswered = []
    with tempfile.TemporaryDirectory() as tmp:
        with tarfile.open(os.path.join(HERE, "../../conformance/scheduler.tar.xz")) as archive:
            archive.extractall(tmp)
        folder = os.path.join(tmp, "scheduler")
        for name in sorted(n for n in os.listdir(folder) if n.endswith(".xml"))[::EVERY]:
            with open(os.path.join(folder, name), encoding="utf-8") as f:
                r = ask(f.read(), "--what-if")
            if isinstance(r, int) or any(s.get("outcome") == "stops" and not s.get("text")
                                         for s in r.findall("failure/service")):
                unanswered.append(name)
    check("every failure in recorded states has an answer", unanswered, [])


small_clusters()
line_of_crm_mon()
recorded_states()
print("1..%d" % len(results))
sys.exit(0 if all(results) else 1)
