# The command-line tools of corosync
sbin_PROGRAMS += tools/corosync-cfgtool tools/corosync-cmapctl tools/corosync-cpgtool tools/corosync-keygen \
	tools/corosync-quorumtool

tools_corosync_cfgtool_SOURCES = tools/corosync/corosync-cfgtool.c tools/corosync/corosync_number.h \
	tools/corosync/cfgtool_reload.c tools/corosync/cfgtool_reload.h
tools_corosync_cfgtool_LDADD = $(libwritten) corosync/client/libcfg.la corosync/client/libcmap.la \
	corosync/client/libcorosync_common.la

tools_corosync_cmapctl_SOURCES = tools/corosync/corosync-cmapctl.c
tools_corosync_cmapctl_LDADD = $(libwritten) corosync/client/libcmap.la corosync/client/libcorosync_common.la

tools_corosync_cpgtool_SOURCES = tools/corosync/corosync-cpgtool.c
tools_corosync_cpgtool_LDADD = $(libwritten) corosync/client/libcpg.la corosync/client/libcfg.la \
	corosync/client/libcorosync_common.la

tools_corosync_keygen_SOURCES = tools/corosync/corosync-keygen.c tools/corosync/corosync_number.h
tools_corosync_keygen_LDADD = $(libwritten)

tools_corosync_quorumtool_SOURCES = tools/corosync/corosync-quorumtool.c tools/corosync/corosync_number.h
tools_corosync_quorumtool_LDADD = $(libidentity) $(libwritten) corosync/client/libquorum.la \
	corosync/client/libvotequorum.la corosync/client/libcfg.la corosync/client/libcmap.la \
	corosync/client/libcorosync_common.la

sbin_PROGRAMS += tools/corosync-notifyd
tools_corosync_notifyd_SOURCES = tools/corosync/corosync-notifyd.c tools/corosync/notifyd.h \
	tools/corosync/notifyd_dbus.c tools/corosync/notifyd_snmp.c
tools_corosync_notifyd_LDADD = $(libidentity) corosync/client/libcfg.la corosync/client/libcmap.la \
	corosync/client/libquorum.la corosync/client/libcorosync_common.la $(SYSTEMD_LIBS)

# Debian puts it in /usr/bin
nodist_bin_SCRIPTS = tools/corosync/corosync-blackbox
EXTRA_DIST += tools/corosync/corosync-blackbox.in
CLEANFILES += tools/corosync/corosync-blackbox

# Our tools and libraries beside Debian's, on both daemons
TESTS += tests/interop/corosync/test_corosync_api.sh tests/interop/tools/test_corosync_tools.sh \
	tests/interop/corosync/test_qdevice.sh tests/interop/tools/test_notifyd.sh

dist_man_MANS += doc/man/corosync.8 doc/man/corosync.conf.5 doc/man/corosync-blackbox.8 \
	doc/man/corosync-cfgtool.8 doc/man/corosync-cmapctl.8 \
	doc/man/corosync-cpgtool.8 doc/man/corosync-keygen.8 doc/man/corosync-notifyd.8 \
	doc/man/corosync-quorumtool.8 doc/man/cmap_keys.7 doc/man/corosync_overview.7 doc/man/votequorum.5

nodist_systemdsystemunit_DATA += tools/corosync/corosync-notifyd.service
EXTRA_DIST += tools/corosync/corosync-notifyd.service.in
CLEANFILES += tools/corosync/corosync-notifyd.service

# rights of the notifier's D-Bus signals, and its options
dbuspolicydir = $(sysconfdir)/dbus-1/system.d
dist_dbuspolicy_DATA = tools/corosync/corosync-signals.conf
settings += tools/corosync/corosync-notifyd.default:$(configdir)/corosync-notifyd
