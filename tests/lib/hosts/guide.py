"""Reads the commands of the administrator's guide, doc/guide.md and doc/guide, and types them on lab hosts.

A command is each line of an indented block, and each `program with arguments` in the text or in the second
column of a table. A line "# on ..." names the hosts for the rest of its block. Lines that are indented below
"$EDITOR FILE" are added to that file. A block that shows a whole file has no commands. A block
between lines of three backticks is output. Outside a table, the bare name of a tool such as `quorate roll`
is no command.
"""
import collections
import contextlib
import os
import re
import shlex

from lib import tap, tree
from lib.hosts import cluster, debian13
from lib.hosts import lab as L
from lib.tap import expect

DOC = tree.source("doc")
# page -> the test that types it
PAGES = {
    "guide.md": "test_first_page.py",
    "guide/pcs.md": "test_guide_pcs.py",        # its later tables: the tests of their tasks
    "guide/corosync-conf.md": "test_guide.py",
    "guide/automation.md": "test_guide.py",
    "guide/operation.md": "test_guide.py",      # all its columns, with their effects: test_guide_weekly.py
    "guide/monitoring.md": "test_guide.py",
    "guide/remote-access.md": "test_guide.py",
    "guide/agents.md": "test_guide.py",
    "guide/troubleshooting.md": "test_guide.py",
    "guide/resources.md": "test_manual.py",
    "guide/constraints.md": "test_manual.py",
    "guide/failures.md": "test_manual.py",
    "guide/access-control.md": "test_manual.py",
    "guide/backup.md": "test_manual.py",
    "guide/configuration-in-git.md": "tests/lab/tools/test_quorate.py",
    "guide/application.md": "tests/lab/resources/test_health_checks.py",
    "guide/nodes.md": "test_manual.py",
    "guide/remote-nodes.md": "test_manual.py",
    "guide/migration.md": "test_round_trip.py",
    "guide/sbd.md": "test_guide_sbd.py",
    "guide/quorum-device.md": "test_guide_qdevice.py",
    "guide/postgresql.md": "test_postgres.py",
    "guide/last-node.md": "test_guide_tasks.py",
    "guide/links.md": "test_guide_tasks.py",
    "guide/outage.md": "test_guide_tasks.py",
    "guide/report.md": "test_guide_tasks.py",
    "guide/whole-cluster.md": "test_guide_tasks.py",    # with remote nodes: test_guide_whole_cluster.py
    "guide/status.md": "test_guide_weekly.py",
    "guide/alerts.md": "test_guide_extras.py",          # and test_service_alerts.py
    "guide/tickets.md": "test_guide_extras.py",
    "guide/bundles.md": "test_guide_extras.py",
    "guide/virtual-fencing.md": "test_guide_libvirt.py",
    "guide/virtual-machines.md": "test_guide_libvirt.py",
    "guide/watchdog.md": "tests/machines/test_guide_watchdog.py",
    "guide/two-nodes.md": "tests/machines/test_levels.py",      # and test_guide_two_nodes.py
    "guide/drbd-nfs.md": "tests/machines/test_drbd_nfs.py",
    "guide/gfs2.md": "tests/machines/test_gfs2.py",
    "guide/iscsi.md": "tests/machines/test_iscsi.py",
}
# of the guide -> of the lab
NAMES = {r"\balpha\b": "node1", r"\bbeta\b": "node2", r"\bgamma\b": "node3",
         r"192\.168\.1\.": L.NET[0] + "."}
PROGRAM = re.compile(r"(quorate|crm\w*|pcs|cibadmin|stonith_admin|corosync\S*|systemctl|journalctl) \S")
TOOL = re.compile(r"`quorate (why|history|what-if|check|roll)`")
ASKS = re.compile(r"quorate (start|stop|restart|cleanup|move|switchover|pin|ban|clear|(un)?standby|"
                  r"maintenance|confirm-off|apply|undo)\b(?!.* --(yes|dry-run))")
