#!/usr/bin/env python3
# check: rest long-lab, 200 s
"""Open pages follow a running cluster, through changes, a loss of quorum and a boot, in a browser (TAP)."""
import re

from lib import cibs
from lib.hosts import labtest, premises, web
from lib.hosts import lab as L
from lib.hosts.web_charts import same
from lib.tap import expect

# Holds back the answers of commands until release() is called
HOLD = """(() => {
    const original = window.fetch, held = new Promise(resolve => { window.release = resolve; });
    window.fetch = (...request) => original(...request).then(answer => held.then(() => answer));
})()"""
FOCUS = "document.activeElement.closest('main, aside') && document.activeElement.textContent"


class Follows(web.Web):
    def __init__(self, args):
        super().__init__(args.build, "t-webfollow")
        self.pictures = args.pictures

    def create(self, scope, text):
        self.two.run("cibadmin", "--create", "--scope", scope, "--xml-text", text)

    def delete(self, tag, name):
        self.two.run("cibadmin", "--delete", "--xml-text", cibs.element(tag, id=name))

    def what_if(self):
        b = self.browser
        self.go("#what-if")
        self.wait_in(".verdict", "All services survive")
        b.script(HOLD)
        try:
            self.create("constraints", cibs.ban("web", "node2"))
            self.create("constraints", cibs.ban("web", "node3"))
            self.wait_in("main", "Out of date", 15)
            b.wait("!/Data [0-3] s/.test(document.querySelector('.age').innerText)", "the age to grow")
            self.picture("outdated")
            b.script("release()")
            self.wait_in(".verdict", "Services would stay down without node1", 60)
        finally:
            b.script("release()")
            for node in "node2", "node3":
                self.delete("rsc_location", "web-on-" + node)
        self.wait_in(".verdict", "All services survive", 60)
        b.wait("!document.querySelector('main').innerText.includes('Out of date')", "the note to go")

    def what_if_attribute(self):
        """Neither the configuration nor the place of a service changes."""
        rule = cibs.element("rule", cibs.element("expression", id="shut-e", attribute="shut",
                                                 operation="defined"), id="shut-r", score="-INFINITY")
        self.create("constraints", cibs.element("rsc_location", rule, id="shut", rsc="web"))
        self.go("#what-if")
        self.wait_in(".verdict", "All services survive")
        try:
            for host in self.two, self.three:
                host.run("attrd_updater", "--name", "shut", "--update", "1")
            self.wait_in(".rehearsal", "where shut is 1", 15)
        finally:
            self.delete("rsc_location", "shut")

    def history(self):
        self.go("#history")
        self.browser.wait("document.querySelector('.timeline')", "the timeline")
        self.create("resources", cibs.primitive("mail"))
        self.wait_in(".timeline", "mail started on")

    def advice(self):
        """The advice is about the agent's file, which the configuration does not tell of."""
        self.go("#configuration")
        self.create("resources", cibs.primitive("late", "ocf:lab:Late", meta={"target-role": "Stopped"}))
        self.wait_in(".advice", "ocf:lab:Late")
        self.c.wait_rest()
        before = self.browser.text(".advice")
        self.one.sh("cp /usr/lib/ocf/resource.d/pacemaker/Dummy /usr/lib/ocf/resource.d/lab/Late")
        try:
            self.two.run("attrd_updater", "--name", "anything", "--update", "1")
            L.wait_until(lambda: self.browser.text(".advice") != before, 30, self.browser.said)
        finally:
            self.delete("primitive", "late")

    def filters(self):
        b = self.browser
        for node, score in ("node1", 5), ("node2", 6):
            self.two.run("crm_attribute", "-N", node, "-l", "forever", "-n", "master-db", "-v", str(score))
        self.two.run("crm_resource", "-r", "vip", "--meta", "-p", "priority", "-v", "7")
        self.go("#history")
        self.wait_in(".timeline", "priority of primitive vip")
        self.picture("history")
        expect("master-db" not in b.text("main"), "a routine change is shown: " + b.said())
        b.click("main button", "2 routine changes")
        self.wait_in(".timeline", "master-db")
        b.click("main button", "Changes")
        b.type("[type=search]", "vip")
        b.press("Enter")
        told = self.one.out("crm_incidents", "--kind", "change", "--resource", "vip")
        headings = re.findall(r"Configuration \d.*", told)
        L.wait_until(lambda: self.texts(".event.change > div > p") == headings, 30, lambda: told + b.said())
        expect("mail" not in told and not self.texts(".activity"), told)
        expect(b.script("location.hash") == "#history?view=Changes&resource=vip", b.script("location.hash"))
        self.go("#history?resource=vipp")
        self.wait_in("main", "No such resource")
        self.go("#history?view=Changes&resource=vip&skip=1")
        self.wait_in("main", "Latest entries")
        expect(b.script("document.querySelector('[type=search]').value") == "vip", b.said())
        b.script("(e => (e.value = '', e.dispatchEvent(new Event('change')), e.blur()))"
                 "(document.querySelector('[type=search]'))")
        b.click("main button", "Everything")

    def focus(self):
        b, lost = self.browser, []
        for n, (address, selector, ready) in enumerate((
                ("#configuration", "main .listing a[href$=vip]", ".configuration"),
                ("#what-if", "main .rehearsal a[href$=vip]", ".rehearsal"),
                ("#now/node/node3", "#detail .chips a", "#detail"),
                ("#history", "main .choices button", ".timeline"))):
            self.go(address)
            b.wait("document.querySelector(%r)" % selector, selector, 15)
            b.script("document.querySelector(a[0]).focus()", selector)
            before, name = b.script(FOCUS), "added%d" % n
            self.two.sh("cibadmin -M -c -o configuration -X '%s'" % cibs.configuration(
                cibs.primitive(name), cibs.location(name, "node3", "INFINITY")))
            self.wait_in(ready, name, 15)
            if b.script(FOCUS) != before:
                lost.append(address)
            expect(not lost, "the focus is lost on %s" % lost)

    def focus_after_action(self):
        b = self.browser
        self.go("#now/service/mail")
        b.click("#detail button", "Stop")
        b.wait("document.querySelector('dialog button.primary:enabled')", "the plan")
        b.press("Tab")
        b.press("Enter")
        self.wait_done()
        self.wait_in("#detail .actions", "Start")
        same(b.script(FOCUS), "Start")
        b.press("Escape")

    def links(self):
        b = self.browser
        self.two.run("systemctl", "start", "quorate-web")
        self.go("#now")
        same(self.texts("footer a"), ["node2", "node3"])
        b.script("document.querySelector('footer a').click()")
        self.wait_in(".login h1", "node2")
        b.type("[name=user]", "ada")
        b.type("[name=password]", "secret")
        b.press("Enter")
        self.wait_in(".who", "ada on node2")
        self.wait_in("footer", "node1")
        same(self.texts("footer a"), ["node1", "node3"])

    def no_quorum(self):
        """On the page of node2, which links() has opened."""
        b = self.browser
        self.two.part_from([self.one, self.three])
        try:
            self.wait_in(".status", "No quorum", 60)
            for service, node in ("web", "node1"), ("ping-clone", "node2"):
                L.wait_until(lambda: self.cell(service, node) != "Started", 60, b.said)
            self.picture("no-quorum")
            same(self.texts(".counts .badge"), [])
            same(self.texts("thead .words"), ["not seen from here", "online", "not seen from here"])
            self.wait_in("tr[data-id=web] .badge", "down on this side", 10)
            same(self.texts(".status a"), ["node1", "node3"])
            self.go("#what-if")
            b.wait("document.querySelector('.verdict, main .problem')", "the analysis")
            self.picture("no-quorum-what-if")
            self.wait_in(".verdict", "Not known from this side", 10)
            self.go("#configuration")
            self.wait_in(".configuration", "ip=10.77.0.100")
        finally:
            self.two.part_from([])
        self.wait_in(".status", "3 nodes of 3 online", 90)
        self.c.wait_rest()

    def boot(self):
        b = self.browser
        self.one.run("systemctl", "enable", "quorate-web")
        self.one.run("test", "-L", "/etc/systemd/system/multi-user.target.wants/quorate-web.service")
        premises.at_boot(self.one, "quorate-web")        # lab hosts boot into another target
        self.one.run("crm_attribute", "--name", "enable-acl", "--update", "false")
        L.wait_until(lambda: re.search('name="enable-acl" value="false"',
                                       self.one.out("cat", "/var/lib/pacemaker/cib/cib.xml")), 30, "the disk")
        self.c.wait_page(["node1"])
        b.open("about:blank")
        self.one.power_off()
        self.c.wait_page(["node2", "node3"])
        self.c.wait_rest()
        self.one.boot()
        L.wait_until(lambda: self.one.sh("systemctl is-active quorate-web", check=False).returncode == 0,
                     60, "the server to start")

        def is_loaded():
            """A boot adds network interfaces, and at such a change the browser drops its requests."""
            b.open("https://%s:%d/" % (self.one.addresses[0], web.PORT))
            return b.script("fetch('/session').then(() => new Promise(done => setTimeout(done, 1000)))"
                            ".then(() => Boolean(document.querySelector('.login')), () => false)")
        L.wait_until(is_loaded, 60, b.said)
        self.open_page(self.one)
        self.wait_in(".status", "The cluster does not run on this node")

    def record_while_stopped(self):
        self.go("#history")
        self.wait_in("main", "enable-acl", 15)

    def record_with_access_control(self):
        """The stored CIB is changed by hand, and put back."""
        client = self.client()
        client.log_in("bob", "secret")
        self.one.sh("cd /var/lib/pacemaker/cib; mkdir /root/kept; cp -a cib.xml* /root/kept; "
                    "rm -f cib.xml.sig; sed -i '/name=.enable-acl/s/false/true/; /^<!--/d' cib.xml")
        status, text = client.run("history")
        self.one.sh("cp -a /root/kept/* /var/lib/pacemaker/cib")
        expect(status == 4 and "vip" not in text, "%d %s" % (status, text))

    def recovery(self):
        b = self.browser
        self.c.start_stack([self.one])
        self.wait_in(".status", "3 nodes of 3 online", 90)
        self.c.wait_page(["node1"])
        self.c.wait_rest()
        self.go("#now")
        b.wait("document.querySelector('.services')", "the table")
        self.go("#history")
        self.wait_in(".incident", "web")
        self.picture("recovery")
        lines = [line for line in self.texts(".incident .lines li") if "web was down" in line]
        expect(len(lines) == 1 and re.search("from node1 to node[23]", lines[0]), b.said())
        self.wait_in(".activity", "to node1")

    def steps(self):
        return [
            ("a cluster of three, quorate-web on one", self.start),
            ("login", self.log_in),
            ("What if says that it is old, and follows a ban that moves nothing", self.what_if),
            ("it follows a node's attribute, too", self.what_if_attribute),
            ("What happened follows", self.history),
            ("the advice follows", self.advice),
            ("routine changes are folded, and the filters are those of crm_incidents", self.filters),
            ("the focus stays on each page while that is drawn again", self.focus),
            ("after an action it is on the button that has taken the place", self.focus_after_action),
            ("the server starts at boot, without the cluster", self.boot),
            ("the record can be read then", self.record_while_stopped),
            ("but not with access control, which nobody can check then", self.record_with_access_control),
            ("the node that was lost does not give the move back as the recovery", self.recovery),
            ("a link leads to the page of another node", self.links),
            ("a node without quorum claims nothing, and links to the others", self.no_quorum),
        ]


if __name__ == "__main__":
    labtest.main(Follows, web.parser(), set_up=2)
