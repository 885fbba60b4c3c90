"""Quorate's releases. Their commits stand in the headings of NEWS, and nowhere else."""
import collections
import re

from lib import tree

Release = collections.namedtuple("Release", "version commit")


def released():
    """The newest first."""
    with open(tree.source("NEWS"), encoding="utf8") as f:
        return [Release(*found) for found in re.findall(r"(?m)^Release ([\d.]+) \(commit (\w+),", f.read())]


def previous():
    """The only release of which the present work is a peer."""
    return released()[0]