FILE = re.compile(r".*\{\n| +(\w+:|PCMK_\w+=)")
OUTPUT = re.compile(r"(?ms)^```text\n(.*?)^```\n")
POWER_PORT = 7001
# With size, time, mode and owner. Left out is what running services write, and what a container has from this
# machine, where it may change.
LIST_FILES = """list() { find "$@" ! -type d -printf '%p %s %T@ %m %U\\n' 2>/dev/null; }
list /etc /srv /var/www -xdev
list /root -maxdepth 1 ! -name '.*'
list /var/lib/postgresql -name '*.conf*'
true"""

# Stands in for the machine's management board: it passes its requests to the lab's power switch
BOARD = """#!/bin/bash
[ $# = 0 ] || exec /usr/sbin/fence_ipmilan.real "$@"
options=$(cat)
grep -q '^action=\\(metadata\\|validate-all\\)' <<<"$options" &&
    exec /usr/sbin/fence_ipmilan.real <<<"$options"
node=$(sed -n 's/^nodename=//p' <<<"$options")
grep '^action=' <<<"$options" | cat - <(printf 'port=%%s\\nipport=%d\\n' "$node") | /usr/sbin/fence_lab
""" % POWER_PORT

# section: the heading above it; where: the words after "# on", or ""; lines: what the editor adds
Command = collections.namedtuple("Command", "section text where lines")


def read(page):
    with open(os.path.join(DOC, page), encoding="utf-8") as f:
        return f.read()


def block_commands(section, block):
    where, found = "", []
    for line in re.sub(r"\\\n +", "", block).splitlines():
        if line.startswith("    # on "):
            where = line[len("    # on "):]
        elif line.startswith(" " * 8):
            found[-1].lines.append(line.strip())
        elif line:
            found.append(Command(section, re.sub(r" {2,}#.*", "", line).strip(), where, []))
    return found


def quoted_commands(text):
    return [span for span in re.findall(r"`([^`]+)`", text) if PROGRAM.match(span)]


def rows(page, *columns):
    """For each row of the page's tables with commands below one of these headings: its first cell, and the
    commands below the first heading that has any."""
    found = []
    for table in re.findall(r"(?m)(?:^\|.*\n)+", read(page)):
        headings, _, *lines = ([cell.strip() for cell in line.split("|")[1:-1]]
                               for line in table.splitlines())
        for cells in lines:
            typed = [quoted_commands(cells[headings.index(name)]) for name in columns if name in headings]
            found += [(cells[0], each) for each in typed if each][:1]
    return found


def commands(page):
    """The commands of a page, in order."""
    section, found = "", []
    for block, line in re.findall(r"(?m)^(    .*\n(?:    .*\n|\n)*)|^(.+)", OUTPUT.sub("", read(page))):
        if line.startswith("#"):
            section = line.lstrip("# ")
        elif line:
            text = line.split("|")[2] if line.startswith("|") else TOOL.sub("", line)
            found += [Command(section, span, "", []) for span in quoted_commands(text)]
        elif not FILE.match(block):
            found += block_commands(section, block)
    expect(found, page + " has no commands")
    return found


def in_the_lab(text, names):
    for pattern, name in names.items():
        text = re.sub(pattern, name, text)
    return text


def expect_shown(page, index, printed):
    """Each line of the page's output with that index was printed, but for numbers, times and the nodes."""
    def form(text):
        text = re.sub(r"\w{3} \w{3} +\d+ [\d:]+ \d{4}|\w{3} \d\d [\d:]{8}|\(version .*?\)", "0", text)
        return re.sub(r"\d+(\.\d+)?", "0", in_the_lab(text, NAMES)).splitlines()

    missing = [line for line in form(OUTPUT.findall(read(page))[index])
               if not any(one.endswith(line) for one in form(printed))]
    expect(not missing, "%s shows %s, but this was printed:\n%s" % (page, missing, printed))


def in_terminal(command):
    return "script -qec %s /dev/null" % shlex.quote(command)


