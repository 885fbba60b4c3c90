#!/usr/bin/env bash
# `make dist` packs every file that git tracks.
# check: default, 20 s
set -u
. "$(dirname "$0")/../lib/tap.sh"
[ -e "$top_srcdir/.git" ] || skip_all "not a git checkout"
work=$(mktemp -d)
trap 'chmod -R u+w "$work"; rm -rf "$work"' EXIT
export LC_ALL=C

list_missing() {
    env -u MAKEFLAGS make -s -C "$top_builddir" distdir distdir="$work/dist" top_distdir="$work/dist" \
        >"$work/said" 2>&1 || { tail "$work/said"; echo "make distdir failed"; return; }
    (cd "$top_srcdir" && git -c safe.directory="$PWD" ls-files) >"$work/tracked" || echo "git failed"
    comm -23 <(sort "$work/tracked") <(find "$work/dist" ! -type d -printf '%P\n' | sort) |
        sed 's/$/: add it to the sources of its target or to EXTRA_DIST/'
}

missing=$(list_missing 2>&1)
report "the tarball has every tracked file" ${#missing} "$(head -40 <<<"$missing")"
finish
