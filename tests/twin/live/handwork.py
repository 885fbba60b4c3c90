"""Routines in which the administrator works on a service by hand, by upstream's documented procedures."""
import baseline
import orders
import routines
from baseline import MEMBERS
from step import Step

AGENT_FILE = "/usr/lib/ocf/resource.d/twin/Service"
COPY_FILE = "/usr/lib/ocf/resource.d/twin/Copy"     # an agent that only one resource has


def plain_service(admin):
    """(primitive, service, node) of one that is in no group or clone, and runs on a member."""
    services = {admin.view.service_of(e.get("id")): e.get("id") for e in admin.elements("primitive")}
    return admin.pick((services[service], service, node) for service, node in sorted(admin.view.running)
                      if service in services and node in admin.members())


def set_role(service, node, role):
    path = routines.STATE + service
    return Step("by hand", [(node, "echo %s >%s; touch %s.unseen" % (role, path, path))])


def restarted_by_hand(admin):
    """It stays by its stickiness, although another node is preferred. Only its monitor sees the restart."""
    name, service, node = plain_service(admin)
    better = admin.pick(other for other in admin.members() if other != node)
    constraint = '<rsc_location id="better-%s" rsc="%s" node="%s" score="500"/>' % (name, name, better)
    yield admin.types("stickiness", *orders.set_meta(name, "resource-stickiness", 1000))
    yield admin.types("location", orders.create_xml("constraints", constraint))
    yield admin.types("manage", "pcs resource unmanage " + name, "crm resource unmanage " + name)
    yield routines.by_hand(service, node, None)
    yield routines.by_hand(service, None, node)
    yield admin.types("manage", "pcs resource manage " + name, "crm resource manage " + name)
    yield admin.types("location", "pcs constraint delete better-" + name)
    yield admin.does(orders.cleanup, name, None)


def promoted_by_hand(admin):
    service, node = admin.pick(place for place, role in sorted(admin.view.running.items())
                               if role == "Promoted")
    other = admin.pick(other for other in admin.members()
                       if admin.view.running.get((service, other)) == "Started")
    yield admin.does(orders.option, "maintenance-mode", "true")
    yield set_role(service, node, "Started")
    yield set_role(service, other, "Promoted")
    yield admin.does(orders.refresh, None, None)
    yield admin.does(orders.option, "maintenance-mode", "false")


def stack_restarted_by_hand(admin):
    """On one node or on all, with the services running."""
    node = admin.member()
    yield admin.does(orders.option, "maintenance-mode", "true")
    yield routines.stop(admin, node)
    yield routines.start(admin, node)
    yield routines.stop_all(MEMBERS)
    yield routines.start_all(MEMBERS)
    yield admin.does(orders.option, "maintenance-mode", "false")


def adopt(admin, damage=None):
    """A service runs on one member before its resource exists. damage: returns the step that spoils the agent
    on one node, given the service's."""
    name, node = admin.new_name(), admin.member()
    resource = baseline.primitive(name).replace('type="Service"', 'type="Copy"')
    # In one step, because a monitor may run meanwhile.
    install = routines.on_each(admin.view.powered,
                               f"install {AGENT_FILE} {COPY_FILE}.new && mv {COPY_FILE}.new {COPY_FILE}")
    yield Step("install agent", install)
    yield set_role("s-" + name, node, "Started")
    if damage:
        yield damage(node)
    yield admin.types("create", orders.create_xml("resources", resource))
    yield Step("repair", install)
    yield from routines.whole(admin)
    yield admin.does(orders.cleanup, name, None)
    yield admin.types("delete", "pcs resource delete " + name)


def started_by_hand(admin):
    yield from adopt(admin)


def started_by_hand_without_run_bit(admin):
    """Probe and stop fail where the service runs, so that node is fenced before it starts elsewhere."""
    yield from adopt(admin, lambda node: Step("break agent", [(node, "chmod 644 " + COPY_FILE)]))


def started_by_hand_beside_missing_agent(admin):
    def remove(node):
        return Step("break agent", [(admin.pick(sorted(set(MEMBERS) - {node})), "rm " + COPY_FILE)])
    yield from adopt(admin, remove)


WEIGHTS = {restarted_by_hand: 2, promoted_by_hand: 1, stack_restarted_by_hand: 1, started_by_hand: 1,
           started_by_hand_without_run_bit: 1, started_by_hand_beside_missing_agent: 1}
