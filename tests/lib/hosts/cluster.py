"""The web cluster of the demo, as steps that the demo and the lab tests share."""
import contextlib
import http.client
import os
import re
import socket

from lib import cibs, tree
from lib.hosts import lab as L
from lib.tap import expect

VIP = "10.77.0.100"
EXAMPLES = tree.source("doc/examples")
UPSTREAM_CONTROLLERS = ("debian", "debian+schedulerd", "debian+servers", "ours-corosync")
# No fencing, since a node may start later than the short wait ends
START_OPTIONS = {"dc-deadtime": "5s", "stonith-enabled": "false"}
FIRST_CIB = cibs.document(cibs.configuration("", options=START_OPTIONS, nodes=""))
LEAD_TICKS = 15     # more processor time than a controller uses during one fault


def online_in(status):
    for line in status.splitlines():
        if "* Online: [" in line:
            return line.split("[", 1)[1].split("]", 1)[0].split()
    # crm_mon may give each node a line while versions are mixed
    return re.findall(r"(?m)\* Node (\S+): online, feature set ", status)


def store_cib(host, text):
    """The CIB with which a booted host's stack starts for the first time."""
    host.write("/var/lib/pacemaker/cib/cib.xml", text, 0o600)
    host.run("chown", "hacluster:haclient", "/var/lib/pacemaker/cib/cib.xml")


def favour(host, rivals):
    """The controller that has used most processor time wins an election. Clients cost it some."""
    def stat(h):
        return "/proc/%d/root/proc/%d/stat" % (h.leader(), h.pids("pacemaker-controld")[0])

    def ticks(path):
        with open(path) as f:
            return int(f.read().split()[13])

    def is_ahead():
        with L.network_of(host.netns):
            for _ in range(500):
                with socket.socket(socket.AF_UNIX) as client:
                    client.connect(address)
        return ticks(own) >= goal
    own, goal = stat(host), max(ticks(stat(h)) for h in rivals) + LEAD_TICKS
    address = next(word for word in host.out("cat", "/proc/net/unix").split()
                   if word.rstrip("@") == "@crmd").replace("@", "\0")
    L.wait_until(is_ahead, 30, "the controller of %s to use processor time" % host.name, interval=0.01)


