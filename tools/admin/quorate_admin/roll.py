"""quorate-roll: a job on one node after the other, without an outage. What it has changed is in a file of
this node, so that it can be continued or undone."""
import argparse
import dataclasses
import fcntl
import json
import os
import shlex
import signal
import subprocess
import sys
import time
from typing import Any, Optional

from quorate_admin import drill, remote, system, view
from quorate_admin.view import Surprise

FOLDER = "/var/lib/pacemaker"
STATE = FOLDER + "/roll-v1.json"
STOPPED, HANDED_OVER = 1, 3        # exit statuses
WARNING = """Each node will really be fenced: {}.
Its services move away first. But if a device has the wrong plug, it resets another node, which is in service.
Type "yes" to go on: """


@dataclasses.dataclass
class State:
    command: str                    # empty: the fencing drill
    reboot: bool
    timeout: int
    rsh: str
    left: list[str]                 # the first is being worked on
    total: int
    services: list[str]             # that ran at the beginning
    # Of the first node:
    standby: Optional[dict[str, Optional[str]]] = None      # by lifetime, as they were; None: not yet changed
    levels: Optional[list[str]] = None                      # likewise
    boot_ids: Optional[dict[str, str]] = None               # before a reboot or fencing that was begun
    rounds_done: int = 0

    def save(self) -> None:
        with open(STATE + ".new", "w", encoding="utf-8") as file:
            json.dump(dataclasses.asdict(self), file)
            file.flush()
            os.fsync(file.fileno())
        os.replace(STATE + ".new", STATE)
        system.run("sync", FOLDER)

    def resets(self) -> bool:
        return self.reboot or not self.command

    def options(self) -> list[str]:
        job = ["--command", self.command, *["--reboot"] * self.reboot] if self.command else ["--fence"]
        return job + (["--rsh", self.rsh] if self.rsh != remote.RSH else [])


