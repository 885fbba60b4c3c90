#!/usr/bin/env python3
"""Where the scheduler puts resources: one small cluster for each rule of decisions §3.1 and §9. TAP.

usage: test_assignment.py [COMMAND...]     another crm_simulate to ask, such as upstream's"""

import itertools
import os
import re
import subprocess
import sys
import tempfile

BUILD = os.environ.get("top_builddir", ".")
NODES = ("n1", "n2", "n3")
INF = "INFINITY"
NO_PARAMETERS = "f2317cad3d54cec5d7d7aa7d0bf35cf8"
serial = itertools.count()


def element(tag, content="", **attributes):
    attributes.setdefault("id", "e%d" % next(serial))
    text = " ".join('%s="%s"' % (name.replace("_", "-"), value) for name, value in attributes.items())
    return "<%s %s>%s</%s>" % (tag, text, content, tag)


def pairs(tag, values):
    content = "".join(element("nvpair", name=k.replace("_", "-"), value=v) for k, v in values.items())
    return element(tag, content) if values else ""


def primitive(name, needs=None, **meta):
    content = pairs("meta_attributes", meta) + pairs("utilization", needs or {})
    return element("primitive", content, id=name, provider="pacemaker", type="Stateful", **{"class": "ocf"})


def group(name, *members, **meta):
    return element("group", pairs("meta_attributes", meta) + "".join(members), id=name)


def clone(name, child, **meta):
    return element("clone", pairs("meta_attributes", meta) + child, id=name)


def bundle(name, child, **meta):
    parts = '<podman image="i" replicas="3" promoted-max="1"/><network control-port="3121"/>'
    return element("bundle", pairs("meta_attributes", meta) + parts + child, id=name)


def prefers(rsc, node, score, **more):
    return element("rsc_location", rsc=rsc, node=node, score=score, **more)


def only_on(rsc, node):
    return "".join(prefers(rsc, other, "-" + INF) for other in NODES if other != node)


def colocated(rsc, primary, score=INF, **more):
    return element("rsc_colocation", rsc=rsc, with_rsc=primary, score=score, **more)


def history(name):
    key = "1:1:0:00000000-0000-4000-8000-000000000000"
    more = {"operation_key": name + "_start_0", "crm_feature_set": "3.16.1", "op-digest": NO_PARAMETERS}
    start = '<lrm_rsc_op id="%s_last_0" operation="start" interval="0" op-status="0" rc-code="0" call-id="5"'
    start = start % name + ' transition-key="%s" %s/>' % (key, " ".join('%s="%s"' % x for x in more.items()))
    return element("lrm_resource", start, id=name, provider="pacemaker", type="Stateful", **{"class": "ocf"})


def cib(resources, constraints=(), running=None, attributes=None, capacity=None):
    """running, attributes and capacity have an entry for each node that has any."""
    options = {"stonith_enabled": "false", "placement_strategy": "utilization" if capacity else "default"}
    nodes = states = ""
    for number, name in enumerate(NODES, 1):
        content = pairs("instance_attributes", (attributes or {}).get(name, {}))
        content += pairs("utilization", (capacity or {}).get(name, {}))
        nodes += element("node", content, id=number, uname=name)
        active = "".join(history(rsc) for rsc in (running or {}).get(name, "").split())
        states += '<node_state id="%d" uname="%s" in_ccm="true" crmd="online" join="member" ' % (number, name)
        states += 'expected="member"><lrm><lrm_resources>%s</lrm_resources></lrm></node_state>' % active
    return (
        '<cib have-quorum="1" dc-uuid="1" validate-with="pacemaker-3.9" crm_feature_set="3.16.1" epoch="1" '
        'num_updates="0" admin_epoch="0"><configuration><crm_config>%s</crm_config><nodes>%s</nodes>'
        "<resources>%s</resources><constraints>%s</constraints></configuration><status>%s</status></cib>"
    ) % (pairs("cluster_property_set", options), nodes, "".join(resources), "".join(constraints), states)


def promotion_scores(name, *scores):
    return {node: {"master-" + name: score} for node, score in zip(NODES, scores)}


A, B, P, Q, DB = (primitive(name) for name in ("a", "b", "p", "q", "db"))
GROUP = group("g", A, B)
PROMOTABLE = clone("c", DB, promotable="true")
BUNDLE = bundle("box", DB, container_attribute_target="host")
PROMOTED = "Promoted"

