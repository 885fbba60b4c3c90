#!/usr/bin/env python3
"""Generated corosync.conf files, given to both stacks at a start and at a reload (TAP).

Quorate must start with a file, and take it at a reload, if Corosync 3.1.7 or 3.1.9 does. It must refuse
what both refuse. KNOWN has the exceptions. A run without options tries a few files."""
import argparse
import concurrent.futures
import contextlib
import os
import queue
import re
import subprocess
import sys
import tempfile

from lib import conf_files, rings, tap, tree, upstream

SAMPLE = (r"^udpu totem: (-version|transport: knet.+|-transport &.*|netmtu: 150|join: 10)$|"
          r"^udpu totem: (ip_dscp: best|: nameless)|"
          r"^udpu logging: debug|^udp .*linknumber: 1; mcastport|^knet .*link_mode: pasive")
# (edit, "start" or "reload"): why Quorate differs
KNOWN = {
    (r"corosync_ykd", "start"): "not implemented (doc/known-faults.md)",
    (r"window_size: 20000", "reload"): "upstream takes it, and crashes",
    (r"knet_transport: sctp", "start"): "3.1.7 runs alone if the kernel lacks SCTP",
    # [reload-node-id]
    (r"peer: nodeid: 1$", "reload"): "3.1.7 takes a duplicate id (doc/differences.md)",
    (r"^top: : nameless|watchdog_timeout: soon", "start"): "ignored with a warning",
    (r"^top: : nameless|watchdog_timeout: soon", "reload"): "ignored with a warning",
}
WAITS = "The network interface is down"


def isolated_node(number, folder, stack):
    """Each is node1, and none hears another."""
    os.mkdir(folder)
    node = rings.Node(number, folder, stack)
    for link in (0, 1):
        subprocess.run(["ip", "link", "set", f"leg{number}.{link}", "nomaster"], check=True)
        node.run("sh", "-c", f"hostname node1; ip address flush eth{link}; "
                             f"ip address add 10.9{link}.0.1/24 dev eth{link}")
    return node


def starts(node, release, text):
    rings.write(node.conf, text)
    node.run("sh", "-c", "rm -rf /dev/shm/*")
    node.start(release is not None, release)
    rings.wait_for("the end of the start", lambda: node.daemon.poll() is not None or
                   re.search(f"ready to provide service|{WAITS}|continuously in gather", node.log()))
    return node.daemon.poll() is None and "ready to provide service" in node.log()


def reloads(node, text):
    """The file also adds a node."""
    rings.write(node.conf, text)
    command = [*node.enter, "timeout", str(rings.PATIENCE), tree.program("tools/corosync-cfgtool"), "-R"]
    done = subprocess.run(command, capture_output=True, check=False)
    return done.returncode == 0 and "nodelist.node.2." in node.tool("corosync-cmapctl")


def outcome(node, release, transport, edits):
    """release: None for Quorate"""
    text = conf_files.text(transport, 3, edits)
    # a running node cannot change its id, so one without an id has had none
    before = ["nodes: -nodeid"] if transport != "knet" and "nodes: -nodeid" in " ".join(edits) else []
    try:
        found = {"start": starts(node, release, text)}
        node.kill()
        tap.expect(starts(node, release, conf_files.text(transport, 2, before)), "no start:\n" + node.log())
        try:
            found["reload"] = reloads(node, text)
        except subprocess.CalledProcessError:
            found["reload"] = False     # it has crashed
        return found
    finally:
        node.kill()


def is_known(edit, event):
    return any(event == when and re.search(pattern, edit) for pattern, when in KNOWN)


def differences(node, transport, edits):
    ours, theirs = outcome(node, None, transport, edits), [outcome(node, "trixie", transport, edits)]
    if not (all(ours.values()) and ours == theirs[0]):
        theirs.append(outcome(node, "bookworm", transport, edits))
    return [f"{event}: Quorate {'takes' if taken else 'refuses'} it" for event, taken in ours.items()
            if taken != any(other[event] for other in theirs)
            and not any(is_known(edit, event) for edit in edits)]


def name_of(case):
    return case[0] + " " + " + ".join(case[1]).replace(conf_files.KEY, "key: KEY")


def compare(args):
    cases = conf_files.singles() + conf_files.pairs(args.seed, args.pairs)
    cases = [case for case in cases if re.search(args.only or ("" if args.all else SAMPLE), name_of(case))]
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        free = queue.Queue()
        for number in range(1, args.jobs + 1):
            free.put(isolated_node(number, f"{folder}/{number}", stack))

        def run(case):
            node = free.get()
            try:
                return differences(node, *case)
            except (AssertionError, tap.Failure) as error:
                return [str(error)]
            finally:
                free.put(node)

        with concurrent.futures.ThreadPoolExecutor(args.jobs) as pool:
            for case, found in zip(cases, pool.map(run, cases)):
                tap.empty(name_of(case), found)
    return tap.finish()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--all", action="store_true", help="each edit by itself")
    parser.add_argument("--only", metavar="REGEX", help="the files whose names match")
    parser.add_argument("--pairs", type=int, default=0, help="with --all, so many files with two edits")
    parser.add_argument("--seed", type=int, default=1, help="chooses those")
    parser.add_argument("--jobs", type=int, default=4)
    args = parser.parse_args()
    if os.environ.get("IN_BRIDGES"):
        return compare(args)
    for release in ("bookworm", "trixie"):
        upstream.root(release)
    status = subprocess.call([rings.BRIDGES, sys.executable, *sys.argv])
    return tap.skip_all("needs network namespaces") if status == 77 else status


sys.exit(main())
