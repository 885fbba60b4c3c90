#!/usr/bin/env python3
# check: rest long-lab, 240 s
# check: rest debian13, 240 s: --debian13
"""The guide's first page, typed on three fresh hosts with management controllers: a service with tested
fencing in at most 15 commands (TAP). test_packages.py installs from the folder as the page does."""
from lib.hosts import guide, labtest, premises
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

HANDED_OVER = 3


class Page:
    def __init__(self, lab):
        self.c, self.switch = Cluster(lab), lab.cleanup.enter_context(premises.controllers(lab))
        self.recipe = guide.Recipe("guide.md", self.c.hosts, {r"192\.168\.9\.": premises.BMC_NET})

    def boot(self):
        expect(len(self.recipe.commands) <= 15 and not any("&&" in c.text for c in self.recipe.commands),
               "the page has %d commands" % len(self.recipe.commands))
        premises.allow_ssh(self.c.lab)
        for h in self.c.hosts:
            h.write("/var/www/html/index.html", "<h1>served by %s</h1>\n" % h.name)
            h.write("/etc/apache2/conf-enabled/lab.conf", "ServerName %s\n" % h.name)
        self.c.boot()

    def type(self, command):
        if command.text.startswith("quorate roll"):
            host, = self.recipe.hosts_of(command)
            done = host.run("sh", "-c", guide.in_the_lab(command.text, guide.NAMES), check=False,
                            input="yes\n", timeout=1800)
            expect(done.returncode == (0 if "--nodes" in command.text else HANDED_OVER), done.stdout)
            guide.expect_shown("guide.md", 3, done.stdout)
        elif command.text == "crm_mon -1":
            self.c.wait_complete()
            self.c.wait_rest()
            guide.expect_shown("guide.md", 0, self.recipe.type(command))
        elif command.text.startswith("quorate apply"):
            self.recipe.type(command)
            self.c.wait_page([h.name for h in self.c.hosts])
            self.c.wait_rest()
            guide.expect_shown("guide.md", 1, self.c.hosts[0].out("crm_mon", "-1"))
        elif command.text.startswith("quorate check"):
            guide.expect_shown("guide.md", 2, self.recipe.type(command))
        elif command.text.startswith("apt install"):
            self.recipe.type(command._replace(text=command.text.replace(" corosync pacemaker", "")))
        elif command.text != "apt update":
            self.recipe.type(command)

    def drilled(self):
        fenced = sorted(name for _, action, name in self.switch.requests if action == "off")
        expect(fenced == ["node1", "node2", "node3"], "fenced were %s" % fenced)
        with guide.files_unchanged(self.c.hosts):
            said = self.c.hosts[0].out("quorate-check", "--cluster")
        expect(said.count("the node was reset") == 3 and "0 problems" in said, said)
        self.c.wait_page(fenced)
        expect("Failed Resource" not in self.c.mon(self.c.hosts[0]), self.c.mon(self.c.hosts[0]))

    def steps(self):
        return [("three fresh hosts", self.boot),
                *[(c.text, lambda c=c: self.type(c)) for c in self.recipe.commands],
                ("the page is served, and each node's drill is on record", self.drilled)]


if __name__ == "__main__":
    labtest.main(lambda args: Page(L.new_lab("t-first-page", ["ours+shells"] * 3, args.build)))
