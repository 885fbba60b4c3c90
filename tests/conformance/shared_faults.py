#!/usr/bin/env python3
# check: default, 4 s
"""The schedulers of Quorate, Pacemaker 2.1.5 and 3.0.0 plan the same known faults (TAP).

A case has the facts of a state (tests/unit/pengine/decisions/README.md), and what the graph shows: ACTION can
run, `no ACTION` cannot, and with `A !< B` both can and B does not wait for A; with `A < B` it does. A case
fails when its fault is gone; one without [NAME] shows a surprise that is no fault.
CLOSED has faults that only upstream still plans, each with the ordinary state
in which all three must agree."""
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import tap, tree, upstream
from lib.sched.transition import Action, stuck

PROBED = "option enable-startup-probes=false; "
PROMOTABLE = PROBED + "clone cl promotable=true; primitive db in cl; "
ON_PROMOTED = (PROMOTABLE + "db@a promote; attr a master-db=10; primitive web; web@a start; "
               "rsc_order first=cl first-action=promote then=web then-action=start; "
               "rsc_colocation rsc=web with-rsc=cl with-rsc-role=Promoted score=INFINITY; ")
PAIR = "primitive db; primitive web; rsc_order first=db then=web; "
REMOTE = "primitive far; node far remote_node=true; "
GUEST = "primitive vm remote-node=guest allow-migrate=true; node guest remote_node=true; prefer db guest; "
WEB_IS_FOUND = "web@a probe=0; web@b probe; prefer web a; "
FAILED_MIGRATION = ("primitive vm allow-migrate=true failure-timeout=60; vm@b probe last-rc-change=50; "
                    "vm@a start last-rc-change=60, migrate_to=1 to=b ")
BEHIND_CLONE = (PROBED + "primitive db; prefer db a; db@a start, monitor=7; clone cl; primitive web in cl; "
                "web@a@b start; primitive app; prefer app a; app@a start; rsc_order first=db then=cl; "
                "rsc_order first=cl then=app; ")
UNPROBED_GROUP = ("primitive db; db@a start, monitor=7; db@b probe; prefer db a; group g; "
                  "primitive web in g; primitive ip in g; web@b probe; ip@b probe; rsc_order first=db then=g")
FOUND_CONNECTION = "probe=0 op-digest=1dbaa1569a09b2a43b8d2b8037a48749"

