"""The administrator's guide, typed by somebody who has just installed the cluster: every command of
doc/guide.md in its order, on three fresh hosts, with fencing on. Each must succeed and do what the guide says
of it (TAP).

A command is each line of a block and each `program with arguments` in the text; the names and addresses of
the guide become those of the lab. What is not typed stands in NOT_TYPED with the reason.
"""
import argparse
import os
import re
import sys

sys.path.insert(0, os.path.dirname(os.path.realpath(__file__)))
import lab as L              # noqa: E402
import cluster               # noqa: E402
from power import PowerSwitch   # noqa: E402
from tap import expect, run_steps   # noqa: E402

HERE = os.path.dirname(os.path.realpath(__file__))
GUIDE = os.path.join(HERE, "..", "..", "doc", "guide.md")
POWER_PORT = 7001
# of the guide -> of the lab
NAMES = {r"\balpha\b": "node1", r"\bbeta\b": "node2", r"\bgamma\b": "node3",
         r"192\.168\.1\.100\b": cluster.VIP, r"\bRSC\b": "web"}
# beginning of the command -> why not
PACKAGES = "test_packages.py does it, on bare hosts"
NOT_TYPED = {
    "apt install ": PACKAGES,
    "passwd hacluster": PACKAGES,
    "passwd monitor": "it asks for the password; test_rights.py sets one",
    "systemctl enable --now pcsd": PACKAGES,
    "pcs ": PACKAGES,
    "export CIB_server": "test_cib_remote.sh does it",
    "cibadmin -M -c -o configuration -x FILE": "the same service again; test_first_cluster.py loads it",
    "stonith_admin --confirm NODE": "only for a node that is certainly off",
}
SECTIONS_NOT_TYPED = {"7": "test_round_trip.py and test_release.py do it"}
# typed on each node, and once for each node
EVERY_NODE = ("corosync -t", "systemctl enable", "systemctl disable")
FOR_EVERY_NODE = ("crm configure primitive power-", "crm configure location power-")

# Stands in for the machine's management board: what it is told goes to the lab's power switch
BOARD = """#!/bin/bash
[ $# = 0 ] || exec /usr/sbin/fence_ipmilan.real "$@"
options=$(cat)
grep -q '^action=metadata' <<<"$options" && exec /usr/sbin/fence_ipmilan.real <<<"$options"
node=$(sed -n 's/^nodename=//p' <<<"$options")
grep '^action=' <<<"$options" | cat - <(printf 'port=%%s\\nipport=%d\\n' "$node") | /usr/sbin/fence_lab
""" % POWER_PORT


def split_off_sbd(text):
    """The guide without its section on sbd, and that section, which test_guide_sbd.py types."""
    section = re.search(r"^### Fencing with sbd\n.*?(?=^##)", text, re.DOTALL | re.MULTILINE).group(0)
    return text.replace(section, ""), section


def commands(text):
    """(section, command) in order; the configuration file is the command's of the editor."""
    section, block, waiting = "", None, ""
    for line in text.splitlines():
        if line.startswith("## "):
            section = line[3:].split(".")[0]
        if line.startswith("    ") and block != "file":
            if block is None:
                block = "file" if line.endswith("{") or re.match(r" +(\w+:|PCMK_\w+=)", line) else "commands"
            if block == "commands":
                waiting += re.sub(r" {2,}#.*", "", line).strip()
                if waiting.endswith("\\"):
                    waiting = waiting[:-1]
                    continue
                yield section, waiting
                waiting = ""
        elif line and not line.startswith("    "):
            block = None
            for span in re.findall(r"`([^`]+)`", line.split("|")[2] if line.startswith("|") else line):
                if re.match(r"(crm\w*|cibadmin|stonith_admin|corosync\S*|systemctl|journalctl) \S", span):
                    yield section, span


def configuration(text, hosts):
    """The guide's corosync.conf with the lab's nodes."""
    file = re.search(r"\n    totem \{\n.*?\n(?=\S)", text, re.DOTALL).group(0)
    node = re.search(r" +node \{.*?\}\n", file, re.DOTALL).group(0)
    nodes = ""
    for h in hosts:
        values = {"nodeid": h.number, "name": h.name,
                  "ring0_addr": h.addresses[0], "ring1_addr": h.addresses[1]}
        one = node
        for name, value in values.items():
            one, n = re.subn(r"(\b%s: ).*" % name, r"\g<1>%s" % value, one)
            expect(n == 1, "no %s in the guide's node:\n%s" % (name, node))
        nodes += one
    return re.sub(r" +\.\.\. .*\n", "", file.replace(node, nodes))


