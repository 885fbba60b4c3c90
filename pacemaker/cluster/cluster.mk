# Targets of pacemaker/cluster/ (cluster)
noinst_LIBRARIES += pacemaker/cluster/libpcmkpeers.a
PURE_LIBS += pacemaker/cluster/libpcmkpeers.a
pacemaker_cluster_libpcmkpeers_a_SOURCES = \
	pacemaker/cluster/cluster_wire.c pacemaker/cluster/cluster_wire.h \
	pacemaker/cluster/departure.c \
	pacemaker/cluster/election.c pacemaker/cluster/election.h \
	pacemaker/cluster/group_view.c pacemaker/cluster/group_view.h \
	pacemaker/cluster/peers.c pacemaker/cluster/peers.h
libpcmkpeers = pacemaker/cluster/libpcmkpeers.a $(libpcmkrules)

noinst_LIBRARIES += pacemaker/cluster/libpcmkcluster.a
pacemaker_cluster_libpcmkcluster_a_SOURCES = \
	pacemaker/cluster/cluster.c pacemaker/cluster/cluster.h \
	pacemaker/cluster/cluster_internal.h \
	pacemaker/cluster/cluster_names.c \
	pacemaker/cluster/cluster_quorum.c
libpcmkcluster = pacemaker/cluster/libpcmkcluster.a $(libpcmkpeers) $(libpcmkcommon) corosync/client/libcpg.la \
	corosync/client/libcmap.la corosync/client/libquorum.la corosync/client/libcorosync_common.la

if HAVE_CMOCKA
unit_tests += tests/unit/pacemaker/test_peers tests/unit/pacemaker/test_election
tests_unit_pacemaker_test_peers_LDADD = $(libpcmkpeers) $(CMOCKA_LIBS)
unit_tests += tests/unit/pacemaker/test_departure
tests_unit_pacemaker_test_departure_LDADD = $(libpcmkpeers) $(CMOCKA_LIBS)
tests_unit_pacemaker_test_election_LDADD = $(libpcmkpeers) $(CMOCKA_LIBS)
endif
