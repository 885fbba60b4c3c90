"""The proof that a fencing drill leaves in a node attribute, and whether it still holds."""
import enum
import time
from typing import Collection, NamedTuple, Optional

from quorate_admin import system

ATTRIBUTE = "fencing-proven"
BEFORE_DIGEST = ", digest "


class Standing(enum.Enum):
    NEVER = "never"
    HOLDS = "holds"
    LAPSED = "lapsed"
    UNKNOWN = "unknown"     # there is a proof, but one of the digests is missing


class Verdict(NamedTuple):
    standing: Standing
    text: str               # goes after "fencing of NODE: "


def value(levels: int, digest: str, left_out: Collection[str] = ()) -> str:
    """Of the attribute, for a drill that ends now.

    digest: of how the cluster fences the node. left_out: the devices that the drill could not test."""
    now = time.strftime("%Y-%m-%d %H:%M:%SZ", time.gmtime())
    rest = f" (not checked: {' '.join(sorted(left_out))})" if left_out else ""
    return f"{now}, {system.counted(levels, 'level')}{rest}{BEFORE_DIGEST}{digest}"


def judge(recorded: Optional[str], digest: Optional[str]) -> Verdict:
    """recorded: the attribute. digest: of how the cluster would fence the node now, if that is known."""
    if not recorded:
        return Verdict(Standing.NEVER, "never proven; quorate-roll --fence does that")
    when, _, proven_digest = recorded.partition(BEFORE_DIGEST)
    if not proven_digest or not digest:
        return Verdict(Standing.UNKNOWN, f"last proven {when}; not checked whether its devices or levels "
                                         "have changed since")
    if proven_digest != digest:
        return Verdict(Standing.LAPSED, f"the proof of {when} has lapsed, because its devices or levels have "
                                        "changed; quorate-roll --fence proves it again")
    return Verdict(Standing.HOLDS, f"last proven {when}")
