#!/usr/bin/env python3
# check: rest long-lab, 600 s
"""Rows of doc/differences.md, shown on a cluster of upstream and on one of Quorate (TAP).

Each function does the same on either cluster, and returns what it has seen. For a row that acts, another
function shows that it does nothing in the ordinary case beside its own."""
import functools
import re
import sys
import time

from lib import cibs, faults
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.tap import expect, run_steps

from baseline import MEMBERS
from routines import CONF, STATE
from twins import Twins

CASES = []      # (name of the row, function, what upstream and Quorate must return)
WHILE = 5 * L.PATIENCE      # seconds after which something counts as not happening
READER = """<acls><acl_role id="reader"><acl_permission id="all" kind="read" xpath="/cib"/></acl_role>
<acl_target id="guest"><role id="reader"/></acl_target></acls>"""
OPERATOR = READER.replace("</acl_role>", '<acl_permission id="status" kind="write" xpath="/cib/status"/>'
                          "</acl_role>")
AUTHOR = OPERATOR.replace("/cib/status", "/cib/configuration/resources")
FAILING_UNIT = "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'echo out of ink; sleep 0.5; exit 1'\n"


def row(name, upstream, quorate):
    def register_row(function):
        CASES.append((name, function, [upstream, quorate]))
        return function
    return register_row


def beside(name, both):
    return row(name, upstream=both, quorate=both)


def actions_since(side, call):
    return [line.split()[2] for line in side.calls()[call:] if line.split()[2] != "monitor"]


def members(side):
    return [side.hosts[name] for name in MEMBERS]


def happens(condition):
    end = time.monotonic() + WHILE
    while not condition() and time.monotonic() < end:
        time.sleep(0.2)
    return bool(condition())


def succeeds(host, *command):
    return host.run(*command, check=False).returncode == 0


def systemctl(verb, hosts):
    for unit in ("corosync", "pacemaker")[::1 if verb == "start" else -1]:
        for host in hosts:
            host.run("systemctl", verb, unit)


def has_dc(host):
    return 'current_dc present="true"' in host.run("crm_mon", "--output-as=xml", check=False).stdout


@row("two-node-ignored", upstream=True, quorate=False)
def one_of_three_has_quorum(side):
    systemctl("stop", members(side))
    first = members(side)[0]
    first.run("sed", "-i", r"s/^quorum {/&\n two_node: 1\n wait_for_all: 0/", CONF)
    first.run("systemctl", "start", "corosync")
    return happens(lambda: re.search(r"Quorate: +Yes", first.run("corosync-quorumtool", check=False).stdout))


@row("conf-warnings", upstream=False, quorate=True)
def a_misspelt_key_is_named(side):
    first = members(side)[0]
    first.run("sed", "-i", r"s/^totem {/&\n tokn: 9000/", CONF)
    return "tokn" in first.out("corosync", "-t")


@row("reload-names-nodes", upstream=(0, False), quorate=(0, True))
def status_of_a_reload_and_whether_it_names_a_node_that_refused(side):
    first, second, _ = members(side)
    second.sh("echo '}' >>" + CONF)
    done = first.run("corosync-cfgtool", "-R", check=False)
    return done.returncode, "Node 2" in done.stdout


def has_early_dc(side, *edit):
    """edit: of the stored CIBs, for sed"""
    first = members(side)[0]
    first.run("crm_attribute", "-n", "dc-deadtime", "-v", "1h")
    systemctl("stop", members(side))
    for host in members(side) if edit else ():
        host.run("sed", "-i", *edit, "/var/lib/pacemaker/cib/cib.xml")
        host.run("rm", "-f", "/var/lib/pacemaker/cib/cib.xml.sig")
    systemctl("start", members(side))
    return happens(lambda: has_dc(first))


@row("early-election", upstream=False, quorate=True)
def the_first_dc_is_elected_before_the_deadtime(side):
    return has_early_dc(side, 's|<nvpair[^>]*name="dc-version"[^>]*/>||')


@beside("early-election", both=False)
def a_later_dc_is_elected_before_the_deadtime(side):
    return has_early_dc(side)


@row("change-waits", upstream=(0, False), quorate=(0, True))
def status_of_a_change_on_one_disk_and_whether_it_warns(side):
    first, *others = members(side)
    for host in others:
        host.run("kill", "-STOP", *map(str, host.pids("pacemaker-based")))
    done = first.run("crm_attribute", "-n", "lonely", "-v", "1", check=False)
    return done.returncode, "durable" in done.stdout


