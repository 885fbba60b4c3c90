"""A cluster in which one operation of each kind is pending on one node, and what harm an event then does.

node1 is the DC. node2 connects the remote node node4. The services prefer the `place`, and otherwise run on
node3. Each is named after the action that waits at the gate of agents/Gated. Three have none: `base`
restarts for a new value after `on-stop` has stopped, `calm` runs at the place, and `afar` on node3."""
import contextlib
import fcntl
import glob
import os
import re
import subprocess
import time
from pathlib import Path

from lib import cibs
from lib.hosts import cluster
from lib.hosts import lab as L
from lib.hosts.fenced import OCF_FOLDER, PORT_A, device
from lib.hosts.power import PowerSwitch

PLACES = {"remote": "node4", "other": "node2", "dc": "node1"}
REFUGE = "node3"
ACTIONS = ("start", "stop", "promote", "demote", "monitor", "probe", "reload-agent", "notify", "migrate_to",
           "migrate_from")
PLANNED_STOPS = {"base", "on-stop", "on-migrate-to", "on-migrate-from"}
LASTS = 12      # seconds for which the operations go on after the event
IDLE_LOOKS = 5      # in a row, after which a cluster counts as at rest in a wrong state
# No wait of a test is as long as an operation's timeout, and the machine's load throttles nothing
TIMEOUT, SOON = "900s", 180
OPTIONS = {"stonith-enabled": "true", "symmetric-cluster": "false", "load-threshold": "9000%",
           "node-action-limit": "32", "dc-deadtime": "20s"}


def name_of(action):
    return "on-" + action.replace("_", "-")


def service(name, gate=None, meta=None, monitor="60s", **params):
    return cibs.primitive(name, "ocf:lab:Gated", {"value": "old", "level": "old", "gate": gate, **params},
                          meta, monitor and cibs.op(name, "monitor", monitor))


def services(changed):
    """Before and after the change that begins the operations"""
    new = "new" if changed else "old"

    def gated(action, **more):
        return service(name_of(action), action, **more)

    def promotable(action, promoted):
        return cibs.clone(name_of(action) + "-set", gated(action, monitor=""), promotable="true", clone_max=1,
                          target_role="Promoted" if promoted else "Unpromoted")

    return [service("calm"), service("afar"), service("base", value=new), gated("stop"),
            gated("start", meta={"target-role": "Started" if changed else "Stopped"}),
            promotable("promote", changed), promotable("demote", not changed), gated("monitor", monitor="4s"),
            gated("reload-agent", level=new),
            cibs.clone("on-notify-set", gated("notify"), notify="true", clone_max=2 if changed else 1),
            gated("migrate_to", meta={"allow-migrate": "true"}),
            gated("migrate_from", meta={"allow-migrate": "true"}), *[gated("probe")] * changed]


def configuration(place, changed, options):
    def allow(name, node, score):
        return cibs.location(name, node, score, resource_discovery="exclusive")

    at_refuge = ("afar", "on-migrate-to" if changed else "on-migrate-from")
    constraints = [allow("switch", "node1", 2), allow("switch", REFUGE, 1), allow("node4", "node2", 2),
                   allow("node4", REFUGE, 1), cibs.order("base", "on-stop")]
    for name in (re.search(r'id="([^"]*)"', xml)[1] for xml in services(changed)):
        constraints += [allow(name, place, 100), allow(name, REFUGE, 200 if name in at_refuge else 10)]
    for name in "on-promote-set", "on-demote-set":
        constraints += [cibs.location(name, node, 50, id=f"{name}-{node}-role", role="Promoted")
                        for node in (place, REFUGE)]
    ops = (("monitor", "5s"), ("start",), ("stop",))
    resources = [device("switch", ipport=PORT_A, pcmk_host_list="node1 node2 node3 node4"),
                 cibs.primitive("node4", cibs.REMOTE,
                                ops="".join(cibs.op("node4", *op, timeout="30s") for op in ops)),
                 *services(changed)]
    defaults = cibs.element("op_defaults", cibs.pairs("meta_attributes", "ops", {"timeout": TIMEOUT}))
    return cibs.configuration("".join(resources), "".join(constraints), {**OPTIONS, **options}, more=defaults)


def wanted():
    """{service: its copies, each as "VALUE ROLE LEVEL"}, without the clone that runs on two nodes"""
    usual = {name: ["old started old"] for name in ("calm", "afar", *map(name_of, ACTIONS))}
    del usual["on-notify"]
    return {**usual, "base": ["new started old"], "on-promote": ["old promoted old"],
            "on-reload-agent": ["old started new"]}


class Switch(PowerSwitch):
    def cut_power(self, host):
        super().cut_power(host)
        with open(os.path.join(self.lab.shared, "calls"), "a") as calls:
            print("all off", host.name, "-", file=calls)

    def boot(self, host):
        """A fenced host stays off."""


