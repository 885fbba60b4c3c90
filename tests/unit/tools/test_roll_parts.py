#!/usr/bin/env python3
"""The parts of quorate-roll that need no cluster: a node's answers, the stored state, the job's single run,
its probes, the monitors that it repeats, and what a drill has seen (TAP)."""
import contextlib
import io
import json
import os
import shlex
import sys
import tempfile
import xml.etree.ElementTree as ET
from unittest import mock

from lib import cibs, tap, tree
from lib.sched import small
from lib.tap import expect

sys.dont_write_bytecode = True
sys.path.insert(0, tree.source("tools/admin"))
from quorate_admin import cib, drill, proof, remote, roll_guard, roll_job, roll_monitor  # noqa: E402
from quorate_admin import roll_state, view  # noqa: E402
from quorate_admin.roll_host import Host  # noqa: E402
from quorate_admin.roll_steps import Steps  # noqa: E402

STORED = {"command": "true", "reboot": True, "timeout": 900, "rsh": "ssh", "left": ["b", "a"], "total": 3,
          "services": ["web"], "online": ["a", "b", "c"], "id": "12ab", "job_timeout": 5, "healthy": "true",
          "trusts_agents": False, "failures": [], "ignores_scores": False, "scores": {}, "step": "reboot",
          "standby": {"reboot": None, "forever": "off"}, "levels": None, "probes": None, "foreign": [],
          "units": ["cron.service", "corosync-qdevice.service"], "votes": 4, "instances": {"web": 1},
          "job": None, "boot_ids": None, "fenced": False, "rounds_done": 0, "digest": ""}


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


def any_login_shell_will_do():
    """tcsh takes no line break and no "!" between quotes, and fish unescapes there."""
    shell = shell_with(r"""case $1 in *'\\'* | *"\'"* | *!* | *"
"*) exit 1;; esac; sh -c "$1" """)
    text = "it's 100%s\n\\n \\\\ !x é\\c"
    ran = shell.run("b", "cat; printf %s $# " + shlex.quote(text), "in")
    expect(ran == (0, "in0" + text, ""), ran)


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


def stored_state_opens():
    state = loaded(json.dumps(STORED))
    expect(STORED.items() <= {**vars(state), **vars(state.turn)}.items(), state)
    shell = mock.Mock(**{"run.return_value.status": 0})
    Host(shell, "b").start_stack(state.turn.units, 1)
    expect(shell.run.call_args.args[1].split()[3:] ==
           ["corosync.service", "corosync-qdevice.service", "pacemaker.service"], shell.run.call_args)


def damage_is_named():
    changes = [{name: 1.5} for name in STORED if name != "step"] + [
        {"left": [1]}, {"left": ["a\0"]}, {"standby": {}}, {"levels": ["<"]}, {"boot_ids": {}},
        {"timeout": 0}, {"rsh": ""}]
    for change in changes:
        said = refusal(roll_state.Damaged, loaded, json.dumps({**STORED, **change}))
        expect(next(iter(change)) in said, said)
    for text in ("", "[]", "{}", "null", "[" * 100000, json.dumps(STORED)[:50],
                 json.dumps({**STORED, "step": "other"}),
                 json.dumps({name: STORED[name] for name in STORED if name != "step"})):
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


def with_built_tools(function, *arguments, **environment):
    run = view.system.run
    with mock.patch.object(view.system, "run", lambda name, *words, **more: run(
            tree.named(name), *words, **more, **environment)):
        return function(*arguments)


def repeated(intervals, more="", done=True, **settings):
    """Of web's monitors. more: further entries of its history."""
    ops = "".join(cibs.op("web", "monitor", "%ds" % each, id="m%d" % each, **settings) for each in intervals)
    entries = cibs.entry("web", "start") + more + "".join(
        cibs.entry("web", "monitor", call=each, interval=each * 1000) for each in intervals if done)
    text = cibs.cib(["a"], cibs.primitive("web", ops=ops), options={"stonith-enabled": "false"},
                    running={"a": cibs.history("web", entries)})
    return [entry.interval() for entry in with_built_tools(roll_monitor.repeatable, ET.fromstring(text))]


def only_harmless_monitors_are_repeated():
    expect(repeated([60, 10, 30]) == [10000], "not just the most frequent one is repeated")
    expect(repeated([10], start_delay="10min") == [], "the roll would wait for a delayed monitor")
    of_earlier_role = cibs.entry("web", "monitor", call=2, rc=8, expected=8, interval=5000)
    expect(repeated([10], of_earlier_role) == [10000], "a monitor that has ended hides the present one")
    first_run = cibs.entry("web", "monitor", call=-1, rc=193, status=-1, interval=10000)
    expect(repeated([10], first_run, done=False) == [10000], "a monitor that is under way is not awaited")
    failure = cibs.entry("web", "monitor", id="web_last_failure_0", call=7, rc=7, interval=10000)
    said = refusal(view.Surprise, repeated, [10], failure)
    expect("stop of web on a" in said, said)


