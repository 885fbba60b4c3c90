"""Runs one-line commands with upstream's tools and with Quorate's, and compares what they do."""
import calendar
import difflib
import functools
import glob
import itertools
import json
import os
import re
import shutil
import subprocess
import sys
import time

from lib import additions, tap, tree, upstream
from lib.tree import BUILD as build, SOURCE as source

here = os.path.dirname(os.path.abspath(__file__))
WAYS = ('file', 'shadow', 'live')
LIMIT = 60      # seconds a command may take; far above what any needs
FOLDERS = ('.', 'tools', 'tools/cib', 'tools/cluster', 'corosync', 'corosync/engine')

EMPTY = ('<cib validate-with="pacemaker-3.7" crm_feature_set="3.16.1" admin_epoch="0" epoch="0" '
         'num_updates="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration>'
         '<status/></cib>')

# moments, and what a CIB says about who changed it last
MOMENT = re.compile(r'\b(Mon|Tue|Wed|Thu|Fri|Sat|Sun) (Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) '
                    r'[ \d]\d \d\d:\d\d:\d\d( \w+)? \d{4}( [+-]\d{4})?')
# the same as the CIB and XML have it: a date or seconds, if it is near the present
STAMP = re.compile(r'\b\d{4}-\d\d-\d\d \d\d:\d\d:\d\dZ|\b\d{10}\b')
VOLATILE = re.compile(r' (cib-last-written|update-origin|update-client|update-user|crm-debug-origin)="[^"]*"')
# what the reference's libraries say about themselves on standard error
NOISE = re.compile(r'\(?\w+(@\w+\.c:\d+)?\)? ?\t| *$|generic plugin load failed')

HELP = re.compile(r'Usage:|\S+ - \w|crm_shadow: |\s*-\S.*--help|corosync-\S+ \[')
# corosync's usage: the letters are compared, the prose behind them is each stack's own
OPTION_PROSE = re.compile(r'^(\s+-\w +: ).*')


# ---- the commands ----

def select_commands(forms, patterns):
    """{way: [command]} in their order."""
    return {way: [form.command for form in forms if way in form.places
                  and any(re.search(pattern, f'{way}: {form.command}') for pattern in patterns)]
            for way in WAYS}


def tool_of(command):
    return next(word for word in re.split(r'[\s|]+', command) if re.fullmatch(r'[a-z]\w+(-\w+)*', word)
                and word != 'echo')


@functools.cache
def hide_moments(line):
    """Cached, since most lines of a CIB come again after each command."""
    now = time.time()

    def hide(match):
        stamp = match[0]
        when = int(stamp) if stamp.isdigit() else calendar.timegm(time.strptime(stamp, '%Y-%m-%d %H:%M:%SZ'))
        return 'MOMENT' if abs(when - now) < 2 * 86400 else stamp
    return STAMP.sub(hide, MOMENT.sub('MOMENT', line))


# ---- one side, in namespaces of its own ----

