#!/usr/bin/env python3
"""Two nodes, Quorate's pacemaker-based on one and that of Pacemaker 3.0 on the other, with values that they
spell differently: the copies stay equal through transactions, counting up and synchronisation, and either
starts from what the other has stored. Speaks TAP."""
import os
import re
import subprocess
import sys
import time

here = os.path.dirname(os.path.abspath(__file__))
HOST = here + '/../pcmk_host.sh'
FILE = '/var/lib/pacemaker/cib/cib.xml'
PROBE = '/opt/cib_probe'
DAEMONS = {'quorate': '/usr/lib/pacemaker/pacemaker-based', '3.0': '/opt/oracle13.sh --run pacemaker-based'}
AWKWARD = "the shop's&#x09;Zoë &quot;x&quot;&#x0A;&amp;"
# The rule keeps the feature set at 3.20.0, under which no copy follows a transaction.
START = f"""<cib crm_feature_set="3.20.0" validate-with="pacemaker-3.9" epoch="1" num_updates="0"
admin_epoch="0"><configuration><crm_config/><nodes><node id="1" uname="n1" description="{AWKWARD}"/></nodes>
<resources/><constraints><rsc_location id="l" rsc-pattern="x"><rule id="r" score-attribute="a">
<expression id="e" attribute="a" operation="defined"/></rule></rsc_location></constraints></configuration>
</cib>"""
STEPS = 8
number = 0


def result(name, problem):
    global number
    number += 1
    print(f'{"not ok" if problem else "ok"} {number} - {name}')
    for line in problem.splitlines()[:60]:
        print('#   ' + line)
    sys.stdout.flush()


def on(node, *command):
    done = subprocess.run([HOST, '--on', str(node), *command], capture_output=True, stdin=subprocess.DEVNULL)
    return done.returncode, done.stdout.decode()


def eventually(problem):
    """What problem() says in the end; '' as soon as it says that."""
    end = time.monotonic() + 60
    while (text := problem()) and time.monotonic() < end:
        time.sleep(0.1)
    return text


