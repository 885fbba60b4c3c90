# What will a change do, and may it be made?
noinst_LIBRARIES += pengine/libplan.a
PURE_LIBS += pengine/libplan.a
pengine_libplan_a_SOURCES = pengine/plan/plan.h pengine/plan/forecast.h pengine/plan/parts.h \
	pengine/plan/plan.c pengine/plan/names.c pengine/plan/settings.c pengine/plan/patch.c \
	pengine/plan/cli_constraints.h pengine/plan/cli_constraints.c pengine/plan/hold.c \
	pengine/plan/intent_resource.c pengine/plan/intent_move.c pengine/plan/intent_node.c \
	pengine/plan/intent_maintenance.c pengine/plan/aim.c pengine/plan/agents.c pengine/plan/play.c \
	pengine/plan/lineage.c pengine/plan/forecast.c pengine/plan/verdict.c \
	pengine/plan/probes.c pengine/plan/progress.h pengine/plan/progress.c
libplan = pengine/libplan.a $(librehearsal) $(libcibcore) $(libnearestname)
check_PROGRAMS += tests/unit/pengine/step_probe
tests_unit_pengine_step_probe_LDADD = $(libplan) $(libpcmkcommon)
TESTS += tests/unit/tools/test_quorate_maintenance.py tests/unit/tools/test_readme.py \
	tests/unit/tools/test_quorate_waits.py
