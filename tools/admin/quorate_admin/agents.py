"""Asks this node's resource and fence agents, with actions that change nothing."""
import concurrent.futures
import os
import re
import xml.etree.ElementTree as ET
from typing import Any, Optional

from quorate_admin import system
from quorate_admin.cib import Cib, Resource, host_map, is_true, names_target

SECRETS = "/var/lib/pacemaker/lrm/secrets"
OCF_UNIMPLEMENTED = 3
OCF_NOT_INSTALLED = 5
AT_A_TIME = 4
VALIDATE_TIMEOUT = 60
# As from the executor. Agents such as pgsqlms refuse to work without the feature set.
FOR_EVERY_AGENT = {"OCF_ROOT": "/usr/lib/ocf", "OCF_RA_VERSION_MAJOR": "1", "OCF_RA_VERSION_MINOR": "1",
                   "OCF_EXIT_REASON_PREFIX": "ocf-exit-reason:", "OCF_CHECK_LEVEL": "0",
                   "OCF_RESKEY_crm_feature_set": "3.16.1", "HA_LOGFACILITY": "none",
                   "OCF_RESKEY_CRM_meta_timeout": str(VALIDATE_TIMEOUT * 1000)}
# Parameters that are for the fencer, not for the agent
INTERNAL = re.compile(r"(?i:action)|provides|stonith-timeout|crm_feature_set|pcmk_(action_limit|delay_(base|"
                      r"max)|host_(argument|check|list|map)|[^_]*_(action|timeout|retries))")


def parameters(resource: Resource) -> dict[str, str]:
    """With what cibsecret keeps."""
    return {name: (system.read_text(f"{SECRETS}/{resource.id}/{name}") or "").strip() if value == "lrm://"
            else value
            for name, value in resource.params.items()}


def without_values(words: str, resource: Resource) -> str:
    """Any parameter may be a secret; only paths and addresses are shown."""
    for value in sorted(parameters(resource).values(), key=len, reverse=True):
        if len(value) >= 4 and not re.fullmatch(r"/\S*|[\d.:/]+", value):
            words = words.replace(value, "****")
    return words


# ---- resources ----

def validate(resource: Resource, path: str) -> Optional[tuple[str, str]]:
    ran = system.run(path, "validate-all", timeout=VALIDATE_TIMEOUT, text="",
                     OCF_RESOURCE_INSTANCE=resource.id,
                     OCF_RESOURCE_TYPE=resource.type, OCF_RESOURCE_PROVIDER=resource.provider,
                     **{**FOR_EVERY_AGENT, **agent_environment(resource)})
    if ran.status in (0, OCF_UNIMPLEMENTED):
        return None
    reasons = re.findall(r"ocf-exit-reason:(.*)", ran.err)
    words = system.Ran(0, reasons[-1], "").last_line() if reasons else ran.last_line()
    return ("not-installed" if ran.status == OCF_NOT_INSTALLED else "invalid",
            without_values(words or f"status {ran.status}", resource))


def agent_environment(resource: Resource) -> dict[str, str]:
    """Agents of clones also validate the clone's settings."""
    meta = dict(resource.meta)
    if resource.is_within("clone", "master"):
        promotable = is_true(meta.get("promotable")) or resource.is_within("master")
        promoted = {f"{old}{limit}": meta.get(f"promoted{limit}", meta.get(f"master{limit}", "1"))
                    for old in ("master", "promoted") for limit in ("-max", "-node-max") if promotable}
        meta = {"clone": "0", "clone-max": "2", "clone-node-max": "1", "globally-unique": "false",
                "notify": "false", **meta, **promoted}
    return {**{"OCF_RESKEY_CRM_meta_" + name.replace("-", "_"): value for name, value in meta.items()},
            **{"OCF_RESKEY_" + name: value for name, value in parameters(resource).items()
               if "=" not in name}}


def unit_problem(resource: Resource) -> Optional[tuple[str, str]]:
    state = system.unit_state("is-enabled", re.sub(r"@$", "@pacemaker", resource.type))
    if state in ("not-found", "masked"):
        return "missing", f"the unit {resource.type} is {state.replace('-', ' ')}"
    if state == "enabled" and not resource.is_within("clone", "master"):
        return "unit-enabled", resource.type
    return None


