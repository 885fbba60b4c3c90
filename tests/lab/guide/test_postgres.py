#!/usr/bin/env python3
# check: rest long-lab, 480 s
"""PostgreSQL with synchronous streaming replication under PAF, through failovers with power fencing (TAP).

Three hosts run the database, set up by the commands of the guide's recipe. A fourth commits numbered rows
through the virtual address and records each commit that was acknowledged. After every fault all recorded rows
must be in the primary, and at no time may two hosts run a primary. That is judged by the hosts' processes and
disks, not by what the cluster reports.
"""
import glob
import os
import threading

from lib import tap
from lib.hosts import guide, labtest
from lib.hosts import lab as L
from lib.hosts.fenced import PORT_A, Fenced, configuration, device
from lib.tap import expect

NAME = "t-postgres"
ADDRESS = L.NET[0] + ".100"
APPLICATION = "postgresql://app:secret@%s/app" % ADDRESS
SETUP = ["Install", "Set up replication", "Hand it to the cluster"]
FAILOVER, REBUILD, SWITCH = "Test a failover", "Rebuild a former primary", "Switch the primary"
STARTED = "select pg_postmaster_start_time()"
NO_REPLICATION = ("add table inet cut; add chain inet cut out { type filter hook output priority 0; }; "
                  "add rule inet cut out tcp dport 5432 reject with tcp reset")

# psql ends at the first error, so it echoes a number only after that row's commit was acknowledged
WRITER = """#!/bin/bash
for ((session = 1; ; session++)); do
    for ((row = session * 1000000; ; row++)); do
        printf 'insert into ledger values (%d);\\n\\\\echo %d\\n' $row $row || break
        sleep 0.1
    done | stdbuf -oL psql -qX -v ON_ERROR_STOP=1 "{application}?connect_timeout=2&tcp_user_timeout=3000&\\
keepalives_idle=2&keepalives_interval=1" >>/shared/acknowledged
    sleep 0.3
done
"""


def is_primary(host):
    """A server runs there, and not in recovery. The file is read before and after the processes, since a
    host may be copied or promoted meanwhile."""
    signal = glob.glob(host.path("/var/lib/postgresql/[0-9]*"))[0] + "/main/standby.signal"
    try:
        return (not os.path.exists(signal) and host.run("pidof", "postgres", check=False).returncode == 0
                and not os.path.exists(signal))
    except L.LabError:
        return False        # it has no power


