#!/usr/bin/env bash
# The daemon as a process: exit statuses, damaged configuration, lock file, signals, flight recorder, rights
# of local clients, damaged requests.
set -u
. "$(dirname "$0")/../../lib/tap.sh"
corosync=$(program corosync/engine/corosync)
cmapctl=$(program tools/corosync-cmapctl) cfgtool=$(program tools/corosync-cfgtool)

cmapctl() { "$cmapctl" "$@"; }
value() { [ "$(cmapctl -g "$1")" = "$1 $2" ]; }

# start_second OPTION...: another daemon, with its process id in $second. Its log is emptied first: the child
# would do that only when it gets to run, and until then the lines of the daemon before would be found.
start_second() {
    : >$NODE_DIR/log2
    "$corosync" -f "$@" >>$NODE_DIR/log2 2>&1 &
    second=$!
}

# ---- beside the daemon ----
if [ "${1-}" = --beside ]; then
    # he may pass through the folders above this tree, which may be root's alone
    cmapctl_of_stranger() {
        setpriv --reuid 65534 --regid 65534 --clear-groups --inh-caps +dac_read_search \
            --ambient-caps +dac_read_search "$cmapctl" "$@"
    }
    pid=$(cat /run/corosync.pid)

    kill -0 "$pid"
    result "the lock file holds the daemon's process id"
    "$corosync" -f -c $NODE_DIR/corosync.conf >$NODE_DIR/second 2>&1
    [ $? = 18 ] && grep -q 'Another Corosync instance is already running.' $NODE_DIR/second
    result "a second daemon exits with status 18"
    timeout 300 "$top_builddir/tests/interop/corosync/ipc_damage" 15 && kill -0 "$pid"
    result "damaged requests do no harm"
    timeout 300 "$(program tests/interop/corosync/cpg_slow)" 500 &&
        grep -q 'slowing down the ring' $NODE_DIR/log
    result "a client that reads slowly slows the senders and gets every message"
    timeout 300 "$(program tests/interop/corosync/client_signals)" >$NODE_DIR/signals
    result "signals do not interrupt a client that connects" || sed 's/^/#   /' $NODE_DIR/signals
    kill -USR2 "$pid" && sleep 0.3 && kill -0 "$pid"
    result "USR2 writes the state and nothing else"
    cmapctl -s runtime.blackbox.dump_flight_data str now && [ -s $NODE_DIR/state/fdata ] &&
        [ -L $NODE_DIR/state/fdata ]
    result "the flight recorder is written when the request returns"
    if [ -n "$debian12" ]; then
        sed "s|[^ (]*/corosync-cmapctl|$cmapctl|" \
            "$top_builddir/tools/corosync/corosync-blackbox" >$NODE_DIR/corosync-blackbox
        PATH=$debian12:$PATH sh $NODE_DIR/corosync-blackbox 2>&1 | grep -q 'ready to provide service'
        result "corosync-blackbox prints it from the daemon's folder"
    fi
    # the address sanitizer keeps freed memory, and locks none
    if ! grep -q libasan "/proc/$pid/maps"; then
        [ "$(sed -n 's/^VmHWM:[^0-9]*\([0-9]*\) kB/\1/p' "/proc/$pid/status")" -lt 300000 ]
        result "the slow client's messages have not filled the memory"
        # program and libraries of the ring, all of their pages, whether they were used yet or not
        awk '/^[0-9a-f]+-/ { ring = $2 ~ /x/ && $6 ~ /\/(lt-)?corosync$|\/lib(knet|qb)\.so/; found += ring }
            ring && $1 == "Size:" { size = $2 } ring && $1 == "Rss:" && $2 != size { missing = 1 }
            ring && $1 == "VmFlags:" && !/ lo / { missing = 1 }
            END { exit found < 3 || missing }' "/proc/$pid/smaps"
        result "what the ring needs is in memory and locked"
    fi
    chmod 755 $NODE_DIR
    refused=0
    for _ in 1 2 3; do
        cmapctl_of_stranger >/dev/null 2>&1 || refused=$((refused + 1))
    done
    [ $refused = 3 ] && [ "$(grep -c 'Denied connection attempt from 65534:65534' $NODE_DIR/log)" = 1 ]
    result "a stranger is refused, and told in the log once"
    cmapctl -s uidgid.gid.65534 u8 1 && cmapctl_of_stranger -g totem.version >/dev/null
    result "a group that was let in is not"
    cmapctl -s totem.token u32 5000 && [ "$(cmapctl -g runtime.config.totem.consensus)" = \
        "runtime.config.totem.consensus (u32) = 6000" ]
    result "a new token time takes effect at once"
    cmapctl -s totem.token u32 1 && [ "$(cmapctl -g runtime.config.totem.token)" = \
        "runtime.config.totem.token (u32) = 5000" ] && grep -q 'may not be less than' $NODE_DIR/log
    result "an impossible one does not"
    cp $NODE_DIR/corosync.conf $NODE_DIR/good.conf
    sed -i 's/to_syslog: no/to_syslog: no\n    debug: perhaps/; s/version: 2/&\n    token: 7000/' \
        $NODE_DIR/corosync.conf
    "$cfgtool" -R >/dev/null 2>&1 &&
        within 15 grep -q 'Logging goes on as before: unknown value for debug' $NODE_DIR/log &&
        [ "$(cmapctl -g runtime.config.totem.token)" = "runtime.config.totem.token (u32) = 7000" ]
    result "a reload with a fault in the logging section applies the rest"
    cp $NODE_DIR/good.conf $NODE_DIR/corosync.conf
    ! cmapctl -s nodelist.node.0.name str x 2>/dev/null && ! cmapctl -s totem.transport str udpu 2>/dev/null
    result "read-only keys are"
    before=$(cmapctl -m stats -g stats.srp.gather_entered | sed 's/.* = //')
    cmapctl -s runtime.force_gather str yes
    formed() {
        [ "$(cmapctl -m stats -g stats.srp.gather_entered | sed 's/.* = //')" -gt "$before" ] &&
            value runtime.force_gather "(str) = no"
    }
    within 8 formed
    result "the ring can be told to form again"
    kill -TERM "$pid"
    within 15 ended "$pid"
    [ ! -e /run/corosync.pid ] && grep -q 'Corosync Cluster Engine exiting normally' $NODE_DIR/log &&
        [ "$(stat -c %s $NODE_DIR/state/ringid_1)" = 8 ]
    result "TERM ends it in order"
    exit 0
