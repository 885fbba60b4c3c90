"""The two sides of test_commands.py for Pacemaker 3.0.0, and the validation of their XML results."""
import glob
import json
import os
import re
import subprocess

from lib import additions, option_versions, tree, upstream
import command_sides as base

CASES = base.here + '/commands'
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
