"""The routine in which a node joins that was a cluster of one, and has a lower epoch than the cluster."""
from baseline import MEMBERS
from routines import CIB_FOLDER, CONF, on_each, start, start_all, stop, stop_all
from step import Step

WIPE = "rm -f %s/*" % CIB_FOLDER
START = "systemctl start pacemaker; until cibadmin --query >/dev/null 2>&1; do sleep 0.2; done"
STOP = "systemctl stop pacemaker corosync"
LEAD = 100      # more epochs than a trial takes


def until_stored(text):
    return "until grep -q '%s' %s/cib.xml; do sleep 0.2; done" % (text, CIB_FOLDER)


def raise_epoch(admin):
    return "cibadmin --modify --xml-text '<cib epoch=\"%d\"/>'" % (int(admin.view.cib.get("epoch")) + LEAD)


def trial(admin, node):
    """The stopped node is tried out alone, perhaps under the cluster's name, and keeps that CIB."""
    edits = ["s/ *node {[^}]*name: %s[^}]*}\\n//" % other for other in MEMBERS if other != node]
    if admin.chance(0.5):
        edits.append("s/cluster_name: [a-z]*/cluster_name: trial/")
    return Step("cluster of one", on_each(
        [node], "cp {0} {0}.whole; sed -zi '{1}' {0}".format(CONF, "; ".join(edits)), WIPE, START,
        "crm_attribute --name stonith-enabled --update false", until_stored("stonith-enabled"), STOP,
        "mv {0}.whole {0}".format(CONF)))


def joins_from_another_cluster(admin):
    """The cluster keeps running, or it is built again on its first node, which has no quorum."""
    first, second, newcomer = admin.random.sample(MEMBERS, len(MEMBERS))
    higher_epoch = raise_epoch(admin)
    if admin.chance(0.3):
        yield admin.types("raise epoch", higher_epoch)
        yield stop(admin, newcomer, alone=False)
        yield trial(admin, newcomer)
        yield start(admin, newcomer)
        return
    yield Step("save", [(first, "cibadmin --query -o configuration >saved.xml")])
    yield stop_all(MEMBERS)
    yield trial(admin, newcomer)
    yield Step("build alone", on_each([first, second], WIPE) + on_each(
        [first], START, higher_epoch, "cibadmin --replace -o configuration --xml-file saved.xml",
        until_stored("<primitive"), STOP))
    yield start_all(MEMBERS)
