"""quorate-roll: a job on one node after the other, without an outage. This is the command: it begins,
continues or abandons a roll, and says where it has stopped. roll_steps.py does the work."""
import argparse
import contextlib
import fcntl
import os
import secrets
import shlex
import signal
import sys
from typing import Any, Optional

from quorate_admin import drill, remote, roll_engine, roll_guard, roll_lock, roll_replicas, roll_state
from quorate_admin import roll_standby, roll_steps, roll_trial, system, view
from quorate_admin.roll_host import Host
from quorate_admin.roll_lock import Lock
from quorate_admin.roll_state import FILE, FOLDER, State, Step
from quorate_admin.view import Surprise

DONE, STOPPED, HANDED_OVER = 0, 1, 3        # exit statuses
WARNING = """Each node will really be fenced: {}.
Its services move away first. But if a device has the wrong plug, it resets another node, which is in service.
Type "yes" to go on: """
LATER = "The roll does not see a service that dies after its last monitor: look at the status again later."
OTHER_CIB = ("CIB_shadow", "CIB_file", "CIB_port")      # with these, the tools do not ask this node's cluster
FAULTS = (Surprise, remote.Unreachable, OSError, UnicodeError)


def home_of(shell: remote.Remote) -> str:
    if shell.own_name is None:
        raise Surprise("the cluster does not run on this node, or `crm_node --name` cannot ask it")
    return shell.own_name


def is_handed_over(state: State, shell: remote.Remote, node: str) -> bool:
    return state.resets() and shell.is_local(node)


def plan(args: argparse.Namespace, shell: remote.Remote) -> State:
    """Refuses before anything is changed."""
    status = view.read_status()
    nodes = list(dict.fromkeys(args.nodes or status.members))
    if absent := (set(nodes) - status.online) | status.unclean:
        raise Surprise(f"{view.listed(absent)} is no cluster node that is online")
    state = State(command=args.command or "", reboot=args.reboot,
                  timeout=args.timeout or roll_state.TIMEOUT_S, rsh=args.rsh or remote.RSH,
                  left=nodes, total=len(nodes), services=sorted(status.services()),
                  online=sorted(status.online), job_timeout=args.job_timeout, healthy=args.healthy,
                  trusts_agents=args.trust_agents, ignores_scores=args.ignore_scores,
                  rollback=args.rollback, stable=roll_state.STABLE_S if args.stable is None else args.stable)
    if args.fence:
        drill.read_plans(nodes)
    trusted, plans = [], {}
    for node in nodes:
        roll_guard.can_be_emptied(node, status)
        roll_guard.replicas_are_fit(node, state)
        plans[node] = roll_guard.can_be_spared(node, state)
        trusted += [f"Not predicted for a standby of {node}, and left to an agent: {service}"
                    for service in plans[node].up_to_agents()]
        Host(shell, node).confirm_name()
        if state.command:
            Host(shell, node).refuse_running_job()
    if state.command:
        state.left = roll_trial.order(status, plans, lambda node: is_handed_over(state, shell, node))
    else:
        state.left.sort(key=lambda node: (is_handed_over(state, shell, node), status.has_promoted(node),
                                          node == status.dc))
    for line in trusted:
        print(system.plain(line))
    print(f"The scheduler predicts that all {'other ' if trusted else ''}services survive a standby of each "
          "node, and quorum its absence. The order is: " + ", ".join(state.left), flush=True)
    return state


def run(state: State, shell: remote.Remote) -> int:
    lock = Lock(state.id or secrets.token_hex(8), home_of(shell), state.changes())
    if state.failures is None:
        state.failures = sorted(view.read_status().failures)
    if state.scores is None:
        state.scores = roll_replicas.fit_scores(roll_engine.replicas())
    if not state.id:
        lock.take()
        state.id = lock.id
    state.save()
    while state.left:
        if state.turn.step is Step.BEGIN and is_handed_over(state, shell, state.left[0]):
            break
        roll_steps.Steps(state, shell, lock).run()
    if state.left and state.total > 1:      # the next roll would refuse what this one can wait for
        roll_steps.Steps(state, shell, lock).takeover.await_others()
    lock.release()
    roll_state.forget()
    if state.setback is not None:
        kept = f" These nodes keep what the command did: {', '.join(state.done)}." if state.done else ""
        complain(f"quorate-roll: stopped: {state.setback}.\nThe rollback is done, all services run, and the "
                 f"roll has ended.{kept}")
        return STOPPED
    if not state.left:
        print("All nodes are done. " + LATER)
        return DONE
    if state.total > 1:
        print(LATER)
    print(f"{state.left[0]} is left, because this program runs on it. On another node, type:\n    " +
          shlex.join(["quorate-roll", "--nodes", state.left[0], *state.options()]))
    return HANDED_OVER


