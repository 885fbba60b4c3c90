"""The state of one cluster at one moment, in the form in which it is compared."""
import dataclasses
import re
import xml.etree.ElementTree as ET

# The controllers write these by themselves
OWN_OPTIONS = {"dc-version", "cluster-infrastructure", "have-watchdog", "last-lrm-refresh"}
UNORDERED = {"nodes", "cluster_property_set"}       # daemons add to them, at moments of their own
DATE = re.compile(r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d[^\"]*")
NODE_FLAGS = ("online", "standby", "maintenance", "unclean")
OLD_ROLES = {"Master": "Promoted", "Slave": "Unpromoted"}
NO_CIB = "<cib><configuration/><status/></cib>"


def lines_of(element, depth=0):
    """An element as text in which neither the order of attributes nor the time of day shows."""
    attributes = "".join(' %s="%s"' % pair for pair in sorted(element.items()))
    children = [lines_of(child, depth + 1) for child in element if child.get("name") not in OWN_OPTIONS]
    if element.tag in UNORDERED:
        children.sort()
    return ["  " * depth + element.tag + DATE.sub("DATE", attributes)] + sum(children, [])


def without_instance(name):
    """Which instance of a clone runs on which node is a tie."""
    return re.sub(r":\d+", "", name)


@dataclasses.dataclass
class View:
    powered: list           # hosts
    started: list           # hosts that run Pacemaker or pacemaker-remoted
    running: dict           # (service, node) -> role, as the hosts have it
    unseen: list            # (service, node): changed by hand, and no agent has looked since
    cib: ET.Element = dataclasses.field(default_factory=lambda: ET.fromstring(NO_CIB))
    mon: ET.Element = dataclasses.field(default_factory=lambda: ET.Element("none"))
    idle: bool = False      # what the DC says of itself

    def version(self):
        return [self.cib.get(name) for name in ("admin_epoch", "epoch", "num_updates")]

    def configuration(self):
        return lines_of(self.cib.find("configuration"))

    def dc(self):
        found = self.mon.find("summary/current_dc")
        return None if found is None else found.get("name")

    def nodes(self):
        return {node.get("name"): [flag for flag in NODE_FLAGS if node.get(flag) == "true"]
                for node in self.mon.findall("nodes/node")}

    def online(self):
        return sorted(node.get("name") for node in self.mon.findall("nodes/node")
                      if node.get("online") == "true" and node.get("pending") != "true")

    def shown(self):
        """(resource, node, role) of what crm_mon shows as active."""
        return sorted((without_instance(rsc.get("id")), node.get("name"),
                       OLD_ROLES.get(rsc.get("role"), rsc.get("role")))
                      for rsc in self.mon.findall("resources//resource") for node in rsc.findall("node"))

    def failed(self):
        """(resource, node) of what has a fail count."""
        return sorted({(without_instance(pair.get("name")[len("fail-count-"):].split("#")[0]),
                        node.get("uname"))
                       for node in self.cib.findall("status/node_state") for pair in node.iter("nvpair")
                       if pair.get("name").startswith("fail-count-") and pair.get("value", "0") != "0"})

    def service_of(self, name):
        found = self.cib.find(".//primitive[@id='%s']//nvpair[@name='service']" % name)
        return None if found is None else found.get("value")

    def monitored(self, service, node):
        """A recurring monitor of the service runs there."""
        history = self.cib.findall("status/node_state[@uname='%s']//lrm_resource" % node)
        return node in self.online() and any(
            op.get("interval") != "0" and not op.get("id").endswith("_last_failure_0")
            and self.is_current(op, rsc)
            for rsc in history if self.service_of(without_instance(rsc.get("id"))) == service for op in rsc)

    @staticmethod
    def is_current(monitor, history):
        """The history keeps a monitor that a later stop has ended."""
        last = [int(op.get("call-id")) for op in history if op.get("id").endswith("_last_0")]
        return int(monitor.get("call-id")) > max(last, default=0)
