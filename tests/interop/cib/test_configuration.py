#!/usr/bin/env python3
"""How a configuration is read and edited: options, sets with rules, scores, dates, access control and XPath.
Each case runs on a file, with the tools of Pacemaker 2.1.5, of 3.0 and of Quorate. (TAP)"""
import os
import re
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import cibs, tap, tree, upstream
from lib.cibs import element, pairs, primitive

OLD, NEW, QUORATE = "2.1.5", "3.0", "Quorate"
SCHEMA_4 = {"validate_with": "pacemaker-4.0"}
UNFENCED = {"stonith-enabled": "false"}
ENDED = '<date_expression id="date" operation="lt" end="2020-01-01"/>'
SECRET = primitive("db", params={"password": "SECRET"})


class Stack:
    def __init__(self, name, folder):
        self.name, self.file = name, os.path.join(folder, "cib.xml")
        self.environment = tree.environment(CIB_file=self.file, CIB_shadow_dir=folder, TZ="EET-2")

    def run(self, text, tool, *words, **environment):
        """The exit status and the output"""
        with open(self.file, "w", encoding="utf8") as f:
            f.write(text)
        release = {OLD: "bookworm", NEW: "trixie"}.get(self.name)
        program = upstream.command(tool, release) if release else [tree.named(tool)]
        base = {k: v for k, v in self.environment.items() if not release or k != "LD_LIBRARY_PATH"}
        done = subprocess.run([*program, *words], env={**base, **environment}, capture_output=True, text=True,
                              stdin=subprocess.DEVNULL, check=False)
        return done.returncode, done.stdout

    def edit(self, text, *words, **environment):
        """The exit status of cibadmin, and the CIB afterwards"""
        status = self.run(text, "cibadmin", *words, **environment)[0]
        return status, ET.parse(self.file).getroot()

    def graph(self, text):
        status, output = self.run(text, "crm_simulate", "-x", self.file, "-R", "-G", self.file + ".graph")
        tap.expect(status == 0, f"crm_simulate of {self.name} exits with {status}: {output}")
        return ET.parse(self.file + ".graph").getroot()


def rule(inner, score="0"):
    return element("rule", inner, id="rule", score=score)


def expression(attribute, operation, value=None):
    return element("expression", id="test", attribute=attribute, operation=operation, value=value)


def ruled(tag, name, values, condition="", score=None):
    """A set like those of pairs(), with a rule or a score"""
    inner = "".join(element("nvpair", id=f"{name}-{i}", name=key, value=value)
                    for i, (key, value) in enumerate(values.items()))
    return element(tag, (condition and rule(condition)) + inner, id=name, score=score)


def one_node(resources=primitive("app"), options=None, node="", constraints="", **more):
    return cibs.cib(["n1"], resources, constraints, {**UNFENCED, **(options or {})}, node_inner={"n1": node},
                    **more)


def starts(text):
    return lambda stack: stack.graph(text).find(".//rsc_op[@operation='start']") is not None


def same(outcome):
    return {OLD: outcome, NEW: outcome, QUORATE: outcome}


def as_3_0(outcome, before=None):
    """before: the outcome with 2.1.5; None if it does not know the CIB's schema"""
    return {NEW: outcome, QUORATE: outcome, **({} if before is None else {OLD: before})}


def as_2_1_5(outcome, later):
    return {OLD: outcome, NEW: later, QUORATE: outcome}


# ---- the scheduler ----

def option_cases():
    for schema, outcomes in (("4.0", as_3_0(False)), ("1.2", same(True))):
        yield (f"no_quorum_policy=ignore with schema {schema}", outcomes,
               starts(one_node(options={"no_quorum_policy": "ignore"}, have_quorum=0,
                               validate_with="pacemaker-" + schema)))
    yield ("stonith_enabled=false with schema 4.0", as_3_0(False),
           starts(one_node(options={"stonith-enabled": None, "stonith_enabled": "false"}, **SCHEMA_4)))
    for red, outcome in (("-100.0", True), ("-100 ", True), ("-100x", True), ("x", False),
                         ("-infinity", False)):
        options = {"node-health-strategy": "progressive", "node-health-base": "500", "node-health-red": red}
        health = pairs("instance_attributes", "n", {"#health-x": "red"})
        yield f"node-health-red='{red}'", same(outcome), starts(one_node(options=options, node=health))
    for name, value, outcome in (("migration-limit", "1.0", "1"), ("batch-limit", "2 ", "2")):
        text = one_node(options={name: value})
        yield (f"{name}='{value}'", same(outcome),
               lambda stack, text=text, name=name: re.match(r"-?\d*", stack.graph(text).get(name, ""))[0])


