#!/usr/bin/env python3
"""`make compile_commands.json` has a working command for each source, and `make coverage` names the program
that it lacks. tests/test_coverage.sh runs the coverage itself. Speaks TAP."""
import glob
import json
import os
import shutil
import subprocess
import sys
import tempfile

from lib import tap
from lib.tree import BUILD, SOURCE

# Automake has a rule of its own for objects with and without libtool, and with and without their own flags.
SAMPLES = ("corosync/totem/send.c", "corosync/engine/main.c", "pengine/stages.c", "tests/sim/cluster/main.c")


def database():
    environment = {name: value for name, value in os.environ.items() if name != "MAKEFLAGS"}
    subprocess.run(["make", "-s", "-C", BUILD, "compile_commands.json"], env=environment, check=True)
    with open(os.path.join(BUILD, "compile_commands.json"), encoding="utf-8") as file:
        return json.load(file)


def compiles(entry):
    command = [word for word in entry["arguments"] if word != "-c"] + ["-fsyntax-only"]
    return subprocess.run(command, cwd=entry["directory"], check=False).returncode == 0


def coverage_names_what_it_lacks():
    with tempfile.TemporaryDirectory() as folder:
        os.symlink(shutil.which("dirname"), os.path.join(folder, "dirname"))
        command = [shutil.which("bash"), os.path.join(SOURCE, "tests/coverage.sh"), folder + "/coverage"]
        done = subprocess.run(command, env={"PATH": folder}, capture_output=True, text=True, check=False)
    return done.returncode == 1 and "needs the program micromamba" in done.stderr


def main():
    entries = database()
    by_name = {os.path.relpath(os.path.realpath(entry["file"]), SOURCE): entry for entry in entries}
    wanted = {os.path.relpath(name, SOURCE)
              for folder in ("analysis", "cib", "lib", "pacemaker", "pengine", "tests/sim")
              for name in glob.glob(os.path.join(SOURCE, folder, "**/*.c"), recursive=True)}
    missing = sorted(wanted - set(by_name))
    results = [("the database has the sources of daemons and tests " + " ".join(missing), not missing),
               ("each entry names another file, which exists",
                len(by_name) == len(entries) and all(os.path.isfile(entry["file"]) for entry in entries))]
    results += [(f"the command for {name} works", compiles(by_name[name])) for name in SAMPLES]
    results.append(("make coverage names a missing program", coverage_names_what_it_lacks()))
    for what, ok in results:
        tap.report(what.strip(), ok)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
