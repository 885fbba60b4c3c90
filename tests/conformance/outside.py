#!/usr/bin/env python3
# check: default, 30 s
"""Pacemaker's own regression cases, decided by Quorate's crm_simulate. Speaks TAP, one test a case.

The cases are not this project's to pass on. They are read from these folders of the one that
QUORATE_CONFORMANCE names; each has NAME.xml, NAME.dot, NAME.summary and perhaps args.json (more arguments).

  scheduler-3.0, newer, newer/small   recorded by Pacemaker 3.0: actions, orderings and summary must be equal
  scheduler                           recorded by 2.1.5, with old syntax: the actions must be equal, unless
                                      the case of that name in scheduler-3.0 shows upstream's correction

In a difference, "-" is a line that only upstream has and "+" one that only Quorate has.
The cases that are decided otherwise are in otherwise.list (see sched_listed.py)."""

import functools
import json
import os
import re
import sys

from lib import tap
from lib.sched.case import read, simulate_text
from lib.sched.modern import FEATURE_SET
from sched_decision import PARTS, decision, difference
from sched_suite import BINARY, ENV, parser, run_cases

FOLDERS = {"scheduler-3.0": PARTS, "newer": PARTS, "newer/small": PARTS, "scheduler": ("actions",)}


def recorded(root, case):
    base = os.path.join(root, case)
    return decision(read(base + ".summary"), read(base + ".dot"))


def is_corrected(root, case):
    """Whether 3.0 chooses other actions than 2.1.5 did in this case of the folder scheduler."""
    folder, name = os.path.split(case)
    newer = "scheduler-3.0/" + name
    if folder != "scheduler" or not os.path.exists(os.path.join(root, newer + ".dot")):
        return False
    return recorded(root, case)["actions"] != recorded(root, newer)["actions"]


def cases(root):
    """(FOLDER/NAME, extra arguments) of each case that has a recorded decision which still holds."""
    for folder in FOLDERS:
        path = os.path.join(root, folder)
        extra = json.loads(read(os.path.join(path, "args.json")) or "{}")
        for name in sorted(f[:-4] for f in os.listdir(path) if f.endswith(".dot")):
            if not is_corrected(root, folder + "/" + name):
                yield folder + "/" + name, extra.get(name, [])


def marked(cib):
    """As the CIB of a 3.0 cluster, to which Quorate applies the meanings that 3.0 has changed."""
    start = re.search(r"<cib\b[^>]*>", cib)
    tag = re.sub(r"\scrm_feature_set=(['\"]).*?\1", "", start[0])
    return cib.replace(start[0], tag.replace("<cib", '<cib crm_feature_set="%s"' % FEATURE_SET), 1)


def check(root, case, extra):
    cib = read(os.path.join(root, case + ".xml"))
    if os.path.dirname(case) != "scheduler":
        cib = marked(cib)
    result = simulate_text(BINARY, cib, ["-S", *extra], ENV)
    lines = [] if result.status == 0 else ["exit + %s" % result.status]
    parts = FOLDERS[os.path.dirname(case)]
    return lines + difference(decision(result.text, result.dot), recorded(root, case), parts)


def main():
    options = parser(__doc__).parse_args()
    root = os.environ.get("QUORATE_CONFORMANCE")
    if not root:
        tap.skip("cases of upstream", "QUORATE_CONFORMANCE names no folder")
        return tap.finish()
    checks = {case: functools.partial(check, root, case, extra) for case, extra in cases(root)}
    return run_cases(options, checks, "otherwise")


if __name__ == "__main__":
    sys.exit(main())
