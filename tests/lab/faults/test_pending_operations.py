#!/usr/bin/env python3
# check: rest long-lab, 1200 s: --place remote --on-harm
# check: rest long-lab, 150 s: --place other --on-harm --event dc-is-lost|escalation
# check: rest long-lab, 300 s: --place dc --event execd|escalation
"""One operation of each kind is pending on a node, and an event comes (TAP).

Each event runs on Quorate and on Pacemaker 3.0.0. A cell fails if a service runs twice on Quorate, or if
Quorate suffers a harm that the event does not explain and that upstream is spared. The crash of the executor
shows the difference [former-agent], and the escalation with --place dc shows [busy-escalation]."""
import collections
import os
import re
import shutil
import sys

from lib import tap
from lib.hosts import labtest

from pending_cluster import ACTIONS, PLACES, PendingCluster, name_of

OURS, UPSTREAM = ["ours"] * 4, ["debian13"] * 3 + ["debian13-remote"]

# costs: a pattern for the harms that the event explains; PLACE stands for that node's name
Event = collections.namedtuple("Event", "happen costs before after places", defaults=("", None, None, PLACES))
MOVES = "stopped (calm|on-.*)"
LOST = f"fenced PLACE|{MOVES}|counted node4"


def typed(command):
    return lambda t: t.type(command.replace("PLACE", t.place.name))


def crash(program, where=lambda t: t.host if t.place is t.remote else t.place):
    return lambda t: where(t).sh(f"kill -KILL $(pidof {program})")


def await_recovery(t):
    t.expect_soon(lambda: t.has_started("calm"), "no recovery before the operations' timeouts")


def place_is_lost(t):
    t.switch.cut_power(t.place)
    await_recovery(t)


def cut_power(host):
    def happen(t):
        t.switch.cut_power(host(t))
        t.expect_soon(lambda: t.switch.count("reboot", host(t).name), "no fencing")
    return happen


def reset_connection(t):
    t.remote.run("nft", "add table ip cut; add chain ip cut arrivals { type filter hook input priority 0; }; "
                 "add rule ip cut arrivals tcp dport 3121 reject with tcp reset")
    await_recovery(t)


def shut_down(t):
    t.place.run("systemctl", "stop", "--no-block", "pacemaker_remote" if t.place is t.remote else "pacemaker")


def escalate(t):
    shut_down(t)
    await_recovery(t)


def delete_all(t):
    names = [name_of(action) + "-set" * (action in ("promote", "demote", "notify")) for action in ACTIONS]
    named = " or ".join(f"@{attribute}='{name}'" for name in names for attribute in ("id", "rsc", "then"))
    t.type(f'cibadmin --delete-all --force --xpath "/cib/configuration/*/*[{named}]"')
    t.wanted = {name: copies for name, copies in t.wanted.items() if not name.startswith("on-")}


