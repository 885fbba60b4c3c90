"""The roots of lab hosts that run Debian's testing release, which has the newest upstream that is shipped.

With --testing they take the place of a test's hosts of Debian 13. That release changes, so such a run prints
its versions and is no part of ./check. Remove *forky* from the lab's cache to get today's packages."""
from lib import tap
from lib.hosts import debian13, layers, roots, unpacked
from lib.hosts import lab as L

RELEASE = "forky"
REPORTED = ["pacemaker", "corosync", "libknet1t64", "libqb100", "crmsh", "pcs", "systemd"]
# Quorate is built on this machine, with a libxml2 whose interface that release no longer has
FORMER_LIBRARY = "libxml2"


def folders(name, say=lambda text: None):
    """The folders of a layer of debian13.LAYERS and of all below it, upper first."""
    below, installed, purged = debian13.LAYERS[name]
    installed = [package for package in installed if package != FORMER_LIBRARY]
    lowers = folders(below, say) if below else [roots.bare_root(RELEASE, say)]
    return [layers.above_bare_root("%s-%s" % (RELEASE, name), lowers, installed, purged, say)] + lowers


def host_folders(name, say):
    """The same for a host, which may run Quorate."""
    return [unpacked.files(debian13.RELEASE, FORMER_LIBRARY)] + folders(name, say)


def report_or_skip():
    """Prints upstream's versions, or ends the test as skipped."""
    try:
        database = folders("debian13")[0] + "/var/lib/dpkg"
    except L.LabError as error:
        tap.note(error)
        tap.skip_all("Debian's testing release (%s) cannot be installed" % RELEASE)
    tap.note(L.run("dpkg-query", "--admindir=" + database, "-W", "-f", "${Package} ${Version}\n",
                   *REPORTED, check=False).stdout)
