# Running agents of every resource class, and fence agents
noinst_LIBRARIES += pacemaker/services/libservices.a pacemaker/services/libagentdata.a
PURE_LIBS += pacemaker/services/libagentdata.a
pacemaker_services_libagentdata_a_SOURCES = pacemaker/services/params.c pacemaker/services/result.c
libagentdata = pacemaker/services/libagentdata.a $(libpcmkpure)
pacemaker_services_libservices_a_SOURCES = \
	pacemaker/services/agents.h \
	pacemaker/services/agent_file.c pacemaker/services/agent_file.h \
	pacemaker/services/agent_flaws.c pacemaker/services/agent_flaws.h \
	pacemaker/services/journal.c pacemaker/services/journal.h \
	pacemaker/services/last_words.c pacemaker/services/last_words.h \
	pacemaker/services/private_parameters.c \
	pacemaker/services/proc.c pacemaker/services/proc.h \
	pacemaker/services/services.c pacemaker/services/services.h \
	pacemaker/services/services_class.c \
	pacemaker/services/services_list.c \
	pacemaker/services/systemd.c pacemaker/services/systemd.h \
	pacemaker/services/systemd_bus.c pacemaker/services/systemd_bus.h \
	pacemaker/services/systemd_dropin.c pacemaker/services/systemd_dropin.h \
	pacemaker/services/systemd_order.c pacemaker/services/systemd_order.h \
	pacemaker/services/systemd_survey.c pacemaker/services/systemd_survey.h \
	pacemaker/services/systemd_unit.c pacemaker/services/systemd_unit.h \
	pacemaker/services/systemd_list.c pacemaker/services/systemd_settings.h \
	pacemaker/services/fence_agents.c pacemaker/services/fence_agents.h
pacemaker/services/%.o: AM_CPPFLAGS += -DNAGIOS_DIR='"$(nagiosplugindir)"' -DPLUGIN_DIR='"$(stonithplugindir)"'
libservices = pacemaker/services/libservices.a $(libpcmkcommon) $(libagentdata) $(SYSTEMD_LIBS)

if HAVE_CMOCKA
unit_tests += tests/unit/pacemaker/test_processes
tests_unit_pacemaker_test_processes_SOURCES = tests/unit/pacemaker/test_processes.c \
	pacemaker/pacemakerd/process.c
tests_unit_pacemaker_test_processes_LDADD = $(libservices) $(CMOCKA_LIBS)
unit_tests += tests/unit/pacemaker/test_unit_states
tests_unit_pacemaker_test_unit_states_LDADD = $(libservices) $(CMOCKA_LIBS)
unit_tests += tests/unit/pacemaker/test_journal
tests_unit_pacemaker_test_journal_LDADD = $(libservices) $(CMOCKA_LIBS)
unit_tests += tests/unit/pacemaker/test_fence_input
tests_unit_pacemaker_test_fence_input_LDADD = $(libservices) $(CMOCKA_LIBS)
endif
