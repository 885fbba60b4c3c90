"""The cluster of the pause matrix, and how its state differs from the one that is wanted.

Its nodes are the DC, another node, a third one that leaves and joins, and a remote node, which the other node
connects. Agents and units run through agents/noted. These resources have the node's part in their names:

    ping, flag, web     always run: ocf:pacemaker:ping, ocf:pacemaker:attribute and a systemd unit
    db                  ocf:pacemaker:Stateful, which an event promotes
    job, unit           ocf:pacemaker:attribute and a unit, which events start and stop
    next                starts and stops after `cue` of the third node
    briefjob, briefunit have a timeout that a pause exceeds

`guest` runs on the third node, or on the other one while the third is away."""
import collections
import os
import xml.etree.ElementTree as ET

from lib import cibs
from lib.hosts import cluster, pauses
from lib.hosts import lab as L
from lib.hosts.fenced import OCF_FOLDER, PORT_A, device
from lib.hosts.power import PowerSwitch
from lib.hosts.rack import REMOTE_STACKS

NODES = {"dc": "node1", "other": "node2", "third": "node3", "remote": "node4"}
WORKERS = ("dc", "other", "remote")
DISKS = {"log-disk": "/var/log", "cib-disk": "/var/lib/pacemaker"}
PROGRAMS = {"pacemakerd": "pacemakerd", "corosync": "corosync", "systemd": "systemd", "dbus": "dbus-daemon"}
TIMEOUT, BRIEF_TIMEOUT = 90, 20
UNCLEAN = "is unclean"
CIB_PORT, PASSWORD, USER = 9898, "only-for-this-test", "operator1"
OUTSIDER = "outsider"       # a plug of the switch that belongs to no node
PING_STATE = "/run/ping.state"
# Neither the token nor the link is lost when corosync pauses for 12 s on a busy machine
TOTEM = """    token: 24000
    interface {
        linknumber: 0
        knet_ping_interval: 500
        knet_ping_timeout: 24000
    }
"""
# The machine's load must not throttle the cluster, and all actions that a cell holds must run at once
OPTIONS = {"stonith-enabled": "true", "symmetric-cluster": "false", "dc-deadtime": "20s",
           "load-threshold": "9000%", "node-action-limit": "16"}
NOTED = "/usr/local/bin/noted"
AGENT = """#!/bin/sh
real=/usr/lib/ocf/resource.d/pacemaker/${0##*/}
[ "$1" != meta-data ] || exec "$real" "$1"
exec %s "${OCF_RESOURCE_INSTANCE%%:*}" "$1" "$real" "$1"
""" % NOTED
UNIT = """[Unit]
StartLimitIntervalSec=0
[Service]
ExecStartPre={0} %N start true
ExecStart=/bin/sleep infinity
ExecStop={0} %N stop true
""".format(NOTED)

Resource = collections.namedtuple("Resource", "node agent role monitor timeout params",
                                  defaults=("Stopped", None, TIMEOUT, None))
PING = {"host_list": "127.0.0.1", "attempts": 1, "dampen": 0, "pidfile": PING_STATE}
RESOURCES = {
    "cue": Resource("third", "Dummy"),
    "guest": Resource("third", "Dummy", "Started"),
    "flag-other": Resource("other", "attribute", "Started", "10s"),
    "briefjob-other": Resource("other", "Dummy", timeout=BRIEF_TIMEOUT),
    "briefunit-other": Resource("other", "systemd", timeout=BRIEF_TIMEOUT),
    "briefjob-remote": Resource("remote", "Dummy", timeout=BRIEF_TIMEOUT),
    "briefunit-remote": Resource("remote", "systemd", timeout=BRIEF_TIMEOUT),
    **{"ping-" + node: Resource(node, "ping", "Started", "10s", params=PING) for node in WORKERS},
    **{"web-" + node: Resource(node, "systemd", "Started", "10s") for node in WORKERS},
    **{"db-" + node: Resource(node, "Stateful", "Unpromoted") for node in ("other", "remote")},
    **{"job-" + node: Resource(node, "attribute") for node in WORKERS},
    **{"unit-" + node: Resource(node, "systemd") for node in WORKERS},
    **{"next-" + node: Resource(node, "Dummy") for node in WORKERS},
}
USUAL_ROLES = {name: rsc.role for name, rsc in RESOURCES.items()}
# (agent, role): the name and the value of the node attribute that the agent keeps
ATTRIBUTES = {("ping", "Started"): ("pingd", "1"), ("attribute", "Started"): ("opa-{}", "1"),
              ("Stateful", "Unpromoted"): ("master-{}", "5"), ("Stateful", "Promoted"): ("master-{}", "10")}


