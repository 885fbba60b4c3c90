#!/usr/bin/env python3
# check: rest long, 300 s
"""Unusual settings and events that must end alike on both stacks: starts that fail, reloads, monitors,
and what the commands report. Each case runs with each stack's daemon, libraries and commands.

Speaks TAP. ONLY in the environment chooses the tests whose functions match it."""
import contextlib
import functools
import os
import re
import subprocess
import sys
import tempfile
import time

from lib import rings, tree, upstream
from lib.rings import configuration, wait_for, write

RELEASE = "trixie"      # of upstream's daemon: 3.1.7 runs alone if its port is taken
CALLS = tree.source("tests/interop/corosync/odd_calls.py")
WATCHDOG = tree.source("tests/interop/corosync/watchdog.c")


def on_both_stacks(case):
    """The case gets a Stack."""
    @functools.wraps(case)
    def test():
        if not rings.has_upstream():
            return rings.NO_UPSTREAM
        for is_upstream in (True, False):
            try:
                case(Stack(is_upstream))
            except AssertionError as error:
                raise AssertionError("upstream" if is_upstream else "Quorate", *error.args) from error
        return ""

    return test


class Stack:
    def __init__(self, is_upstream):
        self.is_upstream = is_upstream

    def ring(self, count, text):
        theirs = range(1, count + 1) if self.is_upstream else ()
        return rings.ring(count, text, theirs=theirs, release=RELEASE)

    @contextlib.contextmanager
    def hosts(self, count, text):
        """Nodes whose daemons have not been started."""
        with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
            write(f"{folder}/conf", text)
            yield [rings.Node(number, folder, stack) for number in range(1, count + 1)]

    def start(self, node):
        node.start(self.is_upstream, RELEASE)
        return node.outcome_of_start()

    def command(self, name):
        return upstream.command(name) if self.is_upstream else [tree.program("tools/" + name)]

    def run(self, node, name, *arguments):
        return subprocess.run([*node.enter, *self.command(name), *arguments], text=True, check=False,
                              capture_output=True, timeout=rings.PATIENCE)

    def key(self, node, name):
        return self.run(node, "corosync-cmapctl", "-g", name).stdout.strip().partition(" = ")[2]

    def call(self, node, function):
        """Starts a function of odd_calls.py."""
        folder = upstream.root() + "/usr/lib/x86_64-linux-gnu" if self.is_upstream else tree.CLIENT_LIBRARIES
        return node.spawn([*node.enter, "env", f"LD_LIBRARY_PATH={folder}", sys.executable, CALLS, function],
                          stdout=subprocess.PIPE)


def udpu(nodes, totem="", **more):
    return configuration(nodes, totem="transport: udpu\n" + totem, **more)


def with_logging(text, lines):
    return text.replace("to_syslog: no", "to_syslog: no\n" + lines)


def cipher(key, name="aes256"):
    return f"crypto_cipher: {name}\ncrypto_hash: sha256\nkey: {key * 128}"


def listen(node, address, port):
    """A process that prints a line when it has the UDP port, and one for each datagram."""
    script = (f"import socket\ns = socket.socket(type=socket.SOCK_DGRAM)\ns.bind(('{address}', {port}))\n"
              "print(flush=True)\nwhile True: print(s.recv(2000), flush=True)")
    process = node.spawn([*node.enter, "timeout", str(rings.PATIENCE), sys.executable, "-c", script],
                         stdout=subprocess.PIPE)
    process.stdout.readline()
    return process


# ---- the start ----

@on_both_stacks
def test_port_in_use(stack):
    """a daemon whose port is taken exits"""
    for transport, status in (("knet", 8), ("udpu", 1)):
        with stack.hosts(1, configuration(2, totem=f"transport: {transport}")) as (node,):
            listen(node, "10.90.0.1", 5405)
            assert stack.start(node) == status, (transport, node.log())


