#!/usr/bin/env python3
# check: default, 15 s
# check: rest all-cases, 80 s
"""No remedy of the diagnosis or of the advice does harm. Each is typed, with the real tools, into a copy of a
generated or recorded state. TAP. usage: test_remedies.py [FIRST LAST]"""
import collections
import re
import shlex
import shutil
import subprocess
import sys
import xml.etree.ElementTree as ET

from lib import tap, tree
from lib.sched import archive
from diagnosed import diagnose, for_seeds, generate

ENV = tree.environment()
RECORDED = list(archive.states().items())
# Those of other managers, those that only show something, and one that only tries another node
FOREIGN = ("booth ", "drbdadm status", "journalctl ", "grep ", "quorate check", "quorate switchover")
# Those that start a second copy if the state is not as the tool saw it
RISKY = (r"confirm-off|quorate (start|maintenance)|--grant|--activate|--(cleanup|refresh).* -N |"
         r"-[np] (maintenance|is-managed|target-role|stop-all-resources)")
TYPED_PER_STATE = 3
REFUSED = "(refused)"
CHECKS = ["a remedy is complete, works, and removes its finding", "no node loses its way to be fenced",
          "nothing that runs is interrupted unless the text says so", "nothing can become active twice"]
# find(path, its diagnosis): whether the finding is there; said: the text that comes with the commands
Remedy = collections.namedtuple("Remedy", "kind commands said find")


def option(words, name):
    return words[words.index(name) + 1] if name in words else None


def remove(parent, unwanted):
    for holder in list(parent.iter()):
        for e in [e for e in holder if unwanted(e)]:
            holder.remove(e)


def has_failed(op):
    wanted = op.get("transition-key", "::0:").split(":")[2]
    is_probe = op.get("operation") == "monitor" and op.get("interval") == "0"
    return op.get("op-status") not in ("0", "-1") or op.get("rc-code") not in (("0", "7", "8") if is_probe
                                                                               else (wanted,))


def runs_well(history):
    last = max(history, key=lambda op: int(op.get("call-id", 0)), default=ET.Element("none"))
    return last.get("operation") not in ("stop", "migrate_to") and last.get("rc-code") in ("0", "8") and \
        not has_failed(last)


def as_the_daemons_do(path, words):
    """A cleanup and a confirmed fencing are the work of daemons: history and fail counts are forgotten, and
    probes find again what runs. A cleanup leaves a history without a failure, and that of an offline node."""
    cib = ET.parse(path)
    rsc, node = option(words, "-r"), option(words, "-N") or option(words, "--confirm")
    ids = {rsc} | {p.get("id") for e in cib.iterfind("configuration/resources//*") if e.get("id") == rsc
                   for p in e.iter("primitive")}

    def meant(name):
        return rsc is None or name in ids or name.split(":")[0] in ids

    def is_found_again(history, state):
        """The condition of a refresh is that all but one were stopped."""
        again = "--refresh" in words and history.get("id") in found and history.get("id") not in cloned
        if again or state.get("uname") not in online or not runs_well(history):
            return False
        found.add(history.get("id"))
        return True

    online = {f.get("id") for f in diagnose(path) if f.get("kind") == "node" and f.get("active") == "true"}
    offline = {s.get("uname") for s in cib.iter("node_state") if s.get("in_ccm") in ("false", "0") and
               s.get("remote_node") is None}
    cloned, found = {p.get("id") for c in cib.iter("clone") for p in c.iter("primitive")}, set()
    for state in cib.iter("node_state"):
        if node == state.get("uname") or (node is None and state.get("uname") not in offline):
            remove(state, lambda e: e.tag == "lrm_resource" and meant(e.get("id")) and
                   not is_found_again(e, state) and ("--cleanup" not in words or any(map(has_failed, e))))
            for history in state.iter("lrm_resource"):
                if meant(history.get("id")):
                    remove(history, has_failed)
                    history.attrib.pop("shutdown-lock", None)
            remove(state, lambda e: e.get("name", "").startswith("fail-count-") and
                   meant(e.get("name")[len("fail-count-"):].split("#")[0]))
        if "--confirm" in words and node == state.get("uname"):
            remove(state, lambda e: e.tag in ("transient_attributes", "lrm"))
            state.attrib.update(in_ccm="false", crmd="offline", join="down", expected="down", node_fenced="1")
    if "--confirm" in words and not any(s.get("uname") == node for s in cib.iter("node_state")):
        number = next((n.get("id") for n in cib.iter("node") if n.get("uname") == node), node)
        ET.SubElement(cib.find("status"), "node_state", id=number, uname=node, in_ccm="false", crmd="offline",
                      join="down", expected="down")
    cib.write(path)


