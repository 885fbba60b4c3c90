#!/usr/bin/env bash
# The oldest libraries of doc/design/packaging.md, and the newest toolchains, from conda-forge. Each builds
# everything without a warning, and runs the unit tests, the recorded states and seeds of both simulators.
#
#   test_toolchains.sh [oldest | newest | clang | old-python | knet-2]...       default: all
#
# CFLAGS is -O2 unless it is set. The C library, and what else a toolchain lacks, is this machine's.
# Toolchains and builds stay in the folder toolchains of the build tree: remove it to get newer versions.
# check: ports ports, 3600 s
set -u
. "$(dirname "$0")/lib/tap.sh"
. "$top_srcdir/tests/lists.sh"
command -v micromamba >/dev/null || skip_all "no micromamba, which fetches the toolchains"
[ "$(uname -m)" = x86_64 ] || skip_all "the toolchains are for x86-64"
[ ! -e "$top_srcdir/config.status" ] || skip_all "the source folder is configured itself"
unset MAKEFLAGS MAKELEVEL LD_LIBRARY_PATH
export mode=--ports QUORATE_SAMPLE=few PYTHONDONTWRITEBYTECODE=1
arch=x86_64-linux-gnu

declare -A packages=(
    [oldest]="glib=2.68 libxml2=2.9 python=3.9"     # conda-forge's GCC 16 needs a newer zlib than these allow
    [newest]="gcc_impl_linux-64>=16 glib libxml2-devel>=2.15 libxslt cmocka>=2"
    [clang]="clang"
    [old-python]="python=3.6.*=*cpython"
)

fetch() {
    local wanted
    read -ra wanted <<<"${packages[$name]}"
    [ "$(cat "$tools/fetched" 2>/dev/null)" != "${wanted[*]}" ] || return 0
    rm -rf "$tools" "$build"
    micromamba create -q -y -p "$tools" --override-channels -c conda-forge "${wanted[@]}" &&
        echo "${wanted[*]}" >"$tools/fetched"
}

configure() {
    local settings=("CFLAGS=${CFLAGS--O2}") gcc=$tools/bin/x86_64-conda-linux-gnu-gcc
    if [ "$name" = clang ]; then
        settings+=("CC=$tools/bin/clang --no-default-config --target=$arch --sysroot=/ --gcc-toolchain=/usr")
    else
        [ "$name" = oldest ] ||
            settings+=("CC=$gcc --sysroot=/ -idirafter /usr/include/$arch -B/usr/lib/$arch")
        settings+=("LDFLAGS=-L$tools/lib -Wl,-rpath,$tools/lib -Wl,-rpath-link,$tools/lib:/usr/lib/$arch"
            "PKG_CONFIG_PATH=$tools/lib/pkgconfig" "PYTHON=$tools/bin/python3"
            "LIBS=-liconv")     # its libxml2 brings the iconv.h of GNU libiconv
    fi
    [ "$(cat "$build/configured-for" 2>/dev/null)" != "${settings[*]}" ] || return 0
    rm -rf "$build" && mkdir -p "$build" &&
        env -C "$build" "$top_srcdir/configure" -q --prefix=/usr --sysconfdir=/etc --localstatedir=/var \
            --libexecdir=/usr/lib --enable-web --enable-nozzle --enable-werror "${settings[@]}" &&
        echo "${settings[*]}" >"$build/configured-for"
}

build_all() {
    configure && make -s -k -j"$(nproc)" -C "$build" check TESTS= >/dev/null && list_tests
}

uses_own_libraries() {
    [ "$(ldd "$build/tests/sim/cluster/cluster-sim" | grep -cE "lib(glib-2.0|xml2)\.so.* => $tools/")" = 2 ]
}

# passes STAGE: the tests that standard input names
passes() {
    local tests runner=(python3 "$top_srcdir/tests/run_tests.py" --logs "$build/logs/$1")
    mapfile -t tests
    rm -rf "$build/logs/$1"
    "${runner[@]}" --build "$build" --stage "$1" -- "${tests[@]}"
    "${runner[@]}"
}

try_toolchain() {
    find "$tools/conda-meta" -printf '%f\n' |
        grep -oE '^(gcc_impl_linux-64|clang|glib|libxml2|cmocka|python)-[0-9]+\.[0-9.]+' | xargs | note
    check "$name: everything compiles without a warning, and links" build_all || return
    [ "$name" = clang ] || check "$name: programs load its GLib and libxml2" uses_own_libraries
    unit_tests | check "$name: unit tests" passes unit
    echo tests/conformance/scheduler.py | check "$name: the scheduler's recorded states" passes states
    mode=--quick simulations | check "$name: simulators" passes simulators
}

# asks_for_newer COMMAND...: it fails with that one line
asks_for_newer() {
    local said
    said=$("$@" 2>&1) && return 1
    echo "$said"
    [ "$said" = "Quorate needs Python 3.9 or later, but $tools/bin/python3 is 3.6" ]
}

# The node is this machine, where python3 is the old one. The caller's interpreter is called $1.
call_node() {
    PATH=$tools/bin:$PATH PYTHONPATH=$top_srcdir/tools/admin /usr/bin/python3 - "$1" <<'END'
import os, socket, sys
from quorate_admin import remote
del os.environ["PYTHONPATH"]
sys.executable = sys.argv[1]
try:
    remote.Remote("false").call(socket.gethostname(), "system.read_text", "/dev/null")
except remote.Unreachable as error:
    sys.exit(str(error))
END
}

try_old_python() {
    local script
    for script in tools/admin/quorate-{check,roll} web/history; do
        check "$script refuses Python 3.6" asks_for_newer "$tools/bin/python3" "$top_srcdir/$script" --help
    done
    check "a node that has only Python 3.6 says so" asks_for_newer call_node no-such-python
    check "a node uses the caller's interpreter if it has it" call_node "$(realpath /usr/bin/python3)"
}

# A stand-in for the header of API 2: the installed one, with the changes that are known to concern Quorate.
compiles_with_knet_2() {
    mkdir -p "$tools" &&
        sed -E 's/(define KNET_API_VER) 1/\1 2/; /define KNET_TRANSPORT_SCTP/d
            /^knet_handle_t knet_handle_new\(/,/;/d; s/knet_handle_new_ex/knet_handle_new/
            s/^(int knet_handle_add_datafd.*)\);/\1, uint32_t flags);/' \
            /usr/include/libknet.h >"$tools/libknet.h" &&
        "$("$top_srcdir/packaging/find-compiler.sh")" -std=gnu23 -fsyntax-only -Wall -Werror \
            -I{"$tools","$top_builddir","$top_srcdir"{,/include}} \
            -D{SYSCONFDIR,LOCALSTATEDIR}='""' "$top_srcdir"/corosync/net/*.c
}

[ $# != 0 ] || set -- oldest newest clang old-python knet-2
for name in "$@"; do
    tools=$(realpath -m "$top_builddir/toolchains/$name")
    build=$top_builddir/toolchains/$name-build
    case $name in
    oldest | newest | clang) check "$name: fetched" fetch && try_toolchain ;;
    old-python) check "$name: fetched" fetch && try_old_python ;;
    knet-2) check "the transports compile with a stand-in for libknet's API 2" compiles_with_knet_2 ;;
    *) report "there is a toolchain $name" 1 ;;
    esac
done
finish
