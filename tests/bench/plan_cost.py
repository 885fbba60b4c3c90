#!/usr/bin/env python3
"""What a plan of quorate costs, with 16 nodes.

Without an option: processor time and memory of each subcommand for 100 and 1,000 resources, beside the
scheduler's, on a CIB in a file. Exit status 1: one of them grows faster. It needs GNU time.

With --pcs, which needs root: `quorate stop --dry-run` beside `pcs resource disable --simulate` on Pacemaker
3.0.0, for 240 resources, in turns on two lab hosts that have the same CIB. Exit status 1:
quorate is not ten times as fast."""
import argparse
import collections
import glob
import os
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
import time
import xml.etree.ElementTree as ET

from lib import cibs, tree
from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.sched import large

NODES = ["node%d" % n for n in range(1, 17)]
SPEED_LEAST, ROUNDS = 10, 3
NOISE = 1.1         # by which the growth of one program differs between two runs
STARTS = r"starts on|\* Start "
SCHEDULER = "crm_simulate --run --quiet --live-check"
# The words after "quorate", and a command that first brings a copy of the CIB into the state that they need
SUBCOMMANDS = {
    "status": None,
    "stop g0-1 --dry-run": None,
    "start p0-0 --dry-run": None,
    "restart g0-1 --dry-run": None,
    "cleanup p0-1 --dry-run": None,
    "move p0-7 node1 --dry-run": None,
    "switchover db0-clone --dry-run --force": None,
    "pin g0-1 node9 --dry-run": None,
    "ban g0-1 node2 --dry-run": None,
    "clear g0-1 --dry-run": "quorate ban g0-1 node2 --yes",
    "standby node2 --dry-run": None,
    "unstandby node2 --dry-run": "quorate standby node2 --yes",
    "maintenance on --dry-run": None,
    "maintenance off --dry-run": "quorate maintenance on --yes",
    "export": None,
    "plan same.xml": None,
    "apply other.xml --dry-run": None,
    "undo --dry-run": "quorate stop g0-1 --yes",
}
Cost = collections.namedtuple("Cost", "elapsed processor")


def cost(argv, **more):
    """Seconds of one run, which must succeed."""
    begin = time.monotonic()
    with subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, **more) as process:
        _, status, used = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode != 0:
        sys.exit("%s ended with %d" % (" ".join(argv), process.returncode))
    return Cost(time.monotonic() - begin, used.ru_utime + used.ru_stime)


class State:
    """A cluster at rest with so many primitives, in a folder."""

    def __init__(self, folder, count, build):
        self.folder, self.cib = pathlib.Path(folder), pathlib.Path(folder, "cib.xml")
        self.env = dict(PATH=build + "/usr/sbin:" + os.environ["PATH"], CIB_file=str(self.cib), HOME=folder,
                        LD_LIBRARY_PATH=":".join(glob.glob(build + "/usr/lib/*-linux-*")),
                        PCMK_schema_directory=build + "/usr/share/pacemaker")
        rest = "".join(large.monitored(f"more{n}") for n in range(count % large.BLOCK))
        self.cib.write_text(cibs.changed(large.cluster(count, NODES), "</resources>", rest + "</resources>"))
        self.settle()
        self.at_rest = self.cib.read_text()

    def run(self, line):
        return subprocess.run(line.split(), env=self.env, cwd=self.folder, check=True, text=True,
                              capture_output=True).stdout

    def settle(self):
        for _ in range(2):      # the second promotes
            self.run("crm_simulate -SQ -x cib.xml -O cib.xml")

    def write_exports(self):
        """The other one changes a parameter, and renames a resource that runs."""
        text = self.run("quorate export")
        (self.folder / "same.xml").write_text(text)
        (self.folder / "other.xml").write_text(
            cibs.changed(cibs.changed(text, 'value="p0-9"', 'value="new"'), 'id="p0-8"', 'id="renamed"'))

    def measure(self, line, preparation=None):
        """The least processor time of some runs, and the megabytes. A child of this process would count
        the memory of Python as its own."""
        self.cib.write_text(self.at_rest)
        if preparation is not None:
            self.run(preparation)
            self.settle()
        least = min(cost(line.split(), env=self.env, cwd=self.folder).processor for _ in range(ROUNDS))
        said = self.run("/usr/bin/time -f %M -o peak " + line)
        if "--dry-run" in line and "id of this plan" not in said:
            sys.exit(line + " plans nothing")
        return least, int((self.folder / "peak").read_text()) / 1024


