#!/usr/bin/env bash
# Two nodes that fence on each other's behalf: two of ours, and one of ours with one of Debian's either way,
# do what two of Debian's do. The nodes are network namespaces with Debian's corosync.
set -u
. "$(dirname "$0")/../../lib/tap.sh"

# ---- one node ----
if [ "${1-}" = --node ]; then
    n=$2 kind=$3 shared=$PRIVATE_DIR
    for folder in /run /dev/shm /var/lib/corosync /var/log /etc/corosync; do
        mkdir -p $folder
        mount -t tmpfs tmpfs $folder
    done
    mkdir -p /var/log/pacemaker
    cat >/etc/corosync/corosync.conf <<END
totem {
    version: 2
    cluster_name: test
    transport: udpu
}
nodelist {
    node {
        ring0_addr: 10.9.0.1
        name: n1
        nodeid: 1
    }
    node {
        ring0_addr: 10.9.0.2
        name: n2
        nodeid: 2
    }
}
quorum {
    provider: corosync_votequorum
    two_node: 1
}
logging {
    to_stderr: yes
    to_syslog: no
}
END
    run() {
        echo "> $*"
        timeout 240 "$debian12/stonith_admin" "$@" 2>&1
        echo "= $?"
    }
    together() {
        touch "$shared/sync.$n.$1"
        within 60 test -e "$shared/sync.$((3 - n)).$1" || echo "the other node did not come to '$1'"
    }
    "$debian12/corosync" -f >"$shared/corosync$n" 2>&1 &
    corosync=$!
    within 30 grep -qs 'Members\[2\]: 1 2' "$shared/corosync$n"
    if [ "$kind" = ours ]; then
        "$(program stonithd/pacemaker-fenced)" -c >/dev/null 2>&1 &
    else
        "$debian12/pacemaker-fenced" -c >/dev/null 2>&1 &
    fi
    fencer=$!
    within 15 prints '^= 0' run -L
    both_joined() {
        [ "$("$debian12/corosync-cpgtool" | grep -A3 '^stonith-ng' | grep -c '10[.]9[.]0[.]')" = 2 ]
    }
    within 15 both_joined
    together start
    sleep 1
    . "$here/fencer_peers_commands.sh"
    together end
    kill -9 $fencer $corosync
    exit 0
fi

# ---- both ----
if [ "${1-}" = --pair ]; then
    cp "$top_srcdir/agents/fence/fence_dummy" /usr/sbin/
    ip netns add n1 && ip netns add n2 || exit 77
    ip link add v1 netns n1 type veth peer name v2 netns n2 || exit 77
    for n in 1 2; do
        ip -n n$n addr add 10.9.0.$n/24 dev v$n
        ip -n n$n link set lo up
        ip -n n$n link set v$n up
    done
    for n in 1 2; do
        kind=$2
        [ $n = 1 ] || kind=$3
        ip netns exec n$n unshare -m --propagation private \
            bash "$0" --node $n "$kind" >"$PRIVATE_DIR/node$n" 2>&1 &
    done
    wait
    for n in 1 2; do
        sed "s/^> /> n$n: /" "$PRIVATE_DIR/node$n"
        echo "> n$n: (what agents were asked)"
        cat "$PRIVATE_DIR/agents$n"
    done
    exit 0
fi

find_upstream || skip_all "Debian's packages cannot be had"
"$here/../private.sh" true || skip_all "needs root and namespaces"
make_work
pairs=("debian debian" "ours ours" "ours debian" "debian ours")
for pair in "${pairs[@]}"; do
    in_background timeout 800 "$here/../private.sh" bash "$0" --pair $pair \
        >"$work/${pair/ /-}.raw" 2>&1
done
wait
for pair in "${pairs[@]}"; do
    sed -E "/^generic plugin load failed/d
            s/(stonith_admin|pacemaker-fenced)\.[0-9]+/\1.PID/; s/'20[^']*'/'TIME'/
            s/ \(fence_dummy: [a-z]+ of [^ ]* fails as configured\)//
            s/(last fenced at:) .*/\1 TIME/" \
        "$work/${pair/ /-}.raw" >"$work/${pair/ /-}"
done

run_python - "$work" <<'END'
import sys

import transcripts
from lib import tap

def read(pair):     # events of the same second come in no certain order
    return transcripts.read(sys.argv[1] + "/" + pair, unordered=("-H",))

reference = read("debian-debian")
tap.plan(3 * len(reference) + 2)
# only Quorate reports the agent's error line, which is left out of the comparison below
raw = read("debian-ours.raw")
tap.report("upstream's fencer and tool pass on the agent's error line",
           "fails as configured" in "".join(raw.get("n1: -F y3 -t 30", [])))
short = [l for l in raw.get("n2: (Quorate's short history)", []) if "y3" in l]
tap.report("the short history has the failure, on standard error only",
           len(short) == 1 and short[0].startswith("err: ") and "fails as configured" in short[0])
for pair in ("ours-ours", "ours-debian", "debian-ours"):
    transcripts.compare(pair + ": ", read(pair), reference)
sys.exit(tap.finish())
END
