"""Two nodes with one service, which rehearse the loss of each and send the answer to an alert."""
from lib.hosts import cluster
from lib.hosts import lab as L

TOLD = "/tmp/told"
ALERT = """#!/bin/sh
echo "$CRM_alert_attribute_name=$CRM_alert_attribute_value" >>%s
exit 0
""" % TOLD
CONFIG = """<configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="o-s" name="stonith-enabled" value="false"/>
<nvpair id="o-r" name="rehearse-node-loss" value="true"/>
</cluster_property_set></crm_config><resources>
<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></resources>
<alerts><alert id="tell" path="/usr/local/bin/tell"><select><select_attributes>
<attribute id="tell-a" name="survives-node-loss"/></select_attributes></select></alert>
</alerts></configuration>"""


class Rehearsal:
    def __init__(self, build, name):
        self.lab = L.new_lab(name, ["ours", "ours"], build)
        self.c = cluster.Cluster(self.lab)

    def wait_line(self, text):
        L.wait_until(lambda: all("Rehearsal: " + text in self.c.mon(h) for h in self.c.up_hosts()), 90,
                     lambda: "'%s' in what crm_mon says:\n%s" % (text, self.c.mon()))

    def survives(self):
        L.configure_corosync(self.c.hosts, extra_quorum="    two_node: 1\n    wait_for_all: 0\n")
        self.c.boot()
        for h in self.c.hosts:
            h.write("/usr/local/bin/tell", ALERT, 0o755)
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete()
        self.c.hosts[0].run("cibadmin", "--modify", "--allow-create", "-X", CONFIG)
        self.wait_line("all services survive the loss of any one node")

    def report(self):
        return self.c.mon()
