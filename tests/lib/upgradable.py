"""Configurations with what later schemas take away."""
import random
import xml.etree.ElementTree as ET

from lib import cibs
from lib.cibs import element, pairs

NAMES = ["a", "a", "b", "restart-type", "can_fail", "role_after_failure", "remove-after-stop"]
NAMES += ["stonith-action", "transition-delay", "crmd-transition-delay", "crmd-integration-timeout"]
NAMES += ["crmd-finalization-timeout"]
SCORES = [None, None, None, "0", "5", "-5", "+7", "2000000", "INFINITY", "+INFINITY", "-INFINITY"]


class Configuration:
    """A random configuration of schema 3.9 with all that schema 4.0 takes away."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.count = 0
        self.ids = {}

    def chance(self, share):
        return self.random.random() < share

    def some(self, make, least, most):
        return "".join(make() for _ in range(self.random.randint(least, most)))

    def known(self, kind):
        return self.random.choice(self.ids[kind])

    def element(self, tag, body="", family=None, **attributes):
        """Attributes are shuffled: their order must be kept, too."""
        self.count += 1
        attributes.setdefault("id", "%s%d" % (tag[0], self.count))
        self.ids.setdefault(family or tag, []).append(attributes["id"])
        pairs = [(name.strip("_").replace("_", "-"), v) for name, v in attributes.items() if v is not None]
        self.random.shuffle(pairs)
        comment = "<!-- %d -->" % self.count if self.chance(0.1) else ""
        return "%s<%s%s>%s</%s>" % (comment, tag, "".join(' %s="%s"' % p for p in pairs), body, tag)

    def reference(self, tag):
        return '<%s id-ref="%s"/>' % (tag, self.known(tag)) if tag in self.ids and self.chance(0.25) else ""

    def pair(self):
        name = self.random.choice(NAMES)
        if "nvpair" in self.ids and self.chance(0.1):
            return '<nvpair id-ref="%s" name="%s"/>' % (self.known("nvpair"), name)
        value = self.random.choice([None, "", "1", "poweroff", "it's"])
        return self.reference("nvpair") or self.element("nvpair", name=name, value=value)

    def pairs(self, tag):
        return self.reference(tag) or self.element(
            tag,
            (self.rule() if self.chance(0.15) else "") + self.some(self.pair, 0, 3),
            score=self.random.choice(SCORES),
        )

    def sets(self):
        tags = ["meta_attributes", "instance_attributes"]
        return self.some(lambda: self.pairs(self.random.choice(tags)), 0, 2)

    def condition(self):
        if self.chance(0.2):
            return self.rule()
        if self.chance(0.2):
            return self.element("date_expression", self.element("date_spec", moon="1"), operation="date_spec")
        return self.element("expression", attribute="a", operation="defined")

    def rule(self):
        return self.reference("rule") or self.element("rule", self.some(self.condition, 1, 2), score="1")

    def agent(self):
        return {"class_": self.random.choice(["lsb"] * 4 + ["nagios", "upstart"]), "type": "t"}

    def primitive(self, kind="resource"):
        agent = {"template": self.known("template")} if self.chance(0.2) else self.agent()
        body = self.sets()
        if self.chance(0.3):
            body += self.reference("operations") or self.element(
                "operations", self.element("op", self.sets(), name="monitor", interval="1")
            )
        return self.element("primitive", body, kind, **agent)

    def group(self):
        return self.element("group", self.sets() + self.some(self.primitive, 1, 2), "resource")

    def clone(self):
        body = self.sets() + self.random.choice([self.primitive, self.group])()
        return self.element(self.random.choice(["clone", "master"]), body, "resource")

    def bundle(self):
        engine = '<%s masters="1" image="i"/>' % self.random.choice(["docker", "podman", "rkt"])
        return self.element("bundle", engine + self.primitive("bundled") + self.sets(), "resource")

    def resource(self):
        return self.random.choice([self.primitive, self.primitive, self.group, self.clone, self.bundle])()

    def resource_set(self):
        members = self.some(lambda: '<resource_ref id="%s"/>' % self.known("resource"), 1, 3)
        return self.reference("resource_set") or self.element("resource_set", members)

    def lifetime(self):
        return "<lifetime>%s</lifetime>" % self.some(self.rule, 1, 2) if self.chance(0.4) else ""

    def constraint(self):
        tag, own, subjects = self.random.choice(
            [
                ("rsc_location", {"node": "n1", "score": "3"}, ["rsc"]),
                ("rsc_location", {}, ["rsc"]),
                ("rsc_order", {}, ["first", "then"]),
                ("rsc_colocation", {"score": "3"}, ["rsc", "with_rsc"]),
            ]
        )
        sets = self.some(self.resource_set, 1, 2) if self.chance(0.3) else ""
        own.update({} if sets else {name: self.known("resource") for name in subjects})
        if tag != "rsc_location":
            return self.element(tag, self.lifetime() + sets, **own)
        rules = "" if "node" in own else self.some(self.rule, 1, 3)
        return self.element(tag, sets + rules + self.lifetime(), **own)

    def permission(self):
        wanted = ("resource", "nvpair", "rule", "rsc_location", "meta_attributes")
        kinds = [kind for kind in wanted if kind in self.ids]
        return self.element("acl_permission", kind="read", reference=self.known(self.random.choice(kinds)))

    def level(self):
        index = self.random.choice(["1", "9", "10"])
        return self.element("fencing-level", index=index, target="n1", devices="d")

    def node(self):
        kind = self.random.choice([None, "member", "ping"])
        return self.element("node", self.pairs("utilization"), uname="n%d" % self.count, type=kind)

    def status(self):
        history = '<lrm_resource id="%s"/>' % self.known("resource")
        return (
            '<node_state id="1"><transient_attributes id="1"><instance_attributes id="status-1">'
            '<nvpair id="status-1-a" name="a" value="1"/>%s</instance_attributes></transient_attributes>'
            '<lrm id="1"><lrm_resources>%s</lrm_resources></lrm></node_state>'
        ) % ('<nvpair id="status-1-b" name="b"/>' if self.chance(0.3) else "", history)

    def text(self):
        options = self.some(lambda: self.pairs("cluster_property_set"), 0, 2)
        pairs = self.some(self.pair, 0, 4)
        options += self.element("cluster_property_set", pairs, id="cib-bootstrap-options")
        template = self.element("template", self.sets(), **self.agent())
        sections = [
            ("crm_config", options),
            ("nodes", self.some(self.node, 0, 2)),
            ("resources", template + self.some(self.resource, 1, 4)),
            ("constraints", self.some(self.constraint, 0, 5)),
            ("op_defaults", self.pairs("meta_attributes")),
            ("rsc_defaults", self.pairs("meta_attributes")),
            ("fencing-topology", self.some(self.level, 0, 2)),
            ("tags", self.element("tag", '<obj_ref id="%s"/>' % self.known("resource"))),
            ("acls", self.element("acl_role", self.some(self.permission, 0, 4))),
        ]
        self.random.shuffle(sections)  # so that references point forwards, too
        body = "".join("<%s>%s</%s>" % (name, text, name) for name, text in sections)
        return (
            '<cib crm_feature_set="3.20.0" validate-with="pacemaker-%s" epoch="5" num_updates="3" '
            'admin_epoch="1"><configuration>%s</configuration><status>%s</status></cib>'
        ) % (self.random.choice(["3.9", "3.10"]), body, self.status())


# ---- each construct by itself ----

def rule(name, inner=None):
    inner = inner or element("expression", id=name + "-is", attribute="#uname", operation="defined")
    return element("rule", inner, id=name, score=1)


def with_two_rules(text):
    """The CIB with a constraint that schema 4.0 does not allow, so that it cannot be taken as it is."""
    cib = ET.fromstring(text)
    if cib.get("validate-with") != "none":
        two_rules = element("rsc_location", rule("first-rule") + rule("second-rule"), id="two-rules",
                            rsc_pattern="nothing")
        cib.find("configuration/constraints").append(ET.fromstring(two_rules))
    return ET.tostring(cib, encoding="unicode")


def job(inner="", agent=cibs.DUMMY, **more):
    return cibs.primitive("job", agent, inner=inner, **more)


def cluster(schema, resources=job(), constraints="", options=None, sets="", sections="", node_type="member",
            active=cibs.ran("job", "start")):
    """The histories in active and an unmanaged resource are on node1, node2 is lost, and node3 has that type.

    sets: further sets of options"""
    nodes = "".join(element("node", id=n, uname="node%d" % n, type=node_type if n == 3 else "member")
                    for n in (1, 2, 3))
    resources += cibs.primitive("left-alone", meta={"is-managed": "false"})
    config = cibs.configuration(resources, constraints, options or {"no-quorum-policy": "freeze"}, nodes,
                                sections)
    status = (cibs.node_state(1, "node1", active + cibs.ran("left-alone", "start")) +
              cibs.node_state(2, "node2", state=cibs.LOST) + cibs.node_state(3, "node3", state=cibs.DOWN))
    return cibs.document(cibs.changed(config, "</crm_config>", sets + "</crm_config>"), status,
                         validate_with="pacemaker-" + schema, have_quorum=1, dc_uuid=1)


def option_set(inner):
    return element("cluster_property_set", inner, id="more-options")


def before_2_0():
    permissions = ('<read id="r1" tag="nodes" attribute="id"/><write id="r2" ref="job"/>'
                   '<deny id="r3" xpath="//a" attribute="b"/><read id="r4" xpath="/cib"/>')
    return {
        "an ACL user with a role": {"sections": '<acls><acl_role id="role">%s</acl_role><acl_user id="user">'
                                                '<role_ref id="role"/></acl_user></acls>' % permissions},
        "an ACL user with permissions": {
            "sections": '<acls><acl_user id="user">%s</acl_user></acls>' % permissions},
    }


def before_3_0():
    def start(inner="", **more):
        return job(ops=element("op", inner, id="job-start", name="start", interval=0, **more))

    options = {
        "no_quorum_policy": "ignore", "stonith_enabled": "false", "stonith_action": "poweroff",
        "cluster_recheck_interval": 60, "dc_deadtime": 9, "election_timeout": 9, "remove_after_stop": "true",
        "shutdown_escalation": 9, "startup_fencing": "false", "stop_orphan_actions": "false",
        "stop_orphan_resources": "false", "symmetric_cluster": "false", "transition_idle_timeout": 9,
        "default-migration-threshold": 1, "default_migration_threshold": 1, "expected-quorum-votes": 2,
        "notification-agent": "a", "notification-recipient": "r", "cluster-infrastructure": "cman"}
    defaults = {"default-resource-stickiness": 1, "is-managed-default": "false", "default-action-timeout": 9,
                "default-resource-failure-stickiness": "-INFINITY"}
    isolation = dict.fromkeys(("isolation", "isolation-host", "isolation-instance", "isolation-wrapper"), "x")
    commands = {"pcmk_%s_cmd" % name: "x" for name in ("list", "monitor", "off", "on", "reboot", "status")}
    settings = {"interval-origin": "02:00", "start-delay": 1, "enabled": "true", "on-fail": "block",
                "record-pending": "true", "role": "Started", "timeout": 9, "requires": "quorum"}
    colocation = cibs.colocation("job", "left-alone", None, score_attribute="a")
    return {
        "old names of options": {"options": options},
        "defaults among the options": {"options": defaults},
        "defaults with underscores": {"options": {name.replace("-", "_"): v for name, v in defaults.items()}},
        "defaults beside their sections": {"options": defaults, "sections": "".join(
            element(name, pairs("meta_attributes", name, {"a": 1}))
            for name in ("rsc_defaults", "op_defaults"))},
        "defaults under a rule": {"sets": option_set(
            rule("when") + '<nvpair id="d" name="is-managed-default" value="false"/>')},
        "a node of type normal": {"node_type": "normal"},
        "isolation": {"resources": job(meta={**isolation, "resource-failure-stickiness": "-INFINITY",
                                             "resource_failure_stickiness": -1})},
        "old fence parameters": {"resources": job(params={**commands, "pcmk_arg_map": "port:domain"})},
        "an operation that requires": {"resources": start(requires="fencing")},
        "requires as an operation's meta-attribute": {
            "resources": start(pairs("meta_attributes", "m", {"requires": "nothing"}))},
        "settings among an operation's parameters": {
            "resources": start(pairs("instance_attributes", "p", settings))},
        "score-attribute in a colocation": {"constraints": colocation},
        "score-attribute-mangle": {
            "constraints": cibs.changed(colocation, "-attribute", "-attribute-mangle")},
        "a reference to a set that is dropped": {
            "resources": job(meta={"resource-failure-stickiness": -1}, params={"pcmk_arg_map": "a:b"}) +
            cibs.primitive("other", inner='<meta_attributes id-ref="job-m"/>'
                                          '<instance_attributes id-ref="job-p"/>'),
            "node_type": "normal"},
    }


def before_4_0():
    lifetime = element("lifetime", rule("life"))
    moon = element("date_expression", element("date_spec", id="full", moon="0-7"), id="d",
                   operation="date_spec")
    master = cibs.parent("master", "both", job(agent=cibs.STATEFUL), {"is-managed": "false"})
    two_rules = element("rsc_location", rule("one") + rule("two"), id="where", rsc="job")
    return {
        "old timeouts, remove-after-stop and poweroff": {"options": {
            "crmd-integration-timeout": 9, "crmd-finalization-timeout": 9, "crmd-transition-delay": 1,
            "remove-after-stop": "false", "stonith-action": "poweroff", "no-quorum-policy": "ignore"}},
        "a pair without a value": {"sets": option_set(
            '<nvpair id="none" name="maintenance-mode"/>'
            '<nvpair id="on" name="maintenance-mode" value="true"/>')},
        "restart-type and can_fail": {"resources": job(meta={"restart-type": "restart"}, ops=element(
            "op", pairs("meta_attributes", "m", {"can_fail": "true", "role_after_failure": "Stopped"}),
            id="job-start", name="start", interval=0))},
        "a master": {"resources": master, "active": cibs.ran("job", "promote", cibs.STATEFUL)},
        "a ping node": {"node_type": "ping"},
        "an upstart job": {"resources": job(agent="upstart:job"),
                           "active": cibs.ran("job", "start", "upstart:job")},
        "a location with two rules": {"constraints": two_rules},
        "lifetimes": {
            "constraints": element("rsc_location", lifetime, id="l", rsc="job", node="node1", score=1) +
            element("rsc_order", lifetime.replace('"life', '"age'), id="o", first="job", then="left-alone")},
        "the moon": {"sets": option_set(rule("night", moon) + '<nvpair id="n" name="a" value="b"/>')},
        "options under the rule of a constraint": {"constraints": two_rules, "sets": option_set(
            '<rule id-ref="two"/><nvpair id="on" name="maintenance-mode" value="true"/>')},
        "references to elements of another kind": {"constraints": two_rules, "resources": job(
            '<meta_attributes id-ref="where"/><instance_attributes id-ref="one-is"/>')},
    }


def since_2_10():
    """What older schemas lack, and 4.0 takes away."""
    def bundle(engine):
        return {"resources": cibs.bundle("box", element(engine, image="i", masters=0), is_managed="false"),
                "active": cibs.ran("box-%s-0" % engine, "start", "ocf:heartbeat:" + engine)}

    template = element("template", id="plugin", type="check", **{"class": "nagios"})
    level = element("fencing-level", id="tenth", index=10, target="node1", devices="job")
    return {
        "a bundle with masters": bundle("docker"),
        "a bundle of rkt": bundle("rkt"),
        "a nagios template": {
            "resources": template + cibs.group("g", '<primitive id="job" template="plugin"/>'),
            "constraints": cibs.location("plugin", "node1", 1),
            "active": cibs.ran("job", "start", "nagios:check")},
        "a tenth fencing level, which an ACL names": {
            "sections": element("fencing-topology", level) + '<acls><acl_role id="role">'
            '<acl_permission id="p" kind="read" reference="tenth"/></acl_role></acls>'},
        "a pair that takes another's value": {"resources": job(
            element("meta_attributes", '<nvpair id-ref="job-p-a" name="is-managed"/>', id="m"),
            params={"a": "false"})},
        "references to pairs that are dropped": {
            "options": {"expected-quorum-votes": 2, "remove-after-stop": "true"}, "only": "2.10",
            "resources": job(element(
                "meta_attributes", '<nvpair id-ref="cib-bootstrap-options-expected-quorum-votes"/>'
                '<nvpair id-ref="cib-bootstrap-options-remove-after-stop"/>', id="p"))},
    }


def constructs():
    """{name: CIB} with each construct that cib/schema upgrades, and some of them from far back."""
    groups = [(before_2_0(), ["1.2", "1.3"]), (before_3_0(), ["2.10"]),
              (before_4_0(), ["1.0", "3.10"]), (since_2_10(), ["2.10", "3.10"]),
              ({"nothing special": {}}, ["1.0", "2.0", "3.9", "4.0"]),
              ({"a role's new name": {"resources": job(ops=cibs.op("job", "monitor", 1, role="Promoted"))}},
               ["4.0"])]
    found = {}
    for cases, schemas in groups:
        for name, parts in cases.items():
            for schema in [parts.pop("only")] if "only" in parts else schemas:
                found["%s, schema %s" % (name, schema)] = cluster(schema, **parts)
    return found
