"""A cluster that is not at rest, or on which not everything succeeds: its services, and what troubles it."""
import collections
import contextlib
import os
import shlex
import shutil
import time

from lib import cibs
from lib.hosts import lab as L
from lib.hosts import premises

import baseline
from baseline import MEMBERS, primitive
from side import PAUSE, Side

BYSTANDER = "a1"
FILE = "/root/restless.xml"
BOX = cibs.bundle("box", '<podman image="lab:latest"/><network ip-range-start="10.77.0.120" '
                  'host-interface="eth0" host-netmask="24"/>' + primitive("d1"))
ACLS = """<acls><acl_role id="operate"><acl_permission id="all" kind="read" xpath="/cib"/>
<acl_permission id="resources" kind="write" xpath="/cib/configuration/resources"/>
<acl_permission id="constraints" kind="write" xpath="/cib/configuration/constraints"/>
<acl_permission id="secret" kind="deny" xpath="//nvpair[@name='ipport']"/></acl_role>
<acl_target id="guest"><role id="operate"/></acl_target></acls>"""
PENDING = "-1"

# statuses: of the commands. stopped: "SERVICE@NODE" of each stop of what ran, and "... demoted". down: what
# ran before and does not afterwards. left: what the commands have left in the configuration.
Result = collections.namedtuple("Result", "statuses stopped down left said")


def configuration():
    """c1 depends on b1, and c6 on the promoted role of a2."""
    def blocking(name):
        return cibs.changed(primitive(name), "</operations>",
                            cibs.op(name, "stop", on_fail="block", timeout="60s") + "</operations>")

    switch = {"ipport": baseline.PORT, "pcmk_host_list": " ".join(MEMBERS)}
    resources = [
        cibs.primitive("power", "stonith:fence_lab", switch),
        primitive(BYSTANDER), blocking("b1"), primitive("c1"), primitive("c6"),
        cibs.group("b4", blocking("b2"), primitive("b3")),
        cibs.clone("c2-clone", blocking("c2"), interleave="true"),
        cibs.clone("e-clone", cibs.group("e", primitive("e1"), primitive("e2")), interleave="true"),
        cibs.clone("a2-clone", primitive("a2", promotable=True), promotable="true"), BOX]
    constraints = [cibs.location(None, node, score, id="home-%s-%s" % (letter, node),
                                 rsc_pattern="^(%s[13-9]$|%s)" % (letter, "power" if letter == "a" else "$"))
                   for letter, scores in baseline.SCORES.items() for node, score in zip(MEMBERS, scores)]
    constraints += [cibs.order("b1", "c1"),
                    cibs.order("a2-clone", "c6", first_action="promote", then_action="start"),
                    cibs.location("box", MEMBERS[1], 200), cibs.location("box", MEMBERS[0], 100)]
    defaults = cibs.element("op_defaults", cibs.pairs("meta_attributes", "op-options", {"timeout": "60s"}))
    options = {**baseline.OPTIONS, "enable-acl": "true", "load-threshold": "10000%",
               "node-action-limit": "16"}
    return cibs.configuration("".join(resources), "".join(constraints), options, cibs.members(MEMBERS),
                              defaults + ACLS)


