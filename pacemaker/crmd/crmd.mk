# Targets of pacemaker/crmd/ (crmd)
noinst_LIBRARIES += pacemaker/crmd/libcrmdcore.a
PURE_LIBS += pacemaker/crmd/libcrmdcore.a
pacemaker_crmd_libcrmdcore_a_SOURCES = \
	pacemaker/crmd/core.h \
	pacemaker/crmd/base/base.c \
	pacemaker/crmd/base/base.h \
	pacemaker/crmd/base/cibcalls.c \
	pacemaker/crmd/base/fsa.h \
	pacemaker/crmd/base/fsa_tables.c \
	pacemaker/crmd/base/inputs.c \
	pacemaker/crmd/base/options.c \
	pacemaker/crmd/base/send.c \
	pacemaker/crmd/base/timers.c \
	pacemaker/crmd/membership/dc_version.c \
	pacemaker/crmd/membership/departures.c \
	pacemaker/crmd/membership/elect.c \
	pacemaker/crmd/membership/expectation.c \
	pacemaker/crmd/membership/generations.c \
	pacemaker/crmd/membership/join_phases.c \
	pacemaker/crmd/membership/membership.c \
	pacemaker/crmd/membership/membership.h \
	pacemaker/crmd/membership/membership_private.h \
	pacemaker/crmd/membership/node_times.c \
	pacemaker/crmd/membership/start_state.c \
	pacemaker/crmd/membership/wishes.c \
	pacemaker/crmd/executor/alerts.c \
	pacemaker/crmd/executor/exec_node.h \
	pacemaker/crmd/executor/executor.h \
	pacemaker/crmd/executor/executor_private.h \
	pacemaker/crmd/executor/forgotten.c \
	pacemaker/crmd/executor/former.c \
	pacemaker/crmd/executor/health_checks.c \
	pacemaker/crmd/executor/lrm_calls.c \
	pacemaker/crmd/executor/lrm_cancel.c \
	pacemaker/crmd/executor/lrm_delete.c \
	pacemaker/crmd/executor/lrm_dispatch.c \
	pacemaker/crmd/executor/lrm_execute.c \
	pacemaker/crmd/executor/lrm_fake.c \
	pacemaker/crmd/executor/lrm_history.c \
	pacemaker/crmd/executor/lrm_late.c \
	pacemaker/crmd/executor/recent_failures.c \
	pacemaker/crmd/executor/lrm_may_run.c \
	pacemaker/crmd/executor/lrm_metadata.c \
	pacemaker/crmd/executor/lrm_nodes.c \
	pacemaker/crmd/executor/lrm_params.c \
	pacemaker/crmd/executor/lrm_pending.c \
	pacemaker/crmd/executor/pending_reports.c \
	pacemaker/crmd/executor/lrm_resources.c \
	pacemaker/crmd/executor/lrm_result.c \
	pacemaker/crmd/executor/lrm_waiting.c \
	pacemaker/crmd/watchdog/watchdog.c \
	pacemaker/crmd/watchdog/watchdog.h \
	pacemaker/crmd/watchdog/watchdog_left.c \
	pacemaker/crmd/watchdog/watchdog_options.c \
	pacemaker/crmd/watchdog/watchdog_private.h \
	pacemaker/crmd/remote/remote.c \
	pacemaker/crmd/remote/remote.h \
	pacemaker/crmd/remote/remote_hosts.c \
	pacemaker/crmd/remote/remote_node.c \
	pacemaker/crmd/remote/remote_private.h \
	pacemaker/crmd/remote/remote_proxy.c \
	pacemaker/crmd/remote/remote_stale.c \
	pacemaker/crmd/remote/remote_state.c \
	pacemaker/crmd/transition/claims.c \
	pacemaker/crmd/transition/claims.h \
	pacemaker/crmd/transition/claims_table.c \
	pacemaker/crmd/transition/fencing.c \
	pacemaker/crmd/transition/outage_time.c \
	pacemaker/crmd/transition/pe.c pacemaker/crmd/transition/pe_input.c \
	pacemaker/crmd/transition/te_awaited.c \
	pacemaker/crmd/transition/te_diff.c \
	pacemaker/crmd/transition/te_graph.c \
	pacemaker/crmd/transition/te_number.c \
	pacemaker/crmd/transition/te_pass.c \
	pacemaker/crmd/transition/te_results.c \
	pacemaker/crmd/transition/te_run.c \
	pacemaker/crmd/transition/throttle.c \
	pacemaker/crmd/transition/transition.h \
	pacemaker/crmd/transition/transition_private.h \
	pacemaker/crmd/transition/under_way.c \
	pacemaker/crmd/join/join.h \
	pacemaker/crmd/join/join_client.c \
	pacemaker/crmd/join/join_dc.c \
	pacemaker/crmd/join/join_private.h \
	pacemaker/crmd/join/join_sync.c \
	pacemaker/crmd/fsa/cib_events.c \
	pacemaker/crmd/fsa/configuration.c \
	pacemaker/crmd/fsa/control.c \
	pacemaker/crmd/fsa/dc_role.c \
	pacemaker/crmd/fsa/fsa.c \
	pacemaker/crmd/fsa/fsa_private.h \
	pacemaker/crmd/fsa/messages.c \
	pacemaker/crmd/fsa/peer_events.c \
	pacemaker/crmd/fsa/timeouts.c
