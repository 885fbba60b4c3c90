#!/usr/bin/env python3
# check: rest long-lab, 520 s
"""The guide's daily tasks, typed with quorate, the plain tools, crmsh and pcs on its first cluster, and its
page on the status and the log. Each task has its effect, and stops nothing else (TAP)."""
import contextlib
import re
import shutil
from functools import partial

from lib.hosts import cluster, guide, labtest, premises, roots, unpacked
from lib.hosts import lab as L
from lib.hosts.power import PowerSwitch
from lib.tap import expect

TASKS, STATUS = "guide/operation.md", "guide/status.md"
CONF, KEY = "/etc/corosync/corosync.conf", "/etc/corosync/authkey"
PACEMAKER_LOG, COROSYNC_LOG = "/var/log/pacemaker/pacemaker.log", "/var/log/corosync/corosync.log"
# It writes in place: pcs does not see a file that has replaced its own
EDITOR = '#!/bin/sh\ntext=$(sed s/90s/95s/ "$1") && echo "$text" >"$1"\n'
WEBSITE, ALL_ON_ALPHA = ["vip", "web"], object()
CONFIGURATION, MONITOR, ITS_OUTPUT = "cibadmin -Q -o configuration", "crm_mon -1rf", None
BOTH = MONITOR + ";" + CONFIGURATION
# The beginning of a row -> where its effect shows, a pattern, whether that is then found, and what stops.
# Without a pattern, the stops are the whole effect.
EFFECTS = {
    "Show the configuration": (ITS_OUTPUT, r'cidr_netmask(=|" value=")24', True, []),
    "Stop a resource": (MONITOR, r"apache\):\s+Stopped", True, ["web"]),
    "Start it again": (MONITOR, r"apache\):\s+Started node1", True, []),
    "Restart it": (ITS_OUTPUT, None, True, ["web"]),
    "Change a parameter": ("ip address", r"\.101/24", True, WEBSITE),
    "Change a timeout": (CONFIGURATION, 'timeout="90s"', True, []),
    "Use the editor": (CONFIGURATION, 'timeout="95s"', True, []),
    "Add a last member": (MONITOR, r"( +\* )web\s.*\n\1cache\s.*Started node1", True, []),
    "Rename it": (MONITOR, r"( +\* )web\s.*\n\1store\s.*Started node1", True, ["cache"]),
    "Delete it": (CONFIGURATION, '<primitive[^>]* id="store"', False, ["store"]),
    "Move a resource": (BOTH, r"apache\):\s+Started node3(?!(?s:.*)cli-)", True, WEBSITE),
    "Pin it": (BOTH, r"apache\):\s+Started node2(?s:.*)cli-prefer", True, WEBSITE),
    "Hold it": (BOTH, r"apache\):\s+Started node3(?s:.*) end=", True, WEBSITE),
    "Ban it": (MONITOR, r"apache\):\s+Started node1", True, WEBSITE),
    "Clear its pins": (CONFIGURATION, "cli-", False, []),
    "Add a constraint": (CONFIGURATION, "near-node2", True, []),
    "List the constraints": (ITS_OUTPUT, "near-node2", True, []),
    "Delete a constraint": (CONFIGURATION, "near-node2", False, []),
    "Put the cluster in": (MONITOR, "management is DISABLED", True, []),
    "End the cluster's": (MONITOR, "management is DISABLED", False, []),
    "Put a node in maintenance": (MONITOR, "node1: maintenance", True, []),
    "End the node's": (MONITOR, "maintenance", False, []),
    "Put a node in standby": (MONITOR, r"(?m)node1: standby$", True, ALL_ON_ALPHA),
    "End the standby": (MONITOR, "standby", False, []),
    "Show the [status]": (ITS_OUTPUT, "Failed Resource Actions|website +running on node1", True, []),
    "Clear a resource's": (MONITOR, "Failed Resource Actions|fail-count", False, []),
    "Clear a node's": ("stonith_admin --history node2 -V", "reboot", False, []),
}
# What the page says that the message names -> how tutorials cause it
MISTAKES = {
    KEY: "rm " + KEY,
    "logfile": r"sed -i '/^logging/a to_logfile: yes\nlogfile: /var/log/missing/corosync.log' " + CONF,
    "nodelist": "sed -i '/^nodelist/,/^quorum/c quorum {' " + CONF,
}


