#!/usr/bin/env python3
"""Differential fuzzer of the scheduler: cluster states made from nothing, decided by two crm_simulate.

usage: sched_fuzz.py --ours BINARY [--oracle BINARY] [--seeds FROM-TO] [--mutate SHARE] [--options SHARE]
[--keep DIR] [--answers DIR] [--jobs N]

A share of the states is changed in a few more places, and a share run with more options than -S.

States that the oracle refuses (the schema) or does not survive (it aborts, or is not done after 30 s) are
named and counted; ours must still answer. Compared are the exit status, actions, orderings and summary, with
Pacemaker 3.0 on a state without the syntax that it has dropped (lib/sched/modern.py). Differing states are
kept in --keep as SEED.xml beside SEED.args."""
import argparse, collections, concurrent.futures, os, random, shlex, sys
import xml.etree.ElementTree as ET

from lib.sched.case import environment
from lib.sched.generator import Gen
import sched_mutations
from sched_minimise import add_programs, judge, schemas_of


def arguments(r, cib, share):
    """Options of the run: the plain ones, and for a share of the seeds one of the others"""
    args = ["-S"]
    names = [n.get("uname") for n in cib.iter("node_state") if n.get("uname")]
    tickets = [t.get("ticket") for t in cib.iter("rsc_ticket")]
    ops = [(o.get("operation_key"), o.get("operation")) for o in cib.iter("lrm_rsc_op")
           if o.get("operation_key")]
    if r.random() >= share:
        return args
    x = r.random()
    if x < .3 and names:
        args += [r.choice(["-u", "-d", "-f"]), r.choice(names)]
    elif x < .38:
        args += ["-q", r.choice(["true", "false", "0"])]
    elif x < .6 and names and ops:
        args += [r.choice(["-i", "-F"]), "%s@%s=%s" %
                 (r.choice(ops)[0], r.choice(names), r.choice(["0", "1", "5", "7", "8", "9"]))]
    elif x < .75 and tickets:
        args += [r.choice(["-g", "-r", "-b", "-e"]), r.choice(tickets)]
    elif x < .82:
        args += ["-t", r.choice(["2005-020", "2024-05-05 10:00:00Z", "2023-11-14 22:35:00Z"])]
    elif x < .9:
        args += ["-U"]
    elif x < .95:
        args += ["-w", r.choice(["true", "false"])]
    else:
        args += [r.choice(["-a", "-n"])]
    return args


def one(seed, options, env):
    cib = Gen(seed).build()
    r = random.Random(seed)
    if r.random() < options.mutate:
        sched_mutations.mutate(cib, seed)
    args = arguments(r, cib, options.options) if options.options else ["-S"]
    verdict, what = judge(cib, args, options, env)
    if verdict == "crash" and args == ["-S"]:               # perhaps only in the simulated execution
        args = ["-R"]
        verdict, what = judge(cib, args, options, env)
    if verdict == "differ" and options.keep:
        os.makedirs(options.keep, exist_ok=True)
        ET.indent(cib)
        ET.ElementTree(cib).write(os.path.join(options.keep, "%d.xml" % seed))
        with open(os.path.join(options.keep, "%d.args" % seed), "w") as f:
            f.write(shlex.join(args) + "\n")
    return seed, verdict, what


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_programs(ap)
    ap.add_argument("--seeds", default="0-999")
    ap.add_argument("--mutate", type=float, default=0)
    ap.add_argument("--options", type=float, default=0)
    ap.add_argument("--keep")
    ap.add_argument("--jobs", type=int, default=2)
    options = ap.parse_args()
    first, last = (int(x) for x in options.seeds.split("-"))
    env = environment(schemas_of(options.ours))
    counts = collections.Counter()
    run = longest = same_actions = 0
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for seed, verdict, what in pool.map(lambda x: one(x, options, env), range(first, last + 1)):
            counts[verdict] += 1
            same_actions += verdict == "agree" or verdict == "differ" and not {"actions", "ours"} & {
                x.split()[0] for x in what}
            run = run + 1 if verdict == "agree" else 0 if verdict == "differ" else run
            longest = max(longest, run)
            if verdict != "agree":
                print("%d: %s %s" % (seed, verdict, ", ".join(what)), flush=True)
            if sum(counts.values()) % 500 == 0:
                print("%d states, the last %d without a difference" % (sum(counts.values()), run), flush=True)
    print("%s; longest run of agreeing states: %d" %
          (", ".join("%d %s" % (n, v) for v, n in sorted(counts.items())), longest))
    print("%d of the %d that the oracle decides have the same actions" %
          (same_actions, counts["agree"] + counts["differ"]))
    return 1 if counts["differ"] else 0


if __name__ == "__main__":
    sys.exit(main())
