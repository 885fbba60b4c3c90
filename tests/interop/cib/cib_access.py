"""One configuration with users of every kind of right, and every kind of request to it."""

SETTINGS = ('<cluster_property_set id="opts"><nvpair id="acl" name="enable-acl" value="true"/>'
            '<nvpair id="opt" name="cluster-name" value="here"/></cluster_property_set>')
R1 = '<primitive id="r1" class="ocf" provider="pacemaker" type="Dummy"/>'
R2 = ('<primitive id="r2" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="r2-m">'
      '<nvpair id="r2-m-p" name="priority" value="1"/></meta_attributes></primitive>')
L1 = '<rsc_location id="l1" rsc="r1" node="n1" score="5"/>'
NODES = '<node id="1" uname="n1"/><node id="2" uname="n2"/>'
S1, S2 = ('<node_state id="%d" uname="n%d" in_ccm="true"/>' % (n, n) for n in (1, 2))

# user: permissions as (kind, attributes)
USERS = {
    'unknown': None,
    'empty': [],
    'reader': [('read', 'xpath="/cib"')],
    'writer': [('write', 'xpath="/cib"')],
    'denied': [('deny', 'xpath="/cib"')],
    'section': [('read', 'xpath="/cib"'), ('write', 'xpath="//resources"')],
    'blind': [('write', 'xpath="//resources"')],
    'reference': [('read', 'xpath="/cib"'), ('write', 'reference="r1"')],
    'type': [('read', 'xpath="/cib"'), ('write', 'object-type="primitive"')],
    'attribute': [('read', 'xpath="/cib"'), ('write', 'object-type="nvpair" attribute="value"')],
    'state': [('read', 'xpath="/cib"'), ('write', "xpath=\"//node_state[@id='1']\"")],
    'status': [('read', 'xpath="/cib"'), ('write', 'object-type="status"')],
    'allbut': [('write', 'xpath="/cib"'), ('deny', 'xpath="//resources"'), ('deny', 'xpath="//acls"')],
    'nested': [('write', 'xpath="/cib"'), ('deny', 'xpath="//resources"'), ('write', 'reference="r1"')],
    'inner': [('read', 'xpath="/cib"'), ('write', 'xpath="//resources"'), ('deny', 'reference="r2"')],
    'torn': [('read', 'xpath="/cib"'), ('write', 'xpath="//resources"'), ('deny', 'xpath="//resources"')],
}


def acls():
    text = ''
    for user, permissions in USERS.items():
        if permissions is None:
            continue
        text += f'<acl_role id="role-{user}">' + ''.join(
            f'<acl_permission id="{user}-{i}" kind="{kind}" {what}/>'
            for i, (kind, what) in enumerate(permissions)) + '</acl_role>'
    return text + ''.join(f'<acl_target id="{user}"><role id="role-{user}"/></acl_target>'
                          for user, permissions in USERS.items() if permissions is not None)


def configuration(settings=SETTINGS, resources=R1 + R2, constraints=L1, nodes=NODES, rights=None):
    return (f'<configuration><crm_config>{settings}</crm_config><nodes>{nodes}</nodes>'
            f'<resources>{resources}</resources><constraints>{constraints}</constraints>'
            f'<acls>{rights or acls()}</acls></configuration>')


def cib(epoch=5, status=S1 + S2, schema='pacemaker-3.7', **parts):
    return (f'<cib validate-with="{schema}" crm_feature_set="3.16.1" epoch="{epoch}" num_updates="0" '
            f'admin_epoch="0">{configuration(**parts)}<status>{status}</status></cib>')


CHANGED = R1.replace('Dummy', 'Stateful')
R3 = R1.replace('r1', 'r3')
LIFTED = acls().replace('kind="deny"', 'kind="write"')


