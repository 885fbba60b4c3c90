#!/usr/bin/env bash
# `make distcheck`: the tarball builds outside its read-only source folder; it installs, uninstalls and
# cleans without leftovers, and packs itself again.
# It builds and runs only the tests below, which need no root and read data and generated files of each kind.
# check: ports ports, 900 s
set -u
. "$(dirname "$0")/lib/tap.sh"
top=$top_srcdir
programs=(tests/unit/libraries/test_{election,xml,tls_policy} tests/unit/cib/test_cib_schema)
scripts=(tests/unit/tools/test_metrics.py tests/unit/libraries/test_version_texts.py
    tests/conformance/scheduler.py tests/lint/check-pure.sh
    tests/lint/check-citations.py)
work=$(mktemp -d)
trap 'chmod -R u+w "$work"; rm -rf "$work"' EXIT
cd "$work" || exit 99
unset MAKEFLAGS top_srcdir top_builddir LD_LIBRARY_PATH

plan 1
# without optimisation it takes a third of the time
options=(DISTCHECK_CONFIGURE_FLAGS=CFLAGS=-O0 XZ_OPT=-1 check_PROGRAMS="${programs[*]}"
    TESTS="${programs[*]} ${scripts[*]}")
{ "$top/configure" && make -j"$(nproc)" distcheck "${options[@]}"; } >log 2>&1
if result "make distcheck passes"; then
    grep -E '^# (PASS|SKIP):' log
else
    { grep -E '^(FAIL|ERROR)|error: ' log | head -20; tail -40 log; } | note
fi
finish