class Cluster:
    def __init__(self, the_lab):
        self.lab = the_lab
        self.hosts = the_lab.hosts()

    def configure(self, **corosync):
        L.configure_corosync(self.hosts, **corosync)
        for h in self.hosts:
            h.write("/var/www/html/index.html", "<h1>served by %s</h1>\n" % h.name)
            h.write("/etc/apache2/conf-enabled/lab.conf", "ServerName %s\n" % h.name)

    def boot(self):
        for h in self.hosts:
            h.start()
        for h in self.hosts:
            h.wait_booted()

    @staticmethod
    def start_stack(hosts):
        for h in hosts:
            h.run("systemctl", "start", "--no-block", "corosync", "pacemaker")

    def form(self):
        """Start the stack on booted hosts that have no CIB, and wait until the cluster is complete.

        Upstream's controllers would wait 20 s for a DC. Where all hosts run them, they start with a shorter
        dc-deadtime, and the defaults apply again afterwards. Other clusters start as they are."""
        shortened = all(h.stack in UPSTREAM_CONTROLLERS for h in self.hosts)
        for h in self.hosts if shortened else ():
            store_cib(h, FIRST_CIB)
        self.start_stack(self.hosts)
        self.wait_complete(timeout=120)
        for name in START_OPTIONS if shortened else ():
            self.hosts[0].run("crm_attribute", "-n", name, "-D")

    def up_hosts(self):
        return [h for h in self.hosts if h.running()]

    # ---- what the cluster says ----

    def mon(self, host=None, *options):
        host = host or self.up_hosts()[0]
        return host.run("crm_mon", "-1", *options, check=False).stdout

    def report(self):
        return "".join("%s:\n%s\n" % (h.name, self.mon(h)) for h in self.up_hosts())

    def online(self, host):
        """Names crm_mon on that host shows online."""
        return online_in(self.mon(host))

    def dc(self, host=None):
        """Name of the DC as this host sees it, or the first whose stack answers; or None."""
        for h in [host] if host else self.up_hosts():
            out = h.run("crmadmin", "-D", "-q", check=False)
            lines = out.stdout.strip().splitlines()
            if out.returncode == 0 and lines:
                return lines[-1].strip()
        return None

    def quorate(self, host):
        return "partition with quorum" in self.mon(host)

    def complete(self, names=None):
        """All hosts see exactly these nodes online, with quorum and a DC."""
        names = names or [h.name for h in self.hosts]
        statuses = (self.mon(h) for h in self.hosts if h.name in names)
        return all(online_in(text) == sorted(names) and "partition with quorum" in text for text in statuses)

    def wait_complete(self, names=None, timeout=90):
        return L.wait_until(lambda: self.complete(names), timeout,
                            lambda: "%s online with quorum and a DC; crm_mon says:\n%s" % (
                                " ".join(names or ["all nodes"]), self.mon()))

    def shared_configuration(self):
        """Resources and constraints, the same on every node."""
        texts = {h.out("cibadmin", "-Q", "-l", "-o", "resources") +
                 h.out("cibadmin", "-Q", "-l", "-o", "constraints")
                 for h in self.hosts}
        expect(len(texts) == 1, "the nodes' configurations differ: %s" % texts)
        return texts.pop()

    def by_name(self, name):
        return next(h for h in self.hosts if h.name == name)

    def idle(self):
        """The host of the DC if that sees nothing to do now."""
        name = self.dc()
        dc = self.by_name(name) if name else None
        return dc if dc and "S_IDLE" in dc.run("crmadmin", "-S", name, check=False).stdout else None

    def at_rest(self):
        """The DC is idle, and what the CIB asks for is done. With a short timeout, Quorate looks at once."""
        dc = self.idle()
        return dc and any(dc.run("crm_resource", "--wait", "--timeout=" + limit, check=False).returncode == 0
                          for limit in ("1ms", "60s"))

    def wait_rest(self, timeout=120):
        L.wait_until(self.at_rest, timeout, lambda: "the cluster to come to rest; crm_mon says:\n" +
                     self.mon())

    # ---- the service ----

    def load_example(self, host):
        with open(os.path.join(EXAMPLES, "web-cluster.xml")) as f:
            host.write("/root/web-cluster.xml", f.read())
        host.run("cibadmin", "-M", "-c", "-o", "configuration", "-x", "/root/web-cluster.xml")

    def load_example_with_crmsh(self, host):
        """The same, as a user of Debian's crmsh does it."""
        with open(os.path.join(EXAMPLES, "web-cluster.crm")) as f:
            host.write("/root/web-cluster.crm", f.read())
        host.run("crm", "configure", "load", "update", "/root/web-cluster.crm")

    def page(self):
        """Name of the host that serves the page through the virtual address, or None."""
        with contextlib.closing(http.client.HTTPConnection(VIP, timeout=2)) as server:
            try:
                with L.network_of(self.lab.hub):
                    server.connect()
                server.request("GET", "/")
                served = re.search(r"served by ([^<]*)", server.getresponse().read().decode(errors="replace"))
            except (OSError, http.client.HTTPException):
                return None
        return served and served[1]

    def wait_page(self, names, timeout=60):
        """Seconds until the page comes from one of these hosts."""
        return L.wait_until(lambda: self.page() in names, timeout,
                            lambda: "the web page from %s; crm_mon says:\n%s" %
                            (" or ".join(names), self.mon()), interval=0.2)

    def copies(self):
        """Hosts on which the address or the web server runs: pairs (address holders, web servers)."""
        addresses, servers = [], []
        for h in self.up_hosts():
            if VIP + "/" in h.out("ip", "-o", "-4", "addr", "show", "dev", "eth0"):
                addresses.append(h.name)
            if h.pids("apache2"):
                servers.append(h.name)
        return addresses, servers
