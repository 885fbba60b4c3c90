# Targets of pacemaker/common/ (common)
noinst_LIBRARIES += pacemaker/common/libpcmkpure.a
PURE_LIBS += pacemaker/common/libpcmkpure.a
pacemaker_common_libpcmkpure_a_SOURCES = \
	pacemaker/common/ipc/bz.c pacemaker/common/ipc/bz.h \
	pacemaker/common/generation.c pacemaker/common/generation.h \
	pacemaker/common/iso8601.c pacemaker/common/iso8601.h \
	pacemaker/common/score.c pacemaker/common/score.h \
	pacemaker/common/ipc/ipc_wire.c pacemaker/common/ipc/ipc_wire.h \
	pacemaker/common/log.c pacemaker/common/log.h \
	pacemaker/common/xml/message.c pacemaker/common/xml/message.h \
	pacemaker/common/must_hold.h \
	pacemaker/common/config/dc_view.c pacemaker/common/config/dc_view.h \
	pacemaker/common/config/fence_action.h \
	pacemaker/common/config/node_state.h \
	pacemaker/common/config/op_digest.c pacemaker/common/config/op_digest.h \
	pacemaker/common/op_key.c pacemaker/common/op_key.h \
	pacemaker/common/printable.c pacemaker/common/printable.h \
	pacemaker/common/shell_words.c pacemaker/common/shell_words.h \
	pacemaker/common/results.c pacemaker/common/results.h \
	pacemaker/common/config/secrets.c pacemaker/common/config/secrets.h \
	pacemaker/common/config/agent_output.c pacemaker/common/config/agent_output.h \
	pacemaker/common/task.c pacemaker/common/task.h \
	pacemaker/common/config/history_entry.c pacemaker/common/config/history_entry.h \
	pacemaker/common/config/may_run.c pacemaker/common/config/may_run.h \
	pacemaker/common/table_order.h \
	pacemaker/common/places.h pacemaker/common/text.h pacemaker/common/command/keep.h \
	pacemaker/common/time_format.c pacemaker/common/time_format.h \
	pacemaker/common/xml/xml.c pacemaker/common/xml/xml.h \
	pacemaker/common/xml/xml_parse.c \
	pacemaker/common/xml/xml_error.h \
	pacemaker/common/xml/xml_text.c pacemaker/common/xml/xml_substitutes.h pacemaker/common/xml/xml_written.h
libpcmkpure = pacemaker/common/libpcmkpure.a $(XML_LIBS) $(GLIB_LIBS) $(BZ2_LIBS)

noinst_LIBRARIES += pacemaker/common/libpcmkcommon.a
pacemaker_common_libpcmkcommon_a_SOURCES = \
	pacemaker/common/daemon/daemon.c pacemaker/common/daemon/daemon.h \
	pacemaker/common/command/daemon_args.c pacemaker/common/command/daemon_args.h \
	pacemaker/common/daemon/daemon_log.c pacemaker/common/daemon/log_mode.h \
	pacemaker/common/xml/input.c pacemaker/common/xml/input.h \
	pacemaker/common/ipc/ipc_client.c pacemaker/common/ipc/ipc.h \
	pacemaker/common/ipc/ipc_handshake.c pacemaker/common/ipc/ipc_handshake.h \
	pacemaker/common/ipc/ipc_internal.h \
	pacemaker/common/ipc/ipc_outbox.c pacemaker/common/ipc/ipc_outbox.h \
	pacemaker/common/ipc/ipc_large.c pacemaker/common/ipc/ipc_large.h \
	pacemaker/common/ipc/ipc_parts.c pacemaker/common/ipc/ipc_parts.h \
	pacemaker/common/ipc/ipc_server.c \
	pacemaker/common/daemon/local_time.h \
	pacemaker/common/daemon/mainloop.c pacemaker/common/daemon/mainloop.h \
	pacemaker/common/daemon/new_file.c pacemaker/common/daemon/new_file.h \
	pacemaker/common/command/options.c \
	pacemaker/common/output/output.c pacemaker/common/output/output.h \
	pacemaker/common/output/output_private.h pacemaker/common/output/output_style.h \
	pacemaker/common/output/output_list.c \
	pacemaker/common/output/terminal.c pacemaker/common/output/terminal.h \
	pacemaker/common/command/tool.c pacemaker/common/command/tool.h \
	pacemaker/common/daemon/trusted_path.c pacemaker/common/daemon/trusted_path.h \
	pacemaker/common/daemon/watchdog.c pacemaker/common/daemon/watchdog.h
libpcmkcommon = pacemaker/common/libpcmkcommon.a $(libidentity) $(libwritten) $(libpcmkrules) $(QB_LIBS) \
	$(UUID_LIBS)

# --list-options
noinst_LIBRARIES += pacemaker/common/liboptionlist.a
pacemaker_common_liboptionlist_a_SOURCES = pacemaker/common/output/option_list.c pacemaker/common/output/option_list.h
liboptionlist = pacemaker/common/liboptionlist.a $(libpcmkcommon)

