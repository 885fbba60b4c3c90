#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""In a browser, each page of a cluster with 1,000 resources puts what matters first and folds the rest (TAP).
It notes the processor time of the web view for the first page and for one change."""
import time

from lib import cibs, tap
from lib.hosts import browser as B
from lib.hosts import labtest, web
from lib.hosts import lab as L
from lib.tap import expect

CLONES, GROUPS, PINNED = 40, 220, 200
MOST_PIXELS = 3 * 850
AGENT = """#!/bin/sh
case $1 in
start) echo on >/run/light-$OCF_RESOURCE_INSTANCE ;;
stop) : >/run/light-$OCF_RESOURCE_INSTANCE ;;
monitor) [ -s /run/light-$OCF_RESOURCE_INSTANCE ] || exit 7 ;;
meta-data) echo '<resource-agent name="Light"><version>1.1</version><parameters/></resource-agent>' ;;
esac
"""
USED = "for p in $(pidof quorate-web quorate-web-feed); do cat /proc/$p/task/*/schedstat; done"


def light(name, monitored=True):
    return cibs.primitive(name, "ocf:lab:Light", ops=cibs.op(name, "monitor", "1h") if monitored else "")


def configuration():
    """The clones have no monitor, which is worth an advice. Three services can run on node2 alone."""
    resources = [cibs.clone("net%d-clone" % n, light("net%d" % n, False)) for n in range(CLONES)]
    resources += [cibs.group("g%d" % n, *(light("g%d-%d" % (n, k)) for k in range(3))) for n in range(GROUPS)]
    resources += [light("p%d" % n) for n in range(1000 - 3 * CLONES - 3 * GROUPS)]
    constraints = [cibs.order("g%d" % n, "p%d" % n) for n in range(PINNED)]
    constraints += [cibs.location("p%d" % n, node, "-INFINITY") for n in (210, 211,
                                                                          212) for node in ("node1", "node3")]
    return cibs.configuration("".join(resources), "".join(constraints))


class Large(web.Web):
    def __init__(self, args):
        super().__init__(args.build, "t-web-large")
        self.pictures = args.pictures

    def settle(self):
        L.wait_until(self.c.idle, 300, "the cluster to rest", interval=2)
        self.c.wait_rest(300)

    def load(self):
        self.start()
        for host in self.c.hosts:
            host.write("/usr/lib/ocf/resource.d/lab/Light", AGENT, 0o755)
        self.one.write("/root/large.xml", configuration())
        self.one.run("cibadmin", "-M", "-c", "-o", "configuration", "-x", "/root/large.xml")
        self.settle()

    def seconds_until(self, work, condition):
        def used():
            return sum(int(line.split()[0]) for line in self.one.sh(USED).stdout.splitlines()) / 1e9

        before = used()
        work()
        self.browser.wait(condition, condition, 120)
        return used() - before

    def page(self, name, selector):
        self.browser.wait("document.querySelector(%r)" % selector, name, 120)
        self.picture(name)
        height = self.browser.script("document.documentElement.scrollHeight")
        expect(name == "now" or height <= MOST_PIXELS, "%s has %d pixels" % (name, height))
        return self.browser.text("main")

    def now(self):
        self.browser = B.Browser(self.lab)
        self.browser.look(1300, 850)
        first = self.seconds_until(lambda: self.open_page(self.one),
                                   "document.body.innerText.includes('g219')")
        node = self.two.out("crm_resource", "--locate", "-Q", "-r", "p5").strip()
        change = self.seconds_until(lambda: self.two.run("crm_resource", "--fail", "-r", "p5", "-N", node),
                                    "document.body.innerText.includes('as failed')")
        tap.note("the first page took %.2f processor seconds, and a change %.2f" % (first, change))
        expect("asyncmon" not in self.page("now", ".notes li"), self.browser.text(".notes"))
        self.settle()

    def what_if(self):
        self.browser.press("2")
        self.page("what-if", ".rehearsal")
        first = self.browser.text(".notes li")
        expect(first.endswith("p210, p211 and p212 would stay down without node2."), first)
        self.browser.click("main summary")
        self.wait_in("main details", "g219")

    def history(self):
        self.one.run("crm_standby", "-v", "on", "-N", "node3")
        time.sleep(1)
        self.settle()
        self.browser.press("3")
        text = self.page("history", ".timeline")
        expect("stopped on node3" in text and "asyncmon" not in text, text)

    def settings(self):
        self.browser.press("4")
        text = self.page("configuration", ".advice details")
        expect(text.count("has no recurring monitor") == 1 and "The same for net1, " in text, text)
        self.browser.type("[type=search]", "g219-2")
        self.wait_in(".listing", "g219-2")

    def steps(self):
        return [("1,000 resources run", self.load), ("Now", self.now),
                ("What if begins with what would stay down", self.what_if),
                ("What happened folds a standby", self.history),
                ("Configuration gives one advice for all clones", self.settings)]


if __name__ == "__main__":
    labtest.main(Large, web.parser(), set_up=2)
