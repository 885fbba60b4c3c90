"""Random CIBs of fence devices, with all that can decide which node may use which, and for which targets."""
import xml.etree.ElementTree as ET

from cibs import add

TARGETS = ("north", "south")        # a device's pcmk_host_list shows which of its parameters apply
LAST = "last"                       # a device that each node registers after all others
REMOTE = "far"
RESOURCES, CONSTRAINTS = 30, 36
SCORES = ("-INFINITY", "-50", "-1", "0", "1", "20", "100", "INFINITY")
ROLES = ("Promoted", "Promoted", "Master", "Unpromoted", "Started", "Stopped")
PATTERNS = ("^dev.*%d$", "^(group|clone).*%d$", "[a-z]1?%d$", "!^(last|.*[^%d]$)", "^(dev)[0-9]*%d$")
NODE_ATTRIBUTES = {"rack": ("1", "2"), "site-name": ("hill", "vale"), "dev-score": ("-7", "7"),
                   "standby": ("on", "off"), "#health-fan": ("green", "green", "green", "yellow", "red")}
PARAMETERS = {"pcmk_host_list": TARGETS, "rack": ("1", "2")}
OPTIONS = {"symmetric-cluster": ("true", "true", "false"), "cluster-name": ("wood", "field"),
           "node-health-strategy": ("migrate-on-red", "only-green"), "maintenance-mode": ("true",),
           "stop-all-resources": ("true",)}
DEVICE = {"class": "stonith", "type": "fence_twin"}
SERVICE = {"class": "ocf", "provider": "pacemaker", "type": "Dummy"}


