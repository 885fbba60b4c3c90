#!/usr/bin/env python3
# check: rest long-lab, 330 s
"""Units that rely on how Pacemaker 2.1.5 drives systemd: on its pace, on its reloads, and on a drop-in that
spares a type with a suffix. Each step runs on Quorate, and then on upstream (TAP)."""
import re

from lib import cibs
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

SLEEPS = "[Service]\nExecStart=/bin/sleep infinity\n"
ONESHOT = "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=%s\n"
READY = "[Service]\nType=notify\nNotifyAccess=all\nExecStart=/bin/sh -c 'systemd-notify --ready; %s'\n"
# It serves while /run/NAME.up exists, and needs a moment both to begin and to end.
SERVER = """#!/bin/sh
trap 'sleep 0.7; rm /run/$1.up; exit' TERM
sleep 0.7
: >/run/$1.up
while :; do sleep 0.1; done
"""
BACKGROUND = "/bin/sh -c '/opt/server %N & echo $$! >/run/%N.pid'"
SIGNALS = "KillMode=process\nExecStop=/bin/sh -c 'kill $$(cat /run/%N.pid)'\n"
UNHURRIED = {
    "simple": "[Service]\nExecStart=/opt/server %N\n",
    "prepared": "[Service]\nType=exec\nExecStartPre=/bin/sleep 2.1\nExecStart=/opt/server %N\n",
    "script": "[Service]\nType=forking\nGuessMainPID=no\nExecStart=%s\n" % BACKGROUND + SIGNALS,
    "launcher": ONESHOT % BACKGROUND + SIGNALS,
    "umbrella": "[Unit]\nWants=instance.service\n" + ONESHOT % "/bin/true",
    "wrapper": ONESHOT % "systemd-run -u wrapped /opt/server %N" + "ExecStop=systemctl stop wrapped\n",
    "outsider": ONESHOT % "systemd-run -u outside /opt/server %N" + "ExecStop=systemctl kill outside\n",
    "needy": "[Unit]\nRequires=helper.service\nAfter=helper.service\n" + SLEEPS,
    "parted": "[Unit]\nWants=piece.service\n" + READY % "exec sleep infinity",
    # Its main process and a worker are in another control group, as after su.
    "strayed": "[Service]\nType=forking\nPIDFile=/run/%N.pid\n"
               "ExecStart=systemd-run -u stray sh -c '/opt/server %N & exec sleep infinity'\n"
               "ExecStartPost=/bin/sh -c 'systemctl show -P MainPID stray >/run/%N.pid'\n",
    "littering": "[Service]\nKillMode=process\nExecStart=/bin/sh -c '/opt/server %N & echo $$! >/run/%N.pid; "
                 "exec sleep infinity'\n" + SIGNALS,
}
PIECE = "[Unit]\nPartOf=parted.service\n[Service]\nExecStart=/opt/server parted\n"
HELPER = "[Unit]\nStopWhenUnneeded=yes\n[Service]\nExecStart=/opt/server needy\n"
INSTANCE = "[Unit]\nPartOf=umbrella.service\n[Service]\nExecStart=/opt/server umbrella\n"
# It notes the name of the server if that is not as a neighbour in its group needs it. A caller starts
# and stops that unit itself. A reloader gives its verb to systemctl when it stops. An editor repairs
# the unit's file.
NEIGHBOUR = """#!/bin/sh
state=/run/$OCF_RESOURCE_INSTANCE.state
server=${OCF_RESOURCE_INSTANCE#*-}
case $1-$OCF_RESOURCE_INSTANCE in
start-above-*) [ -e /run/$server.up ] || echo "$server is not ready" >>/var/log/neighbours;;
stop-below-*) [ ! -e /run/$server.up ] || echo "$server still runs" >>/var/log/neighbours;;
start-caller-*|stop-caller-*) systemctl $1 $server || exit 1;;
start-editor-*) sed -i s/false/true/ /etc/systemd/system/$server.service;;
stop-reloader-*) systemctl $OCF_RESKEY_verb $server || exit 1;;
esac
case $1 in
meta-data) echo '<resource-agent name="Neighbour"><parameters/><actions/></resource-agent>';;
monitor) [ -e $state ] || exit 7;;
start) touch $state;;
stop) rm -f $state;;
esac
"""
LOG = "/var/log/pacemaker/pacemaker.log"


