"""The client of request_cost.py, on whichever libraries the loader finds.

request_client.py PID NODEID CLIENTS: with that many further connections open, prints the processor seconds
that the daemon PID spends on each request, and holds the connections until its input ends."""
import ctypes as C
import json
import sys
import time

ROUND_S, ROUNDS = 0.05, 3
CS_OK, CS_ERR_TRY_AGAIN = 1, 6
LIBRARIES = {"corosync": "libcfg.so.7", "cmap": "libcmap.so.4", "cpg": "libcpg.so.4",
             "quorum": "libquorum.so.5", "votequorum": "libvotequorum.so.8"}
SERVICES = "corosync_cfg", "cmap", "cpg", "quorum", "votequorum"
NO_CALLBACKS, IGNORE = C.create_string_buffer(64), C.CFUNCTYPE(None)(lambda: None)
OUT = [C.create_string_buffer(1 << 16) for _ in range(3)]       # for results that nobody reads


def busy(pid):
    """Processor seconds of the main thread, which also serves the ring."""
    with open("/proc/%s/schedstat" % pid) as f:
        return int(f.read().split()[0]) / 1e9


def cost(pid, work):
    """The least of some rounds."""
    def one_round():
        before, end, count = busy(pid), time.monotonic() + ROUND_S, 0
        while count == 0 or time.monotonic() < end:
            work()
            count += 1
        return (busy(pid) - before) / count

    return min(one_round() for _ in range(ROUNDS))


def function(name):
    return getattr(C.CDLL(LIBRARIES[name.split("_")[0]]), name)


def call(name, *arguments):
    end = time.monotonic() + 30
    while (result := function(name)(*arguments)) == CS_ERR_TRY_AGAIN and time.monotonic() < end:
        time.sleep(0.005)
    if result != CS_OK:
        sys.exit("%s has failed with %d" % (name, result))


def connect(service):
    handle = C.c_uint64()
    call(service + "_initialize", C.byref(handle), NO_CALLBACKS, OUT[0])
    return handle


def group(name):
    return C.create_string_buffer(bytes(C.c_uint32(len(name))) + name, 256)


def join_and_end():
    handle = connect("cpg")
    call("cpg_join", handle, group(b"%d" % time.monotonic_ns()))
    call("cpg_dispatch", handle, 1)
    call("cpg_finalize", handle)


def requests(node):
    """Each is a list of calls that can be repeated. Left out are those that end a daemon, and those that a
    command of request_cost.py or cpg_table.sh measures."""
    cfg, cmap, cpg, quorum, votes = map(connect, SERVICES)
    item, buffer, key = C.c_uint64(), C.c_void_p(), b"bench.key"
    return [
        [("corosync_cfg_local_get", cfg, OUT[0])],
        [("corosync_cfg_ring_status_get", cfg, *OUT)],
        [("corosync_cfg_node_status_get", cfg, 1, 1, OUT[0])],
        [("corosync_cfg_get_node_addrs", cfg, node, C.c_size_t(8), OUT[0], OUT[1])],
        [("corosync_cfg_trackstart", cfg, 0), ("corosync_cfg_trackstop", cfg)],
        [("corosync_cfg_reopen_log_files", cfg)],
        [("cmap_get_uint32", cmap, b"totem.version", OUT[0])],
        [("cmap_set_uint32", cmap, key, 1), ("cmap_inc", cmap, key), ("cmap_delete", cmap, key)],
        [("cmap_track_add", cmap, key, 7, IGNORE, None, C.byref(item)), ("cmap_track_delete", cmap, item)],
        [("cpg_local_get", cpg, OUT[0])],
        [("cpg_membership_get", cpg, group(b"held-0"), OUT[0], C.byref(C.c_int(128)))],
        [("cpg_iteration_initialize", cpg, 3, None, C.byref(item)), ("cpg_iteration_next", item, OUT[0]),
         ("cpg_iteration_finalize", item)],
        [("cpg_zcb_alloc", cpg, C.c_size_t(4096), C.byref(buffer)), ("cpg_zcb_free", cpg, buffer)],
        [("quorum_getquorate", quorum, OUT[0])],
        [("quorum_trackstart", quorum, 2), ("quorum_trackstop", quorum), ("quorum_dispatch", quorum, 2)],
        [("votequorum_getinfo", votes, node, OUT[0])],
        [("votequorum_trackstart", votes, C.c_uint64(0), 2), ("votequorum_trackstop", votes),
         ("votequorum_dispatch", votes, 2)],
        [("votequorum_qdevice_register", votes, b"a"), ("votequorum_qdevice_master_wins", votes, b"a", 0),
         ("votequorum_qdevice_unregister", votes, b"a")],
    ]


def main(pid, node, clients):
    for number in range(clients):
        call("cpg_join", connect("cpg"), group(b"held-%d" % number))
    found = {service + "_initialize": cost(pid, lambda: call(service + "_finalize", connect(service)))
             for service in SERVICES}
    for calls in requests(node):
        found[calls[0][0]] = cost(pid, lambda: [call(*each) for each in calls])
    found["cpg_join"] = cost(pid, join_and_end)
    print(json.dumps(found), flush=True)
    sys.stdin.read()


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
