#!/usr/bin/env python3
"""Small states that the manual lists as decided otherwise, on Quorate and on upstream (TAP)."""
import os
import re
import subprocess
import sys
import tempfile

from lib import cibs, tap, upstream
from lib.sched.small import run

NO_FENCING = {"stonith-enabled": "false"}


def executed(text, tasks, release="trixie"):
    """The actions of Quorate with one of those tasks, and those of upstream."""
    with tempfile.TemporaryDirectory() as folder:
        theirs = subprocess.run(upstream.command("crm_simulate", release) + ["-p", "-S"], input=text,
                                text=True, env={**os.environ, "CIB_shadow_dir": folder},
                                capture_output=True, check=False).stdout
    assert "Current cluster status" in theirs, theirs
    return [sorted(map(" ".join, re.findall(r"Resource action: (\S+) +(%s) on (\w+)" % tasks, output)))
            for output in (run(text, "crm_simulate", "-S"), theirs)]


def promotable(name, child=None):
    return cibs.clone(name + "-clone", child or cibs.primitive(name), promotable="true")


def group_in_maintenance():
    pair = promotable("pair", cibs.group("pair", cibs.primitive("log"), cibs.primitive("data")))
    return cibs.cib(["a", "b"], pair, "", NO_FENCING,
                    running={node: cibs.ran("log", task) + cibs.ran("data", task)
                             for node, task in (("a", "promote"), ("b", "start"))},
                    transient={"a": {"maintenance": "true", "master-log": "9"}, "b": {"master-log": "1"}})


def promoted_apart():
    apart = cibs.colocation("app-clone", "db-clone", "-INFINITY", rsc_role="Promoted",
                            with_rsc_role="Promoted", node_attribute="site")
    return cibs.cib(["a", "b"], promotable("db") + promotable("app"), apart, NO_FENCING,
                    running={"a": cibs.ran("db", "promote") + cibs.ran("app", "start"),
                             "b": cibs.ran("db", "start") + cibs.ran("app", "promote")},
                    transient={"a": {"site": "one", "master-db": "9"},
                               "b": {"site": "one", "master-app": "9"}})


def tunnel_before_connection():
    resources = cibs.primitive("far", cibs.REMOTE) + cibs.primitive("tunnel")
    return cibs.cib(["a"], resources, cibs.order("tunnel", "far") + cibs.ban("tunnel", "far"), NO_FENCING,
                    running={"a": cibs.ran("far", "start", cibs.REMOTE)})


def failed_promotion():
    text = cibs.cib(["a"], promotable("db"), "", NO_FENCING, running={"a": cibs.ran("db", "promote", rc=1)})
    defaults = cibs.element("op_defaults", cibs.pairs("meta_attributes", "defaults", {"on-fail": "demote"}))
    return cibs.changed(text, "</configuration>", defaults + "</configuration>")


def bundle_with_ipv6():
    bundle = "<bundle id='box'><docker image='i'/><network ip-range-start='2001:db8::1'/></bundle>"
    return cibs.cib(["a"], bundle, "", NO_FENCING)


def banned_by(condition):
    rule = "<rsc_location id='l' rsc='web'><rule id='r' score='-INFINITY'>%s</rule></rsc_location>"
    return cibs.cib(["a"], cibs.primitive("web"), rule % condition, NO_FENCING, running={"a": ""})


def stopped_by(condition):
    values = cibs.changed(cibs.pairs("meta_attributes", "defaults", {"target-role": "Stopped"}), "<nvpair",
                          "<rule id='r' score='INFINITY'>%s</rule><nvpair" % condition)
    return cibs.changed(cibs.cib(["a"], cibs.primitive("web"), "", NO_FENCING, running={"a": ""}),
                        "</configuration>", cibs.element("rsc_defaults", values) + "</configuration>")


def starts(text):
    """Whether Quorate, 3.0.0 and 2.1.5 start the resource."""
    return [bool(found) for found in executed(text, "start") + executed(text, "start", "bookworm")[1:]]


tap.equal("[empty-value] only 2.1.5 takes an empty value for a missing attribute",
          starts(banned_by("<expression id='e' attribute='drained' operation='ne' value=''/>")),
          [False, False, True])
tap.equal("[agent-without-provider] only 2.1.5 needs the provider",
          starts(stopped_by("<rsc_expression id='e' class='ocf' type='Dummy'/>")), [False, False, True])
for days in ("6,7", "*"):
    tap.equal("[bad-date-range] only 2.1.5 lets a rule with the range %s pass" % days,
              starts(banned_by("<date_expression id='e' operation='date_spec'><date_spec id='s' "
                               "weekdays='%s'/></date_expression>" % days)), [True, True, False])
tap.equal("[promoted-group] only upstream promotes a second group beside one in maintenance",
          executed(group_in_maintenance(), "promote"), [[], ["data promote b", "log promote b"]])
tap.equal("[promoted-by-attribute] only Quorate compares the attribute",
          executed(promoted_apart(), "demote"), [["app demote b"], []])
tap.equal("only upstream stalls if a new resource is ordered before a connection",
          executed(tunnel_before_connection(), "start"), [["far start a", "tunnel start a"], []])
tap.equal("only upstream stops an instance whose failed promotion has on-fail=demote from the defaults",
          executed(failed_promotion(), "stop"), [[], ["db stop a"]])
tap.equal("[bundle-ipv6] the address has another name", executed(bundle_with_ipv6(), "start"),
          [["box-docker-0 start a", "box-ip-%s start a" % name] for name in ("2001.db8..1", "2001:db8::1")])
sys.exit(tap.finish())
