#!/usr/bin/env python3
"""quorate export, plan, apply and undo, on a CIB in a file or in a lone CIB manager (TAP).
tests/lab/tools/test_quorate.py has them on a cluster."""
import bz2
import contextlib
import json
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import xml.etree.ElementTree as ET

from lib import cibs, tap, tree
from lib.cibs import changed, element, pairs, primitive
from lib.tap import expect

DONE, DIFFERS, REFUSED, BAD_FILE, NO_FILE = 0, 2, 3, 65, 66
STARS = "******"
SECRETS = ["Tr0ub4dor", "hunter2", "s3cr3t-url", "4711-pin", "hook-token", "in-a-comment"]


def monitored(name, agent=cibs.DUMMY, **more):
    return primitive(name, agent, ops=cibs.op(name, "monitor", "10s"), **more)


RESOURCES = "".join([
    "<!-- the old password was in-a-comment -->",
    cibs.group("web", monitored("vip", params={"fake": "10.0.0.1"}), monitored("site")),
    monitored("queue", params={"passwd": "Tr0ub4dor", "fake": "amqp://me:s3cr3t-url@host/"}),
    monitored("mail", params={"passwd": "hunter2"}), monitored("kept", params={"passwd": "lrm://"}),
    cibs.clone("db-clone", monitored("db", cibs.STATEFUL), promotable="true")])
ALERTS = element("alerts", element("alert", element("recipient", id="hook", value="https://h/hook-token"),
                                   id="pager", path="/bin/true"))
OPTIONS = {"stonith-enabled": "false", "dc-version": "2.1.5", "cluster-name": "one", "have-watchdog": "false",
           "cluster-infrastructure": "corosync", "last-lrm-refresh": "1", "db_REPL_INFO": "a|1"}


def attributes(node, **values):
    return pairs("instance_attributes", "nodes-" + node, cibs.hyphenated(values))


CIB = cibs.cib(["a", "b"], RESOURCES, cibs.order("queue", "mail"), OPTIONS, sections=ALERTS,
               node_inner={"a": attributes("a", master_db=1001, rack=1),
                           "b": attributes("b", master_db=1000)})


class Site:
    """A cluster at rest in a file, and a user with a home."""

    def __init__(self, folder, cib=CIB):
        self.folder = pathlib.Path(folder)
        self.cib = self.folder / "cib.xml"
        self.cib.write_text(cib)
        self.env = tree.environment({}, CIB_file=str(self.cib), HOME=folder)
        self.settle()

    def tool(self, *words):
        return subprocess.run(words, env=self.env, check=True, capture_output=True, text=True).stdout

    def settle(self):
        for _ in range(2):
            self.tool("crm_simulate", "-SQ", "-x", self.cib, "-O", self.cib)

    def replace(self, old, new):
        self.cib.write_text(changed(self.cib.read_text(), old, new))

    def configuration(self):
        return ET.canonicalize(self.tool("cibadmin", "-Q", "-o", "configuration"), with_comments=True)

    def run(self, *words, status=DONE, text=None):
        """Its output, which has no secret. Only a success may change the CIB."""
        before = self.cib.read_bytes()
        done = subprocess.run(["quorate", *map(str, words)], env=self.env, capture_output=True, text=True,
                              input=text or "")
        said = done.stdout + done.stderr
        expect(done.returncode == status, f"{words} ends with {done.returncode}:\n{said}")
        expect(not any(secret in said for secret in SECRETS), "a secret is shown:\n" + said)
        expect(self.cib.read_bytes() == before or (status == DONE and "--yes" in words), "it has written")
        return said if status != DONE else done.stdout

    def file(self, content, name="new.xml"):
        path = self.folder / name
        path.write_bytes(content if isinstance(content, bytes) else content.encode())
        return path

    def edited(self, *replacements, options=()):
        """The path of an export with each old text replaced by the new one after it."""
        text = self.run("export", *options)
        for old, new in zip(replacements[::2], replacements[1::2]):
            text = changed(text, old, new)
        return self.file(text)

    def without(self, *ids):
        cib = ET.fromstring(self.run("export"))
        for parent in list(cib.iter()):
            parent[:] = [child for child in parent if child.get("id") not in ids]
        return self.file(ET.tostring(cib))

    def plan(self, path, *options, status=DIFFERS):
        said = self.run("plan", path, "--json", *options, status=status)
        return json.JSONDecoder().raw_decode(said)[0]["plan"]

    def apply(self, path, *options):
        self.run("apply", path, "--yes", *options)
        self.settle()
        self.run("plan", path, *(option for option in options if option == "--nodes"))

    def refuses(self, words, *texts, status=REFUSED):
        said = self.run(*words, "--yes", status=status)
        expect(all(text in said for text in texts), f"{texts} is not in:\n{said}")

    def records(self):
        return list(self.folder.glob(".local/state/quorate/*"))


