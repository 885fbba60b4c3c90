"""What the crm_simulate of either stack plans for a CIB."""
import re
import shutil
import subprocess
import tempfile
import xml.etree.ElementTree as ET

from lib import tree

ACTION = re.compile(r"Resource action:(.*)|\* (Fencing \S+ \(.*)|(invalid transition)")


class Invalid(Exception):
    """A scheduler has refused the state."""


def actions(program, cib):
    """What the agents and the fencer are asked to do, and whether the graph gets stuck."""
    folder = tempfile.mkdtemp()
    try:
        ET.ElementTree(cib).write(folder + "/cib.xml")
        text = subprocess.run([program, "-S", "-x", folder + "/cib.xml"], text=True, check=False,
                              env=tree.environment(CIB_shadow_dir=folder) if program.startswith(tree.BUILD)
                              else {"CIB_shadow_dir": folder},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout
    finally:
        shutil.rmtree(folder)
    if "Transition Summary" not in text:
        raise Invalid("%s: %s" % (program, text[-300:]))
    return {" ".join("".join(groups).split()) for groups in ACTION.findall(text)}
