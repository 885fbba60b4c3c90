#!/usr/bin/env python3
"""corosync -t names each common mistake in corosync.conf, and says nothing about sound files. Speaks TAP."""
import importlib
import os
import re
import subprocess
import sys
import tempfile
import textwrap

from lib import tap, tree

COROSYNC = tree.program("corosync/engine/corosync")
HOST = os.uname().nodename


def node(number, name=None):
    name = name or "peer%d" % number
    return "node {\nname: %s\nnodeid: %d\nring0_addr: 127.0.0.%d\n}\n" % (name, number, number)


def link(*lines):
    return "token: 4000\ninterface {\n%s\n}" % "\n".join(lines)


GOOD = ("totem {\nversion: 2\ncluster_name: shop\nip_version: ipv4\ntoken: 4000\n}\n"
        "nodelist {\n" + node(1, HOST) + node(2) + "}\n"
        "quorum {\nprovider: corosync_votequorum\ntwo_node: 1\n}\n"
        "logging {\nto_stderr: no\nto_syslog: no\nlogfile_priority: emerg\n}\n")
TOKEN, PROVIDER, TWO = "token: 4000", "corosync_votequorum", "two_node: 1"
KEY = "key: " + "k" * 128
TIE = "auto_tie_breaker: 1\n"
DEVICE = "device {\nmodel: net\nvotes: 1\nnet {\nhost: arbiter\nalgorithm: ffsplit\n}\n}"
# status, what the output has, and pairs of a text in GOOD and its replacement
MISTAKES = [
    (0, r"conf:19: the section 'qourum' is unknown.*mean 'quorum'", "quorum {", "qourum {"),
    (0, "no quorum.provider.*split brain", "quorum {", "qourum {"),
    (8, "'nodelst' is unknown.*mean 'nodelist'", "nodelist {", "nodelst {"),
    (8, "There is no nodelist", "nodelist {", "hosts {"),
    (0, r"conf:5: the key 'tokn' is unknown.*mean 'token'", "token:", "tokn:"),
    (0, "'Token' is unknown.*mean 'token'", "token:", "Token:"),
    (0, "'two_nodes' is unknown.*mean 'two_node'", "two_node", "two_nodes"),
    (0, "'wait-for-all' is unknown.*mean 'wait_for_all'", TWO, "wait-for-all: 1"),
    (0, "'crypto_chiper' is unknown.*mean 'crypto_cipher'", TOKEN, "crypto_chiper: aes256"),
    (0, "'ring0_adr' is unknown.*mean 'ring0_addr'", "ring0_addr: 127.0.0.2", "ring0_adr: 127.0.0.2"),
    (0, "'algoritm' is unknown.*mean 'algorithm'", TWO, DEVICE.replace("algorithm", "algoritm")),
    (0, "'two_node' has no effect here. It belongs in the section quorum", TOKEN, TWO),
    (0, "'quorum' has no effect here. It belongs outside all sections", TOKEN, "quorum {\n}"),
    (0, "notice.*does not use the key 'colour'", TOKEN, "colour: red"),
    (8, 'two_node" must be an integer', TWO, "two_node: yes"),
    (0, "secauth has no effect with this value. Write 'on' or 'off'", TOKEN, "secauth: yes"),
    (8, "comment behind quorum.provider", PROVIDER, PROVIDER + " # default"),
    (0, "comment behind totem.cluster_name", "shop", "shop\t# production"),
    (8, "comment behind totem.token", TOKEN, TOKEN + " # ms"),
    (0, "quotes are part of the value of nodelist.node.name", "peer2", '"peer2"'),
    (8, "no-break space.*quorum.provider", PROVIDER, PROVIDER + "\u00a0"),
    (8, "conf:5: there is a no-break space", TOKEN, "\u00a0" + TOKEN),
    (0, "conf:6: totem.token is set again", TOKEN, TOKEN + "\ntoken: 1000"),
    (0, "totem.token is set again", "quorum {", "totem {\ntoken: 1000\n}\nquorum {"),
    (0, "second nodelist", "quorum {", "nodelist {\n" + node(1, HOST) + "}\nquorum {"),
    (8, "cannot start with the quorum.provider 'votequorum'", PROVIDER, "votequorum"),
    (8, "cannot start: .*two_node and quorum device", TWO, TWO + "\n" + DEVICE),
    (0, "two_node is ignored because the nodelist has 3", node(2), node(2) + node(3)),
    (0, "Turning auto_tie_breaker off.*Remove it", TWO, TIE, node(2), node(2) + node(3)),
    (0, "warning.*odd number of votes.*even with", TWO, TIE + "wait_for_all: 1", node(2), node(2) + node(3)),
    (0, "warning.*list of nodes can give two partitions", TWO, TIE + "auto_tie_breaker_node: 2 1"),
    (0, r"expected_votes \(1\) is less than the votes of the nodelist \(2\)", TWO, "expected_votes: 1"),
    (8, "Nodeid 1 appears twice", "nodeid: 2", "nodeid: 1"),
    (0, "Nodes 1 and 2 have the same ring0_addr, 127.0.0.1", "127.0.0.2", "127.0.0.1"),
    (0, "Nodes 1 and 2 have the same name", "peer2", HOST),
    (0, r"node 1 \(localhost\) is the loopback address 127.*/etc/hosts", "127.0.0.1", "localhost",
     "127.0.0.2", "198.51.100.2"),
    (0, "is 198.51.100.77, but no interface of this machine", "127.0.0.1", "198.51.100.77"),
    (0, "ring is not encrypted.*can join as a node. On all nodes, set", "127.0.0.2", "198.51.100.2"),
    (0, "ring is not encrypted.*passwords. On all", "127.0.0.2", "198.51.100.2",
     TOKEN, "crypto_hash: sha256\n" + KEY),
    (0, "ring is not encrypted.*transport: knet", "127.0.0.2", "198.51.100.2", TOKEN, "transport: udpu"),
    (8, "token is in milliseconds.*write 30000", TOKEN, "token: 30"),
    (0, "token is in milliseconds", TOKEN, "token: 300"),
    (0, r"consensus \(3000 ms\) is shorter", TOKEN, TOKEN + "\nconsensus: 3000"),
    (0, r"knet_mtu \(100 bytes\)", TOKEN, "knet_mtu: 100"),
    (0, "knet_ping_timeout of link 0.*longer than the token", TOKEN, link("knet_ping_timeout: 60000")),
    (0, "knet_ping_timeout of link 0.*shorter than knet_ping_int", TOKEN, link("knet_ping_timeout: 100")),
    (8, "link 1, but no node has that link", TOKEN, link("linknumber: 1", "knet_link_priority: 10")),
    (0, "second for link 0; its port", TOKEN, link("mcastport: 5405", "}", "interface {", "mcastport: 5407")),
    (0, "ringnumber has no effect.*needs an address", TOKEN, link("ringnumber: 1", "mcastport: 5407")),
    (0, "Links 0 and 1 have the same address and the same port",
     TOKEN, link("linknumber: 1", "mcastport: 5405"),
     "nodeid: 1", "nodeid: 1\nring1_addr: 127.0.0.1", "nodeid: 2", "nodeid: 2\nring1_addr: 127.0.0.2"),
    (8, "only valid for the Knet", TOKEN, "transport: udpu\nsecauth: on\nkey: " + "k" * 128),
    (0, "(?s)mean 'token'.*84 more notes", TOKEN, "".join("own%d: 1\n" % i for i in range(100)) + "tokn: 1"),
]
EXAMPLES = ["doc/guide/corosync-conf.md", "doc/man/corosync.conf.5",
            "corosync/engine/dist/corosync.conf.example"]
