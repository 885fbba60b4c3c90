"""The demonstration `./demo` runs: three hosts, one web service, a plan, a refusal, a crash of the web
server and a power failure."""
import argparse
import os
import sys
import threading
import time

from lib.hosts import lab as L
from lib.hosts import cluster
from lib.hosts import forward

NAME = "demo"
PAGE_PORT = 7630
PASSWORD = "quorate"
REFUSED = 3     # an exit status of quorate


class Progress:
    """A long step's line: dots while it runs, its seconds when done."""

    def __init__(self, text):
        self.text = text

    def __enter__(self):
        self.begin = time.monotonic()
        print("   %s " % self.text, end="", flush=True)
        self.stop = threading.Event()
        self.thread = threading.Thread(target=self.dots)
        self.thread.start()
        return self

    def dots(self):
        while not self.stop.wait(1):
            print(".", end="", flush=True)

    def __exit__(self, kind, value, tb):
        self.stop.set()
        self.thread.join()
        print(" %s, %.1f s" % ("done" if kind is None else "FAILED", time.monotonic() - self.begin),
              flush=True)


def title(text):
    print("\n== %s" % text, flush=True)


def indent(text):
    print("".join("   | %s\n" % line for line in text.splitlines()), end="", flush=True)


def wait_started(c):
    with Progress("waiting until all is started"):
        L.wait_until(lambda: "Starting" not in c.mon() and "Started: [ node1 node2 node3 ]" in c.mon(), 60,
                     lambda: "all resources started; crm_mon says:\n" + c.mon())


def show(host, status, command):
    print("   # " + command)
    done = host.sh(command, check=False)
    indent(done.stdout)
    if done.returncode != status:
        raise L.LabError("`%s` has ended with %d, and not with %d" % (command, done.returncode, status))


def plan_and_refusal(host):
    title("A plan: what would a standby of node1 do?")
    show(host, 0, "quorate standby node1 --dry-run")
    title("A refusal: a move that would not last")
    show(host, REFUSED, "quorate move vip node2 --yes")


def crash(c, host):
    title("Crash of the web server: kill -KILL $(pidof apache2) on " + host.name)
    c.wait_rest()
    servers = host.pids("apache2")
    with Progress("asking for the page until a new server answers"):
        begin = time.monotonic()
        host.run("kill", "-KILL", *map(str, servers))
        L.wait_until(lambda: c.page() == host.name, 60, "the page from a new web server", interval=0.02)
        seconds = time.monotonic() - begin
    print("   a client gets the page again %.1f s after the crash" % seconds)
    c.wait_rest()
    indent(c.mon(host))


def scenario(c):
    one, two, three = c.hosts
    title("Start: systemctl start corosync pacemaker")
    with Progress("waiting for three nodes online with quorum and a DC"):
        c.start_stack(c.hosts)
        c.wait_complete()
    print("   the DC is %s" % c.dc())

    title("Configure: cibadmin -M -c -o configuration -x web-cluster.xml")
    with Progress("waiting for the web page at http://%s/" % cluster.VIP):
        c.load_example(two)
        c.wait_page(["node1"])
    wait_started(c)
    print("   crm_mon -1 on node2:")
    indent(c.mon(two))
    print("   curl http://%s/  ->  served by %s (it prefers node1)" % (cluster.VIP, c.page()))
    if os.path.exists(two.path("/usr/sbin/quorate")):       # upstream's stack has no such command
        plan_and_refusal(two)
    crash(c, one)

    title("Power failure of node1")
    with Progress("waiting for the page from another host"):
        one.power_off()
        begin = time.monotonic()
        c.wait_page(["node2", "node3"])
        seconds = time.monotonic() - begin
    print("   the page comes from %s again, %.1f s after the power was cut" % (c.page(), seconds))
    L.wait_until(lambda: "Starting" not in c.mon(two), 60, "the start of the web server to be recorded")
    indent(c.mon(two))

    title("Power back on node1")
    with Progress("booting it and waiting for it to rejoin"):
        one.boot()
        c.start_stack([one])
        c.wait_complete()
    with Progress("waiting for the service to return to the host it prefers"):
        c.wait_page(["node1"])
    wait_started(c)
    indent(c.mon(two))


def start_page(the_lab):
    """The page of quorate-web on every host, reached through this machine's loopback."""
    hosts = [h for h in the_lab.hosts() if os.path.exists(h.path("/usr/sbin/quorate-web"))]
    for host in hosts:
        host.sh("echo hacluster:%s | chpasswd; systemctl start quorate-web" % PASSWORD)
    if hosts:
        forward.start(the_lab, PAGE_PORT)
        title("The cluster in a browser")
        print("""   https://localhost:%d/    user hacluster, password %s
   The browser does not know the certificate, which this machine made itself. From elsewhere:
   ssh -L %d:localhost:%d root@THIS-MACHINE""" % (PAGE_PORT, PASSWORD, PAGE_PORT, PAGE_PORT))


def hints(keep):
    title("What to type next")
    if keep:
        print("""   tests/lab/lab --name demo shell node1        a shell on a host; try quorate --help
   tests/lab/lab --name demo poweroff node2     another power failure; `boot node2` brings it back
   tests/lab/lab --name demo cut node3          pull its network cables; `heal node3`
   tests/lab/lab --name demo hub curl -s http://%s/
   ./demo down                                  remove everything""" % cluster.VIP)
    else:
        print("""   ./demo --keep       the same, and the hosts stay for you to play with
   ./check             the main tests
   less doc/guide.md   how to install it for real""")


def main():
    ap = argparse.ArgumentParser()
    ap.add_argument("--build", required=True)
    ap.add_argument("--keep", action="store_true")
    ap.add_argument("--stack", default="ours", choices=sorted(L.STACK_PACKAGES))
    ap.add_argument("action", nargs="?", choices=["down"])
    args = ap.parse_args()
    the_lab = L.Lab(NAME)
    if args.action == "down" or the_lab.exists():
        forward.stop(the_lab)
        the_lab.down()
        if args.action == "down":
            print("the demo's hosts are gone")
            return 0
    begin, ok = time.monotonic(), False
    try:
        title("Three hosts")
        with Progress("making their disks and network, booting"):
            the_lab.create([args.stack] * 3, args.build, say=lambda text: print(text, end=" ", flush=True))
            c = cluster.Cluster(the_lab)
            c.configure()
            c.boot()
        scenario(c)
        ok = True
        print("\n   the whole demonstration took %.0f s" % (time.monotonic() - begin))
    except L.LabError as err:
        print("\nfailed: %s" % err, file=sys.stderr)
        if the_lab.exists():
            args.keep = True
            print("\nThe hosts are left as they are. Look at\n"
                  "   tests/lab/lab --name demo run node1 tail -50 /var/log/pacemaker/pacemaker.log\n"
                  "   tests/lab/lab --name demo run node1 tail -50 /var/log/corosync/corosync.log\n"
                  "   tests/lab/lab --name demo run node1 journalctl -b -p err\n"
                  "and remove them with ./demo down", file=sys.stderr)
    finally:
        if not args.keep:
            the_lab.down()
    if ok and args.keep:
        start_page(the_lab)
    if ok:
        hints(args.keep)
    return 0 if ok else 1


if __name__ == "__main__":
    sys.exit(main())
