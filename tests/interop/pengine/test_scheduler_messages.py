#!/usr/bin/env python3
# check: full, 60 s
# check: rest all-cases, 200 s: --all
"""What the scheduler says of a cluster, beside Debian's: crm_verify's exit status, verdict and messages, the
messages of crm_simulate -S, and what the daemon answers (errors, warnings) and where it saves its input; for
recorded states, for some configurations of them alone (crm_verify decides nothing then) and for small
clusters with one thing wrong each. Repetitions of a line and the order of lines are not compared. Speaks TAP.

usage: test_scheduler_messages.py [--all]

--all: every recorded state; else a sample and the states that say most"""
import os, re, shlex, subprocess, sys, tempfile

from lib import tap, tree, upstream
from lib.reworded import in_own_words
from lib.sched.case import plain_states
from lib.sched.written_states import STATES as WRITTEN
from scheduler_bad_input import INPUTS

EVERY = 24
# each kind of message: unclean and fenced nodes, orphans, failures of all sorts, thresholds, deprecations,
# bad values
STATES = """
    797 bug-1822 bug-5028 bug-cl-5212 bug-cl-5219 cancel-behind-moving-remote clone-require-all-1
    colocation-influence comments container-3 container-is-remote-node dc-fence-ordering intervals
    multi1 notify-1 order-expired-failure order-serialize-set order-wrong-kind orphan-0 params-3
    probe-4 promoted-group remote-orphaned2 rsc-discovery-per-node rule-dbl-as-integer-no-match
    stop-failure-no-fencing suicide-needed-inquorate target-1 template-coloc-3 ticket-clone-21
    whitebox-start
""".split()
# An error of the configuration that is none for 2.1.5: a primitive without type (doc/differences.md), and
# those of Pacemaker 3.0 (CORRECTED)
STRICTER = {"schema-bad2", "loc-rulebad", "h-noop-id"}
FAILURE = ("(unpack_rsc_op_failure) \twarning: Unexpected result (%s: bad thing) was recorded for start of r "
           "on a at Sep 13 12:26:40 2020 | rc=%d id=r_last_failure_0")
ACTION = "(log_list_item) \tnotice: Actions: "
COMPLETE = ("(pcmk__execute_graph) \tnotice: Transition 0 (Complete=%d, Pending=0, Fired=0, Skipped=0, "
            "Incomplete=0, Source=crm_simulate): Complete")
CLEARING = ("(pe__clear_failcount) \tnotice: Clearing failure of ovn-dbs-bundle-%d on controller-%d because "
            "resource parameters have changed | ovn-dbs-bundle-%d_clear_failcount_0")