@row("agent-output", upstream=(True, False), quorate=(True, True))
def a_failure_is_recorded_and_whether_another_node_has_its_words(side):
    first, second, _ = members(side)
    second.run("cibadmin", "-M", "-c", "-o", "configuration", "-X", cibs.configuration(
        cibs.primitive("a9", "ocf:heartbeat:symlink", {"link": "/srv/gone/link", "target": "/etc"})))
    has_failed = happens(lambda: re.search("a9.start.* on " + first.name, second.out("crm_mon", "-1")))
    return has_failed, "No such file" in second.out("crm_resource", "--why", "-r", "a9")


@beside("agent-output", both=(True, False))
def the_line_of_a_unit_is_in_the_journal_and_whether_in_the_cib(side):
    first, second, _ = members(side)
    first.write("/etc/systemd/system/printer.service", FAILING_UNIT)
    first.run("systemctl", "daemon-reload")
    second.run("cibadmin", "-M", "-c", "-o", "configuration", "-X", cibs.configuration(
        cibs.primitive("a9", "systemd:printer"),
        cibs.location("a9", first.name, 100, resource_discovery="exclusive")))
    L.wait_until(lambda: "a9_last_failure_0" in second.out("cibadmin", "-Q"), 60, "the failure")
    return ("out of ink" in first.out("journalctl", "--unit", "printer"),
            "out of ink" in second.out("cibadmin", "-Q"))


@row("cib-merge", upstream=False, quorate=True)
def a_change_with_quorum_outlasts_more_changes_without(side):
    first, second, third = members(side)
    first.run("crm_attribute", "-n", "stonith-enabled", "-v", "false")
    systemctl("stop", [third])
    first.run("crm_attribute", "-n", "by-majority", "-v", "1")
    systemctl("stop", [first, second])
    systemctl("start", [third])
    L.wait_until(lambda: has_dc(third), 60, "a DC")
    for number in range(5):
        third.run("crm_attribute", "-n", "by-minority", "-v", str(number))
    systemctl("start", [first, second])
    expect(side.rest(), "the cluster does not come to rest")
    return succeeds(third, "crm_attribute", "-n", "by-majority", "-G")


def give_guest(side, acls):
    first = members(side)[0]
    for host in members(side):
        host.sh("id guest || useradd -m -G haclient guest")
    first.run("cibadmin", "--create", "-o", "configuration", "-X", acls)
    first.run("crm_attribute", "-n", "enable-acl", "-v", "true")


def changes_an_attribute(side, acls):
    first = members(side)[0]
    give_guest(side, acls)
    first.run("attrd_updater", "-n", "load", "-U", "1")
    expect(side.rest(), "the cluster does not come to rest")
    first.run("runuser", "-u", "guest", "--", "attrd_updater", "-n", "load", "-U", "9", check=False)
    return happens(lambda: 'value="9"' in first.run("attrd_updater", "-n", "load", "-Q", check=False).stdout)


@row("status-needs-rights", upstream=True, quorate=False)
def a_reader_changes_an_attribute(side):
    return changes_an_attribute(side, READER)


@beside("status-needs-rights", both=True)
def a_user_who_may_write_the_status_changes_an_attribute(side):
    return changes_an_attribute(side, OPERATOR)


def cleans_up(side, acls, commands):
    """The exit status of each command after a failure of b1, and whether the fail count goes."""
    first, second, _ = members(side)

    def has_count():
        return "fail-count-b1" in first.out("cibadmin", "-Q")

    give_guest(side, acls)
    seen = []
    for command in commands:
        expect(side.rest(), "the cluster does not come to rest")
        first.run("crm_resource", "--fail", "-r", "b1", "-N", second.name)
        L.wait_until(has_count, 60, "the failure")
        expect(side.rest(), "the cluster does not come to rest")
        status = first.run("runuser", "-u", "guest", "--", *command.split(), check=False).returncode
        seen.append((status, happens(lambda: not has_count())))
    return seen


@row("status-needs-rights", upstream=[(0, True)], quorate=[(4, False)])
def status_of_a_cleanup_by_a_reader_and_whether_the_count_goes(side):
    return cleans_up(side, READER, ["crm_resource --cleanup -r b1"])


@beside("status-needs-rights", both=[(0, True)] * 3)
def a_user_who_may_write_the_resources_cleans_up(side):
    return cleans_up(side, AUTHOR, ["crm_resource --cleanup", "pcs resource cleanup b1",
                                    "crm resource refresh b1"])


