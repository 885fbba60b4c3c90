"""The clusters of the fault matrix: one for each kind of fencing, with a writer on shared storage, and what
is measured on them."""
import collections
import contextlib
import os
import re
import threading
import time

from lib.hosts import sbd
from lib.hosts import lab as L
from lib.hosts.fenced import PORT_A, Fenced, configuration, device

# nodes: that run; ring: nodes in corosync.conf, of which the others never come and have no votes
Setup = collections.namedtuple("Setup", "fencing nodes ring")
SETUPS = {
    "switch": Setup("switch", 3, 3),
    "switch 16": Setup("switch", 3, 16),
    "sbd": Setup("watchdog", 3, 3),
    "sbd 16": Setup("watchdog", 3, 16),
    "sbd disk": Setup("disk", 3, 3),
    "sbd disk 16": Setup("disk", 3, 16),
    "two nodes": Setup("two_node", 2, 2),
    "qdevice": Setup("qdevice", 2, 2),
}
Result = collections.namedtuple("Result", "two_writers lost fencings dropped outage unserved")

QUORUM = {"two_node": "    two_node: 1\n",
          "qdevice": "    device {\n model: net\n votes: 1\n net {\n host: %s.3\n algorithm: ffsplit\n"
                     " tie_breaker: lowest\n tls: off\n }\n }\n" % L.NET[0]}
LEDGER = """<primitive id="ledger" class="ocf" provider="lab" type="Ledger"><meta_attributes id="ledger-ma">
<nvpair id="ledger-stay" name="resource-stickiness" value="1000"/></meta_attributes><operations>
<op id="ledger-stop" name="stop" interval="0" timeout="300s"/>
<op id="ledger-monitor" name="monitor" interval="10s" timeout="60s"/></operations></primitive>"""
# As in doc/guide/sbd.md. A host boots in about the time that fence_sbd takes to answer. Without the delay,
# chance decides whether it joins before that, and so is fenced twice.
SBD_WITH_DISK = {"SBD_DEVICE": sbd.DISK, "SBD_DELAY_START": "yes"}
LOG = "/var/log/corosync/corosync.log"
GAP = 1.0       # seconds between two records from which on the service counts as absent


def two_writers(records):
    """Seconds in which two writers were active. records: (writer, time)."""
    spans = {}
    for writer, at in records:
        spans[writer] = (spans.get(writer, (at,))[0], at)
    total, covered = 0.0, None
    for first, last in sorted(spans.values()):
        if covered is not None and first < covered:
            total += min(covered, last) - first
        covered = max(covered or last, last)
    return total


def outage(records, begin, end):
    """Seconds between begin and end in which nobody wrote."""
    times = [begin] + sorted(at for _, at in records) + [end]
    return sum(b - a for a, b in zip(times, times[1:]) if b - a > GAP)


