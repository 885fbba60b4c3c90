#!/usr/bin/env python3
# check: full lab, 90 s
"""Mistakes are planted in the guide's example agents, and quorate-test-agent names each for what it is. A
note beside each result says what ocf-tester makes of the same agent (TAP)."""
import collections
import concurrent.futures
import re
import xml.etree.ElementTree as ET

from lib import tap, tree
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.tap import expect

FOLDER = "/usr/lib/ocf/resource.d/example/"
AT_A_TIME = 8
OCF_TESTER_S = 20
OLD_SCHEMA = "does not conform to ra-api-1.dtd"     # what ocf-tester says of all metadata of OCF 1.1

# edits: pairs of a text and what replaces it. effect: a part of what the cluster is said to do.
Mistake = collections.namedtuple("Mistake", "what finding edits effect example mode",
                                 defaults=["", "counter", 0o755])
TERM, KILL = "signal_all TERM", "signal_all KILL"
NO_WAIT = ["while signal_all 0", "while false"]
SHORT_STOP = ['"stop" timeout="20s"', '"stop" timeout="5s"']
MAIN = '"$(cat "$own.pid")"'
HELPER = ["program='", "program='(while kill -0 $$; do sleep 0.1; done) & "]     # it ends after the main one
WRAPPER = """setsid sh -c '"$@" & echo $! >"$0"; wait' "$own.pid\""""
QUIET = " </dev/null >/dev/null 2>&1 &"
READY = 'while is_alive && [ ! -e "$OCF_RESKEY_file" ]; do sleep 0.1; done'
IF_RUNNING = "counter_monitor 2>/dev/null && return $OCF_SUCCESS"
NO_PID = '[ -f "$own.pid" ] || return '
FENCED = "would be fenced"
MISTAKES = [
    Mistake("no permission to execute", "mode", [], "never ran here, this node " + FENCED, mode=0o644),
    Mistake("DOS line ends", "line-ends", ["\n", "\r\n"],
            "even if the service runs here, the service would be started on another node"),
    Mistake("an interpreter that is missing", "interpreter", ["#!/bin/sh", "#!/bin/zsh5"],
            "After a stop, this node " + FENCED),
    Mistake("an interpreter that env does not find", "interpreter", ["#!/bin/sh", "#!/usr/bin/env zsh5"],
            "never ran here, this node " + FENCED),
    Mistake("a construct of bash under /bin/sh", "syntax", ["is_alive() {", "a=(1 2)\nis_alive() {"]),
    Mistake("an ampersand in the metadata", "metadata-no-xml", ["Counts seconds<", "Counts & writes<"]),
    Mistake("a message before the metadata", "metadata-no-xml", ["case $1 in", "echo called\ncase $1 in"]),
    Mistake("meta-data needs a parameter", "metadata-missing",
            ["case $1 in", '[ "$OCF_RESKEY_crm_feature_set" ] || exit 6\ncase $1 in']),
    Mistake("the agent's version for the standard's", "ocf-version", ["<version>1.1", "<version>2.0"]),
    Mistake("an unknown type of a parameter", "metadata-invalid", ['"integer"', '"number"']),
    Mistake("stop is not declared", "action-undeclared", ['<action name="stop" timeout="20s"/>', ""]),
    Mistake("validate-all rejects the defaults", "validate-fails", ["*[!0-9]* |", "*[0-9]* |"]),
    Mistake("monitor returns 1 for a stopped service", "probe-fails",
            [NO_PID + "$OCF_NOT_RUNNING", NO_PID + "1"], "stopped and started here"),
    Mistake("a missing program is an error of the configuration", "probe-without-program",
            ["counter_monitor() {", "counter_monitor() {\nhave_binary setsid || return 6"], "every node"),
    Mistake("monitor and stop need the service's program", "probe-without-program",
            ["setsid sh", "setsid timeout 600 sh", "case $1 in", "timeout 5 true || exit 1\ncase $1 in"],
            FENCED),
    Mistake("start fails", "start-fails", ['rm -f "$OCF_RESKEY_file"', "return 1"], "another node"),
    Mistake("the service stays in the foreground", "start-foreground",
            [QUIET, "", "setsid ", "", '"start" timeout="20s"', '"start" timeout="5s"'], "another node"),
    Mistake("the service keeps the pipes", "keeps-pipes", [QUIET, " &"], "SIGPIPE"),
    Mistake("start does not wait", "start-early",
            ["program='", "program='sleep 4; ", READY + "\n    counter_monitor", "",
             "if ! is_alive; then", 'if ! is_alive || [ ! -e "$OCF_RESKEY_file" ]; then']),
    Mistake("start starts nothing", "start-starts-nothing", [IF_RUNNING, "return 0"]),
    Mistake("a second start fails", "start-twice", [IF_RUNNING, "counter_monitor 2>/dev/null && return 1"]),
    Mistake("a second start starts a second copy", "second-copy", [IF_RUNNING, ""]),
    Mistake("a second stop returns 7", "stop-twice", [NO_PID + "$OCF_SUCCESS", NO_PID + "7"], FENCED),
    Mistake("stop does nothing", "stop-stops-nothing", [TERM, "return 0"], "still active here"),
    Mistake("stop removes only the pid file", "survivor", [TERM, "", *NO_WAIT, ' "$own.step" "$own"', ""],
            "still active here"),
    Mistake("stop does not wait", "stop-early",
            ["program='", 'program=\'trap "sleep 4; exit" TERM; ', *NO_WAIT]),
    Mistake("stop waits for ever", "timeout", [TERM, "", KILL, ":", *SHORT_STOP], FENCED),
    Mistake("stop does not wait for a service that obeys at once", "stop-leaves-hung", NO_WAIT,
            "still active here"),
    Mistake("stop gives up waiting", "stop-leaves-hung", [KILL, "break"]),
    Mistake("stop relies on CONT", "stop-leaves-hung", [TERM, TERM + "; signal_all CONT; sleep 1", *NO_WAIT]),
    Mistake("stop kills only the main one of the processes that it told to end", "stop-leaves-hung",
            [*HELPER, KILL, "{ kill -KILL %s; break; }" % MAIN]),
    Mistake("stop never sends KILL", "stop-fails-hung", [KILL, ":", *SHORT_STOP], FENCED),
    Mistake("stop fails instead of sending KILL", "stop-fails-hung", [KILL, "return 1"], FENCED),
    Mistake("stop knows only the main process", "stop-leaves-helper",
            [*HELPER, TERM, "kill -KILL %s; sleep 2" % MAIN, *NO_WAIT]),
    Mistake("stop knows only the daemon, which a wrapper has to reap", "stop-leaves-helper",
            ['echo $! >"$own.pid"', 'until [ -s "$own.pid" ]; do sleep 0.1; done',
             "setsid sh", WRAPPER + " setsid sh"]),
    Mistake("stop leaves a worker to the signal for its parent's death", "stop-leaves-helper",
            ["program='", "program='setpriv --pdeathsig TERM sleep 600 & ",
             TERM, "kill -KILL %s; sleep 2" % MAIN, *NO_WAIT]),
    Mistake("stop kills the workers and trusts the master to obey", "stop-leaves-hung",
            [TERM, "pkill -KILL -P %s; sleep 1; kill %s; sleep 2" % (MAIN, MAIN), *NO_WAIT]),
    Mistake("monitor trusts the pid file", "monitor-misses-death", ["if ! is_alive; then", "if false; then"]),
    Mistake("stop fails if the process is gone", "stop-after-death", [TERM, TERM + " || return 1"], FENCED),
    Mistake("a lock outlasts a crash", "start-after-death",
            ['rm -f "$OCF_RESKEY_file"', 'mkdir "$own.lock" || return 1; rm -f "$OCF_RESKEY_file"',
             TERM, TERM + ' && rmdir "$own.lock"']),
    Mistake("reload-agent is only declared", "reload-fails", ["reload-agent) counter_reload ;;", ""]),
    Mistake("start promotes", "start-promotes", ['|| echo follower', '|| echo leader'], example="leader"),
    Mistake("monitor returns 0 for the promoted role", "monitor-promoted", ["$OCF_RUNNING_MASTER", "0"],
            example="leader"),
    Mistake("demote stops the service", "monitor-demoted", ['    echo follower >"$role"', '    rm "$role"'],
            example="leader"),
    Mistake("notify is only declared", "notify-fails", [" | notify)", ")"], example="leader"),
    Mistake("no promotion score", "no-score", ["crm_attribute --promotion --update", "true"],
            example="leader"),
]

