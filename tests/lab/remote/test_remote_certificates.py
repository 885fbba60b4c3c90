#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""Remote nodes with X.509 certificates and executor protocol 1.2, Quorate with Pacemaker 3.0 in both
roles (TAP)."""
from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.hosts.certificates import Certificates
from lib.hosts.fenced import configuration
from lib.tap import expect

NAME = "t-x509"
LOG = "/var/log/pacemaker/pacemaker.log"
RESOURCES = """<primitive id="far" class="ocf" provider="pacemaker" type="remote">
<instance_attributes id="far-ia"><nvpair id="far-server" name="server" value="10.77.0.2"/>
</instance_attributes><operations><op id="far-start" name="start" interval="0" timeout="8s"/>
<op id="far-monitor" name="monitor" interval="10s" timeout="30s"/></operations></primitive>
<primitive id="service" class="ocf" provider="pacemaker" type="Dummy"/>"""
ONLY_THERE = '<rsc_location id="there" rsc="service" node="node1" score="-INFINITY"/>'
NEWEST = "pacemaker-4.9"            # only the cluster has it
ADD_NEWEST = """cd /usr/share/pacemaker && cp pacemaker-4.0.rng {0}.rng &&
sed -i 's|<value>pacemaker-4.0</value>|&<value>{0}</value>|' *.rng""".format(NEWEST)
REASONS = {"expired": "has expired", "revoked": "is revoked", "foreign": "is not from a trusted authority"}


class Pair:
    """A cluster of one node, and a remote node that starts in standby."""

    def __init__(self, what, stacks, build, certificates):
        self.what, self.stacks, self.build, self.certificates = what, stacks, build, certificates
        self.lab = self.member = self.remote = None

    def down(self):
        if self.lab:
            self.lab.down()
            self.lab = None

    def install(self, host, name):
        """Returns the lines that name the files."""
        lines = ""
        for variable, path in self.certificates.settings(name).items():
            with open(path) as f:
                host.write("/etc/cluster-tls/" + variable, f.read())
            lines += "%s=/etc/cluster-tls/%s\n" % (variable, variable)
        return lines

    def shows(self, text):
        L.wait_until(lambda: text in self.mon(), 120, lambda: "'%s' in:\n%s" % (text, self.mon()), 0.5)

    def mon(self):
        return self.member.run("crm_mon", "-1r", check=False).stdout

    def enable(self, role):
        self.member.run("crm_resource", "-r", "far", "--meta", "-p", "target-role", "-v", role)

    def restart_remote(self):
        """Upstream's daemon can take longer to listen than the connection's start waits."""
        self.remote.run("systemctl", "restart", "pacemaker_remote")
        L.wait_until(lambda: self.remote.out("ss", "-Hltn", "sport = 3121"), 60, "the remote node to listen")

    def start(self):
        self.lab = L.new_lab(NAME, self.stacks, self.build)
        self.member, self.remote = hosts = cluster.Cluster(self.lab).hosts
        L.configure_corosync([self.member])
        self.member.write("/etc/default/pacemaker", self.install(self.member, "client"))
        self.remote.write("/etc/default/pacemaker",
                          self.install(self.remote, "server") + "PCMK_node_start_state=standby\n")
        for h in hosts:
            h.start()
        for h in hosts:
            h.wait_booted()
        self.member.run("sh", "-c", ADD_NEWEST)
        self.restart_remote()
        self.member.run("systemctl", "start", "corosync", "pacemaker")
        self.shows("Online: [ node1 ]")
        self.member.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                        configuration(RESOURCES, constraints=ONLY_THERE, stonith_enabled="false"))
        self.shows("RemoteNode far: standby")

    def serves(self):
        expect("Started far" not in self.mon(), "the service ran on a node in standby")
        self.member.run("crm_attribute", "-N", "far", "-n", "standby", "-v", "off")
        self.shows("Started far")
        expect("Started far" in self.remote.out("crm_mon", "-1"), "crm_mon on the remote node")

    def schemas(self):
        L.wait_until(lambda: self.remote.run("test", "-s", "/var/lib/pacemaker/schemas/%s.rng" % NEWEST,
                                             check=False).returncode == 0, 60, "the schema that it lacks")
        self.member.run("cibadmin", "-M", "-X", '<cib validate-with="%s"/>' % NEWEST)
        L.wait_until(lambda: self.remote.run("crm_verify", "-L", check=False).returncode == 0, 60,
                     "crm_verify on the remote node")
        self.remote.run("rm", "-r", "/var/lib/pacemaker/schemas")
        expect(self.remote.run("crm_verify", "-L", check=False).returncode != 0, "it needs no fetched schema")

    def refuses(self):
        """Quorate's end is shown the bad certificates. A remote daemon of upstream reads its files once.
        Upstream's controller never ends a start that is refused under TLS 1.3 (messaging.md §8.2)."""
        judge, other = sorted((self.member, self.remote), key=lambda h: h.stack != "ours")
        if judge is self.remote:
            judge.run("sh", "-c", "echo PCMK_tls_priorities=NORMAL:-VERS-TLS1.3 >>/etc/default/pacemaker")
        for name, reason in REASONS.items():
            self.enable("Stopped")
            self.shows("RemoteOFFLINE: [ far ]")
            self.install(other, name)
            self.restart_remote()
            self.member.run("crm_resource", "--cleanup")
            self.enable("Started")
            text = "certificate %s (CN=%s)" % (reason, name)
            L.wait_until(lambda t=text: t in judge.out("cat", LOG), 120, "'%s' in the log" % text, 0.5)
            self.shows(text if judge is self.member else "Failed Resource Actions")

    def steps(self):
        steps = [("it connects and starts in standby", self.start), ("it runs a service", self.serves),
                 ("its tools use the cluster's schemas", self.schemas),
                 ("bad certificates are refused", self.refuses), ("the hosts are removed", self.down)]
        return [(self.what + ": " + name, step) for name, step in steps]

    def report(self):
        hosts = [h for h in (self.member, self.remote) if self.lab and h and h.running()]
        return "".join(h.name + ":\n" + h.run("tail", "-n", "30", LOG, check=False).stdout for h in hosts)


def mixes(args):
    made = Certificates(labtest.work_folder(NAME))
    return [Pair("upstream's remote node", ["ours", "debian13-remote"], args.build, made),
            Pair("upstream's cluster", ["debian13", "ours"], args.build, made)]


if __name__ == "__main__":
    labtest.main(mixes)
