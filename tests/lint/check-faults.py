#!/usr/bin/env python3
"""Each excuse names a record of a fault or a difference, each record has a test, and the manual's pages
are those of the records (TAP). tests/faults/README.md has the rules."""
import collections
import glob
import os
import pathlib
import re
import sys

from lib import faults, tap, tree

SEEN = ("daemons", "scheduler", "tool")
UNSEEN = ("no counterpart", "not compared")
CHOICES = {"harm": faults.HARMS, "kind": faults.KINDS, "everyday": ("yes", "no"), "frequent": ("yes", "no")}
# the bare name does not count, since some names are also values of options
CITATION = r'\[{0}\]|\b(row|beside|Named|Cause)\("{0}",'


def read(path):
    return pathlib.Path(path).read_text("utf-8")


def wrong_fields(record):
    for field, values in CHOICES.items():
        if getattr(record, field, values[0]) not in values:
            yield f"{field} must be one of: {', '.join(values)}"
    for column, cell in record.cells().items():
        if not cell.strip() or "|" in cell:
            yield f'the column "{column}" needs a text, without a |'
    yield from wrong_in_fault(record) if isinstance(record, faults.Fault) else wrong_in_difference(record)


def wrong_in_difference(record):
    if record.ordinary and not os.path.isfile(record.ordinary.split()[-1]):
        yield "ordinary must end with the path of a test"


def wrong_in_fault(record):
    if record.kind == "price":
        yield "what a guarantee needs is a difference: move the record to tests/faults/differences"
    if re.match(r"(It|Its|They)\b", record.symptom):
        yield "the symptom must name its subject"
    way, _, what = record.upstream.partition(":")
    ways = SEEN if record.kind == "shared" else SEEN + UNSEEN
    if way not in ways:
        yield f"upstream must begin with one of: {', '.join(ways)}"
    elif way in SEEN and not re.search(r"\d\.\d", what):
        yield "upstream must name the version that was seen"


def missing_tests(record, simulator):
    is_admitted = isinstance(record, faults.Difference) and record.test == faults.NO_TEST
    if not record.tests() and not is_admitted:
        yield "it has no test"
    for test in record.tests():
        kind, _, rest = test.partition(" ")
        if kind == "scenario" and f'{{"{rest}",' not in simulator:
            yield f"there is no {test}"
        if kind in ("scenario", "cluster-sim"):
            if f'KNOWN("{record.name}")' not in simulator:
                yield "the simulator does not know this fault"
        elif not os.path.isfile(test) or test.endswith((".md", ".ini")):
            yield f"there is no test {test}"
        elif not re.search(CITATION.format(re.escape(record.name)), read(test)):
            yield f"{test} does not cite it"


def missing_table(record, tables):
    if record.place() not in tables:
        yield "{} needs a section with the lines <!--{}--> and <!--end-->".format(*record.place())


def of_each(records, check, *arguments):
    return [f"{r.file}: [{r.name}]: {problem}" for r in records for problem in check(r, *arguments)]


def repeated(values):
    return [value for value, count in collections.Counter(values).items() if count > 1]


def main():
    os.chdir(tree.SOURCE)
    records, pages = faults.records(), {path: read(path) for path in faults.PAGES}
    names = [r.name for r in records]
    tables = {(path, name) for path, text in pages.items() for name in faults.TABLE.findall(text)}
    sources = {path: read(path) for path in sorted(glob.glob("tests/sim/**/*.[ch]", recursive=True))}
    tap.empty("each record is complete", of_each(records, wrong_fields))
    tap.empty("nothing has two records",
              repeated(names) + repeated(tuple(r.cells().values())[:2] for r in records))
    tap.empty("each record has a test", of_each(records, missing_tests, "".join(sources.values())))
    tap.empty("each excuse has a record",
              [f"{path}: {name}" for path, text in sources.items()
               for name in re.findall(r'\bKNOWN\(\s*"(.*?)"', text) if name not in names])
    tap.empty("each record has its place in the manual", of_each(records, missing_table, tables))
    tap.empty("each table of the manual has a record", sorted(tables - {r.place() for r in records}))
    tap.empty("the pages are up to date",
              [f"{path}: change the records and not the tables, and run tests/faults/page.py"
               for path, text in pages.items() if text != faults.with_tables(text, records)])
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
