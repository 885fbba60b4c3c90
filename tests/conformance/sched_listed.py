"""A list of cases whose result is not the plain expectation, each with its reason and its exact difference.

NAME.list is written by hand: a reason in lines that begin at the margin, then the names of its cases,
indented. A case may stand under several reasons. NAME.recorded has the difference of each case; the option
--record of a test writes it for the listed cases, and whoever does that reads the result against the reason.
A test fails when a case differs in anything else, and when a listed case no longer differs."""

import os
import re

from lib.sched.case import read

HERE = os.path.dirname(os.path.abspath(__file__))


class Listed:
    def __init__(self, name):
        self.path = os.path.join(HERE, name + ".recorded")
        lines = read(os.path.join(HERE, name + ".list")).splitlines()
        self.names = {word for line in lines if line.startswith(" ") for word in line.split()}
        pieces = re.split(r"^--- (.*)\n", read(self.path), flags=re.M)
        self.recorded = {case: body.splitlines() for case, body in zip(pieces[1::2], pieces[2::2])}

    def unexpected(self, case, lines):
        """What is wrong with this difference of a case; nothing if it is the recorded one."""
        if case not in self.names:
            return lines
        if not lines:
            return ["list: the case is listed, but does not differ"]
        wanted = self.recorded.get(case, [])
        gone = ["%s (recorded, and no longer so)" % line for line in wanted if line not in lines]
        return [line for line in lines if line not in wanted] + gone

    def record(self, case, lines):
        if case not in self.names:
            return
        self.recorded[case] = lines
        with open(self.path, "w") as f:
            for name in sorted(self.names & self.recorded.keys()):
                f.write("--- %s\n%s" % (name, "".join(line + "\n" for line in self.recorded[name])))
