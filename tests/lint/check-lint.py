#!/usr/bin/env python3
# check: quick, 600 s
"""Fails when a file has what clang-format, clang-tidy, cppcheck, shellcheck, pyflakes3, mypy or eslint
object to. mypy is for Python outside tests/.

Files in tests/lint/check-lint.exempt are older than these checks; they leave the list when their work
rewrites them. With names of files it looks at those alone, listed or not.

A tool that this machine cannot get is skipped (linters.py).

A tool does not read a file again that has passed in this build folder, until the file, one that it includes
or the tool has changed. clang-tidy takes minutes over all sources. With --analyse-changed it reads only those
that differ from the branch's upstream; with --analyse-briefly it follows fewer paths in each function."""
import argparse
import functools
import hashlib
import json
import math
import os
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

import linters
from lib import tap, tree
from tracked import changed, tracked

PASSED = os.path.join(tree.BUILD, "lint-passed")
SCRATCH = tempfile.TemporaryDirectory()
COMMON_HEADERS = "tests/common_headers.h"
SETTINGS = [".clang-format", ".clang-tidy", "tests/lint/check-lint.py", COMMON_HEADERS]
BATCH = 16      # sources for one run of clang-tidy
INCLUDE = re.compile(rb'(?m)^#include ["<](\S+)[">]')
SHELL_LIBRARIES = ["tests/lib/tap.sh", "tests/prepare.sh", "tests/lists.sh"]
EXEMPT = "tests/lint/check-lint.exempt"
CPPCHECK = ["--quiet", "--std=c23", "--enable=warning,portability", "--inline-suppr",
            "--suppress=missingInclude", "--suppress=unknownMacro", "--error-exitcode=1",
            "--suppress=normalCheckLevelMaxBranches"]       # no finding: a note on the depth of its analysis
CLANG_TIDY = ["--quiet", "-p", tree.BUILD, "--extra-arg=-w"]      # warnings are the compiler's
MYPY = ["--strict", "--scripts-are-modules", "--cache-dir=/dev/null"]
BRIEFLY = ["--extra-arg=" + word for word in ("-Xclang", "-analyzer-config", "-Xclang", "max-nodes=5000")]
# Older than the checks by mypy and eslint
UNTYPED = {"web/history", "xml/make-schemas.py"} | {
    "web/page/%s.js" % name
    for name in ("cluster", "detail", "do", "dom", "history", "now", "page", "whatif")}


def exempt():
    with open(EXEMPT, encoding="utf-8") as file:
        return {line.strip() for line in file if line.strip() and not line.startswith("#")}


def shebang(name):
    with open(name, "rb") as file:
        return file.readline(80).decode(errors="replace")


def kind(name):
    """c, shell, python, javascript or None"""
    ending = os.path.splitext(name)[1]
    if ending in (".c", ".h"):
        return "c"
    if ending in (".py", ".sh", ".js"):
        return {".py": "python", ".sh": "shell", ".js": "javascript"}[ending]
    first = shebang(name) if ending == "" else ""
    found = re.match(r"#!.*\b(python3|bash|sh)\b", first)
    return {"python3": "python", "bash": "shell", "sh": "shell"}[found[1]] if found else None


def update_database():
    """For clang-tidy. A source that the build does not compile gets the flags of a similar one."""
    subprocess.run(["env", "-u", "MAKEFLAGS", "make", "-s", "-C", tree.BUILD, "compile_commands.json"],
                   stdout=subprocess.DEVNULL, check=True)


def precompile():
    """Options for clang-tidy, which otherwise spends a third of its time on the same headers. A source's own
    flags differ from those used here in nothing that these headers declare, so they are not compared."""
    with open(os.path.join(tree.BUILD, "compile_commands.json"), encoding="utf-8") as file:
        usual = min((entry["arguments"] for entry in json.load(file)), key=len)
    made = os.path.join(SCRATCH.name, "common_headers.pch")
    subprocess.run([*linters.installed("clang-22"), *usual[1:-1], "-w", tree.source(COMMON_HEADERS),
                    "-o", made], cwd=tree.BUILD, check=True)
    return ["--extra-arg=" + word for word in ("-include-pch", made, "-Xclang", "-fno-validate-pch")]


