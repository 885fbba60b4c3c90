#!/usr/bin/env bash
# The examples in the man pages of the client libraries compile, and do what the pages say.
set -u
. "$(dirname "$0")/../../lib/tap.sh"
libraries=$top_builddir/corosync/client/.libs
name=$(sed -n 's/.*cluster_name: *//p' "$here/../one_node.conf")

continue_in "$here/../corosync_node.sh" ours "$here/../one_node.conf"
make_work

# example LIBRARY OUTPUT
example() {
    sed -n '/^\.EX/,/^\.EE/{//!p}' "$top_builddir/doc/man/$1_overview.3" | sed 's/\\-/-/g; s/\\e/\\/g' |
        gcc -Wall -Werror -x c - -I"$top_srcdir/include" -L"$libraries" -Wl,-rpath-link,"$libraries" -l"$1" \
            -o "$work/$1" &&
        said=$(timeout 60 "$work/$1") && [ "$said" = "$2" ]
    report "$1_overview(3)" $? "it says \"${said-}\""
}
plan 3
example cpg "node 1 says hello"
example cmap "$name"
example quorum ""
finish
