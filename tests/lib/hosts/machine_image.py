"""The kernel and the root disks of the lab's machines, made from Debian 12's packages and cached.

The base image has upstream's stack. Quorate's is a copy in which its package was installed with apt."""
import contextlib
import glob
import hashlib
import lzma
import os
import shutil
import tempfile

from lib.hosts import cache, rooted, roots
from lib.hosts import lab as L

RELEASE = "bookworm"
PACKAGES = """linux-image-amd64 tiny-initramfs busybox-static udev kmod iputils-ping nftables procps psmisc
    socat e2fsprogs bzip2 corosync pacemaker pacemaker-cli-utils resource-agents fence-agents crmsh sbd
    ipmitool drbd-utils nfs-kernel-server dlm-controld lvm2 lvm2-lockd gfs2-utils ocfs2-tools open-iscsi
    sg3-utils ldirectord ipvsadm""".split()
LEFT_OUT = ["/usr/share/" + name for name in ("doc", "man", "locale")] + [
    "/lib/modules/*/kernel/" + name for name in
    ("sound", "drivers/gpu", "drivers/media", "drivers/iio", "drivers/staging", "drivers/net/wireless",
     "drivers/net/ethernet", "drivers/infiniband")]
# The tests enable what their recipes say; the rest would only lengthen each boot.
DISABLED = """corosync pacemaker sbd dlm lvmlockd lvmlocks lvm2-monitor lvm2-lvmpolld.socket blk-availability
    nfs-server nfs-client.target rpcbind o2cb ocfs2 ldirectord ipvsadm ipmievd iscsid open-iscsi""".split()
MASKED = """apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer e2scrub_reap
    fstrim.timer getty.target serial-getty@ttyS0 logd nfs-blkmap systemd-logind systemd-binfmt
    proc-sys-fs-binfmt_misc.automount systemd-update-utmp systemd-pstore systemd-update-utmp-runlevel
    systemd-random-seed systemd-remount-fs systemd-sysusers systemd-user-sessions dev-hugepages.mount
    dev-mqueue.mount sys-kernel-tracing.mount sys-fs-fuse-connections.mount modprobe@drm modprobe@efi_pstore
    modprobe@fuse modprobe@loop""".split()
# Loaded before the root is mounted. sbd may start before udev has found the watchdog.
MODULES = ["virtio_pci", "virtio_blk", "virtio_net", "crc32c_generic", "ext4", "i6300esb"]
SHELL_PORT, TERMINAL_PORT = 2200, 2201

# noauto_da_alloc: like other file systems, ext4 then does not make up for a sync that a program omits
INIT = """#!/busybox sh
for module in /modules/*; do /busybox insmod $module 2>/dev/null; done
/busybox mount -t devtmpfs dev /dev
/busybox mount -t ext4 -o noauto_da_alloc /dev/vda /root
exec /busybox switch_root /root /sbin/init
"""
# The tests' commands arrive on eth2, which exists only in the lab's network namespace. With an emulated
# processor, a login through ssh would take seconds.
SHELL = """[Unit]
DefaultDependencies=no
After=lab-network.service
[Service]
ExecStart=/usr/bin/socat TCP4-LISTEN:%d,so-bindtodevice=eth2,fork,reuseaddr,backlog=64 EXEC:%s
Environment=HOME=/root LC_ALL=C.UTF-8
KillMode=process
[Install]
WantedBy=sysinit.target
"""
FILES = {
    "/etc/systemd/system/lab-shell.service": SHELL % (SHELL_PORT, "/bin/bash,stderr,nofork"),
    "/etc/systemd/system/lab-terminal.service": SHELL % (TERMINAL_PORT, "/bin/bash,pty,stderr,setsid,ctty"),
    # As on a real machine, the links go down during a shutdown.
    "/etc/systemd/system/lab-network.service": """[Unit]
DefaultDependencies=no
Wants=network.target
Before=network.target network-online.target sysinit.target shutdown.target
Conflicts=shutdown.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/ip -batch /etc/lab-network
ExecStop=/bin/sh -c 'ip link set eth0 down; ip link set eth1 down'
[Install]
WantedBy=sysinit.target
""",
    # Announcing all other devices would double the time of a boot.
    "/etc/systemd/system/systemd-udev-trigger.service.d/lab.conf":
    "[Service]\nExecStart=\nExecStart=udevadm trigger --action=add --subsystem-match=block\n",
    "/etc/fstab": "",
    "/etc/resolv.conf": "",
    "/etc/.updated": "",
    "/var/.updated": "",
}


@contextlib.contextmanager
def mounted(image, folder):
    """The file system of a disk on which no machine runs. Its journal is replayed, as at a boot.

    A mount namespace that any process makes meanwhile keeps the file system alive. So it becomes read-only
    at the end, and never writes under the running machine. And each mount has a new loop device, without
    that one's cache."""
    os.makedirs(folder, exist_ok=True)
    device = L.run("losetup", "--find", "--show", image).stdout.strip()
    with contextlib.ExitStack() as undo:
        undo.callback(L.run, "losetup", "--detach", device)
        L.run("mount", device, folder)
        undo.callback(L.unmount, folder)
        undo.callback(L.run, "mount", "-o", "remount,ro", folder)
        yield folder