# The node b: a unit is active while it has a file, and the agent of guest activates the unit hyper.
NODE_B = """cd %s
systemctl() {
    verb=$1; shift 2
    case $verb in
    is-active) if [ -e "$1" ]; then echo active; else echo inactive; return 3; fi;;
    stop) rm "$@";;
    esac
}
crm_resource() {
    echo "$3" >>checked
    if [ "$3" = guest ]; then touch hyper.service; fi
    if [ -e "$3.service" ]; then return %d; fi
    return 7
}
"""
HYPER = cibs.clone("hypers", cibs.primitive("hyper", "systemd:hyper"))
STOPPED = cibs.ran("hyper", "stop", "systemd:hyper") + cibs.ran("guest", "stop")


def probed(constraints="", history=STOPPED, before=(), job=(), upstream=False, transient=None):
    """What the roll says after a job, the units that are then active, and the resources refreshed.

    before, job: the units that are active before the job, and those that it starts."""
    text = cibs.cib(["a", "b"], HYPER + cibs.primitive("guest"), constraints, running={"b": history},
                    transient={"b": transient})
    said, tool, state = io.StringIO(), mock.Mock(return_value=text), loaded(json.dumps(STORED))
    with tempfile.TemporaryDirectory() as folder, contextlib.redirect_stdout(said):
        def run(_, script, timeout):
            return view.system.run("sh", "-c", NODE_B % (folder, 3 if upstream else 0) + script)

        def start(units):
            run("b", "touch checked " + " ".join(unit + ".service" for unit in units), 1)

        with open(folder + "/cib", "w") as file:
            file.write(text)
        with mock.patch.object(cib, "program", lambda: tree.named(cib.PROGRAM)):
            known = cib.read(file.name, PCMK_schema_directory=tree.SCHEMAS)
        with mock.patch.object(roll_state, "FILE", folder + "/state"), mock.patch.object(
                Host, "active_units", lambda _: []), mock.patch.multiple(
                view, tool=tool, read_cib=lambda _: known, read_status=lambda: mock.Mock(standby={"b"})):
            steps = Steps(state, mock.Mock(run=run), None)
            start(before)
            steps.note_what_is_there()
            start(job)
            try:
                steps.probe()
            except view.Surprise as error:
                print("stopped:", error)
        active = [name for name in os.listdir(folder) if name.endswith(".service")]
    return said.getvalue(), active, [call.args[3] for call in tool.call_args_list if "--refresh" in call.args]


def probes_leave_no_unit_running():
    said, active, refreshed = probed(cibs.order("hypers", "guest"))
    expect("starts after a unit" in said and "hyper" not in said and not active + refreshed, said)
    said, active, refreshed = probed()
    expect("hyper.service became active" in said and "stopped:" not in said and not active + refreshed, said)


def systemd_is_asked():
    said, _, refreshed = probed(job=["hyper"], upstream=True)
    expect("stopped: hyper was ACTIVE" in said and refreshed == ["hyper"], said)


def undiscovered_resources_count():
    never = "".join(cibs.ban(name, node, resource_discovery="never")
                    for name in ("hypers", "guest") for node in "ab")
    said, _, refreshed = probed(never, "", job=["hyper"])
    expect("stopped: hyper is ACTIVE" in said and "systemctl stop hyper.service" in said, said)
    expect("does not probe it here: guest" in said and not refreshed, said)
    said, active, _ = probed(never, "", before=["hyper"])
    expect("before the job: hyper" in said and "stopped:" not in said and active, said)


def erased_failures_are_printed():
    failure = cibs.entry("hyper", "monitor", id="hyper_last_failure_0", call=2, rc=7, interval=10000)
    history = cibs.history("hyper", failure + cibs.entry("hyper", "stop"), "systemd:hyper")
    said, _, _ = probed(history=history, job=["hyper"],
                        transient={"fail-count-hyper#monitor_10000": 2, "fail-count-hyper2#start_0": 1})
    expect("hyper_monitor_10000 returned 7" in said and "fail-count-hyper#monitor_10000=2" in said, said)
    expect("hyper2" not in said and "erases" not in probed(job=["hyper"])[0], said)


def only_new_results_count():
    def status(*entries):
        return ET.fromstring(cibs.cib(["a"], "", running={"a": cibs.history("web", "".join(entries))}))

    start, monitor = cibs.entry("web", "start"), cibs.entry("web", "monitor", call=6, interval=10000)
    before, web = status(start, monitor), {("web", "a")}
    old = {entry.magic() for entry in roll_monitor.entries(before)}
    again = {"interval": 10000, "transition": 2}
    failure = cibs.entry("web", "monitor", id="web_last_failure_0", rc=7, **again)
    for entries, passed, failed, awaited in (
            ([start, monitor], set(), set(), web),
            ([start, cibs.entry("web", "monitor", **again)], web, set(), set()),
            ([start, failure], set(), web, set()),
            ([cibs.entry("web", "stop", transition=2)], set(), set(), set())):
        found = roll_monitor.results_since(old, roll_monitor.recurring_monitors(before), status(*entries))
        expect(found == (passed, failed, awaited), (entries, found))


