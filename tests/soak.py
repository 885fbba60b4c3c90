#!/usr/bin/env python3
"""Runs a simulator on new seeds for a number of minutes, in all its modes in turn (TAP).
With --seeds it runs so many instead, in the mode that the remaining options name.

It goes on after a failure. A fault whose trace shows a cause in KNOWN is listed and passes, unless it has
become frequent; any other fails. Each comes with the command that repeats it."""
import argparse
import collections
import itertools
import math
import os
import re
import subprocess
import sys
import time

from lib import tap, tree

# what it simulates -> program, seeds in one call, modes
SIMULATORS = {
    "rings": ("totem/totem-sim", 200, [""]),
    "clusters": ("cluster/cluster-sim", 10,
                 ["", "--rough", "--dense", "--disks", "--watchdog", "--slow 20", "--guests 60",
                  "--fencing", "--pauses", "--rehearsals", "--rehearsals --fencing", "--healthy",
                  "--healthy --one-failure", "--unattended", "--busy"]),
}
USUAL, SHARE = 3, 1 / 200       # a known kind may have so many seeds, and that share of all


class Trace:
    """The events of a run of cluster-sim until its check failed."""

    def __init__(self, output):
        before = output.partition("VIOLATED at")[0]
        self.events = [(float(ms) / 1000, text)
                       for ms, text in re.findall(r"(?m)^# \[ *([\d.]+)\] +(.*)", before)]

    def find(self, pattern, since=0.0, until=math.inf):
        """(second, match) for each event of that period. An event's text begins with its node's number."""
        return [(at, found) for at, text in self.events
                if since <= at <= until and (found := re.search(pattern, text))]

    def last(self, pattern, until=math.inf):
        """The second of the last such event, or infinity, after which nothing is found."""
        return max((at for at, _ in self.find(pattern, until=until)), default=math.inf)


# ---- causes: each gets the trace, and what the pattern in KNOWN has taken from the check's complaint ----

def last_order(trace, node):
    return trace.last(rf"\* asks the device \S+: (reboot|off) node{node} ")


def returned_before_the_result(trace, node):
    ordered = last_order(trace, node)
    results = trace.find(f"Peer node{node} was terminated", since=ordered)
    return trace.find(f"controld : Node node{node} state is now member", since=ordered,
                      until=results[0][0] if results else math.inf)


def result_was_a_failure(trace, node):
    return trace.find(rf"Fencing operation \d+ for node{node} failed", since=last_order(trace, node))


def fencer_was_lost(trace, node):
    return trace.find(f"targeting node{node} using .*The fencer stops", since=last_order(trace, node))


def started_while_disabled(trace):
    disabled = trace.last("id='far-admin-target-role' name='target-role' value='Stopped'")
    started = trace.last(r"\* starts its stack")
    enabled = trace.find("administrator: delete //meta_attributes", since=disabled, until=started)
    seen = trace.find("Remote node far is now member|far will be fenced", since=started)
    return disabled < started < math.inf and not enabled and not seen


def stop_lost_with_controller(trace, node, resource):
    return trace.find(rf"\({resource}_stop_0\) was pending on node{node} \(offline\)",
                      since=trace.last(rf"\* agent {resource} migrate_to"))


def lacks_fencing(trace):
    return trace.find("Blind faith")


def failed_stop_blocked_the_graph(trace):
    decided = trace.last("Processing graph")
    asked = trace.last("-> S_POLICY_ENGINE", until=decided)
    return (lacks_fencing(trace) and trace.find("was recorded for stop of", since=asked) and
            trace.find(r"Transition \d+ \(.*\): Terminated", since=decided))


def claim_was_renamed(trace, resource, host):
    return trace.find(rf"Renaming the claim for {resource}(:\d+)? on {host} ",
                      since=trace.last("Processing graph"))


def start_was_not_reported(trace, reader, resource, down):
    end = int(down) + 1
    starts = trace.find(rf"^(\d+) \* service {resource} is started", until=end)
    if not starts:
        return False
    started, node = starts[-1][0], starts[-1][1][1]
    recorded = rf'^{reader} \* records <up .* resource="{resource}"'
    confirmed = rf"^(?!{node} ).*\({resource}_start_0 on \S+\) confirmed"
    return not trace.find(f"{recorded}|{confirmed}", since=started, until=end)


def fenced_during_shutdown(trace, reader, down):
    period = int(down) - 1, int(down) + 10
    fencings = trace.find(rf'^{reader} \* records <fencing .* node="(\S+)" .* shutdown=', *period)
    return any(trace.find(rf'^{reader} \* records <left .* node="{found[1]}"', *period)
               for _, found in fencings)


def start_was_only_repeated(trace, reader, resource):
    return trace.find(rf'^{reader} \* records <done .* resource="{resource}" task="start" took="0" call="0"')


def power_failed_with_the_disk(trace, reader, second):
    return trace.find(rf"^{reader} \* (power fails|loses its power)", int(second) - 10, int(second))


def guest_stayed_a_member(trace, reader, resource, up):
    if not lacks_fencing(trace):
        return False
    guests = {found[1] for _, found in trace.find(rf"operation for {resource} on (guest|box-\d): ok")}
    for guest in guests:
        down = trace.last(rf'^{reader} \* records <down .* resource="{guest}"', until=int(up))
        gone = trace.find(rf'^{reader} \* records <(lost|left) .* node="{guest}"', down - 1, int(up))
        if down < math.inf and not gone:
            return True
    return False


