"""Routines that should leave the services of workload.py alone, and the moves between them."""
import orders
import routines
from baseline import MEMBERS
from step import Step
from workload import DELAY, EMPTY, OUTAGE, SERVICES, WORKERS, primitive

TOPS = ("dbs", "nets", "site", "app", "mover", "vm", "inner")
# service -> how crm_resource names it, and the actions of a move on its source and on its target
MOVES = {"app": ("dbs --promoted", ["app stop", "db demote"], ["db promote", "app start"]),
         "web": ("site", ["web stop", "disk stop"], ["disk start", "web start"]),
         "mover": ("mover", ["mover migrate_to", "mover stop"], ["mover migrate_from"]),
         "vm": ("vm", ["vm migrate_to", "vm stop"], ["vm migrate_from"])}
LONGEST_MOVE = 45       # seconds
SLOW = 8                # seconds of the action during which a command is typed


# ---- single commands: each returns its spellings ----

def scope(admin):
    return admin.chance(0.5) and admin.pick(SERVICES + TOPS), admin.chance(0.5) and admin.node()


def refresh(admin):
    return orders.refresh(admin, *scope(admin))


def refresh_all(admin):
    return orders.refresh(admin, None, None)


def cleanup(admin):
    return orders.cleanup(admin, *scope(admin))


def election(admin):
    edit = """s/ description="[^"]*"//; s/ uname=/ description="%s"&/""" % admin.new_name()
    return ["cibadmin -Q -o nodes | sed '%s' | cibadmin --replace -o nodes -p" % edit]


def push_unchanged(_):
    return ["pcs cluster cib same.xml; pcs cluster cib-push same.xml --config",
            "cibadmin -Q -o configuration | cibadmin --replace -o configuration -p",
            "cibadmin -Q -o resources | cibadmin --replace -o resources -p"]


def reload(admin):
    return ["crm_resource -r %s -p level -v %s" % (admin.pick(SERVICES + ("db",) * 3), admin.new_name())]


def unrelated_attribute(admin):
    words = admin.member(), admin.new_name()
    return ["attrd_updater -N %s -n note -U %s" % words, "crm_attribute -N %s -n rack -v %s" % words,
            "attrd_updater -N %s -n late -B %s -d 1" % words]


def unrelated_resource(admin):
    if admin.view.service_of("spare"):
        return ["cibadmin --delete -X '<rsc_location id=\"spare-home\"/>'; "
                "crm_resource -D -r spare -t primitive"]
    home = '<rsc_location id="spare-home" rsc="spare" node="%s" score="5000"/>' % admin.pick(WORKERS)
    return ["cibadmin --modify -o configuration -X '<configuration><resources>%s</resources><constraints>%s"
            "</constraints></configuration>'" % (primitive("spare"), home)]


COMMANDS = [refresh_all, refresh, refresh, cleanup, election, push_unchanged, reload, unrelated_attribute,
            unrelated_resource]


def commands(admin):
    yield from routines.some(admin, COMMANDS, 2, 3)


def slowed(node, service, action):
    """Two commands: one makes the next such action slow, and one waits until that has begun.

    It may never begin: both stacks restart a guest whose migration was interrupted by an attribute."""
    mark = "%s%s.slow-%s" % (routines.STATE, service, action)
    wait = "timeout {1} sh -c 'while [ -e {0} ]; do sleep 0.2; done' || rm -f {0}".format(mark, LONGEST_MOVE)
    return (node, "echo %d >%s" % (SLOW, mark)), (node, wait)


def node_of(admin, service):
    return admin.pick(node for node in WORKERS if (service, node) in admin.view.running)


def refresh_with_slow_primary(admin):
    slow, begun = slowed(node_of(admin, "app"), "db", "probe")
    yield Step("refresh", [slow, *admin.does(refresh_all).commands, begun])


# ---- moves ----

def draw_move(admin, service=None):
    """The step, and (node, service, action) of each call that it needs."""
    service = service or admin.pick(["app", *MOVES])
    source = node_of(admin, service)
    target, = set(WORKERS) - {source}
    name, on_source, on_target = MOVES[service]
    calls = [(source, *call.split()) for call in on_source] + [(target, *call.split()) for call in on_target]
    return admin.types("move", "crm_resource --move -N %s -r %s" % (target, name)), calls


