#!/usr/bin/env python3
# check: full lab, 170 s: --until 'when the job fails'
# check: rest long-lab, 550 s
"""quorate-roll on three hosts with ssh and management controllers: reboots under a client's load, refusals,
interruptions, and the fencing drill through two levels and with swapped plugs (TAP)."""
import os
import re
import subprocess
import sys
import threading

from lib import tap
from lib.hosts import labtest, premises
from lib.hosts import lab as L
from lib.hosts.cluster import VIP, Cluster
from lib.tap import expect

# Acknowledges a line when it is in the file on the shared storage
SERVER = """#!/usr/bin/python3
import socket
with socket.create_server(("", 7000)) as server:
    while True:
        with server.accept()[0] as client, open("/shared/lines", "ab", 0) as file:
            line = client.recv(99)
            file.write(line)
            client.sendall(line)
"""
CLIENT = """import itertools, socket, time
for number in itertools.count():
    try:
        with socket.create_connection(("%s", 7000), 1) as s:
            s.sendall(b"%%d\\n" %% number)
            print(s.recv(99).decode(), end="", flush=True)
    except OSError:
        pass
    time.sleep(0.05)
""" % VIP
INTERRUPTED = "echo $$ >/root/roll; " \
    "exec nohup quorate-roll --nodes node1 --command 'echo $$ >/root/job; exec sleep 600' 2>&1"


def host_map(*plugs):
    return ";".join("node%d:%s%d" % (node, premises.BMC_NET, plug) for node, plug in enumerate(plugs, 1))


DEVICE = "primitive %s stonith:fence_ipmilan params port_as_ip=1 username=admin password=secret lanplus=1 " \
    "ip=" + premises.BMC_NET + '1 cipher=3 power_wait=0 pcmk_host_map="' + host_map(1, 2, 3) + '"\n'
CONFIGURATION = DEVICE % "power" + DEVICE % "spare" + """\
primitive server systemd:lines op monitor interval=10s
primitive address ocf:heartbeat:IPaddr2 params ip=%s cidr_netmask=24
group service server address
fencing_topology node2: power spare
""" % VIP


