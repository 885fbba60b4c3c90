"""One cell of the pause matrix on one cluster: makes the pause overlap its event, and finds the harm.

The event's agents and commands are held at their beginning. They are released when the pause has begun, and
must be seen to resume in its first half. Otherwise the trial raises LabError, and has no result."""
import collections
import contextlib
import fcntl
import os
import subprocess
import tempfile
import time

from lib.hosts import lab as L

from pause_cluster import NODES, NOTED, TIMEOUT, UNCLEAN, failures

HARMS = FENCED, STOPPED, OPERATION, COMMAND, NO_RESULT, LOST, UNFINISHED = (
    "node fenced", "service stopped", "operation failed", "command failed", "success without result",
    "fail count or attribute lost", "event unfinished")
# prints and stores: a text that its output, or afterwards the CIB, must have. In all three, {value} stands
# for a word that is new for each command, and {copy} for its number among those that run at once.
Command = collections.namedtuple("Command", "line prints stores", defaults=("", ""))
Run = collections.namedtuple("Run", "name command process output")
LIMIT = TIMEOUT + 30        # seconds after the pause at which an event counts as unfinished
CLUSTER_DELAY = 60          # what a DC waits for a result beyond the operation's timeout


def has_unclean(harm):
    return any(text == UNCLEAN for _, _, text in harm)


class Trial(contextlib.ExitStack):
    def __init__(self, cluster, cell):
        super().__init__()
        self.cluster, self.cell = cluster, cell
        self.locks = self.enter_context(contextlib.ExitStack())
        self.held, self.runs = collections.Counter(), []
        self.stops, self.victims = [], []       # the resources and nodes that the event is to stop and fence
        self.forget()

    def forget(self):
        """What has happened so far is no part of the trial."""
        os.truncate(self.cluster.shared + "/calls", 0)
        self.cluster.switch.requests.clear()

    def calls(self, step):
        """How often each (name, action) has reached that step of agents/noted"""
        with open(self.cluster.shared + "/calls") as f:
            return collections.Counter(tuple(words[:2]) for words in map(str.split, f) if words[2:] == [step])

    def all_held(self, step):
        return not self.held - self.calls(step)

    # ---- the event ----

    def hold(self, name, action):
        if (name, action) not in self.held:
            lock = self.locks.enter_context(open("%s/hold" % self.cluster.shared, "w"))
            fcntl.flock(lock, fcntl.LOCK_EX)
            path = "%s.%s.%s" % (lock.name, name, action)
            os.rename(lock.name, path)      # nobody finds it unlocked
            self.callback(os.unlink, path)
        self.held[name, action] += 1

    def give(self, node, command, prefix="", copies=1):
        """The command runs when the pause has begun."""
        for copy in range(copies):
            self.hold("command", "run")
            value = "v" + os.urandom(6).hex()
            filled = Command(*(text.format(value=value, copy=copy) for text in command))
            output = self.enter_context(tempfile.TemporaryFile("w+", errors="replace"))
            argv = self.cluster.hosts[node].argv(NOTED, "command", "run", "sh", "-c", prefix + filled.line)
            process = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
            self.runs.append(Run(command.line, filled, process, output))

    def wait_held(self):
        L.wait_until(lambda: self.all_held("waits"), 15,
                     lambda: "%s to begin" % list(self.held - self.calls("waits")), 0.3)

    def pause(self, under_way=lambda: True):
        """under_way: what else must come true in the first half of the pause"""
        self.wait_held()
        if early := list(self.outages()):
            raise L.LabError("harm before the pause: %s" % early)
        half = time.monotonic() + self.cell.seconds / 2
        with self.cluster.pause(self.cell.what, self.cell.node, self.cell.seconds):
            self.locks.close()
            while time.monotonic() < half and not (self.all_held("resumes") and under_way()):
                time.sleep(0.3)
            if time.monotonic() >= half:
                raise L.LabError("the event was not under way in the first half of the pause")

    # ---- the harm: each is (kind, subject, text) ----

    def fencings(self):
        return collections.Counter(n for _, _, n in self.cluster.switch.requests if n in NODES.values())

    def stopped(self):
        return collections.Counter(n for n, a in self.calls("begins").elements() if a in ("stop", "demote"))

    def outages(self):
        yield from ((FENCED, name, "") for name in self.fencings() - collections.Counter(self.victims))
        yield from ((STOPPED, name, "") for name in self.stopped() - collections.Counter(self.stops))

    def failed_operations(self, status):
        intended = tuple(name + "_monitor_" for name in self.cluster.made_to_fail)
        return [(OPERATION, op, text) for op, text in failures(status).items() if not op.startswith(intended)]

    def failed_commands(self):
        for run in self.runs:
            if run.process.poll() is not None:
                run.output.seek(0)
                text = " ".join(run.output.read().split())
                if run.process.returncode != 0:
                    yield COMMAND, run.name, "exit %d: %s" % (run.process.returncode, text[:160])
                elif run.command.prints not in text:
                    yield NO_RESULT, run.name, text[:160]

    def outstanding(self, status):
        """What is harm only if it stays so."""
        yield from ((UNFINISHED, *what) for what in self.cluster.unfinished(status))
        yield from ((LOST, *what) for what in self.cluster.lost(status))
        yield from ((UNFINISHED, name, "was not stopped") for name in set(self.stops) - set(self.stopped()))
        yield from ((UNFINISHED, name, "was not fenced") for name in set(self.victims) - set(self.fencings()))
        yield from ((UNFINISHED, run.name, "hangs") for run in self.runs if run.process.poll() is None)
        writers = [run for run in self.runs if run.command.stores and run.process.poll() == 0]
        cib = self.cluster.dc.out("timeout", "60", "cibadmin", "-Q") if writers else ""
        yield from ((NO_RESULT, run.name, "not stored") for run in writers if run.command.stores not in cib)

    def harm(self):
        """Watches until the cluster is twice found at rest, with the event finished or an operation failed,
        or until a node is fenced that should not be. An unclean node is watched until the DC has given up
        the results that it waits for, since its fencing comes only then."""
        end, calm, failed, outstanding = time.monotonic() + LIMIT, 0, [], []
        while calm < 2 and time.monotonic() < end + (CLUSTER_DELAY if has_unclean(outstanding) else 0):
            time.sleep(3)
            if any(kind == FENCED for kind, _, _ in self.outages()):
                outstanding = []
                break
            try:
                status = self.cluster.status()
                failed += self.failed_operations(status)
                outstanding = list(self.outstanding(status))
                commands_ended = all(run.process.poll() is not None for run in self.runs)
                over = commands_ended and (failed or not outstanding)
                calm = calm + 1 if over and self.cluster.idle(status) else 0
            except L.LabError as error:
                calm, outstanding = 0, [(UNFINISHED, "the status", str(error)[-160:])]
        found = [*self.outages(), *failed, *self.failed_commands(), *outstanding]
        if not found and not calm:
            return [(UNFINISHED, "the DC", "does not become idle")]
        return list({harm[:2]: harm for harm in found}.values())
