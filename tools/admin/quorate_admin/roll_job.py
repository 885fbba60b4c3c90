"""The command of a roll, on the node whose turn it is. These functions run there, through Remote.call().

The command runs apart from the login, and its result is kept in a file. So it runs once, and its result is
known, also if the connection breaks or the roll is killed. A supervisor holds LOCK while it runs."""
import contextlib
import fcntl
import json
import os
import signal
import subprocess
import time
from typing import Any, NamedTuple, Optional

from quorate_admin import system

RECORD = "/var/lib/pacemaker/roll-job.json"
LOG = "/var/lib/pacemaker/roll-job.log"
LOCK = "/run/quorate-roll-job.lock"
GRACE_S = 10            # between SIGTERM and SIGKILL
QUIET_S, BUSY_S = 20, 2     # so long report() waits for the end, without and with new output
OUTPUT_MAX = 1 << 20    # of one report


class Record(NamedTuple):
    """Of the last job on this node."""
    id: str = ""
    group: int = 0                  # of its processes
    status: Optional[int] = None    # None: it has not ended, or was cut off
    timed_out: bool = False


class Report(NamedTuple):
    record: Record
    is_running: bool
    output: str
    offset: int                     # in LOG, after that output

    @staticmethod
    def from_json(data: Any) -> "Report":
        return Report(Record(*data[0]), *data[1:])


def read_record() -> Record:
    try:
        return Record(**json.loads(system.read_text(RECORD) or "{}"))
    except (ValueError, TypeError):
        return Record()


def write_record(record: Record) -> None:
    system.write_durably(RECORD, json.dumps(record._asdict()))


def end_group(process: "subprocess.Popen[bytes]") -> None:
    with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
        os.killpg(process.pid, signal.SIGTERM)
        process.wait(GRACE_S)
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)


def supervise(job: str, command: str, seconds: Optional[int], log: int) -> None:
    os.setsid()
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(log, 1)
    os.dup2(log, 2)
    process = subprocess.Popen(["sh", "-c", command], start_new_session=True)
    write_record(Record(job, process.pid))
    timed_out = False
    try:
        process.wait(seconds)
    except subprocess.TimeoutExpired:
        timed_out = True
        end_group(process)
    write_record(Record(job, process.pid, process.wait(), timed_out))


def start(job: str, command: str, seconds: Optional[int]) -> None:
    """Does nothing if this job was started before, or while any job runs."""
    with open(os.open(LOCK, os.O_RDWR | os.O_CREAT, 0o600), "rb") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return
        if read_record().id == job:
            return
        with contextlib.suppress(FileNotFoundError):
            os.unlink(LOG)      # a daemon that the last job has started may still write to it
        log = os.open(LOG, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_APPEND, 0o600)
        write_record(Record(job))
        if os.fork() == 0:
            try:
                supervise(job, command, seconds, log)
            finally:
                os._exit(0)


def start_and_stay(job: str, command: str, seconds: Optional[int]) -> None:
    """An ssh agent that is forwarded ends with this login, and the command may need it."""
    start(job, command, seconds)
    while "SSH_AUTH_SOCK" in os.environ and is_running():
        time.sleep(0.5)


def output_from(offset: int) -> bytes:
    with contextlib.suppress(FileNotFoundError), open(LOG, "rb") as log:
        log.seek(offset)
        return log.read(OUTPUT_MAX)
    return b""


def is_running() -> bool:
    return system.is_locked(LOCK)


def present() -> Report:
    """Without output. The lock is looked at first, since the record is complete before it is released."""
    was_running = is_running()
    return Report(read_record(), was_running, "", 0)


def report(offset: int) -> Report:
    """Waits a while for the end of the job."""
    begin = time.monotonic()
    while is_running():
        patience = BUSY_S if os.path.getsize(LOG) > offset else QUIET_S
        if time.monotonic() - begin > patience:
            break
        time.sleep(0.1)
    now, output = present(), output_from(offset)
    return now._replace(output=output.decode(errors="replace"), offset=offset + len(output))