# name: (CIB, what is done apart from a bundle's containers and connections)
CASES = {
    "the colocation of a later member leads the whole group": (
        cib([GROUP, P], [colocated("b", "p"), only_on("p", "n3")]),
        "Start a n3, Start b n3, Start p n3",
    ),
    "what needs a group that cannot start is blocked": (
        cib(
            [GROUP, P, Q],
            [colocated("p", "g"), element("rsc_order", first="q", then="g"), only_on("q", "none")],
        ),
        "Start a n1 blocked, Start b n1 blocked, Start p n1 blocked",
    ),
    "a mandatory dependent is heard before an optional primary": (
        cib(
            [A, P, Q],
            [colocated("a", "p", -100), colocated("q", "a"), only_on("p", "n1"), only_on("q", "n1")],
        ),
        "Start a n1, Start p n1, Start q n1",
    ),
    "a weak colocation weakens what is behind it": (
        cib(
            [primitive("a", resource_stickiness=100), B, P],
            [colocated("b", "a", 1000), colocated("p", "b"), prefers("p", "n2", 5000)],
            running={"n1": "a"},
        ),
        "Start b n2, Start p n2",
    ),
    "a primary makes room for a dependent with one node": (
        cib([A, B], [colocated("b", "a", "-" + INF), only_on("b", "n1")], running={"n1": "a"}),
        "Move a n1 -> n2, Start b n1",
    ),
    "a primary that sticks makes no room": (
        cib(
            [primitive("a", resource_stickiness=INF), B],
            [colocated("b", "a", "-" + INF), only_on("b", "n1")],
            running={"n1": "a"},
        ),
        "",
    ),
    "a later member speaks for the locations of its group": (
        cib([P, GROUP], [colocated("b", "p"), only_on("g", "n3")]),
        "Start a n3, Start b n3, Start p n3",
    ),
    "instances stay when a better node returns": (
        cib([clone("c", A)], [prefers("c", "n1", 100)], running={"n2": "a", "n3": "a"}),
        "Start a n1",
    ),
    "cloned groups stay when a better node returns": (
        cib([clone("c", GROUP)], [prefers("c", "n1", 100)], running={"n2": "a b", "n3": "a b"}),
        "Start a n1, Start b n1",
    ),
    "an instance moves when its node gets none": (
        cib([clone("c", A, clone_max=1)], [prefers("c", "n1", 100)], running={"n2": "a"}),
        "Move a n2 -> n1",
    ),
    "a failed attempt gives its capacity back": (
        cib(
            [clone("c", group("g", primitive("a", {"cpu": 1}), B))],
            [prefers("c", "n1", 100)],
            running={"n2": "a b", "n3": "a b"},
            capacity={node: {"cpu": 1} for node in NODES},
        ),
        "Start a n1, Start b n1",
    ),
    "a colocation counts once for promotion": (
        cib(
            [PROMOTABLE, P],
            [colocated("c", "p", 30, rsc_role=PROMOTED), only_on("p", "n2")],
            running={"n1": "db", "n2": "db p", "n3": "db"},
            attributes=promotion_scores("db", 100, 50, 1),
        ),
        "Promote db n1",
    ),
    "a cloned group is promoted with its primary": (
        cib(
            [clone("c", GROUP, promotable="true"), P],
            [colocated("c", "p", 500, rsc_role=PROMOTED), only_on("p", "n2")],
            running={"n1": "a b", "n2": "a b p", "n3": "a b"},
            attributes=promotion_scores("a", 100, 50, 1),
        ),
        "Promote a n2, Promote b n2",
    ),
    "nothing is promoted without its primary": (
        cib(
            [PROMOTABLE, primitive("p", target_role="Stopped")],
            [colocated("c", "p", rsc_role=PROMOTED)],
            running={node: "db" for node in NODES},
            attributes=promotion_scores("db", 100, 50, 1),
        ),
        "",
    ),
    "promoted follows promoted by node attribute (3.0.2)": (
        cib(
            [PROMOTABLE, clone("k", A, promotable="true", promoted_max=3)],
            [colocated("k", "c", rsc_role=PROMOTED, with_rsc_role=PROMOTED, node_attribute="site")],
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
        cib(
            [BUNDLE, P],
            [colocated("p", "box", with_rsc_role=PROMOTED)],
            attributes=promotion_scores("db", 1, 50, 1),
        ),
        "Promote db box-1, Start db box-0, Start db box-2, Start p n2",
    ),
    "a primitive avoids only the promoted replica": (
        cib(
            [BUNDLE, P],
            [colocated("p", "box", "-" + INF, with_rsc_role=PROMOTED)],
            attributes=promotion_scores("db", 50, 1, 1),
        ),
        "Promote db box-0, Start db box-1, Start db box-2, Start p n2",
    ),
    "the replica beside its primary is promoted": (
        cib(
            [BUNDLE, P],
            [colocated("box", "p", rsc_role=PROMOTED), only_on("p", "n3")],
            attributes=promotion_scores("db", 50, 1, 1),
        ),
        "Promote db box-2, Start db box-0, Start db box-1, Start p n3",
    ),
    "needs that add up beyond 32 bits do not wrap": (
        cib(
            [group("g", primitive("a", {"ram": 2_000_000_000}), primitive("b", {"ram": 2_000_000_000}))],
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
        env = dict({"PCMK_schema_directory": os.path.join(BUILD, "xml")}, **os.environ)
        out = subprocess.run([*command, "-R", "-x", f.name], capture_output=True, text=True, env=env).stdout
    lines = []
    summary = out[out.index("Transition Summary:") :]
    for verb, name, where, rest in re.findall(r"\* (\w+) +([\w-]+)\S* +\((.*?)\)(.*)", summary):
        nodes = re.sub(r"\w+ -> Promoted", "", where).split()
        if not name.startswith("box-"):
            lines.append(" ".join([verb, name, *nodes] + ["blocked"] * ("blocked" in rest)))
    return ", ".join(sorted(lines))


def main():
    command = sys.argv[1:] or [os.path.join(BUILD, "tools", "crm_simulate")]
    failed = 0
    print("1..%d" % len(CASES))
    for number, (name, (text, wanted)) in enumerate(CASES.items(), 1):
        got = decided(command, text)
        print("%s %d - %s" % ("ok" if got == wanted else "not ok", number, name))
        if got != wanted:
            failed += 1
            print("#   wanted: %s\n#   got:    %s" % (wanted, got))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
