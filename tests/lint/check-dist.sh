#!/usr/bin/env bash
# `make dist` packs every file that git tracks.
set -u
: "${top_srcdir:?}" "${top_builddir:?}"
if [ ! -e "$top_srcdir/.git" ]; then
    echo "1..0 # SKIP not a git checkout"
    exit 0
fi
work=$(mktemp -d)
trap 'chmod -R u+w "$work"; rm -rf "$work"' EXIT
export LC_ALL=C

list_missing() {
    env -u MAKEFLAGS make -s -C "$top_builddir" distdir distdir="$work/dist" top_distdir="$work/dist" \
        >"$work/said" 2>&1 || { tail "$work/said"; echo "make distdir failed"; return; }
    (cd "$top_srcdir" && git -c safe.directory="$PWD" ls-files) >"$work/tracked" || echo "git failed"
    comm -23 <(sort "$work/tracked") <(find "$work/dist" -type f -printf '%P\n' | sort) |
        sed 's/$/: add it to the sources of its target or to EXTRA_DIST/'
}

echo 1..1
missing=$(list_missing 2>&1)
echo "${missing:+not }ok 1 - the tarball has every tracked file"
[ -z "$missing" ] || { head -40 <<<"$missing" | sed 's/^/# /'; exit 1; }
