#!/usr/bin/env bash
# A node that is stopped says so before it goes, also when much waits to be sent on a slow link that loses
# some of it: the other one sees processes that ended instead of a dead node, and with allow_downscale does
# not miss its vote.
set -u
: "${top_builddir:?}"
export LD_LIBRARY_PATH=$top_builddir/corosync/client/.libs

configuration() { # node
    cat <<END
totem {
    version: 2
    transport: knet
}
nodelist {
    node {
        ring0_addr: 10.9.9.1
        nodeid: 1
    }
    node {
        ring0_addr: 10.9.9.2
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
system {
    state_dir: $work/node$1
}
END
}

# within COMMAND...: it succeeds within two minutes
within() {
    local end=$((SECONDS + 120))
    until "$@"; do
        [ $SECONDS -le $end ] || return 1
        sleep 0.1
    done
}

# on N COMMAND...: beside the daemon of that node
on() {
    local node=$1
    shift
    nsenter -t "${holder[$node]}" -n -m "$@"
}

start_node() {
    local n=$1
    mkdir "$work/node$n"
    configuration "$n" >"$work/conf$n"
    unshare -n -m --propagation private --kill-child -f bash -c '
        mount -t tmpfs tmpfs /run && mount -t tmpfs tmpfs /dev/shm && ip link set lo up
        echo $$ >"$1" && exec sleep infinity' - "$work/holder$n" &
    within [ -s "$work/holder$n" ]
    holder[n]=$(cat "$work/holder$n")
    ip link add "leg$n" type veth peer name eth0 netns "${holder[n]}" && ip link set "leg$n" master hub up
    on "$n" ip addr add "10.9.9.$n/24" dev eth0 && on "$n" ip link set eth0 up
    on "$n" "$top_builddir/corosync/engine/corosync" -f -c "$work/conf$n" >"$work/log$n" 2>&1 &
    daemon[n]=$!
}

saw() { grep -q "^$1" "$work/seen"; }

gone() { saw "left 2" && on 1 "$top_builddir/tools/corosync-quorumtool" -s | grep -q '^Nodes: *1$'; }

if [ "${1-}" = --inside ]; then
    work=$2
    mount -t tmpfs tmpfs "$work" && ip link add hub type bridge && ip link set hub up || exit 77
    holder=() daemon=()
    start_node 1
    start_node 2
    within grep -q 'Members\[2\]: 1 2' "$work/log1"
    on 1 "$top_builddir/tests/interop/corosync/cpg_watch" >"$work/seen" &
    within saw "joined 1"
    on 2 "$top_builddir/tests/interop/corosync/cpg_slow" 100000 send 2>/dev/null &
    within saw "joined 2"
    for leg in leg1 leg2; do
        tc qdisc add dev $leg root tbf rate 20mbit burst 64kb latency 400ms || exit 77
    done
    sleep 1 # the queue fills
    on 2 sh -c 'kill "$(cat /run/corosync.pid)"'
    wait "${daemon[2]}"
    echo "status $?"
    within gone
    cat "$work/seen"
    on 1 "$top_builddir/tools/corosync-quorumtool" -s
    tail -n 20 "$work/log1" "$work/log2" >&2
    exit 0
fi

[ "$(id -u)" = 0 ] && unshare -n -m true 2>/dev/null || {
    echo "1..0 # SKIP no namespaces here"
    exit 0
}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/inside"
unshare -n -m --propagation private --kill-child -f -p --mount-proc "$0" --inside "$work/inside" \
    >"$work/output" 2>"$work/stderr"
[ $? = 77 ] && {
    echo "1..0 # SKIP no bridges or slow links here"
    exit 0
}
n=0
failed=
expect() {
    n=$((n + 1))
    grep -q "$1" "$work/output" && echo "ok $n - $2" || {
        echo "not ok $n - $2"
        failed=1
    }
}
expect '^status 0$' "a node that sends much can be stopped"
expect '^left 2 5$' "the other one learns that its process ended"
expect '^Quorate: *Yes$' "and does without its vote"
[ -n "$failed" ] && sed 's/^/# /' "$work/output" "$work/stderr"
echo "1..$n"
