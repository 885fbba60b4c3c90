"""quorate-web on lab hosts: who may do what over HTTPS, and what a user sees in a real browser while a host
loses its power, an agent fails with a hostile message and services are moved (TAP)."""
import argparse
import base64
import http.client
import os
import re
import ssl
import sys

from lib.hosts import browser as B
from lib.hosts import lab as L
from lib.hosts import cluster
from lib.hosts.power import PowerSwitch
from lib.tap import expect, run_steps

PORT = 7630
SWITCH_PORT = 7001
AGENTS = os.path.join(os.path.dirname(os.path.realpath(__file__)), "agents")
HOSTILE = '<img src=x onerror="document.title=1">&amp;"'
GRUMBLE = r"""#!/bin/sh
: ${OCF_FUNCTIONS_DIR=/usr/lib/ocf/lib/heartbeat}
. $OCF_FUNCTIONS_DIR/ocf-shellfuncs
case $1 in
meta-data) echo '<resource-agent name="Grumble"><version>1</version></resource-agent>' ;;
start) ocf_exit_reason '%s'; exit 5 ;;
monitor) exit 7 ;;
esac
"""
FENCING = """<primitive id="power" class="stonith" type="fence_lab"><instance_attributes id="power-options">
<nvpair id="power-port" name="ipport" value="%d"/></instance_attributes></primitive>""" % SWITCH_PORT
SLOW = """<primitive id="slow" class="ocf" provider="pacemaker" type="Dummy">
<instance_attributes id="slow-options"><nvpair id="slow-sleep" name="op_sleep" value="5"/>
</instance_attributes></primitive>"""
RIGHTS = """<acls>
  <acl_role id="works"><acl_permission id="works-all" kind="write" xpath="/cib"/></acl_role>
  <acl_target id="ada"><role id="works"/></acl_target>
  <acl_role id="looks"><acl_permission id="looks-all" kind="read" xpath="/cib"/></acl_role>
  <acl_target id="bob"><role id="looks"/></acl_target>
</acls>"""


def basic(user, password):
    return "Basic " + base64.b64encode(("%s:%s" % (user, password)).encode()).decode()


class Client:
    """What a browser would send, without the browser."""

    def __init__(self, the_lab, host, source=None):
        self.lab, self.host, self.source = the_lab, host, source
        self.cookie, self.secret = "", ""

    def ask(self, method, path, body=None, **headers):
        context = ssl._create_unverified_context()
        with B.network_of(self.lab.hub):
            connection = http.client.HTTPSConnection(self.host, PORT, timeout=60, context=context,
                                                     source_address=(self.source, 0) if self.source else None)
            connection.connect()
        sent = {"Cookie": self.cookie, "X-Session": self.secret}
        sent.update({name.replace("_", "-"): value for name, value in headers.items()})
        connection.request(method, path, body, {name: value for name, value in sent.items() if value})
        answer = connection.getresponse()
        self.headers = answer.headers
        return answer.status, answer.read().decode()

    def log_in(self, user, password):
        status, text = self.ask("POST", "/login", user + "\n" + password, X_Session="login")
        if status == 200:
            self.cookie = self.headers["Set-Cookie"].split(";")[0]
            self.secret = self.ask("GET", "/session")[1].split("\n")[0]
        return status, text

    def run(self, *words):
        """Exit status and everything that was printed."""
        status, text = self.ask("POST", "/run", "\n".join(words))
        expect(status == 200, "%s: HTTP status %d: %s" % (words, status, text))
        printed, end = text.rsplit("\0", 1)
        code, errors = (end + "\n").split("\n", 1)
        return int(code), printed + errors


