"""Three lab hosts with many groups of three resources, and what their daemons use."""
import os

from lib import cibs
from lib.hosts import cluster
from lib.hosts import lab as L

DAEMONS = ["corosync", "pacemakerd", "pacemaker-based", "pacemaker-fenced", "pacemaker-execd",
           "pacemaker-attrd", "pacemaker-schedulerd", "pacemaker-controld"]
TICKS = os.sysconf("SC_CLK_TCK")


def configuration(groups, agent=cibs.DUMMY, interval="10s"):
    def member(name):
        return cibs.primitive(name, agent, ops=cibs.op(name, "monitor", interval))

    return cibs.configuration("".join(cibs.group("g%d" % g, *(member("d%d-%d" % (g, i)) for i in range(3)))
                                      for g in range(groups)))


class Run:
    def __init__(self, stack, build, name, groups):
        self.lab, self.resources, self.groups = L.new_lab(name, [stack] * 3, build), 3 * groups, groups
        self.c = cluster.Cluster(self.lab)

    def usage(self):
        """CPU seconds and PSS in kB of each daemon, summed over the hosts."""
        total = {}
        for h in self.c.hosts:
            for daemon in DAEMONS:
                for pid in h.pids(daemon):
                    stat = h.out("cat", "/proc/%d/stat" % pid).rsplit(")", 1)[1].split()
                    pss = int(h.sh("awk '/^Pss:/ { print $2 }' /proc/%d/smaps_rollup" % pid).stdout)
                    seconds, kb = total.get(daemon, (0, 0))
                    total[daemon] = (seconds + (int(stat[11]) + int(stat[12])) / TICKS, kb + pss)
        return total

    def running(self):
        return self.c.mon(self.c.hosts[2]).count("Started node") >= self.resources

    def start(self):
        self.c.configure()
        self.c.boot()
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete(timeout=120)
        self.c.hosts[2].run("crm_attribute", "-n", "stonith-enabled", "-v", "false")

    def load(self):
        """Seconds until all resources run."""
        host = self.c.hosts[2]
        host.write("/root/many.xml", configuration(self.groups))
        host.run("cibadmin", "-M", "-c", "-o", "configuration", "-x", "/root/many.xml")
        return L.wait_until(self.running, 900, "all resources", 1)
