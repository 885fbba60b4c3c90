"""Where the sources and the built programs are."""
import os

SOURCE = os.path.dirname(os.path.dirname(os.path.dirname(os.path.realpath(__file__))))
BUILD = os.path.abspath(os.environ.get("top_builddir", os.path.join(SOURCE, "build")))
CLIENT_LIBRARIES = os.path.join(BUILD, "corosync/client/.libs")


def source(*path):
    return os.path.join(SOURCE, *path)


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
