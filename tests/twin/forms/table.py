"""Reads forms.txt, and judges the outcomes of a form."""
import collections
import os
import re

from lib import additions, tap
from lib.twin import compare

PATH = os.path.join(os.path.dirname(os.path.abspath(__file__)), "forms.txt")
LINE = re.compile(r"(file|live|both) (.*?)(?: #(2\.1|3\.0))?(?: # \[([\w-]+)\] (.*))?")
VERSIONS = {None: ("2.1.5", "3.0.0"), "2.1": ("2.1.5",), "3.0": ("3.0.0",)}
Form = collections.namedtuple("Form", "command versions name excused")
TIME = re.compile(r"\w{3} \w{3} [ \d]\d [\d:]{8} \d{4}|\d{4}-\d\d-\d\d [\d:.]{8,}(Z| [+-]\d\d:\d\d)")


def forms(place, only):
    with open(PATH, encoding="utf8") as f:
        for number, line in enumerate(f.read().splitlines(), 1):
            if not line or line.startswith(("#", "==")):
                continue
            where, command, series, name, excused = LINE.fullmatch(line).groups()
            if where in (place, "both") and re.search(only, line):
                yield Form(command.replace("NEW", "new%d" % number),
                           VERSIONS[series], name, excused)


def differences(form, theirs, ours, version):
    as_upstream = additions.as_3_0_0 if version == "3.0.0" else additions.as_2_1_5
    outputs = [compare.as_lines(TIME.sub("TIME", as_upstream(side.output))) for side in (theirs, ours)]
    if version == "3.0.0":      # crm_attribute keeps the two blanks of 2.1.5, which agents count
        outputs = [[line.replace("  name=", " name=") for line in lines] for lines in outputs]
    printed = compare.delta("output", *outputs) or compare.misplaced(theirs, ours, version)
    return compare.effects(form.command, theirs, ours) + printed


def judge(form, ours, run_upstream):
    """Reports one result. Returns the version that Quorate agrees with, or the name of the difference.
    run_upstream(version) gives that version's outcome. A failure is right only if no version succeeds."""
    found, versions = {}, form.versions
    if ours.status != 0:
        versions = [version for version in versions if run_upstream(version).status == 0] or versions
    for version in versions:
        found[version] = differences(form, run_upstream(version), ours, version)
        if not found[version]:
            tap.report(form.command, True)
            return version
    named = form.name and any(all(re.search(form.excused, line) for line in lines)
                              for lines in found.values())
    tap.report(form.command, named,
               ["%s: %s" % (version, line) for version, lines in found.items() for line in lines[:10]])
    return form.name if named else "failed"
