"""What the checks and the roll need from a CIB."""
import re
import xml.etree.ElementTree as ET
from typing import NamedTuple, Optional

PROVEN = "fencing-proven"       # a node attribute: the time of its last drill
MINUS_INFINITY = ("-INFINITY", "-1000000")


def is_true(value: Optional[str]) -> bool:
    return (value or "").lower() in ("true", "yes", "on", "1", "y")


class Resource(NamedTuple):
    id: str
    standard: str
    provider: str
    type: str
    params: dict[str, str]
    meta: dict[str, str]
    ancestors: list[ET.Element]     # itself first

    def agent(self) -> str:
        return ":".join(part for part in (self.standard, self.provider, self.type) if part)

    def is_within(self, *tags: str) -> bool:
        return any(element.tag in tags for element in self.ancestors)

    def names(self) -> set[Optional[str]]:
        return {element.get("id") for element in self.ancestors}


class Cib:
    def __init__(self, text: str) -> None:
        self.root = ET.fromstring(text)
        self.by_id = {e.get("id"): e for e in self.root.iterfind("configuration//*[@id]")
                      if e.tag not in ("resource_ref", "obj_ref", "role")}
        self.options = self.values(self.root.find("configuration/crm_config"), "cluster_property_set")
        self.nodes = {node.get("uname", ""): self.values(node, "instance_attributes")
                      for node in self.root.iterfind("configuration/nodes/node")
                      if node.get("type") != "remote"}
        self.resources: list[Resource] = []
        for top in self.root.iterfind("configuration/resources/*"):
            self.add([top])

    def values(self, owner: Optional[ET.Element], tag: str) -> dict[str, str]:
        """Of the sets without a rule; the first value of a name counts."""
        found: dict[str, str] = {}
        for block in owner.findall(tag) if owner is not None else []:
            block = self.by_id.get(block.get("id-ref"), block)
            for pair in block.findall("nvpair") if block.find("rule") is None else []:
                source = self.by_id.get(pair.get("id-ref"), pair)
                found.setdefault(pair.get("name", source.get("name", "")), source.get("value", ""))
        return found

    def add(self, ancestors: list[ET.Element]) -> None:
        element = ancestors[0]
        if element.tag in ("group", "clone", "master", "bundle"):
            for child in element:
                self.add([child, *ancestors])
        elif element.tag == "primitive":
            sources = [element, self.by_id.get(element.get("template"), element), *ancestors[1:]]
            params, \
                meta = ({k: v for source in reversed(sources) for k, v in self.values(source, tag).items()}
                            for tag in ("instance_attributes", "meta_attributes"))
            standard, provider, kind = (sources[1].get(name, "") for name in ("class", "provider", "type"))
            self.resources.append(Resource(element.get("id", ""), standard, provider, kind, params, meta,
                                           ancestors))

    def fencing_is_on(self) -> bool:
        return is_true(self.options.get("fencing-enabled", self.options.get("stonith-enabled", "true")))

    def holds(self, rule: ET.Element, node: str) -> bool:
        """False also where that depends on the time or on the status."""
        def passes(test: ET.Element) -> bool:
            name, wanted = test.get("attribute", ""), test.get("value")
            value = node if name == "#uname" else self.nodes.get(node, {}).get(name)
            lasting = name == "#uname" or any(name in attributes for attributes in self.nodes.values())
            outcomes = {"eq": value == wanted, "ne": value != wanted, "defined": value is not None,
                        "not_defined": value is None}
            return self.holds(test, node) if test.tag == "rule" else \
                lasting and outcomes.get(test.get("operation", ""), False)

        return (any if rule.get("boolean-op") == "or" else all)(map(passes, rule))

    def may_run(self, resource: Resource, node: str) -> bool:
        """By its location constraints."""
        allowed = is_true(self.options.get("symmetric-cluster", "true"))
        for place in self.root.iterfind("configuration/constraints/rsc_location"):
            named = {place.get("rsc")} | {ref.get("id") for ref in place.iter("resource_ref")}
            if not named & resource.names() or place.get("role") in ("Promoted", "Master"):
                continue
            scores = [rule.get("score", "0") for rule in place.findall("rule") if self.holds(rule, node)]
            scores += [place.get("score", "0")] if place.get("node") == node else []
            if any(score in MINUS_INFINITY for score in scores):
                return False
            allowed = allowed or any(not score.startswith("-") for score in scores)
        return allowed

    def needs_storage(self, resource: Resource) -> bool:
        """Whether it starts after something that brings its device or its files."""
        earlier = [member for element in resource.ancestors if element.tag == "group"
                   for member in element.iter("primitive")]
        before = {member.get("id")
                  for member in earlier[:earlier.index(resource.ancestors[0])]} if earlier else set()
        ordered = any(order.get("then") in resource.names() or order.find("resource_set") is not None and
                      {ref.get("id") for ref in order.iter("resource_ref")} & resource.names()
                      for order in self.root.iterfind("configuration/constraints/rsc_order"))
        storage = re.compile("Filesystem|LVM.*|drbd|Raid1|mdraid|ZFS|iscsi|lvmlockd")
        return any(storage.fullmatch(other.type) and (ordered or other.id in before)
                   for other in self.resources if other is not resource)

    def devices(self) -> list[Resource]:
        return [r for r in self.resources
                if r.standard == "stonith" and r.meta.get("target-role") != "Stopped"]

    def levels(self, node: str) -> list[list[str]]:
        """The devices of each fencing level of the node, in order."""
        def fits(level: ET.Element) -> tuple[bool, bool, bool]:
            pattern, attribute = level.get("target-pattern"), level.get("target-attribute")
            return (level.get("target") == node, pattern is not None and re.search(pattern, node) is not None,
                    attribute is not None and
                    self.nodes.get(node, {}).get(attribute) == level.get("target-value"))

        listed = sorted(self.root.iterfind("configuration/fencing-topology/fencing-level"),
                        key=lambda level: int(level.get("index", "0")))
        for way in range(3):
            if found := [level.get("devices", "").split(",") for level in listed if fits(level)[way]]:
                return found
        return []


def host_map(device: Resource) -> dict[str, str]:
    """pcmk_host_map: lower-case node name -> plug."""
    entries = re.findall(r"([^\s;:=]+)[:=]((?:\\.|[^\s;])+)", device.params.get("pcmk_host_map", ""))
    return {node.lower(): re.sub(r"\\(.)", r"\1", plug) for node, plug in entries}


def names_target(device: Resource, node: str) -> Optional[bool]:
    """Whether the device is for that node; None: only its agent can tell."""
    listed = re.split(r"[\s,;]+", device.params.get("pcmk_host_list", "").lower())
    fixed = "pcmk_host_list" in device.params or "pcmk_host_map" in device.params
    if device.params.get("pcmk_host_check", "static-list" if fixed else "") != "static-list":
        return None
    return node.lower() in listed or node.lower() in host_map(device)
