#!/usr/bin/env python3
# check: rest long-lab, 420 s
"""Alerts about services reach a webhook on each host's loopback: every message is counted (TAP).

Nothing may be sent in a planned stop or after a failover. So those steps wait for longer than the delay."""
import json
import re
import time

from lib import cibs, tap
from lib.hosts import guide, labtest
from lib.hosts import lab as L
from lib.hosts.fenced import LEDGER, OCF_FOLDER, PORT_A, Fenced, device
from lib.hosts.power import listen_in
from lib.tap import expect
from lib.webhook import Webhook

PORT, TOKEN, DELAY_S = 8099, "T0ps3cr3t", 10
URL = f"http://127.0.0.1:{PORT}/hooks/{TOKEN}"
PAGE = "guide/alerts.md"
# It cannot start while /shared/broken exists, and dies 3 s after its start while /shared/crashes does.
AGENT = """#!/bin/sh
state=/run/shop.state
case $1 in
    meta-data) exec /usr/lib/ocf/resource.d/pacemaker/Dummy meta-data ;;
    start) [ ! -e /shared/broken ] || { echo 'ocf-exit-reason:no "disk" in C:\\Data' >&2; exit 1; }
           touch $state ;;
    stop) rm -f $state ;;
    monitor) [ -e $state ] && [ ! -e /shared/broken ] || exit 7
             [ ! -e /shared/crashes ] || [ $(($(date +%s) - $(stat -c %Y $state))) -lt 3 ] || exit 7 ;;
esac
"""
SHOP = cibs.primitive("shop", "ocf:lab:Shop", meta={"resource-stickiness": 1000},
                      ops=cibs.op("shop", "monitor", "2s"))


