#!/usr/bin/env python3
"""The administrator's pages are short and plain, and stand alone (TAP).

The length of a page is counted as by `wc -w`. In a table's cell, a span of code counts as one word, and
comments count as none. The page of known faults counts towards no limit: a new fault must not push out an
explanation."""
import os
import re
import sys

from lib import tap, tree
from tracked import tracked

PAGE = re.compile(r"README\.md|doc/((guide|reference)/)?[^/]+\.md")
TRUST = [f"doc/{name}.md" for name in ("safety", "differences", "testing", "performance")]
FAULTS = "doc/known-faults.md"
MANUAL_WORDS, TRUST_WORDS, CELL_WORDS = 49050, 5250, 25
FOR_PROGRAMMERS = "\n## For programmers\n"      # a last section, which may link anywhere
INSIDE = re.compile(r"\]\([./]*(doc/)?(design|protocol)/")
RELEASE = re.compile(r"\b(Quorate|[Rr]eleases?)( up to| before)? 0\.\d")
UPGRADES = "doc/guide/migration.md"


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def has_long_cell(line):
    shown = re.sub(r"`[^`]*`", "code", re.sub(r"<!--.*?-->", "", line))
    return line.startswith("|") and any(len(cell.split()) > CELL_WORDS for cell in shown.split("|"))


def places(pages, is_wrong):
    return [f"{path}:{number}: {line[:80]}" for path, text in pages.items()
            for number, line in enumerate(text.splitlines(), 1) if is_wrong(line)]


def check_length(what, texts, limit):
    words = sum(len(text.split()) for text in texts)
    tap.note(f"{what}: {words} words")
    tap.report(f"{what} have at most {limit} words", 0 < words <= limit, [f"they have {words}"])


def main():
    os.chdir(tree.SOURCE)
    pages = {path: read(path) for path in tracked() if PAGE.fullmatch(path)}
    check_length("the administrator's pages", [pages[path] for path in pages if path != FAULTS], MANUAL_WORDS)
    check_length("the pages of trust", [pages[path] for path in TRUST], TRUST_WORDS)
    tap.empty(f"a table's cell has at most {CELL_WORDS} words", places(pages, has_long_cell))
    tap.empty("no task leads into doc/design or doc/protocol",
              places({path: text.split(FOR_PROGRAMMERS)[0] for path, text in pages.items()}, INSIDE.search))
    tap.empty("only the steps of an upgrade name a release",
              places({path: text for path, text in pages.items() if path != UPGRADES}, RELEASE.search))
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
