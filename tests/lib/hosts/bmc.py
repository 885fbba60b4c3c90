"""A lab host's management controller: OpenIPMI's simulator, in front of the lab's power switch."""
import contextlib
import os
import subprocess

from lib.hosts import lab as L
from lib.hosts import roots
from lib.hosts import unpacked

SIMULATOR = ("openipmi", "libopenipmi0", "libpopt0")
LAN = """name "bmc"
set_working_mc 0x20
  startlan 1
    addr %(address)s %(port)d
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
# Like a real controller it answers before the power is gone, and takes a repeated request as the same one.
# The lock is held while the power goes.
CHASSIS = """#!/bin/bash
ask() {
    exec 3<>/dev/tcp/%(hub)s/%(switch)d && echo "$1 %(host)s" >&3 && read -r answer <&3
}
exec 9>%(folder)s/lock
if flock --nonblock 9; then ask status || exit; else answer=going; fi
case "$*, $answer" in
"get power, ok" | "get power, going") echo power:1 ;;
"get power, off") echo power:0 ;;
"set power 0, ok") ask off >/dev/null & ;;
"set power 1, "*) ask on ;;
esac
"""


@contextlib.contextmanager
def controller(lab, host, address, port, switch_port):
    """That of the host with this name, at an address of the hub. The user admin has the password secret."""
    files, folder = unpacked.files(roots.machine_release(), *SIMULATOR), os.path.join(lab.dir, "bmc-" + host)
    values = {"host": host, "address": address, "port": port, "folder": folder,
              "hub": "%s.%d" % (L.NET[0], L.HUB_OCTET), "switch": switch_port}
    os.makedirs(folder)
    for name, text in (("lan.conf", LAN), ("board.emu", BOARD), ("chassis", CHASSIS)):
        with open(os.path.join(folder, name), "w") as file:
            file.write(text % values)
    os.chmod(folder + "/chassis", 0o755)
    libraries = "%s/usr/lib/%s" % (files, L.run("gcc", "-print-multiarch").stdout.strip())
    with subprocess.Popen(["ip", "netns", "exec", lab.hub, "env", "LD_LIBRARY_PATH=" + libraries,
                           files + "/usr/bin/ipmi_sim", "-n", "-c", folder + "/lan.conf", "-f",
                           folder + "/board.emu", "-s", folder],
                          stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL) as process:
        try:
            yield process
        finally:
            process.kill()
