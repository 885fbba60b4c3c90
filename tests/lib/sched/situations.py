"""The small clusters of tests/conformance/enumerated.py: a resource, a lasting state of one node, a request.

The cluster nodes a, b and c are always there. The node with the state is the cluster node x, the remote node
far, or the node guest in the machine vm. A remote or guest node has a service of its own, and b as its host.
A step changes the Cluster as an administrator or a fault does; the scheduler decides after each."""
import collections
import copy

from lib import cibs
from lib.sched.world import ONLY_COROSYNC, PROMOTED, RECONNECT_INTERVAL, Node, World

Situation = collections.namedtuple("Situation", "kind order place discovery state migration")
MEMBERS = ("a", "b", "c")


def service(name, params=None, **meta):
    return cibs.primitive(name, cibs.DUMMY, params, cibs.hyphenated(meta), cibs.op(name, "monitor", "10s"))


def stateful(name, params=None):
    ops = (cibs.op(name, "monitor", "10s", role="Promoted") +
           cibs.op(name, "monitor", "11s", role="Unpromoted"))
    return cibs.primitive(name, cibs.STATEFUL, params, ops=ops)


def promotable(child, most):
    return lambda name, params, count, **meta: cibs.clone(name, child(name, params), promotable="true",
                                                          promoted_max=most, clone_max=count + 1, **meta)


def one_stateful(name, params):
    return stateful(name + "1", params)


def stateful_group(name, params):
    return cibs.group(name + "-group", stateful(name + "1", params), stateful(name + "2"))


def bundle(name, params, count, **meta):
    container = (cibs.element("podman", image="image", replicas=count) +
                 cibs.element("network", control_port=3121 + len(name)))
    return cibs.bundle(name, container + service(name + "1", params), **meta)


# Each makes a resource of an id, the parameters of its first primitive, a number of instances, and
# meta-attributes.
KINDS = {
    "primitive": lambda name, params, count, **meta: service(name, params, **meta),
    "group": lambda name, params, count, **meta: cibs.group(name, service(name + "1", params),
                                                            service(name + "2"), **meta),
    "migrating": lambda name, params, count, **meta: service(name, params, allow_migrate="true", **meta),
    "clone": lambda name, params, count, **meta: cibs.clone(name, service(name + "1", params),
                                                            clone_max=count + 1, **meta),
    "unique-clone": lambda name, params, count, **meta: cibs.clone(name, service(name + "1", params),
                                                                   globally_unique="true", clone_max=count,
                                                                   clone_node_max=1, **meta),
    "promotable": promotable(one_stateful, 1),
    "promotable-2": promotable(one_stateful, 2),
    "promotable-group": promotable(stateful_group, 1),
    "promotable-group-2": promotable(stateful_group, 2),
    "bundle": bundle,
}
SINGLE = ("primitive", "group", "migrating")
# The node that the resource is ordered with, the resource that stands for it, and whether that comes first
ORDERS = {"plain": None, "before-guest": ("guest", "vm", False), "after-guest": ("guest", "vm", True),
          "before-remote": ("far", "far", False), "after-remote": ("far", "far", True)}
# The score of the resource on the node with the state. It has 50 on b, and 20 on c.
PLACES = {"there": 100, "beside": 0, "banned": "-INFINITY"}
DISCOVERIES = ("always", "never", "exclusive")
# The nodes to which the machine "old" has migrated from c, long ago. None is the node with the state.
MIGRATIONS = {"no-migration": (), "migrated-back": (None, "c"), "migrated-on": (None, "a")}


