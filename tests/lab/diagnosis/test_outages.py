#!/usr/bin/env python3
# check: rest long-lab, 200 s
"""A service runs on node2, and goes down in an ordinary way. One crm_resource --why on node1, which was not
involved, must name the cause, or else the log that has it (TAP)."""
import collections
import re

from lib import cibs, tap
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

# In all texts, ID is the resource. damage runs on node2, and has to take it down. The answer must match
# cause, and must not match false.
Outage = collections.namedtuple("Outage", "name resources damage cause false before constraints",
                                defaults=("^$", "true", ""))
ONCE = {"migration-threshold": 1}
SLEEP = "[Service]\\nExecStart=/bin/sleep infinity\\n"
OWN_AGENT = "/usr/lib/ocf/resource.d/lab/ID"
COPY_AGENT = "install -D /usr/lib/ocf/resource.d/pacemaker/Dummy " + OWN_AGENT
RESTART = "; crm_resource -r ID --meta -p target-role -v Stopped; crm_resource --wait; " \
    "crm_resource -r ID --meta -d target-role"
GUESSES = "ended by itself, or"


def service(agent=cibs.DUMMY, params=None, inner="", name="ID", **meta):
    return cibs.primitive(name, agent, params, {**ONCE, **cibs.hyphenated(meta)},
                          cibs.op(name, "monitor", "2s", timeout="20s"), inner)


def unit(text, name="ID"):
    return "printf '%s' >/etc/systemd/system/%s.service; systemctl daemon-reload" % (text, name)


def with_unit(name, lines, damage, cause, false=GUESSES, before="true"):
    return Outage(name, service("systemd:ID"), damage, cause, false,
                  before + "; " + unit("[Unit]\\n" + lines + "\\n" + SLEEP))


OUTAGES = [
    Outage("the agent is saved with CRLF", service("ocf:lab:ID"), "sed -i '1s/$/\\r/' " + OWN_AGENT,
           "interpreter|line end", before=COPY_AGENT),
    Outage("the agent loses its execute bit", service("ocf:lab:ID"), "chmod a-x " + OWN_AGENT,
           "(?i)not executable|permission denied", before=COPY_AGENT),
    with_unit("a unit's condition is no longer met", "ConditionPathExists=/run/ID.ready",
              "rm /run/ID.ready" + RESTART, "conditions is not met", before="touch /run/ID.ready"),
    with_unit("a unit's assertion fails", "AssertPathExists=/run/ID.ready", "rm /run/ID.ready" + RESTART,
              "assert", before="touch /run/ID.ready"),
    with_unit("a unit's requisite is not running", "Requisite=base-ID.service\\nAfter=base-ID.service",
              "crm_resource -r ID --meta -p target-role -v Stopped; crm_resource --wait; "
              "systemctl stop base-ID; crm_resource -r ID --meta -d target-role", "unit that it requires",
              before=unit(SLEEP, "base-ID") + "; systemctl start base-ID"),
    with_unit("somebody stops a unit with systemctl", "", "systemctl stop ID", "outside the cluster"),
    with_unit("a unit's user is deleted", "[Service]\\nUser=ID", "userdel -f ID" + RESTART, "User=",
              before="useradd ID"),
    with_unit("a unit's environment file is deleted", "[Service]\\nEnvironmentFile=/etc/ID.env",
              "rm /etc/ID.env" + RESTART, "EnvironmentFile", before="touch /etc/ID.env"),
    with_unit("a unit's process is killed", "", "systemctl kill -s KILL ID",
              '"failed"(?s:.*)journalctl --unit ID'),
    Outage("somebody deletes the address",
           service("ocf:heartbeat:IPaddr2", {"ip": "10.77.0.98", "cidr_netmask": 24}),
           "ip address del 10.77.0.98/24 dev eth0", "not running"),
    Outage("somebody unmounts the file system",
           service("ocf:heartbeat:Filesystem", {"device": "none", "directory": "/mnt", "fstype": "tmpfs"}),
           "umount /mnt", "not running", before="ln -sf /bin/true /usr/sbin/modprobe"),
    Outage("the file of a secret is lost", service(params={"passwd": "lrm://"}),
           "rm -r /var/lib/pacemaker/lrm/secrets/ID", "(?i)secret",
           before="mkdir -p /var/lib/pacemaker/lrm/secrets/ID; cd /var/lib/pacemaker/lrm/secrets/ID; "
           "echo word >passwd; printf word | md5sum | cut -c1-32 >passwd.sign"),
    Outage("a node's capacity is lowered", service(inner=cibs.pairs("utilization", "ID-u", {"slots": 4})),
           "crm_attribute -N node2 -z -n slots -v 3", "slots",
           before="crm_attribute -n placement-strategy -v utilization; "
           "crm_attribute -N node2 -z -n slots -v 8"),
    Outage("a node's health turns yellow under only-green", service(),
           "attrd_updater -n '#health-fan' -U yellow", "#health-fan",
           before="crm_attribute -n node-health-strategy -v only-green"),
    Outage("a rule with a date_spec begins to hold", service(),
           "cibadmin --modify -X '<date_spec id=\"ID-hours\" years=\"2001-2999\"/>'", "ID-office",
           before="attrd_updater -n '#health-fan' -U green",
           constraints='<rsc_location id="ID-office" rsc="ID"><rule id="ID-r" score="-INFINITY">'
           '<date_expression id="ID-d" operation="date_spec"><date_spec id="ID-hours" years="2001"/>'
           "</date_expression></rule></rsc_location>"),
    Outage("a clone has fewer instances than its clone-min",
           service() + cibs.clone("pool-ID", service(name="worker-ID"), clone_min=2, clone_max=2),
           "crm_resource --ban -r pool-ID -N node3", "clone-min",
           constraints=cibs.order("pool-ID", "ID") + cibs.ban("pool-ID", "node1")),
]


