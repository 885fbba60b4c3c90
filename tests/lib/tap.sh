# shellcheck shell=bash
# What the shell tests share: results in the Test Anything Protocol, waiting, and where the programs are.
#
#   . "$(dirname "$0")/../lib/tap.sh"

# ---- the tree ----

here=$(cd "$(dirname "$0")" && pwd)
top_srcdir=$(cd -P "${BASH_SOURCE[0]%/*}" && cd ../.. && pwd)
top_builddir=$(realpath -ms "${top_builddir:-$top_srcdir/build}")
export here top_srcdir top_builddir
export LD_LIBRARY_PATH=$top_builddir/corosync/client/.libs

# program PATH: prints where a program of the build tree is, such as tools/cibadmin. Where libtool has put a
# script in its place, this is the program behind the script, which takes longer than most commands.
program() {
    local path=$top_builddir/$1
    local behind_script=${path%/*}/.libs/${path##*/}
    if [ -e "$behind_script" ]; then echo "$behind_script"; else echo "$path"; fi
}

# find_upstream [13]: sets $debian12, or $debian13, to the folder with a command for each of upstream's
# programs (see upstream.py). It fails if the packages cannot be had. Call it before leaving the network.
find_upstream() {
    if [ "${1-}" = 13 ]; then
        [ -n "${debian13-}" ] || debian13=$(run_python -m lib.upstream trixie)
    else
        [ -n "${debian12-}" ] || debian12=$(run_python -m lib.upstream bookworm)
    fi && export debian12 debian13
}

# run_python ARGUMENT...: Python, with this library and the modules beside the test
run_python() { PYTHONPATH=$top_srcdir/tests:$here python3 "$@"; }

# in_own_words THEIRS OURS: if the files differ, gives upstream's messages in THEIRS the words of Quorate
in_own_words() {
    cmp -s "$1" "$2" || { run_python -m lib.reworded <"$1" >"$1.reworded" && mv "$1.reworded" "$1"; }
}

# can_isolate: whether there can be namespaces here
can_isolate() { [ "$(id -u)" = 0 ] && unshare -n -m -p -f true 2>/dev/null; }

# make_work: sets $work to an empty folder, which is removed when the script ends
make_work() {
    work=$(mktemp -d) || exit 99
    trap 'rm -rf "$work"' EXIT
}

# continue_in COMMAND...: the script starts again, without arguments, as the last arguments of the command,
# which provides namespaces or hosts, or exits with 77 if it cannot. There the same call returns.
continue_in() {
    local status
    [ "${TAP_CONTINUED-}" != "$0" ] || return 0
    TAP_CONTINUED=$0 "$@" bash "$0"
    status=$?
    [ $status != 77 ] || skip_all "needs root and namespaces"
    exit $status
}

# ---- results ----

# The tally has a letter for each result. It is an open file without a name, so that subshells count too, and
# so does the script when it calls itself in other namespaces. A script that only helps tests sets $tap_helper
# before it sources this file, and adds to their tally.
tap_begin() {
    local file
    file=$(mktemp) || exit 99
    exec {TAP_TALLY}>>"$file"
    rm "$file"
    export TAP_SCRIPT=$0 TAP_TALLY
}
if [ -z "${TAP_SCRIPT-}" ] || { [ "$TAP_SCRIPT" != "$0" ] && [ -z "${tap_helper-}" ]; }; then tap_begin; fi

# tap_count LETTERS: sets $tap_count to how often they are in the tally
tap_count() {
    local tally
    read -r tally <"/dev/fd/$TAP_TALLY" || true
    tally=${tally//[^$1]/}
    tap_count=${#tally}
}

# plan COUNT: for a test that knows its number of results beforehand
plan() {
    printf n >&"$TAP_TALLY"
    echo "1..$1"
}

# note [TEXT...]: the lines of the texts, or of standard input, as comments
note() {
    if [ $# = 0 ]; then sed 's/^/# /'; else printf '%s\n' "$@" | sed 's/^/# /'; fi
}

# What is shown after each failure. A test may define it again.
on_failure() { :; }

# report NAME STATUS [DETAILS]: one result, which passes with status 0. The details are shown if it fails.
report() {
    tap_count pf
    if [ "$2" = 0 ]; then
        printf p >&"$TAP_TALLY"
        echo "ok $((tap_count + 1)) - $1"
        return 0
    fi
    printf f >&"$TAP_TALLY"
    echo "not ok $((tap_count + 1)) - $1"
    [ -z "${3-}" ] || note "$3"
    on_failure 2>&1 | note
    return 1
}

# result NAME: the status of the command before decides. A $(command) in the name would replace that status.
result() { report "$1" $?; }

# check NAME COMMAND...: it succeeds. It runs in a subshell, and its output is shown if it fails.
check() {
    local tap_output tap_status=0
    tap_output=$("${@:2}" 2>&1) || tap_status=$?
    report "$1" $tap_status "$tap_output"
}

# skip NAME REASON
skip() { report "$1 # SKIP $2" 0; }

# skip_all REASON: ends the test, which has reported nothing yet
skip_all() {
    echo "1..0 # SKIP $1"
    exit 0
}

# in_background COMMAND...: as with &, but the command does not ignore Ctrl-C
in_background() { { trap - INT QUIT && "$@"; } & }

# part COMMAND...: a part of the test, which runs beside the others. Needs make_work.
tap_parts=()
part() {
    in_background tap_own_tally "$@" >"$work/part${#tap_parts[@]}"
    tap_parts+=($!)
}

tap_own_tally() { tap_begin && "$@"; }

# join_parts: waits for them, and reports their results in the order of the parts
join_parts() {
    local i line status
    for i in "${!tap_parts[@]}"; do
        wait "${tap_parts[i]}"
        status=$?
        while IFS= read -r line; do
            case $line in
            "ok "*) report "${line#* - }" 0 ;;
            "not ok "*) report "${line#* - }" 1 ;;
            *) printf '%s\n' "$line" ;;
            esac
        done <"$work/part$i"
        [ $status = 0 ] || report "part $((i + 1)) runs to its end (status $status)" 1
    done
    tap_parts=()
}

# finish: ends the test after its last result
finish() {
    tap_count n
    if [ "$tap_count" = 0 ]; then
        tap_count pf
        echo "1..$tap_count"
    fi
    tap_count f
    exit $((tap_count > 0))
}

# ---- waiting ----

# within SECONDS COMMAND...: repeats it until it succeeds. The limit is for a machine to itself; four times as
# long is waited.
within() {
    local tap_end=$((SECONDS + $1 * 4)) tap_pauses=(0.01 0.02 0.05 0.1 0.1 0.1 0.1 0.1) tap_tries=0
    until "${@:2}"; do
        [ $SECONDS -le $tap_end ] || return 1
        sleep "${tap_pauses[tap_tries++]:-0.2}"
    done
}

# while_alive PID SECONDS COMMAND...: the same, but it fails at once when that process has ended
while_alive() {
    local tap_ended=
    within "$2" tap_done_or_ended "$1" "${@:3}" && [ -z "$tap_ended" ]
}

tap_done_or_ended() { "${@:2}" || { ended "$1" && tap_ended=yes; }; }

# For the conditions of these two:
ended() { ! kill -0 "$1" 2>/dev/null; }
quietly() { "$@" >/dev/null 2>&1; }
fails() { ! "$@"; }

# prints PATTERN COMMAND...: a line of its standard output matches
prints() { "${@:2}" 2>/dev/null | grep -e "$1" >/dev/null; }
