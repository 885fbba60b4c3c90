#!/usr/bin/env python3
"""quorate-check-nodes tells what may run on each node and how each is fenced, as the daemons would (TAP)."""
import bz2
import json
import subprocess
import sys

from lib import cibs, tap, tree
from lib.check_nodes import cib, read
from lib.cibs import ban, changed, clone, colocation, element, group, location, order, pairs, primitive

NEVER = "-INFINITY"
APP, POWER = "ocf:test:App", "stonith:fence_not_installed"


def cluster(resources, constraints="", options=None, **more):
    return cibs.cib(["a", "b"], resources, constraints, options, **more)


def rule(name, score, attribute, operation, value=None):
    test = element("expression", id=name + "-e", attribute=attribute, operation=operation, value=value)
    return element("rule", test, id=name + "-r", score=score)


def ruled(rsc, *test):
    return element("rsc_location", rule(rsc, NEVER, *test), id=rsc + "-l", rsc=rsc)


def by_pattern(pattern, node):
    return location(None, node, NEVER, id="by-pattern", rsc_pattern=pattern)


def tagged(rsc):
    return element("tags", element("tag", element("obj_ref", id=rsc), id="tag"))


def levels(*devices, **target):
    return element("fencing-topology", "".join(
        element("fencing-level", id=f"level-{index}", index=index, devices=names, **target)
        for index, names in enumerate(devices, 1)))


def resource(known, node, name="app"):
    return next((r for r in known.nodes[node].resources if r.id == name), None)


# ---- where a resource may run ----

def placements():
    """Name, the nodes on which app may run, and the CIB."""
    app, other = primitive("app", APP), primitive("other", APP)
    db = clone("dbs", primitive("db", APP), promotable="true")
    site = {name: pairs("instance_attributes", name + "-n", {"site": "east"}) for name in "ab"}
    yield "without constraints", "ab", cluster(app)
    yield "by colocation", "a", cluster(app + other, ban("other", "b") + colocation("app", "other"))
    yield "by its group", "a", cluster(group("g", other, app), ban("other", "b"))
    yield "by a pattern", "a", cluster(app, by_pattern("^ap", "b"))
    yield "by a tag", "a", cluster(app, ban("tag", "b"), sections=tagged("app"))
    yield "by #kind", "", cluster(app, ruled("app", "#kind", "ne", "remote"))
    yield "by exclusive discovery", "a", cluster(app, location("app", "a", 0, resource_discovery="exclusive"))
    yield "in an opt-in cluster", "b", cluster(app, location("app", "b", 0), {"symmetric-cluster": "false"})
    yield "with a partner that prefers one", "ab", cluster(
        app + other, location("other", "a", "INFINITY") + colocation("app", "other"))
    yield "apart from another", "ab", cluster(app + other, colocation("app", "other", NEVER))
    yield "with a banned dependent", "ab", cluster(
        app + other, ban("other", "b") + colocation("other", "app"))
    yield "with a promoted instance", "a", cluster(
        app + db, ban("dbs", "b", role="Promoted") + colocation("app", "dbs", with_rsc_role="Promoted"))
    yield "with an unpromoted instance", "ab", cluster(
        app + db, colocation("app", "dbs", with_rsc_role="Unpromoted"))
    yield "at its partner's site", "ab", cluster(
        app + other, ban("other", "b") + colocation("app", "other", node_attribute="site"), node_inner=site)
    yield "by an attribute in the status", "b", cluster(
        app, ruled("app", "pingd", "not_defined"), transient={"b": {"pingd": "1"}})
    yield "disabled, in maintenance and without a ticket", "ab", cluster(
        primitive("app", APP, meta={"target-role": "Stopped", "is-managed": "false"}),
        element("rsc_ticket", id="t", rsc="app", ticket="t"), {"maintenance-mode": "true"})
    yield "after failures, a standby and a loss", "ab", cluster(
        primitive("app", APP, meta={"migration-threshold": "1"}), states={"b": cibs.LOST}, have_quorum=0,
        transient={"a": {"standby": "on", "fail-count-app#start_0": "INFINITY"}})


