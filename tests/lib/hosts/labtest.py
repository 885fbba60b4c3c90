"""What every lab test does around its steps: the command line, the results, and the end of its hosts."""
import argparse
import contextlib
import functools
import os
import re
import signal
import sys

from lib import tap, tree
from lib.hosts import debian_testing, roots
from lib.hosts import lab as L

_folders = contextlib.ExitStack()


def parser(steps=True):
    """The common options. steps: also those that choose among the steps of main()."""
    ap = argparse.ArgumentParser(description=sys.modules["__main__"].__doc__,
                                 formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("--build", type=os.path.abspath, default=tree.BUILD,
                    help="a build tree, or the DESTDIR of its make install")
    if steps:
        ap.add_argument("--only", metavar="REGEX", help="the steps with such a name, after the set-up")
        ap.add_argument("--until", metavar="REGEX", help="end after the first step with such a name")
        ap.add_argument("--mix", type=int, metavar="N", help="of several clusters only this one, from 0")
        ap.add_argument("--debian13", action="store_true", help="on hosts of Debian 13, with its packages")
        ap.add_argument("--testing", action="store_true", help="Debian's testing release for Debian 13")
        ap.add_argument("--keep", action="store_true", help="leave the hosts running at the end")
    return ap


def work_folder(name):
    """A folder in memory that outlasts the test's labs."""
    return _folders.enter_context(roots.in_memory(os.path.join(L.CACHE, name)))


@contextlib.contextmanager
def teardown(keep=False):
    """Removes the labs that this process has made, however the block ends."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with _folders, contextlib.ExitStack() as ends:
        try:
            yield
        finally:
            for lab in L.MADE:
                ends.callback(lab.cleanup.close if keep else lab.down)


def chosen(steps, only, set_up):
    if only is None:
        return steps
    if not any(re.search(only, name) for name, _ in steps):
        return []
    return steps[:set_up] + [step for step in steps[set_up:] if re.search(only, step[0])]


def main(make, options=None, set_up=1, usual=None):
    """Runs a test, and exits.

    make(args) returns the test, or a list of tests that run one after the other. A test has steps(), a list
    of (name, function). It may have report(), whose text follows a failure, and down(), which ends whatever
    it has besides labs.
    options: parser() with more options. set_up: so many first steps run with --only, too.
    usual: so many first tests of the list run without --mix."""
    options = options or parser()
    args = options.parse_args()
    L.Lab.on_debian13, L.Lab.on_testing = args.debian13, args.testing
    if args.testing:
        debian_testing.report_or_skip()
    with teardown(args.keep), contextlib.ExitStack() as ends:
        tests = make(args)
        tests = tests if isinstance(tests, list) else [tests]
        if args.mix is not None and args.mix not in range(len(tests)):
            options.error("--mix: the last is %d" % (len(tests) - 1))
        tests = tests[:usual] if args.mix is None else [tests[args.mix]]
        steps = []
        for test in tests:
            if hasattr(test, "down") and not args.keep:
                ends.callback(test.down)
            steps += [(name, step, test) for name, step in chosen(test.steps(), args.only, set_up)]
        if not steps:
            options.error("--only: no step has such a name")
        if args.until is not None:
            ends_with = [i for i, step in enumerate(steps) if re.search(args.until, step[0])]
            if not ends_with:
                options.error("--until: no step has such a name")
            del steps[ends_with[0] + 1:]
        tap.plan(len(steps))
        for name, step, test in steps:
            tap.run_step(name, step, lambda test=test: report_of(test))
    sys.exit(tap.finish())


class EachOnItsOwn:
    """A test whose steps each get a new cluster from site(stack, build). faults: {name: function of it}"""

    def __init__(self, site, faults, stack, build):
        self.site, self.faults, self.stack, self.build = site, faults, stack, build

    def show(self, fault):
        site = self.site(self.stack, self.build)
        try:
            fault(site)
        finally:
            site.down()

    def steps(self):
        return [(f"{self.stack}: {name}", functools.partial(self.show, fault))
                for name, fault in self.faults.items()]


def show_on_both_stacks(site, faults):
    """As main(), on Quorate and then on Pacemaker 2.1.5."""
    main(lambda args: [EachOnItsOwn(site, faults, stack, args.build) for stack in ("ours", "debian")],
         set_up=0)


def report_of(test):
    """The hosts may be in any state after a failure."""
    try:
        return test.report() if hasattr(test, "report") else ""
    except (L.LabError, IndexError, AttributeError) as error:
        return "no report: %r" % error
