#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""Twelve systemd units of Debian's servers run as a group, on Quorate and on Pacemaker 2.1.5 (TAP).

A witness stands between each two units. When it starts, it records whether the server before it listens. When
it stops, it records whether a process of the server after it is left. Through a start, a move, a kill and a
poweroff, no unit may fare worse on Quorate."""
import glob
import re

from lib import cibs, tap
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.hosts.fenced import OCF_FOLDER, PORT_A, configuration, device
from lib.hosts.power import PowerSwitch
from lib.tap import expect

# The type, the name of the processes, and the port. tftpd-hpa has only an init script.
SERVERS = {
    "memcached": ("simple", "memcached", 11211),
    # Upstream fails the start of postgresql.service if that has to wait 2 s for its instance.
    "postgresql@15-main": ("forking", "postgres", 5432),
    "postgresql": ("oneshot", "postgres", 5432),
    "redis-server": ("notify", "redis-server", 6379),
    "tftpd-hpa": ("forking", "in.tftpd", 69),
    "lighttpd": ("simple", "lighttpd", 80),
    "avahi-daemon": ("dbus", "avahi-daemon", 5353),
    "dnsmasq": ("forking", "dnsmasq", 53),
    "rsync": ("simple", "rsync", 873),
    "mosquitto": ("notify", "mosquitto", 1883),
    "vsftpd": ("simple", "vsftpd", 21),
    "tinyproxy": ("simple", "tinyproxy", 8888),
}
FIRST = next(iter(SERVERS))
RECORD = "/var/log/witnesses"
WITNESS = """#!/bin/sh
state=/run/$OCF_RESOURCE_INSTANCE.state
case $1 in
meta-data) echo '<resource-agent name="Witness"><parameters/><actions/></resource-agent>';;
monitor) [ -e $state ] || exit 7;;
start)
    if [ -n "$OCF_RESKEY_before" ]; then
        [ -n "$(ss -Hltun sport = $OCF_RESKEY_port)" ] && found=ready || found=not-ready
        echo "$OCF_RESKEY_before $found" >>{record}
    fi
    touch $state;;
stop)
    if [ -n "$OCF_RESKEY_after" ]; then
        pgrep -x -r R,S,D $OCF_RESKEY_process >/dev/null && found=left || found=gone
        echo "$OCF_RESKEY_after $found" >>{record}
    fi
    rm -f $state;;
