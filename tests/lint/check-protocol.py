#!/usr/bin/env python3
"""Each page of doc/protocol says what binds Quorate, and has no heading without text (TAP)."""
import os
import re
import sys

from lib import tap, tree
from tracked import tracked

BINDS = "**What binds Quorate.**"
# followed at once by the end of the page, or by a heading that is not below it
EMPTY_HEADING = re.compile(r"(?m)^(#+) .*\n\s*(?:\Z|^(?!\1#)#+ )")


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def main():
    os.chdir(tree.SOURCE)
    pages = {path: read(path) for path in tracked()
             if path.startswith("doc/protocol/") and not path.endswith("README.md")}
    tap.report("doc/protocol has pages", bool(pages), [])
    tap.empty("each page begins with what binds Quorate",
              [path for path, text in pages.items() if BINDS not in text.split("\n#")[0]])
    tap.empty("no heading is empty", [f"{path}: {found[0].splitlines()[0]}" for path, text in pages.items()
                                      for found in EMPTY_HEADING.finditer(text)])
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
