"""Clusters for the tests of the command quorate, and the command on a copy of their CIB."""
import json
import os
import subprocess
import tempfile
import xml.etree.ElementTree as ET

from lib import cibs
from lib.cibs import STATEFUL, clone, colocation, element, group, order, primitive

BUILD = os.path.abspath(os.environ.get("top_builddir", "build"))
NODES = ["alpha", "beta", "gamma"]
PING = "ocf:pacemaker:ping"
DB = clone("db-clone", primitive("db", STATEFUL), promotable="true")
BILLING = group("billing", primitive("vip"), primitive("app"))
WITH_DB = (colocation("billing", "db-clone", with_rsc_role="Promoted")
           + order("db-clone", "billing", first_action="promote", then_action="start"))
FENCER = primitive("fencer", "stonith:fence_dummy", {"pcmk_host_list": " ".join(NODES)})


def needs(rsc, attribute):
    tests = (element("expression", id=f"{rsc}-unset", attribute=attribute, operation="not_defined")
             + element("expression", id=f"{rsc}-low", attribute=attribute, operation="lt", value=1))
    rule = element("rule", tests, id=f"{rsc}-rule", score="-INFINITY", boolean_op="or")
    return element("rsc_location", rule, id=f"{rsc}-needs-{attribute}", rsc=rsc)


def scores(*values, name="master-db"):
    return {node: {name: value} for node, value in zip(NODES, values)}


class Copy:
    """A CIB in a file. Its cluster has started what it can, unless settle is false."""

    def __init__(self, resources, constraints="", options=None, stickiness=100, settle=True, **more):
        self.folder = tempfile.TemporaryDirectory()
        self.path = os.path.join(self.folder.name, "cib.xml")
        defaults = element("rsc_defaults", cibs.pairs("meta_attributes", "defaults", {
            "resource-stickiness": stickiness, **more.pop("defaults", {})}))
        self.write(cibs.cib(NODES, resources, constraints, {"stonith-enabled": "false", **(options or {})},
                            sections=defaults, **more))
        if settle:
            self.settle()

    def read(self):
        with open(self.path, encoding="utf-8") as file:
            return file.read()

    def write(self, text):
        with open(self.path, "w", encoding="utf-8") as file:
            file.write(text)

    def find(self, path):
        return ET.fromstring(self.read()).find(".//" + path)

    def tool(self, program, *words, given=subprocess.DEVNULL):
        return subprocess.run([os.path.join(BUILD, program), *words], capture_output=True, text=True,
                              env=dict(os.environ, CIB_file=self.path, XDG_STATE_HOME=self.folder.name),
                              stdin=given, check=False)

    def must(self, program, *words):
        done = self.tool(program, *words)
        assert done.returncode == 0, done.stdout + done.stderr
        return self

    def simulate(self, *words):
        return self.must("tools/crm_simulate", "-x", self.path, "-O", self.path, *words)

    def settle(self):
        return self.simulate("-S").simulate("-S").simulate("-S")

    def create(self, section, xml):
        return self.must("tools/cibadmin", "--create", "--scope", section, "--xml-text", xml)

    def meta(self, rsc, name, value):
        return self.must("crm_resource", "-r", rsc, "--meta", "-p", name, "-v", value, "--force")

    def attribute(self, node, name, value, lifetime="forever"):
        return self.must("tools/crm_attribute", "-N", node, "-n", name, "-l", lifetime,
                         *(["-D"] if value is None else ["-v", value]))

    def run(self, *words, given=subprocess.DEVNULL):
        return self.tool("quorate", *words, given=given)

    def json(self, *words):
        done = self.run(*words, "--json")
        return {**json.loads(done.stdout), "status": done.returncode}

    def plan(self, *words):
        return self.json(*words, "--dry-run")


def database(values=(10, 5, 5), constraints="", **more):
    """db-clone is promoted on alpha, and billing runs there."""
    return Copy(DB + BILLING, WITH_DB + constraints, transient=scores(*values), **more)


def service(result, name):
    return next(s for s in result["plan"]["services"] if s["id"] == name)


def where(places, role=None):
    return [place["node"] for place in places if role in (None, place["role"])]


def codes(result):
    return [obstacle["code"] for obstacle in result["plan"]["obstacles"]]
