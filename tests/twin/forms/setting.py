"""The cluster that forms.txt names. Its nodes are node1, on which the commands run, and node2."""
from lib import cibs
from lib.cibs import element, pairs, primitive

NODES = ("node1", "node2")
TRANSIENT = {"node1": {"color": "teal", "master-pg": "30", "fail-count-web#monitor_600000": "4",
                       "last-failure-web#monitor_600000": str(cibs.NOW)},
             "node2": {"color": "plum"}}
TICKETS = element("tickets", element("ticket_state", id="tkt", granted="true", owner="2"))

# It cuts no power. A fencing lasts for as long as the file HOLD exists.
HOLD = "/run/hold-fencing"
FENCE_AGENT = """#!/bin/sh
case "$* $(cat)" in
*metadata*) echo '<resource-agent name="fence_dummy"><parameters/><actions><action name="on"/>
<action name="off"/><action name="reboot"/><action name="list"/></actions></resource-agent>' ;;
*action=list*) echo ghost ;;
*action=reboot*) while [ -e %s ]; do sleep 0.5; done ;;
esac
""" % HOLD


def device(*targets):
    return primitive("fence", "stonith:fence_dummy", {"pcmk_host_list": " ".join(NODES + targets)})


def resources():
    return (primitive("web", params={"fake": "first"}, meta={"target-role": "Started"},
                      ops=cibs.op("web", "monitor", "10min", timeout="1min"),
                      inner=pairs("utilization", "web-u", {"cpu": 2}))
            + primitive("off", meta={"target-role": "Stopped"})
            + cibs.clone("db-clone", primitive("db", cibs.STATEFUL), promotable="true")
            + cibs.group("grp", primitive("g1"), primitive("g2"), is_managed="true") + device("ghost"))


def constraints():
    def ban(name, rsc, rule, conditions, **more):
        return element("rsc_location", element("rule", conditions, id=rule, score="-INFINITY", **more),
                       id=name, rsc=rsc)

    elsewhere = element("expression", id="elsewhere", attribute="site", operation="ne", value="east")
    expired = (element("expression", id="here", attribute="#uname", operation="eq", value="node1")
               + element("date_expression", id="cli-ban-off-on-node1-lifetime", operation="lt",
                         end="2011-11-11 11:00:00Z"))
    return (cibs.location("web", "node1", 500) + cibs.location("fence", "node1", 500)
            + cibs.location("grp", "node2", "INFINITY", id="cli-prefer-grp", role="Started")
            + ban("db-east", "db-clone", "db-east-rule", elsewhere, role="Promoted")
            + ban("cli-ban-off-on-node1", "off", "old-rule", expired, boolean_op="and")
            + cibs.colocation("web", "db-clone", 20, with_rsc_role="Promoted")
            + element("rsc_ticket", id="off-needs-tkt", rsc="off", ticket="tkt"))


def configuration():
    options = {"dc-version": "2.1.5", "dc-deadtime": "5s", "startup-fencing": "false", "enable-acl": "false",
               "maintenance-mode": "false", "no-quorum-policy": "stop", "stonith-enabled": "true"}
    nodes = cibs.members(NODES, {
        "node1": pairs("instance_attributes", "nodes-1", {"site": "east", "master-pg": 900, "blank": ""})
        + pairs("utilization", "nodes-1-utilization", {"cpu": 16}),
        "node2": pairs("instance_attributes", "nodes-2", {"site": "west", "standby": "off"})})
    defaults = (element("rsc_defaults", pairs("meta_attributes", "rsc-options", {"priority": 3}))
                + element("op_defaults", pairs("meta_attributes", "op-options", {"timeout": "2min"})))
    of_agents = (pairs("cluster_property_set", "repl", {"info": "node1|bin.7|120"})
                 + pairs("cluster_property_set", "lock", {"lock": "node1:1"}))
    return cibs.changed(cibs.configuration(resources(), constraints(), options, nodes, defaults),
                        "</crm_config>", of_agents + "</crm_config>")


def before_start():
    """A CIB in which both nodes are members, and nothing runs yet."""
    states = "".join(cibs.node_state(number, name, transient={**TRANSIENT[name], "master-db": 5})
                     for number, name in enumerate(NODES, 1))
    return cibs.document(configuration(), states + TICKETS, have_quorum=1, dc_uuid=1)
