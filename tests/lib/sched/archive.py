"""The recorded cluster states. tests/conformance/sched_archive.py makes the archive and describes it."""
import fnmatch
import os
import tarfile

from lib import tree

ARCHIVE = tree.source("tests/conformance/scheduler.tar.xz")


def states(folder="states"):
    """{name: CIB} of one folder of the archive"""
    with tarfile.open(ARCHIVE) as archive:
        return {os.path.basename(member.name)[:-4]: archive.extractfile(member).read().decode()
                for member in archive if fnmatch.fnmatch(member.name, folder + "/*.xml")}
