#!/usr/bin/env python3
"""Two nodes, Quorate's pacemaker-based on one and that of Pacemaker 3.0 on the other, with values that they
spell differently: the copies stay equal through transactions, counting up and synchronisation, and either
starts from what the other has stored. Speaks TAP."""
import re
import sys

from lib import tap, upstream
from lib.hosts import by_hand
from lib.hosts.by_hand import eventually

FILE = '/var/lib/pacemaker/cib/cib.xml'
PROBE = '/opt/cib_probe'
DAEMONS = {'quorate': '/usr/lib/pacemaker/pacemaker-based',
           '3.0': upstream.command('pacemaker-based', 'trixie')[0]}
AWKWARD = "the shop's&#x09;Zoë &quot;x&quot;&#x0A;&amp;"
# The rule keeps the feature set at 3.20.0, under which no copy follows a transaction.
START = f"""<cib crm_feature_set="3.20.0" validate-with="pacemaker-3.9" epoch="1" num_updates="0"
admin_epoch="0"><configuration><crm_config/><nodes><node id="1" uname="n1" description="{AWKWARD}"/></nodes>
<resources/><constraints><rsc_location id="l" rsc-pattern="x"><rule id="r" score-attribute="a">
<expression id="e" attribute="a" operation="defined"/></rule></rsc_location></constraints></configuration>
</cib>"""
PEER_STATE = """<node_state id="2" uname="n2" join="member"><transient_attributes id="2"><instance_attributes
id="status-2"><nvpair id="features" name="#feature-set" value="3.20.0"/></instance_attributes>
</transient_attributes></node_state>"""
hosts = by_hand.Hosts('t-mixed-c13', ['ours', 'ours'], by_hand.parser().parse_args().build)
on = hosts.on


def result(name, problem):
    tap.report(name, not problem, problem.splitlines()[:60])


def start(node, kind):
    hosts.start(node, 'based', DAEMONS[kind])
    eventually(lambda: '' if cib(node) else 'no answer')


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
                 ('-R', '-o', 'status', '-X', PEER_STATE),
                 ('-R', '-o', 'configuration', '-X', None)):
        data = edit[-1] or on(1, 'cibadmin', '-Q', '-o', 'configuration')[1]
        status, output = on(1, 'cibadmin', *edit[:-1], data)
        if problem := (f'status {status} {output}' if status else both_have()):
            return f'{edit}: {problem}'
    return ''


def under_a_quorate_dc():
    """Such a DC lowers the feature set, which changes nothing for Pacemaker 3.0."""
    for edit in (('-M', '-X', '<cib crm_feature_set="3.16.1"/>'), ('-D', '-X', '<group id="g"/>'),
                 ('-D', '-X', '<node id="2"/>'), ('-D', '-X', '<node_state id="3"/>')):
        on(1, 'cibadmin', *edit)
    if problem := both_have('crm_feature_set="3.16.1"') or counting() or edits():
        return problem
    # A difference here would count as a change on one node when the CIB is replaced by itself.
    authors = [re.findall(r'update-\w+="[^"]*"', on(node, 'cibadmin', '-Q', '-l')[1]) for node in (1, 2)]
    return '' if authors[0] and authors[0] == authors[1] else f'the last change is by {authors}'


def copy_from(node):
    status, output = on(node, PROBE, 'cib_sync', f'n{3 - node}')
    return output if status else both_have(AWKWARD)


def stored(node):
    eventually(lambda: '' if 'id="p2"' in on(node, 'cat', FILE)[1] else 'not written')
    return on(node, 'cat', FILE)[1]


def main():
    tap.plan(9)
    hosts.copy_program('tests/interop/cib/cib_probe', PROBE)
    hosts.start_corosync(1, 2)
    for node in (1, 2):
        on(node, 'bash', '-c', f'echo "$0" >{FILE}', START)
    start(1, 'quorate')
    start(2, '3.0')
    result('both start with the same values and feature set', both_have(AWKWARD, '3.20.0'))
    result('transactions of either leave equal copies and counters', transactions())
    result('values count up alike', counting())
    result('creations and replacements count alike', edits())
    result('and so they do with the feature set of a Quorate DC', under_a_quorate_dc())
    result("Quorate takes Pacemaker's copy", copy_from(1))
    result("Pacemaker takes Quorate's copy", copy_from(2))
    for node in (1, 2):
        stored(node)
        hosts.kill(node, 'based')
    for node, kind in ((1, '3.0'), (2, 'quorate')):
        start(node, kind)
        found = cib(node).replace('&apos;', "'")
        hosts.kill(node, 'based')
        result(f'{kind} starts from what the other has stored',
               '' if AWKWARD in found and 'id="p2"' in found else 'it has: ' + found)
    return tap.finish()


with hosts:
    sys.exit(main())