def type_guarded(path, words):
    """On a file, quorate only edits the configuration. It may refuse what no option overrides."""
    if words[1] in ("cleanup", "confirm-off"):
        options = ["--cleanup", "-r"] if words[1] == "cleanup" else ["--confirm"]
        as_the_daemons_do(path, [*options, words[2]])
        return ""
    env = dict(ENV, CIB_file=path, XDG_STATE_HOME=path + ".state")
    done = subprocess.run([*words, "--yes", "--force"], env=env, capture_output=True, text=True)
    if "needs a running cluster" in done.stderr:  # for a transient attribute
        cib, name = ET.parse(path), "standby" if words[1] == "unstandby" else "maintenance"
        remove(cib.find("status/node_state[@uname='%s']" % words[-1].removeprefix("node=")),
               lambda e: e.get("name") == name)
        cib.write(path)
        done = subprocess.run([*words, "--yes", "--force"], env=env, capture_output=True, text=True)
    return REFUSED if done.returncode == 3 else done.stderr if done.returncode != 0 else ""


def type_in(path, command):
    """What it says if it fails."""
    words = shlex.split(command)
    if words[0] == "quorate":
        return type_guarded(path, words)
    if {"--cleanup", "--refresh", "--confirm"} & set(words):
        as_the_daemons_do(path, words)
        return ""
    done = subprocess.run(["sh", "-c", command], env=dict(ENV, CIB_file=path), capture_output=True, text=True)
    return done.stderr or "status %d" % done.returncode if done.returncode != 0 else ""


def identity(cause):
    return tuple(cause.get(name) for name in ("code", "resource", "node", "source"))


def of_diagnosis(report):
    for f in report:
        for number, cause in enumerate(f.findall("cause")):
            own = [r for r in f.findall("remedy[@cause='%d']" % number)
                   if not r.get("command").startswith(FOREIGN)]
            yield Remedy(cause.get("code"), tuple(r.get("command") for r in own),
                         " ".join("%s (%s)" % (r.get("when"), r.get("effect")) for r in own),
                         lambda _, after, c=identity(cause): c in map(identity, after.iter("cause")))


def advice(path):
    with open(path) as f:
        said = subprocess.run(["crm_verify", "-p", "--output-as=xml"], stdin=f, env=ENV,
                              capture_output=True).stdout
    return ET.fromstring(said).findall("advice")


def of_advice(path):
    def stem(a):
        return a.get("text").split(" The command ")[0], a.get("remedy")

    for a in advice(path):
        if a.get("remedy") and not a.get("remedy").startswith(FOREIGN):
            yield Remedy(a.get("id"), (a.get("remedy"),), a.get("text"),
                         lambda cured, _, text=stem(a): text in map(stem, advice(cured)))


def names(report, attribute):
    return set(report.get(attribute, "").split())


