#!/usr/bin/env python3
# check: rest long-lab, 60 s
"""While a lost node is being fenced, pcs finds nothing wrong with the configuration (TAP). From 0.12.1 on,
`pcs status` prints the errors of crm_verify's XML result, so that call is made here too."""
import xml.etree.ElementTree as ET

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.tap import expect
import live
import setting

OPTIONS = {"dc-deadtime": "5s", "startup-fencing": "false", "stonith-timeout": "10min"}


class Outage:
    def __init__(self, build):
        self.build, self.witness = build, None

    def is_fencing(self):
        return "pending" in self.witness.out("stonith_admin", "-V", "-H", setting.NODES[1])

    def lose_node(self):
        c = live.boot("t-pcs-status", ["ours+shells"] * 2, self.build,
                      cibs.configuration(setting.device() + cibs.primitive("web"), "", OPTIONS, ""))
        live.start(c)
        self.witness = c.hosts[0]
        self.witness.run("touch", setting.HOLD)
        c.hosts[1].power_off()
        L.wait_until(self.is_fencing, 120, "the fencing to begin")

    def status(self):
        said = self.witness.sh("pcs status 2>&1").stdout
        expect("UNCLEAN" in said and "invalid" not in said, said)

    def verify(self):
        self.witness.sh("cibadmin -Q >/run/cib.xml")
        result = self.witness.out("crm_verify", "--output-as", "xml", "--xml-file", "/run/cib.xml")
        expect(ET.fromstring(result).find(".//error") is None, result)
        self.witness.run("pcs", "cluster", "verify")
        expect(self.is_fencing(), "the fencing has ended too early")

    def steps(self):
        return [("a node is lost, and its fencing lasts", self.lose_node),
                ("pcs status shows the node, and no complaint", self.status),
                ("the configuration is valid", self.verify)]


if __name__ == "__main__":
    labtest.main(lambda args: Outage(args.build))
