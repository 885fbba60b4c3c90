#!/usr/bin/env python3
"""The advice of crm_verify: each common mistake is named, its command removes it, and sound configurations
get none. advice_probe stands in for a node with agents and units. TAP."""
import os, re, subprocess, sys, tempfile
import xml.etree.ElementTree as ET
from lib.small_cibs import cib, pairs, started

BUILD = os.path.abspath(os.environ.get("top_builddir", "."))
SOURCE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../..")
ENV = dict(os.environ, PATH="%s/tools:%s:%s" % (BUILD, BUILD, os.environ["PATH"]),
           PCMK_schema_directory=BUILD + "/xml", OCF_RESKEY_CRM_meta_on_node="alpha")
TWO, THREE = ["alpha", "beta"], ["alpha", "beta", "gamma"]
results, seen = [], set()


def check(name, got, expected):
    results.append(got == expected)
    print("%s %d - %s" % ("ok" if results[-1] else "not ok", len(results), name))
    if not results[-1]:
        print("# got      %r\n# expected %r" % (got, expected))


def op(rsc, name, interval, more=""):
    return "<op id='%s-%s-%s' name='%s' interval='%s' %s/>" % (rsc, name, interval, name, interval, more)


def primitive(rsc, agent="ocf:pacemaker:Dummy", params=None, meta=None, ops=None):
    parts = agent.split(":")
    return "<primitive id='%s' class='%s' %s type='%s'>%s%s<operations>%s</operations></primitive>" % (
        rsc, parts[0], "provider='%s'" % parts[1] if len(parts) == 3 else "", parts[-1],
        pairs("instance_attributes", rsc + "-p", params or {}),
        pairs("meta_attributes", rsc + "-m", meta or {}), op(rsc, "monitor", "10s") if ops is None else ops)


def device(node, **more):
    return primitive("power-" + node, "stonith:fence_ipmilan", {"pcmk_host_list": node, **more})


def clone(name, inner, **meta):
    return "<clone id='%s'>%s%s</clone>" % (name, pairs("meta_attributes", name + "-m", meta), inner)


def ban(name, rsc, node, score="-INFINITY"):
    return "<rsc_location id='%s' rsc='%s' node='%s' score='%s'/>" % (name, rsc, node, score)


def beside(rsc, other, more=""):
    return "<rsc_colocation id='%s-with' rsc='%s' with-rsc='%s' score='INFINITY' %s/>" % (
        rsc, rsc, other, more)


def order(first, then, more=""):
    return "<rsc_order id='%s-%s' first='%s' then='%s' %s/>" % (first, then, first, then, more)


def cluster(resources, constraints="", nodes=TWO, devices=None, **more):
    if devices is None:
        devices = device(nodes[0], pcmk_delay_base="5s") + "".join(device(n) for n in nodes[1:])
    return cib(nodes, devices + resources, constraints, **more)


def defaults(text, section, values):
    return text.replace("</configuration>", "<%s>%s</%s></configuration>" % (
        section, pairs("meta_attributes", section, values), section))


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
    agent("ping", "host_list", "name multiplier dampen attempts", start=60, stop=20, monitor=60),
    agent("pgsqlms", "", "bindir pgdata", start=60, stop=60, promote=30, demote=120, monitor=10),
    "<unit name='eager' enabled='true'/><unit name='slow' start='15000' stop='90000'/>"])
WEB = primitive("web")
DATA = primitive("data", "ocf:heartbeat:Filesystem", {"directory": "/srv"})
DB_MONITORS = op("db", "monitor", "10s", "role='Promoted'") + op("db", "monitor", "11s", "role='Unpromoted'")
DB = clone("db-clone", primitive("db", ops=DB_MONITORS), promotable="true")
PROMOTED, AFTER_PROMOTION = "with-rsc-role='Promoted'", "first-action='promote' then-action='start'"
ONLINE = ("<rsc_location id='online' rsc='web'><rule id='r' score='-INFINITY'>"
          "<expression id='e' attribute='pingd' operation='not_defined'/></rule></rsc_location>")


def verify(text, *arguments):
    return subprocess.run(["crm_verify", "-p", *arguments], input=text, env=ENV, capture_output=True,
                          text=True)


def advice(text, host=None):
    if host is None:
        said = verify(text, "--output-as=xml").stdout
    else:
        said = subprocess.run([BUILD + "/tests/unit/pengine/advice_probe", text, host], capture_output=True,
                              text=True, check=True).stdout
    return [a.attrib for a in ET.fromstring(said).findall("advice")]


