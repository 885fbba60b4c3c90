#!/usr/bin/env python3
"""The soak goes on after a failing seed, and tells known kinds of fault from new ones (TAP)."""
import os
import subprocess
import sys
import tempfile

from lib import tap, tree

SOAK = tree.source("tests/soak.py")
TWICE = "at 1.000 ms, node 2: is fenced again although the last fencing worked"
CUT = "1 * asks the device F: reboot node2 (it works)"
BACK = "1 controld : Node node2 state is now member"
CYCLE = "actions wait in a circle: vm_stop_0@far "
LACKS = "node 1: web was down from 5 to 9 s, but the list lacks that outage"
DISABLED = "1 * administrator: <nvpair id='far-admin-target-role' name='target-role' value='Stopped'/>"
GUEST_LOST = ["1 * scheduler: Blind faith", "1 controld : Result of start operation for web on guest: ok",
              '1 * records <down at="3" node="node2" resource="guest"/>']
FENCED = '1 * records <fencing at="4" node="node2" action="reboot" shutdown="1"/>'
STOPPED = '1 * records <down at="89" node="node1" resource="db"/>'
# kind, the complaint, events that show the cause, events that just miss it; each event takes a second
CAUSES = [
    ("returned-before-the-result", TWICE, [CUT, BACK], [CUT, "1 Peer node2 was terminated", BACK]),
    ("fenced-but-failed", TWICE, [CUT, "1 controld : Fencing operation 1 for node2 failed"],
     [CUT, "1 controld : Fencing operation 1 for node3 failed"]),
    ("fencer-lost", TWICE, [CUT, "- targeting node2 using F returned 1 (Cancelled: The fencer stops)"],
     [CUT, "- targeting node2 using F returned 0"]),
    ("disabled-remote-at-start", "[fenced] far is fenced", [DISABLED, "1 * starts its stack"],
     [DISABLED, "1 * starts its stack", "1 * scheduler: Remote node far will be fenced: db failed there"]),
    ("stop-lost-with-controller", "node 1: the half-received vm is taken for running",
     ["2 * agent vm migrate_to", "3 controld : Action 3 (vm_stop_0) was pending on node1 (offline)"],
     ["2 * agent vm migrate_to", "3 controld : Action 3 (vm_stop_0) was pending on node2 (offline)"]),
    ("failed-stop-blocks", "the DC is idle, but db_stop_0 could run on node1",
     ["1 S_IDLE -> S_POLICY_ENGINE", "1 Blind faith", "1 error was recorded for stop of ip",
      "1 Processing graph 2", "1 Transition 2 (Incomplete=5): Terminated"],
     ["1 S_IDLE -> S_POLICY_ENGINE", "1 Blind faith", "1 Processing graph 2",
      "1 Transition 2 (Incomplete=5): Terminated"]),
    ("claim-renamed", "the DC is idle, but app_monitor_0 could run on node3",
     ["1 Processing graph 2", "1 Renaming the claim for app:2 on node3 to app:1"],
     ["1 Renaming the claim for app:2 on node3 to app:1", "1 Processing graph 2"]),
    ("start-not-reported", LACKS, ["2 * service web is started"],
     ["2 * service web is started", '1 * records <up at="1" node="node2" resource="web"/>']),
    ("guest-stays-a-member", LACKS, GUEST_LOST, [*GUEST_LOST, '1 * records <lost at="4" node="guest"/>']),
    ("fenced-during-shutdown", LACKS, ["", "", "", FENCED, '1 * records <left at="5" node="node2"/>'],
     ["", "", "", FENCED, '1 * records <lost at="5" node="node2"/>']),
    ("start-only-repeated", "node 1: no such operation began at 1 s, but the list has: action db",
     ['1 * records <done at="1" resource="db" task="start" took="0" call="0"/>'],
     ['1 * records <done at="1" resource="db" task="start" took="0" call="7"/>']),
    ("facts-lost-with-power", "node 2: facts could not be written, but the list says at 5 s",
     ["2 * power fails"], ["1 * power fails"]),
    ("old-start-comes-back", "node 1: no agent ran it again at 89 s, but the list has: service db was down",
     [STOPPED, '1 * records <up at="42" node="node1" resource="db"/>'],
     [STOPPED, '1 * records <up at="90" node="node1" resource="db"/>']),
]
# kind, a cycle of that kind, another one
CYCLES = [
    ("cycle-with-connection", "vm_migrate_from_0@guest far_stop_0@n1", "vm_start_0@guest far_stop_0@n1"),
    ("cycle-with-bundle", "vm_migrate_to_0@node1 box_stopped_0", "vm_migrate_to_0@node1 db_stopped_0"),
]
# name, the reasons of the failing seeds, how the simulator ends, the results
CASES = [
    ("no fault", [], "exit 0", ["ok 1 - 0 of 10"]),
    ("a known kind passes", [TWICE], "exit 1", ["ok 1 - 0 of 10", "ok 2 - known, in 1 seeds"]),
    ("a new kind fails, also after a known one", [TWICE, "runs twice", "runs twice"], "exit 1",
     ["not ok 1 - 2 of 10", "ok 2 - known, in 1 seeds"]),
    ("a known kind that has become frequent fails", [TWICE] * 4, "exit 1",
     ["ok 1 - 0 of 10", "not ok 2 - known, in 4 seeds"]),
    ("a crash of the simulator fails", [], "kill -9 $$", ["not ok 1 - 1 of 10"]),
]