def old_start_came_back(trace, reader, resource):
    records = [found for _, found in
               trace.find(rf'^{reader} \* records <(up|down) at="(\d+)" node="(\S+)" resource="{resource}"')]
    return any(down[1] == "down" and up[1] == "up" and down[3] == up[3] and int(up[2]) < int(down[2])
               for down, up in zip(records, records[1:]))


# The kinds of tests/sim/README.md, "Known and not fixed": name -> the check's complaint, the cause.
# The complaint about a cycle lists its actions, so it shows the cause by itself.
FENCED_AGAIN = r"node (\d+): is fenced again although the last fencing worked"
MIGRATES_IN_CYCLE = r"actions wait in a circle:(?=.* \S+_migrate_(?:to|from)_0)"
KNOWN = {
    "disabled-remote-at-start": (r"\[fenced\] far is fenced", started_while_disabled),
    "returned-before-the-result": (FENCED_AGAIN, returned_before_the_result),
    "fenced-but-failed": (FENCED_AGAIN, result_was_a_failure),
    "fencer-lost": (FENCED_AGAIN, fencer_was_lost),
    "stop-lost-with-controller": (r"node (\d+): the half-received (\S+) is taken", stop_lost_with_controller),
    "cycle-with-connection": (MIGRATES_IN_CYCLE + r"(?=.* far_\w+_0@)(?=.*@guest)", None),
    "cycle-with-bundle": (MIGRATES_IN_CYCLE + r"(?=.* box\S*_stop(?:ped)?_0)", None),
    "failed-stop-blocks": (r"the DC is idle, but \S+_stop_0 could run", failed_stop_blocked_the_graph),
    "claim-renamed": (r"the DC is idle, but ([\w-]+)(?::\d+)?_monitor_0 could run on (\S+)",
                      claim_was_renamed),
    "start-not-reported": (r"node (\d+): (\S+) was down from (\d+) to \d+ s, but the list lacks",
                           start_was_not_reported),
    "guest-stays-a-member": (r"node (\d+): (\S+) was down from \d+ to (\d+) s, but the list lacks",
                             guest_stayed_a_member),
    "fenced-during-shutdown": (r"node (\d+): \S+ was down from (\d+) to \d+ s, but the list lacks",
                               fenced_during_shutdown),
    "start-only-repeated": (r"node (\d+): no such operation began at .*: action (\S+)",
                            start_was_only_repeated),
    "facts-lost-with-power": (r"node (\d+): facts could not be written, but the list says at (\d+) s",
                              power_failed_with_the_disk),
    "old-start-comes-back": (r"node (\d+): no agent ran it again at \d+ s, .*: service (\S+) was down",
                             old_start_came_back),
}


def output_of(command):
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors="replace", check=False)


def kind_of(program, reason, again):
    """The name of the known cause that the failed run shows, or None."""
    suspects = [(kind, found, cause) for kind, (complaint, cause) in KNOWN.items()
                if (found := re.search(complaint, reason))]
    if not suspects:
        return None
    trace = Trace(output_of([program, *again.split()[1:]]).stdout)
    for kind, found, cause in suspects:
        if cause is None or cause(trace, *found.groups()):
            return kind
    return None


def faults_of(command):
    """(reason, command that repeats it) for each seed that fails."""
    done = output_of(command)
    found = re.findall(r"(?ms)^# (seed [^\n]*)\n.*?^# again: ([^\n]*)", done.stdout)
    if done.returncode != 0 and not found:
        return [(f"ended with status {done.returncode}: {done.stdout[-300:]!r}", " ".join(command))]
    return found


def in_turn(args):
    """The first seed, the number of seeds and the mode of each call, until the time is over."""
    _, batch, modes = SIMULATORS[args.what]
    end = time.monotonic() + 60 * args.minutes
    for calls, mode in enumerate(itertools.cycle(modes)):
        yield args.seed + calls * batch, batch, mode.split()
        if time.monotonic() >= end:
            return


def soak(program, calls):
    """The number of seeds, and the faults by kind; None is the kind of new ones."""
    total, kinds = 0, collections.defaultdict(list)
    for first, seeds, mode in calls:
        total += seeds
        for reason, again in faults_of([program, "--seed", str(first), "--seeds", str(seeds), *mode]):
            kind = kind_of(program, reason, again)
            kinds[kind].append((reason, again))
            tap.note(f"{kind or 'NEW'}: {again}")
    return total, kinds


def main():
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("what", choices=SIMULATORS)
    length = parser.add_mutually_exclusive_group(required=True)
    length.add_argument("--minutes", type=float)
    length.add_argument("--seeds", type=int)
    parser.add_argument("--seed", type=int, default=int(time.time()), help="the first")
    parser.add_argument("--build", default=tree.BUILD)
    args, mode = parser.parse_known_args()
    if mode and args.seeds is None:
        parser.error(f"a mode needs --seeds: {' '.join(mode)}")
    seeds, kinds = soak(os.path.join(args.build, "tests/sim", SIMULATORS[args.what][0]),
                        in_turn(args) if args.seeds is None else [(args.seed, args.seeds, mode)])
    new = kinds.pop(None, [])
    results = [(not new, f"{len(new)} of {seeds} seeds of {args.what} show a new fault", new)]
    results += [(len(faults) <= max(USUAL, seeds * SHARE), f"known, in {len(faults)} seeds: {kind}", faults)
                for kind, faults in kinds.items()]
    for good, name, faults in results:
        tap.report(name, good)
        tap.note([f"{reason}\n  {again}" for reason, again in faults])
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
