"""What one node knows about itself, without secrets: the output of quorate-check --facts.

The names of the fields are those in the file. A field with a default may be missing there, as in the files of
release 0.4, and unknown fields are ignored. So a field can be added without a new format."""
import dataclasses
import typing
from dataclasses import dataclass, field
from typing import Any, Optional, TypeVar, Union

from quorate_admin.agents import REJECTIONS, Answer, Problem

T = TypeVar("T")
FORMAT = 1
PROBLEM, ADVICE, NOTE, SKIPPED = VERDICTS = ("problem", "advice", "note", "skipped")


@dataclass(frozen=True)
class Finding:
    id: str
    subject: str
    text: str                   # what is wrong, its consequence, and what to do
    remedy: str = ""            # a command; empty where the right one is not known
    verdict: str = PROBLEM


def note(text: str) -> Finding:
    return Finding("", "", text, verdict=NOTE)


def not_checked(what: str, why: str) -> Finding:
    return Finding("", "", f"{what}: not checked, because {why}", verdict=SKIPPED)


def rejection(problem: Problem, where: str = "") -> Finding:
    """Advice only: agents reject what they then start, and a sandbox keeps from them what they ask for."""
    return Finding(REJECTIONS[problem.kind], problem.id,
                   f"validate-all of {problem.id} fails{where}: \"{problem.words}\".", verdict=ADVICE)


@dataclass
class Conf:
    digest: str                         # of the text
    links: dict[str, dict[str, str]]    # node -> link -> address as written
    needs_key: bool
    ports: dict[str, int]               # of this node's links
    key: str                            # its digest; empty if it is missing
    settings_digest: str = ""           # of what corosync's parser makes of the text


@dataclass
class Interface:
    name: str
    mtu: int


@dataclass
class Versions:
    feature_set: str                    # empty if Pacemaker is not installed
    corosync: str
    is_quorate: bool
    release: Optional[str] = None       # of Quorate; empty with upstream


@dataclass
class Sbd:
    settings: dict[str, str]
    watchdog: str
    has_watchdog: bool
    disks: dict[str, str]               # path -> why it is of no use, or empty


@dataclass
class CibFacts:
    schema: str
    has_schema: bool
    needs_fencing: bool
    self_fences: bool
    has_plugins: bool                   # fence agents of Linux-HA
    proven: dict[str, str]              # each node -> its proof, without the digest; empty if it has none
    resources: list[Problem]
    fencing: list[Answer]
    proofs: Optional[list[Finding]] = None      # whether those still hold
    remote_key: Optional[str] = None    # its digest; empty if it is missing, None if none is needed
    unconfirmed: Optional[dict[str, Optional[list[str]]]] = None    # each node -> Fencing.unconfirmed()
    has_promotable: bool = False


@dataclass
class Facts:
    format: int
    node: str
    nodes: list[str]
    is_running: bool                    # corosync
    units: dict[str, str]               # what systemctl is-enabled says
    has_pcsd: bool
    conf: Optional[Conf]
    resolved: dict[str, list[str]]      # name -> addresses
    interfaces: dict[str, Interface]    # by address
    links_down: list[tuple[str, str]]   # node and link
    versions: Versions
    synchronised: str                   # "yes", "no", or empty if that is not known
    sbd: Optional[Sbd]
    cib: Optional[CibFacts]
    runs_pacemaker: Optional[bool] = None
    remarks: Optional[list[Finding]] = None     # what the node has found by itself; they do not name it
    pcsd_closed: list[str] = field(default_factory=list)    # the nodes whose pcsd it cannot reach
    stored_version: Optional[list[int]] = None  # admin_epoch and epoch of its cib.xml
    unit_files: dict[str, str] = field(default_factory=dict)    # of resources: the digest of `systemctl cat`


Nodes = dict[str, Facts]


class Damaged(Exception):
    """The text says where and how."""


def expect(value: Any, kind: type, place: str) -> None:
    words = {dict: "an object", list: "a list", str: "a string", int: "a whole number", bool: "true or false"}
    if type(value) is not kind:
        raise Damaged(f"{place or 'its content'} is not {words[kind]}")


def decode_fields(kind: Any, value: Any, place: str) -> Any:
    expect(value, dict, place)
    fields = {}
    for wanted in dataclasses.fields(kind):
        below = f"{place}.{wanted.name}".lstrip(".")
        if wanted.name in value:
            fields[wanted.name] = decode_value(wanted.type, value[wanted.name], below)
        elif wanted.default is dataclasses.MISSING and wanted.default_factory is dataclasses.MISSING:
            raise Damaged(f"{below} is missing")
    return kind(**fields)


def decode_value(kind: Any, value: Any, place: str) -> Any:
    outer, inner = typing.get_origin(kind), typing.get_args(kind)
    if dataclasses.is_dataclass(kind):
        return decode_fields(kind, value, place)
    if outer is Union:      # only Optional is used
        return None if value is None else decode_value(inner[0], value, place)
    if outer is dict:
        expect(value, dict, place)
        return {key: decode_value(inner[1], item, f"{place}.{key}") for key, item in value.items()}
    if outer in (list, tuple):
        expect(value, list, place)
        if outer is tuple and len(value) != len(inner):
            raise Damaged(f"{place} does not have {len(inner)} items")
        return outer(decode_value(inner[0], item, f"{place}[{k}]") for k, item in enumerate(value))
    expect(value, kind, place)
    return value


def decode(kind: type[T], value: Any) -> T:
    """From JSON, with each field checked against its type. Raises Damaged."""
    decoded: T = decode_fields(kind, value, "")
    return decoded
