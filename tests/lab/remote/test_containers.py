#!/usr/bin/env python3
# check: rest long-lab, 240 s
"""A plain and a promotable bundle run in real podman containers, through a kill, a cleanup, a move and the
loss of a node (TAP)."""
import os
import time

from lib import cibs
from lib.hosts import labtest, services
from lib.hosts import lab as L
from lib.hosts.fenced import PORT_A, Fenced, configuration, device
from lib.tap import expect

# The stack's programs and what agents call, with their libraries. The container shares the host's network,
# where libqb's abstract sockets would meet the host's, so it uses files.
MAKE_IMAGE = """set -e
programs=$(which pacemaker-remoted crm_attribute crm_node attrd_updater sh dash bash cat rm touch \\
    mkdir sed grep date tty basename dirname uname id tr cut env sleep true test '[' logger)
mkdir -p /root/image/etc/libqb /root/image/etc/pacemaker /root/image/run /root/image/tmp /root/image/var/log
{ echo "$programs"; ldd $programs 2>/dev/null | grep -o ' /[^ ]*\\|^\t/[^ ]*' | tr -d ' \t'; } | sort -u |
    xargs cp -L --parents -t /root/image
cp -a --parents -t /root/image /usr/lib/ocf /usr/share/pacemaker \\
    /etc/passwd /etc/group /etc/ld.so.cache /var/run
mkdir -p /root/image/bin && cp -L /bin/sh /bin/true /root/image/bin/
touch /root/image/etc/libqb/force-filesystem-sockets
tar -C /root/image -c . | podman import - localhost/lab:latest
"""


def bundle(name, port, primitive, settings=""):
    container = ('<podman image="localhost/lab:latest" network="host" options="--stop-signal=SIGINT" %s/>' %
                 settings)
    return cibs.bundle(name, container + '<network control-port="%d"/>' % port + primitive)


APP = cibs.primitive("app", "ocf:pacemaker:Dummy", ops=cibs.op("app", "monitor", "2s"))
DB = cibs.primitive("db", "ocf:pacemaker:Stateful", ops=cibs.op("db", "monitor", "2s", role="Promoted") +
                    cibs.op("db", "monitor", "3s", role="Unpromoted"))
BUNDLES = bundle("box", 3122, APP) + bundle("pair", 3123, DB, 'replicas="2" promoted-max="1"')
PATIENT = "<op_defaults>%s</op_defaults>" % cibs.pairs("meta_attributes", "patient", {"timeout": "60s"})


class Containers:
    def __init__(self, build):
        self.f = Fenced(["ours+services"] * 2, build, name="t-containers", extra_quorum="    two_node: 1\n")
        self.c = self.f.c

    def down(self):
        self.f.down()

    def report(self):
        return self.c.mon(None, "-r") + "".join(h.out("podman", "ps", "--all") for h in self.c.up_hosts())

    def inside(self, state):
        """{host: (container, its process, what it has in that file)} of the containers that have the file"""
        found = {}
        for h in self.c.up_hosts():
            listed = h.run("podman", "ps", "--format", "{{.Names}} {{.Pid}}", check=False)
            for line in listed.stdout.splitlines():
                name, pid = line.split()
                done = h.run("podman", "exec", name, "cat", "/run/" + state, check=False)
                if done.returncode == 0:
                    found[h.name] = (name, pid, done.stdout.strip())
        return found

    def apps(self):
        return self.inside("Dummy-app.state")

    def roles(self):
        return {host: role for host, (_, _, role) in self.inside("Stateful-db.state").items()}

    def serve(self):
        def all_run():
            return len(self.apps()) == 1 and sorted(self.roles().values()) == ["Promoted", "Unpromoted"]

        L.wait_until(all_run, 120, "the services in their containers", interval=2)
        self.c.wait_rest()
        expect(all_run() and "FAILED" not in self.c.mon(), "the services do not stay")

    def promoted(self):
        return self.c.by_name(next(host for host, role in self.roles().items() if role == "Promoted"))

    def start(self):
        key = os.urandom(256)
        for h in self.c.hosts:
            services.disable_at_boot(h)
            h.write("/etc/pacemaker/authkey", key, 0o644)
            services.configure_podman(h)
        self.c.boot()
        for h in self.c.hosts:
            h.sh(MAKE_IMAGE)
        self.c.form()
        self.c.hosts[0].run("cibadmin", "-M", "-c", "-o", "configuration", "-X", configuration(
            device("pdu-a", ipport=PORT_A, pcmk_host_list="node1 node2") + BUNDLES, more=PATIENT,
            stonith_enabled="true", stonith_timeout="20s"))
        self.serve()

    def kill(self, host, state):
        name, pid, _ = self.inside(state)[host.name]
        host.run("podman", "kill", name)
        L.wait_until(lambda: any(other == name and new != pid for other, new,
                                 _ in self.inside(state).values()), 120,
                     "a new container " + name, interval=2)
        self.serve()
        expect("Failed Resource Actions" in self.c.mon(), "no failure is shown")

    def killed(self):
        self.kill(self.c.by_name(next(iter(self.apps()))), "Dummy-app.state")
        self.kill(self.promoted(), "Stateful-db.state")

    def cleaned(self):
        self.c.hosts[0].run("crm_resource", "--cleanup")
        L.wait_until(lambda: "Failed Resource Actions" not in self.c.mon(), 60, "the failures to go")
        self.c.wait_rest()
        self.serve()

    def moved(self):
        target = next(h for h in self.c.hosts if h.name not in self.apps())
        target.run("crm_resource", "--move", "-r", "box", "-N", target.name)
        leader = self.promoted()
        target.run("crm_resource", "--ban", "-r", "pair", "-N", leader.name)
        other = next(h for h in self.c.hosts if h is not leader)
        L.wait_until(lambda: list(self.apps()) == [target.name] and self.roles() == {other.name: "Promoted"},
                     120, "the moves", interval=2)
        for name in "box", "pair":
            target.run("crm_resource", "--clear", "-r", name)
        self.serve()
        expect(not self.f.a.count("reboot", "node1", 0) + self.f.a.count("reboot", "node2", 0),
               "a node was fenced")

    def lost(self):
        leader, since = self.promoted(), time.monotonic()
        leader.run("crm_resource", "--move", "--force", "-r", "box", "-N", leader.name, check=False)
        L.wait_until(lambda: list(self.apps()) == [leader.name], 120, "both on one node", interval=2)
        self.c.wait_rest()
        other = next(h for h in self.c.hosts if h is not leader)
        leader.power_off()
        L.wait_until(lambda: self.f.a.count("reboot", leader.name, since), 60, "the fencing")
        L.wait_until(lambda: self.roles().get(other.name) == "Promoted", 120, "the other's promotion",
                     interval=2)
        self.c.wait_complete()
        self.serve()

    def steps(self):
        return [("both bundles run in podman", self.start), ("their containers are killed", self.killed),
                ("a cleanup leaves them running", self.cleaned), ("they are moved", self.moved),
                ("their node is lost", self.lost)]


if __name__ == "__main__":
    labtest.main(lambda args: Containers(args.build))
