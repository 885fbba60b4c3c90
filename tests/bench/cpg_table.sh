#!/usr/bin/env bash
# Process group messages per second of Quorate and of Debian 12 and 13: three nodes in network namespaces on
# this machine, aes256/sha256, one link; node 1 sends as fast as it can, all receive.
#
#   tests/bench/cpg_table.sh [--seconds N] [--rounds N] [--realtime] [SIZE...]
#
# Default: one round of 3 seconds for each of 64 ... 1000000 bytes. In a round the stacks take turns;
# messages and times of all rounds are added. --realtime runs the clients with real-time priority, as the
# daemons do: almost as if nothing else ran on the machine, which stands still meanwhile.
#
# Prints a table: bytes; messages per second of each stack; then the CPU time that a message takes of the
# three daemons together (which depends less on what else the machine does) and of the sending client, in
# microseconds. Needs root and a build (top_builddir, default: build).
set -u
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/nodes.sh"
if [ -z "${IN_BRIDGES-}" ]; then
    find_upstream && find_upstream 13 || exit 77
    exec "$bridges" "$0" "$@"
fi
seconds=3
rounds=1
client_class=()
while [ $# -gt 0 ]; do
    case $1 in
    --seconds) seconds=$2; shift 2 ;;
    --rounds) rounds=$2; shift 2 ;;
    --realtime) client_class=(chrt -r 10); shift ;;
    -*) sed -n 's/^#   //p' "$0" >&2; exit 2 ;;
    *) break ;;
    esac
done
sizes=("$@")
[ ${#sizes[@]} = 0 ] && sizes=(64 320 1600 8000 40000 200000 1000000)
make_work
cpg_speed=$(program tests/bench/cpg_speed)
daemons=()
for n in 1 2 3; do add_node $n || exit 1; done
head -c 256 /dev/urandom >"$work/key"
{
    printf 'totem {\n version: 2\n cluster_name: bench\n transport: knet\n'
    printf ' crypto_cipher: aes256\n crypto_hash: sha256\n keyfile: %s/key\n}\n' "$work"
    printf 'quorum {\n provider: corosync_votequorum\n}\nlogging {\n to_syslog: no\n}\nnodelist {\n'
    for n in 1 2 3; do
        printf ' node {\n  nodeid: %d\n  name: node%d\n  ring0_addr: 10.90.0.%d\n }\n' $n $n $n
    done
    printf '}\n'
} >"$work/conf"

# nodes_start ours|debian|debian13; $client has the words that give a program that stack's libraries
nodes_start() {
    local daemon
    case $1 in
    ours) daemon=$(program corosync/engine/corosync) client=() ;;
    debian) daemon=$debian12/corosync client=("$debian12/with-libraries") ;;
    debian13) daemon=$debian13/corosync client=("$debian13/with-libraries") ;;
    esac
    for n in 1 2 3; do
        on $n "$daemon" -f -c "$work/conf" >"$work/log$n" 2>&1 &
        daemons[n]=$!
    done
    within 10 prints '^Nodes: *3' on 1 "$(program tools/corosync-quorumtool)" && return 0
    echo "the $1 nodes formed no ring" >&2
    tail -n 3 "$work"/log? >&2
    return 1
}

nodes_stop() {
    for n in 1 2 3; do kill "$(daemon_pid $n)"; done
    wait "${daemons[@]}"
    sleep 1
}

# CPU time of the three daemons so far, in clock ticks
ticks() {
    for n in 1 2 3; do
        cat "/proc/$(daemon_pid $n)/stat"
    done | awk '{ sum += $14 + $15 } END { print sum }'
}

# measure ours|debian|debian13: a line "bytes messages/s MB/s messages client-us ticks" for each size
measure() {
    nodes_start "$1" || exit 1
    for n in 2 3; do
        on $n "${client_class[@]}" "${client[@]}" "$cpg_speed" 0 >/dev/null 2>&1 &
    done
    sleep 1
    for size in "${sizes[@]}"; do
        before=$(ticks)
        line=$(on 1 "${client_class[@]}" timeout 300 "${client[@]}" "$cpg_speed" "$seconds" "$size")
        [ -n "$line" ] && echo "$line $(($(ticks) - before))"
    done
    nodes_stop
}

for _ in $(seq "$rounds"); do
    for kind in debian debian13 ours; do
        measure $kind >"$work/measured" || exit 1
        sed "s/^/$kind /" "$work/measured"
    done
done >"$work/lines"
awk -v hz="$(getconf CLK_TCK)" '
    function ratio(a, b) { return b ? a / b : 0 }
    function rate(kind) { return ratio(messages[kind, size], seconds[kind, size]) }
    function daemons(kind) { return ratio(ticks[kind, size] * 1e6 / hz, messages[kind, size]) }
    function client(kind) { return ratio(cpu[kind, size], messages[kind, size]) }
    {
        if (!($2 in seen)) { seen[$2] = 1; order[++n] = $2 }
        messages[$1, $2] += $5
        seconds[$1, $2] += ratio($5, $3)
        cpu[$1, $2] += $6
        ticks[$1, $2] += $7
    }
    END {
        stacks = "   Quorate Debian 12 Debian 13"
        printf "%8s |%30s |%30s |%30s\n", "", "messages/s", "daemons, us", "client, us"
        printf "%8s |%s |%s |%s\n", "bytes", stacks, stacks, stacks
        for (i = 1; i <= n; i++) {
            size = order[i]
            printf "%8d | %9d %9d %9d | %9.1f %9.1f %9.1f | %9.1f %9.1f %9.1f\n",
                   size, rate("ours"), rate("debian"), rate("debian13"),
                   daemons("ours"), daemons("debian"), daemons("debian13"),
                   client("ours"), client("debian"), client("debian13")
        }
    }' "$work/lines"
