#!/usr/bin/env python3
# check: rest long, 40 s
"""Whoever asks for corosync or pacemaker by name finds Quorate: rpm -q, dnf and zypper (TAP).

The packages have the names and relations that the spec has for each system, but no files. Upstream's are
stand-ins. Each solver installs into a folder, from repositories that are folders too."""
import glob
import os
import re
import shutil
import subprocess
import sys
import tempfile

from lib import tap, tree

SYSTEMS = {"rhel 9": "dnf", "rhel 10": "dnf", "suse_version 1500": "zypper", "suse_version 1600": "zypper"}
LIBRARY = {"dnf": "corosynclib", "zypper": "libcpg4"}
NAMES = ("corosync", "pacemaker", "pacemaker-cli", "pacemaker-remote")
STAND_IN = "Name: %s\nVersion: %s\nRelease: 1\nSummary: s\nLicense: none\nBuildArch: noarch\n%s\n" \
           "%%description\n%%files\n"


def run(*words, check=True):
    done = subprocess.run(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, env=dict(os.environ, LC_ALL="C"))
    if check and done.returncode != 0:
        raise tap.Explained("%s: %s" % (" ".join(words), done.stdout))
    return done


def without_files(system):
    """The spec up to its build, and an empty list for each package that has one."""
    spec = run("rpmspec", "--define", system, "-P", tree.source("packaging/rpm/quorate.spec")).stdout
    head = re.sub(r"(?m)^Source0:.*", "", spec[:spec.index("\n%prep")])
    return "\n".join([head, *re.findall(r"(?m)^%files.*", spec), ""])


def make_repository(folder, specs):
    os.makedirs(folder)
    for text in specs:
        with open(folder + ".spec", "w") as f:
            f.write(text)
        run("rpmbuild", "--nodeps", "-bb", "--define", "_topdir %s.work" % folder, "--define",
            "_rpmdir " + folder, f.name)
    run("createrepo_c", "--no-database", folder)


def distribution(work, library):
    """Upstream's stack, a shell that needs it, and all else that Quorate requires."""
    (package,) = glob.glob(work + "/quorate/*/quorate-[0-9]*.rpm")
    needs = [line for line in run("rpm", "-qp", "--requires", package).stdout.splitlines()
             if not line.startswith("rpmlib")]
    return [STAND_IN % ("base", "1", "Provides: " + ", ".join(needs)),
            STAND_IN % (library, "3.1.9", ""),
            STAND_IN % ("corosync", "3.1.9", "Requires: " + library),
            *(STAND_IN % (name, "3.0.1", "Requires: corosync") for name in NAMES[1:]),
            STAND_IN % ("shell", "1", "Requires: pacemaker >= 2.1.0, corosync >= 3.0")]


class Node:
    def __init__(self, work, name, solver):
        self.work, self.root, self.solver = work, "%s/%s" % (work, name), solver
        os.makedirs(self.root + "/repos")
        self.add_repository("distribution")

    def add_repository(self, name):
        with open("%s/repos/%s.repo" % (self.root, name), "w") as f:
            f.write(f"[{name}]\nname={name}\nbaseurl=file://{self.work}/{name}\nenabled=1\ngpgcheck=0\n")

    def ask(self, *words, check=True):
        if self.solver == "dnf":
            return run("dnf", "-y", "--noplugins", "--releasever=1", "--installroot",
                       self.root, "--setopt=reposdir=%s/repos" % self.root, *words, check=check)
        return run("zypper", "-n", "--root", self.root, "--reposd-dir", self.root + "/repos", *words,
                   check=check)

    def stack(self):
        """As crmsh asks: {name: whose package it is} of those that are installed"""
        database = next(folder for folder, _, files in os.walk(self.root) if "rpmdb.sqlite" in files)
        found = {name: run("rpm", "--dbpath", database, "-q", name, check=False)
                 for name in ("quorate", *NAMES)}
        return {name: "Quorate" if "quorate" in done.stdout else "upstream"
                for name, done in found.items() if done.returncode == 0}


def expect_stack(title, node, names, whose):
    found = node.stack()
    tap.report(title, found == dict.fromkeys(names, whose), [str(found)])


def try_system(work, system, solver):
    make_repository(work + "/quorate", [without_files(system)])
    make_repository(work + "/distribution", distribution(work, LIBRARY[solver]))
    title = "%s, %s: " % (system, solver)

    new = Node(work, "new", solver)
    new.add_repository("quorate")
    new.ask("install", "quorate", "shell")
    expect_stack(title + "Quorate brings the names for crmsh", new, ("quorate", *NAMES[:2]), "Quorate")
    new.ask("install", *NAMES)
    expect_stack(title + "a request for upstream's names keeps Quorate", new, ("quorate", *NAMES), "Quorate")
    os.remove(new.root + "/repos/quorate.repo")
    new.ask("install", *NAMES)
    new.ask("update")
    expect_stack(title + "it does without Quorate's repository too", new, ("quorate", *NAMES), "Quorate")

    old = Node(work, "old", solver)
    old.ask("install", "shell")
    old.add_repository("quorate")
    old.ask("update", check=False)
    expect_stack(title + "a routine update leaves upstream in place", old, NAMES[:2], "upstream")
    old.ask("install", "--allowerasing" if solver == "dnf" else "--force-resolution", "quorate", *NAMES[:2])
    expect_stack(title + "Quorate replaces upstream when asked to", old, ("quorate", *NAMES[:2]), "Quorate")


def main():
    if os.getuid() != 0 or not all(map(shutil.which, ("rpmbuild", "createrepo_c", "dnf", "zypper"))):
        tap.skip_all("needs root, rpm, createrepo_c, dnf and zypper")
    for system, solver in SYSTEMS.items():
        with tempfile.TemporaryDirectory(prefix="quorate-rpm.") as work:
            try_system(work, system, solver)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