def has_lost_its_lock(state: State) -> bool:
    """Then it was abandoned on another node, which has undone its changes."""
    return bool(state.id) and not roll_lock.is_held_by(state.id)


def begin(args: argparse.Namespace) -> int:
    shell = remote.Remote(args.rsh or remote.RSH)
    home_of(shell)
    earlier = roll_state.load()
    if earlier is not None and not has_lost_its_lock(earlier):
        raise Surprise("an earlier roll has not ended")
    if other := roll_lock.read():
        raise other.refusal()
    roll_state.forget()
    state = plan(args, shell)
    if args.dry_run:
        return DONE
    victims = [node for node in state.left if args.fence and not is_handed_over(state, shell, node)]
    if victims and not args.yes and input(WARNING.format(", ".join(victims))).strip() != "yes":
        raise Surprise("not confirmed")
    return run(state, shell)


def resume(args: argparse.Namespace) -> int:
    state = roll_state.load()
    if state is None:
        other = roll_lock.read()
        raise other.refusal() if other else Surprise("no roll was interrupted on this node")
    if state.left and has_lost_its_lock(state):
        raise Surprise("the cluster no longer has this roll's lock")
    state.job_timeout = args.job_timeout or state.job_timeout
    state.timeout = args.timeout or state.timeout
    state.stable = state.stable if args.stable is None else args.stable
    state.rsh = args.rsh or state.rsh
    state.ignores_scores = args.ignore_scores or state.ignores_scores
    state.trusts_agents = args.trust_agents or state.trusts_agents
    return run(state, remote.Remote(state.rsh))


def refuse_living_roll(lock: Lock, shell: remote.Remote, trusts_silence: bool) -> None:
    """Neither the roll nor its command may still run. A node that is silent and offline runs neither."""
    online = view.read_status().online

    def ask(node: str, function: str, *arguments: str) -> Any:
        try:
            return Host(shell, node).call(function, *arguments)
        except remote.Unreachable as error:
            if node in online and not trusts_silence:
                raise Surprise(f"the roll may still be at work, since {error}. If you know that it is not, "
                               "add --yes") from None
            return None

    if not shell.is_local(lock.home) and ask(lock.home, "system.is_locked", FOLDER):
        raise Surprise(f"the roll is still running on {lock.home}")
    if lock.changes.standby is not None and ask(lock.changes.node, "roll_job.is_running"):
        Host(shell, lock.changes.node).refuse_running_job()


def abandon(args: argparse.Namespace) -> int:
    """The lock says what to undo."""
    lock = roll_lock.read()
    try:
        state = roll_state.load()
    except roll_state.Damaged:
        if lock is None:
            raise
        state = None
    if lock is None and state is None:
        raise Surprise("no roll was interrupted in this cluster")
    if lock is not None:
        rsh = args.rsh or (state.rsh if state is not None else remote.RSH)
        refuse_living_roll(lock, remote.Remote(rsh), args.yes)
        roll_standby.restore(lock.changes, args.timeout or roll_state.TIMEOUT_S, insists=True)
        lock.release()
    roll_state.forget()
    return DONE


def where_it_stands(state: State) -> str:
    """The cluster is asked: a change may have failed, or somebody may have undone it."""
    node = state.left[0]
    try:
        facts = [f"{node} is in standby" if node in view.read_status().standby else
                 f"{node} is not in standby"]
        if drill.has_level_under_test():
            facts.append("its fencing levels are replaced by the one under test")
        is_over = has_lost_its_lock(state)
    except Surprise:
        facts, is_over = [f"The standby and the fencing levels of {node} could not be checked"], False
    if state.turn.job is not None:
        facts.append("the command may still run there")
    advice = ("This roll cannot go on: it was abandoned on another node, or the configuration was replaced."
              if is_over else
              "`quorate-roll --continue` goes on, and `quorate-roll --abandon` restores the configuration.")
    what = "done" if state.setback is None else "rolled back"
    return f"Not {what}: {', '.join(state.left)}. {'; '.join(facts)}.\n{advice}"


def after_a_stop(args: argparse.Namespace) -> Optional[str]:
    try:
        state = roll_state.load()
    except roll_state.Damaged:
        return ("`quorate-roll --abandon` undoes what the cluster has on record of that roll. If it has "
                f"nothing, look at the standby and the fencing levels of the nodes, and delete {FILE}.")
    if state is not None and state.left:
        return where_it_stands(state)
    is_new = not args.resume and not args.abandon
    return "Nothing was changed." if is_new and state is None else None


