# Running agents of every resource class, and fence agents
noinst_LIBRARIES += lib/services/libservices.a lib/services/libagentdata.a
PURE_LIBS += lib/services/libagentdata.a
lib_services_libagentdata_a_SOURCES = lib/services/params.c lib/services/result.c
libagentdata = lib/services/libagentdata.a $(libpcmkpure)
lib_services_libservices_a_SOURCES = \
	lib/services/agents.h \
	lib/services/agent_file.c lib/services/agent_file.h \
	lib/services/agent_flaws.c lib/services/agent_flaws.h \
	lib/services/journal.c lib/services/journal.h \
	lib/services/last_words.c lib/services/last_words.h \
	lib/services/private_parameters.c \
	lib/services/proc.c lib/services/proc.h \
	lib/services/services.c lib/services/services.h \
	lib/services/services_class.c \
	lib/services/services_list.c \
	lib/services/systemd.c lib/services/systemd.h \
	lib/services/systemd_bus.c lib/services/systemd_bus.h \
	lib/services/systemd_dropin.c lib/services/systemd_dropin.h \
	lib/services/systemd_order.c lib/services/systemd_order.h \
	lib/services/systemd_pace.c lib/services/systemd_pace.h \
	lib/services/systemd_survey.c lib/services/systemd_survey.h \
	lib/services/systemd_unit.c lib/services/systemd_unit.h \
	lib/services/systemd_watch.c \
	lib/services/systemd_list.c lib/services/systemd_settings.h \
	lib/services/watcher.c lib/services/watcher.h lib/services/watcher_report.h \
	lib/services/fence_agents.c lib/services/fence_agents.h
lib/services/%.o: AM_CPPFLAGS += -DNAGIOS_DIR='"$(nagiosplugindir)"' -DPLUGIN_DIR='"$(stonithplugindir)"'
libservices = lib/services/libservices.a $(libpcmkcommon) $(libagentdata) $(SYSTEMD_LIBS)

if HAVE_CMOCKA
unit_tests += tests/unit/pacemaker/test_processes
tests_unit_pacemaker_test_processes_SOURCES = tests/unit/pacemaker/test_processes.c \
	pacemaker/pacemakerd/process.c
tests_unit_pacemaker_test_processes_LDADD = $(libservices) $(CMOCKA_LIBS)
unit_tests += tests/unit/libraries/test_unit_states
tests_unit_libraries_test_unit_states_LDADD = $(libservices) $(CMOCKA_LIBS)
unit_tests += tests/unit/libraries/test_watcher
tests_unit_libraries_test_watcher_CPPFLAGS = $(AM_CPPFLAGS) -DHINTD='"$(abs_top_builddir)/lrmd/pacemaker-hintd"'
tests_unit_libraries_test_watcher_LDADD = $(libservices) $(CMOCKA_LIBS)
EXTRA_tests_unit_libraries_test_watcher_DEPENDENCIES = lrmd/pacemaker-hintd
unit_tests += tests/unit/libraries/test_journal
tests_unit_libraries_test_journal_LDADD = $(libservices) $(CMOCKA_LIBS)
unit_tests += tests/unit/libraries/test_fence_input
tests_unit_libraries_test_fence_input_LDADD = $(libservices) $(CMOCKA_LIBS)
endif
