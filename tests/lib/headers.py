"""The lines in which a test says when ./check runs it, and for about how long:

    # check: MODE [STAGE], SECONDS s[: ARGUMENTS]

A line with a stage is one run in that stage. A line without one is for a test in the Makefile's TESTS, whose
folder decides its stage: MODE is the first that has it. tests/README.md has examples."""
import dataclasses
import os
import re

from lib import tap, tree

GROWING = ["quick", "default", "full"]      # each has the Makefile's tests of those before it
MODES = GROWING + ["rest", "ports", "machines", "never"]
HEADER = re.compile(r"^(?:#|/\*) check: (.*?)(?: \*/)?$", re.M)
FIELDS = re.compile(r"(%s)(?: ([\w-]+))?, (\d+) s(?:: (.+))?" % "|".join(MODES))


@dataclasses.dataclass
class Run:
    path: str
    mode: str
    stage: str
    seconds: int
    arguments: str

    def command(self):
        return f"{self.path} {self.arguments}".rstrip()


def runs_of(path):
    """path: of a script, or of a program whose source is PATH.c; from the top of the sources"""
    source = tree.source(path if path.endswith((".py", ".sh")) else path + ".c")
    if not os.path.exists(source):
        return []
    with open(source, encoding="utf-8", errors="replace") as file:
        lines = HEADER.findall(file.read())
    runs = []
    for line in lines:
        fields = FIELDS.fullmatch(line)
        if not fields:
            raise tap.Explained(f"{path}: 'check: {line}' is not 'check: MODE [STAGE], N s[: ARGUMENTS]'")
        runs.append(Run(path, fields[1], fields[2] or "", int(fields[3]), fields[4] or ""))
    return runs


def scripts():
    """All below tests, sorted."""
    return sorted(os.path.relpath(os.path.join(folder, name), tree.SOURCE)
                  for folder, _, names in os.walk(tree.source("tests"))
                  for name in names if name.endswith((".py", ".sh")))
