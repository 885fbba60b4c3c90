"""The sources as a newcomer has them: a git clone on a bare host of a Debian release."""
import contextlib
import glob
import os
import shutil
import tempfile

from lib import releases, tree
from lib.hosts import cache, cluster
from lib.hosts import lab as L
from lib.hosts import roots
from lib.tap import expect

TOP = tree.SOURCE
BUILD_TIME = 3600 * L.PATIENCE      # seconds; four minutes on two quiet cores
PACKAGE_QUICKLY = "DEB_BUILD_OPTIONS='nocheck noopt noautodbgsym' ./package"
INSTALL = """
. tests/prepare.sh
top=$PWD build_log=$PWD/build.log
configure_build build CFLAGS=-O0
make_in build
make_in build install DESTDIR="$1"
"""


def built_release(commit, kind, script):
    """A folder of the cache. The script fills it, as $1, from a clone of that release."""
    def fill(folder):
        with tempfile.TemporaryDirectory() as source:
            L.run("git", "clone", "-q", "--no-checkout", TOP, source)
            L.run("git", "-C", source, "checkout", "-q", commit)
            L.run("bash", "-ec", 'cd "$0"\n' + script, source, folder, timeout=BUILD_TIME)

    return cache.folder("release-%s-%s-%s" % (commit, kind, roots.machine_release()), fill)


def installed_release(commit):
    return built_release(commit, "installed", INSTALL)


def with_earlier(parser):
    """A test's options, and the one for previous_build()."""
    parser.add_argument("--earlier", type=os.path.abspath, metavar="FOLDER",
                        help="the previous release as installed; else it is built once, into the lab's cache")
    return parser


def previous_build(args):
    return args.earlier or installed_release(releases.previous().commit)


def packaged_release(commit):
    return built_release(commit, "packages", PACKAGE_QUICKLY + '\ncp build/packages/* "$1"')


def start_service(lab, roots_of_host):
    """Boot two hosts, each of these folders (upper first), and start the cluster with the web service."""
    lab.create(["none"] * 2, roots=[roots_of_host] * 2)
    c = cluster.Cluster(lab)
    c.configure(extra_quorum="    two_node: 1\n    wait_for_all: 0\n")
    c.boot()
    c.start_stack(c.hosts)
    c.wait_complete()
    c.load_example(c.hosts[0])
    c.wait_page(["node1"])
    return c


class Source:
    """A chroot with the clone; what is made of it stays in the folder work."""

    def __init__(self, release, work, packaging=PACKAGE_QUICKLY):
        self.packaging = packaging
        self.release, self.layer = release, os.path.join(work, "source-" + release)
        self.packages = os.path.join(work, "packages-" + release)
        self.chroots, self.root = contextlib.ExitStack(), None

    def sh(self, script):
        return L.run("chroot", self.root, "env", "DEBIAN_FRONTEND=noninteractive", "LC_ALL=C.UTF-8",
                     "SYSTEMD_OFFLINE=1", "sh", "-ec", script, timeout=BUILD_TIME).stdout

    def enter(self):
        self.root = self.chroots.enter_context(roots.layer(self.layer, roots.bare_root(self.release)))

    def clone(self):
        self.enter()
        L.run("git", "clone", "-q", "--bare", "file://" + os.path.realpath(TOP), self.root + "/quorate.git")
        with open(self.root + "/etc/apt/apt.conf.d/90yes", "w") as f:
            f.write('APT::Get::Assume-Yes "true";\nAPT::Install-Recommends "false";\n')
        self.sh("apt-get -q update; apt-get -q install git; git clone -q file:///quorate.git /root/quorate")

    def package(self):
        self.sh("cd /root/quorate && " + self.packaging)
        L.run("cp", "-a", self.root + "/root/quorate/build/packages", self.packages)
        expect(glob.glob(self.packages + "/quorate_*.deb"), "no package quorate")
        self.sh("cd /root/quorate && dpkg-deb --fsys-tarfile build/packages/quorate_*.deb | "
                'tar -xO ./usr/sbin/corosync | grep -c "(commit $(git rev-parse HEAD | cut -c 1-12))"')

    def steps(self):
        return [("a git clone on a bare host of " + self.release, self.clone),
                ("./package makes packages", self.package)]

    def down(self):
        self.chroots.close()
        shutil.rmtree(self.layer, ignore_errors=True)
