# shellcheck shell=bash disable=SC2154
# Sourced by ./check, quickcheck.sh and tests/cores: which tests run in $mode, going by the Makefile in
# $build and by the tests' headers.

unit_programs='^tests/unit/[^.]*$'
chooser=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)/choose.py

choose() {
    "${PYTHON:-python3}" -B "$chooser" "$@"
}

# stated MODE STAGE: the tests whose headers name that stage
stated() {
    choose stage "$1" "$2"
}

# listed VARIABLE: the words of a variable of the Makefile, one a line
listed() {
    sed -n "s/^$1 //p" "$build/test-lists" | tr -s ' ' '\n'
}

list_tests() {
    printf 'include Makefile\nprint-%%:\n\t@echo $* $($*)\n' | make -s --no-print-directory -C "$build" -f - \
        print-{TESTS,PURE_LIBS,AM_CPPFLAGS} >"$build/test-lists"
}

# chosen GREP-ARGUMENT...: those of the Makefile's TESTS, for this mode
chosen() {
    local name=${mode#--}
    listed TESTS | grep -E "$@" | choose mode "${name:-default}"
}

unit_tests() {
    chosen "$unit_programs"
}

script_tests() {
    chosen -v '^tests/(unit/[^.]*$|lint/|sim/|interop/)'
}

# modes SEEDS: so many in each mode of the cluster simulator, and half as many of the longer runs of
# --healthy and --busy. Those of --forecasts and --results are short. The seeds are always the same.
modes() {
    printf "tests/sim/cluster/cluster-sim --seed 1000 --seeds $1 %s\n" \
        "" --rough --dense "--slow 20" "--guests 60" --watchdog --disks --fencing --pauses --rehearsals \
        "--rehearsals --fencing" --unattended
    printf "tests/sim/cluster/cluster-sim --seed 1000 --seeds $((($1 + 1) / 2)) %s\n" \
        --healthy "--healthy --one-failure" --busy
    printf "tests/sim/cluster/cluster-sim --seeds $(($1 * 2)) %s\n" --forecasts --results
}

simulations() {
    case "$mode" in
    --quick) echo "tests/sim/totem/totem-sim --seed 1 --seeds 100" && modes 3 ;;
    "") chosen '^tests/sim/' | sed '/totem-sim/s/$/ --seeds 200/; /cluster-sim/s/$/ --seeds 0/' && modes 10 ;;
    *) chosen '^tests/sim/' | sed '/totem-sim/s/$/ --seeds 500/; /cluster-sim/s/$/ --seeds 0/' && modes 10 &&
        echo "tests/sim/cluster/cluster-sim --pending . --cells 200" ;;
    esac
}

# All but the linters
quick_tests() {
    unit_tests && script_tests && simulations
}