def type_in_terminal(host, command):
    """crmsh opens an editor, and asks its questions, only in a terminal."""
    return guide.type_at(host, "EDITOR=/root/editor PAGER=cat " + guide.in_terminal(command),
                         "y\n" if guide.ASKS.match(command) else "")


def expect_quoted(heading, output):
    """The output has each line that the page quotes below that heading, with any node for a survivor."""
    section = guide.read(STATUS).split("## " + heading)[1].split("\n## ")[0]
    lines = re.findall(r"(?m)^> ([^`]+?)$", section)
    words = {"...": ".*", "alpha": "node[13]", "beta": "node2", "gamma": "node[13]"}
    missing = [line for line in lines
               if not re.search(r"\s+".join(words.get(w, re.escape(w)) for w in line.split()), output)]
    expect(lines and not missing, "%s is not in:\n%s" % (missing, output[-9000:]))


class Week:
    def __init__(self, args):
        self.lab = L.new_lab("t-weekly", ["ours+shells"] * 4, args.build)
        self.c = cluster.Cluster(self.lab)
        self.delta = self.c.hosts.pop()
        self.alpha, self.beta, _ = self.c.hosts
        guide.install_boards(self.lab.hosts())
        premises.allow_ssh(self.lab)
        self.switch = PowerSwitch(self.lab, guide.POWER_PORT, lambda hosts: None)
        self.status = guide.Recipe(STATUS, self.c.hosts)

    def set_up(self):
        self.c.boot()
        for h in self.c.hosts:
            h.write("/var/www/html/index.html", "<h1>served by %s</h1>\n" % h.name)
        self.alpha.write("/root/editor", EDITOR, 0o755)
        by_hand = guide.Recipe("guide/corosync-conf.md", self.c.hosts)
        by_hand.follow("Write corosync.conf", {"crm_mon": self.c.wait_complete})
        guide.Recipe("guide.md", self.c.hosts).follow("Add fencing and a service")
        self.alpha.sh("crm configure location home website 100: node1 && %s >/root/first.xml" % CONFIGURATION)

    def move_to(self, host):
        """Also undoes all changes of the configuration."""
        self.alpha.sh("crm configure location here website inf: " + host.name)
        self.c.wait_rest()
        self.alpha.sh("cibadmin -R -o configuration -x /root/first.xml")
        self.c.wait_rest()

    def stops(self):
        logs = (h.sh("zcat -f %s*" % PACEMAKER_LOG).stdout for h in self.c.hosts)
        return re.findall(r"Result of stop operation for (\S+)", "".join(logs))

    @contextlib.contextmanager
    def stopping_only(self, resources):
        wanted = sorted(self.stops() + resources)
        self.switch.requests.clear()
        yield
        self.c.wait_rest()
        expect(sorted(self.stops()) == wanted, "stops: %s, not %s" % (sorted(self.stops()), wanted))
        expect(not self.switch.requests, "the power switch was asked for %s" % self.switch.requests)

    def failover(self):
        """Leaves a fencing and a failure for the tasks to clear, and the website on alpha."""
        self.move_to(self.beta)
        self.beta.power_off()
        self.c.wait_page(["node1"])
        self.c.wait_rest()
        for command in self.status.section("The status"):
            expect_quoted("The status", self.status.type(command))
        log = self.status.type(self.status.section("The log of a failover")[0], {r"\balpha\b": self.c.dc()})
        self.beta.wait_booted()
        self.c.start_stack([self.beta])
        self.c.wait_complete()
        self.alpha.sh("crm_resource --fail -r web -N node1")
        L.wait_until(lambda: "Failed Resource Actions" in self.c.mon(), 30, "the failure")
        self.c.wait_rest()
        expect_quoted("The log of a failover", log)

    def task(self, name, commands):
        (where, pattern, found, stopped), = [e for begin, e in EFFECTS.items() if name.startswith(begin)]

        def has_effect(output=""):
            return bool(re.search(pattern, self.alpha.sh(where).stdout if where else output)) == found

        expect(pattern is None or not has_effect(), "the task has nothing to do")
        if stopped is ALL_ON_ALPHA:
            stopped = re.findall(r"\* (\S+)\s+\(.*Started node1", self.c.mon())
        with self.stopping_only(stopped):
            for command in commands:
                output = type_in_terminal(self.alpha, guide.in_the_lab(command, guide.NAMES))
            if pattern is not None:
                L.wait_until(lambda: has_effect(output), 60, "the effect; the command said:\n" + output)

    def corosync_does_not_start(self):
        self.beta.sh("systemctl stop pacemaker corosync && cp -a /etc/corosync /root")
        *looks, start = self.status.section("Corosync does not start")
        for named, mistake in MISTAKES.items():
            self.beta.sh(mistake + " && ! systemctl start corosync")
            said = "".join(self.beta.sh(look.text, check=False).stdout for look in looks)
            expect(named in said and "| `%s` |" % named in guide.read(STATUS), said)
            self.beta.sh("cp -a /root/corosync /etc")
        guide.type_at(self.beta, start.text)
        self.c.wait_complete()
        self.c.wait_rest()

    def rotate_logs(self):
        """With Debian's logrotate. Both daemons go on writing, into the new files."""
        def have(text, *logs):
            return all(text in self.alpha.sh("zcat -f " + log, check=False).stdout for log in logs)

        def log(text):
            self.alpha.run("attrd_updater", "-n", "mark", "-U", text)
            self.alpha.run("corosync-cfgtool", "-R")
            L.wait_until(lambda: have(text, PACEMAKER_LOG) and have("reload", COROSYNC_LOG), 30, "log lines")

        program = unpacked.files(roots.machine_release(), "logrotate") + "/usr/sbin/logrotate"
        shutil.copy(program, self.alpha.path("/usr/sbin"))
        self.alpha.write(CONF, self.alpha.read(CONF).replace(
            "to_syslog: yes", "to_syslog: yes\nto_logfile: yes\nlogfile: " + COROSYNC_LOG))
        self.alpha.run("corosync-cfgtool", "-R")
        with self.stopping_only([]):
            log("before-rotation")
            self.alpha.sh("logrotate --force --state /run/rotated /etc/logrotate.d/corosync "
                          "/etc/logrotate.d/pacemaker")
            expect(have("before-rotation", PACEMAKER_LOG + "-*.gz") and have("reload", COROSYNC_LOG + ".1"),
                   "the copies lack lines")
            expect(not have("before-rotation", PACEMAKER_LOG), "the log was not emptied")
            log("after-rotation")

    def add_node(self):
        self.delta.boot()
        for h in self.lab.hosts():
            h.sh("echo hacluster:secret | chpasswd && systemctl start pcsd")
        self.alpha.sh("pcs host auth node1 node2 node3 -u hacluster -p secret")
        with self.stopping_only([]):
            guide.Recipe("guide/pcs.md", self.c.hosts, {r"\bdelta\b": "node4"}).follow("Add a node")
            self.c.wait_complete([h.name for h in self.lab.hosts()])

    def remove_node(self):
        self.alpha.sh("pcs stonith create power-node4 fence_ipmilan ip=192.168.9.4 pcmk_host_list=node4")
        self.c.wait_rest()
        with self.stopping_only(["power-node4"]):
            guide.Recipe("guide/pcs.md", self.c.hosts, {r"\bdelta\b": "node4"}).follow("Remove a node")
            self.c.wait_complete()
        known = self.alpha.sh(CONFIGURATION + " && crm_node -l && corosync-quorumtool -l").stdout
        expect("node4" not in known, known)

    def steps(self):
        steps = [("the first cluster", self.set_up)]
        for shell, *otherwise in ["quorate", "plain tools"], ["plain tools"], ["crmsh"], ["pcs"]:
            steps.append((shell + ": the status and the log show a failover", self.failover))
            steps += [("%s: %s" % (shell, name), partial(self.task, name, commands))
                      for name, commands in guide.rows(TASKS, shell, *otherwise)]
        return steps + [("corosync says why it does not start", self.corosync_does_not_start),
                        ("logrotate rotates both logs", self.rotate_logs),
                        ("pcs adds a node", self.add_node), ("pcs removes it", self.remove_node)]

    def report(self):
        return self.c.mon()


if __name__ == "__main__":
    labtest.main(Week)
