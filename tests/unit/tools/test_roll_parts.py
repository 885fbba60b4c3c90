#!/usr/bin/env python3
"""The parts of quorate-roll that need no cluster: a node's answers, the stored state, the job's single run,
and what a drill proves (TAP)."""
import json
import os
import shlex
import sys
import tempfile
from unittest import mock

from lib import tap, tree
from lib.tap import expect

sys.dont_write_bytecode = True
sys.path.insert(0, tree.source("tools/admin"))
from quorate_admin import cib, drill, proof, remote, roll_job, roll_state, view  # noqa: E402
from quorate_admin.roll_state import Step  # noqa: E402

OF_RELEASE_0_4 = {"command": "true", "reboot": True, "timeout": 900, "rsh": "ssh", "left": ["b", "a"],
                  "total": 3, "services": ["web"], "standby": {"reboot": None, "forever": "off"},
                  "levels": None, "boot_ids": None, "rounds_done": 0}


def refusal(kind, function, *arguments):
    try:
        function(*arguments)
    except kind as error:
        return str(error)
    raise tap.Failure("%s accepts %r" % (function.__name__, arguments))


def shell_with(login, own_name="db.east"):
    """login: a script that gets the command as $1."""
    with mock.patch.object(remote, "own_name", lambda: own_name):
        return remote.Remote("sh -c " + shlex.quote(login))


def noise_is_no_answer():
    shell = shell_with('date; printf hello; echo warning >&2; sh -c "$1"; echo bye; echo bye >&2')
    ran = shell.run("b", "printf out; echo err >&2; exit 3")
    expect(ran == (3, "out", "err\n"), ran)
    expect(shell.call("b", "system.counted", 2, "node") == "2 nodes", "a function's result is lost")
    for login in ("date", 'echo "$1"', 'sh -c "$1" 2>&1 | head -n 5'):
        refusal(remote.Unreachable, shell_with(login).run, "b", "echo out")


def the_cluster_names_the_local_node():
    shell = shell_with("false")
    expect(shell.is_local("DB.east"), "it is not its own node")
    expect(not any(map(shell.is_local, ["db.west", "db", os.uname().nodename])), "another node is local")


def loaded(text):
    with tempfile.NamedTemporaryFile("w") as file, mock.patch.object(roll_state, "FILE", file.name):
        file.write(text)
        file.flush()
        state = roll_state.load()
        state.save()
        expect(roll_state.load() == state, "it changes when it is saved")
        return state


def state_of_0_4_opens():
    for change, step in (({"standby": None}, Step.BEGIN), ({}, Step.WORK),
                         ({"boot_ids": {"b": "1"}}, Step.REBOOT), ({"rounds_done": 1}, Step.RELEASE),
                         ({"command": "", "rounds_done": 1, "levels": ["<fencing-level/>"]}, Step.WORK)):
        stored = {**OF_RELEASE_0_4, **change}
        state = loaded(json.dumps(stored))
        found = {**vars(state), **vars(state.turn)}
        expect(found["step"] is step and stored.items() <= found.items(), state)


def damage_is_named():
    changes = [{name: 1.5} for name in OF_RELEASE_0_4] + [
        {"left": [1]}, {"left": ["a\0"]}, {"standby": {}}, {"levels": ["<"]}, {"boot_ids": {}},
        {"timeout": 0}, {"rsh": ""}]
    for change in changes:
        said = refusal(roll_state.Damaged, loaded, json.dumps({**OF_RELEASE_0_4, **change}))
        expect(next(iter(change)) in said, said)
    for text in ("", "[]", "{}", "null", "[" * 100000, json.dumps(OF_RELEASE_0_4)[:50],
                 json.dumps({**OF_RELEASE_0_4, "step": "other"})):
        refusal(roll_state.Damaged, loaded, text)


def job_result(job, command, seconds=None):
    roll_job.start(job, command, seconds)
    while (report := roll_job.report(0)).is_running:
        pass
    return report


