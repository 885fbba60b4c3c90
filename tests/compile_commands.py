#!/usr/bin/env python3
"""Prints the compilation database of the build in the current folder, for clangd and clang-tidy.

The commands come from a dry run of make. A recorder such as bear would have to compile everything again."""
import json
import os
import re
import shlex
import subprocess
import sys

# Makes every object out of date. make -B would do that too, but it runs configure even in a dry run.
EVERY_OBJECT = """include Makefile
every_object := $(sort $(foreach name,$(filter %_OBJECTS,$(.VARIABLES)),$($(name))))
.PHONY: every-object out-of-date
every-object: $(every_object)
$(every_object): out-of-date
"""
# Automake's rules: [libtool ... --mode=compile] COMMAND [-MT ...] -c -o OBJECT [`...`]SOURCE
COMPILATION = re.compile(r"(?m)^(?:.* --mode=compile )?(?P<command>.*?)(?: -MT .*)? -c -o \S+ "
                         r"(?:`test -f \S+ \|\| echo '(?P<folder>.*)'`)?(?P<source>\S+\.c)(?: &&\\)?$")


def dry_run():
    environment = {name: value for name, value in os.environ.items() if name != "MAKEFLAGS"}
    done = subprocess.run(["make", "-n", "V=1", "-f", "-", "every-object"],
                          input=EVERY_OBJECT, stdout=subprocess.PIPE, text=True, env=environment, check=False)
    if done.returncode != 0:
        sys.exit("compile_commands.py: the dry run of make failed")
    return done.stdout


def main():
    entries = {}        # one for each source, also if several programs compile it
    for found in COMPILATION.finditer(dry_run()):
        source = os.path.abspath((found["folder"] or "") + found["source"])
        arguments = shlex.split(found["command"]) + ["-c", source]
        entries.setdefault(source, {"directory": os.getcwd(), "file": source, "arguments": arguments})
    if not entries:
        sys.exit("compile_commands.py: the dry run of make shows no compiler command")
    print(json.dumps(list(entries.values()), indent=1))


if __name__ == "__main__":
    main()
