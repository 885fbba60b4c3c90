#!/usr/bin/env python3
# check: default, 5 s
# check: rest all-cases, 20 s
"""On generated states, the plan of quorate standby and the what-if analysis agree on every standby. TAP.
usage: test_one_engine.py [FIRST LAST]"""
import collections
import json
import subprocess
import sys
import xml.etree.ElementTree as ET

from lib import tap, tree
from diagnosed import for_seeds, generate

ENV = tree.environment()
CHECKS = ["what the plan refuses does not survive", "what does not survive is in the plan",
          "each service ends in the same places"]


def ask(path, *words):
    return subprocess.run(["quorate", *words], env=dict(ENV, CIB_file=path), capture_output=True, text=True)


def other_places(plan, report):
    ends = {service.get("id"): service for service in [*report.iterfind("service"),
                                                       *report.iterfind("failure/service")]}
    return [service["id"] for service in plan["services"] if service["id"] in ends and
            sorted((place["node"], place["role"]) for place in service["after"]) !=
            sorted((place.get("node"), place.get("role")) for place in ends[service["id"]].iter("place"))]


def compare(path, node):
    """The verdict, and for each of CHECKS what is wrong. None: that node is not online."""
    said = ask(path, "what-if", "standby:" + node, "--output-as=xml").stdout
    report = ET.fromstring(said).find("rehearsal")
    if report is None:
        return None
    plan = json.loads(ask(path, "standby", node, "--dry-run", "--json").stdout)["plan"]
    failure = report.find("failure")
    lost = {service.get("id") for service in failure.iterfind("service[@outcome='stops']")}
    named = {service["id"] for service in plan["services"]
             if service["down"] or service["may_stay_down"] or service["blocked"] or
             service["outcome"] in ("stops", "reduced")}
    is_clear = failure.get("survives") == "true" and failure.find("risk") is None
    unfounded = lost - named or (not plan["obstacles"] and failure.findall("risk"))
    verdict = "refused" if plan["obstacles"] else "survives" if is_clear else "loses"
    return verdict, [plan["obstacles"] if is_clear else None, unfounded, other_places(plan, report)]


def one(seed, folder):
    path = generate(seed, folder)
    cib = ET.parse(path)
    cib.getroot().attrib.pop("execution-date", None)  # only crm_simulate reads it
    cib.write(path)
    nodes = sorted({state.get("uname", "") for state in cib.iter("node_state")} - {""})
    results = {"seed %d, %s" % (seed, node): compare(path, node) for node in nodes}
    return {name: result for name, result in results.items() if result is not None}


def main():
    results = {name: result for some in for_seeds(one, tap.sample(100, 20)) for name, result in some.items()}
    verdicts = collections.Counter(verdict for verdict, _ in results.values())
    tap.note("%d standbys: %s" % (len(results), dict(verdicts)))
    for k, check in enumerate(CHECKS):
        found = ["%s: %s" % (name, wrong[k]) for name, (_, wrong) in results.items() if wrong[k]]
        tap.empty(check, found[:20])
    tap.report("some are refused, and some survive", verdicts["refused"] and verdicts["survives"], verdicts)
    return tap.finish()


sys.exit(main())
