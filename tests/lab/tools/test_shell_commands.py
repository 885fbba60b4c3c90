# check: rest long-lab, 600 s
"""Debian's crmsh and pcs on our stack and on Debian's: the commands people use most, in one row on both
clusters, end with the same status and print the same (TAP)."""
import re

from lib import option_versions
from lib.hosts import labtest, shells

# name of the row, commands
ROWS = (
    ("crm: options and properties", """
crm configure property stonith-enabled=false no-quorum-policy=stop
crm configure property maintenance-mode=true
crm configure property maintenance-mode=false
crm configure rsc_defaults resource-stickiness=10
crm configure show
crm configure property nonsense=1
crm configure verify"""),
    ("crm: resources and constraints", """
crm configure primitive d1 ocf:pacemaker:Dummy op monitor interval=10s
crm configure primitive d2 ocf:pacemaker:Dummy params fake=x meta target-role=Stopped
crm configure primitive d3 ocf:pacemaker:Dummy
crm configure group g d1 d2
crm configure clone c d3 meta interleave=true
crm configure primitive s ocf:pacemaker:Stateful op monitor interval=11s role=Master \
op monitor interval=12s role=Slave
crm configure ms m s meta promoted-max=1
crm configure location l1 g 50: node1
crm configure colocation co inf: g c
crm configure order o Mandatory: c g
crm configure show
crm configure show xml
crm configure primitive d1 ocf:pacemaker:Dummy
crm configure location bad nosuch 50: node1
crm configure rename l1 l2"""),
    ("crm: resources at run time", """
crm resource start d2
crm_resource --wait --timeout=240s
crm resource status g
crm resource param d2 set fake y
crm resource utilization d1 set cpu 2
crm resource stop d2
crm resource move d1 node2 force
crm resource clear d1"""),
    ("crm: nodes, files and templates", """
crm node show
crm node standby node2
crm node online node2
crm node attribute node1 set colour blue
crm configure save /root/saved
cat /root/saved
crm --force configure delete m s c d3 co o l2 d1 d2 g
crm configure show
crm configure nosuch"""),
    ("crm: a fence plug-in of cluster-glue", """
crm configure primitive plugin stonith:null params hostlist=nobody meta target-role=Stopped
crm configure show plugin
crm --force configure delete plugin"""),
    ("pcs: resources and constraints", """
pcs resource create p1 ocf:pacemaker:Dummy op monitor interval=10s --wait=240
pcs resource create p2 ocf:pacemaker:Dummy fake=x --group pg --disabled
pcs resource create p3 ocf:pacemaker:Dummy clone interleave=true
pcs resource update p1 fake=z
pcs resource op add p1 monitor interval=20s timeout=5s
pcs resource group add pg p1
pcs constraint location pg prefers node1=50
pcs constraint location p3-clone avoids node9=5 --force
pcs constraint order p3-clone then pg
pcs constraint colocation add pg with p3-clone 20
pcs constraint --full
pcs resource create px ocf:pacemaker:NoSuch
pcs resource enable p2 --wait=240
pcs resource disable p2 --wait=240
pcs resource defaults update migration-threshold=3
pcs resource op defaults update timeout=25s"""),
    ("pcs: properties, nodes and the rest", """
pcs property set start-failure-is-fatal=false
pcs property
pcs property set nonsense=1
pcs node attribute node1 colour=red
pcs node standby node2
pcs node unstandby node2 --wait=240
pcs resource move p3 node1
pcs resource ban pg node2
pcs resource clear pg
pcs resource cleanup
pcs alert create path=/bin/true id=al
pcs alert
pcs cluster verify
pcs constraint remove nosuch
pcs resource delete pg
pcs config show"""),
)
LABS = {"ours+shells": "t-shell-o", "debian": "t-shell-d"}
NEWER_OPTIONS = ((re.compile("'%s', " % option_versions.unknown_to("2.1.5")), ''),)


if __name__ == "__main__":
    labtest.main(lambda args: shells.Pair(args.build, LABS, ROWS, NEWER_OPTIONS))
