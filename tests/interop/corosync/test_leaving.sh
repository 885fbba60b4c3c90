#!/usr/bin/env bash
# A node that is stopped says so before it goes, also when much waits to be sent on a slow link that loses
# some of it: the other one sees processes that ended instead of a dead node, and with allow_downscale does
# not miss its vote.
set -u
. "$(dirname "$0")/../../lib/tap.sh"
. "$(dirname "$0")/../../lib/nodes.sh"

configuration() {
    cat <<END
totem {
    version: 2
    transport: knet
}
nodelist {
    node {
        ring0_addr: 10.90.0.1
        nodeid: 1
    }
    node {
        ring0_addr: 10.90.0.2
        nodeid: 2
    }
}
quorum {
    provider: corosync_votequorum
    expected_votes: 1
    allow_downscale: 1
}
logging {
    to_stderr: yes
    to_syslog: no
}
END
}

start_node() {
    add_node "$1"
    on "$1" "$(program corosync/engine/corosync)" -f -c "$work/conf" >"$work/log$1" 2>&1 &
    daemon[$1]=$!
}

saw() { grep -qs "^$1" "$work/seen"; }
quorum() { on 1 "$(program tools/corosync-quorumtool)" -s; }
gone() { saw "left 2" && prints '^Nodes: *1$' quorum; }
on_failure() { cat "$work/seen"; quorum; tail -n 20 "$work/log1" "$work/log2"; }

continue_in "$bridges"
make_work
daemon=()
configuration >"$work/conf"
start_node 1
start_node 2
within 30 grep -qs 'Members\[2\]: 1 2' "$work/log1"
on 1 "$(program tests/interop/corosync/cpg_watch)" >"$work/seen" &
within 30 saw "joined 1"
on 2 "$(program tests/interop/corosync/cpg_slow)" 100000 send >/dev/null 2>&1 &
within 30 saw "joined 2"
for leg in leg1.0 leg2.0; do
    tc qdisc add dev $leg root tbf rate 20mbit burst 64kb latency 400ms || skip_all "no slow links here"
done
sleep 1 # the queue fills
kill "$(daemon_pid 2)"
wait "${daemon[2]}"
result "a node that sends much can be stopped"
within 30 gone
check "the other one learns that its process ended" saw 'left 2 5$'
check "and does without its vote" prints '^Quorate: *Yes$' quorum
finish
