"""Rewrites a cluster state as a cluster of Pacemaker 3.0 would have it, so that both versions read it alike.

Pacemaker 3.0 has dropped syntax that Quorate keeps, and always applies four changed meanings that Quorate
applies only to a CIB of such a cluster (doc/differences.md)."""

import xml.etree.ElementTree as ET

FEATURE_SET = "3.20.0"
TASKS = ("monitor", "start", "stop", "promote", "demote", "migrate_to", "migrate_from")

# (name, path of the elements, test of one): these are left out
DROPPED = [
    ("lifetime", ".//lifetime", None),
    ("fail count without operation", ".//transient_attributes//nvpair",
     lambda e: e.get("name", "").startswith(("fail-count-", "last-failure-")) and "#" not in e.get("name")),
    ("negative rc-code", ".//lrm_rsc_op", lambda e: e.get("rc-code", "").startswith("-")),
    ("history of another task", ".//lrm_rsc_op", lambda e: e.get("operation") not in TASKS),
    ("restart-type", ".//nvpair[@name='restart-type']", None),
    ("role_after_failure", ".//nvpair[@name='role_after_failure']", None),
    ("remove-after-stop", ".//nvpair[@name='remove-after-stop']", None),
    ("probe_complete", ".//nvpair[@name='probe_complete']", None),
    ("instance_attributes as defaults", ".//rsc_defaults/instance_attributes", None),
    ("#role", ".//expression[@attribute='#role']", None),
    ("several rules", ".//rsc_location/rule[2]", None),
]  # fmt: skip

# (name, path of the elements, attribute, new value or None to leave it out)
CHANGED = [
    ("poweroff", ".//nvpair[@name='stonith-action'][@value='poweroff']", "value", "off"),
    ("ping node", ".//node[@type='ping']", "type", "member"),
    ("upstart", ".//*[@class='upstart']", "class", "systemd"),
    ("nagios", ".//*[@class='nagios']", "class", "lsb"),
    ("moon", ".//date_spec", "moon", None),
    ("defined with a value", ".//expression[@operation='defined']", "value", None),
    ("defined with a value", ".//expression[@operation='not_defined']", "value", None),
    ("name beside id-ref", ".//nvpair[@id-ref]", "name", None),
    ("value beside id-ref", ".//nvpair[@id-ref]", "value", None),
    *(("instance numbers", ".//constraints/*", side + "-instance", None)
      for side in ("rsc", "with-rsc", "first", "then")),
]  # fmt: skip


def drop_elements(cib):
    for name, path, test in DROPPED:
        while doomed := [e for e in cib.findall(path) if test is None or test(e)]:
            parents = {child: parent for parent in cib.iter() for child in parent}
            for e in doomed:
                parents[e].remove(e)
            yield name


def change_attributes(cib):
    for name, path, attribute, value in CHANGED:
        for e in cib.findall(path):
            if attribute not in e.attrib:
                continue
            if value is None:
                del e.attrib[attribute]
            else:
                e.set(attribute, value)
            yield name


def change_containers(cib):
    for e in cib.findall(".//bundle/rkt"):
        e.tag = "podman"
        yield "rkt"
    for e in cib.findall(".//bundle/*[@masters]"):
        e.set("promoted-max", e.attrib.pop("masters"))
        yield "masters"


def drop_empty_groups(cib):
    for resources in cib.findall("configuration/resources"):
        for top in list(resources):
            if any(group.find("primitive") is None for group in top.iter("group")):
                resources.remove(top)
                yield "empty group"


def modernise(cib):
    """Changes the CIB in place; returns the names of the old syntax that it had."""
    cib.set("crm_feature_set", FEATURE_SET)
    for state in cib.findall("status/node_state[@uname]"):
        for entry in state.iter("lrm_rsc_op"):
            entry.attrib.setdefault("on_node", state.get("uname"))
    steps = (drop_elements, change_attributes, change_containers, drop_empty_groups)
    return sorted({name for step in steps for name in step(cib)})


def modern_text(text):
    """The text of the rewritten CIB, and the names of the old syntax that it had."""
    cib = ET.fromstring(text)
    old_syntax = modernise(cib)
    return ET.tostring(cib, "unicode") + "\n", old_syntax
