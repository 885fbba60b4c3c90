# crm_simulate
sbin_PROGRAMS += tools/crm_simulate
tools_crm_simulate_SOURCES = tools/simulate/crm_simulate.c tools/simulate/crm_simulate.h tools/simulate/crm_simulate_print.c \
	tools/simulate/crm_simulate_input.c tools/simulate/crm_simulate_explain.c tools/simulate/crm_simulate_whatif.c \
	tools/simulate/crm_simulate_memory.c pengine/rehearsal/rehearsal_run.c pengine/rehearsal/rehearsal_run.h \
	tools/cib/cib_source.c tools/cib/cib_source.h
tools_crm_simulate_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
tools_crm_simulate_LDADD = tools/libstatus.la $(REHEARSAL_LIBS) pengine/liblivequorum.la \
	cib/libcibclient.la $(XML_LIBS) $(GLIB_LIBS)

LAB_TESTS += tests/lab/test_rehearsal.py
LONG_LAB_TESTS += tests/lab/test_rehearsal_busy.py
EXTRA_DIST += tests/lab/test_rehearsal_busy.py

# Recorded decisions; the fuzzer and the benchmark's generator need an oracle and are run by hand
TESTS += tests/conformance/scheduler.py tests/interop/tools/test_crm_simulate.py tests/unit/pengine/test_explain.py \
	tests/unit/pengine/test_whatif.py tests/unit/pengine/test_whatif_findings.py \
	tests/unit/pengine/test_remote_migration.py tests/interop/pengine/test_scheduler_messages.py
TESTS += tests/conformance/circles.py tests/unit/pengine/test_assignment.py
TESTS += tests/unit/pengine/test_scheduler_history_order.py
dist_check_SCRIPTS += tests/unit/pengine/test_scheduler_history_order.py
TESTS += tests/conformance/outside.py
dist_check_SCRIPTS += tests/conformance/outside.py
dist_check_SCRIPTS += tests/unit/pengine/test_assignment.py
TESTS += tests/unit/tools/test_simulate_large_input.py
dist_check_SCRIPTS += tests/unit/tools/test_simulate_large_input.py
EXTRA_DIST += tests/conformance/sched_decision.py tests/conformance/sched_modern.py
EXTRA_DIST += tests/conformance/sched_listed.py tests/conformance/sched_suite.py
EXTRA_DIST += tests/conformance/otherwise.list tests/conformance/otherwise.recorded
TESTS += tests/conformance/upgrade.py
dist_check_SCRIPTS += tests/conformance/upgrade.py tests/conformance/sched_rest.py
EXTRA_DIST += tests/conformance/at-rest.tar.xz
EXTRA_DIST += tests/conformance/corrections.list tests/conformance/corrections.recorded
dist_check_SCRIPTS += tests/conformance/circles.py tests/conformance/scheduler.py tests/conformance/sched_record.py \
	tests/conformance/sched_archive.py \
	tests/interop/tools/test_crm_simulate.py tests/unit/pengine/test_explain.py tests/unit/pengine/test_whatif.py \
	tests/unit/pengine/test_whatif_findings.py \
	tests/unit/pengine/test_remote_migration.py \
	tests/interop/pengine/test_scheduler_messages.py
EXTRA_DIST += tests/conformance/scheduler.tar.xz tests/conformance/sched_case.py \
	tests/conformance/written_states.py tests/conformance/found tests/conformance/circles
EXTRA_DIST += tests/conformance/sched_fuzz.py tests/conformance/sched_states.py tests/conformance/sched_kinds.py
EXTRA_DIST += tests/conformance/sched_mutate.py tests/conformance/sched_mutations.py tests/conformance/sched_minimise.py
EXTRA_DIST += tests/interop/pengine/scheduler_bad_input.py
EXTRA_DIST += tests/bench/sched_cluster.py tests/bench/sched_speed.py
