"""Small clusters in which one thing is wrong or unusual each, for comparing what is said of them:
INPUTS, by name.

Not here: what makes the reference abort, and numbers without digits (it says which text it could not parse).
"""
import re

from lib import cibs

NODES = cibs.members("ab")
INPUTS = {}


def up(name, inner=''):
    return cibs.element('node_state', inner, id={'a': 1, 'b': 2}[name], uname=name, **cibs.UP)


A_UP, B_UP = up('a'), up('b')
STATES = A_UP + B_UP


def dummy(name, inside=''):
    return cibs.primitive(name, inner=inside)


ONE, TWO = dummy('r'), dummy('r') + dummy('q')


def meta(name, **values):
    return cibs.pairs('meta_attributes', name + '-m', cibs.hyphenated(values))


def operations(*each):
    return '<operations>' + ''.join(f'<op id="op{k}" {x}/>' for k, x in enumerate(each)) + '</operations>'


def state(res='', con='', opts={}, st=STATES, nodes=NODES, quorum=1, vw='none', extra=''):
    options = cibs.hyphenated({'stonith_enabled': 'false', **opts})
    return cibs.document(cibs.configuration(res, con, options, nodes, extra), st, validate_with=vw,
                         have_quorum=quorum)


def history(node, rc, status, op='monitor', iv=0, idx='r_last_failure_0', **more):
    """The state of a node where r has one entry"""
    ran = cibs.ran('r', op, id=idx, rc=rc, status=status, expected=7 if op == 'monitor' and iv == 0 else 0,
                   interval=iv, last_rc_change=1600000000, op_digest=None, crm_feature_set=None, **more)
    return up(node, cibs.element('lrm', cibs.element('lrm_resources', ran), id='x'))


def started(node):
    return history(node, 0, 0, op='start', idx='r_last_0')


SET = '<resource_set id="s"><resource_ref id="x"/></resource_set>'

# options, meta attributes and operations
INPUTS["nostonith"] = state(ONE, opts=dict(stonith_enabled=None))
INPUTS["nostonith-nores"] = state('', opts=dict(stonith_enabled=None))
INPUTS["tr-bad"] = state(dummy('r', meta('r', target_role='Foo')))
INPUTS["tr-promoted"] = state(dummy('r', meta('r', target_role='Promoted')))
INPUTS["requires-bad"] = state(dummy('r', meta('r', requires='foo')))
INPUTS["requires-unf-dev"] = state('<primitive id="f" class="stonith" type="fence_xvm">' +
                                   meta('f', requires='unfencing') + '</primitive>',
                                   opts=dict(stonith_enabled='true'))
INPUTS["multi-bad"] = state(dummy('r', meta('r', multiple_active='foo')))
INPUTS["onfail-bad"] = state(dummy('r', operations('name="monitor" interval="10" on-fail="foo"')))
INPUTS["onfail-standby-stop"] = state(dummy('r', operations('name="stop" interval="0" on-fail="standby"')))
INPUTS["onfail-demote"] = state(dummy('r', operations('name="monitor" interval="10" on-fail="demote"')))
INPUTS["nq-suicide"] = state(ONE, opts=dict(no_quorum_policy='suicide'), quorum=0)
INPUTS["nq-stop"] = state(ONE, quorum=0)
INPUTS["nq-demote"] = state(ONE, opts=dict(no_quorum_policy='demote'), quorum=0)
INPUTS["nq-freeze"] = state(ONE, opts=dict(no_quorum_policy='freeze'), quorum=0)

# constraints: locations, orderings, colocations, tickets
INPUTS["loc-norsc"] = state(ONE, '<rsc_location id="l" rsc="x" node="a" score="1"/>')
INPUTS["loc-nonode"] = state(ONE, '<rsc_location id="l" rsc="r" node="zz" score="1"/>')
INPUTS["loc-nothing"] = state(ONE, '<rsc_location id="l" rsc="r"/>')
INPUTS["loc-role"] = state(ONE, '<rsc_location id="l" rsc="r" node="a" score="1" role="Foo"/>')
INPUTS["loc-disc"] = state(ONE, '<rsc_location id="l" rsc="r" node="a" score="1" resource-discovery="foo"/>')
INPUTS["loc-pattern"] = state(ONE, '<rsc_location id="l" rsc-pattern="(" node="a" score="1"/>')
INPUTS["loc-set"] = state(ONE, f'<rsc_location id="l" node="a" score="1">{SET}</rsc_location>')
INPUTS["loc-rulebad"] = state(ONE, '<rsc_location id="l" rsc="r"><rule id="ru" score="5"><expression id="e" '
                              'attribute="x" operation="foo" value="1"/></rule></rsc_location>')
