#!/usr/bin/env python3
"""Writes the tables of doc/known-faults.md from the register, and prints the number of records."""
import collections
import pathlib

from lib import faults, tree


def main():
    records, page = faults.records(), pathlib.Path(tree.source(faults.PAGE))
    page.write_text(faults.with_tables(page.read_text("utf-8"), records), "utf-8")
    counts = collections.Counter((record.harm, record.kind) for record in records)
    print(f"{'harm':10}", *(f"{kind:>7}" for kind in faults.KINDS))
    for harm in faults.HARMS:
        print(f"{harm:10}", *(f"{counts[harm, kind]:7}" for kind in faults.KINDS))


if __name__ == "__main__":
    main()
