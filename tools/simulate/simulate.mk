# crm_simulate
sbin_PROGRAMS += tools/crm_simulate
tools_crm_simulate_SOURCES = tools/simulate/crm_simulate.c tools/simulate/crm_simulate.h tools/simulate/crm_simulate_print.c \
	tools/simulate/crm_simulate_input.c tools/simulate/crm_simulate_explain.c tools/simulate/crm_simulate_whatif.c \
	analysis/rehearsal/rehearsal_run.c analysis/rehearsal/rehearsal_run.h \
	tools/cib/cib_source.c tools/cib/cib_source.h
tools_crm_simulate_LDADD = $(libstatus) $(librehearsal) $(liblivequorum) $(liblivefacts)

# Recorded decisions; the fuzzer and the benchmark's generator need an oracle and are run by hand
TESTS += tests/conformance/scheduler.py tests/interop/tools/test_crm_simulate.py tests/unit/pengine/test_explain.py \
	tests/unit/analysis/test_whatif.py tests/unit/analysis/test_whatif_findings.py \
	tests/unit/pengine/test_remote_migration.py tests/interop/pengine/test_scheduler_messages.py
TESTS += tests/conformance/circles.py tests/unit/pengine/test_assignment.py
TESTS += tests/unit/pengine/test_scheduler_history_order.py
TESTS += tests/conformance/outside.py
TESTS += tests/interop/pengine/test_freeze.py tests/interop/pengine/test_connection_stalls.py
TESTS += tests/interop/pengine/test_remote_faults.py
TESTS += tests/interop/pengine/test_other_decisions.py tests/interop/tools/test_faults_on_files.py
TESTS += tests/unit/tools/test_simulate_large_input.py tests/unit/tools/test_agent_calls.py
TESTS += tests/conformance/upgrade.py
