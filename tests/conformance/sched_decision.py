"""What a scheduler decided, in the terms that all versions of Pacemaker share, and how two decisions differ.

A decision has three parts: the actions (lines of the dot file without an arrow), the orderings (those with
one) and the summary (the lines under "Transition Summary:")."""

import collections
import re

PARTS = ("actions", "orderings", "summary")


def plain(line):
    return " ".join(line.split())


def summary_lines(text):
    section = re.search(r"^Transition Summary:\n((?:[ \t]+\S.*\n)*)", text, flags=re.M)
    return [plain(line).removeprefix("* ") for line in section[1].splitlines()] if section else []


def decision(text, dot):
    """The lines of each part, from what crm_simulate printed and its dot file."""
    lines = sorted({plain(line) for line in dot.splitlines() if line.lstrip().startswith('"')})
    return {
        "actions": [line for line in lines if "->" not in line],
        "orderings": [line for line in lines if "->" in line],
        "summary": summary_lines(text),
    }


def difference(got, wanted, parts=PARTS):
    """One line for each that only upstream has (PART - LINE) or only Quorate has (PART + LINE)."""
    out = []
    for part in parts:
        ours, theirs = collections.Counter(got[part]), collections.Counter(wanted[part])
        lines = ["%s - %s" % (part, line) for line in (theirs - ours).elements()]
        lines += ["%s + %s" % (part, line) for line in (ours - theirs).elements()]
        if not lines and got[part] != wanted[part]:
            lines = ["%s + (the same lines in another order)" % part]
        out += lines
    return out


def parts_of(lines):
    """The names of the parts in which there is a difference."""
    return list(dict.fromkeys(line.split()[0] for line in lines))