TESTS = []


def test(function):
    TESTS.append(function)


# ---- export ----

@test
def an_export_is_valid_and_has_placeholders(site):
    text = site.run("export")
    expect(text.count(STARS) == 4 and "lrm://" in text and "10.0.0.1" in text, text)
    expect(not any(word in text for word in [*list(OPTIONS)[1:], "master-db", "rack", "node_state"]), text)
    site.tool("crm_verify", "-x", site.file(text))


@test
def an_export_does_not_depend_on_the_order_of_attributes(site):
    before = site.run("export")
    site.replace('<primitive id="vip" class="ocf"', '<primitive class="ocf" id="vip"')
    expect(site.run("export") == before, site.run("export"))


# ---- what is left alone ----

def fail_over(site):
    """All that agents and daemons write into the configuration."""
    outdated = cibs.ban("db-clone", "a", id="drbd-fence-by-handler-r0-db-clone", role="Promoted")
    state = pairs("cluster_property_set", "SAPHanaSR", {"hana_site": "b"})
    for old, new in (('value="1001"', 'value="-1"'), ('value="1000"', 'value="1001"'), ("a|1", "b|2"),
                     ('value="2.1.5"', 'value="3.0.0"'), ('refresh" value="1"', 'refresh" value="2"'),
                     ("</constraints>", outdated + "</constraints>"),
                     ("</crm_config>", state + "</crm_config>")):
        site.replace(old, new)
    site.settle()


@test
def files_from_before_a_failover_plan_nothing(site):
    whole, exported, with_nodes = site.cib.read_text(), site.run("export"), site.run("export", "--nodes")
    section = site.tool("cibadmin", "-Q", "-o", "configuration")
    fail_over(site)
    expect(site.run("export") == exported and site.run("export", "--nodes") == with_nodes, site.run("export"))
    for text in (whole, exported, section):
        site.run("plan", site.file(text))
    site.run("plan", "--nodes", site.file(with_nodes))
    site.run("plan", "--nodes", site.file(whole))
    site.run("plan", "-", text=exported)
    site.run("plan", site.file(bz2.compress(whole.encode()), "pe-input-1.bz2"))


@test
def an_apply_changes_nothing_but_the_difference(site):
    path = site.edited("10.0.0.1", "10.0.0.2")
    fail_over(site)
    before = site.configuration()
    site.apply(path)
    expect(site.configuration() == changed(before, "10.0.0.1", "10.0.0.2"), site.configuration())


@test
def the_daemons_properties_outlast_their_set(site):
    site.apply(site.edited('id="cib-bootstrap-options"', 'id="mine"'))
    expect(all(f'name="{name}"' in site.configuration() for name in OPTIONS), site.configuration())


@test
def a_constraint_of_drbd_goes_with_its_resource(site):
    fail_over(site)
    site.apply(site.without("db-clone"))
    expect("drbd" not in site.configuration(), site.configuration())


@test
def a_property_that_is_no_option_is_named(site):
    typo = element("nvpair", id="typo", name="batch-limt", value="3")
    said = site.run("plan", site.edited("</cluster_property_set>", typo + "</cluster_property_set>"))
    expect("batch-limt is not applied" in said, said)


@test
def nodes_are_applied_only_on_request(site):
    path = site.edited('name="rack" value="1"', 'name="rack" value="2"', '<node id="1"', '<node id="7"',
                       options=["--nodes"])
    site.run("plan", path)
    site.run("plan", "--nodes", site.file(site.run("export"), "no-nodes.xml"))
    expect(site.plan(path, "--nodes")["differences"] == ["changed rack of node a from 1 to 2"], "another")
    site.apply(path, "--nodes")
    expect('value="1001"' in site.configuration(), site.configuration())
    site.refuses(["apply", "--nodes", site.edited('uname="b"', 'uname="c"', options=["--nodes"])], "node c")


RECORDS = {"sbd-watchdog-timeout": "5s", "sbd-has-disk": "false", "left-running-mail": "Started"}


