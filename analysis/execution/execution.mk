# Carrying out a plan, observing what happens, and taking a failed change back
noinst_LIBRARIES += analysis/libexecution.a
PURE_LIBS += analysis/libexecution.a
analysis_libexecution_a_SOURCES = analysis/execution/execution.h analysis/execution/execution.c \
	analysis/execution/parts.h analysis/execution/steps.c analysis/execution/way_back.c \
	analysis/execution/report.c analysis/execution/progress.h analysis/execution/progress.c \
	analysis/execution/observation.h analysis/execution/observation.c analysis/execution/concern.h \
	analysis/execution/concern.c analysis/execution/cleanups.h analysis/execution/cleanups.c \
	analysis/execution/progress_parts.h analysis/execution/work.c analysis/execution/troubles.c
libexecution = analysis/libexecution.a $(libplan)
