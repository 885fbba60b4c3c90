#!/usr/bin/env bash
# configure's options for other distributions reach the units, the settings, the man pages and the compiler.
# What is too old is refused. No program is built.
set -u
. "$(dirname "$0")/../lib/tap.sh"
top=$top_srcdir
[ ! -e "$top/config.status" ] || skip_all "the source folder is configured itself"
make_work
cd "$work" || exit 99
unset MAKEFLAGS

configure() {
    "$top/configure" --cache-file=cache --disable-dependency-tracking --prefix=/usr --sysconfdir=/etc \
        --localstatedir=/var --libdir=/usr/lib64 --libexecdir=/usr/libexec "$@" >configured 2>&1 ||
        { tail configured; return 1; }
}

# refused MESSAGE OPTION
refused() {
    ! configure "$2" && grep -F -e "$1" configured
}

# compiled_with OBJECT TEXT
compiled_with() {
    make -n V=1 "$1" | grep -F -e "$2"
}

templates_follow() {
    local made
    mapfile -t made < <(cd "$top" && grep -rl --include='*.in' --exclude=Makefile.in --exclude-dir='build*' \
        '@configdir@' -- * | sed 's/\.in$//')
    make -s "${made[@]}" &&
        grep -x 'EnvironmentFile=-/etc/sysconfig/sbd' pacemaker/pacemakerd/pacemaker.service &&
        grep -F /etc/sysconfig/pacemaker doc/man/pacemakerd.8 &&
        ! grep -E '/etc/default|@configdir@' "${made[@]}" &&
        ! grep -r --include='*.service.in' --exclude-dir='build*' '/default/' "$top"
}

settings_follow() {
    make -s install-settings DESTDIR="$work/root" &&
        ls root/etc/sysconfig/{corosync,corosync-notifyd,pacemaker} root/etc/logrotate.d/pacemaker &&
        [ ! -e root/etc/default ]
}

python_follows() {
    make -s install-admin-python DESTDIR="$work/root" &&
        [ "$(head -qn1 root/usr/sbin/quorate-{check,roll} | uniq)" = "#!$PYTHON" ]
}

# too_new EXPRESSION: with the build's flags, GLib objects to it
too_new() {
    local flags
    read -ra flags < <(sed -nE 's/^(GLIB|WARN)_CFLAGS =//p' Makefile | xargs)
    printf '#include <glib.h>\nint main(void) { (void)%s; }\n' "$1" >new.c
    ! gcc "${flags[@]}" -fsyntax-only new.c 2>said && grep 'error: .*Not available before' said
}

# too_old MESSAGE SETTING: as refused, without what the cache knows
too_old() {
    rm -f cache
    refused "$@"
}

export PYTHON=$work/chosen-python
ln -s "$(python3 -c 'import sys; print(sys.executable)')" "$PYTHON"
check "configure takes Red Hat's layout" configure --with-configdir=/etc/sysconfig --with-pam-style=redhat \
    --with-nagios-plugin-dir=/usr/lib64/nagios/plugins --disable-nozzle --enable-werror
check "the summary says what is left out" grep -E '^  nozzle devices +no \(disabled\)$' configured
check "the summary says where the daemons go" grep -E 'daemons +/usr/libexec/pacemaker$' configured
check "units and man pages follow --with-configdir" templates_follow
check "the settings are installed there" settings_follow
if grep -qE '^  quorate-web +yes$' configured; then
    check "the PAM stack is Red Hat's" grep -E '^auth +include +password-auth$' root/etc/pam.d/quorate-web
else
    skip "the PAM stack is Red Hat's" "no libmicrohttpd"
fi
check "the metrics look for sbd's settings there" \
    compiled_with tools/metrics/metrics_sbd.o "CONFIGDIR='\"/etc/sysconfig\"'"
check "the executor follows --with-nagios-plugin-dir" \
    compiled_with pacemaker/services/services.o \
    "DIR='\"/usr/lib64/nagios/plugins\"'"
check "the Python tools start with the chosen interpreter" python_follows
check "a function of GLib 2.70 does not compile" too_new 'g_spawn_check_wait_status(0, NULL)'
check "a macro of GLib 2.70 does not compile" too_new '(GOptionEntry[]){G_OPTION_ENTRY_NULL}'
check "an unknown PAM style is refused" refused "debian, redhat or suse, not 'bsd'" --with-pam-style=bsd
check "a relative folder is refused" refused "needs an absolute path, not 'etc'" --with-configdir=etc
mkdir old && printf 'Name: libqb\nDescription: old\nVersion: 1.0\n' >old/libqb.pc
check "an old library is refused" too_old "error: libqb >= 2.0.5 is required" "PKG_CONFIG_PATH=$work/old"
check "an old gcc is refused" too_old "gcc 11 or later" "CC=gcc -U__GNUC__ -D__GNUC__=7"
check "an unusable Python is refused" too_old "false is not Python 3.9" PYTHON=false
finish