def record(site, node, name, value):
    site.tool("crm_attribute", "-N", node, "-n", name, "-v", value)


@test
def what_the_daemons_record_of_a_node_is_left_alone(site):
    before = site.file(site.run("export", "--nodes"), "before.xml")
    for name, value in RECORDS.items():
        record(site, "a", name, value)
    expect(site.run("export", "--nodes") == before.read_text(), "a record is exported")
    site.run("plan", "--nodes", before)
    stale = "".join(element("nvpair", id=name, name=name, value="1") for name in [*RECORDS, "left-running-x"])
    site.apply(site.edited('name="rack" value="1"/>', 'name="rack" value="2"/>' + stale, options=["--nodes"]),
               "--nodes")
    undo = site.records()[0]
    undo.write_text(changed(undo.read_text(), '<element key="nvpair rack"', (
        '<element key="nvpair left-running-x"><to id="x" name="left-running-x" value="Started"/></element>'
        '<element key="nvpair rack"')))
    site.run("undo", "--yes")
    found = {pair.get("name"): pair.get("value")
             for pair in ET.fromstring(site.configuration()).findall("nodes/node[@uname='a']//nvpair")}
    expect(found == {"master-db": "1001", "rack": "1", **RECORDS}, found)


def with_option(site, name, value):
    return site.edited("</cluster_property_set>",
                       element("nvpair", id=name, name=name, value=value) + "</cluster_property_set>")


@test
def watchdog_fencing_is_refused_while_a_node_lacks_sbd(site):
    record(site, "a", "sbd-watchdog-timeout", "5s")
    for name in ("stonith-watchdog-timeout", "fencing-watchdog-timeout"):
        site.refuses(["apply", "--force", with_option(site, name, "10s")], "b has not reported", "assumed")
    site.plan(with_option(site, "stonith-watchdog-timeout", "0"))
    path = with_option(site, "stonith-watchdog-timeout", "10s")
    for value, text in (("none", "sbd does not run there"), ("20s", "SBD_WATCHDOG_TIMEOUT (20s)")):
        record(site, "b", "sbd-watchdog-timeout", value)
        site.refuses(["apply", "--force", path], text)
    record(site, "b", "sbd-watchdog-timeout", "assumed")
    site.apply(path)
    record(site, "b", "sbd-watchdog-timeout", "none")
    site.plan(site.edited("10.0.0.1", "10.0.0.2"))
    site.apply(site.without("stonith-watchdog-timeout"))
    site.refuses(["undo", "--force"], "sbd does not run there")


@test
def a_node_that_the_watchdog_does_not_cover_needs_no_sbd(site):
    record(site, "a", "sbd-watchdog-timeout", "5s")
    device = primitive("watchdog", "stonith:fence_watchdog", {"pcmk_host_list": "a"})
    site.tool("cibadmin", "--create", "--scope", "resources", "--xml-text", device)
    site.apply(with_option(site, "stonith-watchdog-timeout", "10s"))
    site.refuses(["apply", "--force", site.without("watchdog")], "b has not reported")


@test
def a_file_that_manages_a_service_again_has_the_guard_of_a_maintenance(site):
    plain = site.file(site.run("export"), "plain.xml")
    defaults = element("rsc_defaults", pairs("meta_attributes", "defaults", {"is-managed": "false"}))
    for words in (["crm_resource", "-r", "db-clone", "--meta", "-p", "is-managed", "-v", "false"],
                  ["cibadmin", "--create", "--scope", "configuration", "--xml-text", defaults]):
        site.tool(*words)
        site.tool("crm_resource", "-r", "db", "-p", "fake", "-v", "new")
        changes_too = site.file(changed(site.run("export"), 'name="is-managed" value="false"',
                                        'name="is-managed" value="true"'))
        site.refuses(["apply", "--force", changes_too], "The role of db")
        site.tool("crm_resource", "-r", "db", "-d", "fake")
        site.apply(plain)


# ---- placeholders ----

@test
def a_placeholder_follows_its_resource_and_not_its_id(site):
    site.apply(site.edited("queue-p-passwd", "x", "mail-p-passwd", "queue-p-passwd"))
    found = ET.fromstring(site.configuration())
    values = [found.find(f".//*[@id='{name}']//*[@name='passwd']").get("value") for name in ("queue", "mail")]
    expect(values == ["Tr0ub4dor", "hunter2"], values)


