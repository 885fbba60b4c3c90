"""The faults of the fault matrix. Each takes a MatrixCluster, strikes, watches what follows, and returns the
nodes that were healthy all along."""
import collections
import contextlib
import os
import signal

from lib.hosts import pains
from lib.hosts import lab as L
from lib.hosts.changes import FOLDER
from lib.hosts.stalled_disk import stalled

Fault = collections.namedtuple("Fault", "strike victim_is_dc")
FAULTS = {}
LIMIT = 120     # seconds after which a fault is ended although the cluster has not got over it


def fault(name, victim_is_dc=False):
    def register(function):
        FAULTS[name] = Fault(function, victim_is_dc)
        return function
    return register


# ---- the victim fails ----

def before_failure(m):
    """The victim has acknowledged a change, and its writer is slow to stop: only fencing ends it in time."""
    m.change(m.victim)
    m.victim.run("touch", "/run/lab-ledger.busy")


def failover(m):
    """Until the writer has moved and the victim is down, or the victim has recovered by itself."""
    def moved():
        return m.writer() in [h.name for h in m.survivors] and (m.fenced() or m.unplugged)

    m.change_meanwhile(m.survivors[0])
    if not m.wait(moved, 3 * m.token + 30):
        m.wait(lambda: moved() or m.online(m.hosts), LIMIT, interval=2)
    return m.survivors


def send(m, program, number):
    m.victim.run("kill", "-%d" % number, *map(str, m.victim.pids(program)))


def unplug(m):
    m.unplugged.add(m.victim.name)
    m.a.cut_power(m.victim)


@fault("DC: power cut", victim_is_dc=True)
@fault("power cut")
def power_cut(m):
    before_failure(m)
    unplug(m)
    return failover(m)


@fault("quick reboot")
def quick_reboot(m):
    """[fenced-rejoin]"""
    before_failure(m)
    unplug(m)
    with m.a.lock:
        m.victim.boot()
        m.start_stack([m.victim])
    m.unplugged.clear()
    m.change_meanwhile(m.survivors[0])
    m.wait(m.writer, LIMIT)
    m.pause(m.token + 10)
    return m.survivors


@fault("DC: cable", victim_is_dc=True)
@fault("cable")
def cable(m):
    before_failure(m)
    m.victim.cut()
    return failover(m)


@fault("cannot send")
def cannot_send(m):
    before_failure(m)
    for h in m.survivors + m.arbiters:
        h.part_from([m.victim])
    return failover(m)


@fault("cannot receive")
def cannot_receive(m):
    before_failure(m)
    m.victim.part_from(m.survivors + m.arbiters)
    return failover(m)


@fault("corosync killed")
def corosync_killed(m):
    before_failure(m)
    send(m, "corosync", signal.SIGKILL)
    return failover(m)


@fault("corosync killed, cable")
def corosync_killed_and_cable(m):
    before_failure(m)
    m.victim.cut()
    send(m, "corosync", signal.SIGKILL)
    return failover(m)


@fault("corosync frozen")
def corosync_frozen(m):
    before_failure(m)
    send(m, "corosync", signal.SIGSTOP)
    return failover(m)


def controller_fails(m, number):
    """pacemakerd starts another controller, so the writer may stay. [controller-grace]"""
    before_failure(m)
    old = m.victim.pids("pacemaker-controld")
    send(m, "pacemaker-controld", number)
    m.change_meanwhile(m.survivors[0])
    m.wait(lambda: m.victim.pids("pacemaker-controld") not in ([], old), LIMIT, interval=2)
    m.pause(15)
    return m.survivors


@fault("controller killed")
def controller_killed(m):
    return controller_fails(m, signal.SIGKILL)


@fault("controller frozen")
def controller_frozen(m):
    return controller_fails(m, signal.SIGSTOP)


