#!/usr/bin/env python3
"""Upgrading a running cluster moves nothing needlessly. Speaks TAP, one test a state.

at-rest.tar.xz holds the project's recorded states as the scheduler of the last release left them when it had
nothing more to do. This scheduler must do nothing there either, except for the corrections that
corrections.list names (see sched_listed.py). sched_rest.py makes the archive."""

import functools
import glob
import os
import sys
import tarfile
import tempfile

from lib.sched.case import simulate
from sched_decision import real_actions
from sched_suite import BINARY, ENV, parser, run_cases

ARCHIVE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "at-rest.tar.xz")


def check(path):
    result = simulate(BINARY, path, ["-R"], ENV)
    if result.status != 0 or not result.graph:
        return ["exit + %s" % result.status]
    return ["actions + " + action for action in real_actions(result.graph)]


def main():
    ap = parser(__doc__)
    ap.add_argument("--archive", default=ARCHIVE, help="another archive of sched_rest.py")
    options = ap.parse_args()
    with tempfile.TemporaryDirectory() as tmp:
        with tarfile.open(options.archive) as archive:
            archive.extractall(tmp)
        paths = sorted(glob.glob(os.path.join(tmp, "*.xml")))
        cases = {os.path.basename(path)[:-4]: functools.partial(check, path) for path in paths}
        return run_cases(options, cases, "corrections")


if __name__ == "__main__":
    sys.exit(main())
