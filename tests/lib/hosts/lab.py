"""Lab hosts: several full systemd machines on one, for the demo and the tests.

A host is an overlay of this machine's root (so nothing of it is changed), booted by systemd-nspawn in a
network namespace of its own with two legs, eth0 and eth1, into two bridges that live in a hub namespace;
nothing leaves. Power failure is SIGKILL of everything on the host at once; disks (the overlay) survive it.
The other kind of host, a virtual machine, is in machine.py.

State of a lab lives under /run/quorate-lab/NAME, so that the command `lab` and tests can share one.
Package layers are cached in /var/cache/quorate-lab. Needs root.
"""
import contextlib
import ctypes
import fcntl
import hashlib
import json
import os
import shutil
import signal
import subprocess
import time

from lib import tree
from lib.hosts import cgroups, rooted
from lib.tap import Explained

RUN = "/run/quorate-lab"
CACHE = "/var/cache/quorate-lab"
NET = ("10.77.0", "10.77.1")          # /24 of eth0 and eth1; host N is .N, the hub is .254 on both
HUB_OCTET = 254
CLONE_NEWNET = 0x40000000
DOMAIN_PORTS = 5405
PATIENCE = 4                          # limits of waiting are for a machine to itself; a busy one takes longer
FENCING_LIBRARY = "/opt/lab/fencing.py"       # on every host, for agents/fence_lab
LAYER_SIZE = "6g"                     # upper bound of the lab's tmpfs, not a reservation

# What every kind of host has besides the stack under test. curl brings the libcurl of health checks.
COMMON_PACKAGES = ["resource-agents", "apache2", "curl", "iputils-ping", "iproute2", "nftables", "dbus",
                   "procps", "psmisc", "python3-minimal", "libqb100", "libknet1", "libxml2", "libxslt1.1",
                   "libglib2.0-0", "libnss3", "libgnutls30", "libltdl7", "bzip2", "libncurses6", "libuuid1"]
STACK_PACKAGES = {
    "none": [],
    "ours": [],
    # Debian's whole stack: the peer and the oracle
    "debian": ["corosync", "pacemaker", "pacemaker-cli-utils", "crmsh", "pcs", "fence-agents",
               "corosync-qdevice", "corosync-qnetd", "openssh-server", "ipmitool"],
    "ours+postgres": ["postgresql", "resource-agents-paf", "crmsh"],
    "ours+services": ["nginx", "redis-server", "postgresql", "rsync", "dnsmasq", "kmod", "podman", "crun"],
    "ours+podman": ["podman", "crun", "busybox-static", "crmsh"],
    "ours+libvirt": ["libvirt-daemon-system", "libvirt-clients", "qemu-system-x86", "libxml2-utils",
                     "netcat-openbsd", "openssh-server", "fence-agents", "crmsh", "pcs"],
    "debian+servers": ["corosync", "pacemaker", "pacemaker-cli-utils", "avahi-daemon", "dnsmasq", "lighttpd",
                       "memcached", "mosquitto", "postgresql", "redis-server", "rsync", "tftpd-hpa",
                       "tinyproxy", "vsftpd"],
    # a remote node of Debian's
    "debian-remote": ["pacemaker-remote", "pacemaker-cli-utils"],
    # Debian's pacemaker and tools on our corosync and its libraries
    "ours-corosync": ["corosync", "pacemaker", "pacemaker-cli-utils", "crmsh"],
}
# What `make install` takes the places of
REPLACED_PACKAGES = ["corosync", "libcfg7", "libcmap4", "libcorosync-common4", "libcpg4", "libquorum5",
                     "libsam4", "libvotequorum8", "pacemaker", "pacemaker-cli-utils", "pacemaker-common",
                     "pacemaker-resource-agents", "libcib27", "libcrmcluster29", "libcrmcommon34",
                     "libcrmservice28", "liblrmd28", "libpacemaker1", "libpe-rules26", "libpe-status28",
                     "libstonithd26"]
