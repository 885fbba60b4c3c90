#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""Who may clean up, see the history and stay logged in, on two cluster nodes and a remote node (TAP)."""
import html
import json
import os

from lib.hosts import cluster, labtest, web
from lib.hosts import lab as L
from lib.tap import expect

# what ends a login
CHANGES = {"locked": "passwd -l %s", "expired": "chage -E 1 %s", "left": "gpasswd -d %s haclient",
           "renewed": "echo %s:other | chpasswd"}
READS = '<acl_permission id="%s-reads" kind="read" xpath="/cib"/>'
WRITES = {"operator": "/cib/status", "owner": "//lrm_resource[@id='café']", "author": "/cib/configuration",
          "keeper": "//primitive[@id='café']//nvpair[@name='target-role']",
          "neighbour": "//primitive[@id='remote3']",
          **dict.fromkeys(["viewer", *CHANGES])}
ACLS = "".join(
    '<acl_role id="%s-role">%s%s</acl_role><acl_target id="%s"><role id="%s-role"/></acl_target>' %
    (user, READS % user,
     '<acl_permission id="%s-writes" kind="write" xpath="%s"/>' % (user, path) if path else "", user, user)
    for user, path in WRITES.items())
# These may read all but one section. With the permissions hidden, only the CIB manager knows their rights.
HIDDEN = {"glancer": ("//constraints", None), "peeker": ("//acls", None),
          "steward": ("//acls", "/cib/configuration/nodes")}
ACLS += "".join(
    '<acl_role id="%s-role">%s<acl_permission id="%s-hides" kind="deny" xpath="%s"/>%s</acl_role>'
    '<acl_target id="%s"><role id="%s-role"/></acl_target>' %
    (user, READS % user, user, hidden,
     '<acl_permission id="%s-writes" kind="write" xpath="%s"/>' % (user, path) if path else "", user, user)
    for user, (hidden, path) in HIDDEN.items())
CONFIGURATION = """<configuration><crm_config><cluster_property_set id="options">
<nvpair id="no-fencing" name="stonith-enabled" value="false"/></cluster_property_set></crm_config><resources>
<primitive id="café" class="ocf" provider="pacemaker" type="Dummy"/>
<primitive id="remote3" class="ocf" provider="pacemaker" type="remote"><instance_attributes id="remote3-ia">
<nvpair id="remote3-server" name="server" value="%s"/></instance_attributes></primitive></resources>
<constraints><rsc_location id="prefer" rsc="café" node="node2" score="100"/></constraints>
<acls>%s</acls></configuration>"""
COUNT = "fail-count-café#asyncmon_0"
CLEANUPS = ("crm_resource --cleanup -r café", "crm_resource --cleanup", "crm_resource --refresh -r café",
            "crm_resource --refresh", "crm_resource --refresh -N node2")


