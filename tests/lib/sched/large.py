"""A large cluster as they are found: groups, clones, promotable clones, sets, and a few resources that are
disabled or cannot start. Of 40 primitives, two are cloned."""
from lib import cibs

BLOCK = 40
FAILED_PER_1000, DISABLED_PER_1000 = 15, 25


def monitored(name, agent=cibs.DUMMY, **more):
    return cibs.primitive(name, agent, {"fake": name}, ops=cibs.op(name, "monitor", "30s"), **more)


def in_order(name, members):
    references = "".join(cibs.element("resource_ref", id=member) for member in members)
    return cibs.element("rsc_order", cibs.element("resource_set", references, id=name + "-set"), id=name)


def block(b, nodes, disabled):
    """Its resources and constraints."""
    monitors = cibs.op(f"db{b}", "monitor", "10s", role="Promoted") + cibs.op(f"db{b}", "monitor", "11s")
    resources = [cibs.clone(f"net{b}-clone", monitored(f"net{b}"), interleave="true"),
                 cibs.clone(f"db{b}-clone", cibs.primitive(f"db{b}", cibs.STATEFUL, ops=monitors),
                            promotable="true", interleave="true")]
    constraints = [cibs.order(f"net{b}-clone", f"db{b}-clone"),
                   cibs.colocation(f"db{b}-clone", f"net{b}-clone"),
                   cibs.colocation(f"g{b}-0", f"db{b}-clone", with_rsc_role="Promoted"),
                   cibs.order(f"db{b}-clone", f"g{b}-0", first_action="promote", then_action="start"),
                   in_order(f"chain{b}", [f"p{b}-{k}" for k in range(2, 6)])]
    for g in range(8):
        resources.append(cibs.group(f"g{b}-{g}", *(monitored(f"g{b}-{g}-{k}") for k in range(3))))
        constraints.append(cibs.location(f"g{b}-{g}", nodes[(b + g) % len(nodes)], 100))
    for k in range(14):
        name = f"p{b}-{k}"
        resources.append(monitored(name, meta={"target-role": "Stopped"} if name in disabled else None))
    return "".join(resources), "".join(constraints)


def cluster(count, nodes):
    """Nothing has been started: a simulation does that, and finds that some cannot start."""
    blocks = range(count // BLOCK)
    disabled = {f"p{b}-0" for b in blocks[:count * DISABLED_PER_1000 // 1000]}
    parts = [block(b, nodes, disabled) for b in blocks]
    counts = {f"fail-count-p{b}-1#start_0": "INFINITY" for b in blocks[:count * FAILED_PER_1000 // 1000]}
    transient = {node: {**counts, **{f"master-db{b}": 10 + (b + n) % len(nodes) for b in blocks}}
                 for n, node in enumerate(nodes)}
    device = cibs.primitive("power", "stonith:fence_ipmilan", {"pcmk_host_list": " ".join(nodes)})
    defaults = cibs.element("rsc_defaults", cibs.pairs("meta_attributes", "d", {"resource-stickiness": 1}))
    return cibs.cib(nodes, device + "".join(r for r, _ in parts), "".join(c for _, c in parts),
                    transient=transient, sections=defaults)
