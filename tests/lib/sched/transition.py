"""Plays the graphs of either stack's scheduler on a World, as a DC does, and notes what they do to services.

All actions that are ready are sent together, and then their results come. Only an attempt to connect to a
node that does not answer takes longer than everything else, and than any reconnect_interval. Agents succeed,
and those of promotable clones set their scores as ocf:pacemaker:Stateful does."""
import collections
import functools
import hashlib
import xml.etree.ElementTree as ET
import zlib

from lib import cibs, tap
from lib.sched.world import (DONE, ERROR, NOT_CONNECTED, NOT_RUNNING, OK, ONLY_COROSYNC, PROMOTED,
                             RUNNING_PROMOTED, STARTED, TIMED_OUT, Node, Operation)

URGENT = 1000000
MOST_TRANSITIONS = 40
UNDIGESTED = ("CRM_meta_", "crm_feature_set", "pcmk_external_ip")


class Action:
    def __init__(self, synapse):
        xml = synapse.find("action_set")[0]
        self.id, self.kind, self.task, self.node = (xml.get("id"), xml.tag, xml.get("operation"),
                                                    xml.get("on_node"))
        self.priority = int(synapse.get("priority", 0))
        self.inputs = {trigger[0].get("id") for trigger in synapse.find("inputs")}
        self.values = xml.find("attributes").attrib
        self.maintenance = {node.get("id"): node.get("node_in_maintenance")
                            for node in xml.iterfind("maintenance/node")}
        rsc = xml.find("primitive")
        self.op = None if rsc is None else self.operation(rsc)

    def meta(self, name, default=None):
        return self.values.get("CRM_meta_" + name, default)

    def operation(self, rsc):
        interval = int(self.meta("interval", 0))
        counted = sorted((name, value) for name, value in self.values.items()
                         if not name.startswith(UNDIGESTED) or (interval and name == "CRM_meta_timeout"))
        text = " <parameters%s/>\n" % "".join(' %s="%s"' % pair for pair in counted)
        agent = ":".join(filter(None, map(rsc.get, ("class", "provider", "type"))))
        way = (self.meta("migrate_source"), self.meta("migrate_target")) if "migrate" in self.task else ()
        return Operation(rsc.get("id"), agent, self.task, interval, int(self.meta("op_target_rc", OK)),
                         hashlib.md5(text.encode()).hexdigest(), *way)

    @property
    def is_pseudo(self):
        return self.kind == "pseudo_event"

    def __str__(self):
        return " ".join(filter(None, (self.task, self.op and self.op.rsc, self.node)))


def stuck(actions):
    """Those that wait for ever, even if all others succeed."""
    done, waiting = set(), list(actions)
    while ready := {action.id for action in waiting if action.inputs <= done}:
        done |= ready
        waiting = [action for action in waiting if action.id not in done]
    return waiting


class Scheduler:
    """known: a dbm file that keeps its graphs, by the digests of their inputs."""
    def __init__(self, daemon, is_quorate, known=None):
        self.daemon, self.is_quorate, self.known, self.decisions = daemon, is_quorate, known, 0
        self.decide = functools.lru_cache(maxsize=1024)(self.ask)

    def graph(self, cib):
        digest = hashlib.sha1(cib.encode()).digest()
        if self.known is not None and digest in self.known:
            return zlib.decompress(self.known[digest])
        self.decisions += 1
        text = self.daemon.graph(cib)
        if self.known is not None:
            self.known[digest] = zlib.compress(text.encode(), 1)
        return text

    def ask(self, cib):
        return [Action(synapse) for synapse in ET.fromstring(self.graph(cib)).iter("synapse")]