fi

# ---- beside a daemon with things it cannot have ----
if [ "${1-}" = --odd ]; then
    grep -q "$2 (resources.watchdog_device) is not a watchdog" $NODE_DIR/log &&
        kill -0 "$(cat /run/corosync.pid)"
    result "a file that is no watchdog is refused"
    value resources.watchdog_timeout "(u32) = 30" &&
        value resources.system.memory_used.poll_period "(u64) = 1000" &&
        value resources.system.load_15min.poll_period "(u64) = 3000" &&
        grep -q 'Value 1 of resources.system.load_15min.poll_period is not in the range' $NODE_DIR/log
    result "times of the watchdog and of monitors are those of the file"
    sed -i 's/watchdog_timeout: 30/watchdog_timeout: 40/; s/poll_period: 1000/poll_period: 2000/' \
        $NODE_DIR/corosync.conf
    "$cfgtool" -R >/dev/null && value resources.watchdog_timeout "(u32) = 40" &&
        value resources.system.memory_used.poll_period "(u64) = 2000"
    result "they follow a reload"
    exit 0
fi

# ---- a daemon that dies, and comes back while its state folder cannot be written ----
if [ "${1-}" = --crash ]; then
    ring_seq() { cmapctl -m stats -g stats.srp.operational_entered | sed 's/.* = //'; }
    ring_formed_again() { [ "$(ring_seq)" -gt "$before" ]; }

    # buffers of a client whose daemon died, of another server, and of a daemon with the same id elsewhere
    old=$(cat /run/corosync.pid)
    for folder in "$old-1-20-aaaaaa/cpg" "$old-1-20-bbbbbb/cib_rw" "$old-1-20-cccccc/cmap"; do
        mkdir "/dev/shm/qb-${folder%/*}"
        truncate -s 8192 "/dev/shm/qb-${folder%/*}/qb-request-${folder#*/}-data"
    done
    exec 9<>"/dev/shm/qb-$old-1-20-cccccc/qb-request-cmap-data"
    kill -KILL "$old"
    within 3 ended "$old"
    [ -e "/dev/shm/qb-corosync-$old-blackbox-data" ]
    result "a daemon that is killed leaves its flight recorder"
    mount --bind $NODE_DIR/state $NODE_DIR/state
    mount -o remount,bind,ro $NODE_DIR/state
    start_second -c $NODE_DIR/corosync.conf
    within 15 grep -q 'ready to provide service' $NODE_DIR/log2
    result "the next one starts with a state folder that cannot be written" || sed 's/^/#   /' $NODE_DIR/log2
    [ ! -e "/dev/shm/qb-corosync-$old-blackbox-data" ] && [ ! -e "/dev/shm/qb-$old-1-20-aaaaaa" ]
    result "it removes what the dead one left in /dev/shm"
    [ -e "/dev/shm/qb-$old-1-20-bbbbbb/qb-request-cib_rw-data" ] &&
        [ -e "/dev/shm/qb-$old-1-20-cccccc/qb-request-cmap-data" ]
    result "but neither files of others nor any in use"
    before=$(ring_seq)
    cmapctl -s runtime.force_gather str yes
    within 8 ring_formed_again && kill -0 $second
    result "a new ring forms though its number cannot be stored"
    [ "$(grep -c 'store new ring id' $NODE_DIR/log2)" = 1 ] && [ "$(od -An -tu8 /run/corosync.ringid_1)" -gt \
        "$(od -An -tu8 $NODE_DIR/state/ringid_1)" ]
    result "the number is kept elsewhere, and that is logged once"
    kill $second
    wait $second
    exit 0
