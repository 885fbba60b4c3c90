#!/usr/bin/env python3
# check: rest all-cases, 70 s
"""Runs the cases of cases.txt with the OCF agents and alert samples of Quorate and of upstream, on a
pretended host. After each step the exit status, the calls of commands and the files must agree (TAP)."""
import argparse
import dataclasses
import fnmatch
import os
import re
import shlex
import subprocess
import sys

from lib import stand_ins, tap, tree
from lib.stand_ins import STACKS

HERE = os.path.dirname(os.path.abspath(__file__))
RESOURCE = {"OCF_RESOURCE_INSTANCE": "r", "OCF_RESKEY_CRM_meta_timeout": "60000",
            "OCF_RESKEY_CRM_meta_globally_unique": "false"}
OPERATIONS = {
    "probe": ("monitor", {}),
    "monitor": ("monitor", {"OCF_RESKEY_CRM_meta_interval": "10000"}),
    "validate": ("validate-all", {}),
    "validate-host": ("validate-all", {"OCF_CHECK_LEVEL": "10"}),
}
ALERT = ("version=3.0.0 node=node2 nodeid=2 node_sequence=7 timestamp=12:00:00.654321 "
         "timestamp_epoch=1800000000 timestamp_usec=654321 ")
RESULT = "kind=resource rsc=db status=0 "
EVENTS = {
    "lost": "kind=node desc=lost",
    "member": "kind=node desc=member",
    "fenced": "kind=fencing task=st_notify_fence rc=0 desc='Operation reboot of node2 by node1: OK'",
    "started": RESULT + "task=start interval=0 desc=ok rc=0 target_rc=0",
    "probed": RESULT + "task=monitor interval=0 desc='not running' rc=7 target_rc=7",
    "monitored": RESULT + "task=monitor interval=10000 desc=ok rc=0 target_rc=0",
    "promoted": RESULT + "task=monitor interval=10000 desc=promoted rc=8 target_rc=8",
    "failed": RESULT + "task=monitor interval=10000 desc='not running' rc=7 target_rc=0",
    "cancelled": RESULT + "task=monitor interval=10000 desc=Cancelled rc=0 target_rc=0 status=1",
    "attribute": "kind=attribute attribute_name=site attribute_value='a b'",
    "unknown": "kind=novel",
}
# Calls that only ask. What an agent makes of the answer shows in the rest of its outcome.
QUESTION = re.compile(r"(logger|ps|top|dlm_tool|crm_node) |killall -0|attrd_updater .*-Q|mount -t configfs$|"
                      r"crm_attribute .*--(query|version)|stonith_admin -H")


@dataclasses.dataclass
class Case:
    program: str
    oracle: str
    text: str
    parameters: dict
    steps: list
    own: list = dataclasses.field(default_factory=list)


def settings(text):
    return dict(word.split("=", 1) for word in shlex.split(text) if word != "-")


def read_cases():
    cases = []
    with open(HERE + "/cases.txt") as f:
        lines = re.sub(r" *\\\n +", " ", f.read()).splitlines()
    for line in lines:
        if not line or line.startswith("#"):
            continue
        if line.startswith("    own "):
            cases[-1].own.append(line.removeprefix("    own "))
        elif heading := re.fullmatch(r"\[(\S+) ?(\S*)\](.*?) \| (.*)", line):
            program, oracle, common, usual_steps = heading.groups()
        else:
            given, _, steps = line.partition(" | ")
            steps = (steps or "...").replace("...", usual_steps).split(" ; ")
            steps = [word for step in steps for word in ([step] if step[0] == "$" else shlex.split(step))]
            parameters = {name: value for name, value in settings(common + " " + given).items()
                          if value != "UNSET"}
            cases.append(Case(program, oracle or "3.0.0", line, parameters, steps))
    return cases


def is_alert(program):
    return program.startswith("alert_")


def is_fence_agent(program):
    return program.startswith("fence_")


def path_of(stack, program):
    if is_alert(program):
        return f"{STACKS}/{stack}/alerts/{program}.sh.sample"
    return f"{STACKS}/{stack}/{'sbin' if is_fence_agent(program) else 'ocf'}/{program}"


def variables(program, parameters):
    return {name if is_alert(program) or name.isupper() else "OCF_RESKEY_" + name: value
            for name, value in parameters.items()}


def attribute_change(words):
    """The effect of a call of attrd_updater. Upstream's versions choose other options for it."""
    def value_of(*options):
        return next((value for option, value in reversed(list(zip(words, words[1:]))) if option in options),
                    None)

    if "-Y" in words:       # what 3.0.0 does with the next -B
        return None
    if "-D" in words:
        return "delete " + value_of("-n")
    delay = (value_of("-d") or "0").removesuffix("s")
    return f"{value_of('-n')}={value_of('-B', '-U', '-v')}" + (f" after {delay}" if delay != "0" else "")