def top_id(name):
    return name + "-clone" if RESOURCES[name].agent == "Stateful" else name


def resource_xml(name, role):
    rsc = RESOURCES[name]
    agent = "systemd:" + name if rsc.agent == "systemd" else "ocf:lab:" + rsc.agent
    ops = "".join(cibs.op(name, action, timeout="%ds" % rsc.timeout) for action in ("start", "stop"))
    ops += cibs.op(name, "monitor", rsc.monitor) if rsc.monitor else ""
    if rsc.agent == "Stateful":
        return cibs.clone(top_id(name), cibs.primitive(name, agent, ops=ops), promotable="true", clone_max=1,
                          target_role=role)
    return cibs.primitive(name, agent, rsc.params, {"target-role": role}, ops)


def configuration():
    def place(name, node, score=100):
        return cibs.location(name, NODES[node], score, resource_discovery="exclusive")

    def after_cue(first_action, name, action):
        return cibs.order("cue", name, id="cue-%s-%s" % (name, action), first_action=first_action,
                          then_action=action, kind="Optional", symmetrical="false")

    remote = NODES["remote"]
    resources = [device("switch", ipport=PORT_A, pcmk_host_list=" ".join([*NODES.values(), OUTSIDER])),
                 cibs.primitive(remote, cibs.REMOTE, ops=cibs.op(remote, "monitor", "10s")),
                 *(resource_xml(name, role) for name, role in USUAL_ROLES.items())]
    constraints = [place("switch", "other"), place("switch", "dc", 1), place(remote, "other"),
                   place("guest", "other", 1), after_cue("start", top_id("db-remote"), "promote"),
                   *(place(top_id(name), rsc.node) for name, rsc in RESOURCES.items()),
                   *(after_cue(a, "next-" + node, a) for node in WORKERS for a in ("start", "stop"))]
    # Pacemaker 3.0.0 does not store a remote node's first attribute if that comes from attrd_updater
    constraints.append(cibs.order(top_id("db-remote"), "ping-remote", symmetrical="false"))
    defaults = cibs.element("op_defaults", cibs.pairs("meta_attributes", "ops", {"timeout": "%ds" % TIMEOUT}))
    return cibs.configuration("".join(resources), "".join(constraints), OPTIONS, more=defaults)


def failures(status):
    """{operation: how it failed}"""
    return {f.get("op_key"): " ".join(f.get(x, "") for x in ("status", "exitstatus", "exitreason")).strip()
            for f in status.iterfind("failures/failure")}


class Switch(PowerSwitch):
    def act(self, action, name):
        if action == "reboot" and name == NODES["third"]:
            self.lab.host(1).run(NOTED, name, "fence", "true", check=False)
        return "ok" if name == OUTSIDER else super().act(action, name)

    def boot(self, host):
        """A fenced host stays off until the cell is over."""


