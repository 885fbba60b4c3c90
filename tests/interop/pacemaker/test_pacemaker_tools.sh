#!/usr/bin/env bash
# attrd_updater, crm_node, crmadmin and pacemakerd: ours print what Debian's print,
# with our daemons and with Debian's.
set -u
. "$(dirname "$0")/../../lib/tap.sh"
. "$(dirname "$0")/hosts.sh"

# ---- beside a host ----
if [ "${1-}" = --beside ]; then
    kind=$2
    make_work
    # both sets of tools
    mkdir -p "$ROOT1/opt/ours"
    cp "$OURS"/usr/sbin/{crmadmin,crm_mon,crm_node,attrd_updater,pacemakerd} "$ROOT1/opt/ours"
    ln -s "$debian12" "$ROOT1/opt/theirs"

    idle() { [ "$(on 1 crmadmin -S n1 -q -t 2 2>/dev/null)" = S_IDLE ]; }
    restarted() { pids=$(on 1 pidof "$1") && [ "$pids" != "$before" ]; }
    all_stopped() { ! quietly on 1 pgrep pacemaker; }

    # values of several nodes come in any order; times change; each has its own help and names its own build
    # and feature set, which test_version_texts.py checks
    normalize() {
        sed -i -E '/^Usage:/,/^status /{/^Usage:|^status /!d}
            s/last_updated="[^"]*"/last_updated=""/; s/last updated [^)]*/last updated/
            s/^(Written|Implemented) by .*/WHOSE/; s/\(Build: [^ )]+\)/(Build)/
            s/Supporting v[0-9.]+/Supporting/
            s/api-version="[0-9.]*"/api-version=""/; s#request="/[^ "]*/#request="#' "$1"
        sort -o "$1.sorted" "$1"
    }

    # same WHICH TOOL ARGUMENT...: both tools give the same output, errors and status
    same() {
        on 1 "/opt/theirs/$@" >"$work/theirs" 2>&1
        echo "status $?" >>"$work/theirs"
        on 1 "/opt/ours/$@" >"$work/ours" 2>&1
        echo "status $?" >>"$work/ours"
        in_own_words "$work/theirs" "$work/ours"
        normalize "$work/theirs"
        normalize "$work/ours"
        check "$kind daemons: $*" diff "$work/theirs.sorted" "$work/ours.sorted"
    }

    # attributes_set: what was asked of the attribute manager so far is done:
    # it takes changes one after the other
    changes=0
    attributes_set() {
        changes=$((changes + 1))
        on 1 /opt/ours/attrd_updater -n changes -U $changes -p
        within 10 prints "value=\"$changes\"" on 1 /opt/ours/attrd_updater -n changes -Q
    }

    # expect WHAT TEXT COMMAND...: our tool's output is TEXT
    expect() {
        local found
        found=$(on 1 "${@:3}" 2>&1)
        [ "$found" = "$2" ]
        report "$kind daemons: $1" $? "$found"
    }

    started 1
    within 60 idle
    result "$kind daemons: a controller is elected" || {
        on 1 tail -20 /var/log/pacemaker/pacemaker.log | note
        exit 0
    }
    for options in -D '-D -q' '-D --output-as=xml' '-S n1' '-S n1 -q' '-S n1 --output-as=xml' -P '-P -q' \
        '-P --output-as=xml' -N '-N --output-as=xml' '-N all' '-N cluster' '-N guest' \
        '-N remote --output-as=xml' '-N -B' '-q -N' '-N --text-fancy' \
        '-D --output-as=pdf' '' -Z -S '-S nobody -t 1' --version -H; do
        same crmadmin $options
    done
    for options in -l -i -n -p -q '-N 1' '-N 7' '-N foo' '-Q -n' '-R n9' -Z -N --version; do
        same crm_node $options
    done
    expect 'one line for monitoring' 'CLUSTER OK: 1 node online, 0 resource instances configured' \
        /opt/ours/crm_mon -s
    for tool in 'crm_mon -1' 'crmadmin -P'; do
        expect "$tool shows local time" +09:00 \
            sh -c "TZ=JST-9 /opt/ours/$tool | sed -n 's/^Status of pacemakerd.* \(.*\))$/\1/p'"
    done
    expect 'set a value' '' /opt/ours/attrd_updater -n a -U 1
    attributes_set
    expect 'query it' 'name="a" host="n1" value="1"' /opt/ours/attrd_updater -n a -Q
    attributes_set
    for options in '-n a -Q' '-n a -Q -A' '-n a -Q -N n1' '-n a -Q -N n2' '-n a -Q --output-as=xml' \
        '-n nope -Q' '-n nope -Q --output-as=xml' '-n a' '-n a -B 3' '-n a -Y' '-n a -Y -d 3' \
        '-n a -Y -d xx' '-n a -l foo -U 1' '-n a -l reboot -U 1' '-n a -S status -v 4' '-n a -Q' '-n a -U' \
        '-Q' '-R' '-n a -D' '-n a -Q' '-n a -U 4 -N n9' '-n a -Q -A' '-n p -U 1 -p' '-n p -Q' \
        '-n b -B 1 -d 1s' '-n b -Q' -Z --version; do
        same attrd_updater $options
        attributes_set
    done
    expect 'count up' '' /opt/ours/attrd_updater -n c -U value++
    expect 'count up more' '' /opt/theirs/attrd_updater -n c -U 'value+=41'
    attributes_set
    expect 'the sum' 'name="c" host="n1" value="42"' /opt/theirs/attrd_updater -n c -Q
    written='id="status-1-c" name="c" value="42"'
    within 10 prints "$written" on 1 cibadmin -Q -o status
    result "$kind daemons: the sum arrives in the CIB"
    same pacemakerd -F
    expect 'a second instance is refused' 100 sh -c '/opt/ours/pacemakerd; echo $?'
    if [ "$kind" = ours ]; then      # Debian's may stay down when several are killed in a row
        for daemon in based fenced execd attrd schedulerd controld; do
            before=$(on 1 pidof pacemaker-$daemon)
            on 1 killall -9 pacemaker-$daemon
            within 30 restarted pacemaker-$daemon
        done
        within 60 idle
        expect 'after killing each daemon' 'Designated Controller is: n1' /opt/ours/crmadmin -D
        # told to end while it takes over the daemons of an instance before it
        on 1 killall -9 pacemakerd
        on 1 sh -c 'log=/var/log/pacemaker/pacemaker.log; seen=$(grep -c "server name: pacemakerd" $log)
                    pacemakerd >/dev/null 2>&1 &
                    until [ "$(grep -c "server name: pacemakerd" $log)" -gt "$seen" ]; do sleep 0.02; done
                    kill $!; wait $!'
        within 40 all_stopped
        result "$kind daemons: all stop with a launcher that has just begun"
        on 1 sh -c 'setsid pacemakerd >/dev/null 2>&1 &'
        within 60 idle
    fi
    expect 'shut down' '' /opt/ours/pacemakerd -S
    within 40 all_stopped
    result "$kind daemons: all stop"
    for options in -D -P -N; do
        same crmadmin $options
    done
    same crm_node -n
    same attrd_updater -n a -U 1
    same attrd_updater -n a -Q
    same pacemakerd -S
    exit 0
fi

find_upstream || skip_all "Debian's packages cannot be had"
make_work
for kind in ours debian; do
    part beside_hosts "$kind daemons" t-pt-$kind $kind --beside $kind
done
join_parts
finish
