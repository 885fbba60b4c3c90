#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""quorate-test-agent finds no error in Quorate's agents, nor in Debian's with their real services, except
where one really breaks the specification (TAP)."""
import collections
import xml.etree.ElementTree as ET

from lib import tap
from lib.hosts import labtest, services
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

# faults: the errors that the agent really has; warnings: those that it deserves
Agent = collections.namedtuple("Agent", "name params set_up options faults warnings",
                               defaults=[{}, "true", [], [], []])
AGENTS = [
    Agent("pacemaker:Dummy"),
    Agent("pacemaker:Stateful"),
    Agent("pacemaker:attribute"),
    Agent("pacemaker:HealthCPU"),
    Agent("pacemaker:HealthIOWait"),
    Agent("pacemaker:SysInfo"),
    Agent("pacemaker:ping", {"host_list": "127.0.0.1", "attempts": 1}),
    Agent("pacemaker:ifspeed", {"iface": "lo"}),
    Agent("pacemaker:ClusterMon", options=["--live"]),
    Agent("heartbeat:IPaddr2", {"ip": "10.77.0.99", "cidr_netmask": 24}),
    Agent("heartbeat:Route", {"destination": "192.0.2.0/24", "device": "lo"}),
    Agent("heartbeat:Filesystem", {"device": "none", "directory": "/mnt", "fstype": "tmpfs"}),
    Agent("heartbeat:symlink", {"link": "/srv/link", "target": "/etc"}),
    Agent("heartbeat:Dummy"),
    Agent("heartbeat:Stateful"),
    Agent("heartbeat:Delay", {"startdelay": 1, "stopdelay": 1, "mondelay": 0}),
    Agent("heartbeat:anything", {"binfile": "/usr/bin/tail", "cmdline_options": "-f /dev/null"}),
    Agent("heartbeat:apache", {"statusurl": "http://127.0.0.1/server-status"}),
    Agent("heartbeat:nginx", {"status10url": "http://127.0.0.1/"},
          faults=["stop-leaves-hung"]),         # its KILL matches only the master, and the workers go on
    Agent("heartbeat:pgsql", services.PGSQL, warnings=["stop-fails-hung"]),    # it never sends KILL
    Agent("heartbeat:redis", warnings=["stop-fails-hung"]),                    # nor does this one
    Agent("heartbeat:rsyncd", {"binpath": "/usr/bin/rsync"},
          "echo 'pid file = /run/rsyncd.pid' >/etc/rsyncd.conf",
          faults=["start-after-death"]),        # its stop leaves the pid file, with which its start fails
]


class Agents:
    def __init__(self, lab):
        self.c = Cluster(lab)
        self.host = self.c.hosts[0]

    def start(self):
        self.c.configure()
        services.disable_at_boot(self.host)
        self.c.boot()
        self.c.form()

    def files(self):
        said = self.host.sh("for agent in /usr/lib/ocf/resource.d/*/*; do "
                            "quorate-test-agent --inspect --quiet $agent || echo $agent; done").stdout
        expect(not said, said)

    def passes(self, agent):
        self.host.sh(agent.set_up)
        given = ["-o%s=%s" % pair for pair in agent.params.items()]
        done = self.host.run("quorate-test-agent", "--output-as=xml", *given, *agent.options,
                             "ocf:" + agent.name,
                             check=False, timeout=900)
        result = ET.fromstring(done.stdout)
        errors = result.findall(".//finding[@severity='error']")
        tap.note("%d calls; notes: %s; not checked: %s" % (
            len(result.findall("agent-test/call")),
            ", ".join(note.get("id") for note in result.iterfind(".//finding[@severity='note']")) or "none",
            ", ".join(each.get("what") for each in result.iter("not-checked")) or "nothing"))
        expect([error.get("id") for error in errors] == agent.faults and
               done.returncode == bool(agent.faults),
               "\n".join(ET.tostring(error, "unicode") for error in errors) or done.stdout)
        warnings = result.findall(".//finding[@severity='warning']")
        expect([warning.get("id") for warning in warnings] == agent.warnings,
               "\n".join(ET.tostring(warning, "unicode") for warning in warnings) or "no warning")

    def cluster_is_untouched(self):
        status = self.host.out("cibadmin", "--query")
        expect("quorate-test" not in status and "pingd" not in status and "#health" not in status, status)

    def steps(self):
        return [("a node has Debian's services", self.start),
                ("no installed agent has a faulty file or metadata", self.files),
                *(("ocf:" + agent.name, lambda agent=agent: self.passes(agent)) for agent in AGENTS),
                ("no attribute has reached the node's cluster", self.cluster_is_untouched)]


if __name__ == "__main__":
    labtest.main(lambda args: Agents(L.new_lab("t-agents", ["ours+services"], args.build)))
