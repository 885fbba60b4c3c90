"""Running a crm_simulate over a cluster state; files of tests/conformance/found.

A case file is text: first what the case taught, then sections that begin with a line `--- NAME`:

    --- input                 the CIB
    --- run ARGS              what `crm_simulate -x INPUT ARGS -G GRAPH -D DOT` of Pacemaker 3.0.0 printed for
                              the input as modern.py rewrites it; then `exit status N` when it is not 0
    --- old-run ARGS          the same of 2.1.5, for the input as it is
    --- dot                   the dot file of that run (absent: not written)
    --- graph                 its graph
    ... more runs of the same input, each with its dot and graph

Messages of upstream's log, which it mixes into its output, are left out."""
import functools, os, re, shlex, shutil, subprocess, tempfile

from lib import upstream
from lib.sched.written_states import STATES

LOGGED = re.compile(r"^\(\w+(@[\w.]+:\d+)?\)\s+(crit|error|warning|notice|info)\w*: ")


@functools.cache
def upstream_simulator(release="trixie"):
    """The command of Pacemaker 3.0.0, or with bookworm that of 2.1.5."""
    return upstream.command("crm_simulate", release)


def without_log(text):
    return "".join(x for x in text.splitlines(keepends=True) if not LOGGED.match(x))


def read(path):
    try:
        with open(path, errors="replace") as f:
            return f.read()
    except OSError:
        return ""


def plain_states(tmp):
    """A folder below tmp with states as clusters have them: those written by hand, and the recorded ones of
    QUORATE_CONFORMANCE (see tests/conformance/outside.py). Over some generated ones the reference complains
    about itself."""
    folder, others = os.path.join(tmp, "scheduler"), os.environ.get("QUORATE_CONFORMANCE")
    if others:
        shutil.copytree(os.path.join(others, "scheduler"), folder, copy_function=shutil.copyfile)
        os.chmod(folder, 0o755)
    os.makedirs(folder, exist_ok=True)
    for name, make in STATES.items():
        with open(os.path.join(folder, name + ".xml"), "w") as f:
            f.write(make())
    return folder


class Result:
    """What one run printed and wrote."""
    def __init__(self, text, dot, graph, status=0, log=""):
        self.text, self.dot, self.graph, self.status, self.log = text, dot, graph, status, log


def environment(schemas=None):
    env = dict(os.environ, LC_ALL="C", TZ="UTC")
    if schemas:
        env["PCMK_schema_directory"] = schemas
    return env


def simulate(binary, path, args, env, seconds=120):
    """Runs BINARY -x PATH ARGS -G -D; the text is what it prints on both channels. BINARY is a path or the
    words of a command."""
    command = [binary] if isinstance(binary, str) else binary
    with tempfile.TemporaryDirectory() as tmp:
        graph, dot = os.path.join(tmp, "graph"), os.path.join(tmp, "dot")
        try:
            p = subprocess.run([*command, "-x", path, "-G", graph, "-D", dot, *args], env=env,
                               timeout=seconds, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                               stderr=subprocess.STDOUT, text=True, errors="replace")
        except subprocess.TimeoutExpired:
            return Result("", "", "", "timeout")
        # names of the files of this run and the time it was made are no part of the result
        text = p.stdout.replace(tmp, "TMP").replace(os.path.basename(path), "INPUT")
        text = re.sub(r"(last-failure-\S+=)\d+", r"\1TIME", text)
        wanted = read(graph)
        if "-i" in args or "-F" in args:        # failures of just now
            wanted = re.sub(r'recheck-by="\d+"', 'recheck-by="TIME"', wanted)
        return Result(text, read(dot), wanted, p.returncode)


def simulate_text(binary, cib, args, env):
    with tempfile.TemporaryDirectory() as tmp:
        path = os.path.join(tmp, "input.xml")
        with open(path, "w") as f:
            f.write(cib)
        return simulate(binary, path, args, dict(env, CIB_shadow_dir=tmp))


class Case:
    def __init__(self, lesson, cib):
        self.lesson, self.cib = lesson, cib
        self.runs, self.old_runs = [], []       # of (ARGS as a list, Result)

    @staticmethod
    def load(path):
        parts = re.split(r"^--- (.*)\n", read(path), flags=re.M)
        case = Case(parts[0].strip(), "")
        for name, body in zip(parts[1::2], parts[2::2]):
            if name == "input":
                case.cib = body
            elif name.startswith(("run", "old-run")):
                status = re.search(r"^exit status (\S+)\n\Z", body, flags=re.M)
                text = body[:status.start()] if status else body
                kind, *args = shlex.split(name)
                result = Result(text, "", "", int(status.group(1)) if status else 0)
                (case.runs if kind == "run" else case.old_runs).append((args, result))
            elif name in ("dot", "graph"):
                setattr(result, name, body)
            else:
                raise ValueError("%s: unknown section %s" % (path, name))
        return case

    def save(self, path):
        line = lambda text: text if not text or text.endswith("\n") else text + "\n"
        with open(path, "w") as f:
            f.write("%s\n--- input\n%s" % (self.lesson.strip(), line(self.cib)))
            runs = [("run", *x) for x in self.runs] + [("old-run", *x) for x in self.old_runs]
            for kind, args, result in runs:
                f.write("--- %s %s\n%s" % (kind, shlex.join(args), line(without_log(result.text))))
                if result.status != 0:
                    f.write("exit status %s\n" % result.status)
                for name in ("dot", "graph"):
                    if getattr(result, name):
                        f.write("--- %s\n%s" % (name, line(getattr(result, name))))
