"""The servers of the lab's stack "ours+services", for Debian's agents."""

UNITS = ["nginx", "redis-server", "postgresql", "rsync", "dnsmasq", "podman", "podman-restart",
         "podman-auto-update"]
PGSQL = {"pgctl": "/usr/lib/postgresql/15/bin/pg_ctl", "pgdata": "/var/lib/postgresql/15/main",
         "config": "/etc/postgresql/15/main/postgresql.conf", "socketdir": "/var/run/postgresql"}
# What podman needs inside a lab host, which is a container itself
CONTAINERS_CONF = """[containers]
cgroups = "disabled"
keyring = false
default_ulimits = []
[engine]
runtime = "crun"
"""
STORAGE_CONF = """[storage]
driver = "vfs"
runroot = "/run/containers/storage"
graphroot = "/var/lib/containers/storage"
"""


def disable_at_boot(host):
    for unit in UNITS:
        for target in ("multi-user", "default"):
            host.remove("/etc/systemd/system/%s.target.wants/%s.service" % (target, unit))


def configure_podman(host):
    host.write("/etc/containers/containers.conf", CONTAINERS_CONF)
    host.write("/etc/containers/storage.conf", STORAGE_CONF)
