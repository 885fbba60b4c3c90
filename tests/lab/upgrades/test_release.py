#!/usr/bin/env python3
# check: never, 900 s
"""Hosts with our packages move from Debian 12 to Debian 13, one after the other, while the cluster runs a web
service (TAP).

--packages: folder with the packages made on Debian 12; --later: with those made on Debian 13, which the test
makes itself without it."""
import os

from lib import tree
from lib.hosts import labtest
from lib.hosts.release import NAME, Release
from lib.hosts.source import Source


def parts(args):
    work = labtest.work_folder(NAME)
    if args.later:
        return Release(args.packages, args.later, work)
    source = Source("trixie", work)
    return [source, Release(args.packages, source.packages, work)]


if __name__ == "__main__":
    parser = labtest.parser()
    parser.add_argument("--packages", default=os.path.join(tree.BUILD, "packages"))
    parser.add_argument("--later")
    labtest.main(parts, parser)