libcrmdcore = pacemaker/crmd/libcrmdcore.a $(liblrmdevent) $(libpcmkpeers) $(libfencedevice)

pcmkdaemon_PROGRAMS += pacemaker/crmd/pacemaker-controld
legacy_links += pacemaker-controld:crmd
pacemaker_crmd_pacemaker_controld_SOURCES = \
	pacemaker/crmd/daemon/main.c pacemaker/crmd/daemon/shell.h \
	pacemaker/crmd/daemon/shell_cib.c \
	pacemaker/crmd/daemon/shell_cluster.c \
	pacemaker/crmd/daemon/shell_exec.c \
	pacemaker/crmd/daemon/shell_fencer.c \
	pacemaker/crmd/daemon/shell_host.c \
	pacemaker/crmd/daemon/shell_ipc.c \
	pacemaker/crmd/daemon/shell_metadata.c \
	pacemaker/crmd/daemon/shell_remote.c
pacemaker_crmd_pacemaker_controld_LDADD = $(libcrmdcore) $(libpcmkcluster) $(libattrdclient) $(libcibclient) \
	$(libstonithclient) $(liblrmdclient)

if HAVE_CMOCKA
check_LIBRARIES += tests/unit/libcrmdsolo.a
tests_unit_libcrmdsolo_a_SOURCES = \
	tests/unit/pacemaker/crmd/solo.c \
	tests/unit/pacemaker/crmd/solo_executor.c \
	tests/unit/pacemaker/crmd/solo_scenes.c
libcrmdsolo = tests/unit/libcrmdsolo.a $(libcibcore) $(libcrmdcore) $(CMOCKA_LIBS)

unit_tests += tests/unit/pacemaker/crmd/test_solo_claim_copies
tests_unit_pacemaker_crmd_test_solo_claim_copies_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_may_run
tests_unit_pacemaker_crmd_test_may_run_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/test_result_readers
tests_unit_pacemaker_test_result_readers_LDADD = $(libincidents) $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_claims
tests_unit_pacemaker_crmd_test_solo_claims_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_checks
tests_unit_pacemaker_crmd_test_solo_checks_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_clients
tests_unit_pacemaker_crmd_test_solo_clients_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_cost
tests_unit_pacemaker_crmd_test_solo_cost_LDADD = $(libcrmdsolo)
tests_unit_pacemaker_crmd_test_solo_cost_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=xml_get,--wrap=cib_perform
unit_tests += tests/unit/pacemaker/crmd/test_solo_damage
tests_unit_pacemaker_crmd_test_solo_damage_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_election
tests_unit_pacemaker_crmd_test_solo_election_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_end
tests_unit_pacemaker_crmd_test_end_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_expectation
tests_unit_pacemaker_crmd_test_expectation_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_fencing
tests_unit_pacemaker_crmd_test_solo_fencing_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_generations
tests_unit_pacemaker_crmd_test_solo_generations_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_history
tests_unit_pacemaker_crmd_test_solo_history_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_inputs
tests_unit_pacemaker_crmd_test_solo_inputs_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_join_dc
tests_unit_pacemaker_crmd_test_solo_join_dc_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_join_member
tests_unit_pacemaker_crmd_test_solo_join_member_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_migration
tests_unit_pacemaker_crmd_test_solo_migration_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_nodes
tests_unit_pacemaker_crmd_test_solo_nodes_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_options
tests_unit_pacemaker_crmd_test_solo_options_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_pending
tests_unit_pacemaker_crmd_test_solo_pending_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_remote
tests_unit_pacemaker_crmd_test_solo_remote_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_remote_resources
tests_unit_pacemaker_crmd_test_solo_remote_resources_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_results
tests_unit_pacemaker_crmd_test_solo_results_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_shutdown
tests_unit_pacemaker_crmd_test_solo_shutdown_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_watchdog
tests_unit_pacemaker_crmd_test_solo_watchdog_LDADD = $(libcrmdsolo)
unit_tests += tests/unit/pacemaker/crmd/test_solo_transitions
tests_unit_pacemaker_crmd_test_solo_transitions_LDADD = $(libcrmdsolo)

unit_tests += tests/unit/pacemaker/test_agent_metadata
tests_unit_pacemaker_test_agent_metadata_SOURCES = tests/unit/pacemaker/test_agent_metadata.c \
	pacemaker/crmd/daemon/shell_metadata.c
tests_unit_pacemaker_test_agent_metadata_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
endif
