#!/usr/bin/env python3
# check: rest long-lab, 60 s
"""What the page says about given states of a cluster and of its own session, in a real browser (TAP)."""
import re

from lib import cibs
from lib.hosts import labtest, web, web_charts
from lib.hosts.web_charts import same
from lib.sched.small import DB, THREE, cluster, dummy, failed, meta, promoted, started
from lib.tap import expect

FENCING = started("Fencing", 1, "stonith:fence_dummy")
WEB = cluster(THREE, dummy("web"), running={"a": FENCING + started("web", 1)})
# Text that leaves its element, is cut off, or lies over other text
UNREADABLE = """(() => {
    const walker = document.createTreeWalker(document.querySelector(a[0]), NodeFilter.SHOW_TEXT), boxes = [];
    while (walker.nextNode()) {
        const range = new Range(), text = walker.currentNode;
        range.selectNode(text);
        boxes.push(...[...range.getClientRects()].filter(box => box.width > 0).map(box => ({box, text})));
    }
    const leaves = ({box, text}) => [text.parentElement.closest(':is(th, td, li, p, .name):not(span, text)'),
                                     text.parentElement.closest('.node .name')].filter(Boolean)
        .map(e => e.getBoundingClientRect()).some(room => box.right > room.right + 1 ||
            box.left < room.left - 1 || box.top < room.top - 3 || box.bottom > room.bottom + 3);
    const covers = (p, q) => Math.min(p.right, q.right) - Math.max(p.left, q.left) > 3 &&
                             Math.min(p.bottom, q.bottom) - Math.max(p.top, q.top) > 3;
    return boxes.filter((one, i) => leaves(one) || boxes.slice(0, i).some(({box}) => covers(box, one.box)))
        .map(({text}) => text.data);
})()"""


def database(scores, **attributes):
    """attributes: {node: its further ones}"""
    running = {"a": FENCING + promoted("db"), "b": started("db", 1), "c": started("db", 1)}
    return cluster(THREE, DB, running=running, transient={
        node: {"master-db": score, **attributes.get(node, {})} for node, score in zip(THREE, scores)})


