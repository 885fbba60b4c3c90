# Sourced by ./demo, ./check and .ci/run: packages to build and test with, and the build itself.

build_packages="autoconf automake libtool pkg-config gcc libc6-dev make libqb-dev libknet-dev libnozzle-dev
 python3 libxml2-dev libglib2.0-dev libgnutls28-dev libltdl-dev libsystemd-dev
 libbz2-dev libncurses-dev uuid-dev libjansson-dev libmicrohttpd-dev libpam0g-dev libcurl4-openssl-dev"
package_packages="build-essential debhelper libcmocka-dev libxslt1-dev"
lab_packages="python3 systemd systemd-container iproute2 nftables curl tar util-linux"
test_packages="libcmocka-dev libxslt1-dev bzip2 xz-utils procps psmisc libxml2-utils xsltproc openssl
 debootstrap"
# tests/lint/linters.py fetches the other linters.
lint_packages="clang-format-22 clang-tidy-22 python3-clang-22 shellcheck pyflakes3"
machine_packages="qemu-system-x86 socat e2fsprogs $package_packages"
full_packages="clang-22 libclang-rt-22-dev chromium chromium-driver groff-base man-db $package_packages"
long_packages="rpm rpmlint dnf zypper createrepo-c"
port_packages="qemu-user valgrind"

need_root() {
    if [ "$(id -u)" != 0 ]; then
        echo "$0: must run as root: it installs packages and makes network namespaces" >&2
        exit 1
    fi
}

# give_up WHAT: after a command whose output is in the log
give_up() {
    tail -20 "$build_log" >&2
    echo "$1 (whole output: $build_log)" >&2
    exit 1
}

# install_packages NAME...: those of the packages that are not installed yet
install_packages() {
    local missing=
    for p in "$@"; do
        [ "$(dpkg-query -W -f '${db:Status-Status}' "$p" 2>/dev/null)" = installed ] || missing="$missing $p"
    done
    [ -n "$missing" ] || return 0
    echo "installing:$missing"
    export DEBIAN_FRONTEND=noninteractive
    apt-get -q -y --no-install-recommends install $missing >"$build_log" 2>&1 ||
        { apt-get -q update &&
            apt-get -q -y --no-install-recommends install $missing; } >>"$build_log" 2>&1 ||
        give_up "could not install:$missing"
}

# try_packages NAME...: as install_packages, but it goes on without those that it cannot get
try_packages() {
    (install_packages "$@") 2>/dev/null && return
    for p in "$@"; do
        (install_packages "$p") >/dev/null 2>&1 || echo "could not install $p: what needs it is skipped"
    done
}

# install_compiler: Debian's Clang 22, unless the machine has a compiler that configure accepts
install_compiler() {
    "$top/packaging/find-compiler.sh" >/dev/null || install_packages clang-22
}

# configure_build DIR [CONFIGURE-OPTION...]: create or refresh the build directory. configure runs again when
# the options or the installed libraries have changed: what it did not find, it leaves out of the build.
# -g1 is enough for backtraces, and compiles faster; set CFLAGS to see variables in a debugger.
configure_build() {
    local dir=$1 state
    set -- CFLAGS="${CFLAGS--O2 -g1}" "${@:2}"
    if [ ! -f "$top/Makefile.in" ] || [ "$top/configure.ac" -nt "$top/configure" ]; then
        "$top/autogen.sh" >"$build_log" 2>&1 || give_up "autogen.sh failed"
    fi
    mkdir -p "$dir"
    state=$(echo "$@" && pkg-config --list-all | sort | cksum)
    [ -f "$dir/Makefile" ] && [ "$(cat "$dir/configured-for" 2>/dev/null)" = "$state" ] ||
        (cd "$dir" && "$top/configure" --prefix=/usr --sysconfdir=/etc --localstatedir=/var \
            --libexecdir=/usr/lib --libdir="/usr/lib/$(gcc -print-multiarch)" \
            --with-systemdsystemunitdir=/usr/lib/systemd/system "$@") >"$build_log" 2>&1 ||
        give_up "configure failed"
    echo "$state" >"$dir/configured-for"
}

# make_in DIR TARGET...
make_in() {
    make -j"$(nproc)" -C "$@" >"$build_log" 2>&1 ||
        {
            grep -E 'error|Error|warning' "$build_log" | head -20 >&2
            echo "make failed (whole output: $build_log)" >&2
            exit 1
        }
}