EVENTS = {
    "node-is-lost": Event(place_is_lost, LOST),
    "remoted-crashes": Event(crash("pacemaker-remoted", lambda t: t.remote), LOST, places=("remote",)),
    "election": Event(typed("cibadmin -M -o nodes -X '<node id=\"3\" description=\"spare\"/>'")),
    "node-attribute": Event(typed(
        "cibadmin -M -o nodes -X '<node id=\"1\"><instance_attributes id=\"a\">"
        "<nvpair id=\"b\" name=\"rack\" value=\"7\"/></instance_attributes></node>'")),
    "join": Event(crash("pacemaker-controld", lambda t: t.refuge)),
    "dc-is-lost": Event(cut_power(lambda t: t.dc), "fenced node1", places=("remote", "other")),
    "host-is-lost": Event(cut_power(lambda t: t.host), "fenced node2", places=("remote",)),
    "connection-is-reset": Event(reset_connection, LOST, places=("remote",)),
    "connection-moves": Event(typed("crm_resource --ban -r node4 -N node2"), places=("remote",)),
    **{daemon + "-crashes": Event(crash("pacemaker-" + daemon))
       for daemon in ("execd", "controld", "based", "attrd", "fenced")},
    "schedulerd-crashes": Event(crash("pacemaker-schedulerd", lambda t: t.dc)),
    "pacemakerd-crashes": Event(crash("pacemakerd")),
    "refresh": Event(typed("crm_resource --refresh -N PLACE")),
    "cleanup": Event(typed("for r in on-start on-stop on-monitor on-probe on-reload-agent; do "
                           "crm_resource --cleanup -r $r -N PLACE & done; wait")),
    "deletion": Event(delete_all, "stopped on-.*"),
    "standby": Event(typed("crm_standby -N PLACE -v on"), MOVES),
    "maintenance": Event(typed("crm_attribute -n maintenance-mode -v true"),
                         after=lambda t: t.dc.run("crm_attribute", "-n", "maintenance-mode", "-D")),
    "shutdown": Event(shut_down, MOVES),
    "escalation": Event(escalate, LOST, before=lambda t: t.options.update({"shutdown-escalation": "15s"}),
                        places=("other", "dc")),
}


def trial(args, stacks, place, name):
    """The operations that were pending, and the harm"""
    event = EVENTS[name]
    t = PendingCluster(stacks, args.build, "t-pnd-" + place, place)
    try:
        if event.before:
            event.before(t)
        t.create()
        pending = t.begin_operations()
        event.happen(t)
        t.let_operations_last()
        if event.after:
            t.open_gate()
            t.expect_soon(t.is_idle, "no rest")
            event.after(t)
        harm = t.harm()
        for host in t.c.hosts if args.logs else ():
            os.makedirs(args.logs, exist_ok=True)
            log = host.path("/var/log/pacemaker/pacemaker.log")
            if os.path.exists(log):
                shutil.copy(log, f"{args.logs}/{place}-{name}-{stacks[0]}-{host.name}.log")
        return pending, harm
    finally:
        t.lab.down()


def cell(args, place, name):
    pending, harm = trial(args, OURS, place, name)
    costs = EVENTS[name].costs.replace("PLACE", PLACES[place])
    unexplained = {h for h in harm if not re.fullmatch(costs, h)}
    tap.note(f"{place}/{name}: {len(pending)} pending; Quorate: {sorted(harm)}")
    tap.expect(set(pending) == set(ACTIONS), f"only these have begun: {pending}")
    if unexplained or not args.on_harm:
        pending, shared = trial(args, UPSTREAM, place, name)
        tap.note(f"{place}/{name}: {len(pending)} pending; 3.0.0: {sorted(shared)}")
        # A fenced node has lost all its services
        is_fenced = "fenced " + PLACES[place] in shared
        shared = {h.partition(":")[0] for h in shared}
        unexplained = {h for h in unexplained if h.startswith("twice") or
                       not (h.partition(":")[0] in shared or is_fenced and re.fullmatch(MOVES, h))}
    tap.expect(not unexplained, f"only on Quorate: {sorted(unexplained)}")


def main():
    options = labtest.parser(steps=False)
    options.add_argument("--place", choices=PLACES, default="remote", help="where the operations are pending")
    options.add_argument("--event", metavar="REGEX", default="", help="only the events with such a name")
    options.add_argument("--on-harm", action="store_true", help="run upstream only if Quorate suffers harm")
    options.add_argument("--logs", metavar="FOLDER", help="keep the daemons' logs there")
    args = options.parse_args()
    names = [name for name, event in EVENTS.items()
             if args.place in event.places and re.search(args.event, name)]
    with labtest.teardown():
        tap.plan(len(names))
        for name in names:
            tap.run_step(f"{args.place}: {name}", lambda name=name: cell(args, args.place, name))
    sys.exit(tap.finish())


if __name__ == "__main__":
    main()
