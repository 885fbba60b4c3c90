#!/usr/bin/env python3
# check: machines machines, 3500 s
"""Both machines lose their power at a random moment while changes are typed on both. What was acknowledged is
on both disks afterwards, and the cluster starts from them (TAP; doc/safety.md)."""
import bz2
import contextlib
import glob
import os
import random
import signal
import struct
import threading
import time
import xml.etree.ElementTree as ET

from lib import tap
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.tap import Failure, expect

import pair

HERE = os.path.dirname(os.path.realpath(__file__))
FENCING_EVERY = 10          # cuts
LIB = "/var/lib/pacemaker"


def counters(cib):
    """The last number that each node's typist has set."""
    return {p.get("name"): int(p.get("value")) for p in cib.iterfind("configuration/crm_config/*/nvpair")
            if p.get("name").startswith("typed-")}


class PowerCuts(pair.Pair):
    def set_up(self):
        tap.note("--seed %d" % self.args.seed)
        self.random = random.Random(self.args.seed)
        self.acknowledged, self.typed, self.changes, self.ring = {}, 0, 0, 0
        self.start()
        self.fence_through_ipmi()

    def type_changes(self, host, first, cut):
        for number in range(first, first + 100000):
            with contextlib.suppress(L.LabError):
                done = host.run("crm_attribute", "--name", "typed-" + host.name, "--update", str(number),
                                check=False)
                if done.returncode == 0 and not done.stdout:
                    self.acknowledged["typed-" + host.name] = number
                    self.changes += 1
            if cut.is_set():
                return

    def ring_number(self, host):
        line = next(line for line in host.out("corosync-quorumtool", "-s").splitlines() if "Ring ID" in line)
        return int(line.split(".")[1], 16)

    def cut_both(self):
        for pid in [h.leader() for h in self.nodes]:        # neither may outlive the other
            with contextlib.suppress(TypeError):
                os.kill(pid, signal.SIGSTOP)
        for h in self.nodes:
            h.power_off()
        self.lab.on_hub("ss", "--kill", "--tcp", "dport", str(pair.machine.image.SHELL_PORT), check=False)

    def cut_while_typing(self):
        cut, before = threading.Event(), dict(self.acknowledged)
        self.typed += 100000
        typists = [threading.Thread(target=self.type_changes, args=(h, self.typed, cut), daemon=True)
                   for h in self.nodes]
        for t in typists:
            t.start()
        try:
            L.wait_until(lambda: sum(self.acknowledged[name] != before.get(name) for name in
                                     list(self.acknowledged)) == 2, 60, "a change on each node")
            time.sleep(self.random.uniform(0, 3))
        finally:
            cut.set()
            self.cut_both()

    def expect_changes(self, cib, where):
        found = counters(cib)
        expect(all(found.get(name, 0) >= number for name, number in self.acknowledged.items()),
               "%s has %s, but acknowledged were %s" % (where, found, self.acknowledged))

    def inspect_disk(self, host):
        with host.system_disk() as root:
            try:
                self.expect_changes(ET.parse(root + LIB + "/cib/cib.xml"), host.name + "'s cib.xml")
            except ET.ParseError as error:
                raise Failure("%s's cib.xml is damaged: %s" % (host.name, error)) from None
            with open("%s/var/lib/corosync/ringid_%d" % (root, host.number), "rb") as f:
                stored = f.read()
            expect(len(stored) == 8 and struct.unpack("Q", stored)[0] >= self.ring,
                   "%s was in ring %x, and has stored %r" % (host.name, self.ring, stored))

    def recover(self):
        """The daemons find nothing wrong with their files. A cut during a write leaves a temporary file,
        whose removal is logged."""
        for h in self.nodes:
            self.inspect_disk(h)
        self.boot()
        self.expect_changes(ET.fromstring(self.one.out("cibadmin", "--query")), "the cluster")
        earlier, self.ring = self.ring, self.ring_number(self.one)
        expect(self.ring > earlier, "ring %x follows ring %x" % (self.ring, earlier))
        complaints = pair.each(self.nodes, lambda h: h.sh(
            "journalctl -b -q -p warning -o cat -t corosync -t pacemaker-based -t pacemaker-schedulerd |"
            "grep -i /var/lib/ | grep -vF 'Removed %s/cib/.cib.new-'" % LIB, check=False).stdout)
        expect(not any(complaints), "".join(complaints))

    def cut_after_fencing(self):
        """The DC fences the other node, and loses its power as soon as it lists that."""
        dc, began = self.dc(), time.time() - 2
        victim = self.other(dc)

        def listed():
            return any(i.find("trouble[@kind='fenced'][@node='%s']" % victim.name) is not None
                       for i in self.incidents(dc, began))

        dc.run("crm_attribute", "--node", victim.name, "--lifetime", "reboot", "--name", "terminate",
               "--update", "true")
        L.wait_until(listed, 120, "the fencing to be listed", interval=0.2)
        dc.power_off()
        for thread in self.switch.booting:
            thread.join()
        self.cut_both()
        with dc.system_disk() as root:
            expect(any(self.has_request(path, began) for path in glob.glob(root + LIB + "/pengine/*.bz2")),
                   "no saved input has the reason for the fencing")
        self.recover()
        expect(listed(), "the record of incidents has lost the fencing")

    @staticmethod
    def has_request(path, since):
        with contextlib.suppress(EOFError, OSError), bz2.open(path, "rt") as f:
            return os.path.getmtime(path) >= since and 'name="terminate" value="true"' in f.read()
        return False

    def cut(self):
        self.cut_while_typing()
        self.recover()
        tap.note("%d changes were acknowledged so far" % self.changes)

    def control(self):
        """The test itself: it must notice a CIB manager that does not sync."""
        library = os.path.join(self.lab.dir, "no_file_sync.so")
        L.run("gcc", "-shared", "-fPIC", "-o", library, HERE + "/no_file_sync.c")
        self.cut_both()
        for h in self.nodes:
            with open(library, "rb") as f:
                h.write("/usr/local/lib/no_file_sync.so", f.read(), 0o755)
            h.write("/etc/default/pacemaker", "LD_PRELOAD=/usr/local/lib/no_file_sync.so\n")
        self.boot()
        self.cut_while_typing()
        try:
            for h in self.nodes:
                self.inspect_disk(h)
        except Failure as failure:
            tap.note(str(failure))
            return
        raise Failure("nothing was lost")

    def steps(self):
        steps = [("two machines are a cluster with fencing", self.set_up)]
        for number in range(1, self.args.cuts + 1):
            if number % FENCING_EVERY == 1:
                steps.append(("a fencing stays in the record and in the saved inputs",
                              self.cut_after_fencing))
            steps.append(("power cut %d" % number, self.cut))
        return steps + [("without the sync of cib.xml, changes are lost", self.control)]


if __name__ == "__main__":
    parser = labtest.parser()
    parser.add_argument("--cuts", type=int, default=30)
    parser.add_argument("--seed", type=int, default=int(time.time()))
    pair.main(PowerCuts, "t-cuts", parser)
