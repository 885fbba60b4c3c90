#!/usr/bin/env python3
# check: full lab, 140 s: --until 'no finding while the cluster runs'
# check: rest long-lab, 260 s
"""quorate-check --cluster: a sound cluster gets no finding, before its start and after it, and each mistake
that is planted is named. One node runs Debian's stack (TAP)."""
import contextlib
import os
import shlex
import xml.etree.ElementTree as ET

from lib import cibs
from lib.hosts import guide, labtest, premises
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

CONF, HOSTS = "/etc/corosync/corosync.conf", "/etc/hosts"
# Plugs 1 to 3 are on, plug 4 is off. It logs what it is given.
FENCE_AGENT = """#!/bin/sh
given=$(cat)
case $given in
*action=metadata*) echo '<resource-agent name="fence_strip"><parameters>
    <parameter name="plug" obsoletes="port"/><parameter name="port" deprecated="1"/></parameters>
    <actions><action name="status"/><action name="reboot"/></actions>
    </resource-agent>'; exit ;;
esac
echo $given >>/run/strip.log
[ ! -e /run/no-route ] || { echo "Failed: no route with password hush1234" >&2; exit 1; }
case $given in *action=status*port=4*) exit 2 ;; esac
"""
AGENT = """#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="App"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
monitor) exit 7 ;;
validate-all)
    crm_resource -r app -g config >/dev/null 2>&1 || { echo "ocf-exit-reason:no CIB" >&2; exit 6; }
    [ -x /usr/local/bin/app ] || { echo "ocf-exit-reason:app is not installed" >&2; exit 5; }
    [ -e "$OCF_RESKEY_config" ] || { echo "ocf-exit-reason:no $OCF_RESKEY_config" >&2; exit 6; } ;;
esac
"""
STOPPED = '<meta_attributes id="%s-m"><nvpair id="%s-role" name="target-role" ' \
    'value="Stopped"/></meta_attributes>'
RESOURCES = """<resources>
<primitive id="strip" class="stonith" type="fence_strip"><instance_attributes id="strip-p">
<nvpair id="strip-map" name="pcmk_host_map" value="node1:1;node2:2;node3:3"/>
<nvpair id="strip-password" name="password" value="hush1234"/></instance_attributes></primitive>
<primitive id="app" class="ocf" provider="lab" type="App"><instance_attributes id="app-p">
<nvpair id="app-config" name="config" value="/etc/app.conf"/></instance_attributes>%s</primitive>
<primitive id="job" class="systemd" type="job">%s</primitive>
</resources>""" % (STOPPED % ("a", "a"), STOPPED % ("j", "j"))
CIB = '<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>' \
    '<crm_config/><nodes/>%s<constraints/></configuration></cib>' % RESOURCES
MISTAKEN = cibs.document(cibs.configuration(
    cibs.primitive("strip", "stonith:fence_strip", {"pcmk_host_map": "node1:1;node2:2;node3:3", "delay": 90})
    + cibs.primitive("www", "ocf:lab:nginx")
    + cibs.primitive("files", "ocf:lab:Filesystem", {"directory": "/srv/my files"})
    + cibs.primitive("kept", "ocf:lab:App", {"config": "lrm://"})
    + cibs.primitive("far", "ocf:pacemaker:remote"),
    nodes="", more='<fencing-topology><fencing-level id="l" target="node2" index="1" devices="strap"/>'
    '</fencing-topology><alerts><alert id="tell" path="/usr/local/bin/tell"/></alerts>'))
UNIT = "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n"
SBD = "SBD_WATCHDOG_DEV=/dev/null\nSBD_WATCHDOG_TIMEOUT=5\n"


@contextlib.contextmanager
def edited(hosts, path, change, mode=0o644):
    """change: the new text for the old one (None if there is no file); None removes the file."""
    before = [(h, h.read(path) if os.path.exists(h.path(path)) else None) for h in hosts]

    def put(host, text):
        if text is not None:
            host.write(path, text, mode)
        else:
            host.remove(path)

    for h, text in before:
        put(h, change(text))
    try:
        yield
    finally:
        for h, text in before:
            put(h, text)


@contextlib.contextmanager
def between(host, command, undo):
    host.sh(command)
    try:
        yield
    finally:
        host.sh(undo)


