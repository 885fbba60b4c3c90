#!/usr/bin/env python3
"""cibadmin --upgrade --force gives the same file and exit status as that of Pacemaker 3.0, to the byte, and
names what it drops. Compares generated configurations, or the files given as arguments. Speaks TAP."""

import argparse
import difflib
import random
import re
import subprocess
import sys
import tempfile

from lib import tap, tree, upstream

NAMES = ["a", "a", "b", "restart-type", "can_fail", "role_after_failure", "remove-after-stop"]
NAMES += ["stonith-action", "transition-delay", "crmd-transition-delay", "crmd-integration-timeout"]
NAMES += ["crmd-finalization-timeout"]
SCORES = [None, None, None, "0", "5", "-5", "+7", "2000000", "INFINITY", "+INFINITY", "-INFINITY"]


class Configuration:
    """A random configuration of schema 3.9 with all that schema 4.0 takes away."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.count = 0
        self.ids = {}

    def chance(self, share):
        return self.random.random() < share

    def some(self, make, least, most):
        return "".join(make() for _ in range(self.random.randint(least, most)))

    def known(self, kind):
        return self.random.choice(self.ids[kind])

    def element(self, tag, body="", family=None, **attributes):
        """Attributes are shuffled: their order must be kept, too."""
        self.count += 1
        attributes.setdefault("id", "%s%d" % (tag[0], self.count))
        self.ids.setdefault(family or tag, []).append(attributes["id"])
        pairs = [(name.strip("_").replace("_", "-"), v) for name, v in attributes.items() if v is not None]
        self.random.shuffle(pairs)
        comment = "<!-- %d -->" % self.count if self.chance(0.1) else ""
        return "%s<%s%s>%s</%s>" % (comment, tag, "".join(' %s="%s"' % p for p in pairs), body, tag)

    def reference(self, tag):
        return '<%s id-ref="%s"/>' % (tag, self.known(tag)) if tag in self.ids and self.chance(0.25) else ""

    def pair(self):
        name = self.random.choice(NAMES)
        if "nvpair" in self.ids and self.chance(0.1):
            return '<nvpair id-ref="%s" name="%s"/>' % (self.known("nvpair"), name)
        value = self.random.choice([None, "", "1", "poweroff", "it's"])
        return self.reference("nvpair") or self.element("nvpair", name=name, value=value)

    def pairs(self, tag):
        return self.reference(tag) or self.element(
            tag,
            (self.rule() if self.chance(0.15) else "") + self.some(self.pair, 0, 3),
            score=self.random.choice(SCORES),
        )

    def sets(self):
        tags = ["meta_attributes", "instance_attributes"]
        return self.some(lambda: self.pairs(self.random.choice(tags)), 0, 2)

    def condition(self):
        if self.chance(0.2):
            return self.rule()
        if self.chance(0.2):
            return self.element("date_expression", self.element("date_spec", moon="1"), operation="date_spec")
        return self.element("expression", attribute="a", operation="defined")

    def rule(self):
        return self.reference("rule") or self.element("rule", self.some(self.condition, 1, 2), score="1")

    def agent(self):
        return {"class_": self.random.choice(["lsb"] * 4 + ["nagios", "upstart"]), "type": "t"}

    def primitive(self, kind="resource"):
        agent = {"template": self.known("template")} if self.chance(0.2) else self.agent()
        body = self.sets()
        if self.chance(0.3):
            body += self.reference("operations") or self.element(
                "operations", self.element("op", self.sets(), name="monitor", interval="1")
            )
        return self.element("primitive", body, kind, **agent)

    def group(self):
        return self.element("group", self.sets() + self.some(self.primitive, 1, 2), "resource")

    def clone(self):
        body = self.sets() + self.random.choice([self.primitive, self.group])()
        return self.element(self.random.choice(["clone", "master"]), body, "resource")

    def bundle(self):
        engine = '<%s masters="1" image="i"/>' % self.random.choice(["docker", "podman", "rkt"])
        return self.element("bundle", engine + self.primitive("bundled") + self.sets(), "resource")

    def resource(self):
        return self.random.choice([self.primitive, self.primitive, self.group, self.clone, self.bundle])()

    def resource_set(self):
        members = self.some(lambda: '<resource_ref id="%s"/>' % self.known("resource"), 1, 3)
        return self.reference("resource_set") or self.element("resource_set", members)

    def lifetime(self):
        return "<lifetime>%s</lifetime>" % self.some(self.rule, 1, 2) if self.chance(0.4) else ""

    def constraint(self):
        tag, own, subjects = self.random.choice(
            [
                ("rsc_location", {"node": "n1", "score": "3"}, ["rsc"]),
                ("rsc_location", {}, ["rsc"]),
                ("rsc_order", {}, ["first", "then"]),
                ("rsc_colocation", {"score": "3"}, ["rsc", "with_rsc"]),
            ]
        )
        sets = self.some(self.resource_set, 1, 2) if self.chance(0.3) else ""
        own.update({} if sets else {name: self.known("resource") for name in subjects})
        if tag != "rsc_location":
            return self.element(tag, self.lifetime() + sets, **own)
        rules = "" if "node" in own else self.some(self.rule, 1, 3)
        return self.element(tag, sets + rules + self.lifetime(), **own)

    def permission(self):
        wanted = ("resource", "nvpair", "rule", "rsc_location", "meta_attributes")
        kinds = [kind for kind in wanted if kind in self.ids]
        return self.element("acl_permission", kind="read", reference=self.known(self.random.choice(kinds)))

    def level(self):
        index = self.random.choice(["1", "9", "10"])
        return self.element("fencing-level", index=index, target="n1", devices="d")

    def node(self):
        kind = self.random.choice([None, "member", "ping"])
        return self.element("node", self.pairs("utilization"), uname="n%d" % self.count, type=kind)

    def status(self):
        history = '<lrm_resource id="%s"/>' % self.known("resource")
        return (
            '<node_state id="1"><transient_attributes id="1"><instance_attributes id="status-1">'
            '<nvpair id="status-1-a" name="a" value="1"/>%s</instance_attributes></transient_attributes>'
            '<lrm id="1"><lrm_resources>%s</lrm_resources></lrm></node_state>'
        ) % ('<nvpair id="status-1-b" name="b"/>' if self.chance(0.3) else "", history)

    def text(self):
        options = self.some(lambda: self.pairs("cluster_property_set"), 0, 2)
        pairs = self.some(self.pair, 0, 4)
        options += self.element("cluster_property_set", pairs, id="cib-bootstrap-options")
        template = self.element("template", self.sets(), **self.agent())
        sections = [
            ("crm_config", options),
            ("nodes", self.some(self.node, 0, 2)),
            ("resources", template + self.some(self.resource, 1, 4)),
            ("constraints", self.some(self.constraint, 0, 5)),
            ("op_defaults", self.pairs("meta_attributes")),
            ("rsc_defaults", self.pairs("meta_attributes")),
            ("fencing-topology", self.some(self.level, 0, 2)),
            ("tags", self.element("tag", '<obj_ref id="%s"/>' % self.known("resource"))),
            ("acls", self.element("acl_role", self.some(self.permission, 0, 4))),
        ]
        self.random.shuffle(sections)  # so that references point forwards, too
        body = "".join("<%s>%s</%s>" % (name, text, name) for name, text in sections)
        return (
            '<cib crm_feature_set="3.20.0" validate-with="pacemaker-%s" epoch="5" num_updates="3" '
            'admin_epoch="1"><configuration>%s</configuration><status>%s</status></cib>'
        ) % (self.random.choice(["3.9", "3.10"]), body, self.status())


def upgrade(command, text):
    with tempfile.NamedTemporaryFile("w", suffix=".xml") as file:
        file.write(text)
        file.flush()
        environment = tree.environment(CIB_file=file.name)
        words = command + ["--upgrade", "--force"]
        done = subprocess.run(words, env=environment, capture_output=True, text=True)
        with open(file.name) as result:
            # Quorate writes an apostrophe in a file as Pacemaker 2.1.5 does
            return "exit status %d\n%s" % (done.returncode, result.read().replace("&apos;", "'")), done.stderr


def lost_in_silence(before, after, warnings):
    pattern = r'<(?:primitive|template|group|clone|master|bundle|fencing-level|rsc_order)\b[^>]* id="([^"]*)"'
    lost = set(re.findall(pattern, before)) - set(re.findall(pattern, after))
    return ["no warning names " + name for name in sorted(lost) if name not in re.split(r"[\s:,]+", warnings)]


def compare(text):
    """The faults, and whether schema 4.0 was reached."""
    expected, _ = upgrade(upstream.command("cibadmin", "trixie"), text)
    found, warnings = upgrade([tree.named("cibadmin")], text)
    faults = list(difflib.unified_diff(expected.split("\n"), found.split("\n"), "upstream", "Quorate", n=2))
    faults += warnings.splitlines()[:3] if faults else []
    return faults + lost_in_silence(text, found, warnings), 'validate-with="pacemaker-4.0"' in expected


def of_pacemaker_3_0(path):
    with open(path) as file:
        text = re.sub(r'(<cib\b[^>]*?) crm_feature_set="[^"]*"', r"\1", file.read(), count=1)
    return re.sub(r"<cib\b", '<cib crm_feature_set="3.20.0"', text, count=1)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("files", nargs="*")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--seeds", type=int, default=25)
    options = parser.parse_args()
    upstream.root("trixie")
    cases = [(path, of_pacemaker_3_0(path)) for path in options.files] or [
        ("seed %d" % seed, Configuration(seed).text())
        for seed in range(options.seed, options.seed + options.seeds)
    ]
    reached = 0
    for name, text in cases:
        faults, upgraded = compare(text)
        reached += upgraded
        tap.empty(name, [line.rstrip() for line in faults[:24] + faults[24:][-3:]])
    tap.report("most cases reach schema 4.0 (%d)" % reached, 2 * reached > len(cases))
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
