#!/usr/bin/env bash
# Every call of the client libraries gives the same with our libraries and Debian's,
# on our daemon and on Debian's.
set -u
. "$(dirname "$0")/../../lib/tap.sh"

# ---- beside a daemon ----
if [ "${1-}" = --beside ]; then
    work=$2 kind=$3
    for libraries in ours debian; do
        run=(timeout 240)
        [ $libraries = ours ] || run+=("$debian12/with-libraries")
        "${run[@]}" "$(program tests/interop/corosync/api_calls)" >"$work/$libraries-$kind" 2>&1
        echo "status $?" >>"$work/$libraries-$kind"
        # messages that no single fragment has room for
        "${run[@]}" "$(program tests/interop/corosync/cpg_traffic)" large 1 5 4000000 4001000 \
            >"$work/traffic" 2>&1 &&
            echo "$libraries-$kind" >>"$work/large" || note <"$work/traffic"
    done
    exit 0
fi

# ---- the test ----
find_upstream || skip_all "Debian's packages cannot be had"
can_isolate || skip_all "needs root and namespaces"
make_work
plan 5
for kind in ours debian; do
    "$here/../corosync_node.sh" $kind "$here/../one_node.conf" "$0" --beside "$work" $kind
done
grep -q '^status 0' "$work/debian-debian"
result "Debian's libraries, Debian's daemon: all calls return" || tail -n 3 "$work/debian-debian" | note
for pair in ours-debian debian-ours ours-ours; do
    check "${pair%-*} libraries, ${pair#*-} daemon: the same results" diff "$work/debian-debian" "$work/$pair"
done
[ "$(cat "$work/large")" = $'ours-ours\ndebian-ours\nours-debian\ndebian-debian' ]
result "messages of 4 MB arrive whole with every pair of them"
finish
