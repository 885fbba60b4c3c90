#!/usr/bin/env bash
# `make coverage`: builds with gcov's counters, runs the tests, prints the coverage by folder and writes an
# HTML report. It fails if a test fails, after the report.
#
#   coverage.sh FOLDER TEST...
#   coverage.sh --conditions [--help]     the conditions of the cores instead (tests/cores/README.md)
set -u -o pipefail
top=$(cd "$(dirname "$0")/.." && pwd)
[ "${1-}" != --conditions ] || exec "$top/tests/cores/conditions.py" "${@:2}"
build=${1:?usage: coverage.sh FOLDER TEST...}
shift
. "$top/tests/prepare.sh"
unset MAKEFLAGS

# need PROGRAM
need() {
    command -v "$1" >/dev/null && return
    echo "make coverage needs the program $1" >&2
    exit 1
}

# Reads gcovr's CSV: the file, then the total, the covered and the share of lines, branches and functions.
table_by_folder() {
    awk -F, '
        function add(row) { for (i = 2; i <= 9; i++) sum[row, i] += $i }
        function share(row, i) { return sum[row, i] ? 100 * sum[row, i + 1] / sum[row, i] : 100 }
        function show(row) {
            printf "%-28s %7d %7.1f%% %8.1f%% %9.1f%%\n", row, sum[row, 2], share(row, 2), share(row, 5),
                share(row, 8)
        }
        BEGIN { printf "%-28s %7s %8s %9s %10s\n", "folder", "lines", "covered", "branches", "functions" }
        NR > 1 {
            folder = $1
            sub("/[^/]*$", "", folder)
            if (!((folder, 2) in sum)) folders[++count] = folder
            add(folder)
            add("total")
        }
        END { for (k = 1; k <= count; k++) show(folders[k]); show("total") }'
}

need micromamba
need gcov
mkdir -p "$build" && cd "$build" || exit 1
build=$PWD
build_log=$build/build.log

# The gcovr of Debian 12 cannot read the counts of GCC 16.
[ -x gcovr/bin/gcovr ] ||
    micromamba create -q -y -p "$build/gcovr" --override-channels -c conda-forge "gcovr>=8.3" \
        >"$build_log" 2>&1 || give_up "could not fetch gcovr"

echo "== Building in $build"
configure_build "$build" CC=gcc CFLAGS="-Og --coverage" LDFLAGS=--coverage
make_in "$build" check TESTS=

echo "== Running $# tests"
find . \( -name '*.gcda' -o -name '*conftest.gcno' \) -delete     # earlier counts, and configure's leftovers
# Some tests run programs as other users, who could not create their counts and would complain of it.
find . -name '*.gcno' | sed 's/gcno$/gcda/' | (umask 0 && xargs touch)
make -j"$(nproc)" check TESTS="$*" >tests.log 2>&1
status=$?

echo "== Counting"
find . -name '*.gcda' -empty -delete
rm -rf html && mkdir html
# The simulators run some lines more than 2^32 times, which gcovr would take for a fault of gcov.
gcovr/bin/gcovr -j "$(nproc)" --gcov-suspicious-hits-threshold 0 --root "$top" --exclude "$top/tests/" \
    --exclude "$build/" --csv files.csv --html-title Quorate --html-details html/index.html . || exit 1
table_by_folder <files.csv
echo "The report is $build/html/index.html"
if [ $status != 0 ]; then
    grep -E '^(FAIL|ERROR):' tests.log >&2
    echo "Tests have failed, so the figures may be too low: see $build/test-suite.log" >&2
fi
exit $status
