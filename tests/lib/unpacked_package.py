"""Quorate's package as an administrator unpacks it before an upgrade, made of the build tree."""
import compileall
import os
import shutil

from lib import tree

SCRIPT = '#!/bin/sh\nLD_LIBRARY_PATH=%s exec %s "$@"\n'


def write(path, text, mode=0o644):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w") as f:
        f.write(text)
    os.chmod(path, mode)


def unpack(root):
    """The files that quorate-check needs; returns the folder of the programs."""
    programs = root + "/usr/sbin"
    for name in ("crm_simulate", "crm_verify", "corosync"):
        write(os.path.join(programs, name), SCRIPT % (tree.CLIENT_LIBRARIES, tree.named(name)), 0o755)
    shutil.copy(tree.source("tools/admin/quorate-check"), programs)
    parts = root + "/usr/lib/pacemaker/"
    shutil.copytree(tree.source("tools/admin/quorate_admin"), parts + "quorate_admin")
    for name in ("quorate-check-conf", "quorate-check-nodes"):
        write(parts + name, SCRIPT % (tree.CLIENT_LIBRARIES, tree.named(name)), 0o755)
    compileall.compile_dir(parts, quiet=1)      # the tests start it many times
    os.makedirs(root + "/usr/share")
    os.symlink(tree.SCHEMAS, root + "/usr/share/pacemaker")
    return programs
