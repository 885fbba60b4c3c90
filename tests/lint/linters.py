"""The commands of the linters. Debian's cppcheck, mypy and ESLint are old, so these are fetched into the
lab's cache when they are first needed. A linter that this machine cannot get raises tap.Explained."""
import os
import shutil
import subprocess
from pathlib import Path

from lib import tap, tree
from lib.hosts import cache
from lib.hosts import lab as L

CONDA = ["cppcheck=2.20", "mypy=2.3", "python=3.11"]
ESLINT = ["tests/lint/eslint/" + name for name in ("package.json", "package-lock.json", "eslint.config.mjs")]


def installed(program):
    if not (path := shutil.which(program)):
        raise tap.Explained(program + " is not installed")
    return [path]


def fetched(name, contents, fill):
    try:
        return cache.folder("%s-%s" % (name, cache.key(contents)), fill)
    except (OSError, subprocess.TimeoutExpired) as error:
        raise tap.Explained(str(error)) from error


def conda_programs():
    """Their folder. It is renamed after it is filled, so the paths that are built into them are wrong."""
    def fill(folder):
        L.run(*installed("micromamba"), "create", "-q", "-y", "-p", folder + "/tools", "--override-channels",
              "-c", "conda-forge", *CONDA)
        for name in ("cfg", "platforms"):       # cppcheck also looks beside itself
            os.symlink("../share/Cppcheck/" + name, folder + "/tools/bin/" + name)

    return fetched("linters", repr(CONDA), fill) + "/tools/bin"


def cppcheck():
    return [conda_programs() + "/cppcheck"]


def mypy():
    return [conda_programs() + "/python3", "-m", "mypy"]


def eslint():
    def fill(folder):
        for name in ESLINT:
            shutil.copy(tree.source(name), folder)
        L.run(*installed("npm"), "ci", "--prefix", folder, "--include=dev", "--engine-strict",
              "--ignore-scripts", "--no-audit", "--no-fund")

    node = installed("node")
    folder = fetched("eslint", "".join(Path(tree.source(name)).read_text() for name in ESLINT), fill)
    return node + [os.path.join(folder, "node_modules/eslint/bin/eslint.js"),
                   "--config", os.path.join(folder, "eslint.config.mjs")]


def command(tool):
    fetchers = {"cppcheck": cppcheck, "mypy": mypy, "eslint": eslint}
    return fetchers[tool]() if tool in fetchers else installed(tool)
