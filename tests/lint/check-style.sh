#!/usr/bin/env bash
# Fails when a line of the sources in C, Python or shell is longer than 110 characters.
set -u
. "$(dirname "$0")/../lib/tap.sh"
cd "$top_srcdir" || exit 99
files=$(git ls-files -- ':!tests/fuzz/corpus' 2>/dev/null) || skip_all "not a git checkout"

# scripts FILE...: those that begin like a script
scripts() {
    awk 'FNR == 1 { if (/^#!/) print FILENAME; nextfile }' "$@" 2>/dev/null
}

sources=$(grep -E '\.(c|h|py|sh|sample)$' <<<"$files")
scripts=$(scripts $(grep -vE '\.[a-z]+$' <<<"$files"))
long=$(LC_ALL=C.UTF-8 grep -nE '^.{111,}' $sources $scripts | cut -c1-150)
report "no line is longer than 110 characters" ${#long} "$long"
finish
