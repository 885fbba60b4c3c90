"""The parts of small CIBs, as text, for tests of the scheduler's tools."""
NO_PARAMETERS = "f2317cad3d54cec5d7d7aa7d0bf35cf8"      # their digest
KEY = "1:1:%d:11111111-2222-3333-4444-555555555555"


def pairs(element, prefix, values):
    return "<%s id='%s'>%s</%s>" % (element, prefix, "".join(
        "<nvpair id='%s-%s' name='%s' value='%s'/>" % (prefix, n, n, v) for n, v in values.items()), element)


def dummy(rsc, inner=""):
    return "<primitive id='%s' class='ocf' provider='pacemaker' type='Dummy'>%s</primitive>" % (rsc, inner)


def fence_device(*nodes):
    return ("<primitive id='Fencing' class='stonith' type='fence_dummy'>%s</primitive>" %
            pairs("instance_attributes", "Fencing-p", {"pcmk_host_list": " ".join(nodes)}))


def started(rsc, ms):
    key = KEY % 0
    return ("<lrm_resource id='%s' class='ocf' provider='pacemaker' type='Dummy'><lrm_rsc_op id='%s_last_0' "
            "operation_key='%s_start_0' operation='start' crm_feature_set='3.16.1' transition-key='%s' "
            "transition-magic='0:0;%s' call-id='5' rc-code='0' op-status='0' interval='0' "
            "last-rc-change='1700000000' exec-time='%d' queue-time='0' op-digest='%s'/></lrm_resource>" %
            (rsc, rsc, rsc, key, key, ms, NO_PARAMETERS))


def cib(nodes, resources, constraints="", options=None, running=None, node_inner=None):
    """running: {node: history}"""
    states = "".join(
        "<node_state id='%d' uname='%s' in_ccm='true' crmd='online' join='member' expected='member'>"
        "<lrm id='%d'><lrm_resources>%s</lrm_resources></lrm></node_state>" %
        (i, n, i, (running or {}).get(n, ""))
        for i, n in enumerate(nodes, 1))
    return ("<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.9' epoch='1' num_updates='0' "
            "admin_epoch='0' have-quorum='1' dc-uuid='1'><configuration><crm_config>%s</crm_config>"
            "<nodes>%s</nodes><resources>%s</resources><constraints>%s</constraints>"
            "</configuration><status>%s</status></cib>" %
            (pairs("cluster_property_set", "opt", options or {}),
             "".join("<node id='%d' uname='%s'>%s</node>" % (i, n, (node_inner or {}).get(n, ""))
                     for i, n in enumerate(nodes, 1)), resources, constraints, states))
