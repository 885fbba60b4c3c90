#!/usr/bin/env python3
"""Fills the lab's cache with what ./check needs of Debian's packages, so that no test waits for them.
A test that finds something missing fetches it by itself."""
import argparse
import concurrent.futures
import sys

from lib import stand_ins, tap, upstream
from lib.hosts import bmc, certificates, debian13, layers, roots, sbd, unpacked
from lib.hosts import lab as L


def say(text):
    print(text, flush=True)


def layers_of(*stacks):
    return lambda: [layers.archive(stack, say) for stack in stacks]


USUAL = [layers_of("none"), lambda: upstream.commands("bookworm"), L.fencing_library, upstream.pcs,
         lambda: upstream.commands("trixie"), stand_ins.ocf_functions]
FULL = [layers_of("debian", "ours+shells", "debian-remote", "ours-corosync"),
        lambda: roots.bare_root(roots.machine_release()),
        lambda: [unpacked.fence_agents(release) for release in upstream.PACKAGES],
        lambda: unpacked.files(roots.machine_release(), *bmc.SIMULATOR),
        lambda: unpacked.files(roots.machine_release(), *certificates.TOKEN_PACKAGES),
        lambda: [sbd.files(release) for release in upstream.PACKAGES],
        lambda: debian13.folders("ours13-small", say)]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--full", action="store_true", help="also what ./check --full needs")
    jobs = USUAL + (FULL if parser.parse_args().full else [])
    status = 0
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        for done in [pool.submit(job) for job in jobs]:
            try:
                done.result()
            except tap.Explained as error:
                print(error, file=sys.stderr)
                status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
