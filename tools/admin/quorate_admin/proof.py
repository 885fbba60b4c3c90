"""The record that a fencing drill leaves in a node attribute, and whether it still applies."""
import enum
import re
import time
from typing import Collection, NamedTuple, Optional

from quorate_admin import system

ATTRIBUTE = "fencing-proven"
BEFORE_DIGEST = ", digest "
SEEN = "the node was reset, and no other, while it was healthy; a hung node was not tried"


class Standing(enum.Enum):
    NEVER = "never"
    HOLDS = "holds"
    LAPSED = "lapsed"
    UNKNOWN = "unknown"     # there is a record, but one of the digests is missing


WORDS = {
    Standing.NEVER: "no drill is on record; quorate-roll --fence makes one",
    Standing.HOLDS: "in the drill of {}, " + SEEN,
    Standing.LAPSED: "the drill of {} has lapsed, because its devices, levels, action or timeout have "
                     "changed; quorate-roll --fence repeats it",
    Standing.UNKNOWN: "in the drill of {}, " + SEEN + "; not checked whether its devices or levels have "
                      "changed since"}
WORDS_OF_RELEASE_0_5 = {
    Standing.NEVER: "never proven; .*",
    Standing.LAPSED: "the proof of (.*) has lapsed, .*",
    Standing.UNKNOWN: "last proven (.*); not checked whether .*",
    Standing.HOLDS: "last proven (.*)"}


class Verdict(NamedTuple):
    standing: Standing
    text: str               # goes after "fencing of NODE: "


def value(levels: list[str], digest: str, left_out: Collection[str] = ()) -> str:
    """Of the attribute, for a drill that ends now.

    levels: the devices of each fencing. digest: of how the cluster fences the node. left_out: the devices
    that the drill could not test."""
    now = time.strftime("%Y-%m-%d %H:%M:%SZ", time.gmtime())
    rest = f" (not checked: {' '.join(sorted(left_out))})" if left_out else ""
    tried = f"{system.counted(len(levels), 'level')}, through {' and '.join(levels)}"
    return f"{now}, {tried}{rest}{BEFORE_DIGEST}{digest}"


def judge(recorded: Optional[str], digest: Optional[str]) -> Verdict:
    """recorded: the attribute. digest: of how the cluster would fence the node now, if that is known."""
    if not recorded:
        return Verdict(Standing.NEVER, WORDS[Standing.NEVER])
    when, _, tried_digest = recorded.partition(BEFORE_DIGEST)
    if not tried_digest or not digest:
        standing = Standing.UNKNOWN
    else:
        standing = Standing.HOLDS if tried_digest == digest else Standing.LAPSED
    return Verdict(standing, WORDS[standing].format(when))


def in_present_words(line: str) -> str:
    """A line about a drill, which may be from the facts that release 0.5 has saved."""
    for standing, pattern in WORDS_OF_RELEASE_0_5.items():
        if old := re.fullmatch(r"(fencing of \S+: )" + pattern, line):
            return old[1] + WORDS[standing].format(*old.groups()[1:])
    return line
