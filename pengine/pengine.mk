# The scheduler: a pure library from CIB to transition graph
noinst_LIBRARIES += pengine/libpengine.a
PURE_LIBS += pengine/libpengine.a
pengine_libpengine_a_SOURCES = \
	pengine/pengine.h pengine/inspect.h pengine/notes.h pengine/simulate.h pengine/summary.h \
	pengine/causes.def pengine/dot.h pengine/stages.h pengine/stages.c \
	pengine/fence_devices.h pengine/fence_devices.c \
	pengine/display.h pengine/display.c \
	pengine/candidates.h pengine/candidates.c pengine/fitness.h pengine/fitness.c \
	pengine/dependencies.h pengine/dependencies.c \
	pengine/model/pe.h pengine/model/memory.c pengine/model/tables.c pengine/model/keys.c \
	pengine/model/lookup.c pengine/model/messages.c pengine/model/options.c pengine/model/nodes.c \
	pengine/model/properties.c pengine/model/state.c pengine/model/colocation_lists.c \
	pengine/model/ordering_list.c pengine/model/actions.c pengine/model/fence_request.c \
	pengine/model/histories.c pengine/model/op_config.c pengine/model/digests.c \
	pengine/model/own_absent.c \
	pengine/model/own_fencing.c pengine/model/own_replicas.c pengine/primitives.h pengine/limits.h pengine/model/primitives.c \
	pengine/unpack/history.h pengine/unpack/unpack.h pengine/unpack/node_config.c \
	pengine/unpack/remote_nodes.c pengine/unpack/resources.c pengine/unpack/group.c \
	pengine/unpack/clone.c pengine/unpack/bundle.c pengine/unpack/status.c pengine/unpack/history.c \
	pengine/unpack/history_apply.c pengine/unpack/history_find.c pengine/unpack/history_migration.c \
	pengine/unpack/history_step.c \
	pengine/unpack/history_order.c pengine/unpack/failures.c pengine/unpack/constraint_check.c \
	pengine/unpack/tags.c pengine/unpack/location.c pengine/unpack/colocation.c \
	pengine/unpack/ordering.c pengine/unpack/tickets.c pengine/unpack/devices.c \
	pengine/unpack/own_failures.c pengine/unpack/own_left.c pengine/unpack/own_remote.c \
	pengine/assign/assign.h pengine/assign/criteria.c pengine/assign/assign.c \
	pengine/assign/assign_instances.c pengine/assign/instance_order.c pengine/assign/colocated_scores.c \
	pengine/assign/colocation_apply.c pengine/assign/promotable.c pengine/assign/discovery.c \
	pengine/assign/utilization.c pengine/assign/own_holds.c pengine/assign/own_placement.c \
	pengine/actions/actions.h pengine/actions/internal.c pengine/actions/changes.c \
	pengine/actions/create_actions.c pengine/actions/recurring.c pengine/actions/probes.c \
	pengine/actions/remote.c pengine/actions/fencing.c pengine/actions/notify.c \
	pengine/actions/own_fencing.c pengine/actions/own_remote.c \
	pengine/actions/links.c pengine/actions/propagate.c pengine/actions/probe_order.c \
	pengine/actions/eligible.c \
	pengine/graph/graph.h pengine/graph/graph_xml.h pengine/graph/graph.c pengine/graph/graph_xml.c \
	pengine/fence_reasons.h pengine/graph/fence_reasons.c \
	pengine/graph/dot.c pengine/graph/summary.c \
	pengine/own/own.h pengine/own/absent.c pengine/own/arrivals.c pengine/own/circles.c pengine/own/claims.c \
	pengine/own/holds.c pengine/own/in_flight.c pengine/own/kept_failures.c pengine/own/probe_waits.c \
	pengine/own/reconnections.c pengine/own/second_look.c \
	pengine/own/trials.c pengine/own/unmet.c pengine/own/unprobed.c \
	pengine/simulate/sim_history.h pengine/simulate/sim_index.h pengine/simulate/simulate.c \
	pengine/simulate/sim_history.c pengine/simulate/sim_index.c pengine/simulate/inject.c
