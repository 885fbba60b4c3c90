#!/usr/bin/env python3
"""quorate-check reads files as their real readers do, survives damaged facts, and names what it could not
check (TAP)."""
import bz2
import contextlib
import copy
import importlib
import io
import json
import os
import socket
import subprocess
import sys
import tempfile
from unittest import mock

from lib import cibs, releases, tap
from lib.unpacked_package import unpack, write

# As release 0.4 has saved them
FACTS = {
    "format": 1, "node": "a", "nodes": ["a", "b"], "is_running": True, "has_pcsd": False,
    "units": {"corosync": "enabled", "pacemaker": "enabled", "sbd": "enabled",
              "corosync-qdevice": "not-found"},
    "conf": {"digest": "d", "links": {"a": {"0": "a"}, "b": {"0": "b"}}, "needs_key": True,
             "ports": {"0": 5405}, "key": "k"},
    "resolved": {"a": ["192.0.2.1"], "b": ["192.0.2.2"]},
    "interfaces": {"192.0.2.1": {"name": "eth0", "mtu": 1500}}, "links_down": [["b", "0"]],
    "versions": {"feature_set": "3.20.5", "corosync": "3.1.9", "is_quorate": True}, "synchronised": "yes",
    "sbd": {"settings": {"SBD_DEVICE": "/dev/d"}, "watchdog": "/dev/watchdog", "has_watchdog": True,
            "disks": {"/dev/d": ""}},
    "cib": {"schema": "pacemaker-3.9", "has_schema": True, "needs_fencing": True, "self_fences": False,
            "has_plugins": False, "proven": {"a": "2026-01-02 03:04:05Z, 1 level", "b": ""},
            "resources": [{"id": "web", "kind": "missing", "words": "the agent is not installed"}],
            "fencing": [{"device": "power", "agent": "fence_x", "target": "b", "status": 0, "words": "",
                         "machine": "plug 2", "is_listed": True, "unfences": False}]},
}
# The text of an EnvironmentFile, and the value of A by systemd.exec(5)
ENVIRONMENTS = [
    ('A="x;\\\ny"\n', "x;y"), ("A=x\\\ny\n", "xy"), ("A='x\\\ny'\n", "x\\\ny"), ("A=x # y\n", "x # y"),
    (" A = x  y \r\n", "x  y"), ("A=it's\n", "it's"), ('A="\\$x \\y"\n', "$x \\y"), ("A=x\\ \n", "x "),
    ("A=1\n;A=2\n#A=3\nA\n", "1"), ("A=1\nexport A=2\n", "1"), ('B="\nA=1\n"\n', None), ("A=1\nA=\n", ""),
    ("A='x' \"y\"z", "xyz"), ("\n\nA=x\\", "x"),
]
# What pacemakerd --version and crm_simulate say, and whether that stack is too old
IMPLEMENTED = "Pacemaker 2.1.5\nImplemented by Quorate %s (commit 0123456789ab), independently of"
WRITTEN = "Pacemaker 2.1.5\nWritten by Andrew Beekhof and the Pacemaker project contributors"
STACKS = [(IMPLEMENTED % version, "--explain", is_old) for version, is_old in (
    ("0.1.0", True), ("0.9.0", True), ("0.11.0", True), ("0.12.0", False), ("0.13.0", False),
    ("1.0.0", False))]
STACKS += [(WRITTEN, "--explain", True), (WRITTEN, "--simulate", False),
           (WRITTEN, "--explain Quorate 0.12.0", False)]      # upstream, and an unpacked Quorate in PATH
CONF = """\ufefftotem {
    version: 2
    secauth: on
    crypto_cipher: none
    crypto_hash: none
    interface {
        mcastport: 6000
        linknumber: 01
    }
}
nodelist {
    node {
        name: a
        ring0_addr: 192.0.2.1
        ring1_addr: 192.0.2.101
    }
}
"""


def module(name):
    return importlib.import_module("quorate_admin." + name)