@on_both_stacks
def test_missing_address(stack):
    """without its address udpu exits, and udp waits for it"""
    with stack.hosts(1, udpu(2)) as (node,):
        node.run("ip", "address", "flush", "eth0")
        assert stack.start(node) == 15, node.log()
        write(node.conf, configuration(2, totem="transport: udp"))
        node.start(stack.is_upstream, RELEASE)
        wait_for("the log line", lambda: "The network interface is down" in node.log())
        time.sleep(1)
        assert "ready to provide service" not in node.log()
        node.run("ip", "address", "add", "10.90.0.1/24", "dev", "eth0")
        assert node.outcome_of_start() == "runs", node.log()


@on_both_stacks
def test_missing_crypto_module(stack):
    """the log names a module of libknet that cannot be loaded"""
    with stack.hosts(1, configuration(2, totem=cipher("k"))) as (node,):
        node.run("sh", "-c", 'for folder in /usr/lib/*/kronosnet "$0"/usr/lib/*/kronosnet; do '
                             'mount -t tmpfs tmpfs "$folder"; done', upstream.root(RELEASE))
        assert stack.start(node) == 15 and "crypto_nss.so" in node.log(), node.log()


@on_both_stacks
def test_section_in_node(stack):
    """the keys of a section inside a node belong to that node"""
    with stack.ring(1, udpu(1).replace("0.0.1\n", "0.0.1\nattributes {\nsite: a\n}\n")) as (node,):
        assert stack.key(node, "nodelist.node.0.site") == "a"


@on_both_stacks
def test_config_version(stack):
    """a higher config_version ends a node that has just started, but not one that has formed a second ring"""
    for has_run in (False, True):
        with stack.hosts(2, udpu(2, "config_version: 1")) as (old, new):
            assert stack.start(old) == "runs"
            if has_run:
                stack.run(old, "corosync-cmapctl", "-s", "runtime.force_gather", "str", "yes")
                wait_for("a second ring", lambda: old.log().count("ready to provide service") == 2)
            write(new.conf, udpu(2, "config_version: 2"))
            new.start(stack.is_upstream, RELEASE)
            wait_for("the meeting", lambda: old.members() == [1, 2] or old.daemon.poll() is not None)
            if has_run:
                rings.traffic([old, new])
            else:
                old.daemon.wait(rings.PATIENCE)


@on_both_stacks
def test_watchdog_after_a_crash(stack):
    """a daemon that starts after a crash feeds the watchdog again"""
    text = udpu(1) + "resources {\nwatchdog_device: /dev/null\nwatchdog_timeout: 2\n}\n"
    with stack.hosts(1, text) as (node,):
        library = node.conf + ".so"
        subprocess.run(["cc", "-shared", "-fPIC", "-o", library, WATCHDOG], check=True)
        node.enter += ["env", "LD_PRELOAD=" + library]
        for _ in range(2):
            assert stack.start(node) == "runs", node.log()
            wait_for("the watchdog", lambda: "the watchdog is fed" in node.log())
            node.kill()


# ---- reloads ----

@on_both_stacks
def test_new_key_and_missing_log_folder(stack):
    """a node takes a new key although it lacks the folder of a new log file"""
    with stack.ring(2, configuration(2, totem=cipher("a"))) as nodes:
        write(nodes[0].conf, with_logging(configuration(2, totem=cipher("b")), "logfile: /run/logs/corosync"))
        nodes[0].run("mkdir", "/run/logs")
        assert stack.run(nodes[0], "corosync-cfgtool", "-R").returncode == 0
        assert stack.key(nodes[1], "totem.key") == "b" * 128
        rings.traffic(nodes)


