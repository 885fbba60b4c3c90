"""One of the two clusters: its hosts and power switch, typing a step on it, and waiting for it to rest."""
import contextlib
import glob
import os
import shutil
import struct
import time
import xml.etree.ElementTree as ET

from lib.hosts import lab as L
from lib.hosts.power import PowerSwitch

import baseline
from baseline import MEMBERS, REMOTE
from step import DC, LAB, Outcome
from view import View

HERE = os.path.dirname(os.path.realpath(__file__))
CLOCK, CLOCK_LIBRARY = "/etc/twin-clock", "/usr/lib/twin-clock.so"
CIB = "/var/lib/pacemaker/cib/cib.xml"
LIMIT = 30 * L.PATIENCE     # seconds for a command, and again for coming to rest
TIMED_OUT = 124
PAUSE = 0.4                 # between two looks
SEPARATOR = "-- 8< --"
LOOK = """exec 2>/dev/null; cibadmin --query; echo '{0}'; crm_mon --output-as=xml --inactive; echo '{0}'
dc=$(crmadmin --dc_lookup --quiet --timeout 2000 2>&1) && crmadmin --status "$dc" --timeout 2000 2>&1
""".format(SEPARATOR)


class Side:
    BOOTED = MEMBERS + (REMOTE,)        # the hosts that have power at first

    def __init__(self, title, lab_name, stacks, build=None):
        """stacks: of the members, and of the remote node."""
        self.title, self.stacks, self.build = title, stacks, build
        self.lab = L.Lab(lab_name)
        self.hosts, self.switch, self.key = {}, None, os.urandom(256)
        self.view = None
        # of the present step
        self.before, self.statuses, self.said, self.first_call, self.began = None, [], "", 0, 0

    # ---- life ----

    def create(self):
        self.lab.down()
        self.lab.create([self.stacks[0]] * len(MEMBERS) + [self.stacks[1]], self.build)
        self.lab.share_disk()
        self.hosts = {host.name: host for host in self.lab.hosts()}
        library = self.lab.dir + "/clock.so"
        L.run("cc", "-O2", "-shared", "-fPIC", "-o", library, HERE + "/wall_clock.c")
        for host in self.hosts.values():
            shutil.copy(library, host.path(CLOCK_LIBRARY))
            self.equip(host)
        self.switch = self.new_switch()

    def new_switch(self):
        return PowerSwitch(self.lab, baseline.PORT, lambda hosts: None)

    def equip(self, host):
        with open(HERE + "/Service") as f:
            host.write("/usr/lib/ocf/resource.d/twin/Service", f.read(), 0o755)
        host.write("/usr/sbin/fence_lab", L.agent("fence_lab"), 0o755)
        host.write("/etc/tmpfiles.d/twin.conf", "d /run/twin\n")
        host.write(baseline.FILE, baseline.configuration())
        for unit in "pacemaker", "pacemaker_remote":
            host.write("/etc/systemd/system/%s.service.d/clock.conf" % unit,
                       "[Service]\nEnvironment=LD_PRELOAD=%s\n" % CLOCK_LIBRARY)
        host.write("/etc/pacemaker/authkey", self.key, 0o640)
        L.run("chroot", host.root, "chgrp", "haclient", "/etc/pacemaker", "/etc/pacemaker/authkey")

    def start_afresh(self, cib=None):
        """Whatever state the hosts are in: cut their power, and start them with this CIB or the baseline."""
        for thread in self.switch.booting:
            thread.join()
        for host in self.hosts.values():
            host.power_off()
        members = [self.hosts[name] for name in MEMBERS]
        L.configure_corosync(members, self.key, cluster_name="twin", extra_totem="    token: 5000\n", links=1)
        for host in members:
            for stored in glob.glob(host.path(os.path.dirname(CIB) + "/*")):
                os.unlink(stored)
            host.write(CIB, cib or baseline.cib(), 0o600)
            L.run("chroot", host.root, "chown", "hacluster:haclient", CIB)
        for host in self.hosts.values():
            host.write(CLOCK, struct.pack("q", 0))
        for name in self.BOOTED:
            self.hosts[name].start()
        for name in self.BOOTED:
            self.hosts[name].wait_booted()
        for host in members:
            host.run("systemctl", "start", "corosync")
        L.wait_until(lambda: all(name in members[0].out("corosync-quorumtool", "-l") for name in MEMBERS), 30,
                     "the ring of " + self.title)
        for host in members:
            host.run("systemctl", "start", "pacemaker")
        self.before = None
        if not self.rest():
            raise L.LabError("%s does not come to rest with the baseline" % self.title)

    def save_logs(self, folder):
        os.makedirs(folder, exist_ok=True)
        ET.ElementTree(self.view.cib).write("%s/%s-cib.xml" % (folder, self.title))
        for name, host in self.hosts.items():
            with contextlib.suppress(FileNotFoundError):
                shutil.copy(host.path("/var/log/pacemaker/pacemaker.log"),
                            "%s/%s-%s.log" % (folder, self.title, name))

    # ---- a step ----

    def type(self, step):
        self.before, self.statuses, self.said = self.view, [], ""
        self.first_call, self.began = len(self.calls()), time.monotonic()
        for node, command in step.commands:
            if node == LAB:
                self.in_lab(*command.split())
            else:
                self.in_shell(self.host(node), command)
        return self.outcome()

    def host(self, name):
        return self.hosts[self.before.dc() if name == DC else name]

    def in_shell(self, host, command):
        try:
            done = host.run("env", "-C", "/root", "LD_PRELOAD=" + CLOCK_LIBRARY, "timeout", "-k", "5",
                            str(LIMIT), "sh", "-ec", command, check=False)
            status, said = done.returncode, done.stdout
        except L.LabError as error:
            status, said = "off", str(error)
        self.statuses.append(status)
        self.said += said

    def in_lab(self, action, name, seconds=None):
        if action == "clock":       # in place, since running programs have it mapped
            for host in self.hosts.values() if name == "all" else [self.host(name)]:
                with open(host.path(CLOCK), "r+b") as f:
                    f.write(struct.pack("q", int(seconds)))
        elif action == "power-off":
            self.switch.cut_power(self.host(name))
        elif not self.host(name).running():
            self.host(name).boot()

    def outcome(self):
        """What the step has led to so far, once the cluster rests."""
        rests = TIMED_OUT not in self.statuses and self.rest()
        calls = self.calls()[self.first_call:]
        disturbed = set()
        for node, service, action, *_ in map(str.split, calls):
            role = self.before.running.get((service, node))
            if role and action in ("stop", "reload-agent") or (role, action) == ("Promoted", "demote"):
                disturbed.add((service, node, action))
        fenced = sorted({name for at, _, name in self.switch.requests if at >= self.began})
        return Outcome(self.statuses, self.said, rests, self.view, calls, disturbed, fenced,
                       self.before.running)

    def calls(self):
        with contextlib.suppress(FileNotFoundError), open(self.lab.shared + "/calls") as f:
            return f.read().splitlines()
        return []

    # ---- looking ----

    def look_at_hosts(self):
        view = View([], [], {}, [])
        for name, host in self.hosts.items():
            leader = host.leader()
            if not leader:
                continue
            view.powered.append(name)
            run = "/proc/%d/root/run" % leader
            unit = "pacemaker_remote" if name == REMOTE else "pacemaker"
            if os.path.lexists("%s/systemd/units/invocation:%s.service" % (run, unit)):
                view.started.append(name)
            for path in sorted(glob.glob(run + "/twin/*")):
                service, _, mark = os.path.basename(path).partition(".")
                if mark == "unseen":
                    view.unseen.append((service, name))
                elif not mark:
                    with open(path) as f:
                        view.running[service, name] = f.read().partition(" ")[0].strip()
        return view

    def look(self):
        """The view, or None if it changes under the look."""
        try:
            view = self.look_at_hosts()
            members = [name for name in view.started if name in MEMBERS]
            if members:
                said = self.hosts[members[0]].run("env", "LD_PRELOAD=" + CLOCK_LIBRARY, "timeout", "20", "sh",
                                                  "-c", LOOK, check=False).stdout
                cib, mon, state = said.split(SEPARATOR + "\n")
                view.cib, view.mon, view.idle = ET.fromstring(cib), ET.fromstring(mon), "S_IDLE" in state
            return view
        except (L.LabError, OSError, ValueError, ET.ParseError):
            return None

    def is_quiet(self, view):
        """The cluster has noticed all that happened, and has nothing to do."""
        if any(thread.is_alive() for thread in self.switch.booting):
            return False
        members = [name for name in view.started if name in MEMBERS]
        if not members:
            return True
        online = view.online()
        knows_members = [name for name in online if name in MEMBERS] == members
        knows_remote = REMOTE in view.powered or REMOTE not in online
        knows_services = not any(view.monitored(*changed) for changed in view.unseen)
        return view.idle and knows_members and knows_remote and knows_services

    def rest(self):
        """Whether two looks in a row find the cluster quiet and unchanged, within the limit."""
        end, last = time.monotonic() + LIMIT, None
        while time.monotonic() < end:
            view = self.look()
            self.view = view or self.view
            now = view and self.is_quiet(view) and (view.version(), view.running, len(self.calls()))
            if now and now == last:
                return True
            last = now
            time.sleep(PAUSE)
        return False