# For a test that is ended while the service is frozen: the shell's command, with the tester's first process
ENDINGS = {"interrupted": "kill -INT $first",
           "killed": "kill -KILL $first",
           "killed with all its processes": "kill -KILL $(pgrep -g $first)"}
# The bystander is a child that the tester inherits from the shell. The agent's stop waits without end.
END_WHILE_FROZEN = """own=/run/resource-agents/counter-$0
state() { ps -o state= -p "$(cat $1 2>/dev/null)" 2>/dev/null; }
setsid sh -c 'setsid sleep 600 & echo $! >/run/$0.bystander
    exec quorate-test-agent -n $0 -t 600 ocf:example:patient' $0 >/dev/null 2>&1 &
first=$!
until state $own.pid | grep -qi t; do kill -0 $first || exit; sleep 0.1; done
echo $(cat $own.pid) $first $(state /run/$0.bystander)
eval "$1"
"""
USED = """<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
<crm_config/><nodes/><resources><template id="kind" class="ocf" provider="example" type="used"/>
<group id="all"><meta_attributes id="meta"><nvpair id="role" name="target-role" value="Stopped"/>
</meta_attributes><primitive id="tally" template="kind"/></group></resources><constraints/></configuration>
</cib>"""
STORED_CIB = "/var/lib/pacemaker/cib/cib.xml"


