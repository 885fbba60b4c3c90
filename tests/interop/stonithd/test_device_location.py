#!/usr/bin/env python3
"""Location constraints decide which of the CIB's fence devices a node may use. Quorate's fencer registers the
same devices as those of Debian 12 and 13, for each way to name a device, in a symmetric and in an opt-in
cluster. Where these two disagree, either is right. Speaks TAP."""
import contextlib
import os
import subprocess
import sys

from lib import tap, tree, upstream
from lib.hosts import lab as L
from lib.tap import expect, run_steps
from fencers import PRIVATE, RELEASES, corosync, prepare

AGENT = 'class="stonith" type="fence_dummy"'
DEVICE = '<primitive id="{d}" %s/>' % AGENT
GROUP = '<group id="{d}-g">%s</group>' % DEVICE
CLONE = '<clone id="{d}-c">%s</clone>' % DEVICE
SECOND = '<group id="{d}-g"><primitive id="{d}-first" %s/>%s</group>' % (AGENT, DEVICE)
CLONED_GROUP = '<clone id="{d}-c">%s</clone>' % GROUP
INHERITING = ('<group id="{d}-g"><instance_attributes id="{d}-i"><nvpair id="{d}-i1" name="pcmk_host_list" '
              'value="far"/></instance_attributes>%s</group>' % DEVICE)
DERIVED = '<template id="{d}-t" %s/><primitive id="{d}" template="{d}-t"/>' % AGENT
WITH_RACK = ('<primitive id="{d}" %s><instance_attributes id="{d}-i"><nvpair id="{d}-i1" name="rack" '
             'value="7"/></instance_attributes><meta_attributes id="{d}-m"><nvpair id="{d}-m1" name="place" '
             'value="7"/></meta_attributes></primitive>' % AGENT)
HERE_IS = 'attribute="#uname" operation="eq" value="near"'


def at(rsc, score="{score}", suffix=""):
    return '<rsc_location id="{d}-l%s" rsc="%s" node="near" score="%s"/>' % (suffix, rsc, score)


def ruled(about, expression):
    return ('<rsc_location id="{d}-l" %s><rule id="{d}-r" score="{score}"><expression id="{d}-e" %s/></rule>'
            '</rsc_location>' % (about, expression))


def in_set(rsc):
    return ('<rsc_location id="{d}-l" node="near" score="{score}"><resource_set id="{d}-s">'
            '<resource_ref id="%s"/></resource_set></rsc_location>' % rsc)


def matching(pattern):
    return '<rsc_location id="{d}-l" rsc-pattern="%s" node="near" score="{score}"/>' % pattern


# name: (resources, constraints, the member of the tag {d}-tag)
FORMS = {
    "plain": (DEVICE, at("{d}"), None),
    "group": (GROUP, at("{d}-g"), None),
    "member": (GROUP, at("{d}"), None),
    "second": (SECOND, at("{d}-g"), None),
    "clone": (CLONE, at("{d}-c"), None),
    "instance": (CLONE, at("{d}"), None),
    "cloned-group": (CLONED_GROUP, at("{d}-c"), None),
    "group-of-clone": (CLONED_GROUP, at("{d}-g"), None),
    "member-against-group": (GROUP, at("{d}") + at("{d}-g", "{opposite}", "2"), None),
    "group-against-member": (GROUP, at("{d}-g") + at("{d}", "{opposite}", "2"), None),
    "instance-against-clone": (CLONE, at("{d}") + at("{d}-c", "{opposite}", "2"), None),
    "inherited": (INHERITING, at("{d}"), None),
    "template": (DERIVED, at("{d}-t"), None),
    "tag": (DEVICE, at("{d}-tag"), "{d}"),
    "tagged-clone": (CLONE, at("{d}-tag"), "{d}-c"),
    "set": (DEVICE, in_set("{d}"), None),
    "tag-in-set": (DEVICE, in_set("{d}-tag"), "{d}"),
    "template-in-set": (DERIVED, in_set("{d}-t"), None),
    "pattern": (DEVICE, matching("^{d}$"), None),
    "pattern-of-group": (GROUP, matching("^{d}-g$"), None),
    "pattern-of-member": (GROUP, matching("^{d}$"), None),
    "rule": (DEVICE, ruled('rsc="{d}"', HERE_IS), None),
    "shared-rule": (DEVICE + '<primitive id="{d}-other" %s/>' % AGENT, ruled('rsc="{d}-other"', HERE_IS) +
                    '<rsc_location id="{d}-l2" rsc="{d}"><rule id-ref="{d}-r"/></rsc_location>', None),
    "rack": (DEVICE, ruled('rsc-pattern="^(rack)-{sign}$"', 'attribute="%1" operation="defined"'), None),
    "parameter": (WITH_RACK, ruled('rsc="{d}"', 'attribute="rack" operation="eq" value="rack" '
                                   'value-source="param"'), None),
    "meta": (WITH_RACK, ruled('rsc="{d}"', 'attribute="rack" operation="eq" value="place" '
                              'value-source="meta"'), None),
}
SIGNS = {"for": (10, -5), "against": (-10, 5)}      # the score, and a smaller one that contradicts it
CIB = """<cib validate-with="pacemaker-3.9" admin_epoch="%d" epoch="1" num_updates="0"><configuration>
<crm_config><cluster_property_set id="options">
<nvpair id="symmetric" name="symmetric-cluster" value="%s"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="near"><instance_attributes id="near-i"><nvpair id="near-i1" name="rack" value="7"/>
</instance_attributes></node></nodes>
<resources>%s</resources><constraints>%s</constraints><tags>%s</tags></configuration><status/></cib>"""
LAST = "last"       # a device that is registered after all others


