"""Reads a file as systemd reads an EnvironmentFile (systemd.exec(5)), which is not as a shell does."""
import os
import re
from typing import Optional

from quorate_admin import system

FOLDERS = ("/etc/default", "/etc/sysconfig")
BLANKS = " \t\r"
# Up to the "=" of an assignment, or a whole line that is none
BEGINNING = re.compile(r"[ \t\r\n]*(?:[#;][^\r\n]*|(?P<name>[^=\r\n]*)=|[^\r\n]*)")
PIECE = re.compile(r"""[ \t]*(?:'(?P<single>[^']*)'|"(?P<double>(?:[^"\\]|\\.)*)"|(?P<open>['"])|"""
                   r"""(?P<bare>(?:[^\\\r\n]|\\.?)*))""", re.DOTALL)
NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_]*")


class Unreadable(Exception):
    """The text says where and why."""


def find(name: str) -> Optional[str]:
    """The file of pacemaker or sbd, if there is one."""
    paths = (f"{folder}/{name}" for folder in FOLDERS)
    return next((path for path in paths if os.path.exists(path)), None)


def unquoted(text: str) -> str:
    """Blanks at the end are dropped, unless a backslash keeps them."""
    *escaped, last = re.split(r"\\(.?)", text, flags=re.DOTALL)
    return "".join(part for part in escaped if part not in ("\n", "\r")) + last.rstrip(BLANKS)


def double_quoted(text: str) -> str:
    return re.sub(r'\\(["\\`$])|\\\n', r"\1", text)


def value_at(text: str, position: int) -> tuple[Optional[str], int]:
    """The value and its end. None: a quote is never closed, so that it takes the rest of the file."""
    pieces = []
    while piece := PIECE.match(text, position):
        position = piece.end()
        if piece["single"] is not None:
            pieces.append(piece["single"])
        elif piece["double"] is not None:
            pieces.append(double_quoted(piece["double"]))
        elif piece["bare"] is not None:
            return "".join(pieces) + unquoted(piece["bare"]), position
        else:
            break
    return None, position


def read(path: Optional[str]) -> dict[str, str]:
    """Without a path there are no settings."""
    data = system.read(path) if path else b""
    if data is None:
        raise Unreadable(f"{path} cannot be read")
    if b"\0" in data:
        raise Unreadable(f"{path} has a NUL byte, so systemd refuses it")
    text, settings, position = data.decode(errors="replace"), {}, 0
    while position < len(text) and (beginning := BEGINNING.match(text, position)):
        position = beginning.end()
        if beginning["name"] is None:
            continue
        name = beginning["name"].rstrip(BLANKS)
        value, position = value_at(text, position)
        if value is None:
            line = text.count("\n", 0, position) + 1
            raise Unreadable(f"{path}: the quote in line {line} is not closed, so the value of {name} takes "
                             "the rest of the file")
        if NAME.fullmatch(name):
            settings[name] = value
    return settings
