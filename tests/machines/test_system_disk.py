#!/usr/bin/env python3
# check: machines machines, 5 s
"""The lab itself: a mount namespace that is made while a machine's disk is mounted does it no harm (TAP)."""
import os
import subprocess
import sys
import tempfile

from lib import tap
from lib.hosts import lab as L
from lib.hosts import machine_image


def main(work):
    disk = work + "/disk"
    L.run("mkfs.ext4", "-q", disk, "8M")
    with machine_image.mounted(disk, work + "/root"):
        holder = subprocess.Popen(["unshare", "--mount", "sh", "-c", "echo; cat"], stdin=subprocess.PIPE,
                                  stdout=subprocess.PIPE)
        holder.stdout.readline()
    with holder:
        L.run("debugfs", "-w", "-R", "mkdir by-the-machine", disk)
        with machine_image.mounted(disk, work + "/root") as root:
            tap.report("the next mount shows what the machine wrote", "by-the-machine" in os.listdir(root))
        before = machine_image.digest(disk)
    tap.equal("the end of the namespace writes nothing", machine_image.digest(disk), before)
    return tap.finish()


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        sys.exit(main(folder))
