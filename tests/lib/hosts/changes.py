"""A cluster without resources whose configuration is changed, and a record of what it has acknowledged."""
import re

from lib.hosts import cluster
from lib.hosts import lab as L
from lib.tap import expect

FOLDER = "/var/lib/pacemaker/cib"


def changes_in(text):
    return set(re.findall(r'name="(change-\d+)"', text))


class Changes:
    def __init__(self, name):
        self.lab, self.c, self.hosts = L.Lab(name), None, []
        self.asked, self.acknowledged = 0, set()

    def form(self, build, stack="ours"):
        self.lab.down()
        self.lab.create([stack] * 3, build)
        self.c = cluster.Cluster(self.lab)
        self.hosts = self.c.hosts
        self.c.configure()
        self.c.boot()
        self.c.form()
        for name, value in cluster.START_OPTIONS.items():
            self.hosts[0].run("crm_attribute", "-n", name, "-v", value)

    def wait_for(self, hosts):
        self.c.wait_complete([h.name for h in hosts], timeout=120)

    def ask(self, host, *environment):
        """What the command has answered."""
        self.asked += 1
        name = "change-%d" % self.asked
        said = host.run("env", *environment, "crm_attribute", "-n", name, "-v", host.name, check=False)
        if said.returncode == 0 and not said.stdout:
            self.acknowledged.add(name)
        return said

    def change(self, *hosts):
        for host in hosts:
            said = self.ask(host)
            expect(said.returncode == 0, "a change on %s fails: %s" % (host.name, said.stdout))

    def not_on_disk(self, host):
        return self.acknowledged - changes_in(host.read(FOLDER + "/cib.xml"))

    def missing(self):
        """By host, the acknowledged changes that its CIB or its disk lacks."""
        lacks = {h.name: self.not_on_disk(h) | self.acknowledged - changes_in(h.out("cibadmin", "-Q", "-l"))
                 for h in self.hosts}
        return {name: sorted(changes) for name, changes in lacks.items() if changes}

    def all_are_kept(self):
        self.wait_for(self.hosts)
        L.wait_until(lambda: not self.missing(), 120, lambda: "all changes; missing: %s" % self.missing())

    def power_fails(self, first):
        """All hosts boot again; the stack starts on those named, and when they have a DC on the rest."""
        for h in self.hosts:
            h.power_off()
        self.c.boot()
        self.c.start_stack(first)
        self.wait_for(first)
        self.c.start_stack([h for h in self.hosts if h not in first])

    def report(self):
        return self.c.report() if self.c else ""

    def down(self):
        self.c = None
        self.lab.down()
