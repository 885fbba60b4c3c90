#!/usr/bin/env bash
# Both simulators list their scenarios and run them by name, and the documents name only those that exist.
set -u
. "$(dirname "$0")/../lib/tap.sh"

names() {
    "$sim" --list | cut -d' ' -f1
}

list_is_well_formed() {
    ! "$sim" --list | grep -vE '^[a-z]+/[a-z0-9-]+ +[^ ]' && [ -z "$(names | sort | uniq -d)" ]
}

# runs NAME PATTERN: exactly the scenarios whose names match
runs() {
    local wanted said
    wanted=$(names | grep -E "$2") && said=$("$sim" --scenario "$1") &&
        [ "$(sed -nE 's/^ok [0-9]+ - ([^:]*):.*/\1/p' <<<"$said")" = "$wanted" ] &&
        grep -qx "1\.\.$(wc -l <<<"$wanted")" <<<"$said"
}

refuses() {
    local name said
    for name in "$@"; do
        said=$("$sim" --scenario "$name" 2>&1)
        [ $? = 2 ] && grep -qF "no scenario or subject is named '$name'" <<<"$said" || return 1
    done
}

documented_names_exist() {
    local name
    for name in $(grep -ohP "${sim##*/} --scenario \K[a-z][a-z0-9/-]*" "$top_srcdir"/{.,doc}/*.md); do
        "$sim" --list --scenario "$name" >/dev/null || return 1
    done
}

# With agents that take hours, the cluster cannot come to rest.
failure_can_be_repeated() {
    local said again
    said=$("$sim" --scenario fencing/dc-power-fails --slow 10000) && return 1
    read -ra again < <(sed -n 's/^# again: cluster-sim //p' <<<"$said") &&
        "$sim" "${again[@]}" | grep -xF "$(grep -m1 '^# fencing/' <<<"$said")" >/dev/null
}

# simulator PROGRAM SUBJECT CASE
simulator() {
    sim=$top_builddir/tests/sim/$1
    check "${sim##*/}: each scenario has a name of its own and a description" list_is_well_formed
    check "${sim##*/}: a name runs one scenario" runs "$2/$3" "^$2/$3\$"
    check "${sim##*/}: a subject runs all of its scenarios" runs "$2" "^$2/"
    check "${sim##*/}: an unknown name and a part of a name are refused" \
        refuses nothing "" "${2%?}" "$2/" "$2/${3%?}"
    check "${sim##*/}: the documents name scenarios that exist" documented_names_exist
}

plan 11
simulator cluster/cluster-sim migration clock-ahead
check "${sim##*/}: a failure prints the command that repeats it" failure_can_be_repeated
simulator totem/totem-sim links last-message-lost
finish