def unannounced(before, after, path, said):
    devices = {p.get("id") for p in ET.parse(path).iter("primitive") if p.get("class") == "stonith"}
    if re.search(r"\d+ more|may interrupt", said):
        return set()
    effects = " ".join(re.findall(r"(?:stops|restarts|moves|demotes) .*", said))
    primitives = {f.get("id").split(":")[0] for f in before if f.get("planned")}
    # an orphan may have the name of a clone, whose stop is only a step in the graph
    primitives -= {clone.get("id") for clone in ET.parse(path).iter("clone")}
    hit = (names(after, "interrupted") - names(before, "interrupted")) & primitives
    named = set(re.findall(r"[\w.-]*\w", effects))
    # a bundle's name stands for its containers, addresses and connections
    bundles = tuple(b.get("id") + "-" for b in ET.parse(path).iter("bundle") if b.get("id") in named)
    return {name for name in hit - devices - named if not name.startswith(bundles)}


def on_stopped_guests(path, before):
    """A controller erases their history when their machine starts. The simulation shows it as active
    again."""
    cib = ET.parse(path)
    guests = {pair.get("value") for pair in cib.iterfind(".//nvpair[@name='remote-node']")}
    guests -= {f.get("id") for f in before if f.get("kind") == "node" and f.get("active") == "true"}
    return {history.get("id") for state in cib.iter("node_state") if state.get("uname") in guests
            for history in state.iter("lrm_resource")}


def harms(path, before, remedy):
    """For each of CHECKS, what is wrong."""
    cured = path + ".cured"
    shutil.copy(path, cured)
    errors = "".join(type_in(cured, command) for command in remedy.commands)
    if REFUSED in errors:
        return []
    after, words = diagnose(cured), " ".join(remedy.commands)
    blanks = re.findall(r"\b(?:VALUE|NODE|DEVICE|NUMBER|TIME|OPERATION|FILE)\b", words)
    # These rest on what only an administrator can know
    needs_condition = re.search(RISKY, words) and "only if" not in remedy.said.lower()
    return [errors or blanks or remedy.find(cured, after) and "the finding stays",
            (names(before, "fenceable") - names(after, "fenceable")) & {f.get("id") for f in after},
            unannounced(before, after, path, remedy.said),
            names(after, "ends-twice") - names(after, "twice") - names(before, "ends-twice") -
            on_stopped_guests(path, before) or needs_condition]


def try_remedies(name, path, turn):
    before = diagnose(path, "<live foresee='true'/>")
    problems, tried = [[] for _ in CHECKS], []
    members = {n.get("uname") for n in ET.parse(path).iterfind("status/node_state")
               if n.get("crmd") == "online"}
    # without a controller there is no cluster to type a cleanup or a confirmation at
    for remedies in (of_diagnosis(before) if members else (), of_advice(path)):
        offered = [r for _, r in sorted({r.commands: r for r in remedies if r.commands}.items())]
        for k in range(min(len(offered), TYPED_PER_STATE)):
            remedy = offered[(turn + k * len(offered) // TYPED_PER_STATE) % len(offered)]
            tried.append(remedy.kind)
            for found, harm in zip(problems, harms(path, before, remedy)):
                if harm:
                    found.append("%s: %s: %s: %s" % (name, remedy.kind, "; ".join(remedy.commands), harm))
    return problems, tried


def one(seed, folder):
    """A generated state, and for every third seed a recorded one."""
    results = [try_remedies("seed %d" % seed, generate(seed, folder), seed)]
    if seed % 3 == 0:
        name, text = RECORDED[seed * 101 % len(RECORDED)]
        with open("%s/recorded-%d.xml" % (folder, seed), "w") as f:
            f.write(text)
        results.append(try_remedies(name, f.name, seed))
    return results


def main():
    results = [result for some in for_seeds(one, tap.sample(150, 24)) for result in some]
    kinds = collections.Counter(kind for _, tried in results for kind in tried)
    tap.note("%d states; remedies typed: %s" % (len(results), dict(kinds)))
    for k, name in enumerate(CHECKS):
        tap.empty(name, [text for problems, _ in results for text in problems[k]][:40])
    tap.report("the states have many kinds of remedies", len(kinds) >= 20, "too few")
    return tap.finish()


sys.exit(main())
