#!/usr/bin/env python3
"""No object file refers to a function or variable of a later sub-folder (doc/design/architecture.md), so the
sub-folders make no cycle. The includes cannot show that where sub-folders share a header."""
from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import layers
from layers import TOP
from lib import tree


def object_of(source: Path) -> Path | None:
    """Automake puts the target's name in front if that has flags of its own."""
    folder = Path(tree.BUILD) / source.parent
    found = [path for prefix in ("", "*-") for path in folder.glob(f"{prefix}{source.stem}.o")]
    return max(found, key=os.path.getmtime, default=None)


def symbols(paths: list[Path]) -> dict[Path, tuple[set[str], set[str]]]:
    """What each object defines, and what it needs."""
    found: dict[Path, tuple[set[str], set[str]]] = {path: (set(), set()) for path in paths}
    listed = subprocess.run(["nm", "-gPA", *paths], capture_output=True, text=True, check=bool(paths)).stdout
    for path, symbol in (line.rsplit(": ", 1) for line in listed.splitlines()):
        name, kind = symbol.split()[:2]
        found[Path(path)][kind == "U"].add(name)
    return found


def faults_of(folder: str, order: list[str]) -> list[str]:
    faults = []
    if folder not in order and any((TOP / folder).glob("*.c")):
        faults.append(f"the sources directly in {folder} have no place in the order")
    lowest: dict[str, tuple[int, Path]] = {}
    needs: list[tuple[int, Path, set[str]]] = []
    for level, place in enumerate(order):
        sources = sorted(path.relative_to(TOP) for path in (TOP / place).glob("*.c"))
        objects = {source: object_of(source) for source in sources}
        tables = symbols([built for built in objects.values() if built is not None])
        for source, built in objects.items():
            if built is None:
                faults.append(f"{source} has no object file: build it first")
                continue
            defined, needed = tables[built]
            needs.append((level, source, needed))
            for name in defined:
                lowest.setdefault(name, (level, source))
    return faults + [f"{source} refers to {name} in {lowest[name][1]}"
                     for level, source, needed in needs for name in sorted(needed & lowest.keys())
                     if lowest[name][0] > level]


if __name__ == "__main__":
    sys.exit(layers.report([(f"each sub-folder of {folder} calls only earlier ones", faults_of(folder, order))
                            for folder, order in layers.orders().items()]))
