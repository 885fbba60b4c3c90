"""What test_fencer.sh and test_fencer_peers.sh record: each command after "> ", then what it has printed."""
from lib import tap


def read(path, unordered=()):
    """{command: lines}. unordered: the options whose output comes in no certain order."""
    found, name = {}, None
    with open(path, errors="replace") as f:
        for line in f:
            if line.startswith("> "):
                name = line[2:].strip()
                while name in found:
                    name += " (again)"
                found[name] = []
            elif name is not None:
                found[name].append(line.rstrip("\n"))
    return {name: sorted(lines) if set(unordered) & set(name.split()) else lines
            for name, lines in found.items()}


def compare(prefix, found, expected):
    """One result for each command."""
    for name, lines in expected.items():
        tap.report(prefix + name.replace("#", " "), found.get(name) == lines,
                   ["got:      " + line for line in found.get(name, [])] +
                   ["expected: " + line for line in lines])
