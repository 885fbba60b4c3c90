#!/usr/bin/env python3
# check: rest long-lab, 30 s
"""Commands change what they name, or fail (TAP). Each case has the outcome that is right. Upstream must have
it too, in one version at least, unless the case names the record of a difference or fault."""
import argparse
import collections
import os
import subprocess
import sys

from lib import cibs, faults, tap, tree, upstream
from lib.cibs import element, pairs, primitive
from lib.twin import stacks

NODES = ["ash", "elm", "oak"]
# wanted: the exit status of the command, and the words that `look` prints afterwards
Case = collections.namedtuple("Case", "cib command look wanted differs", defaults=[None])
AS_TYPED = "as-typed"   # [as-typed]


def cib(resources, constraints="", **more):
    return cibs.cib(NODES, resources, constraints, **{"options": {"stonith-enabled": "false"}, **more})


def get(*names, kind=""):
    return "; ".join("crm_resource -r %s %s -g %s" % (rsc, kind, name) for rsc, name in map(str.split, names))


def ids(tag):
    return "cibadmin -Q | grep -oP '<%s id=\"\\K[^\"]*' | sort" % tag


def references():
    pair = element("nvpair", id_ref="first-p-fake", name="alias") + element("nvpair", id_ref="first-p-state")
    shared = element("meta_attributes", id_ref="first-m")
    rack = element("nvpair", id_ref="nodes-1-rack", name="rack")
    text = cib(
        primitive("first", params={"op_sleep": 1, "fake": "one", "state": "here"}, meta={"priority": 3})
        + primitive("pairs", inner=element("instance_attributes", pair, id="pairs-p"))
        + primitive("behind", inner=pairs("meta_attributes", "behind-m", {"priority": 5}) + shared)
        + cibs.group("group", primitive("member", inner=shared))
        + cibs.clone("copies", primitive("cloned", inner=shared))
        + element("template", pairs("instance_attributes", "model-p", {"fake": "model"}), id="model",
                  **cibs.agent_attributes(cibs.DUMMY)) + element("primitive", id="copy", template="model")
        + primitive("renamed", inner=element("instance_attributes", element(
            "nvpair", id="renamed-instance_attributes-fake", name="state", value="kept"),
            id="renamed-instance_attributes")),
        node_inner={"ash": pairs("instance_attributes", "nodes-1", {"rack": 1}),
                    "elm": element("instance_attributes", rack, id="nodes-2"),
                    "oak": pairs("instance_attributes", "nodes-3", {"rack": 3})
                    + element("instance_attributes", id_ref="nodes-1")})
    racks = "crm_mon -1A | grep -oP 'rack\\s*: \\K\\d'"
    for command, look, wanted, *differs in (
            ("crm_resource -r pairs -d alias", get("first op_sleep", "pairs alias"), "0 1", AS_TYPED),
            ("crm_resource -r pairs -d state", get("first state", "pairs state"), "0 here", AS_TYPED),
            ("crm_resource -r pairs -p alias -v two", get("first fake", "pairs alias"), "0 one two",
             AS_TYPED),
            ("crm_resource -r pairs -p state -v there", get("first state", "pairs state"), "0 here there"),
            ("crm_resource -r behind -m -p priority -v 9", get("behind priority", kind="-m"), "109 3",
             AS_TYPED),
            ("crm_resource -r member -m -d priority", get("member priority", kind="-m"), "0 3"),
            ("crm_resource -r group -m -p priority -v 9", get("first priority", "member priority", kind="-m"),
             "0 3 3"),
            ("crm_resource -r group -m -p priority -v 9 2>&1 | grep -q 'member keeps priority=3'", "true",
             "0", AS_TYPED),
            ("crm_resource -r copies -m -p priority -v 9", get("copies priority", kind="-m"), "0 9"),
            ("crm_resource -r copy -d fake", get("copy fake"), "0 model"),
            ("crm_resource -r copy -d fake 2>&1 | grep -q 'shared set model-p'", "true", "0", AS_TYPED),
            ("crm_attribute -N oak -n rack -D; crm_attribute -N oak -n rack -D", racks, "0 1 1 1"),
            ("crm_resource -r copy -p fake -v own", get("copy fake"), "0 own"),
            ("crm_resource -r renamed -p fake -v new", get("renamed state", "renamed fake"), "0 kept new",
             AS_TYPED),
            ("crm_resource -r copy -D -t group", get("copy fake"), "105 model", AS_TYPED),
            ("crm_attribute -N elm -n rack -v 2", racks, "0 1 2 1", AS_TYPED),
            ("crm_attribute -N elm -P ^rack -v 2", racks, "0 1 2 1", AS_TYPED),
            ("crm_attribute -N elm -n rack -D", racks, "0 1 1", AS_TYPED),
            ("crm_attribute -N oak -n rack -v 4", racks, "108 1 1 1", AS_TYPED)):
        yield Case(text, command, look, wanted, *differs)


