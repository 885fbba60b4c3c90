"""Turns a page of doc/reference into a man page. It knows only the Markdown that these pages use."""
from __future__ import annotations

import posixpath
import re

BLOCK = re.compile(r"(?ms)^```.*?^```$|^#[^\n]*|(?:^[^\n]+\n?)+")
LINK = re.compile(r"\[([^]]+)\]\(([^)#]*)(?:#[^)]*)?\)")


def escaped(text: str) -> str:
    for plain, troff in (("\\", r"\e"), ("-", r"\-"), ("'", r"\(aq"), ("^", r"\(ha")):
        text = text.replace(plain, troff)
    return r"\&" + text


def link(found: re.Match[str]) -> str:
    text, target = found.groups()
    if not target:
        return text
    if "/" in target:
        return f"{text} ({posixpath.normpath('doc/reference/' + target)})"
    return f"{text} in pacemaker-{target.removesuffix('.md')}(7)"


def prose(text: str) -> str:
    text = escaped(LINK.sub(link, " ".join(text.split())))
    text = re.sub(r"(`|\*\*)(.+?)\1", r"\\fB\2\\fR", text)
    return re.sub(r"\*(\w[\w ]*)\*", r"\\fI\1\\fR", text)


def table(block: str) -> list[str]:
    """Each row is an entry: its first cell, the cells between in parentheses, and its last cell."""
    header, _, *rows = ([cell.strip() for cell in line.split("|")[1:-1]] for line in block.splitlines())
    lines = []
    for first, *cells in rows:
        *facts, last = (cell if title in ("values", "meaning") or cell in ("", "required")
                        else f"{title}: {cell}" for title, cell in zip(header[1:], cells))
        between = "; ".join(filter(None, facts))
        lines += [".TP", prose(f"{first} ({between})" if between else first), prose(last)]
    return lines


def block_lines(block: str) -> list[str]:
    if block.startswith("```"):
        return [".PP", ".RS 2", ".nf", *map(escaped, block.splitlines()[1:-1]), ".fi", ".RE"]
    if block.startswith("#"):
        return [".SS " + prose(block.lstrip("# "))]
    if block.startswith("|"):
        return table(block)
    if block.startswith("- "):
        return [line for item in re.split(r"(?m)^- ", block)[1:] for line in (r".IP \(bu 2", prose(item))]
    return [".PP", prose(block)]


def render(name: str, markdown: str) -> str:
    title, *blocks = BLOCK.findall(re.sub(r"(?m)^<!--.*-->\n", "", markdown))
    lines = [f'.TH PACEMAKER-{name.upper()} 7 "" "Quorate" "Cluster"', ".SH NAME",
             rf"pacemaker-{name} \- {title.lstrip('# ').lower()}", ".SH DESCRIPTION",
             *(line for block in blocks for line in block_lines(block)), '.SH "SEE ALSO"',
             prose("pacemaker-configuration(7) lists the pages of the reference. Paths that begin with doc "
                   "are in the documentation folder of the package.")]
    return "\n".join(lines) + "\n"
