# crm_incidents: what happened, and the process that records it
noinst_LIBRARIES += tools/libincidents.a tools/libincidentrecord.a
PURE_LIBS += tools/libincidents.a
tools_libincidents_a_SOURCES = \
	tools/incidents/changes.c tools/incidents/event.c tools/incidents/event.h \
	tools/incidents/exchange.c tools/incidents/exchange.h tools/incidents/incidents.h \
	tools/incidents/list.c tools/incidents/list_facts.c tools/incidents/list_nodes.c \
	tools/incidents/list_outages.c tools/incidents/list_parts.h tools/incidents/list_reasons.c \
	tools/incidents/node_facts.c tools/incidents/node_facts.h tools/incidents/order.c \
	tools/incidents/outage_words.c tools/incidents/subject.c \
	tools/incidents/summary.c tools/incidents/summary.h tools/incidents/summary_words.c \
	tools/incidents/trouble.c tools/incidents/trouble.h tools/incidents/trouble_words.c \
	tools/incidents/witness.c tools/incidents/witness.h tools/incidents/witness_nodes.c \
	tools/incidents/witness_parts.h tools/incidents/witness_reasons.c
libincidents = tools/libincidents.a $(libcibcore) $(libfencedevice)
tools_libincidentrecord_a_SOURCES = tools/incidents/access.c tools/incidents/record.c tools/incidents/record.h \
	tools/incidents/report.c tools/incidents/report.h
libincidentrecord = tools/libincidentrecord.a $(libcibstore)

noinst_LIBRARIES += tools/libfactwriter.a
tools_libfactwriter_a_SOURCES = tools/incidents/fact_writer.c tools/incidents/fact_writer.h \
	tools/incidents/machine.c
libfactwriter = tools/libfactwriter.a $(libfacts) $(SYSTEMD_LIBS)

sbin_PROGRAMS += tools/crm_incidents
tools_crm_incidents_SOURCES = tools/incidents/crm_incidents.c tools/incidents/recorder.c tools/incidents/replay.c
tools_crm_incidents_LDADD = $(libfactwriter) \
	$(libstonithclient) $(libincidentrecord) $(libincidents) $(libcibclient) \
	corosync/client/libcmap.la corosync/client/libcpg.la corosync/client/libquorum.la \
	corosync/client/libcorosync_common.la

nodist_systemdsystemunit_DATA += tools/incidents/quorate-incidents.service
EXTRA_DIST += tools/incidents/quorate-incidents.service.in
CLEANFILES += tools/incidents/quorate-incidents.service

TESTS += tests/unit/tools/test_incidents.py
TESTS += tests/unit/tools/test_node_facts.py
if HAVE_CMOCKA
unit_tests += tests/unit/tools/test_incident_record
tests_unit_tools_test_incident_record_LDADD = $(libfactwriter) $(libfenceresult) \
	$(libincidentrecord) $(libincidents) $(libcibclient) \
	$(CMOCKA_LIBS)
unit_tests += tests/unit/tools/test_incident_exchange
tests_unit_tools_test_incident_exchange_LDADD = $(libincidentrecord) $(libincidents) $(CMOCKA_LIBS)
unit_tests += tests/unit/tools/test_damaged_events
tests_unit_tools_test_damaged_events_LDADD = $(libfenceresult) $(libincidents) $(libcibclient) $(CMOCKA_LIBS)
endif

dist_man_MANS += doc/man/crm_incidents.8
