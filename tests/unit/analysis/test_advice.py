#!/usr/bin/env python3
"""The advice of crm_verify: each common mistake is named, its command removes it, and sound configurations
get none. advice_probe stands in for a node with agents and units. TAP."""
import re, subprocess, sys, tempfile
import xml.etree.ElementTree as ET

from lib import cibs, tap, tree
from lib.cibs import (DUMMY, ban, changed, cib, clone, colocation, element, group, location, op, order, pairs,
                      primitive, ran)
from lib.sched.small import started
from lib.tap import equal

ENV = tree.environment(OCF_RESKEY_CRM_meta_on_node="alpha")
PROBE = tree.program("tests/unit/analysis/advice_probe")
TWO, THREE = ["alpha", "beta"], ["alpha", "beta", "gamma"]
seen = set()


def monitored(rsc, agent=DUMMY, params=None, meta=None):
    return primitive(rsc, agent, params, meta, op(rsc, "monitor", "10s"))


def device(node, **more):
    return monitored("power-" + node, "stonith:fence_ipmilan", {"pcmk_host_list": node, **more})


def beside(rsc, other, **more):
    return colocation(rsc, other, id=rsc + "-with", **more)


def cluster(resources, constraints="", nodes=TWO, devices=None, **more):
    if devices is None:
        devices = device(nodes[0], pcmk_delay_base="5s") + "".join(device(n) for n in nodes[1:])
    return cib(nodes, devices + resources, constraints, **more)


def defaults(text, section, values):
    return changed(text, "</configuration>",
                   element(section, pairs("meta_attributes", section, values)) + "</configuration>")


def agent(name, required="", optional="", **timeouts):
    return "<resource-agent name='%s'><parameters>%s</parameters><actions>%s</actions></resource-agent>" % (
        name, "".join("<parameter name='%s' required='%d'/>" % (p, p in required.split())
                      for p in (required + " " + optional).split()),
        "".join("<action name='%s' timeout='%ds'/>" % pair for pair in timeouts.items()))


HOST = "<host node='alpha'>%s</host>" % "".join([
    agent("Dummy"), agent("fence_ipmilan", "plug action", "ip username password"),
    agent("IPaddr2", "ip", "cidr_netmask nic", start=20, stop=20, monitor=20),
    agent("Filesystem", "directory", "fstype"),
    agent("apache", "", "configfile statusurl", start=40, stop=60, monitor=20),
    agent("ping", "host_list", "name multiplier dampen attempts timeout", start=60, stop=20, monitor=60),
    agent("pgsqlms", "", "bindir pgdata", start=60, stop=60, promote=30, demote=120, monitor=10),
    "<unit name='eager' enabled='true'/><unit name='slow' start='15000' stop='90000'/>"])
WEB = monitored("web")
DATA = monitored("data", "ocf:heartbeat:Filesystem", {"directory": "/srv"})
DB_MONITORS = op("db", "monitor", "10s", role="Promoted") + op("db", "monitor", "11s", role="Unpromoted")
DB = clone("db-clone", primitive("db", ops=DB_MONITORS), promotable="true")
PROMOTED = {"with_rsc_role": "Promoted"}
AFTER_PROMOTION = {"first_action": "promote", "then_action": "start"}
ONLINE = ("<rsc_location id='online' rsc='web'><rule id='r' score='-INFINITY'>"
          "<expression id='e' attribute='pingd' operation='not_defined'/></rule></rsc_location>")
PING = clone("pings", primitive("router", "ocf:pacemaker:ping", {"host_list": "192.0.2.254"}, ops="".join(
    op("router", name, interval, timeout="60s") for name, interval in (("start", "0"), ("monitor", "10s")))))


def verify(text, *arguments):
    return subprocess.run(["crm_verify", "-p", *arguments], input=text, env=ENV, capture_output=True,
                          text=True)


def advice(text, host=None):
    if host is None:
        said = verify(text, "--output-as=xml").stdout
    else:
        said = subprocess.run([PROBE, text, host], capture_output=True, text=True, check=True).stdout
    return [a.attrib for a in ET.fromstring(said).findall("advice")]


def keys(found):
    return ["%(id)s:%(subject)s" % a for a in found]


def after(text, command):
    command += " --yes" if command.startswith("quorate ") else ""
    with tempfile.NamedTemporaryFile("w+", suffix=".xml") as f, tempfile.TemporaryDirectory() as state:
        f.write(text)
        f.flush()
        subprocess.run(["sh", "-c", command], env=dict(ENV, CIB_file=f.name, XDG_STATE_HOME=state),
                       check=True, stdout=subprocess.DEVNULL)
        with open(f.name) as changed:
            return changed.read()


