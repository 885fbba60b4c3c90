"""A cluster with fencing and a few services, for the tests of the command quorate.

db-clone is promoted on one node, where app follows it. The group web has vip and site; queue and fragile
stand alone. The ledger of fenced.py notices a second writer. app, db and the members of web note their calls,
and wait while the test holds an action (agents/Scored)."""
import contextlib
import json
import os
import subprocess
import xml.etree.ElementTree as ET

from lib import cibs
from lib.hosts import fenced
from lib.hosts import lab as L
from lib.tap import Failure, expect

DONE, FAILED, DIFFERS, REFUSED, TIMED_OUT, NOT_CONFIRMED, NO_PERMISSION = 0, 1, 2, 3, 4, 5, 77
NODES = ["node1", "node2", "node3"]
PASSWORD = "Tr0ub4dor-3"
SCORED = "ocf:lab:Scored"
FRAGILE = """#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="Fragile"><version>1.1</version><parameters>
<parameter name="pin" private="1"><content type="string"/></parameter>
<parameter name="slot"><content type="string"/></parameter></parameters><actions/></resource-agent>' ;;
start) [ ! -e /shared/broken ] || { echo "ocf-exit-reason:the disk is full" >&2; exit 1; }; : >/run/fragile ;;
stop) rm -f /run/fragile ;;
monitor) [ -e /run/fragile ] || exit 7 ;;
esac
"""
RESOURCES = "".join([
    fenced.device("power", ipport=fenced.PORT_A, pcmk_host_list=" ".join(NODES)), fenced.LEDGER,
    cibs.clone("db-clone", cibs.primitive("db", SCORED), promotable="true"), cibs.primitive("app", SCORED),
    cibs.group("web", cibs.primitive("vip", SCORED), cibs.primitive("site", SCORED)),
    cibs.primitive("queue", params={"passwd": PASSWORD}, ops=cibs.op("queue", "monitor", "10s")),
    cibs.primitive("fragile", "ocf:lab:Fragile")])
CONSTRAINTS = (cibs.colocation("app", "db-clone", with_rsc_role="Promoted") +
               cibs.order("db-clone", "app", first_action="promote", then_action="start"))
DEFAULTS = cibs.element("rsc_defaults", cibs.pairs("meta_attributes", "sticky", {"resource-stickiness": 100}))


class Running:
    """A quorate that the test does not wait for."""

    def __init__(self, host, *words):
        self.host = host
        argv = host.argv("sh", "-c", 'echo $$; exec quorate "$@" --json', "sh", *words)
        self.process = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True,
                                        stderr=subprocess.DEVNULL)
        self.pid = self.process.stdout.readline().strip()

    def signal(self, name):
        self.host.run("kill", "-" + name, self.pid)

    def end(self):
        """Its exit status, and its result if it has printed one."""
        with self.process:
            text = self.process.stdout.read()
        return self.process.returncode, json.loads(text) if text else None


class Asking:
    """A quorate on a terminal, which has shown its plan and waits for the answer."""

    def __init__(self, host, *words):
        self.terminal, its_end = os.openpty()
        self.process = subprocess.Popen(host.argv("quorate", *words), stdin=its_end, stdout=its_end,
                                        stderr=its_end)
        os.close(its_end)
        self.said = ""
        expect(self.reaches_question(), "it did not ask:\n" + self.said)

    def reaches_question(self):
        """False: it has ended."""
        asked = self.said.count("[y/N]")
        with contextlib.suppress(OSError):
            while self.said.count("[y/N]") == asked:
                self.said += os.read(self.terminal, 4096).decode(errors="replace")
        return self.said.count("[y/N]") > asked

    def confirm(self):
        os.write(self.terminal, b"y\n")

    def decline(self):
        os.write(self.terminal, b"n\n")

    def end(self):
        """Its exit status and all that it has printed. A new plan is confirmed too."""
        while self.reaches_question():
            self.confirm()
        os.close(self.terminal)
        return self.process.wait(), self.said


