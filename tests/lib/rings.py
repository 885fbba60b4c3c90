"""Corosync daemons of either stack, each in its own network namespace, between the bridges of bridges.sh."""
import contextlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time

from lib import tap, tree, upstream

BRIDGES = tree.source("tests/lib/bridges.sh")
PATIENCE = 120
NO_UPSTREAM = "no upstream packages"


def wait_for(what, condition):
    end = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < end, what
        time.sleep(0.1)


def has_upstream():
    try:
        return upstream.commands("bookworm") and upstream.commands("trixie")
    except (tap.Explained, OSError):
        return False


def configuration(nodes, links=1, totem="", absent=0, quorum=""):
    """The absent nodes have no votes. They make the token time long."""
    text = "totem {\nversion: 2\ncluster_name: links\n%s\n}\nnodelist {\n" % totem
    for n in range(1, nodes + absent + 1):
        addresses = "".join(f"ring{link}_addr: 10.9{link}.0.{n}\n" for link in range(links))
        text += "node {\nname: node%d\nnodeid: %d\nquorum_votes: %d\n%s}\n" % (n, n, n <= nodes, addresses)
    text += "}\nquorum {\nprovider: corosync_votequorum\n%s\n}\n" % quorum
    return text + "logging {\nto_stderr: yes\nto_syslog: no\n}\n"


class Node:
    def __init__(self, number, folder, stack):
        self.number, self.stack = number, stack
        self.conf, self.log_path = f"{folder}/conf", f"{folder}/log{number}"
        holder = self.spawn([BRIDGES, "--node", str(number)], stdout=subprocess.PIPE)
        assert holder.stdout.readline(), "no namespaces"
        self.enter = ["nsenter", "-t", str(holder.pid), "-n", "-m", "-u"]
        self.run("nft", "add table inet t; add chain inet t in { type filter hook input priority 0; }")

    def spawn(self, command, **options):
        process = self.stack.enter_context(subprocess.Popen(command, text=True, **options))
        self.stack.callback(process.kill)
        return process

    def run(self, *command):
        return subprocess.run([*self.enter, *command], text=True, check=True, stdout=subprocess.PIPE,
                              timeout=PATIENCE).stdout

    def tool(self, name, *arguments):
        return self.run(tree.program("tools/" + name), *arguments)

    def start(self, is_upstream, release="bookworm"):
        daemon = (upstream.command("corosync", release) if is_upstream
                  else [tree.program("corosync/engine/corosync")])
        with open(self.log_path, "w", encoding="utf8") as log:
            self.daemon = self.spawn([*self.enter, *daemon, "-f", "-c", self.conf], stdout=log, stderr=log)
        self.is_upstream = is_upstream

    def outcome_of_start(self):
        """`runs`, or the exit status"""
        def is_ready():
            return "ready to provide service" in self.log()

        wait_for("the end of the start", lambda: self.daemon.poll() is not None or is_ready())
        return "runs" if self.daemon.poll() is None else self.daemon.returncode

    def kill(self):
        self.daemon.kill()
        self.daemon.wait()

    def drop(self, match):
        self.run("nft", f"add rule inet t in {match} drop")

    def heal(self):
        self.run("nft", "flush chain inet t in")

    def log(self):
        with open(self.log_path, encoding="utf8", errors="replace") as log:
            return log.read()

    def members(self):
        lists = re.findall(r"\] Members\[\d+\]:([ \d]*)", self.log())
        return [int(n) for n in lists[-1].split()] if lists else []

    def is_quorate(self):
        return re.findall(r"This node is within the (\S+) component", self.log())[-1:] == ["primary"]

    def link_counter(self, peer, link, name):
        key = f"stats.knet.node{peer}.link{link}.{name}"
        return int(self.tool("corosync-cmapctl", "-m", "stats", "-g", key).split()[-1])


def write(path, text):
    with open(path, "w", encoding="utf8") as file:
        file.write(text)


@contextlib.contextmanager
def ring(count, text, drop=None, theirs=(), release="bookworm"):
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        write(f"{folder}/conf", text)
        nodes = [Node(number, folder, stack) for number in range(1, count + 1)]
        for node in nodes:
            if drop:
                node.drop(drop)
            node.start(node.number in theirs, release)
        try:
            wait_for("one ring", lambda: all(len(node.members()) == count for node in nodes))
            yield nodes
            assert not logged(nodes, "Sanitizer") and not logged(nodes, "runtime error:"), "sanitizers"
        except Exception:
            for node in nodes:
                for line in node.log().splitlines()[-15:]:
                    tap.note(f"node {node.number}: {line}")
            raise


def split(nodes, *groups):
    """Each node hears only its group. One command replaces its rules, so that nothing else slips through."""
    for group in groups:
        others = ", ".join(f"10.90.0.{node.number}" for node in nodes if node.number not in group)
        rules = "flush chain inet t in; add rule inet t in ip saddr { %s } drop" % others
        for number in group:
            nodes[number - 1].run("nft", rules)


def partition(nodes, *groups):
    split(nodes, *groups)
    wait_for(f"the partitions {groups}",
             lambda: all(nodes[number - 1].members() == group for group in groups for number in group))


def on_both_stacks(count, text, case):
    if not has_upstream():
        return NO_UPSTREAM
    for theirs in ((), range(1, count + 1)):
        with ring(count, text, theirs=theirs) as nodes:
            wait_for("quorum", lambda: all(node.is_quorate() for node in nodes))
            case(nodes)
    return ""


def traffic(nodes):
    """Each node sends messages of up to 20 kB, and all receive all of them in the same order."""
    command = [tree.program("tests/interop/corosync/cpg_traffic"), "group", str(len(nodes)), "30", "1000",
               "20000"]
    clients = [node.spawn([*node.enter, *command], stdout=subprocess.PIPE) for node in nodes]
    orders = {client.communicate(timeout=PATIENCE)[0] for client in clients}
    assert len(orders) == 1 and "order" in min(orders), orders


def logged(nodes, text):
    return any(text in node.log() for node in nodes)


def run_all(tests):
    chosen = [test for name, test in tests.items()
              if name.startswith("test_") and re.search(os.environ.get("ONLY", ""), name)]
    tap.plan(len(chosen))
    for test in chosen:
        try:
            skipped = test()
        except (AssertionError, subprocess.SubprocessError) as error:
            tap.report(test.__doc__, False, repr(error))
            continue
        if skipped:
            tap.skip(test.__doc__, skipped)
        else:
            tap.report(test.__doc__, True)
    return tap.finish()


def main(tests):
    """Runs the functions test_* of a module's globals() between the bridges; returns the exit status."""
    if sys.argv[1:] == ["--inside"]:
        return run_all(tests)
    has_upstream()          # it may have to download, which it cannot inside
    inside = [BRIDGES, sys.executable, sys.argv[0], "--inside"]
    status = subprocess.call(inside) if shutil.which("nft") else 77
    return tap.skip_all("needs nft and network namespaces") if status == 77 else status
