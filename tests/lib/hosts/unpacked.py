"""Debian's packages as plain files in the lab's cache, for tests that need a few programs but no layer."""
import glob
import os
import tempfile

from lib.hosts import cache, roots
from lib.hosts import lab as L


def download(release, packages, folder):
    """The machine's package lists serve if they are of that release and not outdated. Otherwise lists of its
    own let apt see the release, and leave those of the machine alone."""
    apt = ["env", "-C", folder, "apt-get", "-q", "-oDir::State::status=/dev/null",
           "-oDir::Cache=%s/cache" % folder]
    for path in ("lists/partial", "cache"):
        os.makedirs(os.path.join(folder, path))
    if release == roots.machine_release() and L.run(*apt, "download", *packages, check=False).returncode == 0:
        return
    for package in glob.glob(folder + "/*.deb"):
        os.unlink(package)
    with open(folder + "/sources.list", "w") as f:
        f.write("deb %s %s main\n" % (roots.mirrors()["Debian"], release))
    settings = {"Dir::Etc::SourceList": folder + "/sources.list", "Dir::Etc::SourceParts": "/dev/null",
                "Dir::State::Lists": folder + "/lists", "Acquire::Languages": "none",
                "Dir::Cache::pkgcache": "pkgcache.bin"}
    apt += ["-o%s=%s" % pair for pair in settings.items()]
    L.run(*apt, "update")
    L.run(*apt, "download", *packages)


def files(release, *packages):
    """The folder with the files of the packages, without what they depend on. A package may be a pattern of
    apt-patterns(7)."""
    def fill(folder):
        with tempfile.TemporaryDirectory(dir=L.CACHE) as work:
            download(release, packages, work)
            for package in glob.glob(work + "/*.deb"):
                L.run("dpkg-deb", "-x", package, folder)

    return cache.folder("unpacked-%s-%s" % (release, cache.key(" ".join(packages))), fill)


def fence_agents(release):
    """All fence agents of a release, and their library in usr/share/fence."""
    return files(release, "?source-package(^fence-agents$)")
