"""Random CIBs: small, but with every kind of resource, and with one attribute on several levels."""
import xml.etree.ElementTree as ET

NODES = ("ash", "elm", "oak")
META = {"target-role": ("Started", "Stopped"), "is-managed": ("true", "false"),
        "maintenance": ("true", "false"), "priority": ("1", "7"), "resource-stickiness": ("0", "100")}
PARAMETERS = {"fake": ("x", "y z"), "op_sleep": ("0", "1")}
UTILIZATION = {"cpu": ("1", "4"), "memory": ("512",)}
NODE_ATTRIBUTES = {"standby": ("on", "off"), "rack": ("1", "2"), "#health-fan": ("red", "green")}
OPTIONS = {"maintenance-mode": ("false", "true"), "node-health-strategy": ("migrate-on-red",),
           "cluster-name": ("wood",), "no-quorum-policy": ("stop", "ignore")}
TICKETS = ("key", "pass")


def add(parent, tag, **attributes):
    return ET.SubElement(parent, tag, {name.replace("_", "-"): str(v) for name, v in attributes.items()})


def make_old(cib):
    """Gives it schema 1.2, which the scheduler reads only after an upgrade."""
    cib.set("validate-with", "pacemaker-1.2")
    configuration = cib.find("configuration")
    configuration[:] = [section for section in configuration if section.tag != "tags"]
    for node in cib.iter("node"):
        node.set("type", "normal")
    for clone in cib.findall(".//clone/*/nvpair[@name='promotable']/../.."):
        clone.tag = "master"
    add(cib.find(".//cluster_property_set"), "nvpair", id="old", name="default-resource-stickiness", value=60)


