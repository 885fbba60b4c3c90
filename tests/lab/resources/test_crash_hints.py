#!/usr/bin/env python3
# check: rest long-lab, 300 s
"""A crashed server or a deleted address runs the monitor early, and daily work does not (TAP).

The monitors have an interval of an hour, so each failure that is counted comes from a hint. Pacemaker 2.1.5
runs the same steps, and counts none."""
import os
import time

from lib import cibs
from lib.hosts import cluster, labtest, outages
from lib.hosts import lab as L
from lib.hosts.fenced import OCF_FOLDER, configuration
from lib.tap import expect

HOUR = 3600
QUIET_S = 3  # for a wrong hint to show
WATCHER = "pacemaker-hintd"
# Its server is a sleep. FIND is the command that prints the server's process id.
AGENT = r"""#!/bin/sh
find_server() { FIND; }
case $1 in
meta-data) echo '<resource-agent name="Sleeper"><parameters/><actions/></resource-agent>';;
monitor) find_server >/dev/null || exit 7;;
start)
    echo start >>/run/starts
    find_server >/dev/null || setsid -f sleep 424242 >/dev/null 2>&1
    while [ -e /run/gate ]; do sleep 0.1; done
    until find_server >/dev/null; do sleep 0.1; done;;
stop) while pid=$(find_server); do kill $pid; sleep 0.1; done;;
esac
exit 0
"""
AGENTS = {"Sleeper": "pgrep -xf 'sleep 424242'", "ByParent": "pgrep -P 1 -xf 'sleep 424242'"}
KILL_SLEEPER = "kill -KILL $(%s)" % AGENTS["Sleeper"]
# Its stop sends SIGNAL. Its server answers TERM with the status 1.
INIT_SCRIPT = """#!/bin/sh
case $1 in
start) start-stop-daemon --start --oknodo --background --make-pidfile --pidfile /run/rough \\
           --startas /bin/sh -- -c 'trap "exit 1" TERM; while :; do sleep 0.1; done';;
stop) start-stop-daemon --stop --oknodo --retry ${SIGNAL:-TERM}/5 --remove-pidfile --pidfile /run/rough;;
restart) $0 stop && sleep 1 && $0 start;;
status) start-stop-daemon --status --pidfile /run/rough;;
esac
"""
# Both are "failed" after a TERM
UNITS = {"java": "ExecStart=/bin/sh -c 'trap \"exit 143\" TERM; sleep infinity & wait'",
         "missed": "ExecStart=/bin/sleep infinity\nExecStop=/bin/kill $MAINPID"}


def sleeper(agent="Sleeper", **meta):
    return cibs.primitive("nap", "ocf:lab:" + agent, meta=cibs.hyphenated(meta),
                          ops=outages.operations("nap", HOUR, 20, 60, 20))


