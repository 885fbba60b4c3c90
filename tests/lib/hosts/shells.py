"""Rows of commands of crmsh and pcs, typed on a cluster of Quorate and on one of upstream, and compared."""
import concurrent.futures
import difflib
import re

from lib.hosts import cluster
from lib.hosts import lab as L
from lib.reworded import in_own_words
from lib.tap import expect

VOLATILE = (
    (re.compile(r'(Last (?:updated|change):).*'), r'\1'),
    (re.compile(r'(cib-last-written|epoch|num_updates|admin_epoch|update-[a-z]+|have-quorum|dc-uuid)='
                r'"[^"]*"'), r'\1=""'),
    (re.compile(r'(dc-version=|dc-version: |"dc-version" value=).*'), r'\1'),
    (re.compile(r'version [0-9.]+-(quorate-[0-9.]+-)?\w+'), 'version'),
    (re.compile(r'(have-watchdog|last-lrm-refresh|last-refresh)([=: ]).*'), r'\1'),
    (re.compile(r'(last-rc-change=|exec-time=|exec=|queued=)\S+'), r'\1'),
    (re.compile(r'(Date|Ring ID|Current DC):.*'), r'\1'),
    (re.compile(r'\(\w+\) *\t(error|warning|notice)'), r'\1'),            # names of functions
    (re.compile(r'\d\d:\d\d:\d\d(\.\d+)?( [\d-]+)?'), 'TIME'),
    (re.compile(r'^waiting for .* to finish .*\n', re.MULTILINE),
     ''),    # crmsh's progress, if it finds the DC at work
)


class Pair:
    """A cluster of two hosts on each stack."""

    def __init__(self, build, labs, rows, rules):
        """labs: stack -> name of its lab, Quorate first. rows: (name, commands). rules: (pattern,
        replacement) for what may differ besides VOLATILE."""
        self.build, self.rows, self.rules = build, rows, VOLATILE + rules
        self.labs = {stack: L.Lab(name) for stack, name in labs.items()}
        self.clusters = {}

    def start(self):
        for stack, lab in self.labs.items():
            lab.down()
            lab.create([stack] * 2, self.build)
            c = self.clusters[stack] = cluster.Cluster(lab)
            c.configure(cluster_name="shells")
            c.boot()
            c.start_stack(c.hosts)
        for c in self.clusters.values():
            c.wait_complete(timeout=150)
            c.wait_rest()
            # else they stand in the order in which they joined
            c.hosts[0].run("cibadmin", "-R", "-o", "nodes", "-X", "<nodes>%s</nodes>" % "".join(
                '<node id="%d" uname="%s"/>' % (h.number, h.name) for h in c.hosts))
            c.wait_rest()

    def clean(self, text):
        text = in_own_words(text)
        for pattern, replacement in self.rules:
            text = pattern.sub(replacement, text)
        return text

    def answer(self, c, command):
        """What the command prints when the cluster is at rest: it must not matter when a client looks."""
        p = c.hosts[0].sh("cd /root; TERM=dumb LC_ALL=C timeout 400 %s </dev/null 2>&1" % command,
                          check=False)
        c.wait_rest()
        return self.clean("exit status %d\n%s" % (p.returncode, p.stdout)).splitlines()

    def row(self, commands):
        details = []
        with concurrent.futures.ThreadPoolExecutor(len(self.clusters)) as pool:
            for command in commands.strip().splitlines():
                ours, theirs = pool.map(lambda c, command=command: self.answer(c, command),
                                        self.clusters.values())
                if ours != theirs:
                    details += ["%s:" % command, *difflib.unified_diff(theirs, ours, "Debian's", "ours",
                                                                       lineterm="", n=1)]
        expect(not details, "\n".join(details))

    def stop(self):
        for lab in self.labs.values():
            lab.down()

    def steps(self):
        rows = [("%s, %d commands" % (name, len(commands.strip().splitlines())),
                 lambda commands=commands: self.row(commands))
                for name, commands in self.rows]
        return [("two clusters", self.start), *rows, ("both end", self.stop)]
