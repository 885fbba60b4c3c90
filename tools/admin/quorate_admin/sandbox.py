"""Runs an agent so that it cannot change the machine. That needs root and libseccomp, as systemd does.

The agent sees the machine's files, interfaces and routes. What it writes goes to an overlay in memory, or is
refused. It cannot open a disk, connect to a socket, use the network or see another process. This is a guard
against careless agents, not against hostile ones."""
import contextlib
import ctypes
import errno
import os
import re
import signal
import socket
import stat
import subprocess
from typing import NoReturn

from quorate_admin import system

NEW_MOUNTS, NEW_HOST_NAME, NEW_IPC, NEW_PIDS = 0x20000, 0x4000000, 0x8000000, 0x20000000
MS_RDONLY, MS_NODEV, MS_REMOUNT, MS_BIND, MS_REC, MS_PRIVATE = 1, 4, 32, 0x1000, 0x4000, 0x40000
PR_SET_PDEATHSIG, PR_CAPBSET_DROP = 1, 24
CAPABILITY_VERSION = 0x20080522
KEPT_CAPABILITIES = 0xff        # CAP_CHOWN to CAP_SETUID: access to files, and su
ALLOW, FAIL_WITH, NOT_EQUAL, EQUAL, GREATER = 0x7fff0000, 0x50000, 1, 4, 6      # of libseccomp
SCRATCH = "/proc"               # the one folder that is not needed while the new root is built
ROOT = SCRATCH + "/root"
SCRATCH_SIZE = "256m"
HARMLESS_DEVICES = ("/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom")
FAILED, FAILED_PREFIX = 125, "no sandbox: "


class Unavailable(Exception):
    """The agent was not run; the text says why."""


class Comparison(ctypes.Structure):
    """struct scmp_arg_cmp"""
    _fields_ = [("argument", ctypes.c_uint), ("operator", ctypes.c_int), ("value", ctypes.c_uint64),
                ("unused", ctypes.c_uint64)]


LIBC = ctypes.CDLL(None, use_errno=True)


def must(result: int, what: str) -> None:
    if result != 0:
        raise OSError(f"{what}: {os.strerror(ctypes.get_errno())}")


# ---- files ----

def mount(source: str, target: str, kind: str = "", flags: int = 0, options: str = "") -> None:
    must(LIBC.mount(os.fsencode(source), os.fsencode(target), kind.encode(), ctypes.c_ulong(flags),
                    os.fsencode(options)), "mounting " + target.removeprefix(ROOT))


def mount_points() -> list[str]:
    """Each after those that it lies in. To look at an automount would mount it."""
    with open("/proc/self/mountinfo", "rb") as table:
        escaped = {line.split(b" ")[4] for line in table if b" - autofs " not in line}
    points = {os.fsdecode(re.sub(rb"\\([0-7]{3})", lambda code: bytes([int(code[1], 8)]), point))
              for point in escaped}
    return sorted(point for point in points | {"/"} if not (point + "/").startswith("/proc/"))


def show_read_only(point: str) -> None:
    mount(point, ROOT + point, flags=MS_BIND)
    mount("", ROOT + point, flags=MS_REMOUNT | MS_BIND | MS_RDONLY | MS_NODEV)


def show_on_overlay(point: str, layer: str) -> None:
    own = os.stat(point)
    os.makedirs(layer + "/work")
    os.mkdir(layer + "/upper")
    os.chown(layer + "/upper", own.st_uid, own.st_gid)
    os.chmod(layer + "/upper", stat.S_IMODE(own.st_mode))
    os.chdir(point)     # its name might need escapes
    mount("overlay", ROOT + point, "overlay", MS_NODEV,
          f"lowerdir=.,upperdir={layer}/upper,workdir={layer}/work")


def show(point: str, layer: str) -> None:
    """The kernel allows no overlay on a single file, on some file systems, or on two other overlays."""
    if not (point + "/").startswith("/sys/"):
        with contextlib.suppress(OSError):
            show_on_overlay(point, layer)
            return
    if os.path.exists(point) and os.path.exists(ROOT + point):     # not if a later mount hides it
        show_read_only(point)


def change_root() -> None:
    points = mount_points()
    mount("", "/", flags=MS_REC | MS_PRIVATE)
    mount("tmpfs", SCRATCH, "tmpfs", options="size=" + SCRATCH_SIZE)
    os.mkdir(ROOT)
    for number, point in enumerate(points):
        show(point, f"{SCRATCH}/{number}")
    for device in filter(os.path.exists, HARMLESS_DEVICES):
        mount(device, ROOT + device, flags=MS_BIND)
        mount("", ROOT + device, flags=MS_REMOUNT | MS_BIND | MS_RDONLY)
    mount("proc", ROOT + "/proc", "proc", MS_RDONLY | MS_NODEV)
    os.chroot(ROOT)
    os.chdir("/")


