"""The cells of the pause matrix, and their events. An event takes a Trial, prepares what is to happen, and
calls for the pause."""
import collections
import time
from functools import partial

from lib.hosts import pauses

from pause_cluster import BRIEF_TIMEOUT, CIB_PORT, NODES, OUTSIDER, PASSWORD, PING_STATE, USER, WORKERS
from pause_trial import Command

# Each word of the last column is a cell: what pauses, and for how many seconds.
TABLE = """
monitors                    | dc     | based:24 attrd:24 controld:24 pacemakerd:24 corosync:12
monitors                    | other  | based:24 attrd:12 execd:24 fenced:24 systemd:24 dbus:24
monitors                    | remote | remoted:24
monitors and an update      | dc     | log-disk:24
monitors and an update      | other  | log-disk:24
start on dc                 | dc     | execd:24 controld:12 cib-disk:24
start on other              | dc     | based:24 controld:24 schedulerd:24
start on other              | other  | based:24 attrd:24 execd:12 systemd:24 dbus:12 corosync:12
start on remote             | other  | based:24 controld:12
start on remote             | remote | remoted:12
stop on dc                  | dc     | based:12 log-disk:24
stop on other               | other  | attrd:12 execd:24 controld:24 systemd:12 dbus:24
stop on remote              | other  | attrd:24
stop on remote              | remote | remoted:24
start at its limit          | other  | execd:22 controld:22
stop at its limit           | other  | execd:22 dbus:22
remote stop at its limit    | remote | remoted:22
promotion                   | dc     | attrd:12
promotion                   | other  | based:12 attrd:24 controld:24 cib-disk:24
promotion on remote         | other  | based:24
recovery on other           | dc     | based:24 attrd:24 controld:12 schedulerd:12 cib-disk:24
recovery on other           | other  | execd:12 schedulerd:24
recovery on remote          | other  | controld:24
loss of a node              | dc     | based:12 attrd:12 fenced:24 schedulerd:24
loss of a node              | other  | fenced:12
fence agent                 | dc     | controld:24 log-disk:12
fence agent                 | other  | fenced:24
join                        | dc     | based:24 attrd:24 controld:12 fenced:12 cib-disk:24
join                        | other  | based:12
probes after a join         | third  | based:24 pacemakerd:12
shutdown                    | dc     | based:12 attrd:12 controld:24
shutdown                    | third  | attrd:12 execd:24 pacemakerd:24
commands on dc              | dc     | based:24 controld:24 cib-disk:12
commands on other           | other  | based:12 attrd:24 fenced:12 pacemakerd:12 corosync:12 log-disk:12
commands on remote          | other  | based:12 attrd:12 controld:24
commands on remote          | remote | remoted:12
commands of a user          | other  | based:12 attrd:12
150 queries                 | other  | based:20
150 updates                 | other  | attrd:20
20 logins at the CIB's port | dc     | based:12
libstonithd                 | other  | fenced:24
"""


class Cell(collections.namedtuple("Cell", "event what node seconds")):
    def __str__(self):
        return "%s: %s of %s pauses for %d s" % self


def cells():
    for row in TABLE.strip().splitlines():
        event, node, words = map(str.strip, row.split("|"))
        for what, seconds in (word.split(":") for word in words.split()):
            yield Cell(event, what, node, int(seconds))


# ---- resources ----

def monitors(t):
    for name in ["flag-other"] + ["ping-" + node for node in WORKERS]:
        t.hold(name, "monitor")
    t.pause()


def monitors_and_update(t):
    """A cluster at rest logs nothing, so no daemon would wait for the disk."""
    t.give("third", UPDATE)
    monitors(t)


def ask_for(t, action, held, following=()):
    """Returns a time before which no action has begun."""
    names = [*held, *following]
    if action == "stop":
        t.cluster.want(dict.fromkeys(names, "Started"))
        t.cluster.settle()
        t.stops = names
    for name in held:
        t.hold(name, action)
    asked = time.monotonic()
    t.cluster.want(dict.fromkeys(names, "Stopped" if action == "stop" else "Started"))
    return asked


def operations(action, node, t):
    """An agent and a unit are at work when the pause begins, and one more action becomes due in it.
    With the remote node's own daemon paused, this is [silent-remote]."""
    ask_for(t, action, ["job-" + node, "unit-" + node, "cue"], ["next-" + node])
    t.pause()


def at_limit(action, node, t):
    """An agent and a unit end well within their timeout, which expires in the pause."""
    asked = ask_for(t, action, ["briefjob-" + node, "briefunit-" + node])
    t.pause(lambda: t.all_held("ends") and time.monotonic() < asked + 0.75 * BRIEF_TIMEOUT)


def promotion(t):
    t.hold("db-other", "promote")
    t.cluster.want({"db-other": "Promoted"})
    t.pause()


def promotion_on_remote(t):
    """It becomes due in the pause."""
    t.hold("cue", "start")
    t.cluster.want({"cue": "Started", "db-remote": "Promoted"})
    t.pause()


def recovery(node, t):
    """A monitor finds in the pause that its service has died."""
    t.stops = t.cluster.made_to_fail = ["ping-" + node]
    t.hold("ping-" + node, "monitor")
    t.wait_held()
    t.cluster.hosts[node].run("rm", PING_STATE)
    t.pause()