def keys(found):
    return ["%(id)s:%(subject)s" % a for a in found]


def after(text, command):
    with tempfile.NamedTemporaryFile("w+", suffix=".xml") as f:
        f.write(text)
        f.flush()
        subprocess.run(["sh", "-c", command], env=dict(ENV, CIB_file=f.name), check=True,
                       stdout=subprocess.DEVNULL)
        with open(f.name) as changed:
            return changed.read()


def mistake(key, text, says, host=None, remedy=None):
    """It is the only advice. Its command cures it, unless remedy gives the command to expect."""
    found = advice(text, host)
    seen.add(key.split(":")[0])
    check("%s: %s" % (key, says), [(k, says if says in a["text"] else a["text"])
                                   for k, a in zip(keys(found), found)], [(key, says)])
    if found and remedy is not None:
        check("... and what to type", found[0]["remedy"], remedy)
    elif found:
        cured = after(text, found[0]["remedy"])
        check("... and its command cures it", (keys(advice(cured, host)), verify(cured).returncode), ([], 0))


def sound(name, text, host=HOST):
    check("no advice: " + name, (keys(advice(text, host)), verify(text).returncode), ([], 0))


def with_meta(name, value):
    return cluster(primitive("web", meta={name: value}))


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
    mistake("misplaced-name:web", cluster(primitive("web", params={"resource-stickiness": "100"})),
            "The parameter resource-stickiness of web", HOST)
    mistake("removed-option:default-resource-stickiness",
            cluster(WEB, options={"default-resource-stickiness": "100"}),
            "resource-stickiness in rsc_defaults", remedy="")
    mistake("bad-value:web", with_meta("resource-stickiness", "high"), "it counts as 0", remedy="")
    mistake("bad-value:web", with_meta("allow-migrate", "flase"), "it counts as false")
    mistake("bad-value:web", with_meta("target-role", "stoped"), "it takes Stopped,")
    mistake("bad-value:web", with_meta("failure-timeout", "1day"), "it is ignored",
            remedy="""cibadmin --modify --xml-text '<nvpair id="web-m-failure-timeout" value="86400s"/>'""")
    mistake("bad-value:web", cluster(primitive("web", ops=op("web", "monitor", "9", "timeout='1h30m'"))),
            "it counts as 3600s",
            remedy="""cibadmin --modify --xml-text '<op id="web-monitor-9" timeout="5400s"/>'""")
    mistake("bad-value:stonith-timeout", cluster(WEB, options={"stonith-timeout": "2days"}),
            "the default 60s counts")
    sound("names of agents and users, and all forms of values",
          cluster(primitive("web", meta={"owner": "me", "failure-timeout": "PT5M", "target-role": "started",
                                         "priority": "+INFINITY", "is-managed": "#default"}),
                  options={"last-lrm-refresh": "1", "mysql_REPL_INFO": "a", "stonith-timeout": "2min",
                           "cluster-delay": "60", "batch-limit": "-1"}))


