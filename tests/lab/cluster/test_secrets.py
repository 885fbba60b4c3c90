#!/usr/bin/env python3
# check: full lab, 60 s
"""A secret is planted in each parameter of Debian's agents that takes one, and changed; the agents fail and
print it. It is nowhere but in the CIB and its saved copies. What else agents print stays plain text (TAP)."""
import glob
import re

from lib import cibs, tap
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

# Debian's agents declare hardly any as private, so their descriptions are searched as well.
DESCRIBED = re.compile(r"password|passphrase|secret|\bcookie\b|api key|access key|\btoken\b|community|kg key",
                       re.I)
# What such a description may also be about (model-labelled)
NO_SECRET = re.compile(r"(?i)user|file|dir|path|^no_|_use_|^use_|backend|timeout|prot$|level|url$|^auth$|"
                       r"domain|login|^test|^monitor_sql|cmd|options?$|opts?$|params$|config|profile|^ssl|"
                       r"account|script|^sudo$")
PARAMETER = re.compile(r'(?s)<parameter name=\\?"([\w-]+)\\?"([^>]*)>(.*?)</parameter>')
PRIVATE = "pin"
METADATA = '<resource-agent name="%s"><version>1.1</version><parameters><parameter name="pin" private="1"/>' \
    '</parameters><actions/></resource-agent>'
AGENT = """#!/bin/bash
case $1 in
meta-data) echo '%s' ;;
start)
    [ -z "$OCF_RESKEY_licence" ] || { echo "only on stdout: $OCF_RESKEY_licence"; exit 1; }
    env | grep ^OCF_RESKEY_[a-z] >&2
    printf 'second line\\n\\033[31mthird\\033[0m \\xc2\\x9b31m Ger\\xe4t\\n' >&2
    printf 'ocf-exit-reason:refused %%s \\xc2\\x9b\\033[0m\\n' "$OCF_RESKEY_password" >&2
    echo "pin $OCF_RESKEY_pin"
    exit 1 ;;
monitor) exit 7 ;;
esac
""" % (METADATA % "Loud")
FENCE_AGENT = """#!/bin/sh
given=$(cat)
case $given in *action=metadata*) echo '%s'; exit ;; esac
echo $given >&2
echo $given
exit 1
""" % (METADATA % "fence_loud")
SPARE = "#!/bin/sh\necho '%s'\n" % (METADATA % "Spare").replace(PRIVATE, "code")
ALERT = '#!/bin/sh\necho "alert of $CRM_alert_attribute_name: $CRM_alert_attribute_value" >&2\n'
PAM = "".join("auth %s\n" % line for line in (
    "required pam_faillock.so preauth silent deny=3", "sufficient pam_unix.so",
    "required pam_faillock.so authfail deny=3", "required pam_deny.so"))


def secret_parameters(host):
    metadata = host.sh("grep -hI ^ /usr/lib/ocf/resource.d/*/* 2>/dev/null; ls /usr/sbin/fence_* | "
                       "xargs -P 2 -I {} sh -c '{} -o metadata </dev/null >/tmp/meta.$$ 2>/dev/null'; "
                       "cat /tmp/meta.*", check=False).stdout
    return sorted({name for name, attributes, text in PARAMETER.findall(metadata)
                   if "private=" in attributes or
                   DESCRIBED.search(re.sub(r"(?s)<longdesc.*?</longdesc>", "", text)) and
                   not NO_SECRET.search(name)})


