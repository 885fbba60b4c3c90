"""Layers of installed packages for the roots of lab hosts: above this machine's root, or above a bare one."""
import os

from lib.hosts import cache, rooted, roots
from lib.hosts import lab as L

LEFT_OUT = ("usr/share/doc", "usr/share/locale", "var/cache/apt", "var/lib/apt/lists", "etc/resolv.conf")


def install(layer, lowers, installed, purged):
    """Fills the folder of a layer above the lower ones."""
    with roots.layer(layer, *lowers) as root:
        # nothing is started while packages are installed
        rooted.write(root, "/usr/sbin/policy-rc.d", "#!/bin/sh\nexit 101\n", 0o755)
        rooted.remove(root, "/var/lib/man-db/auto-update")         # the index of manuals takes minutes
        command = ["-o", "Dpkg::Options::=--force-confold", "--no-install-recommends", "--no-upgrade",
                   "install", *installed]
        if installed and roots.apt(root, *command, check=False).returncode != 0:
            roots.apt(root, "update")
            roots.apt(root, *command)
        if purged:
            L.run("chroot", root, "dpkg", "--purge", "--force-depends", *purged)
        for leftover in ("/usr/sbin/policy-rc.d", "/etc/corosync/corosync.conf", "/etc/corosync/authkey"):
            rooted.remove(root, leftover)


def above_bare_root(name, lowers, installed, purged, say):
    """The folder of a layer above other folders of the cache."""
    def fill(folder):
        say("# making the layer %s (once)" % name)
        with roots.in_memory(folder + ".work") as work:
            install(work + "/layer", lowers, installed, purged)
            L.run("cp", "-aT", work + "/layer", folder)

    return cache.folder("%s-%s" % (name, cache.key(repr((lowers, installed, purged)))), fill)


def machine_packages():
    """A line for each package of this machine, with its version."""
    listed = L.run("dpkg-query", "-W", "-f", "${db:Status-Status} ${binary:Package} ${Version}\n").stdout
    return {line for line in listed.splitlines() if line.startswith("installed ")}


def fits_machine(folder):
    """A layer relies on the packages that the machine had when it was made. Further ones do no harm."""
    try:
        with open(folder + "/below") as f:
            return machine_packages().issuperset(f.read().splitlines())
    except FileNotFoundError:
        return False


def upstream_of_machine():
    """Those of this machine's packages that would show below an installation of Quorate."""
    names = {line.split()[1].partition(":")[0] for line in machine_packages()}
    return sorted(names.intersection(L.REPLACED_PACKAGES))


def recipe(stack):
    """The stack whose layer is below, the packages to install, and the packages to purge."""
    if stack == "none":
        return None, L.COMMON_PACKAGES, []
    if stack == "ours":
        return "none", [], upstream_of_machine()
    if stack == "ours+shells":
        return "debian", [], L.REPLACED_PACKAGES
    if stack == "ours+servers":
        return "debian+servers", [], L.REPLACED_PACKAGES
    return "none", L.STACK_PACKAGES[stack], L.REPLACED_PACKAGES if stack.startswith("ours+") else []


def archive(stack, say):
    """The archive of a stack's uppermost layer. An overlay cannot have a folder of / as a layer above /."""
    below, installed, purged = recipe(stack)

    def fill(folder):
        say("# making the layer of packages for the lab's %s (once)" % (stack if below else "hosts"))
        with open(folder + "/below", "w") as f:
            f.write("\n".join(sorted(machine_packages())))
        with roots.in_memory(folder + ".work") as work:
            install(work + "/layer", above_machine(below, work, say) if below else ["/"], installed, purged)
            L.run("tar", "-C", work + "/layer", "--xattrs", "--xattrs-include=*",
                  *("--exclude=./" + path for path in LEFT_OUT), "-cf", folder + "/layer.tar", ".")

    contents = repr((L.COMMON_PACKAGES, L.STACK_PACKAGES[below or stack], installed, purged))
    return cache.folder("layer-%s-%s" % (stack, cache.key(contents)), fill, fits_machine) + "/layer.tar"


def above_machine(stack, place, say):
    """The folders of a host's root, upper first: layers that are unpacked in place, and this machine's /."""
    stack = L.SAME_PACKAGES.get(stack, stack)
    below, installed, purged = recipe(stack)
    lowers = above_machine(below, place, say) if below else ["/"]
    if not installed and not purged:
        return lowers
    layer = os.path.join(place, "packages-" + stack)
    if not os.path.isdir(layer):
        packed = archive(stack, say)
        os.makedirs(layer + ".tmp")
        L.run("tar", "-C", layer + ".tmp", "--xattrs", "--xattrs-include=*", "-xf", packed)
        os.rename(layer + ".tmp", layer)
    return [layer] + lowers