def score_cases():
    for value, outcome in (("-INFINITY", False), ("-infinity", True), ("-Infinity", True), ("RED", False)):
        yield (f"#health-x={value}", same(outcome),
               starts(one_node(options={"node-health-strategy": "migrate-on-red"},
                               node=pairs("instance_attributes", "n", {"#health-x": value}))))
    text = one_node(constraints=cibs.location("app", "n1", "5"))
    for step, outcomes in (("INFINITY", same("1000000")), ("infinity", same("5"))):
        words = ("-M", "-X", f'<rsc_location id="app-on-n1" score="score+={step}"/>')
        yield (f"score+={step}", outcomes,
               lambda stack, words=words: stack.edit(text, *words)[1].find(".//rsc_location").get("score"))


def capacities(permanent, transient):
    text = one_node(primitive("app", inner=pairs("utilization", "app-u", {"cpu": 2})),
                    {"placement-strategy": "utilization"}, pairs("utilization", "n-u", {"cpu": permanent}),
                    transient={"n1": {"x": 1}})
    return cibs.changed(text, "</transient_attributes>",
                        pairs("utilization", "t-u", {"cpu": transient}) + "</transient_attributes>")


def node_cases():
    yield "a permanent capacity above a transient one", same(True), starts(capacities(4, 1))
    yield "a permanent capacity below a transient one", same(False), starts(capacities(1, 4))
    yield "a transient capacity alone", as_3_0(True, False), starts(capacities(None, 4))
    for test, outcomes in ((("#uname", "eq", "n1"), same(True)), (("#kind", "defined"), same(True)),
                           (("#uname", "ne", "n2"), as_2_1_5(True, False))):
        standby = ruled("instance_attributes", "n", {"standby": "on"}, expression(*test))
        yield f"standby in a node's set for {' '.join(test)}", outcomes, starts(one_node(node=standby))
    yield ("standby in a node's set with a date that holds", same(False),
           starts(one_node(node=ruled("instance_attributes", "n", {"standby": "on"},
                                      ENDED.replace("2020", "2999")))))


def rule_cases():
    for test, before, later in ((("x", "not_defined", "1"), False, True),
                                (("x", "not_defined"), False, False),
                                (("#uname", "not_defined", "1"), True, True),
                                (("#uname", "defined", "1"), False, True),
                                (("x", "defined", "1"), True, True)):
        ban = element("rsc_location", rule(expression(*test), "-INFINITY"), id="ban", rsc="app")
        yield (f"a ban where {' '.join(test)}", as_2_1_5(before, later), starts(one_node(constraints=ban)))
        yield ("the same with schema 4.0", as_3_0(later), starts(one_node(constraints=ban, **SCHEMA_4)))

    def timeouts(stack, node):
        slow = ruled("instance_attributes", "p", {"pcmk_monitor_timeout": "300s"},
                     expression("#uname", "eq", node))
        graph = stack.graph(one_node(primitive("power", "stonith:fence_x", inner=slow)))
        return sorted({action.get("CRM_meta_timeout") for action in graph.findall(".//rsc_op/attributes")})

    for node, outcome in (("n1", ["300000"]), ("n2", ["20000"])):
        yield (f"the timeouts of a device on n1, with pcmk_monitor_timeout for {node}", same(outcome),
               lambda stack, node=node: timeouts(stack, node))


