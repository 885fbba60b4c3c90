#!/usr/bin/env python3
"""Pacemaker's own regression cases, decided by Quorate's crm_simulate. Speaks TAP, one test a case.

The cases are not this project's to pass on. They are read from these folders of the one that
QUORATE_CONFORMANCE names; each has NAME.xml, NAME.dot, NAME.summary and perhaps args.json (more arguments).

  scheduler-3.0, newer, newer/small   recorded by Pacemaker 3.0: actions, orderings and summary must be equal
  scheduler                           recorded by 2.1.5, with old syntax: the actions must be equal, unless
                                      the case of that name in scheduler-3.0 shows upstream's correction

In a difference, "-" is a line that only upstream has and "+" one that only Quorate has."""

import argparse
import fnmatch
import json
import os
import sys

from sched_case import environment, read, simulate
from sched_decision import PARTS, decision, difference, parts_of

BUILD = os.environ.get("top_builddir", ".")
BINARY = os.path.join(BUILD, "tools", "crm_simulate")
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


def check(root, case, extra, env):
    result = simulate(BINARY, os.path.join(root, case + ".xml"), ["-S", *extra], env)
    lines = [] if result.status == 0 else ["status + %s" % result.status]
    parts = FOLDERS[os.path.dirname(case)]
    return lines + difference(decision(result.text, result.dot), recorded(root, case), parts)


def is_chosen(case, patterns):
    names = (case, os.path.basename(case))
    return not patterns or any(fnmatch.fnmatch(name, pattern) for name in names for pattern in patterns)


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("pattern", nargs="*", help="NAME or FOLDER/NAME, with wildcards: 'bundle-*' 'newer/*'")
    ap.add_argument("-q", "--quiet", action="store_true", help="leave out the cases that pass")
    ap.add_argument("-n", "--lines", type=int, default=20, help="lines shown of each difference (20)")
    options = ap.parse_args()
    root = os.environ.get("QUORATE_CONFORMANCE")
    if not root:
        print("1..1\nok 1 - cases of upstream # SKIP QUORATE_CONFORMANCE names no folder")
        return 0
    env = environment(os.environ.get("PCMK_schema_directory", os.path.join(BUILD, "xml")))
    todo = [(case, extra) for case, extra in cases(root) if is_chosen(case, options.pattern)]
    if not todo:
        sys.exit("no case in %s matches %s" % (root, " ".join(options.pattern)))
    print("1..%d" % len(todo), flush=True)
    failed = 0
    for number, (case, extra) in enumerate(todo, 1):
        lines = check(root, case, extra, env)
        failed += bool(lines)
        if lines:
            print("not ok %d - %s # differs: %s" % (number, case, ", ".join(parts_of(lines))))
            print("".join("#   %s\n" % line for line in lines[: options.lines]), end="", flush=True)
        elif not options.quiet:
            print("ok %d - %s" % (number, case), flush=True)
    print("# %d of %d cases agree" % (len(todo) - failed, len(todo)))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