def unit(kind):
    name = kind.split(".")[0]
    ops = cibs.op(name, "start", timeout="60s") + cibs.op(name, "stop", timeout="60s")
    return cibs.primitive(name, "systemd:" + kind, ops=ops)


def between_neighbours(name):
    below, above = (cibs.primitive(side + name, "ocf:lab:Neighbour") for side in ("below-", "above-"))
    return below + unit(name) + above


class Habits:
    def __init__(self, stack, build):
        self.stack, self.build = stack, build

    def form(self):
        self.cluster = Cluster(L.new_lab("t-habits", [self.stack], self.build))
        self.host = self.cluster.hosts[0]
        L.configure_corosync([self.host])
        self.host.write("/opt/server", SERVER, 0o755)
        self.host.write("/usr/lib/ocf/resource.d/lab/Neighbour", NEIGHBOUR, 0o755)
        self.host.write("/var/log/neighbours", "")
        self.cluster.boot()
        self.cluster.form()
        self.host.run("crm_attribute", "-n", "stonith-enabled", "-v", "false")

    def write(self, **units):
        for name, text in units.items():
            self.host.write("/etc/systemd/system/%s.service" % name, text)

    def configure(self, *resources):
        section = cibs.element("resources", "".join(resources))
        self.host.run("cibadmin", "-R", "-o", "resources", "-X", section)

    def run(self, *resources):
        self.configure(*resources)
        self.cluster.wait_rest()
        self.nothing_failed()

    def nothing_failed(self):
        results = re.findall(r"Result of (?:start|stop) operation .*", self.host.read(LOG))
        expect(all(": ok" in line for line in results), "\n".join(results))

    def show(self, name, key):
        return self.host.out("systemctl", "show", "-P", key, name).strip()

    def pace(self):
        self.write(instance=INSTANCE, helper=HELPER, piece=PIECE, **UNHURRIED)
        self.run(cibs.group("all", *map(between_neighbours, UNHURRIED)))
        self.host.run("crm_resource", "-r", "all", "--meta", "-p", "target-role", "-v", "Stopped")
        self.cluster.wait_rest()
        expect(not self.host.read("/var/log/neighbours"), self.host.read("/var/log/neighbours"))
        self.nothing_failed()

    def files_on_disk(self):
        self.write(setup=ONESHOT % "/bin/false",
                   edited="[Unit]\nRequires=setup.service\nAfter=setup.service\n" + SLEEPS)
        self.host.run("systemctl", "start", "setup", check=False)
        self.write(setup=ONESHOT % "/bin/true")
        self.run(unit("edited"))
        self.host.write("/etc/systemd/system/edited.service.d/new.conf",
                        "[Service]\nExecStop=/bin/touch /run/new-stop\n")
        self.run()
        self.host.run("ls", "/run/new-stop")

    def waiting_stop(self):
        self.write(whole="[Unit]\nWants=part.service\n" + SLEEPS,
                   part="[Unit]\nPartOf=whole.service\nAfter=whole.service\n" + SLEEPS + "ExecStop=sleep 5\n")
        self.run(unit("whole"))
        self.host.run("systemd-run", "-u", "calls", "-p", "StandardOutput=file:/var/log/calls",
                      "-p", "Type=exec", "dbus-monitor", "--system", "member=StopUnit")
        L.wait_until(lambda: "NameLost" in self.host.read("/var/log/calls"), 20, "the monitor of the bus")
        self.run()
        count = self.host.read("/var/log/calls").count('"whole.service"')
        expect(count == 1, "%d calls of StopUnit" % count)

    def needless_jobs(self):
        """The unit is already as the operation wants it, and its job waits for another unit."""
        self.write(dead=SLEEPS, early="[Unit]\nAfter=endless.service\n" + SLEEPS,
                   client="[Unit]\nRequires=dead.service\nAfter=dead.service\n" + SLEEPS +
                   "TimeoutStopSec=infinity\nExecStop=/bin/sleep infinity\n",
                   endless=ONESHOT % "/bin/sleep infinity",
                   puller=ONESHOT % "/bin/sh -c 'systemctl start early; systemctl start --no-block endless'")
        self.run(unit("dead"))
        self.host.sh("systemctl start client && systemctl kill -s KILL dead")
        self.run(cibs.group("pulled", unit("puller"), unit("early")))
        self.host.sh("systemctl kill -s KILL client endless")
        self.run()

    def suffix(self):
        """[systemd-suffix]"""
        self.write(worker=SLEEPS + "Restart=always\n")
        self.run(unit("worker.service"))
        restart = self.show("worker", "Restart")
        expect(restart == ("no" if self.stack == "ours" else "always"), "Restart=" + restart)

    def two_spellings(self):
        self.write(twice=SLEEPS)
        self.run(unit("twice"), cibs.primitive("again", "systemd:twice.service"))

    def edited_order(self):
        self.write(grown=SLEEPS)
        self.run(cibs.primitive("grown", "systemd:grown.service",
                                ops=cibs.op("grown", "monitor", interval="2s")))
        self.write(grown="[Unit]\nAfter=pacemaker.service\n" + SLEEPS)
        self.host.run("systemctl", "daemon-reload")
        L.wait_until(lambda: "pacemaker.service" not in self.show("grown", "Before"), 60, "the cycle to end")

    def order_follows_other_units(self):
        """`db` is ordered after the cluster through `report`, and through a unit that no shutdown stops."""
        def has_order():
            return "pacemaker.service" in self.show("db", "Before")

        self.write(db="[Unit]\nAfter=report.service lasting.service\n" + SLEEPS,
                   report="[Unit]\nAfter=pacemaker.service\n" + SLEEPS,
                   lasting="[Unit]\nAfter=pacemaker.service\nDefaultDependencies=no\n" + SLEEPS,
                   either="[Unit]\nAfter=pacemaker_remote.service\n" + SLEEPS)
        self.host.run("systemctl", "start", "lasting")
        self.run(unit("db"), unit("either"))
        expect(has_order(), "db is not before the cluster")
        expect("pacemaker.service" in self.show("either", "Before"), "either is not before the cluster")
        self.run()
        self.host.run("systemctl", "start", "report")
        self.run(cibs.primitive("db", "systemd:db", ops=cibs.op("db", "monitor", interval="2s")))
        if self.stack == "ours":
            expect(not has_order(), "db is in a cycle")
            expect(re.search("warning: Omitting Before=.* db.service", self.host.read(LOG)), "no warning")
        self.host.run("systemctl", "stop", "report")
        L.wait_until(has_order, 60, "db to be before the cluster")
        self.write(bound="[Unit]\nAfter=pacemaker.service\nRequires=pacemaker.service\n"
                         "DefaultDependencies=no\n" + SLEEPS, beyond="[Unit]\nAfter=bound.service\n" + SLEEPS)
        self.host.run("systemctl", "start", "bound")
        self.run(cibs.primitive("beyond", "systemd:beyond.service"))
        expect("pacemaker.service" not in self.show("beyond", "Before"), "beyond is in a cycle")
        self.host.run("systemctl", "stop", "bound")

    def settings(self):
        self.write(usual=SLEEPS)
        self.run(unit("usual"))
        text = self.host.out("cat", "/run/systemd/system/usual.service.d/50-pacemaker.conf")
        keys = re.findall(r"(?m)^(\w+)=", text)
        expect(keys == ["Description", "Before", "Restart"], text)

    def restarts(self):
        """systemd's start limit is five in 10 s. It keeps the count only of a unit that another one names,
        and systemd 252 loses it at each reload. So the journal has to show the pace."""
        self.write(often=READY % "exec sleep infinity", namer="[Unit]\nAfter=often.service\n" + SLEEPS)
        self.host.run("systemctl", "start", "namer")
        self.run(unit("often"))
        for _ in range(6):
            self.host.run("crm_resource", "--restart", "-r", "often")
        self.nothing_failed()
        journal = self.host.out("journalctl", "-o", "short-monotonic", "-u", "often")
        starts = [float(time) for time in re.findall(r"(?m)^\[ *([\d.]+)\].*: Starting ", journal)]
        expect(len(starts) >= 6 and starts[5] - starts[0] > 10, "it was started at %s" % starts)

    def fails(self, name, action):
        """Afterwards the log is empty, so that the failure does not count for the next steps."""
        try:
            L.wait_until(lambda: re.search("Result of %s operation for %s .*: (not running|error)" % (
                action, name), self.host.read(LOG)), 60, "the %s to fail" % action)
        finally:
            self.configure()
            self.cluster.wait_rest()
            self.host.run("truncate", "-s", "0", LOG)

    def crash_loop(self):
        self.write(looping="[Service]\nRestartForceExitStatus=1 KILL\n"
                           "ExecStart=/bin/sh -c 'test ! -e /run/broken && exec sleep infinity'\n")
        self.run(cibs.primitive("looping", "systemd:looping",
                                ops=cibs.op("looping", "monitor", interval="5s")))
        self.host.sh("touch /run/broken; systemctl kill -s KILL looping")
        self.fails("looping", "monitor")

    def ready_and_dead(self):
        """On Quorate it is the second start that fails, after the monitor has found the first end."""
        self.write(brief=READY % "sleep 0.5; exit 1")
        self.configure(cibs.primitive("brief", "systemd:brief", ops=cibs.op("brief", "monitor", "2s")))
        self.fails("brief", "start")

    def start_ends_with_job(self):
        """[unit-ready]"""
        self.write(lasts=READY % "sleep 1.4; exit 1")
        self.configure(unit("lasts"))
        if self.stack == "ours":
            self.cluster.wait_rest()
            self.nothing_failed()
        else:
            self.fails("lasts", "start")

    def stop_ends_with_job(self):
        """[unit-gone]"""
        self.host.write("/opt/slower", SERVER.replace("sleep 0.7; rm", "sleep 1.4; rm"), 0o755)
        self.write(patron=SLEEPS + "ExecStartPost=systemd-run -u protege /opt/slower %N\n"
                                   "ExecStop=systemctl kill protege\n")
        self.run(cibs.group("sponsored", between_neighbours("patron")))
        self.host.run("crm_resource", "-r", "sponsored", "--meta", "-p", "target-role", "-v", "Stopped")
        self.cluster.wait_rest()
        seen = self.host.read("/var/log/neighbours")
        expect(("patron still runs" in seen) == (self.stack == "ours"), "the neighbours saw: " + seen)

    def shared_reload(self):
        """systemd keeps `kept` in memory, because `holder` names it, and forgets `forgotten`. The agent
        rewrites a unit that `last` requires."""
        def restart_settings():
            return [self.show(name, "Restart") for name in ("kept", "forgotten")]

        ready = READY % "exec sleep infinity" + "Restart=always\n"
        self.write(lead=ready, kept=ready, forgotten=ready, basis=ONESHOT % "/bin/false",
                   last="[Unit]\nRequires=basis.service\nAfter=basis.service\n" + ready,
                   holder="[Unit]\nAfter=kept.service basis.service\n" + SLEEPS, tail=ready)
        self.host.run("systemctl", "start", "holder")
        self.run(cibs.group("row", unit("lead"), unit("forgotten"), unit("kept"), unit("tail"),
                            cibs.primitive("editor-basis", "ocf:lab:Neighbour"), unit("last")))
        expect(restart_settings() == ["no", "no"], "while they run: %s" % restart_settings())
        self.host.run("crm_resource", "-r", "row", "--meta", "-p", "target-role", "-v", "Stopped")
        self.cluster.wait_rest()
        expect(restart_settings() == ["always", "always"], "after their stop: %s" % restart_settings())

    def reload_while_cluster_stops(self):
        verbs = {"proxy": "reload", "cache": "force-reload", "queue": "condrestart"}
        self.write(**{name: SLEEPS + "ExecReload=/bin/true\n" for name in verbs})
        self.run(*(cibs.group("with-" + name, unit(name + ".service"),
                              cibs.primitive("reloader-" + name, "ocf:lab:Neighbour", {"verb": verb}))
                   for name, verb in verbs.items()))
        self.host.run("systemctl", "stop", "--no-block", "pacemaker")
        L.wait_until(lambda: self.nothing_failed() or not self.host.pids("pacemakerd"), 90, "the stop")
        self.host.run("systemctl", "start", "pacemaker")
        self.cluster.wait_complete()

    def start_while_cluster_stops(self):
        self.write(gate=ONESHOT % "/bin/sh -c 'until systemctl list-jobs | grep pacemaker; do sleep 1; done'",
                   gated="[Unit]\nWants=gate.service\nAfter=gate.service\n" + SLEEPS)
        self.configure(unit("gated.service"))
        L.wait_until(lambda: self.show("gate", "ActiveState") == "activating", 60, "the start to begin")
        self.host.run("systemctl", "stop", "pacemaker")
        self.nothing_failed()
        self.host.run("systemctl", "start", "pacemaker")
        self.cluster.wait_complete()

    def power_off(self):
        """systemd orders `late` after the cluster, and `first` after `second`, each through another unit."""
        after = "[Unit]\nWants={0}.service\nAfter={0}.service\n" + SLEEPS
        self.write(plain=SLEEPS, late=after.format("relay"), relay=after.format("pacemaker"),
                   first=after.format("link"), link="[Unit]\nAfter=second.service\n" + SLEEPS, second=SLEEPS)
        self.host.run("ln", "-s", "first.service", "/etc/systemd/system/alias.service")
        self.run(cibs.group("ordered", unit("plain"), unit("alias.service"), unit("second.service"),
                            unit("late.service")))
        expect("pacemaker.service" in self.show("plain", "Before"), "plain is not before the cluster")
        expect("pacemaker.service" not in self.show("late", "Before"), "late is in a cycle")
        self.host.run("systemctl", "poweroff", check=False)
        L.wait_until(lambda: not self.host.running(), 90, "the host to go down")
        expect("Result of stop operation for plain " in self.host.read(LOG), "the cluster did not stop plain")
        self.nothing_failed()

    def power_off_with_callers(self):
        """An agent and a unit each call systemctl for a unit that systemd stops only after a resource."""
        if not self.host.running():
            self.host.boot()
            self.cluster.start_stack([self.host])
            self.cluster.wait_complete()
        after = "[Unit]\nAfter=%s.service\n" + SLEEPS
        self.write(bystander=SLEEPS, one=after % "called", called=SLEEPS, two=after % "inner", inner=SLEEPS,
                   outer=ONESHOT % "systemctl start inner" +
                   "ExecStop=systemctl -q stop --now inner.service\n")
        self.run(cibs.group("callers", unit("bystander"), unit("two.service"), unit("outer"),
                            unit("one.service"), cibs.primitive("caller-called", "ocf:lab:Neighbour")))
        self.host.run("systemctl", "poweroff", check=False)
        L.wait_until(lambda: self.nothing_failed() or not self.host.running(), 90, "the host to go down")
        self.nothing_failed()
        log = self.host.read(LOG)
        expect("Result of stop operation for bystander " in log, "the cluster did not stop bystander")
        expect("bystander.service no longer waits" not in log, "bystander has lost its order")

    def steps(self):
        steps = [("a cluster forms", self.form),
                 ("servers get a moment to begin and to end", self.pace),
                 ("unit files count without daemon-reload", self.files_on_disk),
                 ("they and the drop-in count for each member of a group", self.shared_reload),
                 ("a stop that has to wait is asked for once", self.waiting_stop),
                 ("a job that has nothing to do is not waited for", self.needless_jobs),
                 ("two resources name one unit", self.two_spellings),
                 ("an order that is added later closes no cycle", self.edited_order),
                 ("only units that a shutdown stops can close a cycle", self.order_follows_other_units),
                 ("the drop-in has three settings", self.settings),
                 ("the cluster's restarts stay below the start limit", self.restarts),
                 ("a unit in a crash loop fails", self.crash_loop),
                 ("a unit that ends just after it is ready fails its start", self.ready_and_dead),
                 ("only upstream looks again at a unit that is ready", self.start_ends_with_job),
                 ("only upstream waits after a main process has gone", self.stop_ends_with_job),
                 ("an agent reloads a unit while the cluster stops", self.reload_while_cluster_stops),
                 ("Restart= of a type with a suffix", self.suffix)]
        if self.stack == "ours":  # upstream fails any start that has to wait for another unit
            steps.append(("a start ends while the cluster stops", self.start_while_cluster_stops))
        steps.append(("no order among the units holds up a poweroff", self.power_off))
        steps.append(("nor does it hold up a call of systemctl", self.power_off_with_callers))
        return [("%s: %s" % (self.stack, name), step) for name, step in steps]

    def report(self):
        return "\n".join(self.host.read(LOG).splitlines()[-20:])


if __name__ == "__main__":
    labtest.main(lambda args: [Habits(stack, args.build) for stack in ("ours", "debian")])
