#!/usr/bin/env python3
"""Two nodes, our pacemaker-based on one, Debian's on the other: after random changes made with either tool on
either node both hold the same configuration and status, to the byte; sync, upgrade, the repair of a copy and
access control work in both directions.

CIB_SEED: the random story (default 1). Speaks TAP."""
import os
import re
import sys

from lib import tap, upstream
from lib.hosts import by_hand
from lib.hosts.by_hand import eventually

import cib_access
from cib_random import Random

PROBE = '/opt/cib_probe'
# A request of a user, made in a copy of a configuration; its status and what becomes of the copy
IN_FILE = """echo "$1" >/run/access.xml; export CIB_file=/run/access.xml CIB_user=$2; shift 2
"$@" >/dev/null 2>&1; status=$?; CIB_user= cibadmin -Q; exit $status"""
hosts = by_hand.Hosts('t-mixed-cib', ['ours', 'debian'], by_hand.parser().parse_args().build)
on = hosts.on
last_read = {}          # node: its copy, which is still the same after wait_equal()


def result(good, name, details=''):
    tap.report(name, good, details.splitlines()[:40])


def start(node):
    """The CIB daemon alone; what it answers first."""
    def problem():
        status, answers[node] = on(node, 'cibadmin', '-Q', '-l')
        return status

    answers = {}
    on(node, 'chown', '-R', 'hacluster:haclient', '/var/lib/pacemaker')       # Debian's writes as root
    hosts.start(node, 'based', '/usr/lib/pacemaker/pacemaker-based')
    eventually(problem)
    return answers[node]


def cib(node, again=True):
    if again:
        last_read[node] = on(node, 'cibadmin', '-Q', '-l')[1]
    return re.sub(r' (cib-last-written|update-origin|update-client|update-user)="[^"]*"', '', last_read[node])


def wait_equal(seconds=30.0):
    """'' when both copies are the same, else how they differ."""
    def problem():
        a, b = cib(1), cib(2)
        return '' if a == b and a else f'node 1 (ours):\n{a[:800]}\nnode 2 (Debian):\n{b[:800]}'

    return eventually(problem, seconds)


def story(seed, count):
    r, (theirs,) = Random(seed), upstream.command('cibadmin')
    on(1, 'cibadmin', '-M', '-X', '<cib validate-with="none"/>')
    wait_equal()
    for step in range(count):
        node = r.r.choice([1, 2])
        # each node takes the time from its own clock: to put it back would be a change on only one of them
        present = re.sub(r' cib-last-written="[^"]*"', '', last_read[node])
        arguments = r.operation(present)
        if arguments[0] == '-Q':
            continue
        tool = r.r.choice(['cibadmin', 'cibadmin', theirs if node == 1 else 'cibadmin'])
        status, _ = on(node, tool, '-t', '10', *arguments)
        details = wait_equal()
        if details or status == 124:
            return f'step {step} on node {node}: {arguments}: {status}\n{details}'
    return ''


def restart(node, kind):
    """What it answers first, and how the copies differ in the end."""
    hosts.kill(node, 'based')
    other = 3 - node
    on(other, 'cibadmin', '-M', '-c', '-o', 'nodes', '-X', f'<node id="9" uname="while-{kind}-was-away"/>')
    first = start(node)
    on(other, 'cibadmin', '-M', '-c', '-o', 'status', '-X', f'<node_state id="{node}" uname="{kind}"/>')
    return first, wait_equal(60)


def access(node, user):
    """What a request of that user at that node does otherwise than in a file, or ''."""
    def own(text):          # no older than what is there
        return text.replace('admin_epoch="0"', 'admin_epoch="999999"')

    before, after = '', cib(1)
    for step in range(0, 42, 4):            # changes of all kinds; test_cib_access_daemon.py has the others
        if after != before:
            epoch = int(re.search(r' epoch="(\d+)"', after)[1]) + 10
            on(1, 'cibadmin', '-R', '-X', own(cib_access.cib(epoch=epoch)))
            details, before = wait_equal(), cib(1, again=False)
            if details or 'id="r1"' not in before:
                return f'the configuration cannot be set back: {details}'
            epoch = int(re.search(r' epoch="(\d+)"', before)[1])
        command = ['cibadmin'] + [own(word) for word in cib_access.requests(epoch)[step]]
        right, expected = on(1, 'bash', '-c', IN_FILE, 'bash', before, user, *command)
        status, _ = on(node, 'env', f'CIB_user={user}', *command)
        details, after = wait_equal(), cib(1, again=False)
        if status != 0 and after != before:
            details = 'refused, but the CIB is another one'
        elif re.sub('<cib [^>]*>', '', after) != re.sub('<cib [^>]*>', '', expected):
            details = f'{after[:800]}\nin a file:\n{expected[:800]}'
        if details or status != right:
            return f'{user}: {command}: {status}, in a file {right}\n{details}'
    return ''


def main():
    tap.plan(14)
    hosts.copy_program('tests/interop/cib/cib_probe', PROBE)
    hosts.start_corosync(1, 2)
    start(1)
    start(2)
    details = wait_equal()
    result(not details, 'both daemons run', details)
    for seed in (int(os.environ.get('CIB_SEED', '1')), int(os.environ.get('CIB_SEED', '1')) + 1):
        details = story(seed, 40)
        result(not details, f'random changes leave equal copies, seed {seed}', details)
    on(1, 'cibadmin', '-R', '-X',
       '<cib validate-with="pacemaker-3.0" crm_feature_set="3.16.1" admin_epoch="999999" epoch="1" '
       'num_updates="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration>'
       '<status/></cib>')
    primary = on(1, PROBE, 'cib_master')
    result(primary[0] == 0, 'ours becomes primary', primary[1])
    for user in ('section', 'nested'):
        details = access(2, user)
        result(not details, f"our primary gives user {user} of Debian's node his rights", details)
    _, details = restart(2, 'debian')
    result(not details, "our primary repairs Debian's copy", details)
    status = on(2, 'cibadmin', '-u', '-f')[0]
    details = wait_equal()
    result(status == 0 and not details and 'pacemaker-3.9' in cib(1), 'upgrade through our primary', details)
    on(1, PROBE, 'cib_slave')
    on(2, PROBE, 'cib_master')
    first, details = restart(1, 'ours')
    result('while-ours-was-away' in first, "ours serves clients when it has Debian's copy", first)
    result(not details, "Debian's primary repairs our copy", details)
    details = access(1, 'nested')
    result(not details, "Debian's primary gives a user of our node his rights", details)
    on(1, 'cibadmin', '-M', '-X', '<cib validate-with="pacemaker-3.1"/>')
    status = on(1, 'cibadmin', '-u', '-f')[0]
    details = wait_equal()
    result(status == 0 and not details and 'pacemaker-3.9' in cib(1), "upgrade through Debian's primary",
           details)
    statuses = [on(n, PROBE, 'cib_sync', target) for n in (1, 2) for target in ('n1', 'n2')]
    details = wait_equal()
    result(all(s[0] == 0 for s in statuses) and not details, 'every node sends its copy to all on request',
           f'{statuses}\n{details}')
    result(hosts.signal(1, 'based', 'TERM') and not eventually(lambda: hosts.runs(1, 'based'), 60),
           'ours leaves when the other agrees')
    return tap.finish()


with hosts:
    sys.exit(main())
