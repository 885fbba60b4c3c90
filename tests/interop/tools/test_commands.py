#!/usr/bin/env python3
# check: full, 190 s: --sample
# check: rest all-cases, 330 s
# check: rest all-cases, 400 s: '^live: '
"""One-line commands of every tool do with ours what they do with Debian's: text, XML, exit status and the CIB
afterwards are the same.

test_commands.py [-f] [PATTERN...]    what matches a pattern, as "^file: crm_mon"; -f shows all that differs
test_commands.py --sample             in a shadow copy only what names one, or is listed as different

commands/commands.txt has the commands and commands/cib.xml the cluster; commands/differences.txt lists each
command that differs, with what differs and the name of the difference. A command runs with the
CIB in a file and in a shadow copy; with our pacemaker-based, too, when a pattern such as "^live: " asks for
it, as that takes longer. Both sides run at the same time, in namespaces of their own. Speaks TAP, one test a
tool."""
import getopt
import re
import sys
import tempfile

from lib import faults, tap
from command_sides import Side, here, make_cib, one_side, read_lines, report, run_sides, select_commands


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


def main():
    options, patterns = getopt.getopt(sys.argv[1:], 'f', ['side=', 'sample'])
    options = dict(options)
    if '--side' in options:
        commands = select_commands(read_lines(here + '/commands/commands.txt'), patterns[1:])
        one_side(Side, options['--side'], patterns[0], commands)
        return 0
    listed, names = read_differences(here + '/commands/differences.txt')
    if '--sample' in options:
        patterns = sample(listed)
    with tempfile.TemporaryDirectory(prefix='commands.') as folder:
        make_cib(folder)
        results = run_sides(folder, patterns or ['^(file|shadow): '])
    report(*results, '-f' in options, listed)
    tap.empty('doc/differences.md has every cited name', faults.unknown_differences(names))
    return tap.finish()


if __name__ == '__main__':
    sys.exit(main())
