"""Bare Debian roots for lab hosts, made with debootstrap from the package sources of this machine.

A root is cached in /var/cache/quorate-lab and never changed; packages go into layers above it."""
import contextlib
import glob
import os
import shutil

from lib.hosts import cache
from lib.hosts import lab as L

BASE = "systemd,systemd-sysv,dbus,iproute2,ca-certificates"
SCRIPT = "sid"          # all releases share it, and debootstrap has no name for those after its own time
APT = ["env", "DEBIAN_FRONTEND=noninteractive", "LC_ALL=C.UTF-8", "apt-get", "-q", "-y",
       "-o", "Dpkg::Options::=--force-unsafe-io"]


def machine_release():
    """Debian's name for the release this machine runs."""
    with open("/etc/os-release") as f:
        return L.release_in(f.read())


def mirrors():
    """The machine's own sources of Debian's packages: {label: address}."""
    listed = L.run("apt-get", "indextargets", "--format", "$(LABEL)|$(REPO_URI)",
                   "Created-By: Packages").stdout
    found = {}
    for line in listed.splitlines():
        label, address = line.split("|", 1)
        found.setdefault(label, address)
    if "Debian" not in found:
        raise L.LabError("this machine has no package lists of Debian's: run apt-get update")
    return found


def sources(release):
    """The text of sources.list for a release."""
    found = mirrors()
    text = "deb %s %s main\ndeb %s %s-updates main\n" % (found["Debian"], release, found["Debian"], release)
    if "Debian-Security" in found:
        text += "deb %s %s-security main\n" % (found["Debian-Security"], release)
    return text


@contextlib.contextmanager
def in_memory(folder):
    """A folder without a disk under it: dpkg waits for the disk at each package."""
    L.unmount(folder)
    os.makedirs(folder, exist_ok=True)
    L.run("mount", "-t", "tmpfs", "-o", "size=6g,mode=0755", "quorate-root", folder)
    try:
        yield folder
    finally:
        L.unmount(folder)
        os.rmdir(folder)


def bare_root(release, say=lambda text: print(text, flush=True)):
    """The folder of a release's bare root."""
    def fill(folder):
        say("# making a bare root of Debian %s (once)" % release)
        with in_memory(folder + ".work") as new:
            L.run("debootstrap", "--variant=minbase", "--include=" + BASE, release, new, mirrors()["Debian"],
                  SCRIPT, timeout=3600)
            with open(new + "/etc/apt/sources.list", "w") as f:
                f.write(sources(release))
            L.run("cp", "-aT", new, folder)

    return cache.folder("root-" + release, fill)


@contextlib.contextmanager
def downloads(root, release_root, folder):
    """What apt has downloaded for a release, for a chroot; new packages are added at the end. Each has a view
    of its own, since apt locks the folder."""
    archives = os.path.join(L.CACHE, "archives-" + (os.path.basename(release_root) or "machine"))
    for path in (archives + "/partial", folder + "/new", folder + "/work", root + "/var/cache/apt/archives"):
        os.makedirs(path, exist_ok=True)
    L.run("mount", "-t", "overlay", "overlay", "-o",
          "lowerdir=%s,upperdir=%s/new,workdir=%s/work" % (archives, folder, folder),
          root + "/var/cache/apt/archives")
    try:
        yield
    finally:
        L.unmount(root + "/var/cache/apt/archives")
        for package in filter(os.path.isfile, glob.glob(folder + "/new/*.deb")):       # not what was removed
            part = "%s/partial/%d.%s" % (archives, os.getpid(), os.path.basename(package))
            shutil.copyfile(package, part)
            os.replace(part, os.path.join(archives, os.path.basename(package)))
        shutil.rmtree(folder)


@contextlib.contextmanager
def layer(folder, *lowers):
    """A chroot above the lower folders in which packages can be installed; what changes stays in folder."""
    with L.chroot_of(":".join(lowers), folder, folder + ".work", folder + ".root") as root:
        for name in ("resolv.conf", "hosts"):
            with contextlib.suppress(FileNotFoundError):
                os.unlink(root + "/etc/" + name)        # it may be a link
            shutil.copyfile("/etc/" + name, root + "/etc/" + name)
        with downloads(root, lowers[-1], folder + ".archives"):
            yield root


def apt(root, *arguments, check=True, timeout=3600):
    """apt-get in a chroot."""
    return L.run("chroot", root, *APT, *arguments, check=check, timeout=timeout)
