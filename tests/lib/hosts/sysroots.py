"""Debian's linkers and libraries for other processors, unpacked below the lab's cache, for Clang 22.

Nothing is installed on the machine, and no binfmt handler is needed: programs are given to qemu by name."""
import glob
import os
import tempfile

from lib.hosts import cache, roots
from lib.hosts import lab as L

# Debian's name of an architecture: its GNU triplet, and its emulator
ARCHITECTURES = {"armhf": ("arm-linux-gnueabihf", "qemu-arm"),
                 "s390x": ("s390x-linux-gnu", "qemu-s390x"),
                 "arm64": ("aarch64-linux-gnu", "qemu-aarch64")}
LIBRARIES = ("libc6-dev libqb-dev libknet-dev libnozzle-dev libxml2-dev libxslt1-dev libglib2.0-dev "
             "libgnutls28-dev libltdl-dev libsystemd-dev libbz2-dev libncurses-dev uuid-dev libnss3-dev "
             "libjansson-dev libmicrohttpd-dev libpam0g-dev libcurl4-openssl-dev libcmocka-dev").split()


def apt(scratch, options, *arguments):
    """apt-get with a download folder of its own."""
    os.makedirs(scratch + "/archives/partial", exist_ok=True)
    settings = ["Dir::Cache=" + scratch, "Dir::Cache::archives=%s/archives" % scratch,
                "APT::Install-Recommends=false", "Debug::NoLocking=true"] + options
    L.run(*roots.APT, *(word for s in settings for word in ("-o", s)), *arguments, timeout=3600)


def download(architecture, scratch):
    """Debian's cross gcc, for its linker and libgcc, and the libraries with all that they need."""
    apt(scratch, [], "install", "--download-only", "gcc-" + ARCHITECTURES[architecture][0])
    os.makedirs(scratch + "/lists/partial")
    with open(scratch + "/sources.list", "w") as f:
        f.write(roots.sources(roots.machine_release()))
    foreign = ["APT::Architecture=" + architecture, "APT::Architectures=" + architecture,
               "Acquire::Languages=none", "Dir::State::status=/dev/null", "Dir::Etc::sourceparts=-",
               "Dir::State::lists=%s/lists" % scratch, "Dir::Etc::sourcelist=%s/sources.list" % scratch]
    apt(scratch, foreign, "update")
    apt(scratch, foreign, "install", "--download-only", *LIBRARIES)
    return sorted(glob.glob(scratch + "/archives/*.deb"))


def unpack(packages, architecture, folder):
    """Packages of the architecture go to folder/target, the compiler's to folder/tools."""
    target = folder + "/target"
    for name in ("lib", "bin", "sbin"):
        os.makedirs("%s/usr/%s" % (target, name))
        os.symlink("usr/" + name, "%s/%s" % (target, name))
    for package in packages:
        foreign = package.endswith("_%s.deb" % architecture)
        place = target if foreign else folder + "/tools"
        os.makedirs(place, exist_ok=True)
        L.run("bash", "-o", "pipefail", "-c",
              'dpkg-deb --fsys-tarfile "$0" | tar -x --keep-directory-symlink -C "$1"', package, place)
    # an absolute link would lead to this machine's files
    for parent, _, names in os.walk(target):
        for path in (os.path.join(parent, name) for name in names):
            if os.path.islink(path) and os.readlink(path).startswith("/"):
                relative = os.path.relpath(target + os.readlink(path), parent)
                os.unlink(path)
                os.symlink(relative, path)


class Sysroot:
    """What it takes to build and run programs for one architecture; made once."""

    def __init__(self, architecture):
        def fill(folder):
            with tempfile.TemporaryDirectory(dir=L.CACHE) as scratch:
                os.chmod(scratch, 0o755)        # apt downloads as another user
                unpack(download(architecture, scratch), architecture, folder)

        self.triplet, self.qemu = ARCHITECTURES[architecture]
        contents = cache.key(" ".join([roots.machine_release()] + LIBRARIES))[:8]
        folder = cache.folder("cross-%s-%s" % (architecture, contents), fill)
        self.target, self.tools = folder + "/target", folder + "/tools"

    def build_environment(self):
        """NAME=VALUE words for configure and make."""
        return ["PATH=%s/usr/bin:%s" % (self.tools, os.environ["PATH"]),
                "LD_LIBRARY_PATH=" + ":".join(glob.glob(self.tools + "/usr/lib/*-linux-gnu*")),
                "PKG_CONFIG_SYSROOT_DIR=" + self.target,
                "PKG_CONFIG_LIBDIR={0}/usr/lib/{1}/pkgconfig:{0}/usr/share/pkgconfig".format(
                    self.target, self.triplet)]

    def configure_options(self):
        return ["--host=" + self.triplet, "--with-sysroot=" + self.target,
                "CC=clang-22 --target=%s --sysroot=%s --gcc-toolchain=%s/usr"
                % (self.triplet, self.target, self.tools)]
