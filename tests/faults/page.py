#!/usr/bin/env python3
"""Writes the tables of doc/known-faults.md and doc/differences.md from the records, and counts those."""
import collections
import pathlib

from lib import faults, tree


def main():
    for page in (pathlib.Path(tree.source(name)) for name in faults.PAGES):
        page.write_text(faults.with_tables(page.read_text("utf-8"), faults.records()), "utf-8")
    counts = collections.Counter((fault.harm, fault.kind) for fault in faults.known_faults())
    print(f"{'harm':10}", *(f"{kind:>7}" for kind in faults.KINDS))
    for harm in faults.HARMS:
        print(f"{harm:10}", *(f"{counts[harm, kind]:7}" for kind in faults.KINDS))
    differences = faults.differences()
    print(f"{len(differences)} differences, of which {sum(not d.tests() for d in differences)} name no test")


if __name__ == "__main__":
    main()
