# check: default lab, 60 s: --only '^power failure:|every number'
# check: full lab, 180 s
"""Fencing with devices that really cut the power of lab hosts (TAP).

The service is one writer on storage that all hosts share (agents/Ledger): it notices a second writer by
itself, so that no step of this test can hide one; at the end the file must hold every number once.
"""
import time

from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.fenced import LEDGER, PORT_A, PORT_B, Fenced, device
from lib.tap import expect

NAME = "t-fence"
PATIENCE_A = 10             # seconds that the cluster waits for the first switch
LEVELS = """<fencing-topology><fencing-level id="l1" target-pattern="node.*" index="1" devices="pdu-a"/>
<fencing-level id="l2" target-pattern="node.*" index="2" devices="pdu-b"/></fencing-topology>"""


class Three:
    def __init__(self, stack, build):
        self.stack, self.build, self.f = stack, build, None

    def start(self):
        f = self.f = Fenced([self.stack] * 3, self.build, NAME)
        hosts = " ".join(h.name for h in f.c.hosts)
        # A throttled cluster runs one action at a time, so a probe on a paused host would hold up all others.
        f.start(device("pdu-a", ipport=PORT_A, pcmk_host_list=hosts, pcmk_reboot_timeout="%ds" % PATIENCE_A)
                + device("pdu-b", ipport=PORT_B) + LEDGER,
                more=LEVELS, stonith_enabled="true", stonith_timeout="20s", load_threshold="9000%")
        one = f.c.hosts[0]
        for text in ("pdu-a", "pdu-b", "2 fence devices found"):
            L.wait_until(lambda text=text: text in one.out("stonith_admin", "-l", "node2"), 20,
                         lambda text=text: "%r in stonith_admin -l node2:\n%s" %
                         (text, one.out("stonith_admin", "-l", "node2")))
        f.settle()

    def power_failure(self):
        host, since = self.f.active(), time.monotonic()
        host.power_off()
        self.f.wait_writer([h.name for h in self.f.others(host)])
        expect(self.f.a.count("reboot", host.name, since) == 1,
               "one reboot by the first switch, had %s" % self.f.a.requests)
        self.f.settle()
        for h in self.f.c.hosts:
            L.wait_until(lambda h=h: "reboot of %s successful" % host.name in self.f.history(h, host.name),
                         30,
                         lambda h=h: "the fencing in the history of %s:\n%s" %
                         (h.name, self.f.history(h, host.name)))

    def hung_host(self):
        """corosync stops, everything else goes on: the writer writes until the power is cut."""
        host = self.f.active()
        for pid in host.pids("corosync"):
            host.run("kill", "-STOP", str(pid))
        self.f.wait_writer([h.name for h in self.f.others(host)])
        self.f.settle()

    def split(self):
        host, since = self.f.active(), time.monotonic()
        host.cut()
        self.f.wait_writer([h.name for h in self.f.others(host)])
        expect(self.f.a.count("reboot", host.name, since) == 1,
               "the majority must fence the lone host: %s" % self.f.a.requests)
        self.f.settle()

    def first_level_fails(self):
        victim, since = self.spare(), time.monotonic()
        self.f.a.mode = "refuses"
        self.f.active().run("stonith_admin", "--reboot", victim.name)
        self.f.a.mode = "works"
        expect(self.f.a.count("reboot", victim.name, since) == 2,
               "two attempts at the first switch: %s" % self.f.a.requests)
        expect(self.f.b.count("reboot", victim.name, since) == 1,
               "then the second switch: %s" % self.f.b.requests)
        self.f.settle()

    def first_level_hangs(self):
        victim, since = self.spare(), time.monotonic()
        self.f.a.mode = "hangs"
        self.f.active().run("stonith_admin", "--reboot", victim.name)
        self.f.a.mode = "works"
        expect(time.monotonic() - since >= PATIENCE_A, "the first level has %d s" % PATIENCE_A)
        expect(self.f.b.count("reboot", victim.name, since) == 1,
               "then the second switch: %s" % self.f.b.requests)
        self.f.settle()

    def spare(self):
        """A host without the service."""
        self.f.settle()
        return self.f.others(self.f.active())[0]

    def no_device_works(self):
        """Nothing starts elsewhere before somebody says that the host is down."""
        host = self.f.active()
        rest = self.f.others(host)
        self.f.a.mode = self.f.b.mode = "refuses"
        host.power_off()
        L.wait_until(lambda: "failed" in self.f.history(rest[0], host.name), 40,
                     "a failed attempt in the history")
        seen = self.f.text("ledger")
        time.sleep(5)
        expect(self.f.text("ledger") == seen, "the service was started without fencing")
        L.wait_until(lambda: "UNCLEAN" in self.f.c.mon(rest[0]), 20,
                     lambda: "crm_mon to show the host unclean:\n" + self.f.c.mon(rest[0]))
        rest[0].run("stonith_admin", "--confirm", host.name)
        self.f.wait_writer([h.name for h in rest])
        L.wait_until(lambda: "a human" in self.f.history(rest[1], host.name), 20,
                     "the confirmation in the history")
        self.f.a.mode = self.f.b.mode = "works"
        self.f.a.act("on", host.name)       # an attempt that still goes on may do the same
        self.f.settle()

    def off_and_on(self):
        victim = self.spare()
        active = self.f.active()
        active.run("stonith_admin", "--fence", victim.name)
        expect(not victim.running(), "%s is still on" % victim.name)
        L.wait_until(lambda: victim.name not in self.f.c.online(active), 20, "crm_mon to show it offline")
        active.run("stonith_admin", "--unfence", victim.name)
        L.wait_until(victim.running, 20, "%s to be on" % victim.name)
        self.f.settle()

    def delay(self):
        victim = self.spare()
        for name, value in (("pcmk_delay_base", "node9:9;%s:3" % victim.name), ("pcmk_delay_max", "4s")):
            self.f.active().run("crm_resource", "-r", "pdu-a", "-p", name, "-v", value)
        self.f.settle()                     # the device is restarted with them
        since = time.monotonic()
        self.f.active().run("stonith_admin", "--reboot", victim.name)
        sent = [t for t, action, name in self.f.a.requests if name == victim.name and t > since]
        expect(len(sent) == 1 and 2 < sent[0] - since,
               "cut after 3 s or more (whole-second timers): %s" % [t - since for t in sent])
        for name in ("pcmk_delay_base", "pcmk_delay_max"):
            self.f.active().run("crm_resource", "-r", "pdu-a", "-d", name)
        self.f.settle()

    def add_key_device(self):
        """Every host gets its key, also one that is asked for it before it has heard of the device."""
        f = self.f
        dc = f.by_name(f.c.dc())
        slow = next(h for h in f.others(dc) if h is not f.active())
        paused = [str(pid) for pid in slow.pids("pacemakerd") + slow.pids("pacemaker-based")]
        dc.write("/root/key.xml", "<resources>%s</resources>" % device(
            "key", agent="fence_lab_key", provides="unfencing", pcmk_host_list="node1 node2 node3",
            pcmk_host_check="static-list"))
        before = f.history(dc, slow.name)
        slow.run("kill", "-STOP", *paused)
        dc.run("cibadmin", "-M", "-c", "-o", "resources", "-x", "/root/key.xml")
        L.wait_until(lambda: f.history(dc, slow.name) != before, 20, "the request to unfence " + slow.name)
        slow.run("kill", "-CONT", *paused)
        L.wait_until(lambda: sorted(f.text_list("keys")) == ["node1", "node2", "node3"], 60,
                     lambda: "all keys, have %s" % f.text_list("keys"))
        f.settle()

    def unfencing(self):
        """A level of two devices: the key to the disk is taken and the power cut; a host gets its key before
        it runs anything."""
        f, host = self.f, self.f.active()
        self.add_key_device()
        host.run("cibadmin", "-M", "-o", "fencing-topology", "-X",
                 '<fencing-level id="l1" target-pattern="node.*" index="1" devices="key,pdu-a"/>')
        host.run("crm_resource", "-r", "ledger", "-p", "key", "-v", "true")
        f.settle()
        host, since = f.active(), time.monotonic()
        host.power_off()
        f.wait_writer([h.name for h in f.others(host)])
        expect(host.name not in f.text_list("keys") or f.a.count("on", host.name, since),
               "the key is still there")
        expect(f.a.count("off", host.name, since) == 1 and f.a.count("reboot", host.name, since) == 0,
               "a reboot by two devices is an off by each, then an on: %s" % f.a.requests)
        L.wait_until(lambda: f.a.count("on", host.name, since) == 1, 20,
                     lambda: "power on again: %s" % f.a.requests)
        f.settle()
        L.wait_until(lambda: host.name in f.text_list("keys"), 40, "its key back")

    def steps(self):
        return [("three hosts with two power switches", self.start),
                ("power failure: fenced, then moved", self.power_failure),
                ("a hung host is fenced while its service still runs", self.hung_host),
                ("a host cut off is fenced by the majority", self.split),
                ("a switch that refuses: retry, then the second level", self.first_level_fails),
                ("a switch that hangs: timeout, then the second level", self.first_level_hangs),
                ("no switch works: nothing starts until a human confirms", self.no_device_works),
                ("stonith_admin turns a host off and on", self.off_and_on),
                ("delays of a device", self.delay),
                ("two devices in a level, and unfencing", self.unfencing),
                ("every number of the ledger once", self.f_intact)]

    def f_intact(self):
        self.f.intact()
        self.f.down()

    def report(self):
        return self.f.report()


