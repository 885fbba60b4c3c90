# The executor

noinst_LTLIBRARIES += lrmd/liblrmdclient.la
lrmd_liblrmdclient_la_SOURCES = \
	lrmd/client/lrmd_client.c \
	lrmd/client/lrmd_remote.h \
	lrmd/client/lrmd_remote_client.c lrmd/client/name_lookup.c lrmd/client/name_lookup.h
lrmd_liblrmdclient_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(GNUTLS_CFLAGS)
lrmd_liblrmdclient_la_LIBADD = lrmd/liblrmdevent.la pacemaker/services/libservices.la \
	pacemaker/common/libremotestream.la $(GNUTLS_LIBS)

# Results as clients have them
noinst_LTLIBRARIES += lrmd/liblrmdevent.la
PURE_LIBS += lrmd/liblrmdevent.la
lrmd_liblrmdevent_la_SOURCES = lrmd/client/lrmd_event.c lrmd/client/lrmd_client.h
lrmd_liblrmdevent_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
lrmd_liblrmdevent_la_LIBADD = pacemaker/services/libagentdata.la

# Queues of operations
noinst_LTLIBRARIES += lrmd/libexecutorcore.la
PURE_LIBS += lrmd/libexecutorcore.la
lrmd_libexecutorcore_la_SOURCES = lrmd/core/lrmd_core.c lrmd/core/lrmd_core.h
lrmd_libexecutorcore_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
lrmd_libexecutorcore_la_LIBADD = pacemaker/services/libagentdata.la

pcmkdaemon_PROGRAMS += lrmd/pacemaker-execd
legacy_links += pacemaker-execd:lrmd
lrmd_pacemaker_execd_SOURCES = \
	lrmd/daemon/execd.c lrmd/daemon/execd.h \
	lrmd/daemon/execd_fence.c lrmd/daemon/execd_fence.h \
	lrmd/daemon/execd_local.c \
	lrmd/daemon/execd_watchdog.c
lrmd_pacemaker_execd_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
lrmd_pacemaker_execd_LDADD = lrmd/libexecutorcore.la stonithd/libstonithclient.la lrmd/liblrmdclient.la \
	stonithd/libfencedevice.la

# A scriptable client, for tests
check_PROGRAMS += tests/interop/lrmd/lrmd_probe
tests_interop_lrmd_lrmd_probe_SOURCES = tests/interop/lrmd/lrmd_probe.c
tests_interop_lrmd_lrmd_probe_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
tests_interop_lrmd_lrmd_probe_LDADD = lrmd/liblrmdclient.la

if HAVE_CMOCKA
check_PROGRAMS += tests/unit/lrmd/test_lrmd_core
TESTS += tests/unit/lrmd/test_lrmd_core
tests_unit_lrmd_test_lrmd_core_SOURCES = tests/unit/lrmd/test_lrmd_core.c
tests_unit_lrmd_test_lrmd_core_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_lrmd_test_lrmd_core_LDADD = lrmd/libexecutorcore.la $(CMOCKA_LIBS)
endif

# Sends requests no client would make, for tests
check_PROGRAMS += tests/interop/lrmd/ipc_raw
tests_interop_lrmd_ipc_raw_SOURCES = tests/interop/lrmd/ipc_raw.c
tests_interop_lrmd_ipc_raw_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
tests_interop_lrmd_ipc_raw_LDADD = pacemaker/common/libpcmkcommon.la

sbin_PROGRAMS += pacemaker-remoted
pacemaker_remoted_SOURCES = \
	lrmd/daemon/execd.c lrmd/daemon/execd.h \
	lrmd/daemon/execd_fence.c lrmd/daemon/execd_fence.h \
	lrmd/daemon/execd_watchdog.c \
	lrmd/daemon/remoted.c lrmd/daemon/remoted.h \
	lrmd/daemon/remoted_init.c \
	lrmd/daemon/remoted_proxy.c \
	lrmd/daemon/remoted_schemas.c
pacemaker_remoted_CPPFLAGS = $(AM_CPPFLAGS) -DEXECD_REMOTE
pacemaker_remoted_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(GNUTLS_CFLAGS)
pacemaker_remoted_LDADD = lrmd/libexecutorcore.la stonithd/libstonithclient.la lrmd/liblrmdclient.la \
	stonithd/libfencedevice.la cib/libcibstore.la $(GNUTLS_LIBS)

TESTS += tests/interop/lrmd/test_executor.sh
dist_check_SCRIPTS += tests/interop/private.sh tests/interop/lrmd/test_executor.sh
TESTS += tests/interop/lrmd/test_tls.py
dist_check_SCRIPTS += tests/interop/lrmd/test_tls.py
EXTRA_DIST += tests/interop/lrmd/executor_agent tests/interop/lrmd/executor.scenario

nodist_systemdsystemunit_DATA += lrmd/pacemaker_remote.service
EXTRA_DIST += lrmd/pacemaker_remote.service.in
CLEANFILES += lrmd/pacemaker_remote.service
dist_man_MANS += doc/man/pacemaker-remoted.8 doc/man/pacemaker_remoted.8

# its older name
install-exec-hook: install-remoted-name
install-remoted-name:
	cd $(DESTDIR)$(sbindir) && $(LN_S) -f pacemaker-remoted pacemaker_remoted
uninstall-hook: uninstall-remoted-name
uninstall-remoted-name:
	rm -f $(DESTDIR)$(sbindir)/pacemaker_remoted
.PHONY: install-remoted-name uninstall-remoted-name
