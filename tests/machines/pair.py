"""What the tests on machines share: a cluster of two, with management controllers and writers, and perhaps a
third machine outside it."""
import concurrent.futures
import functools
import time
import xml.etree.ElementTree as ET

from lib import tap
from lib.hosts import bmc, guide, labtest, machine, power
from lib.hosts import lab as L
from lib.tap import expect

import records

SWITCH_PORT, IPMI_PORT = 7001, 623
BMC_ADDRESS = machine.CONTROL_NET + ".10"   # and the host's number
NAMES = {r"192\.168\.9\.": BMC_ADDRESS, r"\b10\.0\.0\.": L.NET[1] + ".",
         "/dev/disk/by-id/own-disk": machine.disk("data"), "/dev/disk/by-id/small-disk": machine.disk("sbd"),
         "/dev/disk/by-id/large-disk": machine.disk("shared")}
WRITER = '<primitive id="writer" class="ocf" provider="lab" type="Writer"><instance_attributes id="w">' \
    '<nvpair id="w-file" name="file" value="/srv/data/records"/></instance_attributes></primitive>'


def wait(condition, what, seconds=120):
    """Each look costs an emulated processor much of a second."""
    return L.wait_until(condition, seconds, what, interval=1.5)


def each(hosts, function):
    with concurrent.futures.ThreadPoolExecutor() as pool:
        return list(pool.map(function, hosts))


def succeeds(host, script):
    return host.sh(script, check=False).returncode == 0


