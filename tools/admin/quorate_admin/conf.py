"""A corosync.conf, as corosync's own parser reads it. Only parse() needs Quorate."""
import dataclasses
import hashlib
import json
import re

from quorate_admin.programs import Programs

PATH = "/etc/corosync/corosync.conf"
PARSER = "quorate-check-conf"
LOG_FILE = re.compile(r"logging\.(.*\.)?logfile")
# The keys on which the ring and quorum depend, without those that the daemon hides or overwrites
COMPARED = re.compile(r"(?!totem\.key$|.*\.bindnetaddr$)(totem|quorum|nodelist)\..*")
# Of those, the ones that neither the daemon nor its clients add
ONLY_FROM_FILE = re.compile(r"totem\.\w+|quorum\.(?!cancel_)\w+|quorum\.device\.model|"
                            r"nodelist\.node\.\d+\.(name|ring\d_addr|quorum_votes)")


@dataclasses.dataclass
class Parsed:
    """It may contain corosync's key."""
    error: str = ""                 # why nothing else is known
    settings: dict[str, str] = dataclasses.field(default_factory=dict)      # as in cmap
    ports: dict[str, int] = dataclasses.field(default_factory=dict)         # by link
    key_file: str = ""              # empty if none is needed
    own_position: str = ""          # in the nodelist, if that was asked for

    def nodes(self) -> dict[str, dict[str, str]]:
        """The settings of each node, by its position and in that order."""
        found: dict[str, dict[str, str]] = {}
        for key, value in self.settings.items():
            if parts := re.fullmatch(r"nodelist\.node\.([0-9]+)\.(.+)", key):
                found.setdefault(parts[1], {})[parts[2]] = value
        return {position: found[position] for position in sorted(found, key=int)}

    def links(self) -> dict[str, dict[str, str]]:
        """Node name -> link number -> address as written."""
        return {name_of(node): {link: node[f"ring{link}_addr"] for link in self.ports
                                if f"ring{link}_addr" in node}
                for node in self.nodes().values() if name_of(node)}

    def own_name(self) -> str:
        return name_of(self.nodes().get(self.own_position, {}))

    def log_files(self) -> list[str]:
        return [value for key, value in self.settings.items() if LOG_FILE.fullmatch(key)]

    def digest(self) -> str:
        return hashlib.sha256(json.dumps(sorted(self.settings.items())).encode()).hexdigest()

    def differences(self, running: dict[str, str]) -> list[str]:
        """The keys that have another value in the daemon's cmap."""
        keys = filter(COMPARED.fullmatch, {*self.settings, *filter(ONLY_FROM_FILE.fullmatch, running)})
        return sorted(key for key in keys if self.settings.get(key) != running.get(key))


def name_of(node: dict[str, str]) -> str:
    return node.get("name", node.get("ring0_addr", ""))


def text_digest(text: str) -> str:
    """Without layout and comments. It is compared where a node's file could not be parsed."""
    lines = [" ".join(line.split()) for line in text.splitlines()]
    essence = "\n".join(line for line in lines if line and not line.startswith("#"))
    return hashlib.sha256(re.sub(r" ?([:{]) ?", r"\1", essence).encode()).hexdigest()


def parse(own: Programs, text: str, find_self: bool = False) -> Parsed:
    program = own.part(PARSER)
    if program is None:
        return Parsed(f"{PARSER} is missing below {own.prefix()}")
    ran = own.run(program, *(["--local"] if find_self else []), text=text)
    if ran.status != 0:
        return Parsed(ran.last_line() or f"{PARSER} ended with status {ran.status}")
    parsed = Parsed()
    for line in ran.out.split("\n"):
        kind, _, rest = line.partition("\t")
        name, _, value = rest.partition("\t")
        if kind == "setting":
            parsed.settings[name] = value
        elif kind == "port":
            parsed.ports[name] = int(value)
        elif kind == "keyfile":
            parsed.key_file = rest
        elif kind == "local":
            parsed.own_position = rest
    return parsed
