"""Routines: generators of steps. Each sees the cluster as its last step has left it.

A routine may have others in its middle, but only one fault at a time. When it ends, whole() brings back what
is still away."""
import contextlib

import baseline
import device_roles
import orders
from lib.hosts import pains
from admin import Impossible
from baseline import MEMBERS, REMOTE
from step import DC, LAB, Step

CIB_FOLDER = "/var/lib/pacemaker/cib"
CONF = "/etc/corosync/corosync.conf"
STATE = "/run/twin/"
HOUR = 3600


def some(admin, changes, least=1, most=2):
    for _ in range(admin.random.randint(least, most)):
        with contextlib.suppress(Impossible):
            yield admin.does(admin.pick(changes))


def anything(admin, least=1, most=2):
    yield from some(admin, orders.STRUCTURE + orders.OPERATION, least, most)


def maybe(admin, share, routine, *arguments):
    if admin.chance(share):
        with contextlib.suppress(Impossible):
            yield from routine(admin, *arguments)


# ---- the configuration ----

def restructure(admin):
    yield from some(admin, orders.STRUCTURE, 3, 5)
    yield from some(admin, orders.OPERATION + [orders.restart])


def reshape_clone(admin):
    yield admin.does(orders.clone_option)
    yield from some(admin, [orders.clone_option, orders.unclone, orders.clone, orders.rename], 0, 1)
    yield admin.does(orders.refresh, None, None)
    yield from maybe(admin, 0.6, node_away)


def saved_cib(admin):
    node = admin.member()
    save, push = admin.pick([
        ("pcs cluster cib saved.xml", "pcs cluster cib-push saved.xml --config"),
        ("crm configure save saved.crm", "crm --force configure load replace saved.crm"),
        ("cibadmin -Q -o configuration >saved.xml", "cibadmin --replace -o configuration -x saved.xml")])
    yield Step("save", [(node, save)])
    yield from some(admin, orders.STRUCTURE)
    yield Step("push", [(node, push)])


def draft(admin):
    """Changes are made on a copy, which is then put into effect."""
    pcs, _, plain = zip(*(admin.pick(orders.EDITS)(admin) for _ in range(2)))
    on_file = ["pcs -f new.xml" + command[len("pcs"):] for command in pcs]
    yield admin.types("draft", *("; ".join(commands) for commands in (
        ["crm_shadow --create draft --batch --force", *("CIB_shadow=draft " + command for command in plain),
         "crm_shadow --commit draft --force"],
        ["pcs cluster cib old.xml", "cp old.xml new.xml", *on_file,
         "pcs cluster cib-push new.xml diff-against=old.xml"],
        ["pcs cluster cib new.xml", *on_file, "pcs cluster cib-push new.xml"])))


# ---- hands off ----

def by_hand(service, source, target):
    """Stops the service on source and starts it on target; either may be None."""
    path = STATE + service
    return Step("by hand", [(node, "%s; touch %s.unseen" % (command, path)) for node, command in (
        (source, "rm " + path), (target, "echo Started >" + path)) if node])


def handle(admin, name, service, node):
    """A service is stopped, moved or started a second time behind the cluster's back."""
    others = [other for other in admin.members() if (service, other) not in admin.view.running]
    target = admin.pick(others + [None])
    if target is None or admin.chance(0.8):
        yield by_hand(service, node, None)
    if target:
        yield by_hand(service, None, target)
    if admin.chance(0.8):
        yield admin.does(orders.refresh, admin.pick([name, None]), None)


def handle_any(admin):
    yield from handle(admin, *admin.active())


def reorganise(admin):
    yield from some(admin, [orders.rename] * 3 + [orders.delete, orders.group, orders.ungroup, orders.clone,
                                                  orders.unclone, orders.parameter])
    if admin.chance(0.8):
        yield admin.does(orders.refresh, None, None)


def patch_node(admin):
    """A node leaves with its services running. One of them is moved by hand, and the cluster is told."""
    name, service, node = admin.active(admin.members())
    yield stop(admin, node)
    target = admin.member()
    yield by_hand(service, node, None if (service, target) in admin.view.running else target)
    for where in (node, target) if admin.chance(0.7) else (None,):
        yield admin.does(orders.refresh, name, where)
    if admin.chance(0.5):
        yield start(admin, node)


