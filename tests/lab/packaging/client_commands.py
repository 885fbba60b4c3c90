"""Debian's programs that use the stack, each with a shell script that puts it to work on a single node.

The scripts run in this order, and must succeed on both stacks and both releases of Debian."""

# Beyond those of the lab's hosts and of sbd
PACKAGES = ["booth", "booth-pacemaker", "dlm-controld", "libdlm3", "libdlmcontrol3", "resource-agents-paf",
            "prometheus-hacluster-exporter", "iputils-arping", "strace", "libunwind8"]

FUNCTIONS = """
eventually() { for _ in $(seq 90); do if eval "$1"; then return; fi; sleep 1; done; echo "FAILED: $1"; }
fails() { ! "$@"; }
trap 'echo "FAILED: $BASH_COMMAND"' ERR
trap 'kill $(jobs -p) $(cat /run/sbd.pid) 2>/dev/null || true' EXIT
"""

# dlm_controld would need the kernel's DLM to do more than load its libraries.
DLM = """
dlm_controld -V
dlm_tool -V
fails dlm_stonith -n 9 -t 1
"""

SBD = """
set -a; . /etc/default/sbd
sbd -R -v -p /run/sbd.pid watch
eventually 'journalctl -t sbd | grep "Node state: online"'
"""

PCS = """
pcs cluster cib-upgrade
pcs property set cluster-recheck-interval=5min
pcs resource create p ocf:pacemaker:Stateful promotable --wait=240
pcs constraint order job then p-clone
pcs resource disable p --simulate
pcs resource cleanup
pcs stonith create f fence_dummy pcmk_host_list=node1
pcs stonith history
pcs node attribute node1 colour=red
pcs acl role create reader read xpath /cib
pcs status --full
pcs quorum status
pcs cluster verify --full
pcs cluster uidgid
pcs cluster reload corosync
pcs cluster cib pcs.xml
pcs -f pcs.xml resource delete p
pcs cluster cib-push pcs.xml --config
pcs config
pcs config checkpoint
pcs config backup backup
"""

CRMSH = """
crm ra classes
crm ra list ocf pacemaker
crm ra info ocf:pacemaker:ping
crm ra info stonith:fence_dummy
crm configure property batch-limit=10
crm configure primitive c ocf:pacemaker:Dummy op monitor interval=60s
crm configure colocation near 10: c job
crm configure rsc_ticket needs site: c
crm configure verify
crm configure show
crm configure schema
crm configure ptest nograph
crm cib new trial
crm cib delete trial
crm resource cleanup c
crm resource failcount c show node1
crm node attribute node1 set colour blue
crm node status-attr node1 set mood good
crm status
crm cluster status
crm corosync status
crm corosync get totem.cluster_name
crm corosync set totem.token 4000
crm corosync reload
crm report -S -f "$(date -d '-5 min' '+%F %T')" /root/report
"""

# The daemon alone, which reads its ticket at the start. On some kernels booth's client hangs in netlink.
BOOTH = """
printf '%s\\n' site=10.77.0.1 site=10.77.0.2 arbitrator=10.77.0.3 'ticket="site"' >/etc/booth/booth.conf
boothd daemon -D -S -s 10.77.0.1 -l /run/booth.pid 2>booth.log &
eventually 'grep "daemon started" booth.log'
"""

AGENTS = """
export OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=job
cd $OCF_ROOT/resource.d
export OCF_RESKEY_interface=eth0 OCF_RESKEY_link_status_only=true OCF_RESKEY_ip=10.77.0.100
for agent in Stateful NodeUtilization ethmonitor IPaddr2; do
    for action in start monitor stop; do heartbeat/$agent $action; done
done
for agent in heartbeat/{Filesystem,LVM-activate,VirtualDomain,galera,mysql,pgsql,pgsqlms,redis} \\
    pacemaker/booth-site booth/*; do
    $agent meta-data >/dev/null
done
fence_sbd -o metadata >/dev/null
fails fence_scsi -o status -n node1 -d /root/no-disk
"""

EXPORTER = """
ha_cluster_exporter --web.listen-address=127.0.0.1:9664 &
eventually 'curl -sf -o metrics http://127.0.0.1:9664/metrics'
grep 'scrape_success.*"corosync"} 1' metrics
grep 'scrape_success.*"pacemaker"} 1' metrics
"""

# name: (script, a file of the stack that its trace must show)
CLIENTS = {
    "DLM": (DLM, "libcpg.so.4"),
    "sbd": (SBD, "pacemaker-3.0.rng"),
    "pcs": (PCS, "api-result.rng"),
    "crmsh": (CRMSH, "cibadmin"),
    "booth": (BOOTH, "crm_ticket"),
    "agents": (AGENTS, "attrd_updater"),
    "ha_cluster_exporter": (EXPORTER, "corosync-quorumtool"),
}