@fault("failed stop")
def failed_stop(m):
    """A change that aborts the fencing's transition can delay the recovery, on both stacks. So that chance
    does not decide which stack suffers that, the change comes only when the fencing has begun."""
    def is_being_fenced():
        return m.victim.name + " pending" in m.history(m.survivors[0], m.victim.name) or m.fenced()

    m.change(m.victim)
    m.victim.run("touch", "/run/lab-ledger.refuse")
    m.constrain_writer("-INFINITY")
    m.wait(is_being_fenced, 10)
    return failover(m)


# ---- a bystander is in trouble, and the service has to start again ----

def record_starts(m):
    """From now on a start of the writer changes the configuration, and fails if that fails."""
    marker = os.path.join(m.shared, "record-starts")
    open(marker, "w").close()
    m.repairs.callback(m.survivors[0].run, "crm_resource", "--cleanup", check=False)
    m.repairs.callback(os.unlink, marker)


def lose_service(m):
    """Of three nodes the victim loses its power. Of two, only its writer dies."""
    m.change(m.victim)
    if len(m.hosts) > 2:
        unplug(m)
    else:
        m.victim.sh("kill -KILL $(cat /run/lab-ledger.pid)")
    m.wait(lambda: not m.writer(), LIMIT)
    m.wait(m.writer, 3 * m.token + 30)
    return m.survivors if m.unplugged else m.hosts


@fault("bystander: disk full")
def bystander_disk_full(m):
    bystander = m.survivors[-1]
    record_starts(m)
    m.to_restart.append(bystander)      # upstream writes no more after a failure
    m.repairs.callback(bystander.sh, pains.WRITABLE.format(FOLDER))
    bystander.sh(pains.FULL.format(FOLDER))
    return lose_service(m)


@fault("bystander: disk stalled")
def bystander_disk_stalled(m):
    record_starts(m)
    m.repairs.enter_context(stalled(m.survivors[-1], FOLDER))
    return lose_service(m)


@fault("bystander: only corosync")
def bystander_only_corosync(m):
    bystander = m.survivors[-1]
    record_starts(m)
    m.repairs.callback(m.start_stack, [bystander])
    bystander.run("systemctl", "stop", "pacemaker")
    m.wait_online([h for h in m.hosts if h is not bystander])
    return lose_service(m)


# ---- the network is bad, and all nodes are healthy ----

@contextlib.contextmanager
def dropping(host, packets):
    nft = ["ip", "netns", "exec", host.netns, "nft"]
    L.run(*nft, "table inet lab_drop { chain in { type filter hook input priority 0; %s drop; }; }" % packets)
    try:
        yield
    finally:
        L.run(*nft, "delete", "table", "inet", "lab_drop", check=False)


def bad_network(m, packets, seconds):
    with dropping(m.victim, packets):
        m.change_meanwhile(m.survivors[0])
        m.pause(seconds)
    m.pause(2 * m.token + 5)
    return m.hosts


@fault("no packets for 1 s")
def short_loss(m):
    return bad_network(m, "iifname != lo", 1)


@fault("no large packets on one link for 6 s")
def short_loss_of_large_packets(m):
    return bad_network(m, "iifname eth0 meta length > 1000", 6)


@fault("no large packets on one link for 30 s")
def long_loss_of_large_packets(m):
    """[large-packets]"""
    return bad_network(m, "iifname eth0 meta length > 1000", 30)


# ---- orderly stops and starts around a change ----

def restart(m, first):
    """node1 misses a change, and all nodes stop. Of three nodes node2 gets a new disk, so that only the last
    node has the change. The nodes `first` form a cluster before the others start."""
    m.stop_stack(m.hosts[:1])
    m.wait_online(m.hosts[1:])
    m.change(m.victim)
    m.pause(2)
    m.stop_stack(m.hosts[1:])
    for h in m.survivors[1:]:
        h.sh("rm /var/lib/pacemaker/cib/cib*")
    m.start_stack(first)
    m.wait_online(first)
    m.start_stack([h for h in m.hosts if h not in first])
    return []


@fault("restart, newest copy last")
def newest_last(m):
    return restart(m, m.survivors)


@fault("restart, newest copy first")
def newest_first(m):
    return restart(m, [m.victim])


@fault("restart, all at once")
def all_at_once(m):
    return restart(m, m.hosts)