def maintenance(admin):
    yield admin.does(orders.option, "maintenance-mode", "true")
    yield from maybe(admin, 1, admin.pick([reorganise, reorganise, handle_any, patch_node, anything]))
    yield admin.does(orders.option, "maintenance-mode", "false")


def node_maintenance(admin):
    name, service, node = admin.active()
    yield admin.does(orders.node_maintenance, node, True)
    yield from maybe(admin, 0.5, handle, name, service, node)
    yield from anything(admin, 0, 1)
    yield admin.does(orders.node_maintenance, node, False)


def refresh_beside_offline(admin):
    """A node in maintenance leaves with its services running. Only a command that names it concerns it."""
    name, service, node = admin.active(admin.members())
    yield admin.does(orders.node_maintenance, node, True)
    # on both stacks, a refresh waits in vain for a node that runs only corosync
    yield stop(admin, node, alone=False)
    other = admin.member()
    for verb in "refresh", "cleanup":
        for scope in (name, None), (None, None), (name, other), (None, other):
            yield Step(verb, [(other, command) for command in orders.forget(admin, verb, *scope)])
    if admin.chance(0.5):
        yield by_hand(service, node, None)
        yield admin.does(orders.refresh, name, node)
    yield start(admin, node)
    yield admin.does(orders.node_maintenance, node, False)


def unmanaged(admin):
    name, service, node = admin.active()
    yield admin.does(orders.manage, name, False)
    yield from maybe(admin, 0.7, handle, name, service, node)
    yield from some(admin, [orders.parameter, orders.move] + orders.OPERATION, 0, 1)
    yield admin.does(orders.manage, name, True)


def standby(admin):
    node = admin.pick(admin.view.online())
    yield admin.does(orders.standby, node, True)
    yield from anything(admin, 0, 1)
    yield from maybe(admin, 0.3, failed_operation)
    yield admin.does(orders.standby, node, False)


def standby_until_restart(admin):
    """A node that restarts in order loses its transient attributes."""
    node = admin.member()
    yield admin.types("standby", "crm_standby --node %s --lifetime reboot --update on" % node)
    yield stop(admin, node)
    yield start(admin, node)


def shutdown_lock(admin):
    yield admin.does(orders.option, "shutdown-lock", "true")
    name, _, node = admin.active(admin.members())
    yield stop(admin, node)
    if admin.chance(0.7):
        yield admin.does(orders.refresh, name, admin.pick([node, node, None]))
    yield from anything(admin, 0, 1)
    yield start(admin, node)
    yield admin.does(orders.option, "shutdown-lock", "false")


def ticket(admin):
    name, new = admin.resource("primitive", "group"), admin.new_name("t")
    policy = admin.pick(["stop", "stop", "freeze", "fence"])
    order = "crm_ticket --ticket %s --force --" % new
    yield admin.types("ticket", order + "grant")
    yield admin.types(
        "ticket", "pcs constraint ticket add %s %s loss-policy=%s id=%s-c" % (new, name, policy, new),
        "crm configure rsc_ticket %s-c %s: %s loss-policy=%s" % (new, new, name, policy))
    for verb in admin.pick([["revoke"], ["revoke", "grant"], ["standby", "activate"], ["standby", "revoke"]]):
        yield admin.types("ticket", order + verb)
    yield admin.types("ticket", "pcs constraint delete %s-c" % new, "crm configure delete %s-c" % new)
    yield admin.types("ticket", order + "cleanup")


# ---- nodes ----

def stop(admin, node, alone=True):
    """alone: corosync may keep running."""
    spellings = ["systemctl stop pacemaker corosync", "pcs cluster stop --force"]
    return Step("stop", [(node, admin.pick(spellings + ["systemctl stop pacemaker"] * 2 * alone))])


def start(admin, node):
    return Step("start", [(node, admin.pick(["systemctl start pacemaker", "pcs cluster start"]))])


def on_each(nodes, *commands):
    return [(node, command) for command in commands for node in nodes]


def stop_all(nodes):
    return Step("stop all", on_each(nodes, "systemctl stop pacemaker", "systemctl stop corosync"))


def start_all(nodes):
    """A node that is not in the ring when the first DC is elected would be fenced."""
    in_ring = "until [ $(corosync-quorumtool -l | grep -c ' node') = %d ]; do sleep 0.2; done" % len(nodes)
    return Step("start all", on_each(nodes, "systemctl start corosync", in_ring, "systemctl start pacemaker"),
                ties=True)