INPUTS["loc-noid"] = state(ONE, '<rsc_location rsc="r" node="a" score="1"/>')
INPUTS["unknown-con"] = state(ONE, '<foo id="z"/>')
INPUTS["ord-norsc"] = state(ONE, '<rsc_order id="o1" first="r" then="x"/>')
INPUTS["ord-norsc1"] = state(ONE, '<rsc_order id="o1" first="x" then="r"/>')
INPUTS["ord-nofirst"] = state(ONE, '<rsc_order id="o1" then="r"/>')
INPUTS["ord-action"] = state(TWO, '<rsc_order id="o1" first="r" then="q" first-action="foo"/>')
INPUTS["ord-set"] = state(ONE, f'<rsc_order id="o1">{SET}</rsc_order>')
INPUTS["ord-inst"] = state(TWO, '<rsc_order id="o1" first="r" then="q" first-instance="1"/>')
INPUTS["col-norsc"] = state(ONE, '<rsc_colocation id="c1" rsc="r" with-rsc="x" score="1"/>')
INPUTS["col-norsc2"] = state(ONE, '<rsc_colocation id="c1" rsc="x" with-rsc="r" score="1"/>')
INPUTS["col-noscore"] = state(TWO, '<rsc_colocation id="c1" rsc="r" with-rsc="q"/>')
INPUTS["col-set"] = state(ONE, f'<rsc_colocation id="c1" score="1">{SET}</rsc_colocation>')
INPUTS["col-sym"] = state(TWO,
                          '<rsc_colocation id="c1" rsc="r" with-rsc="q" score="1" symmetrical="true"/>')
INPUTS["col-inst"] = state(TWO,
                           '<rsc_colocation id="c1" rsc="r" with-rsc="q" score="1" rsc-instance="1"/>')
INPUTS["tick-norsc"] = state(ONE, '<rsc_ticket id="t1" rsc="x" ticket="T"/>')
INPUTS["tick-noticket"] = state(ONE, '<rsc_ticket id="t1" rsc="r"/>')
INPUTS["tick-fence"] = state(ONE, '<rsc_ticket id="t1" rsc="r" ticket="T" loss-policy="fence"/>')
INPUTS["tick-set"] = state(ONE, f'<rsc_ticket id="t1" ticket="T">{SET}</rsc_ticket>')

# groups, clones, templates, nodes and bundles
INPUTS["group-empty"] = state('<group id="g"/>')
INPUTS["clone-empty"] = state('<clone id="c"/>')
INPUTS["clone-nodemax"] = state('<clone id="c">' + meta('c', clone_node_max='2') + dummy('r') + '</clone>')
INPUTS["clone-lsbp"] = state('<clone id="c">' + meta('c', promotable='true') +
                             '<primitive id="r" class="lsb" type="x"/></clone>')
INPUTS["master"] = state('<master id="c">' + dummy('r') + '</master>')
INPUTS["tmpl-missing"] = state('<primitive id="r" template="tt"/>')
INPUTS["tmpl-self"] = state('<primitive id="r" template="r"/>')
INPUTS["noid"] = state('<primitive class="ocf" provider="pacemaker" type="Dummy"/>')
INPUTS["unknown-rsc"] = state('<foo id="r"/>')
INPUTS["node-dup"] = state(ONE, nodes='<node id="1" uname="a"/><node id="2" uname="a"/>')
INPUTS["node-noid"] = state(ONE, nodes='<node uname="a"/><node id="2" uname="b"/>')
INPUTS["node-type"] = state(ONE, nodes=NODES.replace('uname="a"', 'uname="a" type="foo"'))
INPUTS["state-noname"] = state(ONE, st=STATES + '<node_state id="9"/>')
INPUTS["state-noid"] = state(ONE, st=STATES + '<node_state uname="x"/>')
INPUTS["state-unknown"] = state(ONE, st=STATES + '<node_state id="9" uname="x"/>')
INPUTS["container-missing"] = state(dummy('r', meta('r', container='vm')))
PLAIN = '<primitive id="r" class="ocf" provider="pacemaker" type="Dummy"/>'
INPUTS["bundle-noip"] = state(f'<bundle id="bu"><docker image="x" replicas="2"/>{PLAIN}</bundle>')
INPUTS["bundle-mount"] = state('<bundle id="bu"><docker image="x"/>'
                               '<storage><storage-mapping id="sm"/></storage></bundle>')
INPUTS["bundle-ph"] = state('<bundle id="bu"><docker image="x" replicas="2" replicas-per-host="2"/>'
                            f'<network control-port="99"/>{PLAIN}</bundle>')
INPUTS["idref-bad"] = state(dummy('r', '<meta_attributes id-ref="nope"/>'))
INPUTS["op-start-int"] = state(dummy('r', operations('name="start" interval="10"')))
INPUTS["op-timeout"] = state(dummy('r', operations('name="monitor" interval="10" timeout="foo"')))

# histories: results of probes and starts, entries that lack something, two active copies
for rc in (1, 2, 3, 4, 5, 6, 8, 9, 190, 191, 193):
    INPUTS[f'h-probe{rc}'] = state(ONE, st=history('a', rc, 0 if rc in (8, 190) else 4) + B_UP)
    failed = history('a', rc, 4, op='start', exit_reason='bad thing')
    INPUTS[f'h-start{rc}'] = state(ONE, st=failed + B_UP)
