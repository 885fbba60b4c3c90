# Targets of pacemaker/crmd/ (crmd)
noinst_LTLIBRARIES += pacemaker/crmd/libcrmdcore.la
PURE_LIBS += pacemaker/crmd/libcrmdcore.la
pacemaker_crmd_libcrmdcore_la_SOURCES = \
	pacemaker/crmd/alerts.c \
	pacemaker/crmd/base.c \
	pacemaker/crmd/base.h \
	pacemaker/crmd/cib_events.c \
	pacemaker/crmd/cibcalls.c \
	pacemaker/crmd/claims.c \
	pacemaker/crmd/claims.h \
	pacemaker/crmd/claims_table.c \
	pacemaker/crmd/configuration.c \
	pacemaker/crmd/control.c \
	pacemaker/crmd/core.h \
	pacemaker/crmd/dc_role.c \
	pacemaker/crmd/dc_version.c \
	pacemaker/crmd/elect.c \
	pacemaker/crmd/executor.h \
	pacemaker/crmd/executor_private.h \
	pacemaker/crmd/fencing.c \
	pacemaker/crmd/former.c \
	pacemaker/crmd/fsa.c \
	pacemaker/crmd/fsa.h \
	pacemaker/crmd/fsa_private.h \
	pacemaker/crmd/fsa_tables.c \
	pacemaker/crmd/generations.c \
	pacemaker/crmd/inputs.c \
	pacemaker/crmd/join.h \
	pacemaker/crmd/join_client.c \
	pacemaker/crmd/join_dc.c \
	pacemaker/crmd/join_phases.c \
	pacemaker/crmd/join_private.h \
	pacemaker/crmd/join_sync.c \
	pacemaker/crmd/lrm.c \
	pacemaker/crmd/lrm_delete.c \
	pacemaker/crmd/lrm_history.c \
	pacemaker/crmd/lrm_late.c \
	pacemaker/crmd/lrm_metadata.c \
	pacemaker/crmd/lrm_orphans.c \
	pacemaker/crmd/lrm_result.c \
	pacemaker/crmd/lrm_stale.c \
	pacemaker/crmd/lrm_waiting.c \
	pacemaker/crmd/membership.c \
	pacemaker/crmd/membership.h \
	pacemaker/crmd/membership_private.h \
	pacemaker/crmd/messages.c \
	pacemaker/crmd/node_times.c \
	pacemaker/crmd/options.c \
	pacemaker/crmd/pe.c \
	pacemaker/crmd/peer_events.c \
	pacemaker/crmd/recovery.c \
	pacemaker/crmd/remote.c \
	pacemaker/crmd/remote_hosts.c \
	pacemaker/crmd/remote_proxy.c \
	pacemaker/crmd/send.c \
	pacemaker/crmd/te_carry.c \
	pacemaker/crmd/te_diff.c \
	pacemaker/crmd/te_graph.c \
	pacemaker/crmd/te_number.c \
	pacemaker/crmd/te_pass.c \
	pacemaker/crmd/te_results.c \
	pacemaker/crmd/te_run.c \
	pacemaker/crmd/throttle.c \
	pacemaker/crmd/timeouts.c \
	pacemaker/crmd/timers.c \
	pacemaker/crmd/transition.h \
	pacemaker/crmd/transition_private.h \
	pacemaker/crmd/under_way.c \
	pacemaker/crmd/watchdog.c \
	pacemaker/crmd/wishes.c
pacemaker_crmd_libcrmdcore_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
pacemaker_crmd_libcrmdcore_la_LIBADD = lrmd/liblrmdevent.la stonithd/libfencedevice.la \
	pacemaker/cluster/libpcmkpeers.la pacemaker/common/libpcmkrules.la pacemaker/common/libpcmkpure.la $(GLIB_LIBS)

pcmkdaemon_PROGRAMS += pacemaker/crmd/pacemaker-controld
legacy_links += pacemaker-controld:crmd
pacemaker_crmd_pacemaker_controld_SOURCES = \
	pacemaker/crmd/main.c pacemaker/crmd/shell.h \
	pacemaker/crmd/shell_cib.c \
	pacemaker/crmd/shell_cluster.c \
	pacemaker/crmd/shell_exec.c \
	pacemaker/crmd/shell_fencer.c \
	pacemaker/crmd/shell_host.c \
	pacemaker/crmd/shell_ipc.c \
	pacemaker/crmd/shell_metadata.c \
	pacemaker/crmd/shell_remote.c
pacemaker_crmd_pacemaker_controld_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
pacemaker_crmd_pacemaker_controld_LDADD = \
	pacemaker/crmd/libcrmdcore.la pacemaker/cluster/libpcmkcluster.la pacemaker/attrd/libattrdclient.la \
	cib/libcibclient.la stonithd/libstonithclient.la lrmd/liblrmdclient.la pacemaker/common/libpcmkcommon.la \
	$(BZ2_LIBS)

if HAVE_CMOCKA
check_LTLIBRARIES += tests/unit/libcrmdcluster.la
tests_unit_libcrmdcluster_la_SOURCES = tests/unit/pacemaker/crmd_cluster.c tests/unit/pacemaker/crmd_cluster.h
tests_unit_libcrmdcluster_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
tests_unit_libcrmdcluster_la_LIBADD = pacemaker/crmd/libcrmdcore.la cib/libcibcore.la

