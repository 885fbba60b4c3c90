"""A service that fails is repaired while another takes its time to start (TAP)."""
from lib import cibs
from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.tap import expect

NAME = "t-repair"
# A service is a file; it starts when nobody holds it.
AGENT = """#!/bin/sh
mark=$OCF_RESKEY_mark
case "$1" in
meta-data) cat <<END
<?xml version="1.0"?><resource-agent name="Held"><version>1.1</version>
<longdesc>Held</longdesc><shortdesc>Held</shortdesc><parameters><parameter name="mark" unique="1">
<longdesc>File</longdesc><shortdesc>File</shortdesc><content type="string"/></parameter></parameters>
<actions><action name="start" timeout="900s"/><action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="1s"/><action name="meta-data" timeout="5s"/></actions>
</resource-agent>
END
;;
start) echo start >>$mark.calls
    while [ -e $mark.held ]; do sleep 0.1; done
    touch $mark ;;
stop) echo stop >>$mark.calls
    rm -f $mark ;;
monitor) [ -e $mark ] || exit 7 ;;
*) exit 3 ;;
esac
"""


class Repair:
    def __init__(self, build):
        self.build, self.lab, self.c = build, L.Lab(NAME), None

    def load(self, name):
        host = self.c.hosts[0]
        ops = cibs.op(name, "start", timeout="900s") + cibs.op(name, "monitor", "1s")
        service = cibs.primitive(name, "ocf:lab:Held", {"mark": "/run/lab-" + name}, ops=ops)
        host.write("/root/services.xml", cibs.configuration(service, options={"stonith-enabled": "false"}))
        host.run("cibadmin", "-M", "-c", "-o", "configuration", "-x", "/root/services.xml")

    def having(self, path):
        """Names of the hosts that have this file."""
        return [h.name for h in self.c.hosts if h.run("test", "-e", path, check=False).returncode == 0]

    def calls(self, service):
        path = "/run/lab-%s.calls" % service
        return "".join(self.c.by_name(name).out("cat", path) for name in self.having(path))

    def start(self):
        self.lab.down()
        self.lab.create(["ours"] * 3, self.build)
        self.c = cluster.Cluster(self.lab)
        self.c.configure()
        for h in self.c.hosts:
            h.write("/usr/lib/ocf/resource.d/lab/Held", AGENT, 0o755)
        self.c.boot()
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete(timeout=120)
        self.load("quick")
        L.wait_until(lambda: self.having("/run/lab-quick"), 60, "the quick service")
        self.c.wait_rest()

    def repair(self):
        for h in self.c.hosts:
            h.run("touch", "/run/lab-slow.held")
        self.load("slow")
        L.wait_until(lambda: self.having("/run/lab-slow.calls"), 60, "the slow service to begin its start")
        host = self.c.by_name(self.having("/run/lab-quick")[0])
        host.run("rm", "/run/lab-quick")
        L.wait_until(lambda: self.having("/run/lab-quick"), 60,
                     lambda: "the quick service; crm_mon says:\n" + self.c.mon())
        expect("Starting" in self.c.mon(None, "-j"), "the slow service is not shown as starting")

    def both_run(self):
        for h in self.c.hosts:
            h.run("rm", "/run/lab-slow.held")
        L.wait_until(lambda: self.having("/run/lab-slow"), 60, "the slow service")
        self.c.wait_rest()
        expect(self.calls("slow") == "start\n", "the slow service was asked to " + self.calls("slow"))
        expect(len(self.having("/run/lab-slow")) == 1 and len(self.having("/run/lab-quick")) == 1,
               "each service runs once")

    def steps(self):
        return [("three hosts run a service", self.start),
                ("it fails while another starts, and is repaired", self.repair),
                ("the other was started once and runs", self.both_run)]

    def report(self):
        return self.c.mon() if self.c else ""


if __name__ == "__main__":
    labtest.main(lambda args: Repair(args.build))