def mistake(key, text, says, host=None, remedy=None):
    """It is the only advice. Its command cures it, unless remedy gives the command to expect."""
    found = advice(text, host)
    seen.add(key.split(":")[0])
    equal("%s: %s" % (key, says), [(k, says if says in a["text"] else a["text"])
                                   for k, a in zip(keys(found), found)], [(key, says)])
    if found and remedy is not None:
        equal("... and what to type", found[0]["remedy"], remedy)
    elif found:
        cured = after(text, found[0]["remedy"])
        equal("... and its command cures it", (keys(advice(cured, host)), verify(cured).returncode), ([], 0))


def sound(name, text, host=HOST):
    equal("no advice: " + name, (keys(advice(text, host)), verify(text).returncode), ([], 0))


def with_meta(name, value):
    return cluster(monitored("web", meta={name: value}))


def names_and_values():
    mistake("unknown-name:no-quorum-polcy", cluster(WEB, options={"no-quorum-polcy": "freeze"}),
            "Is no-quorum-policy meant?")
    mistake("unknown-name:web", with_meta("migration_threshold", "3"), "Is migration-threshold meant?")
    mistake("unknown-name:timout", defaults(cluster(WEB), "op_defaults", {"timout": "60s"}), "in op_defaults")
    mistake("unknown-name:power-alpha",
            cluster(WEB, nodes=["alpha"], devices=device("alpha", pcmk_dely_max=5)),
            "Is pcmk_delay_max meant?")
    mistake("misplaced-name:resource-stickiness", cluster(WEB, options={"resource-stickiness": "100"}),
            "it is a meta-attribute")
    mistake("misplaced-name:web", cluster(monitored("web", params={"resource-stickiness": "100"})),
            "The parameter resource-stickiness of web", HOST)
    notify = pairs("instance_attributes", "p", {"notify": "true"})
    mistake("misplaced-name:c", cluster(clone("c", notify + WEB)),
            "The parameter notify of c only goes to the agent")
    sound("an agent's parameter that resembles a fence device's",
          cluster(monitored("web", params={"provider": "x"})), None)
    mistake("removed-option:default-resource-stickiness",
            cluster(WEB, options={"default-resource-stickiness": "100"}),
            "resource-stickiness in rsc_defaults", remedy="")
    mistake("bad-value:web", with_meta("resource-stickiness", "high"), "it counts as 0", remedy="")
    mistake("bad-value:web", with_meta("allow-migrate", "flase"), "it counts as false")
    mistake("bad-value:web", with_meta("target-role", "stoped"), "it takes Stopped,")
    mistake("bad-value:web", with_meta("failure-timeout", "1day"), "it is ignored",
            remedy="""cibadmin --modify --xml-text '<nvpair id="web-m-failure-timeout" value="86400s"/>'""")
    mistake("bad-value:web", cluster(primitive("web", ops=op("web", "monitor", "9", timeout="1h30m"))),
            "it counts as 3600s",
            remedy="""cibadmin --modify --xml-text '<op id="web-monitor-9" timeout="5400s"/>'""")
    mistake("bad-value:stonith-timeout", cluster(WEB, options={"stonith-timeout": "2days"}),
            "the default 60s counts")
    mistake("removed-option:no_quorum_policy",
            cluster(WEB, options={"no_quorum_policy": "freeze"}, validate_with="pacemaker-4.0"),
            "its name is now no-quorum-policy")
    mistake("bad-value:web", with_meta("resource-stickiness", "infinity"), "it counts as 0")
    mistake("bad-value:batch-limit", cluster(WEB, options={"batch-limit": "2.5"}), "it counts as 2",
            remedy="")
    sound("numbers that lose nothing",
          cluster(WEB, options={"stonith-max-attempts": "3.0", "batch-limit": "2 ",
                                "load-threshold": "85.5%"}))
    night = ("<rsc_location id='night' rsc='web'><rule id='r' score='1'><date_expression id='d' "
             "operation='gt' start='2027-03-01T22:00:00-05:00'/></rule></rsc_location>")
    mistake("read-otherwise:d", cluster(WEB, night), "takes that time for local")
    alert = "<alerts><alert id='mail' path='/bin/true'>%s</alert></alerts>"
    first, second = (pairs("instance_attributes", name, {name: "1"}) for name in "ab")
    mistake("read-otherwise:mail", cluster(WEB, sections=alert % (first + second)), "the first set",
            remedy="")
    fraction = pairs("meta_attributes", "m", {"timestamp-format": "%S.%N"})
    mistake("read-otherwise:m-timestamp-format", cluster(WEB, sections=alert % (first + fraction)),
            "six digits", remedy="")
    both = DB + DB.replace("db", "app")
    apart = {"score": "-INFINITY", "rsc_role": "Promoted", **PROMOTED}
    mistake("read-otherwise:app-clone-with",
            cluster(both, beside("app-clone", "db-clone", node_attribute="site", **apart)),
            "compares the attribute site", remedy="")
    spare, avoids = WEB + monitored("test"), beside("test", "web", score="-INFINITY")
    mistake("read-otherwise:test-with", cluster(spare, ban("test", "alpha") + avoids), "moved to make room")
    mistake("read-otherwise:test-with",
            cluster(spare, ban("test", "alpha") + avoids, validate_with="pacemaker-3.5"), "only on beta",
            remedy="")
    mistake("read-otherwise:test-with",
            cluster(WEB + group("test", monitored("t1"), monitored("t2")), ban("t2", "alpha") + avoids),
            "test may run only on beta")
    sound("resources that are kept apart, and may run anywhere", cluster(spare, avoids))
    sound("resources that are kept apart, on a node each",
          cluster(spare, ban("test", "alpha") + ban("web", "beta") + avoids))
    sound("promoted roles that are kept apart by node",
          cluster(both, beside("app-clone", "db-clone", **apart)))
    sound("names of agents and users, and all forms of values",
          cluster(monitored("web", meta={"owner": "me", "failure-timeout": "PT5M", "target-role": "started",
                                         "priority": "+INFINITY", "is-managed": "#default"}),
                  options={"last-lrm-refresh": "1", "mysql_REPL_INFO": "a", "stonith-timeout": "2min",
                           "cluster-delay": "60", "batch-limit": "-1"}))


