"""Which devices the fencer of each stack registers from one CIB. The fencers take turns on a node that has
Quorate's corosync and CIB manager. Needs the namespaces of tests/interop/private.sh."""
import contextlib
import os
import random
import re
import subprocess
import xml.etree.ElementTree as ET

from lib.hosts import lab as L
import locations
from lib.twin import stacks
from cibs import NODES

HERE = NODES[0]
RING = ("totem {", "version: 2", "cluster_name: twin", "transport: udpu", "}",
        "nodelist {", "node {", "nodeid: 1", "name: " + HERE, "ring0_addr: 127.0.0.1", "}", "}", "")
METADATA = '<resource-agent name="fence_twin"><parameters/><actions><action name="off"/></actions>' \
    '</resource-agent>'


@contextlib.contextmanager
def running(command):
    with subprocess.Popen("%s >/dev/null 2>&1" % command, shell=True) as process:
        try:
            yield
        finally:
            process.terminate()


class Fencers:
    def __init__(self, by_name):
        self.stacks, self.epoch, self.compared = by_name, 0, 0

    def tool(self, command, **options):
        return L.run("sh", "-c", self.stacks["Quorate"].start("usr/sbin/" + command), **options).stdout

    @contextlib.contextmanager
    def node(self):
        for folder in "/etc/corosync", "/var/lib/corosync", "/var/lib/pacemaker/cib":
            os.makedirs(folder, exist_ok=True)
        with open("/etc/corosync/corosync.conf", "w", encoding="utf8") as f:
            f.write("\n".join(RING))
        stacks.write_script("/usr/sbin/fence_twin", "cat >/dev/null; echo '%s'" % METADATA)
        start = self.stacks["Quorate"].start
        with running(start("usr/sbin/corosync -f")), running(start("usr/lib/pacemaker/pacemaker-based -s")):
            L.wait_until(lambda: self.tool("corosync-cpgtool") is not None and self.tool("cibadmin -Q"), 30,
                         "corosync and the CIB manager")
            yield

    def listed(self, option):
        """Upstream calls a cloned device by its first instance."""
        return set(re.findall(r"^(dev\d+|%s)(?::0)?$" % locations.LAST, self.tool("stonith_admin " + option),
                              re.MULTILINE))

    def devices(self, stack):
        """{device: its targets}"""
        with running(stack.start("usr/lib*/pacemaker/pacemaker-fenced")):
            L.wait_until(lambda: locations.LAST in self.listed("-L"), 30, "the fencer of " + stack.name, 0.02)
            reaching = {target: self.listed("-l " + target) for target in locations.TARGETS}
            return {device: [target for target in reaching if device in reaching[target]]
                    for device in self.listed("-L")}

    def differences(self, cib):
        """Where the upstream versions disagree on a device, either is right."""
        self.epoch += 1
        cib.set("admin_epoch", str(self.epoch))
        self.tool("cibadmin --replace --xml-pipe", input=ET.tostring(cib, "unicode"))
        found = {name: self.devices(stack) for name, stack in self.stacks.items()}
        for device in sorted(set().union(*found.values())):
            self.compared += 1
            views = {name: devices.get(device, "not registered") for name, devices in found.items()}
            if views["Quorate"] not in [view for name, view in views.items() if name != "Quorate"]:
                yield "%s on %s: %s" % (device, HERE, "; ".join("%s: %s" % view for view in views.items()))

    def run_seed(self, seed):
        """What differs on the first node that has a difference, and the CIB. The nodes exchange their names,
        so that each is the local one in turn."""
        for turn in range(len(NODES)):
            cib = locations.Maker(random.Random(seed), NODES[turn:] + NODES[:turn]).cib()
            found = list(self.differences(cib))
            if found:
                return found + [ET.tostring(cib, "unicode")]
        return []
