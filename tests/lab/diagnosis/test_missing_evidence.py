#!/usr/bin/env python3
# check: rest long-lab, 10 s
"""Known faults: what has gone wrong, and the tools do not say (TAP)."""
from lib import cibs
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

AGENT = """#!/bin/sh
case $1-$OCF_RESOURCE_INSTANCE in
meta-data-*) echo '<resource-agent name="Terse"><version>1.1</version><parameters/><actions/>
</resource-agent>' ;;
monitor-*) exit 7 ;;
start-shop)
    echo "starting the server" >&2
    echo "the index is damaged" >"$OCF_RESKEY_logfile"
    exit 1 ;;
start-stuck)
    echo "starting the server" >&2
    sleep 600 ;;
esac
"""
LOG, PID, METRICS = "/var/log/shop.log", "/run/metrics.pid", "/missing/cluster.prom"


class MissingEvidence:
    def __init__(self, lab):
        self.c = Cluster(lab)
        self.host = self.c.hosts[0]

    def start(self):
        self.c.configure()
        self.host.write("/usr/lib/ocf/resource.d/lab/Terse", AGENT, 0o755)
        self.c.boot()
        self.c.form()
        self.host.run("crm_attribute", "-n", "stonith-enabled", "-v", "false")

    def why_it_fails(self, name):
        """The answer, once it quotes the agent."""
        def answer():
            return self.host.out("crm_resource", "--why", "-V", "-r", name)

        start = cibs.op(name, "start", timeout="5s")
        self.host.run("cibadmin", "-C", "-o", "resources", "-X",
                      cibs.primitive(name, "ocf:lab:Terse", {"logfile": LOG}, ops=start))
        L.wait_until(lambda: "starting the server" in answer(), 60, answer)
        return answer()

    def own_log(self):
        said = self.why_it_fails("shop")
        expect("damaged" in self.host.out("cat", LOG) and "damaged" not in said, said)

    def hung_agent(self):
        said = self.why_it_fails("stuck")
        expect("did not complete" in said and "sleep" not in said, said)

    def stale_metrics(self):
        """Once it has a connection, the daemon tries to write before it heeds a signal."""
        self.host.run("crm_mon", "--daemonize", "-p", PID, "--output-as=prometheus", "--output-to=" + METRICS)
        L.wait_until(lambda: self.host.sh(f"ls -l /proc/$(cat {PID})/fd | grep socket"), 60, "its connection")
        self.host.sh(f"kill $(cat {PID})")
        L.wait_until(lambda: self.host.sh(f"test ! -e {PID}"), 60, "its end")
        logs = self.host.sh("journalctl --sync; journalctl; cat /var/log/pacemaker/pacemaker.log").stdout
        complaints = [line for line in logs.splitlines() if "could not be written" in line]
        expect(complaints, logs[-2000:])

    def report(self):
        return self.c.mon(self.host, "-r")

    def steps(self):
        return [("one node runs", self.start),
                ("a server's own log is not quoted", self.own_log),
                ("the command in which an agent hung is not named", self.hung_agent),
                ("the journal says that the metrics cannot be written", self.stale_metrics)]


if __name__ == "__main__":
    labtest.main(lambda args: MissingEvidence(L.new_lab("t-tools-gaps", ["ours"], args.build)))