class Roll:
    def __init__(self, state: State) -> None:
        self.state, self.shell = state, remote.Remote(state.rsh)
        self.failures: set[str] = set()

    def say(self, text: str) -> None:
        state = self.state
        number = state.total - len(state.left) + 1
        print(f"{time.strftime('%T')} [{number}/{state.total}] {state.left[0]}: {text}", flush=True)

    def rest(self) -> None:
        """Waits until the cluster has nothing left to do, and looks whether all is well."""
        view.tool("crm_resource", "--wait", f"--timeout={self.state.timeout}s", timeout=None)
        status = view.read_status()
        if failed := status.failures - self.failures:
            raise Surprise("an action has failed: " + ", ".join(sorted(failed)))
        if down := set(self.state.services) - status.services:
            raise Surprise(", ".join(sorted(down)) + " is down; crm_resource --why has the reason")
        if absent := set(self.state.left) - status.online | status.unclean:
            raise Surprise(", ".join(sorted(absent)) + " is not online")

    def enter_standby(self, node: str) -> None:
        if self.state.standby is None:
            if lost := view.lost_without(node):
                raise Surprise(f"without {node}, " + "; ".join(lost))
            self.state.standby = {life: view.standby_value(node, life) for life in ("reboot", "forever")}
            self.state.save()
        self.say("standby")
        view.set_standby(node, "forever", "on")
        if self.state.standby["reboot"] is not None:
            view.set_standby(node, "reboot", "on")
        self.rest()

    def restore(self) -> None:
        state = self.state
        self.restore_levels()
        for lifetime, value in (state.standby or {}).items():
            if value is not None or lifetime == "forever":
                view.set_standby(state.left[0], lifetime, value)

    def restore_levels(self) -> None:
        if self.state.levels is not None:
            drill.replace_levels(self.state.left[0], self.state.levels)
            self.state.levels = None
            self.state.save()

    def note_boots(self) -> None:
        found = remote.on_each(view.read_status().online, lambda name: drill.boot_id(self.shell, name))
        if silent := sorted(name for name in found if not found[name]):
            raise Surprise(", ".join(silent) + " does not answer through ssh")
        self.state.boot_ids = {name: value or "" for name, value in found.items()}
        self.state.save()

    def await_return(self, node: str) -> None:
        seconds, old = self.state.timeout, (self.state.boot_ids or {}).get(node)
        self.say("waiting for it to be back")
        view.wait_for(f"{node} to boot", lambda: drill.boot_id(self.shell, node) not in (None, old), seconds)
        view.wait_for(f"the cluster to start on {node}", lambda: self.shell.run(
            node, "systemctl start corosync pacemaker", timeout=seconds).status == 0, seconds)
        view.wait_for(f"{node} to join", lambda: self.has_joined(node), seconds)
        self.state.boot_ids = None
        self.state.rounds_done += 1
        self.state.save()

    def has_joined(self, node: str) -> bool:
        """The CIB may still show it as online from before, so its own controller is asked too."""
        said = system.run("crmadmin", "--status", node, "--timeout", "5s", timeout=30)
        return node in view.read_status().online and any(s in said.out + said.err
                                                         for s in ("S_NOT_DC", "S_IDLE"))

    def run_command(self, node: str) -> None:
        if self.state.boot_ids is None:
            self.say(self.state.command)
            status = subprocess.run(self.shell.argv(node, self.state.command), stdin=subprocess.DEVNULL,
                                    check=False).returncode
            if status != 0:
                raise Surprise(f"the command ended with status {status} on {node}")
            if self.state.reboot:
                self.note_boots()
        if self.state.boot_ids and drill.boot_id(self.shell, node) == self.state.boot_ids[node]:
            self.say("reboot")
            self.shell.run(node, "systemctl reboot")        # the connection may break
        self.await_return(node)

    def run_fencing(self, node: str, devices: list[str]) -> None:
        through = " through " + " and ".join(devices) if devices else ""
        failure = None
        if self.state.boot_ids is None:
            if devices and self.state.levels is None:
                self.state.levels = drill.own_levels(view.read_cib(), node)
            self.note_boots()
            if devices:
                drill.replace_levels(node, drill.only_level(node, devices))
            self.say("fencing" + through)
            failure = drill.fence(node, self.state.timeout)
        before, self.state.boot_ids = self.state.boot_ids or {}, None       # a surprise is not judged twice
        try:
            drill.judge(self.shell, node, through, before, failure)
            self.state.boot_ids = before
        finally:
            self.state.save()
            self.restore_levels()
        self.await_return(node)

    def run_drill(self, node: str) -> None:
        if self.state.boot_ids is None:
            self.restore_levels()
        cib = view.read_cib()
        if self.state.levels is not None:       # interrupted while its only level was the one under test
            self.run_fencing(node, cib.levels(node)[0] if cib.levels(node) else [])
        rounds = drill.rounds(view.read_cib(), node)
        for devices in rounds[self.state.rounds_done:]:
            self.run_fencing(node, devices)
            self.rest()
        drill.record_proof(node, len(rounds))
        self.say("its fencing is proven")

    def do_node(self, node: str) -> None:
        if self.state.boot_ids is None:
            self.enter_standby(node)
        if not self.state.command:
            self.run_drill(node)
        elif self.state.rounds_done == 0:
            self.run_command(node)
        self.restore()
        self.rest()
        self.say("done")
        self.state.left, self.state.standby, self.state.rounds_done = self.state.left[1:], None, 0
        self.state.save()

    def run(self) -> int:
        self.failures = view.read_status().failures
        self.state.save()
        while self.state.left and not (self.state.resets() and self.shell.is_local(self.state.left[0])):
            self.do_node(self.state.left[0])
        os.unlink(STATE)
        if not self.state.left:
            print("All nodes are done.")
            return 0
        print(f"{self.state.left[0]} is left, because this program runs on it. On another node, type:\n    " +
              shlex.join(["quorate-roll", "--nodes", self.state.left[0], *self.state.options()]))
        return HANDED_OVER


def plan(args: argparse.Namespace) -> State:
    """Refuses before anything is changed."""
    status, shell = view.read_status(), remote.Remote(args.rsh)
    nodes = list(dict.fromkeys(args.nodes or status.members))
    if absent := set(nodes) - status.online | status.unclean:
        raise Surprise(", ".join(sorted(absent)) + " is no cluster node that is online")
    if status.in_maintenance:
        raise Surprise("the cluster or a node is in maintenance mode, so its services would not move")
    state = State(args.command or "", args.reboot, args.timeout, args.rsh, nodes, len(nodes),
                  sorted(status.services))
    nodes.sort(key=lambda n: (state.resets() and shell.is_local(n), n in status.promoted_on, n == status.dc))
    cib = view.read_cib()
    for node in nodes:
        if lost := view.lost_without(node):
            raise Surprise(f"without {node}, " + "; ".join(lost))
        if args.fence and not (cib.fencing_is_on() and drill.rounds(cib, node)):
            raise Surprise(f"fencing is off, or no device resets {node}")
        if (ran := shell.run(node, "true")).status != 0:
            raise Surprise(f"{node} does not answer through ssh: {ran.last_line()}")
    return state