@test
def a_placeholder_outlasts_a_rename(site):
    site.apply(site.edited('"mail"', '"post"'))
    expect("hunter2" in site.configuration() and STARS not in site.configuration(), site.configuration())


@test
def a_placeholder_without_a_value_is_refused(site):
    for value in (STARS, "****", "amqp://me:****@host/"):
        new = primitive("new", params={"passwd": value})
        site.refuses(["apply", "--force", site.edited("</resources>", new + "</resources>")],
                     "passwd of primitive new")
    second = element("recipient", id="second", value=STARS)
    site.refuses(["apply", site.edited("</alert>", second + "</alert>")], "recipient second")


@test
def a_new_secret_is_applied_and_not_shown(site):
    path = site.edited(f'id="mail-p-passwd" name="passwd" value="{STARS}"',
                       'id="mail-p-passwd" name="passwd" value="4711-pin"')
    expect(site.plan(path)["differences"] == ["changed passwd of primitive mail: ****"], site.plan(path))
    site.apply(path)
    expect("4711-pin" in site.configuration(), site.configuration())


@test
def a_value_that_a_password_refers_to_is_not_shown(site):
    reference = element("instance_attributes", '<nvpair id-ref="lender-p-fake" name="passwd"/>', id="lent")
    both = primitive("lender", params={"fake": "4711-pin"}) + primitive("borrower", inner=reference)
    site.apply(site.edited("</resources>", both + "</resources>"))
    path = site.edited(f'id="lender-p-fake" name="fake" value="{STARS}"',
                       'id="lender-p-fake" name="fake" value="hunter2"')
    expect(site.plan(path)["differences"] == ["changed fake of primitive lender: ****"], site.plan(path))
    site.run("plan", site.edited())


@test
def a_password_that_is_no_xml_is_not_shown(site):
    for password in ("a<hunter2", "a&hunter2;"):
        path = site.edited(f'id="mail-p-passwd" name="passwd" value="{STARS}"',
                           f'id="mail-p-passwd" name="passwd" value="{password}"')
        expect("(line " in site.run("plan", path, status=BAD_FILE), "the line is not named")


# ---- the plan ----

@test
def a_plan_has_differences_then_new_advice_then_the_forecast(site):
    path = site.edited("10.0.0.1", "10.0.0.2", "</resources>", primitive("new") + "</resources>",
                       'id="site-monitor-10s"', 'id="site-monitor-10s" timeout="9s"')
    plan = site.plan(path)
    expect(plan["differences"] == [
        "changed fake of primitive vip from 10.0.0.1 to 10.0.0.2",
        "changed timeout of op site-monitor-10s from (unset) to 9s (in primitive site)",
        "added primitive new: class=ocf provider=pacemaker type=Dummy"], plan["differences"])
    expect(("no-monitor", "new") in [(a["id"], a["subject"]) for a in plan["advice"]], plan["advice"])
    expect({a["subject"] for a in plan["advice"]} <= {"new", "site"}, plan["advice"])
    said = site.run("plan", path, status=DIFFERS)
    expect(said.index("10.0.0.2") < said.index("no-monitor") < said.index("interrupted"), said)


@test
def a_new_order_is_a_difference_and_an_empty_set_is_none(site):
    cib = ET.fromstring(site.run("export"))
    resources = cib.find("configuration/resources")
    ET.SubElement(resources[1], "meta_attributes", id="empty")
    ET.SubElement(cib.find("configuration"), "rsc_defaults")
    clone = resources.find("clone")
    clone[:] = reversed(clone)      # its meta-attributes and its primitive
    site.run("plan", site.file(ET.tostring(cib)))
    resources[:] = reversed(resources)
    path = site.file(ET.tostring(cib))
    expect(site.plan(path)["differences"] == ["changed the order in resources"], site.plan(path))
    site.apply(path)


@test
def a_running_resource_is_stopped_before_it_is_deleted(site):
    plan = site.plan(site.without("queue", "queue-mail"))
    mail = next(service for service in plan["services"] if service["id"] == "mail")
    expect(len(plan["steps"]) == 2 and plan["steps"][0] == "stop queue", plan["steps"])
    expect(mail["interrupted"] == "yes" and mail["after"], mail)
    site.run("stop", "queue", "--yes")
    site.settle()
    expect(len(site.plan(site.without("queue", "queue-mail"))["steps"]) == 1, "a stopped resource is stopped")


