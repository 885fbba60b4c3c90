#!/usr/bin/env python3
# check: rest long-lab, 180 s: --mix 0
# check: ports upstream, 180 s: --mix 1
"""What users with ACLs may do to nodes and may read, on Quorate and then on upstream (TAP).

Debian's pcs, crmsh, sbd and booth run on both while ACLs are on."""
from lib import cibs
from lib.hosts import labtest, sbd, unpacked
from lib.hosts import lab as L
from lib.hosts.fenced import Fenced, configuration, device
from lib.tap import expect

STORED = "/var/lib/pacemaker/cib/cib.xml"
OWN_LOG = "/var/log/own-pacemaker.log"
NOTE_EVENT = '#!/bin/sh\necho "$CRM_notify_rsc $CRM_notify_task" >>/tmp/events\n'
DENIALS = [("deny", "//nvpair[@name='fake']"), ("deny", "//*[@id='hidden']")]
RIGHTS = {"watcher": DENIALS, "operator": [("write", "/cib/status")], "author": [("write", "/cib")],
          "local": [("write", "//node_state[@uname='node1']")]}
ACLS = cibs.element("acls", "".join(
    cibs.element("acl_role", "".join(cibs.element("acl_permission", id=f"{user}-{i}", kind=kind, xpath=path)
                                     for i, (kind, path) in enumerate([("read", "/cib"), *rights])),
                 id=user + "-role") +
    cibs.element("acl_target", cibs.element("role", id=user + "-role"), id=user)
    for user, rights in RIGHTS.items()))
RESOURCES = (device("power", pcmk_host_list="node1 node2") + cibs.primitive("hidden") +
             cibs.primitive("db", params={"fake": "Sesame1"}))
BOOTH = "site={0}\nsite=10.77.0.201\narbitrator=10.77.0.202\nticket=\"site\"\nmode=manual\n"


