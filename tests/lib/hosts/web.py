"""quorate-web on lab hosts: a client without a browser, a host that serves a CIB in a file, and a cluster of
three with the steps in a browser that several tests take."""
import base64
import http.client
import json
import os
import ssl

from lib.hosts import cluster, labtest
from lib.hosts import browser as B
from lib.hosts import lab as L
from lib.hosts.power import PowerSwitch
from lib.tap import expect

PORT = 7630
SWITCH_PORT = 7001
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
RIGHTS = """<acls>
  <acl_role id="works"><acl_permission id="works-all" kind="write" xpath="/cib"/></acl_role>
  <acl_target id="ada"><role id="works"/></acl_target>
  <acl_role id="looks"><acl_permission id="looks-all" kind="read" xpath="/cib"/></acl_role>
  <acl_target id="bob"><role id="looks"/></acl_target>
</acls>"""

IS_IN_VIEW = """(e => (box => e.contains(document.elementFromPoint(box.left + 3, box.top + 3)))
    (e.getBoundingClientRect()))(document.querySelector(a[0]))"""


def basic(user, password):
    return "Basic " + base64.b64encode(("%s:%s" % (user, password)).encode()).decode()


class Client:
    """What a browser would send, without the browser."""

    def __init__(self, the_lab, host, source=None, port=PORT):
        self.lab, self.host, self.source, self.port = the_lab, host, source, port
        self.cookie, self.secret = "", ""

    def ask(self, method, path, body=None, **headers):
        context = ssl._create_unverified_context()
        with L.network_of(self.lab.hub):
            connection = http.client.HTTPSConnection(self.host, self.port, timeout=60, context=context,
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

    def change(self, subcommand, *words):
        """As run(), for a plan that is confirmed at once."""
        plan = json.loads(self.run("plan-" + subcommand, *words)[1])["plan"]
        return self.run("do-" + subcommand, plan["id"], *words)


def parser():
    options = labtest.parser()
    options.add_argument("--pictures", metavar="FOLDER", help="save pictures of some pages there")
    return options


class Page:
    """What a user does in self.browser."""
    browser = pictures = None

    def open_page(self, host, user="ada"):
        b = self.browser
        b.open("https://%s:%d/" % (host.addresses[0], PORT))
        b.wait("document.querySelector('[name=password]')", "the login form")
        b.type("[name=user]", user)
        b.type("[name=password]", "secret")
        b.press("Enter")

    def wait_in(self, selector, text, timeout=30):
        self.browser.wait("document.querySelector('%s')?.innerText.includes('%s')" % (selector, text),
                          "%r in %s" % (text, selector), timeout)

    def cell(self, service, node):
        """The words of the sign where a service's row meets a node's column."""
        return self.browser.script(
            "[...document.querySelectorAll('td')].find(e => e.title.startsWith(a[0] + ' on ' + a[1] + ':'))"
            "?.querySelector('svg').getAttribute('aria-label') ?? ''", service, node)

    def texts(self, selector):
        return self.browser.script("[...document.querySelectorAll(a[0])].map(e => e.textContent)", selector)

    def go(self, address):
        self.browser.script("location.hash = a[0]", address)

    def picture(self, name):
        if self.pictures:
            self.browser.screenshot(os.path.join(self.pictures, name + ".png"))


class OnFile(Page):
    """One host without a cluster. Its page shows the CIB that a step gives it."""

    def __init__(self, args, name):
        self.lab = L.new_lab(name, ["ours"], args.build)
        self.one, self.pictures = self.lab.host(1), args.pictures

    def start(self):
        self.one.boot()
        self.one.sh("echo hacluster:secret | chpasswd")
        self.browser = B.Browser(self.lab)

    def given(self, cib, address="#now", settings=""):
        self.browser.open("about:blank")
        self.browser.look(1300, 950)
        self.one.write("/srv/cib.xml", cib)
        self.one.write("/etc/default/quorate-web", "CIB_file=/srv/cib.xml\n" + settings)
        self.one.sh("systemctl reset-failed; systemctl restart quorate-web")
        self.open_page(self.one, "hacluster")
        self.browser.wait("document.querySelector('.services')", "the page")
        self.go(address)


class Web(Page):
    def __init__(self, build, name):
        self.lab = L.new_lab(name, ["ours"] * 3, build)
        self.c = cluster.Cluster(self.lab)
        self.one, self.two, self.three = self.c.hosts
        self.switch = PowerSwitch(self.lab, SWITCH_PORT, self.c.start_stack)

    def client(self, source=None):
        return Client(self.lab, self.one.addresses[0] if source is None else self.one.addresses[1], source)

    def start(self):
        self.c.configure()
        self.c.boot()
        for host in self.c.hosts:
            host.write("/usr/lib/ocf/resource.d/lab/Grumble", GRUMBLE % HOSTILE)
            host.run("chmod", "755", "/usr/lib/ocf/resource.d/lab/Grumble")
            host.write("/usr/sbin/fence_lab", L.agent("fence_lab"), 0o755)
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

    def log_in(self):
        self.browser = b = B.Browser(self.lab)
        b.look(1300, 850)
        self.open_page(self.one)
        b.wait("document.body.innerText.includes('All 3 services run')", "the state of the cluster")
        expect("node2" in b.text("thead") and "ping-clone" in b.text("tbody"), b.text())

    def wait_done(self):
        """For the end of the action that was confirmed."""
        problem = "document.querySelector('dialog .problem')?.innerText"
        self.browser.wait("!document.querySelector('dialog') || " + problem, "the action to end", 90)
        expect(not self.browser.script(problem + " ?? ''"), self.browser.said())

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
        # no confirmation is offered during an attempt, so the DC has to give up first
        self.one.run("crm_attribute", "--name", "stonith-max-attempts", "--update", "1")
        self.home.power_off()
        self.wait_in(".status", "cannot be recovered until %s is fenced" % lost, 60)
        expect(self.cell("web", lost) == "not known, the node is lost", self.cell("web", lost))
        L.wait_until(lambda: "has failed" in self.one.out("crm_resource", "--why", "-N", lost), 60,
                     self.report)
        b.click("thead a .name", lost)
        expect("stonith_admin --reboot " + lost in b.text("#detail"), b.text("#detail"))
        b.click("#detail button", "Confirm that it is off")
        self.wait_in("dialog .commands", "quorate confirm-off " + lost)
        expect(b.script("document.querySelector('dialog button.primary').disabled"), "no question is asked")
        b.click("dialog button", "Cancel")
        b.press("Escape")

    def report(self):
        return self.c.mon() + self.one.run("journalctl", "-u", "quorate-web", "-n", "30", check=False).stdout
