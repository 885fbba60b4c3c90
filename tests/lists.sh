# shellcheck shell=bash disable=SC2154
# Sourced by ./check, quickcheck.sh and tests/cores: which tests run in $mode, going by the Makefile in
# $build.

unit_programs='^tests/unit/[^.]*$'
# These take long, and --quick leaves them out.
slow='_cases$|test_remedies|test_configure|check-dist|outside\.py|simulated\.py|twin/agents'

# listed VARIABLE: the words of a variable of the Makefile, one a line
listed() {
    sed -n "s/^$1 //p" "$build/test-lists" | tr -s ' ' '\n'
}

list_tests() {
    printf 'include Makefile\nprint-%%:\n\t@echo $* $($*)\n' | make -s --no-print-directory -C "$build" -f - \
        print-{{,LAB_,LONG_LAB_,LONG_,DEBIAN13_,PORT_,MACHINE_}TESTS,PURE_LIBS,AM_CPPFLAGS} \
        >"$build/test-lists"
}

# chosen GREP-ARGUMENT...: those of the Makefile's TESTS, for this mode
chosen() {
    listed TESTS | grep -E "$@" | if [ "$mode" = --quick ]; then grep -vE "$slow"; else cat; fi
}

unit_tests() {
    chosen "$unit_programs"
}

script_tests() {
    chosen -v '^tests/(unit/[^.]*$|lint/|sim/|interop/|fuzz/)'
}

# modes SEEDS: so many in each mode of the cluster simulator, and half as many of the longer runs of
# --healthy and --busy, up to ten. The seeds are always the same.
modes() {
    printf "tests/sim/cluster/cluster-sim --seed 1000 --seeds $1 %s\n" \
        "" --rough --dense "--slow 20" "--guests 60" --watchdog --disks --fencing --pauses --rehearsals \
        "--rehearsals --fencing" --unattended
    printf "tests/sim/cluster/cluster-sim --seed 1000 --seeds $(($1 < 20 ? ($1 + 1) / 2 : 10)) %s\n" \
        --healthy "--healthy --one-failure" --busy
}

simulations() {
    case "$mode" in
    --quick) echo "tests/sim/totem/totem-sim --seed 1 --seeds 100" && modes 3 ;;
    "") chosen '^tests/sim/' | sed '/totem-sim/s/$/ --seeds 200/; /cluster-sim/s/$/ --seeds 0/' && modes 10 ;;
    *) chosen '^tests/sim/' | sed '/totem-sim/s/$/ --seeds 500/; /cluster-sim/s/$/ --seeds 0/' && modes 20 ;;
    esac
}

# All but the linters
quick_tests() {
    unit_tests && script_tests && simulations
}