esac
""".format(record=RECORD)


def resource_id(unit):
    return unit.replace("@", "-")


def operations(name, interval="1h"):
    return "".join(cibs.op(name, *op, timeout="100s") for op in (["start"], ["stop"], ["monitor", interval]))


def witness(before, after):
    name = "before-" + resource_id(after) if after else "last"
    values = {"before": before, "port": before and SERVERS[before][2],
              "after": after, "process": after and SERVERS[after][1]}
    return cibs.primitive(name, "ocf:lab:Witness", values, ops=operations(name))


def group():
    """Only the first unit is monitored often, so that the kill of all servers causes one recovery."""
    members, before = [], None
    for name in SERVERS:
        ops = operations(resource_id(name), "3s" if name == FIRST else "1h")
        members += [witness(before, name), cibs.primitive(resource_id(name), "systemd:" + name, ops=ops)]
        before = name
    return cibs.group("servers", *members, witness(before, None))


def prepare(host):
    host.write(OCF_FOLDER + "Witness", WITNESS, 0o755)
    host.write("/usr/sbin/fence_lab", L.agent("fence_lab"), 0o755)
    host.write("/etc/rsyncd.conf", "")
    # Otherwise each killed server would fail its own monitor, in any order: see group().
    host.write("/etc/default/pacemaker", "PCMK_crash_hints=no\n")
    for name in SERVERS:
        for enabled in ("/etc/systemd/system/*.wants/%s.*", "/etc/rc?.d/S??%s"):
            for link in glob.glob(host.path(enabled % name)):
                host.remove(link[len(host.root):])


def records(cluster):
    return [tuple(line.split()) for host in cluster.hosts for line in host.read(RECORD).splitlines()]


def harms(cluster):
    """(resource, what went wrong)"""
    failed = re.findall(r'<failure op_key="([^"]+)_([a-z]+)_\d+"', cluster.mon(None, "--output-as=xml"))
    seen = {(resource_id(name), found) for name, found in records(cluster) if found not in ("ready", "gone")}
    return seen | {(name, "failed " + action) for name, action in failed}


class Servers:
    def __init__(self, args):
        self.lab = L.new_lab("t-servers", ["ours+servers"] * 2 + ["debian+servers"] * 2, args.build)
        self.switch = PowerSwitch(self.lab, PORT_A, lambda hosts: None)
        self.clusters = self.quorate, self.upstream = Cluster(self.lab), Cluster(self.lab)
        self.quorate.hosts, self.upstream.hosts = self.lab.hosts()[:2], self.lab.hosts()[2:]

    def form(self):
        for c in self.clusters:
            L.configure_corosync(c.hosts, extra_totem="    token: 8000\n", extra_quorum="    two_node: 1\n")
            for host in c.hosts:
                prepare(host)
            c.boot()
            c.form()
        types = self.quorate.hosts[0].out("systemctl", "show", "-P", "Type", *SERVERS).split()
        expect(types == [kind for kind, _, _ in SERVERS.values()], "the units' types are %s" % types)

    def compare(self, event, stops=tuple(SERVERS)):
        """After event(first host, second host), the witnesses see these stops, and one start of each unit."""
        wanted = [*stops, *SERVERS]
        for c in self.clusters:
            for host in c.hosts:
                host.write(RECORD, "")
            event(*c.hosts)
        for c in self.clusters:
            L.wait_until(lambda: len(records(c)) >= len(wanted), 120,
                         lambda: "the witnesses: %s" % records(c))
            c.wait_rest()
        quorate, upstream = map(harms, self.clusters)
        worse = {name for name, _ in quorate - upstream}
        tap.note("%d of %d units are worse; Quorate: %s, upstream: %s" % (
            len(worse), len(SERVERS), sorted(quorate), sorted(upstream)))
        expect(not worse, "worse on Quorate: %s" % sorted(quorate - upstream))
        seen = records(self.quorate)
        expect(sorted(name for name, _ in seen) == sorted(wanted), "further stops or starts: %s" % seen)
        fenced = [name for _, action, name in self.switch.requests if action in ("off", "reboot")]
        expect(not fenced, "fenced: %s" % fenced)

    @staticmethod
    def start(first, second):
        power = device("power", ipport=PORT_A, pcmk_host_list=first.name + " " + second.name)
        first.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                  configuration(power + group(), cibs.location("servers", first.name, 100)))

    @staticmethod
    def move(first, second):
        first.run("crm_resource", "--move", "-r", "servers", "-N", second.name)

    @staticmethod
    def kill(first, second):
        pids = [pid for _, name, _ in SERVERS.values() for pid in second.out("pgrep", "-x", name).split()]
        second.run("kill", "-KILL", *pids, check=False)

    @staticmethod
    def power_off(first, second):
        second.run("systemctl", "poweroff", check=False)

    def steps(self):
        return [("two clusters of two nodes form", self.form),
                ("the group starts", lambda: self.compare(self.start, stops=())),
                ("it moves", lambda: self.compare(self.move)),
                # the witness before the first unit keeps running
                ("its servers are killed", lambda: self.compare(self.kill, stops=set(SERVERS) - {FIRST})),
                ("its host is powered off in order", lambda: self.compare(self.power_off))]

    def report(self):
        return "".join(c.report() for c in self.clusters)


if __name__ == "__main__":
    labtest.main(Servers, set_up=2)
