#!/usr/bin/env python3
"""quorate-check, run from the unpacked package, shows what the scheduler would do otherwise after an upgrade.
The installed stack is upstream's, or a stand-in for an earlier Quorate. Speaks TAP."""

import os
import shlex
import subprocess
import sys
import tempfile

from lib import tap, tree, upstream
from lib.cibs import primitive, ran
from lib.sched import written_states
from lib.unpacked_package import unpack, write

STATUS = written_states.node(1, ran("web", "start", call=2)) + written_states.node(
    2, ran("web", "monitor", call=1, rc=7, expected=7)
)
BAN = (
    '<rsc_location id="ban" rsc="web"><rule id="ban-r" score="-INFINITY"%s>'
    '<expression id="ban-e" attribute="#uname" operation="eq" value="node1"/></rule></rsc_location>'
)
AT_REST = written_states.state(primitive("web"), STATUS, nodes=2)
MOVING = written_states.state(primitive("web"), STATUS, BAN % "", nodes=2)
# Pacemaker 2.1.5 and earlier releases of Quorate ignore a rule with this role.
CORRECTED = written_states.state(primitive("web"), STATUS, BAN % ' role="Started"', nodes=2)

STORED = """<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
<crm_config/><nodes><node id="1" uname="node1"/></nodes><resources>
<primitive id="power" class="stonith" type="fence_dummy"/></resources><constraints/></configuration>
<status/></cib>"""

UNAVAILABLE = "Debian's packages are not available"
NOTHING = ["ok decisions: nothing would be moved, stopped or started now"]
SAME = ["ok decisions: the same as the installed scheduler's; 1 changes are due"]
DIFFERENT = "problem decisions: Quorate would do something else now than the installed scheduler:"
MOVE = "Move web ( node1 -> node2 )"
ACTIONS = "actions: web_start_0 on node2, web_stop_0 on node1"
NEW_MOVE = [DIFFERENT, "after the upgrade: " + MOVE, "after the upgrade: " + ACTIONS]
NO_MOVE = [DIFFERENT, "no longer: " + MOVE, "no longer: " + ACTIONS]
NOT_COMPARED = "skipped decisions: not compared, because %s; Quorate would do this now:"


def report(tmp, programs, state, scheduler):
    """The lines of the check on a node whose cluster has this state; scheduler: its crm_simulate as a line
    of shell, None when the package is installed already."""
    stack = tempfile.mkdtemp(dir=tmp)
    write(os.path.join(stack, "cibadmin"), "#!/bin/sh\ncat <<'END'\n%sEND\n" % (state.strip() + "\n"), 0o755)
    if scheduler:
        write(os.path.join(stack, "crm_simulate"), "#!/bin/sh\n%s\n" % scheduler, 0o755)
    env = dict(os.environ, PATH=os.pathsep.join([stack, programs, os.environ["PATH"]]), CIB_shadow_dir=tmp)
    env["PCMK_schema_directory"] = stack  # the installed schemas are of no use to the new programs
    command = [sys.executable, os.path.join(programs, "quorate-check"), "--corosync-conf", stack + "/conf"]
    output = subprocess.run(command, env=env, stdout=subprocess.PIPE, text=True, check=False).stdout
    return [" ".join(line.split()) for line in output.splitlines()]


def decisions(tmp, programs, state, scheduler):
    lines = report(tmp, programs, state, scheduler)
    first = next(k for k, line in enumerate(lines) if "decisions:" in line)
    return lines[first : next(k for k, line in enumerate(lines) if "agents:" in line)]


def deciding_about(tmp, state):
    """A Quorate that decides about any CIB as this one does about the state."""
    path = os.path.join(tempfile.mkdtemp(dir=tmp), "state.xml")
    write(path, state)
    return 'PCMK_schema_directory=%s exec %s/tools/crm_simulate "$@" -x %s' % (tree.SCHEMAS, tree.BUILD, path)


def scheduler_of(release):
    """Upstream's as a line of shell; UNAVAILABLE if its packages cannot be had."""
    try:
        return 'exec %s/crm_simulate "$@"' % shlex.quote(upstream.commands(release))
    except (tap.Explained, OSError):
        return UNAVAILABLE


def scenarios(tmp):
    """(name, state, installed scheduler, expected lines)"""
    old, new = scheduler_of("bookworm"), scheduler_of("trixie")
    resting, moving = deciding_about(tmp, AT_REST), deciding_about(tmp, MOVING)
    silent = [NOT_COMPARED % "the installed scheduler gives no answer", MOVE]
    return [
        ("2.1.5, at rest", AT_REST, old, NOTHING),
        ("2.1.5, a move that is due anyway", MOVING, old, SAME),
        ("2.1.5, a correction moves a service", CORRECTED, old, NEW_MOVE),
        ("3.0.0, at rest", AT_REST, new, NOTHING),
        ("3.0.0 has the correction already", CORRECTED, new, SAME),
        ("an earlier Quorate, a correction moves a service", CORRECTED, resting, NEW_MOVE),
        ("an earlier Quorate, a move is no longer made", AT_REST, moving, NO_MOVE),
        ("the installed scheduler fails", MOVING, "exit 78", silent),
        ("installed already", MOVING, None, [NOT_COMPARED % "no other scheduler is installed", MOVE]),
    ]


def distribution(tmp, programs):
    """What Red Hat and SUSE build in."""
    names = ("concurrent-fencing", "resource-stickiness", "sbd-sync")
    for built_in in (names, names[2:], ()):
        features = " ".join(["cibsecrets", *("default-" + name for name in built_in)])
        lines = report(tmp, programs, AT_REST, "echo '<version features=\"%s\"/>'" % features)
        tap.equal("the loss of %d defaults of the installed build" % len(built_in),
                  [line.split(":")[0] for line in lines if line.startswith("default-")],
                  ["default-" + name for name in built_in if not tree.default(name)])
    agents = tmp + "/usr/lib/ocf/resource.d/pacemaker/"
    os.makedirs(agents)
    for target, verdict in (("env", "ok"), ("absent", "problem")):
        os.symlink("../../../../bin/" + target, agents + target)
        state = written_states.state(primitive("web", "ocf:pacemaker:" + target), STATUS, nodes=2)
        lines = report(tmp, programs, state, None)
        tap.report("an agent that is a link out of the package: " + verdict,
                   any(line.startswith(verdict + " agents:") for line in lines), lines)


def main():
    with tempfile.TemporaryDirectory() as tmp:
        programs = unpack(tmp)
        for name, state, scheduler, wanted in scenarios(tmp):
            if scheduler is UNAVAILABLE:
                tap.skip(name, UNAVAILABLE)
            else:
                tap.equal(name, decisions(tmp, programs, state, scheduler), wanted)
        lines = report(tmp, programs, STORED, None)
        tap.report("a stored CIB with fencing is valid", "ok configuration: valid" in lines, lines)
        tap.report("and no node would be fenced", not any("Fence" in line for line in lines), lines)
        distribution(tmp, programs)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
