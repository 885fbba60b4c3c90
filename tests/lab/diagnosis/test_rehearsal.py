# check: rest long-lab, 90 s
"""The loss of each node is rehearsed while the cluster is at rest: crm_mon and alerts tell when a service
would not survive it, and when the node's power is cut it does not (TAP)."""
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.rehearsal import TOLD, Rehearsal
from lib.tap import expect

NOWHERE = """<rsc_location id="nowhere" rsc="web"><rule id="nowhere-r" score="-INFINITY">
<expression id="nowhere-e" attribute="#uname" operation="defined"/></rule></rsc_location>"""


class AtRest(Rehearsal):
    def told(self):
        return "".join(h.sh("cat %s 2>/dev/null" % TOLD, check=False).stdout for h in self.c.up_hosts())

    def down_already(self):
        one = self.c.hosts[0]
        one.run("cibadmin", "--create", "--scope", "constraints", "-X", NOWHERE)
        self.wait_line("NOT all services survive the loss of any one node")
        one.run("cibadmin", "--delete", "-X", '<rsc_location id="nowhere"/>')
        self.wait_line("all services survive the loss of any one node (if it is really off")
        for h in self.c.hosts:
            h.sh("rm -f " + TOLD)

    def holder(self):
        out = self.c.hosts[0].run("crm_resource", "--locate", "-r", "web").stdout
        return next(h for h in self.c.hosts if h.name in out)

    def survives_no_more(self):
        other = next(h for h in self.c.hosts if h is not self.holder())
        self.c.hosts[0].run("crm_resource", "--ban", "-r", "web", "-N", other.name)
        self.wait_line("NOT all services survive the loss of any one node")
        L.wait_until(lambda: "survives-node-loss=false" in self.told(), 30,
                     lambda: "the alert: " + self.told())
        xml = other.run("crm_mon", "-1", "--output-as=xml").stdout
        expect('name="survives-node-loss" value="false"' in xml, xml)

    def really(self):
        holder = self.holder()
        other = next(h for h in self.c.hosts if h is not holder)
        holder.power_off()
        L.wait_until(lambda: "OFFLINE: [ %s ]" % holder.name in self.c.mon(other), 60, self.c.mon)
        self.c.wait_rest()
        out = other.run("crm_resource", "--locate", "-r", "web", check=False).stdout
        expect("is NOT running" in out, out)

    def taken_back(self):
        self.wait_line("NOT all services survive the loss of any one node")
        self.c.up_hosts()[0].run("crm_attribute", "-n", "rehearse-node-loss", "-D")
        L.wait_until(lambda: "Rehearsal: " not in self.c.mon(), 90, self.c.mon)

    def majority(self):
        one = self.c.up_hosts()[0]
        L.configure_corosync(self.c.hosts)
        one.run("crm_resource", "--clear", "-r", "web")
        one.run("systemctl", "stop", "pacemaker", "corosync")
        for host in self.c.hosts:
            if not host.running():
                host.boot()
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete()
        self.c.wait_rest()
        told = one.out("crm_simulate", "--what-if")
        expect("web stays down: the partition has no quorum" in told, told)
        one.run("crm_attribute", "-n", "rehearse-node-loss", "-v", "true")
        self.wait_line("NOT all services survive the loss of any one node")

    def steps(self):
        return [("crm_mon says that all services survive the loss of any one node", self.survives),
                ("a service that is down already does not survive", self.down_already),
                ("crm_mon and an alert say when a service may run on one node only", self.survives_no_more),
                ("that node's power is cut, and the service stays down", self.really),
                ("without the option there is no answer any more", self.taken_back),
                ("two nodes without two_node survive nothing", self.majority)]


if __name__ == "__main__":
    labtest.main(lambda args: AtRest(args.build, "t-rehearsal"))