class Cluster:
    """A world, and what its administrator knows."""
    def __init__(self, situation):
        self.situation, self.world = situation, World(MEMBERS)
        self.name = situation.state.split(":")[0]
        self.params, self.count, self.meta = None, 2, {}

    def on(self, world):
        twin = copy.copy(self)
        twin.world = world.copy()
        return twin

    @property
    def node(self):
        return self.world.nodes[self.name]

    @property
    def carrier(self):
        """The resource that makes the node with the state."""
        return {"far": "far", "guest": "vm"}[self.name]

    def locate(self, rsc, node, score, **more):
        self.world.constraints[rsc, node, more.get("role")] = cibs.location(
            rsc, node, score, id="-".join((rsc, node, more.get("role", "all"))), **more)

    def unlocate(self, rsc, node):
        self.world.constraints.pop((rsc, node, None), None)

    def place(self, rsc, score):
        """With the situation's resource-discovery on the node with the state."""
        discovery = self.situation.discovery
        elsewhere = "exclusive" if discovery == "exclusive" else None
        for node, preference in (("a", 0), ("b", 50), ("c", 20)):
            self.locate(rsc, node, preference, resource_discovery=elsewhere)
        if discovery != "exclusive" or score != PLACES["banned"]:
            self.locate(rsc, self.name, score, resource_discovery=discovery)

    def define(self, rsc="r"):
        situation = self.situation
        self.world.resources[rsc] = KINDS[situation.kind](rsc, self.params, self.count, **self.meta)

    def add_resource(self, rsc):
        situation = self.situation
        self.define(rsc)
        self.place(rsc, PLACES[situation.place])
        if situation.kind.startswith("promotable") and situation.place == "there":
            self.locate(rsc, self.name, 100, role="Promoted")
        node, _, is_first = ORDERS[situation.order] or (None, None, True)
        if not is_first:        # it cannot run on a node that waits for it
            discovery = "never" if situation.discovery == "never" and node == self.name else None
            self.locate(rsc, node, "-INFINITY", resource_discovery=discovery)

    def add_order(self, rsc):
        _, other, is_first = ORDERS[self.situation.order] or (None, None, None)
        if other in self.world.resources:
            self.world.constraints[rsc, other, "order"] = (cibs.order(other, rsc) if is_first else
                                                           cibs.order(rsc, other))

    def define_carrier(self, name, params=None, **meta):
        if name == "guest":
            self.world.resources["vm"] = service("vm", **{"remote-node": name}, **meta)
        else:
            self.world.resources[name] = cibs.primitive(name, cibs.REMOTE, params, cibs.hyphenated(meta),
                                                        cibs.op(name, "monitor", "10s"))

    def add_node(self, name):
        if name == "x":
            self.world.nodes[name] = Node(name, len(MEMBERS) + 1, state=dict(cibs.UP))
            return
        carrier = "vm" if name == "guest" else name
        self.world.nodes[name] = Node(name, machine="vm" if name == "guest" else None)
        self.define_carrier(name)
        self.locate(carrier, "b", 100)
        self.locate(carrier, "c", 50)
        self.world.resources["on-" + name] = service("on-" + name)
        self.locate("on-" + name, name, 100)

    def instances(self, *roles):
        """(node, name) of its first primitive or its containers. The node with the state comes last."""
        is_bundle = self.situation.kind == "bundle"
        names = ("r-podman-0", "r-podman-1") if is_bundle else ("r", "r1", "r1:0", "r1:1")
        found = [(node, rsc) for rsc in names for node in self.world.places(rsc, *roles)]
        return sorted(found, key=lambda place: place[0] == self.name)

    def reachable_nodes(self):
        return list(filter(self.world.is_reachable, self.world.nodes.values()))


# ---- the steps to a state ----

def set_up(c):
    c.world.resources["fence"] = cibs.primitive("fence", "stonith:fence_dummy")
    names = {(ORDERS[c.situation.order] or [None])[0], c.name} - {None}
    for name in sorted(names - ({c.name} if ":new" in c.situation.state else set())):
        c.add_node(name)
    c.add_resource("r")
    if MIGRATIONS[c.situation.migration]:
        c.world.resources["old"] = service("old", allow_migrate="true")
        c.place("old", 0)
        is_exclusive = c.situation.discovery == "exclusive"
        c.locate("old", "b", 0, resource_discovery="exclusive" if is_exclusive else None)