def agents_and_operations():
    def address(agent_name, **params):
        return cluster(primitive("vip", "ocf:heartbeat:" + agent_name, params))

    mistake("unknown-parameter:vip", address("IPaddr2", ip="a", cidr_netmsk=24),
            "Is cidr_netmask meant", HOST)
    mistake("unknown-parameter:vip", address("IPaddr2", ip="a", netmask=24), "Delete it if", HOST, remedy="")
    sound("a parameter that the agent reads without describing it", address("IPaddr2", ip="a", netmask=24),
          HOST.replace("name='IPaddr2'", "name='IPaddr2' reads='netmask'"))
    sound("an agent that must have no monitor", cluster(primitive("sap", "ocf:suse:SAPStartSrv", ops="")),
          None)
    mistake("missing-parameter:vip", address("IPaddr2"), "lacks the parameter ip", HOST, remedy="")
    mistake("agent-missing:vip", address("IPAddr2", ip="a"), "on alpha, where ocf:heartbeat:IPAddr2", HOST)
    absent = {"beta": started("web", 1).replace("start", "monitor").replace("rc-code='0'", "rc-code='5'")}
    mistake("agent-missing:web", cluster(WEB, running=absent), "cannot run on beta",
            remedy="crm_resource --refresh -r web -N beta")
    sound("an agent is missing where it is banned", cluster(WEB, ban("b", "web", "beta"), running=absent))
    ops = op("web", "monitor", "9s") + op("web", "start", "0", "timeout='40s'")
    mistake("short-timeout:web", cluster(primitive("web", "ocf:heartbeat:apache", ops=ops)),
            "after 20s, but its agent advises 60s: a slow stop gets the node fenced", HOST)
    sound("timeouts from op_defaults",
          defaults(cluster(primitive("web", "ocf:heartbeat:apache")), "op_defaults", {"timeout": "1min"}))
    mistake("near-timeout:web", cluster(WEB, running={"beta": started("web", 18000)}), "taken 18s on beta")
    mistake("no-monitor:web", cluster(primitive("web", ops="")), "not recovered")
    mistake("no-monitor:web", cluster(primitive("web", ops=op("web", "monitor", "10s", "enabled='false'"))),
            "no recurring monitor")
    mistake("no-promoted-monitor:db", cluster(clone("db-clone", primitive("db"), promotable="true")),
            "is not noticed")
    mistake("unit-enabled:web", cluster(primitive("web", "systemd:eager")), "enabled on alpha", HOST,
            remedy="systemctl disable eager")
    sound("the unit of a clone is enabled", cluster(clone("c", primitive("web", "systemd:eager"))))
    mistake("unit-timeout:web", cluster(primitive("web", "systemd:slow")), "gives the unit slow 90s", HOST)
    sound("a machine that is no node", cluster(primitive("web", "systemd:eager") + primitive("x", "lsb:x")),
          HOST.replace("node='alpha'", ""))


def constraints():
    mistake("leftover-ban:cli-ban-web-on-alpha", cluster(WEB, ban("cli-ban-web-on-alpha", "web", "alpha")),
            "cannot fail over to alpha")
    mistake("leftover-ban:drbd-fence-by-handler-r0",
            cluster(DB, ban("drbd-fence-by-handler-r0", "db-clone", "beta")), "crm-unfence-peer removes it",
            remedy="drbdadm status")
    mistake("leftover-move:cli-prefer-web", cluster(WEB, ban("cli-prefer-web", "web", "beta", "INFINITY")),
            "whenever beta returns")
    sound("a ban with a lifetime", after(cluster(WEB), "crm_resource -Q --ban -r web -N beta -u PT1H"))
    mistake("unknown-node:b", cluster(WEB, ban("b", "web", "beta.example.org")), "Is beta meant?")
    mistake("unknown-node:b", cluster(WEB, ban("b", "web", "node3"), ["node1", "node2"]),
            "has no effect. Correct",
            remedy="")
    ping = clone("c", primitive("net", "ocf:pacemaker:ping", {"name": "gateway"}))
    mistake("unset-attribute:online", cluster(WEB + ping, ONLINE), "Is gateway meant?")
    mistake("colocation-without-order:web-with", cluster(DATA + WEB, beside("web", "data")),
            "Should it wait?")
    mistake("colocation-without-order:web-with", cluster(DB + WEB, beside("web", "db-clone", PROMOTED)),
            "before that is promoted")
    mistake("order-without-colocation:data-web", cluster(DATA + WEB, order("data", "web")), "another node")
    mistake("colocation-without-role:web-with",
            cluster(DB + WEB, beside("web", "db-clone") + order("db-clone", "web", AFTER_PROMOTION)),
            "also an unpromoted one")
    mistake("order-without-role:web-with",
            cluster(DB + WEB, beside("web", "db-clone", PROMOTED) + order("db-clone", "web")),
            "the promotion?")
    mistake("not-interleaved:top", cluster(clone("base", DATA) + clone("top", WEB),
                                           beside("top", "base") + order("base", "top")), "on all nodes")
    sound("chains of orders and of colocations",
          cluster(DATA + WEB + primitive("x"), order("data", "x") + order("x", "web") +
                  beside("web", "data") + beside("x", "web")))
    members = "<resource_set id='%s'><resource_ref id='data'/><resource_ref id='web'/></resource_set>"
    sound("sets", cluster(DATA + WEB, "<rsc_order id='o'>%s</rsc_order>" % (members % "s1") +
                          "<rsc_colocation id='c' score='INFINITY'>%s</rsc_colocation>" % (members % "s2")))
    sound("a group", cluster("<group id='site'>%s</group>" % (DATA + WEB)))