SOUND = [
    ("two nodes",),
    ("as pcs writes it", TOKEN, "transport: knet\ncluster_uuid: 5f0c\nlink_mode: passive\ninterface {\n"
     "linknumber: 0\nknet_ping_interval: 750\nknet_ping_timeout: 1500\nmcastport: 5555\n}"),
    ("as crmsh writes it", TOKEN, "token: 5000\nconsensus: 6000\njoin: 60\nmax_messages: 20\nvsftype: none\n"
     "clear_node_high_bit: yes\ninterface {\nringnumber: 0\nmcastport: 5405\nttl: 1\n}",
     node(2), "".join(node(i) for i in range(2, 7)), TWO, "expected_votes: 6\ntwo_node: 0"),
    ("one node that breaks a tie", TWO, TIE + "auto_tie_breaker_node: 2"),
    ("a quorum device", TWO, DEVICE[:-1] + 'heuristics {\nmode: on\nexec_a: "/bin/a" # "b"\n}\n}'),
    ("repeated sections", "logging {", "uidgid {\nuid: 0\nuid: 1\n}\nlogging {\nlogger_subsys {\n"
     "subsys: QUORUM\ndebug: off\n}\nlogger_subsys {\nsubsys: QDEVICE\ndebug: on\n}"),
    ("a # within a value, a key of Corosync 3.1.10", "shop", "shop#1\nip_dscp: af41"),
]


