#!/usr/bin/env python3
"""The diagnosis in crm_mon: its section, its metrics, and which of the example alert rules fire. TAP."""
import re, sys
import xml.etree.ElementTree as ET

from lib import tap
from lib.cibs import ban, cib, clone, colocation, group
from lib.metrics import parse, queries
from lib.sched.small import DB, TWO, VIP_WITH_DB, cluster, dummy, failed, meta, promoted, run, started
from lib.tap import equal

RULES = ("ClusterServiceDown", "ClusterNoPromotedInstance")
NO_FENCING = {"stonith-enabled": "false"}


def small(resources, constraints="", options=NO_FENCING, **running):
    return cib(TWO, resources, constraints, options, running)


def samples(text):
    return parse(run(text, "crm_mon", "--output-as=prometheus"))[1]


def alerts(text):
    """(rule, resource) of what fires"""
    now, fired = samples(text), []
    for rule in RULES:
        metric = re.search(r"max by \(cluster, resource\) \((\w+).*\) == 1", dict(queries())[rule], re.S)[1]
        fired += sorted((rule, dict(k)["resource"]) for k, v in now.get(metric, {}).items() if v == 1)
    return fired


def database(**values):
    return clone("db-clone", dummy("db"), promotable="true", **values)


def rules():
    down, unpromoted = RULES
    replicas = {"a": started("db", 1), "b": started("db", 1)}
    off = meta("off", "target-role", "Stopped")
    equal("of a service that is down and one that is disabled, the first fires",
          alerts(small(dummy("web") + off, ban("web", "a") + ban("web", "b"))), [(down, "web")])
    equal("replicas without a primary fire, and so does the address that needs one",
          alerts(small(DB + dummy("vip"), VIP_WITH_DB, **replicas)),
          [(down, "vip"), (unpromoted, "db-clone")])
    equal("a sound database fires nothing", alerts(small(
        DB + dummy("vip"), VIP_WITH_DB, a=promoted("db") + started("vip", 1), b=started("db", 1))), [])
    for what, text in (
            ("a disabled database", small(database(target_role="Stopped"))),
            ("one that is still to be stopped", small(database(target_role="Stopped"), **replicas)),
            ("one that is disabled and unmanaged",
             small(database(target_role="Stopped", is_managed="false"), **replicas)),
            ("one that is not to be promoted", small(database(target_role="Unpromoted"), **replicas)),
            ("the same in maintenance",
             small(database(target_role="Unpromoted", maintenance="true"), **replicas)),
            ("stop-all-resources",
             small(DB + dummy("web"), options={"stop-all-resources": "true", **NO_FENCING})),
            ("a group with a disabled last member",
             small(group("g", dummy("web"), off), a=started("web", 1))),
            ("a group with a disabled first member",
             small(group("g", off, dummy("web"))))):
        equal(what + " fires nothing", alerts(text), [])
    equal("a dead service fires though it is unmanaged", alerts(small(meta("web", "is-managed", "false"))),
          [(down, "web")])


def troubled():
    missing = failed("café", "monitor", 5, "no &lt;modprobe&gt;")
    return small(dummy("café") + dummy("web") + meta("off", "target-role", "Stopped"),
                 a=missing + started("web", 1), b=missing)


def labels():
    now = samples(troubled())
    equal("each resource has one state",
          sorted(tuple(v for _, v in k) for k in now["ha_cluster_pacemaker_resource_state"]),
          [("café", "down"), ("off", "disabled"), ("web", "running")])
    equal("what is down has its cause", list(now["ha_cluster_pacemaker_resource_cause"]),
          [(("cause", "not-installed"), ("resource", "café"))])
    unfit = cluster(TWO, DB, "", {"a": {"master-db": 1001}, "b": {"master-db": -1000}},
                    running={"a": promoted("db"), "b": started("db", 1)})
    equal("a clone with an unfit replica is degraded",
          samples(unfit)["ha_cluster_pacemaker_resource_state"].get(
              (("resource", "db-clone"), ("state", "degraded"))), 1)
    equal("also in the status",
          "db-clone is degraded" in run(unfit, "crm_mon", "-1", "--include=diagnosis"), True)


def section():
    text = troubled()
    lines = run(text, "crm_mon", "-1", "--include=none,diagnosis").splitlines()
    equal("the text has the counts, then the worst with its remedy", lines[:4], [
        "Diagnosis:", "  * Resources: 1 down, 1 disabled, 1 running",
        '  * café is down: it lacks its agent, or something that the agent needs, on a and b: '
        '"no <modprobe>".',
        "    * When that is fixed (this may interrupt running resources): crm_resource --refresh -r 'café'"])
    equal("the effect is computed for a resource that is named",
          "(this moves web)" in run(text, "crm_mon", "-1", "-I", "diagnosis", "--resource=café"), True)
    equal("HTML has it, escaped",
          'a and b: "no &lt;modprobe&gt;".' in
          run(text, "crm_mon", "-1", "-I", "diagnosis", "--output-as=html"), True)

    def found(*options):
        xml = ET.fromstring(run(text, "crm_mon", "--output-as=xml", "-I", "diagnosis", *options))
        return xml.find("diagnosis").get("down"), [f.get("id") for f in xml.iterfind("diagnosis/finding")]

    equal("XML has every finding, the worst first", (found()[0], found()[1][:2], sorted(found()[1])),
          ("1", ["café", "off"], ["a", "b", "café", "off", "web"]))
    equal("--resource and --node limit it, with a name that is not ASCII",
          found("--resource=café", "--node=b"), ("1", ["café", "b"]))
    for form in ("text", "html", "xml"):
        said = [run(text, "crm_mon", "-1", "--output-as=" + form, *more) for more in ([], ["--include=all"])]
        equal(form + ": neither the default nor \"all\" has it", ["iagnosis" in s or not s for s in said],
              [False, False])
    equal("crm_resource takes such a name, too",
          "café is down" in run(text, "crm_resource", "--why", "--resource=café"), True)


def one_cause_once():
    full = failed("fs", "start", 6, "disk full") + failed("mail", "start", 6, "no spool")
    text = small(dummy("fs") + dummy("mail") + dummy("web"), colocation("web", "fs"), a=full)
    for command, short in ((["crm_mon", "-1", "--include=none,diagnosis"], "same reason, web is down."),
                           (["crm_resource", "--why"], "web is down: see fs above.")):
        said = run(text, *command)
        equal(command[0] + " tells each cause once",
              [said.count(words) for words in ("disk full", "no spool", short)], [1, 1, 1])


if __name__ == "__main__":
    for part in (rules, labels, section, one_cause_once):
        part()
    sys.exit(tap.finish())