@test
def a_resource_that_cannot_be_stopped_is_not_deleted(site):
    site.tool("crm_resource", "-r", "mail", "--meta", "-p", "is-managed", "-v", "false")
    site.refuses(["apply", site.without("mail", "queue-mail")], "mail")


@test
def a_file_that_leaves_a_service_down_is_refused(site):
    bans = cibs.ban("web", "a") + cibs.ban("web", "b")
    path = site.edited("</constraints>", bans + "</constraints>")
    site.refuses(["apply", path], "web")
    site.run("plan", path, status=REFUSED)
    site.apply(path, "--force")


@test
def a_file_without_resources_or_with_an_error_needs_force(site):
    site.refuses(["apply", site.edited('name="stonith-enabled" value="false"',
                                       'name="stonith-enabled" value="true"')], "scheduler finds an error")
    path = site.without("web", "queue", "mail", "kept", "db-clone", "queue-mail")
    site.refuses(["apply", path], "no resources")
    site.apply(path, "--force")


@test
def a_new_circle_of_orders_needs_force(site):
    path = site.edited("</constraints>", cibs.order("mail", "queue") + "</constraints>")
    site.refuses(["apply", path], "circle", "mail-queue", "queue-mail")
    site.apply(path, "--force")
    site.run("plan", site.edited("10.0.0.1", "10.0.0.2"), status=DIFFERS)


@test
def a_running_resource_gets_no_agent_that_is_missing(site):
    site.cib.write_text(site.cib.read_text().replace('uname="a"', f'uname="{socket.gethostname()}"'))
    site.settle()
    typo = ('type="Stateful"', 'type="Statefull"')
    site.refuses(["apply", site.edited(*typo)], "[agent-missing:db] predicts a failed start",
                 "--force overrides")
    site.run("stop", "db-clone", "--yes")
    site.settle()
    site.apply(site.edited(*typo))


@test
def a_maintenance_ends_only_alone_and_with_its_guard(site):
    plain, other = site.file(site.run("export"), "plain.xml"), site.edited("10.0.0.1", "10.0.0.2")
    for scope in (["web"], []):
        site.run("maintenance", "on", *scope, "--yes")
        site.refuses(["apply", "--force", other], "maintenance off")
        steps = json.loads(site.run("maintenance", "off", *scope, "--dry-run", "--json"))["plan"]["steps"]
        expect(site.plan(plain)["steps"][:len(steps)] == steps, site.plan(plain))
        undone = json.loads(site.run("undo", "--dry-run", "--json"))["plan"]["steps"]
        expect(undone[:len(steps)] == steps, undone)
        site.tool("cibadmin", "--delete", "--xpath", "//nvpair[starts-with(@name, 'maintenance')]")


# ---- resources that change their parent, and new ones ----

def regrouped(site, *tops, constraints=""):
    """An export in which each (tag, id, members...) takes its members, by their ids or as XML. Without a tag
    they stand alone. A parent that is left without members goes."""
    cib = ET.fromstring(site.run("export"))
    resources = cib.find("configuration/resources")
    for tag, name, *members in tops:
        found = [ET.fromstring(m) if "<" in m else resources.find(f".//*[@id='{m}']") for m in members]
        for parent in list(resources.iter()):
            parent[:] = [child for child in parent if child not in found]
        resources[:] = [r for r in resources if r.tag == "primitive" or r.find(".//primitive") is not None]
        (ET.SubElement(resources, tag, id=name) if tag else resources).extend(found)
    cib.find("configuration/constraints").extend(ET.fromstring(f"<all>{constraints}</all>"))
    return site.file(ET.tostring(cib))


def forecast(plan):
    return {service["id"]: service["text"] for service in plan["services"] if service["text"]}


def nowhere(name):
    return cibs.ban(name, "a") + cibs.ban(name, "b")


def node_of(site, name):
    return site.tool("crm_resource", "--locate", "-Q", "-r", name).strip()


def keep_in_place(site):
    sticky = pairs("meta_attributes", "defaults", {"resource-stickiness": "100"})
    site.replace("</configuration>", element("rsc_defaults", sticky) + "</configuration>")


@test
def a_regrouping_that_moves_nothing_forecasts_nothing(site):
    keep_in_place(site)
    site.run("pin", "kept", node_of(site, "web"), "--yes")
    site.settle()
    for top in (("group", "www", "vip", "site"), (None, None, "vip", "site"), ("group", "one", "kept"),
                ("group", "web", "vip", "site", "kept"), (None, None, "site")):
        plan = site.plan(regrouped(site, top))
        expect(not forecast(plan) and all(s["before"] == s["after"] != [] for s in plan["services"]), plan)
    plan = site.plan(site.edited('"db-clone"', '"pg-clone"'))
    expect(not forecast(plan), forecast(plan))