class Hints:
    def __init__(self, stack, build):
        self.stack, self.build, self.has_hints = stack, build, stack == "ours"
        self.site = self.host = self.other = self.remote = None

    def set_up(self):
        key = os.urandom(256)

        def prepare(host):
            host.write("/etc/pacemaker/authkey", key)
            for name, find in AGENTS.items():
                host.write(OCF_FOLDER + name, AGENT.replace("FIND", find), 0o755)
            host.write("/etc/init.d/rough", INIT_SCRIPT, 0o755)
            for name, commands in UNITS.items():
                host.write(f"/etc/systemd/system/{name}.service", f"[Service]\n{commands}\n")
        for earlier in L.MADE:
            earlier.down()
        stacks = [self.stack] * 2 + ["ours" if self.has_hints else "debian-remote"]
        self.site = outages.Site(L.new_lab("t-hints", stacks, self.build))
        *self.site.hosts, self.remote = self.site.hosts
        self.host, self.other = self.site.hosts
        self.site.start(prepare)
        prepare(self.remote)
        self.remote.boot()
        self.remote.run("systemctl", "start", "pacemaker_remote")

    def serve(self, name, resource):
        self.site.serve(resource, cibs.location(name, self.host.name, 100))

    def expect_found(self, name, command, host=None):
        """The failure stays."""
        host = host or self.host
        if not self.has_hints:
            self.expect_spared(command, host)
            return
        host.sh(command)
        L.wait_until(lambda: self.site.fail_counts() == {(name, host.name): "1"}, 30, "the failure")
        self.site.wait_rest()

    def expect_spared(self, command, host=None):
        before = self.site.fail_counts()
        (host or self.host).sh(command)
        time.sleep(QUIET_S)
        expect(self.site.fail_counts() == before, f"{command}: {self.site.fail_counts()}")

    def apache_is_killed(self):
        self.serve("web", outages.apache(HOUR))
        for command in "apache2ctl graceful", "apache2ctl restart", "kill -KILL $(pgrep -nx apache2)":
            self.expect_spared(command)
        self.host.run("crm_resource", "--refresh")
        self.site.wait_rest()
        self.expect_found("web", "kill -KILL $(pidof apache2)")
        expect(bool(self.host.pids("apache2")) == self.has_hints, "Apache was not started again")

    def apache_is_restarted_by_hand(self):
        self.serve("web", outages.apache(HOUR))
        self.expect_spared("apache2ctl stop; while pidof apache2; do sleep 0.1; done; sleep 1; "
                           ". /etc/apache2/envvars && apache2 -k start")

    def script_restarts_its_server(self):
        rough = cibs.primitive("rough", "lsb:rough", ops=outages.operations("rough", HOUR, 20, 20, 20))
        for signal in "KILL", "TERM":
            self.serve("rough", rough)
            self.expect_spared(f"SIGNAL={signal} /etc/init.d/rough restart")
        self.serve("rough", rough)
        self.expect_found("rough", "kill -KILL $(cat /run/rough)")

    def server_of_a_unit_gets_term(self):
        for name in UNITS:
            self.serve(name, cibs.primitive(name, "systemd:" + name,
                                            ops=outages.operations(name, HOUR, 20, 20, 20)))
            self.expect_spared(f"kill $(systemctl show -P MainPID {name}); sleep 1; "
                               f"systemctl is-failed {name} && systemctl start {name}")
            self.expect_found(name, f"systemctl kill -s KILL {name}")

    def address_is_deleted(self):
        delete = f"ip address del {cluster.VIP}/24 dev eth0"
        self.serve("ip", outages.address(HOUR))
        self.expect_spared(f"{delete} && {delete.replace('del', 'add')}")
        # as "crm_resource --force-stop" runs it, but slower
        self.host.write("/root/IPaddr2", f"#!/bin/sh\n{delete}; sleep 1\n", 0o755)
        self.expect_spared(f"/root/IPaddr2 stop && {delete.replace('del', 'add')}")
        self.expect_found("ip", delete)

    def link_is_configured_again(self):
        link = "ip link set spare up; ip address add fd77::1/64 dev spare nodad"
        self.host.sh(f"ip link add spare type veth peer name far && ip link set far up && {link}")
        for take_down in "ip link set spare down", "ip address flush dev spare scope global":
            self.serve("ip", outages.address(HOUR, ip="fd77::100", netmask=64, nic="spare"))
            self.expect_spared(f"{take_down}; sleep 1; {link}")
        self.serve("ip", outages.address(HOUR, ip="fd77:0::100", netmask=64, nic="spare"))
        self.expect_found("ip", "ip address del fd77::100/64 dev spare")

    def crash_loop(self):
        """The second crash is on another node, whose executor has seen no failure."""
        self.serve("nap", sleeper(migration_threshold=1))
        self.expect_found("nap", KILL_SLEEPER)
        if self.has_hints:
            self.expect_spared(KILL_SLEEPER, self.other)

    def in_maintenance(self):
        self.serve("nap", sleeper())
        self.host.run("crm_attribute", "-n", "maintenance-mode", "-v", "true")
        self.site.wait_rest()
        self.expect_spared(KILL_SLEEPER)
        self.host.run("crm_attribute", "-n", "maintenance-mode", "-D")

    def on_a_remote_node(self):
        self.site.serve(cibs.primitive("node3", cibs.REMOTE) + sleeper(),
                        cibs.ban("nap", "node1") + cibs.ban("nap", "node2"))
        self.expect_found("nap", KILL_SLEEPER, self.remote)
        self.host.run("crm_resource", "-r", "nap", "--meta", "-p", "target-role", "-v", "Stopped")
        self.site.wait_rest()

    def agent_asks_for_the_parent(self):
        self.serve("nap", sleeper("ByParent"))
        expect(self.site.host_of("nap") and not self.site.fail_counts(), "the start failed")

    def watcher_shows_nothing(self):
        self.serve("nap", sleeper())
        pid, = self.host.pids(WATCHER)
        shown = self.host.sh(f"cd /proc/{pid}; cat cmdline environ | tr '\\0' ' '; readlink cwd fd/*").stdout
        expect(not any(word in shown for word in ("nap", "Sleeper", "OCF", "pipe:", "/lib/pacemaker")), shown)
        self.site.serve("")
        expect(not self.host.pids(WATCHER), "the watcher outlives its server")

    def watcher_is_killed(self):
        self.host.sh("touch /run/gate; : >/run/starts")
        self.host.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                      configuration(sleeper(), cibs.location("nap", self.host.name, 100)))
        L.wait_until(lambda: self.host.out("cat", "/run/starts"), 30, "the start")
        self.host.sh(f"kill -KILL $(pidof {WATCHER}) && sleep 1 && rm /run/gate")
        self.site.wait_rest()
        expect(not self.site.fail_counts(), "the start failed with its watcher")
        self.serve("nap", sleeper())
        server = self.host.sh(AGENTS["Sleeper"]).stdout
        self.expect_spared(f"kill -KILL $(pidof {WATCHER})")
        expect(self.host.sh(AGENTS["Sleeper"]).stdout == server, "the server went with its watcher")

    def turned_off(self):
        self.site.serve("")
        self.host.append("/etc/default/pacemaker", "PCMK_crash_hints=no\n")
        self.host.run("systemctl", "restart", "pacemaker")
        self.site.wait_complete()
        self.serve("service", cibs.group("service", outages.address(HOUR), sleeper()))
        expect(not self.host.pids(WATCHER), "there is a watcher")
        self.expect_spared(f"{KILL_SLEEPER}; ip address del {cluster.VIP}/24 dev eth0")

    def report(self):
        return self.site.report() + self.host.sh("grep -h execd /var/log/pacemaker/*.log | tail -20").stdout

    def steps(self):
        shared = [("the cluster starts", self.set_up),
                  ("Apache is reloaded, and then killed [crash-hints]", self.apache_is_killed),
                  ("Apache is stopped and started by hand", self.apache_is_restarted_by_hand),
                  ("an init script restarts a server that ends badly", self.script_restarts_its_server),
                  ("a unit's server is ended by hand, and started again", self.server_of_a_unit_gets_term),
                  ("an address is deleted", self.address_is_deleted),
                  ("a link is configured again", self.link_is_configured_again),
                  ("a service crashes again on the next node", self.crash_loop),
                  ("a server is killed in maintenance", self.in_maintenance),
                  ("a server is killed on a remote node", self.on_a_remote_node),
                  ("an agent knows its server by its parent", self.agent_asks_for_the_parent)]
        own = [("a watcher shows nothing of its agent", self.watcher_shows_nothing),
               ("a watcher is killed during a start, and after one", self.watcher_is_killed),
               ("a node has turned hints off", self.turned_off)]
        return [(f"{self.stack}: {name}", step) for name, step in shared + (own if self.has_hints else [])]


if __name__ == "__main__":
    labtest.main(lambda args: [Hints(stack, args.build) for stack in ("ours", "debian")])
