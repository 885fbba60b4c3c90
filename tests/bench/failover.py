"""Three lab hosts with a service that costs nothing: how long their start and a failover take."""
import os
import re
import time

from lib.hosts import cluster
from lib.hosts import lab as L

LIMIT = 120
FLAG = "/shared/active"
RESOURCE = """<configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="o-s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config><resources>
<primitive id="flag" class="ocf" provider="lab" type="Flag"><operations>
<op id="flag-m" name="monitor" interval="1s"/></operations></primitive></resources></configuration>"""
AGENT = """#!/bin/sh
# A service that costs nothing: a mark on the host, and its owner on the disk the hosts share
mark=/run/lab-flag
case "$1" in
meta-data) cat <<END
<?xml version="1.0"?><resource-agent name="Flag"><version>1.1</version>
<longdesc>Flag</longdesc><shortdesc>Flag</shortdesc>
<parameters/><actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s"/><action name="meta-data" timeout="5s"/></actions>
</resource-agent>
END
;;
start) touch $mark; uname -n >%(flag)s ;;
stop) [ ! -e $mark ] || rm -f $mark %(flag)s ;;
monitor) [ -e $mark ] || exit 7 ;;
*) exit 3 ;;
esac
""" % {"flag": FLAG}


def seconds_until(condition, since):
    while not condition():
        if time.monotonic() - since > LIMIT:
            raise L.LabError("nothing happened in %d s" % LIMIT)
        time.sleep(0.02)
    return time.monotonic() - since


class Run:
    def __init__(self, stack, build, name):
        self.lab = L.new_lab(name, [stack] * 3, build)
        self.flag = os.path.join(self.lab.share_disk(), "active")
        self.c = cluster.Cluster(self.lab)
        L.configure_corosync(self.c.hosts)
        for h in self.c.hosts:
            h.write("/usr/lib/ocf/resource.d/lab/Flag", AGENT, 0o755)

    def owner(self):
        try:
            with open(self.flag) as f:
                return f.read().strip()
        except OSError:
            return ""

    def in_log(self, host, text):
        """Is that text in the host's Pacemaker log? (no process, so it does not disturb the measurement)"""
        try:
            return re.search(text, host.read("/var/log/pacemaker/pacemaker.log")) is not None
        except OSError:
            return False

    def first_start(self):
        """Seconds until there is a DC."""
        self.c.boot()
        begin = time.monotonic()
        self.c.start_stack(self.c.hosts)
        dc = seconds_until(lambda: any(self.in_log(h, "S_ELECTION -> S_INTEGRATION") for h in self.c.hosts),
                           begin)
        self.c.wait_complete(timeout=LIMIT)
        self.c.hosts[0].write("/root/flag.xml", RESOURCE)
        self.c.hosts[0].run("cibadmin", "-M", "-c", "-o", "configuration", "-x", "/root/flag.xml")
        seconds_until(self.owner, time.monotonic())
        return dc

    def failover(self):
        """Seconds until the membership has changed on a survivor, until the service is elsewhere."""
        seconds_until(lambda: self.c.complete(), time.monotonic())
        time.sleep(3)
        host = next(h for h in self.c.hosts if h.name == self.owner())
        rest = [h for h in self.c.hosts if h is not host]
        lost = "Node %s state is now lost|%s.*is now lost" % (host.name, host.name)
        for h in rest:
            h.write("/var/log/pacemaker/pacemaker.log", "")
        begin = time.monotonic()
        host.power_off()
        gone = seconds_until(lambda: any(self.in_log(h, lost) for h in rest), begin)
        return gone, seconds_until(lambda: self.owner() not in ("", host.name), begin)