@beside("expired-failure", both=[])
def what_is_done_when_a_recovered_failure_expires(side):
    first, second, _ = members(side)
    second.sh("rm {0}; touch {0}.unseen".format(STATE + "s-b1"))
    L.wait_until(lambda: succeeds(second, "test", "-e", STATE + "s-b1"), 60, "the recovery")
    expect(side.rest() and "fail-count-b1" in first.out("cibadmin", "-Q"), "no failure is recorded")
    call = len(side.calls())
    first.run("crm_resource", "-r", "b1", "--meta", "-p", "failure-timeout", "-v", "2s")
    L.wait_until(lambda: "fail-count-b1" not in first.out("cibadmin", "-Q"), 60, "the failure to expire")
    expect(side.rest(), "the cluster does not come to rest")
    return actions_since(side, call)


@row("clock-back", upstream=False, quorate=True)
def a_failure_is_recovered_after_the_clocks_were_set_back(side):
    first = members(side)[0]
    side.in_lab("clock", "all", 3600)
    first.run("crm_resource", "--refresh", "-r", "b1")
    expect(side.rest(), "the cluster does not come to rest")
    side.in_lab("clock", "all", 0)
    holder = next(host for host in side.hosts.values() if succeeds(host, "test", "-e", STATE + "s-b1"))
    holder.sh("rm {0}; touch {0}.unseen".format(STATE + "s-b1"))
    L.wait_until(lambda: not succeeds(holder, "test", "-e", STATE + "s-b1.unseen"), 30, "the monitor")
    return happens(lambda: any(succeeds(host, "test", "-e", STATE + "s-b1") for host in side.hosts.values()))


@beside("clock-back", both=[])
def what_is_done_when_the_clocks_are_set_back_and_nothing_fails(side):
    first = members(side)[0]
    side.in_lab("clock", "all", 3600)
    first.run("crm_resource", "--refresh", "-r", "b1")
    expect(side.rest(), "the cluster does not come to rest")
    call = len(side.calls())
    side.in_lab("clock", "all", 0)
    first.run("crm_attribute", "-n", "any-change", "-v", "1")
    expect(side.rest(), "the cluster does not come to rest")
    return actions_since(side, call)


@row("group-shown", upstream=False, quorate=True)
def a_group_on_an_offline_node_is_listed(side):
    first, second, _ = members(side)
    first.run("crm_attribute", "-n", "maintenance-mode", "-v", "true")
    expect(side.rest() and succeeds(second, "test", "-e", STATE + "s-b2"), "the group is not on node2")
    systemctl("stop", [second])
    L.wait_until(lambda: "OFFLINE: [ node2 ]" in first.run("crm_mon", "-1").stdout, 60, "node2 to be offline")
    return "Resource Group: b4" in first.out("crm_mon", "-1", "--inactive")


@beside("fenced-rejoin", both=True)
def an_idle_node_that_is_told_of_its_fencing_stops(side):
    first, _, third = members(side)
    first.run("crm_standby", "-N", third.name, "-v", "on")
    expect(side.rest(), "the cluster does not come to rest")
    first.run("stonith_admin", "--confirm", third.name)
    return happens(lambda: not third.pids("pacemakerd"))


@row("fence-error", upstream=False, quorate=True)
def the_words_of_a_fence_agent_are_shown(side):
    first = members(side)[0]
    first.run("crm_resource", "-r", "power", "-p", "ipport", "-v", "1")
    expect(side.rest(), "the cluster does not come to rest")
    return "refused" in first.run("stonith_admin", "--fence", MEMBERS[1], "-t", "10", check=False).stdout


def show(twins, name, function, expected):
    expect(not faults.unknown_differences([name]), "doc/differences.md has no such row")
    twins.start_afresh()
    seen = twins.on_both(function)
    expect(seen == expected, "upstream: %s, Quorate: %s" % tuple(seen))


def main():
    parser = labtest.parser(steps=False)
    parser.add_argument("names", nargs="*", help="of rows; by default all")
    args = parser.parse_args()
    unknown = set(args.names) - {name for name, _, _ in CASES}
    if unknown:
        parser.error("no case for " + " ".join(sorted(unknown)))
    twins = Twins("t-rows", args.build)
    with labtest.teardown():
        twins.create()
        return run_steps([("%s: %s" % (name, function.__name__.replace("_", " ")),
                           functools.partial(show, twins, name, function, expected))
                          for name, function, expected in CASES if name in args.names or not args.names])


if __name__ == "__main__":
    sys.exit(main())
