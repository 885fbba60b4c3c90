#!/bin/sh
# print-commit.sh TOP: the first 12 digits of the commit of the sources in TOP, or "unknown".
#
# A copy without .git has its commit in lib/identity/exported-commit, which `make dist`, ./package and
# `git archive` fill in. git must not search for a repository: the copy may lie inside another project's.
set -u
commit=$(git --git-dir="$1/.git" rev-parse --verify --quiet HEAD 2>/dev/null) ||
    commit=$(cat "$1/lib/identity/exported-commit" 2>/dev/null)
echo "$commit" | grep -Eo '^[0-9a-f]{12}' || echo unknown
