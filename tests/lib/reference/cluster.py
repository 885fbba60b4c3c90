"""A CIB in the hands of one stack's tools: change it, let the scheduler run, and ask what has happened."""
import copy
import os
import re
import subprocess
import tempfile
import xml.etree.ElementTree as ET

from lib import cibs, tree, upstream
from lib.reference import examples
from lib.tap import expect

NOON = "2030-01-05 12:00:00"        # a Saturday


class Stack:
    def __init__(self, name, release=None):
        """release: of Debian, for upstream's tools"""
        self.name, self.release = name, release

    def run(self, folder, program, *arguments, check=True):
        """The CIB is cib.xml in the folder."""
        words = upstream.command(program, self.release) if self.release else [tree.named(program)]
        env = tree.environment(CIB_file=folder + "/cib.xml", TZ="UTC", LC_ALL="C", PCMK_logfile="none")
        if self.release:
            del env["LD_LIBRARY_PATH"]
        done = subprocess.run([*words, *arguments], cwd=folder, env=env, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=600, check=False)
        expect(done.returncode == 0 or not check,
               f"{program} ends with {done.returncode}:\n{done.stdout[-2000:]}{done.stderr}")
        return done


QUORATE = Stack("Quorate")
UPSTREAM = Stack("Pacemaker 2.1.5", "bookworm"), Stack("Pacemaker 3.0.0", "trixie")


def loaded(stack, xml):
    """The cluster of the examples with one of them, which is loaded as configuration.md says."""
    _, cib = Cluster(stack, ET.fromstring(examples.before())).tool(
        "cibadmin", "--modify", "--allow-create", "--scope", "configuration",
        "--xml-text", f"<configuration>{xml}</configuration>")
    return Cluster(stack, cib)


def active(status):
    """(resource, role, node) from the text: with supposed events, Pacemaker 3.0.0 cuts its XML short."""
    clone = None
    for line in status.splitlines():
        if found := re.search(r"Clone Set: \S+ \[(\S+)\]", line):
            clone = found[1]
        elif found := re.search(r"(\S+)\t\(\S+\):\t (\w+) (\[.*\]|\w+)", line) or \
                re.search(r"()(Started|Promoted|Unpromoted): (\[.*\])", line):
            yield from ((found[1] or clone, found[2], node) for node in re.findall(r"\w+", found[3]))


class Cluster:
    """No method changes it: each gives a new one."""

    def __init__(self, stack, cib, resources=None, graph=None):
        self.stack, self.cib, self.active, self.graph = stack, cib, resources, graph

    def tool(self, *command, check=True, files=("cib.xml",)):
        """How the command has ended, and the XML in those files afterwards."""
        with tempfile.TemporaryDirectory() as folder:
            ET.ElementTree(self.cib).write(folder + "/cib.xml")
            done = self.stack.run(folder, *command, check=check)
            return done, *(ET.parse(os.path.join(folder, name)).getroot() for name in files)

    def run(self, *events, at=NOON):
        """After one transition. events: options of crm_simulate"""
        done, cib, graph = self.tool("crm_simulate", "-S", "-x", "cib.xml", "-t", at, *events,
                                     "-O", "after.xml", "-G", "graph.xml", files=("after.xml", "graph.xml"))
        return Cluster(self.stack, cib, list(active(done.stdout.split("Revised Cluster Status")[1])), graph)

    # ---- changes ----

    def edited(self, path, inner="", **attributes):
        """The first element at the path gets more children and other attributes; None removes one."""
        cib = copy.deepcopy(self.cib)
        element = cib.find(".//" + path)
        expect(element is not None, "the CIB has no " + path)
        element.extend(ET.fromstring(f"<all>{inner}</all>"))
        merged = {**element.attrib, **cibs.hyphenated(attributes)}
        element.attrib = {name: value for name, value in merged.items() if value is not None}
        return Cluster(self.stack, cib)

    def constrained(self, *constraints):
        return self.edited("constraints", "".join(constraints))

    def meta(self, rsc, **values):
        pairs = cibs.pairs("meta_attributes", "-".join([rsc, *values]), cibs.hyphenated(values))
        return self.edited(f"resources//*[@id='{rsc}']", pairs)

    def disabled(self, rsc):
        return self.meta(rsc, target_role="Stopped")

    def attribute(self, node, name, value):
        pairs = cibs.pairs("instance_attributes", f"{node}-{name.strip('#')}", {name: value})
        return self.edited(f"nodes/node[@uname='{node}']", pairs)

    def fail(self, rsc, interval_ms=10000):
        """After its monitor has found it dead."""
        return self.run("--op-inject", f"{rsc}_monitor_{interval_ms}@{self.node(rsc)}=7")

    # ---- after run() ----

    def nodes(self, rsc, role=None):
        return sorted(node for name, has, node in self.active if name == rsc and role in (None, has))

    def node(self, rsc):
        found = self.nodes(rsc)
        expect(len(found) == 1, f"{rsc} runs on {found}")
        return found[0]

    def actions(self, key):
        """The actions of the transition with a key such as web_start_0."""
        return [action for action in self.graph.iterfind("synapse/action_set/*")
                if action.get("operation_key") == key]

    def given(self, key):
        """What the agent gets for the action."""
        expect(self.actions(key), "there is no action " + key)
        return self.actions(key)[0].find("attributes").attrib

    def host(self, key):
        return self.given(key)["CRM_meta_on_node"]

    def fenced(self):
        return [action.get("on_node") for action in self.graph.iterfind("synapse/action_set/crm_event")
                if action.get("operation") == "stonith"]

    def waits(self, then, first):
        """Whether one action waits for the other, directly or not."""
        expect(self.actions(then) and self.actions(first), f"{then} and {first} do not both happen")
        inputs = {step.find("action_set/*").get("id"): {one.get("id") for one in step.iterfind("inputs/*/*")}
                  for step in self.graph}
        earlier, new = set(), inputs[self.actions(then)[0].get("id")]
        while new:
            earlier |= new
            new = set().union(*(inputs.get(action, ()) for action in new)) - earlier
        return self.actions(first)[0].get("id") in earlier