CASES = [
    ("[second-order-ignored]",
     PROBED + "rsc_order first=db then=web kind=Optional; " + PAIR + "meta db target-role=Stopped",
     "start web a; no start db a; no start db b"),
    ("[promotion-not-repeated]",
     PROMOTABLE + "db@a promote=1; attr a master-db=10; ban cl b",
     "demote db a; stop db a; start db a; no promote db a"),
    ("[bundle-order-while-pending]",
     "member c; node c joining; bundle box; primitive db in box; ban box c resource-discovery=never; "
     "primitive web; web@c probe; prefer web a; rsc_order first=box then=web",
     "start web a; no start db box-0"),
    ("[decides-after-fencing] a start waits for a clearing on the fenced node",
     PROBED + REMOTE + "cib crm_feature_set=3.16.2; node far in_ccm=false node_fenced=9000; member c; "
     "param far reconnect_interval=60s; far@c start, monitor=1 last-rc-change=100, stop; "
     "attr c fail-count-far#monitor_10000=1 last-failure-far#monitor_10000=100; "
     "primitive db; op db monitor on-fail=fence; db@c start, monitor=7; prefer db far",
     "stonith c; no start far a; no start far b; no start db far; no start db a; no start db b"),
    ("[pending-instance-takes-node]",
     PROBED + "member c; node c crmd=offline join=down -expected; clone cl; primitive db in cl; "
     "db@c start; db@a start",
     "no start db b"),
    ("[restart-beside-absent-instance]",
     PROBED + "member c; node a left; attr a maintenance=true; attr c standby=on; clone c1; "
     "primitive dlm in c1; clone c2 interleave=true; primitive db in c2; clone c3; primitive web in c3; "
     "dlm@a@b start; db@a@b start; web@a@b start; rsc_order first=c1 then=c2 symmetrical=false; "
     "rsc_order first=c2 then=c3",
     "stop web b; no stop db b"),
    ("[unfencing-cycle]",
     "meta fencer provides=unfencing target-role=Started; fencer@a start; attr a #node-unfenced=5; "
     "primitive db; group g; primitive web in g; rsc_order first=db then=g; db@a probe; db@b probe=0; "
     "prefer db b; web@a start; primitive app; app@a probe",
     "no stonith b; no stop db b; no start app a; no start app b"),
    ("[migration-without-quorum] only the next decision stops db on the target",
     "cib have-quorum=0; primitive db allow-migrate=true; db@b probe; db@a start, migrate_to to=b; "
     "prefer db b",
     "stop db a; no stop db b"),
    ("[handover-interrupted]",
     PROBED + REMOTE + "primitive db; db@far start; far@a migrate_to to=b; far@b probe",
     "stonith far"),
    ("[guest-unmet-in-maintenance]",
     "primitive vm remote-node=guest; attr a maintenance=true; vm@a probe=0; vm@b probe; guest@a@b probe; "
     "primitive db; db@a@b probe",
     "no start guest a; start db b"),
    ("[migration-unheard] no history shows that db has migrated from x to a",
     "member x; node x lost; primitive db allow-migrate=true; db@x start; db@a@b probe; prefer db b",
     "stonith x < start db b; no monitor db a; no stop db a"),
    ("[removed-replica-killed]",
     PROBED + REMOTE + "far@a start; bundle box; primitive db in box; box-docker-1@far start; box-1@a start; "
     "history box-1 a container=box-docker-1 class=ocf provider=pacemaker type=remote; db@box-1 start",
     "stop db box-1 !< stop box-docker-1 far"),
    ("[bundle-demoted-first] the container's digest is that of other parameters",
     PROBED + "bundle box; edit docker promoted-max=1; primitive db in box; attr box-0 master-db=5; "
     "box-docker-0@a start; box-0@a start; db@box-0 promote; primitive web; web@a start; prefer web a; "
     "rsc_order first=box first-action=promote then=web then-action=start",
     "demote db box-0; stop box-docker-0 a; no stop web a"),
    ("without concurrent-fencing, one fencing waits for another",
     PROBED + REMOTE + "option concurrent-fencing=false; member x; node x lost; far@a start, monitor=1; "
     "param far reconnect_interval=60000s; attr a fail-count-far=1",
     "stonith far < stonith x"),
    ("[moves-to-crashing-node]",
     "primitive db; db@a start; prefer db b",
     "monitor db b !< stop db a; start db b"),
    ("[crashing-nodes-take-turns] both are to be fenced",
     "option concurrent-fencing=false; member c; member d; node c lost; node d lost; "
     "primitive db; prefer db a",
     "stonith c < start db a; stonith d < start db a"),
    ("[crashing-nodes-take-turns] one is back without its controller",
     "member c; member d; node c lost; node d crmd=offline join=down expected=down; "
     "primitive db; prefer db a",
     "stonith c; no start db a"),
    ("a new DC fences an unseen node",
     "unseen b",
     "stonith b"),
    ("a migration's target is fenced again until its source is",
     PROBED + "member x; member y; primitive vm allow-migrate=true; vm@x start, migrate_to pending to=y; "
     "node x lost; node y left",
     "stonith x; stonith y"),
    ("[decides-after-fencing] the node of an unmanaged resource",
     PROBED + PAIR + "meta db is-managed=false; db@b start; web@a start; attr b terminate=true",
     "stonith b; no stop web a"),
    ("[decides-after-fencing] the next decision",
     PROBED + PAIR + "meta db is-managed=false; web@a start; node b left",
     "stop web a"),
    ("[start-before-reconnection]",
     PROBED + PAIR + REMOTE + "prefer far a; far@a stop; prefer db far; db@far start; prefer web b",
     "start far a !< start web b"),
    ("[any-of-collectives] a set",
     PROBED + "group g; primitive ip in g; primitive db in g; prefer g a; primitive web; prefer web b; "
     "primitive other target-role=Stopped; rsc_order id=o; set o g,other sequential=false require-all=false; "
     "set o web",
     "start db a !< start web b"),
    ("[any-of-collectives] clone-min",
     PROBED + "clone cl clone-min=2; group g in cl; primitive ip in g; primitive db in g; primitive web; "
     "prefer web b; rsc_order first=cl then=web",
     "start db a !< start web b"),
    ("[switchover-beneath]",
     PROMOTABLE + "db@a promote; db@b start; attr b master-db=10; primitive web; web@a start; "
     "rsc_order first=cl first-action=promote then=web then-action=start",
     "demote db a; promote db b; no stop web a"),
    ("[restart-of-notifying-clone]",
     PROBED + "clone dbs; primitive db in dbs; db@a@b start; primitive ip; ip@a start; prefer ip b; "
     "rsc_order first=ip then=dbs; clone webs notify=true; primitive web in webs; web@a@b start; "
     "rsc_order first=dbs then=webs",
     "stop web a !< stop db a"),
    ("a further instance restarts a clone without interleave",
     PROBED + "clone dbs; primitive db in dbs; db@a start; clone webs; primitive web in webs; web@a start; "
     "rsc_order first=dbs then=webs",
     "start db b; stop web a"),
    ("a further instance restarts a primitive on its node",
     PROBED + "clone dbs; primitive db in dbs; db@a start; primitive web; web@b start; prefer web b; "
     "rsc_order first=dbs then=web",
     "start db b; stop web b"),
    ("a further instance restarts a group on its node",
     PROBED + "clone dbs; primitive db in dbs; db@a start; group g; primitive web in g; web@b start; "
     "prefer g b; rsc_order first=dbs then=g",
     "start db b; stop web b"),
    ("[restart-of-promoted] a further instance starts",
     ON_PROMOTED + "clone ips; primitive ip in ips; ip@a start; rsc_order first=ips then=cl",
     "demote db a; stop db a; no promote db a; no stop web a"),
    ("[restart-of-promoted] a resource moves",
     ON_PROMOTED + "db@b start; primitive ip; ip@a start; prefer ip b; rsc_order first=ip then=cl",
     "demote db a; stop db a; no promote db a; no stop web a"),
    ("[restart-of-promoted] a resource is recovered",
     ON_PROMOTED + "db@b start; primitive ip; ip@a start, monitor=7; rsc_order first=ip then=cl",
     "demote db a; stop db a; no promote db a; no stop web a"),
    ("[refreshed-group]", UNPROBED_GROUP, "monitor web a !< stop db a"),
    ("[refreshed-group] the remedy", UNPROBED_GROUP + "; rsc_order first=db then=web",
     "monitor web a < stop db a"),
    ("[changed-cloned-group]",
     PROBED + "primitive db; db@a start; prefer db b; clone cl; group g in cl; primitive web in g; "
     "primitive ip in g; web@a@b start op-digest=old; rsc_order first=db then=cl",
     "stop web a !< stop db a"),
    ("[guest-group-restarts-alone]",
     PROBED + "primitive vm remote-node=guest; node guest remote_node=true; vm@a start; guest@a start; "
     "prefer vm b; group g; primitive db in g; prefer g guest; db@guest start; primitive web; web@a start; "
     "prefer web a; rsc_order first=g then=web",
     "stop db guest; no stop web a"),
    ("[unmanaged-draws-promotion]",
     PROMOTABLE + "db@a start; db@b promote; attr a master-db=5; attr b master-db=10; "
     "primitive web is-managed=false; web@a start; rsc_colocation rsc=web with-rsc=cl score=INFINITY",
     "demote db b; promote db a"),
    ("a half-received guest is left to its monitor after the target has rejoined",
     "member x; primitive vm allow-migrate=true; prefer vm b; vm@x start, migrate_to=1 to=b; vm@a probe; "
     "node x lost",
     "monitor vm b; no stop vm b"),
    ("[failed-migration-expires]", FAILED_MIGRATION + "last-rc-change=100", "no stop vm b"),
    ("the clocks agree", FAILED_MIGRATION + "last-rc-change=9990", "stop vm b"),
    ("an unmanaged resource holds no stop back",
     PROBED + PAIR + "db@a start; web@a start; meta db target-role=Stopped; meta web is-managed=false",
     "stop db a; no stop web a"),
    ("an unmanaged instance is not notified",
     PROBED + "clone cl notify=true; primitive db in cl; db@a@b start; attr b maintenance=true; ban cl a",
     "notify db a; stop db a; no notify db b"),
    ("[disabled-beneath-unmanaged] the connection stops",
     PROBED + REMOTE + "meta far target-role=Stopped; far@b start; "
     "primitive db is-managed=false; db@far start",
     "stop far b; no stop db far"),
    ("[disabled-beneath-unmanaged] the resource is managed again",
     PROBED + REMOTE + "meta far target-role=Stopped; far@b stop; primitive db; db@far start",
     "stonith far"),
    ("[remote-state-lost] a remote node",
     REMOTE + "far@a@b probe; clone cl promotable=true; primitive db in cl; db@a@b probe=0; primitive web; " +
     WEB_IS_FOUND + "rsc_order first=cl first-action=promote then=web then-action=start",
     "monitor db far !< stop web a"),
    ("[remote-state-lost] [unmanaged-guest-refreshed] a guest whose machine is unmanaged",
     PAIR + GUEST + WEB_IS_FOUND + "meta vm is-managed=false; vm@a probe=0; vm@b probe; guest@a@b probe; "
     "db@a@b probe; ban db a; ban db b",
     "stop web a; no monitor db guest"),
    ("[slow-clock-revives-migration]",
     "primitive vm allow-migrate=true; prefer vm a; vm@a migrate_to to=b on_node=a last-rc-change=100; "
     "vm@b probe on_node=b last-rc-change=50; vm@a start on_node=a last-rc-change=200",
     "stop vm a"),
    ("[score-overtaken] a late score undoes a promotion",
     PROMOTABLE + "db@a promote; db@b start; attr a master-db=5; attr b master-db=6",
     "demote db a; promote db b"),
    ("a delayed score arrives during the demotion",
     PROMOTABLE + "db@a demote; db@b start; attr a master-db=100000; attr b master-db=6",
     "promote db a; no promote db b"),
    ("a guest's live migration restarts its connection",
     PROBED + PAIR + GUEST + "vm@a start; guest@a start; db@guest start; prefer vm b",
     "migrate_to vm a; stop guest a; start guest b"),
    ("an instance in a guest is demoted if its score is gone",
     PROMOTABLE + GUEST + "vm@b start; guest@b start; db@a@b start; attr a master-db=5; db@guest probe=8",
     "demote db guest"),
    ("[new-dc-amid-actions] a refresh",
     "member c; node c lost; primitive db; prefer db a; db@a probe; web@a probe; web@b start; "
     "primitive web; rsc_colocation rsc=web with-rsc=db score=INFINITY",
     "monitor db b !< stop web b"),
    ("[restart-awaits-unmanaged]",
     BEHIND_CLONE.replace("app a", "app b").replace("app@a", "app@b") +
     "meta cl ordered=true; attr a maintenance=true",
     "stop app b; no start app b"),
    ("[unmanaged-member-blocks]",
     PROBED + "primitive db; prefer db a; group g; primitive ip in g; primitive web in g; "
     "rsc_order first=db then=g; meta ip is-managed=false; ip@a start; db@a stop; web@a stop",
     "start db a; no start web a"),
    ("a failed stop blocks what the resource needs",
     PROBED + "option stonith-enabled=false; primitive db; group g; primitive ip in g; primitive web in g; "
     "rsc_order first=db then=g; db@a start, monitor=1; ip@a stop=1; web@a start",
     "stop web a; no stop db a"),
]

