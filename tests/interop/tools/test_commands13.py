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
import os
import re
import subprocess
import sys
import tempfile

from lib import additions
import test_commands as base

sys.path.append(base.source + '/tests/lab')
from lib import option_versions      # noqa: E402

CASES = base.here + '/commands13'
DIFFERS = 'differs: '
DAEMONS = {'pacemaker-attrd': 'pacemaker/attrd', 'pacemaker-based': 'cib',
           'pacemaker-controld': 'pacemaker/crmd', 'pacemaker-execd': 'lrmd', 'pacemaker-fenced': 'stonithd',
           'pacemaker-schedulerd': 'pengine', 'pacemakerd': 'pacemaker/pacemakerd'}
RESULT = re.compile(r'^<pacemaker-result .*?^</pacemaker-result>$', re.DOTALL | re.MULTILINE)
INVALID = 'not valid: '


def schemas(oracle):
    return [oracle + '/usr/share/pacemaker/api/api-result.rng', base.source + '/xml/api/api-result.rng']


def write_script(path, text):
    with open(path, 'w', encoding='utf8') as f:
        f.write(f'#!/bin/bash\n{text}\n')
    os.chmod(path, 0o755)


class Side(base.Side):
    as_upstream = staticmethod(additions.as_3_0_0)

    def __init__(self, name, folder):
        super().__init__(name, folder)
        self.env.update(CASES=CASES, UNKNOWN_OPTIONS=option_versions.unknown_to('3.0.0'))
        self.schemas = schemas(os.environ['ORACLE']) if name == 'ours' else []
        write_script(folder + '/tools/valid', f'tee "$(mktemp {folder}/result.XXXXXX)"')

    def upstream_tools(self, oracle):
        """Programs run with Debian 13's C library, which the shell's other commands must not get."""
        tools = self.folder + '/tools'
        os.mkdir(tools)
        for program in glob.glob(oracle + '/usr/sbin/*') + glob.glob(oracle + '/usr/lib/pacemaker/*'):
            name = os.path.basename(program)
            with open(program, 'rb') as f:
                is_script = f.read(2) == b'#!'
            if is_script:
                os.symlink(program, f'{tools}/{name}')
            else:
                write_script(f'{tools}/{name}', f'exec {base.here}/../oracle13.sh --run {name} "$@"')
        return tools, []

    def own_tools(self):
        tools = super().own_tools()
        for name, folder in DAEMONS.items():
            if not os.path.exists(f'{tools}/{name}'):
                os.symlink(f'{base.build}/{folder}/{name}', f'{tools}/{name}')
        return tools

    def clean(self, text):
        self.results += RESULT.findall(text.decode('utf8', 'replace'))
        return super().clean(text)

    def run(self, command, env):
        """What is wrong with an XML result is added to the errors."""
        self.results = []
        status, out, errors = super().run(command, env)
        for path in glob.glob(self.folder + '/result.*'):
            with open(path, encoding='utf8') as f:
                self.results.append(f.read())
            os.remove(path)
        for result in self.results:
            for schema in self.schemas:
                p = subprocess.run(['xmllint', '--noout', '--relaxng', schema, '-'],
                                   input=self.as_upstream(result), capture_output=True, encoding='utf8')
                if p.returncode != 0:
                    errors.append(f'{INVALID}{schema}: {p.stderr.splitlines()[0]}')
        return status, out, errors


def with_way(line):
    line = line.removeprefix(DIFFERS)
    return line if line.split(': ')[0] in base.WAYS else 'file: ' + line


def read_cases(subject):
    """All commands, and those of them that differ."""
    lines = [line for path in sorted(glob.glob(f'{CASES}/{subject}.txt')) for line in base.read_lines(path)]
    if not lines:
        raise SystemExit(f'{CASES}/{subject}.txt has no commands')
    return [with_way(line) for line in lines], {with_way(line) for line in lines if line.startswith(DIFFERS)}


def take_invalid(results):
    """Moves the complaints of the validation out of the results: no listed difference excuses them."""
    found = []
    for key, (_, _, errors, _) in results.items():
        found += [f'{key}: {line}' for line in errors if line.startswith(INVALID)]
        errors[:] = [line for line in errors if not line.startswith(INVALID)]
    return found


def main():
    options, patterns = getopt.getopt(sys.argv[1:], 'fs:', ['side='])
    options = dict(options)
    if '--side' in options:
        folder, subject, *patterns = patterns
        base.one_side(Side, options['--side'], folder, base.select_commands(read_cases(subject)[0], patterns))
        return
    subject = options.get('-s', '*')
    differing = read_cases(subject)[1]
    found = [subprocess.run([f'{base.here}/../{name}.sh'], capture_output=True, text=True)
             for name in ('oracle', 'oracle13')]
    if any(p.returncode != 0 for p in found):
        print("1..0 # SKIP Debian's packages cannot be had")
        return
    with tempfile.TemporaryDirectory(prefix='commands13.') as folder:
        base.make_cib(found[0].stdout.strip(), folder)
        results = base.run_sides(found[1].stdout.strip(), folder, [subject, *(patterns or [''])])
    if results is None:
        print('1..0 # SKIP needs root and namespaces')
        return
    invalid = take_invalid(results[1])
    count = base.report(*results, '-f' in options, dict.fromkeys(differing, set()), more_tests=1)
    print(f'{"not ok" if invalid else "ok"} {count + 1} - XML results are valid')
    for line in invalid:
        print(f'#   {line}')


if __name__ == '__main__':
    main()
