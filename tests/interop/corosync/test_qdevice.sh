#!/usr/bin/env bash
# Debian's unmodified corosync-qdevice and corosync-qnetd give their vote through our daemon.
set -u
. "$(dirname "$0")/../../lib/tap.sh"

# ---- beside a daemon: one of two nodes is up, the device decides ----
if [ "${1-}" = --beside ]; then
    algorithm=$2 qnetd=$3
    work=$NODE_DIR/work
    mkdir -p "$work" /run/corosync-qnetd /run/corosync-qdevice

    quorumtool=$(program tools/corosync-quorumtool)
    # tells NAME TEXT: the tool comes to show a line with the text
    tells() {
        within 20 prints "$2" "$quorumtool"
        result "$algorithm: $1"
    }
    on_failure() { "$quorumtool"; cat "$work"/*.log; }

    tells "without the device one of two nodes is blocked" 'Activity blocked'
    "$debian12/with-libraries" "$qnetd" -f -s off -c off >"$work/qnetd.log" 2>&1 &
    qnetd_pid=$!
    "$debian12/corosync-qdevice" -f >"$work/qdevice.log" 2>&1 &
    qdevice_pid=$!
    tells "the device registers and votes" '^ *1 *1 *A,V,NMW node1 (local)$'
    tells "with its vote the node is quorate" '^Flags: *Quorate Qdevice $'
    tells "the device has a line of its own" '^ *0 *1 *Qdevice$'
    # sync_timeout is far longer than this test waits
    kill -STOP $qdevice_pid
    "$(program tools/corosync-cmapctl)" -s runtime.force_gather str yes
    sleep 5 # shorter than the heartbeat after which the arbiter gives its client up
    kill -CONT $qdevice_pid
    tells "a device that pauses while a ring forms is waited for" '^Flags: *Quorate Qdevice $'
    ! sed '1,/within the primary component/d' "$NODE_DIR/log" | grep 'non-primary component'
    result "$algorithm: and the node keeps its quorum meanwhile"
    kill $qnetd_pid
    tells "without its server the device does not vote" '^ *0 *0 *Qdevice (votes 1)$'
    tells "and the node is blocked" 'Activity blocked'
    kill $qdevice_pid
    tells "the device unregisters" '^ *1 *1 node1 (local)$'
    wait
    exit 0
fi

# ---- the test ----
can_isolate || skip_all "needs root and namespaces"
find_upstream || skip_all "Debian's packages cannot be had"
qnetd=$(run_python -m lib.upstream bookworm corosync-qnetd) || skip_all "no corosync-qnetd here"
make_work
for algorithm in ffsplit lms; do
    sed "s/@algorithm@/$algorithm/" "$here/qdevice.conf" >"$work/$algorithm.conf"
    part "$here/../corosync_node.sh" ours "$work/$algorithm.conf" "$0" --beside $algorithm \
        "$qnetd/usr/bin/corosync-qnetd"
done
join_parts
finish