@test
def a_regrouping_forecasts_what_it_starts_moves_and_deletes(site):
    keep_in_place(site)
    here = node_of(site, "web")
    there = "b" if here == "a" else "a"
    site.run("pin", "kept", there, "--yes")
    site.settle()
    site.run("clear", "kept", "--yes")
    cib = ET.parse(regrouped(site, ("group", "www", "vip"))).getroot()
    cib.find(".//resources").remove(cib.find(".//group[@id='web']"))
    for path, wanted in (
            (lambda: regrouped(site, ("clone", "all", "kept")), {"all": f"starts on {here}"}),
            (lambda: regrouped(site, ("group", "web", "vip", "site", "kept")),
             {"web": f"{there} -> {here} in part, interrupted"}),
            (lambda: site.file(ET.tostring(cib)), {"site": f"stops on {here}, deleted"})):
        said = forecast(site.plan(path()))
        expect(said == wanted, said)


@test
def a_regrouping_that_leaves_a_service_down_is_refused(site):
    for top in (("group", "www", "vip", "site"), ("group", "one", "kept"), ("clone", "all", "kept")):
        site.refuses(["apply", regrouped(site, top, constraints=nowhere(top[1]))],
                     f"{top[1]} would stay down", "1 service stays down")
    site.refuses(["apply", regrouped(site, (None, None, "vip", "site"), constraints=nowhere("site"))],
                 "site would stay down")
    path = regrouped(site, ("group", "web", "vip", monitored("new"), "site"), constraints=nowhere("site"))
    site.refuses(["apply", path], "web would stay down")


@test
def a_new_resource_that_cannot_run_is_shown_and_replaces_none(site):
    path = regrouped(site, (None, None, monitored("new")), constraints=nowhere("new"))
    expect(forecast(site.plan(path)).get("new", "").startswith("stays down: "), site.plan(path))
    expect("1 service stays down" in site.plan(path)["text"], site.plan(path)["text"])
    path = site.edited('"kept"', '"held"', "</constraints>", nowhere("held") + "</constraints>")
    site.refuses(["apply", path], "held would not start", "kept")
    site.apply(path, "--force")
    expect(not forecast(site.plan(site.edited("</resources>", primitive(
        "off", meta={"target-role": "Stopped"}) + "</resources>"))), "an old or a disabled one is shown")


@test
def a_disabled_member_may_not_be_put_before_running_ones(site):
    off = monitored("off", meta={"target-role": "Stopped"})
    site.run("stop", "kept", "--yes")
    site.settle()
    for members in ((off, "vip", "site"), ("vip", off, "site"), ("kept", "vip", "site")):
        site.refuses(["apply", regrouped(site, ("group", "web", *members))], "web would stay down")
    site.apply(regrouped(site, ("group", "web", "vip", "site", off)))
    site.run("stop", "vip", "--yes")


# ---- files ----

