#!/usr/bin/env python3
# check: rest long-lab, 300 s
"""Health checks of a real unit: on cluster nodes, on a remote node, and beside Pacemaker 2.1.5 (TAP).

The monitors have an interval of an hour, so each failure that is counted comes from a check."""
import os
import re
import time
import xml.etree.ElementTree as ET

from lib import cibs
from lib.hosts import guide, labtest, outages
from lib.hosts import lab as L
from lib.tap import expect

HOUR = 3600
TIMEOUT_S = 4
QUIET_S = 2 * TIMEOUT_S  # for a wrong failure to show
PASSWORD = "Hush4711"
URL = f"http://me:{PASSWORD}@127.0.0.1:8080/healthz"
WRONG = "http://127.0.0.1:8081/healthz"
CHECKER = "quorate-health-"
# Files in /run/shop steer it. A start removes "broken", so a restart cures it.
SHOP = r"""#!/usr/bin/python3 -S
import os, socket, sys, time
os.chdir("/run/shop")
if os.path.exists("broken"):
    os.remove("broken")
if os.path.exists("dies"):
    sys.exit(3)
while os.path.exists("gate"):
    time.sleep(0.05)
listener = socket.create_server(("", 8080))
while True:
    try:
        with listener.accept()[0] as client:
            with open("requests", "ab") as log:
                log.write(client.recv(4096))
            client.sendall(b"HTTP/1.0 %d X\r\n\r\n" % (500 if os.path.exists("broken") else 200))
    except OSError:
        pass
"""


def shop(url=URL, start_s=600):
    meta = {"health-check": url, "health-check-timeout": f"{TIMEOUT_S}s"} if url else None
    return cibs.primitive("shop", "systemd:shop", meta=meta,
                          ops=outages.operations("shop", HOUR, 100, start_s, 100))


class Checks:
    """The first two hosts are cluster nodes, and the others remote nodes."""

    def __init__(self, stacks, build):
        self.stacks, self.build = stacks, build
        self.site = self.host = self.other = self.remotes = None

    def set_up(self):
        key = os.urandom(256)

        def prepare(host):
            host.write("/etc/pacemaker/authkey", key)
            host.write("/opt/shop", SHOP, 0o755)
            host.write("/etc/systemd/system/shop.service",
                       "[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=/opt/shop\n")
            host.write("/etc/tmpfiles.d/shop.conf", "d /run/shop\n")
        for earlier in L.MADE:
            earlier.down()
        self.site = outages.Site(L.new_lab("t-health", self.stacks, self.build))
        self.host, self.other, *self.remotes = self.site.hosts
        self.site.hosts = [self.host, self.other]
        self.site.start(prepare)
        for remote in self.remotes:
            prepare(remote)
            remote.boot()
            remote.run("systemctl", "start", "pacemaker_remote")

    def report(self):
        log = self.host.sh("grep -hi 'health\\|shop' /var/log/pacemaker/*.log | tail -30", check=False).stdout
        return self.site.report() + self.why() + log

    # ---- what the steps share ----

    def serve(self, resources, constraints=cibs.location("shop", "node1", 100)):
        self.site.serve("")
        self.site.clean_up()
        self.site.serve(resources, constraints)

    def meta(self, name, value):
        self.host.run("crm_resource", "-r", "shop", "--meta", "-p", name, "-v", value)

    def why(self):
        return self.host.run("quorate", "why", "shop", check=False).stdout

    def wait_why(self, words):
        L.wait_until(lambda: words in " ".join(self.why().split()), 60, lambda: f"'{words}' in: {self.why()}")

    def history(self, host):
        status = ET.fromstring(self.host.out("cibadmin", "-Q", "-o", "status"))
        return status.find(f"node_state[@uname='{host.name}']//lrm_resource[@id='shop']")

    def wait_record(self, state, host=None):
        def has_it():
            history = self.history(host or self.host)
            return history is not None and history.get("health") == state
        L.wait_until(has_it, 60, f"the record '{state}'")

    def pid(self, host=None):
        return int((host or self.host).out("systemctl", "show", "-P", "MainPID", "shop"))

    def expect_spared(self, routine=lambda: None, host=None):
        before = self.pid(host)
        routine()
        time.sleep(QUIET_S)
        expect(before != 0 and self.pid(host) == before, "shop was stopped")
        expect(not self.site.fail_counts(), f"failures: {self.site.fail_counts()}")

    def expect_recovered(self, command, words, host=None):
        host = host or self.host
        self.wait_record("passing", host)
        before = self.pid(host)
        host.sh(command)
        L.wait_until(lambda: self.pid(host) not in (0, before), 60, "the restart of shop")
        self.site.wait_rest()
        expect(self.site.fail_counts() == {("shop", host.name): "1"}, f"failures: {self.site.fail_counts()}")
        self.wait_why(words)
        self.site.clean_up()

    def answers_500(self, host=None):
        self.expect_recovered("touch /run/shop/broken", "/healthz has answered 500 for", host)

    def check_is_added(self):
        self.serve(shop(None))
        self.expect_spared(lambda: (self.meta("health-check-timeout", str(TIMEOUT_S)),
                                    self.meta("health-check", WRONG)))
        self.wait_why("shop runs on node1, but port 8081 has refused connections for")
        self.expect_spared(lambda: self.meta("health-check", URL))
        self.wait_record("passing")

    def serve_remotely(self, remote):
        self.serve(cibs.primitive(remote.name, cibs.REMOTE) + shop(),
                   "".join(cibs.ban("shop", host.name) for host in self.site.hosts) +
                   cibs.location(remote.name, "node1", 100))

    def move_connection(self, remote, host):
        self.host.run("crm_resource", "--move", "-r", remote.name, "-N", host.name)
        self.site.wait_rest()

    def end_remotely(self):
        self.meta("target-role", "Stopped")
        self.site.wait_rest()


