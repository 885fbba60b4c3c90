#!/usr/bin/env python3
# check: rest long-lab, 60 s
"""The page Configuration has all that a schema allows and no secret, and its diagram has only what the
constraints mean. In a real browser (TAP)."""
import itertools
import xml.etree.ElementTree as ET

from lib import cibs, tap
from lib.cibs import colocation, element, order, pairs, primitive
from lib.hosts import labtest, web
from lib.hosts.web_charts import same
from lib.sched.small import DB, THREE, cluster, dummy
from lib.tap import expect

RNG = "{http://relaxng.org/ns/structure/1.0}"
# What the cluster writes into the root, and no administrator configures
NOT_SETTINGS = {"admin_epoch", "epoch", "num_updates", "crm_feature_set", "have-quorum", "dc-uuid",
                "cib-last-written", "update-origin", "update-client", "update-user", "execution-date"}
# The arrows that run through a box, and the pairs of arrows that end at one point
CONFUSED = """[...document.querySelectorAll('.graph svg')].flatMap(svg => {
    const boxes = [...svg.querySelectorAll('.box rect')].map(rect => rect.getBBox()), ends = new Set();
    return [...svg.querySelectorAll('.arrow')].filter(arrow => {
        const path = arrow.querySelector('path'), length = path.getTotalLength();
        const points = Array.from({length: 200}, (_, i) => path.getPointAtLength(length * i / 199));
        const before = ends.size;
        [points[0], points[199]].forEach(({x, y}) => ends.add(Math.round(x) + ' ' + Math.round(y)));
        return ends.size < before + 2 || points.some(({x, y}) => boxes.some(box =>
            x > box.x && x < box.x + box.width && y > box.y && y < box.y + box.height));
    }).map(arrow => arrow.querySelector('title').textContent);
})"""


class Everything:
    """A CIB with each element of a schema in each place where it may stand, and with each of its attributes.
    Every value is another one. It is not valid, since it has all alternatives at once."""

    def __init__(self, schema):
        grammar = ET.fromstring(schema)
        self.defines = {define.get("name"): define for define in grammar.iter(RNG + "define")}
        self.numbers, self.places, top = itertools.count(), set(), ET.Element("top")
        self.add(grammar.find(RNG + "start"), top, ["", ""])
        self.cib = top[0]
        self.cib.remove(self.cib.find("status"))

    def add(self, pattern, parent, path):
        for part in pattern:
            name = part.get("name")
            if part.tag == RNG + "ref":
                self.add(self.defines[name], parent, path)
            elif part.tag == RNG + "attribute" and name:
                parent.set(name, "v%dx" % next(self.numbers))
            elif part.tag == RNG + "element" and name and (*path[-2:], part) not in self.places:
                self.places.add((*path[-2:], part))
                self.add(part, ET.SubElement(parent, name), [*path, name])
            elif part.tag not in (RNG + "attribute", RNG + "element"):
                self.add(part, parent, path)


def in_set(name, *members, **more):
    references = "".join(element("resource_ref", id=one) for one in members)
    return element("resource_set", references, id=name, **more)


