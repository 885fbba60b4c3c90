#!/usr/bin/env python3
"""Fails when a file has what clang-format, clang-tidy, cppcheck, shellcheck, pyflakes3, mypy or eslint
object to. mypy is for Python outside tests/.

Files in tests/lint/check-lint.exempt are older than these checks; they leave the list when their work
rewrites them. With names of files it looks at those alone, listed or not."""
import os
import re
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

EXEMPT = "tests/lint/check-lint.exempt"
CPPCHECK = ["cppcheck", "--quiet", "--std=c11", "--enable=warning,portability", "--inline-suppr",
            "--suppress=missingInclude", "--suppress=unknownMacro", "--error-exitcode=1",
            "--suppress=normalCheckLevelMaxBranches"]       # no finding: a note on the depth of its analysis
MYPY = ["mypy", "--strict", "--scripts-are-modules", "--cache-dir=/dev/null"]
# Older than the checks by mypy and eslint
UNTYPED = {"tools/cluster/quorate-check", "web/history", "xml/make-schemas.py"} | {
    "web/page/%s.js" % name
    for name in ("cluster", "detail", "do", "dom", "history", "now", "page", "whatif")}
# Debian's modules are found whichever node runs it
ESLINT = ["env", "NODE_PATH=/usr/share/nodejs", "eslint", "--format=unix", "--config", ".eslintrc.json"]


def tracked():
    listed = subprocess.run(["git", "ls-files"], capture_output=True, text=True, check=False)
    if listed.returncode != 0:
        return None
    return [name for name in listed.stdout.splitlines() if os.path.isfile(name)]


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


def clang_tidy(build):
    """Its command, after the compilation database is brought up to date. A source that the build does not
    compile gets the flags of a similar one. Warnings are left to the compiler."""
    subprocess.run(["env", "-u", "MAKEFLAGS", "make", "-s", "-C", build, "compile_commands.json"],
                   stdout=subprocess.DEVNULL, check=True)
    return ["clang-tidy", "--quiet", "-p", build, "--extra-arg=-w"]


def complaints(command):
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    return (done.stdout + done.stderr).splitlines() if done.returncode != 0 else []


def main(names):
    build = os.path.abspath(os.environ.get("top_builddir", "build"))
    os.chdir(os.environ.get("top_srcdir", "."))
    if not names:
        names = tracked()
        if names is None:
            print("1..0 # SKIP not a git checkout")
            return 0
        names = sorted(set(names) - exempt())
    files = {"c": [], "shell": [], "python": [], "javascript": []}
    for name in names:
        files.get(kind(name), []).append(name)
    sources = [name for name in files["c"] if name.endswith(".c")]
    shipped = [name for name in files["python"] if not name.startswith("tests/") and name not in UNTYPED]
    scripts = [name for name in files["javascript"] if name not in UNTYPED]
    tidy = clang_tidy(build) if sources else []
    checks = (
        ("clang-format", files["c"], [["clang-format", "--dry-run", "-Werror"] + files["c"]]),
        ("clang-tidy", sources, [tidy + [name] for name in sources]),
        ("cppcheck", sources, [CPPCHECK + sources]),
        ("shellcheck", files["shell"], [["shellcheck", "-x", "-S", "warning"] + files["shell"]]),
        ("pyflakes3", files["python"], [["pyflakes3"] + files["python"]]),
        ("mypy", shipped, [MYPY + shipped]),
        ("eslint", scripts, [ESLINT + scripts]),
    )
    pool = ThreadPoolExecutor(os.cpu_count())
    runs = {tool: [pool.submit(complaints, command) for command in commands if wanted and shutil.which(tool)]
            for tool, wanted, commands in reversed(checks)}     # the single long runs before the many short
    failed = False
    print("1..%d" % len(checks))
    for number, (tool, wanted, _) in enumerate(checks, 1):
        if shutil.which(tool) is None:
            print("ok %d - %s # SKIP not installed" % (number, tool))
            continue
        lines = [line for run in runs[tool] for line in run.result()]
        print("%sok %d - %s finds nothing in %d files" % ("not " if lines else "", number, tool, len(wanted)))
        for line in lines[:60]:
            print("#  ", line)
        failed |= bool(lines)
    return int(failed)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
