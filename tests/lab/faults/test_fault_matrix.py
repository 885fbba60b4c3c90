#!/usr/bin/env python3
# check: rest matrix, 1400 s: --all
"""The same faults on Quorate and on Debian 12's stack, side by side, with each kind of fencing (TAP).

Quorate must be no worse in seconds with two writers, changes lost, fencings and healthy nodes dropped, and it
must not end a fault without service where upstream has one. doc/testing.md has the table at the end.
Without options it runs a few cells; with --all, all of them.
"""
import concurrent.futures
import contextlib
import json
import os
import re
import sys
import traceback

from lib import tap, tree
from lib.hosts import cache, labtest
from lib.hosts import lab as L
from lib.tap import expect, run_steps

from matrix_cluster import SETUPS, MatrixCluster, Result
from matrix_faults import FAULTS

STACKS = {"Quorate": "ours+shells", "upstream": "debian"}
FEW = {"sbd 16": ["cannot send", "corosync killed, cable"], "switch 16": ["failed stop"],
       "qdevice": ["restart, newest copy last"]}
MEASURES = {"two_writers": "Seconds with two writers", "lost": "Acknowledged changes lost",
            "fencings": "Fencings", "dropped": "Healthy nodes dropped", "outage": "Seconds without service",
            "unserved": "Without service at the end"}
COMPARED = ("two_writers", "lost", "fencings", "dropped", "unserved")


def run_faults(setup, stack, faults, args):
    """{fault: Result, or the text of what went wrong}. The cluster is used again while it recovers."""
    name = "t-fm%d%s" % (list(SETUPS).index(setup), stack[0].lower())
    results, m = {}, None
    for fault in faults:
        try:
            if m is None:
                m = MatrixCluster(SETUPS[setup], STACKS[stack], args.build, name)
                m.create()
            m.prepare(FAULTS[fault].victim_is_dc)
            m.begin_measuring()
            healthy = FAULTS[fault].strike(m)
            m.recover()
            results[fault] = m.end_measuring(healthy)
        except Exception as err:        # the other faults are still to be tried
            results[fault] = str(err) if isinstance(err, L.LabError) else traceback.format_exc()
        tap.note("%s, %s, %s: %s" % (stack, setup, fault, str(results[fault]).splitlines()[0]))
        if m and args.logs:
            keep_logs(m, os.path.join(args.logs, stack, setup, fault))
        if m and (isinstance(results[fault], str) or fault == faults[-1]):
            m.down()
            m = None
    return results


def measure_stack(setup, stack, faults, args):
    """As run_faults(). Upstream's cluster does not always recover: a node that is back before the wait for
    its watchdog ends can stay pending. That leaves nothing to compare with, so a new cluster gets the fault
    once more. Quorate has one try."""
    results = run_faults(setup, stack, faults, args)
    if stack == "upstream":
        results.update(run_faults(setup, stack, [f for f in faults if isinstance(results[f], str)], args))
    return results


def measure_or_recall(setup, stack, faults, args):
    """As measure_stack(). With --cached, upstream gets only the faults of which the cache has no result."""
    if stack != "upstream" or not args.cached:
        return measure_stack(setup, stack, faults, args)
    folder = cache.results_folder("faults", tree.source("tests/lab/faults/matrix_*.py"))
    path = os.path.join(folder, setup + ".json")
    results = {}
    with contextlib.suppress(FileNotFoundError), open(path) as f:
        results = {fault: Result(*figures) for fault, figures in json.load(f).items()}
    results.update(measure_stack(setup, stack, [fault for fault in faults if fault not in results], args))
    with open(path + ".new", "w") as f:
        json.dump({fault: result for fault, result in results.items() if isinstance(result, Result)}, f)
    os.replace(path + ".new", path)
    return results


