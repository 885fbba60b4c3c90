"""What the tests of recorded states have in common: options, choice of cases by name, and TAP."""

import argparse
import concurrent.futures
import fnmatch
import os
import sys

from lib import tap, tree
from lib.sched.case import environment
from sched_decision import parts_of
from sched_listed import Listed

BINARY = tree.program("tools/crm_simulate")
ENV = environment(os.environ.get("PCMK_schema_directory", tree.SCHEMAS))
JOBS = 4


def parser(description):
    ap = argparse.ArgumentParser(description=description, formatter_class=argparse.RawTextHelpFormatter)
    ap.add_argument("pattern", nargs="*", help="NAME or FOLDER/NAME, with wildcards: 'bundle-*' 'newer/*'")
    ap.add_argument("-q", "--quiet", action="store_true", help="leave out the cases that pass")
    ap.add_argument("-n", "--lines", type=int, default=20, help="lines shown of each difference (20)")
    ap.add_argument("--record", action="store_true", help="record the differences of the listed cases")
    return ap


def is_chosen(case, patterns):
    names = (case, os.path.basename(case))
    return not patterns or any(fnmatch.fnmatch(name, pattern) for name in names for pattern in patterns)


def run_cases(options, cases, list_name):
    """cases: for each name a function that returns the lines of its difference. Returns the exit status."""
    listed = Listed(list_name)
    chosen = [case for case in cases if is_chosen(case, options.pattern)]
    if not chosen:
        sys.exit("no case matches %s" % " ".join(options.pattern))
    failed = 0
    results = concurrent.futures.ThreadPoolExecutor(JOBS).map(lambda case: cases[case](), chosen)
    for case, lines in zip(chosen, results):
        if options.record:
            listed.record(case, lines)
        lines = listed.unexpected(case, lines)
        failed += bool(lines)
        if lines:
            tap.report("%s # differs: %s" % (case, ", ".join(parts_of(lines))), False, lines[: options.lines])
        elif not options.quiet:
            tap.report(case, True)
    known = len(listed.names.intersection(chosen))
    tap.note("%d cases, %d of them in %s.list; %d fail" % (len(chosen), known, list_name, failed))
    return tap.finish()
