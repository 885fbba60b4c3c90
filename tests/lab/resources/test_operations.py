#!/usr/bin/env python3
# check: rest long-lab, 400 s
"""Unusual agents, connections and alerts have the same outcome on Quorate and on upstream (TAP).

A cluster of one node and one remote node runs each step, first on Quorate, and then on Pacemaker 2.1.5.
--mix 2 is Pacemaker 3.0.0."""
import os
import re
import time

from lib import cibs
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.hosts.fenced import OCF_FOLDER
from lib.tap import expect

CALLS, ALERTS = "/var/log/calls", "/tmp/alerts"
LOG = "/var/log/pacemaker/pacemaker.log"
KEY = "/etc/pacemaker/authkey"
WHILE = 8 * L.PATIENCE      # seconds after which something counts as not happening
METADATA = """<resource-agent name="Odd"><version>1.1</version>
<parameters><parameter name="level" reloadable="%d"/></parameters>
<actions><action name="reload-agent"/></actions></resource-agent>"""
# Its metadata is in the file /run/metadata. The parameters on_ACTION are commands that an action runs first.
AGENT = """#!/bin/sh
state=/run/${OCF_RESOURCE_INSTANCE%%:*}.state
echo "$OCF_RESOURCE_INSTANCE $1" >>CALLS
sh -c "$(printenv OCF_RESKEY_on_$1)" || exit 1
case $1 in
meta-data) cat /run/metadata;;
monitor) [ -e $state ] || exit 7;;
start) touch $state;;
stop) rm -f $state;;
esac
""".replace("CALLS", CALLS)
PLUGIN = """#!/bin/sh
[ "$1" != --version ] || exit 0
echo "check $*" >>%s
[ -e /run/up ] || exit 2
""" % CALLS
INIT_SCRIPT = ("#!/bin/sh\ncase $1 in start) touch /run/script;; stop) rm -f /run/script;;\n"
               "status) [ -e /run/script ] || exit 3;; esac\n")
ALERT = ('#!/bin/sh\necho "$CRM_alert_rsc $CRM_alert_task status=$CRM_alert_status rc=$CRM_alert_rc '
         'to=$CRM_alert_recipient" >>%s\n' % ALERTS)
INIT_ENV = r"""A=abc#123
B=one\ two # a comment
C="say \"hi\""# another
D=two words
"""


def odd(name, monitor=None, **parameters):
    ops = cibs.op(name, "monitor", **monitor) if monitor else ""
    return cibs.primitive(name, "ocf:lab:Odd", parameters, ops=ops)


