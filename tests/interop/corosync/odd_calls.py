#!/usr/bin/env python3
"""odd_calls.py FUNCTION: unusual uses of corosync's libraries, which LD_LIBRARY_PATH chooses."""
import ctypes
import os
import sys
import time

CS_OK, CS_ERR_TRY_AGAIN, CS_ERR_BUSY = 1, 6, 10
DISPATCH_ONE = 1
QDEVICE_ALIVE = 128


class GroupName(ctypes.Structure):
    _fields_ = [("length", ctypes.c_uint32), ("value", ctypes.c_char * 128)]


class RingId(ctypes.Structure):
    _fields_ = [("nodeid", ctypes.c_uint32), ("seq", ctypes.c_uint64)]


def call(function, *arguments):
    while (result := function(*arguments)) in (CS_ERR_TRY_AGAIN, CS_ERR_BUSY):
        time.sleep(0.05)
    return result


def must(function, *arguments):
    result = call(function, *arguments)
    assert result == CS_OK, (function.__name__, result)


def leave_in_child():
    """Prints the result of cpg_leave()."""
    cpg, handle, group = ctypes.CDLL("libcpg.so.4"), ctypes.c_uint64(), ctypes.byref(GroupName(1, b"g"))
    must(cpg.cpg_initialize, ctypes.byref(handle), (ctypes.c_void_p * 2)())
    must(cpg.cpg_join, handle, group)
    if os.fork() == 0:
        print(call(cpg.cpg_leave, handle, group), flush=True)
        os._exit(0)
    os.wait()


def poll_as_device():
    """Prints whether the device counts as alive a moment after its poll, and stays registered."""
    library, handle, rings = ctypes.CDLL("libvotequorum.so.8"), ctypes.c_uint64(), []
    on_nodes = ctypes.CFUNCTYPE(None, ctypes.c_uint64, ctypes.c_uint64, RingId)(
        lambda _handle, _context, ring: rings.append(RingId(ring.nodeid, ring.seq)))
    callbacks = (ctypes.c_void_p * 3)(None, None, ctypes.cast(on_nodes, ctypes.c_void_p))
    must(library.votequorum_initialize, ctypes.byref(handle), callbacks)
    must(library.votequorum_trackstart, handle, ctypes.c_uint64(0), 1)
    while not rings:
        must(library.votequorum_dispatch, handle, DISPATCH_ONE)
    must(library.votequorum_qdevice_register, handle, b"device")
    must(library.votequorum_qdevice_poll, handle, b"device", 1, rings[-1])
    time.sleep(0.3)
    info = (ctypes.c_uint32 * 100)()
    must(library.votequorum_getinfo, handle, 1, info)
    flags = info[7]
    print("alive" if flags & QDEVICE_ALIVE else "lost", flush=True)
    time.sleep(3600)


globals()[sys.argv[1]]()
