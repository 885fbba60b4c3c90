"""A folder of a lab host whose disk does not answer."""
import contextlib
import ctypes
import os

from lib.hosts import lab as L

FAN_CLOEXEC, FAN_CLASS_CONTENT, FAN_MARK_ADD = 0x1, 0x4, 0x1
FAN_OPEN_PERM, FAN_EVENT_ON_CHILD = 0x10000, 0x8000000


@contextlib.contextmanager
def stalled(host, folder):
    """Whoever opens a file in the folder waits until the context ends. The kernel asks fanotify for
    permission, and gets no answer. Unlike a frozen file system, this ends when the test is killed."""
    libc = ctypes.CDLL(None, use_errno=True)
    path = "/proc/%d/root%s" % (host.leader(), folder)
    fd = libc.fanotify_init(FAN_CLOEXEC | FAN_CLASS_CONTENT, os.O_RDONLY)
    try:
        events = ctypes.c_uint64(FAN_OPEN_PERM | FAN_EVENT_ON_CHILD)
        if fd < 0 or libc.fanotify_mark(fd, FAN_MARK_ADD, events, -1, path.encode()) != 0:
            reason = os.strerror(ctypes.get_errno())
            raise L.LabError("cannot stall %s on %s: %s" % (folder, host.name, reason))
        yield
    finally:
        if fd >= 0:
            os.close(fd)
