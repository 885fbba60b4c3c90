# Alerts about services, which the process of crm_incidents sends
noinst_LIBRARIES += tools/libalerts.a tools/libprocessgroup.a
PURE_LIBS += tools/libalerts.a
tools_libalerts_a_SOURCES = tools/alerts/alert_core.c tools/alerts/alert_core.h tools/alerts/alert_view.c
libalerts = tools/libalerts.a $(librehearsal)
tools_libprocessgroup_a_SOURCES = tools/alerts/process_group.c tools/alerts/process_group.h
libprocessgroup = tools/libprocessgroup.a $(libpcmkcommon) corosync/client/libcpg.la
tools_crm_incidents_SOURCES += tools/alerts/alert_service.c tools/alerts/alert_service.h
tools_crm_incidents_LDADD += $(libalerts) $(libprocessgroup) $(liblivefacts) $(libservices)
TESTS += tests/unit/tools/test_alert_view.py
check_PROGRAMS += tests/unit/tools/alert_probe
tests_unit_tools_alert_probe_LDADD = $(libalerts) $(libpcmkcommon)
if HAVE_CMOCKA
unit_tests += tests/unit/tools/test_alert_core
tests_unit_tools_test_alert_core_LDADD = $(libalerts) $(CMOCKA_LIBS)
endif
