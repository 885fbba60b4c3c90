#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""What a fencer's success is worth, on upstream's stack and on Quorate, with the real sbd (TAP).

The cases are rows of "Fencing" in doc/differences.md and its details, and one in which the stacks
agree. Each is staged on a new cluster of each stack, side by side. An administrator on the first host asks
to reboot the last."""
import collections
import threading
from concurrent.futures import ThreadPoolExecutor

from lib import cibs, tap
from lib.hosts import lab as L
from lib.hosts import labtest, sbd
from lib.hosts.fenced import PORT_A, PORT_B, device
from lib.hosts.power import PowerSwitch
from lib.hosts.sbd_cluster import SbdCluster
from lib.tap import expect

ATTEMPTS = 3    # to stage a case
NEVER = 600     # seconds; longer than any case lasts

# target_ran: when the command ended; others_reset: how many hosts besides the target were off by then
Outcome = collections.namedtuple("Outcome", "success target_ran others_reset")
FENCED = Outcome(success=True, target_ran=False, others_reset=0)
REFUSED = Outcome(success=False, target_ran=True, others_reset=0)
FALSE_SUCCESS = Outcome(success=True, target_ran=True, others_reset=0)


class NotStaged(tap.Explained):
    """By chance upstream has not come to the case's situation."""


class FirstSupply(PowerSwitch):
    """The first of a host's two power supplies: the host runs without it."""

    def __init__(self, *args):
        self.may_answer = threading.Event()
        self.may_answer.set()
        super().__init__(*args)

    def act(self, action, name):
        if action not in ("off", "on"):
            return super().act(action, name)
        self.may_answer.wait()
        return "ok"


class Stage(SbdCluster):
    def __init__(self, stack, build, name, case):
        super().__init__(stack, build, name, case.members, case.outsider, FirstSupply)

    def configure_two_supplies(self):
        name = self.target.name
        self.configure(device("a", ipport=PORT_A, pcmk_host_list=name) +
                       device("b", ipport=PORT_B, pcmk_host_list=name),
                       more=cibs.element("fencing-topology", cibs.fencing_levels(name, "a,b")), wait=NEVER)

    def reboot(self):
        """A target that hears of its own fencing is reset soon afterwards, so its log counts too."""
        if not self.upstream and self.target in self.members:
            sbd.prepare_self_fencing(self.target)
        command = self.first.run("stonith_admin", "--reboot", self.target.name, check=False)
        ran = self.target.running() or self.logged(self.target, "allegedly just fenced") > 0
        return Outcome(command.returncode == 0, ran, self.others_reset())

    def others_reset(self):
        return sum(not h.running() for h in self.others(self.target))

    def waits(self):
        """For the watchdog, on the administrator's behalf. If the first host is the DC, it waits too.
        Quorate's last wait begins when the target leaves the ring."""
        return self.logged(self.first, "to self-fence (reboot) for client stonith_admin")

    def switched(self):
        """The requests to both supplies, in their order."""
        requests = [(when, "%s %s" % (name, action)) for name, switch in (("a", self.a), ("b", self.b))
                    for when, action, _ in switch.requests]
        return [text for _, text in sorted(requests)]


def same(seen, wanted):
    expect(seen == wanted, "expected %s, but saw %s" % (wanted, seen))


# ---- the cases ----

# [watchdog-delay]
def watchdog_has_a_delay(s):
    """Quorate's second wait is [watchdog-wait-begins-late]."""
    s.serve(device("watchdog", "fence_watchdog", pcmk_delay_base=NEVER))
    same(s.reboot(), FALSE_SUCCESS if s.upstream else FENCED)
    same(s.waits(), 1 if s.upstream else 2)


# [target-uses-slow-device]
def target_uses_a_slow_device(s):
    s.serve(device("own", ipport=PORT_B, pcmk_host_list=s.target.name, pcmk_delay_base=NEVER),
            "".join(cibs.ban("own", h.name) for h in s.others(s.target)))
    outcome = s.reboot()
    if s.upstream and outcome == FENCED and not s.logged(s.target, "using own for"):
        raise NotStaged("the target has not tried its device; upstream takes devices in no fixed order")
    same(outcome, FALSE_SUCCESS if s.upstream else FENCED)
    same(s.waits(), 1 if s.upstream else 3)
    same(s.switched(), [])


