#!/usr/bin/env python3
# check: rest pauses, 1100 s: --all
"""The same pauses of daemons and disks on Quorate, Pacemaker 2.1.5 and Pacemaker 3.0.0 (TAP).

pause_cells.py has the cells. In none may Quorate suffer a harm that one of the upstream versions is spared.
Where there is no upstream to compare with, it must suffer none. Without options a few cells run, on Quorate
alone; with --all, all of them run on all stacks.
"""
import contextlib
import json
import multiprocessing
import os
import re
import shutil
import sys
import tempfile
import time
import traceback

from lib import tap, tree
from lib.hosts import cache, labtest
from lib.hosts import lab as L

from pause_cells import EVENTS, cells
from pause_cluster import PauseCluster
from pause_trial import COMMAND, FENCED, HARMS, NO_RESULT, Trial

STACKS = {"Quorate": "ours", "2.1.5": "debian", "3.0.0": "debian13"}
FEW = ("^(monitors: attrd of other|shutdown: attrd of dc|commands (on remote|of a user): based|"
       "start on remote: based|stop at its limit: execd)")
ATTEMPTS = 3        # to bring a cell about; one that has a result is never repeated


class Results:
    """A folder with the harm of each stack and cell, and with the logs if there was any."""

    def __init__(self, folder):
        self.folder = folder

    def share_upstream_with_cache(self):
        os.makedirs(self.folder, exist_ok=True)
        for stack in STACKS.keys() - {"Quorate"} - set(os.listdir(self.folder)):
            os.symlink(cache.results_folder("pauses-" + stack, tree.source("tests/lab/faults/pause_*.py")),
                       os.path.join(self.folder, stack))

    def path(self, stack, cell):
        return os.path.join(self.folder, stack, re.sub(r"\W+", "-", str(cell)))

    def read(self, stack, cell):
        """A list of (kind, subject, text), or None if the cell has no result."""
        with contextlib.suppress(FileNotFoundError), open(self.path(stack, cell) + ".json") as f:
            return json.load(f)
        return None

    def write(self, stack, cell, harm):
        with open(self.path(stack, cell) + ".new", "w") as f:
            json.dump(harm, f)
        os.rename(f.name, self.path(stack, cell) + ".json")

    def remove(self, stack, cell):
        shutil.rmtree(self.path(stack, cell), ignore_errors=True)
        with contextlib.suppress(FileNotFoundError):
            os.unlink(self.path(stack, cell) + ".json")

    def keep_logs(self, stack, cell, cluster):
        os.makedirs(self.path(stack, cell), exist_ok=True)
        for node, host in cluster.hosts.items():
            with contextlib.suppress(FileNotFoundError):
                shutil.copy(host.path("/var/log/pacemaker/pacemaker.log"),
                            "%s/%s.log" % (self.path(stack, cell), node))


def lines(harm):
    return ["    " + ": ".join(filter(None, one)) for one in harm]


class Worker:
    """Runs cells on one cluster. It makes a new one after any harm to more than a command."""

    def __init__(self, stack, build, name, results):
        self.stack, self.build, self.name, self.results = stack, build, name, results
        self.cluster = None

    def discard_cluster(self):
        if self.cluster:
            self.cluster.lab.down()
        self.cluster = None

    def measure(self, cell):
        begin = time.monotonic()
        if self.cluster:
            self.cluster.restore()
        else:
            self.cluster = PauseCluster(STACKS[self.stack], self.build, self.name)
            self.cluster.create()
        with Trial(self.cluster, cell) as trial:
            EVENTS[cell.event](trial)
            harm = trial.harm()
        self.results.write(self.stack, cell, harm)
        tap.note(["%s, %s: %s (took %d s)" % (self.stack, cell, "harm" if harm else "no harm",
                                              time.monotonic() - begin), *lines(harm)])
        if harm:
            self.results.keep_logs(self.stack, cell, self.cluster)
        if any(kind not in (COMMAND, NO_RESULT) for kind, _, _ in harm):
            self.discard_cluster()

    def attempt(self, cell):
        try:
            self.measure(cell)
        except Exception as error:      # the other cells are still to be tried
            text = error if isinstance(error, L.LabError) else traceback.format_exc()
            tap.note("%s, %s: no result: %s" % (self.stack, cell, text))
            if self.cluster:
                self.results.keep_logs(self.stack, cell, self.cluster)
            self.discard_cluster()

    def run(self, queue):
        with labtest.teardown(), contextlib.ExitStack() as ends:
            ends.callback(self.discard_cluster)     # a signal may interrupt the removal of a lab
            for cell in iter(queue.get, None):
                for _ in range(ATTEMPTS):
                    if self.results.read(self.stack, cell) is None:
                        self.attempt(cell)