def order(c):
    """After the first start, at which upstream stalls if a connection waits for what is probed behind it."""
    c.add_order("r")


def migration_to(node):
    def migrate(c):
        c.world.constraints["old", "migration"] = cibs.location("old", node or c.name, 1000, id="migration")
    return migrate


def add(c):
    c.add_node(c.name)
    c.add_order("r")


def add_stopped(c):
    add(c)
    c.node.answers, c.node.state = False, {}


def add_with_corosync(c):
    add(c)
    c.node.answers, c.node.state = False, {"in_ccm": "true", "crmd": "offline"}


def start_corosync(c):
    c.node.state["in_ccm"] = "true"


def begin_to_join(c):
    c.node.state.update(ONLY_COROSYNC, crmd="online", join="pending")


def reboot_and_fail(c):
    """It joins, and is lost before its probes."""
    c.node.state.update(cibs.LOST)


def standby(c):
    c.node.permanent["standby"] = "on"


def maintenance(c):
    c.node.permanent["maintenance"] = "true"


def stop_pacemaker(c):
    c.node.transient["shutdown"] = cibs.NOW


def stop_corosync(c):
    c.node.state["in_ccm"] = "false"


def stop_daemon(c):
    c.world.end_daemons(c.node)


def power_off(c):
    c.world.power_off(c.node)


def remove(c):
    if c.node.is_remote:
        del c.world.resources[c.carrier]
        c.world.constraints = {key: text for key, text in c.world.constraints.items()
                               if key[0] != c.carrier and key[1:] != (c.carrier, "order")}
        for node in c.world.nodes.values():
            node.forget(c.carrier)
            node.forget(c.name)
    del c.world.nodes[c.name]
    c.world.release(lambda claim: claim.node == c.name)


def disable_carrier(c):
    c.define_carrier(c.name, target_role="Stopped")


def enable_carrier(c):
    c.define_carrier(c.name)


def maintain_carrier(c):
    c.define_carrier(c.name, maintenance="true")


def retry_connection(c):
    c.define_carrier(c.name, {"reconnect_interval": RECONNECT_INTERVAL})


def add_stopped_and_retry(c):
    add_stopped(c)
    retry_connection(c)


def wait(c):
    c.world.wait()


def kill_machine(c):
    for host in c.world.places("vm"):
        c.world.end_service(c.world.nodes[host], "vm")


def break_connection(c):
    """The node itself is well."""
    if c.node.host is not None:
        c.world.lose_connection(c.node)


def refresh(c):
    for node in c.reachable_nodes():
        node.forget()
    for node in c.world.nodes.values():
        node.clear_fail_counts()


STATES = {
    "x:healthy": (),
    "x:new": (add,),
    "x:new-and-off": (add_stopped,),
    "x:new-with-corosync": (add_with_corosync,),
    "x:only-corosync": (stop_pacemaker,),
    "x:fenced-with-corosync": (power_off, start_corosync),
    "x:joining": (power_off, begin_to_join),
    "x:standby": (standby,),
    "x:maintenance": (maintenance,),
    "x:maintenance-with-corosync": (maintenance, stop_pacemaker),
    "x:maintenance-without-stack": (maintenance, stop_pacemaker, stop_corosync),
    "x:off": (stop_pacemaker, power_off),
    "x:fenced": (power_off,),
    "x:fenced-twice": (power_off, reboot_and_fail),
    "x:added-again": (stop_pacemaker, power_off, remove, add),
    "x:added-again-and-off": (stop_pacemaker, power_off, remove, add_stopped),
    "far:healthy": (),
    "far:new": (add,),
    "far:new-and-off": (add_stopped,),
    "far:new-and-retried": (add_stopped_and_retry,),
    "far:standby": (standby,),
    "far:maintenance": (maintenance,),
    "far:maintenance-without-daemon": (maintain_carrier, stop_daemon),
    "far:maintenance-refreshed": (maintain_carrier, stop_daemon, refresh),
    "far:off": (disable_carrier, enable_carrier, disable_carrier, power_off),
    "far:fenced": (power_off,),
    "far:retried": (retry_connection, power_off, wait),
    "far:reconnected": (break_connection,),
    "far:added-again": (disable_carrier, remove, add),
    "guest:healthy": (),
    "guest:new": (add,),
    "guest:standby": (standby,),
    "guest:maintenance": (maintenance,),
    "guest:maintenance-without-daemon": (maintenance, maintain_carrier, stop_daemon),
    "guest:maintenance-and-off": (maintain_carrier, kill_machine),
    "guest:off": (disable_carrier,),
    "guest:fenced": (kill_machine,),
    "guest:reconnected": (break_connection,),
    "guest:added-again": (disable_carrier, remove, add),
}
FACTORS = Situation(tuple(KINDS), tuple(ORDERS), tuple(PLACES), DISCOVERIES, tuple(STATES), tuple(MIGRATIONS))


