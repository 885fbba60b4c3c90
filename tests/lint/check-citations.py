#!/usr/bin/env python3
"""Fails when a comment or page cites a section that doc/protocol does not have.

Which short name means which page, and which page a section without a name belongs to, is read from the tables
of doc/protocol/README.md."""
import os
import re
import sys

from lib import tap, tree
from tracked import tracked

PAGES = "doc/protocol"
SOURCES = re.compile(r"\.(c|h|py|sh|mk|txt)$|(^|/)(README(\.md)?|[^./]+)$")
NUMBER = r"[A-Z]?\d+(?:\.\d+)*"
GAP = r"(?:\s|\n\s*(?:\*|#)\s)"                 # a citation may go on in the next line of its comment
LIST = rf"§?{NUMBER}(?:,?{GAP}+(?:(?:and|to|-|–){GAP}+)?§?{NUMBER}|[-–]§?{NUMBER})*"
COUNTED = rf"§{NUMBER}(?:(?:,{GAP}+|{GAP}+(?:and|to|-|–){GAP}+|[-–])§{NUMBER}|[-–]{NUMBER})*"


def read(path):
    with open(path, encoding="utf-8", errors="replace") as file:
        return file.read()


def read_index(root):
    """Short names and folders, each with the page that is meant."""
    names, folders = {}, {}
    for line in read(os.path.join(root, PAGES, "README.md")).splitlines():
        cells = [cell.strip() for cell in line.strip("|").split("|")]
        page = re.match(r"\[(.+\.md)\]", cells[1]) if len(cells) == 4 else None
        if page:
            names.update({name: page[1] for name in re.findall(r"`([^`]+)`", cells[0])})
            folders.update({folder: page[1] for folder in re.findall(r"`([^`]+)`", cells[3])})
    return names, folders


def read_sections(root, page):
    return set(re.findall(rf"(?m)^#+ ({NUMBER})\b", read(os.path.join(root, PAGES, page))))


def page_of_folder(path, folders):
    if path.startswith(PAGES + "/"):
        return os.path.basename(path)
    fitting = [folder for folder in folders if path.startswith(folder + "/")]
    return folders[max(fitting, key=len)] if fitting else None


def citations(path, text, names, folders):
    """Yields (line, page, section); page is None when nothing says which."""
    lowered = text.lower()
    if not any(word in lowered for word in ("§", "section", *names)):       # much quicker than the pattern
        return
    named = "|".join(re.escape(name) for name in sorted(names, key=len, reverse=True))
    pattern = re.compile(
        rf"(?P<name>{named})(?:,?{GAP}+(?:part{GAP}+|sections?{GAP}+)?(?P<of_name>{COUNTED}|{LIST}))?"
        rf"|(?P<bare>{COUNTED})(?:{GAP}+of{GAP}+(?P<owner>{named}))?"
        rf"|\bsections?{GAP}+(?P<word>{LIST})", re.I)
    for found in pattern.finditer(text):
        line = text.count("\n", 0, found.start()) + 1
        if found["name"]:
            page = names[found["name"].lower()]
        else:
            page = names[found["owner"].lower()] if found["owner"] else page_of_folder(path, folders)
            if page is None and found["word"]:
                continue                        # a section of something else
        for number in re.findall(NUMBER, found["of_name"] or found["bare"] or found["word"] or ""):
            yield line, page, number


def check_citations(root, files):
    names, folders = read_index(root)
    sections = {page: read_sections(root, page) for page in set(names.values())}
    count, wrong = 0, []
    for path in files:
        page = path.startswith(PAGES + "/") and os.path.basename(path) in sections
        if not page and (not SOURCES.search(path) or path.startswith(("doc/", "debian/"))):
            continue
        for line, page, number in citations(path, read(os.path.join(root, path)), names, folders):
            count += 1
            if number not in sections.get(page, ()):
                wrong.append(f"{path}:{line}: {page or 'a page that is not named'} has no §{number}")
    if count == 0:
        wrong.append("no citation found at all")
    return wrong


def main():
    wrong = check_citations(tree.SOURCE, tracked())
    tap.report(f"every cited section is in {PAGES}", not wrong, wrong)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
