#!/usr/bin/python3
"""Counts the conditions of the cores that have decided an outcome by themselves, once as true and once as
false, in the cores' tests of ./check --quick. The others are written to build-conditions/CORE.txt."""
import argparse
import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cores import CORES
from lib import tree
from workshop import FILES, Workshop, for_objects


def output(*command: str, **more) -> str:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True, **more).stdout.strip()


def counting_options() -> list[str]:
    if subprocess.run([tree.source("packaging/find-compiler.sh"), "gcc"], capture_output=True).returncode:
        sys.exit("Counting conditions needs GCC 16 as gcc.")
    return [for_objects(list(FILES), "CFLAGS = -w -O0 -ftest-coverage -fprofile-arcs -fcondition-coverage"),
            "--eval=%: LIBS += -lgcov"]


def passes(shop: Workshop, test: str) -> bool:
    done = subprocess.run(shop.command(test), cwd=shop.folder, env=shop.environment(), capture_output=True,
                          check=False)
    if done.returncode != 0:
        print(f"{test} has failed, so the figures may be too low.", file=sys.stderr)
    return done.returncode == 0


def count(shop: Workshop, file: str) -> tuple[int, int, list[str]]:
    """The outcomes, those that have decided, and a line for the others. Only lines in which a bug can be
    planted count, which leaves out logging and assertions."""
    deciding = {line for bug in shop.planted(file)[0] for line in range(bug.line, bug.last_line + 1)}
    text = Path(tree.source(file)).read_text().split("\n")
    report = json.loads(output("gcov", "--conditions", "--json-format", "--stdout", file[:-1] + "o",
                               cwd=shop.folder))
    found = [(line["line_number"], decision) for source in report["files"] if source["file"].endswith(file)
             for line in source["lines"] if line["line_number"] in deciding
             for decision in line["conditions"]]
    missing = [f"{file}:{number}: condition {', '.join(str(term + 1) for term in terms)} never decided as "
               f"{value}: {text[number - 1].strip()}\n"
               for number, decision in found for value in ("true", "false")
               if (terms := decision["not_covered_" + value])]
    return sum(d["count"] for _, d in found), sum(d["covered"] for _, d in found), missing


def main() -> int:
    parser = argparse.ArgumentParser(prog="coverage.sh --conditions", description=__doc__)
    parser.add_argument("--core", action="append", choices=CORES, help="default: all")
    args = parser.parse_args()
    options = counting_options()
    shop = Workshop(tree.source("build-conditions"))
    chosen = {name: CORES[name] for name in args.core or CORES}
    for core in chosen.values():
        shop.make(core, shop.tests_of(core, ""), *options)
    for counts in shop.folder.rglob("*.gcda"):
        counts.unlink()
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(lambda test: passes(shop, test),
                                {test for core in chosen.values() for test in shop.tests_of(core, "")}))
    print(f"{'core':12} outcomes  decided")
    for name, core in chosen.items():
        outcomes, decided, missing = zip(*(count(shop, file) for file in core.files))
        (shop.folder / f"{name}.txt").write_text("".join(line for lines in missing for line in lines))
        print(f"{name:12} {sum(outcomes):8} {sum(decided) / sum(outcomes):8.1%}")
    return int(not all(results))


if __name__ == "__main__":
    sys.exit(main())
