#!/usr/bin/env python3
"""Fails when no test cites a name of doc/differences.md (TAP).

A citation is [NAME], or the name as the first argument of row(), beside(), Named() or Cause(). The bare word
does not count, since some names are also values of options."""
import collections
import os
import re
import sys

from lib import register, tap, tree
from tracked import tracked

CITATION = re.compile(r"""(?:^|[\s"])\[([a-z0-9-]+)\]|\b(?:row|beside|Named|Cause)\("([a-z0-9-]+)",""", re.M)


def main():
    os.chdir(tree.SOURCE)
    cited = collections.defaultdict(set)
    for path in tracked():
        if path.startswith("tests/") and path.endswith((".py", ".c", ".sh", ".txt")):
            with open(path, encoding="utf-8", errors="replace") as file:
                for found in CITATION.finditer(file.read()):
                    cited[found[1] or found[2]].add(path)
    names = sorted(register.names())
    tap.report("doc/differences.md has named rows", bool(names), [])
    for name in names:
        tap.note(f"{name}: {' '.join(sorted(cited[name]))}")
    tap.empty("a test cites each name", [f"no test has [{name}]" for name in names if not cited[name]])
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
