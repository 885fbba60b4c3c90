# check: rest long-lab, 240 s
"""The record of incidents on lab hosts: the DC loses its power, and a browser reads the incident from another
node; all nodes agree, also the one that was away, ACLs hold, and a full disk loses nothing (TAP)."""
import xml.etree.ElementTree as ET

from lib import tap
from lib.hosts import cluster, labtest
from lib.hosts import browser as B
from lib.hosts import lab as L
from lib.hosts.power import PowerSwitch
from lib.tap import expect

FOLDER = "/var/lib/pacemaker/incidents"
SWITCH_PORT = 7001
CONFIGURATION = """<configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="acl" name="enable-acl" value="true"/></cluster_property_set></crm_config><resources>
<primitive id="power" class="stonith" type="fence_lab"><instance_attributes id="power-options">
<nvpair id="power-port" name="ipport" value="%d"/></instance_attributes></primitive>
<primitive id="db" class="ocf" provider="pacemaker" type="Dummy">
<instance_attributes id="db-options"><nvpair id="db-passwd" name="passwd" value="TOPSECRET"/>
</instance_attributes><meta_attributes id="db-meta"><nvpair id="db-stays" name="resource-stickiness"
value="1000"/></meta_attributes><operations><op id="db-monitor" name="monitor" interval="1s"/></operations>
</primitive></resources>
<constraints><rsc_location id="db-on-dc" rsc="db" node="%s" score="100"/></constraints><acls>
<acl_role id="looks"><acl_permission id="looks-all" kind="read" xpath="/cib"/></acl_role>
<acl_role id="not-db"><acl_permission id="hide-db" kind="deny" reference="db"/></acl_role>
<acl_target id="ada"><role id="looks"/></acl_target>
<acl_target id="bob"><role id="looks"/><role id="not-db"/></acl_target></acls></configuration>"""


def listed(host):
    return ET.fromstring(host.out("crm_incidents", "--output-as=xml")).find("incidents")


def wait_told(host, *texts):
    L.wait_until(lambda: all(text in host.out("crm_incidents") for text in texts), 90,
                 lambda: "%s to list %s:\n%s" % (host.name, texts, host.out("crm_incidents")))


def wait_same(hosts):
    def lists():
        return [host.out("crm_incidents", "-V") for host in hosts]
    L.wait_until(lambda: len(set(lists())) == 1, 60, lambda: "the same history:\n" + "\n".join(lists()))


