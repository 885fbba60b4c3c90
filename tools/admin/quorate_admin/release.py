"""Which release of Quorate is installed, and whether this one is its peer."""
import re

from quorate_admin import system

OLDEST_PEER = "0.12"
TOO_OLD = (f"a release of Quorate before {OLDEST_PEER}, which is no peer of this one. Upgrade all nodes to "
           f"{OLDEST_PEER} first, or stop the whole cluster, upgrade each node, and start it again.")
NAMED = re.compile(r"Quorate (\d+(?:\.\d+)+)")


def installed() -> str:
    """Empty if it is not Quorate. Releases up to 0.2 do not name themselves, but have an option that upstream
    lacks."""
    if named := NAMED.search(system.run("pacemakerd", "--version").out):
        return named[1]
    is_quorate = "--explain" in system.run("crm_simulate", "--help-all").out
    return "0.2" if is_quorate and not NAMED.search(system.run("crm_simulate", "--version").out) else ""


def numbers(release: str) -> list[int]:
    return [int(number) for number in re.findall(r"[0-9]{1,9}", release)]


def is_too_old(release: str) -> bool:
    return bool(release) and numbers(release) < numbers(OLDEST_PEER)