class Outages:
    def __init__(self, lab):
        self.c = Cluster(lab)
        self.one, self.two, _ = self.c.hosts

    def start(self):
        self.c.configure(extra_totem="    token: 10000\n")
        self.c.boot()
        for h in self.c.hosts:
            h.run("systemctl", "enable", "quorate-incidents")
        self.c.form()
        self.one.run("crm_attribute", "-n", "stonith-enabled", "-v", "false")
        self.one.run("crm_attribute", "-n", "load-threshold", "-v", "10000%")

    def runs(self, name):
        return re.search(r"\* %s\s.*Started node2 *$" % name, self.c.mon(self.one), re.M)

    def ask(self, name, outage):
        o = Outage(*(re.sub(r"\bID\b", name, text) for text in outage))
        self.two.sh(o.before)
        only = cibs.location(name, "node2", 100, resource_discovery="exclusive")
        self.one.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                     cibs.configuration(o.resources, only + o.constraints))
        L.wait_until(lambda: self.runs(name), 60, self.report)
        self.c.wait_rest()
        self.two.sh(o.damage)
        L.wait_until(lambda: not self.runs(name), 60, self.report)
        if RESTART.split()[-1] in o.damage:
            L.wait_until(lambda: re.search(name + "[_ ]start", self.c.mon(self.one)), 60, self.report)
        self.c.wait_rest()
        said = self.one.out("crm_resource", "--why", "-r", name)
        tap.note(said)
        expect(re.search(o.cause, said) and not re.search(o.false, said), "the cause is not " + o.cause)

    def report(self):
        return self.c.mon(self.one, "-r")

    def steps(self):
        return [("three nodes form a cluster", self.start),
                *((o.name, lambda i=i, o=o: self.ask("app" + chr(ord("a") + i), o))
                  for i, o in enumerate(OUTAGES))]


if __name__ == "__main__":
    labtest.main(lambda args: Outages(L.new_lab("t-outages", ["ours"] * 3, args.build)))
