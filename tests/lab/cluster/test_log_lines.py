#!/usr/bin/env python3
# check: full lab, 60 s
"""What monitoring finds in the system log: no error in an orderly stop, and Pacemaker 2.1.5's words when a
daemon is lost (TAP)."""

import functools
import re

from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

NAME = "t-log-lines"
NO_CIB = "crit: Lost connection to the CIB manager, shutting down"
NO_CLUSTER = "crit: Lost connection to cluster layer, shutting down"
CONNECTING = "controld: notice: Connecting to corosync cluster infrastructure"


def ipc_lost(daemon, service):
    return [f"{daemon}: error: Connection to {service} {end}" for end in ("IPC failed", "closed")]


def recovery(origin):
    return [
        f"controld: error: Input I_ERROR received in state S_[A-Z_]+ from {origin}",
        "controld: error: Input I_TERMINATE received in state S_RECOVERY from do_recover",
        CONNECTING,
    ]


# The patterns that the log has to match, by the process that is killed
LINES = {
    "pacemaker-fenced": ["controld: crit: Fencing daemon connection failed"]
    + ipc_lost("controld", "stonith-ng"),
    "pacemaker-execd": ["controld: crit: Connection to executor failed"]
    + ipc_lost("controld", "lrmd")
    + recovery("lrm_connection_destroy"),
    "pacemaker-schedulerd": ["controld: crit: Connection to the scheduler failed"]
    + ipc_lost("controld", "pengine")
    + recovery("save_cib_contents"),
    "pacemaker-based": [f"{daemon}: {NO_CIB}" for daemon in ("controld", "attrd", "fenced")]
    + ipc_lost("controld", "cib_shm")
    + ipc_lost("attrd", "cib_rw")
    + ipc_lost("fenced", "cib_rw")
    + recovery("crmd_cib_connection_destroy"),
    # The other daemons may notice first that the CIB manager has ended.
    "corosync": [
        "based: " + NO_CLUSTER,
        r"based: error: Connection to the CPG API failed: Library error \(2\)",
        "pacemakerd: warning: Lost connection to cluster layer",
        "pacemakerd: crit: Could not connect to Corosync CFG: CS_ERR_LIBRARY",
    ],
}


def follow_log(host):
    """A function that returns what the host has logged since now, without process ids."""
    host.run("journalctl", "--sync")
    cursor = host.out("journalctl", "-q", "-n0", "--show-cursor").split("cursor: ")[1].strip()

    def since():
        host.run("journalctl", "--sync")
        return re.sub(r"\[\d+\]: +", ": ", host.out("journalctl", "-q", "--after-cursor", cursor))

    return since


class LogLines:
    def __init__(self, build):
        self.lab = L.Lab(NAME)
        self.build = build
        self.cluster = None

    def start(self):
        self.lab.down()
        self.lab.create(["ours"] * 2, self.build)
        self.cluster = cluster = Cluster(self.lab)
        L.configure_corosync(cluster.hosts)
        cluster.boot()
        cluster.start_stack(cluster.hosts)
        for name, value in (("stonith-enabled", "false"), ("dc-deadtime", "1s")):
            command = ("crm_attribute", "-n", name, "-v", value)
            L.wait_until(
                lambda c=command: cluster.hosts[0].run(*c, check=False).returncode == 0, 90, "the CIB"
            )
        cluster.wait_complete()
        cluster.wait_rest()

    def identity(self):
        host = self.cluster.hosts[0]
        identity, version, commit = re.search(
            r"Quorate (\S+) \(commit (\w+)\)", host.out("pacemakerd", "--version")
        ).group(0, 1, 2)
        daemons = ["pacemaker-" + name for name in "attrd based controld execd fenced schedulerd".split()]
        for daemon in ["corosync", "pacemakerd", *daemons]:
            first = host.out("journalctl", "-q", "-o", "cat", "-t", daemon).splitlines()[0]
            expect(first.endswith("This is " + identity), f"{daemon} begins with: {first}")
        dc_version = host.out("crm_attribute", "-n", "dc-version", "-G", "-q").strip()
        expect(dc_version == f"2.1.5-quorate-{version}-{commit}", "dc-version is " + dc_version)

    def orderly_stop(self):
        logs = [follow_log(host) for host in self.cluster.hosts]
        self.cluster.hosts[1].run("systemctl", "stop", "pacemaker")
        self.cluster.wait_rest()
        errors = re.findall(r"pacemaker[a-z-]*: (?:error|crit):.*", "".join(log() for log in logs))
        expect(not errors, "\n".join(errors))

    def lose(self, victim):
        host = self.cluster.hosts[0]
        self.cluster.wait_rest()
        log = follow_log(host)
        host.run("kill", "-9", *map(str, host.pids(victim)))

        def missing():
            text = log()
            return [pattern for pattern in LINES[victim] if not re.search(pattern, text)]

        L.wait_until(lambda: not missing(), 60, lambda: f"{missing()} in:\n{log()}")

    def steps(self):
        return [
            ("two nodes start", self.start),
            ("each daemon's first line and dc-version name Quorate", self.identity),
            ("an orderly stop logs no error", self.orderly_stop),
        ] + [(f"{victim} is lost", functools.partial(self.lose, victim)) for victim in LINES]


if __name__ == "__main__":
    labtest.main(lambda args: LogLines(args.build))
