"""Results in the Test Anything Protocol, which tests/run_tests.py and `make check` read."""
import os
import sys
import traceback
from collections.abc import Iterator

_planned = None
_results = _failed = 0


class Explained(Exception):
    """An error whose text says all; it is reported without a traceback."""


class Failure(Explained):
    """A step's expectation does not hold; the text says what was seen instead."""


def expect(condition, text):
    if not condition:
        raise Failure(text)


def plan(count):
    """For a test that knows its number of results beforehand: the run fails if another number comes."""
    global _planned
    _planned = count
    print("1..%d" % count, flush=True)


def note(text):
    """text: a list of lines, or anything that can be printed"""
    lines = text if isinstance(text, (list, tuple, set, Iterator)) else [text]
    for line in "\n".join(map(str, lines)).splitlines():
        print("# " + line)
    sys.stdout.flush()


def report(name, passed, details=""):
    """One result; the details are shown if it is a failure."""
    global _results, _failed
    _results += 1
    _failed += not passed
    print("%sok %d - %s" % ("" if passed else "not ", _results, name), flush=True)
    if not passed:
        note(details)
    return bool(passed)


def equal(name, got, wanted):
    return report(name, got == wanted, "got    %r\nwanted %r" % (got, wanted))


def empty(name, problems):
    """problems: a list of lines"""
    return report(name, not problems, problems)


def sample(full, few):
    """How many of its generated cases a test takes: few if QUORATE_SAMPLE=few asks for a short run."""
    return few if os.environ.get("QUORATE_SAMPLE") == "few" else full


def skip(name, reason):
    report("%s # SKIP %s" % (name, reason), True)


def skip_all(reason):
    """Ends the test, which has reported nothing yet."""
    print("1..0 # SKIP " + reason)
    sys.exit(0)


def finish():
    """The exit status, after the last result."""
    if _planned is None:
        plan(_results)
    return int(_failed > 0)


def run_step(name, step, on_failure=lambda: ""):
    """One result: whether the function returns without an exception."""
    try:
        step()
    except Exception as error:        # a test must report whatever went wrong and go on
        text = str(error) if isinstance(error, Explained) else traceback.format_exc()
        return report(name, False, text + "\n" + on_failure())
    return report(name, True)


def run_steps(steps, on_failure=lambda: ""):
    """A whole test; returns its exit status. steps: (name, function) in order; a failing step does not keep
    the next from running."""
    plan(len(steps))
    for name, step in steps:
        run_step(name, step, on_failure)
    return finish()
