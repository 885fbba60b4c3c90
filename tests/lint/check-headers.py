#!/usr/bin/env python3
"""Fails when a test on lab hosts does not say when ./check runs it, or when a header names a stage that
./check lacks: such a test would never run (TAP)."""
import re
import sys
from pathlib import Path

from lib import headers, tap, tree

ON_HOSTS = re.compile(r"tests/(lab|machines|twin/live|twin/forms)/(.*/)?test_[^/]*")


def main():
    stages = set(re.findall(r"\bstated (\w+) ([\w-]+)", Path(tree.source("check")).read_text()))
    stages.add(("never", ""))
    of_makefile = {(mode, "") for mode in headers.GROWING}
    wrong, silent = [], []
    for path in headers.scripts():
        try:
            named = {(run.mode, run.stage) for run in headers.runs_of(path)}
        except tap.Explained as error:
            wrong.append(str(error))
            continue
        wrong += [f"{path}: ./check has no stage '{mode} {stage}'"
                  for mode, stage in sorted(named - stages - of_makefile)]
        if ON_HOSTS.fullmatch(path) and not named & stages:
            silent.append(f"{path}: add a line such as '# check: rest long-lab, 120 s' (tests/README.md)")
    tap.empty("each header names a stage of ./check", wrong)
    tap.empty("each test on lab hosts has a header", silent)
    tap.empty("each lab test is in the folder of a subject",
              [path.name for path in Path(tree.source("tests/lab")).glob("test_*")])
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