def type_at(host, command, keys=""):
    """Its output; it must succeed. keys: what the user enters at its prompts."""
    if ASKS.match(command):
        command, keys = in_terminal(command), "y\n"
    p = host.run("env", "-C", "/root", "TERM=dumb", "timeout", "300", "bash", "-c", command, check=False,
                 input=keys)
    expect(p.returncode == 0,
           "%s: `%s` ends with %d:\n%s" % (host.name, command, p.returncode, p.stdout[-3000:]))
    return p.stdout


def install_boards(hosts):
    """The guide's fence_ipmilan reaches the power switch at POWER_PORT."""
    for h in hosts:
        h.write("/usr/sbin/fence_lab", L.agent("fence_lab"), 0o755)
        os.rename(h.path("/usr/sbin/fence_ipmilan"), h.path("/usr/sbin/fence_ipmilan.real"))
        h.write("/usr/sbin/fence_ipmilan", BOARD, 0o755)


class Recipe:
    """A page that says on which hosts each command is typed. The lab's hosts have its packages already."""

    def __init__(self, page, hosts, names=None, others=()):
        """others: hosts that are no nodes."""
        self.others = [h for h in others if h]
        self.commands, self.hosts, self.names = commands(page), hosts, {**NAMES, **(names or {})}

    def headings(self):
        return list(dict.fromkeys(command.section for command in self.commands))

    def section(self, heading):
        found = [c for c in self.commands if c.section == heading]
        expect(found, "no commands below the heading " + heading)
        return found

    def hosts_of(self, command, names=None):
        if command.where == "every node":
            return self.hosts
        by_name = {h.name: h for h in self.hosts + self.others}
        where = in_the_lab(command.where or "alpha", {**self.names, **(names or {})})
        return [by_name[name] for name in re.split(", | and ", where)]

    def type(self, command, names=None):
        """Its output on the last of its hosts. names: replacements for this command alone."""
        output, names = "", {**self.names, **(names or {})}
        text = in_the_lab(command.text, names)
        words = text.split()
        for h in self.hosts_of(command, names):
            if words[:2] == ["apt", "install"]:
                packages = [w for w in words[2:] if w[0].isalpha()]
                h.run("dpkg-query", "-s", *(debian13.in_the_lab(packages) if h.lab.on_debian13 else packages))
            elif words[0] == "$EDITOR":
                h.append(words[1], "".join(in_the_lab(line, names) + "\n" for line in command.lines))
            else:
                output = type_at(h, text, "secret\n" * 2)
        return output

    def follow(self, heading, before=None):
        """Types a section, and gives all its output. before: the beginning of a command -> a function that
        does or awaits what the page says in words."""
        output = ""
        for command in self.section(heading):
            for begin, prepare in (before or {}).items():
                if command.text.startswith(begin):
                    prepare()
            output += self.type(command)
        return output


def has_address(host):
    return cluster.VIP + "/" in host.out("ip", "-o", "-4", "addr", "show")


@contextlib.contextmanager
def files_unchanged(hosts):
    def files():
        return {"%s: %s" % (h.name, line) for h in hosts for line in h.sh(LIST_FILES).stdout.splitlines()}

    before = files()
    yield
    changed = before ^ files()
    expect(before and not changed, "files have changed:\n" + "\n".join(sorted(changed)[:20]))


def expect_no_findings(hosts):
    """quorate-check compares the nodes that a recipe has set up, and changes none of their files. No lab host
    has a source of time."""
    files = ["/root/compared-%s.json" % h.name for h in hosts]
    with files_unchanged(hosts):
        for h, file in zip(hosts, files):
            hosts[0].append(file, h.out("quorate-check", "--facts", timeout=600))
        said = hosts[0].run("quorate-check", "--compare", *files, check=False).stdout
        hosts[0].run("rm", *files)
    tap.note(said)
    expect("on %d nodes" % len(hosts) in said and
           set(re.findall(r"(?m)^problem +\[(.*?)\]", said)) <= {"clock-unsynchronised"}, said)
