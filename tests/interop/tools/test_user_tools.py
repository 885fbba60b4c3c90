#!/usr/bin/env python3
"""Our crm_resource, crm_verify and crm_diff as crmsh and pcs call them, beside Debian's: the same output,
exit status and CIB afterwards.

Speaks TAP."""
import sys

from lib import cibs, tap, upstream
from lib.cibs import changed, clone, colocation, location, primitive
from tool_comparison import compare


def absent(rsc, call):
    return cibs.ran(rsc, 'monitor', call=call, rc=7, expected=7)


PARAMETERS = cibs.pairs('instance_attributes', 'd2-instance_attributes', {'old': 1})
CIB = cibs.cib(['node1', 'node2'],
               primitive('d1') + primitive('d2', inner=PARAMETERS) + clone('cl', primitive('c1')),
               location('d1', 'node1', 100) + colocation('d2', 'd1'), {'stonith-enabled': 'false'},
               {'node1': ''.join(cibs.ran(rsc, 'start') for rsc in ('d1', 'd2', 'c1')),
                'node2': absent('d1', 1) + absent('d2', 2) + cibs.ran('c1', 'start')})


def words(text):
    return [line.split() for line in text.replace('\n', '|').split('|')]


def resource():
    compare('crm_resource', 'looking', words('''-L|-L --output-as=xml|-l|-O|-o|-q -r d1|-w -r d1
-q -r d2 --output-as=xml|-W -r d1|-W -r nosuch|--why|--why -r d1|--why --output-as=xml
--constraints -r d1|--constraints -r d2|-A -r d1|-a -r d2|--constraints -r d1 --output-as=xml'''), CIB)
    compare('crm_resource', 'moving', words('''--move -r d1 -N node2|--move -r d1 -N node1|--move -r d1
--move -r nosuch|--move -r d1 -N nosuch|--ban -r d1 -N node1|--ban -r d1
--ban -r d1 -N nosuch|--move -r d1 -f'''), CIB)
    compare('crm_resource', 'parameters', words('''-r d2 -p new -v 5
-r d2 -p old -v 5|-r d2 -d old|-r d2 -g old
-r d2 -m -p priority -v 5|-r d2 -g nosuch|-r d2 -z -p cpu -v 2|-r d2 -d nosuch'''), CIB)
    compare('crm_resource', 'running an agent that is not installed', words('''--force-check -r d1
--validate -r d1
--force-check -r d1 --output-as=xml|--force-start -r cl|--force-start -r nosuch
--show-metadata ocf:pacemaker:nosuch|--show-metadata ocf:pacemaker:nosuch --output-as=xml'''), CIB)
    refused = words('-D -t primitive -r nosuch|-F -r d1|-p x -r d1|-D -r d1')
    compare('crm_resource', 'refusals', refused, CIB)


def verify():
    broken = changed(CIB, 'rsc="d1" node', 'rsc="nosuch" node'), changed(CIB, 'score="100"', 'score="x"')
    options = [['-X', cib] + more for cib in (CIB, *broken, '<x/>') for more in ([], ['-V'], ['-VV'])]
    compare('crm_verify', 'what is shown at -V and -VV', options + [['-X', 'x']])


def diff():
    other = changed(CIB, 'score="100"', 'score="200"').replace('epoch="1"', 'epoch="7"')
    pairs = [['-O', CIB, '-N', cib] for cib in (CIB, other)]
    compare('crm_diff', 'two texts', [pair + more for pair in pairs for more in ([], ['-u'], ['-c'])])


def main():
    upstream.root()
    resource()
    verify()
    diff()
    return tap.finish()


sys.exit(main())
