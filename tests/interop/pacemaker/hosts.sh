# shellcheck shell=bash
# The hosts of lib/hosts/by_hand.py for a shell test, which sources this after tap.sh.

# beside_hosts NAME LAB STACKS ARGUMENT...: calls the test again with the arguments, beside new hosts. The
# options in $lab_options go to the lab.
beside_hosts() {
    local status
    run_python -m lib.hosts.by_hand "$2" --stacks "$3" "${lab_options[@]}" -- bash "$0" "${@:4}"
    status=$?
    case $status in
    0) ;;
    77) skip "$1" "needs root" ;;
    *) report "$1: the hosts could not be set up (status $status)" 1 ;;
    esac
}
lab_options=("$@")

# on ID PROGRAM [ARGUMENT...]: on a host, for at most a minute
on() {
    local words=ON$1
    ${!words} timeout 60 "${@:2}" </dev/null
}

# started ID: corosync and pacemaker, without waiting for a cluster
started() {
    on "$1" setsid -f corosync -f >/dev/null 2>&1
    within 30 quietly on "$1" corosync-cmapctl totem.version
    on "$1" setsid -f pacemakerd >/dev/null 2>&1
}
