#!/usr/bin/env python3
"""When quorate-roll takes a node away, and to whom it leaves the services. The roll's rules ask the real
tools, about CIBs in files (TAP)."""
import contextlib
import io
import os
import sys
import tempfile
from unittest import mock

from lib import cibs, tap, tree
from lib.sched.small import DB, THREE, TWO, cluster, dummy, meta, promoted, started
from lib.tap import expect

sys.dont_write_bytecode = True
sys.path.insert(0, tree.source("tools/admin"))
from quorate_admin import roll, roll_engine, roll_guard, roll_replicas, roll_standby  # noqa: E402
from quorate_admin import roll_trial, view  # noqa: E402
from quorate_admin.roll_state import Changes, State, Turn  # noqa: E402

PODMAN, REMOTE = "ocf:heartbeat:podman", "ocf:pacemaker:remote"


@contextlib.contextmanager
def given(text):
    run = view.system.run
    with tempfile.NamedTemporaryFile("w") as file, mock.patch.object(State, "save"), mock.patch.object(
            roll_engine, "DETACHED", ()), mock.patch.object(
            view.system, "run", lambda name, *words, **more: run(
                tree.named(name), *words, **more, CIB_file=file.name, PCMK_schema_directory=tree.SCHEMAS)):
        file.write(text)
        file.flush()
        yield


def complaint(function, *arguments):
    try:
        function(*arguments)
    except view.Surprise as error:
        return str(error)
    return ""


def database(*scores):
    """Its primary is on a."""
    nodes = THREE[:len(scores)]
    return cluster(nodes, DB, running={"a": promoted("db"), **dict.fromkeys(nodes[1:], started("db", 1))},
                   transient={node: {"master-db": score} for node, score in zip(nodes, scores)})


def replicas(*scores):
    with given(database(*scores)):
        return roll_engine.replicas()


def state_with(*services):
    return State("true", False, 1, "ssh", ["a"], 1, list(services), failures=[])


def needed_beside_an_unfit_replica():
    for scores, needed in (((1001, 1000, 990), ""), ((1001, 1000, -1000), "ab"), ((1001, 1000, 0), "ab"),
                           ((1001, 1000, None), "ab"), ((1001, -1, -1), "abc"), ((1001, None, None), ""),
                           ((None, None, None), "")):
        now = replicas(*scores)
        found = "".join(node for node in THREE if complaint(roll_replicas.others_are_fit, node, now, {}))
        expect(found == needed, (scores, found))
    expect(not complaint(roll_replicas.others_are_fit, "c", replicas(1001, -1), {}), "c has no replica")


def earlier_score_is_awaited():
    """Of the last node."""
    for before, after, waits in (((1001, 1000, 990), (1001, 1000, 10), True),
                                 ((1001, 990, 1000), (1001, 1000, 990), False),
                                 ((1001, 1000), (1001, None), True),
                                 ((1001, 1000, -1000), (1001, 1000, 990), False),
                                 ((1001, -1000), (1001, 1000), False)):
        earlier, now = roll_replicas.fit_scores(replicas(*before)), replicas(*after)
        said = [complaint(roll_replicas.has_caught_up, THREE[len(after) - 1], now, earlier),
                complaint(roll_replicas.others_are_fit, "a", now, earlier)]
        expect(list(map(bool, said)) == [waits, waits], (before, after, said))


def finished_nodes_are_preferred():
    for scores, left, wanted in (((1001, 1000, 990), "ab", "c"), ((1001, 1000, 10), "ab", None),
                                 ((1001, 1000, -1), "ab", None), ((1001, 990, 1000), "a", "c"),
                                 ((1001, 1000, 990), "abc", None)):
        found = roll_replicas.finished_successor(replicas(*scores)["db-clone"], list(left))
        expect(found == wanted, (scores, left, found))


def verdicts(text):
    """On a standby of a: without --trust-agents, and with it."""
    with given(text):
        plan = roll_engine.plan("standby", "a")
    return [complaint(roll_guard.services_survive, "a", plan, trusts) for trusts in (False, True)]


