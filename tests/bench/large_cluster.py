#!/usr/bin/env python3
"""Large clusters of full nodes on lab hosts, Quorate beside upstream: a table. Needs root.

usage: large_cluster.py --build DIR [--nodes 16,32] [--resources 100] [--stacks ours,debian,debian13]
                        [--limit SECONDS] [--logs FOLDER]

Each cluster starts for the first time, on hosts that have booted. The settings are the defaults, except that
detect_silent_nodes is on, which upstream ignores. A cluster gets its
resources when all nodes are online. Then a node loses its power, and then the DC; each loss lasts until all
resources run on the other nodes. There is no fencing. A cluster that has not got through all of that
within the limit is given up.

The hosts share the machine's processors, so the seconds of a large cluster are mostly processor time."""
import argparse
import collections
import contextlib
import os
import shutil
import subprocess
import time
import xml.etree.ElementTree as ET

from lib.hosts import lab as L
from lib.hosts import cluster
import stacks

NAME = "b-large"
DAEMONS = ["corosync", "pacemakerd", "pacemaker-based", "pacemaker-fenced", "pacemaker-execd",
           "pacemaker-attrd", "pacemaker-schedulerd", "pacemaker-controld"]
BY_COMM = {name[:15]: name for name in DAEMONS}
TICKS = os.sysconf("SC_CLK_TCK")
POLL_S = 0.5
RESOURCE = """<primitive id="r%(n)d" class="ocf" provider="lab" type="Mark"><operations>
<op id="r%(n)d-monitor" name="monitor" interval="10s"/></operations></primitive>"""
AGENT = """#!/bin/sh
# A service that costs nothing: a file on the host, and the host's name on the disk that all share
mark=/run/lab-mark-$OCF_RESOURCE_INSTANCE
case "$1" in
meta-data) echo '<?xml version="1.0"?><resource-agent name="Mark"><version>1.1</version>
<longdesc>Mark</longdesc><shortdesc>Mark</shortdesc><parameters/><actions>
<action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s"/><action name="meta-data" timeout="5s"/>
</actions></resource-agent>' ;;
start) : >"$mark"; uname -n >"/shared/$OCF_RESOURCE_INSTANCE" ;;
stop) [ ! -e "$mark" ] || rm -f "$mark" "/shared/$OCF_RESOURCE_INSTANCE" ;;
monitor) [ -e "$mark" ] || exit 7 ;;
*) exit 3 ;;
esac
"""


class OutOfTime(Exception):
    pass


def read(path):
    """The text of a file that may be gone."""
    with contextlib.suppress(OSError), open(path) as f:
        return f.read()
    return ""


class Usage:
    """What the daemons of all hosts have used. It is read from outside the hosts, again and again, so that
    a daemon that has ended still counts."""

    def __init__(self, hosts):
        self.hosts = hosts
        self.processes = {}          # process id -> (daemon, processor seconds)

    def running(self):
        """Process id, name and fields of /proc/PID/stat of each daemon."""
        for leader in filter(None, (h.leader() for h in self.hosts)):
            yield from self.below(leader)

    def below(self, parent):
        for pid in L.children(parent):
            head, _, tail = read("/proc/%d/stat" % pid).rpartition(")")
            daemon = BY_COMM.get(head.partition("(")[2])
            if daemon:
                yield pid, daemon, tail.split()
            if daemon == "pacemakerd":
                yield from self.below(pid)

    def sample(self):
        for pid, daemon, fields in self.running():
            self.processes[pid] = (daemon, (int(fields[11]) + int(fields[12])) / TICKS)

    def seconds(self):
        self.sample()
        total = collections.Counter()
        for daemon, seconds in self.processes.values():
            total[daemon] += seconds
        return total

    def megabytes(self):
        """Proportional set size of all daemons."""
        return sum(int(line.split()[1]) for pid, _, _ in self.running()
                   for line in read("/proc/%d/smaps_rollup" % pid).splitlines()
                   if line.startswith("Pss:")) / 1024


