#!/usr/bin/env bash
# The stand-alone modes of the fencer and the attribute manager: they serve without a CIB manager, and join
# Corosync as those of Pacemaker 3.0 do. Speaks TAP.
set -u
here=$(cd "$(dirname "$0")" && pwd)
: "${top_builddir:?}"

if [ "${1-}" != --private ]; then
    bash "$here/../private.sh" bash "$0" --private
    status=$?
    [ $status = 77 ] || exit $status
    echo "1..0 # SKIP needs root and namespaces"
    exit 0
fi

PATH=$top_builddir:$top_builddir/tools:$top_builddir/stonithd:$top_builddir/corosync/engine:$PATH
n=0

# WHAT PATTERN COMMAND...: its output matches
prints() {
    local output

    n=$((n + 1))
    output=$(timeout 120 "${@:3}" 2>&1)
    if [[ $output =~ $2 ]]; then
        echo "ok $n - $1"
    else
        echo "not ok $n - $1"
        echo "# ${output//$'\n'/$'\n'# }"
    fi
}

# PROGRAM OPTION...: runs it until it has logged its start or has ended
start() {
    local log=$PRIVATE_DIR/log

    : >"$log"
    "$@" -l "$log" &
    daemon=$!
    for _ in $(seq 1200); do
        kill -0 $daemon 2>/dev/null && ! grep -q 'successfully started' "$log" || return 0
        sleep 0.1
    done
}

stop() {
    kill $daemon
    wait $daemon
    prints "$1 ends without an error" '^0$' echo $?
}

# WHAT HISTORY OPTION: the history after a fencing is empty without a cluster
fence() {
    start pacemaker-fenced "$3"
    stonith_admin -R power -a fence_dummy -o pcmk_host_list=birch -o "state=$PRIVATE_DIR/power"
    prints "$1 fences" 'code="0"' stonith_admin -F birch --output-as=xml
    prints "$1 has the history of that mode" "$2" stonith_admin -H birch --output-as=xml
    stop "$1"
}

cp "$here/../../../agents/fence/fence_dummy" /usr/sbin/
alone='count="0"'
member='delegate="ash"'
fence "without Corosync, the fencer with -s" "$alone" -s

mkdir -p /etc/corosync /var/lib/corosync
cat >/etc/corosync/corosync.conf <<END
totem {
    version: 2
    cluster_name: test
    transport: udpu
}
nodelist {
    node {
        ring0_addr: 127.0.0.1
        name: ash
        nodeid: 1
    }
}
END
corosync -f >"$PRIVATE_DIR/corosync" 2>&1 &
corosync=$!
for _ in $(seq 1200); do
    ! corosync-cpgtool >/dev/null 2>&1 || break
    sleep 0.1
done

fence "the fencer with -s" "$member" -s
fence "the fencer with -c" "$member" -c
fence "the fencer with --without-cluster" "$alone" --without-cluster

start pacemaker-attrd -s
attrd_updater -n load -U 3 --wait=cluster
prints "the attribute manager with -s keeps a value" 'host="ash" value="3"' attrd_updater -n load -Q
attrd_updater -n load -U 4 -N birch --wait=local
prints "and one of an unknown node" 'host="birch" value="4"' attrd_updater -n load -QA
attrd_updater -n load -D --wait=local
attrd_updater -R
prints "it deletes a value" 'host="ash" value=""' attrd_updater -n load -Q
prints "it does not try to write" '^0$' grep -c 'Cannot update\|CIB request' "$PRIVATE_DIR/log"
prints "a stray word does not spoil XML output" '^<pacemaker-result.*</pacemaker-result>$' \
    attrd_updater -n load -U 5 stray --output-as=xml
stop "the attribute manager"

kill $corosync
wait $corosync
echo "1..$n"
