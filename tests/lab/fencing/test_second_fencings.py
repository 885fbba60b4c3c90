#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""The ways in which a node is fenced twice (doc/design/fencing.md), on upstream's stack and on Quorate (TAP).

Each way is staged on a new cluster of each stack, side by side. The power switch holds every request, so the
test decides when the power is cut and when the agent gets its answer. A fencing is one cut of the power.
Quorate may fence more often only where upstream is seen to run the service twice or leave the node down."""
import collections
import os
import signal
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

from lib import cibs, tap
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.cluster import favour
from lib.hosts.fenced import PORT_A, Fenced, configuration, device
from lib.hosts.power import PowerSwitch
from lib.tap import expect

LOG = "/var/log/pacemaker/pacemaker.log"
CONTROLLER, CIB_MANAGER = "pacemaker-controld", "pacemaker-based"

# gave_up: the target's controller has stopped for good, because it was told of its own fencing
Outcome = collections.namedtuple("Outcome", "fencings two_writers gave_up")


class Order:
    """A request that the switch holds."""

    def __init__(self):
        self.text, self.answered = None, threading.Event()

    def answer(self, text="ok"):
        self.text = text
        self.answered.set()


class HeldSwitch(PowerSwitch):
    """Holds the requests for a reboot until release(). A host stays off until the test boots it."""

    def __init__(self, *args):
        self.lock = threading.RLock()
        self.holds, self.held, self.cuts = True, [], []
        super().__init__(*args)

    def act(self, action, name):
        if action != "reboot":
            return super().act(action, name)
        order = Order()
        with self.lock:
            if self.holds:
                self.held.append(order)
            else:
                order.answer(None)
        order.answered.wait()
        if order.text is None:
            self.fence(next(h for h in self.lab.hosts() if h.name == name))
        return order.text or "ok"

    def fence(self, host):
        with self.lock:
            self.cut_power(host)
            self.cuts.append(host.name)

    def take(self):
        """The oldest request, which the test then carries out and answers."""
        L.wait_until(lambda: self.held, 30, "a request to the switch")
        return self.held.pop(0)

    def release(self):
        """The switch carries out every request that the test has not taken."""
        with self.lock:
            self.holds = False
            while self.held:
                self.held.pop().answer(None)


class Stage(Fenced):
    """A cluster with a DC, a witness that runs the fence agent, and a target that the ledger prefers."""

    def __init__(self, stack, build, name, size, outsiders=()):
        super().__init__([stack] * size + list(outsiders), build, name, members=size, switch=HeldSwitch)
        self.commands, self.marks = [], {}
        self.dc = self.witness = self.target = None

    def begin(self, policy="freeze", target_is_dc=False, **parameters):
        """With target_is_dc, self.dc is the node that is meant to succeed it."""
        self.c.boot()
        self.c.form()
        first = self.by_name(self.c.dc())
        self.witness, other = self.others(first)[:2]
        self.dc, self.target = (other, first) if target_is_dc else (first, other)
        switch = device("switch", ipport=PORT_A, pcmk_host_list=" ".join(h.name for h in self.c.hosts),
                        **parameters)
        first.run("cibadmin", "-M", "-c", "-o", "configuration", "-X", configuration(
            switch + cibs.primitive("ledger", "ocf:lab:Ledger"),
            cibs.location("switch", self.witness.name, 100) + cibs.location("ledger", self.target.name, 100),
            stonith_enabled="true", stonith_timeout="600s", no_quorum_policy=policy))
        self.wait_serving()

    # ---- conditions ----

    def mark(self):
        """Only what is logged from now on counts for wait_logged()."""
        self.marks = {h.name: len(h.read(LOG)) for h in self.c.hosts}

    def wait_logged(self, hosts, *texts):
        L.wait_until(lambda: any(text in h.read(LOG)[self.marks[h.name]:] for h in hosts for text in texts),
                     30, "the log line " + " or ".join(texts), interval=0.5)

    def wait_serving(self):
        self.wait_writer([self.target.name])
        L.wait_until(self.c.idle, 30, "an idle DC")
        self.mark()

    def wait_next_request(self):
        """The fencer of a survivor has merged a request, or passed it to a device."""
        self.wait_logged(self.others(self.target), "Merging fencing action", "Requesting that")

    def at_rest(self):
        """No fencing is under way or due, as far as the nodes other than the target know."""
        host = next((h for h in self.others(self.target) if h.running()), None)
        if host is None:
            return True
        if any(command.poll() is None for command in self.commands):
            return False
        dc = self.c.dc(host)
        if dc is None or "S_IDLE" not in host.run("crmadmin", "-S", dc, "-t", "5000", check=False).stdout:
            return False
        status = self.c.mon(host)
        # Only its owner ends a merged request on upstream, so another node can list it for good.
        is_pending = all("Pending" in self.c.mon(h) for h in self.others(self.target) if h.running())
        return ("partition with quorum" in status and "UNCLEAN" not in status and not is_pending
                and any("ledger" in line and "Started" in line and self.is_final_place(line)
                        for line in status.splitlines()))

    def is_final_place(self, line):
        return self.target.name not in line

    def outcome(self):
        self.a.release()
        L.wait_until(self.at_rest, 30, "the end of all fencing", interval=2)
        if any(h.running() for h in self.others(self.target)):
            records = self.text("ledger").count("\n")
            L.wait_until(lambda: self.text("ledger").count("\n") > records + 60, 30, "more records")
        return Outcome(self.a.cuts.count(self.target.name), bool(self.text("violations")),
                       self.target in self.c.hosts and "allegedly just fenced" in self.target.read(LOG))

    # ---- events ----

    def request(self):
        """An administrator asks for the target's reboot."""
        argv = self.witness.argv("stonith_admin", "--reboot", self.target.name, "--timeout", "600")
        self.commands.append(subprocess.Popen(argv, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        return self.a.take()

    def request_while_stopped(self):
        """The DC misses no node, so it does not wait for this fencing."""
        self.target.run("systemctl", "stop", "pacemaker", "corosync")
        self.wait_writer([h.name for h in self.others(self.target)])
        return self.request()

    def start_target(self):
        if not self.target.running():
            self.target.boot()
        self.c.start_stack([self.target])

    def isolate_target(self):
        """It still reaches the switch and the ledger."""
        self.target.part_from(self.others(self.target))
        for h in self.others(self.target):
            h.part_from([self.target])

    def report(self):
        words = ("fenc", "Fenc", "State transition", "is now", "ledger")
        return "cuts: %s\n" % self.a.cuts + "".join(
            "".join([line for line in h.read(LOG).splitlines(True)
                     if "info:" not in line and any(word in line for word in words)][-25:])
            for h in self.c.hosts)


class RemoteStage(Stage):
    """The target is a remote node with upstream's executor. The router has its connection."""

    def __init__(self, stack, build, name, size):
        super().__init__(stack, build, name, size, ["debian-remote"])
        self.router = None

    def begin(self):
        key = os.urandom(256)
        for h in self.c.hosts:
            h.write("/etc/pacemaker/authkey", key, 0o644)
        self.c.boot()
        self.target = self.c.hosts.pop()
        self.start_target()
        self.c.form()
        self.dc = self.witness = self.by_name(self.c.dc())
        self.router = self.others(self.dc)[0]
        name = self.target.name
        switch = device("switch", ipport=PORT_A, pcmk_action_limit=2,
                        pcmk_host_list=self.router.name + " " + name)
        # Without the interval, both stacks would fence it again for staying off.
        connection = cibs.primitive(name, "ocf:pacemaker:remote",
                                    {"server": self.target.addresses[0], "reconnect_interval": "1h"},
                                    ops=cibs.op(name, "monitor", "10s", timeout="10s"))
        self.dc.run("cibadmin", "-M", "-c", "-o", "configuration", "-X", configuration(
            switch + connection + cibs.primitive("ledger", "ocf:lab:Ledger"),
            cibs.location("switch", self.dc.name, 100) + cibs.location(name, self.router.name, 100) +
            cibs.location("ledger", name, 100),
            stonith_enabled="true", stonith_timeout="600s", concurrent_fencing="true"))
        self.wait_serving()

    def start_target(self):
        if not self.target.running():
            self.target.boot()
        self.target.run("systemctl", "start", "pacemaker_remote")

    def is_final_place(self, line):
        """Quorate leaves a target alone that has returned."""
        return super().is_final_place(line) or (self.dc.stack == "ours" and self.target.running())

    def lose_router(self):
        self.router.power_off()
        self.a.take().answer()
        self.wait_logged([self.dc], "Peer %s was terminated" % self.router.name)
        self.c.wait_rest()


def send(number, host, program):
    host.run("kill", "-%d" % number, str(host.pids(program)[0]))


# ---- the ways ----

def starts_before_the_cut(s):
    """[returned-node-serves]"""
    s.begin()
    order = s.request_while_stopped()
    s.start_target()
    s.wait_serving()
    s.a.fence(s.target)
    s.wait_next_request()
    order.answer()


def is_cut_off_before_the_answer(s):
    """[stale-answer] The survivors see the same as in starts_before_the_cut(), but the target still runs."""
    s.begin()
    order = s.request_while_stopped()
    s.a.fence(s.target)
    s.start_target()
    s.wait_serving()
    s.isolate_target()
    s.wait_next_request()
    order.answer()


def return_as_favourite(s, winner):
    """The target, which is cut off, has used most processor time when the network is repaired."""
    s.wait_logged([s.target], "-> S_IDLE")
    favour(s.target, s.others(s.target))
    for h in s.c.hosts:
        h.part_from([])
    L.wait_until(lambda: all(s.c.dc(h) == winner.name for h in s.c.hosts), 30, winner.name + " to be the DC")


def votes_without_a_fencing(s):
    s.begin()
    s.dc.run("crm_attribute", "--name", "stonith-enabled", "--update", "false")
    s.dc.run("crm_attribute", "--name", "maintenance-mode", "--update", "true")
    s.c.wait_rest()
    s.mark()
    s.isolate_target()
    return_as_favourite(s, s.target)
    s.c.wait_rest()
    s.dc.run("crm_attribute", "--name", "maintenance-mode", "--update", "false")
    s.dc.run("crm_standby", "--node", s.target.name, "--update", "on")


def votes_before_the_cut(s):
    """[fencing-dc-stays]"""
    s.begin()
    s.isolate_target()
    order = s.a.take()
    if s.dc.stack == "ours":
        return_as_favourite(s, s.dc)
        s.a.fence(s.target)
        order.answer()
        return
    return_as_favourite(s, s.target)
    s.wait_serving()
    favour(s.dc, [s.witness])
    s.a.fence(s.target)
    s.wait_next_request()
    order.answer()


def serves_before_the_answer(s):
    """[returned-node-serves]"""
    s.begin()
    order = s.request_while_stopped()
    s.a.fence(s.target)
    s.start_target()
    s.wait_serving()
    order.answer()


def device_fails_after_the_cut(s):
    """A failed fencing proves nothing."""
    s.begin()
    s.isolate_target()
    order = s.a.take()
    s.a.fence(s.target)
    order.answer("error: no confirmation")


def earlier_request_is_retried(s):
    s.begin(pcmk_reboot_retries=1)
    order = s.request_while_stopped()
    s.start_target()
    s.wait_serving()
    s.isolate_target()
    s.wait_next_request()
    order.answer("error: busy")


def answer_misses_the_timeout(s):
    """Nor does one that has timed out."""
    s.begin(pcmk_reboot_timeout="20s")
    s.isolate_target()
    s.a.take()
    s.a.fence(s.target)


def switches_itself_off(s):
    """The switch carries out the target's request and the majority's."""
    s.begin(policy="suicide")
    s.isolate_target()
    s.wait_logged([s.target], "Requesting that %s perform" % s.target.name)
    L.wait_until(lambda: len(s.a.held) == 2, 30, "a request from each partition")


def fence_in_a_minority(s):
    """Of four nodes, the DC and the target are left. Returns the request that has cut the target's power."""
    s.begin(policy="suicide", pcmk_reboot_retries=1)
    lost = [h for h in s.c.hosts if h not in (s.dc, s.target)]
    L.ip(s.lab.hub, ["link set %s down" % h.leg(link) for link in (0, 1) for h in lost])
    for h in lost:
        h.power_off()
    order = s.a.take()
    expect(s.a.requests[0][2] == s.target.name, "the switch was asked for %s" % s.a.requests)
    s.a.fence(s.target)
    s.wait_logged([s.dc], "Node %s state is now lost" % s.target.name)
    return order


def return_to_the_minority(s):
    s.mark()
    s.start_target()
    s.wait_logged([s.target], "Fencer successfully connected")
    s.wait_logged([s.target], "-> S_PENDING")
    L.wait_until(lambda: s.target.name + " member" in s.dc.out("crm_node", "-l"), 30, "the rings to merge")


def returns_to_a_minority(s):
    """The DC's fencing of itself fails, so that the partition still exists."""
    fence_in_a_minority(s).answer()
    own = s.a.take()
    return_to_the_minority(s)
    own.answer("error: busy")


def returns_to_a_minority_before_the_answer(s):
    """[fenced-rejoin]"""
    order = fence_in_a_minority(s)
    return_to_the_minority(s)
    order.answer()


def successor_learns_while_joining(s):
    """The witness asks to join when its CIB manager has answered, and is stopped before it can confirm.

    It confirms after the DC has recorded the fencing, and before its own CIB manager has told it so."""
    s.begin(target_is_dc=True)
    favour(s.dc, [s.witness])
    order = s.request()
    send(signal.SIGSTOP, s.witness, CIB_MANAGER)
    s.a.fence(s.target)
    s.wait_logged([s.witness], "Set DC to " + s.dc.name)
    send(signal.SIGSTOP, s.dc, CONTROLLER)
    send(signal.SIGCONT, s.witness, CIB_MANAGER)
    s.witness.run("cibadmin", "-Q", "-l")
    s.witness.run("crm_node", "-l")
    send(signal.SIGSTOP, s.witness, CONTROLLER)
    send(signal.SIGCONT, s.dc, CONTROLLER)
    s.wait_logged([s.dc], "-> S_FINALIZE_JOIN")
    s.dc.run("cibadmin", "-Q")
    send(signal.SIGSTOP, s.witness, CIB_MANAGER)
    order.answer()
    s.wait_logged([s.dc], "Peer %s was terminated" % s.target.name)
    s.dc.run("cibadmin", "-Q")
    send(signal.SIGCONT, s.witness, CONTROLLER)
    s.wait_logged([s.witness], "-> S_NOT_DC")
    send(signal.SIGCONT, s.witness, CIB_MANAGER)


def remote_reboots_unnoticed(s):
    """[remote-reconnects]"""
    s.begin()
    order = s.request()
    send(signal.SIGSTOP, s.router, CONTROLLER)
    s.a.fence(s.target)
    s.start_target()
    s.lose_router()
    s.wait_serving()
    order.answer()


def remote_reconnects_before_the_cut(s):
    """The cluster sees the same as in remote_reboots_unnoticed(), but the power is yet to be cut."""
    s.begin()
    order = s.request()
    s.lose_router()
    s.a.fence(s.target)
    order.answer()


# excuse: the harm that upstream must be seen to do if Quorate may fence more often, and the way that shows it
Way = collections.namedtuple("Way", "name stage fencings excuse size kind", defaults=(None, 3, Stage))
WAYS = [
    Way("it is cut off again before the answer", is_cut_off_before_the_answer, 2,
        ("two_writers", is_cut_off_before_the_answer)),
    Way("it starts before the power cut", starts_before_the_cut, 2,
        ("two_writers", is_cut_off_before_the_answer)),
    Way("it takes part in an election before the power cut", votes_before_the_cut, 1),
    Way("it wins that election if nobody fences it", votes_without_a_fencing, 0),
    Way("it runs a service before the answer", serves_before_the_answer, 2,
        ("two_writers", serves_before_the_answer)),
    Way("the device fails after the power cut", device_fails_after_the_cut, 2),
    Way("the device fails for the earlier of two requests", earlier_request_is_retried, 1),
    Way("the answer misses the timeout", answer_misses_the_timeout, 2),
    Way("it switches itself off", switches_itself_off, 2),
    Way("it returns to a minority after the answer", returns_to_a_minority, 2, size=4),
    Way("it returns to a minority before the answer", returns_to_a_minority_before_the_answer, 2,
        ("gave_up", returns_to_a_minority_before_the_answer), size=4),
    Way("its successor learns of the fencing while nodes join", successor_learns_while_joining, 1),
    Way("a remote node reboots unnoticed", remote_reboots_unnoticed, 1, kind=RemoteStage),
    Way("a remote node reconnects before the power cut", remote_reconnects_before_the_cut, 2,
        ("two_writers", remote_reboots_unnoticed), kind=RemoteStage),
]


class Comparison:
    def __init__(self, args):
        self.build, self.outcomes = args.build, {}

    def outcome(self, stack, stage):
        if (stack, stage) not in self.outcomes:
            number = [way.stage for way in WAYS].index(stage)
            s = WAYS[number].kind(stack, self.build, "t-twice%d%s" % (number, stack[0]), WAYS[number].size)
            try:
                stage(s)
                self.outcomes[stack, stage] = s.outcome()
            except tap.Explained as error:
                raise tap.Failure("%s: %s\n%s" % (stack, error, s.report())) from error
            finally:
                s.down()
        return self.outcomes[stack, stage]

    def compare(self, way):
        with ThreadPoolExecutor() as pool:
            upstream, quorate = pool.map(lambda stack: self.outcome(stack, way.stage), ("debian", "ours"))
        tap.note(["upstream: %s" % (upstream,), "Quorate:  %s" % (quorate,)])
        expect(not quorate.two_writers, "Quorate has run the service twice")
        if quorate.fencings > upstream.fencings:
            expect(way.excuse, "Quorate fences more often than upstream")
            harm, shown_by = way.excuse
            expect(getattr(self.outcome("debian", shown_by), harm), "upstream fences once without harm")
        expect(quorate.fencings == way.fencings, "fencing.md counts on %d fencings" % way.fencings)

    def steps(self):
        return [(way.name, lambda way=way: self.compare(way)) for way in WAYS]


if __name__ == "__main__":
    labtest.main(Comparison, set_up=0)