class Web:
    def __init__(self, build, name="t-web"):
        self.lab = L.Lab(name)
        self.lab.down()
        self.lab.create(["ours"] * 3, build)
        self.c = cluster.Cluster(self.lab)
        self.one, self.two, self.three = self.c.hosts
        self.browser = None
        self.switch = PowerSwitch(self.lab, SWITCH_PORT, self.c.start_stack)

    def client(self, source=None):
        return Client(self.lab, self.one.addresses[0] if source is None else self.one.addresses[1], source)

    # ---- without a browser ----

    def start(self):
        self.c.configure()
        self.c.boot()
        for host in self.c.hosts:
            host.write("/usr/lib/ocf/resource.d/lab/Grumble", GRUMBLE % HOSTILE)
            host.run("chmod", "755", "/usr/lib/ocf/resource.d/lab/Grumble")
            with open(os.path.join(AGENTS, "fence_lab")) as agent:
                host.write("/usr/sbin/fence_lab", agent.read(), 0o755)
            host.run("systemctl", "enable", "quorate-incidents")
            for user, groups in (("ada", "haclient"), ("bob", "haclient"), ("eve", "users")):
                host.run("useradd", "-G", groups, user)
                host.sh("echo %s:secret | chpasswd" % user)
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete()
        self.c.load_example(self.two)
        self.one.write("/root/acls.xml", RIGHTS)
        self.one.run("cibadmin", "--create", "--scope", "configuration", "--xml-file", "/root/acls.xml")
        self.one.run("crm_attribute", "--name", "enable-acl", "--update", "true")
        self.one.run("systemctl", "start", "quorate-web")
        self.c.wait_page(["node1"])
        self.c.wait_rest()

    def who_may_log_in(self):
        c = self.client()
        expect(c.ask("GET", "/session")[0] == 401 and c.ask("GET", "/events")[0] == 401, "open to everyone")
        expect(c.log_in("ada", "wrong")[0] == 401, "a wrong password")
        expect(c.log_in("nobody-here", "secret")[0] == 401, "an unknown user")
        status, text = c.log_in("eve", "secret")
        expect(status == 403 and "haclient" in text, "eve, no member: %d %s" % (status, text))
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
        status, text = c.run("why", "--help")
        expect(status != 0 and "--help" in text, "an argument that looks like an option: %s" % text)
        other = self.client(source=L.NET[1] + ".254")
        found = [other.log_in("ada", "wrong")[0] for _ in range(11)]
        expect(found == [401] * 10 + [429], "eleven wrong passwords: %s" % found)
        expect(other.log_in("ada", "secret")[0] == 429, "the right one after them")
        expect(self.client().log_in("ada", "secret")[0] == 200, "another address")

    def log_out(self):
        c = self.client()
        c.log_in("ada", "secret")
        expect(c.ask("POST", "/logout", "")[0] == 200, "the logout")
        expect(c.ask("POST", "/run", "why\nweb")[0] == 401, "the session goes on")

    def metrics(self):
        c = self.client()
        expect(c.ask("GET", "/metrics")[0] == 401, "open to everyone")
        status, text = c.ask("GET", "/metrics", Authorization=basic("eve", "secret"))
        expect(status == 403, "eve, no member: %d %s" % (status, text))
        for _ in range(2):            # the second request uses the first one's session
            status, text = c.ask("GET", "/metrics", Authorization=basic("ada", "secret"))
            expect(status == 200 and "# TYPE ha_cluster_" in text, "%d %s" % (status, text[:500]))

    def access_control(self):
        c = self.client()
        c.log_in("bob", "secret")
        status, text = c.run("why", "web")
        expect(status == 0 and "web" in text, "bob may read: %d %s" % (status, text))
        status, text = c.run("do-stop", "web")
        expect(status == 4 and "nsufficient privileges" in text, "bob may not stop: %d %s" % (status, text))
        expect("target-role" not in self.one.out("cibadmin", "--query"), "the configuration has changed")

    # ---- with one ----

    def open_page(self, host, user="ada"):
        b = self.browser
        b.open("https://%s:%d/" % (host.addresses[0], PORT))
        b.wait("document.querySelector('[name=password]')", "the login form")
        b.type("[name=user]", user)
        b.type("[name=password]", "secret")
        b.press("Enter")

    def log_in(self):
        self.browser = b = B.Browser(self.lab)
        b.look(1300, 850)
        self.open_page(self.one)
        b.wait("document.body.innerText.includes('All 3 services run')", "the state of the cluster")
        expect("node2" in b.text("thead") and "ping-clone" in b.text("tbody"), b.text())

    def wait_in(self, selector, text, timeout=30):
        self.browser.wait("document.querySelector('%s')?.innerText.includes('%s')" % (selector, text),
                          "%r in %s" % (text, selector), timeout)

    def cell(self, service, node):
        """The words of the sign where a service's row meets a node's column."""
        return self.browser.script(
            "[...document.querySelectorAll('td')].find(e => e.title.startsWith(a[0] + ' on ' + a[1] + ':'))"
            "?.querySelector('svg').getAttribute('aria-label') ?? ''", service, node)

    def why(self):
        b = self.browser
        b.click("tbody a", "web")
        b.wait("document.querySelector('.scores')", "the explanation")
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
        expect("web moves to" in b.text(".preview"), b.text(".preview"))
        expect("standby" not in self.one.out("cibadmin", "--query"), "the preview has changed the cluster")
        b.click("dialog button.primary")
        b.wait("!document.querySelector('dialog')", "the dialog to close")
        L.wait_until(lambda: "Started" in (self.cell("web", "node2"), self.cell("web", "node3")), 60,
                     lambda: "the page to show web elsewhere: " + b.text())
        b.click("#detail button", "Take services again")
        b.wait("document.querySelector('dialog .decided')", "the preview")
        b.click("dialog button.primary")
        L.wait_until(lambda: self.cell("web", "node1") == "Started", 60, lambda: "web to return: " + b.text())
        b.press("Escape")

    def move_and_let_go(self):
        b = self.browser
        b.click("tbody a .name", "vip")
        b.click("#detail button", "Move…")
        self.wait_in("dialog .preview", "Without a constraint it would leave")
        expect(b.script("document.querySelector('dialog button.primary').disabled"), "it is offered")
        b.click("dialog button", "Cancel")
        b.click("#detail button", "Move and pin…")
        b.wait("document.querySelector('dialog .decided')", "the preview")
        b.click("dialog button.primary")
        self.wait_in(".notes", "vip was moved by hand and goes to node")
        L.wait_until(lambda: self.cell("vip", "node1") == "", 60, lambda: "vip to leave: " + b.text())
        b.click("#detail button", "Let it go where it likes")
        b.wait("document.querySelector('dialog .decided')", "the preview")
        b.click("dialog button.primary")
        b.wait("!document.querySelector('.notes').innerText.includes('by hand')", "the note to go")
        L.wait_until(lambda: self.cell("web", "node1") == "Started", 60, lambda: "web to return: " + b.text())
        b.press("Escape")

    def maintenance(self):
        b = self.browser
        for button, state in (("Maintenance", "changes nothing"),
                              ("End the maintenance", "All 3 services run")):
            b.click(".tools button", button)
            self.wait_in("dialog .preview", "Nothing else changes")
            b.click("dialog button.primary")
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

    def rehearsal(self):
        """The host that serves the page stays, so web has to run on another one."""
        b = self.browser
        self.one.run("crm_standby", "-v", "on", "-N", "node1")
        L.wait_until(lambda: "Started" in (self.cell("web", "node2"), self.cell("web", "node3")), 60,
                     lambda: "web to leave node1: " + b.text())
        self.c.wait_rest()
        b.press("2")
        b.wait("document.querySelector('.rehearsal td.moves')", "the rehearsal")
        self.home, self.next = ((self.two, self.three) if self.c.copies()[0] == ["node2"] else
                                (self.three, self.two))
        told = b.script("[...document.querySelectorAll('td.moves')].map(e => e.title)"
                        ".find(t => t.startsWith('web '))")
        expect(told.startswith("web moves to " + self.next.name), told)
        b.press("1")

    def cut_off(self):
        """The switch refuses from now on, or the others would fence the host whose page this is."""
        b, one = self.browser, self.one
        one.run("cibadmin", "--create", "--scope", "resources", "--xml-text", FENCING)
        for option in ("stonith-enabled", "rehearse-node-loss"):
            one.run("crm_attribute", "--name", option, "--update", "true")
        self.c.wait_rest()
        self.switch.mode = "refuses"
        one.part_from([self.two, self.three])
        self.wait_in(".status", "No quorum", 60)
        self.wait_in("thead", "not seen from here", 60)
        b.click("thead a .name", "node2")
        self.wait_in("#detail", "look there before you do anything", 60)
        expect("stonith_admin" not in b.text("#detail"), "the way to fence those who have quorum")
        b.press("Escape")
        one.run("attrd_updater", "--name", "survives-node-loss", "--update", "true")
        L.wait_until(lambda: "Rehearsal" not in self.c.mon(one), 60,
                     lambda: "the rehearsal's answer to go: " + self.c.mon(one))
        one.part_from([])
        self.wait_in(".status", "3 nodes of 3 online", 60)
        one.run("crm_resource", "--cleanup")
        self.c.wait_rest()

    def not_fenced(self):
        """Nobody knows whether web still runs on the lost host."""
        b, lost = self.browser, self.home.name
        self.switch.mode = "refuses"
        self.home.power_off()
        self.wait_in(".status", "down until %s is fenced" % lost, 60)
        expect(self.cell("web", lost) == "not known, the node is lost", self.cell("web", lost))
        b.click("thead a .name", lost)
        expect("stonith_admin --reboot " + lost in b.text("#detail"), b.text("#detail"))
        b.click("#detail button", "Confirm that it is off")
        self.wait_in("dialog .commands", "stonith_admin --confirm=" + lost)
        expect(b.script("document.querySelector('dialog button.primary').disabled"), "no question is asked")
        b.click("dialog button", "Cancel")
        b.press("Escape")

    def power_failure(self):
        b, lost = self.browser, self.home.name
        b.press("2")
        b.wait("document.querySelector('.rehearsal')", "the rehearsal")
        self.switch.mode = "works"
        self.next.run("stonith_admin", "--fence", lost)
        b.wait("!document.querySelector('.again').hidden", "the rehearsal to be outdated", 60)
        b.press("1")
        b.wait("[...document.querySelectorAll('a.node')].some(e => /%s/.test(e.innerText) && "
               "/offline|lost/.test(e.innerText))" % lost, lost + " to be shown as lost", 60)
        L.wait_until(lambda: self.cell("web", self.next.name) == "Started", 60,
                     lambda: "web to run where the rehearsal said: " + b.text())
        expect(self.cell("web", lost) == "", "web is still shown on " + lost)

    def history(self):
        b = self.browser
        self.c.wait_rest()
        leader = self.c.by_name(self.c.dc())
        expect('recovery_duration_seconds{node="%s"}' % self.home.name in
               leader.out("crm_mon", "--output-as=prometheus"), "no metric of the recovery")
        leader.run("systemctl", "start", "quorate-web")
        if leader is not self.one:
            self.open_page(leader)
            b.wait("document.querySelector('.services')", "the page of " + leader.name)
        outage = re.compile(r"web was down for \d.* to \d")       # a range: the loss took time to be noticed
        L.wait_until(lambda: outage.search(leader.out("crm_incidents")), 60,
                     lambda: "the outage to be recorded: " + leader.out("crm_incidents"))
        b.press("3")
        b.wait("document.querySelector('.timeline')", "the timeline")
        told = b.text("main")
        expect(outage.search(told) and self.home.name + " was lost" in told, told)
        expect(re.search(r"by ada with \S+ on node1\s+added standby of node", told), told)
        # the cluster may have tried again, with success: the last try of a kind is told
        for event in ("node1 could not be fenced", self.home.name + " was fenced"):
            expect(event in told, told)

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

    def close(self):
        self.switch.close()
        if self.browser:
            self.browser.close()
        self.lab.down()