# Debian's cluster with our scheduler daemon alone
SAME_PACKAGES = {"debian+schedulerd": "debian"}
# Our whole stack with Debian's shells on it: what Debian's stack brings, less REPLACED_PACKAGES
STACK_PACKAGES["ours+shells"] = STACK_PACKAGES["debian"]
# What of our build such a host has: None is everything
PARTS = {"ours": None, "ours+shells": None, "ours+postgres": None, "ours+services": None,
         "ours13+shells": None, "ours13-small": None, "ours-corosync": "corosync",
         "ours+libvirt": None, "ours+podman": None, "ours+servers": None, "debian+schedulerd": "schedulerd"}
MASKED = ["systemd-udevd.service", "systemd-udev-trigger.service", "systemd-networkd.service",
          "systemd-resolved.service", "systemd-timesyncd.service", "systemd-modules-load.service",
          "systemd-sysctl.service", "apache2.service", "systemd-update-utmp.service",
          "systemd-journal-flush.service", "apparmor.service", "docker.service", "docker.socket",
          "ssh.service", "sys-kernel-config.mount", "sys-kernel-debug.mount", "sys-kernel-tracing.mount",
          "dev-hugepages.mount", "dev-mqueue.mount", "proc-sys-fs-binfmt_misc.automount",
          "systemd-binfmt.service", "systemd-firstboot.service", "ldconfig.service",
          "systemd-hwdb-update.service", "systemd-machine-id-commit.service", "systemd-sysusers.service",
          "systemd-random-seed.service", "systemd-remount-fs.service", "systemd-update-done.service",
          "systemd-journal-catalog-update.service", "sys-fs-fuse-connections.mount", "timers.target"]
# systemd would run them at each boot and reload, and they find nothing in a container
MASKED_GENERATORS = ["systemd-%s-generator" % name for name in (
    "cryptsetup", "debug", "fstab", "getty", "gpt-auto", "hibernate-resume", "integritysetup", "rc-local",
    "run", "system-update", "veritysetup")]
MADE = []                             # the labs that this process has created and not yet removed


class LabError(Explained):
    """A step failed; the text says what to look at."""


def run(*argv, check=True, quiet=False, timeout=600, input=None):
    """Run a command on this machine; raises LabError with its output when it fails."""
    p = subprocess.run(argv, stdin=subprocess.DEVNULL if input is None else None, input=input, text=True,
                       stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=timeout)
    if check and p.returncode != 0:
        raise LabError("`%s` failed with status %d:\n%s" % (" ".join(argv), p.returncode, p.stdout[-3000:]))
    return p


def ip(netns, commands, check=True):
    """Commands of ip(8) in a network namespace, by one process. Without check it goes on after an error."""
    run("nsenter", "--net=/run/netns/" + netns, "ip", *([] if check else ["-force"]), "-batch", "-",
        input="".join(line + "\n" for line in commands), check=check)


@contextlib.contextmanager
def network_of(netns):
    """Sockets that this thread makes inside belong to that network namespace, and stay there."""
    libc = ctypes.CDLL(None, use_errno=True)
    with open("/proc/thread-self/ns/net") as own, open("/run/netns/" + netns) as other:
        if libc.setns(other.fileno(), CLONE_NEWNET) != 0:
            raise LabError("cannot enter the network %s: %s" % (netns, os.strerror(ctypes.get_errno())))
        try:
            yield
        finally:
            libc.setns(own.fileno(), CLONE_NEWNET)


def children(pid):
    try:
        with open("/proc/%d/task/%d/children" % (pid, pid)) as f:
            return [int(x) for x in f.read().split()]
    except OSError:
        return []


def alive(pid):
    try:
        with open("/proc/%d/stat" % pid) as f:
            return f.read().rsplit(")", 1)[1].split()[0] != "Z"
    except OSError:
        return False


def unmount(path):
    while os.path.ismount(path):
        if run("umount", path, check=False).returncode != 0:
            run("umount", "-l", path)


