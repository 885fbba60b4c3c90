#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""A fencer starts again while its CIB manager pauses, and a node is to be fenced meanwhile. On Quorate and on
Pacemaker 2.1.5 (TAP)."""
import time
from concurrent.futures import ThreadPoolExecutor

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.hosts.fenced import PORT_A, Fenced, configuration, device
from lib.tap import expect

FENCER = "pacemaker-fenced"
PAUSE_S = 3     # before the request, and again after it


class StartingFencer:
    def __init__(self, stack, build):
        self.stack, self.build = stack, build

    def only_it_has_the_device(self):
        site = Fenced([self.stack] * 3, self.build, "t-stfen-" + self.stack[0], after_boot=lambda hosts: None)
        asker, holder, target = site.c.hosts
        site.c.boot()
        site.c.form()
        asker.run("cibadmin", "-M", "-c", "-o", "configuration", "-X", configuration(
            device("switch", ipport=PORT_A, pcmk_host_list="node1 node2 node3"),
            cibs.ban("switch", asker.name) + cibs.ban("switch", target.name), stonith_enabled="true"))
        site.c.wait_rest()
        manager, old_fencer = holder.pids("pacemaker-based")[0], holder.pids(FENCER)[0]
        holder.sh("kill -STOP %d; kill -KILL %d" % (manager, old_fencer))
        L.wait_until(lambda: set(holder.pids(FENCER)) - {old_fencer}, 30, "a new fencer")
        time.sleep(PAUSE_S)
        with ThreadPoolExecutor() as pool:
            command = pool.submit(asker.run, "stonith_admin", "--fence", target.name, check=False)
            time.sleep(PAUSE_S)
            holder.run("kill", "-CONT", str(manager))
        expect(command.result().returncode == 0, command.result().stdout)
        off = [h.name for h in site.c.hosts if not h.running()]
        expect(off == [target.name], "these hosts are off: %s" % off)
        site.down()

    def steps(self):
        return [(self.stack + ": the fencing waits for the only fencer that has a device",
                 self.only_it_has_the_device)]


if __name__ == "__main__":
    labtest.main(lambda args: [StartingFencer(stack, args.build) for stack in ("ours", "debian")], set_up=0)
