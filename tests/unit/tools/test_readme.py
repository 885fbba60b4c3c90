#!/usr/bin/env python3
"""The README's sample is what the command quorate prints, apart from the breaks of long lines. TAP."""
import os
import re
import sys

from lib import tap, tree
from lib.cibs import location, primitive
from quorate_cases import DB, FENCER, WITH_DB, Copy, needs

with open(os.path.join(tree.SOURCE, "README.md"), encoding="utf-8") as file:
    sample = re.search(r"```console\n(.*?)```", file.read(), re.S).group(1)

cluster = Copy(DB + primitive("billing") + primitive("reports") + FENCER,
               WITH_DB + needs("reports", "pingd") + location("fencer", "gamma", 100),
               {"stonith-enabled": "true"},
               transient={"alpha": {"master-db": 10, "pingd": 1}, "beta": {"master-db": 5},
                          "gamma": {"master-db": -1000}})
shown = re.findall(r"^# quorate (.*)\n((?:(?!# ).*\n)*)", sample, re.M)
tap.equal("it has a status, a plan and a diagnosis", [words.split()[0] for words, _ in shown],
          ["status", "standby", "why"])
for words, output in shown:
    done = cluster.run(*words.split())
    tap.equal(f"quorate {words}", " ".join((done.stdout + done.stderr).split()), " ".join(output.split()))
sys.exit(tap.finish())
