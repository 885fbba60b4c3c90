#!/usr/bin/env python3
"""Processor time that corosync's main thread spends on each request of the client libraries, and on each
command. The last node of the ring is Debian 12's, and is compared with the one before it. Exit status 1:
something costs Quorate more than twice as much. Needs root."""
import argparse
import contextlib
import glob
import json
import os
import shlex
import subprocess
import sys
import tempfile

from lib import tree, upstream

import request_client
import ring_size

TIMES_MOST = 2
COMMANDS = ["cmapctl -m stats", *("cmapctl -m stats stats.%s." % group for group in ("knet", "ipcs", "srp")),
            "cmapctl -m stats -g stats.knet.node1.link0.connected", "cmapctl -m stats -C all", "cmapctl",
            "cfgtool -s", "cfgtool -n", "cpgtool", "quorumtool -s -i", "quorumtool -l -i", "quorumtool -v 1",
            "quorumtool -e {nodes}", "cfgtool -R"]


def measure(daemon, command, args):
    """command: the words that start a program of the daemon's stack."""
    pid = daemon.process.pid
    enter = ["nsenter", "-t", str(pid), "-n", "-m", "-u"]
    words = [sys.executable, request_client.__file__, *map(str, (pid, daemon.nodeid, args.clients))]
    with subprocess.Popen(enter + command("with-libraries") + words, stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE) as client:
        found = json.loads(client.stdout.readline())
        for line in COMMANDS:
            line = "corosync-" + line.format(nodes=args.nodes)
            name, *options = line.split()
            found[line] = request_client.cost(pid, lambda: subprocess.run(
                enter + command(name) + options, stdout=subprocess.DEVNULL, check=True))
    return found


def compare(args, folder, ends):
    def ours(name):
        libraries = ["env", "LD_LIBRARY_PATH=" + ":".join(glob.glob(args.build + "/usr/lib/*-linux-*"))]
        return libraries if name == "with-libraries" else libraries + [args.build + "/usr/sbin/" + name]

    nodes, daemons = range(1, args.nodes + 1), []
    for node in nodes:
        command = upstream.command if node == args.nodes else ours
        daemons.append(ring_size.Daemon(folder, node, shlex.join(command("corosync"))))
        daemons[-1].configure(nodes, "")
        daemons[-1].start()
        ends.callback(daemons[-1].kill)
    print("one ring after", ring_size.wait(daemons, args.nodes))
    return measure(daemons[-2], ours, args), measure(daemons[-1], upstream.command, args)


def main():
    ap = argparse.ArgumentParser(description=__doc__)
    ap.add_argument("--build", type=os.path.abspath, default=tree.BUILD + "/installed")
    ap.add_argument("--nodes", type=int, default=8)
    ap.add_argument("--clients", type=int, default=5, help="that stay connected, each in a process group")
    args = ap.parse_args()
    upstream.root()
    ring_size.enter_network()
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as ends:
        ours, theirs = compare(args, folder, ends)
    print("%-62s %9s %9s  times" % ("microseconds", "Quorate", "Debian 12"))
    for name, seconds in ours.items():
        print("%-62s %9.0f %9.0f  %5.1f" % (name, 1e6 * seconds, 1e6 * theirs[name], seconds / theirs[name]))
    return 0 if all(ours[name] <= TIMES_MOST * theirs[name] for name in ours) else 1


if __name__ == "__main__":
    sys.exit(main())