def node_away(admin):
    node = admin.member()
    yield stop(admin, node)
    yield from anything(admin)
    yield from maybe(admin, 0.5, admin.pick([failed_operation, full_disk]))
    yield start(admin, node)


def lost_beside_stopped(admin):
    """A node that runs only corosync keeps the quorum for the last."""
    yield Step("stop", [(admin.member(), "systemctl stop pacemaker")])
    yield Step("power cut", [(LAB, "power-off " + admin.member())])
    yield from some(admin, orders.EDITS)


def removed_node(admin):
    node = MEMBERS[-1]
    others = MEMBERS[:-1]
    yield stop(admin, node, alone=False)
    without = "cp {0} {0}.whole; sed -zi 's/ *node {{[^}}]*name: {1}[^}}]*}}\\n//' {0}".format(CONF, node)
    yield Step("remove node", on_each(others, without) + [(others[0], "corosync-cfgtool -R")])
    yield admin.types("remove node", "crm_node --force --remove " + node, "pcs cluster node clear " + node)
    yield from anything(admin, 0, 1)
    if admin.chance(0.5):
        yield Step("reinstall", [(node, "rm -f %s/*" % CIB_FOLDER)])
    # Pacemaker would fence a node that the ring expects and that has not come yet
    yield Step("add node", on_each(others, "mv {0}.whole {0}".format(CONF)) +
               [(others[0], "corosync-cfgtool -R"), (node, "systemctl start pacemaker")])


def restored_disk(admin):
    """One node, or each, gets the files that it had some changes ago."""
    nodes = admin.pick([[admin.member()], [admin.member()], MEMBERS])
    one = len(nodes) == 1
    yield stop(admin, nodes[0], alone=False) if one else stop_all(nodes)
    yield Step("copy disk", on_each(nodes, "tar -C /var/lib -cf disk.tar pacemaker/cib corosync"))
    yield start(admin, nodes[0]) if one else start_all(nodes)
    yield from some(admin, orders.EDITS)
    yield stop(admin, nodes[0], alone=False) if one else stop_all(nodes)
    yield Step("restore disk", on_each(nodes, "rm -f %s/*; tar -C /var/lib -xf disk.tar" % CIB_FOLDER))
    yield start(admin, nodes[0]) if one else start_all(nodes)


def edited_offline(admin):
    """The stored CIBs are edited while the cluster is down. One node may have left before, and comes last."""
    away = [admin.member()] if admin.chance(0.6) else []
    nodes = [node for node in MEMBERS if node not in away]
    for node in away:
        yield stop(admin, node, alone=False)
    change = admin.pick([orders.parameter, orders.create, orders.disable])(admin)[-1]
    yield stop_all(nodes)
    edited = nodes if admin.chance(0.7) else [admin.pick(nodes)]
    yield Step("edit file", on_each(edited, "CIB_file=%s/cib.xml %s" % (CIB_FOLDER, change)))
    yield start_all(nodes)
    yield from some(admin, orders.EDITS)


def remote_node(admin):
    name = admin.resource("primitive", "group")
    daemon = "systemctl %s pacemaker_remote"
    words = ("{0} ocf:pacemaker:remote %s server={0} op monitor interval=3s timeout=20s "
             "op start timeout=15s".format(REMOTE))
    yield Step("start remote", [(REMOTE, daemon % "start")])
    yield admin.types("add remote", "pcs resource create %s --force" % (words % ""),
                      "crm --force configure primitive " + words % "params")
    yield admin.types("move", "crm_resource --move -r %s -N %s" % (name, REMOTE))
    yield from maybe(admin, 1, admin.pick([remote_restart, remote_restart, remote_power_cut, standby,
                                           maintenance, node_away, failed_operation]))
    yield from whole(admin)
    yield admin.types("remove remote", "crm_resource --clear -r " + name)
    yield admin.types("remove remote", *orders.set_meta(REMOTE, "target-role", "Stopped"))
    yield admin.types("remove remote", "pcs resource delete %s --force" % REMOTE,
                      "crm_resource --delete -r {0} -t primitive; crm_node -f --remove {0}".format(REMOTE))
    yield Step("stop remote", [(REMOTE, daemon % "stop")])


