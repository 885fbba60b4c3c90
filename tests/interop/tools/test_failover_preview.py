#!/usr/bin/env python3
# check: rest long, 60 s
"""quorate-check, run from the unpacked package, names the resources that would run elsewhere than with the
installed scheduler after a node's loss or return, although both agree about the present. Speaks TAP."""

import os
import re
import subprocess
import sys
import tempfile

from lib import cibs, tap, upstream
from lib.cibs import ban, colocation, group, location, primitive
from lib.unpacked_package import unpack, write

TWO = ["a", "b"]
STICKY = cibs.element("rsc_defaults", cibs.pairs("meta_attributes", "defaults", {"resource-stickiness": 100}))
DIFFERENT = "problem failovers: Quorate would run resources elsewhere than the installed scheduler:"
SAME = "ok failovers: both schedulers choose the same nodes after the loss and the return of each of %d nodes"
SKIPPED = "skipped failovers: not compared, because "
SILENT = "not compared for %s, because the installed scheduler gives no answer"
STANDBY = cibs.pairs("instance_attributes", "a-attributes", {"standby": "on"})
UNFENCES = cibs.pairs("meta_attributes", "power-m", {"provides": "unfencing"})
ONLINE = ("<rsc_location id='online' rsc='db'><rule id='online-r' score='-INFINITY'>"
          "<expression id='online-e' attribute='pingd' operation='not_defined'/></rule></rsc_location>")


def cluster(resources, constraints, options=None, nodes=TWO, **more):
    """Nothing runs yet: the check begins with the state to which that cluster comes."""
    text = cibs.cib(nodes, primitive("power", "stonith:fence_dummy") + resources, constraints, options or {},
                    running={node: "" for node in nodes}, **more)
    return cibs.changed(text, "</configuration>", STICKY + "</configuration>")


def spare_node(options=None, **more):
    """A test system uses the node that production does not need."""
    return cluster(primitive("db") + primitive("test"),
                   location("db", "a", 1) + ban("test", "a") + colocation("test", "db", "-INFINITY", **more),
                   options)


def preferred_node(home="a", resources="", constraints="", **more):
    return cluster(primitive("db") + group("app", *map(primitive, ("fs", "ip", "web"))) + resources,
                   location("db", home, 150) + colocation("app", "db", 1000) + constraints, **more)


def returned(node, *places):
    return [DIFFERENT, *("after the return of %s: %s would run on %s; with the installed scheduler %s"
                         % (node, *place) for place in places)]


def all_return_to(home, other):
    return returned(home, *((name, home, "on " + other) for name in ("db", "fs", "ip", "web")))


def check(tmp, programs, state, scheduler):
    """The lines about failovers, and those of the progress."""
    stack = tempfile.mkdtemp(dir=tmp)
    write(stack + "/cib.xml", state)
    write(stack + "/crm_simulate", '#!/bin/sh\n%s "$@"\n' % scheduler, 0o755)
    ran = subprocess.run([sys.executable, programs + "/quorate-check", "--cib", stack + "/cib.xml"],
                         env=dict(os.environ, PATH=os.pathsep.join([stack, os.environ["PATH"]])),
                         capture_output=True, text=True, check=False)
    lines = [" ".join(line.split()) for line in ran.stdout.splitlines()]
    about_failovers = re.compile(r"\w+ failovers:|after the (loss|return)|not compared for")
    return list(filter(about_failovers.match, lines)), ran.stderr.splitlines()


def scenarios(old, new):
    """(name, state, installed scheduler, expected lines)"""
    makes_room = returned("a", ("db", "a", "on b"), ("test", "b", "nowhere"))
    pinged = {node: {"pingd": "1"} for node in TWO}
    remote = preferred_node("far", primitive("far", cibs.REMOTE), "".join(
        ban(name, "b") for name in ("db", "app", "far")) + location("far", "a", 1))
    return [
        ("[makes-room] 2.1.5 moves nothing for a test system", spare_node(), old, makes_room),
        ("the same without fencing", spare_node({"stonith-enabled": "false"}), old, makes_room),
        ("the same with the node in standby",
         cibs.changed(spare_node(), 'uname="a"></node>', 'uname="a">%s</node>' % STANDBY), old, makes_room),
        ("the same with unfencing, which a simulation repeats",
         cibs.changed(spare_node(), 'fence_dummy">', 'fence_dummy">' + UNFENCES), old, makes_room),
        ("3.0.0 decides as Quorate does", spare_node(), new, [SAME % 2]),
        ("with influence=false, so does 2.1.5", spare_node(influence="false"), old, [SAME % 2]),
        ("[group-stickiness] 2.1.5 leaves a group and its primary", preferred_node(), old,
         all_return_to("a", "b")),
        ("3.0.0 moves them back as Quorate does", preferred_node(), new, [SAME % 2]),
        ("a node that returns has its attributes again", preferred_node(constraints=ONLINE, transient=pinged),
         old, all_return_to("a", "b")),
        ("a remote node returns", remote, old, all_return_to("far", "a")),
        ("in maintenance nothing can be seen", spare_node({"maintenance-mode": "true"}), old,
         [SKIPPED + "the cluster manages no resource"]),
        ("one node has no failover", cluster(primitive("db"), "", nodes=["a"]), old,
         [SKIPPED + "fewer than two nodes are online"]),
        ("the installed scheduler fails", spare_node(), "false",
         ["skipped failovers: no difference was found, but not all were compared:", SILENT % "a",
          SILENT % "b"]),
        ("it fails for one node", spare_node(), "grep -q 'uname=.b. in_ccm=.false' ${1#*=} || " + old,
         [*makes_room, SILENT % "b"]),
    ]


def main():
    try:
        old, new = (upstream.commands(release) + "/crm_simulate" for release in ("bookworm", "trixie"))
    except (tap.Explained, OSError):
        return tap.skip_all("Debian's packages are not available")
    with tempfile.TemporaryDirectory() as tmp:
        programs = unpack(tmp)
        for name, state, scheduler, wanted in scenarios(old, new):
            tap.equal(name, check(tmp, programs, state, scheduler)[0], wanted)
        tap.equal("the check shows its progress", check(tmp, programs, spare_node(), new)[1],
                  ["quorate-check: simulating the loss and return of %s (%d of 2)" % (node, number)
                   for number, node in enumerate(TWO, 1)])
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
