#!/usr/bin/env python3
"""Generated commands on a generated CIB have the same outcome with Quorate as with Pacemaker 2.1.5 or 3.0.0
(TAP), and their fencers register the same devices from generated constraints. tests/twin/README.md describes
the test.

Without --seed it runs a fixed sample, or with --minutes fresh seeds."""
import argparse
import collections
import copy
import itertools
import os
import random
import re
import shlex
import subprocess
import sys
import time
import xml.etree.ElementTree as ET

from lib import faults, tap, tree, upstream
from lib.twin import stacks
import cibs
import fencers
import grammar
import spellings
import verdict

SAMPLE, LENGTH = 22, 6      # seeds of the fixed sample; commands of a seed
SPELLED = 2                 # the last so many commands of a seed are those of spellings.py
OLD_EVERY = 6               # of so many seeds, one has an old schema, unless it has a bundle
DEVICES_EVERY = 8           # of so many seeds, one also compares the fence devices


def kind(command, differences):
    """What stays the same when a failure is reduced, and is alike for failures of one cause."""
    first = next(iter(differences.values()))[0]
    return (re.findall(r"\b(?:crm_[a-z]+|cibadmin|pcs)(?= )", command)[-1],
            re.sub(r"\[.*?\]| [\w-]+=\".*| \(.*", "", first))


class Twin:
    def __init__(self, args):
        self.stacks = {"Quorate": stacks.Stack("Quorate", args.build),
                       "2.1.5": stacks.Stack("2.1.5", upstream.root())}
        if not args.without_3_0:
            self.stacks["3.0.0"] = stacks.Stack("3.0.0", upstream.root("trixie"))
        self.helps = {version: {tool: stack.run(tool + " --help-all || " + tool + " --help", {}).output
                                for tool in stacks.TOOLS}
                      for version, stack in self.stacks.items() if version != "Quorate"}
        self.grammar = grammar.Grammar(self.helps[max(self.helps)], args.only)
        spelled = 0 if args.only else LENGTH if args.spellings else SPELLED
        self.makers = [self.grammar] * (LENGTH - spelled) + [spellings] * spelled
        self.commands, self.named = 0, collections.Counter()

    def forgotten_options(self):
        return sorted({"%s %s" % (tool, option) for helps in self.helps.values() for tool in helps
                       for option in grammar.forgotten_options(tool, helps[tool])})

    def first_cib(self, rng, is_old):
        """Upstream's simulator starts the resources, and at times lets one fail."""
        cib, runs = cibs.Maker(rng).cib()
        files = {"cib.xml": grammar.text(cib)}
        if runs:
            victim = rng.choice(grammar.Words(rng, cib).ids("primitive", "bundle"))
            command = "crm_simulate -x cib.xml -S -O cib.xml"
            command += (" && crm_simulate -x cib.xml -i %s_monitor_10000@ash=7 -O cib.xml" % victim
                        if rng.random() < 0.2 else "")
            files = self.stacks["2.1.5"].run(command, files).files
            settled = ET.fromstring(files["cib.xml"])
            settled.attrib = cib.attrib
            cib = settled
        if is_old and cib.find(".//bundle") is None:
            cibs.make_old(cib)
        return {"cib.xml": grammar.text(cib)}

    def run_seed(self, seed):
        """None, or the files before the command that fails, that command and the differences."""
        rng = random.Random(seed)
        files = self.first_cib(rng, seed % OLD_EVERY == 0)
        for maker in self.makers:
            command = maker.command(rng, ET.fromstring(files["cib.xml"]))
            found = verdict.judge(self.stacks, command, files)
            self.commands += 1
            self.named.update(found.names)
            if found.differences:
                return files, command, found.differences
            files = {name: text for name, text in found.outcome.files.items() if name != "called"}
        return None

    def reduce(self, files, command, differences):
        """Every command starts from files, so the last one and its input are the shortest sequence. Elements
        are taken from that input, large ones first, for as long as the command fails in the same way."""
        wanted, cib = kind(command, differences), ET.fromstring(files["cib.xml"])
        parents = collections.deque([cib.find("status"), *cib.find("configuration")])
        while parents:
            parent = parents.popleft()
            for child in list(parent):
                kept = copy.copy(parent)
                parent.remove(child)
                smaller = dict(files, **{"cib.xml": grammar.text(cib)})
                valid = self.stacks["Quorate"].run("cibadmin --bump", smaller).status == 0
                found = verdict.judge(self.stacks, command, smaller).differences if valid else None
                if found and kind(command, found) == wanted:
                    files, differences = smaller, found
                else:
                    parent[:] = kept
                    parents.append(child)
        return files, command, differences


