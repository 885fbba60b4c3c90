#!/usr/bin/env python3
"""crm_simulate keeps a large CIB in a pool of memory, and decides and saves it like a small one. TAP."""
import os
import re
import subprocess
import sys

SIMULATE = os.path.join(os.environ.get("top_builddir", "."), "tools", "crm_simulate")
GENERATOR = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../bench/sched_cluster.py")
LARGE = 300000
PADDINGS = {
    "a tree in the pool": " " * LARGE,
    "a tree that outgrows the pool": '<pad a="" b=""/>' * (LARGE // 16),
    "a tree that libxml2 reads": "text &amp; more " * (LARGE // 16),
}


def simulate(cib):
    """What is printed, the graph and the resulting CIB, without the padding and the time of day"""
    text = subprocess.run([SIMULATE, "-p", "-S", "-f", "node2", "-G", "-", "-O", "-"], input=cib, text=True,
                          stdout=subprocess.PIPE, check=True).stdout
    return re.sub(r' *<pad .*\n|"\d{10}"', "", text)


def similar_values_stay_apart(cib):
    """Equal values share their memory. These differ in one byte, at each place of each length."""
    values = ["x" * at + sign + "x" * (length - at - 1)
              for length in range(1, 40) for at in range(length) for sign in "xy"] + [""]
    padding = "".join('<pad a="%s"/>' % value for value in values) + " " * LARGE
    saved = subprocess.check_output([SIMULATE, "-p", "-Q", "-O", "-"], text=True,
                                    input=cib.replace("<status>", "<status>" + padding))
    return re.findall(r'<pad a="(.*)"/>', saved) == values


def main():
    cib = subprocess.check_output([sys.executable, GENERATOR, "3", "4"], text=True)
    expected = simulate(cib)
    print("1..%d" % (len(PADDINGS) + 1))
    for number, (name, padding) in enumerate(PADDINGS.items(), 1):
        same = simulate(cib.replace("<status>", "<status>" + padding)) == expected
        print("%s %d - %s" % ("ok" if same else "not ok", number, name))
    apart = similar_values_stay_apart(cib)
    print("%s %d - similar values stay apart" % ("ok" if apart else "not ok", len(PADDINGS) + 1))


main()
