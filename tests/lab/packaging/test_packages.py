# check: full lab, 90 s: --until 'find nothing to do'
"""Debian packages of this source on bare hosts: what apt, crmsh, pcs and sbd make of them, an upgrade while
the cluster runs, to Debian's packages and back with the same configuration (TAP).

./check --rest runs all these steps as a part of test_from_source.py.

--packages: folder with the packages (./package makes them); --release: Debian's name for theirs."""
import os

from lib import tree
from lib.hosts import labtest, roots
from lib.hosts.packages import NAME, Packages

if __name__ == "__main__":
    parser = labtest.parser()
    parser.add_argument("--packages", default=os.path.join(tree.BUILD, "packages"))
    parser.add_argument("--release", default=roots.machine_release())
    labtest.main(lambda args: Packages(args.packages, args.release, labtest.work_folder(NAME)), parser)
