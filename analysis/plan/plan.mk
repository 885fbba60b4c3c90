# What will a change do, and may it be made?
noinst_LIBRARIES += analysis/libplan.a
PURE_LIBS += analysis/libplan.a
analysis_libplan_a_SOURCES = analysis/plan/plan.h analysis/plan/forecast.h analysis/plan/parts.h \
	analysis/plan/plan.c analysis/plan/names.c analysis/plan/settings.c analysis/plan/patch.c \
	analysis/plan/cli_constraints.h analysis/plan/cli_constraints.c analysis/plan/hold.c \
	analysis/plan/intent_resource.c analysis/plan/intent_move.c analysis/plan/intent_node.c \
	analysis/plan/intent_maintenance.c analysis/plan/aim.c analysis/plan/steps.c \
	analysis/plan/effects.h analysis/plan/effects.c analysis/plan/protection.c analysis/plan/forecast.c analysis/plan/verdict.c \
	analysis/plan/probes.c analysis/plan/intent_restart.c
libplan = analysis/libplan.a $(libplay) $(libcibcore) $(libnearestname)
check_PROGRAMS += tests/unit/analysis/step_probe
tests_unit_analysis_step_probe_LDADD = $(libexecution) $(libpcmkcommon)
TESTS += tests/unit/tools/test_quorate_maintenance.py tests/unit/tools/test_readme.py \
	tests/unit/tools/test_quorate_waits.py tests/unit/tools/test_quorate_protection.py \
	tests/unit/analysis/test_one_engine.py
