# Targets of corosync/totem/: the pure core of the ring protocol
noinst_LIBRARIES += corosync/totem/libtotemcore.a
PURE_LIBS += corosync/totem/libtotemcore.a
corosync_totem_libtotemcore_a_SOURCES = \
	lib/ring/nodes.h corosync/totem/totem.h \
	corosync/totem/internal.h \
	corosync/totem/wire.h \
	corosync/totem/node_list.h corosync/totem/node_list.c \
	corosync/totem/sort_queue.h corosync/totem/sort_queue.c \
	corosync/totem/apart.c \
	corosync/totem/codec.c \
	corosync/totem/commit.c \
	corosync/totem/config.c \
	corosync/totem/congestion.c \
	corosync/totem/core.c \
	corosync/totem/dispute.c \
	corosync/totem/gather.c \
	corosync/totem/idle.c \
	corosync/totem/log.c \
	corosync/totem/operational.c \
	corosync/totem/order.c \
	corosync/totem/pg_cut.c \
	corosync/totem/pg_recv.c \
	corosync/totem/pg_send.c \
	corosync/totem/recovery.c \
	corosync/totem/recv.c \
	corosync/totem/recv_cancel.c \
	corosync/totem/recv_commit.c \
	corosync/totem/recv_join.c \
	corosync/totem/recv_mcast.c \
	corosync/totem/recv_merge.c \
	corosync/totem/recv_token.c \
	corosync/totem/send.c \
	corosync/totem/silence.c \
	corosync/totem/stall.c \
	corosync/totem/stats.c \
	corosync/totem/timers.c
libtotemcore = corosync/totem/libtotemcore.a

# A cluster in one process, tests/sim/totem/sim.h
check_PROGRAMS += tests/sim/totem/totem-sim
TESTS += tests/sim/totem/totem-sim
totem_sim_sources = \
	tests/sim/totem/sim.h \
	tests/sim/totem/app.c \
	tests/sim/totem/check.c \
	tests/sim/totem/device.c \
	tests/sim/totem/events.c \
	tests/sim/totem/groups.c \
	tests/sim/totem/idle_ring.c \
	tests/sim/totem/waits.c \
	tests/sim/totem/layers.c \
	tests/sim/totem/lost_nodes.c \
	tests/sim/totem/names.h \
	tests/sim/totem/network.c \
	tests/sim/totem/node.c \
	tests/sim/totem/long_lived.c \
	tests/sim/totem/outages.c \
	tests/sim/totem/pains.c \
	tests/sim/totem/pains.h \
	tests/sim/totem/pairs.c \
	tests/sim/totem/promptness.c \
	tests/sim/totem/quorum.c \
	tests/sim/totem/scenario.c \
	tests/sim/totem/trace.c
tests_sim_totem_totem_sim_SOURCES = $(totem_sim_sources) tests/sim/totem/main.c
tests_sim_totem_totem_sim_LDADD = $(libsynccore) $(libcpgcore) $(libvotequorumcore) $(libtotemcore)

# It stands in for corosync's client libraries
check_PROGRAMS += tests/sim/totem/what-if-sim
TESTS += tests/sim/totem/what-if-sim
tests_sim_totem_what_if_sim_SOURCES = $(totem_sim_sources) tests/sim/totem/what_if.c \
	tests/sim/totem/what_if_clients.c tests/sim/totem/what_if_clients.h
tests_sim_totem_what_if_sim_LDADD = analysis/liblivequorum.a $(librehearsal) $(libsynccore) $(libcpgcore) \
	$(libtotemcore)

if HAVE_CMOCKA
check_LIBRARIES += tests/unit/libtotemcluster.a
tests_unit_libtotemcluster_a_SOURCES = tests/unit/corosync/totem_cluster.h tests/unit/corosync/totem_cluster.c
libtotemcluster = tests/unit/libtotemcluster.a $(libtotemcore) $(CMOCKA_LIBS)

unit_tests += tests/unit/corosync/test_totem_config tests/unit/corosync/test_totem_pg \
	tests/unit/corosync/test_totem_queue tests/unit/corosync/test_totem_story tests/unit/corosync/test_totem_wire
tests_unit_corosync_test_totem_config_LDADD = $(libtotemcluster)
tests_unit_corosync_test_totem_pg_LDADD = $(libtotemcluster)
tests_unit_corosync_test_totem_queue_LDADD = $(libtotemcluster)
tests_unit_corosync_test_totem_story_LDADD = $(libtotemcluster)
tests_unit_corosync_test_totem_wire_LDADD = $(libtotemcluster)

# One core, for which the test plays the peers
check_LIBRARIES += tests/unit/libtotempeers.a
tests_unit_libtotempeers_a_SOURCES = tests/unit/corosync/membership/peers.h \
	tests/unit/corosync/membership/peers.c tests/unit/corosync/membership/memory.c
totem_peers_ldflags = $(AM_LDFLAGS) -Wl,--wrap=malloc,--wrap=calloc,--wrap=realloc,--wrap=free
libtotempeers = tests/unit/libtotempeers.a $(libtotemcore) $(CMOCKA_LIBS)

unit_tests += \
	tests/unit/corosync/membership/test_totem_apart \
	tests/unit/corosync/membership/test_totem_commit \
	tests/unit/corosync/membership/test_totem_gather \
	tests/unit/corosync/membership/test_totem_recovery \
	tests/unit/corosync/membership/test_totem_silence \
	tests/unit/corosync/membership/test_totem_timers \
	tests/unit/corosync/membership/test_totem_token
tests_unit_corosync_membership_test_totem_apart_LDADD = $(libtotempeers)
tests_unit_corosync_membership_test_totem_apart_LDFLAGS = $(totem_peers_ldflags)
tests_unit_corosync_membership_test_totem_commit_LDADD = $(libtotempeers)
tests_unit_corosync_membership_test_totem_commit_LDFLAGS = $(totem_peers_ldflags)
tests_unit_corosync_membership_test_totem_gather_LDADD = $(libtotempeers)
tests_unit_corosync_membership_test_totem_gather_LDFLAGS = $(totem_peers_ldflags)
tests_unit_corosync_membership_test_totem_recovery_LDADD = $(libtotempeers)
tests_unit_corosync_membership_test_totem_recovery_LDFLAGS = $(totem_peers_ldflags)
tests_unit_corosync_membership_test_totem_silence_LDADD = $(libtotempeers)
tests_unit_corosync_membership_test_totem_silence_LDFLAGS = $(totem_peers_ldflags)
tests_unit_corosync_membership_test_totem_timers_LDADD = $(libtotempeers)
tests_unit_corosync_membership_test_totem_timers_LDFLAGS = $(totem_peers_ldflags)
tests_unit_corosync_membership_test_totem_token_LDADD = $(libtotempeers)
tests_unit_corosync_membership_test_totem_token_LDFLAGS = $(totem_peers_ldflags)
endif
