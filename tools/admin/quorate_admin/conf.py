"""What the checks need from corosync.conf."""
import hashlib
import re

PATH = "/etc/corosync/corosync.conf"
FIRST_PORT = 5405


class Conf:
    def __init__(self, text: str) -> None:
        self.settings: dict[str, str] = {}          # "totem.token" -> value
        self.nodes: list[dict[str, str]] = []
        self.interfaces: list[dict[str, str]] = []
        path: list[str] = []
        lines = [" ".join(line.split()) for line in text.splitlines()]
        lines = [line for line in lines if line and not line.startswith("#")]
        for line in lines:
            if line.endswith("{"):
                path.append(line[:-1].strip())
                self.section(path).append({})
            elif line == "}":
                path = path[:-1]
            elif ":" in line:
                name, value = (part.strip() for part in line.split(":", 1))
                self.settings[".".join([*path, name])] = value
                for entry in self.section(path)[-1:]:
                    entry[name] = value
        # the same for files that differ only in layout and comments
        self.digest = hashlib.sha256(re.sub(r" ?([:{]) ?", r"\1", "\n".join(lines)).encode()).hexdigest()

    def section(self, path: list[str]) -> list[dict[str, str]]:
        return {"nodelist.node": self.nodes, "totem.interface": self.interfaces}.get(".".join(path), [])

    def links(self) -> dict[str, dict[str, str]]:
        """Node name -> link number -> address as written."""
        return {node.get("name", node.get("ring0_addr", "")):
                {key[4]: value for key, value in node.items() if re.fullmatch(r"ring\d_addr", key)}
                for node in self.nodes}

    def port(self, link: str) -> int:
        given = [i.get("mcastport", "") for i in self.interfaces if i.get("linknumber", "0") == link]
        return int(given[0]) if given and given[0].isdecimal() else FIRST_PORT + int(link)

    def key_file(self) -> str:
        return self.settings.get("totem.keyfile", "/etc/corosync/authkey")

    def needs_key_file(self) -> bool:
        used = any(self.settings.get("totem." + name, "none") not in ("none", "off")
                   for name in ("crypto_cipher", "crypto_hash", "secauth"))
        return used and "totem.key" not in self.settings