def changed(pairs):
    text = GOOD
    for old, new in zip(pairs[::2], pairs[1::2]):
        assert old in text, old
        text = text.replace(old, new, 1)
    return text


def documented(path, folder):
    """The example in a file, moved to this machine."""
    with open(tree.source(path), encoding="utf-8") as file:
        text = re.search(r"(?ms)^( *)totem \{.*?^\1logging \{.*?^\1\}\n(\n\w+ \{.*)?", file.read())[0]
    text = re.sub(r"(?m)^ *\.\.\..*\n", "", textwrap.dedent(text))
    text = re.sub(r"(?m)^(\s*name:) .*", r"\1 " + HOST, text, count=1)
    text = re.sub(r"(ring(\d)_addr:) \d+\.\d+\.\d+", r"\1 127.0.\2", text)
    text = text.replace("version: 2", "version: 2\nkey: " + "k" * 128)
    return text.replace("to_syslog: yes", "to_syslog: no").replace("/var/log/corosync", folder)


def check(text, folder):
    with open(folder + "/conf", "w", encoding="utf-8") as file:
        file.write(text)
    done = subprocess.run([COROSYNC, "-t", "-c", folder + "/conf"], text=True,
                          env=dict(os.environ, STATE_DIRECTORY=folder), capture_output=True, timeout=300)
    return done.returncode, re.sub(r".*Engine exiting.*\n", "", done.stderr)


def rows(folder):
    for status, wanted, *pairs in MISTAKES:
        found, said = check(changed(pairs), folder)
        yield wanted, found == status and re.search(wanted, said), "status %d\n%s" % (found, said)
    sound = [(name, changed(pairs)) for name, *pairs in SOUND]
    sound += [(path, documented(path, folder)) for path in EXAMPLES]
    for name, text in sound:
        found, said = check(text, folder)
        yield "sound: " + name, (found, said) == (0, ""), "status %d\n%s" % (found, said)
    said = check(changed([TOKEN, 'key: "tiger"\nkey: lily # old']), folder)[1]
    yield "no note shows the key", said.count("totem.key") == 3 and not re.search("tiger|lily", said), said
    sys.path.insert(0, tree.source("tools/admin"))
    verify = importlib.import_module("quorate_admin.verify")
    status, said = check(changed([TWO, TIE + "wait_for_all: 1\nauto_tie_breaker_node: 2 1",
                                  node(2), node(2) + node(3)]), folder)
    found = str(verify.corosync_findings(verify.system.Ran(status, "", said)))
    yield "quorate-check warns of both unsafe tie breakers", found.count("two partitions quorum") == 2, found
    status, said = check(changed(["127.0.0.2", "198.51.100.2"]), folder)
    found = [(one.id, one.verdict) for one in verify.corosync_findings(verify.system.Ran(status, "", said))]
    yield "quorate-check advises to encrypt", ("ring-unencrypted", verify.ADVICE) in found, str(found)
    for path in EXAMPLES:
        said = check(documented(path, folder).replace("127.0.0.2", "198.51.100.2"), folder)[1]
        yield "it encrypts if it leaves loopback: " + path, "not encrypted" not in said, said


def main():
    with tempfile.TemporaryDirectory() as folder:
        for name, good, said in rows(folder):
            tap.report(name.replace("#", "hash"), good, said)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
