#!/usr/bin/env bash
# `make coverage` passes, and its figures show that each kind of test was counted.
# check: ports ports, 900 s
set -u
. "$(dirname "$0")/lib/tap.sh"
"$top_srcdir/packaging/find-compiler.sh" gcc >/dev/null || skip_all "gcc is not GCC 16"
command -v micromamba >/dev/null || skip_all "no micromamba, which fetches gcovr"
said=$(env -u MAKEFLAGS -u LD_LIBRARY_PATH make -s -C "$top_builddir" coverage 2>&1)
status=$?
note "$said"

# mostly_covered FOLDER: the rows of the folder and its sub-folders have more than half of their lines covered
mostly_covered() {
    awk -v folder="$1" 'index($1 "/", folder "/") == 1 { lines += $2; covered += $2 * $3 / 100 }
        END { exit !(covered > lines / 2) }' <<<"$said"
}

tests_are_left_out() {
    ! grep -q '^tests' <<<"$said"
}

plan 7
check "make coverage passes" test $status = 0
for folder in corosync/totem pacemaker/crmd pengine total; do
    check "$folder is mostly covered" mostly_covered $folder
done
check "the tests' own code is not counted" tests_are_left_out
check "the HTML report lists the sources" grep -q totem/send.c "$top_builddir/coverage/html/index.html"
finish
