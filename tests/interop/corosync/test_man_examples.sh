#!/usr/bin/env bash
# The examples in the man pages of the client libraries compile, and do what the pages say.
set -u
here=$(cd "$(dirname "$0")" && pwd)
: "${top_builddir:?}" "${top_srcdir:?}"
libraries=$top_builddir/corosync/client/.libs
name=$(sed -n 's/.*cluster_name: *//p' "$here/../one_node.conf")

if [ "${1-}" != --beside ]; then
    work=$(mktemp -d)
    trap 'rm -rf "$work"' EXIT
    "$here/../corosync_node.sh" ours "$here/../one_node.conf" "$0" --beside "$work"
    [ $? != 77 ] || echo "1..0 # SKIP no namespaces here"
    exit 0
fi

work=$2 n=0
# example LIBRARY OUTPUT
example() {
    n=$((n + 1))
    if sed -n '/^\.EX/,/^\.EE/{//!p}' "$top_builddir/doc/man/$1_overview.3" | sed 's/\\-/-/g; s/\\e/\\/g' |
        gcc -Wall -Werror -x c - -I"$top_srcdir/include" -L"$libraries" -Wl,-rpath-link,"$libraries" -l"$1" \
            -o "$work/$1" &&
        said=$(LD_LIBRARY_PATH=$libraries timeout 60 "$work/$1") && [ "$said" = "$2" ]; then
        echo "ok $n - $1_overview(3)"
    else
        echo "not ok $n - $1_overview(3) says \"${said-}\""
    fi
}
echo "1..3"
example cpg "node 1 says hello"
example cmap "$name"
example quorum ""