def each_unique_instance_counts():
    for unique, services in (("true", {"shard", "shard:0"}), ("false", {"shard"})):
        shards = cibs.clone("shards", cibs.primitive("shard"), globally_unique=unique)
        with tempfile.NamedTemporaryFile("w") as file:
            file.write(cibs.cib(["a", "b"], shards, running={"a": cibs.ran("shard:0", "start")}))
            file.flush()
            found = with_built_tools(view.read_status, CIB_file=file.name).services()
        expect(found == services, found)


def fencing(levels, **devices):
    """devices: "power", "storage" or "unknown"."""
    steps = [cib.Step(device=name, agent="fence_x", nodes=["a"], is_listed=kind != "unlisted",
                      action="reboot", timeout_s=20, delay_s=0, cuts_storage=kind == "storage",
                      has_metadata=kind != "unknown")
             for name, kind in devices.items()]
    return cib.Fencing(is_possible=True, by_watchdog=False, action="reboot", timeout_s=60, levels=levels,
                       steps=steps, digest="1234", why_not="", needs_unlisted=False)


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
    recorded, old = proof.value(["p", "q"], "1234", ["san"]), "2025-01-02 03:04:05Z, 2 levels"
    for value, digest, standing in ((recorded, "1234", "holds"), (recorded, "5678", "lapsed"),
                                    (recorded, None, "unknown"), (old, "1234", "unknown"),
                                    (None, "1234", "never")):
        expect(proof.judge(value, digest).standing.value == standing, (value, digest))
    expect("not checked: san" in proof.judge(recorded, "1234").text, recorded)
    expect(old in proof.judge(old, "1234").text, "a record of release 0.4 is lost")


def a_drill_claims_what_it_saw():
    said = drill.seen("b", drill.plan_for("b", fencing([], p="power")))
    expect(said == "p reset b, and no other node, while b was healthy; a hung node was not tried", said)
    when = "2025-01-02 03:04:05Z, 1 level"
    for of_release_0_5, recorded, digest in (
            ("never proven; quorate-roll --fence does that", None, "1"),
            ("last proven " + when, when + ", digest 1", "1"),
            ("last proven %s; not checked whether its devices or levels have changed since" % when,
             when, "1"),
            ("the proof of %s has lapsed, because its devices or levels have changed; quorate-roll --fence "
             "proves it again" % when, when + ", digest 1", "2")):
        text = proof.judge(recorded, digest).text
        expect("prove" not in text and ("was reset" in text) == ("a hung node was not tried" in text), text)
        said = proof.in_present_words("fencing of b: " + of_release_0_5)
        expect(said == "fencing of b: " + text, said)


def sbd_would_reset_the_other_node():
    text = cibs.cib(["a", "b"], cibs.primitive("web"), options={"have-watchdog": "true"})
    said = small.run(text, "crm_simulate", "--what-if=a", "--output-as=xml")
    problem = roll_guard.quorum_problem(ET.fromstring(said))
    expect("sbd without a disk resets" in problem, problem)


sys.exit(tap.run_steps([
    ("no node is taken down if sbd would then reset the other", sbd_would_reset_the_other_node),
    ("what a login prints is no answer, nor is half an answer", noise_is_no_answer),
    ("a script reaches sh unchanged through any login shell", any_login_shell_will_do),
    ("the local node is the one that the cluster names", the_cluster_names_the_local_node),
    ("a stored state opens whole, and of its units only the stack is started", stored_state_opens),
    ("a monitor is repeated only if that is all that the cluster would do",
     only_harmless_monitors_are_repeated),
    ("only a new result counts, and none is awaited of a resource that was stopped", only_new_results_count),
    ("a unit that a probe would activate is not blamed on the job, nor left", probes_leave_no_unit_running),
    ("a unit is found where crm_resource cannot check one", systemd_is_asked),
    ("a resource that the cluster does not probe is checked or named", undiscovered_resources_count),
    ("the failures that a refresh erases are printed", erased_failures_are_printed),
    ("each instance of a unique clone is a service", each_unique_instance_counts),
    ("a damaged state gets a message that names the field", damage_is_named),
    ("a job runs once, keeps its result, and ends at its time limit", a_job_runs_once),
    ("the drill leaves out devices that reset nothing", only_resets_are_drilled),
    ("a plug is blamed only if the target still runs", a_lost_node_is_no_wrong_plug),
    ("the drill and the check say what was seen, and that a hung node was not", a_drill_claims_what_it_saw),
    ("a drill's record lapses with its digest", a_proof_lapses)]))