class OnQuorate(Checks):
    def start_waits(self):
        self.host.run("touch", "/run/shop/gate")
        self.host.run("cibadmin", "-R", "-o", "resources", "-X", cibs.element(
            "resources", cibs.group("site", shop(), cibs.primitive("next"), target_role="Stopped")))
        self.host.run("crm_resource", "--ban", "-r", "site", "-N", "node2")
        self.host.run("crm_resource", "-r", "site", "--meta", "-d", "target-role")
        self.wait_record("unproven")
        self.wait_why("port 8080 has refused connections")
        expect("node1" not in self.host.out("crm_resource", "-QW", "-r", "next"), "next has started")
        self.host.run("rm", "/run/shop/gate")
        self.site.wait_rest()
        expect(self.site.host_of("next") is self.host and not self.site.fail_counts(), "next has not started")

    def only_the_checker_has_libcurl(self):
        maps = self.host.sh("for p in $(pgrep '^(pacemaker|corosync|quorate)'); do "
                            "! grep -q libcurl /proc/$p/maps || ps -o user=,comm= -p $p; done").stdout
        expect(maps.split() == ["nobody", CHECKER], maps)

    def is_frozen(self):
        self.serve(shop())
        self.expect_recovered("systemctl kill -s STOP shop", "/healthz has not answered for")

    def password_is_kept(self):
        expect("Authorization: Basic" in self.host.out("cat", "/run/shop/requests"), "it was not sent")
        for host in self.site.hosts:
            told = host.sh("journalctl; cat /var/log/pacemaker/*.log; cibadmin -Q -o status; ps axeww; "
                           "crm_verify -LVV; quorate status; quorate why shop", check=False)
            lines = [line for line in told.stdout.splitlines() if PASSWORD in line]
            expect(not lines, "\n".join(lines))

    def apply(self, url):
        self.host.write("/root/site.xml", cibs.changed(self.host.out("quorate", "export"), "tcp:8080", url))
        done = self.host.run("quorate", "apply", "/root/site.xml", "--yes", check=False)
        return done.returncode, " ".join(done.stdout.split())

    def is_applied(self):
        self.serve(shop("tcp:8080"))
        before = self.pid()
        for url, is_done, words in (("8080", False, "is ignored"), (WRONG, False, "has not passed yet"),
                                    ("http://localhost:8080/", True, "Done")):
            self.meta("health-check", "tcp:8080")
            status, said = self.apply(url)
            expect((status == 0) == is_done and words in said, f"{url}: status {status}: {said}")
            lasted = re.search(r"Failed: .* for (\d+) s, and its", said)
            expect(url != WRONG or int(lasted[1]) >= TIMEOUT_S - 1, "an outdated duration: " + said)
        expect(self.pid() == before, "shop was restarted")
        self.meta("health-check", URL)

    def executor_pauses(self):
        def pause():
            self.host.sh(f"pids=$(pidof pacemaker-execd; pgrep {CHECKER}); touch /run/shop/broken; sleep 2; "
                         f"kill -STOP $pids; sleep {QUIET_S}; kill -CONT $pids; "
                         "sleep 0.5; rm /run/shop/broken")
        self.meta("health-check-timeout", "6")
        self.expect_spared(pause)
        self.meta("health-check-timeout", str(TIMEOUT_S))

    def checker_is_replaced(self):
        def checker():
            return self.host.run("pgrep", CHECKER, check=False).stdout.strip()
        for signal in "KILL", "STOP":
            before = checker()
            self.host.run("kill", "-" + signal, before)
            L.wait_until(lambda before=before: checker() not in ("", before), 60, "a new checker")
        self.answers_500()

    def proof_is_lost(self):
        def with_broken(command):
            self.wait_record("passing")
            self.meta("health-check-timeout", "1h")
            self.host.sh("touch /run/shop/broken")
            self.host.sh(command)
            self.wait_record("unproven")
            self.expect_spared(lambda: self.meta("health-check-timeout", str(TIMEOUT_S)))
            self.host.run("rm", "/run/shop/broken")
        with_broken("crm_resource --refresh -r shop")
        with_broken("crm_attribute -n maintenance-mode -v true; crm_resource --wait; "
                    "crm_attribute -n maintenance-mode -D")
        with_broken("kill -KILL $(pidof pacemaker-execd)")

    def address_of_another_node(self):
        self.other.run("systemd-run", "--unit=bystander", "/opt/shop")
        self.other.run("truncate", "-s0", "/run/shop/requests")
        self.serve(shop(f"http://{L.NET[0]}.{self.other.number}:8080/"))
        self.wait_why("is no address of that node")
        self.expect_spared()
        expect(not self.other.out("cat", "/run/shop/requests"), "the other node was asked")
        self.other.run("systemctl", "stop", "bystander")
        self.meta("health-check", f"http://{L.NET[0]}.{self.host.number}:8080/")
        self.wait_record("passing")

    def malformed(self):
        self.serve(shop("127.0.0.1:8080"))
        expect(self.pid() != 0 and not self.site.fail_counts(), "shop has not started")
        self.wait_why("its health check is ignored")

    def start_fails(self):
        for marker, resource, words in ("dies", shop(), "status=3"), ("gate", shop(start_s=5), "refused"):
            self.host.run("touch", "/run/shop/" + marker)
            self.serve(resource)
            expect(self.site.host_of("shop") is self.other, "shop has not moved")
            self.wait_why(words)
            self.host.run("rm", "/run/shop/" + marker)

    def on_a_remote_node(self):
        remote, = self.remotes
        self.serve_remotely(remote)
        self.answers_500(remote)
        self.expect_spared(lambda: self.move_connection(remote, self.other), remote)
        self.answers_500(remote)
        self.end_remotely()

    def steps(self):
        return [("the cluster starts", self.set_up),
                ("a start waits for its check, and so does the next member", self.start_waits),
                ("only a process of nobody loads libcurl", self.only_the_checker_has_libcurl),
                ("a frozen server is restarted [health-check]", self.is_frozen),
                ("so is one that answers 500", self.answers_500),
                ("the password is in no log or output", self.password_is_kept),
                ("a wrong check is reported, and stops nothing", self.check_is_added),
                ("apply refuses a malformed check, and a wrong one is not done", self.is_applied),
                ("a pause of the executor is no failure", self.executor_pauses),
                ("a checker that dies or hangs is replaced", self.checker_is_replaced),
                ("after a refresh, maintenance or a new executor it must pass again", self.proof_is_lost),
                ("the address of another node is not tried", self.address_of_another_node),
                ("a malformed check is ignored", self.malformed),
                ("a start fails if its unit dies, or at its timeout", self.start_fails),
                ("a remote node checks, also after its connection has moved", self.on_a_remote_node)]


