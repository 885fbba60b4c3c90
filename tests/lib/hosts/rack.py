"""Three cluster nodes and many remote nodes, each of which is only namespaces and a pacemaker-remoted.

All remote nodes use the files of a fourth lab host that is never booted. A cloned service runs on each."""
import contextlib
import os
import re
import signal
import subprocess

from lib import cibs
from lib.hosts import cluster, power, rooted
from lib.hosts import lab as L

PORT = 7001
NET = "10.78"       # a /16 on the first link: host N is .0.N, the remote nodes follow from .1.1 on
REMOTE_STACKS = {"debian": "debian-remote", "debian13": "debian13-remote"}
DAEMONS = ("corosync", "pacemakerd", "pacemaker-based", "pacemaker-controld", "pacemaker-execd",
           "pacemaker-attrd", "pacemaker-fenced", "pacemaker-schedulerd")
# The cluster acts as on machines with 32 idle cores
OPTIONS = {"load-threshold": "9000%", "node-action-limit": "64", "concurrent-fencing": "true",
           "cluster-ipc-limit": "100000"}
AGENT = """#!/bin/sh
state=/run/light.$OCF_RESOURCE_INSTANCE
case $1 in
start) : >"$state"; echo >>"$state.starts" ;;
stop) [ ! -e "$state" ] || rm "$state" ;;
monitor) [ -e "$state" ] || exit 7 ;;
meta-data) echo '<resource-agent name="Light" version="1"><version>1.0</version><parameters/><actions>
<action name="start" timeout="20s"/><action name="stop" timeout="20s"/><action name="meta-data" timeout="5s"/>
<action name="monitor" timeout="20s" interval="10s"/></actions></resource-agent>' ;;
*) exit 3 ;;
esac
"""
# Standard input has the commands for ip(8), once the cable is in. A line in /run/again restarts the daemon.
BOOT = """hostname {name}; mount -t proc proc /proc; mount -t tmpfs run /run
mount -t tmpfs -o mode=1777 shm /dev/shm; mkdir /run/pacemaker; mkfifo /run/again; echo; ip -b -
while :; do PCMK_logfile=/var/log/{name}.log pacemaker-remoted >/dev/null; read line </run/again; done"""


def primitive(name, agent, parameters=None, interval="30s"):
    return cibs.primitive(name, agent, parameters, ops=cibs.op(name, "monitor", interval, timeout="60s"))