def date_cases():
    def read(date):
        return lambda stack: stack.run("", "iso8601", "-d", date, "--epoch")[1].split(" ")[-1].strip()

    midnight, hour = 1803859200, 3600  # 2027-03-01 in UTC, which is two hours behind the local time
    for date, hours in (("2027-03-01", 0), ("2027-03-01 ", -2), ("2027-03-01 08:00:00", 6),
                        ("2027-03-01 08:00:00 ", 8), ("202703011000", 0), ("2027-03-01 08:00:00 -05:00", 13)):
        yield f"the date '{date}'", same(str(midnight + hours * hour)), read(date)
    # Pacemaker reads an offset that touches the time from 3.0.2 on.
    # [time-offset]
    for date, hours in (("2027-03-01T22:00:00-05:00", 27), ("2027-03-01 22:00+03:00", 19),
                        ("20270301T220000+0300", 19), ("2027-03-01T22:00:00+03", 19),
                        ("2027-03-01T22:00:00.5+03:00", 19)):
        outcomes = {**same(str(midnight + 20 * hour)), QUORATE: str(midnight + hours * hour)}
        yield f"the date '{date}'", outcomes, read(date)


# ---- the CIB manager ----

def guarded(resources, *permissions, sets="", enabled="true"):
    """A CIB in which bob has these permissions; sets: further sets of cluster options"""
    role = "".join(element("acl_permission", id=f"p{i}", kind=kind, xpath=path)
                   for i, (kind, path) in enumerate(permissions))
    bob = '<acl_target id="bob"><role id="r"/></acl_target>'
    acls = element("acls", element("acl_role", role, id="r") + bob)
    return cibs.changed(one_node(resources, {"enable-acl": enabled}, sections=acls), "</crm_config>",
                        sets + "</crm_config>")


def as_bob(text, *words):
    return lambda stack: stack.edit(text, *words, CIB_user="bob")[0]


def reading_cases():
    def seen(*permissions):
        text = guarded(SECRET, *permissions)
        return lambda stack: re.findall('type="Dummy"|SECRET',
                                        stack.run(text, "cibadmin", "-Q", CIB_user="bob")[1])

    resource, password = "//primitive[@id='db']", "//nvpair[@name='password']"
    for outer in ("/cib", "//resources"):
        yield (f"a deny within a write within a deny of {outer}", same(['type="Dummy"']),
               seen(("deny", outer), ("write", resource), ("deny", password)))
    yield ("a read within a deny within a read within a deny", same(['type="Dummy"', "SECRET"]),
           seen(("deny", "/cib"), ("read", resource), ("deny", "//instance_attributes"), ("read", password)))
    yield "a permission with a relative XPath", same([]), seen(("read", "configuration"))


def switch_cases():
    def deletion(enabled, *sets):
        text = guarded(SECRET, ("read", "/cib"), enabled=enabled,
                       sets="".join(ruled("cluster_property_set", f"s{i}", {"enable-acl": value}, *more)
                                    for i, (value, *more) in enumerate(sets)))
        return as_bob(text, "-D", "-X", '<primitive id="db"/>')

    yield "enable-acl=false in a set whose rule has ended", same(4), deletion("true", ("false", ENDED))
    yield "enable-acl=true in a set whose rule has ended", same(0), deletion("false", ("true", ENDED))
    # [enable-acl-sets]
    yield "enable-acl=false in a second set", as_3_0(4, 0), deletion("true", ("false",))
    yield ("enable-acl=true in the set with the higher score", as_3_0(4, 0),
           deletion(None, ("true", "", 10), ("false", "", 1)))


def writing_cases():
    def app(role, inner=""):
        return primitive("app", meta={"target-role": role}, inner=inner)

    started = ("write", "//primitive[meta_attributes/nvpair[@name='target-role'][@value='Started']]")
    more = pairs("utilization", "u", {"cpu": 1})
    stopped = element("nvpair", id="app-m-target-role", name="target-role", value="Stopped")
    for was, what, words, outcomes in (
            ("Started", "a modification that adds a child", ("-M", "-X", app("Stopped", more)), same(0)),
            ("Started", "a replacement", ("-R", "-X", app("Stopped")), same(4)),
            ("Started", "a replacement of the role", ("-R", "-X", stopped), same(0)),
            ("Stopped", "a modification", ("-M", "-X", app("Started")), same(4)),
            ("Stopped", "a replacement", ("-R", "-X", app("Started")), same(0))):
        yield (f"write access to what is started: {what} of a resource that is {was}", outcomes,
               as_bob(guarded(app(was), ("read", "/cib"), started), *words))
    yield ("a write permission with a relative XPath", same(4),
           as_bob(guarded(SECRET, ("read", "/cib"), ("write", "./configuration")), "-D", "-X",
                  '<primitive id="db"/>'))
    yield ("a user switches access control on", same(0),
           as_bob(guarded(SECRET, ("read", "/cib"), enabled=None), "-M", "-o", "crm_config", "-X",
                  pairs("cluster_property_set", "cib-bootstrap-options", {"enable-acl": "true"})))