class Maker:
    def __init__(self, rng, nodes):
        self.rng, self.nodes, self.count = rng, nodes, 0
        self.ids, self.templates, self.rules = [], [], []       # what others can refer to

    def chance(self, share):
        return self.rng.random() < share

    def new(self, parent, tag, stem="x", **attributes):
        self.count += 1
        return add(parent, tag, id="%s%d" % (stem, self.count), **attributes)

    def sometimes(self, element, share, name, values):
        if self.chance(share):
            element.set(name, self.rng.choice(values))

    def pairs(self, parent, tag, choices, share, ruled=0):
        block = self.new(parent, tag)
        if self.chance(ruled):
            self.rule(block, score="0")
            self.sometimes(block, 0.5, "score", ("1", "2"))
        for name, values in choices.items():
            if self.chance(share):
                self.new(block, "nvpair", name=name, value=self.rng.choice(values))

    def rule(self, parent, **attributes):
        values = {"#uname": self.nodes, "#id": ("1", "2", "3"), "#kind": ("cluster", "remote"),
                  "#cluster-name": OPTIONS["cluster-name"], "#site-name": ("hill", "wood"),
                  "#is_dc": ("true", "false"), "rack": ("1", "2"), "transient": ("1",)}
        rule = self.new(parent, "rule", **attributes)
        self.sometimes(rule, 0.4, "boolean-op", ("and", "or"))
        for _ in range(self.rng.choice((1, 1, 2))):
            name = self.rng.choice(list(values))
            if self.chance(0.1):
                self.new(rule, "date_expression", operation="gt", start=self.rng.choice(("2001", "2201")) +
                         "-01-01")
            elif self.chance(0.25):
                self.new(rule, "expression", attribute=name,
                         operation=self.rng.choice(("defined", "not_defined")))
            elif parent.tag == "rsc_location" and self.chance(0.1):
                self.new(rule, "expression", attribute="rack", operation="eq", value="rack",
                         value_source=self.rng.choice(("param", "meta")))
            else:
                self.new(rule, "expression", attribute=name, operation=self.rng.choice(("eq", "ne")),
                         value=self.rng.choice(values[name]))
        return rule

    # ---- resources ----

    def settings(self, element):
        for _ in range(self.rng.choice((0, 1, 1, 2))):
            self.pairs(element, "instance_attributes", PARAMETERS, 0.6, 0.5)
        meta = {"target-role": ("Started", "Started", "Stopped", "Unpromoted"), "rack": ("1", "2"),
                "is-managed": ("false",), "allow-unhealthy-nodes": ("true",), "priority": ("5",)}
        if element.tag == "clone":
            meta.update({"clone-max": ("0", "1", "5"), "globally-unique": ("true", "false")})
        self.pairs(element, "meta_attributes", meta, 0.2, 0.1)

    def resource(self, parent, kinds):
        kind = self.rng.choice(kinds)
        if kind in ("group", "clone"):
            element = self.new(parent, kind, kind)
        elif kind == "service":
            element = self.new(parent, "primitive", "service", **SERVICE)
        elif self.chance(0.25):
            element = self.new(parent, "primitive", "dev", template=self.rng.choice(self.templates))
        else:
            element = self.new(parent, "primitive", "dev", **DEVICE)
        self.ids.append(element.get("id"))
        self.settings(element)
        if kind == "clone":
            self.resource(element, ("device", "device", "group", "service"))
        for _ in range(self.rng.randint(1, 3) if kind == "group" else 0):
            self.resource(element, ("device", "device", "service"))

    # ---- constraints ----

    def location(self, parent, names):
        constraint = self.new(parent, "rsc_location")
        self.sometimes(constraint, 0.1, "resource-discovery", ("never", "exclusive", "always"))
        form = self.rng.choice(("name", "name", "name", "pattern", "sets"))
        self.sometimes(constraint, 0 if form == "sets" else 0.25, "role", ROLES)
        if form == "name":
            constraint.set("rsc", self.rng.choice(names))
        elif form == "pattern":
            constraint.set("rsc-pattern", self.rng.choice(PATTERNS) % self.rng.randrange(10))
        for _ in range(self.rng.randint(1, 2) if form == "sets" else 0):
            members = self.new(constraint, "resource_set")
            self.sometimes(members, 0.25, "role", ROLES)
            for name in self.rng.sample(names, self.rng.randint(1, 3)):
                add(members, "resource_ref", id=name)
        if self.chance(0.5):
            constraint.attrib.update(node=self.rng.choice(self.nodes * 3 + (REMOTE, "gone")),
                                     score=self.rng.choice(SCORES))
        elif self.rules and self.chance(0.1):
            add(constraint, "rule", id_ref=self.rng.choice(self.rules))
        else:
            score = ({"score_attribute": "%1-score" if form == "pattern" else "dev-score"}
                     if self.chance(0.15) else {"score": self.rng.choice(SCORES)})
            rule = self.rule(constraint, **score)
            self.sometimes(rule, 0.25, "role", ROLES)
            self.rules.append(rule.get("id"))

    def add_nodes(self, section, status):
        for number, name in enumerate(self.nodes, 1):
            if self.chance(0.9):
                node = add(section, "node", id=number, uname=name)
                self.pairs(node, "instance_attributes", NODE_ATTRIBUTES, 0.5)
                state = add(status, "node_state", id=number, uname=name, crmd="online", join="member",
                            expected="member")
                state.set("in_ccm", "true")
                self.pairs(add(state, "transient_attributes", id=number), "instance_attributes",
                           {"transient": ("1",), "#health-disk": ("red",)}, 0.5)
        if self.chance(0.5):
            add(section, "node", id=REMOTE, uname=REMOTE, type="remote")

    def cib(self):
        cib = ET.Element("cib", {"validate-with": "pacemaker-3.9", "crm_feature_set": "3.16.1",
                                 "dc-uuid": "1", "admin_epoch": "0", "epoch": "1", "num_updates": "0"})
        configuration = add(cib, "configuration")
        options, nodes, resources, constraints, tags, defaults = (add(configuration, name) for name in (
            "crm_config", "nodes", "resources", "constraints", "tags", "rsc_defaults"))
        self.pairs(options, "cluster_property_set", OPTIONS, 0.5)
        self.add_nodes(nodes, add(cib, "status"))
        for _ in range(2):
            self.templates.append(self.new(resources, "template", "template", **DEVICE).get("id"))
            self.settings(resources[-1])
        for _ in range(RESOURCES):
            self.resource(resources, ("device", "device", "device", "service", "group", "clone"))
        add(resources, "primitive", id=REMOTE, **{**SERVICE, "type": "remote"})
        for _ in range(3):
            tag = self.new(tags, "tag", "tag")
            for name in self.rng.sample(self.ids, 3):
                add(tag, "obj_ref", id=name)
        self.pairs(defaults, "meta_attributes", {"target-role": ("Stopped",), "rack": ("1",)}, 0.1)
        for _ in range(CONSTRAINTS):
            self.location(constraints, self.ids + self.templates + [tag.get("id") for tag in tags])
        self.add_last(resources, constraints)
        return cib

    def add_last(self, resources, constraints):
        last = add(resources, "primitive", id=LAST, **DEVICE)
        self.pairs(last, "meta_attributes", {"target-role": ("Started",), "allow-unhealthy-nodes": ("true",),
                                             "priority": ("-1",)}, 1)
        for node in self.nodes:
            self.new(constraints, "rsc_location", rsc=LAST, node=node, score="1")
