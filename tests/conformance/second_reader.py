#!/usr/bin/env python3
# check: full, 10 s
"""Upstream's schedulers read statuses that Quorate's nodes have written in the cluster simulator (TAP).

An upstream DC and sbd read such a status. So Pacemaker 2.1.5 and 3.0.0 get each status twice: as it is, and
as nodes of upstream would have written it. For the first they must plan no start, promotion, stop or fencing
that they do not plan for the second, and must leave out no demotion or stop that precedes those.

sbd resets its node unless upstream's library shows that as online. So both versions must show each healthy
node with sbd so, in every status that lasts for some seconds.

Without options the test takes a small sample that is always the same."""
import argparse
import collections
import copy
import glob
import itertools
import os
import random
import subprocess
import sys
import tempfile
import time
import xml.etree.ElementTree as ET

from lib import tap, tree, upstream
from lib.sched.plans import actions

SIMULATOR = "tests/sim/cluster/cluster-sim"
RELEASES = ("bookworm", "trixie")
OPERATIONS = ("start", "stop", "promote", "demote", "migrate-to", "migrate-from")
SAMPLE = ["--pending ^%s/succeeds/member/election/no-lock/new-dc --point 0" % name for name in OPERATIONS]
MODES = ("--slow 20", "--dense", "--rough", "--slow 20 --guests 60", "--watchdog", "--healthy",
         "--unattended")
SBD_SAMPLE = ["--scenario watchdog/remote-refreshed", "--scenario watchdog/fencing-off-by-new-name"]
HARMFUL = {"start", "promote", "stop", "migrate_to", "Fencing"}
COMES_AFTER = {"demote": "promote", "stop": "start"}
UPSTREAM_ATTRIBUTES = {
    "id", "operation_key", "operation", "crm-debug-origin", "crm_feature_set", "transition-key",
    "transition-magic", "exit-reason", "on_node", "call-id", "rc-code", "op-status", "interval",
    "last-rc-change", "exec-time", "queue-time", "op-digest", "op-force-restart", "op-restart-digest",
    "op-secure-params", "op-secure-digest", "migrate_source", "migrate_target"}

Result = collections.namedtuple("Result", "ms node resource entry")


def time_of(file):
    return int(os.path.basename(file).split("-")[0])


def is_failure(entry):
    expected = entry.get("transition-key").split(":")[2]
    return entry.get("op-status") != "-1" and entry.get("rc-code") != expected


def is_last_result(entry):
    """Of the kind that a controller of upstream keeps as a resource's last result."""
    return entry.get("interval") == "0" and entry.get("op-status") != "-1" and not is_failure(entry)


def results_in(folder):
    """The successes of operations that do not recur, in the order in which the nodes have recorded them."""
    for file in sorted(glob.glob(folder + "/*.result")):
        state = ET.parse(file).getroot().find("node_state")
        resource = state.find(".//lrm_resource")
        if is_last_result(resource[0]):
            yield Result(time_of(file), state.get("uname"), resource.get("id"), resource[0])


def result_before(pending, results):
    """The result that the node had in its memory while that operation was pending, or None."""
    key = pending.get("transition-key")
    earlier = list(itertools.takewhile(lambda result: result.entry.get("transition-key") != key, results))
    return earlier[-1].entry if earlier else None


def report_as_upstream(history, results):
    """A joining node of upstream reports the last failure, the recurring operations, and one last result."""
    reported = [entry for entry in history.findall("lrm_rsc_op[@crm-debug-origin='build_active_RAs']")
                if entry.get("interval") == "0" and not is_failure(entry)]
    for entry in [entry for entry in reported if entry.get("op-status") == "-1"]:
        history.remove(entry)
        reported.remove(entry)
        before = result_before(entry, results)
        if before is not None and history.find("lrm_rsc_op[@id='%s']" % before.get("id")) is None:
            history.append(copy.deepcopy(before))
    for entry in sorted(reported, key=lambda entry: int(entry.get("call-id")))[:-1]:
        history.remove(entry)


def as_upstream(cib, results):
    cib = copy.deepcopy(cib)
    status = cib.find("status")
    for element in [element for element in status if element.tag not in ("node_state", "tickets")]:
        status.remove(element)
    for state in status.findall("node_state"):
        for history in state.iter("lrm_resource"):
            history[:] = history.findall("lrm_rsc_op")
            if state.get("remote_node") != "true":
                place = state.get("uname"), history.get("id")
                report_as_upstream(history, [r for r in results if (r.node, r.resource) == place])
            for entry in history:
                entry.attrib = {name: value for name, value in entry.items() if name in UPSTREAM_ATTRIBUTES}
    return cib


def histories(cib):
    return [sorted(sorted(entry.items()) for entry in history) for history in cib.iter("lrm_resource")]