# GnuTLS, and the system's crypto policy
noinst_LIBRARIES += pacemaker/common/libtlspolicy.a
pacemaker_common_libtlspolicy_a_SOURCES = pacemaker/common/tls/tls_policy.c pacemaker/common/tls/tls_policy.h \
	pacemaker/common/tls/tls_library.c pacemaker/common/tls/tls_library.h
libtlspolicy = pacemaker/common/libtlspolicy.a
if HAVE_CMOCKA
unit_tests += tests/unit/pacemaker/test_tls_policy
tests_unit_pacemaker_test_tls_policy_LDADD = $(libremotestream) $(GNUTLS_LIBS) $(CMOCKA_LIBS)
endif

# Messages over TCP and TLS
noinst_LIBRARIES += pacemaker/common/libremotestream.a
pacemaker_common_libremotestream_a_SOURCES = pacemaker/common/tls/remote_stream.c pacemaker/common/tls/remote_stream.h \
	pacemaker/common/tls/tls_keys.c pacemaker/common/tls/tls_keys.h \
	pacemaker/common/tls/tls_session.c pacemaker/common/tls/tls_session.h
libremotestream = pacemaker/common/libremotestream.a $(libpcmkcommon) $(libtlspolicy)

# Users and their passwords
noinst_LIBRARIES += pacemaker/common/libaccounts.a
pacemaker_common_libaccounts_a_SOURCES = pacemaker/common/daemon/accounts.c pacemaker/common/daemon/accounts.h
libaccounts = pacemaker/common/libaccounts.a $(PAM_LIBS)

# Scores, times, rules and name/value blocks of the CIB
noinst_LIBRARIES += pacemaker/common/libpcmkrules.a
PURE_LIBS += pacemaker/common/libpcmkrules.a
pacemaker_common_libpcmkrules_a_SOURCES = \
	pacemaker/common/config/alert_config.c pacemaker/common/config/alert_config.h \
	pacemaker/common/config/cluster_option_table.c \
	pacemaker/common/config/cluster_options.c pacemaker/common/config/cluster_options.h \
	pacemaker/common/output/meta_options.c pacemaker/common/output/meta_options.h \
	pacemaker/common/config/nvsets.c pacemaker/common/config/nvsets.h \
	pacemaker/common/config/option_def.h \
	pacemaker/common/config/rules.c pacemaker/common/config/rules.h
libpcmkrules = pacemaker/common/libpcmkrules.a $(libpcmkpure)

if HAVE_CMOCKA
unit_tests += tests/unit/pacemaker/test_alert_config
tests_unit_pacemaker_test_alert_config_LDADD = $(libpcmkrules) $(CMOCKA_LIBS)

unit_tests += tests/unit/pacemaker/test_generation
tests_unit_pacemaker_test_generation_LDADD = $(libpcmkpure) $(CMOCKA_LIBS)

unit_tests += tests/unit/pacemaker/test_op_key tests/unit/pacemaker/test_xml \
	tests/unit/pacemaker/test_pcmk_wire tests/unit/pacemaker/test_results
unit_tests += tests/unit/pacemaker/test_history_entry
tests_unit_pacemaker_test_history_entry_LDADD = $(libpcmkpure) $(CMOCKA_LIBS)
unit_tests += tests/unit/pacemaker/test_agent_output
tests_unit_pacemaker_test_agent_output_LDADD = $(libpcmkpure) $(CMOCKA_LIBS)
unit_tests += tests/unit/pacemaker/test_new_file
tests_unit_pacemaker_test_new_file_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
tests_unit_pacemaker_test_new_file_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=close
unit_tests += tests/unit/pacemaker/test_agent_bytes
tests_unit_pacemaker_test_agent_bytes_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
unit_tests += tests/unit/pacemaker/test_transition_key
tests_unit_pacemaker_test_transition_key_LDADD = $(GLIB_LIBS) $(CMOCKA_LIBS)
tests_unit_pacemaker_test_op_key_LDADD = $(libpcmkpure) $(CMOCKA_LIBS)
tests_unit_pacemaker_test_xml_LDADD = $(libpcmkpure) $(CMOCKA_LIBS)
tests_unit_pacemaker_test_pcmk_wire_LDADD = $(libpcmkpeers) $(CMOCKA_LIBS)
tests_unit_pacemaker_test_results_LDADD = $(libpcmkpure) $(CMOCKA_LIBS)
unit_tests += tests/unit/pacemaker/test_ipc tests/unit/pacemaker/test_output tests/unit/pacemaker/test_mainloop
tests_unit_pacemaker_test_mainloop_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
unit_tests += tests/unit/pacemaker/test_panic
tests_unit_pacemaker_test_panic_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
tests_unit_pacemaker_test_ipc_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
tests_unit_pacemaker_test_output_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
unit_tests += tests/unit/pacemaker/test_daemon_log
tests_unit_pacemaker_test_daemon_log_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
endif

EXTRA_DIST += pacemaker/common/transition_key.h pacemaker/common/config/claim.h \
	pacemaker/common/config/left_running.h pacemaker/common/config/node_records.h \
	pacemaker/common/config/acl_user.h pacemaker/common/config/cib_clients.h
EXTRA_DIST += pacemaker/common/config/op_result.h \
	pacemaker/common/config/connection.h