def resource_problem(cib: Cib, resource: Resource) -> Optional[tuple[str, str]]:
    """Kind and words."""
    paths = {"ocf": f"/usr/lib/ocf/resource.d/{resource.provider}/{resource.type}",
             "lsb": "/etc/init.d/" + resource.type, "stonith": "/usr/sbin/" + resource.type}
    is_script = resource.standard == "service" and os.path.exists(paths["lsb"])
    if resource.standard in ("systemd", "service") and not is_script:
        return unit_problem(resource)
    if resource.standard not in paths or "/" in resource.type + resource.provider or \
            resource.standard == "stonith" and not resource.type.startswith("fence_"):
        return None
    if not os.access(paths[resource.standard], os.X_OK):
        return "missing", f"the agent {resource.agent()} is not installed"
    if resource.standard != "ocf" or resource.type == "remote" or cib.needs_storage(resource):
        return None
    return validate(resource, paths["ocf"])


def resource_facts(cib: Cib, node: str) -> list[dict[str, str]]:
    here = [r for r in cib.resources if cib.may_run(r, node) and not r.is_within("bundle")]
    with concurrent.futures.ThreadPoolExecutor(AT_A_TIME) as pool:
        problems = list(pool.map(lambda resource: resource_problem(cib, resource), here))
    return [{"id": r.id, "kind": p[0], "words": p[1]} for r, p in zip(here, problems) if p]


# ---- fence devices ----

class Device:
    """Gives the agent the lines that the fencer gives it (fence_agent_input() in fence_agents.c)."""

    def __init__(self, resource: Resource) -> None:
        self.resource, self.path = resource, "/usr/sbin/" + resource.type
        self.configured = parameters(resource)
        text = system.run(self.path, text="action=metadata\n").out
        try:
            self.metadata = ET.fromstring(text[text.index("<resource-agent"):])
        except (ValueError, ET.ParseError):
            self.metadata = ET.Element("none")

    def has(self, tag: str, name: str) -> bool:
        return any(element.get("name") == name for element in self.metadata.iter(tag))

    def current_name(self, name: str) -> str:
        newer = {p.get("obsoletes"): p.get("name", "") for p in self.metadata.iter("parameter")}
        return newer.get(newer.get(name, name), newer.get(name, name))

    def lines(self, target: str) -> dict[str, str]:
        own = {name: value for name, value in self.configured.items() if not INTERNAL.fullmatch(name)}
        only_plug = self.has("parameter", "plug") and not self.has("parameter", "port")
        argument = self.configured.get("pcmk_host_argument", "plug" if only_plug else "port")
        offered = {"nodename": target, argument: host_map(self.resource).get(target.lower(), target)}
        supplied = {}
        for name, value in sorted(offered.items()):
            same = [other for other in own if self.current_name(other) == self.current_name(name)]
            own = {other: own[other] for other in own if other not in same or own[other].lower() != "dynamic"}
            if name.lower() != "none" and not set(same) & set(own):
                supplied[name] = value
        return {**supplied, **dict(sorted(own.items(), key=lambda pair: (pair[0] == "plug", pair[0])))}

    def machine(self, target: str) -> str:
        """What the agent addresses; empty if that is not known."""
        given = {self.current_name(name): value for name, value in self.lines(target).items()}
        plug = given.get(self.current_name("port"), given.get("plug", ""))
        if self.has("parameter", "port_as_ip"):     # a controller for one machine
            address = plug if is_true(given.get("port_as_ip")) else given.get("ip", "")
            return " ".join(filter(None, [address, given.get("ipport"), given.get("target")]))
        if not self.has("parameter", "plug") and not self.has("parameter", "port"):
            return ""
        return " ".join(filter(None,
                               [given.get("ip"), given.get("ipport"), given.get("devices"), "plug " + plug]))

    def ask(self, target: str) -> dict[str, Any]:
        action = "status" if self.has("action", "status") else "monitor"
        action = self.configured.get(f"pcmk_{action}_action", action)
        text = "".join(f"{name}={value}\n" for name,
                       value in {"action": action, **self.lines(target)}.items())
        ran = system.run(self.path, text=text, timeout=120)
        return {"device": self.resource.id, "agent": self.resource.type, "target": target,
                "status": ran.status,
                "words": without_values(ran.last_line(), self.resource), "machine": self.machine(target),
                "is_listed": names_target(self.resource, target) is not None,
                "unfences": self.resource.meta.get("provides") == "unfencing"}


def fencing_facts(cib: Cib, node: str, targets: list[str]) -> list[dict[str, Any]]:
    """One request at a time: many devices allow only one login."""
    usable = [Device(r) for r in cib.devices() if cib.may_run(r, node) and r.type != "fence_watchdog" and
              r.type.startswith("fence_") and "/" not in r.type and os.access("/usr/sbin/" + r.type, os.X_OK)]
    return [device.ask(target) for device in usable for target in targets
            if target != node and names_target(device.resource, target) is not False]