class Access:
    def __init__(self, stack, build):
        self.stack, self.build, self.is_quorate = stack, build, stack != "debian"

    def down(self):
        if hasattr(self, "site"):
            self.site.down()

    def set_up(self):
        self.site = Fenced([self.stack] * 2, self.build, "t-access", extra_quorum="    two_node: 1\n")
        self.c = self.site.c
        self.one, self.two = self.c.hosts
        self.c.boot()
        for host in self.c.hosts:
            host.write("/usr/local/bin/note-event", NOTE_EVENT, 0o755)
            host.sh("sed -i 's/token: 1000/token: 8000/' /etc/corosync/corosync.conf; "
                    "for u in %s; do useradd -m -N -G haclient $u; done" % " ".join(RIGHTS))
        self.two.sh(f"echo PCMK_logfile={OWN_LOG} >>/etc/default/pacemaker")
        sbd.install(self.c.hosts, SBD_WATCHDOG_TIMEOUT=120, SBD_OPTS='"-R -v"')
        sbd.enable(self.c.hosts)
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete(timeout=180)
        self.one.run("cibadmin", "-M", "-c", "-o", "configuration", "-X", configuration(RESOURCES, more=ACLS))
        self.c.wait_rest()

    def as_user(self, user, line, host=None):
        script = "cd; PATH=$PATH:/usr/sbin; " + line
        return (host or self.one).run("runuser", "-u", user, "--", "sh", "-c", script, check=False,
                                      timeout=180)

    def does(self, user, line):
        done = self.as_user(user, line)
        expect(done.returncode == 0, f"{user}, {line}: {done.returncode} {done.stdout}")
        return done.stdout

    def is_refused(self, user, line):
        """Upstream accepts it."""
        done = self.as_user(user, line)
        wanted = 4 if self.is_quorate else 0
        expect(done.returncode == wanted, f"{user}, {line}: {done.returncode} {done.stdout}")

    def switch_acls(self, value):
        self.one.run("crm_attribute", "-n", "enable-acl", "-v", value)
        self.c.wait_rest()

    def status_has(self, value):
        return f'value="{value}"' in self.one.out("cibadmin", "-Q", "-o", "status")

    def wait_written(self, value):
        L.wait_until(lambda: self.status_has(value), 60, value + " in the CIB")

    def open_files(self):
        """Which kinds of files the watcher can read on any node."""
        reads = {"inputs": "bzcat /var/lib/pacemaker/pengine/*.bz2 | grep -q Sesame",
                 "log": "grep -q pacemaker /var/log/pacemaker/pacemaker.log",
                 "own log": "grep -q pacemaker " + OWN_LOG,
                 "copies": "ls /var/lib/pacemaker/cib"}
        return {kind for kind, line in reads.items() for host in self.c.hosts
                if self.as_user("watcher", line, host).returncode == 0}

    def without_acls(self):
        self.usual_files = self.open_files()
        expect(len(self.usual_files) == 4, str(self.usual_files))
        self.does("watcher", "attrd_updater -n early -U by-watcher")
        self.wait_written("by-watcher")
        self.does("watcher", "stonith_admin --history '*' --cleanup")
        self.switch_acls("true")

    def files(self):
        def check(what):
            seen = self.open_files()
            expect(seen == (set() if self.is_quorate else self.usual_files), f"{what}: {seen}")

        check("with ACLs")
        for host in self.c.hosts if self.is_quorate else ():
            host.run("systemd-tmpfiles", "--create", "quorate.conf")
        check("after what a boot does")
        self.switch_acls("false")
        expect(self.open_files() == self.usual_files, "the files stay closed without ACLs")
        self.switch_acls("true")

    def attributes(self):
        self.one.run("attrd_updater", "-n", "load", "-U", "by-root")
        self.is_refused("watcher", "attrd_updater -N node2 -n load -U elsewhere")
        self.is_refused("watcher", "attrd_updater -p -n site -U private")
        self.is_refused("watcher", "attrd_updater --refresh")
        self.is_refused("local", "attrd_updater -N node2 -n load -U elsewhere")
        self.one.run("attrd_updater", "-n", "site", "-U", "north")
        self.one.run("attrd_updater", "-n", "early", "-U", "later")
        self.does("local", "attrd_updater -n rack -U first")
        self.wait_written("first")
        self.two.run("attrd_updater", "-n", "rack", "-U", "second")
        self.two.run("attrd_updater", "-n", "last", "-U", "written")
        for value in ("written", "north", "later", "second") if self.is_quorate else ("written", "elsewhere"):
            self.wait_written(value)
        seen = [self.status_has(value) for value in ("elsewhere", "north", "later", "second")]
        expect(seen == [not self.is_quorate] + [self.is_quorate] * 3, str(seen))

    def buffers(self):
        """The daemons' connections hold the password, and so does that of a user who may read it."""
        self.one.run("systemd-run", "--unit=author", "--uid=author", "--service-type=forking", "crm_mon",
                     "--daemonize", "--output-as=xml", "--output-to=/tmp/author",
                     "--pid-file=/tmp/author.pid")
        L.wait_until(lambda: self.one.run("test", "-s", "/tmp/author", check=False).returncode == 0,
                     60, "crm_mon")
        found = self.as_user("watcher", "grep -rls Sesame /dev/shm", self.one).stdout
        self.one.run("grep", "-rqs", "Sesame", "/dev/shm")
        self.one.run("systemctl", "stop", "author")
        expect(bool(found) != self.is_quorate, "the reader finds the password in: " + found)

    def denied_attribute(self):
        self.one.run("attrd_updater", "-n", "fake", "-U", "Sesame2")
        self.wait_written("Sesame2")
        self.is_refused("watcher", "attrd_updater -Q -n fake")
        expect("by-root" in self.does("watcher", "attrd_updater -Q -n load"), "another one is hidden too")

    def notifications(self):
        def is_told():
            for name in "hidden", "db":
                self.one.run("crm_resource", "--restart", "-r", name, timeout=120)
            return "db start" in self.one.run("cat", "/tmp/events", check=False).stdout

        self.one.run("systemd-run", "--unit=watcher", "--uid=watcher", "--service-type=forking", "crm_mon",
                     "--daemonize", "--output-as=xml", "--output-to=/tmp/status", "--interval=1h",
                     "--external-agent=/usr/local/bin/note-event")
        L.wait_until(is_told, 90, "the user to learn of the start")
        is_told()
        events = self.one.out("cat", "/tmp/events")
        expect(("hidden start" in events) != self.is_quorate, events)
        self.one.run("attrd_updater", "-n", "shown", "-U", "at-once")
        L.wait_until(lambda: "at-once" in self.one.out("cat", "/tmp/status"), 60, "crm_mon to follow")
        self.one.run("systemctl", "stop", "watcher")

    def displays(self):
        """They look again only when they are notified."""
        programs = ["script -fqc 'crm_mon --interval=1h --show-node-attributes' /dev/null"]
        programs += ["$(find /usr/lib* -maxdepth 3 -name quorate-web-feed)"] if self.is_quorate else []
        for number, program in enumerate(programs):
            def shown():
                return self.one.out("cat", f"/tmp/display{number}")

            self.one.run("systemd-run", f"--unit=display{number}", "--uid=watcher", "--setenv=TERM=vt100",
                         "--setenv=LINES=80", "--setenv=SHELL=/bin/sh", "sh", "-c",
                         f"sleep infinity | {program} | cat >/tmp/display{number}")
            L.wait_until(lambda: "node2" in shown(), 60, "the first display of " + program)
            self.one.run("attrd_updater", "-n", f"late{number}", "-U", f"Arrived{number}")
            L.wait_until(lambda: f"Arrived{number}" in shown(), 60, "the change in " + program)
            expect("Sesame" not in shown(), shown())
            self.one.run("systemctl", "stop", f"display{number}")

    def shells(self):
        for line in "pcs status resources", "crm status":
            expect("db" in self.does("watcher", line), line)
        for line in "pcs resource config", "crm configure show":
            expect("Sesame" not in self.does("watcher", line), line)
        for line in ("pcs acl role create extra read xpath /cib deny xpath \"//nvpair[@name='x']\"",
                     "crm configure role more read xpath:/cib deny xpath:\"//nvpair[@name='y']\"",
                     "pcs resource meta db priority=1", "crm resource meta db set priority 2",
                     "pcs node standby node2", "pcs node unstandby node2"):
            self.does("author", line)
        for line in ("crm node standby node2 reboot", "crm node online node2", "pcs resource cleanup db",
                     "crm_standby -N node2 -l reboot -D", "pcs stonith history cleanup"):
            self.does("author" if line.startswith("crm node") else "operator", line)
        self.c.wait_rest()

    def booth(self):
        self.one.add_files(unpacked.files(self.one.release(), "booth", "booth-pacemaker"))
        self.one.write("/etc/booth/booth.conf", BOOTH.format(self.one.addresses[0]))
        self.one.run("systemd-run", "--unit=booth-site", "boothd", "daemon", "-D", "-S", "-s",
                     self.one.addresses[0])
        L.wait_until(lambda: '<ticket_state id="site"' in self.one.out("cibadmin", "-Q"), 60, "the ticket")
        self.one.run("systemctl", "stop", "booth-site")

    def fencing(self):
        self.is_refused("watcher", "stonith_admin --unfence node2")
        self.is_refused("local", "stonith_admin --history node2 --cleanup")
        self.does("watcher", "stonith_admin --list-registered && stonith_admin --history '*'")
        for line in ("stonith_admin --reboot node2", "stonith_admin --fence node2",
                     "stonith_admin --confirm node2") if self.is_quorate else ():
            self.is_refused("watcher", line)
            self.is_refused("local", line)
        if self.is_quorate:
            for line in "pcs stonith fence node2", "crm --force node fence node2":
                expect("ermission denied" in self.as_user("watcher", line).stdout, line)
            expect(not self.site.a.requests, "the switch was used: %s" % self.site.a.requests)
        user = "operator" if self.is_quorate else "watcher"
        self.does(user, "pcs stonith fence node2 --off")
        expect(not self.two.running(), "node2 was not fenced")
        L.wait_until(lambda: "OFFLINE: [ node2 ]" in self.c.mon(self.one), 60, "node2 to be offline")
        self.does(user, "stonith_admin --unfence node2")
        L.wait_until(self.two.running, 90, "node2 to boot")
        self.c.wait_complete(timeout=180)
        sbd.wait_logged(self.two, "Servant pcmk is healthy")

    def invalid_permission(self):
        typo = '<acl_permission id="watcher-1" xpath="//nvpair[@name=\'fake\'"/>'
        done = self.one.run("cibadmin", "-M", "-X", typo, check=False)
        expect((done.returncode != 0 and "watcher-1 has an invalid XPath" in done.stdout) == self.is_quorate,
               done.stdout)
        for host in self.two, self.one:
            host.run("systemctl", "stop", "pacemaker", timeout=180)
        for host in self.c.hosts:
            host.sh(r"""sed -i '/id="watcher-1"/s/\]"/"/; /^<!--/d' {0}; rm -f {0}.sig""".format(STORED))
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete(timeout=180)
        self.does("author", "crm_attribute -n cluster-recheck-interval -v 5min")
        self.is_refused("watcher", "cibadmin -Q")
        expect(("invalid-permission:watcher-1" in self.one.run("crm_verify", "-LV", check=False).stdout) ==
               self.is_quorate, "the advice")
        self.one.run("cibadmin", "-M", "-X", typo.replace('"/>', ']"/>'))
        expect("Sesame" not in self.does("watcher", "cibadmin -Q"), "the corrected rule hides nothing")

    def steps(self):
        steps = {"two nodes with sbd start": self.set_up,
                 "without ACLs, a member reads the files and changes the status": self.without_acls,
                 "[acls-close-files] a reader opens the inputs and the log": self.files,
                 "[acls-close-files] a reader searches the connections' buffers": self.buffers,
                 "[status-needs-rights] users set attributes, and then root does": self.attributes,
                 "[denied-not-told] a reader queries a denied attribute": self.denied_attribute,
                 "[denied-not-told] crm_mon follows the cluster for a reader": self.notifications,
                 "the interactive crm_mon and the web view follow too": self.displays,
                 "pcs and crmsh work": self.shells,
                 "booth records its ticket": self.booth,
                 "[fencing-needs-rights] a reader and an operator fence a node": self.fencing,
                 "[invalid-permission] a deny rule lacks its bracket": self.invalid_permission,
                 "the hosts end": self.down}
        return [(f"{self.stack}: {name}", step) for name, step in steps.items()]

    def report(self):
        return self.c.mon()


if __name__ == "__main__":
    labtest.main(lambda args: [Access(stack, args.build) for stack in ("ours+shells", "debian")], set_up=2)
