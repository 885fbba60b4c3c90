"""Debian's packages as plain files in the lab's cache, for tests that need a few programs but no layer."""
import fcntl
import glob
import hashlib
import os
import tempfile

from lib.hosts import lab as L
from lib.hosts import roots


def download(release, packages, folder):
    """Package lists of its own let apt see any release, and leave those of the machine alone."""
    for path in ("lists/partial", "cache"):
        os.makedirs(os.path.join(folder, path))
    with open(folder + "/sources.list", "w") as f:
        f.write("deb %s %s main\n" % (roots.mirrors()["Debian"], release))
    settings = {"Dir::Etc::SourceList": folder + "/sources.list", "Dir::Etc::SourceParts": "/dev/null",
                "Dir::State::Lists": folder + "/lists", "Dir::State::status": "/dev/null",
                "Dir::Cache": folder + "/cache", "Acquire::Languages": "none"}
    apt = ["env", "-C", folder, "apt-get", "-q"] + ["-o%s=%s" % pair for pair in settings.items()]
    L.run(*apt, "update")
    L.run(*apt, "download", *packages)
    return glob.glob(folder + "/*.deb")


def files(release, *packages):
    """The folder with the files of the packages, without what they depend on. A package may be a pattern of
    apt-patterns(7)."""
    key = hashlib.sha256(" ".join(packages).encode()).hexdigest()[:16]
    folder = os.path.join(L.CACHE, "unpacked-%s-%s" % (release, key))
    os.makedirs(L.CACHE, exist_ok=True)
    with open(folder + ".lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.isdir(folder):
            with tempfile.TemporaryDirectory(dir=L.CACHE) as work:
                for package in download(release, packages, work):
                    L.run("dpkg-deb", "-x", package, work + "/root")
                os.rename(work + "/root", folder)
    return folder


def fence_agents(release):
    """All fence agents of a release, and their library in usr/share/fence."""
    return files(release, "?source-package(^fence-agents$)")