def describe(files, command, differences):
    found = ["echo %s >%s" % (shlex.quote(grammar.text(ET.fromstring(text))), name)
             for name, text in files.items()]
    found += ["export CIB_file=$PWD/cib.xml CIB_shadow_dir=$PWD", command]
    for version, lines in differences.items():
        found += ["    - %s, + Quorate:" % version] + ["    " + line for line in lines[:8]]
    return found


def report(name, problems):
    tap.report(name, not problems, problems)


def seeds(args):
    if not args.minutes:
        return range(args.seed, args.seed + args.seeds)
    end = time.monotonic() + 60 * args.minutes
    return itertools.takewhile(lambda _: time.monotonic() < end, itertools.count(args.seed))


def run(args):
    stacks.prepare(args.build, upstream.pcs())
    twin, kinds = Twin(args), collections.Counter()
    fencing = fencers.Fencers(twin.stacks)
    report("the generator knows every option of upstream", twin.forgotten_options())
    report("every named difference has a row in doc/differences.md",
           faults.unknown_differences(named.name for named in verdict.NAMED))
    with fencing.node():
        for seed in seeds(args):
            if args.devices or seed % DEVICES_EVERY == 0 and not args.only:
                report("fence devices of seed %d" % seed, fencing.run_seed(seed))
            if args.devices:
                continue
            failure, problems = twin.run_seed(seed), []
            if failure:
                kinds[kind(*failure[1:])] += 1
                reduces = not args.whole and kinds[kind(*failure[1:])] == 1
                problems = describe(*(twin.reduce(*failure) if reduces else failure))
            report("seed %d" % seed, problems)
    tap.note("%d commands, %d fence devices; named differences: %s" %
             (twin.commands, fencing.compared, dict(twin.named) or "none"))
    return tap.finish()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", type=os.path.realpath, metavar="DESTDIR",
                        default=tree.BUILD + "/installed")
    parser.add_argument("--seed", type=int, help="the first")
    parser.add_argument("--seeds", type=int, default=SAMPLE)
    parser.add_argument("--minutes", type=float, default=0, help="run for so long, in place of --seeds")
    parser.add_argument("--only", default="", metavar="REGEX", help="selects lines of commands.txt")
    parser.add_argument("--spellings", action="store_true", help="only the commands of spellings.py")
    parser.add_argument("--devices", action="store_true", help="compare only fence devices, for every seed")
    parser.add_argument("--without-3.0", dest="without_3_0", action="store_true",
                        help="compare with Pacemaker 2.1.5 alone, which needs nothing of Debian 13")
    parser.add_argument("--whole", action="store_true", help="do not reduce a failure")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    args = parser.parse_args()
    if args.seed is None:
        args.seed = int(time.time()) if args.minutes else 1
    if args.inside:
        return run(args)
    if os.getuid() != 0:
        tap.skip_all("needs root")
    upstream.root()     # all is fetched here, because there is no network inside
    upstream.pcs()
    if not args.without_3_0:
        upstream.root("trixie")
    private = tree.source("tests/interop/private.sh")
    return subprocess.run([private, sys.executable, "-B", *sys.argv, "--inside"]).returncode


if __name__ == "__main__":
    sys.exit(main())