def start(node, kind):
    hosts = os.environ['HOSTS']
    with open(f'{hosts}/{node}.pid') as file:
        pid = file.read().strip()
    script = ('[ -e /run/ring ] || { touch /run/ring; corosync -f & }; for i in $(seq 600); do '
              'corosync-cmapctl totem.version && break; sleep 0.1; done; '
              f'echo $$ >/run/based.pid; PCMK_logfile=/var/log/pacemaker/cib.log exec {DAEMONS[kind]}')
    enter = ['nsenter', '-t', pid, '-n', '-m', '-p', 'chroot', f'{hosts}/{node}/root']
    daemon = subprocess.Popen([*enter, 'bash', '-c', script],
                              stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    eventually(lambda: '' if cib(node) else 'no answer')
    return daemon


def stop(node, daemon):
    on(node, 'bash', '-c', 'kill -9 $(cat /run/based.pid)')
    daemon.wait()


def cib(node):
    return re.sub(r' (cib-last-written|update-\w+)="[^"]*"', '', on(node, 'cibadmin', '-Q', '-l')[1])


def both_have(*texts):
    def problem():
        a, b = cib(1), cib(2)
        if a == b and all(text in a.replace('&apos;', "'") for text in texts):
            return ''
        return f'expected {texts}\nQuorate:\n{a}\nPacemaker 3.0:\n{b}'
    return eventually(problem)


def commit(node, *requests):
    inner = ''.join(f'<cib_command cib_op="{op}" cib_section="{section}" cib_callopt="1032">'
                    f'<cib_calldata>{data}</cib_calldata></cib_command>' for op, section, data in requests)
    return on(node, PROBE, 'cib_commit_transact', '', f'<cib_transaction>{inner}</cib_transaction>')


def transactions():
    for node in (1, 2):
        state = ('cib_modify', 'status', f'<node_state id="{node}" uname="n{node}"/>')
        resource = ('cib_create', 'resources', f'<primitive id="p{node}" class="ocf" provider="p" type="t"/>')
        again = ('cib_modify', 'status', f'<node_state id="{node}" join="member"/>')
        silent = ('cib_modify', 'constraints',
                  f'<rsc_location id="l{node}" rsc-pattern="x" node="n1" score="1"/>')
        for requests, fails in (([state, resource, resource], True), ([state, again], False),
                                ([again], False), ([resource, silent], False)):
            status, output = commit(node, *requests)
            if problem := both_have() or (output if bool(status) != fails else ''):
                return f'{requests} on node {node}: {problem}'
    return both_have('id="p1"', 'id="p2"')


def counting():
    for node, data in ((1, 'n="1"'), (1, 'n="n++"'), (2, 'n="n+=3"'), (1, 'fresh="fresh++"')):
        on(node, 'cibadmin', '-M', '-o', 'status', '-X', f'<node_state id="1" {data}/>')
    on(1, 'cibadmin', '-C', '-o', 'status', '-X', '<node_state id="3" made="made++"/>')
    return both_have('n="5"', 'made++')


def edits():
    primitive = '<primitive id="p1" class="ocf" provider="p" type="t"/>'
    commented = '<group id="g"><!-- why --><primitive id="m" class="ocf" provider="p" type="t"/></group>'
    for edit in (('-M', '-c', '-o', 'nodes', '-X', '<node id="2" uname="n2"/>'),
                 ('-M', '-X', '<primitive id="p2"><operations/></primitive>'),
                 ('-M', '-X', '<primitive id="p2"><!-- why --></primitive>'),
                 ('-C', '-o', 'resources', '-X', commented),
                 ('-R', '-X', primitive),
                 ('-R', '-o', 'crm_config', '-X', '<crm_config/>'),
                 ('-R', '-o', 'status', '-X', '<node_state id="2" uname="n2" join="member"/>'),
                 ('-R', '-o', 'configuration', '-X', None)):
        data = edit[-1] or on(1, 'cibadmin', '-Q', '-o', 'configuration')[1]
        status, output = on(1, 'cibadmin', *edit[:-1], data)
        if problem := (f'status {status} {output}' if status else both_have()):
            return f'{edit}: {problem}'
    return ''


def copy_from(node):
    status, output = on(node, PROBE, 'cib_sync', f'n{3 - node}')
    return output if status else both_have(AWKWARD)


def stored(node):
    eventually(lambda: '' if 'id="p2"' in on(node, 'cat', FILE)[1] else 'not written')
    return on(node, 'cat', FILE)[1]


def beside():
    for node in (1, 2):
        on(node, 'bash', '-c', f'echo "$0" >{FILE}', START)
    daemons = {1: start(1, 'quorate'), 2: start(2, '3.0')}
    result('both start with the same values and feature set', both_have(AWKWARD, '3.20.0'))
    result('transactions of either leave equal copies and counters', transactions())
    result('values count up alike', counting())
    result('creations and replacements count alike', edits())
    result("Quorate takes Pacemaker's copy", copy_from(1))
    result("Pacemaker takes Quorate's copy", copy_from(2))
    for node in (1, 2):
        stored(node)
        stop(node, daemons[node])
    for node, kind in ((1, '3.0'), (2, 'quorate')):
        daemon = start(node, kind)
        found = cib(node).replace('&apos;', "'")
        stop(node, daemon)
        result(f'{kind} starts from what the other has stored',
               '' if AWKWARD in found and 'id="p2"' in found else 'it has: ' + found)


def main():
    if sys.argv[1:] == ['--beside']:
        beside()
        return 0
    print(f'1..{STEPS}', flush=True)
    build = os.path.abspath(os.environ.get('top_builddir', '.'))
    setup = (f'install_ours; mkdir -p $ROOT/opt; cp {here}/../oracle13.sh $ROOT/opt; '
             f'{build}/libtool --quiet --mode=install install '
             f'{build}/tests/interop/cib/cib_probe $ROOT{PROBE}')
    status = subprocess.run([here + '/../oracle13.sh'], stdout=subprocess.DEVNULL).returncode
    command = [HOST, '2', setup, sys.executable, os.path.abspath(__file__), '--beside']
    status = status or subprocess.run(command, env=dict(os.environ, top_builddir=build)).returncode
    if status != 77:
        return status
    for step in range(STEPS):
        print(f'ok {step + 1} - mixed # SKIP no hosts or no packages of Debian 13')
    return 0


sys.exit(main())
