#!/usr/bin/env python3
"""States in which the reference's orders make actions wait for each other, so that the cluster stands still.
Each file in circles says in its first comment what it is about. Speaks TAP."""
import graphlib
import pathlib
import re
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import tap, tree

BINARY = tree.program("tools/crm_simulate")


def graph_of(state):
    with tempfile.NamedTemporaryFile() as file:
        subprocess.run([BINARY, "-x", state, "-R", "-G", file.name], capture_output=True, check=True)
        return ET.parse(file.name).getroot()


def circle_in(graph):
    """The keys of its actions; none when there is no circle."""
    keys, inputs = {}, {}
    for synapse in graph:
        action = synapse.find("action_set/*")
        keys[action.get("id")] = action.get("operation_key")
        inputs[action.get("id")] = [first.get("id") for first in synapse.findall("inputs/trigger/*")]
    try:
        graphlib.TopologicalSorter(inputs).prepare()
    except graphlib.CycleError as error:
        return [keys[action] for action in error.args[1]]
    return []


def main():
    states = sorted(pathlib.Path(__file__).with_suffix("").glob("*.xml"))
    tap.plan(len(states))
    for state in states:
        graph = graph_of(state)
        circle = circle_in(graph)
        what = re.search("<!-- (.*?) -->", state.read_text())[1]
        tap.report(what, len(graph) > 0 and not circle, " -> ".join(circle))
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