# Where Quorate decides as Pacemaker 3.0, whose messages have other words: all that must differ from 2.1.5
CORRECTED = {
    # a degraded result is the plain one for every task, not for monitors alone
    ("crm_verify", "h-start190"): ["- " + FAILURE % ("OCF_DEGRADED", 190)],
    ("crm_verify", "h-start191"): ["- " + FAILURE % ("promoted (degraded)", 191),
                                   "+ " + FAILURE % ("promoted", 8)],
    # the meta-attribute that is ignored is named, not another one
    ("crm_verify", "clone-nodemax"): [
        "%s (clone_unpack) \terror: Ignoring %s for c because anonymous clones support only one instance "
        "per node" % change for change in (("-", "promoted-max"), ("+", "clone-node-max"))],
    # a history entry without id is an error of the configuration
    ("crm_verify", "h-noop-id"): [
        "exit status 78, Debian's 0",
        "+ (unpack_rsc_op) \terror: Ignoring a history entry of r on a without id",
        "+ crm_verify: Errors found during check: config not valid"],
    # so are a role that is no role and a condition that cannot be understood
    ("crm_verify", "loc-role"): [
        "- (text2role) \terror: Unknown role: Foo",
        "- (unpack_rsc_location) \terror: Invalid constraint l: Bad role Foo",
        "+ (pe_constraint_is_valid) \terror: Ignoring rsc_location 'l' because 'Foo' is not a valid role"],
    ("crm_verify", "loc-rulebad"): [
        "exit status 78, Debian's 0",
        "+ (report_condition) \terror: Treating expression e as not passing because 'foo' is not valid for "
        "operation",
        "+ crm_verify: Errors found during check: config not valid"],
    # replicas stay where they are, so none is moved and restarted
    ("crm_simulate", "cancel-behind-moving-remote"): [
        "- " + ACTION + "Move       ovn-dbs-bundle-1            ( controller-2 -> controller-0 )",
        "- " + ACTION + "Move       ovn-dbs-bundle-podman-1     ( controller-2 -> controller-0 )",
        "- " + ACTION + "Restart    ovndb_servers:1             ( Unpromoted -> Promoted ovn-dbs-bundle-1 )"
        "  due to required ovn-dbs-bundle-podman-1 start",
        "- " + ACTION + "Start      ip-172.17.1.87              (                            controller-0 )",
        "- " + ACTION + "Start      ovn-dbs-bundle-0            (      controller-2 )",
        "- " + ACTION + "Start      ovn-dbs-bundle-podman-0     (      controller-2 )",
        "- " + COMPLETE % 83,
        "- " + CLEARING % (0, 0, 0),
        "- " + CLEARING % (1, 2, 1),
        "+ " + ACTION + "Promote    ovndb_servers:2             ( Unpromoted -> Promoted ovn-dbs-bundle-2 )",
        "+ " + ACTION + "Start      ip-172.17.1.87              (                            controller-1 )",
        "+ " + ACTION + "Start      ovn-dbs-bundle-0            (      controller-0 )",
        "+ " + ACTION + "Start      ovn-dbs-bundle-podman-0     (      controller-0 )",
        "+ " + COMPLETE % 63],
    # [absent-in-maintenance] what runs on that node counts as started
    **{(program, "shutdown-maintenance-node"): [
        "- (update_resource_action_runnable) \twarning: dummy1_start_0 on sle12sp2-2 is unrunnable (node is "
        "offline)"] for program in ("crm_verify", "crm_simulate")},
    # an instance sees all colocations of its clone, so two of them change places
    ("crm_simulate", "promoted-together"): [
        "- " + ACTION + "Promote    d-p:1   ( Stopped -> Promoted node1 )",
        "- " + ACTION + "Start      d-p:0   (                     node2 )",
        "+ " + ACTION + "Promote    d-p:0   ( Stopped -> Promoted node1 )",
        "+ " + ACTION + "Start      d-p:1   (                     node2 )"],
}
# Their plan is that of 3.0, or listed in tests/conformance/otherwise.list; outside.py compares it
OTHER_PLAN = {"group-anticolocation", "promoted-probed-score", "whitebox-migrate1"}
PLAN = re.compile(r"[-+] \((log_list_item|pcmk__execute_graph|pcmk__clone_apply_coloc_score)\)")
# The words of 3.0, for those of 2.1.5 (doc/protocol/differences.md)
NEWER_WORDS = {"fencing was requested": "termination was requested", "unmigrateable": "unrunnable"}
# 2.1.5 counts these warnings against the configuration, although they are about the status
OF_THE_STATUS = re.compile(r"\((schedule_fencing\w*|determine_online_status|process_rsc_state|"
                           r"unpack_node_state)\) \twarning")
WARNED = ["exit status 0, Debian's 78", "- crm_verify: Warnings found during check: config may not be valid"]
VERIFY = ("crm_verify", ["-VV"])
MESSAGE = re.compile(r"^\(\w+\) \t(crit|error|warning|notice): |^crm_verify: |^-V may|"
                     r"^Schema validation|^Resource ")


def run(command, env):
    p = subprocess.run(command, env=env, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                       stderr=subprocess.PIPE, text=True, errors="replace", timeout=600)
    text = in_own_words(p.stderr)
    for newer, older in NEWER_WORDS.items():
        text = text.replace(newer, older)
    return p.returncode, sorted({line for line in text.splitlines() if MESSAGE.match(line)})


def compare(ours, theirs):
    out = [] if ours[0] == theirs[0] else ["exit status %s, Debian's %s" % (ours[0], theirs[0])]
    out += ["- " + x for x in theirs[1] if x not in ours[1]]
    return out + ["+ " + x for x in ours[1] if x not in theirs[1]]


