"""Whose programs are asked: those that a node has installed, or those beside quorate-check, which may be a
package that is only unpacked."""
import glob
import os
from typing import NamedTuple, Optional

from quorate_admin import system

TIMEOUT_S = 600
INSTALLED_PREFIXES = ("/usr/local", "/usr")


class Programs(NamedTuple):
    folder: str = ""    # of the commands; empty for the installed ones

    def prefix(self) -> str:
        return os.path.dirname(self.folder)

    def path(self, command: str) -> str:
        return os.path.join(self.folder, command)

    def part(self, name: str) -> Optional[str]:
        """The path of a program that is a part of quorate-check; None where Quorate is not installed."""
        prefixes = [self.prefix()] if self.folder else INSTALLED_PREFIXES
        patterns = (f"{glob.escape(prefix)}/lib*/pacemaker/{name}" for prefix in prefixes)
        return next((path for pattern in patterns for path in glob.glob(pattern)), None)

    def environment(self) -> dict[str, str]:
        """It leads to their own libraries and schemas."""
        if not self.folder:
            return {}
        libraries = [os.path.dirname(path) for below in ("lib*", "lib*/*")
                     for path in glob.glob(f"{glob.escape(self.prefix())}/{below}/libcmap.so.4")]
        return {"LD_LIBRARY_PATH": ":".join(libraries),
                "PCMK_schema_directory": self.prefix() + "/share/pacemaker"}

    def run(self, *command: str, text: str = "", **environment: str) -> system.Ran:
        return system.run(self.path(command[0]), *command[1:], text=text, timeout=TIMEOUT_S,
                          **self.environment(), **environment)


INSTALLED = Programs()


def lines(ran: system.Ran) -> list[str]:
    """All that a program has said."""
    return [line for line in (ran.out + "\n" + ran.err).splitlines() if line.strip()]
