#!/usr/bin/env python3
"""Chooses and orders tests by their headers (lib/headers.py). It prints one test a line, with its arguments.

    choose.py stage MODE STAGE    those that name this stage
    choose.py mode MODE           of the Makefile's tests on standard input, those that this mode has
    choose.py longest-first       those on standard input; tests without a header keep their order, at the end
"""
import sys

from lib import headers, tap


def of_stage(mode, stage):
    return [run.command() for path in headers.scripts() for run in headers.runs_of(path)
            if (run.mode, run.stage) == (mode, stage)]


def of_mode(mode, paths):
    later = headers.GROWING[headers.GROWING.index(mode) + 1:] if mode in headers.GROWING else []
    for path in paths:
        run = next((run for run in headers.runs_of(path) if not run.stage), None)
        if run is None:
            yield path
        elif run.mode not in later:
            yield run.command()


def seconds(command):
    """Of the run with these arguments, or else of the test's first."""
    runs = headers.runs_of(command.split()[0])
    runs = [run for run in runs if run.command() == command] or runs
    return runs[0].seconds if runs else 0


def given():
    return [line for line in sys.stdin.read().splitlines() if line]


def choose(action="", *words):
    if (action, len(words)) == ("stage", 2):
        return of_stage(*words)
    if (action, len(words)) == ("mode", 1):
        return list(of_mode(words[0], given()))
    if (action, len(words)) == ("longest-first", 0):
        return sorted(given(), key=seconds, reverse=True)
    sys.exit(__doc__)


if __name__ == "__main__":
    try:
        sys.stdout.writelines(test + "\n" for test in choose(*sys.argv[1:]))
    except tap.Explained as error:
        sys.exit(str(error))
