AC_PREREQ([2.69])
AC_INIT([quorate], [0.13.0])
AC_CONFIG_AUX_DIR([build-aux])
AC_CONFIG_MACRO_DIRS([m4])
AC_CONFIG_SRCDIR([corosync/totem])
AC_CONFIG_HEADERS([config.h])
AM_INIT_AUTOMAKE([1.16 foreign subdir-objects tar-pax no-dist-gzip dist-xz -Wall -Wno-portability -Wno-override])
AC_REQUIRE_AUX_FILE([tap-driver.sh])
AM_SILENT_RULES([yes])

# A distribution's gcc may be too old, while it has a newer compiler under another name.
AS_IF([test -z "$CC$host_alias"], [CC=$($SHELL "$srcdir/packaging/find-compiler.sh")])
AC_PROG_CC
AS_IF([$SHELL "$srcdir/packaging/find-compiler.sh" "$CC" >/dev/null], [],
  [AC_MSG_ERROR([GCC 16 or Clang 22, or a later one, is required, but $CC is older.
Install one (Debian 12 and 13: apt install clang-22), or name it with CC=PROGRAM.])])
AC_USE_SYSTEM_EXTENSIONS

# The installed tools start with the system's python3, unless PYTHON names another interpreter.
AC_ARG_VAR([PYTHON], [the interpreter for the build and for the installed Python tools @<:@python3@:>@])
AS_IF([test -n "$PYTHON"], [chosen_python=$(command -v "$PYTHON")], [chosen_python= PYTHON=python3])
AC_SUBST([chosen_python])
AM_PYTHON_CHECK_VERSION([$PYTHON], [3.9], [],
  [AC_MSG_ERROR([$PYTHON is not Python 3.9 or later: choose one with PYTHON=PROGRAM])])

# A distribution's gcc does this by default, but one that was built elsewhere may not. Debug symbols are found by
# the build ID. libtool must see the last flag: only then do the programs of the build tree find our libraries
# when they start each other.
LDFLAGS="-Wl,--build-id -Wl,--as-needed -Wl,--enable-new-dtags $LDFLAGS"

AM_PROG_AR
LT_INIT([disable-static])
AC_PROG_AWK
AC_PROG_SED
AC_PROG_LN_S
PKG_PROG_PKG_CONFIG
AM_CONDITIONAL([CROSS_COMPILING], [test "$cross_compiling" = yes])

