#!/usr/bin/env bash
# Each file of the CIB manager with a wrong owner, in a folder that is read-only or full: does the daemon
# serve its configuration, and does it save? Beside Pacemaker 2.1.5, which saves when it starts, and 3.0.0,
# which saves nothing without a cluster. Speaks TAP.
# check: rest long, 90 s
set -u
. "$(dirname "$0")/../../lib/tap.sh"
find_upstream && find_upstream 13 || skip_all "Debian's packages cannot be had"
continue_in "$here/../private.sh"

dir=/var/lib/pacemaker/cib
export PCMK_schema_directory=$top_builddir/xml PCMK_logfile=/var/log/pacemaker/cib.log
unset CIB_file CIB_shadow
mkdir -p $dir
chown -R hacluster:haclient /var/log/pacemaker /var/lib/pacemaker
cibadmin=$(program tools/cibadmin) based=$(program cib/pacemaker-based) seen=''

on_failure() {
    echo "seen: $seen"
    tail -n 8 $PCMK_logfile
}

has() { "$cibadmin" -Q -A "//primitive[@id='$1']"; }
add() { "$cibadmin" -C -o resources -X "<primitive id='$1' class='lsb' type='t'/>"; }
has_ended() { ! kill -0 "$daemon"; }
answers_or_has_ended() { "$cibadmin" -Q || [ $? != 102 ] || has_ended; }

start() { # program, options
    local as_daemon=() # upstream's changes its user by itself
    [ "$1" != "$based" ] || as_daemon=(setpriv --reuid hacluster --regid haclient --clear-groups)
    "${as_daemon[@]}" "$1" -s "${@:2}" -r $dir 2>/dev/null &
    daemon=$!
    while_alive "$daemon" 60 quietly answers_or_has_ended
}

stop() {
    quietly kill "$daemon"
    wait "$daemon"
}

new_disk() {
    while mountpoint -q $dir; do umount -l $dir; done
    mount -t tmpfs -o size=1m,mode=750 tmpfs $dir
    cp -a "$PRIVATE_DIR/sound/." $dir
    chown hacluster:haclient $dir
}

# ---- faults ----

of_root() { (cd $dir && touch "$1" && chown root:root "$1" && chmod "$2" "$1"); }
read_only() { mount -o remount,ro $dir; }
full() { ! quietly dd if=/dev/zero of=$dir/filler; }
not_a_file() { rm -f "$dir/$1" && mkdir "$dir/$1"; }
next_backup_is_a_folder() { not_a_file "cib-$(cat $dir/cib.last).raw"; }
cut_off() { truncate -s 100 $dir/cib.xml; }
cut_write_on_read_only() {
    cp -p $dir/cib.xml.sig $dir/.cib.new-aB3xYz && printf %032d 0 >$dir/cib.xml.sig && read_only
}

# ---- what a daemon does after one ----

is_new() { [ "$(stat -c %i $dir/cib.xml)" != "$1" ]; }

# "serves", "saves" (which includes that), or "neither"
at_start() { # fault, program, options
    local old
    new_disk
    $1
    old=$(stat -c %i $dir/cib.xml)
    start "${@:2}"
    if ! quietly has first; then
        echo neither
    elif while_alive "$daemon" "$patience" is_new "$old"; then
        echo saves
    else
        echo serves
    fi
    stop
}

compare() { # fault; what Quorate, 2.1.5 and 3.0.0 do
    local patience
    seen=
    patience=$([ "$2" = saves ] && echo 20 || echo 1)
    seen+=$(at_start "$1" "$based")
    patience=$([ "$3" = saves ] && echo 20 || echo 1)
    seen+=" $(at_start "$1" "$debian12/pacemaker-based" -w)"
    patience=1
    seen+=" $(at_start "$1" "$debian13/pacemaker-based")"
    [ "$seen" = "$2 $3 $4" ]
    result "$1: Quorate $2, 2.1.5 $3, 3.0.0 $4"
}

saves_while_running() { # fault
    new_disk
    start "$based"
    CIB_require_durable=yes add before
    $1
    seen=$(CIB_require_durable=yes add later 2>&1)
    stop
    start "$based"
    [ -z "$seen" ] && quietly has later && quietly has first
    result "$1 while Quorate runs: the next change is saved"
    stop
}

plan 21
mkdir "$PRIVATE_DIR/sound"
new_disk
start "$based" && add first && add second
result "a sound folder has a configuration and backups"
stop
cp -a $dir/. "$PRIVATE_DIR/sound"

compare true saves saves serves
compare read_only serves serves serves
compare full serves serves serves
compare "of_root cib.last 600" saves saves serves
compare "not_a_file cib.last" saves saves serves
compare "of_root cib-2.raw 600" saves saves serves
compare "of_root cib.xml 600" neither neither neither
# [cib-files]
compare "of_root cib.xml 644" saves neither neither
compare "of_root cib.xml.sig 600" saves neither neither
compare "of_root . 755" serves neither neither
compare next_backup_is_a_folder saves serves serves

new_disk
cut_write_on_read_only
start "$based"
quietly has second
result "a write that was cut between its renames counts, although it cannot be finished"
stop

for fault in "of_root cib.last 600" "of_root cib.xml 600" "of_root cib.xml 644" "of_root cib.xml.sig 600" \
    next_backup_is_a_folder cut_off; do
    saves_while_running "$fault"
done

new_disk
start "$based"
read_only
seen=$(add later 2>&1) && [[ $seen == *"not known to be durable"* ]] && mount -o remount,rw $dir &&
    while_alive "$daemon" 60 grep -q later $dir/cib.xml
result "a change on a read-only disk warns, and is saved when the disk is writable again"
stop

new_disk
of_root cib.xml 600
start "$based"
kill -PIPE "$daemon"
quietly has first
stop
grep -q first $dir/cib.xml
result "a daemon that could not read the configuration does not replace it"
finish