def agents_and_operations():
    def address(agent_name, **params):
        return cluster(monitored("vip", "ocf:heartbeat:" + agent_name, params),
                       options={"silenced-advice": "no-connectivity-rule"})

    mistake("unknown-parameter:vip", address("IPaddr2", ip="a", cidr_netmsk=24),
            "Is cidr_netmask meant", HOST)
    mistake("unknown-parameter:vip", address("IPaddr2", ip="a", netmask=24), "Delete it if", HOST, remedy="")
    sound("a parameter that the agent reads without describing it", address("IPaddr2", ip="a", netmask=24),
          HOST.replace("name='IPaddr2'", "name='IPaddr2' reads='netmask'"))
    fence = HOST.replace(agent("fence_ipmilan", "plug action", "ip username password"),
                         agent("fence_ipmilan", "auth_url"))
    sound("a fence agent takes a hyphen for an underscore",
          cluster(WEB, nodes=["alpha"], devices=device("alpha", **{"auth-url": "x"})), fence)
    mistake("unknown-parameter:vip", address("IPaddr2", ip="a", **{"cidr-netmask": 24}),
            "Is cidr_netmask meant", HOST)
    sound("an agent that must have no monitor", cluster(primitive("sap", "ocf:suse:SAPStartSrv", ops="")),
          None)
    mistake("missing-parameter:vip", address("IPaddr2"), "lacks the parameter ip", HOST, remedy="")
    mistake("agent-missing:vip", address("IPAddr2", ip="a"), "on alpha, where ocf:heartbeat:IPAddr2", HOST)
    absent = {"beta": ran("web", "monitor", rc=5)}
    mistake("agent-missing:web", cluster(WEB, running=absent), "cannot run on beta",
            remedy="crm_resource --refresh -r web -N beta")
    sound("an agent is missing where it is banned", cluster(WEB, ban("web", "beta", id="b"), running=absent))
    ops = op("web", "monitor", "9s") + op("web", "start", "0", timeout="40s")
    mistake("short-timeout:web", cluster(primitive("web", "ocf:heartbeat:apache", ops=ops)),
            "after 20s, but its agent advises 60s: a slow stop gets the node fenced", HOST)
    blocking = ops + op("web", "stop", "0", on_fail="block")
    mistake("short-timeout:web", cluster(primitive("web", "ocf:heartbeat:apache", ops=blocking)),
            "a slow stop blocks the resource", HOST)
    sound("timeouts from op_defaults",
          defaults(cluster(monitored("web", "ocf:heartbeat:apache")), "op_defaults", {"timeout": "1min"}))
    mistake("near-timeout:web", cluster(WEB, running={"beta": started("web", 18000)}), "taken 18s on beta")
    hung = cibs.ran("web", "start", rc=1, status=2, exec_time=20000)
    equal("a longer timeout is not advised for what has hung",
          "near-timeout:web" in keys(advice(cluster(WEB, running={"beta": hung}))), False)
    mistake("agent-broken:web", cluster(monitored("web", "ocf:own:Plain")), "on alpha: it has mode 0644.",
            changed(HOST, "</host>", "<agent name='Plain' fault='it has mode 0644'/></host>"), "")
    twice = monitored("one", "systemd:queue") + monitored("two", "systemd:queue.service")
    mistake("unit-twice:two", cluster(twice), "one and two both control queue", remedy="")
    sound("a unit of two resources that never meet",
          cluster(twice, ban("one", "alpha") + ban("two", "beta")), None)
    mistake("no-monitor:web", cluster(primitive("web", ops="")), "not recovered")
    mistake("no-monitor:web", cluster(primitive("web", ops=op("web", "monitor", "10s", enabled="false"))),
            "no recurring monitor")
    mistake("no-promoted-monitor:db", cluster(clone("db-clone", monitored("db"), promotable="true")),
            "is not noticed")
    mistake("unit-enabled:web", cluster(monitored("web", "systemd:eager")), "enabled on alpha", HOST,
            remedy="systemctl disable eager")
    sound("the unit of a clone is enabled", cluster(clone("c", monitored("web", "systemd:eager"))))
    mistake("unit-timeout:web", cluster(monitored("web", "systemd:slow")), "gives the unit slow 90s", HOST)
    sound("a machine that is no node", cluster(monitored("web", "systemd:eager") + monitored("x", "lsb:x")),
          HOST.replace("node='alpha'", ""))


