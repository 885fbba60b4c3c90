"""Asks this node's resource and fence agents, with what the asking node has worked out for them (cib.py)."""
import concurrent.futures
import errno
import hashlib
import os
import re
from dataclasses import dataclass
from typing import Optional

from quorate_admin import sandbox, system
from quorate_admin.cib import Device, Node, Question, Resource, Secrets

OCF_UNIMPLEMENTED = 3
OCF_NOT_INSTALLED = 5
AT_A_TIME = 4
VALIDATE_TIMEOUT_S = 60
STATUS_TIMEOUT_S = 120
MASK = "****"
NOT_CHECKED = "not-checked"
# The kinds of a failed validate-all, with the ids of their advice
REJECTIONS = {"not-installed": "program-missing", "invalid": "resource-invalid"}


@dataclass(frozen=True)
class Problem:
    """Why a resource or device cannot work on this node, or why that is not known.

    kind: "missing" (agent or unit), "unit-enabled" (words is the unit), "secret-missing", one of REJECTIONS,
    which is only advice, or NOT_CHECKED, which is no finding."""
    id: str
    kind: str
    words: str      # without secrets


@dataclass(frozen=True)
class Answer:
    """What a fence device has told this node about a target."""
    device: str
    agent: str
    target: str
    status: int     # the agent's exit status
    words: str      # without secrets
    machine: str
    is_listed: bool
    unfences: bool


# ---- secrets ----

def kept_value(path: str) -> Optional[str]:
    """What cibsecret has stored there; None if it is missing or does not match its checksum."""
    value, checksum = ((system.read(name) or b"").split(b"\n")[0].rstrip() for name in (path, path + ".sign"))
    is_intact = hashlib.md5(value, usedforsecurity=False).hexdigest().encode() == checksum.lower()
    return os.fsdecode(value) if is_intact else None


def secret_problem(owner: str, secrets: Secrets) -> Optional[Problem]:
    lacking = [name for name, path in secrets.files.items() if kept_value(path) is None]
    if not lacking:
        return None
    return Problem(owner, "secret-missing", f"the secret {', '.join(lacking)} is missing or damaged")


def masked(text: str, secrets: Secrets) -> str:
    """Each stretch of the text that secrets cover becomes one mask."""
    is_hidden = [False] * (len(text) + 1)
    for secret in secrets.texts:
        for found in re.finditer(f"(?={re.escape(secret)})", text):
            is_hidden[found.start():found.start() + len(secret)] = [True] * len(secret)
    return "".join(letter if not is_hidden[i] else "" if is_hidden[i + 1] else MASK
                   for i, letter in enumerate(text))


def message(ran: system.Ran, secrets: Secrets) -> str:
    """An agent's exit reason, or else its last line. It is masked before it is cut."""
    if secrets.files or secrets.from_script:
        return f"status {ran.status}; its message is not shown, as it may contain a secret of this node"
    reasons = re.findall(r"ocf-exit-reason:(.*)", ran.err)
    out, err = (reasons[-1], "") if reasons else (ran.out, ran.err)
    return system.Ran(ran.status, masked(out, secrets), masked(err, secrets)).last_line()


# ---- resources ----

def validate(resource: Resource, unconfined: bool) -> Optional[Problem]:
    kept = {"OCF_RESKEY_" + name: kept_value(path) or "" for name, path in resource.secrets.files.items()}
    environment = {"HA_LOGFACILITY": "none", "OCF_CHECK_LEVEL": "0", **resource.environment, **kept}
    try:
        ran = sandbox.run([resource.path, "validate-all"], environment, VALIDATE_TIMEOUT_S, not unconfined)
    except sandbox.Unavailable as error:
        return Problem(resource.id, NOT_CHECKED, f"its agent cannot be kept from writing here: {error}")
    if ran.status == 0:
        return None
    if ran.status == OCF_UNIMPLEMENTED:
        return Problem(resource.id, NOT_CHECKED, "its agent cannot validate parameters")
    if ran.status == system.NOT_THERE and ran.err == f"{resource.path}: {os.strerror(errno.ENOENT)}":
        return Problem(resource.id, "missing", f"the agent {resource.agent()} cannot be executed")
    if ran.status == system.TIMED_OUT:
        return Problem(resource.id, NOT_CHECKED, f"its agent gave no answer within {VALIDATE_TIMEOUT_S} s")
    if resource.has_started:        # which says more than validate-all
        return None
    words = message(ran, resource.secrets) or f"status {ran.status}"
    return Problem(resource.id, "not-installed" if ran.status == OCF_NOT_INSTALLED else "invalid", words)


def unit_problem(resource: Resource) -> Optional[Problem]:
    state = system.unit_state("is-enabled", resource.unit)
    if state in ("not-found", "masked"):
        return Problem(resource.id, "missing", f"the unit {resource.type} is {state.replace('-', ' ')}")
    if state == "enabled" and not resource.is_cloned:
        return Problem(resource.id, "unit-enabled", resource.type)
    return None


def resource_problem(resource: Resource, unconfined: bool) -> Optional[Problem]:
    if resource.is_connection:      # the controller is its agent
        return None
    if resource.unit and not os.path.exists(resource.path):
        return unit_problem(resource)
    if not resource.path:
        return Problem(resource.id, NOT_CHECKED, f"the class {resource.standard} is not known")
    if not os.access(resource.path, os.X_OK):
        state = "executable" if os.path.exists(resource.path) else "installed"
        return Problem(resource.id, "missing", f"the agent {resource.agent()} is not {state}")
    if problem := secret_problem(resource.id, resource.secrets):
        return problem
    if resource.standard != "ocf":
        return None
    if resource.after_storage:
        return Problem(resource.id, NOT_CHECKED, f"its files may come with {resource.after_storage}")
    return validate(resource, unconfined)


def device_problem(device: Device) -> Optional[Problem]:
    if not os.access(device.path, os.X_OK):
        return Problem(device.id, "missing", f"the agent stonith:{device.agent} is not installed")
    return secret_problem(device.id, device.secrets)


def resource_facts(node: Node, unconfined: bool = False) -> list[Problem]:
    """The problems of the resources and devices that may run on this node.

    validate-all runs in a sandbox. unconfined: on the machine itself, which the agent may then change."""
    with concurrent.futures.ThreadPoolExecutor(AT_A_TIME) as pool:
        problems = list(pool.map(lambda resource: resource_problem(resource, unconfined), node.resources))
    return [problem for problem in (*problems, *map(device_problem, node.devices)) if problem]


# ---- fence devices ----

def ask(device: Device, question: Question) -> Answer:
    if question.refusal:
        return Answer(device.id, device.agent, question.target, 1, question.refusal, question.machine,
                      question.is_listed, device.cuts_storage)
    lines = question.input.split("\n")
    for name, path in device.secrets.files.items():
        lines = [f"{name}={kept_value(path)}" if line.startswith(name + "=") else line for line in lines]
    ran = system.run(device.path, text="\n".join(lines), timeout=STATUS_TIMEOUT_S)
    return Answer(device.id, device.agent, question.target, ran.status, message(ran, device.secrets),
                  question.machine, question.is_listed, device.cuts_storage)


def fencing_facts(node: Node) -> list[Answer]:
    """Asks each device of this node for the status of each other node that it may fence.

    One request at a time: many devices allow only one login."""
    return [ask(device, question) for device in node.devices if device_problem(device) is None
            for question in device.questions]