@on_both_stacks
def test_blackbox_and_log_files(stack):
    """a reload turns the blackbox on, and reopening a log whose folder has gone fails"""
    with stack.hosts(1, with_logging(udpu(1), "blackbox: off")) as (node,):
        node.run("mkdir", "/run/logs")
        assert stack.start(node) == "runs"
        write(node.conf, with_logging(udpu(1), "blackbox: on\nto_logfile: yes\nlogfile: /run/logs/corosync"))
        assert stack.run(node, "corosync-cfgtool", "-R").returncode == 0
        stack.run(node, "corosync-cmapctl", "-s", "runtime.blackbox.dump_flight_data", "str", "now")
        assert int(node.run("sh", "-c", "stat -Lc %s /var/lib/corosync/fdata || echo 0")) > 1000
        assert stack.run(node, "corosync-cfgtool", "-L").returncode == 0
        node.run("rm", "-r", "/run/logs")
        assert stack.run(node, "corosync-cfgtool", "-L").returncode == 12


@on_both_stacks
def test_tie_breaker_at_a_reload(stack):
    """only Quorate takes an odd number of votes at a reload, beside auto_tie_breaker and last_man_standing"""
    options = "auto_tie_breaker: 1\nlast_man_standing: 1"
    with stack.ring(1, udpu(4, quorum=options)) as (node,):
        write(node.conf, udpu(3, quorum=options))
        assert stack.run(node, "corosync-cfgtool", "-R").returncode == 0
        shown = stack.run(node, "corosync-quorumtool", "-s").stdout
        assert re.findall(r"Expected votes: +(\d)", shown) == ["4" if stack.is_upstream else "3"], shown


# ---- the network ----

@on_both_stacks
def test_hosts_without_arp(stack):
    """with udpu, packets for hosts that answer no ARP cost the others none"""
    with stack.ring(2, udpu(2, absent=4)) as nodes:
        for node in nodes:      # those packets now wait for ever
            node.run("sysctl", "-q", "net.ipv4.neigh.eth0.retrans_time_ms=1000000")
            node.run("ip", "neigh", "flush", "dev", "eth0")
        rings.traffic(nodes)


@on_both_stacks
def test_absent_node(stack):
    """with udpu and udp, a node that is not in the ring is not shown as connected"""
    for transport in ("udpu", "udp"):
        with stack.ring(2, configuration(2, totem=f"transport: {transport}", absent=1)) as nodes:
            shown = stack.run(nodes[0], "corosync-cfgtool", "-s").stdout
            assert re.findall(r"\d:\s+(\w+)", shown) == ["localhost", "connected", "disconnected"], shown
            shown = stack.run(nodes[0], "corosync-cfgtool", "-n").stdout
            assert re.findall(r"nodeid: (\d)", shown) == ["2"], shown


def test_nozzle_down():
    """the ring goes on when a packet arrives for a nozzle device that is down; upstream's daemon hangs"""
    features = subprocess.check_output([tree.program("corosync/engine/corosync"), "-v"], text=True)
    if " nozzle " not in features or not os.path.exists("/dev/net/tun"):
        return "no tap devices here"
    nozzle = "nozzle {\nname: noz0\nipaddr: 192.168.77.0\nipprefix: 24\n}\n"
    with rings.ring(2, configuration(2) + nozzle) as (first, second):
        second.run("ip", "link", "set", "noz0", "down")
        first.run("bash", "-c", "echo >/dev/udp/192.168.77.2/9")
        wait_for("the unanswered ARP request",
                 lambda: "FAILED" in first.run("ip", "neigh", "show", "dev", "noz0"))
        rings.traffic([first, second])
    return ""


def test_cipher_names():
    """aes-256-cbc is upstream's aes256, and the names of the counter mode pass the check of a file"""
    if not rings.has_upstream():
        return rings.NO_UPSTREAM
    with Stack(False).hosts(2, "") as nodes:
        for node, name in zip(nodes, ("aes256", "aes-256-cbc")):
            write(node.conf, configuration(2, totem=cipher("k", name)))
            assert Stack(name == "aes256").start(node) == "runs", node.log()
        rings.traffic(nodes)
        for name in ("aes128-ctr", "aes-256-ctr"):
            write(node.conf, configuration(2, totem=cipher("k", name)))
            node.run("sh", "-c", '"$0" -t -c "$1" 2>&1', tree.program("corosync/engine/corosync"), node.conf)
    return ""


# ---- services and commands ----