class Play:
    """From a state to the end of what a scheduler does about it."""
    def __init__(self, world, scheduler):
        self.world, self.scheduler = world.copy(), scheduler
        self.harm = collections.Counter()       # what is done to running services, and to nodes
        self.wrong = set()                      # what no scheduler may do
        self.second_copies = set()
        self.second_starts = set()              # of what runs on that very node, or beyond clone-max
        self.log = []                           # for each transition: its input, and the actions that ran
        self.abort_priority, self.has_ended, self.is_stalled = 0, False, False
        self.world.notice()

    def run(self, rechecks):
        """A DC decides again at once after an abort, and else only at its next recheck. A cluster that tries
        to connect for ever has ended when it repeats itself."""
        while not self.has_ended:
            cib = self.world.cib(self.scheduler.is_quorate)
            actions = self.scheduler.decide(cib)
            self.judge(actions)
            self.log.append((cib, []))
            self.transition(actions)
            *earlier, ran = (done for _, done in self.log)
            if len(self.log) == MOST_TRANSITIONS:
                self.wrong.add("does not end")
            self.has_ended = not ran or ran in earlier or len(self.log) == MOST_TRANSITIONS
            if not rechecks and self.abort_priority == 0:
                break
        return self

    def judge(self, actions):
        """In any order of the results. Only a stop that waits for a probe which will abort does not count."""
        waiting = stuck(actions)
        self.is_stalled = bool(waiting)
        unstarted = {action.op.rsc for action in waiting if action.op and action.task == "start"}
        if not unstarted:
            return
        expected = [action for action in actions if action.task != "monitor" or action.op.interval or
                    self.look(action) == action.op.expected]
        for action in set(expected) - set(stuck(expected)):
            if action.op and action.op.rsc in unstarted and action.task == "stop":
                if self.look(action) != NOT_RUNNING:
                    self.wrong.add("stops %s, whose start can never run" % action.op.rsc)

    def look(self, action):
        node = self.world.nodes.get(action.node)
        return self.world.look(node, action.op) if node else NOT_RUNNING

    def running(self):
        """How many instances of each service run, how many are promoted, and which nodes are connected."""
        found = collections.Counter()
        for node in self.world.nodes.values():
            found["connection to " + node.name] += node.host is not None
            for rsc, role in node.services.items():
                found["start of " + rsc.split(":")[0]] += 1
                found["promotion of " + rsc] += role == PROMOTED
        return found

    # ---- one transition ----

    def transition(self, actions):
        self.world.transition += 1
        self.abort_priority = 0
        waiting, slow, ended, succeeded = list(actions), [], set(), set()
        while True:
            ready = [a for a in waiting if a.inputs <= (ended if a.priority >= URGENT else succeeded) and
                     (a.is_pseudo or a.priority >= self.abort_priority)]
            ready = [action for action in ready if action.is_pseudo] or ready
            if not ready and not slow:
                return
            waiting = [action for action in waiting if action not in ready]
            slow += filter(self.is_slow, ready)
            if not ready:
                ready, slow = slow, []
                self.world.wait()
            for action in sorted((a for a in ready if a not in slow), key=str):
                ended.add(action.id)
                if self.execute(action):
                    succeeded.add(action.id)
            if self.world.notice():
                self.abort()

    def abort(self, priority=URGENT):
        self.abort_priority = max(self.abort_priority, min(priority, URGENT))

    def is_slow(self, action):
        connects = action.op and action.op.agent == cibs.REMOTE and action.task in ("start", "migrate_from")
        return connects and not self.world.can_connect(self.remote_node(action))

    def remote_node(self, action):
        """Those of a bundle are not known before."""
        name = action.op.rsc
        return self.world.nodes.setdefault(name, Node(name, machine=action.meta("container")))

    def execute(self, action):
        """Returns whether it has had the expected result."""
        node = self.world.nodes.get(action.node)
        if action.is_pseudo:
            self.pseudo_action(action, node)
            return True
        self.log[-1][1].append(str(action))
        if action.kind == "crm_event" or action.task in ("cancel", "delete"):
            self.cluster_action(action, node)
            return True
        if not self.world.is_reachable(node):
            rc, status = ERROR, NOT_CONNECTED
        else:
            if not action.op.interval:
                node.end_monitors(action.op.rsc)
            is_connection = action.op.agent == cibs.REMOTE
            rc, status = self.connection(action, node) if is_connection else (self.agent(action, node), DONE)
            if action.op.interval:
                node.monitors[action.op.rsc, action.op.interval] = action.op, self.world.transition, rc
        if action.task != "notify":
            self.world.record(node, action.op, rc, status)
        if rc != action.op.expected:
            self.log[-1][1][-1] += "=%d" % rc
            self.abort(action.priority + 1)
        return rc == action.op.expected

    def pseudo_action(self, action, node):
        for name, value in action.maintenance.items():
            if name in self.world.nodes and self.world.nodes[name].host is not None:
                self.world.nodes[name].state["node_in_maintenance"] = value
        if action.task == "stonith" and node is not None:
            self.log[-1][1].append("(%s)" % action)
            self.world.record_fencing(node)

    def cluster_action(self, action, node):
        if action.task == "stonith":
            self.harm["fences " + node.name] += 1
            self.world.fence(node)
        elif action.task == "do_shutdown":
            self.world.end_daemons(node)
            node.state, node.transient = dict(ONLY_COROSYNC), {}
        elif action.task == "cancel":
            node.monitors.pop((action.op.rsc, action.op.interval), None)
            node.entries.pop((action.op.rsc, "%s_monitor_%d" % (action.op.rsc, action.op.interval)), None)
        elif action.task == "clear_failcount":
            node.clear_fail_counts(action.op.rsc)
            node.entries.pop((action.op.rsc, action.op.rsc + "_last_failure_0"), None)
            self.abort()
        else:
            tap.expect(action.task in ("delete", "lrm_delete"), "no model of %s" % action)
            node.forget(action.op.rsc)

    # ---- connections ----

    def connection(self, action, host):
        """Returns the result and its status."""
        remote = self.remote_node(action)
        if action.task == "monitor":
            return self.world.look(host, action.op), DONE
        if action.task in ("start", "migrate_from") and not self.world.can_connect(remote):
            return ERROR, TIMED_OUT
        if action.task == "start":
            remote.forget()
            remote.state.update(in_ccm="true", node_fenced=0)
            if remote.machine is None:
                remote.state["in_use"] = "true"
            self.abort()
        if action.task in ("start", "migrate_from"):
            remote.host = host.name
        elif action.task == "stop" and remote.host in (None, host.name):
            self.harm["disconnects " + remote.name] += remote.host is not None and bool(remote.services)
            self.world.mark_down(remote, is_empty=remote.host is not None and not remote.services)
        return OK, DONE

    # ---- services ----

    def agent(self, action, node):
        world, rsc, task = self.world, action.op.rsc, action.task
        role = node.services.get(rsc)
        if task == "monitor":
            rc = world.look(node, action.op)
        elif role is None and task in ("promote", "demote", "migrate_to", "migrate_from"):
            rc = NOT_RUNNING
        else:
            rc = OK
            self.change(action, node, role)
        if not action.op.agent.startswith("stonith:") and not action.op.interval:
            self.update_claims(action, node, rc)
            self.count_copies(action)
        if action.op.agent == cibs.STATEFUL:
            self.set_score(node, rsc)
        return rc

    def change(self, action, node, role):
        rsc, task = action.op.rsc, action.task
        if task == "start":
            node.services[rsc] = role or STARTED
            self.second_starts |= {rsc} if role else set()
        elif task == "promote":
            node.services[rsc] = PROMOTED
        elif task == "demote":
            self.harm["demotes %s on %s" % (rsc, node.name)] += role == PROMOTED
            node.services[rsc] = STARTED
        elif task == "stop":
            self.harm["stops %s on %s" % (rsc, node.name)] += role is not None
            self.world.end_service(node, rsc)
        elif task == "migrate_to":
            self.harm["migrates %s from %s" % (rsc, node.name)] += 1
            self.world.nodes[action.op.target].services[rsc] = node.services.pop(rsc)

    def set_score(self, node, rsc):
        before = dict(node.transient)
        if rsc in node.services:
            node.transient["master-" + rsc] = 10 if node.services[rsc] == PROMOTED else 5
        else:
            node.transient.pop("master-" + rsc, None)
        if node.transient != before:
            self.abort()

    def count_copies(self, action):
        rsc = action.op.rsc
        is_anonymous = action.meta("globally_unique") == "false"
        if action.task == "start" and not is_anonymous and len(self.world.places(rsc)) > 1:
            self.second_copies.add("starts a second " + rsc)
        if action.task == "start" and is_anonymous:
            if len(self.world.places(rsc)) > int(action.meta("clone_max")):
                self.second_starts.add(rsc)
        promoted = len(self.world.places(rsc, PROMOTED))
        if action.task == "promote" and promoted > int(action.meta("promoted_max")):
            self.second_copies.add("promotes too many of " + rsc)

    def update_claims(self, action, node, rc):
        world, rsc, task = self.world, action.op.rsc, action.task
        here = [claim for claim in world.claims if (claim.rsc, claim.node) == (rsc, node.name)]
        if task == "migrate_to":
            world.claim(rsc, action.op.target)
        elif task in ("start", "promote"):
            world.claim(rsc, node.name, task == "promote")
        elif task in ("stop", "demote", "monitor"):
            role = node.services.get(rsc)
            world.release(lambda claim: claim in here and claim.transition < world.transition and
                          (role is None or (claim.promoted and role == STARTED)))
            for promoted in {OK: [False], RUNNING_PROMOTED: [False, True]}.get(rc, []):
                if task == "monitor" and not any(claim.promoted == promoted for claim in here):
                    world.claim(rsc, node.name, promoted)
