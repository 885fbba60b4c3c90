"""Cluster states written for what the generator never or hardly ever makes."""
import xml.etree.ElementTree as ET

from lib import cibs
from lib.cibs import LOST, NOW, UP, bundle, clone, colocation, history, primitive

BOTH = {"rsc_role": "Promoted", "with_rsc_role": "Promoted"}
CONNECTED = {"remote_node": "true", "in_ccm": "true"}


def promotable(name: str, ops: str = "", **meta: str) -> str:
    return clone(name, primitive(name + "-p", cibs.STATEFUL, ops=ops), promotable="true", **meta)


def entry(rsc: str, task: str, call: int, interval: int = 0, rc: int = 0, expected: int = 0, **more) -> str:
    """An entry of its own for each task, without a digest; a later call has a later time."""
    own = {"id": f"{rsc}_{task}_{interval}", "last_rc_change": NOW - 100 + call, "op_digest": None}
    return cibs.entry(rsc, task, call, rc, expected, interval, exec_time=10, **{**own, **more})


def node(number: int, histories: str = "", attributes=None, name: str = "", kind=UP) -> str:
    """The state of nodeNUMBER, or of the remote node of that name"""
    return cibs.node_state(name or number, name or "node%d" % number, histories, attributes or {}, kind)


def state(resources: str, status: str, constraints: str = "", options=None, nodes: int = 3, more: str = "",
          schema: str = "pacemaker-3.9", **attributes) -> str:
    """An indented CIB of the nodes node1 and so on; without fencing unless the options say otherwise"""
    members = cibs.members(["node%d" % k for k in range(1, nodes + 1)])
    options = {"stonith-enabled": "false", **(options or {})}
    root = ET.fromstring(cibs.document(
        cibs.configuration(resources, constraints, options, members, more), status, validate_with=schema,
        num_updates=1, dc_uuid=1, execution_date=NOW, **{"have_quorum": 1, **attributes}))
    ET.indent(root)
    return ET.tostring(root, "unicode") + "\n"


def promoted_together() -> str:
    """Promotable clones whose promoted instances want to be, or must not be, in one place"""
    scores = (
        {"master-a-p": "10", "master-b-p": "5", "master-c-p": "5", "master-d-p": "1"},
        {"master-a-p": "5", "master-b-p": "10", "master-c-p": "10", "master-d-p": "10"},
        {"master-c-p": "20", "master-b-p": "20"},
    )
    return state(
        promotable("a")
        + promotable("b")
        + promotable("c")
        + promotable("d", promoted_max="2")
        + primitive("x")
        + primitive("y"),
        "".join(node(k + 1, "", s) for k, s in enumerate(scores)),
        colocation("b", "a", "INFINITY", **BOTH)
        + colocation("c", "a", "-INFINITY", **BOTH)
        + colocation("d", "a", "50", **BOTH)
        + colocation("x", "c", "30", with_rsc_role="Promoted")
        + colocation("d", "y", "INFINITY", rsc_role="Promoted"),
    )


def bundles() -> str:
    """Bundles of few words and of many, with a promoted replica that others follow"""
    mounts = "".join(
        '<storage-mapping id="m%d" source-dir="/srv/%d" target-dir="/data/%d"/>' % (k, k, k)
        for k in range(12)
    )

    def box(name: str, container: str, inner: str, address: str, **meta: str) -> str:
        parts = (
            '<podman image="local:%s" %s/><network ip-range-start="192.0.2.%s" control-port="3121"/>'
            "<storage>%s</storage>" % (name, container, address, mounts.replace('"m', '"%s-m' % name))
        )
        return bundle(name, parts + inner, **meta)

    return state(
        box("db", 'promoted-max="2"', primitive("pg", "ocf:pacemaker:Stateful"), "10", notify="true")
        + box("web", 'replicas="2"', primitive("www"), "20")
        + primitive("app")
        + primitive("side"),
        "".join(node(k) for k in (1, 2, 3))
        + "".join(node(0, "", {"master-pg": "10"}, "db-%d" % k, {"in_ccm": "true"}) for k in (0, 1)),
        colocation("app", "db", "INFINITY", with_rsc_role="Promoted")
        + colocation("side", "db", "10", with_rsc_role="Promoted")
        + '<rsc_location id="place" rsc="db" role="Promoted" node="node2" score="20"/>',
    )


def agent_changed() -> str:
    """What runs was started by another agent than the configuration names now"""
    running = entry("w", "start", 3) + entry("w", "monitor", 4, 10000)
    return state(
        primitive("w", ops='<op id="w-m" name="monitor" interval="10s"/>')
        + primitive("far", "ocf:pacemaker:remote", {"server": "192.0.2.7"}),
        node(
            1,
            history("w", running, "ocf:heartbeat:Dummy")
            + history("far", entry("far", "start", 5), "ocf:heartbeat:remote"),
        )
        + node(2)
        + node(0, "", {}, "far", {"in_ccm": "true"}),
    )


