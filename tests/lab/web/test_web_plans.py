# check: rest long-lab, 240 s
"""The page shows the plan of quorate for an action, and carries out only that plan. In a real browser, on a
database with a group that follows its primary (TAP)."""
import re

from lib import cibs
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.web import IS_IN_VIEW, Web
from lib.tap import expect

# Its start waits while /run/hold exists, and fails if /run/broken does.
AGENT = """#!/bin/sh
. /usr/lib/ocf/lib/heartbeat/ocf-shellfuncs
state=/run/$OCF_RESOURCE_INSTANCE.state
case $1 in
meta-data) echo '<resource-agent name="Held"><version>1</version></resource-agent>' ;;
start)
    while [ -e /run/hold ]; do sleep 0.2; done
    if [ -e /run/broken ]; then ocf_exit_reason 'the licence has expired'; exit 1; fi
    touch "$state" ;;
stop) rm -f "$state" ;;
monitor) [ -e "$state" ] || exit 7 ;;
esac
"""
STICKY = {"resource-stickiness": "100"}
RESOURCES = (cibs.clone("db-clone", cibs.primitive("db", "ocf:pacemaker:Stateful"), promotable="true") +
             cibs.group("billing", cibs.primitive("invoices"), cibs.primitive("payments"),
                        resource_stickiness="1") +
             cibs.primitive("mail", "ocf:lab:Held", meta=STICKY, ops=cibs.op("mail", "start", timeout="5m")) +
             cibs.primitive("archive", meta=STICKY))
CONSTRAINTS = (cibs.colocation("billing", "db-clone", with_rsc_role="Promoted") +
               cibs.order("db-clone", "billing", first_action="promote", then_action="start") +
               cibs.order("mail", "archive"))
NODES = ["node1", "node2", "node3"]