class PendingCluster:
    def __init__(self, stacks, build, name, place):
        self.lab = L.new_lab(name, stacks, build)
        self.shared = Path(self.lab.share_disk())
        self.c = cluster.Cluster(self.lab)
        self.dc, self.host, self.refuge, self.remote = self.c.hosts
        self.place = self.c.by_name(PLACES[place])
        self.switch = Switch(self.lab, PORT_A, None)
        self.gate = self.lab.cleanup.enter_context(open(self.shared / "gate", "w"))
        self.options, self.wanted, self.commands, self.missed = {}, wanted(), {}, set()

    # ---- steps ----

    def create(self, builds=None):
        """The first node runs Pacemaker alone until it is the DC.

        builds: {name of a host: another build for it}"""
        members, key = self.c.hosts[:3], os.urandom(256)
        L.configure_corosync(members, links=1, extra_totem="    token: 10000\n")
        for host in self.c.hosts:
            host.write("/etc/pacemaker/authkey", key)
            host.write("/usr/sbin/fence_lab", L.agent("fence_lab"), 0o755)
            host.write(OCF_FOLDER + "Gated", L.agent("Gated"), 0o755)
        self.c.boot()
        for name, build in (builds or {}).items():
            self.c.by_name(name).replace_stack(build)
        cluster.store_cib(self.dc, cluster.FIRST_CIB)
        for host in members:
            host.run("systemctl", "start", "--no-block", "corosync")
        self.c.start_stack([self.dc])
        self.remote.run("systemctl", "start", "--no-block", "pacemaker_remote")
        L.wait_until(lambda: self.c.online(self.dc), 90, "the first node to become the DC", 2)
        self.c.start_stack(members)
        L.wait_until(lambda: len(self.c.online(self.dc)) == len(members), 90, "the nodes to join", 2)
        self.configure(changed=False)
        L.wait_until(lambda: len(self.copies()) == len(self.wanted) - 2 and self.is_idle(), 180,
                     lambda: "the services to start:\n" + self.c.mon(), 2)

    def configure(self, changed):
        self.dc.run("cibadmin", "-M", "-c", "-o", "configuration", "-p",
                    input=configuration(self.place.name, changed, self.options))

    def begin_operations(self):
        def waiting():
            return {path.name.partition(".")[2] for path in self.shared.glob("waits.*")}

        fcntl.flock(self.gate, fcntl.LOCK_EX)
        (self.shared / ("place." + self.place.name)).touch()
        self.before = len(self.calls())
        self.configure(changed=True)
        with contextlib.suppress(L.LabError):
            L.wait_until(lambda: len(waiting()) == len(ACTIONS), 40, "the operations to begin", 1)
        return [action for action in ACTIONS if name_of(action) in waiting()]

    @staticmethod
    def let_operations_last():
        time.sleep(LASTS)

    def open_gate(self):
        fcntl.flock(self.gate, fcntl.LOCK_UN)

    def type(self, command):
        """A command that need not end before the operations do."""
        self.commands[command] = subprocess.Popen(self.dc.argv("sh", "-c", command), stdin=subprocess.DEVNULL,
                                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def expect_soon(self, condition, harm):
        """The lab's waits are more patient, and would outlast the operations' timeout."""
        end = time.monotonic() + SOON
        while not condition():
            if time.monotonic() > end:
                self.missed.add(harm)
                return
            time.sleep(2)

    # ---- what runs ----

    def calls(self):
        return [line.split() for line in (self.shared / "calls").read_text().splitlines()]

    def copies(self):
        found = {}
        for host in self.c.up_hosts():
            for path in glob.glob(f"/proc/{host.leader()}/root/run/gated.*"):
                _, name, value = os.path.basename(path).split(".")
                with contextlib.suppress(OSError):
                    found.setdefault(name, []).append(value + " " + Path(path).read_text().strip())
        found.pop("on-notify", None)
        return found

    def ran_twice(self):
        """On two nodes. A copy with an old value on the same node shows in copies()."""
        running, twice = set(), set()
        for name, action, node, value in self.calls():
            if action == "off":
                running = {copy for copy in running if copy[1] != node}
            elif action in ("stop", "migrate_to"):
                running.discard((name, node, value))
            elif action in ("start", "migrate_from") and name != "on-notify":
                running.add((name, node, value))
                twice |= {name} if len({copy[1] for copy in running if copy[0] == name}) > 1 else set()
        return twice

    def has_started(self, name):
        return [name, "start"] in (call[:2] for call in self.calls()[self.before:])

    def is_idle(self):
        script = 'crmadmin -t 5000 -S "$(timeout 6 crmadmin -D -q)"'
        return "S_IDLE" in self.refuge.sh(script, check=False).stdout

    def harm(self):
        """Opens the gate, and waits for the cluster's rest."""
        def rests():
            looks.append(self.is_idle())
            return looks[-1] and self.copies() == self.wanted or looks[-IDLE_LOOKS:] == [True] * IDLE_LOOKS

        looks = []
        self.open_gate()
        self.expect_soon(rests, "no rest")
        copies = self.copies()
        status = self.refuge.run("cibadmin", "-Q", "-o", "status", check=False).stdout
        stopped = {call[0] for call in self.calls()[self.before:] if call[1] == "stop"}
        return {*self.missed, *("twice " + name for name in self.ran_twice()),
                *(f"wrong {name}: {copies.get(name)}" for name in {*copies, *self.wanted}
                  if copies.get(name) != self.wanted.get(name)),
                *("fenced " + name for _, action, name in self.switch.requests if action != "on"),
                *("stopped " + name for name in stopped - PLANNED_STOPS),
                *("counted " + name for name in re.findall(r'name="fail-count-([^#"]*)', status)),
                *("failed " + command for command, run in self.commands.items() if run.wait(200) != 0)}
