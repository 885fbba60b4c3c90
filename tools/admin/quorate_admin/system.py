"""Programs and files of the node that this runs on."""
import contextlib
import fcntl
import os
import subprocess
from typing import NamedTuple, Optional

NOT_THERE, TIMED_OUT = 127, 124
FOLDERS = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


def plain(text: str) -> str:
    return "".join(c if c.isprintable() else " " for c in text)


def counted(number: int, noun: str) -> str:
    return f"{number} {noun}{'' if number == 1 else 's'}"


class Ran(NamedTuple):
    status: int
    out: str
    err: str

    def last_line(self) -> str:
        """What it said last, as plain text."""
        lines = [line.strip() for line in (self.out + "\n" + self.err).splitlines()
                 if line.strip() and "'-h' for usage" not in line]
        return plain(lines[-1])[:300] if lines else ""


def run(*command: str, text: str = "", timeout: Optional[float] = 60, **environment: str) -> Ran:
    """text: its standard input."""
    path = os.environ.get("PATH", "") + ":" + FOLDERS
    try:
        done = subprocess.run(command, input=text, capture_output=True, encoding="utf-8", errors="replace",
                              timeout=timeout, check=False,
                              env={**os.environ, "PATH": path, "LC_ALL": "C.UTF-8", **environment})
    except subprocess.TimeoutExpired:
        return Ran(TIMED_OUT, "", f"{command[0]} gave no answer within {timeout:.0f} s")
    except OSError as error:
        return Ran(NOT_THERE, "", f"{command[0]}: {error.strerror}")
    return Ran(done.returncode, done.stdout, done.stderr)


def read(path: str) -> Optional[bytes]:
    try:
        with open(path, "rb") as file:
            return file.read()
    except OSError:
        return None


def read_text(path: str) -> Optional[str]:
    data = read(path)
    return data.decode(errors="replace") if data is not None else None


def unit_state(question: str, unit: str) -> str:
    """systemctl's answer to is-enabled or is-active."""
    return run("systemctl", question, "--", unit).out.strip() or "not-found"


def write_durably(path: str, text: str) -> None:
    """For root only. After a power cut the file has the old text or the new one."""
    new = os.path.join(os.path.dirname(path), ".new-" + os.path.basename(path))
    with contextlib.suppress(FileNotFoundError):
        os.unlink(new)
    with open(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w", encoding="utf-8") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    os.replace(new, path)
    folder = os.open(os.path.dirname(path), os.O_RDONLY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)


def is_locked(path: str) -> bool:
    """Whether a process has an exclusive flock() on that file or folder."""
    try:
        descriptor = os.open(path, os.O_RDONLY)
    except FileNotFoundError:
        return False
    try:
        fcntl.flock(descriptor, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except BlockingIOError:
        return True
    finally:
        os.close(descriptor)
    return False