class Database:
    def __init__(self, build):
        # A former primary must be copied again before it joins, so a host that boots starts nothing.
        self.f = Fenced(["ours+postgres"] * 4, build, name=NAME, members=3, after_boot=lambda hosts: None)
        self.c = self.f.c
        self.client = self.c.hosts.pop()
        self.hosts = self.c.hosts
        version = max(os.listdir(self.client.path("/usr/lib/postgresql")))
        self.recipe = guide.Recipe("guide/postgresql.md", self.hosts, {r"\b15(?=[ /])": version})
        self.split_brains = set()
        self.over = threading.Event()
        self.watcher = threading.Thread(target=self.watch)

    def down(self):
        self.over.set()
        if self.watcher.is_alive():
            self.watcher.join()

    # ---- what is true ----

    def primaries(self):
        return [h for h in self.hosts if is_primary(h)]

    def watch(self):
        while not self.over.wait(0.25):
            # the hosts are read one after the other: the first must still be a primary after the second
            found = self.primaries()
            if len(found) > 1 and is_primary(found[0]):
                self.split_brains.add(" and ".join(h.name for h in found))

    def acknowledged(self):
        return self.f.text("acknowledged").split("\n")[:-1]

    @staticmethod
    def sql(host, query):
        return host.run("runuser", "-u", "postgres", "--", "env", "-C", "/", "psql", "-XAtc", query,
                        "app").stdout.split()

    def report(self):
        return "\n".join(self.c.mon(h, "-Afr") for h in self.hosts if h.running())

    def wait(self, condition, what):
        L.wait_until(condition, 60, what, 0.5)

    def wait_commits(self, not_on=None):
        """The primary, once it is another host than not_on and has acknowledged new rows."""
        self.wait(lambda: [h is not_on for h in self.primaries()] == [False], "one primary")
        count = len(self.acknowledged())
        self.wait(lambda: len(self.acknowledged()) > count + 10, "commits to be acknowledged")
        return self.primaries()[0]

    @staticmethod
    def score(primary, host):
        return int(primary.out("crm_attribute", "-N", host.name, "-n", "master-db", "-l", "forever", "-Gq",
                               "--default", "0"))

    def verify(self):
        """The cluster is complete again, and has kept its two promises. Returns the primary."""
        self.c.wait_complete()
        primary = self.wait_commits()
        self.wait(lambda: self.sql(primary, "select state from pg_stat_replication") == ["streaming"] * 2
                  and all(self.score(primary, h) > 1 for h in self.hosts), "two standbys with a score")
        self.c.wait_rest()
        rows = set(self.acknowledged())
        lost = sorted(rows - set(self.sql(primary, "select number from ledger")))
        expect(not lost, "%d acknowledged rows are lost: %s" % (len(lost), " ".join(lost[:20])))
        expect(self.watcher.is_alive(), "the watcher has ended")
        expect(not self.split_brains, "two primaries: " + ", ".join(self.split_brains))
        tap.note("%d acknowledged rows are in the primary, %s" % (len(rows), primary.name))
        return primary

    # ---- setting up ----

    def start(self):
        headings = self.recipe.headings()
        expect(headings == SETUP + [FAILOVER, REBUILD, SWITCH], "the recipe has the sections %s" % headings)
        self.c.boot()
        self.client.boot()
        self.c.start_stack(self.hosts)
        self.c.wait_complete()
        self.hosts[0].run("cibadmin", "-M", "-c", "-o", "configuration", "-X",
                          configuration(device("power", ipport=PORT_A)))
        for heading in SETUP:
            for command in self.recipe.section(heading):
                self.recipe.type(command)
        self.watcher.start()
        self.wait(lambda: guide.has_address(self.hosts[0]), "the address on the first host")
        self.client.run("psql", APPLICATION, "-c", "create table ledger (number bigint primary key)")
        self.client.write("/root/writer", WRITER.format(application=APPLICATION), 0o755)
        self.client.run("systemd-run", "-p", "IgnoreSIGPIPE=no", "/root/writer")
        self.verify()
        advice = self.hosts[0].out("crm_verify", "-LV", "--silence=no-connectivity-rule")
        expect("db" not in advice, "crm_verify faults the recipe:\n" + advice)

    # ---- faults ----

    def fail_over(self, fault, after_failover=lambda: None):
        """The primary's host suffers the fault, is fenced once, and returns as a standby."""
        old = self.wait_commits()
        reboots = self.f.a.count("reboot", old.name)
        fault(old)
        self.wait_commits(not_on=old)
        expect(self.f.a.count("reboot", old.name) > reboots, "a standby was promoted without fencing")
        after_failover()
        self.wait(lambda: not any(t.is_alive() for t in self.f.a.booting), old.name + " to boot")
        for command in self.recipe.section(REBUILD):
            self.recipe.type(command, {r"\balpha\b": old.name})
        self.verify()
        expect(self.f.a.count("reboot", old.name) == reboots + 1, old.name + " was fenced more than once")

    def power_fails(self):
        """The recipe's own test."""
        commit, crash, read = self.recipe.section(FAILOVER)
        expect(self.recipe.hosts_of(crash) == self.primaries(), "the recipe does not crash the primary")

        def row_is_kept():
            output = self.recipe.type(read)
            expect("committed and kept" in output, "the recipe's row is lost:\n" + output)
        self.recipe.type(commit)
        self.fail_over(lambda host: host.power_off(), row_is_kept)

    def cable_is_pulled(self):
        self.fail_over(lambda host: host.cut())

    def corosync_hangs(self):
        """The database goes on serving the client until its host is fenced."""
        self.fail_over(lambda host: host.run("kill", "-STOP", *map(str, host.pids("corosync"))))

    def one_standby_lags(self):
        """Only the other standby has the last acknowledged rows."""
        def fault(primary):
            behind = next(h for h in self.hosts if h is not primary)
            behind.run("nft", "add table inet lag; "
                       "add chain inet lag in { type filter hook input priority 0; }; "
                       "add rule inet lag in tcp sport 5432 drop")
            self.wait_commits()
            primary.power_off()
            behind.run("nft", "delete table inet lag")
        self.fail_over(fault)

    def standby(self):
        old = self.wait_commits()
        fencings = len(self.f.a.requests)
        old.run("crm_standby", "-v", "on")
        self.wait_commits(not_on=old)
        self.c.wait_rest()
        old.run("crm_standby", "-D")
        self.verify()
        expect(len(self.f.a.requests) == fencings, "a host was fenced")

    def roll(self):
        """Each node runs its own, so no ssh is needed."""
        # In a failover, PAF fails the promotion of a standby that is not the most advanced one.
        self.hosts[0].run("crm_resource", "--cleanup")
        self.wait(lambda: "Failed Resource" not in self.report(), "the cleanup")
        self.c.wait_rest()
        fencings = len(self.f.a.requests)
        for host in self.hosts:
            said = host.out("quorate-roll", "--nodes", host.name, "--command", "true", timeout=600)
            expect("4 monitors ran just now" in said and "not checked" not in said, said)
            self.verify()
        expect("Failed Resource" not in self.report() and len(self.f.a.requests) == fencings, self.report())

    # ---- planned changes ----

    def switchover(self):
        old = self.wait_commits()
        fencings = len(self.f.a.requests)
        self.recipe.follow(SWITCH)
        expect([h is not old for h in self.primaries()] == [True], "it has ended before the promotion")
        expect(self.verify() is not old, "the primary has returned")
        expect("cli-" not in old.out("cibadmin", "-Q", "-o", "constraints"), "a constraint is left")
        expect(len(self.f.a.requests) == fencings, "a host was fenced")

    def roles(self):
        primary = self.wait_commits()
        return primary, *(h for h in self.hosts if h is not primary)

    def is_spared(self, primary, good, bad):
        """Nothing promotes the bad standby, or leaves the commits to it."""
        self.wait(lambda: self.score(primary, bad) < 0, "PAF to give %s a negative score" % bad.name)
        servers = [self.sql(h, STARTED) for h in (primary, good)]
        switch = primary.run("quorate", "switchover", "db-clone", bad.name, "--yes", "--force", check=False)
        expect(switch.returncode == 3 and good.name in switch.stdout, switch.stdout)
        for host in primary, good:
            roll = host.run("quorate-roll", "--nodes", host.name, "--command", "true", check=False)
            expect(roll.returncode == 1 and "on %s, so that replica is unfit" % bad.name in roll.stdout,
                   roll.stdout)
        expect(servers == [self.sql(h, STARTED) for h in (primary, good)], "a server was restarted")
        expect(self.wait_commits() is primary, "the primary has moved")

    def standby_is_cut_off(self):
        primary, good, bad = self.roles()
        bad.run("nft", NO_REPLICATION)
        self.is_spared(primary, good, bad)
        bad.run("nft", "delete table inet cut")
        self.verify()

    def standby_lags(self):
        """Its receiver stands still, but stays connected."""
        self.hosts[0].run("crm_resource", "-r", "db", "-p", "maxlag", "-v", "1000000")
        self.c.wait_rest()
        self.verify()
        primary, good, bad = self.roles()
        receiver, = self.sql(bad, "select pid from pg_stat_wal_receiver")
        bad.run("kill", "-STOP", receiver)
        self.sql(primary, "create table bulk as select generate_series(1, 100000)")
        self.is_spared(primary, good, bad)
        bad.run("kill", "-CONT", receiver)
        self.verify()

    def standby_returns_late(self):
        """The job keeps it from replicating."""
        _, _, late = self.roles()
        roll = late.run("quorate-roll", "--nodes", late.name, "--command", "nft '%s'" % NO_REPLICATION,
                        "--timeout", "45", check=False, timeout=600)
        expect(roll.returncode == 1 and "in vain for the replicas on %s" % late.name in roll.stdout,
               roll.stdout)
        late.run("nft", "delete table inet cut")
        late.run("quorate-roll", "--continue", "--timeout", "200", timeout=600)
        expect(self.sql(late, "select status from pg_stat_wal_receiver") == ["streaming"], "no stream")
        self.verify()

    def steps(self):
        return [
            ("the recipe starts a primary and two standbys, and commits are acknowledged", self.start),
            ("the check finds nothing", lambda: guide.expect_no_findings(self.hosts)),
            ("the primary's power fails", self.power_fails),
            ("the primary's cable is pulled", self.cable_is_pulled),
            ("corosync hangs on the primary", self.corosync_hangs),
            ("the primary's power fails while a standby lags", self.one_standby_lags),
            ("the primary's node goes into standby", self.standby),
            ("the probes and monitors of quorate-roll disturb nothing", self.roll),
            ("planned: the recipe's switchover", self.switchover),
            ("planned: beside a standby that does not replicate, a switchover to it and a roll are refused",
             self.standby_is_cut_off),
            ("planned: so they are beside one that lags", self.standby_lags),
            ("planned: a roll waits until its standby replicates again", self.standby_returns_late),
        ]


if __name__ == "__main__":
    labtest.main(lambda args: Database(args.build))