def constraints():
    mistake("leftover-ban:cli-ban-web-on-alpha", cluster(WEB, ban("web", "alpha", id="cli-ban-web-on-alpha")),
            "cannot fail over to alpha")
    mistake("leftover-ban:drbd-fence-by-handler-r0",
            cluster(DB, ban("db-clone", "beta", id="drbd-fence-by-handler-r0")),
            "crm-unfence-peer removes it", remedy="drbdadm status")
    mistake("leftover-move:cli-prefer-web",
            cluster(WEB, location("web", "beta", "INFINITY", id="cli-prefer-web")), "whenever beta returns")
    sound("a ban with a lifetime", after(cluster(WEB), "crm_resource -Q --ban -r web -N beta -u PT1H"))
    mistake("unknown-node:b", cluster(WEB, ban("web", "beta.example.org", id="b")), "Is beta meant?")
    mistake("unknown-node:b", cluster(WEB, ban("web", "node3", id="b"), ["node1", "node2"]),
            "has no effect. Correct",
            remedy="")
    ping = clone("c", monitored("net", "ocf:pacemaker:ping", {"name": "gateway"}))
    mistake("unset-attribute:online", cluster(WEB + ping, ONLINE), "Is gateway meant?")
    mistake("colocation-without-order:web-with", cluster(DATA + WEB, beside("web", "data")),
            "Should it wait?")
    mistake("colocation-without-order:web-with", cluster(DB + WEB, beside("web", "db-clone", **PROMOTED)),
            "before that is promoted")
    mistake("order-without-colocation:data-web", cluster(DATA + WEB, order("data", "web")), "another node")
    mistake("colocation-without-role:web-with",
            cluster(DB + WEB, beside("web", "db-clone") + order("db-clone", "web", **AFTER_PROMOTION)),
            "also an unpromoted one")
    mistake("order-without-role:web-with",
            cluster(DB + WEB, beside("web", "db-clone", **PROMOTED) + order("db-clone", "web")),
            "the promotion?")
    mistake("not-interleaved:top", cluster(clone("base", DATA) + clone("top", WEB),
                                           beside("top", "base") + order("base", "top")), "on all nodes")
    for how in {"symmetrical": "false"}, {"kind": "Optional"}:
        sound("an ordering of clones that passes no restart on: %s" % how,
              cluster(clone("base", DATA) + clone("top", WEB),
                      beside("top", "base") + order("base", "top", **how)))
    mistake("leftover-ban:cli-ban-db", cluster(DB, ban("db-clone", "beta", id="cli-ban-db", role="Promoted")),
            "cannot be promoted on beta", remedy="quorate clear db-clone")
    sound("chains of orders and of colocations",
          cluster(DATA + WEB + monitored("x"), order("data", "x") + order("x", "web") +
                  beside("web", "data") + beside("x", "web")))
    members = "<resource_set id='%s'><resource_ref id='data'/><resource_ref id='web'/></resource_set>"
    sound("sets", cluster(DATA + WEB, "<rsc_order id='o'>%s</rsc_order>" % (members % "s1") +
                          "<rsc_colocation id='c' score='INFINITY'>%s</rsc_colocation>" % (members % "s2")))
    sound("a group", cluster(group("site", DATA, WEB)))


