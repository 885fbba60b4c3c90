#!/usr/bin/env bash
# The stand-alone modes of the fencer and the attribute manager: they serve without a CIB manager, and join
# Corosync as those of Pacemaker 3.0 do. Speaks TAP.
set -u
. "$(dirname "$0")/../../lib/tap.sh"

continue_in "$here/../private.sh"

PATH=$top_builddir:$top_builddir/tools:$top_builddir/stonithd:$top_builddir/corosync/engine:$PATH

# WHAT PATTERN COMMAND...: its output matches
says() {
    local output

    output=$(timeout 120 "${@:3}" 2>&1)
    [[ $output =~ $2 ]]
    report "$1" $? "$output"
}

# PROGRAM OPTION...: runs it until it has logged its start or has ended
start() {
    local log=$PRIVATE_DIR/log

    : >"$log"
    "$@" -l "$log" &
    daemon=$!
    while_alive $daemon 30 grep -q 'successfully started' "$log"
}

stop() {
    kill $daemon
    wait $daemon
    says "$1 ends without an error" '^0$' echo $?
}

# WHAT HISTORY OPTION: the history after a fencing is empty without a cluster
fence() {
    start pacemaker-fenced "$3"
    stonith_admin -R power -a fence_dummy -o pcmk_host_list=birch -o "state=$PRIVATE_DIR/power"
    says "$1 fences" 'code="0"' stonith_admin -F birch --output-as=xml
    says "$1 has the history of that mode" "$2" stonith_admin -H birch --output-as=xml
    says "$1 is reached despite CIB_file" 'ignores CIB_file' env CIB_file=copy stonith_admin -D power
    stop "$1"
}

cp "$top_srcdir/agents/fence/fence_dummy" /usr/sbin/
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
within 30 quietly corosync-cpgtool

fence "the fencer with -s" "$member" -s
fence "the fencer with -c" "$member" -c
fence "the fencer with --without-cluster" "$alone" --without-cluster

start pacemaker-attrd -s
attrd_updater -n load -U 3 --wait=cluster
says "the attribute manager with -s keeps a value" 'host="ash" value="3"' attrd_updater -n load -Q
attrd_updater -n load -U 4 -N birch --wait=local
says "and one of an unknown node" 'host="birch" value="4"' attrd_updater -n load -QA
attrd_updater -n load -D --wait=local
attrd_updater -R
says "it deletes a value" 'host="ash" value=""' attrd_updater -n load -Q
says "it does not try to write" '^0$' grep -c 'Cannot update\|CIB request' "$PRIVATE_DIR/log"
says "a stray word does not spoil XML output" '^<pacemaker-result.*</pacemaker-result>$' \
    attrd_updater -n load -U 5 stray --output-as=xml
says "an update warns of CIB_file" 'ignores CIB_file' env CIB_file=copy attrd_updater -n load -U 6
says "a query does not" '^name=[^:]*value="6"$' env CIB_file=copy attrd_updater -n load -Q
stop "the attribute manager"

kill $corosync
wait $corosync
finish
