"""What the tests fetch or make once, and keep in /var/cache/quorate-lab."""
import fcntl
import glob
import hashlib
import os
import pathlib
import shutil

from lib.hosts import lab as L


def key(text):
    """For the name of a folder whose contents depend on the text."""
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def folder(name, fill, is_valid=os.path.isdir):
    """The cache's folder of that name. If is_valid() refuses it, fill() gets an empty folder that then takes
    its place. One process fills it while the others wait, and none sees half of it."""
    path = os.path.join(L.CACHE, name)
    if is_valid(path):
        return path
    os.makedirs(L.CACHE, exist_ok=True)
    with open(path + ".lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not is_valid(path):
            part = path + ".part"
            shutil.rmtree(part, ignore_errors=True)
            os.mkdir(part)
            try:
                fill(part)
                shutil.rmtree(path, ignore_errors=True)
                os.rename(part, path)
            finally:
                shutil.rmtree(part, ignore_errors=True)
    return path


def results_folder(name, sources):
    """A folder for upstream's results of a test. Another takes its place when a file that matches the pattern
    `sources` changes. Upstream's packages are in this cache too, so they are as old as the results."""
    texts = [pathlib.Path(file).read_text() for file in sorted(glob.glob(sources))]
    return folder("%s-%s" % (name, key("".join(texts))), lambda empty: None)
