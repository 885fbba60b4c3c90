"""Before a node's standby: the nodes that take over its services get ready, and a primary goes to a node on
which it can stay. All services run meanwhile, so waiting costs nothing but time."""
from typing import Callable, Optional

from quorate_admin import remote, roll_engine, roll_guard, roll_replicas, view
from quorate_admin.roll_engine import Plan
from quorate_admin.roll_host import Host
from quorate_admin.roll_state import State
from quorate_admin.view import Surprise


def wait_aloud(what: str, check: Callable[[], object], say: Callable[[str], None], seconds: int) -> None:
    """Until check() raises nothing. A wait may be long, so its reason is reported when it begins."""
    has_said = False

    def passes() -> bool:
        nonlocal has_said
        try:
            check()
        except (Surprise, remote.Unreachable) as why:
            if not has_said:
                say(f"waiting for {what}: {why}")
            has_said = True
            raise
        return True

    view.wait_for(what, passes, seconds)


class Takeover:
    """From the first of the nodes that are left."""

    def __init__(self, state: State, shell: remote.Remote, say: Callable[[str], None]) -> None:
        self.state, self.shell, self.say = state, shell, say
        self.node = state.left[0]
        self.plan = Plan()

    def are_healthy(self, nodes: set[str]) -> None:
        """The roll has no login on remote nodes."""
        if self.state.healthy is not None:
            for node in sorted(nodes.intersection(view.read_status().members)):
                Host(self.shell, node).output("the command of --healthy", self.state.healthy,
                                              self.state.timeout)

    def check_others(self) -> None:
        """An attribute may be late on a node that has just returned, as pingd is by its dampening. No wait
        cures a refusal, which the caller's last look reports."""
        roll_guard.replicas_are_fit(self.node, self.state)
        self.plan = roll_engine.plan("standby", self.node)
        if self.plan.refusals():
            return
        if self.plan.up_to_agents() and not self.state.trusts_agents:
            raise Surprise("an agent has yet to set a score or attribute for " +
                           "; ".join(self.plan.up_to_agents()))
        self.are_healthy(self.plan.successors())

    def await_others(self) -> None:
        wait_aloud("the other nodes to be ready", self.check_others, self.say, self.state.timeout)

    def prepare(self, look: Callable[[], object]) -> None:
        """look: raises a Surprise unless the cluster can do without the node."""
        self.await_others()
        for service in self.plan.promoted_on(self.state.left):
            if (successor := self.lasting_successor(service)) is not None:
                look()
                self.say(f"switchover of {service} to {successor}, so that its primary moves only once")
                self.switch_over(service, successor)
                self.await_others()

    def switch_over(self, service: str, node: str) -> None:
        """One that is refused after all has changed nothing, and the scheduler's own choice stands."""
        plan = roll_engine.plan_move("switchover", service, node)
        if plan.obstacles:
            return
        answer = roll_engine.carry_out(plan, self.state.timeout, "switchover", service, node)
        if answer.result == "failed":
            roll_guard.services_run(self.state, view.read_status())
            raise Surprise(f"the switchover of {service} to {node} has not ended well: "
                           f"{answer.message.rstrip('.')}")

    def lasting_successor(self, service: str) -> Optional[str]:
        """None: the scheduler's own choice stands."""
        node = roll_replicas.finished_successor(roll_engine.replicas().get(service, []), self.state.left)
        if node is None:
            return None
        plan = roll_engine.plan_move("switchover", service, node)
        if plan.obstacles or plan.up_to_agents():
            return None
        try:
            self.are_healthy(plan.successors())
        except Surprise:
            return None
        return node
