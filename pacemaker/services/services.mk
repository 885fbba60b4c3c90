# Running agents of every resource class, and fence agents
noinst_LTLIBRARIES += pacemaker/services/libservices.la pacemaker/services/libagentdata.la
PURE_LIBS += pacemaker/services/libagentdata.la
pacemaker_services_libagentdata_la_SOURCES = pacemaker/services/params.c pacemaker/services/result.c
pacemaker_services_libagentdata_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
pacemaker_services_libagentdata_la_LIBADD = pacemaker/common/libpcmkpure.la $(GLIB_LIBS)
pacemaker_services_libservices_la_SOURCES = \
	pacemaker/services/agents.h \
	pacemaker/services/proc.c pacemaker/services/proc.h \
	pacemaker/services/services.c pacemaker/services/services.h \
	pacemaker/services/services_class.c \
	pacemaker/services/services_list.c \
	pacemaker/services/systemd.c pacemaker/services/systemd.h \
	pacemaker/services/systemd_bus.c pacemaker/services/systemd_bus.h \
	pacemaker/services/systemd_dropin.c pacemaker/services/systemd_dropin.h \
	pacemaker/services/systemd_unit.c pacemaker/services/systemd_unit.h \
	pacemaker/services/systemd_list.c pacemaker/services/systemd_settings.h \
	pacemaker/services/fence_agents.c pacemaker/services/fence_agents.h
pacemaker_services_libservices_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(SYSTEMD_CFLAGS) \
	-DNAGIOS_DIR='"$(nagiosplugindir)"' -DPLUGIN_DIR='"$(stonithplugindir)"'
pacemaker_services_libservices_la_LIBADD = pacemaker/services/libagentdata.la \
	pacemaker/common/libpcmkcommon.la $(GLIB_LIBS) $(SYSTEMD_LIBS)

if HAVE_CMOCKA
check_PROGRAMS += tests/unit/pacemaker/test_processes
TESTS += tests/unit/pacemaker/test_processes
tests_unit_pacemaker_test_processes_SOURCES = tests/unit/pacemaker/test_processes.c \
	pacemaker/pacemakerd/process.c pacemaker/pacemakerd/process.h
tests_unit_pacemaker_test_processes_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_processes_LDADD = pacemaker/services/libservices.la $(CMOCKA_LIBS)
check_PROGRAMS += tests/unit/pacemaker/test_fence_input
TESTS += tests/unit/pacemaker/test_fence_input
tests_unit_pacemaker_test_fence_input_SOURCES = tests/unit/pacemaker/test_fence_input.c
tests_unit_pacemaker_test_fence_input_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_fence_input_LDADD = pacemaker/services/libservices.la $(CMOCKA_LIBS)
endif
