# check: full lab, 110 s: --until 'shown as text'
# check: rest long-lab, 200 s
"""quorate-web on lab hosts: who may do what over HTTPS, and what a user sees in a real browser while a host
loses its power, an agent fails with a hostile message and services are moved (TAP)."""
import re

from lib import cibs
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.web import GRUMBLE, HOSTILE, PORT, Web, basic, parser
from lib.hosts.web_charts import Charts
from lib.tap import expect

TOKEN_FILE = "/var/lib/quorate-web/metrics-token"
SLOW = """<primitive id="slow" class="ocf" provider="pacemaker" type="Dummy">
<instance_attributes id="slow-options"><nvpair id="slow-sleep" name="op_sleep" value="5"/>
</instance_attributes></primitive>"""


class View(Web, Charts):
    def __init__(self, args):
        super().__init__(args.build, "t-web")
        self.pictures = args.pictures

    # ---- without a browser ----

    def who_may_log_in(self):
        c = self.client()
        expect(c.ask("GET", "/session")[0] == 401 and c.ask("GET", "/events")[0] == 401, "open to everyone")
        expect(c.log_in("ada", "wrong")[0] == 401, "a wrong password")
        expect(c.log_in("nobody-here", "secret")[0] == 401, "an unknown user")
        right, wrong = c.log_in("eve", "secret"), c.log_in("eve", "wrong")
        expect(right == wrong and right[0] == 401, "eve, no member: %s and %s" % (right, wrong))
        expect(c.log_in("ada", "secret")[0] == 200, "ada")
        expect(c.ask("GET", "/session")[1].split("\n")[1:3] == ["ada", "node1"], "the session")
        expect(c.ask("GET", "/session")[1].split("\n")[3].startswith("Quorate "), "the version")
        expect("'none'" in c.headers["Content-Security-Policy"], "no policy for the page's contents")

    def cookie_is_guarded(self):
        c = self.client()
        c.ask("POST", "/login", "ada\nsecret", X_Session="login")
        for word in ("Secure", "HttpOnly", "SameSite=Strict", "__Host-"):
            expect(word in c.headers["Set-Cookie"], "%s is missing: %s" % (word, c.headers["Set-Cookie"]))

    def other_sites(self):
        c = self.client()
        expect(c.ask("POST", "/login", "ada\nsecret")[0] == 403, "a login that another site sends")
        c.log_in("ada", "secret")
        expect(c.ask("POST", "/run", "why\nweb", X_Session="")[0] == 403, "a command that another site sends")
        expect(c.ask("POST", "/run", "why\nweb", X_Session="0" * 64)[0] == 403, "a guessed secret")

    def limits(self):
        c = self.client()
        c.log_in("ada", "secret")
        expect(c.ask("POST", "/run", "x" * 100000)[0] == 413, "a request of 100,000 bytes")
        expect(c.run("cibadmin", "--erase")[0] == 64, "a command that is not the page's")
        expect(c.run("why")[0] == 64 and c.run("why", "web", "more")[0] == 64, "another number of arguments")
        for words in (["plan-apply", "file"], ["do-stop", "web"], ["do-stop"], ["plan-stop", "a", "b"]):
            expect(c.run(*words)[0] == 64, "%s is accepted" % words)
        expect(c.run("plan-stop", "--force")[0] == 105, "a name is taken as an option")
        status, text = c.run("why", "--help")
        expect(status != 0 and "--help" in text, "an argument that looks like an option: %s" % text)
        other = self.client(source=L.NET[1] + ".254")
        known = basic("ada", "secret")
        expect([x.ask("GET", "/metrics", Authorization=known)[0] for x in (c, other)] == [200, 200],
               "the metrics before them")
        found = [other.log_in("ada", "wrong")[0] for _ in range(11)]
        expect(found == [401] * 10 + [429], "eleven wrong passwords: %s" % found)
        expect(other.log_in("ada", "secret")[0] == 429, "the right one after them")
        expect([x.ask("GET", "/metrics", Authorization=known)[0] for x in (c, other)] == [200, 429],
               "the right one for the metrics")
        expect(self.client().log_in("ada", "secret")[0] == 200, "another address")

    def log_out(self):
        c = self.client()
        c.log_in("ada", "secret")
        expect(c.ask("POST", "/logout", "")[0] == 200, "the logout")
        expect(c.ask("POST", "/run", "why\nweb")[0] == 401, "the session goes on")

    def log_out_after_second_login(self):
        first, second = self.client(), self.client()
        first.log_in("ada", "secret")
        second.cookie = first.cookie
        second.log_in("ada", "wrong")
        expect(first.ask("GET", "/session")[0] == 200, "a wrong password has ended the session")
        second.log_in("ada", "secret")
        expect(second.ask("POST", "/logout", "")[0] == 200, "the logout")
        expect(first.ask("POST", "/run", "why\nweb")[0] == 401, "the first session goes on")

    def token(self):
        c, token = self.client(), "0123456789abcdef" * 4

        def status(given, path="/metrics"):
            return c.ask("GET", path, Authorization="Bearer " + given)[0]

        expect([status(token), status("")] == [401, 401], "there is a token before one is made")
        self.one.write(TOKEN_FILE, token + "\n")
        answer = c.ask("GET", "/metrics", Authorization="Bearer " + token)
        expect(answer[0] == 200 and 'resource="web"' in answer[1], "with the token: %.500s" % (answer,))
        wrong = [status(given) for given in ("", token[:-1], token + "0", token[::-1], "x" * 5000)]
        expect(wrong == [401] * 5, "other tokens: %s" % wrong)
        c.cookie, c.secret = "__Host-quorate=" + token, token
        more = [status(token, "/session"), status(token, "/events"), c.log_in("hacluster", token)[0],
                c.ask("POST", "/run", "why\nweb", Authorization="Bearer " + token)[0]]
        expect(more == [401] * 4, "the token can do more: %s" % more)
        for short in "", "secret":
            self.one.write(TOKEN_FILE, short + "\n")
            expect([status(short), status(token)] == [401, 401], "a short token, or the one before it")
        self.one.run("rm", TOKEN_FILE)

    def metrics(self):
        c = self.client()
        expect(c.ask("GET", "/metrics")[0] == 401, "open to everyone")
        status, text = c.ask("GET", "/metrics", Authorization=basic("eve", "secret"))
        expect(status == 401, "eve, no member: %d %s" % (status, text))
        for _ in range(2):            # the second request uses the first one's session
            status, text = c.ask("GET", "/metrics", Authorization=basic("ada", "secret"))
            expect(status == 200 and "# TYPE ha_cluster_" in text, "%d %s" % (status, text[:500]))

    def resource_is_masked(self):
        c = self.client()
        c.log_in("ada", "secret")
        self.one.run("crm_resource", "-r", "web", "--meta", "-p", "password", "-v", "hunter22")
        status, text = c.run("configuration", "web")
        self.one.run("crm_resource", "-r", "web", "--meta", "-d", "password")
        expect(status == 0 and "<resource_config>" in text and 'name="password" value="****' in text
               and "hunter22" not in text, "%d %s" % (status, text))
        expect(c.run("configuration", "absent")[0] == 105, "a resource that does not exist")

    def access_control(self):
        c = self.client()
        c.log_in("bob", "secret")
        status, text = c.run("why", "web")
        expect(status == 0 and "web" in text, "bob may read: %d %s" % (status, text))
        status, text = c.change("stop", "web")
        expect(status == 77 and "ermission" in text, "bob may not stop: %d %s" % (status, text))
        expect("target-role" not in self.one.out("cibadmin", "--query"), "the configuration has changed")

    # ---- with one ----

    def other_tab(self):
        b = self.browser
        first, address = b.call("GET", "/window"), b.script("location.href")
        b.call("POST", "/window", {"handle": b.call("POST", "/window/new", {"type": "tab"})["handle"]})
        b.open(address)
        b.wait("document.querySelector('.user button')", "the page in the second tab")
        b.script("document.querySelector('.user button').click()")      # click() cannot follow a reload
        self.wait_in(".note", "You have logged out")
        b.call("DELETE", "/window")
        b.call("POST", "/window", {"handle": first})
        b.wait("document.querySelector('[name=password]')", "the login form in the first tab")
        self.open_page(self.one)
        b.wait("document.querySelector('.services')", "the page")

    def why(self):
        b = self.browser
        b.click("tbody a", "web")
        b.wait("document.querySelector('.why .scores')", "the explanation")
        text = b.text("#detail")
        expect("node1" in text and "web-with-vip" in text, text)
        b.press("Escape")
        b.wait("document.querySelector('#detail').hidden", "the panel to close")

    def keyboard(self):
        b = self.browser
        for key in ("/", "Down", "Enter"):
            b.press(key)
        b.wait("!document.querySelector('#detail').hidden", "the first service's details")
        b.press("Escape")
        b.wait("document.querySelector('#detail').hidden", "the panel to close")
        expect(b.script("document.activeElement.closest('tbody tr')?.dataset.id"), "the focus is lost")

    def change_elsewhere(self):
        """What somebody is about to click stays the same element."""
        b = self.browser
        b.script("window.row = document.querySelector('tbody tr[data-id=vip]')")
        self.one.run("crm_standby", "-v", "on", "-N", "node3")
        self.wait_in("thead", "standby")
        expect(b.script("window.row.isConnected"), "the row of a service that did not change is another one")
        self.wait_in(".counts", "1 degraded")
        self.wait_in("tbody tr", "ping-clone")        # problems come first
        self.one.run("crm_standby", "-D", "-N", "node3")
        self.c.wait_rest()
        b.wait("!document.querySelector('thead').innerText.includes('standby')", "node3 to be back")

    def preview_and_act(self):
        b = self.browser
        expect(self.cell("web", "node1") == "Started", "web is not on node1: %s" % b.text())
        b.click("thead a .name", "node1")
        b.click("#detail button", "Standby: move its services away")
        b.wait("document.querySelector('dialog .decided')", "the preview")
        expect("web node1 -> " in b.text(".preview"), b.text(".preview"))
        expect("standby" not in self.one.out("cibadmin", "--query"), "the preview has changed the cluster")
        b.click("dialog button.primary")
        self.wait_done()
        L.wait_until(lambda: "Started" in (self.cell("web", "node2"), self.cell("web", "node3")), 60,
                     lambda: "the page to show web elsewhere: " + b.text())
        L.wait_until(lambda: self.c.mon(self.one, "-A").count("* pingd") == 2, 60,
                     "pingd to go, which changes the next plan")
        b.click("#detail button", "Take services again")
        b.wait("document.querySelector('dialog .decided')", "the preview")
        b.click("dialog button.primary")
        self.wait_done()
        L.wait_until(lambda: self.cell("web", "node1") == "Started", 60, lambda: "web to return: " + b.text())
        self.c.wait_rest()
        b.press("Escape")

    def move_and_let_go(self):
        b = self.browser
        b.click("tbody a .name", "vip")
        b.click("#detail button", "Move…")
        self.wait_in("dialog .preview", "vip-prefers-node1")
        expect(b.script("document.querySelector('dialog button.primary').disabled"), "it is offered")
        b.click("dialog button", "Cancel")
        b.click("#detail button", "Move and pin…")
        b.wait("document.querySelector('dialog .decided')", "the preview")
        b.click("dialog button.primary")
        self.wait_done()
        self.wait_in(".notes", "vip was moved by hand and goes to node")
        L.wait_until(lambda: self.cell("vip", "node1") == "", 60, lambda: "vip to leave: " + b.text())
        b.click("#detail button", "Let it go where it likes")
        b.wait("document.querySelector('dialog .decided')", "the preview")
        b.click("dialog button.primary")
        self.wait_done()
        b.wait("!document.querySelector('.notes').innerText.includes('by hand')", "the note to go")
        L.wait_until(lambda: self.cell("web", "node1") == "Started", 60, lambda: "web to return: " + b.text())
        b.press("Escape")

    def maintenance(self):
        b = self.browser
        for button, plan, state in (("Maintenance", "neither monitored nor recovered", "changes nothing"),
                                    ("End the maintenance", "Steps: ", "All 3 services run")):
            b.click(".tools button", button)
            self.wait_in("dialog .preview", plan)
            b.click("dialog button.primary")
            self.wait_done()
            self.wait_in(".status", state)

    def under_way(self):
        self.one.run("cibadmin", "--create", "--scope", "resources", "--xml-text", SLOW)
        self.wait_in(".status", "Starting slow")
        self.wait_in(".status", "All 4 services run")
        self.one.run("cibadmin", "--delete", "--xml-text", '<primitive id="slow"/>')
        self.wait_in(".status", "All 3 services run")

    def hostile_text(self):
        b = self.browser
        self.one.run("cibadmin", "--create", "--scope", "resources", "--xml-text",
                     '<primitive id="grumble" class="ocf" provider="lab" type="Grumble"/>')
        b.wait("document.querySelector('.notes').innerText.includes('grumble')", "the failure")
        expect(HOSTILE in b.text(".notes"), "the agent's words are not as it said them: " + b.text(".notes"))
        expect(not b.script("document.querySelector('main img')"), "they have become an element of the page")
        b.click("tbody a .name", "grumble")
        b.click("#detail button", "Clean up")
        self.wait_in("dialog .preview", "grumble starts on")
        b.press("Escape")
        b.wait("!document.querySelector('dialog')", "the dialog to close")
        b.press("Escape")
        self.one.run("cibadmin", "--delete", "--xml-text", '<primitive id="grumble"/>')
        self.one.run("crm_resource", "--cleanup")
        b.wait("!document.querySelector('.notes').innerText.includes('grumble')", "the failure to go")

    def further_troubles(self):
        """The agent of db sets no promotion score. queue is promoted on the host that will be lost."""
        for host in self.c.hosts:
            host.write("/usr/lib/ocf/resource.d/lab/Full", GRUMBLE % "No space left on device", 0o755)
        resources = cibs.primitive("reports", "ocf:lab:Full")
        for name, agent in ("db", "ocf:pacemaker:Dummy"), ("queue", "ocf:pacemaker:Stateful"):
            resources += cibs.clone(name, cibs.primitive(name + "-server", agent), promotable="true")
        self.one.run("cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-text",
                     cibs.configuration(resources, cibs.ban("queue", self.next.name, role="Promoted")))
        L.wait_until(lambda: self.cell("queue", self.home.name) == "Promoted", 60, self.browser.said)
        self.one.run("cibadmin", "--delete", "--xml-text",
                     '<rsc_location id="queue-on-%s"/>' % self.next.name)
        self.wait_in("tr[data-id=db] .badge", "none is promoted")
        self.c.wait_rest()

    def three_causes(self):
        b = self.browser
        b.look(1400, 950)
        b.wait("document.querySelector('#detail').hidden", "the panel to close")
        self.wait_in(".finding", "has failed")
        self.picture("causes")
        visible = b.script("[...document.querySelectorAll('.finding p')]"
                           ".filter(e => e.getBoundingClientRect().bottom + scrollY <= innerHeight"
                           " && e.scrollHeight <= e.clientHeight + 1).map(e => e.innerText)")
        for cause in (self.home.name + " .*fenced.* has failed", "reports .*No space left on device",
                      "db .*promotion score"):
            expect(any(re.match(cause, text) for text in visible), "%r is not shown: %s" % (cause, visible))
        expect(sum("that has failed" in text for text in visible) <= 1, "a cause is repeated: %s" % visible)

    def may_be_promoted(self):
        self.wait_in("tr[data-id=queue] .badge", "none known as promoted")

    def power_failure(self):
        b, lost = self.browser, self.home.name
        b.press("2")
        b.wait("document.querySelector('.rehearsal')", "the rehearsal")
        self.switch.mode = "works"
        self.next.run("stonith_admin", "--fence", lost)
        b.wait("!document.querySelector('.rehearsal thead').innerText.includes('%s')" % lost,
               "the rehearsal to follow", 60)
        b.press("1")
        b.wait("[...document.querySelectorAll('a.node')].some(e => /%s/.test(e.innerText) && "
               "/offline|lost/.test(e.innerText))" % lost, lost + " to be shown as lost", 60)
        L.wait_until(lambda: self.cell("web", self.next.name) == "Started", 60,
                     lambda: "web to run where the rehearsal said: " + b.text())
        expect(self.cell("web", lost) == "", "web is still shown on " + lost)

    def history(self):
        b = self.browser
        self.c.wait_rest()
        self.viewed = witness = self.next        # it was never cut off, so its record is complete
        expect('recovery_duration_seconds{node="%s"}' % self.home.name in
               self.c.by_name(self.c.dc()).out("crm_mon", "--output-as=prometheus"),
               "no metric of the recovery")
        witness.run("systemctl", "start", "quorate-web")
        self.open_page(witness)
        b.wait("document.querySelector('.services')", "the page of " + witness.name)
        outage = re.compile(r"web was down, and (moved|started again) ")
        L.wait_until(lambda: outage.search(witness.out("crm_incidents")), 60,
                     lambda: "the outage to be recorded: " + witness.out("crm_incidents"))
        b.press("3")
        b.wait("document.querySelector('.timeline')", "the timeline")
        b.script("document.querySelectorAll('button.more').forEach(e => e.click())")
        told = b.text("main")
        expect(outage.search(told) and self.home.name + " was fenced" in told, told)
        expect(re.search(r"by ada with \S+ on node1\s+added standby of node", told), told)
        # the cluster may have tried again, with success: the last try of a kind is told
        for event in ("node1 could not be fenced", self.home.name + " was fenced"):
            expect(event in told, told)
        self.picture("history")
        kinds = {lane: {kind for kind, *_ in parts} for lane, parts in self.lanes(0, ".part").items()}
        expect({"lost", "fenced"} <= kinds[self.home.name] and kinds["web"] & {"outage", "repeated"},
               "%s\n%s" % (kinds, witness.sh("tail -n 60 /var/lib/pacemaker/incidents/events-v13.*").stdout))

    def read_only(self):
        b = self.browser
        b.open("https://%s:%d/" % (self.one.addresses[0], PORT))
        b.wait("document.querySelector('.user button')", "the page")
        b.script("document.querySelector('.user button').click()")       # the page is loaded again
        b.wait("document.querySelector('[name=password]')", "the login form")
        self.open_page(self.one, "bob")
        self.wait_in(".tools", "Read-only")
        b.click("tbody a .name", "web")
        self.wait_in("#detail .reason", "web is")
        expect(not b.script("document.querySelector('.actions button, .mode button')"), b.said())

    def own_node_dies(self):
        b = self.browser
        expect(not b.script("document.querySelector('.old')"), "grey too early: " + b.said())
        self.one.power_off()
        self.wait_in(".status", "No answer from node1")
        expect(b.script("document.querySelector('.old .services')"), "the table is not grey")
        expect(b.script("document.title").startswith("! "), b.script("document.title"))
        links = b.script("[...document.querySelectorAll('.status a')].map(e => e.href)")
        expect(links == ["https://node%d:%d/" % (n, PORT) for n in (2, 3)], str(links))

    def steps(self):
        return [
            ("a cluster of three, quorate-web on one", self.start),
            ("members of haclient log in, others do not", self.who_may_log_in),
            ("the cookie is for this page only", self.cookie_is_guarded),
            ("what other sites send is refused", self.other_sites),
            ("long requests, other commands and many wrong passwords are refused", self.limits),
            ("a logout ends the session", self.log_out),
            ("also the one before a second login", self.log_out_after_second_login),
            ("the token of monitoring reads the metrics, and nothing else", self.token),
            ("metrics are for monitoring systems that log in", self.metrics),
            ("a resource's configuration has no secret", self.resource_is_masked),
            ("access control lists hold", self.access_control),
            ("browser: login shows services and nodes", self.log_in),
            ("browser: a logout in another tab ends this one", self.other_tab),
            ("browser: why a service is where it is", self.why),
            ("browser: a service is opened and closed without a mouse", self.keyboard),
            ("browser: changes elsewhere leave a row alone", self.change_elsewhere),
            ("browser: standby with a preview, and back", self.preview_and_act),
            ("browser: a service is moved by hand, and let go again", self.move_and_let_go),
            ("browser: maintenance of the whole cluster begins and ends", self.maintenance),
            ("browser: what is under way is shown live", self.under_way),
            ("browser: what agents say is shown as text", self.hostile_text),
            ("browser: the rehearsal says where a service would go", self.rehearsal),
            ("browser: a host that is cut off does not say what the others run", self.cut_off),
            ("browser: a disk is full, and a database has no primary", self.further_troubles),
            ("browser: nobody says that services run on a lost host that is not fenced", self.not_fenced),
            ("browser: all three causes are shown without scrolling", self.three_causes),
            ("browser: nobody says that the lost host has no promoted instance", self.may_be_promoted),
            ("browser: it is fenced, and the service goes where the rehearsal said", self.power_failure),
            ("browser: metrics and the timeline tell how long services were away", self.history),
            ("browser: an incident is drawn to scale, above its lines in order", self.chart_of_failover),
            ("browser: the chart is read without a mouse", self.chart_by_keyboard),
            ("browser: charts of open, instant, repeated and large incidents", self.unusual_charts),
            ("browser: the charts fit a phone, in the dark theme", self.charts_on_a_phone),
            ("browser: a read-only user is offered no action", self.read_only),
            ("browser: the page turns grey when its own node loses power", self.own_node_dies),
        ]


if __name__ == "__main__":
    labtest.main(View, parser())