# [secrets-masked]
class Secrets:
    def __init__(self, lab):
        self.c = Cluster(lab)
        self.host, = self.c.hosts

    def configure(self, version):
        secrets = {name: "hush%s%03dx-exit" % (version, i) for i, name in enumerate(self.names)}
        self.host.run("cibadmin", "--modify", "-c", "-o", "resources", "-X", cibs.element(
            "resources", cibs.primitive("loud", "ocf:lab:Loud", secrets) +
            cibs.primitive("switch", "stonith:fence_loud", secrets)))
        self.c.wait_rest()

    def plant(self):
        h = self.host
        self.c.configure()
        h.write("/usr/lib/ocf/resource.d/lab/Loud", AGENT, 0o755)
        self.c.boot()
        self.names = secret_parameters(h) + [PRIVATE]
        tap.note(" ".join(self.names))
        expect({"hexadecimal_kg", "erlang_cookie", "password"} <= set(self.names), "too few parameters")
        h.write("/usr/sbin/fence_loud", FENCE_AGENT, 0o755)
        h.run("systemctl", "enable", "quorate-incidents")
        self.c.form()
        self.configure("old")
        L.wait_until(lambda: "start of loud" in h.out("crm_incidents"), 60, "the failure to be recorded")
        for i, name in enumerate(self.names):       # one at a time: only the first of a change is logged
            h.run("cibadmin", "--modify", "-X",
                  cibs.element("nvpair", id="loud-p-" + name, value="hushmid%03dx-exit" % i))
        self.configure("new")
        h.run("crm_resource", "--cleanup")
        self.c.wait_rest()
        L.wait_until(lambda: "changed pin of primitive switch" in h.out("crm_incidents") or
                     "more differences" in h.out("crm_incidents"), 60, "the change to be recorded")

    def plant_elsewhere(self):
        h = self.host

        def secret(place):
            self.names.append(place)
            return "hushnew%03d" % (len(self.names) - 1)

        for name, agent in (("kept", "ocf:lab:Loud"), ("kept-switch", "stonith:fence_loud")):
            h.run("cibadmin", "--create", "-o", "resources", "-X",
                  cibs.primitive(name, agent, meta={"target-role": "Stopped"}))
            h.run("cibsecret", "set", name, "licence", secret("cibsecret's value of " + name))
            h.run("crm_resource", "-r", name, "--meta", "-d", "target-role")
        self.c.wait_rest()
        h.write("/usr/lib/ocf/resource.d/lab/Spare", SPARE, 0o755)
        h.write("/usr/local/bin/alert", ALERT, 0o755)
        h.run("cibadmin", "--modify", "-c", "-o", "configuration", "-X", cibs.element(
            "configuration", cibs.element("alerts", cibs.element(
                "alert", "<select><select_attributes/></select>", id="echo", path="/usr/local/bin/alert"))))
        h.run("cibadmin", "--create", "-o", "resources", "-X", cibs.element(
            "template", cibs.pairs("instance_attributes", "spare-p", {"code": secret("a template")}),
            id="spare", provider="lab", type="Spare", **{"class": "ocf"}))

        def is_alerted():
            h.run("attrd_updater", "-n", "db_password", "-U", secret("a node attribute"))
            return h.run("grep", "-q", "alert of db_password", "/var/log/pacemaker/pacemaker.log",
                         check=False).returncode == 0

        L.wait_until(is_alerted, 60, "the alert of a node attribute")

    def feed(self):
        return glob.glob(self.host.path("/usr/lib*/quorate-web/quorate-web-feed"))[0][len(self.host.root):]

    def nowhere(self):
        places = {"the log": "cat /var/log/pacemaker/*.log /var/log/corosync/*.log",
                  "the journal": "journalctl -a",
                  "the record": "cat /var/lib/pacemaker/incidents/*-v1* 2>/dev/null; crm_incidents",
                  "the page": self.feed() + " --configuration", "the export": "quorate export",
                  "the metrics": "crm_mon --output-as=prometheus",
                  "the status": "cibadmin -Q -A //lrm",
                  "the tools": "crm_mon -1rf --include=diagnosis; crm_resource --why; crm_verify -LV; true",
                  "crm_report": "crm_report -f '1 hour ago' -S -d /root/report; find /root/report -type f "
                  "-size +0 -exec "
                                "bzip2 -dcf {} +"}
        found = {}
        for place, command in places.items():
            text = self.host.sh("(%s) | tr -cd '\\n -~'" % command).stdout
            expect(len(text) > 500, place + " has nothing: " + text)
            found[place] = sorted({self.names[int(i)] for i in re.findall(r"hush[a-z]{3}(\d{3})", text)})
        expect(not any(found.values()), "in clear text: %s" % {p: n for p, n in found.items() if n})

    def plain_text(self):
        with open(self.host.path("/var/log/pacemaker/pacemaker.log"), "rb") as f:
            log = f.read().decode()         # raises at an invalid byte
        lines = [line for line in log.split("\n") if "second line" in line or "third" in line]
        expect(lines and all(" pacemaker-" in line for line in lines), "without the log's prefix: %s" % lines)
        shown = self.host.sh("crm_mon -1f; crm_resource --why; crm_incidents").stdout
        expect("refused ****" in shown, shown)
        expect(not re.search(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]", log + shown), "there are control characters")

    def faillock(self):
        h = self.host

        def log_in(user, password):
            return h.out("curl", "-sk", "-o", "/dev/null", "-w", "%{http_code}", "-H", "X-Session: none",
                         "--data-binary", user + "\n" + password, "https://127.0.0.1:7630/login")

        h.sh("for user in ada bob; do useradd -G haclient $user && echo $user:right | chpasswd; done; "
             "install -D -o ada -m 660 /dev/null /var/log/faillock/ada")
        h.append("/etc/security/faillock.conf", "dir = /var/log/faillock\n")
        h.write("/etc/pam.d/common-auth", PAM)
        h.run("systemctl", "start", "quorate-web")
        expect(log_in("ada", "right") == "200", "a user who has a file of pam_faillock is refused")
        answers = [log_in("bob", password) for password in ["wrong"] * 3 + ["right"]]
        expect(answers == ["401"] * 4, "after three wrong passwords: %s" % answers)

    def steps(self):
        return [("secrets are planted and changed, and the agents fail", self.plant),
                ("and with cibsecret, in a node attribute and in an unused template", self.plant_elsewhere),
                ("they are nowhere but in the CIB and its copies", self.nowhere),
                ("what an agent prints is plain text in the log and on the terminal", self.plain_text),
                ("the web view counts wrong passwords in /var/log/faillock", self.faillock)]


if __name__ == "__main__":
    labtest.main(lambda args: Secrets(L.new_lab("t-secrets", ["ours+shells"], args.build)))