def the_plan_decides():
    with given(database(1001, 990, 1000)):
        plan = roll_engine.plan("standby", "a")
        expect((plan.successors(), plan.promoted_on(["a", "b"]), plan.promoted_on(["c"])) ==
               ({"c"}, [], ["db-clone"]), plan)
        expect(roll_engine.plan("standby", "z").refusals(), "a node that does not exist passes")
    expect(verdicts(database(1001, 1000)) == ["", ""], verdicts(database(1001, 1000)))
    for said in verdicts(cluster(TWO, dummy("web"), cibs.ban("web", "b"), running={"a": started("web", 1)})):
        expect("web-on-b" in said and "a is in standby" not in said, said)
    for said in verdicts(database(1001, -1000)):
        expect("is refused" in said, said)
    shards = cibs.clone("shards", dummy("shard"), globally_unique="true", clone_node_max="1")
    running = {"a": started("shard:0", 1), "b": started("shard:1", 1)}
    for said in verdicts(cluster(TWO, shards, running=running)):
        expect("is refused" in said, "an instance of a unique clone may stay down: " + said)


def only_agents_are_trusted():
    """MariaDB's agent scores a replica only when the primary is gone."""
    follows = ('<rsc_location id="follows" rsc="web"><rule id="away" score="-INFINITY">'
               '<expression id="not-here" attribute="here" operation="ne" value="1"/></rule></rsc_location>')
    flag = cibs.primitive("flag", "ocf:pacemaker:attribute", {"name": "here"})
    for text in database(1001, None), cluster(
            TWO, flag + dummy("web"), follows, transient={"a": {"here": "1"}},
            running={"a": started("flag", 1, "ocf:pacemaker:attribute") + started("web", 1)}):
        wary, trusting = verdicts(text)
        expect("--trust-agents" in wary and not trusting, (wary, trusting))


def with_replicas(*hosts):
    bundle = cibs.bundle("cache", '<podman image="x" replicas="2"/><network control-port="3124"/>' +
                         dummy("store"))
    running = {host: started("cache-podman-%d" % number, 1, PODMAN) + started("cache-%d" % number, 1, REMOTE)
               for number, host in enumerate(hosts)}
    guests = "".join(cibs.node_state(name, name, started("store", 1), state={"remote_node": "true"})
                     for name in ("cache-%d" % number for number in range(len(hosts))))
    return cluster(TWO, bundle, running=running, status=guests)


def a_bundle_is_one_service():
    with given(with_replicas("a", "b")):
        whole = view.read_status()
    expect(whole.services() == {"cache", "store"} and whole.counts("b") == {"cache": 4, "store": 2}, whole)
    with given(with_replicas("a")):
        half = view.read_status()
        expect(not complaint(roll_guard.services_run, state_with(*whole.services()), half), half)
        expect(complaint(roll_guard.instances_are_back, Turn(instances=whole.counts("b")), half), half)


def disabled_services_stop_it_once():
    resources = (meta("batch", "target-role", "Stopped") + dummy("report") + dummy("web") +
                 cibs.clone("db-clone", dummy("db"), promotable="true", target_role="Stopped"))
    state = state_with("batch", "db", "db (promoted)", "deleted", "report", "web")
    with given(cluster(TWO, resources, cibs.order("batch", "report") + cibs.ban("web", "a") +
                       cibs.ban("web", "b"))):
        status = view.read_status()
        said = [complaint(roll_guard.services_run, state, status) for _ in range(3)]
        expect(not complaint(roll_guard.instances_are_back, Turn(instances={"db": 2}), status), "db counts")
    expect(said[0].startswith("batch, db, db (promoted), deleted, report is down, because") and
           all(later.startswith("web is down") for later in said[1:]), said)


def a_spare_comes_first():
    def order(constraints="", last="", **more):
        with given(cluster(THREE, dummy("web"), cibs.location("web", "a", 100) + constraints,
                           running={"a": started("web", 1)}, **more)):
            plans = {node: roll_engine.plan("standby", node) for node in THREE}
            return "".join(roll_trial.order(view.read_status(), plans, lambda node: node == last))

    found = [order(cibs.location("web", "c", 50)), order(cibs.ban("web", "b")), order(last="b"),
             order(transient={"b": {"standby": "on"}}), order(cibs.location("web", "b", 50))]
    expect(found == ["cba", "cba", "cab", "cba", "bca"], found)


