#!/usr/bin/env bash
# Runs one corosync daemon in network and mount namespaces of its own, then a command beside it.
#
#   corosync_node.sh ours|debian CONFIGURATION COMMAND [ARGUMENT...]
#
# The command finds the daemon's log in $NODE_DIR/log and its process id in $NODE_PID. The status is the
# command's; 77 when there can be no namespaces or Debian's daemon cannot be had; 1 after a report of
# the sanitizers.
set -u
tap_helper=yes
. "$(dirname "$0")/../lib/tap.sh"
if [ "${1-}" = --inside ]; then
    shift
    kind=$1 configuration=$2
    shift 2
    ip link set lo up
    mount -t tmpfs tmpfs /run && mount -t tmpfs tmpfs /dev/shm || exit 77
    export NODE_DIR=/run/node
    mkdir -p $NODE_DIR/state
    { cat "$configuration"; printf 'system {\n state_dir: %s/state\n}\n' $NODE_DIR; } >$NODE_DIR/corosync.conf
    if [ "$kind" = ours ]; then
        "$(program corosync/engine/corosync)" -f -c $NODE_DIR/corosync.conf >$NODE_DIR/log 2>&1 &
    else
        "$debian12/corosync" -f -c $NODE_DIR/corosync.conf >$NODE_DIR/log 2>&1 &
    fi
    export NODE_PID=$!
    if ! while_alive $NODE_PID 30 grep -qs 'ready to provide service' $NODE_DIR/log; then
        echo "# the $kind daemon did not start:"
        sed 's/^/#   /' $NODE_DIR/log
    fi
    "$@"
    status=$?
    kill $NODE_PID 2>/dev/null
    wait $NODE_PID
    if grep -haE -A40 'ERROR: [A-Za-z]*Sanitizer|runtime error:' $NODE_DIR/log* >$NODE_DIR/findings; then
        report "the sanitizers find nothing in the daemon" 1 "$(cat $NODE_DIR/findings)"
        status=1
    fi
    exit $status
fi
can_isolate && { [ "$1" = ours ] || find_upstream; } || exit 77
exec unshare -n -m --propagation private --kill-child -f -p --mount-proc bash "$0" --inside "$@"
