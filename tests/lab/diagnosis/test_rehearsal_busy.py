# check: rest long-lab, 240 s
"""A cluster takes back its answer that all services survive when it does not come to rest, and when its
votes change (TAP)."""
import time

from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.rehearsal import Rehearsal

SLOW = """<primitive id="slow" class="ocf" provider="pacemaker" type="Slow"><operations>
<op id="slow-start" name="start" interval="0" timeout="600s"/></operations></primitive>"""
AGENT = """#!/bin/sh
case $1 in
meta-data) exec "$(dirname "$0")/Dummy" meta-data ;;
start) until [ -e /tmp/go-on ]; do sleep 1; done; touch /run/slow ;;
stop) rm -f /run/slow ;;
monitor) [ -e /run/slow ] || exit 7 ;;
esac
"""


class Busy(Rehearsal):
    def taken_back_while_busy(self):
        for h in self.c.hosts:
            h.write("/usr/lib/ocf/resource.d/pacemaker/Slow", AGENT, 0o755)
        self.c.hosts[0].run("cibadmin", "--create", "--scope", "resources", "-X", SLOW)
        L.wait_until(lambda: "Rehearsal: " not in self.c.mon(), 120, self.c.mon)

    def given_again(self):
        for h in self.c.hosts:
            h.sh("touch /tmp/go-on")
        self.wait_line("all services survive the loss of any one node")

    def votes_change(self):
        """Nothing of this reaches the CIB, as when a quorum device loses its arbiter."""
        for two_node, answer in (("0", "NOT all"), ("1", "all")):
            self.c.wait_rest()
            time.sleep(10)      # a new answer causes one more analysis, which must not be the one to notice
            for h in self.c.hosts:
                h.run("corosync-cmapctl", "-s", "quorum.two_node", "u8", two_node)
            self.wait_line(answer + " services survive the loss of any one node")

    def steps(self):
        return [("all services survive", self.survives),
                ("the answer is taken back while a start does not end", self.taken_back_while_busy),
                ("it is given again at rest", self.given_again),
                ("it follows the votes", self.votes_change)]


if __name__ == "__main__":
    labtest.main(lambda args: Busy(args.build, "t-rehbusy"))
