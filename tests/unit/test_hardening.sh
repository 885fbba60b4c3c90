#!/usr/bin/env bash
# The programs that read from the network are built with the hardening that configure adds by default.
set -u
. "$(dirname "$0")/../lib/tap.sh"
options=$("$top_builddir/config.status" --config)
[[ ! $options =~ disable-hardening|enable-sanitizers|-O0 ]] || skip_all "this build leaves some of it out"

# has PROGRAM PATTERN
has() {
    local file=$top_builddir/$1
    local behind_script=${file%/*}/.libs/${file##*/}
    [ ! -f "$behind_script" ] || file=$behind_script
    readelf -W --dyn-syms --dynamic --program-headers "$file" | grep -E -e "$2"
}

for program in corosync/engine/corosync pacemaker-remoted cib/pacemaker-based; do
    check "$program has the stack protector" has $program __stack_chk_fail
    check "$program has fortified calls" has $program '_chk@'
    check "$program is independent of its position" has $program 'FLAGS_1.*PIE'
    check "$program has read-only relocations" has $program GNU_RELRO
    check "$program binds its symbols at the start" has $program 'FLAGS.*NOW'
done
finish
