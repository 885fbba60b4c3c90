#!/usr/bin/env python3
"""The time and memory of `quorate history` and of a catch-up, with a year's record and with ten times that;
and the time of a service's move during the catch-up (TAP, with the figures as notes).

A year has, on three nodes with 20 services: three failures and five changes a day, a move of all services
each week, and the loss of a node each month."""
import re
import time

from lib import cibs, tap
from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.incident_record import Record

FOLDER = "/var/lib/pacemaker/incidents"
NODES = ["node1", "node2", "node3"]
SERVICES = ["service%d" % i for i in range(20)]
MEASURE = ("import resource, subprocess, sys, time; began = time.monotonic(); "
           "subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL, check=True); "
           "print('%.2f s, %d MiB' % (time.monotonic() - began, "
           "resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss / 1024))")


def record(days):
    r, home = Record("node1", " ".join(NODES), int(time.time()) - 86400 * (days + 1)), 0

    def move(at, names, to, **why):
        key = "%d:0badcafe" % r.count
        for name in names:
            r.reason(at, NODES[home], name, key, text="the monitor of %s had failed there" % name, **why)
            r.done(at, NODES[home], name, "stop", transition=key, cib="1 %d 1" % r.count, took=20)
            r.done(at + 1, NODES[to], name, "start", transition=key, cib="1 %d 1" % r.count, took=90)

    for node in NODES:
        r.begin(1, node)
    for day in range(days):
        for i in range(5):
            name = SERVICES[(day + i) % 20]
            r.change(86400 * day + 100 * (i + 1), "0.%d" % r.count,
                     ("changed port of primitive %s from %d to %d" % (name, day, day + 1), name))
            if i < 3:
                r.failed(86400 * day + 5000 * (i + 1), NODES[home], name, result="not running")
                move(86400 * day + 5000 * (i + 1), [name], home, plan="restart")
        if day % 7 == 0:
            move(86400 * day + 40000, SERVICES, (home + 1) % 3, planned=True)
            home = (home + 1) % 3
        if day % 30 == 0:
            at, idle = 86400 * day + 50000, NODES[1] if home != 1 else NODES[2]
            r.lost(at, idle).fenced(at + 2, idle, at).begin(at + 90, idle, day, at).joined(at + 95, idle)
    return r


class Cost:
    def __init__(self, args):
        self.c = cluster.Cluster(L.new_lab("b-history", ["ours"] * 3, args.build))
        self.one, self.two, self.three = self.c.hosts

    def start(self):
        self.c.configure()
        self.c.boot()
        self.c.form()
        self.one.run("crm_attribute", "-n", "stonith-enabled", "-v", "false")
        self.one.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                     cibs.configuration(cibs.primitive("db")))
        self.c.wait_rest()

    def move(self):
        """Seconds until it runs on the other node"""
        to = "node1" if "node2" in self.one.out("crm_resource", "--locate", "-r", "db") else "node2"
        began = time.monotonic()
        self.one.sh("crm_resource --move -r db -N %s; until crm_resource --locate -r db | grep -q %s; "
                    "do sleep 0.02; done" % (to, to))
        return "%.2f s" % (time.monotonic() - began)

    def measure(self, days):
        name = re.search(r"cluster_name: *(\S+)", self.one.read("/etc/corosync/corosync.conf"))[1]
        files = record(days).files(name)
        for host in self.c.hosts:
            host.sh("systemctl stop quorate-incidents; rm -f %s/*" % FOLDER)
        for file, text in files.items():
            self.one.write(FOLDER + "/" + file, text)
        self.one.sh("chown hacluster %s/*; systemctl start quorate-incidents" % FOLDER)
        tap.note("%d days: %.1f MB in %d files" % (days, sum(map(len, files.values())) / 1e6, len(files)))
        tap.note("moves before the catch-up: " + ", ".join(self.move() for _ in range(3)))
        began = time.monotonic()
        self.three.run("systemctl", "start", "quorate-incidents")
        tap.note("moves during it: " + ", ".join(self.move() for _ in range(3)))
        sizes = "stat -c '%%n %%s' %s/*s-v13.*.*.*" % FOLDER
        L.wait_until(lambda: self.one.sh(sizes).stdout == self.three.sh(sizes, check=False).stdout, 300,
                     "the catch-up")
        tap.note("the catch-up was over after %.1f s" % (time.monotonic() - began))
        for host in self.one, self.three:
            pid = host.out("systemctl", "show", "-P", "MainPID", "quorate-incidents").strip()
            tap.note("the recorder of %s: %s"
                     % (host.name, host.out("grep", "VmHWM", "/proc/%s/status" % pid)))
        for words in ["history"], ["history", "-r", "service3"], ["why", "db"]:
            tap.note("quorate %s: %s"
                     % (" ".join(words), self.three.out("python3", "-c", MEASURE, "quorate", *words)))

    def report(self):
        return self.three.sh("ls -l %s; journalctl -u quorate-incidents" % FOLDER).stdout

    def steps(self):
        return [("three nodes form a cluster", self.start), ("a year", lambda: self.measure(365)),
                ("ten years", lambda: self.measure(3650))]


if __name__ == "__main__":
    labtest.main(Cost)
