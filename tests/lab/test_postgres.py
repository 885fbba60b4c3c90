#!/usr/bin/env python3
"""PostgreSQL with synchronous streaming replication under PAF, through failovers with power fencing (TAP).

Three hosts run the database. A fourth commits numbered rows through the virtual address and records each
commit that was acknowledged. After every fault all recorded rows must be in the primary, and at no time may
two hosts run a primary. That is judged by the hosts' processes and disks, not by what the cluster reports.
"""
import argparse
import glob
import os
import subprocess
import sys
import tempfile
import threading

sys.path.insert(0, os.path.dirname(os.path.realpath(__file__)))
import lab as L  # noqa: E402
import test_fencing as F  # noqa: E402
from tap import expect, run_steps  # noqa: E402

NAME = "t-postgres"
ADDRESS = L.NET[0] + ".100"
DATA = "/var/lib/postgresql/cluster"
AS_POSTGRES = ("runuser", "-u", "postgres", "--", "env", "-C", "/")

SETTINGS = """listen_addresses = '*'
shared_buffers = 16MB
wal_keep_size = 128MB
hot_standby_feedback = on
synchronous_standby_names = 'ANY 1 (*)'
wal_retrieve_retry_interval = 1s
wal_receiver_timeout = 10s
unix_socket_directories = '/tmp'
hba_file = '/etc/postgresql/access.conf'
include '/etc/postgresql/host.conf'
"""
STANDBY = "primary_conninfo = 'host={address} application_name={name} connect_timeout=2'\n"
# PAF requires that a host cannot replicate from itself
ACCESS = """local all postgres trust
host replication postgres {own}/32 reject
host replication postgres {address}/32 reject
host replication postgres {net}.0/24 trust
host all postgres {net}.0/24 trust
"""
# psql ends at the first error, so it echoes a number only after that row's commit was acknowledged
WRITER = """#!/bin/bash
for ((session = 1; ; session++)); do
    for ((row = session * 1000000; ; row++)); do
        printf 'insert into ledger values (%d);\\n\\\\echo %d\\n' $row $row || break
        sleep 0.1
    done | stdbuf -oL {bin}/psql -qX -v ON_ERROR_STOP=1 "host={address} user=postgres connect_timeout=2 \\
        tcp_user_timeout=3000 keepalives_idle=2 keepalives_interval=1" >>/shared/acknowledged
    sleep 0.3
done
"""
RESOURCES = """<clone id="db-clone"><meta_attributes id="db-clone-ma">{meta}</meta_attributes>
<primitive id="db" class="ocf" provider="heartbeat" type="pgsqlms">
<instance_attributes id="db-ia">{database}</instance_attributes><operations>
<op id="db-primary" name="monitor" interval="10s" timeout="90s" role="Promoted"/>
<op id="db-standby" name="monitor" interval="11s" timeout="90s" role="Unpromoted"/>
{operations}</operations></primitive></clone>
<primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
<instance_attributes id="address-ia">{address}</instance_attributes></primitive>"""
CONSTRAINTS = """<rsc_colocation id="with-primary" rsc="address" with-rsc="db-clone" with-rsc-role="Promoted"
score="INFINITY"/>
<rsc_order id="up" first="db-clone" first-action="promote" then="address" then-action="start"
symmetrical="false"/>
<rsc_order id="down" first="db-clone" first-action="demote" then="address" then-action="stop"
symmetrical="false"/>"""


