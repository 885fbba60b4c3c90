"""Lab hosts that are virtual machines: Debian's own kernel under qemu's software emulation.

A machine has the interface of a container (lab.Host), except for path(). It also has disks and a watchdog,
it starts again after a reset, and a power failure loses what its kernel has not written. eth0 and eth1 are
the lab's networks; the tests' commands use eth2, which no fault touches."""
import contextlib
import json
import os
import select
import shlex
import signal
import subprocess
import sys

from lib.hosts import lab as L
from lib.hosts import machine_image as image
from lib.hosts import rooted

HERE = os.path.dirname(os.path.realpath(__file__))
CONTROL_NET = "10.77.2"
NETS = (*L.NET, CONTROL_NET)
# name -> size. A machine finds each in /dev/disk/by-id: see disk().
OWN_DISKS = {"data": "256M", "small": "32M"}
SHARED_DISKS = {"sbd": "16M", "shared": "512M"}
BOOT_SECONDS = 120
CONSOLE_LINES = 60
# Without what only costs time on an emulated processor
KERNEL_OPTIONS = "console=ttyS0 quiet net.ifnames=0 panic=1 mitigations=off cryptomgr.notests " \
    "no_timer_check tsc=reliable init_on_alloc=0 audit=0 apparmor=0 selinux=0 norandmaps i8042.noaux"


def disk(name):
    return "/dev/disk/by-id/virtio-" + name


def prepare_lab(lab):
    """What the machines of a lab have in common."""
    L.run("ip", "-n", lab.hub, "link", "add", "br2", "up", "address", "02:77:00:00:02:fe", "type", "bridge")
    L.run("ip", "-n", lab.hub, "addr", "add", "%s.%d/24" % (CONTROL_NET, L.HUB_OCTET), "dev", "br2")
    for name, size in SHARED_DISKS.items():
        L.run("truncate", "-s", size, os.path.join(lab.dir, name))
    for name in ("kernel", "initrd"):
        L.run("cp", os.path.join(image.base(print), name), lab.dir)


