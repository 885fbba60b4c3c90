"""Quorate's Debian packages on bare hosts: the steps from their installation to their removal."""
import contextlib
import glob
import os
import re
import shutil

from lib.hosts import cluster, roots
from lib.hosts import lab as L
from lib.tap import expect

NAME = "t-packages"
# what depends on the packages whose places ours take
DEPENDENTS = ["crmsh", "pcs", "sbd", "booth-pacemaker", "dlm-controld", "corosync-qdevice"]
SERVICE = ["apache2", "curl", "iputils-ping"]
DEBIANS = ["corosync", "pacemaker", "pacemaker-cli-utils"]
# settings stay as they are, which is what Enter answers
INSTALL = roots.APT + ["-o", "Dpkg::Options::=--force-confold", "--no-install-recommends", "install"]


def newer(package, folder):
    """The same package with a later version."""
    work = os.path.join(folder, "newer")
    L.run("dpkg-deb", "-R", package, work)
    with open(work + "/DEBIAN/control") as f:
        control = re.sub(r"^Version: (.*)$", r"Version: \1+newer", f.read(), flags=re.M)
    with open(work + "/DEBIAN/control", "w") as f:
        f.write(control)
    L.run("dpkg-deb", "-Znone", "-b", work, os.path.join(folder, "newer.deb"))
    shutil.rmtree(work)


