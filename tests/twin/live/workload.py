"""A cluster whose agents behave like real ones. A seed draws its options, and the habits of the agents.

db is promotable, and app starts where it has been promoted. The group of disk and web needs an attribute that
the clone net sets. mover and vm migrate live. vm is the guest node on which inner runs. One member stays
empty. Each resource prefers one node, so placement has no ties."""
import os
import shutil

from lib import cibs
from lib.hosts import lab as L
from lib.hosts.power import Hypervisor

import baseline
from baseline import MEMBERS, REMOTE
from side import Side

WORKERS, EMPTY, GUEST = MEMBERS[:2], MEMBERS[2], REMOTE
SERVICES = ("db", "app", "net", "disk", "web", "mover", "vm", "inner")
ACTIONS = ("probe", "monitor", "start", "stop", "promote", "demote", "migrate_to", "migrate_from",
           "reload-agent", "pre-promote", "post-promote", "pre-demote", "post-demote")
SECONDS = (0, 0, 0, 0.1, 0.3, 0.7, 1.2, 2)      # before and again after an action sets its attributes
DELAY = 2                                       # seconds, of the attributes that have one
MACHINE_AGENT = "/usr/lib/ocf/resource.d/twin/VirtualHost"
OUTAGE = "outage"                               # an attribute that drives the group from its node


# ---- the configuration ----

def primitive(name, **meta):
    monitors = cibs.op(name, "monitor", "10s")
    if name == "db":
        monitors += cibs.op(name, "monitor", "9s", role="Promoted")
    return cibs.primitive(name, baseline.AGENT, {"service": name, "level": 0}, cibs.hyphenated(meta),
                          monitors)


def ban_if(rsc, attribute, operation, value=None):
    name = "%s-%s" % (rsc, attribute)
    test = cibs.element("expression", id=name + "-test", attribute=attribute, operation=operation,
                        value=value)
    return cibs.element("rsc_location", cibs.element("rule", test, id=name + "-rule", score="-INFINITY"),
                        id=name, rsc=rsc)


def cib(random):
    def flags(*names):
        return {name: random.choice(["true", "false"]) for name in names}

    resources = [
        cibs.primitive("power", "stonith:fence_lab",
                       {"ipport": baseline.PORT, "pcmk_host_list": " ".join(MEMBERS)}),
        cibs.clone("dbs", primitive("db"), promotable="true", clone_max=2, **flags("notify", "interleave")),
        cibs.clone("nets", primitive("net"), clone_max=2, **flags("ordered", "interleave")),
        cibs.group("site", primitive("disk"), primitive("web")),
        primitive("app"), primitive("inner"), primitive("mover", allow_migrate="true"),
        primitive("vm", allow_migrate="true", **{"remote-node": GUEST})]
    constraints = [
        cibs.colocation("app", "dbs", with_rsc_role="Promoted"),
        cibs.order("dbs", "app", first_action="promote", then_action="start"),
        cibs.order("nets", "site"),
        ban_if("site", "link", "not_defined"), ban_if("site", OUTAGE, "eq", "yes"),
        *(cibs.location(rsc, random.choice(WORKERS), 5000) for rsc in ("power", "site", "mover", "vm")),
        *(cibs.ban(rsc, node) for rsc in ("dbs", "nets", "site", "mover") for node in (EMPTY, GUEST)),
        cibs.ban("vm", EMPTY), *(cibs.ban("inner", node) for node in MEMBERS)]
    defaults = "".join(cibs.element(tag, cibs.pairs("meta_attributes", tag + "-m", values))
                       for tag, values in (("rsc_defaults", {"resource-stickiness": 100}),
                                           ("op_defaults", {"timeout": "60s"})))
    options = baseline.OPTIONS | {"load-threshold": "0%", "node-action-limit": 10}     # whatever the machine
    return cibs.document(cibs.configuration("".join(resources), "".join(constraints), options,
                                            cibs.members(MEMBERS), defaults))


# ---- the habits ----

def update(name, value, delay):
    """As most agents, this one goes on if the command fails."""
    return "attrd_updater --name %s --update-both %s --delay %d || true" % (name, value, delay)


def duties(service, action):
    """What the service is there for."""
    if service == "vm" and action in ("start", "stop", "migrate_to"):
        yield "OCF_RESKEY_machine=%s OCF_RESKEY_port=%d %s %s" % (GUEST, baseline.PORT, MACHINE_AGENT, action)
    if (service, action) == ("app", "start"):
        yield "grep -q Promoted /run/twin/db"
    if (service, action) == ("web", "start"):
        yield "test -e /run/twin/disk"


def reports(random, node, service, action, delay):
    """A monitor repeats its values, so the cluster comes to rest. No score changes which node is the best."""
    if_active = "" if action == "start" else '[ -z "$role" ] || '
    if service == "net" and action in ("start", "probe", "monitor"):
        yield if_active + update("link", 1, delay)
    if service == "db" and node in WORKERS and random.random() < 0.5:
        yield if_active + update("master-db", 4000 - 1000 * WORKERS.index(node) + random.randrange(50), delay)
    if random.random() < 0.5:
        yield if_active + update("last-" + service, action, delay)


def habits(random):
    """The scripts that the agent Service runs, by their names."""
    scripts = {}
    for service in SERVICES:
        delay = random.choice([0, DELAY])
        for node in MEMBERS + (GUEST,):
            for action in ACTIONS:
                scripts["%s.%s.%s" % (node, service, action)] = "\n".join([
                    *duties(service, action), "sleep %s" % random.choice(SECONDS),
                    *reports(random, node, service, action, delay), "sleep %s\n" % random.choice(SECONDS)])
    return scripts


class WorkingSide(Side):
    """Its last host is a virtual machine."""
    BOOTED = MEMBERS

    def new_switch(self):
        def start_daemon(hosts):
            if hosts[0].name == GUEST:
                hosts[0].run("systemctl", "start", "pacemaker_remote")
        return Hypervisor(self.lab, baseline.PORT, start_daemon)

    def equip(self, host):
        super().equip(host)
        host.write(MACHINE_AGENT, L.agent("VirtualHost"), 0o755)

    def begin(self, first_cib, scripts):
        for name in MEMBERS:
            self.switch.cut_power(self.hosts[name])
        folder = self.lab.shared + "/habits/"
        shutil.rmtree(folder, ignore_errors=True)
        os.mkdir(folder)
        for name, text in scripts.items():
            with open(folder + name, "w") as f:
                f.write(text)
        self.start_afresh(first_cib)
        L.wait_until(lambda: self.rest() and self.serves() and ("app", WORKERS[0]) in self.view.running, 30,
                     lambda: "all services of %s; there are %s" % (self.title, self.view.running))

    def serves(self):
        return {service for service, _ in self.view.running} >= set(SERVICES)
