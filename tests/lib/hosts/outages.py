"""A service behind an address on two hosts, with the operations that pcs writes, and a client that notes
when it is away."""
import contextlib
import socket
import threading
import time
import xml.etree.ElementTree as ET

from lib import cibs
from lib.hosts import cluster
from lib.hosts import lab as L

# It answers any request with 200. Its first argument is the Type= of its unit.
SERVER = r"""#!/usr/bin/python3 -S
import os, socket, sys
kind, port = sys.argv[1], int(sys.argv[2])
listener = socket.create_server(("", port), backlog=512)
if kind == "forking" and os.fork():
    os._exit(0)
if kind == "notify":
    socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(b"READY=1", os.environ["NOTIFY_SOCKET"])
while True:
    try:
        with listener.accept()[0] as client:
            client.settimeout(1)
            client.recv(4096)
            client.sendall(b"HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n")
    except OSError:
        pass
"""
UNITS = {"simple1": 8001, "simple2": 8002, "simple3": 8003, "notify1": 8004, "notify2": 8005,
         "notify3": 8006, "forking1": 8007}
LOOK_S = 0.02
PATIENCE_S = 0.2  # for one answer


def operations(name, interval, monitor, start, stop):
    return (cibs.op(name, "monitor", f"{interval}s", timeout=f"{monitor}s") +
            cibs.op(name, "start", timeout=f"{start}s") + cibs.op(name, "stop", timeout=f"{stop}s"))


def address(interval=10, name="ip", ip=cluster.VIP, netmask=24, **more):
    return cibs.primitive(name, "ocf:heartbeat:IPaddr2", {"ip": ip, "cidr_netmask": netmask, **more},
                          ops=operations(name, interval, 20, 20, 20))


def apache(interval=10):
    return cibs.primitive("web", "ocf:heartbeat:apache",
                          {"configfile": "/etc/apache2/apache2.conf",
                           "statusurl": "http://127.0.0.1/server-status"},
                          ops=operations("web", interval, 20, 40, 60))


def unit(name, checked=False):
    check = {"health-check": f"http://127.0.0.1:{UNITS[name]}/"} if checked else None
    return cibs.primitive(name, "systemd:" + name, meta=check, ops=operations(name, 60, 100, 100, 100))


class Site(cluster.Cluster):
    """Without fencing, since no node fails."""

    def start(self, prepare=lambda host: None):
        self.configure(extra_totem="    token: 8000\n",
                       extra_quorum="    two_node: 1\n" * (len(self.hosts) == 2))
        for host in self.hosts:
            host.write("/opt/server", SERVER, 0o755)
            for name, port in UNITS.items():
                host.write(f"/etc/systemd/system/{name}.service",
                           f"[Service]\nType={name[:-1]}\nExecStart=/opt/server {name[:-1]} {port}\n")
            prepare(host)
        self.boot()
        for host in self.hosts:
            cluster.store_cib(host, cluster.FIRST_CIB)
            host.run("mkdir", "-p", "/run/apache2")  # the agent of Debian's testing release cannot make it
        self.start_stack(self.hosts)
        self.wait_complete(timeout=120)

    def serve(self, resources, constraints=""):
        """In the place of all earlier resources."""
        for section, inner in ("constraints", ""), ("resources", ""), ("resources", resources), \
                ("constraints", constraints):
            self.hosts[0].run("cibadmin", "-R", "-o", section, "-X", cibs.element(section, inner))
            self.wait_rest()

    def clean_up(self):
        self.wait_rest()
        self.hosts[0].run("crm_resource", "--cleanup")
        L.wait_until(lambda: not self.fail_counts(), 60, "the cleanup")
        self.wait_rest()

    def fail_counts(self):
        """{(resource, node): count}"""
        status = ET.fromstring(self.hosts[0].out("cibadmin", "-Q", "-o", "status"))
        return {(pair.get("name").removeprefix("fail-count-").partition("#")[0], node.get("uname")):
                pair.get("value") for node in status for pair in node.iter("nvpair")
                if pair.get("name").startswith("fail-count-")}

    def host_of(self, resource):
        return self.by_name(self.hosts[0].out("crm_resource", "-Q", "--locate", "-r", resource).split()[-1])


class Client(threading.Thread):
    """It asks each port for a page, fifty times a second while they answer."""

    def __init__(self, site, ports):
        super().__init__(daemon=True)
        self.hub, self.ports = site.lab.hub, ports
        self.first_miss = self.back = None
        self.is_served = self.ended = False

    def answers(self, port):
        with contextlib.suppress(OSError), socket.create_connection((cluster.VIP, port), PATIENCE_S) as link:
            link.sendall(b"HEAD / HTTP/1.0\r\n\r\n")
            return link.recv(5) == b"HTTP/"
        return False

    def run(self):
        with L.network_of(self.hub):
            while not self.ended:
                asked = time.monotonic()
                served = all(map(self.answers, self.ports))
                if not served:
                    self.first_miss, self.back = self.first_miss or asked, None
                elif not self.is_served:
                    self.back = time.monotonic()
                self.is_served = served
                time.sleep(LOOK_S)

    def __enter__(self):
        self.start()
        L.wait_until(lambda: self.is_served, 60, "the service")
        return self

    def __exit__(self, *_):
        self.ended = True

    def outage(self, fault):
        """Seconds from the first request that fails after fault() until all have been answered for 1 s."""
        def is_over():
            back = self.back
            return self.first_miss and back and time.monotonic() - back > 1
        self.first_miss = None
        fault()
        L.wait_until(is_over, 60, "the service to go and come back", interval=0.1)
        return self.back - self.first_miss
