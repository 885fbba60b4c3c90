#!/usr/bin/env bash
# Builds and runs the fuzz targets of this folder with clang's libFuzzer and the sanitizers.
#
#   tests/fuzz/run.sh [--seconds N] [TARGET...]       default: every fuzz_*.c, 5 seconds each
#
# Every run of up to 5 seconds tries the same inputs, in the same order; longer ones try new inputs.
#
# A target names its sources in comment lines "fuzz-sources: ..."; each is compiled once for all targets.
# Inputs worth keeping are in corpus/TARGET; new ones go to a temporary folder, a crashing input to the
# current one. Speaks TAP. Without Clang 22 every target is skipped.
# check: rest all-cases, 250 s
set -u
. "$(dirname "$0")/../lib/tap.sh"
seconds=${FUZZ_SECONDS:-5}
targets=()
while [ $# -gt 0 ]; do
    case $1 in
    --seconds) seconds=$2; shift 2 ;;
    -*) echo "usage: $0 [--seconds N] [TARGET...]" >&2; exit 2 ;;
    *) targets+=("$1"); shift ;;
    esac
done
if [ ${#targets[@]} -eq 0 ]; then
    for f in "$here"/fuzz_*.c; do
        targets+=("$(basename "$f" .c)")
    done
fi
make_work
seed=0      # libFuzzer takes another one each time
[ "$seconds" -gt 5 ] || seed=1
# without config.h the sources have no feature macros of their own
printf '#define _GNU_SOURCE 1\n' > "$work/config.h"
[ ! -f "$top_builddir/config.h" ] || cp "$top_builddir/config.h" "$work/config.h"
sed 's/@[a-z_]*@/0/' "$top_srcdir/packaging/config_defaults.h.in" > "$work/config_defaults.h"
read -ra includes < <(pkg-config --cflags libxml-2.0 glib-2.0 libqb cmocka)
read -ra libraries < <(pkg-config --libs libxml-2.0 glib-2.0 libqb cmocka)
clang=(clang-22 -gline-tables-only -O1 "-fsanitize=fuzzer,address,undefined" -fno-sanitize-recover=undefined)
flags=(-std=gnu23 -D_GNU_SOURCE -DFUZZING_BUILD_MODE_UNSAFE_FOR_PRODUCTION '-DSYSCONFDIR="/etc"'
    '-DLOCALSTATEDIR="/var"' -I"$work" -I"$top_srcdir" -I"$top_srcdir/include" "${includes[@]}")

# build TARGET
build() {
    local patterns source objects=()
    patterns=$(sed -n 's/^ \* fuzz-sources: //p' "$here/$1.c")
    for source in tests/fuzz/$1.c $(cd "$top_srcdir" && echo $patterns); do
        objects+=("$work/${source//\//-}.o")
        [ -e "${objects[-1]}" ] || printf '%s\n' "$top_srcdir/$source" -o "${objects[-1]}"
    done >"$work/to-compile"
    xargs -r -d '\n' -n 3 -P "$(nproc)" "${clang[@]}" "${flags[@]}" -c <"$work/to-compile" &&
        "${clang[@]}" "${objects[@]}" -Wl,--as-needed "${libraries[@]}" -lbz2 -o "$work/$1.bin"
}

plan ${#targets[@]}
for target in "${targets[@]}"; do
    if ! command -v clang-22 > /dev/null; then
        skip "$target" "no clang-22"
        continue
    fi
    mkdir -p "$work/$target"
    if ! build "$target" > "$work/log" 2>&1; then
        report "$target builds" 1 "$(cat "$work/log")"
        continue
    fi
    corpus=()
    [ -d "$here/corpus/$target" ] && corpus+=("$here/corpus/$target")
    if "$work/$target.bin" -seed=$seed -max_total_time="$seconds" -timeout=10 -rss_limit_mb=2048 \
            -print_final_stats=1 \
            "$work/$target" "${corpus[@]}" > "$work/log" 2>&1; then
        inputs=$(sed -n 's/^stat::number_of_executed_units: *//p' "$work/log")
        report "$target, $inputs inputs in $seconds s" 0
    else
        report "$target" 1 "$(tail -40 "$work/log")"
    fi
    if [ -n "${FUZZ_KEEP:-}" ]; then # merge what was found into the kept corpus
        mkdir -p "$here/corpus/$target"
        "$work/$target.bin" -merge=1 "$here/corpus/$target" "$work/$target" > /dev/null 2>&1
    fi
done
finish