@contextlib.contextmanager
def chroot_of(lower, upper, work, mountpoint):
    """An overlay root with /proc and /dev in which packages can be installed; changes go to upper."""
    for d in (upper, work, mountpoint):
        os.makedirs(d, exist_ok=True)
    run("mount", "-t", "overlay", "overlay", "-o",
        "lowerdir=%s,upperdir=%s,workdir=%s" % (lower, upper, work), mountpoint)
    try:
        run("mount", "-t", "proc", "proc", mountpoint + "/proc")
        run("mount", "--bind", "/dev", mountpoint + "/dev")
        run("mount", "-t", "tmpfs", "tmpfs", mountpoint + "/run")
        yield mountpoint
    finally:
        for sub in ("/run", "/dev", "/proc", ""):
            unmount(mountpoint + sub)
        shutil.rmtree(work, ignore_errors=True)


def release_in(os_release):
    """Debian's name for a release, from the text of its /etc/os-release."""
    return dict(line.split("=", 1) for line in os_release.splitlines() if "=" in line)["VERSION_CODENAME"]


def fencing_library():
    """The text of the library that Debian's fence agents are built on."""
    from lib.hosts import unpacked         # it needs this module
    with open(unpacked.files("bookworm", "fence-agents") + "/usr/share/fence/fencing.py", "rb") as f:
        return f.read()


def agent(name):
    """The text of one of the lab's agents."""
    with open(tree.source("tests/lab/agents", name)) as f:
        return f.read()


def new_lab(name, stacks, build_dir, **more):
    """A lab in the place of any earlier one of that name. The arguments are those of Lab.create()."""
    lab = Lab(name)
    lab.down()
    lab.create(stacks, build_dir, **more)
    return lab


