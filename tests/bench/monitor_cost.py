#!/usr/bin/env python3
"""Processor time of one monitor of each ocf:pacemaker agent, beside upstream's. The commands that the agents
call are stand-ins. It needs root. Exit status 1: a monitor costs more than that of an upstream version."""
import resource
import subprocess
import sys

from lib import stand_ins

CALLS, ROUNDS = 4, 3
AGENTS = {"ClusterMon": {}, "Dummy": {}, "HealthCPU": {}, "HealthIOWait": {}, "HealthSMART": {},
          "Stateful": {}, "SysInfo": {"disks": "/var/log", "min_disk_free": "200M"}, "attribute": {},
          "controld": {}, "ifspeed": {"ip": "192.0.2.100"}, "ping": {"host_list": "gw1 gw2"}}
STACKS = ("Quorate", *stand_ins.RELEASES)


def used():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def milliseconds(stack, agent):
    def call(action):
        subprocess.run([f"{stand_ins.STACKS}/{stack}/ocf/{agent}", action], env=env, check=True,
                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    parameters = AGENTS[agent] | {"CRM_meta_interval": "10000", "CRM_meta_timeout": "60000"}
    env = stand_ins.ENVIRONMENT | {"OCF_RESOURCE_INSTANCE": "r"}
    env |= {"OCF_RESKEY_" + name: value for name, value in parameters.items()}
    stand_ins.reset()
    for name, text in {"carrier": "1", "operstate": "up", "speed": "1000"}.items():
        stand_ins.write("/sys/class/net/eth0/" + name, text + "\n")
    call("start")
    before = used()
    for _ in range(CALLS):
        call("monitor")
    cost = 1000 * (used() - before) / CALLS
    call("stop")
    return cost


def main():
    stand_ins.enter()
    print("| ms | %s |" % " | ".join(STACKS))
    dearer = False
    for agent in AGENTS:
        rounds = [[milliseconds(stack, agent) for stack in STACKS] for _ in range(ROUNDS)]
        quorate, *others = map(min, zip(*rounds))
        print(f"| `{agent}` |", *(f"{cost:.1f} |" for cost in (quorate, *others)), flush=True)
        dearer |= quorate > min(others)
    return int(dearer)


sys.exit(main())
