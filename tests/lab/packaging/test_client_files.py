#!/usr/bin/env python3
# check: rest long-lab, 120 s
# check: rest debian13, 120 s: --debian13
"""Quorate has each file of upstream's packages that Debian's other programs use (TAP).

They run under strace on a node of each stack. A trace on Quorate alone would miss the files that a program
finds by listing a folder. What the stack's own programs use does not count. The notes list the files."""
import fnmatch
import os
import re
from concurrent.futures import ThreadPoolExecutor

from client_commands import CLIENTS, FUNCTIONS, PACKAGES
from lib import cibs, tap, traces, tree
from lib.hosts import labtest, sbd, unpacked
from lib.hosts import lab as L
from lib.hosts.cluster import START_OPTIONS, Cluster, store_cib
from lib.tap import expect

# Of an old schema, so that sbd has to upgrade it
CIB = cibs.document(cibs.configuration(cibs.primitive("job"), sbd.TWO_RULES, START_OPTIONS, nodes=""),
                    validate_with="pacemaker-1.2")
# Files that a program finds only by way of another one. Quorate's version of that one does without them.
PARTS = [
    r"/usr/share/pacemaker/score\.rng",                                 # by the schemas
    r"/usr/share/pacemaker/(?!pacemaker)\w+-3\.10\.rng",                # by them too; Quorate's use 3.9's
    r"/usr/share/pacemaker/api/(?!api-result\.rng).*",                  # by api-result.rng
    r"/usr/share/pacemaker/upgrade-[\d.]+-([1-9]\d*|common)\.xsl",      # further steps after step 0
]
# The libraries of Pacemaker 2.1 look for these steps around upgrade-2.10.xsl, and do without them.
OPTIONAL = {"/usr/share/pacemaker/upgrade-2.10-%s.xsl" % step for step in ("enter", "leave")}


def merged(path):
    return re.sub(r"^/(s?bin|lib)/", r"/usr/\1/", path)


def replaced_paths(host):
    """The files and folders of the packages that Quorate's package replaces, and of no other package."""
    with open(tree.source("debian/control")) as f:
        replaced = re.search(r"(?m)^Replaces:\n((?: .*\n)+)", f.read())[1].replace(",", "").split()
    theirs, others = set(), set()
    for name in fnmatch.filter(os.listdir(host.path("/var/lib/dpkg/info")), "*.list"):
        package = name.removesuffix(".list").split(":")[0]
        paths = map(merged, host.read("/var/lib/dpkg/info/" + name).splitlines())
        (theirs if package in replaced else others).update(paths)
    return theirs - others


class Clients:
    """The two hosts are clusters of their own."""

    def __init__(self, build):
        self.clusters = [Cluster(L.new_lab(name, [stack], build))
                         for name, stack in (("t-clients-d", "debian"), ("t-clients-o", "ours+shells"))]
        self.upstream, self.quorate = self.hosts = [c.hosts[0] for c in self.clusters]
        self.replaced = replaced_paths(self.upstream)

    def start(self):
        for h in self.hosts:
            h.add_files(unpacked.files(h.release(), *PACKAGES))
            L.configure_corosync([h])
            h.boot()
            h.run("ldconfig")
            store_cib(h, CIB)
            Cluster.start_stack([h])
        for c in self.clusters:
            c.wait_complete()

    def trace(self, host, name, script):
        """The replaced paths that the script uses on that host."""
        folder = "/root/traces/" + name
        host.run("mkdir", "-p", folder)
        done = host.run("env", "-C", "/root", *traces.command(folder), "bash", "-c", FUNCTIONS + script,
                        check=False, timeout=300 * L.PATIENCE)
        failures = re.findall(r"(?m)^(?:.*\n){0,6}.*FAILED: .*\n", done.stdout)
        expect(done.returncode == 0 and not failures,
               "it fails on the stack %s:\n%s" % (host.stack, "".join(failures) or done.stdout[-2000:]))
        left_out = self.replaced | {"/usr/bin/dpkg"}        # crm report has it verify each file of a package
        used = traces.used_paths(host.path(folder), lambda program: merged(program) in left_out)
        return self.replaced.intersection(map(merged, used))

    def lacks(self, path):
        return self.quorate.run("test", "-e", path, check=False).returncode != 0

    def finds_its_files(self, name):
        script, witness = CLIENTS[name]
        if name == "sbd":       # not earlier: it brings upstream's libstonithd, which DLM would take
            sbd.install(self.hosts, SBD_WATCHDOG_TIMEOUT=120, SBD_SYNC_RESOURCE_STARTUP="no")
        with ThreadPoolExecutor() as pool:
            on_upstream, on_quorate = pool.map(lambda h: self.trace(h, name, script), self.hosts)
        expect(witness in map(os.path.basename, on_upstream & on_quorate), "the traces lack " + witness)
        parts = {path for path in on_upstream if any(re.fullmatch(pattern, path) for pattern in PARTS)}
        needed = sorted(((on_upstream - parts) | on_quorate) - OPTIONAL)
        for folder in sorted(set(map(os.path.dirname, needed))):
            names = [os.path.basename(path) for path in needed if os.path.dirname(path) == folder]
            tap.note("%s: %s" % (folder, " ".join(names)))
        missing = list(filter(self.lacks, needed))
        expect(not missing, "Quorate lacks " + " ".join(missing))

    def steps(self):
        return [("a node of each stack starts", self.start),
                *[(name + ": no file is missing", lambda n=name: self.finds_its_files(n))
                  for name in CLIENTS]]


if __name__ == "__main__":
    labtest.main(lambda args: Clients(args.build))
