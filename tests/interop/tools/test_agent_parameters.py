#!/usr/bin/env python3
"""The ocf:pacemaker agents have the parameters, defaults and actions that the metadata of Pacemaker 2.1.5 and
3.0.0 names, so that pcs and crmsh accept on Quorate what they accept there. Speaks TAP."""
import os
import re
import subprocess
import sys
import xml.etree.ElementTree as ET

from lib import tap, upstream
from lib.tree import SOURCE

RELEASES = {"2.1.5": "bookworm", "3.0.0": "trixie"}
# Upstream's metadata names the file after the resource; its agent, like Quorate's, after the attribute.
OTHER_DEFAULTS = {("ping", "pidfile")}


def metadata(agent):
    env = dict(os.environ, OCF_FUNCTIONS=SOURCE + "/doc/man/ocf-functions.sh")
    env["OCF_RESOURCE_INSTANCE"] = "RESOURCE_ID"
    done = subprocess.run([agent, "meta-data"], env=env, capture_output=True, timeout=120, check=True)
    return ET.fromstring(done.stdout)


def parameters(root):
    return {parameter.get("name"): parameter for parameter in root.iter("parameter")}


def default(parameter):
    """Without the folder of state files, which the OCF functions or the build choose."""
    return re.sub(r"^(/var)?/run/", "/", parameter.find("content").get("default", ""))


def actions(root):
    return {action.get("name") for action in root.iter("action")}


def differences(name, theirs, quorate):
    for action in sorted(actions(theirs) - actions(quorate)):
        yield f"the action {action} is missing"
    for key, wanted in parameters(theirs).items():
        found = parameters(quorate).get(key)
        if found is None:
            yield f"the parameter {key} is missing"
            continue
        defaults = [default(found), default(wanted)]
        if defaults[0] != defaults[1] and (name, key) not in OTHER_DEFAULTS:
            yield "the default of %s is '%s', upstream's is '%s'" % (key, *defaults)
        if found.get("required") == "1" and wanted.get("required") != "1":
            yield f"{key} is required"
        if wanted.get("reloadable") == "1" and found.get("reloadable") != "1":
            yield f"a change of {key} restarts the resource"


def main():
    cases = []
    for version, release in RELEASES.items():
        folder = upstream.root(release) + "/usr/lib/ocf/resource.d/pacemaker"
        cases += [(version, name, f"{folder}/{name}") for name in sorted(os.listdir(folder))]
    for version, name, path in cases:
        wrong = list(differences(name, metadata(path), metadata(f"{SOURCE}/agents/ocf/{name}")))
        tap.empty(f"{name} has the interface of Pacemaker {version}", wrong)
    return tap.finish()


sys.exit(main())