libpengine = pengine/libpengine.a $(libpcmkrules)
# Only programs link it. Hidden functions can be inlined and are called directly.
$(pengine_libpengine_a_OBJECTS): AM_CFLAGS += -fvisibility=hidden

# The daemon
pcmkdaemon_PROGRAMS += pacemaker-schedulerd
legacy_links += pacemaker-schedulerd:pengine
pacemaker_schedulerd_SOURCES = pengine/daemon/schedulerd.c \
	pengine/daemon/schedulerd_rehearsal.c pengine/daemon/schedulerd_rehearsal.h \
	pengine/daemon/schedulerd_reasons.c pengine/daemon/schedulerd_reasons.h \
	pengine/daemon/saved_inputs.c pengine/daemon/saved_inputs.h
pacemaker_schedulerd_LDADD = $(libreasons) $(librehearsal) $(liblivequorum) $(libcibclient) $(libattrdclient)

check_PROGRAMS += tests/interop/pengine/sched_probe
tests_interop_pengine_sched_probe_LDADD = $(libpcmkcommon)

if HAVE_CMOCKA
unit_tests += tests/unit/libraries/test_rules tests/unit/pengine/test_scheduler \
	tests/unit/pengine/test_scheduler_cases tests/unit/pengine/test_scheduler_hostile \
	tests/unit/pengine/test_scheduler_messages tests/unit/pengine/test_scheduler_under_way
unit_tests += tests/unit/pengine/test_saved_inputs
tests_unit_pengine_test_saved_inputs_SOURCES = tests/unit/pengine/test_saved_inputs.c \
	pengine/daemon/saved_inputs.c
tests_unit_pengine_test_saved_inputs_CPPFLAGS = $(AM_CPPFLAGS) -DSAVED_INPUTS_DIR='"."' -DSAVED_INPUTS_WAITING_BYTES=10 \
	-DSPLICED_INPUT='"$(abs_srcdir)/tests/unit/pengine/spliced-input.bz2"'
tests_unit_pengine_test_saved_inputs_LDADD = $(libpcmkcommon) $(CMOCKA_LIBS)
unit_tests += tests/unit/pengine/decisions/test_decisions
tests_unit_pengine_decisions_test_decisions_SOURCES = tests/unit/pengine/decisions/test_decisions.c \
	tests/unit/pengine/decisions/scenario.h tests/unit/pengine/decisions/facts.c \
	tests/unit/pengine/decisions/outcomes.c
tests_unit_pengine_decisions_test_decisions_LDADD = $(libreasons) $(libpengine) $(CMOCKA_LIBS)
unit_tests += tests/unit/pengine/test_health_values
tests_unit_pengine_test_health_values_LDADD = $(libpengine) $(CMOCKA_LIBS)
unit_tests += tests/unit/pengine/test_scheduler_config
tests_unit_pengine_test_scheduler_config_LDADD = $(libpengine) $(CMOCKA_LIBS)
tests_unit_libraries_test_rules_LDADD = $(libpcmkrules) $(CMOCKA_LIBS)
tests_unit_pengine_test_scheduler_LDADD = $(libpengine) $(CMOCKA_LIBS)
tests_unit_pengine_test_scheduler_under_way_LDADD = $(libpengine) $(CMOCKA_LIBS)
tests_unit_pengine_test_scheduler_messages_LDADD = $(libpengine) $(CMOCKA_LIBS)
tests_unit_pengine_test_scheduler_hostile_LDADD = $(libpengine) $(CMOCKA_LIBS)
tests_unit_pengine_test_scheduler_cases_LDADD = $(libpengine) $(libcibstore) $(CMOCKA_LIBS)
endif

TESTS += tests/unit/pengine/test_claims.py
