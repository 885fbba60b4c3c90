#!/usr/bin/env python3
# check: full lab, 10 s
"""A lab takes a symbolic link as its build, and leaves the files behind the link as they are (TAP)."""
import os
import tempfile

from lib.hosts import labtest
from lib.hosts import lab as L
from lib.tap import expect


class LinkedBuild:
    def __init__(self, build):
        self.build = build

    def boot(self):
        with tempfile.TemporaryDirectory() as folder:
            os.symlink(self.build, folder + "/link")
            self.lab = L.new_lab("t-link", ["ours"], folder + "/link")
        self.lab.host(1).boot()
        expect("Quorate" in self.lab.host(1).out("crm_mon", "--version"), "the host lacks the build")

    def take_a_part(self):
        """Some stacks have only a part of the build: the lab removes the rest from its copy."""
        whole, link = self.lab.stack_layer(self.build), self.lab.dir + "/link"
        os.symlink(whole, link)
        part = self.lab.stack_layer(link, "corosync")
        expect(not os.path.exists(part + "/usr/sbin/crm_mon"), "the part has all files")
        expect(os.path.exists(whole + "/usr/sbin/crm_mon"), "the build has lost files")

    def steps(self):
        return [("a host runs the programs behind the link", self.boot),
                ("a lab that takes a part of the build leaves it whole", self.take_a_part)]


if __name__ == "__main__":
    labtest.main(lambda args: LinkedBuild(args.build))