def daemon(command, files):
    """What the daemon answers to each file, in namespaces of its own; None when that is not possible"""
    script = """saved=/var/lib/pacemaker/pengine
        mkdir -p $saved && chown hacluster:haclient $saved || exit 77
        export PCMK_logfile=none
        %s >/dev/null 2>&1 & daemon=$!
        for i in $(seq 600); do "$0" 2>/dev/null && break; sleep 0.1; done
        "$0" "$@"; kill $daemon; wait $daemon""" % shlex.join(command)
    p = subprocess.run(["bash", tree.source("tests/interop/private.sh"), "bash", "-c", script,
                        tree.program("tests/interop/pengine/sched_probe")] + files,
                       stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                       text=True, timeout=1200, env=tree.environment())
    return None if p.returncode == 77 else [line.split(" ")[1:] for line in p.stdout.splitlines()]


def without_status(cases, names):
    """Writes the configurations alone; their new names"""
    for name in names:
        with open(os.path.join(cases, name + ".xml"), encoding="utf-8") as f:
            text = re.sub(r"<status[ >].*</status>|<status/>", "", f.read(), flags=re.DOTALL)
        with open(os.path.join(cases, name + "-no-status.xml"), "w", encoding="utf-8") as f:
            f.write(text)
    return [name + "-no-status" for name in names]


def warns_of_status(path):
    env = tree.environment(PCMK_schema_directory=os.environ.get("PCMK_schema_directory", tree.SCHEMAS))
    return any(map(OF_THE_STATUS.match, run(["crm_verify", "-VV", "-x", path], env)[1]))


def tools(cases, names, programs):
    env = dict(os.environ, LC_ALL="C", TZ="UTC", CIB_shadow_dir=cases)
    schemas = os.environ.get("PCMK_schema_directory", tree.SCHEMAS)
    mine = tree.environment(env, PCMK_schema_directory=schemas)
    for name in names:
        path = os.path.join(cases, name + ".xml")
        for program, options in programs:
            args = ["-x", path] + options
            ours, theirs = run([program] + args, mine), run(upstream.command(program) + args, env)
            found, listed = compare(ours, theirs), CORRECTED.get((program, name), [])
            found = [x for x in found if not (name in OTHER_PLAN and PLAN.match(x))]
            if program == "crm_verify" and any(map(OF_THE_STATUS.match, ours[1])):
                found = [x for x in found if x not in WARNED]
            bad = [x for x in found if x not in listed] + ["missing: " + x for x in listed if x not in found]
            tap.empty("%s %s %s" % (program, " ".join(options), name), bad)


def daemons(cases, names):
    files = [os.path.join(cases, name + ".xml") for name in names]
    ours = daemon([tree.named("pacemaker-schedulerd")], files)
    theirs = daemon(upstream.command("pacemaker-schedulerd"), files)
    if ours is None or theirs is None:
        tap.skip("the daemons", "needs root and namespaces")
        return
    for name, path, own, answer in zip(names, files, ours, theirs):
        is_unclean = own[1] == "1"
        if (own[3], answer[3]) == ("0", "1") and (is_unclean or warns_of_status(path)):
            answer[3] = "0"
        answer[2] = "1" if name in STRICTER else answer[2]
    words = "graph errors, graph warnings, configuration errors, configuration warnings, input saved as"
    tap.empty("each input is answered", [] if len(ours) == len(theirs) == len(files) else
              ["%d inputs, ours %d, Debian's %d" % (len(files), len(ours), len(theirs))])
    tap.empty("the daemons agree on " + words,
              ["%s: ours %s, Debian's %s" % (n, a, b) for n, a, b in zip(names, ours, theirs) if a != b])


def main():
    upstream.root()
    with tempfile.TemporaryDirectory() as tmp:
        cases = plain_states(tmp)
        every = sorted(f[:-4] for f in os.listdir(cases) if f.endswith(".xml"))
        some = set(every[::EVERY]) | {n for n in STATES + list(WRITTEN) if n in every}
        sample = every if "--all" in sys.argv else sorted(some)
        for name, text in INPUTS.items():
            with open(os.path.join(cases, name + ".xml"), "w") as f:
                f.write(text)
        alone = without_status(cases, sample if "--all" in sys.argv else sample[::3])
        tap.plan(2 * len(sample) + len(alone) + len(INPUTS) + (2 if os.geteuid() == 0 else 1))
        tools(cases, sample, (VERIFY, ("crm_simulate", ["-S", "-VVV"])))
        tools(cases, alone + list(INPUTS), (VERIFY,))
        daemons(cases, (every if "--all" in sys.argv else every[::2]) + list(INPUTS))
    return tap.finish()


sys.exit(main())
