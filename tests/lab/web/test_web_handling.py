#!/usr/bin/env python3
# check: rest long-lab, 70 s
"""The page's dialogs, keyboard, addresses and search, and the states that only the judgement has, in a real
browser (TAP)."""
from lib import cibs
from lib.hosts import labtest, web
from lib.hosts.web import IS_IN_VIEW
from lib.hosts.web_charts import same
from lib.sched.small import THREE, cluster, dummy, failed, meta, started
from lib.tap import expect

FENCING = started("Fencing", 1, "stonith:fence_dummy")
WEB = cluster(THREE, dummy("web"), running={"a": FENCING + started("web", 1)})
LONG = "sap_erp_production_PRD_central_services_enqueue_replication_41"
IS_TOO_WIDE = "(e => e.scrollWidth > e.clientWidth + 1)(document.querySelector(a[0]))"


def many(count, constraints=""):
    names = ["vm%d" % n for n in range(count)]
    return cluster(THREE, "".join(map(dummy, names)), constraints,
                   running={"a": FENCING + "".join(started(name, 1) for name in names)})


class Handling(web.OnFile):
    def restart(self):
        until = cibs.element("date_expression", id="until", operation="lt", end="2999-01-01")
        hold = cibs.element("rsc_location", cibs.element("rule", until, id="rule", score="-INFINITY"),
                            id="cli-ban-web-held-by-quorate", rsc="web")
        self.given(cluster(THREE, dummy("web"), hold, running={"a": FENCING + started("web", 1)}))
        same(self.browser.text(".status strong"), "Restarting web")
        same(self.texts(".notes li"), ["web is being restarted by a command of quorate."])

    def kept_unpromoted(self):
        db = cibs.clone("db-clone", dummy("db"), promotable="true", target_role="Unpromoted")
        running = dict.fromkeys(THREE, started("db", 1))
        self.given(cluster(THREE, db, running={**running, "a": FENCING + started("db", 1)},
                           transient=dict.fromkeys(THREE, {"master-db": "5"})), "#now/service/db-clone")
        same(self.texts("tbody .badge"), ["kept unpromoted"])
        self.browser.click("#detail button", "Start")
        self.wait_in("dialog .preview", "promoted")

    def unfenceable(self):
        device = cibs.primitive("power", "stonith:fence_dummy", {"pcmk_host_list": "a b"})
        self.given(cibs.cib(THREE, device + dummy("web"),
                            running={"a": started("power", 1, "stonith:fence_dummy") + started("web", 1)}))
        same(self.browser.text(".status.warning strong"), "1 service runs, but c cannot be fenced")
        self.wait_in(".notes", "c cannot be fenced: ")

    def nodes_of_a_plan(self):
        self.given(WEB, "#now/service/Fencing")
        self.browser.click("#detail button", "Stop")
        self.wait_in("dialog .decided", "b cannot be fenced any more")

    def blocked(self):
        unmanaged = {"is-managed": "false"}
        groups = "".join(cibs.group(name, dummy(name + "1"), cibs.primitive(name + "2", meta=unmanaged))
                         for name in "xy")
        members = "".join(started(name, 1) for name in ("x1", "x2", "y1", "y2"))
        self.given(cluster(THREE, groups, running={"a": FENCING + members},
                           transient={"a": {"standby": "on"}}))
        same(self.browser.text(".status strong"), "x and y are blocked")
        same(self.texts(".counts .badge"), ["2 blocked"])

    def offline_in_maintenance(self):
        self.given(cluster(THREE, "", states={"c": cibs.DOWN},
                           node_inner={"c": cibs.pairs("instance_attributes", "c", {"maintenance": "true"})}))
        self.wait_in("thead", "offline, in maintenance")

    def notes_of_a_plan(self):
        self.given(cluster(THREE, dummy("web"), options={"maintenance-mode": "true"},
                           running={"a": FENCING + started("web", 1)},
                           node_inner={"c": cibs.pairs("instance_attributes", "c", {"maintenance": "true"})}))
        self.browser.click(".mode button", "End the maintenance")
        self.wait_in("dialog .remark", "c")

    def long_plan(self):
        b = self.browser
        self.given(many(60, "".join(cibs.order("vm0", "vm%d" % n) for n in range(1, 60))), "#now/service/vm0")
        b.look(1300, 600)
        b.click("#detail button", "Stop")
        b.wait("document.querySelector('dialog button.primary:enabled')", "the plan")
        same(b.script("document.activeElement.innerText"), "Cancel")
        same([b.script(IS_IN_VIEW, "dialog " + part) for part in ("h2", ".buttons")], [True, True])
        b.press("Enter")
        b.wait("!document.querySelector('dialog')", "the dialog to close")
        expect("target-role" not in self.one.out("cat", "/srv/cib.xml"), "Enter has confirmed the plan")

    def long_names(self):
        b, nodes = self.browser, ["database-production-frankfurt-rack-12-host-%d" % n for n in (1, 2, 3)]
        self.given(cluster(nodes, dummy(LONG), running={nodes[0]: FENCING + started(LONG, 1),
                                                        nodes[1]: failed(LONG, "start", 1)},
                           transient={nodes[1]: {"fail-count-%s#start_0" % LONG: "INFINITY"}}))
        b.look(390, 800)
        self.go("#now/service/" + LONG)
        self.wait_in("#detail .why", "is placed on")
        self.picture("long-detail")
        expect(not b.script(IS_TOO_WIDE, "#detail"), "the panel is too wide")
        expect(LONG in b.text("#detail .why") and LONG.lower() not in b.text("#detail"), b.text("#detail"))
        b.click("#detail button", "Move…")
        self.wait_in("dialog .preview", LONG)
        self.picture("long-dialog")
        expect(not b.script(IS_TOO_WIDE, "dialog"), "the dialog is too wide")

    def focused_row(self):
        b = self.browser
        self.given(many(60))
        b.look(1300, 600)
        b.script("[...document.querySelectorAll('tbody a')].at(-1).focus()")
        for _ in range(40):
            b.press("Up")
            expect(b.script(IS_IN_VIEW, "tbody a:focus"), b.text("tbody a:focus") + " is hidden")

    def arrows(self):
        self.given(many(2, cibs.order("vm0", "vm1")), "#configuration")
        self.wait_in(".graph .key", "starts after")
        same(self.browser.script(
            "[...document.querySelectorAll('.graph text.name, .arrow text')].sort((p, q) => "
            "p.getBBox().x - q.getBBox().x).map(e => e.textContent)"), ["vm1", "after", "vm0"])

    def search(self):
        self.given(cluster(THREE, meta("web", "target-rol", "x") + meta("mail", "is-manged", "x"),
                           cibs.location("web", "a", 5)), "#configuration")
        self.wait_in(".advice", "target-rol")
        self.browser.type("[type=search]", "mail")
        self.browser.wait("!document.querySelector('.advice').innerText.includes('web')", "the search")
        same(self.texts("main h2"), ["Advice", "Resources"])

    def addresses(self):
        self.given(WEB)
        self.go("#now/service/100%")
        self.wait_in("#detail h2", "100%")
        self.go("#what-if")
        self.wait_in("nav [aria-current=page]", "What if")
        self.go("#constructor")
        self.wait_in("nav [aria-current=page]", "Now")
        self.wait_in("tbody", "web")

    def scroll_position(self):
        b = self.browser
        self.given(many(25), "#configuration")
        b.look(1300, 500)
        self.wait_in(".listing", "vm24")
        b.script("scrollTo(0, 400)")
        self.go("#now")
        self.wait_in(".services", "vm24")
        same(b.script("scrollY"), 0)

    def without_a_server(self):
        b = self.browser
        self.given(WEB, "#what-if")
        self.wait_in(".verdict", "All services survive")
        self.one.run("systemctl", "stop", "quorate-web")
        self.wait_in(".status", "No answer")
        b.click("nav a", "Configuration")
        self.wait_in("main", "the server does not answer")
        b.click("nav a", "What if")
        self.wait_in(".verdict", "All services survive")

    def login_without_a_server(self):
        b = self.browser
        b.open("about:blank")
        self.one.sh("systemctl reset-failed; systemctl restart quorate-web")
        b.open("https://%s:%d/" % (self.one.addresses[0], web.PORT))
        b.wait("document.querySelector('[name=password]')", "the login form")
        self.one.run("systemctl", "stop", "quorate-web")
        b.type("[name=user]", "hacluster")
        b.type("[name=password]", "secret")
        b.press("Enter")
        self.wait_in(".login .problem", "does not answer")

    def steps(self):
        return [
            ("a host with quorate-web", self.start),
            ("the hold of a restart is called a restart", self.restart),
            ("a clone that is kept unpromoted is shown so, and can be started", self.kept_unpromoted),
            ("the headline names a node that cannot be fenced", self.unfenceable),
            ("a plan names each node that loses its fencing", self.nodes_of_a_plan),
            ("services that run and are blocked are not called down", self.blocked),
            ("an offline node shows its maintenance", self.offline_in_maintenance),
            ("a plan is shown with its notes", self.notes_of_a_plan),
            ("a long plan is shown from its beginning, and the focus stays on Cancel", self.long_plan),
            ("long ids keep their capitals, and fit a phone's panel and dialog", self.long_names),
            ("a focused row is not under the table's header", self.focused_row),
            ("an arrow reads as a true sentence, and has a key", self.arrows),
            ("a search leaves only matches, also in the advice", self.search),
            ("no address blanks the page, and the current tab is marked", self.addresses),
            ("another page is shown from its top", self.scroll_position),
            ("a page without its server keeps what it has", self.without_a_server),
            ("a login that does not reach the server says so", self.login_without_a_server),
        ]


if __name__ == "__main__":
    labtest.main(lambda args: Handling(args, "t-webhand"), web.parser())
