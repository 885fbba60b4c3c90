# Targets of lib/common/ (common)
noinst_LIBRARIES += lib/common/libpcmkpure.a
PURE_LIBS += lib/common/libpcmkpure.a
lib_common_libpcmkpure_a_SOURCES = \
	lib/common/ipc/bz.c lib/common/ipc/bz.h \
	lib/common/generation.c lib/common/generation.h \
	lib/common/iso8601.c lib/common/iso8601.h \
	lib/common/score.c lib/common/score.h \
	lib/common/ipc/ipc_wire.c lib/common/ipc/ipc_wire.h \
	lib/common/log.c lib/common/log.h \
	lib/common/xml/message.c lib/common/xml/message.h \
	lib/common/must_hold.h \
	lib/common/config/dc_view.c lib/common/config/dc_view.h \
	lib/common/config/fence_action.h \
	lib/common/config/node_state.h \
	lib/common/config/op_digest.c lib/common/config/op_digest.h \
	lib/common/op_key.c lib/common/op_key.h \
	lib/common/printable.c lib/common/printable.h \
	lib/common/shell_words.c lib/common/shell_words.h \
	lib/common/results.c lib/common/results.h \
	lib/common/config/secrets.c lib/common/config/secrets.h \
	lib/common/config/agent_output.c lib/common/config/agent_output.h \
	lib/common/task.c lib/common/task.h \
	lib/common/config/history_entry.c lib/common/config/history_entry.h \
	lib/common/config/may_run.c lib/common/config/may_run.h \
	lib/common/table_order.h \
	lib/common/places.h lib/common/text.h lib/common/command/keep.h \
	lib/common/time_format.c lib/common/time_format.h \
	lib/common/xml/xml.c lib/common/xml/xml.h \
	lib/common/xml/xml_parse.c \
	lib/common/xml/xml_error.h \
	lib/common/xml/xml_text.c lib/common/xml/xml_substitutes.h lib/common/xml/xml_written.h
libpcmkpure = lib/common/libpcmkpure.a $(XML_LIBS) $(GLIB_LIBS) $(BZ2_LIBS)

noinst_LIBRARIES += lib/common/libpcmkcommon.a
lib_common_libpcmkcommon_a_SOURCES = \
	lib/common/daemon/daemon.c lib/common/daemon/daemon.h \
	lib/common/command/daemon_args.c lib/common/command/daemon_args.h \
	lib/common/daemon/daemon_log.c lib/common/daemon/log_mode.h \
	lib/common/xml/input.c lib/common/xml/input.h \
	lib/common/ipc/ipc_client.c lib/common/ipc/ipc.h \
	lib/common/ipc/ipc_handshake.c lib/common/ipc/ipc_handshake.h \
	lib/common/ipc/ipc_internal.h \
	lib/common/ipc/ipc_outbox.c lib/common/ipc/ipc_outbox.h \
	lib/common/ipc/ipc_large.c lib/common/ipc/ipc_large.h \
	lib/common/ipc/ipc_parts.c lib/common/ipc/ipc_parts.h \
	lib/common/ipc/ipc_folder.c \
	lib/common/ipc/ipc_server.c \
	lib/common/daemon/listener.c lib/common/daemon/listener.h \
	lib/common/daemon/local_time.h \
	lib/common/daemon/mainloop.c lib/common/daemon/mainloop.h \
	lib/common/daemon/new_file.c lib/common/daemon/new_file.h \
	lib/common/command/options.c \
	lib/common/output/output.c lib/common/output/output.h \
	lib/common/output/output_private.h lib/common/output/output_style.h \
	lib/common/output/output_list.c \
	lib/common/output/terminal.c lib/common/output/terminal.h \
	lib/common/command/tool.c lib/common/command/tool.h \
	lib/common/daemon/trusted_path.c lib/common/daemon/trusted_path.h \
	lib/common/daemon/watchdog.c lib/common/daemon/watchdog.h
libpcmkcommon = lib/common/libpcmkcommon.a $(libidentity) $(libwritten) $(libpcmkrules) $(QB_LIBS) \
	$(UUID_LIBS)

# --list-options
noinst_LIBRARIES += lib/common/liboptionlist.a
lib_common_liboptionlist_a_SOURCES = lib/common/output/option_list.c lib/common/output/option_list.h
liboptionlist = lib/common/liboptionlist.a $(libpcmkcommon)

# GnuTLS, and the system's crypto policy
noinst_LIBRARIES += lib/common/libtlspolicy.a
lib_common_libtlspolicy_a_SOURCES = lib/common/tls/tls_policy.c lib/common/tls/tls_policy.h \
	lib/common/tls/tls_library.c lib/common/tls/tls_library.h