DISABLED = (GUEST + "primitive db; ban db a; meta vm target-role=Stopped; vm@a probe=0; vm@b probe; "
            "guest@a@b probe; db@a@b probe")
ABSENT = PROBED + PAIR + "db@b start; attr b maintenance=true; node b left; "
IN_GUEST = PROBED + PAIR + GUEST + "db@guest start; vm@a start; "
PENDING = ("member c; node c crmd=offline join=down -expected; clone cl promotable=true; primitive db in cl; "
           "db@a probe=0; attr a master-db=2; claim db a; ")
DEMOTED = (PROMOTABLE + "db@b promote; attr b master-db=10; "
           "db@a monitor=1 call-id=2 last-rc-change=100, demote call-id=9 ")
REFRESHED = (PROBED + "primitive db; prefer db a; db@a probe=0 id=db_last_failure_0 op-digest=old call-id=5, "
             "probe=0 id=db_last_0 op-digest=old call-id=5 op-force-restart=none ")
PATIENT = PROBED + REMOTE + "param far reconnect_interval=60s; "
WATCHED = (PROBED + "option maintenance-mode=true; primitive db; op db monitor; "
           "db@a start, monitor=1 id=db_last_failure_0 call-id=9")
RETRIED = (PROBED + "option start-failure-is-fatal=false; primitive db; prefer db a; "
           "db@a start=1 id=db_last_failure_0 op-digest=old, start op-digest=old op-force-restart=none ")