class Incidents:
    def __init__(self, build, screenshot):
        self.build, self.screenshot, self.browser = build, screenshot, None
        self.lab = L.new_lab("t-incidents", ["ours+shells"] * 3, build)
        self.c = cluster.Cluster(self.lab)
        self.switch = PowerSwitch(self.lab, SWITCH_PORT, lambda hosts: None)

    def start(self):
        self.c.configure()
        self.c.boot()
        for host in self.c.hosts:
            host.write("/usr/sbin/fence_lab", L.agent("fence_lab"), 0o755)
            host.run("systemctl", "enable", "quorate-incidents")
            for user in ("ada", "bob", "eve"):
                host.sh("useradd -G haclient %s && echo %s:secret | chpasswd" % (user, user))
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete()
        self.dc = self.c.by_name(self.c.dc())
        self.one, self.two = (host for host in self.c.hosts if host is not self.dc)
        for host in self.c.hosts:
            wait_told(host, "record of incidents begins")
        self.one.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                     CONFIGURATION % (SWITCH_PORT, self.dc.name))
        self.c.wait_rest()
        self.one.run("crm_resource", "-r", "db", "-p", "passwd", "-v", "TOPSECRET2")
        self.c.wait_rest()
        self.one.run("crm_resource", "-r", "db", "--restart")
        self.c.wait_rest()

    def changes(self):
        for host in self.c.hosts:
            wait_told(host, "by root with cibadmin on %s\n    added enable-acl" % self.one.name,
                      "by root with crm_resource on %s\n    changed passwd of primitive db: ****" %
                      self.one.name, "added rsc_location db-on-dc")
            wait_told(host, "db was to stop on %s because the target-role of db" % self.dc.name)
            expect("the target-role of db" in host.out("crm_resource", "--why", "-r", "db"), "--why lacks it")
            expect("TOPSECRET" not in host.sh("cat %s/*s-v13.*" % FOLDER).stdout, "a secret is on the disk")

    def dc_dies(self):
        name = self.dc.name
        self.dc.power_off()
        for host in (self.one, self.two):
            wait_told(host, name + " was lost", name + " was fenced (reboot)",
                      "reason: peer is no longer part of the cluster", "moved from " + name)
        wait_same([self.one, self.two])
        db = listed(self.one).find("incident/service")
        expect(int(db.get("recovery")) == int(db.get("at")) - int(db.get("began")), str(db.attrib))
        why = self.one.out("crm_resource", "--why", "-N", name).splitlines()
        expect(len(why) <= 12 and name + " was fenced" in why[0] and "reason: " in why[0], "\n".join(why))

    def in_browser(self):
        # A boot adds network interfaces, and at such a change the browser drops the requests under way.
        L.wait_until(lambda: self.dc.running() and self.dc.booted(), 90, "the old DC to boot")
        self.c.wait_rest()
        host = self.one if self.c.dc(self.one) != self.one.name else self.two
        host.run("systemctl", "start", "quorate-web")
        self.browser = b = B.Browser(self.lab)
        b.look(1300, 950)
        b.open("https://%s:7630/#history" % host.addresses[0])
        b.wait("document.querySelector('[name=password]')", "the login form")
        b.type("[name=user]", "ada")
        b.type("[name=password]", "secret")
        b.press("Enter")
        b.wait("document.querySelector('.incident')", "the incident")
        if self.screenshot:
            b.screenshot(self.screenshot)
        for text in (self.dc.name + " was lost and fenced; ", self.dc.name + " was fenced", "recovery took"):
            expect(text in b.text(".incident"), b.text(".incident"))
        b.click("button", "Changes")
        b.wait("!document.querySelector('.incident') && document.querySelector('.change')", "only changes")

    def was_away(self):
        """The cluster then remembers neither the recovery nor the change."""
        L.wait_until(lambda: self.dc.running() and self.dc.booted(), 90, "the old DC to boot")
        self.one.run("crm_resource", "-r", "db", "-p", "fake", "-v", "meanwhile")
        self.c.wait_rest()
        self.one.run("crm_resource", "-r", "db", "--restart")
        self.c.start_stack([self.dc])
        self.c.wait_complete()
        wait_told(self.dc, self.dc.name + " was lost and fenced; the recovery of db took",
                  "the machine booted",
                  "by root with crm_resource on %s\n    added fake" % self.one.name)
        wait_same(self.c.hosts)
        tap.note(self.dc.out("crm_incidents"))

    def rights(self):
        def status(user, *command):
            return self.one.run("runuser", "-u", user, "--", *command, check=False).returncode
        seen = [status(user, "/usr/sbin/crm_incidents") for user in ("ada", "bob", "eve")]
        expect(seen == [0, 4, 4], "all, a part and nothing of the CIB: %s" % seen)
        expect(status("eve", "sh", "-c", "cat %s/events-v13.*" % FOLDER) != 0,
               "the file is open to the group")

    def full_disk(self):
        self.c.wait_rest()
        host = self.two
        host.sh("systemctl stop quorate-incidents && cp -a {0} /root/kept && "
                "mount -t tmpfs -o size=256k tmpfs {0} && cp -a /root/kept/. {0} && "
                "(cat /dev/zero >{0}/filling; systemctl start quorate-incidents)".format(FOLDER))
        pid = host.out("systemctl", "show", "-P", "MainPID", "quorate-incidents")
        for count in range(16):     # more than the last block of the file has room for
            host.run("crm_attribute", "--name", "note", "--update", "%d-%s" % (count, "x" * 250))
        L.wait_until(lambda: "Cannot write the record" in host.out("journalctl", "-u", "quorate-incidents"),
                     60, "the recorder to log that the disk is full")
        host.run("rm", FOLDER + "/filling")
        for other in self.c.hosts:
            other.sh("rm -f /run/Dummy-db.state /run/resource-agents/Dummy-db.state")
        wait_told(host, "monitor of db on", " to 15-xxx")
        self.c.wait_rest()
        wait_same(self.c.hosts)
        expect(pid == host.out("systemctl", "show", "-P", "MainPID", "quorate-incidents"), "it has crashed")

    def crm_report(self):
        host = self.one     # it has seen the loss
        host.run("crm_report", "-S", "-d", "-f", "1 hour ago", "/root/report")
        expect("state is now lost" in host.read("/root/report/events.txt"), "events.txt lacks the loss")
        expect("was fenced" in host.read("/root/report/%s/incidents.txt" % host.name), "no incidents.txt")

    def next_cluster(self):
        for host in self.c.hosts:
            host.run("pcs", "cluster", "destroy", "--force")
        self.c.configure()
        self.c.form()
        host = self.c.hosts[0]
        wait_told(host, "This cluster's record begins here")
        expect("was lost" not in host.out("crm_incidents"), host.out("crm_incidents"))
        expect("was lost" in host.out("crm_incidents", "--all"), host.out("crm_incidents", "--all"))

    def report(self):
        return "\n".join("%s:\n%s" % (host.name, host.run("crm_incidents", check=False).stdout)
                         for host in self.c.up_hosts())

    def steps(self):
        return [
            ("a cluster of three, whose recorders start with it", self.start),
            ("every node lists who changed what, without secrets", self.changes),
            ("the DC loses its power: the others list the same incident", self.dc_dies),
            ("browser: a node that never was DC shows it", self.in_browser),
            ("the old DC returns, and then all nodes print the same history", self.was_away),
            ("only those who may read the whole CIB may read the list", self.rights),
            ("a node whose disk was full has the same history afterwards", self.full_disk),
            ("crm_report has events and incidents", self.crm_report),
            ("a new cluster on the same nodes does not list the old one's incidents", self.next_cluster),
            ("crm history finds the executor's lines in a report", lambda: crm_history(self.build)),
        ]


def crm_history(build):
    """On Debian 13: crmsh 4.4 reads neither milliseconds nor the executor's name since Pacemaker 2."""
    c = cluster.Cluster(L.new_lab("t-history", ["ours13+shells"], build))
    c.configure()
    c.boot()
    c.start_stack(c.hosts)
    c.wait_complete()
    host = c.hosts[0]
    host.sh("crm_attribute -n stonith-enabled -v false && crm configure primitive db ocf:pacemaker:Dummy")
    c.wait_rest()
    host.run("crm_report", "-S", "-d", "-f", "1 hour ago", "/root/report")
    told = host.run("crm", "history", input="source /root/report\nresource db\n", check=False)
    for text in ("executing - rsc:db action:start", "finished - rsc:db action:start"):
        expect(text in told.stdout, told.stdout)


if __name__ == "__main__":
    parser = labtest.parser()
    parser.add_argument("--screenshot", help="file for a picture of the page")
    labtest.main(lambda args: Incidents(args.build, args.screenshot), parser)
