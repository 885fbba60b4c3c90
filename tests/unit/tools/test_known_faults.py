#!/usr/bin/env python3
"""Known faults and limits of the tools that a file can show. Each check fails when its own is gone (TAP)."""
import pathlib
import resource
import signal
import subprocess
import sys
import tempfile

from lib import cibs, tap, tree


def masks_too_much(folder):
    def masked(name):
        (folder / "known").write_text(cibs.primitive(name) + "\n")
        return subprocess.check_output([tree.program("tools/quorate-mask"), "log", folder / "known", "^$"],
                                       input=f"INFO: {name}: started\n", text=True)

    tap.equal("in doubt, the word after a resource's name is taken for a password",
              [masked("shop"), masked("passenger")], ["INFO: shop: started\n", "INFO: passenger: ****\n"])


def leaves_a_temporary_file(folder):
    """The kernel ends the writer at its first byte, as a power cut would."""
    def forbid_files():
        for limit in resource.RLIMIT_FSIZE, resource.RLIMIT_CORE:
            resource.setrlimit(limit, (0, 0))

    command = ["crm_mon", "--output-as=prometheus", f"--output-to={folder}/cluster.prom"]
    env = tree.environment(CIB_file=tree.source("tests/unit/tools/metrics_cib.xml"))
    ended = subprocess.run(command, env=env, preexec_fn=forbid_files, capture_output=True, check=False)
    subprocess.run(command, env=env, check=True)
    tap.equal("[temporary-file-left] the next writer does not delete the file of an interrupted one",
              (ended.returncode, len(list(folder.glob(".new-*")))), (-signal.SIGXFSZ, 1))


for check in masks_too_much, leaves_a_temporary_file:
    with tempfile.TemporaryDirectory() as path:
        check(pathlib.Path(path))
sys.exit(tap.finish())