# ---- sockets and privileges ----

def close_network(seccomp: ctypes.CDLL) -> None:
    """A network namespace would hide the interfaces and routes, against which addresses are validated."""
    families = [family for family in range(socket.AF_NETLINK) if family != socket.AF_UNIX]
    rules = [(b"socket", errno.ENETUNREACH, [Comparison(0, EQUAL, family)]) for family in families]
    rules += [(b"socket", errno.ENETUNREACH, [Comparison(0, GREATER, socket.AF_NETLINK)]),
              # with this error, su goes on without the audit log
              (b"socket", errno.EPROTONOSUPPORT,
               [Comparison(0, EQUAL, socket.AF_NETLINK), Comparison(2, NOT_EQUAL, socket.NETLINK_ROUTE)]),
              (b"connect", errno.EACCES, [])]
    seccomp.seccomp_init.restype = ctypes.c_void_p
    context = ctypes.c_void_p(seccomp.seccomp_init(ALLOW))
    results = [seccomp.seccomp_rule_add_array(context, FAIL_WITH | error,
                                              seccomp.seccomp_syscall_resolve_name(call), len(tests),
                                              (Comparison * len(tests))(*tests))
               for call, error, tests in rules]
    if any(results) or seccomp.seccomp_load(context) != 0:
        raise OSError("system calls cannot be filtered")


def drop_capabilities() -> None:
    for capability in range(KEPT_CAPABILITIES.bit_length(), 64):
        result = LIBC.prctl(PR_CAPBSET_DROP, ctypes.c_ulong(capability), 0, 0, 0)
        if ctypes.get_errno() != errno.EINVAL:      # the kernel has fewer
            must(result, "dropping capabilities")
    header = (ctypes.c_uint32 * 2)(CAPABILITY_VERSION, 0)
    sets = (ctypes.c_uint32 * 6)(KEPT_CAPABILITIES, KEPT_CAPABILITIES)      # effective and permitted
    must(LIBC.capset(header, sets), "dropping capabilities")


# ---- processes ----

def end_like(child: int, last_descriptor: int) -> NoReturn:
    os.closerange(0, last_descriptor + 1)       # subprocess waits for the end of its pipes
    status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    os._exit(status if status >= 0 else 128 - status)


def enter(seccomp: ctypes.CDLL) -> None:
    """Between fork and exec. The agent is the first process of its namespace, so all others end with it."""
    try:
        must(LIBC.unshare(NEW_MOUNTS | NEW_HOST_NAME | NEW_IPC | NEW_PIDS), "creating namespaces")
        last_descriptor = max(map(int, os.listdir("/proc/self/fd")))
        if child := os.fork():
            end_like(child, last_descriptor)
        change_root()
        close_network(seccomp)
        drop_capabilities()
        must(LIBC.prctl(PR_SET_PDEATHSIG, ctypes.c_ulong(signal.SIGKILL), 0, 0, 0), "prctl")
    except OSError as error:
        os.write(2, os.fsencode(FAILED_PREFIX + str(error)))
        os._exit(FAILED)


def run(command: list[str], environment: dict[str, str], timeout: float, confined: bool = True) -> system.Ran:
    """environment: in addition to this process's. Raises Unavailable rather than run it unconfined."""
    try:
        seccomp = ctypes.CDLL("libseccomp.so.2") if confined else None
    except OSError:
        raise Unavailable("libseccomp is not installed") from None
    path = os.environ.get("PATH", "") + ":" + system.FOLDERS
    try:
        done = subprocess.run(command, input="", capture_output=True, encoding="utf-8", errors="replace",
                              timeout=timeout, check=False,
                              env={**os.environ, "PATH": path, "LC_ALL": "C.UTF-8", **environment},
                              preexec_fn=(lambda: enter(seccomp)) if seccomp else None)
    except subprocess.TimeoutExpired:
        return system.Ran(system.TIMED_OUT, "", "")
    except OSError as error:
        return system.Ran(system.NOT_THERE, "", f"{command[0]}: {error.strerror}")
    if done.returncode == FAILED and done.stderr.startswith(FAILED_PREFIX):
        raise Unavailable(done.stderr.removeprefix(FAILED_PREFIX))
    return system.Ran(done.returncode, done.stdout, done.stderr)