class Side:
    release = 'bookworm'
    as_upstream = staticmethod(additions.as_2_1_5)

    def __init__(self, name, folder):
        self.folder = folder
        self.env = {'LC_ALL': 'C', 'TZ': 'UTC', 'HOME': folder, 'CIB_shadow_dir': folder, 'EDITOR': 'true',
                    'PCMK_logfile': 'none'}
        if name == 'theirs':
            oracle = upstream.root(self.release)
            tools, libraries = self.upstream_tools(oracle)
            self.env['PCMK_schema_directory'] = oracle + '/usr/share/pacemaker'
        else:
            libraries = [tree.CLIENT_LIBRARIES]
            tools, self.env['PCMK_schema_directory'] = self.own_tools(), tree.SCHEMAS
        self.env['PATH'] = f'{tools}:/usr/bin:/bin'
        self.install_agents()
        self.env['LD_LIBRARY_PATH'] = ':'.join(libraries)
        with open(folder + '/../cib.xml', encoding='utf8') as f:
            self.cib = f.read()
        self.epoch = 0      # the admin_epoch of the daemon's CIB before a command

    def upstream_tools(self, oracle):
        """The folder of upstream's programs, and those of their libraries."""
        return oracle + '/usr/sbin', glob.glob(f'{oracle}/usr/lib/*-linux-*') + [f'{oracle}/usr/lib']

    def own_tools(self):
        """The programs of the build tree and the scripts of the source tree, in one folder."""
        tools = self.folder + '/tools'
        os.mkdir(tools)
        found = {}
        for top, folder, more in itertools.product((source, build), FOLDERS, ('', '.libs/')):
            for program in glob.glob(f'{top}/{folder}/{more}*'):
                name = os.path.basename(program)
                if '.' not in name and os.path.isfile(program) and os.access(program, os.X_OK):
                    found[name] = program
        for name, program in found.items():
            os.symlink(program, f'{tools}/{name}')
        return tools

    def install_agents(self):
        """Ours for both sides, where agents are looked for."""
        folder = '/usr/lib/ocf/resource.d/pacemaker'
        os.makedirs(folder, exist_ok=True)
        for agent in ('Dummy', 'Stateful'):
            shutil.copy(f'{source}/agents/ocf/{agent}', folder)
            os.chmod(f'{folder}/{agent}', 0o755)

    def run(self, command, env):
        work = self.folder + '/work'
        os.mkdir(work)
        p = subprocess.Popen(['bash', '-c', command], env=env, cwd=work, stdin=subprocess.DEVNULL,
                             stdout=subprocess.PIPE, stderr=subprocess.PIPE, start_new_session=True)
        try:
            out, errors = p.communicate(timeout=LIMIT)
            status = p.returncode
        except subprocess.TimeoutExpired:
            os.killpg(p.pid, 9)
            out, errors = p.communicate()
            status = 'no end'
        shutil.rmtree(work)
        return status, self.clean(out), self.clean(errors)

    def clean(self, text):
        text = text.decode('utf8', 'replace').replace(self.folder, 'FOLDER')
        return list(map(hide_moments, self.as_upstream(text).splitlines()))

    def in_file(self, command):
        path = self.folder + '/cib.xml'
        return self.in_copy(command, path, {'CIB_file': path})

    def in_shadow(self, command):
        return self.in_copy(command, self.folder + '/shadow.x', {'CIB_shadow': 'x'})

    def in_copy(self, command, path, variable):
        for left in glob.glob(self.folder + '/shadow.*'):       # by the command before
            os.remove(left)
        with open(path, 'w', encoding='utf8') as f:
            f.write(self.cib)
        result = self.run(command, dict(self.env, CIB=path, **variable))
        try:
            with open(path, encoding='utf8', errors='replace') as f:
                return result, f.read()
        except FileNotFoundError:
            return result, 'no CIB'

    def start_daemon(self):
        # in memory: a change waits until it is written
        os.makedirs('/run/cib')
        subprocess.run(['chown', '-R', 'hacluster:haclient', '/run/cib'], check=True)
        # ours for both: alone, Debian's changes nothing
        env = dict(self.env, LD_LIBRARY_PATH=tree.CLIENT_LIBRARIES, PCMK_schema_directory=tree.SCHEMAS)
        subprocess.Popen([tree.program('cib/pacemaker-based'), '-s', '-r', '/run/cib'], env=env,
                         stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        for _ in range(600):
            if subprocess.run(['cibadmin', '-Q'], env=self.env, capture_output=True).returncode == 0:
                return
            time.sleep(.1)
        raise SystemExit('the daemon does not start')

    def replace_cib(self, text):
        path = self.folder + '/cib.xml'
        with open(path, 'w', encoding='utf8') as f:
            f.write(text)
        p = subprocess.run(['cibadmin', '-R', '-x', path], env=self.env, capture_output=True, text=True)
        if p.returncode != 0:
            raise SystemExit(f'the CIB cannot be set back: {p.stderr}')

    def in_daemon(self, command):
        """The daemon's CIB is set back when the command before has changed it."""
        if self.changed:
            self.epoch += 10    # above what any command makes of it
            # by way of another configuration, so that the epoch is always counted alike
            self.replace_cib(EMPTY.replace('admin_epoch="0"', f'admin_epoch="{self.epoch - 1}"'))
            self.replace_cib(self.cib.replace('admin_epoch="0"', f'admin_epoch="{self.epoch}"', 1))
            self.base = self.query()
        status, *texts = self.run(command, dict(self.env, CIB=self.folder + '/cib.xml'))
        own = f'admin_epoch="{self.epoch}"'
        result = (status, *([line.replace(own, 'admin_epoch="0"') for line in text] for text in texts))
        after = self.query()
        self.changed = after != self.base
        return result, after

    def query(self):
        text = subprocess.run(['cibadmin', '-Q'], env=self.env, capture_output=True, text=True).stdout
        return re.sub(r'admin_epoch="(\d+)"', lambda m: f'admin_epoch="{int(m[1]) - self.epoch}"', text, 1)

    def run_all(self, commands):
        results = {}
        self.changed = True
        for way in WAYS:
            if way == 'live' and commands[way]:
                self.start_daemon()
            for command in commands[way]:
                run = self.in_daemon if way == 'live' else self.in_shadow if way == 'shadow' else self.in_file
                did, after = run(command)
                after = VOLATILE.sub('', after)
                changed = list(map(hide_moments, after.splitlines())) if after != self.cib else None
                results[f'{way}: {command}'] = did + (changed,)
        return results


def one_side(side, name, folder, commands):
    with open(f'{folder}/{name}.json', 'w', encoding='utf8') as f:
        json.dump(side(name, f'{folder}/{name}').run_all(commands), f)


# ---- both sides ----

def make_cib(folder):
    """Lets the reference's simulator run the cluster until everything is where it belongs."""
    run = [*upstream.command('crm_simulate'), '-S', '-Q', '-O']
    first, settled = folder + '/first.xml', folder + '/cib.xml'
    configured = here + '/commands/cib.xml'
    for more in ([first, '-x', configured, '-F', 'broken_start_0@annex=1'], [settled, '-x', first]):
        subprocess.run(run + more, check=True, capture_output=True)
    with open(folder + '/cib.xml', encoding='utf8') as f:
        text = VOLATILE.sub('', f.read())
    with open(folder + '/cib.xml', 'w', encoding='utf8') as f:
        f.write(text)


def texts(result):
    """What was printed and the errors, without noise. A tool's help, in its own words, is one line here."""
    found = [result[1], [line for line in result[2] if not NOISE.match(line)]]
    found = [[OPTION_PROSE.sub(r'\1', line) for line in lines] for lines in found]
    for lines in found:
        helps = [number for number, line in enumerate(lines) if HELP.match(line)]
        if helps:
            lines[min(helps):] = ['(help)']
    # scripts and some tools of the reference print it on standard output
    if ['(help)'] in found or [] in found and '(help)' in found[0] + found[1]:
        return [], found[0] + found[1]
    return found


def crashed(status):
    return status != 'no end' and (status < 0 or status > 128)


def compare(theirs, ours):
    """Lines that show what differs; none when nothing does, and none when Debian's crashes."""
    found = []
    if crashed(theirs[0]):
        return found
    if theirs[0] != ours[0]:
        found.append(f"status: Debian's {theirs[0]}, ours {ours[0]}")
    printed, own = texts(theirs), texts(ours)
    for what, a, b in (('output', printed[0], own[0]), ('errors', printed[1], own[1]),
                       ('CIB', theirs[3] or [], ours[3] or [])):
        if a != b:
            delta = [line for line in difflib.unified_diff(a, b, lineterm='', n=0)][2:]
            found += [f"{what}: {'theirs' if line[0] == '-' else 'ours  '} {line[1:]}"
                      for line in delta if not line.startswith('@@')]
    return found


def run_sides(folder, patterns):
    environment = dict(os.environ, top_builddir=build)
    sides = []
    for name in ('theirs', 'ours'):
        os.mkdir(f'{folder}/{name}')
        command = [here + '/../private.sh', sys.executable, os.path.abspath(sys.argv[0]),
                   '--side', name, folder]
        sides.append(subprocess.Popen(command + patterns, env=environment))
    statuses = [side.wait() for side in sides]
    if 77 in statuses:
        tap.skip_all('needs root and namespaces')
    if any(statuses):
        raise SystemExit('one side did not end well')
    results = []
    for name in ('theirs', 'ours'):
        with open(f'{folder}/{name}.json', encoding='utf8') as f:
            results.append(json.load(f))
    return results


def aspects(found):
    """What differs, in the words of forms.txt."""
    return {re.sub(r"^status: Debian's (.*), ours ", r'status \1/', line).split(':')[0] for line in found}


def report(theirs, ours, full, listed):
    """listed: {command: what differs}; an empty set stands for anything."""
    tools, differing = {}, {}
    for key in theirs:
        command = key.split(': ', 1)[1]
        found = compare(theirs[key], ours[key])
        ended = ours[key][0]
        runs = tools.setdefault(tool_of(command), [0, []])
        runs[0] += 1
        entry = key if key in listed else command
        differing.setdefault(entry, set()).update(aspects(found))
        if ended == 'no end' or crashed(ended):
            runs[1].append(f'{key}: ours ended with {ended}')
        if found and (entry not in listed or listed[entry] and aspects(found) - listed[entry]):
            runs[1] += [f"{', '.join(sorted(aspects(found)))} | {key}"]
            runs[1] += ['    ' + line[:None if full else 200] for line in found[:None if full else 8]]
    for tool, (count, lines) in tools.items():
        tap.empty(f'{count} runs of {tool}', lines)
    # most differ in a file already: whether they do with a daemon as well says nothing
    ran = set(theirs) | {key.split(': ', 1)[1] for key in theirs if not key.startswith('live: ')}
    gone = {entry: listed[entry] - differing[entry] for entry in ran & set(listed) & set(differing)
            if listed[entry] - differing[entry] or not differing[entry]}
    tap.empty('every listed difference is there',
              [f"{', '.join(sorted(what))} | {entry}" for entry, what in sorted(gone.items())])
