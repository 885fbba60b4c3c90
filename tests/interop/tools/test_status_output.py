#!/usr/bin/env python3
# check: full, 60 s
# check: rest all-cases, 200 s
"""Our crm_mon and crm_resource beside Debian's on the recorded cluster states: what they print must be equal.

Every STATUS_STEP-th state is shown in every form (default 40; 1: all). Speaks TAP, one test a form."""
import glob
import os
import re
import subprocess
import sys
import tempfile

from lib import additions, tap, tree, upstream
from lib.cibs import primitive
from lib.sched import written_states
from lib.sched.case import plain_states

step = int(os.environ.get('STATUS_STEP', '40'))
FORMS = [('crm_mon', form.split()) for form in (
    '-1', '-1 -r', '-1 -r -R -A -f -c -L', '-1 -o -t', '-1 -n', '-1 -n -r -f', '-1 -b', '-1 -b -r',
    '-1 -n -b', '-1 -D -Q', '-1 --output-as=xml', '-1 -n --output-as=xml',
    # of each state its middle resource, which is often a member or an instance, and its first node
    '-1 -r --resource=RSC', '-1 --resource=RSC --output-as=xml', '-1 -R --include=all --node=NODE')]
FORMS += [('crm_resource', form.split()) for form in (
    '-L', '-l', '-o', '-L --output-as=xml')]
# state: the option with which Quorate adds lines to upstream's, or None for any
SHOWS_MORE = {'stop-failure-no-fencing.xml': None,             # [group-shown]
              'bug-lf-2574.xml': '--resource=RSC',             # [instances-shown]
              'bundle-replicas-change.xml': '--resource=RSC',
              '797.xml': '--node=NODE'}
# what upstream has in their place: an empty list, or a stopped instance on the node of the blocked one
IN_THEIR_PLACE = re.compile(r'No (active )?resources|<resources/>|Stopped: .* pcmk-3 ')


def clean(text):
    """Without moments, the tool's path and the messages the libraries log."""
    text = re.sub(r'request="[^"]*"|(Last updated: ).*|<last_update [^>]*>', '', additions.as_2_1_5(text))
    text = text.replace('exec=(null)ms', 'exec=0ms')
    noise = re.compile(r'\(\w+\) |Schema validation of|.* validity error : ')
    return [line for line in text.splitlines() if not noise.match(line)]


def of_state(form, state):
    """The options with names of this state."""
    with open(state, encoding='utf8', errors='replace') as f:
        text = f.read()
    resources = re.findall(r'<primitive [^>]*?\bid="([^"]+)', text)
    if re.search(r'name="globally[-_]unique" value="(true|yes|1)', text):
        resources = []      # Debian's takes the plain name for the first instance alone, ours for all
    nodes = re.findall(r'\buname="([^"]+)', text)
    return [word.replace('=RSC', '=' + (resources[len(resources) // 2] if resources else 'none'))
            .replace('=NODE', '=' + (nodes[0] if nodes else 'none')) for word in form]


def run(command, state):
    env = dict(os.environ, CIB_file=state, TZ='UTC', LC_ALL='C.UTF-8', PCMK_schema_directory=tree.SCHEMAS)
    p = subprocess.run(command, env=env, stdin=subprocess.DEVNULL, capture_output=True, timeout=600)
    return p.returncode, clean(p.stdout.decode('utf8', 'replace')), clean(p.stderr.decode('utf8', 'replace'))


def without_version(result):
    """For the recorded states, without what Quorate prints as 3.0 does: a resource in maintenance has that
    word [maintenance-shown], and a node that is leaving has no assumed feature set."""
    lines = [re.sub(r', feature set <3\.15\.1| feature_set="&lt;3\.15\.1"', '', line) for line in result[1]]
    lines = [re.sub(r'(?<=[( ])maintenance(?=[,)])', 'unmanaged', line) for line in lines]
    return result[0], lines, result[2]


def only_adds(theirs, ours):
    rest = iter(ours[1])
    lines = [line for line in theirs[1] if not IN_THEIR_PLACE.search(line)]
    return (theirs[0], theirs[2]) == (ours[0], ours[2]) and all(line in rest for line in lines)


def first_difference(theirs, ours):
    for a, b in zip(theirs[1] + theirs[2] + ['end'], ours[1] + ours[2] + ['end']):
        if a != b:
            return f'theirs: {a}\nours:   {b}'
    return f'theirs: {theirs[0]} {theirs[2]}\nours:   {ours[0]} {ours[2]}'


def generations():
    """A cluster whose nodes have different feature sets."""
    sets = {'#feature-set': '3.16.1'}, {'#feature-set': '3.20.0'}, {}
    status = ''.join(written_states.node(k, attributes=pairs) for k, pairs in enumerate(sets, 1))
    return written_states.state(primitive('w'), status)


def main():
    commands = {tool: (upstream.command(tool), [tree.named(tool)]) for tool in ('crm_mon', 'crm_resource')}
    with tempfile.TemporaryDirectory(prefix='status-output.') as folder:
        with open(plain_states(folder) + '/generations.xml', 'w', encoding='utf8') as f:
            f.write(generations())
        every = sorted(glob.glob(folder + '/scheduler/*.xml'))
        names = [*written_states.STATES, 'generations']
        written = [path for path in every if os.path.basename(path)[:-4] in names]
        states = written + [path for path in every if path not in written][::step]
        option_of = {path: SHOWS_MORE.get(os.path.basename(path), '') for path in every}
        unseen = {path for path in every if option_of[path]}
        tap.plan(len(FORMS) + 1)
        for tool, form in FORMS:
            bad, details = [], ''
            tried = states + [path for path in every if option_of[path] in form and path not in states]
            for state in tried:
                options = of_state(form, state)
                theirs, ours = (run(command + options, state) for command in commands[tool])
                if state not in written:
                    theirs, ours = without_version(theirs), without_version(ours)
                may_add = option_of[state] in (None, *form)
                if may_add and theirs != ours:
                    unseen.discard(state)
                if not (only_adds(theirs, ours) if may_add else theirs == ours):
                    bad.append(os.path.basename(state))
                    details = details or first_difference(theirs, ours)
            name = f'{len(tried)} states: {tool} {" ".join(form)}'
            tap.report(name, not bad, [details, ' '.join(bad)])
        tap.report('[instances-shown] Quorate adds lines in each state that may have them', not unseen,
                   sorted(unseen))
    return tap.finish()


sys.exit(main())