def effects(program):
    seen = set()
    for words in stand_ins.calls():
        text = shlex.join(word for word in words if (words[0], word) != ("df", "-P"))
        if words[0] == "su":
            text = shlex.join(words[:3])        # its command is noted by itself
        polls = words[0] == "sleep" and program in ("controld", "o2cb")
        if not QUESTION.match(text) and not polls:
            seen.add(attribute_change(words) if words[0] == "attrd_updater" else text)
    if os.path.exists("/run/output"):
        with open("/run/output") as f:
            lines = re.sub(r"\(\d\d:[\d:.]+\)", "(NOW)", f.read()).splitlines()
        dump = sorted(line for line in lines if line.startswith("CRM_alert_"))
        seen.add("writes " + " / ".join(line for line in lines if line and line not in dump))
        seen.add("lists " + " ".join(dump).replace("CRM_alert_", "") if dump else None)
        os.unlink("/run/output")
    return sorted(seen - {None})


def files():
    return {f"{folder}/{name}" for folder in ("/run", "/run/resource-agents", "/tmp")
            for name in os.listdir(folder)} - {"/run/sleeps", "/run/value", "/run/daemon"}


def command(path, program, step):
    """The words and the variables for one step."""
    if is_alert(program):
        event = settings(ALERT + EVENTS[step])
        return ["sh", path], {"CRM_alert_" + name: value for name, value in event.items()}
    if is_fence_agent(program):
        return [path, *([] if step == "input" else step.split())], {}
    action, more = OPERATIONS.get(step, (step, {}))
    return [path, action], RESOURCE | more


def outcome(stack, case):
    """A line for each thing that a step does."""
    stand_ins.reset()
    lines, parameters = [], dict(case.parameters)
    for number, step in enumerate(case.steps, 1):
        if step[0] == "$":
            stand_ins.run("sh", "-ec", PREPARATIONS + step[1:], env=stand_ins.ENVIRONMENT)
            stand_ins.calls()
        elif re.match(r"\w+=", step):
            parameters.update([step.split("=", 1)])
        else:
            words, more = command(path_of(stack, case.program), case.program, step)
            before = files()
            env = stand_ins.ENVIRONMENT | more | variables(case.program, parameters)
            given = "".join("%s=%s\n" % pair for pair in parameters.items() if is_fence_agent(case.program))
            status = subprocess.run(words, env=env, input=given.encode(), stdout=subprocess.DEVNULL,
                                    stderr=subprocess.DEVNULL, start_new_session=True, timeout=300).returncode
            done = ["waits" if status < 0 else f"status {status}", *effects(case.program)]
            after = files()
            done += ["makes " + name for name in sorted(after - before)]
            done += ["removes " + name for name in sorted(before - after)]
            lines += [f"{number} {step}: {text}" for text in done]
    return lines


def differences(case):
    quorate, theirs = outcome("Quorate", case), outcome(case.oracle, case)
    found = ["+" + line for line in quorate if line not in theirs]
    return found + ["-" + line for line in theirs if line not in quorate]


def declared(program):
    path = path_of("Quorate", program)
    if is_alert(program):
        with open(path) as f:
            return re.findall(r'(?m)^: "\$\{(\w+):?=', f.read())
    metadata = subprocess.check_output([path, "meta-data"], env=stand_ins.ENVIRONMENT, text=True)
    return re.findall(r'<parameter name="(\w+)"', metadata)


def lacking_cases(cases):
    """Each parameter needs a case without it, and cases with two values. Of the alert agents, upstream has
    only the samples."""
    samples = fnmatch.filter(os.listdir(STACKS + "/Quorate/alerts"), "*.sh.sample")
    names = os.listdir(STACKS + "/Quorate/ocf") + samples
    for program in (name.removesuffix(".sh.sample") for name in names):
        for name in declared(program):
            values = {case.parameters.get(name) for case in cases if case.program == program}
            if None not in values or len(values) < 3:
                yield f"{program}: {name} is tried only with {values}"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", metavar="REGEX", default="", help="the cases with such a name")
    parser.add_argument("--source", default=tree.SOURCE, help="the tree that has Quorate's agents")
    args = parser.parse_args()
    stand_ins.enter(args.source)
    tap.empty("each parameter has its cases", list(lacking_cases(CASES)))
    for case in CASES:
        name = f"{case.program}: {case.text}".replace("#", "")
        if re.search(args.only, name):
            found = differences(case)
            expected = len(found) == len(case.own) and all(map(fnmatch.fnmatchcase, found, case.own))
            tap.report(name, expected, [f"+ is Quorate, - is {case.oracle}", *found,
                                        *("expected: " + line for line in case.own)])
    return tap.finish()


CASES = read_cases()
with open(HERE + "/preparations.sh") as preparations:
    PREPARATIONS = preparations.read()
sys.exit(main())
