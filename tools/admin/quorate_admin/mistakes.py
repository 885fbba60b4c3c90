"""Mistakes that no agent reports: what the configuration expects of this node, against what the node has."""
import hashlib
import json
import os
import re
from typing import Iterator, NamedTuple, Optional

from quorate_admin import system
from quorate_admin.cib import Cib, Node, Resource
from quorate_admin.facts import Finding, not_checked


class Server(NamedTuple):
    """A program that an OCF agent starts, and that its package starts too."""
    units: tuple[str, ...]
    parameter: str      # it selects the instance
    usual: str          # a pattern for its values that mean the package's own instance


POSTGRESQL = Server(("postgresql",), "pgdata", r"/etc/postgresql/.*|/var/lib/(postgresql|pgsql)/.*")
SERVERS = {
    "apache": Server(("apache2", "httpd"), "configfile", r"/etc/(apache2|httpd/conf)/(apache2|httpd)\.conf"),
    "mysql": Server(("mariadb", "mysql", "mysqld"), "datadir", r"/var/lib/mysql/?"),
    "named": Server(("named",), "named_config", r"/etc/(bind/)?named\.conf"),
    "nfsserver": Server(("nfs-server",), "", ""),
    "nginx": Server(("nginx",), "configfile", r"/etc/nginx/nginx\.conf"),
    "pgsql": POSTGRESQL,
    "pgsqlms": POSTGRESQL,
    "postfix": Server(("postfix",), "config_dir", r"/etc/postfix/?"),
    "redis": Server(("redis-server", "redis"), "config", r"/etc/(redis/)?redis\.conf"),
}


def enabled_units(resources: list[Resource]) -> Iterator[Finding]:
    states: dict[str, str] = {}
    for resource in resources:
        server = SERVERS.get(resource.type) if resource.standard == "ocf" else None
        if server is None:
            continue
        instance = resource.parameters.get(server.parameter)
        if instance and not re.fullmatch(server.usual, instance):
            continue
        for unit in server.units:
            if unit not in states:
                states[unit] = system.unit_state("is-enabled", unit)
            if states[unit] == "enabled":
                yield Finding("unit-enabled", resource.id, f"The unit {unit} is enabled: systemd starts the "
                              f"server of {resource.id} at boot, beside the cluster. Disable the unit.")


def mounts_at_boot(resources: list[Resource]) -> Iterator[Finding]:
    wanted = [r for r in resources if r.standard == "ocf" and r.type == "Filesystem"]
    if not wanted or not os.path.exists("/etc/fstab"):
        return
    ran = system.run("findmnt", "--fstab", "--json", "--list", "--output=TARGET,OPTIONS")
    if ran.status != 0 and ran.err:     # it fails without a word if the file has no entries
        yield not_checked("/etc/fstab", ran.last_line())
        return
    entries = json.loads(ran.out or "{}").get("filesystems", ())
    mounted = {os.path.normpath(entry["target"] or "/") for entry in entries
               if "noauto" not in (entry["options"] or "").split(",")}
    for resource in wanted:
        directory = os.path.normpath(resource.parameters.get("directory", ""))
        if directory in mounted:
            yield Finding("mounted-at-boot", resource.id, f"/etc/fstab mounts {directory} at boot, also "
                          f"while {resource.id} runs on another node, which can destroy its data. Remove the "
                          "line, or add the option noauto.")


def missing_alerts(cib: Cib) -> Iterator[Finding]:
    for alert, path in cib.alerts.items():
        if not (os.path.isfile(path) and os.access(path, os.X_OK)):
            yield Finding("alert-missing", alert, f"{path} is missing or not executable, so the alert "
                          f"{alert} is not sent. Install it.")


def find(cib: Cib, node: Node) -> Iterator[Finding]:
    yield from enabled_units(node.resources)
    yield from mounts_at_boot(node.resources)
    yield from missing_alerts(cib)


def remote_key(cib: Cib, node: Node, settings: dict[str, str]) -> Optional[str]:
    """The digest of the key for remote nodes. Empty: it is missing. None: this node needs none."""
    has_certificate = all(settings.get(f"PCMK_{name}_file") for name in ("ca", "cert", "key"))
    if has_certificate or not any(resource.is_connection for resource in node.resources):
        return None
    keys = map(system.read, (settings.get("PCMK_authkey_location", ""), *cib.remote_keys))
    key = next(filter(None, keys), None)
    return hashlib.sha256(key).hexdigest() if key else ""
