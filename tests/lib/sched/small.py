"""Small clusters with a fence device, and what the scheduler's tools say about them."""
import os
import subprocess
import tempfile

from lib import tap, tree
from lib.cibs import DUMMY, changed, cib, clone, colocation, primitive, ran

TWO, THREE = ["a", "b"], ["a", "b", "c"]
DB = clone("db-clone", primitive("db"), promotable="true")
VIP_WITH_DB = colocation("vip", "db-clone", id="vip-with-db", with_rsc_role="Promoted")


def dummy(rsc, inner=""):
    return primitive(rsc, inner=inner)


def meta(rsc, name, value):
    """A resource with one meta-attribute"""
    return primitive(rsc, meta={name: value})


def fence_device(*nodes):
    return primitive("Fencing", "stonith:fence_dummy", {"pcmk_host_list": " ".join(nodes)})


def started(rsc, ms, agent=DUMMY):
    return ran(rsc, "start", agent, exec_time=ms)


def promoted(rsc):
    return ran(rsc, "promote", exec_time=1)


def failed(rsc, task, rc, reason="", agent=DUMMY, **more):
    is_probe = task == "monitor" and "interval" not in more
    return ran(rsc, task, agent, id=rsc + "_last_failure_0", call=6, rc=rc, expected=7 if is_probe else 0,
               exit_reason=reason, last_rc_change=None, **more)


def cluster(nodes, resources, constraints="", transient=None, **more):
    return cib(nodes, fence_device(*nodes) + resources, constraints, transient=transient, **more)


def lost(text, node):
    return changed(text, f'uname="{node}" in_ccm="true" crmd="online"',
                   f'uname="{node}" in_ccm="false" crmd="offline"')


def run(text, tool, *args):
    """What a tool prints about a CIB"""
    with tempfile.NamedTemporaryFile("w", suffix=".xml") as f:
        f.write(text)
        f.flush()
        source = ["-x", f.name] if tool == "crm_simulate" else []
        return subprocess.run([tree.named(tool), *source, *args], stdout=subprocess.PIPE, text=True,
                              env=dict(os.environ, CIB_file=f.name)).stdout


def why(what, text, rsc, *lines):
    """One result: the lines of crm_resource --why after those that upstream has, too"""
    said = run(text, "crm_resource", "--why", "-r", rsc).splitlines()
    tap.equal(what, [line for line in said if not line.startswith(("Resource ", "Configuration "))],
              list(lines))
