#!/usr/bin/env python3
"""The ocf:pacemaker agents have the parameters, defaults and actions that the metadata of Pacemaker 2.1.5 and
3.0.0 names, so that pcs and crmsh accept on Quorate what they accept there. Speaks TAP."""
import os
import re
import subprocess
import xml.etree.ElementTree as ET

HERE = os.path.dirname(os.path.abspath(__file__))
SOURCE = os.path.abspath(os.environ.get("top_srcdir", HERE + "/../../.."))
ORACLES = {"2.1.5": "oracle.sh", "3.0.0": "oracle13.sh"}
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
    for version, script in ORACLES.items():
        oracle = subprocess.run([f"{HERE}/../{script}"], capture_output=True, text=True, check=False)
        if oracle.returncode != 0:
            print("1..0 # SKIP Debian's programs are not here")
            return
        folder = oracle.stdout.strip() + "/usr/lib/ocf/resource.d/pacemaker"
        cases += [(version, name, f"{folder}/{name}") for name in sorted(os.listdir(folder))]
    print(f"1..{len(cases)}")
    for number, (version, name, path) in enumerate(cases, 1):
        wrong = list(differences(name, metadata(path), metadata(f"{SOURCE}/agents/ocf/{name}")))
        print(f"{'not ok' if wrong else 'ok'} {number} - {name} has the interface of Pacemaker {version}")
        for line in wrong:
            print("#   " + line)


main()
