"""For command_cost.py: a lab host for each stack, each a cluster of its own whose only member is node1."""
import re
import time

from lib import cibs
from lib.hosts import cluster
from lib.hosts import lab as L

import command_runner
import stacks
from command_table import TRANSIENT, setting

WORK = "/run/bench"
ANSWERING = ("pacemaker-based", "pacemaker-attrd", "pacemaker-fenced", "pacemaker-controld")
PATIENCE_S = {"file": 4, "live": 30}
VERSION = "cibadmin --query --no-children --xpath /cib"
# By a patch, because a replacement makes upstream's controller join again
RESTORE = f"""cd {WORK}; cibadmin -Q -o configuration >is.xml
for name in is was; do (echo '<cib crm_feature_set="3.16.1">'; cat $name.xml; echo '</cib>') >$name.cib; done
cmp -s is.xml was.xml || crm_diff -u -o is.cib -n was.cib | cibadmin -P -p
cibadmin -Q -o configuration >was.xml"""


class Stack:
    def __init__(self, title, host):
        self.title, self.host, self.version, self.files = title, host, None, {}
        self.daemons, self.corosync, self.is_upstream = [], [], host.stack in stacks.RELEASES
        conf = L.corosync_conf([host], links=1, crypto=None)
        host.write("/etc/corosync/corosync.conf", re.sub(r"(name: node|nodeid: )\d", r"\g<1>1", conf))
        host.write("/var/log/corosync/.keep", "")
        host.write("/usr/sbin/fence_dummy", setting.FENCE_AGENT, 0o755)
        with open(command_runner.__file__) as f:
            host.write("/root/command_runner.py", f.read())
        host.sh(f"hostname node1; mkdir {WORK}")
        self.runner = command_runner.Runner(*host.argv("python3"), path="/root/command_runner.py")
        self.work = f"/proc/{host.leader()}/root{WORK}"

    def write(self, name, text):
        with open(f"{self.work}/{name}", "w") as f:
            f.write(text)

    def ask(self, line, env, limit, daemons=()):
        return self.runner.measure(line=line, env=env, limit=limit, daemons=daemons,
                                   patience=PATIENCE_S["file" if "CIB_file" in env else "live"])

    def help(self, tool):
        return self.host.sh(f"{tool} --help-all || {tool} --help", check=False).stdout

    def on_file(self, line, limit):
        path = WORK + "/cib.xml"
        self.write("cib.xml", self.files[line.part])
        command = re.sub(r"\$CIB(_file)?\b", path, line.command).replace("$T", WORK)
        return self.ask(command, {"CIB_file": path, "CIB_shadow_dir": WORK}, limit)

    def stop(self):
        self.host.sh("systemctl kill --signal=KILL pacemaker; systemctl stop pacemaker corosync; "
                     "rm -f /var/lib/pacemaker/cib/* /run/resource-agents/*", check=False)

    def start(self, configuration):
        cluster.store_cib(self.host, cibs.document(configuration))
        self.host.run("systemctl", "start", "--no-block", "corosync", "pacemaker")

    def fill(self, other_node):
        self.wait_idle()
        self.daemons = [self.host.pids(name)[0] for name in ANSWERING]
        self.corosync = self.host.pids("corosync")
        self.host.run("cibadmin", "-M", "-c", "-o", "status", "-p",
                      input=cibs.element("status", other_node + setting.TICKETS))
        self.host.sh(f"cibadmin -Q -o configuration >{WORK}/was.xml")
        self.restore()

    def wait_idle(self):
        L.wait_until(lambda: "S_IDLE" in self.host.run("crmadmin", "-S", "node1", check=False).stdout, 300,
                     self.title + " to be idle", interval=0.2)

    def restore(self):
        attributes = [f"attrd_updater -n '{name}' -U {value}" for name, value in TRANSIENT.items()]
        tickets = "cibadmin -M -c -o status -X '%s'" % cibs.element("status", setting.TICKETS)
        self.host.sh("\n".join([RESTORE, *attributes, tickets]))
        self.wait_idle()
        self.version = self.host.out(*VERSION.split())

    def on_node(self, line, limit):
        """Each run gets new names, since the attribute manager remembers one."""
        command = re.sub(r"\bnew(?=\d)", f"new{time.monotonic_ns()}-", line.command).replace("$T", WORK)
        return self.ask(command, {}, limit, self.corosync if "corosync-" in command else self.daemons)

    def has_changed(self):
        return self.host.out(*VERSION.split()) != self.version
