"""A small cluster as data: its configuration, its status, and what really runs where.

The events here are those of machines and administrators. What a graph does to it is in transition.py. The
status is written as doc/protocol/controller.md has it; the claims follow rules 1 and 2 of
doc/design/claims.md."""
import collections
import dataclasses
import functools
import re
import time

from lib import cibs

OPTIONS = {"stonith-enabled": "true", **{"pe-%s-series-max" % kind: 0 for kind in ("input", "warn", "error")}}
DEFAULTS = cibs.element("rsc_defaults", cibs.pairs("meta_attributes", "sticky", {"resource-stickiness": 10}))
# The daemons read the clock, so what has just happened has today's date, and a wait takes more than a day.
DAY = 24 * 3600
TODAY, RECONNECT_INTERVAL = int(time.time()) // DAY * DAY - DAY, "%ds" % (4 * DAY)
# The version 8 says that the DC numbers its transitions throughout (lib/common/transition_key.h).
MARKED_UUID = cibs.DC_UUID[:14] + "8" + cibs.DC_UUID[15:]
STARTED, PROMOTED = "started", "promoted"
OK, ERROR, NOT_RUNNING, RUNNING_PROMOTED = 0, 1, 7, 8
DONE, TIMED_OUT, BROKEN, NOT_CONNECTED = 0, 2, 4, 8
ONLY_COROSYNC = {**cibs.DOWN, "in_ccm": "true"}
ENTRY = ('<lrm_rsc_op id="{id}" operation_key="{op.rsc}_{op.task}_{op.interval}" operation="{op.task}" '
         'crm_feature_set="%s" transition-key="{key}" transition-magic="{status}:{rc};{key}" '
         'call-id="{call}" rc-code="{rc}" op-status="{status}" interval="{op.interval}" '
         'last-rc-change="{time}" op-digest="{op.digest}"{more}/>' % cibs.FEATURE_SET)

Claim = collections.namedtuple("Claim", "rsc node promoted transition")


@dataclasses.dataclass(frozen=True)
class Operation:
    rsc: str
    agent: str
    task: str
    interval: int = 0
    expected: int = OK
    digest: str = cibs.NO_PARAMETERS
    source: str = None      # of a live migration
    target: str = None


@dataclasses.dataclass
class Node:
    name: str
    number: int = None      # None for a remote or guest node
    machine: str = None     # the resource that a guest node is
    host: str = None        # the cluster node that is connected to a remote or guest node
    answers: bool = True    # it has power, and its Pacemaker daemons run
    state: dict = dataclasses.field(default_factory=dict)           # of its node_state; empty if it has none
    permanent: dict = dataclasses.field(default_factory=dict)       # its attributes
    transient: dict = dataclasses.field(default_factory=dict)
    agents: dict = dataclasses.field(default_factory=dict)          # resource: agent
    entries: dict = dataclasses.field(default_factory=dict)         # (resource, id): text
    monitors: dict = dataclasses.field(default_factory=dict)        # (resource, interval): how it has begun
    services: dict = dataclasses.field(default_factory=dict)        # what really runs: STARTED or PROMOTED

    def copy(self):
        return Node(**{name: dict(v) if isinstance(v, dict) else v for name, v in vars(self).items()})

    @property
    def is_remote(self):
        return self.number is None

    def forget(self, rsc=None):
        """The history of one resource or of all, and the monitors."""
        self.entries = {key: text for key, text in self.entries.items() if rsc not in (None, key[0])}
        self.end_monitors(rsc)

    def end_monitors(self, rsc=None):
        self.monitors = {key: value for key, value in self.monitors.items() if rsc not in (None, key[0])}

    def clear_fail_counts(self, rsc=None):
        starts = tuple(kind + (rsc + "#" if rsc else "") for kind in ("fail-count-", "last-failure-"))
        self.transient = {name: v for name, v in self.transient.items() if not name.startswith(starts)}

    def configuration(self):
        if self.is_remote and not self.permanent:
            return ""
        return cibs.element("node", cibs.pairs("instance_attributes", "nodes-" + self.name, self.permanent),
                            id=self.number or self.name, uname=self.name,
                            type="remote" if self.is_remote else None)

    def status(self, is_for_quorate):
        if not self.state:
            return ""
        state = dict(self.state)
        if self.is_remote:
            use = state.get("in_use", "unknown") if is_for_quorate else None
            state.update(remote_node="true", in_use=use)
        return node_state(self.number or self.name, self.name, tuple(state.items()),
                          tuple(self.transient.items()), tuple(self.entries.items()),
                          tuple(self.agents.items()))


