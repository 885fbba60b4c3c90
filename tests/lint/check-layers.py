#!/usr/bin/env python3
"""Every #include goes the way that the tables in doc/design/architecture.md allow, the ways make no cycle,
even between top-level folders, and no folder is crowded."""
from __future__ import annotations

import os
import re
import sys
from collections import Counter

import layers
from layers import HIGHEST, TOP, top_of

INCLUDE = re.compile(r'^#include "([^"]+)/([^"/]+)"', re.MULTILINE)
MOST_SOURCES = 40
# It serves the reasons and the what-if analysis, and writes that result as a node attribute.
SCHEDULER_DAEMON = "pengine/daemon"
DAEMON_REACHES_UP_TO = ("analysis", "pacemaker/attrd")
FOLDERS = layers.folders()
ORDERS = layers.orders()
PARENTS = {path: folder for folder, order in ORDERS.items() for path in order}


def fault_inside(folder: str, here: str, there: str) -> str | None:
    """Between the sub-folders of one folder. The headers directly in the folder are open to all of them."""
    order = ORDERS.get(folder, [])
    if there in (here, folder) or (here in order and order.index(there) < order.index(here)):
        return None
    return f"{there} does not come before {here}"


def fault_of(here: str, there: str, header: str) -> str | None:
    """Why a file in `here` may not include a header of `there`, if so."""
    user, used = PARENTS.get(here, here), PARENTS.get(there, there)
    if there == "corosync":  # "corosync/cmap.h" and the like: the installed headers
        return None
    if user == used:
        return fault_inside(user, here, there)
    if used not in FOLDERS[user].uses:
        return f"{user} does not use {used}"
    is_insider = user.startswith(used + "/") or used in FOLDERS[user].uses_all_of
    if not is_insider and not FOLDERS[used].offers(header):
        return f"{used} does not offer it"
    return None


def wrong_includes(sources: list[str]) -> list[str]:
    """A sentence for each #include that the tables do not allow."""
    wrong = []
    for source in sources:
        here = os.path.dirname(source)
        if here not in FOLDERS and here not in PARENTS:
            wrong.append(f"{source}: {here}/ is in no table")
            continue
        for there, header in INCLUDE.findall((TOP / source).read_text()):
            fault = fault_of(here, there, header)
            if fault is not None:
                wrong.append(f"{source} includes {there}/{header}: {fault}")
    return wrong


def cycle(uses: dict[str, set[str]]) -> list[str]:
    """The folders of which each uses another of them; none when all arrows go one way."""
    left = dict(uses)
    while True:
        free = [name for name, used in left.items() if used.isdisjoint(left)]
        if not free:
            return sorted(left)
        for name in free:
            del left[name]


def uses_of_top_folders() -> dict[str, set[str]]:
    """Without those of the scheduler's daemon that may go upward."""
    uses: dict[str, set[str]] = {top_of(name): set() for name in FOLDERS}
    for name, folder in FOLDERS.items():
        excepted = DAEMON_REACHES_UP_TO if name == SCHEDULER_DAEMON else ()
        uses[top_of(name)] |= {top_of(used) for used in folder.uses if used not in excepted} - {top_of(name)}
    return uses


def main() -> int:
    top_uses = uses_of_top_folders()
    sources = sorted(str(path.relative_to(TOP)) for top in top_uses for path in (TOP / top).rglob("*.[ch]"))
    named = {use for folder in FOLDERS.values() for use in folder.uses} | ORDERS.keys()
    sizes = Counter(map(os.path.dirname, sources))
    unknown = [f"{name} has no row" for name in sorted(named - FOLDERS.keys())]
    unknown += [f"{name} has no sources" for name in PARENTS if name not in sizes]
    return layers.report([
        ("the tables name their folders", unknown),
        (f"{len(sources)} files include only what the tables allow", wrong_includes(sources)),
        ("the folders use each other in no cycle", cycle({name: set(f.uses) for name, f in FOLDERS.items()})),
        ("nor do the top-level folders", cycle(top_uses)),
        ("only the scheduler's daemon reaches up into analysis",
         [f"{top} uses it" for top in top_uses if "analysis" in top_uses[top] and top not in HIGHEST]),
        (f"no folder has more than {MOST_SOURCES} sources and headers",
         [f"{folder} has {size}" for folder, size in sizes.items() if size > MOST_SOURCES]),
    ])


if __name__ == "__main__":
    sys.exit(main())