def install_paf(hosts):
    """Only its files: the package would bring upstream's Pacemaker along."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["apt-get", "-q", "download", "resource-agents-paf"], cwd=folder, check=True,
                       capture_output=True)
        for host in hosts:
            L.run("dpkg-deb", "-x", glob.glob(folder + "/*.deb")[0], host.path("/"))


def is_primary(host):
    """A server runs there, and not in recovery. The file is read before and after the processes, since a
    host may be copied or promoted meanwhile."""
    signal = host.path(DATA + "/standby.signal")
    try:
        return (not os.path.exists(signal) and host.run("pidof", "postgres", check=False).returncode == 0
                and not os.path.exists(signal))
    except L.LabError:
        return False        # it has no power


class Database:
    def __init__(self, build):
        # A former primary must be copied again before it joins, so a host that boots starts nothing.
        self.f = F.Fenced(["ours+postgres"] * 4, build, name=NAME, members=3, after_boot=lambda hosts: None)
        self.c = self.f.c
        self.client = self.c.hosts.pop()
        self.hosts = self.c.hosts
        programs = max(glob.glob(self.client.path("/usr/lib/postgresql/*/bin")))
        self.bin = programs[programs.index("/usr/lib/postgresql"):]
        self.split_brains = set()
        self.over = threading.Event()
        self.watcher = threading.Thread(target=self.watch)

    def down(self):
        self.over.set()
        if self.watcher.is_alive():
            self.watcher.join()
        self.f.down()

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

    def sql(self, host, query, check=True):
        return host.run(self.bin + "/psql", "-h", "/tmp", "-U", "postgres", "-XAtc", query,
                        check=check).stdout.split()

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

    def may_be_promoted(self, primary, host):
        score = primary.run("crm_attribute", "-N", host.name, "-n", "master-db", "-l", "forever", "-Gq",
                            check=False).stdout.strip()
        return score.isdigit() and int(score) > 0

    def verify(self):
        """The cluster is complete again, and has kept its two promises. Returns the primary."""
        self.c.wait_complete()
        primary = self.wait_commits()
        self.wait(lambda: self.sql(primary, "select state from pg_stat_replication") == ["streaming"] * 2
                  and all(self.may_be_promoted(primary, h) for h in self.hosts), "two standbys with a score")
        self.c.wait_rest()
        rows = set(self.acknowledged())
        lost = sorted(rows - set(self.sql(primary, "select number from ledger")))
        expect(not lost, "%d acknowledged rows are lost: %s" % (len(lost), " ".join(lost[:20])))
        expect(self.watcher.is_alive(), "the watcher has ended")
        expect(not self.split_brains, "two primaries: " + ", ".join(self.split_brains))
        print("# %d acknowledged rows are in the primary, %s" % (len(rows), primary.name), flush=True)
        return primary

    # ---- setting up ----

    def copy_primary_to(self, host):
        host.run("rm", "-rf", DATA)
        host.run(*AS_POSTGRES, self.bin + "/pg_basebackup", "-h", ADDRESS, "-D", DATA, "-c", "fast", "-N")
        host.run(*AS_POSTGRES, "touch", DATA + "/standby.signal")

    def create_databases(self):
        first = self.hosts[0]
        for h in self.hosts:
            h.write("/etc/postgresql/access.conf",
                    ACCESS.format(own=h.addresses[0], address=ADDRESS, net=L.NET[0]))
            h.write("/etc/postgresql/host.conf", STANDBY.format(address=ADDRESS, name=h.name))
        first.run(*AS_POSTGRES, self.bin + "/initdb", "-N", "--locale=C", DATA)
        with open(first.path(DATA + "/postgresql.conf"), "a") as f:
            f.write(SETTINGS)
        first.run(*AS_POSTGRES, self.bin + "/pg_ctl", "-D", DATA, "-l", "/tmp/first.log", "start")
        first.run("ip", "addr", "add", ADDRESS + "/24", "dev", "eth0")
        self.sql(first, "set synchronous_commit = local; create table ledger (number bigint primary key)")
        for h in self.hosts[1:]:
            self.copy_primary_to(h)
        first.run("ip", "addr", "del", ADDRESS + "/24", "dev", "eth0")
        first.run(*AS_POSTGRES, self.bin + "/pg_ctl", "-D", DATA, "stop")

    def configure_cluster(self):
        resources = F.device("power", ipport=F.PORT_A) + RESOURCES.format(
            meta=F.pairs("db-clone", promotable="true", notify="true", resource__stickiness=10),
            database=F.pairs("db", bindir=self.bin, pgdata=DATA, pghost="/tmp"),
            operations="".join('<op id="db-%s" name="%s" interval="0" timeout="120s"/>' % (name, name)
                               for name in ("start", "stop", "promote", "demote", "notify")),
            address=F.pairs("address", ip=ADDRESS, cidr_netmask=24))
        self.hosts[0].write("/root/database.xml", F.configuration(resources, constraints=CONSTRAINTS))
        self.hosts[0].run("cibadmin", "-M", "-c", "-o", "configuration", "-x", "/root/database.xml")

    def start(self):
        install_paf(self.hosts)
        self.c.boot()
        self.client.boot()
        self.create_databases()
        self.watcher.start()
        self.c.start_stack(self.hosts)
        self.c.wait_complete()
        self.configure_cluster()
        self.client.write("/root/writer", WRITER.format(bin=self.bin, address=ADDRESS), 0o755)
        self.client.run("systemd-run", "-p", "IgnoreSIGPIPE=no", "/root/writer")
        self.verify()

    # ---- faults ----

    def fail_over(self, fault):
        """The primary's host suffers the fault, is fenced once, and returns as a standby."""
        old = self.wait_commits()
        reboots = self.f.a.count("reboot", old.name)
        fault(old)
        self.wait_commits(not_on=old)
        expect(self.f.a.count("reboot", old.name) > reboots, "a standby was promoted without fencing")
        self.wait(lambda: not any(t.is_alive() for t in self.f.a.booting), old.name + " to boot")
        self.copy_primary_to(old)
        self.c.start_stack([old])
        self.verify()
        expect(self.f.a.count("reboot", old.name) == reboots + 1, old.name + " was fenced more than once")

    def power_fails(self):
        self.fail_over(lambda host: host.power_off())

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

    def switchover(self):
        old = self.wait_commits()
        fencings = len(self.f.a.requests)
        old.run("crm_standby", "-v", "on")
        self.wait_commits(not_on=old)
        self.c.wait_rest()
        old.run("crm_standby", "-D")
        self.verify()
        expect(len(self.f.a.requests) == fencings, "a host was fenced")


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--build", default=os.path.join(os.environ.get("top_builddir", "build"), "installed"))
    try:
        db = Database(os.path.abspath(parser.parse_args().build))
    except BaseException:
        L.Lab(NAME).down()
        raise
    try:
        return run_steps([
            ("a primary and two standbys start, and commits are acknowledged", db.start),
            ("the primary's power fails", db.power_fails),
            ("the primary's cable is pulled", db.cable_is_pulled),
            ("corosync hangs on the primary", db.corosync_hangs),
            ("the primary's power fails while a standby lags", db.one_standby_lags),
            ("the primary's node goes into standby", db.switchover),
        ], db.report)
    finally:
        db.down()


if __name__ == "__main__":
    sys.exit(main())
