#!/usr/bin/env python3
# check: rest long, 120 s
"""Who may change what, through the daemon: requests of test_cib_access.py are made to pacemaker-based and to
a file with the same CIB. Exit status, output, configuration and status afterwards are the same, and after a
refusal the daemon's CIB is as before, to the byte. Then the same in a cluster of two, from the node that does
not have the primary copy, and both copies are compared. Speaks TAP."""
import difflib
import json
import os
import re
import shutil
import subprocess
import sys
import time

from lib import tap, tree
import cib_access

TOOLS = tree.environment({'TZ': 'UTC', 'LC_ALL': 'C.UTF-8', 'HOME': '/nonexistent', 'PCMK_logfile': 'none'})
WRITTEN = re.compile(r' cib-last-written="[^"]*"')
VERSION = re.compile(r'<cib [^>]*>|last-granted="[0-9]+"')
FOLDER = '/run/cib'
USERS = 'reader', 'writer', 'section', 'blind', 'reference', 'attribute', 'state', 'nested'
SECOND = ('mount -t tmpfs tmpfs /run && mount -t tmpfs tmpfs /dev/shm && touch "$PRIVATE_DIR/ready" && '
          'exec sleep infinity')
COROSYNC = """totem {
 version: 2
 cluster_name: test
 transport: udpu
 crypto_cipher: none
 crypto_hash: none
}
nodelist {
 node {
  ring0_addr: 10.99.0.1
  name: n1
  nodeid: 1
 }
 node {
  ring0_addr: 10.99.0.2
  name: n2
  nodeid: 2
 }
}
quorum {
 provider: corosync_votequorum
 two_node: 1
 wait_for_all: 0
}
logging {
 to_stderr: yes
 to_syslog: no
}
"""
INVALID = 78    # the daemon answers with the document that would not fit its schema


def words(request):
    return ['cibadmin'] + request if isinstance(request, list) else request.split()


def result(command, **options):
    p = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=600,
                       **options)
    return p.returncode, p.stdout


def run(request, **variables):
    return result(words(request), env=dict(TOOLS, **variables))


class Daemon:
    """Its CIB is set back when a request has changed it."""
    def __init__(self):
        self.cib, self.epoch = '', 0        # what a request finds
        self.start()
        self.now = self.query()

    def start(self):
        shutil.rmtree(FOLDER, ignore_errors=True)
        os.makedirs(FOLDER)
        subprocess.run(['chown', '-R', 'hacluster:haclient', FOLDER], check=True)
        self.process = subprocess.Popen([tree.program('cib/pacemaker-based'), '-s', '-r', FOLDER], env=TOOLS,
                                        stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                                        stderr=subprocess.DEVNULL)
        while run(['-Q'])[0] != 0:
            if self.process.poll() is not None:
                raise SystemExit('the daemon ended at its start')
            time.sleep(.1)

    def stop(self):
        self.process.terminate()
        self.process.wait()

    def ask(self, request, **variables):
        return run(request, **variables)

    def query(self):
        return self.ask(['-Q'])[1]

    def prepare(self):
        if self.now == self.cib:
            return
        if ' admin_epoch="0"' not in self.now:       # erased: nothing older can take its place
            self.stop()
            self.start()
            self.epoch = 0
        status, _ = self.ask(['-R', '-X', cib_access.cib(epoch=self.epoch + 10)])
        self.cib = self.query()
        self.epoch = int(re.search(r' epoch="(\d+)"', self.cib)[1])
        if status != 0 or 'id="r1"' not in self.cib:
            raise SystemExit(f'the CIB could not be set back: {status}')

    def compare(self, user, step):
        """'' or what is wrong."""
        self.prepare()
        request = cib_access.requests(self.epoch)[step]
        with open('/run/file.xml', 'w', encoding='utf8') as f:
            f.write(self.cib)
        by_file = run(request, CIB_user=user, CIB_file='/run/file.xml')
        by_daemon = self.ask(request, CIB_user=user)
        self.now, text = self.query(), f'{user}: {request}'[:150]
        if by_daemon[0] != 0 and self.now != self.cib:
            return f'{text}: refused ({by_daemon[0]}), but the CIB is another one'
        same = by_daemon[0] == INVALID or VERSION.sub('', by_daemon[1]) == VERSION.sub('', by_file[1])
        if by_daemon[0] != by_file[0] or not same:
            return f'{text}: by the daemon {by_daemon[0]}, in a file {by_file[0]}\n{by_daemon[1][:300]}'
        right, real = (VERSION.sub('', s) for s in (run(['-Q'], CIB_file='/run/file.xml')[1], self.now))
        if right != real:
            lines = difflib.unified_diff(right.splitlines(), real.splitlines(), 'file', 'daemon', lineterm='',
                                         n=0)
            return f'{text}: the daemon made another CIB of it\n' + '\n'.join(lines)
        return ''