def measure(stacks, chosen, jobs, results, args):
    processes, queues = [], {stack: multiprocessing.Queue() for stack in stacks}
    for stack in stacks:
        os.makedirs(os.path.join(results.folder, stack), exist_ok=True)
        for cell in chosen if args.again else ():
            results.remove(stack, cell)
        for job in range(jobs):
            worker = Worker(stack, args.build, "%s%s-%d" % (args.lab, stack[0].lower(), job), results)
            processes.append(multiprocessing.Process(target=worker.run, args=(queues[stack],), daemon=True))
            processes[-1].start()
    for queue in queues.values():
        for cell in chosen + [None] * jobs:
            queue.put(cell)
    for process in processes:
        process.join()


def worse(quorate, upstream):
    """The harm that only Quorate suffers. A fencing outweighs all other harm, and ends the watch for it."""
    if any(kind == FENCED for kind, _, _ in upstream):
        fenced = [one for one in quorate if one[0] == FENCED]
        return fenced if len(fenced) > sum(kind == FENCED for kind, _, _ in upstream) else []
    return [one for one in quorate if one[:2] not in [other[:2] for other in upstream]]


def problems(harms):
    """harms: of one cell, by stack"""
    missing = ["no result on " + stack for stack, harm in harms.items() if harm is None]
    if missing or "Quorate" not in harms:
        return missing
    if len(harms) == 1:
        return lines(harms["Quorate"])
    excess = {stack: worse(harms["Quorate"], harm) for stack, harm in harms.items() if stack != "Quorate"}
    return [line for stack, harm in excess.items() if harm for line in ["worse than " + stack, *lines(harm)]]


def table(stacks, chosen, results):
    """Markdown: the number of cells with each kind of harm."""
    def row(title, figures):
        return "| %s | %s |" % (title, " | ".join(map(str, figures)))

    harms = [[results.read(stack, cell) for cell in chosen] for stack in stacks]
    kinds = [[{one[0] for one in harm} for harm in column if harm is not None] for column in harms]
    yield row("cells", stacks)
    yield "|---" * (len(stacks) + 1) + "|"
    yield row("measured", map(len, kinds))
    yield row("any harm", (sum(map(bool, column)) for column in kinds))
    yield from (row(kind, (sum(kind in cell for cell in column) for column in kinds)) for kind in HARMS)


def options():
    parser = labtest.parser(steps=False)
    parser.add_argument("--all", action="store_true")
    parser.add_argument("--cell", metavar="REGEX", help=f"the cells with such a name, as '{next(cells())}'")
    parser.add_argument("--stack", action="append", choices=STACKS, help="run this one; may be repeated")
    parser.add_argument("--jobs", type=int, help="clusters of each stack at a time (4 with --all, or 2)")
    parser.add_argument("--results", metavar="FOLDER", help="keep results and logs there, run only the cells "
                        "that it lacks, and compare all stacks that it has")
    parser.add_argument("--cached", action="store_true", help="keep upstream's results in the lab's cache")
    parser.add_argument("--on-harm", action="store_true", help="run upstream only in the cells in which "
                        "Quorate suffers harm; in the others it cannot be worse")
    parser.add_argument("--again", action="store_true", help="also run the cells that the folder has")
    parser.add_argument("--lab", default="t-pm", help="how the names of the labs begin")
    return parser


def main():
    parser = options()
    args = parser.parse_args()
    few = not (args.all or args.cell)
    chosen = [cell for cell in cells() if re.search(FEW if few else args.cell or "", str(cell))]
    if not chosen:
        parser.error("--cell: no cell has such a name")
    with labtest.teardown(), tempfile.TemporaryDirectory() as temporary:
        results = Results(args.results or temporary)
        if args.cached:
            results.share_upstream_with_cache()
        stacks = set(args.stack or (["Quorate"] if few else STACKS))
        jobs, compared = args.jobs or (4 if args.all else 2), chosen
        if args.on_harm:
            measure({"Quorate"}, chosen, jobs, results, args)
            stacks.discard("Quorate")
            compared = [cell for cell in chosen if results.read("Quorate", cell)]
        measure(stacks, compared, jobs, results, args)
        known = [stack for stack in STACKS if stack in os.listdir(results.folder)]
        tap.plan(len(chosen))
        for cell in chosen:
            judged = known if cell in compared else ["Quorate"]
            tap.empty(str(cell), problems({stack: results.read(stack, cell) for stack in judged}))
        tap.note(table(known, chosen, results))
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
