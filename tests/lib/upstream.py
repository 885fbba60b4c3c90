"""Upstream's programs, from the packages of Debian 12 (bookworm) and 13 (trixie). They are not installed.

usage: python3 -m lib.upstream RELEASE [PACKAGE...]

prints the folder of commands(), or that with the files of other packages."""
import functools
import glob
import os
import sys

from lib import tap
from lib.hosts import cache, roots, unpacked

# Debian 12's programs run with this machine's C library and other common ones. Debian 13's need their own.
PACKAGES = {
    "bookworm": """corosync pacemaker pacemaker-cli-utils pacemaker-common pacemaker-resource-agents
        corosync-qdevice corosync-notifyd libqb-tools prometheus-hacluster-exporter
        libcpg4 libcmap4 libcfg7 libquorum5 libvotequorum8 libsam4 libcorosync-common4
        libcib27 libcrmcluster29 libcrmcommon34 libcrmservice28 liblrmd28 libpacemaker1 libpe-rules26
        libpe-status28 libstonithd26
        libqb100 libknet1 libnozzle1 libplumb2 libpils2 libplumbgpl2 liblrm2 libstonith1 libltdl7 libnl-3-200
        libnl-route-3-200 libstatgrab10 libsnmp40 libsensors5""".split(),
    "trixie": """corosync pacemaker pacemaker-cli-utils pacemaker-common pacemaker-resource-agents
        libcpg4 libcmap4 libcfg7 libquorum5 libvotequorum8 libcorosync-common4
        libcib54 libcrmcluster53 libcrmcommon68 libcrmservice53 liblrmd52 libpacemaker30 libpe-rules51
        libpe-status56 libstonithd56
        libqb100 libknet1t64 libnozzle1t64 libplumb2t64 libpils2t64 libstonith1t64 libltdl7 libnl-3-200
        libnl-route-3-200 libstatgrab10t64
        libatomic1 libaudit1 libbz2-1.0 libc6 libcap-ng0 libcap2 libdbus-1-3 libffi8 libgcc-s1 libglib2.0-0t64
        libgmp10 libgnutls30t64 libhogweed6t64 libidn2-0 liblz4-1 liblzma5 liblzo2-2 libncurses6
        libnettle8t64 libnspr4 libnss3 libp11-kit0 libpam0g libpcre2-8-0 libsqlite3-0 libssl3t64 libsystemd0
        libtasn1-6 libtinfo6 libunistring5 libuuid1 libxml2 libxslt1.1 libxxhash0 libzstd1 zlib1g""".split(),
}
PCS = ("pcs", "python3-dacite", "python3-dateutil", "python3-six", "python3-lxml", "python3-pkg-resources",
       "python3-pycurl", "python3-pyparsing", "python3-cryptography", "python3-cffi-backend", "libxslt1.1",
       "?name(^libcurl3.*-gnutls$)?not(?virtual)")


def pcs():
    """The folder with the files of pcs and of its modules, for this machine's Python."""
    return unpacked.files(roots.machine_release(), *PCS)


def files(release):
    return unpacked.files(release, *PACKAGES[release])


def scripts(top):
    """{name: text} of the scripts that start the programs below top."""
    def found(*patterns):
        return [path for pattern in patterns for path in sorted(glob.glob(top + pattern))]

    def is_script(path):
        with open(path, "rb") as f:
            return f.read(2) == b"#!"

    libraries = ":".join(found("/usr/lib/*-linux-*", "/lib/*-linux-*", "/usr/lib"))
    loaders = found("/usr/lib/*-linux-*/ld-linux*.so.*")
    head = "#!/bin/sh\nexport PCMK_schema_directory=%s/usr/share/pacemaker" % top
    if loaders:
        head += ' CIB_shadow_dir="${CIB_shadow_dir:-${TMPDIR:-/tmp}}"\nexec '
        start = "%s --library-path %s " % (loaders[0], libraries)
    else:
        head += " LD_LIBRARY_PATH=%s\nexec " % libraries
        start = ""
    texts = {"with-libraries": head + start + '"$@"\n'}
    for path in filter(os.path.isfile, found("/usr/sbin/*", "/usr/lib/pacemaker/*")):
        name = os.path.basename(path)
        loader = start + "--argv0 %s " % name if loaders and not is_script(path) else ""
        texts[name] = '%s%s%s "$@"\n' % (head, loader, path)
    return texts


@functools.cache
def commands(release):
    """A folder with a command for each program of a release, which starts it with its own libraries and
    schemas. `with-libraries PROGRAM` does so for any program, and the link `files` leads to root()."""
    top = files(release)
    texts = scripts(top)

    def fill(folder):
        os.symlink(top, folder + "/files")
        for name, text in texts.items():
            with open(os.path.join(folder, name), "w") as f:
                f.write(text)
            os.chmod(f.name, 0o755)

    return cache.folder("commands-%s-%s" % (release, cache.key(repr(texts))), fill)


def root(release="bookworm"):
    """The folder with upstream's files. Skips the whole test if the packages cannot be had."""
    try:
        commands(release)
    except (tap.Explained, OSError) as error:
        print(error, file=sys.stderr)
        tap.skip_all("upstream's packages cannot be had")
    return files(release)


def command(program, release="bookworm"):
    """The words that start one of upstream's tools or daemons, such as crm_mon or pacemaker-based."""
    root(release)
    return [os.path.join(commands(release), os.path.basename(program))]


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    try:
        print(unpacked.files(*sys.argv[1:]) if sys.argv[2:] else commands(sys.argv[1]))
    except (tap.Explained, OSError) as error:
        sys.exit(str(error))