class Operations:
    def __init__(self, stack, build):
        self.stack, self.build = stack, build

    def form(self):
        remote_stack = self.stack if self.stack == "ours" else self.stack + "-remote"
        self.cluster = Cluster(L.new_lab("t-operations", [self.stack, remote_stack], self.build))
        self.host, self.far = self.cluster.hosts
        self.key = os.urandom(256)
        L.configure_corosync([self.host])
        for host in self.cluster.hosts:
            host.write(OCF_FOLDER + "Odd", AGENT, 0o755)
            host.write(KEY, self.key)
            host.write(CALLS, "", 0o666)
        self.cluster.boot()
        self.cluster.hosts = [self.host]
        self.set_metadata(reloadable=True)
        self.cluster.form()
        self.option("stonith-enabled", "false")

    def option(self, name, value):
        self.host.run("crm_attribute", "-n", name, "-v", value)
        self.cluster.wait_rest()

    def set_metadata(self, reloadable):
        self.host.run("tee", "/run/metadata", input=METADATA % reloadable)

    def configure(self, *resources):
        section = cibs.element("resources", "".join(resources))
        self.host.run("cibadmin", "-R", "-o", "resources", "-X", section)

    def run(self, *resources):
        self.configure(*resources)
        self.cluster.wait_rest()

    def calls(self, host=None):
        return (host or self.host).read(CALLS).splitlines()

    def forget_calls(self):
        for host in self.host, self.far:
            host.write(CALLS, "", 0o666)

    def entry(self, name):
        """The attributes of an entry of the history, if there is one."""
        text = self.host.run("cibadmin", "-Q", "--xpath", "//lrm_rsc_op[@id='%s']" % name, check=False).stdout
        return dict(re.findall(r'([\w-]+)="([^"]*)"', text))

    def result(self, name):
        L.wait_until(lambda: self.entry(name).get("op-status", "-1") != "-1", 60, "the entry " + name)
        return self.entry(name)["rc-code"], self.entry(name)["op-status"]

    def nothing_failed(self):
        status = self.cluster.mon(self.host)
        expect("Failed" not in status, status)

    def connection(self, monitor=True, server=None):
        name = self.far.name
        ops = cibs.op(name, "start", timeout="100s")
        if monitor:
            ops += cibs.op(name, "monitor", "60s", timeout="60s")
        return cibs.primitive(name, cibs.REMOTE, {"server": server or name}, ops=ops)

    def run_far(self, monitor=True):
        """The resource `app` runs on the remote node."""
        self.far.run("systemctl", "start", "pacemaker_remote")
        self.run(self.connection(monitor))
        self.host.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                      cibs.configuration(odd("app"), cibs.ban("app", self.host.name)))
        L.wait_until(lambda: "app start" in self.calls(self.far), 60, "the start on the remote node")
        self.cluster.wait_rest()

    def clear(self):
        """The connection goes last: without it, nothing would stop the remote node's resource."""
        self.host.run("cibadmin", "-R", "-o", "constraints", "-X", "<constraints/>")
        self.host.run("cibadmin", "-D", "-o", "resources", "-X", '<primitive id="app"/>')
        self.cluster.wait_rest()
        self.run()
        self.host.run("crm_resource", "--cleanup")
        self.cluster.wait_rest()
        self.forget_calls()

    # ---- agents ----

    def link_loop(self):
        self.host.run("ln", "-s", "Loop", OCF_FOLDER + "Loop")
        self.run(cibs.primitive("loop", "ocf:lab:Loop"))
        expect(self.result("loop_last_0") == ("5", "7"), str(self.entry("loop_last_0")))

    def plugin(self):
        self.host.write("/usr/lib/nagios/plugins/check_odd", PLUGIN, 0o755)
        self.configure(cibs.primitive("web", "nagios:check_odd", {"port": 80},
                                      ops=cibs.op("web", "start", timeout="100s")))
        L.wait_until(lambda: self.calls().count("check --port 80") >= 3, 60, "the check to be repeated")
        self.host.run("touch", "/run/up")
        self.cluster.wait_rest()
        self.nothing_failed()

    def init_script_with_secret(self):
        self.host.write("/etc/init.d/script", INIT_SCRIPT, 0o755)
        self.run(cibs.primitive("script", "lsb:script", {"word": "lrm://"}))
        self.host.run("ls", "/run/script")

    def late_metadata(self):
        self.host.sh("mv /run/metadata /run/metadata.later; ln -s Odd %sLate" % OCF_FOLDER)
        late = cibs.primitive("late", "ocf:lab:Late",
                              {"level": 1, "on_start": "mv /run/metadata.later /run/metadata"})
        self.run(late)
        L.wait_until(lambda: "op-force-restart" in self.entry("late_last_0"), 30, "the list in the history")
        self.run(cibs.changed(late, 'value="1"', 'value="2"'))
        expect("late reload-agent" in self.calls() and "late stop" not in self.calls(), str(self.calls()))

    def new_metadata(self):
        self.run(odd("app", level=1))
        expect("app meta-data" in self.calls(), str(self.calls()))
        self.set_metadata(reloadable=False)
        self.host.run("crm_resource", "--restart", "-r", "app")
        self.forget_calls()
        self.run(odd("app", level=2))
        self.set_metadata(reloadable=True)
        expect("app stop" in self.calls() and "app reload-agent" not in self.calls(), str(self.calls()))

    def forced_start(self):
        slow = odd("slow", on_start="sleep 999 1>/dev/null 2>/dev/null")
        self.run(cibs.group("stopped", slow, target_role="Stopped"))
        self.host.run("crm_resource", "--force-start", "-r", "slow", "--timeout", "3s", check=False)
        server = self.host.run("pgrep", "-xf", "sleep 999", check=False).stdout.split()
        expect(server, "the server was killed")
        self.host.run("kill", *server)

    def maintenance_after_failures(self):
        """Two monitors have recovered by themselves, and one still fails."""
        def resource(name, **more):
            return odd(name, {"interval": "1s", **more}, on_monitor="test ! -e /run/%s.fails" % name)

        def monitors_run():
            self.forget_calls()
            L.wait_until(lambda: all(self.calls().count(name + " monitor") > 1 for name in names), 60,
                         lambda: "all monitors: %s" % self.calls())

        names = "ignored", "failing", "unmanaged"
        self.run(resource("ignored", on_fail="ignore"), resource("failing", on_fail="ignore"),
                 resource("unmanaged"))
        self.host.run("crm_resource", "-r", "unmanaged", "--meta", "-p", "is-managed", "-v", "false")
        self.host.run("touch", *("/run/%s.fails" % name for name in names))
        monitors_run()
        self.host.run("rm", "/run/ignored.fails", "/run/unmanaged.fails")
        monitors_run()
        self.host.run("crm_resource", "-r", "unmanaged", "--meta", "-d", "is-managed")
        self.option("maintenance-mode", "true")
        self.option("maintenance-mode", "false")
        expect("unmanaged stop" not in self.calls(), "the healthy service was restarted")
        monitors_run()

    def alerts(self):
        def lines(start):
            return [line for line in self.host.out("cat", ALERTS).splitlines() if line.startswith(start)]

        self.host.write("/usr/local/bin/alert", ALERT, 0o755)
        self.host.run("install", "-o", "hacluster", "/dev/null", ALERTS)
        inner = (cibs.pairs("instance_attributes", "alert-p", {"CRM_alert_recipient": "attribute"}) +
                 cibs.element("recipient", id="recipient", value="recipient"))
        alert = cibs.element("alert", inner, id="alert", path="/usr/local/bin/alert")
        self.host.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                      cibs.configuration("", more=cibs.element("alerts", alert)))
        self.run(cibs.clone("told", odd("noisy", on_notify="false"), notify="true"))
        L.wait_until(lambda: lines("noisy notify"), 30, "the alert of a notification")
        expect(set(lines("noisy notify")) == {"noisy notify status=0 rc=0 to=recipient"}, str(lines("noisy")))
        self.far.run("systemctl", "start", "pacemaker_remote")
        self.run(self.connection())
        self.run(cibs.group("stopped", odd("other"), target_role="Stopped"))
        L.wait_until(lambda: lines(self.far.name + " stop"), 30, "the alert of the stop")
        self.host.run("cibadmin", "-R", "-o", "alerts", "-X", "<alerts/>")
        expect(not lines(self.far.name + " monitor status=1"), str(lines(self.far.name)))

    # ---- the remote node ----

    def refused_start(self, connection):
        """Long before its timeout."""
        self.configure(connection)
        return self.result(self.far.name + "_last_failure_0")

    def other_key(self):
        self.far.write(KEY, os.urandom(256))
        self.far.run("systemctl", "restart", "pacemaker_remote")
        result = self.refused_start(self.connection())
        self.far.write(KEY, self.key)
        self.far.run("systemctl", "restart", "pacemaker_remote")
        expect(result == ("2", "4"), str(result))

    def unknown_name(self):
        result = self.refused_start(self.connection(server="nobody.invalid"))
        expect(result == ("1", "4"), str(result))

    def slow_controller(self):
        self.run_far()
        controller = str(self.host.pids("pacemaker-controld")[0])
        self.host.run("kill", "-STOP", controller)
        self.far.run("systemctl", "stop", "--no-block", "pacemaker_remote")
        time.sleep(22)
        self.host.run("kill", "-CONT", controller)
        L.wait_until(lambda: not self.far.pids("pacemaker-remoted"), 60, "the daemon to end")
        self.far.run("systemctl", "start", "pacemaker_remote")
        expect("app stop" in self.calls(self.far), "the service was left running")

    def short_keepalive(self):
        """With TCP's keep-alive, these times would end an idle connection after a break of 3 s."""
        for host in self.host, self.far:
            host.in_network("sysctl", "-w", *("net.ipv4.tcp_keepalive_%s=1" % name
                                              for name in ("time", "intvl", "probes")))
        self.run_far()
        self.far.cut()
        time.sleep(8)
        self.far.heal()
        self.far.run("crm_attribute", "-n", "still-connected", "-v", "yes", "-l", "reboot")
        self.cluster.wait_rest()
        self.nothing_failed()
        expect("app stop" not in self.calls(self.far), "the service was stopped")

    def no_monitor(self):
        self.run_far(monitor=False)
        self.forget_calls()
        self.far.run("kill", "-KILL", *map(str, self.far.pids("pacemaker-remoted")))
        time.sleep(WHILE)
        self.nothing_failed()
        self.host.run("crm_resource", "-r", "app", "--meta", "-p", "target-role", "-v", "Stopped")
        blamed = self.far.name if self.stack == "ours" else "app"
        L.wait_until(lambda: "fail-count-" + blamed in self.host.read(LOG), 60, "the loss to count")
        if self.stack == "ours":
            L.wait_until(lambda: "app stop" in self.calls(self.far), 60, "the stop on a new connection")
            expect("fail-count-app" not in self.host.read(LOG), "the loss counts against the service")

    def first_process(self):
        """The daemon is process 1 of a namespace, as in a container."""
        self.far.run("systemctl", "stop", "pacemaker_remote")
        self.far.write("/etc/pacemaker/pcmk-init.env", INIT_ENV)
        self.far.run("systemd-run", "-u", "container", "-E", "PCMK_remote_pid1=vars", "-E",
                     "HA_logfile=/var/log/own.log", "unshare", "--pid", "--kill-child", "--mount-proc",
                     "pacemaker-remoted")
        self.run(self.connection())
        orphan = "setsid -f true; env >/run/environment"
        self.host.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                      cibs.configuration(odd("app", on_start=orphan), cibs.ban("app", self.host.name)))
        self.cluster.wait_rest()
        values = re.findall(r"(?m)^[A-D]=.*", self.far.out("cat", "/run/environment"))
        zombies = self.far.run("pgrep", "-r", "Z", "-x", "true", check=False).stdout
        self.clear()
        self.far.run("systemctl", "kill", "-s", "KILL", "container")
        expect(sorted(values) == ["A=abc#123", r"B=one\ two", r'C=say \"hi\"'], str(values))
        expect(not zombies, "an orphan was not reaped")
        expect(self.far.read("/var/log/own.log"), "the log is empty")

    def executor_ends(self):
        self.configure(odd("slow", on_start="until test -e /run/go; do sleep 0.2; done"))
        L.wait_until(lambda: "slow start" in self.calls(), 60, "the start")
        self.forget_calls()
        executor = self.host.pids("pacemaker-execd")[0]
        self.host.run("kill", str(executor))
        L.wait_until(lambda: executor not in self.host.pids("pacemaker-execd"), 60, "the executor to end")
        agents = self.host.run("pgrep", "-f", "Odd start", check=False).stdout
        self.host.run("touch", "/run/go")
        L.wait_until(lambda: "slow monitor" in self.calls(), 90, "the next controller's probe")
        expect(agents, "the agent was killed")

    def steps(self):
        def then_clear(step):
            def both():
                try:
                    step()
                finally:
                    self.clear()
            return both

        everywhere = ("ours", "debian", "debian13")
        steps = [("an agent that is a link to itself is not installed", self.link_loop, everywhere),
                 ("a plug-in's start repeats the check", self.plugin, ("ours", "debian")),
                 ("an init script needs no secret", self.init_script_with_secret, everywhere),
                 ("metadata that comes with the start allows a reload", self.late_metadata, everywhere),
                 ("each start reads the resource's metadata", self.new_metadata, everywhere),
                 ("a forced start that times out leaves its server", self.forced_start, everywhere),
                 ("failed monitors outlast maintenance", self.maintenance_after_failures, ("ours",)),
                 ("alerts of notifications and connections", self.alerts, everywhere),
                 ("another key fails a connection's start at once", self.other_key, everywhere),
                 ("so does an unknown name", self.unknown_name, everywhere),
                 ("a remote daemon waits for a slow controller", self.slow_controller, ("ours", "debian13")),
                 ("the hosts' keep-alive times do not end a connection", self.short_keepalive, everywhere),
                 ("a remote daemon as process 1", self.first_process, everywhere),
                 ("a start outlives its executor", self.executor_ends, everywhere)]
        steps = [("a cluster forms", self.form),
                 *((name, then_clear(step)) for name, step, stacks in steps if self.stack in stacks),
                 ("a lost connection without a monitor counts at its next use", self.no_monitor)]
        return [("%s: %s" % (self.stack, name), step) for name, step in steps]

    def report(self):
        return self.cluster.report()


if __name__ == "__main__":
    labtest.main(lambda args: [Operations(stack, args.build) for stack in ("ours", "debian", "debian13")],
                 usual=2)
