#!/usr/bin/env python3
# check: rest long, 120 s
"""Each size limit of doc/reference/limits.md, with an input at the stated figure and one beyond it (TAP)."""
import re
import subprocess
import sys
import tempfile

from lib import cibs, tap, tree
from lib.cibs import element

OPTIONS = {"stonith-enabled": "false"}
INVALID = 78


def run(command, text):
    """The exit status and the output. {} in the command is a file with the text."""
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(text)
        file.flush()
        done = subprocess.run(command.format(file.name).split(), env=tree.environment(), text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    return done.returncode, done.stdout


def names(count, prefix="r"):
    return [f"{prefix}{number}" for number in range(count)]


def primitives(count):
    return "".join(map(cibs.primitive, names(count)))


def resource_set(name, members, **more):
    return element("resource_set", "".join(element("resource_ref", id=m) for m in members), id=name, **more)


def cluster(resources, constraints="", nodes=2, **more):
    return cibs.cib(names(nodes, "n"), resources, constraints, OPTIONS, **more)


def verify(cib):
    return run("crm_verify -VV --silence no-monitor,colocation-without-order,order-without-colocation -x {}",
               cib)


def ring(count):
    nodes = "".join("node {\nnodeid: %d\nring0_addr: 127.0.%d.%d\n}\n" % (n + 1, n // 200, n % 200 + 1)
                    for n in range(count))
    return run("corosync -t -c {}", "totem {\nversion: 2\ncluster_name: c\n}\nnodelist {\n%s}\n" % nodes)


def attributes(count):
    return verify(cluster("", status=element("note", **dict.fromkeys(names(count), ""))))


def nodes(count):
    return verify(cibs.document(cibs.configuration("", "", OPTIONS, cibs.members(names(count, "n")))))


def group(count):
    return verify(cluster(cibs.group("g", primitives(count))))


def clone(count):
    return verify(cluster(cibs.clone("c", primitives(1), clone_max=count)))


def bundle(count):
    return verify(cluster(cibs.bundle("b", element("podman", image="i", replicas=count))))


def pairs(count):
    """Without a status, crm_verify only reads the constraints."""
    members = names(1000 + (count + 999) // 1000)
    sets = resource_set("a", members[:1000], sequential="false") + resource_set(
        "b", members[1000:], sequential="false")
    cib = cluster(primitives(len(members)), element("rsc_order", sets, id="o", symmetrical="false"))
    return verify(re.sub("<status>.*</status>", "", cib))


def attribute_sets(count):
    sets = "".join(cibs.pairs("instance_attributes", name, {name: "x"}) for name in names(count, "p"))
    return run("crm_resource -x {} -r r -g p%d" % (count - 1), cluster(cibs.primitive("r", inner=sets)))


def tag_references(count):
    location = element("rsc_location", resource_set("s", ["t"] * count), id="l", node="n0", score=1)
    tags = element("tags", element("tag", element("obj_ref", id="r0"), id="t"))
    return verify(cluster(primitives(1), location, sections=tags))


def chain(count):
    """The walk from the first resource passes all others."""
    together = element("rsc_colocation", resource_set("s", names(count + 1)), id="k", score=1)
    return verify(cluster(primitives(count + 1), together))


def kept_apart(count):
    return cluster(primitives(count), "".join(cibs.colocation(f"r{i}", f"r{k}", "-INFINITY")
                                              for i in range(count) for k in range(i)), count)


def steps(count):
    """Among resources that all depend on each other, the walk from the nth-last takes 2^(n-1) steps. One more
    resource leads to those whose steps add up to count."""
    bits = count.bit_length()
    constraints = [cibs.colocation(f"r{i}", f"r{k}", 1) for k in range(bits) for i in range(k)]
    constraints += [cibs.colocation(f"r{bit}", "second", 1) for bit in range(bits) if (count - 1) >> bit & 1]
    return verify(cluster(cibs.primitive("first") + cibs.primitive("second") + primitives(bits),
                          "".join(constraints) + cibs.colocation("second", "first", 1)))


# The beginning of the row: the input, and beyond the limit the exit status and a part of the message
LIMITS = {
    "nodes of a corosync ring": (ring, 8, "384"),
    "attributes of an XML element": (attributes, 1, "an element has more than"),
    "nodes in the CIB": (nodes, INVALID, "Ignoring node '65537'"),
    "members of a group": (group, INVALID, "Group g: its members from"),
    "instances of a clone": (clone, INVALID, "c: clone-max is"),
    "replicas of a bundle": (bundle, INVALID, "supported"),
    "pairs of resources": (pairs, INVALID, "Ignoring what o says"),
    "tag references": (tag_references, INVALID, "Ignoring the tags of constraint l"),
    "dependents in a chain": (chain, 0, "Colocations are followed only"),
    "steps along all colocations": (steps, 0, "Colocations are followed only"),
}


def main():
    with open(tree.source("doc/reference/limits.md")) as page:
        rows = re.findall(r"(?m)^\| (.*?) \| ([\d,]+) \|", page.read().split("## Sizes")[1])
    with open(tree.source("pacemaker/attrd/attrd_core.h")) as header:
        most_names = int(re.search(r"define ATTRD_ATTRIBUTES_MAX (\d+)", header.read())[1])
    # This limit is a daemon's. test_attrd.c goes beyond it.
    of_daemon = [row for row in rows if row[0].startswith("names of node attributes")]
    tap.equal("the names of node attributes", [figure for _, figure in of_daemon], [f"{most_names:,}"])
    rows = [row for row in rows if row not in of_daemon]
    tap.equal("each limit has its row", len(rows), len(LIMITS))
    for what, figure in rows:
        (attempt, refusal, message), = (case for name, case in LIMITS.items() if what.startswith(name))
        limit = int(figure.replace(",", ""))
        status, said = attempt(limit)
        tap.report(f"{figure} {what}", status == 0 and message not in said and "followed only" not in said,
                   (status, said[:600]))
        status, said = attempt(limit + 1)
        tap.report(f"more {what}", status == refusal and message in said, (status, said[:600]))
    tap.equal("sets of attributes have no limit", attribute_sets(5000), (0, "x\n"))
    placed = re.findall(r"Started (n\d+)", run("crm_simulate -S -x {}", kept_apart(32))[1])
    tap.equal("32 resources that are kept apart get a node each", sorted(placed), sorted(names(32, "n")))
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