class Guide:
    def __init__(self, build):
        with open(GUIDE, encoding="utf-8") as f:
            self.text = split_off_sbd(f.read())[0]
        self.lab = L.Lab("t-guide")
        self.lab.down()
        self.lab.create(["ours+shells"] * 3, build)
        self.c = cluster.Cluster(self.lab)
        self.one = self.c.hosts[0]
        with open(os.path.join(HERE, "agents", "fence_lab")) as f:
            agent = f.read()
        for h in self.c.hosts:
            h.write("/usr/sbin/fence_lab", agent, 0o755)
            os.rename(h.path("/usr/sbin/fence_ipmilan"), h.path("/usr/sbin/fence_ipmilan.real"))
            h.write("/usr/sbin/fence_ipmilan", BOARD, 0o755)
            h.write("/var/www/html/index.html", "<h1>served by %s</h1>\n" % h.name)
            h.write("/etc/apache2/conf-enabled/lab.conf", "ServerName %s\n" % h.name)
        self.switch = PowerSwitch(self.lab, POWER_PORT, self.c.start_stack)
        # what the guide says beside a command: done or seen after it
        self.after = {
            "corosync-keygen": self.copy_key,
            "systemctl enable": self.c.wait_complete,
            "stonith_admin --reboot": self.fenced,
            "crm configure location website-home": lambda: self.c.wait_page(["node1"]),
            "systemctl start": self.c.wait_complete,
            "crm_resource --move": lambda: self.c.wait_page(["node1"]),
            "crm_resource --clear": self.cleared,
        }

    def cib(self):
        return self.one.out("cibadmin", "-Q")

    def copy_key(self):
        with open(self.one.path("/etc/corosync/authkey"), "rb") as f:
            key = f.read()
        for h in self.c.hosts[1:]:
            h.write("/etc/corosync/authkey", key, 0o400)

    def fenced(self):
        expect(self.switch.count("reboot", "node2") == 1,
               "the power switch was asked for %s" % self.switch.requests)
        self.c.wait_complete()

    def cleared(self):
        expect("cli-" not in self.cib(), "a constraint is left:\n" + self.cib())

    def type(self, command):
        if command.startswith("$EDITOR"):
            for h in self.c.hosts:
                h.write(command.split()[1], configuration(self.text, self.c.hosts))
            return
        if command.startswith(FOR_EVERY_NODE):
            for h in self.c.hosts[1:]:
                self.type_at(self.one, re.sub(r"\balpha\b", h.name, command))
        begin = next((x for x in self.after if command.startswith(x)), None)
        for pattern, name in NAMES.items():
            command = re.sub(pattern, name, command)
        at = self.one
        if "pe-input" in command or command.endswith("-x FILE"):    # on the node that decided
            at = self.c.by_name(self.c.dc())
            saved = at.sh("ls -t /var/lib/pacemaker/pengine/pe-input-*.bz2 | head -n 1").stdout.strip()
            command = re.sub(r"pe-input\S+|FILE$", saved, command)
        for h in self.c.hosts if command.startswith(EVERY_NODE) else [at]:
            self.type_at(h, command)
        if begin:
            self.after[begin]()
        if self.c.dc():
            self.c.wait_rest()

    @staticmethod
    def type_at(host, command):
        p = host.sh("cd /root; TERM=dumb timeout 300 %s </dev/null 2>&1" % command, check=False)
        expect(p.returncode == 0,
               "%s: `%s` ends with %d:\n%s" % (host.name, command, p.returncode, p.stdout[-3000:]))

    def boot(self):
        self.c.boot()

    def healthy(self):
        """After all of it the service runs, nothing has failed and nobody was fenced but who was to be."""
        self.c.wait_page(["node1", "node2", "node3"])
        expect("Failed" not in self.c.mon(), "failures:\n" + self.c.mon())
        expect([(action, name) for _, action, name in self.switch.requests] == [("reboot", "node2")],
               "fenced: %s" % self.switch.requests)

    def steps(self):
        typed = [("three fresh hosts", self.boot)]
        for section, command in commands(self.text):
            if section not in SECTIONS_NOT_TYPED and not command.startswith(tuple(NOT_TYPED)):
                typed.append(("%s. %s" % (section, command), lambda command=command: self.type(command)))
        return typed + [("all is well at the end", self.healthy)]

    def down(self):
        self.switch.close()
        self.lab.down()


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--build", required=True)
    guide = Guide(parser.parse_args().build)
    try:
        return run_steps(guide.steps(), lambda: guide.c.mon() if guide.c.up_hosts() else "")
    finally:
        guide.down()


if __name__ == "__main__":
    sys.exit(main())