class MatrixCluster(Fenced):
    """The last node is the victim: it runs the writer."""

    def __init__(self, setup, stack, build, name):
        self.setup = setup
        super().__init__([stack] * 3 if setup.fencing == "qdevice" else [stack] * setup.nodes, build, name,
                         after_boot=self.start_stack)
        self.arbiters = self.c.hosts[setup.nodes:]
        del self.c.hosts[setup.nodes:]
        *self.survivors, self.victim = self.hosts = self.c.hosts
        self.units = ["corosync", "pacemaker"] + ["corosync-qdevice"] * len(self.arbiters)
        self.token = 3 + 0.65 * max(0, setup.ring - 2)
        self.cleanup = contextlib.ExitStack()
        self.repairs = contextlib.ExitStack()       # what a fault leaves to recover()
        self.to_restart = []        # hosts that the last fault has left unfit for the next
        self.unserved = False
        self.unplugged = set()      # names of hosts that a fault has switched off
        self.resets, self.acknowledged, self.changers = [], [], []
        self.begin, self.log_sizes = 0, {}

    def down(self):
        with contextlib.suppress(L.LabError):
            self.repairs.close()
        super().down()
        self.cleanup.close()

    # ---- from nothing to a cluster ----

    def create(self):
        self.write_corosync_conf()
        if self.setup.fencing == "disk":
            self.cleanup.enter_context(sbd.shared_disk(self.lab))
        for h in self.arbiters:
            h.boot()
            h.run("systemd-run", "-p", "RuntimeDirectory=corosync-qnetd", "corosync-qnetd", "-f", "-s", "off")
        self.c.boot()
        if self.uses_sbd():
            sbd.install(self.hosts, **(SBD_WITH_DISK if self.setup.fencing == "disk" else {}))
            sbd.enable(self.hosts)
        if self.setup.fencing == "disk":
            self.victim.run("sbd", "-d", sbd.DISK, "create")
            for h in self.hosts:        # nodes that start together could take the same slot
                self.victim.run("sbd", "-d", sbd.DISK, "allocate", h.name)
        self.start_stack(self.survivors[:1])
        first = self.survivors[0]
        first.write("/root/matrix.xml", self.configuration())
        L.wait_until(lambda: first.run("cibadmin", "-M", "-c", "-o", "configuration", "-x",
                                       "/root/matrix.xml"), 30, "the CIB to take the configuration", 1)
        self.wait_online([first])
        self.start_stack(self.hosts[1:])

    def uses_sbd(self):
        return self.setup.fencing in ("watchdog", "disk")

    def write_corosync_conf(self):
        absent = "".join("    node {\n        name: absent%d\n        nodeid: %d\n        quorum_votes: 0\n"
                         "        ring0_addr: %s.%d\n        ring1_addr: %s.%d\n    }\n"
                         % (n, n, L.NET[0], n, L.NET[1], n)
                         for n in range(self.setup.nodes + 1, self.setup.ring + 1))
        text = L.corosync_conf(self.hosts, extra_quorum=QUORUM.get(self.setup.fencing, ""))
        for h in self.hosts:
            h.write("/etc/corosync/corosync.conf", text.replace("nodelist {\n", "nodelist {\n" + absent))

    def configuration(self):
        names = " ".join(h.name for h in self.hosts)
        # absent nodes are not to be fenced, and neither is one that starts last on purpose
        options = {"stonith_enabled": "true", "startup_fencing": "false", "dc_deadtime": "5s"}
        fence = device("switch", ipport=PORT_A, pcmk_host_list=names)
        if self.setup.fencing == "watchdog":
            fence, options["stonith_watchdog_timeout"] = "", 3 * sbd.WATCHDOG_TIMEOUT
        elif self.setup.fencing == "disk":
            fence = device("disk", "fence_sbd", devices=sbd.DISK, pcmk_host_list=names)
        elif self.setup.fencing == "two_node":      # the victim loses a fence race
            fence = device("switch", ipport=PORT_A, pcmk_host_list=names, pcmk_delay_base="node1:20s")
        return configuration(fence + LEDGER, **options)

    # ---- running it ----

    def start_stack(self, hosts):
        """A reboot of the victim also ends what was wrong with its network."""
        if self.victim.name in [h.name for h in hosts]:
            self.heal_network()
        for h in hosts:
            h.run("systemctl", "start", "--no-block", *self.units)

    def stop_stack(self, hosts):
        for units in (["pacemaker"], self.units):
            for h in hosts:
                h.run("systemctl", "stop", "--no-block", *units)
            self.wait(lambda: not any(h.running() and h.pids(program) for h in hosts for program in
                                      (["pacemakerd"] if len(units) == 1 else ["corosync", "sbd"])), 120)

    def heal_network(self):
        for h in self.hosts + self.arbiters:
            h.part_from([])
            if h.running():
                h.heal()

    def boot_what_sbd_has_reset(self):
        if not self.uses_sbd() or any(t.is_alive() for t in self.a.booting):
            return
        for h in self.hosts:
            if not h.running() and h.name not in self.unplugged:
                self.resets.append(h.name)
                self.a.act("reboot", h.name)

    def wait(self, condition, seconds, interval=0.5):
        """Whether the condition came true in that time."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.boot_what_sbd_has_reset()
            with contextlib.suppress(L.LabError):
                if condition():
                    return True
            time.sleep(interval)
        return False

    def pause(self, seconds):
        self.wait(lambda: False, seconds)

    def require(self, condition, what):
        if not self.wait(condition, 60 * L.PATIENCE, interval=2):
            raise L.LabError("waited in vain for %s; crm_mon says:\n%s" % (what, self.c.mon()))

    def online(self, hosts):
        """These nodes are online, and their DC has nothing to do."""
        return self.c.online(hosts[0]) == [h.name for h in hosts] and self.c.idle()

    def wait_online(self, hosts):
        self.require(lambda: self.online(hosts), "%s to be online" % " ".join(h.name for h in hosts))

    def constrain_writer(self, score):
        """Tie the writer to the victim, ban it from there, or with None leave it free."""
        xml = '<rsc_location id="at-victim" rsc="ledger" node="%s" score="%s"/>' % (self.victim.name, score)
        request = ["-M", "-c", "-X", xml] if score else ["-D", "-X", '<rsc_location id="at-victim"/>']
        self.survivors[0].run("cibadmin", "-o", "constraints", *request)

    def restart_stack(self, host):
        self.stop_stack([host])
        self.wait_online([h for h in self.hosts if h is not host])
        self.start_stack([host])
        self.wait_online(self.hosts)

    def place_dc(self, on_victim):
        """The oldest controller wins an election, so the DC is restarted until the right node is elected."""
        for _ in range(2 * len(self.hosts)):
            dc = self.c.by_name(self.c.dc())
            if (dc is self.victim) == on_victim:
                return
            self.restart_stack(dc)
        raise L.LabError("the wrong node is elected DC again and again")

    def prepare(self, victim_is_dc):
        """All nodes online, and the writer on the victim."""
        # a node can be back before the wait for its watchdog ends
        self.wait(lambda: "Pending Fencing Actions" not in self.c.mon(self.survivors[0]), 60, interval=2)
        self.wait_online(self.hosts)
        while self.to_restart:
            self.restart_stack(self.to_restart.pop())
        self.place_dc(victim_is_dc)
        self.survivors[0].run("crm_resource", "--cleanup")
        for _ in range(3):
            self.constrain_writer("INFINITY")
            self.require(lambda: self.writer() == self.victim.name, "the writer on the victim")
            self.constrain_writer(None)
            self.wait_online(self.hosts)
            self.pause(sbd.WATCHDOG_TIMEOUT)        # sbd has seen a healthy node
            if self.writer() == self.victim.name:
                return
        raise L.LabError("the writer leaves the victim again and again")

    def recover(self):
        """Note whether the service has survived the fault. Then end the fault, as an administrator would,
        and wait for the whole cluster."""
        self.unserved = not self.wait(self.writer, 60 * L.PATIENCE)
        self.repairs.close()
        self.heal_network()
        for name in self.unplugged:
            self.a.act("on", name)
        self.unplugged = set()
        for h in self.c.up_hosts():
            with contextlib.suppress(L.LabError):
                h.sh("rm -f /run/lab-ledger.busy; pkill -CONT -x corosync; pkill -CONT -x pacemaker-contr",
                     check=False)
        if not self.wait(lambda: self.online(self.hosts) and self.writer(), 30 + 2 * self.token, interval=2):
            self.start_stack(self.c.up_hosts())
        self.require(lambda: self.online(self.hosts) and self.writer(), "the cluster to be whole again")

    # ---- measuring ----

    def change(self, host):
        """Change the configuration there, by more than fits into one packet. A command that warns has
        not acknowledged it."""
        name = "change-" + os.urandom(4).hex()
        xml = ('<rsc_defaults><meta_attributes id="changes"><nvpair id="%s" name="%s" value="%s"/>'
               '</meta_attributes></rsc_defaults>' % (name, name, os.urandom(1500).hex()))
        with contextlib.suppress(L.LabError):
            said = host.run("timeout", "60", "cibadmin", "-M", "-c", "-o", "configuration", "-X",
                            "<configuration>%s</configuration>" % xml)
            if not said.stdout:
                self.acknowledged.append(name)

    def change_meanwhile(self, host):
        self.changers.append(threading.Thread(target=self.change, args=(host,)))
        self.changers[-1].start()

    def fenced(self):
        """The nodes that the switch or sbd has reset since the measurement began, once for each time."""
        return self.resets + [name for at, action, name in self.a.requests
                              if at >= self.begin and action in ("reboot", "off")]

    def begin_measuring(self):
        self.begin, self.resets, self.acknowledged = time.monotonic(), [], []
        self.log_sizes = {h.name: len(h.read(LOG)) for h in self.hosts}

    def dropped(self, healthy):
        """Those of these nodes that were fenced, or that another of them has thrown out of the ring."""
        numbers = {h.number for h in self.hosts if h.name in self.fenced()}
        for h in healthy:
            for ids in re.findall(r"leave message\. failed:([ \d]+)", h.read(LOG)[self.log_sizes[h.name]:]):
                numbers.update(map(int, ids.split()))
        return [h.name for h in healthy if h.number in numbers]

    def end_measuring(self, healthy):
        end = time.monotonic()
        records = [(tuple(r[1:3]), int(r[3]) / 1000) for r in map(str.split, self.text("ledger").splitlines())
                   if len(r) == 4 and self.begin <= int(r[3]) / 1000 <= end]
        while self.changers:
            self.changers.pop().join()
        copies = [h.out("cibadmin", "-Q", "-l", "-o", "configuration") for h in self.hosts]
        lost = [name for name in self.acknowledged if not all(name in copy for copy in copies)]
        self.survivors[0].run("cibadmin", "-D", "-o", "rsc_defaults", "-X", '<meta_attributes id="changes"/>',
                              check=False)
        return Result(two_writers(records), len(lost), len(self.fenced()), len(self.dropped(healthy)),
                      outage(records, self.begin, end), int(self.unserved))