def fencing():
    race = cluster(WEB, devices=device("alpha") + device("beta"))
    mistake("fence-race:power-alpha", race, "both may be switched off")
    mistake("fence-race:pdu", cluster(WEB, devices=primitive("pdu", "stonith:fence_apc")), "lets alpha win")
    sound("quorum decides between two nodes", race, HOST.replace("<host ", "<host quorum-decides='true' "))
    sound("a random delay", cluster(WEB, devices=device("alpha", pcmk_delay_max=9) + device("beta")))
    long_name = cluster(WEB).replace("value='beta'", "value='beta.example.org'")
    mistake("node-without-device:beta", long_name, "power-beta has beta.example.org")
    mistake("node-without-device:beta", re.sub("<status>.*</status>", "", long_name), "stays UNCLEAN",
            remedy="crm_resource -r power-beta -p pcmk_host_list -v beta")
    mistake("node-without-device:beta", cluster(WEB).replace("value='beta'", "value='zeta'"), "stays UNCLEAN",
            remedy="")
    mistake("node-without-device:gamma", cluster(WEB, nodes=THREE, devices=primitive(
        "pdu", "stonith:fence_apc", {"pcmk_host_list": "alpha beta"})), "add it to the host list", remedy="")
    mistake("node-without-device:beta", cluster(WEB, "".join(ban(n, "power-beta", n) for n in TWO).replace(
        "id='", "id='not-")), "power-beta is meant for it", remedy="")
    sound("the priority of a promotable resource decides the race",
          cluster(DB.replace("<meta_attributes id='db-m'>", "<meta_attributes id='db-m'><nvpair id='p' "
                             "name='priority' value='100'/>"), devices=device("alpha") + device("beta"),
                  options={"priority-fencing-delay": "30"}))
    mistake("device-only-on-target:beta", cluster(WEB, ban("place", "power-beta", "alpha")),
            "constraint place")
    on = "<action name='on' on_target='1' automatic='1'/>"
    host = HOST.replace("<unit", agent("fence_scsi").replace("<actions>", "<actions>" + on) + "<unit", 1)
    far = primitive("far", "ocf:pacemaker:remote") + device("far")
    for hosts in "alpha beta", "alpha beta far":
        text = cluster(far + primitive("keys", "stonith:fence_scsi", {"pcmk_host_list": hosts}))
        if "far" in hosts:
            mistake("remote-not-unfenced:far", text, "no fencer runs", host, remedy="")
        else:
            sound("unfencing of cluster nodes", text, host)
    off = {"stonith-enabled": "false"}
    mistake("no-fencing:data", cluster(DATA, options=off), "written by two nodes")
    mistake("no-fencing:db-clone", cluster(DB, options=off), "promoted on two nodes")
    sound("NFS without fencing", cluster(primitive("data", "ocf:heartbeat:Filesystem",
                                                   {"directory": "/srv", "fstype": "nfs"}), options=off))
    mistake("quorum-ignored:no-quorum-policy",
            cluster(WEB, nodes=THREE, options={"no-quorum-policy": "ignore"}),
            "with 3 nodes")
    mistake("watchdog-without-sbd:stonith-watchdog-timeout",
            cluster(WEB, options={"stonith-watchdog-timeout": "10s", "have-watchdog": "false"}), "no sbd")


def leftovers():
    mistake("maintenance:maintenance-mode", cluster(WEB, options={"maintenance-mode": "true"}), "recovered")
    mistake("bad-value:web", cluster(primitive("web", meta={"target-role": "stoped"}),
                                     running={"alpha": started("web", 1)}), "The command stops web.")
    mistake("unmanaged:web", with_meta("is-managed", "false"), "does not recover it")
    mistake("standby:beta",
            cluster(WEB, node_inner={"beta": pairs("instance_attributes", "n", {"standby": "on"})}),
            "fail over to it")
    count = ("<transient_attributes id='1'><instance_attributes id='t'>"
             "<nvpair id='f' name='fail-count-web#start_0' value='INFINITY'/>"
             "<nvpair id='l' name='last-failure-web#start_0' value='1700000000'/>"
             "</instance_attributes></transient_attributes><lrm id='1'>")
    mistake("old-failure:web", cluster(WEB).replace("<lrm id='1'>", count), "days ago",
            remedy="crm_resource --cleanup -r web -N alpha")
    sound("a failure that expires", with_meta("failure-timeout", "1h").replace("<lrm id='1'>", count))


