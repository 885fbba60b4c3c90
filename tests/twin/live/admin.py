"""The administrator: looks at upstream's cluster, and draws the subjects of the next step."""
import baseline
from baseline import MEMBERS
from step import Step

RESOURCES = ("primitive", "group", "clone")


class Impossible(Exception):
    """The cluster has nothing that this step could be applied to."""


class Admin:
    def __init__(self, random, look):
        """look: returns the present view."""
        self.random, self.look, self.count = random, look, 10

    @property
    def view(self):
        return self.look()

    def pick(self, choices):
        choices = list(choices)
        if not choices:
            raise Impossible
        return self.random.choice(choices)

    def chance(self, share):
        return self.random.random() < share

    def new_name(self, letters="abc"):
        self.count += 1
        return "%s%d" % (self.pick(letters), self.count)

    # ---- nodes ----

    def members(self):
        """Those that are online."""
        return [name for name in self.view.online() if name in MEMBERS]

    def member(self):
        return self.pick(self.members())

    def node(self):
        """Any that is configured."""
        return self.pick(sorted(self.view.nodes()))

    # ---- resources ----

    def elements(self, *paths):
        """The resources below <resources> at these paths, without fence device and connection."""
        return [element for path in paths for element in self.view.cib.findall(".//resources/" + path)
                if element.tag in RESOURCES and element.get("id")[0] in baseline.PATTERNS]

    def resource(self, *paths):
        """The id of one at these paths, by default of any."""
        return self.pick(self.elements(*paths or ["/*"])).get("id")

    def primitive(self):
        return self.resource("/primitive")

    def top(self):
        return self.resource("*")

    def active(self, nodes=None):
        """(primitive, service, node) of something that runs on an online node, or on one of these."""
        services = {self.view.service_of(e.get("id")): e.get("id") for e in self.elements("/primitive")}
        return self.pick((services[service], service, node) for service, node in sorted(self.view.running)
                         if service in services and node in (nodes or self.view.online()))

    def constraint(self):
        return self.pick(element.get("id") for element in self.view.cib.findall(".//constraints/*")
                         if not element.get("id").startswith(baseline.OWN_CONSTRAINTS))

    # ---- typing ----

    def types(self, kind, *spellings):
        """A step of one of these commands, on any member."""
        return Step(kind, [(self.member(), self.pick(spellings))])

    def does(self, change, *arguments):
        """change: returns the spellings of a command."""
        return self.types(change.__name__, *change(self, *arguments))
