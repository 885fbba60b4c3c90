"""Chooses among the calls of forms.txt, and judges the outcomes of one."""
import collections
import re

from lib import additions, tap
from lib.twin import compare
from lib.twin import forms as listed

Form = collections.namedtuple("Form", "command versions name excused")
TIME = re.compile(r"\w{3} \w{3} [ \d]\d [\d:]{8} \d{4}|\d{4}-\d\d-\d\d [\d:.]{8,}(Z| [+-]\d\d:\d\d)")


def forms(place, only):
    for form in listed.of_part("calls"):
        if place in form.places and re.search(only, f"{form.command} #{form.version or ''}"):
            (name, excused), = form.marks or [(None, None)]
            versions = (form.version,) if form.version else tuple(listed.VERSIONS.values())
            yield Form(form.command, versions, name, excused)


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
