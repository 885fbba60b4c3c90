#!/usr/bin/env python3
"""How soon the crash of each of Debian's servers is counted, as a unit and under an agent. Needs root.

Every process of the server is killed. The monitors have an interval of 60 s. A crash that is not counted
within 5 s is left to them."""
import argparse
import glob
import os
import time

from lib import cibs
from lib.hosts import labtest, outages, services
from lib.hosts import lab as L

LIMIT_S = 5
# agent: the name of its processes, and its parameters
SERVERS = {
    "systemd:memcached": ("memcached", {}),
    "systemd:rsync": ("rsync", {}),
    "systemd:lighttpd": ("lighttpd", {}),
    "systemd:dnsmasq": ("dnsmasq", {}),
    "systemd:mosquitto": ("mosquitto", {}),
    "systemd:vsftpd": ("vsftpd", {}),
    "systemd:tinyproxy": ("tinyproxy", {}),
    "systemd:avahi-daemon": ("avahi-daemon", {}),
    "systemd:postgresql@15-main": ("postgres", {}),
    "systemd:tftpd-hpa": ("in.tftpd", {}),
    "lsb:tftpd-hpa": ("in.tftpd", {}),
    "ocf:heartbeat:pgsql": ("postgres", services.PGSQL),
    "ocf:heartbeat:redis": ("redis-server", {}),
    "ocf:heartbeat:rsyncd": ("rsync", {"binpath": "/usr/bin/rsync"}),
    "ocf:heartbeat:anything": ("memcached", {"binfile": "/usr/bin/memcached", "cmdline_options": "-u root"}),
}


def prepare(host):
    host.write("/etc/rsyncd.conf", "pid file = /run/rsyncd.pid\n")
    for name in {agent.rpartition(":")[2].partition("@")[0] for agent in SERVERS} | {"redis-server"}:
        for enabled in "/etc/systemd/system/*.wants/%s.*", "/etc/rc?.d/S??%s":
            for link in glob.glob(host.path(enabled % name)):
                host.remove(link[len(host.root):])


def seconds_until_counted(site, agent):
    process, parameters = SERVERS[agent]
    host, = site.hosts
    operations = outages.operations("server", 60, 100, 100, 100)
    site.serve(cibs.primitive("server", agent, parameters, ops=operations))
    if site.fail_counts():
        raise L.LabError(f"{agent} does not start:\n{site.mon()}")
    pids = host.out("pgrep", "-x", process).split()
    begin = time.monotonic()
    host.run("kill", "-KILL", *pids, check=False)
    while time.monotonic() - begin < LIMIT_S:
        if site.fail_counts():
            return "%.2f" % (time.monotonic() - begin)
        time.sleep(0.05)
    return "at the interval"


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("--build", required=True, type=os.path.abspath)
    ap.add_argument("agents", nargs="*", default=list(SERVERS))
    args = ap.parse_args()
    with labtest.teardown():
        site = outages.Site(L.new_lab("b-crashes", ["ours+servers"], args.build))
        site.start(prepare)
        print("| agent | seconds until the crash is counted |\n|---|---|")
        for agent in args.agents:
            print(f"| `{agent}` | {seconds_until_counted(site, agent)} |", flush=True)
            site.clean_up()


if __name__ == "__main__":
    main()