class Test:
    def __init__(self, tmp):
        self.tmp, self.programs = tmp, unpack(tmp)
        sys.path.insert(0, tmp + "/usr/lib/pacemaker")

    def run(self, *arguments, before=()):
        done = subprocess.run([*before, sys.executable, self.programs + "/quorate-check", *arguments],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        return done.returncode, done.stdout

    def compare(self, *saved):
        """In this process, since there are many."""
        paths = ["%s/%d.json" % (self.tmp, k) for k in range(len(saved))]
        for path, facts in zip(paths, saved):
            write(path, facts if isinstance(facts, str) else json.dumps(facts))
        said = io.StringIO()
        with contextlib.redirect_stdout(said), contextlib.redirect_stderr(said):
            status = module("check").main(["--compare", *paths], self.programs)
        return status, said.getvalue()

    def one_help(self):
        said = self.run("--help")[1]
        tap.expect(said == self.run("--cluster", "--help")[1], "there are two")
        tap.expect(all(option in said for option in ("--cluster", "--rsh", "--corosync-conf")), said)

    def any_cib(self):
        text = cibs.cib(["a"], "", options={"stonith-enabled": "false"})
        for name, data in (("input.bz2", bz2.compress(text.encode())), ("wide.xml", text.encode("utf-16")),
                           ("late.xml", b'\n<?xml version="1.0"?>' + text.encode())):
            with open(os.path.join(self.tmp, name), "wb") as file:
                file.write(data)
            status, said = self.run("--cib", file.name, "--corosync-conf", self.tmp + "/none")
            tap.expect(status == 0 and "configuration: valid" in said, name + ": " + said)

    def stored_with_remote_node(self):
        resources = cibs.primitive("far", "ocf:pacemaker:remote") + cibs.primitive("p", "stonith:fence_none")
        write(self.tmp + "/cib.xml", cibs.document(cibs.configuration(resources, nodes=cibs.members(["a"]))))
        said = self.run("--cib", self.tmp + "/cib.xml", "--corosync-conf", self.tmp + "/none")[1]
        tap.expect("configuration: valid" in said, said)

    def environment_files(self):
        environment, path = module("environment"), self.tmp + "/environment"
        for text, wanted in ENVIRONMENTS:
            write(path, text)
            got = environment.read(path).get("A")
            tap.expect(got == wanted, "%r gives %r" % (text, got))
        write(path, 'B=1\nA="x\nC=2\n')
        said = self.run("--environment", path, "--corosync-conf", self.tmp + "/none")[1]
        tap.expect("the quote in line 2 is not closed" in said and "none are set" not in said, said)

    def corosync_conf(self):
        conf, own = module("conf"), module("programs").Programs(self.programs)
        parsed = conf.parse(own, CONF)
        tap.expect(parsed.links() == {"a": {"0": "192.0.2.1", "1": "192.0.2.101"}}, parsed)
        tap.expect((parsed.ports["0"], parsed.ports["1"], parsed.key_file) == (5405, 6000, ""), parsed)
        reordered = CONF.replace("    version: 2\n    secauth: on\n", "secauth:on\n# why\nversion: 2\n")
        tap.expect(conf.parse(own, reordered).digest() == parsed.digest(), "the order of keys counts")
        tap.expect("closing brace" in conf.parse(own, CONF + "quorum {\n").error, "an open section is read")

    def old_release(self):
        tap.expect(module("release").OLDEST_PEER == releases.previous().version, "NEWS names another one")
        stack, step = self.tmp + "/stack", "Upgrade all nodes to 0.12 first, or stop the whole cluster"
        for version, options, is_old in STACKS:
            write(stack + "/pacemakerd", "#!/bin/sh\necho '%s\nSupporting v3.16.1'\n" % version, 0o755)
            write(stack + "/crm_simulate", "#!/bin/sh\necho %s\n" % options, 0o755)
            with mock.patch.dict(os.environ, PATH=stack + os.pathsep + os.environ["PATH"]):
                said = self.run("--corosync-conf", self.tmp + "/none")[1]
                versions = vars(module("collect").versions())
            tap.expect(("problem  release: " in said and step in said) == is_old, version + "\n" + said)
            said = self.compare({**FACTS, "versions": versions})[1]
            tap.expect(("problem  [release-too-old] On a" in said and step in said) == is_old, said)
            tap.expect("skipped  the release" not in said, said)
        tap.expect("skipped  the release of Quorate on a" in self.compare(FACTS)[1], "old facts count as new")

    def old_facts(self):
        status, said = self.compare(FACTS)
        wanted = ("problem  [agent-missing] web cannot start on a",
                  "skipped  fencing of a: in the drill of 2026",
                  "note     fencing of b: no drill is on record", "the facts are from release 0.4",
                  "1 problem on 1 node")
        tap.expect(status == 1 and all(words in said for words in wanted), said)
        rejected = {**FACTS["cib"], "resources": [{"id": "web", "kind": "invalid", "words": "no URL"}]}
        status, said = self.compare({**FACTS, "cib": rejected})
        advice = 'advice   [resource-invalid:web] validate-all of web fails on a: "no URL".'
        tap.expect(status == 0 and advice in said, said)
        newer = {**FACTS, "node": "b", "conf": {**FACTS["conf"], "settings_digest": "s"}, "later": 1}
        tap.expect("conf-differs" not in self.compare(FACTS, newer)[1], "two kinds of digest are compared")

    def stopped_nodes(self):
        def said(a, b, **of_cib):
            both = {**FACTS, "cib": {**FACTS["cib"], **of_cib}}
            return self.compare({**both, **a}, {**both, "node": "b", **b})[1]

        down, caution = {"is_running": False}, "repair its data first"
        text = said({**down, "stored_version": [0, 9]}, {**down, "stored_version": [0, 10]})
        tap.expect("the newest configuration is on b: " in text and caution not in text, text)
        text = said({**down, "stored_version": [0, 9]}, down, has_promotable=True)
        tap.expect("The version on b is not known" in text and caution in text, text)
        text = said({}, down, has_promotable=True)
        tap.expect(caution in text.partition("[node-stopped]")[2].splitlines()[0], text)

    def units(self):
        def said(**of_b):
            a = {**FACTS, "unit_files": {"shop.service": "1"}}
            return self.compare(a, {**a, "node": "b", **of_b})[1]

        by_hand, at_boot = {**FACTS["units"], "pacemaker": "disabled"}, "does not start at boot"
        tap.expect(at_boot in said(is_running=False, units=by_hand), "a disabled unit is not named")
        tap.expect(at_boot not in said(is_running=False), "an enabled one is")
        tap.expect("shop.service" in said(unit_files={"shop.service": "2"}), "a difference is not noted")
        tap.expect("shop.service" not in said() + said(unit_files={}), "an equal or absent unit is")

    def damaged_facts(self):
        other = {**FACTS, "node": "b"}
        for text in ("", "[]", "null", "[" * 100000, json.dumps(FACTS)[:-9]):
            status, said = self.compare(text)
            tap.expect(status == 2 and "0.json is not the output" in said, said)
        for facts in damaged(FACTS):
            status, said = self.compare(facts, other)
            tap.expect(status == 1 or "0.json" in said, said)
        said = self.compare({**FACTS, "interfaces": {"x": {"name": "eth0", "mtu": "large"}}})[1]
        tap.expect("interfaces.x.mtu is not a whole number" in said, said)

    def unknown_is_not_good(self):
        said = self.compare({**FACTS, "synchronised": "", "interfaces": {}})[1]
        tap.expect("clock on a: not checked" in said and "address-missing" not in said, said)
        offsets = {(-0.1, 0.1): [], (0, 8): ["skipped"], (3, 11): ["problem"], (-9, -3): ["problem"]}
        for between, wanted in offsets.items():
            found = list(module("findings").check_offset("a", *between))
            tap.expect([finding.verdict for finding in found] == wanted, "%s: %s" % (between, found))

    def lapsed_proof(self):
        def shown(digest):
            recorded = module("proof").value(["power"], digest or node.fencing.digest)
            node.attributes["fencing-proven"] = recorded
            return module("collect").proof_remark(node)

        own = module("programs").Programs(self.programs)
        write(self.tmp + "/cib.xml", cibs.cib(["a", "b"], cibs.primitive("power", "stonith:fence_none")))
        node = module("cib").read(self.tmp + "/cib.xml", **own.environment()).nodes["a"]
        when, remark = shown(None)
        tap.expect(when.endswith("1 level, through power") and "was reset" in remark.text, remark)
        when, remark = shown("another")
        tap.expect(not when and "lapsed" in remark.text and "was reset" not in remark.text, remark)

    def two_nodes_with_sbd(self):
        def verdicts(quorum, sbd):
            write(self.tmp + "/sbd", sbd)
            parsed = module("conf").Parsed(settings={"quorum." + key: "1" for key in quorum.split()})
            request = module("collect").Request("a", ["a", "b"], [], "", None, parsed, None, None, False)
            collector = module("collect").Collector(module("programs").Programs(self.programs), request)
            with mock.patch.object(module("environment"), "FOLDERS", [self.tmp]):
                collector.verify_cib(self.tmp + "/cib.xml")
            return [remark.verdict for remark in collector.remarks if remark.id == "sbd-resets-both"]

        write(self.tmp + "/cib.xml", cibs.cib(["a", "b"], "", options={"have-watchdog": "true"}))
        found = [verdicts("two_node", ""), verdicts("two_node", "SBD_DEVICE=/dev/d\n"),
                 verdicts("device.votes", ""), verdicts("two_node auto_tie_breaker", "")]
        tap.expect(found == [["problem"], [], [], []], found)

    def sbd_cannot_start(self):
        def found(settings, state="active", **device):
            write(self.tmp + "/sbd", settings)
            parsed = module("conf").Parsed(settings={"quorum.device." + k: v for k, v in device.items()})
            states = {("is-enabled", "sbd"): "enabled", ("is-active", "sbd"): state}
            with mock.patch.object(module("environment"), "FOLDERS", [self.tmp]), \
                    mock.patch.object(module("system"), "unit_state", lambda *asked: states.get(asked)):
                return [finding.id for finding in module("sbd").check(parsed)]

        tap.expect(found("") == [] and found("", "failed") == ["sbd-failed"], found("", "failed"))
        for settings, sync_timeout, is_distrusted in [
                ("", "30000", True), ("SBD_WATCHDOG_TIMEOUT=29", "30000", True),
                ("SBD_WATCHDOG_TIMEOUT=30", "30999", False), ("SBD_WATCHDOG_TIMEOUT=1min", "30000", False),
                ("SBD_WATCHDOG_TIMEOUT=5000ms", "6000", True), ("SBD_WATCHDOG_TIMEOUT=5", "3000", False),
                ("SBD_OPTS='-v -1 35'", "30000", False), ("SBD_DEVICE=/dev/d", "30000", False)]:
            ids = found(settings, model="net", sync_timeout=sync_timeout)
            tap.expect(ids == ["sbd-distrusts-quorum"] * is_distrusted, (settings, sync_timeout, ids))
        tap.expect(found("", model="net") == ["sbd-distrusts-quorum"], "the defaults do not fit")

    def not_root(self):
        os.chmod(self.tmp, 0o755)
        status, said = self.run("--facts", before=["setpriv", "--reuid=65534"] * (os.geteuid() == 0))
        tap.expect(status == 2 and "you are not root" in said, said)

    @staticmethod
    def slow_login():
        """b logs in after a's time to listen would have ended, and c's login fails."""
        ports = module("ports")
        ports.LISTEN_S = 1
        logins = {"a": "echo Welcome", "b": "sleep 1.5", "c": "exit 255"}
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as free:
            free.bind(("127.0.0.1", 0))
            port = free.getsockname()[1]
        link = ports.Link("0", port, {"a": "127.0.0.1", "b": "127.0.0.2", "c": "127.0.0.3"})
        heard = ports.probe(lambda node, program: ["sh", "-c", logins[node] + '; python3 -c "$0"', program],
                            "mark", [link])
        tap.expect(heard == {"a": {"0": ["a", "b"]}, "b": {"0": ["a", "b"]}}, heard)


def damaged(value):
    """Copies in which one part is missing or has another type."""
    for key in value if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else ():
        without = copy.copy(value)
        del without[key]
        yield without
        for part in (None, 7, "\ud800", [[]], *damaged(value[key])):
            changed = copy.copy(value)
            changed[key] = part
            yield changed


def main():
    with tempfile.TemporaryDirectory() as tmp:
        test = Test(tmp)
        for name, step in [
                ("there is one --help", test.one_help),
                ("a CIB is read as crm_verify reads it", test.any_cib),
                ("a remote node of a stored CIB is not lost", test.stored_with_remote_node),
                ("an environment is read as systemd reads it", test.environment_files),
                ("corosync.conf is read as corosync reads it", test.corosync_conf),
                ("a release before the previous one is a problem", test.old_release),
                ("the facts of release 0.4 open", test.old_facts),
                ("the newest configuration is named, and a primary is started with care", test.stopped_nodes),
                ("a stack that is not enabled, and a unit that differs, are named", test.units),
                ("damaged facts get a message", test.damaged_facts),
                ("what is not known is not checked", test.unknown_is_not_good),
                ("a proof that has lapsed is none", test.lapsed_proof),
                ("two nodes with sbd need a disk or a quorum device", test.two_nodes_with_sbd),
                ("what keeps sbd from starting is a problem", test.sbd_cannot_start),
                ("a user who is not root is told so", test.not_root),
                ("a slow login is no closed port", test.slow_login)]:
            tap.run_step(name, step)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