def fencing():
    race = cluster(WEB, devices=device("alpha") + device("beta"))
    mistake("fence-race:power-alpha", race, "both may be switched off")
    mistake("fence-race:pdu", cluster(WEB, devices=monitored("pdu", "stonith:fence_apc")), "lets alpha win")
    sound("quorum decides between two nodes", race, HOST.replace("<host ", "<host quorum-decides='true' "))
    sound("a random delay", cluster(WEB, devices=device("alpha", pcmk_delay_max=9) + device("beta")))
    long_name = changed(cluster(WEB), 'value="beta"', 'value="beta.example.org"')
    mistake("node-without-device:beta", long_name, "power-beta has beta.example.org")
    mistake("node-without-device:beta", re.sub("<status>.*</status>", "", long_name), "stays UNCLEAN",
            remedy="crm_resource -r power-beta -p pcmk_host_list -v beta")
    mistake("node-without-device:beta", changed(cluster(WEB), 'value="beta"', 'value="zeta"'),
            "stays UNCLEAN", remedy="")
    mistake("node-without-device:gamma", cluster(WEB, nodes=THREE, devices=monitored(
        "pdu", "stonith:fence_apc", {"pcmk_host_list": "alpha beta"})), "add it to the host list", remedy="")
    mistake("node-without-device:beta", cluster(WEB, "".join(ban("power-beta", n) for n in TWO)),
            "power-beta is meant for it", remedy="")
    for delay, more in (60, {}), (20, {"pcmk_reboot_timeout": "20s"}):
        slow = device("alpha", delay=delay, **more) + device("beta")
        mistake("device-too-slow:power-alpha", cluster(WEB, devices=slow), "waits %d s" % delay, remedy="")
    sound("a delay within the timeout", cluster(WEB, devices=device("alpha", delay=59) + device("beta")),
          HOST.replace("<parameter name='ip' required='0'/>", "<parameter name='delay'/>"))
    levels = element("fencing-topology", "".join(
        element("fencing-level", id=name, target="beta", index=index, devices=name)
        for index, name in enumerate(("typo", "power-beta"), 1)).replace('id="', 'id="level-'))
    mistake("level-unusable:beta", cluster(WEB, sections=levels), "its device typo", remedy="")
    follower = beside("web", "db-clone", **PROMOTED) + order("db-clone", "web", **AFTER_PROMOTION)
    replicas = {"alpha": ran("db", "promote"), "beta": ran("db", "start")}
    tying, winning = (cluster(DB + WEB, follower, running=replicas,
                              transient={"alpha": {"master-db": 1000}, "beta": {"master-db": score}})
                      for score in (1, 2))
    mistake("primary-stays:web", tying, "stays down until a switchover", remedy="")
    sound("a replica that wins the primary's place", winning)
    ranked = primitive("db", meta={"priority": "100"}, ops=DB_MONITORS)
    sound("the priority of a promotable resource decides the race",
          cluster(clone("db-clone", ranked, promotable="true"), devices=device("alpha") + device("beta"),
                  options={"priority-fencing-delay": "30"}))
    mistake("device-only-on-target:beta", cluster(WEB, ban("power-beta", "alpha", id="place")),
            "constraint place")
    on = "<action name='on' on_target='1' automatic='1'/>"
    host = HOST.replace("<unit", agent("fence_scsi").replace("<actions>", "<actions>" + on) + "<unit", 1)
    far = monitored("far", "ocf:pacemaker:remote") + device("far")
    for hosts in "alpha beta", "alpha beta far":
        text = cluster(far + monitored("keys", "stonith:fence_scsi", {"pcmk_host_list": hosts}))
        if "far" in hosts:
            mistake("remote-not-unfenced:far", text, "no fencer runs", host, remedy="")
        else:
            sound("unfencing of cluster nodes", text, host)
    off = {"stonith-enabled": "false"}
    mistake("no-fencing:data", cluster(DATA, options=off), "written by two nodes")
    mistake("no-fencing:db-clone", cluster(DB, options=off), "promoted on two nodes")
    sound("a file system that only one node may mount", cluster(DATA, ban("data", "beta"), options=off))
    nfs = monitored("data", "ocf:heartbeat:Filesystem", {"directory": "/srv", "fstype": "nfs"})
    mistake("fencing-off:stonith-enabled", cluster(nfs, options=off), "a service can run twice", remedy="")
    mistake("quorum-ignored:no-quorum-policy",
            cluster(WEB, nodes=THREE, options={"no-quorum-policy": "ignore"}),
            "with 3 nodes")
    mistake("watchdog-without-sbd:stonith-watchdog-timeout",
            cluster(WEB, options={"stonith-watchdog-timeout": "10s", "have-watchdog": "false"}), "no sbd")
    sbd = {"have-watchdog": "true"}
    mistake("sbd-resets-both:sbd", cluster(WEB, options=sbd), "Unless a quorum device", remedy="")
    sound("sbd on three nodes", cluster(WEB, nodes=THREE, options=sbd))
    sound("sbd with a quorum device", cluster(WEB, options=sbd),
          HOST.replace("<host ", "<host quorum-decides='true' "))
    disk = monitored("disk", "stonith:fence_sbd", {"pcmk_delay_max": "9s"})
    sound("sbd with a disk", cluster(WEB, devices=disk, options=sbd), None)
    recorded = {node: pairs("instance_attributes", node + "-sbd", {"sbd-has-disk": "true"}) for node in TWO}
    sound("sbd with a disk that no device uses", cluster(WEB, options=sbd, node_inner=recorded))
    waits = {**sbd, "stonith-watchdog-timeout": "10s"}
    mistake("watchdog-with-disk:stonith-watchdog-timeout",
            cluster(WEB, nodes=THREE, devices=disk, options=waits), "Set the timeout to 0")
    sound("a watchdog timeout without a disk", cluster(WEB, nodes=THREE, options=waits))