libtlspolicy = lib/common/libtlspolicy.a
if HAVE_CMOCKA
unit_tests += tests/unit/libraries/test_tls_policy
tests_unit_libraries_test_tls_policy_LDADD = $(libremotestream) $(GNUTLS_LIBS) $(CMOCKA_LIBS)
endif

# Messages over TCP and TLS
noinst_LIBRARIES += lib/common/libremotestream.a
lib_common_libremotestream_a_SOURCES = lib/common/tls/remote_stream.c lib/common/tls/remote_stream.h \
	lib/common/tls/tls_keys.c lib/common/tls/tls_keys.h \
	lib/common/tls/tls_session.c lib/common/tls/tls_session.h
libremotestream = lib/common/libremotestream.a $(libpcmkcommon) $(libtlspolicy)

# Users and their passwords
noinst_LIBRARIES += lib/common/libaccounts.a
lib_common_libaccounts_a_SOURCES = lib/common/daemon/accounts.c lib/common/daemon/accounts.h
libaccounts = lib/common/libaccounts.a $(PAM_LIBS)

# Scores, times, rules and name/value blocks of the CIB
noinst_LIBRARIES += lib/common/libpcmkrules.a
PURE_LIBS += lib/common/libpcmkrules.a
lib_common_libpcmkrules_a_SOURCES = \
	lib/common/config/alert_config.c lib/common/config/alert_config.h \
	lib/common/config/cluster_option_table.c \
	lib/common/config/cluster_options.c lib/common/config/cluster_options.h \
	lib/common/config/health_check.c lib/common/config/health_check.h \
	lib/common/output/meta_options.c lib/common/output/meta_options.h \
	lib/common/config/nvsets.c lib/common/config/nvsets.h \
	lib/common/config/option_def.h \
	lib/common/config/rules.c lib/common/config/rules.h
libpcmkrules = lib/common/libpcmkrules.a $(libpcmkpure)

if HAVE_CMOCKA
unit_tests += tests/unit/libraries/test_alert_config
tests_unit_libraries_test_alert_config_LDADD = $(libpcmkrules) $(CMOCKA_LIBS)

unit_tests += tests/unit/libraries/test_generation
tests_unit_libraries_test_generation_LDADD = $(libpcmkpure) $(CMOCKA_LIBS)

unit_tests += tests/unit/libraries/test_op_key tests/unit/libraries/test_xml \
	tests/unit/libraries/test_pcmk_wire tests/unit/libraries/test_results
unit_tests += tests/unit/libraries/test_history_entry
tests_unit_libraries_test_history_entry_LDADD = $(libpcmkpure) $(CMOCKA_LIBS)
unit_tests += tests/unit/libraries/test_agent_output
tests_unit_libraries_test_agent_output_LDADD = $(libpcmkpure) $(CMOCKA_LIBS)
unit_tests += tests/unit/libraries/test_new_file
tests_unit_libraries_test_new_file_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
tests_unit_libraries_test_new_file_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=close
unit_tests += tests/unit/libraries/test_agent_bytes
tests_unit_libraries_test_agent_bytes_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
unit_tests += tests/unit/libraries/test_transition_key
tests_unit_libraries_test_transition_key_LDADD = $(GLIB_LIBS) $(CMOCKA_LIBS)
tests_unit_libraries_test_op_key_LDADD = $(libpcmkpure) $(CMOCKA_LIBS)
tests_unit_libraries_test_xml_LDADD = $(libpcmkpure) $(CMOCKA_LIBS)
tests_unit_libraries_test_pcmk_wire_LDADD = $(libpcmkpeers) $(CMOCKA_LIBS)
tests_unit_libraries_test_results_LDADD = $(libpcmkpure) $(CMOCKA_LIBS)
unit_tests += tests/unit/libraries/test_ipc tests/unit/libraries/test_output tests/unit/libraries/test_mainloop
tests_unit_libraries_test_mainloop_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
unit_tests += tests/unit/libraries/test_panic
tests_unit_libraries_test_panic_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
tests_unit_libraries_test_ipc_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
tests_unit_libraries_test_output_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
unit_tests += tests/unit/libraries/test_daemon_log
tests_unit_libraries_test_daemon_log_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
endif

EXTRA_DIST += lib/common/transition_key.h lib/common/config/claim.h \
	lib/common/config/left_running.h lib/common/config/node_records.h \
	lib/common/config/acl_user.h lib/common/config/cib_clients.h
EXTRA_DIST += lib/common/config/op_result.h \
	lib/common/config/connection.h