class RestlessSide(Side):
    BOOTED = MEMBERS

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.first_view, self.user = None, None

    def equip(self, host):
        super().equip(host)
        host.write("/usr/local/bin/podman", L.agent("podman"), 0o755)
        host.write(FILE, cibs.document(configuration()))
        daemon = "/usr/sbin/pacemaker-remoted"
        if not os.path.exists(host.path(daemon)):       # a container's image has it
            shutil.copy(self.hosts[baseline.REMOTE].path(daemon), host.path(daemon))

    def create(self):
        super().create()
        premises.allow_ssh(self.lab)
        for host in self.hosts.values():
            L.run("chroot", host.root, "useradd", "-m", "-G", "haclient", "guest")
        self.begin()

    def begin(self):
        self.drop_habits()
        self.start_afresh(cibs.document(configuration()))
        L.wait_until(lambda: self.rest() and "c6" in self.active() and "d1" in self.active(), 60,
                     lambda: "all services of %s; there are %s" % (self.title, self.view.shown()))
        self.first_view = self.view

    @property
    def first(self):
        return self.hosts[MEMBERS[0]]

    def active(self):
        return collections.Counter(name for name, _, _ in self.view.shown())

    def habit(self, service, action, script):
        for node in MEMBERS:
            with open("%s/habits/%s.s-%s.%s" % (self.lab.shared, node, service, action), "w") as f:
                f.write(script)

    def drop_habits(self, pattern=""):
        folder = self.lab.shared + "/habits"
        os.makedirs(folder, exist_ok=True)
        for name in os.listdir(folder):
            if pattern in name:
                os.unlink(os.path.join(folder, name))

    def is_quiet(self, view):
        """The bystander may fail all the time, so that the DC is never idle."""
        if not os.path.exists("%s/habits/%s.s-%s.monitor" % (self.lab.shared, MEMBERS[0], BYSTANDER)):
            return super().is_quiet(view)
        planned = self.first.run("crm_simulate", "--live-check", "--run", check=False).stdout
        lines = planned.partition("Transition Summary:")[2].splitlines()
        return all(BYSTANDER in line for line in lines if "*" in line) and not any(
            op.get("op-status") == PENDING and not op.get("id").startswith(BYSTANDER)
            for op in view.cib.iter("lrm_rsc_op"))

    def rest(self):
        def facts():
            view = self.look()
            self.view = view or self.view
            if not view or not self.is_quiet(view):
                return None
            return [shown for shown in view.shown() if shown[0] != BYSTANDER], self.calls()

        end, last = time.monotonic() + 60 * L.PATIENCE, None
        while time.monotonic() < end:
            now = facts()
            if now and now == last:
                return True
            last = now
            time.sleep(PAUSE)
        return False

    def calls(self):
        return [line for line in super().calls() if line.split()[1] != "s-" + BYSTANDER]

    def sh(self, command):
        """Its status, and what it has printed."""
        if self.user:
            command = "runuser -u %s -- sh -c %s" % (self.user, shlex.quote("PATH=/usr/sbin; " + command))
        done = self.first.run("timeout", "-k", "5", str(40 * L.PATIENCE), "sh", "-c", command, check=False)
        return done.returncode, done.stdout

    def attempt(self, commands):
        """Types each command when the cluster has done what it can."""
        ran, was_active = {(name, node) for name, node, _ in self.view.shown()}, self.active()
        ran |= {("d1", node) for name, node in ran if name == "box-podman-0"}
        first_call, configured, answers = len(self.calls()), set(self.view.configuration()), []
        for command in commands:
            answers.append(self.sh(command))
            self.rest()
        stopped = {"%s@%s%s" % (service[2:], node, " demoted" * (action == "demote"))
                   for node, service, action, *_ in map(str.split, self.calls()[first_call:])
                   if action in ("stop", "demote") and (service[2:], node) in ran}
        left = [line.strip() for line in self.view.configuration()
                if line not in configured and line.split()[0] in ("nvpair", "rsc_location")]
        return Result([status for status, _ in answers], sorted(stopped),
                      sorted(set(was_active - self.active()) - {BYSTANDER}), left,
                      "".join(said for _, said in answers))

    def mend(self):
        """Back to the first configuration, without failures."""
        if self.view.configuration() != self.first_view.configuration():
            for section in "constraints", "resources":
                self.first.sh("CIB_file={0} cibadmin -Q -o {1} | cibadmin -R -o {1} -p".format(FILE, section))
        if any(name != BYSTANDER for name, _ in self.view.failed()):
            self.first.run("crm_resource", "--cleanup")
        self.rest()


# ---- troubles: each lasts for a block ----

@contextlib.contextmanager
def nothing(side):
    yield


def habit(service, action, script):
    @contextlib.contextmanager
    def trouble(side):
        side.habit(service, action, script)
        try:
            yield
        finally:
            side.drop_habits(".s-%s." % service)
    return trouble


def failing(service, action):
    return habit(service, action, "exit 1")


@contextlib.contextmanager
def bystander_fails(side):
    side.habit(BYSTANDER, "start", "sleep 3")
    with failing(BYSTANDER, "monitor")(side):
        L.wait_until(lambda: "fail-count-" + BYSTANDER in side.first.out("cibadmin", "-Q"), 30, "a failure")
        yield
    side.first.run("crm_resource", "--cleanup")


@contextlib.contextmanager
def node_is_off(side):
    last = side.hosts[MEMBERS[-1]]
    last.run("systemctl", "stop", "pacemaker", "corosync")
    side.rest()
    try:
        yield
    finally:
        last.run("systemctl", "start", "corosync", "pacemaker")


@contextlib.contextmanager
def partial_view(side):
    """To this user, the parameters of the fence device seem to have changed."""
    side.user = "guest"
    try:
        yield
    finally:
        side.user = None