def load() -> State:
    try:
        return State(**json.loads(system.read_text(STATE) or ""))
    except (ValueError, TypeError):
        raise Surprise(f"{STATE} is damaged: end any standby by hand, and delete it" if os.path.exists(STATE)
                       else "no roll was interrupted on this node") from None


def what_is_left(state: State) -> str:
    changed = [f"{state.left[0]} is in standby"] * (state.standby is not None) + \
        ["its fencing levels are replaced by the one under test"] * (state.levels is not None)
    return (f"Not done: {', '.join(state.left)}. {'; '.join(changed) or 'The configuration is as before'}.\n"
            "`quorate-roll --continue` goes on, and `quorate-roll --abandon` restores the configuration.")


def interrupt(*_: Any) -> None:
    raise KeyboardInterrupt


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="quorate-roll", description="Does a job on one node after the other, each in standby meanwhile.",
        epilog="Exit status: 0 done, 1 refused or stopped, 2 wrong usage, 3 done except for this node.")
    jobs = parser.add_mutually_exclusive_group(required=True)
    jobs.add_argument("--command", help="the job is this line for the shell")
    jobs.add_argument("--fence", action="store_true", help="the job is the fencing drill")
    jobs.add_argument("--continue", dest="resume", action="store_true",
                      help="go on with a roll that was stopped")
    jobs.add_argument("--abandon", action="store_true",
                      help="undo what such a roll has changed, and forget it")
    jobs.add_argument("--version", action="store_true", help="print the version of Quorate and exit")
    parser.add_argument("--reboot", action="store_true", help="reboot each node after the command")
    parser.add_argument("--dry-run", action="store_true", help="check, and print the order of the nodes")
    parser.add_argument("--yes", action="store_true", help="do not ask before the drill")
    parser.add_argument("--timeout", metavar="SECONDS", type=int, default=900, help="for each wait [900]")
    remote.add_options(parser)
    args = parser.parse_args(arguments)
    if args.command == "" or args.reboot and not args.command or args.timeout < 1:
        parser.error("--reboot needs --command, which must not be empty, and --timeout must be positive")
    if args.dry_run and (args.resume or args.abandon):
        parser.error("--dry-run is for a new roll")
    return args


def begin(args: argparse.Namespace) -> int:
    if args.abandon:
        Roll(load()).restore()
        os.unlink(STATE)
        return 0
    if args.resume:
        return Roll(load()).run()
    if os.path.exists(STATE):
        raise Surprise("an earlier roll has not ended")
    state = plan(args)
    print("All services and quorum survive without each node. The order is: " + ", ".join(state.left),
          flush=True)
    if args.dry_run:
        return 0
    if args.fence and not args.yes and input(WARNING.format(", ".join(state.left))).strip() != "yes":
        raise Surprise("not confirmed")
    return Roll(state).run()


def main(arguments: list[str]) -> int:
    args = parse(arguments)
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, interrupt)
    try:
        if args.version:
            print(view.tool(os.path.join(os.path.dirname(sys.argv[0]), "crm_verify"), "--version").rstrip())
            return 0
        if not os.path.isdir(FOLDER):
            raise Surprise(f"there is no {FOLDER}: run this on a node of the cluster")
        fcntl.flock(os.open(FOLDER, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
        return begin(args)
    except BlockingIOError:
        print("quorate-roll: another roll is running on this node", file=sys.stderr)
        return STOPPED
    except (Surprise, remote.Unreachable, OSError, KeyboardInterrupt, EOFError) as error:
        print(f"quorate-roll: stopped: {str(error) or 'interrupted'}", file=sys.stderr)
    try:
        print(what_is_left(load()) if os.path.exists(STATE) else "Nothing was changed.", file=sys.stderr)
    except (Surprise, IndexError):
        pass
    return STOPPED
