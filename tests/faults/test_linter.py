#!/usr/bin/env python3
"""The linter of the register refuses each kind of mistake, in a tree with two records (TAP)."""
import pathlib
import subprocess
import sys
import tempfile

from lib import tap, tree

LINTER = "tests/lint/check-faults.py"
PROGRAMS = [LINTER, *(f"tests/lib/{name}.py" for name in ("faults", "tap", "tree"))]
RECORD = """[late]
harm = down
kind = shared
symptom = A service
    starts late.
trigger = The disk is 100% full.
remedy = Wait.
upstream = daemons: 2.1.5 does the same.
test = scenario known/late
    tests/test_late.py
"""
DIFFERENCE = """[sooner]
case = A node starts.
upstream = It waits.
quorate = It does not.
detail = Except:
    - at
      night
ordinary = a later start: tests/test_sooner.py
test = tests/test_sooner.py
"""
SOUND = {
    "tests/faults/a.ini": RECORD,
    "tests/faults/b.ini": "# empty",
    "tests/sim/check.c": 'KNOWN("late"); {"known/late", 1}',
    "tests/test_late.py": "# [late]",
    "tests/faults/differences/nodes.ini": DIFFERENCE,
    "tests/test_sooner.py": 'row("sooner", 1)',
    "doc/differences.md": """<!--differences: nodes-->

| case | upstream | Quorate |
|---|---|---|
| A node starts. <!--sooner--> | It waits. | It does not. See the note on `sooner` below. |

**`sooner`:** Except:

- at night

<!--end-->
""",
    "doc/known-faults.md": """<!--faults: shared down-->

| symptom | trigger | remedy | upstream |
|---|---|---|---|
| A service starts late. <!--late--> | The disk is 100% full. | Wait. | 2.1.5 does the same. |

<!--end-->
""",
}
# the mistake, a text and what replaces it, the complaint
MISTAKES = [
    ("an excuse without a record", '"late");', '"late"); KNOWN("new");', "check.c: new"),
    ("a record without a test", "scenario known/late\n    tests/test_late.py", "", "it has no test"),
    ("a scenario that is gone", '{"known/late"', '{"known/other"', "there is no scenario known/late"),
    ("a scenario that names no record", 'KNOWN("late");', "", "does not know this fault"),
    ("a test that is gone", "tests/test_late.py", "tests/test_gone.py", "there is no test"),
    ("a test that does not cite its record", "# [late]", "# late", "does not cite it"),
    ("a shared fault that nobody has compared", "daemons:", "not compared:", "upstream must begin"),
    ("a comparison without a version", "2.1.5", "Upstream", "must name the version"),
    ("a price among the faults", "kind = shared", "kind = price", "is a difference"),
    ("a fault that names no test", "scenario known/late\n    tests/test_late.py", "not named", "no test"),
    ("a difference that its test does not cite", 'row("sooner"', 'row("other"', "[sooner]: tests/test_soon"),
    ("an ordinary case without a test", "start: tests/test_sooner.py", "start", "ordinary must end"),
    ("a difference without a table", "differences: nodes", "differences: rings", "<!--differences: nodes-->"),
    ("a difference with the name of a fault", "[sooner]", "[late]", "- nothing has two records\n# late"),
    ("an edit of a note", "- at night", "- by day", "doc/differences.md: change the records"),
    ("a record without a table", "harm = down", "harm = fenced", "needs a section"),
    ("an unknown harm", "harm = down", "harm = bad", "harm must be one of"),
    ("a symptom without a subject", "A service", "It", "must name its subject"),
    ("a misspelt field", "remedy =", "cure =", "a.ini: [late] has wrong fields"),
    ("a second record of a fault", "# empty", RECORD, "- nothing has two records\n# late"),
    ("an edit of the page", "| Wait. |", "| Reboot. |", "run tests/faults/page.py"),
]


def lint(files):
    programs = {path: pathlib.Path(tree.source(path)).read_text("utf-8") for path in PROGRAMS}
    with tempfile.TemporaryDirectory() as folder:
        root = pathlib.Path(folder)
        for path, text in {**programs, **files}.items():
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(text, "utf-8")
        (root / "tests/lint/lib").symlink_to("../lib")
        return subprocess.run([sys.executable, root / LINTER], stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, check=False)


def main():
    done = lint(SOUND)
    tap.report("a sound register passes", done.returncode == 0, done.stdout)
    for mistake, old, new, complaint in MISTAKES:
        done = lint({path: text.replace(old, new) for path, text in SOUND.items()})
        tap.report(f"{mistake} is refused", done.returncode != 0 and complaint in done.stdout, done.stdout)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