class Packages:
    def __init__(self, packages, release, work):
        self.packages, self.release, self.work = packages, release, work
        self.layer = os.path.join(work, "layer-" + release)
        self.chroots = contextlib.ExitStack()           # left before hosts use its layer
        self.bare = self.root = None
        self.lab, self.c, self.before = L.Lab(NAME), None, None

    def down(self):
        self.chroots.close()
        self.lab.down()
        shutil.rmtree(self.layer, ignore_errors=True)

    # ---- in a chroot ----

    def chroot(self, *command):
        return L.run("chroot", self.root, *command).stdout

    def states(self, *names):
        """Which of the packages are installed."""
        listed = L.run("chroot", self.root, "dpkg-query", "-W", "-f", "${Package} ${db:Status-Status}\n",
                       *names, check=False).stdout
        return sorted(line.split()[0] for line in listed.splitlines() if line.endswith(" installed"))

    def install(self):
        package = max(glob.glob(os.path.join(self.packages, "quorate_*.deb")), default=None)
        if not package:
            raise L.LabError("no package quorate in %s: run ./package" % self.packages)
        self.bare = roots.bare_root(self.release)
        self.root = self.chroots.enter_context(roots.layer(self.layer, self.bare))
        os.makedirs(self.root + "/packages")
        shutil.copy(package, self.root + "/packages/quorate.deb")
        newer(package, self.root + "/packages")
        roots.apt(self.root, "update")
        roots.apt(self.root, "--no-install-recommends", "install", "/packages/quorate.deb")
        expect(self.states("quorate") == ["quorate"], "it is not installed")
        self.chroot("crm_mon", "--version")
        self.chroot("quorate", "--help")
        self.chroot("ls", "/usr/share/man/man8/quorate.8.gz",
                    "/usr/share/bash-completion/completions/quorate")
        self.chroot("python3", "-c", "import ctypes; ctypes.CDLL('libstonithd.so.26').stonith_api_kick")
        self.chroot("sh", "-c", "test $(id -gn hacluster) = haclient && ! getent group hacluster")
        self.chroot("sh", "-c", "command -v bzip2")     # crm_report packs with it
        enabled = os.listdir(self.root + "/etc/systemd/system/multi-user.target.wants")
        expect({"corosync.service", "pacemaker.service"} <= set(enabled) and
               "pacemaker_remote.service" not in enabled, "enabled are " + " ".join(enabled))

    def debug_symbols(self):
        package = max(glob.glob(os.path.join(self.packages, "quorate-dbgsym_*.deb")), default=None)
        expect(package, "no package quorate-dbgsym in " + self.packages)
        known = L.run("dpkg-deb", "-f", package, "Build-Ids").stdout.split()
        for program in ("/usr/sbin/corosync", "/usr/lib/pacemaker/pacemaker-controld"):
            notes = L.run("readelf", "-n", self.root + program).stdout.split()
            expect(set(known) & set(notes), "it has no symbols for " + program)

    def web_view(self):
        package = max(glob.glob(os.path.join(self.packages, "quorate-web_*.deb")), default=None)
        if not package:
            raise L.LabError("no package quorate-web in %s: run ./package" % self.packages)
        shutil.copy(package, self.root + "/packages/web.deb")
        roots.apt(self.root, "--no-install-recommends", "install", "/packages/web.deb")
        os.unlink(self.root + "/packages/web.deb")
        self.chroot("quorate-web", "--help")
        enabled = os.listdir(self.root + "/etc/systemd/system/multi-user.target.wants")
        expect("quorate-web.service" not in enabled, "it is enabled")
        roots.apt(self.root, "--purge", "--auto-remove", "remove", "quorate-web")
        expect(self.states("quorate", "quorate-web") == ["quorate"], "it does not go alone")

    def apt_is_content(self):
        roots.apt(self.root, "check")
        for command in ("upgrade", "autoremove"):
            said = roots.apt(self.root, "-s", command).stdout
            expect("0 to remove" in said and "quorate" not in said, said)

    def dependents(self):
        roots.apt(self.root, "--no-install-recommends", "install", *DEPENDENTS, *SERVICE)
        expect(self.states("quorate", *DEPENDENTS) == sorted(["quorate"] + DEPENDENTS),
               "missing of them: %s" % self.states("quorate", *DEPENDENTS))
        expect(not self.states(*DEBIANS), "Debian's came: %s" % self.states(*DEBIANS))
        self.apt_is_content()
        # it is enabled and wants a watchdog: without one the cluster does not start
        self.chroot("systemctl", "disable", "sbd")

    def names(self):
        """As roles ask for them, twice. The later steps show that the way back is then open again."""
        source = self.root + "/etc/apt/sources.list.d/quorate.list"
        shutil.copytree(self.packages, self.root + "/srv/quorate")
        with open(source, "w") as f:
            f.write("deb [trusted=yes] file:/srv/quorate ./\n")
        roots.apt(self.root, "update")
        roots.apt(self.root, "--no-install-recommends", "install", *DEBIANS)
        expect(self.states("quorate", *DEBIANS) == sorted(["quorate"] + DEBIANS), "it is removed")
        expect(self.chroot("dpkg-query", "-S", "/usr/sbin/corosync").startswith("quorate:"), "it is replaced")
        said = roots.apt(self.root, "-s", "install", *DEBIANS).stdout
        expect("0 upgraded, 0 newly installed, 0 to remove" in said, said)
        self.apt_is_content()
        os.unlink(source)
        shutil.rmtree(self.root + "/srv/quorate")
        self.chroot("dpkg", "--remove", *DEBIANS)
        self.apt_is_content()

    def fetch_debians(self):
        """For later, when the hosts have no way out."""
        roots.apt(self.root, "-o", "Dir::Cache::archives=/packages", "--no-install-recommends", "-d",
                  "install", *DEBIANS)

    # ---- on running hosts ----

    def start(self):
        self.chroots.close()
        self.lab.down()
        self.lab.create(["none"] * 2, roots=[[self.layer, self.bare]] * 2)
        self.c = cluster.Cluster(self.lab)
        self.c.configure()
        for h in self.c.hosts:
            L.run("sh", "-c", 'mv "$0"/packages/*_*.deb "$0"/var/cache/apt/archives', h.root)
            for name in ("corosync.conf", "authkey"):
                h.remove("/etc/corosync/" + name)
        self.c.boot()
        self.first_installation(self.c.hosts[0])
        # as doc/guide/pcs.md says
        names = [h.name for h in self.c.hosts]
        for h in self.c.hosts:
            h.sh("echo hacluster:secret | chpasswd")
            h.run("systemctl", "enable", "--now", "pcsd")
        self.c.hosts[0].run("pcs", "host", "auth", *names, "-u", "hacluster", "-p", "secret")
        self.c.hosts[0].run("pcs", "cluster", "setup", "web", *names)
        self.c.hosts[0].run("pcs", "cluster", "start", "--all", "--wait=240")
        self.c.hosts[0].run("pcs", "cluster", "enable", "--all")
        self.c.wait_complete()

    @staticmethod
    def first_installation(host):
        """On a running host that has no corosync.conf yet there is nothing to start."""
        host.run("dpkg", "--remove", "--force-depends", "quorate")
        said = host.out("dpkg", "--force-unsafe-io", "-i", "/packages/quorate.deb", timeout=600)
        expect("failed" not in said, said)
        wanted = host.out("systemctl", "show", "--value", "-p", "Wants", "multi-user.target").split()
        at_boot = [unit for unit in wanted if re.match(r"corosync\.|pacemaker|quorate", unit)]
        expect({"corosync.service", "pacemaker.service"} <= set(at_boot), "a boot starts %s" % at_boot)
        # in one transaction, as at a boot; systemctl start would queue them one by one, in any order
        units = " ".join(at_boot)
        host.run("systemd-run", "--wait", "-p", "Wants=" + units, "-p", "After=" + units, "true")
        failed = host.out("systemctl", "list-units", "--failed", "--plain", "--no-legend", "corosync*",
                          "pacemaker*", "quorate*")
        expect(not failed, failed)
        expect(host.run("systemctl", "start", "pacemaker", check=False).returncode != 0,
               "a start succeeds although nothing runs")
        drop_in = "/run/systemd/system/corosync.service.d/site.conf"
        host.write("/root/site.conf", L.corosync_conf([host]))
        host.write("/root/drop-in",
                   "[Service]\nExecStartPre=cp /root/site.conf /etc/corosync/corosync.conf\n")
        host.sh("install -D /root/drop-in %s; systemctl daemon-reload; corosync-keygen" % drop_in)
        host.run("systemctl", "start", "corosync")
        host.run("systemctl", "is-active", "corosync")
        host.sh("systemctl stop corosync; rm %s /etc/corosync/corosync.conf /etc/corosync/authkey; "
                "systemctl daemon-reload" % drop_in)

    def service_with_crmsh(self):
        self.c.load_example_with_crmsh(self.c.hosts[0])
        self.c.wait_page(["node1"])
        self.before = self.configuration()

    def service_with_pcs(self):
        node1 = self.c.hosts[0]
        node1.run("pcs", "status")
        node1.run("pcs", "config")
        node1.run("pcs", "node", "standby", "node1")
        self.c.wait_page(["node2"])
        node1.run("pcs", "node", "unstandby", "node1")
        self.c.wait_page(["node1"])
        node1.run("pcs", "resource", "create", "extra", "ocf:pacemaker:Dummy", "--wait=240")
        node1.run("pcs", "resource", "delete", "extra")
        self.c.wait_rest()

    def sbd(self):
        """Its watcher of pacemaker, linked with Debian's libraries, finds the cluster healthy. Without a
        watchdog (-W twice); it would log that it wants to reset the host, and end (-Z twice)."""
        host, disk = self.c.hosts[0], os.path.join(self.work, "sbd.disk")
        with open(disk, "wb") as f:
            f.truncate(4 << 20)
        loop = L.run("losetup", "-f", "--show", disk).stdout.strip()
        try:
            number = os.stat(loop).st_rdev
            host.run("mknod", "/dev/sbd", "b", str(os.major(number)), str(os.minor(number)))
            host.run("sbd", "-d", "/dev/sbd", "create")
            host.run("sbd", "-vv", "-R", "-W", "-W", "-Z", "-Z", "-p", "/run/sbd.pid", "-d",
                     "/dev/sbd", "watch")
            L.wait_until(lambda: "pcmk is healthy" in self.sbd_log(host), 60, lambda: self.sbd_log(host))
            host.sh("kill $(cat /run/sbd.pid)")
            L.wait_until(lambda: not host.pids("sbd"), 20, "sbd to end")
        finally:
            L.run("losetup", "-d", loop)        # it goes when sbd has ended
            for pid in host.pids("sbd"):
                host.run("kill", "-9", str(pid), check=False)

    @staticmethod
    def sbd_log(host):
        return host.run("journalctl", "-q", "-o", "cat", "-t", "sbd", check=False).stdout

    def configuration(self):
        return self.c.shared_configuration()

    def upgrade(self):
        programs = ("corosync", "pacemakerd", "pacemaker-controld", "pacemaker-execd", "apache2")
        for h in self.c.hosts:
            before = [h.pids(p) for p in programs]
            said = h.out(*INSTALL, "/packages/newer.deb", timeout=600)
            expect([h.pids(p) for p in programs] == before, "programs were restarted:\n" + said)
            expect("+newer" in h.out("dpkg-query", "-W", "-f", "${Version}", "quorate"), said)
        expect(self.c.page() == "node1", "the page is away")

    def to_debians(self):
        for h in self.c.hosts:
            self.replace(h, "corosync", *DEBIANS)
        self.went_well()

    def to_ours(self):
        """As the guide says: apt removes Debian's agents before it stops the cluster that needs them."""
        if self.release != "bookworm":
            self.all_to_ours()
            return
        for h in self.c.hosts:
            h.run("crm_standby", "-v", "on", "-N", h.name)
            h.run("crm_resource", "--wait")
            h.run("systemctl", "stop", "pacemaker", "corosync")
            self.replace(h, "quorate", "/packages/newer.deb")
            h.run("crm_standby", "-D", "-N", h.name)
        self.went_well()

    def all_to_ours(self):
        """With the whole cluster stopped; test_round_trip.py moves Debian 13 node by node."""
        self.c.hosts[0].run("pcs", "cluster", "stop", "--all")
        said = [h.out(*INSTALL, "/packages/newer.deb", timeout=900) for h in self.c.hosts]
        for h, text in zip(self.c.hosts, said):
            self.is_back(h, "quorate", text)
        self.went_well()

    def replace(self, host, wanted, *packages):
        """Install the packages; the daemons are up again after it."""
        self.is_back(host, wanted, host.out(*INSTALL, *packages, timeout=900))

    def is_back(self, host, wanted, said):
        L.wait_until(lambda: "* Online:" in self.c.mon(host) and "OFFLINE" not in self.c.mon(host), 120,
                     lambda: "%s to be back after:\n%s\n%s" % (host.name, said, self.c.mon(host)))
        owner = host.out("dpkg-query", "-S", "/usr/sbin/corosync").split(":")[0]
        expect(owner == wanted, "corosync is of the package %s\n%s" % (owner, said))
        host.run("apt-get", "check")

    def went_well(self):
        self.c.wait_complete()
        self.c.wait_page(["node1"])
        after = self.configuration()
        expect(after == self.before, "the configuration changed:\n%s\n%s" % (self.before, after))

    def power_cycle(self):
        for h in self.c.hosts:
            h.power_off()
        self.c.boot()
        self.c.start_stack(self.c.hosts)
        self.c.wait_page(["node1"], timeout=120)
        expect(self.configuration() == self.before, "the configuration changed when all hosts lost power")

    def remove_and_purge(self):
        host = self.c.hosts[1]
        key, cib = "/etc/corosync/authkey", "/var/lib/pacemaker/cib/cib.xml"
        host.run("env", "DEBIAN_FRONTEND=noninteractive", "dpkg", "--remove", "--force-depends", "quorate")
        expect(not host.pids("corosync"), "corosync still runs")
        host.run("ls", key, cib, "/etc/corosync/corosync.conf")
        others = ["/etc/corosync/qnetd/nssdb/key4.db", "/etc/corosync/qdevice/net/nssdb/key4.db",
                  "/etc/corosync/uidgid.d/other", "/var/log/corosync/qnetd.log"]
        for path in others:
            host.sh("mkdir -p %s && touch %s" % (os.path.dirname(path), path))
        host.run("env", "DEBIAN_FRONTEND=noninteractive", "dpkg", "--purge", "--force-depends",
                 "quorate")
        left = host.run("ls", key, cib, check=False).stdout
        expect(left.count("No such file") == 2, left)
        host.run("ls", *others)
        self.c.wait_page(["node1"])

    def steps(self):
        return [("apt installs the stack on a bare host by one name", self.install),
                ("the debug symbols of its daemons are a package of their own", self.debug_symbols),
                ("the web view is a package of its own", self.web_view),
                ("apt-get check, upgrade and autoremove find nothing to do", self.apt_is_content),
                (" ".join(DEPENDENTS) + " keep it", self.dependents),
                ("asked for upstream's names, apt keeps it", self.names),
                ("Debian's packages can be had", self.fetch_debians),
                ("pcs makes a cluster of two hosts", self.start),
                ("crmsh configures the web service", self.service_with_crmsh),
                ("pcs works with it", self.service_with_pcs),
                ("sbd with a disk finds it healthy", self.sbd),
                ("an upgrade restarts nothing", self.upgrade),
                ("apt-get install corosync pacemaker: Debian's with the same configuration",
                 self.to_debians),
                ("apt-get install quorate.deb: ours again", self.to_ours),
                ("all hosts lose power and come back", self.power_cycle),
                ("removed, configuration and key stay; purged, only they go", self.remove_and_purge)]

    def report(self):
        return self.c.report() if self.c else ""
