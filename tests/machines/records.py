"""Numbered records that writers on the machines append to files, and report to the test once they are
synced."""
import itertools
import os
import socket
import threading
import time

from lib.hosts import lab as L
from lib.hosts import machine
from lib.hosts import power
from lib.tap import expect

HERE = os.path.dirname(os.path.realpath(__file__))
ADDRESS = ("%s.%d" % (machine.CONTROL_NET, L.HUB_OCTET), 2202)
# A record is "FILE HOST RUN NUMBER". Writers on a cluster file system share one file, which they lock:
# with O_APPEND, two nodes may choose the same offset.
# A line has a size that divides a block. GFS2 writes a line that spans two blocks in two steps, so a reset
# can leave its first part, and the next writer would continue that line. That needs no cluster: it happens
# on one machine with lock_nolock too.
LINE_SIZE = 64
WRITER = """#!/usr/bin/python3 -IS
import fcntl, itertools, os, socket, sys, time
file = os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT)
os.fsync(os.open(os.path.dirname(sys.argv[1]), os.O_RDONLY))
test = socket.socket(type=socket.SOCK_DGRAM)
run = "%%s %%s %%s" %% (os.path.basename(sys.argv[1]), socket.gethostname(), os.urandom(4).hex())
for number in itertools.count(1):
    record = ("%%s %%d" %% (run, number)).encode()
    line = record.ljust(%d) + b"\\n"
    fcntl.flock(file, fcntl.LOCK_EX)
    os.lseek(file, 0, os.SEEK_END)
    assert os.write(file, line) == len(line)
    os.fsync(file)
    fcntl.flock(file, fcntl.LOCK_UN)
    test.sendto(record, %r)
    time.sleep(0.5)
""" % (LINE_SIZE - 1, ADDRESS)


def install(host):
    host.write("/usr/local/bin/writer", WRITER, 0o755)
    with open(HERE + "/Writer") as f:
        host.write("/usr/lib/ocf/resource.d/lab/Writer", f.read(), 0o755)


class Records:
    def __init__(self, lab):
        self.reported = []          # (time, record)
        self.socket = power.listen_in(lab.hub, *ADDRESS, socket.SOCK_DGRAM)
        threading.Thread(target=self.listen, daemon=True).start()

    def listen(self):
        while True:
            record = self.socket.recv(200).decode().strip()
            self.reported.append((time.time(), record))

    def times(self, host, since):
        return [at for at, record in self.reported if at >= since and record.split()[1] == host.name]

    def wait_flowing(self, *hosts):
        """Until each of the hosts has written new ones."""
        since = time.time()
        for h in hosts:
            L.wait_until(lambda: len(self.times(h, since)) >= 3, 100, h.name + " to write records")

    def longest_pause(self, host, since):
        times = [since, *self.times(host, since), time.time()]
        return max(b - a for a, b in zip(times, times[1:]))

    def expect_kept(self, host, files="/srv/data/*records"):
        """Each reported record is a whole line. A reset can leave zeros where one was not synced."""
        reported = [record for _, record in self.reported]
        expect(reported, "no record was reported")
        lines = host.sh("cat " + files).stdout.replace("\0", "").splitlines(keepends=True)
        damaged = [line for line in lines if len(line) != LINE_SIZE]
        expect(not damaged, "%d lines are damaged: %s" % (len(damaged), damaged[:5]))
        kept = {line.rstrip() for line in lines}
        lost = [record for record in reported if record not in kept]
        expect(not lost, "%d of %d synced records are lost: %s" % (len(lost), len(reported), lost[:5]))

    def expect_one_writer(self, file="records"):
        """Once a new writer has begun, the earlier one has written nothing."""
        runs = [run for run, _ in itertools.groupby(
            tuple(record.split()[1:3]) for _, record in self.reported if record.split()[0] == file)]
        expect(len(runs) == len(set(runs)), "two writers took turns: %s" % runs[:10])