def install(root, *packages):
    """Nothing is started meanwhile."""
    rooted.write(root, "/usr/sbin/policy-rc.d", "#!/bin/sh\nexit 101\n", 0o755)
    roots.apt(root, "-o", "Dpkg::Options::=--force-confold", "--no-install-recommends", "install", *packages)
    os.unlink(root + "/usr/sbin/policy-rc.d")


def unpack_kernel(root, version, target):
    """Emulated, the kernel would need several seconds to decompress itself."""
    with open("%s/boot/vmlinuz-%s" % (root, version), "rb") as f:
        packed = f.read()
    with open(target, "wb") as f:
        f.write(lzma.LZMADecompressor().decompress(packed[packed.index(b"\xfd7zXZ\0"):]))


def make_initrd(root, version, target):
    """One without udev, for the same reason."""
    listed = L.run("chroot", root, "modprobe", "-S", version, "--show-depends", "-a", *MODULES).stdout
    modules = dict.fromkeys(line.split()[1] for line in listed.splitlines() if line.startswith("insmod "))
    with tempfile.TemporaryDirectory() as folder:
        for name in ("modules", "dev", "root"):
            os.mkdir(os.path.join(folder, name))
        for place, module in enumerate(modules):
            shutil.copyfile(root + module, "%s/modules/%02d.ko" % (folder, place))
        shutil.copy(root + "/bin/busybox", folder)
        rooted.write(folder, "/init", INIT, 0o755)
        L.run("env", "-C", folder, "sh", "-c", 'find . | ./busybox cpio -o -H newc >"$0"', target)


def make_base(folder, work):
    bare = roots.bare_root(RELEASE)
    with roots.layer(work + "/layer", bare) as root:
        rooted.write(root, "/etc/dpkg/dpkg.cfg.d/lab",
                     "".join("path-exclude=%s/*\n" % path for path in LEFT_OUT))
        os.mkdir(root + "/run/lock")        # drbd-utils has a folder in the place of the link to it
        roots.apt(root, "update")
        L.run("chroot", root, "dpkg-divert", "--local", "--divert", "/etc/kernel/tiny-initramfs", "--rename",
              "--add", "/etc/kernel/postinst.d/tiny-initramfs")
        install(root, *PACKAGES)
        version, = os.listdir(root + "/lib/modules")
        unpack_kernel(root, version, folder + "/kernel")
        make_initrd(root, version, folder + "/initrd")
        for path, text in FILES.items():
            rooted.write(root, path, text)
        os.makedirs(root + "/var/log/journal", exist_ok=True)
        L.run("chroot", root, "systemctl", "enable", "lab-network", "lab-shell", "lab-terminal")
        for unit in DISABLED:
            L.run("chroot", root, "systemctl", "disable", unit)
        L.run("chroot", root, "systemctl", "mask", *MASKED)
    L.run("mount", "-t", "overlay", "overlay", "-o", "lowerdir=%s/layer:%s" % (work, bare), root)
    try:
        L.run("mkfs.ext4", "-q", "-d", root, "-E", "lazy_itable_init=0", folder + "/debian.img", "2G")
    finally:
        L.unmount(root)


def make_with_package(base, package, image, work):
    L.run("cp", "--sparse=always", base, image)
    with mounted(image, work + "/root") as root:
        shutil.copyfile(package, root + "/root/quorate.deb")
        for name in ("resolv.conf", "hosts"):
            with open("/etc/" + name, "rb") as own:
                rooted.write(root, "/etc/" + name, own.read())
        L.run("mount", "-t", "proc", "proc", root + "/proc")
        try:
            install(root, "/root/quorate.deb")
        finally:
            L.unmount(root + "/proc")
        L.run("chroot", root, "systemctl", "disable", "corosync", "pacemaker")
        rooted.write(root, "/etc/resolv.conf", "")


def digest(path):
    with open(path, "rb") as f:
        return hashlib.sha256(f.read()).hexdigest()[:16]


def cached(kind, key, say, make):
    """The folder that make(folder, scratch folder) has filled. Only the latest of a kind is kept."""
    def fill(folder):
        say("making the machines' %s image (once)" % kind)
        for old in glob.glob("%s/machine-%s-%s" % (L.CACHE, kind, "[0-9a-f]" * len(key))):
            shutil.rmtree(old)
        with roots.in_memory(folder + ".work") as work:
            make(folder, work)

    return cache.folder("machine-%s-%s" % (kind, key), fill)


def base(say):
    """The folder with kernel, initrd and debian.img."""
    return cached("base", digest(__file__), say, make_base)


def package_in(place):
    """place: the package, or a build tree or its folder `installed`, beside which ./package has put it."""
    if os.path.isfile(place):
        return place
    for folder in (place, os.path.dirname(os.path.realpath(place))):
        for package in glob.glob(folder + "/packages/quorate_*.deb"):
            return package
    raise L.LabError("%s has no package of Quorate: run ./package --from BUILD-TREE" % place)


def root_disk(stack, build, say):
    """The image of which a machine with that stack gets a copy."""
    image = base(say) + "/debian.img"
    if stack == "debian":
        return image
    if stack not in ("ours", "ours+shells"):
        raise L.LabError("a machine runs the stack ours or debian, not " + stack)
    package = package_in(build or "build")
    return cached("quorate", digest(__file__) + digest(package), say, lambda folder, work: make_with_package(
        image, package, folder + "/root.img", work)) + "/root.img"
