#!/usr/bin/python3
"""Each planted bug behaves as the same change by hand, and is reached only if it can matter (TAP)."""
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from lib import tap

SYSTEM_PYTHON = "/usr/bin/python3"      # which has the distribution's modules
SOURCE = """int printf(const char *, ...);
#define log_info(text) printf("")
#define SAME(x) x
static int rule(int votes, int tie)
{
    int verdict = 0;

    if (tie) {
        log_info("no bug belongs here, § 1");
    }
    if (votes > SAME(1) && /* or */ tie) {
        verdict = 1;
    }
    return votes < 9 ? verdict : 7;
}
int main(void)
{
    for (int i = 0; i < 6; i++) {
        printf("%d", rule(i / 2, i % 2));
    }
}
"""
BY_HAND = {
    "last && becomes ||: votes > SAME(1) && /* or */ tie": ("&&", "||"),
    "negated: votes > SAME(1)": ("votes > SAME(1)", "!(votes > 1)"),
    "always true: votes > SAME(1)": ("votes > SAME(1)", "1"),
    "> becomes >=: votes > SAME(1)": ("votes >", "votes >="),
    "negated: tie": ("*/ tie", "*/ !tie"),
    "always true: tie": ("*/ tie", "*/ 1"),
    "dropped: verdict = 1": ("verdict = 1", ""),
    "negated: votes < 9": ("votes < 9", "votes >= 9"),
    "always true: votes < 9": ("votes < 9", "1"),
    "< becomes <=: votes < 9": ("votes <", "votes <="),
}


def compiled(name, text):
    subprocess.run(["gcc", "-xc", "-", "-o", name], input=text.encode(), check=True)
    return "./" + name


def output(program, **switches):
    return subprocess.run([program], env=switches, stdout=subprocess.PIPE, check=True).stdout


def check(planter):
    found = {f"{bug.kind}: {bug.code}": bug.number for bug in planter.bugs}
    planted, right = compiled("planted", planter.planted_source()), output(compiled("right", SOURCE))
    reach = Path("reach")
    reach.write_bytes(bytes(len(found)))
    tap.equal("each place gets its bugs, and logging none", sorted(found), sorted(BY_HAND))
    tap.equal("without a switch nothing changes", output(planted, PLANTED_REACH="reach"), right)
    for name, change in BY_HAND.items():
        wrong = output(compiled("wrong", SOURCE.replace(*change)))
        tap.equal(name, (output(planted, PLANTED_BUG=str(found[name])), reach.read_bytes()[found[name]]),
                  (wrong, wrong != right))


def main():
    if sys.executable != SYSTEM_PYTHON:
        os.execv(SYSTEM_PYTHON, [SYSTEM_PYTHON, *sys.argv])
    try:
        from bugs import Planter
    except ModuleNotFoundError:
        tap.skip_all("python3-clang-22 is not installed")
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        Path("config.h").touch()
        Path("rule.c").write_text(SOURCE, encoding="utf-8")
        check(Planter("rule.c", "rule.c", [], 0, left_out="main"))
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
