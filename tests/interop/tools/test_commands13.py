#!/usr/bin/env python3
"""What the tools have gained since Pacemaker 2.1.5 does the same in Quorate as in Debian 13's Pacemaker
3.0.0: text, XML, exit status and the CIB afterwards. Quorate's XML output is valid by both stacks' schemas.

test_commands13.py [-f] [-s SUBJECT] [PATTERN...]    only that subject, and what matches a pattern

The machinery, the cluster and the ways to run a command are those of test_commands.py. Each file
commands13/SUBJECT.txt has one-line shell commands, which may begin with:

    differs:    it does not do the same, for the reason in the comment above it
    shadow:     the CIB is in a shadow copy, not in a file
    live:       the CIB is in Quorate's pacemaker-based, on both sides

$CIB is the CIB's file and $CASES the folder commands13, for a subject's own input. A daemon is called by its
name. Whole XML results that a command prints are validated; "valid" is a filter that validates its input
before a pipe cuts it down. Speaks TAP, one test a tool."""
import getopt
import glob
import json
import os
import re
import subprocess
import sys
import tempfile

from lib import additions, option_versions, tap, tree, upstream
import command_sides as base

CASES = base.here + '/commands13'
DIFFERS = 'differs: '
DAEMONS = ('pacemaker-attrd pacemaker-based pacemaker-controld pacemaker-execd pacemaker-fenced '
           'pacemaker-schedulerd pacemakerd').split()
RESULT = re.compile(r'^<pacemaker-result .*?^</pacemaker-result>$', re.DOTALL | re.MULTILINE)


def write_script(path, text):
    with open(path, 'w', encoding='utf8') as f:
        f.write(f'#!/bin/sh\n{text}\n')
    os.chmod(path, 0o755)


class Side(base.Side):
    release = 'trixie'
    as_upstream = staticmethod(additions.as_3_0_0)

    def __init__(self, name, folder):
        super().__init__(name, folder)
        self.env.update(CASES=CASES, UNKNOWN_OPTIONS=option_versions.unknown_to('3.0.0'))
        self.results = {}       # whole XML result: the first command that printed it
        write_script(folder + '/tools/valid', f'tee "$(mktemp {folder}/result.XXXXXX)"')

    def upstream_tools(self, oracle):
        """Programs run with Debian 13's C library, which the shell's other commands must not get."""
        tools = self.folder + '/tools'
        os.mkdir(tools)
        for program in glob.glob(oracle + '/usr/sbin/*') + glob.glob(oracle + '/usr/lib/pacemaker/*'):
            name = os.path.basename(program)
            with open(program, 'rb') as f:
                is_script = f.read(2) == b'#!'
            os.symlink(program if is_script else upstream.command(name, self.release)[0], f'{tools}/{name}')
        return tools, []

    def own_tools(self):
        tools = super().own_tools()
        for name in DAEMONS:
            if not os.path.exists(f'{tools}/{name}'):
                os.symlink(tree.named(name), f'{tools}/{name}')
        return tools

    def clean(self, text):
        self.printed += RESULT.findall(text.decode('utf8', 'replace'))
        return super().clean(text)

    def run(self, command, env):
        self.printed = []
        did = super().run(command, env)
        for path in glob.glob(self.folder + '/result.*'):
            with open(path, encoding='utf8') as f:
                self.printed.append(f.read())
            os.remove(path)
        for result in self.printed:
            self.results.setdefault(self.as_upstream(result), command)
        return did

    def run_all(self, commands):
        did = super().run_all(commands)
        with open(self.folder + '/results.json', 'w', encoding='utf8') as f:
            json.dump(self.results, f)
        return did


def invalid(folder):
    """What is wrong with the XML results of a side. No listed difference excuses that."""
    with open(folder + '/results.json', encoding='utf8') as f:
        results = json.load(f)
    commands = {}
    for number, (result, command) in enumerate(results.items()):
        with open(f'{folder}/{number}.xml', 'w', encoding='utf8') as f:
            f.write(result)
        commands[f.name] = command
    schemas = upstream.root('trixie') + '/usr/share/pacemaker/api', tree.source('xml/api')
    for schema in schemas if commands else ():
        said = subprocess.run(['xmllint', '--noout', '--relaxng', schema + '/api-result.rng', *commands],
                              capture_output=True, encoding='utf8', errors='replace').stderr.splitlines()
        for path, command in commands.items():
            if path + ' validates' not in said:
                yield f'{command}: {schema}: ' + next((line for line in said if path in line), said[0])


def with_way(line):
    line = line.removeprefix(DIFFERS)
    return line if line.split(': ')[0] in base.WAYS else 'file: ' + line


def read_cases(subject):
    """All commands, and those of them that differ."""
    lines = [line for path in sorted(glob.glob(f'{CASES}/{subject}.txt')) for line in base.read_lines(path)]
    if not lines:
        raise SystemExit(f'{CASES}/{subject}.txt has no commands')
    return [with_way(line) for line in lines], {with_way(line) for line in lines if line.startswith(DIFFERS)}


def main():
    options, patterns = getopt.getopt(sys.argv[1:], 'fs:', ['side='])
    options = dict(options)
    if '--side' in options:
        folder, subject, *patterns = patterns
        base.one_side(Side, options['--side'], folder, base.select_commands(read_cases(subject)[0], patterns))
        return 0
    subject = options.get('-s', '*')
    differing = read_cases(subject)[1]
    upstream.root('trixie')
    with tempfile.TemporaryDirectory(prefix='commands13.') as folder:
        base.make_cib(folder)
        results = base.run_sides(folder, [subject, *(patterns or [''])])
        base.report(*results, '-f' in options, dict.fromkeys(differing, set()))
        tap.empty('XML results are valid', list(invalid(folder + '/ours')))
    return tap.finish()


if __name__ == '__main__':
    sys.exit(main())
