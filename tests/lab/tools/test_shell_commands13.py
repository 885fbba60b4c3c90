# check: rest long-lab, 600 s
"""pcs 0.12 and crmsh 5 of Debian 13 on Quorate and on Debian 13's stack: the commands people use most, in
one row on both clusters, end with the same status and print the same (TAP).

DIFFERENT lists all that may differ between the stacks."""
import re

from lib import option_versions
from lib.hosts import labtest, shells

ROWS = (
    ("pcs: properties", """
pcs property set stonith-enabled=false start-failure-is-fatal=false
pcs property set cluster-recheck-interval=5min node-health-red=-INFINITY load-threshold=70%
pcs property set no-quorum-policy=nonsense
pcs property set stonith-action=nonsense
pcs property set batch-limit=many
pcs property set nonsense=1
pcs property unset load-threshold
pcs property config
pcs property config --all
pcs property defaults
pcs property describe no-quorum-policy"""),
    ("pcs: resources and constraints", """
pcs resource create p1 ocf:pacemaker:Dummy op monitor interval=10s
pcs resource create p2 ocf:pacemaker:Dummy fake=x --disabled
pcs resource create p3 ocf:pacemaker:Dummy clone meta interleave=true --future
pcs resource update p1 fake=z
pcs resource op add p1 monitor interval=20s timeout=25s
pcs resource group add pg p1 p2
pcs resource meta p1 failure-timeout=60s
pcs constraint location pg prefers node1=50
pcs constraint location p3-clone rule score=5 "defined colour"
pcs constraint order p3-clone then pg
pcs constraint colocation add pg with p3-clone score=20
pcs constraint config --full
pcs resource create px ocf:pacemaker:NoSuch
pcs resource enable p2 --wait=240
pcs resource config
pcs resource status
pcs status query resource p2 is-state started
pcs resource disable p2 --simulate --brief
pcs resource disable p2 --safe
pcs resource defaults update migration-threshold=3
pcs resource op defaults update timeout=25s"""),
    ("pcs: nodes, fencing and the rest", """
pcs node attribute node1 colour=red
pcs node utilization node1 cpu=4
pcs node utilization
pcs node standby node2
pcs status nodes
pcs node unstandby node2 --wait=240
pcs resource enable p2
pcs resource move pg node2
pcs resource ban pg node2
pcs resource clear pg
pcs resource unmanage pg
pcs status
pcs resource manage pg
pcs resource failcount show
pcs resource cleanup
pcs stonith create f fence_lab pcmk_host_list=node2 pcmk_delay_max=5s --disabled --force
pcs stonith level add 1 node2 f
pcs stonith config
pcs tag create t pg
pcs alert create path=/bin/true id=al
pcs alert config
pcs cluster verify
pcs constraint remove nosuch
pcs resource delete pg
pcs config show"""),
    ("crm: options and properties", """
crm configure property stonith-enabled=false no-quorum-policy=stop
crm configure property maintenance-mode=true
crm configure property maintenance-mode=false
crm configure get_property batch-limit
crm configure get_property stonith-enabled
crm configure rsc_defaults resource-stickiness=10
crm configure property nonsense=1
crm configure verify
crm configure show"""),
    ("crm: resources and constraints", """
crm configure primitive d1 ocf:pacemaker:Dummy op monitor interval=10s
crm configure primitive d2 ocf:pacemaker:Dummy params fake=x meta target-role=Stopped
crm configure primitive d3 ocf:pacemaker:Dummy meta failure-timeout=60s
crm configure primitive d4 ocf:pacemaker:Dummy meta nonsense=1
crm configure group g d1 d2
crm configure location l1 g 50: node1
crm configure clone c d3 meta interleave=true
crm configure primitive s ocf:pacemaker:Stateful op monitor interval=11s role=Promoted \
op monitor interval=12s role=Unpromoted
crm configure clone m s meta promotable=true
crm configure location lp m role=Promoted 1000: node1
crm configure colocation co inf: g c
crm configure order o Mandatory: c g
crm configure show
crm configure show xml
crm configure primitive d1 ocf:pacemaker:Dummy
crm configure location bad nosuch 50: node1
crm configure rename l1 l2"""),
    ("crm: resources at run time", """
crm resource start d2
crm resource status g
crm resource param d2 set fake y
crm resource param d2 show fake
crm resource meta d1 set priority 3
crm resource utilization d1 set cpu 2
crm resource stop d2
crm resource move g node2
crm resource locate d1
crm resource clear g
crm resource maintenance g on
crm status
crm resource maintenance g off
crm resource failcount d1 show node1
crm resource cleanup d1"""),
    ("crm: nodes and files", """
crm node show
crm node standby node2
crm node online node2
crm node attribute node1 set colour blue
crm node attribute node1 show colour
crm node utilization node1 set cpu 8
crm configure save /root/saved
crm --force configure delete lp m s c d3 co o l2 d1 d2 g d4
crm configure show
crm configure nosuch"""),
)
MORE = option_versions.unknown_to("3.0.0")
# What differs between the stacks: pattern, replacement
DIFFERENT = (
    (f"'{MORE}', ", ""),
    (rf"^ *{MORE}=.*\n", ""),
    (r"(concurrent-fencing=)\w+", r"\1"),       # the default is true only in a CIB of Pacemaker 3.0
    (r"^(  Description:) .*", r"\1"),           # each stack describes an option in its own words
    # pcs 0.12.3 and crmsh 5.1 find the new names in the metadata, which 3.0.1 lacks
    (r"^Warning: cluster property option 'stonith-.* use 'fencing-[\w-]+' instead\n", ""),
    # [deprecated-names]
    (r'^WARNING: "stonith-[\w-]+" is deprecated, please consider using "fencing-[\w-]+"\n', ""),
    # texts that stay as Pacemaker 2.1.5 prints them
    (r"(To lift it, remove the constraint)\.$", r"\1"),
    (r"^Status of pacemakerd: 'Pacemaker is running'.*\n| \(Pacemaker is running\)$", ""),
    (r"^element \w+: validity error : ", ""),
    (r"^(scope=\w+) +", r"\1 "),
    (r"^crm_verify: Errors found during check: config not valid$", "Configuration invalid (with errors)"),
    # a new CIB of Quorate is one that Pacemaker 2.1.5 can read
    (r'(crm_feature_set|validate-with)="[^"]*"', r"\1"),
    # the order of the nodes
    (r"(^Cleaned up .*\n)+", lambda lines: "".join(sorted(lines[0].splitlines(keepends=True)))),
    # the lab installs Quorate without its packages, so nothing enables the units
    (r"^(  (corosync|pacemaker): active/)(en|dis)abled$", r"\1"),
)
RULES = tuple((re.compile(pattern, re.MULTILINE), text) for pattern, text in DIFFERENT)
LABS = {"ours13+shells": "t-sh13-o", "debian13": "t-sh13-d"}


if __name__ == "__main__":
    labtest.main(lambda args: shells.Pair(args.build, LABS, ROWS, RULES))