def permissions():
    def with_rule(kind, xpath):
        rule = element("acl_permission", id="p", kind=kind, xpath=xpath)
        return cluster(WEB, sections=element("acls", element("acl_role", rule, id="look")))

    mistake("invalid-permission:p", with_rule("deny", "//nvpair[@name='a'"), "denies everything", remedy="")
    mistake("invalid-permission:p", with_rule("read", "//nvpair[start-with(@name, 'a')]"), "grants nothing",
            remedy="")
    sound("a permission that matches nothing yet", with_rule("deny", "//nvpair[@name='a']"))


def leftovers():
    mistake("maintenance:maintenance-mode", cluster(WEB, options={"maintenance-mode": "true"}), "recovered")
    mistake("bad-value:web", cluster(monitored("web", meta={"target-role": "stoped"}),
                                     running={"alpha": started("web", 1)}), "The command stops web.")
    mistake("unmanaged:web", with_meta("is-managed", "false"), "does not recover it")
    for name, pausing, own in ("maintenance", "true", "false"), ("is-managed", "false", "true"):
        text = cluster(group("site", DATA, monitored("web", meta={name: own}), **{name: pausing}))
        equal("a member that overrides %s is named" % name, [a["text"].split(". ")[0] for a in advice(text)],
              [f"site has {name}={pausing}: the cluster does not recover what inherits that",
               f"web has {name}={own}, which overrides {name}={pausing} of site"])
    mistake("standby:beta",
            cluster(WEB, node_inner={"beta": pairs("instance_attributes", "n", {"standby": "on"})}),
            "fail over to it")
    count = {"alpha": {"fail-count-web#start_0": "INFINITY", "last-failure-web#start_0": "1700000000"}}
    mistake("old-failure:web", cluster(WEB, transient=count), "days ago",
            remedy="quorate cleanup web")
    sound("a failure that expires",
          cluster(monitored("web", meta={"failure-timeout": "1h"}), transient=count))


def conditions():
    def needs(what, text, condition, host=None):
        said = " ".join(a["text"] for a in advice(text, host))
        tap.report(what + " has its condition", "Type the command only if " + condition in said, said)

    needs("a corrected name", cluster(WEB, options={"stonith-enabld": "false"}), "this setting is meant")
    needs("a moved setting", with_meta("startup-fencing", "false"), "this setting is meant")
    needs("a corrected value", cluster(WEB, options={"startup-fencing": "flase"}), "false is meant")
    needs("another agent", cluster(monitored("vip", "ocf:heartbeat:IPAddr2")),
          "it is, and vip runs on no node", HOST)
    needs("another target of a device", changed(cluster(WEB), 'value="beta"', 'value="beta.example.org"'),
          "beta.example.org and beta are the same machine")
    needs("the end of is-managed=false", with_meta("is-managed", "false"), "all work by hand is over")
    needs("a refresh of one node", cluster(WEB, running={"beta": ran("web", "monitor", rc=5)}),
          "beta is still online, or web is stopped there for certain")


