"""The two tables of doc/design/architecture.md that say which folder may use which."""
from __future__ import annotations

import fnmatch
import os
import re
from pathlib import Path

from lib import tap, tree

TOP = Path(tree.SOURCE)
HIGHEST = ("tools", "web")


class Folder:
    """What one row of the table "Who may call what" says."""

    def __init__(self, uses: str, offers: str) -> None:
        self.uses = names(uses)
        self.uses_all_of = re.findall(r"all of `([^`]+)`", uses)
        self.all_but = offers.strip().startswith("all but")
        self.patterns = names(offers)

    def offers(self, header: str) -> bool:
        named = any(fnmatch.fnmatch(header, pattern) for pattern in self.patterns)
        return named != self.all_but


def names(cell: str) -> list[str]:
    return re.findall(r"`([^`]+)`", cell)


def rows(heading: str) -> list[tuple[str, list[str]]]:
    """The folder and the other cells of each row of the table under a heading."""
    text = (TOP / "doc/design/architecture.md").read_text()
    section = re.split(r"\n#+ ", re.split(rf"\n#+ {heading}\n", text, maxsplit=1)[1], maxsplit=1)[0]
    return [(folder, rest.split("|")) for folder, rest in re.findall(r"(?m)^\| `([^`]+)` \|(.*)\|$", section)]


def top_of(folder: str) -> str:
    return folder.split("/")[0]


def is_granted(user: str, used: str) -> bool:
    if top_of(user) in ("lib", "corosync"):
        return used == "lib/ring"
    if top_of(user) in HIGHEST:
        return top_of(used) not in HIGHEST
    return top_of(used) == "lib"


def folders() -> dict[str, Folder]:
    """With the uses that the list before the table grants."""
    found = {f"tools/{path.parent.name}": Folder("", "") for path in TOP.glob("tools/*/*.c")}
    found |= {folder: Folder(*cells) for folder, cells in rows("Who may call what")}
    for name, folder in found.items():
        folder.uses += [other for other in found if other != name and is_granted(name, other)]
    return found


def orders() -> dict[str, list[str]]:
    """For each folder that has sub-folders, their paths from the lowest to the highest."""
    return {folder: [os.path.normpath(f"{folder}/{name}") for name in names(cells[0])]
            for folder, cells in rows("Subdirectories")}


def report(results: list[tuple[str, list[str]]]) -> int:
    """Prints each test's name and faults as TAP, and returns the exit status."""
    for name, faults in results:
        tap.report(name, not faults, faults)
    return tap.finish()
