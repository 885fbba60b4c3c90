"""Commands and functions on other nodes, through ssh. They need python3, but nothing of Quorate."""
import argparse
import concurrent.futures
import json
import os
import shlex
import socket
from typing import Any, Callable, Iterable, Optional, TypeVar

from quorate_admin import system

T = TypeVar("T")
RSH = "ssh -T -o BatchMode=yes -o ConnectTimeout=5 -o ServerAliveInterval=5"
SENT = ("system", "conf", "cib", "agents", "facts")         # each after those that it imports
AT_A_TIME = 64
LOADER = """import json, sys, types
package = sys.modules["quorate_admin"] = types.ModuleType("quorate_admin")
package.__path__ = []
sources, function, arguments = json.load(sys.stdin)
for name, source in sources:
    module = sys.modules["quorate_admin." + name] = types.ModuleType("quorate_admin." + name)
    exec(source, module.__dict__)
    setattr(package, name, module)
print(json.dumps(getattr(package.facts, function)(*arguments)))
"""


class Unreachable(Exception):
    """The text says why."""


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--nodes", metavar="NODE", nargs="+", default=[], help="only these nodes")
    parser.add_argument("--rsh", metavar="COMMAND", default=RSH,
                        help="runs a command on a node as root; it gets the node and the command [ssh]")


def is_local(node: str) -> bool:
    return node.split(".")[0].lower() == socket.gethostname().split(".")[0].lower()


def on_each(nodes: Iterable[str], function: Callable[[str], T]) -> dict[str, T]:
    """At the same time."""
    names = list(nodes)
    with concurrent.futures.ThreadPoolExecutor(AT_A_TIME) as pool:
        return dict(zip(names, pool.map(function, names)))


class Remote:
    def __init__(self, rsh: str) -> None:
        self.rsh = shlex.split(rsh)

    def argv(self, node: str, script: str) -> list[str]:
        if node.startswith("-"):
            raise Unreachable(f"{node!r} is no name of a node")
        script = f"PATH=$PATH:{system.FOLDERS}; {script}"
        return ["sh", "-c", script] if is_local(node) else [*self.rsh, node, "sh -c " + shlex.quote(script)]

    def run(self, node: str, script: str, text: str = "", timeout: Optional[float] = 60) -> system.Ran:
        return system.run(*self.argv(node, script), text=text, timeout=timeout)

    def call(self, node: str, function: str, *arguments: Any) -> Any:
        """A function of the module facts."""
        folder = os.path.dirname(__file__)
        sources = [(name, system.read_text(f"{folder}/{name}.py")) for name in SENT]
        ran = self.run(node, "python3 -c " + shlex.quote(LOADER), json.dumps([sources, function, arguments]),
                       3600)
        try:
            return json.loads(ran.out.splitlines()[-1])
        except (ValueError, IndexError):
            raise Unreachable(ran.last_line() or f"status {ran.status}") from None