class Site:
    def __init__(self, build):
        self.f = Fenced(["ours+shells"] * 3, build, name="t-alerts", after_boot=self.after_boot)
        self.c, self.hook, self.counted = self.f.c, Webhook(), 0
        for h in self.c.hosts:
            h.write(OCF_FOLDER + "Shop", AGENT, 0o755)
            h.link("/etc/systemd/system/pacemaker.service.wants/quorate-incidents.service",
                   "/lib/systemd/system/quorate-incidents.service")

    def down(self):
        self.hook.close()

    def listen(self, hosts):
        for h in hosts:
            self.hook.serve(listen_in(h.netns, "127.0.0.1", PORT))

    def after_boot(self, hosts):
        """A host gets a new network at each boot."""
        self.listen(hosts)
        self.c.start_stack(hosts)

    def run(self, *command, **more):
        return self.c.up_hosts()[-1].run(*command, **more)

    def messages(self):
        return [body for _, _, body in self.hook.posts[self.counted:]]

    def expect_messages(self, *wanted):
        """wanted: 'NAME STATE' of all messages since the last call, in any order"""
        def got():
            return sorted(f"{m['service'] or m['node'] or m['subject']} {m['state']}"
                          for m in self.messages())

        L.wait_until(lambda: len(got()) >= len(wanted), 150, lambda: f"{wanted}; so far: {got()}")
        found, names = self.messages(), got()
        self.counted += len(found)
        expect(names == sorted(wanted), json.dumps(found, indent=1))
        for message in found:
            tap.note(json.dumps(message))
        return found

    def expect_back(self, opening):
        back, = self.expect_messages("shop back")
        expect((back["key"], back["since"]) == (opening["key"], opening["since"]), f"{opening}\n{back}")

    def repair(self, marker):
        self.run("rm", "/shared/" + marker)
        self.run("crm_resource", "--cleanup")

    def set_delay(self, delay):
        self.run("cibadmin", "-M", "-X", '<alert id="pager">%s</alert>' % cibs.pairs(
            "meta_attributes", "delay", {"service-alert-delay": delay}))

    def lose(self, host):
        fencings = self.f.a.count("reboot", host.name)
        host.power_off()
        L.wait_until(lambda: self.f.a.count("reboot", host.name) > fencings, 60, "the fencing")
        self.f.settle()

    def start(self):
        self.f.start(device("switch", ipport=PORT_A, pcmk_host_list="node1 node2 node3") + LEDGER + SHOP)
        self.listen(self.c.hosts)
        recipe = guide.Recipe(PAGE, self.c.hosts, {r"https://pager\.example/\S*": URL})
        guide.expect_shown(PAGE, 0, recipe.follow("Be told when a service is down"))
        self.expect_messages("test test")
        self.set_delay(DELAY_S)

    def failed_trial(self):
        self.hook.statuses = [403]
        ran = self.run("quorate", "alert", "test", "pager", check=False)
        expect(ran.returncode == 1 and "status 403" in ran.stdout, ran.stdout)
        self.expect_messages("test test")

    def planned_stop(self):
        self.run("quorate", "stop", "shop", "--yes")
        time.sleep(3 * DELAY_S)
        self.run("quorate", "start", "shop", "--yes")
        self.expect_messages()

    def stays_down(self):
        self.run("touch", "/shared/broken")
        down, = self.expect_messages("shop down")
        expect('no "disk" in C:\\Data' in down["text"], down["text"])
        self.repair("broken")
        self.expect_back(down)

    def crash_loop(self):
        def failures():
            status = self.run("cibadmin", "-Q").stdout
            return sum(map(int, re.findall(r'fail-count-shop#[^"]*" value="(\d+)', status)))

        self.run("touch", "/shared/crashes")
        L.wait_until(lambda: failures() >= 15 and self.messages(), 200, "15 failures, and a message")
        first, = self.expect_messages("shop " + self.messages()[0]["state"])
        expect(re.search(r"\d+ times", first["text"]), first["text"])
        self.repair("crashes")
        self.expect_back(first)

    def power_loss(self):
        self.run("touch", "/shared/broken")
        down, = self.expect_messages("shop down")
        sender = self.c.hosts[0]
        L.wait_until(lambda: all('phase="3"' in h.read("/var/lib/pacemaker/incidents/alerts")
                                 for h in self.c.hosts), 30, "all nodes to know that it was sent")
        for lost in dict.fromkeys((self.c.by_name(self.c.dc()), sender)):
            self.lose(lost)
        self.repair("broken")
        self.expect_back(down)

    def failover(self):
        """The services of the DC are back within the default delay."""
        self.set_delay("30s")
        lost = self.c.by_name(self.c.dc())
        self.run("quorate", "move", "shop", lost.name, "--yes")
        self.lose(lost)
        time.sleep(35)
        self.set_delay(DELAY_S)
        self.expect_messages()

    def unfenceable(self):
        lost = self.c.hosts[0]
        self.run("quorate", "standby", lost.name, "--yes")
        self.f.a.mode = "refuses"
        lost.power_off()
        opening, = self.expect_messages("node1 unfenceable")
        self.run("stonith_admin", "--confirm", lost.name)
        closing, = self.expect_messages("node1 closed")
        expect(closing["key"] == opening["key"], closing)

    def no_leak(self):
        for h in self.c.up_hosts():
            said = h.sh("journalctl; cat /var/log/pacemaker/pacemaker.log; quorate history; "
                        "cat /var/lib/pacemaker/incidents/alerts").stdout
            expect("was sent to" in said or h is not self.c.up_hosts()[0], "the journal has no message")
            expect(TOKEN not in said, [line for line in said.splitlines() if TOKEN in line])
        self.expect_messages()

    def steps(self):
        return [("the guide's commands send a trial message", self.start),
                ("a trial reports the agent's failure", self.failed_trial),
                ("a planned stop sends nothing", self.planned_stop),
                ("a service that stays down is one pair of messages", self.stays_down),
                ("so is a crash loop", self.crash_loop),
                ("so is an outage during which the DC and the sender lose power", self.power_loss),
                ("a power loss of the DC with a failover sends nothing", self.failover),
                ("a node that cannot be fenced is one pair of messages", self.unfenceable),
                ("no log has the recipient", self.no_leak)]

    def report(self):
        return self.c.report() + "".join(h.out("journalctl", "-n", "20", "-u", "quorate-incidents") + "\n"
                                         for h in self.c.up_hosts())


if __name__ == "__main__":
    labtest.main(lambda args: Site(args.build))