# ---- nodes ----

def doom_third(t):
    """Returns a command by which the third node drops out with its service running. Unlike after a power
    cut, the others need not wait for the token, which would be a second pause."""
    t.victims, t.cluster.third_is_member = [NODES["third"]], False
    return "systemctl kill -s STOP pacemaker && systemctl kill -s TERM corosync"


def loss(t):
    t.give("third", Command(doom_third(t)))
    t.runs.clear()      # the fencing may end the command
    t.pause(lambda: not pauses.process(t.cluster.third, "corosync"))


def fence_agent(t):
    """The switch answers in the pause."""
    t.hold(NODES["third"], "fence")
    t.cluster.third.sh(doom_third(t))
    t.pause()


def before_join(t):
    t.cluster.third.run("systemctl", "stop", "pacemaker")
    t.cluster.third_is_member = False
    t.cluster.settle()
    t.forget()
    t.stops, t.cluster.third_is_member = ["guest"], True


def join(t):
    before_join(t)
    t.give("third", Command("systemctl start pacemaker"))
    t.pause(lambda: pauses.process(t.cluster.third, "pacemaker-controld"))


def probes(t):
    before_join(t)
    t.hold("guest", "monitor")
    t.cluster.third.run("systemctl", "start", "pacemaker")
    t.pause()


def shutdown(t):
    """`systemctl stop` would also send SIGCONT, which ends a pause of pacemakerd."""
    t.stops, t.cluster.third_is_member = ["guest"], False
    t.give("third", Command("systemctl kill --kill-who=main -s TERM pacemaker && "
                            "while systemctl -q is-active pacemaker; do sleep 1; done"))
    t.pause()


# ---- commands ----

QUERY = Command("cibadmin -Q -o nodes", prints="node2")
UPDATE = Command("attrd_updater -n note{copy} -U {value}", stores="{value}")
ANYWHERE = [
    QUERY, UPDATE,
    Command("attrd_updater -n pingd -Q -N node2", prints='value="1"'),
    Command("crm_attribute -G -n stonith-enabled", prints="value=true"),
    Command("crm_attribute -N node2 -n lasting -v {value}", stores="{value}"),
    Command("crm_attribute -N node2 -l reboot -n passing -v {value}", stores="{value}"),
    Command("crm_mon -1", prints="web-other"),
    Command("crm_mon --output-as=xml", prints="web-other"),
    Command("crm_resource -r web-other --locate", prints="node2"),
    Command("crm_resource -r cue --meta -p note -v {value}", stores="{value}"),
]
ON_MEMBERS = ANYWHERE + [
    Command("crm_node -n", prints="node"),
    Command("crm_node -l", prints="node3"),
    Command("crm_resource --cleanup -r cue -N node3"),
    Command("crm_failcount -G -r web-other -N node2", prints="value=0"),
    Command("crm_ticket -t site -S note -v {value}", stores="{value}"),
    Command("crm_simulate -L", prints="web-other"),
    Command("crmadmin -D", prints="node1"),
    Command("crmadmin -P", prints="unning"),
    Command("stonith_admin -l node3", prints="switch"),
    Command("corosync-quorumtool -l", prints="node3"),
]
KICK = Command("python3 -c \"import ctypes, sys; "
               "sys.exit(-ctypes.CDLL(sys.argv[1]).stonith_api_kick(0, b'%s', 90, False))\" "
               "$(find /usr/lib -maxdepth 3 -name 'libstonithd.so.*')" % OUTSIDER)
AT_PORT = "CIB_server=%s CIB_port=%d CIB_encrypted=false CIB_user=hacluster CIB_passwd=%s " % (
    NODES["dc"], CIB_PORT, PASSWORD)


def commands(node, given, t, **how):
    for command in given:
        t.give(node, command, **how)
    t.pause()


EVENTS = {
    "monitors": monitors,
    "monitors and an update": monitors_and_update,
    **{"%s on %s" % (a, node): partial(operations, a, node) for a in ("start", "stop") for node in WORKERS},
    "start at its limit": partial(at_limit, "start", "other"),
    "stop at its limit": partial(at_limit, "stop", "other"),
    "remote stop at its limit": partial(at_limit, "stop", "remote"),
    "promotion": promotion,
    "promotion on remote": promotion_on_remote,
    "recovery on other": partial(recovery, "other"),
    "recovery on remote": partial(recovery, "remote"),
    "loss of a node": loss,
    "fence agent": fence_agent,
    "join": join,
    "probes after a join": probes,
    "shutdown": shutdown,
    "commands on dc": partial(commands, "dc", ON_MEMBERS),
    "commands on other": partial(commands, "other", ON_MEMBERS),
    "commands on remote": partial(commands, "remote", ANYWHERE),
    "commands of a user": partial(commands, "other", ANYWHERE,
                                  prefix="setpriv --reuid {0} --regid {0} --init-groups ".format(USER)),
    "150 queries": partial(commands, "other", [QUERY], copies=150),
    "150 updates": partial(commands, "other", [UPDATE], copies=150),
    "20 logins at the CIB's port": partial(commands, "third", [QUERY], prefix=AT_PORT, copies=20),
    "libstonithd": partial(commands, "other", [KICK]),
}