@on_both_stacks
def test_memory_monitor(stack):
    """the memory monitor counts the page cache as free, and takes a limit with a percent sign"""
    monitor = "resources {\nsystem {\nmemory_used {\nmax: 50%\npoll_period: 500\n}\n}\n}\n"
    with stack.hosts(1, udpu(1) + monitor) as (node,):
        write(node.conf + ".memory", "MemTotal: 8000000 kB\nMemFree: 1000000 kB\nBuffers: 500000 kB\n"
              "Cached: 6000000 kB\nSwapCached: 500000 kB\nSwapTotal: 2000000 kB\nSwapFree: 1000000 kB\n")
        node.run("mount", "--bind", node.conf + ".memory", "/proc/meminfo")
        assert stack.start(node) == "runs"
        wait_for("a value", lambda: stack.key(node, "resources.system.memory_used.last_updated") != "0")
        found = [stack.key(node, "resources.system.memory_used." + item) for item in ("current", "state")]
        assert found == ["20", "running"], found


@on_both_stacks
def test_device_without_section(stack):
    """a quorum device that the file does not name stays alive between its polls; -H shows its id in hex"""
    with stack.ring(1, udpu(2)) as (node,):
        assert stack.call(node, "poll_as_device").stdout.readline() == "alive\n"
        shown = stack.run(node, "corosync-quorumtool", "-H", "-s").stdout
        assert re.search(r"(?m)^0x00000000 .* device", shown), shown


@on_both_stacks
def test_leave_after_fork(stack):
    """a child leaves the group that its parent has joined"""
    with stack.ring(1, udpu(1)) as (node,):
        assert stack.call(node, "leave_in_child").stdout.readline() == "1\n"


@on_both_stacks
def test_cmapctl_numbers(stack):
    """corosync-cmapctl reads the leading digits of a number as decimal"""
    with stack.ring(1, udpu(1)) as (node,):
        for kind, text, stored in (("u32", "010000", "10000"), ("u32", "0900", "900"),
                                   ("u32", "5000ms", "5000"),
                                   ("u8", "1.0", "1"), ("i16", "-010", "-10"), ("dbl", "1.5s", "1.500000"),
                                   ("u32", "0x10", "0" if stack.is_upstream else "16"),
                                   ("u64", "7 days", "7"), ("u32", "ms", "7")):
            stack.run(node, "corosync-cmapctl", "-s", "--", "test.key", kind, text)
            assert stack.key(node, "test.key") == stored, (text, stack.key(node, "test.key"))


def notifyd(stack, node, *options):
    """Starts it, and returns a function for what it has printed."""
    path = node.log_path + ".notifyd"
    with open(path, "w", encoding="utf8") as out:
        process = node.spawn([*node.enter, *stack.command("corosync-notifyd"), "-f", "-o", *options],
                             stdout=out, stderr=out)

    def printed():
        with open(path, encoding="utf8") as lines:
            text = lines.read()
        assert process.poll() is None, text
        return text

    wait_for("its connections", lambda: printed() is not None and
             f"service3.{process.pid}." in stack.run(node, "corosync-cmapctl", "-m", "stats").stdout)
    return printed


@on_both_stacks
def test_notifyd(stack):
    """corosync-notifyd runs without a bus, sends to a manager's port, and reports only what happens"""
    for manager in ("127.0.0.1:1162", "udp:127.0.0.1:1162"):
        with stack.ring(1, udpu(2)) as (node,):
            traps = listen(node, "127.0.0.1", 1162)
            printed = notifyd(stack, node, "-d", "-m", manager, "-c", "ours")
            stack.run(node, "corosync-cfgtool", "-s")
            stack.run(node, "corosync-quorumtool", "-e", "1")
            wait_for("quorum", lambda: "is now quorate" in printed())
            assert "ours" in traps.stdout.readline()
            assert "lost quorum" not in printed(), printed()
            assert re.search("corosync-cfg.* is now connected", printed()), printed()


sys.exit(rings.main(globals()))
