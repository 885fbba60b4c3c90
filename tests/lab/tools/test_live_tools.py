# check: full lab, 90 s
"""The tools beside a cluster that starts, runs and stops: who asks for the DC too early gets it all the same,
a user without rights gets the statuses that scripts know, and a page of crm_mon never shows a cluster that is
gone; a restart that is interrupted leaves nothing stopped (TAP)."""
from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.tap import expect

NOT_CONNECTED, NO_PRIVILEGES = 102, 4
# as Debian's end for a user who is not in the group haclient
ORDINARY_USER = {
    NO_PRIVILEGES: ("crm_mon -1", "crm_mon -1 --output-as=xml", "crm_node -l", "crm_node -n", "crm_node -q",
                    "crm_node -i", "crm_node -p"),
    NOT_CONNECTED: ("pacemakerd -S", "cibadmin -Q", "crm_resource -l", "crm_attribute -n x -G",
                    "crm_ticket -l"),
}
PAGE = "/root/status.html"
SLOW = """<primitive id='slow' class='ocf' provider='heartbeat' type='Delay'><instance_attributes id='slow-i'>
<nvpair id='slow-a' name='startdelay' value='0'/><nvpair id='slow-m' name='mondelay' value='0'/>
<nvpair id='slow-s' name='stopdelay' value='5'/></instance_attributes></primitive>"""
# what a terminal does: %s is a signal
INTERRUPT = """exec 2>/dev/null
set -m
role() { crm_resource -r slow --meta -g target-role; }
role
env --default-signal=INT,TERM,HUP crm_resource --restart -r slow >/dev/null 2>&1 & pid=$!
until [ "$(role)" = stopped ] || ! kill -0 $pid; do sleep 0.1; done
role
kill -%s $pid
wait $pid
echo $?
role"""


class LiveTools:
    def __init__(self, build):
        self.lab = L.new_lab("t-tools", ["ours"], build)
        self.c = cluster.Cluster(self.lab)
        self.host = self.c.hosts[0]

    def first_seconds(self):
        L.configure_corosync(self.c.hosts)
        self.c.boot()
        self.c.start_stack(self.c.hosts)
        answers = []

        def controller_answers():
            answers.append(self.host.run("crmadmin", "-D", check=False))
            return answers[-1].returncode != NOT_CONNECTED
        L.wait_until(controller_answers, 60, "the controller to run")
        expect("Designated Controller is: node1" in answers[-1].stdout and answers[-1].returncode == 0,
               "status %d: %s" % (answers[-1].returncode, answers[-1].stdout))
        self.c.wait_complete()

    def ordinary_user(self):
        self.host.run("useradd", "-m", "anna")
        wrong = []
        for status, commands in ORDINARY_USER.items():
            for command in commands:
                p = self.host.run("runuser", "-u", "anna", "--", *command.split(), check=False)
                if p.returncode != status:
                    wrong.append("%s: %d, not %d: %s" % (command, p.returncode, status, p.stdout))
        expect(not wrong, "\n".join(wrong))

    def interrupted_restart(self):
        def runs():
            return "is running on" in self.host.run("crm_resource", "-r", "slow", "-W", check=False).stdout

        self.host.run("crm_attribute", "-n", "stonith-enabled", "-v", "false")
        self.host.run("cibadmin", "-C", "-o", "resources", "-X", SLOW)
        for before, signal, status in ([], "INT", 130), (["Started"], "TERM", 143), (["Started"], "HUP", 129):
            if before:
                self.host.run("crm_resource", "-r", "slow", "--meta", "-p", "target-role", "-v", before[0])
            L.wait_until(runs, 60, "the resource to run")
            said = self.host.run("bash", "-c", INTERRUPT % signal, check=False).stdout.split()
            expect(said == before + ["stopped", str(status)] + before, "%s: %s" % (signal, said))
            self.c.wait_rest()
            expect(runs(), "%s: it does not run again" % signal)

    def text(self):
        return self.host.run("cat", PAGE, check=False).stdout

    def page(self):
        self.host.run("crm_mon", "--daemonize", "--output-as=html", "--output-to=" + PAGE, "-i", "1", "-p",
                      PAGE + ".pid")
        L.wait_until(lambda: "node1" in self.text(), 30, self.text)
        self.host.run("systemctl", "stop", "pacemaker")
        L.wait_until(lambda: "Waiting until cluster is available" in self.text(), 30,
                     lambda: "the page to say that the cluster stopped:\n" + self.text())
        expect("node1" not in self.text(), "the old state is still there:\n" + self.text())
        self.host.run("systemctl", "start", "pacemaker")
        L.wait_until(lambda: "node1" in self.text(), 60, self.text)

    def steps(self):
        return [("crmadmin -D in the first seconds waits for the DC", self.first_seconds),
                ("the exit statuses for an ordinary user", self.ordinary_user),
                ("an interrupted restart puts the target role back", self.interrupted_restart),
                ("the page of crm_mon --daemonize follows the cluster's end and return", self.page)]

    def report(self):
        return self.c.mon()


if __name__ == "__main__":
    labtest.main(lambda args: LiveTools(args.build))
