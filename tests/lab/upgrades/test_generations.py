#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""One cluster of three generations: Quorate, Pacemaker 2.1.5 (Debian 12) and Pacemaker 3.0.0 (Debian 13),
each of them as the DC (TAP)."""
import re
import time

from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.fenced import LEDGER, PORT_A, Fenced, device
from lib.tap import expect

NAME = "t-gener"
CLONE = '<clone id="%(id)s"><primitive id="%(id)s-one" class="ocf" provider="pacemaker" type="Dummy"/>' \
        '</clone>'
# Its digests differ between Pacemaker 2.1.7 and 2.1.8. 2.1.5 escapes nothing after a letter outside ASCII,
# and then cannot read its own XML: so the quotes come before that letter.
QUOTED = '''<clone id="quoted" description="the shop's &quot;db&quot; &amp; Zoë">
<primitive id="quoted-one" class="ocf" provider="pacemaker" type="Dummy"><instance_attributes id="quoted-ia">
<nvpair id="quoted-state" name="state" value="/run/it's"/><nvpair id="quoted-fake" name="fake" value="ë's"/>
</instance_attributes><operations><op id="quoted-monitor" name="monitor" interval="10s"/></operations>
</primitive></clone>'''


class Generations:
    def __init__(self, build):
        self.build, self.f = build, None

    def lead_newer(self, value):
        """From the next start of Quorate's node on."""
        self.f.c.hosts[0].write("/etc/default/pacemaker", "PCMK_lead_newer=%s\n" % value)

    def start(self):
        f = self.f = Fenced(["ours", "debian", "debian13"], self.build, name=NAME)
        self.lead_newer("yes")
        f.start(device("pdu-a", ipport=PORT_A) + LEDGER, stonith_enabled="true", stonith_timeout="20s")
        f.settle()

    # ---- what must work whoever is the DC ----

    def members(self):
        return [self.f.by_name(name) for name in self.f.c.online(self.f.c.hosts[0])]

    def attributes(self, dc):
        """Each node's own value, read on all."""
        hosts = self.members()
        for h in hosts:
            h.run("attrd_updater", "-n", "generation", "-U", dc + "-" + h.name)
        for h in hosts:
            for other in hosts:
                L.wait_until(lambda h=h, other=other: 'value="%s-%s"' % (dc, other.name) in h.run(
                    "attrd_updater", "-n", "generation", "-Q", "-N", other.name, check=False).stdout, 20,
                    "%s to know the attribute of %s" % (h.name, other.name))

    def moves(self):
        """The service runs on each node in turn."""
        first = self.f.active()
        for h in [*(h for h in self.members() if h.name != first.name), first]:
            self.f.c.hosts[0].run("crm_resource", "--move", "-r", "ledger", "-N", h.name)
            self.f.wait_writer([h.name])
            self.f.c.hosts[0].run("crm_resource", "--clear", "-r", "ledger")
            self.f.c.wait_rest()

    def fencing(self, dc):
        """The host that runs the service, or the one after it, loses its power."""
        names = [h.name for h in self.members()]
        victim = next(h for h in [self.f.active(), *self.members()] if h.name != dc)
        since = time.monotonic()
        victim.power_off()
        self.f.wait_writer([h.name for h in self.f.others(victim)])
        self.f.settle(names)
        expect(self.f.a.count("reboot", victim.name, since) == 1, "one reboot: %s" % self.f.a.requests)

    def quoted_actions(self, host):
        """How often the resource with the apostrophes was stopped or reloaded there."""
        log = host.read("/var/log/pacemaker/pacemaker.log")
        return len(re.findall(r"Result of (stop|reload|reload-agent) operation for quoted-one", log))

    def quoted_is_left_alone(self, before):
        """before: host -> quoted_actions(). Each transition would act on a digest of the wrong spelling."""
        members = self.members()
        for h in members:
            poked = h.run("crm_attribute", "-n", "poked-by", "-v", h.name)
            expect(len(members) > 1 or "not known to be durable" in poked.stdout,
                   "one disk of three has the change, and crm_attribute says: " + poked.stdout)
            self.f.c.wait_rest()
        now = {h: self.quoted_actions(h) for h in before}
        expect(now == before, "stops and reloads: %s" % [(h.name, before[h], now[h]) for h in before])
        for h in self.members():
            expect("the shop" in h.out("cibadmin", "-Q", "-o", "resources"), h.name + " lacks the clone")

    def leads_both_spellings(self):
        ours = self.f.c.hosts[0]
        ours.run("cibadmin", "-C", "-o", "resources", "-X", QUOTED)
        L.wait_until(lambda: ours.out("crm_resource", "--locate", "-r", "quoted").count("running on") == 3,
                     30, "the clone to run on all nodes")
        self.quoted_is_left_alone({h: 0 for h in self.f.c.hosts})
        self.f.settle()

    def follows_newest(self):
        """It joins the running DC, which stays it, and takes over without a restart when that leaves."""
        ours, _, newest = self.f.c.hosts
        names = [ours.name, newest.name]
        self.lead_newer("no")
        ours.run("systemctl", "start", "corosync", "pacemaker")
        self.f.settle(names)
        self.quoted_is_left_alone({h: self.quoted_actions(h) for h in (ours, newest)})
        self.attributes("node3")
        self.moves()
        expect(self.f.c.dc(ours) == newest.name, "the DC is " + str(self.f.c.dc(ours)))
        expect('crmd="online"' not in ours.out("cibadmin", "-Q", "-o", "status"), "words under a DC of 3.0")
        self.fencing(newest.name)
        before = {ours: self.quoted_actions(ours)}
        newest.run("systemctl", "stop", "pacemaker")
        L.wait_until(lambda: self.f.c.dc(ours) == ours.name, 30, "node1 to be the DC")
        self.f.c.wait_rest()
        self.quoted_is_left_alone(before)
        status = ours.out("cibadmin", "-Q", "-o", "status")
        expect(not re.search(r' (in_ccm|crmd)="\d', status), "times under a DC of Quorate:\n" + status)
        newest.run("systemctl", "start", "pacemaker")
        self.f.settle(names)
        self.lead_newer("yes")
        self.newest_alone()

    def marked(self, hosts, feature_set):
        for h in hosts:
            L.wait_until(lambda h=h: 'crm_feature_set="%s"' % feature_set in h.out(
                "cibadmin", "-Q", "-l", "--no-children"), 30, "feature set %s on %s" % (feature_set, h.name))

    def keeps_mark(self):
        """A negative migration-threshold has its meaning by the CIB's feature set. The copy that has it is on
        the node of 3.0, and has the apostrophes."""
        ours, older, newest = self.f.c.hosts
        newest.run("crm_resource", "-r", "quoted", "--meta", "-p", "migration-threshold", "-v", "-1")
        self.newest_counts(1)
        feature_set = re.search(r'crm_feature_set="(3\.20\.\d+)"', newest.out("cibadmin", "-Q", "-l"))[1]
        newest.run("systemctl", "stop", "pacemaker")
        ours.run("systemctl", "start", "pacemaker")
        L.wait_until(lambda: self.f.c.dc(ours) == ours.name, 60, "node1 to be the DC")
        newest.run("systemctl", "start", "pacemaker")
        self.f.c.wait_complete([ours.name, newest.name])        # nothing starts while node2 is pending
        expect(self.f.c.dc(ours) == ours.name, "the DC is " + str(self.f.c.dc(ours)))
        self.marked([ours, newest], feature_set)
        newest.run("systemctl", "stop", "pacemaker")
        ours.run("systemctl", "restart", "pacemaker")
        self.f.c.wait_complete([ours.name])
        self.marked([ours], feature_set)
        log = ours.read("/var/log/pacemaker/pacemaker.log")
        expect("does not match its digest" not in log and "Lowering" not in log, "see node1's log")
        for h in (newest, older):
            h.run("systemctl", "start", "corosync", "pacemaker")
        self.f.settle()
        self.marked(self.f.c.hosts, "3.16.1")
        expect("Lowering the CIB's feature set from %s to 3.16.1" % feature_set in
               ours.read("/var/log/pacemaker/pacemaker.log"), "no warning")
        ours.run("cibadmin", "-D", "-o", "resources", "-X", '<clone id="quoted"/>')     # 2.1.5 may lead again
        self.f.settle()
        self.newest_alone()

    def led_by(self, name):
        """Of the older generation the one whose peer stops becomes the DC, and stays it."""
        now = self.f.c.dc()
        if now != name:
            host = self.f.by_name(now)
            host.run("systemctl", "stop", "pacemaker")
            L.wait_until(lambda: self.f.c.dc(self.f.by_name(name)) == name, 30, name + " to be the DC")
            host.run("systemctl", "start", "pacemaker")
            self.f.settle()
        expect(self.f.c.dc() == name, "the DC is " + str(self.f.c.dc()))
        self.attributes(name)
        self.moves()
        self.fencing(name)

    def newest_counts(self, admin_epoch):
        """As the guide says: one change alone may weigh as much as what an older node does when it starts."""
        self.f.c.hosts[2].run("cibadmin", "-M", "-X", '<cib admin_epoch="%d"/>' % admin_epoch)

    def newest_alone(self):
        """It leads when nobody older takes part."""
        older = self.f.c.hosts[1::-1]      # 2.1.5 must not lead with the apostrophes
        for h in older:
            h.run("systemctl", "stop", "pacemaker")
        newest = self.f.c.hosts[2]
        L.wait_until(lambda: self.f.c.dc(newest) == newest.name, 30, "node3 to be the DC")
        self.f.wait_writer([newest.name])

    def older_again(self):
        """What the newest has changed without them is kept, though it has marked the CIB as its own."""
        ours, older, newest = self.f.c.hosts
        newest.run("crm_attribute", "-n", "cluster-delay", "-v", "61s")
        self.newest_counts(2)
        newest.run("systemctl", "stop", "pacemaker")
        for h in (ours, older):
            h.run("systemctl", "start", "corosync", "pacemaker")
            L.wait_until(lambda: self.f.c.dc(ours) == ours.name, 60, "node1 to be the DC")
        newest.run("systemctl", "start", "pacemaker")
        self.f.settle()
        for h in self.f.c.hosts:
            L.wait_until(lambda h=h: "61s" in h.out("crm_attribute", "-n", "cluster-delay", "-G", "-q"), 30,
                         h.name + " to know the change")
        self.f.intact()

    def newer_schemas(self):
        """Debian 12's pacemaker does not know them, and stays away: the others must not fence it for that
        when they begin anew."""
        ours, older, newest = self.f.c.hosts
        ours.run("crm_attribute", "-n", "startup-fencing", "-v", "false")
        older.run("systemctl", "stop", "pacemaker", "corosync")
        for admin_epoch, schema in enumerate(("pacemaker-3.10", "pacemaker-4.0"), 3):
            ours.run("systemctl", "stop", "pacemaker")
            L.wait_until(lambda: self.f.c.dc(newest) == newest.name, 30, "node3 to be the DC")
            newest.run("cibadmin", "-M", "-X", '<cib validate-with="%s"/>' % schema)
            newest.run("cibadmin", "-C", "-o", "resources", "-X", CLONE % {"id": "in-" + schema})
            self.newest_counts(admin_epoch)
            newest.run("systemctl", "stop", "pacemaker")
            ours.run("systemctl", "start", "pacemaker")
            L.wait_until(lambda: self.f.c.dc(ours) == ours.name, 60, "node1 to be the DC")
            newest.run("systemctl", "start", "pacemaker")
            self.f.settle([ours.name, newest.name])
            for h in (ours, newest):
                expect('validate-with="%s"' % schema in h.out("cibadmin", "-Q", "-l"),
                       "%s has left %s" % (h.name, schema))
            where = ours.out("crm_resource", "--locate", "-r", "in-" + schema)
            expect(all("on: " + h.name in where for h in (ours, newest)), where)
        refused = ours.run("cibadmin", "-C", "-o", "resources", "-X",
                           CLONE.replace("clone", "master") % {"id": "old"}, check=False)
        expect(refused.returncode != 0 and "does not conform" in refused.stdout,
               "4.0 has no <master>, but cibadmin says " + refused.stdout)

    def steps(self):
        return [("nodes of three generations form a cluster with a fence device", self.start),
                ("2.1.5 leads: attributes, moves, fencing", lambda: self.led_by("node2")),
                ("Quorate leads 2.1.5 and 3.0.0: the same", lambda: self.led_by("node1")),
                ("apostrophes restart nothing on any of them", self.leads_both_spellings),
                ("3.0.0 leads when the older have left", self.newest_alone),
                ("Quorate is a member under 3.0.0, with apostrophes, and takes over", self.follows_newest),
                ("a feature set that the CIB needs is kept until 2.1.5 joins", self.keeps_mark),
                ("the older lead again, and keep what was changed", self.older_again),
                ("Quorate checks, keeps and carries out what 3.0.0 writes in schemas 3.10 and 4.0",
                 self.newer_schemas)]

    def report(self):
        return self.f.report() if self.f else ""


if __name__ == "__main__":
    labtest.main(lambda args: Generations(args.build))
