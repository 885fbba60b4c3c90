"""Debian's sbd on lab hosts.

Its watchdog is /dev/null. When sbd resets its machine, the lab host ends and nothing else does. A host whose
sbd is killed is reset only if the test uses a Watchdog.
"""
import contextlib
import os
import select
import threading
import time

from lib.hosts import lab as L
from lib.hosts import unpacked
from lib.tap import expect

# sbd, and the libraries of Pacemaker that it is linked with. In Debian 13, fence-agents lacks fence_sbd.
PACKAGES = ["sbd", "libaio1", "libcib27", "libcrmcluster29", "libcrmcommon34", "libpe-rules26",
            "libpe-status28", "libstonithd26", "libcrmservice28"]
PACKAGES_13 = ["sbd", "libaio1t64", "libcib54", "libcrmcluster53", "libcrmcommon68", "libpe-rules51",
               "libpe-status56", "libstonithd56", "libcrmservice53", "fence-agents-sbd"]
WATCHDOG_TIMEOUT = 5
DISK = "/dev/sbd"
SETTINGS = {"SBD_PACEMAKER": "yes", "SBD_STARTMODE": "always", "SBD_WATCHDOG_DEV": "/dev/null",
            "SBD_WATCHDOG_TIMEOUT": WATCHDOG_TIMEOUT, "SBD_TIMEOUT_ACTION": "noflush,reboot",
            "SBD_MOVE_TO_ROOT_CGROUP": "no", "SBD_SYNC_RESOURCE_STARTUP": "yes", "SBD_OPTS": "-R"}
# The resource job prefers node3, then node2. Schema 4.0 allows one rule only, so the libraries of
# Pacemaker 3.0 need a stylesheet to read this.
TWO_RULES = '<rsc_location id="where" rsc="job">%s</rsc_location>' % "".join(
    f'<rule id="on-{node}" score="{score}">'
    f'<expression id="is-{node}" attribute="#uname" operation="eq" value="{node}"/></rule>'
    for node, score in (("node3", 100), ("node2", 50)))


def files(release):
    """The folder with the files of the packages; cached."""
    return unpacked.files(release, *{"bookworm": PACKAGES, "trixie": PACKAGES_13}[release])


def install(hosts, **settings):
    """Put sbd on running hosts, not enabled; settings go into /etc/default/sbd, and None omits one."""
    for h in hosts:
        if h.sh("test -w /proc/sysrq-trigger", check=False).returncode == 0:
            raise L.LabError("sbd on %s could reset the machine that carries the lab" % h.name)
        h.add_files(files(h.release()))
        lines = ["%s=%s\n" % pair for pair in {**SETTINGS, **settings}.items() if pair[1] is not None]
        h.write("/etc/default/sbd", "".join(lines))
        h.sh("ldconfig && systemctl daemon-reload")


def wait_logged(host, text):
    """Waits for a line of sbd since the boot. The host must not be reset meanwhile."""
    L.wait_until(lambda: not host.running() or text in host.out("journalctl", "-b", "-t", "sbd"), 90,
                 "sbd on %s to log: %s" % (host.name, text))
    expect(host.running(), host.name + " was reset")


def enable(hosts):
    """sbd starts with corosync and with pacemaker_remote from now on."""
    for h in hosts:
        h.run("systemctl", "enable", "sbd")


def prepare_self_fencing(host):
    """A machine that its fencer resets stops at once, but a container takes a moment. In that moment
    pacemakerd could start a new fencer, which would join as if the order had been lost. So none can start
    until the next boot."""
    host.run("mount", "--bind", "/bin/false", "/usr/lib/pacemaker/pacemaker-fenced")


@contextlib.contextmanager
def shared_disk(lab):
    """A block device that the hosts of the lab have as DISK from their next boot on."""
    image = os.path.join(lab.dir, "sbd.disk")
    with open(image, "wb") as f:
        f.truncate(4 << 20)
    loop = L.run("losetup", "-f", "--show", image).stdout.strip()
    try:
        number = os.stat(loop).st_rdev
        for h in lab.hosts():
            h.write("/etc/tmpfiles.d/sbd-disk.conf",
                    "b %s 0600 root root - %d:%d\n" % (DISK, os.major(number), os.minor(number)))
        yield
    finally:
        L.run("losetup", "-d", loop)        # it goes when the last sbd has ended


class Watchdog(threading.Thread):
    """A watchdog device that cuts its host's power. It is a pipe on the shared disk. As with the kernel's
    devices, each byte restarts the timer, and "V" before the close disarms it."""

    def __init__(self, shared, host, timeout):
        super().__init__(daemon=True)
        self.host, self.timeout, self.resets = host, timeout, 0
        self.device = "/shared/watchdog-" + host.name
        path = os.path.join(shared, os.path.basename(self.device))
        os.mkfifo(path)
        self.pipe = os.open(path, os.O_RDWR)
        self.ended = threading.Event()

    def run(self):
        due, boot = None, None
        while not self.ended.is_set():
            if select.select([self.pipe], [], [], 0.2)[0]:
                is_disarmed = os.read(self.pipe, 4096).endswith(b"V")
                due, boot = None if is_disarmed else time.monotonic() + self.timeout, self.host.nspawn_pid()
            elif due is not None and time.monotonic() > due:
                due = None
                if self.host.running() and self.host.nspawn_pid() == boot:
                    self.resets += 1
                    self.host.power_off()

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *unused):
        self.ended.set()
        self.join()
        os.close(self.pipe)