check_PROGRAMS += tests/unit/pacemaker/test_crmd tests/unit/pacemaker/test_crmd_messages tests/unit/pacemaker/test_crmd_leaving tests/unit/pacemaker/test_crmd_remote
TESTS += tests/unit/pacemaker/test_crmd tests/unit/pacemaker/test_crmd_messages tests/unit/pacemaker/test_crmd_leaving tests/unit/pacemaker/test_crmd_remote
tests_unit_pacemaker_test_crmd_messages_SOURCES = tests/unit/pacemaker/test_crmd_messages.c tests/unit/pacemaker/crmd_story.c tests/unit/pacemaker/crmd_story.h
tests_unit_pacemaker_test_crmd_messages_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_crmd_messages_LDADD = tests/unit/libcrmdcluster.la $(CMOCKA_LIBS) $(GLIB_LIBS)
check_PROGRAMS += tests/unit/pacemaker/test_crmd_claims
TESTS += tests/unit/pacemaker/test_crmd_claims
tests_unit_pacemaker_test_crmd_claims_SOURCES = tests/unit/pacemaker/test_crmd_claims.c tests/unit/pacemaker/crmd_story.c tests/unit/pacemaker/crmd_story.h
tests_unit_pacemaker_test_crmd_claims_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_crmd_claims_LDADD = tests/unit/libcrmdcluster.la $(CMOCKA_LIBS) $(GLIB_LIBS)
tests_unit_pacemaker_test_crmd_leaving_SOURCES = tests/unit/pacemaker/test_crmd_leaving.c tests/unit/pacemaker/crmd_story.c tests/unit/pacemaker/crmd_story.h
tests_unit_pacemaker_test_crmd_leaving_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_crmd_leaving_LDADD = tests/unit/libcrmdcluster.la $(CMOCKA_LIBS) $(GLIB_LIBS)
tests_unit_pacemaker_test_crmd_remote_SOURCES = tests/unit/pacemaker/test_crmd_remote.c tests/unit/pacemaker/crmd_story.c tests/unit/pacemaker/crmd_story.h
tests_unit_pacemaker_test_crmd_remote_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_crmd_remote_LDADD = tests/unit/libcrmdcluster.la $(CMOCKA_LIBS) $(GLIB_LIBS)
tests_unit_pacemaker_test_crmd_SOURCES = tests/unit/pacemaker/test_crmd.c tests/unit/pacemaker/crmd_story.c tests/unit/pacemaker/crmd_story.h
tests_unit_pacemaker_test_crmd_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_crmd_LDADD = tests/unit/libcrmdcluster.la $(CMOCKA_LIBS) $(GLIB_LIBS)

check_PROGRAMS += tests/unit/pacemaker/test_crmd_options
TESTS += tests/unit/pacemaker/test_crmd_options
tests_unit_pacemaker_test_crmd_options_SOURCES = tests/unit/pacemaker/test_crmd_options.c tests/unit/pacemaker/crmd_story.c
tests_unit_pacemaker_test_crmd_options_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_crmd_options_LDADD = tests/unit/libcrmdcluster.la $(CMOCKA_LIBS) $(GLIB_LIBS)

check_PROGRAMS += tests/unit/pacemaker/test_crmd_generations
TESTS += tests/unit/pacemaker/test_crmd_generations
tests_unit_pacemaker_test_crmd_generations_SOURCES = tests/unit/pacemaker/test_crmd_generations.c tests/unit/pacemaker/crmd_story.c
tests_unit_pacemaker_test_crmd_generations_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_crmd_generations_LDADD = tests/unit/libcrmdcluster.la $(CMOCKA_LIBS) $(GLIB_LIBS)

check_PROGRAMS += tests/unit/pacemaker/test_crmd_cost
TESTS += tests/unit/pacemaker/test_crmd_cost
tests_unit_pacemaker_test_crmd_cost_SOURCES = tests/unit/pacemaker/test_crmd_cost.c tests/unit/pacemaker/crmd_story.c
tests_unit_pacemaker_test_crmd_cost_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_crmd_cost_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=xml_get,--wrap=cib_perform
tests_unit_pacemaker_test_crmd_cost_LDADD = tests/unit/libcrmdcluster.la $(CMOCKA_LIBS) $(GLIB_LIBS)

check_PROGRAMS += tests/unit/pacemaker/test_crmd_random
TESTS += tests/unit/pacemaker/test_crmd_random
tests_unit_pacemaker_test_crmd_random_SOURCES = tests/unit/pacemaker/test_crmd_random.c
tests_unit_pacemaker_test_crmd_random_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_crmd_random_LDADD = tests/unit/libcrmdcluster.la $(CMOCKA_LIBS) $(GLIB_LIBS)

check_PROGRAMS += tests/unit/pacemaker/test_agent_metadata
TESTS += tests/unit/pacemaker/test_agent_metadata
tests_unit_pacemaker_test_agent_metadata_SOURCES = tests/unit/pacemaker/test_agent_metadata.c pacemaker/crmd/shell_metadata.c
tests_unit_pacemaker_test_agent_metadata_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_agent_metadata_LDADD = pacemaker/common/libpcmkcommon.la $(CMOCKA_LIBS) $(GLIB_LIBS)
endif
EXTRA_DIST += pacemaker/crmd/README.md tests/fuzz/fuzz_crmd.c
