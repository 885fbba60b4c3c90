# check: rest long-lab, 240 s
"""The page's actions and its view of the configuration, in a real browser on lab hosts (TAP)."""
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.web import Web
from lib.tap import expect

PROMOTABLE = """<clone id="db-clone"><meta_attributes id="db-meta">
<nvpair id="db-promotable" name="promotable" value="true"/></meta_attributes>
<primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/></clone>"""
CAFE = """<primitive id="café" class="ocf" provider="pacemaker" type="Dummy">
<instance_attributes id="cafe-options"><nvpair id="cafe-passwd" name="passwd" value="open-sesame"/>
</instance_attributes><meta_attributes id="cafe-meta">
<nvpair id="cafe-stays" name="resource-stickiness" value="10"/></meta_attributes></primitive>"""


class Actions(Web):
    def act(self, button, foreseen, command):
        b = self.browser
        b.click("#detail button", button)
        self.wait_in("dialog .preview", foreseen)
        self.wait_in("dialog .commands", command)
        b.click("dialog button.primary")
        self.wait_done()

    def stop_and_start(self):
        b = self.browser
        self.one.run("cibadmin", "--create", "--scope", "resources", "--xml-text", CAFE)
        self.wait_in(".status", "All 4 services run")
        b.click("tbody a .name", "café")
        self.wait_in("#detail .why", "café is placed on")
        self.act("Stop", "café stops on", "quorate stop")
        self.wait_in(".status", "3 services run, 1 is disabled")
        self.wait_in("#detail .reason", "café is disabled")
        self.wait_in("#detail .why", "café runs nowhere")
        self.act("Start", "café starts on", "quorate start")
        self.wait_in(".status", "All 4 services run")

    def restart_and_move(self):
        def place():
            return self.one.out("crm_resource", "--locate", "--quiet", "--resource", "café").strip()
        before = place()
        self.act("Restart", "café restarts", "quorate restart")
        self.act("Move…", "café %s -> " % before, "quorate move")
        expect(place() != before, "it is still on " + before)
        expect("cli-" not in self.one.out("cibadmin", "--query", "--scope", "constraints"),
               "a constraint is left")
        self.browser.press("Escape")

    def configuration(self):
        b, c = self.browser, self.client()
        b.press("4")
        self.wait_in(".configuration", "passwd=********")
        self.wait_in(".configuration", "ip=10.77.0.100")
        b.wait("document.querySelector('.graph .arrow')", "the diagram")
        arrow = b.script("document.querySelector('.graph .arrow title').textContent")
        expect(arrow.startswith("web: with, after vip"), arrow)
        c.log_in("ada", "secret")
        expect("open-sesame" not in c.run("masked-configuration")[1], "the server sends the secret")
        b.press("1")
        self.one.run("cibadmin", "--delete", "--xml-text", '<primitive id="café"/>')

    def switch_primary(self):
        b = self.browser
        self.one.run("cibadmin", "--create", "--scope", "resources", "--xml-text", PROMOTABLE)
        b.click("tbody a .name", "db-clone")
        self.wait_in("#detail .reason", "promoted on")
        self.c.wait_rest()
        before = b.text("#detail .reason")
        self.act("Switch the primary…", "promoted on node", "quorate switchover db-clone")
        L.wait_until(lambda: b.text("#detail .reason").partition(", promoted on")[2]
                     not in ("", before.partition(", promoted on")[2]), 30, b.said)
        expect("cli-" not in self.one.out("cibadmin", "--query", "--scope", "constraints"),
               "a constraint is left")
        b.press("Escape")
        self.one.run("cibadmin", "--delete", "--xml-text", '<clone id="db-clone"/>')
        self.c.wait_rest()
        self.wait_in(".status", "All 3 services run")

    def confirm_fencing(self):
        b = self.browser
        b.click("thead a .name", self.home.name)
        b.click("#detail button", "Confirm that it is off")
        self.wait_in("dialog .commands", "quorate confirm-off")
        b.click("dialog input")
        b.click("dialog button.primary")
        self.wait_done()
        self.wait_in("#detail", "last fenced at ")      # an age would stand still
        b.press("Escape")
        L.wait_until(lambda: self.cell("web", self.next.name) == "Started", 60, b.said)

    def steps(self):
        return [
            ("a cluster of three, quorate-web on one", self.start),
            ("browser: login", self.log_in),
            ("browser: counts and explanation follow a stop, also of a name with an accent",
             self.stop_and_start),
            ("browser: a restart, and a move that leaves no constraint", self.restart_and_move),
            ("browser: the configuration is shown without secrets", self.configuration),
            ("browser: the primary is switched", self.switch_primary),
            ("the web server leaves the page's host", self.rehearsal),
            ("a fence device that refuses", self.cut_off),
            ("the web server's host is lost", self.not_fenced),
            ("browser: confirmed fencing lets it start elsewhere", self.confirm_fencing),
        ]


if __name__ == "__main__":
    labtest.main(lambda args: Actions(args.build, "t-webact"), set_up=2)