def example(name):
    with open(tree.source("doc/examples/%s-agent" % name), encoding="utf8") as file:
        return file.read()


def planted(mistake):
    text = example(mistake.example)
    for old, new in zip(mistake.edits[::2], mistake.edits[1::2]):
        expect(old in text, "the example has no %r" % old)
        text = text.replace(old, new)
    return text.replace("/ 2000", "/ 5000")     # KILL comes sooner, which shortens the test


class Tester:
    def __init__(self, lab):
        self.host = lab.hosts()[0]
        self.pool = concurrent.futures.ThreadPoolExecutor(AT_A_TIME)
        self.runs = {}

    def test(self, name, *options):
        done = self.host.run("quorate-test-agent", "--output-as=xml", "-n", name, *options, FOLDER + name,
                             check=False, timeout=300)
        return done.returncode, ET.fromstring(done.stdout)

    def left(self, name):
        return self.host.run("pgrep", "-af", "counter-%s( |$)" % name, check=False).stdout

    def ocf_tester(self, name):
        """It leaves processes, so it gets a namespace."""
        done = self.host.run("timeout", "-s", "KILL", str(OCF_TESTER_S), "unshare", "--pid", "--kill-child",
                             "sh", "-c",
                             'ocf-tester -q -n o-$0 %s$0; exit' % FOLDER, name, check=False, timeout=300)
        said = [line for line in re.findall(r"\* rc=\d+: (.*)", done.stdout) if OLD_SCHEMA not in line]
        if done.returncode in (137, -9):
            return "hangs"
        return "says: " + said[0] if said else "says no more than of a sound agent"

    def both(self, name):
        return *self.test(name), self.left(name), self.ocf_tester(name)

    def sound(self):
        self.host.boot()
        for name in "counter", "leader":
            self.host.write(FOLDER + name, example(name), 0o755)
            tap.note("of %s, ocf-tester %s" % (name, self.ocf_tester(name)))
            status, result = self.test(name)
            expect(status == 0 and result.find(".//finding") is None, ET.tostring(result, "unicode"))
        for number, mistake in enumerate(MISTAKES):
            self.host.write(FOLDER + "m%d" % number, planted(mistake), mistake.mode)
            self.runs[mistake.what] = self.pool.submit(self.both, "m%d" % number)
        self.host.write(FOLDER + "patient", example("counter").replace(KILL, ":"), 0o755)
        for number, ending in enumerate(ENDINGS):
            self.runs[ending] = self.pool.submit(self.end_while_frozen, "e%d" % number, ENDINGS[ending])

    def end_while_frozen(self, name, command):
        said = self.host.run("bash", "-c", END_WHILE_FROZEN, name, command, check=False, timeout=300).stdout
        expect(len(said.split()) == 3, "the service was never frozen: " + said)
        return name, *said.split()

    def states(self, *selection):
        """Of the processes that pgrep selects, without zombies."""
        pids = self.host.run("pgrep", "-d,", *selection, check=False).stdout.strip()
        said = self.host.run("ps", "-o", "state=", "-p", pids, check=False).stdout if pids else ""
        return set(said.split()) - {"Z"}

    def leaves_nothing_frozen(self, ending):
        name, service, tester, bystander = self.runs[ending].result()
        expect(bystander == "S", "a process that the agent had not started was in the state " + bystander)
        L.wait_until(lambda: not self.states("-g", tester), 60, "the end of the tester")
        L.wait_until(lambda: not self.states("-g", service) & {"t", "T"}, 60, "the thaw")
        if "all" not in ending:
            expect(not self.left(name), self.left(name))
        expect(self.states("-F", "/run/%s.bystander" % name) == {"S"}, "the bystander has not survived")

    def only_inspects(self, name, why):
        status, result = self.test(name)
        said = ET.tostring(result, "unicode")
        expect((status, result.find("agent-test").get("result")) == (1, "refused") and why in said, said)
        expect({call.get("action") for call in result.iter("call")} == {"meta-data"}, said)

    def spares_the_cluster(self):
        concurrent.futures.wait(self.runs.values())     # a damaged CIB would have them refused too
        for name in "used", "unused":
            self.host.write(FOLDER + name, example("leader"), 0o755)
        self.host.run("ln", "-s", "used", FOLDER + "alias")
        self.host.write(STORED_CIB, "<cib", 0o600)
        self.only_inspects("unused", "CIB cannot be read")
        self.host.write(STORED_CIB, USED, 0o600)
        self.host.run("chown", "hacluster:haclient", STORED_CIB)
        for name in "used", "alias":
            self.only_inspects(name, "resource tally")
        L.configure_corosync([self.host])
        self.host.run("systemctl", "start", "corosync", "pacemaker")
        L.wait_until(lambda: self.host.run("cibadmin", "--query"), 60, "the CIB manager")
        self.only_inspects("used", "resource tally")
        for arguments in ["used", "--force"], ["unused"]:
            status, result = self.test(*arguments)
            expect(status == 0 and result.find(".//call[@action='start']") is not None,
                   ET.tostring(result, "unicode"))

    def named(self, mistake):
        status, result, left, theirs = self.runs[mistake.what].result()
        tap.note("ocf-tester " + theirs)
        found = [each for each in result.iter("finding") if each.get("id") != "slow"]
        expect([each.get("id") for each in found] == [mistake.finding],
               "\n".join(ET.tostring(each, "unicode") for each in found) or "no finding")
        expect((found[0].get("severity") == "warning") == (mistake.finding == "stop-fails-hung"),
               found[0].get("severity"))
        expect(status == (found[0].get("severity") == "error"), "the exit status is %d" % status)
        expect(mistake.effect in found[0].findtext("cluster"), found[0].findtext("cluster"))
        expect(not left, "left running: " + left)

    def refuses(self):
        agent = "OCF_RESOURCE_INSTANCE=counter " + FOLDER + "counter "
        self.host.sh(agent + "start")
        status, result = self.test("counter")
        self.host.sh(agent + "monitor && " + agent + "stop")
        called = {call.get("action") for call in result.iter("call")}
        expect((status, result.find("agent-test").get("result")) == (1, "refused"),
               ET.tostring(result, "unicode"))
        expect(called == {"meta-data", "validate-all", "monitor"}, called)

    def interrupted(self):
        self.host.write(FOLDER + "slow", example("counter").replace(READY, "touch /run/begun; sleep 600"),
                        0o755)
        done = self.host.sh("export TMPDIR=/run/slow; mkdir $TMPDIR; "
                            "quorate-test-agent -n slow -t 600 ocf:example:slow & "
                            "until [ -e /run/begun ]; do sleep 0.1; done; kill $!; wait $!", check=False)
        expect(done.returncode == 1 and "interrupted" in done.stdout, done.stdout)
        left = self.left("slow") + self.host.out("find", "/run/slow", "/run/resource-agents", "-name",
                                                 "*-slow*", "-o", "-name", "quorate-test-agent.*")
        expect(not left, left)

    def steps(self):
        return [("the examples have no finding", self.sound),
                *(("%s: %s" % (m.finding, m.what), lambda m=m: self.named(m)) for m in MISTAKES),
                *(("nothing stays frozen when the tester is " + e, lambda e=e: self.leaves_nothing_frozen(e))
                  for e in ENDINGS),
                ("a service that runs is left alone", self.refuses),
                ("an interrupted test stops the service", self.interrupted),
                ("an agent that the cluster uses is only inspected", self.spares_the_cluster)]

    def down(self):
        self.pool.shutdown(cancel_futures=True)


if __name__ == "__main__":
    labtest.main(lambda args: Tester(L.new_lab("t-mistakes", ["ours"], args.build)))
