"""What keeps sbd on this node from starting, and with it Pacemaker."""
import getopt
import re
import shlex
from typing import Iterator, Optional

from quorate_admin import conf, environment, system
from quorate_admin.facts import Finding

UNITS = ("sbd", "sbd_remote")
OPTIONS = "czC:DPRTWZhvw:d:n:p:1:2:3:4:5:t:I:F:S:s:r:"      # of sbd 1.5
DEFAULT_TIMEOUT = "5"
DEFAULT_SYNC_TIMEOUT_MS = "30000"
UNIT_MS = {"": 1000, "s": 1000, "sec": 1000, "ms": 1, "msec": 1, "m": 60000, "min": 60000}


def timeout_without_disk(settings: dict[str, str]) -> Optional[int]:
    """In seconds. None if it cannot be read, or if sbd has a disk, which keeps a node alive by itself."""
    try:
        options = dict(getopt.gnu_getopt(shlex.split(settings.get("SBD_OPTS", "")), OPTIONS)[0])
    except (getopt.GetoptError, ValueError):
        return None
    text = options.get("-1") or settings.get("SBD_WATCHDOG_TIMEOUT", "").strip() or DEFAULT_TIMEOUT
    time = re.fullmatch(r"([0-9]{1,9}) *([a-z]*)", text.lower())
    has_disk = "-d" in options or bool(settings.get("SBD_DEVICE", "").strip("; \t"))
    if has_disk or not time or time[2] not in UNIT_MS:
        return None
    return int(time[1]) * UNIT_MS[time[2]] // 1000


def check_quorum_device(settings: dict[str, str], corosync: conf.Parsed) -> Iterator[Finding]:
    """sbd compares the two times in whole seconds."""
    timeout = timeout_without_disk(settings)
    sync_ms = corosync.settings.get("quorum.device.sync_timeout", DEFAULT_SYNC_TIMEOUT_MS)
    if not corosync.settings.get("quorum.device.model") or timeout is None or not sync_ms.isdecimal():
        return
    if (sync := int(sync_ms) // 1000) > timeout:
        yield Finding("sbd-distrusts-quorum", "sbd",
                      f"sbd's timeout ({timeout} s) is shorter than the quorum device's sync_timeout "
                      f"({sync} s), so sbd keeps Pacemaker from starting, and resets a running node. Set "
                      f"stonith-watchdog-timeout={2 * sync + 15}s, and then SBD_WATCHDOG_TIMEOUT={sync + 5} "
                      "on all nodes.")


def check(corosync: conf.Parsed) -> Iterator[Finding]:
    for unit in UNITS:
        is_enabled = system.unit_state("is-enabled", unit) == "enabled"
        if is_enabled and system.unit_state("is-active", unit) == "failed":
            yield Finding("sbd-failed", unit, f"{unit}.service has failed, so Pacemaker does not start. "
                          f"\"journalctl -u {unit}\" has the reason. With SBD_STARTMODE=clean, sbd refuses "
                          "to start after a fencing until you run \"sbd -d DISK message NODE clear\".")
    if system.unit_state("is-enabled", "sbd") == "enabled":
        try:
            yield from check_quorum_device(environment.read(environment.find("sbd")), corosync)
        except environment.Unreadable as error:
            yield Finding("sbd-unreadable", "sbd", f"{error}. Correct the file; until then sbd's settings, "
                          "watchdog and disks are not checked.")
