#!/usr/bin/env python3
# check: rest long, 120 s
"""Quorate on one node; on the other the attribute and CIB managers of Pacemaker 3.0, then those of 2.1.5.
Sync points, set types, patterns and ids work in both directions, and the tools of Quorate and of 3.0 print
the same. Speaks TAP."""
import os
import re
import subprocess
import sys

from lib import tap, upstream
from lib.hosts import by_hand
from lib.hosts.by_hand import eventually

NEW, OLD = (os.path.dirname(upstream.command('cibadmin', name)[0]) + '/' for name in ('trixie', 'bookworm'))
ODD = 'a b/c'
hosts = by_hand.Hosts('t-attrd-13', ['ours', 'ours'], by_hand.parser().parse_args().build)
start = hosts.start


def on(node, command):
    status, output = hosts.on(node, 'bash', '-c', command, errors=subprocess.STDOUT)
    return status, re.sub(r' api-version="[\d.]+"', '', output)


def expect(node, command, text='', status=0):
    found = on(node, command)
    return '' if found[0] == status and text in found[1] else f'{command} on n{node}: {found}'


def soon(*arguments):
    return eventually(lambda: expect(*arguments))


def signal(name, which):
    hosts.signal(2, name, which)


def start_peer(prefix, protocol):
    start(2, 'based', prefix + 'pacemaker-based')
    problem = soon(2, 'cibadmin -Q -l')
    start(2, 'attrd', prefix + 'pacemaker-attrd')
    query = "attrd_updater -n '#attrd-protocol' -Q -A"
    return (problem or soon(1, query, f'host="n2" value="{protocol}"')
            or soon(2, query, 'host="n1" value="7"'))


def begin():
    hosts.start_corosync(1, 2)
    problem = soon(1, 'corosync-quorumtool -l', 'n2')
    start(1, 'pacemakerd', 'pacemakerd')
    return problem or soon(1, 'crmadmin -S n1', 'S_IDLE') or start_peer(NEW, 7)


def sync_points():
    for node in (1, 2):
        for tool, value in (('', f'q{node}'), (NEW, f'p{node}')):
            if problem := (expect(node, f'{tool}attrd_updater -n w -N n1 -U {value} --wait=cluster')
                           or expect(3 - node, 'attrd_updater -n w -N n1 -Q', f'"{value}"')
                           or expect(node, f'{tool}attrd_updater -n w -N n1 -U l{value} --wait=local')
                           or expect(node, 'attrd_updater -n w -N n1 -Q', f'"l{value}"')):
                return problem
    return (expect(1, 'crm_attribute -N n1 -l reboot -n w -v c --wait=cluster')
            or expect(2, 'attrd_updater -n w -N n1 -Q', '"c"'))


def stalled_peer():
    signal('attrd', 'STOP')
    problem = (expect(1, 'attrd_updater -n w -U s --wait=local')
               or expect(1, 'crm_attribute -N n1 -l reboot -n w -v t --wait=cluster', 'timed out', 124))
    signal('attrd', 'CONT')
    return problem


def patterns():
    def values(node):
        text = on(node, 'for n in pat1 pat2; do for N in n1 n2; do attrd_updater -n $n -N $N; done; done')[1]
        return re.findall('value="([^"]*)"', text)

    for node in (1, 2):
        for tool in ('', NEW):
            update = f'{tool}attrd_updater --wait=cluster'
            on(node, f'for n in pat1 pat2; do for N in n1 n2; do {update} -n $n -N $N -U 4; done; done')
            for options, here_and_there in (('-U value++', ['5', '4']), (f'-N n{3 - node} -D', ['5', ''])):
                problem = expect(node, f"{update} -P '^pat' {options}")
                if problem or (found := values(3 - node)) != here_and_there[::1 if node == 1 else -1] * 2:
                    return problem or f'{update} {options} on n{node}: {found}'
    return ''


def pairs(node, name):
    status = on(node, 'cibadmin -Q -l -o status')[1]
    return [(kind, pair, value)
            for kind, inside in re.findall(r'<(utilization|instance_attributes) id="status-1">(.*?)</\1>',
                                           status, re.DOTALL)
            for pair, value in re.findall(f'id="([^"]*)" name="{name}" value="([^"]*)"', inside)]


def both_have(name, *expected):
    def problem():
        found = [pairs(node, name) for node in (1, 2)]
        return '' if found == [list(expected)] * 2 else f'{name}: expected {expected}, found {found}'
    return eventually(problem)


def written_alike():
    """A refresh makes a manager write whether or not it is the writer."""
    for node in (1, 2):
        update = 'attrd_updater -N n1 -W cluster'
        if problem := expect(node, f"{update} -n u{node} -z -U 5 && {update} -n '{ODD}' -U 1"):
            return problem
    for node in (1, 2):
        on(1, "cibadmin -d -f -A '//transient_attributes/*'")
        on(node, 'attrd_updater -R')
        if problem := (both_have('u1', ('utilization', 'status-1-u1', '5'))
                       or both_have('u2', ('utilization', 'status-1-u2', '5'))
                       or both_have(ODD, ('instance_attributes', 'status-1-a.b.c', '1'))):
            return f'written by n{node}: {problem}'
    on(1, 'attrd_updater -n u1 -D')
    return both_have('u1')


def same_output():
    commands = [f'crm_node {option} --output-as=xml' for option in ('-l', '-p', '-q', '-i', '-n', '-N 2')]
    for command in commands:
        if (found := on(1, command)) != (expected := on(1, NEW + command)):
            return f'{command}:\nQuorate: {found}\nPacemaker 3.0: {expected}'
    return ''


def peer_leaves():
    signal('attrd', 'STOP')
    start(1, 'client', "bash -c 'attrd_updater -n w -U left --wait=cluster; echo status $? >/run/result'")
    problem = soon(1, 'attrd_updater -n w -N n1', '"left"')
    signal('attrd', 'KILL')
    signal('based', 'KILL')
    return problem or soon(1, 'cat /run/result', 'status') or expect(1, 'cat /run/result', 'status 0')


def old_peer():
    on(2, 'rm /var/lib/pacemaker/cib/*')
    return (start_peer(OLD, 4) or expect(1, 'attrd_updater -n w -U old --wait=cluster')
            or soon(2, 'attrd_updater -n w -N n1', '"old"'))


STEPS = (('the managers know the protocol of each other', begin),
         ('sync points are reached, with the tools and managers of both', sync_points),
         ('a peer that does not confirm makes the client time out', stalled_peer),
         ('patterns change and delete on the other node', patterns),
         ('both write the same set types and ids', written_alike),
         ('crm_node prints the same XML', same_output),
         ('a peer that leaves is not waited for', peer_leaves),
         ('a peer of Pacemaker 2.1.5 is not waited for', old_peer))


def main():
    tap.plan(len(STEPS))
    for name, step in STEPS:
        problem = step()
        tap.report(name, not problem, problem.splitlines()[:60])
    return tap.finish()


with hosts:
    sys.exit(main())