def unusual_words() -> str:
    """A configuration that no schema has checked, and histories that stand there twice"""
    twice = history("w", entry("w", "start", 3)) + history(
        "w", entry("w", "start", 4) + entry("w", "monitor", 5, 10000)
    )
    return state(
        '<template id="t" class="ocf" provider="pacemaker" type="Dummy"/>'
        + primitive("w")
        + primitive("x")
        + '<primitive id="y" template="t"/>'
        + primitive("z")
        + clone("k", primitive("kp"), clone_max="0"),
        node(1, twice + history("kp:0", entry("kp", "start", 7)))
        + node(2, twice)
        + '<node_state id="7"/><node_state uname="lost"/><other/>',
        '<rsc_colocation id="c1" rsc="x" with-rsc="w" score="10" influence="perhaps"/>'
        '<rsc_order id="o1" first="w" then="x" kind="Never"/>'
        '<rsc_colocation id="c2" score="INFINITY"><resource_set id="s1" ordering="listed">'
        '<resource_ref id="y"/><resource_ref id="z"/></resource_set></rsc_colocation>'
        '<rsc_location id="l1" rsc="t" node="node1" score="5"/>',
        {
            "node-health-red": "-INFINITY",
            "node-health-strategy": "progressive",
            "node-health-green": "+INFINITY",
        },
        more='<tags><tag id="both"><obj_ref id="w"/><obj_ref id="x"/></tag></tags>',
        schema="none",
    )


def fencing_parameters() -> str:
    """A device whose parameters have quotes and words of the fencer, and changed since it was started"""
    device = {
        "pcmk_host_list": "node1 node2",
        "pcmk_reboot_action": "off",
        "pcmk_monitor_timeout": "30s",
        "pcmk_off_retries": "3",
        "login": "a &quot;b&quot; &lt;c&gt; &amp; d",
        "passwd": "secret",
        "pcmk_other": "x",
    }
    old = {"op_digest": "0" * 32, "op_secure_params": " passwd ", "op_secure_digest": "0" * 32}
    return state(
        primitive(
            "f",
            "stonith:fence_dummy",
            device,
            {"provides": "unfencing"},
            '<op id="f-m" name="monitor" interval="60s"/>',
        )
        + primitive("w"),
        node(
            1,
            history(
                "f",
                entry("f", "start", 3, crm_feature_set="3.10.0", **old)
                + entry("f", "monitor", 4, 60000, **old),
                "stonith:fence_dummy",
            ),
            {
                "#digests-all": "f:fence_dummy:00000000000000000000000000000000,",
                "#digests-secure": "f:fence_dummy:00000000000000000000000000000000,",
                "#node-unfenced": str(NOW - 1000),
            },
        )
        + node(
            2, history("f", entry("f", "start", 3, crm_feature_set="3.10.0", **old), "stonith:fence_dummy")
        ),
        options={"stonith-enabled": "true"},
    )


def connection_on_the_move() -> str:
    """A remote node's connection between two hosts, and one that failed and waits for its next attempt"""
    moved = {"migrate_source": "node1", "migrate_target": "node2"}
    remote = "ocf:pacemaker:remote"
    return state(
        primitive(
            "far",
            remote,
            {"server": "192.0.2.7"},
            {"allow-migrate": "true"},
            '<op id="far-m" name="monitor" interval="30s"/>',
        )
        + primitive(
            "away",
            remote,
            {"server": "192.0.2.8", "reconnect_interval": "60s"},
            {},
            '<op id="away-m" name="monitor" interval="30s"/>',
        )
        + primitive(
            "gone", remote, {"server": "192.0.2.9"}, {}, '<op id="gone-m" name="monitor" interval="30s"/>'
        )
        + primitive("w")
        + primitive("v")
        + primitive("f", "stonith:fence_dummy"),
        node(
            1,
            history("far", entry("far", "start", 3) + entry("far", "migrate_to", 5, **moved), remote)
            + history("away", entry("away", "start", 3) + entry("away", "monitor", 6, 30000, 1), remote),
        )
        + node(
            2,
            history("gone", entry("gone", "start", 3) + entry("gone", "monitor", 6, 30000, 1), remote)
            + history("far", entry("far", "migrate_from", 7, **moved), remote),
        )
        + node(0, history("w", entry("w", "start", 3)), {}, "far", CONNECTED)
        + node(0, history("v", entry("v", "start", 3)), {}, "gone", CONNECTED)
        + node(0, "", {}, "away", CONNECTED),
        '<rsc_location id="l1" rsc="far" node="node2" score="100"/>',
        {"stonith-enabled": "true"},
    )


def quorum_lost() -> str:
    """The part without quorum that must end itself"""
    return state(
        primitive("w") + primitive("f", "stonith:fence_dummy"),
        node(1, history("w", entry("w", "start", 3)))
        + node(2)
        + node(3, kind=LOST),
        options={"stonith-enabled": "true", "no-quorum-policy": "suicide"},
        have_quorum=0,
        no_quorum_panic=1,
    )


def failed_and_demoted() -> str:
    """A promoted instance that failed and is to be demoted first; failures under several names"""
    failed = entry("a-p", "promote", 5) + entry("a-p", "monitor", 6, 10000, 1, 8)
    return state(
        promotable("a", cibs.op("a", "monitor", "10s", role="Promoted", on_fail="demote"))
        + primitive("w"),
        node(
            1,
            history("a-p", entry("a-p", "start", 3) + failed, "ocf:pacemaker:Stateful"),
            {
                "fail-count-a-p": "1",
                "fail-count-a-p:0#monitor_10000": "2",
                "last-failure-a-p:x": "1",
                "master-a-p": "10",
            },
        )
        + node(
            2, history("a-p", entry("a-p", "start", 3), "ocf:pacemaker:Stateful"), {"master-a-p": "5"}
        ),
    )


STATES = {
    f.__name__.replace("_", "-"): f
    for f in (
        promoted_together,
        bundles,
        agent_changed,
        unusual_words,
        fencing_parameters,
        connection_on_the_move,
        quorum_lost,
        failed_and_demoted,
    )
}
