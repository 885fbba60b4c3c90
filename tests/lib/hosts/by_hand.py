"""Lab hosts on which a test starts the daemons itself. Their nodes are named n1 and n2.

usage: python3 -m lib.hosts.by_hand LAB [--build DIR] --stacks ours,debian -- COMMAND...

runs a command beside such hosts. In its environment, ON1 has the words that run a program on the first host,
ROOT1 is that host's root, and so on; OURS is Quorate's installed tree. The status is 77 without root."""
import argparse
import contextlib
import os
import signal
import subprocess
import sys
import time

from lib import tap, tree, upstream
from lib.hosts import lab as L

COROSYNC_CONF = """totem {
    version: 2
    cluster_name: test
    transport: udpu
    token: 1000
    crypto_cipher: none
    crypto_hash: none
}
nodelist {
%s}
quorum {
    provider: corosync_votequorum
%s}
logging {
    to_logfile: yes
    logfile: /var/log/corosync/corosync.log
    to_syslog: no
}
"""
# The controllers do not wait long for others at the start
CIB = """<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" \
admin_epoch="0">
<configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="o1" name="dc-deadtime" value="2s"/><nvpair id="o2" name="stonith-enabled" value="false"/>
</cluster_property_set></crm_config><nodes/><resources/><constraints/></configuration><status/></cib>
"""
FOLDERS = """mkdir -p /var/lib/corosync /var/lib/pacemaker/{cib,pengine,cores,blackbox}
mkdir -p /var/log/{corosync,pacemaker} && chown -R hacluster:haclient /var/lib/pacemaker /var/log/pacemaker"""


def parser():
    installed = os.path.join(tree.BUILD, "installed")
    ap = argparse.ArgumentParser()
    ap.add_argument("--build", default=installed if os.path.isdir(installed) else tree.BUILD)
    return ap


def corosync_conf(hosts):
    nodes = "".join("    node {\n        ring0_addr: %s\n        name: n%d\n        nodeid: %d\n    }\n" %
                    (h.addresses[0], h.number, h.number) for h in hosts)
    quorum = "    expected_votes: %d\n" % len(hosts)
    return COROSYNC_CONF % (nodes, quorum + ("    two_node: 1\n    wait_for_all: 0\n" if hosts[1:] else ""))


class Hosts:
    """A context with booted hosts, one for each stack: ours, or debian. The latter gets the unpacked files of
    Debian 12, which need no layer of their own. Each host can run what upstream.command() has returned."""

    def __init__(self, name, stacks, build):
        self.lab, self.stacks, self.build = L.Lab(name), stacks, os.path.realpath(build)
        self.hosts = {}

    def __enter__(self):
        if os.getuid() != 0:
            tap.skip_all("needs root")
        files = upstream.root()
        signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))      # to remove the hosts
        self.lab.down()
        with contextlib.ExitStack() as unless_booted:
            unless_booted.callback(self.lab.down)
            self.lab.create(["ours" if stack == "ours" else "none" for stack in self.stacks], self.build)
            self.hosts = dict(enumerate(self.lab.hosts(), 1))
            for host, stack in zip(self.hosts.values(), self.stacks):
                if stack == "debian":
                    host.add_files(files, ("lib", "usr/lib", "usr/sbin", "usr/share/pacemaker"))
                host.write("/etc/corosync/corosync.conf", corosync_conf(self.lab.hosts()))
                host.write("/var/lib/pacemaker/cib/cib.xml", CIB, 0o600)
                L.run("chroot", host.root, "bash", "-ec", FOLDERS)
                host.start()
            for host in self.hosts.values():
                host.wait_booted()
            unless_booted.pop_all()
        return self

    def __exit__(self, *_):
        self.lab.down()

    def copy_program(self, built, path):
        """A program of the build tree goes to that path on each host."""
        with open(tree.program(built), "rb") as f:
            contents = f.read()
        for host in self.hosts.values():
            host.write(path, contents, 0o755)

    def on(self, node, *command, errors=subprocess.DEVNULL):
        """The status and the output of a command."""
        done = subprocess.run(self.hosts[node].argv("timeout", "100", *command), stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=errors, encoding="utf8", errors="replace")
        return done.returncode, done.stdout

    def start(self, node, name, command):
        """Starts a shell command in the background, under a name for signal() and runs()."""
        self.hosts[node].sh("export PCMK_logfile=/var/log/pacemaker/pacemaker.log\n"
                            "setsid %s >/dev/null 2>&1 & echo $! >/run/test-%s" % (command, name))

    def start_corosync(self, *nodes):
        for node in nodes:
            self.start(node, "corosync", "corosync -f")
        for node in nodes:
            L.wait_until(lambda: self.on(node, "corosync-cmapctl", "totem.version")[0] == 0, 30, "corosync")

    def signal(self, node, name, which):
        return self.on(node, "sh", "-c", "kill -s %s $(cat /run/test-%s)" % (which, name))[0] == 0

    def runs(self, node, name):
        return self.signal(node, name, 0)

    def kill(self, node, name):
        self.signal(node, name, "KILL")
        L.wait_until(lambda: not self.runs(node, name), 15, "the end of " + name, interval=0.02)


def eventually(problem, seconds=90):
    """What problem() says in the end; '' as soon as it says that."""
    end, pause = time.monotonic() + seconds, 0.01
    while (text := problem()) and time.monotonic() < end:
        time.sleep(pause)
        pause = min(2 * pause, 0.25)
    return text


def main():
    ap = parser()
    ap.add_argument("lab")
    ap.add_argument("--stacks", required=True)
    split = sys.argv.index("--")
    args = ap.parse_args(sys.argv[1:split])
    if os.getuid() != 0:
        return 77
    with Hosts(args.lab, args.stacks.split(","), args.build) as hosts:
        environment = dict(os.environ, OURS=hosts.lab.stack_layer(hosts.build))
        for number, host in hosts.hosts.items():
            environment.update({"ON%d" % number: " ".join(host.argv()), "ROOT%d" % number: host.root})
        # the tally of tap.sh is an open file
        return subprocess.run(sys.argv[split + 1:], env=environment, close_fds=False).returncode


if __name__ == "__main__":
    sys.exit(main())