def main():
    ap = argparse.ArgumentParser(description=__doc__)
    ap.add_argument("--build", required=True)
    t = Web(ap.parse_args().build)
    try:
        return run_steps([
            ("a cluster of three, quorate-web on one", t.start),
            ("members of haclient log in, others do not", t.who_may_log_in),
            ("the cookie is for this page only", t.cookie_is_guarded),
            ("what other sites send is refused", t.other_sites),
            ("long requests, other commands and many wrong passwords are refused", t.limits),
            ("a logout ends the session", t.log_out),
            ("metrics are for monitoring systems that log in", t.metrics),
            ("access control lists hold", t.access_control),
            ("browser: login shows services and nodes", t.log_in),
            ("browser: why a service is where it is", t.why),
            ("browser: a service is opened and closed without a mouse", t.keyboard),
            ("browser: changes elsewhere leave a row alone", t.change_elsewhere),
            ("browser: standby with a preview, and back", t.preview_and_act),
            ("browser: a service is moved by hand, and let go again", t.move_and_let_go),
            ("browser: maintenance of the whole cluster begins and ends", t.maintenance),
            ("browser: what is under way is shown live", t.under_way),
            ("browser: what agents say is shown as text", t.hostile_text),
            ("browser: the rehearsal says where a service would go", t.rehearsal),
            ("browser: a host that is cut off does not say what the others run", t.cut_off),
            ("browser: nobody says that services run on a lost host that is not fenced", t.not_fenced),
            ("browser: it is fenced, and the service goes where the rehearsal said", t.power_failure),
            ("browser: metrics and the timeline tell how long services were away", t.history),
            ("browser: a read-only user is offered no action", t.read_only),
            ("browser: the page turns grey when its own node loses power", t.own_node_dies),
        ], lambda: t.c.mon() + t.one.run("journalctl", "-u", "quorate-web", "-n", "30", check=False).stdout)
    finally:
        t.close()


if __name__ == "__main__":
    sys.exit(main())