class Machine(L.Host):
    def file(self, name):
        return os.path.join(self.dir, name)

    # ---- disks ----------------------------------------------------------------------------------

    def prepare(self):
        os.makedirs(self.dir)
        L.run("cp", "--sparse=always", self.description()["image"], self.file("system"))
        for name, size in OWN_DISKS.items():
            L.run("truncate", "-s", size, self.file(name))
        for link in range(len(NETS)):
            L.run("ip", "-n", self.lab.hub, "tuntap", "add", self.leg(link), "mode", "tap")
            L.run("ip", "-n", self.lab.hub, "link", "set", self.leg(link), "master", "br%d" % link)
        network = "".join("address add %s.%d/24 dev eth%d\nlink set eth%d up\n" % (net, self.number, i, i)
                          for i, net in enumerate(NETS))
        with self.system_disk() as root:
            for path, text in {**self.identity(), "/etc/lab-network": network}.items():
                rooted.write(root, path, text)

    def system_disk(self):
        """A context in which the files of a machine that is off are below the folder that it gives."""
        if self.running():
            raise L.LabError("%s is running, so its disk cannot be mounted" % self.name)
        return image.mounted(self.file("system"), self.root)

    def path(self, inside):
        if not os.path.ismount(self.root):
            raise L.LabError("%s is a machine: reach %s with read(), write() or run()" % (self.name, inside))
        return super().path(inside)

    def write(self, inside, text, mode=0o644):
        """The file survives a power failure."""
        if not self.running():
            with self.system_disk():
                return super().write(inside, text, mode)
        script = 'mkdir -p "${0%%/*}" && cat >"$0" && chmod %o "$0" && sync -f "$0"' % mode
        done = subprocess.run(self.argv("sh", "-c", script, inside), capture_output=True, check=False,
                              input=text if isinstance(text, bytes) else text.encode())
        if done.returncode != 0:
            raise L.LabError("%s: cannot write %s: %s" % (self.name, inside, done.stdout.decode()))
        return None

    def read(self, inside):
        if self.running():
            return self.out("cat", inside)
        with self.system_disk():
            return super().read(inside)

    def stall(self, *disks, stalled=True):
        """Writes to these disks hang on this machine, or go on."""
        limits = {"bps": 0, "bps_rd": 0, "bps_wr": int(stalled), "iops": 0, "iops_rd": 0, "iops_wr": 0}
        for name in disks:
            self.tell_qemu("block_set_io_throttle", device=name, **limits)

    # ---- power ----------------------------------------------------------------------------------

    def qemu(self):
        words = ["qemu-system-x86_64", "-name", self.machine, "-accel", "tcg", "-m", "768", "-nodefaults",
                 "-display", "none", "-qmp", "stdio", "-kernel", "../kernel", "-initrd", "../initrd",
                 "-append", KERNEL_OPTIONS, "-chardev", "file,id=console,append=on,path=console.log",
                 "-serial", "chardev:console", "-device", "i6300esb", "-action", "watchdog=reset",
                 "-device", "virtio-rng-pci"]
        for name in ("system", *OWN_DISKS, *SHARED_DISKS):
            # cache=unsafe omits only the syncs of this machine: what a guest has written outlives its qemu
            words += ["-drive", "if=none,id=%s,file=%s,format=raw,cache=unsafe,file.locking=off" %
                      (name, "../" + name if name in SHARED_DISKS else name),
                      "-device", "virtio-blk-pci,drive=%s,serial=%s" % (name, name)]
        for link in range(len(NETS)):
            words += ["-netdev", "tap,id=eth%d,ifname=%s,script=no,downscript=no" % (link, self.leg(link)),
                      "-device", "virtio-net-pci,netdev=eth%d,romfile=,mac=02:77:00:00:0%d:%02x" %
                      (link, link, self.number)]
        return words

    def start(self):
        if self.running():
            raise L.LabError("%s is running already" % self.name)
        for link in range(len(NETS)):
            self.heal(link)
        with contextlib.suppress(FileExistsError):
            os.mkfifo(self.file("monitor"))
        with open(self.file("monitor"), "r+b", 0) as monitor, open(self.file("events"), "ab") as log:
            monitor.write(b'{"execute": "qmp_capabilities"}\n')
            process = subprocess.Popen(["nsenter", "--net=/run/netns/" + self.lab.hub, *self.qemu()],
                                       cwd=self.dir, stdin=monitor, stdout=log, stderr=log,
                                       start_new_session=True)
        with open(self.file("qemu.pid"), "w") as f:
            f.write(str(process.pid))

    def tell_qemu(self, command, **arguments):
        with open(self.file("monitor"), "r+b", 0) as monitor:
            monitor.write(json.dumps({"execute": command, "arguments": arguments}).encode() + b"\n")

    def events(self, kind):
        """The times at which qemu has reported an event. One reset can cause several of the kind RESET, and
        WATCHDOG is the watchdog device's own."""
        with open(self.file("events")) as f:
            found = [json.loads(line) for line in f if line.endswith("}\n") and '"%s"' % kind in line]
        return [e["timestamp"]["seconds"] + e["timestamp"]["microseconds"] / 1e6 for e in found]

    def leader(self):
        """Process id of the machine's qemu, or None when it is off."""
        with contextlib.suppress(OSError, ValueError), open(self.file("qemu.pid")) as f:
            pid = int(f.read())
            with open("/proc/%d/cmdline" % pid, "rb") as command:
                return pid if self.machine.encode() in command.read() else None
        return None

    def wait_booted(self, timeout=BOOT_SECONDS):
        L.wait_until(self.booted, max(timeout, BOOT_SECONDS), interval=0.5,
                     what=lambda: "%s to boot; its console ends with:\n%s" % (self.name, self.console()))

    def console(self):
        with open(self.file("console.log"), errors="replace") as f:
            return "".join(f.readlines()[-CONSOLE_LINES:])

    def booted(self):
        return self.run("systemctl", "is-active", "basic.target", check=False).stdout.strip() == "active"

    def power_off(self):
        pid = self.leader()
        with contextlib.suppress(ProcessLookupError, ChildProcessError, TypeError), \
                os.fdopen(os.pidfd_open(pid)) as ended:
            os.kill(pid, signal.SIGKILL)
            select.select([ended], [], [])
            os.waitpid(pid, 0)

    # ---- commands -------------------------------------------------------------------------------

    def on_control_net(self, *command):
        if not self.running():
            raise L.LabError("%s is off" % self.name)
        return ["nsenter", "--net=/run/netns/" + self.lab.hub, *command]

    def argv(self, *command):
        return self.on_control_net(sys.executable, "-IS", HERE + "/machine_shell.py",
                                   "%s.%d" % (CONTROL_NET, self.number), str(image.SHELL_PORT), *command)

    def shell_argv(self):
        return self.on_control_net("socat", "-,raw,echo=0" if sys.stdin.isatty() else "-", "TCP4:%s.%d:%d" %
                                   (CONTROL_NET, self.number, image.TERMINAL_PORT))

    def in_network(self, *command, check=True):
        return self.run(*command, check=check)

    def later(self, *command):
        """Starts a command that may end the machine, and does not wait for it."""
        self.sh("(sleep 0.5; %s) </dev/null >/dev/null 2>&1 &" % shlex.join(command))
