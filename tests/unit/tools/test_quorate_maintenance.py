#!/usr/bin/env python3
"""The end of a maintenance with the command quorate, and when a step is over. TAP."""
import os
import subprocess
import sys

from lib import cibs, tap
from lib.cibs import group, primitive, ran
from lib.tap import equal, report
from quorate_cases import BUILD, NODES, Copy, codes, database

REFUSED = 3
MAINTENANCE = {"maintenance-mode": "true"}
PROBE = os.path.join(BUILD, "tests/unit/analysis/step_probe")


def says(what, text, *parts):
    report(what, all(part in text for part in parts), text)


def changed_in_maintenance(c, rsc, *scope):
    c.must("quorate", "maintenance", "on", *scope, "--yes")
    return c.must("crm_resource", "-r", rsc, "-p", "fake", "-v", "new")


def changed_parameters():
    for scope in ([], ["db-clone"], ["beta"]):
        c = changed_in_maintenance(database(), "db", *scope)
        result = c.json("maintenance", "off", *scope, "--yes", "--force")
        equal(f"a role that cannot be probed is not guessed {scope}",
              (result["status"], codes(result), result["changed"]), (REFUSED, ["not-probed"], False))
    says("the way on is named", result["message"], "crm_resource --refresh --resource db-clone",
         "quorate restart db-clone")
    c.must("crm_resource", "-r", "db", "-d", "fake")
    equal("with the old parameters it ends", codes(c.plan("maintenance", "off", "beta")), [])

    c = changed_in_maintenance(database().meta("db-clone", "is-managed", "false"), "db")
    equal("a clone that stays unmanaged is no obstacle", codes(c.plan("maintenance", "off")), [])

    result = changed_in_maintenance(database(), "vip", "billing").plan("maintenance", "off", "app")
    equal("nor is a plain resource", codes(result), [])
    says("but it is named, also if its sibling was asked for", result["plan"]["text"],
         "vip is not probed on alpha", "parameters")


def cluster(running, resources=primitive("fs") + primitive("web"), options=None, call=5):
    """running: the nodes of each resource. It is known to be stopped on the others."""
    def histories(node):
        return "".join(ran(rsc, "monitor", call=call, rc=0 if node in nodes else 7, expected=7)
                       for rsc, nodes in running.items())

    return cibs.cib(NODES, resources, options={"stonith-enabled": "false", **(options or {})},
                    running={node: histories(node) for node in NODES})


def open_failures():
    failure = cibs.entry("fs", "start", call=3, rc=1, id="fs_last_failure_0")
    failure += cibs.entry("fs", "stop", call=4)
    for task, wanted in (("stop", ["not-probed"]), ("start", [])):
        c = Copy(primitive("fs"), cibs.ban("fs", "beta"), MAINTENANCE, settle=False, running={
            "alpha": ran("fs", task), "beta": cibs.history("fs", failure), "gamma": ran("fs", "stop")})
        result = c.plan("maintenance", "off")
        equal(f"a node with a failure is not probed; after a {task} on another one", codes(result), wanted)
        says("and the plan says so", result["plan"]["text"], "fs is not probed on beta", "failure")


def other_maintenances():
    c = Copy(group("web", primitive("vip")) + primitive("fs")).meta("fs", "is-managed", "false")
    for name in ("web", "gamma"):
        c.must("quorate", "maintenance", "on", name, "--yes")
    wanted = ("web stays in maintenance", "gamma stays in maintenance", "fs stays unmanaged")
    says("off without a name lists the other maintenances", c.run("maintenance", "off", "--yes").stdout,
         "Nothing to do.", *wanted)
    c.must("quorate", "maintenance", "on", "--yes")
    says("also when it ends that of the cluster", c.run("maintenance", "off", "--yes").stdout, *wanted)
    c = database().must("quorate", "maintenance", "on", "alpha", "--yes")
    says("a switchover names the maintenance of the primary's node",
         c.plan("switchover", "db-clone", "beta")["message"], "alpha", "maintenance")


def look(intent, rsc, circumstance, before, later):
    return subprocess.run([PROBE, intent, rsc, circumstance, before, later], capture_output=True, text=True,
                          check=True).stdout


def state(what, said, wanted, *parts):
    report(what, said.startswith(wanted + "\n") and all(part in said for part in parts), said)


def probes():
    running = {"fs": ["alpha"], "web": ["beta"]}
    before = cluster(running, options=MAINTENANCE)
    twice = cluster({**running, "fs": ["alpha", "gamma"]}, options=MAINTENANCE, call=9)
    state("the probes end if they find a service twice, and say so", look("off", "", "busy", before, twice),
          "done", "fs counts as active on alpha and gamma")
    state("they are awaited even if the DC is idle",
          look("off", "", "idle", before, cluster({}, options=MAINTENANCE)), "waits")
    state("a user who may not probe is told the way on", look("off", "", "may-not-probe", before, before),
          "not-probed", "administrator", "crm_attribute")


