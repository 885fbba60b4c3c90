"""Commands whose result is more than a status and what was stopped, for test_restless.py.

Each function does the same on either cluster, and returns what it has seen."""
import dataclasses
import re
import time

from lib import cibs, faults
from lib.hosts import lab as L
from lib.tap import expect, note

from baseline import MEMBERS, REMOTE

CASES = []      # (name, Case)
STOPPED = {"target-role": "Stopped"}
TELL = """#!/bin/sh
echo "$CRM_notify_recipient $CRM_notify_node $CRM_notify_rsc $CRM_notify_task $CRM_notify_rc" \\
    "$CRM_notify_target_rc $CRM_notify_status $CRM_notify_desc" >>/run/told
"""
LISTING = """#!/bin/sh
case $(cat) in
*action=metadata*) exec fence_lab -o metadata ;;
*action=list*) printf 'p1,alpha\\ngamma delta\\np2,beta,on\\n' ;;
esac
"""


@dataclasses.dataclass
class Case:
    function: object
    expected: object    # of Quorate; None: whatever upstream gives
    row: str            # of doc/differences.md, if upstream may give something else

    def compare(self, twins):
        if self.row:
            expect(not faults.unknown_differences([self.row]), "doc/differences.md has no such row")
        upstream, quorate = twins.on_both(self.function)
        note("upstream: %s\nQuorate: %s" % (upstream, quorate))
        expect(self.expected is None or quorate == self.expected, "expected: %s" % (self.expected,))
        expect(self.row or upstream == quorate, "they differ")


def case(expected=None, row=None):
    def add_case(function):
        CASES.append((function.__name__.replace("_", " "), Case(function, expected, row)))
        return function
    return add_case


def statuses(side, *commands):
    return [side.sh(command)[0] for command in commands]


def add(side, resources="", constraints=""):
    side.first.run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                   cibs.configuration(resources, constraints))
    side.rest()


# ---- crm_mon as a daemon ----

def told(side, pattern):
    lines = side.first.run("cat", "/run/told", check=False).stdout.splitlines()
    return sorted({line for line in lines if re.search(pattern, line)})


def is_told_of_a_restart(side):
    """Until the daemon has connected again, events pass unseen."""
    def once():
        side.first.sh(": >/run/told; crm_resource --restart -r b3")
        return told(side, " b3 start 0")
    L.wait_until(once, 15, "a call of the program")
    side.rest()


@case()
def the_calls_of_an_external_agent_across_restarts_of_pacemaker(side):
    first, seen = side.first, []
    seen += statuses(side, "crm_mon -d -p /run/tell.pid -E /usr/local/bin/tell -e admin")
    first.write("/usr/local/bin/tell", TELL, 0o755)
    try:
        for _ in range(4):
            is_told_of_a_restart(side)
            first.run("systemctl", "restart", "pacemaker")
            side.rest()
        is_told_of_a_restart(side)
        for command in ("crm_resource --restart -r b3", "crm_resource --refresh -r b3",
                        "crm_resource --fail -r b3 -N node2"):
            first.sh(": >/run/told; " + command)
            side.rest()
            # Quorate's controller does not record that a monitor begins
            seen.append([line.lower() for line in told(side, " b3 (?!monitor 193)")])
    finally:
        first.sh("kill $(cat /run/tell.pid)", check=False)
    return seen


@case("644")
def the_mode_of_a_page(side):
    side.first.sh("umask 077; crm_mon -1 --output-as=html --output-to=/run/page")
    return side.first.out("stat", "-c", "%a", "/run/page").strip()


# ---- crm_resource ----

@case((0, False))
def a_wait_sees_an_attribute_that_is_dampened(side):
    add(side, constraints='<rsc_location id="link" rsc="b3"><rule id="link-r" score="-INFINITY">'
        '<expression id="link-e" attribute="cut" operation="defined"/></rule></rsc_location>')
    status, _ = side.sh("attrd_updater -N node2 -n cut -B 1 -d 1s; crm_resource --wait")
    is_there = side.hosts["node2"].run("test", "-e", "/run/twin/s-b3", check=False).returncode == 0
    side.first.run("attrd_updater", "-N", "node2", "-n", "cut", "-D")
    side.rest()
    return status, is_there


@case([0, True, 0, False])
def a_cleanup_needs_the_interval_of_a_recurring_monitor(side):
    def is_listed():
        side.rest()
        return side.view.mon.find("failures/failure") is not None

    side.hosts["node2"].sh("rm /run/twin/s-b3; touch /run/twin/s-b3.unseen")
    L.wait_until(is_listed, 30, "the failure")
    return statuses(side, "crm_resource --cleanup -r b3 -n monitor") + [is_listed()] + statuses(
        side, "crm_resource --cleanup -r b3 -n monitor -I 2s") + [is_listed()]