class Mixed(Checks):
    """node2 and the second remote node have Pacemaker."""

    def set_up(self):
        super().set_up()
        if self.site.dc() != self.other.name:
            self.host.run("systemctl", "stop", "pacemaker")
            L.wait_until(lambda: self.site.dc(self.other) == self.other.name, 60, "the new DC")
            self.host.run("systemctl", "start", "pacemaker")
            self.site.wait_complete()
        expect(self.site.dc() == self.other.name, "Pacemaker is not the DC")

    def transitions(self):
        return self.other.out("grep", "-c", "Calculated transition", "/var/log/pacemaker/pacemaker.log")

    def record_is_not_read(self):
        self.meta("health-check-timeout", "1h")
        self.site.wait_rest()
        before = self.transitions()
        self.host.run("touch", "/run/shop/broken")
        self.wait_record("failing")
        self.host.run("rm", "/run/shop/broken")
        self.wait_record("passing")
        expect(self.transitions() == before, "the DC has decided again")
        self.meta("health-check-timeout", str(TIMEOUT_S))

    def upstream_ignores_it(self):
        self.serve(shop(), cibs.location("shop", "node2", 100))
        self.expect_spared(lambda: self.other.run("touch", "/run/shop/broken"), self.other)
        expect("degraded" not in self.why(), self.why())
        expect("health-check-not-run:shop" in self.host.out("crm_verify", "-LV"), "there is no advice")

    def remote_node_of_upstream(self):
        remote = self.remotes[1]
        self.serve_remotely(remote)
        self.expect_spared(lambda: self.meta("health-check", WRONG), remote)
        log = remote.sh("journalctl; cat /var/log/pacemaker/*.log", check=False).stdout
        expect("lrmd_rsc_health" not in log, "its executor got the request")
        self.end_remotely()

    def host_of_upstream(self):
        remote = self.remotes[0]
        self.serve_remotely(remote)
        self.wait_record("passing", remote)
        self.move_connection(remote, self.other)
        self.expect_spared(lambda: remote.run("touch", "/run/shop/broken"), remote)
        remote.run("rm", "/run/shop/broken")
        self.move_connection(remote, self.host)
        time.sleep(TIMEOUT_S)  # the record is still that of the time before
        self.answers_500(remote)
        self.end_remotely()

    def steps(self):
        return [("mixed: " + name, step) for name, step in [
            ("the cluster starts, and Pacemaker is the DC", self.set_up),
            ("a check reaches a running resource", self.check_is_added),
            ("its record causes no transition", self.record_is_not_read),
            ("it fails the monitor", self.answers_500),
            ("a node of Pacemaker ignores it [health-check]", self.upstream_ignores_it),
            ("so does a remote node of Pacemaker", self.remote_node_of_upstream),
            ("a remote node checks only while its host has Quorate", self.host_of_upstream)]]


