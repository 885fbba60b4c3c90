#!/usr/bin/env python3
"""How long a change of the configuration takes on three nodes, on Quorate and on Debian 12's stack: with a
delay on every node's link, and with a delay in every sync of the CIB manager.

change_latency.py --build DESTDIR [--changes N]"""
import contextlib
import glob
import os
import statistics
import subprocess
import time

from lib.hosts import cluster, labtest, roots, unpacked
from lib.hosts import lab as L

STACKS = {"Quorate": "ours", "Debian 12": "debian"}
DELAY_MS = 50
VDE = ("vde-switch", "vde-wirefilter", "libvdeplug2")


@contextlib.contextmanager
def processes():
    started = []
    try:
        yield started
    finally:
        for process in started:
            process.terminate()
            process.wait()


@contextlib.contextmanager
def slow_links(c):
    """From one node to another, a packet passes two filters."""
    files, hub = unpacked.files(roots.machine_release(), *VDE), c.lab.hub
    libraries = os.path.dirname(glob.glob(files + "/usr/lib/**/libvdeplug.so.*", recursive=True)[0])
    inside = ["ip", "netns", "exec", hub, "env", "LD_LIBRARY_PATH=" + libraries,
              "VDEPLUGIN_PATH=%s/vdeplug" % libraries]
    with processes() as started:
        for h in c.hosts:
            near, far, bridge = ("%s%d" % (kind, h.number) for kind in ("near", "far", "wire"))
            control = os.path.join(c.lab.dir, bridge)
            L.run("ip", "-n", hub, "-b", "-", input="tuntap add %s mode tap\ntuntap add %s mode tap\n"
                  "link add %s up type bridge forward_delay 0\n" % (near, far, bridge))
            for program, *arguments in (["vde_switch", "--hub", "--tap", near, "--sock", control],
                                        ["wirefilter", "-v", "%s:tap://%s" % (control, far),
                                         "-d", str(DELAY_MS / 2)]):
                started.append(subprocess.Popen([*inside, files + "/usr/bin/" + program, *arguments],
                                                stdin=subprocess.PIPE, stdout=subprocess.DEVNULL,
                                                stderr=subprocess.DEVNULL))
                L.wait_until(lambda: os.path.exists(control + "/ctl"), 10, "the hub of " + h.name)
            L.run("ip", "-n", hub, "-b", "-", input="link set %s master %s up\nlink set %s master br0 up\n"
                  "link set %s master %s\n" % (near, bridge, far, h.leg(0), bridge))
        yield
        for h in c.hosts:
            L.run("ip", "-n", hub, "link", "set", h.leg(0), "master", "br0")


@contextlib.contextmanager
def slow_syncs(c):
    with processes() as started:
        for h in c.hosts:
            started.append(subprocess.Popen(
                h.argv("strace", "-qqf", "-o", "/dev/null", "-e", "trace=fsync", "-e",
                       "inject=fsync:delay_enter=%dms" % DELAY_MS, "-p", str(h.pids("pacemaker-based")[0]))))
        try:
            yield
        finally:
            for h in c.hosts:
                h.run("kill", *map(str, h.pids("strace")), check=False)


def median_ms(c, count):
    """Of commands that are a second apart, as typed ones are: the token rests meanwhile."""
    script = "a=$(date +%%s%%N); cibadmin -M -c -o crm_config -X '%s' && echo $(($(date +%%s%%N) - a))"
    change = ('<cluster_property_set id="bench"><nvpair id="bench-n" name="n" value="%d"/>'
              '</cluster_property_set>')
    times = []
    for number in range(count):
        time.sleep(1)
        times.append(int(c.hosts[number % 3].sh(script % (change % time.time_ns())).stdout) / 1e6)
    return statistics.median(times)


def measure(stack, args):
    the_lab = L.Lab("b-change")
    the_lab.create([stack] * 3, args.build)
    try:
        c = cluster.Cluster(the_lab)
        c.configure(links=1)
        c.boot()
        c.form()
        figures = []
        for condition in (contextlib.nullcontext, slow_syncs, slow_links):
            with condition(c):
                figures.append(median_ms(c, args.changes))
        return figures
    finally:
        the_lab.down()


def main():
    parser = labtest.parser(steps=False)
    parser.add_argument("--changes", type=int, default=12)
    args = parser.parse_args()
    print("| median | no delay | %d ms a sync | %d ms from node to node |" % (DELAY_MS, DELAY_MS))
    print("|---|---|---|---|")
    for name, stack in STACKS.items():
        print("| %s | %s |" % (name, " | ".join("%.0f ms" % ms for ms in measure(stack, args))), flush=True)


if __name__ == "__main__":
    main()