class PauseCluster:
    def __init__(self, stack, build, name):
        self.lab = L.new_lab(name, [stack] * 3 + [REMOTE_STACKS.get(stack, stack)], build)
        self.shared = self.lab.share_disk()
        self.c = cluster.Cluster(self.lab)
        self.hosts = dict(zip(NODES, self.c.hosts))
        self.dc, self.third = self.hosts["dc"], self.hosts["third"]
        self.switch = Switch(self.lab, PORT_A, None)
        # What is wanted
        self.roles, self.third_is_member, self.made_to_fail = dict(USUAL_ROLES), True, []

    def install(self):
        L.configure_corosync(self.c.hosts[:3], links=1, extra_totem=TOTEM)
        key = os.urandom(256)
        for host in self.c.hosts:
            host.write("/etc/pacemaker/authkey", key)
            host.write("/usr/sbin/fence_lab", L.agent("fence_lab"), 0o755)
            host.write(NOTED, L.agent("noted"), 0o755)
            for name, rsc in RESOURCES.items():
                if rsc.agent == "systemd":
                    host.write("/etc/systemd/system/%s.service" % name, UNIT)
                else:
                    host.write(OCF_FOLDER + rsc.agent, AGENT, 0o755)
        for node in "dc", "other":
            for folder in DISKS.values():
                pauses.own_disk(self.hosts[node], folder)

    def create(self):
        """The first node runs Pacemaker alone until it is the DC."""
        self.install()
        self.c.boot()
        members = self.c.hosts[:3]
        first = cibs.configuration("", options=cluster.START_OPTIONS, nodes="")
        cluster.store_cib(self.dc, cibs.document(first, remote_clear_port=CIB_PORT))
        for host in members:
            host.run("systemctl", "start", "--no-block", "corosync")
        self.c.start_stack([self.dc])
        self.dc.sh("rm -f /run/nologin; echo hacluster:%s | chpasswd" % PASSWORD)
        self.hosts["other"].run("useradd", "-G", "haclient", USER)
        self.hosts["remote"].run("systemctl", "start", "--no-block", "pacemaker_remote")
        L.wait_until(lambda: self.c.online(self.dc), 40, "the first node to become the DC", 3)
        self.c.start_stack(members)
        L.wait_until(lambda: len(self.c.online(self.dc)) == len(members), 40, "the nodes to join", 3)
        self.dc.run("cibadmin", "-M", "-c", "-o", "configuration", "-p", input=configuration())
        self.settle()

    def pause(self, what, node, seconds):
        if what in DISKS:
            return pauses.of_disk(self.hosts[node], DISKS[what], seconds)
        return pauses.of_daemon(self.hosts[node], PROGRAMS.get(what, "pacemaker-" + what), seconds)

    def want(self, roles):
        """Changes the target roles of resources, all in one transition."""
        self.roles.update(roles)
        xml = cibs.element("resources", "".join(resource_xml(name, role) for name, role in roles.items()))
        self.dc.run("cibadmin", "-M", "-o", "resources", "-p", input=xml)

    def restore(self):
        """Undoes what an event has changed."""
        if not self.third_is_member:
            if not self.third.running():
                self.third.boot()
            self.c.start_stack([self.third])
        for name in self.made_to_fail:
            self.dc.run("crm_resource", "--cleanup", "-r", name, "-N", NODES[RESOURCES[name].node])
        self.third_is_member, self.made_to_fail = True, []
        if self.roles != USUAL_ROLES:
            self.want(USUAL_ROLES)
        self.settle()

    def settle(self):
        status, wrong = None, []

        def settled():
            nonlocal status, wrong
            status = self.status()
            wrong = [*self.unfinished(status), *self.lost(status), *failures(status).items()]
            return not wrong and self.idle(status)

        L.wait_until(settled, 30, lambda: "the cluster to settle: %s" % wrong, 2)
        if status.find("summary/current_dc").get("name") != self.dc.name:
            raise L.LabError("another node has become the DC")

    # ---- observing ----

    def status(self):
        text = self.dc.sh("timeout 60 crm_mon --output-as=xml --inactive --failcounts 2>/dev/null").stdout
        return ET.fromstring(text)

    def idle(self, status):
        dc = status.find("summary/current_dc[@name]")
        return dc is not None and "S_IDLE" in self.dc.out("timeout", "60", "crmadmin", "-S", dc.get("name"))

    def unfinished(self, status):
        """(subject, text) for each node and resource that is not in the wanted state"""
        for node, name in NODES.items():
            path = "nodes/node[@name='%s']" % name
            # a node that runs only corosync is shown as pending
            member = status.find(path + "[@online='true'][@pending='false']") is not None
            if status.find(path + "[@unclean='true']") is not None:
                yield name, UNCLEAN
            elif member != (node != "third" or self.third_is_member):
                yield name, "has not left" if member else "is not online"
        for name, role in self.roles.items():
            node = "other" if name == "guest" and not self.third_is_member else RESOURCES[name].node
            found = [(r.get("pending") or r.get("role"), n.get("name"))
                     for r in status.iterfind("resources//resource[@id='%s']" % name) for n in r.iter("node")]
            if found != ([] if role == "Stopped" else [(role, NODES[node])]):
                yield name, "is %s, not %s" % (found or "Stopped", role)

    def lost(self, status):
        """(subject, text) for each attribute and fail count that does not have its value"""
        for name, role in self.roles.items():
            rsc = RESOURCES[name]
            if (rsc.agent, role) in ATTRIBUTES:
                attribute, value = (text.format(name) for text in ATTRIBUTES[rsc.agent, role])
                path = "node_attributes/node[@name='%s']/attribute[@name='%s'][@value='%s']"
                if status.find(path % (NODES[rsc.node], attribute, value)) is None:
                    yield "attribute of " + name, "%s is not %s" % (attribute, value)
        for name in self.made_to_fail:
            if status.find("node_history//resource_history[@id='%s'][@fail-count]" % name) is None:
                yield "fail count of " + name, "is 0"