class Two:
    """Two hosts: each would be quorate alone."""

    def __init__(self, stack, build):
        self.stack, self.build, self.f = stack, build, None

    def start(self):
        f = self.f = Fenced([self.stack] * 2, self.build, NAME, extra_quorum="    two_node: 1\n")
        f.start(device("pdu-a", ipport=PORT_A) + LEDGER,
                stonith_enabled="true", priority_fencing_delay="10s", stonith_timeout="20s")

    def split(self):
        """Both want to fence the other; the host with the service is first, and the other waits for it when
        it is back."""
        host = self.f.active()
        other = self.f.others(host)[0]
        host.part_from([other])
        L.wait_until(lambda: self.f.a.count("reboot", other.name) + self.f.a.count("reboot", host.name), 40,
                     "one fences the other")
        expect(self.f.a.count("reboot", host.name) == 0,
               "the host with the service was fenced: %s" % self.f.a.requests)
        L.wait_until(lambda: other.running() and other.run("pidof", "pacemaker-controld",
                                                           check=False).returncode == 0, 40,
                     "%s to be back" % other.name)
        # still parted: alone after a start it has no quorum (wait_for_all)
        time.sleep(4)
        expect(self.f.active() is host, "the service moved")
        expect(self.f.a.count("reboot", host.name) == 0,
               "the host that came back fenced the other: %s" % self.f.a.requests)
        host.part_from([])
        self.f.settle()

    def power_failure(self):
        host = self.f.active()
        host.power_off()
        self.f.wait_writer([h.name for h in self.f.others(host)])
        self.f.settle()

    def alone_after_a_start(self):
        one, two = self.f.c.hosts
        since = time.monotonic()
        for h in (one, two):
            h.power_off()
        seen = self.f.text("ledger")
        two.boot()
        self.f.c.start_stack([two])
        L.wait_until(lambda: two.run("crm_mon", "-1", check=False).returncode == 0, 40,
                     "node2's cluster to answer")
        time.sleep(6)
        expect(self.f.text("ledger") == seen, "node2 started the service without ever having seen node1")
        expect(not self.f.a.count("reboot", "node1", since), "node2 fenced without quorum")
        one.boot()
        self.f.c.start_stack([one])
        self.f.settle()
        self.f.intact()
        self.f.down()

    def steps(self):
        return [("two hosts with a power switch", self.start),
                ("a split: the host with the service survives", self.split),
                ("power failure of one of two", self.power_failure),
                ("alone after a start: wait_for_all", self.alone_after_a_start)]

    def report(self):
        return self.f.report()


if __name__ == "__main__":
    parser = labtest.parser()
    parser.add_argument("--stack", default="ours", choices=sorted(L.STACK_PACKAGES))
    labtest.main(lambda args: [Three(args.stack, args.build), Two(args.stack, args.build)], parser)