def ambiguous():
    twice = "".join(pairs("meta_attributes", name, {"priority": 1}) for name in ("a", "b"))
    text = cib(cibs.group("group", primitive("one", meta={"priority": 1}), primitive("two", inner=twice)),
               sections=element("rsc_defaults", twice.replace('id="', 'id="d')))
    yield Case(text, "crm_resource -r group -m -p priority -v 9",
               get("group priority", "one priority", "two priority", kind="-m"), "0 9 9 1")
    yield Case(text, "crm_attribute -N ash -t rsc_defaults -n priority -D", "true", "109", AS_TYPED)


def passed_on():
    """The shells have grouped web, and cloned db, after a move or ban."""
    text = cib(cibs.group("site", primitive("web")) + cibs.clone("db-clone", primitive("db"))
               + primitive("web-on-elm"),
               cibs.ban("site", "elm", id="cli-ban-web-on-elm")
               + cibs.location("site", "ash", "INFINITY", id="cli-prefer-web")
               + cibs.ban("db-clone", "elm", id="cli-ban-db-on-elm")
               + cibs.ban("web-on-elm", "oak", id="cli-ban-web-on-elm-on-oak"))
    left, other = ids("rsc_location"), "cli-ban-web-on-elm-on-oak"
    yield Case(text, "crm_resource -r web --clear", left, "0 cli-ban-db-on-elm " + other)
    yield Case(text, "crm_resource -r db --clear -N elm", left,
               f"0 cli-ban-web-on-elm {other} cli-prefer-web")
    yield Case(text, "crm_resource -r web --move -N elm", left, f"0 cli-ban-db-on-elm {other} cli-prefer-web")
    yield Case(text, "crm_resource -r site --move -N elm", left,
               f"0 cli-ban-db-on-elm {other} cli-prefer-site", AS_TYPED)


def expired():
    def ban(node):
        until = element("date_expression", id=f"cli-ban-web-on-{node}-lifetime", operation="lt",
                        end="2011-11-11 11:00:00Z")
        rule = element("rule", until, id=node + "-rule", score="-INFINITY")
        return element("rsc_location", rule, id="cli-ban-web-on-" + node, rsc="web")

    text = cib(primitive("web"), "".join(map(ban, NODES)))
    yield Case(text, "crm_resource --clear --expired", ids("rsc_location"), "0")
    yield Case(text, "crm_resource --clear --expired", "grep -oP ' epoch=\"\\K\\d+' cib.xml", "0 2",
               "expired-at-once")   # [expired-at-once]


def several_nodes(settled):
    inner = primitive("db", cibs.STATEFUL, meta={"container-attribute-target": "host"})
    text = settled(cib(
        cibs.bundle("box", '<podman image="db" replicas="3" promoted-max="1"/><network control-port="3124"/>'
                    + inner)
        + cibs.clone("pair", primitive("half", cibs.STATEFUL), promotable="true", promoted_max=2)
        + cibs.clone("all", primitive("each")) + primitive("twice", meta={"multiple-active": "block"}),
        transient={node: {"master-db": 5, "master-half": 5} for node in NODES},
        running={node: cibs.ran("twice", "start") for node in NODES[:2]}))
    left = ids("rsc_location")
    for options in ("box", "box --promoted", "pair", "pair --promoted", "twice", "twice --force"):
        yield Case(text, "crm_resource --move -N oak -r " + options, left, "109")
    yield Case(text, "crm_resource --move -N oak -r half --promoted", left, "0 cli-prefer-half")
    yield Case(text, "crm_resource --move -N oak -r all", left, "0 cli-prefer-all")
    for options in ("--ban -r box --promoted", "--ban -r db", "--move -r db --promoted"):
        yield Case(text, "crm_resource -N ash " + options, left, "2", AS_TYPED)
    yield Case(text, "crm_resource --ban -r box --promoted -N ash 2>&1 | grep -q 'quorate switchover box'",
               "true", "0", AS_TYPED)
    promoted = "crm_simulate -x cib.xml -S -O cib.xml >/dev/null; crm_mon -1 | grep -oP ' Promoted \\Kash'"
    yield Case(text, "crm_resource --ban -r box --promoted -N box-0", promoted, "0")
    for by_host in cibs.ban("box", "ash", role="Promoted"), cibs.ban("db", "ash"):  # [bundle-role-by-host]
        yield Case(text, "cibadmin -C -o constraints -X '%s'" % by_host, promoted, "0 ash")


