"""Which files a command and its children use, from the output of strace."""
import collections
import glob
import os
import re

CALL = re.compile(r'(?P<name>\w+)\((?:\w+<(?P<folder>[^>]*)>, )?"(?P<path>[^"]+)".* = (?P<result>-?\d+)')
FORK = re.compile(r"(?:clone3?|v?fork)\(.* = (\d+)$")


def command(folder):
    """The words that trace a command into a folder, with a file for each process."""
    return ["strace", "-ff", "-y", "-qq", "--seccomp-bpf", "-e", "trace=%file,%process", "-e", "signal=none",
            "-o", folder + "/trace"]


def read(folder):
    """{process id: its lines}"""
    lines = {}
    for path in glob.glob(folder + "/trace.*"):
        with open(path, errors="replace") as f:
            lines[path.rsplit(".", 1)[1]] = f.read().splitlines()
    return lines


def used_paths(folder, is_left_out):
    """The paths that were opened, executed or examined, with or without success. A process is followed until
    it executes a program for which is_left_out(path) is true."""
    lines, paths = read(folder), set()
    children = {fork[1] for own in lines.values() for fork in map(FORK.match, own) if fork}
    waiting = collections.deque(set(lines) - children)
    while waiting:
        for line in lines.pop(waiting.popleft(), []):
            fork, call = FORK.match(line), CALL.match(line)
            if fork:
                waiting.append(fork[1])
            elif call:
                path = os.path.normpath(os.path.join(call["folder"] or "", call["path"]))
                paths.add(path)
                if call["name"] == "execve" and call["result"] == "0" and is_left_out(path):
                    break
    return paths
