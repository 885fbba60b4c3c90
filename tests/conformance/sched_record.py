#!/usr/bin/env python3
"""Adds a state to tests/conformance/found: what upstream's crm_simulate decides about it, and what it taught.

usage: sched_record.py [--old] NAME INPUT.xml LESSON [ARGS ...]

Each of ARGS is the options of one run in one text ('-S' '-sSQ' when there is none), for example
'-S -d node1 -t "2024-01-01"'. Pacemaker 3.0.0 is asked; with --old, for dropped syntax, 2.1.5 too.
Writes found/NAME.case."""
import argparse, os, shlex, sys

from lib.sched.case import Case, environment, read, simulate_text, upstream_simulator
from lib.sched.modern import modern_text

HERE = os.path.dirname(os.path.abspath(__file__))


def record(command, cib, texts):
    runs = []
    for args in map(shlex.split, texts):
        runs.append((args, simulate_text(command, cib, args, environment())))
        if not runs[-1][1].graph:
            sys.exit("upstream decides nothing: %s" % runs[-1][1].text)
    return runs


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("--old", action="store_true")
    ap.add_argument("name")
    ap.add_argument("input")
    ap.add_argument("lesson")
    ap.add_argument("args", nargs="*")
    options, rest = ap.parse_known_args()
    case, texts = Case(options.lesson, read(options.input)), (options.args + rest) or ["-S", "-sSQ"]
    case.runs = record(upstream_simulator(), modern_text(case.cib)[0], texts)
    case.old_runs = record(upstream_simulator("bookworm"), case.cib, texts) if options.old else []
    case.save(os.path.join(HERE, "found", options.name + ".case"))


main()
