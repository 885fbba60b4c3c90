"""The register of known faults and of differences from upstream (tests/faults/README.md), and the manual's
pages that are made from it."""
import collections
import configparser
import dataclasses
import glob
import os
import re

from lib import tap, tree

FAULTS_PAGE, DIFFERENCES_PAGE = PAGES = ("doc/known-faults.md", "doc/differences.md")
HARMS = ("twice", "fenced", "down", "disturbed", "answer", "other")
KINDS = ("own", "shared")
NO_TEST = "not named"
# a comment such as <!--faults: own down-->, and what was generated for it
TABLE = re.compile(r"^<!--((?:faults|differences): [\w ]+)-->\n.*?^<!--end-->\n", re.M | re.S)
EXCUSED = re.compile(r"^# excused by ([a-z0-9-]+): (\d+) seeds", re.M)


def one_line(text):
    return " ".join(text.split())


@dataclasses.dataclass
class Fault:
    name: str
    file: str
    harm: str
    kind: str
    symptom: str
    trigger: str
    remedy: str
    upstream: str
    test: str
    everyday: str = "no"
    frequent: str = "no"

    def tests(self):
        return self.test.strip().splitlines()

    def place(self):
        """The page, and the name of its table."""
        section = "everyday" if self.everyday == "yes" else f"{self.kind} {self.harm}"
        return FAULTS_PAGE, "faults: " + section

    def rank(self):
        return HARMS.index(self.harm) if self.harm in HARMS else len(HARMS)

    def cells(self):
        way, _, seen = self.upstream.partition(":")
        upstream = one_line(seen) or way + "."
        return {"symptom": self.symptom, "trigger": self.trigger, "remedy": self.remedy,
                "upstream": upstream[0].upper() + upstream[1:]}

    def note(self):
        return ""


@dataclasses.dataclass
class Difference:
    name: str
    file: str
    case: str
    upstream: str
    quorate: str
    test: str
    remedy: str = ""
    detail: str = ""
    ordinary: str = ""
    frequent: str = "no"

    def tests(self):
        return [] if self.test == NO_TEST else self.test.strip().splitlines()

    def place(self):
        return DIFFERENCES_PAGE, "differences: " + self.file.removesuffix(".ini")

    def rank(self):
        return 0

    def cells(self):
        see = f"See the note on `{self.name}` below." if self.detail else ""
        if self.file == "migration.ini":
            return {"if you have": self.case, "upstream": self.upstream, "Quorate": f"{self.quorate} {see}",
                    "what to do": self.remedy}
        return {"case": self.case, "upstream": self.upstream,
                "Quorate": f"{self.quorate} {self.remedy} {see}"}

    def note(self):
        """A paragraph, or a list with its introduction, for below the table."""
        if not self.detail:
            return ""
        text, *items = map(one_line, self.detail.split("\n- "))
        return f"\n**`{self.name}`:** {text}\n" + "\n" * bool(items) + "".join(f"- {x}\n" for x in items)


def records_in(pattern, form):
    for path in sorted(glob.glob(tree.source(pattern))):
        parser = configparser.ConfigParser(interpolation=None)
        try:
            parser.read(path, encoding="utf-8-sig")
        except (configparser.Error, UnicodeError) as error:
            raise tap.Failure(f"{path}: {error}") from None
        for name in parser.sections():
            try:
                yield form(name, os.path.basename(path), **parser[name])
            except TypeError as error:
                raise tap.Failure(f"{path}: [{name}] has wrong fields: {error}") from None


def known_faults():
    return list(records_in("tests/faults/*.ini", Fault))


def differences():
    return list(records_in("tests/faults/differences/*.ini", Difference))


def records():
    return known_faults() + differences()


def unknown_differences(names):
    return sorted(set(names) - {record.name for record in differences()})


def row(record):
    first, *others = map(one_line, record.cells().values())
    return "| " + " | ".join([f"{first} <!--{record.name}-->", *others]) + " |\n"


def table(chosen):
    if not chosen:
        return ""
    columns = chosen[0].cells()
    return "".join(["\n| ", " | ".join(columns), " |\n", "|---" * len(columns), "|\n",
                    *map(row, chosen), *(record.note() for record in chosen)])


def with_tables(page, all_records):
    """The page's text, with each of its tables made again from the records."""
    def made(found):
        chosen = sorted((r for r in all_records if r.place()[1] == found[1]), key=lambda r: r.rank())
        return f"<!--{found[1]}-->\n{table(chosen)}\n<!--end-->\n"

    return TABLE.sub(made, page)


def excused_seeds(output):
    """By record, from what the simulator or the soak has printed."""
    seeds = collections.Counter()
    for name, count in EXCUSED.findall(output):
        seeds[name] += int(count)
    return seeds
