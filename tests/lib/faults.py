"""The register of known faults (tests/faults/README.md), and the manual's page that is made from it."""
import collections
import configparser
import dataclasses
import glob
import os
import re

from lib import tap, tree

PAGE = "doc/known-faults.md"
HARMS = ("twice", "fenced", "down", "disturbed", "answer", "other")
KINDS = ("own", "shared", "price")
TABLE = re.compile(r"^<!--faults: (\w+) (\w+)-->\n(?:\n?\|.*\n)*", re.M)
HEAD = "\n\n| symptom | trigger | remedy |\n|---|---|---|\n"
EXCUSED = re.compile(r"^# excused by ([a-z0-9-]+): (\d+) seeds", re.M)


@dataclasses.dataclass
class Record:
    name: str
    file: str
    harm: str
    kind: str
    symptom: str
    trigger: str
    remedy: str
    upstream: str
    test: str
    frequent: str = "no"

    def tests(self):
        return self.test.strip().splitlines()

    def cells(self):
        return [" ".join(cell.split()) for cell in (self.symptom, self.trigger, self.remedy)]


def records_in(path):
    parser = configparser.ConfigParser(interpolation=None)
    try:
        parser.read(path, encoding="utf-8-sig")
    except (configparser.Error, UnicodeError) as error:
        raise tap.Failure(f"{path}: {error}") from None
    for name in parser.sections():
        try:
            yield Record(name, os.path.basename(path), **parser[name])
        except TypeError as error:
            raise tap.Failure(f"{path}: [{name}] has wrong fields: {error}") from None


def records():
    paths = sorted(glob.glob(tree.source("tests/faults/*.ini")))
    return [record for path in paths for record in records_in(path)]


def row(record):
    symptom, trigger, remedy = record.cells()
    return f"| {symptom} <!--{record.name}--> | {trigger} | {remedy} |\n"


def with_tables(page, all_records):
    """The page's text, with a new table after each comment <!--faults: KIND HARM-->."""
    def table(found):
        rows = [row(record) for record in all_records if (record.kind, record.harm) == found.groups()]
        return "".join([found[0].partition("\n")[0], HEAD, *rows])

    return TABLE.sub(table, page)


def excused_seeds(output):
    """By record, from what the simulator or the soak has printed."""
    seeds = collections.Counter()
    for name, count in EXCUSED.findall(output):
        seeds[name] += int(count)
    return seeds
