"""A record of incidents as the recorders write it (doc/protocol/agents-and-tools.md, B26)."""
import functools
import xml.etree.ElementTree as ET
import zlib

FILE_LINES = 1000
ROLES = {"start": "started", "demote": "started", "migrate_to": "started", "migrate_from": "started",
         "promote": "promoted"}


def element(tag, children=(), **attributes):
    """An underscore in a name is a hyphen, and None leaves the attribute out."""
    made = ET.Element(tag, {name.replace("_", "-"): "true" if value is True else str(value)
                            for name, value in attributes.items() if value is not None})
    made.extend(children)
    return made


class Record:
    """Events are in the order of their times, and within a second in that of the calls. dc is their witness,
    unless they are of an operation or a fact. Each method returns the record."""

    def __init__(self, dc="b", members="a b c", base=0):
        self.dc, self.members, self.base = dc, members.split(), base
        self.lines, self.count = {}, 0

    def add(self, tag, at, witness=None, children=(), seen=None, **more):
        """seen: when it was written, if that was later than `at`."""
        self.count += 1
        witness = witness or self.dc
        written = self.base + (at + more.get("took", 0) // 1000 if seen is None else seen)
        tick = (written + more.get("ahead", 0)) * 1000 + self.count % 1000
        line = element(tag, children, at=self.base + at, **more, tick=tick, witness=witness)
        series = {"fact": "facts", "change": "changes"}.get(tag, "events")
        self.lines.setdefault((series, witness),
                              []).append((tick, ET.tostring(line, encoding="unicode") + "\n"))
        return self

    def files(self, cluster=""):
        """{name: text}"""
        cluster_hash = functools.reduce(lambda hashed, byte: (hashed * 33 + byte) % 2**32, cluster.encode(),
                                        5381)
        return {"%s-v13.%015d.%08x.%08x" % (series, lines[i][0], cluster_hash, zlib.crc32(witness.encode())):
                "".join(text for _, text in lines[i:i + FILE_LINES])
                for (series, witness), lines in self.lines.items() for i in range(0, len(lines), FILE_LINES)}

    def begin(self, at, node, boot="one", since=None, **more):
        return self.add("begin", at, node, node=node, boot=boot, since=since and self.base + since, **more)

    def done(self, at, node, resource, task, **more):
        more = {"role": ROLES.get(task), "call": self.count + 1, **more}
        return self.add("done", at, more.pop("witness", node), node=node, resource=resource, task=task,
                        **more)

    def failed(self, at, node, resource, task="monitor", **more):
        more = {"call": self.count + 1, "result": "error", **more}
        return self.add("failed", at, more.pop("witness", node), node=node, resource=resource, task=task,
                        **more)

    def holds(self, at, node, resource, role="started", **more):
        return self.add("holds", at, node, node=node, resource=resource, role=role, call=1, **more)

    def reason(self, at, node, resource, transition, plan="move", text="of that", **more):
        return self.add("reason", at, node=node, resource=resource, transition=transition, plan=plan,
                        text=text,
                        **more)

    def view(self, tag, at, node, **more):
        more = {"members": " ".join(name for name in self.members if name != node), "quorum": True, **more}
        return self.add(tag, at, node=node, **more)

    def lost(self, at, node, **more):
        return self.view("lost", at, node, **more)

    def fenced(self, at, node, asked=None, **more):
        return self.view("fencing", at, node, asked=asked and self.base + asked,
                         **{"action": "reboot", **more})

    def joined(self, at, node, **more):
        return self.add("joined", at, node=node, **more)

    def fact(self, at, node, kind, **more):
        return self.add("fact", at, node, kind=kind, **more)

    def change(self, at, version, *parts, **more):
        """parts: (text, resources)"""
        return self.add("change", at,
                        children=[element("part", text=text, resources=ids) for text, ids in parts],
                        version=version, **{"user": "ada", "client": "pcs", "origin": "b", **more})
