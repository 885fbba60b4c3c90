"""The steps of a roll. Each is recorded before it is taken, and can be taken again after an interruption.

Whatever cannot be undone follows look() at once: a standby, the command, a reboot and a fencing."""
import contextlib
import secrets
import shlex
import time
from typing import Iterator, Optional

from quorate_admin import drill, remote, roll_engine, roll_guard, roll_host, roll_monitor, roll_replicas
from quorate_admin import roll_standby, roll_trial, system, view
from quorate_admin.roll_engine import Plan
from quorate_admin.roll_host import Host
from quorate_admin.roll_lock import Lock
from quorate_admin.roll_probe import Probe
from quorate_admin.roll_state import State, Step, Turn
from quorate_admin.roll_takeover import Takeover, wait_aloud
from quorate_admin.view import Failure, Surprise

AGENTS_S = 120      # so long a service may be down while the roll waits for an agent's score or attribute


class Steps:
    """For the first of the nodes that are left."""

    def __init__(self, state: State, shell: remote.Remote, lock: Lock) -> None:
        self.state, self.shell, self.lock = state, shell, lock
        self.turn, self.node = state.turn, state.left[0]
        self.host = Host(shell, self.node)
        self.takeover = Takeover(state, shell, self.say)
        self.trial = roll_trial.Trial(state, shell, self.say)

    def run(self) -> None:
        try:
            self.take_steps()
        except Failure as failure:
            if not self.state.deploys() or self.turn.step not in (Step.EMPTY, Step.VERIFY):
                raise
            self.go_back(failure)

    def take_steps(self) -> None:
        if self.turn.step is Step.BEGIN:
            self.begin()
        if self.turn.step in (Step.EMPTY, Step.WORK):
            if self.state.command:
                self.run_command()
            else:
                self.run_drill()
        if self.turn.step is Step.REBOOT:
            self.reboot()
        if self.turn.step is Step.RELEASE:
            self.release()
        self.verify()
        if self.state.deploys():
            self.try_services()
            self.state.done = sorted({*self.state.done, self.node})
        self.say("done" if self.state.setback is None else "rolled back")
        self.state.left, self.state.turn = self.state.left[1:], Turn()
        self.state.save()

    # ---- what all steps use ----

    def say(self, text: str) -> None:
        number = self.state.total - len(self.state.left) + 1
        print(system.plain(f"{time.strftime('%T')} [{number}/{self.state.total}] {self.node}: {text}"),
              flush=True)

    def advance(self, step: Step) -> None:
        self.turn.step = step
        self.state.save()

    def publish_changes(self) -> None:
        """Before a change is made, and after it was undone."""
        self.state.save()
        self.lock.changes = self.state.changes()
        self.lock.renew()

    def rest(self) -> view.Status:
        """Waits until the cluster has nothing left to do; all nodes and services must then be there.

        The renewal of the lock goes round the ring. So it ends only when a node that has just died is known
        to be lost."""
        view.wait_for_rest(self.state.timeout)
        if self.state.trusts_agents:
            self.await_agents()
        self.lock.renew()
        status = view.read_status()
        roll_guard.nodes_are_there(self.state, status)
        roll_guard.services_run(self.state, status)
        return status

    def await_agents(self) -> None:
        """The cluster is at rest while an agent has yet to set its score. The caller judges the outcome."""
        def is_decided() -> bool:
            status = view.read_status()
            has_failed = bool(set(status.failures) - set(self.state.failures or ()))
            return has_failed or status.services() >= set(self.state.services)

        with contextlib.suppress(Surprise):
            view.wait_for("the agents", is_decided, min(self.state.timeout, AGENTS_S))
        view.wait_for_rest(self.state.timeout)

    def look(self, must_be_empty: bool) -> Plan:
        """Whether the cluster can do without the node, now."""
        status = self.rest()
        roll_guard.can_be_emptied(self.node, status)
        if must_be_empty:
            roll_guard.is_empty(self.node, status)
        return roll_guard.can_be_spared(self.node, self.state)

    def look_before_move(self) -> Plan:
        plan = self.look(must_be_empty=False)
        roll_guard.replicas_are_fit(self.node, self.state)
        return plan

    def note_what_is_there(self) -> None:
        """On the empty node, before the job."""
        self.turn.units = sorted({*self.turn.units, *self.host.active_units()})
        if self.turn.probes is None:
            probe = Probe(self.host, self.say, self.state.timeout)
            self.turn.foreign = sorted(probe.undiscovered_units().values())
            self.turn.probes = sorted(roll_monitor.found_by_probes(self.node))

    def boot_ids_of_all(self) -> dict[str, str]:
        found = roll_host.boot_ids(self.shell, view.read_status().online | {self.node})
        if silent := {name for name, boot_id in found.items() if boot_id is None}:
            raise Surprise(f"{view.listed(silent)} does not answer through ssh")
        return {name: boot_id for name, boot_id in found.items() if boot_id is not None}

    def await_boot(self, old: str) -> None:
        self.say("waiting for it to be back")
        view.wait_for(f"{self.node} to boot", lambda: self.host.boot_id() not in (None, old),
                      self.state.timeout)

    def rejoin(self) -> None:
        self.host.start_stack(self.turn.units, self.state.timeout)
        view.wait_for(f"{self.node} to join", lambda: view.has_joined(self.node), self.state.timeout)

    def await_votes(self) -> None:
        view.wait_for(f"{self.node} to see {system.counted(self.turn.votes, 'vote')} again, as before",
                      lambda: self.host.votes() >= self.turn.votes, self.state.timeout)

    # ---- the standby ----

    def begin(self) -> None:
        self.host.confirm_name()
        self.turn.votes = self.host.votes()
        self.turn.instances = view.read_status().counts(self.node) | self.turn.instances
        self.turn.standby = roll_standby.values(self.node)
        self.turn.step = Step.EMPTY
        self.publish_changes()

    def enter_standby(self) -> None:
        """Also when it is in standby already, which may be one that a reboot ends."""
        def announced() -> Plan:
            plan = self.look_before_move()
            self.say("standby")
            return plan

        status = view.read_status()
        if self.node in status.standby:
            self.keep_in_standby()
            return
        self.trial.note_origins(status)
        self.takeover.prepare(self.look_before_move)
        roll_standby.change("standby", self.node, announced, self.state.timeout)

    def keep_in_standby(self) -> None:
        roll_standby.change("standby", self.node, lambda: roll_standby.unrefused("standby", self.node),
                            self.state.timeout)

    def empty(self) -> None:
        with self.taking_standby_back():
            self.enter_standby()
            self.look(must_be_empty=True)
            if self.state.deploys() and self.turn.step is Step.EMPTY:
                self.watch_services(self.state.done)

    def look_again(self) -> None:
        """A login may take long, so this comes between the last one and the step itself."""
        with self.taking_standby_back():
            self.look(must_be_empty=True)

    @contextlib.contextmanager
    def taking_standby_back(self) -> Iterator[None]:
        """After a surprise, a node that is still untouched can have its services again."""
        try:
            yield
        except Surprise:
            if self.turn.step is Step.EMPTY and self.state.setback is None:
                self.take_standby_back()
            raise

    def take_standby_back(self) -> None:
        self.lock.renew()
        was_in_standby = self.node in view.read_status().standby
        roll_standby.restore(self.state.changes(), self.state.timeout, insists=True)
        self.state.turn = Turn()
        self.publish_changes()
        if was_in_standby and self.node not in view.read_status().standby:
            self.say("the standby is taken back")

    def release(self) -> None:
        self.lock.renew()
        if self.state.setback is not None:
            self.erase_failures()
        self.turn.origins = view.read_status().homes()
        self.state.save()
        roll_standby.restore(self.state.changes(), self.state.timeout, insists=False)
        self.turn.standby, self.turn.step = None, Step.VERIFY
        self.publish_changes()

    def verify(self) -> None:
        status = self.rest()
        self.await_votes()
        if self.state.healthy is not None:
            self.say("waiting for it to be healthy")
            roll_trial.await_health(self.host, self.state.healthy, self.state.timeout)
            status = self.rest()
        roll_guard.instances_are_back(self.turn, status)
        if gone := set(self.turn.units) - set(self.host.active_units()):
            self.say(f"active before and not now: {view.listed(gone)}. Start such a unit only if `systemctl "
                     "list-dependencies --all` shows no resource of the cluster below it")
        self.repeat_monitors(status)
        self.await_replicas()

    def await_replicas(self) -> None:
        """After the monitors, which renew the scores: one from before the job may still be there."""
        before = self.state.scores or {}
        if not self.state.ignores_scores and any(self.node in scores for scores in before.values()):
            wait_aloud(f"the replicas on {self.node} to catch up",
                       lambda: roll_replicas.has_caught_up(self.node, roll_engine.replicas(), before),
                       self.say, self.state.timeout)

    # ---- the trial, and the way back ----

    def watch_services(self, nodes: list[str]) -> None:
        """Those that have come to one of these nodes, which have had the job."""
        if services := self.trial.untried(view.read_status(), nodes):
            self.trial.watch(services, lambda: self.repeat_monitors(self.rest()))

    def try_services(self) -> None:
        if not self.state.tried:
            self.trial.note_origins(view.read_status())
            self.trial.bring_services(self.rest)
        self.watch_services([*self.state.done, self.node])

    def suspects(self, failure: Failure) -> list[str]:
        """The nodes on which the job may have caused it."""
        own = [self.node] if self.turn.step is Step.VERIFY else []
        if not failure.nodes:
            return own
        return [node for node in dict.fromkeys(own + self.state.done) if node in failure.nodes]

    def go_back(self, failure: Failure) -> None:
        """Ends with a Surprise, unless the nodes that are left then are those to roll back."""
        suspects, origins = self.suspects(failure), self.turn.origins
        concerned = set(self.trial.astray(origins))
        if not suspects and concerned <= set(view.read_status().homes()):
            raise failure
        self.say(str(failure))
        view.wait_for_rest(self.state.timeout)
        self.trial.move_back(origins)
        if suspects:
            self.return_to(suspects, str(failure), origins)
        self.state.failures = sorted(view.read_status().failures)
        self.state.save()
        if self.state.setback is None:
            raise Surprise(f"{failure}.{self.trial.whereabouts(origins, concerned)}".rstrip("."))

    def return_to(self, suspects: list[str], why: str, origins: dict[str, str]) -> None:
        """Makes it the turn of the first of them. Its standby is the last means to free a service."""
        state, node = self.state, suspects[0]
        if node != self.node:
            state.turn = Turn(step=Step.VERIFY)
        if state.rollback is None:
            state.left = list(dict.fromkeys([node, *state.left]))
        else:
            state.left, state.total, state.setback = suspects, len(suspects), why
            state.turn = Turn(instances=state.turn.instances)
        state.done = [each for each in state.done if each not in state.left]
        state.tried, state.suspects = [], suspects
        if self.trial.stranded(origins, node):
            Steps(state, self.shell, self.lock).evacuate()

    def evacuate(self) -> None:
        self.turn.standby = roll_standby.values(self.node)
        self.turn.step = Step.RELEASE if self.state.setback is None else Step.EMPTY
        self.publish_changes()
        self.say("standby, so that the services leave it")
        try:
            self.keep_in_standby()
        except Surprise as error:
            self.say(str(error))

    def erase_failures(self) -> None:
        """On the empty node after its rollback. They would keep the services from it."""
        for name in sorted(view.read_status().failed_on(self.node)):
            self.say(f"cleanup of {name}")
            view.tool("crm_resource", "--cleanup", "--resource", name, "--node", self.node)
        view.wait_for_rest(self.state.timeout)

    # ---- what really runs ----

    def repeat_monitors(self, status: view.Status) -> None:
        """On all nodes: the services of this one may now run on one that had the job before."""
        try:
            results = roll_monitor.repeat(self.state.timeout)
        except roll_monitor.NotRepeatable as why:
            self.say(f"no service is checked, since {why}")
            self.rest()
            return
        if results.failed:
            self.say(f"a monitor has failed: {view.placed(results.failed)}")
        self.rest()
        if results.failed:
            raise Failure(f"the monitor of {view.placed(results.failed)} has failed",
                          {node for _, node in results.failed})
        if results.passed:
            self.say(f"{system.counted(len(results.passed), 'monitor')} ran just now and succeeded")
        active = {(each.name, each.node) for each in status.instances if each.kind != "connection"}
        if unchecked := active - results.passed:
            self.say(f"not checked, for want of a monitor that can be run now: {view.placed(unchecked)}")

    def probe(self) -> None:
        """After a job, no service may be active on the node, nor have been.

        If the job has restarted Pacemaker, the cluster has probed the node and stopped what it found. What
        began later, or without such a restart, only a further probe finds."""
        view.wait_for_rest(self.state.timeout)
        if self.node not in view.read_status().standby:
            self.say("not probed for active services, since it has left its standby")
            return
        probe = Probe(self.host, self.say, self.state.timeout)
        active = probe.active()
        for name in sorted(active):     # so that the cluster ends the second copy
            if failures := roll_monitor.failures_of(name, self.node):
                self.say(f"the refresh of {name} erases its failures here: {', '.join(failures)}")
            view.tool("crm_resource", "--refresh", "--resource", name, "--node", self.node, "--force")
        if active:
            view.wait_for_rest(self.state.timeout)
        complaints = self.judge_undiscovered(probe.undiscovered_units())
        if found := active | self.newly_found():
            complaints.append(f"{view.listed(found)} was ACTIVE on {self.node} in its standby, so it may "
                              "have RUN TWICE. The cluster has been left to stop it there")
        if complaints:
            raise Surprise(". ".join(complaints) + ". Check its data, and find what started it: the job, or "
                           "a unit that is enabled or that another one wants")

    def judge_undiscovered(self, units: dict[str, str]) -> list[str]:
        """With resource-discovery=never, a node may run the same unit for a purpose of its own."""
        if own := {name for name in units if units[name] in self.turn.foreign}:
            self.say("left alone, since its unit ran here outside the cluster before the job: "
                     f"{view.listed(own)}")
        return [f"{name} is ACTIVE on {self.node} in its standby, so it may RUN TWICE. The cluster does not "
                f"probe it there and will not stop it: run `systemctl stop {shlex.quote(units[name])}` on "
                f"{self.node}"
                for name in sorted(set(units) - own)]

    def newly_found(self) -> set[str]:
        """By the cluster's probes. Each stops the roll once."""
        found, earlier = roll_monitor.found_by_probes(self.node), self.turn.probes or []
        self.turn.probes = sorted(found)
        self.state.save()
        return {found[magic] for magic in found if magic not in earlier}

    # ---- a command ----

    def run_command(self) -> None:
        has_begun = self.turn.job is not None and self.host.last_job().record.id == self.turn.job
        if not has_begun:
            self.start_command()
        record = self.host.follow_job(self.state.timeout)
        is_ours = record.id == self.turn.job
        if is_ours and record.status == 0 and not record.timed_out:
            self.turn.job = None
            self.advance(Step.REBOOT)
            return
        self.turn.job = None        # --continue runs it again
        self.state.save()
        if not is_ours:
            raise Surprise(f"the command has not begun on {self.node}, since another roll's ran there")
        if record.timed_out:
            complaint = f"the command was ended on {self.node} after {self.state.job_timeout} s"
        elif record.status is None:
            complaint = f"the command was cut off on {self.node}, as by a reboot"
        else:
            complaint = f"the command ended with status {record.status} on {self.node}"
        try:
            if not view.has_joined(self.node):
                raise Surprise(f"{self.node} is no member now, and was not probed for active services")
            self.probe()
        except (Surprise, remote.Unreachable) as error:
            complaint += f"\n{error}"
        raise Surprise(complaint)

    def start_command(self) -> None:
        self.host.confirm_name()
        self.host.refuse_running_job()
        self.empty()
        self.note_what_is_there()
        self.look_again()
        self.turn.job = self.turn.job or secrets.token_hex(8)
        self.advance(Step.WORK)
        self.say(self.state.job())
        self.host.start_job(self.turn.job, self.state.job(), self.state.job_timeout)

    def reboot(self) -> None:
        """The command may have stopped the cluster on the node, and only a member can be seen to be empty."""
        begun = self.turn.boot_ids
        if begun is None or self.host.stays_up(begun[self.node]):
            self.rejoin()
            self.probe()
            if self.state.reboot:
                self.request_reboot()
        if self.turn.boot_ids is not None:
            self.await_boot(self.turn.boot_ids[self.node])
            self.rejoin()
            self.probe()
        self.turn.boot_ids = None
        self.advance(Step.RELEASE)

    def request_reboot(self) -> None:
        """The command may have added a part to the stack, such as the quorum device."""
        stack = set(roll_host.STACK).intersection(self.host.active_units())
        self.turn.units = sorted(stack.union(self.turn.units))
        self.empty()
        boot_ids = self.boot_ids_of_all()
        self.look_again()
        self.turn.boot_ids = boot_ids
        self.state.save()
        self.say("reboot")
        self.host.reboot(boot_ids[self.node])

    # ---- the drill ----

    def run_drill(self) -> None:
        if self.turn.boot_ids is not None:
            self.resume_fencing(self.turn.boot_ids[self.node])
        self.restore_levels()
        while True:
            plan = drill.read_plans([self.node])[self.node]
            if plan.fencing.digest != self.turn.digest:     # earlier rounds have tried other devices
                self.turn.digest, self.turn.rounds_done = plan.fencing.digest, 0
            if self.turn.rounds_done >= len(plan.rounds):
                break
            self.run_round(plan, plan.rounds[self.turn.rounds_done])
        drill.record_proof(self.node, plan)
        self.say(drill.seen(self.node, plan))
        if plan.left_out:
            self.say(f"not checked: {view.listed(plan.left_out)}")
        self.advance(Step.RELEASE)

    def restore_levels(self) -> None:
        if self.turn.levels is not None:
            drill.replace_levels(self.node, self.turn.levels)
            self.turn.levels = None
            self.publish_changes()

    def run_round(self, plan: drill.Plan, devices: list[str]) -> None:
        self.host.confirm_name()
        self.empty()
        self.note_what_is_there()
        before = self.boot_ids_of_all()
        self.look_again()
        self.turn.boot_ids = before
        self.advance(Step.WORK)
        try:
            complaint = self.fence(plan, devices, before)
        finally:
            self.restore_levels()
        if complaint is None:
            self.return_from_fencing()
            return
        if self.turn.boot_ids is not None:      # the cluster may need the node all the more
            self.say(complaint)
            try:
                self.return_from_fencing()
            except (Surprise, remote.Unreachable) as error:
                self.say(str(error))
        raise Surprise(complaint)

    def fence(self, plan: drill.Plan, devices: list[str], before: dict[str, str]) -> Optional[str]:
        """None, or what is wrong."""
        through = " through " + " and ".join(devices) if devices else ""
        if devices:
            self.turn.levels = drill.own_levels(self.node)
            self.publish_changes()
            drill.replace_levels(self.node, drill.only_level(self.node, devices))
        self.say("fencing" + through)
        outcome = drill.fence(self.node, plan.fencing)
        verdict = "it failed" if outcome.failure else "the fencer reported success"
        self.say(f"{verdict} after {drill.time_used(outcome, plan.fencing, devices)}")
        now = roll_host.boot_ids(self.shell, set(before))
        complaint = drill.judge(self.node, f"fencing {self.node}{through}", before, now, outcome.failure)
        still_runs = now[self.node] == before[self.node]
        by_itself = complaint is None and drill.has_fenced_itself(self.node, plan.fencing)
        if by_itself:
            complaint = (f"{self.node} has fenced itself{through}, since no other node could. Once it is "
                         "lost, nobody can: quorate-check --cluster shows which node cannot reach the device")
        self.turn.fenced = complaint is None
        self.turn.boot_ids = None if still_runs else before
        self.state.save()
        if outcome.failure or still_runs or by_itself:
            drill.withdraw_proof(self.node)
        if now[self.node] is None and not outcome.failure:
            self.switch_on(plan)
        return complaint

    def switch_on(self, plan: drill.Plan) -> None:
        if not drill.leaves_off(plan.fencing):
            return
        self.say("switching it on, since its fencing may leave it off")
        if failure := drill.switch_on(self.node, plan.fencing).failure:
            self.say(f"switch it on by hand: {failure}")

    def resume_fencing(self, old_boot_id: str) -> None:
        """A fencing whose success was not seen does not count, and is repeated."""
        view.wait_for(f"the fencing of {self.node} to end",
                      lambda: self.node not in view.read_status().being_fenced, self.state.timeout)
        if not self.turn.fenced and self.host.stays_up(old_boot_id):
            self.turn.boot_ids = None
            self.state.save()
            return
        if self.host.boot_id() is None:
            self.switch_on(drill.read_plans([self.node])[self.node])
        self.restore_levels()
        self.return_from_fencing()

    def return_from_fencing(self) -> None:
        assert self.turn.boot_ids is not None
        if self.turn.fenced and self.host.stays_up(self.turn.boot_ids[self.node]):
            self.turn.boot_ids, self.turn.fenced = None, False
            self.state.save()
            drill.withdraw_proof(self.node)
            raise Surprise(f"{self.node} did not answer after its fencing, but it was not reset")
        self.await_boot(self.turn.boot_ids[self.node])
        self.rejoin()
        if self.turn.fenced:
            self.turn.rounds_done += 1
        self.turn.boot_ids, self.turn.fenced = None, False
        self.state.save()
        self.probe()
        self.rest()
        self.await_votes()
