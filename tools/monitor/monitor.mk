sbin_PROGRAMS += crm_mon
crm_mon_SOURCES = tools/monitor/crm_mon.c tools/monitor/crm_mon.h \
	tools/monitor/crm_mon_agent.c tools/monitor/crm_mon_agent.h tools/monitor/crm_mon_diagnosis.c tools/monitor/crm_mon_metrics.c \
	tools/monitor/crm_mon_print.c tools/monitor/crm_mon_screen.c tools/monitor/launcher.c tools/monitor/launcher.h
tools/monitor/%.o: AM_CPPFLAGS += $(NCURSES_CFLAGS)
crm_mon_LDADD = $(libplan) $(libmetrics) $(NCURSES_LIBS)

if HAVE_CMOCKA
unit_tests += tests/unit/tools/test_mon_agent
tests_unit_tools_test_mon_agent_SOURCES = tests/unit/tools/test_mon_agent.c tools/monitor/crm_mon_agent.c
tests_unit_tools_test_mon_agent_LDADD = $(libstonithclient) $(CMOCKA_LIBS)
endif

# What all tools do alike, the tools beside a live cluster, and the commands of doc/guide.md
TESTS += tests/unit/tools/test_tools.py
