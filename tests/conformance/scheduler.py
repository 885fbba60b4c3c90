#!/usr/bin/env python3
# check: quick, 30 s
"""The project's recorded cluster states: crm_simulate must decide about each what upstream did.
Speaks TAP, one test a state.

  scheduler/NAME    in scheduler.tar.xz (see sched_archive.py), recorded by Pacemaker 3.0.0
  old-syntax/NAME   there too, recorded by 2.1.5: the actions must be equal
  found/NAME        states that once were decided differently (lib/sched/case.py; sched_record.py adds one)

sched_decision.py says what is compared. In a difference, "-" is a line that only upstream has and "+" one
that only Quorate has. The states that are decided otherwise are in otherwise.list (see sched_listed.py)."""

import functools
import glob
import os
import shlex
import sys
import tarfile
import tempfile

from lib.sched.archive import ARCHIVE
from lib.sched.case import Case, Result, read, simulate, simulate_text
from lib.sched.modern import modern_text
from sched_decision import decision, detailed_difference, difference
from sched_suite import BINARY, ENV, parser, run_cases

HERE = os.path.dirname(os.path.abspath(__file__))


def check_state(base):
    summary = read(base + ".summary")
    status = 1 if summary.endswith("exit status 1\n") else 0
    wanted = Result(summary + read(base + ".scores"), read(base + ".dot"), read(base + ".exp"), status)
    got = simulate(BINARY, base + ".xml", ["-S"], ENV)
    got.text += simulate(BINARY, base + ".xml", ["-sSQ"], ENV).text
    return detailed_difference(got, wanted)


def check_old_syntax(state, dot):
    got = simulate(BINARY, state, ["-R"], ENV)
    return difference(decision("", got.dot), decision("", read(dot)), ["actions"])


def check_found(path):
    case, lines = Case.load(path), []
    versions = (case.runs, modern_text(case.cib)[0], ()), (case.old_runs, case.cib, ["scores"])
    for runs, cib, without in versions:
        for args, wanted in runs:
            # With -U, Quorate prints no headings, as 2.1.5.
            unmarked = ["status", "summary"] if {"-U", "-sU"} & set(args) else []
            found = detailed_difference(simulate_text(BINARY, cib, args, ENV), wanted, [*without, *unmarked])
            lines += ["%s   with %s" % (line, shlex.join(args)) for line in found]
    return lines


def cases(archive):
    def names(folder, suffix):
        return sorted(os.path.basename(x)[: -len(suffix)] for x in glob.glob(folder + "/*" + suffix))

    for name in names(archive + "/scheduler", ".xml"):
        yield "scheduler/" + name, functools.partial(check_state, "%s/scheduler/%s" % (archive, name))
    for name in names(archive + "/old-syntax", ".dot"):
        files = "%s/states/%s.xml" % (archive, name), "%s/old-syntax/%s.dot" % (archive, name)
        yield "old-syntax/" + name, functools.partial(check_old_syntax, *files)
    for name in names(HERE + "/found", ".case"):
        yield "found/" + name, functools.partial(check_found, "%s/found/%s.case" % (HERE, name))


def main():
    options = parser(__doc__).parse_args()
    with tempfile.TemporaryDirectory() as tmp:
        with tarfile.open(ARCHIVE) as archive:
            archive.extractall(tmp)
        return run_cases(options, dict(cases(tmp)), "otherwise")


if __name__ == "__main__":
    sys.exit(main())
