#!/usr/bin/env python3
# check: rest long, 600 s
"""The RPM packages, as far as a Debian machine can show them (TAP).

rpmbuild makes them from the tarball of `make dist`, and rpmlint checks them. Lab hosts install them with rpm,
without dependencies, which only dpkg knows of there. Upstream's packages are a stand-in made here."""
import glob
import os
import re
import shutil
import tempfile

from lib import cibs, tree
from lib.hosts import labtest, sbd
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.sched import written_states
from lib.tap import expect

RPM = tree.source("packaging/rpm")
SETTING = "PCMK_logfile=/var/log/pacemaker/chosen.log"
KEPT = ["/etc/corosync/corosync.conf", "/etc/corosync/authkey", "/var/lib/pacemaker/cib/cib.xml"]
# macro of a distribution: (what its packages must require, what they must conflict with, the PAM style)
DISTRIBUTIONS = {"rhel 9": ("nss", "corosynclib", "redhat"), "rhel 10": ("nss", "corosynclib", "redhat"),
                 "fedora 42": ("nss", "corosynclib", "redhat"),
                 "suse_version 1500": ("mozilla-nss", "libcpg4", "suse"),
                 "suse_version 1600": ("mozilla-nss", "libcpg4", "suse")}
DEFAULT_OPTIONS = ("concurrent-fencing-default", "sbd-sync-default", "resource-stickiness-default",
                   "daemon-user-id", "daemon-group-id")
# macros of a system: (the values of these options, whether it has ocf:pacemaker:NodeUtilization)
DEFAULTS = {("rhel 9",): ("true true 1 189 189", False),
            ("rhel 10",): ("true true 1 189 189", False),
            ("fedora 42",): ("true true 1 189 189", False),
            ("suse_version 1500", "sle_version 150700"): ("true true 1 90 90", True),
            ("suse_version 1600",): ("true true 1 189 189", False)}
STICKINESS = '<nvpair id="build-resource-stickiness" name="resource-stickiness" value="1"/>'
STATUS_PAGE = "/var/www/html/cluster.html"
UNITS = ("corosync", "pacemaker", "crm_mon")
# It owns what Quorate owns too, and stops and disables its units when it is erased.
STAND_IN = r"""
Name: pacemaker
Version: 2.1.5
Release: 1
Summary: stand-in
License: none
BuildArch: noarch
%description
%install
cd %{buildroot}
mkdir -p usr/lib/systemd/system etc/sysconfig var/lib/pacemaker/cib
echo '# settings' | tee etc/sysconfig/pacemaker >etc/sysconfig/crm_mon
for unit in corosync pacemaker crm_mon; do
    printf '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n' \
        >usr/lib/systemd/system/$unit.service
done
%preun
systemctl disable --now crm_mon pacemaker corosync
%files
/usr/lib/systemd/system/*
%config(noreplace) /etc/sysconfig/*
%dir /var/lib/pacemaker/cib
"""
# One transaction, as `dnf install --allowerasing` makes it; the command rpm cannot.
SWAP = """
import os, sys, rpm
transaction = rpm.TransactionSet()
transaction.setVSFlags(rpm._RPMVSF_NOSIGNATURES)
package = os.open(sys.argv[1], os.O_RDONLY)
transaction.addInstall(transaction.hdrFromFdno(package), sys.argv[1], "u")
transaction.addErase(sys.argv[2])
transaction.order()
def notified(what, *_):
    if what == rpm.RPMCALLBACK_INST_OPEN_FILE:
        return os.open(sys.argv[1], os.O_RDONLY)
sys.exit(transaction.run(notified, None))
"""


def query(package, option):
    return L.run("rpm", "-qp", option, package).stdout.splitlines()


def enabled(host):
    return host.run("systemctl", "is-enabled", *UNITS, check=False).stdout.split()


def expect_ids(host, ids):
    seen = host.out("stat", "-c", "%U:%G %u:%g", "/var/lib/pacemaker/cib").split()
    expect(seen == ["hacluster:haclient", ids], "the CIB belongs to %s" % seen)