class Plans(Web):
    def add_services(self):
        for host in self.c.hosts:
            host.write("/usr/lib/ocf/resource.d/lab/Held", AGENT, 0o755)
        self.change("cibadmin -M -c -o configuration -X '%s'" % cibs.configuration(RESOURCES, CONSTRAINTS))
        self.wait_in(".status", "All 7 services run")

    def change(self, line):
        self.one.sh(line)
        self.c.wait_rest()

    def await_pingd(self, nodes):
        L.wait_until(lambda: self.c.mon(self.one, "-A").count("* pingd") == nodes, 60, "pingd's dampening")
        self.c.wait_rest()

    def place(self, resource):
        return self.one.out("crm_resource", "--locate", "--quiet", "--resource", resource).strip()

    def elsewhere(self, resource):
        return sorted(set(NODES) - {self.place(resource)})

    def offer(self, kind, name, button, choice=None):
        """Opens the dialog, and gives the plan."""
        b = self.browser
        b.script("(document.querySelector('dialog')?.close(), location.hash = a[0])",
                 "#now/%s/%s" % (kind, name))
        self.wait_in("#detail h2", name)
        b.click("#detail button", button)
        if choice:
            b.script("(s => (s.value = a[0], s.dispatchEvent(new Event('change'))))"
                     "(document.querySelector('dialog select'))", choice)
        return self.plan()

    def plan(self):
        self.browser.wait("!/^(Planning|$)/.test(document.querySelector('dialog .preview').innerText)",
                          "the plan")
        return self.browser.text("dialog .preview")

    def line_of(self, service):
        return self.browser.script(
            "[...document.querySelectorAll('dialog li')]"
            ".find(e => e.querySelector('strong').innerText === a[0])?.innerText ?? ''", service)

    def is_offered(self):
        return not self.browser.script("document.querySelector('dialog button.primary').disabled")

    def confirm(self):
        self.browser.click("dialog button.primary")
        self.wait_done()
        self.c.wait_rest()

    def stale_plan(self):
        self.offer("node", "node2", "Standby: move its services away")
        self.change("crm_standby -N node1 -v on; crm_standby -N node3 -v on")
        self.await_pingd(1)
        self.browser.click("dialog button.primary")
        self.wait_in("dialog .problem", "plan")
        self.wait_in("dialog .preview", "down")
        expect(self.browser.text("dialog .problem").startswith("Nothing was done") and
               self.browser.script(IS_IN_VIEW, "dialog .problem"), self.browser.text("dialog"))
        expect(all(self.browser.text("dialog").count(text) == 1 for text in self.texts("dialog p.lost")),
               "an obstacle is repeated: " + self.browser.text("dialog"))
        expect("down" in self.plan() and not self.is_offered(), self.browser.text("dialog"))
        expect(self.place("billing") == "node2", self.c.mon())

    def forced(self):
        self.browser.script("document.querySelector('dialog input').focus()")       # below a long plan
        expect(self.browser.script(IS_IN_VIEW, "dialog input"), "the question is under the buttons")
        self.browser.click("dialog input")
        self.wait_in("dialog .commands", "quorate standby node2 --force")
        self.confirm()
        expect("Started" not in self.c.mon(), self.c.mon())
        self.change("for n in 1 2 3; do crm_standby -N node$n -D; done")
        self.await_pingd(3)
        self.wait_in(".status", "All 7 services run")

    def unfit_replica(self):
        unfit = self.elsewhere("billing")[0]
        self.change("crm_attribute -N %s --promotion=db -v 0" % unfit)
        for service, button in ("db-clone", "Switch the primary…"), ("billing", "Move…"):
            plan = self.offer("service", service, button, unfit)
            expect("does not offer" in plan and not self.is_offered(), plan)
            expect(self.browser.script("document.querySelector('dialog label.lost').hidden"),
                   "it can be forced")
        self.change("crm_attribute -N %s --promotion=db -v 5" % unfit)

    def unmanaged_dependent(self):
        self.change("crm_resource -r archive --meta -p is-managed -v false")
        self.offer("service", "mail", "Stop")
        expect("archive" in self.browser.text("dialog p.lost") and not self.is_offered(), self.plan())
        self.change("crm_resource -r archive --meta -d is-managed")

    def restart_elsewhere(self):
        """Only its stickiness keeps it from the node that it prefers."""
        better = self.elsewhere("archive")[0]
        self.change("cibadmin -C -o constraints -X '%s'" % cibs.location("archive", better, 50))
        self.offer("service", "archive", "Restart")
        expect("-> " + better in self.line_of("archive"), self.plan())
        self.confirm()
        expect(self.place("archive") == better, self.c.mon())
        self.offer("service", "db-clone", "Restart")
        expect("promoted" in self.line_of("db-clone") and self.line_of("billing"), self.plan())

    def start_of_database(self):
        self.change("crm_resource -r db-clone --meta -p target-role -v Stopped")
        self.offer("service", "db-clone", "Start")
        expect("promoted" in self.line_of("db-clone") and "start" in self.line_of("billing"), self.plan())
        self.confirm()
        self.wait_in(".status", "All 7 services run")

    def awaits_pingd(self):
        """The example's address prefers node1, and needs pingd."""
        self.change("crm_standby -N node1 -v on")
        self.await_pingd(2)
        self.offer("node", "node1", "Take services again")
        expect(all(word in self.line_of("vip") for word in ("may", "node1", "pingd")), self.plan())
        self.confirm()
        self.c.wait_page(["node1"])
        self.c.wait_rest()

    def named_obstacles(self):
        banned = self.elsewhere("mail")[0]
        self.change("cibadmin -C -o constraints -X '%s'" % cibs.ban("mail", banned, id="not-there"))
        plan = self.offer("service", "mail", "Move…", banned)
        expect("not-there" in plan and not self.is_offered(), plan)
        self.change("cibadmin -D -X '<rsc_location id=\"not-there\"/>'")
        self.change("crm_resource -r archive --move -N %s" % self.elsewhere("mail")[0])
        self.change("cibadmin -C -o constraints -X '%s'" % cibs.colocation("mail", "archive", "-INFINITY"))
        plan = self.offer("service", "mail", "Move…", self.place("archive"))
        expect("mail-with-archive" in plan and not self.is_offered(), plan)
        self.change("cibadmin -D -X '<rsc_colocation id=\"mail-with-archive\"/>'; crm_resource -r archive -U")

    def locked_field(self):
        target = self.c.by_name(self.elsewhere("mail")[0])
        target.run("touch", "/run/hold")
        self.offer("service", "mail", "Move…", target.name)
        self.browser.click("dialog button.primary")
        self.wait_in("dialog", "Under way")
        expect(self.browser.script("document.querySelector('dialog select').disabled"), "it can be changed")
        target.run("rm", "/run/hold")
        self.wait_done()
        expect(self.place("mail") == target.name, self.c.mon())

    def failure_on_the_way(self):
        self.offer("service", "mail", "Restart")
        home = self.c.by_name(re.findall(r"node\d", self.line_of("mail"))[-1])      # where it is to start
        home.run("touch", "/run/broken")
        self.browser.click("dialog button.primary")
        self.wait_in("dialog .problem", "the licence has expired")
        expect(self.place("mail") not in ("", home.name), self.c.mon())
        self.change("crm_resource --cleanup")

    def failed_start(self):
        for host in self.c.hosts:
            host.run("touch", "/run/broken")
        self.offer("service", "mail", "Restart")
        self.browser.click("dialog button.primary")
        self.wait_in("dialog .problem", "the licence has expired")

    def steps(self):
        return [
            ("a cluster of three, quorate-web on one", self.start),
            ("browser: login", self.log_in),
            ("a database, a group that follows its primary, and two more services", self.add_services),
            ("a plan that has become stale is refused, and the new one is shown", self.stale_plan),
            ("a refusal is overridden only when the user says so", self.forced),
            ("neither a switch nor a move promotes an unfit replica", self.unfit_replica),
            ("a stop that an unmanaged dependent blocks is refused, and names it", self.unmanaged_dependent),
            ("the plan of a restart has the new node, and the primary", self.restart_elsewhere),
            ("the plan of a start has the promotion, and what follows it", self.start_of_database),
            ("a service that waits for pingd may move back", self.awaits_pingd),
            ("the refusal of a move names the ban or the colocation", self.named_obstacles),
            ("the node of a move cannot be changed while it is under way", self.locked_field),
            ("a failure on the way is shown, although the service runs", self.failure_on_the_way),
            ("a restart that fails ends with the agent's reason", self.failed_start),
        ]


if __name__ == "__main__":
    labtest.main(lambda args: Plans(args.build, "t-webplan"), set_up=3)