@case([])
def a_cleanup_finds_a_fail_count_without_a_history(side):
    add(side, cibs.primitive("z", meta=STOPPED),
        "".join(cibs.location("z", node, 0, resource_discovery="never") for node in MEMBERS))
    side.first.run("crm_attribute", "-l", "reboot", "-n", "fail-count-z#start_0", "-v", "3")
    L.wait_until(lambda: side.rest() and side.view.failed(), 30, "the fail count")
    side.first.run("crm_resource", "--cleanup", "-r", "z")
    side.rest()
    return side.view.failed()


@case([105, 102])
def a_remote_node_that_is_not_connected(side):
    add(side, cibs.primitive(REMOTE, "ocf:pacemaker:remote", meta=STOPPED))
    return statuses(side, "crm_resource --refresh -N " + REMOTE, "crm_resource --fail -r b1 -N " + REMOTE)


@case((0, True), row="as-in-3-0")
def the_launcher_is_asked_for_on_a_remote_node(side):
    done = side.hosts["node2"].run("podman", "exec", "box-podman-0", "crmadmin", "-P", check=False)
    note(done.stdout)
    return done.returncode, "pacemaker-remoted is running" in done.stdout


# ---- crm_ticket ----

@case((0, False))
def changes_of_a_ticket_that_are_lost_and_whether_an_election_follows(side):
    since = "@%d" % time.time()
    side.first.sh("crm_ticket -t site --grant --force; for n in $(seq 15); do "
                  "crm_ticket -t site -S a$n -v x & crm_ticket -t site -S b$n -v x & wait; done")
    lost = 30 - side.first.out("crm_ticket", "-t", "site", "--details").count("=x")
    log = side.hosts[side.view.dc()].out("journalctl", "-t", "pacemaker-controld", "--since", since)
    return lost, "S_ELECTION" in log


# ---- stonith_admin ----

@case([0, 0, 70, 0, 0])
def all_levels_of_a_target_are_removed(side):
    seen = statuses(side, "stonith_admin -r ghost -i 1 -v nosuch", "stonith_admin -r ghost -i 2 -v nosuch",
                    "stonith_admin -r ghost -v nosuch", "stonith_admin -d ghost")
    side.first.write("/usr/sbin/fence_listing", LISTING, 0o755)
    side.first.run("stonith_admin", "-R", "yes", "-a", "fence_listing", "-o", "pcmk_host_list=ghost")
    return seen + statuses(side, "stonith_admin -F ghost -t 10; s=$?; stonith_admin -D yes; exit $s")


@case()
def the_targets_of_a_device(side):
    side.first.write("/usr/sbin/fence_listing", LISTING, 0o755)
    return side.sh("stonith_admin -R names -a fence_listing; stonith_admin -s names; stonith_admin -D names")


@case(105)
def a_fencing_waits_for_a_fencer_that_starts(side):
    side.first.run("systemctl", "stop", "pacemaker")
    status, _ = side.sh("(sleep 3; systemctl start pacemaker) & stonith_admin -F ghost -t 10")
    L.wait_until(lambda: side.rest() and MEMBERS[0] in side.view.online(), 60, "the node")
    return status


# ---- crm_node ----

def nodes_of(side):
    return sorted(re.findall(r'uname="(\w+)"', side.first.out("cibadmin", "-Q", "-o", "nodes")))


def removes(side, command):
    """The command stops the cluster on the last node, and has crm_node called at once."""
    try:
        done = side.first.run("sh", "-ec", command, check=False)
        note(done.stdout)
        return done.returncode, nodes_of(side)
    finally:
        side.equip(side.hosts[MEMBERS[-1]])
        side.begin()


@case((0, list(MEMBERS[:-1])))
def pcs_removes_a_node(side):
    for name in MEMBERS:
        side.hosts[name].sh("echo hacluster:secret | chpasswd && systemctl start pcsd")
    side.first.run("pcs", "host", "auth", *MEMBERS, "-u", "hacluster", "-p", "secret")
    return removes(side, "pcs cluster node remove " + MEMBERS[-1])


@case((0, list(MEMBERS[:-1])))
def crmsh_removes_a_node(side):
    return removes(side, "ssh {0} systemctl stop pacemaker corosync; crm node delete {0}".format(MEMBERS[-1]))


@case(([107, 107, 107], list(MEMBERS)), row="remove-member")     # [remove-member]
def a_node_that_runs_is_removed(side):
    try:
        seen = statuses(side, *("crm_node --force --remove " + name for name in ("node3", "NODE3", "3")))
        return seen, nodes_of(side)
    finally:
        side.begin()