def examples():
    example = ET.parse(tree.source("doc/examples/web-cluster.xml")).getroot()
    resources, rules = ("".join(ET.tostring(e, encoding="unicode") for e in example.find(section))
                        for section in ("resources", "constraints"))
    sound("web-cluster.xml, once it has fencing and a rule",
          cluster(resources + PING, rules + ONLINE, ["node1", "node2"]))

    with open(tree.source("doc/guide.md")) as f:
        guide = f.read().replace("\\\n", "")
    lines = re.findall(r"primitive (\S+) (ocf:heartbeat:\S+)(.*)", guide)
    members = ""
    for rsc, spec, rest in lines:
        params, *ops = rest.split(" op ")
        ops = [(words.split()[0], dict(re.findall(r"(\S+)=(\S+)", words))) for words in ops]
        members += primitive(rsc, spec, dict(re.findall(r"(\S+)=(\S+)", params)), ops="".join(
            op(rsc, name, **values) for name, values in ops))
    equal("the guide has its examples", len(lines) >= 2, True)
    sound("the guide's group",
          cluster(group("website", members) + PING, location("website", "alpha", "100") + ONLINE, THREE))

    ops = "".join(op("db", name, "0", timeout="%ds" % s) for name, s in
                  dict(start=60, stop=60, promote=30, demote=120, notify=60).items()) + DB_MONITORS
    database = primitive("db", "ocf:heartbeat:pgsqlms", {"bindir": "/b", "pgdata": "/d"}, ops=ops)
    paf = clone("db-clone", database, promotable="true", notify="true")
    paf += monitored("vip", "ocf:heartbeat:IPaddr2", {"ip": "192.0.2.1"}) + PING
    one_way = {"symmetrical": "false", "kind": "Mandatory"}
    rules = (beside("vip", "db-clone", **PROMOTED) + "".join(ban("power-" + n, n) for n in THREE) +
             order("db-clone", "vip", **AFTER_PROMOTION, **one_way) +
             order("db-clone", "vip", id="down", first_action="demote", then_action="stop", **one_way))
    rules += changed(ONLINE, "rsc='web'", "rsc='vip'")
    sound("PostgreSQL with PAF", defaults(cluster(paf, rules, THREE), "rsc_defaults",
                                          {"migration-threshold": "5", "resource-stickiness": "10"}))


def guarantees():
    def with_op(task, **more):
        return op("db", task, on_fail="ignore", **more)

    mistake("fencing-off:stonith-enabled", cluster(WEB, options={"stonith-enabled": "false"}),
            "can run twice",
            remedy="")
    mistake("no-startup-fencing:startup-fencing", cluster(WEB, options={"startup-fencing": "false"}),
            "run twice", remedy="")
    mistake("no-probes:enable-startup-probes", cluster(WEB, options={"enable-startup-probes": "no"}),
            "run twice", remedy="")
    mistake("quorum-ignored-by-two:no-quorum-policy", cluster(WEB, options={"no-quorum-policy": "ignore"}),
            "Set two_node", remedy="")
    mistake("fencing-not-required:web", with_meta("requires", "nothing"), "requires=nothing", remedy="")
    mistake("fencing-not-required:web", defaults(cluster(WEB), "rsc_defaults", {"requires": "quorum"}),
            "requires=quorum", remedy="")
    sound("a clone for all nodes that needs no fencing", cluster(clone("c", WEB, requires="quorum")))
    mistake("failure-ignored:web", defaults(cluster(WEB), "op_defaults", {"on-fail": "ignore"}),
            "The stop of web", remedy="")
    mistake("failure-ignored:db",
            cluster(clone("c", primitive("db", ops=DB_MONITORS + with_op("demote")), promotable="true")),
            "The demote of db", remedy="")
    sound("a monitor that is ignored", cluster(primitive("db", ops=with_op("monitor", interval="9s"))))


def lost_meanings():
    for value in "******", "user=a,password=****":
        mistake("masked-value:web", cluster(monitored("web", params={"passwd": value})), "passwd of web",
                remedy="")
    sound("a schedule of stars", cluster(monitored("web", params={"when": "* * * * *"})), None)
    both, members = WEB + monitored("ip"), element("resource_ref", id="web")
    for constraint in (colocation("web", "ip", id="c", rsc_role="Promoted"),
                       colocation("ip", "web", id="c", with_rsc_role="Unpromoted"),
                       location("web", "alpha", 5, id="c", role="Promoted"),
                       order("web", "ip", id="c", **AFTER_PROMOTION),
                       element("rsc_order", element("resource_set", members, id="s", action="promote"),
                               id="c")):
        mistake("impossible-role:c", cluster(both, constraint), "for web, which is not promotable", remedy="")
    mistake("impossible-role:c", cluster(DB + WEB, order("db-clone", "web", id="c", first_action="promote")),
            "has no then-action")


def health_checks():
    check = {"health-check": "http://me:Hush@127.0.0.1:8080/"}
    checked = monitored("web", meta=check)
    sound("a health check", cluster(group("g", monitored("first"), checked)))
    mistake("bad-health-check:web", with_meta("health-check", "http://me:Hush@shop.example/"),
            "neither an IP address nor localhost", remedy="")
    equal("... and its password is not shown",
          "Hush" in verify(with_meta("health-check", "ftp://me:Hush@localhost"), "-VV").stdout, False)
    for value in "soon", "0":
        mistake("bad-health-check:web",
                cluster(monitored("web", meta={**check, "health-check-timeout": value})),
                "health-check-timeout is no time", remedy="")
    mistake("inherited-health-check:first", cluster(group("g", monitored("first"), checked, **check)),
            "only inherited")
    mistake("inherited-health-check:web", defaults(cluster(WEB), "rsc_defaults", check), "only inherited")
    sound("a clone with the check of its only primitive", cluster(clone("c", WEB, **check)))
    mixed = {"alpha": {"#feature-set": "3.20.5"}, "beta": {"#feature-set": "3.16.1"}}
    mistake("health-check-not-run:web", cluster(checked, transient=mixed), "beta runs Pacemaker", remedy="")
    sound("a check that is banned from that node", cluster(checked, ban("web", "beta"), transient=mixed))
    address = monitored("web", "ocf:heartbeat:IPaddr2", {"ip": "192.0.2.1"})
    for resources in address, address + PING:
        mistake("no-connectivity-rule:web", cluster(resources), "cable", remedy="")
    sound("an address with a rule", cluster(address + PING, ONLINE))
    sound("an address that cannot move", cluster(address, ban("web", "beta")))


