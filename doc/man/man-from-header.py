#!/usr/bin/env python3
"""man-from-header.py HEADER TEXT: the man page of a client library on stdout.

In TEXT, @FUNCTIONS@ becomes the names of the header's functions, and a line "@ PATTERN..." begins an entry
with the prototypes that match. Every function must have exactly one entry. Without TEXT it prints the
names."""
import fnmatch
import re
import sys
import textwrap
from pathlib import Path

WIDTH = 70      # of a prototype, on a terminal with 80 columns


def prototypes(header: str) -> dict[str, str]:
    found = re.findall(r"(?m)^((?:cs_error_t |const char \*)(\w+)\([^;{]*;)", header)
    return {name: " ".join(prototype.split()) for prototype, name in found}


def entry(patterns: list[str], left: dict[str, str]) -> str:
    """Takes the functions out of left."""
    lines = []
    for pattern in patterns:
        names = fnmatch.filter(left, pattern)
        if not names:
            sys.exit(f"{sys.argv[2]}: {pattern} matches no function that still lacks an entry")
        for name in names:
            # lines break only between parameters
            whole = re.sub(r"(?<!,) ", "~", left.pop(name))
            wrapped = textwrap.fill(whole, WIDTH, subsequent_indent="    ", break_long_words=False)
            lines.append(wrapped.replace("~", " ").replace(name, rf"\fB{name}\fR", 1))
    return "\n".join([".PP", ".nf", *lines, ".fi", '.IP "" 4'])


def main() -> None:
    left = prototypes(Path(sys.argv[1]).read_text(encoding="utf-8"))
    if len(sys.argv) == 2:
        print(*left)
        return
    text = Path(sys.argv[2]).read_text(encoding="utf-8").replace("@FUNCTIONS@", ", ".join(left))
    text = re.sub(r"(?m)^@ (.*)", lambda line: entry(line[1].split(), left), text)
    if left:
        sys.exit(f"{sys.argv[2]} does not describe {', '.join(left)}")
    sys.stdout.write(text)


if __name__ == "__main__":
    main()
