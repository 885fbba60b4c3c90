#!/usr/bin/env python3
# check: full, 240 s: --sample
# check: rest all-cases, 170 s: --version 2.1.5 '^shadow: '
# check: rest all-cases, 400 s: --version 2.1.5 '^live: '
"""One-line commands of every tool do the same with Quorate as with Pacemaker 2.1.5 or 3.0.0: text, XML, exit
status and the CIB afterwards.

test_commands.py [-f] [--version V] [PATTERN...]    what matches, as "^file: crm_mon"; -f shows all details
test_commands.py --sample    for 2.1.5, in a shadow copy only what names one, or is listed as different

commands/commands.txt has the commands and commands/cib.xml the cluster; commands/differences.txt lists each
command that differs from 2.1.5, with what differs and the name of the difference. A command for 2.1.5 runs
with the CIB in a file and in a shadow copy; with our pacemaker-based, too, when a pattern such as "^live: "
asks for it, as that takes longer. Both sides run at the same time, in namespaces of their own. Speaks TAP,
one test a tool."""
import getopt
import re
import sys
import tempfile

from lib import faults, tap, upstream
from command_sides import WAYS, Side, here, make_cib, one_side, read_lines, report, run_sides, select_commands
import command_sides13

SIDES = {'2.1.5': Side, '3.0.0': command_sides13.Side}
DIFFERS = 'differs: '


def lines_for(version):
    sections, lines = {}, None
    for line in read_lines(here + '/commands/commands.txt'):
        if line.startswith('== '):
            lines = sections.setdefault(line.removeprefix('== '), [])
        else:
            lines.append(line)
    if set(sections) != set(SIDES):
        raise SystemExit(f'commands.txt must have the sections {", ".join(SIDES)}')
    return sections[version]


def with_way(line):
    """Of a line for 3.0.0."""
    line = line.removeprefix(DIFFERS)
    return line if line.split(': ')[0] in WAYS else 'file: ' + line


def read_differences(path):
    """{command: what may differ}, and the names that the file cites."""
    listed, names = {}, []
    for line in read_lines(path):
        if line.startswith('['):
            names.append(line[1:line.index(']')])
        else:
            what, command = line.split(' | ', 1)
            listed[command] = set(what.split(', '))
    return listed, names


def sample(listed):
    """Patterns. A listed command runs in both ways, since it may differ in only one."""
    different = '|'.join(re.escape(entry.removeprefix('shadow: ')) for entry in listed)
    return ['^file: ', '^shadow: .*shadow', f'^shadow: ({different})$']


def compare_with_2_1_5(folder, options, patterns):
    listed, names = read_differences(here + '/commands/differences.txt')
    patterns = sample(listed) if '--sample' in options else patterns or ['^(file|shadow): ']
    report(*run_sides(folder, ['2.1.5', *patterns]), '-f' in options, listed)
    tap.empty('doc/differences.md has every cited name', faults.unknown_differences(names))


def compare_with_3_0_0(folder, options, patterns):
    upstream.root('trixie')     # there is no network inside
    listed = {with_way(line): set() for line in lines_for('3.0.0') if line.startswith(DIFFERS)}
    report(*run_sides(folder, ['3.0.0', *(patterns or [''])]), '-f' in options, listed)
    tap.empty('XML results are valid', list(command_sides13.invalid(folder + '/ours')))


def main():
    options, patterns = getopt.getopt(sys.argv[1:], 'f', ['side=', 'sample', 'version='])
    options = dict(options)
    if '--side' in options:
        folder, version, *patterns = patterns
        lines = lines_for(version) if version == '2.1.5' else map(with_way, lines_for(version))
        one_side(SIDES[version], options['--side'], folder, select_commands(lines, patterns))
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
