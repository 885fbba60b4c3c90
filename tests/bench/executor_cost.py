#!/usr/bin/env python3
"""The idle cost of an executor with 200 servers whose monitors run every 10 s. Needs root.

It is measured without hints, with them, and with a health check for each server too. The processor time is
that of the executor and its lasting children, without the agents."""
import argparse
import os
import re
import time

from lib import cibs
from lib.hosts import labtest, outages
from lib.hosts import lab as L
from lib.hosts.fenced import OCF_FOLDER

AGENT = r"""#!/bin/sh
file=/run/$OCF_RESOURCE_INSTANCE.pid
case $1 in
meta-data) echo '<resource-agent name="Sleeper"><parameters/><actions/></resource-agent>';;
monitor) [ -e $file ] && read pid <$file && kill -0 $pid || exit 7;;
start) sleep infinity >/dev/null 2>&1 & echo $! >$file;;
stop) [ ! -e $file ] || { read pid <$file; kill $pid; rm $file; };;
esac
"""
# whether hints are on, and whether each server has a check
WAYS = {"without hints": (False, False), "with hints": (True, False), "with checks": (True, True)}


def read(host, pid, name):
    with open(f"/proc/{host.leader()}/root/proc/{pid}/{name}") as file:
        return file.read()


def start(number, has_hints, has_checks, args):
    def prepare(host):
        host.write(OCF_FOLDER + "Sleeper", AGENT, 0o755)
        host.write("/etc/default/pacemaker", f"PCMK_crash_hints={has_hints}\n")
    site = outages.Site(L.new_lab(f"b-idle{number}", ["ours"], args.build))
    site.start(prepare)
    site.hosts[0].run("systemctl", "start", "simple1")
    check = {"health-check": "http://127.0.0.1:%d/" % outages.UNITS["simple1"]} if has_checks else None
    names = [f"r{i}" for i in range(args.resources)]
    site.serve("".join(cibs.primitive(name, "ocf:lab:Sleeper", ops=cibs.op(name, "monitor", "10s"),
                                      meta=check) for name in names))
    return site.hosts[0]


def processes(host):
    executor, = host.pids("pacemaker-execd")
    return [executor, *host.run("pgrep", "-P", str(executor), "hintd|health", check=False).stdout.split()]


def processor_ms(host, pids):
    return sum(int(read(host, pid, "schedstat").split()[0]) for pid in pids) / 1e6


def memory_kb(host, pids):
    return sum(int(re.search(r"Pss: +(\d+)", read(host, pid, "smaps_rollup"))[1]) for pid in pids)


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("--build", required=True, type=os.path.abspath)
    ap.add_argument("--resources", type=int, default=200)
    ap.add_argument("--seconds", type=int, default=60)
    args = ap.parse_args()
    with labtest.teardown():
        hosts = [start(number, *way, args) for number, way in enumerate(WAYS.values())]
        pids = [processes(host) for host in hosts]
        before = list(map(processor_ms, hosts, pids))
        time.sleep(args.seconds)
        used = [after - earlier for earlier, after in zip(before, map(processor_ms, hosts, pids))]
        print("| | processor time, ms each second | memory (PSS), MB | of one watcher, kB |")
        print("|---|---|---|---|")
        for way, host, its_pids, ms in zip(WAYS, hosts, pids, used):
            print(f"| {way} | {ms / args.seconds:.2f} | {memory_kb(host, its_pids) / 1024:.1f} |",
                  memory_kb(host, host.pids("pacemaker-hintd")[:1]) or "", "|")


if __name__ == "__main__":
    main()