class Lab:
    on_debian13 = False                 # hosts run Debian 13, and are no overlays of this machine
    on_testing = False                  # Debian's testing release takes the place of Debian 13

    def __init__(self, name="lab"):
        if not name.replace("-", "").isalnum() or len(name) > 12:
            raise LabError("lab name %r: letters, digits and '-' only, at most 12" % name)
        self.name = name
        self.dir = os.path.join(RUN, name)
        self.hub = "ql-%s-hub" % name
        self.layers = os.path.join(self.dir, "layers")
        self.shared = os.path.join(self.dir, "shared")
        self.cleanup = contextlib.ExitStack()       # for what ends before the hosts do, such as a switch

    # ---- state ----------------------------------------------------------------------------------

    def exists(self):
        return os.path.exists(os.path.join(self.dir, "state.json"))

    def state(self):
        with open(os.path.join(self.dir, "state.json")) as f:
            return json.load(f)

    def hosts(self):
        from lib.hosts import machine          # it needs this module
        return [(machine.Machine if "image" in h else Host)(self, h["number"], h["stack"])
                for h in (self.state()["hosts"] if self.exists() else [])]

    def host(self, number):
        for h in self.hosts():
            if h.number == number:
                return h
        raise LabError("there is no host %s in lab %s" % (number, self.name))

    # ---- layers ---------------------------------------------------------------------------------

    def system_layers(self, stack, say):
        """The folders of a host's root below our build, upper first."""
        from lib.hosts import debian13, debian_testing, layers         # they need this module
        folders = debian_testing.host_folders if self.on_testing else debian13.folders
        if stack in debian13.STACKS:
            return folders(stack, say)
        if not self.on_debian13:
            return layers.above_machine(stack, self.layers, say)
        if stack not in debian13.LAYER_OF:
            raise LabError("Debian 13 has no stack %s, only %s" % (stack, ", ".join(debian13.LAYER_OF)))
        return folders(debian13.LAYER_OF[stack], say)

    def stack_layer(self, build_dir, only=None, name="stack"):
        """A layer with our programs as installed.

        build_dir: a build tree or the DESTDIR of a `make install`, or a symbolic link to either.
        only: 'corosync' takes the cluster engine's files alone, 'schedulerd' the scheduler daemon alone.
        name: of the layer, which is made once"""
        layer = os.path.join(self.layers, name + ("-" + only if only else ""))
        if os.path.isdir(layer):
            return layer
        staging = layer + ".tmp"
        if os.path.exists(os.path.join(build_dir, "Makefile")):
            env = ["env", "-u", "MAKEFLAGS", "-u", "MAKELEVEL"]
            # installing links libraries anew
            with open(os.path.join(build_dir, ".lab-lock"), "w") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX)
                run(*env, "make", "-s", "-C", build_dir, "install", "DESTDIR=" + staging, timeout=900)
        else:
            run("cp", "-a", os.path.realpath(build_dir), staging)
        if only == "corosync":
            self.keep_only(staging, ("corosync", "libcpg", "libcmap", "libcfg", "libquorum", "libvotequorum",
                                     "libsam",
                                     "libcorosync_common"), "/corosync")
        elif only:
            self.keep_only(staging, ("pacemaker-" + only,))
        os.rename(staging, layer)
        return layer

    @staticmethod
    def keep_only(staging, prefixes, folder_part=None):
        """Remove from a staged installation all files but those with these names or in such a folder."""
        kept = 0
        for folder, _, files in os.walk(staging):
            for f in files:
                if f.startswith(prefixes) or folder_part and folder_part in folder[len(staging):]:
                    kept += 1
                else:
                    os.unlink(os.path.join(folder, f))
        if kept == 0:
            raise LabError("the build installs none of %s" % " ".join(prefixes))

    # ---- life -----------------------------------------------------------------------------------

    def create(self, stacks, build_dir=None, say=lambda text: None, roots=None, machines=False):
        """Prepare hosts 1..len(stacks), one stack name each; nothing is booted yet.

        roots: for hosts that are no overlays of this machine: the folders of each host's root, upper
        first, or None for one that is.
        machines: the hosts are virtual machines, and have Quorate from the package of that build."""
        from lib.hosts import machine          # it needs this module
        if self.exists():
            raise LabError("lab %s exists already; `lab down --name %s` removes it" % (self.name, self.name))
        try:
            os.makedirs(self.dir, exist_ok=True)
        except FileNotFoundError:       # another lab has just removed the empty folder above
            os.makedirs(self.dir, exist_ok=True)
        run("mount", "-t", "tmpfs", "-o", "size=%s,mode=0755" % LAYER_SIZE, "quorate-lab", self.dir)
        MADE.append(self)
        try:
            os.makedirs(self.layers)
            hosts = []
            for number, stack in enumerate(stacks, 1):
                if machines:
                    hosts.append({"number": number, "stack": stack,
                                  "image": machine.image.root_disk(stack, build_dir, say)})
                    continue
                if roots and roots[number - 1]:
                    lowers = roots[number - 1]
                else:
                    lowers = self.system_layers(stack, say)
                    if stack in PARTS:
                        lowers.insert(0, self.stack_layer(build_dir, PARTS[stack]))
                hosts.append({"number": number, "stack": stack, "lowers": lowers})
            self.create_hub()
            if machines:
                machine.prepare_lab(self)
            with open(os.path.join(self.dir, "state.json"), "w") as f:
                json.dump({"hosts": hosts}, f)
            for h in self.hosts():
                h.prepare()
        except BaseException:
            self.down()
            raise

    def create_hub(self):
        run("ip", "netns", "add", self.hub)
        commands = ["link set lo up"]
        for i, net in enumerate(NET):
            # an address of its own: else it is that of a leg, and changes when that host loses its power
            commands += [f"link add br{i} address 02:77:00:00:0{i}:fe type bridge forward_delay 0 "
                         "mcast_snooping 0",
                         f"addr add {net}.{HUB_OCTET}/24 dev br{i}", f"link set br{i} up"]
        ip(self.hub, commands)

    def share_disk(self):
        """From the next boots on all hosts have one folder in common, /shared: the cluster's storage."""
        os.makedirs(self.shared, exist_ok=True)
        return self.shared

    def on_hub(self, *argv, check=True, timeout=60):
        """Run a command in the hub's network: the place of the cluster's users."""
        return run("ip", "netns", "exec", self.hub, *argv, check=check, timeout=timeout)

    def down(self):
        """End every host and remove everything the lab made."""
        self.cleanup.close()
        if self in MADE:
            MADE.remove(self)
        for h in self.hosts():
            h.power_off()
            unmount(h.root)
        run("ip", "netns", "del", self.hub, check=False)
        unmount(self.dir)
        shutil.rmtree(self.dir, ignore_errors=True)
        with contextlib.suppress(OSError):
            os.rmdir(RUN)


