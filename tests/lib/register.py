"""The names of the differences from upstream: the comments <!--NAME--> in doc/differences.md."""
import re

from lib import tree

PAGE = tree.source("doc/differences.md")


def names():
    with open(PAGE, encoding="utf8") as f:
        return set(re.findall(r"<!--([a-z0-9-]+)-->", f.read()))


def unknown(cited):
    return sorted(set(cited) - names())
