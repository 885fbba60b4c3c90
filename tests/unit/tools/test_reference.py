#!/usr/bin/env python3
"""The generator of doc/reference: the pages are up to date, and what they lack fails the build (TAP)."""
import filecmp
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from lib import cibs, tap, tree

PAGES = Path(tree.source("doc/reference"))
TICKET = '<attribute name="ticket">'
# the file, a text in it, what takes its place, and the complaint
MISTAKES = [
    ("xml/pacemaker-4.0.rng", TICKET, '<attribute name="grace"><text/></attribute>' + TICKET,
     "tickets.md: describe the attribute grace of rsc_ticket"),
    ("xml/pacemaker-4.0.rng", TICKET, '<element name="grace"><empty/></element>' + TICKET,
     "no page names the element grace"),
    ("pages/tickets.md", "The ticket's name.", "", "tickets.md: describe the attribute ticket of rsc_ticket"),
    ("pages/tickets.md", "| `rsc-role` |", "| `role` |", "tickets.md: rsc_ticket has no attribute role"),
    ("pages/tickets.md", "<!-- schema: rsc_ticket -->", "", "no page has a table for the element rsc_ticket"),
    ("pages/cluster-options.md", "| `batch-limit` |", "| `batch-size` |", "add a row for batch-limit"),
]


def generate(folder, *arguments):
    return subprocess.run([sys.executable, "-B", tree.source("tools/reference/reference.py"), "--options",
                           tree.program("tools/option-reference"), "--schemas", folder / "xml",
                           "--pages", folder / "pages", *arguments],
                          capture_output=True, text=True, check=False)


def with_change(folder, name, old, new, *arguments):
    text = (folder / name).read_text()
    (folder / name).write_text(cibs.changed(text, old, new))
    done = generate(folder, *arguments)
    (folder / name).write_text(text)
    return done


def main(folder):
    shutil.copytree(tree.SCHEMAS, folder / "xml")
    shutil.copytree(PAGES, folder / "pages")
    for name, old, new, complaint in MISTAKES:
        done = with_change(folder, name, old, new, "--man", "rules")
        tap.report("no man page: " + complaint, done.returncode == 1 and complaint in done.stderr,
                   done.stderr)

    done = with_change(folder, "xml/pacemaker-4.0.rng", "<value>freeze", "<value>thaw", "--man", "tickets")
    wanted = ("(stop, demote, fence, freeze, thaw)", "(text; required)", "\n\\&pcs constraint ticket add",
              r"pacemaker\-constraints(7)")
    tap.empty("a man page has the schemas' values, the examples and the pages that it links to",
              [text for text in wanted if text not in done.stdout])

    done = generate(folder)
    if tree.default("concurrent-fencing"):      # the pages have the default of a plain build
        page, row = folder / "pages/cluster-options.md", "| `concurrent-fencing` | boolean | "
        page.write_text(cibs.changed(page.read_text(), row + "true", row + "false"))
    tap.empty("doc/reference is up to date", done.stderr.splitlines() + [
        name + " differs: run `make reference`" for name in os.listdir(PAGES)
        if not filecmp.cmp(PAGES / name, folder / "pages" / name, shallow=False)])
    return tap.finish()


with tempfile.TemporaryDirectory() as work:
    sys.exit(main(Path(work)))