def complain(text: str) -> None:
    print("\n".join(map(system.plain, text.splitlines())), file=sys.stderr)


def interrupt(*_: Any) -> None:
    raise KeyboardInterrupt


def seconds(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be positive")
    return int(text)


def duration(text: str) -> int:
    """Also 0, and with the unit that `quorate --stable` needs."""
    number = text.removesuffix("s")
    return 0 if number == "0" else seconds(number)


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="quorate-roll", description="Does a job on one node after the other, each in standby meanwhile.",
        epilog="Exit status: 0 done, 1 refused or stopped, 2 wrong usage, 3 done except for this node.")
    jobs = parser.add_mutually_exclusive_group(required=True)
    jobs.add_argument("--command", help="the job is this line for the shell")
    jobs.add_argument("--fence", action="store_true", help="the job is the fencing drill")
    jobs.add_argument("--continue", dest="resume", action="store_true",
                      help="go on with a roll that was stopped on this node")
    jobs.add_argument("--abandon", action="store_true",
                      help="undo what a stopped roll has changed, and forget it; on any node")
    jobs.add_argument("--version", action="store_true", help="print the version of Quorate and exit")
    parser.add_argument("--reboot", action="store_true", help="reboot each node after the command")
    parser.add_argument("--job-timeout", metavar="SECONDS", type=seconds,
                        help="end the command after that time, and stop [no limit]")
    parser.add_argument("--rollback", metavar="COMMAND",
                        help="if a service fails on a node that has had the command, run this line there")
    parser.add_argument("--stable", metavar="SECONDS", type=duration,
                        help="watch a service for that long on the first node that has had the command "
                             f"[{roll_state.STABLE_S}]")
    parser.add_argument("--healthy", metavar="COMMAND",
                        help="wait until this line succeeds on the nodes that take over, and on one that is "
                             "done")
    parser.add_argument("--trust-agents", action="store_true",
                        help="try a standby although its outcome depends on what an agent does then")
    parser.add_argument("--ignore-scores", action="store_true",
                        help="go on although a replica is unfit, or has a lower promotion score than before")
    parser.add_argument("--dry-run", action="store_true", help="check, and print the order of the nodes")
    parser.add_argument("--yes", action="store_true",
                        help="do not ask before the drill; abandon although a node cannot be asked")
    parser.add_argument("--timeout", metavar="SECONDS", type=seconds,
                        help=f"for each wait [{roll_state.TIMEOUT_S}]")
    remote.add_options(parser)
    parser.set_defaults(rsh=None)       # a stopped roll has its own
    args = parser.parse_args(arguments)
    if "" in (args.command, args.rollback, args.healthy, args.rsh and args.rsh.strip()):
        parser.error("--command, --rollback, --healthy and --rsh must not be empty")
    if not args.command and (args.reboot or (args.job_timeout and not args.resume)):
        parser.error("--reboot and --job-timeout need --command")
    if not args.command and (args.rollback or (args.stable is not None and not args.resume)):
        parser.error("--rollback and --stable need --command")
    if (args.resume or args.abandon) and (args.dry_run or args.healthy or args.nodes):
        parser.error("--dry-run, --healthy and --nodes are for a new roll")
    return args


def act(args: argparse.Namespace) -> int:
    if args.version:
        print(view.tool(os.path.join(os.path.dirname(sys.argv[0]), "crm_verify"), "--version").rstrip())
        return DONE
    if not os.path.isdir(FOLDER):
        raise Surprise(f"there is no {FOLDER}: run this on a node of the cluster")
    fcntl.flock(os.open(FOLDER, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    if args.abandon:
        return abandon(args)
    return resume(args) if args.resume else begin(args)


def main(arguments: list[str]) -> int:
    args = parse(arguments)
    if not args.version and (names := [name for name in OTHER_CIB if os.environ.get(name)]):
        complain(f"quorate-roll: {names[0]} is set, so the roll would not see the cluster in which it runs "
                 "its job. Nothing was changed.")
        return STOPPED
    for number in (signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:      # as under nohup
            signal.signal(number, interrupt)
    try:
        return act(args)
    except BlockingIOError:
        complain("quorate-roll: another roll is running on this node")
        return STOPPED
    except (KeyboardInterrupt, EOFError):
        complain("quorate-roll: stopped: interrupted")
    except FAULTS as error:
        complain(f"quorate-roll: stopped: {error}")
    with contextlib.suppress(OSError, KeyboardInterrupt):
        if text := after_a_stop(args):
            complain(text)
    return STOPPED
