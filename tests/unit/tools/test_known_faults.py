#!/usr/bin/env python3
"""Known faults and limits of the tools that a file can show. Each check fails when its own is gone (TAP)."""
import pathlib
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


with tempfile.TemporaryDirectory() as path:
    masks_too_much(pathlib.Path(path))
sys.exit(tap.finish())