def a_pin_stays():
    def moves(pinned):
        """To the first node for its trial, and back."""
        sticky = cibs.group("site", dummy("web"), resource_stickiness=100)
        pin = cibs.location(pinned, "a", "INFINITY", id="cli-prefer-" + pinned) if pinned else ""
        state = state_with("site")
        state.left = ["b", "a"]
        with given(cluster(TWO, sticky, pin, running={"a": started("web", 1)})):
            with mock.patch.object(roll_engine, "carry_out") as carry_out:
                trial = roll_trial.Trial(state, mock.Mock(), lambda text: None)
                trial.move_here("a", view.read_status)
                trial.move_back({"site": "b"})
        return carry_out.call_count

    found = [moves(pinned) for pinned in (None, "site", "web")]
    expect(found == [2, 0, 0], found)


def a_busy_node_gets_no_more():
    state = state_with("batch", "mail", "web")
    state.left = ["a", "b"]
    running = {"a": started("batch", 1), "b": started("mail", 1) + started("web", 1)}
    with given(cluster(TWO, "".join(cibs.primitive(name, meta={"resource-stickiness": 1})
                                    for name in state.services), running=running)):
        with mock.patch.object(roll_engine, "carry_out") as carry_out:
            roll_trial.Trial(state, mock.Mock(), lambda text: None).bring_services(view.read_status)
    expect(not carry_out.called, carry_out.call_args_list)


def a_standby_is_restored():
    for forever in None, "off", "on":
        inner = {"a": cibs.pairs("instance_attributes", "nodes-1", {"standby": forever})} if forever else {}
        with given(cluster(TWO, dummy("web"), node_inner=inner)):
            before = roll_standby.values("a")
            roll_standby.change("standby", "a", lambda: roll_engine.plan("standby", "a"), 10)
            expect(view.read_status().standby == {"a"}, "there is no standby")
            roll_standby.restore(Changes("a", before), 10, insists=False)
            expect(roll_standby.values("a") == before and before["forever"] == forever, before)


def a_stale_plan_is_not_written():
    with given(cluster(TWO, dummy("web"), running={"a": started("web", 1)})):
        plan = roll_engine.plan("standby", "a")
        view.tool("crm_attribute", "--node", "b", "--name", "standby", "--update", "on")
        said = complaint(roll_standby.change, "standby", "a", lambda: plan, 10)
        expect("is refused" in said and view.read_status().standby == {"b"}, said)


def only_the_real_cluster():
    for name in "CIB_shadow", "CIB_file", "CIB_port":
        with mock.patch.dict(os.environ, {name: "1"}), mock.patch.object(roll, "act") as act:
            with contextlib.redirect_stderr(io.StringIO()) as said:
                status = roll.main(["--command", "true"])
        expect(status == 1 and name in said.getvalue() and not act.called, said.getvalue())


def continue_obeys_or_refuses():
    for words, wanted in (([], (1, "ssh")), (["--timeout", "900", "--rsh", "rsh"], (900, "rsh"))):
        state = state_with()
        with mock.patch.object(roll.roll_state, "load", lambda: state), mock.patch.object(
                roll, "run"), mock.patch.object(roll.remote, "Remote"):
            roll.resume(roll.parse(["--continue", *words]))
        expect((state.timeout, state.rsh) == wanted, state)
    with contextlib.suppress(SystemExit), contextlib.redirect_stderr(io.StringIO()):
        roll.parse(["--continue", "--nodes", "a"])
        raise tap.Failure("--nodes is accepted")


sys.exit(tap.run_steps([
    ("no instance is taken away while another replica is unfit", needed_beside_an_unfit_replica),
    ("a returned replica needs the lowest score that a fit one had", earlier_score_is_awaited),
    ("a finished node gets the primary, unless it lags", finished_nodes_are_preferred),
    ("the plan of quorate says whether the services survive, and who takes over", the_plan_decides),
    ("--trust-agents overrides what depends on an agent", only_agents_are_trusted),
    ("a bundle's replicas are its instances", a_bundle_is_one_service),
    ("a service that was disabled or deleted stops the roll once", disabled_services_stop_it_once),
    ("the first node is a spare one to which the services can go", a_spare_comes_first),
    ("a pinned service is not moved, since that would delete its pin", a_pin_stays),
    ("nothing is moved to a node that has got services by itself", a_busy_node_gets_no_more),
    ("a standby is ended to the value that it had", a_standby_is_restored),
    ("a standby is not written if its plan has changed", a_stale_plan_is_not_written),
    ("it does not run on a shadow copy, a file or another cluster's CIB", only_the_real_cluster),
    ("--continue takes --timeout and --rsh, and refuses --nodes", continue_obeys_or_refuses)]))