class Rolls:
    def __init__(self, lab):
        self.lab, self.c = lab, Cluster(lab)
        self.switch = lab.cleanup.enter_context(premises.controllers(lab))
        self.one, self.two, self.three = self.c.hosts

    def start(self):
        self.lab.share_disk()
        L.configure_corosync(self.c.hosts)
        premises.allow_ssh(self.lab)
        for h in self.c.hosts:
            h.write("/usr/local/bin/lines", SERVER, 0o755)
            h.write("/etc/systemd/system/lines.service", "[Service]\nExecStart=/usr/local/bin/lines\n")
            h.write("/root/cluster.crm", CONFIGURATION)
            h.write("/root/.bashrc", "date +%T.%N\n")        # must not be taken for an answer
        self.c.boot()
        self.one.run("systemctl", "enable", "quorate-incidents")
        self.c.form()
        self.one.run("crm", "configure", "load", "update", "/root/cluster.crm")
        self.c.wait_rest()

    def roll(self, status, *options, at=None, keys=""):
        options += ("--stable", "0") if "--command" in options and "--stable" not in options else ()
        done = (at or self.one).run("quorate-roll", *options, check=False, input=keys, timeout=1800)
        expect(done.returncode == status, "status %d:\n%s" % (done.returncode, done.stdout))
        return done.stdout

    def configuration(self):
        return self.one.sh("cibadmin -Q -o configuration | grep -v 'instance_attributes\\|<node \\|</node>' |"
                           " sed 's/^ *//' | sort").stdout

    def fenced(self):
        return [name for _, action, name in self.switch.requests if action == "off"]

    def refuses(self):
        self.one.run("crm", "configure", "location", "pinned", "service", "rule", "-inf:", "#uname", "ne",
                     "node2")
        self.c.wait_rest()
        said = self.roll(1, "--command", "touch /root/ran")
        self.one.run("crm", "configure", "delete", "pinned")
        self.c.wait_rest()
        expect("node2 is refused: service would stay down" in said and "Nothing was changed" in said, said)
        said = self.roll(0, "--command", "touch /root/ran", "--dry-run")
        serving = self.one.out("crm_resource", "--locate", "--quiet", "-r", "server").strip()
        expect(said.strip().endswith(serving), "%s, which has the service, is not last: %s" % (serving, said))
        said = self.roll(1, "--fence", keys="no\n")
        expect("not confirmed" in said and re.search(r"fenced: node[23], node[23]\.", said), said)
        expect(not any(os.path.exists(h.path("/root/ran")) for h in self.c.hosts) and not self.fenced(),
               "it has acted")

    def stops_and_goes_on(self):
        self.one.run("crm_standby", "-N", "node3", "-v", "on")
        before = self.configuration()
        job = "test ! -e /root/broken && echo ran >>/root/runs"
        self.two.write("/root/broken", "")
        said = self.roll(1, "--command", job)
        expect("status 1 on node2" in said and "node2 is in standby" in said, said)
        expect("has not ended" in self.roll(1, "--command", "true"), "a second roll has begun")
        self.two.run("rm", "/root/broken")
        self.roll(0, "--continue")
        expect([h.read("/root/runs") for h in self.c.hosts] == ["ran\n"] * 3, "not once on each node")
        expect(self.configuration() == before, "node3 has left its standby, or another has not")
        self.one.run("crm_standby", "-N", "node3", "-D")

    def interrupted(self):
        before = self.configuration()
        roll = subprocess.Popen(self.one.argv("sh", "-c", INTERRUPTED), stdin=subprocess.DEVNULL,
                                stdout=subprocess.PIPE, text=True)
        try:
            L.wait_until(lambda: os.path.exists(self.one.path("/root/job")), 60, "the job")
            self.one.sh("kill -HUP $(cat /root/roll)")
            expect("begun on node1" in self.roll(1, "--command", "true", at=self.two), "two rolls at a time")
            expect("still running on node1" in self.roll(1, "--abandon", at=self.two), "it was abandoned")
        finally:
            self.one.sh("kill $(cat /root/roll)")
            said = roll.communicate()[0]
        expect("interrupted" in said and self.configuration() != before, said)
        expect("still runs on node1" in self.roll(1, "--abandon"), "the standby has ended under the job")
        self.one.sh("kill $(cat /root/job); flock /run/quorate-roll-job.lock true")
        self.roll(0, "--abandon", at=self.two)
        expect(self.configuration() == before, "the standby has not ended")
        expect("abandoned on another node" in self.roll(1, "--continue"), "it goes on")

    def limits(self):
        said = self.roll(1, "--nodes", "node3", "--command", "! mkdir /root/slow || sleep 600",
                         "--job-timeout", "1", "--healthy", "echo >>/root/asked; ! mkdir /root/ill")
        expect("was ended on node3 after 1 s" in said, said)
        said = self.roll(0, "--continue")
        expect(len(self.three.read("/root/asked")) >= 2, "it has not waited for the node's health: " + said)

    def shrinks(self):
        self.one.run("crm", "configure", "primitive", "cache", "ocf:heartbeat:Dummy")
        self.one.run("crm", "configure", "clone", "caches", "cache")
        self.c.wait_rest()
        agent = "/usr/lib/ocf/resource.d/heartbeat/Dummy"
        job = "mv %s /root; crm_resource --refresh -r cache -N node3" % agent
        said = self.roll(1, "--nodes", "node3", "--command", job)
        expect(re.search("cache has fewer instances|has failed: cache", said), said)
        expect("cache has fewer instances" in self.roll(1, "--continue"), "it goes on")
        self.three.sh("mv /root/Dummy %s; crm_resource --refresh -r cache -N node3" % agent)
        self.roll(0, "--continue")

    def forwards_agent(self):
        job = "sleep 1; ssh-add -l; test $? = 1"        # 1: it has no keys; 2: there is no agent
        self.one.run("ssh-agent", "quorate-roll", "--nodes", "node3", "--rsh", "ssh -A", "--command", job)

    def reboots(self):
        client = subprocess.Popen(["ip", "netns", "exec", self.lab.hub, sys.executable, "-c", CLIENT],
                                  stdout=subprocess.PIPE, text=True)
        acknowledged = []
        reader = threading.Thread(target=lambda: acknowledged.extend(client.stdout))
        reader.start()
        try:
            with premises.reboots(self.lab) as rebooted:
                said = self.roll(3, "--command", "true", "--reboot")
                self.roll(0, *re.search(r"(?m)^    quorate-roll (.*)", said)[1].split(), at=self.two)
            count = len(acknowledged)
            L.wait_until(lambda: len(acknowledged) > count, 30, "the client to be served")
        finally:
            client.kill()
            reader.join()
        with open(self.lab.shared + "/lines") as f:
            lost = set(acknowledged) - set(f)
        tap.note("%d writes were acknowledged" % len(acknowledged))
        expect(sorted(rebooted) == ["node1", "node2", "node3"], "rebooted were %s" % rebooted)
        expect(not lost and not self.fenced(), "lost: %s; fenced: %s" % (lost, self.fenced()))

    def drill(self):
        levels = self.one.out("cibadmin", "-Q", "-o", "fencing-topology")
        said = self.roll(0, "--fence", "--nodes", "node2", keys="yes\n")
        expect("through power" in said and "through spare" in said, said)
        # The DC may see the loss of the node before the drill's result, and then fence it once more itself.
        history = self.one.out("stonith_admin", "--history", "node2", "--verbose", "--output-as=xml")
        by_drill, by_dc = (len(re.findall('<fence_event [^>]*client="%s' % client, history))
                           for client in ("stonith_admin", "pacemaker-controld"))
        expect(by_drill == 2 and self.fenced() in (["node2"] * (2 + more) for more in range(by_dc + 1)),
               "%s\nThe switch has seen: %s" % (history, self.switch.requests))
        expect("of a timeout of 60 s for spare" in said, said)
        expect(self.one.out("cibadmin", "-Q", "-o", "fencing-topology") == levels,
               "the levels are not restored")
        checked = self.one.run("quorate-check", "--cluster", check=False).stdout
        expect(re.search("node2: in the drill .*, 2 levels, through power and spare, .* hung node", checked)
               and "node3: no drill" in checked and "prove" not in checked + said, checked + said)
        expect("power and spare each reset node2, and no other node, while node2 was healthy; a hung node "
               "was not tried" in said, said)
        expect("fencing-proven of node node2" in self.one.out("crm_incidents"), self.one.out("crm_incidents"))

    def swapped(self):
        for device in ("power", "spare"):
            self.one.run("crm_resource", "-r", device, "-p", "pcmk_host_map", "-v", host_map(1, 3, 2))
        self.c.wait_rest()
        checked = self.one.run("quorate-check", "--cluster", check=False).stdout
        expect(re.search("node2: the drill .* has lapsed", checked), checked)
        said = self.roll(1, "--fence", "--yes")
        expect(re.search(r"configured for (node2 belongs to node3|node3 belongs to node2)", said), said)
        expect("was healthy" not in said and "is in standby" in said, said)

    def steps(self):
        return [("three hosts run a service", self.start),
                ("it refuses a cluster that would lose a service, and a drill that is not confirmed",
                 self.refuses),
                ("it stops when the job fails, goes on later, and keeps a standby", self.stops_and_goes_on),
                ("one roll runs at a time, and any node can abandon it when it is over", self.interrupted),
                ("it ends a job at its time limit, and waits for a node's health", self.limits),
                ("it stops when a clone has lost an instance", self.shrinks),
                ("the job can use a forwarded ssh agent", self.forwards_agent),
                ("a roll with reboots loses no acknowledged write and fences nobody", self.reboots),
                ("the drill fences through each level, and its result is kept", self.drill),
                ("it names two swapped plugs, and stops", self.swapped)]


if __name__ == "__main__":
    labtest.main(lambda args: Rolls(L.new_lab("t-roll", ["ours+shells"] * 3, args.build)))