# On 32 bits, stat() and readdir() otherwise fail on large files and inode numbers. This is a flag, not a line
# of config.h, because all files must agree on it.
AC_MSG_CHECKING([whether file offsets have 64 bits by default])
AC_COMPILE_IFELSE([AC_LANG_PROGRAM([[#include <sys/types.h>]], [[_Static_assert(sizeof(off_t) == 8, "");]])],
  [AC_MSG_RESULT([yes])], [AC_MSG_RESULT([no]); CPPFLAGS="$CPPFLAGS -D_FILE_OFFSET_BITS=64"])

dnl QUORATE_NEED_FLAGS(FLAGS)
AC_DEFUN([QUORATE_NEED_FLAGS],
  [AC_MSG_CHECKING([whether the compiler accepts $1])
   flags_before=$CFLAGS
   CFLAGS="$CFLAGS $1"
   AC_LINK_IFELSE([AC_LANG_SOURCE([[int main(void) { return 0; }]])], [AC_MSG_RESULT([yes])],
     [AC_MSG_RESULT([no])
      AC_MSG_ERROR([a compiler that accepts $1 is required])])
   CFLAGS=$flags_before])

QUORATE_NEED_FLAGS([-std=gnu23 -fPIC -fvisibility=hidden])

AC_CHECK_FUNC([posix_spawn_file_actions_addclosefrom_np], [], [AC_MSG_ERROR([glibc 2.34 or later is required])])
AC_CHECK_DECL([SYS_close_range], [], [AC_MSG_ERROR([the headers of Linux 5.9 or later are required])],
  [[#include <sys/syscall.h>]])

# Versions we are interchangeable with; they appear in what clients and peers see.
AC_DEFINE([COROSYNC_VERSION], ["3.1.7"], [version of corosync whose formats and behaviour we implement])
AC_DEFINE([PACEMAKER_VERSION], ["2.1.5"], [version of pacemaker whose formats and behaviour we implement])

dnl QUORATE_NEED(PREFIX, MODULE [>= VERSION])
AC_DEFUN([QUORATE_NEED],
  [PKG_CHECK_MODULES([$1], [$2], [],
     [AC_MSG_ERROR([$2 is required: $(echo "${$1_PKG_ERRORS:-pkg-config is missing}" | head -n 1)])])])

# doc/design/packaging.md says what each library is for.
QUORATE_NEED([QB], [libqb >= 2.0.5])
QUORATE_NEED([KNET], [libknet >= 1.20])
QUORATE_NEED([XML], [libxml-2.0 >= 2.9])
QUORATE_NEED([GLIB], [glib-2.0 >= 2.68])
# GLib then warns of each function and macro that is newer, and of nothing that it has deprecated since.
GLIB_CFLAGS="$GLIB_CFLAGS -DGLIB_VERSION_MIN_REQUIRED=GLIB_VERSION_2_68 -DGLIB_VERSION_MAX_ALLOWED=GLIB_VERSION_2_68"
QUORATE_NEED([GNUTLS], [gnutls >= 3.7])
QUORATE_NEED([SYSTEMD], [libsystemd >= 241])
QUORATE_NEED([UUID], [uuid])
QUORATE_NEED([NCURSES], [ncurses])
QUORATE_NEED([JANSSON], [jansson >= 2.13])
QUORATE_NEED([CURL], [libcurl >= 7.66])
AC_CHECK_HEADER([security/pam_appl.h], [PAM_LIBS=-lpam], [AC_MSG_ERROR([PAM is required (Debian: libpam0g-dev)])])
AC_SUBST([PAM_LIBS])
AC_CHECK_LIB([bz2], [BZ2_bzBuffToBuffCompress], [BZ2_LIBS=-lbz2],
             [AC_MSG_ERROR([libbz2 is required (Debian: libbz2-dev)])])
AC_SUBST([BZ2_LIBS])

have_cmocka=no
PKG_CHECK_MODULES([CMOCKA], [cmocka], [PKG_CHECK_MODULES([XSLT], [libxslt], [have_cmocka=yes], [:])], [:])
AM_CONDITIONAL([HAVE_CMOCKA], [test "$have_cmocka" = yes])

AC_ARG_ENABLE([nozzle],
  [AS_HELP_STRING([--disable-nozzle], [build corosync without support for a nozzle device])],
  [], [enable_nozzle=auto])
have_nozzle=no
AS_IF([test "$enable_nozzle" != no],
  [PKG_CHECK_MODULES([NOZZLE], [libnozzle], [AC_CHECK_HEADER([ltdl.h], [have_nozzle=yes])], [:])])
AS_IF([test "$have_nozzle" = yes],
  [AC_DEFINE([HAVE_LIBNOZZLE], [1], [corosync can make a nozzle device])
   LTDL_LIBS=-lltdl],
  [test "$enable_nozzle" = yes],
  [AC_MSG_ERROR([nozzle devices need libnozzle and libltdl (Debian: libnozzle-dev libltdl-dev)])])
AC_SUBST([LTDL_LIBS])

AC_ARG_ENABLE([web],
  [AS_HELP_STRING([--disable-web], [do not build quorate-web, the cluster in a browser])],
  [], [enable_web=auto])
have_web=no
AS_IF([test "$enable_web" != no],
  [PKG_CHECK_MODULES([MICROHTTPD], [libmicrohttpd >= 0.9.75], [have_web=yes], [:])])
AS_IF([test "$enable_web$have_web" = yesno],
  [AC_MSG_ERROR([quorate-web needs libmicrohttpd 0.9.75 or later (Debian: libmicrohttpd-dev)])])
AM_CONDITIONAL([HAVE_WEB], [test "$have_web" = yes])

# The defaults of what distributions do differently are those of the system that runs configure.
AC_MSG_CHECKING([which distribution's conventions apply])
AS_CASE([" $(test -r /etc/os-release && . /etc/os-release && echo "$ID $ID_LIKE") "],
  [*" debian "*|*" ubuntu "*], [distribution=debian],
  [*suse*], [distribution=suse],
  [distribution=redhat])
AC_MSG_RESULT([$distribution])
AS_CASE([$distribution],
  [debian], [configdir='${sysconfdir}/default' nagiosplugindir=/usr/lib/nagios/plugins
             stonithplugindir=/usr/lib/stonith/plugins],
  [suse],   [configdir='${sysconfdir}/sysconfig' nagiosplugindir=/usr/lib/nagios/plugins
             stonithplugindir='${libdir}/stonith/plugins'],
            [configdir='${sysconfdir}/sysconfig' nagiosplugindir='${libdir}/nagios/plugins'
             stonithplugindir='${libdir}/stonith/plugins'])

dnl QUORATE_WITH_DIR(OPTION, VARIABLE, HELP): --with-OPTION=DIR replaces the default in VARIABLE
AC_DEFUN([QUORATE_WITH_DIR],
  [AC_ARG_WITH([$1], [AS_HELP_STRING([--with-$1=DIR], [$3])],
     [AS_CASE([$withval], [/*|'$'*], [$2=$withval],
        [AC_MSG_ERROR([--with-$1 needs an absolute path, not '$withval'])])])
   AC_SUBST([$2])])
QUORATE_WITH_DIR([configdir], [configdir],
  [where the environment files of the services and of sbd are
   @<:@SYSCONFDIR/default on Debian, else SYSCONFDIR/sysconfig@:>@])
QUORATE_WITH_DIR([nagios-plugin-dir], [nagiosplugindir],
  [where Nagios plugins are @<:@/usr/lib/nagios/plugins on Debian and SUSE, else LIBDIR/nagios/plugins@:>@])
QUORATE_WITH_DIR([stonith-plugin-dir], [stonithplugindir],
  [where the fencing plugins of cluster-glue are
   @<:@/usr/lib/stonith/plugins on Debian, else LIBDIR/stonith/plugins@:>@])
AC_ARG_WITH([pam-style],
  [AS_HELP_STRING([--with-pam-style=STYLE],
     [whose PAM stack checks logins to quorate-web: debian, redhat or suse @<:@this system's@:>@])],
  [], [with_pam_style=$distribution])
AS_CASE([$with_pam_style], [debian|redhat|suse], [],
  [AC_MSG_ERROR([--with-pam-style must be debian, redhat or suse, not '$with_pam_style'])])
AC_SUBST([pam_style], [$with_pam_style])

AC_ARG_ENABLE([werror],
  [AS_HELP_STRING([--enable-werror], [treat compiler warnings as errors, as ./check does])],
  [], [enable_werror=no])
AC_ARG_ENABLE([sanitizers],
  [AS_HELP_STRING([--enable-sanitizers], [build with the address and undefined behaviour sanitizers])],
  [], [enable_sanitizers=no])
AC_ARG_ENABLE([hardening],
  [AS_HELP_STRING([--disable-hardening], [add none of the flags that make up GCC's -fhardened])],
  [], [enable_hardening=yes])
AC_ARG_WITH([daemon-user],
  [AS_HELP_STRING([--with-daemon-user=USER], [user the unprivileged cluster daemons run as @<:@hacluster@:>@])],
  [], [with_daemon_user=hacluster])
AC_ARG_WITH([daemon-group],
  [AS_HELP_STRING([--with-daemon-group=GROUP], [group that may use the cluster daemons @<:@haclient@:>@])],
  [], [with_daemon_group=haclient])
AC_ARG_WITH([systemdsystemunitdir],
  [AS_HELP_STRING([--with-systemdsystemunitdir=DIR], [where systemd units go])],
  [], [with_systemdsystemunitdir=$($PKG_CONFIG --variable=systemdsystemunitdir systemd)
       # where /lib is a link to /usr/lib, a staged installation must not make a folder of it
       AS_IF([test -h /lib], [with_systemdsystemunitdir=$(echo "$with_systemdsystemunitdir" | sed 's,^/lib/,/usr/lib/,')])])
AS_IF([test -z "$with_systemdsystemunitdir"], [with_systemdsystemunitdir=/usr/lib/systemd/system])
AC_SUBST([systemdsystemunitdir], [$with_systemdsystemunitdir])
AC_SUBST([daemon_user], [$with_daemon_user])
AC_SUBST([daemon_group], [$with_daemon_group])
AC_DEFINE_UNQUOTED([DAEMON_USER], ["$with_daemon_user"], [user of the unprivileged cluster daemons])
AC_DEFINE_UNQUOTED([DAEMON_GROUP], ["$with_daemon_group"], [group that may use the cluster daemons])

# What Red Hat and SUSE build in. The RPM spec chooses it; doc/design/packaging.md has the table.
dnl QUORATE_WITH_BOOLEAN(OPTION, VARIABLE, HELP): VARIABLE becomes 1 or 0
AC_DEFUN([QUORATE_WITH_BOOLEAN],
  [AC_ARG_WITH([$1], [AS_HELP_STRING([--with-$1=BOOLEAN], [$3 @<:@false@:>@])],
     [AS_CASE([$withval], [true|yes], [$2=1], [false|no], [$2=0],
        [AC_MSG_ERROR([--with-$1 must be true or false, not '$withval'])])], [$2=0])
   AC_SUBST([$2])])
dnl QUORATE_WITH_NUMBER(OPTION, VARIABLE, LEAST, MOST, VALUE-WITHOUT, HELP). C would read 010 as octal.
AC_DEFUN([QUORATE_WITH_NUMBER],
  [AC_ARG_WITH([$1], [AS_HELP_STRING([--with-$1=NUMBER], [$6])], [$2=$withval], [$2=no])
   AS_IF([test "${$2}" = no], [$2=$5],
     [! { echo "${$2}" | grep -Eqx '0|[[1-9][0-9]]{0,9}' && test "${$2}" -ge $3 && test "${$2}" -le $4; }],
     [AC_MSG_ERROR([--with-$1 must be a number from $3 to $4, not '${$2}'])])
   AC_SUBST([$2])])
QUORATE_WITH_BOOLEAN([concurrent-fencing-default], [default_concurrent_fencing],
  [default of concurrent-fencing in a CIB from before Pacemaker 3.0])
QUORATE_WITH_BOOLEAN([sbd-sync-default], [default_sbd_sync], [default of SBD_SYNC_RESOURCE_STARTUP])
QUORATE_WITH_NUMBER([resource-stickiness-default], [default_resource_stickiness], [0], [1000000], [0],
  [resource-stickiness that is written into a new CIB @<:@0: none@:>@])
QUORATE_WITH_NUMBER([daemon-user-id], [daemon_user_id], [1], [65533], [-],
  [id of the daemon user, if it has to be created @<:@any free one@:>@])
QUORATE_WITH_NUMBER([daemon-group-id], [daemon_group_id], [1], [65533], [-],
  [id of the daemon group, if it has to be created @<:@any free one@:>@])
dnl QUORATE_ENABLE_EXTRA(OPTION, CONDITIONAL, HELP)
AC_DEFUN([QUORATE_ENABLE_EXTRA],
  [AC_ARG_ENABLE([$1], [AS_HELP_STRING([--enable-$1], [$3])], [$2=$enableval], [$2=no])
   AS_CASE([${$2}], [yes|no], [], [AC_MSG_ERROR([--enable-$1 must be yes or no, not '${$2}'])])
   AM_CONDITIONAL([$2], [test ${$2} = yes])])
QUORATE_ENABLE_EXTRA([crm-mon-service], [CRM_MON_SERVICE], [install crm_mon.service and its environment file])
QUORATE_ENABLE_EXTRA([node-utilization-link], [NODE_UTILIZATION_LINK],
  [install ocf:pacemaker:NodeUtilization, a link to the agent of the provider heartbeat])

WARN_CFLAGS="-Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wformat=2 -Wno-unused-parameter"
AS_IF([test "$enable_werror" = yes], [WARN_CFLAGS="$WARN_CFLAGS -Werror"])
AC_SUBST([WARN_CFLAGS])
AS_IF([test "$enable_sanitizers" = yes],
  [SAN_FLAGS="-fsanitize=address,undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer"
   QUORATE_NEED_FLAGS([$SAN_FLAGS])])
AC_SUBST([SAN_FLAGS])

dnl QUORATE_HARDEN(VARIABLE, FLAGS, PATTERN, CONDITION): adds the flags if a program with a buffer links with them.
dnl Of a flag that the processor has no use for, Clang only warns: that counts as a refusal.
dnl It adds nothing if the builder has chosen already: by flags that match the shell pattern, or by a default of
dnl the compiler, which the preprocessor's condition detects.
AC_DEFUN([QUORATE_HARDEN],
  [AC_MSG_CHECKING([whether to add $2])
   added=no
   AS_CASE([" $CC $CPPFLAGS $CFLAGS $LDFLAGS "], [$3], [],
     [AC_COMPILE_IFELSE([AC_LANG_SOURCE([[#if $4
                                          #error not needed
                                          #endif
                                          extern int needed;]])],
        [flags_before=$CFLAGS
         CFLAGS="$CFLAGS -fPIC $2"
         AC_LINK_IFELSE([AC_LANG_SOURCE([[#include <stdio.h>
                                          int main(int count, char **words) {
                                              char text[64];
                                              snprintf(text, sizeof(text), "%s", words[count - 1]);
                                              return puts(text);
                                          }]])],
           [AS_IF([grep -qF -e "$2" conftest.err], [], [added=yes
                                                        $1="$$1 $2"])])
         CFLAGS=$flags_before])])
   AC_MSG_RESULT([$added])])

# These are the parts of GCC's -fhardened. The option itself will not do: Clang lacks it, it drops all of its
# linker's options if the builder gives any of them, and it takes the level of _FORTIFY_SOURCE from the C library
# that the compiler was built with.
HARDEN_CFLAGS= HARDEN_LDFLAGS= PIE_LDFLAGS=
AS_CASE([" $CC $CFLAGS "], [*" -fhardened "*], [enable_hardening=no])
AS_IF([test "$enable_hardening" = yes],
  [QUORATE_HARDEN([HARDEN_CFLAGS], [-fstack-protector-strong], [*-fstack-protector*|*-fno-stack-protector*],
                  [defined(__SSP_STRONG__) || defined(__SSP_ALL__)])
   QUORATE_HARDEN([HARDEN_CFLAGS], [-fstack-clash-protection], [*stack-clash-protection*|*-fstack-check*], [0])
   QUORATE_HARDEN([HARDEN_CFLAGS], [-fcf-protection=full], [*cf-protection*], [defined(__CET__)])
   QUORATE_HARDEN([HARDEN_CFLAGS], [-ftrivial-auto-var-init=zero], [*-ftrivial-auto-var-init*], [0])
   # The fortified calls need the optimizer, and would bypass the address sanitizer's own checks.
   AS_IF([test "$enable_sanitizers" != yes],
     [QUORATE_HARDEN([HARDEN_CFLAGS], [-D_FORTIFY_SOURCE=3], [*_FORTIFY_SOURCE*|*-fsanitize=*address*],
                     [defined(_FORTIFY_SOURCE) || !defined(__OPTIMIZE__)])])
   QUORATE_HARDEN([PIE_LDFLAGS], [-pie], [*no-pie*|*no-PIE*|*" -static "*], [0])
   QUORATE_HARDEN([HARDEN_LDFLAGS], [-Wl,-z,relro], [*norelro*], [0])
   QUORATE_HARDEN([HARDEN_LDFLAGS], [-Wl,-z,now], [*,lazy*|*"-z lazy"*|*-zlazy*], [0])])
AC_SUBST([HARDEN_CFLAGS])
AC_SUBST([HARDEN_LDFLAGS])
AC_SUBST([PIE_LDFLAGS])
hardening=$(echo $HARDEN_CFLAGS $PIE_LDFLAGS $HARDEN_LDFLAGS)

AC_CONFIG_FILES([Makefile config_defaults.h:packaging/config_defaults.h.in])
AC_OUTPUT

# expanded PATH: without the references to other directories that make would resolve
expanded() {
  path=$*
  while test "${path#*\$}" != "$path"; do eval "path=\"$path\""; done
  echo "$path"
}
# part FOUND OPTION-VALUE NEEDS...: whether an optional part is built, and why not
part() {
  AS_CASE([$1,$2], [yes,*], [echo yes], [no,no], [echo "no (disabled)"], [shift 2; echo "no (needs $*)"])
}
yes_or_no() {
  AS_IF([test $1 = 1], [echo yes], [echo no])
}
AC_MSG_NOTICE([$PACKAGE_STRING will be built with:

  corosync, pacemaker, tools  yes
  nozzle devices              $(part $have_nozzle $enable_nozzle libnozzle and libltdl)
  quorate-web                 $(part $have_web $enable_web libmicrohttpd 0.9.75)
  C unit tests                $(part $have_cmocka auto cmocka and libxslt)
  compiler                    $CC
  added for hardening         ${hardening:-nothing}
  sanitizers                  $enable_sanitizers
  warnings as errors          $enable_werror

  programs                    $(expanded $sbindir)
  pacemaker's daemons         $(expanded $libexecdir)/pacemaker
  libraries                   $(expanded $libdir)
  configuration               $(expanded $sysconfdir)
  environment files           $(expanded $configdir)
  state and logs              $(expanded $localstatedir)
  systemd units               $(expanded $systemdsystemunitdir)
  Nagios plugins              $(expanded $nagiosplugindir)
  cluster-glue plugins        $(expanded $stonithplugindir)
  Python                      $PYTHON
  PAM style                   $pam_style
  daemon user and group       $daemon_user:$daemon_group
  their ids                   $(echo $daemon_user_id:$daemon_group_id | sed s/-/any/g)

  concurrent fencing          $(yes_or_no $default_concurrent_fencing)
  the start waits for sbd     $(yes_or_no $default_sbd_sync)
  stickiness in a new CIB     $default_resource_stickiness
  crm_mon.service             $CRM_MON_SERVICE
  NodeUtilization link        $NODE_UTILIZATION_LINK
])
