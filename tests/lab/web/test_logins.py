#!/usr/bin/env python3
# check: rest long-lab, 60 s
"""Logins at the web view and at the CIB's port, with PAM's real modules (SECURITY.md). The port is opened as
doc/guide/remote-access.md says, on a cluster of one node (TAP)."""
import subprocess

from lib.hosts import guide, labtest, web
from lib.hosts import lab as L
from lib.hosts.cluster import Cluster
from lib.tap import expect

# As in the manual of pam_faillock
AUTH = """auth required pam_faillock.so preauth silent
auth sufficient pam_unix.so nodelay
auth required pam_faillock.so authfail
auth required pam_deny.so
"""
ACCOUNT = "account required pam_faillock.so\naccount required pam_unix.so\n"
RENAMER = """#include <security/pam_modules.h>
int pam_sm_authenticate(pam_handle_t *h, int f, int c, const char **v)
{ return pam_set_item(h, PAM_USER, v[0]); }
int pam_sm_acct_mgmt(pam_handle_t *h, int f, int c, const char **v)
{ return pam_set_item(h, PAM_USER, v[0]); }
"""
# user: the command that ends that user's sessions
ENDINGS = {"locked": "passwd -l locked", "expired": "chage -E 1 expired", "aged": "chage -d 1 -M 9 aged",
           "reset": "passwd -e reset", "left": "gpasswd -d left haclient"}


class Logins:
    def __init__(self, args):
        self.lab = L.new_lab("t-logins", ["ours"], args.build)
        self.c = Cluster(self.lab)
        self.host = self.c.hosts[0]

    def session(self, user, password="right"):
        """None if the web view refuses the login."""
        client = web.Client(self.lab, self.host.addresses[0])
        status, text = client.log_in(user, password)
        expect(status in (200, 401), "the login of %s: %d %s" % (user, status, text))
        return client if status == 200 else None

    def port_admits(self, user):
        done = self.host.sh("CIB_server=127.0.0.1 CIB_port=5560 CIB_user=%s CIB_passwd=right cibadmin -Q"
                            % user, check=False)
        expect(done.returncode == 0 or "does not let" in done.stdout, done.stdout)
        return done.returncode == 0

    def su_admits(self, user, password="right"):
        return self.host.sh("echo %s | setpriv --reuid=nobody --regid=nogroup --clear-groups su %s -c true"
                            % (password, user), check=False).returncode == 0

    def lock(self, user):
        for _ in range(2):
            self.su_admits(user, "wrong")

    def set_up(self):
        h = self.host
        self.c.configure()
        self.c.boot()
        for user in "ada", "bob", "cy", *ENDINGS:
            h.sh("useradd -G haclient {0} && echo {0}:right | chpasswd".format(user))
        h.write("/etc/security/faillock.conf", "deny = 2\nunlock_time = 0\nnodelay\n")
        h.write("/etc/pam.d/common-auth", AUTH)
        h.write("/etc/pam.d/common-account", ACCOUNT)
        h.sh("echo hacluster:right | chpasswd && systemctl start systemd-user-sessions quorate-web")
        self.c.start_stack([h])
        self.c.wait_complete()
        self.c.wait_rest()

    def guide_opens_the_port(self):
        commands = [c for c in guide.commands("guide/remote-access.md") if "another machine" in c.section]
        for command in commands:
            if command.where and not command.text.startswith("passwd"):
                self.host.sh(command.text)
        self.c.wait_complete()
        remote = " && ".join(c.text for c in commands if not c.where).replace("alpha", self.host.name)
        shown = self.host.sh("export CIB_passwd=right; " + remote).stdout
        expect("Online" in shown and 'remote-tls-port="5560"' in shown, shown)
        expect(not self.port_admits("ada"), "the guide says that other local users are refused")

    def session_unlocks_nothing(self):
        """ada's session is the oldest, so it has been checked when the others have ended."""
        ada = self.session("ada")
        expect(self.su_admits("ada"), "su does not work")
        self.lock("ada")
        self.host.sh("chage -E 2999-01-01 -M 9 ada")
        others = {user: self.session(user) for user in ENDINGS}
        self.host.sh(" && ".join(ENDINGS.values()))
        for user, client in others.items():
            L.wait_until(lambda: client.ask("GET", "/session")[0] == 401, 60, user + " to be logged out")
        expect(not self.su_admits("ada"), "the lock is gone")
        expect(ada.ask("GET", "/session")[0] == 200, "whoever guesses passwords can end a session")

    def web_obeys_a_lock(self):
        self.lock("bob")
        expect(not self.session("bob"), "a locked user has logged in")
        self.host.run("faillock", "--user", "bob", "--reset")
        expect(self.session("bob"), "an unlocked user is refused")

    def web_locks_for_all(self):
        for user in ("cy", "hacluster") * 2:
            expect(not self.session(user, "wrong"), "a wrong password is accepted")
        expect(not self.su_admits("cy"), "su admits a locked user")
        expect(not self.port_admits("hacluster"), "the CIB's port admits a locked user")
        self.host.run("faillock", "--user", "hacluster", "--reset")
        expect(self.port_admits("hacluster"), "an unlocked user is refused")

    def many_groups(self):
        self.host.sh("useradd -G haclient dee && echo dee:right | chpasswd && "
                     "for n in $(seq 40000 41100); do echo g$n:x:$n:dee; done >>/etc/group")
        expect(self.session("dee"), "a member with 1,100 groups is refused")

    def changed_user(self):
        subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-", "-lpam", "-o",
                        self.host.path("/usr/lib/pam_rename.so")], input=RENAMER, text=True, check=True)
        for stage in "auth", "account":
            for service in "login", "quorate-web":
                self.host.write("/etc/pam.d/" + service, stage + " required /usr/lib/pam_rename.so bob\n"
                                "auth required pam_permit.so\naccount required pam_permit.so\n")
            for admits in self.session, self.port_admits:
                admitted = [user for user in ("ada", "bob") if admits(user)]
                expect(admitted == ["bob"], "%s, %s: %s" % (stage, admits.__name__, admitted))

    def steps(self):
        return [("a node with pam_faillock", self.set_up),
                ("the guide's port outlasts the restart, and admits hacluster", self.guide_opens_the_port),
                ("sessions end with their accounts, and unlock none", self.session_unlocks_nothing),
                ("the web view obeys a lock that su has made", self.web_obeys_a_lock),
                ("su and the CIB's port obey a lock that the web view has made", self.web_locks_for_all),
                ("a member may have any number of groups", self.many_groups),
                ("both refuse a user whom a module has changed", self.changed_user)]


if __name__ == "__main__":
    labtest.main(Logins, set_up=2)