@functools.cache
def content(name):
    with open(name, "rb") as file:
        return file.read()


@functools.cache
def headers(name):
    """Those of the project that a C file names."""
    folders = ("", "include", os.path.dirname(name))
    return [path for header in INCLUDE.findall(content(name)) for folder in folders
            if os.path.isfile(path := os.path.normpath(os.path.join(folder, header.decode())))]


def with_headers(name):
    found = [name]
    for one in found:
        found += [header for header in dict.fromkeys(headers(one)) if header not in found]
    return found


def mark(command, names):
    """The file whose presence says that this tool has passed these files, as they are now."""
    program = os.stat(command[0])
    digest = hashlib.sha256(repr((command, program.st_size, program.st_mtime, names)).encode())
    for name in SETTINGS + names:
        digest.update(hashlib.sha256(content(name)).digest())
    return os.path.join(PASSED, digest.hexdigest())


def complaints(command, marks):
    """marks: of each file to read"""
    done = subprocess.run(command + list(marks), capture_output=True, text=True, check=False)
    if done.returncode != 0:
        return (done.stdout + done.stderr).splitlines() or ["ended with status %d" % done.returncode]
    os.makedirs(PASSED, exist_ok=True)
    for path in marks.values():
        open(path, "w").close()
    return []


def runs_of(tool, options, names, inputs):
    """The commands and marks for what has not passed yet. inputs(name): all that the verdict depends on."""
    if not names:
        return []
    command = linters.command(tool) + options
    marks = {name: mark(command, inputs(name)) for name in names}
    marks = {name: path for name, path in marks.items() if not os.path.exists(path)}
    if marks and tool == "clang-tidy-22":
        update_database()
        command, left = command + precompile(), list(marks.items())
        count = max(math.ceil(len(left) / BATCH), min(len(left), os.cpu_count()))
        return [(command, dict(left[first::count])) for first in range(count)]
    return [(command, marks)] if marks else []


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--analyse-changed", action="store_true")
    parser.add_argument("--analyse-briefly", action="store_true")
    parser.add_argument("files", nargs="*")
    return parser.parse_args()


def main(options):
    os.chdir(tree.SOURCE)
    names = options.files or sorted(set(tracked()) - exempt())
    files = {"c": [], "shell": [], "python": [], "javascript": []}
    for name in names:
        files.get(kind(name), []).append(name)
    sources = [name for name in files["c"] if name.endswith(".c")]
    analysed = sorted(changed().intersection(sources)) if options.analyse_changed else sources
    shipped = [name for name in files["python"] if not name.startswith("tests/") and name not in UNTYPED]
    scripts = [name for name in files["javascript"] if name not in UNTYPED]
    checks = (
        ("clang-format-22", ["--dry-run", "-Werror"], files["c"], lambda name: [name]),
        ("clang-tidy-22", CLANG_TIDY + BRIEFLY * options.analyse_briefly, analysed, with_headers),
        ("cppcheck", CPPCHECK, sources, with_headers),
        ("shellcheck", ["-x", "-S", "warning"], files["shell"],
         lambda name: [name] + SHELL_LIBRARIES),
        ("pyflakes3", [], files["python"], lambda name: [name]),
        ("mypy", MYPY, shipped, lambda name: shipped),
        ("eslint", [], scripts, lambda name: [name]),
    )
    pool = ThreadPoolExecutor(os.cpu_count())
    runs, missing = {}, {}
    for check in reversed(checks):      # the long runs before the many short
        try:
            runs[check[0]] = [pool.submit(complaints, *run) for run in runs_of(*check)]
        except tap.Explained as error:
            missing[check[0]] = str(error)
    for tool, _, wanted, _ in checks:
        if tool in runs:
            lines = [line for run in runs[tool] for line in run.result()]
            tap.report("%s finds nothing in %d files" % (tool, len(wanted)), not lines, lines[:60])
        else:
            tap.skip(tool, " ".join(missing[tool].split())[:300])
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main(parse_arguments()))
