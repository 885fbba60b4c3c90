# check: full lab, 50 s: --until 'the down time of a move'
# check: rest long-lab, 90 s
"""Metrics of a running cluster (TAP): a file that follows it, what corosync tells of votes and a broken link,
the down time of a move, and the same values as Debian's prometheus-hacluster-exporter beside it."""
from lib import tap, upstream
from lib.hosts import cluster, labtest
from lib.hosts import lab as L
from lib.metrics import parse, queries, unknown, value
from lib.tap import expect

FILE = "/run/cluster.prom"
EXPORTER = "/usr/bin/ha_cluster_exporter"
# drbdsetup as it answers ha_cluster_exporter and us, of the same resource
DRBDSETUP = """#!/bin/sh
case "$*" in
*--json*) cat <<END ;;
[{"name": "data", "node-id": 2, "role": "Secondary", "devices": [{"volume": 0, "minor": 2,
"disk-state": "UpToDate", "client": false, "quorum": true, "size": 409600, "read": 654321, "written": 123456,
"al-writes": 123, "bm-writes": 321, "upper-pending": 1, "lower-pending": 2}], "connections": [
{"peer-node-id": 1, "name": "node1", "connection-state": "Connected", "peer-role": "Primary",
"peer_devices": [{"volume": 0, "replication-state": "SyncSource", "peer-disk-state": "Inconsistent",
"received": 456, "sent": 654, "out-of-sync": 102400, "pending": 3, "unacked": 4,
"percent-in-sync": 75.00}]}]}]
END
"events2 --now --statistics all") cat <<END ;;
exists resource name:data role:Secondary suspended:no write-ordering:flush
exists connection name:data peer-node-id:1 conn-name:node1 connection:Connected role:Primary congested:no
exists device name:data volume:0 minor:2 backing_dev:/dev/vdb disk:UpToDate client:no quorum:yes size:409600 \
read:654321 written:123456 al-writes:123 bm-writes:321 upper-pending:1 lower-pending:2 al-suspended:no
exists peer-device name:data peer-node-id:1 conn-name:node1 volume:0 replication:SyncSource \
peer-disk:Inconsistent peer-client:no resync-suspended:no received:456 sent:654 out-of-sync:102400 pending:3 \
unacked:4
exists -
END
*) exit 20 ;;
esac
"""
SPLIT_BRAIN = "/run/drbd/splitbrain/drbd-split-brain-detected-data-0"


