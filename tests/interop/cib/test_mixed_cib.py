#!/usr/bin/env python3
"""Two nodes, our pacemaker-based on one, Debian's on the other: after random changes made with either tool on
either node both hold the same configuration and status, to the byte; sync, upgrade, the repair of a copy and
access control work in both directions.

CIB_SEED: the random story (default 1). Speaks TAP."""
import os
import re
import subprocess
import sys
import time

here = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, here)
sys.dont_write_bytecode = True
HOST = here + '/../pcmk_host.sh'
# A request of a user, made in a copy of a configuration; its status and what becomes of the copy
IN_FILE = """echo "$1" >/run/access.xml; export CIB_file=/run/access.xml CIB_user=$2; shift 2
"$@" >/dev/null 2>&1; status=$?; CIB_user= cibadmin -Q; exit $status"""
number = 0


def result(good, name, details=''):
    global number
    number += 1
    print(f'{"ok" if good else "not ok"} {number} - {name}')
    if not good:
        for line in details.splitlines()[:40]:
            print('#   ' + line)
    sys.stdout.flush()


def on(node, *command, limit=100):
    p = subprocess.run([HOST, '--on', str(node), *command], env=dict(os.environ, LIMIT=str(limit)),
                       capture_output=True, stdin=subprocess.DEVNULL)
    return p.returncode, p.stdout.decode('utf8', 'replace')