class Packages:
    def __init__(self, build, work, finished):
        self.build, self.work, self.finished = build, work, finished
        self.lab, self.cluster = L.Lab("t-rpm"), None

    def rpmbuild(self, *arguments):
        L.run("env", "-u", "MAKEFLAGS", "-u", "MAKELEVEL", "rpmbuild", "--nodeps", "--define",
              "_topdir " + self.work, *arguments, timeout=3600 * L.PATIENCE)

    def package(self, name):
        """Of the name pacemaker, the stand-in. test_rpm_names.py has the spec's empty packages."""
        found = [path for path in glob.glob("%s/RPMS/*/%s-[0-9]*.rpm" % (self.work, name))
                 if "+quorate" not in path]
        expect(len(found) == 1, "packages %s: %s" % (name, found))
        return found[0]

    def spec_for_each(self):
        for macro, (nss, library, pam) in DISTRIBUTIONS.items():
            def parsed(*options, macro=macro):
                return L.run("rpmspec", "--define", macro, *options, RPM + "/quorate.spec").stdout

            expect(nss in parsed("-q", "--requires").split(), macro + ": NSS is not required")
            expect(library in parsed("-q", "--conflicts").split(), macro + ": no conflict with " + library)
            expect("--with-pam-style=" + pam in parsed("-P"), macro + ": the PAM style is not " + pam)
            chooses = "PYTHON=/usr/bin/python3.11" in parsed("-P")
            expect(chooses == (macro == "suse_version 1500"), macro + ": the wrong Python")
            compiler = "gcc >= 16" if macro.startswith("fedora") else "clang >= 22"
            expect(compiler in parsed("-q", "--buildrequires"), macro + ": it does not ask for " + compiler)

    def defaults_for_each(self):
        for macros, wanted in DEFAULTS.items():
            spec = L.run("rpmspec", *("--define=" + m for m in macros), "-P", RPM + "/quorate.spec").stdout
            command = re.search(r"\./configure (.*\\\n)*.*", spec)[0]
            values = dict(re.findall(r"--with-([\w-]+)=(\S+)", command))
            seen = (" ".join(values.get(name, "-") for name in DEFAULT_OPTIONS),
                    "--enable-node-utilization-link" in command)
            expect(seen == wanted, "%s: the spec chooses %s" % (macros, seen))
            expect("--enable-crm-mon-service" in command, "%s: no crm_mon.service" % (macros,))

    def make(self):
        if self.finished:
            shutil.copytree(self.finished, self.work + "/RPMS")
        else:
            L.run("env", "-u", "MAKEFLAGS", "make", "-s", "-C", self.build, "dist", "XZ_OPT=-0")
            tarball = max(glob.glob(self.build + "/quorate-*.tar.xz"), key=os.path.getmtime)
            self.rpmbuild("-tb", shutil.move(tarball, self.work))
        with open(self.work + "/stand-in.spec", "w") as f:
            f.write(STAND_IN)
        self.rpmbuild("-bb", f.name)

    def lint(self):
        L.run("rpmlint", "--strict", "--rpmlintrc", RPM + "/quorate.rpmlintrc", RPM + "/quorate.spec",
              *(self.package(name) for name in ("quorate", "quorate-devel", "quorate-web")))

    def relations(self):
        package = self.package("quorate")
        requires, provides = query(package, "--requires"), query(package, "--provides")
        for name in ("corosync = 3.1.7", "pacemaker = 2.1.5", "libcpg.so.4(COROSYNC_CPG_1.0)"):
            expect(any(p.startswith(name) for p in provides), "it does not provide " + name)
        expect(not any("stonithd" in p for p in provides), "it offers its partial libstonithd")
        expect(not query(package, "--obsoletes"), "an update would install it unasked")
        expect("nss" in requires, "it does not require NSS")
        expect(not any("nozzle" in r for r in requires), "it requires libnozzle")
        expect("libnozzle1" in query(package, "--recommends"), "it does not recommend libnozzle")

    def install(self):
        self.lab.down()
        self.lab.create(["none"] * 2)
        self.cluster = c = Cluster(self.lab)
        c.configure(extra_quorum="    two_node: 1\n    wait_for_all: 0\n")
        for host in c.hosts:
            for name in ("quorate", "quorate-web", "pacemaker"):
                shutil.copy(self.package(name), host.path("/root/%s.rpm" % name))
        c.boot()
        for host in c.hosts:    # Debian's packages on a lab host have made them
            host.sh("userdel hacluster && groupdel haclient")
        first = c.hosts[0]
        first.sh("rpm -i --nodeps /root/quorate.rpm /root/quorate-web.rpm")
        expect(enabled(first) == ["disabled"] * len(UNITS), "the units are %s" % enabled(first))
        expect(not first.pids("corosync"), "corosync was started")
        first.sh("ldconfig -p | grep -F /usr/lib64/quorate/libstonithd.so.26")
        first.sh("systemctl start corosync pacemaker quorate-web")

    def new_cluster(self):
        host = self.cluster.hosts[0]
        expect_ids(host, "189:189")
        features = host.out("pacemakerd", "--features")
        expect("default-concurrent-fencing default-resource-stickiness default-sbd-sync" in features,
               features)
        L.wait_until(lambda: self.cluster.dc(host) == host.name, 90, "the first node to be the DC")
        for command in ("cibadmin -Q", "cibadmin --empty",
                        "crm_shadow -b -e new && CIB_shadow=new cibadmin -Q",
                        "export CIB_shadow=new; cibadmin -E --force && cibadmin -Q"):
            expect(STICKINESS in host.sh(command).stdout, "no stickiness after " + command)
        host.run("cibadmin", "-D", "-X", STICKINESS)

    def concurrent_fencing(self):
        """Of three nodes, two have never been seen."""
        host = self.cluster.hosts[0]
        metadata = host.out("/usr/libexec/pacemaker/pacemaker-schedulerd", "metadata")
        default = re.search(r'(?s)name="concurrent-fencing".*?default="(\w+)"', metadata)[1]
        expect(default == "true", "the metadata has the default " + default)
        for setting, orderings in (({}, 0), ({"concurrent-fencing": "false"}, 1)):
            host.write("/root/lost.xml", written_states.state(
                cibs.primitive("power", "stonith:fence_power"), written_states.node(1, ""), nodes=3,
                options={"stonith-enabled": "true", **setting}, schema="pacemaker-3.9",
                crm_feature_set="3.16.1"))
            said = host.out("crm_simulate", "-R", "-x", "/root/lost.xml", "-D", "/root/lost.dot")
            graph = host.read("/root/lost.dot")
            expect(said.count("Fence (reboot)") == 2, said)
            expect(len(re.findall('"stonith .* -> "stonith ', graph)) == orderings, graph)

    def replace(self):
        host = self.cluster.hosts[1]
        host.sh("groupadd -r -g 778 haclient && useradd -r -u 777 -g haclient hacluster")
        host.sh("rpm -i --nodeps /root/pacemaker.rpm && systemctl enable --now " + " ".join(UNITS))
        host.write("/etc/sysconfig/crm_mon", 'OPTIONS="-d --output-as=html --output-to=%s"\n' % STATUS_PAGE)
        host.write("/etc/sysconfig/pacemaker", SETTING + "\n")
        host.run("/usr/bin/python3", "-c", SWAP, "/root/quorate.rpm", "pacemaker")
        expect(host.run("rpm", "-q", "pacemaker", check=False).returncode != 0, "the stand-in is still there")
        expect(enabled(host) == ["enabled"] * len(UNITS), "the units are %s" % enabled(host))
        self.cluster.wait_complete()
        host.run("test", "-s", SETTING.split("=")[1])

    def joined(self):
        expect_ids(self.cluster.hosts[1], "777:778")
        for host in self.cluster.hosts:
            expect(STICKINESS not in host.out("cibadmin", "-Q"), "the deleted stickiness is back")
            files = host.out("ls", "/var/lib/pacemaker/cib")
            expect("replaced" not in files, "a new CIB was set aside as if it had changes: " + files)

    def serve(self):
        first, second = self.cluster.hosts
        self.cluster.load_example(first)
        self.cluster.wait_page([first.name])
        first.run("crm_standby", "-v", "on")
        self.cluster.wait_page([second.name])

    def status_page(self):
        host = self.cluster.hosts[1]
        host.run("systemctl", "is-active", "crm_mon")
        L.wait_until(lambda: "standby" in host.read(STATUS_PAGE), 60, "the standby on the status page")

    def upgrade(self):
        host = self.cluster.hosts[1]
        programs = ("corosync", "pacemakerd", "pacemaker-controld", "crm_mon")
        before = [host.pids(p) for p in programs]
        said = host.sh("rpm --reinstall --nodeps /root/quorate.rpm").stdout
        expect(all(before) and [host.pids(p) for p in programs] == before, "daemons were restarted")
        expect("previous version" in said, "no advice to restart: " + said)
        expect(SETTING in host.read("/etc/sysconfig/pacemaker"), "the setting is lost")
        expect(enabled(host) == ["enabled"] * len(UNITS), "the units are %s" % enabled(host))
        self.cluster.wait_page([host.name])

    def erase(self):
        first, second = self.cluster.hosts
        first.run("crm_standby", "-v", "off")
        second.sh("rpm -e --nodeps quorate")
        for program in ("corosync", "pacemakerd", "crm_mon", "apache2"):
            expect(not second.pids(program), program + " still runs")
        self.cluster.wait_page([first.name])
        second.run("ls", *KEPT, "/etc/sysconfig/pacemaker.rpmsave")
        links = second.out("find", "/etc/systemd/system", "-name", "corosync*", "-o", "-name", "pacemaker*",
                           "-o", "-name", "crm_mon*")
        expect(not links, "still enabled: " + links)

    def waits_for_sbd(self):
        host, log = self.cluster.hosts[0], "/var/log/pacemaker/pacemaker.log"
        host.run("ln", "-s", "../default/sbd", "/etc/sysconfig/sbd")    # this sbd is Debian's
        for setting, waits in ((None, True), ("no", False)):
            host.run("systemctl", "stop", "pacemaker", "corosync", timeout=120)
            L.wait_until(lambda: not host.pids("sbd"), 60, "sbd to end")
            sbd.install([host], SBD_WATCHDOG_TIMEOUT=20, SBD_SYNC_RESOURCE_STARTUP=setting)
            sbd.enable([host])
            host.run("rm", log)
            host.run("systemctl", "start", "corosync", "pacemaker")
            self.cluster.wait_page([host.name], 120)
            waited = "Waiting for startup-trigger" in host.read(log)
            expect(waited == waits, "with the setting %s, pacemakerd waited: %s" % (setting, waited))

    def steps(self):
        return [("the spec has the names of each distribution", self.spec_for_each),
                ("the spec chooses the defaults of each system", self.defaults_for_each),
                ("rpmbuild makes packages from the tarball", self.make),
                ("rpmlint finds nothing but what quorate.rpmlintrc explains", self.lint),
                ("what the package provides and requires", self.relations),
                ("a first installation enables and starts nothing", self.install),
                ("a new cluster has Red Hat's ids and stickiness", self.new_cluster),
                ("nodes are fenced concurrently, unless the CIB forbids it", self.concurrent_fencing),
                ("a node that changes to Quorate keeps its settings, and runs again", self.replace),
                ("it keeps its user, and its new CIB gives way to the cluster's", self.joined),
                ("the cluster serves a page and moves it", self.serve),
                ("crm_mon.service has survived the change, and writes its page", self.status_page),
                ("an upgrade restarts nothing", self.upgrade),
                ("erasing hands the resources over and keeps the configuration", self.erase),
                ("the start waits for sbd, unless sbd's settings forbid it", self.waits_for_sbd)]


if __name__ == "__main__":
    parser = labtest.parser()
    parser.add_argument("--packages", metavar="FOLDER", help="test the packages in rpmbuild's folder RPMS")
    with tempfile.TemporaryDirectory(prefix="quorate-rpm.") as work:
        labtest.main(lambda args: Packages(args.build, work, args.packages), parser, set_up=3)
