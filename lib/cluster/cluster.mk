# Targets of lib/cluster/ (cluster)
noinst_LIBRARIES += lib/cluster/libpcmkpeers.a
PURE_LIBS += lib/cluster/libpcmkpeers.a
lib_cluster_libpcmkpeers_a_SOURCES = \
	lib/cluster/cluster_wire.c lib/cluster/cluster_wire.h \
	lib/cluster/departure.c \
	lib/cluster/election.c lib/cluster/election.h \
	lib/cluster/group_view.c lib/cluster/group_view.h \
	lib/cluster/peers.c lib/cluster/peers.h
libpcmkpeers = lib/cluster/libpcmkpeers.a $(libpcmkrules)

noinst_LIBRARIES += lib/cluster/libpcmkcluster.a
lib_cluster_libpcmkcluster_a_SOURCES = \
	lib/cluster/cluster.c lib/cluster/cluster.h \
	lib/cluster/cluster_internal.h \
	lib/cluster/cluster_names.c \
	lib/cluster/cluster_quorum.c
libpcmkcluster = lib/cluster/libpcmkcluster.a $(libpcmkpeers) $(libpcmkcommon) corosync/client/libcpg.la \
	corosync/client/libcmap.la corosync/client/libquorum.la corosync/client/libcorosync_common.la

if HAVE_CMOCKA
unit_tests += tests/unit/libraries/test_peers tests/unit/libraries/test_election
tests_unit_libraries_test_peers_LDADD = $(libpcmkpeers) $(CMOCKA_LIBS)
unit_tests += tests/unit/libraries/test_departure
tests_unit_libraries_test_departure_LDADD = $(libpcmkpeers) $(CMOCKA_LIBS)
tests_unit_libraries_test_election_LDADD = $(libpcmkpeers) $(CMOCKA_LIBS)
endif