def start(node, kind):
    """corosync, then the CIB daemon alone."""
    pid = open(f'{os.environ["HOSTS"]}/{node}.pid').read().strip()
    daemon = '/usr/lib/pacemaker/pacemaker-based'
    script = (f'pgrep -x corosync >/dev/null || corosync -f >/dev/null 2>&1 & for i in $(seq 600); do '
              f'corosync-cmapctl totem.version >/dev/null 2>&1 && break; sleep 0.1; done; '
              'chown -R hacluster:haclient /var/lib/pacemaker; '
              f'PCMK_logfile=/var/log/pacemaker/{kind}.log {daemon}')
    subprocess.Popen(['nsenter', '-t', pid, '-n', '-m', '-p', 'chroot', f'{os.environ["HOSTS"]}/{node}/root',
                      'bash', '-c', script],
                     stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def cib(node):
    text = on(node, 'cibadmin', '-Q', '-l')[1]
    return re.sub(r' (cib-last-written|update-origin|update-client|update-user)="[^"]*"', '', text)


def wait_equal(seconds=30.0):
    """'' when both copies are the same, else how they differ."""
    end = time.monotonic() + seconds
    while True:
        a, b = cib(1), cib(2)
        if a == b and a:
            return ''
        if time.monotonic() > end:
            return f'node 1 (ours):\n{a[:800]}\nnode 2 (Debian):\n{b[:800]}'


def story(seed, count):
    from cib_random import Random
    r = Random(seed)
    on(1, 'cibadmin', '-M', '-X', '<cib validate-with="none"/>')
    for step in range(count):
        node = r.r.choice([1, 2])
        # each node takes the time from its own clock: to put it back would be a change on only one of them
        present = re.sub(r' cib-last-written="[^"]*"', '', on(node, 'cibadmin', '-Q', '-l')[1])
        arguments = r.operation(present)
        if arguments[0] == '-Q':
            continue
        tool = r.r.choice(['cibadmin', 'cibadmin', '/opt/debian/sbin/cibadmin' if node == 1 else 'cibadmin'])
        status, _ = on(node, tool, '-t', '10', *arguments)
        details = wait_equal()
        if details or status == 124:
            return f'step {step} on node {node}: {arguments}: {status}\n{details}'
    return ''


def restart(node, kind):
    """What it answers first, and how the copies differ in the end."""
    first = ''
    on(node, 'pkill', '-9', '-x', 'pacemaker-based')
    other = 3 - node
    on(other, 'cibadmin', '-M', '-c', '-o', 'nodes', '-X', f'<node id="9" uname="while-{kind}-was-away"/>')
    start(node, kind)
    for _ in range(600):
        status, first = on(node, 'cibadmin', '-Q', '-l')
        if status == 0:
            break
        time.sleep(0.1)
    on(other, 'cibadmin', '-M', '-c', '-o', 'status', '-X', f'<node_state id="{node}" uname="{kind}"/>')
    return first, wait_equal(60)


def access(node, user):
    """What a request of that user at that node does otherwise than in a file, or ''."""
    import cib_access

    def own(text):          # no older than what is there
        return text.replace('admin_epoch="0"', 'admin_epoch="999999"')

    before = ''
    for step in range(0, 42, 4):            # changes of all kinds; test_cib_access_daemon.py has the others
        if cib(1) != before:
            epoch = int(re.search(r' epoch="(\d+)"', cib(1))[1]) + 10
            on(1, 'cibadmin', '-R', '-X', own(cib_access.cib(epoch=epoch)))
            details, before = wait_equal(), cib(1)
            if details or 'id="r1"' not in before:
                return f'the configuration cannot be set back: {details}'
            epoch = int(re.search(r' epoch="(\d+)"', before)[1])
        command = ['cibadmin'] + [own(word) for word in cib_access.requests(epoch)[step]]
        right, expected = on(1, 'bash', '-c', IN_FILE, 'bash', before, user, *command)
        status, _ = on(node, 'env', f'CIB_user={user}', *command)
        details, after = wait_equal(), cib(1)
        if status != 0 and after != before:
            details = 'refused, but the CIB is another one'
        elif re.sub('<cib [^>]*>', '', after) != re.sub('<cib [^>]*>', '', expected):
            details = f'{after[:800]}\nin a file:\n{expected[:800]}'
        if details or status != right:
            return f'{user}: {command}: {status}, in a file {right}\n{details}'
    return ''


def beside():
    from cib_random import Random  # noqa: F401
    start(1, 'ours')
    start(2, 'debian')
    for _ in range(1200):
        if on(1, 'cibadmin', '-Q')[0] == 0 and on(2, 'cibadmin', '-Q')[0] == 0:
            break
        time.sleep(0.1)
    details = wait_equal()
    result(not details, 'both daemons run', details)
    for seed in (int(os.environ.get('CIB_SEED', '1')), int(os.environ.get('CIB_SEED', '1')) + 1):
        details = story(seed, 40)
        result(not details, f'random changes leave equal copies, seed {seed}', details)
    on(1, 'cibadmin', '-R', '-X',
       '<cib validate-with="pacemaker-3.0" crm_feature_set="3.16.1" admin_epoch="999999" epoch="1" '
       'num_updates="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration>'
       '<status/></cib>')
    probe = '/opt/cib_probe'
    primary = on(1, probe, 'cib_master')
    result(primary[0] == 0, 'ours becomes primary', primary[1])
    for user in ('section', 'nested'):
        details = access(2, user)
        result(not details, f"our primary gives user {user} of Debian's node his rights", details)
    _, details = restart(2, 'debian')
    result(not details, "our primary repairs Debian's copy", details)
    status = on(2, 'cibadmin', '-u', '-f')[0]
    details = wait_equal()
    result(status == 0 and not details and 'pacemaker-3.9' in cib(1), 'upgrade through our primary', details)
    on(1, probe, 'cib_slave')
    on(2, probe, 'cib_master')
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
    statuses = [on(n, probe, 'cib_sync', target) for n in (1, 2) for target in ('n1', 'n2')]
    details = wait_equal()
    result(all(s[0] == 0 for s in statuses) and not details, 'every node sends its copy to all on request',
           f'{statuses}\n{details}')
    on(1, 'pkill', '-TERM', '-x', 'pacemaker-based')
    gone = False
    for _ in range(600):
        gone = on(1, 'pgrep', '-x', 'pacemaker-based')[0] != 0
        if gone:
            break
        time.sleep(0.1)
    result(gone, 'ours leaves when the other agrees')


def main():
    if sys.argv[1:] == ['--beside']:
        beside()
        return
    print('1..14')
    sys.stdout.flush()
    build = os.path.abspath(os.environ.get('top_builddir', '.'))
    setup = ('case $ID in 1) install_ours;; 2) install_debian;; esac; mkdir -p $ROOT/opt; '
             f'{build}/libtool --quiet --mode=install install {build}/tests/interop/cib/cib_probe '
             '$ROOT/opt/cib_probe')
    status = subprocess.run([HOST, '2', setup, sys.executable, os.path.abspath(__file__), '--beside'],
                            env=dict(os.environ, top_builddir=build)).returncode
    if status == 77:
        for n in range(1, 15):
            print(f"ok {n} - mixed # SKIP no hosts or no packages of Debian's")


main()