class Host:
    def __init__(self, lab, number, stack):
        self.lab, self.number, self.stack = lab, number, stack
        self.name = "node%d" % number
        self.dir = os.path.join(lab.dir, self.name)
        self.root = os.path.join(self.dir, "root")
        self.netns = "ql-%s-%d" % (lab.name, number)
        self.machine = "%s-%s" % (lab.name, self.name)          # for systemd-nspawn, among all labs
        self.addresses = ["%s.%d" % (net, number) for net in NET]

    def path(self, inside):
        """This machine's name for a file of the host, with all links followed within the host's root."""
        return rooted.path(self.root, inside)

    def write(self, inside, text, mode=0o644):
        """Write a file on the host, whether it runs or not. It replaces a link of that name."""
        rooted.write(self.path("/"), inside, text, mode)

    def remove(self, inside):
        """Remove a file or a link, if it is there."""
        rooted.remove(self.path("/"), inside)

    def link(self, inside, target):
        rooted.link(self.path("/"), inside, target)

    def read(self, inside):
        with open(self.path(inside), errors="replace") as f:
            return f.read()

    def append(self, inside, text):
        """Add to a file of the running host, as an editor would."""
        self.run("sh", "-c", 'cat >>"$0" && sync "$0"', inside, input=text)

    def add_files(self, folder, parts=(".",), replace=True):
        """Copy a tree of files, such as unpacked packages, over the host's root.

        tar follows the links to folders, so the one that writes runs inside that root."""
        unpack = "tar -x --keep-directory-symlink" + ("" if replace else " --skip-old-files")
        run("sh", "-c", 'root=$1; shift; tar -C "$0" -c "$@" | chroot "$root" ' + unpack,
            folder, self.root, *parts)

    def release(self):
        return release_in(self.read("/etc/os-release"))

    # ---- disk -----------------------------------------------------------------------------------

    def description(self):
        return next(h for h in self.lab.state()["hosts"] if h["number"] == self.number)

    def identity(self):
        """The files that name this host and the others: path -> text."""
        names = "".join("%s.%d node%d\n" % (NET[0], h["number"], h["number"])
                        for h in self.lab.state()["hosts"])
        machine_id = hashlib.md5(("%s %s" % (self.lab.name, self.name)).encode()).hexdigest()
        return {"/etc/hostname": self.name + "\n", "/etc/machine-id": machine_id + "\n",
                "/etc/hosts": "127.0.0.1 localhost\n::1 localhost\n" + names}

    def mount(self, lowers):
        """What the host has written lies above these folders."""
        run("mount", "-t", "overlay", "overlay", "-o",
            "lowerdir=%s,upperdir=%s/upper,workdir=%s/work" % (":".join(lowers), self.dir, self.dir),
            self.root)

    def prepare(self):
        for d in ("upper", "work", "root"):
            os.makedirs(os.path.join(self.dir, d))
        self.mount(self.description()["lowers"])
        units = "/etc/systemd/system/"
        for folder, names in (units, MASKED), ("/etc/systemd/system-generators/", MASKED_GENERATORS):
            for name in names:
                self.link(folder + name, "/dev/null")
        self.write(units + "lab.target",
                   "[Unit]\nDescription=Lab host\nRequires=basic.target\nWants=dbus.socket\n"
                   "After=basic.target\nAllowIsolate=yes\n")
        for path, text in self.identity().items():
            self.write(path, text)
        # a login through ssh would run this machine's own start-up files, and take its Python
        for path in "/etc/fstab", "/root/.bashrc", "/root/.profile", "/root/.bash_profile":
            self.write(path, "")
        # if this machine has setuptools, crmsh would load all of it in the place of distutils
        self.remove("/usr/lib/python3/dist-packages/distutils-precedence.pth")
        # Redis's unit runs code only from /usr/lib, but this machine's loader may prefer the libatomic of a
        # compiler in another folder.
        if os.path.exists(self.path("/usr/lib/systemd/system/redis-server.service")):
            self.write(units + "redis-server.service.d/lab.conf", "[Service]\nNoExecPaths=\n")
        self.write(FENCING_LIBRARY, fencing_library())
        if self.stack in PARTS and PARTS[self.stack] is None:
            run("systemd-sysusers", "--root=" + self.root)
            run("systemd-tmpfiles", "--root=" + self.root, "--create", "--exclude-prefix=/dev",
                "--exclude-prefix=/run",
                "quorate.conf", check=False)

    def replace_stack(self, build_dir):
        """Put our stack in the place of Debian's packages, or of another build, on the running host, whose
        stack is stopped; configuration and CIB stay as they are."""
        if self.stack == "debian":
            self.run("dpkg", "--remove", "--force-depends", *REPLACED_PACKAGES, timeout=300)
        self.add_files(self.lab.stack_layer(build_dir, name="next"))
        self.sh("systemd-sysusers && systemd-tmpfiles --create quorate.conf && ldconfig && systemctl "
                "daemon-reload")

    # ---- power ----------------------------------------------------------------------------------

    def create_network(self):
        self.remove_network()               # of a host that has reset itself
        run("ip", "netns", "add", self.netns)
        outside, inside = [], ["link set lo up"]
        for i, address in enumerate(self.addresses):
            # always the same hardware address, or the others' neighbour tables lead nowhere after a boot
            outside += [f"link add {self.leg(i)} type veth peer name eth{i} "
                        f"address 02:77:00:00:0{i}:{self.number:02x} netns {self.netns}",
                        f"link set {self.leg(i)} master br{i} up"]
            inside += [f"addr add {address}/24 dev eth{i}", f"link set eth{i} up"]
        ip(self.lab.hub, outside)
        ip(self.netns, inside)

    def remove_network(self):
        if os.path.exists("/run/netns/" + self.netns):
            ip(self.lab.hub, ["link del " + self.leg(i) for i in range(len(NET))], check=False)
            run("ip", "netns", "del", self.netns, check=False)

    def set_legs(self, state, link=None, check=True):
        links = range(len(NET)) if link is None else [link]
        ip(self.lab.hub, ["link set %s %s" % (self.leg(i), state) for i in links], check)

    def leg(self, link):
        return "h%d-%d" % (self.number, link)

    def boot(self, timeout=60):
        """Power on and wait until systemd has reached the lab target."""
        self.start()
        self.wait_booted(timeout)

    def start(self):
        if self.leader():
            raise LabError("%s is running already" % self.name)
        self.create_network()
        log = open(os.path.join(self.dir, "console.log"), "ab")
        argv = ["systemd-nspawn", "-q", "-D", self.root, "--machine=" + self.machine,
                "--hostname=" + self.name, "--register=no", "--keep-unit",
                "--network-namespace-path=/run/netns/" + self.netns, "--capability=all", "--resolv-conf=off",
                "--timezone=off", "--console=pipe", "-b", "systemd.unit=lab.target", "systemd.show_status=0"]
        if os.path.isdir(self.lab.shared):
            argv.insert(1, "--bind=%s:/shared" % self.lab.shared)
        if self.release() not in ("bookworm", "trixie"):        # a later systemd runs only on cgroup v2
            argv = ["env", "SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1", *argv]
        self.remove_cgroup()                # of a host that has reset itself
        group = cgroups.create("quorate-lab-" + self.machine)
        with open(os.path.join(self.dir, "cgroup.json"), "w") as f:
            json.dump(group, f)
        p = subprocess.Popen(cgroups.command_in(group, argv), stdin=subprocess.DEVNULL, stdout=log,
                             stderr=log, start_new_session=True, close_fds=True)
        with open(os.path.join(self.dir, "nspawn.pid"), "w") as f:
            f.write(str(p.pid))

    def remove_cgroup(self):
        with contextlib.suppress(FileNotFoundError), open(os.path.join(self.dir, "cgroup.json")) as f:
            cgroups.remove(json.load(f))

    def wait_booted(self, timeout=60):
        wait_until(self.booted, timeout, "%s to boot; its console: %s/console.log" % (self.name, self.dir),
                   interval=0.1)

    def booted(self):
        return self.run("systemctl", "is-active", "lab.target", check=False).stdout.strip() == "active"

    def nspawn_pid(self):
        try:
            with open(os.path.join(self.dir, "nspawn.pid")) as f:
                pid = int(f.read())
        except (OSError, ValueError):
            return None
        try:
            with open("/proc/%d/cmdline" % pid, "rb") as f:
                return pid if b"systemd-nspawn" in f.read() else None
        except OSError:
            return None

    def leader(self):
        """Process id of the host's init as this machine sees it, or None when it is off."""
        pid = self.nspawn_pid()
        for child in children(pid) if pid else []:
            with contextlib.suppress(OSError), open("/proc/%d/cmdline" % child, "rb") as f:
                if b"systemd.unit=lab.target" in f.read():
                    return child
        return None

    def running(self):
        return self.leader() is not None

    def power_off(self):
        """Power failure: nothing on the host gets to say goodbye; memory and network are gone, the disk
        stays."""
        self.set_legs("down", check=False)
        leader, nspawn = self.leader(), self.nspawn_pid()
        for pid in (leader, nspawn):
            if pid:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
        end = time.monotonic() + 20 * PATIENCE
        while time.monotonic() < end and any(pid and alive(pid) for pid in (leader, nspawn)):
            with contextlib.suppress(ChildProcessError):
                os.waitpid(nspawn or -1, os.WNOHANG)
            time.sleep(0.02)
        with contextlib.suppress(ChildProcessError, TypeError):
            os.waitpid(nspawn, os.WNOHANG)
        self.remove_network()
        self.remove_cgroup()
        # systemd-nspawn of Debian 13 leaves a mount there, and does not start beside it
        unmount("/run/systemd/nspawn/unix-export/" + self.machine)
        info = os.stat(self.root)
        for leftover in (os.path.join(self.dir, "nspawn.pid"), os.path.join(self.dir, ".#root.lck"),
                         "/run/systemd/nspawn/locks/inode-%d:%d" % (info.st_dev, info.st_ino)):
            with contextlib.suppress(FileNotFoundError):
                os.unlink(leftover)

    # ---- commands -------------------------------------------------------------------------------

    def argv(self, *command):
        leader = self.leader()
        if not leader:
            raise LabError("%s is off" % self.name)
        return ["nsenter", "-t", str(leader), "-a", "env", "-i",
                "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                "HOME=/root", "LC_ALL=C.UTF-8", "TERM=" + os.environ.get("TERM", "dumb"), *command]

    def shell_argv(self):
        return self.argv("bash", "-l")

    def in_network(self, *command, check=True):
        """Run a command that changes the host's network."""
        return run("ip", "netns", "exec", self.netns, *command, check=check)

    def run(self, *command, check=True, timeout=120 * PATIENCE, input=None):
        """Run a command on the host; returns CompletedProcess with stdout and stderr together."""
        return run(*self.argv(*command), check=check, timeout=timeout, input=input)

    def sh(self, script, check=True, timeout=120 * PATIENCE):
        return self.run("sh", "-c", script, check=check, timeout=timeout)

    def out(self, *command, timeout=120 * PATIENCE):
        return self.run(*command, timeout=timeout).stdout

    def pids(self, program):
        """Process ids (as the host sees them) of the processes with that name."""
        return [int(x) for x in self.run("pidof", program, check=False).stdout.split()]

    # ---- network failures -----------------------------------------------------------------------

    def cut(self, link=None):
        """Pull the cable of link 0 or 1 (None: both)."""
        self.set_legs("down", link)

    def heal(self, link=None):
        self.set_legs("up", link)

    def part_from(self, others):
        """Drop what arrives from these hosts (it cuts both ways, as long as both run); an empty list ends
        it."""
        self.in_network("nft", "delete", "table", "inet", "lab_part", check=False)
        if others:
            addresses = ", ".join(a for h in others for a in h.addresses)
            self.in_network("nft", "table inet lab_part { chain in { type filter hook input priority 0; "
                            "ip saddr { %s } drop; }; }" % addresses)

    def packet_loss(self, percent):
        """Drop that share of all arriving packets; 0 ends it."""
        self.in_network("nft", "delete", "table", "inet", "lab_loss", check=False)
        if percent:
            rules = "table inet lab_loss { chain in { type filter hook input priority 0; " \
                    "iifname != lo numgen random mod 100 < %d drop; }; }" % percent
            self.in_network("nft", rules)

    def slow_link(self, link, kbit):
        """Limit what the host sends over a link to kbit/s; 0 ends it."""
        self.in_network("tc", "qdisc", "del", "dev", "eth%d" % link, "root", check=False)
        if kbit:
            self.in_network("tc", "qdisc", "add", "dev", "eth%d" % link, "root", "tbf",
                            "rate", "%dkbit" % kbit, "burst", "16kb", "latency", "400ms")


def corosync_conf(hosts, cluster_name="demo", crypto=("aes256", "sha256"), extra_totem="", extra_quorum="",
                  links=2,
                  transport="knet"):
    """A corosync.conf for these hosts."""
    text = "totem {\n    version: 2\n    cluster_name: %s\n    transport: %s\n" % (cluster_name, transport)
    if crypto:
        text += "    crypto_cipher: %s\n    crypto_hash: %s\n" % crypto
    text += extra_totem + "}\n\nnodelist {\n"
    for h in hosts:
        text += "    node {\n        name: %s\n        nodeid: %d\n" % (h.name, h.number)
        for i in range(links):
            text += "        ring%d_addr: %s\n" % (i, h.addresses[i])
        text += "    }\n"
    text += "}\n\nquorum {\n    provider: corosync_votequorum\n%s}\n\n" % extra_quorum
    text += "logging {\n    to_logfile: yes\n    logfile: /var/log/corosync/corosync.log\n"
    text += "    to_syslog: yes\n    timestamp: hires\n}\n"
    return text


def configure_corosync(hosts, key=None, **kw):
    """Write corosync.conf and one shared key on all hosts."""
    key = key or os.urandom(256)
    conf = corosync_conf(hosts, **kw)
    for h in hosts:
        h.write("/etc/corosync/corosync.conf", conf)
        h.write("/etc/corosync/authkey", key, 0o400)
        h.write("/var/log/corosync/.keep", "")


def wait_until(condition, timeout, what, interval=None):
    """Poll condition() until it is true; returns the seconds it took, raises LabError at the limit.

    A condition that raises LabError (the host it asks has just lost its power) is not true yet.
    timeout: seconds on a machine to itself, PATIENCE times as much is waited.
    what: text, or a function that makes it when the limit is reached.
    interval: seconds between two looks. By default 0.2, and more in a long wait for a costly condition."""
    begin, limit, error = time.monotonic(), timeout * PATIENCE, ""
    while True:
        asked = time.monotonic()
        try:
            if condition():
                return time.monotonic() - begin
            error = ""
        except LabError as err:
            error = " (%s)" % err
        now = time.monotonic()
        if now - begin > limit:
            raise LabError("waited %d s in vain for %s%s" %
                           (limit, what() if callable(what) else what, error))
        time.sleep(interval or max(0.2, min(20 * (now - asked), (now - begin) / 4, 1.5)))
