# quorate: says what a change will do, and then does it
sbin_PROGRAMS += quorate
quorate_SOURCES = tools/quorate/quorate.h tools/quorate/parts.h tools/quorate/main.c \
	tools/quorate/subcommands.c tools/quorate/cluster.c tools/quorate/requests.c tools/quorate/change.c \
	tools/quorate/execute.c tools/quorate/show.c tools/quorate/summary.c tools/quorate/wrap.c tools/quorate/status.c tools/quorate/complete.c \
	tools/resource/controller_rsc.c tools/resource/controller_rsc.h lib/common/output/json_text.h
quorate_LDADD = $(libexecution) $(libjudgementjson) $(liblivefacts) $(libattrdclient) $(JANSSON_LIBS)
quorate_SOURCES += tools/quorate/alert.c
quorate_LDADD += $(libprocessgroup)
dist_man_MANS += doc/man/quorate.8
bashcompletiondir = $(datadir)/bash-completion/completions
dist_bashcompletion_DATA = tools/quorate/completion/quorate
check_PROGRAMS += tests/unit/analysis/progress_probe
tests_unit_analysis_progress_probe_LDADD = $(libexecution) $(libpcmkcommon)
TESTS += tests/unit/tools/test_quorate.py tests/unit/tools/test_hostile_names.py \
	tests/unit/tools/test_lost_output.py
