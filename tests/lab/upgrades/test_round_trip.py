#!/usr/bin/env python3
# check: rest long, 900 s
"""Three nodes with a web service and fencing move to Quorate's packages and back, one after the other, by the
commands of doc/guide/migration.md (TAP). They come from Debian 13, from Debian 12 and from the previous
release. Parameters and descriptions have characters that these versions spell differently in their digests.
"""
import collections
import glob
import os
import re
import shutil
import xml.etree.ElementTree as ET

from lib import releases, tap, tree
from lib.hosts import cluster, debian13, labtest, roots
from lib.hosts import lab as L
from lib.hosts.fenced import PORT_A, device
from lib.hosts.guide import commands
from lib.hosts.migration import Migration
from lib.hosts.packages import DEBIANS, INSTALL, SERVICE
from lib.hosts.power import PowerSwitch
from lib.hosts.source import Source, packaged_release
from lib.tap import expect

NAME = "t-trip"
RELEASE = releases.previous().version
FOLDER = "/packages"            # on the hosts, which have no way out: all that apt will need
ARCHIVES = ["-o", "Dir::Cache::archives=" + FOLDER]
ASCII_FIRST = """the shop's "best" <tea & cake>, à la Zoë"""
ASCII_LAST = """Zoë's "café" & <bar>"""
OPERATION = re.compile(r"Result of (start|stop|reload|reload-agent) operation for (\S+) on (\S+): ")

# packages: what apt installs to get it; way_back: the guide's command; texts: for the configuration
Origin = collections.namedtuple("Origin", "title release packages way_back texts")
TO_DEBIAN = "apt install corosync"
ORIGINS = {
    "debian13": Origin("Debian 13", "trixie", DEBIANS, TO_DEBIAN, (ASCII_FIRST, ASCII_LAST)),
    # Pacemaker 2.1.5 stops escaping at the first non-ASCII letter, and cannot read the result itself
    "debian12": Origin("Debian 12", "bookworm", DEBIANS, TO_DEBIAN, (ASCII_FIRST,)),
    RELEASE: Origin("release " + RELEASE, "bookworm", [FOLDER + "/earlier/quorate_0.deb"],
                    "apt install --allow-downgrades", (ASCII_FIRST, ASCII_LAST)),
}


def guide(first, count=1):
    """So many commands of the page, from the first that begins with this."""
    typed = [command.text for command in commands("guide/migration.md")]
    at = next(k for k, command in enumerate(typed) if command.startswith(first))
    return typed[at:at + count]


def add_set(parent, tag, name, values):
    nvset = ET.SubElement(parent, tag, id=name)
    for number, (key, value) in enumerate(values.items()):
        ET.SubElement(nvset, "nvpair", id="%s-%d" % (name, number), name=key, value=value)


def service(texts):
    """The example with a fence device and the texts in every resource. Nothing moves back by itself."""
    config = ET.parse(os.path.join(cluster.EXAMPLES, "web-cluster.xml")).getroot()
    config.find(".//nvpair[@name='stonith-enabled']").set("value", "true")
    config.find("resources").append(ET.fromstring(device("pdu", ipport=PORT_A)))
    add_set(ET.SubElement(config, "rsc_defaults"), "meta_attributes", "stay", {"resource-stickiness": "1000"})
    for primitive in list(config.iter("primitive")):
        values = {"note%d" % number: text for number, text in enumerate(texts)}
        if primitive.get("id") == "web":
            values["testregex"] = "|".join(["</ *html *>", *texts])
        primitive.set("description", texts[-1])
        add_set(primitive, "instance_attributes", primitive.get("id") + "-texts", values)
    return ET.tostring(config, encoding="unicode")


def configured(host):
    """The schema and the configuration, without the DC's version and the empty sets that a standby leaves."""
    cib = ET.fromstring(host.out("sh", "-c", "cibadmin -Q -l 2>/dev/null"))
    config = cib.find("configuration")
    for nvset in config.iter("cluster_property_set"):
        nvset[:] = [pair for pair in nvset if pair.get("name") != "dc-version"]
    for node in config.iter("node"):
        node[:] = [nvset for nvset in node if len(nvset)]
    return cib.get("validate-with") + "\n" + ET.canonicalize(ET.tostring(config), strip_text=True)


