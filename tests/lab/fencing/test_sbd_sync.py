#!/usr/bin/env python3
# check: full lab, 90 s
# check: rest debian13, 90 s: --debian13
"""Pacemaker starts and stops beside the real sbd without a reset, whichever default sbd has for
SBD_SYNC_RESOURCE_STARTUP (TAP)."""
from lib.hosts import labtest, sbd
from lib.hosts import lab as L
from lib.tap import expect

VARIABLE = "SBD_SYNC_RESOURCE_STARTUP"
LOG = "/var/log/pacemaker/pacemaker.log"
CIB_MANAGER = "/usr/lib/pacemaker/pacemaker-based"
LINGERS = """#!/bin/sh
/opt/pacemaker-based &
trap 'kill $!; wait; sleep 2; exit 0' TERM
wait
"""


def let_cib_manager_linger(h):
    """Until the next boot, pacemakerd sees the daemon's end late. So sbd's next watcher pings before that."""
    h.run("cp", CIB_MANAGER, "/opt")
    h.write("/opt/lingers", LINGERS, 0o755)
    h.run("mount", "--bind", "/opt/lingers", CIB_MANAGER)


def start_and_stop(h, setting, default, *waits):
    """setting is in the file that both daemons read. sbd alone gets default, as if it were built with it.
    waits: for what pacemakerd has to wait, one list for each right outcome. sbd 1.5 pings with either
    default. With "no" it disconnects when the CIB manager ends, before or after pacemakerd sees that end."""
    h.power_off()
    h.boot()
    h.write("/etc/systemd/system/sbd.service.d/default.conf",
            "[Service]\nEnvironment=%s=%s\n" % (VARIABLE, default) if default else "")
    sbd.install([h], SBD_WATCHDOG_TIMEOUT=20, SBD_OPTS='"-R -v"', **{VARIABLE: setting})
    sbd.enable([h])
    if default == "no":
        let_cib_manager_linger(h)
    h.run("rm", "-f", LOG)
    h.run("systemctl", "start", "corosync", "pacemaker")
    sbd.wait_logged(h, "Servant pcmk is healthy")
    L.wait_until(lambda: "sbd follows the state" in h.read(LOG), 60, "the first ping of sbd")
    h.run("systemctl", "stop", "pacemaker", timeout=90)
    log = h.read(LOG)
    waited = [what for what in ("startup-trigger", "shutdown-complete") if what in log]
    expect(waited in waits, "pacemakerd waited for %s" % waited)
    sbd.wait_logged(h, "exited gracefully")


class Sync:
    def __init__(self, lab):
        self.host = lab.host(1)
        L.configure_corosync([self.host])

    def steps(self):
        h = self.host
        return [
            ("not set, and sbd assumes yes", lambda: start_and_stop(h, None, None, ["shutdown-complete"])),
            ("not set, and sbd assumes no", lambda: start_and_stop(h, None, "no", ["shutdown-complete"], [])),
            ("set to yes", lambda: start_and_stop(h, "yes", None, ["startup-trigger", "shutdown-complete"])),
        ]

    def report(self):
        return self.host.out("journalctl", "-b", "-t", "sbd", "-n", "30")


if __name__ == "__main__":
    labtest.main(lambda args: Sync(L.new_lab("t-sbd-sync", ["ours"], args.build)))