class Metrics:
    def __init__(self, build):
        self.lab = L.new_lab("t-metrics", ["ours"] * 2, build)
        self.c = cluster.Cluster(self.lab)
        self.host, self.other = self.c.hosts

    def start(self):
        self.c.configure()
        self.c.boot()
        self.c.start_stack(self.c.hosts)
        self.c.wait_complete()
        self.c.load_example(self.host)
        self.c.wait_page(["node1", "node2"])
        self.host.run("crm_mon", "--daemonize", "--output-as=prometheus", "--output-to=" + FILE, "-i", "1",
                      "-p", FILE + ".pid")
        L.wait_until(lambda: self.samples(), 30, "the file with metrics")

    def samples(self):
        p = self.host.run("cat", FILE, check=False)
        return parse(p.stdout)[1] if p.returncode == 0 else {}

    def wait_value(self, expected, name, **labels):
        def seen():
            return value(self.samples(), name, labels)
        L.wait_until(lambda: seen() == expected, 60,
                     lambda: "%s %s to be %s, not %s" % (name, labels, expected, seen()))

    def corosync(self):
        self.wait_value(1, "corosync_quorate")
        self.wait_value(1, "corosync_member_votes", node="node1", local="true")
        self.wait_value(1, "corosync_member_votes", node="node2", local="false")
        self.wait_value(0, "corosync_ring_errors")
        expect(value(self.samples(), "corosync_token_timeout_seconds", {}) > 0, "no token timeout")

    def broken_link(self):
        self.host.cut(1)
        self.wait_value(1, "corosync_ring_errors")
        self.wait_value(0, "corosync_rings", number="1")
        self.wait_value(1, "corosync_rings", number="0")
        self.host.heal(1)
        self.wait_value(0, "corosync_ring_errors")

    def move(self):
        (home,), _ = self.c.copies()
        away = next(h.name for h in self.c.hosts if h.name != home)
        self.host.run("crm_standby", "-v", "on", "-N", home)
        self.c.wait_page([away])
        self.wait_value(1, "pacemaker_nodes", node=home, status="standby")
        name = "ha_cluster_pacemaker_move_duration_seconds"
        L.wait_until(lambda: any(dict(labels)["node"] == away and 0 <= seconds < 60
                                 for labels, seconds in self.samples().get(name, {}).items()),
                     30, "the down time of the move to " + away)
        self.host.run("crm_standby", "-D", "-N", home)

    def examples(self):
        self.c.wait_rest()
        samples = self.samples()
        names = {name for _, expression in queries() for name in unknown(expression, samples, everything=True)
                 if name.startswith("ha_cluster_corosync_")}
        expect(not names, "the examples ask for what is not there: %s" % names)

    def exported(self, program):
        theirs = self.host.sh("%s --web.listen-address=127.0.0.1:9664 2>/dev/null & "
                              "trap 'kill $!; wait' EXIT; "
                              "curl -s --retry 20 --retry-connrefused --retry-delay 1 "
                              "http://127.0.0.1:9664/metrics" % program).stdout
        theirs = parse("\n".join(line for line in theirs.splitlines() if "ha_cluster_" in line))[1]
        # it does not see the score of a constraint with a rule
        theirs["ha_cluster_pacemaker_location_constraints"] = {
            labels: score for labels, score in theirs["ha_cluster_pacemaker_location_constraints"].items()
            if dict(labels)["constraint"] != "vip-connected"}
        return theirs

    def beside_the_exporter(self):
        program = upstream.root() + EXPORTER
        self.host.write("/usr/sbin/drbdsetup", DRBDSETUP, 0o755)
        self.host.run("install", "-D", "/dev/null", SPLIT_BRAIN)
        both = []

        def of_one_state():
            """A dampened attribute sets a cluster to work that seemed at rest."""
            self.c.wait_rest()
            before = self.host.out("cibadmin", "-Q")
            both[:] = self.exported(program), parse(self.host.out("crm_mon", "--output-as=prometheus"))[1]
            return self.host.out("cibadmin", "-Q") == before
        L.wait_until(of_one_state, 60, "the CIB to stay the same while both are asked")
        theirs, ours = both
        different = ["%s%s: %s, ours %s" % (name, dict(labels), number, ours.get(name, {}).get(labels))
                     for name, lines in theirs.items() if name != "ha_cluster_scrape_duration_seconds"
                     for labels, number in lines.items() if ours.get(name, {}).get(labels) != number]
        for name in ("pacemaker_resources", "drbd_connections_sync", "drbd_split_brain"):
            expect("ha_cluster_" + name in theirs, "the exporter does not tell %s: %s" % (name, theirs))
        expect(not different, "\n".join(different))
        tap.note("%d values are the same" % sum(map(len, theirs.values())))

    def drbd_without_quorum(self):
        self.host.write("/usr/sbin/drbdsetup", DRBDSETUP.replace(" quorum:yes", ""), 0o755)
        ours = parse(self.host.out("crm_mon", "--output-as=prometheus"))[1]
        expect("ha_cluster_drbd_resources" in ours and not ours.get("ha_cluster_drbd_quorum"), str(ours))

    def end(self):
        self.host.run("systemctl", "stop", "pacemaker")
        self.wait_value(0, "scrape_success", collector="pacemaker")
        expect("ha_cluster_pacemaker_nodes" not in self.samples(), "the old state is still there")

    def steps(self):
        return [("a cluster and a file that is refreshed", self.start),
                ("votes, quorum and token", self.corosync),
                ("a link without answer is a faulty ring", self.broken_link),
                ("the down time of a move", self.move),
                ("all that the examples ask of corosync is there", self.examples),
                ("the same values as Debian's exporter", self.beside_the_exporter),
                ("a volume of DRBD 8.4 is not said to lack quorum", self.drbd_without_quorum),
                ("no old state when the cluster has stopped", self.end)]

    def report(self):
        return self.c.mon()


if __name__ == "__main__":
    labtest.main(lambda args: Metrics(args.build))