class Peer(Daemon):
    """Asked at the second of two nodes; the first has the primary copy."""
    def __init__(self):
        self.work = os.environ['PRIVATE_DIR']
        other = subprocess.Popen(['unshare', '-n', '-m', '--propagation', 'private', 'bash', '-c', SECOND])
        while not os.path.exists(self.work + '/ready'):
            time.sleep(.1)
        self.enter = {1: [], 2: ['nsenter', '-t', str(other.pid), '-n', '-m']}
        for command in (f'link add v1 type veth peer name v2 netns {other.pid}',
                        'addr add 10.99.0.1/24 dev v1', 'link set v1 up'):
            subprocess.run(['ip', *command.split()], check=True)
        for command in ('addr add 10.99.0.2/24 dev v2', 'link set v2 up', 'link set lo up'):
            subprocess.run([*self.enter[2], 'ip', *command.split()], check=True)
        for node in (1, 2):
            self.start_corosync(node)
        super().__init__()

    def start_corosync(self, node):
        configuration, log = f'{self.work}/{node}.conf', f'{self.work}/{node}.log'
        os.mkdir(f'{self.work}/{node}')
        with open(configuration, 'w', encoding='utf8') as f:
            f.write(COROSYNC + f'system {{\n state_dir: {self.work}/{node}\n}}\n')
        with open(log, 'w', encoding='utf8') as f:
            command = [*self.enter[node], tree.named('corosync'), '-f', '-c', configuration]
            subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=f, stderr=f)
        for _ in range(1200):
            with open(log, encoding='utf8') as f:
                if 'ready to provide service' in f.read():
                    return
            time.sleep(.1)
        raise SystemExit(f'corosync of node {node} does not start')

    def on(self, node, *command, **variables):
        return result([*self.enter[node], *command], env=dict(TOOLS, **variables))

    def start(self):
        self.daemons = []
        for node in (1, 2):
            self.on(node, 'bash', '-c', 'rm -rf /run/cib; install -d -o hacluster -g haclient /run/cib')
            self.daemons.append(subprocess.Popen(
                [*self.enter[node], tree.program('cib/pacemaker-based'), '-r', FOLDER], env=TOOLS,
                stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        for node in (1, 2):
            while self.on(node, 'cibadmin', '-Q', '-l')[0] != 0:
                if self.daemons[node - 1].poll() is not None:
                    raise SystemExit(f'the daemon of node {node} ended at its start')
                time.sleep(.1)
        if self.on(1, tree.program('tests/interop/cib/cib_probe'), 'cib_master')[0] != 0:
            raise SystemExit('the first node does not have the primary copy')

    def stop(self):
        for daemon in self.daemons:
            daemon.kill()
            daemon.wait()

    def ask(self, request, **variables):
        return self.on(2, *words(request), **variables)

    def query(self):
        """The same on both nodes, soon; but each says by its own clock when it was written."""
        for _ in range(300):
            copies = [self.on(node, 'cibadmin', '-Q', '-l')[1] for node in (1, 2)]
            if copies[0] and len({WRITTEN.sub('', copy) for copy in copies}) == 1:
                return copies[0]
            time.sleep(.1)
        lines = difflib.unified_diff(*(copy.splitlines() for copy in copies), 'node 1', 'node 2', lineterm='',
                                     n=0)
        raise SystemExit('the copies stay different:\n' + '\n'.join(lines))


def compare_all(daemon):
    """Prints for each user a line with what is wrong, as a list."""
    try:
        for user in USERS:
            found = filter(None, (daemon.compare(user, step) for step in range(len(cib_access.requests()))))
            print(json.dumps('\n'.join(found).splitlines()[:60]), flush=True)
    finally:
        daemon.stop()


def main():
    if sys.argv[1:]:
        return compare_all({'--one': Daemon, '--two': Peer}[sys.argv[1]]())
    tap.plan(2 * len(USERS))
    for nodes, where in (('--one', 'at the only node'), ('--two', 'at a peer')):
        p = subprocess.run([tree.source('tests/interop/private.sh'), sys.executable,
                            os.path.abspath(__file__), nodes], stdout=subprocess.PIPE, text=True)
        for user, line in zip(USERS, p.stdout.splitlines()):
            tap.empty(f'{len(cib_access.requests())} requests of user {user} {where}', json.loads(line))
        if p.returncode == 77:
            for _ in USERS:
                tap.skip('access', 'needs root and namespaces')
        elif p.returncode != 0:
            return p.returncode
    return tap.finish()


sys.exit(main())