class Maker:
    def __init__(self, rng):
        self.rng, self.count = rng, 0
        self.sets = {}      # tag: ids of the sets that an id-ref can name
        self.pairs = {}     # (tag of a set, name): the same for pairs
        self.templates = []

    def chance(self, p):
        return self.rng.random() < p

    def name(self, stem):
        self.count += 1
        return "%s%d" % (stem, self.count)

    def rule(self, parent):
        rule = add(parent, "rule", id=self.name("rule"), score="INFINITY")
        operation, bound = self.rng.choice((("gt", "start"), ("lt", "end")))
        add(rule, "date_expression", id=self.name("date"), operation=operation, **{bound: "2001-01-01"})

    def sets_of(self, parent, tag, choices, p):
        """With that probability one set, and at times a second one."""
        while self.chance(p):
            p = 0.2
            if self.sets.get(tag) and self.chance(0.15):
                add(parent, tag, id_ref=self.rng.choice(self.sets[tag]))
                continue
            block = add(parent, tag, id=self.name("set"))
            self.sets.setdefault(tag, []).append(block.get("id"))
            if self.chance(0.1):
                self.rule(block)
            for name in self.rng.sample(sorted(choices), self.rng.randint(1, 2)):
                self.pair(block, name, choices[name])

    def pair(self, block, name, values):
        """At times it refers to an earlier one, as crmsh writes for @ID and for @ID:NAME."""
        earlier = self.pairs.setdefault((block.tag, name), [])
        if earlier and self.chance(0.4):
            add(block, "nvpair", id_ref=self.rng.choice(earlier), **self.rng.choice(({}, {"name": name})))
            return
        earlier.append(self.name("pair"))
        add(block, "nvpair", id=earlier[-1], name=name, value=self.rng.choice(values))

    def settings(self, element):
        self.sets_of(element, "meta_attributes", META, 0.6)
        self.sets_of(element, "instance_attributes", PARAMETERS, 0.3)

    def primitive(self, parent, agent="Dummy", tag="primitive"):
        element = add(parent, tag, id=self.name("rsc" if tag == "primitive" else "model"))
        if tag == "primitive" and agent == "Dummy" and self.templates and self.chance(0.5):
            element.set("template", self.rng.choice(self.templates))
        else:
            element.attrib.update({"class": "ocf", "provider": "pacemaker", "type": agent})
        if self.chance(0.1):
            element.set("description", "a service")
        self.settings(element)
        self.sets_of(element, "utilization", UTILIZATION, 0.15)
        if self.chance(0.5):
            add(add(element, "operations"), "op", id=self.name("op"), name="monitor", interval="10s")
        return element

    def group(self, parent, agent="Dummy"):
        group = add(parent, "group", id=self.name("group"))
        self.settings(group)
        for _ in range(self.rng.randint(1, 3)):
            self.primitive(group, agent)

    def clone(self, parent):
        clone, kind = add(parent, "clone", id=self.name("clone")), self.rng.choice(
            (None, "promotable", "promotable", "globally-unique"))
        self.settings(clone)
        if kind:
            add(add(clone, "meta_attributes", id=self.name("set")), "nvpair", id=self.name("pair"), name=kind,
                value="true")
        inside = self.group if self.chance(0.3) else self.primitive
        inside(clone, "Stateful" if kind == "promotable" else "Dummy")

    def bundle(self, parent):
        bundle = add(parent, "bundle", id=self.name("bundle"))
        add(bundle, "podman", image="base", replicas=self.rng.randint(1, 2))
        add(bundle, "network", control_port=3121 + self.count)
        self.sets_of(bundle, "meta_attributes", META, 0.5)
        if self.chance(0.7):
            self.primitive(bundle)

    def resources(self, section):
        if self.chance(0.3):
            self.templates.append(self.primitive(section, tag="template").get("id"))
        for _ in range(self.rng.randint(1, 4)):
            self.rng.choice([self.primitive, self.group, self.clone] * 3 + [self.bundle])(section)
        return [element.get("id") for element in section if element.tag != "template"]

    def constraints(self, section, tops, nodes):
        for _ in range(self.rng.randint(0, 3)):
            kind, first, second = self.rng.randrange(4), self.rng.choice(tops), self.rng.choice(tops)
            score = self.rng.choice(("INFINITY", "50", "-INFINITY"))
            if kind == 0 and nodes:
                add(section, "rsc_location", id=self.name("at"), rsc=first, node=self.rng.choice(nodes),
                    score=score)
            elif kind == 1 and first < second:
                add(section, "rsc_colocation", id=self.name("with"), rsc=first, with_rsc=second, score=score)
            elif kind == 2 and first < second:
                add(section, "rsc_order", id=self.name("after"), first=second, then=first)
            elif kind == 3:
                add(section, "rsc_ticket", id=self.name("needs"), rsc=first, ticket=self.rng.choice(TICKETS))

    def passed_on(self, section, resources, nodes):
        """A resource was moved or banned, and the shells have then grouped or cloned it."""
        for outer in resources.findall("group") + resources.findall("clone"):
            inner, node = outer.find(".//primitive").get("id"), self.rng.choice(nodes)
            name, score = self.rng.choice((("cli-prefer-" + inner, "INFINITY"),
                                           ("cli-ban-%s-on-%s" % (inner, node), "-INFINITY")))
            if self.chance(0.25):
                add(section, "rsc_location", id=name, rsc=outer.get("id"), role="Started", node=node,
                    score=score)

    def status(self, section, nodes, promotable):
        for number, node in enumerate(nodes, 1):
            up = number == 1 or self.chance(0.85)
            state = ET.SubElement(section, "node_state", id=str(number), uname=node, in_ccm=str(up).lower(),
                                  crmd="online" if up else "offline", join="member" if up else "down",
                                  expected="member" if up else "down")
            values = {"master-" + rsc: 10 * number for rsc in promotable}
            if self.chance(0.3):
                values["rack"] = 3
            if up and values:
                block = add(add(state, "transient_attributes", id=number), "instance_attributes",
                            id="status-%d" % number)
                for name, value in values.items():
                    add(block, "nvpair", id="status-%d-%s" % (number, name), name=name, value=value)
        if self.chance(0.3):
            tickets = add(section, "tickets")
            if self.chance(0.2):
                add(tickets, "ticket_state", id=TICKETS[0], granted="false")
            add(tickets, "ticket_state", id=TICKETS[0], granted="true")

    def cib(self):
        """The CIB, and whether it has a status in which resources can be started."""
        root = ET.Element("cib", {"validate-with": "pacemaker-" + self.rng.choice(("3.7", "3.9", "3.9"))},
                          admin_epoch="0", epoch="5", num_updates="0")
        if self.chance(0.8):
            root.set("crm_feature_set", "3.16.1")
        configuration, status = add(root, "configuration"), add(root, "status")
        options, listed = add(configuration, "crm_config"), add(configuration, "nodes")
        add(add(options, "cluster_property_set", id="cib-bootstrap-options"), "nvpair", id="no-fencing",
            name="stonith-enabled", value="false")
        self.sets_of(options, "cluster_property_set", OPTIONS, 0.3)
        nodes = NODES[:self.rng.choice((0, 2, 2, 2, 3, 3, 3, 3))]
        for number, name in enumerate(nodes, 1):
            node = add(listed, "node", id=number, uname=name)
            if self.chance(0.4):
                attribute = self.rng.choice(sorted(NODE_ATTRIBUTES) + ["rack"] * 2)
                self.pair(add(node, "instance_attributes", id=self.name("set")), attribute,
                          NODE_ATTRIBUTES[attribute])
        tops = self.resources(add(configuration, "resources"))
        self.constraints(add(configuration, "constraints"), tops, nodes)
        if nodes:
            self.passed_on(configuration.find("constraints"), configuration.find("resources"), nodes)
        if self.chance(0.2):
            self.sets_of(add(configuration, "rsc_defaults"), "meta_attributes", META, 1)
        if self.chance(0.2):
            add(add(add(configuration, "tags"), "tag", id=self.name("tag")), "obj_ref", id=tops[0])
        if not nodes or self.chance(0.15):
            return root, False
        root.attrib.update({"have-quorum": "1", "dc-uuid": "1"})
        self.status(status, nodes, [e.get("id") for e in root.iterfind(".//primitive[@type='Stateful']")])
        return root, True
