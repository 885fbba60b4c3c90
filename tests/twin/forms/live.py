"""A small lab cluster of one stack, whose fence device cuts no power."""
import concurrent.futures
import xml.etree.ElementTree as ET

from lib import cibs
from lib.hosts import cluster
from lib.hosts import lab as L
import setting


def side_by_side(*calls):
    with concurrent.futures.ThreadPoolExecutor(len(calls)) as pool:
        return list(pool.map(lambda call: call(), calls))


def cib_of(host):
    return ET.fromstring(host.out("cibadmin", "--query"))


def boot(name, stacks, build, configuration):
    """The first two hosts are the members. Their stack does not run yet."""
    c = cluster.Cluster(L.new_lab(name, stacks, build))
    L.configure_corosync(c.hosts[:2], extra_totem="    token: 8000\n", extra_quorum="    two_node: 1\n",
                         links=1)
    c.boot()
    for host in c.hosts[:2]:
        host.write("/usr/sbin/fence_dummy", setting.FENCE_AGENT, 0o755)
        cluster.store_cib(host, cibs.document(configuration))
    return c


def start(c):
    """The first node becomes the DC."""
    for host in c.hosts[:2]:
        host.run("systemctl", "start", "corosync")
    c.start_stack(c.hosts[:1])
    L.wait_until(lambda: "DC: node1" in c.mon(), 120, "a DC")
    c.start_stack(c.hosts[1:2])
    c.wait_complete(setting.NODES, 120)
    c.wait_rest()
