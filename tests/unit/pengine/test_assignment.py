#!/usr/bin/env python3
"""Where the scheduler puts resources: one small cluster for each rule of the assignment. TAP.

usage: test_assignment.py [COMMAND...]     another crm_simulate to ask, such as upstream's"""

import os
import re
import subprocess
import sys
import tempfile

from lib import cibs, tap, tree
from lib.cibs import STATEFUL, clone, colocation, group, location, order, pairs

NODES = ("n1", "n2", "n3")
INF = "INFINITY"


def stateful(name, needs=None, **meta):
    uses = pairs("utilization", name + "-u", needs)
    return cibs.primitive(name, STATEFUL, meta=cibs.hyphenated(meta), inner=uses)


def only_on(rsc, node):
    return "".join(cibs.ban(rsc, other) for other in NODES if other != node)


def state(resources, constraints=(), running=None, attributes=None, capacity=None):
    """running, attributes and capacity have an entry for each node that has any."""
    options = {"stonith-enabled": "false", "placement-strategy": "utilization" if capacity else "default"}
    inner = {
        node: pairs("instance_attributes", node + "-a", (attributes or {}).get(node))
        + pairs("utilization", node + "-u", (capacity or {}).get(node))
        for node in NODES
    }
    histories = {
        node: "".join(cibs.ran(rsc, "start", STATEFUL) for rsc in names.split())
        for node, names in (running or {}).items()
    }
    return cibs.cib(NODES, "".join(resources), "".join(constraints), options, histories, node_inner=inner)


def promotion_scores(name, *scores):
    return {node: {"master-" + name: score} for node, score in zip(NODES, scores)}


A, B, P, Q, DB = (stateful(name) for name in ("a", "b", "p", "q", "db"))
GROUP = group("g", A, B)
PROMOTABLE = clone("c", DB, promotable="true")
CONTAINERS = '<podman image="i" replicas="3" promoted-max="1"/><network control-port="3121"/>'
BUNDLE = cibs.bundle("box", CONTAINERS + DB, container_attribute_target="host")
PROMOTED = "Promoted"

