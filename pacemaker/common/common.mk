# Targets of pacemaker/common/ (common)
noinst_LTLIBRARIES += pacemaker/common/libpcmkpure.la
PURE_LIBS += pacemaker/common/libpcmkpure.la
pacemaker_common_libpcmkpure_la_SOURCES = \
	pacemaker/common/ipc/bz.c pacemaker/common/ipc/bz.h \
	pacemaker/common/generation.c pacemaker/common/generation.h \
	pacemaker/common/ipc/ipc_wire.c pacemaker/common/ipc/ipc_wire.h \
	pacemaker/common/log.c pacemaker/common/log.h \
	pacemaker/common/xml/message.c pacemaker/common/xml/message.h \
	pacemaker/common/must_hold.h \
	pacemaker/common/config/node_state.h \
	pacemaker/common/config/op_digest.c pacemaker/common/config/op_digest.h \
	pacemaker/common/op_key.c pacemaker/common/op_key.h \
	pacemaker/common/printable.c pacemaker/common/printable.h \
	pacemaker/common/results.c pacemaker/common/results.h \
	pacemaker/common/config/secrets.c pacemaker/common/config/secrets.h \
	pacemaker/common/table_order.h \
	pacemaker/common/text.h \
	pacemaker/common/time_format.c pacemaker/common/time_format.h \
	pacemaker/common/xml/xml.c pacemaker/common/xml/xml.h \
	pacemaker/common/xml/xml_parse.c pacemaker/common/xml/xml_lasting.h \
	pacemaker/common/xml/xml_plain.c pacemaker/common/xml/xml_plain.h pacemaker/common/xml/xml_error.h \
	pacemaker/common/xml/xml_text.c pacemaker/common/xml/xml_substitutes.h pacemaker/common/xml/xml_written.h
pacemaker_common_libpcmkpure_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
pacemaker_common_libpcmkpure_la_LIBADD = $(XML_LIBS) $(GLIB_LIBS) $(BZ2_LIBS)

# For the tools of corosync, too
noinst_LTLIBRARIES += pacemaker/common/libwritten.la
pacemaker_common_libwritten_la_SOURCES = pacemaker/common/written.c pacemaker/common/written.h

noinst_LTLIBRARIES += pacemaker/common/libpcmkcommon.la
pacemaker_common_libpcmkcommon_la_SOURCES = \
	pacemaker/common/daemon/daemon.c pacemaker/common/daemon/daemon.h \
	pacemaker/common/command/daemon_args.c pacemaker/common/command/daemon_args.h \
	pacemaker/common/daemon/daemon_log.c \
	pacemaker/common/xml/input.c pacemaker/common/xml/input.h \
	pacemaker/common/ipc/ipc_client.c pacemaker/common/ipc/ipc.h \
	pacemaker/common/ipc/ipc_internal.h \
	pacemaker/common/ipc/ipc_large.c pacemaker/common/ipc/ipc_large.h \
	pacemaker/common/ipc/ipc_parts.c pacemaker/common/ipc/ipc_parts.h \
	pacemaker/common/ipc/ipc_server.c \
	pacemaker/common/daemon/mainloop.c pacemaker/common/daemon/mainloop.h \
	pacemaker/common/command/options.c \
	pacemaker/common/output/output.c pacemaker/common/output/output.h \
	pacemaker/common/output/output_private.h pacemaker/common/output/output_style.h \
	pacemaker/common/output/output_list.c \
	pacemaker/common/command/tool.c pacemaker/common/command/tool.h \
	pacemaker/common/daemon/watchdog.c pacemaker/common/daemon/watchdog.h
pacemaker_common_libpcmkcommon_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(QB_CFLAGS) $(UUID_CFLAGS)
pacemaker_common_libpcmkcommon_la_LIBADD = identity/libidentity.la \
	pacemaker/common/libpcmkpure.la pacemaker/common/libwritten.la $(BZ2_LIBS) $(GLIB_LIBS) $(QB_LIBS) $(UUID_LIBS)

# --list-options; a program that uses it links libpcmkcommon.la and libpcmkrules.la, too
noinst_LTLIBRARIES += pacemaker/common/liboptionlist.la
pacemaker_common_liboptionlist_la_SOURCES = pacemaker/common/output/option_list.c pacemaker/common/output/option_list.h \
	pacemaker/common/output/meta_options.c pacemaker/common/output/meta_options.h
pacemaker_common_liboptionlist_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)

