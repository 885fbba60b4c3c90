"""Which cluster options a version of Pacemaker lacks. The option table knows, and doc/reference has it."""
import re

from lib import tree

PAGE = tree.source("doc/reference/cluster-options.md")
OWN_META = ["health-check", "health-check-timeout"]  # no version of Pacemaker has these meta-attributes


def numbers(version):
    return tuple(int(part) for part in version.split("."))


def has(version, since, dropped_in):
    """since: the first version of each series that got the option."""
    if since.startswith("Quorate") or (dropped_in and version >= numbers(dropped_in)):
        return False
    firsts = [numbers(first) for first in since.split(", ") if first]
    return version >= max((first for first in firsts if first[0] <= version[0]), default=min(firsts or [()]))


def unknown_to(version):
    """A regular expression with one group, for the names that Quorate knows and that version does not."""
    with open(PAGE, encoding="utf-8") as f:
        rows = re.findall(r"(?m)^\| `(\S+)` \| ?(.*?) \| ?(.*?) \|$", f.read().split("| name | since |")[1])
    return "(%s)" % "|".join(OWN_META + [name for name, *times in rows if not has(numbers(version), *times)])