def the_command():
    def said(text, *arguments):
        p = verify(text, *arguments)
        return p.returncode, re.findall(r"(?m)^advice \[(\S+)\]: ", p.stdout), p.stderr

    bare = primitive("a", ops="") + primitive("b", ops="")
    text = cluster(bare)
    equal("nothing without -V", said(text), (0, [], ""))
    equal("-V: on standard output, status 0", said(text, "-V"), (0, ["no-monitor:a", "no-monitor:b"], ""))
    equal("--silence=ID", said(text, "-V", "--silence=standby,no-monitor")[1], [])
    equal("--silence=ID:SUBJECT", said(text, "-V", "--silence=no-monitor:a")[1], ["no-monitor:b"])
    text = after(text, "crm_attribute -s advice -n silenced-advice -v no-monitor:b")
    equal("silenced in the CIB", said(text, "-V")[1], ["no-monitor:a"])
    equal("-VV warns of values", said(with_meta("priority", "hi&#10;gh"), "-VV"),
          (0, ["bad-value:web"], 'warning: The meta-attribute priority of web is "hi?gh", which is not '
           'understood: it counts as 0.\n'))
    equal("and of nothing else", said(cluster("", devices=device("alpha", action="off")), "-VV")[2], "")
    twice = cluster(clone("c", WEB, **{"clone-node-max": 2}))
    equal("clone-node-max is named", "Ignoring clone-node-max for c" in said(twice, "-V")[2], True)
    with open(tree.source("doc/advice.md")) as f:
        rows = re.findall(r"(?m)^\| (`.*?) \|", f.read())
    equal("doc/advice.md has each id", set(re.findall("`(.*?)`", " ".join(rows))) ^ seen, set())
    with open(tree.source("analysis/advice/kinds.c")) as f:
        kinds = re.findall(r'{"([\w-]+)", .harm = HARM_(\w+)(?:, .id = "([\w-]+)")?}', f.read())
    with open(tree.source("doc/advice.md")) as f:
        refused = re.search(r"(?s)## Advice that refuses a change.*?(\n\|.*?)\n\n", f.read()).group(1)
    equal("and those that refuse a change", set(re.findall("`(.*?)`", refused)),
          {shown or name for name, harm, shown in kinds if harm != "NONE"})
    equal("and so has the manual", seen - set(verify("", "--help-all").stdout.split()), set())


def cannot_work():
    twice = "".join(monitored(name, "ocf:heartbeat:IPaddr2", {"ip": "10.0.0.9"}) for name in ("one", "two"))
    mistake("address-twice:two", cluster(twice, options={"silenced-advice": "no-connectivity-rule"}),
            "both control 10.0.0.9", remedy="")
    mistake("mount-twice:copy", cluster(DATA + DATA.replace("data", "copy")), "both control /srv", remedy="")
    stashed = cluster(monitored("web", "ocf:heartbeat:apache", {"statusurl": "lrm://"}))
    here = "<host node='alpha'>" + agent("fence_ipmilan") + agent("apache", "", "statusurl") + "%s</host>"
    mistake("secret-missing:web", stashed, "no value for its parameter statusurl", here % "", remedy="")
    sound("a secret that is stored", stashed, here % "<secret resource='web' name='statusurl'/>")
    host = HOST.replace("</host>", "<unit name='shop' missing-program='/srv/shop'/></host>")
    shop = monitored("shop", "systemd:shop")
    mistake("program-missing:shop", cluster(shop), "lacks the program /srv/shop", host, remedy="")
    sound("a program on a file system of the cluster", cluster(group("site", DATA, shop)), host)
    mistake("short-timeout:web", cluster(primitive("web", ops=op("web", "monitor", "10s", timeout="20ms"))),
            "times out after 20ms")


for part in (cannot_work, names_and_values, agents_and_operations, constraints, fencing, leftovers,
             conditions, examples, guarantees, permissions, lost_meanings, health_checks, the_command):
    part()
sys.exit(tap.finish())
