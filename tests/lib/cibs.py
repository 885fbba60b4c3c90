"""CIBs and their parts, as text.

A keyword argument that a function does not name becomes an attribute of its element: with_rsc_role="Promoted"
is with-rsc-role="Promoted". It replaces the function's own attribute of that name, such as id, and None
leaves it out. Values stand in double quotes and are not escaped."""
import re

DUMMY, STATEFUL, REMOTE = ("ocf:pacemaker:" + name for name in ("Dummy", "Stateful", "remote"))
FEATURE_SET = "3.16.1"
NOW = 1700000000
DC_UUID = "11111111-2222-3333-4444-555555555555"
# The digests of an operation without parameters, and of a recurring one with the default timeout
NO_PARAMETERS = "f2317cad3d54cec5d7d7aa7d0bf35cf8"
DEFAULT_TIMEOUT = "4811cef7f7f94e3a35a70be7916cb2fd"
# The attributes of a node's state
UP = {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"}
DOWN = {"in_ccm": "false", "crmd": "offline", "join": "down", "expected": "down"}
LOST = {**DOWN, "expected": "member"}
# The CIB spells these attributes with an underscore
UNDERSCORED = {"admin_epoch", "crm_feature_set", "in_ccm", "in_use", "migrate_source", "migrate_target",
               "node_fenced", "node_in_maintenance", "num_updates", "on_node", "operation_key", "remote_node"}


def hyphenated(values):
    return {name if name in UNDERSCORED else name.replace("_", "-"): value for name, value in values.items()}


def element(tag, inner="", /, **attributes):
    words = [f'{name}="{value}"' for name, value in hyphenated(attributes).items() if value is not None]
    return "<%s>%s</%s>" % (" ".join([tag, *words]), inner, tag)


def changed(text, old, new):
    """As text.replace(), but a test cannot lose its point unnoticed."""
    assert old in text, f"no {old} in {text}"
    return text.replace(old, new)


# ---- resources ----

def pairs(tag, name, values):
    """A set such as meta_attributes; nothing if there are no values. A pair has the id NAME-KEY."""
    inner = "".join(element("nvpair", id=re.sub(r"[^\w.-]", ".", f"{name}-{key}"), name=key, value=value)
                    for key, value in (values or {}).items() if value is not None)
    return inner and element(tag, inner, id=name)


def agent_attributes(agent):
    """agent: such as ocf:heartbeat:IPaddr2 or systemd:nginx"""
    standard, *provider, kind = agent.split(":")
    return {"class": standard, "provider": provider[0] if provider else None, "type": kind}


def op(rsc, name, interval="0", **more):
    return element("op", **{"id": f"{rsc}-{name}-{interval}", "name": name, "interval": interval, **more})


def primitive(name, agent=DUMMY, params=None, meta=None, ops="", inner=""):
    """params and meta: dictionaries, for the sets NAME-p and NAME-m; ops: of op(); inner: further elements"""
    inner += pairs("instance_attributes", name + "-p", params) + pairs("meta_attributes", name + "-m", meta)
    return element("primitive", inner + (ops and element("operations", ops)), id=name,
                   **agent_attributes(agent))


def parent(tag, name, inner, meta):
    return element(tag, pairs("meta_attributes", name + "-m", hyphenated(meta)) + inner, id=name)


def group(name, *members, **meta):
    return parent("group", name, "".join(members), meta)


def clone(name, child, **meta):
    return parent("clone", name, child, meta)


def bundle(name, inner, **meta):
    """inner: the container's elements, and the primitive"""
    return parent("bundle", name, inner, meta)


# ---- constraints ----

def location(rsc, node, score, **more):
    return element("rsc_location", **{"id": f"{rsc}-on-{node}", "rsc": rsc, "node": node, "score": score,
                                      **more})


def ban(rsc, node, **more):
    return location(rsc, node, "-INFINITY", **more)


def colocation(rsc, primary, score="INFINITY", **more):
    return element("rsc_colocation", **{"id": f"{rsc}-with-{primary}", "rsc": rsc, "with_rsc": primary,
                                        "score": score, **more})


def order(first, then, **more):
    return element("rsc_order", **{"id": f"{first}-{then}", "first": first, "then": then, **more})


# ---- fencing ----

def fencing_levels(target, *levels):
    """For a fencing-topology; levels: the devices of each, separated by commas"""
    return "".join(element("fencing-level", id=f"{target}-level-{index}", target=target, index=index,
                           devices=devices) for index, devices in enumerate(levels, 1))


def sbd_records(records):
    """The node_inner of cib(); records: {node: what it has recorded of its sbd, or None}"""
    return {node: pairs("instance_attributes", node + "-sbd", {"sbd-watchdog-timeout": record})
            for node, record in records.items()}


# ---- the status ----

def entry(rsc, task, call=5, rc=0, expected=0, interval=0, status=0, transition=1, dc=DC_UUID, **more):
    """The result of one operation. A probe expects 7."""
    key = f"{abs(call)}:{transition}:{expected}:{dc}"
    return element("lrm_rsc_op", **{
        "id": f"{rsc}_{task}_{interval}" if interval else rsc + "_last_0",
        "operation_key": f"{rsc}_{task}_{interval}", "operation": task, "crm_feature_set": FEATURE_SET,
        "transition_key": key, "transition_magic": f"{status}:{rc};{key}", "call_id": call, "rc_code": rc,
        "op_status": status, "interval": interval, "last_rc_change": NOW, "exec_time": 0, "queue_time": 0,
        "op_digest": DEFAULT_TIMEOUT if interval else NO_PARAMETERS, **more})


def history(rsc, entries, agent=DUMMY):
    return element("lrm_resource", entries, id=rsc, **agent_attributes(agent))


def ran(rsc, task, agent=DUMMY, **more):
    """A history of one entry()"""
    return history(rsc, entry(rsc, task, **more), agent)


def node_state(number, name, histories="", transient=None, state=UP):
    """number: the node's id, which for a remote node is its name; transient: its attributes in the status"""
    attributes = pairs("instance_attributes", f"status-{number}", transient)
    inner = "" if transient is None else element("transient_attributes", attributes, id=number)
    inner += element("lrm", element("lrm_resources", histories), id=number)
    return element("node_state", inner, id=number, uname=name, **state)


# ---- all of it ----

def members(names, inner=None):
    """Nodes with the ids from 1 on; inner: {name: elements within it}"""
    return "".join(element("node", (inner or {}).get(name, ""), id=number, uname=name)
                   for number, name in enumerate(names, 1))


def configuration(resources, constraints="", options=None, nodes=None, more=""):
    """nodes: of members(), or None for no such section; more: further sections"""
    sections = [element("crm_config", pairs("cluster_property_set", "cib-bootstrap-options", options)),
                "" if nodes is None else element("nodes", nodes),
                element("resources", resources), element("constraints", constraints), more]
    return element("configuration", "".join(sections))


def document(config, status="", **more):
    """config: of configuration()"""
    return element("cib", config + element("status", status), **{
        "crm_feature_set": FEATURE_SET, "validate_with": "pacemaker-3.9", "epoch": 1, "num_updates": 0,
        "admin_epoch": 0, **more})


def cib(nodes, resources, constraints="", options=None, running=None, transient=None, node_inner=None,
        states=None, sections="", status="", **more):
    """A quorate cluster of the nodes with these names, whose DC is the first.

    running, transient, node_inner and states map a node's name to its histories, its attributes in the
    status, the elements within its configuration, and its state if that is not UP. sections and status are
    added to the configuration and to the status."""
    known = "".join(node_state(number, name, (running or {}).get(name, ""), (transient or {}).get(name),
                               (states or {}).get(name, UP)) for number, name in enumerate(nodes, 1))
    config = configuration(resources, constraints, options, members(nodes, node_inner), sections)
    return document(config, known + status, **{"have_quorum": 1, "dc_uuid": 1, **more})
