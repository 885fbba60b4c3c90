#!/usr/bin/env python3
"""The roots of lab hosts that run Debian 13 (Pacemaker 3.0.0, Corosync 3.1.9, pcs 0.12, crmsh 5).

Each is a bare root with layers of packages above it, made once and cached. As a program, this prints the
folders of upstream's stack, upper first."""
import contextlib
import fcntl
import hashlib
import os
import shutil
import sys

from lib.hosts import lab as L
from lib.hosts import roots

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
    "debian13-suites": ("debian13", ["pacemaker-cts", "libxml2-utils"], []),
}
STACKS = [name for name in LAYERS if name != "common"]


def fill(folder, lowers, installed, purged):
    with roots.layer(folder, *lowers) as root:
        with open(root + "/usr/sbin/policy-rc.d", "w") as f:
            f.write("#!/bin/sh\nexit 101\n")      # nothing is started while packages are installed
        os.chmod(f.name, 0o755)
        if installed:
            roots.apt(root, "update")
            roots.apt(root, "--no-install-recommends", "install", *installed)
        if purged:
            L.run("chroot", root, "dpkg", "--purge", "--force-depends", *purged)
        for leftover in ("/usr/sbin/policy-rc.d", "/etc/corosync/corosync.conf", "/etc/corosync/authkey"):
            with contextlib.suppress(FileNotFoundError):
                os.unlink(root + leftover)


def folders(name, say=lambda text: None):
    """The folders of a layer and of all below it, upper first."""
    below, installed, purged = LAYERS[name]
    lowers = folders(below, say) if below else [roots.bare_root(RELEASE, say)]
    key = hashlib.sha256(repr((lowers, installed, purged)).encode()).hexdigest()[:16]
    layer = os.path.join(L.CACHE, "%s-%s-%s" % (RELEASE, name, key))
    if not os.path.isdir(layer):
        with open(os.path.join(L.CACHE, RELEASE + "-layers.lock"), "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not os.path.isdir(layer):
                say("# making the layer %s of Debian 13's hosts (once)" % name)
                with roots.in_memory(layer + ".new") as work:
                    fill(work + "/layer", lowers, installed, purged)
                    shutil.rmtree(layer + ".part", ignore_errors=True)
                    L.run("cp", "-a", work + "/layer", layer + ".part")
                os.rename(layer + ".part", layer)
    return [layer] + lowers


if __name__ == "__main__":
    print("\n".join(folders("debian13", lambda text: print(text, file=sys.stderr))))
