"""The servers of the lab's stack "ours+services", for Debian's agents."""
import contextlib
import os

UNITS = ["nginx", "redis-server", "postgresql", "rsync", "dnsmasq", "podman", "podman-restart",
         "podman-auto-update"]
PGSQL = {"pgctl": "/usr/lib/postgresql/15/bin/pg_ctl", "pgdata": "/var/lib/postgresql/15/main",
         "config": "/etc/postgresql/15/main/postgresql.conf", "socketdir": "/var/run/postgresql"}


def disable_at_boot(host):
    for unit in UNITS:
        for target in ("multi-user", "default"):
            with contextlib.suppress(FileNotFoundError):
                os.unlink(host.path("/etc/systemd/system/%s.target.wants/%s.service" % (target, unit)))
