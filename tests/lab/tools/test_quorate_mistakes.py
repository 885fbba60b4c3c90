#!/usr/bin/env python3
# check: rest long-lab, 600 s
"""Misspells or drops each agent, unit and parameter of a site with real agents in turn, and applies the file
without any option. Each mistake must be refused, taken back or harmless, and none may leave a service down
(TAP)."""
import collections
import copy
import json
import time
import xml.etree.ElementTree as ET

from lib import cibs, tap
from lib.hosts import fenced, labtest, services
from lib.hosts import lab as L
from lib.tap import expect

NODES = ["node1", "node2", "node3"]
MONITOR_S = 3
UNIT = "[Service]\nType=notify\nNotifyAccess=all\nExecStart=/bin/sh -c 'systemd-notify --ready; sleep 1d'\n"


def real(name, agent, **parameters):
    operations = cibs.op(name, "monitor", f"{MONITOR_S}s") + cibs.op(name, "start", "0", timeout="15s")
    return cibs.primitive(name, agent, parameters, ops=operations)


RESOURCES = "".join([
    fenced.device("power", ipport=fenced.PORT_A, pcmk_host_list=" ".join(NODES)), fenced.LEDGER,
    cibs.group("shop",
               real("vip", "ocf:heartbeat:IPaddr2", ip=L.NET[0] + ".100", cidr_netmask=24, nic="eth0"),
               real("disk", "ocf:heartbeat:Filesystem", device="none", directory="/mnt", fstype="tmpfs"),
               real("link", "ocf:heartbeat:symlink", link="/srv/link", target="/etc"),
               real("app", "systemd:shop")),
    real("route", "ocf:heartbeat:Route", destination="192.0.2.0/24", device="lo"),
    real("worker", "ocf:heartbeat:anything", binfile="/usr/bin/tail", cmdline_options="-f /dev/null"),
    real("web", "ocf:heartbeat:apache", configfile="/etc/apache2/apache2.conf",
         statusurl="http://127.0.0.1/server-status"),
    cibs.clone("pings", real("ping", "ocf:pacemaker:ping", host_list="127.0.0.1", attempts=1, dampen="1s"))])
CONSTRAINTS = cibs.element("rsc_location", cibs.element(
    "rule", cibs.element("expression", id="no-pingd", attribute="pingd", operation="not_defined") +
    cibs.element("expression", id="low-pingd", attribute="pingd", operation="lt", value="1", type="integer"),
    id="cut-off", score="-INFINITY", **{"boolean-op": "or"}), id="connected", rsc="route")
DEFAULTS = cibs.element("rsc_defaults", cibs.pairs("meta_attributes", "sticky", {"resource-stickiness": 100}))


def misspelt(word):
    """A letter slips in before the last one. That makes no address of another host."""
    return word[:-1] + "x" + word[-1]


def mistakes():
    """A title, the id of an element, and its attribute that is misspelt; None: the element is dropped."""
    for primitive in ET.fromstring(f"<resources>{RESOURCES}</resources>").iter("primitive"):
        name = primitive.get("id")
        if name == "ledger":
            continue
        for attribute in sorted({"type", "provider"} & set(primitive.attrib)):
            yield f"{name}: its {attribute} is misspelt", name, attribute
        for pair in primitive.iterfind("instance_attributes/nvpair"):
            for what, attribute in (("misspelt", "name"), ("wrong", "value"), ("dropped", None)):
                yield f"{name}: {pair.get('name')} is {what}", pair.get("id"), attribute


class Mistakes(fenced.Fenced):
    def __init__(self, build):
        super().__init__(["ours+services"] * 3, build, "t-q-mistakes")
        self.one = self.c.hosts[0]
        self.good, self.counts = None, collections.Counter()
        for h in self.c.hosts:
            services.disable_at_boot(h)
            h.write("/etc/systemd/system/shop.service", UNIT)
            h.write("/etc/apache2/conf-enabled/lab.conf", f"ServerName {h.name}\n")

    def begin(self):
        self.start(RESOURCES, constraints=CONSTRAINTS, more=DEFAULTS)
        L.wait_until(lambda: not self.stopped(), 60, self.c.mon)
        self.good = ET.fromstring(self.one.out("quorate", "export"))

    def stopped(self):
        """By crm_mon, which does not share the command's judgement."""
        found = ET.fromstring(self.one.out("crm_mon", "--output-as=xml")).findall("resources//resource")
        works = {r.get("id") for r in found if (r.get("active"), r.get("failed")) == ("true", "false")}
        return sorted({r.get("id") for r in found} - works)

    def apply(self, cib, *options):
        self.one.write("/root/site.xml", ET.tostring(cib, encoding="unicode"))
        done = self.one.sh("quorate apply --yes --json /root/site.xml 2>/dev/null " + " ".join(options),
                           check=False, timeout=900)
        return json.loads(done.stdout)

    def outcome_of(self, result):
        if result["result"] == "done":
            time.sleep(MONITOR_S + 2)       # in which a monitor, and then pingd, must not take anything down
            self.c.wait_rest()
        if self.stopped():
            return "left down"
        if result["taken_back"] == "done":
            return "taken back"
        return {"refused": "refused", "done": "harmless"}.get(result["result"], result["result"])

    def repair(self):
        self.c.wait_complete(NODES, 120)
        self.apply(self.good, "--force", "--keep")
        self.one.run("crm_resource", "--cleanup")
        L.wait_until(lambda: not self.stopped(), 90, self.c.mon)
        self.c.wait_rest()

    def make(self, title, id_, attribute):
        cib, fencings = copy.deepcopy(self.good), len(self.a.requests)
        element = cib.find(f".//*[@id='{id_}']")
        if attribute:
            element.set(attribute, misspelt(element.get(attribute)))
        else:
            cib.find(f".//*[@id='{id_}']/..").remove(element)
        result = self.apply(cib)
        outcome = self.outcome_of(result)
        self.counts[outcome] += 1
        self.counts["with a fencing"] += len(self.a.requests) > fencings
        is_right = outcome in ("refused", "taken back", "harmless")
        tap.note([f"{title}: {outcome}"] + ([] if outcome == "harmless" else result["message"].splitlines()))
        if outcome not in ("refused", "taken back") or len(self.a.requests) > fencings:
            self.repair()
        return is_right

    def try_all(self, name):
        wrong = [one[0] for one in mistakes() if one[0].startswith(name + ":") and not self.make(*one)]
        tap.note(", ".join(f"{count} {outcome}" for outcome, count in self.counts.items()) + " so far")
        expect(not wrong, wrong)
        self.one_writer()

    def steps(self):
        names = dict.fromkeys(title.split(":")[0] for title, _, _ in mistakes())
        return [("three nodes run the site", self.begin),
                *((f"the mistakes of {name}", lambda name=name: self.try_all(name)) for name in names)]


if __name__ == "__main__":
    labtest.main(lambda args: Mistakes(args.build))
