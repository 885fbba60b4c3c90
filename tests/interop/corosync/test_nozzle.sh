#!/usr/bin/env bash
# The nozzle device of three nodes, each in network namespaces of its own, joined by a bridge: two of ours and
# one of Debian's carry Ethernet frames for each other; scripts, reload and bad values on one node, equal to
# Debian's.
set -u
. "$(dirname "$0")/../../lib/tap.sh"
. "$(dirname "$0")/../../lib/nodes.sh"

# ---- one node alone: what a row of configurations leads to ----
if [ "${1-}" = --alone ]; then
    kind=$2 states=$3 shown=0
    reload() {
        if [ "$kind" = ours ]; then
            "$(program tools/corosync-cfgtool)" -R
        else
            "$debian12/corosync-cfgtool" -R
        fi
    } >/dev/null
    state() {
        ip -o link show type tun 2>/dev/null |
            sed -E 's/^[0-9]+: ([a-z0-9]+): <[^>]*UP[^>]*>.*ether ([0-9a-f:]+).*/\1 up \2/'
        ip -o -4 addr show scope global | awk '{print $2, $4}'
        ip -o -6 addr show scope global | awk '{print $2, $4}'
        cat $NODE_DIR/scripts
    }
    is_as_debian() { [ ! -e "$states.$shown" ] || state | cmp -s - "$states.$shown"; }
    # On a busy machine, Quorate answers a reload before its thread for libknet has finished.
    show() {
        echo "== $1"
        shown=$((shown + 1))
        if [ "$kind" = ours ]; then
            within 15 is_as_debian
            state
        else
            state | tee "$states.$shown"
        fi
        : >$NODE_DIR/scripts
    }
    # what the daemon says of devices; a thread writes it, so it comes some time after a reload
    messages() {
        sed -nE 's/.*\[(TOTEM|CFG) *\] (.*ozzle.*|Opened .noz.*|Config reload requested.*) *$/\2/p' \
            $NODE_DIR/log |
            sed -E 's/ on fd [0-9]+//' | grep -vE 'not changed|exec |Debian'
    }
    for step in pre-up up down post-down; do
        mkdir -p $NODE_DIR/updown.d/$step.d
        echo "[ \$(ip -o link show noz0 | grep -c '[<,]UP') = 1 ] && up=up" \
            "; echo script $step \$up >>$NODE_DIR/scripts" |
            sed '1i #!/bin/sh' >$NODE_DIR/updown.d/$step.d/noz0
        chmod +x $NODE_DIR/updown.d/$step.d/noz0
    done
    reloads=0
    : >$NODE_DIR/scripts
    within 15 quietly ip link show noz0
    show start
    for change in 's/192.168.77.0/192.168.78.0/' 's/192.168.78.0/192.168.78.0/' \
        's/ipprefix: 24/ipprefix: 31/' \
        's/ipprefix: 31/ipprefix: 10/' 's/ipaddr: .*/ipaddr: fd00:1::/' 's/ipprefix: 10/ipprefix: 64/' \
        's/ipprefix: 64/ipprefix: 65/' 's/ipprefix: 65/ipprefix: 60\nmacaddr: 02:00:00:00:00:00/' \
        's/02:00:00:00:00:00/02:00/' '/macaddr/d' 's/ipaddr: .*/ipaddr: nonsense/' '/ipaddr/d' \
        '/^nozzle/,/^}/d'; do
        sed -i "$change" $NODE_DIR/corosync.conf
        reload
        reloads=$((reloads + 1))
        show "$change"
    done
    reload
    all_logged() { [ "$(messages | grep -c 'Config reload')" -gt $reloads ]; }
    within 15 all_logged
    messages
    exit 0
fi

# ---- three nodes ----
configuration() {
    sed -n '/^totem/,/^}/p' "$here/../one_node.conf" |
        sed 's/version: 2/version: 2\ncrypto_cipher: aes256\ncrypto_hash: sha256/'
    echo 'nodelist {'
    for n in 1 2 3; do
        printf 'node {\n ring0_addr: 10.90.0.%d\n name: node%d\n nodeid: %d\n}\n' $n $n $n
    done
    printf '}\nquorum {\n provider: corosync_votequorum\n}\nlogging {\n to_stderr: yes\n to_syslog: no\n}\n'
    printf 'nozzle {\n name: noz0\n ipaddr: 192.168.77.0\n ipprefix: 24\n}\n'
}
start_node() { # node kind
    local daemon
    if [ "$2" = ours ]; then daemon=$(program corosync/engine/corosync); else daemon=$debian12/corosync; fi
    add_node "$1"
    on "$1" "$daemon" -f -c "$work/three.conf" >"$work/log$1" 2>&1 &
}
# fetch FROM ADDRESS: node FROM reads the marker that the server at ADDRESS gives
server='import socket,sys
s = socket.socket()
s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
s.bind((sys.argv[1], 999))
s.listen()
print("ready", flush=True)
while True:
    c, _ = s.accept(); c.sendall(b"x" * 300000 + sys.argv[1].encode()); c.close()'
client='import socket,sys
s=socket.create_connection((sys.argv[1], 999), timeout=60); d=b""
while True:
    b=s.recv(65536)
    if not b: break
    d+=b
sys.exit(0 if d == b"x" * 300000 + sys.argv[1].encode() else 1)'
if [ "${1-}" = --three ]; then
    work=$2
    head -c 256 /dev/urandom >"$work/key"
    configuration | sed "s|crypto_hash: sha256|&\nkeyfile: $work/key|" >"$work/three.conf"
    start_node 1 ours
    start_node 2 ours
    start_node 3 "$3"
    for n in 1 2 3; do
        within 15 prints 192.168.77 on $n ip -o -4 addr show noz0
        on $n python3 -c "$server" 192.168.77.$n >"$work/serves$n" &
    done
    for n in 1 2 3; do
        within 15 grep -q 'Members\[3\]' "$work/log$n" && within 15 test -s "$work/serves$n"
    done
    for pair in "1 2" "2 1" "1 3" "3 1" "3 2"; do
        set -- $pair
        check "node $1 reads 300 kB from node $2 through the device" \
            on "$1" timeout 100 python3 -c "$client" "192.168.77.$2" || tail -3 "$work/log$1" | note
    done
    exit 0
fi

can_isolate && unshare -n ip tuntap add dev tap0 mode tap 2>/dev/null || skip_all "no tap devices here"
prints ' nozzle ' "$(program corosync/engine/corosync)" -v || skip_all "built without libnozzle"
make_work
{
    cat "$here/../one_node.conf"
    printf 'nozzle {\n name: noz0\n ipaddr: 192.168.77.0\n ipprefix: 24\n}\n'
} >"$work/conf"
other=debian
find_upstream || other=ours
for kind in debian ours; do
    "$here/../corosync_node.sh" $kind "$work/conf" "$0" --alone $kind "$work/state" \
        >"$work/alone.$kind" 2>"$work/stderr.$kind"
done
if [ $other = ours ]; then
    skip "what devices come of configurations" "Debian's daemon is not here"
else
    grep -q 'noz0 up' "$work/alone.ours" && cmp -s "$work/alone.ours" "$work/alone.debian"
    result "14 configurations: devices, addresses, scripts and messages as Debian's" ||
        diff "$work/alone.debian" "$work/alone.ours" | note
fi
part "$bridges" "$0" --three "$work" $other
join_parts
finish
