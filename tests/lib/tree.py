"""Where the sources and the built programs are."""
import os
import re

SOURCE = os.path.dirname(os.path.dirname(os.path.dirname(os.path.realpath(__file__))))
BUILD = os.path.abspath(os.environ.get("top_builddir", os.path.join(SOURCE, "build")))
CLIENT_LIBRARIES = os.path.join(BUILD, "corosync/client/.libs")
SCHEMAS = os.path.join(BUILD, "xml")
# The folders of the build tree that have commands and daemons
FOLDERS = ("", "tools", "web", "cib", "lrmd", "stonithd", "pacemaker/crmd", "corosync/engine")


def source(*path):
    return os.path.join(SOURCE, *path)


def default(name):
    """The number that configure has chosen for one of a distribution's defaults, such as sbd-sync."""
    with open(os.path.join(BUILD, "config_defaults.h")) as f:
        return int(re.search(r"DEFAULT_%s (\d+)" % name.upper().replace("-", "_"), f.read())[1])


def program(path):
    """A program of the build tree, such as tools/crm_simulate.

    Where libtool has put a script in its place, this is the program behind the script, which takes longer
    than most commands. The environment of this process then leads to the libraries that it needs."""
    folder, name = os.path.split(os.path.join(BUILD, path))
    behind_script = os.path.join(folder, ".libs", name)
    if not os.path.exists(behind_script):
        return os.path.join(folder, name)
    os.environ["LD_LIBRARY_PATH"] = CLIENT_LIBRARIES
    return behind_script


def named(name):
    """The program() of a command or daemon, wherever it is built; None if it is not."""
    paths = (os.path.join(folder, name) for folder in FOLDERS)
    return next((program(path) for path in paths if os.path.isfile(os.path.join(BUILD, path))), None)


def environment(base=os.environ, **more):
    """An environment in which a shell, too, finds the built programs by name, and not libtool's scripts."""
    folders = [os.path.join(BUILD, folder, below) for below in (".libs", "") for folder in FOLDERS]
    path = [*filter(os.path.isdir, folders), base.get("PATH", "/usr/bin:/bin")]
    return {**base, "PATH": os.pathsep.join(path), "LD_LIBRARY_PATH": CLIENT_LIBRARIES,
            "PCMK_schema_directory": SCHEMAS, **more}
