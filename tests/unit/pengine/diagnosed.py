"""What the tests of the diagnosis on many states share."""
import concurrent.futures
import os
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "../../conformance"))
from sched_states import Gen  # noqa: E402

BUILD = os.path.abspath(os.environ.get("top_builddir", "."))
PROBE = os.path.join(BUILD, "tests/unit/pengine/diagnosis_probe")


def diagnose(path, live="<live/>"):
    return ET.fromstring(subprocess.run([PROBE, path, live], stdout=subprocess.PIPE, check=True).stdout)


def generate(seed, folder):
    """The path of that state."""
    path, cib = os.path.join(folder, "%d.xml" % seed), Gen(seed).build()
    cib.set("validate-with", "none")
    ET.ElementTree(cib).write(path)
    return path


def for_seeds(function, count):
    """function(seed, folder) for the seeds FIRST to LAST of the command line, or for so many from 0."""
    first, last = map(int, sys.argv[1:3]) if len(sys.argv) > 2 else (0, count - 1)
    with tempfile.TemporaryDirectory() as folder, concurrent.futures.ThreadPoolExecutor(2) as pool:
        return list(pool.map(lambda seed: function(seed, folder), range(first, last + 1)))


def report_checks(checks):
    """checks: (name, problems), as TAP. Exit status."""
    print("1..%d" % len(checks))
    for number, (name, problems) in enumerate(checks, 1):
        print("%s %d - %s" % ("not ok" if problems else "ok", number, name))
        for text in problems[:40]:
            print("#   " + text.strip())
    return int(any(problems for _, problems in checks))
