#!/usr/bin/env python3
# check: machines machines, 300 s
"""OCFS2 on DLM: both nodes append to one file, one loses its power, and no synced record is lost (TAP)."""
import time

import pair
from pair import succeeds, wait

DISK = pair.machine.disk("shared")
LOCKS = """property no-quorum-policy=freeze
op_defaults timeout=240s
primitive dlm ocf:pacemaker:controld op monitor interval=30s on-fail=fence
group storage dlm
clone storages storage meta interleave=true
"""
FILES = """primitive files ocf:heartbeat:Filesystem params device=%s directory=/srv/data fstype=ocfs2
group storage dlm files
""" % DISK


class Ocfs2(pair.Pair):
    def set_up(self):
        self.start()
        self.fence_through_ipmi()
        self.load(LOCKS)
        self.one.run("mkfs.ocfs2", "-q", "-F", "-N", "2", "--cluster-stack=pcmk", "--cluster-name=web", DISK,
                     input="y\n")
        self.load(FILES)
        self.add_writer("storage")
        self.records.wait_flowing(*self.nodes)

    def power_cut(self):
        began = time.time()
        self.two.power_off()
        wait(lambda: succeeds(self.one, "dmesg | grep -q 'ocfs2: End replay journal'"), "OCFS2 to recover")
        self.records.wait_flowing(*self.nodes)
        self.tell_pause(self.one, began)
        self.wait_back()
        self.records.expect_kept(self.two)

    def steps(self):
        return [("both nodes write to OCFS2", self.set_up),
                ("one loses its power, is fenced, and comes back", self.power_cut)]


if __name__ == "__main__":
    pair.main(Ocfs2, "t-ocfs2")