class Pair:
    def __init__(self, args, name, third=False):
        self.args, self.count = args, 2 + third
        self.lab, self.ours = L.Lab(name), args.stack == "ours"
        self.nodes = []

    def create(self):
        self.lab.down()
        self.lab.create([self.args.stack] * self.count, self.args.build, tap.note, machines=True)
        hosts = self.lab.hosts()
        self.nodes, self.third = hosts[:2], hosts[2] if hosts[2:] else None
        self.one, self.two = self.nodes
        self.switch = power.PowerSwitch(self.lab, SWITCH_PORT, lambda hosts: None)
        self.controllers = {}
        for h in self.nodes:
            address = BMC_ADDRESS + str(h.number)
            self.lab.on_hub("ip", "address", "add", address + "/24", "dev", "br2")
            self.controllers[h.name] = self.lab.cleanup.enter_context(
                bmc.controller(self.lab, h.name, address, IPMI_PORT, SWITCH_PORT))
        self.records = records.Records(self.lab)
        L.configure_corosync(self.nodes, cluster_name="web", links=1, extra_totem="    token: 8000\n",
                             extra_quorum="    two_node: 1\n")
        for h in hosts:
            records.install(h)
        for h in self.nodes:
            with h.system_disk() as root:
                L.run("chroot", root, "systemctl", "enable", "corosync", "pacemaker")

    def boot(self):
        each(self.lab.hosts(), lambda h: h.boot())
        self.wait_complete()

    def start(self):
        self.create()
        self.boot()

    def other(self, host):
        return self.two if host is self.one else self.one

    # ---- the guide ----

    def type_in(self, page, *headings, names=None):
        """Types these sections of a page, or all of it."""
        recipe = guide.Recipe("guide/" + page, self.nodes, {**NAMES, **(names or {})}, others=[self.third])
        for command in recipe.commands:
            if not headings or command.section in headings:
                if command.text.startswith("stonith_admin --reboot"):
                    self.wait_rest()
                    each(self.nodes, lambda h: h.run("sync"))
                recipe.type(command)
                if command.text == "crm_resource --wait":
                    self.expect_no_failures()
        # an administrator takes longer than the kernel keeps what was typed in memory
        each(self.nodes, lambda h: succeeds(h, "sync"))
        self.wait_rest()

    def fence_through_ipmi(self):
        self.type_in("two-nodes.md", "Power through IPMI")

    def fence_through_sbd(self):
        self.type_in("sbd.md", "Install sbd", "With a shared disk", names={' node3"': '"'})

    def load(self, text):
        """Adds to the configuration, in the syntax of crmsh."""
        self.one.write("/root/more.crm", text)
        self.one.run("crm", "configure", "load", "update", "/root/more.crm")
        self.wait_rest()

    def add_writer(self, group):
        self.one.run("cibadmin", "--modify", "--scope", "resources", "--xml-text",
                     '<group id="%s">%s</group>' % (group, WRITER))
        self.wait_rest()

    # ---- what the cluster says ----

    @staticmethod
    def status(host):
        done = host.run("crm_mon", "--output-as=xml", "--inactive", check=False)
        return ET.fromstring(done.stdout if done.returncode == 0 else "<none/>")

    def online(self, host):
        return [node.get("name") for node in self.status(host).iterfind("nodes/node[@online='true']")
                if node.get("pending") == node.get("unclean") == "false"]

    def dc(self):
        name = self.status(self.one).find("summary/current_dc").get("name")
        return next(h for h in self.nodes if h.name == name)

    def host_of(self, resource):
        node = self.status(self.one).find(".//resource[@id='%s']/node" % resource)
        expect(node is not None, resource + " does not run")
        return next(h for h in self.nodes if h.name == node.get("name"))

    def wait_complete(self):
        wait(lambda: all(len(self.online(h)) == 2 for h in self.nodes), "both nodes to be online")

    def wait_rest(self, host=None):
        (host or self.one).run("crm_resource", "--wait", "--timeout=400s")

    def wait_back(self):
        """Both nodes are members again, nothing is left to do, and nothing has failed."""
        self.wait_complete()
        self.wait_rest()
        self.expect_no_failures()

    def check_steps(self):
        return [("the check finds nothing", lambda: guide.expect_no_findings(self.nodes))] * self.ours

    def expect_no_failures(self):
        failed = [f.attrib for f in self.status(self.one).iterfind("failures/failure")]
        expect(not failed, "actions have failed: %s" % failed)

    def incidents(self, host, since):
        """The incidents that began after that time."""
        listed = ET.fromstring(host.out("crm_incidents", "--output-as=xml"))
        return [incident for incident in listed.iter("incident") if int(incident.get("end")) >= since]

    # ---- faults ----

    def was_reset(self, host, since):
        return any(at >= since for at in host.events("RESET"))

    def switched(self, since):
        """The nodes whose power was cut through IPMI after that time."""
        since += time.monotonic() - time.time()
        return [name for at, action, name in self.switch.requests if action == "off" and at >= since]

    def tell_pause(self, host, since):
        tap.note("%s wrote nothing for %.0f s" % (host.name, self.records.longest_pause(host, since)))

    def report(self):
        show = "crm_mon -1rf; journalctl -b -p notice -n 60 -o short --no-hostname | cut -c1-220"
        return "".join("%s:\n%s" % (h.name, h.run("timeout", "60", "sh", "-c", show, check=False).stdout)
                       for h in self.nodes if h.running())


class InOrder:
    """Each step of a test needs the one before it, so they end at the first failure."""

    def __init__(self, test):
        self.test, self.broken, self.reported = test, False, False

    def take(self, step):
        expect(not self.broken, "not run, because of an earlier failure")
        self.broken, began = True, time.monotonic()
        step()
        self.broken = False
        tap.note("%.0f s" % (time.monotonic() - began))

    def steps(self):
        return [(name, functools.partial(self.take, step)) for name, step in self.test.steps()]

    def report(self):
        first, self.reported = not self.reported, True
        return self.test.report() if first else ""


def main(kind, name, options=None, **more):
    """labtest.main() for a subclass of Pair."""
    options = options or labtest.parser()
    options.add_argument("--stack", choices=("ours", "debian"), default="ours",
                         help="debian: upstream's stack")
    labtest.main(lambda args: InOrder(kind(args, name, **more)), options)