def pairs_of_run(arguments, most):
    """(name, status, upstream's form of it) for some decisions at which the two have different histories."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([tree.program(SIMULATOR), *arguments.split(), "--inputs", folder],
                       capture_output=True, check=False)
        files = sorted(glob.glob(folder + "/*.cib"))
        tap.expect(files, "cluster-sim %s has saved no status" % arguments)
        results, found = list(results_in(folder)), []
        random.Random(arguments).shuffle(files)
        for file in files:
            cib = ET.parse(file).getroot()
            cib.set("execution-date", ET.parse(file[:-len("cib")] + "xml").getroot().get("execution-date"))
            other = as_upstream(cib, [result for result in results if result.ms <= time_of(file)])
            if histories(cib) != histories(other):
                found.append(("%s: %s" % (arguments, os.path.basename(file)), cib, other))
            if len(found) == most:
                break
    return found


def plan_of(program, cib):
    """Each action as its words. Anonymous instances may get other numbers, which no agent sees."""
    planned = (action.split() for action in actions(program, cib))
    return {(words[0].split(":")[0], *words[1:]) for words in planned}


def further_harm(plan, other):
    """What only the first plan does, and what it does without the demotion or stop that must come before."""
    unguarded = {(action[0], COMES_AFTER.get(action[1])) for action in other - plan if len(action) > 1}
    return {" ".join(action) for action in plan
            if (action not in other and HARMFUL & set(action[:2])) or action[:2] in unguarded}


def views_of_sbd(arguments):
    """(name, status, the healthy nodes whose sbd has read it), once for each status of a run."""
    readers = collections.defaultdict(list)
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([tree.program(SIMULATOR), *arguments.split(), "--inputs", folder],
                       capture_output=True, check=False)
        for file in sorted(glob.glob(folder + "/*-sbd")):
            with open(file, encoding="utf-8") as status:
                readers[status.read()].append(os.path.basename(file))
    return [("%s: %s" % (arguments, files[0]), text, {file.split("-")[1] for file in files})
            for text, files in readers.items()]


def healthy_for_sbd(release, status):
    """crm_mon has the same library, and shows the three flags that sbd looks at."""
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(status)
        file.flush()
        shown = subprocess.run([*upstream.command("crm_mon", release), "--output-as=xml"], check=False,
                               env={"CIB_file": file.name}, capture_output=True, text=True).stdout
    nodes = ET.fromstring(shown).findall("nodes/node[@online='true'][@unclean='false'][@pending='false']")
    return {node.get("name") for node in nodes}


def check_sbd(runs):
    count, resets = 0, []
    for name, status, nodes in itertools.chain.from_iterable(map(views_of_sbd, runs)):
        count += 1
        for release in RELEASES:
            if missing := nodes - healthy_for_sbd(release, status):
                resets.append("%s, %s: %s" % (name, release, ", ".join(sorted(missing))))
    tap.report("the runs have statuses that sbd reads", count > 0, [])
    tap.empty("sbd takes each healthy node for online in these %d statuses" % count, resets)


def for_minutes(minutes, runs):
    """The time counts from the first run."""
    end = time.monotonic() + 60 * minutes
    yield from itertools.takewhile(lambda _: time.monotonic() < end, runs)


def fresh_runs(first_seed):
    """Without end: in turn a random run, and a cell of the table of pending operations."""
    listed = subprocess.run([tree.program(SIMULATOR), "--pending",
                             "^(%s)/.*/new-dc" % "|".join(OPERATIONS), "--list"],
                            capture_output=True, text=True, check=True).stdout
    cells = [line for line in listed.splitlines() if " " not in line]
    for seed, mode in zip(itertools.count(first_seed), itertools.cycle(MODES)):
        yield "--seed %d --seeds 1 --nodes 4 %s" % (seed, mode)
        yield "--pending ^%s --point 0" % random.Random(seed).choice(cells)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--minutes", type=float, help="take fresh seeds and cells for so long")
    parser.add_argument("--seed", type=int, default=int(time.time()), help="the first of these")
    parser.add_argument("--keep", metavar="FOLDER", help="save both forms of each status that does harm")
    args = parser.parse_args()
    programs = [upstream.command("crm_simulate", release)[0] for release in RELEASES]
    runs, most, sbd_runs = SAMPLE, 2, SBD_SAMPLE
    if args.minutes is not None:
        runs, most = for_minutes(0.75 * args.minutes, fresh_runs(args.seed)), 4
        with_sbd = ("--seed %d --seeds 1 --watchdog" % seed for seed in itertools.count(args.seed))
        sbd_runs = for_minutes(0.25 * args.minutes, with_sbd)
    count, breaches = 0, []
    for name, cib, other in itertools.chain.from_iterable(pairs_of_run(run, most) for run in runs):
        count += 1
        for release, program in zip(RELEASES, programs):
            extra = further_harm(plan_of(program, cib), plan_of(program, other))
            if extra:
                breaches.append("%s, %s: %s" % (name, release, ", ".join(sorted(extra))))
            if extra and args.keep:
                os.makedirs(args.keep, exist_ok=True)
                ET.ElementTree(cib).write(os.path.join(args.keep, "%d-quorate.xml" % count))
                ET.ElementTree(other).write(os.path.join(args.keep, "%d-upstream.xml" % count))
    tap.report("the runs have statuses that upstream would have written otherwise", count > 0, [])
    tap.empty("upstream plans no further harm for any of these %d statuses" % count, breaches)
    check_sbd(sbd_runs)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