# The name, the facts, what upstream plans, and what Quorate plans if that differs.
CLOSED = [
    ("[restart-beside-maintenance]", BEHIND_CLONE + "attr b maintenance=true",
     "stop app a; start web a; no start app a", "start web a < start app a; no stop web b"),
    ("no instance is in maintenance", BEHIND_CLONE + "attr b maintenance=false", "start web b < start app a"),
    ("[unmanaged-start-unannounced]",
     PROBED + "clone cl notify=true; primitive db in cl; db@a@b start; db@b monitor=1; "
     "attr b maintenance=true",
     "notify db a; no stop db b; no start db b", "no notify db a; no stop db b; no start db b"),
    ("the failed instance is managed",
     PROBED + "clone cl notify=true; primitive db in cl; db@a@b start; db@b monitor=1",
     "notify db a < start db b"),
    ("[left-beside-failure]",
     PROBED + "primitive db; db@b start, monitor=1; attr b maintenance=true; node b left",
     "stonith b", "no stonith b; no start db a"),
    ("the node is lost instead",
     PROBED + "primitive db; db@b start, monitor=1; attr b maintenance=true; node b lost", "stonith b"),
    ("the node is not in maintenance", PROBED + "primitive db; db@b start, monitor=1; node b left",
     "stonith b < start db a"),
    ("[migration-cycle] a switchover",
     PROMOTABLE + "db@a promote; db@b start; attr b master-db=10; attr a standby=on; "
     "primitive vm allow-migrate=true; vm@a start; rsc_order first=cl then=vm; "
     "rsc_order first=cl first-action=promote then=vm then-action=start kind=Optional",
     "demote db a; no promote db b; no migrate_to vm a",
     "stop vm a < stop db a; promote db b < start vm b; no migrate_to vm a"),
    ("[migration-cycle] a group",
     PROBED + "primitive ip; ip@a start; group g; primitive db in g; db@b start; attr a standby=on; "
     "primitive vm allow-migrate=true; vm@a start; rsc_order first=ip then=g; rsc_order first=g then=vm",
     "no stop db b; no migrate_to vm a; no stop vm a; no start ip b",
     "stop vm a < stop db b; start db b < start vm b; no migrate_to vm a"),
    ("[migration-cycle] a clone",
     PROBED + "primitive ip; ip@a start; clone cl; primitive db in cl; db@a@b start; attr a standby=on; "
     "primitive vm allow-migrate=true; vm@a start; rsc_order first=ip then=cl; rsc_order first=cl then=vm",
     "no stop db b; no migrate_to vm a; no stop vm a; no start ip b",
     "stop vm a < stop db b; start db b < start vm b; no migrate_to vm a"),
    ("[migration-cycle] a clone with notifications",
     PROBED + "primitive ip; ip@a start; clone cl notify=true; primitive db in cl; db@a@b start; "
     "attr a standby=on; primitive vm allow-migrate=true; vm@a start; rsc_order first=ip then=cl; "
     "rsc_order first=cl then=vm",
     "no stop db b; no migrate_to vm a; no stop vm a; no start ip b",
     "stop vm a < stop db b; start db b < start vm b; no migrate_to vm a"),
    ("[migration-cycle] a failed instance",
     PROMOTABLE + "db@a promote, monitor=7; db@b start; attr b master-db=10; "
     "primitive vm allow-migrate=true; vm@a start; prefer vm b; rsc_order first=cl then=vm",
     "demote db a; no stop db a; no promote db b; no migrate_to vm a",
     "stop vm a < stop db a; start db a < start vm b; promote db b; no migrate_to vm a"),
    ("[migration-cycle] two orders",
     PROBED + "member c; clone cl clone-min=2; primitive db in cl; db@a@b@c start; attr a standby=on; "
     "primitive vm allow-migrate=true; vm@a start; "
     "rsc_order first=cl then=vm symmetrical=false; rsc_order id=both; set both cl,vm",
     "no migrate_to vm a; no stop vm a; no stop db a", "stop vm a < stop db a; start vm b"),
    ("a migration after a clone that goes on running",
     PROBED + "clone cl; primitive db in cl; db@a@b start; primitive vm allow-migrate=true; vm@a start; "
     "prefer vm b; rsc_order first=cl then=vm", "migrate_to vm a < migrate_from vm b"),
    ("a migration whose start would stall too",
     PROBED + "primitive vm allow-migrate=true; vm@a start; prefer vm b; primitive db; prefer db b; "
     "rsc_order first=db then=vm symmetrical=false; rsc_order first=vm then=db symmetrical=false",
     "no stop vm a; no migrate_to vm a"),
    ("[absent-in-maintenance]", ABSENT + "web@a start", "stop web a", "no stop web a"),
    ("a dependent that does not run", ABSENT + "prefer web a", "no start web a"),
    ("a node that is lost in maintenance", ABSENT + "web@a start; node b lost", "stonith b; stop web a"),
    ("[reload-after-failure]", RETRIED + "op-restart-digest=old",
     "reload-agent db a; no stop db a", "stop db a < start db a"),
    ("a reloadable parameter", RETRIED + "op-restart-digest=f2317cad3d54cec5d7d7aa7d0bf35cf8",
     "reload-agent db a; no stop db a"),
    ("[demoted-after-failure]", DEMOTED + "recovered-from=2:100", "stop db a; start db a", "no stop db a"),
    ("a recovery that is interrupted after its demotion", DEMOTED, "stop db a; start db a"),
    ("the mark of an earlier failure", DEMOTED + "recovered-from=2:50", "stop db a; start db a"),
    ("[reload-after-probe]", REFRESHED + "op-restart-digest=f2317cad3d54cec5d7d7aa7d0bf35cf8",
     "stop db a < start db a", "reload-agent db a; no stop db a"),
    ("a parameter that cannot be reloaded", REFRESHED + "op-restart-digest=old", "stop db a < start db a"),
    ("[found-connection-expires]",
     PATIENT + f"far@a {FOUND_CONNECTION} id=far_last_failure_0, {FOUND_CONNECTION} id=far_last_0",
     "clear_failcount far a; no stop far a", "no clear_failcount far a; no stop far a"),
    ("a probe of a connection that has failed", PATIENT + "far@a probe=1 id=far_last_failure_0, stop",
     "clear_failcount far a"),
    ("[cancel-repeated]", WATCHED + "; history db a cancelled-call=9", "cancel db a", "no cancel db a"),
    ("a failed monitor that still runs", WATCHED + "; history db a cancelled-call=8", "cancel db a"),
    ("[promoted-on-pending-node]", PENDING + "db@b probe=0", "promote db a", "no promote db a"),
    ("a later failover", PENDING + "was_promoted db b; node b left", "promote db a"),
    ("[disabled-machine-unprobed]", DISABLED, "stop vm a !< start db b", "stop vm a < start db b"),
    ("a guest that has been probed", DISABLED + "; db@guest stop", "stop vm a !< start db b"),
    ("[guest-stopped-cleanly] a migration",
     IN_GUEST + "vm@b probe; guest@a stop; vm@a migrate_to to=b; prefer vm b",
     "start vm b; start db guest; no migrate_from vm b",
     "migrate_from vm b < start guest b; no start vm b; no start db guest"),
    ("[guest-stopped-cleanly] a maintenance",
     IN_GUEST + "prefer vm a; guest@a stop t=-1 call-id=9 ended-in-maintenance=9",
     "stop vm a", "start guest a; no stop vm a"),
    ("a failed trial", IN_GUEST + "prefer vm a; guest@a stop t=-1", "stop vm a"),
    ("a failed connection", IN_GUEST + "prefer vm a; guest@a monitor=1, stop", "stop vm a"),
]


