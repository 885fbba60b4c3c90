#!/usr/bin/env python3
"""Makes the archive of upgrade.py: brings cluster states to rest with the crm_simulate of an earlier release.

The states are the project's own as a cluster of that release has them, or the files NAME.xml of a folder.
Those that do not come to rest are left out, and named."""

import argparse
import glob
import os
import tarfile
import tempfile

from lib.sched.archive import states
from lib.sched.case import Case, environment, read, simulate
from sched_archive import add
from sched_decision import real_actions

HERE = os.path.dirname(os.path.abspath(__file__))
MOST_TRANSITIONS = 6


def at_rest(binary, text):
    """The CIB after as many simulated transitions as have actions; None if that does not end."""
    with tempfile.TemporaryDirectory() as tmp:
        before, after = os.path.join(tmp, "before.xml"), os.path.join(tmp, "after.xml")
        for _ in range(MOST_TRANSITIONS):
            with open(before, "w") as f:
                f.write(text)
            result = simulate(binary, before, ["-S", "-O", after], environment())
            if result.status != 0 or not result.graph:
                return None
            if not real_actions(result.graph):
                return text
            text = read(after)
    return None


def own_states():
    found = glob.glob(os.path.join(HERE, "found", "*.case"))
    return {**states(), **{os.path.basename(path)[:-5]: Case.load(path).cib for path in found}}


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("earlier", help="crm_simulate of the earlier release")
    ap.add_argument("--folder", help="take the states from there")
    ap.add_argument("--archive", default=os.path.join(HERE, "at-rest.tar.xz"))
    options = ap.parse_args()
    if options.folder:
        paths = glob.glob(os.path.join(options.folder, "*.xml"))
        todo = {os.path.basename(path)[:-4]: read(path) for path in paths}
    else:
        todo = own_states()
    with tarfile.open(options.archive, "w:xz") as archive:
        for name, text in sorted(todo.items()):
            rested = at_rest(options.earlier, text)
            if rested is None:
                print("%s does not come to rest" % name)
            else:
                add(archive, name + ".xml", rested)


if __name__ == "__main__":
    main()
