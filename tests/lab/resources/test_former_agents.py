#!/usr/bin/env python3
# check: rest long-lab, 120 s
"""The executor crashes while a service starts. The next one lets the probe wait for that start, but not for
ever, and holds up no other resource (TAP)."""
import fcntl
from pathlib import Path

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.fenced import LEDGER, OCF_FOLDER, PORT_A, Fenced, device
from lib.tap import expect

# The job of `late` waits for `early`, so its unit is still inactive
UNITS = {"early": "[Service]\nType=oneshot\nRemainAfterExit=yes\n"
                  "ExecStart=sh -c 'touch /shared/waits.late; flock -s /shared/gate true'\n",
         "late": "[Unit]\nWants=early.service\nAfter=early.service\n[Service]\nExecStart=sleep infinity\n"}


class FormerAgents(Fenced):
    def __init__(self, args):
        super().__init__(["ours"] * 3, args.build, "t-former")
        self.gate = self.lab.cleanup.enter_context(open(Path(self.shared, "gate"), "w"))
        self.node = self.other = None

    def set_up(self):
        for host in self.c.hosts:
            host.write(OCF_FOLDER + "Gated", L.agent("Gated"), 0o755)
            for name, text in UNITS.items():
                host.write(f"/etc/systemd/system/{name}.service", text)
        self.start(device("switch", ipport=PORT_A) + LEDGER, stonith_enabled="true", load_threshold="9000%")
        self.node, self.other = (h for h in self.c.hosts if h.name != self.c.dc())
        Path(self.shared, "place." + self.node.name).touch()

    def log(self):
        return self.node.read("/var/log/pacemaker/pacemaker.log")

    def crash_amid_start(self, name, agent, probe_timeout):
        """The resource then prefers another node, where a probe that came too early would let it start."""
        ops = cibs.op(name, "start", timeout="600s") + cibs.op(name, "monitor", timeout=probe_timeout)
        fcntl.flock(self.gate, fcntl.LOCK_EX)
        self.node.run("cibadmin", "-M", "-c", "-o", "configuration", "-X", cibs.configuration(
            cibs.primitive(name, agent, {"gate": "start"}, {"resource-stickiness": 1000}, ops),
            cibs.location(name, self.node.name, 10)))
        L.wait_until(Path(self.shared, "waits." + name).exists, 60, "the start to begin")
        self.node.run("cibadmin", "-C", "-o", "constraints", "-X", cibs.location(name, self.other.name, 20))
        since = len(self.log())
        self.node.sh("kill -KILL $(pidof pacemaker-execd)")
        L.wait_until(lambda: "Result of probe operation for ledger" in self.log()[since:] and
                     f"execution of probe operation for {name}" in self.log()[since:], 60, "the probes")
        expect(f"Result of probe operation for {name}" not in self.log()[since:], "the probe has not waited")

    def calls(self, name):
        self.c.wait_rest()
        expect(not self.a.requests, f"the switch was asked for {self.a.requests}")
        return [line.split()[1:3] for line in self.text("calls").splitlines() if line.split()[0] == name]

    def agent_ends(self):
        self.crash_amid_start("slow", "ocf:lab:Gated", "600s")
        fcntl.flock(self.gate, fcntl.LOCK_UN)
        expect(self.calls("slow") == [["start", self.node.name]], self.text("calls"))

    def job_ends(self):
        self.crash_amid_start("late", "systemd:late", "600s")
        fcntl.flock(self.gate, fcntl.LOCK_UN)
        self.calls("late")
        active = [h for h in self.c.hosts if h.sh("systemctl is-active late", check=False).returncode == 0]
        expect(active == [self.node], f"it runs on {[h.name for h in active]}")

    def agent_hangs(self):
        self.crash_amid_start("hung", "ocf:lab:Gated", "20s")
        L.wait_until(lambda: "hung stop" in self.text("calls"), 90, "the stop")
        fcntl.flock(self.gate, fcntl.LOCK_UN)
        calls = self.calls("hung")
        expect(calls[0] == ["stop", self.node.name] and [action for action, _ in calls] == ["stop", "start"],
               self.text("calls"))
        # The other files hold the values of the active services.
        left = self.node.out("find", "/run/pacemaker-execd", "-mindepth", "1", "!", "-name", "*.values")
        expect(not left.strip(), "a record is left: " + left)

    def steps(self):
        return [("three nodes run a service", self.set_up),
                ("the probe waits for the agent, and finds its service", self.agent_ends),
                ("the probe of a unit waits for its job", self.job_ends),
                ("an agent that hangs is killed, and a stop follows", self.agent_hangs)]


if __name__ == "__main__":
    labtest.main(FormerAgents)
