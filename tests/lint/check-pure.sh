#!/usr/bin/env bash
# Fails when an object of a pure core references the outside world (tests/lint/check-pure.forbidden).
# PURE_LIBS names the cores' archives, relative to the build's top.
set -u
. "$(dirname "$0")/../lib/tap.sh"
cd "$top_builddir" || exit 99
rules=$(grep -v '^#' "$top_srcdir/tests/lint/check-pure.forbidden" | grep . | paste -sd'|')
for lib in ${PURE_LIBS:-}; do
    if [ ! -f "$lib" ]; then
        report "$lib is pure" 1 "there is no such archive: build it first"
        continue
    fi
    # the sanitizers' own symbols are the compiler's, not ours
    bad=$(nm -u "$lib" 2>/dev/null |
        awk '/\.o:$/ { o = $1 } $1 == "U" { sub(/@.*/, "", $2); print o " " $2 }' |
          awk -v re="^($rules)\$" '$2 ~ re { print $1 " references " $2 }')
    report "$lib is pure" ${#bad} "$bad"
done
finish
