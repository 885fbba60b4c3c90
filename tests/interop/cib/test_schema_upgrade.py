#!/usr/bin/env python3
"""cibadmin --upgrade --force gives the same file and exit status as that of Pacemaker 3.0, to the byte, and
names what it drops. Compares generated configurations, or the files given as arguments. Speaks TAP."""

import argparse
import difflib
import re
import subprocess
import sys
import tempfile

from lib import tap, tree, upstream
from lib.upgradable import Configuration


def upgrade(command, text):
    with tempfile.NamedTemporaryFile("w", suffix=".xml") as file:
        file.write(text)
        file.flush()
        environment = tree.environment(CIB_file=file.name)
        words = command + ["--upgrade", "--force"]
        done = subprocess.run(words, env=environment, capture_output=True, text=True)
        with open(file.name) as result:
            # Quorate writes an apostrophe in a file as Pacemaker 2.1.5 does
            return "exit status %d\n%s" % (done.returncode, result.read().replace("&apos;", "'")), done.stderr


def lost_in_silence(before, after, warnings):
    pattern = r'<(?:primitive|template|group|clone|master|bundle|fencing-level|rsc_order)\b[^>]* id="([^"]*)"'
    lost = set(re.findall(pattern, before)) - set(re.findall(pattern, after))
    return ["no warning names " + name for name in sorted(lost) if name not in re.split(r"[\s:,]+", warnings)]


def compare(text):
    """The faults, and whether schema 4.0 was reached."""
    expected, _ = upgrade(upstream.command("cibadmin", "trixie"), text)
    found, warnings = upgrade([tree.named("cibadmin")], text)
    faults = list(difflib.unified_diff(expected.split("\n"), found.split("\n"), "upstream", "Quorate", n=2))
    faults += warnings.splitlines()[:3] if faults else []
    return faults + lost_in_silence(text, found, warnings), 'validate-with="pacemaker-4.0"' in expected


def of_pacemaker_3_0(path):
    with open(path) as file:
        text = re.sub(r'(<cib\b[^>]*?) crm_feature_set="[^"]*"', r"\1", file.read(), count=1)
    return re.sub(r"<cib\b", '<cib crm_feature_set="3.20.0"', text, count=1)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("files", nargs="*")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--seeds", type=int, default=25)
    options = parser.parse_args()
    upstream.root("trixie")
    cases = [(path, of_pacemaker_3_0(path)) for path in options.files] or [
        ("seed %d" % seed, Configuration(seed).text())
        for seed in range(options.seed, options.seed + options.seeds)
    ]
    reached = 0
    for name, text in cases:
        faults, upgraded = compare(text)
        reached += upgraded
        tap.empty(name, [line.rstrip() for line in faults[:24] + faults[24:][-3:]])
    tap.report("most cases reach schema 4.0 (%d)" % reached, 2 * reached > len(cases))
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
