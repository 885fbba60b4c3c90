#!/usr/bin/env python3
# check: rest all-cases, 5 s
"""The diagnosis of generated states. Whatever the scheduler leaves stopped or unpromoted has a root cause
that is not the generic one; nothing that ends stopped is called well or recovering; the order of the status
does not matter; and each code occurs. TAP. usage: test_diagnosis_states.py [FIRST LAST]"""
import collections, random, re, subprocess, sys, tempfile
import xml.etree.ElementTree as ET

from lib import tap, tree
from diagnosed import PROBE, diagnose, for_seeds, generate
import rare_causes

SEEDS = 200
GENERIC = {"unknown", "long-chain"}
RARE_SEEDS = {415: "a blocked stop ends a recovery", 896: "a blocked stop ends a move",
              1150: "a stop on a pending node ends a move",
              1171: "with stop_unexpected, the expected copy has failed",
              444: "a part of a cloned group runs beyond clone-max"}
ON_THE_WAY = {"starting", "promoting"}


def roots(finding):
    return {c.get("code") for c in finding.findall("cause") if c.get("root") == "true"}


def unexplained(report):
    for f in report:
        left = f.get("planned") != "Promoted" \
            if f.get("promotable") == "true" else f.get("planned") == "Stopped"
        bad = f.get("state") not in ("running", "promoted")
        if roots(f) & GENERIC or (left and not roots(f) - ON_THE_WAY) or (bad and not roots(f)):
            yield f.get("text")


def wrongly_well(report):
    for f in report if report.get("complete") == "true" else ():
        if f.get("ends-as") == "Stopped" and (f.get("state") in ("running", "promoted") or
                                              f.get("recovering") == "true"):
            yield f.get("text")


def what_runs(report):
    """Anonymous instances are numbered in the order of the status. The scheduler, like upstream's, reads some
    contradictory states differently in another order, and the diagnosis must follow it."""
    return {(f.get("id"), f.get("read-as")): f.get("active") for f in report
            if f.get("kind") == "resource" and ":" not in f.get("id")}


def depends_on_order(seed, path, report):
    cib = ET.parse(path)
    for parent in [cib.find("status"), *cib.iter("lrm_resources")]:
        parent[:] = random.Random(seed).sample(list(parent), len(parent))
    cib.write(path + ".shuffled")
    before, after = what_runs(report), what_runs(diagnose(path + ".shuffled"))
    return ["%s is active: %s, or %s" % (name[0], before[name], after[name])
            for name in before if after.get(name, before[name]) != before[name]]


def one(seed, folder):
    path = generate(seed, folder)
    report = diagnose(path)
    found = unexplained(report), wrongly_well(report), depends_on_order(seed, path, report)
    return [["seed %d: %s" % (seed, text) for text in kind] for kind in found], report


def rare_ones():
    """Those of rare_causes whose state lacks its code."""
    for code, (text, live) in rare_causes.STATES.items():
        with tempfile.NamedTemporaryFile("w") as f:
            f.write(text)
            f.flush()
            report = diagnose(f.name, live)
        if report.find("finding/cause[@code='%s']" % code) is None:
            yield "%s: %s" % (code, [f.get("text") for f in report])


def faults_of_rare_seeds():
    with tempfile.TemporaryDirectory() as folder:
        for seed, what in RARE_SEEDS.items():
            found, report = one(seed, folder)
            yield from (f"{what}: {text}" for kind in found for text in kind)
            if "blocked stop" in what and not any("has to stop first" in f.get("text") for f in report):
                yield f"{what}: no finding names the blocked resource"


def unlike_the_manual(rows):
    """The codes that only the table of causes has, or only their page."""
    def listed(page, first, last, pattern):
        with open(tree.source(page)) as f:
            return set(re.findall(pattern, f.read().split(first)[1].split(last)[0].replace("\\-", "-")))

    quoted = r"`([a-z-]+)`"
    pages = (listed("doc/diagnosis.md", "| subject | codes |", "\n\n", quoted),
             listed("doc/design/reasons.md", "| `cause` |", "\n", quoted),
             listed("doc/man/crm_simulate.more", "of a service that stops: no\\-node,", "other. text",
                    r"([a-z-]+)(?: \(.*\))?,"))
    return [code for k, page in enumerate(pages)
            for code in sorted(page ^ {row[k] for row in rows if row[k]})]


def incomplete(rows):
    """A wording needs the code that is printed with it, and names only the fields of a clause."""
    return [text for code, recorded, _, present, past in rows
            for text, its_code in ((present, code), (past, recorded))
            if text and (not its_code or "{" in re.sub(r"{(rsc|node|source|value|detail)}", "", text))]


def main():
    results = for_seeds(one, tap.sample(SEEDS, 40))
    codes = collections.Counter(c.get("code") for _, report in results for c in report.iter("cause"))
    rows = [line.split("\t") for line in subprocess.check_output([PROBE, "--codes"], text=True).splitlines()]
    tap.note("%d findings; causes: %s" % (sum(len(report) for _, report in results), dict(codes)))
    checks = [(name, [text for found, _ in results for text in found[k]]) for k, name in enumerate(
        ("what is left stopped or unpromoted has a specific root cause",
         "what ends stopped is not called well or recovering",
         "what runs does not depend on the order of the status"))]
    # "unknown" stands for a gap in the diagnosis: a state that had it would be a fault to fix.
    # "node-lost" is only of the what-if analysis, and test_whatif.py has it.
    missing = {row[0] for row in rows} - set(codes) - set(rare_causes.STATES) - {"", "unknown", "node-lost"}
    if len(sys.argv) > 2 or len(results) < SEEDS:
        tap.note("only the full sample must have each code; these do not occur: " + " ".join(sorted(missing)))
        missing = ()
    for name, problems in checks:
        tap.empty(name, problems[:40])
    tap.empty("each code occurs", sorted(missing) + list(rare_ones()))
    tap.empty("the same holds for rare states", list(faults_of_rare_seeds()))
    tap.empty("the manual lists the codes of the table", unlike_the_manual(rows))
    tap.empty("each row of the table is complete", incomplete(rows))
    return tap.finish()


sys.exit(main())
