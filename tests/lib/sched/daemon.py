"""A scheduler daemon of either stack, which answers one CIB after the other.

That costs a fifth of what a crm_simulate for each CIB does. The daemon runs in namespaces of its own. So does
this file as a program, which relays between a pipe and the daemon: a line with a CIB, a line with a graph."""
import ctypes
import re
import struct
import subprocess
import sys
import time

from lib import tap, tree

HEADER = struct.Struct("=i4xi4xi4xIIIB3x")      # id, size, error, plain size, compressed size, flags, version
WANTS_RESPONSE = 0x200
BUFFER, PATIENCE_MS = 1 << 20, 600000
REQUEST = ('<create_request_adv t="crmd" subt="request" reference="1" crm_task="pe_calc" '
           'crm_sys_to="pengine" crm_sys_from="crmd"><crm_xml>%s</crm_xml></create_request_adv>\0')
NO_NAMESPACES = 77


class Daemon:
    def __init__(self, command):
        self.name = command[-1]
        self.relay = subprocess.Popen(
            ["bash", tree.source("tests/interop/private.sh"), sys.executable, "-B", "-m", __name__, *command],
            cwd=tree.source("tests"), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
            env=tree.environment(PCMK_logfile="none", PCMK_logfacility="none"))
        if not self.relay.stdout.readline() and self.relay.wait() == NO_NAMESPACES:
            tap.skip_all("needs root and namespaces")

    def graph(self, cib):
        print(cib, file=self.relay.stdin, flush=True)
        text = self.relay.stdout.readline()
        tap.expect("failed-stop-offset" in text, "%s has not decided on %s" % (self.name, cib))
        return text

    def close(self):
        self.relay.communicate()


class Connection:
    def __init__(self, daemon):
        self.qb = ctypes.CDLL("libqb.so.100")
        self.qb.qb_ipcc_connect.restype = ctypes.c_void_p
        self.buffer = ctypes.create_string_buffer(BUFFER)
        while not (handle := self.qb.qb_ipcc_connect(b"pengine", ctypes.c_size_t(BUFFER))):
            tap.expect(daemon.poll() is None, "%s has ended" % daemon.args)
            time.sleep(0.05)
        self.handle = ctypes.c_void_p(handle)

    def receive(self, function):
        size = function(self.handle, self.buffer, ctypes.c_size_t(BUFFER), PATIENCE_MS)
        tap.expect(size > HEADER.size, "the scheduler does not answer: %d" % size)
        return self.buffer[HEADER.size:size].decode()

    def graph(self, cib):
        text = (REQUEST % cib).encode()
        message = HEADER.pack(1, HEADER.size + len(text), 0, len(text), 0, WANTS_RESPONSE, 1) + text
        self.qb.qb_ipcc_send(self.handle, message, ctypes.c_size_t(len(message)))
        self.receive(self.qb.qb_ipcc_recv)
        event = self.receive(self.qb.qb_ipcc_event_recv)
        return re.search("<crm_xml>(.*)</crm_xml>", event, re.S)[1].replace("\n", "")


def relay(command):
    subprocess.run(["install", "-d", "-o", "hacluster", "-g", "haclient", "/var/lib/pacemaker/pengine"],
                   check=True)
    daemon = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
    try:
        connection = Connection(daemon)
        print("connected", flush=True)
        for cib in sys.stdin:
            print(connection.graph(cib), flush=True)
    finally:
        daemon.terminate()
        daemon.wait()


if __name__ == "__main__":
    relay(sys.argv[1:])
