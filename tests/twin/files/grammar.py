"""Makes commands from the patterns of commands.txt, with the names of the CIB as it stands."""
import copy
import os
import re
import shlex
import xml.etree.ElementTree as ET

import cibs
import sharing

PATTERNS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "commands.txt")
# every tool has them, and tests/interop/tools/test_tool_options.py compares them
COMMON = re.compile(r"--(help.*|version|verbose|quiet|output-.*|text-fancy|xml-simple-list|xml-substitute)$")
OPTION = re.compile(r"^ +(?:(-[^-\s]), )?(--[\w-]+)(=)?", re.MULTILINE)
INNERMOST = re.compile(r"\{([^][{}]*)\}|\[([^][{}]*)\]")
RESOURCES = ("primitive", "group", "clone", "master", "bundle")


def read_patterns():
    """[(weight, pattern)], and {tool: options that are left out}"""
    patterns, never = [], {}
    with open(PATTERNS, encoding="utf8") as f:
        for line in f.read().splitlines():
            first, _, rest = line.partition(" ")
            if first == "never":
                tool, *options = rest.split(":")[0].split()
                never.setdefault(tool, set()).update(options)
            elif first.isdigit():
                patterns.append((int(first), rest))
    return patterns, never


def forgotten_options(tool, help_text):
    patterns, never = read_patterns()
    used = {word for _, pattern in patterns if tool in pattern for word in re.findall(r"--[\w-]+", pattern)}
    known = used | never.get(tool, set()) | {"--parameter-value"}
    return {name for _, name, _ in OPTION.findall(help_text) if name not in known and not COMMON.match(name)}


def text(element):
    return re.sub(r">\s+<", "><", ET.tostring(element, encoding="unicode").strip())


