# check: full lab, 150 s
"""The administrator's guide, typed by somebody who has just installed the cluster: every command of its
general pages in their order, on three fresh hosts, with fencing on. Each must succeed and do what the guide
says of it (TAP).

guide.py says what a command is, and which tests type the other pages. The names and addresses of the guide
become those of the lab. What is not typed stands in NOT_TYPED with the reason.
"""
import glob
import os
import re

from lib.hosts import cluster, guide, labtest, premises
from lib.hosts import lab as L
from lib.hosts.power import PowerSwitch
from lib.tap import expect

NAMES = {**guide.NAMES, r"\bRSC\b": "web", r"-N NODE\b": "-N node2"}
# beginning of the command -> why not
PACKAGES = "test_packages.py does it, on bare hosts"
NOT_TYPED = {
    "apt ": PACKAGES,
    "echo 'deb ": PACKAGES,
    "quorate check --cluster": "test_first_page.py does it, with management controllers",
    "quorate roll --fence": "the same",
    "quorate roll --nodes": "the same",
    "passwd hacluster": "it asks for the password; test_first_page.py sets one",
    "export CIB_server": "test_logins.py does it",
    "stonith_admin --confirm NODE": "only for a node that is certainly off",
    "quorate confirm-off NODE": "the same",
    "quorate alert test mail": "the hosts have no sendmail; test_service_alerts.py tests a webhook",
    "crm_attribute --promotion": "only an agent can; test_agent_mistakes.py runs the example that does",
}
# Sections that leave another address behind, or take long. test_guide_weekly.py types them.
WEEKLY = ("Change a resource", "Rename or delete a resource")
# pcs takes long to create a cluster. test_first_page.py types that section, and this test the page instead.
WITH_PCS, BY_HAND = "Create the cluster", "guide/corosync-conf.md"


class Guide:
    def __init__(self, build):
        self.lab = L.new_lab("t-guide", ["ours+shells"] * 3, build)
        self.c = cluster.Cluster(self.lab)
        self.one = self.c.hosts[0]
        guide.install_boards(self.c.hosts)
        premises.allow_ssh(self.lab)
        for h in self.c.hosts:
            h.write("/var/www/html/index.html", "<h1>served by %s</h1>\n" % h.name)
            h.write("/etc/apache2/conf-enabled/lab.conf", "ServerName %s\n" % h.name)
        self.switch = PowerSwitch(self.lab, guide.POWER_PORT, self.c.start_stack)
        # what the guide says beside a command: done or seen after it
        self.after = {
            "systemctl enable --now corosync": self.c.wait_complete,
            "stonith_admin --reboot": self.fenced,
            "crm configure load": lambda: self.c.wait_page(["node1", "node2", "node3"]),
            "quorate apply /root/web.crm": lambda: self.c.wait_page(["node1", "node2", "node3"]),
            "systemctl start": self.c.wait_complete,
            "systemctl restart pacemaker": self.c.wait_complete,
            "quorate move": self.cleared,
            "quorate pin": lambda: self.c.wait_page(["node2"]),
            "quorate ban": lambda: self.c.wait_page(["node1", "node3"]),
            "quorate clear": self.cleared,
        }

    def cib(self):
        return self.one.out("cibadmin", "-Q")

    def fenced(self):
        expect(self.switch.count("reboot", "node2") == 1,
               "the power switch was asked for %s" % self.switch.requests)
        self.c.wait_complete()

    def cleared(self):
        expect("cli-" not in self.cib(), "a constraint is left:\n" + self.cib())

    def type(self, typed):
        command, where = typed.text, typed.where
        if command.startswith("$EDITOR"):
            guide.Recipe("guide.md", self.c.hosts).type(typed)
            return
        begin = next((x for x in self.after if command.startswith(x)), None)
        command = guide.in_the_lab(command, NAMES)
        at = next(filter(guide.has_address, self.c.hosts)) if "--force-check" in command else self.one
        if "pe-input" in command or command.endswith("-x FILE"):    # on the node that decided
            at = self.c.by_name(self.c.dc())
            saved = at.sh("ls -t /var/lib/pacemaker/pengine/pe-input-*.bz2 | head -n 1").stdout.strip()
            command = re.sub(r"\S*pe-input\S+|FILE$", saved, command)
        for h in self.c.hosts if where == "every node" else [at]:
            said = guide.type_at(h, command)
        if typed.section == "Daily tasks" and command.startswith("quorate move"):
            guide.expect_shown("guide/operation.md", 0, said)
        if begin:
            self.after[begin]()
        if self.c.dc():
            self.c.wait_rest()

    @staticmethod
    def all_pages_are_typed():
        pages = {os.path.relpath(path, guide.DOC) for path in glob.glob(guide.DOC + "/guide/*.md")}
        expect(pages <= set(guide.PAGES), "no test types %s" % sorted(pages - set(guide.PAGES)))

    def boot(self):
        self.c.boot()

    def healthy(self):
        """After all of it the service runs, nothing has failed and nobody was fenced but who was to be."""
        self.c.wait_page(["node1", "node2", "node3"])
        expect("Failed" not in self.c.mon(), "failures:\n" + self.c.mon())
        expect([(action, name) for _, action, name in self.switch.requests] == [("reboot", "node2")],
               "fenced: %s" % self.switch.requests)

    def steps(self):
        typed = [("each page has a test", self.all_pages_are_typed), ("three fresh hosts", self.boot)]
        own = [page for page, test in guide.PAGES.items() if test == os.path.basename(__file__)]
        for page in dict.fromkeys([BY_HAND, "guide.md", *own]):
            typed += [("%s: %s" % (page, c.text), lambda c=c: self.type(c))
                      for c in guide.commands(page)
                      if not c.text.startswith(tuple(NOT_TYPED)) and c.section not in (WITH_PCS, *WEEKLY)]
        return typed + [("all is well at the end", self.healthy),
                        ("the check finds nothing", lambda: guide.expect_no_findings(self.c.hosts))]

    def report(self):
        return self.c.mon()


if __name__ == "__main__":
    labtest.main(lambda args: Guide(args.build), set_up=2)
