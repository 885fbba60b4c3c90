#!/usr/bin/env python3
# check: rest long, 900 s
"""Every fence agent of Debian 12 and 13 ends up with the same options under Quorate's fencer as under the
fencer of its release: with the target configured under each of its names, by a host map and not at all, for
fencing and for validation. Speaks TAP.

The fencers call a recorder that has the agent's name and metadata. What it has read is then given to the real
agent, which is stopped after its library's option parser. All of it runs without a network."""
import contextlib
import glob
import os
import subprocess
import sys
import xml.etree.ElementTree as ET

from lib import tap, tree, upstream
from lib.hosts import lab as L, unpacked
from lib.tap import expect, run_steps
from agent_library import Library
from fencers import PRIVATE, corosync, prepare

NO_AGENTS = ("fence_ack_manual", "fence_virtd")         # an interactive command and a daemon
TARGET_NAMES = ("plug", "port", "nodename", "node_name", "domain")
TARGET, MACHINE = "far", "vm-17"
STAND_IN = "node1"      # the target of a validation in 2.1.5 and Quorate; 3.0 names none
RECORDER = """#!/bin/sh
input=
while read -r line; do
    [ "$line" != action=metadata ] || exec cat "$0.xml"
    input="$input$line
"
done
printf %s "$input" >/run/input
"""


class Agent:
    def __init__(self, path, library, release):
        self.path, self.name = path, os.path.basename(path)
        with open(path, "rb") as f:
            self.library = None if f.read(4) == b"\x7fELF" else library
        self.metadata = (library.metadata(path) if self.library else
                         L.run(*upstream.command("with-libraries", release), path,
                               input="action=metadata\n").stdout)
        self.parameters = {p.get("name"): p for p in ET.fromstring(self.metadata).iter("parameter")}
        self.names = [name for name in TARGET_NAMES if name in self.parameters]
        self.cases = [(), ("pcmk_host_map=%s:%s" % (TARGET, MACHINE),)]
        self.cases += [("%s=%s" % (name, MACHINE),) for name in self.names]

    def install_recorder(self):
        with open("/usr/sbin/%s.xml" % self.name, "w") as f:
            f.write(self.metadata)
        with open("/usr/sbin/" + self.name, "w") as f:
            f.write(RECORDER)
        os.chmod(f.name, 0o755)

    def options(self, inputs):
        if self.library:
            return self.library.options(self.path, inputs)
        # An agent in C has no such library. A name is one with those that it obsoletes; the last line counts.
        option = {name: name for name in self.parameters}
        option.update({p.get("obsoletes"): name for name, p in self.parameters.items()})
        pairs = [[line.split("=", 1) for line in text.splitlines()] for text in inputs]
        return [{option[name]: value for name, value in lines if name in option} for lines in pairs]


def input_of(*command):
    L.run(*command)
    with open("/run/input") as f:
        text = f.read()
    os.unlink(f.name)
    return text


def record(fencer, admin, agents):
    """{agent's name: {(action, parameters): what the agent reads}}"""
    found = {agent.name: {} for agent in agents}
    with subprocess.Popen(fencer + ["-s"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as daemon:
        try:
            L.wait_until(lambda: L.run(*admin, "-L"), 10, "the fencer")
            for agent in agents:
                for case in agent.cases:
                    device = ["-a", agent.name] + [word for pair in case for word in ("-o", pair)]
                    L.run(*admin, "-R", "device", *device, "-o", "pcmk_host_list=" + TARGET)
                    found[agent.name]["off", case] = input_of(*admin, "--fence", TARGET)
                    found[agent.name]["validate", case] = input_of(*admin, "--validate", *device)
        finally:
            daemon.terminate()
    return found


def differences(agent, ours, theirs):
    calls = list(theirs)
    options = agent.options([inputs[call] for inputs in (ours, theirs) for call in calls])
    for (action, case), found, expected in zip(calls, options, options[len(calls):]):
        call = " ".join((agent.name, action) + case)
        if action == "validate" and STAND_IN not in expected.values():
            found = {option: value for option, value in found.items() if value != STAND_IN}
        if found != expected:
            yield "%s: Quorate leads to %s, upstream to %s" % (call, found, expected)
        elif case and case[0].split("=")[0] in agent.names and MACHINE not in found.values():
            yield "%s: both lose the configured machine: %s" % (call, found)


def inside(release):
    """Prints the differences; the exit status."""
    root = unpacked.fence_agents(release)
    library = Library(root)
    agents = [Agent(path, library, release) for path in sorted(glob.glob(root + "/usr/sbin/fence_*"))
              if os.path.basename(path) not in NO_AGENTS]
    expect(len(agents) > 80, "the packages have only %d agents" % len(agents))
    for agent in agents:
        agent.install_recorder()
    programs = ("pacemaker-fenced", "stonith_admin")
    ours = record(*([tree.named(program)] for program in programs), agents)
    with corosync() if release == "trixie" else contextlib.nullcontext():
        theirs = record(*(upstream.command(program, release) for program in programs), agents)
    found = [line for agent in agents for line in differences(agent, ours[agent.name], theirs[agent.name])]
    print("\n".join(found + ["%d agents, %d calls, %d differences" %
                             (len(agents), sum(map(len, ours.values())), len(found))]))
    return 1 if found else 0


def compare(release):
    unpacked.fence_agents(release)
    done = L.run(*PRIVATE, sys.executable, os.path.abspath(__file__), "--inside", release, check=False,
                 timeout=1200)
    expect(done.returncode == 0, done.stdout)
    tap.note(done.stdout.splitlines()[-1])


def main():
    if sys.argv[1:2] == ["--inside"]:
        return inside(sys.argv[2])
    prepare()
    return run_steps([("the agents of Debian 12, with Pacemaker 2.1.5", lambda: compare("bookworm")),
                      ("the agents of Debian 13, with Pacemaker 3.0", lambda: compare("trixie"))])


if __name__ == "__main__":
    sys.exit(main())
