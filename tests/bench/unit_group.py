#!/usr/bin/env python3
"""Seconds that a group of five systemd units takes to start and to stop on one node, beside upstream.

The time runs from an agent before the units to an agent after them. Each figure is the median of the
rounds."""
import os
import statistics

from lib import cibs
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster

import stacks

UNITS = {"simple": "[Service]\nExecStart=/bin/sleep infinity\n",
         "notify": "[Service]\nType=notify\nNotifyAccess=all\n"
                   "ExecStart=/bin/sh -c 'systemd-notify --ready; exec sleep infinity'\n"}
TIMES = "/var/log/times"
CLOCK = """#!/bin/sh
state=/run/$OCF_RESOURCE_INSTANCE.state
case $1 in
meta-data) echo '<resource-agent name="Clock"><parameters/><actions/></resource-agent>';;
monitor) [ -e $state ] || exit 7;;
start) date +%s.%N >>{times}; touch $state;;
stop) date +%s.%N >>{times}; rm -f $state;;
esac
""".format(times=TIMES)


def seconds_until(cluster, kind, role):
    host = cluster.hosts[0]
    host.write(TIMES, "")
    host.run("crm_resource", "-r", kind, "--meta", "-p", "target-role", "-v", role)
    L.wait_until(lambda: len(host.read(TIMES).split()) == 2, 60, "the group to be " + role)
    begin, end = map(float, host.read(TIMES).split())
    cluster.wait_rest()
    return end - begin


def add_group(cluster, kind):
    host = cluster.hosts[0]
    names = ["%s%d" % (kind, number) for number in range(5)]
    for name in names:
        host.write("/etc/systemd/system/%s.service" % name, UNITS[kind])
    first, last = (cibs.primitive(kind + end, "ocf:lab:Clock") for end in ("-first", "-last"))
    units = [cibs.primitive(name, "systemd:" + name) for name in names]
    group = cibs.group(kind, first, *units, last, target_role="Stopped")
    host.run("cibadmin", "-C", "-o", "resources", "-X", group)
    cluster.wait_rest()


def measure(stack, args):
    """{row: seconds}"""
    cluster = Cluster(L.new_lab("b-units", [stack], args.build))
    L.configure_corosync(cluster.hosts)
    cluster.hosts[0].write("/usr/lib/ocf/resource.d/lab/Clock", CLOCK, 0o755)
    cluster.boot()
    cluster.form()
    cluster.hosts[0].run("crm_attribute", "-n", "stonith-enabled", "-v", "false")
    times = {}
    for kind in UNITS:
        add_group(cluster, kind)
        for role in ("Started", "Stopped") * args.rounds:
            row = "`Type=%s`, %s" % (kind, role.lower())
            times.setdefault(row, []).append(seconds_until(cluster, kind, role))
    print("%s: load %.1f" % (stacks.TITLES[stack], os.getloadavg()[0]), flush=True)
    return {row: statistics.median(seconds) for row, seconds in times.items()}


def main():
    parser = labtest.parser(steps=False)
    parser.add_argument("--rounds", type=int, default=3)
    stacks.add_option(parser)
    args = parser.parse_args()
    with labtest.teardown():
        columns = {stacks.TITLES[stack]: measure(stack, args) for stack in args.stacks}
    print("| five units in a group, seconds | %s |\n|---|%s" % (" | ".join(columns), "---|" * len(columns)))
    for row in next(iter(columns.values())):
        print("| %s | %s |" % (row, " | ".join("%.1f" % column[row] for column in columns.values())))


if __name__ == "__main__":
    main()
