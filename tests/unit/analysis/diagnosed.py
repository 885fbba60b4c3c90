"""What the tests of the diagnosis on many states share."""
import concurrent.futures
import os
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import tree
from lib.sched.generator import Gen

PROBE = tree.program("tests/unit/analysis/diagnosis_probe")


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
