#!/usr/bin/env python3
# check: rest long-lab, 100 s
"""What a release has stored opens whole in this version (TAP).

The folder stored has the files of one node for each format on disk, as a release wrote them, and what that
release's tools said of them. store_release.py makes such an archive."""
import functools
import re
import sys
import xml.etree.ElementTree as ET

from lib import releases
from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.tap import expect

import stored_folders as stored

# The first release of each format. The previous release has all that was added to the last one.
FORMATS = ("0.1", "0.2", "0.3", "0.4", "0.5", "0.6")
WITHOUT_RECORD = ("0.1", "0.2")     # of incidents; their CIB has no stamp either
LOG = "/var/log/pacemaker/pacemaker.log"
# The CIB manager starts with only the version $1 of the history left.
FROM_BACKUP = f"""
rm -rf /var/tmp/cib /var/tmp/log && install -d -o hacluster -g haclient /var/tmp/cib
cp -a {stored.CIB}/$1* /var/tmp/cib
PCMK_logfile=/var/tmp/log /usr/lib/pacemaker/pacemaker-based -s -r /var/tmp/cib &
until cibadmin -Q -o configuration 2>/dev/null; do kill -0 $! || exit 1; sleep 0.05; done
kill $! && wait $!
grep -q "Using the earlier configuration /var/tmp/cib/$1" /var/tmp/log
"""
# What a record says, as opposed to the words and sums that a release makes of it
RECORDED = {"action": ("at", "node", "resource", "task", "took"), "part": ("text",),
            "change": ("at", "version", "user", "client", "origin"),
            "reason": ("plan", "cause"), "trouble": ("at", "kind", "node", "resource", "fact")}


def records(listed):
    root = ET.fromstring(listed)
    expect(root.find("incidents").get("damaged") == "0", "lines are damaged:\n" + listed)
    return {(tag, *map(found.get, names)) for tag, names in RECORDED.items() for found in root.iter(tag)
            if found.get("kind") != "hint"}


def marks(cib):
    """Of the changes that its stamp remembers. Format 5 has eight words before them."""
    stamp = re.search(r"<!-- stamp of \w+: (.*) -->", cib)
    if stamp is None:
        return []
    return stamp[1].partition("marks=")[2].split(",") if stamp[1].startswith("v") else stamp[1].split()[8:]


def without_dc_version(configuration):
    return re.sub(r'.*name="dc-version".*\n', "", configuration)


class Stored:
    def __init__(self, args):
        self.c = cluster.Cluster(L.new_lab("t-stored", ["ours"], args.build))
        self.host = self.c.hosts[0]

    def said(self, name):
        return self.host.read(f"{stored.ANSWERS}/{name}")

    def expect_same(self, what, now, then):
        expect(now == then, f"{what} was\n{then}\nand is\n{now}")

    def unpack(self, version):
        stored.stop_stack(self.host)
        self.host.run("systemctl", "reset-failed")
        self.host.run("rm", "-rf", LOG, *stored.CONTENTS)
        L.run("cp", stored.archive(version), self.host.path("/root/stored"))
        self.host.sh("tar -C / -xf /root/stored && systemd-tmpfiles --create quorate.conf")

    def expect_record(self):
        then = records(self.said("incidents"))
        now = records(self.host.out("crm_incidents", "--output-as=xml"))
        expect({"failed", "lost"} <= {record[2] for record in then if record[0] == "trouble"}, "no incident")
        expect(then <= now, f"no longer listed: {then - now}")

    def files_open(self, version):
        self.unpack(version)
        asked = stored.questions(self.host)
        inputs = [name for name in asked if name.endswith(".bz2")]
        history = [name for name in asked if name.endswith(".raw")]
        expect(inputs and history, f"the archive has only {list(asked)}")
        for name in "cib.xml", *inputs:
            self.expect_same(name, self.host.sh(asked[name]).stdout, self.said(name))
        for name in history:
            self.expect_same(name, self.host.out("sh", "-c", FROM_BACKUP, "sh", name), self.said(name))
        if version not in WITHOUT_RECORD:
            self.expect_record()

    def stack_starts(self, version):
        host = self.host
        self.unpack(version)
        with open(host.path(stored.STATE + "/ringid_1"), "rb") as f:
            last_ring = int.from_bytes(f.read(), sys.byteorder)
        changes = marks(host.read(stored.CIB + "/cib.xml"))
        expect(bool(changes) == (version not in WITHOUT_RECORD), f"the stamp has the marks {changes}")
        history = host.sh(f"sha256sum {stored.CIB}/cib-*.raw* {stored.INPUTS}/*.bz2").stdout

        host.run("systemctl", "start", "quorate-incidents", "corosync", "pacemaker")
        self.c.wait_rest()
        quorum = host.run("corosync-quorumtool", "-s", check=False).stdout
        expect(re.search(rf"Expected votes: +{stored.VOTES}\n", quorum), quorum)
        expect(int(re.search(r"Ring ID: +1\.(\w+)", quorum)[1], 16) > last_ring, f"{last_ring}\n{quorum}")
        live = host.out("cibadmin", "-Q", "-o", "configuration")
        self.expect_same("the CIB", without_dc_version(live), without_dc_version(self.said("cib.xml")))

        host.run("crm_attribute", "-n", "upgraded", "-v", "true")
        L.wait_until(lambda: "upgraded" in host.read(stored.CIB + "/cib.xml"), 30, "the change to be written")
        expect(set(changes) < set(marks(host.read(stored.CIB + "/cib.xml"))), "the stamp has lost marks")
        host.run("sha256sum", "--quiet", "--check", input=history)
        if version not in WITHOUT_RECORD:
            self.expect_record()

    def report(self):
        return self.host.sh(f"grep -v info: {LOG} | tail -n 20", check=False).stdout

    def steps(self):
        checks = (("its CIB, history, inputs and incidents open", self.files_open),
                  ("the stack starts from its files, and keeps them", self.stack_starts))
        return [("a host boots", self.c.boot)] + [
            (f"{version}: {name}", functools.partial(check, version))
            for version in (*FORMATS, releases.previous().version) for name, check in checks]


if __name__ == "__main__":
    labtest.main(Stored)