def copy_package(folder, to):
    package = max(glob.glob(os.path.join(folder, "quorate_*.deb")), default=None)
    expect(package, "no package quorate in %s: run ./package" % folder)
    os.makedirs(os.path.dirname(to), exist_ok=True)
    shutil.copy(package, to)


class RoundTrip(Migration):
    def __init__(self, origin, packages, earlier, work):
        super().__init__(None, NAME)
        self.origin, self.packages, self.earlier = origin, packages, earlier
        self.layer, self.lowers = os.path.join(work, "hosts"), None
        self.switch, self.counted = None, collections.Counter()

    def prepare(self):
        newer = self.origin.release == debian13.RELEASE
        self.lowers = debian13.folders("debian13") if newer else [roots.bare_root(self.origin.release)]
        with roots.layer(self.layer, *self.lowers) as root:
            package = FOLDER + "/quorate_1.deb"
            copy_package(self.packages, root + package)
            if self.origin.packages != DEBIANS:
                earlier = self.earlier or packaged_release(releases.previous().commit)
                copy_package(earlier, root + self.origin.packages[0])
            roots.apt(root, "update")
            roots.apt(root, "--no-install-recommends", "install", *self.origin.packages, *SERVICE)
            replaced = re.findall(r"(?m)^Remv (\S+)", roots.apt(root, "-s", "install", package).stdout)
            for wanted in ([package], ["--reinstall", *replaced]):
                roots.apt(root, *ARCHIVES, "--no-install-recommends", "-d", "install", *wanted)
            shutil.copy(tree.source("tests/lab/agents/fence_lab"), root + "/usr/sbin")

    def create(self):
        self.lab.create(["none"] * 3, roots=[[self.layer, *self.lowers]] * 3)
        self.switch = PowerSwitch(self.lab, PORT_A, cluster.Cluster.start_stack)

    def load(self):
        host = self.c.hosts[0]
        host.write("/root/service.xml", service(self.origin.texts))
        host.run("cibadmin", "-M", "-c", "-o", "configuration", "-x", "/root/service.xml")
        self.wait_running(self.c.hosts)
        self.new_operations()

    def down(self):
        if self.user:
            self.user.end.set()
            self.user.join()
        self.user = self.switch = self.c = None
        self.lab.down()
        shutil.rmtree(self.layer, ignore_errors=True)

    # ---- what the cluster does ----

    def configuration(self):
        texts = {configured(h) for h in self.c.hosts}
        expect(len(texts) == 1, "the nodes' configurations differ:\n" + "\n".join(texts))
        return texts.pop()

    def running(self):
        """Pairs of resource and node."""
        status = ET.fromstring(self.c.hosts[0].sh("crm_mon --output-as=xml 2>/dev/null").stdout)
        return {(rsc.get("id"), node.get("name"))
                for rsc in status.iterfind("resources//resource") for node in rsc.iter("node")}

    def wait_running(self, hosts):
        wanted = sorted(["pdu", "vip", "web"] + ["ping"] * len(hosts))
        L.wait_until(lambda: sorted(rsc for rsc, _ in self.running()) == wanted, 60, "all resources to run",
                     interval=1)
        self.c.wait_page([h.name for h in hosts])
        self.c.wait_rest()

    def new_operations(self):
        """(action, resource, node) of all that was started, stopped or reloaded since the last call."""
        logs = "".join(h.read("/var/log/pacemaker/pacemaker.log") for h in self.c.hosts)
        logged = collections.Counter(OPERATION.findall(logs))
        new, self.counted = logged - self.counted, logged
        return sorted(new.elements())

    def expect_operations(self, wanted):
        done = self.new_operations()
        expect(done == sorted(wanted), "operations were %s instead of %s" % (done, sorted(wanted)))

    def is_unharmed(self):
        expect(not self.switch.requests, "fencing: %s" % self.switch.requests)
        expect("Failed" not in self.c.mon(), "an action has failed")
        for h in self.c.hosts:
            aside = glob.glob(h.path("/var/lib/pacemaker/cib/cib.auto.*"))
            expect(not aside, "%s has set its stored CIB aside: %s" % (h.name, aside))
        now = self.configuration()
        expect(now == self.before, "the configuration was\n%s\nand is\n%s" % (self.before, now))

    # ---- what the administrator does ----

    @staticmethod
    def type(host, command):
        """apt asks nothing, and takes its packages from the folder."""
        command = re.sub(r"^apt install", " ".join(INSTALL + ARCHIVES), command.replace("alpha", host.name))
        return host.sh("cd %s && %s" % (FOLDER, command), timeout=900).stdout

    @staticmethod
    def stack(host):
        """The package that has pacemakerd, with its version."""
        return host.sh("dpkg-query -W $(dpkg-query -S /usr/sbin/pacemakerd | cut -d: -f1)").stdout.split()

    def check(self):
        said = [self.type(self.c.hosts[0], command) for command in guide("dpkg -x", 2)][-1]
        tap.note(said)
        spelling = "note +spelling: " if self.origin.packages == DEBIANS else "ok +spelling: "
        for wanted in ("ok +DC: node", "ok +schema: pacemaker-", spelling, "ok +options: "):
            expect(re.search("(?m)^" + wanted, said), "no line " + wanted)

    def move_next(self, left, installation):
        """left: the hosts that are still to move. The DC moves last, so that each stack leads the other."""
        dc = self.c.dc()
        host = min(left, key=lambda h: h.name == dc)
        left.remove(host)
        standby, stop, _, start, status, online = guide("crm_standby -v on", 6)
        before, old_stack = self.running(), self.stack(host)
        self.type(host, standby)
        self.wait_running([h for h in self.c.hosts if h is not host])
        moved = [("stop", rsc, node) for rsc, node in before if node == host.name] + \
                [("start", rsc, node) for rsc, node in self.running() - before]
        servers = [h.pids("apache2")[-1:] for h in self.c.hosts]        # the oldest process
        for command in (stop, installation, start):
            self.type(host, command)
        L.wait_until(lambda: re.search(r"(?s)with quorum.*Node %s: standby" % host.name,
                                       self.type(host, status)), 90, host.name + " to join", interval=1)
        self.type(host, online)
        self.c.wait_complete()
        self.wait_running(self.c.hosts)
        tap.note("%s has %s; the DC is %s" % (host.name, " ".join(self.stack(host)), self.c.dc()))
        self.expect_operations(moved + [("start", "ping", host.name)])
        expect(self.stack(host) != old_stack, "the package was not replaced")
        expect(all(set(pid) <= set(h.pids("apache2")) for h, pid in zip(self.c.hosts, servers)),
               "the web server was restarted")
        self.is_unharmed()

    def moves(self, what, installation):
        left = []

        def move():
            left[:] = left or self.c.hosts
            self.move_next(left, guide(installation)[0])
        return [("the %s node moves %s" % (which, what), move) for which in ("first", "second", "last")]

    def finish(self):
        try:
            self.c.wait_rest()
            self.expect_operations([])
            self.is_unharmed()
            expect([len(names) for names in self.c.copies()] == [1, 1], "copies: %s" % (self.c.copies(),))
            tap.note("the page was away for %.1f s at most, %d answers" %
                     (self.user.longest, self.user.answers))
        finally:
            self.down()

    def steps(self):
        steps = [("hosts have both sets of packages at hand", self.prepare),
                 ("three of them run the web service with fencing", self.start),
                 ("quorate-check finds no problem", self.check),
                 *self.moves("to Quorate", "apt install ./quorate_"),
                 *self.moves("back", self.origin.way_back),
                 ("the service runs once, with the same configuration, and no node was fenced", self.finish)]
        return [("%s: %s" % (self.origin.title, name), step) for name, step in steps]


def parts(args):
    names, work = args.origin or list(ORIGINS), labtest.work_folder(NAME)
    source = Source(debian13.RELEASE, work)
    builds = [source] if "debian13" in names and not args.later else []
    packages = {"bookworm": args.packages, debian13.RELEASE: args.later or source.packages}
    return builds + [RoundTrip(ORIGINS[name], packages[ORIGINS[name].release], args.earlier, work)
                     for name in names]


if __name__ == "__main__":
    parser = labtest.parser()
    parser.add_argument("--packages", default=os.path.join(tree.BUILD, "packages"), help="made on Debian 12")
    parser.add_argument("--origin", choices=ORIGINS, action="append", help="instead of all three")
    parser.add_argument("--later", help="the packages made on Debian 13; else the test makes them")
    parser.add_argument("--earlier", help="the packages of release %s; else the test makes them" % RELEASE)
    labtest.main(parts, parser, set_up=2)