def cib(epoch, symmetric):
    resources, constraints, tags = [], [], []
    for name, (resource, constraint, tagged) in FORMS.items():
        for sign, (score, opposite) in SIGNS.items():
            words = {"d": name + "-" + sign, "sign": sign, "score": score, "opposite": opposite}
            resources.append(resource.format(**words))
            constraints.append(constraint.format(**words))
            if tagged:
                tags.append(('<tag id="{d}-tag"><obj_ref id="%s"/></tag>' % tagged).format(**words))
    resources.append(DEVICE.format(d=LAST))
    constraints.append(at(LAST, "1").format(d=LAST))
    return CIB % (epoch, symmetric, *map("\n".join, (resources, constraints, tags)))


@contextlib.contextmanager
def daemon(*command):
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.terminate()


def registered(fencer):
    def devices(*option):
        """Upstream calls a cloned device by its first instance."""
        return set(L.run(tree.named("stonith_admin"), *option).stdout.replace(":0", "").split())

    with daemon(*fencer):
        L.wait_until(lambda: LAST in devices("-L"), 30, "the devices of " + fencer[-1])
        names = {name + "-" + sign for name in FORMS for sign in SIGNS}
        return names & devices("-L") | {name + " with its target" for name in names & devices("-l", "far")}


def inside():
    """Prints the differences; the exit status."""
    found = []
    os.environ["PCMK_schema_directory"] = tree.SCHEMAS
    L.run("cp", tree.source("agents/fence/fence_dummy"), "/usr/sbin")
    os.makedirs("/var/lib/pacemaker/cib")
    fencers = [[tree.named("pacemaker-fenced")]]
    fencers += [upstream.command("pacemaker-fenced", release) for release in RELEASES]
    with corosync(), daemon(tree.named("pacemaker-based"), "-s"):
        L.wait_until(lambda: L.run(tree.named("cibadmin"), "-Q"), 30, "the CIB manager")
        for epoch, symmetric in enumerate(("true", "false"), 1):
            L.run(tree.named("cibadmin"), "-R", "-p", input=cib(epoch, symmetric))
            ours, old, new = (registered(fencer) for fencer in fencers)
            print("symmetric-cluster=%s: %d devices; the upstream releases disagree on: %s" %
                  (symmetric, len(ours), " ".join(sorted(old ^ new))))
            found += ["symmetric-cluster=%s: %s" % (symmetric, what) for what in
                      ["Quorate lacks " + d for d in sorted((old & new) - ours)] +
                      ["only Quorate has " + d for d in sorted(ours - old - new)]]
    print(*found, sep="\n")
    return 1 if found else 0


def compare():
    done = L.run(*PRIVATE, sys.executable, os.path.abspath(__file__), "--inside", check=False, timeout=1200)
    expect(done.returncode == 0, done.stdout)
    tap.note(done.stdout.strip())


def main():
    if sys.argv[1:] == ["--inside"]:
        return inside()
    prepare()
    return run_steps([("the same devices as upstream's fencers", compare)])


if __name__ == "__main__":
    sys.exit(main())
