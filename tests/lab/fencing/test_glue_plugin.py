#!/usr/bin/env python3
# check: rest long-lab, 60 s
"""A plug-in of cluster-glue fences a host, through fence_legacy and the real stonith (TAP)."""
from lib.hosts import labtest
from lib.hosts.fenced import LEDGER, PORT_A, Fenced, device
from lib.tap import expect

PLUGIN = r"""#!/bin/sh
case $1 in
gethosts) echo "no plug for stranger" >&2; echo $hostlist;;
reset) printf '%s\n' action=reboot "ipport=$number" "plug=$2" | /usr/sbin/fence_lab;;
on|off) exit 1;;
getconfignames) echo hostlist node number;;
getinfo-xml) echo '<parameters/>';;
getinfo*) echo lab;;
esac
"""


class GluePlugin(Fenced):
    def __init__(self, args):
        super().__init__(["ours"] * 3, args.build, "t-glue")

    def set_up(self):
        for host in self.c.hosts:
            host.write("/usr/lib/stonith/plugins/external/lab", PLUGIN, 0o755)
        names = " ".join(host.name for host in self.c.hosts)
        self.start(device("switch", "external/lab", hostlist=names, node="hypervisor", number=PORT_A) +
                   LEDGER, stonith_enabled="true")

    def warning_is_no_list(self):
        devices = self.c.hosts[0].out("stonith_admin", "--list", "stranger")
        expect("switch" not in devices, devices)

    def host_is_fenced(self):
        host = self.active()
        host.run("systemctl", "kill", "--signal=STOP", "corosync")
        self.wait_writer([other.name for other in self.others(host)])
        self.settle()
        asked = [request[1:] for request in self.a.requests]
        expect(asked == [("reboot", host.name)], "the switch was asked for %s" % asked)

    def steps(self):
        return [("three nodes run a service and the device", self.set_up),
                ("a name in a warning is no target", self.warning_is_no_list),
                ("a node that hangs is reset once, and no other", self.host_is_fenced)]


if __name__ == "__main__":
    labtest.main(GluePlugin)