def probes_for_a_node():
    def recorded(*calls):
        """fs runs on alpha, which is in maintenance."""
        return cibs.cib(NODES, primitive("fs"), options={"stonith-enabled": "false"},
                        node_inner={"alpha": cibs.pairs("instance_attributes", "own", {"maintenance": "on"})},
                        running={node: ran("fs", "monitor", call=call, rc=rc, expected=7)
                                 for node, call, rc in zip(NODES, calls, (0, 7, 7))})

    for what, calls, wanted in (("a node's service is sought on the other nodes too", (9, 5, 5), "waits"),
                                ("and then the probes are over", (9, 9, 9), "done")):
        state(what, look("off", "node=alpha", "busy", recorded(5, 5, 5), recorded(*calls)), wanted)


def ends_of_steps():
    disabled = primitive("web", meta={"target-role": "Stopped"})
    before = cluster({"fs": [], "web": ["beta"]})
    stopped = cluster({"fs": [], "web": []}, primitive("fs") + disabled)
    state("a start that was due anyway holds no stop up",
          look("stop", "web", "busy", before, stopped), "done")
    runs = cluster({"fs": [], "web": ["beta"]}, primitive("fs") + disabled)
    state("its own stop does", look("stop", "web", "busy", before, runs), "waits", "stop of web")
    state("an idle DC that has missed the aim is not awaited", look("stop", "web", "idle", before, runs),
          "failed", "stop of web on beta is left undone")

    c = database().create("resources", primitive("web")).settle()
    before = c.must("crm_resource", "-r", "db", "-p", "fake", "-v", "new").read()
    c.meta("web", "target-role", "Stopped").must("crm_resource", "-r", "db", "-d", "fake").settle()
    later = c.must("crm_resource", "-r", "db", "-p", "fake", "-v", "new").read()
    state("a restart with an uncertain end, due anyway, holds no stop up",
          look("stop", "web", "busy", before, later), "done")

    held = primitive("web", meta={"maintenance": "true"}) + primitive("fs")
    state("an unrelated start does not hold up the end of a maintenance",
          look("off", "web", "busy", cluster({"fs": [], "web": ["beta"]}, held),
               cluster({"fs": [], "web": ["beta"]}, held, call=9)), "done")


def probes_before_a_file():
    def probed(rsc, before, after, running, **more):
        now = cibs.cib(NODES, before, options={"stonith-enabled": "false"}, running=running, **more)
        said = look("manage", rsc, "idle", now, cibs.cib(NODES, after)).splitlines()
        return [line.removeprefix("probe ") for line in said if line.startswith("probe ")], "\n".join(said)

    unmanaged = {"is-managed": "false"}
    held = primitive("db", meta=unmanaged)
    running = {"alpha": ran("db", "start", op_force_restart=" port ", op_restart_digest=cibs.NO_PARAMETERS),
               "beta": ran("db", "monitor", rc=7, expected=7)}
    for what, params, wanted in (("nothing", {}, ["db alpha", "db beta"]),
                                 ("a restart", {"port": "1"}, ["db alpha", "db beta"]),
                                 ("a reload", {"level": "1"}, ["db beta"])):
        places, _ = probed("db", held, primitive("db", params=params), running)
        equal(f"the probes before a file that needs {what}", places, wanted)
    before, after = (cibs.clone("cl", db, promotable="true")
                     for db in (held, primitive("db", params={"level": "1"})))
    places, said = probed("cl", before, after, running)
    report("a role is probed all the same", "db alpha" in places and "restarted on alpha" in said, said)

    edge = cibs.node_state("edge", "edge", ran("db", "monitor", rc=7, expected=7),
                           state={"remote_node": "true", "in_ccm": "true"})
    before, after = (primitive("edge", cibs.REMOTE, meta=meta) + primitive("db")
                     for meta in (unmanaged, None))
    running = {"alpha": ran("edge", "start", cibs.REMOTE)}
    equal("the node of a connection is probed", probed("edge", before, after, running, status=edge)[0],
          ["db edge"])
    c = Copy(before, running=running, status=edge, settle=False)
    with open(c.path + ".new", "w", encoding="utf-8") as file:
        file.write(cibs.changed(c.run("export").stdout, 'managed" value="false"', 'managed" value="true"'))
    equal("and that file is accepted", codes(c.json("apply", file.name, "--dry-run")), [])


def during_a_migration():
    """The source's clock is ahead, so no result that the forecast simulates has a later time."""
    departure = cibs.entry("vm", "migrate_to", id="vm_migrate_to_0", call=7, migrate_source="alpha",
                           migrate_target="beta", last_rc_change=2 ** 32)
    running = {"alpha": cibs.history("vm", cibs.entry("vm", "start") + departure) + ran("web", "start"),
               "beta": ran("vm", "stop")}
    text = cibs.cib(NODES, primitive("vm") + primitive("web"), options={"stonith-enabled": "false"},
                    running=running)
    said = look("stop", "web", "busy", text, text)
    report("a forecast ends an unfinished migration", said.startswith("waits\n"), said)


for test in (changed_parameters, open_failures, other_maintenances, probes, probes_for_a_node, ends_of_steps,
             probes_before_a_file, during_a_migration):
    test()
sys.exit(tap.finish())
