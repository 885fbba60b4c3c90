#!/usr/bin/env python3
"""Rings of many corosync daemons on this machine: how long until they are one ring, until the others know
that one was killed, and until it is back.

usage: ring_size.py [--debian SHARE] [--upstream debian|debian13] [--key "TEXT"] [--no-return] NODES...

NODES are 3 and 16 by default. Quorate's daemon is the one of $top_builddir. With --debian 1 all daemons are
upstream's (of Debian 12, or as --upstream says), with 2 every second, and so on.
--key adds a line to the totem section. With --no-return the one that was killed stays away.
The daemons have network namespaces of their own, joined by a bridge from which nothing leaves, and are killed
at the end. Needs root.
Seconds depend on what else the machine does: many daemons need many processors."""
import argparse
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time

from lib import tree, upstream

import stacks

LIMIT = 120             # seconds for each of the three


def run(*command):
    subprocess.run(command, check=True)


class Daemon:
    def __init__(self, folder, nodeid, command):
        self.folder, self.nodeid, self.command = os.path.join(folder, str(nodeid)), nodeid, command
        self.lives = 0
        os.mkdir(self.folder)

    def configure(self, nodes, key):
        members = "".join("    node {\n        ring0_addr: 10.1.0.%d\n        name: n%d\n"
                          "        nodeid: %d\n    }\n" % (i, i, i) for i in nodes)
        with open(self.folder + "/conf", "w") as conf:
            conf.write("totem {\n    version: 2\n    cluster_name: bench\n    transport: knet\n    %s\n}\n"
                       "nodelist {\n%s}\nquorum {\n    provider: corosync_votequorum\n}\n"
                       "system {\n    state_dir: %s\n}\n"
                       "logging {\n    to_stderr: yes\n    to_syslog: no\n}\n" % (key, members, self.folder))

    def start(self):
        # the name decides which node of the list a daemon is
        script = "mount -t tmpfs tmpfs /run && mount -t tmpfs tmpfs /dev/shm && hostname n%d && " \
            "until ip addr add 10.1.0.%d/16 dev eth0 2>/dev/null; do sleep 0.05; done && " \
            "ip link set lo up && ip link set eth0 up && exec %s -f -c %s/conf" \
            % (self.nodeid, self.nodeid, self.command, self.folder)
        self.log = open(self.folder + "/log", "wb")
        self.process = subprocess.Popen(["unshare", "-nmu", "--propagation", "private", "sh", "-c", script],
                                        stdout=self.log, stderr=self.log, start_new_session=True)
        while os.readlink("/proc/%d/ns/net" % self.process.pid) == os.readlink("/proc/self/ns/net"):
            time.sleep(0.01)
        self.lives += 1
        leg = "leg%d.%d" % (self.nodeid, self.lives)
        run("ip", "link", "add", leg, "type", "veth", "peer", "name", "eth0", "netns", str(self.process.pid))
        run("ip", "link", "set", leg, "master", "bridge", "up")

    def kill(self):
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        self.log.close()

    def members(self):
        with open(self.folder + "/log", errors="replace") as log:
            found = re.findall(r"Members\[(\d+)\]", log.read())
        return int(found[-1]) if found else 0


def wait(daemons, members):
    start = time.monotonic()
    while any(d.members() != members for d in daemons):
        if time.monotonic() - start > LIMIT:
            return "over %d s" % LIMIT
        time.sleep(0.1)
    return "%.1f s" % (time.monotonic() - start)


def measure(count, share, release, key, returns):
    folder = tempfile.mkdtemp()
    ours = tree.program("corosync/engine/corosync")
    theirs = shlex.join(upstream.command("corosync", release)) if share else None
    daemons = [Daemon(folder, i, theirs if share and i % share == 0 else ours) for i in range(1, count + 1)]
    started = []
    try:
        for d in daemons:
            d.configure(range(1, count + 1), key)
        for d in daemons:
            d.start()
            started.append(d)
        formed = wait(daemons, count)
        time.sleep(3)
        lost = started.pop(count // 2)
        lost.kill()
        noticed = wait(started, count - 1)
        joined = ""
        if returns:
            lost.start()
            started.append(lost)
            joined = wait(daemons, count)
        print("%5d  %10s  %10s  %10s" % (count, formed, noticed, joined), flush=True)
    finally:
        for d in started:
            d.kill()
        shutil.rmtree(folder)


def enter_network():
    """Starts the script again in a network namespace, and makes the bridge there."""
    if "RING_SIZE_INSIDE" not in os.environ:
        os.environ["RING_SIZE_INSIDE"] = "1"
        os.execvp("unshare", ["unshare", "-n", sys.executable] + sys.argv)
    run("ip", "link", "add", "bridge", "type", "bridge")
    run("ip", "link", "set", "bridge", "up")


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--debian", type=int, default=0, metavar="SHARE")
    parser.add_argument("--upstream", choices=stacks.RELEASES, default="debian")
    parser.add_argument("--key", default="")
    parser.add_argument("--no-return", action="store_true")
    parser.add_argument("nodes", nargs="*", type=int)
    args = parser.parse_args()
    enter_network()
    print("nodes    one ring  one killed     it joins")
    for count in args.nodes or [3, 16]:
        measure(count, args.debian, stacks.RELEASES[args.upstream], args.key, not args.no_return)


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit(130)
