#!/usr/bin/env python3
"""quorate-check, run from the unpacked package, shows what the scheduler would do otherwise after an upgrade.
The installed stack is upstream's, or a stand-in for an earlier Quorate. Speaks TAP."""

import os
import shlex
import shutil
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "../../conformance"))
from sched_case import OLD_UPSTREAM, UPSTREAM  # noqa: E402
from written_states import cib, entry, history, node_state, primitive  # noqa: E402

BUILD = os.path.abspath(os.environ.get("top_builddir", "."))
CHECK = os.path.join(HERE, "../../../tools/cluster/quorate-check")

NO_PARAMETERS = 'op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"'
STATUS = node_state(1, history("web", entry("web", "start", 2, more=NO_PARAMETERS))) + node_state(
    2, history("web", entry("web", "monitor", 1, rc=7, target=7, more=NO_PARAMETERS))
)
BAN = (
    '<rsc_location id="ban" rsc="web"><rule id="ban-r" score="-INFINITY"%s>'
    '<expression id="ban-e" attribute="#uname" operation="eq" value="node1"/></rule></rsc_location>'
)
AT_REST = cib(primitive("web"), STATUS, nodes=2)
MOVING = cib(primitive("web"), STATUS, BAN % "", nodes=2)
# Pacemaker 2.1.5 and earlier releases of Quorate ignore a rule with this role.
CORRECTED = cib(primitive("web"), STATUS, BAN % ' role="Started"', nodes=2)

STORED = """<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
<crm_config/><nodes><node id="1" uname="node1"/></nodes><resources>
<primitive id="power" class="stonith" type="fence_dummy"/></resources><constraints/></configuration>
<status/></cib>"""

NOTHING = ["ok decisions: nothing would be moved, stopped or started now"]
SAME = ["ok decisions: the same as the installed scheduler's; 1 changes are due"]
DIFFERENT = "problem decisions: Quorate would do something else now than the installed scheduler:"
MOVE = "Move web ( node1 -> node2 )"
ACTIONS = "actions: web_start_0 on node2, web_stop_0 on node1"
NEW_MOVE = [DIFFERENT, "after the upgrade: " + MOVE, "after the upgrade: " + ACTIONS]
NO_MOVE = [DIFFERENT, "no longer: " + MOVE, "no longer: " + ACTIONS]
NOT_COMPARED = "skipped decisions: not compared, because %s; Quorate would do this now:"


def write(path, text, mode=0o644):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w") as f:
        f.write(text)
    os.chmod(path, mode)


def unpack(root):
    """The files of the package that the check needs; returns the folder of the programs."""
    programs = os.path.join(root, "usr", "sbin")
    for name in ("crm_simulate", "crm_verify"):
        write(os.path.join(programs, name), '#!/bin/sh\nexec %s/tools/%s "$@"\n' % (BUILD, name), 0o755)
    write(programs + "/corosync", '#!/bin/sh\nexec %s/corosync/engine/corosync "$@"\n' % BUILD, 0o755)
    shutil.copy(CHECK, programs)
    helper = "quorate-check-generations"
    os.makedirs(os.path.join(root, "usr", "lib", "pacemaker"))
    os.symlink(os.path.join(BUILD, "tools", helper), os.path.join(root, "usr", "lib", "pacemaker", helper))
    os.makedirs(os.path.join(root, "usr", "share"))
    os.symlink(os.path.join(BUILD, "xml"), os.path.join(root, "usr", "share", "pacemaker"))
    return programs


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
    return 'PCMK_schema_directory=%s/xml exec %s/tools/crm_simulate "$@" -x %s' % (BUILD, BUILD, path)


def scenarios(tmp):
    """(name, state, installed scheduler, expected lines, the command that it needs)"""
    old, new = ('exec %s "$@"' % shlex.join(command) for command in (OLD_UPSTREAM, UPSTREAM))
    resting, moving = deciding_about(tmp, AT_REST), deciding_about(tmp, MOVING)
    silent = [NOT_COMPARED % "the installed scheduler gives no answer", MOVE]
    return [
        ("2.1.5, at rest", AT_REST, old, NOTHING, OLD_UPSTREAM),
        ("2.1.5, a move that is due anyway", MOVING, old, SAME, OLD_UPSTREAM),
        ("2.1.5, a correction moves a service", CORRECTED, old, NEW_MOVE, OLD_UPSTREAM),
        ("3.0.0, at rest", AT_REST, new, NOTHING, UPSTREAM),
        ("3.0.0 has the correction already", CORRECTED, new, SAME, UPSTREAM),
        ("an earlier Quorate, a correction moves a service", CORRECTED, resting, NEW_MOVE, None),
        ("an earlier Quorate, a move is no longer made", AT_REST, moving, NO_MOVE, None),
        ("the installed scheduler fails", MOVING, "exit 78", silent, None),
        ("installed already", MOVING, None, [NOT_COMPARED % "no other scheduler is installed", MOVE], None),
    ]


def is_available(command):
    return subprocess.run([*command, "--version"], capture_output=True, check=False).returncode == 0


def main():
    failed = 0
    with tempfile.TemporaryDirectory() as tmp:
        programs, todo = unpack(tmp), scenarios(tmp)
        print("1..%d" % (len(todo) + 1))
        for number, (name, state, scheduler, wanted, needs) in enumerate(todo, 1):
            if needs and not is_available(needs):
                print("ok %d - %s # SKIP Debian's packages are not available" % (number, name))
                continue
            got = decisions(tmp, programs, state, scheduler)
            failed += got != wanted
            print("%s %d - %s" % ("ok" if got == wanted else "not ok", number, name))
            if got != wanted:
                print("".join("#   %s\n" % line for line in got), end="")
        valid = "ok configuration: valid" in report(tmp, programs, STORED, None)
        print("%s %d - a stored CIB with fencing is valid" % ("ok" if valid else "not ok", len(todo) + 1))
    return 1 if failed or not valid else 0


if __name__ == "__main__":
    sys.exit(main())
