"""Runs a tool of upstream and Quorate's with the same arguments, and compares all that they do."""
import re
import shutil
import subprocess
import tempfile

from lib import additions, tap, tree, upstream

environment = tree.environment(TZ='UTC', LC_ALL='C.UTF-8')
for name in ('CIB_file', 'CIB_shadow', 'CIB_user'):
    environment.pop(name, None)


def clean(text):
    """Without moments, the tool's path, the reference's messages about itself, names of its functions, and
    the line in which ours say what is wrong with a text that they cannot parse."""
    text = re.sub(r'request="\S*/', 'request="', additions.as_2_1_5(text))
    text = re.sub(r'(cib-last-written|last-granted)="(\w{3} [^"]*|1[789]\d{8})"', r'\1=""', text)
    text = re.sub(r'(?m)^(Written|Implemented) by .*', 'WHOSE', text)
    noise = re.compile(r'\((unpack_resources|log_assertion_as)\)|Schema validation of|'
                       r'.* validity error : |(\S+: )?line \d+: |no text$')
    lines = (line for line in text.splitlines() if not noise.match(line))
    return '\n'.join(re.sub(r'^\(\w+\) \t', '', line) for line in lines).rstrip('\n')


def run(theirs, tool, arguments, more):
    command = upstream.command(tool) if theirs else [tree.named(tool)]
    p = subprocess.run(command + arguments, env=dict(environment, **more), stdin=subprocess.DEVNULL,
                       capture_output=True, text=True, timeout=600)
    return p.returncode, clean(p.stdout), clean(p.stderr)


def compare(tool, group, commands, cib=None, **more):
    """Each command on a fresh copy of the CIB."""
    folder = tempfile.mkdtemp(prefix='tool-output.')
    details = ''
    for arguments in commands:
        found = []
        for theirs in (True, False):
            path = folder + '/cib.xml'
            if cib is not None:
                with open(path, 'w', encoding='utf8') as f:
                    f.write(cib)
                more['CIB_file'] = path
            output = run(theirs, tool, arguments, more)
            if cib is not None:
                with open(path, encoding='utf8') as f:
                    output += (clean(f.read()),)
            found.append(output)
        if found[0] != found[1]:
            details += f'{tool} {arguments}\ntheirs {found[0]}\nours   {found[1]}\n'
    shutil.rmtree(folder)
    tap.report(f'{tool}: {group}', not details, details.splitlines()[:40])