def request_cases():
    text = one_node(primitive("app") + primitive("db"))

    def status(*words):
        return lambda stack: stack.edit(text, *words)[0]

    for path, outcome in (("configuration", 105), ("./configuration/nodes", 105), (".", 105), ("cib", 105),
                          (".//nodes", 105), ("/cib[configuration]/status", 0), ("nodes|//nodes", 0)):
        yield f"a query for {path}", same(outcome), status("-Q", "-A", path)
    yield ("a deletion with a relative XPath", same(2), lambda stack: len(
        stack.edit(text, "-D", "-A", "configuration/resources/primitive")[1].findall(".//primitive")))
    for version, outcome in (('admin_epoch="99999999999"', 103), ('epoch="2147483648"', 103),
                             ('epoch="2147483647"', 0)):
        yield f"a change to {version}", same(outcome), status("-M", "-X", f"<cib {version}/>")
    ahead = ('<diff format="2"><version><source admin_epoch="0" epoch="7" num_updates="0"/>'
             '<target admin_epoch="0" epoch="8" num_updates="0"/></version></diff>')
    yield "a patch for a later version", same(1), status("--patch", "-X", ahead)
    for path, outcome in (("//primitive", ["app", "db"]), ("//primitive[@id='db']", ["db"])):
        yield (f"--no-children with --node-path, for {path}", same(outcome),
               lambda stack, path=path: stack.run(text, "cibadmin", "-Q", "-A", path, "--no-children",
                                                  "--node-path")[1].split())


def shadow_cases():
    text = one_node()
    yield ("crm_shadow --reset of a copy that is missing", as_3_0(0, 105),
           lambda stack: stack.run(text, "crm_shadow", "-b", "-f", "--reset", "missing-" + stack.name)[0])
    yield ("crm_shadow --create-empty while another copy is active", as_3_0(0, 64),
           lambda stack: stack.run(text, "crm_shadow", "-b", "-e", "new-" + stack.name, CIB_shadow="old")[0])


def list_cases():
    def replacements(stack):
        output = stack.run("", "crm_attribute", "--list-options=cluster", "--all", "--output-as=xml")[1]
        return {option.get("name"): successor.get("name")
                for option in ET.fromstring(output).iter("parameter")
                for successor in option.findall("deprecated/replaced-with")}

    renamed = {"stonith-" + end: "fencing-" + end
               for end in ("action", "enabled", "max-attempts", "timeout", "watchdog-timeout")}
    renamed.update({"fence-reaction": "fencing-reaction", "stop-orphan-actions": "cancel-removed-actions",
                    "stop-orphan-resources": "stop-removed-resources"})
    yield "the list of options names the replacements of 3.0.2", {NEW: {}, QUORATE: renamed}, replacements

    def given_up(stack):
        output = stack.run("", "crm_attribute", "--list-options=cluster", "--output-as=xml")[1]
        return {option.get("name") for option in ET.fromstring(output).findall(".//parameter[deprecated]")
                if option.find("deprecated/replaced-with") is None} - {"remove-after-stop"}

    marked = {"concurrent-fencing", "cluster-ipc-limit", "enable-startup-probes", "stop-removed-resources",
              "cancel-removed-actions"}
    yield "it marks what 3.0.2 deprecates", {NEW: {"concurrent-fencing"}, QUORATE: marked}, given_up


def main():
    groups = (option_cases, score_cases, node_cases, rule_cases, date_cases, reading_cases, switch_cases,
              writing_cases, request_cases, shadow_cases, list_cases)
    with tempfile.TemporaryDirectory() as folder:
        for name, outcomes, observe in (case for group in groups for case in group()):
            tap.equal(name, {stack: observe(Stack(stack, folder)) for stack in outcomes}, outcomes)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
