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
# name: the layer below, the packages to install, the packages to purge
LAYERS = {
    "common": (None, L.COMMON_PACKAGES, []),
    "debian13": ("common", ["corosync", "pacemaker", "pacemaker-cli-utils", "crmsh", "pcs"], []),
    "debian13-remote": ("common", ["pacemaker-remote", "pacemaker-cli-utils"], []),
    "ours13+shells": ("debian13", [], REPLACED),
}
STACKS = [name for name in LAYERS if name != "common"]


def folders(name, say=lambda text: None):
    """The folders of a layer and of all below it, upper first."""
    below, installed, purged = LAYERS[name]
    lowers = folders(below, say) if below else [roots.bare_root(RELEASE, say)]
    return [layers.above_bare_root("%s-%s" % (RELEASE, name), lowers, installed, purged, say)] + lowers
