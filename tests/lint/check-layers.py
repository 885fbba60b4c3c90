#!/usr/bin/env python3
"""Every #include goes the way that the table in doc/architecture.md allows; the ways make no circle."""
from __future__ import annotations

import fnmatch
import os
import re
import sys
from pathlib import Path

TABLE = "## Who may call what"
INCLUDE = re.compile(r'^#include "([^"]+)/([^"/]+)"', re.MULTILINE)


class Folder:
    """What one row of the table says."""

    def __init__(self, uses: str, offers: str) -> None:
        self.uses = re.findall(r"`([^`]+)`", uses)
        self.all_but = offers.strip().startswith("all but")
        self.patterns = re.findall(r"`([^`]+)`", offers)

    def offers(self, header: str) -> bool:
        named = any(fnmatch.fnmatch(header, pattern) for pattern in self.patterns)
        return named != self.all_but


def read_table(text: str) -> dict[str, Folder]:
    """The rows of the section's table."""
    section = text.split(TABLE, 1)[1].split("\n## ", 1)[0]
    rows = re.findall(r"^\| `([^`]+)` \|(.*?)\|(.*?)\|$", section, re.MULTILINE)
    return {folder: Folder(uses, offers) for folder, uses, offers in rows}


def wrong_includes(top: Path, folders: dict[str, Folder], sources: list[str]) -> list[str]:
    """A sentence for each #include that the table does not allow."""
    wrong = []
    for source in sources:
        here = os.path.dirname(source)
        if here not in folders:
            wrong.append(f"{source}: {here}/ is not in the table")
            continue
        for there, header in INCLUDE.findall((top / source).read_text()):
            if there in (here, "corosync"):  # "corosync/cmap.h" and the like: the installed headers
                continue
            if there not in folders[here].uses:
                wrong.append(f"{source}: {here} does not use {there} ({header})")
            elif not here.startswith(there + "/") and not folders[there].offers(header):
                wrong.append(f"{source}: {there} does not offer {header}")
    return wrong


def circle(folders: dict[str, Folder]) -> list[str]:
    """The folders of which each uses another of them; none when all arrows go one way."""
    left = dict(folders)
    while True:
        free = [name for name, folder in left.items() if not any(used in left for used in folder.uses)]
        if not free:
            return sorted(left)
        for name in free:
            del left[name]


def main() -> int:
    top = Path(os.environ.get("top_srcdir", "."))
    folders = read_table((top / "doc/architecture.md").read_text())
    rooms = sorted({folder.split("/")[0] for folder in folders})
    sources = sorted(str(path.relative_to(top)) for room in rooms for path in (top / room).rglob("*.[ch]"))
    used = {use for folder in folders.values() for use in folder.uses}
    unknown = [f"{use} is not in the table" for use in sorted(used - folders.keys())]
    results = [
        ("the table names its folders", unknown),
        (f"{len(sources)} files include only what the table allows", wrong_includes(top, folders, sources)),
        ("the arrows make no circle", circle(folders)),
    ]
    print(f"1..{len(results)}")
    for number, (name, faults) in enumerate(results, 1):
        print(f"{'not ok' if faults else 'ok'} {number} - {name}")
        for fault in faults:
            print(f"# {fault}")
    return 1 if any(faults for _, faults in results) else 0


if __name__ == "__main__":
    sys.exit(main())
