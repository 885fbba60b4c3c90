#!/usr/bin/env bash
# Our corosync tools print what Debian's print, on our daemon and on Debian's; and our libraries
# work for programs with either daemon.
set -u
. "$(dirname "$0")/../../lib/tap.sh"

# ---- beside a daemon ----
if [ "${1-}" = --beside ]; then
    kind=$2
    work=$NODE_DIR/work
    mkdir -p "$work"

    # what differs from run to run
    normalize() {
        sed -i -E 's/^(Date: ).*/\1/
            s#\S*/(lt-)?(corosync-[a-z]+)#\2#g
            s/service([0-9])\.[0-9]+\.0x[0-9a-f]+/service\1.PID.PTR/
            s/(\.(closed|requests|responses|sent|dispatched|procname) .*) = .*/\1/
            /^Implemented by Quorate /d
            /stats\.(srp|knet)|runtime\.services\.|runtime\.blackbox\./d' "$@"
    }

    # same TOOL ARGUMENT...: both tools give the same output, errors and status
    same() {
        "$debian12/corosync-$1" "${@:2}" >"$work/theirs" 2>"$work/theirs.err" </dev/null
        echo "status $?" >>"$work/theirs"
        "$(program "tools/corosync-$1")" "${@:2}" >"$work/ours" 2>"$work/ours.err" </dev/null
        echo "status $?" >>"$work/ours"
        in_own_words "$work/theirs.err" "$work/ours.err"
        normalize "$work/theirs" "$work/theirs.err" "$work/ours" "$work/ours.err"
        diff "$work/theirs" "$work/ours" >"$work/differences" &&
            diff "$work/theirs.err" "$work/ours.err" >>"$work/differences"
        result "$kind daemon: corosync-$*" || sed 's/^/#   /' "$work/differences"
    }

    for arguments in "" -s -l -i -a -p "-p -l" -H "-o i" "-o n" "-o x" "-e 0" "-e x" "-e 5" "-e 1" \
        "-v 3" "-v x" \
                     "-v 1 -n 3" "-v 1 -n x" "-v 1" -f -V; do
        same quorumtool $arguments
    done
    for arguments in -s -n "-s -b" "-k x" "-k 99" "-a 1" "-a 9" "-a 0" -R -L "-i 127.0.0.1 -s"; do
        same cfgtool $arguments
    done
    for arguments in "" -n "-d :" "-n -d :"; do
        same cpgtool $arguments
    done
    printf 'a\\b\001z' >"$work/binary"
    printf '# comment\ntest.q u8 3\n  test.w str a b c\n^^test.b\nbad\n' >"$work/changes"
    same cmapctl
    same cmapctl nodelist
    same cmapctl nope
    same cmapctl nodelist nope
    same cmapctl -g nodelist.node.0.name
    same cmapctl -g nope nodelist.node.0.name
    same cmapctl -q nodelist.node.0.name
    same cmapctl -q -g nodelist.node.0.name
    same cmapctl -s test.a i8 5
    same cmapctl -s test.a i8 500
    same cmapctl -s test.a i8 abc
    same cmapctl -s test.a i8 -128
    same cmapctl -s test.a i8 -129
    same cmapctl -s test.a u8 255
    same cmapctl -s test.a u8 256
    same cmapctl -s test.a u8 -1
    same cmapctl -s test.a u16 65536
    same cmapctl -s test.a i64 -9223372036854775808
    same cmapctl -s test.b u64 18446744073709551615
    same cmapctl -s test.b u32 0x10
    same cmapctl -s test.b u32 ""
    same cmapctl -s test.b u32 " 7"
    same cmapctl -s test.f flt 1.25
    same cmapctl -s test.f flt abc
    same cmapctl -s test.d dbl 1.25
    same cmapctl -s test.s str "hello world"
    same cmapctl -s test.e str ""
    same cmapctl -s test.x foo 1
    same cmapctl -s test.x u8
    same cmapctl -s test.x
    same cmapctl -s test.bin bin "$work/binary"
    same cmapctl -s test.bin bin /nonexistent
    same cmapctl test
    same cmapctl -b test.bin
    same cmapctl -s ab u8 1
    same cmapctl -s 'a b' u8 1
    same cmapctl -s test/a:b-c_d u8 1
    same cmapctl -s "$(printf 'x%.0s' $(seq 255))" u8 1
    same cmapctl -s "$(printf 'x%.0s' $(seq 256))" u8 1
    same cmapctl -s totem.version u32 3
    same cmapctl -d nodelist.node.0.name
    same cmapctl -D nodelist.
    same cmapctl -d test.nope
    same cmapctl -m stats stats.ipcs.global
    same cmapctl -m stats stats.pg
    same cmapctl -m stats
    same cmapctl -m foo
    same cmapctl -C foo
    same cmapctl -C all
    for option in -C -g -d -D -t -T; do
        same cmapctl $option
    done
    same cmapctl -p /nonexistent
    same cmapctl -m stats -s stats.foo u8 1
    same cmapctl -m stats -d stats.pg.msg_reserved
    same cmapctl -m stats -g stats.nope
    same cmapctl -p "$work/changes"
    same cmapctl test.

    # ---- watching ----
    cmapctl=$(program tools/corosync-cmapctl)
    for tool in "$debian12/corosync-cmapctl" "$cmapctl"; do
        name=corosync-cmapctl
        [ "$tool" = "$cmapctl" ] || name="Debian's $name"
        {
            within 15 grep -qs finish "$work/watched"
            for change in "-s watch.a u8 1" "-s watch.a u8 2" "-s watch.a str x" "-d watch.a"; do
                "$cmapctl" $change
            done
            within 15 grep -q delete "$work/watched"
            echo q
        } | stdbuf -oL "$tool" -T watch. >"$work/watched" 2>&1
        diff - "$work/watched" <<'END' | sed 's/^/#   /'
Type "q" to finish
create> watch.a (u8) = 1
modify> watch.a (u8) = 2
modify> watch.a (str) = x
delete> watch.a (str) = x
END
        [ "${PIPESTATUS[0]}" = 0 ]
        result "$kind daemon: $name watches keys"
        rm -f "$work/watched"
    done

    # ---- process groups: three processes of our library and one of Debian's ----
    traffic=$(program tests/interop/corosync/cpg_traffic)
    pids=
    for i in 1 2 3; do
        timeout 240 "$traffic" group 4 100 0 400000 >"$work/order.$i" 2>&1 &
        pids="$pids $!"
    done
    timeout 240 "$debian12/with-libraries" "$traffic" group 4 100 0 400000 >"$work/order.4" 2>&1 &
    wait $pids $!
    grep -q '^order' "$work/order.1" && [ "$(sort -u "$work"/order.?)" = "$(cat "$work/order.1")" ]
    result "$kind daemon: messages of all sizes arrive whole and in the same order" ||
        cat "$work"/order.? | note
    timeout 240 "$traffic" large 1 5 1500000 4000000 >"$work/large" 2>&1
    result "$kind daemon: messages larger than one piece arrive whole" || note <"$work/large"
    exit 0
fi

# ---- the test ----
find_upstream || skip_all "Debian's packages cannot be had"
can_isolate || skip_all "needs root and namespaces"
make_work
for kind in ours debian; do
    part "$here/../corosync_node.sh" $kind "$here/../one_node.conf" "$0" --beside $kind
done
join_parts
finish