@test
def bad_files_get_a_clear_error(site):
    good = site.run("export")
    cases = {"": "is empty", " \n": "is empty", good[:len(good) // 2]: "incomplete",
             "grop a b": "no XML",
             "<resources/>": "no whole configuration", "<cib/>": "no <configuration>",
             "<configuration/>": "not valid", good + good: "no XML",
             changed(good, "<resources>\n", "<resources>\n<<<<<<< HEAD\n"): "merge conflict",
             changed(good, "constraints>", "constrains>"): "not valid",
             changed(good, 'id="site"', 'id="vip"'): "vip",
             changed(good, 'then="mail"', 'then="male"'): "male",
             changed(good, 'type="Stateful"', 'typ="Stateful"'): "new.xml:"}
    for text, reason in cases.items():
        site.refuses(["apply", "--force", site.file(text)], reason, status=BAD_FILE)
    site.refuses(["apply", site.folder / "absent.xml"], "No such file", status=NO_FILE)


@test
def files_of_other_systems_mean_the_same(site):
    text = site.run("export")
    for content in (text.replace("\n", "\r\n").encode(), text.encode("utf-8-sig"), text.encode("utf-16"),
                    text.replace("<resources>", "<resources><!-- mine -->").encode()):
        site.run("plan", site.file(content))


@test
def an_older_schema_is_upgraded(site):
    former = element("nvpair", id="old", name="default-resource-stickiness", value="77")
    path = site.edited("pacemaker-3.9", "pacemaker-1.2", "</cluster_property_set>",
                       former + "</cluster_property_set>")
    cib = ET.parse(path).getroot()
    cib[0].remove(cib[0].find("alerts"))
    for root in (cib, cib[0]):
        lines = site.plan(site.file(ET.tostring(root)))["differences"]
        expect("added resource-stickiness of rsc_defaults: 77" in lines, lines)


@test
def a_file_that_needs_a_newer_schema_is_refused(site):
    preference = cibs.location("db-clone", "a", 5, role="Promoted")
    path = site.edited("</constraints>", preference + "</constraints>")
    site.replace("pacemaker-3.9", "pacemaker-3.2")
    site.refuses(["apply", "--force", path], "pacemaker-3.2")


# ---- undo ----

@test
def undo_takes_back_each_subcommand(site):
    site.run("pin", "mail", "a", "--yes")
    site.settle()
    for words in (["stop", "web"], ["standby", "b"], ["ban", "web", "a"], ["clear", "mail"],
                  ["apply", site.without("queue", "queue-mail", "pager")]):
        before = site.configuration()
        site.run(*words, "--yes")
        site.settle()
        expect(site.configuration() != before, f"{words} has changed nothing")
        expect(f"quorate {words[0]}" in site.run("undo", "--yes"), "the change is not named")
        site.settle()
        expect(site.configuration() == before, f"after {words}:\n{site.configuration()}")
        expect(not site.records() and "no change" in site.run("undo", "--yes"), "the record is left")


@test
def undo_keeps_other_changes_and_refuses_after_its_own(site):
    site.run("standby", "b", "--yes")
    site.replace('value="1000"', 'value="999"')
    site.run("undo", "--yes")
    expect("standby" not in site.configuration() and "999" in site.configuration(), site.configuration())
    site.apply(site.edited("10.0.0.1", "10.0.0.2"))
    site.replace("10.0.0.2", "10.0.0.3")
    site.refuses(["undo", "--force"], "changed since", "fake of primitive vip")


@test
def undo_does_not_delete_what_others_now_refer_to(site):
    site.apply(site.edited("</resources>", primitive("new") + "</resources>"))
    site.replace("</constraints>", cibs.order("new", "web") + "</constraints>")
    site.refuses(["undo", "--force"], "new")


@test
def the_record_is_private_and_of_one_cib_and_one_person(site):
    with contextlib.ExitStack() as restore:
        restore.callback(os.umask, os.umask(0))
        site.apply(site.without("mail", "queue-mail"))
    [record] = site.records()
    modes = [path.stat().st_mode & 0o777 for path in (record, record.parent)]
    expect(modes == [0o600, 0o700] and "Tr0ub4dor" not in record.read_text(), modes)
    own = site.env
    for other in ({"CIB_file": str(site.file(site.cib.read_text(), "copy.xml"))}, {"SUDO_USER": "colleague"}):
        site.env = {**own, **other}
        expect("no change" in site.run("undo", "--yes"), other)
    site.env = own
    record.write_text(record.read_text()[:-20])
    site.refuses(["undo"], "damaged", status=BAD_FILE)


# ---- beside a CIB manager without a cluster, in namespaces of their own ----

def undo_refuses_a_record_that_cannot_be_removed(site):
    site.run("stop", "mail", "--yes")
    site.settle()
    [record] = site.records()
    site.tool("mount", "--bind", "-o", "ro", record.parent, record.parent)
    try:
        site.run("stop", "kept", "--yes")
        site.refuses(["undo"], "cannot be removed", status=BAD_FILE)
    finally:
        site.tool("umount", record.parent)
    site.settle()
    site.tool("mount", "--bind", record, record)    # it can be written, but neither replaced nor removed
    try:
        site.run("start", "kept", "--yes")
    finally:
        site.tool("umount", record)
    site.refuses(["undo"], "cannot be used", status=BAD_FILE)


def wait_until(condition, process):
    while not condition():
        expect(process.poll() is None, f"{process.args} has ended")
        time.sleep(0.02)


@contextlib.contextmanager
def started(site, *words):
    with subprocess.Popen(words, env=site.env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True) as process:
        try:
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def served(site):
    del site.env["CIB_file"]
    os.mkdir("/run/cib")
    site.tool("chown", "hacluster:haclient", "/run/cib")
    cib = ET.parse(site.cib).getroot()
    cib.attrib.update({"admin_epoch": "1", "dc-uuid": "1"})
    with started(site, "pacemaker-based", "-s", "-r", "/run/cib") as manager:
        query = ["cibadmin", "-Q"]
        wait_until(lambda: subprocess.run(query, env=site.env, capture_output=True).returncode == 0, manager)
        site.tool("cibadmin", "--replace", "-x", site.file(ET.tostring(cib)))
        yield


def come_to_rest(site):
    """In the place of the DC."""
    site.cib.write_text(site.tool("cibadmin", "-Q"))
    site.settle()
    cib = ET.parse(site.cib)
    configured = {resource.get("id") for resource in cib.iter("primitive")}
    for histories in cib.iter("lrm_resources"):
        histories[:] = [h for h in histories if h.get("id") in configured]
    status = site.file(ET.tostring(cib.find("status")), "status.xml")
    site.tool("cibadmin", "--replace", "-o", "status", "-x", status)


def with_colleague(site, words, resource, value):
    """The exit status and the output, if a parameter is set between the two writes."""
    with started(site, "quorate", *words, "--yes", "--force") as command:
        wait_until(lambda: "held-by-quorate" in site.configuration(), command)
        site.tool("crm_resource", "-r", resource, "-p", "fake", "-v", value)
        while command.poll() is None:
            come_to_rest(site)
        expect("held-by-quorate" not in site.configuration(), site.configuration())
        come_to_rest(site)
        return command.returncode, command.stdout.read()


def a_change_between_two_writes_is_not_overwritten(site):
    with served(site):
        for resource, value in (("vip", "10.0.0.3"), ("kept", "precious")):
            path = site.edited('"kept"', '"held"', 'value="10.0.0.', 'value="10.0.1.')
            status, said = with_colleague(site, ["apply", path], resource, value)
            expect(status == REFUSED and f"primitive {resource}" in said, said)
            expect(value in site.configuration(), site.configuration())
        path = site.edited('"kept"', '"held"', 'value="10.0.0.', 'value="10.0.1.')
        status, said = with_colleague(site, ["apply", path], "site", "unrelated")
        expect(status == DONE, said)
        expect(all(text in site.configuration() for text in ("unrelated", "10.0.1.")), site.configuration())
        status, said = with_colleague(site, ["undo"], "vip", "10.0.0.4")
        expect(status == REFUSED and "10.0.0.4" in site.configuration(), said)


def undo_reaches_behind_a_cleanup(site):
    site.tool("crm_simulate", "-SQ", "-x", site.cib, "-O", site.cib, "-i", "kept_monitor_10000@a=7")
    site.settle()
    with served(site):
        site.run("pin", "web", node_of(site, "web"), "--yes")
        expect("quorate pin" in site.run("undo", "--dry-run"), "the pin is not recorded")
        # No controller is there to erase the failure.
        (site.folder / "crm_resource").symlink_to("/bin/true")
        beside_it = shutil.copy(tree.named("quorate"), site.folder)
        with started(site, beside_it, "cleanup", "kept", "--yes", "--timeout", "1s") as command:
            said = command.stdout.read()
        expect("Timed out" in said, said)
        expect("quorate pin" in site.run("undo", "--dry-run"), "the cleanup has replaced the record")


def run_in_private(function):
    name = function.__name__
    done = subprocess.run([tree.source("tests/interop/private.sh"), sys.executable, __file__, name],
                          capture_output=True, text=True)
    if done.returncode == 77:
        tap.skip(name.replace("_", " "), "needs namespaces")
    else:
        tap.run_step(name.replace("_", " "), lambda: expect(done.returncode == 0, done.stdout + done.stderr))


def run(function):
    with tempfile.TemporaryDirectory() as folder:
        function(Site(folder))


if __name__ == "__main__":
    if len(sys.argv) > 1 and "PRIVATE_DIR" in os.environ:
        sys.exit(run(globals()[sys.argv[1]]))
    run_in_private(a_change_between_two_writes_is_not_overwritten)
    run_in_private(undo_reaches_behind_a_cleanup)
    run_in_private(undo_refuses_a_record_that_cannot_be_removed)
    for test_function in TESTS:
        tap.run_step(test_function.__name__.replace("_", " "), lambda f=test_function: run(f))
    sys.exit(tap.finish())
