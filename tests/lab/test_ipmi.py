#!/usr/bin/env python3
"""A node is fenced through Debian's fence_ipmilan and ipmitool as they are, and OpenIPMI's simulator of a
management controller. The device names its machine with plug (TAP)."""
import contextlib
import os
import subprocess
import sys

sys.path.insert(0, os.path.dirname(os.path.realpath(__file__)))
import lab as L                                     # noqa: E402
import mixes                                        # noqa: E402
import roots                                        # noqa: E402
import unpacked                                     # noqa: E402
from tap import expect, run_steps                   # noqa: E402
from test_fencing import LEDGER, PORT_A, Fenced, device     # noqa: E402

HUB, PORT = "%s.%d" % (L.NET[0], L.HUB_OCTET), 9001
AGENT = ("fence-agents", "python3-pexpect", "python3-ptyprocess", "python3-pycurl", "libcurl3-gnutls",
         "ipmitool", "libfreeipmi17")
SIMULATOR = ("openipmi", "libopenipmi0", "libpopt0")
LAN = """name "bmc"
set_working_mc 0x20
  startlan 1
    addr %(hub)s %(port)d
    priv_limit admin
    allowed_auths_admin md5
    guid a123456789abcdefa123456789abcdef
  endlan
  chassis_control "%(folder)s/chassis"
  user 2 true "admin" "secret" admin 10 md5
"""
BOARD = """mc_setbmc 0x20
mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02 persist_sdr
mc_enable 0x20
"""
# ipmi_sim calls it with "get power" or "set power 0|1". It passes that on to the lab's power switch.
CHASSIS = """#!/bin/bash
ask() {
    exec 3<>/dev/tcp/%(hub)s/%(switch)d && echo "$1 node3" >&3 && read -r answer <&3
}
case "$*" in
"get power") ask status && if [ "$answer" = ok ]; then echo power:1; else echo power:0; fi ;;
"set power 0") ask off ;;
"set power 1") ask on ;;
esac
"""


@contextlib.contextmanager
def controller(f):
    """The management controller of node3, in the hub's network."""
    files, folder = unpacked.files(roots.machine_release(), *SIMULATOR), os.path.join(f.lab.dir, "bmc")
    os.makedirs(folder)
    for name, text in (("lan.conf", LAN), ("board.emu", BOARD), ("chassis", CHASSIS)):
        with open(os.path.join(folder, name), "w") as file:
            file.write(text % {"hub": HUB, "port": PORT, "folder": folder, "switch": PORT_A})
    os.chmod(folder + "/chassis", 0o755)
    libraries = "%s/usr/lib/%s" % (files, L.run("gcc", "-print-multiarch").stdout.strip())
    with subprocess.Popen(["ip", "netns", "exec", f.lab.hub, "env", "LD_LIBRARY_PATH=" + libraries,
                           files + "/usr/bin/ipmi_sim", "-n", "-c", folder + "/lan.conf", "-f",
                           folder + "/board.emu", "-s", folder],
                          stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.kill()


def start(f):
    for h in f.c.hosts:
        L.run("sh", "-c", 'tar -C "$0" -c usr | tar -C "$1" -x --keep-directory-symlink --skip-old-files',
              unpacked.files(roots.machine_release(), *AGENT), h.root)
    f.start(device("ipmi", "fence_ipmilan", plug=HUB, port_as_ip=1, ipport=PORT, username="admin",
                   password="secret", lanplus=1, cipher=3, pcmk_host_list="node3") + LEDGER,
            constraints='<rsc_location id="at-3" rsc="ledger" node="node3" score="100"/>',
            stonith__enabled="true")


def cut_off(f):
    third = f.by_name("node3")
    expect(f.writer() == third.name, "the writer runs on %s" % f.writer())
    third.cut()
    f.wait_writer(["node1", "node2"])
    requests = [(action, name) for _, action, name in f.a.requests]
    expect(requests == [("off", "node3"), ("on", "node3")], "the switch was asked for %s" % requests)
    expect(not f.text("violations"), "two nodes wrote: " + f.text("violations"))


def main():
    f = Fenced(["ours"] * 3, mixes.build_parser().parse_args().build, "t-ipmi")
    try:
        with controller(f):
            return run_steps([("three nodes run a device of fence_ipmilan", lambda: start(f)),
                              ("a node that is cut off is reset through its controller", lambda: cut_off(f))],
                             f.report)
    finally:
        f.down()


if __name__ == "__main__":
    sys.exit(main())
