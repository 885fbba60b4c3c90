#!/usr/bin/env python3
"""crm_simulate --explain on recorded states: the contributions lead without a gap from 0 to the score that -s
prints, the node that is named is the one of the transition summary, and each required action says why and
what it waits for. TAP."""
import os, re, subprocess, sys, tempfile
import xml.etree.ElementTree as ET

from lib import tap, tree
from lib.sched import archive

BINARY, VERIFY = tree.program("tools/crm_simulate"), tree.program("tools/crm_verify")
EVERY = 5       # of the recorded states; each is asked for one of its resources


def run(path, *args):
    env = dict(os.environ, LC_ALL="C", TZ="UTC")
    return subprocess.run([BINARY, "-x", path] + list(args), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          text=True, env=env).stdout


def explained(text):
    """{(resource, node): (score, [(before, after)])}, {resource: node}, {action: [what it waits for]}"""
    scores, places, actions, current = {}, {}, {}, None
    for line in text[text.index("Explanation of"):].splitlines():
        score = re.match(r"  \* Score of (\S+) on (\S+): (not considered|\S+?)( \(.*\))?:$", line)
        step = re.match(r"    \* (\S+) -> (\S+): .+", line)
        place = re.match(r"  \* (\S+) is placed on (\S+) with score", line)
        action = re.match(r"  \* Action (\S+)( on (\S+))?: (.+):$", line)
        if score:
            current = scores[score.group(1), score.group(2)] = (score.group(3), [])
        elif step and current:
            current[1].append((step.group(1), step.group(2)))
        elif place:
            places[place.group(1)] = place.group(2)
        elif action:
            waits = actions[action.group(1), action.group(3)] = []
        elif line.startswith("    * waits for "):
            waits.append(line[16:])
    return scores, places, actions


def problems(path, rsc):
    text = run(path, "--explain", rsc)
    if "Explanation of " + rsc not in text or "No resource is named" in text:
        return ["it is not explained"]
    if "is ignored because its configuration is invalid" in text:
        said = subprocess.run([VERIFY, "-x", path, "-V"], capture_output=True, text=True).stderr
        return [] if "'%s' because configuration is invalid" % rsc in said else ["it is not invalid: " + said]
    scores, places, actions = explained(text)
    bad = [] if (scores and places) or "runs nowhere" in text else ["nothing is said of scores or places"]
    for (name, node), (score, steps) in scores.items():
        at = "0"
        for before, after in steps:
            if before != at:
                bad.append("%s on %s: a step from %s follows %s" % (name, node, before, at))
            at = after
        if score != "not considered" and at != score:
            bad.append("%s on %s: the steps lead to %s, not %s" % (name, node, at, score))
    summary = text[text.index("Transition Summary"):text.index("Explanation of")]
    for verb, name, details in re.findall(r"  \* (Start|Move|Migrate) +(\S+) +(\( .* \).*)", summary):
        if name in places and places[name] not in details:
            bad.append("%s: placed on %s, but the summary says %s" % (name, places[name], details))
        started = any(key.endswith("_start_0") for key, _ in actions)
        if name in places and verb == "Start" and "(blocked)" not in details and not started:
            bad.append("%s: its start is not explained" % name)
    return bad


def main():
    with tempfile.TemporaryDirectory() as tmp:
        path = tmp + "/state.xml"
        recorded = sorted((name + ".xml", text) for name, text in archive.states("scheduler").items())
        for k, (name, text) in enumerate(recorded[::EVERY]):
            with open(path, "w", encoding="utf-8") as f:
                f.write(text)
            ids = [e.get("id") for e in ET.fromstring(text).find("configuration/resources")
                   if e.tag != "template"]
            if ids:
                rsc = ids[k % len(ids)]
                tap.empty("%s of %s" % (rsc, name[:-4]), problems(path, rsc)[:10])
        said = run(path, "--explain", "nobody")
        tap.report("an unknown resource is named", "No resource is named nobody" in said, said)
    return tap.finish()


sys.exit(main())
