"""The configuration that each seed begins with.

A resource prefers the nodes in an order that the first letter of its name gives. So placement has no ties,
and does not depend on which node was first to join or to answer a probe. Clones have no preferences, because
Pacemaker 2.1.5 would shuffle their instances at every transition."""
from lib import cibs

MEMBERS = ("node1", "node2", "node3")
REMOTE = "node4"
PORT = 7001         # of the power switch
AGENT = "ocf:twin:Service"
PATTERNS = {"a": "^(a[0-9]+$|power|node)", "b": "^b[0-9]+$", "c": "^c[0-9]+$"}
SCORES = {"a": (310, 170, 50), "b": (70, 370, 190), "c": (230, 30, 410)}        # for MEMBERS
OPTIONS = {"stonith-enabled": "true", "dc-deadtime": "5s", "cluster-name": "twin"}
OWN_CONSTRAINTS = "home-"       # how the ids of the preferences begin
FILE = "/root/baseline.xml"     # the configuration, on each host


def primitive(name, promotable=False):
    """The service keeps the resource's first name, whatever the resource is called later."""
    monitors = cibs.op(name, "monitor", "2s", id=name + "-monitor")
    if promotable:
        monitors += cibs.op(name, "monitor", "3s", id=name + "-promoted", role="Promoted")
    return cibs.primitive(name, AGENT, {"service": "s-" + name}, ops=monitors)


def configuration():
    switch = {"ipport": PORT, "pcmk_host_list": " ".join(MEMBERS + (REMOTE,))}
    resources = [
        cibs.primitive("power", "stonith:fence_lab", switch),
        primitive("a1"), primitive("b1"), primitive("c1"),
        cibs.group("b4", primitive("b2"), primitive("b3")),
        cibs.clone("c2-clone", primitive("c2"), interleave="true"),
        cibs.clone("a2-clone", primitive("a2", promotable=True), promotable="true")]
    homes = [cibs.location(None, node, score, id="%s%s-%s" % (OWN_CONSTRAINTS, letter, node),
                           rsc_pattern=PATTERNS[letter])
             for letter, scores in SCORES.items() for node, score in zip(MEMBERS, scores)]
    defaults = cibs.element("op_defaults", cibs.pairs("meta_attributes", "op-options", {"timeout": "60s"}))
    return cibs.configuration("".join(resources), "".join(homes), OPTIONS, cibs.members(MEMBERS), defaults)


def cib():
    return cibs.document(configuration())
