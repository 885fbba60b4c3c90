#!/usr/bin/env python3
"""Commands that agents call read only a part of the CIB, and still answer as from all of it (TAP)."""
import subprocess
import sys
import tempfile

from lib import cibs, tap, tree
from lib.cibs import element, pairs, primitive

ON_BETA = element("rule", element("expression", id="e", attribute="#uname", operation="eq", value="Beta"),
                  id="on-beta", score=0)
RESOURCES = "".join((
    primitive("plain", params={"a": "own"}, inner=pairs("utilization", "plain-u", {"cpu": 2})),
    cibs.group("g", pairs("instance_attributes", "g-p", {"a": "of-group"}), primitive("member"), priority=7),
    cibs.clone("c", primitive("instance", params={"a": "cloned"})),
    element("template", pairs("instance_attributes", "t-p", {"a": "of-template"}), id="t",
            **cibs.agent_attributes(cibs.DUMMY)),
    element("primitive", id="derived", template="t"),
    primitive("sharing", inner=element("instance_attributes", id_ref="plain-p")),
    primitive("ruled", inner=element("instance_attributes",
                                     ON_BETA + element("nvpair", id="n", name="a", value="there"), id="s")),
    cibs.bundle("b", element("podman", image="i") + element("network", control_port=3121) +
                primitive("inner", params={"a": "bundled"})),
    primitive("far", cibs.REMOTE), primitive("vm", meta={"remote-node": "guest"})))
CIB = cibs.cib(
    ["alpha", "Beta", "it's"], RESOURCES, options={"stonith-enabled": "false"},
    running={"Beta": cibs.ran("ruled", "start")},
    sections=element("rsc_defaults", pairs("meta_attributes", "defaults", {"resource-stickiness": 5})),
    status=cibs.node_state("b-0", "b-0", state={"remote_node": "true"}) + cibs.node_state(9, "unlisted"))
PARAMETERS = {
    "plain -g a": "own", "plain -z -g cpu": "2", "plain -m -g resource-stickiness": "5",
    "member -g a": "of-group", "member -m -g priority": "7", "g -g a": "of-group", "instance -g a": "cloned",
    "instance:1 -g a": "cloned", "instance -m -g clone-max": "5", "derived -g a": "of-template",
    "sharing -g a": "own", "ruled -g a": "there", "inner -g a": "bundled", "plain -N alpha -g a": "own",
    "plain -g b": "Attribute 'b' not found for 'plain'",
    "none -g a": "crm_resource: Resource 'none' not found",
}
NODE_IDS = {"alpha": "1", "ALPHA": "1", "beta": "2", "it's": "3", "B-0": "b-0", "unlisted": "9"}


def run(*command):
    """The first line of the output, and the CIB afterwards."""
    with tempfile.NamedTemporaryFile("w+") as file:
        file.write(CIB)
        file.flush()
        said = subprocess.run(command, env=tree.environment(CIB_file=file.name), text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout
        file.seek(0)
        return said.split("\n")[0], file.read()


def main():
    for words, value in PARAMETERS.items():
        tap.equal("crm_resource -r " + words, run("crm_resource", "-r", *words.split())[0], value)
    for name, number in NODE_IDS.items():
        said, after = run("crm_attribute", "-N", name, "-l", "reboot", "-n", "x", "-v", "1")
        tap.report(f"crm_attribute finds the node {name}", f'id="status-{number}-x"' in after, said)
    for name in "far", "guest":
        said, after = run("crm_attribute", "-N", name.upper(), "-n", "x", "-v", "1")
        tap.report(f"{name} is a remote node before it starts", f'type="remote" id="{name}"' in after, said)
    for name in "plain", "x' or '1", "x\" or \"'":
        tap.equal(f"{name} is no node", run("crm_attribute", "-N", name, "-n", "x", "-G")[0],
                  f"crm_attribute: Could not map name={name} to a UUID")
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