def swap(old, new):
    return lambda text: text.replace(old, new)


def firewall(host, rule):
    return between(host, "nft 'table inet wall { chain in { type filter hook input priority 0; %s drop; }; "
                   "}'" % rule,
                   "nft delete table inet wall")


class Check:
    def __init__(self, lab):
        self.c = Cluster(lab)
        self.one, self.two, self.three = self.c.hosts
        self.started = False

    def findings(self, *options):
        done = self.one.run("quorate-check", "--output-as=xml", *options, check=False)
        expect(done.stdout.startswith("<cluster-check") and "hush1234" not in done.stdout, done.stdout)
        found = [f.attrib for f in ET.fromstring(done.stdout).iter("finding")]
        expect(done.returncode == bool(found), "status %d for %s" % (done.returncode, found))
        return found

    def cluster_findings(self):
        return self.findings("--cluster", *([] if self.started else ["--cib", "/root/planned.xml"]))

    def sound(self):
        with guide.files_unchanged(self.c.hosts):
            found = self.cluster_findings()
        expect(not found, "a sound cluster has %s" % found)

    def prepare(self):
        L.configure_corosync(self.c.hosts, key=b"k" * 256)
        premises.allow_ssh(self.c.lab)
        for h in self.c.hosts:
            for path, text in (("/usr/sbin/fence_strip", FENCE_AGENT),
                               ("/usr/lib/ocf/resource.d/lab/App", AGENT),
                               ("/usr/local/bin/app", "")):
                h.write(path, text, 0o755)
            for path, text in (("/etc/app.conf", ""), ("/etc/systemd/system/job.service", UNIT),
                               ("/etc/systemd/system/sbd.service", UNIT), ("/etc/default/sbd", SBD),
                               ("/root/planned.xml", CIB)):
                h.write(path, text)
        self.c.boot()
        for h in self.c.hosts:
            h.sh("systemctl -q enable corosync pacemaker sbd && systemctl -q disable corosync-qdevice")
        self.sound()
        logs = [h.sh("cat /var/log/corosync/*", check=False).stdout for h in self.c.hosts]
        expect("exiting" not in str(logs), "corosync -t has written to the log: %s" % logs)

    def start(self):
        self.c.form()
        self.one.run("cibadmin", "--replace", "-o", "resources", "-X", RESOURCES)
        self.c.wait_rest()
        self.three.run("systemctl", "start", "pcsd")
        self.started = True
        self.sound()

    def names(self, kind, words, planted):
        with planted():
            found = self.cluster_findings()
        self.expect_all(found, [(kind, words)])

    def expect_all(self, found, wanted):
        missed = [(kind, words) for kind, words in wanted
                  if not any(f["id"] == kind and words in f["text"] for f in found)]
        expect(not missed, "%s are not among %s" % (missed, found))

    def several_at_once(self):
        """On the node with upstream's stack, or against it."""
        three = [self.three]
        with edited([self.one], "/root/planned.xml", lambda text: MISTAKEN), \
                edited([self.one, self.two], "/etc/pacemaker/authkey", lambda text: "r" * 64), \
                edited(three, "/etc/fstab", lambda text: "tmpfs /srv/my\\040files/ tmpfs defaults 0 0\n"), \
                edited(three, "/etc/systemd/system/nginx.service", lambda text: UNIT), \
                between(self.three, "systemctl enable nginx", "systemctl disable nginx"), \
                edited([self.two], "/etc/default/pacemaker", lambda text: "PCMK_ca_file=/no\\\nne\n"), \
                edited([self.two], CONF, swap("provider: corosync_votequorum", "")), \
                edited(three, CONF, swap("nodeid: 2", "nodeid: 1")):
            found = self.cluster_findings()
        self.expect_all(found, [
            ("device-too-slow", "90 s"), ("level-unusable", "strap"), ("alert-missing", "node3"),
            ("unit-enabled", "On node3: The unit nginx"), ("mounted-at-boot", "On node3"),
            ("secret-missing", "kept"), ("remote-key-differs", "against node3"), ("conf-invalid", "On node3"),
            ("conf-mistake", "On node2: There is no quorum.provider"),
            ("node-check", "On node2: certificates: Quorate cannot use them; PCMK_ca_file: cannot read "
                           "/none")])

    def not_root(self):
        login = "ssh -o BatchMode=yes \"$1\" setpriv --reuid=65534 \"$2\""
        found = self.findings("--cluster", "--rsh", shlex.join(["sh", "-c", login, "sh"]))
        expect([(f["id"], f["subject"]) for f in found] == [("not-root", "node2"), ("not-root", "node3")],
               "found were %s" % found)

    def not_loaded(self):
        with edited([self.two], CONF, swap("version: 2", "version: 2\nmerge: 300")), \
                edited([self.three], CONF, swap("provider: corosync_votequorum", "")), \
                between(self.two, "systemctl stop pacemaker", "systemctl start pacemaker"):
            found = self.cluster_findings()
        self.expect_all(found, [("conf-not-loaded", "totem.merge"), ("conf-not-loaded", "quorum.provider"),
                                ("node-stopped", "Pacemaker does not run on node2")])
        self.c.wait_complete()

    def link_down(self):
        with firewall(self.two, "ip saddr 10.77.1.1"):
            L.wait_until(lambda: "node1 does not reach node2 on link 1" in str(self.cluster_findings()), 60,
                         "the link to be reported")
        L.wait_until(lambda: not self.cluster_findings(), 60, "the link to be back")

    def rejected(self):
        with edited([self.two], "/usr/local/bin/app", lambda text: None, 0o755), \
                edited([self.three], "/etc/app.conf", lambda text: None):
            said = self.one.out("quorate-check", "--cluster", "--output-as=xml")
        self.expect_all([a.attrib for a in ET.fromstring(said).iter("advice")],
                        [("program-missing", "app is not installed"),
                         ("resource-invalid", "no /etc/app.conf")])

    def remedy(self):
        self.two.run("systemctl", "enable", "job")
        finding, = self.cluster_findings()
        self.one.sh(finding["remedy"])
        self.sound()

    def from_files(self):
        with edited([self.two], "/etc/corosync/authkey", swap("k", "l"), 0o400):
            for h in (self.one, self.two):
                facts = h.out("quorate-check", "--facts")
                expect("hush1234" not in facts and "kkkk" not in facts, facts)
                self.one.write("/root/%s.json" % h.name, facts)
        found = self.findings("--compare", "/root/node1.json", "/root/node2.json")
        expect([f["id"] for f in found] == ["key-differs"], "found were %s" % found)
        refused = self.one.run("quorate-check", "--compare", "/root/planned.xml", check=False)
        expect(refused.returncode == 2 and "planned.xml is not the output" in refused.stdout, refused.stdout)

    def same_lines(self):
        """The last step: node3 is told that it was fenced."""
        self.one.run("stonith_admin", "--reboot", "node3")
        lines = "".join(h.out("cat", "/run/strip.log") for h in (self.one, self.two))
        fencing = next(line for line in lines.splitlines() if "action=reboot" in line)
        expect(fencing.replace("reboot", "status") in lines.splitlines(), lines)

    def before_start(self):
        two, all_hosts = [self.two], self.c.hosts

        def on_two(command, undo):
            return lambda: between(self.two, command, undo)

        def edit(hosts, path, change, mode=0o644):
            return lambda: edited(hosts, path, change, mode)

        return [
            ("port-closed", "from node1 arrives at node2 on link 0",
             lambda: firewall(self.two, "ip saddr 10.77.0.1 udp dport 5405")),
            ("address-missing", "10.77.1.9", edit(all_hosts, CONF, swap("10.77.1.2", "10.77.1.9"))),
            ("schema-missing", "node3", edit([self.one], "/root/planned.xml", swap("3.9", "4.0"))),
            ("cib-invalid", "On node1", edit([self.one], "/root/planned.xml", swap('"stonith"', '"lsb"'))),
            ("key-missing", "node2", edit(two, "/etc/corosync/authkey", lambda text: None, 0o400)),
            ("mtu-differs", "1400 on node2",
             on_two("ip link set eth1 mtu 1400", "ip link set eth1 mtu 1500")),
            ("links-share-interface", "eth0",
             on_two("ip address del 10.77.1.2/24 dev eth1; ip address add 10.77.1.2/24 dev eth0",
                    "ip address del 10.77.1.2/24 dev eth0; ip address add 10.77.1.2/24 dev eth1")),
        ]

    def after_start(self):
        two = [self.two]

        def on_two(command, undo):
            return lambda: between(self.two, command, undo)

        def edit(path, change, mode=0o644):
            return lambda: edited(two, path, change, mode)

        def program(name, script):
            return edit("/usr/local/bin/" + name, lambda text: "#!/bin/sh\n" + script, 0o755)

        def mapped(plugs):
            command = "crm_resource -r strip -p pcmk_host_map -v '%s'"
            return on_two(command % plugs, command % "node1:1;node2:2;node3:3")

        return [
            ("name-loopback", "on node2", edit(HOSTS, swap("10.77.0.2", "127.0.1.1"))),
            ("name-differs", "10.77.0.33 on node2", edit(HOSTS, swap("10.77.0.3", "10.77.0.33"))),
            ("name-unknown", "node2 cannot resolve node3", edit(HOSTS, swap("node3", "other"))),
            ("port-closed", "node2 cannot connect to pcsd on node3",
             lambda: firewall(self.three, "ip saddr 10.77.0.2 tcp dport 2224")),
            ("unreachable", "node2", on_two("mv /root/.ssh /root/away", "mv /root/away /root/.ssh")),
            ("conf-differs", "against node2", edit(CONF, swap("version: 2", "version: 2\ntoken: 9000"))),
            ("key-differs", "against node2", edit("/etc/corosync/authkey", swap("k", "l"), 0o400)),
            ("sbd-differs", "9 on node2", edit("/etc/default/sbd", swap("=5", "=9"))),
            ("watchdog-missing", "/dev/watchdog", edit("/etc/default/sbd", swap("null", "watchdog"))),
            ("sbd-disk", "/dev/gone", edit("/etc/default/sbd", lambda text: text + "SBD_DEVICE=/dev/gone\n")),
            ("unit-differs", "not enabled on node2",
             on_two("systemctl disable pacemaker", "systemctl enable pacemaker")),
            ("versions-differ", "3.19 on node2", edit("/usr/local/sbin/pacemakerd", lambda text:
                                                      "#!/bin/sh\necho ' Supporting v3.19.6:'\n", 0o755)),
            ("clock-offset", "ahead", program("date", "exec /bin/date -d '+5 min' \"$@\"\n")),
            ("clock-unsynchronised", "node2", program("timedatectl", "echo no\n")),
            ("agent-missing", "ocf:lab:App",
             edit("/usr/lib/ocf/resource.d/lab/App", lambda text: None, 0o755)),
            ("agent-broken", "DOS line ends",
             edit("/usr/lib/ocf/resource.d/lab/App", lambda text: text.replace("\n", "\r\n"), 0o755)),
            ("agent-missing", "unit job", edit("/etc/systemd/system/job.service", lambda text: None)),
            ("device-fails", "gives node2 no status for node1",
             on_two("touch /run/no-route", "rm /run/no-route")),
            ("device-wrong-machine", "node3 is off", mapped("node1:1;node2:2;node3:4")),
            ("plug-shared", "node2 and node3", mapped("node1:1;node2:2;node3:2")),
            ("node-without-device", "node3", mapped("node1:1;node2:2")),
        ]

    def steps(self):
        def planted(mistakes):
            return [("%s: %s" % m[:2], lambda m=m: self.names(*m)) for m in mistakes]

        return [("no finding before the first start", self.prepare), *planted(self.before_start()),
                ("mistakes that no agent reports, and what each node's programs find", self.several_at_once),
                ("no finding while the cluster runs", self.start), *planted(self.after_start()),
                ("a failed validate-all is advice, in the words of the agent", self.rejected),
                ("a link that is closed in one direction", self.link_down),
                ("a unit that is enabled, and its remedy", self.remedy),
                ("facts in files", self.from_files),
                ("a login that is not root's", self.not_root),
                ("an edit that is not loaded, and a node that is stopped", self.not_loaded),
                ("a device gets the lines for its status that it gets for a fencing", self.same_lines)]


if __name__ == "__main__":
    labtest.main(lambda args: Check(L.new_lab("t-check", ["ours+shells"] * 2 + ["debian"], args.build)))