fi

# ---- reloads and a start while the name server does not answer ----
if [ "${1-}" = --names ]; then
    reload() { timeout 60 "$cfgtool" -R >$NODE_DIR/reload 2>&1; }
    rename() { sed -i "s/[a-z]*\.test/$1/" $NODE_DIR/corosync.conf; }
    echo '127.0.0.1 localhost' >/etc/hosts
    python3 "$here/name_server.py" $NODE_DIR/answer >$NODE_DIR/server &
    server=$!
    within 15 test -s $NODE_DIR/server
    sed -i 's/version: 2/&\n    token: 7000/' $NODE_DIR/corosync.conf
    # without care it would wait for two and a half minutes
    reload && value totem.token "(u32) = 7000" &&
        grep -q 'keep the addresses they have: other.test' $NODE_DIR/log
    result "a reload does not wait for a name server that is silent"

    rename slow.test
    reload &
    tool=$!
    within 15 value runtime.reload.1 "(str) = resolving" &&
        value nodelist.node.0.ring0_addr "(str) = other.test"
    result "the ring goes on while a reload waits for a new name"
    touch $NODE_DIR/answer
    wait $tool && value nodelist.node.0.ring0_addr "(str) = slow.test"
    result "the reload succeeds when the name server answers"

    kill $server
    wait $server
    rename third.test
    ! reload && grep -q "failed to parse node address 'third.test'" $NODE_DIR/log &&
        grep -q 'Node 1 cannot resolve a host name' $NODE_DIR/reload &&
        value nodelist.node.0.ring0_addr "(str) = slow.test"
    result "a node whose name is not known is refused"
    echo '127.0.0.2 third.test' >>/etc/hosts
    reload && value nodelist.node.0.ring0_addr "(str) = third.test"
    result "the next reload succeeds when the name is known"
    rename late.test
    sed -i 's/version: 2/&\ntokn: 1/' $NODE_DIR/corosync.conf
    reload
    within 15 grep -q "'tokn' is unknown" $NODE_DIR/log
    result "a reload names a misspelt key"
    within 15 grep -q 'No other node has joined.*port 5405.*mcastport' $NODE_DIR/log
    result "a node that stays alone names its port"

    kill "$NODE_PID"
    within 15 test ! -e /run/corosync.pid
    timeout 30 "$corosync" -t -c $NODE_DIR/corosync.conf >$NODE_DIR/log2 2>&1
    [ $? = 8 ]
    result "a test of the file does not wait for a name"
    start_second -c $NODE_DIR/corosync.conf
    # [name-at-start]
    within 15 grep -q "Cannot resolve the name 'late.test'" $NODE_DIR/log2 &&
        echo '127.0.0.2 late.test' >>/etc/hosts &&
        within 15 grep -q 'ready to provide service' $NODE_DIR/log2 && ! grep -q bindnetaddr $NODE_DIR/log2
    result "a start does"
    kill $second
    wait $second
    exit 0
