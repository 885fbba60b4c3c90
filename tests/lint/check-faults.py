#!/usr/bin/env python3
"""Each excuse names a record of the register of faults, each record has a test, and the manual's page is
that of the records (TAP). tests/faults/README.md has the rules."""
import collections
import glob
import os
import pathlib
import re
import sys

from lib import faults, register, tap, tree

SEEN = ("daemons", "scheduler", "tool")
UNSEEN = ("no counterpart", "not compared")


def read(path):
    return pathlib.Path(path).read_text("utf-8")


def wrong_fields(record):
    for field, values in (("harm", faults.HARMS), ("kind", faults.KINDS), ("frequent", ("yes", "no"))):
        if getattr(record, field) not in values:
            yield f"{field} must be one of: {', '.join(values)}"
    if not all(record.cells()) or any("|" in cell for cell in record.cells()):
        yield "symptom, trigger and remedy each need a text, without a |"
    if re.match(r"(It|Its|They)\b", record.symptom):
        yield "the symptom must name its subject"
    way, _, what = record.upstream.partition(":")
    ways = SEEN if record.kind == "shared" else SEEN + UNSEEN
    if way not in ways:
        yield f"upstream must begin with one of: {', '.join(ways)}"
    elif way in SEEN and not re.search(r"\d\.\d", what):
        yield "upstream must name the version that was seen"


def missing_tests(record, simulator):
    if not record.tests():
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
        elif f"[{record.name}]" not in read(test):
            yield f"{test} does not cite it"


def missing_row(record, page):
    if record.kind == "price":
        if register.unknown([record.name]):
            yield "doc/differences.md has no row of that name"
    elif (record.kind, record.harm) not in faults.TABLE.findall(page):
        yield f"{faults.PAGE} needs a section with <!--faults: {record.kind} {record.harm}-->"


def of_each(records, check, *arguments):
    return [f"{r.file}: [{r.name}]: {problem}" for r in records for problem in check(r, *arguments)]


def repeated(values):
    return [value for value, count in collections.Counter(values).items() if count > 1]


def main():
    os.chdir(tree.SOURCE)
    records, page = faults.records(), read(faults.PAGE)
    names, sections = [r.name for r in records], {(r.kind, r.harm) for r in records}
    sources = {path: read(path) for path in sorted(glob.glob("tests/sim/**/*.[ch]", recursive=True))}
    tap.empty("each record is complete", of_each(records, wrong_fields))
    tap.empty("each fault has one record",
              repeated(names) + repeated((r.symptom, r.trigger) for r in records))
    tap.empty("each record has a test", of_each(records, missing_tests, "".join(sources.values())))
    tap.empty("each excuse has a record",
              [f"{path}: {name}" for path, text in sources.items()
               for name in re.findall(r'\bKNOWN\(\s*"(.*?)"', text) if name not in names])
    tap.empty("each record has its place in the manual", of_each(records, missing_row, page))
    tap.empty("each table of the page has a record",
              [" ".join(section) for section in faults.TABLE.findall(page) if section not in sections])
    tap.report("the page is up to date", page == faults.with_tables(page, records),
               "run tests/faults/page.py")
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
