# check: full lab, 70 s: --mix 2
# check: rest long-lab, 250 s
"""Our parts among Debian's: Debian's pacemaker on our corosync, and a cluster of our nodes and Debian's
(TAP)."""
from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.tap import expect

NAME = "t-debian"


class Mix:
    """Three hosts with these stacks keep the web service through a power failure and a standby."""

    def __init__(self, what, stacks, build):
        self.what, self.stacks, self.build = what, stacks, build
        self.lab, self.c = L.Lab(NAME), None
        self.extra = []

    def start(self):
        self.lab.down()
        self.lab.create(self.stacks, self.build)
        self.c = cluster.Cluster(self.lab)
        self.c.configure()
        self.c.boot()
        self.c.form()

    def service(self):
        """Configured through `crm configure` on a host that has Debian's tools."""
        self.c.load_example_with_crmsh(next(h for h in self.c.hosts if h.stack != "ours"))
        self.c.wait_page(["node1"])
        L.wait_until(lambda: self.c.copies() == (["node1"], ["node1"]), 60,
                     lambda: "one copy, have %s" % (self.c.copies(),))

    def power_failure(self):
        one = self.c.hosts[0]
        one.power_off()
        self.c.wait_page(["node2", "node3"])
        one.boot()
        self.c.start_stack([one])
        self.c.wait_complete(timeout=120)
        self.c.wait_page(["node1"])

    def standby(self):
        one = self.c.hosts[0]
        one.run("crm_standby", "-v", "on", "-N", one.name)
        self.c.wait_page(["node2", "node3"])
        one.run("crm_standby", "-D", "-N", one.name)
        self.c.wait_page(["node1"])

    def saved_inputs(self):
        """The scheduler's inputs are saved where Debian's crm_simulate reads them, and replay to what was
        decided."""
        self.c.wait_rest()
        dc = self.c.by_name(self.c.dc())
        series = "/var/lib/pacemaker/pengine"
        names = dc.sh("ls -t %s/pe-input-*.bz2" % series).stdout.split()
        expect(len(names) >= 3, "%s has %s in %s" % (dc.name, names, series))
        for name in names:
            text = dc.run("crm_simulate", "-S", "-x", name, check=False)
            expect(text.returncode == 0 and "Revised Cluster Status" in text.stdout,
                   "crm_simulate -S -x %s:\n%s" % (name, text.stdout))
        last = dc.sh("grep -o 'saving inputs in .*pe-input-[0-9]*' /var/log/pacemaker/pacemaker.log |"
                     " tail -1").stdout
        expect(last.strip() != "", "pacemaker.log on %s names no saved input" % dc.name)

    def memory(self):
        """Most of either corosync's memory is libknet's. The rest varies with how far clients' buffers have
        been filled."""
        def sizes():
            return {h.stack: int(h.sh("awk '/^Pss:/ { print $2 }' /proc/$(cat "
                                      "/run/corosync.pid)/smaps_rollup").stdout)
                    for h in self.c.hosts}

        L.wait_until(lambda: sizes()["ours"] <= 1.1 * sizes()["debian"], 60,
                     lambda: "about as much, have %s kB" % sizes())

    def stored_by_ours(self):
        """Debian's node, alone and with no other copy, starts from the file that one of ours wrote."""
        ours, debian = self.c.hosts[0], self.c.hosts[2]
        folder = "/var/lib/pacemaker/cib"
        ours.run("crm_attribute", "-n", "stored-by", "-v", "ours")
        files = {name: ours.read(folder + "/" + name) for name in ("cib.xml", "cib.xml.sig")}
        expect("<!-- stamp of " in files["cib.xml"], "the file has no stamp")
        for h in self.c.hosts:
            h.power_off()
        debian.boot()
        debian.sh("systemctl stop pacemaker && rm %s/*" % folder)
        for name, text in files.items():
            debian.write(folder + "/" + name, text)
        debian.run("chown", "-R", "hacluster:haclient", folder)
        self.c.start_stack([debian])
        L.wait_until(lambda: debian.run("crm_attribute", "-q", "-G", "-n", "stored-by",
                                        check=False).stdout.strip() == "ours", 60, "the stored option")
        for h in self.c.hosts[:2]:
            h.boot()
        self.c.start_stack(self.c.hosts[:2])
        self.c.wait_complete(timeout=120)
        self.c.wait_rest()

    def same_everywhere(self):
        texts = {h.name: h.out("cibadmin", "-Q", "-l", "-o", "configuration") for h in self.c.hosts}
        expect(len(set(texts.values())) == 1, "the nodes' configurations differ:\n%s" % texts)
        self.lab.down()

    def steps(self):
        return [(self.what + ": " + name, step) for name, step in (
            ("form a cluster", self.start), ("run the web service", self.service),
            ("survive a power failure", self.power_failure),
            ("move on standby and back", self.standby), *self.extra,
            ("hold the same configuration", self.same_everywhere))]

    def report(self):
        return self.c.report() if self.c else ""


def mixes(args):
    among_ours = Mix("a Debian node among ours", ["ours", "ours", "debian"], args.build)
    among_ours.extra = [("use about as much memory", among_ours.memory),
                        ("start Debian's from the CIB that ours stored", among_ours.stored_by_ours)]
    scheduler = Mix("our scheduler daemon in Debian's cluster", ["debian+schedulerd"] * 3, args.build)
    scheduler.extra = [("have saved its inputs", scheduler.saved_inputs)]
    return [Mix("Debian's pacemaker on our corosync", ["ours-corosync"] * 3, args.build),
            Mix("one of our nodes among Debian's", ["ours", "debian", "debian"], args.build),
            among_ours, scheduler]


if __name__ == "__main__":
    labtest.main(mixes)