@functools.lru_cache(maxsize=256)
def node_state(number, name, state, transient, entries, agents):
    histories = collections.defaultdict(str)
    for (rsc, _), text in entries:
        histories[rsc] += text
    inner = "".join(history_form(rsc, dict(agents)[rsc]) % text for rsc, text in histories.items())
    return cibs.node_state(number, name, inner, dict(transient) or None, dict(state))


@functools.cache
def history_form(rsc, agent):
    return cibs.history(rsc, "%s", agent)


class World:
    """The first node is the DC. It keeps its quorum, as with a quorum device."""
    def __init__(self, members):
        self.nodes = {name: Node(name, number, state=dict(cibs.UP)) for number, name in enumerate(members, 1)}
        self.resources, self.constraints = {}, {}       # id: text
        self.claims = []
        self.promotions = frozenset()                   # (resource, node) of the released claims for one
        self.transition = self.calls = 0

    def copy(self):
        twin = World(())
        vars(twin).update(vars(self), nodes={name: node.copy() for name, node in self.nodes.items()},
                          resources=dict(self.resources), constraints=dict(self.constraints),
                          claims=list(self.claims))
        return twin

    def cib(self, is_for_quorate):
        """The scheduler's input. Upstream's DC has no claims, and does not record the use of remote nodes."""
        status = "".join(node.status(is_for_quorate) for node in self.nodes.values())
        if is_for_quorate:
            status = status.replace(cibs.DC_UUID, MARKED_UUID)
            promotions = (cibs.element("was_promoted", id=f"promoted-{rsc}-on-{node}", rsc=rsc, node=node)
                          for rsc, node in sorted(self.promotions))
            status += '<claims dc="1">%s</claims>' % "".join([*map(claim_text, self.claims), *promotions])
        config = configuration("".join(self.resources.values()), "".join(self.constraints.values()),
                               "".join(node.configuration() for node in self.nodes.values()))
        return cibs.document(config, status, have_quorum=1, dc_uuid=1, validate_with="pacemaker-4.0")

    # ---- the truth ----

    def places(self, rsc, *roles):
        """Where the service really runs, in any role or in one of these."""
        return [name for name, node in self.nodes.items()
                if node.services.get(rsc) in (roles or (STARTED, PROMOTED))]

    def can_connect(self, node):
        return node.answers and (node.machine is None or bool(self.places(node.machine)))

    def is_reachable(self, node):
        return node.host is not None if node.is_remote else node.answers

    def look(self, node, op):
        """What a monitor finds."""
        if op.agent == cibs.REMOTE:
            return OK if op.rsc in self.nodes and self.nodes[op.rsc].host == node.name else NOT_RUNNING
        return {None: NOT_RUNNING, STARTED: OK, PROMOTED: RUNNING_PROMOTED}[node.services.get(op.rsc)]

    def end_service(self, node, rsc):
        node.services.pop(rsc, None)
        for guest in self.nodes.values():
            if guest.machine == rsc and not self.places(rsc):
                self.end_services(guest)
                guest.answers = True        # when its machine has booted again

    def end_services(self, node):
        for rsc in list(node.services):
            self.end_service(node, rsc)

    def end_daemons(self, node):
        node.answers = False
        node.end_monitors()
        for remote in self.nodes.values():
            if remote.host == node.name:
                remote.host = None
                remote.end_monitors()

    def power_off(self, node):
        self.end_daemons(node)
        self.end_services(node)
        if not node.is_remote and node.state:
            node.state.update(in_ccm="false", crmd="offline", join="down")
            node.transient.clear()

    # ---- the status ----

    def record(self, node, op, rc, status=DONE, transition=None):
        self.calls += 1
        key = "%d:%d:%d:%s" % (self.calls, transition or self.transition, op.expected, cibs.DC_UUID)
        own, last, failure = ("%s_%s_%d" % (op.rsc, op.task, op.interval), op.rsc + "_last_0",
                              op.rsc + "_last_failure_0")
        more = ' migrate_source="%s" migrate_target="%s"' % (op.source, op.target) if op.source else ""
        if op.source:
            ids = [own]
        elif rc != op.expected:
            ids = [failure] if op.interval else [failure, last]
        else:
            ids = [own if op.interval else last]
        node.agents[op.rsc] = op.agent
        node.state = node.state or {"in_ccm": "false"}
        for name in ids:
            node.entries[op.rsc, name] = ENTRY.format(id=name, op=op, key=key, rc=rc, status=status,
                                                      more=more, call=self.calls, time=TODAY + self.calls)
        if rc != op.expected and (op.interval or op.task in ("start", "stop", "promote", "demote")):
            self.count_failure(node, op)

    def count_failure(self, node, op):
        name = "%s#%s_%d" % (op.rsc, op.task, op.interval)
        is_fatal = op.task in ("start", "stop")
        node.transient["fail-count-" + name] = ("INFINITY" if is_fatal else
                                                node.transient.get("fail-count-" + name, 0) + 1)
        node.transient["last-failure-" + name] = TODAY + self.calls

    def wait(self):
        """For longer than RECONNECT_INTERVAL."""
        def earlier(text):
            return re.sub(r"\b\d{10}\b", lambda found: str(int(found[0]) - 5 * DAY), text)

        for node in self.nodes.values():
            node.entries = {key: earlier(text) for key, text in node.entries.items()}
            node.transient.update({name: earlier(str(value)) for name, value in node.transient.items()
                                   if name.startswith("last-failure-")})

    def fence(self, node):
        """It stays off."""
        self.power_off(node)
        self.record_fencing(node)

    def record_fencing(self, node):
        node.forget()
        node.transient.clear()
        if not node.is_remote:
            node.state = dict(cibs.DOWN)
        elif node.machine is None:
            node.state.update(in_ccm="false", node_fenced=TODAY + self.calls)
        else:
            node.state.update(in_ccm="false")
        self.release(lambda claim: claim.node == node.name)

    def mark_down(self, remote, is_empty):
        remote.host = None
        remote.end_monitors()
        remote.transient.clear()
        remote.state["in_ccm"] = "false"
        if is_empty and remote.machine is None:
            remote.state["in_use"] = "false"

    def notice(self):
        """Connections break and monitors report what has changed. Returns whether any has."""
        calls = self.calls
        for remote in self.nodes.values():
            if remote.host is not None and not self.can_connect(remote):
                self.lose_connection(remote)
        for node in filter(self.is_reachable, self.nodes.values()):
            for key, (op, transition, last) in list(node.monitors.items()):
                rc = self.look(node, op)
                if rc != last:
                    node.monitors[key] = op, transition, rc
                    self.record(node, op, rc, transition=transition)
        return self.calls != calls

    def lose_connection(self, remote):
        host = self.nodes[remote.host]
        if remote.state.get("node_in_maintenance") == "1":
            self.record(host, Operation(remote.name, cibs.REMOTE, "stop"), OK, transition=-1)
            self.mark_down(remote, is_empty=True)
        else:
            for op, transition, _ in host.monitors.values():
                if op.rsc == remote.name:
                    self.record(host, op, ERROR, BROKEN, transition)
        host.end_monitors(remote.name)
        remote.host = None
        remote.end_monitors()

    # ---- claims ----

    def claim(self, rsc, node, promoted=False):
        self.claims.append(Claim(rsc, node, promoted, self.transition))

    def release(self, is_meant):
        self.promotions |= {(claim.rsc, claim.node) for claim in self.claims
                            if claim.promoted and is_meant(claim)}
        self.claims = [claim for claim in self.claims if not is_meant(claim)]


@functools.lru_cache(maxsize=256)
def configuration(resources, constraints, nodes):
    return cibs.configuration(resources, constraints, OPTIONS, nodes, DEFAULTS)


@functools.lru_cache(maxsize=256)
def claim_text(claim):
    return cibs.element("claim", id="-".join(map(str, claim)).replace(":", "."), rsc=claim.rsc,
                        node=claim.node, transition=claim.transition,
                        role="Promoted" if claim.promoted else None)