# GnuTLS, and the system's crypto policy
noinst_LTLIBRARIES += pacemaker/common/libtlspolicy.la
pacemaker_common_libtlspolicy_la_SOURCES = pacemaker/common/tls/tls_policy.c pacemaker/common/tls/tls_policy.h \
	pacemaker/common/tls/tls_library.c pacemaker/common/tls/tls_library.h
pacemaker_common_libtlspolicy_la_CFLAGS = $(AM_CFLAGS) $(GNUTLS_CFLAGS)
pacemaker_common_libtlspolicy_la_LIBADD = -ldl -lpthread
if HAVE_CMOCKA
check_PROGRAMS += tests/unit/pacemaker/test_tls_policy
TESTS += tests/unit/pacemaker/test_tls_policy
tests_unit_pacemaker_test_tls_policy_SOURCES = tests/unit/pacemaker/test_tls_policy.c
tests_unit_pacemaker_test_tls_policy_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(GNUTLS_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_tls_policy_LDADD = pacemaker/common/libremotestream.la $(GNUTLS_LIBS) $(CMOCKA_LIBS)
endif

# Messages over TCP and TLS
noinst_LTLIBRARIES += pacemaker/common/libremotestream.la
pacemaker_common_libremotestream_la_SOURCES = pacemaker/common/tls/remote_stream.c pacemaker/common/tls/remote_stream.h \
	pacemaker/common/tls/tls_keys.c pacemaker/common/tls/tls_keys.h \
	pacemaker/common/tls/tls_session.c pacemaker/common/tls/tls_session.h
pacemaker_common_libremotestream_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(GNUTLS_CFLAGS)
pacemaker_common_libremotestream_la_LIBADD = pacemaker/common/libtlspolicy.la \
	pacemaker/common/libpcmkcommon.la $(BZ2_LIBS)

# Users and their passwords
noinst_LTLIBRARIES += pacemaker/common/libaccounts.la
pacemaker_common_libaccounts_la_SOURCES = pacemaker/common/daemon/accounts.c pacemaker/common/daemon/accounts.h
pacemaker_common_libaccounts_la_LIBADD = $(PAM_LIBS)

# Scores, times, rules and name/value blocks of the CIB
noinst_LTLIBRARIES += pacemaker/common/libpcmkrules.la
PURE_LIBS += pacemaker/common/libpcmkrules.la
pacemaker_common_libpcmkrules_la_SOURCES = \
	pacemaker/common/config/alert_config.c pacemaker/common/config/alert_config.h \
	pacemaker/common/config/cluster_option_table.c \
	pacemaker/common/config/cluster_options.c pacemaker/common/config/cluster_options.h \
	pacemaker/common/iso8601.c pacemaker/common/iso8601.h \
	pacemaker/common/config/nvsets.c pacemaker/common/config/nvsets.h \
	pacemaker/common/config/option_def.h \
	pacemaker/common/config/rules.c pacemaker/common/config/rules.h \
	pacemaker/common/score.c pacemaker/common/score.h
pacemaker_common_libpcmkrules_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
pacemaker_common_libpcmkrules_la_LIBADD = pacemaker/common/libpcmkpure.la

if HAVE_CMOCKA
check_PROGRAMS += tests/unit/pacemaker/test_alert_config
TESTS += tests/unit/pacemaker/test_alert_config
tests_unit_pacemaker_test_alert_config_SOURCES = tests/unit/pacemaker/test_alert_config.c
tests_unit_pacemaker_test_alert_config_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_alert_config_LDADD = pacemaker/common/libpcmkrules.la $(XML_LIBS) $(GLIB_LIBS) $(CMOCKA_LIBS)

check_PROGRAMS += tests/unit/pacemaker/test_generation
TESTS += tests/unit/pacemaker/test_generation
tests_unit_pacemaker_test_generation_SOURCES = tests/unit/pacemaker/test_generation.c
tests_unit_pacemaker_test_generation_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_generation_LDADD = pacemaker/common/libpcmkpure.la $(CMOCKA_LIBS)

check_PROGRAMS += tests/unit/pacemaker/test_op_key tests/unit/pacemaker/test_xml \
	tests/unit/pacemaker/test_xml_plain tests/unit/pacemaker/test_pcmk_wire \
	tests/unit/pacemaker/test_results
TESTS += tests/unit/pacemaker/test_op_key tests/unit/pacemaker/test_xml \
	tests/unit/pacemaker/test_xml_plain tests/unit/pacemaker/test_pcmk_wire \
	tests/unit/pacemaker/test_results
check_PROGRAMS += tests/unit/pacemaker/test_transition_key
TESTS += tests/unit/pacemaker/test_transition_key
tests_unit_pacemaker_test_transition_key_SOURCES = tests/unit/pacemaker/test_transition_key.c
tests_unit_pacemaker_test_transition_key_CFLAGS = $(AM_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_transition_key_LDADD = $(GLIB_LIBS) $(CMOCKA_LIBS)
tests_unit_pacemaker_test_op_key_SOURCES = tests/unit/pacemaker/test_op_key.c
tests_unit_pacemaker_test_op_key_CFLAGS = $(AM_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_op_key_LDADD = pacemaker/common/libpcmkpure.la $(CMOCKA_LIBS)
tests_unit_pacemaker_test_xml_SOURCES = tests/unit/pacemaker/test_xml.c
tests_unit_pacemaker_test_xml_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_xml_LDADD = pacemaker/common/libpcmkpure.la $(XML_LIBS) $(CMOCKA_LIBS)
tests_unit_pacemaker_test_xml_plain_SOURCES = tests/unit/pacemaker/test_xml_plain.c
tests_unit_pacemaker_test_xml_plain_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_xml_plain_LDADD = pacemaker/common/libpcmkpure.la $(XML_LIBS) $(CMOCKA_LIBS)
tests_unit_pacemaker_test_pcmk_wire_SOURCES = tests/unit/pacemaker/test_pcmk_wire.c
tests_unit_pacemaker_test_pcmk_wire_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_pcmk_wire_LDADD = pacemaker/cluster/libpcmkpeers.la $(CMOCKA_LIBS)
tests_unit_pacemaker_test_results_SOURCES = tests/unit/pacemaker/test_results.c
tests_unit_pacemaker_test_results_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_results_LDADD = pacemaker/common/libpcmkpure.la $(CMOCKA_LIBS)
check_PROGRAMS += tests/unit/pacemaker/test_ipc tests/unit/pacemaker/test_output tests/unit/pacemaker/test_mainloop
TESTS += tests/unit/pacemaker/test_ipc tests/unit/pacemaker/test_output tests/unit/pacemaker/test_mainloop
tests_unit_pacemaker_test_mainloop_SOURCES = tests/unit/pacemaker/test_mainloop.c
tests_unit_pacemaker_test_mainloop_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(QB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_mainloop_LDADD = pacemaker/common/libpcmkcommon.la $(GLIB_LIBS) $(QB_LIBS) $(CMOCKA_LIBS)
check_PROGRAMS += tests/unit/pacemaker/test_panic
TESTS += tests/unit/pacemaker/test_panic
tests_unit_pacemaker_test_panic_SOURCES = tests/unit/pacemaker/test_panic.c
tests_unit_pacemaker_test_panic_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_panic_LDADD = pacemaker/common/libpcmkcommon.la \
	pacemaker/common/libpcmkrules.la $(GLIB_LIBS) $(CMOCKA_LIBS)
tests_unit_pacemaker_test_ipc_SOURCES = tests/unit/pacemaker/test_ipc.c
tests_unit_pacemaker_test_ipc_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(QB_CFLAGS) $(CMOCKA_CFLAGS) -pthread
tests_unit_pacemaker_test_ipc_LDADD = pacemaker/common/libpcmkcommon.la $(GLIB_LIBS) $(QB_LIBS) $(CMOCKA_LIBS)
tests_unit_pacemaker_test_output_SOURCES = tests/unit/pacemaker/test_output.c
tests_unit_pacemaker_test_output_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_output_LDADD = pacemaker/common/libpcmkcommon.la $(GLIB_LIBS) $(CMOCKA_LIBS)
check_PROGRAMS += tests/unit/pacemaker/test_daemon_log
TESTS += tests/unit/pacemaker/test_daemon_log
tests_unit_pacemaker_test_daemon_log_SOURCES = tests/unit/pacemaker/test_daemon_log.c
tests_unit_pacemaker_test_daemon_log_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_daemon_log_LDADD = pacemaker/common/libpcmkcommon.la $(CMOCKA_LIBS)
endif

EXTRA_DIST += tests/fuzz/fuzz_xml.c pacemaker/common/transition_key.h pacemaker/common/config/claim.h
EXTRA_DIST += pacemaker/common/config/history_entry.h
