#!/usr/bin/env bash
# quickcheck.sh TEST...: `make quickcheck` runs this in the build tree, with the Makefile's TESTS. It runs the
# unit tests among them and a few seeds of the simulators. It needs no root, and writes only below TMPDIR.
set -u
top=$(cd "$(dirname "$0")/.." && pwd)
. "$top/tests/lists.sh"
export QUORATE_SAMPLE=few PYTHONDONTWRITEBYTECODE=1
unset MAKEFLAGS

mapfile -t tests < <(printf '%s\n' "$@" | grep -E "$unit_programs" | choose mode quick)
[ ${#tests[@]} != 0 ] || echo "There are no unit tests, because configure has not found cmocka and libxslt."
mapfile -t -O ${#tests[@]} tests < <(echo "tests/sim/totem/totem-sim --seed 1 --seeds 30" && modes 1)

logs=$(mktemp -d -t quorate-quickcheck.XXXXXX) || exit
"${PYTHON:-python3}" "$top/tests/run_tests.py" --logs "$logs" --build . --stage quickcheck -- "${tests[@]}" &&
    rm -rf "$logs"
