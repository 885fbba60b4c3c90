"""Accidents of a host that are nobody's fault in the cluster: disks, memory files, process ids, systemd,
names. For chaos.py, which draws them and mends them."""
import subprocess

from lib.hosts import lab as L
from lib.tap import expect

DISKS = ["/var/lib/pacemaker/cib", "/var/lib/pacemaker/pengine", "/var/lib/corosync"]
# The folder as it is, on a disk of its own without a free byte
FULL = """mkdir -p /run/chaos-disk && mount -t tmpfs -o size=16m tmpfs /run/chaos-disk &&
cp -a {0}/. /run/chaos-disk && chown --reference={0} /run/chaos-disk && chmod --reference={0} /run/chaos-disk
cat /dev/zero >/run/chaos-disk/filler; mount --bind /run/chaos-disk {0}; umount -l /run/chaos-disk"""
READ_ONLY = "mount --bind {0} {0} && mount -o remount,bind,ro {0}"
WRITABLE = "while mountpoint -q {0}; do umount -l {0} || break; done"
# Memory files need memory, so this does not fill the place but makes it as small as what is there
NO_SHM = "mount -o remount,size=$(($(df -k --output=used /dev/shm | tail -n 1) + 4))k /dev/shm"
SHM = "mount -o remount,size=50% /dev/shm"
CONF, RESOLV = "/etc/corosync/corosync.conf", "/etc/resolv.conf"
# Nobody has that address of the hosts' own network: questions are never answered
UNRESOLVED = """[ -e {0}.chaos ] || cp {0} {0}.chaos; [ -e {1}.chaos ] || cp {1} {1}.chaos
echo nameserver 10.77.0.253 >{1}; sed -i 's/\\(ring[01]_addr: \\)10.*/\\1nobody.example/' {0}
corosync-cfgtool -R""".format(CONF, RESOLV)
RESOLVED = """[ -e {0}.chaos ] || exit 0; cat {1}.chaos >{1}; cat {0}.chaos >{0}; rm {0}.chaos {1}.chaos
corosync-cfgtool -R""".format(CONF, RESOLV)
# A corosync that is still starting has read what was wrong, and takes pacemaker's start with it when it fails
START = """systemctl is-active -q corosync || systemctl stop corosync
systemctl start --no-block corosync pacemaker"""
# The id of a process that was killed goes to another program
REUSE = """p={0}; kill -9 $p; while kill -0 $p; do :; done; for i in $(seq 50); do
echo $((p - 1)) >/proc/sys/kernel/ns_last_pid; sleep 3000 & [ $! = $p ] && exit; kill $!; done; exit 1"""


class Pains:
    """What chaos.Chaos inherits."""

    WEIGHTS = {"full_disk": 1, "read_only_disk": 1, "full_shm": 1, "reused_pid": 1, "reexec": 1,
               "unresolved": 1}

    def __init__(self):
        self.bystanders = []                # (host, leader, pid): have a daemon's former process id

    def disk(self, host, what, script):
        folder = self.random.choice(DISKS)
        self.note("%s: %s is %s" % (host.name, folder, what))
        self.in_host(host, "mountpoint -q {0} && exit; ".format(folder) + script.format(folder))

    def full_disk(self, host):
        self.disk(host, "full", FULL)

    def read_only_disk(self, host):
        self.disk(host, "read-only", READ_ONLY)

    def full_shm(self, host):
        self.note("%s: /dev/shm is full" % host.name)
        self.in_host(host, NO_SHM)

    def reexec(self, host):
        verb = self.random.choice(["daemon-reexec", "daemon-reload"])
        self.note("%s: systemctl %s" % (host.name, verb))
        self.in_host(host, "systemctl " + verb)

    def unresolved(self, host):
        self.note("%s: reload while names do not resolve" % host.name)
        self.in_host(host, UNRESOLVED)
        self.stopped.add(host)              # a corosync that is killed now may not start again

    def reused_pid(self, host):
        """Of a daemon that the launcher did not start itself, as it was killed as well."""
        daemon = self.random.choice(["pacemaker-attrd", "pacemaker-schedulerd", "pacemaker-fenced"])
        self.note("%s: the process id of %s goes to another program" % (host.name, daemon))
        try:
            host.sh("kill -9 $(pidof pacemakerd); sleep 3", check=False)
            pids, leader = host.pids(daemon), host.leader()
            if pids and subprocess.run(
                    ["nsenter", "-t", str(leader), "-p", "--", "bash", "-c", REUSE.format(pids[0])],
                    stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                    timeout=60, check=False).returncode == 0:
                self.bystanders.append((host, leader, pids[0]))
        except (L.LabError, subprocess.TimeoutExpired):
            pass                            # it has lost its power meanwhile

    def mend_pains(self, host):
        self.in_host(host, "\n".join([WRITABLE.format(d) for d in DISKS] + [SHM, RESOLVED]))

    def check_bystanders(self):
        """Before the mending: none of them may have been taken for a daemon."""
        found, self.bystanders = self.bystanders, []
        for host, leader, pid in found:
            if host.running() and host.leader() == leader:
                expect(host.run("kill", str(pid), check=False).returncode == 0,
                       "%s: somebody ended process %d, which was no daemon any more" % (host.name, pid))
