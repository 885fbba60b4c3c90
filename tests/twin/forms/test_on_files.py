#!/usr/bin/env python3
# check: full forms, 5 s: --sample
# check: rest long-lab, 60 s
"""With CIB_file, each form of forms.txt has the exit status, the output and the resulting CIB of Pacemaker
2.1.5 or 3.0.0 (TAP)."""
import argparse
import collections
import functools
import os
import socket
import subprocess
import sys

from lib import faults, tap, tree, upstream
from lib.twin import stacks
import setting
import table

# The forms whose failure has kept a service down or a monitor blind, and those that 2.1.5 gets wrong
SAMPLE = r"-t reboot|crm_mon -1X|--uname|>&-|#3\.0"


def run(args):
    socket.sethostname(setting.NODES[0])
    stacks.prepare(args.build, upstream.pcs())
    stacks.write_script("/usr/sbin/fence_dummy", setting.FENCE_AGENT)
    roots = {"Quorate": args.build, "2.1.5": upstream.root(), "3.0.0": upstream.root("trixie")}
    sides = {name: stacks.Stack(name, root) for name, root in roots.items()}
    files = sides["2.1.5"].run("crm_simulate -x cib.xml -S -O cib.xml",
                               {"cib.xml": setting.before_start()}).files
    tap.report("the test cluster runs its resources", "db_promote_0" in files["cib.xml"])
    forms, verdicts = list(table.forms("file", SAMPLE if args.sample else args.only)), collections.Counter()
    tap.empty("every named difference has a row",
              faults.unknown_differences(form.name for form in forms if form.name))
    for form in forms:
        @functools.cache
        def outcome(side, form=form):
            return sides[side].run("T=$PWD/t; mkdir t; " * ("$T" in form.command) + form.command, files)
        verdicts[table.judge(form, outcome("Quorate"), outcome)] += 1
    tap.note("%d forms: %s" % (len(forms), dict(verdicts)))
    return tap.finish()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", type=os.path.realpath, metavar="DESTDIR",
                        default=tree.BUILD + "/installed")
    parser.add_argument("--only", default="", metavar="REGEX", help="selects lines of forms.txt")
    parser.add_argument("--sample", action="store_true", help="only the most important forms")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    args = parser.parse_args()
    if args.inside:
        return run(args)
    if os.getuid() != 0:
        tap.skip_all("needs root")
    upstream.root()     # all is fetched here, because there is no network inside
    upstream.root("trixie")
    upstream.pcs()
    private = [tree.source("tests/interop/private.sh"), "unshare", "--uts"]
    return subprocess.run([*private, sys.executable, "-B", *sys.argv, "--inside"]).returncode


if __name__ == "__main__":
    sys.exit(main())
