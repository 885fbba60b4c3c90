sbin_PROGRAMS += crm_mon
crm_mon_SOURCES = tools/monitor/crm_mon.c tools/monitor/crm_mon.h \
	tools/monitor/crm_mon_agent.c tools/monitor/crm_mon_agent.h tools/monitor/crm_mon_diagnosis.c tools/monitor/crm_mon_metrics.c \
	tools/monitor/crm_mon_print.c tools/monitor/crm_mon_screen.c tools/monitor/launcher.c tools/monitor/launcher.h
crm_mon_CFLAGS = $(AM_CFLAGS) $(GLIB_CFLAGS) $(XML_CFLAGS) $(NCURSES_CFLAGS)
crm_mon_LDADD = tools/libmetrics.la $(LIVE_DIAGNOSIS_LIBS) tools/libcontrollerclient.la cib/libcibclient.la $(NCURSES_LIBS)

if HAVE_CMOCKA
check_PROGRAMS += tests/unit/tools/test_mon_agent
TESTS += tests/unit/tools/test_mon_agent
tests_unit_tools_test_mon_agent_SOURCES = tests/unit/tools/test_mon_agent.c \
	tools/monitor/crm_mon_agent.c tools/monitor/crm_mon_agent.h
tests_unit_tools_test_mon_agent_CFLAGS = $(AM_CFLAGS) $(GLIB_CFLAGS) $(XML_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_tools_test_mon_agent_LDADD = stonithd/libstonithclient.la pacemaker/common/libpcmkcommon.la $(GLIB_LIBS) $(XML_LIBS) \
	$(CMOCKA_LIBS)
endif

# What all tools do alike, the tools beside a live cluster, and the commands of doc/guide.md
TESTS += tests/unit/tools/test_tools.py
dist_check_SCRIPTS += tests/unit/tools/test_tools.py
LAB_TESTS += tests/lab/test_guide.py tests/lab/test_live_tools.py tests/lab/test_live_metrics.py
