"""The configuration that each seed begins with.

A resource prefers the nodes in an order that the first letter of its name gives. So placement has no ties,
and does not depend on which node was first to join or to answer a probe. Clones have no preferences, because
Pacemaker 2.1.5 would shuffle their instances at every transition."""

MEMBERS = ("node1", "node2", "node3")
REMOTE = "node4"
PORT = 7001         # of the power switch
AGENT = "ocf:twin:Service"
PATTERNS = {"a": "^(a[0-9]+$|power|node)", "b": "^b[0-9]+$", "c": "^c[0-9]+$"}
SCORES = {"a": (310, 170, 50), "b": (70, 370, 190), "c": (230, 30, 410)}        # for MEMBERS
OPTIONS = {"stonith-enabled": "true", "dc-deadtime": "5s", "cluster-name": "twin"}
OWN_CONSTRAINTS = "home-"       # how the ids of the preferences begin
FILE = "/root/baseline.xml"     # the configuration, on each host


def pairs(tag, name, values):
    return '<%s id="%s">%s</%s>' % (tag, name, "".join(
        '<nvpair id="%s-%s" name="%s" value="%s"/>' % (name, key, key, value)
        for key, value in values.items()), tag)


def primitive(name, promotable=False):
    """The service keeps the resource's first name, whatever the resource is called later."""
    monitors = ['<op id="%s-monitor" name="monitor" interval="2s"/>' % name]
    if promotable:
        monitors.append('<op id="%s-promoted" name="monitor" interval="3s" role="Promoted"/>' % name)
    return '<primitive id="%s" class="ocf" provider="twin" type="Service">%s<operations>%s</operations>' \
        '</primitive>' % (name, pairs("instance_attributes", name + "-params", {"service": "s-" + name}),
                          "".join(monitors))


def clone(name, child, **meta):
    values = {key.replace("_", "-"): value for key, value in meta.items()}
    return '<clone id="%s">%s%s</clone>' % (name, pairs("meta_attributes", name + "-meta", values), child)


def configuration():
    switch = {"ipport": PORT, "pcmk_host_list": " ".join(MEMBERS + (REMOTE,))}
    resources = [
        '<primitive id="power" class="stonith" type="fence_lab">%s</primitive>' %
        pairs("instance_attributes", "power-params", switch),
        primitive("a1"), primitive("b1"), primitive("c1"),
        '<group id="b4">%s%s</group>' % (primitive("b2"), primitive("b3")),
        clone("c2-clone", primitive("c2"), interleave="true"),
        clone("a2-clone", primitive("a2", promotable=True), promotable="true")]
    homes = ['<rsc_location id="%s%s-%s" rsc-pattern="%s" node="%s" score="%d"/>' %
             (OWN_CONSTRAINTS, letter, node, PATTERNS[letter], node, score)
             for letter, scores in SCORES.items() for node, score in zip(MEMBERS, scores)]
    nodes = ['<node id="%d" uname="%s"/>' % pair for pair in enumerate(MEMBERS, 1)]
    return ("<configuration><crm_config>%s</crm_config><nodes>%s</nodes><resources>%s</resources>"
            "<constraints>%s</constraints><op_defaults>%s</op_defaults></configuration>" % (
                pairs("cluster_property_set", "cib-bootstrap-options", OPTIONS), "".join(nodes),
                "".join(resources), "".join(homes),
                pairs("meta_attributes", "op-options", {"timeout": "60s"})))


def cib():
    return ('<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" '
            'admin_epoch="0">%s<status/></cib>\n' % configuration())