def keep_logs(m, folder):
    os.makedirs(folder, exist_ok=True)
    for h in m.hosts:
        for log in ("/var/log/corosync/corosync.log", "/var/log/pacemaker/pacemaker.log"):
            L.run("cp", h.path(log), "%s/%s-%s" % (folder, h.name, os.path.basename(log)), check=False)
        with contextlib.suppress(L.LabError), open("%s/%s-journal" % (folder, h.name), "w") as journal:
            journal.write(h.out("journalctl", "-b"))


def compare(quorate, upstream):
    for stack, result in zip(STACKS, (quorate, upstream)):
        expect(not isinstance(result, str), "%s: %s" % (stack, result))
    worse = [MEASURES[x] for x in COMPARED if getattr(quorate, x) > getattr(upstream, x)]
    expect(not worse, "Quorate is worse in: %s\nQuorate: %s\nupstream: %s" %
           (", ".join(worse), quorate, upstream))


def tables(cells, results):
    """Markdown: for each measure a table of faults and setups."""
    def figure(result, measure):
        if isinstance(result, str):
            return "?"
        value = getattr(result, measure)
        return "%.1f" % value if measure == "two_writers" and value else "%.0f" % value

    for measure, title in MEASURES.items():
        rows = {fault: [" / ".join(figure(results[setup, stack][fault], measure) for stack in STACKS)
                        if fault in faults else "" for setup, faults in cells.items()] for fault in FAULTS}
        rows = {fault: row for fault, row in rows.items() if set(row) - {"", "0 / 0"}}
        yield "%s, Quorate / upstream%s" % (title, ":" if rows else ": 0 in every cell.")
        if rows:
            yield "| fault | %s |" % " | ".join(cells)
            yield "|---" * (len(cells) + 1) + "|"
            yield from ("| %s | %s |" % (fault, " | ".join(row)) for fault, row in rows.items())


def slower_cells(cells, results):
    """To be looked into. They fail no test, since the seconds depend on the machine's load."""
    yield "Cells in which Quorate is without service for a quarter and 3 s longer than upstream:"
    for setup, faults in cells.items():
        for fault in faults:
            quorate, upstream = (results[setup, stack][fault] for stack in STACKS)
            if not isinstance(quorate, Result) or not isinstance(upstream, Result):
                continue
            if quorate.outage > max(1.25 * upstream.outage, upstream.outage + 3):
                yield "%s, %s: %.0f / %.0f" % (setup, fault, quorate.outage, upstream.outage)


def chosen(args):
    """{setup: faults}"""
    if not (args.all or args.setup or args.fault):
        return FEW
    faults = [fault for fault in FAULTS if re.search(args.fault or "", fault)]
    return {setup: faults for setup in SETUPS if faults and re.search(args.setup or "", setup)}


def main():
    parser = labtest.parser(steps=False)
    parser.add_argument("--all", action="store_true")
    parser.add_argument("--setup", help="the setups that match this: " + "; ".join(SETUPS))
    parser.add_argument("--fault", help="the faults that match this: " + "; ".join(FAULTS))
    parser.add_argument("--jobs", type=int, default=2 * os.cpu_count(), help="clusters at a time")
    parser.add_argument("--logs", help="a folder for the daemons' logs after each fault")
    parser.add_argument("--cached", action="store_true", help="keep upstream's results in the lab's cache")
    args = parser.parse_args()
    cells = chosen(args)
    if not cells:
        parser.error("no setup and fault match")
    with concurrent.futures.ProcessPoolExecutor(args.jobs) as pool:
        runs = {(setup, stack): pool.submit(measure_or_recall, setup, stack, faults, args)
                for setup, faults in cells.items() for stack in STACKS}
    results = {key: run.result() for key, run in runs.items()}
    status = run_steps([("%s, %s: no worse than upstream" % (setup, fault),
                         lambda s=setup, f=fault: compare(*(results[s, stack][f] for stack in STACKS)))
                        for setup, faults in cells.items() for fault in faults])
    tap.note(tables(cells, results))
    tap.note(slower_cells(cells, results))
    return status


if __name__ == "__main__":
    sys.exit(main())
