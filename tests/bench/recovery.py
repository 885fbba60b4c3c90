#!/usr/bin/env python3
"""How long a client misses a service after a crash or a hang, and during a move. Needs root.

Quorate runs beside Debian 13's Pacemaker and that of Debian's testing release, with the operations that pcs
writes. Each stack has two clusters of two hosts. All run at the same time, since they mostly wait.

The faults of a row are spread at random over the monitor's interval, one in each equal part of it. A cleanup
follows each. The table has the mean, and in brackets the least and the most."""
import argparse
import collections
import concurrent.futures
import os
import random
import statistics
import sys
import time

from lib import cibs
from lib.hosts import cluster, debian_testing, labtest, outages
from lib.hosts import lab as L

STACKS = {"quorate": "ours", "debian13": "debian13", "testing": "debian13"}
# interval: of the monitor that finds the fault. cluster: which of a stack's two runs it.
Row = collections.namedtuple("Row", "title members ports fault interval cluster has_checks", defaults=[False])


def on_active(command):
    return lambda site, active: active.sh(command)


def move(site, active):
    other = next(host for host in site.hosts if host.name != active.name)
    active.run("crm_resource", "--move", "-r", "service", "-N", other.name)


def units(title, names, fault, interval, where, checked=False):
    return Row(title, "".join(outages.unit(name, checked) for name in names),
               [outages.UNITS[name] for name in names], fault, interval, where, checked)


ROWS = {
    "unit": units("a killed unit", ["simple1"], on_active("systemctl kill -s KILL simple1"), 60, 0),
    "agent": Row("Apache is killed under its agent", outages.apache(), [80],
                 on_active("kill -KILL $(pidof apache2)"), 10, 0),
    "address": units("a deleted address, with a unit", ["simple1"],
                     on_active(f"ip address del {cluster.VIP}/24 dev eth0"), 10, 1),
    "notifying": units("a move of three notifying units", ["notify1", "notify2", "notify3"], move, 0, 1),
    "checked": units("a move of three simple units with checks", ["simple1", "simple2", "simple3"],
                     move, 0, 1, checked=True),
    "mixed": units("a move of a notifying, a forking and a simple unit", ["notify1", "forking1", "simple1"],
                   move, 0, 1),
    "frozen": units("a frozen unit with a check", ["simple1"], on_active("systemctl kill -s STOP simple1"),
                    10, 1, checked=True),
}


def measure(site, row, runs, dice):
    phases = [row.interval * (part + dice.random()) / runs for part in range(runs)]
    dice.shuffle(phases)
    site.serve(cibs.group("service", outages.address(), row.members))
    with outages.Client(site, row.ports) as client:
        for phase in phases:
            active = site.host_of("ip")
            time.sleep(phase or 3)
            yield client.outage(lambda: row.fault(site, active))
            site.clean_up()


def new_site(stack, number, build):
    lab = L.Lab(f"b-rec-{stack[0]}{number}")
    lab.on_debian13, lab.on_testing = True, stack == "testing"
    lab.down()
    lab.create([STACKS[stack]] * 2, build)
    return outages.Site(lab)


def run_rows(site, stack, names, args):
    dice, results = random.Random(args.seed), {}
    for name in names:
        results[name, stack] = seconds = list(measure(site, ROWS[name], args.runs, dice))
        print(f"{stack}, {name}:", *(f"{each:.2f}" for each in seconds), file=sys.stderr, flush=True)
    return results


def cell(seconds):
    return f"{statistics.mean(seconds):.2f} ({min(seconds):.2f} to {max(seconds):.2f})" if seconds else ""


def title(stack, site):
    version = site.hosts[0].out("pacemakerd", "--version").split()[1]
    return "Quorate" if stack == "quorate" else "Pacemaker " + version


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("--build", required=True, type=os.path.abspath)
    ap.add_argument("--runs", type=int, default=10)
    ap.add_argument("--seed", type=int, default=int(time.time()))
    ap.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS))
    ap.add_argument("--stacks", nargs="+", choices=STACKS, default=list(STACKS))
    args = ap.parse_args()
    if "testing" in args.stacks:
        debian_testing.report_or_skip()
    work = collections.defaultdict(list)
    for stack in args.stacks:
        for name in args.rows:
            if stack == "quorate" or not ROWS[name].has_checks:
                work[stack, ROWS[name].cluster].append(name)
    with concurrent.futures.ThreadPoolExecutor(len(work)) as pool, labtest.teardown():
        sites = {key: new_site(*key, args.build) for key in work}
        list(pool.map(outages.Site.start, sites.values()))
        titles = {stack: title(stack, site) for (stack, _), site in sites.items()}
        parts = pool.map(lambda key: run_rows(sites[key], key[0], work[key], args), work)
        results = collections.ChainMap(*parts)
    print("seed %d, %d processors, load %.1f" % (args.seed, os.cpu_count(), os.getloadavg()[1]))
    print("| seconds away |", *(text + " |" for text in titles.values()))
    print("|---" * (1 + len(titles)) + "|")
    for name in args.rows:
        print(f"| {ROWS[name].title} |", *(cell(results.get((name, stack))) + " |" for stack in titles))


if __name__ == "__main__":
    main()
