"""The roots of lab hosts that run Debian 13 (Pacemaker 3.0.0, Corosync 3.1.9, pcs 0.12, crmsh 5).

Each is a bare root with layers of packages above it, made once and cached."""
from lib.hosts import lab as L
from lib.hosts import layers, roots

RELEASE = "trixie"
# What `make install` takes the places of
REPLACED = ["corosync", "libcfg7", "libcmap4", "libcorosync-common4", "libcpg4", "libquorum5",
            "libvotequorum8", "pacemaker", "pacemaker-cli-utils", "pacemaker-common",
            "pacemaker-resource-agents", "libcib54", "libcrmcluster53", "libcrmcommon68", "libcrmservice53",
            "liblrmd52", "libpacemaker30", "libpe-rules51", "libpe-status56", "libstonithd56"]
# Enough for Quorate's daemons and compiled tools
LIBRARIES = [name for name in L.COMMON_PACKAGES if name.startswith("lib")]
# The package fence-agents would bring a gigabyte, most of it libraries for clouds
FENCE_AGENTS = ["fence-agents-dummy", "fence-agents-ipmilan", "fence-agents-scsi"]


def in_the_lab(packages):
    """The packages that a host has in the place of these."""
    return [one for name in packages for one in (FENCE_AGENTS if name == "fence-agents" else [name])]


# name: the layer below, the packages to install, the packages to purge
LAYERS = {
    "common": (None, L.COMMON_PACKAGES, []),
    "debian13": ("common", ["corosync", "pacemaker", "pacemaker-cli-utils", "crmsh", "pcs"], []),
    "debian13-remote": ("common", ["pacemaker-remote", "pacemaker-cli-utils"], []),
    "ours13+shells": ("debian13", [], REPLACED),
    "ours13-small": (None, LIBRARIES, []),
    "debian": ("debian13", in_the_lab(L.STACK_PACKAGES["debian"]), []),
    "ours+shells": ("debian", [], REPLACED),
}
# These stacks run Debian 13 in any lab
STACKS = ["debian13", "debian13-remote", "ours13+shells", "ours13-small"]
# The layer of each other stack, in a lab whose hosts all run Debian 13
LAYER_OF = {"none": "common", "ours": "common", "debian": "debian", "ours+shells": "ours+shells",
            "debian-remote": "debian13-remote"}


def folders(name, say=lambda text: None):
    """The folders of a layer and of all below it, upper first."""
    below, installed, purged = LAYERS[name]
    lowers = folders(below, say) if below else [roots.bare_root(RELEASE, say)]
    return [layers.above_bare_root("%s-%s" % (RELEASE, name), lowers, installed, purged, say)] + lowers