class Run:
    def __init__(self, the_lab, args):
        self.cluster = cluster.Cluster(the_lab)
        self.hosts = list(self.cluster.hosts)        # those that have power
        self.shared = the_lab.share_disk()
        self.resources = args.resources
        self.usage = Usage(self.cluster.hosts)
        self.figures = {}
        L.configure_corosync(self.hosts, extra_totem="    detect_silent_nodes: yes\n")
        for h in self.hosts:
            h.write("/usr/lib/ocf/resource.d/lab/Mark", AGENT, 0o755)
        self.cluster.boot()
        self.end = time.monotonic() + args.limit

    def command(self, *argv):
        """What a command prints on the last host; None if it fails."""
        try:
            done = self.hosts[-1].run(*argv, check=False, timeout=max(1, self.end - time.monotonic()))
        except (L.LabError, subprocess.TimeoutExpired):
            return None
        return done.stdout if done.returncode == 0 else None

    def wait(self, condition):
        while not condition():
            if time.monotonic() > self.end:
                raise OutOfTime
            self.usage.sample()
            time.sleep(POLL_S)

    def status(self):
        with contextlib.suppress(ET.ParseError):
            return ET.fromstring(self.command("crm_mon", "--output-as=xml") or "")
        return ET.Element("none")

    def all_online(self):
        status = self.status()
        online = status.findall("nodes/node[@online='true'][@pending='false']")
        return len(online) == len(self.hosts) and status.find("summary/current_dc[@with_quorum='true']") \
            is not None

    def owners(self):
        return [read(os.path.join(self.shared, "r%d" % n)).strip() for n in range(self.resources)]

    def all_run(self):
        return set(self.owners()) <= {h.name for h in self.hosts}

    def is_idle(self):
        dc = (self.command("crmadmin", "-D", "-q") or "").strip()
        return dc and "S_IDLE" in (self.command("crmadmin", "-S", dc) or "")

    def step(self, name, act, done):
        """Measure the time from an act to its result, and let the cluster come to rest."""
        before, begin = sum(self.usage.seconds().values()), time.monotonic()
        self.figures[name + ", s"] = None
        act()
        self.wait(done)
        self.figures[name + ", s"] = time.monotonic() - begin
        self.figures["processor time until %s, s" % name] = \
            sum(self.usage.seconds().values()) - before
        self.wait(self.is_idle)

    def start(self):
        """All at once: the first nodes would keep the machine too busy to start the last ones."""
        for started in [subprocess.Popen(h.argv("systemctl", "start", "--no-block", "corosync", "pacemaker"))
                        for h in self.hosts]:
            started.wait()

    def load(self):
        self.hosts[-1].write("/root/resources.xml", "<resources>%s</resources>" % "".join(
            RESOURCE % {"n": n} for n in range(self.resources)))
        self.wait(lambda: self.command("crm_attribute", "-n", "stonith-enabled", "-v", "false") is not None)
        self.wait(lambda: self.command("cibadmin", "-M", "-c", "-o", "resources", "-x",
                                       "/root/resources.xml") is not None)

    def lose(self, name, of_the_dc):
        path = "nodes/node[@online='true'][@is_dc='%s']" % str(of_the_dc).lower()
        found = []

        def find():
            found.extend(node.get("name") for node in self.status().findall(path))
            return found

        self.wait(find)
        host = self.cluster.by_name(max(found, key=self.owners().count))
        self.hosts.remove(host)
        self.step(name, host.power_off, self.all_run)

    def measure(self):
        with contextlib.suppress(OutOfTime):
            self.step("all nodes are online", self.start, self.all_online)
            self.step("all resources run", self.load, self.all_run)
            self.figures["memory of a node's daemons (PSS), MB"] = self.usage.megabytes() / len(self.hosts)
            self.lose("a node is replaced", False)
            if 2 * (len(self.hosts) - 1) > len(self.cluster.hosts):
                self.lose("the DC is replaced", True)
        seconds = self.usage.seconds()
        for daemon in DAEMONS:
            self.figures["processor time of %s, s" % daemon] = seconds[daemon]
        self.figures["daemons started again"] = sum(
            log_of(h).count("Respawning ") for h in self.cluster.hosts)
        return self.figures


def log_of(host):
    return read(host.path("/var/log/pacemaker/pacemaker.log"))


def keep_logs(hosts, folder):
    os.makedirs(folder, exist_ok=True)
    for h in hosts:
        for program in ("corosync", "pacemaker"):
            with contextlib.suppress(FileNotFoundError):
                shutil.copy(h.path("/var/log/%s/%s.log" % (program, program)),
                            os.path.join(folder, "%s-%s.log" % (h.name, program)))


def measure(stack, nodes, args):
    the_lab = L.Lab(NAME)
    the_lab.down()
    try:
        the_lab.create([stack] * nodes, args.build)
        figures = Run(the_lab, args).measure()
        if args.logs:
            keep_logs(the_lab.hosts(), os.path.join(args.logs, "%s-%d" % (stack, nodes)))
        return figures
    finally:
        the_lab.down()


def cell(figures, name):
    if name not in figures:
        return "-"
    value = figures[name]
    return "limit" if value is None else "%d" % value if isinstance(value, int) else "%.1f" % value


def print_table(results):
    print("%-48s%s" % ("", "".join("%14s" % ("%s %d" % (stacks.TITLES[s], n)) for s, n in results)))
    for name in max(results.values(), key=len):
        print("%-48s%s" % (name, "".join("%14s" % cell(figures, name) for figures in results.values())))


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("--build", required=True, help="where Quorate is installed")
    ap.add_argument("--nodes", default=[16, 32], type=lambda text: [int(n) for n in text.split(",")])
    ap.add_argument("--resources", type=int, default=100)
    stacks.add_option(ap)
    ap.add_argument("--limit", type=int, default=600, help="seconds for each cluster (default: 600)")
    ap.add_argument("--logs", help="keep the hosts' logs in this folder")
    args = ap.parse_args()
    if not all(3 <= n <= 32 for n in args.nodes) or args.resources < max(args.nodes):
        ap.error("a cluster needs 3 to 32 nodes, and at least as many resources")
    print_table({(stack, n): measure(stack, n, args) for stack in args.stacks for n in args.nodes})


if __name__ == "__main__":
    main()
