#!/usr/bin/env bash
# A network for daemons that need no whole host. Nothing leaves it, and all its processes end with it.
#
#   bridges.sh COMMAND [ARGUMENT...]
#       runs the command in namespaces of its own, with the bridges br0 and br1; status 77 if it cannot
#   bridges.sh --node N
#       there: makes the namespaces of nodeN, prints its process id for nsenter -n -m -u, and keeps them until
#       it is killed. The node has 10.90.0.N on eth0 and 10.91.0.N on eth1; their other ends are legN.0 and
#       legN.1.
set -eu
case $1 in
--inside)
    ip link add br0 up type bridge && ip link add br1 up type bridge || exit 77
    IN_BRIDGES=yes exec "${@:2}"
    ;;
--node)
    : "${IN_BRIDGES:?a node needs the bridges}"
    # those of an earlier node with this number may not be gone yet
    printf 'link del leg%s\n' "$2.0" "$2.1" | ip -force -batch - 2>/dev/null || true
    exec unshare -n -m -u --propagation private bash "$0" --in-node "$2"
    ;;
--in-node)
    for folder in /run /dev/shm /var/lib; do mount -t tmpfs tmpfs $folder; done
    mkdir /var/lib/corosync
    hostname "node$2"
    for link in 0 1; do
        echo "link add leg$2.$link up master br$link type veth peer name eth$link netns $$"
    done | nsenter -t $PPID -n ip -batch -
    printf '%s\n' "addr add 10.90.0.$2/24 dev eth0" "addr add 10.91.0.$2/24 dev eth1" \
        "link set "{lo,eth0,eth1}" up" | ip -batch -
    echo $$
    exec sleep infinity
    ;;
*)
    isolate=(unshare -n -m -p -f --mount-proc --propagation private --kill-child)
    "${isolate[@]}" true 2>/dev/null || exit 77
    exec "${isolate[@]}" bash "$0" --inside "$@"
    ;;
esac