# name: (CIB, what is done apart from a bundle's containers and connections)
CASES = {
    "the colocation of a later member leads the whole group": (
        state([GROUP, P], [colocation("b", "p"), only_on("p", "n3")]),
        "Start a n3, Start b n3, Start p n3",
    ),
    "what needs a group that cannot start is blocked": (
        state(
            [GROUP, P, Q],
            [colocation("p", "g"), order("q", "g"), only_on("q", "none")],
        ),
        "Start a n1 blocked, Start b n1 blocked, Start p n1 blocked",
    ),
    "a mandatory dependent is heard before an optional primary": (
        state(
            [A, P, Q],
            [colocation("a", "p", -100), colocation("q", "a"), only_on("p", "n1"), only_on("q", "n1")],
        ),
        "Start a n1, Start p n1, Start q n1",
    ),
    "a weak colocation weakens what is behind it": (
        state(
            [stateful("a", resource_stickiness=100), B, P],
            [colocation("b", "a", 1000), colocation("p", "b"), location("p", "n2", 5000)],
            running={"n1": "a"},
        ),
        "Start b n2, Start p n2",
    ),
    "a primary makes room for a dependent with one node": (
        state([A, B], [colocation("b", "a", "-" + INF), only_on("b", "n1")], running={"n1": "a"}),
        "Move a n1 -> n2, Start b n1",
    ),
    "a primary that sticks makes no room": (
        state(
            [stateful("a", resource_stickiness=INF), B],
            [colocation("b", "a", "-" + INF), only_on("b", "n1")],
            running={"n1": "a"},
        ),
        "",
    ),
    "a later member speaks for the locations of its group": (
        state([P, GROUP], [colocation("b", "p"), only_on("g", "n3")]),
        "Start a n3, Start b n3, Start p n3",
    ),
    "instances stay when a better node returns": (
        state([clone("c", A)], [location("c", "n1", 100)], running={"n2": "a", "n3": "a"}),
        "Start a n1",
    ),
    "cloned groups stay when a better node returns": (
        state([clone("c", GROUP)], [location("c", "n1", 100)], running={"n2": "a b", "n3": "a b"}),
        "Start a n1, Start b n1",
    ),
    "an instance moves when its node gets none": (
        state([clone("c", A, clone_max=1)], [location("c", "n1", 100)], running={"n2": "a"}),
        "Move a n2 -> n1",
    ),
    "a failed attempt gives its capacity back": (
        state(
            [clone("c", group("g", stateful("a", {"cpu": 1}), B))],
            [location("c", "n1", 100)],
            running={"n2": "a b", "n3": "a b"},
            capacity={node: {"cpu": 1} for node in NODES},
        ),
        "Start a n1, Start b n1",
    ),
    "a colocation counts once for promotion": (
        state(
            [PROMOTABLE, P],
            [colocation("c", "p", 30, rsc_role=PROMOTED), only_on("p", "n2")],
            running={"n1": "db", "n2": "db p", "n3": "db"},
            attributes=promotion_scores("db", 100, 50, 1),
        ),
        "Promote db n1",
    ),
    "a cloned group is promoted with its primary": (
        state(
            [clone("c", GROUP, promotable="true"), P],
            [colocation("c", "p", 500, rsc_role=PROMOTED), only_on("p", "n2")],
            running={"n1": "a b", "n2": "a b p", "n3": "a b"},
            attributes=promotion_scores("a", 100, 50, 1),
        ),
        "Promote a n2, Promote b n2",
    ),
    "nothing is promoted without its primary": (
        state(
            [PROMOTABLE, stateful("p", target_role="Stopped")],
            [colocation("c", "p", rsc_role=PROMOTED)],
            running={node: "db" for node in NODES},
            attributes=promotion_scores("db", 100, 50, 1),
        ),
        "",
    ),
    "promoted follows promoted by node attribute (3.0.2)": (
        state(
            [PROMOTABLE, clone("k", A, promotable="true", promoted_max=3)],
            [colocation("k", "c", rsc_role=PROMOTED, with_rsc_role=PROMOTED, node_attribute="site")],
            running={node: "db a" for node in NODES},
            attributes={
                "n1": {"site": "x", "master-a": 5, "master-db": 5},
                "n2": {"site": "x", "master-a": 5},
                "n3": {"site": "y", "master-a": 5},
            },
        ),
        "Promote a n1, Promote a n2, Promote db n1",
    ),
    "a primitive runs with the promoted replica": (
        state(
            [BUNDLE, P],
            [colocation("p", "box", with_rsc_role=PROMOTED)],
            attributes=promotion_scores("db", 1, 50, 1),
        ),
        "Promote db box-1, Start db box-0, Start db box-2, Start p n2",
    ),
    "a primitive avoids only the promoted replica": (
        state(
            [BUNDLE, P],
            [colocation("p", "box", "-" + INF, with_rsc_role=PROMOTED)],
            attributes=promotion_scores("db", 50, 1, 1),
        ),
        "Promote db box-0, Start db box-1, Start db box-2, Start p n2",
    ),
    "the replica beside its primary is promoted": (
        state(
            [BUNDLE, P],
            [colocation("box", "p", rsc_role=PROMOTED), only_on("p", "n3")],
            attributes=promotion_scores("db", 50, 1, 1),
        ),
        "Promote db box-2, Start db box-0, Start db box-1, Start p n3",
    ),
    "needs that add up beyond 32 bits do not wrap": (
        state(
            [group("g", stateful("a", {"ram": 2_000_000_000}), stateful("b", {"ram": 2_000_000_000}))],
            capacity={"n1": {"ram": 2_000_000_000}, "n2": {"ram": 2**31 - 1}},
        ),
        "Start a n2",
    ),
}


def decided(command, text):
    """The transition summary as "VERB RESOURCE NODES", without instance numbers and roles."""
    with tempfile.NamedTemporaryFile("w", suffix=".xml") as f:
        f.write(text)
        f.flush()
        env = dict({"PCMK_schema_directory": tree.SCHEMAS}, **os.environ)
        out = subprocess.run([*command, "-R", "-x", f.name], capture_output=True, text=True, env=env).stdout
    lines = []
    summary = out[out.index("Transition Summary:") :]
    for verb, name, where, rest in re.findall(r"\* (\w+) +([\w-]+)\S* +\((.*?)\)(.*)", summary):
        nodes = re.sub(r"\w+ -> Promoted", "", where).split()
        if not name.startswith("box-"):
            lines.append(" ".join([verb, name, *nodes] + ["blocked"] * ("blocked" in rest)))
    return ", ".join(sorted(lines))


def main():
    command = sys.argv[1:] or [tree.program("tools/crm_simulate")]
    tap.plan(len(CASES))
    for name, (text, wanted) in CASES.items():
        tap.equal(name, decided(command, text), wanted)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