def watchdog_checks_no_host(s):
    """After a reset upstream asks the next node, which may be the administrator's or the target. So only the
    first reset is certain there, and the command's result varies."""
    s.serve(device("watchdog", "fence_watchdog", pcmk_host_check="none",
                   pcmk_host_list=" ".join(h.name for h in s.hosts)))
    if s.upstream:
        with ThreadPoolExecutor() as pool:
            command = pool.submit(s.reboot)
            L.wait_until(s.others_reset, 30, "the reset of a healthy node")
            expect(s.target.running(), "the target was reset first")
        command.result()        # raises what went wrong in its thread
    else:
        same(s.reboot(), FENCED)


def lone_node_has_two_supplies(s):
    s.configure_two_supplies()
    outcome = s.reboot()
    if s.upstream:
        same(outcome, FALSE_SUCCESS)
        same(s.switched(), ["a off"])
    else:
        expect(not outcome.success, "the node has reported its own fencing")
        same(s.switched(), ["a off", "b off"])
        L.wait_until(lambda: not s.target.running(), 10, "the node to be off")


def level_is_deleted(s):
    """The target is no member, so the DC adds no request of its own."""
    s.configure_two_supplies()
    s.a.may_answer.clear()
    with ThreadPoolExecutor() as pool:
        outcome = pool.submit(s.reboot)
        try:
            L.wait_until(s.switched, 30, "a request to the first supply")
            s.first.run("cibadmin", "--delete-all", "--force", "--xpath", "//fencing-level")
            s.first.run("stonith_admin", "--list-registered")       # the fencer has read the change
        finally:
            s.a.may_answer.set()
    expect(outcome.result().success, "the reboot has failed")
    same(s.switched(), ["a off", "b off", "a on", "b on"])
    L.wait_until(s.target.running, 30, "the target to boot")


def remote_node_is_healthy(s):
    """[watchdog-remote]"""
    s.start_remote()
    s.serve(cibs.primitive(s.target.name, "ocf:pacemaker:remote"))
    same(s.reboot(), FALSE_SUCCESS if s.upstream else REFUSED)
    same(s.waits(), 1 if s.upstream else 0)
    s.c.wait_rest()
    s.wait_writer([s.target.name])
    same(s.text("ledger").count("begin"), 1)


Case = collections.namedtuple("Case", "name stage members outsider", defaults=(3, False))
CASES = [
    Case("the device watchdog has a delay", watchdog_has_a_delay),
    Case("the target is asked to use its own slow device", target_uses_a_slow_device),
    Case("the device watchdog has pcmk_host_check=none", watchdog_checks_no_host),
    Case("a lone node fences itself through two devices", lone_node_has_two_supplies, members=1),
    Case("a level that is deleted during a reboot is switched on", level_is_deleted, members=1,
         outsider=True),
    Case("a healthy remote node is left to its watchdog", remote_node_is_healthy, members=1, outsider=True),
]


class Comparison:
    def __init__(self, args):
        self.build = args.build

    def failure(self, stack, case, attempts=ATTEMPTS):
        """What went wrong on this stack, or an empty text."""
        s = Stage(stack, self.build, "t-false%d%s" % (CASES.index(case), stack[0]), case)
        try:
            s.form()
            case.stage(s)
            return ""
        except tap.Explained as error:
            if attempts == 1 or not isinstance(error, NotStaged):
                return "%s: %s\n%s" % (stack, error, s.report())
        finally:
            s.down()
        return self.failure(stack, case, attempts - 1)

    def compare(self, case):
        with ThreadPoolExecutor() as pool:
            failures = "".join(pool.map(lambda stack: self.failure(stack, case), ("debian", "ours")))
        expect(not failures, failures)

    def steps(self):
        return [(case.name, lambda case=case: self.compare(case)) for case in CASES]


if __name__ == "__main__":
    labtest.main(Comparison, set_up=0)
