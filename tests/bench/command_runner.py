"""Runs a command line, and measures it. As a program it serves a Runner: each line of standard input has the
arguments of measure() in JSON, and is answered by one line."""
import collections
import contextlib
import json
import os
import re
import select
import shlex
import shutil
import signal
import subprocess
import sys
import time

# seconds: user and system, of the command and its children; status None: it was stopped at the limit
Cost = collections.namedtuple("Cost", "seconds wall megabytes status")
NEEDS_SHELL = re.compile(r"[|;&<>`$*\\]")
POLL_S = 0.02


def needs_shell(line):
    return bool(NEEDS_SHELL.search(re.sub(r"'[^']*'|\"[^\"$`]*\"", "", line)))


def spawn(line, env):
    """A plain line is started without a shell, whose time would make all stacks look more alike."""
    words = ["bash", "-c", line] if needs_shell(line) else shlex.split(line)
    while "=" in words[0]:
        env = {**env, **dict([words.pop(0).split("=", 1)])}
    silent = [(os.POSIX_SPAWN_OPEN, number, os.devnull, os.O_RDWR, 0) for number in range(3)]
    program = shutil.which(words[0], path=env["PATH"]) or "/bin/false"
    return os.posix_spawn(program, words, env, file_actions=silent, setpgroup=0,
                          setsigdef=[signal.SIGPIPE])


def seconds_of(pid):
    with open(f"/proc/{pid}/schedstat") as f:
        return int(f.read().split()[0]) / 1e9


def seconds_below(pid):
    """Of a process and of its running descendants"""
    with contextlib.suppress(OSError), open(f"/proc/{pid}/task/{pid}/children") as f:
        return seconds_of(pid) + sum(map(seconds_below, f.read().split()))
    return 0


def watch(pid, limit, patience):
    """Returns when the process has ended. If that was at the limit, with the seconds that it has used."""
    used, used_at = 0, time.monotonic()
    with open(os.pidfd_open(pid), "rb") as ended:
        while not select.select([ended], [], [], POLL_S)[0]:
            if (now := seconds_below(pid)) != used:
                used, used_at = now, time.monotonic()
            if used > limit or time.monotonic() - used_at > patience:
                os.killpg(pid, signal.SIGKILL)
                return used if used > limit else None
    return None


def measure(line, env, limit, patience=60, daemons=()):
    """limit: processor seconds. patience: a command that uses none for so many seconds is killed, and has
    failed. daemons: process ids, whose time during the command counts too."""
    served, began = -sum(map(seconds_of, daemons)), time.monotonic()
    pid = spawn(line, {**os.environ, **env})
    reached = watch(pid, limit, patience)
    _, status, used = os.wait4(pid, 0)
    wall = time.monotonic() - began
    served += sum(map(seconds_of, daemons))
    return Cost(served + (used.ru_utime + used.ru_stime if reached is None else reached), wall,
                used.ru_maxrss / 1024, os.waitstatus_to_exitcode(status) if reached is None else None)


class Runner:
    """This file in a process of its own, which may be on a lab host. A command's peak memory is never
    reported as less than that of the process which has started it."""

    def __init__(self, *python, path=__file__):
        self.process = subprocess.Popen([*python, "-S", path], text=True, stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE)

    def measure(self, **arguments):
        print(json.dumps(arguments), file=self.process.stdin, flush=True)
        return Cost(*json.loads(self.process.stdout.readline()))


if __name__ == "__main__":
    for request in sys.stdin:
        print(json.dumps(measure(**json.loads(request))), flush=True)
