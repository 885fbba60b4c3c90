"""Quorate's package as an administrator unpacks it before an upgrade, made of the build tree."""
import os
import shutil

from lib import tree


def write(path, text, mode=0o644):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w") as f:
        f.write(text)
    os.chmod(path, mode)


def unpack(root):
    """The files that quorate-check needs; returns the folder of the programs."""
    programs = root + "/usr/sbin"
    for name in ("crm_simulate", "crm_verify", "corosync"):
        script = '#!/bin/sh\nLD_LIBRARY_PATH=%s exec %s "$@"\n' % (tree.CLIENT_LIBRARIES, tree.named(name))
        write(os.path.join(programs, name), script, 0o755)
    shutil.copy(tree.source("tools/cluster/quorate-check"), programs)
    os.makedirs(root + "/usr/lib/pacemaker")
    os.symlink(os.path.join(tree.BUILD, "tools/quorate-check-generations"),
               root + "/usr/lib/pacemaker/quorate-check-generations")
    os.makedirs(root + "/usr/share")
    os.symlink(tree.SCHEMAS, root + "/usr/share/pacemaker")
    return programs