def check_placements():
    for name, wanted, text in placements():
        known = read(text)
        tap.equal("where it may run: " + name,
                  ("".join(node for node in known.nodes if resource(known, node)), "app" in known.unplaced),
                  (wanted, not wanted))
    racks = {name: pairs("instance_attributes", name + "-n", {"rack": name}) for name in "ab"}
    for name, rules, wanted in (("a transient", ruled("app", "pingd", "not_defined"), ["app"]),
                                ("a permanent", ruled("app", "rack", "eq", "a"), [])):
        known = read(cluster(primitive("app", APP), rules, node_inner=racks, transient={"b": {"pingd": "1"}}))
        tap.equal(f"what is not checked where {name} attribute keeps it off",
                  [node.kept_off for node in known.nodes.values()], [wanted, []])
    for value in ("stop", "PANIC"):
        tap.equal("fence-reaction=" + value,
                  read(cluster("", options={"fence-reaction": value})).panics_when_fenced, value != "stop")
    resources = primitive("app", APP) + primitive("far", cibs.REMOTE)
    known = read(cluster(resources, ruled("app", "#kind", "ne", "remote")), ["far", "c", "A"])
    tap.equal("named nodes: a remote one, a new one, and one in another case",
              {name: (node.is_remote, [r.id for r in node.resources]) for name, node in known.nodes.items()},
              {"A": (False, ["far"]), "b": (False, ["far"]), "c": (False, ["far"]), "far": (True, ["app"])})


def check_parameters():
    own = element("instance_attributes", rule("on-b", 0, "#uname", "eq", "b") +
                  element("nvpair", id="on-b-nic", name="nic", value="eth1"), id="on-b", score=10)
    app = primitive("app", APP, {"nic": "eth0", "text": "&quot;\\&#10;ü"}, inner=own,
                    ops=cibs.op("app", "start", timeout="90s"))
    known = read(cluster(clone("apps", app, promotable="true", notify="true")))
    tap.equal("a rule chooses the parameters", [resource(known, node).parameters for node in "ab"],
              [{"nic": nic, "text": '"\\\nü'} for nic in ("eth0", "eth1")])
    wanted = {"OCF_RESKEY_nic": "eth1", "OCF_RESOURCE_INSTANCE": "app", "OCF_RESKEY_CRM_meta_on_node": "b",
              "OCF_RESKEY_CRM_meta_timeout": "90000", "OCF_RESKEY_CRM_meta_notify": "true",
              "OCF_RESKEY_CRM_meta_master_max": "1", "OCF_RESKEY_crm_feature_set": cibs.FEATURE_SET}
    tap.equal("the environment is that of a start",
              {name: resource(known, "b").environment.get(name) for name in wanted}, wanted)
    tap.equal("it can be sent as JSON", cib.from_json(json.loads(json.dumps(cib.to_json(known)))), known)

    members = primitive("before", APP), primitive("fs", "ocf:test:Filesystem"), primitive("app", APP)
    known = read(cluster(group("g", *members) + primitive("later", APP) + primitive("apart", APP),
                         order("g", "later") + order("before", "apart")))
    tap.equal("what starts after storage", {r.id: r.after_storage for r in known.nodes["a"].resources},
              {"before": "", "fs": "", "app": "fs", "later": "fs", "apart": ""})


def check_secrets():
    values = {"password": "20481632", "api_key": "/xK9+pQzz", "url": "https://me:hush@host/", "user": "admin",
              "passwd_script": "/bin/tell", "kept": "lrm://"}
    known = read(cluster(primitive("app", APP, values) + primitive("power", POWER, values)))
    for secrets in resource(known, "a").secrets, known.nodes["a"].devices[0].secrets:
        tap.equal("secrets are named in each form that the daemons mask",
                  (set(secrets.texts) - {"/bin/tell", "%2Fbin%2Ftell", "tell"}, list(secrets.files),
                   secrets.from_script),
                  ({"20481632", "/xK9+pQzz", "%2FxK9%2BpQzz", "pQzz", "hush"}, ["kept"], True))


# ---- fencing ----

