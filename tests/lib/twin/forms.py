"""Reads twin/forms/forms.txt, the list of fixed command lines. Its first comment has the format."""
import dataclasses
import re

from lib import tap, tree

PATH = "tests/twin/forms/forms.txt"
PLACES = {"file": ("file",), "shadow": ("shadow",), "live": ("live",), "both": ("file", "live"),
          "all": ("file", "shadow", "live")}
VERSIONS = {"2.1": "2.1.5", "3.0": "3.0.0"}
LINE = re.compile(rf"({'|'.join(PLACES)}) (.*?)(?: #(2\.1|3\.0))?( #differs)?((?: # \[[\w-]+\] .*)?)")
MARK = re.compile(r" # \[([\w-]+)\] (.*?)(?= # \[|$)")


@dataclasses.dataclass(frozen=True)
class Form:
    command: str
    places: tuple
    version: str | None
    differs: bool
    marks: tuple        # pairs of a difference's name and what differs


def of_part(wanted):
    found, part = [], None
    with open(tree.source(PATH), encoding="utf8") as file:
        for number, line in enumerate(file.read().splitlines(), 1):
            if line.startswith("==== "):
                part = line.removeprefix("==== ")
            if part != wanted or not line or line.startswith(("#", "==")):
                continue
            fields = LINE.fullmatch(line)
            if not fields:
                raise tap.Explained(f"{PATH}:{number}: a form begins with one of {', '.join(PLACES)}")
            place, command, series, differs, marks = fields.groups()
            found.append(Form(command.replace("NEW", f"new{number}"), PLACES[place], VERSIONS.get(series),
                              bool(differs), tuple(MARK.findall(marks))))
    return found
