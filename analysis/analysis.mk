# Why is it as it is?
noinst_LIBRARIES += analysis/libdiagnosis.a
PURE_LIBS += analysis/libdiagnosis.a
analysis_libdiagnosis_a_SOURCES = analysis/diagnosis/diagnosis.h analysis/diagnosis/parts.h \
	analysis/diagnosis/diagnosis.c analysis/diagnosis/inquiry.c analysis/diagnosis/outlook.c \
	analysis/diagnosis/units.c analysis/diagnosis/waiting.c analysis/diagnosis/planned.c \
	analysis/diagnosis/health.c analysis/diagnosis/health.h \
	analysis/diagnosis/stopped.c analysis/diagnosis/bans.c analysis/diagnosis/bundles.c \
	analysis/diagnosis/constraints.c \
	analysis/diagnosis/failures.c analysis/diagnosis/settings.c analysis/diagnosis/nodes.c \
	analysis/diagnosis/fencing.c \
	analysis/diagnosis/actions.c analysis/diagnosis/promotion.c analysis/diagnosis/sentences.c \
	analysis/diagnosis/causes.h analysis/diagnosis/causes.c analysis/diagnosis/reader.h \
	analysis/diagnosis/reader.c analysis/diagnosis/scores.c \
	analysis/diagnosis/quorum.c \
	analysis/diagnosis/remedy.c analysis/diagnosis/remedy_change.c analysis/diagnosis/remedy.h \
	analysis/diagnosis/judgement.h analysis/diagnosis/judgement.c analysis/diagnosis/judgement_services.c \
	analysis/diagnosis/evidence.c analysis/diagnosis/origins.c \
	analysis/diagnosis/report.c analysis/diagnosis/fence_survey.c analysis/diagnosis/fence_survey.h
libdiagnosis = analysis/libdiagnosis.a $(libfencer)

# What happens until the cluster is at rest?
noinst_LIBRARIES += analysis/libplay.a
PURE_LIBS += analysis/libplay.a
analysis_libplay_a_SOURCES = analysis/play/play.h analysis/play/parts.h analysis/play/play.c \
	analysis/play/destiny.c analysis/play/agents.c analysis/play/lineage.c analysis/play/rest.c \
	analysis/play/settle.c analysis/play/services.h analysis/play/services.c
libplay = analysis/libplay.a $(libdiagnosis) $(libvotequorumcore)

# Why has the scheduler planned that?
noinst_LIBRARIES += analysis/libreasons.a
PURE_LIBS += analysis/libreasons.a
analysis_libreasons_a_SOURCES = analysis/reasons/reasons.h analysis/reasons/trace.h analysis/reasons/reasons.c \
	analysis/reasons/trace.c analysis/reasons/news.c analysis/reasons/causes.c analysis/reasons/orderings.c \
	analysis/reasons/placement.c analysis/reasons/locations.c
libreasons = analysis/libreasons.a $(libdiagnosis)

# Which mistakes will hurt?
noinst_LIBRARIES += analysis/libadvice.a
PURE_LIBS += analysis/libadvice.a
analysis_libadvice_a_SOURCES = analysis/advice/advice.h analysis/advice/parts.h analysis/advice/advice.c \
	analysis/advice/health_checks.c \
	analysis/advice/nearest.c analysis/advice/resources.c analysis/advice/names.c analysis/advice/values.c \
	analysis/advice/parameters.c analysis/advice/operations.c analysis/advice/agents.c \
	analysis/advice/locations.c analysis/advice/dependencies.c analysis/advice/fencing.c \
	analysis/advice/fencing_steps.c analysis/advice/guarantees.c analysis/advice/permissions.c analysis/advice/roles.c \
	analysis/advice/leftovers.c analysis/advice/readings.c analysis/advice/kinds.c
libadvice = analysis/libadvice.a $(libcibstore) $(libnearestname) $(liboptionlist) $(libplan) \
	$(libfencedoptions)

check_PROGRAMS += tests/unit/analysis/advice_probe
tests_unit_analysis_advice_probe_LDADD = $(libadvice) $(libcibclient)
TESTS += tests/unit/analysis/test_advice.py tests/unit/analysis/test_remedies.py \
	tests/unit/analysis/test_confirmation.py

# What would the cluster do if a node failed now?
noinst_LIBRARIES += analysis/librehearsal.a
PURE_LIBS += analysis/librehearsal.a
analysis_librehearsal_a_SOURCES = analysis/rehearsal/rehearsal.c analysis/rehearsal/rehearsal.h \
	analysis/rehearsal/rehearsal_parts.h analysis/rehearsal/rehearsal_quorum.c \
	analysis/rehearsal/rehearsal_failure.c analysis/rehearsal/rehearsal_now.c analysis/rehearsal/rehearsal_risks.c
librehearsal = analysis/librehearsal.a $(libplan)

noinst_LIBRARIES += analysis/liblivequorum.a
analysis_liblivequorum_a_SOURCES = analysis/rehearsal/live_quorum.c analysis/rehearsal/live_quorum.h
liblivequorum = analysis/liblivequorum.a corosync/client/libvotequorum.la corosync/client/libcmap.la \
	corosync/client/libcorosync_common.la

check_PROGRAMS += tests/unit/analysis/diagnosis_probe
tests_unit_analysis_diagnosis_probe_LDADD = $(libplan) $(libpcmkcommon)
TESTS += tests/unit/analysis/test_diagnosis.py tests/unit/analysis/test_diagnosis_states.py
TESTS += tests/unit/analysis/test_diagnosis_lookalikes.py
TESTS += tests/unit/analysis/test_diagnosis_bundles.py
TESTS += tests/unit/analysis/test_health_checks.py
