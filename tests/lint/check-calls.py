#!/usr/bin/env python3
"""No object file refers to a function or variable of a later sub-folder (doc/architecture.md), so the
sub-folders make no cycle. The includes cannot show that where sub-folders share a header."""
from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import layers
from layers import TOP

BUILD = Path(os.environ.get("top_builddir", "build"))


def object_of(source: Path) -> Path | None:
    """Automake may put the target's name in front, and libtool hides the objects of libraries."""
    folder = BUILD / source.parent
    found = [path for place in (folder, folder / ".libs") for prefix in ("", "*-")
             for path in place.glob(f"{prefix}{source.stem}.o")]
    return max(found, key=os.path.getmtime, default=None)


def symbols(path: Path) -> tuple[set[str], set[str]]:
    """What an object defines, and what it needs."""
    listed = subprocess.run(["nm", "-gP", path], capture_output=True, text=True, check=True).stdout
    kinds = [line.split()[:2] for line in listed.splitlines()]
    return {name for name, kind in kinds if kind != "U"}, {name for name, kind in kinds if kind == "U"}


def faults_of(folder: str, order: list[str]) -> list[str]:
    faults = []
    if folder not in order and any((TOP / folder).glob("*.c")):
        faults.append(f"the sources directly in {folder} have no place in the order")
    lowest: dict[str, tuple[int, Path]] = {}
    needs: list[tuple[int, Path, set[str]]] = []
    for level, place in enumerate(order):
        for source in sorted(path.relative_to(TOP) for path in (TOP / place).glob("*.c")):
            built = object_of(source)
            if built is None:
                faults.append(f"{source} has no object file: build it first")
                continue
            defined, needed = symbols(built)
            needs.append((level, source, needed))
            for name in defined:
                lowest.setdefault(name, (level, source))
    return faults + [f"{source} refers to {name} in {lowest[name][1]}"
                     for level, source, needed in needs for name in sorted(needed & lowest.keys())
                     if lowest[name][0] > level]


if __name__ == "__main__":
    sys.exit(layers.report([(f"each sub-folder of {folder} calls only earlier ones", faults_of(folder, order))
                            for folder, order in layers.orders().items()]))
