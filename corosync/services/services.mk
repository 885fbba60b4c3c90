# The services of the engine, one file each, and the two cores that decide.

noinst_LIBRARIES += corosync/services/libcpgcore.a
PURE_LIBS += corosync/services/libcpgcore.a
corosync_services_libcpgcore_a_SOURCES = corosync/services/cpg_conn.c corosync/services/cpg_core.c \
	corosync/services/cpg_core.h corosync/services/cpg_internal.h corosync/services/cpg_table.c \
	corosync/services/cpg_wire.h
libcpgcore = corosync/services/libcpgcore.a

noinst_LIBRARIES += corosync/services/libvotequorumcore.a
PURE_LIBS += corosync/services/libvotequorumcore.a
corosync_services_libvotequorumcore_a_SOURCES = corosync/services/votequorum_config.c \
	corosync/services/votequorum_core.c corosync/services/votequorum_core.h \
	corosync/services/votequorum_device.c corosync/services/votequorum_internal.h \
	corosync/services/votequorum_forecast.c corosync/services/votequorum_forecast.h \
	corosync/services/votequorum_message.c corosync/services/votequorum_wire.h
libvotequorumcore = corosync/services/libvotequorumcore.a

noinst_LIBRARIES += corosync/services/libservices.a
corosync_services_libservices_a_SOURCES = corosync/services/cfg.c corosync/services/cfg.h \
	corosync/services/cfg_reload.c \
	corosync/services/cfg_shutdown.c corosync/services/cmap.c corosync/services/cmap.h \
	corosync/services/cmap_version.c corosync/services/cpg.c corosync/services/cpg.h \
	corosync/services/cpg_zero_copy.c corosync/services/mon.c corosync/services/pload.c \
	corosync/services/quorum.c corosync/services/service_table.c corosync/services/services.h \
	corosync/services/votequorum.c corosync/services/votequorum.h corosync/services/votequorum_read.c \
	corosync/services/wd.c \
	corosync/services/wd_overdue.c corosync/services/wd_overdue.h \
	corosync/services/wd_timeout.c corosync/services/wd_timeout.h
libengineservices = corosync/services/libservices.a $(libengineconf) $(libcpgcore) $(libvotequorumcore) \
	corosync/client/libcorosync_common.la $(QB_LIBS)

if HAVE_CMOCKA
check_LIBRARIES += tests/unit/libvotequorumcluster.a
tests_unit_libvotequorumcluster_a_SOURCES = tests/unit/corosync/votequorum/cluster.c \
	tests/unit/corosync/votequorum/cluster.h
libvotequorumcluster = tests/unit/libvotequorumcluster.a $(libvotequorumcore) $(CMOCKA_LIBS)
unit_tests += tests/unit/corosync/votequorum/test_votequorum_config
tests_unit_corosync_votequorum_test_votequorum_config_LDADD = $(libvotequorumcluster)
unit_tests += tests/unit/corosync/votequorum/test_votequorum_device
tests_unit_corosync_votequorum_test_votequorum_device_LDADD = $(libvotequorumcluster)
unit_tests += tests/unit/corosync/votequorum/test_votequorum_messages
tests_unit_corosync_votequorum_test_votequorum_messages_LDADD = $(libvotequorumcluster)
unit_tests += tests/unit/corosync/votequorum/test_votequorum_shrinking
tests_unit_corosync_votequorum_test_votequorum_shrinking_LDADD = $(libvotequorumcluster)
unit_tests += tests/unit/corosync/votequorum/test_votequorum_ties
tests_unit_corosync_votequorum_test_votequorum_ties_LDADD = $(libvotequorumcluster)
unit_tests += tests/unit/corosync/votequorum/test_votequorum_votes
tests_unit_corosync_votequorum_test_votequorum_votes_LDADD = $(libvotequorumcluster)
unit_tests += tests/unit/corosync/votequorum/test_votequorum_waiting
tests_unit_corosync_votequorum_test_votequorum_waiting_LDADD = $(libvotequorumcluster)

unit_tests += tests/unit/corosync/test_cpg
tests_unit_corosync_test_cpg_LDADD = $(libcpgcore) $(CMOCKA_LIBS)

unit_tests += tests/unit/corosync/test_wd_timeout
tests_unit_corosync_test_wd_timeout_SOURCES = tests/unit/corosync/test_wd_timeout.c \
	corosync/services/wd_timeout.c
tests_unit_corosync_test_wd_timeout_LDADD = $(CMOCKA_LIBS)

unit_tests += tests/unit/corosync/test_services
tests_unit_corosync_test_services_SOURCES = tests/unit/corosync/test_services.c \
	tests/unit/corosync/engine_mock.c
tests_unit_corosync_test_services_LDADD = $(libengineservices) $(CMOCKA_LIBS)

unit_tests += tests/unit/corosync/votequorum/test_votequorum_service
tests_unit_corosync_votequorum_test_votequorum_service_SOURCES = \
	tests/unit/corosync/votequorum/test_votequorum_service.c tests/unit/corosync/engine_mock.c
tests_unit_corosync_votequorum_test_votequorum_service_LDADD = $(libengineservices) $(CMOCKA_LIBS)
endif
