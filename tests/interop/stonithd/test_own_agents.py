#!/usr/bin/env python3
# check: rest long, 120 s
"""Hand-written fence agents, and plug-ins behind cluster-glue's real stonith, get the same calls from
Quorate's fencer as from that of Pacemaker 2.1.5, with the same results. Speaks TAP."""
import functools
import os
import pathlib
import subprocess
import sys

from lib import tree, upstream
from lib.hosts import lab as L
from lib.hosts import unpacked
from lib.tap import expect, run_steps
from fencers import PRIVATE, prepare

GLUE = ("cluster-glue", "libstonith1", "libpils2", "libplumb2", "libplumbgpl2", "libltdl7")
CALLS = pathlib.Path("/run/calls")
AGENT = """#!/bin/sh
input=$(sort)
case $input in
action=metadata*) %s;;
action=list*) %s;;
*) echo $input >>/run/calls;;
esac
"""
PLUGIN = """#!/usr/bin/perl
my @names = qw(%s);
if ($ARGV[0] eq "getconfignames") { print "$_\\n" for @names; }
if ($ARGV[0] eq "gethosts") { print STDERR "no address for absent\\n"; print "far\\n"; }
if ($ARGV[0] =~ /^(on|off|reset)$/) {
    open(my $calls, ">>", "/run/calls");
    print $calls join("|", @ARGV, @ENV{@names}), "\\n";
    system("sleep 1000 >/dev/null &") if $ENV{lingers};
}
"""
ACTIONS = '<action name="on"/><action name="off"/><action name="reboot"/><action name="list"/>'
MAPPED = {"pcmk_host_check": "dynamic-list", "pcmk_host_map": "far:7"}
OWN_NAMES = "node name value number line quiet status output parameters program i IFS UID RANDOM".split()


def metadata(about="", about_ip="", actions="<actions>%s</actions>" % ACTIONS, before=""):
    return ("""printf '%s<resource-agent name="x"><longdesc>%s</longdesc><parameters><parameter name="ip">"""
            """<shortdesc>%s</shortdesc></parameter><parameter name="plug"/></parameters>%s"""
            """</resource-agent>'""" % (before, about, about_ip, actions))


def agent(describe, listing="echo far", request="-B far", **parameters):
    return "/usr/sbin/", "fence_own", AGENT % (describe, listing), parameters, request


def plugin(request="-B far", **parameters):
    parameters["hostlist"] = "far"
    names = " ".join(name for name in parameters if name.isidentifier() and not name.startswith("pcmk_"))
    return "/usr/lib/stonith/plugins/", "external/own", PLUGIN % names, parameters, request


CASES = {
    "sound metadata": agent(metadata()),
    "no metadata": agent("exit 1"),
    "empty metadata": agent(":"),
    "a usage text for metadata": agent("echo usage: fence_own"),
    "metadata with a failure status": agent(metadata() + "; exit 1"),
    "no metadata, and configured actions": agent("exit 1", pcmk_reboot_action="a", pcmk_off_action="b"),
    "no metadata, and unfencing": agent("exit 1", request="-U far"),
    "no metadata, and a list that fails": agent("exit 1", "exit 1", pcmk_list_retries="1", **MAPPED),
    **{"a description with " + text: agent(metadata(text))
       for text in ("<ip>", "<a> & <b>", "<user@host>", "<host:port>", "<ip address>", "&nbsp;", "1 < 2",
                    "</p>", r"caf\351")},
    "a stray tag in a parameter": agent(metadata(about_ip="<ip>")),
    "a line before the metadata": agent(metadata(before=r"hello\n")),
    "an empty line before the declaration": agent(metadata(before=r'\n<?xml version="1.0"?>')),
    "actions without their parent": agent(metadata(actions=ACTIONS)),
    "an action in capitals": agent(metadata(actions='<actions><action name="Reboot"/></actions>')),
    "a list with the plug": agent(metadata(), "echo 7", **MAPPED),
    "a list with the name but not the plug": agent(metadata(), **MAPPED),
    "a list, and two plugs": agent(metadata(), "echo far 7,8", **{**MAPPED, "pcmk_host_map": "far:7,8"}),
    "a plug-in": plugin(),
    "a plug-in that names a host in a warning": plugin("-B absent"),
    "a plug-in with parameters that are named like variables": plugin(**{n: "my-" + n for n in OWN_NAMES}),
    "a plug-in with dashes and dots in names": plugin(**{"mib-version": "1", "a.b": "2"}),
    "a plug-in with odd values": plugin(a="x  y ", b="""'"\\c ${HOME} #=*"""),
    "a plug-in that leaves a child": plugin(lingers="1"),
    "a plug-in with an action in capitals": plugin(pcmk_reboot_action="OFF"),
}


def outcome(admin, number, case):
    """Whether the request succeeded, and the calls. Fencers remember metadata, so each agent is new."""
    folder, name, text, parameters, request = case
    name += str(number)
    pathlib.Path(folder + name).write_text(text)
    os.chmod(folder + name, 0o755)
    CALLS.write_text("")
    admin("-R", "device", "-a", name, *["-o%s=%s" % pair for pair in parameters.items()])
    done = admin(*request.split(), "-t", "30", check=False)
    admin("-D", "device")
    return done.returncode == 0, CALLS.read_text()


def outcomes(command, wrapper):
    """command(NAME) gives the words that start a program of the stack."""
    admin = functools.partial(L.run, *command("stonith_admin"))
    fencer = command("pacemaker-fenced")
    L.run("cp", wrapper, "/usr/sbin/fence_legacy")
    with subprocess.Popen(fencer + ["-s"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as daemon:
        try:
            L.wait_until(lambda: admin("-L"), 30, "the fencer")
            return {title: outcome(admin, i, case) for i, (title, case) in enumerate(CASES.items())}
        finally:
            daemon.terminate()


def same(found, wanted):
    expect(found == wanted, "%r, not %r" % (found, wanted))


def main():
    if sys.argv[1:2] != ["--inside"]:
        prepare()
        glue = unpacked.files("bookworm", *GLUE)
        return subprocess.call(PRIVATE + [sys.executable, os.path.abspath(__file__), "--inside", glue])
    L.run("cp", "-an", *["%s/usr/%s" % (sys.argv[2], part) for part in ("lib", "sbin", "share")], "/usr")
    theirs = outcomes(upstream.command, upstream.root() + "/usr/sbin/fence_legacy")
    ours = outcomes(lambda name: [tree.named(name)], tree.source("agents/fence/fence_legacy"))
    plain = (True, "reset|far|far\n")
    return run_steps([("stonith runs a plug-in", lambda: same(ours["a plug-in"], plain))] +
                     [(title, functools.partial(same, ours[title], theirs[title])) for title in CASES])


if __name__ == "__main__":
    sys.exit(main())