class Remote:
    def __init__(self, rack, number):
        self.rack, self.name, self.process = rack, "r%d" % number, None
        high, low = 1 + number // 250, 1 + number % 250
        self.address, self.hardware = "%s.%d.%d" % (NET, high, low), "02:78:00:00:%02x:%02x" % (high, low)

    def boot(self):
        """Neighbours are fixed, because the kernel learns only 1024 of them for all namespaces together."""
        if self.process:
            return
        self.process = subprocess.Popen(
            ["unshare", "-mupin", "--kill-child", "sh", "-c",
             'mount --rbind /dev "$0/dev"; exec chroot "$0" env -i PATH=/usr/sbin:/usr/bin sh -c "$1"',
             self.rack.files.root, BOOT.format(name=self.name)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        with self.process.stdout:
            self.process.stdout.readline()
        L.run("ip", "-n", self.rack.lab.hub, "-b", "-", input=(
            "link add {0} type veth peer name eth0 address {1} netns {2}\nlink set {0} addrgenmode none\n"
            "link set {0} master br0 up\n").format(self.name, self.hardware, self.process.pid))
        with self.process.stdin as commands:
            commands.write("link set eth0 addrgenmode none\nlink set lo up\nlink set eth0 up\n"
                           "address add %s/16 dev eth0\n" % self.address)
            for host in self.rack.hosts:
                commands.write("neighbour add {0}.0.{1} lladdr 02:77:00:00:00:{1:02x} dev eth0\n".format(
                    NET, host.number))

    def unplug(self):
        """The command for ip(8) on the hub that keeps the end of its connections from being heard."""
        return "link del %s\n" % self.name

    def kill(self):
        process, self.process = self.process, None
        process.kill()
        process.wait()

    def path(self, inside):
        return rooted.path("/proc/%d/root" % L.children(self.process.pid)[0], inside)

    def serves(self):
        return bool(self.process) and os.path.exists(self.path("/run/light.service"))

    def starts(self):
        return os.path.getsize(self.path("/run/light.service.starts"))

    def daemon(self):
        return next(iter(L.children(L.children(self.process.pid)[0])), None)

    def listens(self):
        """On port 3121, which the kernel's tables give in hexadecimal."""
        tables = ""
        for name in "tcp", "tcp6":
            path = "/proc/%d/net/%s" % (self.process.pid, name)
            with contextlib.suppress(FileNotFoundError), open(path) as f:
                tables += f.read()
        return bool(re.search(r":0C31 \S+ 0A ", tables))

    def stop_daemon(self):
        os.kill(self.daemon(), signal.SIGTERM)

    def start_daemon(self):
        with open(self.path("/run/again"), "w") as f:
            f.write("\n")


class Switch(power.PowerSwitch):
    """A remote node stays off when it is fenced."""

    def __init__(self, rack):
        self.rack = rack
        super().__init__(rack.lab, PORT, rack.boot_stack)

    def act(self, action, name):
        remote = self.rack.remotes.get(name)
        if not remote or action in ("monitor", "list"):
            return super().act(action, name)
        if action in ("off", "reboot"):
            with self.lock:
                self.rack.power_off([remote])
        return "off" if action == "status" and not remote.process else "ok"


class Rack:
    def __init__(self, name, stack, build, count):
        self.lab, self.stack, self.build = L.Lab(name), stack, build
        self.remotes = {remote.name: remote for remote in (Remote(self, n) for n in range(1, count + 1))}
        self.c, self.hosts, self.files, self.switch = None, [], None, None

    def form(self):
        """The cluster runs, and the remote nodes listen."""
        self.lab.down()
        self.lab.create([self.stack] * 3 + [REMOTE_STACKS.get(self.stack, self.stack)], self.build)
        self.c, key = cluster.Cluster(self.lab), os.urandom(256)
        for host in self.c.hosts:
            host.write("/usr/lib/ocf/resource.d/lab/Light", AGENT, 0o755)
            host.write("/usr/sbin/fence_lab", L.agent("fence_lab"), 0o755)
            host.write("/etc/pacemaker/authkey", key, 0o640)
            L.run("chroot", host.root, "chgrp", "haclient", "/etc/pacemaker", "/etc/pacemaker/authkey")
        self.files = self.c.hosts.pop()
        self.hosts = self.c.hosts
        L.configure_corosync(self.hosts, extra_totem="    token: 5000\n")
        self.c.boot()
        self.switch = Switch(self)
        self.add_addresses(self.hosts)
        for remote in self.remotes.values():
            remote.boot()
        self.c.form()
        device = primitive("power", "stonith:fence_lab",
                           {"ipport": PORT, "pcmk_host_check": "none", "pcmk_action_limit": 8}, "10min")
        self.configure(device, options=OPTIONS)
        self.c.wait_rest()

    def add_addresses(self, hosts):
        for host in hosts:
            L.run("ip", "-n", host.netns, "-b", "-", input="".join(
                ["address replace %s.0.%d/16 dev eth0\n" % (NET, host.number)] +
                ["neighbour replace %s lladdr %s dev eth0\n" % (remote.address, remote.hardware)
                 for remote in self.remotes.values()]))

    def boot_stack(self, hosts):
        self.add_addresses(hosts)
        self.c.start_stack(hosts)

    def configure(self, resources="", constraints="", options=None):
        self.c.up_hosts()[0].run("cibadmin", "-M", "-c", "-o", "configuration", "-p",
                                 input=cibs.configuration(resources, constraints, options))

    def connect(self, constraints=""):
        """Connections stay where they are unless their host is lost."""
        self.configure("".join(primitive(name, "ocf:pacemaker:remote", {"server": remote.address}, "60s")
                               for name, remote in self.remotes.items()) +
                       cibs.clone("all", primitive("service", "ocf:lab:Light", interval="60s")),
                       constraints)

    def serving(self):
        return [name for name, remote in self.remotes.items() if remote.serves()]

    def power_off(self, remotes):
        remotes = [remote for remote in remotes if remote.process]
        L.run("ip", "-n", self.lab.hub, "-b", "-", input="".join(remote.unplug() for remote in remotes))
        for remote in remotes:
            remote.kill()

    def fenced(self):
        return sorted({name for _, _, name in self.switch.requests})

    @staticmethod
    def daemons(host):
        """Name -> process id on this machine."""
        found, todo = {}, [host.leader()]
        while todo:
            pid = todo.pop(0)
            with contextlib.suppress(OSError), open("/proc/%d/cmdline" % pid) as f:
                name = os.path.basename(f.read().split("\0")[0])
                if name in DAEMONS:
                    found.setdefault(name, pid)
                todo += L.children(pid)
        return found

    def down(self):
        if self.switch:
            self.switch.close()
        for remote in self.remotes.values():
            if remote.process:
                remote.kill()
        self.lab.down()