class Rights:
    def __init__(self, build):
        self.lab = L.new_lab("t-rights", ["ours"] * 3, build)
        self.c = cluster.Cluster(self.lab)
        self.one, self.two, self.remote = self.c.hosts
        self.clients = {}

    def start(self):
        everyone, self.c.hosts = self.c.hosts, [self.one, self.two]
        L.configure_corosync(self.c.hosts)
        key = os.urandom(256)
        for host in everyone:
            host.write("/etc/pacemaker/authkey", key, 0o640)
            host.start()
        for host in everyone:
            host.wait_booted()
            host.sh("chgrp haclient /etc/pacemaker/authkey; for u in %s stranger; do "
                    "useradd -N -G haclient $u; done" % " ".join([*WRITES, *HIDDEN]))
        self.remote.run("systemctl", "start", "pacemaker_remote")
        self.c.start_stack(self.c.hosts)
        self.one.sh("for u in %s stranger hacluster; do echo $u:secret; done | chpasswd; "
                    "install -m 600 /dev/null /dev/sbd; echo SBD_DEVICE=/dev/sbd > /etc/default/sbd; "
                    "ln -s /bin/false /usr/local/sbin/sbd; "
                    "echo QUORATE_WEB_OPTIONS=--port=443 > /etc/default/quorate-web; "
                    "systemctl start quorate-web" % " ".join(WRITES))
        self.c.wait_complete()
        self.one.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                     CONFIGURATION % (self.remote.addresses[0], ACLS))
        L.wait_until(lambda: "RemoteOnline" in self.c.mon(), 90, "the remote node")

    def client(self, user):
        c = web.Client(self.lab, self.one.addresses[0], port=443)
        c.ask = lambda method, path, body=None, **headers: web.Client.ask(
            c, method, path, body and body.encode(), **headers)
        expect(c.log_in(user, "secret")[0] == 200, "the login of " + user)
        return c

    def scrape(self, user):
        c = web.Client(self.lab, self.one.addresses[0], port=443)
        return c.ask("GET", "/metrics", Authorization=web.basic(user, "secret"))

    def as_user(self, user, line, host=None):
        p = (host or self.one).run("setpriv", "--reuid", user, "--regid=haclient", "--init-groups",
                                   *line.split(), check=False)
        return p.returncode, p.stdout

    def failure(self):
        """Whether the fail count is there, and whether the failed operation is."""
        status = self.one.out("cibadmin", "-Q", "-o", "status")
        return "fail-count-caf" in status, "_asyncmon_0\" operation=" in status

    def fail(self):
        self.one.run("crm_resource", "--wait")
        self.one.run("crm_resource", "--fail", "-r", "café", "-N", "node2")
        L.wait_until(lambda: self.failure() == (True, True), 60, "the failure")
        self.one.run("crm_resource", "--wait")

    def cleans(self, user, line=CLEANUPS[0], host=None):
        self.fail()
        status, text = self.as_user(user, line, host)
        expect(status == 0, "%s, %s: %d %s" % (user, line, status, text))
        L.wait_until(lambda: self.failure() == (False, False), 60, "the cleanup by " + user)

    def is_refused(self, user, line, host=None):
        status, text = self.as_user(user, line, host)
        expect(status == 4 and "Permission denied" in text, "%s, %s: %d %s" % (user, line, status, text))

    def accounts_change(self):
        for user in [*CHANGES, "viewer"]:
            self.clients[user] = self.client(user)
            expect(self.scrape(user)[0] == 200, "the metrics for " + user)
        for user, line in CHANGES.items():
            self.one.sh(line % user)

    def without_lists(self):
        self.cleans("stranger")
        self.cleans("stranger", "crm_resource --refresh -N node2", self.remote)
        expect(self.client("stranger").run("history")[0] == 0, "the history")
        self.one.run("crm_attribute", "--name", "enable-acl", "--update", "true")

    def refusals(self):
        self.fail()
        for line in CLEANUPS + ("crm_resource --fail -r café -N node2",
                                "attrd_updater -D -N node2 -n " + COUNT,
                                "crm_attribute -l reboot -D -N node2 -n " + COUNT):
            self.is_refused("viewer", line)
        for line in CLEANUPS:
            self.is_refused("neighbour", line)
        self.is_refused("viewer", CLEANUPS[0], self.remote)
        status, text = self.client("viewer").change("cleanup", "café")
        expect(status == 77 and "Permission denied" in text, "on the page: %d %s" % (status, text))
        self.one.run("attrd_updater", "-n", "after", "-U", "1", "--wait=cluster")
        expect('value="1"' in self.one.out("attrd_updater", "-Q", "-N", "node2", "-n", COUNT) and
               self.failure() == (True, True), "the failure is gone, or counted twice")

    def permissions(self):
        for user in ("root", "hacluster", "operator", "owner"):
            self.cleans(user)
        self.cleans("operator", "crm_resource --refresh -N node2")
        self.cleans("root", host=self.remote)
        self.cleans("operator", host=self.remote)
        for line in "attrd_updater -n after -U 2 --wait=cluster", "attrd_updater -p -n private -U 1":
            self.is_refused("viewer", line)
            expect(self.as_user("operator", line)[0] == 0, line)
        for line in "stonith_admin --confirm node9", "attrd_updater -n new -U 1":
            expect(self.as_user("viewer", line, self.remote)[0] == 4, "on the remote node: " + line)
        for user in "operator", "root":
            expect(self.as_user(user, "stonith_admin --history node2 --cleanup", self.remote)[0] == 0, user)

    def writers(self):
        for line in CLEANUPS:
            self.cleans("author", line)
        for line in CLEANUPS[:3] + ("crm_failcount -D -r café -N node2",):
            self.cleans("keeper", line)
        self.cleans("keeper", host=self.remote)
        self.is_refused("keeper", "crm_resource --refresh")
        self.is_refused("author", "attrd_updater -n after -U 3")
        self.fail()
        status, text = self.client("keeper").change("cleanup", "café")
        expect(status == 0, "on the page: %d %s" % (status, text))
        L.wait_until(lambda: self.failure() == (False, False), 60, "the cleanup on the page")

    def history(self):
        for user, wanted in (("stranger", 4), ("viewer", 0), ("hacluster", 0)):
            status, text = self.client(user).run("history")
            expect(status == wanted and ("<incidents" in text) == (wanted == 0),
                   "%s: %d %s" % (user, status, text))

    def confirmation(self):
        for user, refused in (("viewer", True), ("author", True), ("operator", False)):
            for command in ("do-confirm-off", "force-confirm-off"):
                text = self.client(user).run(command, "0" * 12, "node2")[1]    # which is not lost
                expect(("may write /cib/status" in text) == refused, "%s: %s" % (user, text))
        self.c.wait_complete()

    def rights_are_told(self):
        for user, wanted in (("stranger", "false false false false"), ("viewer", "true false false false"),
                             ("author", "true true true false"), ("owner", "true true true true"),
                             ("hacluster", "true true true true")):
            text = self.one.sh("setpriv --reuid %s --regid=haclient --init-groups "
                               "$(find /usr/lib* -maxdepth 3 -name quorate-web-feed) | grep -m 1 ^rights" %
                               user).stdout
            expect('read="%s" configure="%s" cleanup="%s" status="%s"' % tuple(wanted.split()) in text,
                   user + ": " + text)

    def partial_views(self):
        def typed(user, line):
            return self.one.sh("setpriv --reuid %s --regid=haclient --init-groups %s" % (user, line)).stdout

        feed = "$(find /usr/lib* -maxdepth 3 -name quorate-web-feed) | sed '/^$/q'"
        for user, (_, path) in HIDDEN.items():
            text, judged = typed(user, "quorate status"), json.loads(typed(user, "quorate status --json"))
            expect(text.startswith("Access control hides") and "Nothing is wrong" not in text, text)
            expect((judged["partial"], judged["healthy"], judged["problems"]) == (True, None, []), judged)
            sent = typed(user, feed)
            expect('partial="true"' in sent and "<finding" not in sent and '"words":"running"' in sent, sent)
            expect(('configure="true"' in sent) == bool(path), user + ": " + sent)
            metrics = typed(user, "crm_mon --output-as=prometheus")
            expect("_resource_down" not in metrics and "_pacemaker_nodes" in metrics, metrics)
        expect('partial="false"' in typed("viewer", feed), "a user who reads all gets no verdict")
        expect("standby" not in self.one.out("cibadmin", "-Q", "-o", "nodes"), "a question has written")

    def names(self):
        status, text = self.client("viewer").run("why", "café")
        expect(status == 0 and "café is running" in html.unescape(text), "%d %s" % (status, text))

    def sbd_disk(self):
        text = self.scrape("viewer")[1]
        expect('status="unknown"' in text and "unhealthy" not in text and
               'scrape_success{collector="sbd"} 1' in text, text[-2000:])

    def logins_end(self):
        for user in CHANGES:
            L.wait_until(lambda: self.clients[user].ask("GET", "/session")[0] == 401, 60,
                         "the logout of " + user)
            expect(self.scrape(user)[0] in (401, 403), "the metrics for " + user)
        expect(self.clients["viewer"].run("why", "café")[0] == 0 and self.scrape("viewer")[0] == 200,
               "a sound account is logged out")

    def steps(self):
        return [
            ("two nodes and a remote node, quorate-web on port 443", self.start),
            ("without access control lists every member of haclient cleans up", self.without_lists),
            ("users log in, and then their accounts change", self.accounts_change),
            ("a user who may write neither resource nor status is refused", self.refusals),
            ("a locked or expired account loses its login and the metrics", self.logins_end),
            ("root, hacluster and users who may write that status clean up", self.permissions),
            ("so do users who may write the resource, or only stop it", self.writers),
            ("a user without rights sees no history", self.history),
            ("a user who may not write the status confirms no fencing", self.confirmation),
            ("the page is told what its user may do", self.rights_are_told),
            ("a user who may read only a part is told so, and gets no verdict", self.partial_views),
            ("a name that is not ASCII reaches the commands", self.names),
            ("a disk that the user may not read is not called unhealthy", self.sbd_disk),
        ]

    def report(self):
        return self.c.mon() + self.one.run("journalctl", "-u", "quorate-web", "-n", "10", check=False).stdout


if __name__ == "__main__":
    labtest.main(lambda args: Rights(args.build))
