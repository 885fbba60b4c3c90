#!/usr/bin/env python3
"""Fails when a Markdown file links to a file or heading that is not there, or names a source path that the
repository does not have (TAP).

A source path is a word in backticks that has a slash and begins with a top-level folder of the repository. It
may have wildcards and braces, and counts from the top, from the page's folder or from `tests`. It may also
name what a makefile builds."""
import fnmatch
import functools
import os
import re
import sys

from lib import tap, tree
from tracked import tracked

CODE = re.compile(r"`([^`]*)`")
FENCED = re.compile(r"(?ms)^```.*?^```")
LINK = re.compile(r"\]\(([^)#:\s]*)(?:#([^)]*))?\)")
PATH = re.compile(r"[\w.-]+/[\w./*{},+-]*")


@functools.cache
def read(path):
    with open(path, encoding="utf-8") as file:
        return FENCED.sub(lambda block: "\n" * block[0].count("\n"), file.read())


def anchors(path):
    """Of its headings, as GitHub makes them."""
    found = set()
    for heading in re.findall(r"(?m)^#+ (.*)", read(path)):
        name = re.sub(r"[^\w -]", "", heading.strip().lower()).replace(" ", "-")
        found.add(next(x for x in [name] + [f"{name}-{n}" for n in range(1, 99)] if x not in found))
    return found


def place(page, match):
    line = match.string.count("\n", 0, match.start()) + 1
    return f"{page}:{line}"


def broken_links(page):
    text = CODE.sub(lambda code: "\n" * code[0].count("\n"), read(page))
    for link in LINK.finditer(text):
        target = os.path.join(os.path.dirname(page), link[1]) if link[1] else page
        if not os.path.exists(target):
            yield f"{place(page, link)}: there is no file {link[1]}"
        elif link[2] and not (target.endswith(".md") and link[2] in anchors(target)):
            yield f"{place(page, link)}: {link[1] or 'this page'} has no heading #{link[2]}"


def without_braces(path):
    braces = re.search(r"\{([^{}]*)\}", path)
    if not braces:
        return [path]
    return [one for word in braces[1].split(",") for one in without_braces(path.replace(braces[0], word, 1))]


def missing_paths(page, known):
    for code in CODE.finditer(read(page)):
        for word in code[1].split():
            word = word.removeprefix("./")
            if not PATH.fullmatch(word):
                continue
            folders = [f for f in ("", os.path.dirname(page), "tests")
                       if os.path.join(f, word.split("/")[0]) + "/" in known]
            for path in without_braces(word.rstrip("/")) if folders else []:
                names = [os.path.join(f, path) + end for f in folders for end in ("", "/")]
                if not any(name in known or "*" in name and fnmatch.filter(known, name) for name in names):
                    yield f"{place(page, code)}: there is no {path}"


def main():
    os.chdir(tree.SOURCE)
    files = tracked()
    pages = [path for path in files if path.endswith(".md")]
    known = set(files) | {path[:slash.end()] for path in files for slash in re.finditer("/", path)}
    for makefile in fnmatch.filter(files, "*.mk"):
        known.update(filter(PATH.fullmatch, re.sub("#.*", "", read(makefile)).split()))
    results = {"links lead to files and headings": [x for page in pages for x in broken_links(page)],
               "the source paths that pages name exist": [x for p in pages for x in missing_paths(p, known)]}
    for what, wrong in results.items():
        tap.report(what, not wrong, wrong)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
