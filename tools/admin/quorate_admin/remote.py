"""Commands and functions on other nodes, through ssh. They need python3, but nothing of Quorate.

A login may print anything, before or after the command. So each answer stands between two lines with a
random mark, and without both lines there is no answer."""
import argparse
import concurrent.futures
import glob
import ipaddress
import json
import os
import re
import secrets
import shlex
import socket
import sys
from typing import Any, Callable, Iterable, Optional, TypeVar

from quorate_admin import system

T = TypeVar("T")
RSH = "ssh -T -o BatchMode=yes -o ConnectTimeout=5 -o ServerAliveInterval=5"
AT_A_TIME = 64
LOADER = """import importlib, importlib.util, json, sys
sources, module, function, arguments = json.load(sys.stdin)
class Sent:
    def find_spec(self, name, *_):
        if name in sources:
            return importlib.util.spec_from_loader(name, self, is_package="." not in name)
    def create_module(self, spec):
        pass
    def exec_module(self, new):
        exec(compile(sources[new.__name__], new.__name__, "exec"), new.__dict__)
sys.meta_path.insert(0, Sent())
print(json.dumps(getattr(importlib.import_module("quorate_admin." + module), function)(*arguments)))
"""


class Unreachable(Exception):
    """A node gave no whole answer; the text says why."""


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--nodes", metavar="NODE", nargs="+", default=[], help="only these nodes")
    parser.add_argument("--rsh", metavar="COMMAND", default=RSH,
                        help="runs a command on a node as root; it gets the node and the command [ssh]")


def own_name() -> Optional[str]:
    """What the cluster calls this node. None: it does not run here."""
    ran = system.run("crm_node", "--name", timeout=None)
    return ran.out.strip() or None if ran.status == 0 else None


def leads_here(name: str) -> bool:
    """Whether the name is this machine's, or resolves to its addresses only. No packet is sent."""
    if name.lower() == socket.gethostname().lower():
        return True
    try:
        for family, kind, _, _, address in socket.getaddrinfo(name, 22, type=socket.SOCK_DGRAM):
            with socket.socket(family, kind) as route:
                route.connect(address)
                is_own_source = route.getsockname()[0] == address[0]
            if not is_own_source and not ipaddress.ip_address(address[0]).is_loopback:
                return False
    except (OSError, ValueError):
        return False
    return True


def on_each(nodes: Iterable[str], function: Callable[[str], T]) -> dict[str, T]:
    """At the same time."""
    names = list(nodes)
    with concurrent.futures.ThreadPoolExecutor(AT_A_TIME) as pool:
        return dict(zip(names, pool.map(function, names)))


def framed(script: str, mark: str) -> str:
    """The script, with a line before and after its output on both streams. The last has its status."""
    def on_both(words: str) -> str:
        return f"printf '\\n%s\\n' \"{words}\"; printf '\\n%s\\n' \"{words}\" >&2"

    return f"{on_both(mark + ' begin')}; (\n{script}\n); status=$?; {on_both(mark + ' end $status')}"


def unframed(ran: system.Ran, mark: str) -> system.Ran:
    """What the framed script itself printed, and its status."""
    frame = re.compile(f"\n{mark} begin\n(.*?)\n{mark} end ([0-9]+)\n", re.DOTALL)
    out, err = frame.search(ran.out), frame.search(ran.err)
    if out is None:
        complaint = system.Ran(ran.status, "", re.sub(f"{mark} .*", "", ran.err)).last_line()
        raise Unreachable(complaint or f"no answer, status {ran.status}")
    return system.Ran(int(out[2]), out[1], err[1] if err else "")


def for_any_shell(script: str) -> str:
    """A line that lets sh run the script. Root's login shell reads it first, and may be tcsh or fish: between
    single quotes those give a meaning to a line break, "!" or a backslash."""
    escaped = re.sub(r"[\n!\\']", lambda found: f"\\0{ord(found[0]):03o}", script)
    return f"""sh -c 'eval "set --; $(printf %b "$1")"' sh '{escaped}'"""


def python_command(program: str) -> str:
    """A node's python3 may be too old, so an interpreter with the name of this one goes first."""
    name = shlex.quote(os.path.basename(sys.executable))
    return f'"$(command -v {name} || echo python3)" -c {shlex.quote(program)}'


def package_sources() -> dict[str, Optional[str]]:
    """Of all modules here, by their names."""
    folder = os.path.dirname(__file__)
    sources = {"quorate_admin": system.read_text(folder + "/__init__.py")}
    for path in glob.glob(glob.escape(folder) + "/[a-z]*.py"):
        sources["quorate_admin." + os.path.basename(path).removesuffix(".py")] = system.read_text(path)
    return sources


class Remote:
    def __init__(self, rsh: str) -> None:
        try:
            self.rsh = shlex.split(rsh)
        except ValueError as error:
            raise Unreachable(f"--rsh {rsh!r} is no command: {error}") from None
        self.own_name = own_name()

    def is_local(self, node: str) -> bool:
        """The cluster says which node this is. Where it does not run, the name must lead to this machine."""
        if self.own_name is None:
            return leads_here(node)
        return node.lower() == self.own_name.lower()

    def argv(self, node: str, script: str) -> list[str]:
        """Without a frame: for output that is shown, and not read."""
        if node.startswith("-"):
            raise Unreachable(f"{node!r} is no name of a node")
        script = f"PATH=$PATH:{system.FOLDERS}; {script}"
        if self.is_local(node):
            return ["sh", "-c", script]
        return [*self.rsh, node, for_any_shell(script)]

    def python_argv(self, node: str, program: str) -> list[str]:
        return self.argv(node, python_command(program))

    def run(self, node: str, script: str, text: str = "", timeout: Optional[float] = 60) -> system.Ran:
        """The script's own status and output, or Unreachable. text: its standard input."""
        mark = secrets.token_hex(8)
        command = self.argv(node, framed(script, mark))
        return unframed(system.run(*command, text=text, timeout=timeout), mark)

    def call(self, node: str, function: str, *arguments: Any, timeout: float = 3600) -> Any:
        """Runs "module.function" of this package there; the module is facts unless one is named. Arguments
        and result travel as JSON."""
        module, _, name = function.rpartition(".")
        request = json.dumps([package_sources(), module or "facts", name, arguments])
        ran = self.run(node, python_command(LOADER), request, timeout)
        try:
            return json.loads(ran.out.splitlines()[-1])
        except (ValueError, IndexError):
            raise Unreachable(ran.last_line() or f"status {ran.status}") from None
