#!/usr/bin/env python3
"""The remote daemon loses nothing when it gets more than it can handle at once. In namespaces of its own.
Speaks TAP."""
import contextlib
import fcntl
import os
import signal
import socket
import subprocess
import sys
from pathlib import Path

from lib import tap, tree
from lib.hosts.lab import wait_until
from lib.tap import expect, run_steps

WORK = Path(os.environ.get("PRIVATE_DIR", ""))
LOG = Path("/var/log/pacemaker/pacemaker.log")
CONNECT = "connect test 127.0.0.1 3121\n"


def await_text(path, text, count=1):
    wait_until(lambda: path.read_text().count(text) >= count, 60, "'%s' in %s" % (text[:40], path), 0.05)


def script(path, text):
    path.write_text("#!/bin/sh\n" + text)
    path.chmod(0o755)


@contextlib.contextmanager
def running(program, commands=""):
    (WORK / "commands").write_text(commands)
    with open(WORK / "commands") as stdin, open(WORK / "said", "w") as stdout:
        process = subprocess.Popen([tree.program(program)], stdin=stdin, stdout=stdout)
    try:
        yield process
    finally:
        process.kill()
        process.wait()


def client(commands):
    return running("tests/interop/lrmd/lrmd_probe", commands)


@contextlib.contextmanager
def closed_gate():
    """Yields a command that adds a line to the file "arrived", and waits until the block has ended."""
    arrived = WORK / "arrived"
    with open(arrived, "w") as gate:
        arrived.chmod(0o666)
        fcntl.flock(gate, fcntl.LOCK_EX)
        yield "echo here >>%s; flock -s 0 <%s\n" % (arrived, arrived)


def a_large_result_waits_for_a_slow_reader():
    size = 1000000
    with contextlib.ExitStack() as stack:
        with closed_gate() as wait:
            script(Path("/usr/lib/ocf/resource.d/test/wordy"), wait + "printf %%0%dd 0\n" % size)
            reader = stack.enter_context(client(CONNECT + "register r ocf test wordy\n"
                                                "exec r start 0 60000 0 0\nwait 120000\n"))
            await_text(WORK / "arrived", "here")
            reader.send_signal(signal.SIGSTOP)
        wait_until(lambda: b"notsent" in subprocess.check_output(["ss", "-ti"]), 60, "a full socket")
        other = subprocess.check_output([tree.program("tests/interop/lrmd/lrmd_probe")], text=True,
                                        input="connect local\ninfo r\n")
        expect("wordy" in other, "the daemon did not serve another client meanwhile: " + other)
        reader.send_signal(signal.SIGCONT)
        await_text(WORK / "said", "0" * size)


def connections_wait_for_their_turn():
    with contextlib.ExitStack() as stack:
        others = [stack.enter_context(socket.create_connection(("127.0.0.1", 3121))) for _ in range(110)]
        await_text(LOG, "further ones have to wait")
        with client(CONNECT):
            for other in others:
                other.close()
            await_text(WORK / "said", "3121: 0")
    expect("Refusing" not in LOG.read_text(), "a connection was refused")


def no_alert_is_dropped():
    count = 1010
    with closed_gate() as wait:
        script(WORK / "alert", wait.replace("flock", "exec flock"))
        with client(CONNECT + "alert a %s 120000\n" % (WORK / "alert") * count):
            await_text(WORK / "arrived", "here", count)


def the_shutdown_waits_for_no_replaced_host(daemon):
    provide = CONNECT.replace("connect", "provide") + "wait 120000\n" * 9
    with client(provide) as replaced:
        await_text(WORK / "said", "3121: 0")
        replaced.send_signal(signal.SIGSTOP)
        with client(provide):
            await_text(WORK / "said", "3121: 0")
            daemon.terminate()
            await_text(LOG, "acknowledged our shutdown")
        wait_until(lambda: daemon.poll() is not None, 60, "the daemon to end")


def main():
    if "PRIVATE_DIR" not in os.environ:
        status = subprocess.run([tree.source("tests/interop/private.sh"), sys.executable,
                                 os.path.abspath(__file__)]).returncode
        return tap.skip_all("needs root and namespaces") if status == 77 else status
    os.mkdir("/etc/pacemaker")
    Path("/etc/pacemaker/authkey").write_text("a shared key")
    Path("/proc/sys/net/ipv4/tcp_wmem").write_text("4096 16384 65536")  # of this namespace
    LOG.write_text("")
    os.environ["PCMK_logfile"] = str(LOG)
    steps = [a_large_result_waits_for_a_slow_reader, connections_wait_for_their_turn, no_alert_is_dropped]
    with running("pacemaker-remoted") as daemon:
        await_text(LOG, "accepting connections")
        last = ("the shutdown waits for no replaced host",
                lambda: the_shutdown_waits_for_no_replaced_host(daemon))
        return run_steps([*((step.__name__.replace("_", " "), step) for step in steps), last],
                         lambda: LOG.read_text()[-2000:])


if __name__ == "__main__":
    sys.exit(main())
