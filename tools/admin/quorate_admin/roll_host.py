"""What the roll asks of a node's operating system, through ssh."""
import re
import shlex
import threading
import time
from typing import Any, Optional

from quorate_admin import remote, roll_job, system, view
from quorate_admin.view import Surprise

# All that the roll starts. Any other unit may want one that is a resource, and so start a second copy of it.
STACK = ("corosync.service", "corosync-qdevice.service", "sbd.service", "pacemaker.service")
ALWAYS = ("corosync.service", "pacemaker.service")
ACTIVE = """names=$(systemctl list-units --type=service --state=active --plain --no-legend) || exit
set -f
systemctl show --property=Id,UnitFileState,RefuseManualStart -- $(printf %s "$names" | cut -d' ' -f1)"""
# crm_resource does not pass these, and the agent of a clone may refuse to work without them.
ADDED_BY_SCHEDULER = re.compile("OCF_RESKEY_CRM_meta_(on_node|notify|(clone|master|promoted)(_node)?_max)")
AT_REST = ("inactive", "failed", "unknown")     # the states of a unit that does not run
BOOT_ID = "cat /proc/sys/kernel/random/boot_id"
START_S = 120
LONGEST_CALL_S = 1000000        # what the system's calls take as a timeout


class Host:
    def __init__(self, shell: remote.Remote, name: str) -> None:
        self.shell, self.name = shell, name

    def run(self, script: str, seconds: int = 60) -> system.Ran:
        try:
            return self.shell.run(self.name, script, timeout=min(seconds, LONGEST_CALL_S))
        except remote.Unreachable as error:
            raise remote.Unreachable(f"{self.name} does not answer through ssh: {error}") from None

    def output(self, what: str, script: str, seconds: int = 60) -> str:
        """Of a script that must succeed."""
        ran = self.run(script, seconds)
        if ran.status != 0:
            raise Surprise(f"{what} failed on {self.name}: {ran.last_line() or f'status {ran.status}'}")
        return ran.out

    def call(self, function: str, *arguments: Any) -> Any:
        try:
            return self.shell.call(self.name, function, *arguments, timeout=120)
        except remote.Unreachable as error:
            raise remote.Unreachable(f"{self.name} could not be asked: {error}") from None

    def confirm_name(self) -> None:
        name = self.output("crm_node --name", "crm_node --name").strip()
        if name.lower() != self.name.lower():
            raise Surprise(f"a login on {self.name} leads to the node {name}")

    def boot_id(self) -> Optional[str]:
        """None: it does not answer."""
        try:
            ran = self.run(BOOT_ID, 20)
        except remote.Unreachable:
            return None
        return ran.out.strip() or None

    def stays_up(self, boot_id: str) -> bool:
        """Whether it is seen to run in that boot, and not to shut down."""
        try:
            said = self.run(BOOT_ID + "; systemctl is-system-running", 20).out.split()
        except remote.Unreachable:
            return False
        return boot_id in said and "stopping" not in said

    def reboot(self, boot_id: str) -> None:
        try:
            ran = self.run("systemctl reboot")
        except remote.Unreachable:
            return      # the reboot may have broken the connection
        if ran.status != 0 and self.stays_up(boot_id):
            raise Surprise(f"{self.name} does not reboot: {ran.last_line() or ran.status}")

    def active_units(self) -> list[str]:
        """The services that an administrator can enable and start. The others come with these."""
        found = []
        for block in self.output("listing the services", ACTIVE).split("\n\n"):
            unit = dict(re.findall(r"(?m)^(\w+)=(.*)", block))
            can_be_enabled = unit.get("UnitFileState") in ("enabled", "enabled-runtime", "disabled")
            can_be_started = unit.get("RefuseManualStart") == "no"
            if can_be_started and (can_be_enabled or unit["Id"] in STACK):
                found.append(unit["Id"])
        return found

    def running(self, units: set[str]) -> set[str]:
        """Those of the units that are active, starting or stopping. The question starts none."""
        if not units:
            return set()
        names = sorted(units)
        ran = self.run(f'for unit in {shlex.join(names)}; do systemctl is-active -- "$unit"; done')
        states = ran.out.split()
        if len(states) != len(names):
            raise Surprise(f"systemctl is-active failed on {self.name}: {ran.last_line() or ran.status}")
        return {name for name, state in zip(names, states) if state not in AT_REST}

    def stop(self, units: set[str], seconds: int) -> None:
        command = shlex.join(["systemctl", "stop", "--", *sorted(units)])
        self.output(f"`{command}`", command, seconds)

    def start_stack(self, were_active: list[str], seconds: int) -> None:
        """An sbd that refuses a manual start is not among those units, and comes with corosync."""
        names = shlex.join(unit for unit in STACK if unit in ALWAYS or unit in were_active)
        self.wait_for_success(f"the cluster to start on {self.name}", "systemctl start -- " + names, seconds)

    def wait_for_success(self, what: str, script: str, seconds: int) -> None:
        def succeeds() -> bool:
            self.output("it", script, seconds)
            return True

        view.wait_for(what, succeeds, seconds)

    def probe(self, resource: str, environment: dict[str, str], seconds: int) -> int:
        """The agent's result, or an error of crm_resource. The cluster does not learn of it.

        Only for an empty node: there the cluster runs no action of that agent at the same time.
        environment: what the cluster gives the agent."""
        more = [f"{name.removeprefix('OCF_RESKEY_')}={value}" for name, value in environment.items()
                if ADDED_BY_SCHEDULER.fullmatch(name)]
        return self.run(shlex.join(["crm_resource", "--force-check", "--resource", resource,
                                    "--node", self.name, "CRM_meta_interval=0", *more]), seconds).status

    def votes(self) -> int:
        """The total of its partition, with that of the quorum device if it has it."""
        ran = self.run("corosync-quorumtool -s")
        total = re.search(r"(?m)^Total votes: +([0-9]+)", ran.out)
        if total is None:
            raise Surprise(f"corosync-quorumtool shows no votes on {self.name}: {ran.last_line()}")
        return int(total[1])

    def last_job(self) -> roll_job.Report:
        return roll_job.Report.from_json(self.call("roll_job.present"))

    def refuse_running_job(self) -> None:
        job = self.last_job()
        if job.is_running:
            raise Surprise(f"the command of a roll still runs on {self.name}. Wait for it, or end it there "
                           f"with `kill -- -{job.record.group}`")

    def start_job(self, job: str, command: str, seconds: Optional[int]) -> None:
        """Returns when it has begun, or its login has ended. That may last as long as the job."""
        errors: list[remote.Unreachable] = []

        def log_in() -> None:
            try:
                self.shell.call(self.name, "roll_job.start_and_stay", job, command, seconds,
                                timeout=LONGEST_CALL_S)
            except remote.Unreachable as error:
                errors.append(error)

        login = threading.Thread(target=log_in, daemon=True)
        login.start()
        login.join(view.POLL_S)
        view.wait_for(f"the command to begin on {self.name}",
                      lambda: not login.is_alive() or self.last_job().record.id == job, START_S)
        if errors:
            raise remote.Unreachable(f"{self.name} could not be asked: {errors[0]}")

    def follow_job(self, seconds: int) -> roll_job.Record:
        """Shows its output until it has ended. seconds: so long the node may fail to answer."""
        offset, answered = 0, time.monotonic()
        while True:
            try:
                job = roll_job.Report.from_json(self.call("roll_job.report", offset))
            except remote.Unreachable as error:
                if time.monotonic() - answered > seconds:
                    raise Surprise(f"the result of the command is not known, since {error}") from None
                time.sleep(view.POLL_S)
                continue
            print(job.output, end="", flush=True)
            is_all = job.offset - offset < roll_job.OUTPUT_MAX
            if is_all and not job.is_running:
                return job.record
            offset, answered = job.offset, time.monotonic()


def boot_ids(shell: remote.Remote, nodes: set[str]) -> dict[str, Optional[str]]:
    return remote.on_each(sorted(nodes), lambda name: Host(shell, name).boot_id())
