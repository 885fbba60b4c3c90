"""What upstream's fencers need to run beside Quorate's."""
import contextlib
import os
import subprocess

from lib import tap, tree, upstream
from lib.hosts import lab as L

PRIVATE = ["bash", tree.source("tests/interop/private.sh")]
RELEASES = ("bookworm", "trixie")
COROSYNC_CONF = """totem {
    version: 2
    cluster_name: test
    transport: udpu
}
nodelist {
    node {
        ring0_addr: 127.0.0.1
        name: near
        nodeid: 1
    }
}
"""


def prepare():
    """Skips the test if it cannot run here. Fetches the packages, for there is no network later."""
    if subprocess.run(PRIVATE + ["true"], check=False).returncode == 77:
        tap.skip_all("needs root and namespaces")
    for release in RELEASES:
        upstream.root(release)


@contextlib.contextmanager
def daemon(*command):
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.terminate()


@contextlib.contextmanager
def corosync():
    """Pacemaker 3.0's fencer does not start without one."""
    for folder in ("/etc/corosync", "/var/lib/corosync"):
        os.makedirs(folder, exist_ok=True)
    with open("/etc/corosync/corosync.conf", "w") as f:
        f.write(COROSYNC_CONF)
    with subprocess.Popen([tree.named("corosync"), "-f"], stderr=subprocess.DEVNULL) as daemon:
        try:
            L.wait_until(lambda: L.run(tree.named("corosync-cpgtool")), 30, "Corosync")
            yield
        finally:
            daemon.terminate()
