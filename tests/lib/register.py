"""The names of the differences from upstream: the first column of the tables in doc/differences.md."""
import re

from lib import tree

PAGE = tree.source("doc/differences.md")


def names():
    with open(PAGE, encoding="utf8") as f:
        return set(re.findall(r"^\| `([a-z0-9-]+)` \|", f.read(), re.MULTILINE))


def unknown(cited):
    return sorted(set(cited) - names())
