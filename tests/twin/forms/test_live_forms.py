#!/usr/bin/env python3
# check: rest long-lab, 600 s
"""On a live cluster, each form of forms.txt has upstream's exit status and output, and leaves the same
configuration, node attributes and tickets (TAP).

Upstream's cluster runs Pacemaker 2.1.5. If the outcome differs, the commands of 3.0.0 are tried on it."""
import collections
import copy
import functools
import os
import re
import shutil
import subprocess
import sys
import xml.etree.ElementTree as ET

from lib import tap, upstream
from lib.hosts import lab as L
from lib.hosts import labtest
from lib.twin.stacks import Outcome
import live
import setting
import table

SETS_ATTRIBUTES = re.compile(r"attrd_updater|crm_(attribute|master|failcount|resource)")
# The attribute manager writes in order, so the changes of a form are in the CIB when this one is.
BARRIER = "#barrier"
# What differs between any two clusters
VARYING = [(re.compile(pattern, re.MULTILINE), text) for pattern, text in (
    (r'(version[ =]"?)\d\.\d\.\d[^")\s]*', r"\1"),
    (r'( (call|exec-time|queue-time|feature_set)=")[^"]*', r"\1"),
    (r"(stonith_admin|\bme)\.\d+", r"\1"),
    (r"^(Waiting for \d+ repl|\.\.\. got reply).*\n", ""),        # upstream counts only those still to come
    (r"^(runtime\.services\..* = )\d+", r"\1"),
    (r"(Last change:|Ring ID:|feature set).*", r"\1"),
)]


class Side:
    def __init__(self, name, stack, build):
        self.c = live.boot(name, [stack] * 2, build, setting.configuration())
        self.host, self.barriers = self.c.hosts[0], 0
        live.start(self.c)
        self.first = live.cib_of(self.host)
        self.restore(self.first)
        self.first = self.settled_cib()

    def add_commands_of_3_0_0(self):
        for folder in upstream.root("trixie"), upstream.commands("trixie"):
            if not os.path.exists(self.host.path(folder)):
                shutil.copytree(folder, self.host.path(folder), symlinks=True)

    def settled_cib(self):
        self.barriers += 1
        self.host.run("attrd_updater", "-n", BARRIER, "-U", str(self.barriers))
        seen = []

        def has_barrier():
            seen[:] = [live.cib_of(self.host)]
            return seen[0].find(".//nvpair[@name='%s'][@value='%d']" % (BARRIER, self.barriers)) is not None
        L.wait_until(has_barrier, 60, "the attributes to be written")
        return seen[0]

    def restore(self, cib):
        old, new = (ET.tostring(without_status(each), "unicode") for each in (cib, self.first))
        if old != new:
            patch = self.host.run("crm_diff", "-u", "-O", old, "-N", new, check=False).stdout
            self.host.run("cibadmin", "--patch", "-X", patch)
        for node, wanted in setting.TRANSIENT.items():
            present = attributes(cib, node)
            for name in {*present, *wanted}:
                if present.get(name) != wanted.get(name):
                    change = ("-U", wanted[name]) if name in wanted else ("-D",)
                    self.host.run("attrd_updater", "-N", node, "-n", name, *change)
        if [e.attrib for e in cib.iter("ticket_state")] != [e.attrib for e in ET.fromstring(setting.TICKETS)]:
            self.host.run("cibadmin", "-D", "-o", "status", "-X", "<tickets/>")
            self.host.run("cibadmin", "-M", "-o", "status", "-X", "<status>%s</status>" % setting.TICKETS)
        self.settled_cib()
        self.wait_idle()

    def wait_idle(self):
        L.wait_until(self.c.idle, 120, "the cluster to be idle")

    def run(self, command, version=None):
        """Each version gets new names of its own, since the attribute manager remembers a name."""
        script = "T=$(mktemp -d); " * ("$T" in command) + command
        if version == "3.0.0":
            script = re.sub(r"\bnew(?=\d)", "newer", script)
            script = "PATH=%s:$PATH; %s" % (upstream.commands("trixie"), script)
        done = subprocess.run(self.host.argv("timeout", "150", "bash", "-c", script), capture_output=True,
                              stdin=subprocess.DEVNULL, encoding="utf8", errors="replace")
        if "crm_resource" in command:
            self.wait_idle()
        cib = self.settled_cib() if SETS_ATTRIBUTES.search(command) else live.cib_of(self.host)
        if essence(cib) != essence(self.first):
            self.restore(cib)
        output, state = (re.sub(r"\bnewer(?=\d)", "new", text) for text in (done.stdout, essence(cib)))
        return Outcome(done.returncode, steady(output), done.stderr, {"cib.xml": state})


def steady(output):
    for pattern, text in VARYING:
        output = pattern.sub(text, output)
    if "<node_history>" in output:      # a history is in the order in which the first results came
        result = ET.fromstring(output)
        for node in result.iterfind("node_history/node"):
            node[:] = sorted(node, key=lambda history: history.get("id"))
        output = ET.tostring(result, "unicode")
    return re.sub(r"(Cleaned up .*\n)+", lambda lines: "".join(sorted(lines[0].splitlines(True))), output)


def attributes(cib, node):
    """The transient ones, without those of the daemons and of the agent."""
    pairs = cib.iterfind("status/node_state[@uname='%s']/transient_attributes//nvpair" % node)
    return {pair.get("name"): pair.get("value") for pair in pairs
            if not re.match("#|master-db|quorate-", pair.get("name"))}


def without_status(cib):
    root = ET.Element("cib", crm_feature_set="3.16.1")
    root.append(copy.deepcopy(cib.find("configuration")))
    return root


def essence(cib):
    root = without_status(cib)
    root.find(".//nvpair[@name='dc-version']").set("value", "")
    options = root.find(".//cluster_property_set")
    options[:] = sorted((pair for pair in options if pair.get("name") != "last-lrm-refresh"),
                        key=lambda pair: pair.get("name"))
    for node in setting.NODES:
        for name, value in sorted(attributes(cib, node).items()):
            ET.SubElement(root, "transient", node=node, name=name, value=value or "")
    for ticket in cib.iter("ticket_state"):
        ET.SubElement(root, ticket.tag, ticket.attrib)
    return ET.tostring(root, "unicode")


def compare(form, ours, theirs):
    of_upstream = functools.cache(functools.partial(theirs.run, form.command))
    outcome, _ = live.side_by_side(lambda: ours.run(form.command), lambda: of_upstream(form.versions[0]))
    return table.judge(form, outcome, of_upstream)


def main():
    parser = labtest.parser(steps=False)
    parser.add_argument("--only", default="", metavar="REGEX", help="selects lines of forms.txt")
    args = parser.parse_args()
    upstream.root("trixie")
    with labtest.teardown():
        ours, theirs = live.side_by_side(lambda: Side("t-forms-q", "ours", args.build),
                                         lambda: Side("t-forms-u", "debian", None))
        theirs.add_commands_of_3_0_0()
        verdicts = collections.Counter(compare(form, ours, theirs) for form in table.forms("live", args.only))
    tap.note("%d forms: %s" % (verdicts.total(), dict(verdicts)))
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
