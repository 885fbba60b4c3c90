# crm_incidents: what happened, and the process that records it
noinst_LTLIBRARIES += tools/libincidents.la tools/libincidentrecord.la
PURE_LIBS += tools/libincidents.la
tools_libincidents_la_SOURCES = tools/incidents/changes.c tools/incidents/incidents.h tools/incidents/list.c \
	tools/incidents/observer.c
tools_libincidents_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
tools_libincidentrecord_la_SOURCES = tools/incidents/access.c tools/incidents/record.c tools/incidents/record.h
tools_libincidentrecord_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
INCIDENTS_LIBS = tools/libincidentrecord.la tools/libincidents.la pengine/libpengine.la cib/libcibclient.la \
	$(XML_LIBS) $(GLIB_LIBS)

sbin_PROGRAMS += tools/crm_incidents
tools_crm_incidents_SOURCES = tools/incidents/crm_incidents.c tools/incidents/recorder.c tools/incidents/replay.c
tools_crm_incidents_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
tools_crm_incidents_LDADD = stonithd/libstonithclient.la corosync/client/libcmap.la \
	corosync/client/libcorosync_common.la $(INCIDENTS_LIBS)

nodist_systemdsystemunit_DATA += tools/incidents/quorate-incidents.service
EXTRA_DIST += tools/incidents/quorate-incidents.service.in
CLEANFILES += tools/incidents/quorate-incidents.service

TESTS += tests/unit/tools/test_incidents.py
dist_check_SCRIPTS += tests/unit/tools/test_incidents.py
LONG_LAB_TESTS += tests/lab/test_incidents.py
EXTRA_DIST += tests/lab/test_incidents.py
if HAVE_CMOCKA
check_PROGRAMS += tests/unit/tools/test_incident_record
TESTS += tests/unit/tools/test_incident_record
tests_unit_tools_test_incident_record_SOURCES = tests/unit/tools/test_incident_record.c
tests_unit_tools_test_incident_record_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_tools_test_incident_record_LDADD = $(INCIDENTS_LIBS) $(CMOCKA_LIBS)
endif

dist_man_MANS += doc/man/crm_incidents.8