class States(web.OnFile):
    def disabled_member(self):
        site = cibs.group("site", dummy("ip"), meta("www", "target-role", "Stopped"))
        pair = cibs.group("pair", dummy("log"), meta("scan", "target-role", "Stopped"))
        running = {node: started("log", 1) for node in THREE}
        running["a"] += FENCING + started("ip", 1) + started("web", 1)
        self.given(cluster(THREE, site + cibs.clone("agents", pair) + dummy("web"), running=running))
        self.picture("members")
        same(self.texts("tr.off .name"), ["www", "scan"])
        same(self.browser.text(".status strong"), "1 service runs, 2 run in part")
        same(self.texts(".counts .badge") + self.texts(".corner"), ["2 in part", "1 running", "3 services"])

    def node_in_maintenance(self):
        self.given(database([10, 5, 5], c={"maintenance": "true"}))
        same([self.cell("db-clone", node) for node in THREE],
             ["Promoted", "Unpromoted", "Unpromoted, not managed"])
        same(self.texts("tbody .badge"), [])
        same(self.browser.text(".status strong"), "1 service runs; c is in maintenance")
        self.given(database([10, 5, 5], a={"maintenance": "true"}))
        same(self.browser.text(".status strong"), "1 service runs; a is in maintenance")

    def member_is_down(self):
        site = cibs.group("site", dummy("ip"), meta("fs", "target-role", "Stopped"), dummy("www"))
        self.given(cluster(THREE, site, running={"a": FENCING + started("ip", 1)}))
        same(self.browser.text(".status.warning strong"), "1 service runs in part; www is down")

    def moves(self):
        self.given(database([10, 5, 5]))
        for node, options in ("b", "--promoted"), ("c", "--promoted --lifetime P1D"):
            self.one.sh("CIB_file=/srv/cib.xml crm_resource --ban -r db-clone -N %s %s" % (node, options))
        self.given(self.one.out("cat", "/srv/cib.xml"))
        self.wait_in("main", "may not be promoted on b until that is cleared", 10)
        expect(re.search(r"may not be promoted on c until [^.]*\d\d:\d\d", self.browser.text("main")),
               self.browser.said())
        self.go("#now/service/db-clone")
        self.wait_in("#detail", "Not promoted on", 10)

    def degraded(self):
        self.given(database([10, 5, -1000]))
        self.picture("degraded")
        status = self.one.out("env", "CIB_file=/srv/cib.xml", "crm_mon", "-1", "--include=diagnosis")
        expect("db-clone is degraded" in status and self.browser.text(".finding p") in status, status)
        same(self.browser.text(".status strong"), "db-clone is degraded")
        same([self.cell("db-clone", node) for node in "ab"], ["Promoted", "Unpromoted"])
        expect("-1000" in self.cell("db-clone", "c"), self.cell("db-clone", "c"))

    def link_into_clone(self):
        self.given(database([10, 5, 5]), "#configuration")
        self.browser.click(".listing a", "db")
        self.wait_in("#detail", "db-clone is", 10)

    def link_to_template(self):
        template = cibs.element("template", cibs.pairs("instance_attributes", "t", {"fake": "shared"}),
                                id="plain", **cibs.agent_attributes(cibs.DUMMY))
        self.given(cluster(THREE, template), "#configuration")
        self.browser.click(".listing a", "plain")
        self.wait_in("#detail", "fake=shared", 10)
        self.go("#now/service/absent")
        self.wait_in("#detail", "There is no such service now.")

    def logout_without_server(self):
        self.given(WEB)
        self.one.run("systemctl", "stop", "quorate-web")
        self.browser.click(".user button")
        self.wait_in("body", "your session is still open", 10)

    def session_ends(self):
        self.given(WEB)
        self.one.run("systemctl", "restart", "quorate-web")
        self.wait_in(".login", "Your session has ended", 20)
        self.picture("session")
        self.open_page(self.one, "hacluster")
        self.wait_in(".who", "hacluster")
        self.browser.script("document.querySelector('.user button').click()")       # the page is loaded again
        self.wait_in(".login", "You have logged out.")

    def keys_in_dialog(self):
        b = self.browser
        self.given(WEB, "#now/service/web")
        b.click("#detail button", "Stop")
        self.wait_in("dialog .preview", "web stops")
        for key in "234/":
            b.press(key)
        same(b.script("location.hash"), "#now/service/web")
        b.press("Escape")
        b.wait("!document.querySelector('dialog')", "the dialog to close")
        same(b.script("document.activeElement.innerText"), "Stop")

    def long_names(self):
        b = self.browser
        nodes = ["database-production-frankfurt-rack-12-host-%d" % n for n in (1, 2, 3)]
        names = ["customer-portal-production-frankfurt-application-server-01",
                 *("sap_erp_production_PRD_central_services_enqueue_replication_%d" % n for n in (41, 42))]
        running = {nodes[0]: FENCING + started(names[0], 1) + started(names[1], 1),
                   nodes[1]: failed(names[2], "start", 6)}
        self.given(cluster(nodes, "".join(map(dummy, names)), running=running,
                           constraints=cibs.order(*names[:2]) + cibs.colocation(names[2], names[0])))
        problems = []
        for address, ready, button in (("#now", ".services", None), ("#what-if", ".rehearsal", None),
                                       ("#what-if", ".rehearsal", "Two nodes fail"),
                                       ("#configuration", ".graph svg", None)):
            self.go(address)
            if button:
                b.click(".tools button", button)
                self.wait_in(".rehearsal thead", " and ")
            b.wait("document.querySelector(%r)" % ready, address)
            for width in 1300, 360:
                b.look(width, 1500)
                self.picture("long-%s%s-%d" % (address[1:], "-pairs" if button else "", width))
                problems += [(address, width, text) for text in b.script(UNREADABLE, "main")]
                if b.script("document.documentElement.scrollWidth") > width:
                    problems.append((address, width, "the page is too wide"))
        same(problems, [])
        same(sorted("".join(texts) for texts in b.script(
            "[...document.querySelectorAll('.box')].map(box => "
            "[...box.querySelectorAll('text:not(.small)')].map(e => e.textContent))")), names)

    def one_zone(self):
        b = self.browser
        web_charts.write_record(self.one)
        self.one.run("touch", "--date=1 hour", web_charts.FOLDER + "/complete-v1")
        self.one.run("install", "-d", "-o", "hacluster", "/var/lib/pacemaker/pengine")
        b.set_zone("America/New_York")
        failure = cibs.ran("web", "start", id="web_last_failure_0", rc=1, last_rc_change=web_charts.NIGHT)
        # Nepal's zone by its name, and as a rule that no browser knows
        for zone, named in ("Asia/Kathmandu", "Asia/Kathmandu (UTC+05:45)"), ("NPT-5:45", "UTC+05:45"):
            self.given(cluster(THREE, dummy("web"), running={"a": failure}), "#history",
                       "TZ=%s\nQUORATE_INCIDENTS_DIR=%s\n" % (zone, web_charts.FOLDER))
            self.wait_in(".chart", "postgres")
            self.picture("zone")
            told = self.one.out("env", "TZ=" + zone, "crm_incidents", "--folder", web_charts.FOLDER)
            same(self.texts(".incident > time"), re.findall(r"(?m)^\S+ (\S+) \+05:45  Incident", told))
            same(self.texts(".tick")[0][:5], "08:59")
            expect(named in b.text("main") and named in b.text("footer"), b.said())
            self.go("#now/service/web")
            self.wait_in("#detail .failures", "08:59:00 UTC+05:45")

    def assumptions(self):
        self.given(WEB, "#what-if")
        self.wait_in(".verdict", "All services survive")
        self.picture("assumptions")
        notes = self.texts("main .notes li")
        expect(any("each device works" in note for note in notes) and
               all(note.startswith("Assumed: ") for note in notes), notes)
        same(self.texts("main .notes .sign.warning"), [])

    def advice_names_once(self):
        mounts = [cibs.primitive(name, "ocf:heartbeat:Filesystem", {"fstype": "cifs"},
                                 {"target-rol": "a", "is-manged": "b", "resource-stickyness": "1"})
                  for name in ("cifs", "nfs", "disk")]
        for count, summaries in (1, set()), (3, {"The same for nfs and disk"}):
            self.given(cluster(THREE, "".join(mounts[:count])), "#configuration")
            self.wait_in(".advice", "cifs")
            same(set(self.texts(".advice summary")), summaries)

    def down_is_not_folded(self):
        names = ["vm%d" % n for n in range(40)]
        running = {"a": FENCING + "".join(started(name, 1) for name in names[:-1])}
        bans = "".join(cibs.ban("vm39", node) for node in THREE)
        self.given(cluster(THREE, "".join(map(dummy, names)), bans, running=running), "#what-if")
        self.wait_in(".verdict", "vm39 is down already")
        same(self.texts(".rehearsal tbody .name"), ["vm39"])

    def steps(self):
        return [
            ("a host with quorate-web", self.start),
            ("a disabled member of a group is shown, and the headline counts it", self.disabled_member),
            ("a node's maintenance marks only the instance there", self.node_in_maintenance),
            ("the headline names a member that is down behind a disabled one", self.member_is_down),
            ("a note on a ban has its role and its end", self.moves),
            ("a clone with an unfit replica is degraded, in the words of the status", self.degraded),
            ("a link to the primitive of a clone opens the clone", self.link_into_clone),
            ("a link to a template opens its configuration", self.link_to_template),
            ("a logout that does not reach the server says so", self.logout_without_server),
            ("the login form says why it appears", self.session_ends),
            ("keys do nothing behind a dialog", self.keys_in_dialog),
            ("long names are whole, also on a phone", self.long_names),
            ("all times are in the node's zone, which is named", self.one_zone),
            ("an assumption is called one", self.assumptions),
            ("advice names a resource once", self.advice_names_once),
            ("What if does not fold a service that is down", self.down_is_not_folded),
        ]


if __name__ == "__main__":
    labtest.main(lambda args: States(args, "t-webstate"), web.parser())
