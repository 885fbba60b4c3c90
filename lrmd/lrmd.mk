# The executor

noinst_LIBRARIES += lrmd/liblrmdclient.a
lrmd_liblrmdclient_a_SOURCES = \
	lrmd/client/lrmd_client.c \
	lrmd/client/lrmd_remote.h \
	lrmd/client/lrmd_remote_client.c lrmd/client/name_lookup.c lrmd/client/name_lookup.h
liblrmdclient = lrmd/liblrmdclient.a $(liblrmdevent) $(libremotestream) $(libservices) $(GNUTLS_LIBS)

# Results as clients have them
noinst_LIBRARIES += lrmd/liblrmdevent.a
PURE_LIBS += lrmd/liblrmdevent.a
lrmd_liblrmdevent_a_SOURCES = lrmd/client/lrmd_event.c lrmd/client/lrmd_client.h
liblrmdevent = lrmd/liblrmdevent.a $(libagentdata)

# Queues of operations
noinst_LIBRARIES += lrmd/libexecutorcore.a
PURE_LIBS += lrmd/libexecutorcore.a
lrmd_libexecutorcore_a_SOURCES = \
	lrmd/core/hint.c lrmd/core/hint.h \
	lrmd/core/checks.c lrmd/core/checks.h \
	lrmd/core/health.c lrmd/core/health.h \
	lrmd/core/lrmd_core.c lrmd/core/lrmd_core.h \
	lrmd/core/search.c lrmd/core/search.h \
	lrmd/core/value_sets.c lrmd/core/value_sets.h
libexecutorcore = lrmd/libexecutorcore.a $(libagentdata) $(libpcmkrules)

# The requests of health checks; the only program that loads libcurl
pcmkdaemon_PROGRAMS += lrmd/quorate-health-checker
lrmd_quorate_health_checker_SOURCES = lrmd/checker/checker.c lrmd/checker/checker.h
lrmd_quorate_health_checker_LDADD = $(libpcmkrules) $(CURL_LIBS)
TESTS += tests/unit/lrmd/test_checker.py

pcmkdaemon_PROGRAMS += lrmd/pacemaker-execd
legacy_links += pacemaker-execd:lrmd
lrmd_pacemaker_execd_SOURCES = \
	lrmd/daemon/former_agents.c lrmd/daemon/former_agents.h \
	lrmd/daemon/address_watch.c lrmd/daemon/address_watch.h \
	lrmd/daemon/hint_sources.c lrmd/daemon/hint_sources.h \
	lrmd/daemon/op_timers.c lrmd/daemon/op_timers.h \
	lrmd/daemon/value_files.c lrmd/daemon/value_files.h \
	lrmd/daemon/execd.c lrmd/daemon/execd.h \
	lrmd/daemon/execd_checks.c lrmd/daemon/execd_checks.h \
	lrmd/daemon/execd_fence.c lrmd/daemon/execd_fence.h \
	lrmd/daemon/execd_local.c \
	lrmd/daemon/execd_watchdog.c
lrmd_pacemaker_execd_LDADD = $(libexecutorcore) $(libstonithclient) $(liblrmdclient) $(libfencedevice)

# The parent of agents' servers. There is one for each, so it links nothing but the C library.
pcmkdaemon_PROGRAMS += lrmd/pacemaker-hintd
lrmd_pacemaker_hintd_SOURCES = lrmd/hintd/main.c

# A scriptable client, for tests
check_PROGRAMS += tests/interop/lrmd/lrmd_probe
tests_interop_lrmd_lrmd_probe_LDADD = $(liblrmdclient)

if HAVE_CMOCKA
unit_tests += tests/unit/lrmd/test_lrmd_core
tests_unit_lrmd_test_lrmd_core_LDADD = $(libexecutorcore) $(CMOCKA_LIBS)
unit_tests += tests/unit/lrmd/test_checks
tests_unit_lrmd_test_checks_LDADD = $(libexecutorcore) $(CMOCKA_LIBS)
unit_tests += tests/unit/lrmd/test_values
tests_unit_lrmd_test_values_LDADD = $(libexecutorcore) $(CMOCKA_LIBS)
endif

# Sends requests no client would make, for tests
check_PROGRAMS += tests/interop/lrmd/ipc_raw
tests_interop_lrmd_ipc_raw_LDADD = $(libpcmkcommon)

sbin_PROGRAMS += pacemaker-remoted
pacemaker_remoted_SOURCES = \
	lrmd/daemon/former_agents.c lrmd/daemon/former_agents.h \
	lrmd/daemon/address_watch.c lrmd/daemon/address_watch.h \
	lrmd/daemon/hint_sources.c lrmd/daemon/hint_sources.h \
	lrmd/daemon/op_timers.c lrmd/daemon/op_timers.h \
	lrmd/daemon/value_files.c lrmd/daemon/value_files.h \
	lrmd/daemon/execd.c lrmd/daemon/execd.h \
	lrmd/daemon/execd_checks.c lrmd/daemon/execd_checks.h \
	lrmd/daemon/execd_fence.c lrmd/daemon/execd_fence.h \
	lrmd/daemon/execd_watchdog.c \
	lrmd/daemon/remoted.c lrmd/daemon/remoted.h \
	lrmd/daemon/remoted_init.c \
	lrmd/daemon/remoted_proxy.c \
	lrmd/daemon/remoted_schemas.c
pacemaker_remoted_CPPFLAGS = $(AM_CPPFLAGS) -DEXECD_REMOTE
pacemaker_remoted_LDADD = $(libexecutorcore) $(libstonithclient) $(liblrmdclient) $(libfencedevice) \
	$(libcibstore)

TESTS += tests/interop/lrmd/test_executor.sh
TESTS += tests/interop/lrmd/test_tls.py tests/interop/lrmd/test_overload.py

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
