#!/usr/bin/env python3
"""The stop of a connection whose node runs a resource that could migrate live, on both stacks (TAP)."""
import os
import re
import subprocess
import sys
import tempfile

from lib import cibs, tap, upstream
from lib.sched.small import run

COMPLETE = ["app start", "app stop", "far stop"]


def state(allow_migrate):
    resources = (cibs.primitive("far", cibs.REMOTE, meta={"target-role": "Stopped"}) +
                 cibs.primitive("app", meta={"allow-migrate": allow_migrate}))
    text = cibs.cib(["a"], resources, "", {"stonith-enabled": "false"},
                    running={"a": cibs.ran("far", "start", cibs.REMOTE) + cibs.ran("app", "stop")})
    return cibs.changed(text, "</status>", "<node_state id='far' uname='far' remote_node='true' "
                        "in_ccm='true'><lrm><lrm_resources>%s</lrm_resources></lrm></node_state></status>" %
                        cibs.ran("app", "start"))


def executed(text):
    """The actions of Quorate, and those of upstream."""
    with tempfile.TemporaryDirectory() as folder:
        theirs = subprocess.run(upstream.command("crm_simulate") + ["-p", "-S"], input=text, text=True,
                                env={**os.environ, "CIB_shadow_dir": folder},
                                capture_output=True, check=False).stdout
    return [sorted(map(" ".join, re.findall(r"Resource action: (\w+) +(\w+)", output)))
            for output in (run(text, "crm_simulate", "-S"), theirs)]


tap.equal("without allow-migrate, both stop the connection", executed(state("false")), [COMPLETE, COMPLETE])
tap.equal("with it, only upstream stalls", executed(state("true")), [COMPLETE, ["app start", "app stop"]])
sys.exit(tap.finish())