def examples():
    example = ET.parse(SOURCE + "/doc/examples/web-cluster.xml").getroot()
    resources, rules = ("".join(ET.tostring(e, encoding="unicode") for e in example.find(section))
                        for section in ("resources", "constraints"))
    sound("web-cluster.xml", cib(["node1", "node2"], resources, rules, {"stonith-enabled": "false"}))

    with open(SOURCE + "/doc/guide/by-hand.md") as f:
        guide = f.read().replace("\\\n", "")
    lines = re.findall(r"crm configure primitive (\S+) (ocf:heartbeat:\S+)(.*)", guide)
    group = ""
    for rsc, spec, rest in lines:
        params, *ops = rest.split(" op ")
        ops = [(words.split()[0], dict(re.findall(r"(\S+)=(\S+)", words))) for words in ops]
        group += primitive(rsc, spec, dict(re.findall(r"(\S+)=(\S+)", params)), ops="".join(
            op(rsc, name, o.pop("interval", "0"), " ".join("%s='%s'" % p for p in o.items()))
            for name, o in ops))
    check("the guide has its examples", len(lines) >= 2, True)
    sound("the guide's group", cluster("<group id='website'>%s</group>" % group,
                                       ban("h", "website", "alpha", "100"), THREE))

    ops = "".join(op("db", name, "0", "timeout='%ds'" % s) for name, s in
                  dict(start=60, stop=60, promote=30, demote=120, notify=60).items()) + DB_MONITORS
    database = primitive("db", "ocf:heartbeat:pgsqlms", {"bindir": "/b", "pgdata": "/d"}, ops=ops)
    paf = clone("db-clone", database, promotable="true", notify="true")
    paf += primitive("vip", "ocf:heartbeat:IPaddr2", {"ip": "192.0.2.1"})
    rules = (beside("vip", "db-clone", PROMOTED) + "".join(ban("away-" + n, "power-" + n, n) for n in THREE) +
             order("db-clone", "vip", AFTER_PROMOTION + " symmetrical='false' kind='Mandatory'") +
             "<rsc_order id='down' first='db-clone' first-action='demote' then='vip' then-action='stop' "
             "symmetrical='false' kind='Mandatory'/>")
    sound("PostgreSQL with PAF", defaults(cluster(paf, rules, THREE), "rsc_defaults",
                                          {"migration-threshold": "5", "resource-stickiness": "10"}))


def the_command():
    def said(text, *arguments):
        p = verify(text, *arguments)
        return p.returncode, re.findall(r"(?m)^advice \[(\S+)\]: ", p.stdout), p.stderr

    bare = primitive("a", ops="") + primitive("b", ops="")
    text = cluster(bare)
    check("nothing without -V", said(text), (0, [], ""))
    check("-V: on standard output, status 0", said(text, "-V"), (0, ["no-monitor:a", "no-monitor:b"], ""))
    check("--silence=ID", said(text, "-V", "--silence=standby,no-monitor")[1], [])
    check("--silence=ID:SUBJECT", said(text, "-V", "--silence=no-monitor:a")[1], ["no-monitor:b"])
    text = after(text, "crm_attribute -s advice -n silenced-advice -v no-monitor:b")
    check("silenced in the CIB", said(text, "-V")[1], ["no-monitor:a"])
    check("-VV warns of values", said(with_meta("priority", "hi&#10;gh"), "-VV"),
          (0, ["bad-value:web"], 'warning: The meta-attribute priority of web is "hi?gh", which is not '
           'understood: it counts as 0.\n'))
    check("and of nothing else", said(cluster("", devices=device("alpha", action="off")), "-VV")[2], "")
    twice = cluster(clone("c", WEB, **{"clone-node-max": 2}))
    check("clone-node-max is named", "Ignoring clone-node-max for c" in said(twice, "-V")[2], True)
    with open(SOURCE + "/doc/advice.md") as f:
        rows = re.findall(r"(?m)^\| (`.*?) \|", f.read())
    check("doc/advice.md has each id", set(re.findall("`(.*?)`", " ".join(rows))) ^ seen, set())
    check("and so has the manual", seen - set(verify("", "--help-all").stdout.split()), set())


for part in names_and_values, agents_and_operations, constraints, fencing, leftovers, examples, the_command:
    part()
print("1..%d" % len(results))
sys.exit(not all(results))
