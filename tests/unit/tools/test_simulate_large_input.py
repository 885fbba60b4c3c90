#!/usr/bin/env python3
"""crm_simulate decides and saves a large CIB like a small one. TAP."""
import re
import subprocess
import sys

from lib import tap, tree

SIMULATE = tree.program("tools/crm_simulate")
LARGE = 300000
PADDINGS = {
    "a CIB with many blanks": " " * LARGE,
    "a CIB with many elements": '<pad a="" b=""/>' * (LARGE // 16),
    "a CIB with much text": "text &amp; more " * (LARGE // 16),
}


def simulate(cib):
    """What is printed, the graph and the resulting CIB, without the padding and the time of day"""
    text = subprocess.run([SIMULATE, "-p", "-S", "-f", "node2", "-G", "-", "-O", "-"], input=cib, text=True,
                          stdout=subprocess.PIPE, check=True).stdout
    return re.sub(r' *<pad .*\n|"\d{10}"', "", text)


def similar_values_stay_apart(cib):
    """These differ in one byte, at each place of each length."""
    values = ["x" * at + sign + "x" * (length - at - 1)
              for length in range(1, 40) for at in range(length) for sign in "xy"] + [""]
    padding = "".join('<pad a="%s"/>' % value for value in values) + " " * LARGE
    saved = subprocess.check_output([SIMULATE, "-p", "-Q", "-O", "-"], text=True,
                                    input=cib.replace("<status>", "<status>" + padding))
    return re.findall(r'<pad a="(.*)"/>', saved) == values


def main():
    cib = subprocess.check_output([sys.executable, tree.source("tests/bench/sched_cluster.py"), "3", "4"],
                                  text=True)
    expected = simulate(cib)
    for name, padding in PADDINGS.items():
        tap.report(name, simulate(cib.replace("<status>", "<status>" + padding)) == expected)
    tap.report("similar values stay apart", similar_values_stay_apart(cib))
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