def tickets():
    def with_states(*states):
        return cib("", status=element("tickets", "".join(
            element("ticket_state", id=name, granted=granted) for name, granted in states)))

    text, states = with_states(("key", "false"), ("key", "true")), ids("ticket_state")
    yield Case(text, "crm_ticket -t key --revoke --force", "crm_ticket -t key -G granted", "105 true")
    yield Case(text, "crm_ticket -t key --cleanup", states, "4 key key")
    yield Case(text, "crm_ticket -t key --cleanup --force", states, "0")
    text = with_states(("first", "true"), ("key", "false"))
    yield Case(text, "crm_ticket -t key --delete-attr id", states, "64 first key", AS_TYPED)
    yield Case(text, "crm_ticket -t key --set-attr id -v first", states, "64 first key", AS_TYPED)


def batch_mode():
    """The commands of Hawk, which draws its status page from the shadow copy."""
    text = cib(primitive("web"), cibs.location("web", "ash", 5), running={"elm": cibs.ran("web", "start")})
    start = "cp cib.xml shadow.batch; CIB_shadow=batch crm_simulate "
    where = "CIB_shadow=batch crm_resource -QWr web"
    epoch = "; grep -oP ' epoch=\"\\K\\d+' shadow.batch"
    yield Case(text, start + "-S -L -G graph -D dot -d elm", where + epoch, "0 ash 1")
    yield Case(text, start + "-L -d elm", where, "0")
    yield Case(text, start + "-L -R", where, "0 elm")
    yield Case(text, start + "-S -x cib.xml", where, "0 elm",
               "simulation-in-shadow")  # [simulation-in-shadow]


def outages():
    resources = primitive("power", "stonith:fence_ipmilan", {"pcmk_host_list": "ash"}) + primitive("web")
    lost = cib(resources, options={}, running={"elm": cibs.ran("web", "start")}, states={"elm": cibs.LOST})
    yield Case(lost, "crm_verify -L", "true", "0")
    yield Case(cib(resources, options={}, running={"elm": cibs.ran("deleted", "start")}), "crm_verify -L",
               "true", "0")
    yield Case(cib(resources, options={}, status=cibs.node_state(9, "gone")), "crm_verify -L", "true", "0")
    yield Case(cibs.changed(lost, 'have-quorum="1"', 'have-quorum="0"'), "crm_verify -L", "true", "0",
               "verify-without-quorum")     # [verify-without-quorum]
    yield Case(cibs.changed(lost, resources, primitive("web")), "crm_verify -L", "true", "78")


def without_hosts():
    network = element("network", ip_range_start="192.0.2.9", add_host="false")
    text = cib(cibs.bundle("site", '<podman image="i"/>' + network))
    yield Case(text, "crm_simulate -R -x cib.xml -G graph", "grep -oE 'add-host|hosts-entry' graph", "0",
               "bundle-without-hosts")     # [bundle-without-hosts]


def long_stack():
    names = ["ip%d" % n for n in range(200)]
    members = "".join(element("resource_ref", id=name) for name in names)
    text = cib("".join(map(primitive, names)), element(
        "rsc_colocation", element("resource_set", members, id="all"), id="together", score="INFINITY"))
    yield Case(text, "crm_resource -r ip0 --stack >list", "grep -oP 'ip\\d+' list | sort -u | wc -l", "0 200")


def outcome(stack, case):
    script = "{ %s; } >/dev/null; echo $?; %s" % (case.command, case.look)
    return " ".join(stack.run(script, {"cib.xml": case.cib}).output.split())


def run(args):
    stacks.prepare(args.build, upstream.pcs())
    ours, old = stacks.Stack("Quorate", args.build), stacks.Stack("2.1.5", upstream.root())
    others = old, stacks.Stack("3.0.0", upstream.root("trixie"))

    def settled(text):
        return old.run("crm_simulate -x cib.xml -S -O cib.xml; " * 2, {"cib.xml": text}).files["cib.xml"]

    cases = [*references(), *ambiguous(), *passed_on(), *expired(), *several_nodes(settled), *tickets(),
             *batch_mode(), *outages(), *without_hosts(), *long_stack()]
    tap.empty("every named difference has a row",
              faults.unknown_differences(case.differs for case in cases if case.differs))
    for case in cases:
        found, theirs = outcome(ours, case), [outcome(stack, case) for stack in others]
        tap.report(case.command, found == case.wanted and (case.wanted in theirs) != bool(case.differs),
                   ["wanted %r, found %r; upstream %r" % (case.wanted, found, theirs)])
    return tap.finish()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", type=os.path.realpath, metavar="DESTDIR",
                        default=tree.BUILD + "/installed")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    args = parser.parse_args()
    if args.inside:
        return run(args)
    if os.getuid() != 0:
        tap.skip_all("needs root")
    upstream.root()     # all is fetched here, because there is no network inside
    upstream.root("trixie")
    upstream.pcs()
    private = tree.source("tests/interop/private.sh")
    return subprocess.run([private, sys.executable, "-B", *sys.argv, "--inside"]).returncode


if __name__ == "__main__":
    sys.exit(main())
