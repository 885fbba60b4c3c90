#!/usr/bin/env python3
# check: full, 240 s: --sample
# check: rest all-cases, 400 s: --version 2.1.5 '^live: '
"""One-line commands of every tool do the same with Quorate as with Pacemaker 2.1.5 or 3.0.0: text, XML, exit
status and the CIB afterwards.

test_commands.py [-f] [--version V] [PATTERN...]    what matches, as "^file: crm_mon"; -f shows all details
test_commands.py --sample    for 2.1.5, in a shadow copy only what names one, or is listed as different

The commands are the part "options" of twin/forms/forms.txt, and commands/cib.xml is their cluster. A command
for 2.1.5 runs with the CIB in a file and in a shadow copy; with our pacemaker-based, too, when a pattern such
as "^live: " asks for it, as that takes longer. Both sides run at the same time, in namespaces of their own.
Speaks TAP, one test a tool."""
import getopt
import re
import sys
import tempfile

from lib import faults, tap, upstream
from lib.twin import forms
from command_sides import Side, make_cib, one_side, report, run_sides, select_commands
import command_sides13

SIDES = {'2.1.5': Side, '3.0.0': command_sides13.Side}


def forms_for(version):
    return [form for form in forms.of_part('options') if (form.version or '2.1.5') == version]


def listed_differences():
    """{command: what may differ}, and the names that the list cites."""
    listed, names = {}, []
    for form in forms_for('2.1.5'):
        for name, text in form.marks:
            way, colon, what = text.rpartition(': ')
            listed[way + colon + form.command] = set(what.split(', '))
            names.append(name)
    return listed, names


def sample(listed):
    """Patterns. A listed command runs in both ways, since it may differ in only one."""
    different = '|'.join(re.escape(entry.removeprefix('shadow: ')) for entry in listed)
    return ['^file: ', '^shadow: .*shadow', f'^shadow: ({different})$']


def compare_with_2_1_5(folder, options, patterns):
    listed, names = listed_differences()
    patterns = sample(listed) if '--sample' in options else patterns or ['^(file|shadow): ']
    report(*run_sides(folder, ['2.1.5', *patterns]), '-f' in options, listed)
    tap.empty('doc/differences.md has every cited name', faults.unknown_differences(names))


def compare_with_3_0_0(folder, options, patterns):
    upstream.root('trixie')     # there is no network inside
    listed = {f'{way}: {form.command}': set() for form in forms_for('3.0.0') if form.differs
              for way in form.places}
    report(*run_sides(folder, ['3.0.0', *(patterns or [''])]), '-f' in options, listed)
    tap.empty('XML results are valid', list(command_sides13.invalid(folder + '/ours')))


def main():
    options, patterns = getopt.getopt(sys.argv[1:], 'f', ['side=', 'sample', 'version='])
    options = dict(options)
    if '--side' in options:
        folder, version, *patterns = patterns
        one_side(SIDES[version], options['--side'], folder, select_commands(forms_for(version), patterns))
        return 0
    if options.get('--version') not in (None, *SIDES):
        raise SystemExit(f'--version takes {" or ".join(SIDES)}')
    for version, compare in ('2.1.5', compare_with_2_1_5), ('3.0.0', compare_with_3_0_0):
        if options.get('--version', version) == version:
            tap.note('Pacemaker ' + version)
            with tempfile.TemporaryDirectory(prefix='commands.') as folder:
                make_cib(folder)
                compare(folder, options, patterns)
    return tap.finish()


if __name__ == '__main__':
    sys.exit(main())