def graph_of(command, environment, cib):
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([*command, "--run", "--xml-pipe", "--save-graph", folder + "/graph"], input=cib,
                       env={**environment, "CIB_shadow_dir": folder}, capture_output=True, check=True)
        return [Action(synapse) for synapse in ET.parse(folder + "/graph").iter("synapse")]


def can_run(name, graph):
    return any(str(action) == name for action in set(graph) - set(stuck(graph)))


def holds(statement, graph):
    if statement.startswith("no "):
        return not can_run(statement.removeprefix("no "), graph)
    if " !< " in statement:
        first, then = statement.split(" !< ")
        return can_run(first, graph) and can_run(then, [action for action in graph if str(action) != first])
    if " < " in statement:
        both_can_run = all(can_run(name, graph) for name in statement.split(" < "))
        return both_can_run and not holds(statement.replace(" < ", " !< "), graph)
    return can_run(statement, graph)


def main():
    schedulers = {"Quorate": ([tree.named("crm_simulate")], tree.environment()),
                  "2.1.5": (upstream.command("crm_simulate"), {}),
                  "3.0.0": (upstream.command("crm_simulate", "trixie"), {})}
    for name, facts, *plans in CASES + CLOSED:
        cib = subprocess.check_output([tree.program("tests/unit/pengine/decisions/test_decisions"), "--cib",
                                       facts])
        graphs = {version: graph_of(*scheduler, cib) for version, scheduler in schedulers.items()}
        tap.empty(name, [f"{version}: not so: {statement}; it plans: {', '.join(map(str, graph))}"
                         for version, graph in graphs.items()
                         for statement in plans[-1 if version == "Quorate" else 0].split("; ")
                         if not holds(statement, graph)])
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