class Recipe:
    PAGE = "guide/application.md"

    def __init__(self, build):
        self.build, self.site, self.recipe = build, None, None

    def set_up(self):
        for earlier in L.MADE:
            earlier.down()
        self.site = outages.Site(L.new_lab("t-health", ["ours+shells"] * 2, self.build))
        self.site.start()
        self.recipe = guide.Recipe(self.PAGE, self.site.hosts)

    def type(self, *headings):
        return "".join(self.recipe.type(command) for heading in headings
                       for command in self.recipe.section(heading))

    def service(self):
        self.type("The unit", "The service", "A pulled cable")
        self.site.wait_rest()
        advice = self.site.hosts[0].out("crm_verify", "-LV", "--silence=fencing-off")
        expect("advice" not in advice and not self.site.fail_counts(), advice + self.site.report())

    def frozen(self):
        said = self.type("Try it")
        expect("/healthz has not answered" in said, said)
        self.site.wait_rest()

    def changed(self):
        said = self.type("Change the check").replace(self.site.host_of("shop").name, "node1")
        guide.expect_shown(self.PAGE, 0, " ".join(said.split()).partition("yet.")[0] + "yet.")

    def steps(self):
        return [("the guide: " + name, step) for name, step in [
            ("the cluster starts", self.set_up), ("the service runs, and gets no advice", self.service),
            ("a frozen server is restarted", self.frozen), ("a wrong check is reported", self.changed)]]


if __name__ == "__main__":
    labtest.main(lambda args: [OnQuorate(["ours"] * 3, args.build),
                               Mixed(["ours", "debian", "ours", "debian-remote"], args.build),
                               Recipe(args.build)])
