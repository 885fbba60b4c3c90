#!/usr/bin/env bash
# configure's options for other distributions reach the units, the settings, the man pages and the compiler.
# What is too old is refused. No program is built.
# check: rest long, 50 s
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
        ls root/etc/sysconfig/{corosync,corosync-notifyd,crm_mon,pacemaker} root/etc/logrotate.d/pacemaker &&
        [ ! -e root/etc/default ]
}

python_follows() {
    make -s install-admin-python DESTDIR="$work/root" &&
        [ "$(head -qn1 root/usr/sbin/quorate-{check,roll} | uniq)" = "#!$PYTHON" ]
}

# ids_are UID:GID [PASSWD-LINE GROUP-LINE]: those of hacluster, on a system that had these lines before
ids_are() {
    rm -rf system && mkdir -p system/etc || return
    [ $# = 1 ] || { echo "$2" >system/etc/passwd && echo "$3" >system/etc/group; }
    make -s packaging/sysusers.d/quorate.conf &&
        systemd-sysusers --root="$work/system" - <packaging/sysusers.d/quorate.conf &&
        grep -E "^hacluster:x:$1:" system/etc/passwd
}

defaults_follow() {
    [ "$(awk '$2 ~ /^DEFAULT_/ { print $2, $3 }' config_defaults.h | xargs)" = \
        "DEFAULT_CONCURRENT_FENCING 1 DEFAULT_SBD_SYNC 0 DEFAULT_RESOURCE_STICKINESS 20" ]
}

agent_is_linked() {
    local agents=root/usr/lib/ocf/resource.d
    make -s install-agent-links DESTDIR="$work/root" &&
        install -D /dev/null $agents/heartbeat/NodeUtilization &&
        [ $agents/pacemaker/NodeUtilization -ef $agents/heartbeat/NodeUtilization ] &&
        make -s uninstall-agent-links DESTDIR="$work/root" && rmdir $agents/pacemaker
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

# hardened_by FLAGS SETTING...: configure adds exactly those
hardened_by() {
    rm -f cache
    configure "${@:2}" && grep -xE -e "  added for hardening +$1" configured
}

export PYTHON=$work/chosen-python
ln -s "$(python3 -c 'import sys; print(sys.executable)')" "$PYTHON"
check "configure takes Red Hat's layout" configure --with-configdir=/etc/sysconfig --with-pam-style=redhat \
    --with-nagios-plugin-dir=/usr/lib64/nagios/plugins --disable-nozzle --enable-werror \
    --with-concurrent-fencing-default=true --with-resource-stickiness-default=20 \
    --with-daemon-user-id=189 --with-daemon-group-id=90 --enable-crm-mon-service \
    --enable-node-utilization-link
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
    compiled_with lib/services/services.o \
    "DIR='\"/usr/lib64/nagios/plugins\"'"
check "the Python tools start with the chosen interpreter" python_follows
check "the chosen defaults reach the sources, and no others" defaults_follow
check "NodeUtilization leads to heartbeat's agent" agent_is_linked
if [ "$(id -u)" = 0 ] && command -v systemd-sysusers >/dev/null; then
    check "a new user and group get the chosen ids" ids_are 189:90
    check "existing ones keep theirs" ids_are 117:118 hacluster:x:117:118::/:/bin/false haclient:x:118:
    check "ids that are taken give way to free ones" ids_are '9..:9..' other:x:189:90::/:/bin/sh other:x:90:
else
    skip "the ids of user and group" "needs root and systemd-sysusers"
fi
check "without a choice, variables begin as zero" \
    compiled_with cib/document/store.o -ftrivial-auto-var-init=zero
check "a function of GLib 2.70 does not compile" too_new 'g_spawn_check_wait_status(0, NULL)'
check "a macro of GLib 2.70 does not compile" too_new '(GOptionEntry[]){G_OPTION_ENTRY_NULL}'
check "an unknown PAM style is refused" refused "debian, redhat or suse, not 'bsd'" --with-pam-style=bsd
check "a relative folder is refused" refused "needs an absolute path, not 'etc'" --with-configdir=etc
check "a default that is no boolean is refused" refused "true or false, not 'on'" --with-sbd-sync-default=on
check "a stickiness that C would misread is refused" \
    refused "from 0 to 1000000, not '010'" --with-resource-stickiness-default=010
check "the id of root is refused" refused "from 1 to 65533, not '0'" --with-daemon-user-id=0
check "a distribution's own choice of hardening stays" hardened_by -Wl,-z,relro \
    CFLAGS="-O2 -fno-stack-protector -fno-stack-clash-protection -fcf-protection=none" \
    CPPFLAGS="-Wp,-D_FORTIFY_SOURCE=2 -ftrivial-auto-var-init=pattern" LDFLAGS="-no-pie -Wl,-z,lazy"
mkdir old && printf 'Name: libqb\nDescription: old\nVersion: 1.0\n' >old/libqb.pc
check "an old library is refused" too_old "error: libqb >= 2.0.5 is required" "PKG_CONFIG_PATH=$work/old"
check "an old gcc is refused" too_old "GCC 16 or Clang 22" "CC=gcc -U__GNUC__ -D__GNUC__=15"
check "an old clang is refused" too_old "GCC 16 or Clang 22" "CC=gcc -D__clang__ -D__clang_major__=21"
check "an unusable Python is refused" too_old "false is not Python 3.9" PYTHON=false
finish