class Words:
    """Each method in capitals gives the words for $NAME."""

    def __init__(self, rng, cib):
        self.rng, self.cib = rng, cib

    def pick(self, choices, wrong="nosuch"):
        return self.rng.choice(choices) if choices and self.rng.random() > 0.03 else wrong

    def elements(self, *tags):
        return [e for e in self.cib.find("configuration").iter() if e.tag in tags and e.get("id")]

    def ids(self, *tags):
        return [e.get("id") for e in self.elements(*tags)]

    def XML(self):
        return ["--output-as=xml"]

    def RSC(self):
        instances = [e.get("id") + ":0" for e in self.cib.iterfind(".//clone/*[@id]") if e.tag in RESOURCES]
        return [self.pick(self.ids(*RESOURCES) * 3 + instances)]

    def TOP(self):
        return [self.pick([e.get("id") for e in self.cib.iterfind(".//resources/*") if e.tag in RESOURCES])]

    def MOVED(self):
        """What a constraint of --move or --ban names, in its id or as its resource."""
        moved = [name for e in self.elements("rsc_location") if e.get("id").startswith("cli-")
                 for name in (e.get("rsc"), e.get("id").split("-")[2])]
        return [self.pick(moved * 4 + self.RSC())]

    def NODE(self):
        return [self.pick(cibs.NODES[:2] * 3 + ("oak", "ELM"))]

    def TICKET(self):
        return [self.pick(cibs.TICKETS)]

    def SET(self):
        return [self.pick(self.ids("meta_attributes", "instance_attributes") + ["fresh-set"])]

    def PAIR(self):
        return [self.pick(self.ids("nvpair") + ["fresh-pair"])]

    def META(self):
        return [self.rng.choice(sorted(cibs.META) + ["target-role", "is-managed"])]

    def PARAMETER(self):
        return [self.rng.choice(sorted(cibs.PARAMETERS))]

    def shared(self, choices):
        """A resource, and a name that it has through a reference or a template."""
        found = [(e.get("id"), name) for e in self.elements(*RESOURCES)
                 for name in sorted(sharing.shared_names(self.cib, e) & set(choices))]
        rsc, name = self.rng.choice(found) if found else (*self.RSC(), self.rng.choice(sorted(choices)))
        change = self.rng.choice((["--delete-parameter", name], ["--set-parameter", name, "--parameter-value",
                                                                 self.rng.choice(choices[name])]))
        return ["--resource", rsc, *change]

    def SHARED_META(self):
        return self.shared(cibs.META)

    def SHARED_PARAMETER(self):
        return self.shared(cibs.PARAMETERS)

    def META_PAIR(self):
        (name,) = self.META()
        return [name, "--parameter-value", self.rng.choice(cibs.META[name])]

    def PARAMETER_PAIR(self):
        return self.PARAMETER() + ["--parameter-value"] + self.VALUE()

    def OPTION(self):
        return [self.rng.choice(("cluster-name", "priority", "site"))]

    def ATTRIBUTE(self):
        return [self.rng.choice(sorted(cibs.NODE_ATTRIBUTES) + ["cpu"])]

    def VALUE(self):
        return [self.rng.choice(("1", "off", "-INFINITY", "-5", "a b", "Zoë", "<&>"))]

    def SECTION(self):
        return [self.pick(("configuration", "crm_config", "nodes", "resources", "constraints", "rsc_defaults",
                           "op_defaults", "tags", "status", "alerts"))]

    def XPATH(self):
        element = self.existing()
        return [self.rng.choice(("//%s" % element.tag, "//%s[@id='%s']" % (element.tag, element.get("id")),
                                 "//nosuch"))]

    def existing(self):
        found = self.elements("nvpair", "meta_attributes", "op", "rsc_location", "rsc_colocation", *RESOURCES)
        return copy.deepcopy(self.rng.choice(found)) if found else ET.Element("primitive", id="nosuch")

    def BARE(self):
        element = self.existing()
        return [text(ET.Element(element.tag, id=element.get("id")))]

    def CHANGED(self):
        element = self.existing()
        changes = {"nvpair": ("value", ("true", "value++")), "op": ("timeout", ("30s",)),
                   **dict.fromkeys(RESOURCES, ("description", ("new",)))}
        name, values = changes.get(element.tag, ("score", ("9", "score+=2")))
        element.set(name, self.rng.choice(values))
        if len(element) and self.rng.random() < 0.3:
            element.remove(self.rng.choice(list(element)))
        return [text(element)]

    def NEW_IN(self):
        maker, section = cibs.Maker(self.rng), ET.Element("resources")
        maker.count = self.rng.choice((0, 100, 200, 300))        # at times an id is taken
        if self.rng.random() < 0.7:
            maker.resources(section)
        else:
            section.tag = "constraints"
            maker.constraints(section, self.TOP() + self.TOP(), cibs.NODES)
        whole = not len(section) or self.rng.random() < 0.3
        return [section.tag, "--xml-text", text(section if whole else section[0])]

    def EMPTIED(self):
        section = self.rng.choice(("constraints", "resources", "nodes", "crm_config", "status", "tags"))
        return [section, "--xml-text", "<%s/>" % section]

    def edited(self):
        cib = copy.deepcopy(self.cib)
        for _ in range(self.rng.randint(1, 3)):
            parent = self.rng.choice([e for e in cib.find("configuration").iter() if len(e)])
            child = self.rng.choice(list(parent))
            if child.tag == "nvpair":
                child.set("value", "true")
            elif parent.tag in ("constraints", "resources", "group"):
                parent.remove(child)
                if self.rng.random() < 0.5:
                    parent.insert(0, child)
        cibs.add(cib.find("configuration/resources"), "primitive", id="added%d" % self.rng.randrange(1000),
                 type="Dummy", provider="pacemaker", **{"class": "ocf"})
        cib.set("epoch", str(int(cib.get("epoch", 0)) + self.rng.choice((-1, 0, 0, 1, 1))))
        return cib

    def EDITED(self):
        return [text(self.edited())]

    def UNVALIDATED(self):
        cib = self.edited()
        cib.attrib.pop("validate-with", None)
        return [text(cib)]


class Grammar:
    def __init__(self, helps, only=""):
        """helps: {tool: upstream's --help-all}. only: a regular expression that selects patterns."""
        self.weights, self.patterns = zip(*(p for p in read_patterns()[0] if re.search(only, p[1])))
        self.options = {tool: {name: (letter, bool(value)) for letter, name, value in OPTION.findall(page)}
                        for tool, page in helps.items()}

    def respell(self, rng, words):
        """At times an option is given by its letter, or joined to its value."""
        options, result = {}, []
        for word in words:
            letter, has_value = options.get(result[-1], ("", False)) if result else ("", False)
            if has_value and rng.random() < 0.2:
                result[-1] += "=" + word
                continue
            if letter[1:].isalnum() and rng.random() < 0.3:
                result[-1] = letter
            options = {} if word == "pcs" else self.options.get(word, options)
            result.append(word)
        return result

    def command(self, rng, cib):
        def choose(match):
            if match[1] is not None:
                return rng.choice(match[1].split("|"))
            return match[2] if rng.random() < 0.25 else ""

        (pattern,), changes = rng.choices(self.patterns, self.weights), 1
        while changes:
            pattern, changes = INNERMOST.subn(choose, pattern)
        source, words, first = Words(rng, cib), [], None
        for word in pattern.split():
            prefix, dollar, name = word.partition("$")
            if not dollar:
                words.append(word)
                continue
            values = first if name == "SAME" else [shlex.quote(value) for value in getattr(source, name)()]
            first = first or values
            words += [prefix + values[0]] + values[1:]
        return " ".join(self.respell(rng, words))
