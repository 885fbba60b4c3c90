"""For command_cost.py: the lines of twin/forms/forms.txt and of quorate, and their clusters in any size."""
import collections
import re
import subprocess
import sys

from lib import cibs, tree
from lib.sched import large
from lib.twin import forms

from command_runner import needs_shell

sys.path.append(tree.source("tests/twin/forms"))
import setting  # noqa: E402

TOOL = re.compile(r"(?:^|[\s|;(])(crm[_a-z]+|cibadmin|attrd_updater|stonith_admin|iso8601|pacemakerd|"
                  r"corosync-\w+)(?=\s|$)([^|;&]*)")
OPTION = re.compile(r"^ +(-[^-\s]), (--[\w-]+)(=)?", re.MULTILINE)
# They wait for a time, need files of their own test, or end the cluster
UNFIT = re.compile(r"\b(sleep|timeout) |\$CASES|\bvalid\b|\bsed -i|\bpacemakerd (-S|--shutdown)")
# What a line does with the output is for the comparison, and would hide the exit status
FILTER = re.compile(r"( (\| (grep|head|cut|tr|sort|awk|wc|sed) [^;]*|\| sort|2>&1|[2]?[<>]/dev/null))+$")
FORMATS = ("--output-as=xml", "--output-as=html")
TRANSIENT = setting.TRANSIENT["node1"]

# Upstream has no quorate. It shows what a change would do as pcs has it do that: on a copy of the CIB.
PREVIEW = "cibadmin -Q >$T/copy && CIB_file=$T/copy {} && crm_simulate -S -x $T/copy"
PREVIEWS = {
    "start off": "crm_resource -r off --meta -p target-role -v Started",
    "stop web": "crm_resource -r web --meta -p target-role -v Stopped",
    "move web node2": "crm_resource -r web --move -N node2",
    "pin web node1": "cibadmin -C -o constraints -X "
                     "'<rsc_location id=\"pin\" rsc=\"web\" node=\"node1\" score=\"INFINITY\"/>'",
    "ban web node2": "crm_resource -r web --ban -N node2",
    "clear grp": "crm_resource -r grp --clear",
    "cleanup web": "crm_resource -r web --cleanup",
    "standby node2": "crm_attribute -N node2 -n standby -v on",
    "unstandby node2": "crm_attribute -N node2 -n standby -D",
    "maintenance on": "crm_attribute -n maintenance-mode -v true",
    "maintenance off": "crm_attribute -n maintenance-mode -D",
}
# The words after "quorate", and the line with which upstream comes nearest to that answer
QUORATE = {
    "--version": "crm_mon --version",
    "status": "crm_mon --one-shot --inactive --failcounts",
    "status --json": "crm_mon --output-as=xml --inactive",
    "why web": "crm_resource --why -r web",
    "export": "cibadmin -Q -o configuration",
    "what-if node1": "crm_simulate -S -L --node-fail node1",
    **{words + " --dry-run --force": PREVIEW.format(line) for words, line in PREVIEWS.items()},
}


class Line(collections.namedtuple("Line", "command part place counterpart", defaults=[None])):
    """part: of forms.txt, which says the cluster; place: "file" or "live"; counterpart: what upstream runs
    in the place of a command that it lacks."""

    def for_upstream(self):
        return self._replace(command=self.counterpart or self.command)

    def __str__(self):
        return f"{self.place}: {self.command}"


def unfiltered(command):
    at = FILTER.search(command)
    return command[:at.start()] if at and not TOOL.search(at[0]) else command


def fits(command, part):
    waits_for_fencer = part == "options" and "stonith_admin" in command
    return TOOL.search(command) and not UNFIT.search(command) and not waits_for_fencer


def lines():
    """In each part, those that are a single command come first. The lines of the part "options" are for a
    CIB manager alone, so they are only run on files."""
    found = []
    for part, place in ("options", "file"), ("calls", "file"), ("calls", "live"):
        commands = [unfiltered(form.command) for form in forms.of_part(part)
                    if place in form.places and fits(form.command, part)]
        found += [Line(command, part, place) for command in sorted(commands, key=needs_shell)]
        if part == "calls":
            found += [Line("quorate " + words, part, place, theirs) for words, theirs in QUORATE.items()]
    return found


def modes(line, help_of):
    """The tools of a line, and the options that their help has. help_of(tool) gives that text."""
    if line.counterpart is not None:
        return {line}
    found = set()
    for tool, arguments in TOOL.findall(re.sub(r"'[^']*'|\"[^\"]*\"", "''", line.command)):
        letters = {letter: (name, has_value) for letter, name, has_value in OPTION.findall(help_of(tool))}
        known = set(re.findall(r"--[\w-]+", help_of(tool)))
        found.add((line.place, tool, ""))
        for word in arguments.split():
            name = re.sub(r"^--help.*", "--help", word.split("=")[0])
            if name in known:
                found.add((line.place, tool, word if word in FORMATS else name))
            for letter in word[1:] if re.match(r"-[a-zA-Z$]", word) else "":
                name, has_value = letters.get("-" + letter, ("-" + letter, False))
                found.add((line.place, tool, name))
                if has_value:
                    break
    return found


def padded(cib, count, nodes):
    """With resources as lib/sched/large.py has them, up to that many primitives."""
    blocks, rest = divmod(max(0, count - cib.count("<primitive ")), large.BLOCK)
    parts = [large.block(b, nodes, ()) for b in range(blocks)]
    resources = "".join(r for r, _ in parts) + "".join(large.monitored(f"p-{k}") for k in range(rest))
    cib = cibs.changed(cib, "</resources>", resources + "</resources>")
    return cibs.changed(cib, "</constraints>", "".join(c for _, c in parts) + "</constraints>")


def settled(cib, path, env, *first):
    """After two simulated transitions, of which the second promotes."""
    with open(path, "w") as f:
        f.write(cib)
    for more in first, ():
        subprocess.run(["crm_simulate", "-SQ", "-x", path, "-O", path, *more], env=env, check=True,
                       stdout=subprocess.DEVNULL)
    with open(path) as f:
        return f.read()


def clusters(count, folder, env):
    """{part: CIB} for files, and the CIB of the live node, which is node1 while node2 is down. It has the
    same resources, and node2's history. The added resources may not run on it, to save hours."""
    with open(tree.source("tests/interop/tools/commands/cib.xml")) as f:
        of_options = padded(f.read(), count, ["reader", "writer"])
    of_calls = padded(setting.before_start(), count, setting.NODES)
    files = {"calls": settled(of_calls, folder + "/cib.xml", env),
             "options": settled(of_options, folder + "/cib.xml", env, "-F", "broken_start_0@annex=1")}
    barred = cibs.element("rsc_location", id="added", rsc_pattern="^((net|db|g)[0-9]+-|p[0-9]*-)",
                          node="node1", score="-INFINITY", resource_discovery="never")
    history = re.findall(r"<lrm id=\"2\">.*?</lrm>", files["calls"], re.DOTALL)[0]
    configuration = padded(setting.configuration(), count, setting.NODES)
    return files, (cibs.changed(configuration, "</constraints>", barred + "</constraints>"),
                   cibs.element("node_state", history, id=2, uname="node2", **cibs.DOWN))
