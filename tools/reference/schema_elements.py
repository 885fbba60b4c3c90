"""The elements and attributes that a CIB may have, read from the schemas that xml/make-schemas.py writes."""
from __future__ import annotations

import functools
import xml.etree.ElementTree as ET
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

RELAX_NG = "{http://relaxng.org/ns/structure/1.0}"
OLDEST = (3, 9)     # the schema of a new CIB
TYPES = {"ID": "ID", "IDREF": "ID", "string": "text", "nonNegativeInteger": "integer",
         "positiveInteger": "integer"}
SCORE = ["integer", "INFINITY", "+INFINITY", "-INFINITY"]


@dataclass
class Element:
    values: dict[str, list[str]] = field(default_factory=dict)      # of each attribute
    required: set[str] = field(default_factory=set)


def either(forms: list[Element]) -> Element:
    """An element that has any of these forms."""
    return Element(together(forms).values, set.intersection(*(form.required for form in forms)))


def together(parts: list[Element]) -> Element:
    whole = Element()
    for part in parts:
        whole.required |= part.required
        for name, values in part.values.items():
            whole.values[name] = list(dict.fromkeys(whole.values.get(name, []) + values))
    return whole


def kind(pattern: ET.Element) -> str:
    return pattern.tag.removeprefix(RELAX_NG)


def leaves(pattern: ET.Element) -> Iterator[str]:
    if kind(pattern) == "value":
        yield pattern.text or ""
    elif kind(pattern) == "data":
        yield TYPES.get(pattern.attrib["type"], pattern.attrib["type"])
    elif kind(pattern) == "text":
        yield "text"
    else:
        for child in pattern:
            yield from leaves(child)


@functools.cache
def grammar(path: Path) -> dict[str, ET.Element]:
    """Its definitions by name, and its start as ""."""
    return {part.get("name", ""): part for part in ET.parse(path).getroot()}


class Reader:
    def __init__(self) -> None:
        self.forms: dict[str, list[Element]] = {}
        self.seen: set[ET.Element] = set()

    def attributes(self, pattern: ET.Element, path: Path) -> Element:
        """What the pattern adds to the element around it. The elements within it go into self.forms."""
        if kind(pattern) == "attribute":
            name, values = pattern.attrib["name"], list(leaves(pattern))
            return Element({name: ["score"] if values == SCORE else values}, {name})
        if kind(pattern) == "ref":
            return self.attributes(grammar(path)[pattern.attrib["name"]], path)
        if kind(pattern) == "externalRef":
            other = path.with_name(pattern.attrib["href"])
            return self.attributes(grammar(other)[""], other)
        if kind(pattern) == "element":
            self.element(pattern, path)
            return Element()
        parts = [self.attributes(child, path) for child in pattern]
        if kind(pattern) == "choice":
            return either(parts)
        if kind(pattern) in ("optional", "zeroOrMore"):
            return Element(together(parts).values)
        return together(parts)

    def element(self, pattern: ET.Element, path: Path) -> None:
        name = pattern.attrib["name"]
        if pattern in self.seen or name == "status":        # the status may hold anything
            return
        self.seen.add(pattern)
        form = together([self.attributes(child, path) for child in pattern])
        self.forms.setdefault(name, []).append(form)


def read(folder: Path) -> dict[str, Element]:
    """The elements of all schemas from OLDEST on, by name."""
    versions = {tuple(map(int, path.stem.split("-")[1].split("."))): path
                for path in folder.glob("pacemaker-[0-9]*.rng")}
    reader = Reader()
    for version, path in sorted(versions.items()):
        if version >= OLDEST:
            reader.attributes(grammar(path)[""], path)
    return {name: either(forms) for name, forms in reader.forms.items()}
