#!/usr/bin/env python3
"""Every installed command fails if its output was not written, but not if its reader has gone (TAP)."""
import os
import pathlib
import signal
import subprocess
import sys
import tempfile

from lib import cibs, tap, tree

INSTALLED = """bin_PROGRAMS sbin_PROGRAMS pcmkdaemon_PROGRAMS webexec_PROGRAMS dist_sbin_SCRIPTS
    nodist_bin_SCRIPTS webexec_SCRIPTS""".split()
# The arguments with which a command prints, where --help is not the only way. CIB stands for a file.
FORMS = {
    "cibadmin": ["--help", "-Q", "-a"],
    "cibsecret": ["--help", "--version"],
    "corosync": ["-v"],
    "corosync-cfgtool": ["-h"], "corosync-cmapctl": ["-h"], "corosync-cpgtool": ["-h"],
    "corosync-quorumtool": ["-h"],
    "crm_attribute": ["--help", "-N n1 -n standby -G"],
    "crm_failcount": ["--help", "-G -r r0 -N n1"],
    "crm_mon": ["--help", "-1", *("-1 --output-as=" + form for form in ("xml", "html", "prometheus"))],
    "crm_report": ["--help", "--version"],
    "crm_resource": ["--help", "-l"],
    "crm_simulate": ["--help", "-LS"],
    "crm_standby": ["--help", "-G -N n1"],
    "crm_verify": ["--help", "-L --output-as=xml"],
    "fence_legacy": ["-h", "-o metadata"],
    "fence_watchdog": ["--help", "--version", "-o metadata"],
    "pacemaker-controld": ["--help", "metadata"],
    "pacemakerd": ["--help", "--features"],
    "quorate": ["--help", "status", "export", "export --json", "stop r0 --dry-run"],
    "quorate-check": ["--help", "--version"],
    "quorate-check-conf": [""],
    "quorate-check-nodes": ["--xml-file=CIB", "--xml-file=CIB --generations"],
    "quorate-mask": ["log CIB ^$"],
    "quorate-web-feed": ["--configuration"],
}
NOT_TRIED = {"quorate-health-checker": "only the executor runs it",
             "pacemaker-hintd": "only the executor runs it",
             "corosync-blackbox": "it ends in qb-blackbox, which is libqb's",
             "corosync-notifyd": "a daemon, which prints only a log"}
# The page runs it, always into a pipe.
WITHOUT_CLOSED_OUTPUT = {"quorate-web-history"}
INPUT = "totem {\nversion: 2\n}\n"
CIB = cibs.cib(["n1"], "".join(cibs.primitive(f"r{n}", params={"fake": "x" * 200}) for n in range(40)),
               options={"stonith-enabled": "false"},
               node_inner={"n1": cibs.pairs("instance_attributes", "n1", {"standby": "off"})})


def installed():
    rule = "list: ; @echo " + " ".join(f"$({name})" for name in INSTALLED)
    paths = subprocess.check_output(["make", "-s", "-C", tree.BUILD, "--eval", rule, "list"], text=True,
                                    env={**os.environ, "MAKEFLAGS": ""}).split()
    return {os.path.basename(path): tree.source(path) if os.path.isfile(tree.source(path)) else
            tree.program(path) for path in paths}


def main(folder):
    cib = pathlib.Path(folder, "cib.xml")
    cib.write_text(CIB)
    commands = installed()
    env = tree.environment({}, CIB_file=str(cib), HOME=folder, PYTHONDONTWRITEBYTECODE="1")

    def run(name, form, **how):
        words = [commands[name], *form.replace("CIB", str(cib)).split()]
        return subprocess.run(words, env=env, input="" if name.startswith("fence") else INPUT, text=True,
                              stderr=subprocess.PIPE, check=False, timeout=300, **how)

    def closed(name, form):
        return run(name, form, preexec_fn=lambda: os.close(1))

    def unread(name, form, **how):
        reader, writer = os.pipe()
        os.close(reader)
        with open(writer, "w") as pipe:
            done = run(name, form, stdout=pipe, **how)
        return done.returncode, done.stderr

    for name in sorted(commands.keys() - NOT_TRIED):
        wrong = []
        for form in FORMS.get(name, ["--help"]):
            usual = run(name, form, stdout=subprocess.PIPE)
            with open("/dev/full", "w") as device:
                tries = {"on a full disk": run(name, form, stdout=device)}
            if name.startswith("quorate") and name not in WITHOUT_CLOSED_OUTPUT:
                tries["with its output closed"] = closed(name, form)
            wrong += [f"{form} prints nothing: {usual.stderr}"] if not usual.stdout else []
            wrong += [f"{form} {how}: status {done.returncode}, {done.stderr}" for how, done in tries.items()
                      if done.returncode in (0, usual.returncode) or done.stderr == usual.stderr]
        tap.empty(name + " fails if its output is lost", wrong)

    done = run("crm_mon", "-1 --output-to=/dev/full")
    tap.report("so it is with --output-to", done.returncode == 74 and "/dev/full" in done.stderr, done)
    large = ("cibadmin", "-Q"), ("quorate", "export"), ("crm_resource", "-l")
    tap.equal("a reader that has gone ends a command silently", [unread(*each) for each in large],
              [(-signal.SIGPIPE, "")] * 3)
    tap.equal("and is no failure where SIGPIPE is ignored",
              [unread(*each, restore_signals=False) for each in large], [(0, "")] * 3)
    tap.equal("a script may close the output of upstream's commands",
              [closed("cibadmin", "-Q").returncode, closed("crm_standby", "-G -N n1").returncode], [0, 0])
    tap.equal("and of a command that prints nothing", closed("quorate", "--complete none").returncode, 0)


with tempfile.TemporaryDirectory() as scratch:
    main(scratch)
sys.exit(tap.finish())