def remote_returns(admin):
    yield Step("start remote", [(REMOTE, "systemctl start pacemaker_remote")])
    yield admin.does(orders.cleanup, REMOTE, None)


def remote_restart(admin):
    if admin.chance(0.5):
        yield Step("stop remote", [(REMOTE, "systemctl stop pacemaker_remote")])
        yield from remote_returns(admin)
    else:
        yield admin.types("disable remote", *orders.set_meta(REMOTE, "target-role", "Stopped"))
        yield Step("restart remote", [(REMOTE, "systemctl restart pacemaker_remote")])
        yield admin.types("enable remote", *orders.set_meta(REMOTE, "target-role", "Started"))


# ---- faults ----

def remote_power_cut(admin):
    yield Step("power cut", [(LAB, "power-off " + REMOTE)])
    yield from remote_returns(admin)


def failed_operation(admin):
    """A monitor fails, and perhaps an action of the recovery. A failed stop needs a node to spare."""
    name, service, node = admin.active()
    path = STATE + service
    actions = ["start", "promote"] + ["stop"] * (len(admin.members()) == len(MEMBERS) and node != REMOTE)
    faults = ["rm " + path, "touch %s.fail-monitor" % path] + [
        "touch {0}.fail-{1} {0}.fail-monitor".format(path, action) for action in actions]
    if not admin.view.monitored(service, node):
        raise Impossible
    yield Step("failure", [(node, "%s; touch %s.unseen" % (admin.pick(faults), path))])
    yield Step("repair", [(node, "rm -f %s.fail-*" % path)])
    if admin.chance(0.8):
        yield admin.does(orders.cleanup, admin.pick([name, None]), admin.pick([node, None]))


def power_cut(admin):
    yield Step("power cut", [(LAB, "power-off " + admin.member())])
    yield from anything(admin, 0, 1)


def full_disk(admin):
    node = admin.member()
    yield Step("full disk", [(node, "set +e; " + pains.FULL.format(CIB_FOLDER).replace("\n", " "))])
    yield from some(admin, orders.EDITS)
    # upstream writes no more until it is restarted
    yield Step("stop", [(node, "systemctl stop pacemaker")])
    yield Step("repair", [(node, pains.WRITABLE.format(CIB_FOLDER))])
    yield start(admin, node)


def clock_step(admin):
    """A clock is wrong while resources change, and is set right before one of them fails."""
    node = admin.pick([DC, DC, "all", admin.member()])
    yield Step("clock", [(LAB, "clock %s %d" % (node, admin.pick([HOUR, HOUR, -HOUR])))])
    yield from some(admin, [orders.create, orders.parameter, orders.move])
    yield admin.does(orders.refresh, None, None)
    yield Step("clock", [(LAB, "clock all 0")])
    # upstream would miss a failure where the clock was set back (clock-back in doc/differences.md)
    yield Step("refresh", [(DC, "crm_resource --refresh") if node == "all" else
                           (node, "crm_resource --refresh -N $(crm_node -n)")])
    yield from some(admin, [orders.create, orders.parameter], 0, 1)
    yield from failed_operation(admin)


# ---- between routines and seeds ----

def whole(admin):
    for node in MEMBERS:
        if node not in admin.view.powered:
            yield Step("power on", [(LAB, "power-on " + node)])
        if node not in admin.view.started:
            yield start(admin, node)


def back_to_baseline(admin):
    """Without a restart of the cluster."""
    replace = "cibadmin --replace -o configuration --xml-file " + baseline.FILE
    yield admin.types("baseline", "crm_attribute --name stop-all-resources --update true")
    yield Step("baseline", on_each(admin.view.powered, "rm -f %s*" % STATE))
    yield admin.types("baseline", replace)
    yield admin.types("baseline", "crm_resource --refresh")


WEIGHTS = {restructure: 5, reshape_clone: 2, saved_cib: 2, draft: 2, maintenance: 6, node_maintenance: 2,
           unmanaged: 3, standby: 2, shutdown_lock: 2, ticket: 1, node_away: 3, lost_beside_stopped: 1,
           removed_node: 1, restored_disk: 1, edited_offline: 2, remote_node: 2, failed_operation: 3,
           power_cut: 1, full_disk: 1, clock_step: 2, refresh_beside_offline: 2,
           standby_until_restart: 1, device_roles.roles_on_fence_device: 1}
