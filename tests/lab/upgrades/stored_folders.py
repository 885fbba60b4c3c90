"""The archives in the folder stored: what a release has left on a node, and what its own tools said of it."""
import os

from lib import tree

FOLDER = tree.source("tests/lab/upgrades/stored")
CIB, INPUTS, INCIDENTS = ("/var/lib/pacemaker/" + name for name in ("cib", "pengine", "incidents"))
STATE = "/var/lib/corosync"
ANSWERS = "/root/answers"       # has a file for each question
CONTENTS = ("/etc/corosync/corosync.conf", "/etc/corosync/authkey", STATE, CIB, INPUTS, INCIDENTS, ANSWERS)
VOTES = 3       # expected by hand, and so known only from the stored state: corosync.conf has two nodes


def archive(version):
    return os.path.join(FOLDER, version + ".tar.xz")


def names(host, folder, endings):
    there = os.listdir(host.path(folder)) if os.path.isdir(host.path(folder)) else []
    return sorted(name for name in there if name.endswith(endings))


def questions(host):
    """{name of the answer: command}, for the files that are on a host whose stack is stopped."""
    asked = {name: f"CIB_file={CIB}/{name} cibadmin -Q -o configuration"
             for name in names(host, CIB, (".raw", "cib.xml"))}
    asked.update({name: f"crm_simulate -S -x {INPUTS}/{name}" for name in names(host, INPUTS, ".bz2")})
    if names(host, INCIDENTS, ("events-v1", "complete-v1")):
        asked["incidents"] = "crm_incidents --output-as=xml"
    return asked


def stop_stack(host):
    host.sh("systemctl stop pacemaker corosync; systemctl stop quorate-incidents", check=False)