class Planned(fenced.Fenced):
    def __init__(self, stacks, build, name):
        """A fourth host is left for a remote node."""
        super().__init__(stacks, build, name, members=len(NODES))
        self.spare = self.c.hosts[len(NODES):]
        for h in self.c.hosts:
            h.write(fenced.OCF_FOLDER + "Scored", L.agent("Scored"), 0o755)
            h.write(fenced.OCF_FOLDER + "Fragile", FRAGILE, 0o755)
        self.c.hosts = self.c.hosts[:len(NODES)]
        self.one, self.two, self.three = self.c.hosts

    def begin(self):
        self.start(RESOURCES, constraints=CONSTRAINTS, more=DEFAULTS)
        self.wait_services()

    # ---- the command ----

    def quorate(self, *words, status=DONE, host=None, user="root"):
        """Its result. Nobody is there to be asked."""
        argv = (host or self.one).argv("runuser", "-u", user, "--", "quorate", *words, "--json")
        done = subprocess.run(argv, capture_output=True, text=True, stdin=subprocess.DEVNULL, timeout=600)
        said = done.stdout + done.stderr
        expect(done.returncode == status, f"quorate {' '.join(words)} ends with {done.returncode}:\n{said}")
        expect(PASSWORD not in said, "a secret is shown:\n" + said)
        return json.loads(done.stdout)

    def change(self, *words, **more):
        result = self.quorate(*words, "--yes", **more)
        expect(result["result"] == "done" and result["changed"], result)
        return result

    def refused(self, code, *words, **more):
        before = self.configuration()
        result = self.quorate(*words, "--yes", status=REFUSED, **more)
        expect(code in [obstacle["code"] for obstacle in result["plan"]["obstacles"]], result)
        expect(self.configuration() == before, "a refused command has changed the configuration")
        return result

    def edited(self, edit, host=None):
        """The path of an export after edit(<configuration>)."""
        host = host or self.one
        cib = ET.fromstring(host.out("quorate", "export"))
        edit(cib.find("configuration"))
        host.write("/etc/edited.xml", ET.tostring(cib, encoding="unicode"))
        return "/etc/edited.xml"

    # ---- what the cluster does, as other tools see it ----

    def witness(self):
        return self.c.up_hosts()[0]

    def configuration(self):
        return self.witness().out("cibadmin", "--query", "--scope", "configuration")

    def locations(self):
        return [c.get("id") for c in ET.fromstring(self.configuration()).iter("rsc_location")]

    def hosts_of(self, resource, role=""):
        """Where a resource of the agent Scored really runs."""
        def has_role(host):
            return host.run("grep", "-s", "^" + role, "/run/scored." + resource, check=False).returncode == 0

        return [h.name for h in self.c.up_hosts() + [h for h in self.spare if h.running()] if has_role(h)]

    def host_of(self, resource, role=""):
        found = self.hosts_of(resource, role)
        expect(len(found) == 1, f"{resource} is {role or 'active'} on {found}")
        return found[0]

    def elsewhere(self, resource, role=""):
        present = self.host_of(resource, role)
        return next(node for node in NODES if node != present)

    def wait_services(self, timeout=60):
        L.wait_until(lambda: all(len(self.hosts_of(name)) == 1 for name in ("app", "vip", "site")), timeout,
                     lambda: "all services to run; crm_mon says:\n" + self.c.mon())
        self.c.wait_rest()

    @contextlib.contextmanager
    def calls(self):
        """Fills a list with the calls of Scored during the block, such as "vip stop"."""
        begin, made = len(self.text("calls")), []
        yield made
        made += [" ".join(line.split()[:2]) for line in self.text("calls")[begin:].splitlines()]

    @contextlib.contextmanager
    def flag(self, name):
        path = os.path.join(self.shared, name)
        open(path, "w").close()
        try:
            yield
        finally:
            os.unlink(path)

    @contextlib.contextmanager
    def during(self, action, host, *words):
        """Gives the Running command while an agent waits in that action."""
        held = os.path.join(self.shared, "held." + action)
        with contextlib.suppress(FileNotFoundError):
            os.unlink(held)
        with self.flag("hold." + action):
            command = Running(host, *words, "--yes")
            L.wait_until(lambda: os.path.exists(held) or command.process.poll() is not None, 30, action)
            if not os.path.exists(held):
                raise Failure(f"it has ended without a {action}: {command.end()}")
            yield command


def remove(configuration, *ids):
    for parent in list(configuration.iter()):
        for child in [child for child in parent if child.get("id") in ids]:
            parent.remove(child)