def is_possible(situation):
    """Nothing has migrated to a new node."""
    return ":new" not in situation.state or not MIGRATIONS[situation.migration]


def steps_to(situation):
    way = MIGRATIONS[situation.migration]
    return [set_up, *([order] if ORDERS[situation.order] else []), *map(migration_to, way),
            *STATES[situation.state]]


# ---- requests ----

def move(c):
    for node, _ in c.instances()[:1]:
        c.world.constraints["move"] = cibs.ban("r", node, id="move")


def switch_over(c):
    for node, _ in c.instances(PROMOTED)[:1]:
        c.world.constraints["switchover"] = cibs.ban("r", node, id="switchover", role="Promoted")


def disable(c):
    c.meta = {"target_role": "Stopped"}
    c.define()


def enable(c):
    c.meta = {}
    c.define()


def refresh_of(c, is_meant):
    for node in c.reachable_nodes():
        for rsc in filter(is_meant, node.agents):
            node.forget(rsc)
            node.clear_fail_counts(rsc)


def refresh_resource(c):
    refresh_of(c, lambda rsc: rsc.startswith("r"))


def refresh_carriers(c):
    refresh_of(c, lambda rsc: rsc in ("vm", "far"))


def kill_service(c):
    for node, rsc in c.instances()[:1]:
        c.world.end_service(c.world.nodes[node], rsc)


def clean_up(c):
    """As crm_resource --cleanup: only what has a fail count, and only where it has."""
    for node in c.reachable_nodes():
        for rsc in node.agents:
            if any(name.startswith("fail-count-%s#" % rsc) for name in node.transient):
                node.forget(rsc)
        node.clear_fail_counts()


def change_parameter(c):
    c.params = {"state": "/run/other"}
    c.define()


def add_resource(c):
    c.add_resource("second")
    c.add_order("second")


def add_instance(c):
    c.count += 1
    c.define()


def lose_host(c):
    c.world.power_off(c.world.nodes["b"])


def fence_host(c):
    c.world.fence(c.world.nodes["b"])


# The request "none" is the last step to the state.
REQUESTS = {
    "move": (move,),
    "switchover": (switch_over,),
    "disable": (disable, enable),
    "refresh": (refresh,),
    "refresh-resource": (refresh_resource,),
    "refresh-carriers": (refresh_carriers,),
    "cleanup": (kill_service, clean_up),
    "parameter": (change_parameter,),
    "new-resource": (add_resource,),
    "new-instance": (add_instance,),
    "loss": (lose_host,),
    "fencing-by-hand": (fence_host,),
}


def requests_in(situation):
    has_carrier = ORDERS[situation.order] or not situation.state.startswith("x:")
    needless = {"switchover": not situation.kind.startswith("promotable"),
                "new-instance": situation.kind in SINGLE, "refresh-carriers": not has_carrier}
    return [name for name in REQUESTS if not needless.get(name)]