def move(admin):
    yield draw_move(admin)[0]


def during(moving, call, step):
    """Both clusters get the step during the same call."""
    slow, begun = slowed(*call)
    return Step("%s during %s of %s" % (step.kind, call[2], call[1]),
                [slow, *moving.commands, begun, *step.commands])


def during_move(admin, step):
    moving, calls = draw_move(admin)
    return during(moving, admin.pick(calls), step)


def election_during_promotion(admin):
    moving, calls = draw_move(admin, "app")
    yield during(moving, admin.pick(call for call in calls if "promote" in call), admin.does(election))


def command_during_move(admin):
    yield during_move(admin, admin.does(admin.pick(COMMANDS)))


def join_during_move(admin):
    yield routines.stop(admin, EMPTY)
    yield during_move(admin, routines.start(admin, EMPTY))


# ---- maintenance ----

def systemctl(verb, unit, node):
    return Step("%s %s" % (verb, unit), [(node, "systemctl %s %s" % (verb, unit))])


def restart(admin, node):
    yield routines.stop(admin, node)
    yield routines.start(admin, node)


def resume(admin, *switch):
    """The attributes that the probes have set must have reached the CIB."""
    step = admin.does(*switch)
    return Step("end of maintenance", [(admin.member(), "sleep %d" % (DELAY + 1)), *step.commands])


def resource_maintenance(admin):
    name = admin.pick(TOPS)
    key, on, off = admin.pick([("maintenance", "true", "false"), ("is-managed", "false", "true")])
    yield admin.types("maintenance", orders.set_meta(name, key, on)[-1])
    yield from routines.some(admin, COMMANDS, 1, 1)
    yield admin.types("end of maintenance", orders.set_meta(name, key, off)[-1])


def node_maintenance(admin):
    node = admin.pick(WORKERS)
    yield admin.does(orders.node_maintenance, node, True)
    yield from restart(admin, node) if admin.chance(0.5) else routines.some(admin, COMMANDS, 1, 1)
    yield resume(admin, orders.node_maintenance, node, False)


def cluster_maintenance(admin):
    yield admin.does(orders.option, "maintenance-mode", "true")
    if admin.chance(0.7):
        yield from restart(admin, admin.pick(WORKERS))
    else:
        yield routines.stop_all(MEMBERS)
        yield routines.start_all(MEMBERS)
    yield from routines.some(admin, COMMANDS, 0, 1)
    yield resume(admin, orders.option, "maintenance-mode", "false")


# ---- the empty node ----

def leave_in_stages(admin):
    """The others restart in between, so the last DC has seen only the second stage."""
    yield systemctl("stop", "pacemaker", EMPTY)
    yield admin.does(orders.option, "maintenance-mode", "true")
    first, second = admin.random.sample(WORKERS, 2)
    yield from (systemctl(verb, "pacemaker", first) for verb in ("stop", "start"))
    yield systemctl("stop", "corosync", EMPTY)
    yield from (systemctl(verb, "pacemaker", second) for verb in ("stop", "start"))
    yield resume(admin, orders.option, "maintenance-mode", "false")
    yield from (systemctl("start", unit, EMPTY) for unit in ("corosync", "pacemaker"))


def join_within_delay(admin):
    """A short outage is over before its attribute's delay."""
    report = "attrd_updater --name " + OUTAGE + " --update-both %s --delay 600"
    yield routines.stop(admin, EMPTY)
    yield Step("outage", routines.on_each(WORKERS, report % "yes"))
    yield routines.start(admin, EMPTY)
    yield Step("outage", routines.on_each(WORKERS, report % "no") + [(EMPTY, "attrd_updater --refresh")])


WEIGHTS = {refresh_with_slow_primary: 1, election_during_promotion: 1, move: 2, commands: 4,
           command_during_move: 10, join_during_move: 2, resource_maintenance: 2, node_maintenance: 2,
           cluster_maintenance: 2, leave_in_stages: 1, join_within_delay: 1}
