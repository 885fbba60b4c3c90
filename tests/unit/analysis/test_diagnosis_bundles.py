#!/usr/bin/env python3
"""The diagnosis treats a bundle as one thing. It gives the root cause once, names the replicas that do not
work, and names a container, an address or a connection only for its own fault. TAP."""
import sys
import tempfile

from lib import cibs, tap
from lib.cibs import colocation, element, location, order, pairs
from lib.sched.small import TWO, cluster, dummy, meta, run
from lib.tap import equal

NONE_RUNS = "store does not run in the replicas cache-0 and cache-1."
UNSURE = "store is not known to work in the replica cache-0."


def cache(replicas=2, store=dummy("store"), **network):
    return cibs.bundle("cache", element("podman", image="lab", replicas=replicas)
                       + element("network", control_port=3124, **network) + store)


def simulated(text, *options):
    """The CIB that crm_simulate saves with the last of these options"""
    with tempfile.NamedTemporaryFile("r") as saved:
        run(text, "crm_simulate", *options, saved.name)
        return saved.read()


def settled(text):
    """The first transition probes."""
    return simulated(simulated(text, "-S", "-O"), "-S", "-O")


def after(text, *event):
    return simulated(text, *event, "--save-input")


def said(text):
    answer = run(text, "crm_resource", "--why", "-r", "cache")
    return answer.splitlines()[1].replace(': "Simulated action result"', "")


def configurations():
    test = element("expression", id="e", attribute="role", operation="eq", value="cache")
    rule = element("rsc_location", element("rule", test, id="r", score=0), id="at", rsc="cache",
                   resource_discovery="exclusive")
    lacks = "it may not run on %s (none of its constraints with resource-discovery=exclusive applies " \
        "there); rule r of constraint at does not apply where role is not defined. "
    equal("no node has the rule's attribute", said(cluster(TWO, cache(), rule)),
          "cache is down: " + lacks % "a and b" + NONE_RUNS)
    on_a = {"a": pairs("instance_attributes", "n", {"role": "cache"})}
    equal("one node has it", said(settled(cluster(TWO, cache(), rule, node_inner=on_a))),
          "cache is running on a, but not in all replicas: " + lacks % "b"
          + "store does not run in the replica cache-1.")
    disabled = meta("fs", "target-role", "Stopped")
    for constraint, words in (
            (order("fs", "cache"), "waits for fs (ordering fs-cache), which has target-role=Stopped"),
            (colocation("cache", "fs"),
             "must run with fs (colocation cache-with-fs), which has target-role=Stopped"),
            ("<rsc_ticket id='t' rsc='cache' ticket='site'/>",
             "needs the ticket site, which is not granted")):
        equal("it " + words, said(cluster(TWO, cache() + disabled, constraint)),
              "cache is down: it %s. %s" % (words, NONE_RUNS))
    large = cache(store=dummy("store", pairs("utilization", "u", {"cpu": 4})))
    small = {node: pairs("utilization", node + "-u", {"cpu": 0}) for node in TWO}
    equal("it does not fit",
          said(cluster(TWO, large, options={"placement-strategy": "balanced"}, node_inner=small)),
          "cache is down: it needs more cpu (4) than is free on a and b (0 offered, 0 left). " + NONE_RUNS)


def faults():
    runs = settled(cluster(TWO, cache(1), location("cache", "b", 10)))
    equal("a container that has failed is the cause",
          said(after(runs, "-i", "cache-podman-0_monitor_60000@b=1")),
          "cache may be down: cache-podman-0 failed its monitor on b. store is about to be started on "
          "cache-0. " + UNSURE)
    recovered = settled(after(runs, "-i", "cache-0_monitor_30000@b=1"))
    equal("a failure of its connection from which it has recovered is not",
          said(after(recovered, "-i", "cache-podman-0_monitor_60000@b=1")).split(". ")[0],
          "cache may be down: cache-podman-0 failed its monitor on b")
    equal("so is one that has failed to stop",
          said(after(runs, "-i", "cache-podman-0_stop_0@b=1")).split(". ")[:2],
          ["cache may be down: cache-podman-0 failed to stop on b", "b has to be fenced"])
    equal("a replica may still run on a host that is lost", said(after(runs, "-f", "b")),
          "cache may be down: it was active on b, which has to be fenced. store can start on cache-0 only "
          "when that has succeeded. " + UNSURE)
    ticket = element("rsc_ticket", id="t", rsc="store", ticket="site", loss_policy="fence")
    answer = said(cibs.changed(runs, "</constraints>", ticket + "</constraints>"))
    tap.report("a ticket for which a replica is fenced is named", "needs the ticket site" in answer, answer)
    address = after(cluster(["a"], cache(1, ip_range_start="10.0.0.1")),
                    "-i", "cache-ip-10.0.0.1_start_0@a=1")
    equal("an address that has failed is the cause", said(settled(address)),
          "cache is down: cache-ip-10.0.0.1 failed to start on a. store does not run in the replica cache-0.")


for part in (configurations, faults):
    part()
sys.exit(tap.finish())
