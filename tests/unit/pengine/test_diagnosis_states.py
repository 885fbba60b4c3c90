#!/usr/bin/env python3
"""The diagnosis of generated states. Whatever the scheduler leaves stopped or unpromoted has a root cause
that is not the generic one; nothing that ends stopped is called well or recovering; and a remedy, applied to
the CIB, removes its cause. TAP. usage: test_diagnosis_states.py [FIRST LAST]"""
import collections, concurrent.futures, os, shlex, shutil, subprocess, sys, tempfile
import xml.etree.ElementTree as ET

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../conformance"))
from sched_states import Gen

BUILD = os.path.abspath(os.environ.get("top_builddir", "."))
GENERIC = {"unknown", "long-chain"}
ON_THE_WAY = {"starting", "promoting"}
REMEDIES_OF_A_STATE = 2


def diagnose(path):
    probe = os.path.join(BUILD, "tests", "unit", "pengine", "diagnosis_probe")
    return ET.fromstring(subprocess.run([probe, path], stdout=subprocess.PIPE, check=True).stdout)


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


def option(words, name):
    return words[words.index(name) + 1] if name in words else None


def remove(parent, unwanted):
    for holder in list(parent.iter()):
        for e in [e for e in holder if unwanted(e)]:
            holder.remove(e)


def as_the_daemons_do(path, words):
    """A cleanup and a confirmed fencing are the work of daemons: history and fail counts are forgotten."""
    cib = ET.parse(path)
    rsc, node = option(words, "-r"), option(words, "-N") or option(words, "--confirm")
    ids = {rsc} | {p.get("id") for e in cib.iterfind("configuration/resources//*") if e.get("id") == rsc
                   for p in e.iter("primitive")}

    def meant(name):
        return rsc is None or name in ids or name.split(":")[0] in ids

    for state in cib.iter("node_state"):
        if node in (None, state.get("uname")):
            remove(state, lambda e: e.tag == "lrm_resource" and meant(e.get("id")))
            remove(state, lambda e: e.get("name", "").startswith("fail-count-") and
                   meant(e.get("name")[len("fail-count-"):].split("#")[0]))
        if "--confirm" in words and node == state.get("uname"):
            remove(state, lambda e: e.tag == "transient_attributes")
            state.attrib.update(in_ccm="false", crmd="offline", join="down", expected="down", node_fenced="1")
    if "--confirm" in words and not any(s.get("uname") == node for s in cib.iter("node_state")):
        number = next((n.get("id") for n in cib.iter("node") if n.get("uname") == node), node)
        ET.SubElement(cib.find("status"), "node_state", id=number, uname=node, in_ccm="false", crmd="offline",
                      join="down", expected="down")
    cib.write(path)


def apply(path, command):
    words = shlex.split(command)
    if {"--cleanup", "--refresh", "--confirm"} & set(words):
        as_the_daemons_do(path, words)
        return ""
    tool = next(p for p in (os.path.join(BUILD, d, words[0]) for d in (".", "tools")) if os.path.exists(p))
    run = subprocess.run([tool] + words[1:], env=dict(os.environ, CIB_file=path),
                         capture_output=True, text=True)
    return run.stderr if run.returncode != 0 else ""


def identity(cause):
    return tuple(cause.get(name) for name in ("code", "resource", "node", "source"))


def useless_remedies(seed, path, report, tried):
    offered = {}
    for f in report:
        for number, cause in enumerate(f.findall("cause")):
            commands = tuple(r.get("command") for r in f.findall("remedy[@cause='%d']" % number))
            if commands:
                offered.setdefault(commands, identity(cause))
    remedies = sorted(offered)
    for k in range(min(len(remedies), REMEDIES_OF_A_STATE)):
        commands = remedies[(seed + k * len(remedies) // REMEDIES_OF_A_STATE) % len(remedies)]
        shutil.copy(path, path + ".cured")
        errors = "".join(apply(path + ".cured", command) for command in commands)
        tried.append(offered[commands][0])
        if errors or offered[commands] in map(identity, diagnose(path + ".cured").iter("cause")):
            yield "%s leaves %s %s" % ("; ".join(commands), offered[commands], errors)


def one(seed, folder):
    path = os.path.join(folder, "%d.xml" % seed)
    cib = Gen(seed).build()
    cib.set("validate-with", "none")
    ET.ElementTree(cib).write(path)
    report, tried = diagnose(path), []
    found = unexplained(report), wrongly_well(report), useless_remedies(seed, path, report, tried)
    return [["seed %d: %s" % (seed, text) for text in kind] for kind in found], report, tried


def main():
    first, last = map(int, sys.argv[1:3]) if len(sys.argv) > 2 else (0, 199)
    with tempfile.TemporaryDirectory() as folder, concurrent.futures.ThreadPoolExecutor(2) as pool:
        results = list(pool.map(lambda seed: one(seed, folder), range(first, last + 1)))
    codes = collections.Counter(code for _, report, _ in results for f in report for code in roots(f))
    remedies = collections.Counter(code for _, _, tried in results for code in tried)
    print("1..4\n# %d findings; root causes: %s\n# remedies applied: %s" %
          (sum(len(report) for _, report, _ in results), dict(codes), dict(remedies)))
    checks = [(name, [text for found, _, _ in results for text in found[k]]) for k, name in enumerate(
        ("what is left stopped or unpromoted has a specific root cause",
         "what ends stopped is not called well or recovering", "a remedy removes its cause"))]
    checks.append(("the states have many kinds of causes and remedies",
                   [] if len(codes) >= 30 and len(remedies) >= 10 else ["too few"]))
    for number, (name, problems) in enumerate(checks, 1):
        print("%s %d - %s" % ("not ok" if problems else "ok", number, name))
        for text in problems[:40]:
            print("#   " + text.strip())
    return any(problems for _, problems in checks)


sys.exit(main())