def growth(args):
    chosen = {"quorate " + words: before for words, before in SUBCOMMANDS.items()
              if re.search(args.only, words)}
    lines = {SCHEDULER: None, **chosen}
    with tempfile.TemporaryDirectory() as one, tempfile.TemporaryDirectory() as other:
        states = [State(folder, count, args.build) for folder, count in zip((one, other), args.sizes)]
        for state in states:
            state.write_exports()
        factors = {}
        for line, preparation in lines.items():
            small, big = (state.measure(line, preparation) for state in states)
            factors[line] = [after / before for before, after in zip(small, big)]
            print(f"{line:46} {small[0]:.3f} s, {big[0]:.3f} s ({factors[line][0]:4.1f} times); "
                  f"{small[1]:.0f} MB, {big[1]:.0f} MB ({factors[line][1]:.1f} times)", flush=True)
    faster = [line for line in lines
              if any(own > NOISE * its for own, its in zip(factors[line], factors[SCHEDULER]))]
    print("grow faster than the scheduler:", ", ".join(faster) or "none")
    return not faster


def serve(host, text):
    """The host's stack gets the configuration and the status of all 16 nodes. It is cut off, and its
    controller keeps waiting for a DC, so nothing corrects that status. But Quorate's attribute manager
    removes the host's attributes unless it knows them, and the cluster would then not be at rest."""
    patient = cibs.pairs("cluster_property_set", "patient", {"dc-deadtime": "1h"}) + "</crm_config>"
    empty = cibs.document(cibs.configuration("", nodes=""))
    host.cut()
    cluster.store_cib(host, cibs.changed(empty, "</crm_config>", patient))
    host.run("systemctl", "start", "corosync", "pacemaker")
    L.wait_until(lambda: "S_PENDING" in host.out("crmadmin", "--status", host.name), 10, "the controller")
    state = ET.fromstring(text)
    state.set("epoch", "100")
    state.find("configuration/crm_config").append(ET.fromstring("<crm_config>" + patient)[0])
    if host.stack == "ours":
        for pair in state.iterfind(f"status/node_state[@uname='{host.name}']/transient_attributes//nvpair"):
            host.run("attrd_updater", "--name", pair.get("name"), "--update", pair.get("value"))
    host.run("cibadmin", "--replace", "--xml-pipe", input=ET.tostring(state, encoding="unicode"))


def beside_pcs(args):
    """The daemons' processor time is not counted."""
    lines = ["quorate stop g0-1 --dry-run", "pcs resource disable g0-1 --simulate"]
    with tempfile.TemporaryDirectory() as folder:
        text = State(folder, 240, args.build).at_rest
    with labtest.teardown():
        c = cluster.Cluster(L.new_lab("b-plan", ["ours", "debian13"], args.build))
        L.configure_corosync(c.hosts)
        c.boot()
        for host, line in zip(c.hosts, lines):
            serve(host, text)
            said = host.out(*line.split())
            is_whole = len(cluster.online_in(c.mon(host))) == len(NODES)
            only_stops = re.search(r"g0-1 +stops on|Stop +g0-1-0", said) and not re.search(STARTS, said)
            if not is_whole or not only_stops:
                sys.exit(f"{line} does not forecast the stop alone, on 16 nodes:\n"
                         f"{c.mon(host)[:1000]}{said[:1000]}")
        rounds = [[cost(host.argv(*line.split())) for host, line in zip(c.hosts, lines)]
                  for _ in range(2 * ROUNDS + 1)]
    ours, theirs = (Cost(*map(statistics.median, zip(*costs))) for costs in zip(*rounds))
    for name, own, other in zip(Cost._fields, ours, theirs):
        print(f"{name} time: quorate {own:.3f} s, pcs {other:.3f} s, {other / own:.1f} times as fast")
    return all(other >= SPEED_LEAST * own for own, other in zip(ours, theirs))


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("--build", type=os.path.abspath, default=tree.BUILD + "/installed",
                    help="the DESTDIR of make install")
    ap.add_argument("--sizes", type=int, nargs=2, default=[100, 1000])
    ap.add_argument("--only", metavar="REGEX", default="", help="the subcommands with such words")
    ap.add_argument("--pcs", action="store_true")
    args = ap.parse_args()
    return 0 if (beside_pcs if args.pcs else growth)(args) else 1


if __name__ == "__main__":
    sys.exit(main())