def soaked(faults, end, length=("--minutes", "0")):
    """Each fault is a complaint and its events, and its index is its seed."""
    with tempfile.TemporaryDirectory() as build:
        os.makedirs(build + "/tests/sim/cluster")
        with open(build + "/tests/sim/cluster/cluster-sim", "w") as file:
            file.write('#!/bin/sh\n[ "$3" != --trace ] || exec cat "$0.$2"\n')
            for seed, (reason, events) in enumerate(faults):
                line = f"echo '# seed {seed}: {reason}'\n"
                file.write(f"{line}echo '# [ 0.000] event'\n{line}")
                file.write(f"echo '# again: sim --seed {seed} --trace'\n")
                with open(f"{file.name}.{seed}", "w") as trace:
                    trace.writelines(f"# [ {n}000.000]  {event}\n" for n, event in enumerate(events, 1))
            file.write(end)
            os.fchmod(file.fileno(), 0o755)
        return subprocess.run([sys.executable, SOAK, "clusters", *length, "--build", build],
                              capture_output=True, text=True, check=False)


def check_causes():
    pairs = {kind: [(reason, showing), (reason, missing)] for kind, reason, showing, missing in CAUSES}
    pairs.update({kind: [(CYCLE + cycle, []), (CYCLE + other, [])] for kind, cycle, other in CYCLES})
    done = soaked([fault for pair in pairs.values() for fault in pair], "exit 1")
    for n, kind in enumerate(pairs):
        notes = f"# {kind}: sim --seed {2 * n} ", f"# NEW: sim --seed {2 * n + 1} "
        tap.report(f"{kind} is known by its cause alone", all(note in done.stdout for note in notes),
                   done.stdout + done.stderr)


def check_fixed_seeds():
    done = soaked([], 'echo "$*"; exit 1', ("--seed", "7", "--seeds", "30", "--slow", "20"))
    tap.report("--seeds runs those seeds in the given mode, and fails with them",
               done.returncode == 1 and "1 of 30 seeds" in done.stdout and
               "cluster-sim --seed 7 --seeds 30 --slow 20\n" in done.stdout, done.stdout + done.stderr)


def main():
    tap.plan(len(CAUSES) + len(CYCLES) + len(CASES) + 1)
    check_causes()
    check_fixed_seeds()
    for name, reasons, end, expected in CASES:
        done = soaked([(reason, [CUT, BACK]) for reason in reasons], end)
        results = [line for line in done.stdout.splitlines() if line.startswith(("ok", "not ok"))]
        right = (len(results) == len(expected) and all(map(str.startswith, results, expected)) and
                 done.returncode == any(line.startswith("not") for line in expected) and
                 all(f"sim --seed {seed}" in done.stdout for seed in range(len(reasons))))
        tap.report(name, right, done.stdout + done.stderr)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
