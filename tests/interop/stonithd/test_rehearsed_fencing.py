#!/usr/bin/env python3
"""On generated configurations, the tools say that a lost node can be fenced if and only if the fencer then
fences it, and upstream's fencers do the same. Where those of Debian 12 and 13 disagree, either is right.
One node is left, and is asked to fence each of the others. Speaks TAP."""
import argparse
import concurrent.futures
import copy
import json
import os
import random
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import cibs, tap, tree, upstream
from lib.hosts import lab as L
from fencers import PRIVATE, RELEASES, corosync, daemon, prepare

TARGETS = ["far1", "far2", "far3", "far4"]
DEVICES = ["one", "two", "three"]
AGENT = "stonith:fence_dummy"
HOST_CHECKS = ["none", "status", "static_list", "Static-List"]
LAST = "last"       # a device that is registered after all others
OURS = "quorate"


class Case:
    def __init__(self, seed):
        self.seed, self.dice = seed, random.Random(seed)
        dice = self.dice
        self.failing = []
        self.resources = "".join(map(self.device, DEVICES))
        self.constraints = "".join(cibs.location(name, "near", dice.choice(["-INFINITY", -5, 5]))
                                   for name in DEVICES if dice.random() < .3)
        self.options = dice.choice([{}, {"have-watchdog": "true", "stonith-watchdog-timeout": "1s"}])
        if dice.random() < .5:
            hosts = " ".join(self.some(["near", *TARGETS], 4))
            self.resources += cibs.primitive("watchdog", "stonith:fence_watchdog", {"pcmk_host_list": hosts})
        self.resources += cibs.primitive(LAST, AGENT, {"pcmk_host_list": "nobody"})
        self.records = {target: dice.choice([None, "1s", "1s", "none"]) for target in TARGETS}
        self.levels = {target: [self.level() for _ in range(dice.randrange(3))] for target in TARGETS}

    def some(self, names, most):
        return self.dice.sample(names, self.dice.randint(1, most))

    def level(self):
        if self.dice.random() < .25:
            return self.dice.choice(["watchdog", "watchdog", "typo"])
        return ",".join(self.some(DEVICES, 2))

    def device(self, name):
        hosts = self.some(TARGETS, 4)
        listed = {"pcmk_host_list": " ".join(hosts)}
        mapped = {"pcmk_host_map": ";".join(f"{host}:{plug}" for plug, host in enumerate(hosts, 1))}
        checked = {**listed, "pcmk_host_check": self.dice.choice(HOST_CHECKS)}
        parameters = self.dice.choice([listed, mapped, checked, {"nodes": ",".join(TARGETS)}])
        if parameters in (listed, mapped) and self.dice.random() < .4:
            self.failing.append(name)
            parameters.update(mode="fail", pcmk_reboot_retries=1, pcmk_off_retries=1)
        meta = {"target-role": "Stopped"} if self.dice.random() < .1 else None
        return cibs.primitive(name, AGENT, parameters, meta)

    def cib(self, **states):
        failures = {f"fail-count-{name}#start_0": "INFINITY" for name in self.failing}
        levels = "".join(cibs.fencing_levels(target, *self.levels[target]) for target in TARGETS)
        return cibs.cib(["near", *TARGETS], self.resources, self.constraints, self.options,
                        transient={"near": failures}, node_inner=cibs.sbd_records(self.records),
                        states={**dict.fromkeys(TARGETS, cibs.DOWN), **states},
                        sections=cibs.element("fencing-topology", levels), admin_epoch=self.seed)


# ---- the fencers, each in namespaces of its own ----

def fenced_by(fencer, case):
    def is_fenced(target):
        return L.run(admin, "--reboot", target, "--timeout", "60", check=False).returncode == 0

    admin = tree.named("stonith_admin")
    L.run(tree.named("cibadmin"), "-R", "-p", input=case.cib())
    with daemon(*fencer), concurrent.futures.ThreadPoolExecutor(len(TARGETS)) as pool:
        L.wait_until(lambda: LAST in L.run(admin, "-l", "nobody").stdout.split(), 30, "the devices")
        return dict(zip(TARGETS, pool.map(is_fenced, TARGETS)))


def inside(stack, cases):
    os.environ["PCMK_schema_directory"] = tree.SCHEMAS
    L.run("cp", *(tree.source("agents/fence/fence_" + name) for name in ("dummy", "watchdog")), "/usr/sbin")
    os.makedirs("/var/lib/pacemaker/cib")
    name = "pacemaker-fenced"
    fencer = [tree.named(name)] if stack == OURS else upstream.command(name, stack)
    with corosync(), daemon(tree.named("pacemaker-based"), "-s"):
        L.wait_until(lambda: L.run(tree.named("cibadmin"), "-Q"), 30, "the CIB manager")
        print(json.dumps([fenced_by(fencer, case) for case in cases]))
    return 0


def outcomes(stack):
    command = [*PRIVATE, sys.executable, os.path.abspath(__file__), *sys.argv[1:], "--inside", stack]
    return json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout)


# ---- the tools ----

def tool(text, name, *arguments):
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(text)
        file.flush()
        done = subprocess.run([tree.named(name), *arguments, "--output-as=xml"], stdout=subprocess.PIPE,
                              env=tree.environment(CIB_file=file.name), check=False)
    return ET.fromstring(done.stdout)


def by_what_if(case, target):
    report = tool(case.cib(**{target: cibs.UP}), "crm_simulate", "-L", "--quorum=1", "--what-if=" + target)
    return report.find("rehearsal/failure").find(f"risk[@node='{target}']") is None


def by_diagnosis(case, target):
    report = tool(case.cib(**{target: cibs.LOST}), "crm_mon", "--include=diagnosis")
    return report.find(".//*[@code='cannot-fence']") is None


def known_difference(case, target, is_fenced):
    """Why Quorate's result is not upstream's, or None."""
    if not case.options:
        return None
    if not is_fenced:
        return "[watchdog-record]" if case.records[target] == "none" else None
    without_sbd, levels = copy.copy(case), case.levels[target]
    without_sbd.options = {}
    if levels and levels[-1] != "watchdog" and not by_what_if(without_sbd, target):
        return "[watchdog-last-level]"
    return None


def compare(case, ours, theirs):
    wrong, known = [], []
    for target in TARGETS:
        if by_what_if(case, target) != ours[target]:
            wrong.append(f"{target}: the what-if analysis differs")
        if not case.failing and by_diagnosis(case, target) != ours[target]:     # it expects devices to work
            wrong.append(f"{target}: the diagnosis differs")
        if ours[target] in [each[target] for each in theirs]:
            continue
        if why := known_difference(case, target, ours[target]):
            known.append(f"{target}: upstream differs: {why}")
        else:
            wrong.append(f"{target}: upstream differs")
    tap.report(f"seed {case.seed}: {sum(ours.values())} of {len(TARGETS)} nodes are fenced", not wrong,
               [*wrong, f"Quorate: {ours}", f"upstream: {theirs}", case.cib()])
    tap.note(known)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="the first")
    parser.add_argument("--seeds", type=int, default=tap.sample(6, 2), help="how many configurations")
    parser.add_argument("--inside", help=argparse.SUPPRESS)
    args = parser.parse_args()
    cases = [Case(seed) for seed in range(args.seed, args.seed + args.seeds)]
    if args.inside:
        return inside(args.inside, cases)
    prepare()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        results = list(pool.map(outcomes, (OURS, *RELEASES)))
    for case, ours, *theirs in zip(cases, *results):
        compare(case, ours, theirs)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