def check_reach():
    devices = "".join(primitive("f" + node, POWER, {"pcmk_host_list": node}) for node in "ab")
    for name, constraint in {"nothing": "", "a ban": ban("fa", "b"), "a tag": ban("tag", "b"),
                             "a pattern": by_pattern("^fa$", "b"),
                             "a score of -100": location("fa", "b", -100)}.items():
        text = cluster(devices, constraint, sections=tagged("fa"))
        known = read(text)
        advice = subprocess.run([tree.program("tools/crm_verify"), "-V", "-X", text], capture_output=True,
                                text=True, check=False).stdout
        tap.equal(f"{name} keeps a's device off b",
                  (known.nodes["a"].fencing.is_possible, "fa" in [d.id for d in known.nodes["b"].devices],
                   "UNCLEAN" not in advice, known.nodes["b"].fencing.is_possible),
                  (not constraint, not constraint, not constraint, True))
    options = {"stonith-watchdog-timeout": "10s"}
    fencing = read(cluster("", options=options)).nodes["a"].fencing
    tap.equal("a watchdog is enough", (fencing.is_possible, fencing.by_watchdog), (True, True))
    node = read(cluster(devices, options={**options, "stonith-enabled": "false"})).nodes["a"]
    tap.equal("fencing is off", (node.fencing.is_possible, node.devices), (False, []))


def check_plan():
    values = {"pcmk_host_map": "a:1;b:2", "password": "one", "pcmk_off_timeout": "25s", "pcmk_delay_max": "5"}
    devices = primitive("pdu", POWER, values) + primitive("san", POWER, meta={"provides": "unfencing"})
    text = cluster(devices + primitive("app", APP), "", {"stonith-action": "off", "stonith-timeout": "2min"},
                   sections=levels("san,typo", "pdu", target_pattern="^a$"))
    known = read(text)
    fencing = known.nodes["a"].fencing
    tap.equal("the cluster's action, timeout and levels", (fencing.action, fencing.timeout_s, fencing.levels),
              ("off", 120, [["san", "typo"], ["pdu"]]))
    tap.equal("each device's part", [(s.device, s.nodes, s.is_listed, s.timeout_s, s.delay_s, s.cuts_storage,
                                      s.has_metadata) for s in fencing.steps],
              [("pdu", ["b"], True, 25, 5, False, False), ("san", ["b"], False, 120, 0, True, False)])
    own = cluster(primitive("pdu", POWER, {"pcmk_reboot_action": "off"}))
    tap.equal("a device's own action", read(own).nodes["a"].fencing.steps[0].action, "off")
    tap.equal("the agent's input", [(q.target, q.input) for q in known.nodes["b"].devices[0].questions],
              [("a", "action=status\nnodename=a\nport=1\npassword=one\n")])
    question = read(changed(text, '"one"', '"one&#10;port=2"')).nodes["b"].devices[0].questions[0]
    tap.equal("a line break leaves it none", (question.input, question.refusal),
              ("", "The fence agent's parameter password has a line break"))
    for old, new in [("a:1", "a:3"), ('"one"', '"two"'), ("san,typo", "san"), ("2min", "1min"),
                     ('value="off"', 'value="reboot"')]:
        tap.report(f"the digest changes with {old}",
                   read(changed(text, old, new)).nodes["a"].fencing.digest != fencing.digest)
    tap.equal("but not with another resource or node",
              read(changed(text, '"app"', '"web"'), ["c"]).nodes["a"].fencing.digest, fencing.digest)


# ---- files ----

def check_files():
    text = cluster(primitive("app", APP))
    known = read(text)
    tap.equal("a compressed file", read(bz2.compress(text.encode()), name="pe-input-1.bz2"), known)
    tap.equal("UTF-16", read(text.encode("utf-16")), known)
    old = read(changed(text, "pacemaker-3.9", "pacemaker-1.2"))
    tap.equal("an old schema", (old.schema, old.nodes), ("pacemaker-1.2", known.nodes))
    for name, content in {"empty.xml": "", "cut.xml": text[:200], "part.xml": "<resources/>",
                          "plain.bz2": text}.items():
        try:
            said = read(content, name=name)
        except cib.Unreadable as error:
            said = error
        tap.report(f"{name} is refused by name", isinstance(said, cib.Unreadable) and name in str(said), said)


def main():
    for check in check_placements, check_parameters, check_secrets, check_reach, check_plan, check_files:
        check()
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
