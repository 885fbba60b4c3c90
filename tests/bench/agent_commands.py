"""For command_cost.py: the commands that Debian's agents call, on one lab host whose CIB is first small, and
then has 1 MB. A cost is the processor time of the command and of the daemons that answer it."""
from lib import cibs
from lib.hosts import cluster
from lib.hosts import lab as L

import stacks

CALLS, ROUNDS, GROWTH_MOST = 5, 3, 1.5
COMMANDS = [
    "crm_attribute -N node1 -l reboot -n score -v 5",
    "crm_attribute -N node1 -l reboot -n score -G -q",
    "crm_attribute -N node1 -l forever -n state -G -q -d none",
    "crm_attribute -t crm_config -s replication -n primary -G -q -d none",
    "crm_master -r db -l reboot -v 5",
    "crm_standby -G",
    "crm_failcount -G -r db",
    "attrd_updater -n load -U 1",
    "attrd_updater -n load -Q",
    "crm_node -n",
    "crm_node -l",
    "crm_resource -Q -r db -z -g cpu",
]
# Not judged: a change of the configuration has all of it validated and written.
CHANGE = "crm_attribute -N node1 -l forever -n state -v $RANDOM"
SERVERS = "for name in based attrd contr; do cat /proc/$(pgrep -o pacemaker-$name)/schedstat; done"


def served(host):
    return sum(int(line.split()[0]) for line in host.sh(SERVERS).stdout.splitlines()) / 1e9


def milliseconds(host, command):
    before = served(host)
    said = host.out("bash", "-ec", f"TIMEFORMAT='%U %S'; time for i in {{1..{CALLS}}}; do {command}; done")
    return 1000 * (sum(map(float, said.split()[-2:])) + served(host) - before) / CALLS


def padding():
    values = {f"p{number}": "some value" for number in range(20)}
    return "".join(cibs.element("template", cibs.pairs("instance_attributes", f"i{number}", values),
                                id=f"t{number}", **cibs.agent_attributes(cibs.DUMMY))
                   for number in range(900))


def measure(stack, build):
    """{command: its costs with the small and the large CIB}"""
    lab, costs = L.new_lab("b-calls", [stack], build), {command: [] for command in (*COMMANDS, CHANGE)}
    try:
        one = cluster.Cluster(lab)
        one.configure()
        one.boot()
        one.form()
        host = one.hosts[0]
        host.run("crm_attribute", "-n", "stonith-enabled", "-v", "false")
        for resources in cibs.primitive("db", inner=cibs.pairs("utilization", "u", {"cpu": 1})), padding():
            host.run("cibadmin", "-M", "-c", "-o", "resources", "-p", "-t", "200",
                     input=cibs.element("resources", resources))
            one.wait_rest()
            for command, found in costs.items():
                found.append(min(milliseconds(host, command) for _ in range(ROUNDS)))
    finally:
        lab.down()
    return costs


def compare(build, releases):
    """Prints a table. Returns whether no command grows too much, or costs more than upstream's."""
    others = [stack for stack, release in stacks.RELEASES.items() if release in releases]
    costs = {stack: measure(stack, build) for stack in ("ours", *others)}
    print("| ms | %s |" % " | ".join(stacks.TITLES[stack] + ", small | 1 MB" for stack in costs))
    for command in costs["ours"]:
        print(f"| `{command}` |", *(f"{ms:.1f} |" for stack in costs for ms in costs[stack][command]))
    return all(costs["ours"][c][1] <= min([GROWTH_MOST * costs["ours"][c][0],
                                           *(costs[stack][c][1] for stack in others)]) for c in COMMANDS)