class Configuration(web.OnFile):
    def read(self, cib, ready=".listing"):
        self.given(cib, "#configuration")
        self.browser.wait("document.querySelector(%r)" % ready, "the configuration")

    def whole_schema(self, version):
        b = self.browser
        cib = Everything(self.one.out("cat", "/usr/share/pacemaker/pacemaker-%s.rng" % version)).cib
        cib.attrib = {name: value for name, value in cib.items() if name not in NOT_SETTINGS}
        for recipient in cib.iter("recipient"):
            recipient.set("value", "********")        # it is masked
        cib.set("validate-with", "none")
        wanted = [(one.tag, name, value) for one in cib.iter() for name, value in one.items()]
        tap.note("%d attributes of %d elements" % (len(wanted), len(list(cib.iter()))))
        expect({"port-mapping", "date_spec", "acl_permission"} <= {tag for tag, _, _ in wanted}, "too few")
        cib.attrib.update({"admin_epoch": "0", "epoch": "1", "num_updates": "0"})
        ET.SubElement(cib, "status")
        self.read(ET.tostring(cib, encoding="unicode"))
        b.script("document.querySelector('.tools [type=checkbox]')?.click()")
        b.script("document.querySelectorAll('main details').forEach(e => { e.open = true; })")
        b.wait("[...document.querySelectorAll('main details')].every(e => e.children.length > 1)", "all")
        text = b.script("[...document.querySelectorAll('.listing')].map(e => e.innerText).join()")
        same(sorted({"%s/@%s" % (tag, name) for tag, name, value in wanted if value not in text}), [])
        # one without attributes shows by what it holds, or by its name
        same([one.tag for one in cib.find("configuration").iter()
              if not one.keys() and len(one) == 0 and one.tag not in text], [])

    def labels(self):
        stop = element("op", pairs("meta_attributes", "stop-m", {"timeout": "777s", "on-fail": "block"}),
                       id="deep-stop", name="stop", interval="0")
        rule = element("rule", element("expression", id="e1", attribute="site", operation="eq", value="fake",
                                       value_source="param") +
                       element("expression", id="e2", attribute="kernel", operation="gt", value="5.9",
                               type="version"), id="r", score="10", boolean_op="or")
        box = cibs.bundle("shop", '<podman image="shop:1"/><network ip-range-start="10.77.0.150">'
                          '<port-mapping id="port" port="8443"/></network><storage>'
                          '<storage-mapping id="data" source-dir="/srv/shop" target-dir="/www"/></storage>')
        resources = (primitive("deep", inner=pairs("utilization", "u", {"cpu": 2}) +
                               element("operations", stop + cibs.op("deep", "monitor", "30s"), id="shared")) +
                     primitive("second", params={"fake": "x"}, inner='<operations id-ref="shared"/>') + box)
        self.read(cluster(THREE, resources, element("rsc_location", rule, id="where", rsc="deep"),
                          sections='<tags><tag id="payroll"><obj_ref id="deep"/></tag></tags>'))
        for width in 1300, 360:
            self.browser.look(width, 2000)
            self.picture("configuration-%d" % width)
        text = "".join(self.texts(".listing"))
        for words in ("utilizationcpu=2", "stopinterval=0meta_attributestimeout=777son-fail=block",
                      "site eq fakevalue-source=paramorkernel gt 5.9type=version", "id=shared",
                      "id-ref=shared", "port-mappingport=8443", "payrolltagdeep"):
            expect(words in text, "%r is not in %r" % (words, text))
        expect("deep-stop" not in text, "an id that nothing refers to is shown")

    def secrets(self):
        values = {"fake": "mysqladmin -uroot -pHIDDEN1 ping", "options": "user=svc%HIDDEN2",
                  "cmd": "ipmitool -U a -P HIDDEN3", "pw": "HIDDEN4", "port": "5432"}
        nested = element("op", pairs("instance_attributes", "o", {"password": "HIDDEN5"}), id="o1",
                         name="stop", interval="0")
        alert = element("alert", pairs("instance_attributes", "al", {"password": "HIDDEN6"}) +
                        element("recipient", id="to", value="HIDDEN7@example.org"), id="a", path="/a")
        self.read(cluster(THREE, primitive("forms", params=values, ops=nested),
                          sections=element("alerts", alert)))
        self.wait_in(".advice", "forms")
        page = self.browser.script("document.documentElement.outerHTML")
        expect("HIDDEN" not in page and "port=5432" in self.browser.text("main"), self.browser.said())

    def arrows(self, constraints, more=""):
        resources = DB + "".join(map(dummy, "a1 a2 a3 a4 b1 b2 c1 c2 c3 d1 d2".split()))
        self.read(cluster(THREE, resources, constraints, sections=more), ".graph")
        return sorted(title.rsplit(" (", 1)[0] for title in self.texts(".arrow title"))

    def meanings(self):
        found = self.arrows(
            order("a1", "a2", then_action="stop") + colocation("b1", "b2", "1000000") +
            colocation("c1", "db-clone", "-50", with_rsc_role="Unpromoted") +
            order("db-clone", "c2", first_action="promote") +
            colocation("d1", "d2", node_attribute="rack") + order("a3", "a4", kind="Optional"))
        self.picture("diagram-meanings")
        same(found, ["a2: stop after start a1", "a4: ideally after a3", "b1: with b2",
                     "c1: rather not with unpromoted db-clone", "c2: promote after promote db-clone",
                     "d1: with (by rack) d2"])

    def sets(self):
        found = self.arrows(
            element("rsc_colocation", in_set("s1", "a1", "a2", "a3"), id="apart", score="-INFINITY") +
            element("rsc_colocation", in_set("s2", "b1", "b2", ordering="listed"), id="x", score="INFINITY") +
            element("rsc_order", in_set("s3", "c1", "c2", sequential="false", require_all="false") +
                    in_set("s4", "c3"), id="any") + order("both", "a4") + colocation("d1", "d2", "0"),
            '<tags><tag id="both"><obj_ref id="d1"/><obj_ref id="d2"/></tag></tags>')
        self.picture("diagram-sets")
        same(found, ["a2: not with a1", "a3: not with a1", "a3: not with a2", "a4: after d1", "a4: after d2",
                     "b1: with b2"])
        same(self.texts(".graph p:not(.key)"), ["Not drawn, but listed below: any and d1-with-d2."])

    def cycles(self):
        ring = order("a1", "a2") + order("a2", "a3") + order("a3", "a4") + order("a4", "a1")
        found = self.arrows(ring + order("a1", "a3") + order("b1", "b2") + order("b2", "b1") +
                            colocation("b2", "b1") + order("c1", "d1") + colocation("d2", "c1") +
                            order("c2", "d1", kind="Serialize") + colocation("d2", "c2", "-INFINITY"))
        self.picture("diagram-cycles")
        same(len(found), 11)
        same(self.browser.script(CONFUSED), [])

    def steps(self):
        return [
            ("a host with quorate-web", self.start),
            *(("each element and attribute of schema %s is on the page" % version,
               lambda version=version: self.whole_schema(version)) for version in ("3.10", "4.0")),
            ("nested settings stand under their names", self.labels),
            ("no known form of a secret is on the page", self.secrets),
            ("the diagram has actions, roles and scores as the scheduler reads them", self.meanings),
            ("it draws sets and tags likewise, or leaves them to the list", self.sets),
            ("no arrow hides another or runs through a box, also in a cycle", self.cycles),
        ]


if __name__ == "__main__":
    labtest.main(lambda args: Configuration(args, "t-webconf"), web.parser())