fi

# ---- a second daemon with its own lock file, state folder and class of service ----
if [ "${1-}" = --second ]; then
    kill "$NODE_PID"
    within 15 test ! -e /run/corosync.pid
    mkdir /run/other
    for transport in knet udpu; do
        sed "s/knet/$transport\nip_dscp: af41\ntoken: 1000/
            s/nodelist {/&\nnode {\nring0_addr: 127.0.0.2\nnodeid: 2\n}/" "$here/../one_node.conf" >/run/conf
        STATE_DIRECTORY=/run/other start_second -c /run/conf -l /run/other.pid
        within 15 grep -q 'ready to provide service' $NODE_DIR/log2 &&
            [ "$(cat /run/other.pid)" = $second ] && [ ! -e /run/corosync.pid ] && rm /run/other/ringid_1
        result "$transport: -l and STATE_DIRECTORY"
        ss -Huan --tos src 127.0.0.1 >/run/sockets
        grep -q 'tos:0x88' /run/sockets && ! grep -v 'tos:0x88' /run/sockets
        result "$transport: ip_dscp"
        kill $second
        wait $second
    done
    # The error shows that the limit was not tried: too low a limit would give "Cannot allocate memory".
    if ! grep -q libasan "$corosync"; then
        STATE_DIRECTORY=/run/other prlimit --memlock=65536 setpriv --bounding-set -ipc_lock,-sys_resource \
            "$corosync" -f -c /run/conf >$NODE_DIR/log3 2>&1 &
        second=$!
        within 15 grep -qs 'ready to provide service' $NODE_DIR/log3 &&
            grep -q 'Could not lock memory.*not permitted.*RLIMIT_MEMLOCK' $NODE_DIR/log3 &&
            grep -q '^VmLck:\s*0 kB' /proc/$second/status
        result "under a limit that binds, no memory is locked"
        kill $second
        wait $second
    fi
    exit 0
fi

# ---- a client that reads nothing; only the sanitizers see it if the daemon then uses freed memory ----
if [ "${1-}" = --idle ]; then
    cpg_slow=$(program tests/interop/corosync/cpg_slow)
    is_dropped() {
        "$cmapctl" -m stats stats.ipcs. >/run/clients &&
            grep -q "\.$sender\." /run/clients && ! grep -q "\.$idle\." /run/clients
    }
    kill "$NODE_PID"
    within 15 test ! -e /run/corosync.pid
    corosync=$(program tests/interop/corosync/small_corosync) start_second -c $NODE_DIR/corosync.conf
    within 15 grep -q 'ready to provide service' $NODE_DIR/log2
    "$cpg_slow" 0 idle >/run/idle &
    idle=$!
    within 15 test -s /run/idle
    "$cpg_slow" 300 send &
    sender=$!
    within 75 grep -q 'does not read its events' $NODE_DIR/log2 && within 3 is_dropped
    result "a client that reads nothing is dropped, and the others are served"
    kill $idle $sender $second
    wait
    exit 0
fi

# ---- a log file that takes nothing: a full pipe ----
if [ "${1-}" = --logs ]; then
    cmapctl() { timeout 20 "$cmapctl" "$@"; }
    cause_a_line() { cmapctl -s totem.token u32 "$1"; }
    # [stuck-log]
    mkfifo /run/stuck && exec 3<>/run/stuck
    dd if=/dev/zero of=/run/stuck bs=1 oflag=nonblock 2>/dev/null
    cmapctl -s logging.logfile str /run/stuck && cmapctl -s logging.to_logfile str yes &&
        cause_a_line 1 && cause_a_line 2 && cause_a_line 3 && cmapctl -g totem.version >/dev/null
    result "a log that takes nothing does not stop the daemon"
    cat <&3 >/run/late &
    reader=$!
    within 15 grep -aq '(3 ms) may not be less than' /run/late
    result "it gets the lines later"
    rm /run/stuck && "$cfgtool" -L >/dev/null && cause_a_line 4 &&
        within 15 grep -q " \[$NODE_PID\] .* corosync error   \[[A-Z ]*\] .*(4 ms) may not be" /run/stuck
    result "log files are opened again on request"
    kill $reader
    exit 0
fi

# ---- configuration only ----
make_work
# damaged STATUS TEXT SED: the example with a change is refused with this status and text
damaged() {
    sed "$3" "$here/../one_node.conf" >"$work/conf"
    printf 'system {\n state_dir: %s\n}\n' "$work" >>"$work/conf"
    output=$("$corosync" -t -c "$work/conf" 2>&1)
    status=$?
    [ $status = "$1" ] && [[ $output == *"$2"* ]]
    report "$2" $? "status $status: $output"
}
damaged 0 "Corosync Cluster Engine exiting normally" "s/name: node1/name: $(uname -n)/"
other_nodes='node {\nring0_addr: 127.0.0.2\nnodeid: 2\n}\nnode {\nring0_addr: 127.0.0.3\nnodeid: 3\n}'
damaged 0 "Set quorum.expected_votes to 4." "s/name: node1/name: $(uname -n)/; s/nodelist {/&\n$other_nodes/
    s/provider:.*/&\ndevice {\nmodel: net\nvotes: 1\n}/"
damaged 0 "quorum.two_node is ignored because the nodelist has 3 nodes" \
    "s/name: node1/name: $(uname -n)/; s/nodelist {/&\n$other_nodes/; s/provider:.*/&\ntwo_node: 1/"
damaged 8 "Unexpected closing brace" '1i }'
damaged 8 "Value of key \"totem.version\" must be an integer from 0 to 4294967295, not \"two\"" \
    's/version: 2/version: two/'
damaged 8 "This totem parser can only parse version 2 configurations." 's/version: 2/version: 3/'
damaged 8 "Invalid transport type: set totem.transport to knet, udpu or udp" 's/knet/pigeon/'
damaged 8 "Could not open $work/nokey: No such file or directory" \
    "s|version: 2|version: 2\ncrypto_cipher: aes256\ncrypto_hash: sha256\nkeyfile: $work/nokey|"
head -c 100 /dev/zero >"$work/short"
damaged 8 "Could only read 800 bits of minimum 1024 bits from $work/short." \
    "s|version: 2|version: 2\ncrypto_cipher: aes256\ncrypto_hash: sha256\nkeyfile: $work/short|"
damaged 8 "Knet requires an explicit nodeid for the local node" '/nodeid/d'
damaged 7 "parse error in config: unknown value for debug." 's/to_syslog: no/to_syslog: no\ndebug: perhaps/'
damaged 7 "Can't open logfile '$work/no/such' for reason: No such file or directory (2)" \
    "s|to_syslog: no|to_syslog: no\nlogfile: $work/no/such|"

# ---- running ----
if ! can_isolate; then
    skip "the running daemon" "needs root and namespaces"
    finish
fi
find_upstream || export debian12=
# beside CONFIGURATION ARGUMENT...: this script again, beside a daemon
beside() { "$here/../corosync_node.sh" ours "$1" "$0" "${@:2}"; }
part beside "$here/../one_node.conf" --beside
echo content >"$work/odd"
{
    cat "$here/../one_node.conf"
    printf 'resources {\n watchdog_device: %s\n watchdog_timeout: 30\n system {\n' "$work/odd"
    printf '  memory_used {\n   poll_period: 1000\n  }\n  load_15min {\n   poll_period: 1\n  }\n }\n}\n'
} >"$work/odd.conf"
beside_odd() {
    beside "$work/odd.conf" --odd "$work/odd" || return
    check "it is not written to" test "$(cat "$work/odd")" = content
}
part beside_odd
sed "s/nodelist {/&\n    node {\n        ring0_addr: other.test\n        nodeid: 2\n    }/" \
    "$here/../one_node.conf" >"$work/names.conf"
echo '127.0.0.2 other.test' >"$work/hosts"
printf 'nameserver 127.0.0.1\noptions timeout:30 attempts:5\n' >"$work/resolv.conf"
part unshare -m --propagation private bash -c 'mount --bind "$1/hosts" /etc/hosts &&
    mount --bind "$1/resolv.conf" /etc/resolv.conf && exec "${@:2}"' - "$work" \
    "$here/../corosync_node.sh" ours "$work/names.conf" "$0" --names
for option in --crash --second --logs --idle; do
    part beside "$here/../one_node.conf" $option
done
join_parts
finish
