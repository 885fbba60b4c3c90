#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""The fencer's real clients wait for an agent that takes over a minute longer than their timeouts (TAP).

The simulator has the fencers' part, but only a model of the clients' library."""
import time
from concurrent.futures import ThreadPoolExecutor

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.cluster import Cluster
from lib.hosts.fenced import configuration
from lib.tap import expect

AGENT = """#!/bin/sh
case $(sed -n 's/^action=//p') in
metadata) echo '<resource-agent name="fence_slow"><actions><action name="reboot"/></actions>
</resource-agent>' ;;
reboot) echo reboot >>/run/actions; until [ -e /run/done ]; do sleep 1; done ;;
esac
"""
DEVICE = cibs.primitive("slow", "stonith:fence_slow", {"pcmk_host_list": "far", "pcmk_reboot_timeout": 900},
                        ops=cibs.op("slow", "monitor", "2s", timeout="10s"))
KICK = "import ctypes; exit(ctypes.CDLL('libstonithd.so.26').stonith_api_kick(0, b'far', 10, False))"
CLIENTS = {"stonith_admin --reboot": ("stonith_admin", "--reboot", "far", "--timeout", "10"),
           "stonith_admin --list-targets": ("stonith_admin", "--list-targets", "slow", "--timeout", "10")}
AGENT_SECONDS = 80


class SlowAgent:
    def __init__(self, args):
        self.c = Cluster(L.new_lab("t-slowst", ["ours"], args.build))
        self.host = self.c.hosts[0]
        self.ended = {}

    def fence(self):
        L.configure_corosync(self.c.hosts)
        self.host.write("/usr/sbin/fence_slow", AGENT, 0o755)
        self.c.boot()
        self.host.sh("ldconfig; : >/run/actions")
        self.c.form()
        self.host.run("cibadmin", "-M", "-c", "-o", "configuration", "-X", configuration(DEVICE))
        self.c.wait_rest()
        with ThreadPoolExecutor() as pool:
            self.ended["libstonithd"] = pool.submit(self.call, "python3", "-c", KICK)
            L.wait_until(self.actions, 60, "the agent to run")
            self.ended.update({name: pool.submit(self.call, *command) for name, command in CLIENTS.items()})
            time.sleep(AGENT_SECONDS)
            self.host.sh(": >/run/done")

    def call(self, *command):
        return self.host.run(*command, check=False, timeout=300)

    def actions(self):
        return self.host.out("cat", "/run/actions").split()

    def succeeded(self):
        failed = {name: end.result().stdout for name, end in self.ended.items() if end.result().returncode}
        expect(not failed, "these have failed: %s" % failed)
        expect(self.actions() == ["reboot"], "the agent has run for %s" % self.actions())

    def monitored(self):
        self.c.wait_rest()
        expect("Started" in self.c.mon() and "Failed" not in self.c.mon(), self.c.mon())

    def steps(self):
        return [("clients ask while a slow agent fences", self.fence),
                ("all succeed, with one run of the agent", self.succeeded),
                ("the device's monitor has not failed", self.monitored)]


if __name__ == "__main__":
    labtest.main(SlowAgent)
