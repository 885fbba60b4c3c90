#!/usr/bin/env python3
"""The configurations of cluster-sim --healthy are valid, also after the administrator's changes (TAP).

The simulator's CIB manager does not validate, so this gives the scheduler's inputs to xmllint."""
import pathlib
import re
import subprocess
import sys
import tempfile

from lib import tap, tree

SAMPLES = ["--seed 1 --seeds 12 --guests 30", "--seed 44 --seeds 1"]
FEATURES = ["<group", "<bundle", "<rule", "<rsc_colocation", 'require-all="false"', 'sequential="true"',
            '"Mandatory"', '"Optional"', '"Serialize"', '"clone-min"', '"remote-node"', '"allow-migrate"',
            '"reconnect_interval"', 'first-action="promote"',
            *(f'"{name}" value="true"' for name in ("ordered", "interleave", "notify", "promotable"))]


def inputs_by_configuration(folder):
    for sample in SAMPLES:
        subprocess.run([tree.program("tests/sim/cluster/cluster-sim"), "--healthy", *sample.split(),
                        "--inputs", folder], stdout=subprocess.DEVNULL, check=False)
    return {re.search(r"(?s)<configuration>.*</configuration>", path.read_text())[0]: path
            for path in pathlib.Path(folder).glob("*.xml")}


def main():
    with tempfile.TemporaryDirectory() as folder:
        inputs = inputs_by_configuration(folder)
        done = subprocess.run(["xmllint", "--noout", "--relaxng", f"{tree.SCHEMAS}/pacemaker-3.9.rng",
                               *inputs.values()], capture_output=True, text=True, check=False)
    tap.report(f"{len(inputs)} configurations are valid", done.returncode == 0,
               [line for line in done.stderr.splitlines() if not line.endswith(" validates")][:20])
    tap.empty("they have every feature", [word for word in FEATURES if not any(word in c for c in inputs)])
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