def a_job_runs_once():
    with tempfile.TemporaryDirectory() as folder, mock.patch.multiple(
            roll_job, RECORD=folder + "/record", LOG=folder + "/log", LOCK=folder + "/lock"):
        command = "echo ran >>%s/runs; cat %s/runs; exit 4" % (folder, folder)
        for job, output in (("1", "ran\n"), ("1", "ran\n"), ("2", "ran\nran\n")):
            report = job_result(job, command)
            expect((report.record.status, report.output) == (4, output), report)
        report = job_result("3", "sleep 600", 0.1)
        expect(report.record.timed_out, report)


def fencing(levels, **devices):
    """devices: "power", "storage" or "unknown"."""
    steps = [cib.Step(device=name, agent="fence_x", nodes=["a"], is_listed=kind != "unlisted",
                      action="reboot", timeout_s=20, delay_s=0, cuts_storage=kind == "storage",
                      has_metadata=kind != "unknown")
             for name, kind in devices.items()]
    return cib.Fencing(is_possible=True, by_watchdog=False, action="reboot", timeout_s=60, levels=levels,
                       steps=steps, digest="1234")


def only_resets_are_drilled():
    for how, rounds, left_out in (
            (fencing([], p="power"), [[]], set()),
            (fencing([], p="power", q="power"), [["p"], ["q"]], set()),
            (fencing([], p="power", q="unlisted"), [["p"]], {"q"}),
            (fencing([], p="unlisted", q="unlisted"), [[]], {"all but one of p q"}),
            (fencing([], p="unlisted", s="storage"), [["p"]], {"s"}),
            (fencing([], p="power", s="storage"), [["p"]], {"s"}),
            (fencing([["s"], ["s", "p"], ["q"]], p="power", q="power", s="storage"), [["s", "p"], ["q"]],
             {"s"})):
        plan = drill.plan_for("b", how)
        expect((plan.rounds, plan.left_out) == (rounds, left_out), plan)
    expect("storage" in refusal(view.Surprise, drill.plan_for, "b", fencing([], s="storage")), "no reason")
    expect("metadata" in refusal(view.Surprise, drill.plan_for, "b", fencing([], p="unknown")), "no reason")


def a_lost_node_is_no_wrong_plug():
    before = {"a": "1", "b": "2", "c": "3"}
    expect(drill.judge("b", "fencing b", before, {**before, "b": None}, None) is None, "a reset is no proof")
    for now, blames_plug in (({"c": None}, True), ({"b": None, "c": None}, False), ({}, False)):
        said = drill.judge("b", "fencing b", before, {**before, **now}, None)
        expect(said and ("plug" in said) == blames_plug, said)


def a_proof_lapses():
    recorded, old = proof.value(2, "1234", ["san"]), "2025-01-02 03:04:05Z, 2 levels"
    for value, digest, standing in ((recorded, "1234", "holds"), (recorded, "5678", "lapsed"),
                                    (recorded, None, "unknown"), (old, "1234", "unknown"),
                                    (None, "1234", "never")):
        expect(proof.judge(value, digest).standing.value == standing, (value, digest))
    expect("not checked: san" in proof.judge(recorded, "1234").text, recorded)
    expect(old in proof.judge(old, "1234").text, "a proof of release 0.4 is lost")


sys.exit(tap.run_steps([
    ("what a login prints is no answer, nor is half an answer", noise_is_no_answer),
    ("the local node is the one that the cluster names", the_cluster_names_the_local_node),
    ("a state of release 0.4 opens whole, at the right step", state_of_0_4_opens),
    ("a damaged state gets a message that names the field", damage_is_named),
    ("a job runs once, keeps its result, and ends at its time limit", a_job_runs_once),
    ("the drill leaves out devices that reset nothing", only_resets_are_drilled),
    ("a plug is blamed only if the target still runs", a_lost_node_is_no_wrong_plug),
    ("a proof lapses with its digest", a_proof_lapses)]))
