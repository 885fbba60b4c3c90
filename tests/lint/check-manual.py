#!/usr/bin/env python3
"""The administrator's pages stand alone, and describe the present release (TAP)."""
import os
import re
import sys

from lib import tap, tree
from tracked import tracked

PAGE = re.compile(r"README\.md|doc/((guide|reference)/)?[^/]+\.md")
FOR_PROGRAMMERS = "\n## For programmers\n"      # a last section, which may link anywhere
INSIDE = re.compile(r"\]\([./]*(doc/)?(design|protocol)/")
RELEASE = re.compile(r"\b(Quorate|[Rr]eleases?)( up to| before)? 0\.\d")
UPGRADES = "doc/guide/migration.md"


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def places(pages, is_wrong):
    return [f"{path}:{number}: {line[:80]}" for path, text in pages.items()
            for number, line in enumerate(text.splitlines(), 1) if is_wrong(line)]


def main():
    os.chdir(tree.SOURCE)
    pages = {path: read(path) for path in tracked() if PAGE.fullmatch(path)}
    tap.empty("no task leads into doc/design or doc/protocol",
              places({path: text.split(FOR_PROGRAMMERS)[0] for path, text in pages.items()}, INSIDE.search))
    tap.empty("only the steps of an upgrade name a release",
              places({path: text for path, text in pages.items() if path != UPGRADES}, RELEASE.search))
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