for s in (2, 3, 5, 6, 7, 8, 9, 10, 11, 1):
    INPUTS[f'h-st{s}'] = state(ONE, st=history('a', 1, s, op='start') + B_UP)
INPUTS["h-noop-id"] = state(ONE, st=history('a', 0, 0).replace(' id="r_last_failure_0"', '') + B_UP)
INPUTS["h-nokey"] = state(ONE, st=re.sub(' transition-key="[^"]*"', '', history('a', 0, 0)) + B_UP)
INPUTS["h-stopfail"] = state(ONE, st=history('a', 1, 4, op='stop') + B_UP)
INPUTS["h-promo"] = state('<clone id="c">' + meta('c', promotable='true') + dummy('r') + '</clone>',
                          st=history('a', 8, 0) + B_UP)
# it was started again after the failure; else ours does not let that expire
again = re.search('<lrm_rsc_op.*</lrm_rsc_op>', started('a')).group().replace('call-id="5"', 'call-id="6"')
failed = history('a', 1, 4, op='monitor', iv=10000).replace('</lrm_resource>', again + '</lrm_resource>')
INPUTS["expired"] = state(dummy('r', meta('r', failure_timeout='10s')), st=failed + B_UP)
INPUTS["orphan"] = state('', st=started('a') + B_UP)
INPUTS["orphan-keep"] = state('', opts=dict(stop_orphan_resources='false'),
                              st=started('a') + B_UP)
INPUTS["both"] = state(dummy('r', meta('r', multiple_active='stop_only')),
                       st=started('a') + started('b'))
INPUTS["both2"] = state(dummy('r', meta('r', multiple_active='stop_unexpected')),
                        st=started('a') + started('b'))

# fencing, and what else the configuration holds
INPUTS["unclean"] = state(ONE, opts=dict(stonith_enabled='true'), st=A_UP)
INPUTS["unclean-noq"] = state(dummy('r') + '<primitive id="f" class="stonith" type="fence_xvm"/>',
                              opts=dict(stonith_enabled='true'), st=A_UP, quorum=0)
INPUTS["unclean-nores"] = state('', opts=dict(stonith_enabled='true', have_watchdog='true'), st=A_UP)
INPUTS["exp-down"] = state(ONE, st=A_UP + '<node_state id="2" uname="b" in_ccm="true" crmd="offline" '
                           'join="down" expected="member"/>')
INPUTS["discovery"] = state(ONE, nodes='<node id="1" uname="a"><instance_attributes id="ia">'
                            '<nvpair id="ian" name="resource-discovery-enabled" value="false"/>'
                            '</instance_attributes></node><node id="2" uname="b"/>')
INPUTS["util"] = state(dummy('r', '<utilization id="u"><nvpair id="un" name="cpu" value="x"/></utilization>'))
INPUTS["tagdup"] = state(ONE, extra='<tags><tag><obj_ref id="r"/></tag><tag id="t"><obj_ref/></tag></tags>')
INPUTS["alerts"] = state(ONE, extra='<alerts><alert id="x"/></alerts>')
INPUTS["fl-noid"] = state(ONE, extra='<fencing-topology>'
                          '<fencing-level id="l" index="1" target="a" devices="zz"/></fencing-topology>')
INPUTS["grp-nc-inf"] = state('<group id="g">' + meta('g', collocated='false') + TWO + '</group>' + dummy('z'),
                             '<rsc_colocation id="c1" rsc="g" with-rsc="z" score="INFINITY"/>'
                             '<rsc_colocation id="c2" rsc="z" with-rsc="g" score="INFINITY"/>')
INPUTS["rtype"] = state(dummy('r', meta('r', restart_type='restart')))
INPUTS["vnone"] = state(dummy('r'), vw='none')
INPUTS["schema-bad"] = state(dummy('r')+'<foo/>', vw='pacemaker-3.9')
INPUTS["schema-bad2"] = state('<primitive id="r" class="ocf" provider="x"/>'+'<primitive id="r" class="ocf" '
                              'provider="x" type="y" foo="1"/>', vw='pacemaker-3.9')
WRONG = dummy('r') + '<foo/>'
SCHEMAS = {'first': 'pacemaker-3.0', 'old': 'pacemaker-2.10', 'older': 'pacemaker-1.2', 'unknown': 'bogus',
           'case': 'Pacemaker-3.9', 'none': 'NONE', 'next': 'pacemaker-next'}
for name, schema in SCHEMAS.items():
    INPUTS['schema-bad-' + name] = state(WRONG, vw=schema)
    INPUTS['schema-good-' + name] = state(dummy('r'), opts=dict(stonith_enabled=None), vw=schema)
INPUTS['schema-bad-missing'] = state(WRONG).replace(' validate-with="none"', '')
INPUTS['schema-good-missing'] = state(dummy('r')).replace(' validate-with="none"', '')
INPUTS['schema-reference'] = state(dummy('r'), '<rsc_location id="l" rsc="x" node="a" score="1"/>',
                                   vw='pacemaker-3.9')
