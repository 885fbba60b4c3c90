#!/usr/bin/env python3
"""crm_verify cites the line that violates the schema, its attribute, and no sound neighbour. TAP."""
import re
import subprocess
import sys

from lib import cibs, tap, tree
from lib.cibs import location, op, primitive


def lines(*elements):
    return "\n" + "\n".join(elements) + "\n"


def sound(count, first=0):
    return [primitive("sound%d" % k) for k in range(first, first + count)]


def verify(resources, constraints):
    text = cibs.document(cibs.configuration(lines(*resources), lines(*constraints), nodes=""))
    ran = subprocess.run([tree.named("crm_verify"), "-p"], input=text, capture_output=True, text=True)
    return text, ran


def check(what, attributes, resources, constraints=()):
    """The faulty line has the word "faulty" in it, and its neighbours have an id that begins with "sound"."""
    text, ran = verify(resources, constraints)
    cited = "".join(text.splitlines()[int(n) - 1] for n in re.findall(r"line (\d+):", ran.stderr))
    named = re.findall(r"Attribute (\S+) of", ran.stderr)
    found = ran.returncode, "faulty" in cited, 'id="sound' in cited, named
    tap.report(what, found == (78, True, False, attributes), ran.stderr.splitlines()[:20])


def main():
    faulty = primitive("faulty", ops=op("faulty", "monitor", "10s", on_fail="reboot"))
    placed = location("sound0", "a", 1)
    check("a wrong value", ["on-fail"], [*sound(2), faulty])
    check("among 1,000 resources", ["on-fail"], [*sound(700), faulty, *sound(299, 700)], [placed])
    check("in a group", ["on-fail"], [*sound(1), cibs.group("all", lines(*sound(2, 1), faulty))])
    check("the first of two faults", ["on-fail"], [*sound(1), faulty], [location("sound0", "a", "x", id="l")])
    check("a mandatory attribute", ["score"], sound(1), [placed, location("sound0", "b", "x", id="faulty")])
    check("an unknown attribute", ["colour"], sound(1),
          [placed, location("sound0", "b", 1, id="faulty", colour="red")])
    check("a missing attribute", [], [*sound(2), '<primitive id="faulty" class="lsb"/>'])
    check("an unknown element", [], [*sound(2), primitive("faulty", inner="<nonsense/>")])
    check("an id that is used twice", ["id", "id"], [*sound(2), primitive("faulty"), primitive("faulty")])
    _, ran = verify(sound(1), [placed, location("gone", "a", 1)])
    tap.equal("a reference to nothing", (ran.returncode, 'unknown ID "gone"' in ran.stderr), (78, True))
    return tap.finish()


sys.exit(main())