def requests(epoch=5):
    """Arguments of cibadmin, or a command line of another tool, for a configuration of that epoch."""
    def patch(path, name, value):
        return ('<diff format="2"><version><source admin_epoch="0" epoch="%d" num_updates="0"/><target '
                'admin_epoch="0" epoch="%d" num_updates="0"/></version><change operation="modify" path="%s">'
                '<change-list><change-attr name="%s" operation="set" value="%s"/></change-list>'
                '<change-result>%s</change-result></change></diff>'
                % (epoch, epoch + 1, path, name, value, CHANGED))

    return [
        # create
        ['-C', '-o', 'resources', '-X', R3],
        ['-C', '-o', 'resources', '-X', R1],
        ['-C', '-o', 'constraints', '-X', L1.replace('l1', 'l2')],
        ['-C', '-o', 'status', '-X', '<ticket_state id="t" granted="true"/>'],
        ['-C', '-o', 'crm_config', '-X', '<cluster_property_set id="bare"/>'],
        ['-C', '-o', 'acls', '-X', '<acl_role id="bare"/>'],
        # modify: by section, new parts, by xpath, the document
        ['-M', '-o', 'resources', '-X', CHANGED],
        ['-M', '-o', 'resources', '-X', f'<resources>{CHANGED}{R2.replace("Dummy", "Stateful")}</resources>'],
        ['-M', '-o', 'resources', '-X', R2.replace('value="1"', 'value="2"')],
        ['-M', '-c', '-o', 'resources', '-X', R3],
        ['-M', '-o', 'nodes', '-X', '<node id="1" uname="other"/>'],
        ['-M', '-o', 'status', '-X', S1.replace('true', 'false')],
        ['-M', '-o', 'status', '-X', f'<status>{S1}{S2}</status>'.replace('true', 'false')],
        ['-M', '-A', "//primitive[@id='r1']", '-X', CHANGED],
        ['-M', '-A', "//nvpair[@name='priority']", '-X', '<nvpair id="r2-m-p" value="3"/>'],
        ['-M', '-X', '<cib epoch="epoch++"/>'],
        ['-M', '-X', f'<cib><configuration><resources>{CHANGED}</resources></configuration></cib>'],
        # replace: by section as shells and pcs do, single elements, by xpath, the document
        ['-R', '-o', 'resources', '-X', f'<resources>{CHANGED}{R2}</resources>'],
        ['-R', '-o', 'resources', '-X', f'<resources>{R2}</resources>'],
        ['-R', '-o', 'resources', '-X', f'<resources>{R1}{R2}</resources>'],
        ['-R', '-o', 'resources', '-X', f'<resources>{R1}{R2}{R3}</resources>'],
        ['-R', '-o', 'configuration', '-X', configuration(resources=CHANGED + R2)],
        ['-R', '-o', 'configuration', '-X', configuration(settings=SETTINGS.replace('true', 'false'))],
        ['-R', '-o', 'configuration', '-X', configuration(rights=LIFTED)],
        ['-R', '-o', 'acls', '-X', f'<acls>{LIFTED}</acls>'],
        ['-R', '-o', 'status', '-X', f'<status>{S1}</status>'],
        ['-R', '-o', 'status', '-X', '<node_state id="1"/>'],
        ['-R', '-o', 'resources', '-X', CHANGED],
        ['-R', '-A', "//primitive[@id='r1']", '-X', CHANGED],
        ['-R', '-X', cib(epoch=epoch + 1, resources=CHANGED + R2)],
        ['-R', '-X', cib(epoch=epoch + 1, constraints='')],
        ['-R', '-X', cib(epoch=epoch + 1, status=S1)],
        ['-R', '-X', cib(epoch=epoch + 1, rights=LIFTED)],
        # delete
        ['-D', '-o', 'resources', '-X', '<primitive id="r2"/>'],
        ['-D', '-o', 'status', '-X', '<node_state id="1"/>'],
        ['-D', '-A', "//primitive[@id='r1']"],
        ['-d', '-f', '-A', '//primitive'],
        ['-D', '-A', '//constraints'],
        ['-D', '-A', '//acls'],
        # patch, bump, erase, upgrade
        ['-P', '-X', patch("/cib/configuration/resources/primitive[@id='r1']", 'type', 'Stateful')],
        ['-B'], ['-E', '-f'], ['-u', '-f'],
        # read
        ['-Q'], ['-Q', '-o', 'resources'], ['-Q', '-A', "//primitive[@id='r2']"], ['-Q', '-A', '//acls'],
        # through other tools
        'crm_attribute -n cluster-name -v there',
        'crm_attribute -t status -N n1 -n colour -v red',
        'crm_resource -r r1 -m -p priority -v 7',
        'crm_resource -r r2 -m -d priority',
        'crm_ticket -t t -g --force',
    ]
